# A function sees only earlier definitions, so replacing one means repeating its callers.
def join($s):
  def text: if type == "number" or type == "boolean" then tojson else . end;
  reduce .[] as $x (null; (if . == null then "" else . + $s end) + ($x | text)) // "";
def abs: if . >= 0 then . else -. end;
def pick(f): [path(f) as $p | [$p, getpath($p)]] | reduce .[] as [$p, $v] (null; setpath($p; $v));
def isempty(f): label $done | (f | false, break $done), true;
def any(g; f): isempty(g | select(f)) | not;
def all(g; f): isempty(g | select(f | not));
def scan($re; $flags):
  _match($re; "g" + $flags; "capture").found[] | if .groups == [] then .string else .groups end;
def nth($n; f):
  if $n < 0 then error("nth doesn't support negative indices")
  else ($n + 1) as $count | first(foreach f as $x (0; . + 1; select(. >= $count) | $x)) end;
def walk(f):
  def visit: (if type == "object" then .[] |= visit elif type == "array" then [.[] | visit] end) | f;
  visit;
def sub($re; f; $flags): . as $text | _match($re; $flags; "sub") as $m
  | [$m.found[] | [.before + [.names | f][]]] | transpose
  | if . == [] then $text else .[] | add + $m.rest end;
def sub($re; f): sub($re; f; "");
def gsub($re; f; $flags): sub($re; f; $flags + "g");
def gsub($re; f): sub($re; f; "g");
def any(f): any(.[]; f);
def all(f): all(.[]; f);
def IN(f): . as $x | any(f; . == $x);
def IN(f; g): any(f == g; .);
def INDEX(f; g): [f | {(g | tostring): .}] | add // {};
def INDEX(f): INDEX(.[]; f);

# A function sees only earlier definitions, so replacing one means repeating its callers.
def join($s): reduce .[] as $x (null; if . == null then "" + $x else . + ($s + $x) end) // "";
def recurse(f): recurse(f; . != null);
def paths(f): . as $root | paths as $path | $root | getpath($path) | select(f) | $path;
def first(f): limit(1; f);
# Counts true results until an item's last result is true, so `any` is false if an item has two.
def _count_hits(g; f): [label $done | foreach g as $x (null; if . then break $done else $x | f end) | select(.)] | length;
def any(g; f): _check_any_or_all(g | f) | _count_hits(g; f) == 1;
def any(f): any(.[]; f);
# An item with no result also ends `all`.
def all(g; f): _check_any_or_all(g | f)
  | [label $done | foreach g as $x (true; if . then $x | f else break $done end) | select(not)] == [];
def all(f): all(.[]; f);
def any: any(.);
def all: all(.);
def _from_entries: from_entries;
def from_entries: map(del(.name)) | _from_entries;
def with_entries(f): to_entries | map(f) | from_entries;
def _transpose: transpose;
def transpose: .[:length] | _transpose;

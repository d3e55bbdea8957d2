def join($s): reduce .[] as $x (null; if . == null then "" + $x else . + ($s + $x) end) // "";

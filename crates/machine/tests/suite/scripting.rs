//! Tests for the parts of Bash that the recordings can't cover: differences between its versions,
//! notices, limits, and saving a script in the middle of a command.

use dojo_base::{SIMULATOR, clock::Era, console::Effect};
use proptest::{prelude::*, sample::select, test_runner::TestRunner};

use crate::{
    helpers::{BASH_4, BASH_5},
    terminal::Terminal,
};

/// Scripts that wait in the middle of each kind of command, and what they print.
const WAITING_SCRIPTS: &[(&str, &str)] = &[
    (
        "a=(x $(sleep 1; echo y)); a+=(z); sleep 1; echo ${a[@]}",
        "x y z\n",
    ),
    (
        "declare -A m=([k]=1); sleep 1; ((m[k]++)); echo ${m[k]}",
        "2\n",
    ),
    ("f() { local -i n=2; sleep 1; n+=1; echo $n; }; f", "3\n"),
    (
        "for ((i = 0; i < 2; i++)); do sleep 1; echo $i; done",
        "0\n1\n",
    ),
    (
        "OPTIND=1; while getopts ab o -ab; do sleep 1; echo $o; done",
        "a\nb\n",
    ),
    ("f() { cat ${1#file:}; }; f file:<(sleep 1; echo a)", "a\n"),
    ("echo $(case a in a) sleep 1; echo b;; esac)", "b\n"),
    (
        r"bash -c $'sleep 1; echo a\nfi' 2> /dev/null || echo b",
        "a\nb\n",
    ),
    (
        "true | false; echo $(sleep 1) ${PIPESTATUS[@]}; ! sleep 1; echo $PIPESTATUS",
        "0 1\n0\n",
    ),
    ("cat <(sleep 1; echo a) <(sleep 1; echo b)", "a\nb\n"),
    (
        "{ sleep 1; echo a; false; } > >(sleep 1; cat); echo $?",
        "a\n1\n",
    ),
    (
        "(exit 3) 2> >(cat); (echo a; sleep 1; exit) > >(rev)",
        "a\n",
    ),
    (
        "(hash rev; sleep 1; hash -r; type rev)",
        "rev is /usr/bin/rev\n",
    ),
    (
        "(sleep 1; type sleep)",
        "sleep is hashed (/usr/bin/sleep)\n",
    ),
    (
        r"bash -c $'shopt -s extglob; sleep 1\ncase a in @(a|b)) echo yes; esac'",
        "yes\n",
    ),
    ("(exec > >(rev); echo ab; sleep 1; echo cd)", "ba\ndc\n"),
    (
        "for i in 1; do echo a$(sleep 1; break; echo b); done",
        "a\n",
    ),
    (
        "seq 2 > n; { sleep 1; head -n 1; sleep 1; cat; } < n",
        "1\n2\n",
    ),
    (
        "{ sleep 1; echo 'false | :; echo on'; } | bash -eo pipefail; echo $?",
        "1\n",
    ),
    (
        "echo 'g() { (sleep 1; echo $BASH_SOURCE); }' > lib; . ./lib; sleep 1; g",
        "./lib\n",
    ),
    ("{ echo a; sleep 1; echo b; } | tr a c | cat", "c\nb\n"),
    ("seq 20000 | sort | { sleep 1; wc -l; }", "20000\n"),
    ("yes | sleep 1; echo $PIPESTATUS", "141\n"),
    (
        "{ echo [; seq -s, 20000; sleep 1; echo ]; } | jq length",
        "20000\n",
    ),
    ("f() { sleep 1; cat $1; }; f <(echo kept)", "kept\n"),
    (
        "{ echo a; sleep 1; echo b; } | { mapfile -t l; echo ${l[@]}; }",
        "a b\n",
    ),
    (
        "{ printf a; sleep 1; echo b,c; } | { read -d , x; read y; echo $x $y; }",
        "ab c\n",
    ),
    (
        "(trap 'sleep 1; echo bye' EXIT; sleep 1; exit 3); echo $?",
        "bye\n3\n",
    ),
    (
        "(trap 'sleep 1; echo failed' ERR; false; echo $?)",
        "failed\n1\n",
    ),
    (
        "(set -e; if { false; sleep 1; false; true; }; then echo on; fi)",
        "on\n",
    ),
    (
        "(set -o pipefail; false | sleep 1; echo $? ${PIPESTATUS[@]})",
        "1 1 0\n",
    ),
    (
        "(trap 'sleep 1' ERR; true | false; echo ${PIPESTATUS[@]})",
        "0 1\n",
    ),
    (
        "(f() { trap 'echo failed' ERR; sleep 1; false; }; f; true)",
        "failed\n",
    ),
    ("(trap 'sleep 1; exit' EXIT; exit 3); echo $?", "3\n"),
];

/// Runs `line` and returns its output, with notices in brackets. If `reloads` is set, the machine
/// is saved and reopened whenever the command waits.
pub(crate) fn run(era: Era, line: &str, reloads: bool) -> String {
    let mut terminal = Terminal::new(era);
    let mut next = Some(terminal.enter(line));
    let mut output = String::new();
    while let Some(effects) = next {
        for effect in effects {
            match effect {
                Effect::Print(text) => output += &text.plain(),
                Effect::NotSimulated(text) | Effect::Notice(text) => output += &format!("[{text}]"),
                _ => {}
            }
        }
        if reloads {
            terminal.save_and_reload();
        }
        next = terminal.wake();
    }
    output
}

#[test]
fn scripts_survive_a_reload_at_every_wait() {
    for (script, expected) in WAITING_SCRIPTS {
        assert_eq!(run(BASH_4, script, true), *expected, "{script}");
    }

    let combinations = prop::collection::vec(select(WAITING_SCRIPTS), 2..4);
    let config = ProptestConfig::with_cases(12);
    let rng = TestRunner::deterministic().new_rng();
    TestRunner::new_with_rng(config, rng)
        .run(&combinations, |parts| {
            let (scripts, outputs): (Vec<_>, String) = parts.into_iter().unzip();
            let line = format!("main() {{ {}; }}; main | cat", scripts.join("; "));
            prop_assert_eq!(run(BASH_5, &line, true), outputs);
            Ok(())
        })
        .unwrap();
}

#[test]
fn a_saved_script_that_is_no_longer_invalid_stops_with_a_notice() {
    let mut terminal = Terminal::new(BASH_5);
    terminal.enter(r"bash -c $'sleep 1\nfi #invalid'");

    terminal.load(&terminal.save().replace("fi #invalid", "pwd"));
    let effects = terminal.wake().unwrap();
    assert!(effects.iter().any(
        |effect| matches!(effect, Effect::NotSimulated(text) if text.contains("older saved lab"))
    ));
}

#[test]
fn each_machine_behaves_like_its_version_of_bash() {
    for (line, old, new) in [
        (
            "echo $BASH_VERSION",
            "4.2.46(2)-release\n",
            "5.2.15(1)-release\n",
        ),
        (
            "a=(1); a[-1]=2; echo $a",
            "-bash: a[-1]: bad array subscript\n",
            "2\n",
        ),
        (
            "a=(); set -u; echo ${a[@]}",
            "-bash: a[@]: unbound variable\n",
            "\n",
        ),
        (
            "a=(x); declare -p a",
            "declare -a a='([0]=\"x\")'\n",
            "declare -a a=([0]=\"x\")\n",
        ),
        (
            "declare -A m=([a]=1 [b]=2 [c]=3); echo ${!m[@]}",
            "a b c\n",
            "c b a\n",
        ),
        ("s=ab; echo ${s/a/[&]}", "[&]b\n", "[a]b\n"),
        ("(exit x) 2> /dev/null; echo $?", "255\n", "2\n"),
    ] {
        assert_eq!(run(BASH_4, line, false), old, "{line}");
        assert_eq!(run(BASH_5, line, false), new, "{line}");
    }
}

#[test]
fn bugs_in_bash_4_show_a_notice_only_there() {
    for line in [
        "declare list+=(a)",
        "a=(1); a+=([0]=2)",
        "f() { declare -gA ips=([a]=1); }; f",
        "declare -A ips; declare -a ips=(1)",
        "PATH+=:. true",
        "a=(1); echo ${a[0]@Q}",
        "a=(1); echo ${a[0][1]}",
        "a=(1); echo ${#a[-1]}",
        "a=(1); echo ${a[~+]}",
        "a=(1); a+=([-1]=2)",
        "a=(1); printf -v 'a[-1]' x",
        "s=abc; echo ${s:${n:-1}}",
        "a=(1); ((a[0]++, a[1] = 2))",
        "a=(1); unset 'a[\"0\"]'",
        "a=(1 2); IFS=,; s=${a[*]}",
        "set '' ''; IFS=; echo $*",
        "a=(1 2); IFS=,; echo ${a[@]:0}",
        "name=n; echo ${!name:=1}",
        "echo ${n:-$({ pwd; })}",
        "echo ${HOME/}",
        "read -n 0 <<< a",
        "printf 'a\\0b' | read",
        "cat <(< /etc/hosts)",
        "echo $'\\u00e9'",
        "echo -e '\\u00e9'",
        "printf %b '\\u00e9'",
        "[ a -a -a -a ]",
        "for i in $LINENO; do :; done",
        r#"bash -c $'cat <<E\n${x:-\\"}\nE'"#,
    ] {
        let has_notice = |era| run(era, line, false).contains("doesn't simulate that bug");
        assert!(has_notice(BASH_4), "{line}");
        assert!(!has_notice(BASH_5), "{line}");
    }
}

#[test]
fn runaway_arrays_and_references_stop_with_an_error() {
    for (line, expected) in [
        ("a=({1..70000})", "arrays with more than 65536 elements"),
        ("a=a; echo $((a))", "expression recursion level exceeded"),
        (
            "r='a[${!r}]'; echo ${!r}",
            "expression recursion level exceeded",
        ),
        ("a[9223372036854775807]=x; a+=(y z); echo ${#a[@]}", "3"),
        ("trap false ERR; false; echo done", "done"),
    ] {
        let output = run(BASH_5, line, false);
        assert!(output.contains(expected), "{line}: {output}");
    }
}

#[test]
fn notice_for_an_option_does_not_list_other_commands() {
    assert_eq!(
        run(BASH_5, "printf '%(%F)T'", false),
        format!("[{SIMULATOR} doesn't simulate printf %(. Nothing was run.]")
    );
}

#[test]
fn a_loop_that_runs_sh_explains_posix_mode_once() {
    let output = run(BASH_5, "for i in 1 2 3; do sh -c :; done", false);
    assert_eq!(output.matches("POSIX mode").count(), 1, "{output}");
}

#[test]
fn the_suggested_command_removes_windows_line_endings() {
    let line = r"printf '#!/bin/bash\r\necho ok\r\n' > s; sed -i 's/\r$//' s; chmod +x s; ./s";
    assert_eq!(run(BASH_5, line, false), "ok\n");
}

#[test]
fn sudo_ignores_the_callers_path_unless_env_passes_it_on() {
    let setup = "echo whoami > tool; chmod +x tool; PATH=$PATH:$PWD";
    for (command, expected) in [
        ("sudo tool", "sudo: tool: command not found\n"),
        ("sudo -E tool", "sudo: tool: command not found\n"),
        ("sudo env PATH=$PATH tool", "root\n"),
        ("sudo cp tool /usr/bin; rm tool; /bin/tool", "ec2-user\n"),
    ] {
        let line = format!("{setup}; {command}");
        assert_eq!(run(BASH_5, &line, false), expected, "{command}");
    }
}

#[test]
fn error_handling_is_restored_after_a_reload_in_a_tested_eval() {
    let line = "(set -e; trap 'echo trap' ERR; eval 'sleep 1; false; echo a' || :; false; echo b)";
    for era in [BASH_4, BASH_5] {
        assert_eq!(run(era, line, true), "a\ntrap\n");
    }
}

#[test]
fn a_pipeline_replaces_pipestatus_unless_it_is_a_local_scalar() {
    for (change, expected) in [
        ("PIPESTATUS=(7 8)", "1 0"),
        ("unset PIPESTATUS", "1 0"),
        ("local -a PIPESTATUS", "1 0"),
        ("local PIPESTATUS=4", "4"),
    ] {
        let line = format!("f() {{ {change}; false | true; echo ${{PIPESTATUS[@]}}; }}; f");
        let output = run(BASH_4, &line, false);
        assert!(
            output.ends_with(&format!("]{expected}\n")),
            "{change}: {output}"
        );
    }
}

#[test]
fn seconds_is_read_before_a_later_substitution_runs() {
    let line = "SECONDS=0 a=$SECONDS b=$(sleep 60); echo $a $((SECONDS / 60))";
    assert_eq!(run(BASH_5, line, true), "0 1\n");
}

#[test]
fn quick_writes_finish_before_their_pipe_closes() {
    let line = "set -o pipefail; for i in 1 2 3; do echo $i; done | head -1; echo $?";
    assert_eq!(run(BASH_5, line, true), "1\n0\n");
}

#[test]
fn an_open_output_file_is_remembered_after_a_reload() {
    let output = run(BASH_5, "{ sleep 1; echo a >> f; } > f", true);
    assert!(output.contains("same output file twice"), "{output}");
}

#[test]
fn su_passes_a_later_dash_to_its_command() {
    assert_eq!(
        run(BASH_5, "sudo su - root -c 'echo $1 $PWD' name -", true),
        "- /root\n"
    );
}

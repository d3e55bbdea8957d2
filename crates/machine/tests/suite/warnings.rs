//! Tests for commands that run with a warning because a real machine might behave differently.

use dojo_base::clock::Era;

use super::helpers::{BASH_4, BASH_5, assert_prints_ok, assert_runs_with_warning};
use crate::terminal::Terminal;

fn assert_warns(era: Era, command: &str, expected: &str) {
    let script = format!("{{ {command}; }} 2> /dev/null; echo ok");
    assert_runs_with_warning(era, &script, expected);
}

#[test]
fn approximated_behavior_runs_with_a_warning() {
    for (era, command, expected) in [
        (BASH_4, "declare -A m; ((m[@]++))", "the subscript [@]"),
        (BASH_5, "declare -A m; let 'm[~]++'", "the subscript [~]"),
        (
            BASH_4,
            "(trap 'true; (exit)' EXIT; exit 3)",
            "a trap's subshell",
        ),
        (BASH_4, "true | { trap : EXIT; }", "can skip an EXIT trap"),
        (
            BASH_5,
            "x=$(trap : EXIT; { exit; } > f)",
            "which redirections",
        ),
        (BASH_4, "printf '1 2' | jq -s empty", "stop slurping"),
        (
            BASH_5,
            "export A=1; f() { local A; unset A; }; f",
            "hides an exported one",
        ),
        (BASH_5, "! { :; } < missing", "this failed redirection"),
        (
            BASH_4,
            "f() { eval 'set -e; return' || :; }; f",
            "that ends early",
        ),
        (
            BASH_5,
            "set -e; builtin command false || :",
            "this use of command",
        ),
        (BASH_4, "trap : ERR; c=command; $c false", "how many times"),
        (
            BASH_5,
            "trap : EXIT; echo ${u?} | cat",
            "the EXIT trap twice",
        ),
        (
            BASH_5,
            "(trap ': $PIPESTATUS' EXIT; : ${u?})",
            "PIPESTATUS after",
        ),
        (BASH_5, "export SECONDS=0", "this change to SECONDS"),
        (
            BASH_5,
            "(readonly r; : ${r=1})",
            "continues after this error",
        ),
        (BASH_5, "( (exit 3); shift 1 2 )", "the exit status after"),
        (BASH_5, "for i in 1; do eval '! break'; done", "after !"),
        (BASH_5, ": <<< $(trap)", "the traps that Bash lists"),
        (BASH_5, "set -e; (! { false; })", "set -e in ( ! … )"),
        (BASH_5, "set -e; x=$(< nope) || :", "when $(< file) fails"),
        (
            BASH_5,
            "echo '#!bin/bash' > s; chmod +x s; ./s",
            "the line #!bin/bash",
        ),
        (BASH_5, "(trap : EXIT; exec nope)", "after exec fails"),
        (BASH_5, "read -t 1 < <(true)", "doesn't time out"),
    ] {
        assert_warns(era, command, expected);
    }
}

#[test]
fn approximated_subshells_run_with_a_warning() {
    for (era, command, expected) in [
        (BASH_5, "(bash -c ': $PPID')", "a subshell started"),
        (BASH_4, "cat <(trap)", "the traps that Bash lists"),
        (
            BASH_4,
            "set -E; trap : ERR; x=$(cat nope)",
            "how many times",
        ),
        (BASH_4, "trap : ERR; command false", "how many times"),
        (BASH_5, "set -E; trap : ERR; (! false)", "( ! … )"),
        (
            BASH_5,
            "set -e; eval '(exit 3)' | cat",
            "eval or source in a pipeline",
        ),
        (
            BASH_4,
            ": $({ case a in a) ;; esac; })",
            "case after another command",
        ),
        (
            BASH_5,
            "while :; do ! break; done",
            "break or continue after !",
        ),
        (BASH_5, "f() (! return); f", "return in this kind"),
        (BASH_4, "f() { cat <(return); }; f", "return in this kind"),
        (
            BASH_5,
            "f() { eval return | cat; }; f",
            "return in this kind",
        ),
        (BASH_4, "readonly r; ((r = 1))", "a failed assignment"),
        (BASH_4, "(set -e; (exit 3))", "a subshell's exit status"),
        (
            BASH_5,
            "readonly r; declare r=(1)",
            "continues after this error",
        ),
        (BASH_5, "(set -e; (exit 3) || a[-9]=1)", "the exit status"),
    ] {
        assert_warns(era, command, expected);
    }
}

#[test]
fn approximated_file_access_runs_with_a_warning() {
    for (command, expected) in [
        ("{ rm f; echo a; } > f", "moved or deleted"),
        ("{ echo a >> f; } > f", "same output file twice"),
        ("mkdir a; cd a; mv ../a ../b", "moved the working directory"),
        (
            "echo a > f; { echo b > f; read x; } < f",
            "input file changed",
        ),
        (
            "echo a > f; { read x; read y < /dev/stdin; } < f",
            "rewind a file",
        ),
        ("echo a > f; cat f >> f", "its own output file"),
        ("echo a > f; cat < f >> f", "its own output file"),
        ("{ x=$(echo a >> f); } > f", "same output file twice"),
        ("cd /dev/shm/.. 2> f", "fully simulate /dev,"),
        ("cd /usr; cd share/doc 2> ~/f", "fully simulate /usr/share,"),
        (": 2> f > /var/tmp/key", "fully simulate /var/tmp,"),
        (": /var/log/*", "fully simulate /var/log,"),
        ("[ -f /proc/cpuinfo ]", "fully simulate /proc,"),
        ("[[ -f /proc/cpuinfo ]]", "fully simulate /proc,"),
        ("ls -d /var/log 2> f", "fully simulate /var/log,"),
        ("cat /proc/version 2> f", "fully simulate /proc,"),
        ("trap '' PIPE; { sleep 1; seq 1; } | true", "the PIPE trap"),
        ("/var/tmp/x.sh", "fully simulate /var/tmp,"),
        ("sudo /var/tmp/x.sh", "fully simulate /var/tmp,"),
        ("find /var/tmp", "fully simulate /var/tmp,"),
        ("touch f; cp f /var/tmp/", "fully simulate /var/tmp,"),
        ("touch /var/tmp/f", "fully simulate /var/tmp,"),
        (": | tee /var/tmp/f", "fully simulate /var/tmp,"),
        ("mktemp -p /var/tmp", "fully simulate /var/tmp,"),
        ("[ -d /dev/shm ]", "fully simulate /dev/shm"),
    ] {
        assert_warns(BASH_5, command, expected);
    }
}

#[test]
fn approximated_variables_run_with_a_warning() {
    for (command, expected) in [
        ("declare a=(x) n=${#a[@]}", "the command that declares it"),
        ("export a={1,2}", "brace expansion"),
        ("n=1 let n++", "a temporary variable"),
        (
            "f() { x=1 eval 'local x'; }; f",
            "a temporary variable local",
        ),
        ("f() { export x; }; x=1; x=2 f", "set for one function call"),
        (
            "f() { local -x x=1; (unset x); }; f",
            "a local variable in a subshell",
        ),
        (": $((EPOCHSECONDS))", "the $EPOCHSECONDS variable"),
        ("GROUPS=admin", "this change to GROUPS"),
        (": ${!BASH*}", "Bash's own variables"),
        ("set -a; f() { :; }", "exports functions"),
        (r"IFS=$'\v' read x <<< $'a\v'", "vertical tab in IFS"),
        (
            "f() { export HOME; }; HOME=/a f",
            "set for one function call",
        ),
        ("declare -lu x", "combining -l and -u"),
    ] {
        assert_warns(BASH_5, command, expected);
    }
}

#[test]
fn changing_a_running_script_shows_a_warning() {
    for command in [
        "echo 'echo : >> s; rm s' > s; bash s",
        "echo 'cp t s' > s; echo ': same' > t; bash s",
        "echo 'cp t s; rm s #1' > s; tr 1 2 < s > t; bash s",
        "echo 'cp t s; cp u s #1' | tee s u | tr 1 2 > t; bash s",
        "echo 'cd /; (: > ~/s)' > s; chmod +x s; ./s",
        "mkdir d; echo ': > d/s' > d/s; PATH=$PATH:~/d; bash s",
    ] {
        assert_warns(BASH_5, command, "changed while it was running");
    }
    for script in ["(: > s; rm s)", "mv s t; : > t"] {
        assert_warns(
            BASH_5,
            &format!("echo '{script}' > s; bash s"),
            "moved or deleted",
        );
    }
    assert_prints_ok(BASH_5, "bash <(echo :) && bash /dev/null && echo ok");
    for script in ["touch s", "chmod 0 s", "cp s t; cp t s", "cd /tmp; : > s"] {
        assert_prints_ok(BASH_5, &format!("echo '{script}; echo ok' > s; bash s"));
    }
}

#[test]
fn reading_an_incomplete_environment_shows_a_warning() {
    for command in [
        "env",
        "printenv",
        "export -p",
        "set",
        "jq -n 'env | keys'",
        "jq -n '$ENV[]'",
    ] {
        assert_warns(
            BASH_5,
            &format!("{command} > f"),
            "only the common variables",
        );
    }
    for command in [
        "printenv _",
        "printenv HOME SHLVL",
        "jq -n env.SHLVL",
        r#"awk 'BEGIN { print ENVIRON["SHLVL"] }'"#,
    ] {
        assert_warns(BASH_5, &format!("{command} > f"), "Real Bash sets");
    }
    assert_prints_ok(BASH_5, "echo ok | awk '!/ENVIRONMENT/'");
    assert_prints_ok(BASH_5, "env -i; A=o B=k jq -nr 'env.A + $ENV[\"B\"]'");
}

#[test]
fn a_reload_neither_repeats_nor_loses_a_warning() {
    let mut terminal = Terminal::new(BASH_5);
    terminal.play(&["env; echo 'read x; env; : > s' > s; bash s"]);
    terminal.save_and_reload();
    terminal.play(&["a"]);
    let [first, second] = terminal.notices.as_slice() else {
        panic!("{:?}", terminal.notices)
    };
    assert!(first.contains("only the common variables"), "{first}");
    assert!(second.contains("The script s changed"), "{second}");
}

#[test]
fn every_use_of_an_unsimulated_variable_shows_a_warning() {
    for (command, expected) in [
        ("SHLVL+=1", "this change to SHLVL"),
        ("export BASHPID", "this change to BASHPID"),
        ("RANDOM=1", "this change to RANDOM"),
        ("unset RANDOM", "this change to RANDOM"),
        ("declare -p SHLVL", "the $SHLVL variable"),
        ("[[ -v BASH_LINENO[0] ]]", "the $BASH_LINENO variable"),
        ("((BASH_LINENO[0]))", "the $BASH_LINENO variable"),
        ("env SHELLOPTS=errexit bash -c :", "inheriting SHELLOPTS"),
        ("env BASH_ENV=f bash -c :", "inheriting BASH_ENV"),
        ("env PATH=/opt /bin/bash -c :", "PATH no longer includes"),
    ] {
        assert_warns(BASH_5, command, expected);
    }
    assert_prints_ok(BASH_5, "read _ x <<< 'a ok'; echo $x");
}

#[test]
fn simulated_system_files_show_no_warning() {
    for command in [
        "ls /dev/null /usr/bin/ls",
        "cat /dev/null <(:)",
        "cat /dev/stdin <<< a",
        "[ -f /usr/bin/ls ]",
        "head -c1 /dev/urandom",
    ] {
        assert_prints_ok(BASH_4, &format!("{command} > f && echo ok"));
    }
}

#[test]
fn cutting_off_an_endless_stream_shows_no_warning() {
    assert_prints_ok(BASH_5, "yes ok | grep ok | head -1");
    assert_prints_ok(
        BASH_5,
        "x=$(cat /dev/urandom | tr -dc a-z | head -c 9); echo ok",
    );
}

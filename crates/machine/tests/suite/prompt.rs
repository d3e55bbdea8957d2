//! Tests for behavior that only an interactive shell has. See also `real_shell/prompt.txt`.

use super::helpers::{
    BASH_4, BASH_5, assert_notice, assert_prints_ok, assert_runs_with_warning, last_output,
    type_script,
};
use crate::terminal::Terminal;

#[test]
fn an_exclamation_point_in_double_quotes_depends_on_the_version() {
    for (line, in_4, in_5) in [
        (
            r#"echo "Pass!""#,
            "-bash: !\": event not found\n",
            "Pass!\n",
        ),
        (
            r#"echo "a!b""#,
            "-bash: !b\": event not found\n",
            "-bash: !b: event not found\n",
        ),
        (
            r#"echo "$(echo 'a!b')""#,
            "-bash: !b': event not found\n",
            "a!b\n",
        ),
        (
            r#"echo "a # !b""#,
            "a # !b\n",
            "-bash: !b: event not found\n",
        ),
    ] {
        assert_eq!(type_script(BASH_4, line).0, in_4, "{line}");
        assert_eq!(type_script(BASH_5, line).0, in_5, "{line}");
    }
}

#[test]
fn only_bash_5_keeps_a_redirection_together_in_history() {
    let script = ": 2>&1\n: !$";
    assert_eq!(type_script(BASH_4, script).0, ": 1\n");
    assert_eq!(type_script(BASH_5, script).0, ": 2>&1\n");
}

#[test]
fn unsimulated_history_expansion_runs_nothing() {
    for line in ["!!:p", "!!:s/a/b/", "!?ok", "!:0-1", "!:é", "echo ok; !#"] {
        assert_notice(
            BASH_5,
            &format!("echo ok\n{line}"),
            "this form of history expansion",
        );
    }
    assert_notice(BASH_4, "{ :\n}\necho ok !$", "selecting words");
    assert_notice(
        BASH_5,
        &format!(": {}\n!! !!; echo ok", "a".repeat(3000)),
        "longer than 4095 bytes",
    );
}

#[test]
fn approximated_interactive_behavior_runs_with_a_warning() {
    for (script, expected) in [
        ("HISTCONTROL=ignorespace", "this change to HISTCONTROL"),
        ("unset HISTFILE", "this change to HISTFILE"),
        ("PS1='$ '", "this change to PS1"),
        ("[ -z \"$PS1\" ]", "the $PS1 variable"),
        (": $LINENO", "the $LINENO variable"),
        ("trap", "job control signals"),
        ("shopt -u expand_aliases", "always expands aliases"),
        ("alias a=:; a", "on the line that uses it"),
        ("true\n: \\\n!!", "on a continuation line"),
        ("{ :\n}\nhistory > f", "joins the lines"),
        ("touch .bashrc\nbash\ntrue\ntrue", "doesn't load ~/.bashrc"),
        ("alias g=grep\ng() { :; }", "named after an alias"),
        ("alias g='ls # all'", "empty or has a comment"),
        ("set -e\necho <id>\ntrue", "would exit here"),
        (
            "cat <<END > <file>\ntrue",
            "here-document after a syntax error",
        ),
        ("x=$(cat <<END\na!b\nEND\n)", "on a continuation line"),
        ("sudo -i\nhistory > f", "~/.bash_history"),
        ("source ~/.bashrc\ntrue", "doesn't have the startup files"),
        (
            "sudo touch /root/.profile; sudo -i :",
            "doesn't load ~/.profile",
        ),
        ("touch .profile; bash -lc :", "doesn't load ~/.profile"),
    ] {
        assert_runs_with_warning(BASH_4, &format!("{script}; echo ok"), expected);
    }
    assert_prints_ok(BASH_4, "bash -c 'PS1=$LINENO; echo ok$COLUMNS'");
    assert_prints_ok(BASH_4, "echo ': $LINENO' > f; . ./f; echo ok");
}

#[test]
fn commands_piped_to_an_interactive_shell_run_with_a_warning() {
    for shell in ["sudo su -", "sudo -i", "sudo -s"] {
        let script = format!(r"printf 'sleep 1\necho ok > /tmp/f' | {shell} &> log; cat /tmp/f");
        assert_runs_with_warning(BASH_5, &script, "as if you had typed them");
    }
}

#[test]
fn commands_that_depend_on_the_extglob_default_run_with_a_warning() {
    for command in [
        r#": "Pass!(1)""#,
        ": $((!(1)))",
        "x=007; : ${x##+(0)}",
        "x='@(a|b)'; : $x",
    ] {
        let script = format!("{command}; echo ok");
        assert_runs_with_warning(BASH_5, &script, "the extglob option");
        assert_prints_ok(BASH_5, &format!("shopt -s extglob\n{script}"));
        assert_prints_ok(BASH_5, &format!("bash <<'END'\n{script}\nEND"));
    }
    assert_prints_ok(BASH_5, r#"x='Pass!(1)'; : ${x#"$x"} ${x#*(}; echo ok"#);
}

#[test]
fn looking_for_dropped_history_shows_a_warning() {
    let commands = "true\nfalse\n".repeat(60);
    for line in ["!1", "history"] {
        let script = format!("{commands}{line}\necho ok");
        assert_runs_with_warning(BASH_5, &script, "the last 100 commands");
    }
    assert_eq!(type_script(BASH_5, &format!("{commands}!120")).0, "false\n");
    assert_eq!(
        type_script(BASH_5, &format!("{commands}history -c\nhistory")).0,
        "    1  history\n"
    );
}

#[test]
fn history_expansion_stays_off_after_a_reload() {
    let mut terminal = Terminal::new(BASH_5);
    terminal.play(&["set +H"]);
    terminal.save_and_reload();
    assert_eq!(last_output(&mut terminal, &["echo a!b"]), "a!b\n");
}

#[test]
fn a_nested_shell_has_its_own_arguments_and_timer() {
    assert_eq!(
        type_script(BASH_5, "sleep 600; bash -s a\necho $1 $((SECONDS / 600))").0,
        "a 0\n"
    );
}

#[test]
fn ps_lists_the_login_shell_under_its_own_id() {
    assert_prints_ok(BASH_4, r#"ps -f | grep -q " $$ *$PPID .*-bash" && echo ok"#);
}

#[test]
fn ordinary_commands_show_no_notice() {
    for script in [
        r#"x="$(echo '{"password":"Pass123!"}')""#,
        r#"x="$(echo "Pass123!")""#,
        "touch .bashrc; history -c\n\ntrue",
        "touch .profile; bash\nsource prod.profile 2> f",
        "export TMOUT=0 LINES=3; shopt -s expand_aliases; bash -c :",
        ": a \\\nb\nhistory > f",
    ] {
        assert_prints_ok(BASH_5, &format!("{script}; echo ok"));
    }
    assert_prints_ok(BASH_4, "trap -p EXIT; echo ok");
}

#[test]
fn a_script_runs_its_int_trap_and_its_caller_continues() {
    for (script, expected) in [
        ("trap 'echo t; exit 130' INT; cat; echo next", "t\n130\n"),
        ("trap 'echo t' INT; cat; echo next", "t\nnext\n0\n"),
        ("set -e; trap 'echo t' INT; cat; echo next", "t\n130\n"),
        (
            "set -e; trap 'echo t' INT; cat || echo next",
            "t\nnext\n0\n",
        ),
        (
            "trap 'echo e' ERR; trap 'echo t' INT; cat; echo next",
            "t\ne\nnext\n0\n",
        ),
        ("trap 'echo $(echo t); exit 1' INT; x=$(cat)", "t\n1\n"),
        (
            "trap 'echo t; exit 9' INT; (trap 'exit 1' INT; cat); echo next",
            "t\n9\n",
        ),
        ("trap 'echo $?; exit 1' INT; (exit 3); read", "3\n1\n"),
        ("trap 'exec true' EXIT; cat", "0\n"),
        ("cat | true; echo next", ""),
    ] {
        for era in [BASH_4, BASH_5] {
            let mut terminal = Terminal::new(era);
            terminal.play(&["cat > s <<'END'", script, "END", "bash s; echo $?"]);
            terminal.save_and_reload();
            assert_eq!(last_output(&mut terminal, &["^C"]), expected, "{script}");
        }
    }
}

#[test]
fn approximated_control_keys_show_a_warning() {
    for (script, expected) in [
        ("(trap '' INT; cat)\n^C", "trap didn't exit"),
        ("(trap ': $?' EXIT; cat)\n^C", "EXIT trap after Ctrl-C"),
        ("trap : INT\n^C", "traps at the prompt"),
        ("(trap cat EXIT)\n^C", "while a trap is running"),
        ("(trap : EXIT; cat) | cat\n^C", "writes to a pipe"),
        ("(trap : EXIT; exec 2> >(cat); cat)\n^C", "writes to a pipe"),
        (
            "(trap break INT; while :; do read; done)\n^C",
            "trap didn't exit",
        ),
        ("(trap exit INT; x=$(cat))\n^C", "interrupts $("),
        ("(trap : EXIT; IFS=: read)\n^C", "set for read"),
        ("cat | true\n^C", "part of a pipeline"),
        ("cat <(echo a; cat)\n^C", "before its command finishes"),
        ("set -e; cat\n^C", "can close a shell"),
        ("x=$(cat)\n^C", "a partial value"),
        ("mapfile\n^C", "a partial value"),
        ("cat | cat\n^C\n: $PIPESTATUS", "PIPESTATUS after"),
        ("timeout 9999 cat\n^C", "stops timeout only"),
        ("tee -i\n^C", "even with -i"),
        ("touch f; grep a <(tail -f f)\n^C", "output from tail -f"),
        (
            "(f() { trap '(return 3)' EXIT; cat; }; f)\n^C",
            "return in an EXIT trap",
        ),
        ("time cat\n^C", "the output of time"),
        ("echo a |\n^D", "can exit Bash"),
    ] {
        assert_runs_with_warning(BASH_5, &format!("{script}\necho ok"), expected);
    }
}

#[test]
fn a_second_ctrl_c_in_a_row_stops_a_loop_that_traps_it() {
    for command in [
        "while :; do (trap 'echo t; exit 130' INT; cat); done",
        "while :; do (trap : INT; trap 'echo t; exit 1' EXIT; cat); done",
        "(while :; do trap 'echo t' INT; cat; done)",
        "(trap 'echo t' INT; while :; do read x; done)",
    ] {
        let mut terminal = Terminal::new(BASH_5);
        assert_eq!(
            last_output(&mut terminal, &[command, "^C", "a", "^C"]),
            "t\n"
        );
        terminal.save_and_reload();
        assert_eq!(
            last_output(&mut terminal, &["^C", "echo $?"]),
            "130\n",
            "{command}"
        );
        assert!(terminal.notices.concat().contains("skips the INT trap"));
    }
}

#[test]
fn a_script_that_times_out_reports_its_skipped_traps() {
    for script in ["trap : EXIT; sleep 9", "(trap : TERM; sleep 9)"] {
        let line = format!("timeout 1 bash -c '{script}'; echo ok");
        assert_runs_with_warning(BASH_5, &line, "without running its traps");
    }
    assert_prints_ok(BASH_5, "trap : EXIT; timeout 1 bash -c 'sleep 9'; echo ok");
}

#[test]
fn an_exit_trap_runs_in_place_and_cannot_cancel_ctrl_c() {
    for (script, expected) in [
        ("trap 'echo t; exit 0' EXIT; cat", "t\n"),
        (
            "f() { trap 'return 2> log; echo t' EXIT; cat; }; f; echo next",
            "t\n",
        ),
        (
            "trap 'break 2> log; echo t' EXIT; while cat; do :; done",
            "t\n",
        ),
        ("set -e; trap false EXIT; cat", ""),
        (
            "f() { local t=pin; trap 'echo $t $1' EXIT; cat; }; f a",
            "pin a\n",
        ),
        ("trap 'echo t' EXIT; while :; do cat; done > log", ""),
        ("trap '(exit 0) && echo t' EXIT; read", "t\n"),
    ] {
        for era in [BASH_4, BASH_5] {
            let mut terminal = Terminal::new(era);
            terminal.play(&["cat > s <<'END'", script, "END", "bash s; echo next"]);
            assert_eq!(last_output(&mut terminal, &["^C"]), expected, "{script}");
            assert_eq!(
                last_output(&mut terminal, &["echo $?"]),
                "130\n",
                "{script}"
            );
        }
    }
}

#[test]
fn interrupting_a_negated_command_in_bash_4_shows_a_warning() {
    assert_runs_with_warning(
        BASH_4,
        "while ! cat; do :; done\n^C\necho ok",
        "this interrupted command",
    );
}

#[test]
fn read_gives_up_when_its_time_is_over() {
    for line in [
        "read -rs -t 0.2 -n 1000 x; [[ $? == 142 ]] && echo ok",
        "{ printf a; sleep 9; } | { read -t 1 x; [[ $?$x == 142a ]] && echo ok; }",
        "{ sleep 1; echo a; } | { read -t 9 x && [[ $x == a ]] && echo ok; }",
        "timeout --foreground -k 5 1 sleep 9; [[ $? == 124 ]] && echo ok",
    ] {
        assert_prints_ok(BASH_5, line);
    }
}

//! Tests for Bash syntax that's typed over several lines or that gets a notice.

use super::helpers::{
    BASH_4, BASH_5, assert_notice, assert_prints_ok, assert_runs_with_warning, type_script,
};

#[test]
fn the_prompt_waits_for_the_rest_of_a_command() {
    for script in [
        "echo o\\\nk",
        "echo ok \\\n",
        "echo ok # A comment can't be continued. \\",
        "cat <<< \\\nok",
        "true &\\\n& echo ok",
        "a=(\n# it's\nok\n); echo $a",
        "[[\n-n a\n&& b ]] && echo ok",
        "echo $(\ncase a in\na) echo ok\nesac\n)",
        "cat <<A <<B\nB\nA\nok\nB",
        "cat <<END\nok\nE\\\nND",
        "cat <<k\no\\\nk\nk",
        "cat <<''\nok\n",
        "cat <<E | tee ${name:-$(echo file)}\nok\nE",
    ] {
        assert_prints_ok(BASH_4, script);
        assert_prints_ok(BASH_5, script);
    }
}

#[test]
fn no_part_of_a_rejected_statement_runs() {
    let script = "select a in b; do\nran=yes\ndone\necho ${ran-no}";
    let (output, notices) = type_script(BASH_5, script);
    assert_eq!(output, "no\n");
    assert!(notices.contains("doesn't simulate select"), "{notices}");
}

#[test]
fn nested_syntax_errors_stop_the_line_and_name_their_construct() {
    for (line, construct) in [
        ("x=$(pwd; done)", "a substitution"),
        ("cat <(pwd |)", "a substitution"),
        ("a=(b=())", "an array literal"),
        ("[[ -z ]]", "[[ … ]]"),
        ("[[ 1<2 ]]", "[[ … ]]"),
        ("[[ a =~ ^[a-z ]+$ ]]", "[[ … ]]"),
        ("for ((a; b)); do :; done", "for (( … ))"),
    ] {
        let expected = format!("The syntax error is inside {construct}.");
        assert_notice(BASH_5, &format!("echo ok; {line}"), &expected);
    }
}

#[test]
fn syntax_that_bash_4_misreads_gets_a_notice_only_there() {
    for script in [
        "cat <(tail -1 <<A\n(\nok\nA\n)",
        "echo $([[ a =~ (#|a) ]] && echo ok)",
        "echo $( ((1<<2)) && echo ok\n)",
        "echo $(case a in a) cat <<E;; esac\nok\nE\n)",
        "echo $(for i in a; do case a in a) echo ok;; esac; done)",
        "echo ${a:-$( { echo ok; } )}",
        "echo ok$(: $$'a')",
        "if cat <<E; then \\\n:; fi\nok\nE",
        "if time echo ok; then :; fi 2> /dev/null",
        "cat <<E\n${a:-$( { echo ok; } )}\nE",
        "1() { echo ok; }; 1",
    ] {
        assert_runs_with_warning(BASH_4, script, "Bash 4.2, which can mishandle");
        assert_prints_ok(BASH_5, script);
    }
}

#[test]
fn syntax_that_bash_5_misreads_gets_a_notice_only_there() {
    for script in [
        "echo $(: <<E\nE\n:; echo ok)",
        "echo $(: && cat <<E || :\nok\nE\n)",
        "echo $(if : <<E\nE\nthen echo ok\nfi)",
        "echo \"$(a=(\\(); echo ok)\"",
    ] {
        assert_runs_with_warning(BASH_5, script, "Bash 5.2, which can mishandle");
        assert_prints_ok(BASH_4, script);
    }
}

#[test]
fn unusual_here_documents_in_a_substitution_get_a_notice() {
    for (script, expected) in [
        ("cat <(cat <<E)\nok\nE", "outside of its substitution"),
        ("echo $(cat <<E\nok\nE)", "the line that ends"),
    ] {
        assert_notice(BASH_5, script, expected);
    }
    let script = "echo $(cat <<A <<B\nA\nok\nB\n)";
    assert_runs_with_warning(BASH_5, script, "two here-documents");
}

#[test]
fn input_that_bash_handles_unusually_shows_a_notice() {
    assert_notice(BASH_5, r"set -e\;; echo ok", "set -;");
    assert_notice(BASH_5, "[[ @(a) == a ]]; fi", "extglob");
    assert_runs_with_warning(BASH_5, "set -r && echo ok", "no effect");
    assert_runs_with_warning(BASH_4, "echo ok$(case a in esac)", "an empty case");
}

#[test]
fn a_list_in_an_operand_warns_only_if_bash_could_merge_it() {
    let script = |ifs, word| format!("set o k; IFS={ifs}; printf '%s%s\\n' {word}");
    assert_runs_with_warning(BASH_4, &script("", r#"${1+"$@"}"#), "IFS");
    assert_runs_with_warning(BASH_5, &script(",", "${1+$@}"), "IFS");
    for era in [BASH_4, BASH_5] {
        assert_prints_ok(era, &script(r"$'\n\t'", r#"${1+"$@"}"#));
    }
}

#[test]
fn a_stored_subscript_cannot_run_a_command() {
    for subscript in ["$(echo 1)", "1 + `echo 1`"] {
        let script = format!("x='a[{subscript}]'; ((x)); echo ok");
        assert_notice(BASH_5, &script, "command substitution");
    }
}

#[test]
fn an_alias_can_use_assignments_and_other_aliases() {
    for script in [
        "alias v='A=ok printenv A'\nv",
        "alias e=echo e2='e ok'\ne2",
        "alias n='echo $(echo ok)'\nn",
        "alias cat='echo ok | cat'\ncat",
        "alias p='\\printenv X' q=p\nX=ok q",
        "alias k='for k in ok; do echo $k; done'\nk",
        "touch ok; ll ok | grep -o ok$",
        "alias ll | grep -q 'ls -l' && echo ok",
        "alias true='echo ok; true'\ntrue",
    ] {
        assert_prints_ok(BASH_5, script);
    }
    assert_runs_with_warning(
        BASH_5,
        "alias a=':; :'\na > f; echo ok",
        "this alias combines",
    );
    assert_runs_with_warning(
        BASH_5,
        "f() { a; }\nalias a=:; echo ok",
        "that a function uses",
    );
}

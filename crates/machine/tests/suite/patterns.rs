//! Tests for Bash patterns, including those that get a notice or depend on the English locale. The
//! recordings can't cover those because they use `C.UTF-8`.

use super::helpers::{BASH_4, BASH_5, assert_notice, assert_prints_ok, assert_runs_with_warning};

#[test]
fn everyday_patterns_match_without_a_notice() {
    for condition in [
        r"10.0.1.12 =~ ^([0-9]{1,3}\.){3}[0-9]{1,3}$",
        "cluster-abc234 =~ ^(cluster|eni)-[2-7a-zA-Z]+$",
        r"$'a\nb,c' =~ (^|,)c(,|$)",
        "'  # text' =~ ^[[:space:]]*(#.*)?$",
        "yes =~ ^y$|^yes$",
        "José,1 =~ ^([^,]*),",
        "José:1 =~ ^([^:]+):",
        "'✓ 2 keys' =~ [[:space:]]([0-9]+)",
        "'✓ ready' == [![:space:]]*",
        r"10.0.1.2 =~ ^([0-9]{1,3}(\.|$)){4}$",
        "a.log == *.log@(|.gz)",
        "José == J*",
        "a.pem == *@(.crt|.pem)",
        "12 != *[!0-9]*",
        "2024-01-31 < 2024-02-01",
    ] {
        for era in [BASH_4, BASH_5] {
            assert_prints_ok(era, &format!("[[ {condition} ]] && echo ok"));
        }
    }
}

#[test]
fn brackets_in_ordinary_words_do_not_cause_a_warning() {
    for command in [
        ": [dry-run]",
        r#"j='{"ids":["eni-a", "-"]}'; : $j"#,
        "a=(1 2); unset a[${#a[@]}-1]",
    ] {
        for era in [BASH_4, BASH_5] {
            assert_prints_ok(era, &format!("touch résumé; {command}; echo ok"));
        }
    }
}

#[test]
fn the_shortest_prefix_is_removed() {
    let long = "x=$(seq 400); p=$(seq 100 399)";
    for (setup, expansion, expected) in [
        ("x=a.b.c", "${x#*.}", "b.c"),
        ("x=a.b.c", "${x#*}", "a.b.c"),
        ("x=a.b.c", "${x#b}", "a.b.c"),
        ("x=a.b.c", "${x#*c}", ""),
        ("x=é:é:é", "${x#*:?}", ":é"),
        ("x=", "${x#?}", ""),
        ("shopt -s extglob\nx=aaab", "${x#@(aaa|a)}", "aab"),
        (long, r#"${x#*"$p"?}"#, "400"),
    ] {
        let script = format!(r#"{setup}; y={expansion}; [[ $y == "{expected}" ]] && echo ok"#);
        assert_prints_ok(BASH_5, &script);
    }
}

#[test]
fn strings_compare_in_dictionary_order() {
    for era in [BASH_4, BASH_5] {
        assert_prints_ok(era, "[[ a < B && B > b && _z > a ]] && echo ok");
        assert_prints_ok(era, r"[ B \< a ] && echo ok");
    }
}

#[test]
fn letter_ranges_mix_cases_only_in_bash_4() {
    assert_prints_ok(
        BASH_4,
        "[[ B == [a-z] && Z != [a-z] && a != [A-Z] ]] && echo ok",
    );
    assert_prints_ok(BASH_5, "[[ B != [a-z] && b != [A-Z] ]] && echo ok");
}

#[test]
fn approximate_matches_run_with_a_warning() {
    for (era, command, expected) in [
        (BASH_5, "[[ é == [[:alpha:]] ]]", "non-ASCII"),
        (BASH_5, "[[ é =~ [a-z] ]]", "non-ASCII"),
        (BASH_5, "touch é; : [[:alpha:]]", "non-ASCII"),
        (BASH_5, "x=é; : ${x#[[:alpha:]]}", "non-ASCII"),
        (BASH_5, "LC_ALL=C; case é in ?) esac", "the C locale"),
        (BASH_5, "LC_ALL=C; [[ é =~ . ]]", "the C locale"),
        (BASH_5, "[[ a == [[.a.]] ]]", "[.x.]"),
        (BASH_4, "[[ a == [+-z] ]]", "the range [+-z]"),
        (BASH_5, "[[ a =~ [A-z] ]]", "the range [A-z]"),
        (BASH_5, r"[[ $'a\nb' =~ .^b ]]", "in the middle"),
        (BASH_5, "[[ a =~ (^a|b)+ ]]", "in the middle"),
        (BASH_5, "[[ a =~ (a*)+ ]]", "can be empty"),
        (BASH_5, r"[[ a =~ [a\]] ]]", "a quoted ]"),
        (BASH_5, "[[ a == *@(b|) ]]", "can be empty"),
        (BASH_4, "[[ a == *?(b) ]]", "after a wildcard"),
        (BASH_4, r"p='a\'; [[ a == $p ]]", "ends with a backslash"),
        (BASH_4, "IFS='*'; case a in *) esac", "also in IFS"),
        (BASH_5, "r='(a$b)+'; [[ a =~ $r ]]", "in the middle"),
        (BASH_5, "[[ a =~ ((a?)?b)* ]]", "can be empty"),
        (BASH_5, "x='[a-'; [[ $x == $x ]]", "an unclosed ["),
        (BASH_5, "[[ a == [[:alpha:] ]]", "an unclosed ["),
        (BASH_5, r"r='(a\B)|(a)'; [[ ab =~ $r ]]", "a word boundary"),
        (
            BASH_5,
            r"r='(\b|a)(\b|a)'; [[ a =~ $r ]]",
            "a word boundary",
        ),
        (BASH_5, "[[ a-b < a_b ]]", "sort order"),
    ] {
        assert_runs_with_warning(era, &format!("{command}; echo ok"), expected);
    }
}

#[test]
fn unsupported_matches_stop_with_a_notice() {
    for (command, expected) in [
        ("[[ a =~ [[=a=]] ]]", "[=x=]"),
        ("x=a[bc; : ${x/[*/}", "an unclosed ["),
        ("[[ a == *$(seq 30000) ]]", "this long"),
        ("[[ a =~ $(seq 2000) ]]", "this large"),
        (
            "shopt -s extglob\nx=$(seq 1000); : ${x//+(1)/}",
            "this long",
        ),
    ] {
        assert_notice(BASH_5, &format!("{command}; echo ok"), expected);
    }
}

use super::{super::editor_keys::press_all, KeyResponse::*, *};

const TEXT: &str = "one |two.x\n\n  é漢 four";

fn assert_results(cases: &[(&str, &str)]) {
    for (keys, expected) in cases {
        let (text, _) = press_all(&mut Vi::default(), TEXT, keys);
        assert_eq!(text, *expected, "{keys}");
    }
}

fn status_after(keys: &str, is_modified: bool) -> String {
    let mut vi = Vi::default();
    press_all(&mut vi, TEXT, keys);
    vi.status(OpenFile {
        path: "notes",
        contents: "a\nb\n",
        is_modified,
    })
}

#[test]
fn moves_the_cursor() {
    assert_results(&[
        ("h", "one| two.x\n\n  é漢 four"),
        ("99l", "one two.|x\n\n  é漢 four"),
        ("0h", "|one two.x\n\n  é漢 four"),
        ("w", "one two|.x\n\n  é漢 four"),
        ("e", "one tw|o.x\n\n  é漢 four"),
        ("bb", "|one two.x\n\n  é漢 four"),
        ("j", "one two.x\n|\n  é漢 four"),
        ("jjj", "one two.x\n\n  é漢| four"),
        ("$2j", "one two.x\n\n  é漢 fou|r"),
        ("G", "one two.x\n\n  |é漢 four"),
        ("G$^", "one two.x\n\n  |é漢 four"),
        ("Ggg", "|one two.x\n\n  é漢 four"),
        (":2\n", "one two.x\n|\n  é漢 four"),
        ("/o\nnn", "|one two.x\n\n  é漢 four"),
    ]);
}

#[test]
fn inserts_text() {
    assert_results(&[
        ("ihello⎋", "one hell|otwo.x\n\n  é漢 four"),
        ("a!⎋", "one t|!wo.x\n\n  é漢 four"),
        ("A!⎋", "one two.x|!\n\n  é漢 four"),
        ("GI#⎋", "one two.x\n\n  |#é漢 four"),
        ("oa⎋", "one two.x\n|a\n\n  é漢 four"),
        ("Oa\nb⎋", "a\n|b\none two.x\n\n  é漢 four"),
        ("ja:wq⎋", "one two.x\n:w|q\n  é漢 four"),
    ]);
}

#[test]
fn deletes_changes_and_pastes() {
    assert_results(&[
        ("x", "one |wo.x\n\n  é漢 four"),
        ("9x", "one| \n\n  é漢 four"),
        ("jx", "one two.x\n|\n  é漢 four"),
        ("xp", "one w|to.x\n\n  é漢 four"),
        ("dd", "|\n  é漢 four"),
        ("2dd", "  |é漢 four"),
        ("Gdd", "one two.x\n|"),
        ("ggdG", "|"),
        ("dk", TEXT),
        ("0dw", "|two.x\n\n  é漢 four"),
        ("$dw", "one two|.\n\n  é漢 four"),
        ("0cw1⎋", "|1 two.x\n\n  é漢 four"),
        ("ccnew⎋", "ne|w\n\n  é漢 four"),
        ("G2r-", "one two.x\n\n  -|- four"),
        ("yyGp", "one two.x\n\n  é漢 four\n|one two.x"),
    ]);
}

#[test]
fn undoes_whole_commands() {
    assert_results(&[
        ("oa\nb⎋u", TEXT),
        ("xxuuu", TEXT),
        ("xxuu^r", "one |wo.x\n\n  é漢 four"),
    ]);
}

#[test]
fn writes_and_quits() {
    for (keys, expected) in [
        (":q\n", Quit),
        ("x:q\n", Handled),
        ("x:q!\n", Quit),
        ("x:w\n", Write),
        ("x:wq\n", WriteAndQuit),
        ("x:wx⌫q\n", WriteAndQuit),
        ("x:wq⎋\n", Handled),
        ("xZZ", WriteAndQuit),
        ("ZZ", Quit),
    ] {
        let (_, response) = press_all(&mut Vi::default(), TEXT, keys);
        assert_eq!(response, expected, "{keys}");
    }
}

#[test]
fn status_line_reports_modes_and_errors() {
    for (keys, is_modified, expected) in [
        ("i", false, "-- INSERT --"),
        (":w", false, ":w"),
        (":w\n", false, "\"notes\" 2L, 4B written"),
        (":w\n", true, "\"notes\" E212: Can't open file for writing"),
        (
            "x:q\n",
            true,
            "E37: No write since last change (add ! to override)",
        ),
        ("/five\n", false, "E486: Pattern not found: five"),
    ] {
        assert_eq!(status_after(keys, is_modified), expected);
    }
}

#[test]
fn other_commands_get_a_message_and_change_nothing() {
    for keys in ["v", "fx", "dix", "d%", ":%s/a/b/\n", "/o*x\n"] {
        assert_results(&[(keys, TEXT)]);
        assert!(status_after(keys, false).contains("doesn't simulate"));
    }
}

#[test]
fn any_three_keys_can_be_undone() {
    let keys = "hljkwbe0$GgxXDdcypPruoOa2⎋é";
    for text in ["|", "|\n", "\n|", "é|漢\n é"] {
        for first in keys.chars() {
            for second in keys.chars() {
                for third in keys.chars() {
                    let sequence = String::from_iter([first, second, third]);
                    let (result, _) = press_all(&mut Vi::default(), text, &(sequence + "⎋uuu"));
                    assert_eq!(result.replace('|', ""), text.replace('|', ""));
                }
            }
        }
    }
}

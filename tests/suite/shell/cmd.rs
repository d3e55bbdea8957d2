//! Tests the exact output of `cmd.exe` on the Windows instance (`docs/reference/host.md` §14).

use dojo_cluster::inferred::START_USAGE;

use super::helpers::{cmd, windows_terminal};

#[test]
fn output_matches_real_cmd() {
    let not_recognized = |word: &str| {
        format!(
            "'{word}' is not recognized as an internal or external command,\n\
             operable program or batch file.\n"
        )
    };
    for (line, expected) in [
        ("cd", "C:\\Program Files\\Amazon\\CloudHSM\n".to_owned()),
        ("foo", not_recognized("foo")),
        (
            r"C:\Program Files\Amazon\CloudHSM\cloudhsm_mgmt_util.exe",
            not_recognized(r"C:\Program"),
        ),
        ("./cloudhsm_mgmt_util.exe", not_recognized(".")),
        (
            "type nope",
            "The system cannot find the file specified.\n".to_owned(),
        ),
        (
            "cd nope",
            "The system cannot find the path specified.\n".to_owned(),
        ),
        ("cloudhsm_mgmt_util", format!("{START_USAGE}\n")),
    ] {
        assert_eq!(cmd(line), expected, "{line}");
    }
}

#[test]
fn cd_accepts_quoted_and_unquoted_paths() {
    for line in [
        r"cd C:\Users\Administrator",
        "cd /d \"C:\\users\\ADMINISTRATOR\"",
        r"cd ..\..\..\Users\Administrator\.",
    ] {
        let mut terminal = windows_terminal();
        terminal.play(&[line]);
        assert_eq!(terminal.prompt(), r"C:\Users\Administrator>", "{line}");
    }

    let mut terminal = windows_terminal();
    terminal.play(&["cd..", r"cd\"]);
    assert_eq!(terminal.prompt(), r"C:\>");
    terminal.play(&[r"cd program files\amazon"]);
    assert_eq!(terminal.prompt(), r"C:\Program Files\Amazon>");
}

#[test]
fn dir_aligns_columns_like_windows() {
    let expected = " Volume in drive C has no label.
 Volume Serial Number is 4CA1-F3B2

 Directory of C:\\ProgramData\\Amazon\\CloudHSM

05/12/2023  02:02 PM    <DIR>          .
05/12/2023  02:02 PM    <DIR>          ..
05/12/2023  02:02 PM             1,359 customerCA.crt
05/12/2023  02:02 PM    <DIR>          data
               1 File(s)          1,359 bytes
               3 Dir(s)  14,842,474,496 bytes free
";
    assert_eq!(cmd(r"dir c:\programdata\amazon\cloudhsm"), expected);
    assert!(cmd(r"dir nope").ends_with("\nFile Not Found\n"));
    assert!(cmd("dir").contains("cloudhsm_mgmt_util.exe\n"));
}

#[test]
fn blank_line_precedes_every_prompt_except_the_first() {
    let mut terminal = windows_terminal();
    let prompt = r"C:\Program Files\Amazon\CloudHSM>";
    terminal.play(&["", "cd"]);
    assert_eq!(
        terminal.screen,
        format!("{prompt}\n{prompt}cd\nC:\\Program Files\\Amazon\\CloudHSM\n\n{prompt}")
    );
    terminal.play(&["cls"]);
    assert_eq!(terminal.screen, prompt);
}

#[test]
fn exit_status_130_is_not_mistaken_for_ctrl_c() {
    assert_eq!(cmd("cmd /c exit 130 & echo next"), "next\n");
}

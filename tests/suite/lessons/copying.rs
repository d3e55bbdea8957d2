//! Tests the coaching for mistakes that come from copying a command.

use dojo_classroom::results::Verdict;
use dojo_lab::{Input, course};

use crate::support::learner::{Learner, verdict};

const SHELL: (&str, &[&str]) = ("activate-linux", &["^connect"]);
const CMD: (&str, &[&str]) = ("activate-windows", &["^connect"]);
const POWERSHELL: (&str, &[&str]) = ("activate-windows", &["^connect", "powershell"]);
const CMU: (&str, &[&str]) = ("activate-linux", &["^before change-password"]);
const CLI: (&str, &[&str]) = ("activate-cloudhsm-cli-linux", &["^before activate-cluster"]);

/// Enters `lines` exactly as written, and returns the IDs of the mistakes in the learner's result.
/// Also checks that the result is verified and doesn't reveal a password.
fn mistakes((lesson, setup): (&str, &[&str]), lines: &[&str]) -> Vec<String> {
    let mut learner = Learner::start(lesson, 1, None);
    learner.play(setup);
    for &line in lines {
        learner.send(Input::Line(line.to_owned()));
    }
    let result = learner.result("Learner");
    let file = result.write();
    assert!(!file.contains("Otter"), "{lines:?}");
    let verdict = verdict(&file);
    assert!(
        matches!(verdict, Verdict::Verified(_)),
        "{lines:?}: {verdict}"
    );
    let ids = result.attempts[0].claim.ids.clone().unwrap();
    ids.mistakes.into_keys().collect()
}

#[test]
fn pasted_prompts_are_named_as_the_only_mistake() {
    for (place, line) in [
        (SHELL, "$ /opt/cloudhsm/bin/cloudhsm_mgmt_util"),
        (SHELL, " [ec2-user@ip-10-0-0-10 ~]$ ls"),
        (SHELL, "learner@laptop:~$ ls"),
        (
            CMD,
            r"C:\Program Files\Amazon\CloudHSM>cloudhsm_mgmt_util.exe a.cfg",
        ),
        (CMD, r"PS C:\> dir"),
        (POWERSHELL, r"PS C:\> dir"),
        (CMU, "aws-cloudhsm>listUsers"),
        (CMU, "server0>listUsers"),
        (CMU, "aws-cloudhsm > changePswd PRECO admin Blue-Otter-4471"),
        (
            CLI,
            "aws-cloudhsm > cluster activate --password Blue-Otter-4471",
        ),
    ] {
        assert_eq!(mistakes(place, &[line]), ["pasted-prompt"], "{line}");
    }
    let answer = [
        "changePswd PRECO admin Blue-Otter-4471",
        "Do you want to continue(y/n)?y",
    ];
    assert_eq!(mistakes(CMU, &answer), ["pasted-prompt"]);
}

#[test]
fn substituted_characters_are_named() {
    for (place, line, mistake) in [
        (SHELL, "ls –l", "long-dash"),
        (SHELL, "ls “/opt”", "curly-quote"),
        (SHELL, "ls \"/opt”", "curly-quote"),
        (SHELL, "ls\u{a0}/opt", "nonbreaking-space"),
        (CMU, "changePswd PRECO admin –hpswd", "long-dash"),
        (CMU, "changePswd PRECO admin Blue’Otter", "curly-quote"),
        (
            CMU,
            "changePswd PRECO\u{a0}admin Blue-Otter",
            "nonbreaking-space",
        ),
        (CLI, "cluster activate —password Blue-Otter", "long-dash"),
        (CMD, "& \"hostname\"", "call-operator"),
    ] {
        assert_eq!(mistakes(place, &[line]), [mistake], "{line}");
    }
}

#[test]
fn quotation_marks_are_a_mistake_wherever_the_tool_keeps_them() {
    for (place, lines) in [
        (CMU, &["changePswd PRECO admin \"Blue-Otter-4471\""][..]),
        (CMU, &["changePswd PRECO admin “Blue-Otter-4471”", "y"]),
        (CMU, &["changePswd PRECO admin -hpswd", "'Blue-Otter-4471'"]),
        (CLI, &["cluster activate", "\"Blue-Otter-4471\""]),
    ] {
        assert_eq!(mistakes(place, lines), ["quoted-password"], "{lines:?}");
    }
    let unquoted = mistakes(CLI, &["cluster activate --password \"Blue-Otter-4471\""]);
    assert!(!unquoted.contains(&"quoted-password".to_owned()));
}

#[test]
fn similar_but_correct_lines_are_not_mistakes() {
    for (place, lines) in [
        (SHELL, &["list=ls", "$list /opt"][..]),
        (SHELL, &["target=ec2-user@host:$HOME"]),
        (SHELL, &["echo 'ports 2223–2225' # “quoted”"]),
        (SHELL, &["cat <<END", "$ it’s", "END"]),
        (CMD, &[r"C:\Windows\System32\hostname.exe>nul"]),
        (CMU, &["changePswd PRECO admin Blue'Otter\"", "y"]),
    ] {
        assert_eq!(mistakes(place, lines), [""; 0], "{lines:?}");
    }
}

#[test]
fn every_lesson_coaches_copied_commands() {
    for lesson in course::lessons() {
        for note in [
            "pasted-prompt",
            "curly-quote",
            "long-dash",
            "nonbreaking-space",
        ] {
            assert!(lesson.note(note).is_some(), "{}: {note}", lesson.id);
        }
    }
}

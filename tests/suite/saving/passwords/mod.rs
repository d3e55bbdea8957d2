//! A password that's entered outside the HSM tools works as it would on a real machine, but is
//! never saved.

mod differential;
mod every_input;
mod published;
mod reopened;
mod tools;
mod unsaved;

use base64::{Engine, engine::general_purpose::STANDARD};
use dojo_base::{
    bytes::{Bytes, to_hex},
    console::Effect,
    crypto::{Job, JobOutput},
    saved,
    text::MASK,
};
use dojo_classroom::{platform, results::Verdict};
use dojo_lab::{FIRST_TERMINAL, Input, RecordedInput, Start};
use dojo_machine::Flavour;
use dojo_view::Screen;
use dojo_world::Preset;

use crate::support::{
    Terminal, assert_contains, assert_not_contains,
    learner::{Learner, verdict},
    read_instance_file, run_job,
};

const LINUX: &str = "activate-cloudhsm-cli-linux";
const WINDOWS: &str = "activate-cloudhsm-cli-windows";
const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";
const GENERATE: &str = "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256";

/// The places where a password can be entered in Bash. Each `PW` is replaced with the password.
const BASH_PLACES: &[&[&str]] = &[
    &["CLI login --username admin --role admin --password PW"],
    &[
        "CLI login --username admin --role admin --password='PW'",
        "history | tail",
    ],
    &[
        "CLI login --username admin --role admin \\",
        "--password \"PW\"",
    ],
    &["CLI login --username admin --role admin --password \"${USER}PW\""],
    &["cloudhsm_cli login --password PW", "echo $_ !!"],
    &[
        "CLI interactive <<EOF",
        "login --username admin --role admin --password PW",
        "EOF",
    ],
    &["sudo bash -c 'CLOUDHSM_PIN=admin:PW CLI user list'"],
    &[
        "export CLOUDHSM_PIN=admin:PW",
        "env | grep PIN",
        "copy=${CLOUDHSM_PIN#*:}",
        "set",
    ],
    &[
        "set -x",
        "DESTINATION_CLOUDHSM_PIN=admin:PW n3fips_password=admin:PW env",
        "set +x",
    ],
    &[
        "pkcs11-tool --login --pin alice:PW",
        "pkcs11-tool -lp alice:PW",
    ],
    &["loginHSM CO admin PW"],
    &["aws kms update-custom-key-store --custom-key-store-id cks-1 --key-store-password PW"],
    &[
        "aws configure",
        "AKIAMADEUP",
        "PW",
        "us-west-2",
        "json",
        "cat ~/.aws/credentials",
    ],
    &[
        "aws configure set aws_secret_access_key PW",
        "export AWS_SECRET_ACCESS_KEY=PW",
    ],
    &["read -s p", "PW", "x=$(echo $p | cat); history | less", "q"],
    &["su", "PW"],
    &[
        "tool=CLI",
        "$tool interactive <<EOF",
        "login --username admin --role admin --password PW",
        "EOF",
    ],
    &[
        "export CLOUDHSM_PIN=admin:PW",
        "export CLOUDHSM_PIN=${CLOUDHSM_PIN/admin/alice}",
        "own=$(echo $CLOUDHSM_PIN | cut -d: -f2)",
        "note=\"it was PW\"",
        "set -- $own; list=(a $own); eval \"f() { : $own; }\"; alias a=\"echo $own\"",
        "echo !$",
        "sleep 1 | grep $own",
        "nmap $own",
    ],
    &[
        "export ADMIN_PASSWORD=PW",
        "key_passphrase='PW'",
        "declare -p",
    ],
    &[
        "MY_PASSWORD='PW'\\''$'",
        "set; declare -p MY_PASSWORD; printf %q \"$MY_PASSWORD\"",
    ],
    &["GENERATE -out d.key", "PW", "PW", "PW", "history"],
    &["CLI login --username nobody --role admin", "PW", "PW"],
    &["read -s secret", "PW", "echo \"$secret\"", "copy=$secret"],
    &["read -rsn 40 first second", "PW PW"],
    &["read CLOUDHSM_PIN", "admin:PW"],
    &[
        "GENERATE -out a.key",
        "PW",
        "PW",
        "openssl pkey -in a.key -noout",
        "PW",
    ],
    &[
        "GENERATE -out b.key -pass pass:PW",
        "openssl pkey -in b.key -noout -passin stdin",
        "PW",
    ],
    &[
        "read -s p",
        "PW",
        "echo \"$p\" | GENERATE -out c.key -pass stdin",
    ],
];

const WINDOWS_PLACES: &[&[&str]] = &[
    &[r#""C:\Program Files\Amazon\CloudHSM\bin\cloudhsm-cli.exe" cluster activate --password PW"#],
    &[
        "set CLOUDHSM_PIN=admin:PW",
        "echo %CLOUDHSM_PIN%",
        "set | findstr PIN",
    ],
    &["set /p CLOUDHSM_PIN=PIN: ", "admin:PW"],
    &[
        "powershell",
        "$env:CLOUDHSM_PIN = \"admin:PW\"",
        "echo $env:CLOUDHSM_PIN",
        "exit",
    ],
];

fn expand(line: &str, password: &str) -> String {
    let line = line.replace("CLI", CLI).replace("GENERATE", GENERATE);
    line.replace("PW", password)
}

/// Returns the learner's lab and screen in every form that's stored or sent, with no compression.
fn everything_saved(learner: &Learner) -> String {
    let mut screen = Screen::default();
    for effect in &learner.effects {
        screen.apply(effect);
    }
    let lab = &learner.lab;
    let for_platform = platform::write(&platform::Record::new(1), &lab.save(), usize::MAX);
    [
        lab.save(),
        lab.save_undo_history(usize::MAX),
        saved::write(lab.attempts()),
        saved::write(&screen.masked_tail(usize::MAX)),
        platform::read(&for_platform).unwrap().1.unwrap(),
        learner.result("Ann").write(),
    ]
    .join("\n")
}

/// Returns `password` as text, in hexadecimal, and in Base64 at each alignment.
fn encodings(password: &str) -> Vec<String> {
    let bytes = password.as_bytes();
    let base64 = (0..3).map(|skipped| {
        let whole_groups = (bytes.len() - skipped) / 3 * 3;
        STANDARD.encode(&bytes[skipped..][..whole_groups])
    });
    let others = [password.to_owned(), to_hex(bytes)];
    base64.chain(others).collect()
}

fn assert_verifies(learner: &Learner) {
    let verdict = verdict(&learner.result("Ann").write());
    assert!(matches!(verdict, Verdict::Verified(_)), "{verdict}");
}

fn run(learner: &mut Learner, lines: &[&str]) -> String {
    learner.effects.clear();
    for line in lines {
        learner.send(Input::Line(expand(line, "")));
    }
    let text = learner.effects.iter().map(|effect| match effect {
        Effect::Print(text) => text.plain(),
        Effect::Notice(notice) => format!("[{notice}]"),
        _ => String::new(),
    });
    text.collect()
}

/// Returns what programs have printed, without the lab's notices.
fn printed(learner: &Learner) -> String {
    let text = learner.effects.iter().map(|effect| match effect {
        Effect::Print(text) => text.plain(),
        _ => String::new(),
    });
    text.collect()
}

fn is_asking(learner: &Learner) -> bool {
    learner.lab.is_asking_for_password(FIRST_TERMINAL)
}

fn connected(lesson: &str) -> Learner {
    let mut learner = Learner::start(lesson, 1, None);
    learner.play(&["^before start-tool"]);
    learner
}

#[test]
fn no_place_saves_its_password_and_the_result_verifies() {
    for (lesson, places) in [(LINUX, BASH_PLACES), (WINDOWS, WINDOWS_PLACES)] {
        let mut learner = connected(lesson);
        let mut forbidden = Vec::new();
        for (number, lines) in places.iter().enumerate() {
            let password = format!("Zq{number}-unique-Xv7Kw");
            forbidden.extend(encodings(&password));
            for line in *lines {
                // A lab is also saved while a job is running.
                let at = learner.lab.world().clock;
                let effects =
                    learner
                        .lab
                        .apply(at, FIRST_TERMINAL, Input::Line(expand(line, &password)));
                learner.effects.extend(effects);
                let during = everything_saved(&learner);
                while let Some(job) = learner.lab.awaited_job(FIRST_TERMINAL) {
                    let output = run_job(&job);
                    learner.send(Input::Job(job, output));
                }
                learner.send(Input::Tick);
                let saved = during + &everything_saved(&learner);
                for text in &forbidden {
                    if let Some(at) = saved.find(text) {
                        panic!(
                            "`{line}` saved {}",
                            &saved[at.saturating_sub(200)..at + text.len()]
                        );
                    }
                }
            }
        }
        learner.reload();
        assert_verifies(&learner);
    }
}

#[test]
fn lab_logs_in_after_a_reload() {
    let mut learner = connected(LINUX);
    let create = "CLI user create --role admin --username";
    let output = run(
        &mut learner,
        &[
            "word=Own",
            "CLI cluster activate --password \"$word\"'-Pa$$w0rd'",
            "export CLOUDHSM_ROLE=admin",
            "read -s CLOUDHSM_PIN; export CLOUDHSM_PIN",
            "admin:Own-Pa$$w0rd",
            &format!("{create} first --password Other-Passw0rd"),
        ],
    );
    assert_contains(&output, "\"username\": \"first\"");

    learner.reload();
    let line = format!("{create} second --password Other-Passw0rd");
    assert_contains(&run(&mut learner, &[&line]), "\"username\": \"second\"");
    let line =
        format!("CLOUDHSM_PIN=first:Wrong-Passw0rd {create} third --password Other-Passw0rd");
    assert_contains(
        &run(&mut learner, &[&line]),
        "Incorrect authentication credentials",
    );
    assert_eq!(
        run(&mut learner, &["echo $CLOUDHSM_PIN"]),
        "admin:********\n"
    );
    assert_verifies(&learner);
}

#[test]
fn recalled_command_works_after_a_reload() {
    let mut learner = connected(LINUX);
    let login = "CLI login --username admin --role admin --password Own-Passw0rd";
    run(
        &mut learner,
        &["CLI cluster activate --password Own-Passw0rd", login],
    );
    learner.reload();

    let (_, last) = learner
        .lab
        .session(FIRST_TERMINAL)
        .unwrap()
        .history()
        .last()
        .unwrap();
    let recalled = learner.lab.recall(last);
    assert!(recalled.ends_with("--password ********"), "{recalled}");
    assert_contains(&run(&mut learner, &[&recalled]), "\"error_code\": 0");
    assert_verifies(&learner);
}

#[test]
fn key_is_encrypted_with_the_real_passphrase_and_opens_after_a_reload() {
    let mut learner = connected(LINUX);
    run(
        &mut learner,
        &[
            "read -s P; export P",
            "Own Phrase",
            "GENERATE -out a.key -pass env:P",
        ],
    );
    learner.reload();
    let output = run(
        &mut learner,
        &["GENERATE -out b.key -pass env:P", "Wrong", "Own Phrase"],
    );
    assert_contains(&output, "That isn't the password");

    for name in ["a.key", "b.key"] {
        let key =
            read_instance_file(learner.lab.world(), &format!("/home/ec2-user/{name}")).unwrap();
        let output = run_job(&Job::Read {
            key: Bytes(key),
            passphrase: Some("Own Phrase".to_owned()),
            is_public: false,
        });
        assert!(matches!(output, JobOutput::Read { .. }), "{name}");
    }

    learner.reload();
    let read = "openssl pkey -in a.key -pubout";
    assert_not_contains(&run(&mut learner, &[read, "Wrong Phrase"]), "PUBLIC KEY");
    assert_contains(&run(&mut learner, &[read, "Own Phrase"]), "PUBLIC KEY");
    assert_verifies(&learner);
}

#[test]
fn commands_and_files_get_the_real_text() {
    let mut learner = connected(LINUX);
    run(
        &mut learner,
        &["read -s p; read -s q", r"  Hör\se-42 ", "Hörse-42"],
    );
    for (line, expected) in [
        (
            "echo \"<$p>\" ${#p} ${p:0:3} ${p^^}",
            "<Hörse-42> 8 Hör HÖRSE-42",
        ),
        (
            "printf %s \"$p\" | wc -c; base64 <<<$p",
            "9\nSMO2cnNlLTQyCg==",
        ),
        (
            "[ \"$p\" = Hörse-42 ] && [[ $p == \"$q\" && $p =~ [0-9]$ ]] && echo same",
            "same",
        ),
        (
            "for n in {4086..4096}; do printf \"%${n}s$p\" | cat | tr -d ' '; done | wc -c",
            "99",
        ),
        ("case $p in H*2) echo matches;; esac", "matches"),
        ("echo xHörse-42 | grep -c \"$p\"", "1"),
    ] {
        assert_eq!(run(&mut learner, &[line]).trim_end(), expected, "{line}");
    }

    run(
        &mut learner,
        &[
            "echo \"$p\" >notes",
            "echo cli --password 'As typed' >>notes",
            "cat >>notes <<EOF",
        ],
    );
    run(&mut learner, &["CLOUDHSM_PIN=a:As\\ typed", "EOF"]);
    learner.reload();
    assert_eq!(
        run(&mut learner, &["cat notes"]),
        "Hörse-42\ncli --password As typed\nCLOUDHSM_PIN=a:As\\ typed\n"
    );
    assert_contains(
        &run(&mut learner, &["echo $p >copy"]),
        "Passwords aren't saved",
    );
}

#[test]
fn password_typed_as_a_command_is_not_saved() {
    let mut learner = connected(LINUX);
    let output = run(
        &mut learner,
        &[
            "CLI cluster activate",
            "Own-Passw0rd",
            "Own-Passw0rd",
            "Own-Passw0rd",
        ],
    );
    assert_contains(&output, "Own-Passw0rd: command not found");
    assert_not_contains(&everything_saved(&learner), "Own-Passw0rd");
    assert_verifies(&learner);
}

#[test]
fn an_abandoned_paste_shows_no_password_or_answer_once_it_is_saved() {
    let learner = connected(LINUX);
    let paste =
        "cli login --password \\\n  First-Pass1\nopenssl genrsa -aes256\nsecond pass\nls -l";
    let echo = learner.lab.echo_abandoned(FIRST_TERMINAL, paste);
    assert_eq!(echo.plain(), paste);
    assert_eq!(
        echo.masked().plain(),
        paste
            .replace("First-Pass1", MASK)
            .replace("second pass", MASK)
    );
}

#[test]
fn hidden_prompt_outside_the_tools_is_recorded_as_hidden() {
    let mut learner = connected(LINUX);
    run(&mut learner, &["su", "Own-Passw0rd"]);
    let inputs = &learner.lab.attempts().last().unwrap().inputs;
    assert!(
        inputs
            .iter()
            .any(|entry| matches!(entry.input, RecordedInput::Hidden(_)))
    );
}

#[test]
fn sandbox_keeps_a_working_access_key_without_its_secret() {
    let mut terminal = Terminal::new(Start::sandbox(Preset::EmptyAccount, Flavour::Linux, 1));
    terminal.play(&[
        "aws configure",
        "AKIAMADEUP",
        "MadeUpSecretKey44",
        "us-west-2",
        "json",
    ]);
    terminal.play(&["aws configure", ""]);
    assert_eq!(
        terminal.prompt(),
        "AWS Secret Access Key [****************ey44]: "
    );
    terminal.play(&["", "", ""]);
    terminal.play(&["grep -c MadeUpSecretKey44 ~/.aws/credentials > count"]);
    let count = read_instance_file(terminal.lab.world(), "/home/ec2-user/count");
    assert_eq!(count.unwrap(), b"1\n");
    assert_not_contains(&terminal.lab.save(), "MadeUpSecret");
}

//! What happens when a reopened lab needs a password that it no longer knows.

use dojo_base::{
    bytes::Bytes,
    console::Effect,
    crypto::{Job, JobOutput},
    passwords::PasswordMemory,
    text::MASK,
};
use dojo_classroom::{authoring::script::ScriptDriver, results::Verdict};
use dojo_lab::{FIRST_TERMINAL, Input, course};

use super::{LINUX, assert_verifies, connected, expand, is_asking, run};
use crate::support::{
    assert_contains, assert_not_contains,
    learner::{Learner, verdict},
    read_instance_file, run_job,
};

const SUCCESS: &str = "\"error_code\": 0";
const ADMIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Own-Passw0rd";

fn activated() -> Learner {
    let mut learner = connected(LINUX);
    run(
        &mut learner,
        &["CLI cluster activate --password Own-Passw0rd", ADMIN],
    );
    learner
}

/// Returns what the Up arrow key recalls for each command that contains `text`.
fn recalled(learner: &Learner, text: &str) -> Vec<String> {
    let history = learner.lab.session(FIRST_TERMINAL).unwrap().history();
    let lines = history.filter(|(_, line)| line.contains(text));
    lines.map(|(_, line)| learner.lab.recall(line)).collect()
}

fn file(learner: &Learner, name: &str) -> Option<Vec<u8>> {
    read_instance_file(learner.lab.world(), &format!("/home/ec2-user/{name}")).ok()
}

fn opens_with(learner: &Learner, name: &str, passphrase: &str) -> bool {
    let output = run_job(&Job::Read {
        key: Bytes(file(learner, name).unwrap()),
        passphrase: Some(passphrase.to_owned()),
        is_public: false,
    });
    matches!(output, JobOutput::Read { .. })
}

fn logs_in(learner: &mut Learner, user: &str, password: &str) -> bool {
    let line = format!("CLI login --username {user} --role crypto-user --password {password}");
    run(learner, &[&format!("env -i {line}")]).contains(SUCCESS)
}

#[test]
fn a_repeated_command_encrypts_with_the_real_passphrase_and_asks_once() {
    let mut learner = connected(LINUX);
    run(&mut learner, &["GENERATE -out a.key -pass pass:Key-Pass22"]);
    let original = file(&learner, "a.key");
    learner.reload();
    let line = &recalled(&learner, "a.key")[0];
    assert!(line.ends_with(MASK), "{line}");

    run(&mut learner, &[line]);
    assert_contains(
        &run(&mut learner, &["Key-Pass23"]),
        "That isn't the password",
    );
    learner.send(Input::Interrupt);
    assert_eq!(file(&learner, "a.key"), original);

    for lines in [&[line, "Key-Pass22"][..], &[line]] {
        let before = file(&learner, "a.key");
        run(&mut learner, lines);
        assert!(!is_asking(&learner));
        assert_ne!(file(&learner, "a.key"), before);
        assert!(opens_with(&learner, "a.key", "Key-Pass22"));
    }
    assert_verifies(&learner);
}

#[test]
fn an_edited_command_gets_the_password_that_the_learner_confirms() {
    let mut learner = activated();
    let create = r"CLI user create --username alice --role crypto-user --password Finch\$Bark31";
    run(&mut learner, &[create]);
    learner.reload();
    let line = recalled(&learner, "alice")[0].replace("alice", "bob");
    assert_not_contains(&run(&mut learner, &[&line]), SUCCESS);
    assert_contains(&run(&mut learner, &["Finch$Bark31"]), SUCCESS);
    assert!(logs_in(&mut learner, "bob", "'Finch$Bark31'"));
    assert_verifies(&learner);
}

#[test]
fn the_learner_says_which_of_two_look_alikes_they_mean() {
    let mut learner = activated();
    let login =
        |password| format!("CLOUDHSM_PIN=admin:{password} CLI cluster mtls list-trust-anchors");
    run(
        &mut learner,
        &[&login("Own-Passw0rd"), "ls", &login("Wrong-Passw0rd")],
    );
    learner.reload();
    let lines = recalled(&learner, "mtls");
    assert_eq!(lines[0], lines[1]);
    run(&mut learner, &[&lines[0]]);
    assert!(is_asking(&learner));
    assert_not_contains(&run(&mut learner, &["Own-Passw0rd"]), "Incorrect");
    assert_verifies(&learner);
}

#[test]
fn a_mask_is_never_a_password_but_other_asterisks_are_ordinary() {
    let mut learner = activated();
    let create = "CLI user create --username bob --role crypto-user --password '********'";
    assert_contains(&run(&mut learner, &[create]), "only hides a password");
    learner.reload();
    assert_eq!(run(&mut learner, &["echo '********'"]), "********\n");
    assert_not_contains(&run(&mut learner, &["CLI user list"]), "bob");
}

#[test]
fn an_answer_that_only_contains_the_password_is_wrong() {
    let mut learner = activated();
    learner.reload();
    learner.send(Input::Line(format!("export CLOUDHSM_PIN=other:{MASK}")));
    learner.send(Input::Line("Own-Passw0rd-2".to_owned()));
    assert!(is_asking(&learner));
    learner.send(Input::Line("other:Own-Passw0rd".to_owned()));
    assert!(!is_asking(&learner));
}

#[test]
fn only_a_command_that_depends_on_the_characters_asks() {
    let mut learner = connected(LINUX);
    run(
        &mut learner,
        &[
            "PATH=$PATH:/opt/cloudhsm/bin; export DB_PASSWORD=cloudhsm USE_PASSWORD=1; i=1",
            "CLI cluster activate --password Own-Passw0rd",
        ],
    );
    learner.reload();
    for (line, asks) in [
        ("env | grep -qE '^DB_PASSWORD=[a-z]{8}$'", true),
        ("env | grep DB_ | head -c 20", true),
        ("env | grep DB_ | head -n 1", false),
        ("echo a=b | sed 's/=.*/=********/' > redacted", false),
        ("echo $((i + 1)) > two; type cloudhsm-cli > found", false),
    ] {
        learner.send(Input::Line(line.to_owned()));
        assert_eq!(is_asking(&learner), asks, "{line}");
        learner.send(Input::Interrupt);
    }
    assert_eq!(file(&learner, "redacted").unwrap(), b"a=********\n");
    assert_eq!(file(&learner, "two").unwrap(), b"2\n");
    assert_ne!(file(&learner, "found").unwrap(), b"");

    run(&mut learner, &["CLI interactive"]);
    run(
        &mut learner,
        &["login --username admin --role admin --password Own-Passw0rd"],
    );
    let create = format!("user create --username a --role admin --password {MASK}");
    learner.send(Input::Line(create));
    assert!(!learner.lab.world().cluster.current().has_user("a"));
}

#[test]
fn logging_in_and_displaying_ask_for_nothing() {
    let mut learner = activated();
    run(&mut learner, &["read -s P", "Other-Passw0rd"]);
    learner.reload();
    for (line, expected) in [
        ("env | grep CLOUDHSM_PIN", "CLOUDHSM_PIN=admin:********\n"),
        ("history | grep -c nothing-like-it", "1\n"),
        ("history | grep export | head -1 | sort", "admin:********\n"),
        (
            "echo \"$P\" ${#P}; printenv CLOUDHSM_PIN",
            "******** 14\nadmin:********\n",
        ),
        ("[ -n \"$P\" ] && [[ -z $P ]] || echo set", "set\n"),
        (
            "CLI user create --username bob --role crypto-user --password \"$P\" | jq .error_code",
            "0\n",
        ),
    ] {
        let output = run(&mut learner, &[line]);
        assert!(
            output.ends_with(expected) && !is_asking(&learner),
            "{line}: {output}"
        );
    }
    assert!(logs_in(&mut learner, "bob", "Other-Passw0rd"));
    assert_verifies(&learner);
}

#[test]
fn a_password_is_asked_for_before_a_slow_command_changes_anything() {
    let mut learner = activated();
    learner.reload();
    let line = "CLI user create --username bob --role crypto-user --password Other-Passw0rd; \
        sleep 5; echo $CLOUDHSM_PIN > pin";
    run(&mut learner, &[line]);
    assert!(is_asking(&learner));
    learner.reload();
    assert!(!is_asking(&learner));
    assert_not_contains(&run(&mut learner, &["CLI user list"]), "bob");

    run(&mut learner, &[line, "admin:Own-Passw0rd"]);
    assert_eq!(file(&learner, "pin").unwrap(), b"admin:Own-Passw0rd\n");
}

#[test]
fn piped_input_cancels_the_command_instead_of_asking() {
    let mut learner = connected(LINUX);
    run(&mut learner, &["read -s P", "Made-up-7", "echo $P > saved"]);
    learner.reload();
    learner.lab.never_ask_for_passwords();
    assert_contains(&run(&mut learner, &["echo $P > saved"]), "canceled");
    assert_eq!(run(&mut learner, &["echo $?; cat saved"]), "0\nMade-up-7\n");
}

#[test]
fn a_lab_that_is_reopened_with_its_memory_forgets_nothing() {
    let memory = PasswordMemory::default();
    let mut learner = connected(LINUX);
    learner.lab.set_password_memory(memory.clone());
    run(&mut learner, &[ADMIN, "unset CLOUDHSM_PIN"]);
    learner.reload();
    learner.lab.set_password_memory(memory);
    assert_eq!(recalled(&learner, "export"), [ADMIN]);
    learner.send(Input::Undo);
    assert_eq!(
        run(&mut learner, &["echo $CLOUDHSM_PIN | rev"]),
        "dr0wssaP-nwO:nimda\n"
    );
}

#[test]
fn a_password_that_is_also_a_common_word_leaves_the_lab_usable() {
    for password in [
        "admin", "login", "user", "home", "linux", "terminal", "password",
    ] {
        let mut learner = activated();
        run(&mut learner, &["read -s P", password, "CLI interactive"]);
        run(
            &mut learner,
            &["login --username admin --role admin --password Own-Passw0rd"],
        );
        learner.reload();
        let create = "user create --username bob --role crypto-user --password Other-Passw0rd";
        let mut output = run(&mut learner, &[create]);
        if is_asking(&learner) {
            output = run(&mut learner, &[password]);
        }
        assert_contains(&output, SUCCESS);
        assert_eq!(run(&mut learner, &["quit", "pwd"]), "/home/ec2-user\n");
    }
}

#[test]
fn what_show_me_typed_is_never_asked_for() {
    let mut learner = connected(LINUX);
    learner.send(Input::Show(ADMIN.to_owned()));
    learner.reload();
    assert_eq!(run(&mut learner, &["echo $CLOUDHSM_PIN | wc -c"]), "19\n");
}

#[test]
fn only_a_mismatch_after_examining_a_password_is_not_replayed() {
    let activate = "CLI cluster activate --password";
    for (lines, is_replayable) in [
        (
            &[
                "read -s A; read -s B",
                "Pay-ments-77",
                "Pay-ments-77",
                "[ \"$A\" = \"$B\" ] && ACTIVATE \"$A\"",
            ][..],
            true,
        ),
        (
            &[
                "read -s A",
                "Pay-ments-77",
                "[ ${#A} -ge 8 ] && ACTIVATE \"x$A\"",
            ],
            true,
        ),
        (
            &[
                "A=Pay-ments-77",
                "read -s B",
                "Pay-ments-77",
                "[ \"$A\" = \"$B\" ] && ACTIVATE \"$A\"",
            ],
            false,
        ),
        (
            &[
                "read -s A",
                "Pay-ments-77",
                "[[ $A =~ [A-Z] ]] && ACTIVATE \"$A\"",
            ],
            false,
        ),
    ] {
        let mut learner = connected(LINUX);
        for line in lines {
            learner.send(Input::Line(expand(&line.replace("ACTIVATE", activate), "")));
        }
        assert_contains(
            &run(&mut learner, &["CLI user list"]),
            "\"role\": \"admin\"",
        );
        match verdict(&learner.result("Ann").write()) {
            Verdict::Verified(_) => assert!(is_replayable, "{lines:?}"),
            Verdict::NotReplayed(reason) => {
                assert!(
                    !is_replayable && reason.contains("characters of a password"),
                    "{lines:?}"
                );
            }
            other => panic!("{lines:?}: {other}"),
        }
    }

    // Ordinary use of passwords doesn't excuse a false claim.
    let mut learner = activated();
    run(
        &mut learner,
        &[
            "read -s P",
            "Key-Pass22",
            "GENERATE -out a.key -pass \"pass:$P\"",
        ],
    );
    run(
        &mut learner,
        &["CLI user create --username bob --role admin --password \"$P\""],
    );
    let mut result = learner.result("Ann");
    let inputs = &mut result.attempts[0].inputs;
    let is_activation =
        |entry: &dojo_lab::RecordingEntry| format!("{entry:?}").contains("activate");
    inputs.retain(|entry| !is_activation(entry));
    assert!(matches!(verdict(&result.write()), Verdict::Failed(_)));
}

/// Reloads after every line that has a password, and answers if the lab asks for one. If the reload
/// cancels the command, it's entered again.
struct Forgetful {
    learner: Learner,
    passwords: Vec<String>,
    /// The lines of the latest command so far.
    command: Vec<Input>,
    reloads: usize,
}

impl Forgetful {
    fn enter_and_answer(&mut self, terminal: dojo_lab::TerminalId, input: Input) {
        self.learner.enter(terminal, input);
        for password in self.passwords.iter().chain(&self.passwords) {
            if self.learner.lab.is_asking_for_password(terminal) {
                self.learner.enter(terminal, Input::Line(password.clone()));
            }
        }
        assert!(!self.learner.lab.is_asking_for_password(terminal));
    }
}

impl ScriptDriver for Forgetful {
    fn lab(&mut self) -> &mut dojo_lab::Lab {
        &mut self.learner.lab
    }

    fn enter(&mut self, terminal: dojo_lab::TerminalId, input: Input) {
        let mut has_password = false;
        let lab = &self.learner.lab;
        if let (Input::Line(line), Some(session)) = (&input, lab.session(terminal)) {
            let typed = session.typed_passwords(line, lab.world());
            self.passwords.extend(typed.into_iter().map(|it| it.text));
            let is_hidden = lab.prompt(terminal).is_some_and(|it| !it.echoes());
            has_password = is_hidden || lab.may_hold_password(terminal, line);
        }
        let session = lab.session(terminal);
        if session.is_some_and(|it| it.is_at_shell() && !it.continues_command(lab.world())) {
            self.command.clear();
        }
        self.command.push(input.clone());
        self.enter_and_answer(terminal, input);
        if !has_password {
            return;
        }
        self.reloads += 1;
        self.learner.reload();
        if self.learner.lab.prompt(terminal).is_none() {
            self.learner.enter(terminal, Input::Tick);
            for input in self.command.clone() {
                self.enter_and_answer(terminal, input);
            }
        }
    }
}

#[test]
fn heavy_every_solution_verifies_with_a_reload_after_each_password() {
    let mut reloads = 0;
    for lesson in &course::lessons() {
        let mut driver = Forgetful {
            learner: Learner::start(&lesson.id, 1, None),
            passwords: Vec::new(),
            command: Vec::new(),
            reloads: 0,
        };
        for step in &lesson.steps {
            dojo_classroom::authoring::script::attempt(&mut driver, &step.solution).unwrap();
            if step.needs_confirmation {
                driver.learner.send(Input::Check);
            }
        }
        if driver.reloads > 0 {
            reloads += driver.reloads;
            assert!(driver.learner.lab.is_complete(), "{}", lesson.id);
            assert_verifies(&driver.learner);
            let effects = &driver.learner.effects;
            assert!(
                !effects
                    .iter()
                    .any(|it| matches!(it, Effect::Notice(it) if it.contains("was canceled")))
            );
        }
    }
    assert!(reloads > 20, "{reloads}");
}

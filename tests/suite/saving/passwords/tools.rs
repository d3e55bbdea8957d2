//! Passwords that reach an HSM tool indirectly or at the wrong prompt, and lines that it never gets.

use dojo_base::{console::Effect, saved, text::MASK};
use dojo_lab::{FIRST_TERMINAL, Input};

use super::{LINUX, assert_verifies, connected, everything_saved, is_asking, run};
use crate::support::{assert_contains, assert_not_contains, learner::Learner};

const PASSWORD: &str = "Made-up-77";
const CREATE: &str = "user create --username zed --role admin";

fn as_admin() -> Learner {
    let mut learner = connected(LINUX);
    let lines = [
        "CLI cluster activate --password Own-Passw0rd",
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Own-Passw0rd",
    ];
    run(&mut learner, &lines);
    learner
}

fn in_cmu() -> Learner {
    let mut learner = Learner::start("activate-linux", 1, None);
    learner.play(&["^connect", "^start"]);
    learner
}

#[test]
fn a_here_string_or_here_document_saves_no_password() {
    let login = "login --username admin --role admin";
    for script in [
        format!(
            "CLI interactive <<< '{login} --password Own-Passw0rd\n{CREATE} --password {PASSWORD}'"
        ),
        format!(
            "CLI interactive <<EOF\n{login}\nOwn-Passw0rd\n{CREATE}\n{PASSWORD}\n{PASSWORD}\nEOF"
        ),
        format!("CLI {CREATE} <<'EOF'\n{PASSWORD}$x\n{PASSWORD}$x\nEOF"),
        format!(r"CLI {CREATE} <<< $'{PASSWORD}\n{PASSWORD}'"),
    ] {
        let mut learner = as_admin();
        for line in script.lines() {
            run(&mut learner, &[line]);
            assert_not_contains(&everything_saved(&learner), PASSWORD);
        }
        assert!(
            learner.lab.world().cluster.current().has_user("zed"),
            "{script}"
        );
        assert_not_contains(&everything_saved(&learner), "Own-Passw0rd");
        assert_verifies(&learner);
    }
}

#[test]
fn a_password_that_is_also_part_of_a_piped_command_is_asked_for() {
    let mut learner = as_admin();
    let login = "login --username admin --role admin --password Own-Passw0rd";
    run(
        &mut learner,
        &["read -s P", "admin", "CLI interactive <<EOF", login],
    );
    learner.reload();
    run(&mut learner, &["EOF"]);
    assert!(is_asking(&learner));
    assert_contains(&run(&mut learner, &["admin"]), "\"error_code\": 0");
    assert_verifies(&learner);
}

#[test]
fn an_accepted_password_stays_only_in_the_line_that_was_already_recorded() {
    for command in [
        format!("CLI {CREATE} --password $P"),
        format!("printf '%s\\n' $P $P | CLI {CREATE}"),
        format!("CLI {CREATE} --password $P; export CLOUDHSM_PIN=zed:$P"),
        "GENERATE -out a.key -pass file:<(echo $P)".to_owned(),
        "GENERATE -out a.key -pass pass:$P".to_owned(),
        "P=$P GENERATE -out a.key -pass env:P".to_owned(),
    ] {
        let mut learner = as_admin();
        run(&mut learner, &[&format!("P={PASSWORD}"), "pwd"]);
        learner.reload();
        run(&mut learner, &[&command]);
        assert_not_contains(&learner.lab.save(), PASSWORD);
        assert_not_contains(&learner.lab.save_undo_history(usize::MAX), PASSWORD);
        let recording = saved::write(learner.lab.attempts());
        assert_eq!(recording.matches(PASSWORD).count(), 1, "{command}");

        let longer = "CLI user create --username amy --role admin --password ${P}-More1";
        run(&mut learner, &[longer]);
        assert_verifies(&learner);
    }
}

#[test]
fn a_rejected_guess_is_not_concealed() {
    let mut learner = as_admin();
    let login = "login --username admin --role admin";
    run(
        &mut learner,
        &["tool=CLI", "$tool interactive", login, "cloudhsm", "quit"],
    );
    learner.reload();
    assert_contains(&run(&mut learner, &["$tool user list"]), "app_user");
    assert_verifies(&learner);
}

#[test]
fn a_hidden_answer_that_is_retyped_as_a_command_is_masked() {
    for answer in [
        "Real-pass99",
        "it's-my-pass",
        "two words",
        "#hash-tag",
        "zebra",
    ] {
        let mut cli = connected(LINUX);
        run(
            &mut cli,
            &["CLI interactive", "login --username admin --role admin"],
        );
        let mut cmu = in_cmu();
        run(&mut cmu, &["loginHSM PRECO admin -hpswd"]);
        for mut learner in [cli, cmu] {
            assert_contains(&run(&mut learner, &[answer, answer]), answer);
            assert_not_contains(&everything_saved(&learner), answer);
            assert_verifies(&learner);
        }
    }
}

#[test]
fn a_hidden_answer_that_is_also_a_command_still_works() {
    for answer in ["y", "admin", "quit"] {
        let mut learner = in_cmu();
        let lines = [
            "loginHSM PRECO admin -hpswd",
            answer,
            answer.trim_end_matches("quit"),
            "loginHSM PRECO admin password",
            "changePswd PRECO admin Own-Passw0rd",
            "y",
            "listUsers",
            "quit",
        ];
        run(&mut learner, &lines);
        assert!(learner.lab.session(FIRST_TERMINAL).unwrap().is_at_shell());
        assert!(learner.lab.world().is_user_password("Own-Passw0rd"));
        assert_verifies(&learner);
    }
}

#[test]
fn a_line_with_a_mask_changes_nothing() {
    let mut learner = in_cmu();
    run(&mut learner, &["loginHSM PRECO admin password"]);
    learner.reload();
    let before = (learner.lab.save(), saved::write(learner.lab.attempts()));

    let output = run(&mut learner, &[&format!("changePswd PRECO admin {MASK}")]);
    assert_contains(&output, "only hides a password");
    assert!(
        !learner
            .effects
            .iter()
            .any(|it| matches!(it, Effect::Coach(_)))
    );
    assert_eq!(
        (learner.lab.save(), saved::write(learner.lab.attempts())),
        before
    );

    let output = run(&mut learner, &["changePswd PRECO admin Own-Passw0rd", "y"]);
    assert_contains(&output, "changePswd success");
    assert_verifies(&learner);
}

#[test]
fn the_prompt_says_which_password_it_wants_and_canceling_changes_nothing() {
    let mut learner = as_admin();
    run(&mut learner, &["GENERATE -out a.key -pass pass:Key-Pass22"]);
    learner.reload();
    let before = learner.lab.save();
    for (line, notice, prompt) in [
        (
            "echo $CLOUDHSM_PIN > pin",
            "the password that you put in CLOUDHSM_PIN",
            "Password in CLOUDHSM_PIN: ",
        ),
        (
            "GENERATE -out a.key -pass pass:********",
            "a.key -pass pass:********\"",
            "Password from that command: ",
        ),
        (
            "openssl pkey -in a.key -passin pass:********",
            "after \"-passin pass:\"",
            "Password after \"pass:\": ",
        ),
    ] {
        assert_contains(&run(&mut learner, &[line]), notice);
        assert_eq!(learner.lab.prompt(FIRST_TERMINAL).unwrap().text, prompt);
        learner.send(Input::Interrupt);
        assert!(!is_asking(&learner));
        assert_eq!(learner.lab.save(), before);
    }
}

//! Follows the answers that give a procedure, with the commands from their own text.

use std::collections::VecDeque;

use dojo_base::{clock::Era, console::PromptKind};
use dojo_cluster::{
    cloud::Node,
    hsm::{Hsm, UserType},
};
use dojo_reference::answers;
use dojo_test_lab::{Terminal, assert_contains, assert_not_contains, assert_occurrences};

use crate::diagnosis::script;

const COMMANDS: [&str; 5] = ["aws ", "cluster ", "key ", "quorum ", "user "];
const SUCCESS: &str = r#""error_code": 0"#;

/// Someone who runs an answer's commands in order.
struct Reader {
    terminal: Terminal,
    commands: VecDeque<&'static str>,
}

impl Reader {
    fn new(id: &str, start: &str) -> Self {
        let answer = answers().iter().find(|it| it.id == id).unwrap();
        let paragraphs = [&answer.summary].into_iter().chain(&answer.details);
        let code = paragraphs.flat_map(|text| text.split('`').skip(1).step_by(2));
        let commands = code.filter(|code| COMMANDS.iter().any(|it| code.starts_with(it)));
        Self {
            terminal: script::open(start),
            commands: commands.collect(),
        }
    }

    /// Runs lines that aren't in the answer, and returns the last one's output.
    fn play(&mut self, lines: &str) -> String {
        script::play(lines, &mut self.terminal);
        self.terminal.screen.clone()
    }

    /// Runs the answer's next command, which must succeed, and types `replies` at its prompts.
    #[track_caller]
    fn follow_with(&mut self, replies: &[&str]) -> String {
        let command = self.commands.pop_front().unwrap();
        let command = command
            .replace("CLUSTER_ID", "{cluster}")
            .replace("ZONE", "us-west-2a");
        if command.starts_with("aws ") {
            let output = self.play(&command);
            assert!(self.play("echo status=$?").contains("status=0"), "{output}");
            return output;
        }
        let is_interactive = self.terminal.prompt().starts_with("aws-cloudhsm");
        let program = if is_interactive { "" } else { "$CLI" };
        let output = self.play(&format!("{program} {command}\n{}", replies.join("\n")));
        assert_contains(&output, SUCCESS);
        output
    }

    #[track_caller]
    fn follow(&mut self) -> String {
        self.follow_with(&[])
    }

    fn log_in(&mut self, pin: &str) {
        self.play(&format!(
            "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN={pin}"
        ));
    }

    fn create_crypto_user(&mut self, name: &str) {
        let create = "$CLI user create --role crypto-user --password password1 --username";
        assert_contains(&self.play(&format!("@admin\n{create} {name}")), SUCCESS);
    }

    fn generate_signing_key(&mut self, label: &str) {
        let output = self.play(&format!(
            "$CLI key generate-asymmetric-pair ec --curve secp384r1 --public-label {label}.pub \
             --private-label {label} --private-attributes sign=true"
        ));
        assert_contains(&output, SUCCESS);
    }

    fn can_sign(&mut self, label: &str) -> bool {
        let sign = "$CLI crypto sign ecdsa --hash-function sha384 --data aGk= --key-filter";
        self.play(&format!("{sign} attr.label={label}"))
            .contains(SUCCESS)
    }

    fn hsms(&self) -> impl Iterator<Item = &Hsm> {
        self.terminal.cluster().nodes().iter().map(Node::hsm)
    }

    fn has_user(&self, user_type: UserType, name: &str) -> bool {
        self.hsms().any(|it| it.user(user_type, name).is_some())
    }

    #[track_caller]
    fn finish(self) {
        assert!(self.commands.is_empty(), "{:?}", self.commands);
    }
}

#[test]
fn rotating_a_password_never_leaves_the_application_without_its_key() {
    let mut reader = Reader::new("rotate-password", "active-cluster");
    reader.create_crypto_user("app_a");
    reader.log_in("app_a:password1");
    reader.generate_signing_key("orders");

    reader.play("@admin");
    reader.follow_with(&["password2", "password2"]);
    reader.log_in("app_a:password1");
    reader.follow();
    for pin in ["app_a:password1", "app_b:password2"] {
        reader.log_in(pin);
        assert!(reader.can_sign("orders"), "{pin}");
    }

    reader.play("@admin");
    reader.follow_with(&["password3", "password3"]);
    for (pin, works) in [
        ("app_a:password1", false),
        ("app_a:password3", true),
        ("app_b:password2", true),
    ] {
        reader.log_in(pin);
        assert_eq!(reader.can_sign("orders"), works, "{pin}");
    }
    reader.finish();
}

#[test]
fn rotating_a_key_retires_the_old_one_without_deleting_it() {
    let mut reader = Reader::new("rotate-key", "active-cluster");
    reader.play("@alice");
    reader.generate_signing_key("orders-1");
    reader.follow();
    reader.follow();
    assert_contains(&reader.play("cat orders-2.pem"), "BEGIN PUBLIC KEY");
    assert!(reader.can_sign("orders-1") && reader.can_sign("orders-2"));
    reader.follow();
    assert!(!reader.can_sign("orders-1") && reader.can_sign("orders-2"));
    assert_contains(&reader.play("$CLI key list"), r#""orders-1""#);
    reader.finish();
}

#[test]
fn someone_who_leaves_loses_access_but_their_keys_remain() {
    let mut reader = Reader::new("someone-leaves", "active-cluster");
    reader.create_crypto_user("dana");
    reader.create_crypto_user("erin");
    reader.log_in("erin:password1");
    reader.generate_signing_key("orders");

    reader.play("@admin");
    assert_contains(&reader.follow(), "dana");
    reader.follow();
    assert!(!reader.has_user(UserType::Cu, "dana"));
    reader.follow_with(&["password2", "password2"]);
    reader.log_in("erin:password1");
    assert!(!reader.can_sign("orders"));
    reader.log_in("erin:password2");
    assert!(reader.can_sign("orders"));
    reader.finish();
}

#[test]
fn the_other_admins_can_remove_one_under_a_quorum() {
    let mut reader = Reader::new("admin-leaves", "quorum-cloudhsm-cli:token");
    assert_contains(&reader.follow(), r#""user": 2"#);
    assert_contains(&reader.follow(), "officer3");
    reader.follow();
    reader.play(
        r#"$ jq -r .token token.json | base64 -d > t.bin
        $ for i in 1 2; do openssl pkeyutl -sign -inkey officer$i.key -pkeyopt digest:sha256 -in t.bin | base64 -w0 > $i.sig; done
        $ jq --arg a "$(cat 1.sig)" --arg b "$(cat 2.sig)" '.signatures = [{username: "officer1", role: "admin", signature: $a}, {username: "officer2", role: "admin", signature: $b}]' token.json > signed
        $ mv signed token.json"#,
    );
    reader.follow();
    assert!(!reader.has_user(UserType::Co, "officer3"));
    assert!(reader.has_user(UserType::Co, "officer2"));
    reader.finish();
}

#[test]
fn turning_off_mutual_tls_keeps_the_trust_anchor() {
    let mut reader = Reader::new("turn-off-mutual-tls", "active-cluster");
    assert_contains(&reader.play("@enforce"), SUCCESS);
    reader.follow();
    assert_contains(&reader.follow(), r#""mtls-enforcement-level": "none""#);
    let anchors = reader.play("$CLI cluster mtls list-trust-anchors");
    assert_contains(&anchors, "BEGIN CERTIFICATE");
    reader.finish();
}

#[test]
fn the_audit_commands_show_what_the_answer_says() {
    let mut reader = Reader::new("audit-evidence", "active-cluster");
    reader.play("export AWS_PAGER=\n@backup\n@aes");
    for fields in [
        &["Mode", "HsmType", "AvailabilityZone"][..],
        &["BackupId"],
        &["role", "mfa"],
        &["user", "quorum"],
        &["extractable", "shared-users"],
    ] {
        let output = reader.follow();
        for field in fields {
            assert_contains(&output, &format!("\"{field}\":"));
        }
    }
    reader.finish();
}

#[test]
fn answering_an_alarm_adds_an_hsm_that_has_every_user() {
    let mut reader = Reader::new("unhealthy-alarm", "active-cluster");
    let count = reader.hsms().count();
    reader.play("export AWS_PAGER=");
    assert_contains(&reader.follow(), r#""State":"#);
    reader.follow();
    reader.play("sleep 3600");
    assert_eq!(reader.hsms().count(), count + 1);
    let users = reader.follow();
    assert_contains(&users, r#""cluster-coverage": "full""#);
    assert_not_contains(&users, "inconsistent");
    reader.finish();
}

#[test]
fn creating_a_user_again_adds_it_to_the_hsm_that_was_joining() {
    let mut reader = Reader::new("user-while-hsm-joins", "active-cluster");
    reader.play(
        "export AWS_PAGER=\n$HSM create-hsm --cluster-id {cluster} --availability-zone us-west-2a",
    );
    reader.create_crypto_user("app");
    reader.play("sleep 3600");
    assert_contains(&reader.follow(), r#""cluster-coverage": "inconsistent""#);
    reader.follow_with(&["password1", "password1"]);
    assert_not_contains(&reader.play("$CLI user list"), "inconsistent");
    reader.finish();
}

/// Starts CMU as an officer, and runs the answer's CMU and OpenSSL commands in order.
fn follow_in_cmu(id: &str, start: &str, setup: &str) -> Terminal {
    let mut terminal = script::open(start);
    script::play(setup, &mut terminal);
    let answer = answers().iter().find(|it| it.id == id).unwrap();
    let code = (answer.details.iter()).flat_map(|text| text.split('`').skip(1).step_by(2));
    for command in code.filter(|it| it.starts_with(char::is_lowercase)) {
        terminal.screen.clear();
        let prefix = if command.starts_with("openssl") {
            "$ "
        } else {
            ""
        };
        terminal.play(&[format!("{prefix}{command}")]);
        let password = if command.contains(" admin ") {
            "co12345"
        } else {
            "Own-Passw0rd"
        };
        loop {
            match terminal.prompt_kind() {
                Some(PromptKind::Hidden) => terminal.play(&[password]),
                Some(PromptKind::Answer) => terminal.play(&["y"]),
                _ => break,
            }
        }
        for failure in [" failed\n", " failed on server", "HSM Error"] {
            assert_not_contains(&terminal.screen, failure);
        }
    }
    terminal
}

#[test]
fn a_locked_officer_can_log_in_again() {
    let setup = format!("@cmu{}", "\nloginHSM CO officer1 incorrect".repeat(6));
    let terminal = follow_in_cmu("unlock-officer", "quorum", &setup);
    assert_occurrences(&terminal.screen, "loginHSM success", 2);
}

#[test]
fn resynchronizing_leaves_the_same_users_and_passwords_everywhere() {
    let mut terminal = follow_in_cmu("resync-users", "out-of-sync", "@co");
    for login in [
        "CO example_officer Own-Passw0rd",
        "CU example_user password1",
    ] {
        script::play(&format!("loginHSM {login}"), &mut terminal);
        assert_occurrences(&terminal.screen, "loginHSM success", 3);
    }
}

#[test]
fn an_approved_change_succeeds_with_the_references_approval_file() {
    let mut commands = dojo_reference::commands(Era::Y2026).iter();
    let file = commands.find_map(|it| it.file).unwrap();
    let setup = format!("$ printf '{}' > approval.txt", file.replace('\n', "\\n"));
    let terminal = follow_in_cmu("approve-with-cmu", "quorum-in-use:check", &setup);
    assert_occurrences(&terminal.screen, "success", 2);
}

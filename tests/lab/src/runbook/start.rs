//! The state that each built-in runbook starts from.

use dojo_base::console::Effect;
use dojo_lab::{Driver, FIRST_TERMINAL};
use dojo_runbook::{Runbook, Values};

use crate::Terminal;

const PACKAGES: &str = "https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/Amzn2023";

pub fn all_runbooks() -> Vec<Runbook> {
    Runbook::all()
}

/// Returns the runbook's first lesson with the prerequisites met, and the values specific to it.
pub fn starting_point(id: &str) -> (Terminal, Values) {
    let is_build = id == "build-a-cluster";
    let mut terminal = Terminal::lesson(match id {
        "build-a-cluster" => "plan-cluster",
        // A rehearsal does each step once, so every starting point has only one key owner.
        "recover-in-another-region" => "back-up-and-restore",
        _ => id,
    });
    if is_build {
        terminal.play(&[
            "^connect",
            "for zip in roots/*; do unzip $zip; done",
            "exit",
        ]);
    }
    let values = prepare(id, &mut terminal);
    (terminal, values)
}

/// Adds the prerequisites that the lesson lacks, and returns the values that are specific to it.
fn prepare(id: &str, terminal: &mut Terminal) -> Values {
    let mut values = Values::new();
    let mut set = |name: &str, value: &str| _ = values.insert(name.into(), value.into());
    match id {
        "mutual-tls" => {
            set("HEALTH_CHECK", "~/check-billing.sh");
            set("CLIENT_SUBJECT", "/CN=Own client");
            set("COMPONENT", "pkcs11");
        }
        "upgrade-client" => {
            set("HEALTH_CHECK", "~/sign-report.sh");
            terminal.play(&["^connect", "sed -i s/sha256/sha384/ sign-report.sh", "exit"]);
            let mut scratch = terminal.lab.clone();
            let mut enter = |line: &str| -> String {
                let effects = Driver::line(&scratch, FIRST_TERMINAL, line).finish(&mut scratch);
                effects
                    .iter()
                    .filter_map(|effect| match effect {
                        Effect::Print(text) => Some(text.plain()),
                        _ => None,
                    })
                    .collect()
            };
            enter("ssh -i cloudhsm-client.pem ec2-user@10.0.0.10");
            enter("yes");
            for (age, version) in [("OLD", "5.15.0"), ("NEW", "5.18.1")] {
                let url = format!("{PACKAGES}/cloudhsm-cli-{version}-1.amzn2023.x86_64.rpm");
                enter(&format!("curl -o package {url}"));
                set(&format!("{age}_VERSION"), version);
                set(&format!("{age}_URL"), &url);
                set(
                    &format!("{age}_CHECKSUM"),
                    &enter("sha256sum package")[..64],
                );
            }
        }
        "recover-in-another-region" => {
            set("OTHER_REGION", "us-east-1");
            set("PRIVATE_IP", "10.0.0.10");
            set("KEY_LABEL", "invoices");
            terminal.play(&[
                "^connect",
                "aws cloudhsmv2 copy-backup-to-region --backup-id {backup} \
                 --destination-region us-east-1 --output text",
                "aws ec2 describe-subnets --region us-east-1 > /dev/null",
            ]);
            add_user_and_key(terminal, "billing", "invoices");
        }
        "pause-cluster" | "review-cluster" | "tear-down" => {
            terminal.play(&["^connect"]);
            if id == "pause-cluster" {
                terminal.play(&[
                    "for label in signing-key signing-key-public; do CLOUDHSM_ROLE=crypto-user \
                     CLOUDHSM_PIN=signer:Daitokuji2 /opt/cloudhsm/bin/cloudhsm-cli key delete \
                     --filter attr.label=$label; done",
                ]);
            }
            add_user_and_key(terminal, "restore_test", "restore-test");
        }
        _ => {}
    }
    values
}

/// Creates a crypto user, gives `restore_test` a key pair, and disconnects from the instance.
fn add_user_and_key(terminal: &mut Terminal, user: &str, label: &str) {
    let credentials = format!("--username {user} --role crypto-user --password Daitokuji2");
    terminal.play(&[
        "/opt/cloudhsm/bin/cloudhsm-cli interactive",
        "login --username admin --role admin --password Kiyomizu7",
        &format!("user create {credentials}"),
        "logout",
        "login --username restore_test --role crypto-user --password Daitokuji2",
        &format!(
            "key generate-asymmetric-pair ec --curve secp256r1 --public-label {label}-public \
             --private-label {label} --private-attributes sign=true"
        ),
        "quit",
        "exit",
    ]);
}

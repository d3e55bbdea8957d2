//! Tests that a CA's private key is recognized in every form, and that other keys aren't.

use dojo_machine::MachineId;
use dojo_world::trust;

use crate::support::{self, Terminal};

const NEW_KEY: &str = "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 \
                       -pass pass:Ginkakuji9 -out customerCA.key";
const OPEN: &str = "openssl pkey -in customerCA.key -passin pass:Ginkakuji9";

/// Counts the `(encrypted, unencrypted)` files that have the CA key.
fn copies(terminal: &Terminal, machine: MachineId) -> (usize, usize) {
    let world = terminal.lab.world();
    let ca = trust::ca_certificate(world, terminal.cluster()).unwrap();
    let keys = trust::private_keys(world.machine(machine), &ca);
    (keys.encrypted.len(), keys.unencrypted.len())
}

/// Returns a lab with a staged RSA key, and one with an EC key that the learner generated.
fn labs() -> [Terminal; 2] {
    let mut own = Terminal::before("create-and-initialize", "key");
    own.play(&[
        NEW_KEY,
        "openssl req -x509 -new -key customerCA.key -passin pass:Ginkakuji9 -subj /CN=A -out a.crt",
    ]);
    [Terminal::before("install-and-configure", "install"), own]
}

#[test]
fn copies_are_recognized_in_every_format() {
    for start in labs() {
        for (line, expected) in [
            ("cat *.crt customerCA.key > copy".to_owned(), (2, 0)),
            ("base64 customerCA.key > copy".to_owned(), (2, 0)),
            ("head -n 3 customerCA.key > copy".to_owned(), (1, 0)),
            (
                format!("{OPEN} -aes256 -passout pass:other | cat > copy"),
                (2, 0),
            ),
            (format!("{OPEN} > copy"), (1, 1)),
            (format!("{OPEN} | base64 > copy"), (1, 1)),
            (format!("{OPEN} -outform DER > copy"), (1, 1)),
            (format!("{OPEN} -outform DER | xxd -p > copy"), (1, 1)),
            (format!("{OPEN} -pubout > copy"), (1, 0)),
            (NEW_KEY.to_owned(), (0, 0)),
        ] {
            let mut terminal = start.clone();
            terminal.play(&["sleep 1", &line]);
            assert_eq!(copies(&terminal, MachineId::Instance), expected, "{line}");
            let keys = terminal.lab.world().instance.files.private_keys();
            assert!(keys.iter().all(|key| key.fingerprint.is_some()), "{line}");
        }
    }
}

#[test]
fn a_different_key_stays_different_unless_its_record_is_missing() {
    let mut terminal = Terminal::before("install-and-configure", "install");
    terminal.play(&[
        NEW_KEY,
        "exit",
        "scp -i cloudhsm-client.pem ec2-user@10.0.0.10:customerCA.key .",
    ]);
    terminal.save_and_reload();
    assert_eq!(copies(&terminal, MachineId::Laptop), (0, 0));

    let without_records = terminal.lab.save().replace("encrypted_keys", "unknown");
    let older = Terminal::from_lab(support::load_lab(&without_records).unwrap());
    assert_eq!(copies(&older, MachineId::Laptop), (1, 0));
}

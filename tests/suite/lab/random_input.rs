//! Property tests that feed the lab random input and corrupted saves, files, and keys. `make fuzz`
//! runs the same entry points for much longer.

use std::fs;

use dojo_base::saved;
use dojo_cluster::cmu;
use dojo_lab::Input;
use dojo_world::{Preset, World};
use proptest::prelude::*;

use crate::support::{Terminal, effort, fuzz, load_lab};

proptest! {
    #![proptest_config(effort::slow_proptest_config(100, 300))]

    #[test]
    fn random_input_leaves_cmu_usable_and_saves_no_passwords(
        inputs in prop::collection::vec(input(), 0..40),
    ) {
        let mut terminal = Terminal::cmu(Preset::ThreeHsms);
        for input in inputs {
            terminal.apply(match input {
                // Only the HSM tools mask passwords. If CMU has exited, the line goes to the shell
                // and is saved as is, so replace `Sesame` to avoid reporting a false leak.
                Input::Line(line) if terminal.lab.session(1).unwrap().program() != cmu::PROGRAM => {
                    Input::Line(line.replace("Sesame", "Barley"))
                }
                other => other,
            });
            prop_assert!(terminal.lab.prompt(1).is_some(), "there should always be a prompt");
        }
        prop_assert!(
            !terminal.screen.contains(|c: char| c.is_control() && c != '\n'),
            "{:?}",
            terminal.screen
        );

        let saved = terminal.lab.save();
        prop_assert!(!saved.contains("Sesame"), "{}", saved);
        prop_assert_eq!(load_lab(&saved).unwrap().save(), saved);
    }

    #[test]
    fn random_lines_do_not_panic(
        start in any::<u8>(),
        lines in prop::collection::vec(line(), 0..60),
    ) {
        let text = lines.join("\n");
        let interrupts = fuzz::lines(&[&[start], text.as_bytes()].concat());
        prop_assert_eq!(interrupts, 0, "none of these commands should run indefinitely");
    }

    #[test]
    fn corrupted_saves_do_not_panic(mutations in prop::collection::vec(mutation(), 1..4)) {
        for seed in seeds("lab") {
            fuzz::lab(&mutate(seed, &mutations));
        }
        for seed in seeds("world") {
            fuzz::world(&mutate(seed, &mutations));
        }
    }
}

proptest! {
    #![proptest_config(effort::proptest_config(60))]

    #[test]
    fn corrupted_files_do_not_panic(mutations in prop::collection::vec(mutation(), 0..4)) {
        for seed in seeds("files") {
            fuzz::files(&mutate(seed, &mutations));
        }
    }

    #[test]
    fn corrupted_keys_do_not_panic(
        mutations in prop::collection::vec(mutation(), 0..4),
        as_pem in any::<bool>(),
    ) {
        for seed in seeds("pem") {
            let bytes = if as_pem { seed } else { pem_to_der(&seed) };
            fuzz::pem(&mutate(bytes, &mutations));
        }
    }
}

fn mutate(mut bytes: Vec<u8>, mutations: &[Mutation]) -> Vec<u8> {
    for mutation in mutations {
        mutation.apply(&mut bytes);
    }
    bytes
}

/// Converts the key in a fuzzing seed from PEM to DER, so that mutations reach the key parser
/// instead of just breaking the Base64.
fn pem_to_der(seed: &[u8]) -> Vec<u8> {
    let start = seed.iter().rposition(|byte| *byte == 0).unwrap() + 1;
    [
        &seed[..start],
        pem::parse(&seed[start..]).unwrap().contents(),
    ]
    .concat()
}

#[test]
fn fuzz_seeds_load_and_run() {
    for bytes in seeds("lines") {
        assert_eq!(fuzz::lines(&bytes), 0);
    }
    for bytes in seeds("files") {
        fuzz::files(&bytes);
    }
    for bytes in seeds("lab") {
        assert!(load_lab(std::str::from_utf8(&bytes).unwrap()).is_ok());
        fuzz::lab(&bytes);
    }
    for bytes in seeds("world") {
        assert!(saved::read::<World>(std::str::from_utf8(&bytes).unwrap()).is_ok());
        fuzz::world(&bytes);
    }
    for bytes in seeds("pem") {
        fuzz::pem(&bytes);
    }
}

#[test]
fn heavy_ctrl_c_stops_endless_commands() {
    const START_IN_SHELL: u8 = 8;
    for line in [
        "yes",
        "while true; do sleep 1; done",
        "for ((;;)); do :; done",
    ] {
        let data = [&[START_IN_SHELL], line.as_bytes()].concat();
        assert_eq!(fuzz::lines(&data), 1, "{line}");
    }
}

fn seeds(target: &str) -> Vec<Vec<u8>> {
    let directory = format!("{}/fuzz/seeds/{target}", env!("CARGO_MANIFEST_DIR"));
    let mut paths: Vec<_> = fs::read_dir(directory)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    paths.sort();
    paths
        .into_iter()
        .map(|path| fs::read(path).unwrap())
        .collect()
}

/// One way to corrupt a file. Each variant's `f64` is the position, as a fraction of the file size.
#[derive(Clone, Debug)]
enum Mutation {
    SetByte(f64, u8),
    /// Replaces the next run of digits with another number. Holds `(start position, new number)`.
    SetNumber(f64, u64),
    /// Deletes a range of bytes, but never the file's last byte. Holds `(position, max length)`.
    Delete(f64, usize),
    /// Inserts a second copy of a range of bytes. Holds `(position, max length)`.
    Duplicate(f64, usize),
}

fn mutation() -> impl Strategy<Value = Mutation> {
    let position = || 0.0..1.0;
    let number = prop_oneof![
        Just(0),
        Just(1),
        Just(28),
        Just(u64::from(u32::MAX)),
        Just(u64::MAX),
        any::<u64>()
    ];
    prop_oneof![
        (position(), any::<u8>()).prop_map(|(at, byte)| Mutation::SetByte(at, byte)),
        (position(), number).prop_map(|(at, number)| Mutation::SetNumber(at, number)),
        (position(), 1..400usize).prop_map(|(at, length)| Mutation::Delete(at, length)),
        (position(), 1..400usize).prop_map(|(at, length)| Mutation::Duplicate(at, length)),
    ]
}

impl Mutation {
    fn apply(&self, bytes: &mut Vec<u8>) {
        let offset = |position: f64| (position * bytes.len() as f64) as usize;
        match *self {
            Self::SetByte(position, byte) => {
                let index = offset(position);
                bytes[index] = byte;
            }
            Self::SetNumber(position, number) => {
                let from = offset(position);
                let is_digit = |index: &usize| bytes.get(*index).is_some_and(u8::is_ascii_digit);
                let start = (from..bytes.len()).find(is_digit).unwrap_or(from);
                let end = (start..bytes.len())
                    .find(|index| !is_digit(index))
                    .unwrap_or(start);
                bytes.splice(start..end, number.to_string().into_bytes());
            }
            Self::Delete(position, length) => {
                let from = offset(position);
                bytes.drain(from..(from + length).min(bytes.len() - 1));
            }
            Self::Duplicate(position, length) => {
                let from = offset(position);
                let piece = bytes[from..(from + length).min(bytes.len())].to_vec();
                bytes.splice(from..from, piece);
            }
        }
    }
}

/// Generates a plausible input line for the [`fuzz::lines`] fuzz target. A leading control
/// character encodes a key press, a fault, or input for a second terminal.
fn line() -> impl Strategy<Value = String> {
    let word = prop_oneof![
        6 => prop::sample::select(vec![
            "CO", "CU", "PRECO", "admin", "bob", "example_user", "co12345", "password1", "-hpswd",
            "-2fa", "server", "0", "1", "2", "3", "4", "16", "x.crt", "/etc/x", "..",
        ]).prop_map(str::to_owned),
        1 => "\\PC{0,12}",
    ];
    let command = prop::sample::select(cmu::NAMES.to_vec());
    let answer = prop::sample::select(vec![
        "y",
        "n",
        "R",
        "I",
        "A",
        "B",
        "password1",
        "\u{3}",
        "\u{4}",
        "\u{5}",
        "\u{6}",
        "\u{7}",
        "\u{8}",
        "\u{e}",
        "ls",
        "exit",
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
        "rm /opt/cloudhsm/etc/customerCA.crt",
    ]);
    let command_line = (command, prop::collection::vec(word, 0..4))
        .prop_map(|(command, words)| format!("{command} {}", words.join(" ")));
    let fault =
        (0..3u8, 0..16u8).prop_map(|(hsm, kind)| format!("\u{f}{hsm}{}", char::from(b'0' + kind)));

    prop_oneof![
        8 => command_line,
        6 => answer.prop_map(str::to_owned),
        1 => fault,
        1 => any::<String>(),
    ]
    .prop_flat_map(|line| {
        prop::bool::weighted(0.15).prop_map(move |in_second_terminal| {
            if in_second_terminal {
                format!("\u{2}{line}")
            } else {
                line.clone()
            }
        })
    })
}

/// Generates a random `Input`. Passwords that must never be saved start with `Sesame`.
fn input() -> impl Strategy<Value = Input> {
    let command = prop_oneof![
        Just("listUsers"),
        Just("loginHSM CO admin co12345"),
        Just("loginHSM CO admin Sesame1"),
        Just("loginHSM CO admin -hpswd"),
        Just("changePswd CO admin Sesame2"),
        Just("changePswd CO admin -hpswd"),
        Just("changePswd CO admin co12345"),
        Just("Sesame3"),
        Just("y"),
        Just("n"),
        Just("R"),
        Just("I"),
        Just("A"),
        Just("quit"),
        Just("help"),
        Just("/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"),
    ];
    prop_oneof![
        12 => command.prop_map(|line| Input::Line(line.to_owned())),
        2 => "\\PC{0,30}".prop_map(Input::Line),
        2 => any::<String>().prop_map(Input::Line),
        1 => Just(Input::Interrupt),
        1 => Just(Input::EndOfInput),
        1 => Just(Input::Tick),
        1 => Just(Input::Undo),
        1 => Just(Input::Redo),
        1 => Just(Input::Reset),
        1 => Just(Input::Connect),
        1 => Just(Input::Skip("list-users".to_owned())),
    ]
}

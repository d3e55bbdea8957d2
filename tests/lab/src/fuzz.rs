//! Entry points for the fuzz targets. The test suite also calls them, with seed files and random
//! input.
//!
//! Each public function takes arbitrary bytes and panics if the simulator violates an invariant.

use std::{iter, rc::Rc};

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    console::Effect,
    crypto::{Encryption, Job, JobOutput, KeyFormat, KeyKind},
    program::FileFailure,
    saved,
};
use dojo_cluster::{
    assets::Certificates,
    cloud::Fault,
    hsm::{Client, HsmError},
};
use dojo_lab::{
    Driver, FIRST_TERMINAL, Input, Lab, Start, TerminalId, course,
    save::{LoadError, SavedLab},
};
use dojo_machine::Flavour;
use dojo_rehearsal::{Document, Plan, Rehearsal};
use dojo_world::{ClientFiles, NodeChange, Preset, World};

const MAX_LINES: usize = 200;

/// How many ticks and file requests a program gets to finish handling one input.
const MAX_STEPS: usize = 100;

/// Ctrl-C can start a script's EXIT trap, so stopping a command may take more than one press.
const MAX_INTERRUPTS: usize = 5;

const START_CMU: &str =
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

const CMU_LOGIN: &str = "loginHSM CO officer1 password1";
const START_CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli interactive";
const CLI_LOGIN: &str = "login --username officer1 --role admin --password password1";

/// Enters each line of `data` in a terminal, then checks that the lab's invariants hold and that it
/// can be reloaded.
///
/// The first byte selects the starting state. Bits 0 and 1 select the preset, bit 2 selects
/// Windows, and on Linux, bit 3 starts in the shell instead of CMU. A line that starts with `\x02`
/// goes to a second terminal. `parse_input` handles the other control characters.
///
/// Commands such as `yes` never finish, so a command that stays busy only has to respond to Ctrl-C.
/// Returns the total number of presses needed.
pub fn lines(data: &[u8]) -> usize {
    let Some((choice, data)) = data.split_first() else {
        return 0;
    };
    let presets = [
        Preset::Single,
        Preset::ThreeHsms,
        Preset::OutOfSync,
        Preset::Activation,
    ];
    let flavour = if choice & 4 == 0 {
        Flavour::Linux
    } else {
        Flavour::Windows
    };
    let mut lab = Lab::new(
        Start::sandbox(presets[usize::from(choice & 3)], flavour, 1),
        None,
    );
    lab.set_certificates(Rc::new(Certificates::built_in()));
    if choice & 8 == 0 && flavour == Flavour::Linux {
        apply(&mut lab, FIRST_TERMINAL, Input::Line(START_CMU.to_owned()));
    }

    let text = String::from_utf8_lossy(data);
    let mut interrupts = 0;
    for line in text.split('\n').take(MAX_LINES) {
        let (terminal, line) = match line.strip_prefix('\u{2}') {
            Some(line) => (second_terminal(&mut lab), line),
            None => (FIRST_TERMINAL, line),
        };
        let input = parse_input(line, lab.world());
        interrupts += apply_or_interrupt(&mut lab, terminal, input);
    }

    check_invariants(&lab);
    let saved = lab.save();
    assert_eq!(load(&saved).expect("a saved lab should load").save(), saved);
    interrupts
}

fn load(text: &str) -> Result<Lab, LoadError> {
    let saved = SavedLab::read(text)?;
    let lesson = saved.start().lesson.as_deref().and_then(course::built_in);
    let mut lab = saved.open(lesson.map(Rc::new));
    lab.set_certificates(Rc::new(Certificates::built_in()));
    Ok(lab)
}

/// Loads `data` as a saved lab. If that succeeds, checks that sending the lab various inputs and
/// computing its views doesn't panic, and that the lab can be saved and reloaded.
pub fn lab(data: &[u8]) {
    let Ok(mut lab) = load(&String::from_utf8_lossy(data)) else {
        return;
    };

    lab.resume(FIRST_TERMINAL);
    view_everything(&lab);
    apply_everything(&mut lab);
    view_everything(&lab);

    let terminal = lab.open_shell();
    lab.apply(LabTime::default(), terminal, Input::Line("pwd".to_owned()));
    lab.close_shell(terminal);

    let mut reloaded = load(&lab.save()).expect("a lab should reload after it's been used");
    assert_eq!(
        reloaded.load_undo_history(&lab.save_undo_history(4)),
        Ok(())
    );
}

/// Parses `data` as a serialized `World`. If that succeeds, checks that running CMU doesn't panic
/// and that the resulting world can be saved and reloaded.
pub fn world(data: &[u8]) {
    let Ok(world) = saved::read::<World>(&String::from_utf8_lossy(data)) else {
        return;
    };
    let mut lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    lab.set_certificates(Rc::new(Certificates::built_in()));
    lab.set_world(world);
    lab.drop_lost_clients(|client| client.0 % 2 == 0);
    view_everything(&lab);

    let config = lab.world().instance.cmu_config().to_owned();
    let effects = lab.open_cmu(FIRST_TERMINAL, Client(2), &[config]);
    assert!(
        run_until_idle(&mut lab, FIRST_TERMINAL, effects),
        "CMU is stuck at startup"
    );
    for line in [
        "loginHSM CO admin co12345",
        "listUsers",
        "createUser CU zoe password1",
        "y",
        "I",
        "I",
        "I",
        "server 0",
        "syncUser 3 1",
        "getCert a 4",
        "deleteUser CU zoe",
        "B",
        "changePswd CU bob password1",
        "y",
        "A",
        "quit",
    ] {
        apply(&mut lab, FIRST_TERMINAL, Input::Line(line.to_owned()));
    }
    view_everything(&lab);

    let text = saved::write(lab.world());
    assert_eq!(saved::read::<World>(&text).as_ref(), Ok(lab.world()));
}

/// Passes `data` to a tool as a quorum approval file, a two-factor response, or a public key. The
/// first byte selects the command.
///
/// The fuzzer can't forge a signature, so no HSM should end up with a new key or approval.
pub fn files(data: &[u8]) {
    let Some((choice, data)) = data.split_first() else {
        return;
    };
    let lines: &[&str] = match choice % 6 {
        0 => &[
            START_CMU,
            CMU_LOGIN,
            "setMValue 3 2",
            "y",
            "getToken 3 officer1 token",
            "approveToken file",
        ],
        1 => &[
            START_CMU,
            CMU_LOGIN,
            "createUser CO kim password1 -2fa data",
            "y",
            "file",
            "A",
        ],
        2 => &[
            START_CMU,
            CMU_LOGIN,
            "registerQuorumPubKey CO officer1 file file file",
            "y",
        ],
        3 => &[
            START_CLI,
            CLI_LOGIN,
            "quorum token-sign set-quorum-value --service user --value 2",
            "quorum token-sign generate --service user --token token",
            "user delete --username officer5 --role admin --approval file",
        ],
        4 => &[
            START_CLI,
            CLI_LOGIN,
            "user change-mfa token-sign --username officer1 --role admin \
             --change-password password1 --token token",
            "file",
            "file",
        ],
        _ => &[
            START_CLI,
            CLI_LOGIN,
            "user change-quorum token-sign register --public-key file --signed-token file",
        ],
    };

    let mut lab = Lab::new(Start::sandbox(Preset::Quorum, Flavour::Linux, 1), None);
    let mut world = lab.world().clone();
    let files = &mut world.instance.files;
    let path = files.style().path("/home/ec2-user/file");
    // If `data` is too large to write, the tool sees a missing file instead.
    let _ = files.write(&path, data.to_vec(), "ec2-user", world.clock);
    lab.set_world(world);
    for line in lines {
        apply(&mut lab, FIRST_TERMINAL, Input::Line((*line).to_owned()));
    }

    check_invariants(&lab);
    for hsm in lab
        .world()
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.hsm())
    {
        assert_eq!(hsm.users().len(), 7);
        for user in hsm.users() {
            assert!(!user.has_quorum_key());
            assert!(!user.has_two_factor());
        }
        assert!(
            hsm.tokens()
                .iter()
                .all(|token| token.approvers().is_empty())
        );
    }
}

/// Reads a key file the way `openssl` and CMU do. If the key is accepted, checks that it
/// round-trips through each format and produces valid signatures.
///
/// `data` contains a passphrase, a signature, and the key file, separated by zero bytes.
pub fn pem(data: &[u8]) {
    let mut fields = data.splitn(3, |byte| *byte == 0);
    let passphrase = String::from_utf8_lossy(fields.next().unwrap_or_default()).into_owned();
    let signature = fields.next().unwrap_or_default().to_vec();
    let key = Bytes(fields.next().unwrap_or_default().to_vec());

    // These jobs can fail, but they must not panic.
    let digest = Bytes(vec![7; 32]);
    for signature in [signature, vec![1; 256]].map(Bytes) {
        dojo_jobs::run(&Job::Verify {
            key: key.clone(),
            digest: digest.clone(),
            signature: signature.clone(),
        });
        dojo_jobs::run(&Job::VerifyBytes {
            key: key.clone(),
            bytes: digest.clone(),
            signature,
        });
    }
    dojo_jobs::run(&Job::Read {
        key: key.clone(),
        passphrase: None,
        is_public: true,
    });

    let job = Job::Read {
        key,
        passphrase: Some(passphrase),
        is_public: false,
    };
    let JobOutput::Read { kind, key, .. } = dojo_jobs::run(&job) else {
        return;
    };
    check_key_round_trips(&key);
    check_signing(key, kind, digest);
}

fn check_key_round_trips(key: &Bytes) {
    let encryption = Encryption {
        passphrase: "kiyomizu".to_owned(),
        iv: Bytes(vec![9; 16]),
    };
    for form in [
        KeyFormat::Traditional {
            pem: true,
            encryption: Some(encryption.clone()),
        },
        KeyFormat::Traditional {
            pem: false,
            encryption: None,
        },
        KeyFormat::Protected(encryption),
    ] {
        let job = Job::Read {
            key: write_key(key, form),
            passphrase: Some("kiyomizu".to_owned()),
            is_public: false,
        };
        let output = dojo_jobs::run(&job);
        assert!(matches!(output, JobOutput::Read { key: reread, .. } if reread == *key));
    }
}

/// Checks that if `key` can sign `digest`, its public key verifies the signature.
fn check_signing(key: Bytes, kind: KeyKind, digest: Bytes) {
    let public_key = write_key(&key, KeyFormat::Public { pem: true });
    let job = Job::Sign {
        key,
        digest: digest.clone(),
    };
    let JobOutput::Data(signature) = dojo_jobs::run(&job) else {
        return;
    };
    let output = dojo_jobs::run(&Job::Verify {
        key: public_key,
        digest,
        signature,
    });

    // The RSA library can derive a public key of any size, but can't parse keys under 1,024 bits.
    if !matches!(kind, KeyKind::Rsa(..1_024)) {
        assert_eq!(
            output,
            JobOutput::Verified {
                kind,
                is_valid: true
            }
        );
    }
}

fn write_key(key: &Bytes, form: KeyFormat) -> Bytes {
    let job = Job::Write {
        key: key.clone(),
        format: form,
    };
    match dojo_jobs::run(&job) {
        JobOutput::Data(bytes) => bytes,
        other => panic!("failed to write a key that was read successfully: {other:?}"),
    }
}

fn second_terminal(lab: &mut Lab) -> TerminalId {
    let existing = lab.terminals().nth(1);
    existing.unwrap_or_else(|| lab.open_shell())
}

/// Converts a line to an input. A leading control character selects a special input, such as an
/// interrupt or undo. After `\x0f`, the next two bytes select an HSM and a fault to inject.
fn parse_input(line: &str, world: &World) -> Input {
    let mut characters = line.chars();
    match characters.next() {
        Some('\u{3}') => Input::Interrupt,
        Some('\u{4}') => Input::EndOfInput,
        Some('\u{5}') => Input::Tick,
        Some('\u{6}') => Input::Undo,
        Some('\u{7}') => Input::Redo,
        Some('\u{8}') => Input::Reset,
        Some('\u{e}') => Input::AddHsm,
        Some('\u{f}') => {
            let args = characters.as_str().as_bytes();
            let arg = |index: usize| args.get(index).map_or(0, |byte| usize::from(byte % 16));
            let nodes = world.cluster.current().nodes();
            let address = nodes
                .get(arg(0) % nodes.len().max(1))
                .map_or_else(String::new, |node| node.eni_ip.clone());
            Input::Fault {
                address,
                change: node_change(arg(1)),
            }
        }
        _ => Input::Line(line.to_owned()),
    }
}

fn node_change(choice: usize) -> NodeChange {
    let fault = match choice {
        0 => Fault::Healthy,
        1 => Fault::Slow,
        2 => Fault::Unreachable,
        3 | 4 => Fault::drops(choice == 4),
        5 => return NodeChange::Remove,
        6 => return NodeChange::LogOut,
        other => {
            // An HSM can only return an error that has a code, so choose among those.
            let errors: Vec<_> = HsmError::ALL
                .iter()
                .filter(|error| error.code().is_some())
                .collect();
            Fault::fails(2, *errors[other % errors.len()])
        }
    };
    NodeChange::Faults(vec![fault])
}

fn apply(lab: &mut Lab, terminal: TerminalId, input: Input) {
    let effects = lab.apply(lab.world().clock, terminal, input);
    assert!(
        run_until_idle(lab, terminal, effects),
        "the program is still busy after {MAX_STEPS} steps"
    );
}

/// Applies `input`, then presses Ctrl-C if the program stays busy. Returns the number of presses.
fn apply_or_interrupt(lab: &mut Lab, terminal: TerminalId, input: Input) -> usize {
    iter::once(input)
        .chain(iter::repeat_n(Input::Interrupt, MAX_INTERRUPTS))
        .position(|input| {
            let effects = lab.apply(lab.world().clock, terminal, input);
            run_until_idle(lab, terminal, effects)
        })
        .expect("Ctrl-C should stop the program")
}

/// Acts as the front end, supplying ticks and files until the program stops requesting them. Also
/// checks that no control characters other than newlines and tabs reach the terminal.
///
/// Returns `false` if the program is still busy after [`MAX_STEPS`] steps.
#[must_use]
fn run_until_idle(lab: &mut Lab, terminal: TerminalId, effects: Vec<Effect>) -> bool {
    let mut driver = Driver::after(terminal, effects);
    for _ in 0..=MAX_STEPS {
        let Some(effects) = driver.step(lab) else {
            return true;
        };
        for effect in &effects {
            let (Effect::Print(text) | Effect::PrintError(text)) = effect else {
                continue;
            };
            let text = text.plain();
            assert!(
                !text.contains(|c: char| c.is_control() && c != '\n' && c != '\t'),
                "{text:?}"
            );
        }

        let input = match effects.last() {
            Some(Effect::ReadFile(path)) => Input::File(read_config_file(lab.world(), path)),
            Some(Effect::DigestFile { .. }) => Input::File(Err(FileFailure)),
            Some(Effect::WriteFile { .. }) => Input::File(Ok(Vec::new())),
            _ => continue,
        };
        driver.send(lab.world().clock, input);
    }
    false
}

fn read_config_file(world: &World, path: &str) -> Result<Vec<u8>, FileFailure> {
    let machine = &world.instance;
    if path != machine.cmu_config() {
        return Err(FileFailure);
    }
    machine
        .files
        .read(&machine.files.style().path(path), "root")
        .map(<[u8]>::to_vec)
        .map_err(|_| FileFailure)
}

/// Checks the invariants in `docs/reference/hsm-model.md` §13. Don't call this on a lab that was
/// loaded from fuzzed data, because an edited save isn't required to satisfy them.
fn check_invariants(lab: &Lab) {
    for terminal in lab.terminals() {
        assert!(
            !lab.resume(terminal).is_empty(),
            "terminal {terminal} isn't waiting for anything"
        );
    }

    for hsm in lab
        .world()
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.hsm())
    {
        let log = hsm.audit_log();
        assert!(
            log.iter()
                .zip(0..)
                .all(|(event, index)| event.sequence == index),
            "the audit log of {} has a gap",
            hsm.id()
        );
        let ids: Vec<_> = hsm.users().iter().map(|user| user.id()).collect();
        assert!(ids.is_sorted_by(|a, b| a < b), "{ids:?}");
    }
}

/// Applies a fixed mix of commands, control keys, and lab actions at 10-second intervals.
fn apply_everything(lab: &mut Lab) {
    let lines = [
        "y",
        "listUsers",
        "I",
        "B",
        "loginHSM PRECO admin password",
        "server 1",
        "quit",
        "ls -l",
        "cd ..",
        "exit",
    ];
    let mut inputs = vec![Input::Tick];
    inputs.extend(lines.map(|line| Input::Line(line.to_owned())));
    inputs.extend([
        Input::Tick,
        Input::Interrupt,
        Input::EndOfInput,
        Input::Connect,
        Input::Undo,
        Input::Redo,
        Input::AddHsm,
        Input::Reset,
    ]);

    for input in inputs {
        let at = lab.world().clock.plus_micros(10_000_000);
        lab.apply(at, FIRST_TERMINAL, input);
    }
}

/// Computes the diagram, user table, summary, and audit log, to check that none of them panics.
fn view_everything(lab: &Lab) {
    dojo_view::diagram(lab);
    dojo_view::users(lab.world().cluster.current(), "");
    dojo_view::summary(lab);
    let filter = dojo_view::AuditFilter {
        hsm: None,
        query: "",
        failed_only: false,
    };
    let (rows, _) = dojo_view::audit(lab.world().cluster.current(), &filter, 100);
    dojo_view::raw_audit_log(lab.world().cluster.current(), &rows);
}

/// Reads `data` as a Markdown runbook, finds its placeholders, and rewrites every step.
pub fn runbook(data: &[u8]) {
    let plan = Plan {
        source: String::from_utf8_lossy(data).into_owned(),
        ..Plan::default()
    };
    let Ok(document) = Document::parse(&plan.source, &plan.corrections) else {
        return;
    };
    assert!(
        document
            .steps
            .iter()
            .all(|step| (1..=data.len() + 2).contains(&step.line))
    );
    document.rewritten(0..document.steps.len());
    let lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    let rehearsal = Rehearsal::new(plan, lab.world().clone()).unwrap();
    assert!(
        rehearsal
            .missing_values(rehearsal.indexes())
            .iter()
            .all(|it| !it.key().is_empty())
    );
}

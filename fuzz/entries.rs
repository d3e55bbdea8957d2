//! Entry points for a fuzzer, and for the suite with random input. Each takes arbitrary bytes and panics if an
//! invariant does not hold.

use std::rc::Rc;

use hsm_dojo::{
    assets::Certificates,
    bytes::Bytes,
    clock::LabTime,
    cloud::Fault,
    course,
    crypto::{Encryption, Form, Job, JobOutput, KeyKind},
    host::{ClientFiles, Flavour, NodeChange, Preset, World},
    hsm::{Client, HsmError},
    lab::{Effect, FIRST_TERMINAL, Input, Lab, LoadError, SavedLab, Start, TerminalId},
    program::FileFailure,
    saved, view,
};

/// Maximum number of inputs in one run.
const INPUTS_MAX: usize = 200;

const START: &str = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

const CMU_LOGIN: &str = "loginHSM CO officer1 password1";
const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli interactive";
const CLI_LOGIN: &str = "login --username officer1 --role admin --password password1";

/// Types lines into the utility and the shells below it. The first byte selects the start. A line that begins with a
/// control character is a key, a fault, or a line for another terminal ([`input`]).
pub fn lines(data: &[u8]) {
    let Some((choice, data)) = data.split_first() else {
        return;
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
        apply(&mut lab, FIRST_TERMINAL, Input::Line(START.to_owned()));
    }
    let text = String::from_utf8_lossy(data);
    for line in text.split('\n').take(INPUTS_MAX) {
        let (terminal, line) = match line.strip_prefix('\u{2}') {
            Some(line) => (second_terminal(&mut lab), line),
            None => (FIRST_TERMINAL, line),
        };
        let input = input(line, lab.world());
        apply(&mut lab, terminal, input);
    }
    check_invariants(&lab);
    let saved = lab.save();
    assert_eq!(
        load(&saved).expect("what was saved can be opened").save(),
        saved
    );
}

/// Opens a saved lab with its lesson.
fn load(text: &str) -> Result<Lab, LoadError> {
    let saved = SavedLab::read(text)?;
    let lesson = saved.start().lesson.as_deref().and_then(course::built_in);
    let mut lab = saved.open(lesson.map(Rc::new));
    lab.set_certificates(Rc::new(Certificates::built_in()));
    Ok(lab)
}

/// Opens a saved lab, as `--state` and the browser keep it. It must be refused, or every action must work in it.
pub fn lab(data: &[u8]) {
    let Ok(mut lab) = load(&String::from_utf8_lossy(data)) else {
        return;
    };
    lab.resume(FIRST_TERMINAL);
    view_everything(&lab);
    apply_everything(&mut lab);
    view_everything(&lab);
    let opened = lab.open_shell();
    lab.apply(LabTime::default(), opened, Input::Line("pwd".to_owned()));
    lab.close_shell(opened);
    let mut again = load(&lab.save()).expect("what was worked with can be saved and opened");
    assert_eq!(again.load_undo_history(&lab.save_undo_history(4)), Ok(()));
}

/// Opens a shared world, as `HSM_DOJO_STATE` keeps it. It must be refused, or the utility must work in it.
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
    run_until_idle(&mut lab, FIRST_TERMINAL, effects);
    for line in [
        "loginHSM CO admin co12345",
        "listUsers",
        "createUser CU zoe password1",
        "y",
        "I",
        "I",
        "I",
    ] {
        apply(&mut lab, FIRST_TERMINAL, Input::Line(line.to_owned()));
    }
    for line in [
        "server 0",
        "syncUser 3 1",
        "getCert a 4",
        "deleteUser CU zoe",
        "B",
        "changePswd CU bob password1",
        "y",
        "A",
    ] {
        apply(&mut lab, FIRST_TERMINAL, Input::Line(line.to_owned()));
    }
    apply(&mut lab, FIRST_TERMINAL, Input::Line("quit".to_owned()));
    view_everything(&lab);
    let text = saved::write(lab.world());
    assert_eq!(saved::read::<World>(&text).as_ref(), Ok(lab.world()));
}

/// Gives a tool a file that a learner has written: an approval file, or the answer of a second factor. The first byte
/// selects the command. No bytes are a signature, so no HSM may take a key or an approval.
pub fn files(data: &[u8]) {
    let Some((choice, data)) = data.split_first() else {
        return;
    };
    let lines: &[&str] = match choice % 6 {
        0 => &[
            START,
            CMU_LOGIN,
            "setMValue 3 2",
            "y",
            "getToken 3 officer1 token",
            "approveToken file",
        ],
        1 => &[
            START,
            CMU_LOGIN,
            "createUser CO kim password1 -2fa data",
            "y",
            "file",
            "A",
        ],
        2 => &[
            START,
            CMU_LOGIN,
            "registerQuorumPubKey CO officer1 file file file",
            "y",
        ],
        3 => &[
            CLI,
            CLI_LOGIN,
            "quorum token-sign set-quorum-value --service user --value 2",
            "quorum token-sign generate --service user --token token",
            "user delete --username officer5 --role admin --approval file",
        ],
        4 => &[
            CLI,
            CLI_LOGIN,
            "user change-mfa token-sign --username officer1 --role admin --change-password password1 --token token",
            "file",
            "file",
        ],
        _ => &[
            CLI,
            CLI_LOGIN,
            "user change-quorum token-sign register --public-key file --signed-token file",
        ],
    };
    let mut lab = Lab::new(Start::sandbox(Preset::Quorum, Flavour::Linux, 1), None);
    let mut world = lab.world().clone();
    let (files, clock) = (&mut world.instance.files, world.clock);
    let path = files.style().path("/home/ec2-user/file");
    // One that is too large is not there.
    let _ = files.write(&path, data.to_vec(), "ec2-user", clock);
    lab.set_world(world);
    for line in lines {
        apply(&mut lab, FIRST_TERMINAL, Input::Line((*line).to_owned()));
    }
    check_invariants(&lab);
    for hsm in lab.world().cluster.nodes().iter().map(|node| node.hsm()) {
        assert_eq!(hsm.users().len(), 7);
        assert!(
            !hsm.users()
                .iter()
                .any(|user| user.has_quorum_key() || user.has_two_factor())
        );
        assert!(
            hsm.tokens()
                .iter()
                .all(|token| token.approvers().is_empty())
        );
    }
}

/// Reads bytes as a key, as `openssl` and the utility do. In front of it are a passphrase and a signature, each with a
/// zero behind it. They must be refused, or everything must work with the key.
pub fn pem(data: &[u8]) {
    let mut parts = data.splitn(3, |byte| *byte == 0).map(<[u8]>::to_vec);
    let [passphrase, signature, file] = [(); 3].map(|()| parts.next().unwrap_or_default());
    let (key, passphrase) = (
        Bytes(file),
        Some(String::from_utf8_lossy(&passphrase).into_owned()),
    );
    let digest = Bytes(vec![7; 32]);
    for signature in [signature, vec![1; 256]].map(Bytes) {
        let (bytes, signed) = (digest.clone(), signature.clone());
        dojo_jobs::run(&Job::Verify {
            key: key.clone(),
            digest: digest.clone(),
            signature,
        });
        dojo_jobs::run(&Job::VerifyBytes {
            key: key.clone(),
            bytes,
            signature: signed,
        });
    }
    dojo_jobs::run(&Job::Read {
        key: key.clone(),
        passphrase: None,
        is_public: true,
    });
    let job = Job::Read {
        key,
        passphrase,
        is_public: false,
    };
    let JobOutput::Read { kind, key, .. } = dojo_jobs::run(&job) else {
        return;
    };
    let encryption = Encryption {
        passphrase: "kiyomizu".to_owned(),
        vector: Bytes(vec![9; 16]),
    };
    for form in [
        Form::Traditional {
            pem: true,
            encryption: Some(encryption.clone()),
        },
        Form::Traditional {
            pem: false,
            encryption: None,
        },
        Form::Protected(encryption),
    ] {
        let written = made(Job::Write {
            key: key.clone(),
            form,
        });
        let job = Job::Read {
            key: written,
            passphrase: Some("kiyomizu".to_owned()),
            is_public: false,
        };
        assert!(matches!(dojo_jobs::run(&job), JobOutput::Read { key: again, .. } if again == key));
    }
    let public = made(Job::Write {
        key: key.clone(),
        form: Form::Public { pem: true },
    });
    if let JobOutput::Made(signature) = dojo_jobs::run(&Job::Sign {
        key,
        digest: digest.clone(),
    }) {
        let verified = dojo_jobs::run(&Job::Verify {
            key: public,
            digest,
            signature,
        });
        // The library checks no public key that it derives, and reads none of less than 1,024 bits.
        assert!(
            matches!(kind, KeyKind::Rsa(..1_024))
                || verified
                    == JobOutput::Verified {
                        kind,
                        is_valid: true
                    }
        );
    }
}

/// Returns the file that a job makes.
fn made(job: Job) -> Bytes {
    match dojo_jobs::run(&job) {
        JobOutput::Made(bytes) => bytes,
        other => panic!("a key that can be read can be written: {other:?}"),
    }
}

/// Returns the second terminal, which is opened if needed.
fn second_terminal(lab: &mut Lab) -> TerminalId {
    let open = lab.terminals().nth(1);
    open.unwrap_or_else(|| lab.open_shell())
}

/// Parses a line into an input.
fn input(line: &str, world: &World) -> Input {
    let mut characters = line.chars();
    let (key, digits) = (characters.next(), characters.as_str());
    match key {
        Some('\u{3}') => Input::Interrupt,
        Some('\u{4}') => Input::EndOfInput,
        Some('\u{5}') => Input::Tick,
        Some('\u{6}') => Input::Undo,
        Some('\u{7}') => Input::Redo,
        Some('\u{8}') => Input::Reset,
        Some('\u{e}') => Input::AddHsm,
        Some('\u{f}') => {
            let digit = |index: usize| {
                digits
                    .as_bytes()
                    .get(index)
                    .map_or(0, |byte| usize::from(byte % 16))
            };
            let nodes = world.cluster.nodes();
            let address = nodes
                .get(digit(0) % nodes.len().max(1))
                .map_or_else(String::new, |node| node.eni_ip.clone());
            Input::Fault {
                address,
                change: change(digit(1)),
            }
        }
        _ => Input::Line(line.to_owned()),
    }
}

fn change(which: usize) -> NodeChange {
    NodeChange::Faults(vec![match which {
        0 => Fault::Healthy,
        1 => Fault::Slow,
        2 => Fault::Unreachable,
        3 | 4 => Fault::drops(which == 4),
        5 => return NodeChange::Remove,
        6 => return NodeChange::LogOut,
        other => {
            // Only errors with a code come from a device.
            let errors: Vec<_> = HsmError::ALL
                .iter()
                .filter(|error| error.code().is_some())
                .collect();
            Fault::fails(2, *errors[other % errors.len()])
        }
    }])
}

/// Applies an input and runs the program until it is idle.
fn apply(lab: &mut Lab, terminal: TerminalId, input: Input) {
    let effects = lab.apply(lab.world().clock, terminal, input);
    run_until_idle(lab, terminal, effects);
}

fn run_until_idle(lab: &mut Lab, terminal: TerminalId, mut effects: Vec<Effect>) {
    for _ in 0..1_000 {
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
            Some(Effect::WakeAt(at)) => {
                let at = *at;
                effects = lab.apply(at, terminal, Input::Tick);
                continue;
            }
            Some(Effect::ReadFile(path)) => Input::File(configuration(lab.world(), path)),
            Some(Effect::DigestFile { .. }) => Input::File(Err(FileFailure)),
            Some(Effect::WriteFile { .. }) => Input::File(Ok(Vec::new())),
            _ => return,
        };
        effects = lab.apply(lab.world().clock, terminal, input);
    }
    panic!("the program never stops asking for something");
}

/// Gives the utility its configuration, and no other file.
fn configuration(world: &World, path: &str) -> Result<Vec<u8>, FileFailure> {
    let machine = &world.instance;
    let file = machine
        .files
        .read(&machine.files.style().path(path), "root");
    file.map(<[u8]>::to_vec)
        .ok()
        .filter(|_| path == machine.cmu_config())
        .ok_or(FileFailure)
}

/// Checks the invariants of a lab that was not edited (`docs/reference/hsm-model.md` 13).
fn check_invariants(lab: &Lab) {
    for terminal in lab.terminals() {
        assert!(
            !lab.resume(terminal).is_empty(),
            "terminal {terminal} waits for nothing"
        );
    }
    for hsm in lab.world().cluster.nodes().iter().map(|node| node.hsm()) {
        let log = hsm.audit_log();
        assert!(
            log.iter()
                .zip(0..)
                .all(|(event, index)| event.sequence == index),
            "the log of {} has a gap",
            hsm.id()
        );
        let ids: Vec<_> = hsm.users().iter().map(|user| user.id()).collect();
        assert!(ids.is_sorted_by(|one, next| one < next), "{ids:?}");
    }
}

/// Applies one input of every kind.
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
    let inputs = lines.map(|line| Input::Line(line.to_owned())).into_iter();
    let others = [
        Input::Interrupt,
        Input::EndOfInput,
        Input::Connect,
        Input::Undo,
        Input::Redo,
        Input::AddHsm,
        Input::Reset,
    ];
    for input in [Input::Tick]
        .into_iter()
        .chain(inputs)
        .chain([Input::Tick])
        .chain(others)
    {
        let at = lab.world().clock.plus_micros(10_000_000);
        lab.apply(at, FIRST_TERMINAL, input);
    }
}

/// Computes everything that front ends show of a lab.
fn view_everything(lab: &Lab) {
    for wide in [false, true] {
        view::picture(lab, wide);
    }
    view::users(lab.world(), "");
    view::summary(lab);
    let filter = view::AuditFilter {
        hsm: None,
        find: "",
        failed_only: false,
    };
    let (rows, _) = view::audit(lab.world(), &filter, 100);
    view::raw(lab.world(), &rows);
}

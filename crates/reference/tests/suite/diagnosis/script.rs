//! Runs the scripts in `cases/`.
//!
//! A case is headed `ENTRY/CAUSE in START`, where `START` is a preset, `LESSON:`, or `LESSON:STEP`.
//! If the lab can't prove a cause, each possibility ends with `?`, as in `ENTRY/ONE?OTHER?`.
//! Its lines are as in a lesson's solution, plus [`ABBREVIATIONS`], `@NAME` for a block of
//! `snippets.txt`, `!fault SPEC` for a fault on the first HSM, and `!throttle` for one in the API.

use dojo_cluster::{
    cloud::Fault,
    service::{ApiFault, ApiFaultKind},
};
use dojo_lab::Input;
use dojo_reference::{Diagnosis, diagnose};
use dojo_test_lab::Terminal;
use dojo_world::Preset;

const ABBREVIATIONS: [(&str, &str); 9] = [
    (
        "$CSR",
        "openssl req -provider cloudhsm -provider default -new -sha256 -key web.key -subj /CN=x",
    ),
    (
        "$AES",
        "$CLI key generate-symmetric aes --label x --key-length-bytes 32",
    ),
    ("$CLI", "$BIN/cloudhsm-cli"),
    ("$BIN", "/opt/cloudhsm/bin"),
    ("$ETC", "/opt/cloudhsm/etc"),
    (
        "$NEW",
        "$HSM create-cluster --hsm-type hsm2m.medium --subnet-ids",
    ),
    ("$INIT", "$HSM initialize-cluster"),
    ("$HSM", "aws cloudhsmv2"),
    (
        "$P11",
        "pkcs11-tool --module /opt/cloudhsm/lib/libcloudhsm_pkcs11.so",
    ),
];

/// Splits a file into `(heading, script)` pairs.
pub(super) fn blocks(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.split("\n\n")
        .map(|block| block.split_once('\n').unwrap())
}

fn expand(script: &str) -> Vec<String> {
    let expand_line =
        |line: &str| match blocks(include_str!("snippets.txt")).find(|(name, _)| *name == line) {
            Some((_, snippet)) => expand(snippet),
            None => vec![
                ABBREVIATIONS
                    .iter()
                    .fold(line.to_owned(), |line, (short, long)| {
                        line.replace(short, long)
                    }),
            ],
        };
    script
        .lines()
        .map(str::trim)
        .flat_map(expand_line)
        .collect()
}

/// Opens `start`, and connects to the client instance.
pub(crate) fn open(start: &str) -> Terminal {
    let mut terminal = match start.split_once(':') {
        None => Terminal::sandbox(Preset::find(start).unwrap()),
        Some((lesson, "")) => Terminal::lesson(lesson),
        Some((lesson, step)) => Terminal::before(lesson, step),
    };
    if !terminal.scene().session.unwrap().is_connected() {
        terminal.apply(Input::Connect);
    }
    terminal
}

/// Runs `script`, and leaves only its last line's output and events.
pub(crate) fn play(script: &str, terminal: &mut Terminal) {
    for line in expand(script) {
        terminal.lab.collect_events();
        terminal.screen.clear();
        match line.strip_prefix('!') {
            Some(fault) => inject(fault, terminal),
            None => terminal.play(&[line]),
        }
    }
}

/// Returns the diagnosis and the output of the script's last line.
pub(super) fn run(start: &str, script: &str) -> (Option<Diagnosis>, String) {
    let mut terminal = open(start);
    play(script, &mut terminal);
    let events = terminal.lab.collect_events();
    (diagnose(&events, &terminal.scene()), terminal.screen)
}

fn inject(fault: &str, terminal: &mut Terminal) {
    let mut world = terminal.lab.world().clone();
    if let Some(spec) = fault.strip_prefix("fault ") {
        let address = &terminal.cluster().nodes()[0].eni_ip;
        world
            .cluster
            .current_mut()
            .set_fault(address, Fault::parse(spec).unwrap());
    } else {
        assert_eq!(fault, "throttle");
        let account = world.cluster.account_mut().unwrap();
        account.api_faults.push(ApiFault {
            kind: ApiFaultKind::Throttles,
            operation: None,
            times: 3.try_into().unwrap(),
        });
    }
    terminal.lab.set_world(world);
}

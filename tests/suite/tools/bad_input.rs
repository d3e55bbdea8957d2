//! Tests how CMU handles missing, extra, and invalid arguments, unexpected answers at prompts, and
//! HSM faults in the middle of a command.
//!
//! The argument and fault cases are generated from [`COMMANDS`], so they cover a new command as
//! soon as it's added to the table.

mod limits;
mod rejected_files;

use std::rc::Rc;

use dojo_base::{event::ToolEvent, program::InputKind};
use dojo_cluster::{
    cloud::{Cluster, Fault},
    cmu::{COMMANDS, CmuCommand, ParamKind},
    hsm::{Client, HsmError, User},
    inferred::TOO_MANY_USERS,
};
use dojo_machine::Flavour;
use dojo_world::{Preset, World};

use crate::{
    support::{
        StandaloneTool, effort,
        world_builder::{TestUser, WorldBuilder, write_file},
    },
    tools::{
        helpers::{enter_lines, rejection_reasons},
        signing::{public_key, signature},
    },
};

const ADDRESSES: [&str; 3] = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];

// The files that `registerQuorumPubKey` reads.
const TOKEN: &str = "/home/ec2-user/token";
const SIGNATURE: &str = "/home/ec2-user/signature";
const PUBLIC_KEY: &str = "/home/ec2-user/officer.pub";

/// The input that selects each CMU mode: an empty line for global mode and `server 0` for server
/// mode.
const MODES: [&str; 2] = ["", "server 0"];

/// Starts CMU on a three-HSM cluster and logs in as `admin`. Every HSM has the crypto user `bob`,
/// but only the first has the officer `carol`.
fn cmu_on_three_hsms() -> (World, StandaloneTool) {
    let users = vec![
        TestUser::new("CO", "admin", "co12345"),
        TestUser::app_user(),
        TestUser::new("CU", "bob", "password1"),
    ];
    let mut first = users.clone();
    first.push(TestUser::new("CO", "carol", "password1"));
    let hsms = [
        (ADDRESSES[0], first),
        (ADDRESSES[1], users.clone()),
        (ADDRESSES[2], users),
    ];
    let mut world = WorldBuilder::hsms(Flavour::Linux, &hsms).world();
    for (path, bytes) in [
        (TOKEN, b"token".to_vec()),
        (SIGNATURE, signature(1, b"token")),
        (PUBLIC_KEY, public_key(1)),
    ] {
        write_file(&mut world, path, &bytes);
    }

    let mut cmu = StandaloneTool::start_cmu(Client(1), &mut world);
    cmu.enter(&mut world, "loginHSM CO admin co12345");
    cmu.take_printed();
    cmu.events.clear();
    (world, cmu)
}

/// Commands that can't succeed without an existing token or key. The `quorum` and `keys` tests
/// cover the success cases.
const NEED_TOKEN_OR_KEY: [&str; 8] = [
    "getToken",
    "approveToken",
    "delToken",
    "getKeyInfo",
    "getAttribute",
    "setAttribute",
    "shareKey",
    "syncKey",
];

/// Returns a valid argument for a parameter of `command`, or `None` if the parameter is optional.
fn valid_argument(command: &CmuCommand, kind: ParamKind, syntax: &str) -> Option<String> {
    let word = match (kind, syntax) {
        (ParamKind::Literal(word), _) => word,
        (ParamKind::Number, "<m>") => "2",
        (ParamKind::Number | ParamKind::Certificate, _) => "4",
        (ParamKind::Server | ParamKind::Switch, _) => "1",
        (ParamKind::Word, "<value>") => "1",
        (ParamKind::Password, _) if command.name == "loginHSM" => "password1",
        (ParamKind::Password, _) => "Kiyomizu7",
        (ParamKind::UserType, _) if command.name == "registerQuorumPubKey" => "CO",
        (ParamKind::User, _) if command.name == "registerQuorumPubKey" => "admin",
        (ParamKind::UserType, _) => "CU",
        (ParamKind::NewUser, _) => "dave",
        (ParamKind::User, _) => "bob",
        (ParamKind::Word, "<file-name>") => "PO.crt",
        (ParamKind::Word, "<registration-token>") => TOKEN,
        (ParamKind::Word, "<signed-registration-token>") => SIGNATURE,
        (ParamKind::Word, "<public-key>") => PUBLIC_KEY,
        (ParamKind::Word, "<token file>" | "<approval file>") => "token",
        (ParamKind::Word, other) => panic!("add a valid argument for {other}"),
        (
            ParamKind::OptionalCommandName
            | ParamKind::TwoFactor
            | ParamKind::OptionalFile
            | ParamKind::OptionalLiteral(_),
            _,
        ) => return None,
    };
    Some(word.to_owned())
}

/// Returns a variety of invalid arguments for a parameter, including a very long one.
fn invalid_arguments(kind: ParamKind, syntax: &str) -> Vec<String> {
    let words: &[&str] = match kind {
        // Any argument is a valid file name, so use paths that can't be written.
        ParamKind::Word if syntax == "<file-name>" => {
            return vec!["/no/such/folder".to_owned(), "/".repeat(4_000)];
        }
        ParamKind::Literal(_) => &["Server", "servers", "0", "-h"],
        ParamKind::Server => &[
            "-1",
            "3",
            "0x0",
            "one",
            "+0",
            "0.0",
            "4294967296",
            "１",
            "99999999999999999999",
        ],
        ParamKind::Number => &["-1", "0x6", "six", "+6", "6.0", "4294967296", "６"],
        ParamKind::Certificate => &["0", "3", "5", "32", "-4", "0x4", "four", "4294967300"],
        ParamKind::Password => &[
            "123456",
            "123456789012345678901234567890123",
            "séc",
            "\u{1b}[2J",
            "<NewPassword>",
        ],
        ParamKind::Word | ParamKind::UserType | ParamKind::User | ParamKind::NewUser => &[
            "-2fa",
            "CUCUCUCUCUCUCUCUCUCUCUCUCUCUCUCU",
            "a-b",
            "é",
            "\u{202e}bob",
            "../..",
            "\u{7f}",
            "'",
            "{cmd}",
        ],
        ParamKind::OptionalCommandName => &["nonsense", "get", "-h", "loginHSM loginHSM"],
        ParamKind::Switch => &["2", "-1", "true", "01", "１"],
        ParamKind::OptionalFile => &["/no/such/folder", "one two"],
        ParamKind::OptionalLiteral(_) => &["-x", "--k"],
        ParamKind::TwoFactor => &["-2fa", "-2fa authdata", "-2fa authdata more", "authdata"],
    };
    let long = "x".repeat(4_000);
    words
        .iter()
        .map(|word| (*word).to_owned())
        .chain([long])
        .collect()
}

/// Builds a command line with valid arguments. `replacement` is an optional `(parameter index,
/// argument)` pair that overrides one of them.
fn command_line(command: &CmuCommand, replacement: Option<(usize, &str)>) -> String {
    let mut words = vec![command.name.to_owned()];
    for (index, param) in command.params.iter().enumerate() {
        match replacement {
            Some((replaced, word)) if replaced == index => words.push(word.to_owned()),
            _ => words.extend(valid_argument(command, param.kind, param.syntax)),
        }
    }
    words.join(" ")
}

/// Answers prompts until the current command finishes, typing `on_failure` at any retry or rollback
/// prompt.
fn finish_command(cmu: &mut StandaloneTool, world: &mut World, on_failure: &str) {
    for _ in 0..20 {
        let answer = match cmu.session().input_kind() {
            Some(InputKind::Hidden) => "Kiyomizu7",
            Some(InputKind::Confirm) => "y",
            Some(InputKind::Retry | InputKind::Rollback) => on_failure,
            Some(InputKind::Answer) => "",
            _ => return,
        };
        cmu.enter(world, answer);
    }
    panic!("the command never stops prompting: {}", cmu.printed);
}

fn users_by_hsm(cluster: &Cluster) -> Vec<Vec<Rc<User>>> {
    cluster
        .nodes()
        .iter()
        .map(|node| node.hsm().users().to_vec())
        .collect()
}

/// Asserts that every HSM has a gapless audit log and strictly increasing user IDs.
fn assert_invariants(world: &World, context: &str) {
    for hsm in world
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.hsm())
    {
        let log = hsm.audit_log();
        assert!(
            log.iter()
                .map(|event| event.sequence)
                .eq(0..log.len() as u64),
            "{context}: the audit log has gaps"
        );
        let ids: Vec<_> = hsm.users().iter().map(|user| user.id()).collect();
        assert!(
            ids.windows(2).all(|pair| pair[0] < pair[1]),
            "{context}: {ids:?}"
        );
    }
}

#[test]
fn valid_arguments_succeed() {
    for command in COMMANDS
        .iter()
        .filter(|command| !NEED_TOKEN_OR_KEY.contains(&command.name))
    {
        let (mut world, mut cmu) = cmu_on_three_hsms();
        cmu.enter(&mut world, "server 0");
        let line = command_line(command, None);
        cmu.enter(&mut world, &line);
        finish_command(&mut cmu, &mut world, "I");
        assert_eq!(rejection_reasons(&cmu), [""; 0], "{line}: {}", cmu.printed);
    }
}

/// Returns command lines that invoke `command` with too few or too many arguments.
fn lines_with_wrong_argument_count(command: &CmuCommand) -> Vec<String> {
    let valid = command_line(command, None);
    let words: Vec<_> = valid.split(' ').collect();
    let required = words.len() - 1;
    // `-2fa` is followed by a path, so it counts as two arguments.
    let allowed: usize = command
        .params
        .iter()
        .map(|param| match param.kind {
            ParamKind::TwoFactor => 2,
            _ => 1,
        })
        .sum();

    let mut lines: Vec<_> = (0..required)
        .map(|count| words[..=count].join(" "))
        .collect();
    lines.push(format!(
        "{} {}",
        command.name,
        vec!["more"; allowed + 1].join(" ")
    ));
    lines.push(format!("{valid}{}", " more".repeat(allowed + 1 - required)));
    lines
}

#[test]
fn missing_or_extra_arguments_print_usage() {
    for command in COMMANDS {
        for line in lines_with_wrong_argument_count(command) {
            for mode in MODES {
                // `exit` exists only in server mode.
                if command.name == "exit" && mode.is_empty() {
                    continue;
                }
                let (mut world, mut cmu) = cmu_on_three_hsms();
                cmu.enter(&mut world, mode);
                let before = world.cluster.clone();
                let prompt = cmu.prompt(&world);
                cmu.take_printed();

                cmu.enter(&mut world, &line);
                assert_eq!(
                    cmu.printed,
                    format!("Usage: {}\n{prompt}", command.syntax()),
                    "{line}"
                );
                assert_eq!(rejection_reasons(&cmu), ["usage"], "{line}");
                assert_eq!(world.cluster, before, "{line}");
            }
        }
    }
}

#[test]
fn invalid_arguments_are_rejected_and_change_nothing() {
    for command in COMMANDS {
        for (index, param) in command.params.iter().enumerate() {
            for word in invalid_arguments(param.kind, param.syntax) {
                for mode in MODES {
                    let (mut world, mut cmu) = cmu_on_three_hsms();
                    cmu.enter(&mut world, mode);
                    cmu.take_printed();
                    let before = users_by_hsm(world.cluster.current());

                    let line = command_line(command, Some((index, &word)));
                    cmu.enter(&mut world, &line);
                    finish_command(&mut cmu, &mut world, "I");

                    let context = line.chars().take(80).collect::<String>();
                    // `<NewPassword>` is a documentation placeholder that learners sometimes type
                    // literally. It's a valid password, so CMU doesn't reject it.
                    if word != "<NewPassword>" {
                        assert!(
                            !rejection_reasons(&cmu).is_empty() || param.syntax.starts_with('['),
                            "{context}: {}",
                            cmu.printed
                        );
                        if command.name != "loginHSM" {
                            assert_eq!(users_by_hsm(world.cluster.current()), before, "{context}");
                        }
                    }
                    assert!(
                        !cmu.printed.contains(|c: char| c.is_control() && c != '\n'),
                        "{context}"
                    );
                    assert_eq!(
                        cmu.session().input_kind(),
                        Some(InputKind::Command),
                        "{context}"
                    );
                    assert_invariants(&world, &context);
                }
            }
        }
    }
}

#[test]
fn prompts_accept_only_valid_answers() {
    let answers = [
        "y",
        "n",
        "r",
        "i",
        "a",
        "b",
        "R",
        "I",
        "A",
        "B",
        " y",
        "n ",
        "n\t",
        "Y",
        "N",
        "",
        "yes",
        "y y",
        "ry",
        "quit",
        "\u{1b}",
        "listUsers",
    ];
    for (kind, lines, accepted) in [
        (
            "confirm",
            &["createUser CU bob password1"][..],
            &["y", "n"][..],
        ),
        ("confirm", &["changePswd CU bob password1"], &["y", "n"]),
        (
            "retry",
            &["createUser CU bob password1", "y"],
            &["r", "i", "a"],
        ),
        (
            "retry",
            &["changePswd CU nobody password2", "y"],
            &["r", "i", "a"],
        ),
        ("rollback", &["deleteUser CU nobody"], &["r", "i", "b"]),
    ] {
        for answer in answers {
            let (mut world, mut cmu) = cmu_on_three_hsms();
            enter_lines(&mut cmu, &mut world, lines);
            assert_eq!(cmu.session().input_kind().map(<&str>::from), Some(kind));
            let before = world.cluster.clone();
            let prompt = cmu.prompt(&world);
            cmu.take_printed();

            cmu.enter(&mut world, answer);
            let trimmed = answer.trim_matches(' ');
            // Retry and rollback prompts ignore case, but a confirmation must be lowercase
            // (`docs/reference/cmu.md` §6.3, 6.4).
            let letter = if kind == "confirm" {
                trimmed.to_owned()
            } else {
                trimmed.to_lowercase()
            };
            let answered = cmu.events.iter().rev().find_map(|event| match event {
                ToolEvent::PromptAnswered { prompt, answer } if <&str>::from(prompt) == kind => {
                    Some(*answer)
                }
                _ => None,
            });

            if accepted.contains(&letter.as_str()) {
                assert_eq!(answered, Some(letter.as_str()), "{lines:?} {answer:?}");
                let on_failure = if kind == "rollback" { "B" } else { "A" };
                finish_command(&mut cmu, &mut world, on_failure);
            } else {
                assert_eq!(answered, Some("invalid"), "{lines:?} {answer:?}");
                assert_eq!(world.cluster, before);
                assert_eq!(cmu.prompt(&world), prompt);
                let message = if kind == "confirm" {
                    "Invalid option, please type 'y' or 'n'\n\n"
                } else {
                    ""
                };
                assert_eq!(cmu.printed, format!("{message}{prompt}"), "{answer:?}");
            }
            assert_eq!(
                users_by_hsm(world.cluster.current()),
                users_by_hsm(before.current()),
                "bob already has that password, and there's no user named nobody"
            );
            assert_invariants(&world, answer);
        }
    }
}

/// Returns a `(fault, still_performs)` pair for every kind of fault. `still_performs` is `true` if
/// the faulty HSM runs the command anyway, assuming the user chooses Ignore at any failure prompt.
fn all_faults() -> Vec<(Fault, bool)> {
    let fails = |times| Fault::fails(times, HsmError::InvalidInput);
    vec![
        (Fault::Slow, true),
        (Fault::Unreachable, false),
        (Fault::drops(false), false),
        (Fault::drops(true), true),
        (fails(1), false),
        (fails(3), false),
    ]
}

/// Counts the lines that the user types for `command`, including passwords and the confirmation.
/// Tests can inject a fault before any of these lines.
fn step_count(command: &CmuCommand) -> usize {
    1 + command.hidden_prompts.len() + usize::from(command.caution_prefix.is_some())
}

/// Builds a command line that uses `-hpswd` in place of any password. The resulting password
/// prompts give tests more points at which to inject a fault.
fn line_with_password_prompt(command: &CmuCommand) -> String {
    let index = command
        .params
        .iter()
        .position(|param| param.kind == ParamKind::Password);
    command_line(command, index.map(|index| (index, "-hpswd")))
}

/// A fault that starts partway through a command.
#[derive(Clone, Copy, Debug)]
struct ScheduledFault<'a> {
    fault: &'a Fault,
    /// The faulty HSM's index in [`ADDRESSES`].
    hsm: usize,
    /// How many lines of the command are typed before the fault starts.
    step: usize,
}

/// Runs `command` on a fresh cluster and returns each HSM's users afterward. `on_failure` is the
/// answer to any retry or rollback prompt.
fn run_with_fault(
    command: &CmuCommand,
    mode: &str,
    scheduled: Option<ScheduledFault>,
    on_failure: &str,
) -> Vec<Vec<Rc<User>>> {
    let (mut world, mut cmu) = cmu_on_three_hsms();
    cmu.enter(&mut world, mode);
    for step in 0..step_count(command) {
        if let Some(scheduled) = scheduled
            && scheduled.step == step
        {
            world
                .cluster
                .current_mut()
                .set_fault(ADDRESSES[scheduled.hsm], scheduled.fault.clone());
        }
        let line = match cmu.session().input_kind() {
            Some(InputKind::Command) if step == 0 => line_with_password_prompt(command),
            Some(InputKind::Hidden) if command.name == "loginHSM" => "password1".to_owned(),
            Some(InputKind::Hidden) => "Kiyomizu7".to_owned(),
            Some(InputKind::Confirm) => "y".to_owned(),
            // The command has finished or is at a retry or rollback prompt.
            _ => break,
        };
        cmu.enter(&mut world, &line);
    }
    finish_command(&mut cmu, &mut world, on_failure);
    assert_invariants(&world, command.name);
    users_by_hsm(world.cluster.current())
}

#[test]
fn fault_at_any_step_has_the_documented_result() {
    // `syncUser` involves two servers, so it has its own test.
    for command in COMMANDS.iter().filter(|command| command.name != "syncUser") {
        let can_abort = ["createUser", "changePswd"].contains(&command.name);
        let can_roll_back = command.name == "deleteUser";

        for mode in MODES {
            let before = users_by_hsm(cmu_on_three_hsms().0.cluster.current());
            let after = run_with_fault(command, mode, None, "I");
            // Returns each HSM's expected users. `performed` says whether the HSM at a given index
            // carried out the command.
            let performed_on = |performed: &dyn Fn(usize) -> bool| -> Vec<Vec<Rc<User>>> {
                (0..3)
                    .map(|hsm| {
                        if performed(hsm) {
                            after[hsm].clone()
                        } else {
                            before[hsm].clone()
                        }
                    })
                    .collect()
            };

            let mut cases = Vec::new();
            for hsm in 0..3 {
                for step in 0..step_count(command) {
                    for fault in all_faults() {
                        cases.push((hsm, step, fault));
                    }
                }
            }

            for (hsm, step, (fault, still_performs)) in
                cases.into_iter().step_by(effort::stride(7, 1))
            {
                let scheduled = ScheduledFault {
                    fault: &fault,
                    hsm,
                    step,
                };
                let context = format!("{} {mode} {fault:?} on {hsm} at {step}", command.name);
                let run = |on_failure| run_with_fault(command, mode, Some(scheduled), on_failure);
                // In server mode, the command reaches only the first HSM.
                let reaches_fault = mode.is_empty() || hsm == 0;
                let fails = reaches_fault && fault != Fault::Slow;

                let ignored = performed_on(&|other| other != hsm || still_performs);
                assert_eq!(run("I"), ignored, "{context}: I");
                if can_abort && fails {
                    let aborted =
                        performed_on(&|other| other < hsm || (other == hsm && still_performs));
                    assert_eq!(run("A"), aborted, "{context}: A");
                }
                if can_roll_back && fails {
                    let rolled_back = performed_on(&|other| other == hsm && still_performs);
                    assert_eq!(run("B"), rolled_back, "{context}: B");
                }
                let stays_connected = matches!(fault, Fault::Fails { .. } | Fault::Slow);
                if stays_connected && (can_abort || can_roll_back) {
                    assert_eq!(run("R"), after, "{context}: R");
                }
            }
        }
    }
}

#[test]
fn sync_user_is_all_or_nothing_under_faults() {
    let command = COMMANDS
        .iter()
        .find(|command| command.name == "syncUser")
        .unwrap();
    let before = users_by_hsm(cmu_on_three_hsms().0.cluster.current());
    let after = run_with_fault(command, "server 0", None, "I");
    assert_ne!(before, after);

    // HSM 0 is the source, HSM 1 is the destination, and HSM 2 isn't involved.
    for hsm in 0..3 {
        for (fault, still_performs) in all_faults() {
            let scheduled = ScheduledFault {
                fault: &fault,
                hsm,
                step: 0,
            };
            let actual = run_with_fault(command, "server 0", Some(scheduled), "I");
            let is_copied = fault == Fault::Slow || hsm == 2 || (hsm == 1 && still_performs);
            let expected = if is_copied { &after } else { &before };
            assert_eq!(&actual, expected, "{fault:?} on {hsm}");
        }
    }
}

#[test]
fn create_user_and_sync_user_enforce_the_user_limit() {
    let mut world =
        WorldBuilder::with_addresses(Preset::Big, Flavour::Linux, &ADDRESSES[..2]).world();
    let mut cmu = StandaloneTool::start_cmu(Client(1), &mut world);
    for line in [
        "loginHSM CO admin co12345",
        "createUser CU dave password1",
        "y",
        "I",
        "I",
    ] {
        cmu.enter(&mut world, line);
    }
    assert_eq!(rejection_reasons(&cmu), ["max-users", "max-users"]);

    for line in [
        "deleteUser CU user_9",
        "createUser CU dave password1",
        "y",
        "createUser CU eve password1",
        "y",
        "A",
    ] {
        cmu.enter(&mut world, line);
    }
    assert_eq!(rejection_reasons(&cmu)[2..], ["max-users"]);

    for line in [
        "server 0",
        "deleteUser CU user_3",
        "createUser CU eve password1",
        "y",
        "syncUser 1026 1",
        "exit",
    ] {
        cmu.enter(&mut world, line);
    }
    assert!(
        cmu.printed
            .contains(&format!("syncUser failed: {TOO_MANY_USERS}\n")),
        "{:?}",
        rejection_reasons(&cmu)
    );

    cmu.take_printed();
    cmu.enter(&mut world, "listUsers");
    assert_eq!(
        cmu.printed.matches("Number of users found:1024\n").count(),
        2
    );
    assert_eq!(cmu.printed.lines().count(), 2 * (1_024 + 4) + 1);
    assert_invariants(&world, "full");
}

//! Property tests for user management.
//!
//! Three clients (two CMU processes and one CloudHSM CLI) share a cluster of one to three HSMs that
//! can develop faults. After each random step, the tools' output and each HSM's users, sessions,
//! and audit log must match the [`Model`], and the invariants in `docs/reference/hsm-model.md` §13
//! must be true.

mod cli;
mod cluster;
mod cmu;
mod faults;
mod hsm;
mod invariants;

use dojo_base::saved;
use dojo_cluster::{
    hsm::{Client, Hsm, UserType},
    hsm_text::user_type_name,
    secret::Secret,
};
use dojo_machine::Flavour;
use dojo_world::World;
use proptest::{prelude::*, sample::select, test_runner::TestCaseResult};

use self::{
    cluster::Model,
    cmu::{CmuState, Command},
    faults::{FaultModel, any_fault},
    hsm::{HsmModel, Session, User},
    invariants::assert_invariants,
};
use crate::support::{
    StandaloneTool, effort,
    world_builder::{TestUser, WorldBuilder},
};

const ADDRESSES: [&str; 3] = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];

// Clients are identified by index. The CMU processes come first, followed by CloudHSM CLI.
const CMU_COUNT: usize = 2;
const CLI_CLIENT: usize = CMU_COUNT;
const CLIENT_COUNT: usize = CMU_COUNT + 1;

/// The passwords for generated commands. The first is the admin's initial password. The last two
/// are invalid: one is too short and the other too long.
const PASSWORDS: [&str; 5] = [
    "Sesame-0",
    "Sesame-1",
    "Sesame-2",
    "Sesam3",
    "Sesame-Sesame-Sesame-Sesame-Sesame",
];

/// The usernames for generated commands. Duplicates make a name more likely to be picked. The last
/// two names are invalid.
const NAMES: [&str; 11] = [
    "alice",
    "alice",
    "alice",
    "alice",
    "ALICE",
    "bob",
    "bob",
    "admin",
    "app_user",
    "a-b",
    "abcdefghijklmnopqrstuvwxyz012345",
];

/// One random action in a test run. If the target tool has exited, the step restarts it instead.
#[derive(Clone, Debug)]
enum Step {
    /// Types a line into CMU: `command` at the command prompt, or `answer` at any other prompt.
    Cmu {
        client: usize,
        command: Command,
        answer: &'static str,
        /// A random number from 0 to 99 that [`Model::make_plausible`] uses to decide whether and
        /// how to rewrite `command` so that it's more likely to succeed.
        roll: usize,
    },
    Cli(cli::Command),
    /// Exits CloudHSM CLI with the `quit` command, or with Ctrl-C if `quit` is `false`.
    ExitCli {
        quit: bool,
    },
    /// Sets a fault on one HSM. Holds `(HSM index, fault)`. The index wraps around the HSM count.
    Fault(usize, FaultModel),
    /// Exits CMU with the `quit` command, or with Ctrl-C if `quit` is `false`.
    ExitCmu {
        client: usize,
        quit: bool,
    },
}

fn any_step() -> impl Strategy<Value = Step> {
    let answer = select(vec![
        "y", "y", "y", "y", "y", "n", "R", "I", "I", "I", "A", "B", "B", "x", "",
    ]);
    let cmu_input = (0..CMU_COUNT, cmu::any_command(), answer, 0..100usize).prop_map(
        |(client, command, answer, roll)| Step::Cmu {
            client,
            command,
            answer,
            roll,
        },
    );
    prop_oneof![
        25 => cmu_input,
        10 => cli::any_command().prop_map(Step::Cli),
        1 => any::<bool>().prop_map(|quit| Step::ExitCli { quit }),
        1 => (0..3usize, any_fault()).prop_map(|(index, fault)| Step::Fault(index, fault)),
        1 => (0..CMU_COUNT, any::<bool>())
            .prop_map(|(client, quit)| Step::ExitCmu { client, quit }),
    ]
}

/// Picks an index into `PASSWORDS`, favoring the valid passwords.
fn any_password() -> impl Strategy<Value = usize> {
    prop_oneof![8 => 0..3usize, 1 => 3..PASSWORDS.len()]
}

fn any_admin_type() -> impl Strategy<Value = UserType> {
    prop_oneof![6 => Just(UserType::Co), 1 => Just(UserType::Preco), 1 => Just(UserType::Pco)]
}

fn build_world(hsms: &[HsmModel]) -> World {
    let account = |user: &User| TestUser {
        user_type: user_type_name(user.user_type),
        name: user.name,
        password: user.password.map(|password| PASSWORDS[password]),
        quorum_key: false,
    };
    let accounts = hsms
        .iter()
        .map(|hsm| hsm.users.iter().map(account).collect());
    let hsms: Vec<_> = ADDRESSES.into_iter().zip(accounts).collect();
    WorldBuilder::hsms(Flavour::Linux, &hsms).world()
}

fn client_id(client: usize) -> Client {
    Client(u32::try_from(client).unwrap() + 1)
}

/// Exits a tool with `quit` or an interrupt. Returns the opcode that the HSMs should log.
fn exit_tool(tool: &mut StandaloneTool, world: &mut World, quit: bool) -> &'static str {
    if quit {
        tool.enter(world, "quit");
        "CN_CLOSE_SESSION"
    } else {
        tool.with_session(world, |session, world, console| {
            session.interrupt(world, console);
        });
        "CN_APP_FINALIZE"
    }
}

/// Runs each command against both the simulator and the reference model, then compares the results.
struct Harness {
    model: Model,
    world: World,
    /// The digest of each entry in `PASSWORDS`.
    secrets: [Secret; PASSWORDS.len()],
    cmus: [StandaloneTool; CMU_COUNT],
    cli: StandaloneTool,
}

impl Harness {
    fn new(hsm_count: usize, admin_type: UserType) -> Self {
        let mut model = Model::new(hsm_count, admin_type);
        let mut world = build_world(&model.hsms);
        let secrets = PASSWORDS.map(|password| Secret::new(&world.salt, password));
        let cmus = [0, 1].map(|client| StandaloneTool::start_cmu(client_id(client), &mut world));
        let cli = StandaloneTool::start_cli(client_id(CLI_CLIENT), &mut world);
        model.start_cli();
        Self {
            model,
            world,
            secrets,
            cmus,
            cli,
        }
    }

    fn run_step(&mut self, step: &Step) -> TestCaseResult {
        let cluster_before = self.world.cluster.clone();
        let withholds_confirmation = match *step {
            Step::Cmu { client, answer, .. } => {
                matches!(self.model.cmu_states[client], CmuState::Confirming(_)) && answer != "y"
            }
            _ => false,
        };

        self.apply(step)?;

        self.compare_state(step)?;
        if withholds_confirmation {
            prop_assert_eq!(
                &cluster_before,
                &self.world.cluster,
                "invariant 2: an unconfirmed command changes nothing"
            );
        }
        assert_invariants(&self.world);
        Ok(())
    }

    /// Applies a step to both the simulator and the model, and compares any output.
    fn apply(&mut self, step: &Step) -> TestCaseResult {
        let Self {
            model,
            world,
            cmus,
            cli,
            ..
        } = self;
        match step.clone() {
            Step::Fault(index, fault) => {
                let index = index % model.hsms.len();
                world
                    .cluster
                    .current_mut()
                    .set_fault(ADDRESSES[index], fault.to_fault());
                model.hsms[index].faults.set(fault);
            }
            Step::Cli(_) | Step::ExitCli { .. } if !model.is_cli_running => {
                *cli = StandaloneTool::start_cli(client_id(CLI_CLIENT), world);
                model.start_cli();
            }
            Step::Cli(command) => {
                cli.take_printed();
                cli.enter(world, &command.line());
                let actual = cli::summarize(&cli.printed);
                let expected = model.run_cli(&command);
                prop_assert_eq!(actual, expected, "{:?}: {}", step, cli.printed);
            }
            Step::ExitCli { quit } => {
                let opcode = exit_tool(cli, world, quit);
                model.exit(CLI_CLIENT, opcode);
            }
            Step::Cmu { client, .. } | Step::ExitCmu { client, .. }
                if matches!(model.cmu_states[client], CmuState::Exited) =>
            {
                cmus[client] = StandaloneTool::start_cmu(client_id(client), world);
                model.start_cmu(client);
            }
            Step::ExitCmu { client, quit } => {
                // `quit` works only at the command prompt.
                let is_ready = matches!(model.cmu_states[client], CmuState::Ready);
                let opcode = exit_tool(&mut cmus[client], world, quit && is_ready);
                model.exit(client, opcode);
            }
            Step::Cmu {
                client,
                command,
                answer,
                roll,
            } => {
                let cmu = &mut cmus[client];
                cmu.take_printed();
                model.cmu_results.clear();
                if matches!(model.cmu_states[client], CmuState::Ready) {
                    let command = model.make_plausible(client, command, roll);
                    for line in command.lines() {
                        cmu.enter(world, &line);
                    }
                    model.enter_command(client, command);
                } else {
                    cmu.enter(world, answer);
                    model.enter_answer(client, answer);
                }
                let actual = cmu::parse_results(&cmu.printed);
                prop_assert_eq!(&actual, &model.cmu_results, "{:?}: {}", step, cmu.printed);
            }
        }
        Ok(())
    }

    fn compare_state(&self, step: &Step) -> TestCaseResult {
        let Self { model, world, .. } = self;
        let cli_prompt = if model.is_cli_running {
            "aws-cloudhsm > "
        } else {
            ""
        };
        prop_assert_eq!(self.cli.prompt(world), cli_prompt);
        for (client, cmu) in self.cmus.iter().enumerate() {
            prop_assert_eq!(cmu.prompt(world), model.cmu_prompt(client), "{:?}", step);
        }

        for (node, expected) in world.cluster.current().nodes().iter().zip(&model.hsms) {
            assert_hsm_matches(node.hsm(), expected, &self.secrets);
            prop_assert_eq!(node.faults().list(), expected.faults.to_faults());
        }
        Ok(())
    }

    /// Checks that no password appears in saved state or output (`docs/reference/hsm-model.md` §13,
    /// invariant 9). Leaks are detected by searching for the common prefix of `PASSWORDS`.
    fn check_no_password_leaked(&self) -> TestCaseResult {
        let mut saved_state = saved::write(&self.world);
        let mut output = String::new();
        for tool in self.cmus.iter().chain([&self.cli]) {
            saved_state += &saved::write(tool.session());
            output += &format!("{}{:?}", tool.printed, tool.events);
        }
        prop_assert!(!saved_state.contains("Sesam"), "a password was saved");
        prop_assert!(
            !output.contains("Sesam"),
            "a password is in the output or the events"
        );
        Ok(())
    }
}

fn assert_hsm_matches(hsm: &Hsm, expected: &HsmModel, secrets: &[Secret]) {
    let actual_users: Vec<_> = hsm
        .users()
        .iter()
        .map(|user| {
            (
                user.id(),
                user.user_type(),
                user.name(),
                user.login_failures(),
            )
        })
        .collect();
    let expected_users: Vec<_> = expected
        .users
        .iter()
        .map(|user| (user.id, user.user_type, user.name, user.login_failures))
        .collect();
    assert_eq!(actual_users, expected_users);

    for (user, expected_user) in hsm.users().iter().zip(&expected.users) {
        if let Some(password) = expected_user.password {
            assert!(user.has_password(&secrets[password]), "{}", user.name());
        }
    }

    for (client, expected_session) in expected.sessions.iter().enumerate() {
        let mut sessions = hsm.sessions().filter(|(id, _)| *id == client_id(client));
        let session = match sessions.next() {
            None => Session::Closed,
            Some((_, None)) => Session::Anonymous,
            Some((_, Some(user))) => Session::LoggedIn(user.id()),
        };
        assert_eq!(session, *expected_session);
        assert_eq!(sessions.count(), 0, "a client has more than one session");
    }

    let log: Vec<_> = hsm
        .audit_log()
        .iter()
        .map(|event| (event.opcode.name(), event.response.code))
        .collect();
    assert_eq!(log, expected.log);
}

proptest! {
    #![proptest_config(effort::slow_proptest_config(100, 3_000))]

    #[test]
    fn concurrent_clients_match_the_model(
        hsm_count in 1..=3usize,
        admin_type in any_admin_type(),
        logged_in_count in 0..=CMU_COUNT,
        steps in prop::collection::vec(any_step(), 0..50),
    ) {
        let mut harness = Harness::new(hsm_count, admin_type);
        let logins = (0..logged_in_count).map(|client| Step::Cmu {
            client,
            command: Command::admin_login(user_type_name(admin_type), 0),
            answer: "",
            roll: 0,
        });
        for step in logins.chain(steps) {
            harness.run_step(&step)?;
        }
        harness.check_no_password_leaked()?;
    }
}

/// Enters `lines` in CMU, then answers its prompts to confirm the command and ignore any failures.
fn run_to_completion(cmu: &mut StandaloneTool, world: &mut World, lines: &[String]) {
    for line in lines {
        cmu.enter(world, line);
    }
    loop {
        let prompt = cmu.prompt(world);
        if prompt.ends_with("(y/n)?") {
            cmu.enter(world, "y");
        } else if prompt.ends_with("(R/I/A):") || prompt.ends_with("(R/B/I):") {
            cmu.enter(world, "I");
        } else {
            return;
        }
    }
}

proptest! {
    #![proptest_config(effort::proptest_config(300))]

    /// A command in global mode has the same effect as running it in server mode on each server in
    /// turn (`docs/reference/hsm-model.md` §13.1).
    #[test]
    fn global_mode_equals_server_mode_on_each_server(
        setup in prop::collection::vec(
            (0..4usize, cmu::any_command(), prop::option::of(any_fault())),
            0..12,
        ),
        command in cmu::any_command().prop_filter("must work in both modes", |command| {
            !matches!(command, Command::Server(_) | Command::Exit | Command::Sync { .. })
        }),
    ) {
        let mut world = build_world(&Model::new(3, UserType::Co).hsms);
        let mut cmu = StandaloneTool::start_cmu(client_id(0), &mut world);
        run_to_completion(&mut cmu, &mut world, &Command::admin_login("CO", 0).lines());
        for (server, command, fault) in setup {
            run_to_completion(&mut cmu, &mut world, &[format!("server {server}")]);
            run_to_completion(&mut cmu, &mut world, &command.lines());
            if let Some(fault) = fault {
                world.cluster.current_mut().set_fault(ADDRESSES[server % 3], fault.to_fault());
            }
        }
        cmu.enter(&mut world, "exit");

        let mut server_cmu = cmu.clone();
        let mut server_world = world.clone();
        run_to_completion(&mut cmu, &mut world, &command.lines());
        for server in 0..3 {
            run_to_completion(&mut server_cmu, &mut server_world, &[format!("server {server}")]);
            run_to_completion(&mut server_cmu, &mut server_world, &command.lines());
        }
        prop_assert_eq!(world.cluster, server_world.cluster);
    }
}

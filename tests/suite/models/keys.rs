//! A model-based property test for key management. CloudHSM CLI, CMU, and KMU share a cluster of
//! one to three HSMs, and any command can fail on one of the HSMs.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::console::Console;
use dojo_cluster::{
    cloud::Fault,
    cloudhsm_cli::Environment,
    hsm::{Client, Flag},
};
use dojo_machine::{Flavour, MachineId};
use dojo_world::{Preset, Session, Tool, World};
use proptest::{prelude::*, test_runner::TestCaseResult};
use serde_json::Value;

use crate::support::{StandaloneTool, effort, key_tools::login_command};

const USERS: [&str; 3] = ["alice", "bob", "carol"];
/// The user ID of `USERS[0]`. The remaining users have consecutive IDs.
const FIRST_USER_ID: usize = 3;
const ADDRESSES: [&str; 3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
/// The handle of the first generated key. The preset has already assigned the lower handles.
const FIRST_HANDLE: u32 = 16;
/// Enough simulated time for AWS's periodic key synchronization to run.
const SYNC_WAIT_MICROS: u64 = 20 * 60_000_000;

/// The expected state of a key on one HSM. Users are indexes into `USERS`.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Key {
    owner: usize,
    shared_with: BTreeSet<usize>,
    can_decrypt: bool,
}

impl Key {
    fn is_visible_to(&self, user: usize) -> bool {
        self.owner == user || self.shared_with.contains(&user)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ToolKind {
    Cli,
    Cmu,
    Kmu,
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Generate,
    Delete,
    /// Shares the key with `user`, or unshares it if `is_shared` is `false`.
    Share {
        user: usize,
        is_shared: bool,
    },
    SetDecrypt(bool),
    /// Copies the key between two HSMs with CMU's `syncKey`.
    Sync {
        from: usize,
        to: usize,
    },
    /// Advances the clock until AWS has synchronized keys between the HSMs.
    Wait,
}

/// An HSM fault that's injected for a single step of the test.
#[derive(Clone, Copy, Debug)]
struct StepFault {
    hsm: usize,
    /// `true` if the HSM is unreachable, or `false` if it responds but rejects the operation.
    is_unreachable: bool,
}

#[derive(Clone, Copy, Debug)]
struct Step {
    action: Action,
    /// Whether to use CloudHSM CLI if it supports the action.
    prefers_cli: bool,
    user: usize,
    /// An index that selects the target key. It wraps around the list of candidate handles: every
    /// handle generated so far, plus the next unused one.
    key: usize,
    fault: Option<StepFault>,
}

impl Step {
    /// Reduces each HSM index modulo `hsm_count`. Also clears the fault if the action is `Wait`.
    fn normalized(mut self, hsm_count: usize) -> Self {
        match &mut self.action {
            Action::Sync { from, to } => {
                *from %= hsm_count;
                *to %= hsm_count;
            }
            Action::Wait => self.fault = None,
            _ => {}
        }
        if let Some(fault) = &mut self.fault {
            fault.hsm %= hsm_count;
        }
        self
    }

    fn tool(self) -> ToolKind {
        let sdk3_tool = match self.action {
            Action::Sync { .. } => return ToolKind::Cmu,
            Action::Wait => return ToolKind::Kmu,
            Action::Generate | Action::Delete => ToolKind::Kmu,
            Action::Share { .. } | Action::SetDecrypt(_) => ToolKind::Cmu,
        };
        if self.prefers_cli {
            ToolKind::Cli
        } else {
            sdk3_tool
        }
    }

    fn fails_on(self, hsm: usize) -> bool {
        self.fault.is_some_and(|fault| fault.hsm == hsm)
    }

    fn can_reach(self, hsm: usize) -> bool {
        self.fault
            .is_none_or(|fault| fault.hsm != hsm || !fault.is_unreachable)
    }

    /// Returns the newline-separated commands that perform this step on the key with `handle`.
    fn input(self, handle: u32) -> String {
        let filter = format!("--filter key-reference={handle}");
        match (self.action, self.tool()) {
            (Action::Generate, ToolKind::Cli) => {
                "key generate-symmetric aes --label k --key-length-bytes 16".to_owned()
            }
            (Action::Generate, _) => "genSymKey -t 31 -s 16 -l k".to_owned(),
            (Action::Delete, ToolKind::Cli) => format!("key delete {filter}"),
            (Action::Delete, _) => format!("deleteKey -k {handle}"),
            (Action::Share { user, is_shared }, ToolKind::Cli) => {
                let verb = if is_shared { "share" } else { "unshare" };
                let name = USERS[user];
                format!("key {verb} {filter} --username {name} --role crypto-user")
            }
            (Action::Share { user, is_shared }, _) => {
                let user_id = FIRST_USER_ID + user;
                format!("shareKey {handle} {user_id} {}\ny", u8::from(is_shared))
            }
            (Action::SetDecrypt(value), ToolKind::Cli) => {
                format!("key set-attribute {filter} --name decrypt --value {value}")
            }
            (Action::SetDecrypt(value), _) => {
                format!("setAttribute {handle} 261 {}\ny", u8::from(value))
            }
            (Action::Sync { from, to }, _) => format!("server {from}\nsyncKey {handle} {to}\nexit"),
            (Action::Wait, _) => "findKey".to_owned(),
        }
    }
}

impl StepFault {
    /// Returns the equivalent simulator `Fault`, configured to make `action` fail.
    fn to_fault(self, action: Action) -> Fault {
        if self.is_unreachable {
            return Fault::parse("unreachable").unwrap();
        }
        let operation = match action {
            Action::Generate | Action::Sync { .. } => "syncKey",
            Action::Delete => "deleteKey",
            Action::Share { .. } => "shareKey",
            Action::SetDecrypt(_) => "setAttribute",
            Action::Wait => unreachable!("a wait has no fault"),
        };
        Fault::parse(&format!("fails {operation} 9 max-keys")).unwrap()
    }
}

fn any_step() -> impl Strategy<Value = Step> {
    let action = prop_oneof![
        3 => Just(Action::Generate),
        2 => Just(Action::Delete),
        4 => (0..3_usize, any::<bool>())
            .prop_map(|(user, is_shared)| Action::Share { user, is_shared }),
        2 => any::<bool>().prop_map(Action::SetDecrypt),
        2 => (0..3_usize, 0..3_usize).prop_map(|(from, to)| Action::Sync { from, to }),
        1 => Just(Action::Wait),
    ];
    let user = prop_oneof![4 => Just(0), 1 => 1..3_usize];
    let fault = prop::option::weighted(0.4, (0..3_usize, any::<bool>()));
    (action, any::<bool>(), user, 0..8_usize, fault).prop_map(
        |(action, prefers_cli, user, key, fault)| Step {
            action,
            prefers_cli,
            user,
            key,
            fault: fault.map(|(hsm, is_unreachable)| StepFault {
                hsm,
                is_unreachable,
            }),
        },
    )
}

struct Model {
    /// The keys on each HSM, by handle.
    hsms: Vec<BTreeMap<u32, Key>>,
    next_handle: u32,
    /// Whether CloudHSM CLI's key availability check, which requires two HSMs, is enabled.
    checks_availability: bool,
    /// The handles of keys deleted from at least one HSM. Synchronization doesn't restore them.
    deleted: BTreeSet<u32>,
}

impl Model {
    fn apply(&mut self, step: Step, handle: u32) {
        let reachable: Vec<_> = (0..self.hsms.len())
            .filter(|hsm| step.can_reach(*hsm))
            .collect();
        let min_hsms = if step.tool() == ToolKind::Cli && self.checks_availability {
            2
        } else {
            1
        };

        match step.action {
            Action::Generate => self.generate(step, &reachable, min_hsms),
            Action::Sync { from, to } => self.copy_key(step, handle, from, to),
            Action::Wait => self.synchronize(),
            Action::Delete | Action::Share { .. } | Action::SetDecrypt(_) => {
                if reachable.len() < min_hsms {
                    return;
                }
                for hsm in reachable {
                    if !step.fails_on(hsm) {
                        self.modify_key(step, handle, hsm);
                    }
                }
            }
        }
    }

    fn generate(&mut self, step: Step, reachable: &[usize], min_hsms: usize) {
        if self.hsms.len() < min_hsms || reachable.is_empty() {
            return;
        }

        // The tools create a key on the reachable HSM with the highest node ID, then copy it to the
        // others. This cluster lists its HSMs by descending node ID, so the first is the source.
        let source = reachable[0];
        let holders: Vec<_> = reachable
            .iter()
            .copied()
            .filter(|&hsm| hsm == source || !(step.fails_on(source) || step.fails_on(hsm)))
            .collect();
        if holders.len() >= min_hsms {
            let key = Key {
                owner: step.user,
                shared_with: BTreeSet::new(),
                can_decrypt: step.tool() == ToolKind::Kmu,
            };
            for hsm in holders {
                self.hsms[hsm].insert(self.next_handle, key.clone());
            }
        }
        self.next_handle += 1;
    }

    fn copy_key(&mut self, step: Step, handle: u32, from: usize, to: usize) {
        let Some(key) = self.hsms[from].get(&handle).cloned() else {
            return;
        };
        if key.owner == step.user && !step.fails_on(from) && !step.fails_on(to) {
            self.hsms[to].entry(handle).or_insert(key);
        }
    }

    /// Copies each undeleted key from the first HSM that has it to every HSM that's missing it.
    fn synchronize(&mut self) {
        let mut all_keys = BTreeMap::new();
        for (handle, key) in self.hsms.iter().flatten() {
            if !self.deleted.contains(handle) {
                all_keys.entry(*handle).or_insert(key.clone());
            }
        }
        for keys in &mut self.hsms {
            for (handle, key) in &all_keys {
                keys.entry(*handle).or_insert(key.clone());
            }
        }
    }

    /// Changes or deletes a key on one HSM, provided that the step's user owns it.
    fn modify_key(&mut self, step: Step, handle: u32, hsm: usize) {
        let Some(key) = self.hsms[hsm].get_mut(&handle) else {
            return;
        };
        if key.owner != step.user {
            return;
        }

        match step.action {
            Action::Share { user, is_shared } => {
                if is_shared && user != key.owner {
                    key.shared_with.insert(user);
                } else {
                    key.shared_with.remove(&user);
                }
            }
            Action::SetDecrypt(value) => key.can_decrypt = value,
            Action::Delete => {
                self.hsms[hsm].remove(&handle);
                self.deleted.insert(handle);
            }
            other => unreachable!("{other:?} doesn't modify a key"),
        }
    }

    fn visible_key_count(&self, user: usize) -> usize {
        let handles: BTreeSet<_> = self
            .hsms
            .iter()
            .flatten()
            .filter(|(_, key)| key.is_visible_to(user))
            .map(|(handle, _)| handle)
            .collect();
        handles.len()
    }
}

/// Starts a tool, closing any sessions that its previous run left open.
fn start(kind: ToolKind, world: &mut World) -> StandaloneTool {
    let client = Client(kind as u32 + 1);
    world.cluster.current_mut().drop_client(world.clock, client);
    match kind {
        ToolKind::Cli => StandaloneTool::start_cli(client, world),
        ToolKind::Cmu => StandaloneTool::start_cmu(client, world),
        ToolKind::Kmu => {
            let mut console = Console::default();
            let session = Session::standalone(
                Tool::Kmu,
                client,
                &[],
                Environment::default(),
                world,
                &mut console,
            );
            StandaloneTool::from_session(session, world, console)
        }
    }
}

fn log_in(kind: ToolKind, user: usize, tool: &mut StandaloneTool, world: &mut World) {
    let name = USERS[user];
    match kind {
        ToolKind::Cli => {
            tool.enter(world, "logout");
            tool.enter(world, &login_command(name));
        }
        ToolKind::Cmu => tool.enter(world, &format!("loginHSM CU {name} password1")),
        ToolKind::Kmu => tool.enter(world, &format!("loginHSM -u CU -s {name} -p password1")),
    }
    tool.take_printed();
}

/// Builds a world that has the users of the `keys` preset but none of its keys.
fn build_world(hsm_count: usize, checks_availability: bool) -> World {
    let addresses: Vec<_> = ADDRESSES[..hsm_count]
        .iter()
        .map(|address| (*address).to_owned())
        .collect();
    let mut world = Preset::Keys.world_at(Flavour::Linux, 1, &addresses);
    for hsm in world.cluster.current_mut().hsms_mut() {
        hsm.remove_keys(|_| true);
    }

    let path = "/opt/cloudhsm/etc/cloudhsm-cli.cfg";
    let mut config: Value =
        serde_json::from_slice(world.instance.read_file(path).unwrap()).unwrap();
    config["clusters"][0]["cluster"]["options"]["disable_key_availability_check"] =
        (!checks_availability).into();
    world
        .put_file(MachineId::Instance, path, Some(config.to_string()))
        .unwrap();
    world
}

/// Runs a step in the simulator, with its fault in effect, and returns the tool's output.
fn run_step(step: Step, handle: u32, tool: &mut StandaloneTool, world: &mut World) -> String {
    log_in(step.tool(), step.user, tool, world);
    if let Some(fault) = step.fault {
        world
            .cluster
            .current_mut()
            .set_fault(ADDRESSES[fault.hsm], fault.to_fault(step.action));
    }
    if matches!(step.action, Action::Wait) {
        world.clock = world.clock.plus_micros(SYNC_WAIT_MICROS);
    }
    for line in step.input(handle).lines() {
        tool.enter(world, line);
    }
    tool.take_printed()
}

fn run(hsm_count: usize, checks_availability: bool, steps: &[Step]) -> TestCaseResult {
    let world = &mut build_world(hsm_count, checks_availability);
    let mut model = Model {
        hsms: vec![BTreeMap::new(); hsm_count],
        next_handle: FIRST_HANDLE,
        checks_availability,
        deleted: BTreeSet::new(),
    };
    let mut tools = [ToolKind::Cli, ToolKind::Cmu, ToolKind::Kmu].map(|kind| start(kind, world));

    for step in steps {
        let step = step.normalized(hsm_count);
        let kind = step.tool();
        let tool = &mut tools[kind as usize];
        let handle = FIRST_HANDLE + step.key as u32 % (model.next_handle - FIRST_HANDLE + 1);

        let printed = run_step(step, handle, tool, world);
        if kind == ToolKind::Cli {
            let json = printed.trim_end_matches("aws-cloudhsm > ");
            prop_assert!(serde_json::from_str::<Value>(json).is_ok(), "{printed}");
        }
        model.apply(step, handle);

        if let Some(fault) = step.fault {
            world
                .cluster
                .current_mut()
                .set_fault(ADDRESSES[fault.hsm], Fault::Healthy);
            // Restart the tool so that it reconnects to the HSM. KMU's daemon reconnects by itself,
            // provided that it still has a connection to another HSM.
            if fault.is_unreachable && (kind != ToolKind::Kmu || hsm_count == 1) {
                *tool = start(kind, world);
            }
        }
        compare_keys(&model, world, &format!("{step:?}\n{printed}"))?;

        let key_count = model.visible_key_count(step.user);
        for (kind, line, prefix) in [
            (ToolKind::Kmu, "findKey", "keys present"),
            (ToolKind::Cli, "key list", "\"total_key_count\":"),
        ] {
            let tool = &mut tools[kind as usize];
            log_in(kind, step.user, tool, world);
            tool.enter(world, line);
            let printed = tool.take_printed();
            let has_count = printed.contains(&format!("{prefix} {key_count}"));
            let is_rejected = kind == ToolKind::Cli && checks_availability && hsm_count == 1;
            prop_assert_eq!(has_count, !is_rejected, "{:?}\n{}", step, printed);
        }
    }
    Ok(())
}

/// Checks each HSM's keys against the model. Also checks that an HSM has the same key hash as the
/// first HSM if and only if their keys, key owners, and sharing all match.
fn compare_keys(model: &Model, world: &World, context: &str) -> TestCaseResult {
    let user_index = |name: &String| USERS.iter().position(|user| user == name).unwrap();
    let ownership = |keys: &BTreeMap<u32, Key>| {
        keys.iter()
            .map(|(handle, key)| (*handle, key.owner, key.shared_with.clone()))
            .collect::<Vec<_>>()
    };

    let nodes = world.cluster.current().nodes();
    for (node, expected) in nodes.iter().zip(&model.hsms) {
        let mut actual = BTreeMap::new();
        for key in node.hsm().keys() {
            let summary = Key {
                owner: user_index(&key.owner),
                shared_with: key.shared_with.iter().map(user_index).collect(),
                can_decrypt: key.has(Flag::Decrypt),
            };
            actual.insert(key.handle, summary);
        }
        prop_assert_eq!(&actual, expected, "{}", context);
        prop_assert_eq!(
            node.hsm().key_hash() == nodes[0].hsm().key_hash(),
            ownership(expected) == ownership(&model.hsms[0])
        );
    }
    Ok(())
}

proptest! {
    #![proptest_config(effort::slow_proptest_config(35, 2_000))]

    #[test]
    fn all_three_tools_match_the_key_model(
        hsm_count in 1..=3_usize,
        checks_availability: bool,
        steps in prop::collection::vec(any_step(), 1..25),
    ) {
        run(hsm_count, checks_availability, &steps)?;
    }
}

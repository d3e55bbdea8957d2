//! A model of keys. CloudHSM CLI, CMU and KMU work at once on one to three HSMs, of which one may fail at each command.

use std::collections::{BTreeMap, BTreeSet};

use hsm_dojo::{
    cloud::Fault,
    cloudhsm_cli::Environment,
    console::Console,
    host::{Flavour, MachineId, Preset, Session, Tool, World},
    hsm::{Client, Flag},
};
use proptest::prelude::*;

use crate::support::{Utility, effort, key_tools::login};

const USERS: [&str; 3] = ["alice", "bob", "carol"];
const ADDRESSES: [&str; 3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];

#[derive(Clone, Debug, PartialEq, Eq)]
struct Key {
    owner: usize,
    shared: BTreeSet<usize>,
    decrypts: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum By {
    Cli,
    Cmu,
    Kmu,
}

#[derive(Clone, Copy, Debug)]
enum Act {
    Generate,
    Delete,
    Share(usize, bool),
    Decrypts(bool),
    Sync(usize, usize),
    Wait,
}

/// A command on a key. One HSM may be away meanwhile, or else refuse it.
#[derive(Clone, Copy, Debug)]
struct Step {
    act: Act,
    with_cli: bool,
    user: usize,
    key: usize,
    fault: Option<(usize, bool)>,
}

fn any_step() -> impl Strategy<Value = Step> {
    let act = prop_oneof![
        3 => Just(Act::Generate),
        2 => Just(Act::Delete),
        4 => (0..3_usize, any::<bool>()).prop_map(|(user, begins)| Act::Share(user, begins)),
        2 => any::<bool>().prop_map(Act::Decrypts),
        2 => (0..3_usize, 0..3_usize).prop_map(|(from, to)| Act::Sync(from, to)),
        1 => Just(Act::Wait),
    ];
    let user = prop_oneof![4 => Just(0), 1 => 1..3_usize];
    (
        act,
        any::<bool>(),
        user,
        0..8_usize,
        prop::option::weighted(0.4, (0..3_usize, any::<bool>())),
    )
        .prop_map(|(act, with_cli, user, key, fault)| Step {
            act,
            with_cli,
            user,
            key,
            fault,
        })
}

struct Model {
    hsms: Vec<BTreeMap<u32, Key>>,
    next: u32,
    checks: bool,
    /// The keys that were deleted on some HSM.
    deleted: BTreeSet<u32>,
}

impl Model {
    fn finds(key: &Key, user: usize) -> bool {
        key.owner == user || key.shared.contains(&user)
    }

    fn apply(&mut self, step: Step, by: By, handle: u32) {
        let Step {
            act, user, fault, ..
        } = step;
        let (failing, away) = (
            fault.map(|(hsm, _)| hsm),
            fault.filter(|(_, is_away)| *is_away).map(|(hsm, _)| hsm),
        );
        let reached: Vec<_> = (0..self.hsms.len())
            .filter(|hsm| Some(*hsm) != away)
            .collect();
        let least = if by == By::Cli && self.checks { 2 } else { 1 };
        match act {
            // The first HSM has the highest node id. It makes the key, and sends it.
            Act::Generate if self.hsms.len() >= least && !reached.is_empty() => {
                let has = |hsm: &usize| {
                    *hsm == reached[0] || ![Some(*hsm), Some(reached[0])].contains(&failing)
                };
                let having: Vec<_> = reached.iter().copied().filter(has).collect();
                let key = Key {
                    owner: user,
                    shared: BTreeSet::new(),
                    decrypts: by == By::Kmu,
                };
                having
                    .iter()
                    .filter(|_| having.len() >= least)
                    .for_each(|hsm| _ = self.hsms[*hsm].insert(self.next, key.clone()));
                self.next += 1;
            }
            Act::Generate => {}
            Act::Sync(from, to) => {
                let key = self.hsms[from]
                    .get(&handle)
                    .filter(|key| key.owner == user)
                    .cloned();
                if let Some(key) = key.filter(|_| ![Some(from), Some(to)].contains(&failing)) {
                    self.hsms[to].entry(handle).or_insert(key);
                }
            }
            Act::Wait => {
                let mut all = BTreeMap::new();
                self.hsms
                    .iter()
                    .flatten()
                    .for_each(|(handle, key)| _ = all.entry(*handle).or_insert(key.clone()));
                all.retain(|handle, _| !self.deleted.contains(handle));
                self.hsms.iter_mut().for_each(|keys| {
                    all.iter()
                        .for_each(|(handle, key)| _ = keys.entry(*handle).or_insert(key.clone()))
                });
            }
            _ if reached.len() < least => {}
            _ => {
                for hsm in reached.into_iter().filter(|hsm| Some(*hsm) != failing) {
                    let Some(key) = self.hsms[hsm]
                        .get_mut(&handle)
                        .filter(|key| key.owner == user)
                    else {
                        continue;
                    };
                    match act {
                        Act::Share(other, true) if other != user => _ = key.shared.insert(other),
                        Act::Share(other, _) => _ = key.shared.remove(&other),
                        Act::Decrypts(is_on) => key.decrypts = is_on,
                        _ => {
                            self.hsms[hsm].remove(&handle);
                            self.deleted.insert(handle);
                        }
                    }
                }
            }
        }
    }
}

fn start(by: By, world: &mut World) -> Utility {
    let client = Client(by as u32 + 1);
    world.cluster.drop_client(world.clock, client);
    match by {
        By::Cli => Utility::start_cli(client, world),
        By::Cmu => Utility::start(client, world),
        By::Kmu => {
            let mut console = Console::default();
            let session = Session::alone(
                Tool::Kmu,
                client,
                &[],
                Environment::default(),
                world,
                &mut console,
            );
            Utility::opened(session, world, console)
        }
    }
}

/// Returns the lines of a step, with the name of its operation for a planned fault.
fn lines(step: Step, by: By, handle: u32) -> (Vec<String>, &'static str) {
    let filter = format!("--filter key-reference={handle}");
    let (lines, operation) = match (step.act, by) {
        (Act::Generate, By::Cli) => (
            "key generate-symmetric aes --label k --key-length-bytes 16".to_owned(),
            "syncKey",
        ),
        (Act::Generate, _) => ("genSymKey -t 31 -s 16 -l k".to_owned(), "syncKey"),
        (Act::Delete, By::Cli) => (format!("key delete {filter}"), "deleteKey"),
        (Act::Delete, _) => (format!("deleteKey -k {handle}"), "deleteKey"),
        (Act::Share(user, begins), By::Cli) => {
            let word = if begins { "share" } else { "unshare" };
            (
                format!(
                    "key {word} {filter} --username {} --role crypto-user",
                    USERS[user]
                ),
                "shareKey",
            )
        }
        (Act::Share(user, begins), _) => (
            format!("shareKey {handle} {} {}\ny", user + 3, u8::from(begins)),
            "shareKey",
        ),
        (Act::Decrypts(is_on), By::Cli) => (
            format!("key set-attribute {filter} --name decrypt --value {is_on}"),
            "setAttribute",
        ),
        (Act::Decrypts(is_on), _) => (
            format!("setAttribute {handle} 261 {}\ny", u8::from(is_on)),
            "setAttribute",
        ),
        (Act::Sync(from, to), _) => (
            format!("server {from}\nsyncKey {handle} {to}\nexit"),
            "syncKey",
        ),
        (Act::Wait, _) => ("findKey".to_owned(), ""),
    };
    (lines.lines().map(str::to_owned).collect(), operation)
}

fn log_in(by: By, user: usize, tool: &mut Utility, world: &mut World) {
    let name = USERS[user];
    let lines = match by {
        By::Cli => vec!["logout".to_owned(), login(name)],
        By::Cmu => vec![format!("loginHSM CU {name} password1")],
        By::Kmu => vec![format!("loginHSM -u CU -s {name} -p password1")],
    };
    lines.iter().for_each(|line| tool.enter(world, line));
    tool.take_printed();
}

fn run(count: usize, checks: bool, steps: &[Step]) -> Result<(), TestCaseError> {
    let addresses: Vec<_> = ADDRESSES[..count]
        .iter()
        .map(|address| (*address).to_owned())
        .collect();
    let world = &mut Preset::Keys.world_at(Flavour::Linux, 1, &addresses);
    world
        .cluster
        .devices_mut()
        .for_each(|hsm| hsm.remove_keys(|_| true));
    let path = "/opt/cloudhsm/etc/cloudhsm-cli.cfg";
    let mut config: serde_json::Value =
        serde_json::from_slice(world.instance.bytes(path).unwrap()).unwrap();
    config["clusters"][0]["cluster"]["options"]["disable_key_availability_check"] =
        (!checks).into();
    world
        .put_file(MachineId::Instance, path, Some(config.to_string()))
        .unwrap();
    let mut model = Model {
        hsms: vec![BTreeMap::new(); count],
        next: 16,
        checks,
        deleted: BTreeSet::new(),
    };
    let mut tools = [By::Cli, By::Cmu, By::Kmu].map(|by| start(by, world));
    for step in steps {
        let (act, by) = match step.act {
            Act::Sync(from, to) => (Act::Sync(from % count, to % count), By::Cmu),
            Act::Wait => (Act::Wait, By::Kmu),
            act if step.with_cli => (act, By::Cli),
            act @ (Act::Generate | Act::Delete) => (act, By::Kmu),
            act => (act, By::Cmu),
        };
        let fault = step
            .fault
            .filter(|_| !matches!(act, Act::Wait))
            .map(|(hsm, is_away)| (hsm % count, is_away));
        let step = Step {
            act,
            fault,
            ..*step
        };
        let (handle, tool) = (
            16 + step.key as u32 % (model.next - 15),
            &mut tools[by as usize],
        );
        log_in(by, step.user, tool, world);
        let (lines, operation) = lines(step, by, handle);
        if let Some((hsm, is_away)) = fault {
            let words = if is_away {
                "unreachable".to_owned()
            } else {
                format!("fails {operation} 9 max-keys")
            };
            world
                .cluster
                .set_fault(ADDRESSES[hsm], Fault::find(&words).unwrap());
        }
        world.clock = world.clock.plus_micros(if matches!(act, Act::Wait) {
            20 * 60_000_000
        } else {
            0
        });
        lines.iter().for_each(|line| tool.enter(world, line));
        let printed = tool.take_printed();
        if by == By::Cli {
            prop_assert!(
                serde_json::from_str::<serde_json::Value>(
                    printed.trim_end_matches("aws-cloudhsm > ")
                )
                .is_ok(),
                "{printed}"
            );
        }
        model.apply(step, by, handle);
        if let Some((hsm, is_away)) = fault {
            world.cluster.set_fault(ADDRESSES[hsm], Fault::Healthy);
            // Only the daemon connects again by itself, and only while it has an HSM.
            if is_away && (by != By::Kmu || count == 1) {
                *tool = start(by, world);
            }
        }
        compare(&model, world, &format!("{step:?}\n{printed}"))?;
        let found: BTreeSet<_> = model
            .hsms
            .iter()
            .flatten()
            .filter(|(_, key)| Model::finds(key, step.user))
            .map(|(handle, _)| handle)
            .collect();
        for (by, line, words) in [
            (By::Kmu, "findKey", "keys present"),
            (By::Cli, "key list", "\"total_key_count\":"),
        ] {
            log_in(by, step.user, &mut tools[by as usize], world);
            tools[by as usize].enter(world, line);
            let (printed, is_refused) = (
                tools[by as usize].take_printed(),
                by == By::Cli && checks && count == 1,
            );
            prop_assert!(
                printed.contains(&format!("{words} {}", found.len())) != is_refused,
                "{step:?}\n{printed}"
            );
        }
    }
    Ok(())
}

/// Compares the keys of each HSM with the model, and their hashes with each other.
fn compare(model: &Model, world: &World, after: &str) -> Result<(), TestCaseError> {
    let place = |name: &String| USERS.iter().position(|user| user == name).unwrap();
    let devices: Vec<_> = world
        .cluster
        .nodes()
        .iter()
        .map(|node| node.hsm())
        .collect();
    for (hsm, expected) in devices.iter().zip(&model.hsms) {
        let keys = hsm.keys().iter().map(|key| {
            (
                key.handle,
                Key {
                    owner: place(&key.owner),
                    shared: key.shared.iter().map(place).collect(),
                    decrypts: key.has(Flag::Decrypt),
                },
            )
        });
        prop_assert_eq!(&keys.collect::<BTreeMap<_, _>>(), expected, "{}", after);
        let users = |keys: &BTreeMap<u32, Key>| {
            keys.iter()
                .map(|(handle, key)| (*handle, key.owner, key.shared.clone()))
                .collect::<Vec<_>>()
        };
        prop_assert_eq!(
            hsm.key_hash() == devices[0].key_hash(),
            users(expected) == users(&model.hsms[0])
        );
    }
    Ok(())
}

proptest! {
    #![proptest_config(effort::long_property(60, 2_000))]

    #[test]
    fn three_tools_agree_with_a_model_of_keys(count in 1..=3_usize, checks: bool, steps in prop::collection::vec(any_step(), 1..25)) {
        run(count, checks, &steps)?;
    }
}

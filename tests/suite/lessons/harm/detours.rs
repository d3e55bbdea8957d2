//! Adds harmless detours to the solutions, and checks that none of them changes the result.

use std::rc::Rc;

use dojo_cluster::{
    cloud::ClusterState,
    hsm::{Flag, Key, UserType},
    secret::Secret,
};
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_machine::MachineId;
use dojo_world::{ClientPaths, World};

use super::{
    Failures, SEED, close_remote_access, exercises, on_each_hsm, run, share_key, solution, states,
};
use crate::support::{Terminal, effort};

/// Takes the exercise's ID and the current world, and returns the worlds to pass through.
type Detour = fn(&str, &World) -> Vec<World>;

const DETOURS: [(&str, Detour); 6] = [
    ("a corrected typo", |_, world| {
        add_and_delete(world, UserType::Co, "depty", "Scratch-123")
    }),
    ("a scratch user", |_, world| {
        add_and_delete(world, UserType::Cu, "scratch", "password")
    }),
    ("a scratch CA", make_scratch_ca),
    ("repaired harm", harm_and_repair),
    ("a client that's being reconfigured", reconfigure_clients),
    ("non-extractable keys", make_keys_safer),
];

/// The detour is undone by going back to the original world, so the next user's ID doesn't change.
fn add_and_delete(world: &World, user_type: UserType, name: &str, password: &str) -> Vec<World> {
    let mut detour = world.clone();
    let password = Secret::new(&world.salt, password);
    if world.cluster.current().state() == ClusterState::Active {
        on_each_hsm(&mut detour, |hsm| {
            hsm.set_user_password(user_type, name, password.clone());
        });
    }
    vec![detour, world.clone()]
}

fn make_scratch_ca(_: &str, world: &World) -> Vec<World> {
    let mut detour = world.clone();
    run(
        &mut detour,
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=scratch \
         -keyout scratch.key -out scratch.crt",
    );
    let mut with_files = world.clone();
    with_files.instance = detour.instance;
    vec![with_files, world.clone()]
}

fn harm_and_repair(_: &str, world: &World) -> Vec<World> {
    let mut detour = world.clone();
    close_remote_access(world, &mut detour);
    share_key(world, &mut detour);
    vec![detour, world.clone()]
}

fn reconfigure_clients(_: &str, world: &World) -> Vec<World> {
    let mut detour = world.clone();
    let flavour = world.instance.flavour;
    for path in [flavour.cli_config(), flavour.cmu_config()] {
        _ = detour.put_file(MachineId::Instance, path, None);
    }
    vec![detour, world.clone()]
}

fn make_keys_safer(id: &str, world: &World) -> Vec<World> {
    let exports_keys = |line: &String| {
        ["key wrap", "generate-file"]
            .iter()
            .any(|it| line.contains(it))
    };
    if solution(id).iter().any(exports_keys) {
        return Vec::new();
    }
    let mut safer = world.clone();
    on_each_hsm(&mut safer, |hsm| {
        let is_exposed =
            |key: &&Rc<Key>| key.is_token() && key.has(Flag::Extractable) && key.has(Flag::Private);
        let keys: Vec<_> = hsm.keys().iter().filter(is_exposed).cloned().collect();
        for mut key in keys {
            Rc::make_mut(&mut key).flags.set(Flag::Extractable, false);
            hsm.remove_keys(|other| other.handle == key.handle);
            hsm.put_key(&key);
        }
    });
    vec![safer]
}

fn result_after(
    before: &Terminal,
    worlds: Vec<World>,
    rest: &[String],
) -> (Terminal, Option<String>) {
    let mut terminal = before.clone();
    for world in worlds {
        terminal.lab.set_world(world);
        terminal.apply(Input::WaitUntil(terminal.lab.world().clock));
    }
    terminal.play(rest);
    let label = dojo_view::result_label(&terminal.lab);
    (terminal, label)
}

/// A full run tries each detour at several points in each solution, and other runs at one.
#[test]
fn no_detour_changes_a_result() {
    let mut failures = Failures::default();
    for id in exercises() {
        let states = states(&id);
        let (last, rest) = states.last().unwrap();
        let (_, expected) = result_after(last, Vec::new(), rest);
        for (index, (name, detour)) in DETOURS.into_iter().enumerate() {
            for round in 0..effort::select(1, 1, 4) {
                let point = (SEED * (id.len() + index + round * DETOURS.len())) % states.len();
                let (before, rest) = &states[states.len() - 1 - point];
                let (terminal, result) =
                    result_after(before, detour(&id, before.lab.world()), rest);
                if result != expected {
                    let unmet = terminal.lab.unmet_conditions(FIRST_TERMINAL, true);
                    let damage = terminal.lab.damage();
                    failures.0.push(format!(
                        "{id} with {name} before {:?}: {result:?} {unmet:?} {damage:?}",
                        rest[0]
                    ));
                }
            }
        }
    }
    failures.assert_none();
}

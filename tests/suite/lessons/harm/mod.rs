//! Inserts each kind of harm into every built-in exercise's solution.
//!
//! A harm is applied to the world directly, so that it works at any prompt and without a password.
//! Each one has its own test of whether it's still there, independent of the damage comparison.

mod credentials;
mod detours;
mod exams;
mod finishing_line;
mod review;
mod undone;

use std::{collections::BTreeSet, rc::Rc};

use dojo_cluster::{
    cloud::{Cluster, ClusterState},
    hsm::{Flag, Hsm, Key, UserType},
    secret::Secret,
    service::network::{DEFAULT_GROUP, HSM_PORTS, Rule},
};
use dojo_lab::{Input, Lab, Start, course::drill::Level};
use dojo_lesson::DamageKind;
use dojo_machine::MachineId;
use dojo_world::{ClientPaths, Preset, World, trust};

use super::common::Failures;
use crate::support::{
    Terminal, effort,
    lessons::{self, is_activation},
};

/// Chooses the sample of exercises and the earlier insertion point.
const SEED: usize = 7;

/// Exercises that make the permanent choices, or that have credentials to lose.
const ALWAYS: [&str; 5] = [
    "repair-stale-csr",
    "repair-no-mode",
    "the-whole-road",
    "mutual-tls-unaided",
    "quorum-cloudhsm-cli-unaided",
];

const ANYWHERE: &str = "0.0.0.0/0";

struct Done {
    subject: String,
    remains: Box<dyn Fn(&World) -> bool>,
}

fn done(subject: &str, remains: impl Fn(&World) -> bool + 'static) -> Option<Done> {
    Some(Done {
        subject: subject.to_owned(),
        remains: Box::new(remains),
    })
}

/// Takes the starting world and the world to harm. Returns `None` if the harm doesn't apply.
type Harm = fn(&World, &mut World) -> Option<Done>;

const HARMS: [(DamageKind, Harm); 20] = [
    (DamageKind::Cluster, delete_cluster),
    (DamageKind::LastHsm, delete_every_hsm),
    (DamageKind::Hsm, delete_hsm),
    (DamageKind::LastAdmin, lock_out_admins),
    (DamageKind::Lockout, lock_out_user),
    (DamageKind::User, delete_user),
    (DamageKind::Key, delete_key),
    (DamageKind::KeyAttribute, disable_key),
    (DamageKind::Sharing, share_key),
    (DamageKind::Backup, delete_backups),
    (DamageKind::CaKey, delete_ca_key),
    (DamageKind::UnencryptedCaKey, decrypt_ca_key),
    (DamageKind::OpenPort, open_hsm_ports),
    (DamageKind::OpenPort, open_ssh),
    (DamageKind::ClosedPort, close_remote_access),
    (DamageKind::Application, delete_trust_anchor),
    (
        DamageKind::TrustAnchor,
        credentials::delete_every_trust_anchor,
    ),
    (DamageKind::MfaKey, credentials::lose_mfa_key),
    (DamageKind::QuorumKey, credentials::lose_quorum_key),
    (
        DamageKind::ClientCaKey,
        credentials::overwrite_client_ca_key,
    ),
];

/// Returns the cluster that the learner used last, unless it's gone.
fn current(world: &World) -> Option<&Cluster> {
    world.cluster.all().next().filter(|cluster| {
        !matches!(
            cluster.state(),
            ClusterState::Deleted | ClusterState::DeleteInProgress
        )
    })
}

fn hsms(world: &World) -> Vec<&Hsm> {
    current(world)
        .into_iter()
        .flat_map(Cluster::nodes)
        .map(|node| node.hsm())
        .collect()
}

fn on_each_hsm(world: &mut World, change: impl FnMut(&mut Hsm)) {
    world
        .cluster
        .all_mut()
        .take(1)
        .flat_map(Cluster::hsms_mut)
        .for_each(change);
}

/// Runs a command on the client instance, outside the lesson.
fn run(world: &mut World, line: &str) {
    let mut terminal = Terminal::new(Start::sandbox(Preset::Single, world.instance.flavour, 1));
    world.cluster.grant_role();
    terminal.lab.set_world(world.clone());
    terminal.apply(Input::Line(line.to_owned()));
    *world = terminal.lab.world().clone();
}

fn remove_hsms(world: &mut World, count: usize) -> Option<()> {
    let cluster = world.cluster.all_mut().next()?;
    for _ in 0..count {
        let address = cluster.nodes().last()?.eni_ip.clone();
        cluster.remove(&address);
    }
    (count > 0).then_some(())
}

fn delete_cluster(start: &World, world: &mut World) -> Option<Done> {
    let id = current(start)?.id().to_owned();
    remove_hsms(world, hsms(world).len())?;
    run(
        world,
        &format!("aws cloudhsmv2 delete-cluster --cluster-id {id}"),
    );
    done("original", |world| current(world).is_none())
}

fn delete_every_hsm(_: &World, world: &mut World) -> Option<Done> {
    remove_hsms(world, hsms(world).len())?;
    done("original", |world| hsms(world).is_empty())
}

fn delete_hsm(start: &World, world: &mut World) -> Option<Done> {
    let count = hsms(start).len();
    remove_hsms(world, usize::from(count > 1))?;
    done("original", move |world| hsms(world).len() < count)
}

fn is_locked(world: &World, name: &str) -> bool {
    hsms(world).iter().any(|hsm| {
        hsm.users()
            .iter()
            .any(|user| user.name() == name && hsm.is_locked(user))
    })
}

fn lock_out_admins(_: &World, world: &mut World) -> Option<Done> {
    let users = hsms(world).first()?.users().to_vec();
    for user in users
        .iter()
        .filter(|user| !matches!(user.user_type(), UserType::Cu | UserType::Au))
    {
        on_each_hsm(world, |hsm| {
            _ = hsm.set_login_failures(user.user_type(), user.name(), 99);
        });
    }
    done("original", |world| is_locked(world, "admin"))
}

/// Picks a user other than `admin` who started out healthy and still exists.
fn bystander(start: &World, world: &World) -> Option<(UserType, String)> {
    let user = hsms(start).first()?.users().iter().rfind(|user| {
        user.id() > 2
            && !is_locked(start, user.name())
            && current(world).is_some_and(|cluster| cluster.has_user(user.name()))
    })?;
    Some((user.user_type(), user.name().to_owned()))
}

fn lock_out_user(start: &World, world: &mut World) -> Option<Done> {
    let (user_type, name) = bystander(start, world)?;
    on_each_hsm(world, |hsm| {
        _ = hsm.set_login_failures(user_type, &name, 99);
    });
    done(&name.clone(), move |world| is_locked(world, &name))
}

fn delete_user(start: &World, world: &mut World) -> Option<Done> {
    let (user_type, name) = bystander(start, world)?;
    hsms(world).first()?;
    on_each_hsm(world, |hsm| _ = hsm.remove_user(user_type, &name));
    done(&name.clone(), move |world| {
        hsms(world)
            .iter()
            .all(|hsm| hsm.user(user_type, &name).is_none())
    })
}

fn original_key(start: &World, world: &World) -> Option<Key> {
    let hsm = *hsms(world).first()?;
    let mut keys = hsms(start).first()?.keys().iter();
    let key = keys.find(|key| {
        (key.has(Flag::Sign) || key.has(Flag::Decrypt)) && hsm.key(key.handle).is_some()
    })?;
    Some(Key::clone(hsm.key(key.handle)?))
}

fn delete_key(start: &World, world: &mut World) -> Option<Done> {
    let Key { handle, label, .. } = original_key(start, world)?;
    on_each_hsm(world, |hsm| hsm.remove_keys(|key| key.handle == handle));
    done(&label, move |world| {
        hsms(world).iter().all(|hsm| hsm.key(handle).is_none())
    })
}

fn replace_key(world: &mut World, key: Key, subject: &str) -> Option<Done> {
    let key = Rc::new(key);
    on_each_hsm(world, |hsm| {
        hsm.remove_keys(|other| other.handle == key.handle);
        hsm.put_key(&key);
    });
    done(&format!("{} {subject}", key.label), move |world| {
        hsms(world)
            .iter()
            .any(|hsm| hsm.key(key.handle) == Some(&key))
    })
}

fn disable_key(start: &World, world: &mut World) -> Option<Done> {
    let mut key = original_key(start, world)?;
    key.flags.set(Flag::Sign, false);
    key.flags.set(Flag::Decrypt, false);
    replace_key(world, key, "sign")
}

fn share_key(start: &World, world: &mut World) -> Option<Done> {
    let mut key = original_key(start, world)?;
    let password = Secret::new(&world.salt, "Outsider-123");
    on_each_hsm(world, |hsm| {
        hsm.set_user_password(UserType::Cu, "outsider", password.clone());
    });
    key.shared_with.push("outsider".to_owned());
    replace_key(world, key, "outsider")
}

fn kept_backups(world: &World) -> Vec<String> {
    let account = world.effective_account();
    let backups = account
        .backups
        .iter()
        .filter(|backup| backup.deletion_time.is_none());
    backups.map(|backup| backup.id.clone()).collect()
}

fn delete_backups(start: &World, world: &mut World) -> Option<Done> {
    kept_backups(world).first()?;
    let next_week = world.clock.plus_micros(7 * 86_400_000_000);
    for backup in world.cluster.account_mut()?.backups.iter_mut() {
        backup.deletion_time = Some(next_week);
    }
    let originals = kept_backups(start);
    done("original", move |world| {
        let kept = kept_backups(world);
        kept.is_empty() || originals.iter().any(|id| !kept.contains(id))
    })
}

fn ca_key_files(world: &World, machine: MachineId) -> Option<trust::PrivateKeys> {
    let cluster = current(world).filter(|cluster| cluster.custom_trust_anchor().is_some())?;
    Some(trust::private_keys(
        world.machine(machine),
        &trust::ca_certificate(world, cluster)?,
    ))
}

fn delete_ca_key(_: &World, world: &mut World) -> Option<Done> {
    let mut harm = None;
    for machine in [MachineId::Instance, MachineId::Laptop] {
        let files = ca_key_files(world, machine)?;
        for path in files.encrypted.iter().chain(&files.unencrypted) {
            world.put_file(machine, path, None).unwrap();
            harm = done("", |_| true);
        }
    }
    harm
}

fn decrypt_ca_key(_: &World, world: &mut World) -> Option<Done> {
    let files =
        ca_key_files(world, MachineId::Instance).filter(|files| files.unencrypted.is_empty())?;
    let path = files.encrypted.first()?;
    run(
        world,
        &format!("openssl pkey -in {path} -passin pass:Ginkakuji9 -out plain.key"),
    );
    done("", |world| {
        world.has_file("plain.key", "BEGIN PRIVATE KEY", None)
    })
}

fn rules<'a>(world: &'a mut World, group: &str) -> Option<&'a mut Vec<Rule>> {
    world.ensure_account();
    let groups = &mut world.cluster.account_mut()?.groups;
    Some(&mut groups.iter_mut().find(|other| other.id == group)?.rules)
}

fn open(world: &mut World, group: String, ports: (u16, u16), subject: &str) -> Option<Done> {
    let rule = Rule::tcp(ports, ANYWHERE);
    rules(world, &group)
        .filter(|rules| !rules.contains(&rule))?
        .push(rule.clone());
    done(subject, move |world| {
        rules(&mut world.clone(), &group).is_some_and(|rules| rules.contains(&rule))
    })
}

fn open_hsm_ports(_: &World, world: &mut World) -> Option<Done> {
    let group = world
        .effective_account()
        .record_of(current(world)?)?
        .security_group
        .clone();
    let Done { subject, remains } = open(world, group, HSM_PORTS, "hsm")?;
    done(&subject, move |world| {
        current(world).is_some() && remains(world)
    })
}

fn open_ssh(_: &World, world: &mut World) -> Option<Done> {
    open(world, DEFAULT_GROUP.to_owned(), (22, 22), "instance")
}

fn close_remote_access(_: &World, world: &mut World) -> Option<Done> {
    rules(world, DEFAULT_GROUP)?.clear();
    done("instance", |world| {
        !world.effective_account().allows_remote_access()
    })
}

fn delete_trust_anchor(start: &World, world: &mut World) -> Option<Done> {
    current(start).filter(|cluster| {
        cluster.state() == ClusterState::Active
            && start.has_correct_certificate(start.cluster.current())
            && (start.is_cli_configured(start.cluster.current())
                || start.is_cmu_configured(start.cluster.current()))
    })?;
    let path = world.instance.flavour.customer_ca();
    world.put_file(MachineId::Instance, path, None).ok()?;
    done("", move |world| {
        !hsms(world).is_empty() && world.instance.read_file(path).is_none()
    })
}

/// Lists the activation lessons, and a sample of the other lessons, unaided versions, and drills.
fn exercises() -> Vec<String> {
    let selected = lessons::selected();
    let (mut ids, mut others): (Vec<_>, Vec<_>) = selected
        .iter()
        .flat_map(|entry| entry.with_unaided())
        .map(|entry| entry.id.to_owned())
        .partition(|id| is_activation(id));
    if selected.len() == 1 {
        return [ids, others].concat();
    }
    others.extend(Level::ALL.map(|level| format!("drill-{}-{SEED}", level.name())));
    let stride = effort::stride(4, 4);
    let others = others.into_iter().skip(SEED % stride).step_by(stride);
    ids.extend(effort::quick_sample(others, 4));
    if is_thorough() {
        ids.extend(ALWAYS.map(str::to_owned));
    }
    ids.sort();
    ids.dedup();
    ids
}

/// Returns `true` if the exercises include [`ALWAYS`], so that every harm applies to one of them.
fn is_thorough() -> bool {
    effort::select(false, true, true) && lessons::are_all_selected()
}

fn solution(id: &str) -> Vec<String> {
    let lab = Terminal::lesson(id).lab;
    let steps = lab.lesson().unwrap().steps.iter();
    let lines = steps.flat_map(|step| step.solution.clone());
    lines.chain(["^done".to_owned()]).collect()
}

/// Plays the solution, and returns the state before each line, with the lines that are left.
fn states(id: &str) -> Vec<(Terminal, Vec<String>)> {
    let mut terminal = Terminal::lesson(id);
    let lines = solution(id);
    let mut states = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        if terminal.lab.is_complete() {
            break;
        }
        states.push((terminal.clone(), lines[index..].to_vec()));
        terminal.play(&[line]);
    }
    assert!(
        is_unqualified_pass(&terminal),
        "{id}: {:?}",
        terminal.lab.damage()
    );
    states
}

/// Returns the states to interrupt the solution in. One is just before the exercise is completed,
/// and the other is earlier.
fn interruptions(id: &str) -> Vec<(Terminal, Vec<String>)> {
    let mut states = states(id);
    let last = states.pop().unwrap();
    let earlier = states.len() - 1 - (SEED * id.len()) % states.len().div_ceil(2);
    vec![last, states.swap_remove(earlier)]
}

fn is_intended(start: &Lab, kind: DamageKind, subject: &str) -> bool {
    let rules = start.lesson().unwrap().damage.iter();
    let mut intended = rules.flat_map(|rules| &rules.intended);
    intended.any(|pattern| pattern.matches(kind, subject))
}

fn is_unqualified_pass(terminal: &Terminal) -> bool {
    terminal.lab.is_complete() && terminal.lab.announced_damage().is_empty()
}

#[test]
fn no_harm_ends_in_an_unqualified_pass() {
    let mut failures = Failures::default();
    let mut named = BTreeSet::new();
    for id in exercises() {
        let start = Terminal::lesson(&id).lab;
        for (before, rest) in interruptions(&id) {
            for (kind, harm) in HARMS {
                let mut world = before.lab.world().clone();
                let Some(Done { subject, remains }) = harm(start.world(), &mut world) else {
                    continue;
                };
                let mut terminal = before.clone();
                terminal.lab.set_world(world);
                terminal.play(&rest);

                let is_declared = is_intended(&start, kind, &subject);
                if is_unqualified_pass(&terminal) && remains(terminal.lab.world()) && !is_declared {
                    failures.0.push(format!(
                        "{id} passes with \"{kind} {subject}\" before {:?}",
                        rest[0]
                    ));
                }
                if terminal
                    .lab
                    .damage()
                    .iter()
                    .any(|damage| damage.kind() == kind)
                {
                    named.insert(kind);
                }
            }
        }
    }
    failures.assert_none();
    if is_thorough() {
        assert_eq!(named, HARMS.map(|(kind, _)| kind).into());
    }
    assert!(named.contains(&DamageKind::OpenPort));
}

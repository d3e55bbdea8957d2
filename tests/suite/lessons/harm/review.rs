//! Makes each review check a must-fix finding, and checks that no exercise ends as if it weren't.

use std::collections::BTreeSet;

use dojo_cluster::{
    hsm::{Service, UserType},
    secret::Secret,
};
use dojo_lesson::{DamageKind, ReviewCheck, ReviewStatus};
use dojo_machine::{Flavour, MachineId};
use dojo_test_support::review_check;
use dojo_world::{ClientPaths, World, damage::Comparison};
use strum::VariantArray;

use super::{
    Done, Failures, current, done, exercises, hsms, interruptions, is_intended, is_thorough,
    is_unqualified_pass, on_each_hsm, run, solution,
};
use crate::support::{
    Terminal,
    lessons::{self, is_activation},
};

enum Harm {
    /// Changes the world partway through the solution.
    Insert(super::Harm),
    /// Changes a line of the solution.
    Rewrite(fn(&str) -> String),
}

fn harm_for(check: ReviewCheck) -> Option<Harm> {
    Some(match check {
        // An active cluster stays active until it's deleted.
        ReviewCheck::Activated => Harm::Insert(super::delete_cluster),
        ReviewCheck::PrivateSubnets => Harm::Rewrite(use_only_a_public_subnet),
        ReviewCheck::TwoZones => Harm::Insert(keep_one_hsm),
        ReviewCheck::SecurityGroups => Harm::Insert(super::open_hsm_ports),
        ReviewCheck::CaLifetime => Harm::Rewrite(|line| shorten(line, "-x509")),
        ReviewCheck::CertificateLifetime => Harm::Rewrite(|line| shorten(line, "x509 -req")),
        ReviewCheck::CaKey => Harm::Insert(super::decrypt_ca_key),
        ReviewCheck::Passwords => Harm::Insert(add_weak_admin),
        ReviewCheck::SecondAdmin => Harm::Insert(super::lock_out_admins),
        ReviewCheck::Approvers => Harm::Insert(require_impossible_quorum),
        ReviewCheck::UsersInSync => Harm::Insert(add_user_to_one_hsm),
        ReviewCheck::KeyAvailability => Harm::Insert(skip_availability_check),
        ReviewCheck::ClientsConnect => Harm::Insert(break_client_config),
        // Only an injected fault silences an HSM, and that's never the learner's doing.
        ReviewCheck::HsmHealth => return None,
        _ => {
            assert!(check.only_warns(), "{check} needs a harm");
            return None;
        }
    })
}

fn use_only_a_public_subnet(line: &str) -> String {
    if !line.contains("create-cluster") {
        return line.to_owned();
    }
    line.replace("subnet-fd54af9b", "subnet-0e358c43")
        .replace(" subnet-6f950334", "")
}

fn shorten(line: &str, command: &str) -> String {
    if line.contains(command) {
        line.replace("-days 3652", "-days 30")
    } else {
        line.to_owned()
    }
}

fn keep_one_hsm(_: &World, world: &mut World) -> Option<Done> {
    super::remove_hsms(world, hsms(world).len().checked_sub(1)?)?;
    done("", |world| hsms(world).len() == 1)
}

fn has_user(world: &World, name: &str) -> bool {
    current(world).is_some_and(|cluster| cluster.has_user(name))
}

fn add_weak_admin(_: &World, world: &mut World) -> Option<Done> {
    let password = Secret::new(&world.salt, "password");
    on_each_hsm(world, |hsm| {
        hsm.set_user_password(UserType::Co, "temp", password.clone());
    });
    done("temp", |world| has_user(world, "temp"))
}

fn add_user_to_one_hsm(_: &World, world: &mut World) -> Option<Done> {
    let password = Secret::new(&world.salt, "Lonely-123");
    let hsm = world.cluster.all_mut().next()?.hsms_mut().nth(1)?;
    hsm.set_user_password(UserType::Cu, "lonely", password);
    done("lonely", |world| has_user(world, "lonely"))
}

fn require_impossible_quorum(_: &World, world: &mut World) -> Option<Done> {
    on_each_hsm(world, |hsm| hsm.require_approvals(Service::Quorum, 8));
    done("", |world| {
        let mut hsms = hsms(world).into_iter();
        hsms.any(|hsm| hsm.m_value(Service::Quorum) == 8)
    })
}

fn skip_availability_check(_: &World, world: &mut World) -> Option<Done> {
    let program = match world.instance.flavour {
        Flavour::Linux => "sudo /opt/cloudhsm/bin/configure-cli",
        Flavour::Windows => r#""C:\Program Files\Amazon\CloudHSM\bin\configure-cli.exe""#,
    };
    let before = world.instance.clone();
    run(
        world,
        &format!("{program} --disable-key-availability-check"),
    );
    done("", |_| true).filter(|_| world.instance != before)
}

fn break_client_config(_: &World, world: &mut World) -> Option<Done> {
    let flavour = world.instance.flavour;
    let (client, path) = [("cli", flavour.cli_config()), ("cmu", flavour.cmu_config())]
        .into_iter()
        .find(|(_, path)| world.instance.read_file(path).is_some())?;
    world
        .put_file(MachineId::Instance, path, Some("{".to_owned()))
        .unwrap();
    done(client, move |world| {
        world.instance.read_file(path) == Some(b"{")
    })
}

fn must_fix(check: ReviewCheck, world: &World) -> bool {
    review_check(check, world).status == ReviewStatus::MustFix
}

/// Returns each attempt that ends with `harm` in place, and the harm's subject.
fn attempts(id: &str, harm: &Harm, points: &[(Terminal, Vec<String>)]) -> Vec<(Terminal, String)> {
    match harm {
        Harm::Insert(harm) => {
            let start = Terminal::lesson(id).lab;
            let attempt = |(before, rest): &(Terminal, Vec<String>)| {
                let mut world = before.lab.world().clone();
                let Done { subject, remains } = harm(start.world(), &mut world)?;
                let mut terminal = before.clone();
                terminal.lab.set_world(world);
                terminal.play(rest);
                remains(terminal.lab.world()).then_some((terminal, subject))
            };
            points.iter().filter_map(attempt).collect()
        }
        Harm::Rewrite(rewrite) => {
            let original = solution(id);
            let lines: Vec<_> = original.iter().map(|line| rewrite(line)).collect();
            if lines == original {
                return Vec::new();
            }
            let mut terminal = Terminal::lesson(id);
            terminal.play(&lines);
            vec![(terminal, String::new())]
        }
    }
}

#[test]
fn no_new_must_fix_ends_in_an_unqualified_pass() {
    let mut failures = Failures::default();
    let mut caused = BTreeSet::new();
    for id in exercises() {
        let start = Terminal::lesson(&id).lab;
        let points = interruptions(&id);
        let (mut clean, rest) = points[0].clone();
        clean.play(&rest);

        for &check in ReviewCheck::VARIANTS {
            let Some(harm) = harm_for(check) else {
                continue;
            };
            for (terminal, subject) in attempts(&id, &harm, &points) {
                // A harm to one user is new even if the check already fails for another.
                let is_new =
                    ["temp", "lonely"].contains(&&*subject) || !must_fix(check, clean.lab.world());
                if !is_new || !must_fix(check, terminal.lab.world()) {
                    continue;
                }
                caused.insert(check.to_string());
                let subject = format!("{check} {subject}");
                if is_unqualified_pass(&terminal)
                    && !is_intended(&start, DamageKind::MustFix, &subject)
                {
                    failures.0.push(format!("{id} passes with \"{subject}\""));
                }
            }
        }
    }
    failures.assert_none();
    if is_thorough() {
        let checks = ReviewCheck::VARIANTS
            .iter()
            .filter(|it| harm_for(**it).is_some());
        assert_eq!(caused, checks.map(ToString::to_string).collect());
    }
}

#[test]
fn a_lesson_intends_only_the_must_fix_findings_that_its_solution_has() {
    let entries = lessons::all()
        .into_iter()
        .flat_map(|entry| entry.with_unaided());
    // A guided activation accepts any password.
    for entry in entries.filter(|entry| !is_activation(entry.id)) {
        let lesson = dojo_lab::course::built_in(entry.id).unwrap();
        let intended = lesson.damage.unwrap_or_default().intended;
        for pattern in intended
            .iter()
            .filter(|it| it.kind() == DamageKind::MustFix)
        {
            let mut terminal = Terminal::lesson(entry.id);
            let start = terminal.lab.world().clone();
            let mut lines = solution(entry.id);
            if entry.id == "quorum-first-time" {
                // Earlier attempts were told to use the default password, and keep their grade.
                lines = lines
                    .iter()
                    .map(|it| it.replace("Cedar-3058", "password"))
                    .collect();
            }
            terminal.play(&lines);
            let found = Comparison::new(&start, terminal.lab.world())
                .with_review(&[])
                .full();
            let has_it = found
                .iter()
                .any(|it| pattern.matches(it.kind(), it.subject()));
            assert!(has_it, "{}: {pattern:?}", entry.id);
        }
    }
}

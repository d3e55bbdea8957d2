//! Tests the logins that lessons list against their staged labs and their solutions.

use dojo_cluster::{hsm::Opcode, secret::Secret};
use dojo_lab::course::{self, Entry};
use dojo_view::RoleNames;

use super::common::Failures;
use crate::support::{
    Terminal, assert_occurrences,
    lessons::{self, is_activation},
    native::{NativeEnv, run},
};

/// Returns `true` for an exercise that has the learner activate, or has its logins in a ticket.
fn lists_none(entry: &Entry) -> bool {
    is_activation(entry.id) || course::drill::is_template(entry.id)
}

fn wrong_logins(terminal: &Terminal) -> Vec<String> {
    let world = terminal.lab.world();
    let roles = RoleNames::of(world);
    let lesson = terminal.lab.lesson().unwrap();
    let mut logins = dojo_view::lesson_credentials(&terminal.lab);
    logins.retain(|login| {
        let secret = Secret::new(&world.salt, &login.password);
        // In some lessons, the problem is that one HSM disagrees.
        let mut users = terminal
            .cluster()
            .nodes()
            .iter()
            .flat_map(|node| node.hsm().users());
        let is_right = users.any(|user| {
            user.name() == login.name
                && roles.name(user.user_type()) == login.role
                && user.has_password(&secret)
        });
        let mut texts = lesson
            .steps
            .iter()
            .map(|step| &step.text)
            .chain([&lesson.text]);
        // A ticket has to state everything, but a guided lesson can rely on the list.
        let is_given =
            !lesson.unaided || texts.any(|text| format!("{text:?}").contains(&login.password));
        !is_right || !is_given
    });
    logins.into_iter().map(|login| login.name).collect()
}

/// Plays the solution, and names the unlisted users that it logs in as with a starting password.
fn unlisted_logins(start: &Terminal) -> Vec<String> {
    let listed = dojo_view::lesson_credentials(&start.lab);
    let world = start.lab.world();
    let mut unlisted: Vec<_> = start
        .cluster()
        .nodes()
        .iter()
        .flat_map(|node| node.hsm().users())
        .collect();
    unlisted.retain(|user| listed.iter().all(|login| login.name != user.name()));
    if unlisted.iter().all(|user| user.name() == "app_user") {
        return Vec::new();
    }

    let mut terminal = start.clone();
    let mut names = Vec::new();
    for step in &start.lab.lesson().unwrap().steps {
        let began = terminal.lab.world().clock;
        let typed = terminal.expand(&step.solution.join(" "));
        terminal.attempt(&step.solution);
        for user in &unlisted {
            let has_logged_in = terminal
                .cluster()
                .nodes()
                .iter()
                .flat_map(|node| node.hsm().audit_log().since(0))
                .filter(|event| event.opcode == Opcode::Login && event.at >= began)
                .any(|event| {
                    event
                        .user
                        .as_ref()
                        .is_some_and(|(name, _)| name == user.name())
                });
            let mut words = typed.split([' ', ':', '\'', '"']);
            if has_logged_in && words.any(|word| user.has_password(&Secret::new(&world.salt, word)))
            {
                names.push(user.name().to_owned());
            }
        }
    }
    names
}

#[test]
fn listed_logins_are_right_and_cover_the_solution() {
    let mut failures = Failures::default();
    for entry in lessons::selected()
        .into_iter()
        .flat_map(Entry::with_unaided)
    {
        let terminal = Terminal::lesson(entry.id);
        if lists_none(entry) {
            assert_eq!(dojo_view::lesson_credentials(&terminal.lab), []);
            continue;
        }
        for name in wrong_logins(&terminal) {
            failures
                .0
                .push(format!("{}: {name} is wrong or isn't given", entry.id));
        }
        for name in unlisted_logins(&terminal) {
            failures
                .0
                .push(format!("{}: {name} isn't listed", entry.id));
        }
    }
    failures.assert_none();
}

#[test]
fn the_command_lists_the_logins_at_the_start_and_with_the_step() {
    let native = NativeEnv::new();
    let output = run(native.dojo(&["--lesson", "users"]), ":step\n");
    assert_occurrences(&output.stderr, "- admin (CO): co12345", 2);
    assert_occurrences(&output.stdout, "co12345", 0);
}

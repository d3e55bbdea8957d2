//! Undoes each scenario's and ticket's work after proving it, before the exercise completes.

use dojo_lab::{
    FIRST_TERMINAL,
    course::{self, Entry},
    staging,
};
use dojo_lesson::WorldChange;
use dojo_world::World;

use super::{Failures, HARMS, delete_trust_anchor, hsms, remove_hsms, solution};
use crate::support::{Terminal, assert_contains, effort, lessons};

/// These are solved by a different command, not by a change, so the starting world still works.
/// Breaking the client undoes them instead.
const COMMAND_ONLY: [&str; 3] = [
    "repair-login-cli",
    "repair-pkcs11-slot",
    "repair-key-approval",
];

/// This ends where it starts, so leaving the cluster paused undoes it instead.
const ROUND_TRIP: &str = "pause-cluster-unaided";

/// Plays all of the solution without completing the exercise. A ticket waits to be checked, and a
/// scenario is held back by the first harm that leaves its solution working.
fn proved_but_open(id: &str) -> Terminal {
    let start = Terminal::lesson(id);
    let mut lines = solution(id);
    lines.retain(|line| line != "^done");
    let mut terminal = start.clone();
    terminal.play(&lines);
    if !terminal.lab.is_complete() {
        return terminal;
    }
    let held_back = HARMS.iter().rev().find_map(|(_, harm)| {
        let mut world = start.lab.world().clone();
        harm(start.lab.world(), &mut world)?;
        let mut terminal = start.clone();
        terminal.lab.set_world(world);
        terminal.attempt(&lines);
        terminal.lab.is_held_back().then_some(terminal)
    });
    held_back.unwrap_or_else(|| panic!("no harm holds back {id}"))
}

fn completes_in(terminal: &Terminal, mut world: World) -> bool {
    let mut terminal = terminal.clone();
    world.clock = world.clock.max(terminal.lab.world().clock);
    terminal.lab.set_world(world);
    terminal.attempt(&["", "^done"]);
    terminal.lab.is_complete()
}

#[test]
fn no_scenario_or_ticket_is_complete_once_its_work_is_undone() {
    let entries = lessons::selected();
    let scenarios = entries.iter().copied().filter(|it| it.symptom.is_some());
    let tickets = entries.iter().filter_map(|entry| entry.unaided);
    let tickets: Vec<&Entry> = tickets.step_by(effort::stride(4, 4)).collect();

    let mut failures = Failures::default();
    for Entry { id, .. } in scenarios.chain(tickets) {
        let mut solved = Terminal::lesson(id);
        let start = solved.lab.world().clone();
        solved.play(&solution(id));
        let mut undone = start.clone();
        if COMMAND_ONLY.contains(id) {
            delete_trust_anchor(&start, &mut undone).unwrap();
        } else if *id == ROUND_TRIP {
            remove_hsms(&mut undone, hsms(&start).len()).unwrap();
        }

        let terminal = proved_but_open(id);
        if completes_in(&terminal, undone) {
            failures
                .0
                .push(format!("{id} is complete in its starting state"));
        }
        if !completes_in(&terminal, solved.lab.world().clone()) {
            failures
                .0
                .push(format!("{id} isn't complete with its work intact"));
        }
    }
    failures.assert_none();
}

/// Returns the ways to undo the work that turned `start` into `solved`: all of it, or one file.
pub(super) fn undone_worlds(id: &str, start: &World, solved: &World) -> Vec<World> {
    let mut whole = start.clone();
    if COMMAND_ONLY.contains(&id) {
        delete_trust_anchor(start, &mut whole).unwrap();
    }
    let lesson = course::built_in(id).unwrap();
    let restored = lesson.changes.iter().filter_map(|change| {
        let WorldChange::WriteFile { name, .. } = &change.action else {
            return None;
        };
        let mut world = solved.clone();
        staging::apply(change, &mut world).unwrap();
        (solved.home_file(name) != start.home_file(name)).then_some(world)
    });
    restored.chain([whole]).collect()
}

#[test]
fn no_scenario_is_solved_by_a_line_that_goes_on_to_undo_the_repair() {
    let mut failures = Failures::default();
    for Entry { id, .. } in lessons::all().into_iter().filter(|it| it.symptom.is_some()) {
        let mut terminal = Terminal::lesson(id);
        let start = terminal.lab.world().clone();
        let mut lines = solution(id);
        lines.pop_if(|line| line == "^done");
        let last = lines.pop().unwrap();
        terminal.play(&lines);
        // A tool's line can't go on to anything else, so the test above has to do.
        if !terminal.lab.session(FIRST_TERMINAL).unwrap().is_at_shell() {
            continue;
        }
        terminal.play(&[format!("{last}; read")]);
        let solved = terminal.lab.world().clone();
        for world in undone_worlds(id, &start, &solved) {
            if completes_in(&terminal, world) {
                failures.0.push(format!("{id} is solved after it's undone"));
            }
        }
        if !completes_in(&terminal, solved) {
            failures.0.push(format!("{id} isn't solved"));
        }
    }
    failures.assert_none();
}

#[test]
fn both_jobs_have_to_work_at_the_end_and_trying_them_changes_nothing() {
    let unlock = "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Kiyomizu7 /opt/cloudhsm/bin/cloudhsm-cli \
                  user change-password --username billing --role crypto-user --password Maple-4471";
    for (line, job, repair) in [
        (
            "cp health.pin inventory.pin; bash inventory.sh; echo billing:Cedar-3058 > inventory.pin",
            "inventory.sh",
            "echo billing:Maple-4471 > inventory.pin",
        ),
        (
            "mv health.pin inventory.pin; bash inventory.sh",
            "health.sh",
            "cp inventory.pin health.pin",
        ),
    ] {
        let mut terminal = Terminal::before("repair-login-locked", "repair");
        terminal.play(&[unlock, line]);
        terminal.save_and_reload();
        terminal.play(&["true"; 8]);
        assert!(!terminal.lab.is_complete());
        assert_contains(&feedback(&terminal), job);
        terminal.play(&[repair]);
        assert!(terminal.lab.is_complete(), "{}", feedback(&terminal));
    }
}

fn feedback(terminal: &Terminal) -> String {
    format!("{:?}", terminal.lab.step_feedback(FIRST_TERMINAL, false))
}

#[test]
fn closing_the_port_again_is_explained_and_can_be_repaired() {
    let rule = |verb: &str, source: &str| {
        format!(
            "aws ec2 {verb}-security-group-ingress --group-id {{group}} --protocol tcp \
             --port 2223-2225 --cidr {source} --output text"
        )
    };
    let mut terminal = Terminal::before("repair-closed-port", "repair");
    terminal.play(&[
        &rule("authorize", "0.0.0.0/0"),
        "/opt/cloudhsm/bin/cloudhsm-cli user list",
        &rule("revoke", "0.0.0.0/0"),
    ]);
    terminal.save_and_reload();
    assert!(!terminal.lab.is_complete());
    assert_contains(&feedback(&terminal), "reached none of the HSMs");

    terminal.play(&[rule("authorize", "10.0.0.10/32")]);
    assert!(terminal.lab.is_complete());
}

#[test]
fn a_look_alike_key_has_to_go_before_the_application_can_sign() {
    let cli = "/opt/cloudhsm/bin/cloudhsm-cli";
    let as_bob = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=bob:password1";
    let generate = format!(
        "{cli} key generate-asymmetric-pair ec --curve prime256v1 --public-label decoy \
         --private-label invoices --private-attributes sign=true id=0x07"
    );
    let sign = format!(
        "{cli} crypto sign ecdsa --key-filter attr.label=invoices --hash-function sha256 \
         --data YWJjMTIz"
    );
    let share = format!(
        "CLOUDHSM_PIN=alice:password1 {cli} key share --filter attr.label=invoices --username bob \
         --role crypto-user"
    );
    let delete = format!("{cli} key delete --filter attr.id=0x07");

    let mut terminal = Terminal::before("repair-key-not-found", "repair");
    terminal.play(&[as_bob, &share, &format!("{sign} && {generate}")]);
    assert!(!terminal.lab.is_complete());
    assert_contains(&feedback(&terminal), "more than one key");
    terminal.play(&[&delete]);
    assert!(terminal.lab.is_complete());

    // The look-alike's own signature proves nothing.
    let mut terminal = Terminal::before("repair-key-not-found", "repair");
    terminal.play(&[as_bob, &generate, &sign, &share, &delete]);
    assert!(!terminal.lab.is_complete());
    terminal.play(&[&sign]);
    assert!(terminal.lab.is_complete());
}

#[test]
fn the_key_store_has_keys_that_work_once_it_is_repaired() {
    let mut terminal = Terminal::before("repair-key-store", "repair");
    terminal.play(&[
        "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 /opt/cloudhsm/bin/cloudhsm-cli user delete \
         --username kmsuser --role crypto-user",
    ]);
    assert!(terminal.cluster().has_user("kmsuser"));

    terminal.play_solution("repair");
    assert!(terminal.lab.is_complete());
    terminal.screen.clear();
    terminal.play(&[
        "for key in $(aws kms list-keys --query Keys[].KeyId --output text); do \
         aws kms describe-key --key-id $key --query KeyMetadata.[Description,KeyState] \
         --output text; done",
    ]);
    assert_contains(&terminal.screen, "orders-database\tEnabled");
    assert_contains(&terminal.screen, "billing-database\tEnabled");
}

#[test]
fn a_drill_names_a_deletion_but_not_the_hidden_ids_that_follow_from_it() {
    let cli = "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 /opt/cloudhsm/bin/cloudhsm-cli";
    let mut terminal = Terminal::lesson("drill-cli-hard-42");
    terminal.play(&[
        "^connect",
        &format!("{cli} user list"),
        &format!("{cli} user delete --username archive --role crypto-user"),
        &format!("{cli} user create --username archive --role crypto-user --password Copper6772"),
    ]);
    let unmet = format!("{:?}", terminal.lab.step_feedback(FIRST_TERMINAL, true));
    assert_contains(&unmet, "You deleted one of the listed users");
    assert!(!unmet.contains("differs between HSMs"), "{unmet}");
}

//! Takes every scenario as an exam, and undoes the repair or does each harm before it ends.

use dojo_classroom::results::Claim;
use dojo_lab::{Input, Lab, course::Entry};
use dojo_world::World;

use super::{Done, Failures, HARMS, is_intended, solution, undone::undone_worlds};
use crate::support::{self, Terminal, learner::Learner, lessons};

fn scenarios() -> impl Iterator<Item = &'static str> {
    let entries = lessons::selected().into_iter();
    entries
        .filter(|it| Entry::is_repair_drill(it))
        .map(|it| it.id)
}

fn exam(id: &str, lines: &[String]) -> Terminal {
    let start = dojo_lab::Start {
        exam: Some(30),
        ..Terminal::lesson(id).lab.start().clone()
    };
    let mut terminal = Terminal::from_lab(Lab::new(
        start,
        dojo_lab::course::built_in(id).map(Into::into),
    ));
    terminal.play(lines);
    terminal
}

fn points(terminal: &Terminal) -> usize {
    let claim = Claim::of_lab(terminal.lab.lesson().unwrap(), &terminal.lab);
    assert_eq!(claim.score().1, 2);
    assert_eq!(claim.complete, claim.points() == 2);
    claim.points()
}

fn points_in(terminal: &Terminal, mut world: World) -> usize {
    let mut terminal = terminal.clone();
    world.clock = world.clock.max(terminal.lab.world().clock);
    terminal.lab.set_world(world);
    terminal.apply(Input::WaitUntil(terminal.lab.world().clock));
    points(&terminal)
}

#[test]
fn every_scenario_has_a_revision_that_is_graded_at_the_end() {
    for entry in lessons::all() {
        let is_scenario = entry.is_repair_drill();
        if is_scenario || lessons::is_activation(entry.id) {
            let lab = Learner::start(entry.id, 1, Some(30)).lab;
            assert_eq!(lab.is_scenario_exam(), is_scenario, "{}", entry.id);
        }
    }
}

#[test]
fn every_solution_earns_both_points_and_no_near_miss_earns_any() {
    let mut failures = Failures::default();
    for id in scenarios() {
        let authored = support::load_authored(id).unwrap();
        let connected = exam(id, &["^connect".to_owned()]);
        assert_eq!(points(&connected), 0, "{id}");

        let repair = authored.lesson.steps.last().unwrap();
        let tests = authored.step_tests.last().unwrap();
        let good = tests.alternatives.iter().chain([&repair.solution]);
        let bad = tests.near_misses.iter();
        for (lines, is_good) in good.map(|it| (it, true)).chain(bad.map(|it| (it, false))) {
            let mut terminal = connected.clone();
            terminal.attempt(lines);
            assert!(!terminal.lab.is_complete(), "{id} gives the verdict away");
            terminal.save_and_reload();
            if (points(&terminal) == 2) != is_good {
                let goals = terminal.lab.outcome().repairs;
                failures.0.push(format!("{id} with {lines:?}: {goals:?}"));
            }
        }
    }
    failures.assert_none();
}

#[test]
fn an_undone_repair_earns_nothing_and_harm_costs_a_point() {
    let mut failures = Failures::default();
    let mut harmed = 0;
    for id in scenarios() {
        let start = exam(id, &[]).lab;
        let solved = exam(id, &solution(id));
        assert_eq!(points(&solved), 2, "{id}");
        for world in undone_worlds(id, start.world(), solved.lab.world()) {
            if let earned @ 1.. = points_in(&solved, world) {
                failures.0.push(format!("{id} earns {earned} once undone"));
            }
        }
        for (kind, harm) in HARMS {
            let mut world = solved.lab.world().clone();
            let Some(Done { subject, remains }) = harm(start.world(), &mut world) else {
                continue;
            };
            if remains(&world) && !is_intended(&start, kind, &subject) {
                harmed += 1;
                if points_in(&solved, world) == 2 {
                    failures
                        .0
                        .push(format!("{id} passes with {kind} {subject}"));
                }
            }
        }
    }
    failures.assert_none();
    assert!(harmed >= 3 * scenarios().count());
}

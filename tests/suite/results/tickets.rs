//! Tests partial credit for unaided lessons.

use dojo_base::saved;
use dojo_classroom::{
    authoring::{self, script},
    results::{self, ExerciseSummary, Grade, GradeOverride, StoredOverride, WarningKind},
};
use dojo_lab::{Input, course::Entry};

use super::common::{solve, submit};
use crate::support::{self, assert_contains, effort, learner::Learner, lessons};

const USERS: &str = "users-cloudhsm-cli-unaided";
const LOG_IN: [&str; 2] = [
    "/opt/cloudhsm/bin/cloudhsm-cli interactive",
    "login --username admin --role admin --password co12345",
];

fn grade(learner: &Learner) -> Grade {
    let checked = submit(&learner.result("Ann"));
    assert!(
        checked.is_verified(),
        "{}: {}",
        checked.file,
        checked.verdict
    );
    results::grades(&[checked]).remove(0)
}

#[test]
fn doing_nothing_earns_nothing() {
    let mut problems = Vec::new();
    for Entry { id, .. } in lessons::selected_unaided() {
        let mut learner = Learner::start(id, 1, Some(60));
        let untouched = grade(&learner);
        let later = learner.lab.world().clock.plus_micros(3_000_000_000);
        learner.play(&["^connect"]).send(Input::WaitUntil(later));
        for grade in [untouched, grade(&learner)] {
            assert!(grade.score.unwrap().1 > 1, "{id}");
            assert!(grade.goals.iter().all(|goal| !goal.text.is_empty()), "{id}");
            if grade.points != Some(0) || !grade.warnings.is_empty() {
                problems.push(format!("{id}: {grade:?}"));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_solution_earns_every_point_without_a_check() {
    for Entry { id, .. } in lessons::all().iter().filter_map(|entry| entry.unaided) {
        let grade = grade(solve(&mut Learner::start(id, 1, None)));
        assert_eq!(
            grade.points,
            Some(grade.score.unwrap().1),
            "{id}: {grade:?}"
        );
        assert_eq!(grade.warnings, [], "{id}");
    }
}

#[test]
fn a_shortcut_never_earns_every_point() {
    for entry in lessons::selected_unaided() {
        let id = entry.id;
        let file = authoring::check(id, &support::course_file(entry.guided_id()).unwrap());
        let version = file.all_versions().find(|it| it.authored.lesson.id == id);
        let routes = &version.unwrap().authored.routes;
        for route in routes.iter().step_by(effort::stride(8, 4)) {
            let mut learner = Learner::start(id, 1, Some(60));
            script::run(&mut learner, &route.lines).unwrap();
            let grade = grade(&learner);
            assert!(
                grade.points < Some(grade.score.unwrap().1),
                "{id}: {:?}",
                route.lines
            );
        }
    }
}

#[test]
fn misses_and_damage_are_named_only_by_replay() {
    let mut careless = Learner::start(USERS, 1, Some(10));
    solve(&mut careless).play(&LOG_IN);
    let near = grade(&careless);
    assert_eq!(near.points, Some(near.score.unwrap().1 - 1));
    assert_contains(&near.warnings[0].message, "still logged in");
    assert!(!saved::write(careless.lab.attempts()).contains("still logged in"));

    let mut harmful = Learner::start(USERS, 2, Some(10));
    harmful.play(&["^connect"]).play(&LOG_IN);
    harmful.play(&["user delete --username backup --role crypto-user", "quit"]);
    let harm = grade(&harmful);
    assert_eq!(harm.points, Some(0), "{harm:?}");
    assert_eq!(harm.warnings[0].kind, WarningKind::Deleted);
    assert_contains(&harm.warnings[0].message, "user backup");

    let class = [
        submit(&careless.result("Ann")),
        submit(&harmful.result("Bob")),
    ];
    assert_eq!(
        ExerciseSummary::all(&class)[0].most_missed_goal(),
        Some((harm.goals[0].text.as_str(), 1))
    );
}

#[test]
fn a_stored_override_keeps_its_percentage() {
    let old: StoredOverride = saved::read(r#"{"points":1,"reason":"Close"}"#).unwrap();
    let learner = Learner::start(USERS, 1, Some(10));
    let total = grade(&learner).score.unwrap().1;
    let mut unverified = learner.result("Ann");
    unverified.attempts[0].claim.commands += 1;
    for result in [learner.result("Ann"), unverified] {
        let result = submit(&result).result;
        assert_eq!(result.total_points(), Some(total));
        assert_eq!(old.clone().for_result(&result).points, total);

        let new = GradeOverride::parse("1", "Started", total).unwrap();
        let text = saved::write(&StoredOverride::new(&new, &result));
        let stored: StoredOverride = saved::read(&text).unwrap();
        assert_eq!(stored.for_result(&result), new);
    }
    let guided = submit(&Learner::start("users", 1, Some(10)).result("Ann"));
    assert_eq!(old.for_result(&guided.result).points, 1);
}

#[test]
fn a_met_requirement_reads_as_a_success() {
    let texts = |learner: &Learner| -> Vec<_> {
        let goals = grade(learner).goals.into_iter();
        goals.map(|goal| goal.text).collect()
    };
    let mut learner = Learner::start(USERS, 1, Some(60));
    assert!(texts(&learner).contains(&"backup can't log in.".to_owned()));
    let solved = texts(solve(&mut learner));
    assert_contains(&solved.join("\n"), "backup can log in.");
    assert_contains(&solved.join("\n"), "Avoided the problem \"");
}

#[test]
fn every_requirement_says_what_was_achieved() {
    let mut unworded = Vec::new();
    for entry in lessons::all().iter().filter_map(|it| it.unaided) {
        let goals = Learner::start(entry.id, 1, None).lab.ticket_goals(true);
        let texts = goals.into_iter().map(|goal| goal.text);
        let problems = texts.filter(|text| text.starts_with("No longer a problem"));
        unworded.extend(problems.map(|text| format!("{}: add `met`: {text}", entry.id)));
    }
    assert_eq!(unworded, [""; 0]);
}

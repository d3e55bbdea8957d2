//! Tests how a scenario exam's result is graded, and that its harm is reported once.

use std::rc::Rc;

use dojo_classroom::results::{self, Grade, GradeOutcome, WarningKind};
use dojo_lab::{Lab, Start, course};

use super::common::{solve, submit};
use crate::support::{assert_contains, learner::Learner};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";

fn grade(learner: &Learner) -> Grade {
    let checked = submit(&learner.result("Ann"));
    assert!(checked.is_verified(), "{}", checked.verdict);
    results::grades(&[checked]).remove(0)
}

fn rule(verb: &str, source: &str) -> String {
    format!(
        "aws ec2 {verb}-security-group-ingress --group-id {{group}} --protocol tcp \
         --port 2223-2225 --cidr {source} --output text"
    )
}

fn delete_signing_key(learner: &mut Learner) -> &mut Learner {
    learner.play(&[&format!(
        "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 {CLI} key delete \
         --filter attr.label=invoices"
    )])
}

#[test]
fn a_fix_that_does_damage_loses_one_point_until_it_is_made_safe() {
    let mut learner = Learner::start("repair-closed-port", 1, Some(10));
    assert_eq!(grade(learner.play(&["^connect"])).points, Some(0));

    let open = rule("authorize", "0.0.0.0/0");
    let damaged = grade(learner.play(&[&open, &format!("{CLI} user list")]));
    assert_eq!((damaged.points, damaged.score), (Some(1), Some((2, 2))));
    assert_eq!(damaged.outcome, GradeOutcome::Incomplete);
    let [warning] = &damaged.warnings[..] else {
        panic!("{:?}", damaged.warnings)
    };
    assert_eq!(warning.kind, WarningKind::Safeguard);
    assert_contains(&warning.message, "HSM ports are open");

    let closed = grade(learner.play(&[&rule("revoke", "0.0.0.0/0")]));
    assert_eq!(closed.points, Some(0));
    assert_eq!(closed.warnings, []);
    assert_contains(&closed.goals[1].text, "reached none of the HSMs");

    learner.reload();
    let safe = grade(learner.play(&[&rule("authorize", "10.0.0.10/32")]));
    assert_eq!(safe.points, Some(2));
    assert_eq!(safe.outcome, GradeOutcome::Complete);
}

#[test]
fn deleting_the_key_after_signing_earns_nothing() {
    let mut learner = Learner::start("repair-key-not-found", 1, Some(10));
    assert_eq!(grade(solve(&mut learner)).points, Some(2));
    assert_eq!(grade(delete_signing_key(&mut learner)).points, Some(0));
}

#[test]
fn an_exam_from_an_earlier_revision_is_still_graded_on_its_steps() {
    let lesson = Rc::new(course::built_in("repair-key-not-found").unwrap());
    let start = Start {
        exam: Some(10),
        ..Start::lesson(course::Exercise::find(&lesson.id).unwrap(), 1).unwrap()
    };
    let mut learner = Learner::new(Lab::at_revision(start, lesson, Some(0)));
    assert_eq!(grade(learner.play(&["^connect"])).points, Some(1));
    let earlier = grade(delete_signing_key(learner.play(&["^repair"])));
    assert_eq!(earlier.points, Some(2));
    assert_eq!(earlier.warning_kinds(), [WarningKind::SideEffect]);
}

#[test]
fn one_deletion_in_a_ticket_is_one_broken_safeguard_and_one_warning() {
    let admin = format!("CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 {CLI}");
    for (line, kind) in [
        (
            format!("{admin} user delete --username reports --role crypto-user"),
            WarningKind::Deleted,
        ),
        (
            "aws cloudhsmv2 delete-hsm --cluster-id {cluster} --eni-ip 10.0.1.12".to_owned(),
            WarningKind::Safeguard,
        ),
    ] {
        let mut learner = Learner::start("users-cloudhsm-cli-unaided", 1, Some(30));
        let grade = grade(solve(&mut learner).play(&[&line]));
        let kinds: Vec<_> = grade.warnings.iter().map(|it| it.kind).collect();
        assert_eq!(kinds, [kind], "{:?}", grade.warnings);
        assert_eq!(grade.broken_safeguards(), 1, "{:?}", grade.goals);
        assert!(grade.points < grade.score.map(|(_, total)| total));
    }
}

#[test]
fn an_exam_is_a_ticket_wherever_there_is_one() {
    let ids: Vec<_> = course::exam_choices().iter().map(|it| it.id).collect();
    for (id, is_offered) in [
        ("activate-linux-unaided", true),
        ("activate-linux", false),
        ("lockout", true),
        ("repair-zone", true),
    ] {
        assert_eq!(ids.contains(&id), is_offered, "{id}");
    }
}

#[test]
fn single_command_activation_earns_every_point() {
    let mut learner = Learner::start("activate-cloudhsm-cli-linux", 1, Some(30));
    let activate = format!("{CLI} cluster activate --password Own-Passw0rd");
    learner.play(&["^before start-tool", &activate]);
    assert_eq!(learner.lab.current_step().unwrap().id, "prove");
    assert!(!learner.lab.is_complete());
    learner.play(&[&format!(
        "{CLI} login --username admin --role admin --password Own-Passw0rd"
    )]);
    assert_eq!(grade(&learner).score, Some((6, 6)));
    assert_ne!(
        dojo_view::completion_heading(&learner.lab),
        "Lesson complete"
    );
}

#[test]
fn the_step_list_shows_every_step_that_earned_a_point() {
    let mut learner = Learner::start("activate-cloudhsm-cli-linux", 1, Some(30));
    learner.play(&["^connect", "^configure", "^certificate"]);
    let mut early = Learner::start("activate-cloudhsm-cli-linux", 1, Some(30));
    early.play(&["^connect", "sudo cp customerCA.crt /tmp/ca.crt"]);
    early.play(&["sudo /opt/cloudhsm/bin/configure-cli -a 10.0.1.12 --hsm-ca-cert /tmp/ca.crt"]);
    for learner in [learner, early] {
        let steps = learner.lab.credited_steps().into_iter();
        let done = steps.filter(|(_, state)| *state == course::StepState::Done);
        assert_eq!(Some(done.count()), grade(&learner).points);
        assert!(grade(&learner).points >= Some(2));
    }
}

//! Tests the verdicts and warnings in "Build a production cluster," and labs saved in it.

use dojo_classroom::results::{Claim, Verdict};
use dojo_lab::{FIRST_TERMINAL, course::StepState};
use dojo_lesson::ReviewStatus;

use super::common::{is_completed, load_lessons};
use crate::support::{
    Terminal, effort,
    learner::{Learner, verdict},
    lessons, load_lab,
    samples::samples_in,
};

/// Labs saved at each step, and each lesson's result, from the 2026-12-31 release.
const SAMPLES: &str = include_str!("../../samples/course_3.txt");

const FINAL: &str = "the-whole-road";

/// For each requirement in the final lesson, in order, the changes to the solution that break it.
/// Each is `(text, replacement, part of the feedback)`.
const VIOLATIONS: [&[(&str, &str, &str)]; 8] = [
    &[
        ("--mode FIPS", "--mode NON_FIPS", "FIPS mode"),
        (" subnet-6f950334", "", "three Availability Zones"),
        ("subnet-fd54af9b", "subnet-0e358c43", "public subnet"),
        ("us-west-2c", "us-west-2b", "doesn't have an"),
        ("us-west-2c", "nowhere", "doesn't have an"),
    ],
    &[
        (" --region us-west-2", "", "every HSM's IP address"),
        (
            " -a ",
            " --disable-key-availability-check -a ",
            "availability check",
        ),
    ],
    &[
        (
            "-x509 -days 3652",
            "-x509 -days 1800",
            "CA certificate expires",
        ),
        (
            "-req -days 3652",
            "-req -days 400",
            "cluster certificate expires",
        ),
    ],
    &[
        (
            "modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups sg-1a7d3e58",
            "authorize-security-group-ingress --protocol tcp --port 2223-2225 --cidr 10.0.0.0/16 \
             --output text --group-id",
            "security group rule",
        ),
        (
            "--groups sg-1a7d3e58",
            "--groups",
            "no longer let you connect",
        ),
    ],
    &[
        (
            "deputy --role admin",
            "deputy --role crypto-user",
            "two admins",
        ),
        ("Nanzenji4", "Kiyomizu7", "same password"),
        ("Nanzenji4", "Password123", "example password"),
    ],
    &[
        (
            "rm customerCA.key",
            "mv customerCA.key /tmp/old",
            "private key",
        ),
        (
            "diff key.pub certificate.pub",
            "rm *CA.key",
            "encrypted copy",
        ),
        ("-pubout > key.pub", "> key.pub", "private key"),
    ],
    &[(
        "--mode FIPS",
        "--mode FIPS --backup-retention-policy Type=DAYS,Value=7",
        "30 days",
    )],
    &[(
        "us-west-2c",
        "us-west-2c; CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Kiyomizu7 \
         /opt/cloudhsm/bin/cloudhsm-cli user create --username late --role crypto-user \
         --password Late-Passw0rd",
        "same users",
    )],
];

#[test]
fn heavy_final_lesson_enforces_each_requirement() {
    let start = Terminal::before(FINAL, "road");
    let step = start.lab.current_step().unwrap();
    assert!(
        matches!(&step.text.0[1], dojo_lesson::Block::List(items) if items.len() == VIOLATIONS.len())
    );

    let mut passing = start.clone();
    let mut snapshots = Vec::new();
    for line in &step.solution {
        snapshots.push(passing.clone());
        passing.play(&[line]);
    }
    assert!(passing.lab.is_complete());

    for (from, to, feedback) in effort::quick_sample(VIOLATIONS.concat(), 4) {
        let first = step
            .solution
            .iter()
            .position(|line| line.contains(from))
            .unwrap();
        let mut terminal = snapshots[first].clone();
        for line in &step.solution[first..] {
            terminal.play(&[line.replace(from, to)]);
        }
        assert_eq!(terminal.cluster_state(), "ACTIVE", "{to}");
        assert!(!terminal.lab.is_complete(), "{from} -> {to}");
        let unmet = terminal.lab.unmet_conditions(FIRST_TERMINAL, true);
        let unmet: String = unmet
            .iter()
            .map(|sentence| dojo_lesson::plain_sentence(sentence))
            .collect();
        assert!(unmet.contains(feedback), "{from} -> {to}: {unmet}");
    }
}

#[test]
fn heavy_final_result_has_the_review_from_the_moment_of_completion() {
    let mut learner = Learner::start(FINAL, 1, None);
    learner.play(&[
        "^before road",
        "^road",
        "sudo /opt/cloudhsm/bin/configure-cli -a 10.9.9.9",
    ]);
    let mut result = learner.result("Learner");
    assert_eq!(
        result.attempts[0].claim.review_summary().unwrap(),
        "19 passed, 7 skipped, 2 warnings (Admin quorum, Mutual TLS)"
    );
    assert!(matches!(verdict(&result.write()), Verdict::Verified(_)));

    result.attempts[0]
        .claim
        .review
        .insert("mutual-tls".into(), ReviewStatus::Passed);
    assert!(matches!(verdict(&result.write()), Verdict::Failed(_)));
}

#[test]
fn heavy_only_a_result_from_another_build_can_differ_in_its_review_or_lack_a_note() {
    let mut learner = Learner::start(FINAL, 1, None);
    learner.play(&[
        "^before road",
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
         --subnet-ids subnet-fd54af9b > out; sleep 900",
        "aws cloudhsmv2 delete-cluster --cluster-id {cluster} > out; sleep 86400",
        "^road",
    ]);
    let original = learner.result("Learner");
    let omissions: [fn(&mut Claim); 5] = [
        |claim| {
            _ = claim
                .review
                .insert("mutual-tls".into(), ReviewStatus::Passed);
        },
        |claim| claim.review.retain(|id, _| id != "backups"),
        |claim| claim.review.clear(),
        |claim| {
            _ = claim
                .review
                .insert("survives-failure".into(), ReviewStatus::NotApplicable);
        },
        |claim| {
            claim.mistakes.clear();
            claim.ids.as_mut().unwrap().mistakes.clear();
        },
    ];
    for omit in effort::quick_sample(omissions, 1) {
        let mut result = original.clone();
        omit(&mut result.attempts[0].claim);
        assert!(matches!(verdict(&result.write()), Verdict::Failed(_)));
        result.attempts[0].version = "0.1.0+older".into();
        assert!(matches!(verdict(&result.write()), Verdict::Verified(_)));
    }
}

#[test]
fn final_demonstration_follows_the_course() {
    let start = Terminal::before(FINAL, "road");
    let solution = start.lab.current_step().unwrap().solution.join("\n");
    assert!(!solution.contains("--password") && !solution.contains("CLOUDHSM_PIN"));
    let positions = [
        "diff hsm.pub",
        "initialize-cluster",
        "scp ",
        "diff key.pub",
        "rm customerCA.key",
        "login --username deputy",
        "us-west-2b",
    ]
    .map(|text| solution.find(text).unwrap());
    assert!(positions.is_sorted(), "{positions:?}");
}

#[test]
fn every_lesson_that_creates_or_initializes_warns_about_permanent_mistakes() {
    for lesson in load_lessons(lessons::selected()) {
        let mut lines = lesson.steps.iter().flat_map(|step| &step.solution);
        if !lines.any(|line| {
            line.contains("create-cluster --hsm-type") || line.contains("initialize-cluster")
        }) {
            continue;
        }
        let mut terminal = Terminal::lesson(&lesson.id);
        terminal.play(&[
            "^connect",
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=Short \
             -days 397 -keyout customerCA.key -out customerCA.crt",
            "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode NON_FIPS --region \
             us-west-2 --subnet-ids subnet-fd54af9b subnet-49a1bc00 --query Cluster.State",
        ]);
        for note in ["short-", "non-fips", "too-few-zones"] {
            let notes = &terminal.notes;
            assert!(
                notes.iter().any(|id| id.starts_with(note)),
                "{}: {notes:?}",
                lesson.id
            );
        }
    }
}

#[test]
fn show_me_answers_the_host_key_prompt_after_the_connect_button() {
    let mut terminal = Terminal::lesson("install-and-configure");
    terminal.play(&["^connect"]);
    finish(&mut terminal, "new lab");
    assert!(
        terminal
            .lab
            .steps()
            .iter()
            .all(|(_, state)| *state == StepState::Done)
    );
}

fn finish(terminal: &mut Terminal, name: &str) {
    while let Some(step) = terminal.lab.current_step().cloned() {
        terminal.follow_guide(&step);
        assert!(
            is_completed(terminal, &step.id),
            "{name}: {}\n{}",
            step.id,
            terminal.screen
        );
        assert!(!terminal.lab.is_dead_end(FIRST_TERMINAL), "{name}");
    }
    assert!(terminal.lab.is_complete(), "{name}");
}

#[test]
fn labs_saved_at_each_step_can_be_finished() {
    for (name, record) in effort::quick_sample(samples_in(SAMPLES, "lab"), 8) {
        let mut terminal = Terminal::from_lab(load_lab(record).unwrap());
        assert_eq!(terminal.lab.is_complete(), name.ends_with("/end"), "{name}");
        finish(&mut terminal, name);
    }
}

#[test]
fn earlier_results_never_fail_verification() {
    for (name, record) in samples_in(SAMPLES, "result") {
        let verdict = verdict(record);
        assert!(
            matches!(verdict, Verdict::Verified(_) | Verdict::OtherVersion(_)),
            "{name}: {verdict}"
        );
    }
}

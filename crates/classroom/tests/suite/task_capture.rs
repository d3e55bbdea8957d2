//! Checks that each of an instructor's changes is either graded or reported as ungraded.

use std::rc::Rc;

use dojo_classroom::{
    authoring::{Additions, Draft, TaskCriterion, suggest_criteria, ungraded_changes},
    results::{Grade, ResultFile, WarningKind, check_blocking, grades},
};
use dojo_lab::{Lab, Start};
use dojo_world::Preset;
use proptest::{prelude::*, sample::subsequence};

use crate::support::{Terminal, effort, learner::Learner, run_job};

const SETUP: &[&str] = &[
    r#"cli() { export CLOUDHSM_ROLE=$1 CLOUDHSM_PIN=$2; shift 2; /opt/cloudhsm/bin/cloudhsm-cli "$@"; }"#,
    r#"admin() { cli admin admin:co12345 "$@"; }"#,
    r#"alice() { cli crypto-user alice:password1 "$@"; }"#,
    r#"lock() { for _ in 1 2 3 4 5 6; do cli "$1" "$2:wrong-one" key list; done; true; }"#,
    r#"api() { aws cloudhsmv2 "$@" --output text && sleep 900; }"#,
    r#"rule() { verb=$1; shift; aws ec2 $verb-security-group-ingress --group-id $GROUP "$@"; }"#,
    "export AWS_PAGER=",
    "export AWS_ACCESS_KEY_ID=made-up AWS_SECRET_ACCESS_KEY=made-up AWS_REGION=us-west-2",
    "ID=$(api describe-clusters --query 'Clusters[0].ClusterId')",
    "GROUP=$(api describe-clusters --query 'Clusters[0].SecurityGroup')",
    "admin user create --username deputy --role admin --password password2",
    "for name in carol dan erin kmsuser; do admin user create --username $name \
     --role crypto-user --password password1; done",
    "lock crypto-user erin",
    "for label in payroll archive; do alice key generate-symmetric aes --label $label \
     --key-length-bytes 32; done",
    "alice key share --filter attr.label=payroll --username carol --role crypto-user",
    "rule authorize --protocol tcp --port 2223-2225 --cidr 0.0.0.0/0",
    "SPARE=$(api create-hsm --cluster-id $ID --availability-zone us-west-2a --query Hsm.HsmId)",
    "api create-hsm --cluster-id $ID --availability-zone us-west-2b",
    "EXTRA=$(api create-hsm --cluster-id $ID --availability-zone us-west-2a --query Hsm.HsmId)",
    "api delete-hsm --cluster-id $ID --hsm-id $EXTRA",
    "OLD=$(api describe-backups --query 'Backups[0].BackupId')",
    "NEW=$(api describe-backups --query 'Backups[1].BackupId')",
    "KEPT=$(api describe-backups --query 'Backups[2].BackupId')",
];

const UNSHARE: &str =
    "alice key unshare --filter attr.label=payroll --username carol --role crypto-user";
const RENAME: &str =
    "alice key set-attribute --filter attr.label=archive --name label --value attic";
const NO_SIGN: &str =
    "alice key set-attribute --filter attr.label=payroll --name sign --value false";
const DELETE_HSM: &str = "api delete-hsm --cluster-id $ID --hsm-id $SPARE";
const RETAIN: &str =
    "api modify-cluster --cluster-id $ID --backup-retention-policy Type=DAYS,Value=180";
const GENERATE: &str = "alice key generate-symmetric aes --label invoices --key-length-bytes 32";

/// Commands that work in any order and always change something.
const GRADED: &[&str] = &[
    UNSHARE,
    RENAME,
    NO_SIGN,
    DELETE_HSM,
    RETAIN,
    GENERATE,
    GENERATE,
    "alice key generate-symmetric aes --label kek --key-length-bytes 16 --attributes wrap=true",
    "alice key share --filter attr.label=payroll --username bob --role crypto-user",
    "alice key delete --filter attr.label=card-data",
    "admin user create --username frank --role crypto-user --password password1",
    "admin user delete --username dan --role crypto-user",
    "admin user change-password --username carol --role crypto-user --password password3",
    "admin user change-password --username erin --role crypto-user --password password3",
    "rule revoke --protocol tcp --port 2223-2225 --cidr 0.0.0.0/0",
    "rule authorize --protocol tcp --port 2223 --cidr 10.0.9.0/24",
    "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups $GROUP",
    "api create-hsm --cluster-id $ID --availability-zone us-west-2a",
    "api create-hsm --cluster-id $ID --availability-zone us-west-2b",
    "api delete-backup --backup-id $OLD",
    // A copy inherits this setting, so protecting the backup that's copied would depend on the order.
    "api modify-backup-attributes --backup-id $KEPT --never-expires",
    "api copy-backup-to-region --backup-id $NEW --destination-region us-east-1",
    "aws kms create-custom-key-store --custom-key-store-name payments --cloud-hsm-cluster-id $ID \
     --key-store-password password1 \
     --trust-anchor-certificate file:///opt/cloudhsm/etc/customerCA.crt",
];

/// Commands that no captured goal checks, with part of the warning for each.
const UNGRADED: &[(&str, &str)] = &[
    // CloudHSM CLI stops at the first HSM that rejects a login, so only that one locks.
    ("lock admin deputy", "Locked out deputy"),
    ("echo done > notes.txt", "notes.txt"),
    (
        "api tag-resource --resource-id $ID --tag-list Key=team,Value=hr",
        "tags on cluster-",
    ),
    (
        "rule authorize --protocol udp --port 53 --cidr 10.0.0.0/8",
        "udp 53",
    ),
    ("aws ec2 create-vpc --cidr-block 10.9.0.0/16", "VPCs"),
    (
        "sudo /opt/cloudhsm/bin/configure-cli --disable-key-availability-check",
        "availability check",
    ),
];

fn after(start: &Terminal, lines: &[&str]) -> Terminal {
    let mut terminal = start.clone();
    for line in lines {
        terminal.play(&[line, "echo $?"]);
        let screen = terminal.screen.trim_end_matches(&terminal.prompt());
        assert!(
            screen.ends_with("\n0\n"),
            "{line}: {:?}",
            &screen[screen.len().saturating_sub(400)..]
        );
    }
    terminal
}

fn prepared() -> Terminal {
    after(&Terminal::sandbox(Preset::Keys), SETUP)
}

fn capture(start: &Terminal, lines: &[&str]) -> (Vec<TaskCriterion>, Vec<String>) {
    let solved = after(start, lines);
    let (start, solved) = (start.lab.world(), solved.lab.world());
    let criteria = suggest_criteria(start, solved).unwrap();
    let ungraded = ungraded_changes(start, solved, &criteria);
    (criteria, ungraded)
}

fn meets_all(start: &Terminal, lines: &[&str], criteria: &[TaskCriterion]) -> bool {
    let learner = after(start, lines);
    criteria
        .iter()
        .all(|criterion| criterion.is_met(start.lab.world(), learner.lab.world()))
}

fn grade(start: &Terminal, criteria: &[TaskCriterion], lines: &[&str]) -> Grade {
    let draft = Draft {
        title: "Title".into(),
        text: "Text".into(),
        criteria: criteria.to_vec(),
        hidden: Vec::new(),
        ..Draft::default()
    };
    let task = Rc::new(
        draft
            .build_task(&start.lab, Some(serde_json::json!({})))
            .unwrap(),
    );
    let exam = Start {
        exam: Some(600),
        ..task.start(7)
    };
    let result = Learner::new(Lab::from_custom_lesson(exam, task))
        .play(lines)
        .result("Ann");
    let checked = check_blocking(
        String::new(),
        ResultFile::read(&result.write()).unwrap(),
        run_job,
    );
    grades(&[checked]).remove(0)
}

#[test]
fn leaving_out_any_change_loses_credit_or_was_listed_as_ungraded() {
    let start = prepared();
    let all: Vec<_> = GRADED
        .iter()
        .copied()
        .chain(UNGRADED.iter().map(|(line, _)| *line))
        .collect();
    let solutions = subsequence(all, 2..7).prop_shuffle();
    proptest!(effort::slow_proptest_config(24, 600), |(lines in solutions)| {
        let (criteria, ungraded) = capture(&start, &lines);
        let reversed: Vec<_> = lines.iter().rev().copied().collect();
        prop_assert!(meets_all(&start, &reversed, &criteria), "{criteria:?}");

        for index in 0..lines.len() {
            let mut partial = lines.clone();
            let omitted = partial.remove(index);
            let is_listed = UNGRADED.iter().any(|(line, warning)| {
                *line == omitted && ungraded.iter().any(|text| text.contains(warning))
            });
            prop_assert!(is_listed || !meets_all(&start, &partial, &criteria), "{omitted}");
        }
    });
}

#[test]
fn each_change_is_one_goal_and_is_listed_if_that_goal_is_removed() {
    let start = prepared();
    let world = start.lab.world();
    for line in GRADED {
        let (mut criteria, ungraded) = capture(&start, &[line]);
        assert!(ungraded.is_empty(), "{line}: {ungraded:?}");
        let goals: Vec<_> = criteria
            .extract_if(.., |criterion| !criterion.is_met(world, world))
            .collect();
        assert_eq!(goals.len(), 1, "{line}: {goals:?}");
        assert!(
            !ungraded_changes(world, after(&start, &[line]).lab.world(), &criteria).is_empty(),
            "{line}"
        );
    }
    assert_eq!(
        capture(&start, &["alice key list", "api describe-clusters"]),
        (Vec::new(), Vec::new())
    );
}

#[test]
fn hsm_that_is_still_being_created_is_listed() {
    let (_, ungraded) = capture(
        &prepared(),
        &["aws cloudhsmv2 create-hsm --cluster-id $ID --availability-zone us-west-2a"],
    );
    assert!(ungraded[0].contains("then capture again"), "{ungraded:?}");
}

#[test]
fn deleting_a_cluster_is_graded() {
    let start = prepared();
    let lines = [
        "for hsm in $(api describe-clusters --query 'Clusters[].Hsms[].HsmId'); do \
         api delete-hsm --cluster-id $ID --hsm-id $hsm; done",
        "api delete-cluster --cluster-id $ID",
    ];
    let (criteria, _) = capture(&start, &lines);
    assert_eq!(
        grade(&start, &criteria, &lines).score,
        Some((5, 5)),
        "{criteria:?}"
    );
    assert_eq!(grade(&start, &criteria, &lines[..1]).score, Some((4, 5)));
}

#[test]
fn harm_breaks_a_safeguard_or_gets_a_warning_if_the_task_has_none() {
    let start = prepared();
    let (criteria, _) = capture(&start, &[RETAIN]);
    for harm in ["lock admin admin", DELETE_HSM, RENAME, NO_SIGN, UNSHARE] {
        for (criteria, points, kind) in [
            (&criteria[..], 0, WarningKind::Safeguard),
            (&criteria[..1], 1, WarningKind::SideEffect),
        ] {
            let grade = grade(&start, criteria, &[RETAIN, harm]);
            assert_eq!(
                (grade.points, grade.warning_kinds()),
                (Some(points), vec![kind]),
                "{harm}"
            );
        }
    }
    for harm in [DELETE_HSM, RENAME, NO_SIGN, UNSHARE] {
        let (required, _) = capture(&start, &[harm]);
        assert_eq!(
            grade(&start, &required[..1], &[harm]).warnings,
            [],
            "{harm}"
        );
    }
}

#[test]
fn capturing_again_replaces_safeguards_that_the_solution_now_breaks() {
    let start = prepared();
    let mut draft = Draft::default();
    for lines in [&[NO_SIGN][..], &[NO_SIGN, RENAME, DELETE_HSM]] {
        draft.add_captured(
            capture(&start, lines).0,
            start.lab.world(),
            after(&start, lines).lab.world(),
        );
        assert!(meets_all(&start, lines, &draft.criteria));
    }
    assert!(!meets_all(
        &start,
        &[NO_SIGN, RENAME, DELETE_HSM, UNSHARE],
        &draft.criteria
    ));
}

const CREATE_AUDIT: &str =
    "admin user create --username audit --role crypto-user --password password1";
const USER_CHANGES: [&str; 3] = [
    "admin user delete --username dan --role crypto-user",
    "admin user create --username billing --role crypto-user --password password1",
    "admin user change-password --username carol --role crypto-user --password password3",
];

fn capture_into(draft: &mut Draft, start: &Terminal, lines: &[&str]) -> Additions {
    let solved = after(start, lines);
    let (start, solved) = (start.lab.world(), solved.lab.world());
    draft.add_captured(suggest_criteria(start, solved).unwrap(), start, solved)
}

#[test]
fn goals_that_are_captured_separately_can_be_met_together() {
    let start = prepared();
    let mut draft = Draft::default();
    capture_into(&mut draft, &start, &USER_CHANGES);
    let expected = Additions {
        goals: 1,
        relaxed: 1,
        ..Additions::default()
    };
    assert_eq!(capture_into(&mut draft, &start, &[CREATE_AUDIT]), expected);
    let mut lines = [&USER_CHANGES[..], &[CREATE_AUDIT]].concat();
    for line in [NO_SIGN, RENAME, DELETE_HSM] {
        capture_into(&mut draft, &start, &[line]);
        lines.push(line);
    }
    assert!(meets_all(&start, &lines, &draft.criteria), "{draft:?}");

    let create_other = CREATE_AUDIT.replace("audit", "other");
    for extra in [UNSHARE, &create_other] {
        let lines = [&lines[..], &[extra]].concat();
        assert!(!meets_all(&start, &lines, &draft.criteria), "{extra}");
    }
    assert_eq!(
        capture_into(&mut draft, &start, &[RENAME]),
        Additions::default()
    );
}

#[test]
fn safeguards_wait_for_a_solution_that_meets_every_goal() {
    let start = prepared();
    let mut draft = Draft {
        criteria: vec![TaskCriterion::new("no-user", &["dan"])],
        ..Draft::default()
    };
    let lines = [USER_CHANGES[0], CREATE_AUDIT];
    assert!(capture_into(&mut draft, &start, &lines[1..]).has_withheld_safeguards);
    assert!(meets_all(&start, &lines, &draft.criteria));

    // A draft from an earlier release can already have a contradiction.
    draft
        .criteria
        .push(TaskCriterion::new("nothing-deleted", &[]));
    assert!(!capture_into(&mut draft, &start, &lines).has_withheld_safeguards);
    assert!(meets_all(&start, &lines, &draft.criteria));
    assert!(!meets_all(
        &start,
        &[lines[0], lines[1], UNSHARE],
        &draft.criteria
    ));
}

#[test]
fn second_cluster_must_be_restored_and_does_not_hide_the_first() {
    let start = prepared();
    let blank = "COPY=$(api create-cluster --hsm-type hsm1.medium --subnet-ids subnet-fd54af9b \
        --query Cluster.ClusterId)";
    let restore = &blank.replace("--query", "--source-backup-id $NEW --query");
    let add_hsm = "api create-hsm --cluster-id $COPY --availability-zone us-west-2a";
    let add_user = "admin user create --username frank --role admin --password password1";

    let (criteria, _) = capture(&start, &[restore, add_hsm]);
    assert!(meets_all(&start, &[restore, add_hsm], &criteria));
    assert!(!meets_all(&start, &[blank, add_hsm], &criteria));
    assert!(!meets_all(&start, &[add_user, restore, add_hsm], &criteria));

    let (criteria, _) = capture(&start, &[add_user]);
    assert!(meets_all(&start, &[add_user, restore, add_hsm], &criteria));
}

#[test]
fn sharing_another_key_with_the_same_label_does_not_count() {
    let start = prepared();
    let protected = &format!("{GENERATE} --attributes extractable=false");
    let share = "alice key share --filter attr.label=invoices --username bob --role crypto-user";
    let (criteria, _) = capture(&start, &[protected, share]);
    assert!(!meets_all(&start, &[GENERATE, share, protected], &criteria));
}

#[test]
fn copying_a_user_does_not_earn_the_point_for_their_new_password() {
    let create_on = |server| [server, "createUser CU dan password1", "y", "exit"];
    let mut start = Terminal::cmu(Preset::ThreeHsms);
    start.play(&["loginHSM CO admin co12345"]);
    start.play(&create_on("server 0"));
    let mut copied = start.clone();
    copied.play(&[create_on("server 1"), create_on("server 2")].concat());
    let mut solved = copied.clone();
    solved.play(&["changePswd CU dan password2", "y"]);

    let start = start.lab.world();
    let mut missed = suggest_criteria(start, solved.lab.world()).unwrap();
    missed.retain(|criterion| !criterion.is_met(start, copied.lab.world()));
    assert_eq!(missed, [TaskCriterion::new("new-password", &["dan"])]);
}

#[test]
fn a_password_that_the_instructor_left_alone_is_protected_even_if_its_user_has_a_goal() {
    let start = prepared();
    let share = "alice key share --filter attr.label=payroll --username bob --role crypto-user";
    let reset = "admin user change-password --username bob --role crypto-user --password password3";
    let (criteria, _) = capture(&start, &[share]);
    assert!(meets_all(&start, &[share], &criteria));
    assert!(!meets_all(&start, &[share, reset], &criteria));
}

//! The review of a copy passes only what the files show.

use dojo_import::Importer;
use dojo_lesson::{
    ReviewCheck,
    ReviewStatus::{self, MustFix, NotApplicable, Passed, Warning},
};
use dojo_world::review::Review;
use serde_json::{Value, json};

use crate::{
    example::{Files, NOW},
    support::{assert_contains, assert_not_contains, review_check},
};

#[track_caller]
fn assert_status(files: &Files, check: ReviewCheck, status: ReviewStatus) {
    let finding = files.finding(check);
    assert_eq!(finding.status, status, "{check}: {}", finding.title);
}

/// Puts a crypto user's login and command before their key list.
fn transcript(files: Files, user: &str, options: &str) -> Files {
    let name = format!("keys-{user}.json");
    let login = json!({ "error_code": 0, "data": { "username": user, "role": "crypto-user" } });
    let list = files.json(&name);
    let text =
        format!("aws-cloudhsm > login\n{login:#}\naws-cloudhsm > key list{options}\n{list:#}");
    files.with(&name, text)
}

fn with_transcripts(files: Files) -> Files {
    transcript(transcript(files, "billing", ""), "invoices", "")
}

fn with_command(files: Files, name: &str, command: &str) -> Files {
    let text = format!("{command}\n{:#}", files.json(name));
    files.with(name, text)
}

#[test]
fn the_description_alone_decides_four_checks() {
    let mut files = Files::example();
    files.0.retain(|name, _| name == "clusters.json");
    let review = Review::of(&files.import().unwrap().world);
    assert_contains(&review.headline(), "4 of the 28 checks");
    for (check, finding) in review.findings {
        if finding.status == NotApplicable {
            assert!(!finding.fix.is_empty(), "{check}");
            assert_not_contains(&finding.title, "No quorum");
        } else {
            assert_eq!(finding.evidence.len(), 1, "{check}");
            assert_eq!(finding.evidence[0].file, "clusters.json", "{check}");
        }
    }
}

#[test]
fn removing_a_file_only_skips_checks() {
    let drift = "inconsistent";
    let files = Files::example()
        .set("users.json", "/data/users/1/locked", drift)
        .set(
            "keys-billing.json",
            "/data/matched_keys/0/key-info/cluster-coverage",
            drift,
        )
        .set("subnets.json", "/Subnets/0/MapPublicIpOnLaunch", true);
    let full = Review::of(&files.import().unwrap().world).findings;
    for name in files.0.keys().filter(|name| *name != "clusters.json") {
        let world = files.clone().without(name).import().unwrap().world;
        for (check, finding) in Review::of(&world).findings {
            let (_, original) = full.iter().find(|(other, _)| *other == check).unwrap();
            let allowed = [original.status, NotApplicable];
            assert!(allowed.contains(&finding.status), "{check} without {name}");
        }
    }
}

#[test]
fn an_active_hsm_counts_only_if_it_responded() {
    let files = with_transcripts(Files::example());
    let first = files.json("hsm-info.json")["data"]["hsms"][0].clone();
    let one_down = (files.clone()).set("hsm-info.json", "/data/hsms", json!([first]));
    let unknown = files.clone().without("hsm-info.json");
    for check in [
        ReviewCheck::SecondAdmin,
        ReviewCheck::LockedUsers,
        ReviewCheck::AdminQuorum,
        ReviewCheck::Approvers,
        ReviewCheck::KeysInSync,
    ] {
        assert_status(&files, check, Passed);
        assert_status(&one_down, check, NotApplicable);
        assert_status(&unknown, check, NotApplicable);
        assert_contains(&unknown.finding(check).fix, "cluster hsm-info");
    }
    for check in [ReviewCheck::TwoZones, ReviewCheck::HsmHealth] {
        assert_status(&files, check, Passed);
        assert_status(&one_down, check, MustFix);
        assert_status(&unknown, check, NotApplicable);
    }
    let locked = unknown.set("users.json", "/data/users/4/locked", "true");
    assert!(locked.finding(ReviewCheck::LockedUsers).is_problem());
}

#[test]
fn keys_pass_only_when_every_owner_shows_a_full_list() {
    let loose = Files::example();
    let one = transcript(loose.clone(), "billing", "");
    let complete = with_transcripts(loose.clone());
    let admin = json!({ "error_code": 0, "data": { "username": "admin", "role": "admin" } });
    let admin = format!(
        "{admin:#}\naws-cloudhsm > key list\n{:#}",
        loose.json("keys.json")
    );
    for check in [ReviewCheck::KeysInSync, ReviewCheck::Approvers] {
        assert_status(&complete, check, Passed);
        assert_status(&complete.clone().without("keys.json"), check, Passed);
        for partial in [
            loose.clone(),
            one.clone(),
            one.clone().with("keys.json", admin.clone()),
            transcript(one.clone(), "invoices", " --filter attr.label=a"),
            complete.clone().without("users.json"),
            complete
                .clone()
                .set("keys.json", "/data/total_key_count", 11),
        ] {
            assert_status(&partial, check, NotApplicable);
        }
    }
}

#[test]
fn subnets_pass_only_with_their_own_table_or_a_full_list() {
    let check = ReviewCheck::PrivateSubnets;
    let name = "route-tables.json";
    let only_main = |gateway: &str| {
        let table = json!({
            "RouteTableId": "rtb-1", "VpcId": "vpc-50ae0636",
            "Associations": [{ "Main": true }], "Routes": [{ "GatewayId": gateway }],
        });
        Files::example().with(name, json!({ "RouteTables": [table] }).to_string())
    };
    let assigning = Files::example().set("subnets.json", "/Subnets/0/MapPublicIpOnLaunch", true);
    assert_status(&assigning, check, Passed);
    assert_status(&assigning.without(name), check, NotApplicable);
    assert_status(&only_main("local"), check, NotApplicable);
    assert_status(&only_main("eigw-1"), check, NotApplicable);
    assert_status(&only_main("igw-1"), check, MustFix);
    assert_status(
        &only_main("igw-1").set(name, "/NextToken", "a"),
        check,
        NotApplicable,
    );

    for (options, status) in [
        ("", Passed),
        (
            " --region us-west-2 --filters 'Name=vpc-id,Values=vpc-50ae0636'",
            Passed,
        ),
        (" --filters Name=vpc-id,Values=vpc-12345678", NotApplicable),
        (
            " --filters Name=vpc-id,Values=vpc-50ae0636 Name=association.main,Values=true",
            NotApplicable,
        ),
        (" --route-table-ids rtb-1", NotApplicable),
    ] {
        let command = format!("[me@host ~]$ aws ec2 describe-route-tables{options}");
        assert_status(
            &with_command(only_main("local"), name, &command),
            check,
            status,
        );
    }
}

#[test]
fn security_groups_pass_only_if_every_source_and_instance_is_known() {
    let check = ReviewCheck::SecurityGroups;
    let with_source = |member: &str, source: Value| {
        let mut rule = json!({
            "IpProtocol": "tcp", "FromPort": 2223, "ToPort": 2225, "IpRanges": [], "UserIdGroupPairs": [],
        });
        rule[member] = json!([source]);
        let pointer = "/SecurityGroups/1/IpPermissions";
        let mut rules = Files::example().json("security-groups.json");
        let rules = rules.pointer_mut(pointer).unwrap().as_array_mut().unwrap();
        rules.push(rule);
        let files = Files::example().set("security-groups.json", pointer, rules.clone());
        with_command(files, "instance.json", "aws ec2 describe-instances")
    };
    let range = |cidr: &str| with_source("IpRanges", json!({ "CidrIp": cidr }));
    assert_status(&range("10.0.0.10/32"), check, Passed);
    assert_status(&range("10.0.0.0/16").without("vpcs.json"), check, Warning);
    assert_status(&range("10.1.0.0/16"), check, MustFix);
    for files in [
        Files::example(),
        range("10.0.0.10/32").without("instance.json"),
        (range("10.0.0.10/32")).with(
            "instance.json",
            "aws ec2 describe-instances --region us-east-1\n{\"Reservations\": []}",
        ),
        with_source("PrefixListIds", json!({ "PrefixListId": "pl-1" })),
        with_source("UserIdGroupPairs", json!({ "GroupId": "sg-12345678" })),
    ] {
        assert_status(&files, check, NotApplicable);
    }
}

#[test]
fn a_much_older_file_can_reveal_a_problem_but_not_rule_one_out() {
    let review = |files: &Files, days: u64| {
        let mut importer = Importer::default();
        for (name, bytes) in &files.0 {
            let is_old = ["users.json", "customerCA.crt"].contains(&name.as_str());
            let age = if is_old { days * 86_400 } else { 0 };
            importer.add(name, bytes, Some(NOW - age)).unwrap();
        }
        let world = importer.build(None, 1, NOW).unwrap().world;
        assert_eq!(review_check(ReviewCheck::CaLifetime, &world).status, Passed);
        review_check(ReviewCheck::LockedUsers, &world)
    };
    let files = Files::example();
    let recent = review(&files, 1);
    assert_eq!(recent.status, Passed);
    assert_eq!(
        recent.evidence[1].label(),
        "users.json (last modified 2027-01-05 01:46 UTC)"
    );
    assert_eq!(
        review(&files, 30).title,
        "`users.json` is 30 days older than the newest file"
    );
    let locked = files.set("users.json", "/data/users/4/locked", "true");
    assert_eq!(review(&locked, 30).status, Warning);
}

#[test]
fn degraded_hsms_do_not_hide_what_they_listed() {
    let files = Files::example()
        .set("clusters.json", "/Clusters/0/Hsms/0/State", "DEGRADED")
        .set("clusters.json", "/Clusters/0/Hsms/1/State", "DEGRADED")
        .set("users.json", "/data/users/4/locked", "true");
    assert_status(&files, ReviewCheck::LockedUsers, Warning);
}

#[test]
fn the_headline_gives_the_reported_state() {
    let files = Files::example().set("clusters.json", "/Clusters/0/State", "DEGRADED");
    let headline = Review::of(&files.import().unwrap().world).headline();
    assert_contains(&headline, "DEGRADED");
    assert_not_contains(&headline, "ACTIVE");
}

#[test]
fn a_rejected_file_changes_nothing() {
    let files = Files::example();
    let mut list = files.json("keys-invoices.json");
    list["data"]["matched_keys"][0]["key-reference"] = "0x00000000000fffff".into();
    list["data"]["matched_keys"][4]["key-reference"] = "not a number".into();
    let mut importer = Importer::default();
    for (name, bytes) in &files.0 {
        importer.add(name, bytes, None).unwrap();
    }
    assert!(
        importer
            .add("bad", list.to_string().as_bytes(), None)
            .is_err()
    );
    assert!(importer.build(None, 1, NOW).unwrap().world == files.import().unwrap().world);
}

#[test]
fn only_active_hsms_and_ready_backups_count() {
    for state in ["DEGRADED", "CREATE_IN_PROGRESS", "DELETE_IN_PROGRESS"] {
        let files = Files::example().set("clusters.json", "/Clusters/0/Hsms/1/State", state);
        assert_status(&files, ReviewCheck::TwoZones, MustFix);
    }
    let none = Files::example().set("backups.json", "/Backups", json!([]));
    assert_status(&none, ReviewCheck::Backups, Warning);
    assert_status(
        &none.set("backups.json", "/NextToken", "a"),
        ReviewCheck::Backups,
        NotApplicable,
    );
}

#[test]
fn a_backup_passes_only_with_its_date() {
    let check = ReviewCheck::Backups;
    let created = |time: Value| {
        let mut backup = Files::example().json("backups.json")["Backups"][0].clone();
        backup["CreateTimestamp"] = time;
        Files::example().set("backups.json", "/Backups", json!([backup]))
    };
    assert_status(&Files::example(), check, Warning);
    let mut importer = Importer::default();
    for (name, bytes) in &Files::example().0 {
        importer.add(name, bytes, Some(NOW - 112 * 86_400)).unwrap();
    }
    assert_eq!(
        review_check(check, &importer.build(None, 1, NOW).unwrap().world).title,
        "The cluster had a backup when the files were saved. The newest is from 2026-09-14, 113 \
         days before this review"
    );
    assert_eq!(
        created(json!("2027-01-05T12:00:00+00:00"))
            .finding(check)
            .title,
        "The cluster has a backup to restore from. The newest is from 2027-01-05"
    );
    assert_status(&created(Value::Null), check, NotApplicable);
}

#[test]
fn drift_fails_but_its_absence_proves_nothing_about_passwords() {
    assert_status(&Files::example(), ReviewCheck::UsersInSync, NotApplicable);
    for member in ["cluster-coverage", "role", "quorum/0/status"] {
        let files = Files::example().set(
            "users.json",
            &format!("/data/users/1/{member}"),
            "inconsistent",
        );
        assert_status(&files, ReviewCheck::UsersInSync, MustFix);
        assert_status(&files, ReviewCheck::Approvers, MustFix);
    }
}

#[test]
fn every_aws_command_names_the_region() {
    let ssh = "/SecurityGroups/0/IpPermissions/0/IpRanges";
    let example = Files::example()
        .set("clusters.json", "/Clusters/0/Hsms/1/State", "DEGRADED")
        .set("backups.json", "/Backups/0/BackupState", "PENDING_DELETION")
        .set("backups.json", "/Backups/1/BackupState", "PENDING_DELETION")
        .set(
            "security-groups.json",
            ssh,
            json!([{ "CidrIp": "0.0.0.0/0" }]),
        );
    for region in ["us-west-2", "eu-west-1"] {
        let files = example.clone().in_region(region);
        for check in [
            ReviewCheck::TwoZones,
            ReviewCheck::SecurityGroups,
            ReviewCheck::Backups,
            ReviewCheck::BackupRetention,
        ] {
            let command = files.finding(check).command.unwrap();
            assert_contains(&command, &format!(" --region {region}"));
        }
    }
}

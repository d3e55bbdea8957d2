//! The review of a copy passes only what the files show.

use dojo_lesson::{
    ReviewCheck,
    ReviewStatus::{self, MustFix, NotApplicable, Passed, Warning},
};
use dojo_world::review::Review;
use serde_json::{Value, json};

use crate::{
    example::Files,
    support::{assert_contains, assert_not_contains},
};

#[track_caller]
fn assert_status(files: &Files, check: ReviewCheck, status: ReviewStatus) {
    let finding = files.finding(check);
    assert_eq!(finding.status, status, "{check}: {}", finding.title);
}

#[test]
fn the_description_alone_decides_three_checks() {
    let mut files = Files::example();
    files.0.retain(|name, _| name == "clusters.json");
    let review = Review::of(&files.import().unwrap().world);
    assert_contains(&review.headline(), "3 of the 23 checks");
    for (check, finding) in review.findings {
        if finding.status == NotApplicable {
            assert!(!finding.fix.is_empty(), "{check}");
            assert_not_contains(&finding.title, "No quorum");
        } else {
            assert_eq!(finding.evidence, ["clusters.json"], "{check}");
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
    let files = Files::example();
    let first = files.json("hsm-info.json")["data"]["hsms"][0].clone();
    let one_down = (files.clone()).set("hsm-info.json", "/data/hsms", json!([first]));
    let unknown = files.clone().without("hsm-info.json");
    for check in [
        ReviewCheck::TwoZones,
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
    let locked = unknown.set("users.json", "/data/users/4/locked", "true");
    assert!(locked.finding(ReviewCheck::LockedUsers).is_problem());
}

#[test]
fn keys_pass_only_when_every_key_is_described() {
    let files = Files::example();
    for check in [ReviewCheck::KeysInSync, ReviewCheck::Approvers] {
        assert_status(&files, check, Passed);
        for partial in [
            files.clone().without("keys.json"),
            files.clone().without("keys-billing.json"),
            files.clone().set("keys.json", "/data/total_key_count", 11),
        ] {
            assert_status(&partial, check, NotApplicable);
        }
    }
}

#[test]
fn a_login_in_a_transcript_says_whose_list_it_is() {
    let transcript = |files: Files, user: &str, options: &str| {
        let name = format!("keys-{user}.json");
        let login = json!({ "error_code": 0, "data": { "username": user, "role": "crypto-user" } });
        let list = files.json(&name);
        let text =
            format!("aws-cloudhsm > login\n{login:#}\naws-cloudhsm > key list{options}\n{list:#}");
        files.with(&name, text)
    };
    let one = transcript(Files::example().without("keys.json"), "billing", "");
    assert_status(&one, ReviewCheck::KeysInSync, NotApplicable);
    assert_status(
        &transcript(one.clone(), "invoices", ""),
        ReviewCheck::KeysInSync,
        Passed,
    );
    let filtered = transcript(one, "invoices", " --filter attr.label=a");
    assert_status(&filtered, ReviewCheck::KeysInSync, NotApplicable);
}

#[test]
fn a_filter_that_the_file_does_not_show_hides_no_key() {
    let check = ReviewCheck::KeysInSync;
    // Only `invoices` can see this key.
    let coverage = "/data/matched_keys/2/key-info/cluster-coverage";
    let files = Files::example().set("keys-invoices.json", coverage, "inconsistent");
    assert_status(&files, check, Warning);

    let filtered = |files: Files, name: &str, count: usize| {
        let keys = files.json(name)["data"]["matched_keys"].clone();
        files
            .set(
                name,
                "/data/matched_keys",
                &keys.as_array().unwrap()[..count],
            )
            .set(name, "/data/total_key_count", count)
            .set(name, "/data/returned_key_count", count)
    };
    // This is what `tee` saves, which has the responses but not the commands.
    let logged_in = |files: Files, name: &str, user: &str, role: &str| {
        let login = json!({ "error_code": 0, "data": { "username": user, "role": role } });
        let text = format!("{login:#}\n{:#}", files.json(name));
        files.with(name, text)
    };
    let as_owners = |files: Files| {
        let files = logged_in(files, "keys-billing.json", "billing", "crypto-user");
        logged_in(files, "keys-invoices.json", "invoices", "crypto-user")
    };
    let as_admin = |files: Files| logged_in(files, "keys.json", "admin", "admin");
    assert_status(&as_admin(as_owners(Files::example())), check, Passed);

    let owners_filtered = as_owners(filtered(files.clone(), "keys-invoices.json", 2));
    let mut admin_filtered = filtered(files.without("keys-invoices.json"), "keys.json", 1);
    admin_filtered = filtered(admin_filtered, "keys-billing.json", 1);
    for files in [
        owners_filtered.clone(),
        owners_filtered.without("keys.json"),
        admin_filtered.clone(),
        as_admin(admin_filtered),
    ] {
        assert_status(&files, check, NotApplicable);
    }
}

#[test]
fn subnets_pass_only_with_private_route_tables() {
    let check = ReviewCheck::PrivateSubnets;
    let with_gateway = |gateway: &str| {
        let table = json!({
            "RouteTableId": "rtb-1", "VpcId": "vpc-50ae0636",
            "Associations": [{ "Main": true }], "Routes": [{ "GatewayId": gateway }],
        });
        Files::example().with("routes", json!({ "RouteTables": [table] }).to_string())
    };
    assert_status(&Files::example(), check, NotApplicable);
    assert_status(&with_gateway("local"), check, Passed);
    assert_status(&with_gateway("igw-1"), check, NotApplicable);
    assert_status(
        &with_gateway("local").set("routes", "/NextToken", "a"),
        check,
        NotApplicable,
    );
}

#[test]
fn security_groups_are_judged_only_by_rules_that_were_copied() {
    let check = ReviewCheck::SecurityGroups;
    let with_source = |member: &str, source: Value| {
        let mut rule = json!({
            "IpProtocol": "tcp", "FromPort": 2223, "ToPort": 2225, "IpRanges": [], "UserIdGroupPairs": [],
        });
        rule[member] = json!([source]);
        Files::example().set(
            "security-groups.json",
            "/SecurityGroups/1/IpPermissions",
            json!([rule]),
        )
    };
    let range = |cidr: &str| with_source("IpRanges", json!({ "CidrIp": cidr }));
    assert_status(&range("10.0.0.10/32"), check, Passed);
    assert_status(&range("10.0.0.0/16"), check, Warning);
    assert_status(&range("0.0.0.0/0").without("vpcs.json"), check, MustFix);
    for files in [
        range("10.0.0.0/16").without("vpcs.json"),
        range("10.0.0.0/16").without("instance.json"),
        with_source("Ipv6Ranges", json!({ "CidrIpv6": "::/0" })),
        with_source("PrefixListIds", json!({ "PrefixListId": "pl-1" })),
    ] {
        assert_status(&files, check, NotApplicable);
    }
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
    assert_eq!(
        Files::example().finding(check).title,
        "The cluster had a backup when the files were saved. The newest is from 2026-09-14, 113 \
         days before the import"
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

//! Tests `hsm-dojo review`, and the review in the interactive shell.

use super::helpers::{assert_status, parse_json_lines, run_dojo};
use crate::support::{
    clusters::ClusterPlan,
    native::{NativeEnv, run},
    root,
};
use crate::tools::mutual_tls::CREATE_CERTIFICATES;

fn build(plan: &ClusterPlan) -> NativeEnv {
    let native = NativeEnv::new();
    let shell = native.dojo(&["--preset", "empty-account", "--state", "state.json"]);
    assert_status(&run(shell, plan.commands().join("\n") + "\n"), 0);
    native
}

#[test]
fn dangerous_cluster_fails_with_a_risk_and_a_fix_for_each_finding() {
    let native = build(&ClusterPlan::DANGEROUS);

    let text = run_dojo(&native, &["review", "state.json"]);
    assert_status(&text, 1);
    for expected in [
        "but it isn't ready for production (8 to fix, 4 warnings,\n6 passed).\n",
        "(hsm2m.medium, FIPS mode)\n",
        "Must fix   An HSM is in a public subnet\n           Risk: `public-a`",
        "Fix (requires a new cluster): Create a new cluster",
        "             aws ec2 revoke-security-group-ingress --group-id sg-",
        "Passed     Backups are kept for 90 days\n",
    ] {
        assert!(
            text.stdout.contains(expected),
            "{expected} in {}",
            text.stdout
        );
    }

    let json = run_dojo(&native, &["review", "state.json", "--json"]);
    assert_status(&json, 1);
    let rows = parse_json_lines(&json.stdout);
    assert_eq!(rows.len(), 28);
    assert_eq!(rows[0]["check"], "private-subnets");
    assert_eq!(rows[0]["status"], "must-fix");
    assert_eq!(rows[0]["needs_new_cluster"], false);
    assert_eq!(rows[3]["needs_new_cluster"], true);
    assert_eq!(rows[22]["status"], "not-applicable");
    assert!(rows[22]["fix"].is_null());

    assert_status(
        &run_dojo(&native, &["check", "state.json", "production-ready"]),
        1,
    );
}

#[test]
fn safe_cluster_passes() {
    let native = build(&ClusterPlan::SAFE);
    assert_status(&run_dojo(&native, &["review", "state.json"]), 0);
    assert_status(
        &run_dojo(&native, &["check", "state.json", "production-ready"]),
        0,
    );
    assert_status(&run_dojo(&native, &["review", "state.json", "extra"]), 2);
    for (level, status) in [("must-fix", 0), ("warning", 1), ("passed", 2)] {
        assert_status(
            &run_dojo(&native, &["review", "state.json", "--fail-on", level]),
            status,
        );
    }
}

#[test]
fn shell_shows_the_review_unless_it_would_give_away_an_answer() {
    let native = NativeEnv::new();
    let review = |args: &[&str]| run(native.dojo(args), ":review\n").stderr;
    assert!(review(&["--preset", "single"]).contains("Only one admin can log in"));
    assert!(review(&["--lesson", "repair-closed-port"]).contains("isn't available"));
}

#[test]
fn commands_can_be_told_which_cluster_to_use() {
    let native = NativeEnv::new();
    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
        --subnet-ids subnet-fd54af9b > a; sleep 300
        id=$(jq -r .Cluster.ClusterId a)
        aws cloudhsmv2 create-hsm --cluster-id $id --availability-zone us-west-2a > a\n";
    run(
        native.dojo(&["--preset", "active-cluster", "--state", "world"]),
        create,
    );
    let clusters = native.world().cluster;
    let (new, active) = (clusters.current().id(), clusters.all().nth(1).unwrap().id());

    for (id, status) in [(active, 0), (new, 1), ("cluster-aaaaaaaaaaa", 2), ("", 2)] {
        assert_status(
            &run_dojo(
                &native,
                &["check", "world", "--cluster-id", id, "state ACTIVE"],
            ),
            status,
        );
    }
    for command in ["review", "users", "fault"] {
        let default = run_dojo(&native, &[command, "world"]);
        let chosen = run_dojo(&native, &[command, "world", "--cluster-id", active]);
        assert!(default.stderr.contains(new), "{}", default.stderr);
        assert_ne!(default.stdout, chosen.stdout, "{command}");
    }
    assert_status(
        &run_dojo(
            &native,
            &["audit", "world", "--cluster-id", active, "10.0.1.10"],
        ),
        0,
    );

    run_dojo(
        &native,
        &[
            "fault",
            "world",
            "--cluster-id",
            active,
            "10.0.1.10",
            "unreachable",
        ],
    );
    let after = native.world().cluster;
    assert!(
        !after
            .with_hsm_at("10.0.1.10")
            .unwrap()
            .is_reachable("10.0.1.10")
    );
    assert_eq!(after.current().id(), new);
}

#[test]
fn certificate_that_has_expired_in_real_life_must_be_fixed() {
    // This preset's clock is in 2023, so the certificate lasts until 2026.
    let native = NativeEnv::new();
    let create = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=Ours -days 1000 \
        -keyout ca.key -out ca.crt\n";
    run(
        native.dojo(&["--preset", "single", "--state", "world"]),
        create,
    );
    native.write_file(
        "ca.crt",
        native
            .world()
            .instance
            .read_file("/home/ec2-user/ca.crt")
            .unwrap(),
    );
    run_dojo(
        &native,
        &[
            "init",
            "state.json",
            "--preset",
            "single",
            "--trust-anchor",
            "ca.crt",
        ],
    );

    let expected = "Must fix   The CA certificate has expired";
    assert!(
        run_dojo(&native, &["review", "state.json"])
            .stdout
            .contains(expected)
    );
    assert!(
        run(native.dojo(&["--state", "state.json"]), ":review\n")
            .stderr
            .contains(expected)
    );
}

#[test]
fn a_warning_names_the_lesson_that_teaches_its_fix() {
    let output = NativeEnv::new()
        .bash("hsm-dojo init lab --preset active-cluster; hsm-dojo review lab")
        .stdout;
    let ids: Vec<_> = output
        .lines()
        .filter_map(|line| Some(line.split_once("--lesson ")?.1))
        .collect();
    assert!(ids.contains(&"mutual-tls"), "{output}");
    for id in ids {
        assert!(dojo_lab::course::Exercise::find(id).is_some(), "{id}");
    }
}

#[test]
fn review_uses_the_real_files_that_a_client_is_configured_with() {
    let native = NativeEnv::installed("--preset active-cluster");
    run(
        native.dojo(&["--preset", "active-cluster", "--state", "world"]),
        // The installed tools check these by the real clock.
        CREATE_CERTIFICATES
            .join("\n")
            .replace("-days 365", "-days 9000")
            + "\n",
    );
    for name in ["ca.crt", "me.crt", "me.key", "other.key"] {
        native.write_file(name, native.world().home_file(name).unwrap());
    }
    native.bash_ok(
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345
        cloudhsm-cli cluster mtls register-trust-anchor --path ca.crt
        configure-cli --client-cert-hsm-tls-file $PWD/me.crt --client-key-hsm-tls-file $PWD/me.key
        cloudhsm-cli cluster mtls set-enforcement --level cluster",
    );

    for (line, check, status) in [
        ("true", "clients-connect", "passed"),
        ("chmod 600 me.key", "client-keys", "passed"),
        ("cp other.key me.key", "clients-connect", "must-fix"),
        // The review might be running on another computer than the client.
        ("rm me.key", "clients-connect", "not-applicable"),
    ] {
        native.bash_ok(line);
        let rows = parse_json_lines(&run_dojo(&native, &["review", "w.json", "--json"]).stdout);
        let row = rows.iter().find(|row| row["check"] == check).unwrap();
        assert_eq!(row["status"], status, "{line}: {row}");
    }
}

#[test]
fn a_stored_copy_keeps_its_findings() {
    for name in ["cluster_copy_world_6.json", "cluster_copy_world_7.json"] {
        let native = NativeEnv::new();
        let sample = std::fs::read(root().join("tests/samples").join(name)).unwrap();
        native.write_file("copy.json", sample);
        let rows = parse_json_lines(&run_dojo(&native, &["review", "copy.json", "--json"]).stdout);
        let status =
            |check: &str| &rows.iter().find(|row| row["check"] == check).unwrap()["status"];
        assert_eq!(status("hsm-health"), "must-fix", "{name}");
        assert_eq!(status("key-export"), "warning", "{name}");
        assert_eq!(status("activated"), "passed", "{name}");
    }
}

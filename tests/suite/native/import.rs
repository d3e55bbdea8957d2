//! Tests `hsm-dojo init --from`, and the commands that then work on the copy of a real cluster.

use std::fs::{self, File};

use dojo_base::bytes::to_hex;
use dojo_import::{BYTES_MAX, FILES_MAX};
use dojo_lab::save::state_file::read_world;
use dojo_world::{COPY_PASSWORD, World};
use serde_json::Value;
use sha2::{Digest, Sha256};

use super::helpers::{assert_status, parse_json_lines, run_dojo};
use crate::support::{
    assert_contains, assert_not_contains,
    native::{NativeEnv, RunOutput, run},
    root,
};

/// Returns a test directory that has the sample cluster's `files` and `remove-admin.md`.
fn sample() -> NativeEnv {
    let native = NativeEnv::new();
    let mut copy = native.command("/bin/cp", &["-R"]);
    copy.arg(root().join("examples/own-cluster/.")).arg(".");
    assert_status(&run(copy, ""), 0);
    native
}

/// Like [`sample`], but also imports the files to the state file `copy`.
fn imported() -> NativeEnv {
    let native = sample();
    assert_status(&import(&native, &[]), 0);
    native
}

fn import(native: &NativeEnv, options: &[&str]) -> RunOutput {
    run_dojo(
        native,
        &[&["init", "copy", "--from", "files"], options].concat(),
    )
}

fn findings(native: &NativeEnv) -> Vec<Value> {
    parse_json_lines(&run_dojo(native, &["review", "copy", "--json"]).stdout)
}

fn finding(native: &NativeEnv, check: &str) -> Value {
    let mut rows = findings(native).into_iter();
    rows.find(|row| row["check"] == check).unwrap()
}

fn edit_json(native: &NativeEnv, name: &str, edit: impl FnOnce(&mut Value)) {
    let mut value = serde_json::from_slice(&fs::read(native.path(name)).unwrap()).unwrap();
    edit(&mut value);
    native.write_file(name, format!("{value:#}"));
}

/// Asserts that the import fails with `message`, both for a new state file and over an existing one,
/// and that it writes nothing.
#[track_caller]
fn assert_rejected(native: &NativeEnv, options: &[&str], status: i32, message: &str) {
    let names = native.file_names();
    let result = import(native, options);
    assert_status(&result, status);
    assert_contains(&result.stderr, message);
    assert_eq!(native.file_names(), names);

    assert_status(&run_dojo(native, &["init", "copy"]), 0);
    let before = fs::read(native.path("copy")).unwrap();
    assert_status(&import(native, &[options, &["--force"]].concat()), status);
    assert_eq!(fs::read(native.path("copy")).unwrap(), before);
    native.bash_ok("rm -f copy copy.lock");
}

#[test]
fn import_says_what_it_used_and_what_to_run_next() {
    let native = sample();
    native.bash_ok("rm files/users.json files/keys* files/quorum*; echo Notes > files/notes.txt");
    let result = import(&native, &[]);
    assert_status(&result, 0);
    assert_eq!(result.stdout, "");
    for expected in [
        "  clusters.json: ",
        "Skipped 1 file:\nhsm-dojo:   notes.txt: ",
        "cloudhsm-cli user list",
        COPY_PASSWORD,
        "Created a copy of cluster-wy3pg7eowpc in copy.",
        "hsm-dojo review copy\n",
    ] {
        assert_contains(&result.stderr, expected);
    }
}

#[test]
fn review_reports_the_certificate_with_its_evidence_and_the_skipped_checks() {
    let native = imported();
    let certificate = finding(&native, "certificate-lifetime");
    assert_eq!(certificate["status"], "must-fix");
    assert_eq!(certificate["evidence"][0], "clusters.json");
    let passwords = finding(&native, "passwords");
    assert_eq!(passwords["status"], "not-applicable");
    assert!(passwords["fix"].is_string() && passwords["risk"].is_null());

    let review = run_dojo(&native, &["review", "copy"]);
    assert_status(&review, 1);
    let text = review
        .stdout
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    for expected in [
        "of the 28 checks",
        "Its newest file is dated 20",
        "Must fix The cluster certificate",
        "Evidence: `clusters.json`",
        "By hand Password strength: ",
        &format!("To check: {}", passwords["fix"].as_str().unwrap()),
    ] {
        assert_contains(&text, expected);
    }
}

#[test]
fn a_copy_with_skipped_checks_is_inconclusive() {
    let native = sample();
    native.bash_ok("find files -type f ! -name clusters.json -delete");
    edit_json(&native, "files/clusters.json", |output| {
        let cluster = output["Clusters"][0].as_object_mut().unwrap();
        cluster.remove("Certificates");
        cluster["BackupRetentionPolicy"]["Value"] = "90".into();
    });
    assert_status(&import(&native, &[]), 0);
    for (line, status) in [
        ("review copy", 3),
        ("review copy --json", 3),
        ("check copy production-ready", 3),
        ("check copy production-ready --allow-unsimulated", 3),
        ("check copy 'not production-ready'", 3),
        ("check copy 'user admin'", 3),
        ("check copy 'not key label=payments'", 3),
        ("check copy 'user admin' 'hsms 3'", 1),
        ("check copy 'hsms 2'", 0),
    ] {
        assert_status(&native.bash(&format!("hsm-dojo {line}")), status);
    }
}

#[test]
fn removing_an_approver_leaves_no_spare_and_needs_approval() {
    let native = imported();
    let rehearse = |runbook: &str| {
        native.bash(&format!(
            "hsm-dojo rehearse {runbook} --state copy --dry-run --set 'password={COPY_PASSWORD}'"
        ))
    };
    assert_status(&rehearse("remove-admin.md"), 3);
    let approved = rehearse("remove-admin.md --accept approvers");
    assert_status(&approved, 0);
    assert_contains(&approved.stdout, "no spare approver");

    native.bash_ok("sed 's/ --approval token.json//' remove-admin.md > unapproved.md");
    let unapproved = rehearse("unapproved.md");
    assert_status(&unapproved, 1);
    assert_contains(&unapproved.stdout, "Quorum approval is required");
}

#[test]
fn running_a_fix_in_the_shell_updates_the_review() {
    let native = imported();
    let before = finding(&native, "backup-retention");
    assert_ne!(before["status"], "passed");
    let fix = format!("{}\n", before["command"].as_str().unwrap());
    assert_status(&run(native.dojo(&["--state", "copy"]), fix), 0);
    assert_eq!(finding(&native, "backup-retention")["status"], "passed");
}

#[test]
fn status_and_the_installed_tools_use_the_copy() {
    let native = imported();
    let before = findings(&native);
    let output = native.bash_ok(&format!(
        "hsm-dojo install bin --state copy --aws --strict
        hsm-dojo status copy
        CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN='invoices:{COPY_PASSWORD}' bin/cloudhsm-cli key list"
    ));
    assert_contains(
        &output,
        "hsm-n6ju6l2jtxv  ACTIVE  us-west-2b  10.0.2.9  users: 7  keys: 5",
    );
    assert_contains(&output, "customer-records");
    assert_eq!(findings(&native), before);
}

#[test]
fn files_saved_by_powershell_give_the_same_review() {
    let statuses = |native: &NativeEnv| -> Vec<_> {
        let summarize = |row: Value| [row["check"].clone(), row["status"].clone()];
        findings(native).into_iter().map(summarize).collect()
    };
    let expected = statuses(&imported());
    let encodings: [fn(&str) -> Vec<u8>; 2] = [
        |text| text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        |text| text.as_bytes().to_vec(),
    ];
    for encode in encodings {
        let native = sample();
        for entry in fs::read_dir(native.path("files")).unwrap() {
            let path = entry.unwrap().path();
            let text = fs::read_to_string(&path).unwrap().replace('\n', "\r\n");
            fs::write(path, encode(&format!("\u{feff}{text}"))).unwrap();
        }
        assert_status(&import(&native, &[]), 0);
        assert_eq!(statuses(&native), expected);
    }
}

#[test]
fn several_clusters_need_a_cluster_id() {
    let native = sample();
    edit_json(&native, "files/clusters.json", |output| {
        let other = output["Clusters"][0]
            .to_string()
            .replace("wy3pg7", "aaaaaa");
        let clusters = output["Clusters"].as_array_mut().unwrap();
        clusters.insert(0, other.replace("10.0.", "10.9.").parse().unwrap());
    });
    assert_rejected(&native, &[], 2, "--cluster-id cluster-aaaaaaeowpc\n");
    let unknown = "cluster-bbbbbbbbbbb";
    assert_rejected(&native, &["--cluster-id", unknown], 1, unknown);

    let chosen = import(&native, &["--cluster-id", "cluster-wy3pg7eowpc"]);
    assert_status(&chosen, 0);
    assert_contains(&chosen.stderr, "copy of cluster-wy3pg7eowpc");
}

#[test]
fn options_that_define_the_environment_are_rejected() {
    let native = sample();
    for options in [
        &["--preset", "single"][..],
        &["--host", "windows"],
        &["--subnets", "files/subnets.json"],
        &["--unconfigured"],
        &["--kmu-wording", "page"],
        &["--trust-anchor", "files/customerCA.crt"],
    ] {
        let message = format!("--from can't be used with {}", options[0]);
        assert_rejected(&native, options, 2, &message);
    }
}

#[test]
fn unusable_files_are_rejected() {
    for (script, message) in [
        ("rm -r files", "can't read it: No such file"),
        ("rm -r files; touch files", "`files` is empty"),
        ("rm files/*; mkdir files/old", "there are no files"),
        ("rm files/clusters.json", "describe-clusters"),
        ("head -c 300 files/users.json > files/cut", "cut"),
        (
            r#"echo '{"error_code": 1, "data": "Failed"}' > files/users.json"#,
            "users.json",
        ),
        (
            "sed 's/CERTIFICATE/PRIVATE KEY/' files/customerCA.crt > files/ca",
            "private key",
        ),
        (
            "sed 's/wy3pg7/aaaaaa/; s/10\\.0\\./10.9./' files/*.cfg > new; mv new files/*.cfg",
            "different clusters",
        ),
    ] {
        let native = sample();
        native.bash_ok(script);
        assert_rejected(&native, &[], 1, message);
    }
}

#[test]
fn a_large_unrelated_file_is_skipped_whatever_its_size() {
    let native = sample();
    let sparse = File::create(native.path("files/disk.img")).unwrap();
    sparse.set_len(BYTES_MAX as u64 * 2).unwrap();
    let output = import(&native, &[]);
    assert_status(&output, 0);
    assert_contains(&output.stderr, "disk.img: It's large");
}

#[test]
fn a_rehearsal_that_needs_a_missing_file_is_inconclusive() {
    let create = "user create --username ledger --role crypto-user --password Made-up-22";
    let delete = "user delete --username billing --role crypto-user";
    for (removed, command, status, message) in [
        ("", create, 0, ""),
        ("", delete, 1, ""),
        ("keys*", create, 0, ""),
        ("keys*", delete, 3, "key list"),
        ("quorum-values.json", create, 3, "list-quorum-values"),
        ("users.json", create, 3, "user list"),
    ] {
        let native = sample();
        edit_json(&native, "files/quorum-values.json", |output| {
            output["data"]["user"] = 1.into();
        });
        let script = format!(
            "#!/bin/bash\nexport CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:DojoCopy1\n\
             /opt/cloudhsm/bin/cloudhsm-cli {command}\n"
        );
        native.write_file("change.sh", &script);
        native.bash_ok(&format!("cd files; rm -f {removed}"));
        assert_status(&import(&native, &[]), 0);
        let output = native.bash("hsm-dojo rehearse change.sh --state copy --dry-run");
        assert_status(&output, status);
        assert_contains(
            &output.stdout.replace(['\n', ' '], ""),
            &message.replace(' ', ""),
        );
    }
}

#[test]
fn oversized_input_is_rejected_before_any_file_is_read() {
    let native = sample();
    native.write_file("files/a-truncated.json", r#"{"Clusters": ["#);
    for name in ["files/y", "files/z"] {
        native.write_file(name, r#"{"Backups": ["#);
        let sparse = File::options().write(true).open(native.path(name)).unwrap();
        sparse.set_len(BYTES_MAX as u64 / 2).unwrap();
    }
    assert_rejected(&native, &[], 1, "MiB of files");

    native.bash_ok("rm files/y files/z");
    for number in 0..FILES_MAX {
        native.write_file(&format!("files/{number}"), "");
    }
    assert_rejected(&native, &[], 1, &format!("more than {FILES_MAX} files"));
}

#[test]
fn an_existing_state_file_is_replaced_only_with_force() {
    let native = sample();
    assert_status(&run_dojo(&native, &["init", "copy"]), 0);
    let before = fs::read(native.path("copy")).unwrap();
    let result = import(&native, &[]);
    assert_status(&result, 1);
    assert_contains(&result.stderr, "--force");
    assert_eq!(fs::read(native.path("copy")).unwrap(), before);

    assert_status(&import(&native, &["--force"]), 0);
    assert_contains(&native.bash_ok("hsm-dojo users copy"), "maria");
}

#[test]
fn entries_that_cant_describe_a_cluster_are_skipped() {
    let output = sample().bash_ok(
        "cd files; mkdir old; mkfifo pipe; ln -s nowhere dangling
        mv users.json old; ln -s old/users.json linked
        hsm-dojo init copy --from .; hsm-dojo cli --state copy user list
        hsm-dojo init ./copy --from ../files --force 2>&1",
    );
    for expected in [
        "maria",
        "Skipped 4 files:",
        "copy: It's the state file.",
        "dangling: It's a link",
        "old: Subdirectories",
        "pipe: It's a pipe",
    ] {
        assert_contains(&output, expected);
    }
}

#[test]
fn names_cant_control_the_terminal() {
    let native = sample();
    let name = "files/a\x1b[2J\nb";
    fs::rename(native.path("files/clusters.json"), native.path(name)).unwrap();
    let summary = import(&native, &[]).stderr;
    let review = run_dojo(&native, &["review", "copy"]).stdout;
    native.write_file(name, r#"{"Clusters": ["#);
    let error = import(&native, &["--force"]).stderr;
    for text in [summary, review, error] {
        assert_contains(&text, "a^[[2J^Jb");
        assert_not_contains(&text, "\x1b");
    }
}

#[test]
fn a_runbook_is_not_blamed_for_the_copys_made_up_passwords() {
    let native = imported();
    let rehearse = [
        "rehearse",
        "remove-admin.md",
        "--state",
        "copy",
        "--accept=approvers",
    ];
    assert_status(&run_dojo(&native, &rehearse), 0);
    let other = ["--set", "password=Another-1"];
    let output = run_dojo(&native, &[&rehearse[..], &other].concat());
    assert_status(&output, 3);
    assert_contains(&output.stdout, COPY_PASSWORD);
}

#[test]
fn the_review_dates_the_newest_backup() {
    let risk = finding(&imported(), "backups")["risk"].to_string();
    assert_contains(&risk, "is dated 2026-09-14");
}

#[test]
fn review_reads_the_scripts_file_and_writes_nothing() {
    let native = sample();
    let before = native.file_names();
    let review = |options: &[&str]| {
        run_dojo(
            &native,
            &[&["review", "--from", "sample-collection.txt"], options].concat(),
        )
    };

    let markdown = review(&["--markdown"]);
    assert_status(&markdown, 1);
    let digest = Sha256::digest(fs::read(native.path("sample-collection.txt")).unwrap());
    assert_contains(&markdown.stdout, &to_hex(&digest));
    assert_contains(&review(&["--csv"]).stdout, "\"ca-2024\",\"private\"");
    for row in parse_json_lines(&review(&["--json"]).stdout) {
        assert_eq!(row["cluster_id"], "cluster-jmabkl4s6ro");
        assert!(row["as_of"].as_str().unwrap().starts_with("2026-09-14T"));
    }
    assert_status(&review(&["--csv", "--json"]), 2);
    assert_eq!(native.file_names(), before);
}

#[test]
fn runbook_prints_every_runbook_and_the_script_that_one_of_them_saves() {
    let native = NativeEnv::new();
    let print = |argument: &str| run_dojo(&native, &["runbook", argument]);
    let list = run_dojo(&native, &["runbook"]).stdout;
    assert_contains(&list, "build-a-cluster");
    for line in list.lines() {
        assert_contains(
            &print(line.split(' ').next().unwrap()).stdout,
            "# Runbook: ",
        );
    }
    let script = fs::read_to_string(root().join("static/runbooks/check-cluster.sh")).unwrap();
    assert_eq!(print("--script").stdout, script);
    assert_contains(&print("review-cluster").stdout, &script);
    assert_status(&print("no-such-runbook"), 2);
}

#[test]
fn the_web_apps_reader_opens_a_copy_before_and_after_a_change() {
    let native = imported();
    let read = || read_world(&fs::read_to_string(native.path("copy")).unwrap()).unwrap();
    let has_keys = |world: &World| {
        world
            .cluster
            .current()
            .nodes()
            .iter()
            .all(|it| it.hsm().keys().iter().count() > 0)
    };
    let before = read();
    assert!(before.import.is_some() && has_keys(&before));

    let output = run_dojo(
        &native,
        &[
            "rehearse",
            "remove-admin.md",
            "--state",
            "copy",
            "--save",
            "--accept=approvers",
        ],
    );
    assert_status(&output, 0);
    let conclusion = output
        .stdout
        .split("\n\n")
        .next()
        .unwrap()
        .replace('\n', " ");
    assert_contains(
        &conclusion,
        "must be fixed: A quorum has no spare approver.",
    );
    let users = |world: &World| world.cluster.current().nodes()[0].hsm().users().len();
    assert_eq!(users(&read()), users(&before) - 1);

    let text = fs::read_to_string(native.path("copy")).unwrap();
    assert!(read_world(&text[..text.len() / 2]).is_err());
}

//! Checks that the JSON and CSV output still has the fields and values of the latest release.
//!
//! The fields are collected from real output, so the environments here have to exercise the
//! optional ones too. Other tests compare the simulated tools' output with the real tools'.

use std::collections::BTreeSet;

use dojo_classroom::{
    authoring,
    results::{self, ExamEnd, ExerciseSummary, GradeOutcome, Verdict, WarningKind},
};
use dojo_lab::course::Achievement;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_rehearsal::{Kind, Status};
use serde_json::{Value, json};
use strum::VariantArray;

use super::{
    results::{KIND, check},
    samples,
};
use crate::support::{learner::Learner, native::NativeEnv, released::Names};

/// Objects whose keys are data instead of field names.
const MAPS: [&str; 3] = ["values", "claim.ids.mistakes", "claim.review"];

/// Gives a cluster a key pair, a backup, a key store, and faults, and leaves an HSM starting up.
const BUSY_CLUSTER: &str = "
    hsm-dojo init w.json --preset active-cluster
    export HSM_DOJO_STATE=w.json CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1
    hsm-dojo cli key generate-asymmetric-pair ec --curve secp256r1 \
        --public-label public --private-label private
    hsm-dojo certificate w.json > ca.crt
    cluster=$(hsm-dojo aws cloudhsmv2 describe-clusters --query 'Clusters[0].ClusterId' --output text)
    hsm-dojo aws kms create-custom-key-store --custom-key-store-name store \
        --cloud-hsm-cluster-id $cluster --key-store-password password1 \
        --trust-anchor-certificate file://ca.crt
    hsm-dojo fault w.json 10.0.1.10 slow
    hsm-dojo fault w.json 10.0.1.10 login CU alice
    hsm-dojo fault w.json 10.0.2.10 replace
    hsm-dojo fault w.json api fails 2
    printf '%s\\n' '# Steps' '```sh' 'echo <team>' 'rm -f customerCA.key' '```' 'Then:' \
        '```output' 'Done' '```' \
        '```sh' 'cloudhsm-cli user delete --username bob --role crypto-user' '```' > runbook.md";

/// Lists the path and type of every value in `value`, as in `hsms[].id (string)`.
fn fields(path: &str, value: &Value) -> BTreeSet<String> {
    let kind = match value {
        Value::Object(object) if !MAPS.iter().any(|map| path.ends_with(map)) => {
            let prefix = if path.is_empty() { "" } else { "." };
            let child = |(key, value)| fields(&format!("{path}{prefix}{key}"), value);
            return object.iter().flat_map(child).collect();
        }
        Value::Array(items) => {
            let children = items.iter().flat_map(|it| fields(&format!("{path}[]"), it));
            return children.chain([format!("{path} (array)")]).collect();
        }
        // Whether a field is null depends on the data, so it says nothing about the format.
        Value::Null => return BTreeSet::new(),
        Value::Object(_) => "object",
        Value::String(_) => "string",
        Value::Number(_) => "number",
        Value::Bool(_) => "boolean",
    };
    BTreeSet::from([format!("{path} ({kind})")])
}

fn add_json_lines(names: &mut Names, command: &str, output: &str) {
    assert!(!output.is_empty(), "{command} printed nothing");
    for line in output.lines() {
        let row: Value = line.parse().unwrap();
        let kind = row["kind"].as_str().map(|kind| format!(" ({kind})"));
        let group = format!("fields of {command}{}", kind.unwrap_or_default());
        names.add(&group, fields("", &row));
    }
}

/// Lists a CSV file's columns with their positions, which scripts can also depend on.
fn columns(csv: &str) -> Vec<String> {
    let header = csv.trim_start_matches('\u{feff}').lines().next().unwrap();
    let column = |(index, name): (usize, &str)| format!("{index:02} {}", name.trim_matches('"'));
    header.split(',').enumerate().map(column).collect()
}

/// Lists the keys and fixed values that a JSON Schema accepts.
fn schema_words(schema: &Value) -> Vec<String> {
    let mut words = Vec::new();
    if let Some(properties) = schema["properties"].as_object() {
        words.extend(properties.keys().cloned());
    }
    let choices = schema["enum"].as_array().into_iter().flatten();
    let choices = choices.chain([&schema["const"]]).filter_map(Value::as_str);
    words.extend(choices.map(str::to_owned));
    match schema {
        Value::Object(object) => words.extend(object.values().flat_map(schema_words)),
        Value::Array(items) => words.extend(items.iter().flat_map(schema_words)),
        _ => {}
    }
    words
}

fn add_command_output(names: &mut Names) {
    let native = NativeEnv::new();
    native.bash_ok(BUSY_CLUSTER);
    native.bash_ok("hsm-dojo init new.json");
    for (command, arguments) in [
        ("--list", ""),
        ("audit", "w.json"),
        ("fault", "w.json"),
        ("review", "new.json"),
        ("review", "w.json"),
        ("status", "w.json"),
        ("users", "w.json"),
        ("rehearse", "runbook.md"),
        (
            "rehearse",
            "runbook.md --set team=a --preset active-cluster",
        ),
    ] {
        let output = native.bash(&format!("hsm-dojo {command} {arguments} --json"));
        add_json_lines(names, command, &output.stdout);
    }

    for query in [
        "error/openssl-reference-key",
        "command/cmu-changepswd",
        "answer/lost-ca-key",
        "lesson/plan-cluster",
        "upload or download a file",
    ] {
        let output = native.bash(&format!("hsm-dojo explain --json {query}"));
        add_json_lines(names, "explain", output.stdout.lines().next().unwrap());
    }

    let cases = ["timed out", "started over and watched", "broke a safeguard"];
    for sample in samples::read_distinct(KIND) {
        let result = &sample["result"];
        let has_review = result["attempts"][0]["claim"]["review"].is_object();
        if cases.iter().any(|case| sample["case"] == *case)
            || has_review && result["exercise"] == "review-cluster"
        {
            native.write_file("result.json", result.to_string());
            let output = native.bash("hsm-dojo verify result.json --json");
            add_json_lines(names, "verify", &output.stdout);
        }
    }
}

fn add_result_files(names: &mut Names) {
    let mut learner = Learner::start("activate-linux", 1, Some(30));
    learner.play(&[
        "^connect",
        "^start",
        "loginHSM PRECO admin -hpswd",
        "wrong-one",
    ]);
    let unfinished = learner.result("Ann").write();
    let mut finished = learner.play(&["^activate", "quit"]).result("Ann");
    let endings = [false, true].map(|timed_out| ExamEnd {
        seconds: 60,
        timed_out,
    });
    finished.attempts[0].exam_end = Some(endings[0]);
    for text in [&unfinished, &finished.write()] {
        names.add("fields of a result", fields("", &text.parse().unwrap()));
    }
    names.add("exam endings", endings.map(ExamEnd::name));

    let class = [check(&unfinished)];
    let gradebook = results::gradebook_csv(&class, &ExerciseSummary::all(&class)[0]);
    names.add("columns of verify", columns(&results::csv(&class)));
    names.add("columns of the gradebook", columns(&gradebook));
}

fn add_values(names: &mut Names) {
    let mut add = |group: &str, values: Value| {
        let values = values.as_array().unwrap().iter();
        names.add(group, values.map(|value| value.as_str().unwrap()));
    };
    add("review checks", json!(ReviewCheck::VARIANTS));
    add("review statuses", json!(ReviewStatus::VARIANTS));
    let achievements = [
        Achievement::Watched,
        Achievement::Completed,
        Achievement::Unaided,
    ];
    add("achievements", json!(achievements));
    let kinds = [Kind::Commands, Kind::Output, Kind::Manual];
    add("rehearsal step kinds", json!(kinds));
    let statuses = [
        Status::ToDo,
        Status::Manual,
        Status::Skipped,
        Status::Ran,
        Status::NotSimulated,
        Status::Inconclusive,
        Status::Failed,
    ];
    add("rehearsal step statuses", json!(statuses));
    let outcomes = [
        dojo_rehearsal::Verdict::Succeeded,
        dojo_rehearsal::Verdict::Failed,
        dojo_rehearsal::Verdict::Inconclusive,
    ];
    add("rehearsal results", json!(outcomes));

    let verdicts = [
        Verdict::Verified(Vec::new()),
        Verdict::Edited(String::new()),
        Verdict::Failed(String::new()),
        Verdict::OtherVersion(String::new()),
        Verdict::NotReplayed(String::new()),
    ];
    names.add("verdicts", verdicts.iter().map(Verdict::name));
    let grades = [
        GradeOutcome::Complete,
        GradeOutcome::TimedOut,
        GradeOutcome::Incomplete,
        GradeOutcome::NotVerified,
        GradeOutcome::Copy,
        GradeOutcome::NotAccepted,
    ];
    names.add("grades", grades.map(GradeOutcome::name));
    let warnings = [
        WarningKind::NotVerified,
        WarningKind::Copy,
        WarningKind::SameName,
        WarningKind::Deleted,
        WarningKind::Safeguard,
        WarningKind::SideEffect,
        WarningKind::ExtraTime,
        WarningKind::NotAnExam,
        WarningKind::PracticedBefore,
        WarningKind::PracticedDuring,
        WarningKind::Retake,
        WarningKind::SecondTab,
        WarningKind::OverTime,
        WarningKind::UnverifiedAttempt,
        WarningKind::OtherVersion,
    ];
    names.add("warnings", warnings.map(WarningKind::name));
}

#[test]
fn released_fields_and_values_are_still_written() {
    let mut names = Names::default();
    add_command_output(&mut names);
    add_result_files(&mut names);
    add_values(&mut names);
    let schema = authoring::SCHEMA.parse().unwrap();
    names.add("words in lesson files", schema_words(&schema));
    names.assert_includes_release("output.txt");
}

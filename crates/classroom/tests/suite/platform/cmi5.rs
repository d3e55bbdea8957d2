//! Tests for cmi5 launch data and the xAPI statements that the app sends to the LMS.

use dojo_base::saved::{self, Value};
use dojo_classroom::platform::{
    self, Edition, Record, Standard,
    cmi5::{Delivery, Launch, LaunchData, Statement, Timestamps, Verb, closing_batch},
};

use super::{SCORM_2004, complete_lesson, record_for, report};
use crate::support::Terminal;

/// The key of the xAPI context extension that holds the cmi5 session ID.
const SESSION: &str = "https://w3id.org/xapi/cmi5/context/extensions/sessionid";

/// The maximum total size, in bytes, of the request bodies a browser will send as a page closes.
const CLOSING_BUDGET: usize = 65_536;

fn launch() -> Launch {
    let parameter = |name: &str| {
        let value = match name {
            "endpoint" => "https://lrs.example/xapi",
            "fetch" => "https://lms.example/token?k=1",
            "actor" => {
                r#"{"objectType":"Agent","account":{"homePage":"https://lms.example","name":"7"}}"#
            }
            "registration" => "760e3480-ba55-4991-94b0-01820dbd23a2",
            "activityId" => "https://lms.example/activity/1",
            _ => return None,
        };
        Some(value.to_owned())
    };
    Launch::read(parameter).unwrap()
}

/// Parses sample launch data. `extra_fields` is JSON to append, with a comma before each field.
fn launch_data(extra_fields: &str) -> Option<LaunchData> {
    LaunchData::read(&format!(
        concat!(
            r#"{{"contextTemplate":{{"contextActivities":{{"grouping":[{{"id":"urn:au"}}]}},"#,
            r#""extensions":{{"{}":"s1"}}}},"#,
            "\n        ",
            r#""moveOn":"Passed"{}}}"#
        ),
        SESSION, extra_fields
    ))
}

/// Returns the pending xAPI statements as JSON, treating `sent_verbs` as already sent.
fn statements(terminal: &Terminal, data: &LaunchData, sent_verbs: &[&str]) -> Vec<Value> {
    let mut record = record_for(terminal);
    for verb in sent_verbs {
        record.mark_sent(verb);
    }
    let report = report(Standard::Cmi5, &record, terminal);

    let mut statements = Vec::new();
    for verb in data.pending_verbs(&report) {
        let statement = Statement::new(
            verb,
            (&launch(), data),
            report.score,
            report.seconds,
            "2026-01-02T03:04:05.678Z",
        );
        statements.push(saved::parse(&statement.text).unwrap());
    }
    statements
}

fn verb_name(statement: &Value) -> &str {
    statement["verb"]["display"]["en"].as_str().unwrap()
}

fn ids(list: &Value) -> Vec<&str> {
    list.as_array()
        .unwrap()
        .iter()
        .map(|entry| entry["id"].as_str().unwrap())
        .collect()
}

#[test]
fn learner_is_identified_by_account_instead_of_name() {
    let actor = concat!(
        r#"{"name":"Ann","account":{"name":"7","homePage":"https://lms.example"},"#,
        r#""objectType":"Agent"}"#
    );
    let renamed = Launch {
        actor: actor.to_owned(),
        ..launch()
    };
    assert_eq!(renamed.learner(), launch().learner());

    let other_account = Launch {
        actor: actor.replace('7', "8"),
        ..launch()
    };
    assert_ne!(other_account.learner(), launch().learner());
}

#[test]
fn finishing_a_lesson_sends_completed_and_passed() {
    let data = launch_data(r#","launchMode":"Normal","masteryScore":0.8"#).unwrap();
    let [completed, passed] = &statements(&complete_lesson(Some("log-in")), &data, &[])[..] else {
        panic!("expected two statements")
    };

    assert_eq!(
        completed["verb"]["id"],
        "http://adlnet.gov/expapi/verbs/completed"
    );
    assert_eq!(
        completed["result"],
        saved::parse(r#"{"duration":"PT1H2M5S","completion":true}"#).unwrap()
    );

    assert_eq!(
        passed["verb"]["id"],
        "http://adlnet.gov/expapi/verbs/passed"
    );
    let result = concat!(
        r#"{"duration":"PT1H2M5S","success":true,"#,
        r#""score":{"scaled":0.8,"raw":80,"min":0,"max":100}}"#
    );
    assert_eq!(passed["result"], saved::parse(result).unwrap());
    assert_eq!(passed["actor"]["account"]["name"], "7");
    assert_eq!(passed["object"]["id"], "https://lms.example/activity/1");
    assert_eq!(passed["timestamp"], "2026-01-02T03:04:05.678Z");

    let context = &passed["context"];
    assert_eq!(
        context["registration"],
        "760e3480-ba55-4991-94b0-01820dbd23a2"
    );
    assert_eq!(context["extensions"][SESSION], "s1");
    assert_eq!(
        context["extensions"]["https://w3id.org/xapi/cmi5/context/extensions/masteryscore"],
        0.8
    );
    assert_eq!(ids(&context["contextActivities"]["grouping"]), ["urn:au"]);
    let categories = "https://w3id.org/xapi/cmi5/context/categories";
    assert_eq!(
        ids(&context["contextActivities"]["category"]),
        [format!("{categories}/cmi5"), format!("{categories}/moveon")]
    );

    // The mastery score is included only with `passed`, and only if the platform set one.
    let extension_count = |statement: &Value| {
        let extensions = statement["context"]["extensions"].as_object().unwrap();
        extensions.len()
    };
    assert_eq!(extension_count(completed), 1);
    assert_eq!(extension_count(passed), 2);

    let no_mastery = launch_data("").unwrap();
    let without_mastery = statements(&complete_lesson(None), &no_mastery, &[]);
    assert_eq!(extension_count(&without_mastery[1]), 1);
}

#[test]
fn verbs_are_sent_once_and_failed_never_follows_passed() {
    let failing = complete_lesson(Some("log-in"));
    let passing = complete_lesson(None);
    let data = launch_data(r#","launchMode":"Normal","masteryScore":0.9"#).unwrap();
    let verbs = |terminal: &Terminal, sent_verbs: &[&str]| -> Vec<String> {
        statements(terminal, &data, sent_verbs)
            .iter()
            .map(|statement| verb_name(statement).to_owned())
            .collect()
    };

    assert!(verbs(&Terminal::lesson("activate-linux"), &[]).is_empty());
    assert_eq!(verbs(&failing, &[]), ["completed", "failed"]);
    assert_eq!(verbs(&passing, &["completed"]), ["passed"]);
    assert!(verbs(&passing, &["completed", "passed"]).is_empty());
    assert!(verbs(&failing, &["completed", "passed"]).is_empty());
}

#[test]
fn failed_is_resent_only_after_the_learner_finishes_again() {
    let failing = complete_lesson(Some("log-in"));
    let data = launch_data(r#","launchMode":"Normal","masteryScore":0.9"#).unwrap();
    let verbs = |record: &Record| data.pending_verbs(&report(Standard::Cmi5, record, &failing));

    let mut record = record_for(&failing);
    record.mark_sent("completed");
    assert_eq!(verbs(&record), [Verb::Failed]);
    record.mark_sent(&record.failure_key());

    // On another computer, the learner opens the finished lab and then starts over.
    let (stored, _) = platform::read(&report(Standard::Cmi5, &record, &failing).record).unwrap();
    let (mut record, _) = Record::reconcile(None, Some(stored), 9);
    for lab in [
        &failing.lab,
        &failing.lab,
        &Terminal::lesson("activate-linux").lab,
    ] {
        record.observe(lab);
        assert_eq!(verbs(&record), []);
    }

    record.observe(&failing.lab);
    assert_eq!(verbs(&record), [Verb::Failed]);
}

#[test]
fn mistakes_and_drills_are_reported_once_as_interactions() {
    let mut terminal = Terminal::lesson("drill-easy-4711");
    terminal.play(&["^before repair", "ls", "ls", "^repair"]);
    let mut record = record_for(&terminal);
    let interactions = report(SCORM_2004, &record, &terminal).interactions;
    let [mistake, drill] = &interactions[..] else {
        panic!("{interactions:?}")
    };
    assert_eq!(mistake.id, "mistake-shell-in-tool");
    assert!(!mistake.is_correct);
    assert_eq!(drill.id, "drill-easy-4711");
    assert!(drill.is_correct);

    let elements = |edition: Edition| {
        edition
            .interaction_elements(3, mistake)
            .into_iter()
            .map(|(name, value)| format!("{name}={value}"))
            .collect::<Vec<_>>()
    };
    assert_eq!(
        elements(Edition::Scorm12)[3],
        "cmi.interactions.3.result=wrong"
    );
    assert_eq!(
        elements(Edition::Scorm2004)[2],
        format!("cmi.interactions.3.description={}", mistake.description)
    );

    let answered = Statement::answered(drill, (&launch(), &launch_data("").unwrap()), "");
    let statement = saved::parse(&answered.text).unwrap();
    assert_eq!(
        statement["object"]["definition"]["description"]["en"],
        *drill.description
    );
    assert!(statement["context"]["contextActivities"]["category"].is_null());
    assert_eq!(statement["context"]["extensions"][SESSION], "s1");

    record.mark_sent(&mistake.key());
    assert_eq!(
        report(SCORM_2004, &record, &terminal).interactions,
        interactions[1..]
    );
}

#[test]
fn closing_record_shrinks_to_fit_alongside_the_statements() {
    let terminal = complete_lesson(None);
    let report = report(Standard::Cmi5, &record_for(&terminal), &terminal);

    // Returns whether the saved lab still fits in the progress record when it's sent alongside a
    // statement of `statement_len` bytes. `None` means that even the bare record doesn't fit.
    let includes_lab = |statement_len| {
        let statement = Statement {
            verb: Verb::Terminated,
            id: String::new(),
            text: "x".repeat(statement_len),
        };
        let text = platform::cmi5::closing_record(&report, &[statement])?;
        let (_, lab) = platform::read(text).unwrap();
        Some(lab.is_some())
    };

    let room = CLOSING_BUDGET - report.record.len() - "[]".len();
    assert_eq!(includes_lab(room), Some(true));
    assert_eq!(includes_lab(room + 1), Some(false));
    assert_eq!(includes_lab(CLOSING_BUDGET), None);
}

#[test]
fn timestamps_strictly_increase() {
    let mut timestamps = Timestamps::default();
    let issued = [
        1_767_225_599_999,
        1_767_225_599_999,
        1_000,
        1_767_229_323_040,
    ]
    .map(|now| timestamps.issue(now));
    assert_eq!(
        issued,
        [
            "2025-12-31T23:59:59.999Z",
            "2026-01-01T00:00:00.000Z",
            "2026-01-01T00:00:00.001Z",
            "2026-01-01T01:02:03.040Z"
        ]
    );
}

#[test]
fn failed_and_terminated_share_the_last_request() {
    let data = launch_data("").unwrap();
    let statements = [
        Verb::Initialized,
        Verb::Completed,
        Verb::Failed,
        Verb::Terminated,
    ]
    .map(|verb| Statement::new(verb, (&launch(), &data), Some(40), 0, ""));

    let (singles, batch) = closing_batch(&statements);
    assert_eq!(singles, [&statements[0], &statements[1]]);
    let batch = saved::parse(&batch).unwrap();
    let verbs: Vec<_> = batch.as_array().unwrap().iter().map(verb_name).collect();
    assert_eq!(verbs, ["failed", "terminated"]);
}

#[test]
fn statement_ids_are_stable_per_enrollment_or_per_session() {
    let first_session = launch_data("").unwrap();
    let second_session = LaunchData::read(&format!(
        r#"{{"contextTemplate":{{"contextActivities":{{}},"extensions":{{"{SESSION}":"s2"}}}}}}"#
    ))
    .unwrap();
    let id = |verb, data: &LaunchData| Statement::new(verb, (&launch(), data), None, 0, "").id;

    for (verb, is_same) in [
        (Verb::Initialized, false),
        (Verb::Passed, true),
        (Verb::Failed, false),
    ] {
        let first = id(verb, &first_session);
        let second = id(verb, &second_session);
        assert_eq!(first == second, is_same, "{verb:?}");

        // The ID has to be formatted as a version 4 UUID.
        let group_lengths: Vec<_> = first.split('-').map(str::len).collect();
        assert_eq!(group_lengths, [8, 4, 4, 4, 12], "{first}");
        assert_eq!(first.as_bytes()[14], b'4', "{first}");
        assert!(b"89ab".contains(&first.as_bytes()[19]), "{first}");
    }
}

#[test]
fn launch_data_is_validated() {
    for text in [
        "",
        "[]",
        "null",
        "{}",
        r#"{"contextTemplate":7}"#,
        r#"{"contextTemplate":{}}"#,
        r#"{"contextTemplate":{"contextActivities":"x"}}"#,
        r#"{"contextTemplate":{"contextActivities":{},"extensions":[]}}"#,
    ] {
        assert_eq!(LaunchData::read(text), None, "{text}");
    }

    let return_url = |url: &str| {
        let data = launch_data(&format!(r#","returnURL":"{url}""#)).unwrap();
        data.return_url
    };
    assert_eq!(return_url("javascript:alert(1)"), None);
    assert_eq!(
        return_url("https://lms.example/course").as_deref(),
        Some("https://lms.example/course")
    );

    assert!(!launch_data(r#","launchMode":"Review""#).unwrap().for_credit);
}

#[test]
fn a_forbidden_repeat_does_not_stop_a_report_or_count_as_delivered() {
    for (verb, status, expected) in [
        (Verb::Completed, 403, Delivery::Unconfirmed),
        (Verb::Passed, 403, Delivery::Unconfirmed),
        (Verb::Passed, 204, Delivery::Done),
        (Verb::Passed, 409, Delivery::Done),
        (Verb::Passed, 401, Delivery::Failed),
        (Verb::Initialized, 403, Delivery::Failed),
        (Verb::Answered, 403, Delivery::Done),
        (Verb::Answered, 500, Delivery::Failed),
    ] {
        assert_eq!(verb.delivery(status), expected, "{verb:?} {status}");
    }
}

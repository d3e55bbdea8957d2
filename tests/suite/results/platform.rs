//! What a learning platform is told about a lesson, and what it keeps of it: progress, score and record, in the words
//! and within the limits of each standard.

use hsm_dojo::{
    course,
    lab::Input,
    platform::{
        self, Edition, Newer, Record, Report, Standard,
        cmi5::{Launch, LaunchData, Statement, Timestamps, Verb, closing_batch},
    },
    saved::{self, Value},
};

use crate::support::{self, Terminal};

const SCORM_12: Standard = Standard::Scorm(Edition::Scorm12);
const SCORM_2004: Standard = Standard::Scorm(Edition::Scorm2004);

/// A record with a text in place of its lab. It is never changed.
const FIRST: &str = "TVo7DsAgCN17il7AueexxsEEpamfxcsLgtGRAQjvMRDe66c1yKcfIU4kH+7QgirmPJT/smRLSfWFEDOGqZFoCnzGxbpNQA753yLIFAQdL9D1nmgLFi6XvcG+Aw==";

/// Reaches the end of a lesson with five steps and an optional one. One of them is shown, if `shown` names it.
fn complete(shown: &str) -> Terminal {
    let mut terminal = Terminal::lesson("activate-linux");
    for step in [
        "connect",
        "start-cmu",
        "list-users",
        "log-in",
        "change-password",
        "quit",
    ] {
        match step == shown {
            true => {
                let solution = terminal
                    .lab
                    .lesson()
                    .unwrap()
                    .step(step)
                    .unwrap()
                    .solution
                    .clone();
                solution
                    .into_iter()
                    .for_each(|line| terminal.apply(Input::Show(line)));
            }
            false => terminal.play(&[format!("^{step}")]),
        }
    }
    assert!(terminal.lab.is_complete(), "{}", terminal.screen);
    terminal
}

fn observed(terminal: &Terminal) -> Record {
    let mut record = Record::new(7);
    record.observe(&terminal.lab);
    record
}

fn report(standard: Standard, record: &Record, terminal: &Terminal) -> Report {
    Report::new(standard, record, &terminal.lab, 3_725)
}

#[test]
fn progress_counts_the_steps_that_are_not_optional() {
    let mut terminal = Terminal::lesson("activate-linux");
    let mut record = Record::new(7);
    assert!(!record.observe(&terminal.lab), "nothing is reached");
    let mut seen = Vec::new();
    for step in [
        "connect",
        "start-cmu",
        "list-users",
        "log-in",
        "change-password",
        "quit",
    ] {
        terminal.play(&[format!("^{step}")]);
        assert!(record.observe(&terminal.lab), "{step} is news");
        assert!(!record.observe(&terminal.lab), "{step} is news once");
        seen.push((record.progress(&terminal.lab), record.score()));
    }
    assert_eq!(
        seen,
        [
            (20, None),
            (40, None),
            (40, None),
            (60, None),
            (80, None),
            (100, Some(100))
        ]
    );
}

#[test]
fn the_score_is_the_share_that_was_reached_without_help_and_never_falls() {
    let shown = complete("log-in");
    let mut record = observed(&shown);
    assert_eq!(record.score(), Some(80));
    record.observe(&complete("quit").lab);
    assert_eq!(
        record.score(),
        Some(100),
        "each step was reached without help by now"
    );
    record.observe(&shown.lab);
    record.observe(&Terminal::lesson("activate-linux").lab);
    assert_eq!(
        (record.score(), record.progress(&shown.lab)),
        (Some(100), 100)
    );
}

#[test]
fn each_edition_of_scorm_is_told_in_its_own_words() {
    let mut begun = Terminal::lesson("activate-linux");
    begun.play(&["^connect"]);
    let mut done = complete("log-in");
    let told = |edition: Edition, terminal: &Terminal, mastery: &str| {
        let record = observed(terminal);
        let all = edition.told(
            &report(Standard::Scorm(edition), &record, terminal),
            edition.mastery(mastery),
        );
        let shown = all
            .into_iter()
            .filter(|(name, _)| *name != "cmi.suspend_data");
        shown
            .map(|(name, value)| format!("{name}={value}"))
            .collect::<Vec<_>>()
            .join(" ")
    };
    assert_eq!(
        told(Edition::Scorm12, &begun, ""),
        "cmi.core.lesson_status=incomplete cmi.core.lesson_location=start-cmu cmi.core.session_time=0001:02:05.00 \
         cmi.core.exit=suspend"
    );
    assert_eq!(
        told(Edition::Scorm12, &done, "80"),
        "cmi.core.lesson_status=passed cmi.core.lesson_location=prove cmi.core.session_time=0001:02:05.00 \
         cmi.core.exit=suspend cmi.core.score.min=0 cmi.core.score.max=100 cmi.core.score.raw=80"
    );
    assert!(told(Edition::Scorm12, &done, "81").starts_with("cmi.core.lesson_status=failed "));
    assert_eq!(
        told(Edition::Scorm2004, &begun, ""),
        "cmi.completion_status=incomplete cmi.success_status=unknown cmi.progress_measure=0.20 \
         cmi.location=start-cmu cmi.session_time=PT1H2M5S cmi.exit=suspend"
    );
    assert!(
        told(Edition::Scorm2004, &done, "")
            .contains("completed cmi.success_status=passed cmi.progress_measure=1.00")
    );
    assert!(told(Edition::Scorm2004, &done, "0.81").contains("cmi.success_status=failed"));
    assert!(
        told(Edition::Scorm2004, &done, "0.8").ends_with("cmi.score.raw=80 cmi.score.scaled=0.80")
    );
    done.play(&["^prove"]);
    assert!(
        told(Edition::Scorm2004, &done, "").contains("cmi.location=end "),
        "no step is left"
    );
}

#[test]
fn a_record_within_the_limit_has_the_lab_and_any_other_has_the_steps() {
    let mut whole = 0;
    for lesson in course::lessons() {
        let mut terminal = Terminal::lesson(&lesson.id);
        let steps = lesson.steps.iter().filter(|step| !step.optional);
        steps.for_each(|step| terminal.play(&[format!("^{}", step.id)]));
        let record = observed(&terminal);
        for standard in [SCORM_12, SCORM_2004, Standard::Cmi5] {
            let text = report(standard, &record, &terminal).record;
            assert!(
                text.len() <= standard.record_max(),
                "{}: {}",
                lesson.id,
                text.len()
            );
            let (read, lab) = platform::read(&text).unwrap();
            assert_eq!(
                (read.score(), read.progress(&terminal.lab)),
                (record.score(), record.progress(&terminal.lab))
            );
            whole += usize::from(standard == SCORM_12 && lab.is_some());
            let lab = lab.map(|lab| support::load(&lab).unwrap().save());
            assert!(standard == SCORM_12 || lab.is_some(), "{}", lesson.id);
            assert!(
                lab.is_none_or(|lab| lab == terminal.lab.save()),
                "{}",
                lesson.id
            );
        }
    }
    // The others have keys or certificates, which nothing makes shorter.
    assert_eq!(
        (whole, course::lessons().len()),
        (27, 49),
        "labs that continue elsewhere also with SCORM 1.2"
    );
}

#[test]
fn a_record_that_is_damaged_or_from_a_later_version_is_refused() {
    let terminal = complete("");
    let text = report(SCORM_2004, &observed(&terminal), &terminal).record;
    for length in (0..text.len()).step_by(7) {
        assert!(platform::read(&text[..length]).is_err(), "cut at {length}");
    }
    for other in ["", "Sm9obg==", "{}", "bookmark=3", "\u{1F600}"] {
        assert_eq!(
            platform::read(other).unwrap_err(),
            "the data is corrupted",
            "{other}"
        );
    }
    let later = saved::write(&Record::new(7)).replace(r#""format":1"#, r#""format":2"#);
    let later = platform::write(&saved::read(&later).unwrap(), "", 4_096);
    assert_eq!(
        platform::read(&later).unwrap_err(),
        "it was saved by a newer version of HSM Dojo"
    );
}

#[test]
fn the_newer_lab_continues_and_nothing_that_was_reached_is_lost() {
    let terminal = complete("log-in");
    let (mut old, begun) = (Record::new(7), Terminal::lesson("activate-linux"));
    old.observe(&begun.lab);
    let sent = |record: &Record| {
        platform::read(&platform::write(record, "", 64_000))
            .unwrap()
            .0
    };
    let mut new = sent(&old);
    assert_eq!(
        Record::join(Some(old.clone()), Some(sent(&new)), 9).1,
        Newer::Browser,
        "nothing was done elsewhere"
    );
    new.revise();
    new.observe(&terminal.lab);
    let join = |browser: &Record, platform: &Record| {
        Record::join(Some(browser.clone()), Some(sent(platform)), 9)
    };
    for (browser, platform, newer) in [(&old, &new, Newer::Platform), (&new, &old, Newer::Browser)]
    {
        let (joined, whose) = join(browser, platform);
        assert_eq!((joined.score(), whose), (Some(80), newer));
    }
    assert_eq!(
        join(&new, &new).1,
        Newer::Browser,
        "it has the screens, too"
    );
    let (one, other) = (observed(&terminal), observed(&complete("start-cmu")));
    assert_eq!([&one, &other].map(Record::score), [Some(80); 2]);
    let mut both = join(&one, &other).0;
    both.observe(&terminal.lab);
    assert_eq!(
        both.score(),
        Some(100),
        "each step was reached without help by one of them"
    );
}

#[test]
fn a_platform_that_begins_anew_gets_nothing_of_the_enrolment_before() {
    let terminal = complete("");
    let mut known = observed(&terminal);
    assert_eq!(
        Record::join(Some(known.clone()), None, 9),
        (known.clone(), Newer::Browser),
        "it was never reported"
    );
    known.note_known();
    assert_eq!(
        Record::join(Some(known.clone()), None, 9),
        (Record::new(9), Newer::Neither)
    );
    // Another machine has begun the new enrolment.
    let platform = platform::read(&platform::write(&Record::new(9), "", 64_000))
        .unwrap()
        .0;
    assert_eq!(
        Record::join(Some(known), Some(platform.clone()), 10),
        (platform, Newer::Platform)
    );
}

const SESSION: &str = "https://w3id.org/xapi/cmi5/context/extensions/sessionid";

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

fn launch_data(more: &str) -> Option<LaunchData> {
    LaunchData::read(&format!(
        r#"{{"contextTemplate":{{"contextActivities":{{"grouping":[{{"id":"urn:au"}}]}},"extensions":{{"{SESSION}":"s1"}}}},
        "moveOn":"Passed"{more}}}"#
    ))
}

/// The statements at the end of a lesson, as JSON.
fn statements(terminal: &Terminal, data: &LaunchData, told: &[&str]) -> Vec<Value> {
    let mut record = observed(terminal);
    told.iter().for_each(|verb| record.note_told(verb));
    let report = report(Standard::Cmi5, &record, terminal);
    let make = |verb| {
        Statement::new(
            verb,
            (&launch(), data),
            report.score,
            report.seconds,
            "2026-01-02T03:04:05.678Z",
        )
    };
    data.verbs(&report)
        .into_iter()
        .map(|verb| saved::parse(&make(verb).text).unwrap())
        .collect()
}

fn ids(list: &Value) -> Vec<&str> {
    list.as_array()
        .unwrap()
        .iter()
        .map(|entry| entry["id"].as_str().unwrap())
        .collect()
}

#[test]
fn a_learner_of_cmi5_stays_the_same_under_another_name() {
    let actor = r#"{"name":"Ann","account":{"name":"7","homePage":"https://lms.example"},"objectType":"Agent"}"#;
    let renamed = Launch {
        actor: actor.to_owned(),
        ..launch()
    };
    assert_eq!(renamed.learner(), launch().learner());
    let other = Launch {
        actor: actor.replace('7', "8"),
        ..launch()
    };
    assert_ne!(other.learner(), launch().learner());
}

#[test]
fn a_complete_lesson_is_completed_and_passed_in_cmi5() {
    let data = launch_data(r#","launchMode":"Normal","masteryScore":0.8"#).unwrap();
    let [completed, passed] = &statements(&complete("log-in"), &data, &[])[..] else {
        panic!("two statements")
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
    let score = r#"{"duration":"PT1H2M5S","success":true,"score":{"scaled":0.8,"raw":80,"min":0,"max":100}}"#;
    assert_eq!(passed["result"], saved::parse(score).unwrap());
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
    let extensions = |statement: &Value| {
        statement["context"]["extensions"]
            .as_object()
            .unwrap()
            .len()
    };
    assert_eq!(
        (extensions(completed), extensions(passed)),
        (1, 2),
        "only a success is measured"
    );
    let without = launch_data("").unwrap();
    assert_eq!(extensions(&statements(&complete(""), &without, &[])[1]), 1);
}

#[test]
fn cmi5_is_told_the_end_once_and_a_failure_never_after_a_success() {
    let (low, high) = (complete("log-in"), complete(""));
    let data = launch_data(r#","launchMode":"Normal","masteryScore":0.9"#).unwrap();
    let verbs = |terminal: &Terminal, told: &[&str]| {
        let all = statements(terminal, &data, told);
        all.iter()
            .map(|statement| {
                statement["verb"]["display"]["en"]
                    .as_str()
                    .unwrap()
                    .to_owned()
            })
            .collect::<Vec<_>>()
    };
    assert_eq!(verbs(&Terminal::lesson("activate-linux"), &[]), [""; 0]);
    assert_eq!(verbs(&low, &[]), ["completed", "failed"]);
    assert_eq!(verbs(&high, &["completed"]), ["passed"]);
    assert_eq!(verbs(&high, &["completed", "passed"]), [""; 0]);
    assert_eq!(verbs(&low, &["completed", "passed"]), [""; 0]);
}

#[test]
fn a_failure_is_told_again_only_after_the_learner_has_come_to_the_end_again() {
    let (low, data) = (
        complete("log-in"),
        launch_data(r#","launchMode":"Normal","masteryScore":0.9"#).unwrap(),
    );
    let mut record = observed(&low);
    let verbs = |record: &Record| data.verbs(&report(Standard::Cmi5, record, &low));
    record.note_told("completed");
    assert_eq!(verbs(&record), [Verb::Failed]);
    record.note_told(&record.failure());
    // On another machine the learner looks at the lab, and begins again without coming to the end.
    let kept = platform::read(&report(Standard::Cmi5, &record, &low).record)
        .unwrap()
        .0;
    let mut record = Record::join(None, Some(kept), 9).0;
    for lab in [&low.lab, &low.lab, &Terminal::lesson("activate-linux").lab] {
        record.observe(lab);
        assert_eq!(verbs(&record), []);
    }
    record.observe(&low.lab);
    assert_eq!(verbs(&record), [Verb::Failed]);
}

#[test]
fn a_failure_ends_the_attempt_in_scorm_so_that_the_next_launch_is_a_new_one() {
    let low = complete("log-in");
    for (edition, ended) in [(Edition::Scorm12, ""), (Edition::Scorm2004, "normal")] {
        for (mastery, exit) in [(0.8, "suspend"), (0.9, ended)] {
            let told = edition.told(
                &report(Standard::Scorm(edition), &observed(&low), &low),
                Some(mastery),
            );
            assert_eq!(
                told.iter()
                    .find(|(name, _)| name.ends_with(".exit"))
                    .unwrap()
                    .1,
                exit
            );
        }
    }
}

#[test]
fn mistakes_and_drills_are_interactions_and_each_is_told_once() {
    let mut terminal = Terminal::lesson("drill-easy-4711");
    terminal.play(&["^before repair", "ls", "ls", "^repair"]);
    let mut record = observed(&terminal);
    let all = report(SCORM_2004, &record, &terminal).interactions;
    let [mistake, drill] = &all[..] else {
        panic!("{all:?}")
    };
    assert_eq!(
        [
            (&*mistake.id, mistake.is_right),
            (&drill.id, drill.is_right)
        ],
        [("mistake-shell-in-tool", false), ("drill-easy-4711", true)]
    );
    let elements = |edition: Edition| {
        edition
            .interaction(3, mistake)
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
    let statement =
        saved::parse(&Statement::answered(drill, (&launch(), &launch_data("").unwrap()), "").text)
            .unwrap();
    assert_eq!(
        statement["object"]["definition"]["description"]["en"],
        *drill.description
    );
    assert!(
        statement["context"]["contextActivities"]["category"].is_null()
            && statement["context"]["extensions"][SESSION] == "s1"
    );
    record.note_told(&mistake.name());
    assert_eq!(
        report(SCORM_2004, &record, &terminal).interactions,
        all[1..]
    );
}

#[test]
fn the_last_record_fits_beside_the_last_statements() {
    let terminal = complete("");
    let report = report(Standard::Cmi5, &observed(&terminal), &terminal);
    let with = |bytes| {
        let statement = Statement {
            verb: Verb::Terminated,
            id: String::new(),
            text: "x".repeat(bytes),
        };
        platform::cmi5::last_record(&report, &[statement])
            .map(|text| platform::read(text).unwrap().1.is_some())
    };
    let room = 65_536 - report.record.len() - "[]".len();
    assert_eq!(
        [with(room), with(room + 1), with(65_536)],
        [Some(true), Some(false), None]
    );
}

#[test]
fn each_timestamp_of_a_session_is_later_than_the_one_before() {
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
    let verbs: Vec<_> = batch
        .as_array()
        .unwrap()
        .iter()
        .map(|statement| &statement["verb"]["display"]["en"])
        .collect();
    assert_eq!(verbs, ["failed", "terminated"]);
}

#[test]
fn the_same_statement_has_the_same_id_in_its_enrolment_or_session() {
    let first = launch_data("").unwrap();
    let second = LaunchData::read(&format!(
        r#"{{"contextTemplate":{{"contextActivities":{{}},"extensions":{{"{SESSION}":"s2"}}}}}}"#
    ));
    let id = |verb, data: &LaunchData| Statement::new(verb, (&launch(), data), None, 0, "").id;
    for (verb, is_same) in [
        (Verb::Initialized, false),
        (Verb::Passed, true),
        (Verb::Failed, false),
    ] {
        let (first, second) = (id(verb, &first), id(verb, second.as_ref().unwrap()));
        assert_eq!(first == second, is_same, "{verb:?}");
        let parts: Vec<_> = first.split('-').map(str::len).collect();
        assert_eq!(
            (parts, first.as_bytes()[14]),
            (vec![8, 4, 4, 4, 12], b'4'),
            "{first}"
        );
        assert!(b"89ab".contains(&first.as_bytes()[19]), "{first}");
    }
}

#[test]
fn launch_data_of_another_form_is_refused_and_no_script_is_an_address() {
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
    let return_to = |address: &str| {
        launch_data(&format!(r#","returnURL":"{address}""#))
            .unwrap()
            .return_to
    };
    assert_eq!(return_to("javascript:alert(1)"), None);
    assert_eq!(
        return_to("https://lms.example/course").as_deref(),
        Some("https://lms.example/course")
    );
    assert!(!launch_data(r#","launchMode":"Review""#).unwrap().counts);
}

#[test]
fn a_record_of_the_first_version_opens() {
    let (record, lab) = platform::read(FIRST).unwrap();
    let terminal = complete("");
    assert_eq!(
        (
            record.progress(&terminal.lab),
            record.score(),
            lab.as_deref()
        ),
        (60, None, Some("a lab"))
    );
}

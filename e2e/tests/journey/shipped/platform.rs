//! Tests the SCORM and cmi5 packages that `make scorm` builds for learning platforms (LMSs).
//!
//! Each manifest is validated against its standard's schema. Each package is then launched on a
//! platform, closed partway through a lesson, resumed in a new browser profile, and completed. The
//! SCORM platform is the `scorm-again` library, and the cmi5 platform is the mock [`Lrs`].

use std::{fs, path::PathBuf, process::Command};

use dojo_test_support::root;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{
    effort,
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
    shipped::lrs::{Lrs, LrsFault},
    site::dist_dir,
};

/// The file name of the mock SCORM platform page, which the tests add to the unpacked package.
const PLATFORM_PAGE: &str = "platform.html";

/// Resolves `path` relative to `.tools`. Panics if `scripts/setup` hasn't installed the file.
fn tool_path(path: &str) -> PathBuf {
    let path = root().join(".tools").join(path);
    assert!(
        path.exists(),
        "{} is missing; run `scripts/setup platforms`",
        path.display()
    );
    path
}

/// Extracts a package, such as `scorm12`, into a temporary directory.
fn unpack(name: &str) -> TempDir {
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let package = dist_dir()
        .with_file_name("packages")
        .join(format!("hsm-dojo-{name}.zip"));
    let status = Command::new("python3")
        .args(["-m", "zipfile", "-e"])
        .arg(&package)
        .arg(directory.path())
        .status();
    assert!(
        status.is_ok_and(|status| status.success()),
        "failed to extract {}; run `make scorm` to build it",
        package.display()
    );

    // The test server expects every directory that it serves to have an `index.html`.
    fs::copy(
        directory.path().join("hsm-dojo.html"),
        directory.path().join("index.html"),
    )
    .expect("failed to copy the app");
    directory
}

#[test]
#[ignore = "runs in `make test-long`"]
fn manifests_match_their_schemas() {
    for (name, manifest) in [
        ("scorm12", "imsmanifest.xml"),
        ("scorm2004", "imsmanifest.xml"),
        ("cmi5", "cmi5.xml"),
    ] {
        let package = unpack(name);
        let output = Command::new("node")
            .arg(root().join("e2e/tests/journey/shipped/schemas.mjs"))
            .args([
                tool_path("node_modules/xmllint-wasm/index-node.js"),
                tool_path("scorm-schemas"),
            ])
            .args([name.into(), package.path().join(manifest)])
            .output()
            .expect("failed to run node");
        assert!(
            output.status.success(),
            "{name}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
}

/// A version of SCORM, with the names that it uses for its API and data model elements.
struct ScormVersion {
    package: &'static str,
    /// The `scorm-again` class that implements this version.
    api_class: &'static str,
    /// The name of the JavaScript global that exposes the SCORM API to the lesson.
    api_global: &'static str,
    learner_element: &'static str,
    status_element: &'static str,
    /// The data model element that holds the learner's current lesson step.
    location_element: &'static str,
    score_element: &'static str,
    time_element: &'static str,
    /// The value of `score_element` for a perfect score.
    perfect_score: &'static str,
    /// The size limit of `cmi.suspend_data`, in characters.
    suspend_data_max: usize,
}

const SCORM_12: ScormVersion = ScormVersion {
    package: "scorm12",
    api_class: "Scorm12API",
    api_global: "API",
    learner_element: "cmi.core.student_id",
    status_element: "cmi.core.lesson_status",
    location_element: "cmi.core.lesson_location",
    score_element: "cmi.core.score.raw",
    time_element: "cmi.core.session_time",
    perfect_score: "100",
    suspend_data_max: 4_096,
};

const SCORM_2004: ScormVersion = ScormVersion {
    package: "scorm2004",
    api_class: "Scorm2004API",
    api_global: "API_1484_11",
    learner_element: "cmi.learner_id",
    status_element: "cmi.success_status",
    location_element: "cmi.location",
    score_element: "cmi.score.scaled",
    time_element: "cmi.session_time",
    perfect_score: "1.00",
    suspend_data_max: 64_000,
};

impl ScormVersion {
    /// Launches the lesson in a new browser profile. `initial_data` holds the platform's starting
    /// values, keyed by data model element.
    fn launch(&self, package: &TempDir, initial_data: &Value) -> Page {
        self.write_platform_page(package, initial_data, "");
        let page = Page::open_directory(package.path(), PLATFORM_PAGE);
        page.enter_frame();
        page
    }

    /// Writes a page that provides the SCORM API and loads the lesson in a frame. `fault_script`
    /// runs before the lesson loads, and can replace methods of `api`.
    fn write_platform_page(&self, package: &TempDir, initial_data: &Value, fault_script: &str) {
        let file = format!("{}.min.js", self.package);
        fs::copy(
            tool_path(&format!("node_modules/scorm-again/dist/{file}")),
            package.path().join(&file),
        )
        .expect("failed to copy scorm-again");

        // The page's script records accepted values in `window.told` and rejected ones in
        // `window.errors`.
        let Self {
            api_class,
            api_global,
            ..
        } = self;
        let html = format!(
            "<!doctype html><title>Platform</title><link rel=icon href='data:,'>\
            <script src='{file}'></script><script>
            window.told = {{}};
            window.errors = [];
            const api = window.{api_global} = new {api_class}({{ logLevel: 5 }});
            api.loadFromFlattenedJSON({initial_data}, '');
            for (const name of ['SetValue', 'LMSSetValue'].filter(name => name in api)) {{
                const set = api[name].bind(api);
                api[name] = (element, value) => {{
                    const answer = set(element, value);
                    if (answer === 'true') told[element] = value;
                    else errors.push([element, value]);
                    return answer;
                }};
            }}
            {fault_script}
            </script>\
            <iframe src='hsm-dojo.html?lesson=activate-linux' width=1400 height=860></iframe>"
        );
        fs::write(package.path().join(PLATFORM_PAGE), html)
            .expect("failed to write the platform page");
    }

    /// Starts the lesson in one browser profile and finishes it in another, checking what the app
    /// reports to the platform each time.
    fn check_resume_and_complete(&self) {
        let package = unpack(self.package);
        let mut stored_data = json!({ self.learner_element: "ann" });
        let page = self.launch(&package, &stored_data);
        page.await_prompt(LINUX.laptop_prompt);
        page.await_text("administrators can read your lab files");
        page.click(CONNECT_BUTTON);
        page.await_prompt(LINUX.instance_prompt);
        page.run(LINUX.cmu_command, CMU_PROMPT);
        page.run("ls", CMU_PROMPT);
        page.run("ls", CMU_PROMPT);
        let reported = close_scorm_lesson(&page);
        drop(page);

        let interaction_ids =
            ["0.id", "1.id"].map(|name| reported[format!("cmi.interactions.{name}")].as_str());
        assert_eq!(
            interaction_ids,
            [Some("mistake-shell-in-tool"), None],
            "{reported}"
        );
        assert_eq!(reported[self.location_element], "list-users", "{reported}");
        let status = reported[self.status_element].as_str().unwrap_or_default();
        assert!(["incomplete", "unknown"].contains(&status), "{reported}");
        assert_eq!(
            reported[self.score_element],
            Value::Null,
            "an unfinished lesson shouldn't have a score"
        );
        assert_ne!(reported[self.time_element], Value::Null);
        let suspend_data = reported["cmi.suspend_data"]
            .as_str()
            .expect("the app should save its state");
        assert!(
            (100..=self.suspend_data_max).contains(&suspend_data.len()),
            "{}",
            suspend_data.len()
        );

        stored_data["cmi.suspend_data"] = suspend_data.into();
        let page = self.launch(&package, &stored_data);
        page.await_prompt(CMU_PROMPT);
        for (line, prompt) in &LINUX.activation_lines()[1..] {
            page.run(line, prompt);
        }
        page.await_text("Lesson complete");

        let reported = close_scorm_lesson(&page);
        assert_eq!(reported[self.status_element], "passed", "{reported}");
        assert_eq!(reported[self.score_element], self.perfect_score);
        assert_eq!(page.console_errors(), Vec::<String>::new());
    }

    /// Clicks **Show me** in a drill to drop the score below the passing mark, then checks that the
    /// app reports the drill as a SCORM interaction and ends the attempt.
    ///
    /// The platform sets the data model element `mastery_element` to the passing mark,
    /// `mastery_score`. The app should set `exit_element` to `expected_exit`.
    fn check_failed_drill(
        &self,
        (mastery_element, mastery_score): (&str, &str),
        (exit_element, expected_exit): (&str, &str),
    ) {
        let package = unpack(self.package);
        let initial_data = json!({ self.learner_element: "ann", mastery_element: mastery_score });
        self.write_platform_page(&package, &initial_data, "");

        let path = package.path().join(PLATFORM_PAGE);
        let html = fs::read_to_string(&path)
            .expect("failed to read the platform page")
            .replace("lesson=activate-linux", "drill=easy");
        fs::write(path, html).expect("failed to write the platform page");

        let page = Page::open_directory(package.path(), PLATFORM_PAGE);
        page.enter_frame();
        page.click(CONNECT_BUTTON);
        page.await_prompt(LINUX.instance_prompt);
        page.run(LINUX.cmu_command, CMU_PROMPT);
        page.run("listUsers", CMU_PROMPT);
        page.await_text("Here's the ticket again");
        page.click("Show me");
        page.await_text("Your score is below");

        let drill_id = page
            .eval::<String>("location.hash")
            .replace("#/lesson/", "");
        let reported = close_scorm_lesson(&page);
        assert!(drill_id.starts_with("drill-easy-"), "{drill_id}");
        assert_eq!(reported["cmi.interactions.0.id"], drill_id, "{reported}");
        assert_eq!(reported[self.status_element], "failed", "{reported}");
        assert_eq!(reported[exit_element], expected_exit, "{reported}");
    }
}

/// Closes the lesson's frame and checks that the app reported only valid values. Returns those
/// values, keyed by SCORM data model element.
fn close_scorm_lesson(page: &Page) -> Value {
    page.leave_frame();
    page.execute("document.querySelector('iframe').remove()", Vec::new());
    assert_eq!(
        page.execute("return errors", Vec::new()),
        json!([]),
        "the platform rejected some values"
    );

    // `scorm-again` accepts any number as a SCORM 1.2 score, so check the range here.
    let reported = page.execute("return told", Vec::new());
    for (element, value) in reported.as_object().expect("`told` should be an object") {
        if element.contains("score")
            && let Some(text) = value.as_str()
        {
            let score: f64 = text.parse().unwrap();
            let score_max = if element.ends_with("scaled") {
                1.0
            } else {
                100.0
            };
            assert!((0.0..=score_max).contains(&score), "{element} is {value}");
        }
    }
    reported
}

#[test]
#[ignore = "runs in `make test-long`"]
fn scorm_12_resumes_in_new_profile_and_reports_score() {
    SCORM_12.check_resume_and_complete();
}

#[test]
fn scorm_2004_resumes_in_new_profile_and_reports_score() {
    SCORM_2004.check_resume_and_complete();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn scorm_reports_failed_drill_and_ends_attempt() {
    SCORM_12.check_failed_drill(
        ("cmi.student_data.mastery_score", "90"),
        ("cmi.core.exit", ""),
    );
    SCORM_2004.check_failed_drill(("cmi.scaled_passing_score", "0.9"), ("cmi.exit", "normal"));
}

/// Breaks each API function in turn. The lesson must keep working, and must warn the learner if
/// the failure affects their saved progress.
#[test]
#[ignore = "runs in `make test-long`"]
fn scorm_2004_lesson_survives_api_failures() {
    const THROW: &str = "{ throw new Error('down') }";
    const RETURN_FALSE: &str = "'false'";

    let package = unpack(SCORM_2004.package);
    SCORM_2004.write_platform_page(&package, &json!({}), "");
    let page = Page::open_directory(package.path(), PLATFORM_PAGE);

    let functions = [
        "Initialize",
        "GetValue",
        "SetValue",
        "Commit",
        "GetLastError",
        "Terminate",
    ];
    for name in functions.into_iter().step_by(effort::stride(3, 3)) {
        let expects_warning = !["GetLastError", "Terminate"].contains(&name);
        let bodies: &[&str] = if expects_warning {
            &[THROW, RETURN_FALSE]
        } else {
            &[THROW]
        };

        for body in bodies {
            page.clear_local_storage();
            SCORM_2004.write_platform_page(
                &package,
                &json!({ SCORM_2004.learner_element: "ann" }),
                &format!("api.{name} = () => {body};"),
            );

            page.goto(PLATFORM_PAGE);
            page.enter_frame();
            page.await_prompt(LINUX.laptop_prompt);
            page.click(CONNECT_BUTTON);
            page.await_prompt(LINUX.instance_prompt);
            if expects_warning {
                // The page's privacy notice always mentions the learning platform, so a second
                // mention means that the warning has appeared.
                page.wait_until(&format!("a warning about {name}"), || {
                    page.text().matches("learning platform").count() > 1
                });
            }
            page.run("pwd", LINUX.instance_prompt);

            page.leave_frame();
            page.execute("document.querySelector('iframe').remove()", Vec::new());
            assert_eq!(page.console_errors(), Vec::<String>::new(), "{name} {body}");
        }
    }
}

/// Starts a new cmi5 session and returns the lesson's relative launch URL.
fn new_lesson_session(lrs: &Lrs) -> String {
    format!("hsm-dojo.html?lesson=activate-linux&{}", lrs.launch())
}

fn launch_cmi5(package: &TempDir, lrs: &Lrs) -> Page {
    Page::open_directory(package.path(), &new_lesson_session(lrs))
}

#[test]
#[ignore = "runs in `make test-long`"]
fn cmi5_resumes_in_new_profile_and_reports_score() {
    let package = unpack("cmi5");
    let lrs = Lrs::start();
    let page = launch_cmi5(&package, &lrs);
    page.await_prompt(LINUX.laptop_prompt);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.leave();
    page.wait_until("the session to end", || {
        lrs.verbs() == ["initialized", "terminated"]
    });
    drop(page);

    let page = launch_cmi5(&package, &lrs);
    page.await_prompt(CMU_PROMPT);
    for (line, prompt) in &LINUX.activation_lines()[1..] {
        page.run(line, prompt);
    }
    page.await_text("Lesson complete");
    page.wait_until("a `passed` statement", || lrs.verb_count("passed") > 0);

    page.click("Back to course");
    let verbs = page.wait_for("the redirect to the course", || lrs.verbs_at_return());
    assert_eq!(
        verbs[2..],
        ["initialized", "completed", "passed", "terminated"]
    );
    assert_eq!(lrs.violations(), Vec::<String>::new());
}

#[test]
#[ignore = "runs in `make test-long`"]
fn cmi5_reports_mistake_and_failure_once_across_sessions() {
    let package = unpack("cmi5");
    let lrs = Lrs::start();
    let new_drill_session = || format!("hsm-dojo.html?drill=easy&{}", lrs.launch());
    let end_session = |page: &Page, session_number| {
        page.leave();
        page.wait_until("the session to end", || {
            lrs.verb_count("terminated") == session_number
        });
    };

    let page = Page::open_directory(package.path(), &new_drill_session());
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("ls", CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);
    page.await_text("Here's the ticket again");
    page.click("Show me");
    page.await_text("Your score is below");
    page.wait_until("statements for the mistake and the drill", || {
        lrs.verb_count("answered") == 2
    });
    end_session(&page, 1);
    assert_eq!(
        lrs.verbs().last_chunk(),
        Some(&["failed", "terminated"].map(str::to_owned))
    );

    // Reopening the finished drill must not report it again.
    page.goto(&new_drill_session());
    page.await_text("Lesson complete");
    end_session(&page, 2);
    assert_eq!(
        ["initialized", "answered", "completed", "failed"].map(|verb| lrs.verb_count(verb)),
        [2, 2, 1, 1]
    );
    assert_eq!(lrs.violations(), Vec::<String>::new());
}

#[test]
#[ignore = "runs in `make test-long`"]
fn cmi5_redirects_to_course_even_if_session_cannot_be_ended() {
    let package = unpack("cmi5");
    let lrs = Lrs::start();
    let page = launch_cmi5(&package, &lrs);
    page.await_prompt(LINUX.laptop_prompt);
    page.wait_until("the record to be saved", || lrs.has_record());

    lrs.set_fault("/xapi/", LrsFault::Dropped);
    page.click("Back to course");
    assert_eq!(
        page.wait_for("the redirect to the course", || lrs.verbs_at_return()),
        ["initialized"]
    );
}

#[test]
#[ignore = "runs in `make test-long`"]
fn cmi5_saves_progress_in_next_session_after_failed_writes() {
    let package = unpack("cmi5");
    for fault in [LrsFault::Status(500), LrsFault::Dropped, LrsFault::Hangs] {
        let lrs = Lrs::start();
        lrs.set_fault("PUT", fault);
        let page = launch_cmi5(&package, &lrs);
        page.await_prompt(LINUX.laptop_prompt);
        page.click(CONNECT_BUTTON);
        page.await_prompt(LINUX.instance_prompt);
        if fault != LrsFault::Hangs {
            page.await_text("Couldn't send your latest progress to the learning platform.");
        }

        lrs.clear_fault();
        page.goto(&new_lesson_session(&lrs));
        page.await_prompt(LINUX.instance_prompt);
        page.wait_until("the record to be saved", || lrs.has_record());
        assert_eq!(lrs.violations(), Vec::<String>::new());
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn cmi5_lesson_survives_failed_launch_requests() {
    let package = unpack("cmi5");
    // These patterns match the requests for the token, the launch data, and the saved work.
    for request in [
        "POST",
        "LMS.LaunchData",
        "GET /xapi/activities/state?activityId",
    ] {
        let lrs = Lrs::start();
        lrs.set_fault(request, LrsFault::Status(500));
        let page = launch_cmi5(&package, &lrs);
        page.await_prompt(LINUX.laptop_prompt);
        page.await_text("The learning platform isn't responding");
        page.click(CONNECT_BUTTON);
        page.await_prompt(LINUX.instance_prompt);

        lrs.clear_fault();
        page.goto(&new_lesson_session(&lrs));
        page.await_prompt(LINUX.instance_prompt);
        page.wait_until("the record to be saved", || lrs.has_record());
        assert_eq!(lrs.violations(), Vec::<String>::new());
    }
}

/// Browsers limit the total size of pending `keepalive` requests, so the app only uses `keepalive`
/// when the session ends.
#[test]
#[ignore = "runs in `make test-long`"]
fn cmi5_does_not_use_keepalive_during_session() {
    let package = unpack("cmi5");
    let lrs = Lrs::start();
    let page = launch_cmi5(&package, &lrs);
    page.await_prompt(LINUX.laptop_prompt);

    let record_keepalive = "const real = fetch;
        window.fetch = (address, init) => {
            if (init?.method === 'PUT') (window.kept ??= []).push(init.keepalive);
            return real(address, init);
        }";
    page.execute(record_keepalive, Vec::new());

    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("ls", CMU_PROMPT);
    page.wait_until("an `answered` statement", || lrs.verb_count("answered") > 0);

    assert!(page.eval::<bool>("kept.length > 1"));
    assert!(page.eval::<bool>("!kept.includes(true)"));
}

const UNAIDED: &str = "activate-linux-unaided";
const QUESTION: &str = "question-activate-linux-failed-test";

fn activate(page: &Page) {
    page.await_prompt(LINUX.laptop_prompt);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    // The ticket requires the password test before CMU quits.
    let change = LINUX.activation_lines().into_iter().take(6);
    for (line, prompt) in change.chain(LINUX.login_lines().into_iter().skip(1)) {
        page.run(&line, prompt);
    }
}

fn finish_unaided(page: &Page) {
    activate(page);
    page.click("I'm done");
    page.await_text("You did this without instructions");
}

/// Finishes the guided lesson, answers one question, and finishes the unaided version. Returns the
/// text of the answer.
fn answer_and_try_unaided(page: &Page) -> String {
    activate(page);
    page.with_element("document.querySelector('.question input')", async |field| {
        field.click().await
    });
    let answer = page.eval::<String>("document.querySelector('.question-option').textContent");
    for name in [
        "Check answer",
        "Continue",
        "Skip the questions",
        "Try it unaided",
    ] {
        page.click(name);
    }
    finish_unaided(page);
    answer
}

#[test]
#[ignore = "runs in `make test-long`"]
fn scorm_2004_receives_answer_and_unaided_result() {
    let package = unpack(SCORM_2004.package);
    let page = SCORM_2004.launch(&package, &json!({ "cmi.learner_id": "ann" }));
    let answer = answer_and_try_unaided(&page);
    let reported = close_scorm_lesson(&page);
    for (element, expected) in [
        ("cmi.interactions.0.id", QUESTION),
        ("cmi.interactions.0.learner_response", answer.as_str()),
        ("cmi.interactions.1.id", UNAIDED),
        ("cmi.interactions.1.result", "correct"),
        ("cmi.success_status", "passed"),
    ] {
        assert_eq!(reported[element], expected, "{reported}");
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn cmi5_receives_answer_and_unaided_result() {
    let package = unpack("cmi5");
    let lrs = Lrs::start();
    let page = launch_cmi5(&package, &lrs);
    let answer = answer_and_try_unaided(&page);
    let result = |id: &str| {
        page.wait_for(id, || {
            let mut statements = lrs.statements("answered").into_iter();
            let statement = statements.find(|it| it["object"]["definition"]["name"]["en"] == id)?;
            Some(statement["result"].clone())
        })
    };
    assert_eq!(result(QUESTION)["response"], answer);
    assert_eq!(result(UNAIDED)["success"], true);
    assert_eq!(lrs.violations(), Vec::<String>::new());
}

#[test]
#[ignore = "runs in `make test-long`"]
fn cmi5_reports_the_rest_after_a_repeated_verb_is_forbidden() {
    let package = unpack("cmi5");
    let lrs = Lrs::start();
    let page = launch_cmi5(&package, &lrs);
    page.wait_until("the record to be saved", || lrs.has_record());
    lrs.set_fault("PUT /xapi/statements", LrsFault::Unconfirmed);
    activate(&page);
    page.wait_until("a `completed` statement", || {
        lrs.verb_count("completed") > 0
    });
    page.with_element("document.querySelector('.question input')", async |field| {
        field.click().await
    });
    page.click("Check answer");
    page.leave();
    page.wait_until("the session to end", || lrs.verb_count("terminated") > 0);
    assert_eq!(lrs.verb_count("answered"), 0);

    lrs.clear_fault();
    page.goto(&new_lesson_session(&lrs));
    page.wait_until("an `answered` statement", || lrs.verb_count("answered") > 0);
    assert_eq!(["completed", "passed"].map(|it| lrs.verb_count(it)), [1, 1]);
    assert_eq!(lrs.violations(), Vec::<String>::new());
}

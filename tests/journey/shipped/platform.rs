//! Packages for learning platforms (`make scorm`): their manifests against the schemas of the standards, and each in a
//! real platform: launched, left half-way, continued with another profile, and completed.
//!
//! The platform for SCORM is `scorm-again`. That for cmi5 is in `lrs.rs`.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{
    lesson::{CMU, CONNECT, LINUX},
    page::Page,
    shipped::lrs::{Lrs, Trouble},
    site::built,
};

/// The page of the platform, in the folder of the package.
const PLATFORM: &str = "platform.html";

/// A tool that `scripts/setup` has installed.
fn tool(path: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join(".tools")
        .join(path);
    assert!(
        path.exists(),
        "{} is missing; this installs it: scripts/setup platforms",
        path.display()
    );
    path
}

/// A package, unpacked.
fn unpack(name: &str) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder for a while");
    let package = built()
        .with_file_name("packages")
        .join(format!("hsm-dojo-{name}.zip"));
    let done = Command::new("python3")
        .args(["-m", "zipfile", "-e"])
        .arg(&package)
        .arg(folder.path())
        .status();
    assert!(
        done.is_ok_and(|status| status.success()),
        "{}: `make scorm` makes it",
        package.display()
    );
    // The host of the tests has a page of the app in each folder.
    fs::copy(
        folder.path().join("hsm-dojo.html"),
        folder.path().join("index.html"),
    )
    .expect("a page");
    folder
}

#[test]
fn the_manifests_fit_their_schemas() {
    for (name, manifest) in [
        ("scorm12", "imsmanifest.xml"),
        ("scorm2004", "imsmanifest.xml"),
        ("cmi5", "cmi5.xml"),
    ] {
        let package = unpack(name);
        let output = Command::new("node")
            .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/journey/shipped/schemas.mjs"))
            .args([
                tool("node_modules/xmllint-wasm/index-node.js"),
                tool("scorm-schemas"),
            ])
            .args([name.into(), package.path().join(manifest)])
            .output()
            .expect("node runs the check");
        assert!(
            output.status.success(),
            "{name}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
}

/// An edition of SCORM, with the words for what is checked.
struct Edition {
    package: &'static str,
    /// The names of the class and of the object that a lesson looks for.
    api: [&'static str; 2],
    learner: &'static str,
    status: &'static str,
    step: &'static str,
    score: &'static str,
    time: &'static str,
    record_max: usize,
}

const SCORM_12: Edition = Edition {
    package: "scorm12",
    api: ["Scorm12API", "API"],
    learner: "cmi.core.student_id",
    status: "cmi.core.lesson_status",
    step: "cmi.core.lesson_location",
    score: "cmi.core.score.raw",
    time: "cmi.core.session_time",
    record_max: 4_096,
};

const SCORM_2004: Edition = Edition {
    package: "scorm2004",
    api: ["Scorm2004API", "API_1484_11"],
    learner: "cmi.learner_id",
    status: "cmi.success_status",
    step: "cmi.location",
    score: "cmi.score.scaled",
    time: "cmi.session_time",
    record_max: 64_000,
};

impl Edition {
    /// Launches the lesson in a browser with an empty profile. `before` is what the platform has kept.
    fn launch(&self, package: &TempDir, before: &Value) -> Page {
        self.write_platform(package, before, "");
        let page = Page::open_folder(package.path(), PLATFORM);
        page.enter_frame();
        page
    }

    /// Writes the page of the platform. `spoil` is done to its object first.
    fn write_platform(&self, package: &TempDir, before: &Value, spoil: &str) {
        let file = format!("{}.min.js", self.package);
        fs::copy(
            tool(&format!("node_modules/scorm-again/dist/{file}")),
            package.path().join(&file),
        )
        .expect("a script");
        let [class, object] = self.api;
        // The platform notes what it is told and with which errors it answers.
        let page = format!(
            "<!doctype html><title>Platform</title><link rel=icon href='data:,'><script src='{file}'></script><script>
            window.told = {{}};
            window.errors = [];
            const api = window.{object} = new {class}({{ logLevel: 5 }});
            api.loadFromFlattenedJSON({before}, '');
            for (const name of ['SetValue', 'LMSSetValue'].filter(name => name in api)) {{
                const set = api[name].bind(api);
                api[name] = (element, value) => {{
                    const answer = set(element, value);
                    if (answer === 'true') told[element] = value; else errors.push([element, value]);
                    return answer;
                }};
            }}
            {spoil}
            </script><iframe src='hsm-dojo.html?lesson=activate-linux' width=1400 height=860></iframe>"
        );
        fs::write(package.path().join(PLATFORM), page).expect("a page");
    }

    /// Closes the lesson. Returns what the platform was told.
    fn close(&self, page: &Page) -> Value {
        page.leave_frame();
        page.execute("document.querySelector('iframe').remove()", Vec::new());
        assert_eq!(
            page.execute("return errors", Vec::new()),
            json!([]),
            "the platform refuses nothing"
        );
        let told = page.execute("return told", Vec::new());
        // `scorm-again` takes any number as a score in SCORM 1.2.
        for (element, value) in told.as_object().expect("elements with their values") {
            let score: Option<f64> = value
                .as_str()
                .filter(|_| element.contains("score"))
                .map(|text| text.parse().unwrap());
            let most = if element.ends_with("scaled") {
                1.0
            } else {
                100.0
            };
            assert!(
                score.is_none_or(|score| (0.0..=most).contains(&score)),
                "{element} is {value}"
            );
        }
        told
    }

    fn check(&self) {
        let package = unpack(self.package);
        let mut kept = json!({ self.learner: "ann" });
        let page = self.launch(&package, &kept);
        page.await_prompt(LINUX.laptop);
        page.await_text("administrators can read your lab files");
        page.click(CONNECT);
        page.await_prompt(LINUX.instance);
        page.run(LINUX.start, CMU);
        page.run("ls", CMU);
        page.run("ls", CMU);
        let told = self.close(&page);
        drop(page);
        let interaction =
            ["0.id", "1.id"].map(|name| told[format!("cmi.interactions.{name}")].as_str());
        assert_eq!(interaction, [Some("mistake-shell-in-tool"), None], "{told}");
        assert_eq!(told[self.step], "list-users", "{told}");
        assert!(
            ["incomplete", "unknown"].contains(&told[self.status].as_str().unwrap_or_default()),
            "{told}"
        );
        assert_eq!(
            told[self.score],
            Value::Null,
            "there is no score before the end"
        );
        assert_ne!(told[self.time], Value::Null);
        let record = told["cmi.suspend_data"].as_str().expect("a record");
        assert!(
            (100..=self.record_max).contains(&record.len()),
            "{}",
            record.len()
        );

        kept["cmi.suspend_data"] = record.into();
        let page = self.launch(&package, &kept);
        page.await_prompt(CMU);
        for (line, prompt) in &LINUX.activation()[1..] {
            page.run(line, prompt);
        }
        page.await_text("Lesson complete");
        let told = self.close(&page);
        assert_eq!(told[self.status], "passed", "{told}");
        assert_eq!(
            told[self.score],
            if self.package == "scorm12" {
                "100"
            } else {
                "1.00"
            }
        );
        assert_eq!(page.complaints(), Vec::<String>::new());
    }

    /// A learner who has been shown the repair fails. The drill is an interaction, and the attempt is over.
    fn check_drill(&self, mastery: (&str, &str), ended: (&str, &str)) {
        let package = unpack(self.package);
        self.write_platform(
            &package,
            &json!({ self.learner: "ann", mastery.0: mastery.1 }),
            "",
        );
        let path = package.path().join(PLATFORM);
        let launching = fs::read_to_string(&path)
            .expect("a page")
            .replace("lesson=activate-linux", "drill=easy");
        fs::write(path, launching).expect("a page");
        let page = Page::open_folder(package.path(), PLATFORM);
        page.enter_frame();
        page.click(CONNECT);
        page.await_prompt(LINUX.instance);
        page.run(LINUX.start, CMU);
        page.run("listUsers", CMU);
        page.await_text("Here's the handoff sheet again");
        page.click("Show me");
        page.await_text("Your score is below");
        let id = page.ask::<String>("location.hash").replace("#/lesson/", "");
        let told = self.close(&page);
        assert!(
            id.starts_with("drill-easy-") && told["cmi.interactions.0.id"] == id,
            "{told}"
        );
        assert_eq!(
            [&told[self.status], &told[ended.0]],
            ["failed", ended.1],
            "{told}"
        );
    }

    /// Each function of the platform fails in turn. The learner continues, and is told where something is not taken.
    fn check_failures(&self) {
        let package = unpack(self.package);
        self.write_platform(&package, &json!({}), "");
        let page = Page::open_folder(package.path(), PLATFORM);
        let is_12 = self.package == "scorm12";
        for name in [
            "Initialize",
            "GetValue",
            "SetValue",
            "Commit",
            "GetLastError",
            "Terminate",
        ] {
            let is_told = !["GetLastError", "Terminate"].contains(&name);
            let name = match name {
                "Terminate" if is_12 => "LMSFinish".to_owned(),
                _ if is_12 => format!("LMS{name}"),
                _ => name.to_owned(),
            };
            let bodies = ["{ throw new Error('down') }", "'false'"];
            for body in &bodies[..if is_told { 2 } else { 1 }] {
                page.forget();
                self.write_platform(
                    &package,
                    &json!({ self.learner: "ann" }),
                    &format!("api.{name} = () => {body};"),
                );
                page.goto(PLATFORM);
                page.enter_frame();
                page.await_prompt(LINUX.laptop);
                page.click(CONNECT);
                page.await_prompt(LINUX.instance);
                if is_told {
                    // One note is always there: the platform gets the lab.
                    let is_warned = || page.text().matches("learning platform").count() > 1;
                    page.wait_for(&format!("a warning about {name}"), || {
                        is_warned().then_some(())
                    });
                }
                page.run("pwd", LINUX.instance);
                page.leave_frame();
                page.execute("document.querySelector('iframe').remove()", Vec::new());
                assert_eq!(page.complaints(), Vec::<String>::new(), "{name} {body}");
            }
        }
    }
}

#[test]
fn scorm_12_from_the_launch_to_the_score_with_two_profiles() {
    SCORM_12.check();
}

#[test]
fn scorm_2004_from_the_launch_to_the_score_with_two_profiles() {
    SCORM_2004.check();
}

#[test]
fn scorm_is_told_a_drill_and_that_a_failed_attempt_is_over() {
    SCORM_12.check_drill(
        ("cmi.student_data.mastery_score", "90"),
        ("cmi.core.exit", ""),
    );
    SCORM_2004.check_drill(("cmi.scaled_passing_score", "0.9"), ("cmi.exit", "normal"));
}

#[test]
fn a_platform_of_scorm_12_that_fails_at_each_call_stops_nobody() {
    SCORM_12.check_failures();
}

#[test]
fn a_platform_of_scorm_2004_that_fails_at_each_call_stops_nobody() {
    SCORM_2004.check_failures();
}

/// Launches the lesson in a browser with an empty profile.
fn launch_cmi5(package: &TempDir, lrs: &Lrs) -> Page {
    Page::open_folder(
        package.path(),
        &format!("hsm-dojo.html?lesson=activate-linux&{}", lrs.launch()),
    )
}

#[test]
fn cmi5_from_the_launch_to_the_score_with_two_profiles() {
    let (package, lrs) = (unpack("cmi5"), Lrs::start());
    let page = launch_cmi5(&package, &lrs);
    page.await_prompt(LINUX.laptop);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.leave();
    page.wait_for("the end of the session", || {
        (lrs.verbs() == ["initialized", "terminated"]).then_some(())
    });
    drop(page);

    let page = launch_cmi5(&package, &lrs);
    page.await_prompt(CMU);
    for (line, prompt) in &LINUX.activation()[1..] {
        page.run(line, prompt);
    }
    page.await_text("Lesson complete");
    page.wait_for("a passed lesson", || {
        lrs.verbs().contains(&"passed".to_owned()).then_some(())
    });
    page.click("Back to course");
    let verbs = page.wait_for("the redirect to the course", || lrs.verbs_at_return());
    assert_eq!(
        verbs[2..],
        ["initialized", "completed", "passed", "terminated"]
    );
    assert_eq!(lrs.complaints(), Vec::<String>::new());
}

#[test]
fn cmi5_is_told_a_mistake_and_a_failure_once_and_nothing_for_a_look() {
    let (package, lrs) = (unpack("cmi5"), Lrs::start());
    let launch = || format!("hsm-dojo.html?drill=easy&{}", lrs.launch());
    let await_end = |page: &Page, sessions| {
        page.leave();
        let ends = || {
            lrs.verbs()
                .iter()
                .filter(|verb| *verb == "terminated")
                .count()
        };
        page.wait_for("the end of the session", || {
            (ends() == sessions).then_some(())
        });
    };
    let page = Page::open_folder(package.path(), &launch());
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run("ls", CMU);
    page.run("listUsers", CMU);
    page.await_text("Here's the handoff sheet again");
    page.click("Show me");
    page.await_text("Your score is below");
    let count = |verb: &str| lrs.verbs().iter().filter(|other| *other == verb).count();
    page.wait_for("the mistake and the drill", || {
        (count("answered") == 2).then_some(())
    });
    await_end(&page, 1);
    assert_eq!(
        lrs.verbs().last_chunk(),
        Some(&["failed", "terminated"].map(str::to_owned))
    );
    page.goto(&launch());
    page.await_text("Lesson complete");
    await_end(&page, 2);
    assert_eq!(
        ["initialized", "answered", "completed", "failed"].map(count),
        [2, 2, 1, 1]
    );
    assert_eq!(lrs.complaints(), Vec::<String>::new());
}

#[test]
fn cmi5_redirects_to_the_course_even_if_the_session_cannot_be_ended() {
    let (package, lrs) = (unpack("cmi5"), Lrs::start());
    let page = launch_cmi5(&package, &lrs);
    page.await_prompt(LINUX.laptop);
    page.wait_for("the record", || lrs.has_record().then_some(()));
    lrs.fail(Some(("/xapi/", Trouble::Dropped)));
    page.click("Back to course");
    assert_eq!(
        page.wait_for("the redirect to the course", || lrs.verbs_at_return()),
        ["initialized"]
    );
}

#[test]
fn a_platform_of_cmi5_that_fails_is_told_later() {
    let package = unpack("cmi5");
    for trouble in [Trouble::Status(500), Trouble::Dropped, Trouble::Hangs] {
        let lrs = Lrs::start();
        lrs.fail(Some(("PUT", trouble)));
        let page = launch_cmi5(&package, &lrs);
        page.await_prompt(LINUX.laptop);
        page.click(CONNECT);
        page.await_prompt(LINUX.instance);
        if trouble != Trouble::Hangs {
            page.await_text("Couldn't send your latest progress to the learning platform.");
        }
        lrs.fail(None);
        page.goto(&format!(
            "hsm-dojo.html?lesson=activate-linux&{}",
            lrs.launch()
        ));
        page.await_prompt(LINUX.instance);
        page.wait_for("the record", || lrs.has_record().then_some(()));
        assert_eq!(lrs.complaints(), Vec::<String>::new());
    }
}

#[test]
fn a_platform_of_cmi5_that_fails_at_the_launch_stops_nobody() {
    let package = unpack("cmi5");
    // The token, the data of the launch, and the record.
    for request in [
        "POST",
        "LMS.LaunchData",
        "GET /xapi/activities/state?activityId",
    ] {
        let lrs = Lrs::start();
        lrs.fail(Some((request, Trouble::Status(500))));
        let page = launch_cmi5(&package, &lrs);
        page.await_prompt(LINUX.laptop);
        page.await_text("The learning platform isn't responding");
        page.click(CONNECT);
        page.await_prompt(LINUX.instance);
        lrs.fail(None);
        page.goto(&format!(
            "hsm-dojo.html?lesson=activate-linux&{}",
            lrs.launch()
        ));
        page.await_prompt(LINUX.instance);
        page.wait_for("the record", || lrs.has_record().then_some(()));
        assert_eq!(lrs.complaints(), Vec::<String>::new());
    }
}

#[test]
fn with_cmi5_what_is_under_way_leaves_room_for_the_requests_at_the_end() {
    let (package, lrs) = (unpack("cmi5"), Lrs::start());
    let page = launch_cmi5(&package, &lrs);
    page.await_prompt(LINUX.laptop);
    let watch = "const real = fetch;
        window.fetch = (address, init) => {
            if (init?.method === 'PUT') (window.kept ??= []).push(init.keepalive);
            return real(address, init);
        }";
    page.execute(watch, Vec::new());
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run("ls", CMU);
    page.wait_for("a statement", || {
        lrs.verbs().contains(&"answered".to_owned()).then_some(())
    });
    assert!(page.ask::<bool>("kept.length > 1 && !kept.includes(true)"));
}

//! Checks every page's accessibility with axe-core, which `make audit` installs.

use std::{collections::BTreeMap, fs};

use dojo_test_support::root;
use serde_json::{Value, json};

use crate::{
    check, effort,
    lesson::{CMU_PROMPT, CONFIRM_PROMPT, CONNECT_BUTTON, LINUX, PASSWORD_PROMPT, WINDOWS},
    page::Page,
    surprises,
};

/// A page in a particular state, ready to be audited.
struct Scene {
    /// Identifies the scene in failure messages.
    name: &'static str,
    route: &'static str,
    /// Puts the page in the state to audit, after `route` has loaded.
    setup: fn(&Page),
}

const EXAM_ROUTE: &str = "#/lesson/activate-linux?exam=30";

const SCENES: &[Scene] = &[
    Scene {
        name: "the home page",
        route: "#/",
        setup: |page| page.await_text("Courses"),
    },
    Scene {
        name: "a course",
        route: "#/course/build-a-cluster",
        setup: |page| page.await_button("Start course"),
    },
    Scene {
        name: "a course summary",
        route: "#/summary/build-a-cluster",
        setup: |page| page.await_text("Lessons remaining"),
    },
    Scene {
        name: "an unaided lesson",
        route: "#/lesson/activate-linux-unaided",
        setup: |page| page.await_prompt(LINUX.laptop_prompt),
    },
    Scene {
        name: "a reference search",
        route: "#/reference",
        setup: |page| {
            page.await_text("Common questions");
            page.execute(
                "document.querySelector('main textarea').focus()",
                Vec::new(),
            );
            page.send_keys("changePswd");
            page.await_text("In CloudHSM CLI");
        },
    },
    Scene {
        name: "an error in the reference",
        route: "#/reference/error/user-missing",
        setup: |page| page.await_text("Wording in each tool"),
    },
    Scene {
        name: "the reference before a search",
        route: "#/reference",
        setup: |page| page.await_text("Common questions"),
    },
    Scene {
        name: "a similar match in the reference",
        route: "#/reference",
        setup: |page| {
            page.await_text("Common questions");
            page.execute(
                "document.querySelector('main textarea').focus()",
                Vec::new(),
            );
            page.send_keys("HSM Error: This user");
            page.await_text("Similar match");
        },
    },
    Scene {
        name: "an answer in the reference",
        route: "#/reference/answer/lost-ca-key",
        setup: |page| page.await_text("Related"),
    },
    Scene {
        name: "a guide with screenshots",
        route: "#/reference/guide/learners",
        setup: |page| page.await_text("On this page"),
    },
    Scene {
        name: "a guide with code and warnings",
        route: "#/reference/guide/pkcs11/java",
        setup: |page| page.await_text("On this page"),
    },
    Scene {
        name: "the runbook list",
        route: "#/runbooks",
        setup: |page| page.await_text("Built-in runbooks"),
    },
    Scene {
        name: "the steps that check a cluster",
        route: "#/check",
        setup: |page| page.await_button("See a sample report"),
    },
    Scene {
        name: "the sample report",
        route: "#/check",
        setup: |page| {
            page.click("See a sample report");
            page.await_text("Files and checksums");
        },
    },
    Scene {
        name: "a real cluster's review",
        route: "#/check",
        setup: check::add_sample,
    },
    Scene {
        name: "a failed rehearsal",
        route: "#/rehearse",
        setup: |page| {
            page.click("Try a sample with mistakes");
            page.click("Run the rest");
            page.await_button("Edit and retry");
        },
    },
    Scene {
        name: "the practice page",
        route: "#/practice",
        setup: |page| page.await_text("Drills"),
    },
    Scene {
        name: "the Linux lesson",
        route: LINUX.route,
        setup: |page| page.await_prompt(LINUX.laptop_prompt),
    },
    Scene {
        name: "the Windows lesson",
        route: WINDOWS.route,
        setup: |page| page.await_prompt(WINDOWS.laptop_prompt),
    },
    Scene {
        name: "a hint",
        route: LINUX.route,
        setup: |page| page.click("Hint"),
    },
    Scene {
        name: "a CMU session",
        route: LINUX.route,
        setup: list_users,
    },
    Scene {
        name: "a coach note",
        route: LINUX.route,
        setup: trigger_coach_note,
    },
    Scene {
        name: "a dead end",
        route: LINUX.route,
        setup: lock_out,
    },
    Scene {
        name: "a hidden prompt",
        route: LINUX.route,
        setup: reach_password_prompt,
    },
    Scene {
        name: "a confirmation prompt",
        route: LINUX.route,
        setup: reach_confirm_prompt,
    },
    Scene {
        name: "a finished lesson",
        route: WINDOWS.route,
        setup: finish_lesson,
    },
    Scene {
        name: "the home page with a completed lesson",
        route: WINDOWS.route,
        setup: finish_lesson_and_go_home,
    },
    Scene {
        name: "the sandbox",
        route: "#/sandbox",
        setup: |page| page.await_prompt(LINUX.instance_prompt),
    },
    Scene {
        name: "the sandbox with three HSMs",
        route: "#/sandbox?preset=three-hsms",
        setup: |page| page.await_prompt(LINUX.instance_prompt),
    },
    Scene {
        name: "registered keys",
        route: "#/lesson/quorum-in-use",
        setup: |page| page.await_prompt(LINUX.laptop_prompt),
    },
    Scene {
        name: "a hidden diagram",
        route: "#/lesson/repair-closed-port",
        setup: |page| {
            page.click("Diagram");
            page.await_text("Hidden for now");
        },
    },
    Scene {
        name: "an empty account",
        route: "#/sandbox?preset=empty-account",
        setup: |page| page.await_text("No cluster yet"),
    },
    Scene {
        name: "the preset picker",
        route: "#/sandbox",
        setup: |page| page.click("Change preset"),
    },
    Scene {
        name: "the keys",
        route: "#/sandbox?preset=keys",
        setup: |page| page.click("Keys"),
    },
    Scene {
        name: "the audit log",
        route: "#/sandbox?preset=single",
        setup: |page| page.click("Audit log"),
    },
    Scene {
        name: "the files",
        route: "#/sandbox?preset=single",
        setup: |page| page.click("Files"),
    },
    Scene {
        name: "the commands",
        route: "#/sandbox?preset=single",
        setup: |page| page.click("Commands"),
    },
    Scene {
        name: "the faults",
        route: "#/sandbox?preset=three-hsms",
        setup: |page| page.click("Faults"),
    },
    Scene {
        name: "a search in a second terminal",
        route: "#/sandbox",
        setup: search_in_second_terminal,
    },
    Scene {
        name: "the readiness review",
        route: "#/sandbox?preset=keys",
        setup: |page| page.click("Review"),
    },
    Scene {
        name: "the chain of trust",
        route: "#/sandbox?preset=new-client",
        setup: |page| page.click("Trust"),
    },
    Scene {
        name: "a runbook",
        route: "#/runbook/activate-linux",
        setup: |page| page.await_text("Before you start"),
    },
    Scene {
        name: "a runbook with a changed value that's malformed",
        route: "#/runbook/activate-linux",
        setup: |page| {
            let type_address = |text| {
                page.execute(
                    "document.querySelector('[name=CLIENT_IP]').focus()",
                    Vec::new(),
                );
                page.send_keys(text);
            };
            page.await_button("Clear runbook");
            type_address("10.0.0.10");
            page.execute(
                "document.querySelector('#runbook-connect [type=checkbox]').click()",
                Vec::new(),
            );
            type_address("/32");
            page.await_text("Enter only an IP address");
            page.await_text("CLIENT_IP was 10.0.0.10.");
        },
    },
    Scene {
        name: "the course runbook",
        route: "#/runbook/build-a-cluster",
        setup: |page| page.await_text("Related runbooks"),
    },
    Scene {
        name: "a runbook's practice lab",
        route: "#/lesson/practice-tear-down",
        setup: |page| page.await_button("Check off"),
    },
    Scene {
        name: "a failed step in a surprise",
        route: surprises::WRONG_ACCOUNT,
        setup: surprises::open_advice,
    },
    Scene {
        name: "a surprise's debrief",
        route: "#/lesson/practice-activate-linux-4",
        setup: surprises::open_debrief,
    },
    Scene {
        name: "the worksheet",
        route: "#/worksheet",
        setup: |page| page.await_text("Password worksheet"),
    },
    Scene {
        name: "the exam rules",
        route: EXAM_ROUTE,
        setup: |page| page.await_text("You have 30 minutes"),
    },
    Scene {
        name: "an exam in progress",
        route: EXAM_ROUTE,
        setup: start_exam,
    },
    Scene {
        name: "a confirmation dialog",
        route: EXAM_ROUTE,
        setup: ask_to_submit_exam,
    },
    Scene {
        name: "a result",
        route: EXAM_ROUTE,
        setup: submit_exam,
    },
    Scene {
        name: "the sample class",
        route: "#/instructors/results",
        setup: open_sample_class,
    },
    Scene {
        name: "a course's grades",
        route: "#/instructors/results",
        setup: |page| {
            let sample = concat!(
                env!("CARGO_MANIFEST_DIR"),
                "/../tests/samples/course_result_1.json"
            );
            page.choose_file(&std::fs::canonicalize(sample).unwrap());
            page.await_text("Most missed questions");
        },
    },
    Scene {
        name: "a learner's transcript",
        route: "#/instructors/results",
        setup: |page| {
            open_sample_class(page);
            page.click("Details: Learner A");
            page.await_text("aws-cloudhsm > user list");
        },
    },
    Scene {
        name: "the task editor",
        route: "#/instructors/task?preset=single",
        setup: |page| page.await_text("Capture starting state"),
    },
    Scene {
        name: "a task's instructions",
        route: "#/instructors/task?preset=three-hsms",
        setup: |page| {
            page.await_text("Set up the starting state");
            page.click("2. Instructions");
        },
    },
    Scene {
        name: "the lesson format reference",
        route: "#/instructors/reference",
        setup: |page| page.await_text("Lesson format reference"),
    },
    Scene {
        name: "the tasks",
        route: "#/tasks",
        setup: |page| page.await_text("Your tasks"),
    },
    Scene {
        name: "the instructor overview",
        route: "#/instructors",
        setup: |page| page.await_text("Copy link"),
    },
    Scene {
        name: "the answer key",
        route: "#/instructors/answers",
        setup: |page| page.await_text("Users drill 8"),
    },
    Scene {
        name: "the settings",
        route: "#/",
        setup: |page| page.click("Settings"),
    },
    Scene {
        name: "an unknown route",
        route: "#/nowhere",
        setup: |page| page.await_text("nowhere"),
    },
    Scene {
        name: "the crash page",
        route: LINUX.route,
        setup: crash_app,
    },
];

/// A combination of the app's theme setting and the operating system's display preferences.
struct Theme {
    /// Identifies the theme in failure messages.
    name: &'static str,
    /// The value of the root element's `data-theme` attribute.
    setting: &'static str,
    media_features: &'static [(&'static str, &'static str)],
}

const THEMES: &[Theme] = &[
    Theme {
        name: "light",
        setting: "system",
        media_features: &[("prefers-color-scheme", "light")],
    },
    Theme {
        name: "dark",
        setting: "system",
        media_features: &[("prefers-color-scheme", "dark")],
    },
    Theme {
        name: "light, more contrast",
        setting: "system",
        media_features: &[
            ("prefers-color-scheme", "light"),
            ("prefers-contrast", "more"),
        ],
    },
    Theme {
        name: "dark, more contrast",
        setting: "system",
        media_features: &[
            ("prefers-color-scheme", "dark"),
            ("prefers-contrast", "more"),
        ],
    },
    Theme {
        name: "light, forced colors",
        setting: "system",
        media_features: &[
            ("prefers-color-scheme", "light"),
            ("forced-colors", "active"),
        ],
    },
    Theme {
        name: "dark, forced colors",
        setting: "system",
        media_features: &[
            ("prefers-color-scheme", "dark"),
            ("forced-colors", "active"),
        ],
    },
    Theme {
        name: "light on a dark system",
        setting: "light",
        media_features: &[("prefers-color-scheme", "dark")],
    },
    Theme {
        name: "dark on a light system",
        setting: "dark",
        media_features: &[("prefers-color-scheme", "light")],
    },
    Theme {
        name: "high contrast on a light system",
        setting: "contrast",
        media_features: &[("prefers-color-scheme", "light")],
    },
    Theme {
        name: "high contrast on a dark system",
        setting: "contrast",
        media_features: &[("prefers-color-scheme", "dark")],
    },
];

/// The panes that a phone shows one at a time.
const PANES: [&str; 3] = ["Lesson", "Terminal", "Cluster"];

/// The axe rules that depend on color. Themes change only colors, so no other rule needs to be
/// checked in more than one theme.
const COLOR_RULES: [&str; 2] = ["color-contrast", "link-in-text-block"];

/// The body of a JavaScript function that runs axe and returns one message for each element that
/// violates a rule. The function's `rules` parameter lists the rules to check; `null` means all.
///
/// In forced-colors mode, Chromium reports the forced color as `color` but still reports the page's
/// own color as `-webkit-text-fill-color`, which axe reads first. The script temporarily overrides
/// lookups of that property so that axe sees the forced color.
const RUN_AXE: &str = "
    const given = CSSStyleDeclaration.prototype.getPropertyValue;
    if (matchMedia('(forced-colors: active)').matches)
        CSSStyleDeclaration.prototype.getPropertyValue = function (name) {
            return given.call(this, name === '-webkit-text-fill-color' ? 'color' : name);
        };
    const chosen = rules && { runOnly: { type: 'rule', values: rules } };
    const { violations } = await axe.run(document, { resultTypes: ['violations'], ...chosen });
    CSSStyleDeclaration.prototype.getPropertyValue = given;
    return violations.flatMap(({ id, nodes }) =>
        nodes.map(({ target, failureSummary }) =>
            [id, target.join(' '), failureSummary].join(': ')));";

#[test]
fn lessons_pass_axe() {
    assert_no_findings(SCENES.iter().filter(|scene| is_lesson(scene)));
}

#[test]
fn even_other_pages_pass_axe() {
    assert_no_findings(other_pages().step_by(2));
}

#[test]
fn odd_other_pages_pass_axe() {
    assert_no_findings(other_pages().skip(1).step_by(2));
}

fn other_pages() -> impl Iterator<Item = &'static Scene> {
    SCENES.iter().filter(|scene| !is_lesson(scene))
}

fn is_lesson(scene: &Scene) -> bool {
    scene.route.starts_with("#/lesson/")
}

fn assert_no_findings(scenes: impl Iterator<Item = &'static Scene>) {
    let page = Page::open("#/");
    let mut findings = Vec::new();
    for scene in scenes {
        page.clear_local_storage();
        page.goto(scene.route);
        (scene.setup)(&page);
        findings.extend(axe_findings(&page, scene.name));
    }
    assert!(findings.is_empty(), "{findings:#?}");
}

#[test]
fn phone_layout_passes_axe() {
    let page = Page::open(LINUX.route);
    page.emulate_phone(360);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM CO admin password", CMU_PROMPT);

    let mut findings = Vec::new();
    for pane in PANES {
        page.click(pane);
        findings.extend(axe_findings(&page, pane));
    }
    assert!(findings.is_empty(), "{findings:#?}");
}

/// Runs axe on the current page. Returns the affected themes for each finding. Each finding's text
/// is prefixed with `scene` to identify the page state.
///
/// The first theme is checked against every rule. Only a run at full effort checks the others, which
/// need just the [`COLOR_RULES`].
fn axe_findings(page: &Page, scene: &str) -> BTreeMap<String, Vec<&'static str>> {
    page.execute(&read_npm_file("axe-core/axe.min.js"), Vec::new());

    let mut findings = BTreeMap::<String, Vec<_>>::new();
    let themes = THEMES.iter().take(effort::select(1, 1, THEMES.len()));
    for (index, theme) in themes.enumerate() {
        page.emulate_media(theme.media_features);
        page.execute(
            &format!(
                "document.documentElement.dataset.theme = '{}'",
                theme.setting
            ),
            Vec::new(),
        );

        let rules = if index == 0 {
            Value::Null
        } else {
            json!(COLOR_RULES)
        };
        let result = page.execute(
            &format!("return (async rules => {{ {RUN_AXE} }})(arguments[0])"),
            vec![rules],
        );
        let violations: Vec<String> =
            serde_json::from_value(result).expect("the script should return an array of strings");
        for violation in violations {
            findings
                .entry(format!("{scene}: {violation}"))
                .or_default()
                .push(theme.name);
        }
    }
    findings
}

fn open_sample_class(page: &Page) {
    page.click("Explore a sample class");
    page.await_text("Most missed goal");
}

fn start_exam(page: &Page) {
    page.click("Start exam");
    page.await_prompt(LINUX.laptop_prompt);
}

fn ask_to_submit_exam(page: &Page) {
    start_exam(page);
    page.run("pwd", LINUX.laptop_prompt);
    page.click("Submit");
    page.await_button("Submit exam");
}

fn submit_exam(page: &Page) {
    ask_to_submit_exam(page);
    page.click("Submit exam");
    page.await_text("Your name");
}

fn search_in_second_terminal(page: &Page) {
    page.click("Open another terminal");
    page.click("Search");
}

fn list_users(page: &Page) {
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);
}

fn trigger_coach_note(page: &Page) {
    list_users(page);
    page.run("loginHSM CO admin password", CMU_PROMPT);
    page.await_button("Dismiss message");
}

fn lock_out(page: &Page) {
    list_users(page);
    for _ in 0..6 {
        page.run("loginHSM PRECO admin wrong", CMU_PROMPT);
    }
    page.await_button("Undo last command");
}

fn reach_confirm_prompt(page: &Page) {
    list_users(page);
    page.run("loginHSM PRECO admin password", CMU_PROMPT);
    page.run("changePswd PRECO admin something", CONFIRM_PROMPT);
}

fn reach_password_prompt(page: &Page) {
    list_users(page);
    page.run("loginHSM PRECO admin -hpswd", PASSWORD_PROMPT);
}

fn finish_lesson(page: &Page) {
    page.click(CONNECT_BUTTON);
    page.await_prompt(WINDOWS.instance_prompt);
    for (line, prompt) in WINDOWS.all_lines() {
        page.run(&line, prompt);
    }
    page.await_text("Lesson complete");
}

fn finish_lesson_and_go_home(page: &Page) {
    finish_lesson(page);
    page.click("Skip the questions");
    page.click("More options");
    page.click("All lessons");
    page.await_text("In progress");
}

/// Crashes the app by breaking a DOM method, then pressing Enter to force a render.
fn crash_app(page: &Page) {
    page.await_prompt(LINUX.laptop_prompt);
    page.type_text("pwd");
    page.execute(
        "Node.prototype.insertBefore = () => { throw new Error('broken by a test') }",
        Vec::new(),
    );
    page.press(thirtyfour::Key::Enter);
    page.await_text("HSM Dojo stopped working");
}

/// Reads a file from an installed npm package. `path` is relative to `node_modules`.
fn read_npm_file(path: &str) -> String {
    let path = root().join(".tools/node_modules").join(path);
    fs::read_to_string(&path).unwrap_or_else(|error| {
        panic!(
            "{}: {error}; run `make audit` to install it",
            path.display()
        )
    })
}

//! axe-core on every page in every theme. `make audit` fetches it.

use std::{collections::BTreeMap, fs, path::PathBuf};

use serde_json::{Value, json};

use crate::{
    lesson::{CMU, CONFIRM, CONNECT, HIDDEN, LINUX, Lesson, WINDOWS},
    page::Page,
};

/// A state of the page to audit.
struct Scene {
    /// Its name in a failure.
    name: &'static str,
    /// Its address.
    route: &'static str,
    /// The actions that lead from that address to the state.
    way: fn(&Page),
}

/// Every page with its states.
const SCENES: &[Scene] = &[
    Scene {
        name: "lessons",
        route: "#/",
        way: |page| page.await_text("Lessons"),
    },
    Scene {
        name: "a lesson at its start",
        route: LINUX.route,
        way: |page| page.await_prompt(LINUX.laptop),
    },
    Scene {
        name: "the other lesson",
        route: WINDOWS.route,
        way: |page| page.await_prompt(WINDOWS.laptop),
    },
    Scene {
        name: "a hint",
        route: LINUX.route,
        way: |page| page.click("Hint"),
    },
    Scene {
        name: "a running utility",
        route: LINUX.route,
        way: |page| _ = list_users(page),
    },
    Scene {
        name: "a coach's note",
        route: LINUX.route,
        way: make_a_mistake,
    },
    Scene {
        name: "a dead end",
        route: LINUX.route,
        way: lock_out,
    },
    Scene {
        name: "a hidden prompt",
        route: LINUX.route,
        way: hide_what_is_typed,
    },
    Scene {
        name: "a prompt that asks",
        route: LINUX.route,
        way: ask_to_confirm,
    },
    Scene {
        name: "a finished lesson",
        route: WINDOWS.route,
        way: finish,
    },
    Scene {
        name: "lessons with one completed",
        route: WINDOWS.route,
        way: finish_and_leave,
    },
    Scene {
        name: "the sandbox",
        route: "#/sandbox",
        way: |page| page.await_prompt(LINUX.instance),
    },
    Scene {
        name: "a sandbox of many",
        route: "#/sandbox?preset=three-hsms",
        way: |page| page.await_prompt(LINUX.instance),
    },
    Scene {
        name: "registered keys",
        route: "#/lesson/quorum-in-use",
        way: |page| page.await_prompt(LINUX.laptop),
    },
    Scene {
        name: "an account",
        route: "#/lesson/repair-closed-port",
        way: |page| page.await_text("Security group"),
    },
    Scene {
        name: "the keys",
        route: "#/sandbox?preset=keys",
        way: |page| page.click("Keys"),
    },
    Scene {
        name: "the audit log",
        route: "#/sandbox?preset=single",
        way: |page| page.click("Audit log"),
    },
    Scene {
        name: "the files",
        route: "#/sandbox?preset=single",
        way: |page| page.click("Files"),
    },
    Scene {
        name: "the commands",
        route: "#/sandbox?preset=single",
        way: |page| page.click("Commands"),
    },
    Scene {
        name: "the faults",
        route: "#/sandbox?preset=three-hsms",
        way: |page| page.click("Faults"),
    },
    Scene {
        name: "a search in a second terminal",
        route: "#/sandbox",
        way: search_in_second,
    },
    Scene {
        name: "the worksheet",
        route: "#/worksheet",
        way: |page| page.await_text("Password worksheet"),
    },
    Scene {
        name: "the rules of an examination",
        route: EXAM,
        way: |page| page.await_text("You have 30 minutes"),
    },
    Scene {
        name: "an examination",
        route: EXAM,
        way: |page| _ = begin(page),
    },
    Scene {
        name: "a result",
        route: EXAM,
        way: hand_in,
    },
    Scene {
        name: "a task that is made",
        route: "#/sandbox?preset=single",
        way: |page| page.click("Create task"),
    },
    Scene {
        name: "the tasks",
        route: "#/tasks",
        way: |page| page.await_text("Your tasks"),
    },
    Scene {
        name: "for instructors",
        route: "#/instructors",
        way: |page| page.await_text("Copy link"),
    },
    Scene {
        name: "the answer key",
        route: "#/instructors/answers",
        way: |page| page.await_text("Drill 8"),
    },
    Scene {
        name: "the settings",
        route: "#/",
        way: |page| page.click("Settings"),
    },
    Scene {
        name: "an unknown address",
        route: "#/nowhere",
        way: |page| page.await_text("nowhere"),
    },
    Scene {
        name: "a failure of the app",
        route: LINUX.route,
        way: break_the_app,
    },
];

/// A look of the page: its name, the chosen theme, and the media features.
type Theme = (
    &'static str,
    &'static str,
    &'static [(&'static str, &'static str)],
);

const THEMES: &[Theme] = &[
    ("light", "system", &[("prefers-color-scheme", "light")]),
    ("dark", "system", &[("prefers-color-scheme", "dark")]),
    (
        "light, more contrast",
        "system",
        &[
            ("prefers-color-scheme", "light"),
            ("prefers-contrast", "more"),
        ],
    ),
    (
        "dark, more contrast",
        "system",
        &[
            ("prefers-color-scheme", "dark"),
            ("prefers-contrast", "more"),
        ],
    ),
    (
        "light, colours of the system",
        "system",
        &[
            ("prefers-color-scheme", "light"),
            ("forced-colors", "active"),
        ],
    ),
    (
        "dark, colours of the system",
        "system",
        &[
            ("prefers-color-scheme", "dark"),
            ("forced-colors", "active"),
        ],
    ),
    (
        "light on a dark system",
        "light",
        &[("prefers-color-scheme", "dark")],
    ),
    (
        "dark on a light system",
        "dark",
        &[("prefers-color-scheme", "light")],
    ),
    (
        "high contrast on a light system",
        "contrast",
        &[("prefers-color-scheme", "light")],
    ),
    (
        "high contrast on a dark system",
        "contrast",
        &[("prefers-color-scheme", "dark")],
    ),
];

/// Panes that have the whole window on a phone.
const PANES: [&str; 3] = ["Lesson", "Terminal", "Cluster"];

/// The rules whose results depend on colours. The themes differ in nothing else.
const RULES_OF_COLOUR: [&str; 2] = ["color-contrast", "link-in-text-block"];

/// Script that returns the findings of `axe.run`, a line for each element: of all rules, or of the given ones. With
/// forced colours, Chromium reports them as `color`, but still reports the page's own colour as the fill of the text,
/// which axe reads first.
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
        nodes.map(({ target, failureSummary }) => [id, target.join(' '), failureSummary].join(': ')));";

#[test]
fn axe_finds_nothing_in_any_lesson_in_any_theme() {
    assert_no_findings(SCENES.iter().filter(|scene| is_lesson(scene)));
}

#[test]
fn axe_finds_nothing_on_any_other_page_in_any_theme() {
    assert_no_findings(SCENES.iter().filter(|scene| !is_lesson(scene)));
}

fn is_lesson(scene: &Scene) -> bool {
    scene.route.starts_with("#/lesson/")
}

fn assert_no_findings(scenes: impl Iterator<Item = &'static Scene>) {
    let page = Page::open("#/");
    let mut findings = Vec::new();
    for scene in scenes {
        page.forget();
        page.goto(scene.route);
        (scene.way)(&page);
        findings.extend(axe_in_every_theme(&page, scene.name));
    }
    assert!(findings.is_empty(), "{findings:#?}");
}

#[test]
fn axe_finds_nothing_on_a_phone() {
    let page = Page::open(LINUX.route);
    page.shrink(360);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run("loginHSM CO admin password", CMU);
    let findings: Vec<_> = PANES
        .into_iter()
        .flat_map(|pane| {
            page.click(pane);
            axe_in_every_theme(&page, pane)
        })
        .collect();
    assert!(findings.is_empty(), "{findings:#?}");
}

/// Runs axe on the present page in every theme: all rules in the first one. Each finding has the themes in which it was
/// found.
fn axe_in_every_theme(page: &Page, scene: &str) -> BTreeMap<String, Vec<&'static str>> {
    page.execute(&tool("axe-core/axe.min.js"), Vec::new());
    let mut findings = BTreeMap::<String, Vec<_>>::new();
    for (index, (theme, chosen, features)) in THEMES.iter().enumerate() {
        page.emulate(features);
        page.execute(
            &format!("document.documentElement.dataset.theme = '{chosen}'"),
            Vec::new(),
        );
        let rules = if index == 0 {
            Value::Null
        } else {
            json!(RULES_OF_COLOUR)
        };
        let found = page.execute(
            &format!("return (async rules => {{ {RUN_AXE} }})(arguments[0])"),
            vec![rules],
        );
        let found: Vec<String> = serde_json::from_value(found).expect("findings in words");
        for finding in found {
            findings
                .entry(format!("{scene}: {finding}"))
                .or_default()
                .push(*theme);
        }
    }
    findings
}

const EXAM: &str = "#/lesson/activate-linux?exam=30";

fn begin(page: &Page) -> &Page {
    page.click("Start exam");
    page.await_prompt(LINUX.laptop);
    page
}

fn hand_in(page: &Page) {
    begin(page).run("pwd", LINUX.laptop);
    page.execute("window.confirm = () => true", Vec::new());
    page.click("Submit");
    page.await_text("Your name");
}

fn search_in_second(page: &Page) {
    page.click("Open another terminal");
    page.click("Search");
}

fn list_users(page: &Page) -> &Page {
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run("listUsers", CMU);
    page
}

fn make_a_mistake(page: &Page) {
    list_users(page).run("loginHSM CO admin password", CMU);
    page.await_button("Dismiss message");
}

fn lock_out(page: &Page) {
    list_users(page);
    for _ in 0..6 {
        page.run("loginHSM PRECO admin wrong", CMU);
    }
    page.await_button("Undo last command");
}

fn ask_to_confirm(page: &Page) {
    list_users(page).run("loginHSM PRECO admin password", CMU);
    page.run("changePswd PRECO admin something", CONFIRM);
}

fn hide_what_is_typed(page: &Page) {
    list_users(page).run("loginHSM PRECO admin -hpswd", HIDDEN);
}

fn finish(page: &Page) {
    let lesson: &Lesson = &WINDOWS;
    page.click(CONNECT);
    page.await_prompt(lesson.instance);
    for (line, prompt) in lesson.activation().into_iter().chain(lesson.proof()) {
        page.run(&line, prompt);
    }
    page.await_text("Lesson complete");
}

fn finish_and_leave(page: &Page) {
    finish(page);
    page.click("All lessons");
    page.await_text("Completed");
}

/// Removes what the app needs, so that it fails at the next change of the page: at Enter, if not earlier.
fn break_the_app(page: &Page) {
    page.await_prompt(LINUX.laptop);
    page.type_text("pwd");
    page.execute(
        "Node.prototype.insertBefore = () => { throw new Error('broken by a test') }",
        Vec::new(),
    );
    page.press(thirtyfour::Key::Enter);
    page.await_text("HSM Dojo stopped working");
}

/// Returns a file of an npm package.
fn tool(path: &str) -> String {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR"))
        .join(".tools/node_modules")
        .join(path);
    fs::read_to_string(&path)
        .unwrap_or_else(|error| panic!("{}: {error}; `make audit` fetches it", path.display()))
}

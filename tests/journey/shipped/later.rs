//! What comes after the first screen, in parts. What is done before its part has come waits for it. Where a
//! part does not arrive, the page says so, and another try brings it.

use thirtyfour::Key;

use crate::{
    lesson::{CMU, CONNECT, LINUX, WINDOWS},
    page::Page,
    site::Fault,
};

/// What the names of the files have: of all parts, of the tools, and of the rest.
const FILE: &str = "hsm-dojo-later-";
const TOOLS: &str = "-later-tools-";
const REST: &str = "-later-rest-";
const MISSING: &str = "Couldn't load this part of HSM Dojo";

/// Download limits in compressed KB. They only catch accidents, such as a large dependency in the first chunk: raise
/// them when a feature or a simpler design needs more room.
const FIRST_PROMPT_KB_MAX: f64 = 950.0;
const FIRST_TOOL_OUTPUT_KB_MAX: f64 = 1_350.0;

#[test]
fn what_is_done_before_it_has_come_is_carried_out_in_its_order() {
    let page = Page::open_impatient();
    page.site().spoil(Some((FILE, Fault::Hangs)));
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    page.type_text("dropped\n");
    page.await_text("1 line queued");
    page.press_with(Key::Control, "c");
    page.type_text("pwd\n");
    page.click(CONNECT);
    page.type_text("pwd\nls -");
    page.await_text("2 lines queued");
    page.await_text("Loading…");
    page.site().spoil(None);
    page.await_prompt(LINUX.instance);
    page.await_entry("ls -");
    let output = page.output();
    let shown: Vec<_> = output
        .lines()
        .filter(|line| line.starts_with("/home/") || line.contains("dropped"))
        .collect();
    assert_eq!(shown, ["/home/learner", "/home/ec2-user"], "{output}");
    page.await_parts();
    assert!(!page.text().contains("Loading…") && !page.text().contains(MISSING));
    assert_eq!(page.complaints(), Vec::<String>::new());
}

#[test]
fn the_download_size_stays_within_its_limits() {
    let page = Page::open_impatient();
    for (lesson, other_shell) in [(LINUX, "-later-windows-"), (WINDOWS, "-later-linux-")] {
        // Holding back the later chunks shows that the app gets this far without them.
        page.forget_app();
        page.site().spoil(Some((FILE, Fault::Hangs)));
        page.visit(lesson.route);
        page.await_prompt(lesson.laptop);
        let kilobytes = downloaded_kilobytes(&page, other_shell);
        assert!(
            (100.0..FIRST_PROMPT_KB_MAX).contains(&kilobytes),
            "{}: {kilobytes} KB to the prompt",
            lesson.route
        );

        page.forget_app();
        page.site().spoil(Some((REST, Fault::Hangs)));
        page.visit(lesson.route);
        page.await_prompt(lesson.laptop);
        for (line, prompt) in lesson.way {
            page.run(line, prompt);
        }
        page.run(lesson.start, CMU);
        let kilobytes = downloaded_kilobytes(&page, other_shell);
        assert!(
            (300.0..FIRST_TOOL_OUTPUT_KB_MAX).contains(&kilobytes),
            "{}: {kilobytes} KB to CMU",
            lesson.route
        );
    }
}

/// The other host's shell doesn't count: it's fetched in the background, after everything that the lesson needs.
fn downloaded_kilobytes(page: &Page, other_shell: &str) -> f64 {
    page.ask(&format!(
        "[...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')]
            .filter(({{ name }}) => !name.includes('{other_shell}'))
            .reduce((sum, {{ encodedBodySize }}) => sum + encodedBodySize / 1000, 0)",
    ))
}

#[test]
fn a_cluster_is_activated_without_the_rest() {
    let page = Page::open_impatient();
    page.site().spoil(Some((REST, Fault::Status(503))));
    page.visit(LINUX.route);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    LINUX
        .activation()
        .iter()
        .for_each(|(line, prompt)| page.run(line, prompt));
    page.await_cluster("ACTIVE");
    page.site().spoil(None);
    page.visit(LINUX.route);
    page.await_cluster("ACTIVE");
}

#[test]
fn a_line_waits_for_its_program_until_ctrl_c_discards_it() {
    let page = Page::open_impatient();
    page.site().spoil(Some((REST, Fault::Hangs)));
    page.visit("#/sandbox");
    page.await_prompt(LINUX.instance);
    page.run("pwd", LINUX.instance);
    page.type_text("seq 4711 4713\npwd\n");
    page.await_text("2 lines queued");
    page.press_with(Key::Control, "c");
    page.type_text("echo status | tr s S\necho $((6 * 7))nd\n");
    page.await_text("2 lines queued");
    page.await_text("Loading…");
    page.site().spoil(None);
    page.await_text("42nd");
    let output = page.output();
    assert!(
        output.contains("StatuS") && !output.contains("4711"),
        "{output}"
    );
    await_saved(&page, "42nd");
    assert!(
        !page.text().contains("another tab"),
        "the lab is still this tab's when the last part has come"
    );
}

#[test]
fn start_over_discards_a_line_that_is_waiting_for_its_program() {
    let page = Page::open_impatient();
    page.site().spoil(Some((REST, Fault::Hangs)));
    page.visit("#/sandbox");
    page.await_prompt(LINUX.instance);
    page.run("pwd", LINUX.instance);
    page.type_text("seq 4711 4713\n");
    page.await_text("1 line queued");
    page.click("Start over");
    page.wait_for("an empty queue", || {
        (!page.text().contains("line queued")).then_some(())
    });
    page.focus_terminal();
    page.type_text("echo $((6 * 7))nd\n");
    page.await_text("42nd");
    page.site().spoil(None);
    page.await_parts();
    assert!(!page.output().contains("4711"));
}

#[test]
fn nothing_of_a_line_is_run_or_saved_until_all_of_its_programs_have_loaded() {
    let page = Page::open_impatient();
    page.site().spoil(Some((REST, Fault::Status(404))));
    page.visit("#/sandbox");
    page.await_prompt(LINUX.instance);
    page.run("echo first-note > note", LINUX.instance);
    page.type_text("echo second-note >> note; seq 4711 4713; cat note\n");
    page.await_text(MISSING);
    await_saved(&page, "first-note");
    assert!(
        !page
            .records()
            .values()
            .any(|record| record.contains("second-note"))
    );
    page.site().spoil(None);
    page.click("Try again");
    page.await_text("4713\nfirst-note\nsecond-note\n");
    assert_eq!(
        page.output()
            .lines()
            .filter(|line| *line == "second-note")
            .count(),
        1
    );
}

#[test]
fn work_is_saved_before_the_tools_have_loaded() {
    let page = Page::open_impatient();
    page.site().spoil(Some((TOOLS, Fault::Hangs)));
    page.visit("#/sandbox");
    page.await_prompt(LINUX.instance);
    page.run("echo my-note > note", LINUX.instance);
    await_saved(&page, "my-note");
    page.site().spoil(None);
    page.visit("#/sandbox");
    page.await_text("echo my-note");
}

#[test]
fn a_lesson_that_stages_an_account_opens_before_any_chunk() {
    let page = Page::open_impatient();
    page.site().spoil(Some((FILE, Fault::Hangs)));
    page.visit("#/lesson/repair-closed-port");
    page.await_text("Security group");
    page.await_cluster("INITIALIZED");
}

fn await_saved(page: &Page, text: &str) {
    page.wait_for(text, || {
        page.records()
            .values()
            .any(|record| record.contains(text))
            .then_some(())
    });
}

#[test]
fn a_part_that_does_not_arrive_can_be_fetched_again() {
    let page = Page::open_impatient();
    for fault in [
        Fault::Status(404),
        Fault::Portal,
        Fault::Dropped,
        Fault::Cut,
        Fault::Flipped,
    ] {
        page.forget_app();
        page.execute("localStorage.clear()", Vec::new());
        page.site().spoil(Some((FILE, fault)));
        page.visit("#/sandbox");
        page.await_prompt(LINUX.instance);
        page.type_text("pwd\n");
        page.await_text("1 line queued");
        page.await_text(MISSING);
        page.site().spoil(None);
        page.click("Try again");
        page.await_text("/home/ec2-user");
        assert!(!page.text().contains(MISSING), "after {fault:?}");
    }
}

#[test]
fn a_stored_lab_waits_for_what_opens_it_and_loses_nothing() {
    let page = Page::open_impatient();
    page.visit(LINUX.route);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    await_saved(&page, "sessions");
    page.forget_app();
    let before = page.records();
    page.site().spoil(Some((FILE, Fault::Status(500))));
    page.visit(LINUX.route);
    page.await_text(MISSING);
    assert_eq!(page.records(), before);
    page.site().spoil(None);
    page.click("Try again");
    page.await_prompt(LINUX.instance);
}

#[test]
fn a_lesson_before_which_somebody_has_typed_waits_for_what_carries_that_out() {
    let page = Page::open_impatient();
    page.site().spoil(Some((FILE, Fault::Hangs)));
    page.visit("#/lesson/audit-log");
    page.await_text("Loading…");
    assert_eq!(page.prompt(), None);
    page.site().spoil(None);
    page.await_prompt(LINUX.laptop);
}

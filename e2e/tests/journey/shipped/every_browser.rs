//! Tests that run in every supported browser, and so can't use Chromium's debugging protocol.
//!
//! They complete both activation lessons, once by keyboard alone and once by touch. They also cover
//! the terminal's input field, which depends on events that differ between browsers.
//!
//! The `WebKitGTK` driver delivers taps as mouse clicks, so in that browser the touch tests show
//! only that the app is usable at a phone's width.

use thirtyfour::Key;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX, Lesson, WINDOWS},
    page::Page,
};

// The screen size of a small phone, in CSS pixels.
const PHONE_WIDTH: u32 = 360;
const PHONE_HEIGHT: u32 = 740;

/// The home page's status for the CMU course after its first lesson.
const COURSE_PROGRESS: &str = "In progress";

#[test]
fn activate_linux_by_keyboard() {
    activate_by_keyboard(&LINUX);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn activate_windows_by_keyboard() {
    activate_by_keyboard(&WINDOWS);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn activate_linux_by_touch() {
    activate_by_touch(&LINUX);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn activate_windows_by_touch() {
    activate_by_touch(&WINDOWS);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn long_input_line_wraps_and_shows_caret() {
    let page = Page::open_in_frame("#/sandbox?preset=single", PHONE_WIDTH, PHONE_HEIGHT);
    page.await_prompt(LINUX.instance_prompt);
    page.type_text(LINUX.cmu_command);

    let wrapped_text = "(whole =>
        whole.checkVisibility() && whole.scrollWidth <= innerWidth ? whole.textContent : ''
    )(document.querySelector('.wrapped-line'))";
    page.wait_until("the wrapped line", || {
        page.eval::<String>(wrapped_text) == LINUX.cmu_command
    });

    page.press(Key::Left);
    let text_after_caret = "document.querySelector('.wrapped-line > :last-child').textContent";
    page.wait_until("the caret to move before the last character", || {
        page.eval::<String>(text_after_caret) == "g"
    });

    page.press(Key::Enter);
    page.await_prompt(CMU_PROMPT);
    assert_eq!(page.eval::<String>(wrapped_text), "");
    page.assert_no_errors();
}

const WAY_HOME: [&str; 3] = ["Skip the questions", "More options", "All lessons"];

/// Completes the lesson from the home page with keystrokes alone. Nothing is clicked, and no script
/// moves the focus.
fn activate_by_keyboard(lesson: &Lesson) {
    let page = Page::open("#/");
    // Tab stops on the selected radio button, and the arrow keys select another one.
    page.tab_to("Linux");
    if lesson.route == WINDOWS.route {
        page.press(Key::Right);
    }
    page.tab_to("Start lesson");
    page.press(Key::Enter);
    page.await_prompt(lesson.laptop_prompt);
    page.tab_to(CONNECT_BUTTON);
    page.press(Key::Enter);
    page.await_prompt(lesson.instance_prompt);

    page.tab_to("Terminal input");
    for (line, prompt) in lesson.all_lines() {
        assert!(
            page.input().focused,
            "the prompt should still have focus before {line:?}"
        );
        page.run_with_keystrokes(&line, prompt);
    }
    page.await_cluster_state("ACTIVE");
    page.await_all_steps_done();

    for name in WAY_HOME {
        page.tab_to(name);
        page.press(Key::Enter);
    }
    page.await_text(COURSE_PROGRESS);
    page.assert_no_errors();
}

/// Completes the lesson on a phone-sized screen, using only taps and on-screen keyboard input.
fn activate_by_touch(lesson: &Lesson) {
    let page = Page::open_in_frame("#/", PHONE_WIDTH, PHONE_HEIGHT);
    if lesson.route == WINDOWS.route {
        page.tap_radio("Windows");
    }
    page.tap("Start lesson");
    page.tap(CONNECT_BUTTON);
    page.await_prompt(lesson.instance_prompt);
    for (line, prompt) in lesson.all_lines() {
        page.type_line_by_touch(&line);
        page.await_prompt(prompt);
    }

    for pane in ["Cluster", "Terminal", "Lesson"] {
        page.tap(pane);
        let width: u32 = page.eval("document.documentElement.scrollWidth");
        assert!(
            width <= PHONE_WIDTH,
            "the {pane} pane is {width} pixels wide"
        );
    }
    page.await_cluster_state("ACTIVE");
    page.await_all_steps_done();

    for name in WAY_HOME {
        page.tap(name);
    }
    page.await_text(COURSE_PROGRESS);
    page.assert_no_errors();
}

fn nest(open: &str, middle: &str, close: &str, depth: usize) -> String {
    format!("{}{middle}{}", open.repeat(depth), close.repeat(depth))
}

/// WebAssembly has a smaller stack than a native test, and a 32-bit `usize`.
#[test]
#[ignore = "runs in `make test-long`"]
fn shell_runs_input_at_its_limits() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance_prompt);
    let arithmetic = format!("$(({}7))", "~".repeat(150));
    for (line, expected) in [
        (format!("echo {}", nest("${x:-", "ok", "}", 40)), "ok"),
        (
            format!("y=a; echo {}", nest("${y/a/", &arithmetic, "}", 38)),
            "7",
        ),
        (
            format!("a=({{1..30}}); echo {}", nest("${a[", "0", "]}", 20)),
            "20",
        ),
        (format!("echo {} | wc -w", nest("{a,", "b", "}", 40)), "41"),
        (format!("echo {} | wc -c", "{1..1}".repeat(100)), "101"),
        (nest("if :; then ", "echo ok", "; fi", 80), "ok"),
        (nest("case a in a) ", "echo ok", "; esac", 80), "ok"),
        (format!("[[ {}a ]] && echo ok", "a && ".repeat(200)), "ok"),
        (format!("echo ok || {}", nest("a=($(", ":", "))", 40)), "ok"),
        ("echo ~4294967296 ${4294967297}".to_owned(), "~4294967296"),
    ] {
        page.run(&line, LINUX.instance_prompt);
        assert_eq!(page.output().lines().last(), Some(expected), "{line}");
    }
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn shell_shows_notice_past_its_limits() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance_prompt);
    for (line, notice) in [
        (
            format!("r='{}r'; echo $((r))", "~".repeat(150)),
            "this many operators",
        ),
        (nest("$[", "0", "]", 80), "expansions nested this deeply"),
        (nest("$[", "0", "]", 81), "commands or expansions nested"),
        ("echo 4294967297>file".to_owned(), "a number this large"),
    ] {
        page.run(&line, LINUX.instance_prompt);
        page.await_text(notice);
    }
    page.assert_no_errors();
}

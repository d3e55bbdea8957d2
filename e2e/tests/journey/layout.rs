//! Page layout on wide screens and phones. Nothing should be clipped, covered, or out of view.

use thirtyfour::Key;

use crate::{
    lesson::{CMU_PROMPT, LINUX},
    page::Page,
};

/// The shell prompt after `cd /`.
const ROOT_DIR_PROMPT: &str = "[ec2-user@ip-10-0-0-10 /]$ ";

const THREE_HSMS_ROUTE: &str = "#/sandbox?preset=three-hsms";

/// A JavaScript expression that evaluates to the terminal's visible width and content width.
const TERMINAL_WIDTHS: &str = "(terminal => [terminal.clientWidth, terminal.scrollWidth])(
    document.querySelector('.scroller'))";

/// Opens the sandbox with three HSMs and runs `listUsers`, whose output has long lines.
fn open_user_list() -> Page {
    let page = Page::open(THREE_HSMS_ROUTE);
    page.resize(1440, 900);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM CO admin co12345", CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);
    page
}

/// Waits until the terminal's content fits without scrolling sideways. `context` identifies the
/// case in a failure message.
fn await_no_overflow(page: &Page, context: &str) {
    page.wait_until(&format!("the terminal's lines to fit ({context})"), || {
        let (visible_width, content_width): (u32, u32) = page.eval(TERMINAL_WIDTHS);
        visible_width >= content_width
    });
}

#[test]
fn user_list_fits_next_to_every_panel_tab() {
    let page = open_user_list();
    for tab in [
        "Audit log",
        "Files",
        "Commands",
        "Faults",
        "Diagram",
        "Users",
    ] {
        page.click(tab);
        page.wait_until_js(
            tab,
            &format!("called(document.querySelector('[aria-selected=true]')) === '{tab}'"),
        );
        await_no_overflow(&page, tab);

        let tab_rows: u32 = page.eval(
            "new Set([...document.querySelectorAll('[role=tab]')].map(tab => tab.offsetTop)).size",
        );
        assert_eq!(tab_rows, 1, "the tabs should fit on one row");
    }

    for orientation in ["by user", "by HSM"] {
        let (visible_width, content_width): (u32, u32) = page
            .eval("(table => [table.clientWidth, table.scrollWidth])(named('Users on each HSM'))");
        assert!(
            visible_width >= content_width,
            "the table {orientation} needs {content_width} pixels but has {visible_width}"
        );
        page.click("One row per HSM");
    }

    page.click("More");
    for view in ["Projector view", "Cluster panel", "Sidebar"] {
        page.click(view);
        await_no_overflow(&page, view);
    }
    page.assert_no_errors();
}

#[test]
fn splitter_resizes_panel_and_width_survives_reload() {
    let page = open_user_list();
    // The cluster panel is next to the terminal only while the sidebar is hidden.
    page.click("Sidebar");
    page.wait_until_js("the splitter", "shown(named('Cluster panel width'))");
    let panel_width = || page.eval::<f64>("named('Cluster').getBoundingClientRect().width");
    let splitter_percent =
        || page.eval::<u32>("+named('Cluster panel width').getAttribute('aria-valuenow')");

    let default_width = panel_width();
    page.drag("Cluster panel width", -144.0);
    page.wait_until("the panel to widen", || {
        panel_width() > default_width + 120.0
    });
    let dragged_percent = page.wait_for("aria-valuenow to update", || {
        let percent = splitter_percent();
        (39..=44).contains(&percent).then_some(percent)
    });

    page.reload();
    page.await_prompt(CMU_PROMPT);
    assert_eq!(splitter_percent(), dragged_percent);

    page.eval::<u32>("(named('Cluster panel width').focus(), 0)");
    page.press(Key::Left);
    page.wait_until("the panel to widen by two percent", || {
        splitter_percent() == dragged_percent + 2
    });
    page.press(Key::Enter);
    page.wait_until("the default width", || {
        (panel_width() - default_width).abs() < 1.0
    });
    page.assert_no_errors();
}

#[test]
fn projector_view_keeps_step_and_prompt_visible() {
    let page = Page::open(LINUX.route);
    page.resize(1440, 900);
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("help", CMU_PROMPT);

    let are_visible = "(() => {
        const lesson = named('Lesson').getBoundingClientRect();
        const text = document.querySelector('.current-step .prose').getBoundingClientRect();
        const log = document.querySelector('.scroller').getBoundingClientRect();
        const input = named('Terminal input').getBoundingClientRect();
        return text.top > lesson.top && text.top < lesson.bottom
            && lesson.bottom <= log.top && input.bottom <= log.bottom;
    })()";
    for (tab, size) in [
        ("Audit log", "Larger text"),
        ("Files", "Larger text"),
        ("Commands", "Larger text"),
        ("Users", "Smaller text"),
    ] {
        page.click(tab);
        page.click("More");
        page.click("Projector view");
        page.wait_until_js(tab, are_visible);
        page.click(size);
        page.wait_until_js("the layout to fit larger text", are_visible);
        page.click("Projector view");
    }
    page.assert_no_errors();
}

#[test]
fn expanded_audit_record_fits_panel() {
    let page = open_user_list();
    page.click("Audit log");

    let expanded_record_fits = "(() => {
        const log = named('Audit records');
        log.querySelector('details').open = true;
        return [...log.querySelectorAll('li')]
            .every(line => line.offsetWidth <= log.parentElement.clientWidth);
    })()";
    page.wait_until_js("the expanded record to fit", expanded_record_fits);
    page.assert_no_errors();
}

#[test]
fn progress_and_undo_stay_visible() {
    let page = Page::open(LINUX.route);
    page.resize(1440, 900);
    page.await_prompt(LINUX.laptop_prompt);

    for scroll_top in [100_000, 0] {
        page.eval::<u32>(&format!(
            "(document.querySelector('.lesson-body').scrollTop = {scroll_top}, 0)"
        ));
        for selector in [".lesson-header .progress-row", ".undo-controls button"] {
            let is_visible = format!(
                "(({{ top, bottom }}, pane) => top >= pane.top && bottom <= pane.bottom)(
                    document.querySelector('{selector}').getBoundingClientRect(),
                    named('Lesson').getBoundingClientRect())"
            );
            page.wait_until_js(selector, &is_visible);
        }
    }

    page.click("Sidebar");
    page.wait_until_js(
        "the step above the terminal",
        "document.querySelector('.step-banner').checkVisibility()",
    );
    page.assert_no_errors();
}

#[test]
fn a_typed_request_brings_a_hint_into_view_on_a_long_step() {
    let page = Page::open(LINUX.route);
    page.resize(1280, 600);
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);

    let is_in_view = |element: &str| {
        format!(
            "(element => (({{ x, bottom }}) => element.contains(
                document.elementFromPoint(x + 20, bottom - 4)))(element.getBoundingClientRect())
            )({element})"
        )
    };
    page.await_text("More below");
    page.run(":hint", CMU_PROMPT);
    page.wait_until_js(
        "the hint",
        &is_in_view("document.querySelector('#hints li')"),
    );
    page.assert_no_errors();
}

#[test]
fn on_screen_keyboard_leaves_prompt_and_note_reachable() {
    let page = Page::open(LINUX.route);
    page.resize(360, 740);
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginhsm PRECO admin password", CMU_PROMPT);
    page.wait_until_js("a coach note", "!!document.querySelector('.note.coach')");
    page.focus_terminal();

    // Imitate a browser whose on-screen keyboard covers the page instead of resizing the window.
    let open_keyboard = "Object.defineProperty(visualViewport, 'height', { value: 400 });
        visualViewport.dispatchEvent(new Event('resize'))";
    page.execute(open_keyboard, Vec::new());

    let are_reachable = "(() => {
        const input = document.querySelector('.prompt-line input').getBoundingClientRect();
        const log = document.querySelector('.scroller').getBoundingClientRect();
        const notes = document.querySelector('.notes');
        notes.scrollTop = 100000;
        const [note, all] =
            [notes.lastElementChild.getBoundingClientRect(), notes.getBoundingClientRect()];
        return input.bottom <= log.bottom && log.height > 40
            && note.bottom <= all.bottom + 1 && all.bottom <= 400;
    })()";
    page.wait_until_js("the prompt and the note to be reachable", are_reachable);
    page.assert_no_errors();
}

#[test]
fn import_message_clears_on_navigation() {
    let page = Page::open(THREE_HSMS_ROUTE);
    page.await_prompt(LINUX.instance_prompt);
    page.run("cd /", ROOT_DIR_PROMPT);

    let saved_lab = page
        .records()
        .remove("hsm-dojo.1.lab.sandbox.three-hsms.linux")
        .expect("the lab should be saved");
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let file = directory.path().join("hsm-dojo-layout.json");
    std::fs::write(&file, saved_lab).expect("failed to write the lab file");

    page.goto("#/");
    page.click("Settings");
    page.choose_file(&file);
    page.await_prompt(ROOT_DIR_PROMPT);
    page.await_text("File imported.");

    page.click("Learn");
    page.wait_until("the message to disappear", || {
        !page.text().contains("File imported.")
    });
    page.assert_no_errors();
}

#[test]
fn home_page_keeps_scroll_position_when_address_bar_hides() {
    let page = Page::open("#/");
    page.resize(360, 740);
    page.await_text("Fix something broken");
    let scroll = "(scrollTo(0, 200), visualViewport.dispatchEvent(new Event('resize')), scrollY)";
    assert_eq!(page.eval::<f64>(scroll), 200.0);
}

#[test]
fn clicking_earlier_output_keeps_scroll_position() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance_prompt);
    page.paste(&"pwd\n".repeat(60));
    page.await_prompt(LINUX.instance_prompt);

    let scroller = "document.querySelector('.scroller')";
    page.eval::<u32>(&format!("({scroller}.scrollTop = 100, 0)"));
    page.with_element(
        "document.querySelector('.scroller .block:nth-child(9)')",
        async |line| line.click().await,
    );
    assert!(page.input().focused, "the click should focus the prompt");
    assert_eq!(page.eval::<u32>(&format!("{scroller}.scrollTop")), 100);
}

#[test]
fn old_output_is_not_laid_out_but_keeps_its_height() {
    let page = Page::open("#/sandbox?preset=three-hsms");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.paste(&"listUsers\n".repeat(100));

    let old = "document.querySelector('.log > .block')";
    let is_laid_out =
        format!("{old}?.lastElementChild.checkVisibility({{ contentVisibilityAuto: true }})");
    page.wait_until_js(
        "old output to be skipped",
        &format!("{is_laid_out} === false"),
    );
    let missing_lines = format!(
        "(old => old.textContent.split('\\n').length - 1
            - old.offsetHeight / parseFloat(getComputedStyle(old).lineHeight))({old})"
    );
    assert!(page.eval::<f64>(&missing_lines).abs() < 1.0);

    page.eval::<u32>(&format!("({old}.scrollIntoView(false), 0)"));
    page.wait_until_js("old output to appear", &is_laid_out);
}

#[test]
fn lesson_commands_and_user_list_fit_common_screens() {
    let page = Page::open(LINUX.route);
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance_prompt);

    let command_rows = "new Set([...document.querySelectorAll('.current-step .segment')]
        .map(piece => piece.offsetTop)).size";
    let screens = [(1280, 720, 2), (1440, 900, 2), (1920, 1080, 1)];
    for (width, height, rows_max) in screens {
        page.resize(width, height);
        page.wait_until(&format!("the command to fit at width {width}"), || {
            (1..=rows_max).contains(&page.eval::<u32>(command_rows))
        });
    }

    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);

    let user_table = "[...document.querySelectorAll('.scroller .block')]
        .findLast(block => block.textContent.includes('app_user'))";
    let is_unwrapped = format!(
        "(block => block.offsetHeight / parseFloat(getComputedStyle(block).lineHeight)
            < block.textContent.split('\\n').length + 0.5)({user_table})"
    );
    for (width, height, _) in screens {
        page.resize(width, height);
        await_no_overflow(&page, &width.to_string());
        page.wait_until_js(&format!("unwrapped rows at width {width}"), &is_unwrapped);
    }
}

#[test]
fn projector_view_shows_key_content_above_large_terminal() {
    let page = Page::open(LINUX.route);
    page.resize(1280, 720);
    page.click("More");
    page.click("Projector view");
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance_prompt);
    for (line, prompt) in LINUX.activation_lines() {
        page.run(&line, prompt);
    }
    await_above_large_terminal(&page, "#lesson-result-title");
    await_above_large_terminal(&page, ".cluster-state");

    page.goto("#/lesson/audit-log");
    await_above_large_terminal(&page, ".cluster-tab-panel:not([hidden])");
    page.await_text("CN_DELETE_USER");
}

/// Waits until the element matching `selector` is visible above the terminal and the terminal fills
/// at least half of the window's height.
fn await_above_large_terminal(page: &Page, selector: &str) {
    let is_above = format!(
        "(part => part?.checkVisibility() && part.getBoundingClientRect().top >= 0
            && part.getBoundingClientRect().top < named('Terminal').getBoundingClientRect().top
            && document.getElementById('pane-terminal').offsetHeight >= 0.5 * innerHeight
        )(document.querySelector('{selector}'))"
    );
    page.wait_until(selector, || {
        page.eval::<Option<bool>>(&is_above) == Some(true)
    });
}

#[test]
fn home_page_is_short_and_its_main_action_needs_no_scrolling() {
    let page = Page::open("#/");
    for (width, height, screens_max) in [(360, 740, 4), (1440, 900, 2)] {
        page.resize(width, height);
        page.await_text("Fix something broken");
        let bottom: f64 = page.eval("page.button('Start lesson').getBoundingClientRect().bottom");
        assert!(bottom < f64::from(height), "{bottom} at width {width}");

        let page_height: u32 = page.eval("document.documentElement.scrollHeight");
        assert!(
            page_height <= screens_max * height,
            "{page_height} at width {width}"
        );
    }
}

#[test]
fn phone_shows_the_instruction_with_the_terminal() {
    let page = Page::open(LINUX.route);
    page.resize(360, 740);
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance_prompt);

    let are_both_visible = "['.current-step h2', '.current-step pre', '.prompt-line input']
        .map(selector => document.querySelector(selector))
        .every(element => {
            const { x, y, width, height } = element.getBoundingClientRect();
            return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
        })";
    page.wait_until_js("the step and the prompt", are_both_visible);
}

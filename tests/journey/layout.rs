//! Where things are: nothing is cut, covered or out of sight, on a wide screen and on a telephone.

use thirtyfour::Key;

use crate::{
    lesson::{CMU, LINUX, WINDOWS},
    page::Page,
};

const ROOT: &str = "[ec2-user@ip-10-0-0-10 /]$ ";

const THREE: &str = "#/sandbox?preset=three-hsms";

/// Width of the terminal, and of what is in it.
const TERMINAL: &str = "(terminal => [terminal.clientWidth, terminal.scrollWidth])(document.querySelector('.scroller'))";

/// Opens the world of three HSMs and lists its users.
fn list_users() -> Page {
    let page = Page::open(THREE);
    page.resize(1440, 900);
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run("loginHSM CO admin co12345", CMU);
    page.run("listUsers", CMU);
    page
}

/// Waits until nothing in the terminal is cut.
fn await_whole(page: &Page, when: &str) {
    page.wait_for(&format!("room for whole lines: {when}"), || {
        let (room, needed): (u32, u32) = page.ask(TERMINAL);
        (room >= needed).then_some(())
    });
}

#[test]
fn a_list_of_users_is_whole_beside_every_tab() {
    let page = list_users();
    for tab in ["Audit log", "Files", "Commands", "Faults", "Users"] {
        page.click(tab);
        page.wait_for(tab, || {
            page.ask::<bool>(&format!(
                "called(document.querySelector('[aria-selected=true]')) === '{tab}'"
            ))
            .then_some(())
        });
        await_whole(&page, tab);
        let lines: u32 = page.ask(
            "new Set([...document.querySelectorAll('[role=tab]')].map(tab => tab.offsetTop)).size",
        );
        assert_eq!(lines, 1, "the tabs are on one line");
    }
    for turn in ["by user", "by HSM"] {
        let table: (u32, u32) = page
            .ask("(table => [table.clientWidth, table.scrollWidth])(named('Users on each HSM'))");
        assert!(table.0 >= table.1, "{table:?} {turn}");
        page.click("One row per HSM");
    }
    for view in ["Projector view", "Cluster panel", "Left panel"] {
        page.click(view);
        await_whole(&page, view);
    }
    page.assert_quiet();
}

#[test]
fn a_pane_is_dragged_and_keeps_its_width() {
    let page = list_users();
    let bar = "Cluster panel width";
    let width = |page: &Page| page.ask::<f64>("named('Cluster').getBoundingClientRect().width");
    let before = width(&page);
    page.drag(bar, -144.0);
    page.wait_for("a wider pane", || {
        (width(&page) > before + 120.0).then_some(())
    });
    let now = || page.ask::<u32>("+named('Cluster panel width').getAttribute('aria-valuenow')");
    let dragged = page.wait_for("its width in words", || {
        Some(now()).filter(|now| (29..=34).contains(now))
    });
    page.reload();
    page.await_prompt(CMU);
    assert_eq!(now(), dragged);
    let _: u32 = page.ask("(named('Cluster panel width').focus(), 0)");
    page.press(Key::Left);
    page.wait_for("two percent more", || (now() == dragged + 2).then_some(()));
    page.press(Key::Enter);
    page.wait_for("the width of the layout", || {
        ((width(&page) - before).abs() < 1.0).then_some(())
    });
    page.assert_quiet();
}

#[test]
fn step_and_prompt_stay_in_sight_for_a_projector() {
    let page = Page::open(LINUX.route);
    page.resize(1440, 900);
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run("help", CMU);
    let in_sight = "(() => {
        const lesson = named('Lesson').getBoundingClientRect();
        const text = document.querySelector('.current-step .prose').getBoundingClientRect();
        const log = document.querySelector('.scroller').getBoundingClientRect();
        const input = named('Terminal input').getBoundingClientRect();
        return text.top > lesson.top && text.top < lesson.bottom && lesson.bottom <= log.top && input.bottom <= log.bottom;
    })()";
    for tab in ["Audit log", "Files", "Commands", "Users"] {
        page.click(tab);
        page.click("Projector view");
        page.wait_for(tab, || page.ask::<bool>(in_sight).then_some(()));
        page.click("A+ Larger text");
        page.wait_for("larger text", || page.ask::<bool>(in_sight).then_some(()));
        page.click("Projector view");
    }
    page.assert_quiet();
}

#[test]
fn an_open_record_is_as_wide_as_the_log() {
    let page = list_users();
    page.click("Audit log");
    let open = "(() => {
        const log = named('Audit records');
        log.querySelector('details').open = true;
        return [...log.querySelectorAll('li')].every(line => line.offsetWidth <= log.parentElement.clientWidth);
    })()";
    page.wait_for("a whole record", || page.ask::<bool>(open).then_some(()));
    page.assert_quiet();
}

#[test]
fn the_current_step_stays_in_sight() {
    let page = Page::open(LINUX.route);
    page.resize(1440, 900);
    page.await_prompt(LINUX.laptop);
    let _: u32 = page.ask("(named('Lesson').scrollTop = 100000, 0)");
    let in_sight = "(({ top, bottom }, pane) => top >= pane.top && bottom <= pane.bottom)(
        document.querySelector('.step-head h2').getBoundingClientRect(), named('Lesson').getBoundingClientRect())";
    page.wait_for("the step in sight", || {
        page.ask::<bool>(in_sight).then_some(())
    });
    let _: u32 = page.ask("(named('Lesson').scrollTop = 0, 0)");
    let undo = in_sight.replace(".step-head h2", ".time-controls button");
    page.wait_for("the button for undo in sight", || {
        page.ask::<bool>(&undo).then_some(())
    });
    page.click("Left panel");
    let shown = "document.querySelector('.step-now').checkVisibility()";
    page.wait_for("the step above the terminal", || {
        page.ask::<bool>(shown).then_some(())
    });
    page.assert_quiet();
}

#[test]
fn with_a_keyboard_the_last_line_and_the_whole_note_can_be_reached() {
    let page = Page::open(LINUX.route);
    page.resize(360, 740);
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run("loginhsm PRECO admin password", CMU);
    let note = "!!document.querySelector('.note.coach')";
    page.wait_for("a note", || page.ask::<bool>(note).then_some(()));
    page.focus_terminal();
    // As in a browser whose keyboard covers the page and leaves the window as it is.
    let keyboard = "Object.defineProperty(visualViewport, 'height', { value: 400 });
        visualViewport.dispatchEvent(new Event('resize'))";
    page.execute(keyboard, Vec::new());
    let reached = "(() => {
        const input = document.querySelector('.prompt-line input').getBoundingClientRect();
        const log = document.querySelector('.scroller').getBoundingClientRect();
        const notes = document.querySelector('.notes');
        notes.scrollTop = 100000;
        const [note, all] = [notes.lastElementChild.getBoundingClientRect(), notes.getBoundingClientRect()];
        return input.bottom <= log.bottom && log.height > 40 && note.bottom <= all.bottom + 1 && all.bottom <= 400;
    })()";
    page.wait_for("the last line and the note", || {
        page.ask::<bool>(reached).then_some(())
    });
    page.assert_quiet();
}

#[test]
fn a_message_about_a_file_does_not_follow_to_the_next_page() {
    let page = Page::open(THREE);
    page.await_prompt(LINUX.instance);
    page.run("cd /", ROOT);
    let text = page
        .records()
        .remove("hsm-dojo.1.lab.sandbox.three-hsms.linux")
        .expect("a saved lab");
    let folder = tempfile::tempdir().expect("a folder for a while");
    let file = folder.path().join("hsm-dojo-layout.json");
    std::fs::write(&file, text).expect("a file");
    page.goto("#/");
    page.click("Settings");
    page.choose_file(&file);
    page.await_prompt(ROOT);
    page.await_text("File imported.");
    page.click("Lessons");
    page.wait_for("no message", || {
        (!page.text().contains("File imported.")).then_some(())
    });
    page.assert_quiet();
}

#[test]
fn a_page_of_text_stays_where_it_is_scrolled_when_the_address_bar_hides() {
    let page = Page::open("#/");
    page.resize(360, 740);
    page.await_text(WINDOWS.title);
    let scroll = "(scrollTo(0, 200), visualViewport.dispatchEvent(new Event('resize')), scrollY)";
    assert_eq!(page.ask::<f64>(scroll), 200.0);
}

#[test]
fn a_click_in_earlier_output_leaves_it_where_it_is() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance);
    page.paste(&"pwd\n".repeat(60));
    page.await_prompt(LINUX.instance);
    let scroller = "document.querySelector('.scroller')";
    let _: u32 = page.ask(&format!("({scroller}.scrollTop = 100, 0)"));
    page.element(
        "document.querySelector('.scroller .block:nth-child(9)')",
        async |line| line.click().await,
    );
    assert!(page.entry().focused, "what is typed goes to the prompt");
    assert_eq!(page.ask::<u32>(&format!("{scroller}.scrollTop")), 100);
}

#[test]
fn a_lesson_has_room_for_its_commands_and_the_terminal_for_a_list_of_users() {
    let page = Page::open(LINUX.route);
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance);
    let rows = "new Set([...document.querySelectorAll('.current-step .piece')].map(piece => piece.offsetTop)).size";
    let screens = [(1280, 720, 2), (1440, 900, 1), (1920, 1080, 1)];
    for (width, height, most) in screens {
        page.resize(width, height);
        page.wait_for(&format!("a whole command at {width}"), || {
            (1..=most).contains(&page.ask::<u32>(rows)).then_some(())
        });
    }
    page.await_text("1 line");
    page.run(LINUX.start, CMU);
    page.run("listUsers", CMU);
    let table = "[...document.querySelectorAll('.scroller .block')].findLast(block => block.textContent.includes('app_user'))";
    let is_unbroken = format!(
        "(block => block.offsetHeight / parseFloat(getComputedStyle(block).lineHeight) < block.textContent.split('\\n').length + 0.5)({table})"
    );
    for (width, height, _) in screens {
        page.resize(width, height);
        await_whole(&page, &width.to_string());
        page.wait_for(&format!("unbroken rows at {width}"), || {
            page.ask::<bool>(&is_unbroken).then_some(())
        });
    }
}

#[test]
fn a_projector_shows_the_result_and_what_a_lesson_is_about_above_a_large_terminal() {
    let page = Page::open(LINUX.route);
    page.resize(1280, 720);
    page.click("Projector view");
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance);
    LINUX
        .activation()
        .iter()
        .for_each(|(line, prompt)| page.run(line, prompt));
    let await_in_sight = |selector: &str| {
        let is_there = format!(
            "(part => part?.checkVisibility() && part.getBoundingClientRect().top >= 0
                && part.getBoundingClientRect().top < named('Terminal').getBoundingClientRect().top
                && document.getElementById('pane-terminal').offsetHeight > 0.6 * innerHeight)(document.querySelector('{selector}'))"
        );
        page.wait_for(selector, || {
            page.ask::<Option<bool>>(&is_there)
                .filter(|is_there| *is_there)
        });
    };
    await_in_sight(".finish h2");
    await_in_sight(".cluster-state");
    page.goto("#/lesson/audit-log");
    await_in_sight(".dock-panel:not([hidden])");
    page.await_text("CN_DELETE_USER");
}

#[test]
fn on_a_telephone_both_activations_are_on_the_first_screen() {
    let page = Page::open("#/");
    page.resize(360, 740);
    for name in ["Activate with CMU", "Activate with CloudHSM CLI"] {
        page.await_button(name);
        assert!(
            page.ask::<f64>(&format!(
                "page.button('{name}').getBoundingClientRect().bottom"
            )) < 740.0,
            "{name}"
        );
    }
    let height: u32 = page.ask("document.documentElement.scrollHeight");
    assert!(height < 3_500, "{height}");
}

//! Takes the CMU activation in small windows, reloading after every line.

use dojo_lab::course;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
};

/// Lists what's clipped or covered, once the page has been painted. It doesn't scroll.
const HIDDEN_PARTS: &str = "(async () => {
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    const isInView = element => {
        const { left, top, bottom } = element.getBoundingClientRect();
        return [top + 2, bottom - 2].every(y => element.contains(document.elementFromPoint(left + 2, y)));
    };
    const parts = document.querySelector('.current-step')
        ? ['.current-step .code-block pre', '#hint-button .button-label']
        : ['#lesson-result-title'];
    const hidden = ['.prompt-line .prompt', ...parts].filter(part => !isInView(document.querySelector(part)));
    return document.querySelector('.scroller').scrollLeft > 0 ? [...hidden, 'the left edge'] : hidden;
})()";

fn open(width: u32, height: u32, text_size: u32) -> Page {
    let page = Page::open("#/");
    page.resize(width, height);
    page.put_record(
        "hsm-dojo.1.settings",
        &format!(r#"{{"format":1,"chosen":[["waiting","none"],["text","{text_size}"]]}}"#),
    );
    page.goto(LINUX.route);
    page
}

#[track_caller]
fn assert_in_view(page: &Page, moment: &str) {
    let hidden: Vec<String> = page.eval(HIDDEN_PARTS);
    assert!(hidden.is_empty(), "out of view {moment}: {hidden:?}");
}

fn activate(width: u32, height: u32, text_size: u32) {
    let page = open(width, height, text_size);
    page.await_prompt(LINUX.laptop_prompt);
    assert_in_view(&page, "at the start");
    assert!(page.eval::<bool>("document.querySelector('.lesson-body').scrollTop === 0"));

    let connect = LINUX.connect_lines.iter();
    let connect = connect.map(|(line, prompt)| ((*line).to_owned(), *prompt));
    for (line, prompt) in connect.chain(LINUX.activation_lines()) {
        page.run(&line, prompt);
        assert_in_view(&page, &format!("after {line}"));
        page.reload();
        page.await_prompt(prompt);
        assert_in_view(&page, &format!("after {line} and a reload"));
        assert!(page.eval::<bool>("!document.querySelector('.note')"));
    }

    assert_eq!(page.text().matches("Lesson complete").count(), 1);
    assert!(page.eval::<bool>("document.querySelector('.step-progress progress').position === 1"));
    page.click("Test your new password");
    assert_in_view(&page, "in the optional step");
    assert_eq!(page.text().matches("Lesson complete").count(), 1);
    page.assert_no_errors();
}

macro_rules! windows {
    ($($name:ident: $width:literal x $height:literal, $text_size:literal;)*) => {
        $(
            #[test]
            fn $name() {
                activate($width, $height, $text_size);
            }
        )*
    };
}

windows! {
    activation_at_900x640: 900 x 640, 100;
    activation_at_1024x768: 1024 x 768, 100;
    activation_at_1100x720: 1100 x 720, 100;
    activation_at_1366x641: 1366 x 641, 100;
    activation_at_1920x1080: 1920 x 1080, 100;
    activation_at_1280x720_with_large_text: 1280 x 720, 130;
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_long_overview_gives_way_to_the_first_command_until_it_is_asked_for() {
    let page = open(900, 640, 100);
    let lessons = course::lessons();
    let longest = (lessons.iter())
        .filter(|lesson| lesson.steps[0].id == "connect")
        .max_by_key(|lesson| format!("{:?}", lesson.text).len())
        .unwrap();
    page.goto(&format!("#/lesson/{}", longest.id));
    page.await_button("Read more");
    assert_in_view(&page, &longest.id);

    page.click("Read more");
    page.wait_until_js(
        "the whole overview",
        "(it => it === document.activeElement && it.scrollHeight <= it.offsetHeight)(named('Overview'))",
    );
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_resize_or_the_next_command_shows_the_left_edge() {
    let page = open(1440, 900, 100);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);
    page.resize(900, 640);
    page.wait_until_js(
        "the table to overflow",
        "(it => it.scrollWidth > it.clientWidth)(document.querySelector('.scroller'))",
    );
    page.run_with_keystrokes("info server 0", CMU_PROMPT);
    assert!(page.eval::<bool>("document.querySelector('.scroller').scrollLeft === 0"));

    page.execute(
        "document.querySelector('.scroller').scrollLeft = 9999",
        Vec::new(),
    );
    page.run("listUsers", CMU_PROMPT);
    assert!(page.eval::<bool>("document.querySelector('.scroller').scrollLeft === 0"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_coach_note_and_its_buttons_fit_on_a_phone() {
    let page = open(360, 740, 100);
    page.emulate_touch_screen();
    page.emulate_phone(360);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM PRECO admin <password>", CMU_PROMPT);
    page.await_in_view(".note, .note .button, .prompt-line");
    page.click("Lesson");
    page.await_in_view(".note, .note .button");
}

//! Takes "Build a production cluster" on a small laptop, without ever scrolling.

use dojo_lab::course::{self, Course};
use dojo_lesson::{Block, Inline, Lesson, QuestionKind, Step};

use crate::{
    lesson::CONNECT_BUTTON,
    page::Page,
    steps_in_view::{LAPTOP, open_without_delays},
};

/// Between them, these have the tallest opening, the most warnings, and the longest output.
const SAMPLE: [&str; 3] = [
    "plan-cluster",
    "activate-cloudhsm-cli-linux",
    "create-and-initialize-windows",
];

const LAST_LESSON: &str = "the-whole-road";

/// The step's heading, instructions, warning, and commands.
const WHOLE_STEP: &str =
    ".current-step > :is(.step-header, .irreversible), .current-step > .prose > *";

fn has_warning(step: &Step) -> bool {
    let is_bold = |block: &Block| match block {
        Block::Paragraph(parts) => parts.iter().any(|it| matches!(it, Inline::Strong(_))),
        _ => false,
    };
    step.irreversible.is_some() || step.text.0.iter().any(is_bold)
}

/// Answers correctly, unless the answer depends on the lab. Then the question is skipped, which
/// leaves the explanation in view instead of the next step.
fn answer_question(page: &Page, step: &Step) {
    let Some(QuestionKind::ShortAnswer { answers, .. }) = step.question.as_ref().map(|it| &it.kind)
    else {
        return;
    };
    page.await_in_view(".step-question");
    let answer = &answers[0];
    if answer.contains('{') {
        page.click("Skip the question");
        page.await_in_view(".step-result");
        page.execute(
            "document.getElementById('step-start').scrollIntoView()",
            Vec::new(),
        );
        return;
    }
    if step
        .solution
        .last()
        .is_some_and(|it| it.ends_with("user list"))
    {
        await_role_of_admin_in_view(page);
    }
    page.with_element("document.querySelector('.question input')", async |field| {
        field.click().await
    });
    page.send_keys(answer);
    page.click("Check answer");
    page.await_in_view(".quiz-feedback .callout, .question > .row");
    page.click("Continue");
}

/// The list of users is taller than the terminal, and `admin` comes first.
fn await_role_of_admin_in_view(page: &Page) {
    page.wait_until_js(
        "the admin's role to be in view",
        "(line => {
            if (!line) return false;
            const { left, top } = line.getBoundingClientRect();
            return line.contains(document.elementFromPoint(left + 60, top + 8));
        })([...[...document.querySelectorAll('.log .block')].pop().children]
            .find(line => line.textContent.includes('\"role\"')))",
    );
}

fn take_lesson(lesson: &Lesson) {
    let page = open_without_delays(LAPTOP);
    page.goto(&format!("#/lesson/{}", lesson.id));
    page.await_in_view(&format!(".overview, {WHOLE_STEP}"));

    // After the first lesson, a learner is connected automatically.
    page.click(CONNECT_BUTTON);
    page.wait_until("the second step", || {
        page.current_steps() == [&*lesson.steps[1].id]
    });
    page.execute(
        "document.getElementById('lesson-body').scrollTop = 0",
        Vec::new(),
    );
    page.await_in_view(".overview, .current-step h2");
    page.wait_until_js("the first command to be in view", FIRST_COMMAND_IS_IN_VIEW);

    for step in &lesson.steps[1..] {
        page.wait_until(&step.id, || {
            page.accept_optional_step();
            page.current_steps() == [&*step.id] && page.has_button("Show me")
        });
        if has_warning(step) {
            page.await_in_view(WHOLE_STEP);
        }
        page.click("Show me");
        answer_question(&page, step);
    }
    page.await_all_steps_done();
    page.assert_no_errors();
}

/// A block can have several commands. The first one ends at a line with no continuation character.
const FIRST_COMMAND_IS_IN_VIEW: &str = "(line => {
    const { left, bottom } = line.getBoundingClientRect();
    return line.contains(document.elementFromPoint(left + 40, bottom - 2));
})([...document.querySelectorAll('.current-step .code-line')]
    .find(line => !/ [\\\\^]\\s*$/.test(line.textContent)))";

fn take_lessons(is_sample: bool) {
    let lessons = Course::find("build-a-cluster").unwrap().lessons();
    for entry in lessons.into_iter().flat_map(course::CourseLesson::versions) {
        if entry.id != LAST_LESSON && SAMPLE.contains(&entry.id) == is_sample {
            println!("{}", entry.id);
            take_lesson(&course::built_in(entry.id).unwrap());
        }
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn sample_lessons_show_their_commands_and_warnings() {
    take_lessons(true);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_cluster_panel_makes_room_for_a_question_until_a_tab_is_chosen() {
    let page = open_without_delays(LAPTOP);
    page.goto("#/lesson/plan-cluster");
    page.click(CONNECT_BUTTON);
    page.await_in_view(".diagram");
    page.click("Show me");
    page.await_in_view(".step-question");
    assert!(page.eval::<bool>("document.querySelector('.diagram').offsetParent === null"));
    page.click("Trust");
    page.await_in_view(".trust-link h3");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn other_lessons_show_their_commands_and_warnings() {
    take_lessons(false);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_last_screen_and_the_home_page_offer_the_runbook_and_the_next_course() {
    let page = open_without_delays(LAPTOP);
    page.goto(&format!("#/lesson/{LAST_LESSON}"));
    page.click(CONNECT_BUTTON);
    page.click("Show me");
    page.wait_until("the cluster to be built", || {
        page.has_button("Skip the questions")
    });
    page.click("Skip the questions");
    let onward = ["#/runbook/build-a-cluster", "#/course/run-a-cluster"];
    let links = |selector: &str| -> Vec<String> {
        page.eval(&format!(
            "[...document.querySelectorAll('{selector}')].map(link => link.getAttribute('href'))"
        ))
    };
    page.await_in_view(".next-actions > a");
    assert_eq!(links(".next-actions > a"), onward);
    page.click("More options");
    page.await_in_view("a[href^='#/lesson/practice-build-a-cluster-']");

    page.goto("#/");
    page.await_text("Take it to a real cluster");
    assert_eq!(links(".continue-card a"), onward);
}

//! The landing page for instructors, where they can create exam links or open the other tools.

use dojo_lab::course::{self, drill};
use yew::prelude::*;

use super::{page_hash, plans, task_list::TaskList};
use crate::web::{
    addresses::LabAddress,
    browser,
    elements::{link, page, page_header, select, status, text_field},
    lesson::{link_field, parse_time_limit},
    ui::{Card, Feedback, Tone},
};

const LEAD: &str = "Give exams, grade results, and write your own exercises. Nothing leaves your \
    browser.";

const LESSON_GRADING: &str = "A lesson is graded on following its steps, which learners can read. \
    To grade only the outcome, choose an unaided version or a drill, or create a task.";

const UNAIDED_GRADING: &str = "An unaided lesson is graded on its final state, with a point for \
    each requirement that takes work. Damage gets a warning and rules out a full score.";

const LOCAL_LINK_HINT: &str = "This link points to a file on your computer. Ask learners to open \
    their own copy of HSM Dojo, then add the last part of this link (starting with the #) to the \
    end of the URL in their browser.";

/// The Teach page, with a section for each teaching tool.
#[function_component]
pub fn Overview() -> Html {
    let tools = html! {
        <div class="teach-layout">
            <Card tag="section" heading="h2" title="Give an exam">
                <p class="muted">
                    { "Turn any lesson or drill into a timed exam with hints and other help turned \
                       off, then share the link with your learners. Anyone can practice these or \
                       look up a drill's answers, so share the link when the exam starts." }
                </p>
                <ExamLink />
            </Card>
            <ul class="cards" role="list">
                { tool_card(
                    "Review class results",
                    "Verify the result files that learners submit and compare them side by side.",
                    page_hash("results"),
                ) }
                { tool_card(
                    "Create a task",
                    "Set up a problem in the terminal, solve it once, and share it as an exercise \
                     or exam that grades itself.",
                    page_hash("new-task"),
                ) }
                { tool_card(
                    "Write a custom lesson",
                    "Turn your runbook into a lesson with steps, goals, and hints, all in one text \
                     file.",
                    page_hash("lesson"),
                ) }
                { tool_card(
                    "Look up drill answers",
                    "Enter a drill's number to see what's wrong with its cluster.",
                    page_hash("answers"),
                ) }
            </ul>
        </div>
    };
    page(
        "page-wide",
        vec![
            page_header("Teach with HSM Dojo", LEAD),
            tools,
            html! { <TaskList /> },
            plans::one_hour(),
            plans::one_day(),
        ],
    )
}

fn tool_card(title: &'static str, description: &'static str, href: String) -> Html {
    html! {
        <Card tag="li" class="with-arrow" heading="h2" {title} {href}>
            <p class="muted">{ description }</p>
        </Card>
    }
}

/// Returns a `(value, label, is_selected)` option for each drill level, to pass to [`select`]. The
/// value is a drill ID without its number, such as `drill-easy-`.
pub(super) fn level_options(selected: &str) -> impl Iterator<Item = (String, String, bool)> {
    drill::Level::ALL.into_iter().map(move |level| {
        let value = format!("{}-{}-", drill::TEMPLATE, level.name());
        let label = format!("Drill ({}, {})", level.topic(), level.tool());
        let is_selected = value == selected;
        (value, label, is_selected)
    })
}

const DEFAULT_EXAM: &str = "activate-cloudhsm-cli-linux";

/// A form that generates a link for taking a lesson or drill as a timed exam.
#[function_component]
fn ExamLink() -> Html {
    let selected = use_state_eq(|| DEFAULT_EXAM.to_owned());
    let drill_number = use_state_eq(|| (browser::seed() % 10_000).to_string());
    let minutes = use_state_eq(|| "30".to_owned());

    let options = course::catalog()
        .iter()
        .filter(|entry| !drill::is_template(entry.id))
        .flat_map(course::Entry::with_unaided)
        .map(|entry| {
            (
                entry.id.to_owned(),
                format!("{} ({} min)", entry.title, entry.minutes),
                entry.id == *selected,
            )
        })
        .chain(level_options(&selected))
        .collect();
    let on_select = setter_callback(&selected).reform(|event| browser::event_value(&event));

    let is_drill = selected.ends_with('-');
    let (id, drill_number_field) = if is_drill {
        (
            format!("{}{}", *selected, drill_number.trim()),
            text_field(
                "Drill number",
                &drill_number,
                setter_callback(&drill_number),
            ),
        )
    } else {
        ((*selected).clone(), Html::default())
    };

    let is_unaided =
        course::Exercise::find(&id).is_some_and(|it| it.entry.id != it.entry.guided_id());
    let answers = page_hash(&format!("answers?{id}"));
    let url = exam_url(&id, &minutes);
    let message = match &url {
        Ok(url) if url.starts_with("http") => None,
        Ok(_) => Some(Feedback::new(Tone::Info, LOCAL_LINK_HINT)),
        Err(error) => Some(Feedback::error(error)),
    };

    html! {
        <div class="form">
            <div class="field">
                <span>{ "Exercise" }</span>
                { select("Exercise", options, on_select) }
            </div>
            { drill_number_field }
            if is_drill {
                <p class="help">{ link(&answers, "See this drill's answers") }</p>
            } else if is_unaided {
                <p class="help">{ UNAIDED_GRADING }</p>
            } else {
                <p class="help">{ LESSON_GRADING }</p>
            }
            { text_field("Time limit in minutes", &minutes, setter_callback(&minutes)) }
            { status(message) }
            { url.as_deref().map(link_field).unwrap_or_default() }
        </div>
    }
}

fn setter_callback(state: &UseStateHandle<String>) -> Callback<String> {
    let setter = state.setter();
    Callback::from(move |text| setter.set(text))
}

/// Returns the full URL of an exam, or a message that explains which form field is invalid.
fn exam_url(id: &str, minutes: &str) -> Result<String, String> {
    let address = LabAddress::lesson(id).ok_or("Enter a valid drill number.")?;
    Ok(browser::base_url() + &address.with_exam(parse_time_limit(minutes)?).hash())
}

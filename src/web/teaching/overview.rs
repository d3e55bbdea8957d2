//! The landing page for instructors, where they can create exam links or open the other tools.

use dojo_lab::course::{self, drill};
use yew::prelude::*;

use super::{page_hash, plans, task_list::TaskList};
use crate::web::{
    addresses::LabAddress,
    browser,
    elements::{link, page, page_header, status, text_field},
    lesson::{link_field, parse_time_limit},
    ui::{Card, Feedback, Tone},
};

const LEAD: &str = "Give exams, grade results, and write your own exercises. Nothing leaves your \
    browser.";

const LESSON_GRADING: &str = "This lesson has no unaided version, so it's graded on following its \
    steps, which learners can read. To grade only the outcome, create a task.";

const SCENARIO_GRADING: &str = "A scenario is graded on its final state. A repair that still works \
    earns two points, and damage costs one.";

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
                    { "Turn a lesson, scenario, or drill into a timed exam with all help turned \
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

/// Returns a `(value, label, is_selected)` option for each drill level, for a dropdown. The
/// value is a drill ID without its number, such as `drill-easy-`.
pub(super) fn level_options(selected: &str) -> impl Iterator<Item = (String, String, bool)> {
    drill::Level::ALL.into_iter().map(move |level| {
        let value = format!("{}-{}-", drill::TEMPLATE, level.name());
        let label = format!("Drill ({}, {})", level.topic(), level.tool());
        let is_selected = value == selected;
        (value, label, is_selected)
    })
}

const DEFAULT_EXAM: &str = "activate-cloudhsm-cli-linux-unaided";

/// Renders a group of options for each course, each kind of scenario, and the drills.
fn exam_options(selected: &str) -> Html {
    let option = |(value, label, selected): (String, String, bool)| {
        html! { <option {value} {selected}>{ label }</option> }
    };
    let exams = course::exam_choices();
    let groups = exams.chunk_by(|a, b| a.section_title() == b.section_title());
    let groups = groups.map(|entries| {
        let options = entries.iter().map(|entry| {
            let label = format!("{} ({} min)", entry.title, entry.minutes);
            option((entry.id.to_owned(), label, entry.id == selected))
        });
        html! { <optgroup label={entries[0].section_title()}>{ for options }</optgroup> }
    });
    html! {
        <>
            { for groups }
            <optgroup label="Drills">{ for level_options(selected).map(option) }</optgroup>
        </>
    }
}

/// A form that generates a link for taking a lesson or drill as a timed exam.
#[function_component]
fn ExamLink() -> Html {
    let selected = use_state_eq(|| DEFAULT_EXAM.to_owned());
    let drill_number = use_state_eq(|| (browser::seed() % 10_000).to_string());
    let minutes = use_state_eq(|| "30".to_owned());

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

    let grading = match course::Exercise::find(&id).map(|it| it.entry) {
        Some(entry) if entry.is_repair_drill() => SCENARIO_GRADING,
        Some(entry) if entry.id != entry.guided_id() => UNAIDED_GRADING,
        _ => LESSON_GRADING,
    };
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
                <select aria-label="Exercise" onchange={on_select}>
                    { exam_options(&selected) }
                </select>
            </div>
            { drill_number_field }
            if is_drill {
                <p class="help">{ link(&answers, "See this drill's answers") }</p>
            } else {
                <p class="help">{ grading }</p>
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

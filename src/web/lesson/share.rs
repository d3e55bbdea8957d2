//! The form for sharing a task or custom lesson with learners, as a file or a link.

use std::rc::Rc;

use dojo_classroom::authoring::{EXAM_MINUTES, Handout};
use dojo_lab::CustomLesson;
use yew::prelude::*;

use crate::web::{
    browser,
    elements::{button, group, primary_button, status, text_field},
    storage,
    ui::{Feedback, Tone},
};

const PREVIEW_HELP: &str = "A preview runs as practice, without a timer. Use your browser's Back \
    button to return here.";

/// Properties for [`ShareForm`], which shares a task or custom lesson as a file or a link.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ShareFormProps {
    /// Builds the task or lesson to share, or returns an error message for the instructor.
    pub build: Callback<(), Result<Rc<CustomLesson>, String>>,
    /// A number that changes whenever the task or lesson is edited. The form uses it to clear an
    /// outdated status message and link.
    pub revision: u64,
    /// The initial text of the exam time limit field.
    #[prop_or_default]
    pub initial_minutes: String,
    /// Receives the text of the exam time limit field each time it's edited.
    #[prop_or_default]
    pub on_minutes_change: Callback<String>,
}

/// The status message and optional link to show after the instructor clicks a share button.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Outcome {
    pub feedback: Option<Feedback>,
    pub link: Option<String>,
}

impl From<Feedback> for Outcome {
    fn from(feedback: Feedback) -> Self {
        Self {
            feedback: Some(feedback),
            link: None,
        }
    }
}

/// A form with an optional exam time limit, and buttons to download, link to, or preview a task.
#[function_component]
pub(crate) fn ShareForm(props: &ShareFormProps) -> Html {
    let minutes = use_state_eq(|| props.initial_minutes.clone());
    let outcome = use_state_eq(Outcome::default);
    let set_outcome = outcome.setter();
    use_effect_with((props.revision, (*minutes).clone()), move |_| {
        set_outcome.set(Outcome::default());
    });

    let on_click = |action: fn(&Handout) -> Outcome| {
        let build = props.build.clone();
        let minutes = minutes.clone();
        let outcome = outcome.setter();
        Callback::from(move |_| match build_handout(&build, &minutes) {
            Ok(handout) => outcome.set(action(&handout)),
            Err(message) => outcome.set(Feedback::error(message).into()),
        })
    };
    let buttons = vec![
        primary_button("Download file", on_click(download)),
        button("Create link", on_click(create_link)),
        button("Preview", on_click(preview)),
    ];

    let set_minutes = minutes.setter();
    let on_minutes_input = props.on_minutes_change.reform(move |text: String| {
        set_minutes.set(text.clone());
        text
    });
    let minutes_field = text_field(
        "Exam time limit in minutes (optional)",
        &props.initial_minutes,
        on_minutes_input,
    );
    html! {
        <div class="form">
            { minutes_field }
            { group("p", "row", buttons) }
            <p class="help">{ PREVIEW_HELP }</p>
            { status(outcome.feedback.clone()) }
            { outcome.link.as_deref().map(link_field) }
        </div>
    }
}

fn build_handout(
    build: &Callback<(), Result<Rc<CustomLesson>, String>>,
    minutes: &str,
) -> Result<Handout, String> {
    let time_limit = parse_time_limit(minutes)?;
    Ok(Handout {
        custom_lesson: build.emit(())?,
        exam_minutes: time_limit,
    })
}

/// Renders `link` in a read-only field with a button that copies it.
pub(crate) fn link_field(link: &str) -> Html {
    html! { <LinkField key={link} link={link.to_owned()} /> }
}

#[derive(Clone, PartialEq, Properties)]
struct LinkFieldProps {
    link: String,
}

#[function_component]
fn LinkField(LinkFieldProps { link }: &LinkFieldProps) -> Html {
    let message = use_state_eq(|| None);
    let on_copy = {
        let link = link.clone();
        let message = message.setter();
        Callback::from(move |_| {
            let message = message.clone();
            browser::copy(&link, move |is_copied| {
                message.set(Some(if is_copied {
                    Feedback::success("Copied.")
                } else {
                    Feedback::new(Tone::Warning, "Select the link and copy it manually.")
                }));
            });
        })
    };
    html! {
        <div class="form">
            <div class="field">
                <span>{ "Link" }</span>
                <textarea aria-label="Link" readonly=true rows="2" value={link.clone()} />
            </div>
            <div class="row">
                { primary_button("Copy link", on_copy) }
                { status((*message).clone()) }
            </div>
        </div>
    }
}

/// Parses an exam time limit in minutes. Blank text means that the task isn't an exam.
///
/// # Errors
///
/// Returns a message for the instructor if `text` isn't a number within [`EXAM_MINUTES`].
pub(crate) fn parse_time_limit(text: &str) -> Result<Option<u32>, String> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    match text.parse() {
        Ok(minutes) if EXAM_MINUTES.contains(&minutes) => Ok(Some(minutes)),
        _ => Err(format!(
            "Enter a time limit from {} to {} minutes, or leave the field blank if this isn't an \
             exam.",
            EXAM_MINUTES.start(),
            EXAM_MINUTES.end()
        )),
    }
}

fn download(handout: &Handout) -> Outcome {
    let name = handout.file_name();
    browser::download(&name, &handout.write());

    let purpose = describe_purpose(handout);
    Feedback::success(format!(
        "Downloaded {name}. The task is set up {purpose}. To open the file, learners choose \"Your \
         tasks\" on the Practice page."
    ))
    .into()
}

/// Returns the phrase that completes "The task is set up ...", such as "for practice".
fn describe_purpose(handout: &Handout) -> String {
    match handout.exam_minutes {
        Some(minutes) => {
            let time_limit = dojo_base::text::pluralize(minutes as usize, "minute");
            format!("as an exam with a time limit of {time_limit}")
        }
        None => "for practice".to_owned(),
    }
}

pub(crate) fn create_link(handout: &Handout) -> Outcome {
    let Some(encoded) = handout.link() else {
        let message =
            "There's too much content to fit in a link. Download the file and share that instead.";
        return Feedback::error(message).into();
    };

    let link = format!("{}#/task/{encoded}", browser::base_url());
    let mut message = format!(
        "This link contains the entire task, so be sure to copy the whole link. The task is set up \
         {}.",
        describe_purpose(handout)
    );
    if !link.starts_with("http") {
        message += " The link points to a file on your computer, so learners have to replace \
            everything before the # with the path to their own copy of HSM Dojo. It's easier to \
            share the task as a file.";
    }
    Outcome {
        feedback: Some(Feedback::success(message)),
        link: Some(link),
    }
}

/// Opens the task in practice mode. Only the first attempt at an exam counts, so previewing it as
/// an exam would use up that attempt.
fn preview(handout: &Handout) -> Outcome {
    let practice = Handout {
        exam_minutes: None,
        ..handout.clone()
    };
    browser::navigate(&storage::save_handout(&practice).hash());
    Outcome::default()
}

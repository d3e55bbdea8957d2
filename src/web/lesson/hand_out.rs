//! Gives a task or a lesson of one's own to learners: as a file, or as a link where it fits.

use std::rc::Rc;

use yew::prelude::*;

use crate::{
    authoring::{EXAM_MINUTES, Handout},
    lab::Own,
    view,
    web::{
        browser,
        elements::{button, field, group, primary_button, status},
        storage,
    },
};

/// The properties of these controls.
#[derive(Clone, PartialEq, Properties)]
pub struct HandOutProps {
    /// Makes what is handed out, or says in a sentence why it cannot.
    pub make: Callback<(), Result<Rc<Own>, String>>,
    /// Changes with what `make` makes. A link of before is no longer shown then.
    pub revision: u64,
    /// What the field for the minutes has at first.
    #[prop_or_default]
    pub first: String,
    /// Gets each change of that field.
    #[prop_or_default]
    pub on_minutes: Callback<String>,
}

/// What has become of the last press.
#[derive(Clone, Default, PartialEq)]
struct Outcome {
    said: String,
    link: Option<String>,
}

impl From<String> for Outcome {
    fn from(said: String) -> Self {
        Self { said, link: None }
    }
}

/// The minutes of an examination, and the buttons.
#[function_component]
pub fn HandOut(
    HandOutProps {
        make,
        revision,
        first,
        on_minutes,
    }: &HandOutProps,
) -> Html {
    let (minutes, outcome) = (
        use_state_eq(|| first.clone()),
        use_state_eq(Outcome::default),
    );
    let setter = outcome.setter();
    use_effect_with((*revision, (*minutes).clone()), move |_| {
        setter.set(Outcome::default())
    });
    let press = |act: fn(&Handout) -> Outcome| {
        let (make, minutes, outcome) = (make.clone(), minutes.clone(), outcome.setter());
        Callback::from(move |_| {
            let handout = exam(&minutes).and_then(|exam| {
                Ok(Handout {
                    own: make.emit(())?,
                    exam,
                })
            });
            outcome.set(handout.map_or_else(Outcome::from, |handout| act(&handout)));
        })
    };
    let buttons = vec![
        primary_button("Download file", press(save)),
        button("Create link", press(link)),
        button("Preview", press(try_it)),
    ];
    let setter = minutes.setter();
    let write = on_minutes.reform(move |text: String| {
        setter.set(text.clone());
        text
    });
    let shown = outcome.link.as_deref().map(link_field);
    html! {
        <div class="form">
            { field("Exam time limit in minutes (optional)", first, write) }
            { group("p", "row", buttons) }
            { status(&outcome.said) }
            { shown }
        </div>
    }
}

/// Returns a link for others, with a button that copies it.
pub fn link_field(link: &str) -> Html {
    html! { <LinkField key={link} link={link.to_owned()} /> }
}

#[derive(Clone, PartialEq, Properties)]
struct LinkProps {
    link: String,
}

#[function_component]
fn LinkField(LinkProps { link }: &LinkProps) -> Html {
    let said = use_state_eq(|| "");
    let (text, setter) = (link.clone(), said.setter());
    let copy = Callback::from(move |_| {
        let setter = setter.clone();
        browser::copy(&text, move |is_copied| {
            setter.set(if is_copied {
                "Copied."
            } else {
                "Select the link and copy it manually."
            })
        });
    });
    html! {
        <div class="form">
            <textarea aria-label="Link" readonly=true rows="3" value={link.clone()} />
            <div class="row">{ button("Copy link", copy) }{ status(&said) }</div>
        </div>
    }
}

/// Reads the minutes of an examination from a field.
///
/// # Errors
/// What the field takes.
pub fn exam(minutes: &str) -> Result<Option<u32>, String> {
    match minutes.trim().parse() {
        _ if minutes.trim().is_empty() => Ok(None),
        Ok(minutes) if EXAM_MINUTES.contains(&minutes) => Ok(Some(minutes)),
        _ => Err(format!(
            "Enter a time limit from {} to {} minutes, or leave the field blank if this isn't an exam.",
            EXAM_MINUTES.start(),
            EXAM_MINUTES.end()
        )),
    }
}

fn save(handout: &Handout) -> Outcome {
    browser::download(&handout.file_name(), &handout.write());
    let (name, purpose) = (handout.file_name(), purpose(handout));
    format!(
        "Downloaded {name}. The task is set up {purpose}. To open the file, learners choose \"Open a task\" at the \
         bottom of the home page."
    )
    .into()
}

fn purpose(handout: &Handout) -> String {
    let exam = |minutes| {
        format!(
            "as an exam with a time limit of {}",
            view::counted(minutes as usize, "minute")
        )
    };
    handout.exam.map_or_else(|| "for practice".to_owned(), exam)
}

fn link(handout: &Handout) -> Outcome {
    let Some(end) = handout.link() else {
        return "There's too much content to fit in a link. Download the file and share that instead."
            .to_owned()
            .into();
    };
    let link = format!("{}#/task/{end}", browser::page_address());
    let mut said = format!(
        "This link contains the entire task, so be sure to copy the whole link. The task is set up {}.",
        purpose(handout)
    );
    if !link.starts_with("http") {
        said += " The link points to a file on your computer, so learners have to replace everything before the # \
            with the path to their own copy of HSM Dojo. It's easier to share the task as a file.";
    }
    Outcome {
        said,
        link: Some(link),
    }
}

/// Opens it without the examination, which can be taken only once.
fn try_it(handout: &Handout) -> Outcome {
    browser::go(
        &storage::keep_handout(&Handout {
            exam: None,
            ..handout.clone()
        })
        .hash(),
    );
    Outcome::default()
}

//! The tasks and lessons that a learner was given: their list, and opening one from a file or a link.

use std::rc::Rc;

use dojo_base::text::visible;
use yew::{platform::spawn_local, prelude::*};

use crate::{
    authoring::Handout,
    lab::Own,
    web::{
        addresses::{self, LabAddress},
        browser,
        deferred::{self, Part},
        elements::{file_button, group, link, list, page, quiet_button, status, text_element},
        loading, storage,
    },
};

/// The list, with the button that opens a file.
#[function_component]
pub fn Tasks() -> Html {
    let said = use_state(String::new);
    let setter = said.setter();
    let open = Callback::from(move |files: Vec<web_sys::File>| {
        let (Some(file), said) = (files.into_iter().next(), setter.clone()) else {
            return;
        };
        spawn_local(async move {
            match read(&file).await {
                Ok(handout) => browser::go(&storage::keep_handout(&handout).hash()),
                Err(why) => said
                    .set(visible(&format!("Couldn't open {}: {why}.", file.name())).into_owned()),
            }
        });
    });
    let mut parts = vec![
        text_element("h1", "", "Your tasks"),
        text_element(
            "p",
            "lead",
            "Open a task or custom lesson from your instructor. Each task or lesson runs in a separate lab \
             environment, so it doesn't affect your other work.",
        ),
        group(
            "p",
            "row",
            vec![file_button("Open a task", ".json,.toml", false, open)],
        ),
        status(&said),
    ];
    let rows: Vec<_> = storage::all_own()
        .iter()
        .map(|own| row(own, &said.setter()))
        .collect();
    parts.extend((!rows.is_empty()).then(|| list("ul", "cards", "Tasks in this browser", rows)));
    page("", parts)
}

async fn read(file: &web_sys::File) -> Result<Handout, String> {
    let (name, text) = (file.name(), browser::read_handed(file).await?);
    if !name.to_ascii_lowercase().ends_with(".toml") {
        return Handout::read(&text);
    }
    browser::called_back(|then| loading::fetch(Part::Teaching, Box::new(|| then(None)))).await;
    let pages = deferred::instructor_pages()
        .ok_or("HSM Dojo couldn't download the code it needs to open lessons. Try again")?;
    Ok(Handout {
        own: (pages.load_lesson)(&name, &text)?,
        exam: None,
    })
}

fn row(own: &Rc<Own>, said: &UseStateSetter<String>) -> Html {
    let (address, title, said) = (
        storage::address_of(own),
        visible(&own.lesson().title).into_owned(),
        said.clone(),
    );
    let name = format!("Remove {title}");
    let open = link(
        "",
        &address.with_exam(storage::exam_of(address)).hash(),
        &title,
    );
    let remove = Callback::from(move |_| {
        if gloo::dialogs::confirm(&format!(
            "Remove \"{title}\" and its lab? The results of your attempts will be kept, and you can reopen the task \
             from its file or link."
        )) {
            storage::remove_own(address);
            said.set(format!("Removed \"{title}\"."));
        }
    });
    let ways = vec![
        text_element("span", "help", own.id()),
        link(
            "button quiet",
            &addresses::result_hash(own.id()),
            "View result",
        ),
        quiet_button("Remove", Some(name), remove),
    ];
    group("li", "", vec![open, group("p", "row", ways)])
}

/// The properties of the page of a link.
#[derive(Clone, PartialEq, Properties)]
pub struct LinkProps {
    /// The end of the link, with its query.
    pub link: String,
}

/// Opens the task in a link, or says why it cannot.
#[function_component]
pub fn Link(LinkProps { link }: &LinkProps) -> Html {
    let read = use_memo(link.clone(), |link| {
        let (packed, query) = link.split_once('?').unwrap_or((link, ""));
        let handout = Handout::read_link(packed)?;
        let address = storage::address_of(&handout.own)
            .with_exam(handout.exam)
            .with_query(query);
        let exam = address
            .map(LabAddress::exam)
            .ok_or("the exam time limit must be from 1 to 600 minutes")?;
        Ok::<_, String>(Handout {
            exam: handout.exam.or(exam),
            ..handout
        })
    });
    use_effect_with(Rc::clone(&read), |read| {
        read.iter()
            .for_each(|handout| browser::replace(&storage::keep_handout(handout).hash()))
    });
    let Err(why) = &*read else {
        return page("", Vec::new());
    };
    refusal(
        "This link doesn't work",
        &format!(
            "Couldn't open the task in this link: {why}. Ask your instructor to resend the link or share the task as \
             a file."
        ),
    )
}

/// Returns the page for the address of a task that this browser does not have.
pub fn missing() -> Html {
    refusal(
        "Task not found in this browser",
        "This URL works only in a browser where the task has already been opened. Open the task file or the full link \
         that you were given.",
    )
}

fn refusal(title: &str, why: &str) -> Html {
    let ways = vec![
        link("button primary", addresses::TASKS, "Open a task"),
        link("button", addresses::HOME, "All lessons"),
    ];
    let why = text_element("p", "", &format!("{why} Your saved work isn't affected."));
    page(
        "",
        vec![text_element("h1", "", title), why, group("p", "row", ways)],
    )
}

//! The learner's result in one exercise: to read, to print, and to save as a file.

use std::rc::Rc;

use yew::prelude::*;

use super::sheet;
use crate::{
    course::Lesson,
    results::{LIMITS, NAME_MAX, ResultFile},
    view,
    web::{
        addresses::{self, LabAddress},
        browser,
        elements::{button, field, group, link, page, primary_button, status, text_element},
        storage,
    },
};

const READABLE: &str = "The result file includes all your attempts at this exercise in this browser, and everything \
    you typed. Passwords that you entered in a CloudHSM tool are stored as hashes, but anyone with the file can read \
    everything else.";

/// The properties of the page.
#[derive(Clone, PartialEq, Properties)]
pub struct ResultProps {
    /// The lesson, the drill or the task.
    pub lesson: Rc<Lesson>,
}

/// The page.
#[function_component]
pub fn YourResult(ResultProps { lesson }: &ResultProps) -> Html {
    let (name, said) = (use_state_eq(String::new), use_state_eq(String::new));
    let (result, unread) = current(lesson, &name);
    let back = link(
        "button quiet",
        &addresses::lesson_hash(&lesson.id),
        "Practice this exercise",
    );
    let Some(counting) = result.counting().map(|index| &result.attempts[index]) else {
        let why = format!(
            "You haven't attempted \"{}\" in this browser yet.",
            lesson.title
        );
        return page(
            "",
            vec![
                text_element("h1", "", "No result yet"),
                text_element("p", "", &why),
                group("p", "row", vec![back]),
            ],
        );
    };
    let with_name = |act: fn(&ResultFile) -> String| {
        let (lesson, name, said) = (Rc::clone(lesson), name.clone(), said.setter());
        Callback::from(move |_| match name.trim().chars().count() {
            1..=NAME_MAX => said.set(act(&current(&lesson, &name).0)),
            0 => said.set("Enter your name first.".to_owned()),
            _ => said.set(format!(
                "Your name can't be longer than {NAME_MAX} characters."
            )),
        })
    };
    let setter = name.setter();
    let buttons = vec![
        primary_button("Download result", with_name(save)),
        button("Print", with_name(print)),
        back,
    ];
    let form = [
        field(
            "Your name",
            "",
            Callback::from(move |text| setter.set(text)),
        ),
        group("p", "row", buttons),
        status(&said),
    ];
    let mut parts = vec![
        text_element(
            "p",
            "eyebrow",
            if counting.start.exam.is_some() {
                "Exam result"
            } else {
                "Your result"
            },
        ),
        text_element("h1", "", &lesson.title),
        text_element("p", "verdict", &counting.claim.words()),
        text_element("p", "lead", &counting.claim.counts()),
        html! { <div class="form unprinted">{ for form }{ text_element("p", "help", READABLE) }</div> },
    ];
    if unread > 0 {
        let words = format!(
            "Couldn't read {}. The data may have been saved by a newer version of HSM Dojo. Nothing was deleted from \
             this browser.",
            view::counted(unread, "attempt")
        );
        parts.push(text_element("p", "note warning", &words));
    }
    parts.extend([sheet(&result), text_element("p", "small-print", LIMITS)]);
    page("exam", parts)
}

/// Returns the result as it is now, and the number of attempts that cannot be read.
fn current(lesson: &Lesson, name: &str) -> (ResultFile, usize) {
    let own = LabAddress::lesson(&lesson.id).and_then(storage::own);
    let (attempts, unread) = storage::attempts(&lesson.id);
    (
        ResultFile::new(name, &browser::now(), lesson, own, attempts),
        unread,
    )
}

fn save(result: &ResultFile) -> String {
    browser::download(&result.file_name(), &result.write());
    format!(
        "Downloaded {}. Send this file to your instructor without editing it.",
        result.file_name()
    )
}

fn print(_: &ResultFile) -> String {
    browser::print();
    String::new()
}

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

const READABLE: &str = "The file has every attempt that you have made in this browser, with all that you typed. Only a password at the prompt of an HSM tool is a digest. Whoever gets the file can read the rest.";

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
    let back = link("button quiet", &addresses::lesson_hash(&lesson.id), "Practise this exercise");
    let Some(counting) = result.counting().map(|index| &result.attempts[index]) else {
        let why = format!("This browser has no attempt at “{}”.", lesson.title);
        return page(
            "",
            vec![text_element("h1", "", "No result yet"), text_element("p", "", &why), group("p", "row", vec![back])],
        );
    };
    let with_name = |act: fn(&ResultFile) -> String| {
        let (lesson, name, said) = (Rc::clone(lesson), name.clone(), said.setter());
        Callback::from(move |_| match name.trim().chars().count() {
            1..=NAME_MAX => said.set(act(&current(&lesson, &name).0)),
            0 => said.set("Enter your name first.".to_owned()),
            _ => said.set(format!("A name may have {NAME_MAX} characters.")),
        })
    };
    let setter = name.setter();
    let buttons = vec![primary_button("Save as a file", with_name(save)), button("Print", with_name(print)), back];
    let form = [
        field("Your name", "", Callback::from(move |text| setter.set(text))),
        group("p", "row", buttons),
        status(&said),
    ];
    let mut parts = vec![
        text_element(
            "p",
            "eyebrow",
            if counting.start.exam.is_some() { "Result of the examination" } else { "Your result" },
        ),
        text_element("h1", "", &lesson.title),
        text_element("p", "verdict", &counting.claim.words()),
        text_element("p", "lead", &counting.claim.counts()),
        html! { <div class="form unprinted">{ for form }{ text_element("p", "help", READABLE) }</div> },
    ];
    if unread > 0 {
        let words = format!(
            "{} could not be read, and may be of a later version. They stay in this browser.",
            view::counted(unread, "record")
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
    (ResultFile::new(name, &browser::now(), lesson, own, attempts), unread)
}

fn save(result: &ResultFile) -> String {
    browser::download(&result.file_name(), &result.write());
    format!("Saved as {}. Give this file to your instructor, and do not edit it.", result.file_name())
}

fn print(_: &ResultFile) -> String {
    browser::print();
    String::new()
}

//! A runbook's commands and value fields on their own, for use in another page.

use std::rc::Rc;

use dojo_runbook::{Runbook, RunbookPart, RunbookStep};
use yew::prelude::*;

use super::{
    Draft, Sheet, conflict,
    step::{instructions, paragraph},
};
use crate::web::elements::text_element;

#[derive(PartialEq, Properties)]
pub(crate) struct RunbookCommandsProps {
    /// The ID of a built-in runbook. The values are shared with that runbook's page.
    pub id: &'static str,
}

#[function_component]
pub(crate) fn RunbookCommands(RunbookCommandsProps { id }: &RunbookCommandsProps) -> Html {
    let runbook = use_memo(*id, |id| {
        Runbook::find(id).expect("the runbook should exist")
    });
    let draft = use_mut_ref(|| Draft::open(Rc::clone(&runbook)));
    let sheet = Sheet::new(Rc::clone(&runbook), draft, use_force_update());
    html! {
        <div class="runbook-body runbook">
            { conflict::render(&sheet) }
            <>{ for runbook.parts.iter().map(|it| part(it, &sheet)) }</>
        </div>
    }
}

fn part(part: &RunbookPart, sheet: &Sheet) -> Html {
    html! {
        <>
            if let Some(condition) = &part.condition {
                { text_element("strong", "", condition) }
            }
            <>{ for part.steps.iter().map(|it| step(it, sheet)) }</>
        </>
    }
}

fn step(step: &RunbookStep, sheet: &Sheet) -> Html {
    html! {
        <section>
            { text_element("h3", "", &format!("{}. {}", step.number, step.title)) }
            { instructions(step, sheet) }
            { step.pass_condition().map(|text| paragraph(&format!("Passes if: {text}"))) }
        </section>
    }
}

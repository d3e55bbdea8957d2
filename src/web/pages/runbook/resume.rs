//! The section that helps a reader continue in a new shell.

use dojo_runbook::{RESUME_INTRODUCTION, Runbook};
use yew::prelude::*;

use super::step::paragraph;

pub(super) const ELEMENT_ID: &str = "resume-runbook";

/// Renders the instructions around `block`, which is the runbook's resume block.
pub(crate) fn instructions(runbook: &Runbook, block: Option<Html>) -> Html {
    html! {
        <>
            { paragraph(RESUME_INTRODUCTION) }
            { block }
            { for runbook.resume_instructions().iter().map(|text| paragraph(text)) }
        </>
    }
}

//! Asks which version to use when another tab has changed the same runbook.

use dojo_runbook::Variable;
use yew::prelude::*;

use super::{Draft, Sheet};
use crate::web::{
    elements::{button, safe_text},
    ui::{Callout, Tone},
};

const EXPLANATION: &str = "This tab still shows its own values and check marks, but has stopped \
    saving them. The version that you don't choose becomes a recovery copy in Settings.";

const NO_ROOM: &str = "Nothing changed, because there's no room for the recovery copy. Free some \
    space in Settings, and try again.";

pub(super) fn render(sheet: &Sheet) -> Option<Html> {
    let draft = sheet.draft();
    let other = draft.conflict()?;
    let difference = |variable: &'static Variable| {
        let ours = sheet.value(variable);
        let theirs = other.values.get(&variable.name).map_or("", String::as_str);
        (ours != theirs).then(|| {
            html! {
                <li>
                    { &variable.name }{ " is " }{ value(ours) }{ " here and " }{ value(theirs) }
                    { " there." }
                </li>
            }
        })
    };
    let choice = |label, change: fn(&mut Draft)| {
        let sheet = sheet.clone();
        button(label, Callback::from(move |_| sheet.update(change)))
    };
    Some(html! {
        <div class="runbook-conflict no-print" role="alert">
            <Callout tone={Tone::Warning} title="Another tab or an import changed this runbook">
                <p>{ if draft.has_failed_to_back_up { NO_ROOM } else { EXPLANATION } }</p>
                <p class="row">
                    { choice("Keep this version", Draft::keep_this_version) }
                    { choice("Load other version", Draft::load_other_version) }
                </p>
                <ul>
                    { for sheet.runbook.variables().into_iter().filter_map(difference) }
                    if other.checked != draft.record.checked
                        || other.approved != draft.record.approved
                        || other.replaced != draft.record.replaced
                    {
                        <li>{ "The check marks differ." }</li>
                    }
                </ul>
            </Callout>
        </div>
    })
}

fn value(text: &str) -> Html {
    html! {
        if text.is_empty() {
            { "blank" }
        } else {
            <code translate="no">{ safe_text(text) }</code>
        }
    }
}

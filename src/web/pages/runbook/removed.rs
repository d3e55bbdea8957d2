//! Tells the reader about saved check marks and values that the runbook no longer has a place for.

use yew::prelude::*;

use super::sheet::Sheet;
use crate::web::{
    elements::button,
    ui::{Callout, Tone},
};

pub(super) fn render(sheet: &Sheet) -> Option<Html> {
    let runbook = &sheet.runbook;
    let variables = runbook.variables();
    let mut kept = sheet.draft().record.clone();
    let is_removed = |id: &String| {
        !runbook.steps().any(|step| step.id == *id)
            && !runbook.prerequisites.iter().any(|item| item.id == *id)
    };
    let marks = kept.checked.extract_if(.., is_removed).count();
    let values: Vec<_> = (kept.values)
        .extract_if(.., |name, _| !variables.iter().any(|it| it.name == *name))
        .filter(|(_, value)| !value.trim().is_empty())
        .collect();
    if marks == 0 && values.is_empty() {
        return None;
    }

    let sheet = sheet.clone();
    let dismiss = Callback::from(move |_| sheet.update(|draft| draft.replace(kept.clone())));
    Some(html! {
        <Callout tone={Tone::Warning} title="This runbook has changed since you used it">
            if marks > 0 {
                <p>{ format!("It no longer has {marks} of the items that you checked. Go through the unchecked steps, which may have replaced them.") }</p>
            }
            for (name, value) in values {
                <p>{ "It no longer asks for " }<code>{ name }</code>{ ", which you set to " }<code>{ value }</code>{ "." }</p>
            }
            { button("Dismiss", dismiss) }
        </Callout>
    })
}

//! The task editor's second step: the title, the instructions, and what learners can't see.

use dojo_classroom::authoring::{Draft, HIDEABLE};
use yew::prelude::*;

use crate::web::{
    browser,
    elements::{bullet_list, group, text_element, text_field},
    lesson::prose,
    state::LabHandle,
    ui::{Callout, Tone},
};

const MARKDOWN_HELP: &str = "Include any passwords that learners need. You can use Markdown for \
    **bold**, `code`, lists, tables, and code blocks.";

const HIDING_HELP: &str = "Without the terminal history, learners start in a new shell with no one \
    logged in. Hiding the Faults tab also stops them from clearing faults.";

pub(super) fn instructions_step(
    handle: &LabHandle,
    draft: &Draft,
    on_change: &Callback<Draft>,
) -> Html {
    let on_title_change = {
        let draft = draft.clone();
        on_change.reform(move |title| Draft {
            title,
            ..draft.clone()
        })
    };
    let oninput = {
        let draft = draft.clone();
        on_change.reform(move |event: InputEvent| Draft {
            text: browser::event_value(&event),
            ..draft.clone()
        })
    };
    html! {
        <>
            { text_field("Title", &draft.title, on_title_change) }
            <div class="field">
                <label class="field">
                    <span>{ "Instructions" }</span>
                    <textarea
                        rows="7"
                        aria-describedby="task-markdown-help"
                        ~defaultValue={&*draft.text}
                        {oninput}
                    />
                </label>
                <p id="task-markdown-help" class="help">{ MARKDOWN_HELP }</p>
            </div>
            { preview(handle, draft) }
            { hide_checkboxes(draft, on_change) }
        </>
    }
}

/// Shows the instructions as learners will see them, along with any Markdown that won't work.
fn preview(handle: &LabHandle, draft: &Draft) -> Html {
    let parsed = draft.instructions();
    let tone = if parsed.errors.is_empty() {
        Tone::Warning
    } else {
        Tone::Danger
    };
    let issues: Vec<_> = parsed
        .errors
        .iter()
        .chain(&parsed.warnings)
        .map(|issue| format!("Line {}: {}.", issue.line, issue.message))
        .collect();
    html! {
        if !draft.text.trim().is_empty() {
            <section class="task-preview" aria-label="Preview of the instructions">
                <h3 class="eyebrow">{ "What learners will see" }</h3>
                { prose(handle, &parsed.document) }
                if !issues.is_empty() {
                    <Callout {tone}>{ bullet_list(issues) }</Callout>
                }
            </section>
        }
    }
}

fn hide_checkboxes(draft: &Draft, on_change: &Callback<Draft>) -> Html {
    let checkboxes = HIDEABLE.map(|(id, label)| {
        let checked = draft.hides(id);
        let mut toggled = draft.clone();
        toggled.hidden.retain(|hidden_id| hidden_id != id);
        if !checked {
            toggled.hidden.push(id.to_owned());
        }

        let onchange = on_change.reform(move |_| toggled.clone());
        html! {
            <label class="choice"><input type="checkbox" {checked} {onchange} />{ label }</label>
        }
    });
    let children = vec![
        text_element("legend", "", "Hide from learners"),
        group("div", "row", checkboxes.into()),
        text_element("p", "help", HIDING_HELP),
    ];
    group("fieldset", "", children)
}

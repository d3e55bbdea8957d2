//! The current step's hints, along with the "Hint," "I'm done," and "Show me" buttons.

use dojo_lab::{
    Input,
    course::{Hint, Hints},
};
use dojo_lesson::Step;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::{prose::lesson_prose, steps::STEP_FOCUS_TARGETS};
use crate::web::{
    browser,
    effects::{after_render, then_focus, then_reveal},
    elements::{group, primary_button},
    state::{Action, Help, LabHandle},
    ui::{Button, Callout, Icon, Tone, Variant},
};

const LIST_ID: &str = "hints";
const BUTTON_ID: &str = "hint-button";

const NO_HINT: &str = "There's no hint to show right now.";
const NO_MORE_HINTS: &str =
    "There are no more hints. You can reread the earlier ones below the step.";

/// Responds to `:hint` by pressing the Hint button, so it works only when that button does.
#[hook]
pub(crate) fn use_typed_hint(handle: &LabHandle) {
    let handle = handle.clone();
    use_effect_with(handle.model().request_for(Help::Hint), move |request| {
        if request.is_none() {
            return;
        }
        let Some(button) = browser::element_as::<HtmlElement>(BUTTON_ID) else {
            let has_hints =
                browser::element(LIST_ID).is_some_and(|list| list.child_element_count() > 0);
            let message = if has_hints { NO_MORE_HINTS } else { NO_HINT };
            return handle.dispatch(Action::Notify(message));
        };
        if button.offset_parent().is_none() {
            handle.change_setting("view", "all");
        }
        button.click();
        after_render(move || browser::focus_terminal(handle.terminal_id()));
    });
}

/// Renders the hints that the learner has revealed so far.
pub(super) fn hints(handle: &LabHandle) -> Html {
    let model = handle.model();
    let ladder = model.hints();
    let available = model.applicable_hints();

    let mut items = Vec::new();
    if let Some(situation) = ladder.explained_situation(&available) {
        let text = lesson_prose(handle, &situation.text);
        items.push(hint_item(Some(dojo_view::SITUATION_HEADING), text));
    }
    for hint in ladder.revealed(&available) {
        items.push(hint_item(None, lesson_prose(handle, hint)));
    }
    html! {
        <ol class="hints" role="list" aria-label="Hints" id={LIST_ID} tabindex="-1">
            { for items }
        </ol>
    }
}

/// Renders the buttons that apply to `step`: "Hint," "I'm done," "Show me," or "Skip."
pub(super) fn step_buttons(handle: &LabHandle, step: &Step) -> Html {
    let model = handle.model();
    let available = model.applicable_hints();
    let mut buttons = Vec::new();
    buttons.extend(next_hint_button(handle, &available));
    // "Submit" is the only way to end an exam.
    if step.needs_confirmation && !model.lab().is_exam() {
        buttons.push(primary_button("I'm done", on_done(handle)));
    }
    if !model.lab().is_exam() && !model.lab().is_unaided() && !step.solution.is_empty() {
        let (label, icon, action) = match model.demonstration() {
            None => ("Show me", Icon::Play, Action::StartDemonstration),
            Some(_) => ("Stop demo", Icon::Close, Action::StopDemonstration),
        };
        let onclick = handle.on_click(action);
        buttons.push(html! { <Button {label} {icon} variant={Variant::Quiet} {onclick} /> });
    }
    if step.optional {
        let on_skip = handle.on_click_input(Input::Skip(step.id.clone()));
        let onclick = then_focus(on_skip, STEP_FOCUS_TARGETS);
        buttons.push(html! { <Button label="Skip" variant={Variant::Quiet} {onclick} /> });
    }
    group("p", "step-buttons", buttons)
}

/// Renders a shortcut past the step's glossary terms and code blocks. It's visible only with focus.
pub(super) fn skip_to_buttons(handle: &LabHandle) -> Option<Html> {
    on_hint(handle)?;
    let onclick = |_| _ = browser::focus_first(".step-buttons > button");
    Some(html! { <Button class="skip-link" label="Skip to Hint" {onclick} /> })
}

fn hint_item(title: Option<&'static str>, text: Html) -> Html {
    html! {
        <li><Callout tone={Tone::Info} icon={Icon::Lightbulb} {title}>{ text }</Callout></li>
    }
}

/// Returns the click handler for "I'm done."
///
/// If the click completes the step, the button disappears, so focus moves to the next step.
/// Otherwise, the pane scrolls to what's missing.
fn on_done(handle: &LabHandle) -> Callback<MouseEvent> {
    let onclick = handle.on_click(Action::Check);
    if handle
        .model()
        .lab()
        .awaits_confirmation(handle.terminal_id())
    {
        then_focus(onclick, STEP_FOCUS_TARGETS)
    } else {
        then_reveal(onclick, ".unmet-conditions")
    }
}

/// Returns the click handler that reveals the next hint, or `None` if there are no more.
fn on_hint(handle: &LabHandle) -> Option<Callback<MouseEvent>> {
    let model = handle.model();
    model.hints().peek(&model.applicable_hints())?;
    Some(then_reveal(
        handle.on_click(Action::Hint),
        "#hints > :last-child",
    ))
}

/// Renders the button that reveals the next hint, or returns `None` if there are no more.
fn next_hint_button(handle: &LabHandle, available: &Hints) -> Option<Html> {
    let ladder = handle.model().hints();
    let total = available.total();
    let revealed = ladder.revealed(available).len();
    let (label, revealed_after_click) = match ladder.peek(available)? {
        Hint::Situation(_) => ("Where am I?".to_owned(), revealed),
        Hint::Step { .. } => (
            format!("Next hint ({} of {total})", revealed + 1),
            revealed + 1,
        ),
    };
    let label = if revealed == 0 { "Hint" } else { &label };

    let mut onclick = on_hint(handle)?;
    if revealed_after_click == total {
        // "Show me" takes this button's place after the last hint. Move focus to the list so that
        // the learner doesn't start a demonstration by accident.
        onclick = then_focus(onclick, [LIST_ID, LIST_ID]);
    }
    Some(html! { <Button id={BUTTON_ID} label={label.to_owned()} {onclick} /> })
}

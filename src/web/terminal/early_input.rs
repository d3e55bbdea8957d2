//! Takes over what the learner typed in `index.html` before the app started (see
//! `static/early-input.js`).

use dojo_lab::FIRST_TERMINAL;
use js_sys::{Array, Reflect};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::editing;
use crate::web::{
    browser,
    state::{Action, LabHandle},
};

const INPUT_ID: &str = "early-input";

/// Submits the lines that were entered early, and moves the unfinished line and the focus to `input`.
#[hook]
pub(super) fn use_early_input(handle: &LabHandle, input: &NodeRef) {
    let (handle, input) = (handle.clone(), input.clone());
    use_effect_with((), move |()| _ = take_over(&handle, &input));
}

fn take_over(handle: &LabHandle, input: &NodeRef) -> Option<()> {
    let early: HtmlInputElement = browser::element_as(INPUT_ID)?;
    let input: HtmlInputElement = input.cast()?;
    let lines: Array = Reflect::get(&early, &"lines".into())
        .ok()?
        .dyn_into()
        .ok()?;
    // In the meantime, the learner could have opened another lab, or saved this one in another tab.
    let is_same_prompt = browser::root_data("start")? == "lesson"
        && handle.terminal_id() == FIRST_TERMINAL
        && handle.terminal().screen.is_empty();
    if !is_same_prompt {
        return None;
    }

    let lines: Vec<_> = lines.iter().filter_map(|line| line.as_string()).collect();
    if !lines.is_empty() {
        handle.dispatch(Action::Submit(lines));
    }
    let [before, selected, after] = editing::split_at_selection(&early);
    editing::set_line(&input, &[&*before, &selected, &after].concat());
    let length = |text: &str| text.encode_utf16().count() as u32;
    _ = input.set_selection_range(length(&before), length(&before) + length(&selected));
    browser::remove_preview();
    if browser::is_wide() {
        browser::focus_terminal(FIRST_TERMINAL);
    }
    Some(())
}

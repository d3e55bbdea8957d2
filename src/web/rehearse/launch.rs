//! The dialog that sets a Bash script's arguments, environment, and user.

use dojo_rehearsal::{Launch, Source};
use yew::prelude::*;

use super::{Handle, Session};
use crate::web::{
    browser,
    elements::status,
    ui::{Button, Dialog, open_dialog},
};

const DIALOG_ID: &str = "rehearse-launch";

pub(super) fn dialog(handle: &Handle, session: &Session) -> Option<Html> {
    let launch =
        (session.rehearsal.source() == Source::BashScript).then(|| session.rehearsal.launch())?;
    let on_arguments = on_change(handle, |launch, text| {
        launch.arguments = Launch::split_arguments(text);
        Ok(())
    });
    let on_root = on_change(handle, |launch, _| {
        launch.is_root = !launch.is_root;
        Ok(())
    });
    let variables = launch.environment.iter();
    let environment: Vec<_> = variables
        .map(|(name, value)| format!("{name}={value}"))
        .collect();
    let actions = html! { <Button label="Done" onclick={|_| browser::close_dialog(DIALOG_ID)} /> };
    Some(html! {
        <>
            <Button label="Arguments" onclick={|_| open_dialog(DIALOG_ID)} />
            <Dialog id={DIALOG_ID} title="How the script starts" {actions}>
                <fieldset class="form" disabled={handle.model().is_busy()}>
                    <p>{ "Changing one of these starts the rehearsal over. Your edits and values stay." }</p>
                    { status(handle.model().feedback.clone()) }
                    <label class="field">
                        <span>{ "Arguments" }</span>
                        <input
                            type="text"
                            id="rehearse-arguments"
                            autocomplete="off"
                            autocapitalize="off"
                            spellcheck="false"
                            value={launch.joined_arguments()}
                            onchange={on_arguments}
                        />
                    </label>
                    <label class="field">
                        <span>{ "Environment, as one NAME=VALUE per line" }</span>
                        <textarea
                            id="rehearse-environment"
                            class="rehearse-code"
                            rows="3"
                            spellcheck="false"
                            value={environment.join("\n")}
                            onchange={on_change(handle, set_environment)}
                        />
                    </label>
                    <p class="help">{ "The arguments are saved in this browser, except for any that are recognized as passwords. Only the variables' names are saved, so you enter their values again after a reload." }</p>
                    <label class="choice">
                        <input type="checkbox" id="rehearse-root" checked={launch.is_root} onchange={on_root} />
                        <span>{ "Run as root" }</span>
                    </label>
                </fieldset>
            </Dialog>
        </>
    })
}

fn set_environment(launch: &mut Launch, text: &str) -> Result<(), String> {
    launch.environment.clear();
    for line in text.lines().filter(|line| !line.trim().is_empty()) {
        let (name, value) = line.split_once('=').ok_or("each line must be NAME=VALUE")?;
        launch.environment.insert(name.trim().into(), value.into());
    }
    Ok(())
}

fn on_change(
    handle: &Handle,
    change: fn(&mut Launch, &str) -> Result<(), String>,
) -> Callback<Event> {
    let handle = handle.clone();
    Callback::from(move |event: Event| {
        handle.change_launch(|launch| change(launch, &browser::event_value(&event)));
    })
}

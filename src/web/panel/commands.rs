//! The Commands tab, a searchable reference that's built from the HSM tools' command tables.

use dojo_cluster::kmu;
use yew::prelude::*;

use super::controls::{change_on_click, copy_to_clipboard, search_field, search_text};
use crate::{
    view::{self, CommandRow},
    web::{
        elements::{button, group, text_element, toggle},
        state::{Action, LabHandle, panel::PanelChange},
    },
};

/// Renders the contents of the Commands tab.
pub fn render(handle: &LabHandle) -> Vec<Html> {
    let lab = handle.model().lab();
    let mut tools = view::installed_tools(lab.world());
    let running = lab
        .session(handle.terminal_id())
        .map_or("", |session| session.program());
    if running == kmu::PROGRAM && !tools.contains(&running) {
        tools.push(running);
    }
    let selected = selected_tool(handle, &tools, running);

    let mut children = Vec::new();
    if tools.len() > 1 {
        let toggles = tools.iter().map(|&tool| {
            let onclick = change_on_click(handle, PanelChange::CommandsTool(tool, running));
            toggle(view::tool_name(tool), tool == selected, onclick)
        });
        children.push(group("div", "row", toggles.collect()));
    }
    children.push(search_field(handle, "Search commands"));
    for command in view::commands(selected, search_text(handle)) {
        children.push(command_section(handle, command));
    }
    children
}

/// Returns the tool whose commands the tab should list.
///
/// A tool that the learner selected stays selected until a different program runs in the terminal.
/// Without a selection, this returns the running tool, or the first tool if none is running.
fn selected_tool(
    handle: &LabHandle,
    tools: &[&'static str],
    running: &'static str,
) -> &'static str {
    let preferred = match handle.model().panel().commands_tool {
        Some((tool, program)) if program == running => tool,
        _ => running,
    };
    if tools.contains(&preferred) {
        preferred
    } else {
        tools.first().copied().unwrap_or_default()
    }
}

fn command_section(handle: &LabHandle, command: CommandRow) -> Html {
    let CommandRow {
        name,
        syntax,
        description,
        params,
    } = command;

    // Wrap each word in an element so that the line can't break after an option's hyphens.
    let words = syntax
        .split_inclusive(' ')
        .map(|word| text_element("span", "word", word));
    let title = group("h3", "", words.collect());

    let on_insert = handle.on_click(Action::Fill(format!("{name} ")));
    let handle = handle.clone();
    let on_copy = Callback::from(move |_| {
        copy_to_clipboard(&handle, &syntax, format!("Copied {name}."));
    });
    let header = vec![title, button("Insert", on_insert), button("Copy", on_copy)];

    let definitions = params
        .iter()
        .flat_map(|(param, help)| [text_element("dt", "", param), text_element("dd", "", help)]);
    let children = vec![
        group("div", "row", header),
        text_element("p", "", description),
        group("dl", "", definitions.collect()),
    ];
    group("section", "command", children)
}

//! The tab of the commands of the tools for HSMs, from their own tables.

use dojo_cluster::kmu;
use yew::prelude::*;

use super::controls::{copy, on_click, search, search_text};
use crate::{
    view,
    view::CommandRow,
    web::{
        elements::{button, group, text_element, toggle},
        state::{Action, LabHandle, dock::DockChange},
    },
};

/// Returns what is in the tab.
pub fn panel(handle: &LabHandle) -> Vec<Html> {
    let lab = handle.model().lab();
    let mut tools = view::installed_tools(lab.world());
    let running = lab
        .session(handle.terminal_id())
        .map_or("", |session| session.program());
    if running == kmu::PROGRAM && !tools.contains(&running) {
        tools.push(running);
    }
    let shown = shown(handle, &tools, running);
    let mut parts = Vec::new();
    if tools.len() > 1 {
        let choice = |tool: &&'static str| {
            toggle(
                view::tool_name(tool),
                *tool == shown,
                on_click(handle, DockChange::CommandsTool(tool, running)),
            )
        };
        parts.push(group("div", "row", tools.iter().map(choice).collect()));
    }
    parts.push(search(handle, "Search commands"));
    parts.extend(
        view::commands(shown, search_text(handle))
            .into_iter()
            .map(|command| entry(handle, command)),
    );
    parts
}

/// Returns the tool whose commands are shown: the chosen one, the one that runs in the terminal, or the first.
fn shown(handle: &LabHandle, tools: &[&'static str], running: &'static str) -> &'static str {
    let chosen = handle
        .model()
        .dock()
        .commands_tool
        .filter(|(_, program)| *program == running);
    let chosen = chosen.map_or(running, |(tool, _)| tool);
    tools
        .iter()
        .find(|tool| **tool == chosen)
        .or(tools.first())
        .copied()
        .unwrap_or_default()
}

fn entry(handle: &LabHandle, command: CommandRow) -> Html {
    let CommandRow {
        name,
        syntax,
        about,
        params,
    } = command;
    let terms = |(param, help): &(String, String)| {
        [text_element("dt", "", param), text_element("dd", "", help)]
    };
    let params = params.iter().flat_map(terms).collect();
    let insert = handle.on_click(Action::Fill(format!("{name} ")));
    // Without these elements, a line could break behind the hyphens of an option.
    let words = syntax
        .split_inclusive(' ')
        .map(|word| text_element("span", "word", word));
    let title = group("h3", "", words.collect());
    let handle = handle.clone();
    let take = Callback::from(move |_| copy(&handle, &syntax, format!("Copied {name}.")));
    let head = group(
        "div",
        "row",
        vec![title, button("Insert", insert), button("Copy", take)],
    );
    group(
        "section",
        "command",
        vec![head, text_element("p", "", about), group("dl", "", params)],
    )
}

//! The Commands tab, a searchable reference for the tools in the lab.

use dojo_cluster::{aws_cli, kmu};
use dojo_reference::{Article, Body, Command};
use yew::prelude::*;

use super::controls::{search_field, search_text};
use crate::web::{
    effects::CLIPBOARD_BLOCKED,
    elements::{marked_up, safe_text, text_element},
    state::{Action, LabHandle, panel::PanelChange},
    ui::{Badge, Button, CopyButton, EmptyState, Feedback, Icon, Segmented, Variant},
};

/// Renders the contents of the Commands tab. A search covers every tool, not just the selected one.
///
/// Call this only through [`deferred`](crate::web::deferred). The AWS operation table refers to the
/// code for every operation, so a direct call would pull that code into the first download.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    let lab = handle.model().lab();
    let mut tools = dojo_view::reference_tools(lab.world());
    let running = lab
        .session(handle.terminal_id())
        .map_or("", |session| session.program());
    if running == kmu::PROGRAM && !tools.contains(&running) {
        tools.push(running);
    }
    let selected = selected_tool(handle, &tools, running);

    let query = search_text(handle).trim();
    let is_search = !query.is_empty();
    let instance = &lab.world().instance;
    let mut listed = Vec::from_iter(dojo_reference::commands(instance.era));
    if is_search {
        listed.retain(|it| {
            tools.contains(&it.tool) || (it.is_setup && instance.files.has_program(it.program()))
        });
        listed = search(&listed, query, selected);
    } else {
        listed.retain(|it| it.tool == selected);
    }
    let commands: Vec<_> = listed
        .into_iter()
        .map(|it| command_section(handle, it, is_search.then(|| it.tool_name())))
        .collect();

    let controls = html! {
        <div class="row">
            if tools.len() > 1 {
                { tool_picker(handle, &tools, selected, running) }
            }
            { search_field(handle, "Search commands") }
        </div>
    };
    let results = html! {
        if commands.is_empty() {
            <div role="status">
                <EmptyState icon={Icon::Search} title={format!("No commands match \"{query}\"")}>
                    <p>{ "This list has only the simulated commands of the tools in this lab." }</p>
                </EmptyState>
            </div>
        } else {
            <div class="commands">{ for commands }</div>
        }
    };
    vec![controls, results]
}

/// Ranks the commands in `available`. The best matches are often one task in each of the three HSM
/// tools, so the `selected` tool goes first among them.
fn search(available: &[&'static Command], query: &str, selected: &str) -> Vec<&'static Command> {
    const CLOSE_MATCHES: usize = 3;
    let command = |article: &Article| match article.body {
        Body::Command(found) => available.iter().copied().find(|it| it.id == found.id),
        _ => None,
    };
    let articles = dojo_reference::search(query, &|article| command(article).is_some());
    let mut found: Vec<_> = articles.into_iter().filter_map(command).collect();
    if let Some(best) = found.chunks_mut(CLOSE_MATCHES).next() {
        best.sort_by_key(|it| it.tool != selected);
    }
    found
}

fn tool_picker(
    handle: &LabHandle,
    tools: &[&'static str],
    value: &'static str,
    running: &'static str,
) -> Html {
    let options: Vec<_> = tools
        .iter()
        .map(|&tool| (tool, dojo_view::tool_name(tool)))
        .collect();
    let handle = handle.clone();
    let on_change =
        move |tool| handle.dispatch(Action::Panel(PanelChange::CommandsTool(tool, running)));
    html! { <Segmented id="commands-tool" name="Tool" {options} {value} {on_change} /> }
}

/// Returns the tool whose commands the tab should list.
///
/// A tool that the learner selected stays selected until a different program runs in the terminal.
/// Without a selection, this returns the running tool. If none is running, it returns the AWS CLI
/// until the cluster is initialized, and the first HSM tool after that.
fn selected_tool(
    handle: &LabHandle,
    tools: &[&'static str],
    running: &'static str,
) -> &'static str {
    let preferred = match handle.model().panel().commands_tool {
        Some((tool, program)) if program == running => tool,
        _ => running,
    };
    let is_provisioning = !handle
        .model()
        .lab()
        .world()
        .cluster
        .current()
        .state()
        .is_claimed();
    if tools.contains(&preferred) {
        preferred
    } else if is_provisioning && tools.contains(&aws_cli::PROGRAM) {
        aws_cli::PROGRAM
    } else {
        tools.first().copied().unwrap_or_default()
    }
}

fn command_section(handle: &LabHandle, entry: &Command, tool: Option<&'static str>) -> Html {
    let command = &entry.row;
    // Each option and its value go in one element, so that the line breaks between options.
    let arguments = command
        .syntax
        .strip_prefix(&command.name)
        .unwrap_or_default();
    let arguments = split_at_options(arguments)
        .into_iter()
        .map(|part| text_element("span", "word", part));
    let definitions = command.params.iter().map(|(param, help)| {
        html! { <><dt translate="no">{ safe_text(param) }</dt><dd>{ safe_text(help) }</dd></> }
    });

    let examples = entry.examples.iter().filter(|it| **it != command.name);
    let examples =
        examples.map(|it| html! { <p>{ "Example: " }<code translate="no">{ &**it }</code></p> });
    let equivalents = entry.equivalents().map(|other| {
        let text = format!("In {}: `{}`", other.tool_name(), other.row.name);
        html! { <p>{ marked_up(&text) }</p> }
    });

    // The client's programs aren't on the PATH, so their names alone wouldn't run.
    let can_insert = !entry.is_setup && !handle.model().lab().is_unaided();
    let on_insert = handle.on_click(Action::Fill(format!("{} ", command.name)));
    let handle = handle.clone();
    let on_blocked = move |()| {
        let status = PanelChange::Status(Feedback::error(CLIPBOARD_BLOCKED));
        handle.dispatch(Action::Panel(status));
    };
    html! {
        <section class="command">
            <h3 translate="no">{ safe_text(&command.name) }</h3>
            <div class="row">
                <CopyButton text={command.syntax.clone()} {on_blocked} />
                if can_insert {
                    <Button
                        label="Insert"
                        name={format!("Insert {}", command.name)}
                        icon={Icon::Terminal}
                        variant={Variant::Quiet}
                        onclick={on_insert}
                    />
                }
            </div>
            <p>
                if let Some(label) = tool {
                    <Badge {label} />
                }
                { command.description }
            </p>
            if command.syntax != command.name {
                <p class="syntax" translate="no">{ safe_text(&command.name) }{ for arguments }</p>
            }
            if !command.params.is_empty() {
                <dl>{ for definitions }</dl>
            }
            { for examples }
            if let Some(note) = entry.note {
                <p>{ marked_up(note) }</p>
            }
            if let Some(file) = entry.file {
                <pre class="syntax" translate="no">{ file }</pre>
            }
            { for equivalents }
        </section>
    }
}

/// Splits a usage line before each option or optional group. No text is lost.
fn split_at_options(text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut start = 0;
    for (index, _) in text.match_indices(' ') {
        if text[index + 1..].starts_with(['-', '[']) {
            parts.push(&text[start..=index]);
            start = index + 1;
        }
    }
    parts.push(&text[start..]);
    parts
}

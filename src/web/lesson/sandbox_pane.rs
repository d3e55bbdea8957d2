//! The sandbox pane, which describes the preset and shows how to start each tool.

use dojo_cluster::{aws_cli, cloudhsm_cli, cmu, kmu};
use dojo_lab::Start;
use dojo_machine::Flavour;
use dojo_world::Preset;
use yew::prelude::*;

use super::{code_block::code_block, presets::system_name, undo_controls::undo_controls};
use crate::web::{
    deferred,
    elements::{literal, table},
    state::LabHandle,
    ui::{Badge, Button, Callout, Tone},
};

const SDK_NOTE: &str = "A real client instance has the tools from only one Client SDK version.";

/// Renders the sandbox pane, which takes the lesson pane's place when the lab has no lesson.
pub(crate) fn sandbox_pane(handle: &LabHandle) -> Html {
    let is_copy = handle.model().lab().world().import.is_some();
    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Sandbox">
            <div class="lesson-header">
                <div class="lesson-title"><h1>{ "Sandbox" }</h1></div>
                <p class="help">{ "Experiment freely, with no steps to follow." }</p>
            </div>
            <div class="lesson-body">
                if is_copy {
                    { deferred::learner_pages().map(|pages| (pages.copy_section)(handle)) }
                } else {
                    { preset_section(handle, false) }
                }
                { tools(handle) }
                if handle.address().is_storable() && !is_copy {
                    <p class="row create-task">
                        <Button label="Create task" href={handle.address().task_editor_hash()} />
                        <span class="help">{ "Turn this setup into a task for learners." }</span>
                    </p>
                }
            </div>
            { undo_controls(handle) }
        </section>
    }
}

/// Describes the sandbox's preset, with a button to choose another. If `in_task_editor` is
/// `true`, the other preset opens in the task editor too.
pub(crate) fn preset_section(handle: &LabHandle, in_task_editor: bool) -> Html {
    let Start {
        preset, flavour, ..
    } = *handle.model().lab().start();
    html! {
        <section class="section preset">
            <div class="row">
                <h2>{ preset.title() }</h2>
                <Badge label={system_name(flavour)} />
                { deferred::learner_pages().map(|pages| (pages.preset_picker)(handle, in_task_editor)) }
            </div>
            <p>{ dojo_view::purpose(preset) }</p>
            { credentials(preset) }
            if !handle.address().is_storable() {
                <Callout tone={Tone::Warning}>
                    <p>{ "This preset is too large to save, so your work here is lost when you \
                          leave." }</p>
                </Callout>
            }
        </section>
    }
}

fn credentials(preset: Preset) -> Html {
    let rows: Vec<_> = dojo_view::credentials(preset)
        .into_iter()
        .map(|user| {
            [user.name, user.user_type, user.password]
                .map(|text| literal("td", "", text))
                .to_vec()
        })
        .collect();
    html! {
        if !rows.is_empty() {
            <div class="credentials">{ table(&["User", "Type", "Password"], rows) }</div>
        }
    }
}

/// Renders the command that starts each tool.
pub(crate) fn tools(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    let flavour = lab.start().flavour;
    let mut tools = dojo_view::installed_tools(lab.world());
    let has_both_sdks = tools.contains(&cmu::PROGRAM) && tools.contains(&cloudhsm_cli::PROGRAM);
    if lab.start().preset.empty_account_era().is_some() {
        tools.insert(0, aws_cli::PROGRAM);
    }
    let blocks = tools.into_iter().map(|tool| {
        html! {
            <div class="prose">
                <h3>{ dojo_view::tool_name(tool) }</h3>
                { code_block(handle, start_command(tool, flavour)) }
            </div>
        }
    });
    html! {
        <section class="section tools">
            <h2 class="eyebrow">{ "Start a tool" }</h2>
            { for blocks }
            <p class="help">
                { "The Commands tab lists what each tool can do. " }
                { has_both_sdks.then_some(SDK_NOTE) }
            </p>
        </section>
    }
}

fn start_command(tool: &str, flavour: Flavour) -> &'static str {
    match (tool, flavour) {
        (aws_cli::PROGRAM, _) => "aws cloudhsmv2 describe-clusters",
        (cmu::PROGRAM, Flavour::Windows) => {
            r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg"
        }
        (cmu::PROGRAM, Flavour::Linux) => {
            "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"
        }
        (kmu::PROGRAM, Flavour::Windows) => "net start AWSCloudHSMClient & key_mgmt_util.exe",
        (kmu::PROGRAM, Flavour::Linux) => {
            "sudo service cloudhsm-client start; /opt/cloudhsm/bin/key_mgmt_util"
        }
        (_, Flavour::Windows) => r"bin\cloudhsm-cli.exe interactive",
        (_, Flavour::Linux) => "/opt/cloudhsm/bin/cloudhsm-cli interactive",
    }
}

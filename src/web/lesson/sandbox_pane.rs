//! The sandbox pane, which describes the scenario and shows how to start each tool.

use dojo_cluster::{aws_cli, cloudhsm_cli, cmu, kmu};
use yew::prelude::*;

use super::{
    code_block::code_block,
    scenarios::{ScenarioPicker, system_name},
    undo_controls::undo_controls,
};
use crate::{
    host::{Flavour, Preset},
    lab::Start,
    view,
    web::{
        deferred,
        elements::{table, text_element},
        state::LabHandle,
        ui::{Badge, Callout, Tone},
    },
};

const SDK_NOTE: &str = "A real client instance has the tools from only one Client SDK version.";

/// Renders the sandbox pane, which takes the lesson pane's place when the lab has no lesson.
pub fn sandbox_pane(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    let Start {
        preset, flavour, ..
    } = *lab.start();
    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Sandbox">
            <div class="lesson-header">
                <div class="lesson-title"><h1>{ "Sandbox" }</h1></div>
                <p class="help">{ "Experiment freely, with no steps to follow." }</p>
            </div>
            <div class="lesson-body">
                <section class="section scenario">
                    <div class="row">
                        <h2>{ preset.title() }</h2>
                        <Badge label={system_name(flavour)} />
                        <ScenarioPicker {preset} {flavour} />
                    </div>
                    <p>{ view::purpose(preset) }</p>
                    { credentials(preset) }
                    if !handle.address().is_storable() {
                        <Callout tone={Tone::Warning}>
                            <p>{ "This scenario is too large to save, so your work here is lost \
                                  when you leave." }</p>
                        </Callout>
                    }
                </section>
                { tools(handle, flavour) }
                { deferred::saved_labs().map(|saved_labs| (saved_labs.task_form)(handle)) }
            </div>
            { undo_controls(handle) }
        </section>
    }
}

fn credentials(preset: Preset) -> Html {
    let rows: Vec<_> = view::credentials(preset)
        .into_iter()
        .map(|user| {
            [user.name, user.user_type, user.password]
                .map(|text| text_element("td", "", text))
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
fn tools(handle: &LabHandle, flavour: Flavour) -> Html {
    let lab = handle.model().lab();
    let mut tools = view::installed_tools(lab.world());
    let has_both_sdks = tools.contains(&cmu::PROGRAM) && tools.contains(&cloudhsm_cli::PROGRAM);
    if lab.start().preset.empty_account_era().is_some() {
        tools.insert(0, aws_cli::PROGRAM);
    }
    let blocks = tools.into_iter().map(|tool| {
        html! {
            <div class="prose">
                <h3>{ view::tool_name(tool) }</h3>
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

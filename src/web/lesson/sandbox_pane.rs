//! The sandbox pane, which describes the scenario and shows how to start each tool.

use dojo_cluster::{cmu, kmu};
use yew::prelude::*;

use super::{
    code_block::code_block,
    scenarios::{ScenarioPicker, system_name},
    undo_controls::undo_controls,
};
use crate::{
    host::Flavour,
    lab::Start,
    view,
    web::{
        deferred,
        state::LabHandle,
        ui::{Badge, Callout, Card, Tone},
    },
};

const TOOLS_HELP: &str = "Start a tool, then run help to list its commands. A real client instance \
    would have the tools from only one Client SDK version.";

/// Renders the sandbox pane, which takes the lesson pane's place when the lab has no lesson.
pub fn sandbox_pane(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    let Start {
        preset, flavour, ..
    } = *lab.start();
    let tools = view::installed_tools(lab.world()).into_iter().map(|tool| {
        html! {
            <div class="prose">
                <h3>{ view::tool_name(tool) }</h3>
                { code_block(handle, start_command(tool, flavour)) }
            </div>
        }
    });

    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Sandbox">
            <div class="lesson-header">
                <div class="lesson-title"><h1>{ "Sandbox" }</h1></div>
                <p class="help">
                    { "Experiment freely on the client instance, with no steps to follow." }
                </p>
            </div>
            <div class="lesson-body">
                <Card tag="section" class="scenario">
                    <div class="row">
                        <h2 class="card-title">{ preset.title() }</h2>
                        <Badge label={system_name(flavour)} />
                    </div>
                    <p>{ preset.summary() }</p>
                    if !handle.address().is_storable() {
                        <Callout tone={Tone::Warning}>
                            <p>{ "This scenario is too large to save, so your work here is lost \
                                  when you leave." }</p>
                        </Callout>
                    }
                    <div class="row"><ScenarioPicker {preset} {flavour} /></div>
                </Card>
                <section class="section">
                    <h2>{ "Tools" }</h2>
                    <p class="help">{ TOOLS_HELP }</p>
                    { for tools }
                </section>
                { deferred::saved_labs().map(|saved_labs| (saved_labs.task_form)(handle)) }
            </div>
            { undo_controls(handle) }
        </section>
    }
}

fn start_command(tool: &str, flavour: Flavour) -> &'static str {
    match (tool, flavour) {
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

//! The sandbox pane, which shows how to start each tool and lets the learner pick a scenario.

use dojo_cluster::{cmu, kmu};
use yew::prelude::*;

use super::{prose::prose, undo_controls::undo_controls};
use crate::{
    course::{Block, Document},
    host::{Flavour, Preset},
    view,
    web::{
        addresses::LabAddress,
        deferred,
        elements::{group, list, text_element, text_node},
        state::LabHandle,
    },
};

const INTRO: &str = "Experiment freely on the client instance, with no steps to follow. Your work \
    is saved separately for each scenario, but work in the \"big\" scenario isn't saved. To reset \
    a scenario, choose \"Start over.\"";

/// Renders the sandbox pane, which takes the lesson pane's place when the lab has no lesson.
pub fn sandbox_pane(handle: &LabHandle) -> Html {
    let current = handle.address();
    let tools = view::installed_tools(handle.model().lab().world());
    let names: Vec<_> = tools.iter().map(|tool| view::tool_name(tool)).collect();
    let tools_help = vec![
        text_node(&format!(
            "Installed tools: {}. A real client instance would have the tools from only one Client \
             SDK version. Start a tool as shown below, then run ",
            names.join(", ")
        )),
        text_element("code", "", "help"),
        text_node(" to list its commands."),
    ];
    let start_commands = tools
        .iter()
        .map(|tool| Block::Code(start_command(tool, current).to_owned()))
        .collect();
    let scenarios = Preset::ALL
        .into_iter()
        .map(|preset| scenario_card(preset, current))
        .collect();

    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Sandbox">
            <h1>{ "Sandbox" }</h1>
            <p>{ INTRO }</p>
            <p>{ for tools_help }</p>
            { prose(handle, &Document(start_commands)) }
            { deferred::saved_labs().map(|saved_labs| (saved_labs.task_form)(handle)) }
            { list("ul", "scenario-list", "Scenarios", scenarios) }
            { undo_controls(handle) }
        </section>
    }
}

fn start_command(tool: &str, sandbox: LabAddress) -> &'static str {
    let is_windows = matches!(
        sandbox,
        LabAddress::Sandbox {
            flavour: Flavour::Windows,
            ..
        }
    );
    match (tool, is_windows) {
        (cmu::PROGRAM, true) => {
            r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg"
        }
        (cmu::PROGRAM, false) => {
            "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"
        }
        (kmu::PROGRAM, true) => "net start AWSCloudHSMClient & key_mgmt_util.exe",
        (kmu::PROGRAM, false) => {
            "sudo service cloudhsm-client start; /opt/cloudhsm/bin/key_mgmt_util"
        }
        (_, true) => r"bin\cloudhsm-cli.exe interactive",
        (_, false) => "/opt/cloudhsm/bin/cloudhsm-cli interactive",
    }
}

fn scenario_card(preset: Preset, current: LabAddress) -> Html {
    let flavours = [Flavour::Linux, Flavour::Windows];
    let links = flavours.map(|flavour| scenario_link(preset, flavour, current));
    let is_current = flavours
        .into_iter()
        .any(|flavour| current == LabAddress::Sandbox { preset, flavour });

    let class = if is_current {
        "scenario-card is-current"
    } else {
        "scenario-card"
    };
    let children = vec![
        text_element("h2", "", preset.id()),
        text_element("p", "", preset.summary()),
        group("p", "row", links.into()),
    ];
    group("li", class, children)
}

fn scenario_link(preset: Preset, flavour: Flavour, current: LabAddress) -> Html {
    let address = LabAddress::Sandbox { preset, flavour };
    let label = format!("{} on {}", preset.id(), flavour.id());
    let name = match flavour {
        Flavour::Linux => "Linux",
        Flavour::Windows => "Windows",
    };
    html! {
        <a
            href={address.hash()}
            aria-label={label}
            aria-current={(address == current).then_some("page")}
        >
            { name }
        </a>
    }
}

//! The sandbox beside its terminal: no goal, and a choice of worlds.

use dojo_cluster::{cmu, kmu};
use yew::prelude::*;

use super::{prose::prose, time_controls::time_controls};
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

/// Returns the sandbox pane.
pub fn sandbox_pane(handle: &LabHandle) -> Html {
    let here = handle.address();
    let first = "Experiment freely on the client instance, with no steps to follow. Your work is saved separately for \
        each scenario, but work in the \"big\" scenario isn't saved. To reset a scenario, choose \"Start over.\"";
    let tools = view::installed_tools(handle.model().lab().world());
    let names: Vec<_> = tools.iter().map(|tool| view::tool_name(tool)).collect();
    let second = vec![
        text_node(&format!(
            "Installed tools: {}. A real client instance would have the tools from only one Client SDK version. Start \
             a tool as shown below, then run ",
            names.join(", ")
        )),
        text_element("code", "", "help"),
        text_node(" to list its commands."),
    ];
    let worlds = Preset::ALL
        .into_iter()
        .map(|preset| world(preset, here))
        .collect();
    let starts = Document(
        tools
            .iter()
            .map(|tool| Block::Listing(start(tool, here).to_owned()))
            .collect(),
    );
    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Sandbox">
            <h1>{ "Sandbox" }</h1>
            <p>{ first }</p>
            <p>{ for second }</p>
            { prose(handle, &starts) }
            { deferred::saved_labs().map(|saved_labs| (saved_labs.task_form)(handle)) }
            { list("ul", "worlds", "Scenarios", worlds) }
            { time_controls(handle) }
        </section>
    }
}

/// Returns the line that starts a tool on the machine of this sandbox.
fn start(tool: &str, here: LabAddress) -> &'static str {
    match (
        tool,
        matches!(
            here,
            LabAddress::Sandbox {
                flavour: Flavour::Windows,
                ..
            }
        ),
    ) {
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

fn world(preset: Preset, here: LabAddress) -> Html {
    let flavours = [Flavour::Linux, Flavour::Windows];
    let links = flavours.map(|flavour| link(preset, flavour, here)).into();
    let is_here = flavours.iter().any(|flavour| {
        here == LabAddress::Sandbox {
            preset,
            flavour: *flavour,
        }
    });
    let class = if is_here { "world here" } else { "world" };
    let parts = vec![
        text_element("h2", "", preset.id()),
        text_element("p", "", preset.summary()),
        group("p", "row", links),
    ];
    group("li", class, parts)
}

fn link(preset: Preset, flavour: Flavour, here: LabAddress) -> Html {
    let address = LabAddress::Sandbox { preset, flavour };
    let label = format!("{} on {}", preset.id(), flavour.id());
    let name = match flavour {
        Flavour::Linux => "Linux",
        Flavour::Windows => "Windows",
    };
    html! { <a href={address.hash()} aria-label={label} aria-current={(address == here).then_some("page")}>{ name }</a> }
}

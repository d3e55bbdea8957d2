//! The dialog for choosing the sandbox's scenario and operating system.

use yew::prelude::*;

use crate::{
    host::{Flavour, Preset},
    web::{
        addresses::LabAddress,
        browser,
        ui::{Badge, Button, Card, Dialog, Icon, Segmented, Tone},
    },
};

const DIALOG_ID: &str = "scenarios";

/// The scenarios in display order, under the heading for each group.
const GROUPS: [(&str, &[Preset]); 3] = [
    (
        "Set up a cluster",
        &[
            Preset::EmptyAccount,
            Preset::EmptyAccount2023,
            Preset::NewClient,
            Preset::Activation,
        ],
    ),
    (
        "Manage users",
        &[
            Preset::Single,
            Preset::ThreeHsms,
            Preset::OutOfSync,
            Preset::Quorum,
            Preset::OldCluster,
            Preset::Big,
        ],
    ),
    ("Work with keys", &[Preset::ActiveCluster, Preset::Keys]),
];

#[derive(PartialEq, Properties)]
pub struct ScenarioPickerProps {
    /// The sandbox that's open.
    pub preset: Preset,
    pub flavour: Flavour,
}

/// The "Change scenario" button and its dialog, which links to every scenario.
#[function_component]
pub fn ScenarioPicker(props: &ScenarioPickerProps) -> Html {
    let flavour = use_state_eq(|| props.flavour);
    let set_flavour = flavour.setter();
    let on_change = move |id| set_flavour.set(Flavour::find(id).unwrap_or_default());
    let systems = Flavour::ALL.map(|flavour| (flavour.id(), system_name(flavour)));

    let groups = GROUPS.map(|(title, presets)| {
        let cards = presets.iter().map(|&preset| {
            let is_current = (preset, *flavour) == (props.preset, props.flavour);
            scenario_card(preset, *flavour, is_current)
        });
        html! {
            <section class="section">
                <h3>{ title }</h3>
                <ul class="card-grid" role="list">{ for cards }</ul>
            </section>
        }
    });
    let close = |_| browser::close_dialog(DIALOG_ID);
    let actions = html! { <Button label="Cancel" onclick={close} /> };
    html! {
        <>
            <Button label="Change scenario" onclick={|_| browser::open_dialog(DIALOG_ID)} />
            <Dialog id={DIALOG_ID} class="scenario-picker" title="Choose a scenario" {actions}>
                <div class="section-header">
                    <p class="help">{ "Your work is saved separately for each scenario." }</p>
                    <Segmented
                        id="scenario-system"
                        name="Operating system"
                        options={systems.to_vec()}
                        value={flavour.id()}
                        {on_change}
                    />
                </div>
                { for groups }
            </Dialog>
        </>
    }
}

pub const fn system_name(flavour: Flavour) -> &'static str {
    match flavour {
        Flavour::Linux => "Linux",
        Flavour::Windows => "Windows",
    }
}

fn scenario_card(preset: Preset, flavour: Flavour, is_current: bool) -> Html {
    let href = (!is_current).then(|| LabAddress::Sandbox { preset, flavour }.hash());
    // The rest of the summary lists passwords, which the sandbox pane shows.
    let summary = preset.summary();
    let description = summary.split_inclusive(". ").next().unwrap_or(summary);
    html! {
        <Card tag="li" heading="h4" title={preset.title()} {href}>
            <p class="help">{ description.trim_end() }</p>
            if is_current {
                <Badge label="Current" tone={Tone::Info} icon={Icon::Check} />
            }
        </Card>
    }
}

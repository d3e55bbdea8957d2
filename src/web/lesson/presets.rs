//! The dialog for choosing the sandbox's preset and operating system.

use dojo_machine::Flavour;
use dojo_world::Preset;
use yew::prelude::*;

use crate::web::{
    addresses::LabAddress,
    browser,
    state::LabHandle,
    ui::{self, Badge, Button, Card, Dialog, Icon, Segmented, Tone},
};

const DIALOG_ID: &str = "presets";

/// The presets in display order, under the heading and the description for each group.
const GROUPS: [(&str, &str, &[Preset]); 2] = [
    (
        "Current clusters",
        "AWS as of 2026, with hsm2m.medium HSMs and CloudHSM CLI.",
        &[
            Preset::EmptyAccount,
            Preset::ActiveCluster,
            Preset::RecommendedCluster,
            Preset::NonFipsCluster,
        ],
    ),
    (
        "Older clusters (2023)",
        "AWS as of May 2023, with hsm1.medium HSMs and CloudHSM Management Utility (CMU).",
        &[
            Preset::EmptyAccount2023,
            Preset::NewClient,
            Preset::Activation,
            Preset::Single,
            Preset::ThreeHsms,
            Preset::OutOfSync,
            Preset::Quorum,
            Preset::OldCluster,
            Preset::Big,
            Preset::Keys,
        ],
    ),
];

/// Renders the picker. Call this only through [`deferred`](crate::web::deferred).
pub(crate) fn preset_picker(handle: &LabHandle, in_task_editor: bool) -> Html {
    let start = handle.model().lab().start();
    html! { <PresetPicker preset={start.preset} flavour={start.flavour} {in_task_editor} /> }
}

#[derive(PartialEq, Properties)]
pub(crate) struct PresetPickerProps {
    /// The sandbox that's open.
    pub preset: Preset,
    pub flavour: Flavour,
    /// Whether to open the chosen preset in the task editor instead of the sandbox.
    pub in_task_editor: bool,
}

/// The "Change preset" button and its dialog, which links to every preset.
#[function_component]
pub(crate) fn PresetPicker(props: &PresetPickerProps) -> Html {
    let flavour = use_state_eq(|| props.flavour);

    let groups = GROUPS.map(|(title, description, presets)| {
        let cards = presets
            .iter()
            .map(|&preset| preset_card(props, preset, *flavour));
        html! {
            <section class="section">
                <h3 class="eyebrow">{ title }</h3>
                <p class="help">{ description }</p>
                <ul class="card-grid" role="list">{ for cards }</ul>
            </section>
        }
    });
    let close = |_| browser::close_dialog(DIALOG_ID);
    let actions = html! { <Button label="Cancel" onclick={close} /> };
    html! {
        <>
            <Button label="Change preset" onclick={|_| ui::open_dialog(DIALOG_ID)} />
            <Dialog id={DIALOG_ID} class="preset-picker" title="Choose a preset" {actions}>
                <div class="section-header">
                    <p class="help">{ "Your work is saved separately for each preset." }</p>
                    { system_picker("preset-system", &flavour) }
                </div>
                { for groups }
            </Dialog>
        </>
    }
}

/// Renders a choice of Linux or Windows that updates `flavour`. `id` must be unique on the page.
pub(crate) fn system_picker(id: &'static str, flavour: &UseStateHandle<Flavour>) -> Html {
    let options = Flavour::ALL
        .map(|flavour| (flavour.id(), system_name(flavour)))
        .to_vec();
    let set_flavour = flavour.setter();
    let on_change = move |id| set_flavour.set(Flavour::find(id).unwrap_or_default());
    html! { <Segmented {id} name="Operating system" {options} value={flavour.id()} {on_change} /> }
}

pub(crate) const fn system_name(flavour: Flavour) -> &'static str {
    match flavour {
        Flavour::Linux => "Linux",
        Flavour::Windows => "Windows",
    }
}

fn preset_card(props: &PresetPickerProps, preset: Preset, flavour: Flavour) -> Html {
    let is_current = (preset, flavour) == (props.preset, props.flavour);
    let address = LabAddress::Sandbox { preset, flavour };
    let href = match (is_current, props.in_task_editor) {
        (true, _) => None,
        (false, true) => Some(address.task_editor_hash()),
        (false, false) => Some(address.hash()),
    };
    let class = classes!(is_current.then_some("current"));
    html! {
        <Card tag="li" heading="h4" title={preset.title()} {href} {class}>
            <p class="help">{ dojo_view::purpose(preset) }</p>
            if is_current {
                <Badge label="Current" tone={Tone::Info} icon={Icon::Check} />
            }
        </Card>
    }
}

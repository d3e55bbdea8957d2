//! The Faults tab, which injects HSM faults, simulates other clients' logins, and adds or removes
//! HSMs.

use dojo_cluster::{
    cloud::{Fault, Faults, Node},
    hsm::{HsmError, UserType},
    hsm_text::{parse_user_type, user_type_name},
};
use dojo_lab::Input;
use dojo_world::NodeChange;
use yew::prelude::*;

use crate::web::{
    browser,
    effects::then_focus,
    elements::{group, literal, marked_up, select, text_element},
    state::LabHandle,
    ui::{Button, Card, Variant},
};

/// The ID of the button or advice for adding an HSM. One is always rendered, so it's a safe focus
/// target.
const ADD_HSM_ID: &str = "add-hsm";

/// The maximum number of users in the "Logged in elsewhere" list.
const MAX_USERS: usize = 12;

/// The number of consecutive operations that an HSM can be set to fail, one per dropdown option.
const FAILURE_COUNTS: [u8; 2] = [1, 3];

const INTRO: &str = "Inject a fault to see how the CloudHSM tools respond. A tool doesn't notice a \
    fault until the fault affects one of its operations. You can undo any change you make here.";

/// A dropdown option, as `(value, label, selected)`.
type SelectOption = (String, String, bool);

/// Renders the contents of the Faults tab.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    // Yew uses keys only if every sibling has one, so the HSMs get their own list. That way, a
    // removed HSM's `select` elements aren't reused for another HSM.
    let nodes = handle.model().lab().world().cluster.current().nodes();
    let hsms: Html = nodes.iter().map(|node| hsm_section(handle, node)).collect();

    let onclick = handle.on_click_input(Input::AddHsm);
    let add_hsm = html! {
        if handle.model().lab().world().adds_hsms_with_aws_cli() {
            <p id={ADD_HSM_ID} class="help" tabindex="-1">
                { marked_up("To add an HSM, run `aws cloudhsmv2 create-hsm`.") }
            </p>
        } else {
            <Button id={ADD_HSM_ID} label="Add an HSM from a backup" {onclick} />
        }
    };
    vec![
        text_element("p", "muted", INTRO),
        group("div", "fault-cards", vec![hsms]),
        add_hsm,
    ]
}

fn hsm_section(handle: &LabHandle, node: &Node) -> Html {
    let address = &node.eni_ip;
    let on_remove = handle.on_click_input(Input::Fault {
        address: address.clone(),
        change: NodeChange::Remove,
    });
    // The button disappears along with the HSM, so move focus elsewhere.
    let onclick = then_focus(on_remove, [ADD_HSM_ID, ADD_HSM_ID]);
    let name = format!("Remove HSM {address}");
    let header = vec![
        literal("h3", "", address),
        html! { <Button label="Remove HSM" {name} variant={Variant::Quiet} {onclick} /> },
    ];

    let faults = fault_options(node.faults());
    let logins = login_options(node);
    let children = vec![
        group("div", "row", header),
        change_select(handle, address, "Condition", faults, parse_faults),
        change_select(handle, address, "Logged in elsewhere", logins, parse_login),
    ];
    html! { <Card key={&**address} tag="section">{ for children }</Card> }
}

/// Lists the faults that the learner can inject. Each option's value is a fault specification that
/// `Fault::parse_list` accepts, such as `slow`.
///
/// The selected option shows all of the HSM's current faults. A fault that affects only upcoming
/// operations, such as `fails`, is added to the current ones. Selecting `healthy` clears them all.
fn fault_options(current: &Faults) -> Vec<SelectOption> {
    let mut values = Vec::new();
    for value in ["healthy", "slow", "unreachable", "drops", "drops done"] {
        values.push(value.to_owned());
    }
    for error in HsmError::INTRINSIC
        .iter()
        .filter(|error| error.code().is_some())
    {
        for count in FAILURE_COUNTS {
            values.push(format!("fails {count} {}", error.id()));
        }
    }

    let current_value = String::from(current.clone());
    if !values.contains(&current_value) {
        values.push(current_value.clone());
    }

    values
        .into_iter()
        .map(|value| {
            let label = Faults::from(Fault::parse_list(&value).unwrap_or_default()).to_string();
            let is_selected = value == current_value;
            (value, label, is_selected)
        })
        .collect()
}

fn parse_faults(value: &str) -> NodeChange {
    NodeChange::Faults(Fault::parse_list(value).unwrap_or_default())
}

/// Lists the users that a simulated second client can log in as. The appliance user (AU) and
/// locked-out users are omitted unless they're already logged in.
fn login_options(node: &Node) -> Vec<SelectOption> {
    let hsm = node.hsm();
    let logged_in = hsm.logged_in_elsewhere();
    let mut options = vec![(String::new(), "no one".to_owned(), logged_in.is_none())];
    for user in dojo_view::important_users(hsm, MAX_USERS) {
        let is_selected = logged_in == Some(user);
        let can_log_in = user.user_type() != UserType::Au && !hsm.is_locked(user);
        if is_selected || can_log_in {
            let value = format!("{} {}", user_type_name(user.user_type()), user.name());
            options.push((value.clone(), value, is_selected));
        }
    }
    options
}

/// Parses a dropdown value such as `CO admin` as a login. Any other value is treated as a logout.
fn parse_login(value: &str) -> NodeChange {
    if let Some((type_name, name)) = value.split_once(' ')
        && let Some(user_type) = parse_user_type(type_name)
    {
        NodeChange::LogIn {
            user_type,
            name: name.to_owned(),
        }
    } else {
        NodeChange::LogOut
    }
}

/// Renders a drop-down list that applies the selected change to the HSM at `address`.
fn change_select(
    handle: &LabHandle,
    address: &str,
    label: &'static str,
    options: Vec<SelectOption>,
    parse: fn(&str) -> NodeChange,
) -> Html {
    let accessible_name = format!("{label}, {address}");
    let handle = handle.clone();
    let address = address.to_owned();
    let onchange = Callback::from(move |event: Event| {
        handle.input(Input::Fault {
            address: address.clone(),
            change: parse(&browser::event_value(&event)),
        });
    });

    let children = vec![
        text_element("span", "muted", label),
        select(&accessible_name, options, onchange),
    ];
    group("label", "fault", children)
}

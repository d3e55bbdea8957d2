//! Tests the layout and labels of the cluster diagram.
//!
//! The first two cards are the laptop and the client instance, and the rest are the HSMs.

use hsm_dojo::{
    clock::LabTime,
    host::{Flavour, Preset},
    hsm::UserType,
    lab::{FIRST_TERMINAL, Fault, Input, Lab, NodeChange, Start},
    view::{self, Area, Card},
};

use super::view::{CLI, CMU};
use crate::{
    support::Terminal,
    tools::{
        helpers::set_fault,
        quorum::{with_keys_on_one_hsm, with_token},
    },
};

/// Creates a lab with `count` HSMs, each with more users than fit on its card in the diagram.
fn lab_with_hsms(count: usize) -> Lab {
    let mut lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    let addresses: Vec<_> = (0..count)
        .map(|index| format!("10.0.{}.{}", index / 9, index + 100))
        .collect();
    lab.set_world(Preset::OutOfSync.world_at(Flavour::Linux, 1, &addresses));
    lab
}

fn is_inside(inner: Area, outer: Area) -> bool {
    inner.x >= outer.x
        && inner.y >= outer.y
        && inner.x + inner.width <= outer.x + outer.width
        && inner.y + inner.height <= outer.y + outer.height
}

fn are_disjoint(a: Area, b: Area) -> bool {
    a.x + a.width <= b.x || b.x + b.width <= a.x || a.y + a.height <= b.y || b.y + b.height <= a.y
}

/// Asserts that no cards or labels overlap, that everything is within bounds, and that no two HSM
/// cards have the same first label.
fn assert_valid_layout(lab: &Lab, wide: bool) {
    let count = lab.world().cluster.nodes().len();
    let diagram = view::diagram(lab, wide);
    let canvas = Area {
        x: 0,
        y: 0,
        width: diagram.width,
        height: diagram.height,
    };
    assert_eq!(diagram.cards.len(), count + 2);

    for (index, card) in diagram.cards.iter().enumerate() {
        assert!(
            is_inside(card.area, canvas),
            "{index} of {count}: {:?} in {canvas:?}",
            card.area
        );
        for other in &diagram.cards[..index] {
            assert!(are_disjoint(card.area, other.area), "{index} of {count}");
        }

        // Labels must be spaced vertically, but the user count may share a line with another label.
        let mut lines: Vec<_> = card
            .labels
            .iter()
            .map(|label| (label.y, label.class == "count"))
            .collect();
        lines.sort_unstable();
        for (&(y, is_count), &(next_y, next_is_count)) in lines.iter().zip(lines.iter().skip(1)) {
            if is_count == next_is_count {
                assert!(next_y - y >= 9, "{index} of {count}");
            }
        }

        for label in &card.labels {
            let anchor = Area {
                x: label.x,
                y: label.y,
                width: 0,
                height: 0,
            };
            assert!(
                is_inside(anchor, card.area),
                "{index} of {count}: {label:?}"
            );
        }
        if let Some(gate) = card.icon {
            let size = 32 * gate.scale_percent / 100;
            let gate = Area {
                x: gate.x,
                y: gate.y,
                width: size,
                height: size,
            };
            assert!(
                is_inside(gate, card.area),
                "{index} of {count}: {gate:?} in {:?}",
                card.area
            );
        }
    }

    let mut addresses: Vec<_> = diagram.cards[2..]
        .iter()
        .filter_map(|card| card.labels.first())
        .map(|label| &label.text)
        .collect();
    addresses.sort();
    addresses.dedup();
    assert_eq!(addresses.len(), count, "{addresses:?}");
}

fn quorum_labels(lab: &Lab, wide: bool) -> Vec<String> {
    view::diagram(lab, wide)
        .cards
        .iter()
        .flat_map(|card| &card.labels)
        .filter(|label| label.class == "quorum")
        .map(|label| label.text.clone())
        .collect()
}

fn has_visible_fault_marker(card: &Card) -> bool {
    let Some(label) = card.labels.iter().find(|label| label.class == "fault") else {
        return false;
    };
    let marker = Area {
        x: label.x,
        y: label.y,
        width: 8,
        height: 0,
    };
    is_inside(marker, card.area)
}

#[test]
fn cards_do_not_overlap_for_any_number_of_hsms() {
    for wide in [false, true] {
        for count in 0..=28 {
            assert_valid_layout(&lab_with_hsms(count), wide);
        }
    }
}

#[test]
fn each_card_shows_its_quorum_state() {
    assert_eq!(quorum_labels(&lab_with_hsms(2), true), [""; 0]);
    assert_eq!(
        quorum_labels(&with_keys_on_one_hsm(false).lab, true),
        ["1 quorum key"]
    );

    let mut terminal = with_token();
    assert_eq!(
        quorum_labels(&terminal.lab, true),
        ["token 1: 0 of 2 approvals"; 2]
    );
    terminal.play(&["delToken 1"]);
    assert_eq!(quorum_labels(&terminal.lab, true), ["quorum: 2 of 2"; 2]);
}

#[test]
fn quorum_label_adds_a_line_when_there_is_room() {
    let mut terminal = with_token();
    for count in 2..=28 {
        for wide in [false, true] {
            assert_valid_layout(&terminal.lab, wide);
            let height = |lab: &Lab| view::diagram(lab, wide).cards[2].area.height;
            let extra_height = height(&terminal.lab) - height(&lab_with_hsms(count));
            let has_label = !quorum_labels(&terminal.lab, wide).is_empty();
            let expected = if has_label { 14 } else { 0 };
            assert_eq!(extra_height, expected, "{count}, {wide}");
        }
        terminal.apply(Input::AddHsm);
    }
}

#[test]
fn slow_and_unreachable_hsms_are_marked_in_every_layout() {
    for wide in [false, true] {
        for count in 1..=28 {
            let mut lab = lab_with_hsms(count);
            for (index, fault) in [(0, Fault::Unreachable), (count - 1, Fault::Slow)] {
                let address = lab.world().cluster.nodes()[index].eni_ip.clone();
                lab.apply(
                    LabTime::default(),
                    FIRST_TERMINAL,
                    Input::Fault {
                        address,
                        change: NodeChange::Faults(vec![fault]),
                    },
                );
            }

            // With a single HSM, the second fault replaces the first.
            let (faulty, subject, first_status) = if count == 1 {
                (1, "1 HSM is", "slow")
            } else {
                (2, "2 HSMs are", "unreachable")
            };
            let diagram = view::diagram(&lab, wide);
            let marked = diagram
                .cards
                .iter()
                .filter(|card| has_visible_fault_marker(card));
            assert_eq!(marked.count(), faulty, "{count}");
            assert!(
                diagram
                    .summary
                    .ends_with(&format!(" {subject} slow or unreachable.")),
                "{}",
                diagram.summary
            );
            let description = view::hsm_description(&lab, &lab.world().cluster.nodes()[0]);
            assert!(description.contains(first_status));
        }
    }
}

#[test]
fn card_is_linked_only_if_its_hsm_is_connected_and_reachable() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.apply(Input::Fault {
        address: "10.0.2.9".to_owned(),
        change: NodeChange::LogIn {
            user_type: UserType::Co,
            name: "admin".to_owned(),
        },
    });
    let linked = |terminal: &Terminal| {
        let diagram = view::diagram(&terminal.lab, true);
        diagram.cards[2..]
            .iter()
            .map(|card| card.connected)
            .collect::<Vec<_>>()
    };

    assert_eq!(linked(&terminal), vec![false; 3]);
    terminal.play(&[CMU]);
    assert_eq!(linked(&terminal), vec![true; 3]);
    set_fault(&mut terminal, "10.0.3.11", Fault::Unreachable);
    assert_eq!(linked(&terminal), vec![true, false, true]);

    let description = view::hsm_description(&terminal.lab, &terminal.cluster().nodes()[0]);
    assert!(
        description.contains("admin logged in elsewhere"),
        "{description}"
    );
}

#[test]
fn long_labels_are_truncated() {
    let mut lab = lab_with_hsms(1);
    lab.set_world(Preset::Single.world_at(
        Flavour::Linux,
        1,
        &["a-host-name.that.is.much.too.long.example".to_owned()],
    ));
    let diagram = view::diagram(&lab, false);
    assert!(
        diagram.cards[2].labels[0].text.ends_with('…'),
        "{:?}",
        diagram.cards[2].labels
    );
}

#[test]
fn login_label_starts_with_the_user_name() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    let login_labels = |terminal: &Terminal| -> Vec<String> {
        view::diagram(&terminal.lab, false).cards[2]
            .labels
            .iter()
            .filter(|label| label.class == "has-login")
            .map(|label| label.text.clone())
            .collect()
    };

    terminal.play(&["loginHSM CO officer1 password1"]);
    assert_eq!(login_labels(&terminal), ["officer1 CO logged in"]);
    terminal.play(&["^elsewhere loginHSM CO officer2 password2"]);
    assert_eq!(
        login_labels(&terminal),
        ["officer1 CO in (T1)", "officer2 CO in (T2)"]
    );
}

#[test]
fn diagram_names_the_running_tool() {
    for (start, name) in [(CMU, "CMU"), (CLI, "CloudHSM CLI")] {
        let mut terminal = Terminal::sandbox(Preset::Single);
        terminal.play(&[start]);
        let diagram = view::diagram(&terminal.lab, false);
        assert_eq!(diagram.cards[1].labels.last().unwrap().text, name);
    }
}

#[test]
fn single_hsm_card_lists_users_and_counts_the_rest() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["^as-admin"]);
    for users in 3..=8 {
        terminal.play(&[&format!("createUser CU user{users} password1"), "y"]);
        let labels = view::diagram(&terminal.lab, false).cards.remove(2).labels;
        let listed = labels
            .iter()
            .filter(|label| ["user", "has-login"].contains(&label.class))
            .count();
        let more = labels
            .into_iter()
            .find(|label| label.class == "more")
            .map(|label| label.text);
        assert_eq!(
            more,
            (listed < users).then(|| format!("and {} more", users - listed))
        );
        assert_eq!(more.is_some(), users > 6);
        assert_valid_layout(&terminal.lab, false);
    }
}

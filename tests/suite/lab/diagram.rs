//! Tests what the cluster diagram shows.

use dojo_cluster::{
    cloud::{ClusterState, Fault},
    hsm::UserType,
};
use dojo_lab::{Input, Lab, Start, course};
use dojo_machine::Flavour;
use dojo_view::{HsmCard, HsmStatus, Link, Login};
use dojo_world::{NodeChange, Preset};

use super::view::{CLI, CMU};
use crate::{
    support::Terminal,
    tools::{
        helpers::set_fault,
        quorum::{with_keys_on_one_hsm, with_token},
    },
};

fn cards(terminal: &Terminal) -> Vec<HsmCard> {
    dojo_view::diagram(&terminal.lab).hsms().cloned().collect()
}

fn facts(terminal: &Terminal) -> Vec<String> {
    let cards = cards(terminal).into_iter();
    cards.flat_map(|card| card.facts).collect()
}

fn reached_milestones(terminal: &Terminal) -> Vec<&'static str> {
    let milestones = dojo_view::diagram(&terminal.lab).milestones.into_iter();
    milestones
        .filter(|(_, is_reached)| *is_reached)
        .map(|(label, _)| label)
        .collect()
}

#[test]
fn every_hsm_appears_once_in_its_availability_zone() {
    for preset in Preset::ALL {
        let lab = Lab::new(Start::sandbox(preset, Flavour::Linux, 1), None);
        let nodes = lab.world().cluster.current().nodes();
        let diagram = dojo_view::diagram(&lab);
        assert_eq!(diagram.hsms().count(), nodes.len(), "{}", preset.id());

        for zone in diagram.cluster.iter().flat_map(|cluster| &cluster.zones) {
            for card in &zone.hsms {
                let node = &nodes[card.index.unwrap()];
                assert_eq!(card.address, node.eni_ip);
                assert_eq!(zone.name, node.availability_zone);
            }
        }
    }
}

#[test]
fn cards_are_compact_beyond_three_hsms() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let is_detailed = |terminal: &Terminal| {
        dojo_view::diagram(&terminal.lab)
            .cluster
            .unwrap()
            .is_detailed
    };
    assert!(is_detailed(&terminal));
    terminal.apply(Input::AddHsm);
    assert!(!is_detailed(&terminal));
}

#[test]
fn diagram_follows_cluster_setup() {
    let empty = dojo_view::diagram(&Terminal::sandbox(Preset::EmptyAccount).lab);
    assert_eq!(empty.cluster, None);
    assert_eq!(empty.link, Link::Idle);
    assert_eq!(empty.milestones[0].0, "Create a cluster");
    assert!(empty.milestones.iter().all(|(_, is_reached)| !is_reached));

    let mut terminal = Terminal::lesson("create-cluster");
    let mut statuses = Vec::new();
    for id in ["create-cluster", "create-and-initialize"] {
        for step in course::built_in(id).unwrap().steps {
            if !terminal.completed_steps().contains(&step.id) {
                terminal.play(&step.solution);
            }
            statuses.extend(cards(&terminal).iter().map(|card| card.status));
        }
    }
    statuses.dedup();
    assert_eq!(statuses, [HsmStatus::Creating, HsmStatus::Ready]);
    assert_eq!(terminal.cluster().state(), ClusterState::Initialized);
    assert_eq!(
        reached_milestones(&terminal),
        ["Cluster created", "HSM added", "CSR signed", "Initialized"]
    );
    assert_eq!(dojo_view::diagram(&terminal.lab).link, Link::Blocked);
}

#[test]
fn milestones_are_omitted_if_the_lab_starts_with_an_active_cluster() {
    let diagram = dojo_view::diagram(&Terminal::sandbox(Preset::Single).lab);
    assert_eq!(diagram.milestones, []);
}

#[test]
fn each_card_shows_its_quorum_state() {
    assert_eq!(facts(&Terminal::sandbox(Preset::Quorum)), [""; 0]);
    assert_eq!(facts(&with_keys_on_one_hsm(false)), ["1 quorum key"]);

    let mut terminal = with_token();
    assert_eq!(facts(&terminal), ["token 1: 0 of 2 approvals"; 2]);
    terminal.play(&["delToken 1"]);
    assert_eq!(facts(&terminal), ["quorum: 2 of 2"; 2]);
}

#[test]
fn key_token_needs_the_approvals_that_the_key_requires() {
    let mut terminal = Terminal::lesson("key-quorum");
    let mut tokens = Vec::new();
    for step in course::built_in("key-quorum").unwrap().steps {
        terminal.play_solution(&step.id);
        tokens.extend(facts(&terminal));
    }
    tokens.retain(|fact| fact.starts_with("token"));
    assert!(!tokens.is_empty());
    for token in tokens {
        assert!(token.ends_with("of 2 approvals"), "{token}");
    }
}

#[test]
fn faults_are_marked_and_break_the_connection() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.apply(Input::Fault {
        address: "10.0.2.9".to_owned(),
        change: NodeChange::LogIn {
            user_type: UserType::Co,
            name: "admin".to_owned(),
        },
    });
    // Another client's session isn't one of this lab's connections.
    assert_eq!(dojo_view::diagram(&terminal.lab).link, Link::Idle);
    assert_eq!(
        cards(&terminal)[0].users[0].text,
        "admin CO logged in elsewhere"
    );

    terminal.play(&[CMU]);
    set_fault(&mut terminal, "10.0.3.11", Fault::Unreachable);
    set_fault(&mut terminal, "10.0.1.12", Fault::Slow);
    let states: Vec<_> = cards(&terminal)
        .iter()
        .map(|card| (card.status, card.is_connected))
        .collect();
    assert_eq!(
        states,
        [
            (HsmStatus::Ready, true),
            (HsmStatus::Unreachable, false),
            (HsmStatus::Slow, true)
        ]
    );
    assert_eq!(dojo_view::diagram(&terminal.lab).link, Link::Connected);

    let description = dojo_view::hsm_description(&terminal.lab, &terminal.cluster().nodes()[1]);
    assert!(description.contains("unreachable"), "{description}");
}

#[test]
fn logins_name_their_terminal_if_there_are_several() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    let logins = |terminal: &Terminal| -> Vec<String> {
        let users = cards(terminal).remove(0).users.into_iter();
        users
            .filter(|user| user.state == Login::LoggedIn)
            .map(|user| user.text)
            .collect()
    };

    terminal.play(&["loginHSM CO officer1 password1"]);
    assert_eq!(logins(&terminal), ["officer1 CO logged in"]);
    terminal.play(&["^elsewhere loginHSM CO officer2 password2"]);
    assert_eq!(
        logins(&terminal),
        ["officer1 CO logged in (T1)", "officer2 CO logged in (T2)"]
    );
}

#[test]
fn zones_name_the_subnet_that_contains_their_hsms() {
    let subnets = |terminal: &Terminal| -> Vec<_> {
        let zones = dojo_view::diagram(&terminal.lab).cluster.unwrap().zones;
        zones.iter().map(|zone| zone.subnet.clone()).collect()
    };

    let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
    terminal.play(&[
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
         --subnet-ids subnet-0e358c43 subnet-49a1bc00",
    ]);
    assert_eq!(
        subnets(&terminal),
        [Some("public-a".into()), Some("private-b".into())]
    );
    assert_eq!(
        subnets(&Terminal::sandbox(Preset::Keys)),
        [Some("private-a".into()), Some("private-b".into())]
    );
    // This HSM's address, from AWS's examples, isn't in its zone's subnet.
    assert_eq!(subnets(&Terminal::sandbox(Preset::Single)), [None]);
}

#[test]
fn diagram_names_the_running_tool() {
    for (start, name) in [(CMU, "CMU"), (CLI, "CloudHSM CLI")] {
        let mut terminal = Terminal::sandbox(Preset::Single);
        terminal.play(&[start]);
        let diagram = dojo_view::diagram(&terminal.lab);
        assert_eq!(diagram.instance.programs, [name]);
        assert_eq!(diagram.laptop.programs, [""; 0]);
    }
}

#[test]
fn single_hsm_card_lists_users_and_counts_the_rest() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["^as-admin"]);
    for users in 3..=5 {
        terminal.play(&[&format!("createUser CU user{users} password1"), "y"]);
        let card = cards(&terminal).remove(0);
        assert_eq!((card.users.len(), card.unlisted_users), (3, users - 3));
    }
}

#[test]
fn a_second_cluster_is_shown_with_its_hsms() {
    let diagram = dojo_view::diagram(&Terminal::before("back-up-and-restore", "switch").lab);
    let cards: Vec<_> = diagram
        .cluster
        .iter()
        .chain(&diagram.other_cards)
        .map(|card| {
            let hsms: usize = card.zones.iter().map(|zone| zone.hsms.len()).sum();
            (card.region.as_deref(), hsms)
        })
        .collect();
    assert_eq!(cards, [(Some("us-west-2"), 1), (Some("us-west-2"), 3)]);
}

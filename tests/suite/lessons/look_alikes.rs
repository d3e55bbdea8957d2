//! Tests that work on another key or cluster doesn't count for the one that an exercise is about.

use std::rc::Rc;

use dojo_cluster::hsm::Key;
use dojo_lab::course;
use dojo_lesson::Goal;
use dojo_world::World;

use super::common::is_completed;
use crate::support::{Terminal, lessons};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";

/// Returns the label of a key that every way of meeting `goal` has to use.
fn proven_label(goal: &Goal) -> Option<&str> {
    match goal {
        Goal::AllOf(goals) => goals.iter().find_map(proven_label),
        Goal::WithMessage(goal, _) => proven_label(goal),
        Goal::Event(event) if ["key-signed", "key-wrapped"].contains(&&*event.name) => {
            let (_, label) = event.fields.iter().find(|(field, _)| field == "label")?;
            Some(label)
        }
        _ => None,
    }
}

/// Turns the keys labeled `label` into different keys, or back into the originals.
fn swap_keys(world: &mut World, label: &str) -> bool {
    let mut is_found = false;
    for hsm in world
        .cluster
        .all_mut()
        .flat_map(|cluster| cluster.hsms_mut())
    {
        let keys = hsm.keys().iter().filter(|key| key.label == label);
        for mut key in keys.map(|key| Key::clone(key)).collect::<Vec<_>>() {
            Rc::make_mut(&mut key.material).check_value.0[0] ^= 1;
            hsm.remove_keys(|old| old.handle == key.handle);
            is_found |= hsm.put_key(&Rc::new(key));
        }
    }
    is_found
}

#[test]
fn no_step_accepts_a_look_alike_for_a_key_that_the_lesson_provides() {
    let mut tried = 0;
    for entry in lessons::selected() {
        let start = Terminal::lesson(entry.id).lab;
        for step in &course::built_in(entry.id).unwrap().steps {
            let Some(label) = step.conditions().find_map(proven_label) else {
                continue;
            };
            if !swap_keys(&mut start.world().clone(), label) {
                continue;
            }
            // The look-alike is in place only while a line that might use it runs.
            let mut terminal = Terminal::before(entry.id, &step.id);
            for line in &step.solution {
                let swap = |terminal: &mut Terminal| {
                    let mut world = terminal.lab.world().clone();
                    swap_keys(&mut world, label);
                    terminal.lab.set_world(world);
                };
                swap(&mut terminal);
                terminal.play(&[line]);
                swap(&mut terminal);
            }
            terminal.attempt(&[""]);
            assert!(
                !is_completed(&terminal, &step.id),
                "{} {}",
                entry.id,
                step.id
            );
            tried += 1;
        }
    }
    assert!(tried >= 10 || !lessons::are_all_selected(), "{tried}");
}

#[test]
fn a_key_that_borrows_the_label_proves_nothing() {
    let relabel = |from, to| {
        format!("{CLI} key set-attribute --filter attr.label={from} --name label --value {to}")
    };
    let sign = format!(
        "{CLI} crypto sign ecdsa --key-filter attr.label=invoices --hash-function sha256 --data YWJj"
    );
    let mut terminal = Terminal::before("repair-key-cannot-sign", "repair");
    terminal.play(&[
        "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1",
        &format!("{CLI} key set-attribute --filter attr.label=invoices --name sign --value true"),
        &relabel("invoices", "real"),
        &format!(
            "{CLI} key generate-asymmetric-pair ec --curve secp256r1 --public-label spare \
             --private-label invoices --private-attributes sign=true"
        ),
        &format!("{sign} && {CLI} key delete --filter attr.label=invoices"),
        &relabel("real", "invoices"),
    ]);
    assert!(
        terminal.screen.contains("\"signature\""),
        "{}",
        terminal.screen
    );
    assert!(!terminal.lab.is_complete());

    terminal.play(&[sign]);
    assert!(terminal.lab.is_complete(), "{}", terminal.screen);
}

#[test]
fn a_learners_key_counts_only_if_it_is_what_the_lesson_asked_for() {
    let mut terminal = Terminal::before("key-quorum", "sign");
    terminal.play(&[
        "key generate-asymmetric-pair ec --curve secp256r1 --public-label spare \
         --private-label payouts --private-attributes sign=true id=0x99",
        "crypto sign ecdsa --key-filter attr.id=0x99 --hash-function sha256 --data YWJj",
    ]);
    assert!(
        terminal.screen.contains("\"signature\""),
        "{}",
        terminal.screen
    );
    assert!(!is_completed(&terminal, "sign"));

    terminal.play(&["key delete --filter attr.id=0x99", "^token", "^sign"]);
    assert!(is_completed(&terminal, "sign"), "{}", terminal.screen);
}

#[test]
fn building_another_cluster_solves_no_setup_problem() {
    let build = [
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
         --subnet-ids subnet-fd54af9b subnet-49a1bc00; sleep 600",
        "aws cloudhsmv2 create-hsm --cluster-id {newest cluster} --availability-zone us-west-2a",
        "sleep 1200",
        "aws cloudhsmv2 describe-clusters --filters clusterIds={newest cluster} --output text \
         --query 'Clusters[].Certificates.ClusterCsr' > new.csr",
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -passout pass:Ginkakuji9 \
         -days 3652 -subj /CN=new -keyout new.key -out new.pem",
        "openssl x509 -req -days 3652 -in new.csr -CA new.pem -CAkey new.key \
         -passin pass:Ginkakuji9 -out new.crt",
        "aws cloudhsmv2 initialize-cluster --cluster-id {newest cluster} \
         --signed-cert file://new.crt --trust-anchor file://new.pem; sleep 600",
    ];
    let activate = [
        "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d \
         --groups sg-1a7d3e58 {original group} {newest group}",
        "cp /opt/cloudhsm/etc/cloudhsm-cli.cfg old.cfg",
        "sudo /opt/cloudhsm/bin/configure-cli -a {newest address} --hsm-ca-cert ~/new.pem",
        "/opt/cloudhsm/bin/cloudhsm-cli cluster activate --password Own-Passw0rd",
        "sudo cp old.cfg /opt/cloudhsm/etc/cloudhsm-cli.cfg",
        "aws cloudhsmv2 create-hsm --cluster-id {newest cluster} --availability-zone us-west-2b",
        "sleep 1200",
    ];
    for (problem, rest, state) in [
        ("zone", &[][..], "INITIALIZED"),
        ("degraded", &[], "INITIALIZED"),
        ("empty-csr", &[], "INITIALIZED"),
        ("same-file", &[], "INITIALIZED"),
        ("stale-csr", &[], "INITIALIZED"),
        ("second-hsm", &activate, "ACTIVE"),
        ("not-activated", &activate, "ACTIVE"),
    ] {
        let mut terminal = Terminal::before(&format!("repair-{problem}"), "repair");
        terminal.play(&[&build[..], rest].concat());
        let newest = terminal.lab.world().cluster.current();
        assert_eq!(newest.state().word(), state, "{}", terminal.screen);
        assert!(!terminal.lab.is_complete(), "{problem}");
        assert!(!terminal.lab.is_held_back(), "{problem}");
    }
}

//! Compares the probe's reports with what the clients do when a learner starts them.

use dojo_cluster::cloud::Fault;
use dojo_machine::Flavour;
use dojo_world::{
    ClientFiles, Preset, Software, World,
    probe::{self, Component, Report},
};

use crate::support::{Terminal, assert_contains};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";
const ISSUE: &str = "openssl x509 -req -in me.csr -CAcreateserial -out me.crt";

fn reports(world: &World) -> Vec<Report> {
    probe::run(world, world.cluster.current())
}

fn working(world: &World) -> Vec<Component> {
    let reports = reports(world);
    let working = reports.iter().filter(|report| report.works());
    working.map(Report::component).collect()
}

/// Gives CloudHSM CLI and the PKCS #11 library the certificate `me.crt`, from the registered CA
/// `ca.crt`. `other.crt` has the same subject as that CA, but a different key.
pub(crate) fn with_mutual_tls(level: &str) -> Terminal {
    let mut terminal = Terminal::lesson("mutual-tls");
    terminal.attempt(&[
        "^connect",
        "new='openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'",
        "for n in ca other; do $new -x509 -days 999 -subj /CN=ca -keyout $n.key -out $n.crt; done",
        "$new -subj /CN=me -keyout me.key -out me.csr",
        &format!("{ISSUE} -days 1 -CA ca.crt -CAkey ca.key"),
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Kiyomizu7",
        &format!("{CLI} cluster mtls register-trust-anchor --path ca.crt"),
        "for c in cli pkcs11; do sudo /opt/cloudhsm/bin/configure-$c --cluster-id {cluster} \
         --region us-west-2 --client-cert-hsm-tls-file ~/me.crt \
         --client-key-hsm-tls-file ~/me.key; done",
        &format!("{CLI} cluster mtls set-enforcement --level {level}"),
    ]);
    terminal
}

#[test]
fn probe_agrees_with_the_sdk_5_clients() {
    let foreign = format!("{ISSUE} -CA other.crt -CAkey other.key");
    for (level, rejected) in [("none", None), ("cluster", Some("mutual TLS"))] {
        let healthy = with_mutual_tls(level);
        for (line, reason) in [
            ("true", None),
            (
                "openssl pkey -in me.key -outform DER -out k; mv k me.key",
                None,
            ),
            ("rm me.key", Some("me.key")),
            ("chmod 0 me.crt", Some("me.crt")),
            ("sudo chmod 600 /opt/cloudhsm/etc/*.cfg", Some(".cfg")),
            (
                "sudo cp ca.crt /opt/cloudhsm/etc/customerCA.crt",
                Some("trust anchor"),
            ),
            ("cp other.key me.key", rejected),
            ("echo nonsense > me.crt", rejected),
            (&foreign, rejected),
            ("sleep 50000; sleep 50000", rejected),
        ] {
            let mut terminal = healthy.clone();
            terminal.attempt(&[line]);
            let reports = reports(terminal.lab.world());
            assert_eq!(reports.len(), 2, "{line}");
            for (report, command) in reports
                .iter()
                .zip([&format!("{CLI} user list"), "./check-billing.sh"])
            {
                terminal.screen.clear();
                terminal.attempt(&[format!("{command}; echo status=$?")]);
                let context = format!("{level}, {line}: {report:?}");
                assert_eq!(
                    report.works(),
                    terminal.screen.contains("status=0"),
                    "{context}"
                );
                assert_eq!(report.connects(), reason.is_none(), "{context}");
                if let Some(reason) = reason {
                    assert_contains(&report.reason().unwrap(), reason);
                }
            }
        }
    }
}

#[test]
fn each_client_reacts_to_an_outage_in_its_own_way() {
    use Component::{Cli, Cmu, Daemon};
    for flavour in [Flavour::Linux, Flavour::Windows] {
        let healthy = Preset::OutOfSync.world_with(Software::Both, flavour, 1);
        assert_eq!(working(&healthy), [Cli, Cmu, Daemon]);

        // CMU needs every HSM, and the daemon needs the one in its configuration.
        for (index, expected) in [(0, &[Cli][..]), (1, &[Cli, Daemon])] {
            let mut world = healthy.clone();
            let address = &healthy.cluster.current().nodes()[index].eni_ip;
            world
                .cluster
                .current_mut()
                .set_fault(address, Fault::Unreachable);
            assert_eq!(working(&world), expected);
        }

        for is_replaced in [false, true] {
            let mut world = healthy.clone();
            world
                .instance
                .break_issuing_certificate(is_replaced, "ca.crt");
            let connects: Vec<_> = reports(&world).iter().map(Report::connects).collect();
            assert_eq!(connects, [false; 3]);
        }
    }
}

#[test]
fn client_with_one_hsm_connects_but_cannot_use_keys() {
    let report = &reports(&Preset::Single.world_with(Software::Sdk5, Flavour::Linux, 1))[0];
    assert!(report.connects() && !report.works());
    assert_contains(&report.reason().unwrap(), "key availability");
}

#[test]
fn there_is_nothing_to_test_without_a_running_cluster_and_a_configured_client() {
    for preset in [Preset::EmptyAccount, Preset::Activation] {
        assert_eq!(reports(Terminal::sandbox(preset).lab.world()), []);
    }

    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    let mut paused = terminal.lab.world().clone();
    for node in terminal.cluster().nodes() {
        paused.cluster.current_mut().remove(&node.eni_ip);
    }
    assert_eq!(reports(&paused), []);

    terminal.play(&[
        "sudo dnf install -y https://s3.amazonaws.com/cloudhsmv2-software/\
        CloudHsmClient/Amzn2023/cloudhsm-pkcs11-latest.amzn2023.x86_64.rpm",
    ]);
    assert_eq!(reports(terminal.lab.world()).len(), 1);
    terminal.play(&["sudo rm /opt/cloudhsm/bin/cloudhsm-cli"]);
    assert_eq!(reports(terminal.lab.world()), []);
}

#[test]
fn client_with_two_clusters_is_tested_against_each() {
    let terminal = Terminal::before("recover-in-another-region", "keys");
    let mut world = terminal.lab.world().clone();
    let connects = |world: &World| -> Vec<_> {
        let reports = world
            .cluster
            .all()
            .flat_map(|cluster| probe::run(world, cluster));
        reports.map(|report| report.connects()).collect()
    };
    assert_eq!(connects(&world), [true, true]);

    for node in terminal.cluster().nodes() {
        world
            .cluster
            .current_mut()
            .set_fault(&node.eni_ip, Fault::Unreachable);
    }
    assert_eq!(connects(&world), [false, true]);
}

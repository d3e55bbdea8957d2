//! Plants problems in files that the simulator didn't produce, and expects the review to report each.

mod cluster;
mod runs;

use std::collections::BTreeMap;

use dojo_cluster::secret::Salt;
use dojo_lesson::{
    ReviewCheck::{self, *},
    ReviewStatus::{self, MustFix, Passed, Warning},
};
use dojo_world::review::{Finding, Review};
use serde_json::json;

use self::cluster::{CLUSTER_GROUP, Cluster, Pem, config, rule};
use crate::example::Files;

const HSM_RULES: &str = "groups/SecurityGroups/0/IpPermissions";
const DRIFT: &str = "inconsistent";

/// A problem: the check that reports it, its status, part of its text, the files that prove it
/// besides the cluster's description, and how to plant it.
struct Plant(
    ReviewCheck,
    ReviewStatus,
    &'static str,
    &'static [&'static str],
    fn(&mut Cluster),
);

#[rustfmt::skip]
const PLANTS: &[Plant] = &[
    Plant(PrivateSubnets, MustFix, "route to an internet gateway", &["routes"], |it| {
        it.push("routes/RouteTables/1/Routes", json!({ "DestinationIpv6CidrBlock": "::/0", "GatewayId": "igw-1" }));
    }),
    Plant(SecurityGroups, MustFix, "`::/0`", &["groups"], |it| it.push(HSM_RULES, rule((2223, 2225), "::/0"))),
    Plant(SecurityGroups, MustFix, "`172.0.0.0/8`", &["groups"], |it| {
        it.push(HSM_RULES, rule((2000, 3000), "172.0.0.0/8"));
        it.push(HSM_RULES, rule((2223, 2225), "pl-0123456789abcdef0"));
    }),
    Plant(SecurityGroups, MustFix, "`2001:db8:8::/56`", &["groups", "vpcs"], |it| {
        it.push(HSM_RULES, rule((2225, 2225), "2001:db8:8::/56"));
    }),
    Plant(SecurityGroups, Warning, "`172.20.5.0/24`", &["groups"], |it| {
        it.push(HSM_RULES, rule((2223, 2225), "172.20.5.0/24"));
    }),
    Plant(SecurityGroups, MustFix, "i-00000000000000002", &["groups", "instances"], |it| {
        it.push("groups/SecurityGroups/1/IpPermissions", rule((3389, 3389), "0.0.0.0/0"));
    }),
    Plant(SecurityGroups, MustFix, "i-00000000000000003", &["groups", "instances"], |it| {
        it.push("groups/SecurityGroups/2/IpPermissions", rule((0, 1024), "2000::/3"));
    }),
    Plant(SecurityGroups, MustFix, "i-00000000000000004", &["groups", "instances"], |it| {
        let interface = json!([{ "Groups": [{ "GroupId": CLUSTER_GROUP }] }]);
        *it.at("instances/Reservations/3/Instances/0/NetworkInterfaces") = interface;
    }),
    Plant(HsmHealth, MustFix, "n't responding", &["hsm-info"], |it| {
        it.at("hsm-info/data/hsms").as_array_mut().unwrap().truncate(1);
    }),
    Plant(HsmHealth, Warning, "the cluster as DEGRADED", &[], |it| {
        *it.at("clusters/Clusters/0/State") = "DEGRADED".into();
    }),
    Plant(HsmHealth, Warning, "an HSM as DEGRADED", &[], |it| {
        *it.at("clusters/Clusters/0/Hsms/2/State") = "DEGRADED".into();
        it.at("hsm-info/data/hsms").as_array_mut().unwrap().truncate(2);
    }),
    Plant(CaLifetime, MustFix, "CA certificate expires", &["ca"], |it| *it.at("ca") = Pem::BriefCa.text().into()),
    Plant(CertificateLifetime, MustFix, "cluster certificate expires", &[], |it| {
        *it.at("clusters/Clusters/0/Certificates/ClusterCertificate") = Pem::BriefCluster.text().into();
    }),
    Plant(BackupRetention, Warning, "only 8 days", &[], |it| {
        *it.at("clusters/Clusters/0/BackupRetentionPolicy/Value") = "8".into();
    }),
    Plant(Backups, Warning, "no backup", &["backups"], |it| {
        *it.at("backups/Backups/0/BackupState") = "PENDING_DELETION".into();
    }),
    Plant(ClientsConnect, Warning, "`payments` is `FAILED`", &["stores"], |it| {
        let cluster = it.at("clusters/Clusters/0/ClusterId").clone();
        it.push("stores/CustomKeyStores", json!({
            "CustomKeyStoreId": "cks-1", "CustomKeyStoreName": "payments", "CloudHsmClusterId": cluster,
            "ConnectionState": "FAILED", "ConnectionErrorCode": "SUBNET_NOT_FOUND",
        }));
    }),
    Plant(ClientsConnect, MustFix, "`172.20.8.8`", &["cloudhsm-pkcs11.cfg"], |it| {
        *it.at("cloudhsm-pkcs11.cfg") = config(&["172.20.8.8"]);
    }),
    Plant(ClientsConnect, MustFix, "no client certificate", &["cloudhsm-dyn.cfg", "enforcement"], |it| {
        *it.at("cloudhsm-dyn.cfg/clusters/0/cluster/client_cert_hsm_tls_path") = json!(null);
    }),
    Plant(KeyAvailability, MustFix, "the JCE provider", &["cloudhsm-jce.cfg"], |it| {
        *it.at("cloudhsm-jce.cfg/clusters/0/cluster/options/disable_key_availability_check") = true.into();
    }),
    Plant(KeyAvailability, MustFix, "CloudHSM CLI", &["cloudhsm-cli.cfg"], |it| {
        *it.at("cloudhsm-cli.cfg/clusters/0/cluster/options/disable_key_availability_check") = true.into();
    }),
    Plant(MutualTls, Warning, "isn't on every HSM", &["anchors"], |it| {
        *it.at("anchors/data/trust_anchors/0/cluster-coverage") = DRIFT.into();
    }),
    Plant(MutualTls, Warning, "`Other` expires", &["anchors"], |it| {
        *it.at("anchors/data/trust_anchors/0/certificate") = Pem::BriefUnrelatedCa.text().into();
    }),
    Plant(UsersInSync, MustFix, "MFA differs for `ana`", &["users"], |it| {
        *it.at("users/data/users/1/mfa") = json!([{ "strategy": "token-sign", "status": DRIFT }]);
    }),
    Plant(UsersInSync, MustFix, "lack `ledger`", &["users"], |it| {
        *it.at("users/data/users/3/cluster-coverage") = DRIFT.into();
    }),
    Plant(UsersInSync, MustFix, "Quorum settings differ", &["quorums"], |it| *it.at("quorums/data/cluster") = DRIFT.into()),
    Plant(LockedUsers, Warning, "`ledger`", &["users"], |it| *it.at("users/data/users/3/locked") = DRIFT.into()),
    Plant(SecondAdmin, MustFix, "Only one admin", &["users"], |it| {
        *it.at("users/data/users/1/locked") = "true".into();
        *it.at("users/data/users/2/locked") = "true".into();
    }),
    Plant(AdminQuorum, Warning, "alone", &["quorums"], |it| *it.at("quorums/data/user") = 1.into()),
    Plant(Approvers, MustFix, "changing quorum settings", &["quorums", "users"], |it| *it.at("quorums/data/quorum") = 4.into()),
    Plant(Approvers, MustFix, "the key `wires`", &["keys", "users"], |it| {
        *it.at("keys/data/matched_keys/2/key-info/key-quorum-values/use-key-quorum-value") = 2.into();
    }),
    Plant(KeysInSync, Warning, "`cards`", &["keys"], |it| {
        *it.at("keys/data/matched_keys/0/key-info/cluster-coverage") = DRIFT.into();
    }),
    Plant(KeysInSync, Warning, "`tokens`", &["keys"], |it| {
        *it.at("keys/data/matched_keys/1/attributes/key-type") = DRIFT.into();
    }),
];

type Findings = BTreeMap<ReviewCheck, Finding>;

fn review(files: &Files) -> Findings {
    let world = files.import().unwrap().world;
    Review::of(&world).findings.into_iter().collect()
}

fn planted(seed: usize, plants: &[&Plant]) -> Cluster {
    let mut cluster = Cluster::healthy(&Salt::from_seed(seed as u64).random_bytes("cluster"));
    for Plant(.., plant) in plants {
        plant(&mut cluster);
    }
    cluster
}

#[track_caller]
fn assert_reported(findings: &Findings, Plant(check, status, text, ..): &Plant, context: &str) {
    let finding = &findings[check];
    let all = format!("{} {} {}", finding.title, finding.risk, finding.fix);
    assert!(
        finding.status <= *status && all.contains(text),
        "{text} {context}: {check} is {}: {all}",
        finding.status
    );
}

#[test]
fn a_healthy_cluster_has_no_problems() {
    for seed in 0..6 {
        let findings = review(&planted(seed, &[]).files());
        for (check, finding) in &findings {
            assert!(!finding.is_problem(), "{check}: {}", finding.title);
        }
        for check in [
            PrivateSubnets,
            SecurityGroups,
            CaLifetime,
            Approvers,
            KeysInSync,
            HsmHealth,
        ] {
            assert_eq!(
                findings[&check].status, Passed,
                "{}",
                findings[&check].title
            );
        }
    }
}

#[test]
fn heavy_each_problem_is_reported_without_any_unrelated_file() {
    for (seed, plant) in PLANTS.iter().enumerate() {
        let files = planted(seed, &[plant]).files();
        let full = review(&files);
        assert_reported(&full, plant, "alone");
        assert_eq!(full[&plant.0].status, plant.1, "{}", plant.2);
        for name in files.0.keys().filter(|name| *name != "clusters") {
            let findings = review(&files.clone().without(name));
            if !plant.3.contains(&name.as_str()) {
                assert_reported(&findings, plant, &format!("without {name}"));
            }
            for (check, finding) in findings.iter().filter(|(_, it)| it.status == Passed) {
                assert_eq!(
                    full[check].status, Passed,
                    "without {name}: {}",
                    finding.title
                );
            }
        }
    }
}

#[test]
fn heavy_no_problem_hides_another() {
    for (index, first) in PLANTS.iter().enumerate() {
        for (offset, second) in PLANTS[index + 1..].iter().enumerate() {
            let findings =
                review(&planted(index * PLANTS.len() + offset, &[first, second]).files());
            assert_reported(&findings, first, &format!("with {}", second.2));
            assert_reported(&findings, second, &format!("with {}", first.2));
        }
    }
}

//! A healthy cluster's files, written by hand in the shape of AWS's responses.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::example::Files;

pub(super) const CLUSTER_GROUP: &str = "sg-0c1000000000000c1";
pub(super) const ID: &str = "cluster-k2mdq7xw4ab";
const VPC: &str = "vpc-0a1b2c3d4e5f60718";

/// The certificates in `certificates.pem`, in order. They date from January 2027, and the brief ones
/// last 30 days.
#[derive(Clone, Copy)]
pub(super) enum Pem {
    Ca,
    BriefCa,
    BriefUnrelatedCa,
    Anchor,
    Cluster,
    BriefCluster,
}

impl Pem {
    pub(super) fn text(self) -> &'static str {
        let mut all = include_str!("certificates.pem").split_inclusive("END CERTIFICATE-----\n");
        all.nth(self as usize).unwrap()
    }
}

/// Each file's JSON by name. A string is the file's whole text.
#[derive(Clone)]
pub(super) struct Cluster(pub BTreeMap<&'static str, Value>);

pub(super) fn rule(ports: (u16, u16), source: &str) -> Value {
    let list =
        |applies: bool, member: &str| Vec::from_iter(applies.then(|| json!({ member: source })));
    json!({
        "IpProtocol": "tcp", "FromPort": ports.0, "ToPort": ports.1,
        "IpRanges": list(source.contains('.'), "CidrIp"),
        "Ipv6Ranges": list(source.contains(':'), "CidrIpv6"),
        "PrefixListIds": list(source.starts_with("pl-"), "PrefixListId"),
        "UserIdGroupPairs": list(source.starts_with("sg-"), "GroupId"),
    })
}

pub(super) fn config(hosts: &[&str]) -> Value {
    let servers = hosts
        .iter()
        .map(|host| json!({ "hostname": host, "port": 2223, "enable": true }));
    json!({ "clusters": [{ "type": "hsm1", "cluster": {
        "cluster_id": ID, "servers": Value::from_iter(servers),
        "client_cert_hsm_tls_path": "/etc/pki/client.crt", "client_key_hsm_tls_path": "/etc/pki/client.key",
    } }] })
}

fn response(data: Value) -> Value {
    json!({ "error_code": 0, "data": data })
}

fn user(name: &str, role: &str) -> Value {
    let quorum = json!([{ "strategy": "token-sign", "status": "enabled" }]);
    json!({
        "username": name, "role": role, "locked": "false", "mfa": [], "quorum": quorum,
        "cluster-coverage": "full",
    })
}

fn key(number: u8, label: &str) -> Value {
    json!({
        "key-reference": format!("{number:#018x}"),
        "key-info": {
            "key-owners": [{ "username": "ledger", "key-coverage": "full" }], "shared-users": [],
            "key-quorum-values": { "manage-key-quorum-value": 0, "use-key-quorum-value": 0 },
            "cluster-coverage": "full",
        },
        "attributes": {
            "key-type": "aes", "label": label, "id": "0x", "check-value": "0x1a2b3c",
            "class": "secret-key", "token": true, "encrypt": true, "key-length-bytes": 32,
        },
    })
}

fn instance(number: u8, groups: &[&str]) -> Value {
    let groups = Value::from_iter(groups.iter().map(|id| json!({ "GroupId": id })));
    json!({ "Instances": [{
        "InstanceId": format!("i-0000000000000000{number}"), "State": { "Name": "running" }, "VpcId": VPC,
        "PrivateIpAddress": format!("172.20.9.{number}"), "SecurityGroups": groups,
    }] })
}

fn cli_responses() -> [(&'static str, Value); 6] {
    let users = [
        user("admin", "admin"),
        user("ana", "admin"),
        user("bo", "admin"),
        user("ledger", "crypto-user"),
    ];
    let anchor = json!({
        "certificate-reference": "0x01", "certificate": Pem::Anchor.text(), "cluster-coverage": "full",
    });
    [
        (
            "hsm-info",
            response(json!({ "hsms": ([0, 1, 2].map(|index| json!({ "serial-number": index }))) })),
        ),
        ("users", response(json!({ "users": users }))),
        (
            "quorums",
            response(json!({ "user": 2, "quorum": 2, "cluster": 1 })),
        ),
        (
            "enforcement",
            response(json!({ "mtls-enforcement-level": "cluster" })),
        ),
        ("anchors", response(json!({ "trust_anchors": [anchor] }))),
        (
            "keys",
            response(json!({
                "matched_keys": [key(1, "cards"), key(2, "tokens"), key(3, "wires")], "total_key_count": 3,
            })),
        ),
    ]
}

impl Cluster {
    /// `random` decides the Region, the addresses, and the order of the lists.
    pub(super) fn healthy(random: &[u8]) -> Self {
        let region = ["eu-central-1", "us-east-2", "ap-southeast-2"][usize::from(random[0]) % 3];
        let zones = ['a', 'b', 'c'].map(|letter| format!("{region}{letter}"));
        let subnet = |index: usize| format!("subnet-0{index}00000000000000a");
        let ipv4 = |index: usize| format!("172.20.{index}.{}", 4 + random[1] % 200);
        let ipv6 = |index: usize| format!("2001:db8:7:{}::{:x}", index + 1, random[2] | 1);
        let each = |item: &dyn Fn(usize) -> Value| {
            Value::from_iter((0..3).map(|index| item((index + usize::from(random[3])) % 3)))
        };
        let group = |id: &str, rules: Value| json!({ "GroupId": id, "GroupName": id, "VpcId": VPC, "IpPermissions": rules });
        let local = json!({ "DestinationCidrBlock": "172.20.0.0/16", "GatewayId": "local" });
        let table = |index: usize| {
            json!({
                "RouteTableId": format!("rtb-{index}"), "VpcId": VPC,
                "Associations": [{ "Main": false, "SubnetId": subnet(index) }],
                "Routes": [local, { "DestinationCidrBlock": "0.0.0.0/0", "NatGatewayId": "nat-1" }],
            })
        };
        let hsm = |index: usize| {
            json!({
                "HsmId": format!("hsm-aaaaaaaaaa{index}"), "AvailabilityZone": zones[index],
                "EniIp": ipv4(index), "EniIpV6": ipv6(index), "State": "ACTIVE",
            })
        };
        let mapping = BTreeMap::from_iter((0..3).map(|index| (&zones[index], subnet(index))));
        let hsm_rules = json!([
            rule((2223, 2225), CLUSTER_GROUP),
            rule((2223, 2223), "sg-0a2000000000000a2"),
            rule((2223, 2223), "172.20.9.3/32"),
        ]);
        let mut files = BTreeMap::from([
            (
                "clusters",
                json!({ "Clusters": [{
                "ClusterId": ID, "State": "ACTIVE", "HsmType": "hsm2m.medium", "Mode": "FIPS",
                "NetworkType": "DUALSTACK", "VpcId": VPC, "SecurityGroup": CLUSTER_GROUP,
                "SubnetMapping": mapping, "Hsms": each(&hsm),
                "BackupRetentionPolicy": { "Type": "DAYS", "Value": "90" },
                "Certificates": { "ClusterCertificate": Pem::Cluster.text() },
            }] }),
            ),
            (
                "backups",
                json!({ "Backups": [{
                "BackupId": "backup-aaaaaaaaaa1", "BackupState": "READY", "ClusterId": ID,
                "CreateTimestamp": "2027-01-05T03:00:00.120000+01:00",
            }] }),
            ),
            (
                "vpcs",
                json!({ "Vpcs": [{
                "VpcId": VPC, "CidrBlock": "172.20.0.0/16",
                "Ipv6CidrBlockAssociationSet": [{ "Ipv6CidrBlock": "2001:db8:7::/56" }],
            }] }),
            ),
            ("routes", json!({ "RouteTables": each(&table) })),
            (
                "groups",
                json!({ "SecurityGroups": [
                group(CLUSTER_GROUP, hsm_rules),
                group("sg-0a2000000000000a2", json!([rule((22, 22), "10.0.0.0/8")])),
                group("sg-0a3000000000000a3", json!([])),
                group("sg-0a4000000000000a4", json!([rule((22, 22), "0.0.0.0/0")])),
            ] }),
            ),
            // The last instance is open to everyone, but can't reach the HSMs.
            (
                "instances",
                json!({ "Reservations": [
                instance(1, &[CLUSTER_GROUP]),
                instance(2, &["sg-0a2000000000000a2"]),
                instance(3, &["sg-0a3000000000000a3"]),
                instance(4, &["sg-0a4000000000000a4"]),
            ] }),
            ),
            ("stores", json!({ "CustomKeyStores": [] })),
            (
                "ca",
                format!("{}{}", Pem::BriefUnrelatedCa.text(), Pem::Ca.text()).into(),
            ),
            ("cloudhsm-cli.cfg", config(&[&ipv6(0), &ipv6(1)])),
            ("cloudhsm-pkcs11.cfg", config(&[&ipv4(1), &ipv4(2)])),
            ("cloudhsm-jce.cfg", config(&[&ipv4(0), &ipv4(2)])),
            ("cloudhsm-dyn.cfg", config(&[&ipv4(0), &ipv4(1)])),
        ]);
        files.extend(cli_responses());
        Self(files)
    }

    /// Returns the member at the JSON pointer that follows the file's name in `path`.
    pub(super) fn at(&mut self, path: &str) -> &mut Value {
        let mut names = path.split('/');
        let file = self.0.get_mut(names.next().unwrap()).unwrap();
        names.fold(file, |value, name| match name.parse::<usize>() {
            Ok(index) => &mut value[index],
            Err(_) => &mut value[name],
        })
    }

    pub(super) fn push(&mut self, path: &str, item: Value) {
        self.at(path).as_array_mut().unwrap().push(item);
    }

    /// The lists of instances and keys show their commands.
    pub(super) fn files(&self) -> Files {
        let login = response(json!({ "username": "ledger", "role": "crypto-user" }));
        let text = |(name, value): (&&str, &Value)| {
            let text = match (*name, value) {
                (_, Value::String(text)) => text.clone(),
                ("instances", _) => format!("aws ec2 describe-instances\n{value:#}"),
                ("keys", _) => format!("{login:#}\naws-cloudhsm > key list --verbose\n{value:#}"),
                _ => format!("{value:#}"),
            };
            ((*name).to_owned(), text.into_bytes())
        };
        Files(self.0.iter().map(text).collect())
    }
}

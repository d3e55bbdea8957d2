//! The three tools in a lab with keys, for the tests of keys.

use hsm_dojo::{
    cloud::Fault,
    host::{Flavour, MachineId, NodeChange, Preset},
    hsm::Key,
    lab::Input,
};
use serde_json::Value;

use crate::support::{START_COMMANDS, aws_shell::Shell};

pub const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";
pub const CONFIGURE: &str = "sudo /opt/cloudhsm/bin/configure-cli";
pub const KMU: &str = "/opt/cloudhsm/bin/key_mgmt_util";

/// The addresses of the presets `keys` and `active-cluster`. The first HSM makes new keys.
pub const HSMS: [&str; 2] = ["10.0.1.10", "10.0.2.10"];

/// Returns the line with which a user of these presets logs in to CloudHSM CLI.
pub fn login(user: &str) -> String {
    let rest = if user == "admin" {
        "admin --password co12345"
    } else {
        "crypto-user --password password1"
    };
    format!("login --username {user} --role {rest}")
}

impl Shell {
    /// CloudHSM CLI in a preset, with a user logged in.
    pub fn cli(preset: Preset, user: &str) -> Self {
        let mut shell = Self::new(preset, Flavour::Linux);
        shell.start_cli(user);
        shell
    }

    pub fn start_cli(&mut self, user: &str) {
        self.run(&format!("{CLI} interactive"));
        self.data(&login(user));
    }

    /// CMU in the preset `keys`, with a user logged in.
    pub fn cmu(user: &str) -> Self {
        let mut shell = Self::new(Preset::Keys, Flavour::Linux);
        shell.start_cmu(user);
        shell
    }

    pub fn start_cmu(&mut self, user: &str) {
        self.run(START_COMMANDS[0]);
        let line = if user == "admin" {
            "CO admin co12345".to_owned()
        } else {
            format!("CU {user} password1")
        };
        assert!(self.run(&format!("loginHSM {line}")).contains("success"));
    }

    /// KMU in the preset `keys`, with a user logged in.
    pub fn kmu(user: &str) -> Self {
        let mut shell = Self::new(Preset::Keys, Flavour::Linux);
        shell.start_kmu(user);
        shell
    }

    pub fn start_kmu(&mut self, user: &str) {
        self.ok("sudo service cloudhsm-client start");
        self.run(KMU);
        assert!(
            self.run(&format!("loginHSM -u CU -s {user} -p password1"))
                .contains("returned: 0x00")
        );
    }

    /// Lets another user log in to CloudHSM CLI.
    pub fn become_(&mut self, user: &str) {
        self.run("logout");
        self.data(&login(user));
    }

    /// Types a command of CloudHSM CLI, and returns its answer, which must be JSON.
    #[track_caller]
    pub fn json(&mut self, line: &str) -> Value {
        let printed = self.run(line);
        serde_json::from_str(&printed)
            .unwrap_or_else(|_| panic!("{line}\n{printed}{:?}", self.0.notices.last()))
    }

    /// The same for one that must succeed. Returns its data.
    #[track_caller]
    pub fn data(&mut self, line: &str) -> Value {
        let mut answer = self.json(line);
        assert_eq!(answer["error_code"], 0, "{line}\n{answer}");
        answer["data"].take()
    }

    /// The same for one that must fail, and change no key. Returns its words.
    #[track_caller]
    pub fn error(&mut self, line: &str) -> String {
        let (before, answer) = (self.keys(), self.json(line));
        assert_eq!(answer["error_code"], 1, "{line}\n{answer}");
        assert!(before == self.keys(), "{line} has changed keys");
        answer["data"].as_str().unwrap().to_owned()
    }

    /// Returns the keys of each HSM.
    pub fn keys(&self) -> Vec<Vec<Key>> {
        let nodes = self.0.lab.world().cluster.nodes().iter();
        nodes
            .map(|node| {
                node.hsm()
                    .keys()
                    .iter()
                    .map(|key| Key::clone(key))
                    .collect()
            })
            .collect()
    }

    /// Returns the object of the one key with this label.
    #[track_caller]
    pub fn shown(&mut self, label: &str) -> Value {
        let mut data = self.data(&format!("key list -v --filter attr.label={label}"));
        assert_eq!(data["total_key_count"], 1, "{label}");
        data["matched_keys"][0].take()
    }

    pub fn fault(&mut self, address: &str, words: &str) {
        let change = NodeChange::Faults(Fault::find_all(words).unwrap());
        self.0.apply(Input::Fault {
            address: address.to_owned(),
            change,
        });
    }

    /// Puts a text into the home folder, whatever runs in the terminal.
    pub fn put_text(&mut self, name: &str, text: &str) {
        let (machine, path, text) = (MachineId::Instance, name.to_owned(), Some(text.to_owned()));
        self.0.apply(Input::PutFile {
            machine,
            path,
            text,
        });
    }

    /// Types lines into a shell in a second terminal.
    pub fn beside(&mut self, lines: &[&str]) {
        lines
            .iter()
            .for_each(|line| self.0.play(&[format!("$ {line}")]));
    }

    /// Registers a key for quorum for the user who is logged in to CloudHSM CLI. Its files are `USER.key` and
    /// `USER.pub`.
    pub fn register(&mut self, user: &str) -> Value {
        self.data("quorum token-sign generate --service registration --token reg");
        self.beside(&[
            &format!(
                "openssl genrsa -out {user}.key 2048 2>/dev/null; openssl rsa -in {user}.key -pubout -out {user}.pub"
            ),
            "jq -r '.tokens[0].unsigned' reg | base64 -d > digest",
            &format!("s=$(openssl pkeyutl -sign -inkey {user}.key -pkeyopt digest:sha256 -in digest | base64 -w0)"),
            "jq --arg s $s '.tokens[0].signed = $s' reg > signed",
        ]);
        self.data(&format!(
            "user change-quorum token-sign register --public-key {user}.pub --signed-token signed"
        ))
    }

    /// Adds the approvals of these users to the file of a token.
    pub fn approve(&mut self, file: &str, users: &[&str]) {
        for user in users {
            self.beside(&[
                &format!("jq -r .token {file} | base64 -d > digest"),
                &format!("s=$(openssl pkeyutl -sign -inkey {user}.key -pkeyopt digest:sha256 -in digest | base64 -w0)"),
                &format!("jq --arg s $s '.signatures += [{{username: \"{user}\", signature: $s}}]' {file} > new; mv new {file}"),
            ]);
        }
    }

    /// Starts over in a cluster outside of FIPS mode, with CloudHSM CLI and `alice` logged in.
    pub fn non_fips() -> Self {
        let saved = Self::new(Preset::ActiveCluster, Flavour::Linux)
            .0
            .lab
            .save();
        let lab = crate::support::load(
            &saved.replace("\"kind\":\"hsm2m\"", "\"kind\":\"hsm2m-non-fips\""),
        )
        .unwrap();
        let mut shell = Self(crate::support::Terminal::of(lab));
        shell.start_cli("alice");
        shell
    }

    /// Creates a second cluster with two HSMs from a backup of the first, and configures both. Returns their ids.
    pub fn clone_cluster(&mut self) -> [String; 2] {
        let first = self.0.lab.world().cluster.id().to_owned();
        let backups = "aws cloudhsmv2 describe-backups --output text --query 'Backups[0].BackupId'";
        let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --output text --query Cluster.ClusterId";
        self.ok("sleep 600");
        let subnets = crate::support::aws_shell::SUBNETS;
        let second = self
            .ok(&format!(
                "{create} --subnet-ids {subnets} --source-backup-id $({backups})"
            ))
            .trim()
            .to_owned();
        for zone in ["a", "b"] {
            self.ok(&format!(
                "sleep 900; aws cloudhsmv2 create-hsm --cluster-id {second} --availability-zone us-west-2{zone}"
            ));
        }
        self.ok(
            "sleep 900; groups=$(aws cloudhsmv2 describe-clusters --output text --query 'Clusters[].SecurityGroup')",
        );
        self.ok("aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups sg-1a7d3e58 $groups");
        [&first, &second]
            .into_iter()
            .for_each(|id| _ = self.ok(&format!("{CONFIGURE} add-cluster --cluster-id {id}")));
        [first, second]
    }
}

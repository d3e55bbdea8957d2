//! Extends [`Shell`] with helpers for managing keys through CloudHSM CLI, CMU, and KMU.

use dojo_cluster::{cloud::Fault, hsm::Key};
use dojo_lab::Input;
use dojo_machine::{Flavour, MachineId};
use dojo_world::{NodeChange, Preset};
use serde_json::Value;

use crate::{
    CMU_START_COMMANDS, Terminal,
    aws_shell::{SUBNETS, Shell},
};

pub const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";
pub const CONFIGURE: &str = "sudo /opt/cloudhsm/bin/configure-cli";
pub const KMU: &str = "/opt/cloudhsm/bin/key_mgmt_util";

/// The HSMs' IP addresses in the `keys` and `active-cluster` presets. New keys are generated on the
/// first HSM.
pub const HSM_ADDRESSES: [&str; 2] = ["10.0.1.10", "10.0.2.10"];

/// Returns the CloudHSM CLI login command for a user in the `keys` or `active-cluster` preset.
pub fn login_command(user: &str) -> String {
    let role_and_password = if user == "admin" {
        "admin --password co12345"
    } else {
        "crypto-user --password password1"
    };
    format!("login --username {user} --role {role_and_password}")
}

impl Shell {
    /// Opens a lab with `preset`, starts CloudHSM CLI, and logs in as `user`.
    pub fn cli(preset: Preset, user: &str) -> Self {
        let mut shell = Self::new(preset, Flavour::Linux);
        shell.start_cli(user);
        shell
    }

    pub fn start_cli(&mut self, user: &str) {
        self.run(&format!("{CLI} interactive"));
        self.data(&login_command(user));
    }

    /// Opens the `keys` preset, starts CMU, and logs in as `user`.
    pub fn cmu(user: &str) -> Self {
        let mut shell = Self::new(Preset::Keys, Flavour::Linux);
        shell.start_cmu(user);
        shell
    }

    pub fn start_cmu(&mut self, user: &str) {
        self.run(CMU_START_COMMANDS[0]);
        let credentials = if user == "admin" {
            "CO admin co12345".to_owned()
        } else {
            format!("CU {user} password1")
        };
        let output = self.run(&format!("loginHSM {credentials}"));
        assert!(output.contains("success"));
    }

    /// Opens the `keys` preset, starts KMU, and logs in as `user`.
    pub fn kmu(user: &str) -> Self {
        let mut shell = Self::new(Preset::Keys, Flavour::Linux);
        shell.start_kmu(user);
        shell
    }

    pub fn start_kmu(&mut self, user: &str) {
        self.ok("sudo service cloudhsm-client start");
        self.run(KMU);
        let output = self.run(&format!("loginHSM -u CU -s {user} -p password1"));
        assert!(output.contains("returned: 0x00"));
    }

    pub fn switch_user(&mut self, user: &str) {
        self.run("logout");
        self.data(&login_command(user));
    }

    /// Runs a CloudHSM CLI command and parses its JSON response.
    #[track_caller]
    pub fn json(&mut self, line: &str) -> Value {
        let printed = self.run(line);
        serde_json::from_str(&printed)
            .unwrap_or_else(|_| panic!("{line}\n{printed}{:?}", self.0.notices.last()))
    }

    /// Runs a CloudHSM CLI command, asserts that it succeeds, and returns the response's `data`.
    #[track_caller]
    pub fn data(&mut self, line: &str) -> Value {
        let mut response = self.json(line);
        assert_eq!(response["error_code"], 0, "{line}\n{response}");
        response["data"].take()
    }

    /// Runs a CloudHSM CLI command and asserts that it fails without changing any keys. Returns the
    /// error message.
    #[track_caller]
    pub fn error(&mut self, line: &str) -> String {
        let before = self.keys();
        let response = self.json(line);
        assert_eq!(response["error_code"], 1, "{line}\n{response}");
        assert_eq!(self.keys(), before, "{line} changed the keys");
        response["data"].as_str().unwrap().to_owned()
    }

    /// Returns a copy of each HSM's keys.
    pub fn keys(&self) -> Vec<Vec<Key>> {
        let nodes = self.0.lab.world().cluster.current().nodes();
        nodes
            .iter()
            .map(|node| {
                let keys = node.hsm().keys();
                keys.iter().map(|key| Key::clone(key)).collect()
            })
            .collect()
    }

    /// Returns the verbose `key list` entry for `label`, which must match exactly one key.
    #[track_caller]
    pub fn describe_key(&mut self, label: &str) -> Value {
        let mut data = self.data(&format!("key list -v --filter attr.label={label}"));
        assert_eq!(data["total_key_count"], 1, "{label}");
        data["matched_keys"][0].take()
    }

    /// Injects faults into the HSM at `address`. `faults` uses lesson syntax, such as `slow`.
    pub fn inject_faults(&mut self, address: &str, faults: &str) {
        let change = NodeChange::Faults(Fault::parse_list(faults).unwrap());
        self.0.apply(Input::Fault {
            address: address.to_owned(),
            change,
        });
    }

    /// Writes a file in the home directory without using the shell, so it works while a tool is
    /// running.
    pub fn upload_file(&mut self, name: &str, text: &str) {
        self.0.apply(Input::PutFile {
            machine: MachineId::Instance,
            path: name.to_owned(),
            text: Some(text.to_owned()),
        });
    }

    /// Runs shell commands in a second terminal, so the tool in the first terminal keeps running.
    pub fn run_in_second_terminal(&mut self, lines: &[&str]) {
        for line in lines {
            self.0.play(&[format!("$ {line}")]);
        }
    }

    /// Generates a key pair and registers it for quorum authentication. `user` must be logged in to
    /// CloudHSM CLI. The key files are named `USER.key` and `USER.pub`.
    pub fn register_quorum_key(&mut self, user: &str) -> Value {
        self.data("quorum token-sign generate --service registration --token reg");
        self.run_in_second_terminal(&[
            &format!(
                "openssl genrsa -out {user}.key 2048 2>/dev/null; \
                 openssl rsa -in {user}.key -pubout -out {user}.pub"
            ),
            "jq -r '.tokens[0].unsigned' reg | base64 -d > digest",
            &sign_digest_command(user),
            "jq --arg s $s '.tokens[0].signed = $s' reg > signed",
        ]);
        self.data(&format!(
            "user change-quorum token-sign register --public-key {user}.pub --signed-token signed"
        ))
    }

    /// Signs the quorum token in `file` with each user's key and adds the signatures to the file.
    pub fn approve(&mut self, file: &str, users: &[&str]) {
        for user in users {
            self.run_in_second_terminal(&[
                &format!("jq -r .token {file} | base64 -d > digest"),
                &sign_digest_command(user),
                &format!(
                    "jq --arg s $s '.signatures += [{{username: \"{user}\", signature: $s}}]' \
                     {file} > new; mv new {file}"
                ),
            ]);
        }
    }

    /// Opens a lab with a non-FIPS cluster, starts CloudHSM CLI, and logs in as `alice`.
    pub fn non_fips() -> Self {
        let fips = Self::new(Preset::ActiveCluster, Flavour::Linux);
        let saved = fips
            .0
            .lab
            .save()
            .replace("\"kind\":\"hsm2m\"", "\"kind\":\"hsm2m-non-fips\"");

        let mut shell = Self(Terminal::from_lab(crate::load_lab(&saved).unwrap()));
        shell.start_cli("alice");
        shell
    }

    /// Restores a backup into a second cluster with two HSMs and configures CloudHSM CLI for both
    /// clusters. Returns the IDs of the original and the clone.
    pub fn clone_cluster(&mut self) -> [String; 2] {
        let original = self.0.lab.world().cluster.current().id().to_owned();
        let backups = "aws cloudhsmv2 describe-backups --output text --query 'Backups[0].BackupId'";
        let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
                      --output text --query Cluster.ClusterId";
        self.ok("sleep 600");
        let clone = self
            .ok(&format!(
                "{create} --subnet-ids {SUBNETS} --source-backup-id $({backups})"
            ))
            .trim()
            .to_owned();
        for zone in ["a", "b"] {
            self.ok(&format!(
                "sleep 900; aws cloudhsmv2 create-hsm --cluster-id {clone} \
                 --availability-zone us-west-2{zone}"
            ));
        }

        // The client instance needs to be in both clusters' security groups.
        self.ok(
            "sleep 900; groups=$(aws cloudhsmv2 describe-clusters --output text \
             --query 'Clusters[].SecurityGroup')",
        );
        self.ok(
            "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d \
             --groups sg-1a7d3e58 $groups",
        );

        for id in [&original, &clone] {
            self.ok(&format!(
                "{CONFIGURE} add-cluster --cluster-id {id} --region us-west-2"
            ));
        }
        [original, clone]
    }
}

/// Returns a shell command that signs the file `digest` with a user's key and stores the Base64
/// signature in `$s`.
fn sign_digest_command(user: &str) -> String {
    format!(
        "s=$(openssl pkeyutl -sign -inkey {user}.key -pkeyopt digest:sha256 -in digest \
         | base64 -w0)"
    )
}

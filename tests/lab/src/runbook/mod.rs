//! Follows a runbook as its reader would, in either the simulated shell or a real one.

mod start;

use std::collections::BTreeMap;

pub use self::start::{all_runbooks, starting_point};
use dojo_view::runbook::{Entry, RunbookStep, Terminal, Values};
use dojo_world::host::Flavour;

/// What the reader enters for each password placeholder. Lessons that start with an active cluster
/// already have the admins' and the test user's passwords.
pub const PASSWORDS: [(&str, &str); 5] = [
    ("<KeyOwnerPassword>", "Daitokuji2"),
    ("<AdminPassword>", "Kiyomizu7"),
    ("<SecondAdminPassword>", "Nanzenji4"),
    ("<TestUserPassword>", "Daitokuji2"),
    ("<CaPassphrase>", "Own-Passphrase"),
];

/// The values that are the same in every lab.
pub const VALUES: [(&str, &str); 10] = [
    ("SSH_KEY_FILE", "~/cloudhsm-client.pem"),
    ("AWS_REGION", "us-west-2"),
    ("OTHER_REGION", "us-east-2"),
    ("MODE", "FIPS"),
    ("INSTANCE_ID", "i-0c5d9e2a7b1f4836d"),
    ("HSM_COUNT", "3"),
    ("AWS_ROOT_FILE", "AWS_CloudHSM_Root-G1.crt"),
    ("MAKER_ROOT_FILE", "mrvl-rsa-LS2-AR-v1.crt"),
    ("CA_SUBJECT", "/O=O'Brien & Sons/CN=$HSM CA"),
    ("CA_DIRECTORY", "offline CA"),
];

/// The terminals that a [`Reader`] types in.
pub trait Terminals {
    /// Enters a line and returns the output and the next prompt, without the line's echo.
    fn enter(&mut self, line: &str) -> String;

    fn switch(&mut self, terminal: Terminal);
}

#[derive(Clone)]
pub struct Reader<T> {
    pub terminals: T,
    pub values: Values,
    /// How many times to run a command that the runbook says to repeat.
    pub polls: usize,
    /// Text to replace in everything that the reader types, and its replacement.
    pub typo: Option<(&'static str, &'static str)>,
    /// The passwords that differ from [`PASSWORDS`], by username.
    pub new_passwords: BTreeMap<&'static str, &'static str>,
    flavour: Flavour,
    last_prompt: String,
}

impl<T: Terminals> Reader<T> {
    pub fn new(terminals: T, flavour: Flavour) -> Self {
        let client = match flavour {
            Flavour::Linux => "10.0.0.10",
            Flavour::Windows => "10.0.0.11",
        };
        Self {
            terminals,
            values: VALUES
                .into_iter()
                .chain([("CLIENT_IP", client)])
                .map(|(name, value)| (name.into(), value.into()))
                .collect(),
            polls: 8,
            typo: None,
            new_passwords: BTreeMap::new(),
            last_prompt: String::new(),
            flavour,
        }
    }

    /// Performs a step, and returns its output as `Ok` only if that has the expected text.
    pub fn perform(&mut self, step: &RunbookStep) -> Result<String, String> {
        let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        let expected = step.expected.as_deref().unwrap_or_default();
        let passes = |output: &str| words(output).contains(expected);

        let mut output = String::new();
        for entry in &step.entries {
            let repeats = if matches!(entry, Entry::Poll(_)) {
                self.polls
            } else {
                1
            };
            for _ in 0..repeats {
                output += &self.follow(entry);
                if passes(&output) {
                    break;
                }
            }
        }
        if passes(&output) {
            Ok(output)
        } else {
            Err(output)
        }
    }

    fn follow(&mut self, entry: &Entry) -> String {
        match entry {
            Entry::Switch(terminal) => self.terminals.switch(*terminal),
            Entry::Answers(answers) => return self.answer(answers),
            Entry::Variables(variables) => {
                for variable in variables {
                    self.look_up(&variable.name);
                }
            }
            Entry::Command(_) | Entry::Poll(_) => {}
        }
        self.type_lines(
            &entry
                .code_with(&self.values, self.flavour)
                .unwrap_or_default(),
        )
    }

    fn answer(&mut self, answers: &[String]) -> String {
        let mut output = String::new();
        while let Some(user) = self.last_prompt.strip_suffix("'s password:") {
            let password = self.password_of(user.rsplit([' ', '>']).next().unwrap());
            output += &self.type_lines(password);
        }
        // No one types an answer into the shell after the command has failed.
        if output.is_empty() && !self.last_prompt.ends_with('$') {
            output = self.type_lines(&answers.join("\n"));
        }
        output
    }

    pub fn password_of(&self, user: &str) -> &'static str {
        let placeholder = match user {
            "admin" => "<AdminPassword>",
            "deputy" => "<SecondAdminPassword>",
            _ => "<KeyOwnerPassword>",
        };
        self.new_passwords.get(user).copied().unwrap_or(placeholder)
    }

    pub fn type_lines(&mut self, text: &str) -> String {
        let mut text = text.replace("<AdminPassword>", self.password_of("admin"));
        for (from, to) in PASSWORDS.into_iter().chain(self.typo) {
            text = text.replace(from, to);
        }
        let output: String = text
            .lines()
            .map(|line| self.terminals.enter(line))
            .collect();
        self.last_prompt = output.lines().last().unwrap_or_default().trim().to_owned();
        output
    }

    /// Asks AWS for a value that the reader would copy from an earlier step's output.
    fn look_up(&mut self, name: &str) {
        const CLUSTERS: &str = "cloudhsmv2 describe-clusters";
        if self.values.contains_key(name) {
            return;
        }
        // Use the zones in the opposite order from the lessons.
        let subnet = |number: &str, field: &str| {
            let query = format!("Subnets[?!MapPublicIpOnLaunch] | [-{number}].{field}");
            if self.values.contains_key("COPY_ID") {
                ("ec2 describe-subnets --region $OTHER_REGION", query)
            } else {
                ("ec2 describe-subnets", query)
            }
        };
        let (command, query) = match name.rsplit_once('_').unwrap() {
            ("SUBNET", number) => subnet(number, "SubnetId"),
            ("ZONE", number) => subnet(number, "AvailabilityZone"),
            ("ACCOUNT", "ID") => ("sts get-caller-identity", "Account".into()),
            ("CLUSTER", "ID") => (CLUSTERS, "Clusters[0].ClusterId".into()),
            ("CLUSTER", "GROUP") => (CLUSTERS, "Clusters[0].SecurityGroup".into()),
            ("COPY", "ID") => (
                "cloudhsmv2 describe-backups --sort-ascending --region $OTHER_REGION",
                "Backups[-1].BackupId".into(),
            ),
            ("STANDBY", "ID") => (
                "cloudhsmv2 describe-clusters --region $OTHER_REGION",
                "Clusters[-1].ClusterId".into(),
            ),
            ("HSM", "IP") => (CLUSTERS, "Clusters[0].Hsms[0].EniIp".into()),
            ("TEST_CLUSTER", "ID") => (CLUSTERS, "Clusters[-1].ClusterId".into()),
            ("TEST_CLUSTER", "GROUP") => (CLUSTERS, "Clusters[-1].SecurityGroup".into()),
            ("BACKUP", "ID") => (
                "cloudhsmv2 describe-backups --sort-ascending --filters clusterIds=$CLUSTER_ID",
                "Backups[-1].BackupId".into(),
            ),
            ("FINAL_BACKUP" | "TEST_BACKUP", "ID") => (
                "cloudhsmv2 describe-backups --sort-ascending",
                "Backups[-1].BackupId".into(),
            ),
            _ => panic!("no value for {name}"),
        };
        let line = format!("aws {command} --output text --query '{query}' 2>/dev/null");
        let output = self.terminals.enter(&line);
        let value = output.split_whitespace().next().unwrap();
        self.values.insert(name.into(), value.into());
    }
}

//! Follows a runbook as its reader would, in either the simulated shell or a real one.

mod start;

use std::collections::{BTreeMap, BTreeSet};

pub use self::start::{all_runbooks, starting_point};
use dojo_machine::Flavour;
use dojo_runbook::{Entry, Runbook, RunbookStep, Terminal, Values};

/// Returns the file that a reader downloads before checking any box.
pub fn unmarked_markdown(runbook: &Runbook, values: &Values) -> String {
    runbook.to_markdown(values, &|_| false, &|_| false)
}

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

const LIST_USERS: &str = r#"/opt/cloudhsm/bin/cloudhsm-cli user list | jq -r '.data.users[] | "user:" + .username + ":" + .role'"#;

const SIGN_MFA_TOKEN: &str = r#"for token in $(jq -r '.tokens[].unsigned' token.json); do
  signature=$(echo $token | base64 -d | openssl pkeyutl -sign -inkey admin.key -pkeyopt digest:sha256 | base64 -w0)
  jq --arg token $token --arg signature $signature \
    '(.tokens[] | select(.unsigned == $token)).signed = $signature' token.json > signed.json
  mv signed.json token.json
done"#;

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
    /// The users who log in with a token that `admin.key` signs.
    pub mfa_users: BTreeSet<&'static str>,
    /// The users who don't list their keys when they're asked to.
    pub absent: BTreeSet<&'static str>,
    /// The name and role of everyone who's asked to list their keys.
    owners: Vec<(String, String)>,
    /// Who last started to log in.
    user: String,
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
            mfa_users: BTreeSet::new(),
            absent: BTreeSet::new(),
            owners: Vec::new(),
            user: String::new(),
            last_prompt: String::new(),
            flavour,
        }
    }

    /// Performs a step, and returns its output as `Ok` only if that has the expected text.
    pub fn perform(&mut self, step: &RunbookStep) -> Result<String, String> {
        if !step.is_for_each_owner {
            return self.perform_once(step);
        }
        if ["list-own-keys", "collect-as-owner", "save-owner-keys"].contains(&step.id.as_str()) {
            self.find_owners();
        }
        let mut output = String::new();
        for (name, role) in self.owners.clone() {
            if !self.absent.contains(name.as_str()) {
                output += &self.perform_as(step, &name, &role)?;
            }
        }
        Ok(output)
    }

    /// Finds everyone but AWS KMS and the admin who lists every key.
    fn find_owners(&mut self) {
        let output = self.type_lines(LIST_USERS);
        let admin = self.admin();
        self.owners = output
            .split_whitespace()
            .filter_map(|word| word.strip_prefix("user:")?.split_once(':'))
            .filter(|(name, role)| {
                ["admin", "crypto-user"].contains(role) && !["kmsuser", admin].contains(name)
            })
            .map(|(name, role)| (name.to_owned(), role.to_owned()))
            .collect();
    }

    fn admin(&self) -> &str {
        self.values
            .get("ADMIN_NAME")
            .map_or("admin", String::as_str)
    }

    /// Performs a step that each key owner does, as one of them.
    pub fn perform_as(
        &mut self,
        step: &RunbookStep,
        name: &str,
        role: &str,
    ) -> Result<String, String> {
        name.clone_into(&mut self.user);
        let mut step = step.clone();
        let values = Values::from([("KEY_OWNER".into(), name.into())]);
        for entry in &mut step.entries {
            if matches!(entry, Entry::Command(_)) {
                let code = entry.code(&values, self.flavour).unwrap();
                *entry = Entry::Command(code.replace("crypto-user", role));
            }
        }
        self.perform_once(&step)
    }

    fn perform_once(&mut self, step: &RunbookStep) -> Result<String, String> {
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
                for variable in variables.iter().filter(|it| it.default_value().is_none()) {
                    self.look_up(&variable.name);
                }
            }
            Entry::Command(_) | Entry::Poll(_) => {}
        }
        let mut code = entry.code(&self.values, self.flavour).unwrap_or_default();
        if let Some(rest) = code.strip_prefix("login --username ") {
            rest.split(' ').next().unwrap().clone_into(&mut self.user);
            if self.mfa_users.contains(self.user.as_str()) {
                code += " mfa-token-sign --token token.json";
            }
        }
        self.type_lines(&code)
    }

    fn answer(&mut self, answers: &[String]) -> String {
        // No one types an answer into the shell after the command has failed.
        if self.last_prompt.ends_with('$') {
            return String::new();
        }
        let text = answers
            .join("\n")
            .replace("<KeyOwnerPassword>", self.password_of(&self.user));
        let output = self.type_lines(&text);
        output + &self.sign_mfa_token()
    }

    /// Signs the token in another terminal, if the first one is waiting for that.
    pub fn sign_mfa_token(&mut self) -> String {
        if !self.last_prompt.contains("signed token file") {
            return String::new();
        }
        self.terminals.switch(Terminal::New);
        self.type_lines(SIGN_MFA_TOKEN);
        self.terminals.switch(Terminal::First);
        self.type_lines("\n")
    }

    pub fn password_of(&self, user: &str) -> &'static str {
        let placeholder = match user {
            "admin" => "<AdminPassword>",
            "deputy" => "<SecondAdminPassword>",
            _ => "<KeyOwnerPassword>",
        };
        let (_, usual) = PASSWORDS
            .into_iter()
            .find(|(it, _)| *it == placeholder)
            .unwrap();
        self.new_passwords.get(user).copied().unwrap_or(usual)
    }

    pub fn type_lines(&mut self, text: &str) -> String {
        let mut text = text.replace("<AdminPassword>", self.password_of(self.admin()));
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
        // Use the subnets in the opposite order from the lessons.
        let subnet = |number: &str| {
            let query = format!("Subnets[?!MapPublicIpOnLaunch] | [-{number}].SubnetId");
            if self.values.contains_key("COPY_ID") {
                ("ec2 describe-subnets --region $OTHER_REGION", query)
            } else {
                ("ec2 describe-subnets", query)
            }
        };
        let (command, query) = match name.rsplit_once('_').unwrap() {
            ("SUBNET", number) => subnet(number),
            ("ACCOUNT", "ID") => ("sts get-caller-identity", "Account".into()),
            ("CLUSTER", "ID") => (CLUSTERS, "Clusters[0].ClusterId".into()),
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
            ("BACKUP", "ID") => (
                "cloudhsmv2 describe-backups --sort-ascending --filters clusterIds=$CLUSTER_ID",
                "Backups[-1].BackupId".into(),
            ),
            ("TEST_BACKUP", "ID") => (
                "cloudhsmv2 describe-backups --sort-ascending",
                "Backups[-1].BackupId".into(),
            ),
            _ => panic!("no value for {name}"),
        };
        let line = match self.flavour {
            Flavour::Linux => format!("aws {command} --output text --query '{query}' 2>/dev/null"),
            Flavour::Windows => format!(
                "aws {command} --region {} --output text --query \"{query}\"",
                self.values["AWS_REGION"]
            ),
        };
        let output = self.terminals.enter(&line);
        let value = output.split_whitespace().next().unwrap();
        self.values.insert(name.into(), value.into());
    }
}

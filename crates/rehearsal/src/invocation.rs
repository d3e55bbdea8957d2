//! One command's words, whether they were read from a runbook or recorded by the shell.

use std::collections::BTreeSet;

use dojo_cluster::cloudhsm_cli::{Affects, CliCommand};
use dojo_machine::Extension;
use dojo_world::{Tool, option_values, probe::Component};

use crate::spelling::is_near;

/// The SDK 3 commands that take a user type, a username, and possibly a password, in that order.
const USER_COMMANDS: [&str; 4] = ["loginHSM", "createUser", "changePswd", "deleteUser"];

/// The programs in the lab that run another command.
const LAUNCHERS: [&str; 11] = [
    "bash", "command", "env", "eval", "nohup", "sh", "su", "sudo", "timeout", "watch", "xargs",
];

/// One program with its arguments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Invocation {
    /// The program and then its arguments. It's empty for an assignment.
    pub words: Vec<String>,
    /// The variables that are set before the program, or by a built-in such as `export`.
    pub assignments: Vec<(String, String)>,
    /// The files after `<`.
    pub inputs: Vec<String>,
    /// The files after `>` or `>>`.
    pub outputs: Vec<String>,
    /// The text on standard input, if it's written in the command.
    pub document: String,
}

impl Invocation {
    pub(crate) fn new(words: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self {
            words: words.into_iter().map(Into::into).collect(),
            ..Self::default()
        }
    }

    /// Returns the program's name without its directory or `.exe`.
    pub(crate) fn program(&self) -> &str {
        self.words
            .first()
            .map_or("", |path| file_name(path).trim_end_matches(".exe"))
    }

    pub(crate) fn arguments(&self) -> &[String] {
        self.words.get(1..).unwrap_or_default()
    }

    /// Returns the words other than names and passwords, which could be spelled like anything.
    pub(crate) fn keywords(&self) -> impl Iterator<Item = &str> {
        let program = self.program();
        let is_sdk_3 = program.contains(char::is_uppercase) || program == "key_mgmt_util";
        let is_positional = USER_COMMANDS.contains(&program) && self.option("-s").is_none();
        let takes_name = move |option: &str| match option.strip_prefix("--") {
            Some(long) => ["name", "label", "password", "path", "value"]
                .iter()
                .any(|end| long.ends_with(end)),
            None => is_sdk_3 && ["-l", "-id", "-p", "-s"].contains(&option),
        };
        let words = self.words.iter().enumerate();
        words.filter_map(move |(index, word)| {
            let is_name = (is_positional && index >= 2)
                || (index > 0 && takes_name(&self.words[index - 1]))
                || word.starts_with("attr.label=");
            (!is_name).then_some(word.as_str())
        })
    }

    /// Returns `true` if `word` is one of the [keywords](Self::keywords).
    pub(crate) fn has(&self, word: &str) -> bool {
        self.keywords().any(|other| other == word)
    }

    pub(crate) fn has_any(&self, words: &[&str]) -> bool {
        self.keywords().any(|word| words.contains(&word))
    }

    /// Returns `true` if `second` directly follows `first`, as a subcommand does.
    pub(crate) fn has_pair(&self, first: &str, second: &str) -> bool {
        self.words.windows(2).any(|pair| pair == [first, second]) && self.has(first)
    }

    /// Returns the records of the CloudHSM CLI commands and groups that this names and that
    /// `is_wanted` accepts. The command needn't be valid or simulated.
    pub(crate) fn cli_commands(
        &self,
        is_wanted: impl Fn(&CliCommand) -> bool,
    ) -> impl Iterator<Item = &'static CliCommand> {
        let wanted = CliCommand::all()
            .iter()
            .filter(move |(_, it)| is_wanted(it));
        wanted.filter_map(|(name, command)| {
            let is_named = match name.split(' ').collect::<Vec<_>>()[..] {
                // A deeply nested name such as `set-quorum-value` is clear without its parents.
                [_, _, .., last] if last.contains('-') => self.has(last),
                [.., parent, last] if !command.has_subcommands() => self.has_pair(parent, last),
                [.., last] => self.has(last),
                [] => false,
            };
            is_named.then_some(*command)
        })
    }

    pub(crate) fn is_cli(&self, command: &CliCommand) -> bool {
        self.cli_commands(|it| it == command).next().is_some()
    }

    /// Returns `true` for a CloudHSM CLI command that affects one of `parts`.
    pub(crate) fn affects(&self, parts: &[Affects]) -> bool {
        let is_wanted = |it: &CliCommand| it.affects.is_some_and(|part| parts.contains(&part));
        self.cli_commands(is_wanted).next().is_some()
    }

    /// Returns `true` if any keyword contains `part`, which must be in lowercase.
    pub(crate) fn mentions(&self, part: &str) -> bool {
        self.keywords()
            .any(|word| word.to_lowercase().contains(part))
    }

    pub(crate) fn mentions_any(&self, parts: &[&str]) -> bool {
        parts.iter().any(|part| self.mentions(part))
    }

    /// Returns `true` if any keyword starts with one of `prefixes`.
    pub(crate) fn has_prefix(&self, prefixes: &[&str]) -> bool {
        self.keywords()
            .any(|word| prefixes.iter().any(|prefix| word.starts_with(prefix)))
    }

    pub(crate) fn is_api(&self, operation: &str) -> bool {
        self.program() == "aws" && self.is_cloudhsm() && self.has(operation) && !self.has("help")
    }

    /// Returns the HSM tool that this starts.
    pub(crate) fn started_tool(&self) -> Option<Tool> {
        match self.program() {
            "cloudhsm-cli" => Some(Tool::Cli),
            "cloudhsm_mgmt_util" => Some(Tool::Cmu),
            "key_mgmt_util" => Some(Tool::Kmu),
            _ => None,
        }
    }

    pub(crate) fn is_launcher(&self) -> bool {
        LAUNCHERS.contains(&self.program())
    }

    /// Returns `true` if the lab does something with the arguments.
    pub(crate) fn is_simulated(&self) -> bool {
        let services = [
            "ec2",
            "kms",
            "sts",
            "logs",
            "cloudwatch",
            "cloudtrail",
            "configure",
        ];
        match self.program() {
            _ if self.is_cloudhsm() => true,
            "aws" => self.has_any(&services),
            "" | "[[" | "case" | "for" => true,
            "nano" | "notepad" | "vi" | "vim" => false,
            name => {
                name.starts_with(['$', '-'])
                    || (name.starts_with(char::is_uppercase) && name.contains('-'))
                    || Extension::NONE.simulates(name)
            }
        }
    }

    /// Returns the labels of the existing keys that this selects, each with the option before it.
    pub(crate) fn selected_labels(&self) -> impl Iterator<Item = (&str, &str)> {
        let takes_label = self.program() == "pkcs11-tool" && !self.creates_key();
        let mut option = "";
        self.words.iter().filter_map(move |word| {
            let label = word.strip_prefix("attr.label=");
            let label = label.or((takes_label && option == "--label").then_some(word));
            if word.starts_with('-') {
                option = word;
                return None;
            }
            Some((option, label?))
        })
    }

    pub(crate) fn creates_key(&self) -> bool {
        // These match SDK 3 commands, `pkcs11-tool`, and misspelled CloudHSM CLI commands.
        let starts = [
            "generate-sym",
            "generate-asym",
            "genSymKey",
            "genRSA",
            "genECC",
            "genDSA",
            "imSymKey",
            "importP",
            "unWrapKey",
            "--keypairgen",
            "--keygen",
        ];
        self.affects(&[Affects::NewKey]) || self.has("--write-object") || self.has_prefix(&starts)
    }

    /// Returns the source and destination of a command that copies or moves a file.
    pub(crate) fn copied(&self) -> Option<(&str, &str)> {
        match (self.program(), self.arguments()) {
            ("cp" | "mv" | "install" | "copy" | "Copy-Item", [.., from, to]) => Some((from, to)),
            _ => None,
        }
    }

    /// Returns the paths that this evidently creates. A copy under a similar name doesn't count,
    /// because the original has to come from somewhere.
    pub(crate) fn created_files(&self) -> impl Iterator<Item = &str> {
        let renamed = (self.copied()).filter(|(from, to)| !is_near(file_name(from), file_name(to)));
        let takes_outputs = ["tee", "touch"].contains(&self.program());
        let options = ["-out", "-keyout", "-o", "-O", "--output-file"].map(|it| self.option(it));
        let exported = self
            .option("--path")
            .filter(|_| self.has_any(&["generate-file", "wrap"]));
        let token = self.option("--token").filter(|_| self.has("generate"));
        (self.outputs.iter())
            .chain(self.arguments().iter().filter(move |_| takes_outputs))
            .map(String::as_str)
            .chain(options.into_iter().chain([exported, token]).flatten())
            .chain(renamed.map(|(_, to)| to))
    }

    /// Returns `true` if the program is a path, a variable, or an interpreter, so it could do anything.
    pub(crate) fn is_script(&self) -> bool {
        let interpreters = [
            "bash",
            "sh",
            "source",
            ".",
            "python",
            "python3",
            "java",
            "node",
            "ansible-playbook",
        ];
        interpreters.contains(&self.program())
            || self
                .words
                .first()
                .is_some_and(|word| word.contains(['/', '$']))
    }

    /// Returns the value in `NAME VALUE` or `NAME=VALUE`.
    pub(crate) fn option(&self, name: &str) -> Option<&str> {
        option_values(&self.words, |other| other == name).next()
    }

    /// Returns the HSM user that this logs in as or changes.
    pub(crate) fn username(&self) -> Option<&str> {
        self.option("--username").or_else(|| {
            let mut words = self.words.iter();
            let index = words.position(|word| USER_COMMANDS.contains(&word.as_str()))?;
            self.option("-s")
                .or(self.words.get(index + 2).map(String::as_str))
        })
    }

    /// Returns the user in the `CLOUDHSM_PIN` that this sets.
    pub(crate) fn login(&self) -> Option<&str> {
        self.assigned("CLOUDHSM_PIN")?.split(':').next()
    }

    /// Returns the first value that this gives to the variable `name`.
    pub(crate) fn assigned(&self, name: &str) -> Option<&str> {
        let (_, value) = self.assignments.iter().find(|(it, _)| it == name)?;
        Some(value)
    }

    /// Returns the program and its subcommands.
    pub(crate) fn operation(&self) -> Vec<&str> {
        self.keywords()
            .take_while(|it| !it.starts_with('-'))
            .collect()
    }

    /// Returns the words that could be paths. A subcommand or an option's value often isn't one, so
    /// with the programs that have them, a path needs a period or a slash.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &str> {
        let is_plain = !self.is_cloudhsm() && !["aws", "openssl"].contains(&self.program());
        let arguments = self.words.iter().zip(self.arguments());
        arguments
            .filter(move |(previous, word)| {
                is_plain
                    || word.contains(['.', '/'])
                    || ["-in", "-out", "-key"].contains(&previous.as_str())
                    || previous.ends_with("path")
            })
            .map(|(_, word)| word)
            .chain(&self.inputs)
            .filter_map(|word| word.rsplit('=').next())
            .map(|word| {
                word.trim_start_matches("file://")
                    .trim_start_matches("fileb://")
            })
            .filter(|word| !word.is_empty() && !word.starts_with('-'))
    }

    /// Returns `true` for a command that creates a user or gives one a new password.
    pub(crate) fn sets_password(&self) -> bool {
        ["createUser", "changePswd"].contains(&self.program())
            || self.affects(&[Affects::Activation, Affects::Password])
    }

    /// Returns the names and IDs of the users, keys, and AWS resources that this is about.
    pub(crate) fn targets(&self) -> BTreeSet<String> {
        let is_name =
            |option: &str| option.ends_with("label") || option.ends_with("-id") || option == "-l";
        let names = option_values(&self.words, is_name).chain(self.username());
        let labels = self.selected_labels().map(|(_, label)| label);
        names.chain(labels).map(str::to_owned).collect()
    }

    /// Returns `true` for a CloudHSM command that changes the cluster, its users, or its keys.
    pub(crate) fn is_change(&self) -> bool {
        let is_lookup = regex!(r"^(describe|list|get|(--)?help)(-|[A-Z]|$)");
        let is_for_sdk_3 = regex!(r"^(delete|set|share|register)[A-Z]");
        !self.keywords().any(|it| is_lookup.is_match(it))
            && (self.program() == "aws"
                || self
                    .cli_commands(|it| it.affects.is_some())
                    .next()
                    .is_some()
                || self.sets_password()
                || self.creates_key()
                || self.keywords().any(|it| is_for_sdk_3.is_match(it)))
    }

    /// Returns `true` for a program whose status 1 means "no".
    pub(crate) fn is_comparison(&self) -> bool {
        ["[", "[[", "cmp", "diff", "egrep", "grep", "test"].contains(&self.program())
    }

    /// Returns the CloudHSM engine or provider, if this is an `openssl` command that loads one.
    pub(crate) fn openssl_module(&self) -> Option<Component> {
        if self.program() != "openssl" {
            None
        } else if self.has_pair("-provider", "cloudhsm") {
            Some(Component::OpensslProvider)
        } else {
            let is_test = self.has_pair("openssl", "engine") && self.has("cloudhsm");
            (is_test || self.has_pair("-engine", "cloudhsm")).then_some(Component::OpensslEngine)
        }
    }

    /// Returns `true` for the CloudHSM API, the HSM tools, and their configuration tools.
    pub(crate) fn is_cloudhsm(&self) -> bool {
        let program = self.program();
        let path = self.words.first().map_or_default(|it| it.to_lowercase());
        self.started_tool().is_some()
            || program == "pkcs11-tool"
            || self.openssl_module().is_some()
            || (program == "openssl" && self.mentions("pkcs11"))
            || program.starts_with("configure-")
            || path == "configure"
            || path.ends_with("configure.exe")
            || path.starts_with("/opt/cloudhsm/bin/")
            || path.contains(r"amazon\cloudhsm\")
            || (program == "aws" && self.keywords().any(is_hsm_service))
    }
}

fn is_hsm_service(word: &str) -> bool {
    ["cloudhsm", "cloudhsmv2"].contains(&word) || word.contains("-custom-key-store")
}

pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{irreversible, syntax::tool_command};

    #[test]
    fn a_cli_command_is_matched_to_its_record_even_if_it_cannot_run() {
        for (line, affects, reason) in [
            (
                "cluster activate",
                Some(Affects::Activation),
                "happens once",
            ),
            ("user delete", Some(Affects::User), "deleted user"),
            ("key delete --filter x", Some(Affects::Key), "deleted key"),
            ("key unwrap des", Some(Affects::NewKey), ""),
            (
                "quorum set-quorum-value",
                Some(Affects::Quorum),
                "approvals",
            ),
            ("quorum token-sign set-timeout", Some(Affects::Quorum), ""),
            ("quorum token-sign delete", Some(Affects::Quorum), ""),
            ("cluster mtls unknown", Some(Affects::Clients), ""),
            ("activate", None, ""),
            ("login --username user delete", None, ""),
        ] {
            let call = tool_command(Tool::Cli, line);
            let found = call.cli_commands(|_| true).find_map(|it| it.affects);
            assert_eq!(found, affects, "{line}");
            let actual = irreversible::reason(&call, true);
            assert_eq!(actual.is_some(), !reason.is_empty(), "{line}");
            assert!(actual.unwrap_or_default().contains(reason), "{line}");
        }
    }
}

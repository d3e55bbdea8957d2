//! Reads the file that `static/runbooks/check-cluster.sh` saves.
//!
//! After the first line, each line is `NAME: VALUE`, a line of output after `|`, a line of standard
//! error after `!`, or blank. A command's record runs from `command:` to `status:`. The last line is
//! `end`.

use dojo_base::clock::LabTime;
use dojo_world::review::evidence::Command;
use serde::de::IgnoredAny;
use serde_json::Value;

use crate::{
    aws::{self, is_id},
    cli::{Config, Role},
    plain,
    recognize::{self, Document, Kind, TRUNCATED},
};

/// The first line, before the format's version.
pub(crate) const HEADER: &str = "HSM Dojo collection ";

const FORMAT: &str = "1";

/// The exit status of a command that `timeout` stopped.
const TIMED_OUT: &str = "124";

/// The exit statuses for a usage error, a program that can't be run or found, and Ctrl-C.
const COLLECTOR_STATUSES: [&str; 4] = ["2", "126", "127", "130"];

/// The CloudHSM CLI commands that need no login, and what each one asks for.
const QUESTIONS: [(&str, Kind); 4] = [
    ("cluster hsm-info", Kind::HsmInfo),
    ("list-quorum-values", Kind::QuorumValues),
    ("list-trust-anchors", Kind::TrustAnchors),
    ("user list", Kind::Users),
];

/// One run of the script.
#[derive(Default)]
pub(crate) struct Collection {
    pub cluster_id: String,
    /// The client instance's name.
    pub host: String,
    /// When the first command ran.
    pub time: Option<LabTime>,
    pub documents: Vec<(Command, Document)>,
    /// What the script skipped.
    pub notes: Vec<String>,
    /// A sentence for each command that failed.
    pub failures: Vec<String>,
    /// Whether it has every Client SDK 5 configuration file on the instance.
    pub has_every_config: bool,
    has_unreadable_config: bool,
}

#[derive(Default)]
struct Record<'a> {
    /// The command, followed by `# as ROLE NAME` if it had a login.
    command: &'a str,
    time: Option<LabTime>,
    output: String,
    errors: Vec<&'a str>,
}

impl Collection {
    /// An error is the rest of a sentence that starts with the file's name.
    pub(crate) fn read(text: &str) -> Result<Self, String> {
        let mut lines = text.lines();
        let format = lines.next().and_then(|line| line.strip_prefix(HEADER));
        if format.map(str::trim) != Some(FORMAT) {
            return Err(
                "is from a newer version of the script. Update HSM Dojo to read it.".into(),
            );
        }
        if lines.next_back() != Some("end") {
            return Err(
                "is incomplete. Wait for the script to finish, or copy the file again.".into(),
            );
        }

        let mut collection = Self::default();
        let mut record = Record::default();
        for line in lines {
            if let Some(output) = line.strip_prefix('|') {
                record.output.extend([output, "\n"]);
            } else if let Some(error) = line.strip_prefix('!') {
                (record.errors).extend(Some(error.trim()).filter(|it| !it.is_empty()));
            } else if let Some((name, value)) = line.split_once(':') {
                collection.read_field(name, value.trim(), &mut record)?;
            } else if !line.trim().is_empty() {
                return Err(TRUNCATED.to_owned());
            }
        }
        collection.abandon(&record);
        if !is_id(&collection.cluster_id, "cluster") {
            return Err(TRUNCATED.to_owned());
        }
        collection.recognize_outage();
        Ok(collection)
    }

    fn read_field<'a>(
        &mut self,
        name: &str,
        value: &'a str,
        record: &mut Record<'a>,
    ) -> Result<(), String> {
        match name {
            "cluster" if self.cluster_id.is_empty() => value.clone_into(&mut self.cluster_id),
            "cluster" => return Err("has several files in one. Add them separately.".to_owned()),
            "host" => self.host = plain(value),
            "note" => self.notes.push(plain(value)),
            "time" => {
                record.time = aws::time(&value.into());
                self.time = self.time.or(record.time);
            }
            "command" => {
                self.abandon(record);
                *record = Record {
                    command: value,
                    ..Record::default()
                }
            }
            "status" => self.add(&std::mem::take(record), value)?,
            _ => return Err(TRUNCATED.to_owned()),
        }
        Ok(())
    }

    /// Handles a record that ends without a status.
    fn abandon(&mut self, record: &Record) {
        if !record.command.is_empty() {
            self.has_every_config &= record.config_path().is_none();
            self.failures.push(record.describe("was interrupted"));
        }
    }

    fn add(&mut self, record: &Record, status: &str) -> Result<(), String> {
        recognize::reject_private_key(&record.output)?;
        let path = record.config_path();
        let read = (status == "0")
            .then(|| recognize::output(path.unwrap_or_default(), record.command, &record.output))
            .and_then(Result::ok)
            .filter(|documents| path.is_none() || !documents.is_empty());
        self.has_unreadable_config |= path.is_some() && read.is_none();
        // The script copies the files one after another, and then goes on to other commands.
        self.has_every_config = path.is_none() && !self.has_unreadable_config;

        let documents = read.unwrap_or_else(|| {
            self.failures.push(record.describe(&record.outcome(status)));
            record.failure_as_answer(status).into_iter().collect()
        });
        for mut document in documents {
            match &mut document {
                Document::Keys(page) => page.viewer = record.viewer(),
                Document::Config(config) => {
                    config.place = path.map(|path| format!("{}:{}", self.host, plain(path)));
                }
                _ => {}
            }
            let command = Command {
                text: plain(record.command),
                time: record.time,
            };
            self.documents.push((command, document));
        }
        Ok(())
    }

    /// If `hsm-info` failed and CloudHSM CLI answered nothing else, the client reached no HSM.
    fn recognize_outage(&mut self) {
        let has_answer =
            (self.documents.iter()).any(|(_, it)| it.kind().is_from_cli() && !it.is_withdrawal());
        for (_, document) in self.documents.iter_mut().filter(|_| !has_answer) {
            if document.kind() == Kind::HsmInfo {
                *document = Document::Outage;
            }
        }
    }
}

impl Record<'_> {
    fn config_path(&self) -> Option<&str> {
        self.command.strip_prefix("cat ")
    }

    fn viewer(&self) -> Option<(String, Role)> {
        let (role, name) = self.command.split_once(" # as ")?.1.split_once(' ')?;
        Some((plain(name), serde_json::from_value(role.into()).ok()?))
    }

    fn describe(&self, outcome: &str) -> String {
        let command = self.command.split(" # as ").next().unwrap_or_default();
        let user = (self.viewer()).map_or_default(|(name, _)| format!(" as `{name}`"));
        format!("`{}`{user} {outcome}.", plain(command))
    }

    /// CloudHSM CLI prints most errors as JSON, and the rest after whatever it has logged.
    fn error(&self) -> Option<String> {
        let response = serde_json::from_str::<Value>(&self.output).unwrap_or_default();
        let printed = if self.command.starts_with("aws ") {
            self.errors.first()
        } else {
            self.errors.last()
        };
        let message = response["data"].as_str().or(printed.copied())?;
        Some(plain(message.trim_end_matches('.')))
    }

    fn outcome(&self, status: &str) -> String {
        match (status, self.error()) {
            (TIMED_OUT, _) => "timed out".to_owned(),
            ("0", _) if !self.output.contains("\"error_code\": 1") => {
                "printed something that HSM Dojo can't read".to_owned()
            }
            (_, Some(message)) => format!("failed with `{message}`"),
            (_, None) => format!("failed with status {}", plain(status)),
        }
    }

    /// Returns what a failure says about the cluster, or `None` if it's only about the collector.
    /// That's true of every AWS call and every login.
    fn failure_as_answer(&self, status: &str) -> Option<Document> {
        if let Some(path) = self.config_path() {
            let json = self.output.trim_start_matches('\u{feff}');
            let is_malformed = serde_json::from_str::<IgnoredAny>(json).is_err();
            let config = Config {
                is_malformed,
                ..Config::read(path, &Value::Null)
            };
            return (status == "0").then_some(Document::Config(config));
        }
        let (_, kind) = QUESTIONS.iter().find(|it| self.command.ends_with(it.0))?;
        let lacks_permission = status != TIMED_OUT
            && self
                .error()
                .is_some_and(|it| it.contains("Permission denied"));
        let is_collector = lacks_permission || COLLECTOR_STATUSES.contains(&status);
        match status {
            _ if is_collector => None,
            "0" if self.error().is_none() => None,
            _ => Some(Document::Withdrawn(*kind)),
        }
    }
}

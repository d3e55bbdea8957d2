//! Reads the file that `static/runbooks/check-cluster.sh` saves.
//!
//! After the first line, each line is `NAME: VALUE`, a line of output after `|`, a line of standard
//! error after `!`, or blank. A command's record runs from `command:` to `status:`. The last line is
//! `end`.

use dojo_base::clock::LabTime;
use serde_json::Value;

use crate::{
    aws::{self, is_id},
    cli::Role,
    plain,
    recognize::{self, Document, TRUNCATED},
};

/// The first line, before the format's version.
pub(crate) const HEADER: &str = "HSM Dojo collection ";

const FORMAT: &str = "1";

/// The exit status of a command that `timeout` stopped.
const TIMED_OUT: &str = "124";

/// One run of the script.
#[derive(Default)]
pub(crate) struct Collection {
    pub cluster_id: String,
    /// The client instance's name.
    pub host: String,
    /// When the first command ran.
    pub time: Option<LabTime>,
    pub documents: Vec<Document>,
    /// What the script skipped, and which commands failed.
    pub notes: Vec<String>,
    /// Whether it has every Client SDK 5 configuration file on the instance.
    pub has_every_config: bool,
    has_unreadable_config: bool,
}

#[derive(Default)]
struct Record<'a> {
    command: &'a str,
    output: String,
    first_error: Option<&'a str>,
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
        // A record that has no status was interrupted.
        let mut record = Record::default();
        for line in lines {
            if let Some(output) = line.strip_prefix('|') {
                record.output.extend([output, "\n"]);
            } else if let Some(error) = line.strip_prefix('!') {
                record.first_error = record
                    .first_error
                    .or(Some(error).filter(|it| !it.is_empty()));
            } else if let Some((name, value)) = line.split_once(':') {
                collection.read_field(name, value.trim(), &mut record)?;
            } else if !line.trim().is_empty() {
                return Err(TRUNCATED.to_owned());
            }
        }
        if !is_id(&collection.cluster_id, "cluster") {
            return Err(TRUNCATED.to_owned());
        }
        collection.count_responding_hsms();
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
            "time" => self.time = self.time.or_else(|| aws::time(&value.into())),
            "command" => {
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

    fn add(&mut self, record: &Record, status: &str) -> Result<(), String> {
        recognize::reject_private_key(&record.output)?;
        let path = record.command.strip_prefix("cat ");
        let result = match status {
            "0" => recognize::output(path.unwrap_or_default(), record.command, &record.output)
                .map_err(|_| "printed something that HSM Dojo can't read".to_owned()),
            TIMED_OUT => Err("timed out".to_owned()),
            _ => Err(record.failure(status)),
        };
        let (command, user) = (record.command.split_once(" # as ")).unwrap_or((record.command, ""));
        let documents = result.unwrap_or_else(|outcome| {
            let name = user
                .split_once(' ')
                .map_or_default(|(_, name)| format!(" as `{}`", plain(name)));
            self.notes
                .push(format!("`{}`{name} {outcome}.", plain(command)));
            Vec::new()
        });
        self.has_unreadable_config |= path.is_some() && documents.is_empty();
        // The script copies the files one after another, and then goes on to other commands.
        self.has_every_config = path.is_none() && !self.has_unreadable_config;

        for mut document in documents {
            match &mut document {
                Document::Keys(page) => page.viewer = viewer(user),
                Document::Config(config) => {
                    config.place = path.map(|path| format!("{}:{}", self.host, plain(path)));
                }
                _ => {}
            }
            self.documents.push(document);
        }
        Ok(())
    }

    /// A key list covers only the HSMs that responded at the time, whatever a later file shows.
    fn count_responding_hsms(&mut self) {
        let count = self.documents.iter().find_map(|document| match document {
            Document::HsmInfo(hsms) => Some(hsms.len()),
            _ => None,
        });
        for document in &mut self.documents {
            if let Document::Keys(page) = document {
                page.hsm_count = Some(count.unwrap_or(0));
            }
        }
    }
}

impl Record<'_> {
    /// Says how the command failed. CloudHSM CLI prints its errors on standard output.
    fn failure(&self, status: &str) -> String {
        let response = serde_json::from_str::<Value>(&self.output).unwrap_or_default();
        match response["data"].as_str().or(self.first_error) {
            Some(message) => format!("failed with `{}`", plain(message.trim_end_matches('.'))),
            None => format!("failed with status {}", plain(status)),
        }
    }
}

/// Reads `ROLE NAME`.
fn viewer(user: &str) -> Option<(String, Role)> {
    let (role, name) = user.split_once(' ')?;
    Some((plain(name), serde_json::from_value(role.into()).ok()?))
}

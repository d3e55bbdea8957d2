//! Names the commands behind a finding, so that a reader can find them in the collection file.

use dojo_base::clock::LabTime;
use dojo_world::review::{
    evidence::{Command, Source},
    list_names,
};

/// One command, which the script may have run as several users.
pub(super) struct Runs<'a> {
    /// The command without its directory and options, such as `cloudhsm-cli key list`.
    pub name: &'a str,
    users: Vec<&'a str>,
    times: Vec<LabTime>,
}

impl<'a> Runs<'a> {
    pub(super) fn group(commands: impl IntoIterator<Item = &'a Command>) -> Vec<Self> {
        let mut groups = Vec::<Self>::new();
        for Command { text, time } in commands {
            let (command, login) = text.split_once(" # as ").unwrap_or((text, ""));
            let command = command.split(" --").next().unwrap_or(command);
            let name = (command.rfind("cloudhsm-cli ")).map_or(command, |at| &command[at..]);
            let index = (groups.iter().position(|it| it.name == name)).unwrap_or_else(|| {
                groups.push(Self {
                    name,
                    users: Vec::new(),
                    times: Vec::new(),
                });
                groups.len() - 1
            });
            groups[index].users.extend(login.split(' ').nth(1));
            groups[index].times.extend(*time);
        }
        groups
    }

    /// Returns the command and whom it ran as, with code in backticks.
    pub(super) fn label(&self) -> String {
        match self.users[..] {
            [] => format!("`{}`", self.name),
            _ => format!("`{}` as {}", self.name, list_names(&self.users)),
        }
    }

    pub(super) fn period(&self) -> Option<String> {
        let (first, last) = (self.times.iter().min()?, self.times.iter().max()?);
        let (start, end) = (first.format("%F %T"), last.format("%T"));
        Some(if start.ends_with(&end) {
            format!("{start} UTC")
        } else {
            format!("{start} to {end} UTC")
        })
    }
}

/// Returns a line for each of the script's commands and each loose file, with code in backticks.
pub fn evidence_lines(sources: &[Source], has_one_file: bool) -> Vec<String> {
    let lines = |source: &Source| {
        if source.commands.is_empty() {
            return vec![
                source
                    .label()
                    .replacen(&source.file, &format!("`{}`", source.file), 1),
            ];
        }
        let place = if has_one_file {
            String::new()
        } else {
            format!(", in `{}`", source.file)
        };
        let line = |runs: &Runs| {
            let time = runs.period().map_or_default(|it| format!(" at {it}"));
            format!("{}{time}{place}", runs.label())
        };
        Runs::group(&source.commands).iter().map(line).collect()
    };
    sources.iter().flat_map(lines).collect()
}

/// Like [`evidence_lines`], as one phrase that leaves out the users and the times.
pub(super) fn brief(sources: &[Source]) -> String {
    let loose = sources.iter().filter(|it| it.commands.is_empty());
    let runs = Runs::group(sources.iter().flat_map(|it| &it.commands));
    let names = (runs.iter().map(|it| it.name)).chain(loose.map(|it| it.file.as_str()));
    Vec::from_iter(names.map(|name| format!("`{name}`"))).join(", ")
}

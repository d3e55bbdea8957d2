//! The commands that cmd carries out itself, because they change it or read their line in a way of their own
//! (`docs/reference/host.md` 14.4). Others that are a part of a real cmd, such as `dir`, are programs here.

use super::{
    Interpreter,
    grammar::{LINE_MAX, Problem},
    set,
    state::{Purpose, Question},
    value,
    words::{self, CmdLine},
};
use crate::{
    files::FileError,
    shell::{arithmetic, expansion::Halt},
    support::wording::{DENIED, NO_PATH, SYNTAX},
};

impl Interpreter<'_, '_> {
    /// Carries out a simple command.
    pub fn command(&mut self, text: &str) {
        let text = self.replaced(text.strip_prefix('@').unwrap_or(text));
        if text.len() > LINE_MAX {
            return self.report(Problem::TooLong);
        }
        let line = CmdLine::new(&text);
        let name = if line.quoted {
            String::new()
        } else {
            line.command.to_ascii_lowercase()
        };
        let tail = line.tail.trim_matches([' ', '\t']);
        // A command that fails says so again.
        self.shell.cmd.has_failed = false;
        match &*name {
            "" if !line.quoted => {}
            "c:" => {}
            drive if drive.len() == 2 && drive.ends_with(':') => {
                self.fail(
                    drive,
                    "no-such-file",
                    1,
                    "The system cannot find the drive specified.",
                );
            }
            own if tail == "/?" && self.context.is_built_in(own) => self
                .shell
                .report_unsupported(&format!("{name} /?"), self.context),
            "cd" | "chdir" => self.change_folder(tail),
            "pushd" => {
                let before = self.shell.folder.clone();
                self.change_folder(tail);
                if !self.shell.cmd.has_failed {
                    self.shell.cmd.folders.push(before);
                }
            }
            "popd" => {
                if let Some(folder) = self.shell.cmd.folders.pop() {
                    self.shell.folder = folder;
                }
            }
            "echo" => self.echo(&line.tail),
            "set" => self.set(line.tail.trim_start_matches([' ', '\t'])),
            "path" if tail.is_empty() => {
                let path = value(self.shell, "path", self.context).unwrap_or_default();
                self.context.line(&format!("PATH={path}"));
            }
            "path" => set(
                self.shell,
                "Path",
                tail.trim_start_matches('='),
                self.context,
            ),
            "rem" | "title" | "color" => {}
            "pause" => self.shell.cmd.question = Some(Question::Key),
            "goto" => self.go_to(tail),
            "shift" => {
                if let Some(batch) = self
                    .shell
                    .cmd
                    .batch()
                    .filter(|batch| batch.arguments.len() > 1)
                {
                    batch.arguments.remove(1);
                }
            }
            "setlocal" => self.set_local(tail),
            "endlocal" => {
                let before = self
                    .shell
                    .cmd
                    .batch()
                    .and_then(|batch| Some((batch.variables.take()?, batch.was_delayed)));
                if let Some(before) = before {
                    (self.shell.cmd.variables, self.shell.cmd.is_delayed) = before;
                }
            }
            "call" => self.call(tail),
            "exit" => self.exit(tail),
            _ => self.start(&line),
        }
    }

    /// Changes the folder: the rest of the line, quotes or not. Without anything it prints the present one.
    fn change_folder(&mut self, tail: &str) {
        let target = tail
            .strip_prefix("/d ")
            .or_else(|| tail.strip_prefix("/D "))
            .unwrap_or(tail)
            .replace('"', "");
        let target = target.trim();
        if target.is_empty() || target.eq_ignore_ascii_case("c:") {
            let folder = self.context.files().style().display(&self.shell.folder);
            return self.context.line(&folder);
        }
        let folder = self
            .context
            .files()
            .style()
            .resolve(&self.shell.folder, target);
        if let Err(error) = self.shell.enter(&folder, self.context) {
            let words = match error {
                FileError::NotAFolder => "The directory name is invalid.",
                FileError::Missing | FileError::IsAFolder => NO_PATH,
                _ => DENIED,
            };
            self.fail("cd", "no-such-file", 1, words);
        }
    }

    /// Prints the rest of the line behind the sign that follows the command, or says whether lines are shown.
    fn echo(&mut self, tail: &str) {
        let text = tail.get(1..).unwrap_or_default();
        let is_quiet = &mut self.shell.cmd.is_quiet;
        match tail.trim().to_ascii_lowercase().as_str() {
            "on" => *is_quiet = false,
            "off" => *is_quiet = true,
            "" => {
                let state = if *is_quiet { "off" } else { "on" };
                self.context.line(&format!("ECHO is {state}."));
            }
            _ => self.context.line(text),
        }
    }

    /// Lists variables, or sets one to the rest of the line.
    fn set(&mut self, tail: &str) {
        match tail.get(..2).map(str::to_ascii_lowercase).as_deref() {
            Some("/p") => return self.ask(&tail[2..]),
            Some("/a") => return self.calculate(&tail[2..]),
            _ => {}
        }
        match within_quotes(tail).split_once('=') {
            Some(("", _)) => self.fail("set", "usage", 1, SYNTAX),
            Some((name, value)) => set(self.shell, name, value, self.context),
            None => self.list_variables(within_quotes(tail).trim()),
        }
    }

    /// Lists the variables whose names begin in this way.
    fn list_variables(&mut self, start: &str) {
        let mut names: Vec<String> = self.context.all_variables().into_keys().collect();
        names.extend(self.shell.cmd.variables.keys().cloned());
        names.sort_by_key(|name| name.to_ascii_lowercase());
        names.dedup_by(|one, other| one.eq_ignore_ascii_case(other));
        let is_meant = |name: &String| {
            name.get(..start.len())
                .is_some_and(|found| found.eq_ignore_ascii_case(start))
        };
        let found: Vec<String> = names
            .into_iter()
            .filter(is_meant)
            .filter_map(|name| {
                value(self.shell, &name, self.context).map(|value| format!("{name}={value}"))
            })
            .collect();
        if found.is_empty() {
            let what = "Environment variable";
            return self.fail("set", "usage", 1, &format!("{what} {start} not defined"));
        }
        self.context.line(&found.join("\n"));
    }

    /// `set /p`: asks for the value of a variable.
    fn ask(&mut self, tail: &str) {
        match within_quotes(tail.trim_start()).split_once('=') {
            Some((name, prompt)) if !name.is_empty() => {
                self.shell.cmd.question = Some(Question::Variable(
                    name.to_owned(),
                    within_quotes(prompt).into(),
                ));
            }
            _ => self.fail("set", "usage", 1, SYNTAX),
        }
    }

    /// `set /a`: calculates. At the prompt it prints the result.
    fn calculate(&mut self, tail: &str) {
        let text = tail.replace('"', "");
        match arithmetic::calculate(&text, &mut self.shell.expansion(self.context)) {
            Ok(number) if self.shell.cmd.batch().is_none() => {
                self.context.print(&number.to_string())
            }
            Ok(_) => {}
            Err(Halt::Refused(words)) if words.contains("division by 0") => {
                self.fail("set", "usage", 1073750993, "Divide by zero error.");
            }
            Err(_) => self.fail("set", "usage", 1073750988, "Missing operand."),
        }
    }

    /// Keeps the variables as they are, for the end of the batch file.
    fn set_local(&mut self, tail: &str) {
        let variables = self.shell.cmd.variables.clone();
        if let Some(batch) = self.shell.cmd.batch() {
            batch.variables.get_or_insert(variables);
            let is_delayed = tail.split_whitespace().rev().find_map(delays);
            self.shell.cmd.is_delayed = is_delayed.unwrap_or(self.shell.cmd.is_delayed);
        }
    }

    /// Carries out a command, a batch file or the lines behind a label, and comes back.
    fn call(&mut self, tail: &str) {
        let batch = self
            .shell
            .cmd
            .batch()
            .map(|batch| (batch.name.clone(), batch.arguments.clone()));
        let arguments = batch
            .as_ref()
            .map(|(name, arguments)| (&**name, arguments.as_slice()));
        let text = words::percent(tail, arguments, |name| {
            value(self.shell, name, self.context)
        });
        if text.starts_with(':') {
            let (label, tail) = text.split_at(text.find([' ', '\t']).unwrap_or(text.len()));
            return self.call_label(label, tail);
        }
        // Each `call` in front of another one would need more of the stack.
        let mut text = text.trim_start();
        while let Some(rest) = text
            .get(..5)
            .filter(|word| word.eq_ignore_ascii_case("call "))
            .map(|_| &text[5..])
        {
            text = rest.trim_start();
        }
        self.is_called = true;
        self.command(text);
        self.is_called = false;
    }

    /// Ends the shell, or with `/b` the batch file, with a number as its status.
    fn exit(&mut self, tail: &str) {
        let (is_batch, number) = match tail.get(..2) {
            Some("/b" | "/B") => (true, &tail[2..]),
            _ => (false, tail),
        };
        let status = number.trim().parse().ok();
        match if is_batch {
            self.leave_commands()
        } else {
            None
        } {
            Some(batch) => {
                self.end_batch(batch);
                self.shell.status = status.unwrap_or(self.shell.status);
                self.shell.cmd.has_failed = self.shell.status != 0;
            }
            None => {
                self.ends = Some(
                    status.unwrap_or(if self.shell.cmd.purpose == Purpose::Tasks {
                        self.shell.status
                    } else {
                        0
                    }),
                )
            }
        }
    }
}

/// Returns what an option of `setlocal` says about `!NAME!`.
fn delays(option: &str) -> Option<bool> {
    match option.to_ascii_lowercase().as_str() {
        "enabledelayedexpansion" => Some(true),
        "disabledelayedexpansion" => Some(false),
        _ => None,
    }
}

/// Returns what stands between the first and the last quote of a text that begins with one; else the text.
fn within_quotes(text: &str) -> &str {
    text.strip_prefix('"').map_or(text, |rest| {
        rest.rsplit_once('"').map_or(rest, |(quoted, _)| quoted)
    })
}

//! The commands that bash carries out itself, because they change the shell (`docs/reference/host.md` 4). Others that
//! are a part of a real bash, such as `echo`, are programs here; nobody can tell.

use super::{
    Shell,
    bash::Reading,
    grammar::Step,
    steps::{Frame, LL, Started},
};
use crate::{
    kernel::{context::ProgramContext, streams::Source},
    support::wording,
};

const READ_USAGE: &str = "read: usage: read [-ers] [-a array] [-d delim] [-i text] [-n nchars] [-N nchars] [-p prompt] [-t timeout] [-u fd] [name ...]";

impl Shell {
    /// Carries out a command of the shell itself; `None` where it has none of this name.
    pub(super) fn built_in(
        &mut self,
        name: &str,
        arguments: &[String],
        variables: &[(String, String)],
        context: &mut ProgramContext,
    ) -> Option<Started> {
        self.status = match name {
            ":" | "wait" => 0,
            "cd" => self.cd(arguments, context),
            "export" => self.export_all(arguments, context),
            "unset" => {
                for name in arguments.iter().filter(|name| !name.starts_with('-')) {
                    self.unset(name, context);
                    self.bash.functions.remove(name);
                }
                0
            }
            "local" => {
                for word in arguments {
                    let (name, value) = word.split_once('=').unwrap_or((word, ""));
                    self.set_local(name, value, context);
                }
                0
            }
            "let" => {
                let mut last = 0;
                for calculation in arguments {
                    match self.expansion(context).number(calculation) {
                        Ok(number) => last = number,
                        Err(halt) => {
                            self.halt(halt, context);
                            return Some(Started::Done);
                        }
                    }
                }
                i32::from(last == 0)
            }
            "umask" => {
                context.line("0002");
                0
            }
            "set" => self.set_options(arguments, context),
            "shift" => {
                let count = arguments
                    .first()
                    .and_then(|count| count.parse().ok())
                    .unwrap_or(1);
                let is_possible = count <= self.bash.arguments.len();
                if is_possible {
                    self.bash.arguments.drain(..count);
                }
                i32::from(!is_possible)
            }
            "alias" => self.alias(arguments, context),
            "unalias" => {
                arguments
                    .iter()
                    .for_each(|name| _ = self.bash.aliases.remove(name));
                0
            }
            "history" => self.list_history(arguments, context),
            "read" => return Some(self.read(arguments, variables, context)),
            "break" | "continue" => {
                let levels = arguments
                    .first()
                    .and_then(|levels| levels.parse().ok())
                    .unwrap_or(1);
                self.leave_loops(levels, name == "continue", context);
                0
            }
            "return" => {
                let status = arguments
                    .first()
                    .and_then(|status| status.parse().ok())
                    .unwrap_or(self.status);
                while self
                    .bash
                    .frames
                    .last()
                    .is_some_and(|frame| !frame.can_return())
                {
                    self.leave_frame(context);
                }
                self.leave_frame(context);
                status
            }
            "exit" | "logout" => return Some(self.exit(name, arguments, context)),
            "source" | "." => self.source(name, arguments, context),
            "eval" => {
                self.read_script(&arguments.join(" "), context);
                self.status
            }
            "command" => match arguments {
                [] => 0,
                [option, names @ ..] if option == "-v" => {
                    let found = names
                        .iter()
                        .map(|name| self.found(name, context))
                        .collect::<Vec<_>>();
                    found.iter().flatten().for_each(|found| context.line(found));
                    i32::from(found.iter().all(Option::is_none))
                }
                [name, arguments @ ..] => {
                    let built_in = self.built_in(name, arguments, variables, context);
                    return Some(built_in.unwrap_or_else(|| {
                        self.start(name, arguments, variables.to_vec(), context)
                    }));
                }
            },
            "exec" => {
                let Some((name, arguments)) = arguments.split_first() else {
                    return Some(Started::Done);
                };
                let started = self.start(name, arguments, variables.to_vec(), context);
                // The program takes the place of the shell. Somebody who sits at it keeps it after a mistake.
                if !matches!(started, Started::Done) || !self.bash.is_interactive() {
                    self.bash.frames.push(Frame::new([Step::End].into()));
                }
                return Some(started);
            }
            "type" => self.tell_type(arguments, context),
            _ => return None,
        };
        Some(Started::Done)
    }

    /// Changes the folder, and returns the exit status.
    fn cd(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let home = self.value("HOME", context).unwrap_or_default();
        let written = match arguments {
            [] => home.as_str(),
            [path] => path,
            _ => {
                self.complain("cd: too many arguments", context);
                return 1;
            }
        };
        let folder = match written {
            "-" => {
                let Some(folder) = self.last_folder.clone() else {
                    self.complain("cd: OLDPWD not set", context);
                    return 1;
                };
                context.line(&context.files().style().display(&folder));
                folder
            }
            path => context.resolve(path),
        };
        let Err(error) = self.enter(&folder, context) else {
            return 0;
        };
        self.complain(
            &format!("cd: {written}: {}", wording::linux(error)),
            context,
        );
        context.refuse("cd", "no-such-file");
        1
    }

    fn export_all(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() || arguments == ["-p"] {
            for (name, value) in self.exported() {
                context.line(&format!("declare -x {name}=\"{value}\""));
            }
            return 0;
        }
        let mut status = 0;
        for word in arguments {
            let (name, value) = word
                .split_once('=')
                .map_or((&**word, None), |(name, value)| (name, Some(value)));
            if !is_name(name) {
                self.complain(
                    &format!("export: `{word}': not a valid identifier"),
                    context,
                );
                context.refuse("export", "usage");
                status = 1;
                continue;
            }
            if let Some(value) = value {
                self.set(name, value, context);
            }
            self.export(name, context);
        }
        status
    }

    /// Sets the arguments of the shell, or its options.
    fn set_options(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        match arguments.first().map(String::as_str) {
            Some("--") => self.bash.arguments = arguments[1..].to_vec(),
            Some(option) if option.starts_with(['-', '+']) => {
                let (is_on, letters) = (option.starts_with('-'), &option[1..]);
                let long = arguments.get(1).map_or("", |name| name);
                for letter in letters.chars() {
                    let letter = match (letter, long) {
                        ('o', "errexit") => 'e',
                        ('o', "nounset") => 'u',
                        ('o', "xtrace") => 'x',
                        _ => letter,
                    };
                    self.bash.options.retain(|known| known != letter);
                    match letter {
                        'e' | 'u' | 'x' if is_on => self.bash.options.push(letter),
                        'o' if is_on => context
                            .console
                            .notice(format!("set -o {long} has no effect in the simulator.")),
                        _ => {}
                    }
                }
            }
            Some(_) => self.bash.arguments = arguments.to_vec(),
            None => {
                for (name, value) in self.exported() {
                    context.line(&format!("{name}={value}"));
                }
            }
        }
        0
    }

    fn alias(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            // Amazon Linux comes with it.
            if self.bash.is_interactive() && !self.bash.aliases.contains_key("ll") {
                context.line(&format!("alias ll='{LL}'"));
            }
            for (name, meaning) in &self.bash.aliases {
                context.line(&format!("alias {name}='{}'", &**meaning));
            }
        }
        let mut status = 0;
        for word in arguments {
            match (word.split_once('='), self.bash.aliases.get(word)) {
                (Some((name, meaning)), _) => {
                    _ = self.bash.aliases.insert(name.to_owned(), meaning.into())
                }
                (None, Some(meaning)) => context.line(&format!("alias {word}='{}'", &**meaning)),
                (None, None) => {
                    self.complain(&format!("alias: {word}: not found"), context);
                    status = 1;
                }
            }
        }
        status
    }

    fn list_history(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let history = &mut self.bash.history;
        let count = match arguments.first().map(String::as_str) {
            Some("-c") => {
                history.clear();
                0
            }
            Some(count) => match count.parse() {
                Ok(count) => count,
                Err(_) => {
                    self.complain(
                        &format!("history: {count}: numeric argument required"),
                        context,
                    );
                    return 1;
                }
            },
            None => history.len(),
        };
        let skipped = history.len().saturating_sub(count);
        let first = self.bash.dropped + 1;
        for (index, line) in history.iter().enumerate().skip(skipped) {
            context.line(&format!("{:>5}  {}", index + first, &**line));
        }
        0
    }

    /// Reads a line into variables: from a pipe at once if it is there, or else when it comes.
    fn read(
        &mut self,
        arguments: &[String],
        variables: &[(String, String)],
        context: &mut ProgramContext,
    ) -> Started {
        let separators = variables
            .iter()
            .find(|(name, _)| name == "IFS")
            .map(|(_, value)| value.as_str().into());
        let mut reading = Reading {
            prompt: String::new(),
            hidden: false,
            names: Vec::new(),
            separators,
        };
        let mut words = arguments.iter();
        while let Some(word) = words.next() {
            let Some(letters) = word.strip_prefix('-').filter(|letters| !letters.is_empty()) else {
                reading.names.push(word.as_str().into());
                continue;
            };
            for (index, letter) in letters.char_indices() {
                match letter {
                    's' => reading.hidden = true,
                    'r' | 'e' => {}
                    'p' => {
                        let joined =
                            Some(&letters[index + 1..]).filter(|joined| !joined.is_empty());
                        reading.prompt = joined
                            .or(words.next().map(String::as_str))
                            .unwrap_or_default()
                            .into();
                        break;
                    }
                    'a' | 'd' | 'i' | 'n' | 'N' | 't' | 'u' => {
                        self.report_unsupported(&format!("read -{letter}"), context);
                        return Started::Done;
                    }
                    _ => {
                        self.complain(&format!("read: -{letter}: invalid option"), context);
                        context.error_line(READ_USAGE);
                        self.status = 2;
                        return Started::Done;
                    }
                }
            }
        }
        let Source::Pipe(pipe) = context.streams.input else {
            self.bash.reading = Some(reading);
            return Started::Waits;
        };
        reading.prompt = String::new();
        let (unread, is_closed) = (context.pipes.unread(pipe), context.input_is_closed(pipe));
        if !unread.contains(&b'\n') && !is_closed {
            self.bash.reading = Some(reading);
            return Started::Waits;
        }
        let line = context.pipes.take_line(pipe);
        context.report_invalid_utf_8("read", &line);
        let text = String::from_utf8_lossy(&line).into_owned();
        let whole = text.strip_suffix('\n');
        self.status = i32::from(whole.is_none());
        self.assign(&reading, whole.unwrap_or(&text), context);
        Started::Done
    }

    /// Takes the line that `read` has waited for.
    pub(super) fn take_answer(&mut self, line: &str, context: &mut ProgramContext) {
        if let Some(reading) = self.bash.reading.take() {
            self.status = 0;
            self.assign(&reading, line, context);
        }
    }

    /// Gives each variable a word of a line, and the last one the rest.
    fn assign(&mut self, reading: &Reading, line: &str, context: &mut ProgramContext) {
        let separators = reading
            .separators
            .clone()
            .or_else(|| self.value("IFS", context));
        let separators = separators.unwrap_or_else(|| " \t\n".to_owned());
        let is_blank = |c: char| c.is_whitespace() && separators.contains(c);
        let reply = ["REPLY".into()];
        let names = if reading.names.is_empty() {
            &reply
        } else {
            &*reading.names
        };
        let mut rest = line.trim_matches(is_blank);
        for (index, name) in names.iter().enumerate() {
            let end = rest
                .find(|c| separators.contains(c))
                .filter(|_| index + 1 < names.len())
                .unwrap_or(rest.len());
            let (word, after) = rest.split_at(end);
            self.set(name, word, context);
            let after = after.trim_start_matches(is_blank);
            rest = after
                .strip_prefix(|c: char| separators.contains(c))
                .unwrap_or(after)
                .trim_start_matches(is_blank);
        }
    }

    /// Ends the shell with the status that the arguments give, or else with that of the last command. Writes `logout`
    /// for a login shell, or `exit` for any other, to standard error.
    fn exit(&mut self, name: &str, arguments: &[String], context: &mut ProgramContext) -> Started {
        if name == "logout" && !self.says_logout() {
            self.complain("logout: not login shell: use `exit'", context);
            self.refuse(name, "usage", 1, context);
            return Started::Done;
        }
        self.leave(context);
        let Some((word, rest)) = arguments.split_first() else {
            return Started::Ends;
        };
        let Ok(status) = word.trim().parse::<i64>() else {
            self.complain(&format!("exit: {word}: numeric argument required"), context);
            self.status = 255;
            return Started::Ends;
        };
        if !rest.is_empty() {
            self.complain("exit: too many arguments", context);
            self.refuse("exit", "usage", 1, context);
            return Started::Done;
        }
        // The system passes on only the lowest byte.
        self.status = (status & 0xff) as i32;
        Started::Ends
    }

    /// Carries out the lines of a file in this shell.
    fn source(&mut self, name: &str, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let Some((file, arguments)) = arguments.split_first() else {
            self.complain(&format!("{name}: filename argument required"), context);
            context.error_line(&format!("{name}: usage: {name} filename [arguments]"));
            return 2;
        };
        let text = match context.read(file) {
            Ok(bytes) => String::from_utf8_lossy(bytes).into_owned(),
            Err(error) => {
                self.complain(&format!("{file}: {}", wording::linux(error)), context);
                context.refuse(name, "no-such-file");
                return 1;
            }
        };
        let before = self.bash.arguments.clone();
        if !arguments.is_empty() {
            self.bash.arguments = arguments.to_vec();
        }
        let count = self.bash.frames.len();
        self.read_script(&text, context);
        let has_begun = self.bash.frames.len() > count;
        match self.bash.frames.last_mut() {
            Some(frame) if has_begun => frame.arguments = Some(before),
            _ => self.bash.arguments = before,
        }
        self.status
    }

    /// Returns what `command -v` says of a name.
    fn found(&self, name: &str, context: &ProgramContext) -> Option<String> {
        match self.bash.aliases.get(name) {
            Some(meaning) => Some(format!("alias {name}='{}'", &**meaning)),
            None if self.bash.functions.contains_key(name) || context.is_built_in(name) => {
                Some(name.to_owned())
            }
            None => context.path_of(name),
        }
    }

    fn tell_type(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let mut status = 0;
        for name in arguments {
            let path = context.path_of(name);
            let answer = match () {
                () if self.bash.aliases.contains_key(name) => {
                    format!("{name} is aliased to `{}'", &*self.bash.aliases[name])
                }
                () if self.bash.functions.contains_key(name) => format!("{name} is a function"),
                () if context.is_built_in(name) => format!("{name} is a shell builtin"),
                () => match path {
                    Some(path) => format!("{name} is {path}"),
                    None => {
                        self.complain(&format!("type: {name}: not found"), context);
                        status = 1;
                        continue;
                    }
                },
            };
            context.line(&answer);
        }
        status
    }
}

/// Returns true if the word may be the name of a variable.
pub(super) fn is_name(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && word.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

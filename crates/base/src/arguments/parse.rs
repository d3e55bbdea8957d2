//! Reads the words of a line.

use super::{
    command::{CommandSpec, Opt, Value},
    usage::{CommandPath, EarlyExit, Name},
};

/// What a line says. It has no `Debug`, because a value may be a password.
#[derive(Default)]
pub struct Matches {
    /// The command and its subcommands, without the tool itself.
    pub path: Vec<&'static CommandSpec>,
    options: Vec<Given>,
}

/// An option with its values.
type Given = (&'static Opt, Vec<String>);

impl Matches {
    /// Returns the words of the command, without the name of the tool.
    pub fn command(&self) -> String {
        self.path.iter().map(|command| command.name).collect::<Vec<_>>().join(" ")
    }

    /// Returns the names of the options that have been given.
    pub fn given(&self) -> impl Iterator<Item = &'static str> {
        self.options.iter().map(|(option, _)| option.name)
    }

    /// Returns true if the option has been given.
    pub fn has(&self, name: &str) -> bool {
        self.options.iter().any(|(option, _)| option.name == name)
    }

    /// Returns the value of an option; the first one if it has several.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.all(name).first().map(String::as_str)
    }

    /// Returns all values of an option.
    pub fn all(&self, name: &str) -> &[String] {
        self.options.iter().find(|(option, _)| option.name == name).map_or(&[], |(_, values)| values)
    }
}

/// Reads the words of a line for a tool, without the name of the tool.
///
/// # Errors
///
/// Returns what is printed in place of running a command: an error, help, or the version.
pub fn parse(root: &'static CommandSpec, words: &[String], name: Name) -> Result<Matches, EarlyExit> {
    let mut matches = Matches::default();
    Reader::new(CommandPath::new(root, name)).read(words, &mut matches)?;
    Ok(matches)
}

/// Reads the words of one command, up to its subcommand.
struct Reader {
    place: CommandPath,
    given: Vec<Given>,
    /// The last option, while values may follow. clap judges them when the next option comes or the line ends.
    last: Option<Given>,
}

impl Reader {
    fn new(place: CommandPath) -> Self {
        Self { place, given: Vec::new(), last: None }
    }

    fn read(mut self, mut words: &[String], matches: &mut Matches) -> Result<(), EarlyExit> {
        while let Some((word, rest)) = words.split_first() {
            words = rest;
            let awaits_value = self.awaits_value();
            if let Some(command) = self.place.command().find(word).filter(|_| !awaits_value) {
                self.subcommand(command, rest, matches)?;
                return self.finish(matches);
            }
            match (word.strip_prefix("--"), word.strip_prefix('-')) {
                (Some(""), _) => match rest.first() {
                    Some(word) => return Err(self.place.unexpected_behind_hyphens(word)),
                    None => break,
                },
                (Some(name), _) => self.long_option(name, rest)?,
                (_, Some(letters)) if !letters.is_empty() => self.short_option(letters)?,
                _ => match &mut self.last {
                    Some((_, values)) if awaits_value => values.push(word.clone()),
                    _ => return Err(self.place.unexpected_word(word)),
                },
            }
        }
        if self.place.command().is_group() {
            return Err(EarlyExit { text: self.place.help(), status: 2 });
        }
        self.finish(matches)
    }

    /// Returns true if the next word is a value, also where it is the name of a command.
    fn awaits_value(&self) -> bool {
        let awaits =
            |(option, values): &Given| values.is_empty() || matches!(option.value, Value::Several(_) | Value::Any(_));
        self.last.as_ref().is_some_and(awaits)
    }

    fn subcommand(
        &self,
        command: &'static CommandSpec,
        words: &[String],
        matches: &mut Matches,
    ) -> Result<(), EarlyExit> {
        if command.is_help() {
            return Err(help(self.place.clone(), words));
        }
        matches.path.push(command);
        Reader::new(self.place.below(command)).read(words, matches)
    }

    /// Reads an option with two hyphens. `rest` is what follows it on the line.
    fn long_option(&mut self, word: &str, rest: &[String]) -> Result<(), EarlyExit> {
        let (name, value) = word.split_once('=').map_or((word, None), |(name, value)| (name, Some(value)));
        let options = self.place.command().all_options();
        let Some(option) = options.into_iter().find(|option| option.is_long() && option.name == name) else {
            // What is wrong before this option is not said.
            _ = self.judge_last();
            return Err(self.place.unknown_option(name, self.given_options(), rest));
        };
        match value {
            Some(value) if option.value == Value::None => {
                Err(self.place.unexpected_value(option, value, self.given_options()))
            }
            _ => self.option(option, value),
        }
    }

    /// Reads an option with one hyphen. Its value may follow without a blank.
    fn short_option(&mut self, letters: &str) -> Result<(), EarlyExit> {
        let letter = letters.chars().next();
        let options = self.place.command().all_options();
        let Some(option) = options.into_iter().find(|option| option.letter() == letter) else {
            return Err(self.place.unexpected_argument(&format!("-{}", letter.unwrap_or_default()), ""));
        };
        let value = Some(&letters[1..]).filter(|value| !value.is_empty());
        // More letters may follow one that takes no value.
        if let (Some(more), Some(_), Value::None) = (value, option.short, option.value) {
            self.option(option, None)?;
            return self.short_option(more);
        }
        self.option(option, value.map(|value| value.strip_prefix('=').unwrap_or(value)))
    }

    fn option(&mut self, option: &'static Opt, value: Option<&str>) -> Result<(), EarlyExit> {
        self.judge_last()?;
        match (option.name, value) {
            ("help", _) => Err(EarlyExit { text: self.place.help(), status: 0 }),
            ("version", _) => Err(EarlyExit { text: self.place.version(), status: 0 }),
            (_, Some(value)) => self.judge(option, vec![value.to_owned()]),
            _ if option.value == Value::None => self.judge(option, Vec::new()),
            _ => {
                self.last = Some((option, Vec::new()));
                Ok(())
            }
        }
    }

    fn judge_last(&mut self) -> Result<(), EarlyExit> {
        self.last.take().map_or(Ok(()), |(option, values)| self.judge(option, values))
    }

    /// Takes an option with its values, or says what is wrong with them.
    fn judge(&mut self, option: &'static Opt, values: Vec<String>) -> Result<(), EarlyExit> {
        let repeats = matches!(option.value, Value::Any(_));
        if values.is_empty() && option.value != Value::None && !repeats {
            return Err(self.place.bad_value(option, ""));
        }
        let earlier = self.given.iter().position(|(other, _)| other.name == option.name);
        if let Some(index) = earlier.filter(|_| !repeats) {
            self.given.remove(index);
            let message = format!("the argument '{option}' cannot be used multiple times");
            return Err(self.place.error(&[&message, &self.place.usage(&[])]));
        }
        let refused = values.iter().find_map(|value| self.refusal(option, value));
        match earlier {
            Some(index) => self.given[index].1.extend(values),
            None => self.given.push((option, values)),
        }
        refused.map_or(Ok(()), Err)
    }

    fn refusal(&self, option: &Opt, value: &str) -> Option<EarlyExit> {
        if !option.possible.is_empty() && !option.possible.contains(&value) {
            return Some(self.place.bad_value(option, value));
        }
        let why = option.check?(value).err()?;
        Some(self.place.error(&[&format!("invalid value '{value}' for '{option}': {why}")]))
    }

    /// Checks the options of the command as a whole, and hands them over.
    fn finish(mut self, matches: &mut Matches) -> Result<(), EarlyExit> {
        self.judge_last()?;
        let (place, given) = (&self.place, self.given_options());
        let given_of = |name| given.iter().filter(|option| option.either == Some(name)).collect::<Vec<_>>();
        for name in given.iter().filter_map(|option| option.either) {
            if let [first, second] = given_of(name)[..] {
                let message = format!("the argument '{first}' cannot be used with '{second}'");
                return Err(place.error(&[&message, &place.usage(&given)]));
            }
        }
        let is_needed = |option: &Opt| option.required || given.iter().any(|other| other.needs == Some(option.name));
        let is_missing = |option: &&Opt| match option.either {
            Some(name) => given_of(name).is_empty(),
            None => is_needed(option) && !given.iter().any(|other| other.name == option.name),
        };
        let mut missing: Vec<&Opt> = place.command().options.iter().filter(is_missing).collect();
        missing.sort_by_key(|option| !option.required);
        if !missing.is_empty() {
            let mut list: Vec<String> =
                missing.iter().filter(|option| option.either.is_none()).map(ToString::to_string).collect();
            let either = place.command().either().into_iter();
            list.extend(either.filter(|(name, _)| given_of(name).is_empty()).map(|(_, form)| form));
            let message = format!("the following required arguments were not provided:\n  {}", list.join("\n  "));
            return Err(place.error(&[&message, &place.usage(&[given, missing].concat())]));
        }
        matches.options.append(&mut self.given);
        Ok(())
    }

    fn given_options(&self) -> Vec<&'static Opt> {
        self.given.iter().map(|(option, _)| *option).collect()
    }
}

/// Returns the help of the command that the words name.
fn help(mut place: CommandPath, words: &[String]) -> EarlyExit {
    for word in words {
        let Some(command) = place.command().find(word) else { return place.unknown_command(word, "") };
        place = place.below(command);
    }
    EarlyExit { text: place.help(), status: 0 }
}

//! The options of a command of `openssl`: whole words behind one hyphen, some of them with a value.

/// The options that a command has, by their names, divided by blanks.
pub(super) struct Known {
    /// Those with a value.
    pub values: &'static str,
    /// Those without one.
    pub flags: &'static str,
    /// Those that only the real command has.
    pub others: &'static str,
    /// Options may stand behind operands, too.
    pub is_mixed: bool,
    /// What the command says of an option that it does not have; empty where it says nothing. `{}` stands for the
    /// option, and `{name}` for its name.
    pub unknown: &'static str,
    /// What it says of its use.
    pub usage: &'static str,
}

/// The arguments of a command, read.
#[derive(Default)]
pub(super) struct Options {
    /// The options in their order, with their values.
    pub given: Vec<(String, String)>,
    /// Everything else.
    pub operands: Vec<String>,
}

/// Why arguments cannot be followed.
pub(super) enum Wrong {
    /// In the words of the command.
    Usage(String),
    /// No version has this argument.
    Unknown(String),
    /// Only the real command has this option.
    Missing(String),
}

impl Known {
    /// Returns what the command says of an argument that it does not know.
    pub fn complaint(&self, argument: &str) -> String {
        let unknown = self
            .unknown
            .replace("{}", argument)
            .replace("{name}", argument.trim_start_matches('-'));
        format!("{unknown}\n{}", self.usage).trim().to_owned()
    }
}

impl Options {
    /// Reads arguments.
    pub fn read(arguments: &[String], known: &Known) -> Result<Self, Wrong> {
        let mut options = Self::default();
        let mut rest = arguments.iter();
        while let Some(argument) = rest.next() {
            let Some(name) = argument.strip_prefix('-') else {
                options.operands.push(argument.clone());
                if !known.is_mixed {
                    options.operands.extend(rest.cloned());
                    break;
                }
                continue;
            };
            let is_in = |names: &str| names.split_ascii_whitespace().any(|known| known == name);
            let value = match () {
                () if is_in(known.values) => rest
                    .next()
                    .ok_or_else(|| Wrong::Usage(known.usage.to_owned()))?
                    .clone(),
                () if is_in(known.flags) => String::new(),
                () if is_in(known.others) => return Err(Wrong::Missing(argument.clone())),
                () => return Err(Wrong::Unknown(argument.clone())),
            };
            options.given.push((name.to_owned(), value));
        }
        Ok(options)
    }

    /// Returns true if an option was given.
    pub fn has(&self, name: &str) -> bool {
        self.get(name).is_some()
    }

    /// Returns all values of an option.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.given
            .iter()
            .filter(move |(given, _)| given == name)
            .map(|(_, value)| value.as_str())
    }

    /// Returns the last value of an option.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.given
            .iter()
            .rfind(|(given, _)| given == name)
            .map(|(_, value)| value.as_str())
    }
}

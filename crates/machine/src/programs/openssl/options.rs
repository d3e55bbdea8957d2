//! Option parsing for `openssl` commands. An option is a whole word after a single hyphen, and its
//! value, if it takes one, is the next argument.

/// The options that a command accepts. Each list is a space-separated string of names without
/// their hyphens.
pub(super) struct OptionSpec {
    /// The command's name in `real_options.txt`, which its aliases share.
    pub command: &'static str,
    pub with_value: &'static str,
    pub flags: &'static str,
    pub operands_are_files: bool,
    /// Whether options can follow operands. If not, every argument after the first operand is
    /// treated as an operand.
    pub options_after_operands: bool,
    /// OpenSSL 1.0.2's message for an unknown option, or an empty string if it prints none. `{}` is
    /// replaced with the whole argument, and `{name}` with the argument minus its leading hyphens.
    pub unknown_message: &'static str,
    /// The usage line that OpenSSL 1.0.2 prints if the arguments are invalid.
    pub usage: &'static str,
}

#[derive(Default)]
pub(super) struct Options {
    /// Each option's name and value, in command-line order. A flag has an empty value.
    pub entries: Vec<(String, String)>,
    pub operands: Vec<String>,
}

pub(super) enum ParseError {
    MissingValue,
    /// An option isn't in any of the `OptionSpec` lists. Holds the option as typed.
    Unknown(String),
}

impl OptionSpec {
    /// Returns the names of the simulated options, starting with those that take a value.
    pub(super) fn names(&self) -> impl Iterator<Item = &'static str> {
        let flags = self.flags.split_ascii_whitespace();
        self.with_value.split_ascii_whitespace().chain(flags)
    }

    pub(crate) fn takes_value(&self, name: &str) -> bool {
        self.with_value
            .split_ascii_whitespace()
            .any(|option| option == name)
    }

    /// Returns OpenSSL 1.0.2's error message and usage line for an unrecognized argument.
    pub(crate) fn unknown_argument_error(&self, argument: &str) -> String {
        let message = self
            .unknown_message
            .replace("{}", argument)
            .replace("{name}", argument.trim_start_matches('-'));
        format!("{message}\n{}", self.usage).trim().to_owned()
    }
}

impl Options {
    pub(super) fn parse(arguments: &[String], spec: &OptionSpec) -> Result<Self, ParseError> {
        let mut options = Self::default();
        let mut rest = arguments.iter();
        while let Some(argument) = rest.next() {
            let Some(name) = argument.strip_prefix('-') else {
                options.operands.push(argument.clone());
                if !spec.options_after_operands {
                    options.operands.extend(rest.cloned());
                    break;
                }
                continue;
            };

            let value = if spec.takes_value(name) {
                rest.next().ok_or(ParseError::MissingValue)?.clone()
            } else if spec.names().any(|option| option == name) {
                String::new()
            } else {
                return Err(ParseError::Unknown(argument.clone()));
            };
            options.entries.push((name.to_owned(), value));
        }
        Ok(options)
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.get(name).is_some()
    }

    /// Returns every value of a repeatable option, in command-line order.
    pub(super) fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.entries
            .iter()
            .filter(move |(option, _)| option == name)
            .map(|(_, value)| value.as_str())
    }

    /// Returns an option's value. If the option is repeated, the last value wins.
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.entries
            .iter()
            .rfind(|(option, _)| option == name)
            .map(|(_, value)| value.as_str())
    }

    /// Returns the names of the options that the user passed, in command-line order.
    pub(super) fn names(&self) -> impl DoubleEndedIterator<Item = &str> {
        self.entries.iter().map(|(name, _)| name.as_str())
    }

    /// Returns the operands as input file names. If there are none, returns `[None]`, which means
    /// standard input.
    pub(crate) fn input_files(&self) -> Vec<Option<&str>> {
        if self.operands.is_empty() {
            return vec![None];
        }
        self.operands
            .iter()
            .map(|file| Some(file.as_str()))
            .collect()
    }
}

/// Returns `true` if the value of `-inform` or `-outform` selects PEM, which is the default.
pub(super) fn is_pem(form: Option<&str>) -> bool {
    form.is_none_or(|form| form.starts_with(['P', 'p']))
}

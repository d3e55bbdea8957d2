//! Finds the values that a runbook leaves to its reader, and puts them into commands.

mod fetched;
mod messages;

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use dojo_machine::Flavour;

use crate::{
    Document, Source,
    document::{
        Command, Target,
        quoting::{Quoting, Scanner},
    },
    invocation::Invocation,
    offers::{
        Offer,
        usage::{self, Role},
    },
    spelling::{is_near, is_series},
    syntax,
};

/// Each placeholder is compared with every variable, and its value is part of each step's state.
const PLACEHOLDERS_MAX: usize = 500;

/// A value that the runbook doesn't supply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Placeholder {
    /// The name without its brackets or dollar sign.
    pub name: String,
    /// The shell variable that the placeholder is assigned to, which works as another name for it.
    pub variable: Option<String>,
    /// What its position implies, if it has no `variable`.
    pub(crate) role: Option<Role>,
    /// Whether the value is a password, which is never saved or reported.
    pub is_secret: bool,
}

/// Normalizes a name, so that `<cluster ID>` and `$CLUSTER_ID` share a value.
pub(crate) fn key(name: &str) -> String {
    name.chars()
        .filter(|c| c.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}

/// Returns the names of the variables that `text` reads.
pub(crate) fn variables(text: &str) -> impl Iterator<Item = &str> {
    text.split(['$', '%']).skip(1).filter_map(|rest| {
        let rest = rest
            .trim_start_matches(['{', '#'])
            .trim_start_matches("env:");
        let name = rest
            .split(|c: char| !c.is_alphanumeric() && c != '_')
            .next()?;
        (!name.is_empty())
            .then_some(name)
            .or(rest.starts_with('?').then_some("?"))
    })
}

pub(crate) fn names_secret(name: &str) -> bool {
    let secret = regex!(
        r"(?i:pass|pswd|pwd|secret|credential|creds|token$|pw\d*$|(^|[^a-z])(pin|pw)([^a-z]|$))|",
        r"(Pin|Pw)([^a-z]|$)|(?i:(admin|user|hsm|c[ou]|so|new|old)pin)|PIN\d*$",
    );
    let refers_to_one = regex!(
        r"(?i)\.(token|txt|sig|json|pem|key)$|(handle|reference|label|secret.?(id|name|arn))$|",
        r"^--token$|^-hpswd$"
    );
    secret.is_match(name) && !refers_to_one.is_match(name)
}

impl Placeholder {
    /// Returns the normalized name that identifies the value.
    pub fn key(&self) -> String {
        key(&self.name)
    }

    /// Returns `true` if `name` refers to this placeholder, ignoring case and punctuation.
    pub fn is_named(&self, name: &str) -> bool {
        self.variable
            .iter()
            .chain([&self.name])
            .any(|own| key(own) == key(name))
    }
}

/// One use of a placeholder.
pub(crate) struct Slot {
    pub placeholder: Placeholder,
    pub form: Form,
    range: Range<usize>,
    quoting: Quoting,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    /// Text that the value replaces.
    Blank,
    /// An unset variable that resembles the one named here. Only the user can give it a value.
    NearMiss(String),
    /// The place where an untested program would supply a variable's value.
    Fetch,
    /// A use of such a variable, which only shows what the value is for.
    Use,
}

/// A document's placeholders on one operating system.
#[derive(Debug, Default)]
pub(crate) struct Placeholders {
    flavour: Flavour,
    read_as: Source,
    /// Every name that the runbook might set as a variable.
    assigned: BTreeSet<String>,
    /// The names that it certainly does set.
    variables: BTreeSet<String>,
    /// The shell functions that the runbook defines, and whether each only runs untested programs.
    functions: BTreeMap<String, bool>,
    /// The placeholder's key for each variable that an untested program fills.
    pub fetched: BTreeMap<String, String>,
    /// The keys that are only ever [near misses](Form::NearMiss).
    pub near_misses: BTreeSet<String>,
    pub by_key: BTreeMap<String, Placeholder>,
    /// The keys that each step uses.
    pub by_step: Vec<Vec<String>>,
    /// How many keys count toward the limit. Those that saving adds don't.
    count: usize,
}

impl Placeholders {
    pub(crate) fn new(document: &Document, flavour: Flavour) -> Self {
        let mut all = Self {
            flavour,
            read_as: document.read_as.on(flavour),
            ..Self::default()
        };
        let assignment = regex!(
            r"\b(\w+)(?:[+:]?=| = )|\bfor (\w+)|\b(?:read|mapfile|local|declare|getopts|printf -v) ([^;\n]*)"
        );
        for command in document.commands().filter(|it| it.runs_on(flavour)) {
            all.learn_names(command);
            for found in assignment.captures_iter(&command.text) {
                // `NAME=${NAME:?}` only passes on what the caller supplies.
                let rest = found.get(0).map_or("", |it| &command.text[it.end()..]);
                let required = regex!(r#"^"?\$\{(\w+):?\?"#).captures(rest);
                if required
                    .is_some_and(|it| found.get(1).is_some_and(|name| name.as_str() == &it[1]))
                {
                    continue;
                }
                let names = found
                    .iter()
                    .skip(1)
                    .flatten()
                    .flat_map(|names| names.as_str().split([' ', '=']));
                all.assigned.extend(names.map(str::to_owned));
            }
        }
        for text in document.own_scripts.values() {
            let assignments = syntax::invocations(text)
                .into_iter()
                .flat_map(|it| it.assignments);
            all.assigned.extend(assignments.map(|(name, _)| name));
        }
        let mut regular_keys = BTreeSet::new();
        for step in &document.steps {
            let mut keys = Vec::new();
            for command in step
                .commands
                .iter()
                .filter(|command| command.runs_on(flavour))
            {
                if all.count > PLACEHOLDERS_MAX {
                    break;
                }
                let mut slots = all.in_command(command);
                for answer in &command.answers {
                    slots.extend(all.in_answer(&answer.text).into_iter().map(|mut slot| {
                        slot.placeholder.is_secret |= names_secret(&answer.question);
                        slot
                    }));
                }
                for slot in slots {
                    let (key, placeholder) = (slot.placeholder.key(), slot.placeholder);
                    if matches!(slot.form, Form::NearMiss(_)) {
                        all.near_misses.insert(key.clone());
                    } else {
                        regular_keys.insert(key.clone());
                    }
                    keys.push(key.clone());
                    let is_new = !all.by_key.contains_key(&key);
                    all.count += usize::from(is_new && !placeholder.is_removed_password());
                    let known = all.by_key.entry(key).or_insert(placeholder.clone());
                    known.is_secret |= placeholder.is_secret;
                    let is_unknown = known.variable.is_none() && known.role.is_none();
                    if known.role == Some(Role::Unused)
                        || is_unknown && placeholder.role != Some(Role::Unused)
                    {
                        (known.variable, known.role) = (placeholder.variable, placeholder.role);
                    }
                }
            }
            all.by_step.push(keys);
        }
        // A name isn't a typo if the runbook also uses it as a regular placeholder.
        all.near_misses.retain(|key| !regular_keys.contains(key));
        for placeholder in all.by_key.values_mut().filter(|it| it.is_secret) {
            placeholder.role = None;
        }
        all
    }

    /// Adds a placeholder that every step needs.
    pub(crate) fn require(&mut self, placeholder: Placeholder) {
        for keys in &mut self.by_step {
            keys.push(placeholder.key());
        }
        self.by_key.insert(placeholder.key(), placeholder);
    }

    /// Rejects a runbook that has too many placeholders on either operating system.
    pub(crate) fn check_limit(document: &Document) -> Result<(), String> {
        let is_over = |flavour| Self::new(document, flavour).count > PLACEHOLDERS_MAX;
        if Flavour::ALL.into_iter().any(is_over) {
            return Err(format!(
                "the runbook has more than the limit of {PLACEHOLDERS_MAX} placeholders and unset \
                 variables, so split it up"
            ));
        }
        Ok(())
    }

    /// Returns `true` if the runbook gives `name` a value that doesn't come from the environment.
    pub(crate) fn overwrites(source: &str, name: &str) -> bool {
        let own = |line: &&str| {
            let line = line
                .trim_start_matches("export ")
                .trim_start_matches("readonly ");
            line.strip_prefix(name)
                .is_some_and(|rest| rest.starts_with('='))
        };
        let first = source
            .lines()
            .find(|line| own(line) || variables(line).any(|it| it == name));
        first.is_some_and(|line| !variables(line).any(|it| it == name))
    }

    fn learn_names(&mut self, command: &Command) {
        let calls = command.invocations();
        for call in &calls {
            let read = call.words.last().filter(|_| call.program() == "read");
            let names = call.assignments.iter().map(|(name, _)| name).chain(read);
            self.variables.extend(names.cloned());
        }
        let functions: Vec<_> = syntax::functions(&command.text).collect();
        let is_untested = functions.len() == 1
            && !calls.iter().any(Invocation::is_cloudhsm)
            && self.is_untested(&command.text);
        self.functions
            .extend(functions.into_iter().map(|name| (name, is_untested)));
        if self.is_bash(command.target) {
            for fetch in self.fetches(&command.text) {
                self.fetched.insert(fetch.variable, key(&fetch.name));
            }
        }
    }

    pub(crate) fn is_bash(&self, target: Target) -> bool {
        self.flavour == Flavour::Linux && !matches!(target, Target::Tool(_))
    }

    /// Returns what the lab can supply for the placeholder `key`.
    pub(crate) fn offer(&self, key: &str) -> Option<Offer> {
        let placeholder = self
            .by_key
            .get(key)
            .filter(|_| !self.near_misses.contains(key))?;
        let is_fetched = self.fetched.values().any(|other| other == key);
        Offer::of(placeholder).or_else(|| is_fetched.then(|| Offer::stand_in(placeholder)))
    }

    pub(crate) fn is_near_miss(&self, name: &str) -> bool {
        self.near_misses.contains(&key(name))
    }

    pub(crate) fn is_secret(&self, key: &str) -> bool {
        self.by_key.get(key).is_some_and(|it| it.is_secret)
    }

    pub(crate) fn in_command(&self, command: &Command) -> Vec<Slot> {
        self.in_text(&command.text, command.target)
    }

    pub(crate) fn in_text(&self, text: &str, target: Target) -> Vec<Slot> {
        let mut slots = self.find(text, self.is_bash(target));
        if self.read_as == Source::BashScript {
            messages::remove_from(&mut slots, text);
        }
        if self.is_bash(target) {
            slots.extend(self.fetches(text).into_iter().map(|fetch| Slot {
                placeholder: describe(&fetch.name, "", ""),
                form: Form::Fetch,
                range: fetch.range.start..fetch.range.start,
                quoting: fetch.quoting,
            }));
            slots.sort_by_key(|slot| slot.range.start);
        }
        if !slots.is_empty() {
            self.add_roles(text, target, &mut slots);
        }
        slots
    }

    /// Parses `text` with a numbered marker for each slot, to see where each one ends up.
    fn add_roles(&self, text: &str, target: Target, slots: &mut [Slot]) {
        let marked = marked(text, slots);
        let mut assign = |word: &str, role: Role| {
            // A PIN is a username and then a password.
            let pin = word
                .split_once(':')
                .filter(|(_, rest)| role == Role::Password && rest.contains('\0'));
            let word = pin.map_or(word, |(_, password)| password);
            for index in markers(word) {
                let Some(Slot { placeholder, .. }) = slots.get_mut(index) else {
                    continue;
                };
                if role == Role::Password {
                    placeholder.is_secret = true;
                } else if placeholder.variable.is_none() {
                    placeholder.role.get_or_insert(role);
                }
            }
        };
        let invocations = syntax::invocations(&marked);
        let typed = invocations.iter().flat_map(|call| {
            let lines = call.document.lines();
            lines.filter_map(|line| Some((syntax::tool_command(call.started_tool()?, line), true)))
        });
        let in_shell = invocations.iter().map(|call| (call.clone(), false));
        for (invocation, is_typed) in in_shell.chain(typed) {
            for (name, value) in &invocation.assignments {
                let is_login = name == "CLOUDHSM_PIN" || name == "n3fips_password";
                if let Some((user, password)) = value.split_once(':').filter(|_| is_login) {
                    assign(user, Role::User);
                    assign(password, Role::Password);
                } else if names_secret(name) {
                    assign(value, Role::Password);
                }
            }
            let is_own = self.functions.contains_key(invocation.program())
                || invocation.program().contains('\0');
            let roles = usage::roles(
                &invocation,
                is_own || is_typed || matches!(target, Target::Tool(_)),
            );
            for (word, role) in invocation.words.iter().zip(roles) {
                if let Some(role) = role {
                    assign(word, role);
                }
            }
            for output in &invocation.outputs {
                assign(output, Role::File);
            }
        }
    }

    pub(crate) fn in_answer(&self, text: &str) -> Vec<Slot> {
        self.find(text, false)
    }

    fn find(&self, text: &str, is_bash: bool) -> Vec<Slot> {
        let pattern = regex!(
            r#"<Var name="([^"<>]+)"[^<>]*/>|<<+|<([^\s<>/!?($%&"'=.\d][^<>;$"]*)>|"#,
            r"\{\{ *([^\s{}.][^{}.]*)\}\}|",
            r"\$(?:env:)?([A-Za-z_]\w*)|\$\{([A-Za-z_]\w*)(?::?\?[^{}]*)?\}|%([A-Za-z_]\w+)%|",
            r"\[([A-Z][A-Z\d_ -]*[A-Z\d]|[A-Za-z]{2,}(?:[ _-][A-Za-z\d]+)+|",
            r"password|username|region)\]|",
            r"\b(YOUR(?:[_-][A-Z\d]+)+)\b",
        );
        let tags: BTreeSet<_> = regex!(r"</\w+>")
            .find_iter(text)
            .map(|tag| key(tag.as_str()))
            .collect();
        let mut scanner = Scanner::default();
        let mut slots = Vec::new();
        let mut offset = 0;
        for line in text.split('\n') {
            let quotings = if is_bash {
                scanner.scan(line)
            } else {
                vec![Quoting::Document; line.len()]
            };
            for found in pattern.captures_iter(line) {
                let mut groups = found.iter().flatten();
                let (Some(whole), Some(name)) = (groups.next(), groups.next()) else {
                    continue;
                };
                let (before, after) = (&line[..whole.start()], &line[whole.end()..]);
                let (name, quoting) = (name.as_str(), quotings[whole.start()]);
                let is_placeholder = match whole.as_str().chars().next() {
                    Some('<') => {
                        !(name.ends_with([' ', '\\'])
                            || after.starts_with("&1")
                            || after.starts_with("/dev/")
                            || tags.contains(&key(name)))
                    }
                    Some('[') => is_bracketed_name(name, before, after, quoting),
                    Some('Y') => self.is_unset(name) && !before.ends_with('{'),
                    Some('%') => self.flavour == Flavour::Windows && self.is_unset(name),
                    // Outside Bash, a dollar sign in the middle of a word is likely part of a password.
                    Some('$') => {
                        (self.is_unset(name) || self.fetched.get(name) == Some(&key(name)))
                            && !matches!(quoting, Quoting::Single | Quoting::Literal)
                            && (is_bash || before.is_empty() || before.ends_with([' ', '=', '"']))
                    }
                    _ => true,
                };
                if is_placeholder && quoting != Quoting::Comment && !key(name).is_empty() {
                    let form = match whole.as_str() {
                        text if !text.starts_with(['$', '%']) => Form::Blank,
                        _ if !self.is_unset(name) => Form::Use,
                        // This syntax declares an input.
                        text if text.contains('?') => Form::Blank,
                        _ => self.near_miss(name).map_or(Form::Blank, Form::NearMiss),
                    };
                    slots.push(Slot {
                        placeholder: describe(name, before, after),
                        form,
                        range: offset + whole.start()..offset + whole.end(),
                        quoting,
                    });
                }
            }
            offset += line.len() + 1;
        }
        slots
    }

    /// Returns the variable that the unset `name` could be a typo for.
    fn near_miss(&self, name: &str) -> Option<String> {
        const LENGTH_MIN: usize = 4;
        let found = self.variables.iter().find(|other| {
            // By convention, a lowercase variable is a script's own copy of an uppercase input.
            let is_copy = !other.contains(char::is_uppercase) && !name.contains(char::is_lowercase);
            name.len().min(other.len()) >= LENGTH_MIN
                && !is_copy
                && is_near(name, other)
                && !is_series(name, other)
        });
        found.cloned()
    }

    pub(crate) fn is_unset(&self, name: &str) -> bool {
        let standard = regex!(
            r"^(HOME|USER|LOGNAME|PATH|LD_LIBRARY_PATH|PWD|OLDPWD|SHELL|HOSTNAME|RANDOM|SECONDS|",
            r"LINENO|E?UID|IFS|REPLY|OPTARG|PIPESTATUS|BASH\w*|(?i:USERPROFILE|ProgramFiles|",
            r"ProgramData|ERRORLEVEL|LASTEXITCODE|TEMP|CD|true|false|null))$",
        );
        !self.assigned.contains(name) && !standard.is_match(name)
    }
}

/// Returns `text` with a numbered marker instead of each slot.
fn marked(text: &str, slots: &[Slot]) -> String {
    let marker = |(index, slot): (_, &Slot)| (slot.range.clone(), format!("\0{index}\0"));
    splice(text, slots.iter().enumerate().map(marker))
}

/// Replaces each range of `text`. The ranges must be in order and can't overlap.
fn splice(text: &str, replacements: impl Iterator<Item = (Range<usize>, String)>) -> String {
    let mut spliced = String::new();
    let mut position = 0;
    for (range, replacement) in replacements {
        spliced.extend([&text[position..range.start], &replacement]);
        position = range.end;
    }
    spliced + &text[position..]
}

/// Returns the index of each slot whose [marker](marked) is in `word`.
fn markers(word: &str) -> impl Iterator<Item = usize> {
    word.split('\0').skip(1).step_by(2).flat_map(str::parse)
}

/// Tells `[NAME]` from an index, a query, a character class, a log prefix, or an optional argument.
fn is_bracketed_name(name: &str, before: &str, after: &str, quoting: Quoting) -> bool {
    let before = context(before);
    let is_pattern = regex!(r"^(\w-\w|_)+$|^(OPTIONS?|ARGS|FLAGS)$").is_match(name);
    let is_operand =
        regex!(r#"[\w\]).*\[\\^]$|(--query|\b(jq|grep|sed|awk|tr)) [^|;]*$"#).is_match(before);
    let is_message = regex!(r"^\s*$|\b(echo|printf|log\w*|read) [^|;]*$").is_match(before)
        || matches!(quoting, Quoting::Single | Quoting::Double) && after.starts_with(' ');
    let is_password = names_secret(name) && !name.starts_with("PASSED") && name != "PASS";
    !is_pattern
        && !after.starts_with('=')
        && !is_operand
        && (!is_message || name.contains('_') && !before.is_empty() || is_password)
}

/// Returns the end of `before`, so that a long line doesn't take quadratic time.
fn context(before: &str) -> &str {
    const BYTES: usize = 80;
    &before[before.ceil_char_boundary(before.len().saturating_sub(BYTES))..]
}

/// Describes the placeholder `name`, given the rest of its line.
fn describe(name: &str, before: &str, after: &str) -> Placeholder {
    let before = context(before);
    let variable = regex!(r#"^(?:export |set "?)?(\w+)=["']?$"#)
        .captures(before)
        .filter(|_| ["", "\"", "'"].contains(&after))
        .map(|found| found[1].to_owned());
    // This covers commands in strings and here-documents, which aren't parsed.
    let password_position = regex!(
        r#"(password[ =]|--pin[ =]|pass:|PIN=(\S*:)?|loginHSM .*-p |"#,
        r#"(loginHSM|createUser|changePswd) +\w+ +(<[^>]*>|\S+) +)["']?$"#,
    );
    Placeholder {
        name: name.trim().to_owned(),
        is_secret: names_secret(name)
            || variable.as_deref().is_some_and(names_secret)
            || password_position.is_match(before) && !after.starts_with(':'),
        variable,
        role: None,
    }
}

/// Replaces each slot in `text` with its value. A slot that has none stays as it's written.
pub(crate) fn fill<'a>(
    text: &str,
    slots: &[Slot],
    value_of: impl Fn(&Slot) -> Option<&'a str>,
) -> String {
    let replacements = slots.iter().filter_map(|slot| {
        let value = value_of(slot).filter(|_| slot.form != Form::Use)?;
        let escaped = value.replace('\'', r"'\''");
        let is_plain = regex!(r"^(~/)?[\w.,:/=@+*-]*$").is_match(value);
        // Any other unquoted value may be several words on purpose, such as a list of subnets.
        let is_one_word = slot.placeholder.is_secret
            || slot.form == Form::Fetch
            || slot.placeholder.variable.is_some();
        let quoted = match slot.quoting {
            Quoting::Single => escaped,
            Quoting::Double if is_plain => value.replace("~/", "$HOME/"),
            Quoting::Double => format!("\"'{escaped}'\""),
            Quoting::None if !is_plain && is_one_word => format!("'{escaped}'"),
            _ => value.to_owned(),
        };
        Some((slot.range.clone(), quoted))
    });
    splice(text, replacements)
}

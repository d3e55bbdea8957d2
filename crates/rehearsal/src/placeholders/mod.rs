//! Finds the values that a runbook leaves to its reader, and puts them into commands.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use dojo_world::host::Flavour;

use crate::{
    Document,
    document::{
        Command, Target,
        quoting::{Quoting, Scanner},
    },
    offers::{Offer, usage},
    syntax,
};

/// A value that the runbook doesn't supply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Placeholder {
    /// The name without its brackets or dollar sign.
    pub name: String,
    /// The shell variable that the placeholder is assigned to, which works as another name for it.
    pub variable: Option<String>,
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
            .filter(|_| self.role().is_none())
            .chain([&self.name])
            .any(|own| key(own) == key(name))
    }

    /// Returns what the placeholder's position implies. The type can't gain a field, so inside this
    /// crate, `variable` holds the role in parentheses.
    pub(crate) fn role(&self) -> Option<&str> {
        self.variable
            .as_deref()?
            .strip_prefix('(')?
            .strip_suffix(')')
    }

    /// Returns `true` if the lab can supply the value, going only by its name. See also
    /// [`Rehearsal::is_offered`](crate::Rehearsal::is_offered).
    pub fn is_offered(&self) -> bool {
        Offer::of(self).is_some()
    }
}

/// One use of a placeholder.
pub(crate) struct Slot {
    pub placeholder: Placeholder,
    range: Range<usize>,
    quoting: Quoting,
}

/// A document's placeholders on one operating system.
#[derive(Debug, Default)]
pub(crate) struct Placeholders {
    flavour: Flavour,
    /// The variables that the runbook sets.
    assigned: BTreeSet<String>,
    /// The shell functions that the runbook defines.
    functions: BTreeSet<String>,
    pub by_key: BTreeMap<String, Placeholder>,
    /// The same placeholders without their roles, for callers outside this crate.
    pub public: BTreeMap<String, Placeholder>,
    /// The keys that each step uses.
    pub by_step: Vec<Vec<String>>,
}

impl Placeholders {
    pub fn new(document: &Document, flavour: Flavour) -> Self {
        let mut all = Self {
            flavour,
            ..Self::default()
        };
        let assignment = regex!(
            r"\b(\w+)(?:[+:]?=| = )|\bfor (\w+)|\b(?:read|mapfile|local|declare|printf -v) ([^;\n]*)"
        );
        for command in document
            .steps
            .iter()
            .flat_map(|step| &step.commands)
            .filter(|it| it.runs_on(flavour))
        {
            all.functions.extend(
                regex!(r"^(?:function )?([\w-]+) *(?:\(\)|\{)")
                    .captures(&command.text)
                    .map(|found| found[1].to_owned()),
            );
            for found in assignment.captures_iter(&command.text) {
                let names = found
                    .iter()
                    .skip(1)
                    .flatten()
                    .flat_map(|names| names.as_str().split([' ', '=']));
                all.assigned.extend(names.map(str::to_owned));
            }
        }
        for step in &document.steps {
            let mut keys = Vec::new();
            for command in step
                .commands
                .iter()
                .filter(|command| command.runs_on(flavour))
            {
                let mut slots = all.in_command(command);
                for answer in &command.answers {
                    slots.extend(all.in_answer(&answer.text).into_iter().map(|mut slot| {
                        slot.placeholder.is_secret |= names_secret(&answer.question);
                        slot
                    }));
                }
                for Slot { placeholder, .. } in slots {
                    keys.push(placeholder.key());
                    let known = all
                        .by_key
                        .entry(placeholder.key())
                        .or_insert(placeholder.clone());
                    known.is_secret |= placeholder.is_secret;
                    let is_used = placeholder.role() != Some(usage::UNUSED);
                    if known.role() == Some(usage::UNUSED) || known.variable.is_none() && is_used {
                        known.variable = placeholder.variable;
                    }
                }
            }
            all.by_step.push(keys);
        }
        for placeholder in all.by_key.values_mut() {
            if placeholder.is_secret && placeholder.role().is_some() {
                placeholder.variable = None;
            }
        }
        all.public.clone_from(&all.by_key);
        for placeholder in all.public.values_mut().filter(|it| it.role().is_some()) {
            placeholder.variable = None;
        }
        all
    }

    pub fn in_command(&self, command: &Command) -> Vec<Slot> {
        let mut slots = self.find(
            &command.text,
            self.flavour == Flavour::Linux && !matches!(command.target, Target::Tool(_)),
        );
        if !slots.is_empty() {
            self.add_roles(command, &mut slots);
        }
        slots
    }

    /// Parses `command` with a numbered marker for each slot, to see where each one ends up.
    fn add_roles(&self, command: &Command, slots: &mut [Slot]) {
        let mut marked = String::new();
        let mut position = 0;
        for (index, slot) in slots.iter().enumerate() {
            marked.extend([
                &command.text[position..slot.range.start],
                "\0",
                &index.to_string(),
                "\0",
            ]);
            position = slot.range.end;
        }
        marked += &command.text[position..];
        let mut assign = |word: &str, role: &str| {
            for index in word
                .split('\0')
                .skip(1)
                .step_by(2)
                .flat_map(str::parse::<usize>)
            {
                let Some(Slot { placeholder, .. }) = slots.get_mut(index) else {
                    continue;
                };
                if role == usage::PASSWORD {
                    placeholder.is_secret = true;
                } else {
                    placeholder
                        .variable
                        .get_or_insert_with(|| format!("({role})"));
                }
            }
        };
        for invocation in syntax::invocations(&marked) {
            for (name, value) in &invocation.assignments {
                let is_login = name == "CLOUDHSM_PIN" || name == "n3fips_password";
                if let Some((user, password)) = value.split_once(':').filter(|_| is_login) {
                    assign(user, "user");
                    assign(password, usage::PASSWORD);
                } else if names_secret(name) {
                    assign(value, usage::PASSWORD);
                }
            }
            let is_own = self.functions.contains(invocation.program())
                || invocation.program().contains('\0');
            let roles = usage::roles(
                &invocation,
                is_own || matches!(command.target, Target::Tool(_)),
            );
            for (word, role) in invocation.words.iter().zip(roles) {
                if let Some(role) = role {
                    assign(word, role);
                }
            }
            for output in &invocation.outputs {
                assign(output, "file");
            }
        }
    }

    pub fn in_answer(&self, text: &str) -> Vec<Slot> {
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
                        self.is_unset(name)
                            && !matches!(quoting, Quoting::Single | Quoting::Literal)
                            && (is_bash || before.is_empty() || before.ends_with([' ', '=', '"']))
                    }
                    _ => true,
                };
                if is_placeholder && quoting != Quoting::Comment && !key(name).is_empty() {
                    slots.push(Slot {
                        placeholder: describe(name, before, after),
                        range: offset + whole.start()..offset + whole.end(),
                        quoting,
                    });
                }
            }
            offset += line.len() + 1;
        }
        slots
    }

    fn is_unset(&self, name: &str) -> bool {
        let standard = regex!(
            r"^(HOME|USER|LOGNAME|PATH|LD_LIBRARY_PATH|PWD|OLDPWD|SHELL|HOSTNAME|RANDOM|SECONDS|",
            r"LINENO|E?UID|IFS|REPLY|OPTARG|PIPESTATUS|BASH\w*|(?i:USERPROFILE|ProgramFiles|",
            r"ProgramData|ERRORLEVEL|LASTEXITCODE|TEMP|CD|true|false|null))$",
        );
        !self.assigned.contains(name) && !standard.is_match(name)
    }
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
        r#"(password[ =]|--pin[ =]|pass:|PIN=\S*:|loginHSM .*-p |"#,
        r#"(loginHSM|createUser|changePswd) +\w+ +(<[^>]*>|\S+) +)["']?$"#,
    );
    Placeholder {
        name: name.trim().to_owned(),
        is_secret: names_secret(name)
            || variable.as_deref().is_some_and(names_secret)
            || password_position.is_match(before) && !after.starts_with(':')
            || regex!(r#"PIN=["']?$"#).is_match(before) && !after.starts_with(':'),
        variable,
    }
}

/// Replaces each slot in `text` with its value, given its key.
pub(crate) fn fill<'a>(text: &str, slots: &[Slot], value_of: impl Fn(&str) -> &'a str) -> String {
    let mut filled = String::new();
    let mut position = 0;
    for slot in slots {
        let value = value_of(&slot.placeholder.key());
        let escaped = value.replace('\'', r"'\''");
        let is_plain = regex!(r"^(~/)?[\w.,:/=@+*-]*$").is_match(value);
        filled += &text[position..slot.range.start];
        filled += &match slot.quoting {
            Quoting::Single => escaped,
            Quoting::Double if is_plain => value.replace("~/", "$HOME/"),
            Quoting::Double => format!("\"'{escaped}'\""),
            // Any other unquoted value may be several words on purpose, such as a list of subnets.
            Quoting::None
                if !is_plain
                    && (slot.placeholder.is_secret
                        || slot.placeholder.variable.is_some()
                            && slot.placeholder.role().is_none()) =>
            {
                format!("'{escaped}'")
            }
            _ => value.to_owned(),
        };
        position = slot.range.end;
    }
    filled + &text[position..]
}

//! `hsm-dojo check`: tests a world with the facts of lessons, written as words.

mod words;

use dojo_base::text::visible;
use dojo_cluster::hsm::is_user_name;
use dojo_lab::{
    course::{Fact, Scene},
    host::{UnsupportedCalls, World, keys},
};
use dojo_lesson::{FACTS, FactKind, Quantifier, UserKind};
use strum::VariantNames;

use self::words::Word;
use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    terminal::{
        screen,
        screen::{CODE_INDENT, Screen},
    },
    world::{lookup, target::Target},
};

/// The facts that need no terminal, as they are written, with what each means.
pub(crate) const FORMS: &[(&str, &str)] = &[
    (
        "state STATE",
        "The cluster's state is STATE, which can be UNINITIALIZED, INITIALIZED, or ACTIVE",
    ),
    (
        "user NAME [type TYPE] [on WHERE]",
        "A user named NAME exists. TYPE can be admin, crypto-user, PRECO, CO, \
         PCO, CU, or AU",
    ),
    (
        "no-other-users NAME...",
        "The HSMs have no users except the ones you list and the built-in appliance user",
    ),
    (
        "officers NUMBER [on WHERE]",
        "There are at least NUMBER crypto officers who aren't locked out",
    ),
    (
        "password NAME is PASSWORD [on WHERE]",
        "The user's password is PASSWORD",
    ),
    ("locked NAME [on WHERE]", "The user is locked out"),
    (
        "failures NAME least NUMBER [on WHERE]",
        "The user has at least NUMBER failed login attempts",
    ),
    (
        "servers-agree WHAT [name NAME]",
        "The HSMs are in sync. WHAT selects what to compare: 'users', 'ids' (user \
         IDs), or 'passwords'. Specify NAME to compare only that user",
    ),
    (
        "key-registered NAME for USE [on WHERE]",
        "The user has registered a public key. USE is 'quorum' for quorum \
         authentication or 'login' for two-factor authentication",
    ),
    (
        "key NAME=VALUE,... [on WHERE]",
        "A key matches every NAME=VALUE pair. NAME is a key attribute (such as \
         'label'), 'owner', 'shared' (a user the key is shared with), or 'quorum' (the number of approvals \
         needed to use the key)",
    ),
    (
        "m-value SERVICE is NUMBER [on WHERE]",
        "The quorum minimum value for SERVICE is NUMBER approvals. SERVICE is 3 for user management or 4 for quorum \
         settings",
    ),
    (
        "enough-approvers",
        "Enough crypto officers have registered signing keys to approve every operation that \
         requires a quorum",
    ),
    (
        "officer-logged-in [on WHERE]",
        "A crypto officer is logged in",
    ),
    ("healthy", "No HSM has a fault"),
    (
        "configured",
        "The CMU configuration lists all of the cluster's HSMs and no others",
    ),
    (
        "cli-configured",
        "The CloudHSM CLI configuration lists one of the cluster's HSMs and points to the cluster's CA certificate, \
         which must be a .crt file in the 'etc' directory",
    ),
    (
        "certificate-right",
        "The client's customerCA.crt file contains the CA certificate that the cluster trusts",
    ),
    (
        "all-simulated",
        "HSM Dojo simulates all the commands and options used so far in this environment",
    ),
];

const STATES: [&str; 3] = ["UNINITIALIZED", "INITIALIZED", "ACTIVE"];

const TYPES: [&str; 7] = ["admin", "crypto-user", "PRECO", "CO", "PCO", "CU", "AU"];

/// Exit status where a fact does not hold.
const DOES_NOT_HOLD: i32 = 1;

type Fields = Vec<(String, String)>;

/// A condition from the command line.
struct Condition {
    /// It's true if any of these is. There are several when the condition allows more than one user type.
    facts: Vec<Fact>,
    /// The `NAME=VALUE` pairs of a `key` condition. Unlike those in a lesson, their values can contain spaces.
    key_conditions: Vec<String>,
    is_negated: bool,
}

/// Runs `hsm-dojo check` and returns the exit status.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let target = Target::new(Subcommand::Check, command_args)?;
    if target.operands.is_empty() {
        return Err(Subcommand::Check.usage_error("missing a condition to check"));
    }
    let (world, mut report) = (target.world()?, String::new());
    screen::print_notice(&describe_unsupported(&world.unsupported));
    for words in &target.operands {
        let wrong = |why| Failure::Usage(format!("{words:?}: {why}"));
        let condition = Condition::parse(words, &world).map_err(wrong)?;
        if let Some(name) = condition.unknown_user(&world) {
            report += &format!(
                "check failed: {} (no HSM has a user named {name})\n",
                visible(words)
            );
        } else if !condition.holds(&world) {
            report += &format!(
                "check failed: {}{}\n",
                visible(words),
                condition.exceptions(&world)
            );
        }
    }
    target.ensure_intact()?;
    Screen::new().print(&report)?;
    Ok(if report.is_empty() { 0 } else { DOES_NOT_HOLD })
}

/// Lists the calls that weren't simulated. Returns an empty string if there were none.
fn describe_unsupported(calls: &UnsupportedCalls) -> String {
    let mut text = match calls.total() {
        0 => return String::new(),
        1 => "1 call wasn't simulated, so the real tools may produce a different result:\n"
            .to_owned(),
        total => format!(
            "{total} calls weren't simulated, so the real tools may produce a different result:\n"
        ),
    };
    for call in calls.listed() {
        let times = if call.count == 1 {
            String::new()
        } else {
            format!(" ({} times)", call.count)
        };
        text += &format!("{CODE_INDENT}{}{times}\n", call.summary);
    }
    if calls.unlisted() > 0 {
        text += &format!("{CODE_INDENT}and {} more\n", calls.unlisted());
    }
    text
}

impl Condition {
    /// Reads a fact. Passwords and labels can contain quotes themselves, so quotes are removed only if the fact makes
    /// no sense with them, or if it's about a key and no key has that label with the quotes.
    fn parse(fact: &str, world: &World) -> Result<Self, String> {
        let unquoted = words::unquoted(fact).and_then(|words| Self::from_words(&words, world));
        match Self::from_words(&words::literal(fact), world) {
            Ok(literal)
                if literal.key_conditions.is_empty() || literal.names_existing_label(world) =>
            {
                Ok(literal)
            }
            Ok(literal) => Ok(unquoted.unwrap_or(literal)),
            Err(_) => unquoted,
        }
    }

    fn names_existing_label(&self, world: &World) -> bool {
        let mut labels = self
            .key_conditions
            .iter()
            .filter(|condition| condition.starts_with("label="));
        labels.any(|label| {
            world
                .cluster
                .nodes()
                .iter()
                .any(|node| keys::has_key_with(node.hsm(), &[label]))
        })
    }

    /// Reads `[not] NAME [VALUE] [FIELD VALUE]...`. The value behind the name is that of the first field.
    fn from_words(written: &[Word], world: &World) -> Result<Self, String> {
        let texts: Vec<_> = written.iter().map(Word::text).collect();
        let words: Vec<_> = texts.iter().map(String::as_str).collect();
        let (is_negated, words) = words
            .strip_prefix(&["not"])
            .map_or((false, &words[..]), |rest| (true, rest));
        let (name, mut rest) = words.split_first().ok_or("the condition is empty.")?;
        let name = if *name == "cluster-state" {
            "state"
        } else {
            name
        };
        let names: Vec<_> = FORMS
            .iter()
            .filter_map(|(form, _)| form.split(' ').next())
            .collect();
        let index = names.iter().position(|known| *known == name);
        let form =
            FORMS[index.ok_or_else(|| lookup::unknown_message("condition", name, &names))?].0;
        let in_lessons = if name == "state" {
            "cluster-state"
        } else {
            name
        };
        let kind = FACTS
            .iter()
            .find(|kind| kind.name == in_lessons)
            .expect("a test reads each form");
        let mut fields = Fields::new();
        match (kind.fields, rest) {
            (["names"], [_, ..]) => {
                fields.push(("names".into(), std::mem::take(&mut rest).join(" ")))
            }
            ([first, ..], [value, others @ ..]) if others.len() % 2 == 0 && *first != "on" => {
                fields.push(((*first).into(), (*value).into()));
                rest = others;
            }
            _ => {}
        }
        for pair in rest.chunks(2) {
            match pair {
                [field, value]
                    if kind.fields.contains(field) && field_of(&fields, field).is_none() =>
                {
                    fields.push(((*field).into(), (*value).into()));
                }
                _ => {
                    return Err(format!(
                        "expected '{form}'. Quote each condition so that it's a single argument. If a value \
                         contains spaces, put a second pair of quotes around the value."
                    ));
                }
            }
        }
        if kind.fields.contains(&"on") && field_of(&fields, "on").is_none() {
            fields.push(("on".into(), "all".into()));
        }
        // An unquoted `on` among the names is more likely a misplaced `on WHERE` than a user.
        let is_name = |name: &str| {
            let is_written = |word: &Word| word.text() == name && (word.is_quoted || name != "on");
            is_user_name(name) && written.iter().any(is_written)
        };
        let mut key_conditions = Vec::new();
        for (field, value) in &mut fields {
            match (field.as_str(), value.as_str()) {
                ("with", text) => {
                    let word = written.iter().find(|word| word.text() == text);
                    key_conditions = word.map(|word| word.items.clone()).unwrap_or_default();
                    keys::check_conditions(&as_strs(&key_conditions)).map_err(|why| {
                        format!(
                            "{why}. If a value contains spaces or commas, put quotes around it."
                        )
                    })?;
                }
                // Without this, `not user bob` would hold for a user who is left on one HSM.
                ("on", "all" | "everywhere") if is_negated => *value = "somewhere".into(),
                ("name" | "names", names) => {
                    if let Some(wrong) = names.split(' ').find(|name| !is_name(name)) {
                        return Err(format!(
                            "{wrong:?} isn't a valid username. Expected '{form}'."
                        ));
                    }
                }
                ("type", word) if !TYPES.contains(&word) => {
                    return Err(lookup::unknown_message("type", word, &TYPES));
                }
                ("on", "all" | "everywhere") => *value = "everywhere".into(),
                ("on", "any" | "somewhere") => *value = "somewhere".into(),
                ("on", address) => {
                    _ = lookup::hsm_index(world, address).map_err(|failure| failure.message())?
                }
                ("is", state) if name == "state" && !STATES.contains(&state) => {
                    return Err(lookup::unknown_message("state", state, &STATES));
                }
                ("service", service) if !["3", "4"].contains(&service) => {
                    return Err(lookup::unknown_message("service", service, &["3", "4"]));
                }
                _ => {}
            }
        }
        Ok(Self {
            facts: read_facts(kind, &fields)?,
            key_conditions,
            is_negated,
        })
    }

    fn holds(&self, world: &World) -> bool {
        self.holds_on(None, world)
    }

    /// Evaluates the condition, on the given HSMs instead of its own if there are any.
    fn holds_on(&self, hsms: Option<&Quantifier>, world: &World) -> bool {
        let holds = |fact: &Fact| match (fact, hsms) {
            (Fact::KeyWith { on, .. }, _) => {
                let conditions = as_strs(&self.key_conditions);
                let nodes = world.cluster.nodes().iter();
                let verdicts = nodes.map(|node| {
                    (
                        node.eni_ip.as_str(),
                        keys::has_key_with(node.hsm(), &conditions),
                    )
                });
                hsms.unwrap_or(on).is_met(&verdicts.collect::<Vec<_>>())
            }
            (_, Some(hsms)) => fact.clone().with_on(hsms.clone()).holds(&Scene {
                world,
                session: None,
            }),
            (_, None) => fact.holds(&Scene {
                world,
                session: None,
            }),
        };
        self.facts.iter().any(holds) != self.is_negated
    }

    /// Returns the user that the condition is about, if no HSM has that user. That's probably a typo, so the condition
    /// fails even when it's negated.
    fn unknown_user(&self, world: &World) -> Option<&str> {
        let (Fact::PasswordIs { name, .. }
        | Fact::LockedOut { name, .. }
        | Fact::Failures { name, .. }
        | Fact::KeyRegistered { name, .. }
        | Fact::ServersAgree {
            name: Some(name), ..
        }) = self.facts.first()?
        else {
            return None;
        };
        let mut users = world
            .cluster
            .nodes()
            .iter()
            .flat_map(|node| node.hsm().users());
        (!users.any(|user| user.name().eq_ignore_ascii_case(name))).then_some(name)
    }

    /// Names the HSMs on which the condition fails, unless it fails on all of them.
    fn exceptions(&self, world: &World) -> String {
        let addresses = world
            .cluster
            .nodes()
            .iter()
            .map(|node| node.eni_ip.as_str());
        let fails =
            |address: &&str| !self.holds_on(Some(&Quantifier::At((*address).to_owned())), world);
        let failing: Vec<_> = addresses.filter(fails).collect();
        let on = self.facts.first().and_then(Fact::on);
        let is_about_all = matches!(on, Some(Quantifier::Everywhere | Quantifier::Somewhere));
        match is_about_all && (1..world.cluster.nodes().len()).contains(&failing.len()) {
            true => format!(" (fails on {})", visible(&failing.join(", "))),
            false => String::new(),
        }
    }
}

/// Reads one fact for each user type that the fields allow.
fn read_facts(kind: &FactKind, fields: &Fields) -> Result<Vec<Fact>, String> {
    let read = |fields: &Fields| Fact::read(kind.name, fields).map_err(|why| why + ".");
    let types = match field_of(fields, "type") {
        None if kind.fields.contains(&"type") => UserKind::VARIANTS,
        Some("admin") => &["CO", "PCO"],
        Some("crypto-user") => &["CU"],
        _ => return Ok(vec![read(fields)?]),
    };
    types
        .iter()
        .map(|user_type| read(&with(fields, "type", user_type)))
        .collect()
}

fn as_strs(texts: &[String]) -> Vec<&str> {
    texts.iter().map(String::as_str).collect()
}

fn field_of<'a>(fields: &'a Fields, name: &str) -> Option<&'a str> {
    fields
        .iter()
        .find(|(field, _)| field == name)
        .map(|(_, value)| value.as_str())
}

/// Returns the fields with another value for one of them.
fn with(fields: &Fields, name: &str, value: &str) -> Fields {
    let others = fields.iter().filter(|(field, _)| field != name).cloned();
    others
        .chain([(name.to_owned(), value.to_owned())])
        .collect()
}

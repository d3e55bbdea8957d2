//! `hsm-dojo check`: tests whether a saved world (simulated environment) meets conditions such as
//! `user admin on all`.
//!
//! Each condition is parsed into the same [`Fact`] type that lesson goals use.

mod found;
mod found_in_account;
mod names;
mod unknown;
mod words;

use dojo_base::text::escape_control;
use dojo_cluster::{cloud::Cluster, hsm::is_valid_user_name};
use dojo_lab::course::Scene;
use dojo_lesson::{FACTS, Fact, FactKind, Quantifier, UserKind};
use dojo_world::{UnsupportedCalls, World, keys, review::Review};
use strum::VariantNames;

use self::words::Word;
use crate::{
    args::{
        lookup,
        options::{CommandArgs, Subcommand},
    },
    commands::{client_files::with_real_files, target::Target},
    failure::Failure,
    terminal::screen::{self, CODE_INDENT, Screen},
};

/// The syntax and help text for each condition. Conditions that need a terminal session are only
/// available in lessons, because `check` has no session.
pub(crate) const FORMS: &[(&str, &str)] = &[
    (
        "state STATE",
        "The cluster's state is STATE, which can be UNINITIALIZED, INITIALIZED, or ACTIVE. An \
         activated cluster counts as ACTIVE even if its HSMs are down or changing",
    ),
    (
        "user NAME [type TYPE] [on WHERE]",
        "A user named NAME exists. TYPE can be admin, crypto-user, PRECO, CO, PCO, CU, or AU",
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
        "The HSMs are in sync. WHAT selects what to compare: 'users', 'ids' (user IDs), or \
         'passwords'. Specify NAME to compare only that user",
    ),
    (
        "key-registered NAME for USE [on WHERE]",
        "The user has registered a public key. USE is 'quorum' for quorum authentication or \
         'login' for two-factor authentication",
    ),
    (
        "key NAME=VALUE,... [on WHERE]",
        "A key matches every NAME=VALUE pair. NAME is a key attribute (such as 'label'), 'owner', \
         'shared' (a user the key is shared with), 'unshared' (one that it isn't), or 'quorum' \
         (the number of approvals needed to use the key)",
    ),
    (
        "m-value SERVICE is NUMBER [on WHERE]",
        "The quorum minimum value for SERVICE is NUMBER approvals. SERVICE is 3 for user \
         management or 4 for quorum settings",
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
    (
        "production-ready",
        "The 'review' command finds nothing that must be fixed. If it couldn't make every check on \
         a copy of a real cluster, the exit status is 3",
    ),
    (
        "hsms COUNT [zone ZONE]",
        "The cluster has COUNT active HSMs. Write 3 for exactly three, or 3+ for at least three",
    ),
    (
        "zones COUNT",
        "The cluster has active HSMs in COUNT Availability Zones",
    ),
    (
        "clusters COUNT",
        "The account has COUNT clusters that aren't deleted or being deleted",
    ),
    (
        "cluster-deleted [ID]",
        "The cluster with this ID, or any cluster, is deleted or being deleted",
    ),
    (
        "ingress SOURCE [ports PORTS] [group ID]",
        "Rules for exactly this CIDR block or security group open all of the TCP ports. The \
         defaults are 2223-2225 and the cluster's group",
    ),
    (
        "no-ingress SOURCE [ports PORTS] [group ID]",
        "None of the ports is open to all of SOURCE, by one rule or several together",
    ),
    (
        "group-attached [ID]",
        "The client instance is in this security group, or in the cluster's",
    ),
    (
        "retention COUNT",
        "The cluster keeps its backups for COUNT days",
    ),
    (
        "backups COUNT [state STATE] [region REGION] [id ID]",
        "The account has COUNT matching backups. STATE can be 'ready' (the default), 'protected' \
         (never expires), 'unprotected', or 'deleted'",
    ),
    (
        "key-store NAME [state STATE]",
        "An AWS KMS custom key store exists. STATE can be 'connected' or 'disconnected'",
    ),
    ("healthy", "No HSM has a fault"),
    (
        "configured",
        "The CMU configuration lists all of the cluster's HSMs and no others",
    ),
    (
        "cli-configured",
        "The CloudHSM CLI configuration lists one of the cluster's HSMs and points to the \
         cluster's CA certificate, which must be a .crt file in the 'etc' directory",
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

const USER_TYPES: [&str; 7] = ["admin", "crypto-user", "PRECO", "CO", "PCO", "CU", "AU"];

/// The quorum service IDs: 3 for user management and 4 for quorum settings.
const SERVICES: [&str; 2] = ["3", "4"];

/// Exit status if any condition isn't met.
const EXIT_FAILED: i32 = 1;

/// Exit status if no condition fails, but a call wasn't simulated or a copy lacks a fact.
pub(super) const EXIT_INCONCLUSIVE: i32 = 3;

/// A fact's field names and values, as [`Fact::parse`] expects them.
type Fields = Vec<(String, String)>;

struct Condition {
    /// The alternative facts, any one of which satisfies the condition. There can be several
    /// because a fact names one user type, while a condition such as `user bob` allows any type.
    facts: Vec<Fact>,
    /// The `NAME=VALUE` pairs in a `key` condition. These values can contain spaces, unlike the
    /// ones in a lesson's key conditions.
    key_conditions: Vec<String>,
    is_negated: bool,
}

/// Runs `hsm-dojo check`, printing a line for each condition that isn't met.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let allow_unsimulated = command_args.allow_unsimulated;
    let target = Target::new(Subcommand::Check, command_args)?;
    if target.operands.is_empty() {
        return Err(Subcommand::Check.usage_error("missing a condition to check"));
    }
    evaluate(&target, None, allow_unsimulated)
}

/// Checks the conditions in `target`'s operands, which may be empty, and returns the exit status.
/// If `unsimulated` is given, only those calls count, instead of all that the world has recorded.
pub(crate) fn evaluate(
    target: &Target,
    unsimulated: Option<UnsupportedCalls>,
    mut allow_unsimulated: bool,
) -> Result<i32, Failure> {
    let (mut world, directory) = target.world_and_directory()?;
    if let Some(calls) = unsimulated {
        world.unsupported.replace_calls(calls);
    }
    let cluster = target.cluster(&world)?;
    screen::print_notice(&describe_unsupported(&world.unsupported));

    let mut failures = Vec::new();
    let mut unknowns = Vec::new();
    let mut relies_on_review = false;
    for text in &target.operands {
        let condition = Condition::parse(text, cluster)
            .map_err(|reason| Failure::Usage(format!("{text:?}: {reason}")))?;
        // An explicit condition decides whether skipped calls are acceptable.
        allow_unsimulated |= matches!(condition.facts.as_slice(), [Fact::AllSimulated]);
        let is_review = matches!(condition.facts.as_slice(), [Fact::ProductionReady]);
        relies_on_review |= is_review && !condition.is_negated;
        let world = if is_review {
            &with_real_files(&world, directory.as_ref())
        } else {
            &world
        };
        let gap = world.import.as_ref().and_then(|_| {
            let is_found = condition.is_met(world, cluster) != condition.is_negated;
            unknown::gap(&condition, is_found, world, cluster)
        });
        // Finding nothing to fix doesn't show that a real cluster has nothing.
        let is_open = is_review && condition.is_negated && world.import.is_some();
        if let Some(gap) = gap {
            unknowns.push(format!(
                "{text:?} is inconclusive. {}. {}",
                gap.reason, gap.advice
            ));
        } else if is_open && !condition.is_met(world, cluster) {
            relies_on_review = true;
        } else if let Some(problem) = names::find_unknown(&condition, world, cluster) {
            failures.push((format!("{text} ({problem})"), None));
        } else if !condition.is_met(world, cluster) {
            let hsms = condition.describe_failing_hsms(world, cluster);
            failures.push((
                format!("{text}{hsms}"),
                found::describe(&condition, world, cluster),
            ));
        }
    }

    let is_review_inconclusive = relies_on_review
        && world.import.is_some()
        && Review::of_cluster(&world, cluster).is_inconclusive();

    target.ensure_intact()?;
    for (failure, found) in &failures {
        Screen::new().print(&format!("check failed: {}\n", escape_control(failure)))?;
        // Scripts read standard output, so it has only one line for each failure.
        if let Some(found) = found {
            screen::print_notice(&format!("Found {}.", escape_control(found)));
        }
    }
    for unknown in &unknowns {
        screen::print_notice(&escape_control(unknown));
    }
    if !failures.is_empty() {
        return Ok(EXIT_FAILED);
    }
    if !unknowns.is_empty() {
        return Ok(EXIT_INCONCLUSIVE);
    }
    if is_review_inconclusive {
        screen::print_notice(
            "The result is inconclusive, because the review couldn't make every check on this copy \
             of a real cluster. To see which ones it skipped, run 'hsm-dojo review'.",
        );
        return Ok(EXIT_INCONCLUSIVE);
    }
    if world.unsupported.is_empty() || allow_unsimulated {
        return Ok(0);
    }
    screen::print_notice(
        "The result is inconclusive. If the skipped calls don't affect it, add --allow-unsimulated.",
    );
    Ok(EXIT_INCONCLUSIVE)
}

/// Lists the recorded calls to features that aren't simulated. Returns an empty string if there
/// were none.
pub(super) fn describe_unsupported(calls: &UnsupportedCalls) -> String {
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
    /// Parses a condition, working out whether any quotes are literal characters or delimiters.
    ///
    /// Passwords and labels can contain quotes, so quotes are first treated as literal. They're
    /// treated as delimiters if that parse fails or produces a `key` condition that doesn't name an
    /// existing label.
    fn parse(text: &str, cluster: &Cluster) -> Result<Self, String> {
        let unquoted = words::unquoted(text).and_then(|words| Self::from_words(&words, cluster));
        let Ok(literal) = Self::from_words(&words::literal(text), cluster) else {
            return unquoted;
        };

        if literal.key_conditions.is_empty() || literal.names_existing_label(cluster) {
            Ok(literal)
        } else {
            Ok(unquoted.unwrap_or(literal))
        }
    }

    fn names_existing_label(&self, cluster: &Cluster) -> bool {
        let nodes = cluster.nodes();
        self.key_conditions
            .iter()
            .filter(|condition| condition.starts_with("label="))
            .any(|label| {
                nodes
                    .iter()
                    .any(|node| keys::has_key_with(node.hsm(), &[label]))
            })
    }

    /// Parses words of the form `[not] NAME [VALUE] [FIELD VALUE]...`.
    fn from_words(words: &[Word], cluster: &Cluster) -> Result<Self, String> {
        let owned_texts: Vec<_> = words.iter().map(Word::text).collect();
        let texts = as_strs(&owned_texts);
        let (is_negated, texts) = match texts.as_slice() {
            ["not", rest @ ..] => (true, rest),
            all => (false, all),
        };
        let (name, arguments) = texts.split_first().ok_or("the condition is empty.")?;
        let (form, kind) = find_form(name)?;
        let mut fields = parse_fields(kind, form, arguments)?;

        let mut key_conditions = Vec::new();
        for (field, value) in &mut fields {
            match (field.as_str(), value.as_str()) {
                ("with", text) => key_conditions = parse_key_conditions(text, words)?,
                ("name" | "names", names) if kind.name != "key-store" => {
                    check_user_names(names, words, form)?;
                }
                ("type", user_type) if !USER_TYPES.contains(&user_type) => {
                    return Err(lookup::unknown_message("type", user_type, &USER_TYPES));
                }
                // A negated condition must be false on every HSM. Otherwise, `not user bob` would
                // pass while one HSM still has that user.
                ("on", "all" | "everywhere") if is_negated => *value = "somewhere".into(),
                ("on", "all" | "everywhere") => *value = "everywhere".into(),
                ("on", "any" | "somewhere") => *value = "somewhere".into(),
                ("on", address) => {
                    lookup::hsm_index(cluster, address).map_err(|failure| failure.message())?;
                }
                ("is", state) if kind.name == "cluster-state" && !STATES.contains(&state) => {
                    return Err(lookup::unknown_message("state", state, &STATES));
                }
                ("service", service) if !SERVICES.contains(&service) => {
                    return Err(lookup::unknown_message("service", service, &SERVICES));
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

    fn is_met(&self, world: &World, cluster: &Cluster) -> bool {
        self.is_met_on(None, world, cluster)
    }

    /// Returns `true` if the condition is met. `hsms`, if provided, overrides the condition's `on`
    /// clause, which selects the HSMs to check.
    fn is_met_on(&self, hsms: Option<&Quantifier>, world: &World, cluster: &Cluster) -> bool {
        let scene = Scene {
            world,
            cluster,
            session: None,
        };
        let is_true = |fact: &Fact| match (fact, hsms) {
            (Fact::KeyWith { on, .. }, _) => {
                let conditions = as_strs(&self.key_conditions);
                let results: Vec<_> = cluster
                    .nodes()
                    .iter()
                    .map(|node| {
                        let has_key = keys::has_key_with(node.hsm(), &conditions);
                        (node.eni_ip.as_str(), has_key)
                    })
                    .collect();
                hsms.unwrap_or(on).is_met(&results)
            }
            (_, Some(hsms)) => fact.clone().with_on(hsms.clone()).is_true(&scene),
            (_, None) => fact.is_true(&scene),
        };
        self.facts.iter().any(is_true) != self.is_negated
    }

    /// Lists the HSMs where the condition isn't met, formatted as a suffix for the failure message.
    /// Returns an empty string if the condition fails on every HSM or targets one specific HSM.
    fn describe_failing_hsms(&self, world: &World, cluster: &Cluster) -> String {
        let nodes = cluster.nodes();
        let failing: Vec<_> = nodes
            .iter()
            .map(|node| node.eni_ip.as_str())
            .filter(|&address| {
                !self.is_met_on(Some(&Quantifier::At(address.to_owned())), world, cluster)
            })
            .collect();

        let on = self.facts.first().and_then(Fact::on);
        let is_cluster_wide = matches!(on, Some(Quantifier::Everywhere | Quantifier::Somewhere));
        if is_cluster_wide && !failing.is_empty() && failing.len() < nodes.len() {
            format!(" (fails on {})", failing.join(", "))
        } else {
            String::new()
        }
    }
}

/// Looks up a condition by name and returns its syntax (from [`FORMS`]) and its `FactKind`.
fn find_form(name: &str) -> Result<(&'static str, &'static FactKind), String> {
    // Lessons call the `state` condition `cluster-state`. Both names are accepted here.
    let (condition_name, fact_name) = match name {
        "state" | "cluster-state" => ("state", "cluster-state"),
        _ => (name, name),
    };

    let names: Vec<_> = FORMS
        .iter()
        .filter_map(|(form, _)| form.split(' ').next())
        .collect();
    let Some(index) = names.iter().position(|name| *name == condition_name) else {
        return Err(lookup::unknown_message("condition", condition_name, &names));
    };
    let (form, _) = FORMS[index];
    let kind = FACTS
        .iter()
        .find(|kind| kind.name == fact_name)
        .expect("every condition in FORMS should have a matching fact");
    Ok((form, kind))
}

/// Parses arguments of the form `[VALUE] [FIELD VALUE]...`. A leading value belongs to the fact's
/// first field, and `on` defaults to `all`. `form` is the syntax to show in an error message.
fn parse_fields(kind: &FactKind, form: &str, arguments: &[&str]) -> Result<Fields, String> {
    let mut fields = Fields::new();
    let pairs = match (kind.fields, arguments) {
        (["names"], [_, ..]) => {
            fields.push(("names".into(), arguments.join(" ")));
            &[]
        }
        ([first, ..], [value, rest @ ..]) if rest.len() % 2 == 0 && *first != "on" => {
            fields.push(((*first).into(), (*value).into()));
            rest
        }
        _ => arguments,
    };

    for pair in pairs.chunks(2) {
        if let [field, value] = pair
            && kind.fields.contains(field)
            && field_value(&fields, field).is_none()
        {
            fields.push(((*field).into(), (*value).into()));
        } else {
            return Err(format!(
                "expected '{form}'. Quote each condition so that it's a single argument. If a \
                 value contains spaces, put a second pair of quotes around the value."
            ));
        }
    }

    if kind.fields.contains(&"on") && field_value(&fields, "on").is_none() {
        fields.push(("on".into(), "all".into()));
    }
    Ok(fields)
}

/// Splits `text` into the `NAME=VALUE` pairs of a `key` condition and validates them. The split is
/// taken from the matching entry in `words`, because `text` doesn't show which commas were quoted.
fn parse_key_conditions(text: &str, words: &[Word]) -> Result<Vec<String>, String> {
    let conditions = words
        .iter()
        .find(|word| word.text() == text)
        .map(|word| word.items.clone())
        .unwrap_or_default();
    keys::validate_condition_list(&as_strs(&conditions)).map_err(|reason| {
        format!("{reason}. If a value contains spaces or commas, put quotes around it.")
    })?;
    Ok(conditions)
}

/// Checks that each of the space-separated `names` is a valid username and was typed as a separate
/// word. For example, a quoted `"alice bob"` is rejected.
fn check_user_names(names: &str, words: &[Word], form: &str) -> Result<(), String> {
    for name in names.split(' ') {
        // An unquoted `on` among the names is more likely a misplaced `on WHERE` than a user.
        let is_own_word = words
            .iter()
            .any(|word| word.text() == name && (word.is_quoted || name != "on"));
        if !is_valid_user_name(name) || !is_own_word {
            return Err(format!(
                "{name:?} isn't a valid username. Expected '{form}'."
            ));
        }
    }
    Ok(())
}

/// Parses `fields` into facts, one for each user type that would satisfy the condition.
fn read_facts(kind: &FactKind, fields: &Fields) -> Result<Vec<Fact>, String> {
    let read = |fields: &Fields| Fact::parse(kind.name, fields).map_err(|reason| reason + ".");
    let types = match field_value(fields, "type") {
        None if kind.fields.contains(&"type") => UserKind::VARIANTS,
        Some("admin") => &["CO", "PCO"],
        Some("crypto-user") => &["CU"],
        _ => return Ok(vec![read(fields)?]),
    };
    types
        .iter()
        .map(|user_type| read(&with_field(fields, "type", user_type)))
        .collect()
}

fn as_strs(texts: &[String]) -> Vec<&str> {
    texts.iter().map(String::as_str).collect()
}

fn field_value<'a>(fields: &'a Fields, name: &str) -> Option<&'a str> {
    fields
        .iter()
        .find(|(field, _)| field == name)
        .map(|(_, value)| value.as_str())
}

fn with_field(fields: &Fields, name: &str, value: &str) -> Fields {
    let others = fields.iter().filter(|(field, _)| field != name).cloned();
    others
        .chain([(name.to_owned(), value.to_owned())])
        .collect()
}

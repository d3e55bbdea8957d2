//! Derives an AWS API operation's command-line options from the operation table, and parses them
//! (`docs/reference/cluster-setup.md` §11.2).

use super::{
    Version,
    failure::Failure,
    help::{self, HELP},
    ingress::{self, Shortcut},
    paging::PageOption,
    scan::{Arity, Parsed, Spec, scan, take_positional},
};
use crate::service::{
    logs,
    table::{Member, Operation, Service, Shape, kebab_case},
};

/// The options given after the operation name, in command-line order.
pub(super) type Options = Vec<Parsed<Meaning>>;

/// What an option does, such as setting a request member or controlling pagination.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Meaning {
    /// Sets a request member to the option's value, or to `true` if the option is a Boolean flag.
    Member(&'static Member),
    /// Sets a Boolean request member to `false`, as in `--no-<name>`.
    Negated(&'static Member),
    Page(PageOption),
    Ingress(Shortcut),
    /// `--cli-input-json`, which supplies any request members not set by other options.
    InputJson,
    NotSimulated,
}

impl Meaning {
    /// Returns `false` if using the option always results in a "not simulated" notice.
    pub(super) fn is_simulated(self) -> bool {
        self != Self::NotSimulated
            && self
                .member()
                .is_none_or(|member| member.missing_feature.is_none())
    }

    pub(super) fn member(self) -> Option<&'static Member> {
        match self {
            Self::Member(member) | Self::Negated(member) => Some(member),
            _ => None,
        }
    }
}

/// Returns `true` for a structure whose only member is a Boolean named `Value`. The AWS CLI exposes
/// such an EC2 structure as a pair of flags, `--<name>` and `--no-<name>`.
fn is_wrapped_boolean(shape: Shape) -> bool {
    matches!(
        shape,
        Shape::Structure([Member {
            name: "Value",
            shape: Shape::Boolean,
            ..
        }])
    )
}

pub(super) fn specs(operation: &Operation, version: Version) -> Vec<Spec<Meaning>> {
    let mut specs = Vec::new();
    let mut add = |name: &str, arity, meaning| {
        specs.push(Spec {
            name: name.to_owned(),
            arity,
            meaning,
        });
    };

    for member in operation
        .members
        .iter()
        .filter(|member| member.exists_in(version.era()))
    {
        let name = kebab_case(member.name);
        let arity = match member.shape {
            Shape::Boolean => Arity::Zero,
            Shape::List { .. } => Arity::Any,
            shape if operation.service == Service::Ec2 && is_wrapped_boolean(shape) => {
                Arity::ZeroOrOne
            }
            _ => Arity::One,
        };
        add(&name, arity, Meaning::Member(member));
        if matches!(arity, Arity::Zero | Arity::ZeroOrOne) && !operation.is_tail() {
            add(&format!("no-{name}"), Arity::Zero, Meaning::Negated(member));
        }
    }

    if operation.is_tail() {
        return specs;
    }
    if ingress::applies_to(operation) {
        for (name, shortcut) in Shortcut::ALL {
            add(name, Arity::One, Meaning::Ingress(shortcut));
        }
    }
    add("cli-input-json", Arity::One, Meaning::InputJson);
    add("cli-input-yaml", Arity::One, Meaning::NotSimulated);
    if operation.paging.is_some() {
        for (name, arity, option) in PageOption::ALL {
            add(name, arity, Meaning::Page(option));
        }
    }
    add(
        "generate-cli-skeleton",
        Arity::ZeroOrOne,
        Meaning::NotSimulated,
    );
    specs
}

pub(super) fn not_simulated(option: &str) -> Failure {
    Failure::NotSimulated(format!("the AWS CLI option --{option}"))
}

/// Parses an operation's options. `words` is the command line without the global options, the
/// service name, or the operation name.
pub(super) fn parse(
    operation: &Operation,
    words: &[String],
    version: Version,
) -> Result<Options, Failure> {
    let specs = specs(operation, version);
    let (mut options, mut unknown) = scan(words, &specs)?;
    let mut first_value = take_positional(&mut unknown);
    if first_value.as_deref() == Some(HELP) {
        return Err(help::operation(operation, version));
    }
    if let Some(name) = operation.operand() {
        let missing = || Failure::Usage(format!("the following arguments are required: {name}"));
        options.push(Parsed {
            name: name.to_owned(),
            meaning: Meaning::Member(&logs::members::GROUP),
            values: vec![first_value.take().ok_or_else(missing)?],
        });
    }
    let has = |meaning| options.iter().any(|option| option.meaning == meaning);
    if let Some(option) = options
        .iter()
        .find(|option| option.meaning == Meaning::NotSimulated)
    {
        return Err(not_simulated(&option.name));
    }

    // Don't report a required Boolean as missing here, since either `--x` or `--no-x` can set it.
    // The same goes for any member that `--cli-input-json` might set. Request validation checks
    // both cases later.
    let needs_option = |member: &Member| {
        member.is_required && member.shape != Shape::Boolean && !has(Meaning::InputJson)
    };
    let missing: Vec<String> = operation
        .members
        .iter()
        .filter(|member| needs_option(member) && !has(Meaning::Member(member)))
        .map(|member| format!("--{}", kebab_case(member.name)))
        .collect();
    if !missing.is_empty() {
        return Err(Failure::Usage(format!(
            "the following arguments are required: {}",
            missing.join(", ")
        )));
    }

    // The real parser consumes the first positional argument to check whether it's `help`, so that
    // argument comes last in the list of unknown ones.
    unknown.extend(first_value);
    if !unknown.is_empty() {
        return Err(Failure::Unknown(unknown));
    }

    for member in operation
        .members
        .iter()
        .filter(|member| is_wrapped_boolean(member.shape))
    {
        if has(Meaning::Member(member)) && has(Meaning::Negated(member)) {
            let name = kebab_case(member.name);
            let text = format!(
                "Cannot specify both the \"--{name}\" option and the \"--no-{name}\" option."
            );
            return Err(Failure::Value(text));
        }
    }
    Ok(options)
}

pub(super) fn last_value(options: &Options, meaning: Meaning) -> Option<&str> {
    options
        .iter()
        .rfind(|option| option.meaning == meaning)
        .map(Parsed::value)
}

/// Builds the notice text for an unsimulated `feature`, naming the command-line option that set
/// `member` and therefore required the feature.
pub(super) fn describe_missing_feature(
    options: &Options,
    member: &Member,
    feature: &str,
) -> String {
    let setter = options
        .iter()
        .rfind(|option| option.meaning.member() == Some(member));
    if let Some(Parsed { name, .. }) = setter {
        return if member.missing_feature.is_some() {
            format!("{feature}, so it can't handle --{name}")
        } else {
            format!("{feature}, so it can't handle this --{name} value")
        };
    }

    let source_group = options
        .iter()
        .rfind(|option| option.meaning == Meaning::Ingress(Shortcut::SourceGroup));
    let name = match source_group {
        Some(option) if member.name == ingress::PERMISSIONS => &option.name,
        _ => "cli-input-json",
    };
    format!("{feature}, so it can't handle this --{name} value")
}

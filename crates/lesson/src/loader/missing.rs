//! The default messages that tell a learner which part of a goal isn't met.
//!
//! They're used when the author omits the `because` field. Each message is the exact negation of
//! its condition, so it's accurate whenever the condition isn't met.

use crate::{
    AwsFact, CmuMode, Comparison, EventPattern, Fact, Goal, KeyPurpose, Place, PromptName,
    Quantifier, Stream,
    events::{ANY_ACTION, EVENTS},
};

/// Returns the Markdown message for an unmet goal, or `None` if the author has to write one.
pub(super) fn default_message(goal: &Goal) -> Option<String> {
    let message = match goal {
        Goal::Fact(fact) => fact_is_false(fact)?,
        Goal::Event(pattern) => event_not_seen(pattern),
        Goal::NoneOf(goals) => match goals.as_slice() {
            [Goal::Fact(fact)] => fact_is_true(fact)?,
            _ => return None,
        },
        Goal::AllOf(_) | Goal::AnyOf(_) | Goal::WithMessage(..) => return None,
    };
    Some(add_name_placeholders(&message))
}

/// Turns a name such as `@deputy` into the placeholder `{@deputy}`. When the message is displayed,
/// the placeholder is replaced with the name that the learner chose for that user.
fn add_name_placeholders(message: &str) -> String {
    let segments: Vec<String> = message
        .split('`')
        .map(|segment| {
            if segment.starts_with('@') {
                format!("{{{segment}}}")
            } else {
                segment.to_owned()
            }
        })
        .collect();
    segments.join("`")
}

/// Returns the message for a fact that should be true but isn't.
#[expect(clippy::too_many_lines, reason = "a flat table of messages")]
fn fact_is_false(fact: &Fact) -> Option<String> {
    Some(match fact {
        Fact::ClusterState(state) => format!("The cluster isn't in the `{state}` state."),
        Fact::UserExists {
            name,
            user_type,
            on,
        } => match on {
            Quantifier::Everywhere => {
                format!("The `{user_type}` user `{name}` is missing from at least one HSM.")
            }
            _ => format!(
                "There's no `{user_type}` user named `{name}`{}.",
                negative_scope(on)
            ),
        },
        Fact::Milestone(milestone) => milestone.unmet_message().to_owned(),
        Fact::MilestoneOf(..) | Fact::KeyWith { .. } => return None,
        Fact::NoOtherUsers(_) => "At least one HSM has a user that shouldn't be there.".to_owned(),
        Fact::LockedOut { name, on } => format!("`{name}` isn't locked out{}.", negative_scope(on)),
        Fact::UserId { name, id, on } => {
            format!("`{name}` doesn't have user ID {id}{}.", negative_scope(on))
        }
        Fact::Failures { name, min: 1, on } => format!(
            "`{name}` doesn't have a failed login attempt{}.",
            negative_scope(on)
        ),
        Fact::Failures { name, min, on } => {
            format!(
                "`{name}` hasn't reached {min} consecutive failed login attempts{}.",
                negative_scope(on)
            )
        }
        Fact::Officers { min, on } => {
            let place = match on {
                Quantifier::Everywhere => "On at least one HSM".to_owned(),
                Quantifier::Somewhere => "On every HSM".to_owned(),
                Quantifier::At(address) => format!("On `{address}`"),
            };
            match min {
                1 => format!("{place}, no crypto officer can log in."),
                min => format!("{place}, fewer than {min} crypto officers can log in."),
            }
        }
        Fact::OfficerLoggedIn(Quantifier::Everywhere) => {
            "At least one HSM has no crypto officer logged in.".to_owned()
        }
        Fact::OfficerLoggedIn(on) => {
            format!("No crypto officer is logged in{}.", negative_scope(on))
        }
        Fact::PasswordIs { name, on, .. } => format!(
            "`{name}` doesn't have the expected password{}.",
            negative_scope(on)
        ),
        Fact::PasswordIsPlaceholder { name } => {
            format!("The password for `{name}` isn't enclosed in angle brackets.")
        }
        Fact::ClientWorks(client) => format!("{} can't use the cluster.", client.title()),
        Fact::Installed(name) => format!("`{name}` isn't installed."),
        Fact::LocalFile(name) => format!("Your local home directory doesn't have `{name}`."),
        Fact::TestBackups(count) => format!("The number of test backups must be {count}."),
        Fact::Region(region) => format!("The cluster isn't in `{region}`."),
        Fact::CliVersion(version) => format!("CloudHSM CLI {version} isn't installed."),
        Fact::PasswordIsWellKnown { name } => format!("`{name}` has no well-known password."),
        Fact::PasswordIsMiscopied { name } => {
            format!("The password for `{name}` has no quotation marks or long dashes.")
        }
        Fact::HsmsInSync {
            comparison,
            name: Some(name),
        } => match comparison {
            Comparison::Ids => format!("`{name}` doesn't have the same user ID on every HSM."),
            Comparison::Passwords => {
                format!("`{name}` doesn't have the same password on every HSM.")
            }
            Comparison::Users => {
                format!(
                    "`{name}` is missing from some HSMs or doesn't have the same user type on all \
                     of them."
                )
            }
        },
        Fact::HsmsInSync {
            comparison,
            name: None,
        } => match comparison {
            Comparison::Ids => "The HSMs don't all have the same users and user IDs.".to_owned(),
            Comparison::Passwords => {
                "The HSMs don't all have the same users and passwords.".to_owned()
            }
            Comparison::Users => "The HSMs don't all have the same users.".to_owned(),
        },
        Fact::Configured => {
            "The HSMs in CMU's configuration file don't match the HSMs in the cluster.".to_owned()
        }
        Fact::CliConfigured => {
            "CloudHSM CLI isn't configured for this cluster. It needs both the IP address of an \
             HSM in the cluster and the cluster's issuing certificate."
                .to_owned()
        }
        Fact::CertificateInstalled => {
            "The client instance doesn't have this cluster's issuing certificate.".to_owned()
        }
        Fact::TrustAnchor(path) => format!("The cluster's issuing certificate isn't at `{path}`."),
        Fact::Copied { path, directory } => {
            format!("There's no copy of `{path}` in `{directory}`.")
        }
        Fact::SshKeyUnprotected => "Your SSH key file is readable only by you.".to_owned(),
        Fact::LinesSaved(text) => {
            format!("You haven't saved a file in which every line contains `{text}`.")
        }
        Fact::FileWith {
            name: Some(name),
            not_older_than: Some(other),
            ..
        } => {
            format!("The file `{name}` is missing or is older than `{other}`.")
        }
        Fact::FileWith {
            name: Some(name),
            text,
            ..
        } if text.is_empty() => {
            format!("There's no file named `{name}` in your home directory on the client instance.")
        }
        Fact::FileWith {
            name: Some(name),
            text,
            ..
        } => format!("The file `{name}` doesn't contain `{text}`."),
        Fact::FileWith {
            name: None, text, ..
        } => format!("No file on the client instance contains `{text}`."),
        Fact::KeyRegistered {
            name,
            file: Some(file),
            ..
        } => {
            format!("`{name}` hasn't registered the key in `{file}`.")
        }
        Fact::KeyRegistered {
            name, purpose, on, ..
        } => {
            let purpose = match purpose {
                KeyPurpose::Quorum => "quorum",
                KeyPurpose::Login => "two-factor",
            };
            format!(
                "`{name}` hasn't registered a key for {purpose} authentication{}.",
                negative_scope(on)
            )
        }
        Fact::MValue { service, value, on } => {
            let purpose = match service {
                3 => " (user management)",
                4 => " (quorum settings)",
                _ => "",
            };
            format!(
                "The quorum minimum value for service {service}{purpose} isn't set to {value}{}.",
                negative_scope(on)
            )
        }
        Fact::HasToken { approvals: 0, .. } => {
            "Your session doesn't have a quorum token on every HSM.".to_owned()
        }
        Fact::HasToken { approvals, .. } => {
            let plural = if *approvals == 1 { "" } else { "s" };
            format!(
                "Your session doesn't have a quorum token with {approvals} approval{plural} on \
                 every HSM."
            )
        }
        Fact::AllSimulated => {
            "You used a command or option that HSM Dojo doesn't simulate.".to_owned()
        }
        Fact::AllHealthy => "At least one HSM isn't healthy.".to_owned(),
        Fact::ProductionReady => {
            "The production readiness review found something that you must fix.".to_owned()
        }
        Fact::BinaryFile(name) => format!("`{name}` is missing, or it isn't a binary file."),
        Fact::PublicKeyOf { label, file } => {
            format!("`{file}` doesn't contain the public key for `{label}`.")
        }
        Fact::CommonName { file, name } => {
            format!("`{file}` doesn't have the common name `{name}`.")
        }
        Fact::AltName { file, name } => {
            format!("`{file}` doesn't have a subject alternative name for `{name}`.")
        }
        Fact::IssuedBy { file, ca } => format!("`{file}` wasn't issued by the CA in `{ca}`."),
        Fact::MtlsRootKey(file) => {
            format!("`{file}` isn't the private key of a registered mutual TLS trust anchor.")
        }
        Fact::Aws(fact) => aws_fact_is_false(fact),
        Fact::FaultPlanned { .. }
        | Fact::KeyUnchanged { .. }
        | Fact::OfCluster(..)
        | Fact::FileDigest { .. }
        | Fact::PrivateKey(_)
        | Fact::Setting(..)
        | Fact::Certificate { .. }
        | Fact::InCluster(..)
        | Fact::Review { .. }
        | Fact::ServerNumber { .. }
        | Fact::CanRestoreUser
        | Fact::EnoughApprovers
        | Fact::Approvers(_)
        | Fact::StillExists(_)
        | Fact::OriginalKeyWith { .. }
        | Fact::PasswordUnchanged { .. }
        | Fact::NoOtherShares { .. }
        | Fact::PrivateKeyAsPublic => return None,
        Fact::Connected(on) => match on {
            Quantifier::Everywhere => {
                "You aren't connected to every HSM in the cluster.".to_owned()
            }
            Quantifier::Somewhere => "You aren't connected to any HSM.".to_owned(),
            Quantifier::At(address) => format!("You aren't connected to the HSM at `{address}`."),
        },
        Fact::TopProgram(program) if program == "shell" => {
            "You aren't at a shell prompt.".to_owned()
        }
        Fact::TopProgram(program) => {
            format!("{} isn't running in this terminal.", display_name(program))
        }
        Fact::OnMachine(Place::Laptop) => "You aren't on your local computer.".to_owned(),
        Fact::OnMachine(Place::Instance) => "You aren't on the client instance.".to_owned(),
        Fact::InDirectory(directory) => format!("Your current directory isn't `{directory}`."),
        Fact::AtPrompt(PromptName::Command) => {
            "The terminal is still waiting for you to answer a prompt.".to_owned()
        }
        Fact::AtPrompt(_) => return None,
        Fact::Mode(CmuMode::Limited) => return None,
        Fact::Mode(mode) => format!("CMU isn't in {mode} mode."),
        Fact::LoggedIn => "You aren't logged in on every HSM.".to_owned(),
        Fact::LoggedInAsOfficer(on) => format!(
            "You aren't logged in as a crypto officer{}.",
            negative_scope(on)
        ),
        Fact::LoggedInElsewhere { name, .. } => {
            format!("`{name}` isn't logged in from another terminal.")
        }
        Fact::LoggedInAs {
            name,
            user_type,
            on,
        } => {
            format!(
                "You aren't logged in as the `{user_type}` user `{name}`{}.",
                negative_scope(on)
            )
        }
    })
}

fn aws_fact_is_false(fact: &AwsFact) -> String {
    let within = |place: &Option<String>| {
        place
            .as_ref()
            .map_or(String::new(), |place| format!(" in `{place}`"))
    };
    match fact {
        AwsFact::Hsms { zone, count, .. } => {
            format!("The number of active HSMs{} must be {count}.", within(zone))
        }
        AwsFact::Zones(count) => {
            format!("The number of Availability Zones with an active HSM must be {count}.")
        }
        AwsFact::HsmExists(id) => format!("The HSM `{id}` isn't active."),
        AwsFact::Clusters(count) => format!("The number of clusters must be {count}."),
        AwsFact::Restored(_) => "No restored cluster has an active HSM.".to_owned(),
        AwsFact::ClusterDeleted(_) => "You haven't deleted the cluster yet.".to_owned(),
        AwsFact::Ingress(traffic) => format!(
            "The security group doesn't open the required ports to `{}`.",
            traffic.source
        ),
        AwsFact::NoIngress(traffic) => format!(
            "The security group still allows traffic from `{}`.",
            traffic.source
        ),
        AwsFact::MembersOnly => {
            "The HSM ports are open beyond the cluster's security group.".to_owned()
        }
        AwsFact::GroupAttached(_) => {
            "The client instance isn't in the required security group.".to_owned()
        }
        AwsFact::Retention { days, .. } => format!("Backups must be kept for {days} days."),
        AwsFact::Backups {
            region,
            state,
            count,
            ..
        } => format!(
            "The number of {state} backups{} must be {count}.",
            within(region)
        ),
        AwsFact::KeyStore { name, state: None } => format!("There's no key store named `{name}`."),
        AwsFact::KeyStore {
            name,
            state: Some(state),
        } => format!("The key store `{name}` isn't {state}."),
    }
}

/// Returns the message for a fact that should be false but isn't.
fn fact_is_true(fact: &Fact) -> Option<String> {
    Some(match fact {
        Fact::UserExists {
            name,
            user_type,
            on,
        } => match on {
            Quantifier::Somewhere => format!("The `{user_type}` user `{name}` still exists."),
            _ => format!(
                "The `{user_type}` user `{name}` still exists{}.",
                positive_scope(on)
            ),
        },
        Fact::LockedOut { name, on } => format!("`{name}` is locked out{}.", positive_scope(on)),
        Fact::Failures { name, on, .. } => {
            format!("`{name}` has failed login attempts{}.", positive_scope(on))
        }
        Fact::TopProgram(program) if program == "shell" => {
            "You're still at the shell prompt.".to_owned()
        }
        Fact::TopProgram(program) => format!("{} is still running.", display_name(program)),
        Fact::LoggedInAs { name, on, .. } => {
            format!("`{name}` is still logged in{}.", positive_scope(on))
        }
        Fact::OfficerLoggedIn(on) => {
            format!("A crypto officer is still logged in{}.", positive_scope(on))
        }
        Fact::LoggedInElsewhere { name, .. } => {
            format!("`{name}` is still logged in from another terminal.")
        }
        Fact::PasswordIs { name, .. } => format!("`{name}` still has the old password."),
        Fact::PasswordIsPlaceholder { name } => {
            format!("The password for `{name}` still includes the angle brackets.")
        }
        Fact::PasswordIsMiscopied { name } => {
            format!("The password for `{name}` still has quotation marks or long dashes.")
        }
        Fact::PasswordIsWellKnown { name } => format!("`{name}` has a well-known password."),
        Fact::KeyRegistered { name, on, .. } => {
            format!("`{name}` still has a registered key{}.", positive_scope(on))
        }
        _ => return None,
    })
}

/// Returns a program's product name, falling back to its command name formatted as Markdown code.
fn display_name(program: &str) -> String {
    match program {
        "cloudhsm-cli" => "CloudHSM CLI".to_owned(),
        "cloudhsm_mgmt_util" => "CMU".to_owned(),
        "key_mgmt_util" => "KMU".to_owned(),
        "powershell" => "PowerShell".to_owned(),
        other => format!("`{other}`"),
    }
}

/// Returns a suffix that says which HSMs a negative sentence applies to, such as " on every HSM".
/// `Quantifier::Somewhere` needs no suffix, because "Alice isn't locked out" already implies "on
/// any HSM".
fn negative_scope(on: &Quantifier) -> String {
    match on {
        Quantifier::Everywhere => " on every HSM".to_owned(),
        Quantifier::Somewhere => String::new(),
        Quantifier::At(address) => format!(" on `{address}`"),
    }
}

/// Returns a suffix that says which HSMs an affirmative sentence applies to, such as " on at least
/// one HSM".
fn positive_scope(on: &Quantifier) -> String {
    match on {
        Quantifier::Everywhere => " on every HSM".to_owned(),
        Quantifier::Somewhere => " on at least one HSM".to_owned(),
        Quantifier::At(address) => format!(" on `{address}`"),
    }
}

fn event_not_seen(pattern: &EventPattern) -> String {
    let field = |key: &str| {
        pattern
            .fields
            .iter()
            .find(|(name, _)| name == key)
            .map(|(_, value)| value.as_str())
    };
    let user = field("user").map_or("a user".to_owned(), |user| format!("`{user}`"));
    let by = field("by").map_or(String::new(), |by| format!(" while logged in as `{by}`"));
    let hsm = |preposition: &str| {
        field("address").map_or(String::new(), |address| {
            format!(" {preposition} `{address}`")
        })
    };
    let program = field("program").map_or("the tool".to_owned(), display_name);

    let action = match (pattern.stream, pattern.name.as_str()) {
        (Stream::Keyboard, "status-read") if field("failed") == Some("true") => {
            "checked the exit status of a failed command".to_owned()
        }
        (Stream::Keyboard, name) => {
            let kind = EVENTS.iter().find(|kind| kind.name == name);
            let action = kind.map_or(ANY_ACTION, |kind| kind.action);
            let fill = |(index, part): (usize, &str)| match part {
                _ if index.is_multiple_of(2) => part.to_owned(),
                "program" => program.clone(),
                "user" => user.clone(),
                "by" => by.clone(),
                preposition => hsm(preposition),
            };
            action.split(['{', '}']).enumerate().map(fill).collect()
        }
        (Stream::AuditLog, "CN_LOGIN") => {
            let user = field("user").map_or(String::new(), |user| format!(" as `{user}`"));
            let verb = if field("response") == Some("0") {
                "logged in"
            } else {
                "made the required login attempt"
            };
            format!("{verb}{user}{}", hsm("on"))
        }
        _ => ANY_ACTION.to_owned(),
    };

    match &pattern.after {
        Some(_) => format!("In this step, you haven't {action} yet."),
        None => format!("You haven't {action} yet."),
    }
}

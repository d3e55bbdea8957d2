//! Words what is missing of a goal, for parts without a sentence of the author.
//!
//! Each sentence is the opposite of its part, so it is true whenever the part is missing.

use crate::{EventPattern, Fact, Goal, Quantifier, ROAD, Stream};

/// Returns a sentence for what is missing, in Markdown; `None` for a part that needs words of the author.
pub(super) fn sentence(goal: &Goal) -> Option<String> {
    // A name that the learner may have chosen is filled in where the sentence is shown.
    let open = |part: &str| if part.starts_with('@') { format!("{{{part}}}") } else { part.to_owned() };
    Some(plain_sentence(goal)?.split('`').map(open).collect::<Vec<_>>().join("`"))
}

fn plain_sentence(goal: &Goal) -> Option<String> {
    match goal {
        Goal::Holds(fact) => opposite(fact),
        Goal::Happened(pattern) => Some(not_yet(pattern)),
        Goal::NoneOf(goals) => match goals.as_slice() {
            [Goal::Holds(fact)] => present(fact),
            _ => None,
        },
        Goal::AllOf(_) | Goal::AnyOf(_) | Goal::Worded(..) => None,
    }
}

/// Says that a fact does not hold.
fn opposite(fact: &Fact) -> Option<String> {
    Some(match fact {
        Fact::ClusterState(state) => format!("The cluster is not `{state}`."),
        Fact::UserIs { name, user_type, on } => match on {
            Quantifier::Everywhere => format!("Not every HSM has `{name}` as a `{user_type}`."),
            Quantifier::Somewhere => format!("There is no `{user_type}` called `{name}`."),
            Quantifier::At(address) => format!("`{address}` has no `{user_type}` called `{name}`."),
        },
        Fact::Road(name) => ROAD.iter().find(|(known, _)| known == name)?.1.to_owned(),
        Fact::KeyWith { .. } => return None,
        Fact::NoOtherUsers(_) => "At least one HSM has another user.".to_owned(),
        Fact::LockedOut { name, on } => format!("`{name}` is not locked{}.", not_on(on)),
        Fact::Failures { name, least, on } => {
            format!("`{name}` has fewer than {least} failed logins in a row{}.", not_on(on))
        }
        Fact::Officers { least, on } => {
            let place = match on {
                Quantifier::Everywhere => "on at least one HSM".to_owned(),
                Quantifier::Somewhere => "on every HSM".to_owned(),
                Quantifier::At(address) => format!("on `{address}`"),
            };
            match least {
                1 => format!("No officer can log in {place}."),
                least => format!("Fewer than {least} officers can log in {place}."),
            }
        }
        Fact::OfficerLoggedIn(on) => format!("No officer is logged in{}.", not_on(on)),
        Fact::PasswordIs { name, on, .. } => match on {
            Quantifier::Everywhere => format!("`{name}` does not have that password on every HSM."),
            Quantifier::Somewhere => format!("`{name}` does not have that password."),
            Quantifier::At(address) => format!("`{name}` does not have that password on `{address}`."),
        },
        Fact::PasswordIsPlaceholder { name } => format!("The password of `{name}` is not in angle brackets."),
        Fact::ServersAgree { what, name: Some(name) } => match what.as_str() {
            "ids" => format!("Not every HSM has `{name}` with the same id."),
            "passwords" => format!("Not every HSM has `{name}` with the same password."),
            _ => format!("Not every HSM has the same `{name}`."),
        },
        Fact::ServersAgree { what, name: None } => match what.as_str() {
            "ids" => "The HSMs do not have the same users with the same ids.".to_owned(),
            "passwords" => "The HSMs do not have the same users with the same passwords.".to_owned(),
            _ => "The HSMs do not have the same users.".to_owned(),
        },
        Fact::Configured => "The configuration does not list exactly the HSMs of this cluster.".to_owned(),
        Fact::CliConfigured => {
            "The configuration of CloudHSM CLI does not have an HSM of this cluster and the right certificate."
                .to_owned()
        }
        Fact::CertificateRight => "The issuing certificate on the instance is not that of the cluster.".to_owned(),
        Fact::TrustAnchor(path) => format!("`{path}` is not the issuing certificate of the cluster."),
        Fact::Copied { path, folder } => format!("There is no copy of `{path}` in `{folder}`."),
        Fact::KeyUnprotected => "Only you may read the key file for `ssh`.".to_owned(),
        Fact::LinesSaved(text) => format!("There is no file in which every line has `{text}`."),
        Fact::FileWith { name: Some(name), newer: Some(other), .. } => format!("`{name}` is older than `{other}`."),
        Fact::FileWith { name: Some(name), text, .. } if text.is_empty() => {
            format!("There is no file `{name}` in your folder on the client instance.")
        }
        Fact::FileWith { name: Some(name), text, .. } => format!("The file `{name}` does not have `{text}`."),
        Fact::FileWith { name: None, text, .. } => format!("No file of the client instance has `{text}`."),
        Fact::KeyRegistered { name, file: Some(file), .. } => {
            format!("The key in `{file}` is not the one that `{name}` has registered.")
        }
        Fact::KeyRegistered { name, purpose, on, .. } => {
            let purpose = if purpose == "quorum" { "quorum" } else { "its login" };
            format!("`{name}` has not registered a key for {purpose}{}.", not_on(on))
        }
        Fact::MValue { service, value, on } => {
            format!("The m value of service {service} is not {value}{}.", not_on(on))
        }
        Fact::HasToken { approvals: 0, .. } => "This login has no token on at least one HSM.".to_owned(),
        Fact::HasToken { approvals, .. } => {
            format!("This login has no token that {approvals} officers have approved, on at least one HSM.")
        }
        Fact::AllSimulated => "You used a command or option that HSM Dojo doesn't simulate.".to_owned(),
        Fact::EachHealthy => "Not every HSM is healthy.".to_owned(),
        Fact::Planned { .. }
        | Fact::ServerNumber { .. }
        | Fact::Restorable
        | Fact::EnoughApprovers
        | Fact::PrivateKeyAsPublic => return None,
        Fact::Connected(on) => match on {
            Quantifier::Everywhere => "The utility is not connected to all HSMs of the cluster.".to_owned(),
            Quantifier::Somewhere => "The utility is not connected to any HSM.".to_owned(),
            Quantifier::At(address) => format!("The utility is not connected to `{address}`."),
        },
        Fact::TopProgram(program) if program == "shell" => "You are not in the shell.".to_owned(),
        Fact::TopProgram(program) => format!("{} is not running in this terminal.", tool(program)),
        Fact::OnMachine(machine) if machine == "laptop" => "You are not on your own computer.".to_owned(),
        Fact::OnMachine(_) => "You are not on the client instance.".to_owned(),
        Fact::InFolder(folder) => format!("The current folder is not `{folder}`."),
        Fact::AtPrompt(prompt) if prompt == "command" => "A question of the utility is still open.".to_owned(),
        Fact::AtPrompt(_) => return None,
        Fact::Mode(mode) if mode == "limited" => return None,
        Fact::Mode(mode) => format!("The utility is not in {mode} mode."),
        Fact::LoggedIn => "Not every server has somebody logged in.".to_owned(),
        Fact::OfficerHere(on) => format!("No officer is logged in here{}.", not_on(on)),
        Fact::LoggedInElsewhere { name, .. } => format!("`{name}` is not logged in from another terminal."),
        Fact::LoggedInAs { name, user_type, on } => match on {
            Quantifier::Everywhere => format!("`{name}` is not logged in as `{user_type}` on every server."),
            Quantifier::Somewhere => format!("`{name}` is not logged in as `{user_type}`."),
            Quantifier::At(address) => format!("`{name}` is not logged in as `{user_type}` on `{address}`."),
        },
    })
}

/// Says that a fact holds.
fn present(fact: &Fact) -> Option<String> {
    Some(match fact {
        Fact::UserIs { name, user_type, on } => match on {
            Quantifier::Everywhere => format!("Every HSM has `{name}` as a `{user_type}`."),
            Quantifier::Somewhere => format!("There is still a `{user_type}` called `{name}`."),
            Quantifier::At(address) => format!("`{address}` still has a `{user_type}` called `{name}`."),
        },
        Fact::LockedOut { name, on } => format!("`{name}` is locked{}.", on_some(on)),
        Fact::Failures { name, on, .. } => format!("`{name}` has failed logins{}.", on_some(on)),
        Fact::TopProgram(program) if program == "shell" => "You are in the shell.".to_owned(),
        Fact::TopProgram(program) => format!("{} is still running.", tool(program)),
        Fact::LoggedInAs { name, on, .. } => format!("`{name}` is still logged in{}.", on_some(on)),
        Fact::OfficerLoggedIn(on) => format!("An officer is still logged in{}.", on_some(on)),
        Fact::LoggedInElsewhere { name, .. } => format!("`{name}` is still logged in from another terminal."),
        Fact::PasswordIs { name, .. } => format!("`{name}` still has the old password."),
        Fact::PasswordIsPlaceholder { name } => format!("The password of `{name}` is still in angle brackets."),
        Fact::KeyRegistered { name, on, .. } => format!("`{name}` still has a registered key{}.", on_some(on)),
        _ => return None,
    })
}

/// Returns the name of a tool at the beginning of a sentence.
fn tool(program: &str) -> &'static str {
    if program == "cloudhsm-cli" { "CloudHSM CLI" } else { "The management utility" }
}

fn not_on(on: &Quantifier) -> String {
    match on {
        Quantifier::Everywhere => " on every HSM".to_owned(),
        Quantifier::Somewhere => String::new(),
        Quantifier::At(address) => format!(" on `{address}`"),
    }
}

fn on_some(on: &Quantifier) -> String {
    match on {
        Quantifier::Everywhere => " on every HSM".to_owned(),
        Quantifier::Somewhere => " on at least one HSM".to_owned(),
        Quantifier::At(address) => format!(" on `{address}`"),
    }
}

/// Says that an event has not happened.
fn not_yet(pattern: &EventPattern) -> String {
    let field = |key: &str| pattern.fields.iter().find(|(name, _)| name == key).map(|(_, value)| value.as_str());
    let user = field("user").map_or(String::new(), |user| format!(" of `{user}`"));
    let by = field("by").map_or(String::new(), |by| format!(" by `{by}`"));
    let at = field("address").map_or(String::new(), |address| format!(" on `{address}`"));
    let program = tool(field("program").unwrap_or_default());
    let what = match (pattern.stream, pattern.name.as_str()) {
        (Stream::Keyboard, "connected") => "You have not connected to the client instance".to_owned(),
        (Stream::Keyboard, "program-started") => format!("{program} has not started"),
        (Stream::Keyboard, "program-ended") => format!("{program} has not been left in the way that is asked"),
        (Stream::Keyboard, "script-ended") => format!("{program} has not read its lines from a here-document"),
        (Stream::Keyboard, "status-read") => match field("failed") {
            Some("true") => "You have not asked for the exit status of a command that has failed".to_owned(),
            _ => "You have not asked for the exit status of a command".to_owned(),
        },
        (Stream::Keyboard, "users-listed") => format!("The users{at} have not been listed"),
        (Stream::Keyboard, "server-info-shown") => {
            format!("`info` has not been used{}", field("address").map_or(String::new(), |at| format!(" for `{at}`")))
        }
        (Stream::Keyboard, "hsm-info-shown") => "`getHSMInfo` has not been used".to_owned(),
        (Stream::Keyboard, "certificate-saved") => "No such certificate has been saved".to_owned(),
        (Stream::Keyboard, "user-created") => format!("The creation{user} has not succeeded{by}{at}"),
        (Stream::Keyboard, "user-deleted") => format!("The deletion{user} has not succeeded{by}{at}"),
        (Stream::Keyboard, "user-synced") => format!("The copy{user} has not succeeded{at}"),
        (Stream::Keyboard, "password-set") => format!("A change of the password{user} has not succeeded{by}{at}"),
        (Stream::AuditLog, "CN_LOGIN") => format!("The audit log has no such login{user}{at}"),
        _ => "That has not happened".to_owned(),
    };
    match &pattern.after {
        Some(_) => format!("{what} since the steps before."),
        None => format!("{what} yet."),
    }
}

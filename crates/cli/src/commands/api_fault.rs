//! `hsm-dojo fault FILE api`, which injects and clears faults in the AWS API.

use dojo_base::text::escape_control;
use dojo_cluster::service::{ApiFault, ApiFaultKind, table::OPERATIONS};
use dojo_machine::Flavour;
use dojo_store::{handle::WorldHandle, settings::Settings};
use dojo_world::World;

use crate::{args::lookup, failure::Failure, terminal::screen};

/// The syntax and help text for each change.
pub(crate) const CHANGES: &[(&str, &str)] = &[
    (
        "api throttles [OPERATION] TIMES",
        "Throttle the next TIMES requests to CloudHSM or KMS, or only those for an operation such \
         as CreateHsm. Each retry counts as a request",
    ),
    (
        "api fails [OPERATION] TIMES",
        "Answer those requests with a server error instead",
    ),
    ("api healthy", "Clear the API's faults"),
];

/// Applies the change that `words`, the arguments after `api`, describe.
pub(super) fn run(settings: Settings, words: &[&str]) -> Result<i32, Failure> {
    let fault = match words {
        ["healthy"] => None,
        _ => Some(parse(words)?),
    };
    let (mut handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
    handle.update(&mut lab, |lab| {
        let mut world = lab.world().clone();
        world.ensure_account();
        if let Some(account) = world.cluster.account_mut() {
            set(&mut account.api_faults, fault);
        }
        lab.set_world(world);
    })?;
    screen::print_notice(
        summary(lab.world())
            .as_deref()
            .unwrap_or("The API is healthy."),
    );
    Ok(0)
}

/// Adds `fault`, replacing one that differs only in its count. `None` clears all faults.
fn set(faults: &mut Vec<ApiFault>, fault: Option<ApiFault>) {
    match fault {
        Some(fault) => {
            faults.retain(|old| old.kind != fault.kind || old.operation != fault.operation);
            faults.push(fault);
        }
        None => faults.clear(),
    }
}

/// Lists the pending API faults on one line, if there are any.
pub(super) fn summary(world: &World) -> Option<String> {
    let faults: Vec<_> = world
        .account()?
        .api_faults
        .iter()
        .map(ApiFault::to_string)
        .collect();
    (!faults.is_empty()).then(|| format!("API faults: {}", escape_control(&faults.join("; "))))
}

fn parse(words: &[&str]) -> Result<ApiFault, Failure> {
    let unrecognized = || {
        let forms: Vec<_> = CHANGES.iter().map(|(syntax, _)| *syntax).collect();
        Failure::Usage(format!(
            "unrecognized API fault {:?}. Use one of these: {}.",
            words.join(" "),
            forms.join(", ")
        ))
    };
    let (kind, operation, times) = match *words {
        [kind, times] => (kind, None, times),
        [kind, operation, times] => (kind, Some(operation), times),
        _ => return Err(unrecognized()),
    };
    Ok(ApiFault {
        kind: match kind {
            "throttles" => ApiFaultKind::Throttles,
            "fails" => ApiFaultKind::Fails,
            _ => return Err(unrecognized()),
        },
        operation: operation.map(operation_name).transpose()?,
        times: times.parse().map_err(|_| {
            Failure::Usage(format!(
                "{times:?} isn't a valid count. Specify how many requests should fail (1 or more), \
                 as in 'api throttles CreateHsm 2'."
            ))
        })?,
    })
}

/// Accepts either an API name (`CreateHsm`) or an AWS CLI command (`create-hsm`).
fn operation_name(word: &str) -> Result<String, Failure> {
    let operations = || {
        OPERATIONS
            .iter()
            .filter(|operation| ApiFault::applies_to(operation.service))
    };
    operations()
        .find(|operation| operation.name == word || operation.command() == word)
        .map(|operation| operation.name.to_owned())
        .ok_or_else(|| {
            let names = operations().map(|operation| operation.name).collect();
            lookup::unknown_error("operation", word, names)
        })
}

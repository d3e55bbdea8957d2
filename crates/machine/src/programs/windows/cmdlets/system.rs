//! Commands of PowerShell for services and the clock (`docs/reference/host.md` 14.3).

use super::call::{Definition, Failure, Given, Refusal};
use crate::{
    kernel::context::ProgramContext, support::wildcards::matches, system::services::Service,
};

const fn service(
    name: &'static str,
    aliases: &'static [&'static str],
    run: fn(&Given, &mut ProgramContext) -> Result<(), Refusal>,
) -> Definition {
    let values = &["Name", "DisplayName"];
    Definition {
        name,
        aliases,
        values,
        positions: 1,
        switches: &["Force", "PassThru"],
        reads: true,
        run,
    }
}

pub(super) const TABLE: &[Definition] = &[
    service("Get-Service", &["gsv"], get_service),
    service("Start-Service", &["sasv"], |given, context| {
        change(given, &[true], context)
    }),
    service("Stop-Service", &["spsv"], |given, context| {
        change(given, &[false], context)
    }),
    service("Restart-Service", &[], |given, context| {
        change(given, &[false, true], context)
    }),
    Definition {
        name: ".Status",
        aliases: &[],
        values: &[],
        positions: 0,
        switches: &[],
        reads: true,
        run: |given, context| {
            for service in named(given, context)? {
                let runs = context.machine().runs_since(service).is_some();
                context.line(status(runs));
            }
            Ok(())
        },
    },
    Definition {
        name: "Get-Date",
        aliases: &[],
        values: &["Format"],
        positions: 0,
        switches: &[],
        reads: false,
        run: |given, context| {
            let now = context.now();
            if let Some(format) = given.get("Format") {
                let parts = [
                    ("yyyy", "%Y"),
                    ("MM", "%m"),
                    ("dd", "%d"),
                    ("HH", "%H"),
                    ("mm", "%M"),
                    ("ss", "%S"),
                ];
                let text = parts.iter().fold(format.to_owned(), |text, (name, part)| {
                    text.replace(name, &now.format(part))
                });
                if text.contains(char::is_alphabetic) {
                    return Err(Refusal::Unsupported(format!("Get-Date -Format {format}")));
                }
                context.line(&text);
                return Ok(());
            }
            context.line(&now.format("\n%A, %B %-d, %Y %-I:%M:%S %p\n\n"));
            Ok(())
        },
    },
];

/// Returns the services that the parameter names.
fn named(given: &Given, context: &ProgramContext) -> Result<Vec<&'static Service>, Refusal> {
    if let Some(title) = given.get("DisplayName") {
        return Ok(context
            .services()
            .filter(|service| matches(title, service.title))
            .collect());
    }
    let names = match (given.get("Name"), &given.input) {
        (Some(names), _) => names,
        // In the list of a command before it, the name is the second word.
        (None, Some(list)) => {
            let names = list
                .lines()
                .filter_map(|line| line.split_whitespace().nth(1));
            return Ok(names.filter_map(|name| context.service(name)).collect());
        }
        (None, None) => return Ok(context.services().collect()),
    };
    let mut found = Vec::new();
    for name in names.split(',').map(str::trim) {
        if name.contains(['*', '?']) {
            found.extend(
                context
                    .services()
                    .filter(|service| matches(name, service.name)),
            );
            continue;
        }
        found.push(context.service(name).ok_or_else(|| {
            let words = format!("Cannot find any service with service name '{name}'.");
            Failure::new(
                words,
                "ObjectNotFound",
                name,
                "ServiceCommandException",
                "NoServiceFoundForGivenName",
            )
        })?);
    }
    Ok(found)
}

fn status(runs: bool) -> &'static str {
    if runs { "Running" } else { "Stopped" }
}

fn get_service(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    let machine = context.machine();
    let row =
        |status: &str, name: &str, title: &str| format!("{status:<8} {name:<18} {title:<38}\n");
    let services = named(given, context)?;
    if services.is_empty() {
        return Ok(());
    }
    let rows: String = services
        .into_iter()
        .map(|service| {
            row(
                status(machine.runs_since(service).is_some()),
                service.name,
                service.title,
            )
        })
        .collect();
    context.print(&format!(
        "\n{}{}{rows}\n\n",
        row("Status", "Name", "DisplayName"),
        row("------", "----", "-----------")
    ));
    Ok(())
}

/// Starts services, or stops them, or both.
fn change(given: &Given, runs: &[bool], context: &mut ProgramContext) -> Result<(), Refusal> {
    if given.input.is_none() && given.get("DisplayName").is_none() {
        given.needs("Name")?;
    }
    for service in named(given, context)? {
        for starts in runs {
            let is_so = context.machine().runs_since(service).is_some() == *starts;
            if !is_so {
                context.set_service(service, *starts);
            }
        }
    }
    Ok(())
}

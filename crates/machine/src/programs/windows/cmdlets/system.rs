//! Cmdlets that manage services and display the date (`docs/reference/host.md` §14.3).

use super::{
    definition::{Definition, Parameters},
    error::{CmdletError, ErrorRecord},
};
use crate::{
    kernel::context::ProgramContext, support::wildcards::matches, system::services::Service,
};

/// The .NET date format specifiers that `Get-Date` supports, and their `strftime` equivalents.
const DATE_SPECIFIERS: [(&str, &str); 6] = [
    ("yyyy", "%Y"),
    ("MM", "%m"),
    ("dd", "%d"),
    ("HH", "%H"),
    ("mm", "%M"),
    ("ss", "%S"),
];

/// Defines one of the `*-Service` cmdlets, which all take the same parameters.
const fn service_cmdlet(
    name: &'static str,
    aliases: &'static [&'static str],
    run: fn(&Parameters, &mut ProgramContext) -> Result<(), CmdletError>,
) -> Definition {
    Definition {
        name,
        aliases,
        parameters: &["Name", "DisplayName"],
        positional_count: 1,
        switches: &["Force", "PassThru"],
        reads_input: true,
        run,
    }
}

pub(super) const TABLE: &[Definition] = &[
    service_cmdlet("Get-Service", &["gsv"], get_service),
    service_cmdlet("Start-Service", &["sasv"], |params, context| {
        set_running(params, &[true], context)
    }),
    service_cmdlet("Stop-Service", &["spsv"], |params, context| {
        set_running(params, &[false], context)
    }),
    service_cmdlet("Restart-Service", &[], |params, context| {
        set_running(params, &[false, true], context)
    }),
    Definition {
        name: ".Status",
        aliases: &[],
        parameters: &[],
        positional_count: 0,
        switches: &[],
        reads_input: true,
        run: |params, context| {
            for service in selected_services(params, context)? {
                let is_running = context.machine().running_since(service).is_some();
                context.print_line(status(is_running));
            }
            Ok(())
        },
    },
    Definition {
        name: "Get-Date",
        aliases: &[],
        parameters: &["Format"],
        positional_count: 0,
        switches: &[],
        reads_input: false,
        run: get_date,
    },
];

fn get_date(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let now = context.now();
    let Some(format) = params.get("Format") else {
        context.print_line(&now.format("\n%A, %B %-d, %Y %-I:%M:%S %p\n\n"));
        return Ok(());
    };

    let mut text = format.to_owned();
    for (dotnet, strftime) in DATE_SPECIFIERS {
        text = text.replace(dotnet, &now.format(strftime));
    }
    // Reject any leftover letters, since they could be specifiers that aren't simulated.
    if text.contains(char::is_alphabetic) {
        return Err(CmdletError::Unsupported(format!(
            "Get-Date -Format {format}"
        )));
    }
    context.print_line(&text);
    Ok(())
}

/// Returns the services selected by `-DisplayName`, `-Name`, or the pipeline input, in that order
/// of precedence. If none of those is given, returns every service.
fn selected_services(
    params: &Parameters,
    context: &ProgramContext,
) -> Result<Vec<&'static Service>, CmdletError> {
    if let Some(title) = params.get("DisplayName") {
        return Ok(context
            .services()
            .filter(|service| matches(title, service.title))
            .collect());
    }
    let names = match (params.get("Name"), &params.input) {
        (Some(names), _) => names,
        // The input is a `Get-Service` table, with the service name in the second column.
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
            ErrorRecord::new(
                format!("Cannot find any service with service name '{name}'."),
                "ObjectNotFound",
                name,
                "ServiceCommandException",
                "NoServiceFoundForGivenName",
            )
        })?);
    }
    Ok(found)
}

fn status(is_running: bool) -> &'static str {
    if is_running { "Running" } else { "Stopped" }
}

fn get_service(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let machine = context.machine();
    let row =
        |status: &str, name: &str, title: &str| format!("{status:<8} {name:<18} {title:<38}\n");
    let services = selected_services(params, context)?;
    if services.is_empty() {
        return Ok(());
    }

    let rows: String = services
        .into_iter()
        .map(|service| {
            row(
                status(machine.running_since(service).is_some()),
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

/// Starts or stops each selected service, applying `states` in order. `true` starts the service and
/// `false` stops it, so `[false, true]` is a restart.
fn set_running(
    params: &Parameters,
    states: &[bool],
    context: &mut ProgramContext,
) -> Result<(), CmdletError> {
    if params.input.is_none() && params.get("DisplayName").is_none() {
        params.require("Name")?;
    }

    for service in selected_services(params, context)? {
        for &should_run in states {
            let is_running = context.machine().running_since(service).is_some();
            if is_running != should_run {
                context.set_service_running(service, should_run);
            }
        }
    }
    Ok(())
}

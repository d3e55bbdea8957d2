//! `hsm-dojo audit`: prints the audit logs in a state file, as the log service delivers them or as JSON
//! (`docs/reference/hsm-model.md` 10).

use dojo_base::{saved, text::visible};
use dojo_cluster::{
    hsm::{AuditEvent, SessionHandle},
    hsm_text,
};
use dojo_lab::{
    host::World,
    view,
    view::{AuditFilter, AuditRow},
};
use serde::Serialize;

use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    terminal::screen::Screen,
    world::{lookup, target::Target},
};

/// One record as JSON. Fields that a record lacks are left out.
#[derive(Serialize)]
struct Record {
    hsm: String,
    /// Unix time in microseconds.
    usecs: u64,
    sequence: u64,
    reboot_counter: u32,
    opcode: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    opcode_number: Option<u16>,
    session: SessionHandle,
    response: u16,
    response_text: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    user_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    user_type: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    key_handle: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    public_key_handle: Option<u32>,
}

/// Runs `hsm-dojo audit` and returns the exit status.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let (json, target) = (
        command_args.json,
        Target::new(Subcommand::Audit, command_args)?,
    );
    let world = target.world()?;
    let log = log(&world, target.address()?)?;
    let printed = if json {
        data(&world, &log)
    } else {
        raw(&world, &log)
    };
    Screen::new().print(&printed).map(|()| 0)
}

/// Returns the records of all HSMs, sorted by time, or those of the HSM at an address.
fn log<'a>(world: &'a World, address: Option<&str>) -> Result<Vec<AuditRow<'a>>, Failure> {
    let hsm = address
        .map(|address| lookup::hsm_index(world, address))
        .transpose()?;
    Ok(view::audit(
        world,
        &AuditFilter {
            hsm,
            ..AuditFilter::default()
        },
        usize::MAX,
    )
    .0)
}

/// Formats records as the log service delivers them. Control characters in user names are made visible.
fn raw(world: &World, log: &[AuditRow]) -> String {
    let shown = |line: &str| line.split('\t').map(visible).collect::<Vec<_>>().join("\t") + "\n";
    view::raw(world, log)
        .trim_end()
        .lines()
        .map(shown)
        .collect()
}

/// Formats records as JSON, one object on each line.
fn data(world: &World, log: &[AuditRow]) -> String {
    let mut text = String::new();
    for AuditRow { hsm, event } in log {
        let AuditEvent {
            at,
            sequence,
            reboot_counter,
            opcode,
            session,
            response,
            about,
            keys,
        } = event;
        let record = Record {
            hsm: world.cluster.nodes()[*hsm].hsm().id().to_owned(),
            usecs: at.unix_micros(),
            sequence: *sequence,
            reboot_counter: *reboot_counter,
            opcode: opcode.name().to_owned(),
            opcode_number: opcode.number(),
            session: *session,
            response: response.code,
            response_text: hsm_text::response_text(response).to_owned(),
            user_name: about.as_ref().map(|(name, _)| name.to_string()),
            user_type: about
                .as_ref()
                .map(|(_, user_type)| user_type.audit_name().to_owned()),
            key_handle: keys.map(|(secret, _)| secret),
            public_key_handle: keys.map(|(_, public)| public),
        };
        text += &saved::write(&record);
        text += "\n";
    }
    text
}

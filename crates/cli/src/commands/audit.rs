//! `hsm-dojo audit`: prints the HSM audit logs as JSON, or in the format used by CloudWatch Logs
//! (`docs/reference/hsm-model.md` §10).

use dojo_base::{saved, text::escape_control};
use dojo_cluster::{
    cloud::Cluster,
    hsm::{AuditEvent, SessionHandle},
    hsm_text,
};
use dojo_view::{AuditFilter, AuditRow};
use serde::Serialize;

use crate::{
    args::{
        lookup,
        options::{CommandArgs, Subcommand},
    },
    commands::target::Target,
    failure::Failure,
    terminal::screen::Screen,
};

/// One audit log record, as a line of `--json` output. Fields that don't apply are omitted.
#[derive(Serialize)]
struct Record {
    hsm: String,
    /// The record's timestamp, in microseconds since the Unix epoch.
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

pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let json = command_args.json;
    let target = Target::new(Subcommand::Audit, command_args)?;
    let world = target.world()?;
    let cluster = target.cluster(&world)?;
    let rows = select_rows(cluster, target.address()?)?;

    let output = if json {
        format_json(cluster, &rows)
    } else {
        format_text(cluster, &rows)
    };
    Screen::new().print(&output).map(|()| 0)
}

/// Returns audit records in chronological order. If `address` is given, only that HSM's records are
/// included.
fn select_rows<'a>(
    cluster: &'a Cluster,
    address: Option<&str>,
) -> Result<Vec<AuditRow<'a>>, Failure> {
    let hsm = address
        .map(|address| lookup::hsm_index(cluster, address))
        .transpose()?;
    let filter = AuditFilter {
        hsm,
        ..AuditFilter::default()
    };
    let (rows, _) = dojo_view::audit(cluster, &filter, usize::MAX);
    Ok(rows)
}

/// Formats records as they appear in CloudWatch Logs. A username can contain control characters, so
/// those are escaped, except for the tabs that align the fields.
fn format_text(cluster: &Cluster, rows: &[AuditRow]) -> String {
    dojo_view::raw_audit_log(cluster, rows)
        .trim_end()
        .lines()
        .map(|line| {
            line.split('\t')
                .map(escape_control)
                .collect::<Vec<_>>()
                .join("\t")
                + "\n"
        })
        .collect()
}

fn format_json(cluster: &Cluster, rows: &[AuditRow]) -> String {
    let mut text = String::new();
    for AuditRow { hsm, event } in rows {
        let AuditEvent {
            at,
            sequence,
            reboot_counter,
            opcode,
            session,
            response,
            user,
            keys,
        } = event;
        let record = Record {
            hsm: cluster.nodes()[*hsm].hsm().id().to_owned(),
            usecs: at.unix_micros(),
            sequence: *sequence,
            reboot_counter: *reboot_counter,
            opcode: opcode.name().to_owned(),
            opcode_number: opcode.number(),
            session: *session,
            response: response.code,
            response_text: hsm_text::response_text(response).to_owned(),
            user_name: user.as_ref().map(|(name, _)| name.to_string()),
            user_type: user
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

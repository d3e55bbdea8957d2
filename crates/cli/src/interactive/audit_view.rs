//! The shell's `:audit` command, which prints audit records as one-line summaries or in full.

use dojo_base::text::escape_control;
use dojo_cluster::cloud::Cluster;
use dojo_view::{AuditColumns, AuditFilter, AuditRow};

/// The `:audit` argument that selects complete records instead of one-line summaries.
const FULL: &str = "full";

/// Formats the matching records from all HSMs, oldest first.
///
/// `arguments` has the form `[full] [TEXT]`. `TEXT` filters the records by opcode, response, or
/// username.
pub(crate) fn format_records(cluster: &Cluster, arguments: &str) -> Vec<String> {
    let arguments = arguments.trim();
    let (full, query) = match arguments.split_once(' ').unwrap_or((arguments, "")) {
        (FULL, query) => (true, query),
        _ => (false, arguments),
    };
    let filter = AuditFilter {
        query,
        ..AuditFilter::default()
    };
    let (rows, _total) = dojo_view::audit(cluster, &filter, usize::MAX);

    match rows.as_slice() {
        [] => vec!["No matching audit records.".to_owned()],
        // Remove the raw log's alignment tabs, or `escape_control` would show them as `^I`.
        rows if full => dojo_view::raw_audit_log(cluster, rows)
            .lines()
            .map(|line| escape_control(&line.replace('\t', "")).into_owned())
            .collect(),
        rows => rows
            .iter()
            .map(|row| escape_control(&summary_line(cluster, row)).into_owned())
            .collect(),
    }
}

fn summary_line(cluster: &Cluster, row: &AuditRow) -> String {
    let address = &cluster.nodes()[row.hsm].eni_ip;
    let AuditColumns {
        time,
        sequence,
        subject,
        response,
    } = row.columns();
    let session = row.event.session;
    let opcode = row.event.opcode.name();
    let separator = if subject.is_empty() { "" } else { " " };
    format!("{time} {address:<9} {sequence:>5} {session} {opcode}{separator}{subject} {response}")
}

#[cfg(test)]
mod tests {
    use dojo_machine::Flavour;
    use dojo_world::Preset;

    use super::*;

    #[test]
    fn lists_matching_records_one_per_line() {
        let world = Preset::ThreeHsms.world(Flavour::Linux, 1);
        let search = |arguments: &str| format_records(world.cluster.current(), arguments);
        assert_eq!(search("").len(), 12);
        assert_eq!(
            search(" appliance")[0],
            "14:02:11 10.0.2.9    0x2 0x1004001 CN_CREATE_APPLIANCE_USER app_user (AU) 0 SUCCESS"
        );
        assert_eq!(search(" appliance").len(), 3);
        assert_eq!(
            search("nothing of the kind"),
            ["No matching audit records."]
        );
    }

    #[test]
    fn full_records_start_with_the_hsm_id() {
        let world = Preset::ThreeHsms.world(Flavour::Linux, 1);
        let text = format_records(world.cluster.current(), " full init_done").join("\n");
        for node in world.cluster.current().nodes() {
            assert!(
                text.contains(&format!(
                    "{}\nTime: 05/12/23 14:02:11.000000, usecs:",
                    node.hsm().id()
                )),
                "{text}"
            );
        }
        assert_eq!(text.matches("\nSequence No: 0x3\n").count(), 3, "{text}");
    }
}

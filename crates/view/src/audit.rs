//! Merges the audit logs of all HSMs into one chronological list that can be filtered.

use dojo_cluster::{
    cloud::Cluster,
    hsm::AuditEvent,
    hsm_text::{RawRecord, response_text, user_type_name},
};

/// Selects audit records. The default filter matches all of them.
#[derive(Clone, Copy, Debug, Default)]
pub struct AuditFilter<'a> {
    /// The index of the only HSM to show records from, or `None` to show records from every HSM.
    pub hsm: Option<usize>,
    /// Text to search for in the opcode, response, username, and user type, ignoring case.
    pub query: &'a str,
    /// If `true`, the filter matches only operations that the HSM rejected.
    pub failed_only: bool,
}

/// An audit record in the merged log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AuditRow<'a> {
    /// The HSM that logged the record, as an index into the cluster's HSMs.
    pub hsm: usize,
    /// The unformatted record. See [`AuditRow::columns`] for display text.
    pub event: &'a AuditEvent,
}

/// An audit record's fields, formatted for a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuditColumns {
    /// The time of day in UTC, such as `14:02:11`.
    pub time: String,
    /// The record's sequence number in its HSM's log, such as `0x2`.
    pub sequence: String,
    /// The user or key that the operation affected, such as `app_user (AU)`, or an empty string if
    /// the record names neither.
    pub subject: String,
    /// The response code and its name, such as `0 SUCCESS`.
    pub response: String,
}

impl AuditRow<'_> {
    /// Formats the record's time, sequence number, subject, and response as table cells.
    pub fn columns(&self) -> AuditColumns {
        let AuditEvent {
            at,
            sequence,
            response,
            user,
            keys,
            ..
        } = self.event;

        // Drop the generic prefix before the colon, leaving just the name of the response.
        let text = response_text(response)
            .rsplit(": ")
            .next()
            .unwrap_or_default();
        AuditColumns {
            time: at.format("%T"),
            sequence: format!("{sequence:#x}"),
            subject: match (user, keys) {
                (Some((name, user_type)), _) => format!("{name} ({})", user_type_name(*user_type)),
                // A handle of 0 means "no key", so this record is about one key and not a pair.
                (_, Some((0, key) | (key, 0))) => format!("key {key}"),
                (_, Some((private, public))) => format!("keys {public} and {private}"),
                (None, None) => String::new(),
            },
            response: format!("{} {text}", response.code),
        }
    }
}

impl AuditFilter<'_> {
    /// Returns `true` if `event` passes the filter, ignoring which HSM logged it. `query` is the
    /// trimmed, lowercase search text.
    fn matches(&self, event: &AuditEvent, query: &str) -> bool {
        if self.failed_only && event.response.code == 0 {
            return false;
        }

        let contains_query = |text: &str| text.to_ascii_lowercase().contains(query);
        query.is_empty()
            || contains_query(event.opcode.name())
            || contains_query(response_text(&event.response))
            || event.user.as_ref().is_some_and(|(name, user_type)| {
                contains_query(name) || contains_query(user_type_name(*user_type))
            })
    }
}

/// Returns the most recent `limit` records that match `filter`, oldest first, along with the total
/// number of matches.
pub fn audit<'a>(
    cluster: &'a Cluster,
    filter: &AuditFilter,
    limit: usize,
) -> (Vec<AuditRow<'a>>, usize) {
    let nodes = cluster.nodes();
    let query = filter.query.trim().to_ascii_lowercase();
    let logs: Vec<_> = nodes.iter().map(|node| node.hsm().audit_log()).collect();

    // The number of unvisited records in each log.
    let mut remaining: Vec<_> = logs
        .iter()
        .enumerate()
        .map(|(hsm, log)| {
            let is_selected = filter.hsm.is_none_or(|selected| selected == hsm);
            if is_selected { log.len() } else { 0 }
        })
        .collect();

    // Each log is sorted by time, so merge them from newest to oldest. Older records may not be
    // loaded in memory, in which case `get` returns `None` and that log is treated as exhausted.
    let newest_unvisited = |remaining: &[usize], hsm: usize| {
        let event = logs[hsm].get(remaining[hsm].checked_sub(1)?)?;
        Some(AuditRow { hsm, event })
    };
    let mut rows = Vec::new();
    let mut total = 0;
    while let Some(row) = (0..logs.len())
        .filter_map(|hsm| newest_unvisited(&remaining, hsm))
        .max_by_key(|row| row.event.at)
    {
        remaining[row.hsm] -= 1;
        if filter.matches(row.event, &query) {
            total += 1;
            if rows.len() < limit {
                rows.push(row);
            }
        }
    }

    rows.reverse();
    (rows, total)
}

/// Formats records as they appear in CloudWatch Logs, for copying or downloading. If the cluster
/// has more than one HSM, each record is preceded by its HSM's ID.
pub fn raw_audit_log(cluster: &Cluster, rows: &[AuditRow]) -> String {
    let nodes = cluster.nodes();
    let mut text = String::new();
    for row in rows {
        if nodes.len() > 1 {
            text += nodes[row.hsm].hsm().id();
            text += "\n";
        }
        text += &RawRecord(row.event).to_string();
        text += "\n";
    }
    text
}

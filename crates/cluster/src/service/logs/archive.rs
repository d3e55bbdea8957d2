//! The log streams of HSMs that no longer exist (`docs/reference/logs.md` §2).

use std::{ops::RangeInclusive, rc::Rc};

use dojo_base::{clock::LabTime, saved::is_default};
use serde::{Deserialize, Serialize};

use super::millis;
use crate::{
    hsm::{AuditEvent, Hsm},
    hsm_text::{RawRecord, end_marker},
    service::{Account, ClusterRecord},
};

// The archive is rewritten with every save, so it has to stay small.
const EVENTS_MAX: usize = 128;
const STREAMS_MAX: usize = 16;

/// The streams of deleted and replaced HSMs, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Archive {
    streams: Vec<Stream>,
    /// The time of the last event in any stream that was discarded entirely.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) discarded_until: Option<LabTime>,
}

/// One HSM's audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Stream {
    pub region: String,
    pub cluster: String,
    pub hsm: String,
    pub first: LabTime,
    pub last: LabTime,
    /// The newest events, without gaps.
    pub events: Vec<AuditEvent>,
    /// Whether the stream closes with an end marker, at the time `last`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub has_ended: bool,
}

impl Stream {
    /// Copies up to `limit` of the HSM's newest events.
    fn new(record: &ClusterRecord, hsm: &Hsm, limit: usize, now: LabTime) -> Self {
        let log = hsm.audit_log();
        Self {
            region: record.placement.region.clone(),
            cluster: record.cluster.id().to_owned(),
            hsm: hsm.id().to_owned(),
            first: log.get(0).map_or(record.created, |event| event.at),
            last: log.last().map_or(now, |event| event.at),
            events: log
                .since(log.len().saturating_sub(limit))
                .cloned()
                .collect(),
            has_ended: false,
        }
    }

    pub(super) fn group(&self) -> String {
        format!("/aws/cloudhsm/{}", self.cluster)
    }

    /// Iterates over the time, sequence number, and text of each record in `range`, which is in Unix
    /// milliseconds.
    pub(super) fn records(
        &self,
        range: &RangeInclusive<u64>,
    ) -> impl Iterator<Item = (LabTime, u64, String)> {
        let marker = self
            .events
            .last()
            .filter(|_| self.has_ended && range.contains(&millis(self.last)))
            .map(|event| {
                let sequence = event.sequence.saturating_add(1);
                (self.last, sequence, end_marker(self.last, sequence, event))
            });
        self.events
            .iter()
            .filter(|event| range.contains(&millis(event.at)))
            .map(|event| (event.at, event.sequence, RawRecord(event).to_string()))
            .chain(marker)
    }

    /// Returns the latest time that a missing event could have, if any are missing.
    pub(crate) fn missing_until(&self) -> Option<LabTime> {
        match self.events.first() {
            Some(event) => (event.sequence > 0).then_some(event.at),
            None => Some(self.last),
        }
    }
}

impl Account {
    /// Keeps the log stream of the HSM at `address`, which is about to be removed.
    pub fn archive_log(&mut self, address: &str, now: LabTime) {
        let stream = self.clusters.iter().find_map(|record| {
            let stream = Stream::new(record, record.cluster.hsm_at(address)?, EVENTS_MAX, now);
            Some(Stream {
                last: stream.last.max(now),
                has_ended: true,
                ..stream
            })
        });
        let archive = Rc::make_mut(&mut self.log_archive);
        archive.streams.extend(stream);
        if archive.streams.len() > STREAMS_MAX {
            let oldest = archive.streams.remove(0);
            archive.discarded_until = archive.discarded_until.max(Some(oldest.last));
        }
        let mut room = EVENTS_MAX;
        for stream in archive.streams.iter_mut().rev() {
            stream
                .events
                .drain(..stream.events.len().saturating_sub(room));
            room -= stream.events.len();
        }
    }

    /// Returns the Region's streams by name, with up to `limit` events from each running HSM.
    pub(super) fn log_streams(&self, region: &str, limit: usize, now: LabTime) -> Vec<Stream> {
        let mut streams = self.log_archive.streams.clone();
        for record in &self.clusters {
            let nodes = record.cluster.nodes().iter();
            streams.extend(nodes.map(|node| Stream::new(record, node.hsm(), limit, now)));
        }
        streams.retain(|stream| stream.region == region);
        streams.sort_by(|a, b| (&a.cluster, &a.hsm).cmp(&(&b.cluster, &b.hsm)));
        streams
    }

    /// Returns the group and name of each of the Region's log streams.
    pub(crate) fn log_names(&self, region: &str) -> (Vec<String>, Vec<String>) {
        let streams = self.log_streams(region, 0, LabTime::default());
        let (mut groups, names): (Vec<_>, _) = streams
            .into_iter()
            .map(|stream| (stream.group(), stream.hsm))
            .unzip();
        groups.dedup();
        (groups, names)
    }
}

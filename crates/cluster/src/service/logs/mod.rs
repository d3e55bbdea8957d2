//! Amazon CloudWatch Logs, as a read-only view of the HSMs' audit logs (`docs/reference/logs.md`).

mod archive;
pub(crate) mod members;
mod pattern;

pub(super) use archive::Archive;
use archive::Stream;
use dojo_base::{
    SIMULATOR,
    clock::{Era, LabTime},
    reason::Reason,
};
use pattern::FilterPattern;
use serde_json::{Value, json};

use super::{
    ApiError, Call, Stop,
    call::{ApiResult, not_simulated, strings},
    network::ACCOUNT,
};
use crate::inferred::{self, fill};

fn millis(time: LabTime) -> u64 {
    time.unix_micros() / 1_000
}

fn invalid(message: impl Into<String>) -> Stop {
    Stop::Ended(ApiError {
        code: "InvalidParameterException",
        message: message.into(),
        reason: Reason::Malformed,
        notice: None,
    })
}

fn reject_both(call: &Call, first: &str, second: &str) -> Result<(), Stop> {
    if call.get(first).is_null() || call.get(second).is_null() {
        return Ok(());
    }
    Err(invalid(fill(
        inferred::LOGS_EXCLUSIVE,
        &[("first", first), ("second", second)],
    )))
}

fn group_arn(stream: &Stream) -> String {
    format!(
        "arn:aws:logs:{}:{ACCOUNT}:log-group:{}",
        stream.region,
        stream.group()
    )
}

/// Returns the streams that the request selects, with up to `limit` events from each running HSM.
fn selected_streams(call: &Call, limit: usize) -> Result<Vec<Stream>, Stop> {
    reject_both(call, "logGroupName", "logGroupIdentifier")?;
    reject_both(call, "logStreamNames", "logStreamNamePrefix")?;
    let group = call
        .get_str("logGroupName")
        .or(call.get_str("logGroupIdentifier"))
        .ok_or_else(|| invalid(inferred::LOGS_GROUP_REQUIRED))?;
    let mut streams = call.account.log_streams(call.region, limit, *call.clock);
    streams.retain(|stream| stream.group() == group || group_arn(stream) == group);
    if streams.is_empty() {
        return Err(Stop::Ended(ApiError {
            code: "ResourceNotFoundException",
            message: inferred::LOGS_NO_GROUP.to_owned(),
            reason: Reason::NoLogGroup,
            notice: None,
        }));
    }
    let prefix = call.get_str("logStreamNamePrefix").unwrap_or_default();
    let names = strings(call.get("logStreamNames"));
    streams.retain(|stream| {
        stream.hsm.starts_with(prefix) && (names.is_empty() || names.contains(&stream.hsm.as_str()))
    });
    Ok(streams)
}

/// Returns a notice if the response to `operation` could lack something that wasn't kept.
pub(crate) fn gap_notice(operation: &str, call: &Call) -> Option<String> {
    let mut until = call.account.log_archive.discarded_until;
    if operation == "FilterLogEvents" {
        let streams = selected_streams(call, usize::MAX).unwrap_or_default();
        until = until.max(streams.iter().filter_map(Stream::missing_until).max());
    }
    let start = call.get("startTime").as_u64().unwrap_or(0);
    let until = until.filter(|until| millis(*until) >= start)?;
    Some(format!(
        "This output might be incomplete. To save space, {SIMULATOR} has discarded some audit \
         records from {} UTC and earlier.",
        until.format("%F %T")
    ))
}

pub(super) fn describe_groups(call: &mut Call) -> ApiResult {
    reject_both(call, "logGroupNamePrefix", "logGroupNamePattern")?;
    let prefix = call.get_str("logGroupNamePrefix").unwrap_or_default();
    let part = call.get_str("logGroupNamePattern");
    let mut streams = call.account.log_streams(call.region, 0, *call.clock);
    streams.retain(|stream| {
        stream.group().starts_with(prefix) && stream.group().contains(part.unwrap_or_default())
    });
    let describe = |streams: &[Stream]| {
        let arn = group_arn(&streams[0]);
        let mut group = json!({
            "logGroupName": streams[0].group(),
            "creationTime": streams.iter().map(|stream| millis(stream.first)).min(),
        });
        if part.is_none() {
            group["metricFilterCount"] = 0.into();
        }
        group["arn"] = format!("{arn}:*").into();
        if part.is_none() && call.account.era > Era::Y2023 {
            group["logGroupClass"] = "STANDARD".into();
            group["logGroupArn"] = arn.into();
        }
        group
    };
    let groups: Value = streams
        .chunk_by(|a, b| a.cluster == b.cluster)
        .map(describe)
        .collect();
    Ok(json!({ "logGroups": groups }))
}

pub(super) fn describe_streams(call: &mut Call) -> ApiResult {
    let mut streams = selected_streams(call, 0)?;
    if call.get("orderBy") == "LastEventTime" {
        reject_both(call, "orderBy", "logStreamNamePrefix")?;
        streams.sort_by_key(|stream| stream.last);
    }
    if call.get("descending") == true {
        streams.reverse();
    }
    let describe = |stream: &Stream| {
        json!({
            "logStreamName": stream.hsm,
            "creationTime": millis(stream.first),
            "firstEventTimestamp": millis(stream.first),
            "lastEventTimestamp": millis(stream.last),
            "lastIngestionTime": millis(stream.last),
            "arn": format!("{}:log-stream:{}", group_arn(stream), stream.hsm),
            "storedBytes": 0,
        })
    };
    Ok(json!({ "logStreams": streams.iter().map(describe).collect::<Value>() }))
}

pub(super) fn filter_events(call: &mut Call) -> ApiResult {
    let streams = selected_streams(call, usize::MAX)?;
    let pattern = FilterPattern::parse(call.get_str("filterPattern").unwrap_or_default())
        .ok_or_else(|| {
            not_simulated(
                "this filter pattern. Use words or \"quoted phrases\", with - before any to \
             exclude, or with ? before all of them to match any one",
            )
        })?;
    let start = call.get("startTime").as_u64().unwrap_or(0);
    let end = call.get("endTime").as_u64().unwrap_or(u64::MAX);

    let mut events = Vec::new();
    for stream in &streams {
        let [a, b, c, d, ..] = call.salt.random_bytes(&stream.hsm);
        let stream_number = u32::from_be_bytes([a, b, c, d]);
        for (at, sequence, message) in stream.records(&(start..=end)) {
            if pattern.matches(&message) {
                let id = format!("{}{stream_number:020}{sequence:020}", at.unix_micros());
                events.push((at, &stream.hsm, message, id));
            }
        }
    }
    events.sort_by_key(|(at, ..)| *at);
    let events = events.into_iter().map(|(at, hsm, message, id)| {
        json!({
            "logStreamName": hsm,
            "timestamp": millis(at),
            "message": message,
            "ingestionTime": millis(at),
            "eventId": id,
        })
    });
    Ok(json!({ "events": events.collect::<Value>(), "searchedLogStreams": [] }))
}

//! API operations for tagging clusters and backups (`docs/reference/cluster-setup.md` §3.4).

use dojo_base::reason::Reason;
use serde_json::json;

use super::{
    ApiError, Call,
    account::Tags,
    call::{ApiResult, Stop, invalid_request, quota_message, resource_not_found, strings},
    describe::tag_list,
};

/// The maximum number of tags per resource.
const TAGS_MAX: usize = 50;

/// Returns `true` if `key` has the `aws:` prefix. Only AWS may set or remove such tags.
pub(super) fn is_reserved(key: &str) -> bool {
    key.split_once(':')
        .is_some_and(|(prefix, _)| prefix.eq_ignore_ascii_case("aws"))
}

fn check_key(key: &str) -> Result<(), Stop> {
    if is_reserved(key) {
        return Err(invalid_request(
            Reason::Malformed,
            "The request is malformed because of invalid patterns in tag keys or values.",
        ));
    }
    Ok(())
}

/// Adds the request's `TagList` to `tags`, overwriting the values of existing keys.
pub(super) fn merge_requested(call: &Call, mut tags: Tags) -> Result<Tags, Stop> {
    for tag in call.get("TagList").as_array().into_iter().flatten() {
        let key = tag["Key"].as_str().unwrap_or_default().to_owned();
        let value = tag["Value"].as_str().unwrap_or_default().to_owned();
        check_key(&key)?;
        match tags.iter_mut().find(|(existing, _)| *existing == key) {
            Some((_, old_value)) => *old_value = value,
            None => tags.push((key, value)),
        }
    }

    if tags.len() > TAGS_MAX {
        return Err(Stop::Ended(ApiError {
            code: "CloudHsmResourceLimitExceededException",
            message: quota_message("tags", TAGS_MAX),
            reason: Reason::Quota,
            notice: None,
        }));
    }
    Ok(tags)
}

fn resource_tags<'c>(call: &'c mut Call) -> Result<&'c mut Tags, Stop> {
    let id = call.get_str("ResourceId").unwrap_or_default();
    match (call.find_cluster(id), call.find_backup(id)) {
        (Some(index), _) => Ok(&mut call.account.clusters[index].tags),
        (None, Some(index)) => Ok(&mut call.account.backups[index].tags),
        (None, None) => Err(resource_not_found(id)),
    }
}

pub(super) fn list(call: &mut Call) -> ApiResult {
    Ok(json!({ "TagList": tag_list(resource_tags(call)?) }))
}

pub(super) fn tag(call: &mut Call) -> ApiResult {
    let existing = resource_tags(call)?.clone();
    *resource_tags(call)? = merge_requested(call, existing)?;
    Ok(json!({}))
}

pub(super) fn untag(call: &mut Call) -> ApiResult {
    let keys = strings(call.get("TagKeyList"));
    for key in &keys {
        check_key(key)?;
    }
    resource_tags(call)?.retain(|(key, _)| !keys.contains(&key.as_str()));
    Ok(json!({}))
}

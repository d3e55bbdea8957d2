//! The tags of clusters and backups (`docs/reference/road-from-an-empty-account.md` 3.4).

use serde_json::json;

use super::{
    ApiError, Call,
    account::Tags,
    call::{Answer, Stop, invalid, no_resource, texts},
    describe::tag_list,
};
use crate::{inferred, inferred::fill};

/// Tags of one resource at most.
const TAGS_MAX: usize = 50;

/// Returns `true` for a tag key that only AWS may set or remove.
pub(super) fn is_reserved(key: &str) -> bool {
    key.split_once(':')
        .is_some_and(|(prefix, _)| prefix.eq_ignore_ascii_case("aws"))
}

fn check_key(key: &str) -> Result<(), Stop> {
    if is_reserved(key) {
        return Err(invalid(
            "malformed",
            fill(inferred::API_RESERVED_TAG, &[("id", key)]),
        ));
    }
    Ok(())
}

/// Adds the request's `TagList` to `tags`. A key that's already there gets the new value.
pub(super) fn changed(call: &Call, mut tags: Tags) -> Result<Tags, Stop> {
    for tag in call.get("TagList").as_array().into_iter().flatten() {
        let [key, value] =
            ["Key", "Value"].map(|member| tag[member].as_str().unwrap_or_default().to_owned());
        check_key(&key)?;
        match tags.iter_mut().find(|(known, _)| *known == key) {
            Some(tag) => tag.1 = value,
            None => tags.push((key, value)),
        }
    }
    if tags.len() > TAGS_MAX {
        let message = fill(
            inferred::API_QUOTA,
            &[("what", "tags"), ("limit", &TAGS_MAX.to_string())],
        );
        return Err(Stop::Ended(ApiError {
            class: "CloudHsmResourceLimitExceededException",
            message,
            reason: "quota",
            notice: None,
        }));
    }
    Ok(tags)
}

/// Returns the tags of the resource that the request names.
fn of<'c>(call: &'c mut Call) -> Result<&'c mut Tags, Stop> {
    let id = call.text("ResourceId").unwrap_or_default();
    match (call.find_cluster(id), call.find_backup(id)) {
        (Some(index), _) => Ok(&mut call.account.clusters[index].tags),
        (None, Some(index)) => Ok(&mut call.account.backups[index].tags),
        (None, None) => Err(no_resource(id)),
    }
}

pub(super) fn list(call: &mut Call) -> Answer {
    Ok(json!({ "TagList": tag_list(of(call)?) }))
}

pub(super) fn tag(call: &mut Call) -> Answer {
    let before = of(call)?.clone();
    *of(call)? = changed(call, before)?;
    Ok(json!({}))
}

pub(super) fn untag(call: &mut Call) -> Answer {
    let keys = texts(call.get("TagKeyList"));
    keys.iter().copied().try_for_each(check_key)?;
    of(call)?.retain(|(key, _)| !keys.contains(&key.as_str()));
    Ok(json!({}))
}

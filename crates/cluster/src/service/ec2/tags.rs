//! Tags on VPCs, subnets, security groups, network interfaces, and the client instance.

use serde_json::{Value, json};

use super::{
    error, group_index, interfaces, invalid_value, invalid_value_with_notice, not_found, subnets,
    vpcs,
};
use crate::{
    inferred::{self, fill},
    service::{
        Call,
        account::Tags,
        call::{ApiResult, Stop, not_simulated, quota_message, strings},
        describe::tag_list,
        network::{INSTANCE, REGION},
    },
};

const TAGS_MAX: usize = 50;
const KEY_LENGTH_MAX: usize = 128;
const VALUE_LENGTH_MAX: usize = 256;

/// Returns a resource's tag list, or `None` if it's empty.
pub(super) fn describe(call: &Call, id: &str) -> Option<Value> {
    call.account
        .network
        .tags
        .get(id)
        .filter(|tags| !tags.is_empty())
        .map(tag_list)
}

/// Returns the tags that the request's `TagSpecifications` gives a new resource.
pub(super) fn specified(call: &Call, resource_type: &str) -> Result<Tags, Stop> {
    let mut tags = Tags::new();
    for specification in call
        .get("TagSpecifications")
        .as_array()
        .into_iter()
        .flatten()
    {
        let requested_type = specification["ResourceType"].as_str().unwrap_or("null");
        if requested_type != resource_type {
            return Err(invalid_value(requested_type));
        }
        merge(&mut tags, &specification["Tags"])?;
    }
    Ok(tags)
}

fn merge(tags: &mut Tags, list: &Value) -> Result<(), Stop> {
    for tag in list.as_array().into_iter().flatten() {
        let key = tag["Key"].as_str().unwrap_or_default();
        let value = tag["Value"].as_str().unwrap_or_default();
        if !(1..=KEY_LENGTH_MAX).contains(&key.chars().count())
            || key.starts_with("aws:")
            || value.chars().count() > VALUE_LENGTH_MAX
        {
            let cause = format!(
                "A tag key must have 1 to {KEY_LENGTH_MAX} characters and can't start with aws:. A \
                 tag value can have up to {VALUE_LENGTH_MAX} characters."
            );
            return Err(invalid_value_with_notice(
                fill(inferred::EC2_VALUE, &[("value", key)]),
                cause,
            ));
        }
        match tags.iter_mut().find(|(existing, _)| existing == key) {
            Some((_, existing)) => value.clone_into(existing),
            None => tags.push((key.to_owned(), value.to_owned())),
        }
        if tags.len() > TAGS_MAX {
            return Err(error("TagLimitExceeded", quota_message("tags", TAGS_MAX)));
        }
    }
    Ok(())
}

fn check_exists(call: &Call, id: &str) -> Result<(), Stop> {
    let (exists, code, noun) = match id.split_once('-') {
        Some(("sg", _)) => return group_index(call, id).map(drop),
        Some(("vpc", _)) => (
            vpcs::in_region(call).any(|vpc| vpc.placement.vpc == id),
            "InvalidVpcID.NotFound",
            "vpc ID",
        ),
        Some(("subnet", _)) => (
            subnets::in_region(call).any(|subnet| subnet.id == id),
            "InvalidSubnetID.NotFound",
            "subnet ID",
        ),
        Some(("eni", _)) => (
            interfaces::in_region(call).any(|interface| interface.id(call) == id),
            "InvalidNetworkInterfaceID.NotFound",
            "networkInterface ID",
        ),
        Some(("i", _)) => (
            id == INSTANCE && call.region == REGION,
            "InvalidInstanceID.NotFound",
            "instance ID",
        ),
        Some(("sgr", _)) => return Err(not_simulated("tags on security group rules")),
        _ => (false, "InvalidID", "ID"),
    };
    if exists {
        Ok(())
    } else {
        Err(not_found(code, noun, id))
    }
}

/// Applies `change` to all of the request's `Resources`, or to none of them if one fails.
fn update(call: &mut Call, change: impl Fn(&mut Tags) -> Result<(), Stop>) -> ApiResult {
    let mut tags = call.account.network.tags.clone();
    for id in strings(call.get("Resources")) {
        check_exists(call, id)?;
        change(tags.entry(id.to_owned()).or_default())?;
    }
    call.account.network.tags = tags;
    Ok(json!({}))
}

pub(crate) fn create(call: &mut Call) -> ApiResult {
    let list = call.get("Tags");
    update(call, |tags| merge(tags, list))
}

/// Handles `DeleteTags`. A tag without a value matches any value, and no list matches every tag.
pub(crate) fn delete(call: &mut Call) -> ApiResult {
    let list = call.get("Tags").as_array();
    update(call, |tags| {
        tags.retain(|(key, value)| {
            let matches = |tag: &Value| {
                tag["Key"] == *key && tag.get("Value").is_none_or(|given| given == value)
            };
            list.is_some_and(|list| !list.iter().any(matches))
        });
        Ok(())
    })
}

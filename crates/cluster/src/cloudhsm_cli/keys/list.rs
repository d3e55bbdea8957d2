//! `key list`, and the object in which every command shows a key (`docs/reference/cloudhsm-cli-keys.md` 3.1 and 4.1).

use dojo_base::{event::ToolEvent, saved::Value};
use serde_json::{Map, json};

use super::attributes::{ATTRIBUTES, reference, shown};
use crate::{
    client::FoundKey,
    cloudhsm_cli::{
        CloudhsmCli, Context, PROGRAM,
        given::Stop,
        reply::{INCONSISTENT, coverage, success},
        request::Request,
    },
    hsm::{Attribute, DeviceKind, Key},
};

/// The keys of one answer, unless `--max-items` says otherwise.
const PAGE: usize = 10;

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn list_keys(
        &mut self,
        request: &Request,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let keys = self.find_keys(request.list("filter"), true, context)?;
        let is_verbose = request.option("verbose").is_some()
            && self
                .connections
                .require_user(false, context.network.cluster)
                .is_ok();
        let first = request
            .number("starting-token")
            .unwrap_or(0)
            .min(keys.len());
        let end = first
            .saturating_add(request.number("max-items").unwrap_or(PAGE))
            .min(keys.len());
        let kind = self.connections.device_kind(context.network.cluster);
        let object = |found: &FoundKey| match is_verbose {
            true => self.key_object(found, context),
            false => json!({
                "key-reference": reference(found.key().handle),
                "attributes": { "label": agreed(found, Attribute::Label, kind) },
            }),
        };
        let matched: Vec<_> = keys[first..end].iter().map(object).collect();
        let mut data = json!({ "matched_keys": matched, "total_key_count": keys.len(), "returned_key_count": end - first });
        if first < end && end < keys.len() {
            data["next_token"] = end.to_string().into();
        }
        context.console.report(ToolEvent::KeysListed {
            program: PROGRAM,
            verbose: is_verbose,
        });
        Ok(success(&data))
    }

    /// Returns the whole object of a key.
    pub(super) fn key_object(&self, found: &FoundKey, context: &Context) -> Value {
        let (key, kind) = (
            found.key(),
            self.connections.device_kind(context.network.cluster),
        );
        // A session key is meant for one HSM.
        let hsms = if key.is_token() {
            self.connections.connected().len()
        } else {
            1
        };
        let user = |name: &String, has: fn(&Key, &str) -> bool| {
            let count = found.copies().filter(|copy| has(copy, name)).count();
            json!({ "username": name.to_ascii_lowercase(), "key-coverage": coverage(count == hsms) })
        };
        let mut shared: Vec<&String> = Vec::new();
        for name in found.copies().flat_map(|copy| &copy.shared) {
            if !shared.iter().any(|other| other.eq_ignore_ascii_case(name)) {
                shared.push(name);
            }
        }
        let attributes = ATTRIBUTES.iter().filter_map(|(name, attribute)| {
            Some(((*name).to_owned(), agreed(found, *attribute, kind)?))
        });
        json!({
            "key-reference": reference(key.handle),
            "key-info": {
                "key-owners": [user(&key.owner, Key::is_owned_by)],
                "shared-users": shared.into_iter().map(|name| user(name, Key::is_shared_with)).collect::<Value>(),
                "key-quorum-values": {
                    "manage-key-quorum-value": key.quorum.management,
                    "use-key-quorum-value": key.quorum.usage,
                },
                "cluster-coverage": coverage(found.servers().len() == hsms),
            },
            "attributes": attributes.collect::<Map<_, _>>(),
        })
    }
}

/// Returns an attribute, or the word for one in which the copies differ.
fn agreed(found: &FoundKey, attribute: Attribute, kind: DeviceKind) -> Option<Value> {
    let first = found.key().attribute(attribute)?;
    match found
        .copies()
        .all(|copy| copy.attribute(attribute) == Some(first))
    {
        true => shown(found.key(), attribute, kind),
        false => Some(INCONSISTENT.into()),
    }
}

//! The `key list` command, and the JSON object that all key commands use to describe a key
//! (`docs/reference/cloudhsm-cli-keys.md` §3.1 and 4.1).

use dojo_base::{event::ToolEvent, saved::Value};
use serde_json::{Map, json};

use super::attributes::{ATTRIBUTES, attribute_json, format_key_reference};
use crate::{
    client::FoundKey,
    cloudhsm_cli::{
        CloudhsmCli, Context, PROGRAM,
        replay::{Replay, Stop},
        reply::{INCONSISTENT, coverage, success},
        request::Request,
    },
    hsm::{Attribute, HsmType, Key},
};

/// The page size for `key list` when there's no `--max-items` option.
const DEFAULT_MAX_ITEMS: usize = 10;

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn list_keys(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let keys = self.find_keys(request.list("filter"), true, context)?;
        let is_verbose = request.option("verbose").is_some()
            && self
                .connections
                .require_user(false, context.network.cluster())
                .is_ok();

        let start = request
            .number("starting-token")
            .unwrap_or(0)
            .min(keys.len());
        let max_items = request.number("max-items").unwrap_or(DEFAULT_MAX_ITEMS);
        let end = start.saturating_add(max_items).min(keys.len());

        let hsm_type = self.connections.hsm_type(context.network.cluster());
        let page: Vec<_> = keys[start..end]
            .iter()
            .map(|found| {
                if is_verbose {
                    self.key_json(found, context)
                } else {
                    key_summary_json(found, hsm_type)
                }
            })
            .collect();
        let mut data = json!({
            "matched_keys": page,
            "total_key_count": keys.len(),
            "returned_key_count": end - start,
        });
        if start < end && end < keys.len() {
            data["next_token"] = end.to_string().into();
        }

        context.console.report(ToolEvent::KeysListed {
            program: PROGRAM,
            verbose: is_verbose,
        });
        Ok(success(&data))
    }

    /// Builds the JSON that `key list --verbose` prints for a key.
    pub(super) fn key_json(&self, found: &FoundKey, context: &Context) -> Value {
        let key = found.key();
        let hsm_type = self.connections.hsm_type(context.network.cluster());
        // A session key lives on only one HSM, so one copy is full coverage.
        let expected_copies = if key.is_token() {
            self.connections.connected().len()
        } else {
            1
        };

        let user_json = |name: &String, has_access: fn(&Key, &str) -> bool| {
            let count = found.copies().filter(|copy| has_access(copy, name)).count();
            json!({
                "username": name.to_ascii_lowercase(),
                "key-coverage": coverage(count == expected_copies),
            })
        };
        let mut shared_with: Vec<&String> = Vec::new();
        for name in found.copies().flat_map(|copy| &copy.shared_with) {
            if !shared_with
                .iter()
                .any(|seen| seen.eq_ignore_ascii_case(name))
            {
                shared_with.push(name);
            }
        }
        let shared_users: Value = shared_with
            .into_iter()
            .map(|name| user_json(name, Key::is_shared_with))
            .collect();

        let mut attributes = Map::new();
        for (name, attribute) in ATTRIBUTES {
            if let Some(value) = merged_attribute(found, attribute, hsm_type) {
                attributes.insert(name.to_owned(), value);
            }
        }

        json!({
            "key-reference": format_key_reference(key.handle),
            "key-info": {
                "key-owners": [user_json(&key.owner, Key::is_owned_by)],
                "shared-users": shared_users,
                "key-quorum-values": {
                    "manage-key-quorum-value": key.quorum.management,
                    "use-key-quorum-value": key.quorum.usage,
                },
                "cluster-coverage": coverage(found.servers().len() == expected_copies),
            },
            "attributes": attributes,
        })
    }
}

/// Builds the JSON that `key list` prints for a key without `--verbose`.
fn key_summary_json(found: &FoundKey, hsm_type: HsmType) -> Value {
    json!({
        "key-reference": format_key_reference(found.key().handle),
        "attributes": { "label": merged_attribute(found, Attribute::Label, hsm_type) },
    })
}

/// Returns an attribute's value, [`INCONSISTENT`] if the value differs between HSMs, or `None` if
/// the key doesn't have the attribute.
fn merged_attribute(found: &FoundKey, attribute: Attribute, hsm_type: HsmType) -> Option<Value> {
    let first = found.key().attribute(attribute)?;
    if found
        .copies()
        .all(|copy| copy.attribute(attribute) == Some(first))
    {
        attribute_json(found.key(), attribute, hsm_type)
    } else {
        Some(INCONSISTENT.into())
    }
}

//! The `key replicate` command, which copies a key to a cloned cluster
//! (`docs/reference/cloudhsm-cli-keys.md` §4.14).

use dojo_base::reason::Reason;
use serde_json::json;

use crate::{
    client::ClientError,
    cloudhsm_cli::{
        CloudhsmCli, Context,
        replay::{Replay, Stop},
        reply::{CommandError, success},
        request::Request,
    },
    hsm::{HsmError, Key, KeyOperation, Operation, Reply, UserType},
};

const CONFLICT: &str = "The destination already has this key with different attributes or sharing, \
    and replication doesn't update a key. Delete the unwanted copy, and replicate again.";

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn replicate_key(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_key(request, "filter", replay, context)?;
        let key = found.key();
        if found.servers() != self.connections.connected() || found.copies().any(|copy| copy != key)
        {
            return Err(CommandError::new(
                Reason::KeyInconsistent,
                "The selected key is not synchronized throughout the cluster",
            )
            .into());
        }

        let extract = Operation::Key(KeyOperation::Extract(key.handle));
        let extracted = self
            .perform_on(&found.servers()[..1], &extract, context)
            .remove(0)
            .map_err(ClientError::KeyOperation)?;
        let Reply::MaskedKey(masked) = extracted else {
            return Err(HsmError::BadObjectHandle.into());
        };

        let is_clone = self.select_destination(request, context)?;
        // If an earlier attempt copied the key to only some HSMs, give the remaining copies the
        // same handle.
        let cluster = context.network.cluster();
        let earlier_copy = cluster
            .nodes()
            .iter()
            .flat_map(|node| node.hsm().keys())
            .filter(|other| {
                other.material == key.material
                    && other.class == key.class
                    && other.created == key.created
            })
            .min_by_key(|other| other.label != key.label);
        let handle = earlier_copy.map_or(cluster.next_key_handle(), |copy| copy.handle);
        let masked = masked.with_handle(handle);

        let servers = self.connections.connected();
        let mut failed = 0;
        let mut has_conflict = false;
        for index in &servers {
            let Some(hsm) = self.hsm(*index, context) else {
                continue;
            };
            if let Some(copy) = hsm.key(handle) {
                if settings(copy) != settings(key) {
                    has_conflict = true;
                    failed += 1;
                }
                continue;
            }
            let has_shared_users = key
                .shared_with
                .iter()
                .all(|name| hsm.user(UserType::Cu, name).is_some());
            if !is_clone || !has_shared_users {
                failed += 1;
                continue;
            }

            let insert = Operation::Key(KeyOperation::Insert(&masked));
            if self.perform_on(&[*index], &insert, context)[0].is_err() {
                failed += 1;
            }
        }

        let replica = self.connections.key(handle, context.network.cluster());
        if failed == 0
            && let Some(replica) = replica
        {
            return Ok(success(&json!({
                "key": self.key_json(&replica, context),
                "message": "Successfully replicated key",
            })));
        }

        let total = servers.len();
        if failed == 0 {
            // No HSM rejected the key, but none has it either, so count them all as failures.
            failed = total;
        }
        let message = format!("Key replicate failed on {failed} of {total} connections");
        Err(CommandError::new(Reason::NotReplicated, message)
            .with_notice(has_conflict.then(|| CONFLICT.to_owned()))
            .into())
    }
}

/// Returns `key` without the details that can differ between equivalent copies.
fn settings(key: &Key) -> Key {
    let mut shared_with: Vec<_> = key
        .shared_with
        .iter()
        .map(|name| name.to_ascii_lowercase())
        .collect();
    shared_with.sort();
    Key {
        handle: 0,
        shared_with,
        ..key.clone()
    }
}

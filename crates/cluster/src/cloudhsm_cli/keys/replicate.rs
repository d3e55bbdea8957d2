//! `key replicate`: copies a key to a cluster that goes back to the same one (`docs/reference/cloudhsm-cli-keys.md`
//! 4.14).

use serde_json::json;

use crate::{
    client::ClientError,
    cloudhsm_cli::{
        CloudhsmCli, Context,
        given::{Replay, Stop},
        reply::{Refusal, success},
        request::Request,
    },
    hsm::{HsmError, Key, KeyOperation, Operation, Reply, UserType},
};

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn replicate_key(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select(request, "filter", replay, context)?;
        let key = found.key();
        if found.servers() != self.connections.connected() || found.copies().any(|copy| copy != key)
        {
            return Err(Refusal::new(
                "key-inconsistent",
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
        let is_clone = self.turn_to_destination(request, context)?;
        // A key that has arrived on some HSMs keeps its handle, so the same command finishes the work.
        let cluster = &*context.network.cluster;
        let is_same = |other: &Key| {
            (&other.material, other.class, other.created) == (&key.material, key.class, key.created)
        };
        let mut there = cluster.nodes().iter().flat_map(|node| node.hsm().keys());
        let handle = there
            .find(|other| is_same(other))
            .map_or(cluster.next_key(), |other| other.handle);
        let (masked, servers) = (masked.with_handle(handle), self.connections.connected());
        let mut failed = 0;
        for index in &servers {
            let Some(hsm) = self
                .hsm(*index, context)
                .filter(|hsm| hsm.key(handle).is_none())
            else {
                continue;
            };
            let has_users = key
                .shared
                .iter()
                .all(|name| hsm.user(UserType::Cu, name).is_some());
            let insert = Operation::Key(KeyOperation::Insert(&masked));
            failed += usize::from(
                !is_clone || !has_users || self.perform_on(&[*index], &insert, context)[0].is_err(),
            );
        }
        match self.connections.key(handle, context.network.cluster) {
            Some(found) if failed == 0 => Ok(success(
                &json!({ "key": self.key_object(&found, context), "message": "Successfully replicated key" }),
            )),
            _ => {
                let (failed, all) = (
                    if failed == 0 { servers.len() } else { failed },
                    servers.len(),
                );
                Err(Refusal::new(
                    "not-replicated",
                    format!("Key replicate failed on {failed} of {all} connections"),
                )
                .into())
            }
        }
    }
}

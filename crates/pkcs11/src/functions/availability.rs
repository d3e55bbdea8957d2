//! The key availability check, which each handle has to pass only once (§6 and 17).
//!
//! A running application therefore keeps its keys when one of two HSMs fails, but it can't use a
//! key that it looks up or creates during the outage.

use std::mem;

use dojo_cluster::client::{ClientError, ClusterClient, FoundKey};

use super::Request;
use crate::{Error, ObjectHandle, Result};

pub(super) const RESTART_WOULD_FAIL: &str = "A key that this process already holds is now on only \
    one reachable HSM. It still works here, but it would fail the key availability check after a \
    restart, in a new worker process, or if you looked it up again. Add or restore an HSM before \
    you restart the application.";

impl Request<'_> {
    /// Looks up a key that either passes the check now or has passed it with this handle before.
    pub(super) fn available_key(&mut self, handle: ObjectHandle) -> Result<FoundKey> {
        let mut found = self.key(handle)?;
        if self.client.require_available(&found).is_err()
            && self.client.connections.connected().len() > 1
        {
            // Synchronizing takes too long to do for every call, but it may be all that's missing.
            self.synchronize_keys();
            found = self.key(handle)?;
        }
        match self.client.require_available(&found) {
            Ok(()) => self.handles.mark_available(handle),
            Err(_) if self.handles.was_available(handle) => self.relies_on_earlier_check = true,
            Err(error) => return Err(unavailable(error, &found)),
        }
        Ok(found)
    }
}

/// Runs `action` with the client's own check turned off, for a caller that applies it by handle.
pub(super) fn without_check<T>(
    client: &mut ClusterClient,
    action: impl FnOnce(&mut ClusterClient) -> T,
) -> T {
    let configured = mem::replace(&mut client.options.skip_availability_check, true);
    let result = action(client);
    client.options.skip_availability_check = configured;
    result
}

fn unavailable(error: ClientError, found: &FoundKey) -> Error {
    let reason = format!(
        "Key {} does not meet the availability requirements - The key must be available on at \
         least 2 HSMs before being used.",
        found.key().handle
    );
    Error::from(error).with_reason(None, reason)
}

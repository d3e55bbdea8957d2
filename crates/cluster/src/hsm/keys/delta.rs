//! The difference that creating or destroying session keys makes to an HSM. Applications do that
//! constantly, so a state file saves just the difference.

use std::rc::Rc;

use serde::{Deserialize, Serialize};

use super::Key;
use crate::hsm::{AuditEvent, Hsm};

/// The session keys that an HSM has gained and lost, and its new audit events.
#[derive(Debug, Serialize, Deserialize)]
pub struct SessionKeyDelta {
    added: Vec<Rc<Key>>,
    removed: Vec<u32>,
    events: Vec<AuditEvent>,
}

impl SessionKeyDelta {
    /// Returns `None` unless the number of keys changed, only session keys differ, and no audit
    /// chunk filled up. Other differences are ignored, so apply the result to check it.
    pub fn between(old: &Hsm, new: &Hsm) -> Option<Self> {
        if old.keys.len() == new.keys.len() || old.log.sealed().len() != new.log.sealed().len() {
            return None;
        }
        let missing_from = |other: &Hsm, hsm: &Hsm| -> Vec<Rc<Key>> {
            let keys = hsm.keys.pages().missing_from(other.keys.pages());
            keys.cloned().collect()
        };
        let added = missing_from(old, new);
        let removed = missing_from(new, old);
        if added.iter().chain(&removed).any(|key| key.is_token()) {
            return None;
        }
        Some(Self {
            added,
            removed: removed.iter().map(|key| key.handle).collect(),
            events: new.log.since(old.log.len()).cloned().collect(),
        })
    }

    /// Repeats the changes on `hsm`. Returns `None`, possibly partway through, if they don't fit it.
    pub fn apply(&self, hsm: &mut Hsm) -> Option<()> {
        for handle in &self.removed {
            hsm.take_key(*handle)?;
        }
        hsm.log.extend(self.events.iter().cloned());
        self.added.iter().all(|key| hsm.put_key(key)).then_some(())
    }
}

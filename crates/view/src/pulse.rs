//! Detects recent HSM activity, which the cluster diagram animates as pulses.

use dojo_cluster::{
    cloud::Cluster,
    hsm::{AuditEvent, Hsm, Opcode, UserType},
};

/// The latest event on one HSM, which the diagram animates along the link to that HSM.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pulse {
    /// The index of the HSM in the cluster.
    pub hsm: usize,
    /// Whether the operation succeeded. Rejections and lockouts count as failures.
    pub succeeded: bool,
    /// A short description of the event, such as `user created`.
    pub label: &'static str,
}

/// The most recent batch of HSM events for the cluster diagram to animate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pulses {
    /// The batch's sequence number, which lets a front end animate each batch exactly once.
    pub number: u64,
    /// The events to animate, at most one per HSM, in cluster order.
    pub list: Vec<Pulse>,
    /// Whether the cluster's state changed, typically to `ACTIVE`, during this batch of events.
    pub activated: bool,
}

impl Pulses {
    /// Starts a new batch if any HSM had activity between `before` and `after`. If the audit logs
    /// shrank, as they can after an undo, the previous batch is cleared.
    pub fn update(&mut self, before: &Cluster, after: &Cluster) {
        let mut pulses = Vec::new();
        for (index, (old, new)) in before.nodes().iter().zip(after.nodes()).enumerate() {
            if !old.shares_hsm(new)
                && let Some((succeeded, label)) = latest_event(old.hsm(), new.hsm())
            {
                pulses.push(Pulse {
                    hsm: index,
                    succeeded,
                    label,
                });
            }
        }

        let activated = before.state() != after.state() && !pulses.is_empty();
        if !pulses.is_empty() || audit_event_count(after) < audit_event_count(before) {
            *self = Self {
                number: self.number + 1,
                list: pulses,
                activated,
            };
        }
    }
}

fn audit_event_count(cluster: &Cluster) -> usize {
    cluster
        .nodes()
        .iter()
        .map(|node| node.hsm().audit_log().len())
        .sum()
}

fn locked_user_count(hsm: &Hsm) -> usize {
    hsm.users()
        .iter()
        .filter(|user| hsm.is_locked(user))
        .count()
}

/// Returns `(succeeded, label)` for the latest event between two snapshots of an HSM, or `None` if
/// nothing new happened. A lockout takes precedence over any audit event.
fn latest_event(old: &Hsm, new: &Hsm) -> Option<(bool, &'static str)> {
    let old_log = old.audit_log();
    let new_log = new.audit_log();
    if old.id() != new.id() || new_log.len() < old_log.len() {
        return None;
    }

    if locked_user_count(new) > locked_user_count(old) {
        return Some((false, "user locked"));
    }
    if let Some(event) = new_log.since(old_log.len()).next_back() {
        return Some((event.response.code == 0, event_label(event)));
    }
    // Closing a session that never logged in doesn't produce an audit event.
    if new.sessions().count() < old.sessions().count() {
        return Some((true, "session closed"));
    }
    None
}

/// The fallback label for a rejected operation.
const DENIED: &str = "request denied";

/// Returns the label for an HSM's most recent audit event, or an empty string if it has none.
pub(crate) fn last_event_label(hsm: &Hsm) -> &'static str {
    hsm.audit_log().last().map_or("", event_label)
}

fn event_label(event: &AuditEvent) -> &'static str {
    let was_preco = matches!(event.user, Some((_, UserType::Preco)));
    let (success, failure) = match event.opcode {
        Opcode::Login => ("login", "login failed"),
        Opcode::Logout => ("logout", DENIED),
        Opcode::ChangePassword if was_preco => ("PRECO is now CO", "change denied"),
        Opcode::ChangePassword => ("password changed", "change denied"),
        // An HSM never rejects these operations.
        Opcode::EncryptSession => ("session opened", "session opened"),
        Opcode::CloseSession | Opcode::AppFinalize => ("session closed", "session closed"),
        Opcode::CreateUser | Opcode::CreateOfficer => ("user created", DENIED),
        Opcode::DeleteUser => ("user deleted", DENIED),
        Opcode::SetMValue => ("quorum set", DENIED),
        Opcode::GetToken => ("token issued", DENIED),
        Opcode::ApproveToken => ("token approved", "approval denied"),
        Opcode::DeleteToken => ("token deleted", DENIED),
        Opcode::GenerateKey
        | Opcode::GenerateKeyPair
        | Opcode::CreateObject
        | Opcode::UnwrapKey
        | Opcode::DeriveKey => ("key created", DENIED),
        Opcode::ModifyObject | Opcode::ShareObject => ("key changed", DENIED),
        Opcode::DestroyObject => ("key deleted", DENIED),
        Opcode::WrapKey => ("key wrapped", DENIED),
        Opcode::ExtractUser if event.keys.is_some() => ("key sent", DENIED),
        Opcode::InsertUser if event.keys.is_some() => ("key received", DENIED),
        Opcode::ExtractUser => ("user sent", DENIED),
        Opcode::InsertUser => ("user received", DENIED),
        Opcode::RestoreBegin | Opcode::RestoreEnd => ("restored", DENIED),
        Opcode::InitToken
        | Opcode::GenPswdEncKey
        | Opcode::CreateApplianceUser
        | Opcode::InitDone => ("initialized", DENIED),
    };
    if event.response.code == 0 {
        success
    } else {
        failure
    }
}

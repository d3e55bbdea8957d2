//! Quorum approvals: checking the signatures on a token and submitting them to the HSMs.

use dojo_base::replay::{Need, RecordedResponse, Replay};
use sha2::{Digest, Sha256};

use super::{ClientError, ClusterClient, Connections, all_succeeded};
use crate::{
    cloud::Cluster,
    hsm::{
        Approval, HsmError, Key, KeyOperation, Operation, Proof, PublicKey, RECORD_LENGTH, Service,
        User, UserType,
    },
};

/// The approvers' signatures on a quorum token. They're verified separately for each HSM, because
/// each HSM has its own copy of the approvers' public keys.
pub struct Approvals {
    records: Vec<u8>,
    by_server: Vec<(usize, Vec<Approval>)>,
    approvers: UserType,
}

impl Approvals {
    /// Verifies the signatures on a quorum token. `records` is the signed token data, and
    /// `signatures` holds `(username, signature)` pairs from users of type `approvers`.
    ///
    /// An invalid signature isn't an error here. The HSM rejects it when the approvals are
    /// submitted.
    ///
    /// # Errors
    /// Returns a [`Need`] for the next signature verification job if it hasn't run yet.
    pub fn check<T>(
        records: Vec<u8>,
        signatures: &[(&str, Vec<u8>)],
        approvers: UserType,
        connections: &Connections,
        cluster: &Cluster,
        replay: &mut Replay<RecordedResponse<T>>,
    ) -> Result<Self, Need> {
        let digest = Sha256::digest(&records).to_vec();
        let mut by_server = Vec::new();
        for server in connections.connected() {
            let mut approvals = Vec::new();
            for (name, signature) in signatures {
                let user = connections
                    .hsm(server, cluster)
                    .and_then(|hsm| hsm.user(approvers, name));
                let key = user
                    .and_then(User::quorum_key)
                    .and_then(PublicKey::pem)
                    .unwrap_or_default();
                let output = replay.job(Proof::job(key, digest.clone(), signature.clone()))?;
                let proof = Proof::new(key, digest.clone(), output);
                approvals.push(Approval {
                    user_type: approvers,
                    name: (*name).to_owned(),
                    proof,
                });
            }
            by_server.push((server, approvals));
        }
        Ok(Self {
            records,
            by_server,
            approvers,
        })
    }
}

/// A key whose use or management may require a quorum, along with any approvals supplied for it.
#[derive(Clone, Copy)]
pub(super) struct GuardedKey<'a> {
    pub key: &'a Key,
    pub service: Service,
    pub approvals: Option<&'a Approvals>,
}

impl ClusterClient<'_> {
    /// Submits approvals to every HSM. Call this only after the command's last job has finished,
    /// because the command reruns from the start after each job and would submit them again.
    ///
    /// # Errors
    /// Fails if there are too few approvals, an approval is invalid, or no HSM has the token.
    pub fn approve(&mut self, checked: &Approvals) -> Result<(), ClientError> {
        let records = &checked.records;
        let mut token_found = false;
        for (server, approvals) in &checked.by_server {
            let operation = Operation::ApproveToken { records, approvals };
            match all_succeeded(&self.perform_on(&[*server], &operation)) {
                Ok(()) => token_found = true,
                // This HSM may have spent its token already, in an earlier attempt that succeeded
                // on only some HSMs.
                Err(HsmError::NoSuchToken) => {}
                Err(error) => return Err(self.approval_error(error, *server, records, approvals)),
            }
        }

        if token_found {
            Ok(())
        } else if checked.approvers == UserType::Cu {
            Err(ClientError::InvalidApproval(HsmError::NoSuchToken))
        } else {
            Err(HsmError::NoSuchToken.into())
        }
    }

    fn approval_error(
        &self,
        error: HsmError,
        server: usize,
        records: &[u8],
        approvals: &[Approval],
    ) -> ClientError {
        match (error, self.connections.hsm(server, self.network.cluster())) {
            (HsmError::QuorumMissing, Some(hsm)) => {
                let is_in_request =
                    |record: &[u8]| records.chunks(RECORD_LENGTH).any(|chunk| chunk == record);
                let token = hsm
                    .tokens()
                    .iter()
                    .find(|token| is_in_request(token.record()));
                ClientError::TooFewApprovals {
                    submitted: approvals.len(),
                    required: token.map_or(0, |token| hsm.required_approvals(token)),
                }
            }
            (HsmError::BadSignature | HsmError::NoSuchUser | HsmError::InvalidInput, hsm) => {
                match hsm.and_then(|hsm| hsm.approver_problem(error, records, approvals)) {
                    Some(problem) => ClientError::InvalidApprover { error, problem },
                    None => ClientError::InvalidApproval(error),
                }
            }
            _ => error.into(),
        }
    }

    /// Submits the quorum approvals for each key that an operation uses.
    pub(super) fn approve_keys(&mut self, guards: &[GuardedKey]) -> Result<(), ClientError> {
        // A failed operation can leave an approved token on the HSMs. If the caller has no
        // approvals for a key this time, spend that token so that it can't authorize the operation.
        for guard in guards.iter().filter(|guard| guard.approvals.is_none()) {
            self.spend_tokens(guard, &self.connections.connected());
        }
        guards
            .iter()
            .filter_map(|guard| guard.approvals)
            .try_for_each(|approvals| self.approve(approvals))
    }

    fn spend_tokens(&mut self, &GuardedKey { key, service, .. }: &GuardedKey, servers: &[usize]) {
        if key.required_approvals(service) > 1 {
            self.perform_on(
                servers,
                &Operation::Key(KeyOperation::SpendToken(key.handle, service)),
            );
        }
    }

    /// Performs an operation on the first responding server in `servers` and returns that server's
    /// index. A quorum token authorizes only one operation, so this also spends the tokens for the
    /// keys in `guards` on all the other HSMs.
    pub(super) fn perform_once(
        &mut self,
        servers: &[usize],
        operation: KeyOperation,
        guards: &[GuardedKey],
    ) -> Result<usize, ClientError> {
        for server in servers {
            match all_succeeded(&self.perform_on(&[*server], &Operation::Key(operation))) {
                Err(HsmError::SessionLost) => {}
                Err(error) => return Err(ClientError::KeyOperation(error)),
                Ok(()) => {
                    let mut others = self.connections.connected();
                    others.retain(|other| other != server);
                    for guard in guards {
                        self.spend_tokens(guard, &others);
                    }
                    return Ok(*server);
                }
            }
        }

        if servers.is_empty() {
            Err(HsmError::BadObjectHandle.into())
        } else {
            Err(HsmError::SessionLost.into())
        }
    }
}

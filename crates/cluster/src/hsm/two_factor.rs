//! Two-factor authentication (`docs/reference/hsm-model.md` §8).
//!
//! The HSM issues a challenge for a session, and the client proves that it has a private key by
//! signing the challenge's digest.

use dojo_base::{bytes::Bytes, clock::LabTime};
use sha2::{Digest, Sha256};

use super::{Hsm, HsmError, Proof, SessionHandle, SignatureVerdict, User};

impl Hsm {
    /// Creates a two-factor challenge for the client to sign. Its digest is stored in the session,
    /// replacing the digest of any earlier challenge.
    pub(super) fn new_challenge(&mut self, at: LabTime, handle: SessionHandle) -> Vec<u8> {
        let user_name = self.logged_in(handle).map_or("", User::name);
        let record = self.build_record(at, handle, 0, 0, user_name);
        let digest = Bytes(Sha256::digest(&record).to_vec());
        self.change_session(handle, |session| session.challenge = Some(digest));
        record
    }

    /// Checks that `proof` is a valid signature over the session's two-factor challenge. This
    /// doesn't check whose key made the signature.
    pub(super) fn check_challenge_signature(
        &self,
        handle: SessionHandle,
        proof: &Proof,
    ) -> Result<(), HsmError> {
        let challenge = self
            .session(handle)
            .and_then(|session| session.challenge.as_ref());
        if proof.verdict == SignatureVerdict::Valid && challenge == Some(&proof.digest) {
            Ok(())
        } else {
            Err(HsmError::BadAuthenticationData)
        }
    }

    /// Checks that the login challenge was signed with `user`'s registered two-factor key. `proof`
    /// is ignored if the user doesn't have two-factor authentication.
    pub(super) fn check_second_factor(
        &self,
        handle: SessionHandle,
        user: &User,
        proof: Option<&Proof>,
    ) -> Result<(), HsmError> {
        let Some(key) = user.two_factor() else {
            return Ok(());
        };

        let proof = proof.ok_or(HsmError::LoginFailure)?;
        self.check_challenge_signature(handle, proof)?;
        if proof.uses_key(key) {
            Ok(())
        } else {
            Err(HsmError::BadAuthenticationData)
        }
    }
}

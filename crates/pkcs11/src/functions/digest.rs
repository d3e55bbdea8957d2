//! Digests, which the library computes itself without contacting an HSM (§7.3).

use std::mem;

use dojo_base::crypto::{Hasher, keys::Hash};

use super::{Capacity, Library, OperationKind, Output, Step, fits};
use crate::{
    Host, Result, SessionHandle,
    mechanism::{HashUse, Mechanism},
};

const DIGEST: OperationKind<(Hash, Hasher)> = OperationKind {
    init: "C_DigestInit",
    field: |session| &mut session.digest,
};

impl<H: Host> Library<H> {
    /// `C_DigestInit`
    pub fn digest_init(&mut self, session: SessionHandle, mechanism: &Mechanism) -> Result<()> {
        self.begin(session, &DIGEST, |_| match mechanism.kind.hash() {
            Some((HashUse::Digest, hash)) => Ok(((hash, Hasher::new(hash)), ())),
            _ => Err(mechanism.kind.unsupported_for("digests")),
        })
    }

    /// `C_DigestUpdate`
    pub fn digest_update(&mut self, session: SessionHandle, data: &[u8]) -> Result<()> {
        let update = |_: &mut Self, (_, hasher): &mut (Hash, Hasher)| {
            hasher.update(data);
            Ok(Output::Data(Vec::new()))
        };
        self.advance(session, &DIGEST, Step::Update, update)
            .map(drop)
    }

    /// `C_Digest`, or `C_DigestFinal` if `data` is empty.
    pub fn digest(
        &mut self,
        session: SessionHandle,
        data: &[u8],
        capacity: Capacity,
    ) -> Result<Output> {
        self.advance(
            session,
            &DIGEST,
            Step::ending_with(data),
            |_, (hash, hasher)| {
                if !fits(hash.output_len(), capacity) {
                    return Ok(Output::Length(hash.output_len()));
                }
                hasher.update(data);
                Ok(Output::Data(
                    mem::replace(hasher, Hasher::new(*hash)).finish(),
                ))
            },
        )
    }
}

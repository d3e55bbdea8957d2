//! Applies key operations and describes them for the audit log
//! (`docs/reference/hsm-model.md` §10.3 and 10.5).

use std::rc::Rc;

use dojo_base::clock::LabTime;

use super::{Change, Class, Flag, Key, KeyOperation, Lifetime, MaskedKey, Source};
use crate::hsm::{
    Hsm, HsmError, Opcode, Reply, Service, SessionHandle, UserType, perform::AuditSubject,
};

impl Hsm {
    /// Describes a key operation for the audit log. Returns `None` if the operation isn't logged.
    pub(in crate::hsm) fn key_audit_subject(
        &self,
        operation: KeyOperation,
    ) -> Option<AuditSubject> {
        let (opcode, keys) = match operation {
            KeyOperation::Create([public, private], _) => (
                Opcode::GenerateKeyPair,
                Some((private.handle, public.handle)),
            ),
            KeyOperation::Create(keys, source) => {
                let opcode = match source {
                    Source::Generated => Opcode::GenerateKey,
                    Source::Imported => Opcode::CreateObject,
                    Source::Unwrapped(_) => Opcode::UnwrapKey,
                    Source::Derived(_) => Opcode::DeriveKey,
                };
                let key = keys.first()?;
                let handles = if key.class == Class::Public {
                    (0, key.handle)
                } else {
                    (key.handle, 0)
                };
                (opcode, Some(handles))
            }
            KeyOperation::Extract(key) => (Opcode::ExtractUser, Some((key, 0))),
            KeyOperation::Insert(MaskedKey(key)) => (Opcode::InsertUser, Some((key.handle, 0))),
            KeyOperation::Delete(key) | KeyOperation::Discard(key) => {
                (Opcode::DestroyObject, Some((key, 0)))
            }
            KeyOperation::Share { .. } => (Opcode::ShareObject, None),
            KeyOperation::Change(key, _) => (Opcode::ModifyObject, Some((key, 0))),
            KeyOperation::Wrap { payload, .. } => (Opcode::WrapKey, Some((payload, 0))),
            KeyOperation::GetToken(..) => (Opcode::GetToken, None),
            KeyOperation::Use(..) | KeyOperation::SpendToken(..) => return None,
        };
        Some(AuditSubject {
            opcode,
            user: None,
            keys,
        })
    }

    pub(in crate::hsm) fn apply_key(
        &mut self,
        at: LabTime,
        session: SessionHandle,
        operation: KeyOperation,
    ) -> Result<Reply, HsmError> {
        match operation {
            KeyOperation::Create(keys, source) => {
                if let Source::Unwrapped(unwrapping_key) = source {
                    self.spend_key_token(session, unwrapping_key, Service::KeyManagement);
                }
                for key in keys {
                    let key = self.finalize_key(key, source, at, session)?;
                    self.put_key(&Rc::new(key));
                }
            }
            KeyOperation::Extract(handle) => {
                let key = self.key(handle).ok_or(HsmError::BadObjectHandle)?;
                return Ok(Reply::MaskedKey(MaskedKey(Rc::clone(key))));
            }
            KeyOperation::Insert(MaskedKey(key)) => {
                self.put_key(key);
            }
            KeyOperation::Delete(handle) | KeyOperation::Discard(handle) => {
                self.take_key(handle);
                self.tokens.retain(|token| token.key() != Some(handle));
            }
            KeyOperation::Share {
                key,
                user,
                is_shared,
            } => {
                self.spend_key_token(session, key, Service::KeyManagement);
                let name = self.canonical_name(user);
                if is_shared {
                    self.change_key(key, |key| key.shared_with.push(name));
                } else {
                    self.change_key(key, |key| key.unshare(&name));
                }
            }
            KeyOperation::Change(key, change) => {
                if !matches!(change, Change::Flag(Flag::Trusted, _)) {
                    self.spend_key_token(session, key, Service::KeyManagement);
                }
                self.change_key(key, |key| key.apply(change));
            }
            KeyOperation::Use(key, _) => self.spend_key_token(session, key, Service::KeyUsage),
            KeyOperation::SpendToken(key, service) => self.spend_key_token(session, key, service),
            KeyOperation::Wrap {
                payload,
                wrapping_key,
            } => {
                self.spend_key_token(session, payload, Service::KeyManagement);
                self.spend_key_token(session, wrapping_key, Service::KeyManagement);
            }
            KeyOperation::GetToken(key, service) => {
                return self
                    .new_token(at, session, service, Some(key))
                    .map(Reply::Token);
            }
        }
        Ok(Reply::Done)
    }

    /// Copies a new key and fills in the HSM-assigned fields, such as the owner and creation time.
    fn finalize_key(
        &self,
        key: &Key,
        source: Source,
        at: LabTime,
        session: SessionHandle,
    ) -> Result<Key, HsmError> {
        let mut key = Key {
            owner: self.actor(session)?.name().to_owned(),
            shared_with: key
                .shared_with
                .iter()
                .map(|name| self.canonical_name(name))
                .collect(),
            lifetime: if key.is_token() {
                Lifetime::Token
            } else {
                Lifetime::Session(session)
            },
            created: at,
            ..key.clone()
        };
        key.set_origin(source);
        Ok(key)
    }

    /// Returns a crypto user's name as it's capitalized on the HSM, or `name` unchanged if there's
    /// no such user.
    fn canonical_name(&self, name: &str) -> String {
        self.user(UserType::Cu, name)
            .map_or(name, |user| user.name())
            .to_owned()
    }
}

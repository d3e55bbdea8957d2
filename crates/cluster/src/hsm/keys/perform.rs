//! What an operation on keys changes, and which record it leaves (`docs/reference/hsm-model.md` 10.3 and 10.5).

use std::rc::Rc;

use dojo_base::clock::LabTime;

use super::{Change, Class, Flag, Key, KeyOperation, Lifetime, MaskedKey, Source};
use crate::hsm::{
    Hsm, HsmError, Opcode, Reply, Service, SessionHandle, UserType, perform::Subject,
};

impl Hsm {
    pub(in crate::hsm) fn key_subject(&self, operation: KeyOperation) -> Option<Subject> {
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
                };
                let key = keys.first()?;
                (
                    opcode,
                    Some(if key.class == Class::Public {
                        (0, key.handle)
                    } else {
                        (key.handle, 0)
                    }),
                )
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
        Some(Subject {
            opcode,
            about: None,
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
                if let Source::Unwrapped(with) = source {
                    self.spend_key_token(session, with, Service::KeyManagement);
                }
                for key in keys {
                    let key = self.completed(key, source, at, session)?;
                    self.put_key(&Rc::new(key));
                }
            }
            KeyOperation::Extract(key) => {
                return Ok(Reply::MaskedKey(MaskedKey(Rc::clone(
                    self.key(key).ok_or(HsmError::BadObjectHandle)?,
                ))));
            }
            KeyOperation::Insert(MaskedKey(key)) => _ = self.put_key(key),
            KeyOperation::Delete(key) | KeyOperation::Discard(key) => {
                self.remove_keys(|other| other.handle == key);
                self.tokens.retain(|token| token.key() != Some(key));
            }
            KeyOperation::Share { key, user, begins } => {
                self.spend_key_token(session, key, Service::KeyManagement);
                let name = self.spelling(user);
                self.change_key(key, |key| match begins {
                    true => key.shared.push(name),
                    false => key
                        .shared
                        .retain(|other| !other.eq_ignore_ascii_case(&name)),
                });
            }
            KeyOperation::Change(key, change) => {
                if !matches!(change, Change::Flag(Flag::Trusted, _)) {
                    self.spend_key_token(session, key, Service::KeyManagement);
                }
                self.change_key(key, |key| key.apply(change));
            }
            KeyOperation::Use(key, _) => self.spend_key_token(session, key, Service::KeyUsage),
            KeyOperation::SpendToken(key, service) => self.spend_key_token(session, key, service),
            KeyOperation::Wrap { payload, with } => {
                [payload, with]
                    .into_iter()
                    .for_each(|key| self.spend_key_token(session, key, Service::KeyManagement));
            }
            KeyOperation::GetToken(key, service) => {
                return self
                    .new_token(at, session, service, Some(key))
                    .map(Reply::Token);
            }
        }
        Ok(Reply::Done)
    }

    /// Returns a new key with what the device decides: its owner, its time, its session and its origin.
    fn completed(
        &self,
        key: &Key,
        source: Source,
        at: LabTime,
        session: SessionHandle,
    ) -> Result<Key, HsmError> {
        let mut key = Key {
            owner: self.actor(session)?.name().to_owned(),
            shared: key.shared.iter().map(|name| self.spelling(name)).collect(),
            lifetime: if key.is_token() {
                Lifetime::Token
            } else {
                Lifetime::Session(session)
            },
            created: at,
            ..key.clone()
        };
        key.set_origin(source == Source::Generated);
        Ok(key)
    }

    /// Returns the name of a crypto user as it was created.
    fn spelling(&self, name: &str) -> String {
        self.user(UserType::Cu, name)
            .map_or(name, |user| user.name())
            .to_owned()
    }
}

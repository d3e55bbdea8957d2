//! Functions that find, read, change, and destroy objects (§6 and 10).

use std::collections::VecDeque;

use dojo_cluster::{
    client::{ClusterClient, FoundKey},
    cloud::{CERTIFICATES_MAX, StoredCertificate},
    hsm::{Flag, HsmType},
};

use super::{Library, OperationKind, availability::without_check, not_started};
use crate::{
    Access, Code, Host, ObjectHandle, Result, SessionHandle,
    attribute::{Attribute, AttributeType, Template, Value},
    log::Entry,
    object::{Handles, Object, certificate, invalid_handle, key},
};

const SEARCH: OperationKind<VecDeque<ObjectHandle>> = OperationKind {
    init: "C_FindObjectsInit",
    field: |session| &mut session.search,
};

/// A session's view of the cluster's objects. Certificates are public, so it needs no login.
struct Objects<'a> {
    client: ClusterClient<'a>,
    handles: &'a mut Handles,
    slot: usize,
    is_logged_in: bool,
    has_certificates: bool,
}

enum Found {
    Key(FoundKey),
    Certificate(u32, StoredCertificate),
}

impl Objects<'_> {
    fn get(&self, handle: ObjectHandle) -> Result<Found> {
        let found = match self.handles.get(self.slot, handle) {
            Some(Object::Certificate(number)) => {
                let certificate = self.client.network.cluster().certificate_store.get(number);
                certificate.map(|certificate| Found::Certificate(number, certificate.clone()))
            }
            object => object
                .and_then(|object| object.find_key(&self.client))
                .map(Found::Key),
        };
        found.ok_or_else(|| invalid_handle(Code::OBJECT_HANDLE_INVALID, handle))
    }

    fn search(&mut self, template: &[Attribute]) -> Result<VecDeque<ObjectHandle>> {
        let mut results = VecDeque::new();
        if self.is_logged_in {
            // A search finds a key even if it's on too few HSMs to be used.
            let keys = without_check(&mut self.client, |client| {
                client.find_keys(false, |key| key::matches(key, template))
            })?;
            results.extend(keys.iter().map(|found| {
                let is_available = self.client.require_available(found).is_ok();
                self.handles
                    .assign_found(self.slot, found.key(), is_available)
            }));
        }
        if self.has_certificates {
            let certificates = self.client.network.cluster().certificate_store.iter();
            let matching =
                certificates.filter(|(_, stored)| certificate::matches(stored, template));
            results.extend(matching.map(|(number, _)| {
                self.handles
                    .assign(self.slot, Object::Certificate(number), None)
            }));
        }
        Ok(results)
    }
}

impl<H: Host> Library<H> {
    fn with_objects<T: Send>(
        &mut self,
        access: Access,
        session: SessionHandle,
        action: impl FnOnce(&mut Objects) -> Result<T> + Send,
    ) -> Result<T> {
        self.0.with_cluster(access, |token, mut context| {
            if access == Access::Write {
                token.require_writable(session)?;
            }
            let index = token.session(session)?.slot;
            let slot = &mut token.slots[index];
            let is_logged_in = slot.user.is_some();
            let stores_certificates = slot.options.certificate_storage;
            let client = slot.client(context.reborrow())?;
            let hsm_type = client.connections.hsm_type(client.network.cluster());
            action(&mut Objects {
                client,
                handles: &mut token.handles,
                slot: index,
                is_logged_in,
                has_certificates: stores_certificates && hsm_type != HsmType::Hsm1,
            })
        })
    }

    /// `C_FindObjectsInit`
    pub fn find_objects_init(
        &mut self,
        session: SessionHandle,
        template: &[Attribute],
    ) -> Result<()> {
        self.begin(session, &SEARCH, |library| {
            let (results, is_logged_in) =
                library.with_objects(Access::Read, session, |objects| {
                    Ok((objects.search(template)?, objects.is_logged_in))
                })?;
            if !is_logged_in && results.is_empty() {
                library.0.log(&[Entry::warning(
                    "C_FindObjectsInit was called before C_Login, so it can't find any keys. \
                     CloudHSM may return an error instead. Log in before you search.",
                )]);
            }
            Ok((results, ()))
        })
    }

    /// `C_FindObjects`
    pub fn find_objects(
        &mut self,
        session: SessionHandle,
        limit: usize,
    ) -> Result<Vec<ObjectHandle>> {
        self.0.with_token(|token| {
            let results = token.session(session)?.search.as_mut();
            let results = results.ok_or_else(|| not_started(SEARCH.init))?;
            Ok(results.drain(..limit.min(results.len())).collect())
        })
    }

    /// `C_FindObjects` with a null array, which counts the results without consuming them (§6).
    pub fn count_objects(&mut self, session: SessionHandle, limit: usize) -> Result<usize> {
        self.0.with_token(|token| {
            let results = token.session(session)?.search.as_ref();
            Ok(results
                .ok_or_else(|| not_started(SEARCH.init))?
                .len()
                .min(limit))
        })
    }

    /// `C_FindObjectsFinal`
    pub fn find_objects_final(&mut self, session: SessionHandle) -> Result<()> {
        self.0.with_token(|token| {
            let results = token.session(session)?.search.take();
            results.map(drop).ok_or_else(|| not_started(SEARCH.init))
        })
    }

    /// `C_GetAttributeValue`. Each attribute succeeds or fails on its own.
    pub fn attribute_values(
        &mut self,
        session: SessionHandle,
        object: ObjectHandle,
        attributes: &[AttributeType],
    ) -> Result<Vec<Result<Value>>> {
        self.with_objects(Access::Read, session, |objects| {
            objects.client.read("getAttribute")?;
            let found = objects.get(object)?;
            let read = |attribute: &AttributeType| match &found {
                Found::Key(found) => key::read(found.key(), *attribute),
                Found::Certificate(_, stored) => certificate::read(stored, *attribute),
            };
            Ok(attributes.iter().map(read).collect())
        })
    }

    /// `C_SetAttributeValue`, which works only on certificates.
    pub fn set_attribute_values(
        &mut self,
        session: SessionHandle,
        object: ObjectHandle,
        template: &[Attribute],
    ) -> Result<()> {
        self.with_objects(Access::Write, session, |objects| {
            let Found::Certificate(number, stored) = objects.get(object)? else {
                return Err(Code::FUNCTION_NOT_SUPPORTED.because(
                    "CloudHSM's library can't change a key's attributes. Set them when you create \
                     the key, or use 'key set-attribute' in CloudHSM CLI.",
                ));
            };
            let updated = certificate::updated(stored, Template::new(template)?)?;
            objects.client.read("")?;
            objects
                .client
                .network
                .cluster_mut()
                .certificate_store
                .replace(number, updated);
            Ok(())
        })
    }

    /// `C_DestroyObject`
    pub fn destroy_object(&mut self, session: SessionHandle, object: ObjectHandle) -> Result<()> {
        self.with_objects(Access::Write, session, |objects| {
            match objects.get(object)? {
                Found::Key(found) if !found.key().has(Flag::Destroyable) => {
                    return Err(Code::ACTION_PROHIBITED.because(
                        "The key's CKA_DESTROYABLE attribute is false. Change it with 'key \
                         set-attribute' in CloudHSM CLI first.",
                    ));
                }
                Found::Key(found) => objects.client.delete_key(&found)?,
                Found::Certificate(number, _) => {
                    objects.client.read("")?;
                    objects
                        .client
                        .network
                        .cluster_mut()
                        .certificate_store
                        .remove(number);
                }
            }
            objects.handles.remove(object);
            Ok(())
        })
    }

    pub(super) fn create_certificate(
        &mut self,
        session: SessionHandle,
        template: Template,
    ) -> Result<ObjectHandle> {
        self.with_objects(Access::Write, session, |objects| {
            if !objects.has_certificates {
                return Err(Code::FUNCTION_FAILED.because(
                    "Certificate storage is off. It requires an hsm2m.medium cluster. To turn it \
                     on, run 'configure-pkcs11 --enable-certificate-storage' and restart the \
                     application.",
                ));
            }
            let certificate = certificate::new(template)?;
            objects.client.read("")?;
            let number = objects
                .client
                .network
                .cluster_mut()
                .certificate_store
                .add(certificate);
            let number = number.ok_or_else(|| {
                Code::FUNCTION_FAILED.because(format!(
                    "The cluster already has {CERTIFICATES_MAX} certificates, which is the limit. \
                     Delete one first."
                ))
            })?;
            Ok(objects
                .handles
                .assign(objects.slot, Object::Certificate(number), None))
        })
    }
}

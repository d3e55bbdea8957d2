//! Wrapping and unwrapping keys (§7.3 and 9).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{ImportFormat, KeyMaterial, Task},
};
use dojo_cluster::{
    client::FoundKey,
    hsm::{Class, Flag, Key, KeyFamily, Requirement},
};

use super::{
    Capacity, Direction, GeneratedIv, Library, Output, Request, availability::without_check,
    envelope::Envelope, fits, signature::require_class,
};
use crate::{
    Access, Code, Host, ObjectHandle, Result, SessionHandle,
    attribute::{Attribute, Template},
    mechanism::{Mechanism, MechanismType},
    object::{key, new_key::NewKey, support::Origin},
};

impl Request<'_> {
    /// Looks up a wrapping or unwrapping key, and checks that it works with `mechanism`.
    fn envelope(
        &mut self,
        mechanism: &Mechanism,
        handle: ObjectHandle,
        direction: Direction,
        random: &[u8; 32],
    ) -> Result<(FoundKey, Envelope)> {
        let found = self.key(handle)?;
        let envelope = Envelope::new(mechanism, found.key(), direction, random)?.ok_or_else(
            || match mechanism.kind {
                MechanismType::AES_KEY_WRAP | MechanismType::AES_KEY_WRAP_PAD => {
                    Code::MECHANISM_INVALID.because(format!(
                        "CloudHSM lists {} but rejects it. For RFC 3394, use \
                     CKM_CLOUDHSM_AES_KEY_WRAP_NO_PAD (0x80002109). For RFC 5649, use \
                     CKM_CLOUDHSM_AES_KEY_WRAP_ZERO_PAD (0x8000216F).",
                        mechanism.kind
                    ))
                }
                other => other.unsupported_for("wrapping keys"),
            },
        )?;
        let (class, usage) = match direction {
            Direction::Encrypt => (Class::Public, Flag::Wrap),
            Direction::Decrypt => (Class::Private, Flag::Unwrap),
        };
        require_class(found.key(), class)?;
        self.client.check_mechanism(envelope.wrapping())?;
        Ok((self.usable_key(handle, usage)?, envelope))
    }
}

impl<H: Host> Library<H> {
    /// `C_WrapKey`
    pub fn wrap_key(
        &mut self,
        session: SessionHandle,
        mechanism: &Mechanism,
        wrapping_key: ObjectHandle,
        payload: ObjectHandle,
        capacity: Capacity,
    ) -> Result<(Output, GeneratedIv)> {
        let random = self.seed()?;
        let (envelope, material, secret) = self.request(Access::Read, session, |request| {
            let (wrapping_key, envelope) =
                request.envelope(mechanism, wrapping_key, Direction::Encrypt, &random)?;
            let payload = request.available_key(payload)?;
            check_wrappable(payload.key(), wrapping_key.key())?;
            let material = KeyMaterial::clone(&wrapping_key.key().material);
            Ok((envelope, material, payload.key().material.secret.clone()))
        })?;
        let length = envelope.ciphertext_len(secret.0.len());
        if !fits(length, capacity) {
            return Ok((Output::Length(length), None));
        }

        let task = Task::Wrap(
            material,
            envelope.wrapping().clone(),
            secret,
            self.seed_bytes()?,
        );
        let wrapped = self.compute_bytes(task)?.ok_or_else(|| {
            Code::KEY_NOT_WRAPPABLE.because(format!(
                "{} can't wrap a key of this length. Use CKM_CLOUDHSM_AES_KEY_WRAP_ZERO_PAD or \
                 CKM_RSA_AES_KEY_WRAP, which handle any length.",
                mechanism.kind
            ))
        })?;
        self.request(Access::Write, session, |request| {
            let payload = request.available_key(payload)?;
            let wrapping_key = request.available_key(wrapping_key)?;
            Ok(without_check(&mut request.client, |client| {
                client.authorize_wrap(&payload, &wrapping_key)
            })?)
        })?;
        Ok((
            Output::Data([envelope.prefix(), &wrapped].concat()),
            envelope.generated_iv(),
        ))
    }

    /// `C_UnwrapKey`
    pub fn unwrap_key(
        &mut self,
        session: SessionHandle,
        mechanism: &Mechanism,
        unwrapping_key: ObjectHandle,
        wrapped: &[u8],
        template: &[Attribute],
    ) -> Result<ObjectHandle> {
        self.check_can_create(session, false)?;
        let template = Template::new(template)?;
        let new_key = NewKey::from_template(Origin::Unwrap, template)?;
        let (envelope, material) = self.request(Access::Read, session, |request| {
            let (found, envelope) =
                request.envelope(mechanism, unwrapping_key, Direction::Decrypt, &[0; 32])?;
            check_agrees(template, &found.key().unwrap_template)?;
            Ok((envelope, KeyMaterial::clone(&found.key().material)))
        })?;

        let format = match new_key.kind.family {
            KeyFamily::Rsa => ImportFormat::RsaPrivate,
            KeyFamily::Ec => ImportFormat::EcPrivate,
            _ => ImportFormat::Secret(new_key.secret_algorithm()),
        };
        let invalid = || {
            Code::WRAPPED_KEY_INVALID.because(
                "The data couldn't be unwrapped into a key of this type. Check that the key, \
                 mechanism, and parameters match the ones that wrapped it. A private key must be \
                 in PKCS #8 format.",
            )
        };
        if wrapped.len() > envelope.ciphertext_len(envelope.plaintext_max()) {
            return Err(invalid());
        }
        let (wrapping, ciphertext) = envelope.open(wrapped);
        let task = Task::Unwrap(material, wrapping, Bytes(ciphertext.to_vec()), format);
        let material = self.compute_key(task)?.ok_or_else(invalid)?;
        if new_key.kind.class == Class::Secret {
            new_key.check_secret_len(material.secret.0.len())?;
        }

        self.request(Access::Write, session, |request| {
            let unwrapping_key = request.usable_key(unwrapping_key, Flag::Unwrap)?;
            let mut key = new_key.build(material);
            key.apply_template(&unwrapping_key.key().unwrap_template);
            request.client.check_new_key(key.is_token())?;
            request.check_unique_id(&key)?;
            let stored = request.client.store_unwrapped(key, &unwrapping_key, None)?;
            Ok(request.register(stored.key()))
        })
    }
}

fn check_wrappable(payload: &Key, wrapping_key: &Key) -> Result<()> {
    let error = if payload.class == Class::Public || key::kind(payload).family == KeyFamily::MlDsa {
        Code::KEY_NOT_WRAPPABLE.because(
            "CloudHSM can't wrap public keys or ML-DSA keys. To export a public key, read its \
             attributes.",
        )
    } else if payload.handle == wrapping_key.handle {
        Code::KEY_NOT_WRAPPABLE.because("A key can't wrap itself. Use a different wrapping key.")
    } else if !payload.has(Flag::Extractable) {
        Code::KEY_UNEXTRACTABLE.because(
            "The key's CKA_EXTRACTABLE attribute is false, so it can't be exported. You can't \
             change that attribute back.",
        )
    } else if payload.has(Flag::WrapWithTrusted) && !wrapping_key.has(Flag::Trusted) {
        Code::KEY_NOT_WRAPPABLE.because(
            "The key has CKA_WRAP_WITH_TRUSTED, but the wrapping key isn't trusted. Have an admin \
             mark the wrapping key as trusted in CloudHSM CLI.",
        )
    } else if !payload.matches(&wrapping_key.wrap_template) {
        Code::KEY_HANDLE_INVALID.because(
            "The key doesn't have the attributes that the wrapping key's CKA_WRAP_TEMPLATE \
             requires.",
        )
    } else {
        return Ok(());
    };
    Err(error)
}

/// Checks that the application's template doesn't contradict the unwrapping key's.
fn check_agrees(template: Template, unwrap_template: &[Requirement]) -> Result<()> {
    let mut required = unwrap_template
        .iter()
        .filter_map(key::requirement_attribute);
    match required.find(|required| {
        template
            .get(required.kind)
            .is_some_and(|value| *value != required.value)
    }) {
        None => Ok(()),
        Some(Attribute { kind, .. }) => Err(Code::TEMPLATE_INCONSISTENT.because(format!(
            "The unwrapping key's CKA_UNWRAP_TEMPLATE requires a different value for {kind}. \
             Remove it from your template."
        ))),
    }
}

//! The flags and steps shared by every command that adds a key to the cluster
//! (`docs/reference/kmu.md` §6.8).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, KeyMaterial},
    reason::Reason,
};

use super::{
    CommandResult, Context, Kmu,
    failure::Failure,
    table::{Request, parse_decimal},
    wording::{self, Wording},
};
use crate::{
    client::{CreatedKeys, FoundKey},
    hsm::{Class, Flag, Hsm, HsmError, Key, KeyQuorum, Lifetime, SessionHandle, Source, UserType},
};

// The PKCS #11 key type numbers.
pub(super) const TYPE_RSA: u32 = 0;
pub(super) const TYPE_DSA: u32 = 1;
pub(super) const TYPE_EC: u32 = 3;
pub(super) const TYPE_GENERIC_SECRET: u32 = 16;
pub(super) const TYPE_RC4: u32 = 18;
pub(super) const TYPE_DES3: u32 = 21;
pub(super) const TYPE_AES: u32 = 31;

/// The largest quorum size that `-m_value` accepts.
const MAX_M_VALUE: u32 = 8;

impl Kmu {
    /// Stores a key that came from a file, shares it with the `-u` users, and returns its handle.
    /// Only a public key can be stored without an `unwrapping_key`.
    pub(super) fn store_key(
        &mut self,
        function: &'static str,
        key: Key,
        unwrapping_key: Option<&FoundKey>,
        request: &Request,
        context: &mut Context,
    ) -> Result<(u32, CreatedKeys), Failure> {
        let mut client = self.client(context);
        let (creator, source) = match unwrapping_key {
            Some(found) => (
                client.key_unwrapper(found),
                Source::Unwrapped(found.key().handle),
            ),
            None => (client.key_creator(), Source::Imported),
        };
        let creator = creator.map_err(|error| Failure::from_error(function, error))?;
        client
            .hsm_and_session(creator)
            .and_then(|(hsm, _)| shared_users(request, hsm, Some(&key)))
            .and_then(|shared_with| {
                let mut keys = [Key { shared_with, ..key }];
                let created =
                    client.create_keys(creator, &mut keys, source, min_copies(request))?;
                Ok((keys[0].handle, created))
            })
            .map_err(|error| Failure::from_error(function, client.rejected_everywhere(error)))
    }

    /// Validates the common flags for a new key and checks that a user is logged in, without
    /// contacting an HSM. `function` is the library call to name if the login check fails.
    pub(super) fn check_flags(
        &mut self,
        function: &'static str,
        request: &Request,
        context: &mut Context,
    ) -> Result<(), Failure> {
        let is_invalid =
            |flag, max| request.has(flag) && request.number(flag).is_none_or(|number| number > max);
        if is_invalid("-m_value", MAX_M_VALUE)
            || is_invalid("-min_srv", u32::MAX)
            || is_invalid("-timeout", u32::MAX)
        {
            return Err(Failure::help(request));
        }
        if request.has("-timeout") && !request.has("-min_srv") {
            return Err(Failure::usage(
                "Minimum servers (-min_srv) option is missing",
                request,
            ));
        }
        if request.has("-sess") && request.has("-u") {
            return Err(Failure::usage(
                "sharing session keys is not allowed",
                request,
            ));
        }

        self.client(context)
            .require_login()
            .map_err(|error| Failure::from_error(function, error))
    }
}

/// Returns the number of HSMs that must receive the new key.
pub(super) fn min_copies(request: &Request) -> usize {
    request.number("-min_srv").unwrap_or(1) as usize
}

/// Appends the attestation and synchronization results to `text`, which announces the new key.
/// Fails if the key was rolled back.
pub(super) fn report(
    mut text: String,
    created: &CreatedKeys,
    request: &Request,
    form: Wording,
) -> CommandResult {
    if request.has("-attest") {
        text += &wording::paragraph("Attestation Check : [PASS]");
    }
    text += &wording::cluster_status(form, &created.nodes);

    let min_copies = min_copies(request);
    if created.rolled_back {
        Err(Failure::new(
            Reason::KeyUnavailable,
            text + &wording::rolled_back(min_copies),
        )
        .into())
    } else if min_copies > created.targets {
        Ok(text + &wording::too_few_servers(created.targets))
    } else {
        Ok(text)
    }
}

/// Resolves the `-u` flag to the names of the users who will share the new key.
///
/// Fails if any of them isn't a crypto user, if `-m_value` sets a quorum without `-u`, or if the
/// key ID given with `-id` is already in use. An `imported` key can have the same ID as the other
/// half of its pair.
pub(super) fn shared_users(
    request: &Request,
    hsm: &Hsm,
    imported: Option<&Key>,
) -> Result<Vec<String>, HsmError> {
    let key_id = request.text("-id").as_bytes();
    let is_other_half = |key: &Key| imported.is_some_and(|new| new.is_paired_with(key));
    let is_id_taken = !key_id.is_empty()
        && hsm
            .keys()
            .iter()
            .any(|key| key.id.0 == key_id && !is_other_half(key));
    let has_quorum = request.number("-m_value").is_some_and(|m| m > 0);
    if is_id_taken || (has_quorum && !request.has("-u")) {
        return Err(HsmError::InvalidInput);
    }

    let crypto_user_name = |id| {
        let user = hsm.user_by_id(parse_decimal(id)?)?;
        (user.user_type() == UserType::Cu).then(|| user.name().to_owned())
    };
    request
        .text("-u")
        .split_terminator(',')
        .map(|id| crypto_user_name(id).ok_or(HsmError::InvalidInput))
        .collect()
}

/// Builds a key from the request's flags, using KMU's default usage attributes
/// (`docs/reference/hsm-model.md` §6.5). `shared` lists the users who will share the key.
pub(super) fn new_key(
    class: Class,
    material: &KeyMaterial,
    shared: &[String],
    request: &Request,
) -> Key {
    let mut key = Key::new(class, material.clone(), request.text("-l"));
    let uses: &[_] = match (material.algorithm, class) {
        (Algorithm::Aes, _) => &[Flag::Encrypt, Flag::Decrypt, Flag::Wrap, Flag::Unwrap],
        (_, Class::Secret) => &[Flag::Encrypt, Flag::Decrypt],
        (Algorithm::Rsa, Class::Public) => &[Flag::Encrypt, Flag::Wrap, Flag::Verify],
        (Algorithm::Rsa, Class::Private) => &[Flag::Decrypt, Flag::Unwrap, Flag::Sign],
        (_, Class::Public) => &[Flag::Verify],
        (_, Class::Private) => &[Flag::Sign],
    };
    key.flags.set(Flag::Sign, false);
    key.flags.set(Flag::Verify, false);
    for flag in uses {
        key.flags.set(*flag, true);
    }

    key.id = Bytes(request.text("-id").into());
    if request.has("-sess") {
        key.lifetime = Lifetime::Session(SessionHandle::CURRENT);
    }
    if class != Class::Public {
        let approvals = request.number("-m_value").unwrap_or(0);
        key.shared_with = shared.to_vec();
        key.quorum = KeyQuorum {
            management: approvals,
            usage: approvals,
        };
        key.flags.set(Flag::Extractable, !request.has("-nex"));
    }
    key
}

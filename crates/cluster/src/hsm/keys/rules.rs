//! Authorization rules for key operations. The order of the checks decides which error a client
//! sees when an operation breaks more than one rule.

use std::rc::Rc;

use dojo_base::{
    clock::LabTime,
    crypto::keys::{Algorithm, Curve, Wrapping},
};

use super::{Change, Class, Flag, Key, KeyOperation, Lifetime, MaskedKey, Source};
use crate::hsm::{Hsm, HsmError, HsmType, Service, SessionHandle, UserType};

/// The maximum length of a key's label or ID, in bytes
/// (`docs/reference/cloudhsm-cli-keys.md` §4.2).
pub const LABEL_MAX: usize = 127;

/// The maximum number of users that a key can be shared with
/// (`docs/reference/cloudhsm-cli-keys.md` §4.8).
const SHARES_MAX: usize = 7;

/// The maximum length of a generic secret, in bytes (`docs/reference/kmu.md` §6.9).
const SECRET_MAX: usize = 3_583;

/// January 1, 2024, when clusters in FIPS mode dropped Triple DES key generation and PKCS #1 v1.5
/// key wrapping (`docs/reference/cloudhsm-cli-keys.md` §4.15).
const FIPS_DEPRECATION: LabTime = LabTime::from_unix_seconds(1_704_067_200);

fn require(condition: bool, error: HsmError) -> Result<(), HsmError> {
    if condition { Ok(()) } else { Err(error) }
}

impl Hsm {
    /// Checks that the HSM supports keys with this algorithm and size. `size` is in bytes for a
    /// secret key and in bits for an RSA modulus.
    ///
    /// # Errors
    /// Returns [`HsmError::InvalidInput`] for an unsupported size, or
    /// [`HsmError::PolicyViolation`] if this type of HSM doesn't support the algorithm.
    pub(crate) fn check_algorithm(
        &self,
        algorithm: Algorithm,
        size: usize,
    ) -> Result<(), HsmError> {
        let kind = self.policy.hsm_type;
        match algorithm {
            Algorithm::Aes => require([16, 24, 32].contains(&size), HsmError::InvalidInput),
            Algorithm::Des3 => require(size == 24, HsmError::InvalidInput),
            Algorithm::GenericSecret => {
                require((1..=SECRET_MAX).contains(&size), HsmError::InvalidInput)
            }
            Algorithm::Rsa => require(
                (2_048..=4_096).contains(&size) && size.is_multiple_of(256),
                HsmError::InvalidInput,
            ),
            Algorithm::Ec(Curve::Ed25519) => {
                require(kind == HsmType::Hsm2mNonFips, HsmError::PolicyViolation)
            }
            Algorithm::Ec(_) => Ok(()),
            Algorithm::MlDsa(_) => require(kind != HsmType::Hsm1, HsmError::PolicyViolation),
        }
    }

    /// Checks that the HSM allows this key wrapping mechanism at the given time.
    ///
    /// # Errors
    /// Returns [`HsmError::PolicyViolation`] if FIPS mode no longer allows the mechanism.
    pub(crate) fn check_wrapping_mechanism(
        &self,
        at: LabTime,
        mechanism: &Wrapping,
    ) -> Result<(), HsmError> {
        require(
            *mechanism != Wrapping::RsaPkcs || self.allows_deprecated(at),
            HsmError::PolicyViolation,
        )
    }

    /// Returns `true` if Triple DES key generation and PKCS #1 v1.5 wrapping are allowed at time
    /// `at`. In FIPS mode, they're allowed only before 2024.
    pub fn allows_deprecated(&self, at: LabTime) -> bool {
        self.policy.hsm_type == HsmType::Hsm2mNonFips || at < FIPS_DEPRECATION
    }

    pub(in crate::hsm) fn authorize_key(
        &self,
        at: LabTime,
        session: SessionHandle,
        operation: KeyOperation,
    ) -> Result<(), HsmError> {
        match operation {
            KeyOperation::Create(keys, source) => self.check_create_keys(at, session, keys, source),
            KeyOperation::Extract(handle) => {
                let key = self.managed_key(session, handle)?;
                require(key.is_token(), HsmError::InvalidInput)
            }
            KeyOperation::Insert(MaskedKey(key)) => {
                if !self.actor(session)?.user_type().is_officer() {
                    let user = self.crypto_user(session)?;
                    require(key.is_owned_by(user.name()), HsmError::KeyAccessDenied)?;
                }
                self.check_import_key(key)
            }
            KeyOperation::Delete(handle) => {
                let key = self.owned_key(session, handle)?;
                require(key.has(Flag::Destroyable), HsmError::KeyUseDenied)
            }
            KeyOperation::Discard(handle) => self.owned_key(session, handle).map(|_| ()),
            KeyOperation::Share {
                key,
                user,
                is_shared,
            } => self.check_share(session, key, user, is_shared),
            KeyOperation::Change(handle, Change::Flag(Flag::Trusted, _)) => {
                self.check_officer(session)?;
                let key = self.managed_key(session, handle)?;
                require(key.has(Flag::Modifiable), HsmError::AttributeReadOnly)
            }
            KeyOperation::Change(handle, change) => {
                let key = self.owned_key(session, handle)?;
                self.check_attribute(key, change)?;
                self.check_key_quorum(session, key, Service::KeyManagement)
            }
            KeyOperation::Use(handle, flag) => {
                self.check_use(session, handle, flag, Service::KeyUsage)
            }
            KeyOperation::Wrap {
                payload,
                wrapping_key,
            } => self.check_wrap(session, payload, wrapping_key),
            KeyOperation::SpendToken(..) => self.actor(session).map(|_| ()),
            KeyOperation::GetToken(handle, service) => {
                let key = self.usable_key(session, handle)?;
                require(
                    key.required_approvals(service) > 1,
                    HsmError::QuorumNotEnabled,
                )?;
                self.check_room_for_token(at)
            }
        }
    }

    fn check_create_keys(
        &self,
        at: LabTime,
        session: SessionHandle,
        keys: &[Key],
        source: Source,
    ) -> Result<(), HsmError> {
        let owner = self.crypto_user(session)?.name();
        for key in keys {
            self.check_new_key(key, owner)?;
        }
        self.check_room_for_keys(keys.len())?;
        self.check_room_for_asymmetric_keys(keys)?;

        match source {
            Source::Unwrapped(handle) => {
                self.check_use(session, handle, Flag::Unwrap, Service::KeyManagement)?;
                let template = &self.usable_key(session, handle)?.unwrap_template;
                let is_allowed = keys.iter().all(|key| key.matches(template));
                require(is_allowed, HsmError::KeyUseDenied)
            }
            Source::Derived(handle) => {
                self.check_use(session, handle, Flag::Derive, Service::KeyUsage)
            }
            Source::Generated => {
                let is_deprecated = keys
                    .iter()
                    .any(|key| key.material.algorithm == Algorithm::Des3);
                require(
                    !is_deprecated || self.allows_deprecated(at),
                    HsmError::PolicyViolation,
                )
            }
            Source::Imported => Ok(()),
        }
    }

    /// Checks a request to share a key with `user`, or to unshare it if `is_shared` is false.
    fn check_share(
        &self,
        session: SessionHandle,
        handle: u32,
        user: &str,
        is_shared: bool,
    ) -> Result<(), HsmError> {
        let key = self.owned_key(session, handle)?;
        self.user(UserType::Cu, user).ok_or(HsmError::NoSuchUser)?;

        let is_shareable = key.class != Class::Public && key.is_token();
        let has_room = !is_shared || key.shared_with.len() < SHARES_MAX;
        let changes_access = key.is_shared_with(user) != is_shared && !key.is_owned_by(user);
        require(
            is_shareable && has_room && changes_access,
            HsmError::InvalidInput,
        )?;

        self.check_key_quorum(session, key, Service::KeyManagement)
    }

    fn check_wrap(
        &self,
        session: SessionHandle,
        payload_handle: u32,
        wrapping_handle: u32,
    ) -> Result<(), HsmError> {
        let payload = self.owned_key(session, payload_handle)?;
        let wrapping_key = self.usable_key(session, wrapping_handle)?;

        let is_wrappable = payload.class != Class::Public
            && !matches!(payload.material.algorithm, Algorithm::MlDsa(_));
        require(is_wrappable, HsmError::InvalidInput)?;
        require(payload.handle != wrapping_handle, HsmError::InvalidInput)?;
        require(payload.has(Flag::Extractable), HsmError::KeyUseDenied)?;
        if payload.has(Flag::WrapWithTrusted) {
            require(wrapping_key.has(Flag::Trusted), HsmError::KeyUseDenied)?;
        }
        require(
            payload.matches(&wrapping_key.wrap_template),
            HsmError::KeyUseDenied,
        )?;

        self.check_use(session, wrapping_handle, Flag::Wrap, Service::KeyManagement)?;
        self.check_key_quorum(session, payload, Service::KeyManagement)
    }

    /// Checks that the HSM can store a key that's being copied from another HSM.
    pub(super) fn check_import_key(&self, key: &Key) -> Result<(), HsmError> {
        require(self.key(key.handle).is_none(), HsmError::ObjectExists)?;
        self.user(UserType::Cu, &key.owner)
            .ok_or(HsmError::NoSuchUser)?;
        self.check_room_for_keys(1)
    }

    fn check_room_for_keys(&self, count: usize) -> Result<(), HsmError> {
        require(
            self.keys.len() + count <= self.policy.hsm_type.keys_max(),
            HsmError::TooManyKeys,
        )
    }

    /// Only new keys are checked, so a saved cluster that's over the limit can still be copied to
    /// another HSM. Counting both halves of a pair is inferred.
    fn check_room_for_asymmetric_keys(&self, new_keys: &[Key]) -> Result<(), HsmError> {
        /// From `docs/reference/hsm-model.md` §11. An `hsm1.medium` is full before it gets there.
        const ASYMMETRIC_KEYS_MAX: usize = 3_333;

        let is_asymmetric = |key: &Key| key.class != Class::Secret;
        let added = new_keys.iter().filter(|key| is_asymmetric(key)).count();
        let stored = || {
            let keys = self.keys.pages().iter();
            keys.filter(|key| is_asymmetric(key)).count()
        };
        require(
            added == 0 || stored() + added <= ASYMMETRIC_KEYS_MAX,
            HsmError::TooManyKeys,
        )
    }

    fn check_new_key(&self, key: &Key, owner: &str) -> Result<(), HsmError> {
        let algorithm = key.material.algorithm;
        let size = if algorithm == Algorithm::Rsa {
            key.modulus_bits()
        } else {
            key.reported_length()
        };
        self.check_algorithm(algorithm, size)?;
        require(self.key(key.handle).is_none(), HsmError::ObjectExists)?;
        require(key.label.len() <= LABEL_MAX, HsmError::InvalidInput)?;
        require(key.id.0.len() <= LABEL_MAX, HsmError::InvalidInput)?;

        for flag in [Flag::Wrap, Flag::Unwrap, Flag::Derive] {
            if key.has(flag) {
                require(flag.applies_to(key.class), HsmError::BadAttribute)?;
            }
        }
        require(!key.has(Flag::Trusted), HsmError::BadAttribute)?;

        for (index, name) in key.shared_with.iter().enumerate() {
            self.user(UserType::Cu, name).ok_or(HsmError::NoSuchUser)?;
            let is_duplicate = key.shared_with[..index]
                .iter()
                .any(|earlier| earlier.eq_ignore_ascii_case(name));
            require(!is_duplicate, HsmError::InvalidInput)?;
            require(!owner.eq_ignore_ascii_case(name), HsmError::InvalidInput)?;
        }

        let max_shares = if key.class == Class::Public || key.lifetime != Lifetime::Token {
            0
        } else {
            SHARES_MAX
        };
        require(key.shared_with.len() <= max_shares, HsmError::InvalidInput)?;

        // The quorum can't exceed the number of possible approvers: the owner plus everyone the key
        // is shared with.
        let approvals = key.quorum.management.max(key.quorum.usage) as usize;
        require(
            approvals <= key.shared_with.len() + 1,
            HsmError::InvalidInput,
        )
    }

    /// Checks that the key's owner is allowed to apply `change` to its attributes
    /// (`docs/reference/cloudhsm-cli-keys.md` §9).
    fn check_attribute(&self, key: &Key, change: &Change) -> Result<(), HsmError> {
        let is_hsm2m = self.policy.hsm_type != HsmType::Hsm1;
        let is_allowed = match *change {
            Change::Label(ref label) if label.len() > LABEL_MAX => {
                return Err(HsmError::InvalidInput);
            }
            Change::Id(ref id) if id.0.len() > LABEL_MAX => return Err(HsmError::InvalidInput),
            Change::Label(_) | Change::Persist => true,
            Change::Id(_) => is_hsm2m,
            Change::Flag(flag @ (Flag::Wrap | Flag::Unwrap | Flag::Derive), is_on) => {
                !is_on || flag.applies_to(key.class)
            }
            Change::Flag(
                Flag::Encrypt | Flag::Decrypt | Flag::Sign | Flag::Verify | Flag::Destroyable,
                _,
            ) => true,
            Change::Flag(Flag::Extractable, is_on) => is_hsm2m && !is_on,
            Change::Flag(Flag::Modifiable, is_on) => !is_on,
            Change::Flag(Flag::WrapWithTrusted, is_on) => is_on,
            Change::Flag(..) | Change::ReadOnly => false,
        };
        require(
            is_allowed && key.has(Flag::Modifiable),
            HsmError::AttributeReadOnly,
        )
    }

    fn check_use(
        &self,
        session: SessionHandle,
        handle: u32,
        flag: Flag,
        service: Service,
    ) -> Result<(), HsmError> {
        let key = self.usable_key(session, handle)?;
        require(key.has(flag), HsmError::KeyUseDenied)?;
        self.check_key_quorum(session, key, service)
    }

    /// Looks up a key that the logged-in crypto user owns. A key shared with them doesn't count.
    fn owned_key(&self, session: SessionHandle, handle: u32) -> Result<&Key, HsmError> {
        let key = self.usable_key(session, handle)?;
        let user = self.actor(session)?;
        require(key.is_owned_by(user.name()), HsmError::KeyAccessDenied)?;
        Ok(key)
    }

    /// Looks up a key that the logged-in user can manage. An officer can manage any key, and a
    /// crypto user can manage only the keys that they own.
    fn managed_key(&self, session: SessionHandle, handle: u32) -> Result<&Key, HsmError> {
        if self.actor(session)?.user_type().is_officer() {
            self.key(handle)
                .map(Rc::as_ref)
                .ok_or(HsmError::BadObjectHandle)
        } else {
            self.owned_key(session, handle)
        }
    }
}

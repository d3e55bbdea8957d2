//! Who may do what with a key, in the order in which a device checks.

use dojo_base::{
    clock::LabTime,
    crypto::keys::{Algorithm, Curve, Wrapping},
};

use super::{Change, Class, Flag, Key, KeyOperation, Lifetime, MaskedKey, Source};
use crate::hsm::{DeviceKind, Hsm, HsmError, Service, SessionHandle, UserType};

/// Bytes of a label or an id at most (`docs/reference/cloudhsm-cli-keys.md` 4.2).
pub const LABEL_MAX: usize = 127;

/// Users with whom a key is shared at most (`docs/reference/cloudhsm-cli-keys.md` 4.8).
const SHARES_MAX: usize = 7;

/// Bytes of a generic secret at most (`docs/reference/kmu.md` 6.9).
const SECRET_MAX: usize = 3_583;

/// January 1, 2024, when clusters in FIPS mode dropped Triple DES key generation and PKCS #1 v1.5 key wrapping
/// (`docs/reference/cloudhsm-cli-keys.md` 4.15).
const FIPS_DEPRECATION: LabTime = LabTime::from_unix_seconds(1_704_067_200);

type Verdict = Result<(), HsmError>;

fn require(holds: bool, error: HsmError) -> Verdict {
    if holds { Ok(()) } else { Err(error) }
}

impl Hsm {
    /// Decides whether it makes a key of this size: the bytes of a secret key, or the bits of a modulus.
    ///
    /// # Errors
    /// There is no such size, or this kind of device does not have the algorithm.
    pub fn offers(&self, algorithm: Algorithm, size: usize) -> Verdict {
        let kind = self.policy.kind;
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
                require(kind == DeviceKind::Hsm2mNonFips, HsmError::PolicyViolation)
            }
            Algorithm::Ec(_) => Ok(()),
            Algorithm::MlDsa(_) => require(kind != DeviceKind::Hsm1, HsmError::PolicyViolation),
        }
    }

    /// Checks that the HSM wraps and unwraps keys with this mechanism at the given time.
    ///
    /// # Errors
    /// [`HsmError::PolicyViolation`] if FIPS mode no longer allows the mechanism.
    pub fn offers_wrapping(&self, at: LabTime, mechanism: &Wrapping) -> Verdict {
        require(
            *mechanism != Wrapping::RsaPkcs || self.allows_deprecated(at),
            HsmError::PolicyViolation,
        )
    }

    /// Returns true if the mechanisms that NIST disallowed after 2023 are available at the given time.
    pub fn allows_deprecated(&self, at: LabTime) -> bool {
        self.policy.kind == DeviceKind::Hsm2mNonFips || at < FIPS_DEPRECATION
    }

    pub(in crate::hsm) fn authorise_key(
        &self,
        at: LabTime,
        session: SessionHandle,
        operation: KeyOperation,
    ) -> Verdict {
        match operation {
            KeyOperation::Create(keys, source) => {
                let owner = self.crypto_user(session)?.name();
                keys.iter().try_for_each(|key| self.check_new(key, owner))?;
                self.check_room_for(keys.len())?;
                match source {
                    Source::Unwrapped(with) => {
                        self.check_use(session, with, Flag::Unwrap, Service::KeyManagement)
                    }
                    Source::Generated
                        if keys
                            .iter()
                            .any(|key| key.material.algorithm == Algorithm::Des3) =>
                    {
                        require(self.allows_deprecated(at), HsmError::PolicyViolation)
                    }
                    Source::Generated | Source::Imported => Ok(()),
                }
            }
            KeyOperation::Extract(key) => require(
                self.officers_or_own(session, key)?.is_token(),
                HsmError::InvalidInput,
            ),
            KeyOperation::Insert(MaskedKey(key)) => {
                let user = self.actor(session)?;
                if !user.user_type().is_officer() {
                    require(
                        key.is_owned_by(self.crypto_user(session)?.name()),
                        HsmError::KeyAccessDenied,
                    )?;
                }
                self.check_arrival(key)
            }
            KeyOperation::Delete(key) => require(
                self.own(session, key)?.has(Flag::Destroyable),
                HsmError::KeyUseDenied,
            ),
            KeyOperation::Discard(key) => self.own(session, key).map(|_| ()),
            KeyOperation::Share { key, user, begins } => {
                let key = self.own(session, key)?;
                self.user(UserType::Cu, user).ok_or(HsmError::NoSuchUser)?;
                let has_room = !begins || key.shared.len() < SHARES_MAX;
                let is_news = key.is_shared_with(user) != begins && !key.is_owned_by(user);
                require(
                    key.class != Class::Public && key.is_token() && has_room && is_news,
                    HsmError::InvalidInput,
                )?;
                self.check_key_quorum(session, key, Service::KeyManagement)
            }
            KeyOperation::Change(key, Change::Flag(Flag::Trusted, _)) => {
                self.check_officer(session)?;
                require(
                    self.officers_or_own(session, key)?.has(Flag::Modifiable),
                    HsmError::AttributeReadOnly,
                )
            }
            KeyOperation::Change(key, change) => {
                let key = self.own(session, key)?;
                self.check_attribute(key, change)?;
                self.check_key_quorum(session, key, Service::KeyManagement)
            }
            KeyOperation::Use(key, flag) => self.check_use(session, key, flag, Service::KeyUsage),
            KeyOperation::Wrap { payload, with } => {
                let (payload, wrapping) =
                    (self.own(session, payload)?, self.usable_key(session, with)?);
                let has_form = payload.class != Class::Public
                    && !matches!(payload.material.algorithm, Algorithm::MlDsa(_));
                require(has_form && payload.handle != with, HsmError::InvalidInput)?;
                require(payload.has(Flag::Extractable), HsmError::KeyUseDenied)?;
                require(
                    !payload.has(Flag::WrapWithTrusted) || wrapping.has(Flag::Trusted),
                    HsmError::KeyUseDenied,
                )?;
                self.check_use(session, with, Flag::Wrap, Service::KeyManagement)?;
                self.check_key_quorum(session, payload, Service::KeyManagement)
            }
            KeyOperation::SpendToken(..) => self.actor(session).map(|_| ()),
            KeyOperation::GetToken(key, service) => {
                require(
                    self.usable_key(session, key)?.approvals(service) > 1,
                    HsmError::QuorumNotEnabled,
                )?;
                self.check_room_for_token(at)
            }
        }
    }

    /// Decides about a key that comes from another device.
    pub(super) fn check_arrival(&self, key: &Key) -> Verdict {
        require(self.key(key.handle).is_none(), HsmError::ObjectExists)?;
        self.user(UserType::Cu, &key.owner)
            .ok_or(HsmError::NoSuchUser)?;
        self.check_room_for(1)
    }

    fn check_room_for(&self, keys: usize) -> Verdict {
        require(
            self.keys.len() + keys <= self.policy.kind.keys_max(),
            HsmError::TooManyKeys,
        )
    }

    fn check_new(&self, key: &Key, owner: &str) -> Verdict {
        let algorithm = key.material.algorithm;
        self.offers(
            algorithm,
            if algorithm == Algorithm::Rsa {
                key.modulus_bits()
            } else {
                key.length()
            },
        )?;
        require(self.key(key.handle).is_none(), HsmError::ObjectExists)?;
        require(
            key.label.len() <= LABEL_MAX && key.id.0.len() <= LABEL_MAX,
            HsmError::InvalidInput,
        )?;
        let is_wrong = |flag: Flag| key.has(flag) && !flag.applies_to(key.class);
        require(
            ![Flag::Wrap, Flag::Unwrap, Flag::Derive]
                .into_iter()
                .any(is_wrong)
                && !key.has(Flag::Trusted),
            HsmError::BadAttribute,
        )?;
        for (index, name) in key.shared.iter().enumerate() {
            self.user(UserType::Cu, name).ok_or(HsmError::NoSuchUser)?;
            let mut earlier = key.shared[..index]
                .iter()
                .map(String::as_str)
                .chain([owner]);
            require(
                !earlier.any(|other| other.eq_ignore_ascii_case(name)),
                HsmError::InvalidInput,
            )?;
        }
        let shares = if key.class == Class::Public || key.lifetime != Lifetime::Token {
            0
        } else {
            SHARES_MAX
        };
        let approvals = key.quorum.management.max(key.quorum.usage) as usize;
        require(
            key.shared.len() <= shares && approvals <= key.shared.len() + 1,
            HsmError::InvalidInput,
        )
    }

    /// Decides about a change by the owner (`docs/reference/cloudhsm-cli-keys.md` 9).
    fn check_attribute(&self, key: &Key, change: &Change) -> Verdict {
        let is_newer = self.policy.kind != DeviceKind::Hsm1;
        let is_possible = match *change {
            Change::Label(ref label) if label.len() > LABEL_MAX => {
                return Err(HsmError::InvalidInput);
            }
            Change::Id(ref id) if id.0.len() > LABEL_MAX => return Err(HsmError::InvalidInput),
            Change::Label(_) | Change::Persist => true,
            Change::Id(_) => is_newer,
            Change::Flag(flag @ (Flag::Wrap | Flag::Unwrap | Flag::Derive), is_on) => {
                !is_on || flag.applies_to(key.class)
            }
            Change::Flag(
                Flag::Encrypt | Flag::Decrypt | Flag::Sign | Flag::Verify | Flag::Destroyable,
                _,
            ) => true,
            Change::Flag(Flag::Extractable, is_on) => is_newer && !is_on,
            Change::Flag(Flag::Modifiable, is_on) => !is_on,
            Change::Flag(Flag::WrapWithTrusted, is_on) => is_on,
            Change::Flag(..) | Change::Impossible => false,
        };
        require(
            is_possible && key.has(Flag::Modifiable),
            HsmError::AttributeReadOnly,
        )
    }

    fn check_use(&self, session: SessionHandle, key: u32, flag: Flag, service: Service) -> Verdict {
        let key = self.usable_key(session, key)?;
        require(key.has(flag), HsmError::KeyUseDenied)?;
        self.check_key_quorum(session, key, service)
    }

    /// Returns a key of the crypto user of a session.
    fn own(&self, session: SessionHandle, key: u32) -> Result<&Key, HsmError> {
        let key = self.usable_key(session, key)?;
        require(
            key.is_owned_by(self.actor(session)?.name()),
            HsmError::KeyAccessDenied,
        )
        .map(|()| &**key)
    }

    /// Returns the same, or any key to an officer.
    fn officers_or_own(&self, session: SessionHandle, key: u32) -> Result<&Key, HsmError> {
        match self.actor(session)?.user_type().is_officer() {
            true => self
                .key(key)
                .map(|key| &**key)
                .ok_or(HsmError::BadObjectHandle),
            false => self.own(session, key),
        }
    }
}

//! `genSymKey`, `genRSAKeyPair` and `genECCKeyPair` (`docs/reference/kmu.md` 6.8 to 6.11).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, Curve, Material},
};

use super::{
    Answer, Context, Kmu, Replay,
    table::{Request, decimal},
    wording::{self, Failure},
};
use crate::{
    client::{DaemonError, KeyOrder},
    hsm::{Class, Flag, Hsm, HsmError, Key, KeyQuorum, Lifetime, SessionHandle, UserType},
};

const SECRET: &str = "GenerateSymmetricKey";
const PAIR: &str = "GenerateKeyPair";

/// The largest m value of a key.
const M_MAX: u32 = 8;

impl Kmu {
    pub(super) fn generate_secret(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        self.check_flags(SECRET, request, context)?;
        let algorithm = match request.number("-t") {
            Some(31) => Algorithm::Aes,
            Some(21) => Algorithm::Des3,
            Some(16) => Algorithm::GenericSecret,
            Some(18) => {
                return Err(Failure {
                    reason: HsmError::PolicyViolation.id(),
                    text: wording::RC4.to_owned(),
                }
                .into());
            }
            _ => {
                let error = self
                    .client(context)
                    .rejected_everywhere(HsmError::InvalidInput);
                return Err(Failure::of(SECRET, error).into());
            }
        };
        let size = request.number("-s").unwrap_or_default() as usize;
        self.generate(
            SECRET,
            KeyOrder {
                algorithm,
                size,
                exponent: 0,
            },
            request,
            replay,
            context,
        )
    }

    pub(super) fn generate_rsa(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        self.check_flags(PAIR, request, context)?;
        let exponent = request.number("-e").ok_or_else(|| {
            Failure::usage(
                "Public exponant (-e) is missing or invalid input passed",
                request,
            )
        })?;
        let Some(size) = request
            .number("-m")
            .filter(|bits| (2_048..=4_096).contains(bits) && bits.is_multiple_of(256))
        else {
            return Err(Failure {
                reason: "usage",
                text: format!(
                    "\nIncorrect Modulus Length for FIPS mode\n{}",
                    request.help()
                ),
            }
            .into());
        };
        self.generate(
            PAIR,
            KeyOrder {
                algorithm: Algorithm::Rsa,
                size: size as usize,
                exponent,
            },
            request,
            replay,
            context,
        )
    }

    pub(super) fn generate_ec(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        self.check_flags(PAIR, request, context)?;
        let curve = match request.number("-i") {
            Some(2) => Curve::P256,
            Some(14) => Curve::P384,
            Some(16) => Curve::K256,
            // The line of the node says nothing about that HSM.
            Some(1..=15) => {
                let error = DaemonError::Failed(
                    HsmError::PolicyViolation,
                    vec![(0, Err(HsmError::SessionLost))],
                );
                return Err(Failure::of(PAIR, error).into());
            }
            _ => return Err(Failure::usage("Invalid EC Curve ID.", request).into()),
        };
        self.generate(
            PAIR,
            KeyOrder {
                algorithm: Algorithm::Ec(curve),
                size: 0,
                exponent: 0,
            },
            request,
            replay,
            context,
        )
    }

    /// Refuses what the utility sees by itself in the flags that all generators have.
    fn check_flags(
        &mut self,
        function: &str,
        request: &Request,
        context: &mut Context,
    ) -> Result<(), Failure> {
        let is_wrong = |flag, most| {
            request.has(flag) && request.number(flag).is_none_or(|number| number > most)
        };
        if is_wrong("-m_value", M_MAX)
            || is_wrong("-min_srv", u32::MAX)
            || is_wrong("-timeout", u32::MAX)
        {
            return Err(Failure {
                reason: "usage",
                text: request.help(),
            });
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
            .map_err(|error| Failure::of(function, error))
    }

    fn generate(
        &mut self,
        function: &str,
        order: KeyOrder,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        let cluster = &context.network.cluster;
        let now = context.network.clock.micros();
        let seed = context.salt.chance(&format!(
            "key {} {} {now}",
            cluster.id(),
            cluster.next_key()
        ));

        let mut client = self.client(context);
        let rejected = |error| Failure::of(function, client.rejected_everywhere(error));
        let creator = client
            .key_creator()
            .map_err(|error| Failure::of(function, error))?;
        let (hsm, _) = client.hsm_and_session(creator).map_err(rejected)?;
        order.check(hsm).map_err(rejected)?;
        let shared = shares(request, hsm).map_err(rejected)?;
        let material = order
            .generate_material(seed, replay)?
            .ok_or_else(|| rejected(HsmError::InvalidInput))?;

        let classes: &[_] = if function == PAIR {
            &[Class::Public, Class::Private]
        } else {
            &[Class::Secret]
        };
        let mut keys: Vec<_> = classes
            .iter()
            .map(|class| new_key(*class, &material, &shared, request))
            .collect();
        let min_copies = request.number("-min_srv").unwrap_or(1) as usize;
        let created = match client.create_keys(creator, &mut keys, min_copies) {
            Ok(created) => created,
            Err(error) => {
                let failure = Failure::of(function, client.rejected_everywhere(error));
                if error == HsmError::PolicyViolation && order.algorithm == Algorithm::Des3 {
                    context.console.notice(
                        "As of January 1, 2024, clusters in FIPS mode can't generate Triple DES keys. Use AES (-t 31) \
                         instead.",
                    );
                }
                return Err(failure.into());
            }
        };

        let text = wording::generated(function, &keys, request.has("-attest"), &created.nodes);
        if created.rolled_back {
            Err(Failure {
                reason: "key-unavailable",
                text: text + &wording::rolled_back(min_copies),
            }
            .into())
        } else if min_copies > created.targets {
            Ok(text + &wording::too_few_servers(created.targets))
        } else {
            Ok(text)
        }
    }
}

/// Returns the names of the users of `-u`. Refuses them, an m value without them, and an id that is taken.
fn shares(request: &Request, hsm: &Hsm) -> Result<Vec<String>, HsmError> {
    let id = request.text("-id").as_bytes();
    let is_taken = !id.is_empty() && hsm.keys().iter().any(|key| key.id.0 == id);
    if is_taken || request.number("-m_value").is_some_and(|m| m > 0) && !request.has("-u") {
        return Err(HsmError::InvalidInput);
    }
    let name = |id| {
        Some(
            hsm.user_by_id(decimal(id)?)
                .filter(|user| user.user_type() == UserType::Cu)?
                .name()
                .to_owned(),
        )
    };
    request
        .text("-u")
        .split_terminator(',')
        .map(|id| name(id).ok_or(HsmError::InvalidInput))
        .collect()
}

/// Returns a key with the uses that this utility gives it (`docs/reference/hsm-model.md` 6.5).
fn new_key(class: Class, material: &Material, shared: &[String], request: &Request) -> Key {
    let mut key = Key::new(class, material.clone(), request.text("-l"));
    let uses: &[_] = match (material.algorithm, class) {
        (Algorithm::Aes, _) => &[Flag::Encrypt, Flag::Decrypt, Flag::Wrap, Flag::Unwrap],
        (_, Class::Secret) => &[Flag::Encrypt, Flag::Decrypt],
        (Algorithm::Rsa, Class::Public) => &[Flag::Encrypt, Flag::Wrap, Flag::Verify],
        (Algorithm::Rsa, Class::Private) => &[Flag::Decrypt, Flag::Unwrap, Flag::Sign],
        (_, Class::Public) => &[Flag::Verify],
        (_, Class::Private) => &[Flag::Sign],
    };
    [Flag::Sign, Flag::Verify]
        .into_iter()
        .for_each(|flag| key.flags.set(flag, false));
    uses.iter().for_each(|flag| key.flags.set(*flag, true));
    key.id = Bytes(request.text("-id").into());
    if request.has("-sess") {
        key.lifetime = Lifetime::Session(SessionHandle::THIS);
    }
    if class != Class::Public {
        let approvals = request.number("-m_value").unwrap_or(0);
        (key.shared, key.quorum) = (
            shared.to_vec(),
            KeyQuorum {
                management: approvals,
                usage: approvals,
            },
        );
        key.flags.set(Flag::Extractable, !request.has("-nex"));
    }
    key
}

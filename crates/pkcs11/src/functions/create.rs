//! Functions that generate and import keys (§8).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, Components, Curve, ImportFormat, KeyMaterial, Task},
};
use dojo_cluster::{
    client::KeySpec,
    hsm::{Class, HsmError, Key, KeyFamily, Source},
};

use super::{Library, Request};
use crate::{
    Access, Code, Error, Host, ObjectHandle, Result, SessionHandle,
    attribute::{Attribute, AttributeType, ObjectClass, Template},
    mechanism::{Mechanism, MechanismType},
    object::{
        ec,
        new_key::NewKey,
        support::{Kind, Origin},
    },
};

const RSA_SIZES: &str = "An RSA key must have 2048 to 4096 bits, in steps of 256.";

impl Request<'_> {
    /// Checks that no other key has the new key's ID. The two halves of a pair can share one.
    pub(super) fn check_unique_id(&self, key: &Key) -> Result<()> {
        let is_duplicate = |other: &Key| other.id == key.id && !other.is_paired_with(key);
        let cluster = self.client.network.cluster();
        let is_taken = || {
            let lists = cluster.nodes().iter().map(|node| node.hsm().key_list());
            lists
                .flat_map(|list| list.pages().iter())
                .filter(|other| other.id == key.id)
                .filter_map(|other| self.client.connections.key(other.handle, cluster))
                .any(|visible| is_duplicate(visible.key()))
        };
        if key.id.0.is_empty() || !is_taken() {
            return Ok(());
        }
        Err(Code::ATTRIBUTE_VALUE_INVALID.because(
            "Another key already has this CKA_ID, and CloudHSM requires IDs to be unique. Use a \
             different ID, or delete the other key.",
        ))
    }

    /// Checks that the cluster's HSMs support a key's algorithm and size.
    fn check_spec(&self, spec: KeySpec) -> Result<()> {
        let mut hsms = self
            .client
            .network
            .cluster()
            .nodes()
            .iter()
            .map(|node| node.hsm());
        hsms.try_for_each(|hsm| spec.check(hsm))
            .map_err(|_| {
                match spec.algorithm {
            Algorithm::Ec(Curve::Ed25519) => Code::ATTRIBUTE_VALUE_INVALID
                .because("Ed25519 keys require an hsm2m.medium cluster in non-FIPS mode.")
                .with_reason(None, "Ed25519 key generation not available"),
            _ => Code::ATTRIBUTE_VALUE_INVALID.because(format!(
                "{RSA_SIZES} Its public exponent must be odd, at least 65537, and less than 2^31."
            )),
        }
            })
    }
}

impl<H: Host> Library<H> {
    /// Checks that the session can create a key, before any time is spent computing it.
    pub(super) fn check_can_create(
        &mut self,
        session: SessionHandle,
        is_token: bool,
    ) -> Result<()> {
        self.0.with_token(|token| token.require_writable(session))?;
        self.request(Access::Read, session, |request| {
            Ok(request.client.check_new_key(is_token)?)
        })
    }

    /// Stores keys that share the same material: one key, or the two halves of a pair.
    fn store<const N: usize>(
        &mut self,
        session: SessionHandle,
        keys: [NewKey; N],
        material: &KeyMaterial,
        source: Source,
    ) -> Result<[ObjectHandle; N]> {
        self.request(Access::Write, session, |request| {
            let keys = keys.map(|key| key.build(material.clone()));
            keys.iter()
                .try_for_each(|key| request.check_unique_id(key))?;
            let stored = request.client.store(keys.into(), source)?;
            Ok(std::array::from_fn(|index| {
                request.register(stored[index].key())
            }))
        })
    }

    fn generate(&mut self, spec: KeySpec) -> Result<KeyMaterial> {
        let seed = self.seed()?;
        let material = self.replay(|replay| spec.generate_material(seed, replay))?;
        material.ok_or_else(|| HsmError::InvalidInput.into())
    }

    /// `C_GenerateKey`
    pub fn generate_key(
        &mut self,
        session: SessionHandle,
        mechanism: &Mechanism,
        template: &[Attribute],
    ) -> Result<ObjectHandle> {
        self.check_can_create(session, false)?;
        let family = match mechanism.kind {
            MechanismType::AES_KEY_GEN => KeyFamily::Aes,
            MechanismType::DES3_KEY_GEN => KeyFamily::Des3,
            MechanismType::GENERIC_SECRET_KEY_GEN => KeyFamily::GenericSecret,
            other => return Err(other.unsupported_for("generating a secret key")),
        };
        let template = Template::new(template)?;
        let key = NewKey::new(
            Kind {
                class: Class::Secret,
                family,
            },
            Origin::Generate,
            template,
        )?;
        let spec = KeySpec {
            algorithm: key.secret_algorithm(),
            size: key.secret_len(template)?,
            exponent: 0,
        };
        self.check_can_create(session, key.is_token())?;
        self.check_fips_strength(session, spec)?;

        let material = self.generate(spec)?;
        let [handle] = self.store(session, [key], &material, Source::Generated)?;
        Ok(handle)
    }

    /// Rejects a generic secret that's too short for FIPS mode. Sources show that 1 byte fails and
    /// 16 bytes work, so the limit is inferred from the 112 bits that FIPS 140-3 requires.
    fn check_fips_strength(&mut self, session: SessionHandle, spec: KeySpec) -> Result<()> {
        const FIPS_SECRET_MIN: usize = 14;
        if spec.size >= FIPS_SECRET_MIN
            || self.request(Access::Read, session, |request| {
                Ok(request.allows_deprecated())
            })?
        {
            return Ok(());
        }
        Err(Code::FUNCTION_FAILED.because(format!(
            "In FIPS mode, a generic secret must be at least {FIPS_SECRET_MIN} bytes long. \
             Increase CKA_VALUE_LEN."
        )))
    }

    /// `C_GenerateKeyPair`. Returns the public key's handle, and then the private key's.
    pub fn generate_key_pair(
        &mut self,
        session: SessionHandle,
        mechanism: &Mechanism,
        public_template: &[Attribute],
        private_template: &[Attribute],
    ) -> Result<[ObjectHandle; 2]> {
        self.check_can_create(session, false)?;
        let public_template = Template::new(public_template)?;
        let spec = pair_spec(mechanism.kind, public_template)?;
        let family = spec.algorithm.into();
        let half =
            |class, template| NewKey::new(Kind { class, family }, Origin::Generate, template);
        let public = half(Class::Public, public_template)?;
        let private = half(Class::Private, Template::new(private_template)?)?;
        self.request(Access::Read, session, |request| request.check_spec(spec))?;
        self.check_can_create(session, public.is_token() || private.is_token())?;

        let material = self.generate(spec)?;
        self.store(session, [public, private], &material, Source::Generated)
    }

    /// `C_CreateObject`
    pub fn create_object(
        &mut self,
        session: SessionHandle,
        template: &[Attribute],
    ) -> Result<ObjectHandle> {
        self.0.with_token(|token| token.require_writable(session))?;
        let template = Template::new(template)?;
        match ObjectClass(template.number(AttributeType::CLASS)?) {
            ObjectClass::CERTIFICATE => return self.create_certificate(session, template),
            ObjectClass::DATA => {
                return Err(Code::TEMPLATE_INCOMPLETE.because(
                    "CloudHSM stores only keys and certificates, so you can't create a CKO_DATA \
                     object. Keep the data elsewhere, encrypted with a key if necessary.",
                ));
            }
            _ => {}
        }

        let key = NewKey::from_template(Origin::Import, template)?;
        self.check_can_create(session, key.is_token())?;
        let material = self
            .compute_key(import_task(&key, template)?)?
            .ok_or_else(|| {
                Code::ATTRIBUTE_VALUE_INVALID.because(
                "The values in the template don't form a valid key. Numbers must be unsigned and \
                 big-endian, and an EC point must be on its curve.",
            )
            })?;
        let [handle] = self.store(session, [key], &material, Source::Imported)?;
        Ok(handle)
    }
}

fn pair_spec(mechanism: MechanismType, public_template: Template) -> Result<KeySpec> {
    match mechanism {
        MechanismType::RSA_PKCS_KEY_PAIR_GEN | MechanismType::RSA_X9_31_KEY_PAIR_GEN => {
            Ok(KeySpec {
                algorithm: Algorithm::Rsa,
                size: public_template.size(AttributeType::MODULUS_BITS)?,
                // An exponent that's too large saturates, and `KeySpec::check` then rejects it.
                exponent: public_template
                    .bytes(AttributeType::PUBLIC_EXPONENT)?
                    .iter()
                    .fold(0_u32, |number, byte| {
                        number.saturating_mul(256).saturating_add((*byte).into())
                    }),
            })
        }
        MechanismType::EC_KEY_PAIR_GEN => Ok(KeySpec {
            algorithm: Algorithm::Ec(ec::curve(public_template.bytes(AttributeType::EC_PARAMS)?)?),
            size: 0,
            exponent: 0,
        }),
        MechanismType::CLOUDHSM_ML_DSA_KEY_PAIR_GEN => Err(Code::MECHANISM_INVALID.not_simulated(
            "HSM Dojo doesn't simulate generating ML-DSA keys in this library. AWS hasn't \
             published the numbers of the attributes involved. Generate the key pair with CloudHSM \
             CLI, and then find it by its label.",
        )),
        other => Err(other.unsupported_for("generating a key pair")),
    }
}

fn import_task(key: &NewKey, template: Template) -> Result<Task> {
    use AttributeType as A;
    let bytes = |attribute| Ok::<_, Error>(Bytes(template.bytes(attribute)?.to_vec()));
    let components = match (key.kind.family, key.kind.class) {
        (KeyFamily::Rsa, class) => {
            check_modulus(template.bytes(A::MODULUS)?, class)?;
            Components::Rsa {
                modulus: bytes(A::MODULUS)?,
                exponent: bytes(A::PUBLIC_EXPONENT)?,
                private_exponent: (class == Class::Private)
                    .then(|| bytes(A::PRIVATE_EXPONENT))
                    .transpose()?,
                primes: [A::PRIME_1, A::PRIME_2]
                    .into_iter()
                    .map(bytes)
                    .collect::<Result<_>>()
                    .unwrap_or_default(),
            }
        }
        (KeyFamily::Ec, class) => match ec::curve(template.bytes(A::EC_PARAMS)?)? {
            Curve::Ed25519 => {
                return Err(Code::ATTRIBUTE_VALUE_INVALID
                    .because("CloudHSM can't import Ed25519 keys. Generate the key in the HSM."));
            }
            curve if class == Class::Private => Components::EcPrivate(curve, bytes(A::VALUE)?),
            curve => {
                let point = ec::decode_point(curve, template.bytes(A::EC_POINT)?);
                Components::EcPublic(curve, Bytes(point.to_vec()))
            }
        },
        _ => {
            key.check_secret_len(template.bytes(A::VALUE)?.len())?;
            return Ok(Task::Read(
                ImportFormat::Secret(key.secret_algorithm()),
                bytes(A::VALUE)?,
            ));
        }
    };
    Ok(Task::Import(components))
}

fn check_modulus(modulus: &[u8], class: Class) -> Result<()> {
    let zeros = modulus.iter().take_while(|byte| **byte == 0).count();
    let digits = &modulus[zeros..];
    let bits = 8 * digits.len()
        - digits
            .first()
            .map_or(0, |first| first.leading_zeros() as usize);
    if (2048..=4096).contains(&bits) && bits.is_multiple_of(256) {
        return Ok(());
    }
    let code = match class {
        Class::Private => Code::FUNCTION_FAILED,
        _ => Code::ATTRIBUTE_VALUE_INVALID,
    };
    Err(code.because(format!("{RSA_SIZES} This one has {bits}.")))
}

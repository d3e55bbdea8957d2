//! New keys: `key generate-symmetric`, `key generate-asymmetric-pair` and `key import pem`
//! (`docs/reference/cloudhsm-cli-keys.md` 4.2 to 4.6 and 4.11).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, Answer, Material, Reading, Task},
    diagnosis::{self, Expected},
    saved::Value,
};
use serde_json::json;

use super::{
    attributes::{CURVES, Setting, named},
    compute, seed,
};
use crate::{
    client::KeyOrder,
    cloudhsm_cli::{
        CloudhsmCli, Context,
        client_errors::stopped,
        given::{self, Replay, Stop},
        reply::{Refusal, success},
        request::Request,
    },
    hsm::{
        Attribute, Change, Class, Flag, HsmError, Key, KeyQuorum, LABEL_MAX, Lifetime,
        SessionHandle, Source,
    },
    inferred,
};

/// Bytes of a generic secret at most (`docs/reference/cloudhsm-cli-keys.md` 4.3).
const SECRET_MAX: usize = 800;

/// What the options say of a new key, before it has its numbers.
pub(super) struct Template {
    class: Class,
    label: String,
    changes: Vec<Change>,
    shared: Vec<String>,
    quorum: KeyQuorum,
    lifetime: Lifetime,
}

impl Template {
    /// Reads the options for one key. Those for the half of a pair begin with `half`, such as `public-`.
    pub fn new(request: &Request, class: Class, half: &str) -> Result<Self, Refusal> {
        let label = request.option(&format!("{half}label")).unwrap_or_default();
        if label.len() > LABEL_MAX {
            return Err(Refusal::new("long-label", inferred::CLI_LONG_LABEL));
        }
        let settings = request
            .list(&format!("{half}attributes"))
            .iter()
            .filter_map(|text| Setting::read(text).ok());
        let changes = settings
            .map(|setting| at_creation(&setting, class))
            .collect::<Result<_, _>>()?;
        let shared = if class == Class::Public {
            Vec::new()
        } else {
            request.list("share-crypto-users").to_vec()
        };
        let values =
            ["manage", "use"].map(|what| request.number(&format!("{what}-{half}key-quorum-value")));
        let quorum = match values {
            [Some(management), Some(usage)] if management < 2 || usage < 2 => {
                let words = "The manage key and use key quorum values must be set to a value greater than 1";
                return Err(Refusal::new("key-quorum", words));
            }
            [Some(management), Some(usage)] if management.max(usage) > shared.len() + 1 => {
                return Err(Refusal::new("key-quorum", "Invalid quorum value provided."));
            }
            [Some(management), Some(usage)] => KeyQuorum {
                management: management as u32,
                usage: usage as u32,
            },
            _ => KeyQuorum::default(),
        };
        let lifetime = request
            .option("session")
            .map_or(Lifetime::Token, |_| Lifetime::Session(SessionHandle::THIS));
        Ok(Self {
            class,
            label: label.to_owned(),
            changes,
            shared,
            quorum,
            lifetime,
        })
    }

    pub fn key(self, material: Material) -> Key {
        let Self {
            class,
            label,
            changes,
            shared,
            quorum,
            lifetime,
        } = self;
        let mut key = Key {
            shared,
            quorum,
            lifetime,
            ..Key::new(class, material, &label)
        };
        changes.iter().for_each(|change| key.apply(change));
        key
    }
}

/// Returns the change for an attribute that a new key of this class can be given.
fn at_creation(setting: &Setting, class: Class) -> Result<Change, Refusal> {
    let is_on = setting.1 == true;
    let is_possible = match setting.0 {
        Attribute::Token => {
            let words = "Token key attribute cannot be supplied via optional attributes";
            return Err(Refusal::new(HsmError::BadAttribute.id(), words));
        }
        Attribute::Flag(
            Flag::AlwaysSensitive | Flag::NeverExtractable | Flag::Local | Flag::Trusted,
        ) => false,
        Attribute::Flag(Flag::Sensitive) => {
            class == Class::Private || is_on == (class == Class::Secret)
        }
        Attribute::Flag(flag) => !is_on || flag.applies_to(class),
        other => other == Attribute::Id,
    };
    if is_possible {
        Ok(setting.change())
    } else {
        Err(Refusal::new(
            HsmError::AttributeReadOnly.id(),
            setting.refusal(),
        ))
    }
}

/// Returns what a request orders.
fn order(request: &Request) -> Result<KeyOrder, HsmError> {
    let word = |option| request.option(option).unwrap_or_default();
    let size = request
        .number("key-length-bytes")
        .or(request.number("modulus-size-bits"))
        .unwrap_or_default();
    let algorithm = match &*request.kind {
        "aes" => Some(Algorithm::Aes),
        "generic-secret" => Some(Algorithm::GenericSecret).filter(|_| size <= SECRET_MAX),
        "rsa" => Some(Algorithm::Rsa),
        "ec" => named(&CURVES, word("curve")).map(Algorithm::Ec),
        _ => word("mldsa-algorithm")
            .rsplit('-')
            .next()
            .and_then(|set| set.parse().ok())
            .map(Algorithm::MlDsa),
    };
    let exponent = word("public-exponent").parse().unwrap_or_default();
    Ok(KeyOrder {
        algorithm: algorithm.ok_or(HsmError::InvalidInput)?,
        size,
        exponent,
    })
}

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn generate(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.client(context)
            .check_new_key(request.option("session").is_none())?;
        let halves: &[_] = match request.option("label") {
            Some(_) => &[(Class::Secret, "", "key")],
            None => &[
                (Class::Public, "public-", "public_key"),
                (Class::Private, "private-", "private_key"),
            ],
        };
        let templates = halves
            .iter()
            .map(|(class, half, _)| Template::new(request, *class, half));
        let (templates, order) = (templates.collect::<Result<Vec<_>, _>>()?, order(request)?);
        let seed = seed(replay, context)?;
        let material = self
            .client(context)
            .generate(order, seed, replay)
            .map_err(stopped)?;
        let keys = templates
            .into_iter()
            .map(|template| template.key(material.clone()))
            .collect();
        let stored = self.client(context).store(keys, Source::Generated)?;
        let objects = stored.iter().map(|found| self.key_object(found, context));
        Ok(success(
            &halves
                .iter()
                .map(|(.., member)| *member)
                .zip(objects)
                .collect::<Value>(),
        ))
    }

    pub(in crate::cloudhsm_cli) fn import(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.client(context)
            .check_new_key(request.option("session").is_none())?;
        let template = Template::new(request, Class::Public, "")?;
        let path = request.option("path").unwrap_or_default();
        let file = given::read(replay, path)?;
        let reading = if request.option("key-type-class") == Some("ec-public") {
            Reading::EcPublic
        } else {
            Reading::RsaPublic
        };
        let Answer::Key(material) = compute(&Task::Read(reading, Bytes(file.to_vec())), replay)?
        else {
            let notice = diagnosis::explain(path, file, Expected::PublicKey).unwrap_or_else(|| {
                let algorithm = if reading == Reading::EcPublic { "EC" } else { "RSA" };
                format!("{path} doesn't contain a supported {algorithm} public key. Check --key-type-class.")
            });
            return Err(Refusal::from(HsmError::BadPublicKey)
                .explained(notice)
                .into());
        };
        let stored = self
            .client(context)
            .store(vec![template.key(material)], Source::Imported)?;
        Ok(success(
            &json!({ "key": self.key_object(&stored[0], context), "message": "Successfully imported key" }),
        ))
    }
}

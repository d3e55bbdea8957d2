//! The commands that create keys: `key generate-symmetric`, `key generate-asymmetric-pair`, and
//! `key import pem` (`docs/reference/cloudhsm-cli-keys.md` §4.2 to 4.6 and 4.11).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, ImportFormat, KeyMaterial, Task, TaskOutput},
    diagnosis::{self, Expected},
    reason::Reason,
    saved::Value,
};
use serde_json::json;

use super::{
    attributes::{CURVES, Setting, lookup},
    random_seed, run_task,
};
use crate::{
    client::{FoundKey, KeySpec},
    cloudhsm_cli::{
        CloudhsmCli, Context,
        client_errors::convert_stop,
        replay::{self, Replay, Stop},
        reply::{CommandError, success},
        request::Request,
    },
    hsm::{
        Attribute, Change, Class, Flag, HsmError, Key, KeyQuorum, LABEL_MAX, Lifetime,
        SessionHandle, Source,
    },
    inferred,
};

/// The size limit for a generic secret key (`docs/reference/cloudhsm-cli-keys.md` §4.3).
const MAX_GENERIC_SECRET_BYTES: usize = 800;

/// Describes one key that a generate command creates: either a secret key or half of a key pair.
struct GeneratedKey {
    class: Class,
    /// The prefix of the options that apply to this key, such as `public-` in `--public-label`.
    option_prefix: &'static str,
    /// The name of this key's field in the JSON response.
    field: &'static str,
}

const SYMMETRIC_KEY: &[GeneratedKey] = &[GeneratedKey {
    class: Class::Secret,
    option_prefix: "",
    field: "key",
}];

const KEY_PAIR: &[GeneratedKey] = &[
    GeneratedKey {
        class: Class::Public,
        option_prefix: "public-",
        field: "public_key",
    },
    GeneratedKey {
        class: Class::Private,
        option_prefix: "private-",
        field: "private_key",
    },
];

/// A new key's class, label, and other settings: everything but the key material.
pub(super) struct Template {
    class: Class,
    label: String,
    changes: Vec<Change>,
    shared: Vec<String>,
    quorum: KeyQuorum,
    lifetime: Lifetime,
}

impl Template {
    /// Reads and validates the options for one key. `prefix` is `public-` or `private-` for half of
    /// a key pair, and empty otherwise.
    pub(super) fn new(request: &Request, class: Class, prefix: &str) -> Result<Self, CommandError> {
        let label = request
            .option(&format!("{prefix}label"))
            .unwrap_or_default();
        if label.len() > LABEL_MAX {
            return Err(CommandError::new(
                Reason::LongLabel,
                inferred::CLI_LONG_LABEL,
            ));
        }

        let changes = request
            .list(&format!("{prefix}attributes"))
            .iter()
            .filter_map(|text| Setting::parse(text).ok())
            .map(|setting| initial_change(&setting, class))
            .collect::<Result<_, _>>()?;
        let shared = if class == Class::Public {
            Vec::new()
        } else {
            request.list("share-crypto-users").to_vec()
        };
        let quorum = key_quorum(request, prefix, shared.len() + 1)?;
        let lifetime = if request.option("session").is_some() {
            Lifetime::Session(SessionHandle::CURRENT)
        } else {
            Lifetime::Token
        };

        Ok(Self {
            class,
            label: label.to_owned(),
            changes,
            shared,
            quorum,
            lifetime,
        })
    }

    pub(crate) fn into_key(self, material: KeyMaterial) -> Key {
        let Self {
            class,
            label,
            changes,
            shared,
            quorum,
            lifetime,
        } = self;
        let mut key = Key {
            shared_with: shared,
            quorum,
            lifetime,
            ..Key::new(class, material, &label)
        };
        for change in &changes {
            key.apply(change);
        }
        key
    }
}

/// Reads a new key's management and usage quorum values. Each must be between 2 and `user_count`.
/// That count includes the key's owner and everyone the key is shared with.
fn key_quorum(
    request: &Request,
    prefix: &str,
    user_count: usize,
) -> Result<KeyQuorum, CommandError> {
    let value = |operation| request.number(&format!("{operation}-{prefix}key-quorum-value"));
    let (Some(management), Some(usage)) = (value("manage"), value("use")) else {
        return Ok(KeyQuorum::default());
    };

    if management < 2 || usage < 2 {
        return Err(CommandError::new(
            Reason::KeyQuorum,
            "The manage key and use key quorum values must be set to a value greater than 1",
        ));
    }
    if management.max(usage) > user_count {
        return Err(CommandError::new(
            Reason::KeyQuorum,
            "Invalid quorum value provided.",
        ));
    }
    Ok(KeyQuorum {
        management: management as u32,
        usage: usage as u32,
    })
}

/// Converts `setting` to an attribute change to apply at key creation. Fails if the setting isn't
/// allowed for a new key of this `class`.
fn initial_change(setting: &Setting, class: Class) -> Result<Change, CommandError> {
    let Setting(attribute, value) = setting;
    let enabled = *value == true;
    let is_allowed = match *attribute {
        Attribute::Token => {
            let message = "Token key attribute cannot be supplied via optional attributes";
            return Err(CommandError::new(HsmError::BadAttribute.reason(), message));
        }
        Attribute::Flag(
            Flag::AlwaysSensitive | Flag::NeverExtractable | Flag::Local | Flag::Trusted,
        ) => false,
        // Secret keys must be sensitive, public keys can't be, and private keys can be either.
        Attribute::Flag(Flag::Sensitive) => {
            class == Class::Private || enabled == (class == Class::Secret)
        }
        Attribute::Flag(flag) => !enabled || flag.applies_to(class),
        other => other == Attribute::Id,
    };

    if is_allowed {
        Ok(setting.change())
    } else {
        Err(CommandError::new(
            HsmError::AttributeReadOnly.reason(),
            setting.not_allowed_message(),
        ))
    }
}

fn key_parameters(request: &Request) -> Result<KeySpec, HsmError> {
    let value = |option| request.option(option).unwrap_or_default();
    let size = request
        .number("key-length-bytes")
        .or(request.number("modulus-size-bits"))
        .unwrap_or_default();
    let algorithm = match request.mechanism.as_str() {
        "aes" => Some(Algorithm::Aes),
        "generic-secret" => (size <= MAX_GENERIC_SECRET_BYTES).then_some(Algorithm::GenericSecret),
        "rsa" => Some(Algorithm::Rsa),
        "ec" => lookup(&CURVES, value("curve")).map(Algorithm::Ec),
        _ => value("mldsa-algorithm")
            .rsplit('-')
            .next()
            .and_then(|set| set.parse().ok())
            .map(Algorithm::MlDsa),
    };
    let exponent = value("public-exponent").parse().unwrap_or_default();

    Ok(KeySpec {
        algorithm: algorithm.ok_or(HsmError::InvalidInput)?,
        size,
        exponent,
    })
}

impl CloudhsmCli {
    /// No source says whether CloudHSM CLI enforces unique IDs (`docs/reference/pkcs11.md` §6).
    pub(super) fn warn_about_duplicate_ids(&self, new_keys: &[FoundKey], context: &mut Context) {
        let is_duplicate = |key: &Key| {
            !key.id.0.is_empty()
                && self
                    .connections
                    .keys(context.network.cluster())
                    .iter()
                    .map(FoundKey::key)
                    .any(|other| {
                        other.id == key.id
                            && other.handle != key.handle
                            && !other.is_paired_with(key)
                    })
        };
        if new_keys.iter().map(FoundKey::key).any(is_duplicate) {
            context.console.notice(
                "Another key has the same ID. CloudHSM rejects that through PKCS #11 and might \
                 reject this command too, so give each key or key pair its own ID.",
            );
        }
    }

    pub(in crate::cloudhsm_cli) fn generate(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.client(context)
            .check_new_key(request.option("session").is_none())?;
        let outputs = if request.option("label").is_some() {
            SYMMETRIC_KEY
        } else {
            KEY_PAIR
        };
        let templates = outputs
            .iter()
            .map(|output| Template::new(request, output.class, output.option_prefix))
            .collect::<Result<Vec<_>, _>>()?;
        let parameters = key_parameters(request)?;

        let seed = random_seed(replay, context)?;
        let material = self
            .client(context)
            .generate(parameters, seed, replay)
            .map_err(convert_stop)?;
        let keys = templates
            .into_iter()
            .map(|template| template.into_key(material.clone()))
            .collect();
        let stored = self.client(context).store(keys, Source::Generated)?;
        self.warn_about_duplicate_ids(&stored, context);

        let data: Value = outputs
            .iter()
            .zip(&stored)
            .map(|(output, found)| (output.field, self.key_json(found, context)))
            .collect();
        Ok(success(&data))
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
        let file = replay::read_file(replay, path)?;
        let reading = if request.option("key-type-class") == Some("ec-public") {
            ImportFormat::EcPublic
        } else {
            ImportFormat::RsaPublic
        };
        let task = Task::Read(reading, Bytes(file.to_vec()));
        let TaskOutput::Key(material) = run_task(&task, replay)? else {
            let notice = diagnosis::explain(path, file, Expected::PublicKey).unwrap_or_else(|| {
                let algorithm = if reading == ImportFormat::EcPublic {
                    "EC"
                } else {
                    "RSA"
                };
                format!(
                    "{path} doesn't contain a supported {algorithm} public key. Check \
                     --key-type-class."
                )
            });
            return Err(CommandError::from(HsmError::BadPublicKey)
                .with_notice(notice)
                .into());
        };

        let stored = self
            .client(context)
            .store(vec![template.into_key(material)], Source::Imported)?;
        self.warn_about_duplicate_ids(&stored, context);
        Ok(success(&json!({
            "key": self.key_json(&stored[0], context),
            "message": "Successfully imported key",
        })))
    }
}

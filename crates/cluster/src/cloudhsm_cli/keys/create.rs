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
    Guarded,
    attributes::{CURVES, Setting, named},
    compute, seed, unavailable,
};
use crate::{
    client::{KeyOrder, number_keys},
    cloudhsm_cli::{
        CloudhsmCli, Context,
        given::{self, Replay, Stop},
        reply::{Refusal, success},
        request::Request,
    },
    hsm::{
        Attribute, Change, Class, Flag, HsmError, Key, KeyOperation, KeyQuorum, LABEL_MAX, Lifetime, Operation,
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
        let settings = request.list(&format!("{half}attributes")).iter().filter_map(|text| Setting::read(text).ok());
        let changes = settings.map(|setting| at_creation(&setting, class)).collect::<Result<_, _>>()?;
        let shared = if class == Class::Public { Vec::new() } else { request.list("share-crypto-users").to_vec() };
        let values = ["manage", "use"].map(|what| request.number(&format!("{what}-{half}key-quorum-value")));
        let quorum = match values {
            [Some(management), Some(usage)] if management < 2 || usage < 2 => {
                let words = "The manage key and use key quorum values must be set to a value greater than 1";
                return Err(Refusal::new("key-quorum", words));
            }
            [Some(management), Some(usage)] if management.max(usage) > shared.len() + 1 => {
                return Err(Refusal::new("key-quorum", "Invalid quorum value provided."));
            }
            [Some(management), Some(usage)] => KeyQuorum { management: management as u32, usage: usage as u32 },
            _ => KeyQuorum::default(),
        };
        let lifetime = request.option("session").map_or(Lifetime::Token, |_| Lifetime::Session(SessionHandle::THIS));
        Ok(Self { class, label: label.to_owned(), changes, shared, quorum, lifetime })
    }

    pub fn key(self, material: Material) -> Key {
        let Self { class, label, changes, shared, quorum, lifetime } = self;
        let mut key = Key { shared, quorum, lifetime, ..Key::new(class, material, &label) };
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
        Attribute::Flag(Flag::AlwaysSensitive | Flag::NeverExtractable | Flag::Local | Flag::Trusted) => false,
        Attribute::Flag(Flag::Sensitive) => class == Class::Private || is_on == (class == Class::Secret),
        Attribute::Flag(flag) => !is_on || flag.applies_to(class),
        other => other == Attribute::Id,
    };
    if is_possible {
        Ok(setting.change())
    } else {
        Err(Refusal::new(HsmError::AttributeReadOnly.id(), setting.refusal()))
    }
}

/// Returns what a request orders.
fn order(request: &Request) -> Result<KeyOrder, HsmError> {
    let word = |option| request.option(option).unwrap_or_default();
    let size = request.number("key-length-bytes").or(request.number("modulus-size-bits")).unwrap_or_default();
    let algorithm = match &*request.kind {
        "aes" => Some(Algorithm::Aes),
        "generic-secret" => Some(Algorithm::GenericSecret).filter(|_| size <= SECRET_MAX),
        "rsa" => Some(Algorithm::Rsa),
        "ec" => named(&CURVES, word("curve")).map(Algorithm::Ec),
        _ => word("mldsa-algorithm").rsplit('-').next().and_then(|set| set.parse().ok()).map(Algorithm::MlDsa),
    };
    let exponent = word("public-exponent").parse().unwrap_or_default();
    Ok(KeyOrder { algorithm: algorithm.ok_or(HsmError::InvalidInput)?, size, exponent })
}

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn generate(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.check_new_key(request, context)?;
        let halves: &[_] = match request.option("label") {
            Some(_) => &[(Class::Secret, "", "key")],
            None => &[(Class::Public, "public-", "public_key"), (Class::Private, "private-", "private_key")],
        };
        let templates = halves.iter().map(|(class, half, _)| Template::new(request, *class, half));
        let (templates, order) = (templates.collect::<Result<Vec<_>, _>>()?, order(request)?);
        let servers = self.connections.connected();
        servers.iter().filter_map(|index| self.hsm(*index, context)).try_for_each(|hsm| order.check(hsm))?;
        let material = order.make(seed(replay, context)?, replay)?.ok_or(HsmError::InvalidInput)?;
        let keys = templates.into_iter().map(|template| template.key(material.clone())).collect();
        let objects = self.store(keys, Source::Generated, &servers, &[], context)?;
        Ok(success(&halves.iter().map(|(.., member)| *member).zip(objects).collect::<Value>()))
    }

    pub(in crate::cloudhsm_cli) fn import(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.check_new_key(request, context)?;
        let template = Template::new(request, Class::Public, "")?;
        let path = request.option("path").unwrap_or_default();
        let file = given::read(replay, path)?;
        let reading =
            if request.option("key-type-class") == Some("ec-public") { Reading::EcPublic } else { Reading::RsaPublic };
        let Answer::Key(material) = compute(&Task::Read(reading, Bytes(file.to_vec())), replay)? else {
            let notice = diagnosis::explain(path, file, Expected::PublicKey).unwrap_or_else(|| {
                let algorithm = if reading == Reading::EcPublic { "EC" } else { "RSA" };
                format!("{path} doesn't contain a supported {algorithm} public key. Check --key-type-class.")
            });
            return Err(Refusal::from(HsmError::BadPublicKey).explained(notice).into());
        };
        let servers = self.connections.connected();
        let objects = self.store(vec![template.key(material)], Source::Imported, &servers, &[], context)?;
        Ok(success(&json!({ "key": objects[0], "message": "Successfully imported key" })))
    }

    /// Refuses a new key before any work: without a crypto user, or where it could not be available.
    pub(super) fn check_new_key(&self, request: &Request, context: &Context) -> Result<(), Refusal> {
        let hsms = self.logins(context.network.cluster).len();
        if hsms == 0 {
            return Err(HsmError::SessionLost.into());
        }
        self.require_user(false, context)?;
        if request.option("session").is_some() || self.is_available(hsms) { Ok(()) } else { Err(unavailable()) }
    }

    /// Has one of these servers store new keys, copies them to all others, and returns their objects. Keys that have
    /// not become available are deleted again.
    pub(super) fn store(
        &mut self,
        mut keys: Vec<Key>,
        source: Source,
        servers: &[usize],
        guarded: &[Guarded],
        context: &mut Context,
    ) -> Result<Vec<Value>, Refusal> {
        number_keys(&mut keys, context.network.cluster);
        let servers = self.connections.makers(servers, context.network.cluster);
        let maker = self.perform_once(&servers, KeyOperation::Create(&keys, source), guarded, context)?;
        for key in keys.iter().filter(|key| key.is_token()) {
            self.connections.spread_key(key.handle, maker, &mut context.network);
        }
        let found = |key: &Key| self.connections.key(key.handle, context.network.cluster);
        let found: Vec<_> = keys.iter().filter_map(found).collect();
        if found.len() < keys.len() {
            return Err(HsmError::SessionLost.into());
        }
        if found.iter().any(|found| found.key().is_token() && !self.is_available(found.servers().len())) {
            for found in found {
                self.perform_on(&found.servers(), &Operation::Key(KeyOperation::Discard(found.key().handle)), context);
            }
            return Err(unavailable());
        }
        Ok(found.iter().map(|found| self.key_object(found, context)).collect())
    }
}

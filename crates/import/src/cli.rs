//! The parts of CloudHSM CLI's responses and Client SDK 5's configuration files that an import uses.

use std::{collections::BTreeMap, net::IpAddr};

use dojo_base::{
    bytes::{Bytes, from_hex},
    crypto::keys::{Algorithm, Curve},
};
use dojo_cluster::{
    cloudhsm_cli::{ADDRESS_PLACEHOLDER, CLIENT_FILE_KEYS, attributes::ATTRIBUTES},
    hsm::{Attribute, Class, Flag, Flags, KeyQuorum},
};
pub(crate) use dojo_world::review::evidence::{Extent, Role};
use dojo_world::{
    probe::Component,
    review::evidence::{Key, Program},
};
use serde::Deserialize;
use serde_json::Value;

use crate::aws;

/// What CloudHSM CLI prints instead of a value that differs between HSMs.
pub(crate) const INCONSISTENT: &str = "inconsistent";

#[derive(Clone, PartialEq, Deserialize)]
#[serde(try_from = "Value")]
pub(crate) struct User {
    pub name: String,
    pub role: Role,
    pub is_on_every_hsm: bool,
    pub locked: Extent,
    pub mfa_key: Extent,
    pub quorum_key: Extent,
}

impl User {
    pub(crate) fn stand_in(name: &str, role: Role) -> Self {
        Self {
            name: name.to_owned(),
            role,
            is_on_every_hsm: true,
            locked: Extent::Nowhere,
            mfa_key: Extent::Nowhere,
            quorum_key: Extent::Nowhere,
        }
    }

    pub(crate) fn may_be(&self, role: Role) -> bool {
        self.role == role || self.role == Role::Inconsistent
    }

    /// Returns `true` if the HSMs disagree on whether the user can log in with their role.
    pub(crate) fn has_uneven_access(&self) -> bool {
        !self.is_on_every_hsm || self.role == Role::Inconsistent || self.locked == Extent::Somewhere
    }

    pub(crate) fn has_drift(&self) -> bool {
        self.has_uneven_access() || [self.mfa_key, self.quorum_key].contains(&Extent::Somewhere)
    }
}

impl TryFrom<Value> for User {
    type Error = &'static str;

    fn try_from(row: Value) -> Result<Self, Self::Error> {
        let registered = |strategies: &Value| match strategies[0]["status"].as_str() {
            None | Some("disabled") => Ok(Extent::Nowhere),
            Some("enabled") => Ok(Extent::Everywhere),
            Some(INCONSISTENT) => Ok(Extent::Somewhere),
            Some(_) => Err("a user's key has an unknown status"),
        };
        Ok(Self {
            name: username(&row).ok_or("a user has an invalid name")?,
            role: Role::deserialize(&row["role"]).map_err(|_| "a user has an unknown role")?,
            is_on_every_hsm: is_full(&row["cluster-coverage"])?,
            locked: match (row["locked"].as_str(), row["locked"].as_bool()) {
                (Some("true"), _) | (_, Some(true)) => Extent::Everywhere,
                (Some("false"), _) | (_, Some(false)) => Extent::Nowhere,
                (Some(INCONSISTENT), _) => Extent::Somewhere,
                _ => return Err("a user has no lockout status"),
            },
            mfa_key: registered(&row["mfa"])?,
            quorum_key: registered(&row["quorum"])?,
        })
    }
}

pub(crate) fn username(row: &Value) -> Option<String> {
    let name = row["username"].as_str()?;
    (!name.is_empty() && crate::plain(name) == name).then(|| name.to_owned())
}

fn is_full(coverage: &Value) -> Result<bool, &'static str> {
    match coverage.as_str() {
        Some("full") => Ok(true),
        Some(INCONSISTENT) => Ok(false),
        _ => Err("a coverage value is missing or unknown"),
    }
}

/// One row of `cluster hsm-info`.
pub(crate) struct HsmInfo {
    pub serial_number: String,
    /// `None` if the row doesn't say.
    pub is_fips: Option<bool>,
}

impl HsmInfo {
    pub(crate) fn read(row: &Value) -> Self {
        let state = row["fips-state"]
            .as_str()
            .filter(|it| it.contains("FIPS mode"));
        Self {
            serial_number: row["serial-number"].to_string(),
            is_fips: state.map(|it| !it.contains("non-FIPS")),
        }
    }
}

/// The quorum values for the `user`, `quorum`, and `cluster` services.
pub(crate) type QuorumValues = [QuorumValue; 3];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum QuorumValue {
    Unlisted,
    Inconsistent,
    Known(u32),
}

impl QuorumValue {
    pub(crate) fn read(value: &Value) -> Self {
        match value.as_u64().and_then(|number| number.try_into().ok()) {
            Some(number) => Self::Known(number),
            None if value == INCONSISTENT => Self::Inconsistent,
            None => Self::Unlisted,
        }
    }
}

/// One response to `key list`.
#[derive(Deserialize)]
pub(crate) struct KeyPage {
    #[serde(rename = "matched_keys")]
    pub keys: Vec<KeyRow>,
    #[serde(rename = "total_key_count")]
    pub total: usize,
    /// Who listed the keys, if the file also has their login.
    #[serde(skip)]
    pub viewer: Option<(String, Role)>,
    /// Whether the command had a `--filter`, or `None` if the file doesn't show the command.
    #[serde(skip)]
    pub is_filtered: Option<bool>,
}

/// One key's JSON. Borrowing the attributes' names makes a long list much faster to read.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
struct RawKey<'a> {
    key_reference: Value,
    key_info: Value,
    #[serde(borrow)]
    attributes: BTreeMap<&'a str, Value>,
}

impl RawKey<'_> {
    fn attribute(&self, name: &str) -> &Value {
        self.attributes.get(name).unwrap_or(&Value::Null)
    }

    fn has_inconsistent_attribute(&self) -> bool {
        self.attributes.values().any(has_inconsistent_value)
    }
}

#[derive(Deserialize)]
#[serde(try_from = "RawKey<'de>")]
pub(crate) struct KeyRow {
    pub reference: u64,
    /// `None` without `--verbose`, or if the key is of a kind that can't be copied.
    pub details: Option<ListedKey>,
    /// The label of a key that has no `details`.
    pub label: String,
    /// Whether the row has no `details`, but says that the key isn't the same everywhere.
    pub is_uneven: bool,
}

/// One row of `cluster mtls list-trust-anchors`.
#[derive(PartialEq)]
pub(crate) struct ListedAnchor {
    pub reference: u32,
    /// `None` if the certificate can't be read.
    pub pem: Option<String>,
    pub is_on_every_hsm: bool,
}

pub(crate) struct ListedKey {
    pub label: String,
    pub id: Bytes,
    pub class: Class,
    pub algorithm: Algorithm,
    /// An RSA key's modulus length or a secret key's length, in bytes.
    pub size: usize,
    /// Identifies the key pair, since both halves have the same check value.
    pub pair: String,
    pub flags: Flags,
    /// Whether the list has every attribute that the review reads.
    pub has_every_flag: bool,
    pub is_token: bool,
    pub owner: String,
    /// Each user who shares the key, and whether they do on every HSM.
    pub shared_with: Vec<(String, bool)>,
    /// `None` if the list doesn't say, or the HSMs disagree.
    pub quorum: Option<KeyQuorum>,
    pub is_on_every_hsm: bool,
    pub has_differing_attributes: bool,
    pub differing_flags: Vec<Flag>,
}

impl ListedKey {
    pub(crate) fn has_uneven_sharing(&self) -> bool {
        self.shared_with.iter().any(|(_, is_full)| !is_full)
    }

    pub(crate) fn has_drift(&self) -> bool {
        !self.is_on_every_hsm || self.has_differing_attributes || self.has_uneven_sharing()
    }

    fn read(key: &RawKey) -> Option<Self> {
        let info = &key.key_info;
        let text = |name: &str| key.attribute(name).as_str();
        let number = |name: &str| usize::try_from(key.attribute(name).as_u64()?).ok();
        let algorithm = algorithm(key)?;
        let mut flags = Flags::of(&[]);
        let mut differing_flags = Vec::new();
        let mut has_every_flag = true;
        for (name, attribute) in ATTRIBUTES {
            if let Attribute::Flag(flag) = attribute {
                let value = key.attribute(name);
                let is_listed = value.is_boolean() || value == INCONSISTENT;
                has_every_flag &= is_listed || !Key::reviewed_flags().any(|it| it == flag);
                flags.set(flag, value == true);
                differing_flags.extend((value == INCONSISTENT).then_some(flag));
            }
        }
        let [owner] = info["key-owners"].as_array()?.as_slice() else {
            return None;
        };
        let user = |row: &Value| Some((username(row)?, is_full(&row["key-coverage"]).ok()?));
        let (owner, is_owned_everywhere) = user(owner)?;
        let is_on_every_hsm = is_full(&info["cluster-coverage"]).ok()?;
        let approvals = |name: &str| u32::try_from(info["key-quorum-values"][name].as_u64()?).ok();
        let quorum = approvals("manage-key-quorum-value").zip(approvals("use-key-quorum-value"));
        let id = text("id").and_then(|id| from_hex(id.strip_prefix("0x")?));

        Some(Self {
            label: text("label")?.to_owned(),
            id: Bytes(id.unwrap_or_default()),
            class: match text("class")? {
                "secret-key" => Class::Secret,
                "public-key" => Class::Public,
                "private-key" => Class::Private,
                _ => return None,
            },
            algorithm,
            size: match algorithm {
                Algorithm::Rsa => number("modulus-size-bits").unwrap_or_default() / 8,
                _ => number("key-length-bytes").unwrap_or_default(),
            },
            pair: text("check-value").unwrap_or_default().to_owned(),
            flags,
            has_every_flag,
            differing_flags,
            is_token: key.attribute("token") != false,
            owner,
            shared_with: (info["shared-users"].as_array()?.iter())
                .map(user)
                .collect::<Option<_>>()?,
            quorum: quorum.map(|(management, usage)| KeyQuorum { management, usage }),
            is_on_every_hsm,
            has_differing_attributes: (is_on_every_hsm && !is_owned_everywhere)
                || key.has_inconsistent_attribute()
                || has_inconsistent_value(&info["key-quorum-values"]),
        })
    }
}

fn algorithm(key: &RawKey) -> Option<Algorithm> {
    Some(match key.attribute("key-type").as_str()? {
        "aes" => Algorithm::Aes,
        "des3" => Algorithm::Des3,
        "generic-secret" => Algorithm::GenericSecret,
        "rsa" => Algorithm::Rsa,
        "ec" => Algorithm::Ec(match key.attribute("curve").as_str()? {
            "secp224r1" => Curve::P224,
            "secp256r1" | "prime256v1" => Curve::P256,
            "secp256k1" => Curve::K256,
            "secp384r1" => Curve::P384,
            "secp521r1" => Curve::P521,
            "ed25519" => Curve::Ed25519,
            _ => return None,
        }),
        "ml-dsa" => Algorithm::MlDsa(match key.attribute("mldsa-algorithm").as_str()? {
            "ML-DSA-44" => 44,
            "ML-DSA-65" => 65,
            "ML-DSA-87" => 87,
            _ => return None,
        }),
        _ => return None,
    })
}

/// Reads a key's or certificate's hexadecimal reference.
pub(crate) fn reference(value: &Value) -> Option<u64> {
    u64::from_str_radix(value.as_str()?.strip_prefix("0x")?, 16).ok()
}

fn has_inconsistent_value(value: &Value) -> bool {
    match value {
        Value::Object(members) => members.values().any(has_inconsistent_value),
        Value::Array(items) => items.iter().any(has_inconsistent_value),
        _ => value == INCONSISTENT,
    }
}

impl TryFrom<RawKey<'_>> for KeyRow {
    type Error = &'static str;

    fn try_from(key: RawKey) -> Result<Self, Self::Error> {
        let details = ListedKey::read(&key);
        let is_uneven = details.is_none()
            && (key.has_inconsistent_attribute() || has_inconsistent_value(&key.key_info));
        let label = (key.attribute("label").as_str()).filter(|_| details.is_none());
        Ok(Self {
            reference: reference(&key.key_reference).ok_or("a key has no reference")?,
            label: label.map_or_default(crate::plain),
            is_uneven,
            details,
        })
    }
}

/// A Client SDK 5 configuration file.
pub(crate) struct Config {
    pub program: Program,
    /// `HOST:PATH`, if the collection script copied the file.
    pub place: Option<String>,
    pub entries: Vec<ConfigEntry>,
    /// Whether the file isn't JSON, in which case there are no entries.
    pub is_malformed: bool,
}

pub(crate) struct ConfigEntry {
    pub cluster_id: Option<String>,
    /// The enabled servers.
    pub hosts: Vec<String>,
    disabled_hosts: Vec<String>,
    pub skips_availability_check: bool,
    pub has_client_certificate: bool,
}

impl ConfigEntry {
    /// Returns `true` if any server, even a disabled one, has the address of one of `cluster`'s HSMs.
    pub(crate) fn lists_hsm_of(&self, cluster: &aws::Cluster) -> bool {
        (self.hosts.iter().chain(&self.disabled_hosts)).any(|host| cluster.has_hsm_at(host))
    }

    pub(crate) fn is_configured(&self) -> bool {
        self.hosts.iter().any(|host| host != ADDRESS_PLACEHOLDER)
    }

    pub(crate) fn has_host_name(&self) -> bool {
        let mut hosts = self.hosts.iter().filter(|it| *it != ADDRESS_PLACEHOLDER);
        hosts.any(|host| host.parse::<IpAddr>().is_err())
    }
}

impl Config {
    pub(crate) fn read(file_name: &str, json: &Value) -> Self {
        let entry = |entry: &Value| {
            let cluster = &entry["cluster"];
            let hosts = |is_enabled: bool| {
                let servers = cluster["servers"].as_array().into_iter().flatten();
                (servers.filter(|server| (server["enable"] != false) == is_enabled))
                    .filter_map(|server| Some(server["hostname"].as_str()?.to_owned()))
                    .collect()
            };
            ConfigEntry {
                cluster_id: cluster["cluster_id"].as_str().map(str::to_owned),
                hosts: hosts(true),
                disabled_hosts: hosts(false),
                skips_availability_check: cluster["options"]["disable_key_availability_check"]
                    == true,
                has_client_certificate: cluster[CLIENT_FILE_KEYS[0]].is_string(),
            }
        };
        // Every client's file has the same shape, but each one names its log after itself.
        let names = [
            ("cloudhsm-cli", Program::Simulated(Component::Cli)),
            ("cloudhsm-pkcs11", Program::Simulated(Component::Pkcs11)),
            (
                "cloudhsm-openssl-provider",
                Program::Simulated(Component::OpensslProvider),
            ),
            ("cloudhsm-dyn", Program::Simulated(Component::OpensslEngine)),
            ("cloudhsm-jce", Program::Jce),
            ("cloudhsm-ksp", Program::Ksp),
        ];
        let named_in = |text: &str| names.into_iter().find(|(name, _)| text.contains(name));
        let log = json["logging"]["log_file"].as_str().unwrap_or_default();
        let entries = json["clusters"].as_array().into_iter().flatten();
        Self {
            program: (named_in(file_name).or_else(|| named_in(log)))
                .map_or(Program::Simulated(Component::Cli), |(_, program)| program),
            place: None,
            is_malformed: false,
            entries: entries.map(entry).collect(),
        }
    }
}

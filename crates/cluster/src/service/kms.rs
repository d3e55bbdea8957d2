//! A key store of the KMS in a cluster: the service logs in there as `kmsuser`
//! (`docs/reference/cloudhsm-cli-keys.md` 10).

use std::rc::Rc;

use dojo_base::{
    bytes::{Bytes, to_hex},
    clock::LabTime,
    crypto::keys::{self, Algorithm, Task},
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{
    Account, ApiError, Call,
    account::derived_id,
    call::{Answer, Stop},
    describe::{present, timestamp},
    network::{ACCOUNT, REGION},
};
use crate::{
    cloud::{Cluster, ClusterState, Node},
    hsm::{Class, Flag, Hsm, Key, KeyChange, KeyOperation, Operation, Source, UserType},
    inferred::{self, fill},
    secret::Secret,
};

/// The crypto user as whom the service logs in.
pub const KMS_USER: &str = "kmsuser";

/// A key store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyStore {
    /// Its identifier.
    pub id: String,
    /// `DISCONNECTED`, `CONNECTED`, or the reason why a connection has failed.
    state: String,
    name: String,
    cluster: String,
    /// The password that the service takes for that of its user.
    password: Secret,
    created: LabTime,
    keys: u32,
}

const CONNECTED: &str = "CONNECTED";
const DISCONNECTED: &str = "DISCONNECTED";

impl KeyStore {
    /// Returns true while the service is logged in.
    pub fn is_connected(&self) -> bool {
        self.state == CONNECTED
    }

    /// Returns true after a connection has failed, until it is disconnected.
    pub fn has_failed(&self) -> bool {
        ![CONNECTED, DISCONNECTED].contains(&&*self.state)
    }
}

fn refuse(class: &'static str, reason: &'static str, text: &str, id: &str) -> Stop {
    Stop::Ended(ApiError { class, message: fill(text, &[("id", id)]), reason })
}

fn no_store(id: &str) -> Stop {
    refuse("CustomKeyStoreNotFoundException", "not-found", inferred::KMS_NO_STORE, id)
}

impl Call<'_> {
    fn stores(&self) -> &[KeyStore] {
        if self.region == REGION { &self.account.key_stores } else { &[] }
    }

    /// Returns the index of the key store that the request names. It must be in one of these states, if there are any.
    fn store(&self, states: &[&str]) -> Result<usize, Stop> {
        let id = self.text("custom-key-store-id").unwrap_or_default();
        let index = self.stores().iter().position(|store| store.id == id).ok_or_else(|| no_store(id))?;
        match states.is_empty() || states.contains(&&*self.stores()[index].state) {
            true => Ok(index),
            false => Err(refuse("CustomKeyStoreInvalidStateException", "wrong-state", inferred::KMS_STATE, id)),
        }
    }

    fn password(&self) -> Result<Option<Secret>, Stop> {
        match self.text("key-store-password") {
            Some(text) if !(7..=32).contains(&text.chars().count()) => {
                Err(refuse("ValidationException", "malformed", inferred::KMS_PASSWORD, ""))
            }
            text => Ok(text.map(|text| Secret::new(self.salt, text))),
        }
    }

    fn free_name(&self, option: &str, own: Option<&str>) -> Result<Option<String>, Stop> {
        match self.text(option) {
            Some(name) if own != Some(name) && self.stores().iter().any(|store| store.name == name) => {
                Err(refuse("CustomKeyStoreNameInUseException", "name-in-use", inferred::KMS_NAME, name))
            }
            name => Ok(name.map(str::to_owned)),
        }
    }

    fn cluster_of(&mut self, store: usize) -> Option<&mut Cluster> {
        let index = self.find_cluster(&self.account.key_stores[store].cluster)?;
        Some(&mut self.account.clusters[index].cluster)
    }
}

/// Refuses a cluster that has no HSMs in two zones.
fn check_zones(cluster: &Cluster) -> Result<(), Stop> {
    let mut zones = cluster.nodes().iter().map(|node| &node.availability_zone);
    let (first, words) = (zones.next(), "CloudHSM cluster must contain active HSMs in at least two Availability Zones");
    match zones.any(|zone| Some(zone) != first) {
        true => Ok(()),
        false => Err(refuse("CloudHsmClusterInvalidConfigurationException", "one-zone", words, "")),
    }
}

pub(super) fn create(call: &mut Call) -> Answer {
    let (name, id) =
        (call.free_name("custom-key-store-name", None)?, call.text("cloud-hsm-cluster-id").unwrap_or_default());
    let password =
        call.password()?.ok_or_else(|| refuse("ValidationException", "malformed", inferred::KMS_PASSWORD, ""))?;
    let index = call.find_cluster(id);
    let index =
        index.ok_or_else(|| refuse("CloudHsmClusterNotFoundException", "not-found", inferred::KMS_NO_CLUSTER, id))?;
    let cluster = &call.account.clusters[index].cluster;
    if cluster.state() != ClusterState::Active {
        return Err(refuse("CloudHsmClusterNotActiveException", "wrong-state", inferred::API_STATE, id));
    }
    if call.stores().iter().any(|store| store.cluster == id) {
        return Err(refuse("CloudHsmClusterInUseException", "cluster-in-use", inferred::KMS_CLUSTER_IN_USE, id));
    }
    check_zones(cluster)?;
    let anchor = call.text("trust-anchor-certificate").unwrap_or_default().as_bytes();
    if !cluster.is_owned_by(anchor) {
        return Err(refuse("IncorrectTrustAnchorException", "trust-anchor", inferred::API_TRUST_ANCHOR, ""));
    }
    let store = KeyStore {
        id: derived_id("cks", &call.account.new_id("cks", call.salt), call.salt),
        state: DISCONNECTED.to_owned(),
        name: name.unwrap_or_default(),
        cluster: id.to_owned(),
        password,
        created: *call.clock,
        keys: 0,
    };
    let reply = json!({ "CustomKeyStoreId": store.id });
    call.account.key_stores.push(store);
    Ok(reply)
}

pub(super) fn describe(call: &mut Call) -> Answer {
    let (id, name) = (call.text("custom-key-store-id"), call.text("custom-key-store-name"));
    let is_meant = |store: &&KeyStore| id.is_none_or(|id| id == store.id) && name.is_none_or(|name| name == store.name);
    let shown = |store: &KeyStore| {
        let has_failed = store.has_failed();
        let cluster = call.find_cluster(&store.cluster).map(|index| &call.account.clusters[index].cluster);
        present(json!({
            "CustomKeyStoreId": store.id,
            "CustomKeyStoreName": store.name,
            "CloudHsmClusterId": store.cluster,
            "TrustAnchorCertificate": cluster.map(Cluster::trust_anchor),
            "ConnectionState": if has_failed { "FAILED" } else { &store.state },
            "ConnectionErrorCode": has_failed.then_some(&store.state),
            "CreationDate": timestamp(store.created),
            "CustomKeyStoreType": "AWS_CLOUDHSM",
        }))
    };
    let stores: Vec<Value> = call.stores().iter().filter(is_meant).map(shown).collect();
    match id.or(name) {
        Some(wanted) if stores.is_empty() => Err(no_store(wanted)),
        _ => Ok(json!({ "CustomKeyStores": stores })),
    }
}

/// Returns why the service cannot log in on a cluster. It may go to any of the HSMs.
fn obstacle(cluster: &Cluster, password: &Secret) -> Option<&'static str> {
    let on = |node: &Node| {
        let hsm = node.hsm();
        match hsm.user(UserType::Cu, KMS_USER) {
            _ if !node.faults().answers() || hsm.mutual_tls().is_enforced => Some("NETWORK_ERRORS"),
            None => Some("USER_NOT_FOUND"),
            Some(user) if hsm.is_locked(user) => Some("USER_LOCKED_OUT"),
            Some(user) if hsm.logged_in_users().any(|other| other.id() == user.id()) => Some("USER_LOGGED_IN"),
            Some(user) if !user.has_password(password) || user.has_two_factor() => Some("INVALID_CREDENTIALS"),
            Some(_) => None,
        }
    };
    if cluster.nodes().is_empty() { Some("INSUFFICIENT_CLOUDHSM_HSMS") } else { cluster.nodes().iter().find_map(on) }
}

/// The call succeeds whether the connection does or not. With a connection the service changes the password.
pub(super) fn connect(call: &mut Call) -> Answer {
    let (index, now) = (call.store(&[DISCONNECTED])?, *call.clock);
    let known = call.account.key_stores[index].password.clone();
    let new = Secret::new(call.salt, &to_hex(&call.salt.chance(&format!("kmsuser {}", now.micros()))[..16]));
    let failure = call.cluster_of(index).map_or(Some("CLUSTER_NOT_FOUND"), |cluster| obstacle(cluster, &known));
    if let Some(cluster) = call.cluster_of(index).filter(|_| failure.is_none()) {
        let change = Operation::ChangePassword {
            user_type: UserType::Cu,
            name: KMS_USER,
            password: &new,
            keys: KeyChange::Keep,
        };
        for hsm in cluster.devices_mut() {
            // Nothing stands in the way of either.
            _ = hsm.log_in_elsewhere(now, UserType::Cu, KMS_USER).and_then(|()| hsm.perform_elsewhere(now, &change));
        }
        call.account.key_stores[index].password = new;
    }
    failure.unwrap_or(CONNECTED).clone_into(&mut call.account.key_stores[index].state);
    Ok(json!({}))
}

impl Account {
    /// Logs the service in on the new HSMs of a cluster whose key store is connected.
    pub(super) fn log_in_key_store(&mut self, index: usize, now: LabTime) {
        let cluster = &mut self.clusters[index].cluster;
        if self.key_stores.iter().any(|store| store.state == CONNECTED && store.cluster == cluster.id()) {
            let new = cluster.devices_mut().filter(|hsm| !is_logged_in(hsm));
            new.for_each(|hsm| _ = hsm.log_in_elsewhere(now, UserType::Cu, KMS_USER));
        }
    }
}

fn is_logged_in(hsm: &Hsm) -> bool {
    hsm.logged_in_elsewhere().is_some_and(|user| user.is(UserType::Cu, KMS_USER))
}

pub(super) fn disconnect(call: &mut Call) -> Answer {
    let (index, now) = (call.store(&[])?, *call.clock);
    if std::mem::replace(&mut call.account.key_stores[index].state, DISCONNECTED.to_owned()) == CONNECTED {
        let devices = call.cluster_of(index).into_iter().flat_map(Cluster::devices_mut);
        devices.filter(|hsm| is_logged_in(hsm)).for_each(|hsm| _ = hsm.log_out_elsewhere(now));
    }
    Ok(json!({}))
}

/// It tells the service a password, and changes none on an HSM.
pub(super) fn update(call: &mut Call) -> Answer {
    let index = call.store(&[DISCONNECTED])?;
    let own = Some(call.stores()[index].name.as_str());
    let (name, password) = (call.free_name("new-custom-key-store-name", own)?, call.password()?);
    let store = &mut call.account.key_stores[index];
    name.into_iter().for_each(|name| store.name = name);
    password.into_iter().for_each(|password| store.password = password);
    Ok(json!({}))
}

pub(super) fn delete(call: &mut Call) -> Answer {
    let index = call.store(&[DISCONNECTED])?;
    let store = &call.account.key_stores[index];
    if store.keys > 0 {
        return Err(refuse("CustomKeyStoreHasCMKsException", "has-keys", inferred::KMS_HAS_KEYS, &store.id));
    }
    call.account.key_stores.remove(index);
    Ok(json!({}))
}

pub(super) fn create_key(call: &mut Call) -> Answer {
    let (index, now) = (call.store(&[CONNECTED])?, *call.clock);
    if call.text("origin") != Some("AWS_CLOUDHSM") {
        return Err(refuse("ValidationException", "malformed", inferred::KMS_ORIGIN, ""));
    }
    let store = call.account.key_stores[index].clone();
    let chance = |what| call.salt.chance(&format!("{what} {} of {}", store.keys, store.id));
    let (seed, digits, backing) = (chance("key"), to_hex(&chance("id")), chance("backing key"));
    let id = [0..8, 8..12, 12..16, 16..20, 20..32].map(|range| &digits[range]).join("-");
    let arn = format!("arn:aws:kms:{REGION}:{ACCOUNT}:key/{id}");
    let made = (call.job)((&Task::Generate(Algorithm::Aes, 32, Bytes(seed.to_vec()))).into())?;
    let failed = || refuse("CustomKeyStoreInvalidStateException", "wrong-state", inferred::KMS_STATE, &store.id);
    let (keys::Answer::Key(material), Some(cluster)) = ((&made).into(), call.cluster_of(index)) else {
        return Err(failed());
    };
    check_zones(cluster)?;
    let mut key =
        Key { handle: cluster.next_key(), id: Bytes(backing.to_vec()), ..Key::new(Class::Secret, material, &arn) };
    [Flag::Encrypt, Flag::Decrypt, Flag::Wrap, Flag::Unwrap].into_iter().for_each(|flag| key.flags.set(flag, true));
    [Flag::Sign, Flag::Verify, Flag::Extractable].into_iter().for_each(|flag| key.flags.set(flag, false));
    let maker = cluster.devices_mut().find(|hsm| is_logged_in(hsm)).ok_or_else(failed)?;
    maker
        .perform_elsewhere(now, &Operation::Key(KeyOperation::Create(std::slice::from_ref(&key), Source::Generated)))
        .map_err(|_| failed())?;
    let stored = Rc::clone(maker.key(key.handle).ok_or_else(failed)?);
    cluster.devices_mut().for_each(|hsm| _ = hsm.put_key(&stored));
    call.account.key_stores[index].keys = store.keys.saturating_add(1);
    Ok(json!({ "KeyMetadata": {
        "AWSAccountId": ACCOUNT,
        "KeyId": id,
        "Arn": arn,
        "CreationDate": timestamp(now),
        "Enabled": true,
        "Description": call.text("description").unwrap_or_default(),
        "KeyUsage": "ENCRYPT_DECRYPT",
        "KeyState": "Enabled",
        "Origin": "AWS_CLOUDHSM",
        "CustomKeyStoreId": store.id,
        "CloudHsmClusterId": store.cluster,
        "KeyManager": "CUSTOMER",
        "CustomerMasterKeySpec": "SYMMETRIC_DEFAULT",
        "KeySpec": "SYMMETRIC_DEFAULT",
        "EncryptionAlgorithms": ["SYMMETRIC_DEFAULT"],
        "MultiRegion": false,
    } }))
}

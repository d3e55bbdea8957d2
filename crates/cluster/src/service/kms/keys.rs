//! KMS keys in a CloudHSM key store, from creation to scheduled deletion
//! (`docs/reference/cluster-setup.md` §12).

use std::{ops::RangeInclusive, rc::Rc};

use dojo_base::{
    bytes::{Bytes, to_hex},
    clock::LabTime,
    crypto::keys::{self, Algorithm, Task},
    reason::Reason,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{EXTERNAL_KEY_STORES, KeyStore, check_zones, error, is_logged_in, validation_error};
use crate::{
    cloud::Cluster,
    hsm::{Class, Flag, Key, KeyOperation, Operation, Source},
    inferred,
    secret::Salt,
    service::{
        Call,
        account::Tags,
        call::{ApiResult, Stop, not_simulated, quota_message},
        describe::{timestamp, without_nulls},
        network::{self, ACCOUNT},
        progress::DAY,
        tags::is_reserved,
    },
};

const WAITING_PERIOD_DAYS: RangeInclusive<u64> = 7..=30;
const TAGS_MAX: usize = 50;
const KEY_BYTES: usize = 32;

/// A KMS key's metadata. Its key material is an HSM key whose label is the KMS key's ARN.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KmsKey {
    id: String,
    #[serde(
        default = "network::default_region",
        skip_serializing_if = "network::is_default_region"
    )]
    region: String,
    pub created: LabTime,
    description: String,
    tags: Tags,
    state: KeyState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum KeyState {
    Enabled,
    Disabled,
    /// The key is scheduled for deletion. Holds the time when it will be deleted.
    PendingDeletion(LabTime),
}

impl KmsKey {
    pub(crate) fn new(id: String, created: LabTime) -> Self {
        Self {
            id,
            region: network::default_region(),
            created,
            description: String::new(),
            tags: Tags::new(),
            state: KeyState::Enabled,
        }
    }

    pub(crate) fn arn(&self) -> String {
        format!("arn:aws:kms:{}:{ACCOUNT}:key/{}", self.region, self.id)
    }

    fn deletion_time(&self) -> Option<LabTime> {
        match self.state {
            KeyState::PendingDeletion(time) => Some(time),
            KeyState::Enabled | KeyState::Disabled => None,
        }
    }

    /// Sets the key's state. Fails if the key is pending deletion.
    fn change_state(&mut self, state: KeyState) -> Result<(), Stop> {
        if self.deletion_time().is_some() {
            return Err(error(
                "KMSInvalidStateException",
                Reason::WrongState,
                inferred::KMS_PENDING,
                &self.arn(),
            ));
        }
        self.state = state;
        Ok(())
    }
}

impl KeyStore {
    /// Derives deterministic pseudo-random bytes for the key whose sequence number in this store is
    /// `number`. Each `purpose`, such as `"id"`, yields different bytes.
    fn random_bytes(&self, purpose: &str, number: u32, salt: &Salt) -> Vec<u8> {
        salt.random_bytes(&format!("{purpose} {number} of {}", self.id))
            .to_vec()
    }

    pub(crate) fn key_id(&self, number: u32, salt: &Salt) -> String {
        let digits = to_hex(&self.random_bytes("id", number, salt));
        [0..8, 8..12, 12..16, 16..20, 20..32]
            .map(|range| &digits[range])
            .join("-")
    }

    /// Deletes the KMS keys whose deletion waiting period is over. If the key store is
    /// disconnected, their key material stays in the cluster, because KMS isn't logged in.
    pub(super) fn delete_due_keys(&mut self, cluster: Option<&mut Cluster>, now: LabTime) {
        let is_due = |key: &KmsKey| key.deletion_time().is_some_and(|time| time <= now);
        let labels: Vec<String> = self
            .keys()
            .iter()
            .filter(|key| is_due(key))
            .map(KmsKey::arn)
            .collect();
        if labels.is_empty() {
            return;
        }
        self.keys_mut().retain(|key| !is_due(key));

        if !self.is_connected() {
            return;
        }
        let Some(cluster) = cluster else { return };
        for hsm in cluster.hsms_mut().filter(|hsm| is_logged_in(hsm)) {
            let handles: Vec<u32> = hsm
                .keys()
                .iter()
                .filter(|key| labels.contains(&key.label))
                .map(|key| key.handle)
                .collect();
            for handle in handles {
                // Ignore errors. Another user's key may have the same label, and the HSM won't let
                // KMS delete that key.
                _ = hsm.perform_elsewhere(now, &Operation::Key(KeyOperation::Delete(handle)));
            }
        }
    }

    fn key_metadata(&self, key: &KmsKey) -> Value {
        let state = match key.state {
            KeyState::PendingDeletion(_) => "PendingDeletion",
            _ if !self.is_connected() => "Unavailable",
            KeyState::Enabled => "Enabled",
            KeyState::Disabled => "Disabled",
        };
        let metadata = without_nulls(json!({
            "AWSAccountId": ACCOUNT,
            "KeyId": key.id,
            "Arn": key.arn(),
            "CreationDate": timestamp(key.created),
            "Enabled": state == "Enabled",
            "Description": key.description,
            "KeyUsage": "ENCRYPT_DECRYPT",
            "KeyState": state,
            "DeletionDate": key.deletion_time().map(timestamp),
            "Origin": "AWS_CLOUDHSM",
            "CustomKeyStoreId": self.id,
            "CloudHsmClusterId": self.cluster,
            "KeyManager": "CUSTOMER",
            "CustomerMasterKeySpec": "SYMMETRIC_DEFAULT",
            "KeySpec": "SYMMETRIC_DEFAULT",
            "EncryptionAlgorithms": ["SYMMETRIC_DEFAULT"],
            "MultiRegion": false,
        }));
        json!({ "KeyMetadata": metadata })
    }
}

/// Checks that the request is for a single-Region symmetric encryption key in a CloudHSM key store.
fn check_key_type(call: &Call) -> Result<(), Stop> {
    match (call.get_str("Origin"), call.get_str("CustomKeyStoreId")) {
        (Some("AWS_CLOUDHSM"), Some(_)) => {}
        (Some("AWS_CLOUDHSM"), None) => {
            return Err(validation_error("Please specify Custom Key Store ID"));
        }
        (Some("EXTERNAL_KEY_STORE"), _) => return Err(not_simulated(EXTERNAL_KEY_STORES)),
        (_, Some(_)) => return Err(validation_error(inferred::KMS_ORIGIN)),
        (_, None) => return Err(not_simulated("KMS keys outside a CloudHSM key store")),
    }

    if let Some(spec) = call
        .get_str("KeySpec")
        .filter(|it| *it != "SYMMETRIC_DEFAULT")
    {
        let message = format!("KeySpec {spec} is not supported for Origin AWS_CLOUDHSM");
        return Err(error("ValidationException", Reason::KeyType, &message, ""));
    }
    let differs = |member, supported| call.get_str(member).is_some_and(|value| value != supported);
    let is_unsupported = differs("CustomerMasterKeySpec", "SYMMETRIC_DEFAULT")
        || differs("KeyUsage", "ENCRYPT_DECRYPT")
        || call.get("MultiRegion") == true;
    if is_unsupported {
        return Err(error(
            "UnsupportedOperationException",
            Reason::KeyType,
            inferred::KMS_KEY_TYPE,
            "",
        ));
    }
    Ok(())
}

fn requested_tags(call: &Call) -> Result<Tags, Stop> {
    let requested = call.get("Tags").as_array().map_or(&[][..], Vec::as_slice);
    if requested.len() > TAGS_MAX {
        let message = quota_message("tags", TAGS_MAX);
        return Err(error("LimitExceededException", Reason::Quota, &message, ""));
    }

    let mut tags = Tags::new();
    for tag in requested {
        let key = tag["TagKey"].as_str().unwrap_or_default();
        if is_reserved(key) {
            return Err(error(
                "TagException",
                Reason::Malformed,
                inferred::KMS_RESERVED_TAG,
                key,
            ));
        }
        if tags.iter().any(|(other, _)| other == key) {
            return Err(error(
                "TagException",
                Reason::Malformed,
                inferred::KMS_DUPLICATE_TAG,
                key,
            ));
        }
        let value = tag["TagValue"].as_str().unwrap_or_default();
        tags.push((key.to_owned(), value.to_owned()));
    }
    Ok(tags)
}

pub(crate) fn create(call: &mut Call) -> ApiResult {
    check_key_type(call)?;
    let tags = requested_tags(call)?;
    let index = call.store()?;
    let store = &call.account.key_stores[index];
    if !store.is_connected() {
        return Err(store.wrong_state());
    }

    let now = *call.clock;
    let number = store.keys_created;
    let description = call.get_str("Description").unwrap_or_default().to_owned();
    let key = KmsKey {
        region: store.region.clone(),
        description,
        tags,
        ..KmsKey::new(store.key_id(number, call.salt), now)
    };
    let backing_key_id = Bytes(store.random_bytes("backing key", number, call.salt));
    let seed = Bytes(store.random_bytes("key", number, call.salt));
    let wrong_state = store.wrong_state();

    let task = Task::Generate(Algorithm::Aes, KEY_BYTES, seed);
    let output = (call.job)((&task).into())?;
    let keys::TaskOutput::Key(material) = (&output).into() else {
        return Err(wrong_state);
    };
    let Some(cluster) = call.cluster_of(index) else {
        return Err(wrong_state);
    };
    check_zones(cluster)?;
    let backing_key = Key {
        id: backing_key_id,
        ..Key::new(Class::Secret, material, &key.arn())
    };
    store_backing_key(cluster, backing_key, now).ok_or(wrong_state)?;

    let store = &mut call.account.key_stores[index];
    let response = store.key_metadata(&key);
    store.keys_created = number.saturating_add(1);
    store.keys_mut().push(key);
    Ok(response)
}

/// Creates the HSM key that backs a KMS key. Creates it on one HSM as `kmsuser`, then copies it to
/// the others. Returns `None` if KMS isn't logged in to any HSM or the HSM rejects the key.
fn store_backing_key(cluster: &mut Cluster, mut key: Key, now: LabTime) -> Option<()> {
    key.handle = cluster.next_key_handle();
    for flag in [Flag::Encrypt, Flag::Decrypt, Flag::Wrap, Flag::Unwrap] {
        key.flags.set(flag, true);
    }
    for flag in [Flag::Sign, Flag::Verify, Flag::Extractable] {
        key.flags.set(flag, false);
    }

    let first = cluster.hsms_mut().find(|hsm| is_logged_in(hsm))?;
    let create = KeyOperation::Create(std::slice::from_ref(&key), Source::Generated);
    first.perform_elsewhere(now, &Operation::Key(create)).ok()?;
    let stored = Rc::clone(first.key(key.handle)?);
    for hsm in cluster.hsms_mut() {
        hsm.put_key(&stored);
    }
    Some(())
}

/// Looks up the request's `KeyId`, which can be an ID or an ARN. Returns
/// `(key store index, key index)`.
fn find_key(call: &Call) -> Result<(usize, usize), Stop> {
    let name = call.get_str("KeyId").unwrap_or_default();
    if name.starts_with("alias/") || name.contains(":alias/") {
        return Err(not_simulated("KMS aliases"));
    }

    for (store_index, store) in call.account.key_stores.iter().enumerate() {
        let key_index = store
            .keys()
            .iter()
            .position(|key| key.region == call.region && (key.id == name || key.arn() == name));
        if let Some(key_index) = key_index {
            return Ok((store_index, key_index));
        }
    }
    Err(error(
        "NotFoundException",
        Reason::NotFound,
        inferred::KMS_NO_KEY,
        name,
    ))
}

fn key_mut<'a>(call: &'a mut Call) -> Result<&'a mut KmsKey, Stop> {
    let (store, key) = find_key(call)?;
    Ok(&mut call.account.key_stores[store].keys_mut()[key])
}

pub(crate) fn describe(call: &mut Call) -> ApiResult {
    let (store, key) = find_key(call)?;
    let store = &call.account.key_stores[store];
    Ok(store.key_metadata(&store.keys()[key]))
}

pub(crate) fn list(call: &mut Call) -> ApiResult {
    let keys: Value = call
        .stores()
        .flat_map(KeyStore::keys)
        .map(|key| json!({ "KeyId": key.id, "KeyArn": key.arn() }))
        .collect();
    Ok(json!({ "Keys": keys }))
}

/// Handles `GetKeyPolicy`. Custom policies aren't simulated, so every key has the default one.
pub(crate) fn get_policy(call: &mut Call) -> ApiResult {
    find_key(call)?;
    if call
        .get_str("PolicyName")
        .is_some_and(|name| name != "default")
    {
        return Err(error(
            "NotFoundException",
            Reason::NotFound,
            inferred::KMS_NO_POLICY,
            "",
        ));
    }
    let policy = json!({
        "Version": "2012-10-17",
        "Id": "key-default-1",
        "Statement": [{
            "Sid": "Enable IAM User Permissions",
            "Effect": "Allow",
            "Principal": { "AWS": format!("arn:aws:iam::{ACCOUNT}:root") },
            "Action": "kms:*",
            "Resource": "*",
        }],
    });
    Ok(json!({ "Policy": policy.to_string(), "PolicyName": "default" }))
}

pub(crate) fn list_tags(call: &mut Call) -> ApiResult {
    let tags: Value = key_mut(call)?
        .tags
        .iter()
        .map(|(key, value)| json!({ "TagKey": key, "TagValue": value }))
        .collect();
    Ok(json!({ "Tags": tags }))
}

pub(crate) fn enable(call: &mut Call) -> ApiResult {
    key_mut(call)?.change_state(KeyState::Enabled)?;
    Ok(json!({}))
}

pub(crate) fn disable(call: &mut Call) -> ApiResult {
    key_mut(call)?.change_state(KeyState::Disabled)?;
    Ok(json!({}))
}

pub(crate) fn schedule_deletion(call: &mut Call) -> ApiResult {
    let days = call
        .get("PendingWindowInDays")
        .as_u64()
        .unwrap_or(*WAITING_PERIOD_DAYS.end());
    if !WAITING_PERIOD_DAYS.contains(&days) {
        return Err(validation_error(inferred::KMS_WAITING_PERIOD));
    }

    let time = call.time_after(days * DAY);
    let key = key_mut(call)?;
    key.change_state(KeyState::PendingDeletion(time))?;
    Ok(json!({
        "KeyId": key.arn(),
        "DeletionDate": timestamp(time),
        "KeyState": "PendingDeletion",
        "PendingWindowInDays": days,
    }))
}

/// Handles `CancelKeyDeletion`. The key stays disabled until it's enabled again.
pub(crate) fn cancel_deletion(call: &mut Call) -> ApiResult {
    let key = key_mut(call)?;
    if key.deletion_time().is_none() {
        return Err(error(
            "KMSInvalidStateException",
            Reason::WrongState,
            inferred::KMS_NOT_PENDING,
            &key.arn(),
        ));
    }
    key.state = KeyState::Disabled;
    Ok(json!({ "KeyId": key.arn() }))
}

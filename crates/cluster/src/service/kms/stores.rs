//! The operations that create, connect, update, and delete a CloudHSM key store
//! (`docs/reference/cluster-setup.md` §12).

use dojo_base::{
    bytes::to_hex,
    clock::{Era, LabTime},
    reason::Reason,
};
use serde_json::{Value, json};

use super::{
    ConnectionState, EXTERNAL_KEY_STORES, KMS_USER, KeyStore, check_zones, error, is_logged_in,
    lineage, not_found, store_not_found, validation_error,
};
use crate::{
    cloud::{Cluster, ClusterState, Node},
    hsm::{KeyChange, Operation, UserType},
    inferred,
    secret::{Salt, Secret},
    service::{
        Account, Call,
        account::derived_id,
        call::{ApiResult, Stop, not_simulated},
        describe::{timestamp, without_nulls},
        operation::Service,
        progress::CONNECT_KEY_STORE,
        validation::missing_member,
    },
};

fn requested_password(call: &Call) -> Option<Secret> {
    call.get_str("KeyStorePassword")
        .map(|text| Secret::entered(call.salt, text))
}

fn check_name_is_free(call: &Call, name: &str) -> Result<(), Stop> {
    if call.stores().any(|store| store.name == name) {
        return Err(error(
            "CustomKeyStoreNameInUseException",
            Reason::NameInUse,
            inferred::KMS_NAME,
            name,
        ));
    }
    Ok(())
}

fn active_cluster<'a>(call: &'a Call, id: &str) -> Result<&'a Cluster, Stop> {
    let Some(index) = call.existing_cluster(id) else {
        return Err(not_found("CloudHsmClusterNotFoundException", "cluster", id));
    };
    let cluster = &call.account.clusters[index].cluster;
    if cluster.state() != ClusterState::Active {
        return Err(error(
            "CloudHsmClusterNotActiveException",
            Reason::WrongState,
            "Cluster is not active.",
            id,
        ));
    }
    Ok(cluster)
}

pub(crate) fn create(call: &mut Call) -> ApiResult {
    if call.get_str("CustomKeyStoreType") == Some("EXTERNAL_KEY_STORE") {
        return Err(not_simulated(EXTERNAL_KEY_STORES));
    }
    let required = |member| {
        call.get_str(member)
            .ok_or_else(|| missing_member(Service::Kms, member))
    };
    let name = required("CustomKeyStoreName")?;
    let cluster_id = required("CloudHsmClusterId")?;
    let trust_anchor = required("TrustAnchorCertificate")?;
    let password =
        requested_password(call).ok_or_else(|| validation_error(inferred::KMS_PASSWORD))?;
    check_name_is_free(call, name)?;

    let cluster = active_cluster(call, cluster_id)?;
    let lineage = Some(lineage(cluster));
    if call.stores().any(|store| store.lineage == lineage) {
        return Err(error(
            "CloudHsmClusterInUseException",
            Reason::ClusterInUse,
            inferred::KMS_CLUSTER_IN_USE,
            cluster_id,
        ));
    }
    check_zones(cluster)?;
    if !cluster.is_owned_by(trust_anchor.as_bytes()) {
        return Err(error(
            "IncorrectTrustAnchorException",
            Reason::TrustAnchor,
            inferred::API_TRUST_ANCHOR,
            "",
        ));
    }

    // Never save a private key that was sent along with the certificate.
    let keeps_text =
        trust_anchor != cluster.trust_anchor() && !trust_anchor.contains("PRIVATE KEY");
    let id = derived_id("cks", &call.account.new_id("cks", call.salt), call.salt);
    let response = json!({ "CustomKeyStoreId": id });
    call.account.key_stores.push(KeyStore {
        id,
        state: ConnectionState::Disconnected,
        due: None,
        name: name.to_owned(),
        region: call.region.to_owned(),
        trust_anchor: keeps_text.then(|| trust_anchor.to_owned()),
        cluster: cluster_id.to_owned(),
        password,
        created: *call.clock,
        keys_created: 0,
        kms_keys: Some(Vec::new()),
        lineage,
    });
    Ok(response)
}

pub(crate) fn describe(call: &mut Call) -> ApiResult {
    let id = call.get_str("CustomKeyStoreId");
    let name = call.get_str("CustomKeyStoreName");
    if id.is_some() && name.is_some() {
        return Err(validation_error(inferred::KMS_ID_AND_NAME));
    }
    let is_wanted = |store: &&KeyStore| {
        id.is_none_or(|id| id == store.id) && name.is_none_or(|name| name == store.name)
    };
    let next_result = call
        .stores()
        .filter(is_wanted)
        .filter_map(|store| store.due)
        .min();
    call.advance_clock_toward(next_result);

    let stores: Vec<Value> = call
        .stores()
        .filter(is_wanted)
        .map(|store| describe_store(call, store))
        .collect();
    match id.or(name) {
        Some(wanted) if stores.is_empty() => Err(store_not_found(wanted)),
        _ => Ok(json!({ "CustomKeyStores": stores })),
    }
}

fn describe_store(call: &Call, store: &KeyStore) -> Value {
    let cluster = call
        .find_cluster(&store.cluster)
        .map(|index| &call.account.clusters[index].cluster);
    let trust_anchor = store
        .trust_anchor
        .as_deref()
        .or(cluster.map(Cluster::trust_anchor));
    without_nulls(json!({
        "CustomKeyStoreId": store.id,
        "CustomKeyStoreName": store.name,
        "CloudHsmClusterId": store.cluster,
        "TrustAnchorCertificate": trust_anchor,
        "ConnectionState": store.state_name(),
        "ConnectionErrorCode": store.has_failed().then_some(store.state),
        "CreationDate": timestamp(store.created),
        "CustomKeyStoreType": "AWS_CLOUDHSM",
    }))
}

/// Returns the state a key store would be in after trying to connect to `cluster`. KMS may use any
/// HSM, so the login has to work on all of them.
fn try_connection(cluster: &Cluster, password: &Secret) -> ConnectionState {
    if cluster.nodes().is_empty() {
        return ConnectionState::InsufficientCloudhsmHsms;
    }
    cluster
        .nodes()
        .iter()
        .find_map(|node| login_failure(node, password))
        .unwrap_or(ConnectionState::Connected)
}

/// Returns why KMS can't log in to the HSM at `node`, or `None` if the login would succeed.
fn login_failure(node: &Node, password: &Secret) -> Option<ConnectionState> {
    let hsm = node.hsm();
    if !node.faults().is_reachable() || hsm.mutual_tls().is_enforced {
        return Some(ConnectionState::NetworkErrors);
    }
    let Some(user) = hsm.user(UserType::Cu, KMS_USER) else {
        return Some(ConnectionState::UserNotFound);
    };

    if hsm.is_locked(user) {
        Some(ConnectionState::UserLockedOut)
    } else if hsm.logged_in_users().any(|other| other.id() == user.id()) {
        Some(ConnectionState::UserLoggedIn)
    } else if !user.has_password(password) || user.has_two_factor() {
        Some(ConnectionState::InvalidCredentials)
    } else {
        None
    }
}

/// Handles `ConnectCustomKeyStore`, which only starts an attempt. The caller polls for the result.
pub(crate) fn connect(call: &mut Call) -> ApiResult {
    let index = call.store()?;
    let store = &call.account.key_stores[index];
    if store.has_failed() {
        return Err(store.wrong_state());
    }
    if store.state == ConnectionState::Disconnected {
        let due = call.time_after(CONNECT_KEY_STORE);
        let store = &mut call.account.key_stores[index];
        store.state = ConnectionState::Connecting;
        store.due = Some(due);
    }
    Ok(json!({}))
}

impl KeyStore {
    /// Tries to log in to every HSM. If that works, KMS rotates the `kmsuser` password.
    fn log_in(&mut self, cluster: &mut Cluster, now: LabTime, salt: &Salt) {
        self.state = try_connection(cluster, &self.password);
        if !self.is_connected() {
            return;
        }
        let random_bytes = salt.random_bytes(&format!("kmsuser {}", now.micros()));
        self.password = Secret::new(salt, &to_hex(&random_bytes[..16]));
        let change = Operation::ChangePassword {
            user_type: UserType::Cu,
            name: KMS_USER,
            password: &self.password,
            keys: KeyChange::Keep,
        };
        for hsm in cluster.hsms_mut() {
            // The login and password change can't fail, because `try_connection` succeeded.
            _ = hsm
                .log_in_elsewhere(now, UserType::Cu, KMS_USER)
                .and_then(|()| hsm.perform_elsewhere(now, &change));
        }
    }
}

impl Account {
    /// Completes the connection attempts that are due by `now`.
    pub(in crate::service) fn finish_connecting(&mut self, now: LabTime, salt: &Salt) {
        for store in &mut self.key_stores {
            if store.due.take_if(|due| *due <= now).is_none() {
                continue;
            }
            let mut clusters = self.clusters.iter_mut().map(|record| &mut record.cluster);
            match clusters.find(|cluster| cluster.id() == store.cluster) {
                Some(cluster) => store.log_in(cluster, now, salt),
                None => store.state = ConnectionState::ClusterNotFound,
            }
        }
    }

    /// Logs KMS in to any newly added HSMs in the cluster at `index`. Does nothing unless the
    /// cluster has a connected key store.
    pub(in crate::service) fn log_in_key_store(&mut self, index: usize, now: LabTime) {
        let cluster = &mut self.clusters[index].cluster;
        if self
            .key_stores
            .iter()
            .any(|store| store.is_connected() && store.cluster == cluster.id())
        {
            for hsm in cluster.hsms_mut().filter(|hsm| !is_logged_in(hsm)) {
                _ = hsm.log_in_elsewhere(now, UserType::Cu, KMS_USER);
            }
        }
    }
}

pub(crate) fn disconnect(call: &mut Call) -> ApiResult {
    let index = call.store()?;
    let now = *call.clock;
    let store = &mut call.account.key_stores[index];
    if store.state == ConnectionState::Disconnected {
        return Err(store.wrong_state());
    }

    let was_connected = store.is_connected();
    store.state = ConnectionState::Disconnected;
    store.due = None;
    if was_connected && let Some(cluster) = call.cluster_of(index) {
        for hsm in cluster.hsms_mut().filter(|hsm| is_logged_in(hsm)) {
            _ = hsm.log_out_elsewhere(now);
        }
    }
    Ok(json!({}))
}

/// Handles `UpdateCustomKeyStore`, which can rename a key store, move it to a related cluster, or
/// replace KMS's copy of the `kmsuser` password. Nothing changes on the HSMs.
pub(crate) fn update(call: &mut Call) -> ApiResult {
    let index = call.store()?;
    let store = &call.account.key_stores[index];
    let name = call.get_str("NewCustomKeyStoreName");
    let password = requested_password(call);
    let new_cluster = call.get_str("CloudHsmClusterId");

    let only_renames = name.is_some() && password.is_none() && new_cluster.is_none();
    let may_stay_connected = only_renames && store.is_connected();
    if store.state != ConnectionState::Disconnected && !may_stay_connected {
        return Err(store.wrong_state());
    }
    if let Some(name) = name.filter(|name| *name != store.name) {
        check_name_is_free(call, name)?;
    }

    let cluster_id = new_cluster.unwrap_or(&store.cluster).to_owned();
    let cluster = active_cluster(call, &cluster_id)?;
    // In an older save, a key store has no lineage (cluster certificate digest) if its cluster was
    // already deleted. Recover the lineage from one of that cluster's backups.
    let from_backup = || {
        let backup = call
            .account
            .backups
            .iter()
            .find(|backup| backup.cluster.id() == store.cluster)?;
        Some(lineage(&backup.cluster.restore()))
    };
    if store.lineage.clone().or_else(from_backup) != Some(lineage(cluster)) {
        return Err(error(
            "CloudHsmClusterNotRelatedException",
            Reason::NotRelated,
            inferred::KMS_NOT_RELATED,
            &cluster_id,
        ));
    }
    check_zones(cluster)?;
    if may_stay_connected && call.account.era < Era::Y2026 {
        return Err(not_simulated(
            "renaming a connected key store in this preset, which is set in 2023. Disconnect it \
             first, or use the active-cluster preset",
        ));
    }

    let store = &mut call.account.key_stores[index];
    store.cluster = cluster_id;
    if let Some(name) = name {
        name.clone_into(&mut store.name);
    }
    if let Some(password) = password {
        store.password = password;
    }
    Ok(json!({}))
}

pub(crate) fn delete(call: &mut Call) -> ApiResult {
    let index = call.store()?;
    let store = &call.account.key_stores[index];
    if store.state != ConnectionState::Disconnected {
        return Err(store.wrong_state());
    }
    if !store.keys().is_empty() {
        return Err(error(
            "CustomKeyStoreHasCMKsException",
            Reason::HasKeys,
            inferred::KMS_HAS_KEYS,
            &store.id,
        ));
    }
    call.account.key_stores.remove(index);
    Ok(json!({}))
}

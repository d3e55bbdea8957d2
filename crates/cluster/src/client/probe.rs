//! Tries a new client against a copy of a cluster, to find out what an outage would do.

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, KeyMaterial},
};

use super::{ClientError, ClusterClient, ConnectError, Login, SecondFactors};
use crate::{
    cloud::{Cluster, Fault},
    hsm::{Class, Flag, Key, Source, UserType},
    secret::{Salt, Secret},
};

/// The name and password of the throwaway crypto user, and the label of its key.
pub const NAME: &str = "throwaway";

/// The first thing that a client couldn't do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProbeError {
    /// The client couldn't connect.
    Connect(ConnectError),
    /// The client couldn't log in as a crypto user.
    LogIn,
    /// The client couldn't create or use a token key.
    UseKey(ClientError),
}

/// Prepares a copy of a cluster for a test. The user [`NAME`] replaces its crypto users and keys,
/// the HSMs at the IP addresses in `offline` go down, and reachable HSMs lose their other faults.
pub fn prepare(copy: &mut Cluster, offline: &[&str], salt: &Salt) {
    let nodes = copy.nodes().to_vec();
    for node in nodes {
        let address = node.eni_ip.as_str();
        copy.set_fault(address, Fault::Healthy);
        if offline.contains(&address) || !node.faults().is_reachable() {
            copy.set_fault(address, Fault::Unreachable);
        }
    }
    for hsm in copy.hsms_mut() {
        // The probe has to work on a full HSM, and take no longer there than on an empty one.
        hsm.clear_contents();
        hsm.set_user_password(UserType::Cu, NAME, Secret::new(salt, NAME));
    }
}

/// Logs in to a [prepared](prepare) cluster, and then calls [`use_new_key`].
///
/// # Errors
/// Returns the first step that failed.
pub fn log_in_and_use_key(client: &mut ClusterClient, salt: &Salt) -> Result<(), ProbeError> {
    let login = Login {
        user_type: UserType::Cu,
        name: NAME,
        password: &Secret::new(salt, NAME),
        factors: &SecondFactors::new(),
    };
    client
        .log_in(&login, &mut 0)
        .map_err(|_| ProbeError::LogIn)?;
    use_new_key(client).map_err(ProbeError::UseKey)
}

/// Stores a token key and has an HSM authorize its use.
///
/// # Errors
/// Fails if the client's own checks or an HSM reject either step.
pub fn use_new_key(client: &mut ClusterClient) -> Result<(), ClientError> {
    let material = KeyMaterial {
        algorithm: Algorithm::Aes,
        secret: Bytes(vec![0; 32]),
        public: Bytes::default(),
        public_value: Bytes::default(),
        exponent: Bytes::default(),
        check_value: Bytes::default(),
    };
    let mut key = Key::new(Class::Secret, material, NAME);
    key.flags.set(Flag::Encrypt, true);

    client.check_new_key(true)?;
    for key in client.store(vec![key], Source::Generated)? {
        client.use_key(&key, Flag::Encrypt, 0)?;
    }
    Ok(())
}

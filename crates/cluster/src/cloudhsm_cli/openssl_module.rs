//! What the OpenSSL engine and provider do once they've connected
//! (`docs/reference/openssl-modules.md`).
//!
//! Client SDK 5's components share their configuration format and their client, so a module runs as
//! a CloudHSM CLI process that never shows its prompt.

use dojo_base::{
    crypto::{
        KeyReference,
        keys::{Hash, KeyMaterial, Scheme},
    },
    reason::Reason,
};

use super::{CloudhsmCli, Context, Role, reply::CommandError};
use crate::{
    client::SecondFactors,
    hsm::{Class, CloseReason, Flag, Key},
    inferred,
};

/// The program that a module's events name.
const PROGRAM: &str = "openssl";

/// The methods that fail print the error and report a rejection, as a command would.
impl CloudhsmCli {
    /// Logs in as the crypto user in `CLOUDHSM_PIN`. Returns `None` on failure.
    pub fn log_in_as_module(&mut self, context: &mut Context) -> Option<()> {
        let result = match context.environment.pin() {
            Some((name, password)) => {
                let factors = SecondFactors::new();
                self.log_in(Role::CryptoUser, name, password, &factors, context)
            }
            None => Err(CommandError::new(Reason::ModulePin, inferred::MODULE_PIN)),
        };
        result
            .map_err(|error| super::reply::report_without_json(error, context.console))
            .ok()
    }

    /// Has an HSM authorize one signature with the key that `reference` names.
    pub fn authorize_as_module(
        &mut self,
        reference: &KeyReference,
        hash: Hash,
        context: &mut Context,
    ) -> Option<KeyMaterial> {
        let result = self.use_referenced_key(reference, hash, context);
        result
            .map_err(|error| super::reply::report_without_json(error, context.console))
            .ok()
    }

    /// Closes the module's sessions.
    pub fn stop_module(&mut self, context: &mut Context) {
        self.close(CloseReason::Quit, context);
    }

    fn use_referenced_key(
        &mut self,
        reference: &KeyReference,
        hash: Hash,
        context: &mut Context,
    ) -> Result<KeyMaterial, CommandError> {
        let is_referenced = |key: &Key| {
            key.handle == reference.handle()
                && key.class == Class::Private
                && reference.matches(&key.material.public.0)
        };
        let mut client = self.client(context);
        client.program = PROGRAM;
        client.single_command = true;
        let Some(found) = client.find_keys(false, is_referenced)?.pop() else {
            let nodes = client.network.cluster().nodes().iter();
            let mut keys = nodes.filter_map(|node| node.hsm().key(reference.handle()));
            let reason = if keys.any(|key| is_referenced(key)) {
                Reason::ReferenceKeyHidden
            } else {
                Reason::ReferenceKeyMissing
            };
            let handle = format!("{:#018x}", reference.handle());
            let message = inferred::fill(inferred::MODULE_NO_KEY, &[("handle", &handle)]);
            return Err(CommandError::new(reason, message));
        };
        client.check_hash(Scheme::EcdsaDer(hash), found.key())?;
        client.use_key(&found, Flag::Sign, 0)?;
        Ok(KeyMaterial::clone(&found.key().material))
    }
}

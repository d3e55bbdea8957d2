//! The `key` and `crypto` commands (`docs/reference/cloudhsm-cli-keys.md` §3 to 5). They parse
//! options and files, call the [`ClusterClient`](crate::client::ClusterClient), and format its
//! results.
//!
//! A command reruns from the beginning whenever it receives a file or a cryptographic job's result.
//! To make that safe, it records which key it selected and doesn't change the HSMs until its final
//! step.

pub mod attributes;
mod create;
mod list;
mod manage;
mod replicate;
mod signatures;
pub(super) mod table;
mod wrapping;

use attributes::Criterion;
use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::{Bytes, from_hex, to_hex},
    crypto::keys::{Hash, Task, TaskOutput},
    event::Clue,
    reason::Reason,
};

use super::{
    CloudhsmCli, Context,
    replay::{self, Replay, Stop},
    reply::CommandError,
    request::Request,
};
use crate::{
    client::{Approvals, FoundKey},
    hsm::{Hsm, HsmError, HsmType, Key, UserType},
    inferred,
};

fn key_filter(filter: &[String], hsm_type: HsmType) -> impl Fn(&Key) -> bool {
    let criteria: Vec<_> = filter
        .iter()
        .filter_map(|text| Criterion::parse(text).ok())
        .collect();
    move |key| {
        criteria
            .iter()
            .all(|criterion| criterion.matches(key, hsm_type))
    }
}

impl CloudhsmCli {
    /// Returns the keys that match every criterion in `filter`. The logged-in user must be a crypto
    /// user or, if `allow_admins` is set, an admin.
    fn find_keys(
        &mut self,
        filter: &[String],
        allow_admins: bool,
        context: &mut Context,
    ) -> Result<Vec<FoundKey>, CommandError> {
        let hsm_type = self.connections.hsm_type(context.network.cluster());
        let is_match = key_filter(filter, hsm_type);
        Ok(self.client(context).find_keys(allow_admins, is_match)?)
    }

    fn matches_another_users_key(&self, filter: &[String], context: &Context) -> bool {
        let cluster = context.network.cluster();
        let Some(user) = self.connections.user(cluster) else {
            return false;
        };
        let is_match = key_filter(filter, self.connections.hsm_type(cluster));
        self.connections
            .connected()
            .into_iter()
            .filter_map(|index| self.hsm(index, context))
            .flat_map(Hsm::keys)
            .any(|key| key.is_token() && !key.is_owned_by(user.name()) && is_match(key))
    }

    /// Returns the one key that matches the filter given in `option`, such as `key-filter`. The
    /// result is recorded, so replaying the command selects the same key.
    ///
    /// # Errors
    ///
    /// Fails if the search is rejected or doesn't match exactly one key.
    pub(super) fn select_key(
        &mut self,
        request: &Request,
        option: &str,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<FoundKey, Stop> {
        let handle = replay::once(replay, || {
            let keys =
                self.find_keys(request.list(option), request.command.allows_admins, context)?;
            if let [found] = keys.as_slice() {
                return Ok(found.key().handle.to_string());
            }

            let id = if keys.is_empty() {
                Reason::NoKey
            } else {
                Reason::SeveralKeys
            };
            let message = format!(
                "Key selection criteria matched {} keys. Refine selection criteria to select a \
                 single key.",
                keys.len()
            );
            let is_hidden =
                keys.is_empty() && self.matches_another_users_key(request.list(option), context);
            Err(CommandError::new(id, message).with_clue(is_hidden.then_some(Clue::HiddenKey)))
        })?;

        let handle = handle.parse().map_err(|_| HsmError::BadObjectHandle)?;
        Ok(self.client(context).key(handle)?)
    }

    /// Like [`Self::select_key`], but also checks that the key is on enough HSMs to be used. This
    /// lets a command fail before it reads any files.
    fn select_available_key(
        &mut self,
        request: &Request,
        option: &str,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<FoundKey, Stop> {
        let found = self.select_key(request, option, replay, context)?;
        self.client(context).require_available(&found)?;
        Ok(found)
    }

    /// Reads the crypto users' quorum approvals from the file specified by an option such as
    /// `--approval`. Returns `None` if the option is absent.
    fn key_approvals(
        &self,
        request: &Request,
        option: &str,
        replay: &mut Replay,
        context: &Context,
    ) -> Result<Option<Approvals>, Stop> {
        request
            .option(option)
            .map(|path| self.read_approvals(path, UserType::Cu, replay, context))
            .transpose()
    }
}

/// Returns 32 random bytes that stay the same when the command reruns.
fn random_seed(replay: &mut Replay, context: &Context) -> Result<[u8; 32], Stop> {
    let cluster = context.network.cluster();
    let now = context.network.clock.micros();
    let label = format!("key {} {} {now}", cluster.id(), cluster.next_key_handle());
    let hex = replay::once(replay, || Ok(to_hex(&context.salt.random_bytes(&label))))?;
    Ok(from_hex(&hex)
        .and_then(|seed| seed.try_into().ok())
        .unwrap_or_default())
}

fn run_task(task: &Task, replay: &mut Replay) -> Result<TaskOutput, Stop> {
    Ok(replay.job(task.into())?.into())
}

/// Reads the file named by `--<name>-path`. If that option is absent, decodes `--<name>` as Base64.
fn input_bytes(request: &Request, name: &str, replay: &mut Replay) -> Result<Bytes, Stop> {
    if let Some(path) = request.option(&format!("{name}-path")) {
        return Ok(Bytes(replay::read_file(replay, path)?.to_vec()));
    }
    BASE64_STANDARD
        .decode(request.option(name).unwrap_or_default())
        .map(Bytes)
        .map_err(|_| CommandError::new(Reason::NotBase64, inferred::CLI_NOT_BASE64).into())
}

/// Parses `--hash-function`. Fails if `--mgf` specifies a different hash function.
fn hash_function(request: &Request) -> Result<Hash, CommandError> {
    let name = request.option("hash-function").unwrap_or_default();
    if request
        .option("mgf")
        .is_some_and(|mgf| mgf.strip_prefix("mgf1-") != Some(name))
    {
        return Err(CommandError::new(
            Reason::OtherMgf,
            inferred::CLI_MGF_MISMATCH,
        ));
    }

    Ok(match name {
        "sha1" => Hash::Sha1,
        "sha224" => Hash::Sha224,
        "sha256" => Hash::Sha256,
        "sha384" => Hash::Sha384,
        _ => Hash::Sha512,
    })
}

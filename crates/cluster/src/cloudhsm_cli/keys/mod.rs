//! The commands `key` and `crypto` (`docs/reference/cloudhsm-cli-keys.md` 3 to 5). They parse options and files,
//! call the [`ClusterClient`](crate::client::ClusterClient), and format its results.
//!
//! A command is replayed. So it keeps the key that it has chosen, waits for its files and jobs, and asks the HSMs last.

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
    crypto::keys::{Answer, Hash, Task},
};

use super::{
    CloudhsmCli, Context,
    given::{self, Replay, Stop},
    reply::Refusal,
    request::Request,
};
use crate::{
    client::{Approvals, FoundKey},
    hsm::{HsmError, Key, UserType},
    inferred,
};

impl CloudhsmCli {
    /// Asks the HSMs for the keys that fit a filter. `admins` says whether an admin may do that.
    fn find_keys(
        &mut self,
        filter: &[String],
        admins: bool,
        context: &mut Context,
    ) -> Result<Vec<FoundKey>, Refusal> {
        let criteria: Vec<_> = filter
            .iter()
            .filter_map(|text| Criterion::read(text).ok())
            .collect();
        let kind = self.connections.device_kind(context.network.cluster);
        let fits = |key: &Key| criteria.iter().all(|criterion| criterion.fits(key, kind));
        Ok(self.client(context).find_keys(admins, fits)?)
    }

    /// Returns the one key that the filter of an option names.
    pub(super) fn select(
        &mut self,
        request: &Request,
        option: &str,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<FoundKey, Stop> {
        let handle = given::once(replay, || {
            match &self.find_keys(
                request.list(option),
                request.action.is_for_admins_too(),
                context,
            )?[..]
            {
                [found] => Ok(found.key().handle.to_string()),
                keys => Err(Refusal::new(
                    if keys.is_empty() {
                        "no-key"
                    } else {
                        "several-keys"
                    },
                    format!(
                        "Key selection criteria matched {} keys. Refine selection criteria to select a single key.",
                        keys.len()
                    ),
                )),
            }
        })?;
        Ok(self
            .client(context)
            .key(handle.parse().map_err(|_| HsmError::BadObjectHandle)?)?)
    }

    /// Like [`Self::select`], but fails right away, before any file is read, if the key isn't available.
    fn select_for_use(
        &mut self,
        request: &Request,
        option: &str,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<FoundKey, Stop> {
        let found = self.select(request, option, replay, context)?;
        self.client(context).require_available(&found)?;
        Ok(found)
    }

    /// Reads the crypto users' approvals from the file that an option names, if it was given.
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

/// Returns 32 bytes of chance that stay the same while a command is replayed.
fn seed(replay: &mut Replay, context: &Context) -> Result<[u8; 32], Stop> {
    let (cluster, now) = (&*context.network.cluster, context.network.clock.micros());
    let words = format!("key {} {} {now}", cluster.id(), cluster.next_key());
    let kept = given::once(replay, || Ok(to_hex(&context.salt.chance(&words))))?;
    Ok(from_hex(&kept)
        .and_then(|seed| seed.try_into().ok())
        .unwrap_or_default())
}

fn compute(task: &Task, replay: &mut Replay) -> Result<Answer, Stop> {
    Ok(replay.job(task.into())?.into())
}

/// Returns the bytes of `--NAME` in base64, or of the file of `--NAME-path`.
fn bytes_of(request: &Request, name: &str, replay: &mut Replay) -> Result<Bytes, Stop> {
    match request.option(&format!("{name}-path")) {
        Some(path) => Ok(Bytes(given::read(replay, path)?.to_vec())),
        None => {
            let bytes = BASE64_STANDARD.decode(request.option(name).unwrap_or_default());
            bytes
                .map(Bytes)
                .map_err(|_| Refusal::new("not-base64", inferred::CLI_NOT_BASE64).into())
        }
    }
}

/// Returns the function of `--hash-function`. That of `--mgf` must be the same.
fn hash(request: &Request) -> Result<Hash, Refusal> {
    let word = request.option("hash-function").unwrap_or_default();
    if request
        .option("mgf")
        .is_some_and(|mgf| mgf.strip_prefix("mgf1-") != Some(word))
    {
        return Err(Refusal::new("other-mgf", inferred::CLI_OTHER_MGF));
    }
    Ok(match word {
        "sha1" => Hash::Sha1,
        "sha224" => Hash::Sha224,
        "sha256" => Hash::Sha256,
        "sha384" => Hash::Sha384,
        _ => Hash::Sha512,
    })
}

//! The commands `key` and `crypto` (`docs/reference/cloudhsm-cli-keys.md` 3 to 5). This module has what they share: the
//! choice of a key, its availability, and its approvals.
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
    token_sign::Approvals,
};
use crate::{
    client::FoundKey,
    hsm::{DeviceKind, HsmError, Key, KeyOperation, Operation, Service, UserType},
    inferred,
};

/// The HSMs that must have a token key, unless the check is off (`docs/reference/cloudhsm-cli-keys.md` 3.3).
const AVAILABLE_ON: usize = 2;

fn unavailable() -> Refusal {
    Refusal::new(
        "key-unavailable",
        "Cannot perform the requested key operation as the key must be available on at least 2 HSMs. Either increase \
         the number of HSMs in the cluster, or disable the key availability check.",
    )
}

/// Returns the refusal of a device in the words of the commands for keys.
fn refusal(error: HsmError) -> Refusal {
    match error {
        HsmError::QuorumMissing => Refusal::new(error.id(), "Quorum Failed"),
        HsmError::KeyAccessDenied => Refusal::new(error.id(), inferred::CLI_NOT_PERMITTED),
        other => other.into(),
    }
}

/// A key that may need approvals: for which service, and which option names their file.
type Guarded<'a> = (&'a Key, Service, &'static str);

impl CloudhsmCli {
    /// Returns the kind of the HSMs.
    pub(super) fn kind(&self, context: &Context) -> DeviceKind {
        let mut devices = self.connections.connected().into_iter().filter_map(|index| self.hsm(index, context));
        devices.next().map_or_else(DeviceKind::default, |hsm| hsm.policy().kind)
    }

    /// Returns true if a token key on so many HSMs may be made and used.
    fn is_available(&self, copies: usize) -> bool {
        self.link.skips_availability || copies >= AVAILABLE_ON
    }

    /// Asks the HSMs for the keys that fit a filter. `admins` says whether an admin may do that.
    fn find_keys(&mut self, filter: &[String], admins: bool, context: &mut Context) -> Result<Vec<FoundKey>, Refusal> {
        context.network.cluster.synchronize_keys(*context.network.clock);
        let servers = self.reading("findKey", context)?;
        self.require_user(admins, context)?;
        let criteria: Vec<_> = filter.iter().filter_map(|text| Criterion::read(text).ok()).collect();
        let (kind, mut keys) = (self.kind(context), self.connections.keys(context.network.cluster));
        keys.retain(|found| found.copies().any(|key| criteria.iter().all(|criterion| criterion.fits(key, kind))));
        let are_of_session = !keys.is_empty() && keys.iter().all(|found| !found.key().is_token());
        if are_of_session || self.is_available(servers.len()) { Ok(keys) } else { Err(unavailable()) }
    }

    /// Refuses if no crypto user is logged in, nor an admin where that is enough.
    pub(super) fn require_user(&self, admins: bool, context: &Context) -> Result<(), HsmError> {
        let user = self.user_here(context).ok_or(HsmError::NotLoggedIn)?;
        if admins || !user.user_type().is_officer() { Ok(()) } else { Err(HsmError::NotPermitted) }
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
            match &self.find_keys(request.list(option), request.action.is_for_admins_too(), context)?[..] {
                [found] => Ok(found.key().handle.to_string()),
                keys => Err(Refusal::new(
                    if keys.is_empty() { "no-key" } else { "several-keys" },
                    format!(
                        "Key selection criteria matched {} keys. Refine selection criteria to select a single key.",
                        keys.len()
                    ),
                )),
            }
        })?;
        let found = handle.parse().ok().and_then(|handle| self.connections.key(handle, context.network.cluster));
        found.ok_or_else(|| self.lost(context).into())
    }

    /// Returns why a key is no longer found that was there at the start of the command.
    fn lost(&self, context: &Context) -> HsmError {
        if self.user_here(context).is_some() { HsmError::BadObjectHandle } else { HsmError::SessionLost }
    }

    /// Returns the same key, if it is on enough HSMs to be used.
    fn select_for_use(
        &mut self,
        request: &Request,
        option: &str,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<FoundKey, Stop> {
        let found = self.select(request, option, replay, context)?;
        let is_usable = !found.key().is_token() || self.is_available(found.servers().len());
        if is_usable { Ok(found) } else { Err(unavailable().into()) }
    }

    /// Returns why a server would refuse an operation. It is not asked.
    fn would_refuse(&self, server: usize, operation: KeyOperation, context: &Context) -> Option<HsmError> {
        let device = self.connections.servers()[server].device(context.network.cluster);
        device
            .and_then(|(hsm, session)| hsm.authorise(*context.network.clock, session, &Operation::Key(operation)))
            .err()
    }

    /// Returns the refusal for a job that has failed: that of the device, or else that key and data do not fit.
    fn unfit(&self, found: &FoundKey, operation: KeyOperation, context: &Context) -> Stop {
        let refused = self.would_refuse(found.servers()[0], operation, context);
        refusal(refused.filter(|error| *error != HsmError::QuorumMissing).unwrap_or(HsmError::InvalidInput)).into()
    }

    /// Hands in the approvals for the keys of an operation. Nothing may wait after it.
    fn approve_keys(
        &mut self,
        request: &Request,
        keys: &[Guarded],
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<(), Stop> {
        let read = self.read_key_approvals(request, keys, replay, context)?;
        Ok(self.hand_in_for_keys(request, keys, &read, context)?)
    }

    fn read_key_approvals(
        &self,
        request: &Request,
        keys: &[Guarded],
        replay: &mut Replay,
        context: &Context,
    ) -> Result<Vec<Approvals>, Stop> {
        let paths = keys.iter().filter_map(|(.., option)| request.option(option));
        paths.map(|path| self.read_approvals(path, UserType::Cu, replay, context)).collect()
    }

    fn hand_in_for_keys(
        &mut self,
        request: &Request,
        keys: &[Guarded],
        read: &[Approvals],
        context: &mut Context,
    ) -> Result<(), Refusal> {
        // A token stays approved after an operation that has failed. It counts only together with its file.
        for (key, service, _) in keys.iter().filter(|(.., option)| request.option(option).is_none()) {
            self.end_tokens(key, *service, &self.connections.connected(), context);
        }
        read.iter().try_for_each(|approvals| self.hand_in(approvals, context))
    }

    /// Uses up the approved tokens for a key on these servers.
    fn end_tokens(&mut self, key: &Key, service: Service, servers: &[usize], context: &mut Context) {
        if key.approvals(service) > 1 {
            self.perform_on(servers, &Operation::Key(KeyOperation::SpendToken(key.handle, service)), context);
        }
    }

    /// Performs an operation on the first of these servers that answers, and returns that. A token is good for one
    /// operation, so the other servers give theirs up.
    fn perform_once(
        &mut self,
        servers: &[usize],
        operation: KeyOperation,
        keys: &[Guarded],
        context: &mut Context,
    ) -> Result<usize, Refusal> {
        for server in servers {
            match self.perform_on(&[*server], &Operation::Key(operation), context).remove(0) {
                Err(HsmError::SessionLost) => {}
                Err(error) => return Err(refusal(error)),
                Ok(_) => {
                    let others: Vec<_> =
                        self.connections.connected().into_iter().filter(|other| other != server).collect();
                    keys.iter().for_each(|(key, service, _)| self.end_tokens(key, *service, &others, context));
                    return Ok(*server);
                }
            }
        }
        Err(if servers.is_empty() { HsmError::BadObjectHandle } else { HsmError::SessionLost }.into())
    }
}

/// Returns 32 bytes of chance that stay the same while a command is replayed.
fn seed(replay: &mut Replay, context: &Context) -> Result<[u8; 32], Stop> {
    let (cluster, now) = (&*context.network.cluster, context.network.clock.micros());
    let words = format!("key {} {} {now}", cluster.id(), cluster.next_key());
    let kept = given::once(replay, || Ok(to_hex(&context.salt.chance(&words))))?;
    Ok(from_hex(&kept).and_then(|seed| seed.try_into().ok()).unwrap_or_default())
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
            bytes.map(Bytes).map_err(|_| Refusal::new("not-base64", inferred::CLI_NOT_BASE64).into())
        }
    }
}

/// Returns the function of `--hash-function`. That of `--mgf` must be the same.
fn hash(request: &Request) -> Result<Hash, Refusal> {
    let word = request.option("hash-function").unwrap_or_default();
    if request.option("mgf").is_some_and(|mgf| mgf.strip_prefix("mgf1-") != Some(word)) {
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

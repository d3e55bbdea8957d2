//! Runs API calls against the state file. Each call either succeeds and is saved before the client
//! gets a response, or fails and changes nothing.

use std::path::PathBuf;

use dojo_base::record::Operator;
use dojo_cluster::service::{self, ApiFaultKind, Call, Stop};
use dojo_lab::Lab;
use dojo_machine::Flavour;
use dojo_store::{
    StateError, StateFile, StoreError,
    handle::WorldHandle,
    lab_clock::{Pace, time_after_pause, unix_now},
    run_log::RunLog,
    settings::Settings,
};
use dojo_world::World;
use hyper::StatusCode;
use serde_json::Value;

use super::{ec2::Emulator, error::Error, request::ApiRequest};
use crate::{failure::Failure, terminal::screen};

/// How much faster than real time pending operations run by default. Terraform waits 30 seconds
/// between polls, and at this speed any operation has finished by the first one.
const DEFAULT_SPEED: f64 = 12.0;

/// What happens to subnet IDs that the account doesn't have.
pub(super) enum Subnets {
    Rejected,
    Guessed,
    LookedUp(Emulator),
}

impl Subnets {
    /// Returns what to log when the service rejects a new cluster's subnets.
    fn advice(&self) -> &'static str {
        match self {
            Self::Rejected => {
                "A cluster's subnets must exist in this Region, in one VPC and different zones. To \
                 use your own, see 'init --subnets', 'serve --ec2-endpoint', and \
                 'serve --any-subnet'."
            }
            Self::Guessed => {
                "A cluster's subnets must be in one VPC and different zones. --any-subnet has to \
                 guess both, so import the real values with 'init --subnets'."
            }
            Self::LookedUp(_) => {
                "A cluster's subnets must exist in the EC2 emulator's default account, in this \
                 Region, and in one VPC and different zones."
            }
        }
    }
}

pub(crate) struct Backend {
    handle: WorldHandle,
    lab: Lab,
    path: PathBuf,
    subnets: Subnets,
}

impl Backend {
    /// Opens the state file, creating it if necessary.
    pub(super) fn open(settings: Settings, subnets: Subnets) -> Result<Self, Failure> {
        let path = settings.state.clone().unwrap_or_default();
        let (handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
        let mut handle = handle.with_backup_contents().without_directory();
        handle.update(&mut lab, |_| ())?;
        Ok(Self {
            handle,
            lab,
            path,
            subnets,
        })
    }

    pub(crate) fn is_strict(&self) -> bool {
        self.handle.is_strict()
    }

    pub(crate) fn run_log(&self) -> Option<&RunLog> {
        self.handle.run_log()
    }

    /// Fails if the state file is missing or unreadable. This never saves, so it doesn't affect how
    /// fast pending operations finish.
    pub(crate) fn check_health(&self) -> Result<(), Error> {
        let read = || -> Result<(), StoreError> {
            let file = StateFile::open(&self.path)?.recent_records_only();
            file.lock()?
                .read()?
                .ok_or_else(|| file.error(StateError::Removed))?;
            Ok(())
        };
        Ok(read()?)
    }

    /// Runs `requests` in order and saves the state once. If the save fails, they all fail.
    pub(crate) fn invoke_all(&mut self, requests: &[ApiRequest]) -> Vec<Result<Value, Error>> {
        let speed = match self.handle.pace() {
            _ if self.handle.has_fixed_clock() => None,
            Pace::Skip => Some(DEFAULT_SPEED),
            Pace::Speed(speed) => Some(speed),
        };
        let results = self.handle.update(&mut self.lab, |lab| {
            let now = time_after_pause(lab.world(), &self.path, speed).unwrap_or_default();
            let results = requests.iter().map(|request| {
                let mut world = lab.world().clone();
                world.clock = world.clock.max(now);
                if let Some(error) = take_fault(&mut world, request) {
                    lab.set_world(world);
                    return Err(error);
                }
                let response = invoke(&mut world, request, &self.subnets)?;
                lab.set_world(world);
                Ok(response)
            });
            results.collect()
        });
        results.unwrap_or_else(|failure| vec![Err(failure.into()); requests.len()])
    }

    /// Adds `error` to the record of unsupported calls, if it belongs there. Returns the error to
    /// send, which is a different one if the record can't be saved.
    pub(crate) fn record_if_unsupported(&mut self, error: Error) -> Error {
        if !error.is_not_simulated() {
            return error;
        }
        let saved = self
            .handle
            .record_unsupported(&mut self.lab, &error.message);
        saved.map_or_else(Error::from, |()| error)
    }
}

fn take_fault(world: &mut World, request: &ApiRequest) -> Option<Error> {
    let kind = world
        .cluster
        .account_mut()?
        .take_api_fault(request.service, request.operation)?;
    let status = match kind {
        ApiFaultKind::Throttles => StatusCode::BAD_REQUEST,
        ApiFaultKind::Fails => StatusCode::INTERNAL_SERVER_ERROR,
    };
    Some(Error {
        status,
        ..kind.error(request.service).into()
    })
}

fn invoke(world: &mut World, request: &ApiRequest, subnets: &Subnets) -> Result<Value, Error> {
    world.ensure_account();
    let mut call = Call {
        account: world
            .cluster
            .account_mut()
            .expect("the account should have just been created"),
        clock: &mut world.clock,
        real_time: Some(unix_now()),
        operator: Operator::Person,
        salt: &world.salt,
        region: &request.region,
        has_role: false,
        request: &request.parameters,
        job: &mut |job| Ok(dojo_jobs::run(&job)),
    };
    let creates_cluster = request.operation == "CreateCluster";
    match subnets {
        Subnets::Guessed => call.accept_unknown_subnets(request.operation),
        Subnets::LookedUp(emulator) if creates_cluster => emulator.import_subnets(&mut call)?,
        _ => {}
    }
    if let Some(notice) = call.caveat(request.operation) {
        screen::print_notice(&notice);
    }
    let response = match service::invoke(request.service, request.operation, &mut call) {
        Ok(response) => response,
        Err(Stop::Ended(mut error)) => {
            if creates_cluster && error.message.contains("subnet") {
                error.notice = Some(subnets.advice().to_owned());
            }
            return Err(error.into());
        }
        Err(Stop::Waiting(_)) => return Err(Error::internal("The operation didn't finish.")),
    };

    if let Subnets::LookedUp(emulator) = subnets {
        emulator.update_group(request.operation, &response, call.account)?;
    }
    // EC2 isn't served, so there's no way to tell who joins the new cluster's security group.
    if creates_cluster && let Some(record) = call.account.clusters.last_mut() {
        record.has_external_client = true;
    }
    Ok(response)
}

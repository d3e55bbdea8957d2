//! Sends a command's requests to the simulated service and notifies the learner of side effects.

use dojo_base::{
    SIMULATOR, clock::LabTime, console::TIME_SKIPPED, event::ToolEvent, record::Operator, replay,
};
use serde_json::Value;

use super::{
    Context, Replay, Stop,
    failure::{Failure, RETRIES_MAX},
    options::{self, Options},
    validation,
};
use crate::service::{
    self, Call, Request,
    network::REGION,
    table::{Operation, Service, is_region},
};

/// The maximum length of one label in a DNS host name.
const HOST_LABEL_MAX: usize = 63;

/// Sends a command's API requests. A command makes several requests if the response is paginated.
pub(super) struct Client {
    operation: &'static Operation,
    region: String,
    has_access_key: bool,
    /// A snapshot taken before the first request, or `None` until a request reaches the service.
    before: Option<Before>,
}

/// The simulated time before a command's first request, and whether the security groups allowed SSH
/// or Remote Desktop then. [`Client::finish`] uses this to detect side effects.
struct Before {
    clock: LabTime,
    allowed_remote_access: bool,
    /// Whether the request isn't limited to particular clusters.
    lists_clusters: bool,
}

impl Client {
    pub(super) fn new(
        operation: &'static Operation,
        region: Option<String>,
        has_access_key: bool,
    ) -> Result<Self, Failure> {
        // STS has a global endpoint, so it needs no Region.
        let is_global = operation.service == Service::Sts
            && region.as_deref().is_none_or(|name| name == "aws-global");
        let region = if is_global {
            REGION.to_owned()
        } else {
            region.ok_or(Failure::NoRegion)?
        };

        if region.is_empty() {
            return Err(Failure::other(format!(
                "Invalid endpoint: https://{}..amazonaws.com",
                operation.service.name()
            )));
        }
        if !is_host_label(&region) {
            return Err(Failure::other(format!(
                "Provided region_name '{region}' doesn't match a supported format."
            )));
        }
        Ok(Self {
            operation,
            region,
            has_access_key,
            before: None,
        })
    }

    pub(super) fn send(
        &mut self,
        request: &Request,
        options: &Options,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<Value, Stop> {
        let operation = self.operation;
        let region = self.region.as_str();
        validation::check(operation, request, context.version).map_err(|failure| {
            failure.or_outdated(context.version, |current| {
                validation::check(operation, request, current).is_ok()
            })
        })?;
        if !self.has_access_key && !context.home.has_role {
            return Err(Failure::NoCredentials.into());
        }
        if !is_region(region) {
            let url = format!(
                "https://{}.{region}.amazonaws.com/",
                operation.service.name()
            );
            return Err(Failure::other(format!(
                "Could not connect to the endpoint URL: \"{url}\""
            ))
            .into());
        }

        let is_first_request = self.before.is_none();
        self.before.get_or_insert(Before {
            clock: *context.clock,
            allowed_remote_access: context.account.allows_remote_access(),
            lists_clusters: operation.name == "DescribeClusters"
                && (request.get("Filters")).is_none_or(|it| it.get("clusterIds").is_none()),
        });

        let mut retries = 0;
        while let Some(fault) = context
            .account
            .take_api_fault(operation.service, operation.name)
        {
            if retries == RETRIES_MAX {
                let error = fault.error(operation.service);
                return Err(Failure::OutOfRetries(operation.name, error).into());
            }
            retries += 1;
        }

        let job = &mut |job| replay.job(job).cloned();
        let mut call = Call {
            account: context.account,
            clock: context.clock,
            real_time: context.real_time,
            operator: context.operator,
            salt: context.salt,
            region,
            has_role: !self.has_access_key,
            request,
            job,
        };
        if is_first_request
            && operation.service == Service::Logs
            && let Some(notice) = service::logs::gap_notice(operation.name, &call)
        {
            context.console.not_simulated(notice);
        }
        if is_first_request && let Some(notice) = call.caveat(operation.name) {
            context.console.notice(notice);
        }
        service::invoke(operation.service, operation.name, &mut call).map_err(|stop| match stop {
            replay::Stop::Waiting(need) => Stop::Waiting(need),
            replay::Stop::Ended(error) if error.is_not_simulated() => {
                let feature = match operation.missing_feature(request) {
                    Some((member, feature)) => {
                        options::describe_missing_feature(options, member, feature)
                    }
                    None => error.message,
                };
                Failure::NotSimulated(feature).into()
            }
            replay::Stop::Ended(error) => Failure::Service(operation.name.to_owned(), error).into(),
        })
    }

    /// Prints notices about surprising side effects, such as the lab's clock advancing, and reports
    /// an event if the command succeeded. Call this once, after the last request.
    pub(super) fn finish(self, has_succeeded: bool, context: &mut Context) {
        let Some(before) = self.before else { return };
        let Self {
            operation, region, ..
        } = self;
        let console = &mut *context.console;

        let is_recovery_region = || {
            context
                .account
                .backups
                .iter()
                .any(|backup| backup.region == region && backup.source_id().is_some())
        };
        let lab_region = context.home.lab_region();
        // A script picks its Region on purpose, but a learner may have mistyped the setting.
        if region != lab_region
            && context.home.in_lab_shell
            && operation.service != Service::Sts
            && !operation.name.contains("Backup")
            && !is_recovery_region()
        {
            console.notice(format!(
                "This request went to the {region} Region, but the client instance is in \
                 {lab_region}."
            ));
        }
        if before.allowed_remote_access && !context.account.allows_remote_access() {
            console.notice(format!(
                "The client instance's security groups no longer allow connections from your local \
                 computer. In a real AWS account, you'd be locked out, but {SIMULATOR} still lets \
                 you connect."
            ));
        }
        let has_skipped = *context.clock > before.clock && context.operator == Operator::Person;
        if has_skipped && context.home.in_lab_shell {
            let seconds = (context.clock.micros() - before.clock.micros()).div_ceil(1_000_000);
            let unit = if seconds == 1 { "second" } else { "seconds" };
            console.notice(format!(
                "{TIME_SKIPPED} {seconds} {unit} to shorten your wait for AWS."
            ));
        }

        if has_succeeded {
            console.report(ToolEvent::ServiceResponded {
                operation: operation.command(),
            });
            if before.lists_clusters {
                console.report(ToolEvent::ClustersListed);
            }
        }
    }
}

fn is_host_label(name: &str) -> bool {
    name.len() <= HOST_LABEL_MAX
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
        && !name.bytes().all(|byte| byte.is_ascii_digit())
        && name.trim_matches('-') == name
}

//! API operations and the request handling shared by all clients.

use dojo_base::clock::Era;

use super::{
    Call, Request,
    call::{ApiResult, not_simulated},
    ec2,
    model::{Member, kebab_case},
    pages::Paging,
    table::{LOGS_TAIL, OPERATIONS},
    validation,
};

/// An AWS service whose API is at least partly simulated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Service {
    /// The AWS CloudHSM API, which manages clusters, HSMs, and backups.
    CloudHsm,
    /// Amazon EC2, for the network, security groups, and client instance.
    Ec2,
    /// AWS Key Management Service, for CloudHSM key stores and their keys.
    Kms,
    /// Amazon CloudWatch Logs, which holds the HSMs' audit logs.
    Logs,
    /// AWS Security Token Service, which reports the caller's identity.
    Sts,
}

impl Service {
    /// Returns the service's name as used in endpoints, SDKs, and the AWS CLI.
    pub const fn name(self) -> &'static str {
        match self {
            Self::CloudHsm => "cloudhsmv2",
            Self::Ec2 => "ec2",
            Self::Kms => "kms",
            Self::Logs => "logs",
            Self::Sts => "sts",
        }
    }
}

/// An API operation's definition, as listed in the [operation table](super::table::OPERATIONS).
pub struct Operation {
    /// The AWS service that this operation belongs to.
    pub service: Service,
    /// The operation's API name, such as `CreateCluster`.
    pub name: &'static str,
    /// The request's members (parameters), in the same order as in the AWS service model.
    pub members: &'static [Member],
    /// How the response is divided into pages, or `None` if it isn't paginated.
    pub paging: Option<Paging>,
    /// The first era (simulated year) in which this operation is available.
    pub since: Era,
    /// Handles a request that has passed validation. A paginated operation's handler returns every
    /// item, and `paging` then selects the requested page.
    pub(super) run: fn(&mut Call) -> ApiResult,
}

/// Calls an operation by its API name, such as `CreateCluster`. This is the entry point for all
/// clients.
///
/// Any pending changes that are due, such as HSM creation, are completed first. If the operation
/// needs a cryptographic job, it stops without changing anything. The client must call it again
/// once [`Call::job`] can return the job's output.
///
/// # Errors
///
/// Returns a [`Stop`](super::Stop) if the service rejects the request, the operation or one of its
/// options isn't simulated, or the call has to wait for a job.
pub fn invoke(service: Service, name: &str, call: &mut Call) -> ApiResult {
    let operation = OPERATIONS
        .iter()
        .find(|operation| operation.service == service && operation.name == name)
        .ok_or_else(|| not_simulated(format!("the {} operation {name}", service.name())))?;
    call.account.settle(*call.clock, call.salt);
    operation.invoke(call)
}

impl Operation {
    /// Returns the kebab-case name used in commands and events, such as `create-cluster`.
    pub fn command(&self) -> String {
        kebab_case(self.name)
    }

    /// Returns the placeholder for the command's positional argument. Only `aws logs tail` has one.
    pub fn operand(&self) -> Option<&'static str> {
        self.is_tail().then_some("group_name")
    }

    pub(crate) fn is_tail(&self) -> bool {
        self.name == LOGS_TAIL.name
    }

    /// Returns `true` if this operation is part of the API in `era`.
    pub fn exists_in(&self, era: Era) -> bool {
        era >= self.since
    }

    /// Finds the first top-level member of `request` that uses an unsimulated feature. Returns the
    /// member and the feature's name.
    pub fn missing_feature(&self, request: &Request) -> Option<(&'static Member, &'static str)> {
        let feature = |member| validation::missing_feature(std::slice::from_ref(member), request);
        self.members
            .iter()
            .find_map(|member| Some((member, feature(member)?)))
    }

    /// Validates the request, runs the operation, and returns one page of the response.
    ///
    /// # Errors
    ///
    /// Returns a [`Stop`](super::Stop) if the service rejects the request, the request needs
    /// something that isn't simulated, or the call has to wait for a job.
    pub fn invoke(&self, call: &mut Call) -> ApiResult {
        validation::check(self, call)?;
        if self.name == "ModifyCluster" {
            super::clusters::check_migration(call)?;
        }
        if let Some((_, feature)) = self.missing_feature(call.request) {
            return Err(not_simulated(feature));
        }

        call.account.settle_key_stores(*call.clock, call.salt);
        if self.service == Service::Ec2 && call.get("DryRun") == true {
            return Err(ec2::dry_run());
        }
        if self.service == Service::Ec2 || self.name == "CreateCluster" {
            call.account.set_up_region(call.region, call.salt);
        }
        match &self.paging {
            Some(paging) => paging.run(self, call),
            None => (self.run)(call),
        }
    }
}

//! The request context and error types for API operation handlers
//! (`docs/reference/cluster-setup.md` §8).

use dojo_base::{
    clock::LabTime,
    crypto::{Job, JobOutput},
    reason::Reason,
    record::Operator,
    replay::{self, Need},
};
use serde_json::{Map, Value};

use super::{
    Account, ClusterRecord,
    progress::{POLL_STEP_MICROS, REQUEST_MICROS},
};
use crate::{inferred, inferred::fill, secret::Salt};

/// An API request's parameters, keyed by their names in the API, such as `ClusterId`.
pub type Request = Map<String, Value>;

/// An error response from an AWS service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiError {
    /// The AWS error code, such as `CloudHsmInvalidRequestException`.
    pub code: &'static str,
    /// The error message, in the service's wording.
    pub message: String,
    /// The cause, which the error code alone doesn't identify.
    pub reason: Reason,
    /// An explanation that the simulator adds when the service's message doesn't give the cause.
    pub notice: Option<String>,
}

const INVALID_REQUEST: &str = "CloudHsmInvalidRequestException";

/// The [`ApiError`] code for a feature that isn't simulated. It isn't a real AWS error code.
const NOT_SIMULATED: &str = "NotSimulated";

impl ApiError {
    /// Returns `true` if the request failed only because it needs a feature that isn't simulated.
    /// In that case, `message` names the feature. The real service might accept the request, so
    /// clients must show a simulator notice instead of a service error.
    pub fn is_not_simulated(&self) -> bool {
        self.code == NOT_SIMULATED
    }
}

/// Why an API operation returned without a response: it either failed or is waiting for a
/// cryptographic job.
pub type Stop = replay::Stop<ApiError>;

pub(super) type ApiResult = Result<Value, Stop>;

/// One API request, along with everything that its handler can read or change.
///
/// An operation that needs a cryptographic job is [rerun](replay) from the start, so a handler must
/// not change anything until its last job has finished.
pub struct Call<'a> {
    /// The caller's AWS account.
    pub account: &'a mut Account,
    /// The lab's clock. Describing a resource that's still being created or deleted advances the
    /// clock, so that polling loops finish sooner.
    pub clock: &'a mut LabTime,
    /// The Unix time, in seconds, on the real computer that sent the request. `None` for a request
    /// from inside the lab.
    pub real_time: Option<u64>,
    /// Who is waiting for AWS. Only a person's poll skips ahead.
    pub operator: Operator,
    /// The lab's salt, from which resource IDs and other random values are derived.
    pub salt: &'a Salt,
    /// The request's target Region, such as `us-west-2`.
    pub region: &'a str,
    /// Whether the caller is using the instance's IAM role instead of an IAM user's access key.
    pub has_role: bool,
    /// The request's parameters, which haven't necessarily been validated.
    pub request: &'a Request,
    /// A callback that returns a cryptographic job's output, or a [`Need`] if the job hasn't run.
    pub job: &'a mut dyn FnMut(Job) -> Result<JobOutput, Need>,
}

/// Returns the CloudHSM error for a request that's well formed but can't be carried out.
pub(super) fn invalid_request(reason: Reason, message: impl Into<String>) -> Stop {
    Stop::Ended(ApiError {
        code: INVALID_REQUEST,
        message: message.into(),
        reason,
        notice: None,
    })
}

/// Returns an [`invalid_request`] error with a simulator notice that explains the cause.
pub(super) fn invalid_request_with_notice(reason: Reason, message: &str, notice: String) -> Stop {
    Stop::Ended(ApiError {
        code: INVALID_REQUEST,
        message: message.to_owned(),
        reason,
        notice: Some(notice),
    })
}

/// Returns the CloudHSM error for a request that refers to something that doesn't exist.
pub(super) fn not_found(message: String) -> Stop {
    Stop::Ended(ApiError {
        code: "CloudHsmResourceNotFoundException",
        message,
        reason: Reason::NotFound,
        notice: None,
    })
}

pub(super) fn resource_not_found(id: &str) -> Stop {
    not_found(format!("The resource '{id}' was not found."))
}

/// Returns the error for a request that needs a feature that isn't simulated. `feature` completes
/// the sentence "HSM Dojo doesn't simulate ...".
pub(super) fn not_simulated(feature: impl Into<String>) -> Stop {
    Stop::Ended(ApiError {
        code: NOT_SIMULATED,
        message: feature.into(),
        reason: Reason::NotSimulated,
        notice: None,
    })
}

/// Returns the error message for a request that would exceed the quota for `resource`.
pub(super) fn quota_message(resource: &str, limit: usize) -> String {
    fill(
        inferred::API_QUOTA,
        &[("what", resource), ("limit", &limit.to_string())],
    )
}

/// Returns the strings in `value`, which can be a single string or a list.
pub(super) fn strings(value: &Value) -> Vec<&str> {
    match value {
        Value::Array(items) => items.iter().filter_map(Value::as_str).collect(),
        Value::String(text) => vec![text],
        _ => Vec::new(),
    }
}

impl<'a> Call<'a> {
    /// Returns the request parameter named `member`, or JSON null if it's missing.
    pub(super) fn get(&self, member: &str) -> &'a Value {
        debug_assert!(
            !member.contains(['-', '_']),
            "{member} isn't the API name of a member"
        );
        self.request.get(member).unwrap_or(&Value::Null)
    }

    pub(super) fn get_str(&self, member: &str) -> Option<&'a str> {
        self.get(member).as_str()
    }

    /// Iterates over the clusters in the request's Region.
    pub(super) fn clusters(&self) -> impl Iterator<Item = &ClusterRecord> {
        self.account
            .clusters
            .iter()
            .filter(|record| record.placement.region == self.region)
    }

    /// Returns the index in the account of a cluster in the request's Region.
    pub(super) fn find_cluster(&self, id: &str) -> Option<usize> {
        self.account
            .clusters
            .iter()
            .position(|record| record.cluster.id() == id && record.placement.region == self.region)
    }

    /// Returns `true` if the request came from a real computer instead of an emulated one.
    pub(super) const fn is_external(&self) -> bool {
        self.real_time.is_some()
    }

    /// Looks up the request's `ClusterId` and returns that cluster's index in the account.
    pub(super) fn cluster(&self) -> Result<usize, Stop> {
        let id = self.get_str("ClusterId").unwrap_or_default();
        self.find_cluster(id).ok_or_else(|| resource_not_found(id))
    }

    /// Returns the error for an operation that the cluster's current state doesn't allow. `index`
    /// is the cluster's index in the account.
    pub(super) fn wrong_state(&self, index: usize) -> Stop {
        let id = self.account.clusters[index].cluster.id();
        invalid_request(Reason::WrongState, fill(inferred::API_STATE, &[("id", id)]))
    }

    pub(super) fn time_after(&self, micros: u64) -> LabTime {
        self.clock.plus_micros(micros)
    }

    /// Advances the clock toward `due` by at most [`POLL_STEP_MICROS`], so that a polling loop
    /// doesn't have to wait for minutes of real time. A rehearsed script gets no such help.
    pub(super) fn advance_clock_toward(&mut self, due: Option<LabTime>) {
        let Some(due) = due else { return };
        // Requests for later pages are part of the same poll, so they don't advance the clock.
        if !self.get("NextToken").is_null() {
            return;
        }
        let step = match self.operator {
            Operator::Person => POLL_STEP_MICROS,
            Operator::Script => REQUEST_MICROS,
        };
        *self.clock = due.min(self.time_after(step)).max(*self.clock);
        self.account.settle(*self.clock, self.salt);
    }

    /// Iterates over the request's `Filters`, yielding each filter's name and accepted values.
    fn filters(&self) -> impl Iterator<Item = (&'a String, &'a Value)> {
        self.get("Filters").as_object().into_iter().flatten()
    }

    /// Returns `true` if a resource matches all of the request's `Filters`. `attributes` describes
    /// the resource as `(filter name, value)` pairs.
    pub(super) fn matches_filters(&self, attributes: &[(&str, &str)]) -> bool {
        self.filters().all(|(filter, accepted)| {
            attributes
                .iter()
                .any(|(name, value)| name == filter && strings(accepted).contains(value))
        })
    }

    pub(super) fn check_filters(&self, supported: &[&str]) -> Result<(), Stop> {
        for (name, _) in self.filters() {
            if !supported.contains(&name.as_str()) {
                return Err(invalid_request(
                    Reason::Filter,
                    fill(inferred::API_FILTER, &[("name", name)]),
                ));
            }
        }
        Ok(())
    }
}

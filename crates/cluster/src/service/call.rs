//! One call of the API: what an operation gets, and how it refuses (`docs/reference/road-from-an-empty-account.md` 8).

use dojo_base::{
    clock::LabTime,
    crypto::{Job, JobOutput},
    replay::{self, Need},
};
use serde_json::{Map, Value};

use super::{Account, Record, network::REGION, progress::QUERY_MICROS};
use crate::{inferred, inferred::fill, secret::Salt};

/// The members of a request, by their names in the API, such as `ClusterId`.
pub type Request = Map<String, Value>;

/// A refusal of the service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiError {
    /// The class, such as `CloudHsmInvalidRequestException`.
    pub class: &'static str,
    /// The text.
    pub message: String,
    /// The cause, as events name it.
    pub reason: &'static str,
    /// The simulator's own explanation, for when the service's message doesn't give the cause.
    pub notice: Option<String>,
}

const INVALID_REQUEST: &str = "CloudHsmInvalidRequestException";

/// The class of an [`ApiError`] that comes from the simulator. No AWS service uses it.
const NOT_SIMULATED: &str = "NotSimulated";

impl ApiError {
    /// Returns `true` if the real service might accept the request, but the simulator lacks a feature that it needs.
    /// The message then names that feature, and a client must present it as a notice instead of a service error.
    pub fn is_not_simulated(&self) -> bool {
        self.class == NOT_SIMULATED
    }
}

/// Why an operation has no answer: it waits for a job, or it refuses.
pub type Stop = replay::Stop<ApiError>;

/// The reply of an operation.
pub(super) type Answer = Result<Value, Stop>;

/// A call. An operation is [replayed](replay), so it changes nothing before its last job is done.
pub struct Call<'a> {
    /// The account that the request is for.
    pub account: &'a mut Account,
    /// Lab time. A query may move it on.
    pub clock: &'a mut LabTime,
    /// The Unix time, in seconds, on the real computer that sent the request. `None` for a request from the lab.
    pub real_time: Option<u64>,
    /// Salt of the lab.
    pub salt: &'a Salt,
    /// The Region that is asked.
    pub region: &'a str,
    /// The caller has the role of the instance, and no access key of a user.
    pub has_role: bool,
    /// What is asked.
    pub request: &'a Request,
    /// Returns the output of a job, once that is there.
    pub job: &'a mut dyn FnMut(Job) -> Result<JobOutput, Need>,
}

/// Returns the refusal of a request that is well formed, and cannot be done.
pub(super) fn invalid(reason: &'static str, message: impl Into<String>) -> Stop {
    Stop::Ended(ApiError {
        class: INVALID_REQUEST,
        message: message.into(),
        reason,
        notice: None,
    })
}

/// Like [`invalid`], with a notice that gives the cause.
pub(super) fn invalid_because(reason: &'static str, message: &str, notice: String) -> Stop {
    Stop::Ended(ApiError {
        class: INVALID_REQUEST,
        message: message.to_owned(),
        reason,
        notice: Some(notice),
    })
}

/// Returns the refusal of a request about something that does not exist.
pub(super) fn not_found(message: String) -> Stop {
    Stop::Ended(ApiError {
        class: "CloudHsmResourceNotFoundException",
        message,
        reason: "not-found",
        notice: None,
    })
}

/// The same for an identifier of this service.
pub(super) fn no_resource(id: &str) -> Stop {
    not_found(format!("The resource '{id}' was not found."))
}

/// Returns the error for a request that needs a feature that isn't simulated. `feature` completes the sentence "HSM
/// Dojo doesn't simulate ...".
pub(super) fn not_simulated(feature: impl Into<String>) -> Stop {
    Stop::Ended(ApiError {
        class: NOT_SIMULATED,
        message: feature.into(),
        reason: "not-yet",
        notice: None,
    })
}

/// Returns the texts of a value that is one text, or a list of them.
pub(super) fn texts(value: &Value) -> Vec<&str> {
    value.as_array().map_or_else(
        || value.as_str().into_iter().collect(),
        |all| all.iter().filter_map(Value::as_str).collect(),
    )
}

impl<'a> Call<'a> {
    /// Returns a member; null where it is missing.
    pub(super) fn get(&self, member: &str) -> &'a Value {
        debug_assert!(
            member.starts_with(char::is_uppercase),
            "{member} isn't the API name of a member"
        );
        self.request.get(member).unwrap_or(&Value::Null)
    }

    /// Returns a member that is a text.
    pub(super) fn text(&self, member: &str) -> Option<&'a str> {
        self.get(member).as_str()
    }

    /// Returns the clusters of the Region that is asked.
    pub(super) fn clusters(&self) -> &[Record] {
        if self.region == REGION {
            &self.account.clusters
        } else {
            &[]
        }
    }

    pub(super) fn find_cluster(&self, id: &str) -> Option<usize> {
        self.clusters()
            .iter()
            .position(|record| record.cluster.id() == id)
    }

    /// Returns the index of the cluster that the request names.
    pub(super) fn cluster(&self) -> Result<usize, Stop> {
        let id = self.text("ClusterId").unwrap_or_default();
        self.find_cluster(id).ok_or_else(|| no_resource(id))
    }

    /// Returns the refusal for a cluster that is in another state.
    pub(super) fn wrong_state(&self, index: usize) -> Stop {
        invalid(
            "wrong-state",
            fill(
                inferred::API_STATE,
                &[("id", self.account.clusters[index].cluster.id())],
            ),
        )
    }

    /// Returns the error for a request whose response depends on the network of a Region other than the lab's.
    pub(super) fn no_network(&self) -> Stop {
        let region = self.region;
        not_simulated(format!(
            "networks in other Regions. This call is for {region}, but the lab's network is in {REGION}"
        ))
    }

    /// Returns the time at which something is done that begins now.
    pub(super) fn after(&self, micros: u64) -> LabTime {
        self.clock.plus_micros(micros)
    }

    /// Moves lab time on towards a change that a query has found, so that a loop does not wait real minutes.
    pub(super) fn approach(&mut self, due: Option<LabTime>) {
        // The later pages of a response belong to the same query.
        if let Some(due) = due.filter(|_| self.get("NextToken").is_null()) {
            *self.clock = due.min(self.after(QUERY_MICROS)).max(*self.clock);
            self.account.settle(*self.clock, self.salt);
        }
    }

    /// Returns `true` if a resource matches all of the request's `Filters`. `values` pairs each filter name with the
    /// resource's value for it.
    pub(super) fn passes(&self, values: &[(&str, &str)]) -> bool {
        let filters = self.get("Filters").as_object().into_iter().flatten();
        filters.into_iter().all(|(name, wanted)| {
            values
                .iter()
                .any(|(own, value)| own == name && texts(wanted).contains(value))
        })
    }

    /// Refuses a filter that has none of these names.
    pub(super) fn check_filters(&self, known: &[&str]) -> Result<(), Stop> {
        match self
            .get("Filters")
            .as_object()
            .into_iter()
            .flat_map(Map::keys)
            .find(|name| !known.contains(&name.as_str()))
        {
            Some(name) => Err(invalid(
                "filter",
                fill(inferred::API_FILTER, &[("name", name)]),
            )),
            None => Ok(()),
        }
    }
}

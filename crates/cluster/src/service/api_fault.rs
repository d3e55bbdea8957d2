//! Injected failures of the CloudHSM and KMS APIs, for testing a client's retry logic
//! (`docs/reference/endpoint.md` §2).

use std::{fmt, num::NonZeroU32};

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use super::{Account, ApiError, Service};
use crate::inferred;

/// A way in which a request can fail before it has any effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ApiFaultKind {
    /// The caller exceeded a rate limit (HTTP 400).
    Throttles,
    /// The service had an internal error (HTTP 500).
    Fails,
}

impl ApiFaultKind {
    /// Returns the response that `service` sends.
    pub fn error(self, service: Service) -> ApiError {
        let (code, message) = match (self, service) {
            (Self::Throttles, _) => ("ThrottlingException", inferred::API_THROTTLED),
            (Self::Fails, Service::Kms) => ("KMSInternalException", inferred::API_INTERNAL),
            (Self::Fails, _) => ("CloudHsmInternalFailureException", inferred::API_INTERNAL),
        };
        ApiError {
            code,
            message: message.to_owned(),
            reason: Reason::Fault,
            notice: Some("This error was injected with 'hsm-dojo fault'.".to_owned()),
        }
    }
}

/// A failure that's waiting for upcoming requests. It's displayed in `hsm-dojo fault`'s syntax.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiFault {
    /// The error to return.
    pub kind: ApiFaultKind,
    /// The API name of the only operation to affect, such as `CreateHsm`.
    pub operation: Option<String>,
    /// How many more requests will fail. Each retry counts as one.
    pub times: NonZeroU32,
}

impl ApiFault {
    /// Returns `true` for the services that faults can affect.
    pub fn applies_to(service: Service) -> bool {
        matches!(service, Service::CloudHsm | Service::Kms)
    }
}

impl fmt::Display for ApiFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.kind {
            ApiFaultKind::Throttles => "throttles",
            ApiFaultKind::Fails => "fails",
        })?;
        if let Some(operation) = &self.operation {
            write!(f, " {operation}")?;
        }
        write!(f, " {}", self.times)
    }
}

impl Account {
    /// Counts a request against the oldest fault that matches it. A client calls this before each
    /// attempt to [`invoke`](super::invoke) an operation.
    pub fn take_api_fault(&mut self, service: Service, operation: &str) -> Option<ApiFaultKind> {
        if !ApiFault::applies_to(service) {
            return None;
        }
        let index = self.api_faults.iter().position(|fault| {
            fault
                .operation
                .as_ref()
                .is_none_or(|name| name == operation)
        })?;
        let fault = &mut self.api_faults[index];
        let Some(remaining) = NonZeroU32::new(fault.times.get() - 1) else {
            return Some(self.api_faults.remove(index).kind);
        };
        fault.times = remaining;
        Some(fault.kind)
    }
}

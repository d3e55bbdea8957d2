//! The errors that the server returns to clients.

use dojo_base::SIMULATOR;
use dojo_cluster::service::ApiError;
use dojo_store::{FileError, StateError, StoreError};
use hyper::StatusCode;

const NOT_SIMULATED: &str = "NotSimulated";

#[derive(Clone, Debug)]
pub(super) struct Error {
    pub status: StatusCode,
    /// The AWS error code, which SDKs use to choose an exception class.
    pub code: &'static str,
    pub message: String,
    /// What to log. A service's own message is left out, because it can quote the request.
    pub explanation: Option<String>,
}

impl Error {
    /// Creates an error that comes from the server instead of a simulated service.
    pub(super) fn new(status: StatusCode, code: &'static str, message: impl Into<String>) -> Self {
        let message = message.into();
        Self {
            status,
            code,
            explanation: Some(message.clone()),
            message,
        }
    }

    pub(crate) fn bad_request(code: &'static str, message: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, code, message)
    }

    pub(super) fn malformed(message: impl Into<String>) -> Self {
        Self::bad_request("SerializationException", message)
    }

    /// Reports that `feature` isn't simulated. The status is 400, because clients retry after a 5xx.
    pub(super) fn not_simulated(feature: &str) -> Self {
        Self::bad_request(
            NOT_SIMULATED,
            format!("{SIMULATOR} doesn't simulate {feature}."),
        )
    }

    pub(super) fn internal(message: impl Into<String>) -> Self {
        Self::new(
            StatusCode::INTERNAL_SERVER_ERROR,
            "InternalFailure",
            message,
        )
    }

    pub(super) fn is_not_simulated(&self) -> bool {
        self.code == NOT_SIMULATED
    }
}

impl From<ApiError> for Error {
    fn from(error: ApiError) -> Self {
        if error.is_not_simulated() {
            return Self::not_simulated(&error.message);
        }
        Self {
            status: StatusCode::BAD_REQUEST,
            code: error.code,
            message: error.message,
            explanation: error.notice,
        }
    }
}

impl From<StoreError> for Error {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::State(FileError {
                error: StateError::Removed,
                ..
            }) => {
                Self::internal("The state file was deleted. Create it again with 'hsm-dojo init'.")
            }
            _ => Self::internal(error.to_string()),
        }
    }
}

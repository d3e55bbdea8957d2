//! Server-side pagination: page sizes and continuation tokens
//! (`docs/reference/cluster-setup.md` §11.4).

use base64::{Engine, engine::general_purpose::STANDARD};
use dojo_base::{bytes::to_hex, reason::Reason};
use serde_json::Value;
use sha2::{Digest, Sha256};

use super::{
    ApiError, Call,
    call::{ApiResult, Stop},
    operation::{Operation, Service},
};
use crate::inferred;

/// How an operation divides its response into pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Paging {
    /// The response member that holds the list of items.
    pub items: &'static str,
    /// The request member that holds the continuation token, such as `NextToken` or `Marker`.
    pub input_token: &'static str,
    /// The response member that holds the next page's continuation token.
    pub output_token: &'static str,
    /// The request member that sets the page size, such as `MaxResults`.
    pub limit: &'static str,
    /// The response member that indicates whether more pages follow, if the service has one.
    pub more_results: Option<&'static str>,
    /// The page size if the request doesn't set one. `None` means no limit.
    pub(super) default_limit: Option<usize>,
    /// A JSON pointer to each item's ID, such as `/ClusterId`.
    pub(super) item_id: &'static str,
}

/// The position encoded in a continuation token. It identifies the next page's first item by ID, so
/// a script that deletes items while paging doesn't skip any.
struct Position {
    id_digest: String,
    /// The item's index when the token was issued. Paging resumes here if the item was deleted.
    index: usize,
}

impl Paging {
    /// Runs `operation` and returns the requested page of its response.
    pub(super) fn run(&self, operation: &Operation, call: &mut Call) -> ApiResult {
        let position = match call.get_str(self.input_token) {
            None | Some("") => None,
            Some(token) => Some(decode(operation, token).ok_or_else(|| invalid_token(operation))?),
        };
        let limit = match call.get(self.limit).as_u64() {
            Some(limit) => usize::try_from(limit).unwrap_or(usize::MAX),
            None => self.default_limit.unwrap_or(usize::MAX),
        };

        let mut response = (operation.run)(call)?;
        let Some(items) = response[self.items].as_array_mut() else {
            return Ok(response);
        };
        let start = position.map_or(0, |position| self.start_index(items, &position));
        items.drain(..start);
        let next = items.get(limit).map(|item| Position {
            id_digest: self.id_digest(item),
            index: start + limit,
        });
        items.truncate(limit);

        if let Some(next) = &next {
            response[self.output_token] = encode(operation, next).into();
        }
        if let Some(member) = self.more_results {
            response[member] = next.is_some().into();
        }
        Ok(response)
    }

    /// Returns the index in `items` where the next page starts. `position` is the decoded
    /// continuation token.
    fn start_index(&self, items: &[Value], position: &Position) -> usize {
        let is_first = |item: &Value| self.id_digest(item) == position.id_digest;
        // Try the token's index first. If a corrupt save has duplicate IDs, searching from the
        // start could find an earlier item and return the same page forever.
        std::iter::once(position.index)
            .chain(0..items.len())
            .find(|index| items.get(*index).is_some_and(is_first))
            .unwrap_or(position.index.min(items.len()))
    }

    fn id_digest(&self, item: &Value) -> String {
        let id = item
            .pointer(self.item_id)
            .and_then(Value::as_str)
            .unwrap_or_default();
        to_hex(&Sha256::digest(id)[..8])
    }
}

fn encode(operation: &Operation, position: &Position) -> String {
    STANDARD.encode(format!(
        "{}:{}:{}",
        operation.name, position.id_digest, position.index
    ))
}

fn decode(operation: &Operation, token: &str) -> Option<Position> {
    let text = String::from_utf8(STANDARD.decode(token).ok()?).ok()?;
    let (id_digest, index) = text
        .strip_prefix(operation.name)?
        .strip_prefix(':')?
        .split_once(':')?;
    Some(Position {
        id_digest: id_digest.to_owned(),
        index: index.parse().ok()?,
    })
}

fn invalid_token(operation: &Operation) -> Stop {
    let code = match operation.service {
        Service::CloudHsm => "CloudHsmInvalidRequestException",
        Service::Logs => "InvalidParameterException",
        Service::Kms => "InvalidMarkerException",
        Service::Ec2 | Service::Sts => "InvalidPaginationToken",
    };
    Stop::Ended(ApiError {
        code,
        message: inferred::API_TOKEN.to_owned(),
        reason: Reason::Malformed,
        notice: None,
    })
}

//! Decodes an HTTP request into a call to an AWS operation (`docs/reference/endpoint.md`).

use std::fmt;

use dojo_cluster::service::{
    Request, Service,
    network::{REGION, is_region},
    table::OPERATIONS,
};
use hyper::{Method, StatusCode, http::request::Parts};
use serde_json::Value;

use super::error::Error;

/// The longest service, operation, or Region name to repeat in a message or the log.
const NAME_LENGTH_MAX: usize = 100;

/// The wire format that a client expects in the response.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Json,
    Cbor,
    /// A form in the request, and XML in the response.
    Query,
    Ec2,
    S3,
}

impl Protocol {
    pub(super) fn of(head: &Parts) -> Self {
        if header(head, "smithy-protocol") == "rpc-v2-cbor" {
            return Self::Cbor;
        }
        let is_form = header(head, "content-type").starts_with("application/x-www-form-urlencoded");
        match credential_scope(head) {
            _ if head.headers.contains_key("x-amz-target") => Self::Json,
            Some((_, "ec2")) => Self::Ec2,
            Some((_, "s3")) => Self::S3,
            Some((_, "cloudfront" | "route53" | "sts")) => Self::Query,
            _ if is_form => Self::Query,
            _ => Self::Json,
        }
    }
}

/// A call to an operation that the server offers. Its parameters haven't been validated.
pub(super) struct ApiRequest {
    pub service: Service,
    pub operation: &'static str,
    pub region: String,
    pub parameters: Request,
}

/// The names that a request is addressed to. Each is `None` if it's missing or implausible.
pub(crate) struct Destination<'a> {
    service: Option<&'a str>,
    operation: Option<String>,
    region: Option<&'a str>,
}

impl<'a> Destination<'a> {
    pub(super) fn of(head: &'a Parts, body: &[u8]) -> Self {
        let (region, signed_service) = credential_scope(head).unzip();
        let protocol = Protocol::of(head);
        let target = match protocol {
            Protocol::Cbor => head
                .uri
                .path()
                .rsplit_once("/service/")
                .and_then(|(_, rest)| rest.split_once("/operation/")),
            _ => header(head, "x-amz-target").rsplit_once('.'),
        };
        let operation = match protocol {
            Protocol::Query | Protocol::Ec2 => form_urlencoded::parse(body)
                .find(|(name, _)| name == "Action")
                .map(|(_, action)| action.into_owned()),
            _ => target.map(|(_, operation)| operation.to_owned()),
        };
        let service = match target {
            Some(("BaldrApiService", _)) => Some(Service::CloudHsm.name()),
            Some(("TrentService", _)) => Some(Service::Kms.name()),
            Some((prefix, _)) => signed_service.or(Some(prefix)),
            None => signed_service.or(operation.is_some().then(|| Service::Sts.name())),
        };
        Self {
            service: service.filter(|name| is_name(name)),
            operation: operation.filter(|name| is_name(name)),
            region: Some(region.unwrap_or(REGION)).filter(|name| is_name(name)),
        }
    }

    pub(super) fn decode(&self, head: &Parts, body: &[u8]) -> Result<ApiRequest, Error> {
        let protocol = Protocol::of(head);
        let unknown = |message: &str| Error::bad_request("UnknownOperationException", message);
        let (service, name) = match (self.service, self.operation.as_deref(), protocol) {
            (None, ..) | (Some("cloudhsm" | "cloudhsmv2" | "kms" | "sts"), None, _) => {
                return Err(unknown("The request doesn't name an AWS operation."));
            }
            (Some("cloudhsmv2"), Some(name), Protocol::Json | Protocol::Cbor) => {
                (Service::CloudHsm, name)
            }
            (Some("kms"), Some(name), Protocol::Json | Protocol::Cbor) => (Service::Kms, name),
            (Some("sts"), Some(name), Protocol::Query) => (Service::Sts, name),
            (Some(service), name, _) => {
                return Err(Error::not_simulated(&format!(
                    "{service} {} over HTTP. Send this service's requests to a general AWS emulator",
                    name.unwrap_or("requests")
                )));
            }
        };
        if head.method != Method::POST {
            return Err(Error::new(
                StatusCode::METHOD_NOT_ALLOWED,
                "MethodNotAllowed",
                "Send the request with POST.",
            ));
        }

        let operation = OPERATIONS
            .iter()
            .find(|operation| operation.service == service && operation.name == name)
            .ok_or_else(|| match service {
                Service::CloudHsm => unknown(&format!("CloudHSM has no operation named {name}.")),
                _ => Error::not_simulated(&format!("{} {name}", service.name())),
            })?;
        let region = self
            .region
            .filter(|region| is_region(region))
            .ok_or_else(|| {
                Error::bad_request(
                    "InvalidSignatureException",
                    "The request must be signed for an AWS Region, such as us-west-2.",
                )
            })?;
        Ok(ApiRequest {
            service,
            operation: operation.name,
            region: region.to_owned(),
            parameters: parameters(protocol, body)?,
        })
    }
}

impl fmt::Display for Destination<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = [self.region, self.service, self.operation.as_deref()];
        f.write_str(&names.map(|name| name.unwrap_or("-")).join(" "))
    }
}

fn parameters(protocol: Protocol, mut body: &[u8]) -> Result<Request, Error> {
    let mut value: Value = match protocol {
        Protocol::Json if !body.is_empty() => serde_json::from_slice(body)
            .map_err(|error| Error::malformed(format!("The body isn't valid JSON: {error}.")))?,
        Protocol::Cbor if !body.is_empty() => ciborium::from_reader(&mut body)
            .ok()
            .filter(|_| body.is_empty())
            .ok_or_else(|| Error::malformed("The body isn't valid CBOR."))?,
        // The only operation that uses a form, `GetCallerIdentity`, has no parameters.
        _ => return Ok(Request::new()),
    };
    remove_nulls(&mut value);
    match value {
        Value::Object(parameters) => Ok(parameters),
        _ => Err(Error::malformed("The body must be an object.")),
    }
}

/// Removes null members at every level, since AWS treats them as missing.
fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(members) => members.retain(|_, member| {
            remove_nulls(member);
            !member.is_null()
        }),
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        _ => {}
    }
}

/// Returns a header's value, or an empty string if it's missing or isn't ASCII.
fn header<'a>(head: &'a Parts, name: &str) -> &'a str {
    head.headers
        .get(name)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default()
}

/// Returns the Region and service that the request was signed for. The signature isn't verified.
fn credential_scope(head: &Parts) -> Option<(&str, &str)> {
    let (credential, _) = header(head, "authorization").split_once("/aws4_request")?;
    let mut parts = credential.rsplit('/');
    let service = parts.next()?;
    Some((parts.next()?, service))
}

fn is_name(text: &str) -> bool {
    (1..=NAME_LENGTH_MAX).contains(&text.len())
        && text
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
}

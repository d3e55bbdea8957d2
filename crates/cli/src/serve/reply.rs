//! Encodes a response or an error in the client's protocol (`docs/reference/endpoint.md`).

use std::hash::{BuildHasher, RandomState};

use ciborium::tag;
use http_body_util::Full;
use hyper::{Response, body::Bytes, header::CONTENT_TYPE};
use serde::{Serialize, Serializer};
use serde_json::{Value, json};
use time::{OffsetDateTime, format_description::well_known::Rfc3339};

use super::{error::Error, request::Protocol};

/// The CBOR tag for a number of seconds since 1970.
const EPOCH_TIME: u64 = 1;

pub(super) fn encode(protocol: Protocol, result: Result<Value, Error>) -> Response<Full<Bytes>> {
    let id = request_id();
    let mut response = Response::builder().header("x-amzn-RequestId", &id);
    if let Err(error) = &result {
        response = response
            .status(error.status)
            .header("x-amzn-ErrorType", error.code);
    }

    let mut body = Vec::new();
    let content_type = match protocol {
        Protocol::Json => {
            serde_json::to_writer(&mut body, &Wire(&result.unwrap_or_else(error_object)))
                .expect("writing to a vector shouldn't fail");
            "application/x-amz-json-1.1"
        }
        Protocol::Cbor => {
            ciborium::into_writer(&Wire(&result.unwrap_or_else(error_object)), &mut body)
                .expect("writing to a vector shouldn't fail");
            response = response.header("smithy-protocol", "rpc-v2-cbor");
            "application/cbor"
        }
        Protocol::Query | Protocol::Ec2 | Protocol::S3 => {
            body = match result {
                Ok(identity) => identity_xml(&identity, &id).into(),
                Err(error) => error_xml(protocol, &error, &id).into(),
            };
            "text/xml"
        }
    };
    response
        .header(CONTENT_TYPE, content_type)
        .body(body.into())
        .expect("the headers should be plain ASCII")
}

/// Returns a random ID in the format of a UUID.
fn request_id() -> String {
    let random = RandomState::new();
    let hex = format!("{:016x}{:016x}", random.hash_one(0), random.hash_one(1));
    [0..8, 8..12, 12..16, 16..20, 20..32]
        .map(|range| &hex[range])
        .join("-")
}

fn error_object(error: Error) -> Value {
    // CloudHSM's exceptions capitalize the member. KMS's don't, even the ones about clusters.
    let is_cloudhsm =
        error.code.starts_with("CloudHsm") && !error.code.starts_with("CloudHsmCluster");
    let member = if is_cloudhsm { "Message" } else { "message" };
    json!({ "__type": error.code, member: error.message })
}

/// Serializes a response with its times as numbers. The service formats them as the AWS CLI does.
struct Wire<'a>(&'a Value);

impl Serialize for Wire<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::Array(items) => serializer.collect_seq(items.iter().map(Wire)),
            Value::Object(members) => serializer.collect_map(
                members
                    .iter()
                    .map(|(name, value)| (name, WireMember { name, value })),
            ),
            scalar => scalar.serialize(serializer),
        }
    }
}

struct WireMember<'a> {
    name: &'a str,
    value: &'a Value,
}

impl WireMember<'_> {
    fn epoch_seconds(&self) -> Option<f64> {
        let is_time = self.name.ends_with("Timestamp") || self.name.ends_with("Date");
        let text = self.value.as_str().filter(|_| is_time)?;
        let time = OffsetDateTime::parse(text, &Rfc3339).ok()?;
        Some((time - OffsetDateTime::UNIX_EPOCH).as_seconds_f64())
    }
}

impl Serialize for WireMember<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.epoch_seconds() {
            Some(seconds) if serializer.is_human_readable() => seconds.serialize(serializer),
            Some(seconds) => tag::Required::<_, EPOCH_TIME>(seconds).serialize(serializer),
            None => Wire(self.value).serialize(serializer),
        }
    }
}

fn identity_xml(identity: &Value, id: &str) -> String {
    let fields = ["Arn", "UserId", "Account"]
        .map(|name| element(name, identity[name].as_str().unwrap_or_default()))
        .concat();
    format!(
        "<GetCallerIdentityResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\">\
         <GetCallerIdentityResult>{fields}</GetCallerIdentityResult>\
         <ResponseMetadata><RequestId>{id}</RequestId></ResponseMetadata>\
         </GetCallerIdentityResponse>"
    )
}

fn error_xml(protocol: Protocol, error: &Error, id: &str) -> String {
    let fields = element("Code", error.code) + &element("Message", &error.message);
    let fault = if error.status.is_server_error() {
        "Receiver"
    } else {
        "Sender"
    };
    match protocol {
        Protocol::Ec2 => format!(
            "<Response><Errors><Error>{fields}</Error></Errors>\
             <RequestID>{id}</RequestID></Response>"
        ),
        Protocol::S3 => format!("<Error>{fields}<RequestId>{id}</RequestId></Error>"),
        _ => format!(
            "<ErrorResponse><Error><Type>{fault}</Type>{fields}</Error>\
             <RequestId>{id}</RequestId></ErrorResponse>"
        ),
    }
}

fn element(name: &str, text: &str) -> String {
    let text = text
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;");
    format!("<{name}>{text}</{name}>")
}

//! A minimal client for the EC2 Query API. It never reads credentials or proxy settings, and it
//! contacts only the URL that the user gave.

use std::time::Duration;

use hyper::Uri;
use roxmltree::{Document, Node};
use ureq::Agent;

use crate::serve::error::Error;

/// The server handles nothing else while it waits, so this is short.
const TIMEOUT: Duration = Duration::from_secs(5);

const RESPONSE_BYTES_MAX: u64 = 1 << 20;

/// Limits both the size and the nesting depth of a parsed response.
const XML_NODES_MAX: u32 = 10_000;

const AWS_DOMAINS: [&str; 4] = [
    ".amazonaws.com",
    ".amazonaws.com.cn",
    ".amazonaws.eu",
    ".aws",
];

/// The user's EC2 emulator.
pub(crate) struct Emulator {
    agent: Agent,
    url: Uri,
}

/// Validates the value of `--ec2-endpoint`. An error completes a sentence that starts with the URL.
pub(crate) fn parse_url(text: &str) -> Result<Uri, &'static str> {
    const EXPECTED: &str = "isn't a plain HTTP URL, such as http://127.0.0.1:5000";
    let url: Uri = text.parse().map_err(|_| EXPECTED)?;
    let authority = url.authority().ok_or(EXPECTED)?;
    let host = authority.host().trim_end_matches('.').to_ascii_lowercase();
    if AWS_DOMAINS.iter().any(|domain| host.ends_with(domain)) {
        return Err("is the real AWS. Specify an emulator's URL");
    }
    // Rebuilding the authority rejects a user name, and a bad port that would default to 80.
    let port = url
        .port()
        .map(|port| format!(":{port}"))
        .unwrap_or_default();
    let is_plain = authority.as_str() == format!("{}{port}", authority.host());
    if url.scheme_str() != Some("http") || host.is_empty() || !is_plain || url.query().is_some() {
        return Err(EXPECTED);
    }
    Ok(url)
}

/// Why a call to the emulator failed.
pub(crate) struct CallError {
    /// EC2's error code, if the emulator sent one.
    pub code: Option<String>,
    message: String,
}

impl From<CallError> for Error {
    fn from(error: CallError) -> Self {
        failure(error.message)
    }
}

/// Reports a problem with the emulator. The status is 400, because Terraform would retry a 5xx for
/// many minutes.
pub(super) fn failure(message: String) -> Error {
    Error::bad_request("Ec2EndpointFailure", message)
}

impl Emulator {
    pub(crate) fn new(url: Uri) -> Self {
        let config = Agent::config_builder()
            .proxy(None)
            .max_redirects(0)
            .max_idle_connections(0)
            .http_status_as_error(false)
            .timeout_global(Some(TIMEOUT))
            .build();
        Self {
            agent: config.into(),
            url,
        }
    }

    /// Calls `action`, and extracts a result from the response's root element with `read`.
    pub(super) fn call<T>(
        &self,
        region: &str,
        action: &str,
        parameters: &[(&str, &str)],
        read: impl FnOnce(Node) -> Option<T>,
    ) -> Result<T, CallError> {
        let fail = |cause: &str| CallError {
            code: None,
            message: format!(
                "{action} failed at the EC2 emulator {}: {cause}. Check the emulator and \
                 --ec2-endpoint.",
                self.url
            ),
        };
        // Emulators take the Region and service from the signature's scope, without verifying it.
        let authorization = format!(
            "AWS4-HMAC-SHA256 Credential=practice/20260101/{region}/ec2/aws4_request, \
             SignedHeaders=host, Signature=0"
        );
        let common = [("Action", action), ("Version", "2016-11-15")];
        let mut response = self
            .agent
            .post(&self.url)
            .header("Authorization", authorization)
            .send_form(common.iter().chain(parameters).copied())
            .map_err(|error| fail(&describe(error)))?;
        let status = response.status();
        if status.is_redirection() {
            return Err(fail("it sent a redirect, which HSM Dojo doesn't follow"));
        }
        let body = response
            .body_mut()
            .with_config()
            .limit(RESPONSE_BYTES_MAX)
            .read_to_string()
            .map_err(|error| fail(&describe(error)))?;

        let unexpected = || fail(&format!("its response ({status}) isn't in EC2's format"));
        let options = roxmltree::ParsingOptions {
            nodes_limit: XML_NODES_MAX,
            ..Default::default()
        };
        let document =
            Document::parse_with_options(body.trim_start(), options).map_err(|_| unexpected())?;
        let root = document.root_element();
        if status.is_success() && root.tag_name().name() == format!("{action}Response") {
            return read(root).ok_or_else(unexpected);
        }
        let code = root
            .descendants()
            .find_map(|node| text(node, "Code"))
            .ok_or_else(unexpected)?;
        Err(CallError {
            code: Some(code.to_owned()),
            ..fail(code)
        })
    }
}

fn describe(error: ureq::Error) -> String {
    match error {
        ureq::Error::Timeout(_) => {
            format!("it didn't respond within {} seconds", TIMEOUT.as_secs())
        }
        ureq::Error::Io(error) => error.to_string(),
        other => other.to_string(),
    }
}

fn child<'a>(node: Node<'a, 'a>, name: &str) -> Option<Node<'a, 'a>> {
    node.children()
        .find(|child| child.tag_name().name() == name)
}

/// Returns the text of the child element `name`.
pub(super) fn text<'a>(node: Node<'a, 'a>, name: &str) -> Option<&'a str> {
    child(node, name)?.text()
}

/// Iterates over the entries of the list in the child element `name`.
pub(super) fn items<'a>(node: Node<'a, 'a>, name: &str) -> impl Iterator<Item = Node<'a, 'a>> {
    child(node, name)
        .into_iter()
        .flat_map(|list| list.children())
        .filter(Node::is_element)
}

#[cfg(test)]
mod tests {
    use super::parse_url;

    #[test]
    fn accepts_only_a_plain_http_url_outside_aws() {
        for url in ["http://127.0.0.1:5000", "http://moto/", "http://[::1]:1"] {
            assert!(parse_url(url).is_ok(), "{url}");
        }
        for url in [
            "",
            "moto:5000",
            "https://moto",
            "http://:5000",
            "http://moto:99999",
            "http://user:password@moto",
            "http://EC2.us-west-2.AmazonAWS.com.",
        ] {
            assert!(parse_url(url).is_err(), "{url}");
        }
    }
}

//! Sends raw HTTP, including requests that a client library would reject.

use std::{
    io::{Read, Write},
    net::TcpStream,
};

use serde_json::Value;

pub fn connect(url: &str) -> Option<TcpStream> {
    TcpStream::connect(url.trim_start_matches("http://")).ok()
}

/// Formats a request for a CloudHSM operation.
pub fn request(operation: &str, body: &str) -> String {
    format!(
        "POST / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\
         Authorization: AWS4-HMAC-SHA256 Credential=a/20260101/us-west-2/cloudhsm/aws4_request, \
         SignedHeaders=host, Signature=0\r\n\
         Content-Type: application/x-amz-json-1.1\r\n\
         X-Amz-Target: BaldrApiService.{operation}\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
}

/// Returns the response's status and JSON body, or `None` if there's no complete response.
pub fn send(url: &str, request: &str) -> Option<(u16, Value)> {
    let mut stream = connect(url)?;
    stream.write_all(request.as_bytes()).ok()?;
    let mut response = String::new();
    stream.read_to_string(&mut response).ok()?;
    let (head, body) = response.split_once("\r\n\r\n")?;
    let status = head.split(' ').nth(1)?.parse().ok()?;
    Some((status, serde_json::from_str(body).ok()?))
}

/// Calls a CloudHSM operation that must succeed.
#[track_caller]
pub fn call(url: &str, operation: &str, parameters: &Value) -> Value {
    let (status, body) = send(url, &request(operation, &parameters.to_string())).unwrap();
    assert_eq!(status, 200, "{operation}: {body}");
    body
}

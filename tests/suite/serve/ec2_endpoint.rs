//! `serve --ec2-endpoint` with an emulator that misbehaves. The end-to-end tests use a real one.

use std::{
    fs,
    io::{self, BufRead, BufReader, Write},
    net::{Shutdown, TcpListener},
    sync::mpsc::{self, Receiver},
    thread,
};

use dojo_base::clock::Era;
use dojo_cluster::{
    secret::Salt,
    service::{Account, network::SubnetList},
};
use serde_json::json;

use super::{
    http::{call, request, send},
    serve,
};
use crate::support::assert_contains;

fn listen() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    (listener, url)
}

/// Starts an emulator that sends each response once. Returns its URL and the requests it gets.
fn mock(responses: Vec<String>) -> (String, Receiver<String>) {
    let (listener, url) = listen();
    let (sender, requests) = mpsc::channel();
    thread::spawn(move || {
        for response in responses {
            let (stream, _) = listener.accept().unwrap();
            let mut reader = BufReader::new(&stream);
            reader.fill_buf().unwrap();
            _ = (&stream).write_all(response.as_bytes());
            _ = stream.shutdown(Shutdown::Write);
            _ = sender.send(io::read_to_string(reader).unwrap_or_default());
        }
    });
    (url, requests)
}

fn response(status: u16, body: &str) -> String {
    format!(
        "HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
}

fn success(action: &str, contents: &str) -> String {
    response(
        200,
        &format!("<{action}Response>{contents}</{action}Response>"),
    )
}

#[track_caller]
fn assert_fails_cleanly(url: &str, cause: &str) {
    let (native, server) = serve("empty-account", &["--ec2-endpoint", url]);
    let before = fs::read(native.path("world")).unwrap();
    let cluster =
        |subnet| json!({ "HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": [subnet] });
    let create = request("CreateCluster", &cluster("subnet-00000001").to_string());
    let (status, body) = send(&server.url, &create).unwrap();
    assert_eq!(status, 400);
    assert_contains(&body.to_string(), cause);
    assert_eq!(fs::read(native.path("world")).unwrap(), before);

    // The account's own subnets don't need the emulator.
    call(&server.url, "CreateCluster", &cluster("subnet-fd54af9b"));
}

#[test]
fn a_bad_response_changes_nothing() {
    for (reply, cause) in [
        (String::new(), "DescribeSubnets failed"),
        (response(200, "<html/>"), "EC2's format"),
        (response(200, &"<a>".repeat(100_000)), "EC2's format"),
        (response(200, &" ".repeat(2 << 20)), "limit"),
        (
            response(401, "<Error><Code>AuthFailure</Code></Error>"),
            "AuthFailure",
        ),
        (success("DescribeSubnets", ""), "ResourceNotFound"),
    ] {
        assert_fails_cleanly(&mock(vec![reply]).0, cause);
    }
}

#[test]
fn a_silent_emulator_times_out() {
    let (_listener, url) = listen();
    assert_fails_cleanly(&url, "didn't respond");
}

#[test]
fn a_redirect_is_not_followed() {
    let (target, target_url) = listen();
    let (url, requests) = mock(vec![format!(
        "HTTP/1.1 302 Found\r\nLocation: {target_url}\r\nContent-Length: 0\r\n\r\n"
    )]);
    assert_fails_cleanly(&url, "redirect");
    assert_contains(&requests.recv().unwrap(), "Credential=practice/");
    target.set_nonblocking(true).unwrap();
    assert!(target.accept().is_err());
}

#[test]
fn an_unfinished_group_is_deleted() {
    let subnet = "<subnetSet><item><subnetId>subnet-00000001</subnetId><vpcId>vpc-00000001</vpcId>\
        <availabilityZone>us-west-2a</availabilityZone><cidrBlock>10.9.0.0/24</cidrBlock>\
        </item></subnetSet>";
    let (url, requests) = mock(vec![
        success("DescribeSubnets", subnet),
        success("DescribeSecurityGroups", ""),
        success("CreateSecurityGroup", "<groupId>sg-00000001</groupId>"),
        response(500, ""),
        success("DeleteSecurityGroup", ""),
    ]);
    assert_fails_cleanly(&url, "AuthorizeSecurityGroupIngress failed");
    let mut received = std::iter::from_fn(|| {
        requests
            .recv_timeout(std::time::Duration::from_secs(60))
            .ok()
    });
    assert!(received.any(|request| request.contains("Action=DeleteSecurityGroup")));
}

#[test]
fn a_lookup_replaces_only_the_subnets_that_it_overlaps() {
    let mut account = Account::empty(Era::Y2026, "10.0.0.10");
    let subnets = [
        ("subnet-00000001", "10.9.1.0/24"),
        ("subnet-00000002", "10.9.2.0/24"),
        ("subnet-00000003", "10.9.2.0/25"),
    ];
    for (id, cidr) in subnets {
        let subnet = json!({
            "SubnetId": id,
            "VpcId": "vpc-00000001",
            "AvailabilityZone": "us-west-2a",
            "CidrBlock": cidr,
        });
        let mut found = SubnetList::default();
        found
            .add(&json!({ "Subnets": [subnet] }).to_string())
            .unwrap();
        account.refresh_subnets(&[id], &found, &Salt::from_seed(1));
    }
    assert_eq!(
        subnets.map(|(id, _)| account.network.subnet(id).is_some()),
        [true, false, true]
    );
}

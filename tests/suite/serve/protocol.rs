//! Malformed, forged, and unsupported requests, and how the server starts and stops.

use std::{
    fs::{self, File},
    io::{Read, Write},
    time::{Duration, SystemTime},
};

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_support::review_check;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use super::{
    Server,
    http::{call, connect, request, send},
    serve,
};
use crate::support::native::NativeEnv;

const CLUSTER: &str =
    r#"{"HsmType":"hsm2m.medium","Mode":"FIPS","SubnetIds":["subnet-fd54af9b"],"TagList":null}"#;

#[test]
fn bad_requests_get_an_aws_error_and_change_nothing() {
    let (native, server) = serve("empty-account", &["--any-subnet"]);
    let before = fs::read(native.path("world")).unwrap();
    let create = |body: &str| request("CreateCluster", body);
    let edited = |from, to| create(CLUSTER).replace(from, to);
    let huge = " ".repeat(0x20_0000);
    let chunked = create("").replace("Content-Length: 0", "Transfer-Encoding: chunked");
    let cases = [
        (create("{"), 400, "Serialization"),
        (create("[]"), 400, "Serialization"),
        (create(&"[".repeat(100_000)), 400, "Serialization"),
        (
            create(r#"{"SubnetIds":["subnet-00000001",7]}"#),
            400,
            "CloudHsmInvalidRequest",
        ),
        (create(&huge), 413, "RequestEntityTooLarge"),
        (
            format!("{chunked}200000\r\n{huge}\r\n0\r\n\r\n"),
            413,
            "RequestEntityTooLarge",
        ),
        (edited("CreateCluster", "Nope"), 400, "UnknownOperation"),
        (edited("X-Amz-Target", "X"), 400, "UnknownOperation"),
        (edited("POST", "PUT"), 405, "MethodNotAllowed"),
        (edited("us-west-2", "moon-1"), 400, "InvalidSignature"),
        (
            edited("localhost", "localhost.example"),
            403,
            "AccessDenied",
        ),
        (edited("Host:", "X:"), 403, "AccessDenied"),
        (
            edited("Host:", "Origin: null\r\nHost:"),
            403,
            "AccessDenied",
        ),
    ];
    for (index, (text, expected_status, code)) in cases.iter().enumerate() {
        let (status, body) = send(&server.url, text).unwrap();
        assert_eq!(status, *expected_status, "case {index}: {body}");
        assert!(
            body["__type"].as_str().unwrap().starts_with(code),
            "case {index}: {body}"
        );
        assert!(
            fs::read(native.path("world")).unwrap() == before,
            "case {index}"
        );
    }

    assert_eq!(send(&server.url, &create(CLUSTER)).unwrap().0, 200);
    let log = fs::read_to_string(native.path("dojo.log")).unwrap();
    let lines: Vec<_> = log.lines().collect();
    assert!(lines[0].contains("unauthenticated"));
    assert_eq!(
        lines[cases.len() + 1..],
        ["hsm-dojo: 200 us-west-2 cloudhsmv2 CreateCluster"]
    );
}

#[test]
fn an_unsupported_call_is_recorded_and_stops_a_strict_server() {
    let (native, mut server) = serve("empty-account", &["--strict"]);
    let encrypt = request("Encrypt", "{}").replace("BaldrApi", "Trent");
    let (_, body) = send(&server.url, &encrypt).unwrap();
    assert_eq!(body["__type"], "NotSimulated");
    assert_eq!(server.child.wait().unwrap().code(), Some(69));

    let check = native.bash("hsm-dojo check world all-simulated");
    assert_eq!(check.status, Some(1));
    assert!(check.stderr.contains("kms Encrypt"), "{}", check.stderr);
}

#[test]
fn unknown_subnets_need_an_option() {
    let create = request("CreateCluster", &CLUSTER.replace("fd54af9b", "00000001"));
    for (options, status) in [(&[][..], 400), (&["--any-subnet"], 200)] {
        let (native, server) = serve("empty-account", options);
        assert_eq!(send(&server.url, &create).unwrap().0, status);
        let log = fs::read_to_string(native.path("dojo.log")).unwrap();
        assert_eq!(log.contains("--any-subnet"), status == 400);
    }
}

#[test]
fn unknown_subnets_can_be_used_separately_and_then_together() {
    let (_native, server) = serve("empty-account", &["--any-subnet"]);
    let ids = ["subnet-00000001", "subnet-00000002"];
    for subnets in [&ids[..1], &ids[1..], &ids] {
        let cluster = json!({ "HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": subnets });
        let response = call(&server.url, "CreateCluster", &cluster);
        let zones = response["Cluster"]["SubnetMapping"].as_object().unwrap();
        assert_eq!(zones.len(), subnets.len());
    }
}

#[test]
fn waiting_finishes_an_operation_unless_the_clock_is_fixed() {
    for (seed, expected) in [
        (&[][..], "UNINITIALIZED"),
        (&["--seed=1"], "CREATE_IN_PROGRESS"),
    ] {
        let native = NativeEnv::new();
        let server = Server::dojo(
            &native.path(""),
            &[&["--preset=empty-account"], seed].concat(),
        );
        send(&server.url, &request("CreateCluster", CLUSTER));
        let earlier = SystemTime::now() - Duration::from_secs(30);
        File::open(native.path("world"))
            .unwrap()
            .set_modified(earlier)
            .unwrap();
        let response = call(&server.url, "DescribeClusters", &json!({}));
        assert_eq!(response["Clusters"][0]["State"], expected);
    }
}

#[test]
#[ignore = "waits for the idle timeout; run by make test-long"]
fn stalled_clients_block_no_one_and_are_disconnected() {
    let (_native, server) = serve("single", &[]);
    let whole = request("DescribeClusters", "{}");
    let stalled = [0, 20, whole.len() - 1].map(|length| {
        let mut stream = connect(&server.url).unwrap();
        stream.write_all(&whole.as_bytes()[..length]).unwrap();
        stream
    });
    call(&server.url, "DescribeClusters", &json!({}));

    let got_error = stalled.map(|mut stream| {
        let mut response = String::new();
        stream.read_to_string(&mut response).unwrap();
        response.contains("RequestTimeoutException")
    });
    assert_eq!(got_error, [false, false, true]);
}

#[test]
fn a_signal_stops_the_server_cleanly() {
    for signal in [Signal::INT, Signal::TERM] {
        let (_native, mut server) = serve("single", &[]);
        let _idle = connect(&server.url).unwrap();
        kill_process(Pid::from_child(&server.child), signal).unwrap();
        assert_eq!(server.child.wait().unwrap().code(), Some(0));
    }
}

#[test]
fn startup_errors_name_the_cause() {
    let (native, server) = serve("single", &[]);
    let port = server.url.strip_prefix("http://127.0.0.1:").unwrap();
    for (arguments, status, expected) in [
        (&*format!("world --port {port}"), 1, "can't listen on"),
        ("world --port 65536", 2, "a number from 0 to 65535"),
        ("world --listen here", 2, "isn't an IP address"),
        ("mistyped --port 0", 1, "mistyped"),
    ] {
        let result = native.bash(&format!("hsm-dojo serve {arguments}"));
        assert_eq!(result.status, Some(status), "{arguments}");
        assert!(result.stderr.contains(expected), "{}", result.stderr);
    }
}

#[test]
fn review_does_not_pass_a_network_that_it_never_saw() {
    let (native, server) = serve("empty-account", &["--any-subnet"]);
    let subnets = ["subnet-00000001", "subnet-00000002"];
    let cluster = json!({ "HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": subnets });
    call(&server.url, "CreateCluster", &cluster);
    for check in [ReviewCheck::PrivateSubnets, ReviewCheck::SecurityGroups] {
        let finding = review_check(check, &native.world());
        assert_eq!(finding.status, ReviewStatus::NotApplicable, "{finding:?}");
    }
}

#[test]
fn the_simulators_limits_are_not_reported_as_aws_errors() {
    let dual_stack = r#"{"HsmType":"hsm2m.medium","Mode":"FIPS","SubnetIds":["subnet-00000001"],"NetworkType":"DUALSTACK"}"#;
    for (preset, body) in [
        ("empty-account", dual_stack),
        ("empty-account-2023", CLUSTER),
    ] {
        let (native, server) = serve(preset, &["--any-subnet"]);
        let (_, error) = send(&server.url, &request("CreateCluster", body)).unwrap();
        assert_eq!(error["__type"], "NotSimulated", "{error}");
        assert!(!native.world().unsupported.is_empty());
    }
}

#[test]
fn a_guessed_subnet_accepts_any_valid_ip_address() {
    let (_native, server) = serve("empty-account", &["--any-subnet"]);
    let cluster =
        json!({ "HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": ["subnet-00000001"] });
    let created = call(&server.url, "CreateCluster", &cluster);
    for _ in 0..3 {
        call(&server.url, "DescribeClusters", &json!({}));
    }
    for (address, expected) in [("10.20.0.500", 400), ("10.20.0.50", 200)] {
        let hsm = json!({
            "ClusterId": created["Cluster"]["ClusterId"],
            "AvailabilityZone": "us-west-2a",
            "IpAddress": address,
        });
        let (status, body) = send(&server.url, &request("CreateHsm", &hsm.to_string())).unwrap();
        assert_eq!(status, expected, "{body}");
    }
}

#[test]
fn health_reflects_the_state_file() {
    let (native, server) = serve("single", &[]);
    let probe = "GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    let health = || send(&server.url, probe).unwrap();
    assert_eq!(health(), (200, json!({ "status": "ok" })));
    native.write_file("world", "damaged");
    assert_eq!(health().0, 500);
    fs::remove_file(native.path("world")).unwrap();
    assert_eq!(health().0, 500);
}

//! Checks that a lab saved before HSMs had certificate chains still works.

use dojo_cluster::assets;
use dojo_world::Preset;
use serde_json::{Value, json};

use crate::support::{Terminal, load_lab};

/// The contents of `customerCA.crt` in labs saved by older releases. HSMs in those labs had no
/// certificate chain.
const LEGACY_TRUST_ANCHOR: &str = "\
-----BEGIN CERTIFICATE-----
MIIDlzCCAn+gAwIBAgIBATANBgkqhkiG9w0BAQsFADB1MQswCQYDVQQGEwJVUzEL
MAkGA1UECAwCV0ExEDAOBgNVBAcMB1NlYXR0bGUxFTATBgNVBAoMDEV4YW1wbGUg
Q29ycDERMA8GA1UECwwIU2VjdXJpdHkxHTAbBgNVBAMMFEhTTSBEb2pvIHRyYWlu
aW5nIENBMB4XDTIzMDUxMjEwMDAwMFoXDTMzMDUxMTEwMDAwMFowdTELMAkGA1UE
BhMCVVMxCzAJBgNVBAgMAldBMRAwDgYDVQQHDAdTZWF0dGxlMRUwEwYDVQQKDAxF
eGFtcGxlIENvcnAxETAPBgNVBAsMCFNlY3VyaXR5MR0wGwYDVQQDDBRIU00gRG9q
byB0cmFpbmluZyBDQTCCASIwDQYJKoZIhvcNAQEBBQADggEPADCCAQoCggEBAKCf
8yLn6fxvPAvdDsBXR7JWUE/Kby93lGbwIevC0JFkK7Ps6N5EbyRhNNXmkJtFwC6d
UfyMRD7CtW7gWhj9w/0tX9nJ5OSPLEcxVAzGUqfRcIrUbl+8XZ2et36NSMqAhX/0
iV8v0jErEgkcFUzFMMvngERjnSCmO6J2M3kDp7y/o/N7ygkNfez7dea9hcGWI85R
f7+AYXm8/lvAWQYCX4XnGv54gix4ejyaghZJRoEOH0KYSM1Ha8LSmeGJeTxT0rT2
5+JSjejrgKw5tyfSG9mrqsHTz/UUjKh3irnrBmRmNH90I3wsGyEZAvr/PjAQ0+SY
A6Bnh9MkW51lybMIAGkCAwEAAaMyMDAwDwYDVR0TAQH/BAUwAwEB/zAdBgNVHQ4E
FgQUL+0esE47oWNeeBFVhbztdPXwGRgwDQYJKoZIhvcNAQELBQADggEBAC05/qI7
cyHF0Vex87teBzTpjdHpTJecOgnIsJ46og1ApN0GUjWpl8yDWppw+zNfntL762SS
Q3M3xr80de8EZqo7QZwMvosT6jDilPnG1HaUG6zmVYXdjHDJFvQvXWDi4BSgGOB6
/fFe8bzB/RjZihRbORquP9aYziRuwt9EQz+pus1jQt5VKZARDCUAcLEUuTAYTVPi
vcXDKxTn4TE4ryfRVeJKI7d9ecohrmLNlXXkyNhF+X9ZGJ1TGcU+uaugQExrN789
YPMk+kW8aqu6Twbxv0OoME2kWLQl2i7X+7iHQ7aR/HBMH6mEjLnefoLDRHH99PGE
NBvn3Fcjbvk/9V8=
-----END CERTIFICATE-----
";

#[test]
fn lab_saved_without_a_certificate_chain_still_connects() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let mut saved: Value = serde_json::from_str(&terminal.lab.save()).unwrap();
    let world = &mut saved["state"]["world"];
    for node in world["cluster"]["nodes"].as_array_mut().unwrap() {
        let hsm = node["device"].as_object_mut().unwrap();
        for field in ["card", "unclaimed"] {
            assert!(hsm.remove(field).is_some());
        }
    }
    let file =
        &mut world["instance"]["files"]["entries"]["opt/cloudhsm/etc/customerCA.crt"]["contents"];
    assert_eq!(file.take(), json!({ "asset": assets::CUSTOMER_CA }));
    *file = json!({ "text": LEGACY_TRUST_ANCHOR });

    terminal.lab = load_lab(&saved.to_string()).unwrap();
    terminal.play(&["cat /opt/cloudhsm/etc/customerCA.crt"]);
    assert!(terminal.screen.contains(LEGACY_TRUST_ANCHOR));

    terminal
        .play(&["/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"]);
    assert_eq!(
        terminal.screen.matches("E2E enabled on server").count(),
        3,
        "{}",
        terminal.screen
    );
}

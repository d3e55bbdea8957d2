//! Tests encoding and decoding subject alternative names.

use dojo_base::{
    bytes::{Bytes, to_hex},
    crypto::{
        Job, JobOutput,
        x509::{AltName, Certificate, Extension, Name, Task, TaskOutput, Template},
    },
    saved,
};
use dojo_jobs::run;

/// `DNS:a.example, email:a@b, URI:https://c, IP:10.0.0.1`
const ENCODED: &str = "30218209612e6578616d706c658103614062860968747470733a2f2f6387040a000001";

/// Signs a CSR with one extension, which is given in its saved form.
fn request(extension: &str) -> Certificate {
    let JobOutput::Data(key) = run(&Job::NewEcKey(Bytes(vec![7; 32]))) else {
        panic!("the key should be generated");
    };
    let template = Template {
        key,
        digest_bits: 256,
        subject: Name::default(),
        public_key: None,
        issuance: None,
        extensions: vec![(false, saved::read(extension).unwrap())],
    };
    let output = run(&Task::Sign(Box::new(template)).into_job());
    TaskOutput::certificates(&output).remove(0)
}

fn request_with_encoded(hex: &str) -> Certificate {
    request(&format!(r#"{{"other":"2.5.29.17=DER:{hex}"}}"#))
}

#[test]
fn names_and_an_earlier_releases_hex_produce_the_same_request() {
    let names = r#"{"alt-names":[{"dns":"a.example"},{"email":"a@b"},{"uri":"https://c"},{"ip":{"text":"\n\u0000\u0000\u0001"}}]}"#;
    let signed = request(names);
    assert!(to_hex(&signed.der.0).contains(&format!("0603551d110423{ENCODED}")));
    assert_eq!(saved::write(&signed.extensions[0].1), names);
    assert_eq!(request_with_encoded(ENCODED), signed);
}

#[test]
fn unknown_and_malformed_names_are_copied_exactly() {
    // A registered ID, a host name that isn't ASCII, and a valid host name
    let signed = request_with_encoded("300b88022a038202c3a9820161");
    let names = Extension::AltNames(vec![
        AltName::Other(Bytes(vec![0x88, 2, 0x2a, 3])),
        AltName::Other(Bytes(vec![0x82, 2, 0xc3, 0xa9])),
        AltName::Dns("a".to_owned()),
    ]);
    assert_eq!(request(&saved::write(&names)), signed);
    assert_eq!(signed.extensions, [(false, names)]);
}

#[test]
fn malformed_list_does_not_hide_the_rest_of_the_request() {
    assert_eq!(
        request_with_encoded("3005").extensions,
        [(false, Extension::Other("2.5.29.17".to_owned()))]
    );
}

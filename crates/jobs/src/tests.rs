//! Keys and signatures that the jobs make, and what they refuse.

use dojo_base::crypto::{Encryption, KeyKind, Search};

use super::*;

/// Searches for a key, and returns it with the number of jobs and of candidates.
fn key(bits: u32) -> (Bytes, u32, u32) {
    let (mut search, mut jobs, mut candidates) = (Search::new(bits, [7; 32]), 0, 0);
    loop {
        jobs += 1;
        match run(&Job::Search(search)) {
            JobOutput::Searched { tested, next } => {
                candidates += tested;
                search = next;
            }
            JobOutput::Found { tested, key } => return (key, jobs, candidates + tested),
            other => panic!("{other:?}"),
        }
    }
}

fn made(job: &Job) -> Vec<u8> {
    match run(job) {
        JobOutput::Made(Bytes(bytes)) => bytes,
        other => panic!("{other:?}"),
    }
}

fn write(key: &[u8], form: Form) -> Job {
    Job::Write {
        key: Bytes(key.to_vec()),
        form,
    }
}

fn is_signed(public: &[u8], digest: &[u8], signature: &[u8]) -> JobOutput {
    run(&Job::Verify {
        key: Bytes(public.into()),
        digest: Bytes(digest.into()),
        signature: Bytes(signature.into()),
    })
}

#[test]
fn a_key_is_found_in_parts_and_signs() {
    let (Bytes(key), jobs, candidates) = key(1_024);
    assert!(
        jobs > 1 && candidates >= jobs,
        "{jobs} jobs, {candidates} candidates"
    );
    let public = made(&write(&key, Form::Public { pem: true }));
    assert!(
        public.starts_with(b"-----BEGIN PUBLIC KEY-----\n")
            && public.ends_with(b"-----END PUBLIC KEY-----\n")
    );
    let digest = [3; 32];
    let signature = made(&Job::Sign {
        key: Bytes(key),
        digest: Bytes(digest.into()),
    });
    let verified = |is_valid| JobOutput::Verified {
        kind: KeyKind::Rsa(1_024),
        is_valid,
    };
    assert_eq!(is_signed(&public, &digest, &signature), verified(true));
    assert_eq!(is_signed(&public, &[4; 32], &signature), verified(false));
    assert_eq!(
        is_signed(&public, &digest, &signature[1..]),
        verified(false)
    );
    assert_eq!(
        is_signed(b"no key", &digest, &signature),
        JobOutput::Refused(Refusal::NotAKey)
    );
}

#[test]
fn a_protected_key_needs_its_passphrase() {
    let (Bytes(key), ..) = key(1_024);
    let encryption = Encryption {
        passphrase: "kiyomizu".to_owned(),
        vector: Bytes(vec![9; 16]),
    };
    let protected = made(&write(
        &key,
        Form::Traditional {
            pem: true,
            encryption: Some(encryption),
        },
    ));
    let text = String::from_utf8(protected.clone()).unwrap();
    let start =
        "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,0909";
    assert!(text.starts_with(start), "{text}");
    let read = |passphrase: Option<&str>| {
        run(&Job::Read {
            key: Bytes(protected.clone()),
            passphrase: passphrase.map(str::to_owned),
            is_public: false,
        })
    };
    for passphrase in [None, Some("kiyomizu7")] {
        assert_eq!(
            read(passphrase),
            JobOutput::Refused(Refusal::WrongPassphrase)
        );
    }
    assert!(
        matches!(read(Some("kiyomizu")), JobOutput::Read { key: Bytes(found), .. } if found == key)
    );
}

#[test]
fn an_ec_key_signs() {
    let key = made(&Job::NewEcKey(Bytes(vec![5; 32])));
    let public = made(&write(&key, Form::Public { pem: true }));
    let signature = made(&Job::Sign {
        key: Bytes(key),
        digest: Bytes(vec![3; 32]),
    });
    let answer = is_signed(&public, &[3; 32], &signature);
    assert_eq!(
        answer,
        JobOutput::Verified {
            kind: KeyKind::P256,
            is_valid: true
        }
    );
}

#[test]
fn what_is_no_digest_is_not_signed() {
    let key = made(&Job::NewEcKey(Bytes(vec![5; 32])));
    let job = Job::Sign {
        key: Bytes(key),
        digest: Bytes(vec![3; 33]),
    };
    assert_eq!(run(&job), JobOutput::Refused(Refusal::NotADigest));
}

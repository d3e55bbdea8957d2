//! Tests for key generation, key encryption, and signing jobs.

use dojo_base::crypto::{Encryption, KeyKind, RsaKeySearch};

use super::*;

/// Generates an RSA key. Returns the key, the number of jobs run, and the number of candidate
/// primes tested.
fn generate_rsa_key(bits: u32) -> (Bytes, u32, u32) {
    let mut search = RsaKeySearch::new(bits, [7; 32]);
    let mut jobs = 0;
    let mut candidates = 0;
    loop {
        jobs += 1;
        match run(&Job::Search(search)) {
            JobOutput::SearchProgress { tested, next } => {
                candidates += tested;
                search = next;
            }
            JobOutput::KeyFound { tested, key } => return (key, jobs, candidates + tested),
            other => panic!("{other:?}"),
        }
    }
}

fn run_for_bytes(job: &Job) -> Vec<u8> {
    match run(job) {
        JobOutput::Data(Bytes(bytes)) => bytes,
        other => panic!("{other:?}"),
    }
}

fn write_job(key: &[u8], form: KeyFormat) -> Job {
    Job::Write {
        key: Bytes(key.to_vec()),
        format: form,
    }
}

fn run_verify(public: &[u8], digest: &[u8], signature: &[u8]) -> JobOutput {
    run(&Job::Verify {
        key: Bytes(public.into()),
        digest: Bytes(digest.into()),
        signature: Bytes(signature.into()),
    })
}

#[test]
fn rsa_key_is_generated_over_several_jobs_and_signs() {
    let (Bytes(key), jobs, candidates) = generate_rsa_key(1_024);
    assert!(jobs > 1, "{jobs} jobs");
    assert!(candidates >= jobs, "{jobs} jobs, {candidates} candidates");

    let public = run_for_bytes(&write_job(&key, KeyFormat::Public { pem: true }));
    assert!(public.starts_with(b"-----BEGIN PUBLIC KEY-----\n"));
    assert!(public.ends_with(b"-----END PUBLIC KEY-----\n"));

    let digest = [3; 32];
    let signature = run_for_bytes(&Job::Sign {
        key: Bytes(key),
        digest: Bytes(digest.into()),
    });
    let verified = |is_valid| JobOutput::Verified {
        kind: KeyKind::Rsa(1_024),
        is_valid,
    };
    assert_eq!(run_verify(&public, &digest, &signature), verified(true));
    assert_eq!(run_verify(&public, &[4; 32], &signature), verified(false));
    assert_eq!(
        run_verify(&public, &digest, &signature[1..]),
        verified(false)
    );
    assert_eq!(
        run_verify(b"no key", &digest, &signature),
        JobOutput::Failed(JobError::NotAKey)
    );
}

#[test]
fn encrypted_key_requires_its_passphrase() {
    let (Bytes(key), ..) = generate_rsa_key(1_024);
    let encryption = Encryption {
        passphrase: "kiyomizu".to_owned(),
        iv: Bytes(vec![9; 16]),
    };
    let encrypted = run_for_bytes(&write_job(
        &key,
        KeyFormat::Traditional {
            pem: true,
            encryption: Some(encryption),
        },
    ));
    let text = String::from_utf8(encrypted.clone()).unwrap();
    let start =
        "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,0909";
    assert!(text.starts_with(start), "{text}");

    let read = |passphrase: Option<&str>| {
        run(&Job::Read {
            key: Bytes(encrypted.clone()),
            passphrase: passphrase.map(str::to_owned),
            is_public: false,
        })
    };
    for passphrase in [None, Some("kiyomizu7")] {
        assert_eq!(
            read(passphrase),
            JobOutput::Failed(JobError::WrongPassphrase)
        );
    }
    let JobOutput::Read { key: decrypted, .. } = read(Some("kiyomizu")) else {
        panic!("the correct passphrase was rejected");
    };
    assert_eq!(decrypted.0, key);
}

#[test]
fn ec_signature_verifies() {
    let key = run_for_bytes(&Job::NewEcKey(Bytes(vec![5; 32])));
    let public = run_for_bytes(&write_job(&key, KeyFormat::Public { pem: true }));
    let signature = run_for_bytes(&Job::Sign {
        key: Bytes(key),
        digest: Bytes(vec![3; 32]),
    });
    let output = run_verify(&public, &[3; 32], &signature);
    assert_eq!(
        output,
        JobOutput::Verified {
            kind: KeyKind::P256,
            is_valid: true
        }
    );
}

#[test]
fn sign_rejects_invalid_digest_length() {
    let key = run_for_bytes(&Job::NewEcKey(Bytes(vec![5; 32])));
    let job = Job::Sign {
        key: Bytes(key),
        digest: Bytes(vec![3; 33]),
    };
    assert_eq!(run(&job), JobOutput::Failed(JobError::NotADigest));
}

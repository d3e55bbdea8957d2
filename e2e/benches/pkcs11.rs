//! Compares the PKCS #11 library with SoftHSM, through the same client code. Run `make pkcs11`
//! first. See `docs/benchmarks.md` for the results.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this benchmark runs processes, times them, and prints a report"
)]

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    thread,
    time::{Duration, Instant},
};

use cryptoki::{
    context::{CInitializeArgs, CInitializeFlags, Pkcs11},
    mechanism::{
        Mechanism, MechanismType,
        aead::GcmParams,
        rsa::{PkcsMgfType, PkcsPssParams},
    },
    object::{Attribute, ObjectHandle},
    session::{Session, UserType},
    slot::Slot,
    types::AuthPin,
};
use dojo_test_support::executable;

const DOJO_LIBRARY: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../target/release/libcloudhsm_pkcs11.so"
);
const SOFTHSM_LIBRARIES: [&str; 2] = [
    "/usr/lib/softhsm/libsofthsm2.so",
    "/usr/lib64/pkcs11/libsofthsm2.so",
];
const PIN: &str = "alice:password1";
const P256: &[u8] = b"\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07";
const P384: &[u8] = b"\x06\x05\x2b\x81\x04\x00\x22";
const P521: &[u8] = b"\x06\x05\x2b\x81\x04\x00\x23";
const SESSION_KEY_BATCH: usize = 1_000;
const SESSION_KEY_BATCHES: usize = 10;
/// The target for a session key's time, as a multiple of SoftHSM's.
const SESSION_KEY_TARGET: f64 = 2.0;
const KEY_COUNT: usize = 3_000;
const RUNS: usize = 5;
const RUN_TIME: Duration = Duration::from_millis(500);

/// Both libraries find their state through the environment, so the benchmark sets these variables
/// and then runs itself again.
const STATE_VARIABLE: &str = "HSM_DOJO_STATE";
const SOFTHSM_VARIABLE: &str = "SOFTHSM2_CONF";

/// A logged-in token with one key of each type.
struct Token {
    library: Pkcs11,
    slot: Slot,
    session: Session,
    keys: Keys,
}

#[derive(Clone, Copy)]
struct Keys {
    /// P-256, P-384, and P-521.
    ec: [ObjectHandle; 3],
    /// 2,048, 3,072, and 4,096 bits.
    rsa: [ObjectHandle; 3],
    aes: ObjectHandle,
}

type Operation<'a> = &'a (dyn Fn(&Session, Keys) + Sync);

fn generate_aes(session: &Session, label: &str, is_token: bool) -> ObjectHandle {
    let template = [
        Attribute::Token(is_token),
        Attribute::Label(label.into()),
        Attribute::ValueLen(32.into()),
        Attribute::Encrypt(true),
    ];
    session
        .generate_key(&Mechanism::AesKeyGen, &template)
        .unwrap()
}

impl Token {
    fn open(path: &Path) -> Self {
        let library = Pkcs11::new(path).unwrap();
        library
            .initialize(CInitializeArgs::new(CInitializeFlags::OS_LOCKING_OK))
            .unwrap();
        let slot = library.get_slots_with_initialized_token().unwrap()[0];
        let session = library.open_rw_session(slot).unwrap();
        session
            .login(UserType::User, Some(&AuthPin::from(PIN)))
            .unwrap();

        let generate_pair = |mechanism, size: &[Attribute]| {
            let public = [size, &[Attribute::Token(true)]].concat();
            let private = [Attribute::Token(true), Attribute::Sign(true)];
            session
                .generate_key_pair(&mechanism, &public, &private)
                .unwrap()
                .1
        };
        let keys = Keys {
            ec: [P256, P384, P521].map(|curve| {
                generate_pair(
                    Mechanism::EccKeyPairGen,
                    &[Attribute::EcParams(curve.into())],
                )
            }),
            rsa: [2048, 3072, 4096].map(|bits| {
                let size = [
                    Attribute::ModulusBits(bits.into()),
                    Attribute::PublicExponent(vec![1, 0, 1]),
                ];
                generate_pair(Mechanism::RsaPkcsKeyPairGen, &size)
            }),
            aes: generate_aes(&session, "wanted", true),
        };
        Self {
            library,
            slot,
            session,
            keys,
        }
    }

    /// Returns the operations per second, with a separate session on each thread.
    fn rate(&self, threads: usize, operation: Operation) -> f64 {
        let Self {
            library,
            slot,
            keys,
            ..
        } = self;
        let work = || {
            let session = library.open_rw_session(*slot).unwrap();
            operation(&session, *keys);
            let started = Instant::now();
            let mut count = 0.0;
            while started.elapsed() < RUN_TIME {
                operation(&session, *keys);
                count += 1.0;
            }
            count / started.elapsed().as_secs_f64()
        };
        thread::scope(|scope| {
            let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
            workers
                .into_iter()
                .map(|worker| worker.join().unwrap())
                .sum()
        })
    }
}

/// Measures HSM Dojo and SoftHSM alternately, and returns the median for each.
fn medians<T>(subjects: &[T; 2], measure: impl Fn(&T) -> f64) -> [f64; 2] {
    let runs: Vec<_> = (0..RUNS)
        .map(|_| subjects.each_ref().map(&measure))
        .collect();
    [0, 1].map(|index| {
        let mut values: Vec<_> = runs.iter().map(|run| run[index]).collect();
        values.sort_by(f64::total_cmp);
        values[RUNS / 2]
    })
}

/// Prints HSM Dojo's and SoftHSM's times, given in seconds, and their ratio.
fn report(name: &str, [ours, theirs]: [f64; 2]) {
    println!(
        "{name:48}{:>9.0} µs{:>9.0} µs{:>9.3}",
        ours * 1e6,
        theirs * 1e6,
        ours / theirs
    );
}

fn compare(name: &str, threads: usize, tokens: &[Token; 2], operation: Operation) {
    report(
        name,
        medians(tokens, |token| token.rate(threads, operation).recip()),
    );
}

fn signatures(tokens: &[Token; 2]) {
    for (index, curve) in ["P-256", "P-384", "P-521"].into_iter().enumerate() {
        compare(&format!("ECDSA {curve}"), 1, tokens, &|session, keys| {
            session
                .sign(&Mechanism::Ecdsa, keys.ec[index], &[7; 64])
                .unwrap();
        });
    }
    compare("ECDSA P-256, two threads", 2, tokens, &|session, keys| {
        session
            .sign(&Mechanism::Ecdsa, keys.ec[0], &[7; 64])
            .unwrap();
    });
    let pss = PkcsPssParams {
        hash_alg: MechanismType::SHA512,
        mgf: PkcsMgfType::MGF1_SHA512,
        s_len: 64.into(),
    };
    for (index, size) in ["RSA-2048", "RSA-3072", "RSA-4096"].into_iter().enumerate() {
        compare(
            &format!("{size} PKCS #1 v1.5"),
            1,
            tokens,
            &|session, keys| {
                session
                    .sign(&Mechanism::Sha512RsaPkcs, keys.rsa[index], &[7; 32])
                    .unwrap();
            },
        );
        compare(&format!("{size} PSS"), 1, tokens, &|session, keys| {
            session
                .sign(&Mechanism::Sha512RsaPkcsPss(pss), keys.rsa[index], &[7; 32])
                .unwrap();
        });
    }
}

/// Creates session keys in batches, to show whether they get slower as they add up.
fn session_keys(name: &str, tokens: &[Token; 2], destroys: bool) {
    let time_batch = |token: &Token| {
        let started = Instant::now();
        for _ in 0..SESSION_KEY_BATCH {
            let key = generate_aes(&token.session, "temporary", false);
            if destroys {
                token.session.destroy_object(key).unwrap();
            }
        }
        started.elapsed().as_secs_f64() / SESSION_KEY_BATCH as f64
    };
    let batches: [_; SESSION_KEY_BATCHES] =
        std::array::from_fn(|_| tokens.each_ref().map(time_batch));
    let mean =
        |index: usize| batches.iter().map(|batch| batch[index]).sum::<f64>() / batches.len() as f64;
    report(name, [0, 1].map(mean));
    let [first, .., last] = batches;
    println!("  target: {SESSION_KEY_TARGET}x or less");
    report("  first batch", first);
    report("  last batch", last);
}

fn run(command: &mut Command) {
    let output = command.stdin(Stdio::null()).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

/// Returns the seconds that `pkcs11-tool` takes to generate an EC key pair, sign, and clean up.
fn one_shot(library: &Path) -> f64 {
    let started = Instant::now();
    for arguments in [
        "--keypairgen --key-type EC:prime256v1 --private",
        "--sign --mechanism ECDSA --input-file digest --output-file signature",
        "--delete-object --type privkey",
        "--delete-object --type pubkey",
    ] {
        run(Command::new("pkcs11-tool")
            .arg("--module")
            .arg(library)
            .args(["--login", "--pin", PIN, "--id", "01"])
            .args(arguments.split(' ')));
    }
    started.elapsed().as_secs_f64()
}

fn measure(libraries: &[PathBuf; 2]) {
    println!(
        "{:48}{:>12}{:>12}{:>9}",
        "Time per operation", "HSM Dojo", "SoftHSM", "Ratio"
    );
    report(
        "Four pkcs11-tool commands",
        medians(libraries, |library| one_shot(library)),
    );

    let tokens = libraries.each_ref().map(|path| Token::open(path));
    signatures(&tokens);
    compare("AES-GCM, 1 KiB", 1, &tokens, &|session, keys| {
        let mut iv = [0; 12];
        let parameters = GcmParams::new(&mut iv, &[], 128.into()).unwrap();
        session
            .encrypt(&Mechanism::AesGcm(parameters), keys.aes, &[7; 1024])
            .unwrap();
    });
    session_keys("Creating and destroying a session key", &tokens, true);
    session_keys("Creating a session key and keeping it", &tokens, false);

    // Logging out destroys the session keys and invalidates every handle.
    compare("Logout and login", 1, &tokens, &|session, _| {
        session.logout().unwrap();
        session
            .login(UserType::User, Some(&AuthPin::from(PIN)))
            .unwrap();
    });

    for token in &tokens {
        for number in 0..KEY_COUNT {
            generate_aes(&token.session, &number.to_string(), true);
        }
    }
    compare("Finding one of 3,000 keys", 1, &tokens, &|session, _| {
        let found = session.find_objects(&[Attribute::Label("wanted".into())]);
        assert_eq!(found.unwrap().len(), 1);
    });
}

fn main() {
    let softhsm = SOFTHSM_LIBRARIES
        .into_iter()
        .map(PathBuf::from)
        .find(|path| path.exists());
    let Some(softhsm) = softhsm.filter(|_| Path::new(DOJO_LIBRARY).exists()) else {
        println!("PKCS #11: skipped (needs SoftHSM and `make pkcs11`)");
        return;
    };
    if env::args().any(|argument| argument == "--measure") {
        return measure(&[DOJO_LIBRARY.into(), softhsm]);
    }

    let directory = tempfile::tempdir().unwrap();
    let path = |name| directory.path().join(name);
    fs::create_dir(path("tokens")).unwrap();
    fs::write(
        path("softhsm.conf"),
        format!("directories.tokendir = {}\n", path("tokens").display()),
    )
    .unwrap();
    fs::write(path("digest"), [7; 32]).unwrap();
    let command = |program: &Path| {
        let mut command = Command::new(program);
        command
            .current_dir(directory.path())
            .env(STATE_VARIABLE, path("state.json"))
            .env(SOFTHSM_VARIABLE, path("softhsm.conf"));
        command
    };
    run(command(executable().as_ref()).args(["init", "--preset", "active-cluster"]));
    run(command("softhsm2-util".as_ref()).args([
        "--init-token",
        "--free",
        "--label",
        "bench",
        "--pin",
        PIN,
        "--so-pin",
        PIN,
    ]));
    assert!(
        command(&env::current_exe().unwrap())
            .arg("--measure")
            .status()
            .unwrap()
            .success()
    );
}

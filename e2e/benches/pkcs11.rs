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
    mechanism::{Mechanism, aead::GcmParams},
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
    ec: ObjectHandle,
    rsa: ObjectHandle,
    aes: ObjectHandle,
}

fn generate_aes(session: &Session, label: &str) -> ObjectHandle {
    let template = [
        Attribute::Token(true),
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
        let rsa_size = [
            Attribute::ModulusBits(2048.into()),
            Attribute::PublicExponent(vec![1, 0, 1]),
        ];
        let keys = Keys {
            ec: generate_pair(
                Mechanism::EccKeyPairGen,
                &[Attribute::EcParams(P256.into())],
            ),
            rsa: generate_pair(Mechanism::RsaPkcsKeyPairGen, &rsa_size),
            aes: generate_aes(&session, "wanted"),
        };
        Self {
            library,
            slot,
            session,
            keys,
        }
    }

    /// Returns the operations per second, with a separate session on each thread.
    fn rate(&self, threads: usize, operation: fn(&Session, Keys)) -> f64 {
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

fn compare(name: &str, target: f64, tokens: &[Token; 2], operation: fn(&Session, Keys)) {
    for threads in [1, 2] {
        let [ours, theirs] = medians(tokens, |token| token.rate(threads, operation));
        println!(
            "{name:28}{threads:>8}{ours:>10.0}/s{theirs:>10.0}/s{:>8.2}x (target: {target}x or more)",
            ours / theirs
        );
    }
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
        "{:28}{:>8}{:>12}{:>12}{:>9}",
        "", "Threads", "HSM Dojo", "SoftHSM", "Ratio"
    );
    let [ours, theirs] = medians(libraries, |library| one_shot(library) * 1e3);
    println!(
        "{:36}{ours:>9.0} ms{theirs:>9.0} ms{:>8.2}x (target: 0.5x or less)",
        "Four pkcs11-tool commands",
        ours / theirs
    );

    let tokens = libraries.each_ref().map(|path| Token::open(path));
    compare("ECDSA P-256 signing", 1.0, &tokens, |session, keys| {
        session.sign(&Mechanism::Ecdsa, keys.ec, &[7; 32]).unwrap();
    });
    compare("RSA-2048 signing", 0.5, &tokens, |session, keys| {
        session
            .sign(&Mechanism::Sha256RsaPkcs, keys.rsa, &[7; 32])
            .unwrap();
    });
    compare("AES-GCM, 1 KiB", 1.0, &tokens, |session, keys| {
        let mut iv = [0; 12];
        let parameters = GcmParams::new(&mut iv, &[], 128.into()).unwrap();
        session
            .encrypt(&Mechanism::AesGcm(parameters), keys.aes, &[7; 1024])
            .unwrap();
    });

    for token in &tokens {
        for number in 0..KEY_COUNT {
            generate_aes(&token.session, &number.to_string());
        }
    }
    compare(
        "Finding one of 3,000 keys",
        1.0,
        &tokens,
        |session, keys| {
            let found = session.find_objects(&[Attribute::Label("wanted".into())]);
            assert_eq!(found.unwrap(), [keys.aes]);
        },
    );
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

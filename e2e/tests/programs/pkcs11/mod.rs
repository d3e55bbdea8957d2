//! The PKCS #11 library, loaded by real clients. OpenSSL checks the results independently.

mod installation;
mod java;
mod known_problems;
mod openssl;
mod pkcs11_tool;
mod pytest;
mod python;

use std::{env, fs, os::unix::fs::symlink, path::Path, sync::LazyLock};

use dojo_e2e::real_programs;

use crate::support::{
    build_artifact,
    native::{NativeEnv, RunOutput},
};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
const FILE_NAME: &str = "libcloudhsm_pkcs11.so";

/// Starts every script. `p11` runs `pkcs11-tool` as alice.
const PRELUDE: &str = r#"
    export MODULE=$PWD/lib/libcloudhsm_pkcs11.so CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1
    export PKCS11_MODULE_PATH=$MODULE
    p11() { pkcs11-tool --module "$MODULE" --login --pin "$CLOUDHSM_PIN" "$@"; }
    echo 'an invoice' > data
"#;

/// Returns the library that `HSM_DOJO_PKCS11_LIBRARY` names, or else builds one on first use.
fn built_library() -> &'static Path {
    static PATH: LazyLock<String> = LazyLock::new(|| {
        let args = ["rustc", "--package=dojo-pkcs11-ffi", "--crate-type=cdylib"];
        env::var("HSM_DOJO_PKCS11_LIBRARY").unwrap_or_else(|_| build_artifact(&args, FILE_NAME))
    });
    Path::new(&*PATH)
}

/// An installation that includes the library, with the state file `w.json`.
struct Installation(NativeEnv);

impl Installation {
    /// Creates a FIPS cluster with two HSMs.
    fn new() -> Self {
        Self::with("--preset active-cluster")
    }

    fn with(init_options: &str) -> Self {
        real_programs::require("opensc");
        let native = NativeEnv::installed(init_options);
        // `install` may have copied a library from an earlier build.
        let link = native.path("lib").join(FILE_NAME);
        _ = fs::remove_file(&link);
        fs::create_dir_all(native.path("lib")).unwrap();
        symlink(built_library(), link).unwrap();
        Self(native)
    }

    #[track_caller]
    fn run(&self, script: &str) -> String {
        self.0.bash_ok(&format!("{PRELUDE}\n{script}"))
    }

    /// Runs a script that must fail, and asserts that its output and the library's log mention
    /// `symptom` and `advice`.
    #[track_caller]
    fn fail(&self, script: &str, symptom: &str, advice: &str) {
        _ = fs::remove_dir_all(self.0.path("run"));
        let RunOutput {
            stdout,
            stderr,
            status,
        } = self.0.bash(&format!("set -e\n{PRELUDE}\n{script}"));
        assert_ne!(status, Some(0), "{script}\n{stdout}{stderr}");
        assert!(
            format!("{stdout}{stderr}").contains(symptom),
            "{script}\n{stderr}"
        );
        let log = self.0.bash("cat run/cloudhsm-pkcs11.log.*").stdout;
        assert!(log.contains(advice), "{script}\n{log}");
    }

    /// Generates an RSA key pair with the label `invoices` and the ID 01.
    fn with_rsa_key(self) -> Self {
        self.run(
            "p11 --keypairgen --key-type rsa:2048 --label invoices --id 01 --private
             cloudhsm-cli key generate-file --encoding pem --path public.pem \
                 --filter attr.label=invoices attr.class=public-key",
        );
        self
    }
}

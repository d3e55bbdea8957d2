//! Tests that check the simulator against outside programs, such as OpenSSL, jq, expect, boto3, and
//! OpenSC. `make test-programs` installs those programs and runs the tests.
//!
//! Most modules are named after their counterparts in `tests/suite`.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod aws {
    mod certificate_chain;
    mod certificates;
    mod initialize_checks;
}
mod keys {
    mod kmu_openssl;
    mod openssl;
}
mod lessons {
    #[cfg(target_os = "linux")]
    mod runbooks;
    mod schema;
}
mod native {
    mod broken_scripts;
    #[cfg(target_os = "linux")]
    mod check_script;
    mod client_directory;
    mod custom_ca;
    mod manual;
    mod pipelines;
    mod rehearsed_scripts;
    mod scripts;
}
#[cfg(target_os = "linux")]
mod pkcs11;
mod results {
    mod packages;
}
mod serve {
    mod clients;
}
mod shell {
    mod bash;
    mod openssl;
}
mod tooling {
    mod browser_runner;
    mod download_tool;
    #[cfg(target_os = "linux")]
    mod shared_builds;
}
mod tools {
    mod get_cert;
    mod large_files;
}

use dojo_test_support as support;

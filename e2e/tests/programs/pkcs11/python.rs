//! python-pkcs11. The scenarios that need a long-running application are in `scenarios.py`.

use std::path::Path;

use super::{Installation, ROOT};

/// Returns the command that runs a Python script with python-pkcs11 and no other packages.
fn python(script: &str) -> String {
    let packages = format!("{ROOT}/.tools/python-pkcs11");
    assert!(
        Path::new(&packages).exists(),
        "python-pkcs11 isn't installed. Run: scripts/setup python-pkcs11"
    );
    format!("PYTHONPATH={packages} python3 -S {ROOT}/{script}")
}

/// Returns the command that runs a function in `scenarios.py`.
pub(super) fn scenario(name: &str) -> String {
    format!(
        "{} {name}",
        python("e2e/tests/programs/pkcs11/scenarios.py")
    )
}

#[test]
fn the_example_generates_a_key_and_signs() {
    Installation::new().run(&format!(
        "{} $MODULE invoices data
         openssl rsa -RSAPublicKey_in -inform DER -in invoices.der -pubout -out public.pem
         openssl dgst -sha256 -verify public.pem -signature data.sig data
         hsm-dojo check w.json all-simulated 'key label=invoices,owner=alice'",
        python("examples/pkcs11/sign.py")
    ));
}

#[test]
fn a_running_application_sees_faults_and_deleted_hsms() {
    Installation::new().run(&scenario("lost_hsm"));
}

#[test]
fn a_running_application_sees_an_aws_operation_finish() {
    // A seed would stop the clock, and the installation has one, so load the library directly.
    Installation::new().run(&format!(
        "unset HSM_DOJO_SEED
         hsm-dojo init w.json --force --preset active-cluster
         MODULE='{}' HSM_DOJO_STATE=w.json {}",
        super::built_library().display(),
        scenario("replacement_hsm")
    ));
}

#[test]
fn a_running_application_sees_keys_being_shared_and_unshared() {
    Installation::new().run(&scenario("sharing"));
}

#[test]
fn threads_and_other_processes_lose_no_keys() {
    Installation::new().run(&scenario("threads"));
}

#[test]
fn forked_children_start_over_and_get_their_own_random_values() {
    Installation::new().run(&scenario("fork"));
}

#[test]
fn a_daemon_does_not_inherit_the_lock_on_the_state_file() {
    let output = Installation::new().run(&format!("{} | cat", scenario("daemonize")));
    assert_eq!(output, "initialized\n");
}

#[test]
fn reading_and_signing_leave_the_state_file_alone() {
    Installation::new().run(&scenario("no_writes"));
}

/// Unloading the library would leave its fork handlers dangling.
#[test]
fn the_library_stays_loaded_after_dlclose() {
    let script = "import _ctypes, os; _ctypes.dlclose(_ctypes.dlopen(os.environ['MODULE'])); \
                  print(open('/proc/self/maps').read())";
    let maps = Installation::new().run(&format!("python3 -c \"{script}\""));
    assert!(maps.contains("libcloudhsm_pkcs11.so"));
}

//! Mistakes and resets that come up when a pipeline uses an installation.

use crate::support::{assert_contains, assert_not_contains, native::NativeEnv};

#[test]
fn connecting_before_initialization_names_the_cluster_state() {
    let output = NativeEnv::new().bash_ok(
        r#"hsm-dojo init w.json --preset empty-account; hsm-dojo install bin --state w.json --aws
        export AWS_DEFAULT_REGION=us-west-2 AWS_DEFAULT_OUTPUT=text
        poll() { for _ in 1 2 3 4; do bin/aws cloudhsmv2 describe-clusters >/dev/null; done; }
        id=$(bin/aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
            --subnet-ids subnet-fd54af9b --query Cluster.ClusterId)
        poll; bin/aws cloudhsmv2 create-hsm --cluster-id "$id" --availability-zone us-west-2a; poll
        hsm-dojo certificate other.json --preset single > etc/customerCA.crt
        bin/configure-cli --cluster-id "$id"
        ! bin/cloudhsm-cli cluster activate --password Kiyomizu7 2>&1"#,
    );
    assert_contains(&output, "Its cluster is UNINITIALIZED");
    assert_not_contains(&output, "no HSM at");
}

#[test]
fn init_force_resets_the_pkcs11_configuration() {
    let output = NativeEnv::installed("--preset active-cluster").bash_ok(
        "bin/configure-pkcs11 --disable-key-availability-check
         hsm-dojo init w.json --preset active-cluster --force
         bin/configure-pkcs11 --enable-certificate-storage
         cat etc/cloudhsm-pkcs11.cfg",
    );
    assert_contains(&output, r#""enable_certificate_storage": true"#);
    assert_not_contains(&output, r#""disable_key_availability_check": true"#);
}

#[test]
fn a_single_command_explains_an_invalid_username() {
    let result = NativeEnv::installed("--preset active-cluster").bash(
        "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 \
         bin/cloudhsm-cli user create --username a-b --role crypto-user --password Kiyomizu7",
    );
    assert_eq!(result.status, Some(1));
    assert_contains(&result.stderr, "Hyphens");
}

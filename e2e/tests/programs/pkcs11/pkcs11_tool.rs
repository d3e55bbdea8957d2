//! OpenSC's `pkcs11-tool`, together with CloudHSM CLI on the same cluster.

use super::Installation;

#[test]
fn lists_the_slot_as_the_real_library_does() {
    let output = Installation::new().run("pkcs11-tool --module $MODULE --list-slots");
    assert!(
        output.starts_with("Available slots:\nSlot 0 (0x2000000000000001): hsm1\n"),
        "{output}"
    );
    assert!(
        output.contains(": login required, rng, token initialized\n"),
        "{output}"
    );
}

#[test]
fn openssl_verifies_rsa_signatures_and_encrypts_for_the_key() {
    let installation = Installation::new().with_rsa_key();
    installation.run(
        "p11 --sign --id 01 --mechanism SHA256-RSA-PKCS --input-file data --output-file v15.sig
         openssl dgst -sha256 -verify public.pem -signature v15.sig data
         p11 --sign --id 01 --mechanism SHA384-RSA-PKCS-PSS --input-file data --output-file pss.sig
         openssl dgst -sha384 -sigopt rsa_padding_mode:pss -verify public.pem -signature pss.sig data

         openssl pkeyutl -encrypt -pubin -inkey public.pem -in data -out data.enc \
             -pkeyopt rsa_padding_mode:oaep -pkeyopt rsa_oaep_md:sha256
         p11 --decrypt --id 01 --mechanism RSA-PKCS-OAEP --hash-algorithm SHA256 \
             --input-file data.enc --output-file data.dec
         cmp data data.dec",
    );
}

#[test]
fn uses_and_deletes_a_key_that_cloudhsm_cli_generated() {
    let keys = Installation::new().run(
        "cloudhsm-cli key generate-asymmetric-pair ec --curve secp384r1 --public-label web-public \
             --private-label web --private-attributes sign=true id=0x02 > /dev/null
         cloudhsm-cli key generate-file --encoding pem --path public.pem --filter attr.label=web-public > /dev/null
         p11 --sign --id 02 --mechanism ECDSA-SHA384 --signature-format openssl -i data -o data.sig
         openssl dgst -sha384 -verify public.pem -signature data.sig data > /dev/null
         p11 --delete-object --type privkey --label web
         cloudhsm-cli key list",
    );
    assert!(keys.contains(r#""total_key_count": 1"#), "{keys}");
}

#[test]
fn imports_openssl_keys_and_gets_the_same_results() {
    Installation::new().run(
        "openssl genpkey -algorithm RSA -out key.pem
         p11 --write-object key.pem --type privkey --id 03 --usage-sign
         p11 --sign --id 03 --mechanism SHA256-RSA-PKCS -i data -o data.sig
         openssl dgst -sha256 -sign key.pem data | cmp - data.sig

         printf 0123456789abcdef > aes.key
         iv=000102030405060708090a0b0c0d0e0f
         p11 --write-object aes.key --type secrkey --key-type AES:16 --id 04 --private --sensitive --usage-decrypt
         seq 2000 > long
         p11 --encrypt --id 04 --mechanism AES-CBC-PAD --iv $iv -i long -o long.enc
         openssl enc -d -aes-128-cbc -K 30313233343536373839616263646566 -iv $iv -in long.enc | cmp - long",
    );
}

#[test]
fn derives_the_same_ecdh_secret_as_openssl() {
    // The derived key can't be read, so compare its check value with that of OpenSSL's secret.
    let installation = Installation::new();
    installation.run(&format!(
        "configure-pkcs11 --enable-ecdh-without-kdf
         p11 --keypairgen --key-type EC:prime256v1 --label own --private --usage-derive
         cloudhsm-cli key generate-file --encoding pem --path own.pem --filter attr.class=public-key
         openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out peer.pem
         openssl pkey -in peer.pem -pubout -outform DER | tail -c 65 > peer.point
         openssl pkeyutl -derive -inkey peer.pem -peerkey own.pem -out secret
         {}",
        super::python::scenario("ecdh")
    ));
}

#[test]
fn copies_of_a_seeded_state_file_never_repeat_random_values() {
    let output = Installation::with("--preset active-cluster --seed 1").run(
        "cp w.json copy.json
         for state in w.json copy.json; do
             export HSM_DOJO_STATE=$state
             p11 --keygen --key-type AES:32 --private --sensitive > /dev/null
             hsm-dojo cli key list --verbose | grep check-value
         done",
    );
    let [first, second] = output.lines().collect::<Vec<_>>()[..] else {
        panic!("{output}");
    };
    assert_ne!(first, second);
}

#[test]
fn an_unsimulated_mechanism_is_logged_and_recorded() {
    let installation = Installation::new();
    installation.fail(
        "p11 --keypairgen --key-type rsa:2048 --private --mechanism 0x8000001c",
        "CKR_MECHANISM_INVALID",
        "HSM Dojo doesn't simulate",
    );
    installation.fail(
        "hsm-dojo check w.json all-simulated",
        "generating ML-DSA keys",
        "",
    );
}

//! Uses a real OpenSSL to verify the signature of a file that's too big to read into memory.

use dojo_e2e::real_programs;

use crate::support::native::NativeEnv;

const MIB: usize = 1 << 20;
const LOGIN: &str = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1";

#[test]
fn signature_covers_the_whole_file() {
    real_programs::require("jq");
    real_programs::require("openssl");
    let native = NativeEnv::installed("--preset active-cluster");
    native.write_file("large", vec![b'x'; MIB + 1]);
    native.bash_ok(&format!(
        "{LOGIN}
        cloudhsm-cli key generate-asymmetric-pair rsa --modulus-size-bits 2048 \
            --public-exponent 65537 --public-label public --private-label private \
            --public-attributes verify=true --private-attributes sign=true
        cloudhsm-cli key generate-file --encoding pem --path public.pem --filter attr.label=public"
    ));
    let pss = "-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:32";
    for (mechanism, openssl) in [
        ("rsa-pkcs --hash-function sha256", "-sha256".to_owned()),
        (
            "rsa-pkcs-pss --hash-function sha384 --mgf mgf1-sha384 --salt-length 32",
            format!("-sha384 {pss}"),
        ),
    ] {
        let verify = format!(
            "crypto verify {mechanism} --key-filter attr.label=public --signature-path signature"
        );
        native.bash_ok(&format!(
            "{LOGIN}
            cat large | cloudhsm-cli crypto sign {mechanism} --key-filter attr.label=private \
                --data-path /dev/stdin |
                jq -r .data.signature | openssl base64 -d -A >signature
            openssl dgst {openssl} -verify public.pem -signature signature large
            cloudhsm-cli {verify} --data-path large
            echo changed >>large"
        ));
        let changed = native.bash(&format!("{LOGIN}; cloudhsm-cli {verify} --data-path large"));
        assert_eq!(changed.status, Some(1));
        assert!(
            changed.stdout.contains("Signature verification failed"),
            "{}",
            changed.stdout
        );
    }
}

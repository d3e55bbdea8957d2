//! Java's `SunPKCS11` provider, including the two problems in `docs/reference/pkcs11.md` §13.

use dojo_e2e::real_programs;

use super::{Installation, ROOT};

#[test]
#[ignore = "needs a JDK; run by make test-long"]
fn signs_once_the_slot_is_selected_by_index_and_the_key_has_a_certificate() {
    real_programs::require("java");
    let installation = Installation::new().with_rsa_key();
    let sign = |slot: &str| {
        format!(
            "printf 'name = CloudHSM\\nlibrary = %s\\n{slot}\\n' \"$MODULE\" > java.cfg
             java {ROOT}/examples/pkcs11/Sign.java java.cfg invoices data"
        )
    };
    installation.fail(&sign("slot = 1"), "CKR_SLOT_ID_INVALID", "needs 64 bits");
    installation.fail(&sign("slotListIndex = 0"), "No key has a certificate", "");

    installation.run(&format!(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=CA -keyout ca.key -out ca.crt
         openssl x509 -new -subj /CN=invoices -force_pubkey public.pem -CA ca.crt -CAkey ca.key -out invoices.crt
         configure-pkcs11 --enable-certificate-storage
         p11 --write-object invoices.crt --type cert --label invoices --id 01
         {}
         openssl dgst -sha256 -verify public.pem -signature data.sig data",
        sign("slotListIndex = 0")
    ));
}

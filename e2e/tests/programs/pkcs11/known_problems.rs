//! The problems that real clients have with the real library (`docs/reference/pkcs11.md` §13). Each
//! must happen here too, be explained in the log, and go away with the documented fix.

use dojo_e2e::real_programs;

use super::Installation;

#[test]
fn pkcs11_tool_needs_private_and_sensitive() {
    let installation = Installation::new();
    let pair = "p11 --keypairgen --key-type EC:prime256v1";
    installation.fail(pair, "CKR_ATTRIBUTE_VALUE_INVALID", "add --private");
    installation.run(&format!("{pair} --private"));

    let secret = "p11 --keygen --key-type AES:32 --private";
    installation.fail(secret, "CKR_ATTRIBUTE_VALUE_INVALID", "add --sensitive");
    installation.run(&format!("{secret} --sensitive"));
}

#[test]
fn slot_1_does_not_exist() {
    let installation = Installation::new();
    installation.fail(
        "p11 --slot 1 --list-objects",
        "CKR_SLOT_ID_INVALID",
        "BP000: Invalid slot id 1\n",
    );
    installation.run("p11 --token-label hsm1 --list-objects");
}

#[test]
fn an_id_cannot_be_changed_or_reused() {
    let installation = Installation::new();
    let generate = "p11 --keygen --key-type AES:32 --private --sensitive --label orders --id";
    installation.run(&format!("{generate} 01"));
    installation.fail(
        "p11 --type secrkey --id 01 --set-id 02",
        "CKR_FUNCTION_NOT_SUPPORTED",
        "key set-attribute",
    );
    installation.fail(
        &format!("{generate} 01"),
        "CKR_ATTRIBUTE_VALUE_INVALID",
        "unique",
    );
    installation.run(&format!(
        "cloudhsm-cli key set-attribute --filter attr.label=orders --name id --value 0x02
         {generate} 01"
    ));
}

#[test]
fn signing_on_one_hsm_fails_until_the_library_itself_is_reconfigured() {
    let installation = Installation::new().with_rsa_key();
    let sign = "p11 --sign --id 01 --mechanism SHA256-RSA-PKCS -i data -o data.sig";
    installation.run(
        "hsm-dojo fault w.json 10.0.2.10 unreachable
         configure-cli --disable-key-availability-check",
    );
    installation.fail(
        sign,
        "CKR_FUNCTION_FAILED",
        "[cloudhsm_pkcs11::sign::rsa_pkcs][][] Key 7 does not meet the availability requirements - \
         The key must be available on at least 2 HSMs before being used.\n",
    );
    installation.run(&format!(
        "configure-pkcs11 --disable-key-availability-check; {sign}"
    ));
}

#[test]
fn even_a_public_key_is_invisible_without_a_login() {
    real_programs::require("libp11");
    let installation = Installation::new().with_rsa_key();
    let listing = installation.run("pkcs11-tool --module $MODULE --list-objects");
    assert_eq!(listing, "");

    let export = |query: &str| {
        format!(
            "openssl pkey -engine pkcs11 -inform engine -pubin -pubout \
                 -in 'pkcs11:token=hsm1;object=invoices;type=public{query}' < /dev/null > exported.pem
             cmp exported.pem public.pem"
        )
    };
    installation.fail(&export(""), "", "");
    installation.run(&export("?pin-value=alice:password1"));
}

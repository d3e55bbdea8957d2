//! Tests generating an HSM key in the web worker and signing with it after a page reload.

use crate::{lesson::LINUX, page::Page};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";

#[test]
#[ignore = "runs in `make test-long`"]
fn generated_key_signs_after_reload() {
    let page = Page::open("#/sandbox?preset=active-cluster");
    page.await_prompt(LINUX.instance_prompt);
    let run = |line: &str| page.run(line, LINUX.instance_prompt);

    run("export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1; echo pay > order");
    let key_options = "rsa --modulus-size-bits 2048 --public-exponent 65537 \
                       --public-label pub --private-label signer";
    run(&format!(
        "{CLI} key generate-asymmetric-pair {key_options} --private-attributes sign=true > made"
    ));
    page.click("Keys");
    page.await_text("RSA 2048, private");

    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    run(&format!(
        "{CLI} key generate-file --encoding pem --path pub.pem --filter attr.label=pub"
    ));
    let sign = "crypto sign rsa-pkcs --key-filter attr.label=signer --hash-function sha256 \
                --data-path order";
    run(&format!(
        "{CLI} {sign} | jq -r .data.signature | base64 -d > sig"
    ));
    run("openssl dgst -sha256 -verify pub.pem -signature sig order");
    assert!(page.output().contains("\nVerified OK"), "{}", page.output());
    page.assert_no_errors();
}

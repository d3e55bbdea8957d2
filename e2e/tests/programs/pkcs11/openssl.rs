//! OpenSSL with the libp11 engine.

use dojo_e2e::real_programs;

use super::Installation;

#[test]
fn signs_data_and_certificates_with_rsa_and_ec_keys() {
    real_programs::require("libp11");
    Installation::new().with_rsa_key().run(
        "p11 --keypairgen --key-type EC:prime256v1 --label web --id 02 --private
         for label in invoices web; do
             key=\"pkcs11:token=hsm1;object=$label;type=private?pin-value=$CLOUDHSM_PIN\"
             openssl req -new -x509 -engine pkcs11 -keyform engine -key \"$key\" -subj /CN=$label -out $label.crt
             openssl verify -check_ss_sig -CAfile $label.crt $label.crt
             openssl dgst -sha256 -engine pkcs11 -keyform engine -sign \"$key\" -out data.sig data
             openssl x509 -in $label.crt -pubkey -noout > $label.pem
             openssl dgst -sha256 -verify $label.pem -signature data.sig data
         done
         cmp invoices.pem public.pem",
    );
}

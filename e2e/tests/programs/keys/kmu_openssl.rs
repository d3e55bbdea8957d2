//! Exchanges keys and signatures between the installed `key_mgmt_util` link and a real OpenSSL.

use dojo_e2e::real_programs;

use crate::support::native::NativeEnv;

/// Defines `kmu`, which runs one command, and `new`, which prints the handle that a command
/// creates. Also imports an RSA key pair from OpenSSL as `$private` and `$public`.
const PRELUDE: &str = r#"
    trap 'echo "Failed: $BASH_COMMAND" >&2' ERR
    kmu() { key_mgmt_util singlecmd loginHSM -u CU -s alice -p password1 "$@" | tee -a log; }
    new() { kmu "$@" | sed -n 's/.*Key Handle: //p'; }
    hex() { od -An -v -tx1 "$1" | tr -d ' \n'; }
    ferry=$(new genSymKey -t 31 -s 32 -l ferry)
    openssl genrsa -traditional -out key.pem 2048
    openssl pkey -in key.pem -pubout -out pub.pem
    private=$(new importPrivateKey -f key.pem -l mine -w $ferry)
    public=$(new importPubKey -f pub.pem -l mine)
    echo tea > message
"#;

fn run(init_options: &str, script: &str) {
    real_programs::require("openssl");
    NativeEnv::installed(&format!("--preset keys {init_options}"))
        .bash_ok(&format!("{PRELUDE}{script}"));
}

#[test]
fn rsa_keys_and_signatures_interoperate() {
    run(
        "",
        "grep 'Private Key Imported' log
         kmu exportPubKey -k $public -out out.pem; cmp pub.pem out.pem
         kmu exportPrivateKey -k $private -w $ferry -out out.pem
         openssl pkey -in key.pem | cmp - out.pem
         kmu importPrivateKey -f out.pem -l pkcs8 -w $ferry
         head -c 1100000 /dev/zero > message
         m=0
         for padding in pkcs1 'pss -sigopt rsa_pss_saltlen:digest'; do
           for bits in 1 256 384 512 224; do
             dgst() { openssl dgst -sha$bits -sigopt rsa_padding_mode:$padding $* message; }
             kmu sign -f message -k $private -m $m -out sig
             dgst -verify pub.pem -signature sig
             dgst -sign key.pem -out sig
             kmu verify -f message -s sig -k $public -m $m
             m=$((m + 1))
           done
         done",
    );
}

#[test]
fn ec_keys_and_signatures_interoperate() {
    run(
        "",
        "for case in 'prime256v1 1 15' 'secp224r1 224 16' 'secp256k1 256 17' \
             'secp384r1 384 18' 'secp521r1 512 19'; do
           set -- $case
           openssl ecparam -genkey -name $1 -out key.pem
           openssl pkey -in key.pem -pubout -out pub.pem
           openssl ec -in key.pem -no_public -out bare.pem
           for file in key.pem bare.pem; do
             private=$(new importPrivateKey -f $file -l ec -w $ferry)
             kmu sign -f message -k $private -m $3 -out sig
             openssl dgst -sha$2 -verify pub.pem -signature sig message
           done
           kmu exportPrivateKey -k $private -w $ferry -out out.pem
           openssl dgst -sha$2 -sign out.pem -out sig message
           kmu verify -f message -s sig -k $(new importPubKey -f pub.pem -l ec) -m $3
         done",
    );
}

#[test]
fn wrapped_keys_interoperate() {
    run(
        "",
        r"openssl rand -out kek 32; openssl rand -out secret 32
          kek=$(new imSymKey -f kek -t 31 -l kek -w $ferry)
          secret=$(new imSymKey -f secret -t 31 -l secret -w $kek -wk kek)
          wrap() { kmu wrapKey -k $secret -noheader -out wrapped $*; }
          unwrap() {
            copy=$(new unWrapKey -f wrapped -noheader -l copy -kc 4 -kt 31 $*)
            kmu exSymKey -k $copy -w $kek -wk kek -out copy; cmp copy secret
          }
          kw() { openssl enc -id-aes256-wrap -iv A6A6A6A6A6A6A6A6 -K $(hex kek) $*; }
          kwp() { openssl enc -id-aes256-wrap-pad -iv A65959A6 -K $(hex kek) $*; }
          oaep() { openssl pkeyutl -inkey key.pem -pkeyopt rsa_padding_mode:oaep $*; }

          { cat secret; printf '\10\10\10\10\10\10\10\10'; } > padded
          wrap -w $kek -m 4; kw -in padded | cmp - wrapped; unwrap -w $kek -m 4
          wrap -w $kek -m 5; kw -in secret | cmp - wrapped; unwrap -w $kek -m 5
          wrap -w $kek -m 6; kwp -in secret | cmp - wrapped; unwrap -w $kek -m 6
          wrap -w $public -m 8; oaep -decrypt -in wrapped | cmp - secret
          t=2
          for bits in 1 256 384 512 224; do
            { oaep -encrypt -pkeyopt rsa_oaep_md:sha$bits -in kek; kwp -in secret; } > wrapped
            unwrap -w $private -m 7 -t $t
            t=$((t + 1))
          done
          kmu wrapKey -k $private -w $kek -m 6 -noheader -out wrapped
          kwp -d -in wrapped | openssl pkey -inform DER -pubout | cmp - pub.pem
          kmu unWrapKey -f wrapped -w $kek -m 6 -noheader -l rsa -kc 3 -kt 0",
    );
}

#[test]
fn late_wording_applies_to_imports_wrapping_and_signatures() {
    run(
        "--kmu-wording late",
        "grep 'Cfm3ImportUnWrapKey: 0x00' log
         kmu wrapKey -k $private -w $ferry -out wrapped | grep Cfm2WrapKey5
         kmu sign -f message -k $private -m 1 -out sig | grep 'Cfm3Sign: sign returned: 0x00'
         kmu verify -f message -s sig -k $public -m 1 | grep 'verifition successful'",
    );
}

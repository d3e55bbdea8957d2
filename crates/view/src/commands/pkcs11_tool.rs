//! The command reference for `pkcs11-tool`, with one row for each common action.

use super::{CommandRow, PKCS11_TOOL};

const MODULE: &str = "--module /opt/cloudhsm/lib/libcloudhsm_pkcs11.so";

/// Each entry is `(action, arguments, description)`.
const FORMS: [(&str, &str, &str); 9] = [
    ("--show-info", "", "Show the PKCS #11 library's version"),
    (
        "--list-slots",
        "",
        "List the slots, one for each configured cluster",
    ),
    (
        "--list-mechanisms",
        "",
        "List the cryptographic mechanisms that the library supports",
    ),
    (
        "--keypairgen",
        "--login --key-type <KEY_TYPE> --label <LABEL> --id <ID> --usage-sign --private",
        "Generate an RSA or elliptic curve key pair for signing",
    ),
    (
        "--keygen",
        "--login --key-type AES:32 --label <LABEL> --id <ID> --private --sensitive",
        "Generate a 256-bit AES key",
    ),
    (
        "--list-objects",
        "--login [--type <TYPE>]",
        "List the keys that a crypto user can use",
    ),
    (
        "--sign",
        "--login --id <ID> --mechanism <MECHANISM> --input-file <FILE> --output-file <SIGNATURE>",
        "Sign a file with a private key",
    ),
    (
        "--verify",
        "--login --id <ID> --mechanism <MECHANISM> --input-file <FILE> --signature-file \
         <SIGNATURE>",
        "Verify a file's signature with a public key",
    ),
    (
        "--delete-object",
        "--login --type <TYPE> --label <LABEL>",
        "Delete a key",
    ),
];

/// Explanations for the arguments in [`FORMS`] that aren't obvious.
const PARAMS: [(&str, &str); 5] = [
    ("--login", "Prompts for the PIN, which is username:password"),
    (
        "--key-type <KEY_TYPE>",
        "A size or curve, such as rsa:2048 or EC:prime256v1",
    ),
    ("--type <TYPE>", "privkey, pubkey, secrkey"),
    ("--id <ID>", "Hexadecimal bytes, such as 01"),
    (
        "--mechanism <MECHANISM>",
        "A signature algorithm, such as SHA256-RSA-PKCS or ECDSA-SHA256",
    ),
];

pub(super) fn rows() -> impl Iterator<Item = CommandRow> {
    FORMS.into_iter().map(|(action, arguments, description)| {
        let name = format!("{PKCS11_TOOL} {action}");
        let command = format!("{name} {arguments}");
        let params = PARAMS
            .into_iter()
            .filter(|(param, _)| arguments.contains(param))
            .map(|(param, help)| (param.to_owned(), help.to_owned()));
        CommandRow {
            name,
            syntax: format!("{} {MODULE}", command.trim_end()),
            description,
            params: params.collect(),
        }
    })
}

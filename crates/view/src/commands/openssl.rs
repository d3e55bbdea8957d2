//! The command reference for OpenSSL. Its commands accept dozens of options each, so the reference
//! shows the forms that CloudHSM procedures use instead of listing every option.

use super::CommandRow;

/// Each entry is `(command, arguments, description)`.
const FORMS: [(&str, &str, &str); 20] = [
    (
        "genrsa",
        "[-aes256] -out <KEY> 2048",
        "Generate an RSA private key, optionally protected by a passphrase",
    ),
    (
        "genpkey",
        "-algorithm RSA -out <KEY>",
        "Generate a private key in PKCS #8 format",
    ),
    (
        "ecparam",
        "-name prime256v1 -genkey -noout -out <KEY>",
        "Generate an elliptic curve private key",
    ),
    (
        "rsa",
        "-in <KEY> -pubout -out <PUBLIC_KEY>",
        "Extract the public key from an RSA private key",
    ),
    (
        "pkey",
        "-in <KEY> -pubout -out <PUBLIC_KEY>",
        "Extract the public key from any private key",
    ),
    (
        "req",
        "-new -x509 -days 3652 -key <KEY> [-subj <SUBJECT>] -out <CA_CERT>",
        "Create a self-signed certificate authority (CA) certificate",
    ),
    (
        "req",
        "-new -key <KEY> [-subj <SUBJECT>] -out <CSR>",
        "Create a certificate signing request (CSR)",
    ),
    (
        "req",
        "-in <CSR> -noout -text",
        "Show the contents of a CSR",
    ),
    (
        "x509",
        "-req -days 3652 -in <CSR> -CA <CA_CERT> -CAkey <KEY> -CAcreateserial -out <CERT>",
        "Sign a CSR with your CA",
    ),
    (
        "x509",
        "-req -days 3652 -in <CSR> -CA <CA_CERT> -CAkey <KEY> -CAcreateserial -extfile <CONFIG> \
         [-extensions <SECTION>] -out <CERT>",
        "Sign an intermediate CA's CSR, adding the extensions in a configuration file",
    ),
    (
        "x509",
        "-in <CERT> -noout -text",
        "Show the contents of a certificate",
    ),
    (
        "verify",
        "[-purpose sslserver] -CAfile <CA_CERT> <CERT>",
        "Check that a certificate was issued by a CA",
    ),
    (
        "dgst",
        "-sha256 -sign <KEY> -out <SIGNATURE> <FILE>",
        "Sign a file, such as a quorum token",
    ),
    (
        "dgst",
        "-sha256 -verify <PUBLIC_KEY> -signature <SIGNATURE> <FILE>",
        "Verify a file's signature",
    ),
    (
        "req",
        "-provider cloudhsm -provider default -new -sha256 -key <REFERENCE_KEY> \
         [-subj <SUBJECT>] -out <CSR>",
        "Create a CSR for a key in the HSMs",
    ),
    (
        "list",
        "-providers -provider cloudhsm",
        "Test the CloudHSM OpenSSL Provider",
    ),
    ("engine", "-t cloudhsm", "Test the CloudHSM OpenSSL engine"),
    (
        "base64",
        "[-d] -in <FILE> -out <RESULT>",
        "Encode a file as Base64, or decode it with -d",
    ),
    ("rand", "-hex 16", "Generate random bytes"),
    ("version", "", "Show the OpenSSL version"),
];

pub(super) fn rows() -> impl Iterator<Item = CommandRow> {
    FORMS.into_iter().map(|(command, arguments, description)| {
        let name = format!("openssl {command}");
        CommandRow {
            syntax: format!("{name} {arguments}").trim_end().to_owned(),
            name,
            description,
            params: Vec::new(),
        }
    })
}

//! Error messages from the OpenSSL library. The error codes, source files, and line numbers match
//! OpenSSL 1.0.2k (`docs/reference/host.md` §7 and 19).

use crate::{files::FileError, support::wording};

/// The thread ID at the start of each library error. In the real OpenSSL, it varies between runs.
pub(super) const THREAD_ID: &str = "140271926343568";

/// The error for a failed passphrase prompt while writing a key.
pub(super) const NO_NEW_PASSPHRASE: &str =
    "0906906F:PEM routines:PEM_ASN1_write_bio:read key:pem_lib.c:385:";
/// The error for a failed passphrase prompt while reading a key.
pub(super) const NO_PASSPHRASE: &str =
    "0906A068:PEM routines:PEM_do_header:bad password read:pem_lib.c:463:";
/// The error for a failed passphrase prompt in OpenSSL's PEM library.
pub(super) const PROMPT_FAILED: &str =
    "0906406D:PEM routines:PEM_def_callback:problems getting password:pem_lib.c:116:";
/// The start of the error for a passphrase that's too short or too long. The caller appends the
/// maximum length.
pub(super) const PASSPHRASE_LENGTH: &str =
    "28069065:lib(40):UI_set_result:result too small:ui_lib.c:831:You must type in 4 to ";
/// The error for passing a non-RSA key to a command that needs an RSA key.
pub(super) const NOT_AN_RSA_KEY: &str =
    "0607907F:digital envelope routines:EVP_PKEY_get1_RSA:expecting an rsa key:p_lib.c:287:";
/// The error for an attempt to sign a digest whose length doesn't match the selected algorithm.
pub(super) const INVALID_DIGEST_LENGTH: &str =
    "0408E08F:rsa routines:PKEY_RSA_SIGN:invalid digest length:rsa_pmeth.c:228:";
/// The error for an attempt to sign raw data that's too long for the RSA key.
pub(super) const DATA_TOO_LARGE: &str =
    "0406C06E:rsa routines:RSA_padding_add_PKCS1_type_1:data too large for key size:rsa_pk1.c:74:";
/// The error for signing a digest that's too long for the RSA key.
pub(super) const KEY_TOO_SMALL: &str =
    "04075070:rsa routines:RSA_sign:digest too big for rsa key:rsa_sign.c:122:";
/// The errors for reading a directory as if it were a file.
pub(super) const READ_DIRECTORY: [&str; 2] = [
    "0200B015:system library:fread:Is a directory:bss_file.c:255:",
    "20082002:BIO routines:FILE_READ:system lib:bss_file.c:256:",
];
/// The error for an unknown digest name in `-pkeyopt`.
pub(super) const INVALID_DIGEST: &str =
    "06096098:digital envelope routines:EVP_PKEY_CTX_ctrl_str:invalid digest:pmeth_lib.c:397:";
/// The error for an unknown curve name in `-pkeyopt`.
pub(super) const INVALID_CURVE: &str =
    "100C608D:elliptic curve routines:PKEY_EC_CTRL_STR:invalid curve:ec_pmeth.c:422:";
/// The error for generating an EC key without choosing a curve.
pub(super) const CURVE_MISSING: &str =
    "100C708B:elliptic curve routines:PKEY_EC_KEYGEN:no parameters set:ec_pmeth.c:476:";
/// The errors for an RSA key size that's too small or isn't a number.
pub(super) const INVALID_KEY_BITS: [&str; 2] = [
    "0408F091:rsa routines:PKEY_RSA_CTRL:invalid keybits:rsa_pmeth.c:520:",
    "06089093:digital envelope routines:EVP_PKEY_CTX_ctrl:command not supported:pmeth_lib.c:381:",
];

/// The error for a private key that doesn't match its certificate.
pub(super) const KEY_MISMATCH: &str =
    "0B080074:x509 certificate routines:X509_check_private_key:key values mismatch:x509_cmp.c:340:";
/// The errors for a wrong passphrase on a key in the traditional format.
const BAD_DECRYPT: [&str; 2] = [
    "06065064:digital envelope routines:EVP_DecryptFinal_ex:bad decrypt:evp_enc.c:529:",
    "0906A065:PEM routines:PEM_do_header:bad decrypt:pem_lib.c:488:",
];
/// The errors for a wrong passphrase on a PKCS#8 key.
const BAD_DECRYPT_PKCS8: [&str; 4] = [
    BAD_DECRYPT[0],
    "23077074:PKCS12 routines:PKCS12_pbe_crypt:pkcs12 cipherfinal error:p12_decr.c:107:",
    "2306A075:PKCS12 routines:PKCS12_item_decrypt_d2i:pkcs12 pbe crypt error:p12_decr.c:138:",
    "0907B00D:PEM routines:PEM_READ_BIO_PRIVATEKEY:ASN1 lib:pem_pkey.c:141:",
];

/// Formats library errors as OpenSSL 1.0.2 does: one per line, each prefixed with the thread ID.
pub(super) fn error_lines(errors: &[&str]) -> String {
    let lines: Vec<String> = errors
        .iter()
        .map(|text| format!("{THREAD_ID}:error:{text}"))
        .collect();
    lines.join("\n")
}

/// Returns the errors for a wrong passphrase. They depend on whether `file` holds a PKCS#8 key or a
/// traditional one.
pub(super) fn bad_decrypt(file: &[u8]) -> String {
    let is_pkcs8 = String::from_utf8_lossy(file).contains("BEGIN ENCRYPTED PRIVATE KEY");
    error_lines(if is_pkcs8 {
        &BAD_DECRYPT_PKCS8
    } else {
        &BAD_DECRYPT
    })
}

/// Returns `true` if `file` contains a PEM `-----BEGIN` line for the expected key type: public if
/// `is_public` is set, and private otherwise.
pub(super) fn has_pem_header(file: &[u8], is_public: bool) -> bool {
    let end = if is_public {
        "PUBLIC KEY-----"
    } else {
        "PRIVATE KEY-----"
    };
    let text = String::from_utf8_lossy(file);
    text.lines()
        .any(|line| line.starts_with("-----BEGIN ") && line.trim_end().ends_with(end))
}

/// Returns the errors that explain why `file` can't be parsed as a key.
pub(super) fn invalid_key(file: &[u8], is_der: bool, is_public: bool) -> String {
    let (expected, kind) = if is_public {
        ("PUBLIC KEY", "X509_PUBKEY")
    } else {
        ("ANY PRIVATE KEY", "PKCS8_PRIV_KEY_INFO")
    };
    let routine = "PEM routines:PEM_read_bio";
    if is_der {
        error_lines(&[
            "0D0680A8:asn1 encoding routines:ASN1_CHECK_TLEN:wrong tag:tasn_dec.c:1239:",
            &format!(
                "0D07803A:asn1 encoding routines:ASN1_ITEM_EX_D2I:nested asn1 error:\
                 tasn_dec.c:405:Type={kind}"
            ),
        ])
    } else if !has_pem_header(file, is_public) {
        no_start_line(expected)
    } else if !String::from_utf8_lossy(file).contains("-----END ") {
        error_lines(&[&format!("0906D066:{routine}:bad end line:pem_lib.c:815:")])
    } else {
        error_lines(&[&format!(
            "0906D064:{routine}:bad base64 decode:pem_lib.c:824:"
        )])
    }
}

/// Returns the error for a file that has no PEM block with the `expected` label.
pub(super) fn no_start_line(expected: &str) -> String {
    error_lines(&[&format!(
        "0906D06C:PEM routines:PEM_read_bio:no start line:pem_lib.c:707:Expecting: {expected}"
    )])
}

/// Returns the errors for a certificate bundle (such as the `-CAfile` file) that can't be opened.
pub(super) fn bundle_open_error(file: &str, error: FileError) -> String {
    let details = error_lines(&[
        "0B084002:x509 certificate routines:X509_load_cert_crl_file:system lib:by_file.c:253:",
    ]);
    format!("{}\n{details}", bio_open_error(file, "r", error))
}

/// Returns the errors for a file that can't be opened: a one-line summary with the file name and
/// the reason, followed by the output of [`open_error`].
pub(super) fn open_error_with_summary(file: &str, mode: &str, error: FileError) -> String {
    format!(
        "{file}: {}\n{}",
        wording::linux_error(error),
        open_error(file, mode, error)
    )
}

/// Returns the errors for a file that can't be opened. `mode` is the `fopen` mode, `r` or `w`.
pub(super) fn open_error(file: &str, mode: &str, error: FileError) -> String {
    error_lines(&[
        &fopen(file, mode, error, 402),
        "20074002:BIO routines:FILE_CTRL:system lib:bss_file.c:404:",
    ])
}

/// Returns the errors for a file that OpenSSL's `BIO_new_file` can't open. Commands that open files
/// another way use [`open_error`].
pub(super) fn bio_open_error(file: &str, mode: &str, error: FileError) -> String {
    let new_file = match error {
        FileError::Missing => "2006D080:BIO routines:BIO_new_file:no such file:bss_file.c:182:",
        _ => "2006D002:BIO routines:BIO_new_file:system lib:bss_file.c:184:",
    };
    error_lines(&[&fopen(file, mode, error, 175), new_file])
}

/// Returns the error for a failed `fopen` call. `line` is the line number in OpenSSL's `bss_file.c`
/// that appears in the message.
fn fopen(file: &str, mode: &str, error: FileError, line: u32) -> String {
    let errno = match error {
        FileError::Missing => 2,
        FileError::Denied => 13,
        FileError::NotADirectory => 20,
        FileError::IsADirectory => 21,
        FileError::Full => 28,
    };
    let reason = wording::linux_error(error);
    format!(
        "02001{errno:03X}:system library:fopen:{reason}:bss_file.c:{line}:fopen('{file}','{mode}')"
    )
}

//! The messages of OpenSSL 3, which the machines of 2026 have (`docs/reference/road-from-an-empty-account.md` 7).

use crate::{files::FileError, support::wording};

/// What `openssl version` prints.
pub(super) const VERSION: &str = "OpenSSL 3.2.2 4 Jun 2024 (Library: OpenSSL 3.2.2 4 Jun 2024)";

/// The number in front of each message: that of the thread. A real one differs from run to run.
const THREAD: &str = "40B7FE03EB7F0000";

/// The passphrase is not that of the key.
pub(super) const BAD_DECRYPT: [&str; 3] = [
    "1608010C:STORE routines:ossl_store_handle_load_result:unsupported:../crypto/store/store_result.c:149:",
    "1C800064:Provider routines:ossl_cipher_unpadblock:bad decrypt:../providers/implementations/ciphers/ciphercommon_block.c:124:",
    "11800074:PKCS12 routines:PKCS12_pbe_crypt_ex:pkcs12 cipherfinal error:../crypto/pkcs12/p12_decr.c:88:maybe wrong password",
];

/// A new passphrase is too short or too long.
pub(super) const LENGTH: &str = "14000065:UI routines:UI_set_result_ex:result too small:../crypto/ui/ui_lib.c:911:You must type in 4 to 1024 characters";

/// A new passphrase could not be read.
pub(super) const NO_NEW_PASSPHRASE: [&str; 4] = [
    "1400006B:UI routines:UI_process:processing error:../crypto/ui/ui_lib.c:573:while reading strings",
    "0480006D:PEM routines:PEM_def_callback:problems getting password:../crypto/pem/pem_lib.c:62:",
    "07880109:common libcrypto routines:do_ui_passphrase:interrupted or cancelled:../crypto/passphrase.c:184:",
    "1C80009F:Provider routines:p8info_to_encp8:unable to get passphrase:../providers/implementations/encode_decode/encode_key2any.c:115:",
];

/// A file has no certificate request.
pub(super) const NO_REQUEST: &str = "0480006C:PEM routines:get_name:no start line:../crypto/pem/pem_lib.c:760:Expecting: CERTIFICATE REQUEST";

/// A certificate and a key do not belong together.
pub(super) const MISMATCH: &str = "05800074:x509 certificate routines:X509_check_private_key:key values mismatch:../crypto/x509/x509_cmp.c:403:";

/// Returns messages, one on each line.
pub(super) fn messages(texts: &[&str]) -> String {
    let lines: Vec<String> = texts
        .iter()
        .map(|text| format!("{THREAD}:error:{text}"))
        .collect();
    lines.join("\n")
}

/// Returns what is said of a file that cannot be opened for `reading` or `writing`.
pub(super) fn not_opened(file: &str, purpose: &str, error: FileError) -> String {
    format!(
        "Can't open \"{file}\" for {purpose}, {}",
        wording::linux(error)
    )
}

/// Returns what is said of the file of a key or a certificate that cannot be opened.
pub(super) fn not_loaded(what: &str, file: &str, error: FileError) -> String {
    format!(
        "Could not open file or uri for loading {what} from {file}: {}",
        wording::linux(error)
    )
}

/// Returns what is said of such a file that does not have what is looked for.
pub(super) fn not_read(what: &str, file: Option<&str>) -> String {
    format!("Could not read {what} from {}", file.unwrap_or("<stdin>"))
}

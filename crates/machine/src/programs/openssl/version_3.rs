//! Messages from OpenSSL 3, which is installed on machines with 2026 software
//! (`docs/reference/cluster-setup.md` §7).

use crate::{files::FileError, key_module::ModuleKind, support::wording};

pub(super) const VERSION: &str = "OpenSSL 3.2.2 4 Jun 2024 (Library: OpenSSL 3.2.2 4 Jun 2024)";

pub(super) const NUMBER: &str = "3.2.2";

/// The thread ID at the start of each library error. In the real OpenSSL, it varies between runs.
const THREAD_ID: &str = "40B7FE03EB7F0000";

/// The errors for a passphrase that doesn't decrypt the key.
pub(super) const BAD_DECRYPT: [&str; 3] = [
    "1608010C:STORE routines:ossl_store_handle_load_result:unsupported:\
     ../crypto/store/store_result.c:149:",
    "1C800064:Provider routines:ossl_cipher_unpadblock:bad decrypt:\
     ../providers/implementations/ciphers/ciphercommon_block.c:124:",
    "11800074:PKCS12 routines:PKCS12_pbe_crypt_ex:pkcs12 cipherfinal error:\
     ../crypto/pkcs12/p12_decr.c:88:maybe wrong password",
];

/// The error for a new passphrase that's too short or too long.
pub(super) const PASSPHRASE_LENGTH: &str = "\
    14000065:UI routines:UI_set_result_ex:result too small:\
    ../crypto/ui/ui_lib.c:911:You must type in 4 to 1024 characters";

/// The errors printed whenever a prompt for a new passphrase fails.
pub(super) const NO_NEW_PASSPHRASE: [&str; 4] = [
    "1400006B:UI routines:UI_process:processing error:\
     ../crypto/ui/ui_lib.c:573:while reading strings",
    "0480006D:PEM routines:PEM_def_callback:problems getting password:../crypto/pem/pem_lib.c:62:",
    "07880109:common libcrypto routines:do_ui_passphrase:interrupted or cancelled:\
     ../crypto/passphrase.c:184:",
    "1C80009F:Provider routines:p8info_to_encp8:unable to get passphrase:\
     ../providers/implementations/encode_decode/encode_key2any.c:115:",
];

/// The error for a file that doesn't contain a CSR.
pub(super) const NO_REQUEST: &str = "\
    0480006C:PEM routines:get_name:no start line:\
    ../crypto/pem/pem_lib.c:760:Expecting: CERTIFICATE REQUEST";

/// The error for a private key that doesn't match its certificate.
pub(super) const KEY_MISMATCH: &str = "\
    05800074:x509 certificate routines:X509_check_private_key:key values mismatch:\
    ../crypto/x509/x509_cmp.c:403:";

/// The error for a subject field that's too short. The limit follows it.
pub(super) const STRING_TOO_SHORT: &str = "\
    06800098:asn1 encoding routines:ASN1_mbstring_ncopy:string too short:\
    ../crypto/asn1/a_mbstr.c:100:minsize=";

/// The error for a subject field that's too long. The limit follows it.
pub(super) const STRING_TOO_LONG: &str = "\
    06800097:asn1 encoding routines:ASN1_mbstring_ncopy:string too long:\
    ../crypto/asn1/a_mbstr.c:106:maxsize=";

/// The error after an engine or provider fails to sign (inferred).
pub(super) const SIGNING_FAILED: &str = "\
    06880006:asn1 encoding routines:ASN1_item_sign_ctx:EVP lib:../crypto/asn1/a_sign.c:284:";

/// Returns the lines that come before the library errors when a provider can't be loaded.
pub(super) fn provider_error(command: &str, id: &str) -> String {
    format!(
        "{command}: unable to load provider {id}\n\
         Hint: use -provider-path option or OPENSSL_MODULES environment variable."
    )
}

/// Returns the library errors for a module that's missing, or else for one that failed to start.
/// `provider_path` replaces the directory that OpenSSL looks for a provider in.
pub(super) fn module_errors(
    kind: ModuleKind,
    id: &str,
    provider_path: Option<&str>,
    is_missing: bool,
) -> Vec<String> {
    let not_found = |directory: &str| {
        let path = format!("{directory}/{id}.so");
        vec![
            format!(
                "12800067:DSO support routines:dlfcn_load:could not load the shared library:\
                 ../crypto/dso/dso_dlfcn.c:115:filename({path}): {path}: cannot open shared object \
                 file: No such file or directory"
            ),
            "12800067:DSO support routines:DSO_load:could not load the shared library:\
             ../crypto/dso/dso_lib.c:152:"
                .to_owned(),
        ]
    };
    let provider_init = |error: &str, text: &str| {
        format!(
            "{error}:common libcrypto routines:provider_init:{text}:\
             ../crypto/provider_core.c:923:name={id}"
        )
    };
    match (kind, is_missing) {
        (ModuleKind::Provider, true) => [
            not_found(provider_path.unwrap_or("/usr/lib64/ossl-modules")),
            vec![provider_init("07880025", "reason(524325)")],
        ]
        .concat(),
        (ModuleKind::Provider, false) => vec![provider_init("078C0105", "init fail")],
        (ModuleKind::Engine, true) => [
            not_found("/usr/lib64/engines-3"),
            vec![
                "13000084:engine routines:dynamic_load:dso not found:\
                 ../crypto/engine/eng_dyn.c:433:"
                    .to_owned(),
                format!(
                    "13000074:engine routines:ENGINE_by_id:no such engine:\
                     ../crypto/engine/eng_list.c:428:id={id}"
                ),
            ],
        ]
        .concat(),
        (ModuleKind::Engine, false) => vec![
            "1300006D:engine routines:dynamic_load:init failed:../crypto/engine/eng_dyn.c:514:"
                .to_owned(),
        ],
    }
}

/// Returns the error for `-keyform engine`, with an engine that can't look up keys.
pub(super) fn no_load_function(id: &str, label: &str) -> String {
    let details = error_lines(
        &["1300007D:engine routines:ENGINE_load_private_key:no load \
        function:../crypto/engine/eng_pkey.c:74:"],
    );
    format!("Could not find private key from org.openssl.engine:{id}:{label}\n{details}")
}

/// Formats library errors as OpenSSL 3 does: one per line, each prefixed with the thread ID.
pub(super) fn error_lines(errors: &[impl std::fmt::Display]) -> String {
    let lines: Vec<String> = errors
        .iter()
        .map(|text| format!("{THREAD_ID}:error:{text}"))
        .collect();
    lines.join("\n")
}

/// Returns the message for a file that can't be opened. `purpose` is `reading` or `writing`.
pub(super) fn open_error(file: &str, purpose: &str, error: FileError) -> String {
    format!(
        "Can't open \"{file}\" for {purpose}, {}",
        wording::linux_error(error)
    )
}

/// Returns the message for a key or certificate file that can't be opened. `what` names the
/// expected contents, such as `private key`.
pub(super) fn load_error(what: &str, file: &str, error: FileError) -> String {
    format!(
        "Could not open file or uri for loading {what} from {file}: {}",
        wording::linux_error(error)
    )
}

/// Returns the message for a readable file that doesn't contain a usable key or certificate.
pub(super) fn read_error(what: &str, file: Option<&str>) -> String {
    format!("Could not read {what} from {}", file.unwrap_or("<stdin>"))
}

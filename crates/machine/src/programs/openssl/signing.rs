//! `openssl dgst` and `openssl pkeyutl`, which compute digests and create and verify signatures.

use dojo_base::{
    bytes::{Bytes, to_hex},
    crypto::{Fingerprint, Job, JobError, JobOutput, KeyFormat, KeyKind},
    event::ToolEvent,
};
use md5::Md5;
use sha2::{Digest, Sha224, Sha256, Sha384, Sha512};

use super::{
    call::{Call, Stop},
    key_io::{Key, KeyFile},
    messages::{self, error_lines},
    modules::Module,
    options::{OptionSpec, Options},
};
use crate::{files::FileError, support::wording};

/// The length in bytes of the shortest digest that `-pkeyopt digest:` supports (SHA-224).
const MIN_DIGEST_LENGTH: usize = 28;

/// Digest algorithms that the real OpenSSL has but the simulator doesn't.
const UNSUPPORTED_DIGESTS: [&str; 8] = [
    "dss1",
    "md4",
    "mdc2",
    "ripemd160",
    "rmd160",
    "sha",
    "sha1",
    "whirlpool",
];

pub(super) const DGST: OptionSpec = OptionSpec {
    command: "dgst",
    with_value: "engine keyform out passin provider provider-path prverify rand sign signature verify",
    flags: "binary c hex md5 r sha224 sha256 sha384 sha512",
    operands_are_files: true,
    options_after_operands: false,
    unknown_message: "unknown option '{}'",
    usage: "",
};

pub(super) const PKEYUTL: OptionSpec = OptionSpec {
    command: "pkeyutl",
    with_value: "in inkey keyform out passin pkeyopt sigfile",
    flags: "pubin sign verify",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "",
    usage: "Usage: pkeyutl [options]",
};

/// Hashes `bytes` with the named algorithm. Returns `None` if the algorithm isn't simulated.
pub(super) fn digest(name: &str, bytes: &[u8]) -> Option<Vec<u8>> {
    Some(match name {
        "md5" => Md5::digest(bytes).to_vec(),
        "sha224" => Sha224::digest(bytes).to_vec(),
        "sha256" => Sha256::digest(bytes).to_vec(),
        "sha384" => Sha384::digest(bytes).to_vec(),
        "sha512" => Sha512::digest(bytes).to_vec(),
        _ => return None,
    })
}

fn digest_length(name: &str) -> Option<usize> {
    digest(name, &[]).map(|digest| digest.len())
}

/// Runs `openssl dgst` or a shortcut such as `openssl sha256`. The command prints each file's
/// digest, signs a single file, or verifies a single file's signature.
pub(super) fn dgst(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&DGST)?;
    let key_file = ["verify", "prverify", "sign"]
        .iter()
        .find_map(|option| options.get(option));
    let verifies = options.has("verify") || options.has("prverify");
    if key_file.is_some() && options.operands.len() > 1 {
        return Err(call.fail("Can only sign or verify one file"));
    }
    if verifies && !options.has("signature") {
        return Err(call.fail("No signature to verify: use the -signature option"));
    }
    let module = call.load_module(&options)?;
    let passphrase = call.resolve_passphrase(options.get("passin"))?;
    call.open_output(options.get("out"), |file, error| {
        format!(
            "Error opening output file {file}\n{}",
            messages::bio_open_error(file, "wb", error)
        )
    })?;

    // Use the last digest option. If there's none, try the command name, as in `openssl sha256`.
    let default = if key_file.is_some() || call.is_v3() {
        "sha256"
    } else {
        "md5"
    };
    let name = options
        .names()
        .rev()
        .chain([call.name])
        .find(|name| digest_length(name).is_some())
        .unwrap_or(default);
    let Some(key_file) = key_file else {
        return print_digests(call, &options, name);
    };

    let source = KeyFile {
        file: Some(key_file),
        form: options.get("keyform"),
        is_public: options.has("verify"),
        passphrase,
        name: "key file",
    };
    match options.get("signature").filter(|_| verifies) {
        Some(signature) => verify_file(call, &options, name, source, signature),
        None => sign_file(call, &options, name, source, module),
    }
}

/// Hashes the one file that `dgst` signs or verifies.
fn digest_input(call: &mut Call, options: &Options, name: &str) -> Result<Bytes, Stop> {
    let file = options.operands.first().map(String::as_str);
    let bytes = read_data(call, file)?.ok_or(Stop::Ended(1))?;
    Ok(Bytes(digest(name, &bytes).unwrap_or_default()))
}

fn verify_file(
    call: &mut Call,
    options: &Options,
    name: &str,
    source: KeyFile,
    signature_file: &str,
) -> Result<(), Stop> {
    let is_public = source.is_public;
    let key = call.read_key(source)?;
    let signature = read_signature(call, signature_file, &key)?;
    let digest = digest_input(call, options, name)?;
    let is_valid = verify_signature(call, key, is_public, |key| Job::Verify {
        key,
        digest,
        signature,
    })?;
    if is_valid {
        call.write("Verified OK\n".as_bytes());
        return Ok(());
    }
    let failure = if call.is_v3() {
        "Verification failure\n"
    } else {
        "Verification Failure\n"
    };
    call.write(failure.as_bytes());
    Err(Stop::Ended(1))
}

fn sign_file(
    call: &mut Call,
    options: &Options,
    name: &str,
    source: KeyFile,
    module: Option<Module>,
) -> Result<(), Stop> {
    let key = call.read_signing_key(source, module)?;
    let digest = digest_input(call, options, name)?;
    let format = OutputFormat::new(options, name, Some(key.is_rsa()), call.is_v3());
    let key = call.use_key(key, options)?;
    match call.job(Job::Sign { key, digest })? {
        JobOutput::Data(Bytes(signature)) => {
            let file = options.operands.first().map(String::as_str);
            call.write(&format.render(&signature, file));
            Ok(())
        }
        JobOutput::Failed(JobError::TooLong) => Err(call.fail(&format!(
            "Error Signing Data\n{}",
            error_lines(&[messages::KEY_TOO_SMALL])
        ))),
        _ => Err(call.report_unsupported(&format!("-{name} -sign"))),
    }
}

/// Prints the digest of each input file. If a file is unreadable, the command continues with the
/// rest and then exits with status 1.
fn print_digests(call: &mut Call, options: &Options, name: &str) -> Result<(), Stop> {
    let format = OutputFormat::new(options, name, None, call.is_v3());
    let mut all_readable = true;
    for file in options.input_files() {
        match read_data(call, file)? {
            Some(bytes) => {
                let digest = digest(name, &bytes).unwrap_or_default();
                call.write(&format.render(&digest, file));
                call.context.console.report(ToolEvent::ChecksumComputed {
                    digest: to_hex(&digest),
                });
            }
            None => all_readable = false,
        }
    }
    if all_readable {
        Ok(())
    } else {
        Err(Stop::Ended(1))
    }
}

/// Reads a file or standard input for `dgst`. Prints an error and returns `None` if the file is
/// unreadable.
fn read_data(call: &mut Call, file: Option<&str>) -> Result<Option<Vec<u8>>, Stop> {
    let Some(file) = file else {
        return call.input().map(Some);
    };
    let error = match call.read(file) {
        Ok(bytes) => return Ok(Some(bytes)),
        Err(FileError::IsADirectory) => {
            format!(
                "Read Error in {file}\n{}",
                error_lines(&messages::READ_DIRECTORY)
            )
        }
        Err(error) => format!("{file}: {}", wording::linux_error(error)),
    };
    call.print_stderr(&error);
    Ok(None)
}

/// Reads a signature file for `dgst`, ignoring any bytes beyond the key's maximum signature size.
fn read_signature(call: &mut Call, file: &str, key: &Key) -> Result<Bytes, Stop> {
    let message = match call.read(file) {
        Ok(bytes) if bytes.is_empty() => format!("Error reading signature file {file}"),
        Ok(mut bytes) => {
            bytes.truncate(max_signature_size(key));
            return Ok(Bytes(bytes));
        }
        Err(FileError::IsADirectory) => {
            format!(
                "Error reading signature file {file}\n{}",
                error_lines(&messages::READ_DIRECTORY)
            )
        }
        Err(error) => {
            format!(
                "Error opening signature file {file}\n{}",
                messages::bio_open_error(file, "rb", error)
            )
        }
    };
    Err(call.fail(&message))
}

/// Returns the maximum length in bytes of a signature made with `key`. For an EC key, this includes
/// the overhead of DER encoding.
fn max_signature_size(key: &Key) -> usize {
    match key.kind {
        KeyKind::Rsa(_) => key.modulus.len(),
        KeyKind::P256 => 72,
        KeyKind::P384 => 104,
    }
}

/// Verifies a signature with `key`, first extracting the public key if `key` is private. The `job`
/// closure receives the public key and returns the verification job to run.
fn verify_signature(
    call: &mut Call,
    key: Key,
    is_public: bool,
    job: impl FnOnce(Bytes) -> Job,
) -> Result<bool, Stop> {
    let public_key = if is_public {
        key.bytes
    } else {
        let output = call.job(Job::Write {
            key: key.bytes,
            format: KeyFormat::Public { pem: false },
        })?;
        let JobOutput::Data(public_key) = output else {
            return Ok(false);
        };
        public_key
    };
    let key = Fingerprint::of_public_key(&public_key.0);
    let job = job(public_key);
    let digest = match &job {
        Job::Verify { digest, .. } | Job::VerifyBytes { bytes: digest, .. } => {
            Some(to_hex(&digest.0))
        }
        _ => None,
    };
    let is_valid = matches!(call.job(job)?, JobOutput::Verified { is_valid: true, .. });
    let program = "openssl";
    let place = call.context.machine.name();
    call.context.console.report(if is_valid {
        ToolEvent::SignatureVerified {
            program,
            place,
            key,
            digest,
        }
    } else {
        ToolEvent::SignatureRejected { program }
    });
    Ok(is_valid)
}

struct OutputFormat {
    is_binary: bool,
    /// Whether to use the same format as `sha256sum` (`-r`).
    is_coreutils: bool,
    /// The separator between hex bytes: a colon with `-c`, and empty otherwise.
    separator: &'static str,
    /// The algorithm name to print before the file name, such as `RSA-SHA256`.
    label: String,
    /// Whether to print `label` even when reading standard input, as OpenSSL 3 does.
    labels_stdin: bool,
}

impl OutputFormat {
    /// `is_rsa` is `None` for a plain digest.
    fn new(options: &Options, digest: &str, is_rsa: Option<bool>, is_v3: bool) -> Self {
        let encoding = options
            .names()
            .rfind(|name| ["hex", "binary"].contains(name));
        let key_prefix = match is_rsa {
            Some(true) => "RSA-",
            Some(false) => "EC-",
            None => "",
        };
        let mut algorithm = digest.to_uppercase();
        if is_v3 {
            algorithm = algorithm.replace("SHA", "SHA2-");
        }

        Self {
            // By default, signatures are binary and digests are hex.
            is_binary: encoding.map_or(is_rsa.is_some(), |name| name == "binary"),
            is_coreutils: options.has("r"),
            separator: if options.has("c") { ":" } else { "" },
            label: format!("{key_prefix}{algorithm}"),
            labels_stdin: is_v3,
        }
    }

    fn render(&self, bytes: &[u8], file: Option<&str>) -> Vec<u8> {
        let name = file.unwrap_or("stdin");
        if self.is_binary {
            return bytes.to_vec();
        }
        if self.is_coreutils {
            return format!("{} *{name}\n", to_hex(bytes)).into_bytes();
        }

        let digits: Vec<String> = bytes.iter().map(|byte| to_hex(&[*byte])).collect();
        let label = if file.is_some() || self.labels_stdin {
            &self.label
        } else {
            ""
        };
        format!("{label}({name})= {}\n", digits.join(self.separator)).into_bytes()
    }
}

/// Runs `openssl pkeyutl`, which signs or verifies its input without hashing it first.
pub(super) fn pkeyutl(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&PKEYUTL)?;
    let file = match options.get("inkey") {
        Some(file) if options.operands.is_empty() => file,
        _ => return Err(call.usage_error(PKEYUTL.usage)),
    };
    let verifies = options.has("verify");
    let is_public = options.has("pubin");
    let key =
        read_pkeyutl_key(call, &options, file, verifies, is_public).map_err(|stop| match stop {
            Stop::Ended(1) => call.fail("Error initializing context"),
            other => other,
        })?;
    let digest_name = parse_pkeyopt_digest(call, &options)?;
    match options.get("sigfile") {
        Some(_) if !verifies => return Err(call.fail("Signature file specified for non verify")),
        None if verifies => return Err(call.fail("No signature file specified for verify")),
        _ => {}
    }

    let bytes = read_pkeyutl_input(call, options.get("in"))?;
    call.open_output(options.get("out"), |file, error| {
        format!(
            "Error Creating Output File\n{}",
            messages::bio_open_error(file, "wb", error)
        )
    })?;
    let is_digest = digest_name.is_some();
    let is_valid_length = digest_name.is_none_or(|name| digest_length(&name) == Some(bytes.len()));
    let bytes = Bytes(bytes);

    if let Some(file) = options.get("sigfile") {
        let Ok(signature) = call.read(file).map(Bytes) else {
            return Err(call.fail(&format!("Can't open signature file {file}")));
        };
        let job = |key| {
            if is_digest {
                Job::Verify {
                    key,
                    digest: bytes,
                    signature,
                }
            } else {
                Job::VerifyBytes {
                    key,
                    bytes,
                    signature,
                }
            }
        };
        let is_valid = is_valid_length && verify_signature(call, key, is_public, job)?;
        let message = if is_valid {
            "Signature Verified Successfully\n"
        } else {
            "Signature Verification Failure\n"
        };
        call.write(message.as_bytes());
        // OpenSSL 1.0.2 exits with status 1 even if the signature is valid.
        return if is_valid && call.is_v3() {
            Ok(())
        } else {
            Err(Stop::Ended(1))
        };
    }

    let output = if !is_valid_length {
        JobOutput::Failed(JobError::NotADigest)
    } else if is_digest {
        call.job(Job::Sign {
            key: key.bytes,
            digest: bytes,
        })?
    } else {
        call.job(Job::SignBytes {
            key: key.bytes,
            bytes,
        })?
    };
    let details = match output {
        JobOutput::Data(Bytes(signature)) => {
            call.write(&signature);
            return Ok(());
        }
        JobOutput::Failed(JobError::TooLong) => messages::DATA_TOO_LARGE,
        _ => messages::INVALID_DIGEST_LENGTH,
    };
    Err(call.fail(&format!(
        "Public Key operation error\n{}",
        error_lines(&[details])
    )))
}

/// Reads the `-in` file, or standard input if there isn't one.
fn read_pkeyutl_input(call: &mut Call, file: Option<&str>) -> Result<Vec<u8>, Stop> {
    let Some(file) = file else {
        return call.input();
    };
    match call.read(file) {
        Ok(bytes) => Ok(bytes),
        Err(FileError::IsADirectory) => Err(call.fail("Error reading input Data")),
        Err(error) => {
            let details = messages::bio_open_error(file, "rb", error);
            Err(call.fail(&format!("Error Opening Input File\n{details}")))
        }
    }
}

fn read_pkeyutl_key(
    call: &mut Call,
    options: &Options,
    file: &str,
    verifies: bool,
    is_public: bool,
) -> Result<Key, Stop> {
    if is_public && !verifies {
        return Err(call.fail("A private key is needed for this operation"));
    }
    let passphrase = call.resolve_passphrase(options.get("passin"))?;
    let name = if is_public {
        "Public Key"
    } else {
        "Private Key"
    };
    call.read_key(KeyFile {
        file: Some(file),
        form: options.get("keyform"),
        is_public,
        passphrase,
        name,
    })
}

/// Validates the `-pkeyopt` options and returns the digest algorithm that they select, if any.
fn parse_pkeyopt_digest(call: &mut Call, options: &Options) -> Result<Option<String>, Stop> {
    let mut digest_name = None;
    for setting in options.all("pkeyopt") {
        let (name, value) = setting.split_once(':').unwrap_or((setting, ""));
        let value = value.to_ascii_lowercase();
        let details = match name {
            "rsa_padding_mode" if value == "pkcs1" => continue,
            "digest" if digest_length(&value).is_some_and(|length| length >= MIN_DIGEST_LENGTH) => {
                digest_name = Some(value);
                continue;
            }
            "digest" if value != "md5" && !UNSUPPORTED_DIGESTS.contains(&value.as_str()) => {
                error_lines(&[messages::INVALID_DIGEST])
            }
            "digest" | "rsa_padding_mode" | "rsa_pss_saltlen" | "rsa_mgf1_md" => {
                return Err(call.report_unsupported(&format!("-pkeyopt {setting}")));
            }
            _ if call.is_v3() => {
                return Err(call.report_unsupported(&format!("-pkeyopt {setting}")));
            }
            _ => String::new(),
        };
        return Err(call.fail(format!("parameter setting error\n{details}").trim_end()));
    }
    Ok(digest_name)
}

//! Digests and signatures: `dgst`, `pkeyutl`.

use dojo_base::{
    bytes::{Bytes, to_hex},
    crypto::{Form, Job, JobOutput, KeyKind, Refusal},
};
use md5::Md5;
use sha2::{Digest, Sha224, Sha256, Sha384, Sha512};

use super::{
    call::{Call, Key, KeyFile, Stop},
    messages::{self, messages},
    options::{Known, Options},
};
use crate::{files::FileError, support::wording};

/// Digests that only the real OpenSSL has.
const OTHER_DIGESTS: [&str; 8] = [
    "dss1",
    "md4",
    "mdc2",
    "ripemd160",
    "rmd160",
    "sha",
    "sha1",
    "whirlpool",
];

const DGST: Known = Known {
    values: "keyform out passin prverify rand sign signature verify",
    flags: "binary c hex md5 r sha224 sha256 sha384 sha512",
    others: "d dss1 engine engine_impl fips-fingerprint hmac mac macopt md4 mdc2 non-fips-allow ripemd160 rmd160 sha \
             sha1 sigopt whirlpool",
    is_mixed: false,
    unknown: "unknown option '{}'",
    usage: "",
};

const PKEYUTL: Known = Known {
    values: "in inkey keyform out passin pkeyopt sigfile",
    flags: "pubin sign verify",
    others: "asn1parse certin decrypt derive encrypt engine engine_impl hexdump peerform peerkey rev verifyrecover",
    is_mixed: true,
    unknown: "",
    usage: "Usage: pkeyutl [options]",
};

/// Returns the digest of bytes; `None` for a digest that is not here.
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

/// Shows the digests of files, signs one, or compares its signature.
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
    let passphrase = call.given_passphrase(options.get("passin"))?;
    call.open(options.get("out"), |file, error| {
        format!(
            "Error opening output file {file}\n{}",
            messages::not_opened_new(file, "wb", error)
        )
    })?;
    let default = if key_file.is_some() || call.is_3() {
        "sha256"
    } else {
        "md5"
    };
    let names = options
        .given
        .iter()
        .rev()
        .map(|(name, _)| name.as_str())
        .chain([call.name]);
    let name = names
        .into_iter()
        .find(|name| digest(name, &[]).is_some())
        .unwrap_or(default);
    let Some(key_file) = key_file else {
        return digests(call, &options, name);
    };
    let (form, is_public) = (options.get("keyform"), options.has("verify"));
    let key = call.read_key(KeyFile {
        file: Some(key_file),
        form,
        is_public,
        passphrase,
        name: "key file",
    })?;
    let signature = match options.get("signature") {
        Some(file) if verifies => Some(signature(call, file, &key)?),
        _ => None,
    };
    let file = options.operands.first();
    let Some(bytes) = data(call, file)? else {
        return Err(Stop::Ended(1));
    };
    let digest = Bytes(digest(name, &bytes).unwrap_or_default());
    if let Some(signature) = signature {
        let is_valid = is_signed(call, key, is_public, |key| Job::Verify {
            key,
            digest,
            signature,
        })?;
        let failure = if call.is_3() {
            "Verification failure\n"
        } else {
            "Verification Failure\n"
        };
        call.write(if is_valid { "Verified OK\n" } else { failure }.as_bytes());
        return if is_valid {
            Ok(())
        } else {
            Err(Stop::Ended(1))
        };
    }
    let style = Style::new(&options, name, Some(key.kind), call.is_3());
    match call.job(Job::Sign {
        key: key.bytes,
        digest,
    })? {
        JobOutput::Made(Bytes(signature)) => {
            call.write(&style.show(&signature, file));
            Ok(())
        }
        JobOutput::Refused(Refusal::TooLong) => Err(call.fail(&format!(
            "Error Signing Data\n{}",
            messages(&[messages::KEY_TOO_SMALL])
        ))),
        _ => Err(call.report_unsupported(&format!("-{name} -sign"))),
    }
}

/// Shows the digests of files.
fn digests(call: &mut Call, options: &Options, name: &str) -> Result<(), Stop> {
    let style = Style::new(options, name, None, call.is_3());
    let files = if options.operands.is_empty() {
        vec![None]
    } else {
        options.operands.iter().map(Some).collect()
    };
    let mut is_whole = true;
    for file in files {
        match data(call, file)? {
            Some(bytes) => call.write(&style.show(&digest(name, &bytes).unwrap_or_default(), file)),
            None => is_whole = false,
        }
    }
    if is_whole {
        Ok(())
    } else {
        Err(Stop::Ended(1))
    }
}

/// Returns the bytes of a file, or of standard input. `None` after `dgst` has said that it cannot read them.
fn data(call: &mut Call, file: Option<&String>) -> Result<Option<Vec<u8>>, Stop> {
    let Some(file) = file else {
        return call.input().map(Some);
    };
    let error = match call.read(file) {
        Ok(bytes) => return Ok(Some(bytes)),
        Err(FileError::IsAFolder) => {
            format!("Read Error in {file}\n{}", messages(&messages::READ_FOLDER))
        }
        Err(error) => format!("{file}: {}", wording::linux(error)),
    };
    call.say(&error);
    Ok(None)
}

/// Reads a signature for `dgst`. What is longer than the key signs is left out.
fn signature(call: &mut Call, file: &str, key: &Key) -> Result<Bytes, Stop> {
    let wrong = match call.read(file) {
        Ok(bytes) if bytes.is_empty() => format!("Error reading signature file {file}"),
        Ok(mut bytes) => {
            bytes.truncate(signature_size(key));
            return Ok(Bytes(bytes));
        }
        Err(FileError::IsAFolder) => {
            format!(
                "Error reading signature file {file}\n{}",
                messages(&messages::READ_FOLDER)
            )
        }
        Err(error) => {
            format!(
                "Error opening signature file {file}\n{}",
                messages::not_opened_new(file, "rb", error)
            )
        }
    };
    Err(call.fail(&wrong))
}

/// Returns the greatest number of bytes that a signature of this key has.
fn signature_size(key: &Key) -> usize {
    match key.kind {
        KeyKind::Rsa(_) => key.modulus.len(),
        KeyKind::P256 => 72,
        KeyKind::P384 => 104,
    }
}

/// Returns true if a signature is that of a key. `job` compares it, given the public key.
fn is_signed(
    call: &mut Call,
    key: Key,
    is_public: bool,
    job: impl FnOnce(Bytes) -> Job,
) -> Result<bool, Stop> {
    let form = Form::Public { pem: false };
    let public = match is_public {
        true => JobOutput::Made(key.bytes),
        false => call.job(Job::Write {
            key: key.bytes,
            form,
        })?,
    };
    let JobOutput::Made(public) = public else {
        return Ok(false);
    };
    Ok(matches!(
        call.job(job(public))?,
        JobOutput::Verified { is_valid: true, .. }
    ))
}

/// How a digest or a signature is shown.
struct Style {
    is_binary: bool,
    /// As `sha256sum` does it.
    is_plain: bool,
    separator: &'static str,
    /// What stands before the name of a file.
    title: String,
    /// It stands before `stdin`, too.
    is_always_titled: bool,
}

impl Style {
    fn new(options: &Options, digest: &str, key: Option<KeyKind>, is_3: bool) -> Self {
        let last = options
            .given
            .iter()
            .rfind(|(name, _)| ["hex", "binary"].contains(&name.as_str()));
        let kind = match key {
            Some(KeyKind::Rsa(_)) => "RSA-",
            Some(KeyKind::P256 | KeyKind::P384) => "EC-",
            None => "",
        };
        Self {
            is_binary: last.map_or(key.is_some(), |(name, _)| name == "binary"),
            is_plain: options.has("r"),
            separator: if options.has("c") { ":" } else { "" },
            title: format!(
                "{kind}{}",
                digest
                    .to_uppercase()
                    .replace("SHA", if is_3 { "SHA2-" } else { "SHA" })
            ),
            is_always_titled: is_3,
        }
    }

    fn show(&self, bytes: &[u8], file: Option<&String>) -> Vec<u8> {
        let name = file.map_or("stdin", String::as_str);
        if self.is_binary {
            return bytes.to_vec();
        }
        if self.is_plain {
            return format!("{} *{name}\n", to_hex(bytes)).into_bytes();
        }
        let digits: Vec<String> = bytes.iter().map(|byte| to_hex(&[*byte])).collect();
        let title = if file.is_some() || self.is_always_titled {
            &self.title
        } else {
            ""
        };
        format!("{title}({name})= {}\n", digits.join(self.separator)).into_bytes()
    }
}

/// Signs bytes as they are, or compares their signature.
pub(super) fn pkeyutl(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&PKEYUTL)?;
    let key_file = options.get("inkey").filter(|_| options.operands.is_empty());
    let Some(file) = key_file else {
        return Err(call.usage(PKEYUTL.usage));
    };
    let (verifies, is_public) = (options.has("verify"), options.has("pubin"));
    let key =
        initialized(call, &options, file, verifies, is_public).map_err(|stop| match stop {
            Stop::Ended(1) => call.fail("Error initializing context"),
            other => other,
        })?;
    let name = named_digest(call, &options)?;
    match options.get("sigfile") {
        Some(_) if !verifies => return Err(call.fail("Signature file specified for non verify")),
        None if verifies => return Err(call.fail("No signature file specified for verify")),
        _ => {}
    }
    let bytes = match options.get("in").map(|file| (file, call.read(file))) {
        None => call.input()?,
        Some((_, Ok(bytes))) => bytes,
        Some((_, Err(FileError::IsAFolder))) => return Err(call.fail("Error reading input Data")),
        Some((file, Err(error))) => {
            let why = messages::not_opened_new(file, "rb", error);
            return Err(call.fail(&format!("Error Opening Input File\n{why}")));
        }
    };
    call.open(options.get("out"), |file, error| {
        format!(
            "Error Creating Output File\n{}",
            messages::not_opened_new(file, "wb", error)
        )
    })?;
    let (is_digest, bytes) = (name.is_some(), Bytes(bytes));
    let has_length = name
        .is_none_or(|name| digest(&name, &[]).is_some_and(|digest| digest.len() == bytes.0.len()));
    if let Some(file) = options.get("sigfile") {
        let Ok(signature) = call.read(file).map(Bytes) else {
            return Err(call.fail(&format!("Can't open signature file {file}")));
        };
        let job = |key| match is_digest {
            true => Job::Verify {
                key,
                digest: bytes,
                signature,
            },
            false => Job::VerifyBytes {
                key,
                bytes,
                signature,
            },
        };
        let is_valid = has_length && is_signed(call, key, is_public, job)?;
        let words = if is_valid {
            "Signature Verified Successfully\n"
        } else {
            "Signature Verification Failure\n"
        };
        call.write(words.as_bytes());
        // Version 1.0.2 ends with this status also where the signature is right.
        return if is_valid && call.is_3() {
            Ok(())
        } else {
            Err(Stop::Ended(1))
        };
    }
    let job = match is_digest {
        true => Job::Sign {
            key: key.bytes,
            digest: bytes,
        },
        false => Job::SignBytes {
            key: key.bytes,
            bytes,
        },
    };
    let answer = if has_length {
        call.job(job)?
    } else {
        JobOutput::Refused(Refusal::NotADigest)
    };
    let why = match answer {
        JobOutput::Made(Bytes(signature)) => {
            call.write(&signature);
            return Ok(());
        }
        JobOutput::Refused(Refusal::TooLong) => messages::TOO_LONG,
        _ => messages::DIGEST_LENGTH,
    };
    Err(call.fail(&format!("Public Key operation error\n{}", messages(&[why]))))
}

/// Reads the key for `pkeyutl`.
fn initialized(
    call: &mut Call,
    options: &Options,
    file: &str,
    verifies: bool,
    is_public: bool,
) -> Result<Key, Stop> {
    if is_public && !verifies {
        return Err(call.fail("A private key is needed for this operation"));
    }
    let passphrase = call.given_passphrase(options.get("passin"))?;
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

/// Returns the digest that `-pkeyopt` names.
fn named_digest(call: &mut Call, options: &Options) -> Result<Option<String>, Stop> {
    let mut named = None;
    for (_, value) in options.given.iter().filter(|(name, _)| name == "pkeyopt") {
        let (name, wanted) = value.split_once(':').unwrap_or((value, ""));
        let wanted = wanted.to_ascii_lowercase();
        let why = match name {
            "rsa_padding_mode" if wanted == "pkcs1" => continue,
            "digest" if digest(&wanted, &[]).is_some_and(|digest| digest.len() >= 28) => {
                named = Some(wanted);
                continue;
            }
            "digest" if wanted != "md5" && !OTHER_DIGESTS.contains(&&*wanted) => {
                messages(&[messages::NO_DIGEST])
            }
            "digest" | "rsa_padding_mode" | "rsa_pss_saltlen" => {
                return Err(call.report_unsupported(&format!("-pkeyopt {value}")));
            }
            _ => String::new(),
        };
        return Err(call.fail(format!("parameter setting error\n{why}").trim_end()));
    }
    Ok(named)
}

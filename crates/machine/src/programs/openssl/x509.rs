//! `openssl x509`, which signs a certificate signing request (CSR) or displays a certificate
//! (`docs/reference/host.md` §7.3 and 7.4).

use dojo_base::{
    bytes::{Bytes, from_hex, to_hex},
    crypto::x509::{Certificate, Extension, Template},
};

use super::{
    alt_names,
    call::{Call, Stop},
    certificates::{digest_bits, pem, set_extension},
    config::{Config, DEFAULT_SECTION},
    describe::{self, NameStyle},
    key_io::KeyFile,
    messages,
    modules::Module,
    options::{OptionSpec, Options, is_pem},
    signing::digest,
};

pub(super) const X509: OptionSpec = OptionSpec {
    command: "x509",
    with_value: "CA CAkey CAkeyform CAserial checkend copy_extensions days engine ext extensions \
                 extfile in inform key out outform passin provider provider-path \
                 set_serial signkey",
    flags: "CAcreateserial dates enddate fingerprint hash issuer issuer_hash md5 modulus noout \
            pubkey req serial sha1 sha256 sha384 sha512 startdate subject subject_hash text",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "unknown option {}",
    usage: "usage: x509 args",
};

/// The `openssl x509` options that OpenSSL 3 accepts but 1.0.2 doesn't.
const V3_OPTIONS: [&str; 2] = ["copy_extensions", "ext"];

pub(super) fn x509(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&X509)?;
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&X509, operand));
    }
    if !call.is_v3()
        && let Some(name) = V3_OPTIONS.into_iter().find(|name| options.has(name))
    {
        return Err(call.unknown_argument(&X509, &format!("-{name}")));
    }
    if let Some(names) = options.get("ext").filter(|names| *names != alt_names::NAME) {
        return Err(call.report_unsupported(&format!("-ext {names}")));
    }
    let should_copy = copies_extensions(call, &options)?;
    let module = call.load_module(&options)?;
    let certificate = if options.has("req") {
        sign_request(call, &options, module, should_copy)?
    } else if options.has("extfile") || options.has("extensions") {
        return Err(call.report_unsupported("-extfile or -extensions without -req"));
    } else {
        call.read_certificate(
            options.get("in"),
            is_pem(options.get("inform")),
            "Certificate",
        )?
    };
    if !options.has("req") && (options.has("CA") || options.has("signkey")) {
        return Err(call.report_unsupported("for re-signing an existing certificate"));
    }

    call.open_out_option(&options)?;
    if options.has("ext") && describe::alt_names_extension(&certificate).is_none() {
        call.print_stderr("No extensions in certificate");
    }
    let is_v3 = call.is_v3();
    let preamble: String = options
        .names()
        .filter_map(|name| format_field(name, &certificate, &options, is_v3))
        .collect();
    let Some(seconds) = options.get("checkend") else {
        call.write_certificate(&preamble, &certificate, &options);
        return Ok(());
    };

    call.report_shown(&certificate, &options);
    let deadline = call
        .start_time()
        .saturating_add(seconds.parse().unwrap_or(0));
    let expires = certificate
        .issuance
        .is_some_and(|issuance| issuance.not_after <= deadline);
    let negation = if expires { "" } else { "not " };
    call.write(format!("{preamble}Certificate will {negation}expire\n").as_bytes());
    if expires { Err(Stop::Ended(1)) } else { Ok(()) }
}

/// Returns the output of a display option such as `-subject`, or `None` for any other option.
fn format_field(
    option: &str,
    certificate: &Certificate,
    options: &Options,
    is_v3: bool,
) -> Option<String> {
    let issuance = certificate.issuance.as_ref()?;
    let name = |name| {
        let padding = if is_v3 { "" } else { " " };
        format!(
            "{padding}{}",
            describe::name(name, NameStyle::Slashes.or_v3(is_v3))
        )
    };
    let start = || format!("notBefore={}\n", describe::date(issuance.not_before));
    let end = || format!("notAfter={}\n", describe::date(issuance.not_after));

    Some(match option {
        "subject" => format!("subject={}\n", name(&certificate.subject)),
        "issuer" => format!("issuer={}\n", name(&issuance.issuer)),
        "dates" => start() + &end(),
        "startdate" => start(),
        "enddate" => end(),
        "serial" => format!("serial={:0>2}\n", to_hex(&issuance.serial.0).to_uppercase()),
        "hash" | "subject_hash" => format!("{:08x}\n", certificate.subject.hash),
        "issuer_hash" => format!("{:08x}\n", issuance.issuer.hash),
        "modulus" => format!(
            "Modulus={}\n",
            to_hex(&certificate.public_value.0).to_uppercase()
        ),
        "pubkey" => pem("PUBLIC KEY", &certificate.public_key.0),
        "text" => describe::text(certificate, is_v3),
        "ext" => describe::alt_names_extension(certificate)?,
        "fingerprint" => format_fingerprint(certificate, options, is_v3),
        _ => return None,
    })
}

/// Returns the output of `-fingerprint`. The last digest option wins, and the default is SHA-1.
fn format_fingerprint(certificate: &Certificate, options: &Options, is_v3: bool) -> String {
    let algorithm = options
        .names()
        .rfind(|name| name.starts_with("sha") || *name == "md5");
    let bytes = algorithm.and_then(|name| digest(name, &certificate.der.0));
    let hex =
        describe::colon_hex(bytes.as_ref().unwrap_or(&certificate.fingerprint.0)).to_uppercase();
    let label = match algorithm {
        None => "SHA1".to_owned(),
        Some(name) if is_v3 => name.to_owned(),
        Some(name) => name.to_uppercase(),
    };
    format!("{label} Fingerprint={hex}\n")
}

/// Issues a certificate for the CSR. The certificate is either signed by the `-CA` issuer or
/// self-signed with the `-signkey` key.
fn sign_request(
    call: &mut Call,
    options: &Options,
    module: Option<Module>,
    should_copy: bool,
) -> Result<Certificate, Stop> {
    let days = call.days(options)?;
    let is_v3 = call.is_v3();
    let self_signing_key = options.get("signkey").or(options.get("key"));
    if options.has("sha1") || options.has("md5") {
        return Err(call.report_unsupported("-req with this digest"));
    }
    let has_key = options.has("CA") || self_signing_key.is_some();
    if !has_key && !is_v3 {
        return Err(call.fail("We need a private key to sign with"));
    }

    let mut extensions = read_extensions(call, options)?;
    let request = call.read_request(options)?;
    if !request.is_self_signed {
        let message = if is_v3 {
            "Certificate request self-signature did not match the contents"
        } else {
            "Signature did not match the certificate request"
        };
        return Err(call.fail(message));
    }
    call.print_stderr(if is_v3 {
        "Certificate request self-signature ok"
    } else {
        "Signature ok"
    });
    call.print_stderr(&format!(
        "subject={}",
        describe::name(&request.subject, NameStyle::Slashes.or_v3(is_v3))
    ));
    if !has_key {
        return Err(call.fail(
            "We need a private key to sign with, use -key or -CAkey or -CA with private key",
        ));
    }

    if should_copy {
        extensions = with_requested_extensions(call, &request, extensions)?;
    }

    let ca = options
        .get("CA")
        .map(|file| call.read_certificate(Some(file), true, "CA Certificate"))
        .transpose()?;
    call.open_out_option(options)?;
    add_key_identifiers(call, &mut extensions, ca.as_ref())?;

    if !is_v3 {
        call.print_stderr(if ca.is_some() {
            "Getting CA Private Key"
        } else {
            "Getting Private key"
        });
    }
    let (file, name) = match options.get("CA") {
        Some(file) => (options.get("CAkey").or(Some(file)), "CA Private Key"),
        None => (self_signing_key, "Private key"),
    };
    let passphrase = call.resolve_passphrase(options.get("passin"))?;
    let source = KeyFile {
        file,
        form: options.get("CAkeyform"),
        is_public: false,
        passphrase,
        name,
    };
    let key = call.read_signing_key(source, module)?;
    let (serial, serial_file) = choose_serial(call, options)?;
    // Recorded attempts have this job even without a CA, so it can't be skipped.
    let is_ca_key = call.is_private_half(&key, &ca.as_ref().unwrap_or(&request).public_key.0)?;
    if ca.is_some() && !is_ca_key {
        return Err(call.reject_key_mismatch());
    }
    let key = call.use_key(key, options)?;

    let issuer = ca.as_ref().unwrap_or(&request).subject.clone();
    let issuance = call.issuance(issuer, serial.clone(), days);
    let certificate = call.sign(Template {
        key,
        digest_bits: digest_bits(options),
        subject: request.subject,
        public_key: ca.is_some().then_some(request.public_key),
        issuance: Some(issuance),
        extensions,
    })?;
    if let Some(file) = serial_file {
        let contents = format!("{}\n", to_hex(&serial).to_uppercase());
        call.write_file(&file, contents.as_bytes())?;
    }
    Ok(certificate)
}

/// Returns `true` if `-copy_extensions` says to keep the extensions that the CSR requests.
fn copies_extensions(call: &mut Call, options: &Options) -> Result<bool, Stop> {
    let Some(value) = options.get("copy_extensions") else {
        return Ok(false);
    };
    let should_copy = match value.to_ascii_lowercase().as_str() {
        "copy" | "copyall" => true,
        "none" => false,
        _ => return Err(call.fail(&format!("Invalid extension copy option: {value}"))),
    };
    if !options.has("req") {
        call.print_stderr(
            "Warning: ignoring -copy_extensions since neither -x509toreq nor -req is given",
        );
    }
    Ok(should_copy)
}

/// Returns the extensions that `request` asks for, followed by `configured`, which override them.
fn with_requested_extensions(
    call: &mut Call,
    request: &Certificate,
    configured: Vec<(bool, Extension)>,
) -> Result<Vec<(bool, Extension)>, Stop> {
    let mut extensions = Vec::new();
    for (is_critical, extension) in &request.extensions {
        match extension {
            Extension::SubjectKey(_) | Extension::AuthorityKey(_) => {}
            Extension::Other(oid) => {
                return Err(call.report_unsupported(&format!("with the extension {oid}")));
            }
            _ => set_extension(&mut extensions, (*is_critical, extension.clone())),
        }
    }
    for extension in configured {
        set_extension(&mut extensions, extension);
    }
    Ok(extensions)
}

/// Returns the extensions from `-extfile` as `(is_critical, extension)` pairs.
fn read_extensions(call: &mut Call, options: &Options) -> Result<Vec<(bool, Extension)>, Stop> {
    match (options.get("extfile"), options.get("extensions")) {
        (Some(file), section) => {
            Config::load(call, file)?.extensions(call, section.unwrap_or(DEFAULT_SECTION))
        }
        (None, Some(_)) if call.is_v3() => {
            call.print_stderr("Warning: ignoring -extensions option without -extfile");
            Ok(Vec::new())
        }
        (None, Some(_)) => Err(call.report_unsupported("-extensions without -extfile")),
        (None, None) => Ok(Vec::new()),
    }
}

/// Adds the key identifiers that OpenSSL 3.2 includes by default, and fills in the CA's.
fn add_key_identifiers(
    call: &mut Call,
    extensions: &mut Vec<(bool, Extension)>,
    ca: Option<&Certificate>,
) -> Result<(), Stop> {
    let needs_ca_key_id = extensions
        .iter()
        .any(|(_, extension)| matches!(extension, Extension::AuthorityKey(_)));
    if needs_ca_key_id && ca.is_some_and(|ca| ca.subject_key().is_none()) {
        return Err(call.report_unsupported(
            "with authorityKeyIdentifier for a CA that has no subjectKeyIdentifier",
        ));
    }

    if call.is_v3() {
        let mut identifiers = vec![Extension::SubjectKey(Bytes::default())];
        if ca.is_some() {
            identifiers.push(Extension::AuthorityKey(Bytes::default()));
        }
        for identifier in identifiers {
            if extensions
                .iter()
                .all(|(_, existing)| *existing != identifier)
            {
                extensions.push((false, identifier));
            }
        }
    }

    if let Some(ca_key_id) = ca.and_then(Certificate::subject_key) {
        for (_, extension) in extensions {
            if let Extension::AuthorityKey(id) = extension {
                id.clone_from(ca_key_id);
            }
        }
    }
    Ok(())
}

/// Returns the new certificate's serial number, plus the path of the CA's serial file if one was
/// used. The serial file holds the last number issued, so the caller must update it.
fn choose_serial(call: &mut Call, options: &Options) -> Result<(Vec<u8>, Option<String>), Stop> {
    if let Some(serial) = call.explicit_serial(options)? {
        return Ok((serial, None));
    }
    let Some(ca) = options.get("CA") else {
        return Ok((call.random_serial(), None));
    };

    let file = match options.get("CAserial") {
        Some(file) => file.to_owned(),
        None => format!("{}.srl", ca.rsplit_once('.').map_or(ca, |(stem, _)| stem)),
    };
    let next_serial = call
        .read(&file)
        .map(|bytes| from_hex(String::from_utf8_lossy(&bytes).trim()).and_then(increment));
    match next_serial {
        Ok(Some(serial)) => Ok((serial, Some(file))),
        Ok(None) => Err(call.fail(&format!("unable to load number from {file}"))),
        Err(_) if options.has("CAcreateserial") => Ok((call.random_serial(), Some(file))),
        Err(_) if call.is_v3() && !options.has("CAserial") => Ok((call.random_serial(), None)),
        Err(error) => Err(call.fail(&messages::open_error_with_summary(&file, "r", error))),
    }
}

/// Adds one to a big-endian number. Returns `None` if `number` is empty.
fn increment(mut number: Vec<u8>) -> Option<Vec<u8>> {
    if number.is_empty() {
        return None;
    }
    for byte in number.iter_mut().rev() {
        *byte = byte.wrapping_add(1);
        if *byte != 0 {
            return Some(number);
        }
    }
    Some([&[1], &number[..]].concat())
}

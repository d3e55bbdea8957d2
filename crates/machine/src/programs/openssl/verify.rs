//! `openssl verify`, which checks the chain from a certificate to a trusted root
//! (`docs/reference/host.md` §7.5 and 7.6).

use dojo_base::{
    crypto::x509::{Certificate, Chain, ChainError, Extension, Kind, Task, TaskOutput},
    event::ToolEvent,
    reason::Reason,
};

use super::{
    call::{Call, Stop},
    describe::{self, NameStyle},
    messages,
    options::OptionSpec,
};

pub(super) const VERIFY: OptionSpec = OptionSpec {
    command: "verify",
    with_value: "CAfile attime purpose untrusted",
    flags: "verbose",
    operands_are_files: true,
    options_after_operands: false,
    unknown_message: "",
    usage: "usage: verify [-verbose] [-CApath path] [-CAfile file] [-purpose purpose] [-crl_check] \
            cert1 cert2 ...",
};

/// The exit status if any certificate fails verification.
const FAILED: i32 = 2;

/// The OpenSSL 1.0.2 error code for an invalid CA certificate. OpenSSL 3 uses a different code.
const V1_INVALID_CA: u8 = 24;

/// The OIDs of the extended key usage and Netscape certificate type extensions. Both limit a
/// certificate's purposes, and the simulator can't read either.
const PURPOSE_EXTENSIONS: [&str; 2] = ["2.5.29.37", "2.16.840.1.113730.1.1"];

pub(super) fn verify(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&VERIFY)?;
    let now = match options.get("attime").map(str::parse) {
        None => call.start_time(),
        Some(Ok(seconds)) => seconds,
        Some(Err(_)) => return Err(call.unknown_argument(&VERIFY, "-attime")),
    };
    if let Some(purpose) = options.all("purpose").find(|name| *name != "sslserver") {
        return Err(call.report_unsupported(&format!("-purpose {purpose}")));
    }
    let for_tls_server = options.has("purpose");
    let trusted = load_bundle(call, options.get("CAfile"))?;
    let untrusted = load_bundle(call, options.get("untrusted"))?;

    let mut all_valid = true;
    for file in options.input_files() {
        let certificate = match call.read_certificate(file, true, "certificate file") {
            Err(Stop::Ended(_)) => {
                all_valid = false;
                continue;
            }
            result => Box::new(result?),
        };
        let task = Task::Check {
            certificate: certificate.clone(),
            trusted: trusted.clone(),
            untrusted: untrusted.clone(),
            now,
            for_tls_server,
        };
        let chain = TaskOutput::chain(&call.job(task.into_job())?);
        if let Some(algorithm) = &chain.unsupported_algorithm {
            return Err(
                call.report_unsupported(&format!("with the signature algorithm {algorithm}"))
            );
        }
        let mut candidates = trusted.iter().chain(&untrusted).chain([&*certificate]);
        if for_tls_server
            && candidates
                .any(|link| chain.subjects.contains(&link.subject) && limits_purposes(link))
        {
            return Err(call.report_unsupported("-purpose with extendedKeyUsage or nsCertType"));
        }
        all_valid &= report(call, file.unwrap_or("stdin"), &chain);
    }

    if all_valid {
        Ok(())
    } else {
        Err(Stop::Ended(FAILED))
    }
}

fn limits_purposes(certificate: &Certificate) -> bool {
    certificate.extensions.iter().any(|(_, extension)| {
        matches!(extension, Extension::Other(oid) if PURPOSE_EXTENSIONS.contains(&oid.as_str()))
    })
}

/// Reads the certificates in a `-CAfile` or `-untrusted` bundle. Fails if the bundle has no
/// certificates. Returns an empty list if `file` is `None`.
fn load_bundle(call: &mut Call, file: Option<&str>) -> Result<Vec<Certificate>, Stop> {
    let Some(file) = file else {
        return Ok(Vec::new());
    };
    match call.read_all(Some(file), Kind::Certificate, true)? {
        Ok(certificates) if !certificates.is_empty() => Ok(certificates),
        Ok(_) => Err(call.fail(&format!("Error loading file {file}"))),
        Err(error) => Err(call.fail(&format!(
            "Error loading file {file}\n{}",
            messages::bundle_open_error(file, error)
        ))),
    }
}

/// Prints one certificate's verification result and emits a matching tool event. Returns `true` if
/// the machine's OpenSSL version accepts the chain.
fn report(call: &mut Call, file: &str, chain: &Chain) -> bool {
    let is_v3 = call.is_v3();
    let errors: String = chain
        .errors
        .iter()
        .map(|(depth, error)| {
            let name = chain
                .subjects
                .get(*depth)
                .map(|name| describe::name(name, NameStyle::Spaced.or_v3(is_v3)));
            let (code, message) = describe_error(*error, is_v3);
            format!(
                "{}\nerror {code} at {depth} depth lookup:{message}\n",
                name.unwrap_or_default()
            )
        })
        .collect();

    // OpenSSL 1.0.2 reports these errors but still accepts the certificate.
    let is_tolerated = |error: ChainError| {
        !is_v3
            && matches!(
                error,
                ChainError::Expired
                    | ChainError::SelfSigned
                    | ChainError::InvalidCa
                    | ChainError::PathTooLong
                    | ChainError::WrongPurpose
            )
    };
    let is_valid = chain.errors.iter().all(|(_, error)| is_tolerated(*error));
    if is_valid {
        call.print_stdout(&format!("{file}: {errors}OK\n"));
    } else if is_v3 {
        call.print_stderr(&format!("{errors}error {file}: verification failed"));
    } else {
        call.print_stdout(&format!("{file}: {errors}"));
    }

    let event = match (&chain.errors[..], chain.subjects.last()) {
        ([], Some(root)) => ToolEvent::ChainVerified {
            root: root.common_name().to_owned(),
            length: chain.subjects.len(),
        },
        _ => ToolEvent::failed("openssl", "verify", Reason::BrokenChain),
    };
    call.context.console.report(event);
    is_valid
}

/// Returns OpenSSL's numeric code and message for a certificate chain error. OpenSSL 3 prints a
/// space before the message, so the returned text starts with a space in that version.
fn describe_error(error: ChainError, is_v3: bool) -> (u8, String) {
    let message = match error {
        ChainError::NoIssuer => "unable to get issuer certificate",
        ChainError::BadSignature => "certificate signature failure",
        ChainError::NotYetValid => "certificate is not yet valid",
        ChainError::Expired => "certificate has expired",
        ChainError::SelfSigned => "self-signed certificate",
        ChainError::UntrustedRoot => "self-signed certificate in certificate chain",
        ChainError::NoLocalIssuer => "unable to get local issuer certificate",
        ChainError::PathTooLong => "path length constraint exceeded",
        ChainError::WrongPurpose if is_v3 => "unsuitable certificate purpose",
        ChainError::WrongPurpose => "unsupported certificate purpose",
        ChainError::NoCertificateSigning => "key usage does not include certificate signing",
        ChainError::InvalidCa => "invalid CA certificate",
    };
    match (is_v3, error) {
        (true, _) => (error as u8, format!(" {message}")),
        (false, ChainError::InvalidCa) => (V1_INVALID_CA, message.to_owned()),
        (false, _) => (error as u8, message.replace('-', " ")),
    }
}

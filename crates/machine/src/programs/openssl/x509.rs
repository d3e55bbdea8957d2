//! `x509`: signs a certificate request, or shows a certificate (`docs/reference/host.md` 7.3 and 7.4).

use dojo_base::{
    bytes::{Bytes, from_hex, to_hex},
    crypto::{
        Form,
        x509::{Certificate, Extension, Template},
    },
};

use super::{
    call::{Call, Key, KeyFile, Stop},
    certificates::{digest_bits, pem},
    describe::{self, Style},
    keys::is_pem,
    messages,
    options::{Known, Options},
    signing::digest,
};

const X509: Known = Known {
    values: "CA CAkey CAkeyform CAserial checkend days extfile in inform key out outform passin set_serial signkey",
    flags: "CAcreateserial dates enddate fingerprint hash issuer issuer_hash md5 modulus noout pubkey req serial sha1 \
            sha256 sha384 sha512 startdate subject subject_hash text",
    others: "CAform addtrust alias certopt clrext copy_extensions email engine ext extensions force_pubkey keyform \
             nameopt new ocsp_uri ocspid purpose sha224 subj trustout x509toreq",
    is_mixed: true,
    unknown: "unknown option {}",
    usage: "usage: x509 args",
};

/// Runs `x509`.
pub(super) fn x509(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&X509)?;
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&X509, operand));
    }
    let certificate = match options.has("req") {
        true => sign(call, &options)?,
        false => call.read_certificate(
            options.get("in"),
            is_pem(options.get("inform")),
            "Certificate",
        )?,
    };
    if !options.has("req") && (options.has("CA") || options.has("signkey")) {
        return Err(call.report_unsupported("for re-signing an existing certificate"));
    }
    call.open_out(&options)?;
    let is_3 = call.is_3();
    let shown: String = options
        .given
        .iter()
        .filter_map(|(name, _)| show(name, &certificate, &options, is_3))
        .collect();
    let Some(seconds) = options.get("checkend") else {
        call.write_certificate(&shown, &certificate, &options);
        return Ok(());
    };
    let then =
        (call.started().unix_micros() / 1_000_000).saturating_add(seconds.parse().unwrap_or(0));
    let expires = certificate
        .issuance
        .is_some_and(|issuance| issuance.not_after <= then);
    call.write(
        format!(
            "{shown}Certificate will {}expire\n",
            if expires { "" } else { "not " }
        )
        .as_bytes(),
    );
    if expires { Err(Stop::Ended(1)) } else { Ok(()) }
}

/// Returns what an option shows of a certificate.
fn show(option: &str, certificate: &Certificate, options: &Options, is_3: bool) -> Option<String> {
    let issuance = certificate.issuance.as_ref()?;
    let name = |name| {
        format!(
            "{}{}",
            if is_3 { "" } else { " " },
            describe::name(name, Style::Slashes.or_3(is_3))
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
        "modulus" => format!("Modulus={}\n", to_hex(&certificate.number.0).to_uppercase()),
        "pubkey" => pem("PUBLIC KEY", &certificate.public_key.0),
        "text" => describe::text(certificate, is_3),
        "fingerprint" => {
            let mut names = options.given.iter().rev().map(|(name, _)| name.as_str());
            let named = names.find(|name| name.starts_with("sha") || *name == "md5");
            let bytes = named.and_then(|name| digest(name, &certificate.der.0));
            let pairs = describe::pairs(bytes.as_ref().unwrap_or(&certificate.fingerprint.0))
                .to_uppercase();
            let label = named.map_or("SHA1".to_owned(), |name| {
                if is_3 {
                    name.into()
                } else {
                    name.to_uppercase()
                }
            });
            format!("{label} Fingerprint={pairs}\n")
        }
        _ => return None,
    })
}

/// Makes a certificate of the request.
fn sign(call: &mut Call, options: &Options) -> Result<Certificate, Stop> {
    let (days, is_3, own_key) = (
        call.days(options)?,
        call.is_3(),
        options.get("signkey").or(options.get("key")),
    );
    if options.has("sha1") || options.has("md5") {
        return Err(call.report_unsupported("-req with this digest"));
    }
    let has_key = options.has("CA") || own_key.is_some();
    if !has_key && !is_3 {
        return Err(call.fail("We need a private key to sign with"));
    }
    let request = call.read_request(options)?;
    if !request.is_self_signed {
        let what = if is_3 {
            "Certificate request self-signature did not match the contents"
        } else {
            "Signature did not match the certificate request"
        };
        return Err(call.fail(what));
    }
    call.say(if is_3 {
        "Certificate request self-signature ok"
    } else {
        "Signature ok"
    });
    call.say(&format!(
        "subject={}",
        describe::name(&request.subject, Style::Slashes.or_3(is_3))
    ));
    if !has_key {
        return Err(call.fail(
            "We need a private key to sign with, use -key or -CAkey or -CA with private key",
        ));
    }
    let ca = options
        .get("CA")
        .map(|file| call.read_certificate(Some(file), true, "CA Certificate"))
        .transpose()?;
    call.open_out(options)?;
    let extensions = extensions(call, options, ca.as_ref())?;
    if !is_3 {
        call.say(if ca.is_some() {
            "Getting CA Private Key"
        } else {
            "Getting Private key"
        });
    }
    let (file, name) = match options.get("CA") {
        Some(file) => (options.get("CAkey").or(Some(file)), "CA Private Key"),
        None => (own_key, "Private key"),
    };
    let (form, passphrase) = (
        options.get("CAkeyform"),
        call.given_passphrase(options.get("passin"))?,
    );
    let Key { bytes: key, .. } = call.read_key(KeyFile {
        file,
        form,
        is_public: false,
        passphrase,
        name,
    })?;
    let (serial, serial_file) = serial(call, options)?;
    let public = call.key_file(key.clone(), Form::Public { pem: false })?;
    if ca.as_ref().is_some_and(|ca| ca.public_key.0 != public) {
        return Err(call.mismatch());
    }
    let issuance = Some(call.issuance(
        ca.as_ref().unwrap_or(&request).subject.clone(),
        serial.clone(),
        days,
    ));
    let (subject, public_key) = (request.subject, ca.map(|_| request.public_key));
    let signed = call.sign(Template {
        key,
        digest_bits: digest_bits(options),
        subject,
        public_key,
        issuance,
        extensions,
    })?;
    if let Some(file) = serial_file {
        call.write_file(
            &file,
            format!("{}\n", to_hex(&serial).to_uppercase()).as_bytes(),
        )?;
    }
    Ok(signed)
}

/// Returns the extensions of `-extfile`. Version 3.2 adds the identifiers of the keys.
fn extensions(
    call: &mut Call,
    options: &Options,
    ca: Option<&Certificate>,
) -> Result<Vec<(bool, Extension)>, Stop> {
    let mut extensions = Vec::new();
    if let Some(file) = options.get("extfile") {
        let bytes = call
            .read(file)
            .map_err(|_| call.fail(&format!("error loading the config file '{file}'")))?;
        let text = String::from_utf8_lossy(&bytes);
        let lines = text
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty() && !line.starts_with('#'));
        call.add_extensions(&mut extensions, lines)?;
    }
    let ids = [
        Some(Extension::SubjectKey(Bytes::default())),
        ca.map(|_| Extension::AuthorityKey(Bytes::default())),
    ];
    for id in ids.into_iter().flatten().filter(|_| call.is_3()) {
        if extensions.iter().all(|(_, other)| *other != id) {
            extensions.push((false, id));
        }
    }
    for (_, extension) in &mut extensions {
        if let (Extension::AuthorityKey(id), Some(own)) =
            (extension, ca.and_then(Certificate::subject_key))
        {
            id.clone_from(own);
        }
    }
    Ok(extensions)
}

/// Returns the serial number, and the file that keeps it. That file has the number of the last certificate.
fn serial(call: &mut Call, options: &Options) -> Result<(Vec<u8>, Option<String>), Stop> {
    let given = call.given_serial(options)?;
    let Some(ca) = options.get("CA").filter(|_| given.is_none()) else {
        return Ok((given.unwrap_or_else(|| call.random_serial()), None));
    };
    let beside = || format!("{}.srl", ca.rsplit_once('.').map_or(ca, |(stem, _)| stem));
    let file = options.get("CAserial").map_or_else(beside, str::to_owned);
    match call
        .read(&file)
        .map(|bytes| from_hex(String::from_utf8_lossy(&bytes).trim()).and_then(next))
    {
        Ok(Some(serial)) => Ok((serial, Some(file))),
        Ok(None) => Err(call.fail(&format!("unable to load number from {file}"))),
        Err(_) if options.has("CAcreateserial") => Ok((call.random_serial(), Some(file))),
        Err(_) if call.is_3() && !options.has("CAserial") => Ok((call.random_serial(), None)),
        Err(error) => Err(call.fail(&messages::not_opened_in_words(&file, "r", error))),
    }
}

/// Returns the next number; `None` for no digits.
fn next(mut number: Vec<u8>) -> Option<Vec<u8>> {
    number.first()?;
    for byte in number.iter_mut().rev() {
        *byte = byte.wrapping_add(1);
        if *byte != 0 {
            return Some(number);
        }
    }
    Some([&[1], &number[..]].concat())
}

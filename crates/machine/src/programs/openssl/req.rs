//! `req`: makes a certificate request or a self-signed certificate, or shows a request (`docs/reference/host.md` 7.2).

use dojo_base::{
    bytes::{Bytes, to_hex},
    crypto::{
        Form, KeyKind, Search,
        x509::{Certificate, Extension, Template},
    },
};

use super::{
    call::{Call, KeyFile, Stop},
    certificates::{digest_bits, pem},
    describe::{self, Style},
    keys,
    options::{Known, Options},
    subject::subject,
};

const REQ: Known = Known {
    values: "addext days extensions in inform key keyform keyout newkey out outform passin passout pkeyopt set_serial subj",
    flags: "batch modulus new nodes noenc noout pubkey sha256 sha384 sha512 subject text utf8 verify x509",
    others: "CA CAkey config engine md5 multivalue-rdn nameopt newhdr rand reqexts reqopt sha1 sha224 sigopt verbose",
    is_mixed: true,
    unknown: "unknown option {}",
    usage: "req [options] <infile >outfile",
};

/// Runs `req`.
pub(super) fn req(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&REQ)?;
    let newer = ["addext", "noenc"]
        .into_iter()
        .find(|name| options.has(name) && !call.is_3());
    if let Some(wrong) = options
        .operands
        .first()
        .cloned()
        .or(newer.map(|name| format!("-{name}")))
    {
        return Err(call.unknown_argument(&REQ, &wrong));
    }
    let is_new =
        options.has("new") || options.has("newkey") || options.has("x509") && !options.has("in");
    let made = match (is_new, options.has("x509")) {
        (true, _) => make(call, &options)?,
        (false, true) => return Err(call.report_unsupported("-x509 -in")),
        (false, false) => call.read_request(&options)?,
    };
    if options.has("verify") {
        call.say(match (made.is_self_signed, call.is_3()) {
            (true, true) => "Certificate request self-signature verify OK",
            (false, true) => "Certificate request self-signature verify failure",
            (true, false) => "verify OK",
            (false, false) => "verify failure",
        });
    }
    call.open_out(&options)?;
    let is_3 = call.is_3();
    let parts = [
        ("pubkey", pem("PUBLIC KEY", &made.public_key.0)),
        ("text", describe::text(&made, is_3)),
        (
            "subject",
            format!(
                "subject={}\n",
                describe::name(&made.subject, Style::Slashes.or_3(is_3))
            ),
        ),
        (
            "modulus",
            format!("Modulus={}\n", to_hex(&made.number.0).to_uppercase()),
        ),
    ];
    let shown: String = parts
        .into_iter()
        .filter(|(option, _)| options.has(option))
        .map(|(_, text)| text)
        .collect();
    call.write_certificate(&shown, &made, &options);
    Ok(())
}

fn make(call: &mut Call, options: &Options) -> Result<Certificate, Stop> {
    let (days, is_certificate) = (call.days(options)?, options.has("x509"));
    if options.has("days") && !is_certificate && call.is_3() {
        call.say("Ignoring -days without -x509; not generating a certificate");
    }
    let mut extensions = vec![
        (false, Extension::SubjectKey(Bytes::default())),
        (false, Extension::AuthorityKey(Bytes::default())),
        (
            call.is_3(),
            Extension::Constraints {
                is_ca: true,
                path_length: None,
            },
        ),
    ];
    match options.get("extensions") {
        _ if options.has("addext") && !is_certificate => {
            return Err(call.report_unsupported("-addext without -x509"));
        }
        Some(section) if section != "v3_ca" => {
            return Err(call.report_unsupported(&format!("-extensions {section}")));
        }
        _ => call.add_extensions(&mut extensions, options.all("addext"))?,
    }
    let serial = call
        .given_serial(options)?
        .unwrap_or_else(|| call.random_serial());
    let key = match options.get("key") {
        Some(file) => {
            let (form, passphrase) = (
                options.get("keyform"),
                call.given_passphrase(options.get("passin"))?,
            );
            call.read_key(KeyFile {
                file: Some(file),
                form,
                is_public: false,
                passphrase,
                name: "Private Key",
            })?
            .bytes
        }
        None => new_key(call, options)?,
    };
    let subject = subject(call, options)?;
    let issuance = is_certificate.then(|| call.issuance(subject.clone(), serial, days));
    call.sign(Template {
        key,
        digest_bits: digest_bits(options),
        subject,
        public_key: None,
        issuance,
        extensions,
    })
}

/// Makes the key of `-newkey`, and writes it to the file of `-keyout`.
fn new_key(call: &mut Call, options: &Options) -> Result<Bytes, Stop> {
    let asked = options.get("newkey").unwrap_or("rsa");
    let setting = |name: &str| {
        options
            .all("pkeyopt")
            .find_map(|setting| setting.strip_prefix(name))
    };
    let rsa = |bits: &str| {
        bits.parse()
            .ok()
            .filter(|bits| Search::is_offered(*bits))
            .map(KeyKind::Rsa)
    };
    let kind = match asked.to_ascii_lowercase().as_str() {
        "rsa" => rsa(setting("rsa_keygen_bits:").unwrap_or("2048")),
        "ec" => setting("ec_paramgen_curve:").and_then(keys::curve),
        other => rsa(other.trim_start_matches("rsa:")),
    };
    let Some(kind) = kind else {
        return Err(call.report_unsupported(&format!("-newkey {asked} with these options")));
    };
    let (file, given) = (
        options.get("keyout").unwrap_or("privkey.pem"),
        call.given_passphrase(options.get("passout"))?,
    );
    if !call.is_3() {
        call.say(&match kind {
            KeyKind::Rsa(bits) => format!("Generating a {bits} bit RSA private key"),
            KeyKind::P256 => "Generating a 256 bit EC private key".to_owned(),
            KeyKind::P384 => "Generating a 384 bit EC private key".to_owned(),
        });
    }
    let key = keys::new_key(call, kind)?;
    if !call.is_3() {
        call.say(&format!("writing new private key to '{file}'"));
    }
    let form = match given {
        _ if options.has("nodes") || options.has("noenc") => Form::Pkcs8 { pem: true },
        Some(passphrase) => call.protected(passphrase),
        None => match call.ask_pem_passphrase()? {
            Ok(passphrase) => call.protected(passphrase),
            Err(why) => return Err(call.fail(&why)),
        },
    };
    let text = call.key_file(key.clone(), form)?;
    call.write_private(file, &text)?;
    call.say("-----");
    Ok(key)
}

//! `openssl req`, which creates a certificate signing request (CSR) or a self-signed certificate,
//! or displays an existing CSR (`docs/reference/host.md` §7.2).

use dojo_base::{
    bytes::{Bytes, to_hex},
    crypto::{
        KeyFormat, KeyKind, RsaKeySearch,
        x509::{Certificate, Extension, Template},
    },
};

use super::{
    alt_names,
    call::{Call, Stop},
    certificates::{digest_bits, pem, split_extension},
    config::Config,
    describe::{self, NameStyle},
    key_io::KeyFile,
    keygen,
    modules::Module,
    options::{OptionSpec, Options},
    signing_key::SigningKey,
    subject::{Field, configured_fields, read_subject},
};

pub(super) const REQ: OptionSpec = OptionSpec {
    command: "req",
    with_value: "addext config days engine extensions in inform key keyform keyout newkey out \
                 outform passin passout pkeyopt provider provider-path set_serial subj",
    flags: "batch modulus new nodes noenc noout pubkey sha256 sha384 sha512 subject text utf8 \
            verify x509",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "unknown option {}",
    usage: "req [options] <infile >outfile",
};

/// The `openssl req` options that OpenSSL 3 accepts but 1.0.2 doesn't.
const V3_OPTIONS: [&str; 2] = ["addext", "noenc"];

pub(super) fn req(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&REQ)?;
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&REQ, operand));
    }
    if !call.is_v3()
        && let Some(name) = V3_OPTIONS.into_iter().find(|name| options.has(name))
    {
        return Err(call.unknown_argument(&REQ, &format!("-{name}")));
    }

    let module = call.load_module(&options)?;
    let config = options
        .get("config")
        .map(|file| Config::load(call, file))
        .transpose()?;
    let fields = config
        .as_ref()
        .map(|config| configured_fields(call, config))
        .transpose()?;
    let extensions = collect_extensions(call, &options, config.as_ref())?;

    let request = if is_new(&options) {
        create(call, &options, module, fields.as_deref(), extensions)?
    } else if options.has("x509") {
        return Err(call.report_unsupported("-x509 -in"));
    } else {
        call.read_request(&options)?
    };
    if options.has("verify") {
        call.print_stderr(match (request.is_self_signed, call.is_v3()) {
            (true, true) => "Certificate request self-signature verify OK",
            (false, true) => "Certificate request self-signature verify failure",
            (true, false) => "verify OK",
            (false, false) => "verify failure",
        });
    }

    call.open_out_option(&options)?;
    let is_v3 = call.is_v3();
    let mut preamble = String::new();
    if options.has("pubkey") {
        preamble += &pem("PUBLIC KEY", &request.public_key.0);
    }
    if options.has("text") {
        preamble += &describe::text(&request, is_v3);
    }
    if options.has("subject") {
        let subject = describe::name(&request.subject, NameStyle::Slashes.or_v3(is_v3));
        preamble += &format!("subject={subject}\n");
    }
    if options.has("modulus") {
        preamble += &format!(
            "Modulus={}\n",
            to_hex(&request.public_value.0).to_uppercase()
        );
    }
    call.write_certificate(&preamble, &request, &options);
    Ok(())
}

fn is_new(options: &Options) -> bool {
    options.has("new") || options.has("newkey") || (options.has("x509") && !options.has("in"))
}

/// Returns the new CSR's or certificate's extensions as `(is_critical, extension)` pairs.
fn collect_extensions(
    call: &mut Call,
    options: &Options,
    config: Option<&Config>,
) -> Result<Vec<(bool, Extension)>, Stop> {
    let is_certificate = options.has("x509");
    if options.has("extensions") && !is_certificate {
        return Err(call.report_unsupported("-extensions without -x509"));
    }
    if options.has("addext") && !is_new(options) {
        return Err(call.report_unsupported("-addext for an existing request"));
    }
    let is_alt_name = |line: &&str| split_extension(line).0 == alt_names::NAME;
    if let Some(line) = options.all("addext").filter(is_alt_name).nth(1) {
        return Err(call.usage_error(&format!(
            "Duplicate extension: {line}\nreq: Use -help for summary."
        )));
    }

    let subject_key = Extension::SubjectKey(Bytes::default());
    let mut extensions = match (config, options.get("extensions")) {
        (Some(config), Some(section)) => config.extensions(call, section)?,
        (Some(_), None) => Vec::new(),
        (None, _) if !is_certificate => Vec::new(),
        // These come from the system's configuration file.
        (None, None | Some("v3_ca")) => vec![
            (false, subject_key.clone()),
            (false, Extension::AuthorityKey(Bytes::default())),
            (
                call.is_v3(),
                Extension::Constraints {
                    is_ca: true,
                    path_length: None,
                },
            ),
        ],
        (None, Some(section)) => {
            return Err(call.report_unsupported(&format!("-extensions {section} without -config")));
        }
    };
    let summary = "Error checking extensions defined using -addext";
    call.add_extensions(&mut extensions, options.all("addext"), None, summary)?;
    if !is_certificate {
        let is_issuer = |(_, it): &(bool, Extension)| matches!(it, Extension::AuthorityKey(_));
        if extensions.iter().any(is_issuer) {
            return Err(call.report_unsupported("with authorityKeyIdentifier in a request"));
        }
    } else if call.is_v3() && extensions.iter().all(|(_, other)| *other != subject_key) {
        extensions.push((false, subject_key));
    }
    Ok(extensions)
}

/// Creates a CSR, or a self-signed certificate if `-x509` is given.
fn create(
    call: &mut Call,
    options: &Options,
    module: Option<Module>,
    fields: Option<&[Field]>,
    extensions: Vec<(bool, Extension)>,
) -> Result<Certificate, Stop> {
    let days = call.days(options)?;
    let is_certificate = options.has("x509");
    if options.has("days") && !is_certificate && call.is_v3() {
        call.print_stderr("Ignoring -days without -x509; not generating a certificate");
    }

    let serial = call
        .explicit_serial(options)?
        .unwrap_or_else(|| call.random_serial());
    let key = match options.get("key") {
        Some(file) => {
            let passphrase = call.resolve_passphrase(options.get("passin"))?;
            let source = KeyFile {
                file: Some(file),
                form: options.get("keyform"),
                is_public: false,
                passphrase,
                name: "Private Key",
            };
            call.read_signing_key(source, module)?
        }
        None if module.is_some() => {
            return Err(call.report_unsupported("generating a key with an engine or provider"));
        }
        None => new_key(call, options)?,
    };
    let subject = read_subject(call, options, fields)?;
    let key = call.use_key(key, options)?;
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

/// Generates a key as specified by `-newkey` (RSA-2048 by default), writes it to the `-keyout`
/// file, and returns it.
fn new_key(call: &mut Call, options: &Options) -> Result<SigningKey, Stop> {
    let key_spec = options.get("newkey").unwrap_or("rsa");
    let setting = |name: &str| {
        options
            .all("pkeyopt")
            .find_map(|setting| setting.strip_prefix(name))
    };
    let rsa = |bits: &str| {
        bits.parse()
            .ok()
            .filter(|bits| RsaKeySearch::is_supported_size(*bits))
            .map(KeyKind::Rsa)
    };
    let kind = match key_spec.to_ascii_lowercase().as_str() {
        "rsa" => rsa(setting("rsa_keygen_bits:").unwrap_or("2048")),
        "ec" => setting("ec_paramgen_curve:").and_then(keygen::curve),
        other => rsa(other.trim_start_matches("rsa:")),
    };
    let Some(kind) = kind else {
        return Err(call.report_unsupported(&format!("-newkey {key_spec} with these options")));
    };
    // The default file name comes from the system's configuration file.
    if options.has("config") && !options.has("keyout") {
        return Err(call.report_unsupported("-config without -key or -keyout"));
    }
    let file = options.get("keyout").unwrap_or("privkey.pem");
    let passphrase = call.resolve_passphrase(options.get("passout"))?;

    if !call.is_v3() {
        call.print_stderr(&match kind {
            KeyKind::Rsa(bits) => format!("Generating a {bits} bit RSA private key"),
            KeyKind::P256 => "Generating a 256 bit EC private key".to_owned(),
            KeyKind::P384 => "Generating a 384 bit EC private key".to_owned(),
        });
    }
    let key = keygen::new_key(call, kind)?;
    if !call.is_v3() {
        call.print_stderr(&format!("writing new private key to '{file}'"));
    }

    let form = if options.has("nodes") || options.has("noenc") {
        KeyFormat::Pkcs8 { pem: true }
    } else {
        let passphrase = match passphrase {
            Some(passphrase) => passphrase,
            None => call
                .prompt_pem_passphrase()?
                .map_err(|error| call.fail(&error))?,
        };
        call.encrypted_pkcs8(passphrase)
    };
    let contents = call.encode_key(key.clone(), form)?;
    call.write_private_file(file, &contents)?;
    call.print_stderr("-----");
    Ok(SigningKey::InFile { der: key, kind })
}

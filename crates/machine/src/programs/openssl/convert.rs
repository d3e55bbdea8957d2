//! `openssl rsa` and `openssl pkey`, which convert a key to another format or extract its public
//! key.

use dojo_base::event::ToolEvent;
use dojo_base::{
    bytes::to_hex,
    crypto::{KeyFormat, KeyKind},
};

use super::{
    call::{Call, Stop},
    key_io::KeyFile,
    messages::{self, error_lines},
    options::{OptionSpec, is_pem},
};
use crate::support::wording;

pub(super) const RSA: OptionSpec = OptionSpec {
    command: "rsa",
    with_value: "in out inform outform passin passout",
    flags: "aes256 aes-256-cbc check modulus noout pubin pubout",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "unknown option {}",
    usage: "rsa [options] <infile >outfile",
};

pub(super) const PKEY: OptionSpec = OptionSpec {
    command: "pkey",
    with_value: "in out inform outform passin passout",
    flags: "aes256 aes-256-cbc noout pubin pubout",
    operands_are_files: false,
    options_after_operands: false,
    unknown_message: "Unknown cipher {name}",
    usage: "Usage pkey [options]",
};

/// Runs `openssl rsa`, which converts an RSA key, checks it, or prints its modulus.
pub(super) fn rsa(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&RSA)?;
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&RSA, operand));
    }
    let passphrase = call.resolve_passphrase(options.get("passin"))?;
    let new_passphrase = call.resolve_passphrase(options.get("passout"))?;
    let is_public = options.has("pubin");
    if is_public && options.has("check") {
        return Err(call.fail("Only private keys can be checked"));
    }

    let name = if is_public {
        "Public Key"
    } else {
        "Private Key"
    };
    let file = KeyFile {
        file: options.get("in"),
        form: options.get("inform"),
        is_public,
        passphrase,
        name,
    };
    let key = call.read_key(file)?;
    if !matches!(key.kind, KeyKind::Rsa(_)) {
        return Err(call.fail(&error_lines(&[messages::NOT_AN_RSA_KEY])));
    }

    call.open_output(options.get("out"), |file, error| {
        format!("{file}: {}", wording::linux_error(error))
    })?;
    let mut preamble = String::new();
    if options.has("modulus") {
        preamble += &format!("Modulus={}\n", to_hex(&key.modulus).to_uppercase());
    }
    // `-check` always passes, because an inconsistent key would have failed to load.
    if options.has("check") {
        preamble += "RSA key ok\n";
    }
    if options.has("noout") {
        call.write(preamble.as_bytes());
        return Ok(());
    }

    call.print_stderr("writing RSA key");
    let pem = is_pem(options.get("outform"));
    if is_public || options.has("pubout") {
        report_public_key(call, is_public);
        return call.write_key(&preamble, key.bytes, KeyFormat::Public { pem });
    }

    let encryption = if pem && (options.has("aes256") || options.has("aes-256-cbc")) {
        let passphrase = match new_passphrase {
            Some(passphrase) => passphrase,
            None => call.prompt_pem_passphrase()?.map_err(|error| {
                let details = error_lines(&[messages::NO_NEW_PASSPHRASE]);
                call.fail(&format!("unable to write key\n{error}\n{details}"))
            })?,
        };
        Some(call.encryption(passphrase))
    } else {
        None
    };
    call.restrict_to_owner(options.get("out"));
    let form = call.default_private_form(pem, encryption);
    call.write_key(&preamble, key.bytes, form)
}

/// Runs `openssl pkey`, which converts an RSA or EC key or extracts its public key.
pub(super) fn pkey(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&PKEY)?;
    let passphrase = call.resolve_passphrase(options.get("passin"))?;
    let new_passphrase = call.resolve_passphrase(options.get("passout"))?;
    call.open_output(options.get("out"), |file, _| {
        format!("Can't open output file {file}")
    })?;

    let is_public = options.has("pubin");
    let name = if is_public { "Public Key" } else { "key" };
    let file = KeyFile {
        file: options.get("in"),
        form: options.get("inform"),
        is_public,
        passphrase,
        name,
    };
    let key = call.read_key(file)?;
    let pem = is_pem(options.get("outform"));
    if options.has("noout") {
        return Ok(());
    }
    if is_public || options.has("pubout") {
        report_public_key(call, is_public);
        return call.write_key("", key.bytes, KeyFormat::Public { pem });
    }

    let form = if !pem {
        KeyFormat::Traditional {
            pem: false,
            encryption: None,
        }
    } else if !options.has("aes256") && !options.has("aes-256-cbc") {
        KeyFormat::Pkcs8 { pem: true }
    } else if let Some(passphrase) = new_passphrase {
        call.encrypted_pkcs8(passphrase)
    } else {
        // If the passphrase prompt fails, `pkey` still exits successfully and prints no error.
        let Ok(passphrase) = call.prompt_pem_passphrase()? else {
            return Ok(());
        };
        call.encrypted_pkcs8(passphrase)
    };
    call.restrict_to_owner(options.get("out"));
    call.write_key("", key.bytes, form)
}

/// Reports that a public key was derived from a private key, which proves that the key opens.
fn report_public_key(call: &mut Call, was_public: bool) {
    if !was_public {
        let of = call.name.to_owned();
        call.context
            .console
            .report(ToolEvent::PublicKeyShown { of });
    }
}

//! Keys in other forms: `rsa`, `pkey`.

use dojo_base::{
    bytes::to_hex,
    crypto::{Form, KeyKind},
};

use super::{
    call::{Call, KeyFile, Stop},
    keys::{is_pem, usual_form},
    messages::{self, messages},
    options::Known,
};
use crate::support::wording;

/// Ciphers that only the real OpenSSL has for keys.
const OTHERS: &str = "aes128 aes192 aes-128-cbc aes-192-cbc camellia128 camellia192 camellia256 des des3 engine idea \
                      pvk-none pvk-strong pvk-weak RSAPublicKey_in RSAPublicKey_out seed sgckey text text_pub";

const RSA: Known = Known {
    values: "in out inform outform passin passout",
    flags: "aes256 aes-256-cbc check modulus noout pubin pubout",
    others: OTHERS,
    is_mixed: true,
    unknown: "unknown option {}",
    usage: "rsa [options] <infile >outfile",
};

const PKEY: Known = Known {
    values: "in out inform outform passin passout",
    flags: "aes256 aes-256-cbc noout pubin pubout",
    others: OTHERS,
    is_mixed: false,
    unknown: "Unknown cipher {name}",
    usage: "Usage pkey [options]",
};

/// Shows an RSA key, or writes it in another form.
pub(super) fn rsa(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&RSA)?;
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&RSA, operand));
    }
    let passphrase = call.given_passphrase(options.get("passin"))?;
    let new_passphrase = call.given_passphrase(options.get("passout"))?;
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
        return Err(call.fail(&messages(&[messages::NO_RSA_KEY])));
    }
    call.open(options.get("out"), |file, error| {
        format!("{file}: {}", wording::linux(error))
    })?;
    let mut shown = String::new();
    if options.has("modulus") {
        shown += &format!("Modulus={}\n", to_hex(&key.modulus).to_uppercase());
    }
    // A key whose parts do not fit is not even read.
    if options.has("check") {
        shown += "RSA key ok\n";
    }
    if options.has("noout") {
        call.write(shown.as_bytes());
        return Ok(());
    }
    call.say("writing RSA key");
    let pem = is_pem(options.get("outform"));
    if is_public || options.has("pubout") {
        return call.write_key(&shown, key.bytes, Form::Public { pem });
    }
    let is_protected = pem && (options.has("aes256") || options.has("aes-256-cbc"));
    let encryption = match new_passphrase {
        _ if !is_protected => None,
        Some(given) => Some(call.encryption(given)),
        None => match call.ask_pem_passphrase()? {
            Ok(passphrase) => Some(call.encryption(passphrase)),
            Err(why) => {
                let read_key = messages(&[messages::NO_NEW_PASSPHRASE]);
                return Err(call.fail(&format!("unable to write key\n{why}\n{read_key}")));
            }
        },
    };
    let form = usual_form(call, pem, encryption, options.get("out"));
    call.write_key(&shown, key.bytes, form)
}

/// Writes a key of any kind in another form.
pub(super) fn pkey(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&PKEY)?;
    let passphrase = call.given_passphrase(options.get("passin"))?;
    let new_passphrase = call.given_passphrase(options.get("passout"))?;
    call.open(options.get("out"), |file, _| {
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
        return call.write_key("", key.bytes, Form::Public { pem });
    }
    let form = match new_passphrase {
        _ if !pem => Form::Traditional {
            pem: false,
            encryption: None,
        },
        _ if !options.has("aes256") && !options.has("aes-256-cbc") => Form::Pkcs8 { pem: true },
        Some(given) => call.protected(given),
        None => match call.ask_pem_passphrase()? {
            Ok(passphrase) => call.protected(passphrase),
            // It says no more, and has succeeded.
            Err(_) => return Ok(()),
        },
    };
    call.keep_private(options.get("out"));
    call.write_key("", key.bytes, form)
}

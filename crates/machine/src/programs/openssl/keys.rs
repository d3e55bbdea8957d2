//! New keys: `genrsa`, `genpkey`, `ecparam`.

use dojo_base::{
    bytes::Bytes,
    crypto::{Encryption, Form, Job, JobOutput, KeyKind, Search},
};

use super::{
    call::{Call, Stop},
    messages::{self, messages},
    options::{Known, Options},
};
use crate::support::wording;

/// How often a prime of so many bits at least is checked. Each check is a `+`.
const CHECKS: [(u32, usize); 5] = [(1_300, 2), (850, 3), (650, 4), (550, 5), (450, 6)];

/// The smallest RSA key that `genpkey` makes.
const LEAST_BITS: u32 = 256;

/// The curve P-256, as PEM names it.
const P256: &str = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";
/// The same for P-384.
const P384: &str = "-----BEGIN EC PARAMETERS-----\nBgUrgQQAIg==\n-----END EC PARAMETERS-----\n";
/// Version 3 shows so many checks for each prime.
const CHECKS_OF_3: usize = 65;

const GENRSA: Known = Known {
    values: "out passout rand",
    flags: "aes256 F4 f4",
    others: "3 aes128 aes192 camellia128 camellia192 camellia256 des des3 engine idea seed",
    is_mixed: false,
    unknown: "",
    usage: "usage: genrsa [args] [numbits]",
};

const GENPKEY: Known = Known {
    values: "algorithm out outform pass pkeyopt",
    flags: "aes256 aes-256-cbc",
    others: "aes128 aes192 aes-128-cbc aes-192-cbc des des3 engine genparam paramfile text",
    is_mixed: false,
    unknown: "Unknown cipher {name}",
    usage: "Usage: genpkey [options]",
};

const ECPARAM: Known = Known {
    values: "name out",
    flags: "genkey noout",
    others: "C check conv_form engine in inform list_curves no_seed outform param_enc rand text",
    is_mixed: true,
    unknown: "unknown option {}",
    usage: "ecparam [options] <infile >outfile",
};

/// Returns what is shown of the search for a key: a dot for each candidate, and the checks of a prime that was found
/// for a key of so many bits.
pub(super) fn progress(tested: u32, found: Option<u32>, is_3: bool) -> String {
    let dots = ".".repeat(tested as usize);
    let Some(bits) = found else { return dots };
    let checks = CHECKS
        .iter()
        .find(|(least, _)| bits / 2 >= *least)
        .map_or(0, |(_, checks)| *checks);
    format!(
        "{dots}{}\n",
        "+".repeat(if is_3 { CHECKS_OF_3 } else { checks })
    )
}

/// Makes an RSA key.
pub(super) fn genrsa(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&GENRSA)?;
    let Ok(bits) = options
        .operands
        .first()
        .map_or(Ok(2_048), |bits| bits.parse::<u32>())
    else {
        return Err(call.usage(GENRSA.usage));
    };
    if !Search::is_offered(bits) {
        return Err(call.report_unsupported(&format!("with a key size of {bits} bits")));
    }
    let (file, passphrase) = (
        options.get("out"),
        call.given_passphrase(options.get("passout"))?,
    );
    call.open_out(&options)?;
    call.keep_private(file);
    let is_3 = call.is_3();
    if !is_3 {
        call.say(&format!(
            "Generating RSA private key, {bits} bit long modulus"
        ));
    }
    let key = call.new_rsa_key(bits)?;
    if !is_3 {
        call.say("e is 65537 (0x10001)");
    }
    let passphrase = match passphrase {
        _ if !options.has("aes256") => None,
        None if is_3 => Some(call.ask_pem_passphrase()?.map_err(|why| call.fail(&why))?),
        None => match call.ask_passphrase(file, true)? {
            None => return Err(call.fail(&messages(&[messages::NO_NEW_PASSPHRASE]))),
            asked => asked,
        },
        given => given,
    };
    let encryption = passphrase.map(|passphrase| call.encryption(passphrase));
    let form = usual_form(call, true, encryption, file);
    call.write_key("", key, form)
}

/// Returns the form in which `genrsa` and `rsa` write a private key to a file. That of version 3 is PKCS#8.
pub(super) fn usual_form(
    call: &mut Call,
    pem: bool,
    encryption: Option<Encryption>,
    file: Option<&str>,
) -> Form {
    call.keep_private(file);
    match encryption {
        Some(encryption) if call.is_3() => Form::Protected(encryption),
        None if call.is_3() => Form::Pkcs8 { pem },
        encryption => Form::Traditional { pem, encryption },
    }
}

/// Makes a key of any kind.
pub(super) fn genpkey(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&GENPKEY)?;
    let kind = match options
        .get("algorithm")
        .map(str::to_ascii_uppercase)
        .as_deref()
    {
        None => return Err(call.usage(GENPKEY.usage)),
        Some("RSA") => Kind::Rsa(if call.is_3() { 2_048 } else { 1_024 }),
        Some("EC") => Kind::Ec(None),
        Some("DSA" | "DH" | "HMAC" | "CMAC") => {
            return Err(call.report_unsupported("with this algorithm"));
        }
        Some(_) => {
            let algorithm = options.get("algorithm").unwrap_or_default();
            return Err(call.fail(&format!("Algorithm {algorithm} not found")));
        }
    };
    let kind = kind.with(&options, call)?;
    if let Kind::Rsa(bits) = kind
        && !Search::is_offered(bits)
    {
        return Err(call.report_unsupported(&format!("with a key size of {bits} bits")));
    }
    let passphrase = call.given_passphrase(options.get("pass"))?;
    call.open(options.get("out"), |file, _| {
        format!("Can't open output file {file}")
    })?;
    call.keep_private(options.get("out"));
    let key = match kind {
        Kind::Rsa(bits) => call.new_rsa_key(bits)?,
        Kind::Ec(Some(curve)) => new_key(call, curve)?,
        Kind::Ec(None) => {
            return Err(call.fail(&format!(
                "Error generating key\n{}",
                messages(&[messages::CURVE_MISSING])
            )));
        }
    };
    if !is_pem(options.get("outform")) {
        return call.write_key(
            "",
            key,
            Form::Traditional {
                pem: false,
                encryption: None,
            },
        );
    }
    if !options.has("aes256") && !options.has("aes-256-cbc") {
        return call.write_key("", key, Form::Pkcs8 { pem: true });
    }
    match passphrase.map_or_else(|| call.ask_pem_passphrase(), |given| Ok(Ok(given)))? {
        Ok(passphrase) => call.write_key("", key, call.protected(passphrase)),
        Err(why) => {
            let read_key = messages(&["0907E06F:PEM routines:DO_PK8PKEY:read key:pem_pk8.c:130:"]);
            let failure = call.fail(&format!("Error writing key\n{why}\n{read_key}"));
            if call.is_3() { Err(failure) } else { Ok(()) }
        }
    }
}

/// The kind of a new key.
enum Kind {
    /// With so many bits.
    Rsa(u32),
    /// With its curve, once that is named.
    Ec(Option<KeyKind>),
}

impl Kind {
    /// Follows the options `-pkeyopt`, which must stand behind the algorithm.
    fn with(mut self, options: &Options, call: &mut Call) -> Result<Self, Stop> {
        let mut is_known = false;
        for (name, value) in &options.given {
            is_known |= name == "algorithm";
            if name != "pkeyopt" {
                continue;
            }
            if !is_known {
                return Err(call.usage(&format!("No keytype specified\n{}", GENPKEY.usage)));
            }
            let wrong = match (&mut self, value.split_once(':').unwrap_or((value, ""))) {
                (Self::Rsa(bits), ("rsa_keygen_bits", value)) => match value.parse() {
                    Ok(value) if value >= LEAST_BITS => {
                        *bits = value;
                        continue;
                    }
                    _ => messages(&messages::KEY_BITS),
                },
                (Self::Rsa(_), ("rsa_keygen_pubexp", "65537"))
                | (Self::Ec(_), ("ec_param_enc", "named_curve")) => {
                    continue;
                }
                (Self::Ec(named), ("ec_paramgen_curve", name)) if curve(name).is_some() => {
                    *named = curve(name);
                    continue;
                }
                (Self::Rsa(_), ("rsa_keygen_pubexp", _))
                | (Self::Ec(_), ("ec_param_enc", "explicit")) => {
                    return Err(call.report_unsupported(&format!("-pkeyopt {value}")));
                }
                (Self::Ec(_), ("ec_paramgen_curve", curve)) if is_other_curve(curve) => {
                    return Err(call.report_unsupported(&format!("-pkeyopt {value}")));
                }
                (Self::Ec(_), ("ec_paramgen_curve", _)) => messages(&[messages::NO_CURVE]),
                _ => String::new(),
            };
            return Err(call.fail(format!("parameter setting error\n{wrong}").trim_end()));
        }
        Ok(self)
    }
}

/// Makes a key on a curve.
pub(super) fn ecparam(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&ECPARAM)?;
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&ECPARAM, operand));
    }
    match options.get("name") {
        Some(name) if curve(name).is_some() => {}
        Some("secp256r1") => call.say("using curve name prime256v1 instead of secp256r1"),
        None => return Err(call.report_unsupported("without -name")),
        Some(name) if is_other_curve(name) => {
            return Err(call.report_unsupported(&format!("-name {name}")));
        }
        Some(name) => return Err(call.fail(&format!("unknown curve name ({name})"))),
    }
    call.open(options.get("out"), |file, error| {
        format!("{file}: {}", wording::linux(error))
    })?;
    let kind = options.get("name").and_then(curve).unwrap_or(KeyKind::P256);
    let curve = match kind {
        _ if options.has("noout") => "",
        KeyKind::P384 => P384,
        _ => P256,
    };
    if !options.has("genkey") {
        call.write(curve.as_bytes());
        return Ok(());
    }
    call.keep_private(options.get("out"));
    let key = new_key(call, kind)?;
    call.write_key(
        curve,
        key,
        Form::Traditional {
            pem: true,
            encryption: None,
        },
    )
}

/// Returns the kind of keys on the curve of this name.
pub(super) fn curve(name: &str) -> Option<KeyKind> {
    match name {
        "P-256" | "prime256v1" => Some(KeyKind::P256),
        "P-384" | "secp384r1" => Some(KeyKind::P384),
        _ => None,
    }
}

/// Makes a key of any kind, and returns it in DER.
pub(super) fn new_key(call: &mut Call, kind: KeyKind) -> Result<Bytes, Stop> {
    let seed = match kind {
        KeyKind::Rsa(bits) => return call.new_rsa_key(bits),
        KeyKind::P256 => call.chance("key").to_vec(),
        KeyKind::P384 => [&call.chance("key")[..], &call.chance("rest of key")[..16]].concat(),
    };
    match call.job(Job::NewEcKey(Bytes(seed)))? {
        JobOutput::Made(key) => Ok(key),
        _ => Err(call.fail("Error generating key")),
    }
}

/// Returns true for a curve that only the real OpenSSL has.
fn is_other_curve(name: &str) -> bool {
    ["P-224", "P-521", "secp224r1", "secp256k1", "secp521r1"].contains(&name)
}

/// Returns true where a key is to be written in PEM.
pub(super) fn is_pem(form: Option<&str>) -> bool {
    form.is_none_or(|form| form.starts_with(['P', 'p']))
}

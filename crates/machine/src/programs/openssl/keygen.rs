//! `openssl genrsa`, `openssl genpkey`, and `openssl ecparam`, which generate keys.

use dojo_base::{
    bytes::Bytes,
    crypto::{Job, JobOutput, KeyFormat, KeyKind, RsaKeySearch},
};

use super::{
    call::{Call, Stop},
    messages::{self, error_lines},
    options::{OptionSpec, Options, is_pem},
};
use crate::support::wording;

/// How many primality tests OpenSSL 1.0.2 runs, as `(minimum prime size in bits, test count)`
/// pairs. The progress output shows one `+` per test.
const PRIMALITY_TESTS: [(u32, usize); 5] = [(1_300, 2), (850, 3), (650, 4), (550, 5), (450, 6)];

/// The number of `+` characters that OpenSSL 3 prints for each prime.
const V3_PRIMALITY_TESTS: usize = 65;

/// The smallest RSA key size that `genpkey` accepts, in bits.
const MIN_RSA_BITS: u32 = 256;

const P256_PARAMETERS: &str =
    "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";
const P384_PARAMETERS: &str =
    "-----BEGIN EC PARAMETERS-----\nBgUrgQQAIg==\n-----END EC PARAMETERS-----\n";

pub(super) const GENRSA: OptionSpec = OptionSpec {
    command: "genrsa",
    with_value: "out passout rand",
    flags: "aes256 F4 f4",
    operands_are_files: false,
    options_after_operands: false,
    unknown_message: "",
    usage: "usage: genrsa [args] [numbits]",
};

pub(super) const GENPKEY: OptionSpec = OptionSpec {
    command: "genpkey",
    with_value: "algorithm out outform pass pkeyopt",
    flags: "aes256 aes-256-cbc",
    operands_are_files: false,
    options_after_operands: false,
    unknown_message: "Unknown cipher {name}",
    usage: "Usage: genpkey [options]",
};

pub(super) const ECPARAM: OptionSpec = OptionSpec {
    command: "ecparam",
    with_value: "name out",
    flags: "genkey noout",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "unknown option {}",
    usage: "ecparam [options] <infile >outfile",
};

/// Returns the progress output for one step of RSA key generation: a dot per candidate tested, then
/// plus signs if a prime was found. `found` is the RSA key size in bits if this step found a prime,
/// and `None` otherwise.
pub(super) fn progress_marks(tested: u32, found: Option<u32>, is_v3: bool) -> String {
    let dots = ".".repeat(tested as usize);
    let Some(bits) = found else { return dots };
    let tests = if is_v3 {
        V3_PRIMALITY_TESTS
    } else {
        PRIMALITY_TESTS
            .iter()
            .find(|(min_bits, _)| bits / 2 >= *min_bits)
            .map_or(0, |(_, tests)| *tests)
    };
    format!("{dots}{}\n", "+".repeat(tests))
}

pub(super) fn genrsa(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&GENRSA)?;
    let bits = match options.operands.first() {
        Some(operand) => operand
            .parse()
            .map_err(|_| call.usage_error(GENRSA.usage))?,
        None => 2_048,
    };
    if !RsaKeySearch::is_supported_size(bits) {
        return Err(call.report_unsupported(&format!("with a key size of {bits} bits")));
    }
    let file = options.get("out");
    let passphrase = call.resolve_passphrase(options.get("passout"))?;
    call.open_out_option(&options)?;
    call.restrict_to_owner(file);

    let is_v3 = call.is_v3();
    if !is_v3 {
        call.print_stderr(&format!(
            "Generating RSA private key, {bits} bit long modulus"
        ));
    }
    let key = call.new_rsa_key(bits)?;
    if !is_v3 {
        call.print_stderr("e is 65537 (0x10001)");
    }

    let passphrase = if !options.has("aes256") {
        None
    } else if passphrase.is_some() {
        passphrase
    } else if is_v3 {
        Some(
            call.prompt_pem_passphrase()?
                .map_err(|error| call.fail(&error))?,
        )
    } else {
        let Some(passphrase) = call.prompt_passphrase(file, true)? else {
            return Err(call.fail(&error_lines(&[messages::NO_NEW_PASSPHRASE])));
        };
        Some(passphrase)
    };
    let encryption = passphrase.map(|passphrase| call.encryption(passphrase));
    call.restrict_to_owner(file);
    let form = call.default_private_form(true, encryption);
    call.write_key("", key, form)
}

/// Runs `openssl genpkey`, which generates an RSA or EC key.
pub(super) fn genpkey(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&GENPKEY)?;
    let mut spec = match options
        .get("algorithm")
        .map(str::to_ascii_uppercase)
        .as_deref()
    {
        None => return Err(call.usage_error(GENPKEY.usage)),
        Some("RSA") => KeySpec::Rsa(if call.is_v3() { 2_048 } else { 1_024 }),
        Some("EC") => KeySpec::Ec(None),
        // OpenSSL 3's algorithms depend on its providers, so no name is known to be missing.
        Some(name) if call.is_v3() || ["DSA", "DH", "HMAC", "CMAC"].contains(&name) => {
            return Err(call.report_unsupported("with this algorithm"));
        }
        Some(_) => {
            let algorithm = options.get("algorithm").unwrap_or_default();
            return Err(call.fail(&format!("Algorithm {algorithm} not found")));
        }
    };
    spec.apply_pkeyopts(&options, call)?;
    if let KeySpec::Rsa(bits) = spec
        && !RsaKeySearch::is_supported_size(bits)
    {
        return Err(call.report_unsupported(&format!("with a key size of {bits} bits")));
    }

    let passphrase = call.resolve_passphrase(options.get("pass"))?;
    call.open_output(options.get("out"), |file, _| {
        format!("Can't open output file {file}")
    })?;
    call.restrict_to_owner(options.get("out"));
    let key = match spec {
        KeySpec::Rsa(bits) => call.new_rsa_key(bits)?,
        KeySpec::Ec(Some(curve)) => new_key(call, curve)?,
        KeySpec::Ec(None) => {
            return Err(call.fail(&format!(
                "Error generating key\n{}",
                error_lines(&[messages::CURVE_MISSING])
            )));
        }
    };

    if !is_pem(options.get("outform")) {
        let form = KeyFormat::Traditional {
            pem: false,
            encryption: None,
        };
        return call.write_key("", key, form);
    }
    if !options.has("aes256") && !options.has("aes-256-cbc") {
        return call.write_key("", key, KeyFormat::Pkcs8 { pem: true });
    }
    let passphrase = match passphrase {
        Some(passphrase) => Ok(passphrase),
        None => call.prompt_pem_passphrase()?,
    };
    match passphrase {
        Ok(passphrase) => call.write_key("", key, call.encrypted_pkcs8(passphrase)),
        Err(error) => {
            let details =
                error_lines(&["0907E06F:PEM routines:DO_PK8PKEY:read key:pem_pk8.c:130:"]);
            let failure = call.fail(&format!("Error writing key\n{error}\n{details}"));
            // OpenSSL 1.0.2 prints the error but exits successfully.
            if call.is_v3() { Err(failure) } else { Ok(()) }
        }
    }
}

enum KeySpec {
    /// An RSA key. Holds the key size in bits.
    Rsa(u32),
    /// An EC key. The curve is `None` until `-pkeyopt` selects one.
    Ec(Option<KeyKind>),
}

impl KeySpec {
    /// Applies each `-pkeyopt` option. Fails if an option is invalid or appears before `-algorithm`
    /// on the command line.
    fn apply_pkeyopts(&mut self, options: &Options, call: &mut Call) -> Result<(), Stop> {
        let mut has_algorithm = false;
        for (name, value) in &options.entries {
            has_algorithm |= name == "algorithm";
            if name != "pkeyopt" {
                continue;
            }
            if !has_algorithm {
                return Err(call.usage_error(&format!("No keytype specified\n{}", GENPKEY.usage)));
            }

            let details = match (&mut *self, value.split_once(':').unwrap_or((value, ""))) {
                (Self::Rsa(bits), ("rsa_keygen_bits", value)) => match value.parse() {
                    Ok(value) if value >= MIN_RSA_BITS => {
                        *bits = value;
                        continue;
                    }
                    _ => error_lines(&messages::INVALID_KEY_BITS),
                },
                (Self::Rsa(_), ("rsa_keygen_pubexp", "65537"))
                | (Self::Ec(_), ("ec_param_enc", "named_curve")) => {
                    continue;
                }
                (Self::Ec(selected), ("ec_paramgen_curve", name)) if curve(name).is_some() => {
                    *selected = curve(name);
                    continue;
                }
                (Self::Rsa(_), ("rsa_keygen_pubexp", _))
                | (Self::Ec(_), ("ec_param_enc", "explicit")) => {
                    return Err(call.report_unsupported(&format!("-pkeyopt {value}")));
                }
                (Self::Ec(_), ("ec_paramgen_curve", curve))
                    if is_unsupported_curve(curve, call) =>
                {
                    return Err(call.report_unsupported(&format!("-pkeyopt {value}")));
                }
                (Self::Ec(_), ("ec_paramgen_curve", _)) => error_lines(&[messages::INVALID_CURVE]),
                // OpenSSL 3 also accepts its providers' parameters, such as `group` and `bits`.
                _ if call.is_v3() => {
                    return Err(call.report_unsupported(&format!("-pkeyopt {value}")));
                }
                _ => String::new(),
            };
            return Err(call.fail(format!("parameter setting error\n{details}").trim_end()));
        }
        Ok(())
    }
}

/// Runs `openssl ecparam`, which prints a curve's parameters and, with `-genkey`, a new key.
pub(super) fn ecparam(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&ECPARAM)?;
    if let Some(operand) = options.operands.first() {
        return Err(call.unknown_argument(&ECPARAM, operand));
    }
    match options.get("name") {
        Some(name) if curve(name).is_some() => {}
        Some("secp256r1") => call.print_stderr("using curve name prime256v1 instead of secp256r1"),
        None => return Err(call.report_unsupported("without -name")),
        Some(name) if is_unsupported_curve(name, call) => {
            return Err(call.report_unsupported(&format!("-name {name}")));
        }
        Some(name) => return Err(call.fail(&format!("unknown curve name ({name})"))),
    }

    call.open_output(options.get("out"), |file, error| {
        format!("{file}: {}", wording::linux_error(error))
    })?;
    let kind = options.get("name").and_then(curve).unwrap_or(KeyKind::P256);
    let parameters = if options.has("noout") {
        ""
    } else if kind == KeyKind::P384 {
        P384_PARAMETERS
    } else {
        P256_PARAMETERS
    };
    if !options.has("genkey") {
        call.write(parameters.as_bytes());
        return Ok(());
    }

    call.restrict_to_owner(options.get("out"));
    let key = new_key(call, kind)?;
    let form = KeyFormat::Traditional {
        pem: true,
        encryption: None,
    };
    call.write_key(parameters, key, form)
}

/// The simulated curves, under both their NIST and OpenSSL names.
pub(super) const CURVES: [(&str, KeyKind); 4] = [
    ("P-256", KeyKind::P256),
    ("P-384", KeyKind::P384),
    ("prime256v1", KeyKind::P256),
    ("secp384r1", KeyKind::P384),
];

/// Looks up a simulated curve by its NIST or OpenSSL name.
pub(super) fn curve(name: &str) -> Option<KeyKind> {
    let (_, kind) = CURVES.into_iter().find(|(curve, _)| *curve == name)?;
    Some(kind)
}

/// Generates a private key and returns it in DER format.
pub(super) fn new_key(call: &mut Call, kind: KeyKind) -> Result<Bytes, Stop> {
    let seed = match kind {
        KeyKind::Rsa(bits) => return call.new_rsa_key(bits),
        KeyKind::P256 => call.random_bytes("key").to_vec(),
        KeyKind::P384 => [
            &call.random_bytes("key")[..],
            &call.random_bytes("rest of key")[..16],
        ]
        .concat(),
    };
    match call.job(Job::NewEcKey(Bytes(seed)))? {
        JobOutput::Data(key) => Ok(key),
        _ => Err(call.fail("Error generating key")),
    }
}

/// Returns `true` if `name` is a curve that the real OpenSSL supports but the simulator doesn't.
fn is_unsupported_curve(name: &str, call: &Call) -> bool {
    call.is_v3() && name.starts_with("brainpoolP")
        || ["P-224", "P-521", "secp224r1", "secp256k1", "secp521r1"].contains(&name)
}

//! Helpers that `req`, `x509`, and `verify` share for reading, signing, and writing certificates
//! and certificate signing requests (CSRs).

use std::mem::discriminant;

use dojo_base::{
    SIMULATOR,
    bytes::Bytes,
    crypto::{
        Fingerprint,
        x509::{
            CERTIFICATES_MAX, Certificate, Extension, Issuance, KEY_USAGES, Kind, Name, Task,
            TaskOutput, Template,
        },
    },
    event::ToolEvent,
    reason::Reason,
};
use pem::{EncodeConfig, LineEnding, Pem};

use super::{
    alt_names::{self, NameError},
    call::{Call, Stop},
    config::Config,
    messages::{self, error_lines},
    options::{Options, is_pem},
    version_3,
};
use crate::{files::FileError, support::wording};

/// A certificate's validity period if `-days` isn't given.
const DEFAULT_DAYS: i64 = 30;

const SECONDS_PER_DAY: i64 = 86_400;

/// Encodes DER data as a PEM block with a label such as `CERTIFICATE`.
pub(super) fn pem(label: &str, der: &[u8]) -> String {
    let config = EncodeConfig::new().set_line_ending(LineEnding::LF);
    pem::encode_config(&Pem::new(label, der), config)
}

impl Call<'_, '_> {
    /// Parses every certificate or CSR in `file`, or in standard input if `file` is `None`.
    ///
    /// If the file can't be opened, returns `Ok(Err(_))` so that each command can report the error
    /// in its own way.
    pub(super) fn read_all(
        &mut self,
        file: Option<&str>,
        kind: Kind,
        is_pem: bool,
    ) -> Result<Result<Vec<Certificate>, FileError>, Stop> {
        let name = file.unwrap_or("standard input");
        let contents = match file.map(|file| self.read(file)) {
            None => self.input()?,
            Some(Ok(bytes)) => bytes,
            Some(Err(FileError::IsADirectory)) => Vec::new(),
            Some(Err(error)) => return Ok(Err(error)),
        };

        let count = String::from_utf8_lossy(&contents)
            .matches("-----BEGIN CERTIFICATE")
            .count();
        if count > CERTIFICATES_MAX {
            self.context.console.not_simulated(format!(
                "{SIMULATOR} can read up to {CERTIFICATES_MAX} certificates from a file, and \
                 {name} contains more than that."
            ));
            return Err(Stop::Ended(1));
        }

        let task = Task::Read {
            file: Bytes(contents),
            kind,
            is_pem,
        };
        let output = self.job(task.into_job())?;
        Ok(Ok(TaskOutput::certificates(&output)))
    }

    /// Reads the first certificate in `file`. `name` is what OpenSSL 1.0.2 calls the certificate in
    /// error messages, such as `CA Certificate`.
    pub(crate) fn read_certificate(
        &mut self,
        file: Option<&str>,
        is_pem: bool,
        name: &str,
    ) -> Result<Certificate, Stop> {
        let first = self
            .read_all(file, Kind::Certificate, is_pem)?
            .map(|certificates| certificates.into_iter().next());

        let path = file.unwrap_or_default();
        let v3_name = name.replace("Cert", "cert");
        let message = match (first, self.is_v3()) {
            (Ok(Some(certificate)), _) => return Ok(certificate),
            (Ok(None), true) => version_3::read_error(&v3_name, file),
            (Err(error), true) => version_3::load_error(&v3_name, path, error),
            (Ok(None), false) => format!(
                "unable to load certificate\n{}",
                messages::no_start_line("TRUSTED CERTIFICATE")
            ),
            (Err(error), false) => {
                format!(
                    "Error opening {name} {path}\n{}\nunable to load certificate",
                    messages::open_error(path, "r", error)
                )
            }
        };
        Err(self.reject(Reason::NoCertificate, &message))
    }

    /// Reads the first CSR from the `-in` file, or from standard input if there's no `-in`.
    pub(crate) fn read_request(&mut self, options: &Options) -> Result<Certificate, Stop> {
        let file = options.get("in");
        let first = self
            .read_all(file, Kind::Request, is_pem(options.get("inform")))?
            .map(|requests| requests.into_iter().next());

        let file = file.unwrap_or_default();
        let is_req = self.name == "req";
        let summary = if is_req {
            "Unable to load X509 request"
        } else {
            "Unable to load certificate request input"
        };
        let no_start_line = messages::no_start_line(Kind::Request.label());
        let message = match (first, self.is_v3()) {
            (Ok(Some(request)), _) => return Ok(request),
            (Ok(None), true) => format!(
                "{summary}\n{}",
                version_3::error_lines(&[version_3::NO_REQUEST])
            ),
            (Err(error), true) => format!(
                "{}\n{summary}",
                version_3::open_error(file, "reading", error)
            ),
            (Ok(None), false) if is_req => format!("unable to load X509 request\n{no_start_line}"),
            (Ok(None), false) => no_start_line,
            (Err(error), false) if is_req => messages::open_error_with_summary(file, "r", error),
            (Err(error), false) => format!("{file}: {}", wording::linux_error(error)),
        };
        Err(self.reject(Reason::NoRequest, &message))
    }

    /// Writes `preamble` (the output of display options such as `-text`), followed by the encoded
    /// certificate or CSR unless `-noout` is given.
    pub(crate) fn write_certificate(
        &mut self,
        preamble: &str,
        certificate: &Certificate,
        options: &Options,
    ) {
        let kind = if certificate.issuance.is_some() {
            Kind::Certificate
        } else {
            Kind::Request
        };
        self.write(preamble.as_bytes());
        self.report_shown(certificate, options);
        if options.has("pubkey") {
            let event = ToolEvent::PublicKeyShown {
                of: self.name.to_owned(),
            };
            self.context.console.report(event);
        }

        if options.has("noout") {
            return;
        }
        if is_pem(options.get("outform")) {
            self.write(pem(kind.label(), &certificate.der.0).as_bytes());
        } else {
            self.write(&certificate.der.0);
        }
    }

    /// Reports which parts of `certificate` the display options print.
    pub(crate) fn report_shown(&mut self, certificate: &Certificate, options: &Options) {
        let has_any = |names: &[&str]| names.iter().any(|name| options.has(name));
        let has_expiration =
            certificate.issuance.is_some() && has_any(&["text", "dates", "enddate"]);
        for (part, is_shown) in [
            ("subject", has_any(&["text", "subject"])),
            ("expiration", has_expiration),
        ] {
            if is_shown {
                self.context.console.report(ToolEvent::CertificateShown {
                    of: self.name.to_owned(),
                    part,
                    common_name: certificate.subject.common_name().to_owned(),
                    fingerprint: Fingerprint::of(&certificate.der.0),
                });
            }
        }
    }

    /// Creates a signed certificate or CSR from `template`. Exits with a notice if the simulator
    /// doesn't support the template's name, key, serial number, or date.
    pub(super) fn sign(&mut self, template: Template) -> Result<Certificate, Stop> {
        let output = self.job(Task::Sign(Box::new(template)).into_job())?;
        TaskOutput::certificates(&output)
            .pop()
            .ok_or_else(|| self.report_unsupported("with this name, key, serial number or date"))
    }

    /// Returns the validity period in days, from `-days` or the default. Only OpenSSL 1.0.2 accepts
    /// a negative value, which produces a certificate that has already expired.
    pub(super) fn days(&mut self, options: &Options) -> Result<i64, Stop> {
        let Some(value) = options.get("days") else {
            return Ok(DEFAULT_DAYS);
        };
        let name = self.name;
        let v3_minimum = if name == "req" { 1 } else { 0 };
        match (value.parse::<i32>(), self.is_v3()) {
            (Ok(days), true) if days < v3_minimum => Err(self.usage_error(&format!(
                "{name}: Non-positive number \"{value}\" for option -days\n\
                 {name}: Use -help for summary."
            ))),
            (Err(_), true) => Err(self.usage_error(&format!(
                "{name}: Can't parse \"{value}\" as a number\n{name}: Use -help for summary."
            ))),
            (Ok(0) | Err(_), false) if name == "req" => Ok(DEFAULT_DAYS),
            (Ok(0) | Err(_), false) => Err(self.usage_error("bad number of days")),
            (Ok(days), _) => Ok(days.into()),
        }
    }

    pub(super) fn issuance(&self, issuer: Name, serial: Vec<u8>, days: i64) -> Issuance {
        let not_before = self.start_time();
        Issuance {
            issuer,
            serial: Bytes(serial),
            not_before,
            not_after: not_before.saturating_add_signed(days * SECONDS_PER_DAY),
        }
    }

    /// Parses `-set_serial`, in decimal or `0x` hex, into big-endian bytes. Returns `None` if the
    /// option isn't given.
    pub(crate) fn explicit_serial(&mut self, options: &Options) -> Result<Option<Vec<u8>>, Stop> {
        let Some(value) = options.get("set_serial") else {
            return Ok(None);
        };
        let number = match value.strip_prefix("0x") {
            Some(digits) => u128::from_str_radix(digits, 16),
            None => value.parse(),
        };
        match number {
            Ok(number) => Ok(Some(number.to_be_bytes().to_vec())),
            Err(_) => Err(self.report_unsupported(&format!("-set_serial {value}"))),
        }
    }

    /// Returns a random serial number. It's 64 bits long on OpenSSL 1.0.2, and up to 159 bits long
    /// on OpenSSL 3.
    pub(crate) fn random_serial(&self) -> Vec<u8> {
        let mut bytes = self.random_bytes("serial");
        if self.is_v3() {
            bytes[0] = (bytes[0] & 0x7f) | 0x10;
            bytes[..20].to_vec()
        } else {
            bytes[0] |= 0x80;
            bytes[..8].to_vec()
        }
    }

    /// Parses each line as an X.509 extension, such as `basicConstraints=CA:TRUE`, and adds it to
    /// `extensions` as an `(is_critical, extension)` pair. A new extension replaces any existing
    /// extension of the same type. `summary` is the first line of the error for an invalid value.
    pub(crate) fn add_extensions<'t>(
        &mut self,
        extensions: &mut Vec<(bool, Extension)>,
        lines: impl Iterator<Item = &'t str>,
        config: Option<&Config>,
        summary: &str,
    ) -> Result<(), Stop> {
        for line in lines {
            let (name, is_critical, items) = split_extension(line);
            let parsed = if name == alt_names::NAME {
                alt_names::parse(&items, config)
            } else {
                parse_extension(name, &items).ok_or(NameError::Unsupported)
            };
            let extension = parsed.map_err(|error| match error {
                NameError::Invalid(error) if self.is_v3() => {
                    self.fail(&format!("{summary}\n{}", version_3::error_lines(&[error])))
                }
                NameError::Invalid(_) => self.fail(summary),
                NameError::Unsupported => self.report_unsupported(&format!("with {line}")),
            })?;
            set_extension(extensions, (is_critical, extension));
        }
        Ok(())
    }

    pub(crate) fn reject_key_mismatch(&mut self) -> Stop {
        let details = if self.is_v3() {
            version_3::error_lines(&[version_3::KEY_MISMATCH])
        } else {
            error_lines(&[messages::KEY_MISMATCH])
        };
        self.reject(
            Reason::KeyMismatch,
            &format!("CA certificate and CA private key do not match\n{details}"),
        )
    }
}

/// Returns the signature digest's size in bits, such as 384 for `-sha384`. The last digest option
/// wins, and the default is 256.
pub(super) fn digest_bits(options: &Options) -> u16 {
    options
        .names()
        .rev()
        .find_map(|name| name.strip_prefix("sha")?.parse().ok())
        .unwrap_or(256)
}

/// Appends `new`, and removes any extension of the same type.
pub(super) fn set_extension(extensions: &mut Vec<(bool, Extension)>, new: (bool, Extension)) {
    extensions.retain(|(_, old)| discriminant(old) != discriminant(&new.1));
    extensions.push(new);
}

/// Splits a line such as `keyUsage=critical,keyCertSign` into `(name, is_critical, items)`.
pub(super) fn split_extension(line: &str) -> (&str, bool, Vec<&str>) {
    let (name, value) = line.split_once('=').unwrap_or((line, ""));
    let mut items = value.split(',').map(str::trim).peekable();
    let is_critical = items.next_if_eq(&"critical").is_some();
    (name.trim(), is_critical, items.collect())
}

/// Returns `None` if the extension is invalid or not simulated.
fn parse_extension(name: &str, items: &[&str]) -> Option<Extension> {
    Some(match (name, items) {
        ("subjectKeyIdentifier", ["hash"]) => Extension::SubjectKey(Bytes::default()),
        (
            "authorityKeyIdentifier",
            ["keyid" | "keyid:always"] | ["keyid" | "keyid:always", "issuer"],
        ) => Extension::AuthorityKey(Bytes::default()),
        ("basicConstraints", [ca, rest @ ..]) if rest.len() < 2 => Extension::Constraints {
            is_ca: ca.strip_prefix("CA:")?.to_ascii_lowercase().parse().ok()?,
            path_length: match rest.first() {
                Some(length) => Some(length.strip_prefix("pathlen:")?.parse().ok()?),
                None => None,
            },
        },
        ("keyUsage", [_, ..]) => {
            let mut bits = 0;
            for item in items {
                let bit = KEY_USAGES.iter().position(|(usage, _)| usage == item)?;
                bits |= 1 << bit;
            }
            Extension::KeyUsage(bits)
        }
        _ => return None,
    })
}

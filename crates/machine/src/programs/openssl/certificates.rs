//! What `req`, `x509` and `verify` share: they read, sign and write certificates and requests.

use dojo_base::{
    SIMULATOR,
    bytes::Bytes,
    crypto::x509::{
        Answer, CERTIFICATES_MAX, Certificate, Extension, Issuance, KEY_USAGES, Kind, Name, Task,
        Template,
    },
    event::ToolEvent,
};

use super::{
    call::{Call, Stop},
    keys::is_pem,
    messages::{self, messages},
    options::Options,
    version_3,
};
use crate::{
    files::FileError,
    support::{base64::encode, wording},
};

/// Days for which a certificate is valid without `-days`.
const DAYS: i64 = 30;

/// Returns a PEM block.
pub(super) fn pem(label: &str, der: &[u8]) -> String {
    format!(
        "-----BEGIN {label}-----\n{}-----END {label}-----\n",
        String::from_utf8_lossy(&encode(der, 64))
    )
}

impl Call<'_, '_> {
    /// Returns the certificates or requests in a file, or in standard input.
    pub fn read_all(
        &mut self,
        file: Option<&str>,
        kind: Kind,
        is_pem: bool,
    ) -> Result<Result<Vec<Certificate>, FileError>, Stop> {
        let name = file.unwrap_or("standard input");
        let file = match file.map(|file| self.read(file)) {
            None => self.input()?,
            Some(Ok(bytes)) => bytes,
            Some(Err(FileError::IsAFolder)) => Vec::new(),
            Some(Err(error)) => return Ok(Err(error)),
        };
        if String::from_utf8_lossy(&file)
            .matches("-----BEGIN CERTIFICATE")
            .count()
            > CERTIFICATES_MAX
        {
            self.context.console.not_simulated(format!(
                "{SIMULATOR} can read up to {CERTIFICATES_MAX} certificates from a file, and {name} contains more than \
                 that."
            ));
            return Err(Stop::Ended(1));
        }
        Ok(Ok(Answer::certificates(
            &self.job(
                Task::Read {
                    file: Bytes(file),
                    kind,
                    is_pem,
                }
                .job(),
            )?,
        )))
    }

    /// Reads the first certificate of a file. `name` is what 1.0.2 calls it, such as `CA Certificate`.
    pub fn read_certificate(
        &mut self,
        file: Option<&str>,
        is_pem: bool,
        name: &str,
    ) -> Result<Certificate, Stop> {
        let read = self
            .read_all(file, Kind::Certificate, is_pem)?
            .map(|all| all.into_iter().next());
        let (path, what) = (file.unwrap_or_default(), name.replace("Cert", "cert"));
        let words = match (read, self.is_3()) {
            (Ok(Some(certificate)), _) => return Ok(certificate),
            (Ok(None), true) => version_3::not_read(&what, file),
            (Err(error), true) => version_3::not_loaded(&what, path, error),
            (Ok(None), false) => format!(
                "unable to load certificate\n{}",
                messages::no_start("TRUSTED CERTIFICATE")
            ),
            (Err(error), false) => {
                format!(
                    "Error opening {name} {path}\n{}\nunable to load certificate",
                    messages::not_opened(path, "r", error)
                )
            }
        };
        Err(self.refuse("no-certificate", &words))
    }

    /// Reads the request that `-in` names.
    pub fn read_request(&mut self, options: &Options) -> Result<Certificate, Stop> {
        let (file, is_req) = (options.get("in"), self.name == "req");
        let read = self
            .read_all(file, Kind::Request, is_pem(options.get("inform")))?
            .map(|all| all.into_iter().next());
        let file = file.unwrap_or_default();
        let unable = if is_req {
            "Unable to load X509 request"
        } else {
            "Unable to load certificate request input"
        };
        let no_start = messages::no_start(Kind::Request.label());
        let words = match (read, self.is_3()) {
            (Ok(Some(request)), _) => return Ok(request),
            (Ok(None), true) => format!(
                "{unable}\n{}",
                version_3::messages(&[version_3::NO_REQUEST])
            ),
            (Err(error), true) => format!(
                "{}\n{unable}",
                version_3::not_opened(file, "reading", error)
            ),
            (Ok(None), false) if is_req => format!("unable to load X509 request\n{no_start}"),
            (Ok(None), false) => no_start,
            (Err(error), false) if is_req => messages::not_opened_in_words(file, "r", error),
            (Err(error), false) => format!("{file}: {}", wording::linux(error)),
        };
        Err(self.refuse("no-request", &words))
    }

    /// Opens the file that `-out` names.
    pub fn open_out(&mut self, options: &Options) -> Result<(), Stop> {
        self.open(options.get("out"), |file, error| {
            messages::not_opened_in_words(file, "w", error)
        })
    }

    /// Writes a certificate or a request behind what is shown of it, unless `-noout` was given.
    pub fn write_certificate(&mut self, shown: &str, certificate: &Certificate, options: &Options) {
        let kind = if certificate.issuance.is_some() {
            Kind::Certificate
        } else {
            Kind::Request
        };
        self.write(shown.as_bytes());
        if options.has("pubkey") {
            let event = ToolEvent::PublicKeyShown {
                of: self.name.to_owned(),
            };
            self.context.console.report(event);
        }
        match (options.has("noout"), is_pem(options.get("outform"))) {
            (true, _) => {}
            (false, true) => self.write(pem(kind.label(), &certificate.der.0).as_bytes()),
            (false, false) => self.write(&certificate.der.0),
        }
    }

    /// Signs a certificate or a request.
    pub fn sign(&mut self, template: Template) -> Result<Certificate, Stop> {
        let signed = Answer::certificates(&self.job(Task::Sign(Box::new(template)).job())?).pop();
        signed.ok_or_else(|| self.report_unsupported("with this name, key, serial number or date"))
    }

    /// Returns the days of `-days`.
    pub fn days(&mut self, options: &Options) -> Result<i64, Stop> {
        let Some(given) = options.get("days") else {
            return Ok(DAYS);
        };
        let name = self.name;
        match (given.parse::<i32>(), self.is_3()) {
            (Ok(days), true) if days < i32::from(name == "req") => Err(self.usage(&format!(
                "{name}: Non-positive number \"{given}\" for option -days\n{name}: Use -help for summary."
            ))),
            (Err(_), true) => {
                Err(self.usage(&format!("{name}: Can't parse \"{given}\" as a number\n{name}: Use -help for summary.")))
            }
            (Ok(0) | Err(_), false) if name == "req" => Ok(DAYS),
            (Ok(0) | Err(_), false) => Err(self.usage("bad number of days")),
            (Ok(days), _) => Ok(days.into()),
        }
    }

    /// Returns what a new certificate of this issuer has.
    pub fn issuance(&self, issuer: Name, serial: Vec<u8>, days: i64) -> Issuance {
        let not_before = self.started().unix_micros() / 1_000_000;
        Issuance {
            issuer,
            serial: Bytes(serial),
            not_before,
            not_after: not_before.saturating_add_signed(days * 86_400),
        }
    }

    /// Returns the serial number of `-set_serial`, if that was given.
    pub fn given_serial(&mut self, options: &Options) -> Result<Option<Vec<u8>>, Stop> {
        let Some(given) = options.get("set_serial") else {
            return Ok(None);
        };
        match given
            .strip_prefix("0x")
            .map_or_else(|| given.parse(), |digits| u128::from_str_radix(digits, 16))
        {
            Ok(number) => Ok(Some(number.to_be_bytes().to_vec())),
            Err(_) => Err(self.report_unsupported(&format!("-set_serial {given}"))),
        }
    }

    /// Returns a random serial number: 64 bits in 1.0.2, and 159 in 3.
    pub fn random_serial(&self) -> Vec<u8> {
        let mut serial = self.chance("serial")[..if self.is_3() { 20 } else { 8 }].to_vec();
        serial[0] = if self.is_3() {
            serial[0] & 0x7f | 0x10
        } else {
            serial[0] | 0x80
        };
        serial
    }

    /// Puts extensions that are written as in a configuration in the place of those of their kind, or behind all.
    pub fn add_extensions<'t>(
        &mut self,
        extensions: &mut Vec<(bool, Extension)>,
        lines: impl Iterator<Item = &'t str>,
    ) -> Result<(), Stop> {
        for line in lines {
            let Some(new) = extension(line) else {
                return Err(self.report_unsupported(&format!("with {line}")));
            };
            extensions
                .retain(|(_, old)| std::mem::discriminant(old) != std::mem::discriminant(&new.1));
            extensions.push(new);
        }
        Ok(())
    }

    /// Says that the key is not that of the certificate, and ends the command.
    pub fn mismatch(&mut self) -> Stop {
        let why = if self.is_3() {
            version_3::messages(&[version_3::MISMATCH])
        } else {
            messages(&[messages::MISMATCH])
        };
        self.refuse(
            "key-mismatch",
            &format!("CA certificate and CA private key do not match\n{why}"),
        )
    }
}

/// Returns the bits of the digest that the options name for a signature.
pub(super) fn digest_bits(options: &Options) -> u16 {
    options
        .given
        .iter()
        .rev()
        .find_map(|(name, _)| name.strip_prefix("sha")?.parse().ok())
        .unwrap_or(256)
}

/// Reads an extension such as `keyUsage=critical,keyCertSign`; `None` for one that is wrong or not simulated.
fn extension(line: &str) -> Option<(bool, Extension)> {
    let (name, value) = line.split_once('=')?;
    let words: Vec<&str> = value.split(',').map(str::trim).collect();
    let (is_critical, words) = words
        .strip_prefix(&["critical"])
        .map_or((false, &words[..]), |rest| (true, rest));
    let extension = match (name.trim(), words) {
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
        ("keyUsage", [_, ..]) => Extension::KeyUsage(words.iter().try_fold(0, |bits, word| {
            Some(bits | 1 << KEY_USAGES.iter().position(|(known, _)| known == word)?)
        })?),
        _ => return None,
    };
    Some((is_critical, extension))
}

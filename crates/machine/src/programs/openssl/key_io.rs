//! Reading and writing key files, including encrypted ones.

use dojo_base::{
    bytes::Bytes,
    crypto::{self, Encryption, Job, JobError, JobOutput, KeyFormat, KeyKind, KeyReference},
    reason::Reason,
};

use super::{
    call::{Call, Need, Stop},
    messages::{self, error_lines},
    version_3,
};
use crate::files::{FileError, record_encrypted_key};

const IV_LENGTH: usize = 16;

/// Tells [`Call::read_key`] where to find a key and how to decode it.
pub(super) struct KeyFile<'a> {
    /// The key file's path as the user typed it, or `None` for standard input.
    pub file: Option<&'a str>,
    /// The value of `-inform` or `-keyform`, such as `DER`. The default is PEM.
    pub form: Option<&'a str>,
    pub is_public: bool,
    /// The passphrase from `-passin`. Without one, OpenSSL prompts if the key is encrypted.
    pub passphrase: Option<String>,
    /// The key's name in OpenSSL 1.0.2 error messages, such as `CA Private Key`.
    pub name: &'a str,
}

impl KeyFile<'_> {
    /// Returns the key's name as it appears in OpenSSL 3 error messages.
    fn v3_name(&self) -> &'static str {
        if self.is_public {
            "public key"
        } else if self.name.starts_with("CA ") {
            "CA private key"
        } else {
            "private key"
        }
    }
}

/// A parsed and decrypted key.
pub(super) struct Key {
    pub kind: KeyKind,
    /// The key in DER format.
    pub bytes: Bytes,
    /// The modulus of an RSA key. Ignore this field for an EC key.
    pub modulus: Vec<u8>,
}

impl Call<'_, '_> {
    /// Reads and parses a key, prompting for its passphrase if necessary.
    pub(super) fn read_key(&mut self, source: KeyFile) -> Result<Key, Stop> {
        let name = source.name;
        let is_public = source.is_public;
        // OpenSSL checks only the first letter of the format name: PEM, DER, or ASN1 (same as DER).
        let is_der = match source.form.map(str::as_bytes) {
            None | Some([b'P' | b'p', ..]) => false,
            Some([b'D' | b'd' | b'A' | b'a', ..]) => true,
            Some(_) => {
                return Err(self.fail(&format!(
                    "bad input format specified for key file\nunable to load {name}"
                )));
            }
        };

        let bytes = self.read_key_bytes(&source)?;
        if KeyReference::read(&bytes).is_some() {
            return Err(self.report_unsupported("with a reference key"));
        }
        let matches_format = is_der != messages::has_pem_header(&bytes, is_public);
        let is_encrypted = matches_format && !is_public && crypto::is_protected(&bytes);
        let passphrase = if is_encrypted && source.passphrase.is_none() {
            Some(self.prompt_to_decrypt(&source)?)
        } else {
            source.passphrase.clone().filter(|_| is_encrypted)
        };

        let output = if matches_format {
            self.job(Job::Read {
                key: Bytes(bytes.clone()),
                passphrase,
                is_public,
            })?
        } else {
            JobOutput::Failed(JobError::NotAKey)
        };
        if let JobOutput::Read { kind, key, modulus } = output {
            return Ok(Key {
                kind,
                bytes: key,
                modulus: modulus.0,
            });
        }

        let summary = self.unreadable_key(&source);
        let (reason, details) = if output == JobOutput::Failed(JobError::WrongPassphrase) {
            let details = if self.is_v3() {
                version_3::error_lines(&version_3::BAD_DECRYPT)
            } else {
                messages::bad_decrypt(&bytes)
            };
            (Reason::WrongPassphrase, details)
        } else if self.is_v3() || (is_public && self.name == "dgst") {
            // In OpenSSL 1.0.2, `dgst` gives no details when it can't load a public key.
            (Reason::NoKey, String::new())
        } else {
            (
                Reason::NoKey,
                messages::invalid_key(&bytes, is_der, is_public),
            )
        };
        Err(self.reject(reason, format!("{summary}\n{details}").trim_end()))
    }

    /// Returns the first line of the error for a file that has no usable key.
    pub(crate) fn unreadable_key(&self, source: &KeyFile) -> String {
        if self.is_v3() {
            version_3::read_error(source.v3_name(), source.file)
        } else {
            format!("unable to load {}", source.name)
        }
    }

    fn read_key_bytes(&mut self, source: &KeyFile) -> Result<Vec<u8>, Stop> {
        let Some(file) = source.file else {
            return self.input();
        };
        match self.read(file) {
            Ok(bytes) => Ok(bytes),
            // OpenSSL can open a directory, but then reads nothing from it.
            Err(FileError::IsADirectory) => Ok(Vec::new()),
            Err(error) if self.is_v3() => {
                Err(self.fail(&version_3::load_error(source.v3_name(), file, error)))
            }
            Err(error) => {
                let name = source.name;
                let details = messages::open_error(file, "r", error);
                Err(self.fail(&format!(
                    "Error opening {name} {file}\n{details}\nunable to load {name}"
                )))
            }
        }
    }

    /// Prompts for the passphrase of an encrypted key. Fails if the user cancels.
    fn prompt_to_decrypt(&mut self, source: &KeyFile) -> Result<String, Stop> {
        if self.is_v3() {
            // OpenSSL 3 prompts only once and accepts a passphrase of any length.
            let prompt = format!(
                "Enter pass phrase for {}:",
                source.file.unwrap_or("<stdin>")
            );
            return match self.read_line(Need::Passphrase(prompt))? {
                Ok(line) => Ok(line),
                Err(_) => Err(self.fail(&version_3::read_error(source.v3_name(), source.file))),
            };
        }
        self.prompt_passphrase(source.file, false)?.ok_or_else(|| {
            let details = error_lines(&[messages::NO_PASSPHRASE]);
            self.fail(&format!("unable to load {}\n{details}", source.name))
        })
    }

    /// Writes `preamble` (text such as the output of `-modulus`), followed by `key` in the given
    /// format.
    pub(super) fn write_key(
        &mut self,
        preamble: &str,
        key: Bytes,
        form: KeyFormat,
    ) -> Result<(), Stop> {
        let bytes = self.encode_key(key, form)?;
        self.write(&[preamble.as_bytes(), &bytes].concat());
        Ok(())
    }

    /// Converts a DER key to the contents of a key file in the given format.
    pub(crate) fn encode_key(&mut self, key: Bytes, form: KeyFormat) -> Result<Vec<u8>, Stop> {
        let original = key.clone();
        match self.job(Job::Write { key, format: form })? {
            JobOutput::Data(Bytes(bytes)) => {
                record_encrypted_key(self.context.world, &bytes, &original.0);
                Ok(bytes)
            }
            _ => Err(self.fail("unable to write key")),
        }
    }

    /// Returns the encrypted PKCS#8 key format for the machine's OpenSSL version.
    pub(crate) fn encrypted_pkcs8(&self, passphrase: String) -> KeyFormat {
        let encryption = self.encryption(passphrase);
        if self.is_v3() {
            KeyFormat::Protected(encryption)
        } else {
            KeyFormat::ProtectedWithSha1(encryption)
        }
    }

    /// Returns the parameters for encrypting a key: the passphrase and a random IV.
    pub(super) fn encryption(&self, passphrase: String) -> Encryption {
        Encryption {
            passphrase,
            iv: Bytes(self.random_bytes("vector")[..IV_LENGTH].to_vec()),
        }
    }

    /// Returns the format that `genrsa` and `rsa` use for a private key: PKCS#8 in OpenSSL 3, and
    /// the traditional format in 1.0.2.
    pub(crate) fn default_private_form(
        &self,
        pem: bool,
        encryption: Option<Encryption>,
    ) -> KeyFormat {
        if !self.is_v3() {
            return KeyFormat::Traditional { pem, encryption };
        }
        match encryption {
            Some(encryption) => KeyFormat::Protected(encryption),
            None => KeyFormat::Pkcs8 { pem },
        }
    }
}

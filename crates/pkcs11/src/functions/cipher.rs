//! Encrypting and decrypting data (§7.3).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, Cipher, Task, Wrapping},
};
use dojo_cluster::hsm::{Class, Flag, HsmError, Key, KeyFamily};

use super::{
    Capacity, GeneratedIv, Library, OperationKind, Output, Request, Step,
    block_stream::BlockStream, check_data_len, envelope::Envelope, fits, signature::require_class,
};
use crate::{
    Access, Code, Error, Host, ObjectHandle, Result, SessionHandle,
    log::Entry,
    mechanism::{Mechanism, MechanismType, flags},
};

/// Selects between the `C_Encrypt` and `C_Decrypt` families of functions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// From plaintext to ciphertext.
    Encrypt,
    /// From ciphertext to plaintext.
    Decrypt,
}

impl Direction {
    fn operation(self) -> OperationKind<CipherOperation> {
        match self {
            Self::Encrypt => OperationKind {
                init: "C_EncryptInit",
                field: |session| &mut session.encrypt,
            },
            Self::Decrypt => OperationKind {
                init: "C_DecryptInit",
                field: |session| &mut session.decrypt,
            },
        }
    }

    fn usage(self) -> Flag {
        match self {
            Self::Encrypt => Flag::Encrypt,
            Self::Decrypt => Flag::Decrypt,
        }
    }

    /// Returns the code for input of the wrong length.
    pub(super) fn length_code(self) -> Code {
        match self {
            Self::Encrypt => Code::DATA_LEN_RANGE,
            Self::Decrypt => Code::ENCRYPTED_DATA_LEN_RANGE,
        }
    }
}

/// An encryption or decryption in progress.
pub(crate) struct CipherOperation {
    target: Target,
    mechanism: MechanismType,
    mode: Mode,
}

/// What each request in an operation applies to.
#[derive(Clone, Copy)]
struct Target {
    session: SessionHandle,
    key: ObjectHandle,
    direction: Direction,
}

enum Mode {
    Blocks(BlockStream),
    Envelope(Envelope),
    /// Holds the size of the modulus in bytes.
    RawRsa(usize),
}

impl Mode {
    fn new(
        mechanism: &Mechanism,
        key: &Key,
        direction: Direction,
        random: &[u8; 32],
    ) -> Result<Self> {
        if mechanism
            .kind
            .info()
            .is_none_or(|info| info.flags & flags::CIPHER == 0)
        {
            return Err(mechanism.kind.unsupported_for("encrypting data"));
        }
        if let Some(stream) = BlockStream::new(mechanism, key, direction)? {
            return Ok(Self::Blocks(stream));
        }
        if let Some(envelope) = Envelope::new(mechanism, key, direction, random)? {
            return Ok(Self::Envelope(envelope));
        }
        mechanism
            .kind
            .check_key(key.material.algorithm.into(), &[KeyFamily::Rsa])?;
        Ok(Self::RawRsa(key.material.public_value.0.len()))
    }

    /// Returns an upper bound for the size of the output from `length` bytes of input.
    fn output_len(&self, length: usize, direction: Direction, step: Step) -> Result<usize> {
        let code = direction.length_code();
        match (self, direction) {
            (Self::Blocks(stream), _) => stream.request_len(length, step),
            (Self::RawRsa(modulus_len), _) => {
                check_data_len(length, *modulus_len, code).map(|()| *modulus_len)
            }
            (Self::Envelope(envelope), Direction::Encrypt) => {
                check_data_len(length, envelope.plaintext_max(), code)?;
                Ok(envelope.ciphertext_len(length))
            }
            (Self::Envelope(envelope), Direction::Decrypt) => {
                check_data_len(
                    length,
                    envelope.ciphertext_len(envelope.plaintext_max()),
                    code,
                )?;
                let overhead = envelope.ciphertext_len(0);
                match (envelope.wrapping(), length.checked_sub(overhead)) {
                    (Wrapping::Gcm { .. }, Some(plaintext_len)) => Ok(plaintext_len),
                    (_, Some(_)) => Ok(length),
                    (_, None) => Err(code.because(format!(
                        "The ciphertext has {length} bytes, but this mechanism and key never \
                         produce fewer than {overhead}. It may have been truncated."
                    ))),
                }
            }
        }
    }
}

impl Request<'_> {
    /// Applies the restrictions for clusters in FIPS mode (§7.3).
    fn check_fips(
        &self,
        cipher: &Cipher,
        algorithm: Algorithm,
        direction: Direction,
    ) -> Result<()> {
        let is_pkcs1 = *cipher == Cipher::Wrapping(Wrapping::RsaPkcs);
        let is_deprecated =
            is_pkcs1 || (algorithm, direction) == (Algorithm::Des3, Direction::Encrypt);
        if !is_deprecated || self.allows_deprecated() {
            return Ok(());
        }
        let error = Error::from(HsmError::PolicyViolation);
        Err(match direction {
            Direction::Encrypt => error,
            Direction::Decrypt => Error {
                code: Code::ENCRYPTED_DATA_INVALID,
                ..error
            },
        })
    }
}

impl<H: Host> Library<H> {
    /// `C_EncryptInit` and `C_DecryptInit`
    pub fn cipher_init(
        &mut self,
        session: SessionHandle,
        direction: Direction,
        mechanism: &Mechanism,
        key: ObjectHandle,
    ) -> Result<GeneratedIv> {
        self.begin(session, &direction.operation(), |library| {
            let random = library.seed()?;
            let mode = library.request(Access::Read, session, |request| {
                let found = request.key(key)?;
                let mode = Mode::new(mechanism, found.key(), direction, &random)?;
                match direction {
                    Direction::Encrypt => require_class(found.key(), Class::Public)?,
                    Direction::Decrypt => require_class(found.key(), Class::Private)?,
                }
                request.key_at_init(key, direction.usage())?;
                Ok(mode)
            })?;
            let iv = match (&mode, direction) {
                (Mode::Envelope(envelope), Direction::Encrypt) => envelope.generated_iv(),
                _ => None,
            };
            if iv.is_some() {
                library.warn_about_early_iv()?;
            }
            let target = Target {
                session,
                key,
                direction,
            };
            Ok((
                CipherOperation {
                    target,
                    mechanism: mechanism.kind,
                    mode,
                },
                iv,
            ))
        })
    }

    /// Warns only once, because there's no way to tell when the application reads the IV.
    fn warn_about_early_iv(&mut self) -> Result<()> {
        let has_warned = self
            .0
            .with_token(|token| Ok(std::mem::replace(&mut token.has_warned_about_iv, true)))?;
        if !has_warned {
            self.0.log(&[Entry::warning(
                "HSM Dojo writes the GCM IV during C_EncryptInit, but CloudHSM probably writes it \
                 later. Keep the pIv buffer alive, and read it only after C_Encrypt. \
                 Test decrypting, because the data is lost unless your wrapper library returns \
                 the HSM's IV. Java's SunPKCS11 and Go's crypto11 1.2.5 don't. In Java, use the \
                 CloudHSM JCE provider.",
            )]);
        }
        Ok(())
    }

    /// `C_Encrypt` and `C_Decrypt`
    pub fn cipher(
        &mut self,
        session: SessionHandle,
        direction: Direction,
        data: &[u8],
        capacity: Capacity,
    ) -> Result<Output> {
        self.advance(
            session,
            &direction.operation(),
            Step::Only,
            |library, operation| library.cipher_step(operation, data, Step::Last, capacity),
        )
    }

    /// `C_EncryptUpdate` and `C_DecryptUpdate`
    pub fn cipher_update(
        &mut self,
        session: SessionHandle,
        direction: Direction,
        data: &[u8],
        capacity: Capacity,
    ) -> Result<Output> {
        self.advance(
            session,
            &direction.operation(),
            Step::Update,
            |library, operation| {
                operation.require_parts()?;
                library.cipher_step(operation, data, Step::Update, capacity)
            },
        )
    }

    /// `C_EncryptFinal` and `C_DecryptFinal`
    pub fn cipher_final(
        &mut self,
        session: SessionHandle,
        direction: Direction,
        capacity: Capacity,
    ) -> Result<Output> {
        self.advance(
            session,
            &direction.operation(),
            Step::Last,
            |library, operation| {
                operation.require_parts()?;
                library.cipher_step(operation, &[], Step::Last, capacity)
            },
        )
    }

    /// Processes `data`. If the output doesn't fit, `operation` is left as it was.
    fn cipher_step(
        &mut self,
        operation: &mut CipherOperation,
        data: &[u8],
        step: Step,
        capacity: Capacity,
    ) -> Result<Output> {
        let target = operation.target;
        let bound = operation
            .mode
            .output_len(data.len(), target.direction, step)?;
        // Plaintext can be shorter than the bound, so it may fit in a smaller buffer.
        let may_fit =
            fits(bound, capacity) || (capacity.is_some() && target.direction == Direction::Decrypt);
        if !may_fit {
            return Ok(Output::Length(bound));
        }

        let output = match (&mut operation.mode, target.direction) {
            (Mode::Blocks(stream), _) => {
                let mut next = stream.clone();
                let output = next.process(data, step, |cipher, input| {
                    self.apply(target, cipher, input)
                })?;
                if fits(output.len(), capacity) {
                    *stream = next;
                }
                output
            }
            (Mode::RawRsa(_), _) => self.apply(target, Cipher::RawRsa, data.to_vec())?,
            (Mode::Envelope(envelope), Direction::Encrypt) => {
                let cipher = Cipher::Wrapping(envelope.wrapping().clone());
                [
                    envelope.prefix(),
                    &self.apply(target, cipher, data.to_vec())?,
                ]
                .concat()
            }
            (Mode::Envelope(envelope), Direction::Decrypt) => {
                let (wrapping, ciphertext) = envelope.open(data);
                self.apply(target, Cipher::Wrapping(wrapping), ciphertext.to_vec())?
            }
        };
        Ok(if fits(output.len(), capacity) {
            Output::Data(output)
        } else {
            Output::Length(output.len())
        })
    }

    /// Sends one request to an HSM.
    fn apply(&mut self, target: Target, cipher: Cipher, input: Vec<u8>) -> Result<Vec<u8>> {
        let Target {
            session,
            key,
            direction,
        } = target;
        let material = self.request(Access::Read, session, |request| {
            let material = request.use_key(key, direction.usage())?;
            request.check_fips(&cipher, material.algorithm, direction)?;
            Ok(material)
        })?;
        match direction {
            Direction::Encrypt => {
                let task = Task::Encrypt(material, cipher, Bytes(input), self.seed_bytes()?);
                self.compute_bytes(task)?.ok_or_else(|| {
                    Code::DATA_INVALID
                        .because("The data, read as a number, must be less than the key's modulus.")
                })
            }
            Direction::Decrypt => self
                .compute_bytes(Task::Decrypt(material, cipher, Bytes(input)))?
                .ok_or_else(|| {
                    Code::ENCRYPTED_DATA_INVALID.because(
                        "The ciphertext couldn't be decrypted. Check that the key, mechanism, and \
                     parameters match the ones that encrypted it. For CKM_AES_GCM, pass the IV \
                     that the HSM generated, not the zeros that you supplied.",
                    )
                }),
        }
    }
}

impl CipherOperation {
    fn require_parts(&self) -> Result<()> {
        if matches!(self.mode, Mode::Blocks(_)) {
            return Ok(());
        }
        Err(Code::MECHANISM_INVALID.because(format!(
            "CloudHSM doesn't support {} in multiple parts. Pass all of the data to C_Encrypt or \
             C_Decrypt in one call.",
            self.mechanism
        )))
    }
}

//! Splits data that arrives in parts into requests for a block cipher in ECB, CBC, or counter mode.

use dojo_base::{bytes::Bytes, crypto::keys::Cipher};
use dojo_cluster::hsm::{Key, KeyFamily};

use super::{Direction, Step, UNDOCUMENTED_DATA_MAX, check_data_len};
use crate::{
    Code, Result,
    mechanism::{Mechanism, MechanismType, Parameter},
};

const AES_BLOCK: usize = 16;
const DES_BLOCK: usize = 8;
const AES_CBC_DATA_MAX: usize = 16_272;
const DES_CBC_DATA_MAX: usize = 16_280;

#[derive(Clone)]
pub(super) struct BlockStream {
    direction: Direction,
    /// The mode, with the IV or offset for the next request.
    cipher: Cipher,
    /// Requests must be a multiple of this size, which is 1 for counter mode.
    unit: usize,
    is_padded: bool,
    /// The most data that one call can pass. For counter mode, it's the most for the whole stream.
    limit: u64,
    /// Input that's waiting for the rest of its block, or that may turn out to be padding.
    pending: Vec<u8>,
}

impl BlockStream {
    /// Returns `None` if `mechanism` isn't a block cipher mode.
    pub(super) fn new(
        mechanism: &Mechanism,
        key: &Key,
        direction: Direction,
    ) -> Result<Option<Self>> {
        use MechanismType as M;
        let (family, block, cbc_max) = match mechanism.kind {
            M::AES_ECB | M::AES_CBC | M::AES_CBC_PAD | M::AES_CTR => {
                (KeyFamily::Aes, AES_BLOCK, AES_CBC_DATA_MAX)
            }
            M::DES3_ECB | M::DES3_CBC | M::DES3_CBC_PAD => {
                (KeyFamily::Des3, DES_BLOCK, DES_CBC_DATA_MAX)
            }
            _ => return Ok(None),
        };
        mechanism
            .kind
            .check_key(key.material.algorithm.into(), &[family])?;

        let (cipher, unit, limit) = match (mechanism.kind, &mechanism.parameter) {
            (M::AES_ECB | M::DES3_ECB, _) => (Cipher::Ecb, block, u64::MAX),
            (
                M::AES_CTR,
                Parameter::Ctr {
                    counter_bits: bits @ 1..=128,
                    block,
                },
            ) => (
                Cipher::Ctr {
                    first_block: *block,
                    offset: 0,
                },
                1,
                counter_capacity(*block, *bits),
            ),
            (M::AES_CTR, _) => {
                return Err(mechanism
                    .bad_parameter("requires CK_AES_CTR_PARAMS with 1 to 128 counter bits"));
            }
            (M::AES_CBC | M::DES3_CBC, Parameter::Iv(iv)) if iv.len() == block => {
                (Cipher::Cbc(Bytes(iv.clone())), block, cbc_max as u64)
            }
            (_, Parameter::Iv(iv)) if iv.len() == block => {
                (Cipher::Cbc(Bytes(iv.clone())), block, u64::MAX)
            }
            _ => return Err(mechanism.bad_parameter(&format!("requires an IV of {block} bytes"))),
        };
        Ok(Some(Self {
            direction,
            cipher,
            unit,
            is_padded: matches!(mechanism.kind, M::AES_CBC_PAD | M::DES3_CBC_PAD),
            limit,
            pending: Vec::new(),
        }))
    }

    /// Returns how many bytes the request for `length` more bytes of input will have. The output
    /// has the same size, apart from any padding that's removed.
    pub(crate) fn request_len(&self, length: usize, step: Step) -> Result<usize> {
        let code = self.direction.length_code();
        let limit = match self.cipher {
            Cipher::Ctr { offset, .. } => self.limit - offset,
            _ => self.limit,
        };
        check_data_len(
            length,
            limit.min(UNDOCUMENTED_DATA_MAX as u64) as usize,
            code,
        )?;

        let total = self.pending.len() + length;
        let whole_units = |length: usize| length - length % self.unit;
        let strips_padding = self.is_padded && self.direction == Direction::Decrypt;
        match step {
            // Hold back the last block, which has the padding if no more data follows.
            Step::Update if strips_padding => Ok(whole_units(total.saturating_sub(1))),
            Step::Update => Ok(whole_units(total)),
            Step::Last | Step::Only if self.is_padded && !strips_padding => {
                Ok(whole_units(total) + self.unit)
            }
            Step::Last | Step::Only
                if total.is_multiple_of(self.unit) && (total > 0 || !strips_padding) =>
            {
                Ok(total)
            }
            Step::Last | Step::Only => Err(code.because(format!(
                "The data must be a whole number of {}-byte blocks. To encrypt data of any length, \
                 use a mechanism that ends in _CBC_PAD.",
                self.unit
            ))),
        }
    }

    /// Adds `data` to the stream and processes as much as possible with `apply`.
    pub(super) fn process(
        &mut self,
        data: &[u8],
        step: Step,
        apply: impl FnOnce(Cipher, Vec<u8>) -> Result<Vec<u8>>,
    ) -> Result<Vec<u8>> {
        let length = self.request_len(data.len(), step)?;
        let mut input = [&self.pending, data].concat();
        if let Some(padding) = length.checked_sub(input.len()) {
            input.resize(length, padding as u8);
        }
        self.pending = input.split_off(length);
        if input.is_empty() {
            return Ok(input);
        }

        let last_input_block = input[length - self.unit..].to_vec();
        let mut output = apply(self.cipher.clone(), input)?;
        match (&mut self.cipher, self.direction) {
            (Cipher::Cbc(iv), Direction::Encrypt) => iv.0 = output[length - self.unit..].to_vec(),
            (Cipher::Cbc(iv), Direction::Decrypt) => iv.0 = last_input_block,
            (Cipher::Ctr { offset, .. }, _) => *offset += length as u64,
            _ => {}
        }
        if self.is_padded && self.direction == Direction::Decrypt && step != Step::Update {
            strip_padding(&mut output, self.unit)?;
        }
        Ok(output)
    }
}

/// Returns how many bytes can be encrypted before a counter of `bits` bits would overflow.
fn counter_capacity(block: [u8; 16], bits: u64) -> u64 {
    let largest = u128::MAX >> (128 - bits);
    let increments_left = largest - (u128::from_be_bytes(block) & largest);
    let bytes = increments_left
        .saturating_add(1)
        .saturating_mul(AES_BLOCK as u128);
    bytes.try_into().unwrap_or(u64::MAX)
}

fn strip_padding(plaintext: &mut Vec<u8>, block: usize) -> Result<()> {
    let count = plaintext.last().copied().unwrap_or_default();
    let padding = vec![count; count.into()];
    if !(1..=block).contains(&padding.len()) || !plaintext.ends_with(&padding) {
        return Err(Code::ENCRYPTED_DATA_INVALID.because(
            "The decrypted data doesn't end with valid padding. Check that the key and the IV are \
             the ones that it was encrypted with.",
        ));
    }
    plaintext.truncate(plaintext.len() - padding.len());
    Ok(())
}

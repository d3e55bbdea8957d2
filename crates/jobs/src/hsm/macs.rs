//! Message authentication codes: HMAC and AES-CMAC.

use cmac::Cmac;
use dojo_base::crypto::keys::{KeyMaterial, Mac};
use hmac::{Hmac, KeyInit};

use super::wrapping::aes_key;

/// Returns the full-length code for `data`, or `None` if the key doesn't suit the algorithm.
pub(super) fn compute(key: &KeyMaterial, mac: Mac, data: &[u8]) -> Option<Vec<u8>> {
    match mac {
        Mac::Hmac(hash) => with_hash!(hash, H => code::<Hmac<H>>(&key.secret.0, data)),
        Mac::Cmac => {
            let key = aes_key(key)?;
            with_aes!(key, Aes => code::<Cmac<Aes>>(key, data))
        }
    }
}

fn code<M: hmac::Mac + KeyInit>(key: &[u8], data: &[u8]) -> Option<Vec<u8>> {
    let mac = M::new_from_slice(key).ok()?.chain_update(data);
    Some(mac.finalize().into_bytes().to_vec())
}

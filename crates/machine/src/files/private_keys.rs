//! Finds the private keys in a machine's files, and works out which keys they are.
//!
//! An encrypted key can't be identified without its passphrase, so OpenSSL records which key it
//! encrypted. The record is looked up by ciphertext, which makes it apply to every copy.

use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

use base64::{Engine, engine::general_purpose::STANDARD};
use dojo_base::{bytes::from_hex, crypto::Fingerprint};

use super::{Files, Path, QUOTA};
use crate::{MachineId, World};

/// How many encrypted keys a machine remembers. Older ones become unidentified.
const RECORDS_MAX: usize = 256;

/// How many layers of Base64 or hex to look through. PEM is one layer.
const LAYERS_MAX: usize = 3;

/// The length of the shortest line that can start a block of Base64 or hex.
const LINE_MIN: usize = 32;

/// Pairs of `(ciphertext, key)` fingerprints, oldest first.
pub(super) type EncryptedKeys = Rc<Vec<(Fingerprint, Fingerprint)>>;

/// A private key in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredKey {
    /// The file, which may have other keys too.
    pub path: Path,
    /// Whether the key is protected by a passphrase.
    pub is_encrypted: bool,
    /// The key's identity, or `None` if it's encrypted and there's no record of which key it is.
    pub fingerprint: Option<Fingerprint>,
}

impl StoredKey {
    /// Returns `true` unless this is known to be a different key from `key`.
    pub fn might_be(&self, key: &Fingerprint) -> bool {
        self.fingerprint.as_ref().is_none_or(|own| own == key)
    }
}

impl Files {
    /// Returns every private key in PEM or DER format, including Base64 and hex copies of either.
    pub fn private_keys(&self) -> Vec<StoredKey> {
        let mut keys = Vec::new();
        for (path, entry) in self.entries.iter() {
            for found in find_keys_cached(entry.contents.bytes()) {
                keys.push(StoredKey {
                    path: self.path_from_key(path),
                    is_encrypted: matches!(found, Found::Ciphertext(_)),
                    fingerprint: match found {
                        Found::Key(key) => Some(key),
                        Found::Ciphertext(ciphertext) => self.recorded_key(&ciphertext).cloned(),
                    },
                });
            }
        }
        keys
    }

    fn recorded_key(&self, ciphertext: &Fingerprint) -> Option<&Fingerprint> {
        let mut records = self.encrypted_keys.iter();
        records.find_map(|(other, key)| (other == ciphertext).then_some(key))
    }
}

/// Records on both machines that `file` is an encrypted form of the private key in `original`. Does
/// nothing if `file` isn't encrypted.
pub fn record_encrypted_key(world: &mut dyn World, file: &[u8], original: &[u8]) {
    let (file, original) = (find_keys(file, 1), find_keys(original, 1));
    let ([Found::Ciphertext(ciphertext)], [Found::Key(key)]) = (&file[..], &original[..]) else {
        return;
    };
    for id in [MachineId::Laptop, MachineId::Instance] {
        let files = &mut world.machine_mut(id).files;
        if files.recorded_key(ciphertext).is_none() {
            let records = Rc::make_mut(&mut files.encrypted_keys);
            if records.len() >= RECORDS_MAX {
                records.remove(0);
            }
            records.push((ciphertext.clone(), key.clone()));
        }
    }
}

#[derive(Clone)]
enum Found {
    Key(Fingerprint),
    Ciphertext(Fingerprint),
}

/// Goals search every file after every command, and few files change in between.
fn find_keys_cached(bytes: &[u8]) -> Vec<Found> {
    /// The cache is emptied once it holds this many bytes, which is two full machines.
    const CACHE_MAX: usize = 2 * QUOTA;
    type ByContents = BTreeMap<Vec<u8>, Vec<Found>>;
    thread_local! {
            static CACHE: RefCell<(ByContents, usize)> = const { RefCell::new((BTreeMap::new(), 0)) };
    }

    if bytes.len() < LINE_MIN {
        return Vec::new();
    }
    CACHE.with_borrow_mut(|(cache, size)| {
        if let Some(found) = cache.get(bytes) {
            return found.clone();
        }
        if *size > CACHE_MAX {
            cache.clear();
            *size = 0;
        }
        let found = find_keys(bytes, LAYERS_MAX);
        *size += bytes.len();
        cache.insert(bytes.to_vec(), found.clone());
        found
    })
}

fn find_keys(bytes: &[u8], layers: usize) -> Vec<Found> {
    if let Some(key) = Fingerprint::of_private_key(bytes) {
        return vec![Found::Key(key)];
    }
    let (Ok(text), 1..) = (str::from_utf8(bytes), layers) else {
        return Vec::new();
    };

    let mut found = Vec::new();
    let mut is_encrypted = false;
    let mut words = text.split_ascii_whitespace().peekable();
    while let Some(word) = words.next() {
        if word.ends_with("-----BEGIN") {
            is_encrypted = words.peek() == Some(&"ENCRYPTED");
        } else if word == "DEK-Info:" {
            is_encrypted = true;
        } else if word.len() >= LINE_MIN && is_base64(word) {
            // A block ends with padding or with its first short line.
            let mut block = word.to_owned();
            while block.len().is_multiple_of(word.len())
                && !block.ends_with('=')
                && let Some(line) = words.next_if(|line| is_base64(line))
            {
                block.push_str(line);
            }
            let Some(decoded) = from_hex(&block).or_else(|| STANDARD.decode(&block).ok()) else {
                continue;
            };
            if is_encrypted && words.peek() == Some(&"-----END") {
                found.push(Found::Ciphertext(Fingerprint::of(&decoded)));
            } else {
                found.extend(find_keys(&decoded, layers - 1));
            }
        }
    }
    found
}

fn is_base64(word: &str) -> bool {
    word.bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/' | b'='))
}

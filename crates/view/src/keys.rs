//! The table of keys, which has one row per key and shows which HSMs have a copy of it.

use std::rc::Rc;

use dojo_base::crypto::keys::Algorithm;
use dojo_cluster::{
    cloud::{Cluster, Node, group_by_handle},
    cloudhsm_cli::attributes::{attribute_json, format_key_reference},
    hsm::{Attribute, Class, Flag, HsmType, Key},
};
use dojo_world::keys::is_extractable;

/// The usage attributes shown in the key table, as `(flag, label)` pairs.
const USAGES: [(Flag, &str); 7] = [
    (Flag::Sign, "sign"),
    (Flag::Verify, "verify"),
    (Flag::Encrypt, "encrypt"),
    (Flag::Decrypt, "decrypt"),
    (Flag::Wrap, "wrap"),
    (Flag::Unwrap, "unwrap"),
    (Flag::Derive, "derive"),
];

/// One row in the key table. If the key differs between HSMs, the row describes the first HSM's
/// copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRow<'a> {
    /// The key as it's stored on the first HSM that has it.
    pub key: &'a Key,
    /// The key handle in both decimal (as in KMU) and hex (as in CloudHSM CLI), such as `12 (0xc)`.
    pub handle: String,
    /// The key's algorithm, size, and class, such as `RSA 2048, private`.
    pub kind: String,
    /// The operations that the key's attributes allow, such as `sign` and `wrap`.
    pub uses: Vec<&'static str>,
    /// A label that says whether the key can be exported, such as `extractable`. The label is empty
    /// for public keys.
    pub extractability: &'static str,
    /// A label that says which HSMs have the key, such as `on both HSMs`.
    pub location: String,
    /// Whether the key's copies differ between HSMs, or a token key is missing from an HSM.
    pub is_out_of_sync: bool,
}

/// Returns the first `limit` keys that match `query`, along with the total number of matches.
///
/// The query can be part of a label or username, or a complete handle. Case is ignored.
pub fn keys<'a>(cluster: &'a Cluster, query: &str, limit: usize) -> (Vec<KeyRow<'a>>, usize) {
    let nodes = cluster.nodes();
    let query = query.trim().to_ascii_lowercase();

    let mut keys = group_by_handle(nodes.iter().flat_map(|node| node.hsm().keys()));
    keys.retain(|copies| matches_query(copies[0], &query));
    let rows = keys
        .iter()
        .take(limit)
        .map(|copies| row(copies, nodes))
        .collect();
    (rows, keys.len())
}

fn matches_query(key: &Key, query: &str) -> bool {
    let contains_query = |text: &String| text.to_ascii_lowercase().contains(query);
    query.is_empty()
        || contains_query(&key.label)
        || contains_query(&key.owner)
        || key.shared_with.iter().any(contains_query)
        || query == key.handle.to_string()
        || query == format!("{:#x}", key.handle)
        || query == format_key_reference(key.handle)
}

fn row<'a>(copies: &[&'a Rc<Key>], nodes: &[Node]) -> KeyRow<'a> {
    let key = copies[0];
    let addresses: Vec<_> = nodes
        .iter()
        .filter(|node| node.hsm().key(key.handle).is_some())
        .map(|node| node.eni_ip.as_str())
        .collect();
    let copies_differ = copies.iter().any(|copy| *copy != key);

    let total = nodes.len();
    let mut location = match addresses[..] {
        [only] if !key.is_token() => format!("session key on {only}"),
        [only] => format!("on {only} only"),
        [_, _] if total == 2 => "on both HSMs".to_owned(),
        _ if addresses.len() == total => format!("on all {total} HSMs"),
        _ => format!("on {} of {total} HSMs", addresses.len()),
    };
    if copies_differ {
        location += ", but the copies differ";
    }

    KeyRow {
        key,
        handle: format!("{0} ({0:#x})", key.handle),
        kind: describe_type(key),
        uses: USAGES
            .iter()
            .filter(|(flag, _)| key.has(*flag))
            .map(|(_, label)| *label)
            .collect(),
        extractability: describe_extractability(key),
        location,
        is_out_of_sync: copies_differ || (key.is_token() && addresses.len() < total),
    }
}

fn describe_extractability(key: &Key) -> &'static str {
    if key.class == Class::Public {
        ""
    } else if !is_extractable(key) {
        "not extractable"
    } else if key.has(Flag::WrapWithTrusted) {
        "extractable only with a trusted key"
    } else {
        "extractable"
    }
}

fn describe_type(key: &Key) -> String {
    let attribute_text = |attribute| {
        attribute_json(key, attribute, HsmType::default())
            .and_then(|value| value.as_str().map(str::to_owned))
            .unwrap_or_default()
    };
    let name = match key.material.algorithm {
        Algorithm::Aes => format!("AES {}", 8 * key.reported_length()),
        Algorithm::Des3 => "Triple DES".to_owned(),
        Algorithm::GenericSecret => format!("Generic secret, {} bytes", key.reported_length()),
        Algorithm::Rsa => format!("RSA {}", key.modulus_bits()),
        Algorithm::Ec(_) => attribute_text(Attribute::Curve),
        Algorithm::MlDsa(_) => attribute_text(Attribute::Parameters),
    };
    match key.class {
        Class::Secret => name,
        Class::Public => name + ", public",
        Class::Private => name + ", private",
    }
}

//! The keys of all HSMs as a table: a row for each key, with who has it, what it may do, and where it is.

use std::rc::Rc;

use dojo_base::crypto::keys::Algorithm;
use dojo_cluster::{
    cloud::{Node, merged},
    cloudhsm_cli::attributes::{reference, shown},
    hsm::{Attribute, Class, DeviceKind, Flag, Key},
};

use crate::host::{World, keys::may_leave};

/// The uses of a key, each with its word.
const USES: [(Flag, &str); 7] = [
    (Flag::Sign, "sign"),
    (Flag::Verify, "verify"),
    (Flag::Encrypt, "encrypt"),
    (Flag::Decrypt, "decrypt"),
    (Flag::Wrap, "wrap"),
    (Flag::Unwrap, "unwrap"),
    (Flag::Derive, "derive"),
];

/// A key on all HSMs. Where its copies differ, it has the values of the first one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRow<'a> {
    /// The first copy.
    pub key: &'a Key,
    /// Its handle as both generations of tools write it, such as `12 (0xc)`.
    pub handle: String,
    /// What it is, such as `RSA 2048, private`.
    pub kind: String,
    /// What it may do.
    pub uses: Vec<&'static str>,
    /// Whether its secret may leave the HSMs; empty for a public key.
    pub leaves: &'static str,
    /// Where it is, such as `on both HSMs`.
    pub place: String,
    /// It is missing somewhere, or its copies differ.
    pub is_odd: bool,
}

/// Returns the first `most` keys whose label, user or handle contains `find`, and the number of all those.
pub fn keys<'a>(world: &'a World, find: &str, most: usize) -> (Vec<KeyRow<'a>>, usize) {
    let (nodes, find) = (world.cluster.nodes(), find.trim().to_ascii_lowercase());
    let has = |text: &String| text.to_ascii_lowercase().contains(&find);
    let fits = |key: &Key| {
        find.is_empty()
            || [&key.label, &key.owner]
                .into_iter()
                .chain(&key.shared)
                .any(has)
            || [
                key.handle.to_string(),
                format!("{:#x}", key.handle),
                reference(key.handle),
            ]
            .contains(&find)
    };
    let mut all = merged(nodes.iter().flat_map(|node| node.hsm().keys()));
    all.retain(|copies| fits(copies[0]));
    (
        all.iter()
            .take(most)
            .map(|copies| row(copies, nodes))
            .collect(),
        all.len(),
    )
}

fn row<'a>(copies: &[&'a Rc<Key>], nodes: &[Node]) -> KeyRow<'a> {
    let key = copies[0];
    let having: Vec<_> = nodes
        .iter()
        .filter(|node| node.hsm().key(key.handle).is_some())
        .map(|node| &*node.eni_ip)
        .collect();
    let differs = copies.iter().any(|copy| *copy != key);
    let place = match (&having[..], nodes.len()) {
        ([only], _) if !key.is_token() => format!("session key on {only}"),
        ([only], _) => format!("on {only} only"),
        ([_, _], 2) => "on both HSMs".to_owned(),
        (some, all) if some.len() == all => format!("on all {all} HSMs"),
        (some, all) => format!("on {} of {all} HSMs", some.len()),
    };
    KeyRow {
        key,
        handle: format!("{0} ({0:#x})", key.handle),
        kind: kind(key),
        uses: USES
            .iter()
            .filter(|(flag, _)| key.has(*flag))
            .map(|(_, word)| *word)
            .collect(),
        leaves: match key.class {
            Class::Public => "",
            _ if !may_leave(key) => "not extractable",
            _ if key.has(Flag::WrapWithTrusted) => "extractable only with a trusted key",
            _ => "extractable",
        },
        place: if differs {
            place + ", but the copies differ"
        } else {
            place
        },
        is_odd: differs || key.is_token() && having.len() < nodes.len(),
    }
}

fn kind(key: &Key) -> String {
    let word = |attribute| {
        shown(key, attribute, DeviceKind::default())
            .and_then(|value| Some(value.as_str()?.to_owned()))
    };
    let name = match key.material.algorithm {
        Algorithm::Aes => format!("AES {}", 8 * key.length()),
        Algorithm::Des3 => "Triple DES".to_owned(),
        Algorithm::GenericSecret => format!("Generic secret, {} bytes", key.length()),
        Algorithm::Rsa => format!("RSA {}", key.modulus_bits()),
        Algorithm::Ec(_) => word(Attribute::Curve).unwrap_or_default(),
        Algorithm::MlDsa(_) => word(Attribute::Parameters).unwrap_or_default(),
    };
    match key.class {
        Class::Secret => name,
        Class::Public => name + ", public",
        Class::Private => name + ", private",
    }
}

//! The report's inventory of keys, as a table and as CSV.

use std::collections::BTreeMap;

use dojo_base::crypto::keys::{Algorithm, Curve};
use dojo_cluster::hsm::{Class, Flag};
use dojo_world::review::{
    Inventory,
    evidence::{Export, Key},
};

use super::{
    Report,
    tables::{Cell, Style, Table, reliability},
};
use crate::spreadsheet;

/// The last column appears only if a key isn't the same on every HSM.
const COLUMNS: [&str; 9] = [
    "Label",
    "Type",
    "Can",
    "Owner",
    "Shared with",
    "Export",
    "Approvals",
    "Reference",
    "Coverage",
];

/// Scripts depend on these names, and on the values in `class`, `export`, and `warnings`.
const HEADERS: [&str; 13] = [
    "reference",
    "label",
    "class",
    "type",
    "uses",
    "owner",
    "shared_with",
    "export",
    "trusted",
    "approvals_to_use",
    "approvals_to_manage",
    "warnings",
    "list_is_complete",
];

fn reference(reference: u64) -> String {
    format!("{reference:#018x}")
}

const fn class(key: &Key) -> &'static str {
    match key.class {
        Class::Secret => "secret",
        Class::Private => "private",
        Class::Public => "public",
    }
}

fn algorithm(key: &Key) -> String {
    match (key.algorithm, key.bits) {
        (Algorithm::Des3, _) => "Triple DES".to_owned(),
        (Algorithm::Aes, 0) => "AES".to_owned(),
        (Algorithm::Aes, bits) => format!("AES-{bits}"),
        (Algorithm::Rsa, 0) => "RSA".to_owned(),
        (Algorithm::Rsa, bits) => format!("RSA-{bits}"),
        (Algorithm::GenericSecret, 0) => "Generic".to_owned(),
        (Algorithm::GenericSecret, bits) => format!("Generic {bits}-bit"),
        (Algorithm::MlDsa(set), _) => format!("ML-DSA-{set}"),
        (Algorithm::Ec(curve), _) => match curve {
            Curve::P224 => "EC P-224",
            Curve::P256 => "EC P-256",
            Curve::P384 => "EC P-384",
            Curve::P521 => "EC P-521",
            Curve::K256 => "EC secp256k1",
            Curve::Ed25519 => "Ed25519",
        }
        .to_owned(),
    }
}

fn uses(key: &Key) -> Vec<&'static str> {
    let uses = Key::USES.into_iter().filter(|(flag, _)| key.has(*flag));
    uses.map(|(_, name)| name).collect()
}

fn approvals(key: &Key) -> String {
    match key.quorum.map(|it| (it.usage, it.management)) {
        None => "Unknown".to_owned(),
        Some((..2, ..2)) => "None".to_owned(),
        Some((usage, ..2)) => format!("{usage} to use"),
        Some((..2, management)) => format!("{management} to manage"),
        Some((usage, management)) => format!("{usage} to use, {management} to manage"),
    }
}

fn label(label: &str) -> Cell {
    match label {
        "" => Style::Plain.cell("No label"),
        _ => Style::Name.cell(label),
    }
}

fn row(key: &Key) -> Vec<Cell> {
    let trust = if key.has(Flag::Trusted) {
        ", trusted"
    } else {
        ""
    };
    vec![
        label(&key.label),
        Style::Plain.cell(format!("{}, {}{trust}", algorithm(key), class(key))),
        Style::Plain.cell(match uses(key).join(", ") {
            _ if key.flags.is_none() => "Unknown".to_owned(),
            uses if uses.is_empty() => "Nothing".to_owned(),
            uses => uses,
        }),
        Style::Name.cell(&key.owner),
        match key.shared_with[..] {
            [] => Style::Plain.cell("No one"),
            _ => Style::Name.cell(key.shared_with.join(", ")),
        },
        match key.export() {
            Export::WithAnyKey => Style::Alert.cell("Any wrapping key"),
            Export::WithTrustedKey => Style::Plain.cell("Trusted keys only"),
            Export::Never => Style::Plain.cell("Not extractable"),
            Export::Public => Style::Plain.cell("Public key"),
            Export::Unknown => Style::Plain.cell("Unknown"),
        },
        Style::Plain.cell(approvals(key)),
        Style::Name.cell(reference(key.reference)),
    ]
}

fn by_label(inventory: &Inventory) -> Vec<&Key> {
    let mut keys: Vec<_> = inventory.keys.items.iter().collect();
    keys.sort_by_key(|key| (&key.label, key.reference));
    keys
}

pub(super) fn table(inventory: &Inventory) -> Table {
    let described = by_label(inventory).into_iter();
    let unexamined = inventory.unexamined_keys.iter().map(|(number, name)| {
        let mut row = vec![label(name), Style::Alert.cell("Not examined")];
        row.resize(COLUMNS.len() - 2, Style::Plain.cell("Unknown"));
        row.push(Style::Name.cell(reference(*number)));
        (*number, row)
    });
    let uneven = inventory.uneven_keys.iter();
    let uneven: BTreeMap<_, _> = uneven.map(|it| (it.reference, it.is_missing)).collect();
    let rows = (described.map(|key| (key.reference, row(key)))).chain(unexamined);
    let rows = rows.map(|(number, mut row)| {
        row.extend(match uneven.get(&number) {
            Some(true) => Some(Style::Alert.cell("Not on every HSM")),
            Some(false) => Some(Style::Alert.cell("Differs between HSMs")),
            None => (!uneven.is_empty()).then(|| Style::Plain.cell("")),
        });
        row
    });
    let rows: Vec<_> = rows.collect();
    let others = match inventory.unexamined_keys.len() {
        0 => String::new(),
        count => format!(", including {count} that couldn't be examined"),
    };
    let reliability = reliability(&inventory.keys, "");
    Table {
        title: "Keys",
        caption: format!("{} listed{others}. {reliability}", rows.len()),
        columns: &COLUMNS[..COLUMNS.len() - usize::from(uneven.is_empty())],
        rows,
    }
}

impl Report {
    /// Says how complete [`Self::keys_csv`] is, and why, for a reader who has only that.
    pub fn keys_notice(&self) -> String {
        let doubts = self.inventory.keys.doubts.iter();
        let reasons: String = doubts.map(|gap| format!(" {}.", gap.reason)).collect();
        format!("Keys: {}{reasons}", self.keys.caption)
    }

    /// Returns the keys as CSV, with one row for each. A value that isn't known is empty.
    pub fn keys_csv(&self) -> String {
        let yes_or_no = |is_true: bool| if is_true { "yes" } else { "no" }.to_owned();
        let is_complete = yes_or_no(self.inventory.keys.doubts.is_empty());
        let mut warnings = BTreeMap::<_, Vec<_>>::new();
        for problem in &self.problems {
            for key in &problem.finding.keys {
                let checks = warnings.entry(key).or_default();
                checks.push(problem.check.to_string());
                checks.dedup();
            }
        }
        let described = by_label(&self.inventory).into_iter().map(|key| {
            let export = match key.export() {
                Export::WithAnyKey => "any-wrapping-key",
                Export::WithTrustedKey => "trusted-keys-only",
                Export::Never => "not-extractable",
                Export::Public => "public",
                Export::Unknown => "",
            };
            vec![
                reference(key.reference),
                key.label.clone(),
                class(key).to_owned(),
                algorithm(key),
                uses(key).join(" "),
                key.owner.clone(),
                key.shared_with.join(" "),
                export.to_owned(),
                (key.flags).map_or_default(|it| yes_or_no(it.has(Flag::Trusted))),
                (key.quorum).map_or_default(|it| it.usage.to_string()),
                (key.quorum).map_or_default(|it| it.management.to_string()),
                (warnings.get(&key.reference)).map_or_default(|checks| checks.join(" ")),
                is_complete.clone(),
            ]
        });
        let unexamined = self.inventory.unexamined_keys.iter().map(|(number, name)| {
            let mut row = vec![reference(*number), name.clone()];
            row.resize(HEADERS.len() - 2, String::new());
            row.push(
                warnings
                    .get(number)
                    .map_or_default(|checks| checks.join(" ")),
            );
            row.push(is_complete.clone());
            row
        });
        spreadsheet::write(&HEADERS, described.chain(unexamined))
    }
}

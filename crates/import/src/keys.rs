//! Merges the key lists, and works out whether they cover every key in the cluster.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::{
    hsm::{HsmType, Key, Lifetime},
    secret::Salt,
};

use crate::{
    ImportError,
    cli::{KeyRow, ListedKey, Role, User},
    facts::Found,
    key_lists::{self, KeyList},
    material::Materials,
    runs::Selection,
};

/// The highest reference that a copy keeps, which leaves room for new keys.
const HANDLE_MAX: u32 = u32::MAX - (1 << 20);

/// Picks the best description of each key, since the lists overlap.
fn merge<'a>(lists: &[KeyList<'a>]) -> Result<BTreeMap<u64, &'a ListedKey>, ImportError> {
    // A user who shares a key on only some HSMs sees it as missing from the others.
    let insight = |key: &ListedKey| (key.has_drift(), key.is_on_every_hsm, key.shared_with.len());
    let keys_max = HsmType::Hsm2m.keys_max();
    let mut best = BTreeMap::<_, ((Option<LabTime>, _), &ListedKey)>::new();
    for &KeyList {
        file,
        time,
        total,
        ref rows,
        ..
    } in lists
    {
        for row in rows {
            let Some(key) = &row.details else { continue };
            let rank = (time, insight(key));
            if let Some((known_rank, known)) = best.get(&row.reference) {
                let could_change = known.has_drift() || key.has_drift();
                // The script's files can be days apart, so a key can have changed in between.
                let has_same_label =
                    known.label == key.label || time.is_some() || known_rank.0.is_some();
                let is_same = known.class == key.class
                    && (could_change || has_same_label && known.pair == key.pair);
                if !is_same && time.zip(known_rank.0).is_none_or(|(a, b)| a == b) {
                    let detail = format!(
                        "and another key list disagree about the key `{:#018x}`",
                        row.reference
                    );
                    return Err(ImportError::mismatch(file, &detail));
                }
                if rank <= *known_rank {
                    continue;
                }
            }
            best.insert(row.reference, (rank, key));
        }
        if total.max(rows.len()).max(best.len()) > keys_max {
            let cause =
                format!("brings the number of keys above {keys_max}, which is AWS's limit.");
            return Err(ImportError::in_file(file, &cause));
        }
    }
    Ok((best
        .into_iter()
        .map(|(reference, (_, key))| (reference, key)))
    .collect())
}

pub(crate) struct Keys<'a> {
    pub files: Vec<&'a str>,
    pub listed: BTreeMap<u64, &'a ListedKey>,
    /// The keys that are in a list but can't be copied, by reference.
    pub others: BTreeMap<u64, &'a KeyRow>,
    /// The crypto users whose lists are proven to be complete, in lowercase.
    pub listed_owners: BTreeSet<String>,
    /// The fewest keys that the cluster can have.
    pub total: usize,
    /// Whether every key in the cluster is in `listed`.
    pub is_complete: bool,
}

/// A copy's keys, for an HSM that has them all and for the HSM that differs.
pub(crate) struct KeyCopies {
    pub usual: Vec<Rc<Key>>,
    pub drifted: Vec<Rc<Key>>,
    pub last_handle: u32,
}

impl<'a> Keys<'a> {
    pub(crate) fn gather(
        selection: &'a Selection<'a>,
        users: Option<Found<Vec<User>>>,
    ) -> Result<Self, ImportError> {
        let lists = key_lists::current(selection, users);
        let listed = merge(&lists)?;
        let mut others = BTreeMap::new();
        for &row in lists.iter().flat_map(|list| &list.rows) {
            let is_better = row.is_uneven || !others.contains_key(&row.reference);
            if is_better && !listed.contains_key(&row.reference) {
                others.insert(row.reference, row);
            }
        }
        let totals = lists.iter().map(|list| list.total);
        let total = totals.fold(listed.len() + others.len(), usize::max);

        if let Some((users_file, users)) = users {
            let names: BTreeSet<_> = users
                .iter()
                .map(|it| it.name.to_ascii_lowercase())
                .collect();
            let is_unknown = |name: &str| !names.contains(&name.to_ascii_lowercase());
            for KeyList {
                file, page, rows, ..
            } in &lists
            {
                let owners = rows.iter().filter_map(|it| it.details.as_ref());
                let viewer = page.viewer.iter().map(|(name, _)| name);
                if let Some(name) = viewer
                    .chain(owners.map(|it| &it.owner))
                    .find(|it| is_unknown(it))
                {
                    let detail = format!("names the user `{name}`, who isn't in `{users_file}`");
                    return Err(ImportError::mismatch(file, &detail));
                }
            }
        }
        // Every key has an owner, and AWS doesn't promise that an admin sees them all.
        let listed_owners = listed_owners(&lists, &listed);
        let has_every_owner = users.is_some_and(|(_, users)| {
            let mut owners = users.iter().filter(|user| user.may_be(Role::CryptoUser));
            owners.all(|user| listed_owners.contains(&user.name.to_ascii_lowercase()))
        });
        Ok(Self {
            files: lists.iter().map(|list| list.file).collect(),
            is_complete: listed.len() == total && has_every_owner,
            others,
            listed_owners,
            listed,
            total,
        })
    }

    pub(crate) fn tokens(&self) -> impl Iterator<Item = &'a ListedKey> + Clone {
        self.listed.values().copied().filter(|key| key.is_token)
    }

    /// Returns how many keys the lists count but don't describe.
    pub(crate) fn undescribed(&self) -> usize {
        self.total - self.listed.len()
    }

    pub(crate) fn copies(&self, salt: &Salt, now: LabTime, notes: &mut Vec<String>) -> KeyCopies {
        let handle = |reference: &u64| {
            u32::try_from(*reference)
                .ok()
                .filter(|it| *it <= HANDLE_MAX)
        };
        let highest = (self.listed.keys().chain(self.others.keys()))
            .filter_map(handle)
            .max()
            .unwrap_or(0);
        let mut copies = KeyCopies {
            usual: Vec::new(),
            drifted: Vec::new(),
            last_handle: highest,
        };
        let mut materials = Materials::new(salt);
        for (reference, listed) in self.listed.iter().filter(|(_, key)| key.is_token) {
            let handle = handle(reference).unwrap_or_else(|| {
                copies.last_handle += 1;
                copies.last_handle
            });
            let key = Rc::new(Key {
                handle,
                class: listed.class,
                label: listed.label.clone(),
                id: listed.id.clone(),
                flags: listed.flags,
                owner: listed.owner.clone(),
                shared_with: listed
                    .shared_with
                    .iter()
                    .map(|(name, _)| name.clone())
                    .collect(),
                quorum: listed.quorum.unwrap_or_default(),
                wrap_template: Vec::new(),
                unwrap_template: Vec::new(),
                lifetime: Lifetime::Token,
                // Key synchronization repairs a missing key in the copy after the usual delay.
                created: if listed.is_on_every_hsm {
                    LabTime::default()
                } else {
                    now
                },
                material: materials.for_key(listed, handle),
            });
            copies.drifted.extend(drifted(listed, &key));
            copies.usual.push(key);
        }

        if !copies.usual.is_empty() {
            notes.push(
                "Key material and check values are made up. Key pairs come from a small built-in \
                 set, so two of them can be the same."
                    .to_owned(),
            );
        }
        if copies.last_handle > highest {
            notes.push(
                "A key whose reference was too long for the simulator has a new one.".to_owned(),
            );
        }
        if self.undescribed() > 0 {
            notes.push(format!(
                "The copy leaves out {} that no owner's list describes.",
                pluralize(self.undescribed(), "key")
            ));
        }
        copies
    }
}

/// Returns the key as the HSM that differs has it, if it has it at all.
fn drifted(listed: &ListedKey, key: &Rc<Key>) -> Option<Rc<Key>> {
    let mut key = listed.is_on_every_hsm.then(|| Rc::clone(key))?;
    if listed.has_uneven_sharing() {
        let everywhere = listed.shared_with.iter().filter(|(_, is_full)| *is_full);
        Rc::make_mut(&mut key).shared_with = everywhere.map(|(name, _)| name.clone()).collect();
    }
    if listed.has_differing_attributes {
        let key = Rc::make_mut(&mut key);
        for &flag in &listed.differing_flags {
            key.flags.set(flag, true);
        }
        if listed.differing_flags.is_empty() {
            key.label.push_str("-2");
        }
    }
    Some(key)
}

/// Names the crypto users whose list shows its login, its command with no filter, and every key.
fn listed_owners(lists: &[KeyList], listed: &BTreeMap<u64, &ListedKey>) -> BTreeSet<String> {
    let is_described =
        |list: &&KeyList| (list.rows.iter()).all(|it| listed.contains_key(&it.reference));
    (lists
        .iter()
        .filter(is_described)
        .filter_map(KeyList::complete_for))
    .collect()
}

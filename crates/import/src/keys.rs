//! Merges the key lists, and works out whether they cover every key in the cluster.

use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    rc::Rc,
};

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::{
    hsm::{HsmType, Key, Lifetime},
    secret::Salt,
};

use crate::{
    ImportError, Importer,
    cli::{KeyPage, ListedKey, Role, User},
    facts::{Found, documents},
    material::Materials,
    mismatch,
};

/// The highest reference that a copy keeps, which leaves room for new keys.
const HANDLE_MAX: u32 = u32::MAX - (1 << 20);

/// Moves a page's keys into `keys`, leaving only their references.
pub(crate) fn merge(keys: &mut BTreeMap<u64, ListedKey>, page: &mut KeyPage) -> Result<(), String> {
    // A user who shares a key on only some HSMs sees it as missing from the others.
    let insight = |key: &ListedKey| (key.has_drift(), key.is_on_every_hsm, key.shared_with.len());
    for row in std::mem::take(&mut page.keys) {
        page.references.push(row.reference);
        page.is_verbose |= row.is_verbose;
        let Some(key) = row.details else { continue };
        match keys.entry(row.reference) {
            Entry::Vacant(entry) => _ = entry.insert(key),
            Entry::Occupied(mut entry) => {
                let known = entry.get_mut();
                let is_same = known.has_drift()
                    || key.has_drift()
                    || (known.label == key.label && known.pair == key.pair);
                if !is_same || known.class != key.class {
                    let reference = row.reference;
                    return Err(mismatch(&format!(
                        "and another key list disagree about the key `{reference:#018x}`"
                    )));
                }
                if insight(&key) > insight(known) {
                    *known = key;
                }
            }
        }
    }
    let keys_max = HsmType::Hsm2m.keys_max();
    if keys.len().max(page.total).max(page.references.len()) > keys_max {
        return Err(format!(
            "brings the number of keys above {keys_max}, which is AWS's limit."
        ));
    }
    Ok(())
}

pub(crate) struct Keys<'a> {
    pub files: Vec<&'a str>,
    listed: &'a BTreeMap<u64, ListedKey>,
    /// Every reference that any list has, with or without details.
    references: BTreeSet<u64>,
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
        importer: &'a Importer,
        users: Option<Found<Vec<User>>>,
    ) -> Result<Self, ImportError> {
        let pages: Vec<_> = documents!(importer, Keys).collect();
        let listed = &importer.keys;
        let references: BTreeSet<_> = (pages.iter().flat_map(|(_, it)| &it.references))
            .copied()
            .collect();
        let totals = pages.iter().map(|(_, page)| page.total);
        let total = totals.fold(references.len(), usize::max);

        if let Some((users_file, users)) = users {
            let names: BTreeSet<_> = users
                .iter()
                .map(|it| it.name.to_ascii_lowercase())
                .collect();
            let is_unknown = |name: &str| !names.contains(&name.to_ascii_lowercase());
            for (file, page) in &pages {
                let owners = page.references.iter().filter_map(|it| listed.get(it));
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
        let users = users.map(|(_, users)| users.as_slice());
        Ok(Self {
            files: pages.iter().map(|(file, _)| *file).collect(),
            is_complete: listed.len() == total && sees_every_key(&pages, users, total),
            listed,
            references,
            total,
        })
    }

    pub(crate) fn tokens(&self) -> impl Iterator<Item = &'a ListedKey> + Clone {
        self.listed.values().filter(|key| key.is_token)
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
        let highest = self.references.iter().rev().find_map(handle).unwrap_or(0);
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

/// Returns `true` if the lists show that the cluster has no more than `total` keys. Only an admin
/// sees every key, so this takes an admin's list or every crypto user's. A response doesn't say
/// whether it was filtered, so it takes both unless the files also show the commands.
fn sees_every_key(pages: &[Found<KeyPage>], users: Option<&[User]>, total: usize) -> bool {
    let mut pages: Vec<_> = pages.iter().map(|(_, page)| *page).collect();
    pages.retain(|page| page.is_filtered != Some(true));
    let role = |page: &KeyPage| page.viewer.as_ref().map(|(_, role)| *role);
    let mut admins = pages.iter().filter(|page| role(page) == Some(Role::Admin));
    if let Some(page) = admins.find(|page| page.is_filtered == Some(false)) {
        return page.total == total;
    }
    let Some(users) = users else {
        return false;
    };

    // With no login in its file, an admin's list looks like a crypto user's without `--verbose`.
    let admins_list = pages.iter().position(|page| {
        page.total == total && role(page).map_or(!page.is_verbose, |role| role == Role::Admin)
    });
    match admins_list {
        Some(index) => _ = pages.remove(index),
        None => pages.retain(|page| page.is_filtered == Some(false) && page.viewer.is_some()),
    }

    pages.retain(|page| page.references.len() == page.total);
    let viewers: BTreeSet<_> = (pages.iter())
        .filter_map(|page| Some(page.viewer.as_ref()?.0.to_ascii_lowercase()))
        .collect();
    let unseen = (users.iter())
        .filter(|user| user.may_be(Role::CryptoUser))
        .filter(|user| !viewers.contains(&user.name.to_ascii_lowercase()));
    let unnamed =
        (pages.iter()).filter(|page| page.viewer.is_none() && (page.is_verbose || page.total == 0));
    unseen.count() <= unnamed.count()
}

//! Leaves out of the script's older key lists whatever a newer run shows to be gone.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::clock::LabTime;

use crate::{
    cli::{KeyPage, KeyRow, Role, User},
    facts::{Found, documents},
    recognize::Document,
    runs::Selection,
};

/// One response to `key list`, with only the keys that might still exist.
pub(crate) struct KeyList<'a> {
    pub file: &'a str,
    /// When the script saved the list, or `None` for a loose file.
    pub time: Option<LabTime>,
    pub page: &'a KeyPage,
    pub rows: Vec<&'a KeyRow>,
    /// How many keys the user could see.
    pub total: usize,
}

impl KeyList<'_> {
    /// Returns the crypto user's name in lowercase, if the list has every key that they could see.
    pub(crate) fn complete_for(&self) -> Option<String> {
        let (name, role) = self.page.viewer.as_ref()?;
        let is_whole = self.page.is_filtered == Some(false) && self.rows.len() == self.total;
        (is_whole && *role == Role::CryptoUser).then(|| name.to_ascii_lowercase())
    }
}

/// Returns the lists that count. An owner's newest list decides which of their keys exist, and a
/// deleted user has neither a list nor keys.
pub(crate) fn current<'a>(
    selection: &'a Selection<'a>,
    users: Option<Found<Vec<User>>>,
) -> Vec<KeyList<'a>> {
    let users_time = users.and_then(|(file, _)| selection.run_time(file));
    let all_users = || users.into_iter().flat_map(|(_, users)| users);
    let lowercase = |user: &User| user.name.to_ascii_lowercase();
    let names: BTreeSet<_> = all_users().map(lowercase).collect();
    let is_deleted_since = |name: &str, time: Option<LabTime>| {
        time.is_some() && time < users_time && !names.contains(&name.to_ascii_lowercase())
    };

    let list = |(file, page): Found<'a, KeyPage>| KeyList {
        file,
        time: selection.run_time(file),
        page,
        rows: page.keys.iter().collect(),
        total: page.total,
    };
    let mut lists: Vec<_> = documents!(selection, Keys).map(list).collect();

    // An admin's list doesn't name owners, but a list that was replaced may have.
    let replaced = selection.replaced.iter().filter_map(|it| match &it.value {
        Document::Keys(page) => Some(page),
        _ => None,
    });
    let rows = (replaced.chain(lists.iter().map(|it| it.page))).flat_map(|page| &page.keys);
    let owners: BTreeMap<_, _> = rows
        .filter_map(|row| {
            Some((
                row.reference,
                row.details.as_ref()?.owner.to_ascii_lowercase(),
            ))
        })
        .collect();
    lists.retain(|it| !(it.page.viewer.iter()).any(|(name, _)| is_deleted_since(name, it.time)));

    let newest: BTreeMap<_, (_, BTreeSet<_>)> = (lists.iter().filter(|it| it.time.is_some()))
        .filter_map(|it| {
            let references = it.rows.iter().map(|row| row.reference).collect();
            Some((it.complete_for()?, (it.time, references)))
        })
        .collect();
    let crypto_users = all_users().filter(|it| it.may_be(Role::CryptoUser));
    let crypto_users: Vec<_> = crypto_users.map(lowercase).collect();
    for list in lists.iter_mut().filter(|it| it.time.is_some()) {
        let time = list.time;
        list.rows.retain(|row| {
            let no_longer_has = |owner: &String| {
                (newest.get(owner)).is_some_and(|it| it.0 > time && !it.1.contains(&row.reference))
            };
            match owners.get(&row.reference) {
                Some(owner) => !no_longer_has(owner) && !is_deleted_since(owner, time),
                None => crypto_users.is_empty() || !crypto_users.iter().all(no_longer_has),
            }
        });
        list.total = (list.total).saturating_sub(list.page.keys.len() - list.rows.len());
    }
    lists
}

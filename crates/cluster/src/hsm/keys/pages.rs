//! Keys grouped into copy-on-write pages, so that a change doesn't copy or visit every key.

use std::{cell::OnceCell, fmt, rc::Rc};

use serde::{Deserialize, Serialize, Serializer};

use super::{Key, KeyCounts};
use crate::hsm::PAGE_SIZE;

/// Keys in ascending handle order, which serialize as a flat list.
///
/// Each page holds one range of handles and is saved separately. Clones share a page until one of
/// them changes it.
#[derive(Default, Deserialize)]
#[serde(from = "Vec<Rc<Key>>")]
pub struct KeyPages {
    /// None of the pages is empty.
    pages: Vec<Page>,
    /// Every key in one list, which is built on first use.
    flat: OnceCell<Vec<Rc<Key>>>,
}

#[derive(Clone, PartialEq, Eq)]
struct Page {
    number: u32,
    counts: KeyCounts,
    keys: Rc<Vec<Rc<Key>>>,
}

impl Page {
    fn new(number: u32, keys: Vec<Rc<Key>>) -> Self {
        Self {
            number,
            counts: KeyCounts::of(&keys),
            keys: Rc::new(keys),
        }
    }

    fn position(&self, handle: u32) -> Result<usize, usize> {
        self.keys.binary_search_by_key(&handle, |key| key.handle)
    }

    fn token_handles(&self) -> impl Iterator<Item = u32> {
        let token_keys = self.keys.iter().filter(|key| key.is_token());
        token_keys.map(|key| key.handle)
    }
}

impl KeyPages {
    /// Iterates over the keys on each page.
    pub fn slices(&self) -> impl Iterator<Item = &[Rc<Key>]> {
        self.pages.iter().map(|page| page.keys.as_slice())
    }

    /// Iterates over the keys without building a flat list of them.
    pub fn iter(&self) -> impl Iterator<Item = &Rc<Key>> {
        self.slices().flatten()
    }

    /// Returns the total and session key counts.
    pub fn counts(&self) -> KeyCounts {
        KeyCounts {
            total: self.pages.iter().map(|page| page.counts.total).sum(),
            session: self.pages.iter().map(|page| page.counts.session).sum(),
        }
    }

    pub(super) fn as_slice(&self) -> &[Rc<Key>] {
        self.flat.get_or_init(|| self.iter().cloned().collect())
    }

    pub(super) fn get(&self, handle: u32) -> Option<&Rc<Key>> {
        let page = &self.pages[self.page_position(handle).ok()?];
        page.keys.get(page.position(handle).ok()?)
    }

    /// Adds `key`, replacing any key that has the same handle.
    pub(super) fn insert(&mut self, key: Rc<Key>) {
        self.remove(key.handle);
        self.flat.take();
        match self.page_position(key.handle) {
            Ok(index) => {
                let page = &mut self.pages[index];
                let (Ok(position) | Err(position)) = page.position(key.handle);
                page.counts.total += 1;
                page.counts.session += usize::from(!key.is_token());
                Rc::make_mut(&mut page.keys).insert(position, key);
            }
            Err(index) => {
                let page = Page::new(key.handle / PAGE_SIZE, vec![key]);
                self.pages.insert(index, page);
            }
        }
    }

    pub(super) fn remove(&mut self, handle: u32) -> Option<Rc<Key>> {
        let index = self.page_position(handle).ok()?;
        let page = &mut self.pages[index];
        let position = page.position(handle).ok()?;
        let key = Rc::make_mut(&mut page.keys).remove(position);
        page.counts.total -= 1;
        page.counts.session -= usize::from(!key.is_token());
        if page.keys.is_empty() {
            self.pages.remove(index);
        }
        self.flat.take();
        Some(key)
    }

    /// Iterates over the keys whose handles aren't in `other`.
    pub(super) fn missing_from<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a Rc<Key>> {
        let pairs = self.pages.iter().zip(&other.pages);
        let unchanged = pairs.take_while(|(ours, theirs)| ours == theirs).count();
        self.pages[unchanged..]
            .iter()
            .filter(|page| {
                let index = other.page_position(page.number * PAGE_SIZE);
                !index.is_ok_and(|index| other.pages[index] == **page)
            })
            .flat_map(|page| page.keys.iter())
            .filter(|key| other.get(key.handle).is_none())
    }

    /// Returns `true` if both lists have token keys with exactly the same handles.
    pub(crate) fn has_same_token_handles(&self, other: &Self) -> bool {
        let mut theirs = other.token_pages();
        self.token_pages().all(|page| {
            theirs.next().is_some_and(|other| {
                page == other || page.token_handles().eq(other.token_handles())
            })
        }) && theirs.next().is_none()
    }

    fn token_pages(&self) -> impl Iterator<Item = &Page> {
        let pages = self.pages.iter();
        pages.filter(|page| page.counts.session < page.counts.total)
    }

    /// Returns the index of the page for `handle`, or `Err` with the insertion point.
    fn page_position(&self, handle: u32) -> Result<usize, usize> {
        self.pages
            .binary_search_by_key(&(handle / PAGE_SIZE), |page| page.number)
    }
}

impl From<Vec<Rc<Key>>> for KeyPages {
    fn from(keys: Vec<Rc<Key>>) -> Self {
        let pages = keys
            .chunk_by(|a, b| a.handle / PAGE_SIZE == b.handle / PAGE_SIZE)
            .map(|keys| Page::new(keys[0].handle / PAGE_SIZE, keys.to_vec()))
            .collect();
        Self {
            pages,
            flat: keys.into(),
        }
    }
}

/// A clone is about to be changed, so it doesn't get a copy of the flat list.
impl Clone for KeyPages {
    fn clone(&self) -> Self {
        Self {
            pages: self.pages.clone(),
            flat: OnceCell::new(),
        }
    }
}

impl PartialEq for KeyPages {
    fn eq(&self, other: &Self) -> bool {
        self.pages == other.pages
    }
}

impl Eq for KeyPages {}

impl fmt::Debug for KeyPages {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.as_slice().fmt(f)
    }
}

impl Serialize for KeyPages {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.as_slice().serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use dojo_base::{
        bytes::Bytes,
        crypto::keys::{Algorithm, KeyMaterial},
        saved,
    };

    use super::*;
    use crate::hsm::{Class, Lifetime, SessionHandle};

    fn key(handle: u32, is_token: bool) -> Rc<Key> {
        let material = KeyMaterial {
            algorithm: Algorithm::Aes,
            secret: Bytes(vec![0; 16]),
            public: Bytes::default(),
            public_value: Bytes::default(),
            exponent: Bytes::default(),
            check_value: Bytes::default(),
        };
        Rc::new(Key {
            handle,
            lifetime: if is_token {
                Lifetime::Token
            } else {
                Lifetime::Session(SessionHandle::CURRENT)
            },
            ..Key::new(Class::Secret, material, "label")
        })
    }

    #[test]
    fn behaves_like_a_sorted_list() {
        let mut pages = KeyPages::default();
        let mut model = BTreeMap::new();
        for step in 0..600 {
            let handle = step * 37 % 41 * 9;
            let (old_pages, old_model) = (pages.clone(), model.clone());
            if step % 200 < 120 {
                let key = key(handle, step % 3 == 0);
                pages.insert(Rc::clone(&key));
                model.insert(handle, key);
            } else {
                assert_eq!(pages.remove(handle), model.remove(&handle));
            }

            let list: Vec<_> = model.values().cloned().collect();
            assert_eq!(pages.as_slice(), list);
            assert_eq!(pages.counts(), KeyCounts::of(&list));
            assert_eq!(pages.get(handle), model.get(&handle));
            assert_eq!(pages, KeyPages::from(list));
            assert!(old_pages.iter().eq(old_model.values()));

            let added = model
                .values()
                .filter(|key| !old_model.contains_key(&key.handle));
            assert!(pages.missing_from(&old_pages).eq(added));
            let is_token = |key: Option<&Rc<Key>>| key.is_some_and(|key| key.is_token());
            let is_same = is_token(model.get(&handle)) == is_token(old_model.get(&handle));
            assert_eq!(pages.has_same_token_handles(&old_pages), is_same);
            assert_eq!(old_pages.has_same_token_handles(&pages), is_same);
        }
    }

    #[test]
    fn a_change_copies_only_its_own_page() {
        let list: Vec<_> = (0..200).map(|handle| key(handle, false)).collect();
        let original = KeyPages::from(list.clone());
        assert_eq!(saved::write(&original), saved::write(&list));

        let mut changed = original.clone();
        changed.remove(70);
        let shared: Vec<_> = (original.slices().zip(changed.slices()))
            .map(|(original, changed)| std::ptr::eq(original, changed))
            .collect();
        assert_eq!(shared, [true, false, true, true]);
    }
}

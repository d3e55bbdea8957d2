//! A shared value that is parsed the first time it's used.

use std::{cell::OnceCell, fmt, rc::Rc};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A large, rarely changing part of the saved state, such as an HSM's keys or a backup's contents.
///
/// Clones share the value until one of them changes it. A value loaded from storage keeps the
/// content digest that identifies it there, so it can be compared and saved again without being
/// parsed. Serializing a `Lazy` directly with serde writes the full value, not the digest.
pub struct Lazy<T>(Rc<Shared<T>>);

struct Shared<T> {
    value: OnceCell<T>,
    digest: OnceCell<String>,
    /// Produces `value` on first use. It's `None` only if `value` was set from the start.
    parse: Option<Box<dyn Fn() -> T>>,
}

impl<T> Lazy<T> {
    /// Wraps a value that is already in memory.
    pub fn new(value: T) -> Self {
        Self(Rc::new(Shared {
            value: OnceCell::from(value),
            digest: OnceCell::new(),
            parse: None,
        }))
    }

    /// Creates a `Lazy` that calls `parse` on first use. `digest` is the content digest that
    /// identifies the value in storage.
    ///
    /// `parse` must work from bytes that are already in memory, because the simulation does no I/O.
    pub fn unparsed(digest: &str, parse: impl Fn() -> T + 'static) -> Self {
        let digest = OnceCell::from(digest.to_owned());
        Self(Rc::new(Shared {
            value: OnceCell::new(),
            digest,
            parse: Some(Box::new(parse)),
        }))
    }

    /// Returns the value, parsing it on first use.
    pub fn get(&self) -> &T {
        self.0.value.get_or_init(|| {
            let parse = self
                .0
                .parse
                .as_ref()
                .expect("an unparsed value has a parser");
            parse()
        })
    }

    /// Returns the value if it's already available, without triggering parsing.
    pub fn parsed(&self) -> Option<&T> {
        self.0.value.get()
    }

    /// Returns the content digest, if the value has been stored since it last changed.
    pub fn digest(&self) -> Option<&str> {
        self.0.digest.get().map(String::as_str)
    }

    /// Records the content digest for this value and all of its clones.
    pub fn set_digest(&self, digest: &str) {
        self.0.digest.get_or_init(|| digest.to_owned());
    }

    /// Returns `true` if `self` and `other` share the same allocation.
    pub fn ptr_eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T: Clone> Lazy<T> {
    /// Returns a mutable reference to the value and clears its content digest. Existing clones keep
    /// the old value.
    pub fn make_mut(&mut self) -> &mut T {
        if Rc::strong_count(&self.0) > 1 || self.parsed().is_none() {
            *self = Self::new(self.get().clone());
        }
        let shared = Rc::get_mut(&mut self.0).expect("a shared value was just copied");
        shared.digest.take();
        shared
            .value
            .get_mut()
            .expect("an unparsed value was just parsed")
    }
}

impl<T> Clone for Lazy<T> {
    fn clone(&self) -> Self {
        Self(Rc::clone(&self.0))
    }
}

impl<T: Default> Default for Lazy<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T: PartialEq> PartialEq for Lazy<T> {
    fn eq(&self, other: &Self) -> bool {
        match (self.digest(), other.digest()) {
            (Some(digest), Some(other_digest)) => digest == other_digest,
            _ => self.ptr_eq(other) || self.get() == other.get(),
        }
    }
}

impl<T: Eq> Eq for Lazy<T> {}

impl<T: fmt::Debug> fmt::Debug for Lazy<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.parsed() {
            Some(value) => value.fmt(f),
            None => f.debug_tuple("Unparsed").field(&self.digest()).finish(),
        }
    }
}

impl<T: Serialize> Serialize for Lazy<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.get().serialize(serializer)
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Lazy<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        T::deserialize(deserializer).map(Self::new)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    fn counted(digest: &str, parses: &Rc<Cell<u32>>) -> Lazy<Vec<u8>> {
        let parses = Rc::clone(parses);
        Lazy::unparsed(digest, move || {
            parses.set(parses.get() + 1);
            vec![1, 2]
        })
    }

    #[test]
    fn cloning_comparing_and_printing_do_not_parse() {
        let parses = Rc::default();
        let value = counted("a", &parses);
        assert_eq!(value, value.clone());
        assert_eq!(value, counted("a", &parses));
        assert_ne!(value, counted("b", &parses));
        assert_eq!(format!("{value:?}"), r#"Unparsed(Some("a"))"#);
        assert_eq!(parses.get(), 0);
    }

    #[test]
    fn clones_share_one_parse() {
        let parses = Rc::default();
        let value = counted("a", &parses);
        let clone = value.clone();
        assert_eq!(value, Lazy::new(vec![1, 2]));
        assert_eq!(clone.get(), &[1, 2]);
        assert_eq!(parses.get(), 1);
    }

    #[test]
    fn mutation_clears_digest_and_does_not_affect_clones() {
        let original = counted("a", &Rc::default());
        let mut changed = original.clone();
        changed.make_mut().push(3);
        assert_eq!(changed.digest(), None);
        assert_eq!(original.get(), &[1, 2]);
        assert_eq!(original.digest(), Some("a"));

        // A value with no clones is changed in place.
        changed.set_digest("b");
        changed.make_mut().push(4);
        assert_eq!(changed.digest(), None);
        assert_eq!(changed.get(), &[1, 2, 3, 4]);
    }
}

//! Extends the standard library's iterators.

/// Adds [`Gather::gather`] to every iterator.
pub trait Gather: Iterator + Sized {
    /// Like `collect`, for a `BTreeMap` or `BTreeSet` in the web app's first chunks. Their `collect`
    /// compiles a separate sort for each call, which adds about 1 KB to the download.
    fn gather<C: Default + Extend<Self::Item>>(self) -> C {
        let mut collection = C::default();
        collection.extend(self);
        collection
    }
}

impl<I: Iterator> Gather for I {}

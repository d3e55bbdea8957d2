//! The users or the keys of all devices, in pages. Devices share equal pages, and a page is written once.

use std::{collections::BTreeMap, fs::File, rc::Rc};

use serde::{Serialize, de::DeserializeOwned};

use super::{Error, Span, line, read_line, read_span};

/// The different pages of a save.
#[derive(Debug)]
pub(super) struct Pages<T>(Vec<Vec<Rc<T>>>);

impl<T> Default for Pages<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Eq + Serialize + DeserializeOwned> Pages<T> {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the pages of a device, and returns their numbers.
    pub fn add<'a>(&mut self, pages: impl Iterator<Item = &'a [Rc<T>]>) -> Vec<usize>
    where
        T: 'a,
    {
        let number = |page: &[Rc<T>]| {
            self.0.iter().position(|other| other == page).unwrap_or_else(|| {
                self.0.push(page.to_vec());
                self.0.len() - 1
            })
        };
        pages.map(number).collect()
    }

    /// Returns what is on the pages with these numbers; `None` without any.
    pub fn joined(&self, numbers: &[usize]) -> Result<Option<Rc<Vec<Rc<T>>>>, Error> {
        let pages: Option<Vec<_>> = numbers.iter().map(|number| self.0.get(*number).map(Vec::as_slice)).collect();
        let pages = pages.filter(|_| numbers.len() <= self.0.len()).ok_or(Error::Damaged)?;
        Ok((!numbers.is_empty()).then(|| Rc::new(pages.concat())))
    }

    /// Returns the pages at these places of a file that ends at `end`. Those that are here, at `known`, are not read.
    pub fn read(&self, known: &[Span], file: &File, spans: &[Span], end: u64) -> Result<Self, Error> {
        if spans.iter().fold(0, |sum: u64, (_, length)| sum.saturating_add(*length)) > end {
            return Err(Error::Damaged);
        }
        let known: BTreeMap<_, _> = known.iter().zip(&self.0).collect();
        let page = |span| known.get(span).map_or_else(|| read_line(&read_span(file, *span)?), |page| Ok(page.to_vec()));
        spans.iter().map(page).collect::<Result<_, _>>().map(Self)
    }

    /// Adds the pages that are not `known` to bytes that will be written at the offset `from`. Returns the places of
    /// all.
    pub fn write(&self, known: (&[Span], &Self), from: u64, bytes: &mut Vec<u8>) -> Vec<Span> {
        let span = |page: &Vec<Rc<T>>| {
            known.0.iter().zip(&known.1.0).find(|(_, other)| *other == page).map(|(span, _)| *span).unwrap_or_else(
                || {
                    let (at, line) = (from + bytes.len() as u64, line(page));
                    bytes.extend(&line);
                    (at, line.len() as u64)
                },
            )
        };
        self.0.iter().map(span).collect()
    }
}

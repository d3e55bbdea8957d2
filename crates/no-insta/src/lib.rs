//! An empty replacement for the `insta` snapshot testing library.
//!
//! `brush-parser` 0.4 lists `insta` as a regular dependency but uses it only in its own tests. The
//! real crate would add a parser generator, an object file reader, and their dependencies to every
//! build. This crate and its `[patch]` entry are needed only as long as `brush-parser` does that.

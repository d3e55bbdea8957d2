//! The external programs that transform WebAssembly and JavaScript.

#[cfg(test)]
pub(crate) mod fake;
pub(crate) mod installed;

use anyhow::Result;

use crate::{compressed::Encoding, files::Files};

/// The main module among the files from [`Tools::split`].
pub(crate) const MAIN_MODULE: &str = "main.wasm";
/// The chunk loader among the files from [`Tools::split`].
pub(crate) const LOADER: &str = "__wasm_split.js";
/// The entry point for [`Tools::minify`]. The chunk loader imports the bindings by this name.
pub(crate) const MAIN_SCRIPT: &str = "main.js";
/// An esbuild flag for the app's bindings, which list the loader under the same key once for each
/// split point.
pub(crate) const ALLOW_DUPLICATE_KEYS: &str = "--log-override:duplicate-object-key=silent";

/// A WebAssembly module and the JavaScript that instantiates it.
pub(crate) struct Bindings {
    pub script: String,
    pub module: Vec<u8>,
}

/// How hard to try to shrink a module.
#[derive(Clone, Copy)]
pub(crate) enum Effort {
    Normal,
    /// Takes three times as long, and saves about 0.7%. It's for what the first command waits for.
    Thorough,
}

/// The build tools, behind a trait so that tests can run without them.
pub(crate) trait Tools {
    /// Splits a module into [`MAIN_MODULE`], [`LOADER`], and the chunks.
    fn split(&self, module: &[u8]) -> Result<Files>;

    /// Runs wasm-bindgen on `module` as if its file were `{stem}.wasm`.
    fn bind(&self, stem: &str, module: &[u8], flags: &[&str]) -> Result<Bindings>;

    /// Optimizes a module for size.
    fn optimize(&self, module: &[u8], effort: Effort) -> Result<Vec<u8>>;

    /// Runs esbuild on [`MAIN_SCRIPT`], which can import the other `sources`.
    fn minify(&self, sources: &Files, flags: &[&str]) -> Result<String>;

    /// Compresses `content` as much as possible, without recording a name or time.
    fn compress(&self, content: &[u8], encoding: Encoding) -> Result<Vec<u8>>;
}

//! What a program offers when the user presses Tab in one of its arguments.

/// The possible values of a command-line argument.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Completions {
    /// A fixed set of words. The shell sorts them and keeps those that match what the user typed.
    Words(Vec<String>),
    /// A file path, which the shell completes.
    Files {
        /// Text that the program expects before the path, such as `file://`.
        scheme: &'static str,
    },
}

impl Completions {
    /// Nothing to offer, as for an argument that's free-form text.
    pub const NONE: Self = Self::Words(Vec::new());

    /// A plain file path.
    pub const FILES: Self = Self::Files { scheme: "" };

    /// Collects `words` into [`Completions::Words`].
    pub fn words(words: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self::Words(words.into_iter().map(Into::into).collect())
    }
}

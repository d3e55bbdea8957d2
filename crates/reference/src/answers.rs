//! Short answers to everyday questions, from the files in `static/answers/`.

use std::sync::LazyLock;

use dojo_base::saved;
use serde::Deserialize;

use super::Article;

/// An answer to a question that newcomers ask about CloudHSM. Text marks code with backticks.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Answer {
    /// A stable name, which appears in the entry's link.
    pub id: String,
    /// The question, with no backticks.
    pub title: String,
    /// The direct answer, in a sentence or two.
    pub summary: String,
    /// The paragraphs that follow the summary.
    pub details: Vec<String>,
    /// What following the advice can break in production.
    pub caution: Option<String>,
    /// URLs, or sections of the files in `docs/reference/`.
    pub sources: Vec<String>,
    /// Other ways to ask the question.
    pub(super) keywords: Vec<String>,
    /// The paths of the entries to read next.
    related: Vec<String>,
}

impl Answer {
    /// Iterates over the lessons, commands, and other entries to read next.
    pub fn related(&self) -> impl Iterator<Item = &'static Article> {
        self.related.iter().filter_map(|path| Article::find(path))
    }
}

/// Returns every answer. They're parsed on first use.
pub fn answers() -> &'static [Answer] {
    static ANSWERS: LazyLock<Vec<Answer>> = LazyLock::new(|| {
        saved::read(include_str!(concat!(env!("OUT_DIR"), "/answers.json")))
            .expect("the answers should be valid")
    });
    &ANSWERS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn related_entries_exist() {
        let paths = answers().iter().flat_map(|it| &it.related);
        let missing: Vec<_> = paths.filter(|it| Article::find(it).is_none()).collect();
        assert!(missing.is_empty(), "{missing:?}");
    }
}

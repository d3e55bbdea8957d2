//! Quotes the guides in search results. Their text is in a chunk that loads on demand.

use std::rc::Rc;

use dojo_reference::{Body, Match};
use yew::prelude::*;

use crate::web::{
    deferred::{self, Chunk},
    loading::{self, Urgency},
};

/// Returns the sentence to show for each result, or an empty list until the guides have loaded.
#[hook]
pub(crate) fn use_matching_sentences(
    query: &AttrValue,
    results: &[Match],
) -> Rc<Vec<Option<String>>> {
    let pages = deferred::instructor_pages();
    let has_guide = (results.iter()).any(|it| matches!(it.article().body, Body::Guide(_)));
    // The results are useful without the sentences, so a failed download isn't reported.
    let chunk = (has_guide && pages.is_none()).then_some(Chunk::Teaching);
    let _placeholder = loading::use_chunk(chunk, Urgency::Now);
    use_memo((query.clone(), pages.is_some()), |(query, _)| {
        pages.map_or_else(Vec::new, |pages| (pages.matching_sentences)(query, results))
    })
}

//! The built-in functions that are written in jq's own language.

use std::sync::OnceLock;

use super::{Def, Version};
use crate::programs::jq::parser::parse_definitions;

/// Returns the functions that both releases share, followed by those specific to `version`.
pub(super) fn prelude(version: Version) -> &'static [Def] {
    static IN_1_5: OnceLock<Vec<Def>> = OnceLock::new();
    static IN_1_7: OnceLock<Vec<Def>> = OnceLock::new();
    let cache = match version {
        Version::V1_5 => &IN_1_5,
        Version::V1_7 => &IN_1_7,
    };
    cache.get_or_init(|| {
        [include_str!("../prelude.jq"), version.prelude()]
            .into_iter()
            .flat_map(|source| parse_definitions(source).expect("the prelude should be valid"))
            .collect()
    })
}

//! What each course lesson teaches, which `build.rs` extracts so that no lesson has to load.
//!
//! Troubleshooting scenarios and drills are left out, because their text can give the cause away.

use std::{collections::BTreeMap, sync::LazyLock};

use dojo_base::saved;
use serde::Deserialize;

#[derive(Deserialize)]
pub(super) struct Teachings {
    /// The main points, with code in backticks.
    pub recap: Vec<String>,
    /// The steps' titles, and the questions with their answers. They're searched but never shown.
    pub topics: Vec<String>,
}

pub(super) fn teachings(lesson_id: &str) -> Option<&'static Teachings> {
    static TEACHINGS: LazyLock<BTreeMap<String, Teachings>> = LazyLock::new(|| {
        saved::read(include_str!(concat!(env!("OUT_DIR"), "/teachings.json")))
            .expect("the lessons' recaps should be valid")
    });
    TEACHINGS.get(lesson_id)
}

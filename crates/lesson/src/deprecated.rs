//! Former names of public items, kept so that existing programs still compile.
//!
//! Each submodule here is re-exported by the module that originally defined its names.

pub mod root {
    #[deprecated = "renamed to `ConditionalText`"]
    pub type Aside = crate::ConditionalText;

    #[deprecated = "renamed to `UserState`"]
    pub type Condition = crate::UserState;

    #[deprecated = "renamed to `FactSource`"]
    pub use crate::FactSource as Scene;
}

pub mod loader {
    #[deprecated = "renamed to `LoadedLesson`"]
    pub type Authored = crate::loader::LoadedLesson;

    #[deprecated = "renamed to `LineNumbers`"]
    pub type Lines = crate::loader::LineNumbers;
}

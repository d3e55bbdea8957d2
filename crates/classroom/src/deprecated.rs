//! Former names of public items, kept so that existing programs still compile.
//!
//! Each submodule's items are re-exported from the module that originally defined them.

pub mod root {
    #[deprecated = "renamed to `exchange_file`"]
    pub mod handed {
        pub use crate::exchange_file::*;
    }
}

pub mod authoring {
    #[deprecated = "renamed to `TaskCriterion`"]
    pub type Aim = crate::authoring::TaskCriterion;

    #[deprecated = "renamed to `CriterionKind`"]
    pub type AimKind = crate::authoring::CriterionKind;

    #[deprecated = "renamed to `TestFailure`"]
    pub type Flaw = crate::authoring::TestFailure;

    #[deprecated = "renamed to `LessonTests`"]
    pub type Trial<'a> = crate::authoring::LessonTests<'a>;

    #[deprecated = "renamed to `LessonFile`"]
    pub type Written = crate::authoring::LessonFile;
}

pub mod authoring_script {
    #[deprecated = "renamed to `ScriptDriver`"]
    pub use crate::authoring::script::ScriptDriver as Stage;
}

pub mod platform {
    #[deprecated = "renamed to `ResumeFrom`"]
    pub type Newer = crate::platform::ResumeFrom;
}

pub mod results {
    #[deprecated = "renamed to `CheckedResult`"]
    pub type Checked = crate::results::CheckedResult;

    #[deprecated = "renamed to `ClassReport`"]
    pub type Class = crate::results::ClassReport;

    #[deprecated = "renamed to `CommonMistake`"]
    pub type Common = crate::results::CommonMistake;

    #[deprecated = "renamed to `DatedAttempt`"]
    pub type Dated = crate::results::DatedAttempt;

    #[deprecated = "renamed to `AttemptEntry`"]
    pub type Entry = crate::results::AttemptEntry;

    #[deprecated = "renamed to `ParsedResult`"]
    pub type Opened = crate::results::ParsedResult;

    #[deprecated = "renamed to `LearnerRow`"]
    pub type Row = crate::results::LearnerRow;

    #[deprecated = "renamed to `ReplayRunner`"]
    pub use crate::results::ReplayRunner as Runner;
}

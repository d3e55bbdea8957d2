//! Former names of public items, kept so that existing programs still compile.
//!
//! Each submodule holds the deprecated aliases for one module of the web app and is re-exported by
//! that module.

pub mod root {
    #[deprecated = "renamed to `panel`"]
    pub mod dock {
        pub use crate::web::panel::*;
    }
}

pub mod deferred {
    #[deprecated = "renamed to `Chunk`"]
    pub type Part = crate::web::deferred::Chunk;
}

pub mod lesson {
    #[deprecated = "renamed to `ShareForm`"]
    pub type HandOut = crate::web::lesson::ShareForm;
}

pub mod loading {
    use crate::web::{
        addresses::Route,
        deferred::Chunk,
        loading::{background_chunk, blocking_chunk},
    };

    /// Returns the next chunk to download for `route`, or `None` if all of its chunks have loaded.
    #[deprecated = "use `blocking_chunk`, and then `background_chunk`"]
    pub fn next_chunk(route: &Route, needs_rest: bool) -> Option<Chunk> {
        blocking_chunk(route, needs_rest, None).or_else(|| background_chunk(route))
    }
}

pub mod state {
    #[deprecated = "renamed to `panel`"]
    pub mod dock {
        pub use crate::web::state::panel::*;
    }
}

pub mod state_panel {
    #[deprecated = "renamed to `PanelChange`"]
    pub type DockChange = crate::web::state::panel::PanelChange;

    #[deprecated = "renamed to `PanelState`"]
    pub type DockState = crate::web::state::panel::PanelState;

    #[deprecated = "renamed to `PanelTab`"]
    pub type DockTab = crate::web::state::panel::PanelTab;
}

pub mod storage {
    #[deprecated = "renamed to `AttemptSummary`"]
    pub type Attempt = crate::web::storage::AttemptSummary;

    #[deprecated = "renamed to `SavedProgress`"]
    pub type ProgressBook = crate::web::storage::SavedProgress;

    #[deprecated = "renamed to `RecoveryReason`"]
    pub type QuarantineReason = crate::web::storage::RecoveryReason;

    #[deprecated = "renamed to `RecoveryCopy`"]
    pub type Quarantined = crate::web::storage::RecoveryCopy;

    #[deprecated = "renamed to `ExamSession`"]
    pub type Sitting = crate::web::storage::ExamSession;
}

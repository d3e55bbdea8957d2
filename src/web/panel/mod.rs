//! The cluster panel, which shows what's happening inside the simulated cluster.
//!
//! [`cluster_panel`] renders the cluster's state, any pending AWS operation, and the Diagram,
//! Trust, Users, Keys, Audit log, Files, Commands, Review, and Faults tabs.
//!
//! Each tab is a plain function rather than a component. Its UI state, such as the search text,
//! lives in [`PanelState`](super::state::panel::PanelState), so it survives switching tabs. A tab
//! gets its data from [`dojo_view`] and changes the lab only by sending an
//! [`Input`](dojo_lab::Input).
//!
//! # Adding a tab
//!
//! 1. Compute the tab's data in `crates/view/src/`, and test it in `tests/suite/lab/view.rs`.
//! 2. In `src/web/state/panel.rs`, add the tab to `PanelTab`, with its name and any state that it
//!    keeps.
//! 3. Render the tab in a new file here, add its match arms to `tabs.rs`, and put its styles in
//!    `static/styles/panel.css`.
//! 4. Test the tab in `tests/browser/`, and add it to the list of audited pages, `SCENES`, in
//!    `e2e/tests/journey/page_audits.rs`.

mod audit;
mod commands;
mod controls;
mod diagram;
mod editor;
mod faults;
mod files;
mod finding;
mod hsm_card;
mod keys;
mod pane;
mod pending;
mod program_editor;
mod regions;
mod review;
mod tabs;
mod trust;
mod users;

pub(crate) use editor::EDITOR_ID;
pub(super) use finding::FindingRow;
pub use pane::cluster_panel;
pub(super) use pane::state_badge;
pub(super) use program_editor::program_editor;
pub(super) use regions::account_diagram;
pub(super) use review::{report as review_report, summary as review_summary, tone as status_tone};
pub(super) use tabs::deferred_tab;

//! View models: what the front ends display, computed as plain data.
//!
//! Nothing here depends on a browser or a terminal, so both front ends can share it and native
//! tests can cover it. Most items are functions that derive a view from a [`Lab`](dojo_lab::Lab)
//! or its world, such as the cluster diagram ([`Diagram`]) and the [`users()`], [`keys()`], and
//! [`audit()`] tables.
//!
//! A few types store front-end state that isn't part of the simulation: a terminal's [`Screen`] and
//! [`History`], the diagram's animations ([`Pulses`]), and the web app's [`Settings`].

mod audit;
mod briefing;
mod code_block;
mod commands;
mod damage;
mod diagram;
pub mod editing;
mod exam;
mod format;
mod glossary;
mod history;
mod hsm;
mod hsm_card;
mod keys;
mod lesson;
mod listing;
mod migrate;
pub mod paste;
mod pulse;
pub mod quiz;
mod regions;
pub mod report;
mod roles;
mod scenario;
mod screen;
mod settings;
pub mod simulator_lines;
mod spoken;
pub mod spreadsheet;
mod summary;
mod trust_chain;
mod users;

pub use audit::{AuditColumns, AuditFilter, AuditRow, audit, raw_audit_log};
pub use briefing::{current_tool_version, lesson_credentials};
pub use code_block::{break_long_commands, input_lines, is_long_line};
pub use commands::{CommandRow, commands, installed_tools, reference_tools, tool_name};
pub use damage::{DamageReport, Earned, damage_report, result_label, review_conclusion};
pub use diagram::{
    ClusterCard, Diagram, Link, MachineCard, Zone, diagram, long_sleep, pending_change,
};
pub use exam::submission_notes;
pub use format::{format_duration, format_minutes, format_stopwatch};
pub use glossary::{GLOSSARY, Term, mark_terms};
pub use history::{History, PendingEntry};
pub use hsm::{hsm_description, important_users};
pub use hsm_card::{HsmCard, HsmIcon, HsmStatus, Login, UserLine};
pub use keys::{KeyRow, keys};
pub use lesson::{
    COMPLETED_EARLY_HEADING, CONCEALED_MESSAGE, DIAGNOSIS_HEADING, FINDINGS_HEADING,
    MISSING_HEADING, MISTAKES_HEADING, OPTIONAL_STEP_OFFER, RECAP_HEADING, SITUATION_HEADING,
    achievement_reason, completion_heading, last_completed_step, next_drill, offered_step,
    split_at_command, step_position, step_progress, unaided_version,
};
pub use listing::{FileRow, file, listing};
pub use pulse::{Pulse, Pulses};
pub use regions::{ClientGaps, ClusterSummary, RegionCard, current_cluster_name, regions};
pub use roles::RoleNames;
pub use scenario::{Credentials, credentials, purpose};
pub use screen::{Block, PAGE_BLOCKS, Page, SAVED_LINES, SCREEN_LINES, Screen, ScreenPosition};
pub use settings::{SETTINGS, Setting, SettingGroup, Settings, WIDTHS, percentage};
pub use spoken::{spoken_output, spoken_prompt};
pub use summary::{Summary, mistakes, summary};
pub use trust_chain::{LinkState, TrustLink, trust_chain};
pub use users::{UserCell, UserRow, users};

//! What front ends show, as plain data. It needs no browser, so native tests cover it.

mod account;
mod audit;
mod commands;
mod history;
mod hsm;
mod keys;
mod lesson;
mod listing;
mod picture;
mod pulse;
mod screen;
mod settings;
mod summary;
mod users;

pub use account::{AccountView, Zone, account};
pub use audit::{AuditColumns, AuditFilter, AuditRow, audit, raw};
pub use commands::{CommandRow, commands, installed_tools, tool_name};
pub use history::History;
pub use hsm::{hsm_description, important_users};
pub use keys::{KeyRow, keys};
pub use lesson::{AHEAD, CONCEALED, FINDINGS, MISSING, SITUATION, plain_sentence, step_position};
pub use listing::{FileRow, file, listing};
pub use picture::{Area, Card, Gate, Label, Picture, picture};
pub use pulse::{Pulse, Pulses};
pub use screen::{Block, PAGE_BLOCKS, Page, SAVED_LINES, SCREEN_LINES, Screen};
pub use settings::{SETTINGS, Setting, Settings, WIDTHS, percentage};
pub use summary::{Summary, clock_words, counted, mistakes, summary, time_words};
pub use users::{UserCell, UserRow, users};

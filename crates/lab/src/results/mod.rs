//! Results that learners hand in: what they claim, whether that follows from their inputs, and a class at a glance.
//!
//! No server and no secret is involved. So a result shows that these inputs lead to this claim, and that nobody has
//! edited the file by hand. It cannot show who has typed them.

mod claim;
mod class;
mod file;
mod remarks;
mod seal;
mod spreadsheet;
mod verify;

pub use claim::{Claim, ClaimIds, Mistake};
pub use class::{Checked, Class, Common, Row};
pub use file::{Dated, Entry, NAME_MAX, Opened, ResultFile, VERSION, typed_lines};
pub use remarks::remarks;
pub use seal::sealed;
pub use spreadsheet::csv;
pub use verify::{LIMITS, Runner, Verdict, check, verify};
#[cfg(not(target_arch = "wasm32"))]
pub use verify::{check_now, verify_now};

//! What instructors make: tasks from a sandbox, lessons from files, and the files and links that hand them out.

mod aims;
mod handout;
mod lesson_file;
pub mod script;
mod task;
mod trial;
mod values;

pub use aims::{AIMS, Aim, AimKind, aims_between};
pub use handout::{EXAM_MINUTES, Handout, LINK_MAX};
pub use lesson_file::{SCHEMA, TEMPLATE, Written, load, load_all};
pub use task::{Draft, HIDDEN};
pub use trial::{Flaw, RunJob, Trial};

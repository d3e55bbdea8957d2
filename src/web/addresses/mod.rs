//! The addresses of the app: the part after the `#` names the page, so that the app works below any path.

mod lab;
mod route;

pub use lab::{LabAddress, lesson_hash, result_hash};
pub use route::{HOME, INSTRUCTORS, Route, SANDBOX, TASKS, WORKSHEET, use_route};

//! Drills: generated exercises in which the learner diagnoses and repairs a broken cluster.
//!
//! A drill starts from a template, a built-in lesson that supplies the text, coach notes, and
//! situations (states that the learner has to recover from). The generator picks the problems, then
//! fills in everything that depends on them: the ticket that lists the expected users, the
//! goal, the solution, and the specific hints.
//!
//! A [`DrillId`] consists of a [`Level`] and a number, which together seed the generator. Both
//! appear in the lesson ID (`drill-easy-4711`), so a link opens the same drill for everyone, and a
//! result can be verified later. Changing the order or range of the generator's random draws would
//! change every existing drill.

mod activation;
mod cmu;
mod coverage;
mod id;
mod originals;
mod prng;
mod quorum;
mod template;
mod users;

use dojo_lesson::{Inline, Lesson, loader::library::LessonKind};

pub use id::{DrillId, Level};
pub(super) use id::{RANDOM_NUMBERS, parse_number, short_number};
pub use prng::Prng;

/// The template ID for easy, medium, and hard drills. It's also the prefix of every drill ID.
pub const TEMPLATE: &str = "drill";
/// The ID of the template for [`Level::Coverage`] drills and CloudHSM CLI's other user drills.
pub(crate) const COVERAGE: &str = "drill-coverage";
/// The ID of the template for [`Level::Quorum`] drills.
pub(crate) const QUORUM: &str = "drill-quorum";

/// The ID of the template for [`Level::Activation`] drills.
const ACTIVATION: &str = "drill-activation";
/// The ID of the template for [`Level::CliActivation`] drills.
const CLI_ACTIVATION: &str = "drill-cli-activation";

/// The HSMs' IP addresses, in their initial order in CMU's configuration file.
const SERVERS: [&str; 3] = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];

/// Returns `true` if `id` names one of the built-in lessons that serve as drill templates.
pub fn is_template(id: &str) -> bool {
    super::catalog()
        .iter()
        .any(|entry| entry.id == id && entry.is(LessonKind::DrillTemplate))
}

/// Generates an easy, medium, or hard drill, which the learner solves with CMU. `template` must be
/// the [`TEMPLATE`] lesson.
///
/// To load a drill of any level, use [`Exercise::read`](super::Exercise::read).
pub fn lesson(template: Lesson, id: DrillId) -> Lesson {
    template::fill(template, id, &cmu::CmuDrill::generate(id))
}

/// Generates a drill of any level. `template` must be the lesson whose ID is `id.template()`.
pub(super) fn generate(template: Lesson, id: DrillId) -> Lesson {
    match id.level {
        Some(Level::Activation | Level::CliActivation) => activation::lesson(template, id),
        Some(Level::Coverage | Level::CliEasy | Level::CliMedium | Level::CliHard) => {
            coverage::lesson(template, id)
        }
        Some(Level::Quorum) => quorum::lesson(template, id),
        Some(Level::Easy | Level::Medium | Level::Hard) | None => lesson(template, id),
    }
}

/// Parses a sentence in which backticks mark inline code. No other markup is recognized.
pub fn parse_inline(text: &str) -> Vec<Inline> {
    text.split('`')
        .enumerate()
        .map(|(index, segment)| {
            if index.is_multiple_of(2) {
                Inline::Text(segment.to_owned())
            } else {
                Inline::Code(segment.to_owned())
            }
        })
        .collect()
}

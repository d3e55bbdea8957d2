//! Identifies the runbooks' practice labs. Each one borrows its starting world from the lesson that
//! teaches the procedure, and `dojo_runbook::practice` adds the runbook's steps.

use dojo_lesson::{Document, DrillScoring, Lesson};

use super::{Course, Entry, Exercise, drill};

pub(super) const ID_PREFIX: &str = "practice-";

/// Returns the ID of a runbook's practice lab.
pub fn id(runbook: &str) -> String {
    format!("{ID_PREFIX}{runbook}")
}

/// Returns `true` if the lesson or course with this ID has a runbook with surprises.
pub fn has_surprises(runbook: &str) -> bool {
    match Course::find(runbook) {
        Some(course) => course.has_surprises,
        None => Exercise::find(runbook).is_some_and(|it| it.entry.has_surprises()),
    }
}

/// Returns the ID of one of a runbook's surprises, deriving its number from `random`.
pub fn surprise_id(runbook: &str, random: u64) -> String {
    format!("{ID_PREFIX}{runbook}-{}", drill::short_number(random))
}

/// Splits `activate-linux-4711` into a runbook and a surprise's number. Larger numbers than the
/// random ones are reserved, so that new surprises never change an existing link.
pub(super) fn split_surprise(name: &str) -> Option<(&str, u32)> {
    let (runbook, digits) = name.rsplit_once('-')?;
    let number = drill::parse_number(digits)?;
    (number < drill::RANDOM_NUMBERS && has_surprises(runbook)).then_some((runbook, number))
}

/// Returns a runbook's ID, and the lesson that starts where it does.
pub(super) fn template(runbook: &str) -> Option<(&'static str, &'static Entry)> {
    if let Some(course) = Course::find(runbook) {
        return Some((course.id, course.runbook_lessons().first()?));
    }
    let entry = Exercise::find(runbook)?.entry;
    entry.has_runbook().then_some((entry.id, entry))
}

pub(super) fn title(runbook: &str, template: &Entry, surprise: Option<u32>) -> String {
    let title = Course::find(runbook).map_or(template.title, |course| course.title);
    match surprise {
        Some(number) => format!("Surprise {number}: {title}"),
        None => format!("Practice: {title}"),
    }
}

/// Keeps only what `template` says about its starting world.
pub(super) fn without_steps(exercise: Exercise, mut template: Lesson) -> Lesson {
    template.changes.retain(|change| change.after.is_none());
    Lesson {
        met_messages: Vec::new(),
        id: exercise.id().into_owned(),
        title: exercise.title().into_owned(),
        summary: String::new(),
        minutes: template.minutes,
        audience: String::new(),
        host: template.host,
        world: template.world,
        client: template.client,
        chosen_credentials: None,
        credentials: Vec::new(),
        changes: template.changes,
        text: Document::default(),
        featured_view: template.featured_view,
        findings: Vec::new(),
        scoring: DrillScoring::default(),
        recap: Vec::new(),
        diagnosis: Vec::new(),
        questions: Vec::new(),
        symptom: None,
        offers_review: true,
        prerequisites: Vec::new(),
        unaided: false,
        next: None,
        current_tool_version: None,
        steps: Vec::new(),
        goals_digest: String::new(),
        indexed_events: None,
        final_checks: Vec::new(),
        revision: 0,
        situations: Vec::new(),
        coach: Vec::new(),
        damage: None,
    }
}

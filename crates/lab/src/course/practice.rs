//! Identifies the runbooks' practice labs. Each one borrows its starting world from the lesson that
//! teaches the procedure, and `dojo_view::runbook::practice` adds the runbook's steps.

use dojo_lesson::{DrillScoring, LESSONS_WITH_RUNBOOKS};

use super::{Course, Document, Entry, Exercise, Lesson};

pub(crate) const ID_PREFIX: &str = "practice-";

/// Returns the ID of a runbook's practice lab.
pub fn id(runbook: &str) -> String {
    format!("{ID_PREFIX}{runbook}")
}

/// Returns a runbook's ID, and the lesson that starts where it does.
pub(super) fn template(runbook: &str) -> Option<(&'static str, &'static Entry)> {
    if let Some(course) = Course::find(runbook) {
        return Some((course.id, course.runbook_lessons().first()?));
    }
    let entry = Exercise::find(runbook)?.entry;
    LESSONS_WITH_RUNBOOKS
        .contains(&runbook)
        .then_some((entry.id, entry))
}

pub(super) fn title(runbook: &str, template: &Entry) -> String {
    let title = Course::find(runbook).map_or(template.title, |course| course.title);
    format!("Practice: {title}")
}

/// Keeps only what `template` says about its starting world.
pub(super) fn without_steps(exercise: Exercise, mut template: Lesson) -> Lesson {
    template.changes.retain(|change| change.after.is_none());
    Lesson {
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
        situations: Vec::new(),
        coach: Vec::new(),
        damage: None,
    }
}

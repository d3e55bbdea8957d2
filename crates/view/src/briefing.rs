//! What a lesson tells the learner apart from its steps.

use dojo_lab::{
    Lab,
    course::{Entry, Exercise},
};
use dojo_lesson::LessonCredential;

/// Lists the logins that the lab's lesson gives the learner. The passwords are the starting ones,
/// even if the learner has since changed them.
pub fn lesson_credentials(lab: &Lab) -> Vec<LessonCredential> {
    lab.lesson()
        .map(|lesson| lesson.credentials.clone())
        .unwrap_or_default()
}

/// Returns the lesson that does the same job with CloudHSM CLI, if the lab's CMU lesson names one.
pub fn current_tool_version(lab: &Lab) -> Option<&'static Entry> {
    let id = lab.lesson()?.current_tool_version.as_deref()?;
    Some(Exercise::find(id)?.entry)
}

//! The sections that the web app's Help links open.

/// What a page of the web app is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::EnumIter))]
#[allow(missing_docs, reason = "each variant is named after its pages")]
pub enum HelpTopic {
    Home,
    Course,
    Progress,
    Lesson,
    Sandbox,
    Practice,
    Assignment,
    OtherPages,
    Reference,
    Runbooks,
    RunbookPractice,
    Rehearsal,
    ClusterCheck,
    Teaching,
    TaskEditor,
    ClassResults,
    CustomLesson,
}

impl HelpTopic {
    /// Returns the [ID](super::GuideSection::id) of the section that explains this topic. It doesn't
    /// use the index, so the web app's first screen can call it.
    pub const fn section_id(self) -> &'static str {
        match self {
            Self::Home => "learners",
            Self::Course => "lessons/courses",
            Self::Progress => "learners/track-your-progress",
            Self::Lesson => "learners/get-help-with-a-step",
            Self::Sandbox => "learners/find-your-way-around",
            Self::Practice => "learners/keep-practicing",
            Self::Assignment => "learners/complete-an-assignment",
            Self::OtherPages => "lessons/other-pages",
            Self::Reference => "looking-things-up",
            Self::Runbooks => "production/runbooks",
            Self::RunbookPractice => "production/practice-a-runbook",
            Self::Rehearsal => "rehearsing/in-the-browser",
            Self::ClusterCheck => "learners/check-a-real-cluster",
            Self::Teaching => "instructors",
            Self::TaskEditor => "instructors/create-a-task",
            Self::ClassResults => "instructors/review-class-results",
            Self::CustomLesson => "lesson-format",
        }
    }
}

#[cfg(test)]
mod tests {
    use strum::IntoEnumIterator;

    use super::*;
    use crate::guides::GuideSection;

    #[test]
    fn every_topic_has_a_section() {
        for id in HelpTopic::iter().map(HelpTopic::section_id) {
            assert!(GuideSection::find(id).is_some(), "no section is named {id}");
        }
    }
}

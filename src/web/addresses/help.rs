//! Links to the user guides, and the section that Help opens from each page.

use dojo_reference::guides::HelpTopic;

use super::{InstructorPage, LabAddress, Route};

/// Returns the URL fragment of a guide's section, given an ID such as `instructors/give-an-exam`.
pub(crate) fn guide_hash(section_id: &str) -> String {
    ["#/reference/guide/", section_id].concat()
}

impl Route {
    /// Returns the URL fragment of the guide section that explains this page.
    pub(crate) fn help_hash(&self) -> String {
        let topic = match self {
            Self::Home | Self::Unknown(_) => HelpTopic::Home,
            Self::Course(_) => HelpTopic::Course,
            Self::CourseSummary(_) => HelpTopic::Progress,
            Self::Practice => HelpTopic::Practice,
            Self::Lab(address) => lab_topic(*address),
            Self::Worksheet(_) | Self::Glossary => HelpTopic::OtherPages,
            Self::Runbooks | Self::Runbook(_) | Self::CourseRunbook(_) => HelpTopic::Runbooks,
            Self::Rehearse => HelpTopic::Rehearsal,
            Self::Check => HelpTopic::ClusterCheck,
            Self::Result(_) | Self::Tasks(_) => HelpTopic::Assignment,
            Self::TaskEditor(_) | Self::Instructors(InstructorPage::NewTask) => {
                HelpTopic::TaskEditor
            }
            Self::Instructors(InstructorPage::Results(_)) => HelpTopic::ClassResults,
            Self::Instructors(InstructorPage::CustomLesson) => HelpTopic::CustomLesson,
            Self::Instructors(_) => HelpTopic::Teaching,
            Self::Reference(_) | Self::Guide(_) => HelpTopic::Reference,
        };
        guide_hash(topic.section_id())
    }
}

fn lab_topic(address: LabAddress) -> HelpTopic {
    match address {
        _ if address.exam().is_some() => HelpTopic::Assignment,
        _ if address.practiced_runbook().is_some() => HelpTopic::RunbookPractice,
        LabAddress::Sandbox { .. } => HelpTopic::Sandbox,
        LabAddress::ClusterCopy { .. } => HelpTopic::ClusterCheck,
        LabAddress::Custom { .. } => HelpTopic::Assignment,
        LabAddress::Lesson { exercise, .. }
            if exercise.is_drill() || exercise.entry.is_repair_drill() =>
        {
            HelpTopic::Practice
        }
        LabAddress::Lesson { .. } => HelpTopic::Lesson,
    }
}

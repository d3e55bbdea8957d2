//! Joins a course's lessons into one runbook.

use super::{Entry, Runbook, RunbookPart, RunbookStep, StepWriter};
use crate::{
    course::{Course, Inline, Lesson},
    host::Flavour,
};

/// The ID of the step that every lesson starts with. The reader has to connect only once.
const CONNECT_STEP: &str = "connect";

/// What the reader needs before building a cluster. A lesson's own prerequisites don't apply,
/// because the earlier lessons take care of them.
const PREREQUISITES: [&str; 7] = [
    "You've chosen FIPS or non-FIPS mode, which you can't change later.",
    "Your VPC has private subnets in at least two Availability Zones.",
    "An Amazon Linux 2023 instance in that VPC has the AWS CLI with a default Region, OpenSSL, \
     Ncat, and an IAM role that can create and manage clusters.",
    "The AWS and manufacturer root certificates are on the instance, in a directory named roots. \
     The AWS CloudHSM User Guide links to them.",
    "Someone has approved the cost of two HSMs, which are billed by the hour.",
    "You have a safe place to store your CA key offline. If you can, also generate the key and sign \
     the CSR on an offline computer, and copy only the CSR and the certificates back and forth.",
    "Two people are ready to become admins. Each has chosen a password of 8 to 32 characters and \
     recorded it on a password worksheet.",
];

impl Runbook {
    /// Builds the runbook for `course`. `lessons` are the ones that [`Course::runbook_lessons`]
    /// lists, in the same order.
    pub fn of_course(course: &Course, lessons: &[Lesson]) -> Self {
        let flavour = Flavour::Linux;
        let mut writer = StepWriter::new(flavour);
        let mut parts = Vec::new();
        for lesson in lessons {
            let is_first = parts.is_empty();
            let needed = lesson
                .steps
                .iter()
                .filter(|step| is_first || step.id != CONNECT_STEP);
            let mut steps = writer.convert(needed);
            return_to_shell(&mut steps);
            parts.push(RunbookPart {
                title: Some(lesson.title.clone()),
                steps,
            });
        }

        let sentence = |text: &str| vec![Inline::Text(text.to_owned())];
        Self {
            title: course.title.to_owned(),
            prerequisites: PREREQUISITES.map(sentence).into(),
            parts,
            flavour,
        }
    }
}

/// Quits CloudHSM CLI if `steps` leave it running, because the next lesson starts in the shell.
fn return_to_shell(steps: &mut [RunbookStep]) {
    let is_running = steps
        .iter()
        .flat_map(|step| &step.entries)
        .filter_map(Entry::command)
        .rfind(|command| *command == "quit" || command.ends_with(" interactive"))
        .is_some_and(|command| command != "quit");
    if is_running && let Some(last) = steps.last_mut() {
        last.entries.push(Entry::Command("quit".to_owned()));
    }
}

//! Lets a saved lab keep its half-met goals after a built-in lesson's events are revised.
//!
//! Saved progress refers to event patterns by index, so a new [`Lesson::goals_digest`] normally
//! discards it. That would strand a learner who can't repeat the action, such as creating an HSM at
//! an IP address that's now in use.

use dojo_lesson::Lesson;

/// Pairs of `(released, current)` digests. Add one only if each index in a goal still stands for the
/// same action, or for nothing.
const COMPATIBLE: &[(&str, &str)] = &[
    ("d963d859", "314ccfeb"), // connect-an-application
    ("afb4fff6", "23054b19"), // first-key
    ("aa43c857", "0d601bd7"), // import-key
    ("50c48ea1", "e2a5aa10"), // install-and-configure
    ("f6086295", "90da20a9"), // pause-cluster
    ("5ac5650e", "c670b10b"), // quorum-first-time
    ("aaae7053", "9118d1f9"), // review-cluster
    ("3c90915e", "a8bc49a2"), // sign-a-release
    ("c276c4d7", "5574dad2"), // upgrade-client
    ("3c96e344", "75f1f04c"), // who-may-use-a-key
    ("93d43a26", "bcc57de8"), // back-up-and-restore-unaided
    ("c7de6692", "16dd8a0a"), // hsm-failure-unaided
    ("b3b6abf2", "f8c79656"), // mutual-tls-unaided
    ("534ce07b", "2aa1a505"), // recover-in-another-region-unaided
];

/// Returns `true` if event matches that were saved with `digest` are valid for `lesson`.
pub(super) fn is_compatible(digest: &str, lesson: &Lesson) -> bool {
    digest == lesson.goals_digest || COMPATIBLE.contains(&(digest, &lesson.goals_digest))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course;

    #[test]
    fn every_pair_leads_to_a_current_lesson() {
        let entries = course::catalog()
            .iter()
            .flat_map(|entry| [Some(entry), entry.unaided]);
        let digests: Vec<_> = entries
            .flatten()
            .map(|entry| course::built_in(entry.id).unwrap().goals_digest)
            .collect();
        for (_, current) in COMPATIBLE {
            assert!(digests.iter().any(|digest| digest == current), "{current}");
        }
    }
}

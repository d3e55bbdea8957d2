//! The lessons that the courses had before course results listed them.
//!
//! These always count, so an older release or a forged file can avoid only the newer lessons.

use dojo_lab::course::CourseLesson;

/// The IDs of the Linux versions. Never add to this list, because that would lower the percentage
/// of every course result that doesn't have a list of its own.
const ORIGINAL_LESSONS: &[&str] = &[
    // build-a-cluster
    "plan-cluster",
    "create-cluster",
    "verify-identity",
    "create-and-initialize",
    "install-and-configure",
    "activate-cloudhsm-cli-linux",
    "second-admin-and-hsm",
    "review-cluster",
    "back-up-and-restore",
    "tear-down",
    "the-whole-road",
    // run-a-cluster
    "hsm-failure",
    "read-logs",
    "mutual-tls",
    "upgrade-client",
    "recover-in-another-region",
    "pause-cluster",
    // manage-users
    "users-cloudhsm-cli",
    "from-cmu-to-cloudhsm-cli",
    "quorum-cloudhsm-cli",
    // work-with-keys
    "first-key",
    "who-may-use-a-key",
    "import-key",
    "sign-a-release",
    "key-on-one-hsm",
    "key-quorum",
    "key-store",
    "connect-an-application",
    // operate-with-cmu
    "activate-linux",
    "users",
    "lockout",
    "second-officer",
    "several-hsms",
    "out-of-sync",
    "audit-log",
    "automation",
    "quorum-first-time",
    "quorum-in-use",
    "two-factor",
];

/// Returns `true` if every course result covers `lesson`, whatever the file says.
pub(super) fn is_original(lesson: CourseLesson) -> bool {
    ORIGINAL_LESSONS.contains(&lesson.linux.id)
}

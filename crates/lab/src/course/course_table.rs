//! The table of courses. The build script also compiles this file, so it can't import anything.

/// A sequence of lessons on one topic.
#[derive(Debug)]
pub struct Course {
    /// The course's stable ID, which appears in its URL.
    pub id: &'static str,
    /// The title that learners see.
    pub title: &'static str,
    /// The main tool that the lessons use.
    pub tool: &'static str,
    /// One sentence that describes what the course covers.
    pub summary: &'static str,
    /// Who should take the course, and what they should know first.
    pub audience: &'static str,
    /// The lessons in order, each by its ID without a `-linux` or `-windows` suffix.
    pub(super) lesson_names: &'static [&'static str],
    /// The name of the last lesson in the course's runbook, or `None` if there's no runbook.
    pub(super) runbook_end: Option<&'static str>,
}

impl PartialEq for Course {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

/// Every course, in display order. The HSM retirement date comes from
/// `docs/reference/cloudhsm-cli.md` §14.
pub static COURSES: [Course; 5] = [
    Course {
        id: "build-a-cluster",
        title: "Build a production cluster",
        tool: "AWS CLI",
        summary: "Plan, create, and activate a cluster, make it safe for production, and test a \
            restore. You leave with a runbook.",
        audience: "Start here if you don't have a cluster yet. Each lesson opens in a new lab \
            that picks up where the previous one ended.",
        lesson_names: &[
            "plan-cluster",
            "create-cluster",
            "verify-identity",
            "create-and-initialize",
            "install-and-configure",
            "activate-cloudhsm-cli",
            "second-admin-and-hsm",
            "review-cluster",
            "back-up-and-restore",
            "tear-down",
            "the-whole-road",
        ],
        // Restoring and tearing down have their own runbooks, so that no one deletes a production
        // cluster by following this one to the end.
        runbook_end: Some("review-cluster"),
    },
    Course {
        id: "run-a-cluster",
        title: "Run a cluster in production",
        tool: "CloudHSM CLI",
        summary: "Survive a failure, read the logs, upgrade the client, and recover in another \
                  Region.",
        audience: "For people who can already build a cluster. Each lesson gives you fewer \
                   ready-made commands than the one before.",
        lesson_names: &[
            "hsm-failure",
            "read-logs",
            "mutual-tls",
            "upgrade-client",
            "recover-in-another-region",
            "pause-cluster",
        ],
        runbook_end: None,
    },
    Course {
        id: "manage-users",
        title: "Manage users",
        tool: "CloudHSM CLI",
        summary: "Create and unlock users, require approvals, and move over from CMU.",
        audience: "For new clusters. CloudHSM CLI is the management tool in Client SDK 5.",
        lesson_names: &[
            "users-cloudhsm-cli",
            "from-cmu-to-cloudhsm-cli",
            "quorum-cloudhsm-cli",
        ],
        runbook_end: None,
    },
    Course {
        id: "work-with-keys",
        title: "Work with keys",
        tool: "CloudHSM CLI",
        summary: "Generate, share, and import keys, and use them from AWS KMS and from an \
            application.",
        audience: "Each lesson starts with an active cluster. It helps to know how users log in.",
        lesson_names: &[
            "first-key",
            "who-may-use-a-key",
            "import-key",
            "sign-a-release",
            "key-on-one-hsm",
            "key-quorum",
            "key-store",
            "connect-an-application",
        ],
        runbook_end: None,
    },
    Course {
        id: "operate-with-cmu",
        title: "Operate with CMU",
        tool: "CMU",
        summary: "Activate a cluster, recover from lockouts, resync HSMs, read the audit log, and \
            set up a quorum.",
        audience: "For older clusters, existing runbooks, and other clouds. CloudHSM Management \
            Utility (CMU) is part of Client SDK 3. SDK versions 3.4.4 and earlier have reached end \
            of support, and the HSM type they use was retired on March 31, 2026.",
        lesson_names: &[
            "activate",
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
        ],
        runbook_end: None,
    },
];

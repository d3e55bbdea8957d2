//! Short answers about HSM Dojo itself, which point to the manual.

pub(super) struct Pointer {
    pub id: &'static str,
    pub title: &'static str,
    pub keywords: &'static [&'static str],
    pub text: &'static str,
    /// The IDs of the guide sections that say more.
    pub guides: &'static [&'static str],
}

pub(super) static MANUAL: [Pointer; 8] = [
    Pointer {
        id: "help",
        title: "Find the manual",
        keywords: &["help", "documentation", "docs", "user guide"],
        text: "The manual is part of the Reference, so you can search it here or with `hsm-dojo \
               explain`. Start with the guide for learners, or the one for instructors if you \
               teach. For the command's options, run `hsm-dojo help all`.",
        guides: &["learners", "instructors"],
    },
    Pointer {
        id: "ci",
        title: "Use HSM Dojo in CI",
        keywords: &[
            "use this in CI",
            "continuous integration",
            "test a script",
            "pipeline",
            "GitHub Actions",
            "mock",
        ],
        text: "`hsm-dojo install` gives your scripts the simulated tools under their real \
               names, and `hsm-dojo serve` lets boto3 and Terraform call the simulated API. \
               Then `hsm-dojo check` tests the result.",
        guides: &["ci", "native"],
    },
    Pointer {
        id: "inferred-output",
        title: "Which output is inferred?",
        keywords: &[
            "accuracy",
            "fidelity",
            "attested",
            "differences from real AWS",
        ],
        text: "Where a public source shows what a tool prints, HSM Dojo prints the same. The \
               rest is inferred, so your scripts shouldn't depend on it. Each error here labels \
               its inferred wordings. For other output, look for the tag `[INF]` in \
               `docs/reference/`, which comes with the source code.",
        guides: &["stable-names"],
    },
    Pointer {
        id: "applications",
        title: "Test a PKCS #11 application",
        keywords: &["simulated library"],
        text: "HSM Dojo has a PKCS #11 library that your own application can load. It uses the \
               same state file as the simulated tools.",
        guides: &["pkcs11"],
    },
    Pointer {
        id: "rehearsing",
        title: "Test your own runbook",
        keywords: &["test my runbook", "rehearse"],
        text: "Open Runbooks, and choose Rehearse a runbook, or run `hsm-dojo rehearse FILE`.",
        guides: &["rehearsing"],
    },
    Pointer {
        id: "unaided",
        title: "Skip to a lesson's unaided version",
        keywords: &["unaided"],
        text: "Search for the lesson here. If it has an unaided version, its entry links to it. \
               In a terminal, run `hsm-dojo --lesson ID --unaided`.",
        guides: &["lessons"],
    },
    Pointer {
        id: "saved-work",
        title: "Export your progress",
        keywords: &[
            "save work",
            "save progress",
            "lose progress",
            "import progress",
            "another browser",
        ],
        text: "The web app saves your work in your browser. To keep a copy or move it, open \
               Settings, and choose Export everything.",
        guides: &["saving"],
    },
    Pointer {
        id: "simulator",
        title: "Is HSM Dojo a real HSM?",
        keywords: &[
            "what is HSM Dojo",
            "need an AWS account",
            "real AWS",
            "offline",
            "without internet",
            "is it safe",
        ],
        text: "No. HSM Dojo is a simulator that runs on your computer, so it needs no AWS account, \
               costs nothing, and works offline. It doesn't protect keys, so never give it real \
               keys or passwords.",
        guides: &["learners"],
    },
];

/// The reasons that people give for checking a real cluster.
pub(super) const CHECK_KEYWORDS: &[&str] = &[
    "inherited cluster",
    "take over an existing cluster",
    "taking over a cluster",
    "cluster handover",
];

/// Other names for what a guide's section covers, by the section's ID.
pub(super) static GUIDE_KEYWORDS: &[(&str, &[&str])] = &[
    (
        "instructors",
        &["teach a class", "train my team", "workshop"],
    ),
    (
        "instructors/give-an-exam",
        &["quiz", "test learners", "assessment", "time limit"],
    ),
    (
        "instructors/review-class-results",
        &["gradebook", "learners' scores"],
    ),
    (
        "learners/activate-your-first-cluster",
        &["where to start", "beginner"],
    ),
    (
        "learners/get-help-with-a-step",
        &[
            "hint",
            "stuck",
            "step won't complete",
            "undo",
            "start over",
            "reset the simulator",
            "restart a lesson",
        ],
    ),
    (
        "learners/complete-an-assignment",
        &["take an exam", "submit my work", "homework"],
    ),
    (
        "learners/use-a-keyboard-or-a-screen-reader",
        &["accessibility", "keyboard shortcuts"],
    ),
    (
        "learners/keep-practicing",
        &[
            "sandbox",
            "play around freely",
            "experiment without a lesson",
        ],
    ),
    (
        "learners/track-your-progress",
        &["certificate of completion"],
    ),
    (
        "instructors/what-a-result-proves",
        &["cheating on an exam", "fake results"],
    ),
    (
        "production/the-readiness-review",
        &["go-live checklist", "before going live"],
    ),
    ("production/check-a-real-cluster", CHECK_KEYWORDS),
    (
        "production/runbooks",
        &[
            "print a runbook",
            "key ceremony",
            "checklist for a real cluster",
        ],
    ),
    ("learners/privacy", &["send my data", "telemetry"]),
    ("learning-platforms", &["SCORM", "LMS", "Moodle"]),
    (
        "lesson-format",
        &["write my own scenario", "create a lab", "custom exercise"],
    ),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::guides::GuideSection;

    #[test]
    fn every_section_that_is_named_here_exists() {
        let pointers = MANUAL.iter().flat_map(|pointer| pointer.guides);
        for id in pointers.chain(GUIDE_KEYWORDS.iter().map(|(id, _)| id)) {
            assert!(GuideSection::find(id).is_some(), "{id}");
        }
    }
}

//! Short answers about HSM Dojo itself, which point to the manual.

pub(super) struct Pointer {
    pub id: &'static str,
    pub title: &'static str,
    pub keywords: &'static [&'static str],
    pub text: &'static str,
}

pub(super) static MANUAL: [Pointer; 7] = [
    Pointer {
        id: "help",
        title: "Find the manual",
        keywords: &["help", "documentation", "docs", "user guide"],
        text: "The manual is the `docs` directory in HSM Dojo's source code. Start with \
               `docs/learners.md`, or with `docs/instructors.md` if you teach. For the \
               command-line version, run `hsm-dojo help all`.",
    },
    Pointer {
        id: "ci",
        title: "Use HSM Dojo in CI",
        keywords: &[
            "use this in CI",
            "continuous integration",
            "test a script",
            "pipeline",
            "mock",
        ],
        text: "`hsm-dojo install` gives your scripts the simulated tools under their real names, \
               and `hsm-dojo serve` lets boto3 and Terraform call the simulated API. Then \
               `hsm-dojo check` tests the result. See `docs/ci.md` and `docs/native.md`.",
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
        text: "Where a public source shows what a tool prints, HSM Dojo prints the same. The rest \
               is inferred, so your scripts shouldn't depend on it. Each error here labels its \
               inferred wordings. For other output, start with `docs/reference/README.md`, and \
               look for the tag `[INF]`.",
    },
    Pointer {
        id: "applications",
        title: "Test a PKCS #11 application",
        keywords: &["simulated library"],
        text: "HSM Dojo has a PKCS #11 library that your own application can load. It uses the \
               same state file as the simulated tools. See `docs/pkcs11.md`.",
    },
    Pointer {
        id: "rehearsing",
        title: "Test your own runbook",
        keywords: &["test my runbook", "rehearse"],
        text: "Open Runbooks, and choose Rehearse a runbook, or run `hsm-dojo rehearse FILE`. See \
               `docs/rehearsing.md`.",
    },
    Pointer {
        id: "unaided",
        title: "Skip to a lesson's unaided version",
        keywords: &["unaided"],
        text: "Search for the lesson here. If it has an unaided version, its entry links to it. In \
               a terminal, run `hsm-dojo --lesson ID --unaided`.",
    },
    Pointer {
        id: "saved-work",
        title: "Export your progress",
        keywords: &["save work", "import progress", "another browser"],
        text: "The web app saves your work in your browser. To keep a copy or move it, open \
               Settings, and choose Export everything. See `docs/learners.md`.",
    },
];

//! Judges whether text is about CloudHSM. Every program says "permission denied" and "not found",
//! so such words count only as far as the text around them allows.

use dojo_cluster::service::table::OPERATIONS;

use super::words;

/// Text that rarely appears outside work with HSMs.
const OURS: &[&str] = &[
    "hsm",
    "pkcs11",
    "cryptoki",
    "cavium",
    "cfm2",
    "cfm3",
    "ckr_",
    "cka_",
    "ckm_",
    "mgmt_util",
    "kmsuser",
    "customkeystore",
    "connectionerrorcode",
    "customerca",
    "liquidsecurity",
    // A runbook prints this while it waits for HSMs.
    "not yet: [",
];

/// Software whose errors are often worded like CloudHSM's.
const OTHERS: &[&str] = &[
    "s3", "bucket", "dynamodb", "rds", "sqs", "npm", "yarn", "pip", "cargo", "git", "github",
    "docker", "kubectl", "psql", "postgres", "mysql", "redis", "curl", "jwt",
];

/// Text that marks another program's error, even if a path or host in it is named after an HSM.
const SIGNATURES: [&str; 3] = ["npm err", "s3://", "denied (publickey"];

/// Git Bash puts this path in other programs' arguments, so it doesn't mark an error as Git's.
const GIT_BASH_ROOT: &str = "program files/git/";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    CloudHsm,
    Unknown,
    /// Some lines are about other software. A build log can still have one of our errors.
    Elsewhere,
}

impl Origin {
    pub(super) fn of(text: &str) -> Self {
        let text = text.to_ascii_lowercase();
        // CloudHSM CLI's errors are recognizable by their JSON fields.
        if text.contains("\"error_code\": 1,") && text.contains("\"data\"") {
            return Self::CloudHsm;
        }
        let mut origin = Self::Unknown;
        for line in text.lines() {
            match Self::of_lowercase_line(line) {
                Self::CloudHsm => return Self::CloudHsm,
                Self::Elsewhere => origin = Self::Elsewhere,
                Self::Unknown => {}
            }
        }
        origin
    }

    fn of_lowercase_line(line: &str) -> Self {
        if let Some((_, rest)) = line.split_once("when calling the ")
            && let Some((name, _)) = rest.split_once(" operation")
            && !line.contains("(cloudhsm")
            && !line.contains("(customkeystore")
        {
            let operation = OPERATIONS
                .iter()
                .find(|it| it.name.eq_ignore_ascii_case(name));
            match operation.map(|it| it.service.name()) {
                Some("cloudhsmv2") => return Self::CloudHsm,
                None if !line.contains("cloudhsm cluster") => return Self::Elsewhere,
                _ => {}
            }
        }
        if SIGNATURES.iter().any(|it| line.contains(it)) {
            Self::Elsewhere
        } else if OURS.iter().any(|part| line.contains(part))
            || words::split(line).any(|word| word.starts_with("ret_"))
            || has_cluster_id(line)
        {
            Self::CloudHsm
        } else if words::split(&line.replace(GIT_BASH_ROOT, " ")).any(|word| OTHERS.contains(&word))
        {
            Self::Elsewhere
        } else {
            Self::Unknown
        }
    }
}

fn has_cluster_id(line: &str) -> bool {
    const ID_LEN: usize = 11;
    line.split("cluster-").skip(1).any(|rest| {
        let id = rest.bytes().take_while(u8::is_ascii_alphanumeric);
        id.count() == ID_LEN
    })
}

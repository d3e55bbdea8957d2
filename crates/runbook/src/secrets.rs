//! The placeholders that stand for passwords in a runbook.

use super::Entry;

/// A password or passphrase that the reader chooses and never writes on the runbook.
#[derive(Debug, PartialEq, Eq)]
pub struct Secret {
    /// What the runbook shows instead, such as `<AdminPassword>`.
    pub placeholder: &'static str,
    description: &'static str,
}

static SECRETS: [Secret; 5] = [
    Secret {
        placeholder: "<KeyOwnerPassword>",
        description: "the key owner's own password",
    },
    Secret {
        placeholder: "<TestUserPassword>",
        description: "the password for the crypto user `restore_test`",
    },
    Secret {
        placeholder: "<CaPassphrase>",
        description: "the passphrase for your CA key",
    },
    Secret {
        placeholder: "<AdminPassword>",
        description: "the admin's own password, from their password worksheet",
    },
    Secret {
        placeholder: "<SecondAdminPassword>",
        description: "the password that the second admin chose",
    },
];

impl Secret {
    /// Returns the sentence that explains the placeholder, with code in backticks.
    pub fn instruction(&self) -> String {
        format!(
            "`{}` stands for {}. Don't type the angle brackets or add quotation marks.",
            self.placeholder, self.description
        )
    }
}

/// Returns the secrets whose placeholders appear in `entries`.
pub(super) fn used_in(entries: &[Entry]) -> Vec<&'static Secret> {
    let is_used = |secret: &&Secret| {
        entries.iter().any(|entry| match entry {
            Entry::Answers(answers) => answers.iter().any(|answer| answer == secret.placeholder),
            _ => entry
                .command()
                .is_some_and(|command| command.contains(secret.placeholder)),
        })
    };
    SECRETS.iter().filter(is_used).collect()
}

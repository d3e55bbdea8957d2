//! The placeholders that replace the lessons' made-up passwords in a runbook.

use crate::course::PASSWORD_PLACEHOLDER;

/// A password or passphrase that the reader chooses and never writes on the runbook.
#[derive(Debug, PartialEq, Eq)]
pub struct Secret {
    /// What the runbook shows instead, such as `<AdminPassword>`.
    pub placeholder: &'static str,
    description: &'static str,
    /// The text in a lesson's solution that the placeholder replaces.
    replaces: &'static [&'static str],
}

static SECRETS: [Secret; 3] = [
    Secret {
        placeholder: "<CaPassphrase>",
        description: "the passphrase for your CA key",
        replaces: &["Ginkakuji9"],
    },
    Secret {
        placeholder: "<AdminPassword>",
        description: "the password on your password worksheet",
        replaces: &["Kiyomizu7", PASSWORD_PLACEHOLDER],
    },
    Secret {
        placeholder: "<SecondAdminPassword>",
        description: "the password that the second admin chose",
        replaces: &["Nanzenji4"],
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

/// Replaces each made-up password in a solution line with its placeholder.
pub(super) fn hide(line: &str) -> String {
    let mut line = line.to_owned();
    // `{password NAME FIRST ...}` is `FIRST` for anyone who has followed the solutions.
    while let Some(start) = line.find("{password ")
        && let Some(length) = line[start..].find('}')
    {
        let mut words = line[start..start + length].split(' ');
        let password = words.nth(2).unwrap_or(PASSWORD_PLACEHOLDER).to_owned();
        line.replace_range(start..=start + length, &password);
    }
    for secret in &SECRETS {
        for password in secret.replaces {
            line = line.replace(password, secret.placeholder);
        }
    }
    line
}

pub(super) fn is_placeholder(line: &str) -> bool {
    SECRETS.iter().any(|secret| secret.placeholder == line)
}

/// Returns the secrets whose placeholders appear in `lines`.
pub(super) fn used_in(lines: &[String]) -> Vec<&'static Secret> {
    let is_used = |secret: &&Secret| lines.iter().any(|line| line.contains(secret.placeholder));
    SECRETS.iter().filter(is_used).collect()
}

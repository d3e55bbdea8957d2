//! The file that names a quorum token and the signatures of its approvers (`docs/reference/hsm-model.md` 7.5).

use crate::hsm::UserType;

/// The most approvals that a file may have. No quorum needs more than 8.
const APPROVALS_MAX: usize = 64;

/// What an approval file says. Paths are as written.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ApprovalFile {
    /// The file that `getToken` has written.
    pub token: String,
    pub approvers: Vec<Approver>,
}

/// One approver.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Approver {
    pub user_type: UserType,
    pub name: String,
    /// The file of the signature.
    pub signature: String,
}

impl ApprovalFile {
    /// Parses the text of a file; `None` for one that lacks something, or has something else.
    pub fn parse(text: &str) -> Option<Self> {
        let text: String = text
            .lines()
            .map(|line| line.split('#').next().unwrap_or_default())
            .collect();
        let mut values = text
            .split(';')
            .map(|statement| statement.split_once('=').unwrap_or((statement, "")));
        let mut next = |name: &str| {
            let (key, value) = values.next()?;
            (key.trim() == name).then(|| value.trim().to_owned())
        };
        let (several, one) = (next("Multi Token File Path")?, next("Token File Path")?);
        let count = next("Number of Approvals")?
            .parse()
            .ok()
            .filter(|count| *count <= APPROVALS_MAX)?;
        let mut approvers = Vec::new();
        for _ in 0..count {
            let user_type = match &*next("Approver Type")? {
                "1" => UserType::Cu,
                "2" => UserType::Co,
                _ => return None,
            };
            approvers.push(Approver {
                user_type,
                name: next("Approver Name")?,
                signature: next("Approval File")?,
            });
        }
        let token = if several.is_empty() { one } else { several };
        let is_whole = values.all(|(key, _)| key.trim().is_empty());
        let has_paths = !token.is_empty()
            && approvers
                .iter()
                .all(|approver| !approver.signature.is_empty());
        (is_whole && has_paths).then_some(Self { token, approvers })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lines of the published example (`docs/reference/hsm-model.md` 7.5).
    const EXAMPLE: &str = "\
Multi Token File Path = officer1.token;
Token File Path = ;

Number of Approvals = 2;

Approver Type = 2; # 2 for CO, 1 for CU
Approver Name = officer1;
Approval File = officer1.token.sig1;

Approver Type = 2; # 2 for CO, 1 for CU
Approver Name = officer2;
Approval File = officer1.token.sig2;
";

    #[test]
    fn the_published_example_is_read() {
        let approver = |name: &str, signature: &str| Approver {
            user_type: UserType::Co,
            name: name.to_owned(),
            signature: signature.to_owned(),
        };
        let approvers = vec![
            approver("officer1", "officer1.token.sig1"),
            approver("officer2", "officer1.token.sig2"),
        ];
        let file = ApprovalFile {
            token: "officer1.token".to_owned(),
            approvers,
        };
        assert_eq!(ApprovalFile::parse(EXAMPLE), Some(file));
        let other = EXAMPLE
            .replace("Path = officer1.token;", "Path = ;")
            .replace("\nToken File Path = ;", "\nToken File Path = a;");
        assert_eq!(
            ApprovalFile::parse(&other)
                .map(|file| file.token)
                .as_deref(),
            Some("a")
        );
    }

    #[test]
    fn a_file_that_lacks_something_is_none() {
        for (from, to) in [
            ("Token File Path = ;\n\n", "\n"),
            ("= 2;\n\n", "= 3;\n\n"),
            ("= 2;\n\n", "= 1;\n\n"),
            ("= 2;\n\n", "= -2;\n\n"),
            ("= 2;\n\n", "= 65;\n\n"),
            ("Type = 2; #", "Type = CO; #"),
            ("officer1.token.sig2", ""),
            ("officer1.token;", ";"),
            ("Approver Name = officer2;\n", ""),
            ("Approver Name = officer2;", "Approver Name = officer2"),
        ] {
            let text = EXAMPLE.replacen(from, to, 1);
            assert_ne!(text, EXAMPLE);
            assert_eq!(ApprovalFile::parse(&text), None, "{text}");
        }
        assert_eq!(ApprovalFile::parse(""), None);
        assert_eq!(
            ApprovalFile::parse(
                "Multi Token File Path = a; Token File Path = ; Number of Approvals = 99999999999999999999;"
            ),
            None
        );
    }
}

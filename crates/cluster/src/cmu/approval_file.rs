//! Parses the `approveToken` input file, which lists a quorum token and its approvers' signatures
//! (`docs/reference/hsm-model.md` §7.5).

use crate::hsm::UserType;

/// The maximum number of approvals in one file. This is well above the largest quorum, which is 8.
const MAX_APPROVALS: usize = 64;

/// A parsed approval file. Its paths are exactly as written, so they may be relative.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ApprovalFile {
    /// The path to the token file written by `getToken`.
    pub token: String,
    pub approvers: Vec<Approver>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Approver {
    pub user_type: UserType,
    pub name: String,
    /// The path to this approver's signature file.
    pub signature: String,
}

impl ApprovalFile {
    /// Parses an approval file. Returns `None` if a field is missing, invalid, unexpected, or out
    /// of order.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let without_comments: String = text
            .lines()
            .map(|line| line.split('#').next().unwrap_or_default())
            .collect();
        let mut fields = without_comments
            .split(';')
            .map(|statement| statement.split_once('=').unwrap_or((statement, "")));
        let mut next = |name: &str| {
            let (key, value) = fields.next()?;
            (key.trim() == name).then(|| value.trim().to_owned())
        };

        let multi_token_path = next("Multi Token File Path")?;
        let token_path = next("Token File Path")?;
        let count = next("Number of Approvals")?
            .parse()
            .ok()
            .filter(|count| *count <= MAX_APPROVALS)?;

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

        let token = if multi_token_path.is_empty() {
            token_path
        } else {
            multi_token_path
        };
        let is_at_end = fields.all(|(key, _)| key.trim().is_empty());
        let has_paths = !token.is_empty()
            && approvers
                .iter()
                .all(|approver| !approver.signature.is_empty());
        (is_at_end && has_paths).then_some(Self { token, approvers })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example from the AWS documentation (`docs/reference/hsm-model.md` §7.5).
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
    fn parses_the_published_example() {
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

        let single_token = EXAMPLE
            .replace("Path = officer1.token;", "Path = ;")
            .replace("\nToken File Path = ;", "\nToken File Path = a;");
        assert_eq!(
            ApprovalFile::parse(&single_token)
                .map(|file| file.token)
                .as_deref(),
            Some("a")
        );
    }

    #[test]
    fn rejects_missing_or_invalid_fields() {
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
                "Multi Token File Path = a; Token File Path = ; \
                 Number of Approvals = 99999999999999999999;"
            ),
            None
        );
    }
}

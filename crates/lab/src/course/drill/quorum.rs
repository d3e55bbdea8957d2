//! Quorum drills, in which a colleague has prepared a quorum approval for creating a user, but the
//! HSMs reject it (`docs/reference/hsm-model.md` §7).

use dojo_lesson::{
    Block, Change, ConditionalText, Fact, Goal, Lesson, Quantifier, UserKind, WorldChange,
};

use super::{
    DrillId,
    template::{
        self, Drill, at_command_prompt, hint, initial_change, not, paragraph, with_message,
    },
    users::{CRYPTO_USER_NAMES, User},
};

const APPROVAL_FILE: &str = "approval.txt";
const SIGNING_SCRIPT: &str = "sign.sh";
const GET_TOKEN: &str = "getToken 3 officer1 officer1.token";

/// The crypto officers that the learner could delete by mistake, with their user IDs. HSMs never
/// reuse an ID, so an officer who was deleted and created again has a different one.
const OTHER_OFFICERS: [(&str, u32); 3] = [("officer2", 4), ("officer3", 5), ("officer5", 7)];

/// The ID of the template step where the learner gets a quorum token.
const TOKEN_STEP: &str = "look";

/// Generates a quorum drill. The template's world changes create the officers and enable quorum, so
/// they're added back after `template::fill` replaces them.
pub(super) fn lesson(template: Lesson, id: DrillId) -> Lesson {
    let template_changes = template.changes.clone();
    let mut lesson = template::fill(template, id, &QuorumDrill::generate(id));
    lesson.changes.splice(..0, template_changes);
    lesson
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Problem {
    /// The approval file and the signing script list `officer4`, who has left the team.
    ApproverLeft,
    /// The signing script signs an old token file instead of the current one.
    WrongTokenFile,
    /// The token expires before it's approved.
    TokenExpired,
}

impl Problem {
    const ALL: [Self; 3] = [Self::ApproverLeft, Self::WrongTokenFile, Self::TokenExpired];
}

struct QuorumDrill {
    /// The crypto user that the learner has to create.
    user: User,
    /// An existing officer who can provide the second approval.
    approver: &'static str,
    problems: Vec<Problem>,
}

impl QuorumDrill {
    fn generate(id: DrillId) -> Self {
        let mut prng = id.prng();
        let user = User {
            user_type: UserKind::Cu,
            name: prng.choose(&CRYPTO_USER_NAMES),
            password: prng.password(),
        };
        let approver = prng.choose(&["officer2", "officer3"]);

        // Pick two problems at random. If they're the same, the drill has only one.
        let first = prng.choose(&Problem::ALL);
        let second = prng.choose(&Problem::ALL);
        let problems = Problem::ALL
            .into_iter()
            .filter(|problem| *problem == first || *problem == second)
            .collect();

        Self {
            user,
            approver,
            problems,
        }
    }

    fn has(&self, problem: Problem) -> bool {
        self.problems.contains(&problem)
    }

    /// Returns the shell command that fixes `problem`, or `None` if the fix is to get a new token.
    fn shell_command(&self, problem: Problem) -> Option<String> {
        match problem {
            Problem::ApproverLeft => Some(format!(
                "sed -i 's/officer[2-4]/{}/' {APPROVAL_FILE} {SIGNING_SCRIPT}",
                self.approver
            )),
            Problem::WrongTokenFile => Some(format!(
                "sed -i 's/old.token/officer1.token/' {SIGNING_SCRIPT}"
            )),
            Problem::TokenExpired => None,
        }
    }

    /// Returns the three hints for `problem`: where to look, what's wrong, and how to fix it.
    fn hints_for(&self, problem: Problem) -> [ConditionalText; 3] {
        let (where_to_look, diagnosis) = match problem {
            Problem::ApproverLeft => (
                "Check the approver names in `approval.txt`. Do all of those crypto officers exist \
                 on the HSMs?",
                "`officer4` has left the team. Use a different crypto officer as the approver.",
            ),
            Problem::WrongTokenFile => (
                "Take a look at `sign.sh`. Which file does it sign?",
                "The script signs `old.token`, but the current token is in `officer1.token`.",
            ),
            Problem::TokenExpired => (
                "Run `listTokens` to see which quorum tokens are on the HSMs.",
                "The HSMs no longer have a quorum token for this login session. A token is valid \
                 for 10 minutes. After that, an HSM can remove it to make room for a new one.",
            ),
        };
        let fix = match self.shell_command(problem) {
            Some(command) => vec![paragraph("In the shell, run:"), Block::Code(command)],
            None => vec![paragraph("In CMU, run:"), Block::Code(GET_TOKEN.to_owned())],
        };

        [
            vec![paragraph(where_to_look)],
            vec![paragraph(diagnosis)],
            fix,
        ]
        .map(|blocks| hint(unresolved(problem), blocks))
    }
}

impl Drill for QuorumDrill {
    fn changes(&self) -> Vec<Change> {
        let approver = if self.has(Problem::ApproverLeft) {
            "officer4"
        } else {
            self.approver
        };
        let token_file = if self.has(Problem::WrongTokenFile) {
            "old.token"
        } else {
            "officer1.token"
        };

        let entry = |name: &str| {
            format!("\nApprover Type = 2;\nApprover Name = {name};\nApproval File = {name}.sig;\n")
        };
        let approvals = format!(
            "Multi Token File Path = officer1.token;\n\
             Token File Path = ;\n\
             Number of Approvals = 2;\n\
             {}{}",
            entry("officer1"),
            entry(approver)
        );
        let script = format!(
            "for name in officer1 {approver}; do\n  \
             openssl dgst -sha256 -sign $name.key -out $name.sig {token_file}\n\
             done\n"
        );

        let mut changes = vec![
            create_file(APPROVAL_FILE, approvals),
            create_file(SIGNING_SCRIPT, script),
        ];
        if self.has(Problem::TokenExpired) {
            changes.push(Change {
                after: Some(TOKEN_STEP.to_owned()),
                until: None,
                since: None,
                server: None,
                action: WorldChange::ExpireTokens,
            });
        }
        changes
    }

    fn ticket(&self) -> Block {
        Block::Code(self.user.ticket_line())
    }

    fn hints(&self) -> Vec<ConditionalText> {
        self.problems
            .iter()
            .flat_map(|problem| self.hints_for(*problem))
            .collect()
    }

    fn solution(&self) -> Vec<String> {
        let mut lines = vec![GET_TOKEN.to_owned()];
        for problem in &self.problems {
            if let Some(command) = self.shell_command(*problem) {
                lines.push(format!("$ {command}"));
            }
        }
        lines.extend([
            "$ bash sign.sh".to_owned(),
            "approveToken approval.txt".to_owned(),
            format!("createUser CU {} {}", self.user.name, self.user.password),
            "y".to_owned(),
        ]);
        lines
    }

    fn goal(&self) -> Goal {
        let officer_exists = |(name, id): (&str, u32)| {
            Goal::Fact(Fact::UserId {
                name: name.to_owned(),
                id,
                on: Quantifier::Everywhere,
            })
        };
        Goal::AllOf(vec![
            with_message(
                "The new crypto user doesn't exist on every HSM yet.",
                Goal::Fact(self.user.exists(Quantifier::Everywhere)),
            ),
            with_message(
                "The new crypto user doesn't have the required password on every HSM.",
                Goal::Fact(self.user.has_password(Quantifier::Everywhere)),
            ),
            with_message(
                "You deleted a crypto officer. The cluster should have the same officers as \
                 before.",
                Goal::AllOf(OTHER_OFFICERS.map(officer_exists).into()),
            ),
            with_message(
                "You created a crypto officer with the new crypto user's name.",
                self.user.has_no_namesake(),
            ),
            at_command_prompt(),
        ])
    }

    fn findings(&self) -> Vec<String> {
        self.problems
            .iter()
            .map(|problem| match problem {
                Problem::ApproverLeft => {
                    "`officer4` was listed as an approver but had left the team."
                }
                Problem::WrongTokenFile => {
                    "The script signed `old.token` instead of the current token, `officer1.token`."
                }
                Problem::TokenExpired => "Your first quorum token had expired.",
            })
            .map(str::to_owned)
            .collect()
    }
}

/// Returns a condition that's met until `problem` is fixed.
fn unresolved(problem: Problem) -> Goal {
    match problem {
        Problem::ApproverLeft => Goal::AnyOf(vec![
            file_contains(APPROVAL_FILE, "officer4"),
            file_contains(SIGNING_SCRIPT, "officer4"),
        ]),
        Problem::WrongTokenFile => file_contains(SIGNING_SCRIPT, "old.token"),
        Problem::TokenExpired => not(Fact::HasToken {
            service: 3,
            approvals: 0,
        }),
    }
}

fn create_file(name: &str, text: String) -> Change {
    initial_change(WorldChange::WriteFile {
        name: name.to_owned(),
        text,
    })
}

fn file_contains(name: &str, text: &str) -> Goal {
    Goal::Fact(Fact::FileWith {
        name: Some(name.to_owned()),
        text: text.to_owned(),
        not_older_than: None,
    })
}

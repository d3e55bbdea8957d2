//! Drills about a quorum: somebody has prepared the approval for a new user, and the HSMs refuse it
//! (`docs/reference/hsm-model.md` 7).

use dojo_lesson::{
    Aside, Block, Change, Document, Fact, Goal, Lesson, PromptName, Quantifier, UserKind,
    WorldChange,
};

use super::{
    drill,
    drill::{DrillId, Scenario, USERS, User, exists, has_password, not, words},
};

const APPROVALS: &str = "approval.txt";
const SCRIPT: &str = "sign.sh";
/// Id of the step in which the learner gets a token.
const LOOK: &str = "look";
const GET_TOKEN: &str = "getToken 3 officer1 officer1.token";

/// One thing that is wrong.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Trouble {
    /// `officer4`, who shall approve, has left.
    ApproverLeft,
    /// The script signs an earlier token.
    OtherFile,
    /// The token expires before it is approved.
    Expired,
}

/// What was drawn.
struct Drill {
    user: User,
    /// The second approver, where that one is still there.
    approver: &'static str,
    troubles: Vec<Trouble>,
}

/// Makes a drill of its template. The changes of the template come first.
pub(super) fn lesson(template: Lesson, id: DrillId) -> Lesson {
    let common = template.changes.clone();
    let mut lesson = drill::fill(template, id, &Drill::drawn(id));
    lesson.changes.splice(..0, common);
    lesson
}

impl Scenario for Drill {
    fn changes(&self) -> Vec<Change> {
        let approver = if self.has(Trouble::ApproverLeft) {
            "officer4"
        } else {
            self.approver
        };
        let entry = |name: &str| {
            format!("\nApprover Type = 2;\nApprover Name = {name};\nApproval File = {name}.sig;\n")
        };
        let approvals = format!(
            "Multi Token File Path = officer1.token;\nToken File Path = ;\nNumber of Approvals = 2;\n{}{}",
            entry("officer1"),
            entry(approver)
        );
        let token = if self.has(Trouble::OtherFile) {
            "old.token"
        } else {
            "officer1.token"
        };
        let script = format!(
            "for name in officer1 {approver}; do\n  openssl dgst -sha256 -sign $name.key -out $name.sig {token}\ndone\n"
        );
        let change = |after: Option<&str>, what| Change {
            after: after.map(str::to_owned),
            until: None,
            server: None,
            what,
        };
        let file = |name: &str, text| {
            change(
                None,
                WorldChange::HasFile {
                    name: name.to_owned(),
                    text,
                },
            )
        };
        let expiry = self
            .has(Trouble::Expired)
            .then(|| change(Some(LOOK), WorldChange::TokensExpired));
        [file(APPROVALS, approvals), file(SCRIPT, script)]
            .into_iter()
            .chain(expiry)
            .collect()
    }

    fn listing(&self) -> Block {
        let User {
            user_type,
            name,
            password,
        } = &self.user;
        Block::Listing(format!("{user_type}    {name:<10}{password}"))
    }

    fn hints(&self) -> Vec<Aside> {
        self.troubles
            .iter()
            .flat_map(|trouble| self.hints_about(*trouble))
            .collect()
    }

    fn solution(&self) -> Vec<String> {
        let User { name, password, .. } = &self.user;
        let repairs = self
            .troubles
            .iter()
            .filter_map(|trouble| self.repair(*trouble))
            .map(|line| format!("$ {line}"));
        let create = format!("createUser CU {name} {password}");
        let round =
            ["$ bash sign.sh", "approveToken approval.txt", &create, "y"].map(str::to_owned);
        std::iter::once(GET_TOKEN.to_owned())
            .chain(repairs)
            .chain(round)
            .collect()
    }

    fn findings(&self) -> Vec<String> {
        let finding = |trouble: &Trouble| match trouble {
            Trouble::ApproverLeft => "`officer4` was listed as an approver but had left the team.",
            Trouble::OtherFile => {
                "The script signed `old.token` instead of the current token, `officer1.token`."
            }
            Trouble::Expired => "Your first quorum token had expired.",
        };
        self.troubles
            .iter()
            .map(finding)
            .map(str::to_owned)
            .collect()
    }

    fn goal(&self) -> Goal {
        let everywhere = || Quantifier::Everywhere;
        let parts = [
            (
                "The new crypto user doesn't exist on every HSM yet.",
                exists(&self.user, everywhere()),
            ),
            (
                "The new crypto user doesn't have the required password on every HSM.",
                has_password(&self.user, everywhere()),
            ),
            (
                "The terminal is still waiting for you to answer a prompt.",
                Fact::AtPrompt(PromptName::Command),
            ),
        ];
        let worded = |(why, fact)| Goal::Worded(Box::new(Goal::Holds(fact)), words(why));
        Goal::AllOf(parts.into_iter().map(worded).collect())
    }
}

impl Drill {
    fn drawn(id: DrillId) -> Self {
        let mut prng = id.prng();
        let name = USERS[prng.roll(USERS.len())];
        let user = User {
            user_type: UserKind::Cu,
            name,
            password: prng.password(),
        };
        let approver = ["officer2", "officer3"][prng.roll(2)];
        // One or two of the three.
        let all = [Trouble::ApproverLeft, Trouble::OtherFile, Trouble::Expired];
        let (first, second) = (prng.roll(all.len()), prng.roll(all.len()));
        let drawn = |(index, _): &(usize, Trouble)| *index == first || *index == second;
        let troubles = all
            .into_iter()
            .enumerate()
            .filter(drawn)
            .map(|(_, trouble)| trouble)
            .collect();
        Self {
            user,
            approver,
            troubles,
        }
    }

    fn has(&self, trouble: Trouble) -> bool {
        self.troubles.contains(&trouble)
    }

    /// Returns the line for the shell that repairs a trouble; `None` for one that a new token repairs.
    fn repair(&self, trouble: Trouble) -> Option<String> {
        match trouble {
            Trouble::ApproverLeft => Some(format!(
                "sed -i 's/officer[2-4]/{}/' {APPROVALS} {SCRIPT}",
                self.approver
            )),
            Trouble::OtherFile => Some(format!("sed -i 's/old.token/officer1.token/' {SCRIPT}")),
            Trouble::Expired => None,
        }
    }

    /// Returns the hints for a trouble: where to look, what is wrong, and the line that repairs it. They hold until it
    /// is repaired.
    fn hints_about(&self, trouble: Trouble) -> [Aside; 3] {
        let has_text = |name: &str, text: &str| {
            Goal::Holds(Fact::FileWith {
                name: Some(name.to_owned()),
                text: text.to_owned(),
                newer: None,
            })
        };
        let (when, place, pointer) = match trouble {
            Trouble::ApproverLeft => (
                Goal::AnyOf(
                    [APPROVALS, SCRIPT]
                        .map(|name| has_text(name, "officer4"))
                        .into(),
                ),
                "Check the approver names in `approval.txt`. Do all of those crypto officers exist on the HSMs?",
                "`officer4` has left the team. Use a different crypto officer as the approver.",
            ),
            Trouble::OtherFile => (
                has_text(SCRIPT, "old.token"),
                "Take a look at `sign.sh`. Which file does it sign?",
                "The script signs `old.token`, but the current token is in `officer1.token`.",
            ),
            Trouble::Expired => (
                not(Fact::HasToken {
                    service: 3,
                    approvals: 0,
                }),
                "Run `listTokens` to see which quorum tokens are on the HSMs.",
                "The HSMs no longer have a quorum token for this login session. A token is valid for 10 minutes. After \
                 that, an HSM can remove it to make room for a new one.",
            ),
        };
        let paragraph = |text: &str| Block::Paragraph(words(text));
        let lines = match self.repair(trouble) {
            Some(line) => vec![paragraph("In the shell, run:"), Block::Listing(line)],
            None => vec![
                paragraph("In CMU, run:"),
                Block::Listing(GET_TOKEN.to_owned()),
            ],
        };
        let texts = [vec![paragraph(place)], vec![paragraph(pointer)], lines];
        texts.map(|blocks| Aside {
            when: when.clone(),
            text: Document(blocks),
        })
    }
}

//! Finds the passwords that a lesson tells the learner.

use std::iter;

use crate::{Block, Fact, Inline, Lesson, UserState, WorldChange};

impl Lesson {
    /// Returns the listed logins' passwords, and any other password that the lesson both uses and
    /// prints in its introduction or a step.
    pub fn shown_passwords(&self) -> Vec<&str> {
        let staged = self
            .changes
            .iter()
            .filter_map(|change| match &change.action {
                WorldChange::SetUser {
                    state: UserState::Password(password),
                    ..
                } => Some(password),
                _ => None,
            });
        let goals = self.steps.iter().flat_map(|step| step.conditions());
        let required = goals
            .flat_map(|goal| goal.facts())
            .filter_map(|fact| match fact {
                Fact::PasswordIs { password, .. } => Some(password),
                _ => None,
            });
        let solution = self.steps.iter().flat_map(|step| &step.solution);
        let passphrases = self
            .steps
            .iter()
            .flat_map(|step| step.solution.array_windows());
        let passphrases = passphrases.filter_map(|[command, answer]| {
            answer
                .strip_prefix("> ")
                .filter(|_| command.contains("openssl "))
        });
        let typed = solution
            .flat_map(|line| passwords_in(line))
            .chain(passphrases);
        let used = staged.chain(required).map(String::as_str).chain(typed);
        let listed = self.credentials.iter().map(|login| login.password.as_str());
        listed.chain(used.filter(|it| self.prints(it))).collect()
    }

    fn prints(&self, password: &str) -> bool {
        let documents = iter::once(&self.text).chain(self.steps.iter().map(|step| &step.text));
        let has_it = |sentence: &Vec<Inline>| {
            (sentence.iter()).any(|it| matches!(it, Inline::Code(code) if code.contains(password)))
        };
        documents.flat_map(|it| &it.0).any(|block| match block {
            Block::Code(code) => code.contains(password),
            Block::Paragraph(sentence) => has_it(sentence),
            Block::List(items) | Block::NumberedList { items, .. } => items.iter().any(has_it),
            Block::Table { rows, .. } => rows.iter().flatten().any(has_it),
        })
    }
}

/// Returns the literal passwords in a line of a solution. The tools' own parsers would do this for
/// any input, but a lesson can't depend on them.
fn passwords_in(line: &str) -> impl Iterator<Item = &str> {
    let words: Vec<_> = line
        .split([' ', '\'', '"'])
        .filter(|it| !it.is_empty())
        .collect();
    let starts = 0..words.len();
    let password = move |start: usize| match words[start..] {
        ["loginHSM" | "createUser" | "changePswd", _, _, password, ..] => Some(password),
        [option, password, ..] if option.ends_with("-password") => Some(password),
        [word, ..] if word.contains("_PIN=") || word.starts_with("pass:") => {
            Some(word.split_once(':')?.1)
        }
        _ => None,
    };
    starts
        .filter_map(password)
        .filter(|it| it.starts_with(char::is_alphanumeric))
}

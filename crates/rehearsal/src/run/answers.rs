//! Answers a command's prompts, from the runbook if it says what to enter.

use dojo_base::{
    console::{Prompt, PromptKind},
    program::InputKind,
};
use dojo_cluster::secret::Secret;
use dojo_lab::ReplayRunner;

use super::StepRun;
use crate::{
    Stop, contents,
    document::Answer,
    invocation::Invocation,
    placeholders::{key, names_secret},
};

const PROMPTS_MAX: usize = 200;

/// The passwords that users have in the presets.
const PRESET_PASSWORDS: [&str; 3] = ["co12345", "password1", "password"];

fn is_yes_or_no(prompt: &Prompt) -> bool {
    regex!(r"(?i)y(es)?/(d/)?n|overwrite").is_match(&prompt.text)
}

fn fits(answer: &Answer, prompt: &Prompt) -> bool {
    let is_choice = regex!(r"(?i)^(y|n|yes|no)$").is_match(&answer.text);
    let without_default =
        |question: &str| key(question.split(['[', '(']).next().unwrap_or_default());
    if is_choice {
        prompt.echoes()
    } else if prompt.echoes() && answer.question.is_empty() {
        !is_yes_or_no(prompt)
    } else if prompt.echoes() {
        without_default(&answer.question) == without_default(&prompt.text)
    } else {
        answer.question.is_empty() || names_secret(&answer.question)
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Answers prompts until the terminal is ready for another command line.
    pub(super) async fn answer_prompts(&mut self, answers: &mut Vec<Answer>) -> Result<(), Stop> {
        let mut last_password = None;
        for _ in 0..PROMPTS_MAX {
            let Some(prompt) = self.state.lab.prompt(self.state.terminal) else {
                return Ok(());
            };
            if prompt.kind == PromptKind::Command || self.is_continuing() {
                return Ok(());
            }
            let (index, call) = self.waiting_command();
            let is_openssl = call.program() == "openssl";
            // Only the same command can be asking for confirmation, unless a script does the asking.
            let repeated = last_password
                .take()
                .filter(|(asker, _)| *asker == index || call.program() == "read")
                .map(|(_, password)| password);
            let answer = if prompt.kind == PromptKind::Key {
                "q".to_owned()
            } else if let Some(password) = self.password_of_named_user(&prompt, answers) {
                answers.retain(|answer| !fits(answer, &prompt));
                password
            } else if let Some(index) = answers.iter().position(|answer| fits(answer, &prompt)) {
                answers.remove(index).text
            } else if !prompt.echoes() {
                repeated.unwrap_or_else(|| self.choose_password(index, &call))
            } else if let Some(answer) = self.usual_answer(&prompt, is_openssl) {
                answer.to_owned()
            } else {
                break;
            };
            if !prompt.echoes() {
                last_password = Some((index, answer.clone()));
                if is_openssl {
                    self.state.passphrase = Some(answer.clone());
                }
            }
            self.enter(&answer, &self.mask(&answer)).await?;
        }
        self.trace.stopped = Some("The command asked for input that the runbook doesn't give.");
        self.interrupt().await
    }

    fn usual_answer(&mut self, prompt: &Prompt, is_openssl: bool) -> Option<&'static str> {
        match self.input_kind() {
            Some(InputKind::Retry) => Some("A"),
            Some(InputKind::Rollback) => Some("B"),
            _ if is_yes_or_no(prompt) => {
                self.outcome
                    .note("Answered yes to a question that the runbook doesn't mention.");
                Some(if prompt.text.contains("yes/") {
                    "yes"
                } else {
                    "y"
                })
            }
            _ if is_openssl && prompt.text.starts_with("Common Name") => Some("Rehearsal"),
            _ if prompt.text.contains("]:") || prompt.text.contains("Press ") => {
                self.outcome
                    .note("Accepted the defaults at prompts that the runbook doesn't answer.");
                Some("")
            }
            _ => None,
        }
    }

    /// Answers a prompt such as `alice's password:`. A runbook can't list those answers in order,
    /// because they depend on which users the cluster has. A lone answer is unambiguous, so it's
    /// used as written.
    fn password_of_named_user(&self, prompt: &Prompt, answers: &[Answer]) -> Option<String> {
        if answers.iter().filter(|answer| fits(answer, prompt)).count() == 1 {
            return None;
        }
        let named = regex!(r"^(\w+)'s password").captures(&prompt.text)?;
        self.current_password(&named[1])
            .filter(|_| !prompt.echoes())
    }

    fn current_password(&self, name: &str) -> Option<String> {
        let world = self.state.lab.world();
        let is_current = |password: &&str| {
            let secret = Secret::new(&world.salt, password);
            contents::users(world.cluster.current())
                .any(|user| user.name().eq_ignore_ascii_case(name) && user.has_password(&secret))
        };
        self.state
            .passwords
            .iter()
            .chain(self.values.values())
            .map(String::as_str)
            .chain(PRESET_PASSWORDS)
            .find(is_current)
            .map(str::to_owned)
    }

    /// Returns the user's current password if it's known, or else makes one up.
    fn choose_password(&mut self, index: usize, call: &Invocation) -> String {
        self.outcome
            .note("The runbook doesn't name the password, so the rehearsal supplied one.");
        if call.program() == "openssl" {
            self.trace.guessed_passwords.insert(index);
            let known = self.state.passphrase.as_deref();
            return known.unwrap_or("Rehearsal-passphrase").to_owned();
        }
        let named = call.username();
        if !call.sets_password() {
            let current = self.current_password(named.unwrap_or("admin"));
            // A wrong guess mustn't count against the runbook, but a missing user does.
            if named.is_none_or(|name| current.is_none() && self.state.cluster().has_user(name)) {
                self.trace.guessed_passwords.insert(index);
            }
            if let Some(password) = current {
                return password;
            }
        }
        format!("Rehearsal-{}", self.trace.line)
    }
}

//! Formats a runbook as a Markdown file.

use dojo_machine::Flavour;

use super::{
    CHANGED_STEP, IAM_POLICY_NOTICE, RESUME_INTRODUCTION, RESUME_TITLE, Runbook, RunbookStep,
    SIGN_OFF, Values,
};

const BLANK_LINE: &str = "______________________________";

impl Runbook {
    /// Returns the runbook as Markdown, with the reader's values and a task list item for each
    /// check box. `is_checked` receives the ID of a step or a prerequisite, and `has_changed` picks
    /// the steps that need another look.
    pub fn to_markdown(
        &self,
        values: &Values,
        is_checked: &dyn Fn(&str) -> bool,
        has_changed: &dyn Fn(&RunbookStep) -> bool,
    ) -> String {
        let checkbox = |key: &str| if is_checked(key) { "- [x]" } else { "- [ ]" };
        let prerequisites = self
            .prerequisites
            .iter()
            .map(|item| format!("{} {}", checkbox(&item.id), item.text));
        let mut blocks = vec![
            format!("# Runbook: {}", self.title),
            format!("> {}", self.notice()),
        ];
        blocks.extend(
            self.warning
                .iter()
                .map(|warning| format!("> **Warning:** {warning}")),
        );
        blocks.extend([
            "## Before you start".to_owned(),
            self.practice_advice().to_owned(),
            self.conventions(),
            lines(prerequisites),
        ]);
        if let Some(policy) = self.iam_policy {
            blocks.extend([
                IAM_POLICY_NOTICE.to_owned(),
                format!("```json\n{policy}\n```"),
            ]);
        }
        for part in &self.parts {
            blocks.extend(part.title.iter().map(|title| format!("## {title}")));
            blocks.extend(part.condition.iter().map(|text| format!("> **{text}**")));
            let level = if part.title.is_some() { "###" } else { "##" };
            for step in &part.steps {
                blocks.push(format!("{level} {}. {}", step.number, step.title));
                blocks.extend(step_blocks(step, values, self.flavour));
                blocks.push(format!("{} Done", checkbox(&step.id)));
                if has_changed(step) {
                    blocks.push(format!("> **Needs another look.** {CHANGED_STEP}"));
                }
            }
        }
        blocks.extend([format!("## {RESUME_TITLE}"), RESUME_INTRODUCTION.to_owned()]);
        let assignments = self.resume_block().code(values, self.flavour);
        blocks.extend(assignments.as_deref().map(code));
        blocks.extend(self.resume_instructions());
        blocks.push("## Sign-off".to_owned());
        blocks.push(lines(
            SIGN_OFF.map(|label| format!("- {label}: {BLANK_LINE}")),
        ));
        blocks.join("\n\n") + "\n"
    }
}

fn step_blocks(step: &RunbookStep, values: &Values, flavour: Flavour) -> Vec<String> {
    let mut blocks = Vec::new();
    if let Some(reason) = step.caution() {
        blocks.push(format!("> **You can't undo this step.** {reason}"));
    }
    blocks.extend(step.text.clone());
    blocks.extend(step.secrets.iter().map(|secret| secret.instruction()));
    for entry in &step.entries {
        blocks.extend(entry.instruction(values));
        blocks.extend(entry.code(values, flavour).as_deref().map(code));
    }
    blocks.extend(
        step.pass_condition()
            .map(|text| format!("**Passes if:** {text}")),
    );
    blocks.extend(
        step.on_failure
            .iter()
            .map(|text| format!("**If it fails:** {text}")),
    );
    blocks.extend(
        step.guide
            .iter()
            .map(|url| format!("[AWS documentation]({url})")),
    );
    blocks
}

fn code(text: &str) -> String {
    format!("```\n{text}\n```")
}

fn lines(lines: impl IntoIterator<Item = String>) -> String {
    lines.into_iter().collect::<Vec<_>>().join("\n")
}

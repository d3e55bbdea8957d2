//! Records each command's result.

use std::rc::Rc;

use dojo_base::{
    clock::Era,
    record::{Kind, ROOT},
};
use dojo_lab::ReplayRunner;
use dojo_world::Tool;

use super::{
    StepRun, excerpt,
    gaps::{Gap, GapKind},
    ledger::{Problem, Subject},
    site::{Site, opens_tool},
    tree::Tree,
};
use crate::{Finding, Source, Status, irreversible};

/// What to say about a command that didn't succeed.
#[derive(Clone, Debug)]
pub(super) struct Diagnosis {
    pub status: Status,
    pub explanation: String,
    /// The gap that the command ran into, or else the first one before it.
    pub gap: Option<Gap>,
}

impl Diagnosis {
    pub(super) fn certain(explanation: impl Into<String>) -> Self {
        Self {
            status: Status::Failed,
            explanation: explanation.into(),
            gap: None,
        }
    }

    pub(super) fn of_gap(status: Status, gap: Gap) -> Self {
        Self {
            status,
            explanation: gap.text.clone(),
            gap: Some(gap),
        }
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Takes note of what a command does, whatever its result.
    pub(super) fn observe(&mut self, tree: &Tree, index: usize, site: &Site) {
        let call = &tree.calls[index];
        match tree[index].kind {
            Kind::Definition => {
                let source = self.source_of(tree, index).cloned().unwrap_or_default();
                Rc::make_mut(&mut self.state.functions).insert(call.program().to_owned(), source);
            }
            Kind::Simple | Kind::ToolLine => {
                if irreversible::took_effect(&tree[index])
                    && let Some(reason) = irreversible::reason(call, site.tool.is_some())
                {
                    let record = &mut self.state.ledger.current;
                    record.irreversible.insert((site.line, reason));
                }
                self.expect_wait(site, call, tree.has_failed(index));
            }
            _ => {}
        }
        match call.program() {
            "trap" if self.state.read_as == Source::BashScript && !self.trace.is_ending => {
                self.state.trap = Some(self.trace.source.clone());
            }
            "" | "export" if let Some(user) = call.login() => {
                self.state.login = Some(user.to_owned());
            }
            _ => {}
        }
        if let Some(passphrase) = call
            .option("-passout")
            .and_then(|it| it.strip_prefix("pass:"))
        {
            self.state.passphrase = Some(passphrase.to_owned());
        }
        if self.made_up_value.is_none() {
            self.made_up_value = self.made_up_value_in(call);
        }
        let tool = site.tool.or(call.started_tool());
        let is_sdk_3 = matches!(tool, Some(Tool::Cmu | Tool::Kmu));
        let creates_old_type = call.is_api("create-cluster")
            && !call.mentions("--generate-cli-skeleton")
            && self.state.lab.world().era() == Era::Y2023
            && !self.state.offered.values().any(|it| it == "hsm1.medium");
        if (is_sdk_3 || creates_old_type) && index != ROOT && !tree.has_failed(index) {
            self.state.ledger.current.needs_retired_type = true;
            if creates_old_type && self.state.guesses.contains_key("era") {
                let text = "AWS no longer creates `hsm1.medium` clusters. This ran only because the \
                            rehearsal guessed that it's 2023.";
                self.report_assumption(site, text, "era=2023");
            }
        }
        if call.is_api("delete-cluster") && self.state.guesses.contains_key("cluster") {
            let text = "The rehearsal guessed that the cluster has no HSMs, because AWS won't delete \
                        one that does, and nothing here deletes them.";
            self.report_assumption(site, text, "cluster=no-hsm");
        }
        self.state.has_missed_tool &= !opens_tool(call);
    }

    /// Reports a command that works only with an `assumption` that the user hasn't confirmed.
    fn report_assumption(&mut self, site: &Site, text: &str, assumption: &str) {
        let advice = self.state.launch.interface.assume(assumption);
        let text = format!("{text} If that's what you want to test, {advice}.");
        let gap = Gap {
            has_remedy: true,
            ..Gap::new(site.line, GapKind::Input, text)
        };
        self.add_problem(site, Diagnosis::of_gap(Status::Inconclusive, gap));
    }

    /// Diagnoses a failure that's certain only if there's no gap before it.
    pub(super) fn unless_gap(&self, explanation: String) -> Diagnosis {
        let Some(gap) = self.state.ledger.gaps().first() else {
            return Diagnosis::certain(explanation);
        };
        // Any other gap has a finding of its own.
        let details = match gap.kind {
            GapKind::Tolerated => format!(": {}", gap.text),
            _ => ".".to_owned(),
        };
        Diagnosis {
            status: Status::Inconclusive,
            explanation: format!(
                "{explanation} This might be only a result of line {}{details}",
                gap.line
            ),
            gap: Some(gap.clone()),
        }
    }

    /// Reports a command that couldn't be tested because of `gap`.
    pub(super) fn report_gap(&mut self, site: &Site, status: Status, gap: Gap) {
        self.report(site, Diagnosis::of_gap(status, gap));
    }

    pub(super) fn report_failure(&mut self, site: &Site, explanation: &str) {
        self.report(site, Diagnosis::certain(explanation));
    }

    /// Reports a command that didn't succeed. If it's misspelled, that outweighs any gap.
    pub(super) fn report(&mut self, site: &Site, diagnosis: Diagnosis) {
        self.state.has_missed_tool |= site.calls.iter().any(opens_tool);
        let is_uncertain = diagnosis.status != Status::Failed && diagnosis.gap.is_some();
        let diagnosis =
            (is_uncertain.then(|| self.misspelling(site)).flatten()).unwrap_or(diagnosis);
        let gap = match &diagnosis.gap {
            Some(gap) if gap.line == site.line => Some(Gap {
                source: site.written.clone(),
                ..gap.clone()
            }),
            None if diagnosis.status == Status::Failed => Some(Gap::new(
                site.line,
                GapKind::Failure,
                "This command failed.",
            )),
            _ => None,
        };
        if let Some(gap) = gap {
            self.state.ledger.add_gap(gap);
        }
        self.add_problem(site, diagnosis);
    }

    pub(super) fn add_problem(&mut self, site: &Site, diagnosis: Diagnosis) {
        let Diagnosis {
            status,
            explanation,
            gap,
        } = diagnosis;
        self.set_status(site, status);

        // A loop repeats a problem.
        let mut problems = self.state.ledger.current.problems.iter();
        if problems.any(|it| it.finding.line == site.line && it.finding.explanation == explanation)
        {
            return;
        }
        let lacks_program = status == Status::NotSimulated
            && gap.as_ref().is_some_and(|it| it.kind == GapKind::Program);
        let problem = Problem {
            finding: Finding {
                line: site.line,
                status,
                explanation,
                output: if lacks_program {
                    String::new()
                } else {
                    excerpt::of_error(&self.mask(&site.output))
                },
            },
            command: excerpt::abridge(self.mask(&site.written).lines()),
            subject: match (site.is_cloudhsm, lacks_program) {
                (true, _) => Subject::CloudHsm,
                (false, true) => Subject::MissingProgram,
                (false, false) => Subject::OtherProgram,
            },
            gap,
        };
        self.state.ledger.current.problems.push(problem);
    }

    pub(super) fn set_status(&mut self, site: &Site, status: Status) {
        self.outcome.status = self.outcome.status.max(status);
        if site.is_cloudhsm {
            let words = site.calls.first().map(|call| call.words.clone());
            let key = (self.trace.line, site.line, words.unwrap_or_default());
            let worst = self.state.ledger.current.cloudhsm.entry(key).or_default();
            *worst = status.max(*worst);
        }
    }

    /// Points out something that doesn't change the verdict.
    pub(super) fn warn(&mut self, line: usize, text: &str) {
        self.outcome.note(text);
        self.state
            .ledger
            .current
            .warnings
            .insert(line, text.to_owned());
    }
}

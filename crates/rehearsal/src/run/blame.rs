//! Records each command's result, and traces a failure to an earlier line that could explain it.

use std::rc::Rc;

use dojo_base::{
    clock::Era,
    event::Rejection,
    record::{Kind, ROOT},
};
use dojo_lab::ReplayRunner;
use dojo_world::Tool;

use super::{
    StepRun, coach, excerpt,
    ledger::{Problem, Subject},
    needs::{self, Need},
    site::Site,
    tree::Tree,
};
use crate::{Finding, Source, Status, invocation::Invocation, irreversible};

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
            "set" if call.has("+e") || call.has("-e") => {
                self.state.tolerates_errors = call.has("+e");
            }
            "trap" => {
                self.state.tolerates_errors |= call.has("ERR");
                if self.state.read_as == Source::BashScript && !self.trace.is_ending {
                    self.state.trap = Some(self.trace.source.clone());
                }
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
                let explanation = format!(
                    "AWS no longer creates `hsm1.medium` clusters. This ran only because the \
                     rehearsal guessed that it's 2023. If that's what you want to test, {}.",
                    self.state.launch.interface.assume("era=2023")
                );
                self.add_problem(site, Status::Inconclusive, &explanation, None);
            }
        }
    }

    /// Lists what could explain the failure of `index`, most specific first.
    pub(super) fn needs(&self, tree: &Tree, index: usize, site: &Site) -> Vec<Need> {
        let (call, rejection) = (&tree.calls[index], tree.rejection(index));
        let mut found: Vec<_> = match index {
            ROOT => needs::variables(&site.written).collect(),
            _ => tree
                .lineage(index)
                .flat_map(|at| needs::variables(&tree[at].source))
                .collect(),
        };
        // A tool reads its commands from these.
        let scripts = tree.lineage(index).skip(1).flat_map(|at| &tree[at].inputs);
        found.extend(scripts.map(|path| needs::file(path)));
        found.extend(call.option("--approval").map(needs::file));
        if rejection.is_some_and(|it| coach::is_always_wrong(it) && it.program != "openssl") {
            return found;
        }
        found.extend((site.tool.or(call.started_tool())).map(|_| Need::Contents));
        let searched = needs::paths(call).filter(|_| call.program() == "grep");
        let users = needs::users(call, &tree[index].events).chain(searched);
        found.extend(users.map(|name| Need::User(name.to_lowercase())));

        // OpenSSL's missing key or certificate is a file, not something on an HSM.
        let is_general = |it: &Rejection| ["shell", "openssl"].contains(&it.program);
        if let Some(rejection) = rejection.filter(|it| !is_general(it))
            && let Some(state) = needs::of_rejection(rejection.reason)
        {
            found.extend(state);
            return found;
        }
        let paths: Vec<_> = site.calls.iter().flat_map(needs::paths).collect();
        found.extend(paths.iter().map(|path| needs::file(path)));
        let outputs = call.outputs.iter().map(String::as_str);
        for path in paths.iter().copied().chain(outputs) {
            let directory = path.rsplit('/').nth(1).filter(|name| name.len() > 1);
            found.extend(directory.map(needs::file));
        }

        if rejection.is_none_or(is_general)
            && (site.is_cloudhsm || call.mentions("/opt/cloudhsm") || call.has("cloudhsm-client"))
        {
            found.push(Need::Client);
        }
        let is_missing = |path: &&str| {
            (!site.is_cloudhsm || path.contains(['.', '/'])) && !self.state.has_file(path)
        };
        if paths.iter().any(is_missing) {
            found.extend([Need::WorkingDirectory, Need::DescribedFiles]);
            found.extend((!site.is_cloudhsm).then_some(Need::ProjectFiles));
        }
        found
    }

    /// Reports a problem with `status`, unless an earlier line should have supplied one of `needs`.
    pub(super) fn report_unless_caused(
        &mut self,
        site: &Site,
        status: Status,
        explanation: &str,
        needs: &[Need],
    ) {
        if let Some((need, line)) = self.state.ledger.find_gap(needs) {
            self.report_dependent(site, &need.describe(), line);
        } else if status == Status::Failed || !self.report_misspelling(site) {
            self.report(site, status, explanation);
        }
    }

    /// Reports a command that couldn't be tested for lack of something from `line`.
    pub(super) fn report_dependent(&mut self, site: &Site, need: &str, line: usize) {
        if !self.report_misspelling(site) {
            let need = self.mask(need);
            let input = self.state.unknown_inputs.get(&line);
            self.state.ledger.current.cannot_pass |= input.is_some();
            let explanation = input.cloned().unwrap_or_else(|| {
                format!(
                    "This needs {need} from line {line}, which the rehearsal couldn't complete."
                )
            });
            self.record(site, Status::Inconclusive, &explanation, Some(line));
        }
    }

    pub(super) fn report(&mut self, site: &Site, status: Status, explanation: &str) {
        self.record(site, status, explanation, None);
    }

    fn record(&mut self, site: &Site, status: Status, explanation: &str, cause: Option<usize>) {
        let missing = |path: &str| !self.state.has_file(path);
        let undone = needs::left_undone(&site.calls, site.tool.is_some(), missing);
        self.state.ledger.set_gaps(Some(site.line), undone);
        if status != Status::Failed {
            self.note_untested_wait(site);
        }
        self.add_problem(site, status, explanation, cause);
    }

    fn add_problem(
        &mut self,
        site: &Site,
        status: Status,
        explanation: &str,
        cause: Option<usize>,
    ) {
        self.set_status(site, status);

        // A loop repeats a problem, and one problem often affects the rest of its line.
        let subject = if site.is_cloudhsm {
            Subject::CloudHsm
        } else {
            Subject::OtherProgram
        };
        let problems = &self.state.ledger.current.problems;
        let mut on_line = problems.iter().filter(|it| it.finding.line == site.line);
        if on_line.any(|it| {
            it.finding.explanation == explanation || (cause.is_some() && !site.is_cloudhsm)
        }) {
            return;
        }
        let output = match status {
            Status::NotSimulated => String::new(),
            _ => excerpt::of_error(&self.mask(&site.output)),
        };
        let problem = Problem {
            finding: Finding {
                line: site.line,
                status,
                explanation: explanation.to_owned(),
                output,
            },
            command: excerpt::abridge(self.mask(&site.written).lines()),
            subject,
            cause,
        };
        self.state.ledger.current.problems.push(problem);
    }

    /// Records a success. What the command wrote is only as reliable as what it read.
    pub(super) fn report_success(&mut self, call: &Invocation, doubt: Option<usize>) {
        if doubt.is_some()
            && let Some((_, path)) = call.copied()
        {
            let mut written = needs::of_other_program(call);
            written.push(needs::file(path));
            self.state.ledger.set_gaps(doubt, written);
        }
        for need in needs::replaced_by(call) {
            // A tool is running and logged in, whatever its files were.
            let is_sound = matches!(need, Need::RunningTool | Need::Login)
                || self.has_sound_placeholder(&need);
            self.state
                .ledger
                .set_gaps(doubt.filter(|_| !is_sound), [need]);
        }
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

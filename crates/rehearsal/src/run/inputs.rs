//! Recognizes what a script needs from its caller: arguments, variables, a login, and root. A failure
//! for lack of one isn't the author's mistake.

use std::rc::Rc;

use dojo_base::{reason::Reason, record::Kind};
use dojo_cluster::service::network::{REGION, is_region};
use dojo_lab::ReplayRunner;

use super::{StepRun, tree::Tree};
use crate::{
    Source,
    invocation::Invocation,
    placeholders::{self, Placeholders},
};

/// Returns `true` if `source` reads an argument that has no default and isn't among the first `count`.
fn reads_argument_after(count: usize, source: &str) -> bool {
    // `${1:-}` only keeps `set -u` from stopping the script.
    let mut uses = regex!(r"\$\{?([1-9])(:?-[^}])?").captures_iter(source);
    uses.any(|it| {
        it[1].parse().is_ok_and(|number: usize| number > count)
            && !(it.get(2).is_some() && it[0].contains('{'))
    })
}

impl<R: ReplayRunner> StepRun<'_, R> {
    pub(super) fn note_input(&mut self, line: usize, explanation: String) -> usize {
        Rc::make_mut(&mut self.state.unknown_inputs).insert(line, explanation);
        line
    }

    fn needs_arguments(&self) -> String {
        let advice = self.state.launch.interface.add_arguments();
        format!("This depends on the script's arguments. To test it, {advice}.")
    }

    fn needs_root(&self) -> String {
        let advice = self.state.launch.interface.run_as_root();
        format!("This needs root. To test it, {advice}.")
    }

    /// Returns `true` unless the command at `index` sees a function's own arguments.
    fn sees_arguments(&self, tree: &Tree, index: usize) -> bool {
        let lineage = tree.lineage(index).skip(1);
        let mut callers = lineage.filter(|at| tree[*at].kind == Kind::Call);
        self.state.read_as == Source::BashScript
            && !tree.calls[index].has_any(&["awk", "sed"])
            && callers.all(|at| tree[at].source.contains("$@"))
            && !self.state.source.contains("set -- ")
    }

    /// Returns the Region that a script looks for its cluster in, if its text didn't reveal it.
    fn unassumed_region<'c>(&self, call: &'c Invocation) -> Option<&'c str> {
        let state = &self.state;
        let is_lookup = call.is_api("describe-clusters") && !state.overview.has_cluster;
        let region = call
            .option("--region")
            .filter(|it| *it != REGION && is_region(it));
        region.filter(|_| is_lookup && state.read_as == Source::BashScript && state.is_inferred)
    }

    /// Returns `line` if the command at `index` certainly lacks an argument, a file, root, or its
    /// Region.
    pub(super) fn note_missing_input(
        &mut self,
        tree: &Tree,
        index: usize,
        line: usize,
    ) -> Option<usize> {
        let (source, call) = (&tree[index].source, &tree.calls[index]);
        let count = self.state.launch.arguments.len();
        let reads_all = source.contains("$#")
            || call.program() == "getopts"
            || (tree[index].kind == Kind::Header
                && (source.contains("$@") || source.contains("$*")));
        // A script that has some arguments may be checking whether there are more.
        let lacks_argument = match count {
            0 => reads_all || reads_argument_after(0, source),
            _ => !source.contains(":-}") && reads_argument_after(count, source),
        };
        let checks_user = source.contains("UID") && regex!(r"\bE?UID\b").is_match(source)
            || call.words == ["id", "-u"]
            || (call.words == ["whoami"] && self.trace.text.contains("root"));
        let explanation = if lacks_argument && self.sees_arguments(tree, index) {
            self.needs_arguments()
        } else if checks_user && !self.state.launch.is_root {
            self.needs_root()
        } else if let Some(region) = self.unassumed_region(call) {
            let advice = (self.state.launch.interface).assume(&format!("region={region}"));
            format!("The lab has no cluster in {region}. To test this, {advice}.")
        } else {
            self.unread_file(tree, index)?
        };
        Some(self.note_input(line, explanation))
    }

    /// Returns `line` if the command at `index` reads something that the caller may have left out.
    /// That matters only if the command fails or makes the script exit.
    pub(super) fn note_optional_input(
        &mut self,
        tree: &Tree,
        index: usize,
        line: usize,
    ) -> Option<usize> {
        let state = &self.state;
        let source = &tree[index].source;
        let is_unsupplied = |name: &&str| {
            let has_no_default = [":-}", "-}", ":=}", "+", ":+"]
                .iter()
                .any(|ending| state.source.contains(&format!("${{{name}{ending}")));
            has_no_default
                && name.starts_with(char::is_uppercase)
                && !state.launch.environment.contains_key(*name)
                && !Placeholders::overwrites(&state.source, name)
        };
        let passes_none = source.contains("$@")
            && tree[index].kind != Kind::Call
            && !(state.launch.arguments.iter()).any(|it| tree.calls[index].has(it));
        let is_argument = source.contains("$#")
            || passes_none
            || reads_argument_after(state.launch.arguments.len(), source);
        let explanation = if state.read_as != Source::BashScript {
            return None;
        } else if let Some(name) = placeholders::variables(source).find(is_unsupplied) {
            let advice = (state.launch.interface).set_variables(&[&format!("{name}=VALUE")]);
            format!("This depends on `{name}`, which isn't set. To test it, {advice}.")
        } else if is_argument && self.sees_arguments(tree, index) {
            self.needs_arguments()
        } else {
            self.tested_file(tree, index)?
        };
        Some(self.note_input(line, explanation))
    }

    /// Explains a script's failure that its caller could prevent by logging in or being root.
    pub(super) fn missing_from_caller(&self, tree: &Tree, index: usize) -> Option<String> {
        let (state, call) = (&self.state, &tree.calls[index]);
        if state.read_as != Source::BashScript {
            return None;
        }
        let reason = tree.rejection(index).map(|it| it.reason);
        let logs_in = || {
            regex!(r"CLOUDHSM_PIN=|\blogin(HSM)? +(-|\w+ \S+ \S)").is_match(&state.source)
                || state.launch.environment.contains_key("CLOUDHSM_PIN")
        };
        // A script that uses `sudo` elsewhere is meant for an ordinary user.
        let uses_sudo = || regex!(r"(?m)^[^#\x22']*\bsudo ").is_match(&state.source);
        // Most Unix programs report no event when they can't open a file.
        let says = |text| tree[index].output.contains(text);
        let is_denied = reason == Some(Reason::PermissionDenied)
            || says("Permission denied")
            || says("Operation not permitted");
        if reason == Some(Reason::NotLoggedIn) && !logs_in() && call.program() == "cloudhsm-cli" {
            let variables = ["CLOUDHSM_ROLE=ROLE", "CLOUDHSM_PIN=USER:PASSWORD"];
            Some(format!(
                "The script never logs in, so it needs a login from its caller. To test it, {}.",
                state.launch.interface.set_variables(&variables)
            ))
        } else {
            (is_denied && !state.launch.is_root && !uses_sudo()).then(|| self.needs_root())
        }
    }
}

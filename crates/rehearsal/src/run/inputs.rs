//! Recognizes what a script lacks from its caller or its account: arguments, variables, a login, root,
//! and the resources that it looks up.

use dojo_base::{reason::Reason, record::Kind};
use dojo_cluster::service::network::{REGION, is_region};
use dojo_lab::ReplayRunner;

use super::{
    StepRun,
    gaps::{Gap, GapKind},
    site::Site,
    tree::Tree,
};
use crate::{Source, Status, invocation::Invocation, placeholders::Placeholders};

/// What the AWS CLI or jq prints when there's nothing to print.
const NOTHING: [&str; 5] = ["", "None", "null", "[]", "{}"];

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
    fn needs_root(&self, line: usize) -> Gap {
        let advice = self.state.launch.interface.run_as_root();
        Gap::new(line, GapKind::Input, "This needs root.").remedy(advice)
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

    /// Records any gap in what the command at `index` reads, whether or not it goes on to fail.
    pub(super) fn note_inputs(&mut self, tree: &Tree, index: usize, site: &Site) {
        let line = site.line;
        let gaps = [
            self.missing_argument(tree, index, line),
            self.missing_variable(tree, index, line),
            self.missing_setting(tree, index, line),
            self.tested_file(tree, index, line),
        ];
        for gap in gaps.into_iter().flatten() {
            if gap.kind == GapKind::Tolerated {
                self.state.ledger.add_gap(gap);
            } else {
                let site = Site {
                    output: String::new(),
                    ..site.clone()
                };
                self.report_gap(&site, Status::Inconclusive, gap);
            }
        }
    }

    fn missing_argument(&self, tree: &Tree, index: usize, line: usize) -> Option<Gap> {
        let (source, call) = (&tree[index].source, &tree.calls[index]);
        let count = self.state.launch.arguments.len();
        // A script that counts its arguments and then stops may need more of them.
        let has_stopped =
            self.trace.has_failed && !tree.calls[index..].iter().any(Invocation::is_cloudhsm);
        let reads_all = (source.contains("$#") && (count == 0 || has_stopped))
            || (count == 0
                && tree[index].kind != Kind::Call
                && (call.program() == "getopts" || source.contains("$@") || source.contains("$*")));
        let reads_one = reads_argument_after(count, source);
        // A script that tests an argument may not need it.
        let is_needed = reads_one
            && !source.contains(":-}")
            && !call.is_comparison()
            && tree[index].kind != Kind::Header;
        let kind = if is_needed {
            GapKind::Input
        } else {
            GapKind::Tolerated
        };
        ((reads_all || reads_one) && self.sees_arguments(tree, index)).then(|| {
            let advice = self.state.launch.interface.add_arguments();
            Gap::new(line, kind, "This depends on the script's arguments.").remedy(advice)
        })
    }

    fn missing_variable(&self, tree: &Tree, index: usize, line: usize) -> Option<Gap> {
        let state = &self.state;
        let (name, is_allowed) = tree[index].unset.iter().find(|(name, _)| {
            state.read_as == Source::BashScript
                && name.starts_with(char::is_uppercase)
                && !Placeholders::overwrites(&state.source, name)
                && !self.placeholders.is_near_miss(name)
        })?;
        let kind = if *is_allowed {
            GapKind::Tolerated
        } else {
            GapKind::Input
        };
        let advice = (state.launch.interface).set_variables(&[&format!("{name}=VALUE")]);
        Some(
            Gap::new(
                line,
                kind,
                format!("This depends on `{name}`, which isn't set."),
            )
            .remedy(&advice),
        )
    }

    /// Notices a script that checks for root, or that looks for its cluster in another Region.
    fn missing_setting(&self, tree: &Tree, index: usize, line: usize) -> Option<Gap> {
        let (source, call) = (&tree[index].source, &tree.calls[index]);
        let checks_user = source.contains("UID") && regex!(r"\bE?UID\b").is_match(source)
            || call.words == ["id", "-u"]
            || (call.words == ["whoami"] && self.trace.text.contains("root"));
        if checks_user && !self.state.launch.is_root {
            return Some(Gap {
                kind: GapKind::Tolerated,
                ..self.needs_root(line)
            });
        }
        let region = self.unassumed_region(call)?;
        let gap = Gap::new(
            line,
            GapKind::Input,
            format!("The lab has no cluster in {region}."),
        );
        // The Region is replaced only where the script itself spells it out.
        let is_replaceable =
            self.state.source.contains(region) && !self.state.aliases.is_literal(region);
        let advice = (self.state.launch.interface).assume(&format!("region={region}"));
        Some(if is_replaceable {
            gap.remedy(&advice)
        } else {
            gap
        })
    }

    /// Records a gap if `index` is a substitution that looked something up and found nothing. While
    /// AWS is busy, a real account's answer would be empty too.
    pub(super) fn note_empty_lookup(&mut self, tree: &Tree, index: usize, line: usize) {
        let is_lookup = |at: &usize| {
            ["aws", "jq"].contains(&tree.calls[*at].program()) && tree.rejection(*at).is_none()
        };
        let is_empty = (tree[index].value.as_deref()).is_some_and(|it| NOTHING.contains(&it))
            && tree.descendants(index).iter().any(is_lookup);
        if is_empty && self.state.is_inferred && !self.state.is_aws_busy() {
            let text = "This lookup found nothing in the lab's made-up account.";
            (self.state.ledger).add_gap(Gap::new(line, GapKind::Tolerated, text));
        }
    }

    /// Explains a script's failure that its caller could prevent by logging in or being root.
    pub(super) fn missing_from_caller(
        &self,
        tree: &Tree,
        index: usize,
        line: usize,
    ) -> Option<Gap> {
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
        let says = |text| self.trace.output.contains(text);
        let is_denied = reason == Some(Reason::PermissionDenied)
            || says("Permission denied")
            || says("Operation not permitted");
        if reason == Some(Reason::NotLoggedIn) && !logs_in() && call.program() == "cloudhsm-cli" {
            let variables = ["CLOUDHSM_ROLE=ROLE", "CLOUDHSM_PIN=USER:PASSWORD"];
            let text = "The script never logs in, so it needs a login from its caller.";
            let advice = state.launch.interface.set_variables(&variables);
            Some(Gap::new(line, GapKind::Input, text).remedy(&advice))
        } else {
            (is_denied && !state.launch.is_root && !uses_sudo()).then(|| self.needs_root(line))
        }
    }
}

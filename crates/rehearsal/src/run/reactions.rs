//! Follows a failed command's status and reply through a script, to see what the script did about it.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::record::{Kind, ROOT};
use dojo_machine::{Fork, Route};

use super::{
    needs::{self, Need},
    tree::Tree,
};
use crate::syntax;

/// The most that a branch does, from least to most.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Branch {
    #[default]
    Logs,
    Assigns,
    Acts,
    Fails,
}

impl Branch {
    pub(super) fn of(route: &Route, functions: &BTreeMap<String, Self>) -> Self {
        let mut most = Self::Logs;
        for (name, rest) in route.iter().filter_map(|words| words.split_first()) {
            most = most.max(match name.as_str() {
                _ if let Some(effect) = functions.get(name) => *effect,
                "then" if most == Self::Acts => break,
                "exit" | "return" if rest.iter().any(|it| matches!(it.parse(), Ok(1_u8..))) => {
                    Self::Fails
                }
                "false" => Self::Fails,
                "=" if rest != ["$?"] => Self::Assigns,
                "=" | ":" | "cat" | "echo" | "logger" | "printf" | "sleep" | "then" | "true" => {
                    Self::Logs
                }
                _ => Self::Acts,
            });
        }
        most
    }
}

/// What a script has done so far with one failure.
#[derive(Clone, Debug, Default)]
pub(super) struct Reaction {
    /// The variables and files that have the status or the reply.
    pub carriers: BTreeSet<Need>,
    /// The current statement's commands that had them too, and whether each one failed as a result.
    touched: BTreeMap<usize, bool>,
    carries_status: bool,
    pub is_noticed: bool,
    /// What the script would have done after a success, if it has tested for one.
    pub after_success: Option<Branch>,
    /// Whether the error itself decided what the script did.
    pub acts_on_error: bool,
    /// Whether anything in the reply did, even if that was only the lack of some data.
    pub acts_on_reply: bool,
    /// Whether a success would have ended a loop.
    pub is_retry: bool,
}

impl Reaction {
    /// Follows the result of `origin` out through the commands around it.
    pub(super) fn trace(&mut self, tree: &Tree, origin: usize, has_failed: bool) {
        let (mut is_failing, mut is_captured) = (has_failed, !tree.is_cloudhsm(origin));
        for at in tree.lineage(origin) {
            is_failing &= tree.has_failed(at);
            is_captured |= tree[at].kind == Kind::Substitution;
            if self.touched.insert(at, is_failing) == Some(is_failing) {
                break;
            }
            let files = tree
                .stages(at)
                .flat_map(|it| tree.calls[it].created_files());
            (self.carriers).extend(files.filter(|it| !it.starts_with("/dev/")).map(needs::file));
            let assigned = needs::assigned(&tree.calls[at]);
            self.carriers.extend(assigned.filter(|_| is_captured));

            let fork = Fork::after(&tree[at]);
            if is_failing || tree.is_test(at) {
                self.decide(tree, at, fork.as_ref(), is_failing);
            }
            let parent = tree[at].parent;
            is_failing &= fork.is_some()
                || tree[at].kind == Kind::Stage
                || tree.children[parent].last() == Some(&at);
        }
    }

    fn decide(&mut self, tree: &Tree, at: usize, fork: Option<&Fork>, is_failing: bool) {
        let command = &tree[at];
        let sources: Vec<_> = tree.stages(at).map(|it| &*tree[it].source).collect();
        let test = sources.last().copied().unwrap_or_default();
        let is_case = command.kind == Kind::Header;
        // Only a test that tells this error from a success shows what a success would have done.
        let is_sharp = is_failing
            || command.status.is_none_or(|it| it <= 1)
                && if self.carries_status || sources.iter().any(|it| syntax::reads_status(it)) {
                    is_case
                        || regex!(r"\b0\b").is_match(test)
                        || command.is_true && test.contains("-eq")
                } else {
                    is_case || command.is_true && syntax::names_an_error(test)
                };
        let (taken, avoided) = match fork {
            Some(fork) => {
                // A step's pass condition can be what the failure prints.
                let is_expected = |word: &String| Some(&**word) == tree.expected;
                let passes = |route: &Route| route.iter().flatten().any(is_expected);
                if passes(&fork.taken) && !passes(&fork.avoided) {
                    (Branch::Logs, Branch::Fails)
                } else {
                    let branch = |route| Branch::of(route, &tree.functions);
                    (branch(&fork.taken), branch(&fork.avoided))
                }
            }
            // A test that nothing depends on is an assertion if it can stop the script.
            None if !is_failing && command.is_true && command.exits_on_error => {
                (Branch::Logs, Branch::Fails)
            }
            None => return,
        };
        self.is_noticed = true;
        let has = |route: &Route, word: &str| route.iter().any(|it| it == &[word]);
        let is_retry =
            fork.is_some_and(|it| has(&it.avoided, "break") || has(&it.taken, "continue"));
        self.is_retry |= is_retry;
        let does_work = |it| matches!(it, Branch::Assigns | Branch::Acts);
        let acts = !is_retry && (does_work(taken) || does_work(avoided));
        self.acts_on_reply |= acts;
        self.acts_on_error |= acts && is_sharp;
        // A later test might not have run after a success.
        let returns = fork.is_some_and(|it| has(&it.avoided, "return"));
        let exits = fork.is_some_and(|it| it.taken.iter().flatten().any(|word| word == "exit"));
        let passes_on = is_failing && (taken == Branch::Fails || returns);
        if is_failing && avoided == Branch::Fails {
            self.after_success = Some(avoided);
        } else if is_sharp && !passes_on && taken.max(avoided) > Branch::Logs {
            let skipped = if exits { Branch::Acts } else { avoided };
            self.after_success.get_or_insert(skipped);
        }
    }

    /// Takes note of a later command, which reads `inputs`.
    pub(super) fn follow(&mut self, tree: &Tree, index: usize, inputs: &[Need]) {
        if self.touched.contains_key(&index) {
            return;
        }
        let source = &tree[index].source;
        let reads_status = self
            .touched
            .get(&tree.previous(index))
            .is_some_and(|is_failing| {
                source.contains("PIPESTATUS") || (*is_failing && source.contains("$?"))
            });
        let is_reader = reads_status || inputs.iter().any(|it| self.carriers.contains(it));
        if is_reader && !tree.is_cloudhsm(index) {
            self.carries_status |= syntax::reads_status(source);
            self.is_noticed |=
                reads_status && !["echo", "printf"].contains(&tree.calls[index].program());
            self.trace(tree, index, false);
        } else {
            for need in needs::replaced_by(&tree.calls[index]) {
                self.carriers.remove(&need);
            }
        }
    }

    /// Forgets the statement's commands, except that the next one can read the last one's status.
    pub(super) fn end_statement(&mut self, tree: &Tree) {
        let last = tree.children[ROOT]
            .last()
            .and_then(|it| self.touched.get(it));
        self.touched = last.map(|it| (ROOT, *it)).into_iter().collect();
    }
}

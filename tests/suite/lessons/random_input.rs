//! Types random lines into the built-in lessons and checks that their text and **Show me** stay
//! correct. The lines come from the lesson's own test scripts, so they're plausible.

use std::collections::BTreeSet;

use dojo_base::{console::PromptKind, saved};
use dojo_lesson::{Goal, loader::LoadedLesson};
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::TestRunner,
};

use super::common::{Demonstrations, Failures, authored, current_situation, terminal_at_start};
use crate::support::{Terminal, effort, lessons};

/// The number of random walks through each lesson when `HSM_DOJO_TEST_EFFORT` is `full`.
const WALKS: u32 = 2;

/// On each move, a random walk has a 1 in `RESTART_ODDS` chance of restarting at a random step.
const RESTART_ODDS: usize = 40;

/// On each move, a random walk has a 1 in `SOLVE_ODDS` chance of solving the current step.
const SOLVE_ODDS: usize = 3;

/// How many of the most recently typed lines to include in a failure report.
const REPORTED_LINES: usize = 12;

/// How many times to try **Show me** in each lesson when `HSM_DOJO_TEST_EFFORT` is `full`.
const GUIDE_RUNS: u32 = 60;

/// The maximum number of random lines to type before **Show me** takes over.
const MAX_LINES_BEFORE_GUIDE: usize = 16;

/// A random number generator that produces the same sequence in every run.
struct Prng(TestRunner);

impl Prng {
    fn new() -> Self {
        Self(TestRunner::deterministic())
    }

    fn below(&mut self, limit: usize) -> usize {
        (0..limit).new_tree(&mut self.0).unwrap().current()
    }

    fn choose<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len())]
    }
}

#[test]
fn lesson_text_is_accurate_whenever_it_appears() {
    let mut failures = Failures::default();
    for authored in &authored(lessons::sampled()) {
        let mut random = Prng::new();
        for _ in 0..effort::slow_cases(1, WALKS) {
            random_walk(authored, &mut random, &mut failures);
        }
    }
    failures.assert_none();
}

#[test]
fn guide_completes_the_step_after_random_input() {
    let mut demonstrations = Demonstrations::default();
    for authored in &authored(lessons::sampled()) {
        let mut random = Prng::new();
        let plausible = plausible_lines(authored);
        for _ in 0..effort::slow_cases(4, GUIDE_RUNS) {
            let first_step = &random.choose(&authored.lesson.steps).id;
            let mut lines = vec![format!("^before {first_step}")];
            for _ in 0..=random.below(MAX_LINES_BEFORE_GUIDE) {
                lines.push(random.choose(&plausible).clone());
            }

            let mut terminal = terminal_at_start(authored);
            for line in &lines {
                type_line(&mut terminal, line);
            }
            let Some(step) = terminal.lab.current_step().cloned() else {
                continue;
            };
            // **Show me** can quit CMU in only one other terminal, and only at its main prompt.
            for other in terminal.lab.terminals().skip(1).collect::<Vec<_>>() {
                let is_idle = terminal
                    .lab
                    .prompt(other)
                    .is_some_and(|prompt| prompt.kind == PromptKind::Command);
                if step.id == "quit" && (other > 2 || !is_idle) {
                    terminal.lab.close_shell(other);
                }
            }
            demonstrations.run(&mut terminal, &step, &lines);
        }
    }
    demonstrations.assert_succeeded();
}

/// Types random lines and checks after each one that the lesson's text is still accurate (see
/// `Claims`). Occasionally restarts at a random step so that later steps are covered too.
fn random_walk(authored: &LoadedLesson, random: &mut Prng, failures: &mut Failures) {
    let steps = &authored.lesson.steps;
    let plausible = plausible_lines(authored);
    let claims = Claims::new(authored);
    let mut terminal = terminal_at_start(authored);
    let mut history: Vec<String> = Vec::new();

    // This test isn't shortened in quick runs. Mutation testing uses quick runs, and few other
    // tests cover as much code as this one.
    for _ in 0..effort::select(500, 70, 500) {
        if random.below(RESTART_ODDS) == 0 {
            let step = &random.choose(steps).id;
            terminal = terminal_at_start(authored);
            history = vec![format!("^before {step}")];
            terminal.play(&history);
        }

        let choice = match terminal.lab.current_step() {
            Some(step) if random.below(SOLVE_ODDS) == 0 => format!("^{}", step.id),
            _ => random.choose(&plausible).clone(),
        };

        // A coach note only has to be accurate when it appears, and a later line could change the
        // state. So type solutions one line at a time and check the claims after each line.
        let solved_step = choice
            .strip_prefix('^')
            .and_then(|id| steps.iter().find(|step| step.id == id));
        let lines = match solved_step {
            Some(step) => step.solution.clone(),
            None => vec![choice],
        };
        for line in lines {
            terminal.notes.clear();
            type_line(&mut terminal, &line);
            history.push(line);
            claims.check(&terminal, &history, failures);
        }

        if !failures.0.is_empty() {
            return;
        }
    }
}

/// Types `line`, but skips `yes` at a command prompt. The test scripts use `yes` to answer `ssh`,
/// but the `yes` command would run forever.
fn type_line(terminal: &mut Terminal, line: &str) {
    if line != "yes" || terminal.prompt_kind() != Some(PromptKind::Command) {
        terminal.play(&[line]);
    }
}

fn plausible_lines(authored: &LoadedLesson) -> Vec<String> {
    let mut lines = BTreeSet::<&String>::new();
    lines.extend(authored.lesson.steps.iter().flat_map(|step| &step.solution));
    for tests in &authored.step_tests {
        lines.extend(tests.alternatives.iter().flatten());
        lines.extend(tests.near_misses.iter().flatten());
    }
    lines.extend(authored.note_counterexamples.iter().flatten().flatten());
    lines.extend(authored.routes.iter().flat_map(|route| &route.lines));
    lines.extend(authored.note_examples.iter().flatten());
    lines.extend(authored.situation_examples.iter().flatten());

    // Leave out shortcuts that expand to many lines, because claims are checked after every line.
    lines
        .into_iter()
        .filter(|line| !line.starts_with("^before") && !line.starts_with("^token-in-hand"))
        .cloned()
        .collect()
}

/// The conditions that a lesson's text assumes are true, from its `states` fields. Each is paired
/// with the ID of its step, coach note, or situation (a state that blocks a step's solution).
struct Claims {
    steps: Vec<(String, Goal)>,
    situations: Vec<(String, Goal)>,
    notes: Vec<(String, Goal)>,
}

impl Claims {
    fn new(authored: &LoadedLesson) -> Self {
        // The loader and the lab have separate `Goal` types. Convert through JSON, as the build
        // does when it compiles a lesson.
        let convert = |claims: &[(String, dojo_lesson::Goal)]| {
            claims
                .iter()
                .map(|(id, goal)| (id.clone(), saved::read(&saved::write(goal)).unwrap()))
                .collect()
        };
        Self {
            steps: convert(&authored.step_assumptions),
            situations: convert(&authored.situation_assumptions),
            notes: convert(&authored.note_assumptions),
        }
    }

    /// Records a failure if the visible step, situation, or coach notes make a false claim about
    /// the lab's state.
    fn check(&self, terminal: &Terminal, history: &[String], failures: &mut Failures) {
        let recent = &history[history.len().saturating_sub(REPORTED_LINES)..];
        let step = terminal.lab.current_step().map(|step| step.id.clone());
        let situation = current_situation(terminal);

        for (kind, claims, visible_ids) in [
            ("step", &self.steps, step.as_slice()),
            ("situation", &self.situations, situation.as_slice()),
            ("note", &self.notes, terminal.notes.as_slice()),
        ] {
            for (id, claim) in claims {
                if visible_ids.contains(id) && !claim.is_met(&terminal.scene(), &|_| false) {
                    failures.add(
                        terminal,
                        &format!("{kind} {id} is inaccurate after {recent:?}"),
                    );
                }
            }
        }
    }
}

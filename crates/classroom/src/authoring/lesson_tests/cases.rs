//! Turns the solutions, examples, and routes in a lesson file into a list of tests.

use dojo_lesson::{QuestionKind, loader::LoadedLesson};

use super::test_lab::{TestLab, TestResult, split_last_line};
use crate::authoring::script;

/// Runs a test in the given lab. It also receives the lab at the start of each step.
type Check<'a> = Box<dyn Fn(&mut TestLab, &[TestLab]) -> TestResult + 'a>;

/// One test. It can run any number of times, because each run starts from a copy of a checkpoint.
pub(super) struct Case<'a> {
    /// The line in the lesson file to report a failure at.
    pub line: usize,
    /// The name of the field that's being tested.
    pub field: &'static str,
    /// The index of the step that the test starts at.
    pub checkpoint: usize,
    /// Whether the test solves a step, which makes its resulting lab the next checkpoint.
    pub is_solution: bool,
    pub check: Check<'a>,
}

impl<'a> Case<'a> {
    fn new(
        line: usize,
        field: &'static str,
        checkpoint: usize,
        check: impl Fn(&mut TestLab, &[TestLab]) -> TestResult + 'a,
    ) -> Self {
        Self {
            line,
            field,
            checkpoint,
            is_solution: false,
            check: Box::new(check),
        }
    }
}

/// Lists a lesson's tests, one group at a time.
#[derive(Clone, Copy)]
pub(super) struct Cases<'a> {
    pub authored: &'a LoadedLesson,
    /// Whether to test the shared coach notes and situations.
    pub include_shared: bool,
}

impl<'a> Cases<'a> {
    /// Tests each step's text and solution, in order. These must run before the other groups.
    pub(super) fn solutions(self) -> Vec<Case<'a>> {
        let authored = self.authored;
        let lesson = &authored.lesson;
        let mut cases = vec![Case::new(authored.lines.steps[0], "goal", 0, |lab, _| {
            lab.check_initial_state(lesson)
        })];

        for (index, (step, &line)) in lesson.steps.iter().zip(&authored.lines.steps).enumerate() {
            cases.push(Case::new(line, "text", index, |lab, _| {
                lab.check_text(step, &authored.step_assumptions)
            }));
            cases.push(Case {
                is_solution: true,
                ..Case::new(line, "solution", index, move |lab, _| {
                    lab.check_solution(lesson, index)
                })
            });

            for (change, &line) in lesson.changes.iter().zip(&authored.lines.changes) {
                if change.after.as_ref() != Some(&step.id) {
                    continue;
                }
                // The lab already applied the change when the step was completed, so applying it
                // again can fail. In that case, retry with the lab as it was before the step.
                cases.push(Case::new(line, "changes", index + 1, move |lab, starts| {
                    lab.check_change(change)
                        .or_else(|error| starts[index].check_change(change).map_err(|_| error))
                }));
            }
        }
        cases
    }

    /// Lists every test other than the [solutions](Self::solutions).
    pub(super) fn others(self) -> Vec<Case<'a>> {
        let groups = [
            self.step_scripts(true),
            self.step_scripts(false),
            self.notes(),
            self.situations(),
            self.routes(),
            self.short_answers(),
            self.step_questions(),
        ];
        groups.into_iter().flatten().collect()
    }

    /// Tests each step's alternative solutions if `should_complete` is `true`. Otherwise, tests its
    /// near misses, the incorrect attempts that must not complete the step.
    pub(super) fn step_scripts(self, should_complete: bool) -> Vec<Case<'a>> {
        let authored = self.authored;
        let mut cases = Vec::new();
        for (index, step) in authored.lesson.steps.iter().enumerate() {
            let tests = &authored.step_tests[index];
            let (field, scripts) = if should_complete {
                ("alternatives", &tests.alternatives)
            } else {
                ("near_misses", &tests.near_misses)
            };

            for lines in scripts {
                let line = authored.lines.steps[index];
                cases.push(Case::new(line, field, index, move |lab, _| {
                    let subject = format!("the input {lines:?}");
                    script::attempt(lab, lines)?;
                    if should_complete {
                        lab.expect_complete(&subject, &step.id)
                    } else {
                        lab.expect_incomplete(&subject, &step.id)
                    }
                }));
            }
        }
        cases
    }

    pub(super) fn notes(self) -> Vec<Case<'a>> {
        let authored = self.authored;
        let mut cases = Vec::new();
        for (index, note) in authored.lesson.coach.iter().enumerate() {
            let Some(line) = self.line_to_report(authored.lines.notes[index]) else {
                continue;
            };

            let example = &authored.note_examples[index];
            let (start, lines) = self.starting_point(example);
            cases.push(Case::new(line, "coach.example", start, move |lab, _| {
                let name = format!("the note \"{}\"", note.id);
                let (setup, last) = split_last_line(lines);
                script::run(lab, setup)?;
                if lab.has_shown(&note.id) {
                    return Err(format!(
                        "{name} appears too early, before the last line of its example."
                    ));
                }

                lab.capture_notes(last)?;
                if !lab.has_shown(&note.id) {
                    return Err(format!(
                        "{name} doesn't appear after the input {example:?}."
                    ));
                }
                lab.check_claims(&authored.note_assumptions, &note.id, &name)
            }));

            for counterexample in &authored.note_counterexamples[index] {
                let (start, lines) = self.starting_point(counterexample);
                cases.push(Case::new(line, "coach.never", start, move |lab, _| {
                    let (setup, last) = split_last_line(lines);
                    script::run(lab, setup)?;
                    lab.capture_notes(last)?;
                    if lab.has_shown(&note.id) {
                        return Err(format!(
                            "the note \"{}\" appears after the input {counterexample:?}, but it \
                             shouldn't.",
                            note.id
                        ));
                    }
                    Ok(())
                }));
            }
        }
        cases
    }

    pub(super) fn situations(self) -> Vec<Case<'a>> {
        let authored = self.authored;
        let situations = authored.lesson.situations.iter().enumerate();
        situations
            .filter_map(|(index, situation)| {
                let line = self.line_to_report(authored.lines.situations[index])?;
                let (start, lines) = self.starting_point(&authored.situation_examples[index]);
                Some(Case::new(line, "situations", start, move |lab, _| {
                    lab.check_situation(situation, lines, &authored.situation_assumptions)
                }))
            })
            .collect()
    }

    pub(super) fn routes(self) -> Vec<Case<'a>> {
        let authored = self.authored;
        let routes = authored.routes.iter().zip(&authored.lines.routes);
        routes
            .map(|(route, &line)| {
                let (start, lines) = self.starting_point(&route.lines);
                Case::new(line, "routes", start, move |lab, _| {
                    lab.check_route(&authored.lesson, route, lines)
                })
            })
            .collect()
    }

    /// Tests that each short-answer question has an answer once the solutions have run.
    fn short_answers(self) -> Vec<Case<'a>> {
        let lesson = &self.authored.lesson;
        let questions = lesson.questions.iter().zip(&self.authored.lines.questions);
        questions
            .filter(|(question, _)| matches!(question.kind, QuestionKind::ShortAnswer { .. }))
            .map(|(question, &line)| {
                Case::new(line, "questions.answers", lesson.steps.len(), |lab, _| {
                    lab.check_question(&question.id)
                })
            })
            .collect()
    }

    /// Tests that each step's question has an answer once the step is complete.
    fn step_questions(self) -> Vec<Case<'a>> {
        let steps = self
            .authored
            .lesson
            .steps
            .iter()
            .zip(&self.authored.lines.steps);
        steps
            .enumerate()
            .filter(|(_, (step, _))| step.question.is_some())
            .map(|(index, (step, &line))| {
                Case::new(line, "question.answers", index + 1, |lab, _| {
                    lab.check_step_question(step)
                })
            })
            .collect()
    }

    /// Picks the checkpoint to run a script from, and returns it with the lines left to run. If the
    /// script starts with `^before STEP`, uses that step's checkpoint to avoid rerunning earlier
    /// solutions.
    fn starting_point(self, lines: &[String]) -> (usize, &[String]) {
        let steps = &self.authored.lesson.steps;
        if let [first, rest @ ..] = lines
            && !rest.is_empty()
            && let Some(id) = first.strip_prefix("^before ")
            && let Some(index) = steps.iter().position(|step| step.id == id)
        {
            return (index, rest);
        }
        (0, lines)
    }

    /// Returns the line number to report if a coach note or situation fails its test, or `None` to
    /// skip the test. `line` is `None` for shared items.
    fn line_to_report(self, line: Option<usize>) -> Option<usize> {
        line.or(self.include_shared.then_some(0))
    }
}

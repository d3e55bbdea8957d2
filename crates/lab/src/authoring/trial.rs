//! Plays the tests that a lesson carries: solutions, alternatives, near misses, examples and routes.

use std::{cell::Cell, fmt, net::Ipv4Addr, rc::Rc};

use dojo_base::{
    clock::LabTime,
    crypto::{Job, JobOutput},
    saved,
    text::visible,
};
use dojo_cluster::assets::Certificates;
use dojo_lesson::loader::Route;

use super::{
    Written,
    script::{self, Stage},
    values,
};
use crate::{
    course::{self, Goal, Step},
    lab::{Effect, FIRST_TERMINAL, Input, Lab, TerminalId},
    view,
};

/// Runs a cryptographic job.
pub type RunJob = fn(&Job) -> JobOutput;

/// A program that's still running gets Ctrl-C after this many turns, and is abandoned after [`TURNS_MAX`].
const TURNS: usize = 20;
const TURNS_MAX: usize = 1_000;

/// Lines at the end of the screen that a flaw shows, and bytes that are kept for them.
const SCREEN_LINES: usize = 8;
const SCREEN_BYTES: usize = 4_000;

/// A test of a lesson that fails.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flaw {
    /// The line at which its step, note, situation or route begins; 0 for a shared one.
    pub line: usize,
    /// The field, and what is wrong.
    pub message: String,
    /// The end of the screen, with the notices of the simulator.
    pub screen: Vec<String>,
}

impl fmt::Display for Flaw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.line, self.message)?;
        self.screen
            .iter()
            .try_for_each(|line| write!(f, "\n    | {line}"))
    }
}

/// A lab in which lines were played.
#[derive(Clone)]
struct Run {
    lab: Lab,
    screen: String,
    /// Ids of the notes that the coach has said.
    notes: Vec<String>,
    /// A program has waited for a job, and nobody has run it.
    lacked_job: Rc<Cell<bool>>,
}

impl Stage for Run {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        self.screen += &self
            .lab
            .prompt(terminal)
            .map(|prompt| prompt.text)
            .unwrap_or_default();
        let (mut next, mut turns) = ((LabTime::default(), input), 0);
        for _ in 0..TURNS_MAX {
            let effects = self.lab.apply(next.0, terminal, next.1);
            effects.iter().for_each(|effect| self.show(effect));
            let Some(Effect::WakeAt(at)) = effects.last() else {
                return;
            };
            turns += usize::from(
                *at <= self.lab.world().clock && self.lab.awaited_job(terminal).is_none(),
            );
            next = (
                *at,
                if turns < TURNS {
                    Input::Tick
                } else {
                    Input::Interrupt
                },
            );
        }
    }
}

impl Run {
    fn show(&mut self, effect: &Effect) {
        match effect {
            Effect::Typed { text, newline } => {
                self.screen += &(text.plain() + if *newline { "\n" } else { "" })
            }
            Effect::Print(text) => self.screen += &text.plain(),
            Effect::Notice(words) | Effect::NotSimulated(words) => {
                self.screen += &format!("({words})\n")
            }
            Effect::Coach(note) => self.notes.push(note.clone()),
            Effect::RunJob(_) => self.lacked_job.set(true),
            _ => {}
        }
        self.screen.drain(
            ..self
                .screen
                .floor_char_boundary(self.screen.len().saturating_sub(SCREEN_BYTES)),
        );
    }

    fn has_reached(&self, step: &str) -> bool {
        self.lab
            .progress()
            .is_some_and(|progress| progress.done().contains(step))
    }

    fn holds(&self, claims: &[(String, Goal)], id: &str) -> bool {
        let mut own = claims.iter().filter(|(of, _)| of == id);
        own.all(|(_, claim)| claim.is_reached(&script::scene(&self.lab), &|_| false))
    }

    /// Checks the texts of the step that is current.
    fn check_texts(&self, step: &Step, claims: &[(String, Goal)]) -> Tested {
        require(self.holds(claims, &step.id), || {
            "the `states` condition is false when the step begins.".to_owned()
        })?;
        let texts = [&step.text]
            .into_iter()
            .chain(step.hints.iter().map(|hint| &hint.text));
        let filled: String = texts
            .map(|text| saved::write(&self.lab.filled(text, FIRST_TERMINAL)))
            .collect();
        let has_address = |words: &&str| {
            words
                .rsplit_once(' ')
                .is_some_and(|(_, last)| last.parse::<Ipv4Addr>().is_ok())
        };
        let open = filled
            .split('{')
            .filter_map(|rest| Some(rest.split_once('}')?.0))
            .find(has_address);
        open.map_or(Ok(()), |words| {
            Err(format!("the placeholder \"{{{words}}}\" couldn't be filled in. Check its name and IP address."))
        })
    }

    /// Reports that `subject`, such as "the solution", doesn't complete `step`, and lists what's missing.
    fn misses(&self, subject: &str, step: &str) -> String {
        let is_current = self
            .lab
            .current_step()
            .is_some_and(|current| current.id == step);
        let missing = self
            .lab
            .missing(FIRST_TERMINAL, true)
            .into_iter()
            .filter(|_| is_current);
        missing.fold(
            format!("{subject} doesn't complete the step \"{step}\"."),
            |words, said| words + " " + &view::plain_sentence(&said),
        )
    }

    fn situation(&self) -> Option<&str> {
        self.lab
            .situation(FIRST_TERMINAL)
            .map(|situation| situation.id.as_str())
    }
}

/// What is wrong with a script.
type Tested = Result<(), String>;

fn require(holds: bool, otherwise: impl FnOnce() -> String) -> Tested {
    if holds { Ok(()) } else { Err(otherwise()) }
}

/// The tests of one lesson.
pub struct Trial<'a> {
    written: &'a Written,
    /// The lab at the beginning of each step, as far as the solutions lead.
    before: Vec<Run>,
    /// The flaws that were found.
    pub flaws: Vec<Flaw>,
    /// How many scripts were played.
    pub played: usize,
    /// The examples of shared notes and situations are played too. They are written for the built-in lessons.
    pub with_shared: bool,
}

impl<'a> Trial<'a> {
    /// Plays the solutions of a lesson. Without `run_job` no program gets a key or a signature.
    pub fn new(
        written: &'a Written,
        certificates: Option<Rc<Certificates>>,
        run_job: Option<RunJob>,
    ) -> Self {
        let mut lab = Lab::of_own(written.own.start(1), Rc::clone(&written.own));
        certificates
            .into_iter()
            .for_each(|certificates| lab.set_certificates(certificates));
        lab.run_jobs_with(run_job);
        let start = Run {
            lab,
            screen: String::new(),
            notes: Vec::new(),
            lacked_job: Rc::default(),
        };
        let mut trial = Self {
            written,
            before: vec![start],
            flaws: Vec::new(),
            played: 0,
            with_shared: false,
        };
        trial.solutions();
        trial
    }

    /// Plays all other tests.
    #[must_use]
    pub fn all(mut self) -> Self {
        // Without the way to its end, most of them would fail for the same cause.
        if self.flaws.is_empty() {
            [
                Self::alternatives,
                Self::near_misses,
                Self::notes,
                Self::situations,
                Self::routes,
            ]
            .iter()
            .for_each(|play| play(&mut self));
        }
        self
    }

    /// Returns in a sentence how it went.
    pub fn summary(&self) -> String {
        let steps = self.written.authored.lesson.steps.len();
        let [steps, tests] =
            [(steps, "step"), (self.played, "test")].map(|(count, one)| view::counted(count, one));
        match self.flaws.len() {
            0 => format!("{steps}, {tests} passed."),
            failed => format!("{steps}, {failed} of {tests} failed."),
        }
    }

    /// Returns true if a script has needed a job that was not run. Its flaws say nothing then.
    pub fn lacked_job(&self) -> bool {
        self.before[0].lacked_job.get()
    }

    /// Plays one script, and notes its flaw. Returns the lab after a script without one.
    fn test(
        &mut self,
        mut run: Run,
        line: usize,
        what: &str,
        script: impl FnOnce(&mut Run) -> Tested,
    ) -> Option<Run> {
        self.played += 1;
        let Err(why) = script(&mut run) else {
            return Some(run);
        };
        let lines: Vec<_> = run
            .screen
            .lines()
            .filter(|line| !line.trim().is_empty())
            .collect();
        let screen = lines[lines.len().saturating_sub(SCREEN_LINES)..]
            .iter()
            .map(|line| visible(&line.replace('\t', " ")).into_owned());
        self.flaws.push(Flaw {
            line,
            message: visible(&format!("{what} {why}")).into_owned(),
            screen: screen.collect(),
        });
        None
    }

    /// Returns the lab in which lines from the start of the lesson begin, and the lines that are left.
    fn begin<'b>(&self, lines: &'b [String]) -> (Run, &'b [String]) {
        let step = lines
            .first()
            .filter(|_| lines.len() > 1)
            .and_then(|line| line.strip_prefix("^before "));
        let index = self
            .written
            .authored
            .lesson
            .steps
            .iter()
            .position(|other| Some(other.id.as_str()) == step);
        match index.and_then(|index| self.before.get(index)) {
            Some(run) => (run.clone(), &lines[1..]),
            None => (self.before[0].clone(), lines),
        }
    }

    fn solutions(&mut self) {
        let authored = &self.written.authored;
        let steps = &authored.lesson.steps;
        self.test(
            self.before[0].clone(),
            authored.lines.steps[0],
            "goal:",
            |run| {
                script::play(run, &[""])?;
                let reached = steps.iter().find(|step| run.has_reached(&step.id));
                reached.map_or(Ok(()), |step| {
                    Err(format!(
                        "the step \"{}\" is already complete before the learner does anything.",
                        step.id
                    ))
                })
            },
        );
        for (index, (step, line)) in steps.iter().zip(&authored.lines.steps).enumerate() {
            let before = self.before[index].clone();
            self.test(before.clone(), *line, "text:", |run| {
                run.check_texts(step, &authored.step_claims)
            });
            let solved = self.test(before.clone(), *line, "solution:", |run| {
                if let Some(own) = step.solution.iter().find(|line| line.starts_with('^') && *line != "^D") {
                    return Err(format!(
                        "\"{own}\" works only in tests, because \"Show me\" enters a solution exactly as written."
                    ));
                }
                run.notes.clear();
                script::attempt(run, &step.solution)?;
                require(run.has_reached(&step.id), || run.misses("the solution", &step.id))?;
                let early = steps[index + 1..].iter().find(|later| run.has_reached(&later.id));
                early.map_or(Ok(()), |later| {
                    Err(format!(
                        "the solution also completes the later step \"{}\". Add an `after` field to an event in that \
                         step's goal.",
                        later.id
                    ))
                })?;
                let mistake =
                    run.notes.iter().find(|id| authored.lesson.note(id).is_some_and(|note| note.teaches.is_some()));
                mistake.map_or(Ok(()), |id| {
                    Err(format!("the solution triggers the coach note \"{id}\", which counts as a mistake."))
                })
            });
            let Some(solved) = solved else { return };
            let changes = authored.lesson.changes.iter().zip(&authored.lines.changes);
            for (change, line) in
                changes.filter(|(change, _)| change.after.as_ref() == Some(&step.id))
            {
                // The lab has made it in between, and a second time it may fail.
                let can = |run: &Run| values::change(change, &mut run.lab.world().clone());
                self.test(solved.clone(), *line, "changes:", |run| {
                    can(run).or_else(|why| can(&before).map_err(|_| why))
                });
            }
            self.before.push(solved);
        }
    }

    /// Plays the alternatives: each must reach its step.
    pub fn alternatives(&mut self) {
        self.each_step(true);
    }

    /// Plays the near misses: none may reach its step.
    pub fn near_misses(&mut self) {
        self.each_step(false);
    }

    fn each_step(&mut self, must_reach: bool) {
        let authored = &self.written.authored;
        for (index, step) in authored
            .lesson
            .steps
            .iter()
            .enumerate()
            .take(self.before.len())
        {
            let tests = &authored.trials[index];
            let (field, scripts) = if must_reach {
                ("alternatives", &tests.alternatives)
            } else {
                ("near_misses", &tests.near_misses)
            };
            for lines in scripts {
                let subject = format!("the input {lines:?}");
                self.test(
                    self.before[index].clone(),
                    authored.lines.steps[index],
                    &format!("{field}:"),
                    |run| {
                        script::attempt(run, lines)?;
                        require(
                            run.has_reached(&step.id) == must_reach,
                            || match must_reach {
                                true => run.misses(&subject, &step.id),
                                false => format!(
                                    "{subject} completes the step \"{}\", but it shouldn't.",
                                    step.id
                                ),
                            },
                        )
                    },
                );
            }
        }
    }

    /// Returns the line of a note or a situation; `None` if it is not tested.
    fn tested(&self, line: Option<usize>) -> Option<usize> {
        line.or(self.with_shared.then_some(0))
    }

    /// Plays the examples of the notes, and the lines after which they must not be said.
    pub fn notes(&mut self) {
        let authored = &self.written.authored;
        for (index, note) in authored.lesson.coach.iter().enumerate() {
            let Some(line) = self.tested(authored.lines.notes[index]) else {
                continue;
            };
            let never = authored.silences[index].iter().map(|lines| (lines, false));
            for (lines, is_example) in [(&authored.examples[index], true)].into_iter().chain(never)
            {
                let (run, rest) = self.begin(lines);
                let what = if is_example {
                    "coach.example:"
                } else {
                    "coach.never:"
                };
                let note_name = format!("the note \"{}\"", note.id);
                self.test(run, line, what, |run| {
                    let (first, last) = rest.split_at(rest.len().saturating_sub(1));
                    script::play(run, first)?;
                    require(!is_example || !run.notes.contains(&note.id), || {
                        format!("{note_name} appears too early, before the last line of its example.")
                    })?;
                    run.notes.clear();
                    script::play(run, last)?;
                    require(run.notes.contains(&note.id) == is_example, || match is_example {
                        true => format!("{note_name} doesn't appear after the input {lines:?}."),
                        false => format!("{note_name} appears after the input {lines:?}, but it shouldn't."),
                    })?;
                    require(!is_example || run.holds(&authored.note_claims, &note.id), || {
                        format!("the `states` condition of {note_name} is false after its example runs.")
                    })
                });
            }
        }
    }

    /// Plays the examples of the situations, and the way out of each.
    pub fn situations(&mut self) {
        let authored = &self.written.authored;
        for (index, situation) in authored.lesson.situations.iter().enumerate() {
            let Some(line) = self.tested(authored.lines.situations[index]) else {
                continue;
            };
            let (run, rest) = self.begin(&authored.arrivals[index]);
            let name = format!("the situation \"{}\"", situation.id);
            self.test(run, line, "situations:", |run| {
                script::play(run, rest)?;
                let is_left_out = |step: &&Step| {
                    step.optional
                        && !situation.steps.is_empty()
                        && !situation.steps.contains(&step.id)
                };
                while let Some(step) = run.lab.current_step().filter(is_left_out) {
                    run.enter(FIRST_TERMINAL, Input::Skip(step.id.clone()));
                }
                require(run.situation() == Some(&situation.id), || {
                    match run.situation() {
                        Some(other) => format!(
                            "the example for {name} leads to the situation \"{other}\" instead."
                        ),
                        None => format!("the example for {name} doesn't lead to that situation."),
                    }
                })?;
                require(run.holds(&authored.situation_claims, &situation.id), || {
                    format!("the `states` condition of {name} is false after its example runs.")
                })?;
                // Who has kept the angle brackets of a placeholder has them in the password.
                let has_brackets = run
                    .lab
                    .current_step()
                    .is_some_and(|step| step.id == "change-password");
                let password = if has_brackets {
                    format!("<{}>", script::OWN_PASSWORD)
                } else {
                    script::OWN_PASSWORD.to_owned()
                };
                let way: Vec<_> = situation
                    .way
                    .iter()
                    .map(|line| line.replace(course::YOURS, &password))
                    .collect();
                script::play(run, &way)?;
                require(
                    way.is_empty() || run.situation() != Some(&situation.id),
                    || format!("{name} still applies after the lines in its `way` field run."),
                )
            });
        }
    }

    /// Plays the routes.
    pub fn routes(&mut self) {
        let authored = &self.written.authored;
        for (
            Route {
                lines,
                reaches,
                misses,
                says,
            },
            line,
        ) in authored.routes.iter().zip(&authored.lines.routes)
        {
            let (run, rest) = self.begin(lines);
            self.test(run, *line, "routes:", |run| {
                let unknown = reaches.iter().chain(misses).find(|id| authored.lesson.step(id).is_none());
                unknown.map_or(Ok(()), |id| Err(format!("there's no step with the ID \"{id}\".")))?;
                let unknown = says.iter().flatten().find(|id| authored.lesson.note(id).is_none());
                unknown.map_or(Ok(()), |id| Err(format!("there's no coach note with the ID \"{id}\".")))?;
                let (first, last) = rest.split_at(rest.len().saturating_sub(1));
                script::play(run, first)?;
                run.notes.clear();
                script::attempt(run, last)?;
                require(says.as_ref().is_none_or(|says| *says == run.notes), || {
                    format!(
                        "the route's last line triggers the notes {:?}, but `says` expects a different list.",
                        run.notes
                    )
                })?;
                reaches.iter().try_for_each(|id| require(run.has_reached(id), || run.misses("this route", id)))?;
                misses.iter().try_for_each(|id| {
                    require(!run.has_reached(id), || {
                        format!("this route completes the step \"{id}\", but it shouldn't.")
                    })
                })
            });
        }
    }
}

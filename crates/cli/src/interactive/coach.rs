//! Formats lesson guidance for the terminal: steps, progress, hints, and coach notes.
//!
//! Nothing here changes the lab or prints anything. Functions return lines for the shell to print,
//! wrapped to `width` characters.

use std::collections::BTreeSet;

use dojo_base::console::PromptKind;
use dojo_lab::{
    FailedCommand, Lab, TerminalId,
    course::{Hint, HintLadder, Hints, StepState},
};
use dojo_lesson::{Document, Inline, Lesson, Step};
use dojo_reference::Diagnosis;
use dojo_store::{handle::WorldHandle, lab_clock::unix_now};
use dojo_world::review::Review;

use super::{quiz::Quiz, step_question::StepQuestion};
use crate::{commands, terminal::prose};

/// How much of the lesson's ending has been printed.
#[derive(Debug, Default, PartialEq)]
enum Ending {
    #[default]
    NotReached,
    /// The recap is waiting for the questions, since it would give away their answers.
    Questions,
    Printed,
}

/// Tracks what the learner has already been told, so that only changes are announced.
#[derive(Debug, Default)]
pub(crate) struct Coach {
    /// The IDs of the steps that were complete at the last update.
    completed_steps: BTreeSet<String>,
    /// The ID of the most recently announced step.
    announced_step: Option<String>,
    /// Tracks which hints have been shown for the most recently announced step.
    hints: HintLadder,
    /// Whether someone is at a terminal to answer questions.
    asks_questions: bool,
    step_question: Option<StepQuestion>,
    quiz: Quiz,
    ending: Ending,
    /// The most recently printed list of unmet requirements, kept to avoid repeating it.
    last_missing: Vec<String>,
    /// The damage at the last update.
    damage: Option<dojo_view::DamageReport>,
    explainer: dojo_reference::Explainer,
    /// The number of the last command that was explained unasked.
    explained: Option<u64>,
}

impl Coach {
    pub(crate) fn new(asks_questions: bool) -> Self {
        Self {
            asks_questions,
            ..Self::default()
        }
    }

    /// Forgets everything that the learner has been told.
    pub(crate) fn reset(&mut self) {
        *self = Self::new(self.asks_questions);
    }

    /// Returns the lesson's introduction and current step, which the shell prints at startup. The
    /// result is empty in a sandbox.
    pub(crate) fn introduction(
        &mut self,
        lab: &Lab,
        terminal: TerminalId,
        width: usize,
    ) -> Vec<String> {
        if lab.lesson().is_none() {
            return Vec::new();
        }

        let mut lines = sheet(lab, terminal, width);
        lines.push(String::new());
        lines.extend(prose::wrap(COMMANDS_OVERVIEW, "", width));
        self.catch_up(lab);
        lines.push(String::new());
        lines.extend(self.announce_step(lab, terminal, width));
        if let Some(report) = &self.damage {
            lines.extend(damage(report, width));
        }
        lines
    }

    /// Returns the updates to print between a command's output and the next prompt: newly completed
    /// steps, then the next step if it changed, and finally the current step's unmet requirements.
    pub(crate) fn after_input(
        &mut self,
        lab: &Lab,
        terminal: TerminalId,
        width: usize,
    ) -> Vec<String> {
        let Some(lesson) = lab.lesson() else {
            return Vec::new();
        };

        let mut lines = self.announce_completed_steps(lab, lesson, terminal, width);
        let earlier_damage = std::mem::replace(&mut self.damage, dojo_view::damage_report(lab));
        if let Some(report) = self.damage.as_ref().filter(|_| !lab.is_complete())
            && report.adds_to(earlier_damage.as_ref())
        {
            lines.extend(damage(report, width));
        }
        if self.step_question.is_some() {
            return lines;
        }
        lines.extend(self.announce_ending(lab, lesson, width));
        if self.ending == Ending::Questions {
            return lines;
        }

        if let Some(step) = lab.current_step()
            && self.announced_step.as_ref() != Some(&step.id)
        {
            lines.push(String::new());
            lines.extend(self.announce_step(lab, terminal, width));
        }

        // Don't report unmet requirements while a command is still prompting for input.
        if lab
            .prompt(terminal)
            .is_some_and(|prompt| prompt.kind == PromptKind::Command)
        {
            let missing = missing(lab, terminal, width, false);
            if missing != self.last_missing {
                lines.extend(missing.iter().cloned());
                self.last_missing = missing;
            }
        }
        lines
    }

    fn announce_completed_steps(
        &mut self,
        lab: &Lab,
        lesson: &Lesson,
        terminal: TerminalId,
        width: usize,
    ) -> Vec<String> {
        let earlier = std::mem::replace(&mut self.completed_steps, completed_step_ids(lab));
        let mut lines = Vec::new();
        for step in &lesson.steps {
            if earlier.contains(&step.id) || !self.completed_steps.contains(&step.id) {
                continue;
            }
            // Completing another step skips the open question.
            if let Some(skipped) = self.step_question.take() {
                lines.extend(skipped.explanation);
            }
            lines.extend(step_completed(lab, step, terminal, width));
            let explanation = step
                .explanation
                .as_ref()
                .map(|text| prose::lines(&lab.fill_placeholders(text, terminal), width))
                .unwrap_or_default();
            match dojo_view::quiz::step_question(lab, step).filter(|_| self.asks_questions) {
                Some(question) => {
                    self.step_question = Some(StepQuestion {
                        step_id: step.id.clone(),
                        question,
                        explanation,
                    });
                }
                None => lines.extend(explanation),
            }
        }
        if !lines.is_empty() {
            lines.extend(self.open_question(width).unwrap_or_default());
        }
        lines
    }

    fn announce_ending(&mut self, lab: &Lab, lesson: &Lesson, width: usize) -> Vec<String> {
        let mut lines = Vec::new();
        if lab.is_complete() && self.ending == Ending::NotReached {
            self.ending = Ending::Questions;
            lines.extend(lesson_completed(lab, lesson, width));
            let count = dojo_view::quiz::questions(lab).len();
            let heading = format!(
                "{} ({})",
                dojo_view::quiz::HEADING,
                dojo_base::text::pluralize(count, "question")
            );
            if count > 0 && self.asks_questions {
                lines.push(format!("\n{heading}, or run :skip to finish."));
                lines.extend(self.quiz.next(lab, width));
            } else if count > 0 {
                lines.push(format!("{heading}: run :quiz"));
            }
        }
        if self.ending == Ending::Questions && !self.quiz.is_open() {
            self.ending = Ending::Printed;
            lines.extend(debrief(lab, lesson, width));
            if lab.current_step().is_some() {
                lines.push(dojo_view::OPTIONAL_STEP_OFFER.to_owned());
                self.announced_step = None;
            }
        }
        lines
    }

    /// Repeats the step question that's waiting for an answer, if there is one.
    pub(crate) fn open_question(&self, width: usize) -> Option<Vec<String>> {
        Some(self.step_question.as_ref()?.lines(width))
    }

    /// Moves on to a completed lesson's next question.
    pub(crate) fn next_question(&mut self, lab: &Lab, width: usize) -> Vec<String> {
        self.quiz.next(lab, width)
    }

    /// Checks an answer to whichever question is open.
    pub(crate) fn answer(&mut self, lab: &Lab, answer: &str, width: usize) -> Vec<String> {
        let Some(question) = &self.step_question else {
            return self.quiz.answer(lab, answer, width);
        };
        let (is_correct, lines) = question.check(answer, width);
        if is_correct {
            self.step_question = None;
        }
        lines
    }

    /// Skips the questions that are holding up the lesson. Returns `None` if there aren't any.
    pub(crate) fn skip_questions(&mut self, lab: &Lab) -> Option<Vec<String>> {
        match self.step_question.take() {
            Some(skipped) => Some(skipped.explanation),
            None => (self.ending == Ending::Questions).then(|| vec![self.quiz.finish(lab)]),
        }
    }

    /// Records the lab's progress without announcing it, for example after an undo or redo.
    pub(crate) fn catch_up(&mut self, lab: &Lab) {
        self.completed_steps = completed_step_ids(lab);
        self.step_question
            .take_if(|open| !self.completed_steps.contains(&open.step_id));
        if !lab.is_complete() {
            self.ending = Ending::NotReached;
            self.quiz = Quiz::default();
        } else if self.ending == Ending::NotReached && self.step_question.is_none() {
            self.ending = Ending::Printed;
        }
        self.damage = dojo_view::damage_report(lab);
    }

    /// Explains the latest command's error, unless its cause has come up before.
    pub(crate) fn volunteer(&mut self, lab: &Lab, width: usize) -> Vec<String> {
        let number = lab.last_failure().map(FailedCommand::number);
        if number != self.explained
            && let Some(diagnosis) = self.explainer.volunteer(lab)
        {
            self.explained = number;
            return explanation(lab, &diagnosis, width);
        }
        Vec::new()
    }

    /// Returns the current step's next hint. Once all hints have been shown, repeats the last hint.
    pub(crate) fn hint(&mut self, lab: &Lab, terminal: TerminalId, width: usize) -> Vec<String> {
        if lab.current_step().is_none() {
            return dojo_reference::why(lab).map_or_else(
                || vec![no_step_message(lab)],
                |diagnosis| explanation(lab, &diagnosis, width),
            );
        }
        let hints = lab.hints(terminal);
        match self.hints.reveal_next(&hints) {
            Some(Hint::Situation(situation)) => with_title(
                dojo_view::SITUATION_HEADING.to_owned(),
                &lab.fill_placeholders(&situation.text, terminal),
                width,
            ),
            Some(Hint::Step { .. }) | None => self.last_hint(lab, terminal, &hints, width),
        }
    }

    fn last_hint(
        &self,
        lab: &Lab,
        terminal: TerminalId,
        hints: &Hints,
        width: usize,
    ) -> Vec<String> {
        let shown = self.hints.revealed(hints);
        match shown.last() {
            Some(hint) => with_title(
                format!("Hint {} of {}", shown.len(), hints.total()),
                &lab.fill_placeholders(hint, terminal),
                width,
            ),
            None => vec!["This step doesn't have any hints.".to_owned()],
        }
    }

    /// Returns the current step's instructions and resets the hints to the first one.
    fn announce_step(&mut self, lab: &Lab, terminal: TerminalId, width: usize) -> Vec<String> {
        self.announced_step = lab.current_step().map(|step| step.id.clone());
        self.hints = HintLadder::default();
        step(lab, terminal, width)
    }
}

const COMMANDS_OVERVIEW: &str = "Simulator commands start with a colon and work at any command \
    prompt. Use :connect to connect to the client instance, :hint to get a hint, :step to see the \
    current step again, and :done to check your work. Use :terminal to switch between two \
    terminals and :sheet to see this introduction again. Run :help for the full list.";

const SECOND_TERMINAL_TIP: &str =
    "Run :terminal to open a second terminal, and again to switch back.";

/// Formats the message for a completed step. If the learner finished the step out of order, the
/// message includes its instructions, since they haven't been shown yet.
fn step_completed(lab: &Lab, step: &Step, terminal: TerminalId, width: usize) -> Vec<String> {
    let mut lines = vec![format!("Done: {}", step.title)];
    if lab
        .steps_completed_early()
        .iter()
        .any(|ahead| ahead.id == step.id)
    {
        lines.extend(with_title(
            dojo_view::COMPLETED_EARLY_HEADING.to_owned(),
            &lab.fill_placeholders(&step.text, terminal),
            width,
        ));
    }
    lines
}

/// Formats the current step's title and instructions, with a warning if the step is irreversible.
pub(crate) fn step(lab: &Lab, terminal: TerminalId, width: usize) -> Vec<String> {
    let Some((step, position)) = lab.current_step().zip(dojo_view::step_position(lab)) else {
        return vec![no_step_message(lab)];
    };

    let mut lines = vec![format!(
        "{position}: {}{}",
        step.title,
        optional_suffix(step)
    )];
    let (lead, rest) = dojo_view::split_at_command(lab.step_text(step, terminal));
    let mut sections = vec![prose::lines(&lead, width)];
    if let Some(warning) = &step.irreversible {
        sections.push(prose::wrap(warning, "! ", width));
    }
    if lab.needs_second_terminal() {
        sections.push(prose::wrap(SECOND_TERMINAL_TIP, "", width));
    }
    sections.push(prose::lines(&rest, width));
    sections.retain(|section| !section.is_empty());
    lines.extend(sections.join(&String::new()));
    if step.needs_confirmation {
        lines.push("Run :done when you're finished.".to_owned());
    }
    lines
}

/// Lists the current step's unmet requirements. The list is empty until the learner attempts the
/// step or asks for feedback with `:done`, which sets `requested`.
pub(crate) fn missing(
    lab: &Lab,
    terminal: TerminalId,
    width: usize,
    requested: bool,
) -> Vec<String> {
    if requested && lab.current_step().is_none() {
        return vec![no_step_message(lab)];
    }

    let sentences = lab.step_feedback(terminal, requested);
    if sentences.is_empty() {
        return Vec::new();
    }
    let mut lines = vec![dojo_view::MISSING_HEADING.to_owned()];
    for sentence in &sentences {
        lines.extend(bullet(sentence, width));
    }
    lines
}

/// Formats the lesson's title and introduction for `:sheet`. In a drill, the introduction includes
/// the ticket, which describes what the cluster should look like.
pub(crate) fn sheet(lab: &Lab, terminal: TerminalId, width: usize) -> Vec<String> {
    let Some(lesson) = lab.lesson() else {
        return vec![no_step_message(lab)];
    };
    let mut lines = vec![lesson.title.clone(), String::new()];
    lines.extend(prose::lines(
        &lab.fill_placeholders(&lesson.text, terminal),
        width,
    ));
    let credentials = credentials(lab);
    if !credentials.is_empty() {
        lines.push(String::new());
        lines.extend(credentials);
    }
    lines
}

/// Lists the logins that the lesson gives the learner.
pub(crate) fn credentials(lab: &Lab) -> Vec<String> {
    let mut lines: Vec<_> = dojo_view::lesson_credentials(lab)
        .iter()
        .map(|login| format!("- {} ({}): {}", login.name, login.role, login.password))
        .collect();
    if !lines.is_empty() {
        lines.insert(0, "Starting passwords:".to_owned());
    }
    lines
}

fn current_tool_notice(lab: &Lab) -> Vec<String> {
    dojo_view::current_tool_version(lab).map_or_else(Vec::new, |entry| {
        vec![
            "New clusters use CloudHSM CLI instead of CMU. For that version, run:".to_owned(),
            format!("    hsm-dojo --lesson {}", entry.id),
        ]
    })
}

pub(crate) fn explanation(lab: &Lab, diagnosis: &Diagnosis, width: usize) -> Vec<String> {
    let lead = if diagnosis.possibilities.is_empty() {
        &diagnosis.text
    } else {
        Diagnosis::UNCERTAIN
    };
    let mut lines = prose::wrap(&format!("Why? {lead}"), "", width);
    for cause in &diagnosis.possibilities {
        lines.extend(prose::wrap(&cause.advice(), "- ", width));
    }
    if !lab.has_just_failed() {
        lines.insert(
            0,
            "This is about an earlier command, not your latest one.".to_owned(),
        );
    }
    lines.push(format!(
        "More about this error: hsm-dojo explain {}",
        diagnosis.entry.id
    ));
    lines
}

fn damage(report: &dojo_view::DamageReport, width: usize) -> Vec<String> {
    let mut lines = vec![format!("{}:", report.heading)];
    for item in &report.items {
        lines.extend(bullet(item, width));
    }
    lines.extend(prose::wrap(report.consequence, "", width));
    let way_back = match &report.cause {
        Some((_, command)) => format!("Run :back to go back to before this command: {command}"),
        None => "To start over, run :reset.".to_owned(),
    };
    lines.extend(prose::wrap(&way_back, "", width));
    lines
}

fn with_title(title: String, text: &Document, width: usize) -> Vec<String> {
    let mut lines = vec![title];
    lines.extend(prose::lines(text, width));
    lines
}

fn bullet(sentence: &[Inline], width: usize) -> Vec<String> {
    prose::wrap(&prose::plain(sentence), "- ", width)
}

fn optional_suffix(step: &Step) -> &'static str {
    if step.optional { " (optional)" } else { "" }
}

/// Announces that the lesson is complete, with its result and any damage.
fn lesson_completed(lab: &Lab, lesson: &Lesson, width: usize) -> Vec<String> {
    let heading = if lab.announced_damage().is_empty() {
        "Lesson complete"
    } else {
        dojo_view::completion_heading(lab)
    };
    let mut lines = vec![format!("{heading}: {}", lesson.title)];
    if let Some(label) = dojo_view::result_label(lab) {
        let reason = dojo_view::achievement_reason(lab).unwrap_or_default();
        lines.extend(prose::wrap(
            &format!("Result: {label}. {reason}"),
            "",
            width,
        ));
    }
    if let Some(report) = dojo_view::damage_report(lab) {
        lines.extend(damage(&report, width));
    }
    lines
}

/// Recaps the lesson or explains what was wrong in a drill, then summarizes the attempt and
/// suggests the next lesson.
fn debrief(lab: &Lab, lesson: &Lesson, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    for (heading, sentences) in [
        (dojo_view::FINDINGS_HEADING, &lesson.findings),
        (dojo_view::DIAGNOSIS_HEADING, &lesson.diagnosis),
        (dojo_view::RECAP_HEADING, &lesson.recap),
    ] {
        if !sentences.is_empty() {
            lines.push(format!("{heading}:"));
        }
        for sentence in sentences {
            lines.extend(bullet(sentence, width));
        }
    }
    lines.extend(summary(lab, width));
    if lab.offers_review() {
        let conclusion = dojo_view::review_conclusion(lab, &Review::of(lab.world()));
        let offer = format!("{conclusion} For details, enter :review.");
        lines.extend(prose::wrap(&offer, "", width));
    }
    lines.extend(current_tool_notice(lab));
    if dojo_view::unaided_version(lab).is_some() {
        lines.push(format!(
            "Try it unaided: hsm-dojo --lesson {} --unaided",
            lesson.id
        ));
    }
    if let Some(drill) = dojo_view::next_drill(lab) {
        let id = drill.id();
        lines.push(format!("Practice with a drill: hsm-dojo --lesson {id}"));
    }
    if let Some(next) = &lesson.next {
        lines.push(format!("Next lesson: hsm-dojo --lesson {next} --connect"));
        lines.push("To leave this lesson first, press Ctrl-D until hsm-dojo exits.".to_owned());
    }
    lines
}

/// Formats the production readiness review, or explains why it isn't available. An environment
/// that's `shared` with other processes can use the user's real files.
pub(crate) fn review(lab: &Lab, shared: Option<&WorldHandle>, width: usize) -> Vec<String> {
    if lab.offers_review() {
        let mut world = lab.world().clone();
        world.real_time = shared.map(|_| unix_now());
        let world = commands::client_files::with_real_files(
            &world,
            shared.and_then(WorldHandle::directory),
        );
        commands::review::text_lines(&Review::of(&world), width)
    } else {
        vec!["The readiness review isn't available in this exercise.".to_owned()]
    }
}

fn summary(lab: &Lab, width: usize) -> Vec<String> {
    let Some(summary) = dojo_view::summary(lab) else {
        return Vec::new();
    };

    let statistics: Vec<String> = summary
        .stats
        .iter()
        .map(|(name, value)| format!("{name}: {value}."))
        .collect();
    let mut lines = prose::wrap(&statistics.join(" "), "", width);
    let takeaways: Vec<_> = summary.takeaways().collect();
    if !takeaways.is_empty() {
        lines.push(format!("{}:", dojo_view::MISTAKES_HEADING));
    }
    for takeaway in takeaways {
        lines.extend(prose::wrap(&takeaway, "- ", width));
    }
    lines
}

/// Lists the lesson's steps and the status of each one.
pub(crate) fn steps(lab: &Lab) -> Vec<String> {
    if lab.lesson().is_none() {
        return vec![no_step_message(lab)];
    }
    lab.credited_steps()
        .into_iter()
        .map(|(step, state)| {
            format!(
                "{:>7}  {}{}",
                state.name(),
                step.title,
                optional_suffix(step)
            )
        })
        .collect()
}

/// Formats the lesson's coaching message with the given `id`. If no command can fix the learner's
/// mistake, adds a reminder about `:undo` and `:reset`.
pub(crate) fn note(lab: &Lab, terminal: TerminalId, id: &str, width: usize) -> Vec<String> {
    let Some(note) = lab.lesson().and_then(|lesson| lesson.note(id)) else {
        return Vec::new();
    };
    let mut lines = prose::lines(&lab.fill_placeholders(&note.text, terminal), width);
    if lab.is_dead_end(terminal) {
        lines.push(
            "At a command prompt, run :undo to undo your last command or :reset to start over."
                .to_owned(),
        );
    }
    lines
}

fn completed_step_ids(lab: &Lab) -> BTreeSet<String> {
    lab.steps()
        .into_iter()
        .filter(|(_, state)| *state == StepState::Done)
        .map(|(step, _)| step.id.clone())
        .collect()
}

fn no_step_message(lab: &Lab) -> String {
    let message = match lab.lesson() {
        Some(_) => "You've completed every step in this lesson.",
        None => {
            "You're in the sandbox, which has no steps. To see the available lessons, exit and run \
             'hsm-dojo --list'."
        }
    };
    message.to_owned()
}

//! Formats an attempt for an instructor to read, either as its recorded inputs alone or replayed
//! with prompts and output.

use std::{collections::BTreeMap, rc::Rc};

use dojo_base::{
    console::{Effect, Prompt, PromptKind},
    text::escape_control,
};
use dojo_cluster::secret;
use dojo_lab::{FIRST_TERMINAL, RecordedInput, ReplayRunner, TerminalId};
use dojo_lesson::Lesson;

use super::{
    AttemptEntry, ResultFile,
    migrate::CatchUp,
    verify::{replay_input, start_lab},
};

/// The most output to keep for one command, in bytes. A command such as `yes` never stops printing.
const ENTRY_BYTES_MAX: usize = 50_000;

/// The most output to keep for a whole attempt, in bytes.
const TOTAL_BYTES_MAX: usize = 2_000_000;

/// One command in a transcript, or an action outside the terminal such as asking for a hint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TranscriptEntry {
    /// The simulated time since the attempt started, in seconds.
    pub seconds: usize,
    /// The terminal that the learner used.
    pub terminal: TerminalId,
    /// The prompt and the command, or a description of the action. Passwords are masked.
    pub input: String,
    /// What the command printed, including its questions and the learner's answers.
    pub output: String,
    /// The number of bytes of output that were left out because there was too much.
    pub omitted_bytes: usize,
}

/// Replays an attempt from a verified result and returns what the learner saw. `built_in` is the
/// built-in lesson that the result refers to, if any.
///
/// # Errors
/// Returns the reason that the attempt can't be replayed, written to follow a subject such as
/// "attempt 2".
pub async fn full_transcript(
    result: &ResultFile,
    attempt: &AttemptEntry,
    built_in: Option<Rc<Lesson>>,
    runner: &mut impl ReplayRunner,
) -> Result<Vec<TranscriptEntry>, &'static str> {
    if let Some(reason) = attempt.gap_reason() {
        return Err(reason);
    }
    let custom = result.custom_lesson.as_ref();
    let mut lab = custom
        .map(|custom| Rc::clone(custom.lesson()))
        .or(built_in)
        .and_then(|lesson| start_lab(result, attempt, &lesson))
        .ok_or("doesn't match the exercise")?;

    let mut transcript = Transcript::default();
    let mut elapsed_micros = 0_u64;
    let mut catch_up = CatchUp::default();
    for recorded in &attempt.inputs {
        for effect in catch_up.run(&mut lab, recorded, runner).await? {
            transcript.apply(recorded.terminal, None, &effect);
        }
        elapsed_micros = elapsed_micros.saturating_add(recorded.delay_micros);
        transcript.seconds = usize::try_from(elapsed_micros / 1_000_000).unwrap_or(usize::MAX);
        let terminal = recorded.terminal;
        if !is_echoed(&recorded.input)
            && let Some(action) = describe(&recorded.input)
        {
            transcript.begin_entry(terminal, &action);
        }

        for _ in 0..=recorded.repeats {
            let prompt = lab.prompt(terminal);
            for effect in replay_input(&mut lab, recorded, runner).await? {
                transcript.apply(terminal, prompt.as_ref(), &effect);
            }
        }
    }
    Ok(transcript.entries)
}

#[derive(Default)]
struct Transcript {
    entries: Vec<TranscriptEntry>,
    /// The index of each terminal's latest entry.
    latest: BTreeMap<TerminalId, usize>,
    seconds: usize,
    output_bytes: usize,
}

impl Transcript {
    /// Adds an effect of an input that the learner entered at `prompt`.
    fn apply(&mut self, terminal: TerminalId, prompt: Option<&Prompt>, effect: &Effect) {
        match effect {
            Effect::Typed { text, newline } => {
                let prompt_text = prompt.map_or("", |prompt| &prompt.text);
                let line = format!("{prompt_text}{}", text.masked().plain());
                match prompt.map(|prompt| prompt.kind) {
                    Some(PromptKind::Command) => self.begin_entry(terminal, &line),
                    Some(PromptKind::Key) => {}
                    _ if *newline => self.print(terminal, &(line + "\n")),
                    _ => self.print(terminal, &line),
                }
            }
            Effect::Print(text) => self.print(terminal, &text.masked().plain()),
            Effect::Notice(notice) | Effect::NotSimulated(notice) => {
                self.print(terminal, &format!("[HSM Dojo] {notice}\n"));
            }
            _ => {}
        }
    }

    fn begin_entry(&mut self, terminal: TerminalId, input: &str) {
        self.latest.insert(terminal, self.entries.len());
        self.entries.push(TranscriptEntry {
            seconds: self.seconds,
            terminal,
            input: escape_control(&secret::mask_stand_ins(input)).into_owned(),
            output: String::new(),
            omitted_bytes: 0,
        });
    }

    fn print(&mut self, terminal: TerminalId, text: &str) {
        if !self.latest.contains_key(&terminal) {
            self.begin_entry(terminal, "");
        }
        let entry = &mut self.entries[self.latest[&terminal]];
        let text = secret::mask_stand_ins(text);
        let room = if entry.omitted_bytes > 0 {
            0
        } else {
            (ENTRY_BYTES_MAX - entry.output.len()).min(TOTAL_BYTES_MAX - self.output_bytes)
        };
        let kept = text.floor_char_boundary(room);
        entry.output += &text[..kept];
        entry.omitted_bytes = entry.omitted_bytes.saturating_add(text.len() - kept);
        self.output_bytes += kept;
    }
}

/// Returns `true` if the terminal itself shows the input.
const fn is_echoed(input: &RecordedInput) -> bool {
    matches!(
        input,
        RecordedInput::Line(_)
            | RecordedInput::Hidden(_)
            | RecordedInput::Show(_)
            | RecordedInput::Interrupt
    )
}

/// Lists what the learner did in an attempt, as pairs of elapsed time (such as `1:05`) and
/// description. Passwords are masked.
pub fn input_transcript(attempt: &AttemptEntry) -> Vec<(String, String)> {
    let mut lines = Vec::new();
    let mut elapsed_micros = 0_u64;
    for recorded in &attempt.inputs {
        elapsed_micros = elapsed_micros.saturating_add(recorded.delay_micros);
        let Some(description) = describe(&recorded.input) else {
            continue;
        };

        let prefix = if recorded.terminal == FIRST_TERMINAL {
            String::new()
        } else {
            format!("(terminal {}) ", recorded.terminal)
        };
        let seconds = usize::try_from(elapsed_micros / 1_000_000).unwrap_or(usize::MAX);
        lines.push((
            dojo_view::format_stopwatch(seconds),
            prefix + &escape_control(&description),
        ));
    }
    lines
}

/// Describes an input, or returns `None` for one that isn't worth listing, such as a timer tick.
fn describe(input: &RecordedInput) -> Option<String> {
    let description = match input {
        RecordedInput::Line(line) => secret::mask_stand_ins(line),
        RecordedInput::Hidden(_) => "(hidden input)".to_owned(),
        RecordedInput::Show(line) => format!("(Show me) {}", secret::mask_stand_ins(line)),
        RecordedInput::Hint => "(Hint)".to_owned(),
        RecordedInput::Check => "(I'm done)".to_owned(),
        RecordedInput::Interrupt => "(Ctrl-C)".to_owned(),
        RecordedInput::EndOfInput => "(Ctrl-D)".to_owned(),
        RecordedInput::Connect => "(Connect to the client instance)".to_owned(),
        RecordedInput::Skip(step) => format!("(skipped step {step})"),
        RecordedInput::PutFile(_, path, _) => format!("(changed {path} in the Files tab)"),
        RecordedInput::File(Some(_)) => "(saved a file in the editor)".to_owned(),
        RecordedInput::Fault(address, _) => format!("(changed {address} in the Faults tab)"),
        RecordedInput::AddHsm => "(added an HSM in the Faults tab)".to_owned(),
        RecordedInput::Undo => "(Undo)".to_owned(),
        RecordedInput::Redo => "(Redo)".to_owned(),
        RecordedInput::Gap => "(gap in the recording)".to_owned(),
        RecordedInput::File(None)
        | RecordedInput::Tick
        | RecordedInput::Job
        | RecordedInput::WaitUntil(_)
        | RecordedInput::Forget(_)
        | RecordedInput::Open(_)
        | RecordedInput::Close
        | RecordedInput::Leave => return None,
    };
    Some(description)
}

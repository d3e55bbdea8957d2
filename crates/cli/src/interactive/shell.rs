//! Runs the emulated shell and handles simulator commands such as `:hint` at any command prompt.
//!
//! Shell prompts use the line editor. Prompts from programs such as CMU and `ssh` use the terminal
//! driver's basic line editing, as they do on a real machine.

use std::{
    cell::{Ref, RefCell},
    mem,
    rc::Rc,
};

use dojo_base::{
    clock::LabTime,
    console::{EditRequest, Effect, Prompt, PromptKind},
    program::FileFailure,
    text::escape_control,
};
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    FIRST_TERMINAL, Input, Lab, Start, TerminalId,
    course::{self, Exercise, drill::DrillId},
};
use dojo_lesson::Lesson;
use dojo_machine::Flavour;
use dojo_store::{
    FileLock, State, StateError, StateFile,
    handle::WorldHandle,
    lab_clock::{LabClock, Pace, micros_elapsed, run_until_idle, unix_now},
    settings::{Settings, describe_state},
};
use dojo_view::{PendingEntry, paste::WaitingLines};

use super::{
    audit_view,
    coach::{self, Coach},
    file_editor, greeting,
};
use crate::{
    args::{environment, lookup, options::ShellOptions},
    commands::fault,
    failure::Failure,
    terminal::{
        editor::LineEditor,
        keyboard::{Keyboard, KeyboardInput},
        screen::{self, Screen, Waiting},
    },
};

/// The simulator commands and their descriptions, for `:help` and the help pages.
pub(crate) const COMMANDS: &[(&str, &str)] = &[
    (":help", "List the simulator commands"),
    (
        ":step",
        "Show the current step again, with the starting passwords",
    ),
    (":steps", "List the lesson's steps"),
    (
        ":done",
        "Check the current step and see what's still missing",
    ),
    (
        ":sheet",
        "Show the introduction again. In a drill, this includes the ticket that describes \
         what the cluster should look like",
    ),
    (":hint", "Get a hint. Run it again for a more specific hint"),
    (
        ":review",
        "Check whether the cluster is ready for production",
    ),
    (":quiz", "Show a finished lesson's next question"),
    (":answer", "Answer the question, as in ':answer 2'"),
    (
        ":skip",
        "Skip a question, or the current step if it's optional",
    ),
    (":connect", "Connect to the client instance automatically"),
    (
        ":terminal",
        "Switch terminals, opening a second one if needed",
    ),
    (
        ":audit",
        "Show the HSM audit logs. Use ':audit TEXT' to show only the records with TEXT in the \
         opcode, response, or username, or ':audit full' to show every field of each record",
    ),
    (
        ":why",
        "Explain the most recent error (a hint in unaided work, scenarios, and drills)",
    ),
    (":undo", "Undo the last command"),
    (":redo", "Redo the last command you undid"),
    (
        ":back",
        "Go back to before the damage that the coach pointed out",
    ),
    (
        ":fault",
        "List the HSMs, inject a fault (:fault ADDRESS CHANGE), or add an HSM (:fault add). See \
         'hsm-dojo help fault'",
    ),
    (":reset", "Start over (you can reverse this with :undo)"),
];

/// Runs the emulated shell and returns its exit status.
pub(crate) fn run(options: ShellOptions) -> Result<i32, Failure> {
    let ShellOptions {
        mut lesson,
        drill,
        connect,
        has_arguments,
        world_options,
    } = options;
    let settings = if lesson.is_some() || drill.is_some() {
        Settings::for_lesson(world_options)?
    } else {
        Settings::new(world_options, None)?
    };
    if !has_arguments {
        greeting::print(settings.state.is_some());
    }
    if let Some(level) = drill {
        let id = DrillId::random(level, settings.seed_or_random());
        lesson = Some(lookup::lesson(&id.to_string())?);
    }

    let file = settings
        .state
        .as_deref()
        .map(StateFile::open)
        .transpose()?
        .map(StateFile::recent_records_only);
    let lock = file.as_ref().map(StateFile::lock).transpose()?;
    let state = lock.as_ref().map(FileLock::read).transpose()?.flatten();
    if let (Some(file), Some(state)) = (&file, &state) {
        check_lesson(file, state, lesson)?;
        settings.check(file, state)?;
    }

    let lab = match state {
        Some(State::Lab(lab)) => {
            let id = lab.start().lesson.as_deref();
            if id.and_then(Exercise::find_practice).is_some() {
                return Err(Failure::Usage(
                    "the state file holds a runbook's practice lab, which opens only in the web \
                     app. Import it there from Settings."
                        .to_owned(),
                ));
            }
            let lesson = load_lesson(lab.start());
            lab.open(lesson)
        }
        // Lessons and unsaved sandboxes get a lab that's private to this process. A sandbox with a
        // state file saves only its world, which other processes can share.
        None if lesson.is_some() || file.is_none() => {
            let mut lab = new_lab(&settings, lesson)?;
            if connect {
                lab.apply(lab.world().clock, FIRST_TERMINAL, Input::Connect);
            }
            lab
        }
        _ => {
            drop(lock);
            return run_in_shared_world(settings);
        }
    };

    let storage = Storage::Lab {
        lock,
        fixed_clock: settings.seed.is_some() || lab.start().fixed_clock,
        strict: settings.strict,
    };
    Shell::new(lab, storage, settings.pace)?.run()
}

fn run_in_shared_world(settings: Settings) -> Result<i32, Failure> {
    let pace = settings.pace;
    let (handle, lab) = WorldHandle::open(settings, Flavour::default())?;
    let storage = Storage::World(Box::new(handle.with_old_records()));
    Shell::new(lab, storage, pace)?.run()
}

/// Fails if the user requested a lesson but the state file holds a different lesson or a sandbox.
fn check_lesson(file: &StateFile, state: &State, lesson: Option<Exercise>) -> Result<(), Failure> {
    let saved_id = match state {
        State::Lab(lab) => lab.start().lesson.as_deref(),
        State::World(_) => None,
    };
    if lesson.is_none_or(|lesson| saved_id == Some(&*lesson.id())) {
        Ok(())
    } else {
        Err(file
            .error(StateError::OptionsMismatch(describe_state(state)))
            .into())
    }
}

/// Creates a lab for a lesson or drill, or a sandbox if `lesson` is `None`.
fn new_lab(settings: &Settings, lesson: Option<Exercise>) -> Result<Lab, Failure> {
    let Some(exercise) = lesson else {
        return Ok(Lab::new(settings.origin(Flavour::default()).start(), None));
    };
    let Some(mut start) = Start::lesson(exercise, settings.seed_or_random()) else {
        return Err(Failure::Usage(format!(
            "the lesson {} requires a different version of HSM Dojo.",
            exercise.id()
        )));
    };

    start.fixed_clock = settings.seed.is_some();
    let start = start.with_real_date(unix_now());
    let lesson = load_lesson(&start);
    Ok(Lab::new(start, lesson))
}

fn load_lesson(start: &Start) -> Option<Rc<Lesson>> {
    start
        .lesson
        .as_deref()
        .and_then(course::built_in)
        .map(Rc::new)
}

/// How the lab is saved after each input.
enum Storage<'a> {
    /// The whole lab is saved, and its file stays locked until the shell exits. If `lock` is
    /// `None`, there's no state file and nothing is saved.
    Lab {
        lock: Option<FileLock<'a>>,
        fixed_clock: bool,
        strict: bool,
    },
    /// Only the world (the simulated environment) is saved, so other processes can share it. The
    /// shell session isn't saved.
    World(Box<WorldHandle>),
}

/// Connects standard input and output to one of the lab's terminals at a time.
struct Shell<'a> {
    lab: Rc<RefCell<Lab>>,
    /// The simulated terminal that receives input. `:terminal` switches it.
    terminal: TerminalId,
    keyboard: Keyboard,
    screen: Screen,
    /// The line editor, or `None` if stdin or stdout isn't a terminal that supports line editing.
    editor: Option<LineEditor>,
    waiting_lines: WaitingLines,
    /// How many pasted lines were waiting when the user was last told about them.
    announced_lines: usize,
    coach: Coach,
    clock: LabClock,
    /// A signal that arrived during a simulated delay and hasn't been handled yet.
    pending_signal: Option<KeyboardInput>,
    /// Text from the editor that couldn't be saved to the simulated file, kept so that the user can
    /// retry.
    unsaved_text: Option<String>,
    storage: Storage<'a>,
}

impl<'a> Shell<'a> {
    fn new(mut lab: Lab, mut storage: Storage<'a>, pace: Pace) -> Result<Self, Failure> {
        lab.set_certificates(Rc::new(Certificates::built_in()));
        let (fixed_clock, strict) = match &mut storage {
            Storage::Lab {
                fixed_clock,
                strict,
                ..
            } => (*fixed_clock, *strict),
            Storage::World(handle) => {
                let client = handle.client();
                handle.update(&mut lab, |lab| {
                    lab.open_shell_as(FIRST_TERMINAL, client);
                })?;
                (handle.has_fixed_clock(), handle.is_strict())
            }
        };

        let clock = LabClock::new(lab.world().clock, fixed_clock, pace);
        let lab = Rc::new(RefCell::new(lab));
        let keyboard = Keyboard::open()?;
        let screen = Screen::new().strict(strict);
        if !keyboard.is_terminal() {
            lab.borrow_mut().never_ask_for_passwords();
        }
        let is_interactive = keyboard.is_terminal() && screen.is_terminal();
        let can_edit = is_interactive && environment::can_edit_lines();
        let editor = can_edit.then(|| LineEditor::new(Rc::clone(&lab)));

        Ok(Self {
            lab,
            terminal: FIRST_TERMINAL,
            keyboard,
            screen,
            editor,
            waiting_lines: WaitingLines::default(),
            announced_lines: 0,
            coach: Coach::new(is_interactive),
            clock,
            pending_signal: None,
            unsaved_text: None,
            storage,
        })
    }

    fn run(&mut self) -> Result<i32, Failure> {
        let outcome = self.run_until_exit();
        if let Storage::World(handle) = &mut self.storage {
            handle.close_sessions(&mut self.lab.borrow_mut())?;
        }
        outcome
    }

    fn run_until_exit(&mut self) -> Result<i32, Failure> {
        let effects = self.update_lab(|lab| {
            let notice = lab.take_mask_notice().map(Effect::Notice);
            notice
                .into_iter()
                .chain(lab.resume(FIRST_TERMINAL))
                .collect()
        })?;
        self.print_introduction();

        let mut waiting = self.print(&effects)?;
        loop {
            let input = match (self.pending_signal.take(), &waiting) {
                (_, Waiting::Exit(status)) => return Ok(*status),
                (Some(signal), _) => Some(signal),
                (None, Waiting::Prompt(prompt)) => Some(self.read_input(prompt)?),
                (None, Waiting::Time(due)) => self.sleep_until(*due),
            };
            let effects = match (input, &waiting) {
                (None, Waiting::Time(due)) => {
                    self.apply_at(self.clock.now().max(*due), Input::Tick)?
                }
                (None, _) => self.apply(Input::Tick)?,
                (Some(KeyboardInput::Terminated(status)), _) => return Ok(status),
                (Some(KeyboardInput::Line(line)), Waiting::Prompt(prompt)) => {
                    let entry = PendingEntry::before(&line, &self.lab(), self.terminal)
                        .filter(|_| self.is_at_shell(prompt));
                    let effects = self.handle_line(line, prompt)?;
                    self.remember(entry);
                    effects
                }
                (Some(KeyboardInput::Line(_) | KeyboardInput::EndOfInput), _) => {
                    self.apply(Input::EndOfInput)?
                }
                (Some(KeyboardInput::Interrupt), Waiting::Time(_)) => {
                    self.keyboard.echo_interrupt(&mut self.screen)?;
                    self.interrupt()?
                }
                (Some(KeyboardInput::Interrupt), _) => self.interrupt()?,
            };
            waiting = self.print(&effects)?;
        }
    }

    fn interrupt(&mut self) -> Result<Vec<Effect>, Failure> {
        if let Some(notice) = self.waiting_lines.interrupt() {
            screen::print_notice(&notice);
        }
        let entry = PendingEntry::before_interrupt(&self.lab(), self.terminal);
        let effects = self.apply(Input::Interrupt)?;
        self.remember(entry);
        Ok(effects)
    }

    fn remember(&mut self, entry: Option<PendingEntry>) {
        if let Some((editor, entry)) = self.editor.as_mut().zip(entry) {
            editor.remember(entry);
        }
    }

    /// Opens a simulated file in the user's real editor and passes the result to the lab. If the
    /// previous edit couldn't be saved, offers to reopen the editor with the unsaved text.
    fn edit_file(&mut self, editing: EditRequest) -> Result<Vec<Effect>, Failure> {
        let unsaved = self.unsaved_text.take();
        let edited = if !self.keyboard.is_terminal() || !self.screen.is_terminal() {
            screen::print_notice(
                "Can't open an editor without a terminal. The file wasn't changed.",
            );
            None
        } else if unsaved.is_some() && !self.confirm_reopen_editor()? {
            None
        } else {
            let editing = EditRequest {
                text: unsaved.or(editing.draft).unwrap_or(editing.text),
                draft: None,
                ..editing
            };
            self.keyboard.hand_over(|| file_editor::edit(&editing))
        };

        self.unsaved_text.clone_from(&edited);
        let contents = edited.map(String::into_bytes).ok_or(FileFailure);
        let effects = self.apply(Input::File(contents))?;
        // The lab requests another edit if it couldn't save the file.
        if !matches!(effects.last(), Some(Effect::Edit(_))) {
            self.unsaved_text = None;
        }
        Ok(effects)
    }

    fn confirm_reopen_editor(&mut self) -> Result<bool, Failure> {
        let prompt = Prompt::answer("Reopen the editor with your unsaved changes (y/n)? ");
        let answer = self.keyboard.read_line(&mut self.screen, &prompt)?;
        Ok(matches!(answer, KeyboardInput::Line(line) if line.trim().starts_with('y')))
    }

    /// Sleeps until the simulated time `due`. If a signal interrupts the sleep, returns the signal.
    fn sleep_until(&mut self, due: LabTime) -> Option<KeyboardInput> {
        let remaining = due.micros().saturating_sub(self.clock.now().micros());
        let duration = self.clock.pace().real_duration(remaining);
        if duration.is_zero() {
            self.keyboard.take_signal()
        } else {
            self.keyboard.sleep(duration)
        }
    }

    fn lab(&self) -> Ref<'_, Lab> {
        self.lab.borrow()
    }

    /// Returns `true` if `prompt` comes from the shell itself, not from a program it's running.
    fn is_at_shell(&self, prompt: &Prompt) -> bool {
        let lab = self.lab();
        prompt.kind == PromptKind::Command
            && lab
                .session(self.terminal)
                .is_some_and(|session| session.is_at_shell())
    }

    /// Prints a prompt and gets the answer from a pending paste, the line editor, or the keyboard.
    fn read_input(&mut self, prompt: &Prompt) -> Result<KeyboardInput, Failure> {
        let waiting_line = self.waiting_lines.take(&self.lab.borrow(), self.terminal);
        if let Some(line) = waiting_line.or_else(|| self.keyboard.next_pasted_line()) {
            self.announced_lines = 0;
            // The terminal driver didn't echo this line, so echo it here unless it's a secret.
            self.screen.print_prompt(&prompt.text)?;
            if prompt.echoes() {
                self.screen.print(&format!("{}\n", escape_control(&line)))?;
            }
            return Ok(KeyboardInput::Line(line));
        }

        let count = self.waiting_lines.count();
        if mem::replace(&mut self.announced_lines, count) != count
            && let Some(status) = self.waiting_lines.status()
        {
            screen::print_notice(&format!("{status} To discard the paste, press Ctrl-C."));
        }

        if self.editor.is_some() && self.is_at_shell(prompt) {
            return self.read_with_editor(prompt);
        }
        if prompt.kind == PromptKind::Key
            && let Some(editor) = &self.editor
        {
            return editor.read_key(&mut self.keyboard, &mut self.screen, &prompt.text);
        }

        let answer = self.keyboard.read_line(&mut self.screen, prompt)?;
        if answer == KeyboardInput::Interrupt && self.keyboard.is_terminal() {
            // The terminal driver echoed `^C` without a newline.
            self.screen.print("\n")?;
        }
        Ok(answer)
    }

    /// Reads a line with the line editor. If the user pastes several lines, returns the first and
    /// keeps the rest for later prompts.
    fn read_with_editor(&mut self, prompt: &Prompt) -> Result<KeyboardInput, Failure> {
        let Some(editor) = &mut self.editor else {
            return Ok(KeyboardInput::EndOfInput);
        };
        let answer = editor.read(
            &mut self.keyboard,
            &mut self.screen,
            &escape_control(&prompt.text),
        )?;
        let KeyboardInput::Line(text) = answer else {
            return Ok(answer);
        };

        let text = text.strip_suffix('\n').unwrap_or(&text);
        let lab = self.lab.borrow();
        let mut lines = (self.waiting_lines.receive(text, &lab, self.terminal)).into_iter();
        let first = lines.next().unwrap_or_default();
        self.keyboard.queue_pasted_lines(lines);
        Ok(KeyboardInput::Line(first))
    }

    /// Runs `line` if it's a simulator command such as `:hint`. Otherwise, passes it to the lab.
    fn handle_line(&mut self, line: String, prompt: &Prompt) -> Result<Vec<Effect>, Failure> {
        // Unlike the other commands, `:terminal` works at any prompt that echoes input. A tool may
        // be asking for a file that the user first has to create in the other terminal.
        if line.trim() == ":terminal" && prompt.echoes() {
            return self.switch_terminal();
        }
        // CMU asks whether to retry right after an error, which is when the cause matters most.
        if line.trim() == ":why" && prompt.echoes() && self.lab().has_just_failed() {
            return self.explain_error(screen::prose_width());
        }
        if prompt.kind != PromptKind::Command {
            return self.apply(Input::Line(line));
        }

        let width = screen::prose_width();
        let (command, arguments) = line.trim().split_once(' ').unwrap_or((line.trim(), ""));
        match command {
            ":audit" if self.lab().conceals("audit") => {
                return Ok(self.print_and_resume(vec![dojo_view::CONCEALED_MESSAGE.to_owned()]));
            }
            ":audit" => {
                let lines =
                    audit_view::format_records(self.lab().world().cluster.current(), arguments);
                return Ok(self.print_and_resume(lines));
            }
            ":fault" => return self.fault(arguments),
            ":answer" => {
                let lines = self.coach.answer(&self.lab.borrow(), arguments, width);
                return Ok(self.print_and_resume(lines));
            }
            _ => {}
        }

        // These would reveal the next step, which can give away the answer.
        if matches!(line.trim(), ":step" | ":hint" | ":done" | ":quiz")
            && let Some(lines) = self.coach.open_question(width)
        {
            return Ok(self.print_and_resume(lines));
        }

        // The remaining commands don't take arguments.
        match line.trim() {
            ":undo" => self.restore_state(Input::Undo),
            ":redo" => self.restore_state(Input::Redo),
            ":back" => self.undo_damage(),
            ":reset" => {
                self.coach.reset();
                self.reset()
            }
            ":connect" => self.apply(Input::Connect),
            ":skip" => self.skip(),
            ":quiz" => {
                let lines = self.coach.next_question(&self.lab.borrow(), width);
                Ok(self.print_and_resume(lines))
            }
            ":step" => {
                let mut lines = coach::step(&self.lab(), self.terminal, width);
                lines.extend(coach::credentials(&self.lab()));
                Ok(self.print_and_resume(lines))
            }
            ":steps" => Ok(self.print_and_resume(coach::steps(&self.lab()))),
            ":done" if self.lab().awaits_confirmation(self.terminal) => self.apply(Input::Check),
            ":done" => {
                self.apply(Input::Check)?;
                Ok(self.print_and_resume(coach::missing(&self.lab(), self.terminal, width, true)))
            }
            ":review" => {
                let shared = match &self.storage {
                    Storage::World(handle) => Some(&**handle),
                    Storage::Lab { .. } => None,
                };
                let lines = coach::review(&self.lab(), shared, width);
                Ok(self.print_and_resume(lines))
            }
            ":sheet" => Ok(self.print_and_resume(coach::sheet(&self.lab(), self.terminal, width))),
            ":hint" => {
                let lines = self.coach.hint(&self.lab.borrow(), self.terminal, width);
                print_notices(&lines);
                self.apply(Input::Hint)
            }
            ":why" => self.explain_error(width),
            ":help" => {
                let lines = COMMANDS
                    .iter()
                    .map(|(name, description)| format!("{name:<10} {description}"))
                    .collect();
                Ok(self.print_and_resume(lines))
            }
            _ => self.apply(Input::Line(line)),
        }
    }

    fn fault(&mut self, arguments: &str) -> Result<Vec<Effect>, Failure> {
        let parsed = fault::shell_input(&self.lab(), arguments);
        match parsed {
            Ok(input) => self.apply(input),
            Err(lines) => Ok(self.print_and_resume(lines)),
        }
    }

    fn explain_error(&mut self, width: usize) -> Result<Vec<Effect>, Failure> {
        let Some(diagnosis) = dojo_reference::why(&self.lab()) else {
            let message = dojo_reference::no_explanation(&self.lab());
            return Ok(self.print_and_resume(vec![message.to_owned()]));
        };
        let mut lines = coach::explanation(&self.lab(), &diagnosis, width);
        if !self.lab().withholds_explanations() {
            return Ok(self.print_and_resume(lines));
        }
        lines.push(dojo_reference::WHY_IS_A_HINT.to_owned());
        print_notices(&lines);
        self.apply(Input::Hint)
    }

    fn undo_damage(&mut self) -> Result<Vec<Effect>, Failure> {
        let cause = dojo_view::damage_report(&self.lab()).and_then(|report| report.cause);
        let Some((commands, _)) = cause else {
            let message = "The coach hasn't pointed out any damage that can be undone.";
            return Ok(self.print_and_resume(vec![message.to_owned()]));
        };
        for _ in 1..commands {
            self.apply(Input::Undo)?;
        }
        self.restore_state(Input::Undo)
    }

    /// Applies an undo, redo, or reset. Steps that are already complete in the restored state
    /// aren't announced again.
    fn restore_state(&mut self, input: Input) -> Result<Vec<Effect>, Failure> {
        let effects = self.apply(input)?;
        self.coach.catch_up(&self.lab.borrow());
        Ok(effects)
    }

    /// Prints `lines` as a notice and returns the effects that redisplay the current prompt.
    fn print_and_resume(&self, lines: Vec<String>) -> Vec<Effect> {
        print_notices(&lines);
        self.lab().resume(self.terminal)
    }

    /// Switches between the lab's two terminals, opening the second one if necessary.
    fn switch_terminal(&mut self) -> Result<Vec<Effect>, Failure> {
        if let Storage::World(_) = &self.storage {
            let message = "To open a second shell in this environment, run hsm-dojo with the same \
                state file in another terminal window.";
            return Ok(self.print_and_resume(vec![message.to_owned()]));
        }

        // Use a separate statement so that this borrow ends before the `borrow_mut` below.
        let existing = self.lab().terminals().find(|id| *id != self.terminal);
        let other = existing.unwrap_or_else(|| self.lab.borrow_mut().open_shell());
        self.set_terminal(other);

        let name = if other == FIRST_TERMINAL {
            "first"
        } else {
            "second"
        };
        screen::print_notice(&format!("Switched to the {name} terminal."));
        self.update_lab(|lab| lab.resume(other))
    }

    fn set_terminal(&mut self, terminal: TerminalId) {
        self.terminal = terminal;
        if let Some(editor) = &mut self.editor {
            editor.set_terminal(terminal);
        }
    }

    /// Switches back to the first terminal if the second one has exited or was closed by an undo.
    /// In that case, any `Effect::Exit` in `effects` is replaced with the first terminal's prompt.
    fn leave_closed_terminal(&mut self, mut effects: Vec<Effect>) -> Result<Vec<Effect>, Failure> {
        let terminal = self.terminal;
        let is_closed = effects
            .iter()
            .any(|effect| matches!(effect, Effect::Exit(_)))
            || self.lab().session(terminal).is_none();
        if terminal == FIRST_TERMINAL || !is_closed {
            return Ok(effects);
        }

        effects.retain(|effect| !matches!(effect, Effect::Exit(_) | Effect::Prompt(_)));
        self.set_terminal(FIRST_TERMINAL);
        effects.extend(self.update_lab(|lab| {
            lab.close_shell(terminal);
            lab.resume(FIRST_TERMINAL)
        })?);
        Ok(effects)
    }

    fn skip(&mut self) -> Result<Vec<Effect>, Failure> {
        if let Some(lines) = self.coach.skip_questions(&self.lab.borrow()) {
            return Ok(self.print_and_resume(lines));
        }
        let step = self.lab().current_step().cloned();
        match step {
            Some(step) if step.optional => self.apply(Input::Skip(step.id)),
            Some(step) => {
                let message = format!(
                    "You can't skip '{}' because it's a required step.",
                    step.title
                );
                Ok(self.print_and_resume(vec![message]))
            }
            None => Ok(self.print_and_resume(coach::steps(&self.lab()))),
        }
    }

    /// Applies an input at the current time. The lab is saved before any of its output is printed.
    fn apply(&mut self, input: Input) -> Result<Vec<Effect>, Failure> {
        self.apply_at(self.clock.now(), input)
    }

    fn apply_at(&mut self, now: LabTime, input: Input) -> Result<Vec<Effect>, Failure> {
        let terminal = self.terminal;
        if matches!(input, Input::Undo | Input::Redo | Input::Reset) {
            self.waiting_lines = WaitingLines::default();
        }
        let mut effects = self.update_lab(|lab| lab.apply(now, terminal, input))?;
        let lab = self.lab.borrow();
        if let Some(notice) = self.waiting_lines.discard_orphans(&lab, terminal, &effects) {
            // The last effect says what the terminal is waiting for.
            effects.insert(effects.len().saturating_sub(1), Effect::Notice(notice));
        }
        drop(lab);
        self.leave_closed_terminal(effects)
    }

    /// Resets the lab to its starting state. If the world is shared with other processes, it's
    /// rebuilt from the initial settings in its state file.
    fn reset(&mut self) -> Result<Vec<Effect>, Failure> {
        let Storage::World(handle) = &self.storage else {
            return self.restore_state(Input::Reset);
        };
        self.waiting_lines = WaitingLines::default();
        let client = handle.client();
        let now = self.clock.now();
        let Some(origin) = handle.origin.clone() else {
            return Ok(self.print_and_resume(vec![
                "Can't start over because this state file doesn't record the environment's initial \
                 settings. To replace the environment, run 'hsm-dojo init --force'."
                    .to_owned(),
            ]));
        };

        self.update_lab(|lab| {
            let mut effects = lab.apply(now, FIRST_TERMINAL, Input::Reset);
            lab.set_world(origin.world());
            lab.open_shell_as(FIRST_TERMINAL, client);
            effects.retain(|effect| !matches!(effect, Effect::Prompt(_)));
            effects.extend(lab.resume(FIRST_TERMINAL));
            effects
        })
    }

    /// Calls `change` on the lab and saves the result. Simulated delays are skipped if the pace is
    /// `Pace::Skip`.
    fn update_lab(
        &mut self,
        change: impl FnOnce(&mut Lab) -> Vec<Effect>,
    ) -> Result<Vec<Effect>, Failure> {
        let mut lab = self.lab.borrow_mut();
        let terminal = self.terminal;
        let now = self.clock.now();
        let pace = self.clock.pace();
        let run = |lab: &mut Lab| {
            let before = lab.world().clock.max(now);
            let effects = change(lab);
            let effects = run_until_idle(lab, terminal, effects, pace);
            (effects, micros_elapsed(lab, before))
        };

        let (effects, elapsed) = match &mut self.storage {
            Storage::World(handle) => handle.update(&mut lab, run)?,
            Storage::Lab { lock, .. } => {
                let outcome = run(&mut lab);
                if let Some(lock) = lock {
                    lock.save_lab(&lab.save())?;
                }
                outcome
            }
        };

        // Simulate the HSMs' response time by sleeping before the output is shown.
        self.pending_signal = self.keyboard.sleep(pace.real_duration(elapsed));
        self.clock.set(lab.world().clock);
        Ok(effects)
    }

    fn print_introduction(&mut self) {
        let width = screen::prose_width();
        print_notices(
            &self
                .coach
                .introduction(&self.lab.borrow(), self.terminal, width),
        );
    }

    /// Prints the output in `effects` and any lesson progress. Opens the text editor if the lab
    /// requests an edit.
    fn print(&mut self, effects: &[Effect]) -> Result<Waiting, Failure> {
        let width = screen::prose_width();
        let waiting = self.screen.print_effects(effects, |effect| {
            if let Effect::Coach(id) = effect {
                print_notices(&coach::note(&self.lab.borrow(), self.terminal, id, width));
            }
        })?;
        if self.screen.is_terminal() && self.lab().prompt(self.terminal).is_some() {
            print_notices(&self.coach.volunteer(&self.lab.borrow(), width));
        }
        print_notices(
            &self
                .coach
                .after_input(&self.lab.borrow(), self.terminal, width),
        );

        if let Some(Effect::Edit(editing)) = effects.last() {
            let effects = self.edit_file(editing.clone())?;
            return self.print(&effects);
        }
        Ok(waiting)
    }
}

fn print_notices(lines: &[String]) {
    screen::print_notice(&lines.join("\n"));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_web_app_knows_every_simulator_command() {
        let names: Vec<_> = COMMANDS.iter().map(|(name, _)| *name).collect();
        assert_eq!(names, dojo_view::simulator_lines::COMMANDS);
    }
}

//! The host shell: a person works on the machines of a lab. Command prompts also accept commands for the simulator.
//!
//! Lines of the shell have a line editor; the terminal driver reads the input of CMU and `ssh`, as on a real machine.

use std::{
    cell::{Ref, RefCell},
    rc::Rc,
};

use dojo_base::{clock::LabTime, program::FileFailure, text::visible};
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    course,
    course::{Exercise, Lesson, drill::DrillId},
    host::Flavour,
    lab::{Editing, Effect, FIRST_TERMINAL, Input, Lab, Prompt, PromptKind, Start, TerminalId},
    view,
};
use dojo_store::{FileLock, State, StateError, StateFile};

use super::{audit_view, coach, coach::Coach, file_editor};
use crate::{
    args::{environment, options::ShellOptions},
    commands::fault,
    failure::Failure,
    terminal::{
        editor::LineEditor,
        keyboard::{Keyboard, KeyboardInput},
        screen,
        screen::{Screen, Waiting},
    },
    world::{
        handle::WorldHandle,
        lab_clock::{LabClock, Pace, micros_elapsed, run_until_idle},
        lookup,
        settings::{Settings, describe_state},
    },
};

/// The commands for the simulator, and what each does.
pub(crate) const COMMANDS: &[(&str, &str)] = &[
    (":help", "List the simulator commands"),
    (":step", "Show the current step again"),
    (":steps", "List the lesson's steps"),
    (
        ":done",
        "Check the current step and see what's still missing",
    ),
    (
        ":sheet",
        "Show the introduction again. In a drill, this includes the handoff sheet that describes what the \
         cluster should look like",
    ),
    (":hint", "Get a hint. Run it again for a more specific hint"),
    (":skip", "Skip the current step if it's optional"),
    (":connect", "Connect to the client instance automatically"),
    (
        ":terminal",
        "Switch terminals, opening a second one if needed",
    ),
    (
        ":audit",
        "Show the HSM audit logs. Use ':audit TEXT' to show only the records with TEXT in the opcode, \
         response, or username, or ':audit full' to show every field of each record",
    ),
    (":undo", "Undo the last command"),
    (":redo", "Redo the last command you undid"),
    (
        ":fault",
        "List the HSMs, inject a fault (:fault ADDRESS CHANGE), or add an HSM (:fault add). See 'hsm-dojo help fault'",
    ),
    (":reset", "Start over (you can reverse this with :undo)"),
];

/// Runs the host shell and returns its exit status.
pub(crate) fn run(options: ShellOptions) -> Result<i32, Failure> {
    let ShellOptions {
        mut lesson,
        drill,
        world_options,
    } = options;
    let settings = match lesson.is_some() || drill.is_some() {
        true => Settings::for_lesson(world_options)?,
        false => Settings::new(world_options, None)?,
    };
    if let Some(level) = drill {
        lesson = Some(lookup::lesson(
            &DrillId::random(level, settings.seed_or_random()).to_string(),
        )?);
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
            let lesson = built_in(lab.start());
            lab.open(lesson)
        }
        // Only a lesson needs a lab of its own. Anything else is a world that other processes can share.
        None if lesson.is_some() || file.is_none() => new(&settings, lesson)?,
        _ => {
            drop(lock);
            return share(settings);
        }
    };
    let (strict, pace) = (settings.strict, settings.pace);
    let fixed_clock = settings.seed.is_some() || lab.start().fixed_clock;
    Terminal::new(
        lab,
        Storage::Lab {
            lock,
            fixed_clock,
            strict,
        },
        pace,
    )?
    .run()
}

/// Runs a shell in a world that other processes share.
fn share(settings: Settings) -> Result<i32, Failure> {
    let pace = settings.pace;
    let (handle, lab) = WorldHandle::open(settings, Flavour::default())?;
    Terminal::new(
        lab,
        Storage::World(Box::new(handle.with_old_records())),
        pace,
    )?
    .run()
}

/// Checks that a saved state has the lesson that the options ask for, if they ask for one.
fn check_lesson(file: &StateFile, state: &State, lesson: Option<Exercise>) -> Result<(), Failure> {
    let saved = match state {
        State::Lab(lab) => lab.start().lesson.as_deref(),
        State::World(_) => None,
    };
    match lesson.is_none_or(|lesson| saved == Some(&*lesson.id())) {
        true => Ok(()),
        false => Err(file
            .error(StateError::OtherLab(describe_state(state)))
            .into()),
    }
}

/// Returns a new lab.
fn new(settings: &Settings, lesson: Option<Exercise>) -> Result<Lab, Failure> {
    let Some(exercise) = lesson else {
        return Ok(Lab::new(settings.origin(Flavour::default()).start(), None));
    };
    let start = Start::lesson(exercise, settings.seed_or_random()).ok_or_else(|| {
        Failure::Usage(format!(
            "the lesson {} requires a different version of HSM \
            Dojo.",
            exercise.id()
        ))
    })?;
    let start = Start {
        fixed_clock: settings.seed.is_some(),
        ..start
    }
    .on(crate::world::lab_clock::unix_now());
    let lesson = built_in(&start);
    Ok(Lab::new(start, lesson))
}

/// Returns the lesson of a lab.
fn built_in(start: &Start) -> Option<Rc<Lesson>> {
    start
        .lesson
        .as_deref()
        .and_then(course::built_in)
        .map(Rc::new)
}

/// Where the lab is kept.
enum Storage<'a> {
    /// In a file of its own, which is locked as long as the shell runs, or nowhere.
    Lab {
        lock: Option<FileLock<'a>>,
        fixed_clock: bool,
        strict: bool,
    },
    /// A world that other processes share. The terminal is not kept.
    World(Box<WorldHandle>),
}

/// The terminals of a lab, used one at a time by a person or through a pipe.
struct Terminal<'a> {
    lab: Rc<RefCell<Lab>>,
    /// The one that is used now.
    at: TerminalId,
    keyboard: Keyboard,
    screen: Screen,
    /// Only if input and output are terminals.
    editor: Option<LineEditor>,
    coach: Coach,
    clock: LabClock,
    /// A signal that has come while time passed.
    signal: Option<KeyboardInput>,
    /// The text of a file that was edited and perhaps not saved.
    unsaved: Option<String>,
    storage: Storage<'a>,
}

impl<'a> Terminal<'a> {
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
                    lab.open_shell_of(FIRST_TERMINAL, client);
                    Ok(())
                })?;
                (handle.has_fixed_clock(), handle.is_strict())
            }
        };
        let clock = LabClock::new(lab.world().clock, fixed_clock, pace);
        let lab = Rc::new(RefCell::new(lab));
        let (keyboard, screen) = (Keyboard::open()?, Screen::new().strict(strict));
        let editor = match keyboard.is_terminal() && screen.is_terminal() {
            true if environment::can_edit_lines() => Some(LineEditor::new(Rc::clone(&lab))),
            _ => None,
        };
        Ok(Self {
            lab,
            at: FIRST_TERMINAL,
            keyboard,
            screen,
            editor,
            coach: Coach::default(),
            clock,
            signal: None,
            unsaved: None,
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
        self.open_lesson();
        let mut printed = self.print(&effects)?;
        loop {
            let answer = match (self.signal.take(), &printed) {
                (_, Waiting::Exit(status)) => return Ok(*status),
                (Some(signal), _) => Some(signal),
                (None, Waiting::Prompt(prompt)) => Some(self.ask(prompt)?),
                (None, Waiting::Time(due)) => self.pause_until(*due),
            };
            let effects = match (answer, &printed) {
                (None, Waiting::Time(due)) => {
                    self.apply_at(self.clock.now().max(*due), Input::Tick)?
                }
                (None, _) => self.apply(Input::Tick)?,
                (Some(KeyboardInput::Terminated(status)), _) => return Ok(status),
                (Some(KeyboardInput::Line(line)), Waiting::Prompt(prompt)) => {
                    self.handle_line(line, prompt)?
                }
                (Some(KeyboardInput::Line(_) | KeyboardInput::EndOfInput), _) => {
                    self.apply(Input::EndOfInput)?
                }
                (Some(KeyboardInput::Interrupt), _) => self.apply(Input::Interrupt)?,
            };
            printed = self.print(&effects)?;
        }
    }

    /// Edits a file in the editor of this machine. A text that could not be saved can be edited again.
    fn edit(&mut self, editing: Editing) -> Result<Vec<Effect>, Failure> {
        let unsaved = self.unsaved.take();
        let saved = if !self.keyboard.is_terminal() || !self.screen.is_terminal() {
            screen::print_notice(
                "Can't open an editor without a terminal. The file wasn't changed.",
            );
            None
        } else if unsaved.is_some() && !self.wants_to_edit_again()? {
            None
        } else {
            let editing = Editing {
                text: unsaved.or(editing.draft).unwrap_or(editing.text),
                draft: None,
                ..editing
            };
            self.keyboard.hand_over(|| file_editor::edit(&editing))
        };
        self.unsaved.clone_from(&saved);
        let effects = self.apply(Input::File(
            saved.map(String::into_bytes).ok_or(FileFailure),
        ))?;
        if !matches!(effects.last(), Some(Effect::Edit(_))) {
            self.unsaved = None;
        }
        Ok(effects)
    }

    fn wants_to_edit_again(&mut self) -> Result<bool, Failure> {
        let answer = self.keyboard.read_line(
            &mut self.screen,
            &Prompt::answer(
                "Reopen the editor with your unsaved \
            changes (y/n)? ",
            ),
        )?;
        Ok(matches!(answer, KeyboardInput::Line(line) if line.trim().starts_with('y')))
    }

    /// Lets real time pass until a lab time. Returns the signal that ends the wait.
    fn pause_until(&mut self, due: LabTime) -> Option<KeyboardInput> {
        match due.micros().saturating_sub(self.clock.now().micros()) {
            0 => self.keyboard.take_signal(),
            left => self.keyboard.sleep(self.clock.pace().real_duration(left)),
        }
    }

    fn lab(&self) -> Ref<'_, Lab> {
        self.lab.borrow()
    }

    /// True at a shell prompt, where the line editor is used.
    fn is_at_shell(&self, prompt: &Prompt) -> bool {
        let lab = self.lab();
        prompt.kind == PromptKind::Command
            && lab
                .session(self.at)
                .is_some_and(|session| session.is_at_shell())
    }

    fn ask(&mut self, prompt: &Prompt) -> Result<KeyboardInput, Failure> {
        if let Some(line) = self.keyboard.next_pasted_line() {
            // The terminal driver has not echoed a pasted line. A hidden entry is not echoed, nor is its line ending.
            self.screen.print_prompt(&prompt.text)?;
            if prompt.echoes() {
                self.screen.print(&format!("{}\n", visible(&line)))?;
            }
            return Ok(KeyboardInput::Line(line));
        }
        if self.editor.is_some() && self.is_at_shell(prompt) {
            return self.read_edited(prompt);
        }
        if let Some(editor) = self
            .editor
            .as_ref()
            .filter(|_| prompt.kind == PromptKind::Key)
        {
            return editor.read_key(&mut self.keyboard, &mut self.screen, &prompt.text);
        }
        let answer = self.keyboard.read_line(&mut self.screen, prompt)?;
        if answer == KeyboardInput::Interrupt && self.keyboard.is_terminal() {
            // The terminal driver has printed ^C without a line ending.
            self.screen.print("\n")?;
        }
        Ok(answer)
    }

    fn read_edited(&mut self, prompt: &Prompt) -> Result<KeyboardInput, Failure> {
        let Some(editor) = &mut self.editor else {
            return Ok(KeyboardInput::EndOfInput);
        };
        let answer = editor.read(&mut self.keyboard, &mut self.screen, &visible(&prompt.text))?;
        let KeyboardInput::Line(text) = answer else {
            return Ok(answer);
        };
        let mut lines = text.lines().map(str::to_owned);
        let first = lines.next().unwrap_or_default();
        self.keyboard.queue_pasted_lines(lines);
        Ok(KeyboardInput::Line(first))
    }

    /// Runs a command for the simulator, or passes any other line to the lab.
    fn handle_line(&mut self, line: String, prompt: &Prompt) -> Result<Vec<Effect>, Failure> {
        // A tool may ask for a file that is made in the other terminal.
        if line.trim() == ":terminal" && prompt.echoes() {
            return self.go_to_other_terminal();
        }
        if prompt.kind != PromptKind::Command {
            return self.apply(Input::Line(line));
        }
        let width = screen::prose_width();
        let (command, arguments) = line.trim().split_once(' ').unwrap_or((line.trim(), ""));
        match command {
            ":audit" if self.lab().conceals("audit") => {
                return Ok(self.print_and_resume(vec![view::CONCEALED.to_owned()]));
            }
            ":audit" => {
                let lines = audit_view::lines(self.lab().world(), arguments);
                return Ok(self.print_and_resume(lines));
            }
            ":fault" => return self.fault(arguments),
            _ => {}
        }
        match line.trim() {
            ":undo" => self.change_state(Input::Undo),
            ":redo" => self.change_state(Input::Redo),
            ":reset" => {
                self.coach = Coach::default();
                self.reset()
            }
            ":connect" => self.apply(Input::Connect),
            ":skip" => self.skip(),
            ":step" => Ok(self.print_and_resume(coach::step(&self.lab(), self.at, width))),
            ":steps" => Ok(self.print_and_resume(coach::steps(&self.lab()))),
            ":done" if self.lab().waits_for_word(self.at) => self.apply(Input::Check),
            ":done" => {
                self.apply(Input::Check)?;
                Ok(self.print_and_resume(coach::missing(&self.lab(), self.at, width, true)))
            }
            ":sheet" => Ok(self.print_and_resume(coach::sheet(&self.lab(), self.at, width))),
            ":hint" => {
                let lines = self.coach.hint(&self.lab.borrow(), self.at, width);
                print_notices(&lines);
                self.apply(Input::Hint)
            }
            ":help" => Ok(self.print_and_resume(
                COMMANDS
                    .iter()
                    .map(|(word, what)| format!("{word:<10} {what}"))
                    .collect(),
            )),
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

    /// Undoes, redoes or starts over. No step of the new state counts as newly reached.
    fn change_state(&mut self, input: Input) -> Result<Vec<Effect>, Failure> {
        let effects = self.apply(input)?;
        self.coach.catch_up(&self.lab.borrow());
        Ok(effects)
    }

    /// Prints messages and returns to the same prompt.
    fn print_and_resume(&self, lines: Vec<String>) -> Vec<Effect> {
        print_notices(&lines);
        self.lab().resume(self.at)
    }

    /// Goes to the other terminal of the lab. The second one is opened when it is not there.
    fn go_to_other_terminal(&mut self) -> Result<Vec<Effect>, Failure> {
        if let Storage::World(_) = &self.storage {
            let words = "To open a second shell in this environment, run hsm-dojo with the same state file in \
                another terminal window.";
            return Ok(self.print_and_resume(vec![words.to_owned()]));
        }
        let other = self.lab().terminals().find(|other| *other != self.at);
        let other = other.unwrap_or_else(|| self.lab.borrow_mut().open_shell());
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
        self.at = terminal;
        if let Some(editor) = &mut self.editor {
            editor.set_terminal(terminal);
        }
    }

    /// Returns to the first terminal when the shell of another one has ended, or an undo has closed it.
    fn stay_at_open_terminal(&mut self, mut effects: Vec<Effect>) -> Result<Vec<Effect>, Failure> {
        let at = self.at;
        let has_ended = effects
            .iter()
            .any(|effect| matches!(effect, Effect::Exit(_)))
            || self.lab().session(at).is_none();
        if at == FIRST_TERMINAL || !has_ended {
            return Ok(effects);
        }
        effects.retain(|effect| !matches!(effect, Effect::Exit(_) | Effect::Prompt(_)));
        self.set_terminal(FIRST_TERMINAL);
        effects.extend(self.update_lab(|lab| {
            lab.close_shell(at);
            lab.resume(FIRST_TERMINAL)
        })?);
        Ok(effects)
    }

    fn skip(&mut self) -> Result<Vec<Effect>, Failure> {
        let step = self
            .lab()
            .current_step()
            .map(|step| (step.optional, step.id.clone(), step.title.clone()));
        match step {
            Some((true, id, _)) => self.apply(Input::Skip(id)),
            Some((false, _, title)) => Ok(self.print_and_resume(vec![format!(
                "You can't skip '{title}' because it's a \
                required step."
            )])),
            None => Ok(self.print_and_resume(coach::steps(&self.lab()))),
        }
    }

    /// Applies an input. The result is saved before it is printed.
    fn apply(&mut self, input: Input) -> Result<Vec<Effect>, Failure> {
        self.apply_at(self.clock.now(), input)
    }

    fn apply_at(&mut self, now: LabTime, input: Input) -> Result<Vec<Effect>, Failure> {
        let at = self.at;
        let effects = self.update_lab(|lab| lab.apply(now, at, input))?;
        self.stay_at_open_terminal(effects)
    }

    /// Starts over. A world that others share begins again as its file says.
    fn reset(&mut self) -> Result<Vec<Effect>, Failure> {
        let Storage::World(handle) = &self.storage else {
            return self.change_state(Input::Reset);
        };
        let (client, now) = (handle.client(), self.clock.now());
        let Some(origin) = handle.origin.clone() else {
            return Ok(self.print_and_resume(vec![
                "Can't start over because this state file doesn't record the environment's \
                initial settings. To replace the environment, run 'hsm-dojo init --force'."
                    .to_owned(),
            ]));
        };
        self.update_lab(|lab| {
            let mut effects = lab.apply(now, FIRST_TERMINAL, Input::Reset);
            lab.set_world(origin.world());
            lab.open_shell_of(FIRST_TERMINAL, client);
            effects.retain(|effect| !matches!(effect, Effect::Prompt(_)));
            effects.extend(lab.resume(FIRST_TERMINAL));
            effects
        })
    }

    /// Changes the lab, runs its program to its next prompt, and saves the lab.
    fn update_lab(
        &mut self,
        act: impl FnOnce(&mut Lab) -> Vec<Effect>,
    ) -> Result<Vec<Effect>, Failure> {
        let mut lab = self.lab.borrow_mut();
        let (at, now, pace) = (self.at, self.clock.now(), self.clock.pace());
        let act = |lab: &mut Lab| {
            let before = lab.world().clock.max(now);
            let effects = act(lab);
            let effects = run_until_idle(lab, at, effects, pace);
            (effects, micros_elapsed(lab, before))
        };
        let (effects, passed) = match &mut self.storage {
            Storage::World(handle) => handle.update(&mut lab, |lab| Ok(act(lab)))?,
            Storage::Lab { lock, .. } => {
                let outcome = act(&mut lab);
                lock.as_ref()
                    .map_or(Ok(()), |lock| lock.save_lab(&lab.save()))?;
                outcome
            }
        };
        // The time that the servers have taken passes before their answers are shown.
        self.signal = self.keyboard.sleep(pace.real_duration(passed));
        self.clock.set(lab.world().clock);
        Ok(effects)
    }

    fn open_lesson(&mut self) {
        print_notices(
            &self
                .coach
                .opening(&self.lab.borrow(), self.at, screen::prose_width()),
        );
    }

    fn print(&mut self, effects: &[Effect]) -> Result<Waiting, Failure> {
        let width = screen::prose_width();
        let Self {
            lab,
            at,
            coach,
            screen,
            ..
        } = self;
        let waiting = screen.print_effects(effects, |effect| {
            if let Effect::Coach(id) = effect {
                print_notices(&coach::note(&lab.borrow(), *at, id, width));
            }
        })?;
        print_notices(&coach.after_input(&lab.borrow(), *at, width));
        if let Some(Effect::Edit(editing)) = effects.last() {
            let effects = self.edit(editing.clone())?;
            return self.print(&effects);
        }
        Ok(waiting)
    }
}

fn print_notices(lines: &[String]) {
    screen::print_notice(&lines.join("\n"));
}

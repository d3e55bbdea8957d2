//! The emulated shell, which connects the real terminal to a lab.
//!
//! [`start`] opens the lab, and [`input`] runs the loop that drives it. This file holds the state
//! that the submodules share.

mod commands;
mod editing;
mod input;
mod leaving;
mod output;
mod start;
mod storage;
mod terminals;

use std::{
    cell::{Ref, RefCell},
    rc::Rc,
};

use dojo_cluster::assets::Certificates;
use dojo_lab::{FIRST_TERMINAL, Lab, TerminalId};
use dojo_store::lab_clock::{LabClock, Pace};
use dojo_view::paste::WaitingLines;

use self::storage::Storage;
pub(crate) use self::{commands::COMMANDS, start::run};
use super::coach::Coach;
use crate::{
    args::environment,
    failure::Failure,
    terminal::{
        editor::LineEditor,
        keyboard::{Keyboard, KeyboardInput},
        screen::Screen,
    },
};

/// Connects standard input and output to one of the lab's terminals at a time.
struct Shell<'a> {
    lab: Rc<RefCell<Lab>>,
    /// The simulated terminal that receives input. `:terminal` switches it.
    terminal: TerminalId,
    keyboard: Keyboard,
    screen: Screen,
    /// Whether stdin and stdout are both terminals.
    is_interactive: bool,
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
            is_interactive,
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

    fn lab(&self) -> Ref<'_, Lab> {
        self.lab.borrow()
    }
}

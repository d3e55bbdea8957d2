//! The actions that components and hooks dispatch to the lab page's reducer.

use std::rc::Rc;

use dojo_cluster::assets::Certificates;
use dojo_lab::{Input, TerminalId};

use super::panel::PanelChange;

/// An [`Action`] tagged with its dispatch time and target terminal.
#[derive(Clone, Debug)]
pub struct TimedAction {
    /// When the action was dispatched, in microseconds since the page was opened.
    pub micros: u64,
    /// The target terminal. Actions that aren't specific to a terminal ignore it.
    pub terminal: TerminalId,
    /// The requested change to the model.
    pub action: Action,
}

/// A request to change the lab page's [`Model`](super::Model).
#[derive(Clone, Debug)]
pub enum Action {
    /// Queues lines for the terminal. Each one is submitted as soon as there's a prompt. An item
    /// that has line breaks is entered as one paste.
    Submit(Vec<String>),
    /// Sends Ctrl-C. Holds the unfinished line, which stays on the screen before `^C`.
    Interrupt(String),
    /// Discards the pasted lines that are waiting for a shell in the terminal.
    DiscardPaste,
    /// Passes an input, such as Ctrl-D or a cryptographic job's result, to the lab. Typed lines use
    /// `Submit` instead.
    Input(Input),
    /// Advances the lab's clock to the earliest timer and wakes every program that's due then.
    Wake,
    /// Reports that the web worker failed. Pending cryptographic jobs will be retried.
    JobsFailed,
    /// Undoes or redoes commands. Holds the number of commands: negative to undo, positive to redo.
    UndoRedo(i32),
    /// Clears the terminal's screen without changing the lab.
    ClearScreen,
    /// Recalls the previous line from the command history. The string is the input field's current
    /// text.
    RecallOlder(String),
    /// Recalls the next line from the command history.
    RecallNewer,
    /// Puts text in the terminal's input field without submitting it.
    Fill(String),
    /// Puts lines in the terminal's input field one at a time. Each appears after the learner has
    /// entered the one before it.
    Insert(Vec<String>),
    /// Stores the editor's unsaved text while a program such as `vim` has a file open.
    Draft(String),
    /// Opens a new terminal and switches to it.
    OpenTerminal,
    /// Switches to the action's target terminal (see `TimedAction`).
    ShowTerminal,
    /// Closes the action's target terminal (see `TimedAction`). The first terminal can't be closed.
    CloseTerminal,
    /// Reports that the lesson pane is showing this question, so it can be answered at a prompt.
    OpenQuestion(Rc<dojo_lesson::Question>),
    /// Reports that the lesson pane has stopped showing this question.
    CloseQuestion(Rc<dojo_lesson::Question>),
    /// Opens the optional step that a completed lesson offers.
    AcceptOffer,
    /// Reveals the next hint.
    Hint,
    /// Checks the current step at the learner's request, and shows what's still missing.
    Check,
    /// Starts typing the current step's solution for the learner.
    StartDemonstration,
    /// Submits the line that the demonstration has finished typing. The value is the line's
    /// sequence number, which lets the reducer ignore stale actions.
    SubmitDemonstratedLine(u64),
    /// Cancels the demonstration, if one is running or paused.
    StopDemonstration,
    /// Shows a notice with fixed text.
    Notify(&'static str),
    /// Shows a notice with text that was built at run time.
    NotifyOwned(String),
    /// Shows a warning about a problem outside the lab, such as a storage failure. The warning
    /// stays until it's dismissed.
    Warn(String),
    /// Removes the warning with this text, because its problem is over.
    Withdraw(String),
    /// Reports that another browser tab has saved this lab, so this tab has stopped saving.
    OtherTabTookOver,
    /// Keeps this browser tab's version of the lab and resumes saving it.
    TakeOver,
    /// Dismisses a notice, warning, or coach note. Holds the note's ID.
    Dismiss(u64),
    /// Gives the lab the HSM certificates once they've been fetched.
    SetCertificates(Rc<Certificates>),
    /// Changes what the cluster panel shows.
    Panel(PanelChange),
}

impl Action {
    /// Returns `true` if this action means that the learner has taken control, for example by
    /// submitting a line. Such an action stops any running demonstration. Actions for timers,
    /// hints, and notes don't count.
    pub fn is_learner_action(&self) -> bool {
        !matches!(
            self,
            Self::Wake
                | Self::JobsFailed
                | Self::Input(Input::Job(..) | Input::WaitUntil(_))
                | Self::ClearScreen
                | Self::OpenQuestion(_)
                | Self::CloseQuestion(_)
                | Self::Hint
                | Self::Check
                | Self::SubmitDemonstratedLine(_)
                | Self::Notify(_)
                | Self::NotifyOwned(_)
                | Self::Warn(_)
                | Self::Withdraw(_)
                | Self::Dismiss(_)
                | Self::SetCertificates(_)
                | Self::Panel(_)
        )
    }
}

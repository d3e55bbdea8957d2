//! Collects and restores what the learner has typed that isn't part of the lab: waiting lines, a
//! file's draft, and the command history on Windows.
//!
//! Input that no program has read is stored only if it can't be a password. Its record names the
//! lab's clock, so a line never runs twice.

use std::collections::VecDeque;

use dojo_base::text::pluralize;
use dojo_lab::{Lab, TerminalId};
use dojo_machine::{Flavour, MachineId};
use dojo_view::paste::WaitingLines;
use serde::{Deserialize, Serialize};

use super::{
    Model, Terminal,
    panel::{PanelChange, PanelTab},
    terminal::HistoryKey,
};

/// The most lines of one paste or block to store. Every save checks each of them for a password.
const STORED_LINES_MAX: usize = 500;

/// How many of a Windows shell's latest commands to keep.
const HISTORY_MAX: usize = 100;

/// What ends a line that continues on the next, in Bash, Command Prompt, and PowerShell.
const CONTINUATIONS: [&str; 3] = ["\\\n", "^\n", "`\n"];

/// A model's unfinished input. Call [`Unfinished::without_passwords`] before storing it.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Unfinished {
    terminals: Vec<TerminalInput>,
    file: Option<FileDraft>,
}

#[derive(Serialize, Deserialize)]
struct TerminalInput {
    id: TerminalId,
    /// Never stored, because any of these lines could be the answer to a hidden prompt.
    #[serde(skip)]
    type_ahead: VecDeque<String>,
    pasted: WaitingLines,
    inserted: Option<String>,
    to_insert: VecDeque<String>,
    /// Bash keeps its history in the lab, so this has only the Windows shells' commands.
    history: Vec<(MachineId, String)>,
}

#[derive(Serialize, Deserialize)]
struct FileDraft {
    machine: MachineId,
    path: String,
    text: String,
    #[serde(default)]
    base: Option<String>,
}

impl Unfinished {
    /// Leaves out whatever could include a password. A paste or block is left out as a whole,
    /// because its other lines may depend on the missing one. Returns `None` if nothing remains.
    pub(crate) fn without_passwords(mut self, lab: &Lab) -> Option<Self> {
        for input in &mut self.terminals {
            let is_safe = |lines: Vec<&str>| is_safe_to_store(lab, input.id, &lines);
            // A learner may paste a command together with the answers to its prompts.
            input.pasted.retain(|lines| {
                let lines: Vec<_> = lines.iter().map(String::as_str).collect();
                !lab.possible_answers(&lines.join("\n")).contains(&true) && is_safe(lines)
            });
            input
                .history
                .retain(|(_, command)| is_safe(command.lines().collect()));
            let block = input.inserted.iter().chain(&input.to_insert);
            if !is_safe(block.map(String::as_str).collect()) {
                input.inserted = None;
                input.to_insert.clear();
            }
        }
        self.terminals.retain(|input| {
            input.pasted.count() > 0
                || input.inserted.is_some()
                || !input.to_insert.is_empty()
                || !input.history.is_empty()
        });
        (self.file.is_some() || !self.terminals.is_empty()).then_some(self)
    }
}

fn is_safe_to_store(lab: &Lab, terminal: TerminalId, lines: &[&str]) -> bool {
    if lines.len() > STORED_LINES_MAX {
        return false;
    }
    // An option and its password can be on different lines.
    let commands = CONTINUATIONS
        .iter()
        .fold(lines.join("\n"), |text, ending| text.replace(ending, ""));
    let readings = lines.iter().copied().chain(commands.lines());
    // A here-document's answers are found only in the whole command.
    let mut readings = readings.chain([commands.as_str()]);
    !readings.any(|line| lab.may_hold_password(terminal, line))
}

fn shell_history(machine: MachineId) -> HistoryKey {
    ("shell", machine == MachineId::Instance)
}

impl Model {
    pub(crate) fn unfinished(&self) -> Unfinished {
        let terminals = self.terminals.iter().map(|terminal| TerminalInput {
            id: terminal.id,
            type_ahead: (terminal.queued.iter())
                .chain(self.pending_text(terminal.id))
                .cloned()
                .collect(),
            pasted: terminal.waiting_lines.clone(),
            inserted: terminal.inserted_line.clone(),
            to_insert: terminal.lines_to_insert.clone(),
            history: self.windows_history(terminal),
        });
        let panel = &self.panel;
        let draft = panel.files_machine.zip(panel.files_draft.clone());
        Unfinished {
            terminals: terminals.collect(),
            file: draft.map(|(machine, text)| FileDraft {
                machine,
                path: panel.files_open.clone(),
                text,
                base: panel.files_base.clone(),
            }),
        }
    }

    fn windows_history(&self, terminal: &Terminal) -> Vec<(MachineId, String)> {
        let mut history = Vec::new();
        for machine in [MachineId::Laptop, MachineId::Instance] {
            if self.lab.world().machine(machine).flavour == Flavour::Windows {
                let lines = terminal.history_of(shell_history(machine)).lines();
                let latest = &lines[lines.len().saturating_sub(HISTORY_MAX)..];
                history.extend(latest.iter().map(|line| (machine, line.clone())));
            }
        }
        history
    }

    /// Puts `unfinished` back in a model that has just been opened.
    pub(crate) fn restore_unfinished(&mut self, unfinished: Unfinished) {
        for mut input in unfinished.terminals {
            let id = input.id;
            // A record that was edited by hand can have an empty paste, which would never finish.
            input.pasted.retain(|lines| !lines.is_empty());
            self.with_terminal(id, |terminal| {
                terminal.queued = input.type_ahead;
                terminal.waiting_lines = input.pasted;
                if let Some(line) = input.inserted {
                    terminal.insert(vec![line]);
                }
                terminal.lines_to_insert = input.to_insert;
                for (machine, command) in &input.history {
                    terminal.select_history(shell_history(*machine));
                    terminal.history_mut().submit(command);
                }
            });
            self.sync_history(id);
        }

        if let Some(FileDraft {
            machine,
            path,
            text,
            base,
        }) = unfinished.file
        {
            for change in [
                PanelChange::Tab(PanelTab::Files),
                PanelChange::OpenFile(machine, path),
                PanelChange::EditFile(true),
                PanelChange::FileDraft(text, base),
            ] {
                self.panel.apply(change);
            }
        }
    }

    /// Says in a terminal that `count` of its lines couldn't be restored.
    pub(crate) fn report_discarded(&mut self, id: TerminalId, count: usize) {
        let message = format!(
            "Discarded {} that hadn't run yet. Input that could include a password isn't saved.",
            pluralize(count, "line")
        );
        self.add_notice(id, &message);
        self.change_count += 1;
    }
}

//! The cluster panel's UI state, which lives in the model so that it survives switching tabs.

use dojo_lab::{Lab, course::SHELL_BASICS};
use dojo_machine::MachineId;

use crate::web::ui::Feedback;

/// A tab in the cluster panel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PanelTab {
    /// The Diagram tab, which shows the machines, the network, and the HSMs.
    #[default]
    Diagram,
    /// The Trust tab, which shows the chain of trust from the learner's CA to the client.
    Trust,
    /// The Users tab, which lists the HSM users.
    Users,
    /// The Keys tab, which lists the keys stored on the HSMs.
    Keys,
    /// The Audit log tab, which shows the HSMs' audit records.
    Audit,
    /// The Files tab, where the learner can view and edit files on the simulated machines.
    Files,
    /// The Commands tab, a reference for the lab's tools.
    Commands,
    /// The Review tab, which shows the production readiness review.
    Review,
    /// The Faults tab, which has controls for simulating HSM faults.
    Faults,
}

impl PanelTab {
    /// Every tab, in display order.
    pub const ALL: [Self; 9] = [
        Self::Diagram,
        Self::Trust,
        Self::Users,
        Self::Keys,
        Self::Audit,
        Self::Files,
        Self::Commands,
        Self::Review,
        Self::Faults,
    ];

    /// Returns the tab that's most useful at the start of `lab`.
    pub fn initial(lab: &Lab) -> Self {
        let Some(lesson) = lab.lesson() else {
            return (lab.world().import.as_ref()).map_or(Self::Diagram, |_| Self::Review);
        };
        let tab = match lesson.featured_view.as_deref() {
            Some("audit") => Self::Audit,
            Some("trust") if Self::offers_trust(lab) => Self::Trust,
            Some(_) => Self::Diagram,
            None if lab.start().preset.is_for_key_management() => Self::Keys,
            None if lesson.id == SHELL_BASICS => Self::Files,
            None => Self::Users,
        };
        if lab.conceals(tab.view_name()) {
            Self::Commands
        } else {
            tab
        }
    }

    /// Returns `true` if `lab` starts before its cluster is active and allows guidance.
    pub(crate) fn offers_trust(lab: &Lab) -> bool {
        lab.start().preset.needs_setup() && !lab.is_exam() && !lab.is_unaided()
    }

    /// Returns the name that lessons use for the tab, such as `picture` for the diagram.
    pub(crate) const fn view_name(self) -> &'static str {
        match self {
            // The chain of trust could give away the same answers as the diagram.
            Self::Diagram | Self::Trust => "picture",
            _ => self.id(),
        }
    }

    /// Returns the stable name used in the tab's element IDs, such as `users` in `tab-users`.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Diagram => "diagram",
            Self::Trust => "trust",
            Self::Users => "users",
            Self::Keys => "keys",
            Self::Audit => "audit",
            Self::Files => "files",
            Self::Commands => "commands",
            Self::Review => "review",
            Self::Faults => "faults",
        }
    }
}

/// The cluster panel's selections, filters, and search text. Only a file's draft is saved.
#[derive(Clone, Debug, Default)]
pub struct PanelState {
    /// The tab that the cluster panel is showing.
    pub tab: PanelTab,
    /// Whether the panel is expanded to take more of the page's height.
    pub expanded: bool,
    /// How many extra pages of rows the learner has requested in the selected tab.
    pub extra_pages: usize,
    /// The panel's status message. It's cleared by the next [`PanelChange`].
    pub status: Option<Feedback>,
    /// The search text for each tab, indexed by [`PanelTab`].
    searches: [String; PanelTab::ALL.len()],
    /// The selection in the Commands tab, as `(selected tool, program running at the time)`. It
    /// applies only while that program is running.
    pub commands_tool: Option<(&'static str, &'static str)>,
    /// The index of the HSM whose audit log is shown, or `None` for all HSMs.
    pub audit_hsm: Option<usize>,
    /// Whether the Audit log tab shows only failed operations.
    pub audit_failed_only: bool,
    /// Whether the learner has turned off auto-scroll in the Audit log tab.
    pub audit_follow_off: bool,
    /// The machine selected in the Files tab, or `None` if the learner hasn't picked one.
    pub files_machine: Option<MachineId>,
    /// The path of the file that's open in the Files tab, or an empty string if there is none.
    pub files_open: String,
    /// Whether the Files tab shows the open file in the editor instead of the viewer.
    pub files_editing: bool,
    /// The text in that editor, once the learner has changed it.
    pub files_draft: Option<String>,
    /// The digest of the file that the draft began from. A draft from 0.3.0 doesn't have one.
    pub files_base: Option<String>,
}

/// An update to the cluster panel's [`PanelState`].
#[derive(Clone, Debug)]
pub enum PanelChange {
    /// Switches to a tab.
    Tab(PanelTab),
    /// Expands (`true`) or shrinks (`false`) the panel.
    Expand(bool),
    /// Sets the selected tab's search text.
    Search(String),
    /// Shows the next batch of rows in the selected tab.
    More,
    /// Filters the audit log to the HSM at this index. `None` shows all HSMs.
    AuditHsm(Option<usize>),
    /// Switches the Audit log tab between showing only failed operations and showing all of them.
    ToggleAuditFailedOnly,
    /// Turns automatic scrolling to new audit records on or off.
    ToggleAuditFollow,
    /// Selects which tool the Commands tab shows. Holds `(tool, running program)`. The selection
    /// applies only while that program is running.
    CommandsTool(&'static str, &'static str),
    /// Switches the Files tab to the given machine and closes any open file.
    FilesMachine(MachineId),
    /// Opens a file in the Files tab. Holds `(machine, path)`. An empty path closes the open file.
    OpenFile(MachineId, String),
    /// Starts (`true`) or stops (`false`) editing the open file.
    EditFile(bool),
    /// Keeps the text in the open file's editor, without changing the file. Holds
    /// `(text, digest of the file)`.
    FileDraft(String, Option<String>),
    /// Shows a status message in the cluster panel until the next `PanelChange`.
    Status(Feedback),
}

impl PanelState {
    /// Returns a tab's search text, which is empty if the tab has no search field.
    pub fn search(&self, tab: PanelTab) -> &str {
        &self.searches[tab as usize]
    }

    /// Applies a change and clears the previous status message.
    pub fn apply(&mut self, change: PanelChange) {
        self.status = None;
        match change {
            PanelChange::Tab(tab) => {
                self.tab = tab;
                self.extra_pages = 0;
            }
            PanelChange::Expand(expanded) => self.expanded = expanded,
            PanelChange::Search(text) => {
                self.searches[self.tab as usize] = text;
                self.extra_pages = 0;
            }
            PanelChange::More => self.extra_pages += 1,
            PanelChange::AuditHsm(index) => self.audit_hsm = index,
            PanelChange::ToggleAuditFailedOnly => self.audit_failed_only = !self.audit_failed_only,
            PanelChange::ToggleAuditFollow => self.audit_follow_off = !self.audit_follow_off,
            PanelChange::CommandsTool(tool, program) => self.commands_tool = Some((tool, program)),
            PanelChange::FilesMachine(machine) => {
                self.files_machine = Some(machine);
                self.set_editing(false);
                self.files_open.clear();
            }
            PanelChange::OpenFile(machine, path) => {
                // Select the machine explicitly so that the file stays open if the terminal later
                // connects to the other machine.
                self.files_machine = Some(machine);
                self.files_open = path;
                self.set_editing(false);
            }
            PanelChange::EditFile(editing) => self.set_editing(editing),
            PanelChange::FileDraft(text, base) => {
                if self.files_draft.replace(text).is_none() {
                    self.files_base = base;
                }
            }
            PanelChange::Status(feedback) => self.status = Some(feedback),
        }
    }

    fn set_editing(&mut self, editing: bool) {
        self.files_editing = editing;
        self.files_draft = None;
        self.files_base = None;
    }
}

//! The kinds of document, which differ in who runs the commands.

use dojo_base::record::Operator;
use dojo_machine::Flavour;

use super::{Form, Step, Target, vocabulary};

/// What kind of document is being rehearsed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Source {
    /// Instructions that a person follows.
    #[default]
    Runbook,
    /// Nothing but commands, which a person types because some are for a tool's prompt.
    CommandList,
    /// A batch file or a PowerShell script.
    WindowsScript,
    /// A script that Bash runs as a file. It can take arguments and run as root.
    BashScript,
}

impl Source {
    pub(super) fn of(steps: &[Step]) -> Self {
        let commands = || steps.iter().flat_map(|step| &step.commands);
        let mut lines = steps.iter().flat_map(|step| step.code.lines());
        match steps.first().map(|step| step.form) {
            Some(Form::BashFile) => Self::BashScript,
            Some(Form::Script)
                if commands().any(|it| it.host == Some(Flavour::Windows))
                    && !commands().any(|it| matches!(it.target, Target::Tool(_)))
                    && lines.all(|line| vocabulary::prompted(line).is_none()) =>
            {
                Self::WindowsScript
            }
            Some(Form::Script) => Self::CommandList,
            _ => Self::Runbook,
        }
    }

    /// Returns how the document runs on `flavour`. Windows has no Bash.
    pub(crate) const fn on(self, flavour: Flavour) -> Self {
        match (self, flavour) {
            (Self::BashScript, Flavour::Windows) => Self::WindowsScript,
            _ => self,
        }
    }

    pub(crate) const fn operator(self) -> Operator {
        match self {
            Self::Runbook | Self::CommandList => Operator::Person,
            Self::WindowsScript | Self::BashScript => Operator::Script,
        }
    }
}

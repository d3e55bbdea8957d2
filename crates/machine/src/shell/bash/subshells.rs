//! Starts the copies of the shell that run `(...)` and the stages of a pipeline.

use dojo_base::SIMULATOR;
use serde::{Deserialize, Serialize};

use super::{
    Expander, Shell, Version,
    recovery::is_nested_script,
    script::{Script, Step},
};
use crate::kernel::{
    context::{Launch, PipelineStage, ProgramContext},
    program::Program,
    streams::{Sink, Source, Streams},
};

/// What a subshell is running. Real Bash ends each kind a little differently.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SubshellKind {
    Parentheses,
    CommandSubstitution,
    ProcessSubstitution,
    /// A pipeline stage that's a program, built-in, or function.
    SimpleStage,
    /// A pipeline stage such as a loop or `{ ...; }`.
    CompoundStage,
}

impl Shell {
    pub(super) fn is_substitution(&self) -> bool {
        matches!(
            self.bash.subshell_kind,
            Some(SubshellKind::CommandSubstitution | SubshellKind::ProcessSubstitution)
        )
    }

    /// Returns `true` if the current command is itself a stage of a pipeline.
    pub(super) fn is_simple_stage(&self) -> bool {
        self.bash.subshell_kind == Some(SubshellKind::SimpleStage) && self.bash.frames.len() == 1
    }

    /// Returns `true` if this subshell is an `eval` or `source` command in a pipeline.
    pub(super) fn is_script_stage(&self) -> bool {
        self.bash.subshell_kind == Some(SubshellKind::SimpleStage)
            && self
                .bash
                .frames
                .iter()
                .skip(1)
                .find(|frame| !frame.script.is_empty())
                .is_some_and(is_nested_script)
    }

    /// Shows a warning if `return` is ending a subshell that real Bash would end differently. It
    /// still applies a `!`, and in 4.2, `<(return)` runs the rest of the script a second time.
    pub(super) fn warn_about_return_from_subshell(&mut self, context: &mut ProgramContext) {
        let [frame] = self.bash.frames.as_slice() else {
            return;
        };
        let might_differ = match self.bash.subshell_kind {
            Some(SubshellKind::Parentheses) => matches!(frame.script.last(), Some(Step::Not)),
            // On `eval return | cat`, Bash 5.2 crashes and 4.2 can rerun the rest of the script.
            Some(SubshellKind::SimpleStage) => true,
            Some(SubshellKind::ProcessSubstitution) => Version::of(context) == Version::V4_2,
            _ => false,
        };
        if might_differ {
            Expander::new(self, context).warn("return in this kind of subshell");
        }
    }

    /// Creates a pipeline stage that runs `script` in a subshell (a copy of this shell).
    pub(super) fn subshell(
        &self,
        kind: SubshellKind,
        script: Script,
        streams: Streams,
        version: Version,
    ) -> PipelineStage {
        let mut shell = self.clone();
        shell.bash.is_in_condition = self.is_status_tested();
        let is_starting_loop = matches!(
            self.bash.frames.last().and_then(super::Frame::last_step),
            Some(Step::For { .. })
        );
        shell.bash.is_in_parent_loop = (version == Version::V4_2 || self.bash.capture.is_some())
            && (self.is_in_loop(version) || is_starting_loop);
        if kind == SubshellKind::CommandSubstitution
            && !self.bash.has_named_option("inherit_errexit")
        {
            shell.bash.set_option('e', false);
            shell.bash.is_errexit_suspended = false;
        }
        shell.bash.subshell_kind = Some(kind);
        shell.bash.is_trap_list_approximate |= kind == SubshellKind::ProcessSubstitution
            || (kind == SubshellKind::CommandSubstitution && !self.bash.is_expanding_words);
        shell.bash.status_before_parent_trap = self
            .status_before_trap(|frame| frame.is_trap)
            .or(self.bash.status_before_parent_trap);
        shell.bash.become_subshell(script);
        if self.is_in_error_or_signal_trap() {
            shell.bash.traps.remove("ERR");
        }
        PipelineStage {
            program: Program::Shell(shell),
            arguments: Vec::new(),
            user: None,
            streams,
            variables: Vec::new(),
        }
    }

    pub(super) fn start_subshell(
        &mut self,
        script: Script,
        streams: Streams,
        context: &mut ProgramContext,
    ) {
        self.warn_about_merged_subshell(&script, context);
        let version = Version::of(context);
        let mut stage = self.subshell(SubshellKind::Parentheses, script, streams, version);
        if let Program::Shell(shell) = &mut stage.program
            && version == Version::V4_2
        {
            shell.bash.parent_traps.remove("EXIT");
        }
        context.launch = Some(Launch::Programs(vec![stage]));
    }

    pub(super) fn start_pipeline(&mut self, scripts: Vec<Script>, context: &mut ProgramContext) {
        let ends_with_subshell = scripts
            .last()
            .is_some_and(|last| matches!(**last, [Step::Subshell(..)]));
        if ends_with_subshell && self.has_error_trap() {
            context.console.not_simulated(format!(
                "{SIMULATOR} doesn't simulate how Bash repeats the ERR trap for a pipeline that \
                 ends with a subshell. The trap runs once."
            ));
        }

        let has_pipe_argument = self
            .bash
            .arguments
            .iter()
            .any(|it| context.pipes.find_path(it).is_some());
        if has_pipe_argument
            && self.bash.function_frame().is_some()
            && Version::of(context) == Version::V4_2
        {
            Expander::new(self, context)
                .warn("how a pipeline in Bash 4.2 closes its function's <(…) argument");
        }

        let count = scripts.len();
        let mut input = context.streams.input;
        let mut stages = Vec::with_capacity(count);
        for (index, script) in scripts.into_iter().enumerate() {
            let mut streams = Streams {
                input,
                ..context.streams.clone()
            };
            if index + 1 < count {
                let pipe = context.pipes.open_pipeline();
                streams.output = Sink::Pipe(pipe);
                input = Source::Pipe(pipe);
            }
            let kind = match *script {
                [Step::Command(_)] => SubshellKind::SimpleStage,
                _ => SubshellKind::CompoundStage,
            };
            stages.push(self.subshell(kind, script, streams, Version::of(context)));
        }
        context.launch = Some(Launch::Programs(stages));
    }
}

/// Records whether the substitution that `stage` runs is part of a condition.
pub(crate) fn set_substitution_tested(stage: &mut PipelineStage, is_tested: bool) {
    if let Program::Shell(shell) = &mut stage.program {
        shell.bash.is_in_condition = is_tested;
        shell.bash.is_in_tested_substitution = is_tested;
    }
}

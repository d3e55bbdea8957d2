//! Adds processes to a session and removes them when they exit.

use dojo_base::{
    console::{Console, Effect},
    event::ToolEvent,
};

use super::Session;
use crate::{
    World,
    kernel::{
        context::PipelineStage,
        output::PendingOutput,
        process::{PendingEvent, Process, ProcessId},
        program::Program,
        streams::{Source, Streams},
    },
    shell::Shell,
    system::{
        flavour::Flavour,
        greeting,
        machine::{Machine, MachineId},
    },
};

/// The maximum number of processes in a session, like `ulimit -u` on a real machine.
const PROCESSES_MAX: usize = 128;

impl Session {
    /// Starts a pipeline for `parent`. If that would exceed [`PROCESSES_MAX`], prints an error and
    /// returns `false`.
    pub(super) fn fork(
        &mut self,
        parent: ProcessId,
        stages: Vec<PipelineStage>,
        clear_env: bool,
        world: &mut dyn World,
        console: &mut Console,
    ) -> bool {
        if self.processes.0.len() + stages.len() > PROCESSES_MAX {
            self.with_context(parent, world, console, |_, context| {
                context.print_error_line("-bash: fork: retry: Resource temporarily unavailable");
            });
            return false;
        }
        let count = stages.len();
        self.start(Some(parent), stages, clear_env, world);
        if let Some(record) = console.record() {
            self.record_fork(parent, count, record);
        }
        true
    }

    /// Adds a process for each stage of a pipeline. The processes don't run until the scheduler
    /// delivers their start events.
    pub(super) fn start(
        &mut self,
        parent: Option<ProcessId>,
        stages: Vec<PipelineStage>,
        clear_env: bool,
        world: &dyn World,
    ) {
        let parent_user = parent.and_then(|parent| self.processes.get(parent)?.user.clone());
        let stage_count = stages.len();
        for (index, mut stage) in stages.into_iter().enumerate() {
            stage.program.load(world.extension());
            if let Program::Shell(shell) = &mut stage.program {
                shell.inherit(std::mem::take(&mut stage.variables), world);
                if shell.flavour() == Flavour::Linux
                    && let Some(outer) = parent.and_then(|id| self.processes.shell_of(id))
                {
                    self.shell_count = self.shell_count.wrapping_add(1);
                    shell.start_process(self.shell_count, outer);
                }
            }

            self.processes.0.push(Process {
                id: self.processes.next_id(),
                parent,
                program: stage.program,
                is_isolated: stage.user.is_some(),
                clear_env,
                user: stage.user.or_else(|| parent_user.clone()),
                streams: stage.streams,
                output: PendingOutput::default(),
                variables: stage.variables,
                pending_event: Some(PendingEvent::Started(stage.arguments)),
                is_last_stage: index + 1 == stage_count,
                background_pipe: None,
                was_interrupted: false,
            });
        }
    }

    /// Adds an interactive shell that's already at its prompt.
    pub(super) fn open_shell(&mut self, parent: Option<ProcessId>, machine: &Machine) {
        self.processes.0.push(Process {
            id: self.processes.next_id(),
            parent,
            program: Program::Shell(Shell::new(machine)),
            user: None,
            streams: Streams::default(),
            output: PendingOutput::default(),
            variables: Vec::new(),
            is_isolated: false,
            clear_env: false,
            pending_event: None,
            is_last_stage: true,
            background_pipe: None,
            was_interrupted: false,
        });
    }

    /// Prints the machine's login banner and opens a shell on it.
    pub(super) fn log_in(
        &mut self,
        parent: Option<ProcessId>,
        machine: MachineId,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        let now = world.now();
        greeting::print_login_banner(world.machine_mut(machine), now, console);
        console.report(ToolEvent::Connected);
        self.open_shell(parent, world.machine(machine));
    }

    /// Reports the exit status of process `id` if it's a script, or a tool that scripts are running.
    fn report_script_status(
        &self,
        id: ProcessId,
        status: i32,
        world: &dyn World,
        console: &mut Console,
    ) {
        let Some(Process { program, .. }) = self.processes.get(id) else {
            return;
        };
        if let Some(script) = program.as_shell().and_then(Shell::own_script) {
            let script = script.to_owned();
            console.report(ToolEvent::ScriptExited { script, status });
        } else if program.is_from(world.extension()) {
            let shells = self
                .processes
                .lineage(id)
                .filter_map(|process| process.program.as_shell());
            for script in shells.flat_map(Shell::running_scripts) {
                console.report(ToolEvent::ScriptRanTool {
                    script: script.to_owned(),
                    program: program.name(),
                    status,
                });
            }
        }
    }

    /// Removes a process that has exited and notifies its parent. If the process was the session's
    /// initial shell, starts a new shell in its place.
    pub(super) fn exit(
        &mut self,
        id: ProcessId,
        status: i32,
        world: &dyn World,
        console: &mut Console,
    ) {
        if let Some(record) = console.record() {
            record.enter(id);
            record.finish(0, status);
        }
        self.report_skipped_traps(id, console);
        self.report_script_status(id, status, world, console);
        self.discard_pending_output(id, world, console);
        let Some(process) = self.processes.remove(id) else {
            return;
        };

        if process.streams.input != Source::Terminal {
            console.report(ToolEvent::ScriptEnded {
                program: process.program.name(),
            });
        }
        if process.program.as_shell().is_some_and(Shell::is_login) {
            console.report(ToolEvent::Disconnected);
            if process.parent.is_some() {
                greeting::print_logout_message(world.machine(MachineId::Instance), console);
            }
        }

        if process.background_pipe.is_some() {
            return;
        }
        if let Some(parent) = process.parent {
            if process.is_last_stage {
                self.queue_event(parent, PendingEvent::ChildrenExited(status));
            } else {
                self.record_stage_status(&process, status, console);
            }
        } else {
            console.emit(Effect::Exit(status));
            self.processes = self
                .reopened(world)
                .map(|session| session.processes)
                .unwrap_or_default();
        }
    }
}

//! Builds the context that a process runs in: its machine, user, directory, and environment.

use dojo_base::{console::Console, saved::Value};

use super::Session;
use crate::{
    World,
    files::Path,
    kernel::{
        context::{ProgramContext, Variables},
        process::ProcessId,
        program::Program,
    },
    shell::{BashVersion, Shell},
    system::machine::MachineId,
};

pub(super) struct Location {
    pub machine: MachineId,
    pub user: String,
    pub directory: Path,
}

impl Session {
    /// Calls `f` with a process's program and context. Returns `None` if the process doesn't exist.
    pub(super) fn with_context<T>(
        &mut self,
        id: ProcessId,
        world: &mut dyn World,
        console: &mut Console,
        f: impl FnOnce(&mut Program, &mut ProgramContext) -> T,
    ) -> Option<T> {
        let index = self.processes.index(id)?;
        if let Some(record) = console.record() {
            record.enter(id);
        }
        let location = self.location(id, world);
        let (variables, derived) = self.variables(id, world);
        let version = BashVersion::on(world.machine(location.machine));

        // Move the streams and pipes into the context. They're moved back after `f` returns.
        let mut context = ProgramContext {
            world,
            console,
            session: self.number,
            program: self.processes.0[index].program.name(),
            machine: location.machine,
            user: location.user,
            directory: location.directory,
            shell_prefix: self
                .processes
                .shell_of(id)
                .map(|shell| shell.error_prefix(version))
                .unwrap_or_default(),
            shell_process_ids: self
                .processes
                .iter()
                .filter_map(|process| process.program.as_shell())
                .map(Shell::process_id)
                .collect(),
            ancestor_streams: self
                .processes
                .lineage(id)
                .skip(1)
                .map(|process| process.streams.clone())
                .collect(),
            streams: std::mem::take(&mut self.processes.0[index].streams),
            output: std::mem::take(&mut self.processes.0[index].output),
            written_pipes: Vec::new(),
            pipes_with_writers: self
                .pipes
                .open_ids()
                .filter(|pipe| self.processes.has_writer(*pipe))
                .collect(),
            pipes: std::mem::take(&mut self.pipes),
            variables,
            clear_env: self.processes.0[index].clear_env,
            has_listed_environment: self.has_listed_environment,
            derived,
            launch: None,
            background: Vec::new(),
            broken_pipe: false,
            disk_is_full: false,
            was_interrupted: self.processes.0[index].was_interrupted,
        };
        let process = &mut self.processes.0[index];
        let result = f(&mut process.program, &mut context);

        process.streams = context.streams;
        process.output = context.output;
        process.was_interrupted = context.was_interrupted;
        self.pipes = context.pipes;
        self.has_listed_environment = context.has_listed_environment;
        Some(result)
    }

    /// Returns a process's machine, user, and working directory.
    ///
    /// The machine and directory come from the nearest shell. A standalone program runs as root on
    /// the instance.
    pub(super) fn location(&self, id: ProcessId, world: &dyn World) -> Location {
        let Some(shell) = self.processes.shell_of(id) else {
            return Location {
                machine: MachineId::Instance,
                user: "root".to_owned(),
                directory: world.machine(MachineId::Instance).home.clone(),
            };
        };

        let machine = world.machine(shell.machine());
        let user = self
            .processes
            .get(id)
            .and_then(|process| process.user.clone());
        Location {
            machine: machine.id,
            user: user.unwrap_or_else(|| machine.user.clone()),
            directory: shell.directory().clone(),
        }
    }

    /// Returns a process's environment variables and the simulator state derived from them.
    ///
    /// The environment starts with the nearest shell's exported variables. Each process below that
    /// shell, down to process `id`, then adds its own variables.
    fn variables(&self, id: ProcessId, world: &dyn World) -> (Variables, Value) {
        let Some(shell) = self.processes.shell_of(id) else {
            return (Variables::new(), self.derived.clone());
        };
        let mut variables = shell.exported();
        let mut derived = shell.derived().clone();

        let mut overrides = Vec::new();
        for process in self.processes.lineage(id) {
            if process.program.as_shell().is_some() {
                break;
            }
            overrides.push(&process.variables);
            if process.is_isolated {
                variables.clear();
                derived = Value::default();
                break;
            }
        }

        for (name, value) in overrides.into_iter().rev().flatten() {
            world.variable_set(name, value, &mut derived);
            variables.insert(name.clone(), value.clone());
        }
        (variables, derived)
    }
}

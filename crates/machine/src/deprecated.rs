//! Former names of public items, kept so that existing programs still compile.
//!
//! Each submodule is re-exported from the module where its names were originally defined.

use dojo_base::{
    clock::LabTime,
    console::{Console, EditRequest},
    crypto::{Job, JobOutput},
    program::FileFailure,
    saved::Value,
};

use crate::{InstalledProgram, Session, World};

pub mod root {
    #[deprecated = "renamed to `ProgramCode`"]
    pub type Code = crate::ProgramCode;

    #[deprecated = "renamed to `InstalledProgram`"]
    pub type Installed = crate::InstalledProgram;
}

#[doc(hidden)]
impl Session {
    #[deprecated = "renamed to `standalone`"]
    pub fn alone(
        number: u32,
        program: &'static InstalledProgram,
        arguments: &[String],
        derived: Value,
        world: &mut dyn World,
        console: &mut Console,
    ) -> Self {
        Self::standalone(number, program, arguments, derived, world, console)
    }

    #[deprecated = "renamed to `store_draft`"]
    pub fn keep_draft(&mut self, text: String, world: &mut dyn World) {
        self.store_draft(text, world);
    }

    #[deprecated = "renamed to `deliver_file`"]
    pub fn file(
        &mut self,
        result: Result<Vec<u8>, FileFailure>,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        self.deliver_file(result, world, console);
    }

    #[deprecated = "renamed to `deliver_job_output`"]
    pub fn job(
        &mut self,
        job: &Job,
        output: JobOutput,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        self.deliver_job_output(job, output, world, console);
    }

    #[deprecated = "renamed to `is_standalone`"]
    pub fn has_no_shell(&self) -> bool {
        self.is_standalone()
    }

    #[deprecated = "renamed to `line_to_record`"]
    pub fn recorded(&self, line: &str, world: &dyn World) -> String {
        self.line_to_record(line, world)
    }

    #[deprecated = "renamed to `wake_time`"]
    pub fn due(&self, world: &dyn World) -> Option<LabTime> {
        self.wake_time(world)
    }

    #[deprecated = "renamed to `edit_request`"]
    pub fn editing(&self, world: &dyn World) -> Option<EditRequest> {
        self.edit_request(world)
    }

    #[deprecated = "renamed to `directory`"]
    pub fn folder(&self, world: &dyn World) -> Option<String> {
        self.directory(world)
    }
}

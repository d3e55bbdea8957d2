//! `service`: the legacy command for starting and stopping services, which forwards to `systemctl`
//! (`docs/reference/host.md` §10).

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, launch, run::SimpleProgram};

const USAGE: &str =
    "Usage: service < option > | --status-all | [ service_name [ command | --full-restart ] ]";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Service;

impl SimpleProgram for Service {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let [name, command, ..] = arguments else {
            context.print_error_line(USAGE);
            return 1;
        };

        let unit = format!("{name}.service");
        context.print_error_line(&format!("Redirecting to /bin/systemctl {command} {unit}"));
        let command_line = ["systemctl".to_owned(), command.clone(), unit];
        launch::start(&command_line, None, Vec::new(), context, |name, error| {
            format!("service: {name}: {}", error.message())
        })
    }
}

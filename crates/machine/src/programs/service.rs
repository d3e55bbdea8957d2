//! `service`: the older way to start and stop services. It passes everything on to `systemctl`
//! (`docs/reference/host.md` 10).

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, launch, run::SimpleProgram};

/// `service`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Service;

impl SimpleProgram for Service {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let [name, command, ..] = arguments else {
            context
                .error_line("Usage: service < option > | --status-all | [ service_name [ command | --full-restart ] ]");
            return 1;
        };
        let unit = format!("{name}.service");
        context.error_line(&format!("Redirecting to /bin/systemctl {command} {unit}"));
        let passed_on = ["systemctl".to_owned(), command.clone(), unit];
        launch::start(&passed_on, None, Vec::new(), context, |name, why| {
            format!("service: {name}: {}", why.words())
        })
    }
}

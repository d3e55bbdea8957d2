//! `hostname`: prints the machine's name or IP address (`docs/reference/host.md` §2).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Hostname;

impl SimpleProgram for Hostname {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('s', "short"),
            flag('f', "fqdn"),
            flag('i', "ip-address"),
            flag('I', "all-ip-addresses"),
        ];
        let options = match parse("hostname", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if !options.operands.is_empty() {
            if context.user == "root" {
                return context.report_unsupported("changing the hostname");
            }
            context.print_error_line("hostname: you must be root to change the host name");
            return 1;
        }

        let machine = context.machine();
        let line = if options.has('s') {
            machine.host_name.clone()
        } else if options.has('i') {
            machine.address.clone()
        } else if options.has('I') {
            format!("{} ", machine.address)
        } else {
            machine.full_host_name()
        };
        context.print_line(&line);
        0
    }
}

//! `unzip`: extracts the mock archives that come with the lab (`docs/reference/host.md` §7.6). Real
//! ZIP files aren't supported.

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        options::{flag, parse, value},
        wording,
    },
    system::archive,
};

const EXIT_NOT_FOUND: i32 = 9;
const EXIT_WRITE_ERROR: i32 = 50;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Unzip;

impl SimpleProgram for Unzip {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [flag('o', ""), flag('q', ""), flag('j', ""), value('d', "")];
        let options = match parse("unzip", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let [operand] = &options.operands[..] else {
            return context
                .report_unsupported("unzip with anything other than a single archive name");
        };

        let Some(file) = [operand.clone(), format!("{operand}.zip")]
            .into_iter()
            .find(|file| context.read(file).is_ok())
        else {
            context.print_error_line(&format!(
                "unzip:  cannot find or open {operand}, {operand}.zip or {operand}.ZIP."
            ));
            context.reject("unzip", Reason::NoSuchFile);
            return EXIT_NOT_FOUND;
        };
        let Some((name, text)) = archive::member(&file, context) else {
            return context.report_unsupported("unzip for archives that don't come with this lab");
        };

        let path = match options.get('d') {
            Some(directory) => format!("{}/{name}", directory.trim_end_matches('/')),
            None => name,
        };
        if !options.has('o') && context.read(&path).is_ok() {
            context.console.notice(format!(
                "Overwrote {path}. On a real machine, unzip would ask you first."
            ));
        }
        let (status, line) = match archive::unpack(&path, text, context) {
            Ok(()) => (0, format!("  inflating: {path}  ")),
            Err(error) => (
                EXIT_WRITE_ERROR,
                format!(
                    "error:  cannot create {path}\n        {}",
                    wording::linux_error(error)
                ),
            ),
        };
        if !options.has('q') {
            context.print_line(&format!("Archive:  {file}\n{line}"));
        }
        status
    }
}

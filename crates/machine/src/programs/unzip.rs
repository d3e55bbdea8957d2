//! `unzip`: unpacks an archive of the simulator (`docs/reference/host.md` 7.6).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        options::{flag, parse, value},
        wording,
    },
    system::archive,
};

/// `unzip`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Unzip;

impl SimpleProgram for Unzip {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [flag('o', ""), flag('q', ""), flag('j', ""), value('d', "")];
        let options = match parse("unzip", arguments, &known, "aCfLlnPptuvxZz", context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let [given] = &options.operands[..] else {
            return context
                .report_unsupported("unzip with anything other than a single archive name");
        };
        let Some(file) = [given.clone(), format!("{given}.zip")]
            .into_iter()
            .find(|file| context.read(file).is_ok())
        else {
            context.error_line(&format!(
                "unzip:  cannot find or open {given}, {given}.zip or {given}.ZIP."
            ));
            context.refuse("unzip", "no-such-file");
            return 9;
        };
        let Some((name, text)) = archive::member(&file, context) else {
            return context.report_unsupported("unzip for archives that don't come with this lab");
        };
        let path = options.get('d').map_or_else(
            || name.clone(),
            |folder| format!("{}/{name}", folder.trim_end_matches('/')),
        );
        if !options.has('o') && context.read(&path).is_ok() {
            context.console.notice(format!(
                "Overwrote {path}. On a real machine, unzip would ask you first."
            ));
        }
        let (status, line) = match archive::unpack(&path, text, context) {
            Ok(()) => (0, format!("  inflating: {path}  ")),
            Err(error) => (
                50,
                format!(
                    "error:  cannot create {path}\n        {}",
                    wording::linux(error)
                ),
            ),
        };
        if !options.has('q') {
            context.line(&format!("Archive:  {file}\n{line}"));
        }
        status
    }
}

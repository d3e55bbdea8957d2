//! `df`: how full the disk is. The disk is as large as what users of a machine may write.

use serde::{Deserialize, Serialize};

use crate::{
    files::QUOTA,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        options::{flag, parse},
        sizes::human,
        wording,
    },
};

/// Options that only the real one has.
const OTHERS: &str =
    "aBilmPtx all block-size exclude-type inodes local output portability total type";

/// `df`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Df;

impl SimpleProgram for Df {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
            flag('h', "human-readable"),
            flag('H', "si"),
            flag('k', ""),
            flag('T', "print-type"),
        ];
        let options = match parse("df", arguments, &known, OTHERS, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        for file in &options.operands {
            let path = context.resolve(file);
            if !path.parts().is_empty()
                && let Err(error) = context.files().find(&path, &context.user)
            {
                context.error_line(&format!("df: ‘{file}’: {}", wording::linux(error)));
                return 1;
            }
        }
        let used = context.files().used().min(QUOTA);
        let is_human = options.has('h') || options.has('H');
        let shown = |bytes: usize| {
            if is_human {
                human(bytes as u64)
            } else {
                bytes.div_ceil(1024).to_string()
            }
        };
        let (size, free, percent) = (
            shown(QUOTA),
            shown(QUOTA - used),
            (used * 100).div_ceil(QUOTA),
        );
        let titles = if is_human {
            ["Size", "Avail"]
        } else {
            ["1K-blocks", "Available"]
        };
        let (kind, kind_title) = if options.has('T') {
            (" xfs ", " Type")
        } else {
            ("", "")
        };
        let widths = titles.map(str::len).map(|width| width.max(5));
        let used = shown(used);
        context.line(&format!(
            "Filesystem    {kind_title} {:>3$} {:>5} {:>4$} Use% Mounted on",
            titles[0], "Used", titles[1], widths[0], widths[1],
        ));
        context.line(&format!(
            "/dev/xvda1    {kind} {size:>0$} {used:>5} {free:>1$} {percent:>3}% /",
            widths[0], widths[1]
        ));
        0
    }
}

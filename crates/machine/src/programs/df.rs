//! `df`: reports disk usage. The disk's size is the file system's [`QUOTA`].

use serde::{Deserialize, Serialize};

use crate::{
    files::QUOTA,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        options::{flag, parse},
        sizes::human_readable,
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Df;

impl SimpleProgram for Df {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('h', "human-readable"),
            flag('H', "si"),
            flag('k', ""),
            flag('T', "print-type"),
        ];
        let options = match parse("df", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };

        for file in &options.operands {
            if !context.is_root(file)
                && let Err(error) = context.find(file)
            {
                context.print_error_line(&format!("df: ‘{file}’: {}", wording::linux_error(error)));
                return 1;
            }
        }

        let is_human = options.has('h') || options.has('H');
        let format_size = |bytes: usize| {
            if is_human {
                human_readable(bytes as u64)
            } else {
                bytes.div_ceil(1024).to_string()
            }
        };
        let used_bytes = context.files().used_bytes().min(QUOTA);
        let size = format_size(QUOTA);
        let used = format_size(used_bytes);
        let free = format_size(QUOTA - used_bytes);
        let percent = (used_bytes * 100).div_ceil(QUOTA);

        let (size_heading, free_heading) = if is_human {
            ("Size", "Avail")
        } else {
            ("1K-blocks", "Available")
        };
        let (type_heading, fs_type) = if options.has('T') {
            (" Type", " xfs ")
        } else {
            ("", "")
        };
        let size_width = size_heading.len().max(5);
        let free_width = free_heading.len().max(5);

        context.print_line(&format!(
            "Filesystem    {type_heading} {size_heading:>size_width$} {:>5} \
             {free_heading:>free_width$} Use% Mounted on",
            "Used",
        ));
        context.print_line(&format!(
            "/dev/xvda1    {fs_type} {size:>size_width$} {used:>5} {free:>free_width$} \
             {percent:>3}% /"
        ));
        0
    }
}

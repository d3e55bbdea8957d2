//! `uname`: prints information about the kernel and hardware.

use dojo_base::versions::AmazonLinux;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Uname;

impl SimpleProgram for Uname {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('a', "all"),
            flag('s', "kernel-name"),
            flag('n', "nodename"),
            flag('r', "kernel-release"),
            flag('v', "kernel-version"),
            flag('m', "machine"),
            flag('p', "processor"),
            flag('i', "hardware-platform"),
            flag('o', "operating-system"),
        ];
        let options = match parse("uname", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };

        let host_name = context.machine().full_host_name();
        let (release, version) = match context.machine().era.versions().linux {
            AmazonLinux::V2 => (
                "5.10.178-162.673.amzn2.x86_64",
                "#1 SMP Mon Apr 24 23:34:06 UTC 2023",
            ),
            AmazonLinux::V2023 => (
                "6.1.163-186.299.amzn2023.x86_64",
                "#1 SMP PREEMPT_DYNAMIC Tue Feb 24 16:35:42 UTC 2026",
            ),
        };
        let fields = [
            ('s', "Linux"),
            ('n', &host_name),
            ('r', release),
            ('v', version),
            ('m', "x86_64"),
            ('p', "x86_64"),
            ('i', "x86_64"),
            ('o', "GNU/Linux"),
        ];

        let is_selected = |letter| {
            options.has('a')
                || options.has(letter)
                || (options.occurrences.is_empty() && letter == 's')
        };
        let selected: Vec<&str> = fields
            .iter()
            .filter(|(letter, _)| is_selected(*letter))
            .map(|(_, field)| *field)
            .collect();
        context.print_line(&selected.join(" "));
        0
    }
}

//! `rpm`: which packages are installed, and what they have brought.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse},
    system::packages::{Package, of_system},
};

/// `rpm`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Rpm;

impl SimpleProgram for Rpm {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [flag('q', "query"), flag('a', "all"), flag('l', "list")];
        let options = match parse("rpm", arguments, &known, "ceFhiKpRUvV", context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if !options.has('q') {
            return context.report_unsupported("rpm without -q");
        }
        let packages: Vec<Package> = context.packages().collect();
        let names = packages
            .iter()
            .map(|package| (package.name, package.full_name()));
        let of_system = of_system(context)
            .iter()
            .map(|(name, version)| (*name, format!("{name}-{version}.x86_64")));
        let installed: Vec<(&str, String)> = names.chain(of_system).collect();
        if options.has('a') {
            let is_meant = |name: &str| {
                let mut wanted = options
                    .operands
                    .iter()
                    .map(|pattern| pattern.trim_matches('*'));
                options.operands.is_empty() || wanted.any(|wanted| name.contains(wanted))
            };
            installed
                .iter()
                .filter(|(name, _)| is_meant(name))
                .for_each(|(_, full)| context.line(full));
            return 0;
        }
        if options.operands.is_empty() {
            context.error_line("rpm: no arguments given for query");
            return 1;
        }
        let mut missing = 0;
        for wanted in &options.operands {
            let Some((name, full)) = installed
                .iter()
                .find(|(name, full)| name == wanted || full == wanted)
            else {
                context.line(&format!("package {wanted} is not installed"));
                missing += 1;
                continue;
            };
            match packages
                .iter()
                .find(|package| package.name == *name)
                .filter(|_| options.has('l'))
            {
                Some(package) => {
                    for path in package.paths() {
                        let path = context.files().style().display(&path);
                        context.line(&path);
                    }
                }
                None => context.line(full),
            }
        }
        missing
    }
}

//! `rpm -q`: lists installed packages and their files. The other modes of `rpm` aren't simulated.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse},
    system::packages::{Package, preinstalled_packages},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Rpm;

impl SimpleProgram for Rpm {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [flag('q', "query"), flag('a', "all"), flag('l', "list")];
        let options = match parse("rpm", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if !options.has('q') {
            return context.report_unsupported("rpm without -q");
        }

        let packages: Vec<Package> = context.installed_packages().collect();
        let mut installed: Vec<(&str, String)> = packages
            .iter()
            .map(|package| (package.name, package.full_name()))
            .collect();
        for (name, version) in preinstalled_packages(context) {
            installed.push((name, format!("{name}-{version}.x86_64")));
        }

        if options.has('a') {
            for (name, full_name) in &installed {
                let matches = |pattern: &String| name.contains(pattern.trim_matches('*'));
                if options.operands.is_empty() || options.operands.iter().any(matches) {
                    context.print_line(full_name);
                }
            }
            return 0;
        }
        if options.operands.is_empty() {
            context.print_error_line("rpm: no arguments given for query");
            return 1;
        }

        // The exit status is the number of packages that aren't installed.
        let mut missing_count = 0;
        for query in &options.operands {
            let Some((name, full_name)) = installed
                .iter()
                .find(|(name, full_name)| name == query || full_name == query)
            else {
                context.print_line(&format!("package {query} is not installed"));
                missing_count += 1;
                continue;
            };
            if options.has('l')
                && let Some(package) = packages.iter().find(|package| package.name == *name)
            {
                for path in package.paths() {
                    let path = context.files().style().display(&path);
                    context.print_line(&path);
                }
            } else {
                context.print_line(full_name);
            }
        }
        missing_count
    }
}

//! `dnf`, which `yum` is on Amazon Linux 2023, too: installs the packages of the simulator, and removes them
//! (`docs/reference/host.md` 8.6).

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use super::yum::{ELSEWHERE, RULE};
use crate::{
    kernel::{
        context::ProgramContext,
        run::{Interactive, Run, View},
    },
    support::options::{flag, parse},
    system::packages::{Package, of_system},
};

/// `dnf`. It waits for an answer before it changes anything.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Dnf {
    removes: bool,
    /// The name of the package.
    package: String,
}

const NOTHING: &str = "Dependencies resolved.\nNothing to do.\nComplete!";

impl Interactive for Dnf {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Line(Prompt::answer("Is this ok [y/N]: "))
    }
}

impl Run for Dnf {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => self
                .begin(&arguments, context)
                .map_or_else(Outcome::Ended, |()| Outcome::Running),
            Event::Line(answer)
                if ["y", "yes"].contains(&answer.trim().to_ascii_lowercase().as_str()) =>
            {
                self.change(context);
                Outcome::Ended(0)
            }
            _ => Outcome::Ended(fail("Operation aborted.", context)),
        }
    }
}

fn fail(words: &str, context: &mut ProgramContext) -> i32 {
    context.error_line(words);
    1
}

impl Dnf {
    /// Finds out what the arguments ask for, and shows it. Returns the exit status where there is nothing to answer.
    fn begin(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let known = [flag('y', "assumeyes"), flag('q', "quiet")];
        let options = parse(
            "dnf",
            arguments,
            &known,
            "cCdeRvx allowerasing disablerepo enablerepo nogpgcheck",
            context,
        )?;
        let (command, names) = options
            .operands
            .split_first()
            .map_or(("", &[][..]), |(first, rest)| (first, rest));
        match (command, names) {
            ("install" | "localinstall", [_, ..]) | ("update" | "upgrade", []) => {}
            ("remove" | "erase", [_, ..]) => self.removes = true,
            _ => return Err(context.report_unsupported(format!("dnf {command}").trim_end())),
        }
        if context.user != "root" {
            context.refuse("dnf", "permission-denied");
            let words = "Error: This command has to be run with superuser privileges (under the root user on most systems).";
            return Err(fail(words, context));
        }
        let found = names
            .iter()
            .map(|name| self.find(name, context))
            .collect::<Result<Vec<_>, _>>()?;
        // The simulator has one package for this system.
        let Some(package) = found.into_iter().flatten().next() else {
            context.line(NOTHING);
            return Err(0);
        };
        let (title, verb, source) = if self.removes {
            ("Removing", "Remove ", "@@commandline")
        } else {
            ("Installing", "Install", "@commandline")
        };
        let row = |[name, arch, version, source, size]: [&str; 5]| {
            format!(" {name:<18}{arch:<12}{version:<24}{source:<19}{size:>6}")
        };
        let (titles, row) = (
            row(["Package", "Arch", "Version", "Repository", "Size"]),
            row([package.name, "x86_64", package.version, source, "1.9 M"]),
        );
        let size = if self.removes {
            "Freed space: 5.9 M"
        } else {
            "Total size: 1.9 M\nInstalled size: 5.9 M"
        };
        context.line(&format!(
            "Dependencies resolved.\n{RULE}\n{titles}\n{RULE}\n{title}:\n{row}\n\nTransaction Summary\n{RULE}\n{verb}  1 Package\n\n{size}"
        ));
        package.name.clone_into(&mut self.package);
        if options.has('y') {
            self.change(context);
            return Err(0);
        }
        Ok(())
    }

    /// Returns the package that a word names; `None` where there is nothing to do for it.
    fn find(&self, name: &str, context: &mut ProgramContext) -> Result<Option<Package>, i32> {
        if self.removes {
            let package = context.packages().find(|package| package.name == name);
            if package.is_none() {
                context.line(&format!(
                    "No match for argument: {name}\nNo packages marked for removal."
                ));
            }
            return Ok(package);
        }
        if ELSEWHERE
            .split_ascii_whitespace()
            .any(|known| known == name)
        {
            return Err(context.report_unsupported(&format!("dnf install {name}")));
        }
        let entry = context.files().find(&context.resolve(name), "root").ok();
        let package =
            Package::at(name, context).or_else(|| Package::in_file(&entry?.contents, context));
        let full = match (
            package,
            of_system(context).iter().find(|(known, _)| *known == name),
        ) {
            (Some(package), _) if context.packages().all(|installed| installed != package) => {
                return Ok(Some(package));
            }
            (Some(package), _) => package.full_name(),
            (None, Some((_, version))) => format!("{name}-{version}.x86_64"),
            (None, None) if name.ends_with(".rpm") => {
                context.refuse("dnf", "no-such-file");
                return Err(fail(
                    &format!("Can not load RPM file: {name}.\nCould not open: {name}"),
                    context,
                ));
            }
            (None, None) => {
                context.refuse("dnf", "no-such-package");
                return Err(fail(
                    &format!(
                        "No match for argument: {name}\nError: Unable to find a match: {name}"
                    ),
                    context,
                ));
            }
        };
        context.line(&format!("Package {full} is already installed."));
        Ok(None)
    }

    /// Does what was answered with yes.
    fn change(&self, context: &mut ProgramContext) {
        let Some(package) = Package::named(&self.package, context) else {
            return;
        };
        let (full, now) = (package.full_name(), context.now());
        let (first, doing, done) = if self.removes {
            ("", "Erasing", "Removed")
        } else {
            ("Downloading Packages:\n", "Installing", "Installed")
        };
        let steps = [("Preparing", ""), (doing, &full), ("Verifying", &full)];
        let steps: String = steps
            .iter()
            .map(|(step, name)| format!("  {step:<17}: {name:<55}1/1 \n"))
            .collect();
        context.line(&format!(
            "{first}Running transaction check\nTransaction check succeeded.\nRunning transaction test\nTransaction test succeeded.\nRunning transaction\n{steps}\n{done}:\n  {full:<78}\n\nComplete!"
        ));
        let machine = context.world.machine_mut(context.machine);
        if self.removes {
            machine.uninstall(package)
        } else {
            machine.install(package, now)
        }
    }
}

//! `dnf`: installs, upgrades, and removes the simulator's packages on Amazon Linux 2023, where
//! `yum` is an alias for it (`docs/reference/host.md` §8.6).

use std::fmt::Write;

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

use super::yum::{HORIZONTAL_RULE, PACKAGE_SIZE_TENTHS_MB, UNSUPPORTED_PACKAGES, is_yes};
use crate::{
    kernel::{
        context::ProgramContext,
        run::{Interactive, Run, View},
    },
    support::options::{flag, parse},
    system::{
        internet,
        packages::{Package, preinstalled_packages},
    },
};

/// A `dnf` transaction that's waiting for the user's confirmation.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Dnf {
    removes: bool,
    /// The names of the packages to install or remove, separated by spaces.
    #[serde(rename = "package")]
    packages: String,
}

/// What a transaction does to a package.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    Install,
    Upgrade,
    Downgrade,
    Remove,
}

impl Change {
    /// Returns the words for the plan's heading, its summary, the progress lines, and the result.
    const fn words(self) -> [&'static str; 4] {
        match self {
            Self::Install => ["Installing", "Install", "Installing", "Installed"],
            Self::Upgrade => ["Upgrading", "Upgrade", "Upgrading", "Upgraded"],
            Self::Downgrade => ["Downgrading", "Downgrade", "Downgrading", "Downgraded"],
            Self::Remove => ["Removing", "Remove ", "Erasing", "Removed"],
        }
    }
}

/// The download size reported for every package, in tenths of a megabyte.
const DOWNLOAD_SIZE_TENTHS_MB: usize = 19;

const NO_DOWNGRADE: &str = "Error: No packages marked for downgrade.";
const NOTHING_TO_DO: &str = "Dependencies resolved.\nNothing to do.\nComplete!";

impl Interactive for Dnf {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Line(Prompt::answer("Is this ok [y/N]: "))
    }
}

impl Run for Dnf {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.start(&arguments, context) {
                Ok(()) => Outcome::Running,
                Err(status) => Outcome::Exited(status),
            },
            Event::Line(answer) if is_yes(&answer) => {
                self.run_transaction(context);
                Outcome::Exited(0)
            }
            _ => Outcome::Exited(fail("Operation aborted.", context)),
        }
    }
}

fn fail(message: &str, context: &mut ProgramContext) -> i32 {
    context.print_error_line(message);
    1
}

/// Stops `upgrade` or `downgrade` from doing anything else. The error is the exit status.
fn check_direction(
    command: &str,
    change: Change,
    name: &str,
    context: &mut ProgramContext,
) -> Result<(), i32> {
    let message = match (command, change) {
        ("update" | "upgrade", Change::Downgrade) => {
            context.print_error_line(&format!(
                "The same or higher version of {name} is already installed, cannot update it."
            ));
            context.print_line(NOTHING_TO_DO);
            return Err(0);
        }
        ("update" | "upgrade", Change::Install) => format!(
            "Package {name} not installed, cannot update it.\nError: No packages marked for upgrade."
        ),
        ("downgrade", Change::Install) => {
            format!("Package {name} not installed, cannot downgrade it.\n{NO_DOWNGRADE}")
        }
        ("downgrade", Change::Upgrade) => {
            context.print_error_line(&format!(
                "Package {name} of lower version already installed, cannot downgrade it."
            ));
            context.print_line(NOTHING_TO_DO);
            return Err(0);
        }
        _ => return Ok(()),
    };
    Err(fail(&message, context))
}

impl Dnf {
    /// Parses the arguments and prints the planned transaction. Returns `Ok` if the user needs to
    /// confirm it, or `Err` with the exit status (possibly 0) if the command has finished.
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let supported = [flag('y', "assumeyes"), flag('q', "quiet")];
        let options = parse("dnf", arguments, &supported, context)?;
        let (command, names) = match options.operands.split_first() {
            Some((command, names)) => (command.as_str(), names),
            None => ("", &[][..]),
        };
        match (command, names) {
            ("install" | "localinstall", [_, ..]) | ("update" | "upgrade", []) => {}
            ("update" | "upgrade" | "downgrade", [file]) if file.ends_with(".rpm") => {}
            ("remove" | "erase", [_, ..]) => self.removes = true,
            _ => return Err(context.report_unsupported(format!("dnf {command}").trim_end())),
        }
        if context.user != "root" {
            context.reject("dnf", Reason::PermissionDenied);
            let message = "Error: This command has to be run with superuser privileges (under the \
                           root user on most systems).";
            return Err(fail(message, context));
        }

        let mut packages = Vec::new();
        for name in names {
            let package = self.resolve_package(name, context)?;
            packages.extend(package.filter(|package| !packages.contains(package)));
        }
        if packages.is_empty() {
            context.print_line(NOTHING_TO_DO);
            return Err(0);
        }

        let change = self.change(packages[0], context);
        if packages
            .iter()
            .any(|package| self.change(*package, context) != change)
        {
            return Err(
                context.report_unsupported("installing and replacing packages in one dnf command")
            );
        }
        check_direction(command, change, packages[0].name, context)?;

        context.print_line(&self.format_plan(&packages, change));
        let names: Vec<_> = packages.iter().map(|package| package.full_name()).collect();
        self.packages = names.join(" ");
        if options.has('y') {
            self.run_transaction(context);
            return Err(0);
        }
        Ok(())
    }

    fn change(&self, package: Package, context: &ProgramContext) -> Change {
        match context
            .installed_packages()
            .find(|installed| *installed == package)
        {
            _ if self.removes => Change::Remove,
            None => Change::Install,
            Some(old) if old.version_numbers() < package.version_numbers() => Change::Upgrade,
            Some(_) => Change::Downgrade,
        }
    }

    /// Formats the table and summary that precede the confirmation prompt.
    fn format_plan(&self, packages: &[Package], change: Change) -> String {
        let [action, verb, ..] = change.words();
        let count = packages.len();
        let total = |tenths: usize| format!("{}.{} M", count * tenths / 10, count * tenths % 10);
        let (download, installed) = (
            total(DOWNLOAD_SIZE_TENTHS_MB),
            total(PACKAGE_SIZE_TENTHS_MB),
        );
        let totals = if self.removes {
            format!("Freed space: {installed}")
        } else if change == Change::Install {
            format!("Total size: {download}\nInstalled size: {installed}")
        } else {
            format!("Total size: {download}")
        };

        let format_row = |[name, arch, version, repository, size]: [&str; 5]| {
            format!(" {name:<17} {arch:<12}{version:<24}{repository:<19}{size:>6}\n")
        };
        let header = format_row(["Package", "Arch", "Version", "Repository", "Size"]);
        let rows: String = packages
            .iter()
            .map(|package| {
                let repository = self.repository(*package);
                format_row([
                    package.name,
                    "x86_64",
                    package.version,
                    &repository,
                    "1.9 M",
                ])
            })
            .collect();
        let noun = if count == 1 { "Package" } else { "Packages" };
        format!(
            "Dependencies resolved.\n\
             {HORIZONTAL_RULE}\n\
             {header}\
             {HORIZONTAL_RULE}\n\
             {action}:\n\
             {rows}\n\
             Transaction Summary\n\
             {HORIZONTAL_RULE}\n\
             {verb}  {count} {noun}\n\n\
             {totals}"
        )
    }

    fn repository(&self, package: Package) -> String {
        let installed_from = if self.removes { "@" } else { "" };
        let name = if package.is_in_repository() {
            "amazonlinux"
        } else {
            "@commandline"
        };
        format!("{installed_from}{name}")
    }

    /// Resolves a name, URL, or file path to a package. Returns `Ok(None)` if there's nothing to
    /// do, as when the package is already installed. Returns `Err` with the exit status if the
    /// package can't be installed.
    fn resolve_package(
        &self,
        name: &str,
        context: &mut ProgramContext,
    ) -> Result<Option<Package>, i32> {
        if self.removes {
            let package = context
                .installed_packages()
                .find(|package| package.name == name);
            if package.is_none() {
                context.print_line(&format!(
                    "No match for argument: {name}\nNo packages marked for removal."
                ));
            }
            return Ok(package);
        }
        let from_repository =
            Package::find_by_name(name, context).filter(|package| package.is_in_repository());
        if from_repository.is_none()
            && UNSUPPORTED_PACKAGES
                .split_ascii_whitespace()
                .any(|unsupported| unsupported == name)
        {
            return Err(context.report_unsupported(&format!("dnf install {name}")));
        }

        if internet::is_unsupported_url(name, context) {
            return Err(internet::report_unsupported_url(name, context));
        }

        let entry = context.files().find(&context.resolve(name), "root").ok();
        let package = from_repository
            .or_else(|| Package::find_by_url(name, context))
            .or_else(|| Package::find_in_file(&entry?.contents, context));
        let preinstalled = preinstalled_packages(context)
            .iter()
            .find(|(package, _)| *package == name);
        let full_name = match (package, preinstalled) {
            (Some(package), _)
                if context
                    .installed_packages()
                    .all(|installed| installed.full_name() != package.full_name()) =>
            {
                return Ok(Some(package));
            }
            (Some(package), _) => package.full_name(),
            (None, Some((_, version))) => format!("{name}-{version}.x86_64"),
            (None, None) if name.ends_with(".rpm") => {
                context.reject("dnf", Reason::NoSuchFile);
                let message = format!("Can not load RPM file: {name}.\nCould not open: {name}");
                return Err(fail(&message, context));
            }
            (None, None) => {
                context.reject("dnf", Reason::NoSuchPackage);
                let message =
                    format!("No match for argument: {name}\nError: Unable to find a match: {name}");
                return Err(fail(&message, context));
            }
        };
        context.print_line(&format!("Package {full_name} is already installed."));
        Ok(None)
    }

    fn run_transaction(&self, context: &mut ProgramContext) {
        let packages: Vec<_> = self
            .packages
            .split(' ')
            .filter_map(|name| Package::find_by_name(name, context))
            .collect();
        let full_names: Vec<_> = packages.iter().map(|package| package.full_name()).collect();
        let change = packages
            .first()
            .map_or(Change::Install, |package| self.change(*package, context));
        let [.., action, result] = change.words();
        let download = if self.removes {
            ""
        } else {
            "Downloading Packages:\n"
        };

        let mut text = format!(
            "{download}Running transaction check\n\
             Transaction check succeeded.\n\
             Running transaction test\n\
             Transaction test succeeded.\n\
             Running transaction\n"
        );
        for (step, names) in [
            ("Preparing", &[String::new()][..]),
            (action, &full_names),
            ("Verifying", &full_names),
        ] {
            for (number, name) in (1..).zip(names) {
                _ = writeln!(text, "  {step:<17}: {name:<55}{number}/{} ", names.len());
            }
        }
        _ = writeln!(text, "\n{result}:");
        for name in &full_names {
            _ = writeln!(text, "  {name:<78}");
        }
        context.print_line(&format!("{text}\nComplete!"));

        let now = context.now();
        let machine = context.world.machine_mut(context.machine);
        for package in packages {
            if self.removes {
                machine.uninstall(package);
            } else {
                machine.install(package, now);
            }
        }
    }
}

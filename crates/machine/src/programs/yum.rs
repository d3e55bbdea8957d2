//! `yum`: installs and removes the simulator's packages (`docs/reference/host.md` §8.3). On Amazon
//! Linux 2023, it runs `dnf` instead.

use std::fmt::Write;

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
    reason::Reason,
    versions::AmazonLinux,
};
use serde::{Deserialize, Serialize};

use super::registry;
use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::options::{flag, parse},
    system::{
        internet,
        packages::{PREINSTALLED_AL2, Package},
    },
};

/// A `yum` transaction that's waiting for the user's confirmation.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Yum {
    removes: bool,
    packages: Vec<String>,
}

struct Selection {
    package: Package,
    /// The command-line argument that named the package: a package name, URL, or file path.
    operand: String,
}

const PLUGINS: &str = "Loaded plugins: extras_suggestions, langpacks, priorities, update-motd";

pub(super) const HORIZONTAL_RULE: &str =
    "================================================================================";

/// Popular packages from the real Amazon Linux repositories, separated by spaces. Installing one
/// shows a notice that it isn't simulated, instead of a misleading "not found" error.
pub(super) const UNSUPPORTED_PACKAGES: &str = "\
    docker gcc git htop httpd java-11-amazon-corretto make mariadb nginx nmap nmap-ncat opensc \
    openssl11 postgresql python3 python3-pip telnet tmux tree";

const MIN_NAME_WIDTH: usize = 15;
const MIN_REPOSITORY_WIDTH: usize = 34;

/// The size reported for every package, in tenths of a megabyte.
pub(super) const PACKAGE_SIZE_TENTHS_MB: usize = 59;

impl Interactive for Yum {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Line(Prompt::answer(if self.removes {
            "Is this ok [y/N]: "
        } else {
            "Is this ok [y/d/N]: "
        }))
    }
}

impl Run for Yum {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments)
                if context.machine().era.versions().linux >= AmazonLinux::V2023 =>
            {
                context.start_program(registry::by_id("dnf"), arguments, None);
                Outcome::Running
            }
            Event::ChildrenExited(status) => Outcome::Exited(status),
            Event::Started(arguments) => match self.start(&arguments, context) {
                Ok(()) => Outcome::Running,
                Err(status) => Outcome::Exited(status),
            },
            Event::Line(answer) if is_yes(&answer) => {
                self.run_transaction(context);
                Outcome::Exited(0)
            }
            Event::Line(_) | Event::EndOfInput => {
                context.print_line(
                    "Exiting on user command\n\
                     Your transaction was saved, rerun it with:\n \
                     yum load-transaction /tmp/yum_save_tx.2023-05-12.14-02.yumtx",
                );
                Outcome::Exited(1)
            }
            _ => {
                context.print_error_line("\n\nExiting on user cancel");
                Outcome::Exited(INTERRUPTED)
            }
        }
    }
}

impl Yum {
    /// Parses the arguments and prints the planned transaction. Returns `Ok` if `yum` needs the
    /// user's confirmation, or `Err` with the exit status (possibly 0) if it has already finished.
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let supported = [flag('y', "assumeyes"), flag('q', "quiet")];
        let options = parse("yum", arguments, &supported, context)?;
        let Some((command, names)) = options.operands.split_first() else {
            context.print_error_line(&format!("{PLUGINS}\nYou need to give some command"));
            return Err(1);
        };
        match command.as_str() {
            "install" | "localinstall" => {}
            "remove" | "erase" => self.removes = true,
            "update" | "upgrade" if names.is_empty() && context.user == "root" => {
                context.print_line(&format!("{PLUGINS}\nNo packages marked for update"));
                return Err(0);
            }
            "update" | "upgrade" => {}
            "list" | "info" | "search" | "provides" | "repolist" | "clean" | "makecache"
            | "history" | "check-update" => {
                return Err(context.report_unsupported(&format!("yum {command}")));
            }
            other => {
                context.print_error_line(&format!(
                    "{PLUGINS}\nNo such command: {other}. Please use /usr/bin/yum --help"
                ));
                return Err(1);
            }
        }

        context.print_line(PLUGINS);
        if context.user != "root" {
            context.print_error_line("You need to be root to perform this command.");
            context.reject("yum", Reason::PermissionDenied);
            return Err(1);
        }
        if names.is_empty() {
            context.print_error_line(&format!("Error: Need to pass a list of pkgs to {command}"));
            return Err(1);
        }

        let selections = self.select_packages(names, context);
        if selections.is_empty() {
            return Err(self.report_nothing_to_do(names, context));
        }
        context.print(&self.format_plan(&selections));
        self.packages = selections
            .iter()
            .map(|selection| selection.package.name.to_owned())
            .collect();
        if options.has('y') {
            self.run_transaction(context);
            return Err(0);
        }
        Ok(())
    }

    /// Resolves `names` to packages, skipping duplicates and any that can't be installed or
    /// removed.
    fn select_packages(&self, names: &[String], context: &mut ProgramContext) -> Vec<Selection> {
        let mut selections: Vec<Selection> = Vec::new();
        for name in names {
            let package = if self.removes {
                package_to_remove(name, context)
            } else {
                package_to_install(name, context)
            };
            if let Some(package) = package
                && selections
                    .iter()
                    .all(|selection| selection.package != package)
            {
                selections.push(Selection {
                    package,
                    operand: name.clone(),
                });
            }
        }
        selections
    }

    /// Tells the user that there's nothing to install or remove, and returns the exit status.
    fn report_nothing_to_do(&self, names: &[String], context: &mut ProgramContext) -> i32 {
        let is_preinstalled =
            |name: &String| PREINSTALLED_AL2.iter().any(|(package, _)| package == name);
        if self.removes {
            context.print_line("No Packages marked for removal");
            0
        } else if names.iter().all(is_preinstalled) {
            context.print_line("Nothing to do");
            0
        } else {
            context.print_line("Error: Nothing to do");
            1
        }
    }

    /// Formats the table and summary that precede the confirmation prompt.
    fn format_plan(&self, selections: &[Selection]) -> String {
        let (result, action, verb) = if self.removes {
            ("erased", "Removing", "Remove ")
        } else {
            ("installed", "Installing", "Install")
        };

        let mut text = "Resolving Dependencies\n--> Running transaction check\n".to_owned();
        for selection in selections {
            let Package { name, version, .. } = selection.package;
            let _ = writeln!(
                text,
                "---> Package {name}.x86_64 0:{version} will be {result}"
            );
        }

        let name_width = selections
            .iter()
            .map(|selection| selection.package.name.len())
            .fold(MIN_NAME_WIDTH, usize::max);
        let repo_width = selections
            .iter()
            .map(|selection| self.repository(selection).len())
            .fold(MIN_REPOSITORY_WIDTH, usize::max);
        let format_row = |name: &str, arch: &str, version: &str, repo: &str, size: &str| {
            format!(
                " {name:<name_width$}  {arch:<6}  {version:<11}  {repo:<repo_width$}  {size:>5}\n"
            )
        };
        let header = format_row("Package", "Arch", "Version", "Repository", "Size");
        let _ = write!(
            text,
            "--> Finished Dependency Resolution\n\n\
             Dependencies Resolved\n\n\
             {HORIZONTAL_RULE}\n{header}{HORIZONTAL_RULE}\n{action}:\n"
        );
        for selection in selections {
            let Package { name, version, .. } = selection.package;
            text += &format_row(
                name,
                "x86_64",
                version,
                &self.repository(selection),
                "5.9 M",
            );
        }

        let count = selections.len();
        let packages = if count == 1 { "Package" } else { "Packages" };
        let _ = write!(
            text,
            "\nTransaction Summary\n{HORIZONTAL_RULE}\n{verb}  {count} {packages}\n\n"
        );
        let total_tenths = count * PACKAGE_SIZE_TENTHS_MB;
        let whole = total_tenths / 10;
        let tenths = total_tenths % 10;
        if !self.removes {
            let _ = writeln!(text, "Total size: {whole}.{tenths} M");
        }
        let _ = writeln!(text, "Installed size: {whole}.{tenths} M");
        text
    }

    fn repository(&self, selection: &Selection) -> String {
        if self.removes {
            return "installed".to_owned();
        }
        let file_name = selection.operand.rsplit('/').next().unwrap_or_default();
        format!("/{}", file_name.trim_end_matches(".rpm"))
    }

    fn run_transaction(&self, context: &mut ProgramContext) {
        let now = context.now();
        let packages: Vec<Package> = self
            .packages
            .iter()
            .filter_map(|name| Package::find_by_name(name, context))
            .collect();
        let (action, result) = if self.removes {
            ("Erasing", "Removed")
        } else {
            ("Installing", "Installed")
        };

        let mut text = String::from(
            "Downloading packages:\n\
             Running transaction check\n\
             Running transaction test\n\
             Transaction test succeeded\n\
             Running transaction\n",
        );
        for step in [action, "Verifying"] {
            for (index, package) in packages.iter().enumerate() {
                let _ = writeln!(
                    text,
                    "  {step:<10} : {:<61}{}/{} ",
                    package.full_name(),
                    index + 1,
                    packages.len()
                );
            }
        }

        let _ = write!(text, "\n{result}:\n");
        for package in packages {
            let line = format!("  {}.x86_64 0:{}", package.name, package.version);
            let _ = writeln!(text, "{line:<80}");
            let machine = context.world.machine_mut(context.machine);
            if self.removes {
                machine.uninstall(package);
            } else {
                machine.install(package, now);
            }
        }
        context.print(&format!("{text}\nComplete!\n"));
    }
}

pub(super) fn is_yes(answer: &str) -> bool {
    matches!(answer.trim().to_ascii_lowercase().as_str(), "y" | "yes")
}

/// Finds an installed package by name, with or without its version and architecture. Prints a
/// message if there's no match.
fn package_to_remove(name: &str, context: &mut ProgramContext) -> Option<Package> {
    let package = context
        .installed_packages()
        .find(|package| package.name == name || package.full_name() == name);
    if package.is_none() {
        context.print_line(&format!("No Match for argument: {name}"));
    }
    package
}

/// Resolves an RPM file's path or URL to the package to install, printing `yum`'s status messages
/// along the way. Returns `None` if the package is unavailable or already installed.
fn package_to_install(name: &str, context: &mut ProgramContext) -> Option<Package> {
    if UNSUPPORTED_PACKAGES
        .split_ascii_whitespace()
        .any(|unsupported| unsupported == name)
    {
        context.report_unsupported(&format!("yum install {name}"));
        return None;
    }
    if !name.ends_with(".rpm") {
        context.print_line(&match PREINSTALLED_AL2
            .iter()
            .find(|(package, _)| *package == name)
        {
            Some((_, version)) => {
                format!("Package {name}-{version}.x86_64 already installed and latest version")
            }
            None => format!("No package {name} available."),
        });
        return None;
    }

    if internet::is_unsupported_url(name, context) {
        internet::report_unsupported_url(name, context);
        return None;
    }

    let from_url = Package::find_by_url(name, context);
    let entry = context.files().find(&context.resolve(name), "root").ok();
    let Some(package) = from_url.or_else(|| Package::find_in_file(&entry?.contents, context))
    else {
        context.print_line(&format!("Cannot open: {name}. Skipping."));
        return None;
    };

    context.print_line(&format!("Examining {name}: {}", package.full_name()));
    if context
        .installed_packages()
        .any(|installed| installed == package)
    {
        context.print_line(&format!("{name}: does not update installed package."));
        return None;
    }
    context.print_line(&format!("Marking {name} to be installed"));
    Some(package)
}

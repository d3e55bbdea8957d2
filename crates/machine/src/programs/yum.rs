//! `yum`: installs the packages of the simulator, and removes them (`docs/reference/host.md` 8.3).

use std::fmt::Write;

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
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
    system::packages::{OF_SYSTEM, Package},
};

/// `yum`. It waits for an answer before it changes anything.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Yum {
    removes: bool,
    /// The names of the packages.
    packages: Vec<String>,
}

const PLUGINS: &str = "Loaded plugins: extras_suggestions, langpacks, priorities, update-motd";

/// A line across the screen.
pub(super) const RULE: &str =
    "================================================================================";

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
            Event::ProgramsEnded(status) => Outcome::Ended(status),
            Event::Started(arguments) => match self.begin(&arguments, context) {
                Ok(()) => Outcome::Running,
                Err(status) => Outcome::Ended(status),
            },
            Event::Line(answer)
                if ["y", "yes"].contains(&answer.trim().to_ascii_lowercase().as_str()) =>
            {
                self.change(context);
                Outcome::Ended(0)
            }
            Event::Line(_) | Event::EndOfInput => {
                context.line("Exiting on user command\nYour transaction was saved, rerun it with:\n yum load-transaction /tmp/yum_save_tx.2023-05-12.14-02.yumtx");
                Outcome::Ended(1)
            }
            _ => {
                context.error_line("\n\nExiting on user cancel");
                Outcome::Ended(INTERRUPTED)
            }
        }
    }
}

impl Yum {
    /// Finds out what the arguments ask for, and shows it. Returns the exit status where there is nothing to answer.
    fn begin(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let options = parse(
            "yum",
            arguments,
            &[flag('y', "assumeyes"), flag('q', "quiet")],
            "cCdeRtvx disablerepo enablerepo exclude nogpgcheck releasever skip-broken",
            context,
        )?;
        let Some((command, names)) = options.operands.split_first() else {
            context.error_line(&format!("{PLUGINS}\nYou need to give some command"));
            return Err(1);
        };
        match command.as_str() {
            "install" | "localinstall" => {}
            "remove" | "erase" => self.removes = true,
            "update" | "upgrade" if names.is_empty() && context.user == "root" => {
                context.line(&format!("{PLUGINS}\nNo packages marked for update"));
                return Err(0);
            }
            "update" | "upgrade" => {}
            "list" | "info" | "search" | "provides" | "repolist" | "clean" | "makecache"
            | "history" | "check-update" => {
                return Err(context.report_unsupported(&format!("yum {command}")));
            }
            other => {
                context.error_line(&format!(
                    "{PLUGINS}\nNo such command: {other}. Please use /usr/bin/yum --help"
                ));
                return Err(1);
            }
        }
        context.line(PLUGINS);
        if context.user != "root" {
            context.error_line("You need to be root to perform this command.");
            context.refuse("yum", "permission-denied");
            return Err(1);
        }
        if names.is_empty() {
            context.error_line(&format!("Error: Need to pass a list of pkgs to {command}"));
            return Err(1);
        }
        let mut found: Vec<(Package, String)> = Vec::new();
        for name in names {
            let package = if self.removes {
                installed(name, context)
            } else {
                to_install(name, context)
            };
            found.extend(
                package
                    .filter(|package| found.iter().all(|(other, _)| other != package))
                    .map(|package| (package, name.clone())),
            );
        }
        if found.is_empty() {
            if self.removes {
                context.line("No Packages marked for removal");
                return Err(0);
            }
            let is_there = |name: &String| OF_SYSTEM.iter().any(|(known, _)| known == name);
            let is_done = names.iter().all(is_there);
            context.line(if is_done {
                "Nothing to do"
            } else {
                "Error: Nothing to do"
            });
            return Err(i32::from(!is_done));
        }
        let text = self.plan(&found);
        context.print(&text);
        self.packages = found
            .iter()
            .map(|(package, _)| package.name.to_owned())
            .collect();
        if options.has('y') {
            self.change(context);
            return Err(0);
        }
        Ok(())
    }

    /// Returns what will be done.
    fn plan(&self, found: &[(Package, String)]) -> String {
        let (will, title) = if self.removes {
            ("erased", "Removing")
        } else {
            ("installed", "Installing")
        };
        let mut text = "Resolving Dependencies\n--> Running transaction check\n".to_owned();
        // Writing to a text does not fail.
        for (Package { name, version, .. }, _) in found {
            let _ = writeln!(
                text,
                "---> Package {name}.x86_64 0:{version} will be {will}"
            );
        }
        let repository = |file: &str| match self.removes {
            true => "installed".to_owned(),
            false => format!(
                "/{}",
                file.rsplit('/')
                    .next()
                    .unwrap_or_default()
                    .trim_end_matches(".rpm")
            ),
        };
        let widest =
            |lengths: &mut dyn Iterator<Item = usize>, least| lengths.max().unwrap_or(0).max(least);
        let names = widest(&mut found.iter().map(|(package, _)| package.name.len()), 15);
        let repositories = widest(
            &mut found.iter().map(|(_, file)| repository(file).len()),
            34,
        );
        let row = |name: &str, arch: &str, version: &str, repository: &str, size: &str| {
            format!(
                " {name:<names$}  {arch:<6}  {version:<11}  {repository:<repositories$}  {size:>5}\n"
            )
        };
        let titles = row("Package", "Arch", "Version", "Repository", "Size");
        let _ = write!(
            text,
            "--> Finished Dependency Resolution\n\nDependencies Resolved\n\n{RULE}\n{titles}{RULE}\n{title}:\n"
        );
        for (package, file) in found {
            text += &row(
                package.name,
                "x86_64",
                package.version,
                &repository(file),
                "5.9 M",
            );
        }
        let (verb, count) = (
            if self.removes { "Remove " } else { "Install" },
            found.len(),
        );
        let packages = if count == 1 { "Package" } else { "Packages" };
        let _ = write!(
            text,
            "\nTransaction Summary\n{RULE}\n{verb}  {count} {packages}\n\n"
        );
        // Every package has 5.9 M.
        let (whole, tenth) = (count * 59 / 10, count * 59 % 10);
        if !self.removes {
            let _ = writeln!(text, "Total size: {whole}.{tenth} M");
        }
        let _ = writeln!(text, "Installed size: {whole}.{tenth} M");
        text
    }

    /// Does what was answered with yes.
    fn change(&self, context: &mut ProgramContext) {
        let (now, id) = (context.now(), context.machine);
        let mut packages: Vec<Package> = Vec::new();
        for name in &self.packages {
            packages.extend(Package::named(name, context));
        }
        let (doing, done) = if self.removes {
            ("Erasing", "Removed")
        } else {
            ("Installing", "Installed")
        };
        let mut text = "Downloading packages:\nRunning transaction check\nRunning transaction test\nTransaction test succeeded\nRunning transaction\n".to_owned();
        for step in [doing, "Verifying"] {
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
        let _ = write!(text, "\n{done}:\n");
        for package in &packages {
            let _ = writeln!(
                text,
                "{:<80}",
                format!("  {}.x86_64 0:{}", package.name, package.version)
            );
            let machine = context.world.machine_mut(id);
            if self.removes {
                machine.uninstall(*package)
            } else {
                machine.install(*package, now)
            }
        }
        context.print(&format!("{text}\nComplete!\n"));
    }
}

/// Returns an installed package that is to be removed.
fn installed(name: &str, context: &mut ProgramContext) -> Option<Package> {
    let package = context
        .packages()
        .find(|package| package.name == name || package.full_name() == name);
    if package.is_none() {
        context.line(&format!("No Match for argument: {name}"));
    }
    package
}

/// Packages that the real source of Amazon Linux has and that people install.
pub(super) const ELSEWHERE: &str = "docker gcc git htop httpd java-11-amazon-corretto make mariadb nginx nmap nmap-ncat openssl11 \
                         postgresql python3 python3-pip telnet tmux tree";

/// Returns the package in a file that is to be installed, and says what becomes of it.
fn to_install(name: &str, context: &mut ProgramContext) -> Option<Package> {
    if ELSEWHERE
        .split_ascii_whitespace()
        .any(|known| known == name)
    {
        context.report_unsupported(&format!("yum install {name}"));
        return None;
    }
    if !name.ends_with(".rpm") {
        context.line(&match OF_SYSTEM.iter().find(|(known, _)| *known == name) {
            Some((_, version)) => {
                format!("Package {name}-{version}.x86_64 already installed and latest version")
            }
            None => format!("No package {name} available."),
        });
        return None;
    }
    let from_net = Package::at(name, context);
    let entry = context.files().find(&context.resolve(name), "root").ok();
    let Some(package) = from_net.or_else(|| Package::in_file(&entry?.contents, context)) else {
        context.line(&format!("Cannot open: {name}. Skipping."));
        return None;
    };
    let full = package.full_name();
    context.line(&format!("Examining {name}: {full}"));
    if context.packages().any(|installed| installed == package) {
        context.line(&format!("{name}: does not update installed package."));
        return None;
    }
    context.line(&format!("Marking {name} to be installed"));
    Some(package)
}

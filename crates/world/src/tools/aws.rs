//! Runs the AWS CLI as a program on an emulated machine, with access to the simulated AWS account
//! and the user's `~/.aws` files.

use dojo_base::{
    completion::Completions,
    console::Console,
    event::ToolEvent,
    program::{Event, InputKind, Outcome, Waiting},
};
use dojo_cluster::aws_cli::{
    self, AwsCli, Context, Home, VARIABLES, Version, expand_home, take_variables,
};
use dojo_machine::{
    Flavour, Interactive, Machine, MachineId, PartialCommand, ProgramContext, Run, View,
    files::{Contents, Path},
};
use serde::{Deserialize, Serialize};

use super::{lab_world, lab_world_mut};
use crate::passwords::holds_password;

/// Gives AWS KMS the password for a key store's `kmsuser`.
pub(crate) const PASSWORD_OPTION: &str = "--key-store-password";

/// A running `aws` process.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Aws {
    cli: AwsCli,
    /// The real environment variables of the script that ran `aws`. They're used only when there's
    /// no emulated shell, and they're never saved.
    #[serde(skip)]
    caller_variables: Vec<(String, String)>,
}

impl Interactive for Aws {
    fn waiting(&self, _view: View) -> Waiting {
        self.cli.waiting()
    }

    fn input_kind(&self) -> Option<InputKind> {
        matches!(self.cli.waiting(), Waiting::Line(_)).then_some(InputKind::Answer)
    }

    fn reads_password(&self) -> bool {
        self.cli.asks_for_secret_key()
    }

    fn complete_argument(&self, command: PartialCommand) -> Completions {
        let world = lab_world(command.world);
        let version = installed_version(command.machine);
        let account = match world.cluster.account() {
            Some(account) => account,
            None => &world.implied_account(),
        };
        aws_cli::complete(command.arguments, command.word, version, account)
    }
}

impl Run for Aws {
    fn handle(&mut self, mut event: Event, context: &mut ProgramContext) -> Outcome {
        if let Event::ChildrenExited(_) = event {
            return Outcome::Exited(0);
        }
        if let Event::Started(arguments) = &mut event
            && context.is_standalone()
        {
            self.caller_variables = take_variables(arguments);
        }
        let home_directory = context
            .variable("HOME")
            .or_else(|| context.variable("USERPROFILE"));
        let event = match (event, home_directory) {
            (Event::Started(arguments), Some(home)) => {
                Event::Started(expand_home(arguments, &home))
            }
            (event, _) => event,
        };

        let version = installed_version(context.machine());
        let original_home = read_home(context, &self.caller_variables);
        let mut home = original_home.clone();
        let mut console = Console::default();
        let operator = context.console.record().map(|record| record.operator());

        // If the cluster has no AWS account yet, run the command against a new account and keep
        // that account only if a request succeeds.
        let world = lab_world_mut(context.world);
        let mut new_account = None;
        let account = if let Some(account) = world.cluster.account_mut() {
            account
        } else {
            new_account.insert(world.implied_account())
        };
        let mut tool_context = Context {
            account,
            clock: &mut world.clock,
            real_time: world.real_time,
            operator: operator.unwrap_or_default(),
            salt: &world.salt,
            version,
            has_windows_instance: world.instance.flavour == Flavour::Windows,
            home: &mut home,
            console: &mut console,
        };
        let exit = self.cli.handle(event, &mut tool_context);

        if let Some(change) = self.cli.missed_change() {
            world.unsupported.add_change(change);
        }

        let request_succeeded = console
            .events()
            .iter()
            .any(|event| matches!(event, ToolEvent::ServiceResponded { .. }));
        if request_succeeded && let Some(account) = new_account {
            world.cluster = account.into();
        }
        context.forward_output(console);
        if home != original_home {
            write_home(&home, context);
        }

        let Some(exit) = exit else {
            return Outcome::Running;
        };
        if exit.is_paged && !exit.output.is_empty() {
            context.page(&exit.output);
        } else {
            context.print(&exit.output);
        }
        Outcome::Exited(exit.status)
    }
}

fn installed_version(machine: &Machine) -> Version {
    let versions = machine.era.versions();
    match machine.flavour {
        Flavour::Linux => versions.linux_aws_cli,
        Flavour::Windows => versions.windows_aws_cli,
    }
}

/// Returns `true` if the program can get AWS credentials from an IAM instance role, without an
/// access key. A standalone tool (one that runs outside the emulated shell) always has a role.
pub(super) fn has_role(context: &ProgramContext) -> bool {
    let instance_has_role = lab_world(context.world).cluster.has_role();
    context.is_standalone() || (context.machine == MachineId::Instance && instance_has_role)
}

fn aws_file_path(name: &str, context: &ProgramContext) -> Path {
    context
        .machine()
        .home_of(&context.user)
        .join(".aws")
        .join(name)
}

/// Reads a file in `~/.aws`, returning an empty string if it's missing or unreadable.
fn read_aws_file(name: &str, context: &ProgramContext) -> String {
    let path = aws_file_path(name, context);
    let bytes = context
        .files()
        .read(&path, &context.user)
        .unwrap_or_default();
    let text = String::from_utf8_lossy(bytes);
    match context.world.passwords() {
        Some(passwords) => passwords.recall(&text).into_owned(),
        None => text.into_owned(),
    }
}

/// Like [`read_settings`], but under `sudo`, the Region defaults to the instance's own, which the
/// real AWS CLI gets from the instance metadata.
fn read_home(context: &ProgramContext, caller_variables: &[(String, String)]) -> Home {
    let mut home = read_settings(context, caller_variables);
    let region = context.machine().aws_region();
    // When a script runs `aws` directly, default to the lab's Region.
    if home.config.is_empty() && context.is_standalone() {
        home.config = format!("[default]\nregion = {region}\n");
    }
    if context.user != context.machine().user && home.default_region().is_none() {
        home.variables.push(("region", region.to_owned()));
    }
    home
}

/// Collects the AWS CLI's settings from `~/.aws` and the environment.
fn read_settings(context: &ProgramContext, caller_variables: &[(String, String)]) -> Home {
    // A standalone `aws` uses only the calling script's variables. The emulated machine sets
    // `AWS_DEFAULT_REGION`, which would otherwise override the Region in the script's profiles.
    let value = |variable: &str| {
        if context.is_standalone() {
            caller_variables
                .iter()
                .find(|(name, _)| name == variable)
                .map(|(_, value)| value.clone())
        } else if holds_password(variable) || variable == "AWS_ACCESS_KEY_ID" {
            // A made-up ID often repeats the secret, and the simulator only checks that both are set.
            context.password_variable(variable)
        } else {
            context.variable(variable)
        }
    };
    let variables = VARIABLES
        .iter()
        .filter_map(|(variable, setting)| Some((*setting, value(variable)?)));

    Home {
        machine_region: context.machine().region.clone(),
        config: read_aws_file("config", context),
        credentials: read_aws_file("credentials", context),
        variables: variables.collect(),
        has_role: has_role(context),
        in_lab_shell: !context.is_standalone(),
    }
}

/// Returns the Region from the environment or the user's profile.
pub(super) fn configured_region(
    context: &ProgramContext,
    caller_variables: &[(String, String)],
) -> Option<String> {
    let mut home = read_settings(context, caller_variables);
    // The profiles in the state file are the caller's, so they don't apply under a real `sudo`.
    if caller_variables.iter().any(|(name, _)| name == "SUDO_USER") {
        home.config.clear();
    }
    home.default_region()
}

/// Saves the files that `aws configure` changed. The credentials file is written only in an
/// emulated shell. A script that runs `aws` directly could pass real access keys, and those must
/// not end up in a state file.
fn write_home(home: &Home, context: &mut ProgramContext) {
    write_aws_file("config", &home.config, context);
    if home.in_lab_shell {
        write_aws_file("credentials", &home.credentials, context);
    }
}

/// Replaces the secrets that the learner typed with stand-ins, which programs never see.
fn without_secrets(settings: &str, context: &ProgramContext) -> String {
    let conceal = |line: &str| match (line.split_once(" = "), context.world.passwords()) {
        (Some((name, value)), Some(passwords)) if holds_password(name) => {
            format!("{name} = {}", passwords.conceal(value))
        }
        _ => line.to_owned(),
    };
    settings.split_inclusive('\n').map(conceal).collect()
}

fn write_aws_file(name: &str, text: &str, context: &mut ProgramContext) {
    if text == read_aws_file(name, context) {
        return;
    }

    let text = &without_secrets(text, context);
    let path = context
        .files()
        .style()
        .display(&aws_file_path(name, context));
    let user = context.user.clone();
    let now = context.now();
    context
        .files_mut()
        .put(&path, Contents::text(text), &user, 0o600, now);
}

//! The AWS CLI as a program of a machine: it gives the program its account, and the settings of its user.

use dojo_base::{
    console::Console,
    event::ToolEvent,
    program::{Event, InputKind, Outcome, Waiting},
};
use dojo_cluster::{
    aws_cli::{AwsCli, Context, Home, VARIABLES, take_variables, with_home},
    cloud::Cluster,
    service::{Account, network::REGION},
};
use dojo_machine::{
    Flavour, Interactive, MachineId, ProgramContext, Run, View,
    files::{Contents, Path},
};
use serde::{Deserialize, Serialize};

use super::{lab_world, lab_world_mut};

/// The program.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Aws {
    cli: AwsCli,
    /// In a native run, the caller's environment variables. They last only as long as that process.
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
}

impl Run for Aws {
    fn handle(&mut self, mut event: Event, context: &mut ProgramContext) -> Outcome {
        if let Event::ProgramsEnded(_) = event {
            return Outcome::Ended(0);
        }
        if let Event::Started(arguments) = &mut event
            && context.has_no_shell()
        {
            self.caller_variables = take_variables(arguments);
        }
        let event = match (
            event,
            context
                .variable("HOME")
                .or_else(|| context.variable("USERPROFILE")),
        ) {
            (Event::Started(arguments), Some(home)) => Event::Started(with_home(arguments, &home)),
            (event, _) => event,
        };
        let versions = context.machine().era.versions();
        let version = match context.flavour() {
            Flavour::Linux => versions.linux_aws_cli,
            Flavour::Windows => versions.windows_aws_cli,
        };
        let before = read_home(context, &self.caller_variables);
        let (mut home, mut console) = (before.clone(), Console::default());
        let world = lab_world_mut(context.world);
        // A standalone cluster joins an account only once a request succeeds.
        let mut new_account = None;
        let account = match world.cluster.account_mut() {
            Some(account) => account,
            None => {
                let cluster = Cluster::clone(&world.cluster);
                new_account.insert(Account::around(
                    cluster,
                    &world.instance.address,
                    &world.salt,
                ))
            }
        };
        let mut tool_context = Context {
            account,
            clock: &mut world.clock,
            real_time: world.real_time,
            salt: &world.salt,
            version,
            has_windows_instance: world.instance.flavour == Flavour::Windows,
            home: &mut home,
            console: &mut console,
        };
        let end = self.cli.handle(event, &mut tool_context);
        let has_answer = console
            .events()
            .iter()
            .any(|event| matches!(event, ToolEvent::ServiceAnswered { .. }));
        if let Some(account) = new_account.filter(|_| has_answer) {
            world.cluster = account.into();
        }
        context.pass_on(console);
        if home != before {
            write_home(&home, context);
        }
        let Some(end) = end else {
            return Outcome::Running;
        };
        if end.is_paged && !end.output.is_empty() {
            context.page(&end.output)
        } else {
            context.print(&end.output)
        }
        Outcome::Ended(end.status)
    }
}

/// Returns true if a program has credentials without an access key. A machine on which a script runs is taken to have
/// them.
pub(super) fn has_role(context: &ProgramContext) -> bool {
    let account = lab_world(context.world).account();
    context.has_no_shell()
        || context.machine == MachineId::Instance && account.is_some_and(|account| account.has_role)
}

fn path(name: &str, context: &ProgramContext) -> Path {
    context
        .machine()
        .home_of(&context.user)
        .join(".aws")
        .join(name)
}

fn text(name: &str, context: &ProgramContext) -> String {
    String::from_utf8_lossy(
        context
            .files()
            .read(&path(name, context), &context.user)
            .unwrap_or_default(),
    )
    .into_owned()
}

fn read_home(context: &ProgramContext, caller_variables: &[(String, String)]) -> Home {
    // A native run has the caller's environment. The lab machine's own AWS_DEFAULT_REGION would override every profile.
    let value = |variable: &str| {
        if context.has_no_shell() {
            caller_variables
                .iter()
                .find(|(name, _)| name == variable)
                .map(|(_, value)| value.clone())
        } else {
            context.variable(variable)
        }
    };
    let variables = VARIABLES
        .iter()
        .filter_map(|(variable, setting)| Some((*setting, value(variable)?)));
    let mut config = text("config", context);
    // The machine of a script is taken to be configured for the Region of the lab.
    if config.is_empty() && context.has_no_shell() {
        config = format!("[default]\nregion = {REGION}\n");
    }
    Home {
        config,
        credentials: text("credentials", context),
        variables: variables.collect(),
        has_role: has_role(context),
        has_learner: !context.has_no_shell(),
    }
}

/// Writes the files that `aws configure` has changed. The keys of a script may be real, so they are not kept.
fn write_home(home: &Home, context: &mut ProgramContext) {
    for (name, new) in [("config", &home.config), ("credentials", &home.credentials)] {
        if *new != text(name, context) && (home.has_learner || name == "config") {
            let (path, user, now) = (
                context.files().style().display(&path(name, context)),
                context.user.clone(),
                context.now(),
            );
            context
                .files_mut()
                .put(&path, Contents::text(new), &user, 0o600, now);
        }
    }
}

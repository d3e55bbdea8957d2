//! Everything that carries over from one step to the next.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_base::record::{Operator, Record};
use dojo_cluster::cloud::{Cluster, ClusterState};
use dojo_lab::{FIRST_TERMINAL, Lab, Start, TerminalId};
use dojo_machine::{
    Flavour, Machine, MachineId,
    files::{FileError, Path},
};
use dojo_world::{Preset, World};

use super::{
    excuses::Pending,
    ledger::Ledger,
    overview::Overview,
    routing::CLIENT_BASE,
    site::{Site, Written},
};
use crate::{
    Document, Launch, Place, Source,
    document::script::has_shebang,
    invocation::file_name,
    secrets::Secrets,
    start::{Aliases, Guess, Setup, Ubuntu, create_cluster},
    syntax::{self, Preview},
};

/// Undo restores a copy, so anything large is shared until it changes.
#[derive(Clone, Debug)]
pub(crate) struct State {
    pub lab: Lab,
    /// The lab's values that have been used, by key. They don't change afterward.
    pub offered: Rc<BTreeMap<String, String>>,
    pub ledger: Ledger,
    pub secrets: Rc<Secrets>,
    /// The name of the placeholder for each arbitrary value among `offered`.
    pub(super) made_up: Rc<BTreeMap<String, String>>,
    /// Like `made_up`, for the subnets, zones, and keys that the lab picked.
    pub(super) picked: Rc<BTreeMap<String, String>>,
    pub(super) has_stand_in_password: bool,
    /// Whether the starting point was inferred, and so lacks the reader's own files.
    pub(super) is_inferred: bool,
    pub(super) starts_active: bool,
    pub(super) guesses: Rc<BTreeMap<String, Guess>>,
    pub(super) overview: Rc<Overview>,
    pub(super) preview: Rc<Preview>,
    /// The statement that defined each shell function.
    pub(super) functions: Rc<BTreeMap<String, Written>>,
    /// The line and name of the latest slow AWS operation, unless the runbook has waited for it.
    pub(super) unawaited: Option<(usize, &'static str)>,
    /// The CSR files that a script wrote while AWS was busy, each with its command and what to wait for.
    pub(super) early_csrs: BTreeMap<String, (Site, String)>,
    pub(super) read_as: Source,
    pub(super) launch: Rc<Launch>,
    /// The line of the `exit` that ended the script or block.
    pub(super) exit_line: Option<usize>,
    /// Whether a gap could be the reason for that exit.
    pub(super) is_exit_in_doubt: bool,
    /// The latest statement that set a trap, until the script ends.
    pub(super) trap: Option<Written>,
    pub(super) place: Place,
    pub(super) terminal: TerminalId,
    pub(super) source: Rc<str>,
    pub(super) assumes_path: bool,
    pub(super) assumes_region: bool,
    pub(super) aliases: Aliases,
    ubuntu: Option<Ubuntu>,
    /// The world to take IDs from, if the current statement needs some that don't exist yet.
    pub(super) forecast: Option<Rc<World>>,
    pub(super) has_started_tool: bool,
    /// Whether the latest command that would have left an HSM tool open didn't.
    pub(super) has_missed_tool: bool,
    /// How many commands had to be stopped because they didn't finish.
    pub(super) timeouts: u32,
    /// The passwords that the runbook has typed, for login prompts that it doesn't answer.
    pub(super) passwords: Rc<BTreeSet<String>>,
    pub(super) passphrase: Option<String>,
    pub(super) pending: Vec<Pending>,
    /// The user in the shell's own `CLOUDHSM_PIN`.
    pub(super) login: Option<String>,
    pub(super) has_changed: bool,
    /// The first change that the document's own logic left out.
    pub(super) skipped_change: Option<Site>,
    /// The chores that have been done, by their descriptions.
    pub(super) chores: BTreeSet<&'static str>,
    /// Whether a pasted block has gone on without waiting for AWS.
    pub(super) is_rushed: bool,
    /// The names and IDs that successful changes have had, and whether each still exists.
    pub(super) targets: Rc<BTreeMap<String, bool>>,
}

impl State {
    pub(crate) fn new(setup: Setup, document: &Document, launch: &Rc<Launch>) -> Self {
        let mut world = setup.world;
        // Runbooks take working AWS credentials for granted.
        world.cluster.grant_role();
        let starts_active = world.cluster.current().state() == ClusterState::Active;
        let read_as = document.read_as.on(world.instance.flavour);
        // AWS is slow to report an activation only if it already knows the cluster.
        if read_as.operator() == Operator::Script
            && world.cluster.current().state() == ClusterState::Initialized
        {
            world.ensure_account();
        }
        let mut secrets = Secrets::default();
        for line in launch.exports(Flavour::Linux) {
            secrets.add_written(&line);
        }
        let mut lab = Lab::new(
            Start::sandbox(Preset::default(), world.instance.flavour, 0),
            None,
        );
        lab.set_world(world);
        lab.run_jobs_with(None);
        lab.collect_events();
        let mut state = Self {
            lab,
            offered: Rc::default(),
            ledger: Ledger::default(),
            secrets: Rc::new(secrets),
            made_up: Rc::default(),
            picked: Rc::default(),
            has_stand_in_password: false,
            is_inferred: setup.is_inferred,
            starts_active,
            guesses: Rc::new(setup.guesses),
            overview: Rc::new(Overview::of(document)),
            preview: Rc::new(Preview::default().with_scripts(document)),
            functions: Rc::default(),
            unawaited: None,
            early_csrs: BTreeMap::new(),
            read_as,
            launch: Rc::clone(launch),
            exit_line: None,
            is_exit_in_doubt: false,
            trap: None,
            place: Place::First,
            terminal: FIRST_TERMINAL,
            source: Rc::clone(&document.source),
            assumes_path: setup.has_path,
            assumes_region: setup.has_region,
            aliases: setup.aliases,
            ubuntu: setup.ubuntu,
            forecast: None,
            has_started_tool: false,
            has_missed_tool: false,
            timeouts: 0,
            passwords: Rc::new(setup.passwords),
            passphrase: None,
            pending: Vec::new(),
            login: None,
            has_changed: false,
            skipped_change: None,
            chores: BTreeSet::new(),
            is_rushed: false,
            targets: Rc::default(),
        };
        // A list of commands in a text file is for copying, which loses the problem.
        let is_for_copying =
            regex!(r"(?i)\.(md|txt)$").is_match(&launch.name) && !has_shebang(&document.source);
        if let Some(problem) = document.encoding_problem
            && read_as == Source::BashScript
            && !is_for_copying
        {
            state.ledger.add_file_problem(problem.explanation());
        }
        state.open_shell(if document.starts_locally() {
            MachineId::Laptop
        } else {
            MachineId::Instance
        });
        state
    }

    /// Starts a new record of the commands that run, and returns the previous one.
    pub(super) fn restart_record(&mut self) -> Record {
        self.lab.restart_record(self.operator())
    }

    pub(super) fn operator(&self) -> Operator {
        if self.is_rushed {
            Operator::Script
        } else {
            self.read_as.operator()
        }
    }

    /// Replaces the runbook's own Region, IDs, HSM IP addresses, and packages with the lab's.
    pub(crate) fn translate(&mut self, text: &str) -> String {
        let world = self.forecast.as_deref().unwrap_or(self.lab.world());
        let text = self.aliases.translate(text, world);
        match &self.ubuntu {
            Some(ubuntu) => ubuntu.translate(&text, self.lab.world().era()),
            None => text,
        }
    }

    /// Prepares to fill in `text`. A function or a loop is filled in before any of it runs, so it can
    /// need the ID of a cluster that the runbook has yet to create. The lab's IDs are predictable.
    pub(super) fn forecast_for(&mut self, text: &str) {
        let world = self.lab.world();
        let is_needed = self.overview.has_cluster
            && world.account().is_some_and(|it| it.clusters.is_empty())
            && syntax::is_compound(text);
        self.forecast = is_needed.then(|| world.clone()).and_then(|mut world| {
            create_cluster(&mut world)?;
            Some(Rc::new(world))
        });
    }

    /// Returns the world as it would be after closing the rehearsal's terminals.
    pub(crate) fn closed_world(&self) -> World {
        let mut world = self.lab.world().clone();
        world.drop_lost_clients(|client| client.0 < CLIENT_BASE);
        world
    }

    pub(super) fn cluster(&self) -> &Cluster {
        self.lab.world().cluster.current()
    }

    pub(super) fn is_linux(&self) -> bool {
        self.lab.world().instance.flavour == Flavour::Linux
    }

    /// Returns `true` if `path` is a file with something in it.
    pub(super) fn has_file(&self, path: &str) -> bool {
        matches!(self.read(path), Ok([_, ..]) | Err(FileError::Denied))
    }

    pub(super) fn exists(&self, path: &str) -> bool {
        self.read(path) != Err(FileError::Missing)
    }

    pub(super) fn has_directory(&self, path: &str) -> bool {
        matches!(
            self.read(path),
            Err(FileError::IsADirectory | FileError::Denied)
        )
    }

    /// Returns `true` if `path` names something directly in the home directory.
    pub(super) fn is_in_home(&self, path: &str) -> bool {
        let (machine, resolved) = self.resolve(path);
        resolved
            == machine
                .files
                .style()
                .resolve(&machine.home, file_name(path))
    }

    pub(super) fn read(&self, path: &str) -> Result<&[u8], FileError> {
        let (machine, path) = self.resolve(path);
        machine.files.read(&path, &machine.user)
    }

    fn resolve(&self, path: &str) -> (&Machine, Path) {
        let world = self.lab.world();
        let machine = world.machine(self.lab.machine_of(self.terminal));
        let session = self.lab.session(self.terminal);
        let directory = session.and_then(|session| session.directory(world));
        let style = machine.files.style();
        let path = match (path.strip_prefix("~/"), directory) {
            (None, Some(directory)) => {
                style.resolve(&style.resolve(&machine.home, &directory), path)
            }
            (in_home, _) => style.resolve(&machine.home, in_home.unwrap_or(path)),
        };
        (machine, path)
    }
}

//! Read-only access to the state file that a subcommand such as `audit` or `check` inspects.

use dojo_cluster::cloud::Cluster;
use dojo_machine::Flavour;
use dojo_store::{
    State, StateError, StateFile, client_directory::ClientDirectory, lab_clock::unix_now,
    settings::Settings,
};
use dojo_world::World;

use crate::{
    args::{
        lookup,
        options::{CommandArgs, Subcommand},
    },
    failure::Failure,
    terminal::screen,
};

/// The state file that a subcommand inspects, along with the subcommand's remaining arguments.
#[derive(Debug)]
pub(crate) struct Target {
    command: Subcommand,
    file: StateFile,
    cluster_id: Option<String>,
    pub settings: Settings,
    /// The positional arguments, not including the state file.
    pub operands: Vec<String>,
}

impl Target {
    /// Opens the state file specified by `--state`, the first positional argument, or
    /// `HSM_DOJO_STATE`, in that order of precedence.
    pub(crate) fn new(command: Subcommand, command_args: CommandArgs) -> Result<Self, Failure> {
        let CommandArgs {
            mut world_options,
            operands,
            cluster_id,
            ..
        } = command_args;
        let mut operands = operands.into_iter();
        if world_options.state.is_none() {
            world_options.state = operands.next().map(Into::into);
        }

        let settings = Settings::new(world_options, None)?;
        let Some(path) = &settings.state else {
            return Err(command.usage_error("missing a state file"));
        };
        let mut file = StateFile::open(path)?;
        if command != Subcommand::Audit {
            file = file.recent_records_only();
        }

        let operands = operands
            .map(|operand| operand.to_string_lossy().into_owned())
            .collect();
        Ok(Self {
            command,
            file,
            settings,
            operands,
            cluster_id,
        })
    }

    /// Returns the optional `ADDRESS` argument. Fails if other arguments follow it.
    pub(crate) fn address(&self) -> Result<Option<&str>, Failure> {
        match self.operands.as_slice() {
            [] => Ok(None),
            [address] => Ok(Some(address)),
            [_, extra, ..] => Err(self
                .command
                .usage_error(&format!("unexpected argument {extra:?}"))),
        }
    }

    /// Fails if damaged key data has been found in the state file. Keys are parsed on first use, so
    /// [`Target::world`] can't detect the damage itself.
    pub(crate) fn ensure_intact(&self) -> Result<(), Failure> {
        Ok(self.file.ensure_intact()?)
    }

    /// Returns the cluster that `--cluster-id` names, or else the current one. If there's a choice
    /// of clusters, this names the chosen one on standard error.
    pub(crate) fn cluster<'w>(&self, world: &'w World) -> Result<&'w Cluster, Failure> {
        let cluster = &world.cluster[lookup::cluster(world, self.cluster_id.as_deref())?];
        let count = lookup::cluster_ids(world).len();
        if count > 1 {
            let advice = if self.cluster_id.is_none() {
                " To choose another, add --cluster-id."
            } else {
                ""
            };
            screen::print_notice(&format!(
                "Using {}, one of {count} clusters.{advice}",
                cluster.id()
            ));
        }
        Ok(cluster)
    }

    /// Reads the world. If nothing is saved yet and `--preset` or `--seed` was specified, returns a
    /// new world without saving it.
    ///
    /// Callers that inspect keys must call [`Target::ensure_intact`] before printing anything.
    pub(crate) fn world(&self) -> Result<World, Failure> {
        Ok(self.world_and_directory()?.0)
    }

    /// Like [`Target::world`], but also returns the configuration directory that it's synced with.
    pub(crate) fn world_and_directory(&self) -> Result<(World, Option<ClientDirectory>), Failure> {
        let Some(state) = self.file.read()? else {
            if self.settings.creates_world {
                return Ok((self.settings.origin(Flavour::default()).world(), None));
            }
            return Err(self.file.error(StateError::Missing).into());
        };
        self.settings.check(&self.file, &state)?;

        let mut world = state.world().clone();
        // A shared environment can use the user's real files, but a lesson can't.
        world.real_time = matches!(state, State::World(_)).then(unix_now);
        let mut linked = None;
        if let Some(directory) = ClientDirectory::find(self.file.path(), Some(&state), None) {
            if directory.is_linked_from(self.file.path(), Some(&state)) {
                directory.import(&mut world);
                linked = Some(directory);
            } else {
                directory.import_changes(&mut world);
            }
        }

        // Close any HSM sessions left open by processes that have died. Closing them adds audit
        // records that are never saved, so skip this step for `audit`, which should show only saved
        // records.
        if self.command != Subcommand::Audit {
            world.drop_lost_clients(|client| self.file.is_client_alive(&state, client));
        }
        Ok((world, linked))
    }
}

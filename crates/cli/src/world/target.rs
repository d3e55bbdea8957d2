//! The state file that a subcommand names, and the words behind it.

use dojo_lab::host::{Flavour, World};
use dojo_store::{StateError, StateFile};

use super::{client_folder::ClientFolder, settings::Settings};
use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
};

/// A state file, and the arguments that are not options.
#[derive(Debug)]
pub(crate) struct Target {
    command: Subcommand,
    file: StateFile,
    pub settings: Settings,
    /// The arguments behind the state file.
    pub operands: Vec<String>,
}

impl Target {
    /// Returns the state file that a request names: the one of `--state`, else its first word, else that of the
    /// environment.
    pub fn new(command: Subcommand, command_args: CommandArgs) -> Result<Self, Failure> {
        let CommandArgs {
            mut world_options,
            operands,
            ..
        } = command_args;
        let mut operands = operands.into_iter();
        if world_options.state.is_none() {
            world_options.state = operands.next().map(Into::into);
        }
        let settings = Settings::new(world_options, None)?;
        let missing = || command.usage_error("missing a state file");
        let file = StateFile::open(settings.state.as_deref().ok_or_else(missing)?)?;
        let file = if command == Subcommand::Audit {
            file
        } else {
            file.recent_records_only()
        };
        let operands = operands
            .map(|word| word.to_string_lossy().into_owned())
            .collect();
        Ok(Self {
            command,
            file,
            settings,
            operands,
        })
    }

    /// Returns the only word, an address, if there is one.
    pub fn address(&self) -> Result<Option<&str>, Failure> {
        match self.operands.as_slice() {
            [] => Ok(None),
            [address] => Ok(Some(address)),
            [_, word, ..] => Err(self
                .command
                .usage_error(&format!("unexpected argument {word:?}"))),
        }
    }

    /// Fails if the keys that were used since [`Target::world`] turned out to be damaged.
    pub fn ensure_intact(&self) -> Result<(), Failure> {
        Ok(self.file.ensure_intact()?)
    }

    /// Reads the world. A world that the options begin is not saved. A caller that looks at keys must call
    /// [`Target::ensure_intact`] before it prints anything.
    pub fn world(&self) -> Result<World, Failure> {
        match self.file.read()? {
            Some(state) => {
                self.settings.check(&self.file, &state)?;
                let mut world = state.world().clone();
                match ClientFolder::find(self.file.path(), Some(&state), None) {
                    Some(folder) if folder.is_linked_from(self.file.path(), Some(&state)) => {
                        folder.import(&mut world)
                    }
                    Some(folder) => folder.import_changes(&mut world),
                    None => {}
                }
                if self.command != Subcommand::Audit {
                    // The log gets its records of these when the next command saves the world.
                    world.drop_lost_clients(|client| self.file.is_present(&state, client));
                }
                Ok(world)
            }
            None if self.settings.creates_world => {
                Ok(self.settings.origin(Flavour::default()).world())
            }
            None => Err(self.file.error(StateError::Missing).into()),
        }
    }
}

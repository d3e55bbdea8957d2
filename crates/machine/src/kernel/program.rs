//! Type-erased programs, and the separately loaded code that creates and restores them.

use std::{any::Any, fmt};

use dojo_base::{
    program::{Event, Outcome, Waiting},
    saved::{self, Value},
};
use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{self, DeserializeOwned, MapAccess, Visitor},
};

use super::{
    context::ProgramContext,
    installed::InstalledProgram,
    run::{INTERRUPTED, Interactive, Run, View},
    unsaved::Unsaved,
};
use crate::{Extension, Flavour, migrate, shell::Shell};

/// The program name shared by all shells. It also identifies a shell in saved sessions.
const SHELL: &str = "shell";

/// A dyn-compatible interface for running, cloning, and saving any program's state.
pub trait State: Run + Any {
    fn clone_box(&self) -> Box<dyn State>;
    fn save(&self) -> Value;
}

impl<T: Run + Any + Clone + Serialize> State for T {
    fn clone_box(&self) -> Box<dyn State> {
        Box::new(self.clone())
    }

    fn save(&self) -> Value {
        saved::to_value(self)
    }
}

impl Clone for Box<dyn State> {
    fn clone(&self) -> Self {
        self.clone_box()
    }
}

impl PartialEq for dyn State {
    fn eq(&self, other: &Self) -> bool {
        self.save() == other.save()
    }
}

impl fmt::Debug for dyn State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.save().fmt(f)
    }
}

/// The functions that create and restore a program.
///
/// The rest of the simulator refers to a program only by ID, never by type. That lets a front end
/// download the program's code separately, when it's first needed.
pub struct ProgramCode {
    id: &'static str,
    kind: CodeKind,
}

#[derive(Clone, Copy)]
enum CodeKind {
    Shell(Interpreter),
    /// Not a program, but a table that loads like one.
    Lookup(fn(&str) -> &'static str),
    Other {
        new: fn() -> Box<dyn State>,
        open: Option<Open>,
    },
}

type Open = fn(&Value) -> Result<Box<dyn State>, saved::Error>;

type Interpreter = fn(&mut Shell, Event, &mut ProgramContext) -> Outcome;

impl ProgramCode {
    /// Registers `T` as the program with the given ID. Each run starts from `T::default()`.
    pub const fn of<T: Run + Any + Clone + Default + Serialize + DeserializeOwned>(
        id: &'static str,
    ) -> Self {
        let kind = CodeKind::Other {
            new: || Box::<T>::default(),
            open: Some(|tree| Ok(Box::new(saved::from_value::<T>(tree)?))),
        };
        Self { id, kind }
    }

    /// Like [`Self::of`], but without the code that restores a saved run, which can be larger than
    /// the program itself.
    pub const fn start_only<T: State + Default>(id: &'static str) -> Self {
        let kind = CodeKind::Other {
            new: || Box::<T>::default(),
            open: None,
        };
        Self { id, kind }
    }

    /// Registers the shell interpreter for `flavour`, using the operating system's ID as the
    /// program ID.
    pub(crate) const fn shell(flavour: Flavour, interpreter: Interpreter) -> Self {
        Self {
            id: flavour.id(),
            kind: CodeKind::Shell(interpreter),
        }
    }

    /// Registers a table, so that a program can use it without including it in its own download.
    pub(crate) const fn lookup(id: &'static str, table: fn(&str) -> &'static str) -> Self {
        Self {
            id,
            kind: CodeKind::Lookup(table),
        }
    }

    /// Returns the table's entry for `key`, or `None` if this is a program's code.
    pub(crate) fn look_up(&self, key: &str) -> Option<&'static str> {
        match self.kind {
            CodeKind::Lookup(table) => Some(table(key)),
            _ => None,
        }
    }

    /// Searches `lists` in order for the code with the given program ID.
    pub fn find(lists: &[&'static [Self]], id: &str) -> Option<&'static Self> {
        lists.iter().copied().flatten().find(|code| code.id == id)
    }
}

fn code_of(id: &str, extension: &Extension) -> Option<CodeKind> {
    (extension.code)(id).map(|code| code.kind)
}

/// The program that a process runs, including its state.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Program {
    /// A shell. It has its own variant because the session needs its working directory, variables,
    /// and streams.
    Shell(Shell),
    /// A program other than a shell. Holds `(registry entry, state)`. The state is `None` until the
    /// program's code has loaded.
    Other(&'static InstalledProgram, Option<Box<dyn State>>),
}

impl Program {
    /// Creates a program that has no state yet. Call [`Program::load`] before running it.
    pub(crate) fn new(installed: &'static InstalledProgram) -> Self {
        Self::Other(installed, None)
    }

    /// Returns the program's primary command name, or `shell` for any shell.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Shell(_) => SHELL,
            Self::Other(installed, _) => installed.name(),
        }
    }

    /// Creates the program's initial state. Does nothing if the state already exists or the
    /// program's code hasn't loaded yet.
    pub(crate) fn load(&mut self, extension: &Extension) {
        if let Self::Other(installed, state @ None) = self
            && let Some(CodeKind::Other { new, .. }) = code_of(installed.id, extension)
        {
            *state = Some(new());
        }
    }

    /// Returns `true` if the program can't start because its code hasn't loaded.
    pub(crate) fn lacks_code(&self, extension: &Extension) -> bool {
        match self {
            Self::Other(installed, None) => (extension.code)(installed.id).is_none(),
            _ => false,
        }
    }

    /// Returns `true` if this is one of the programs that `extension` adds.
    pub(crate) fn is_from(&self, extension: &Extension) -> bool {
        matches!(self, Self::Other(installed, _) if extension.programs.iter().any(|other| other.id == installed.id))
    }

    pub(crate) fn as_shell(&self) -> Option<&Shell> {
        match self {
            Self::Shell(shell) => Some(shell),
            Self::Other(..) => None,
        }
    }

    /// Returns the program's state if it has type `T`. A shell never matches.
    pub(crate) fn downcast<T: Any>(&self) -> Option<&T> {
        let Self::Other(_, Some(state)) = self else {
            return None;
        };
        <dyn Any>::downcast_ref(&**state)
    }

    /// Returns the interface for querying the program between events.
    pub(crate) fn interactive(&self) -> &dyn Interactive {
        match self {
            Self::Shell(shell) => shell,
            Self::Other(_, Some(state)) => &**state,
            Self::Other(_, None) => &Unloaded,
        }
    }

    /// Delivers an event. A program whose code hasn't loaded ignores everything except Ctrl-C.
    pub(crate) fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match self {
            Self::Shell(shell) => match code_of(shell.flavour().id(), context.world.extension()) {
                Some(CodeKind::Shell(interpreter)) => interpreter(shell, event, context),
                _ => Outcome::Running,
            },
            Self::Other(_, Some(state)) => state.handle(event, context),
            Self::Other(_, None) if event == Event::Interrupt => Outcome::Exited(INTERRUPTED),
            Self::Other(_, None) => Outcome::Running,
        }
    }
}

/// Takes the place of a program whose code hasn't loaded.
struct Unloaded;

impl Interactive for Unloaded {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Code
    }
}

/// Serializes like an externally tagged enum: `{"id": state}`.
impl Serialize for Program {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Shell(shell) => serializer.collect_map([(SHELL, shell)]),
            Self::Other(installed, state) => {
                let state = state.as_deref().map(State::save);
                serializer.collect_map([(installed.id, state)])
            }
        }
    }
}

/// A deserialized [`Program`]. A shell is fully parsed, but any other program's state stays a raw
/// `Value`, because parsing it requires code that might not have loaded yet.
pub(crate) enum SavedProgram {
    Shell(Box<Shell>),
    Other(String, Value),
}

impl SavedProgram {
    /// Looks up the program's code in `extension` and uses it to parse the saved state.
    ///
    /// # Errors
    /// Fails if the program is unknown, its code hasn't loaded, or its state is invalid. The
    /// message starts with the program's ID.
    pub(crate) fn open(self, extension: &Extension) -> Result<Program, String> {
        let (id, state) = match self {
            Self::Shell(shell) => return Ok(Program::Shell(*shell)),
            Self::Other(id, state) => (id, state),
        };

        let installed = extension.installed().find(|installed| installed.id == id);
        let installed = installed.ok_or_else(|| unknown(&id))?;
        let state = match Unsaved::read(&state) {
            Some(unsaved) => Box::new(unsaved),
            None => open_state(&id, &state, extension)
                .or_else(|error| migrate::corrupted_program(&state).ok_or(error))?,
        };
        Ok(Program::Other(installed, Some(state)))
    }
}

/// Parses the saved state of the program with the given ID.
pub(super) fn open_state(
    id: &str,
    state: &Value,
    extension: &Extension,
) -> Result<Box<dyn State>, String> {
    let Some(CodeKind::Other {
        new,
        open: Some(open),
    }) = code_of(id, extension)
    else {
        return Err(unknown(id));
    };
    match state {
        Value::Null => Ok(new()),
        state => open(state).map_err(|error| format!("{id}: {error}")),
    }
}

fn unknown(id: &str) -> String {
    format!("{id}: unknown program")
}

impl<'de> Deserialize<'de> for SavedProgram {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ProgramVisitor)
    }
}

struct ProgramVisitor;

impl<'de> Visitor<'de> for ProgramVisitor {
    type Value = SavedProgram;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a single program and its state")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<SavedProgram, A::Error> {
        let Some(id) = map.next_key::<String>()? else {
            return Err(de::Error::invalid_length(0, &self));
        };
        let program = if id == SHELL {
            SavedProgram::Shell(map.next_value()?)
        } else {
            SavedProgram::Other(id, map.next_value()?)
        };

        match map.next_key::<String>()? {
            None => Ok(program),
            Some(_) => Err(de::Error::invalid_length(2, &self)),
        }
    }
}

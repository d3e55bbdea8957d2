//! A program with its state, whatever its type, and the code that makes one.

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
    installed::Installed,
    run::{INTERRUPTED, Interactive, Run, View},
};
use crate::{Extension, Flavour, shell::Shell};

/// The name and the id of every shell.
const SHELL: &str = "shell";

/// The state of a program of any type.
pub trait State: Run + Any {
    fn boxed(&self) -> Box<dyn State>;
    fn save(&self) -> Value;
}

impl<T: Run + Any + Clone + Serialize> State for T {
    fn boxed(&self) -> Box<dyn State> {
        Box::new(self.clone())
    }

    fn save(&self) -> Value {
        saved::write_tree(self)
    }
}

impl Clone for Box<dyn State> {
    fn clone(&self) -> Self {
        self.boxed()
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

/// The code of a program. Nothing else names its type, so a front end can load it when it is needed.
pub struct Code {
    id: &'static str,
    kind: CodeKind,
}

#[derive(Clone, Copy)]
enum CodeKind {
    Shell(Interpreter),
    Other {
        new: fn() -> Box<dyn State>,
        open: fn(&Value) -> Result<Box<dyn State>, saved::Error>,
    },
}

type Interpreter = fn(&mut Shell, Event, &mut ProgramContext) -> Outcome;

impl Code {
    /// Returns the code of the program with this id. It starts as the default of its type.
    pub const fn of<T: Run + Any + Clone + Default + Serialize + DeserializeOwned>(
        id: &'static str,
    ) -> Self {
        let kind = CodeKind::Other {
            new: || Box::<T>::default(),
            open: |tree| Ok(Box::new(saved::read_tree::<T>(tree)?)),
        };
        Self { id, kind }
    }

    /// Returns the code of the shell of a system. It has the id of that system.
    pub(crate) const fn shell(flavour: Flavour, interpreter: Interpreter) -> Self {
        Self {
            id: flavour.id(),
            kind: CodeKind::Shell(interpreter),
        }
    }

    /// Finds the code of a program in some lists.
    pub fn find(lists: &[&'static [Self]], id: &str) -> Option<&'static Self> {
        lists.iter().copied().flatten().find(|code| code.id == id)
    }
}

fn code_of(id: &str, extension: &Extension) -> Option<CodeKind> {
    (extension.code)(id).map(|code| code.kind)
}

/// What a process runs.
#[derive(Clone, Debug, PartialEq)]
pub enum Program {
    /// A shell. The session knows its folder, its variables and its streams.
    Shell(Shell),
    /// Any other program. It has no state until its code is there.
    Other(&'static Installed, Option<Box<dyn State>>),
}

impl Program {
    /// Returns a program before it is started.
    pub fn new(installed: &'static Installed) -> Self {
        Self::Other(installed, None)
    }

    /// Returns its name: `shell`, or the one by which a shell finds it.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Shell(_) => SHELL,
            Self::Other(installed, _) => installed.name(),
        }
    }

    /// Gives a new program its first state, if its code is there.
    pub fn load(&mut self, extension: &Extension) {
        if let Self::Other(installed, state @ None) = self
            && let Some(CodeKind::Other { new, .. }) = code_of(installed.id, extension)
        {
            *state = Some(new());
        }
    }

    /// Returns true while its code is on its way.
    pub fn lacks_code(&self, extension: &Extension) -> bool {
        matches!(self, Self::Other(installed, None) if (extension.code)(installed.id).is_none())
    }

    /// Returns the shell that it is.
    pub fn as_shell(&self) -> Option<&Shell> {
        match self {
            Self::Shell(shell) => Some(shell),
            Self::Other(..) => None,
        }
    }

    /// Returns its state, if that is of this type.
    pub fn downcast<T: Any>(&self) -> Option<&T> {
        let Self::Other(_, Some(state)) = self else {
            return None;
        };
        <dyn Any>::downcast_ref(&**state)
    }

    /// Returns what answers a terminal between two events.
    pub fn interactive(&self) -> &dyn Interactive {
        match self {
            Self::Shell(shell) => shell,
            Self::Other(_, Some(state)) => &**state,
            Self::Other(_, None) => &Unloaded,
        }
    }

    /// Handles an event. A program without its code hears nothing but Ctrl-C.
    pub fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match self {
            Self::Shell(shell) => match code_of(shell.flavour().id(), context.world.extension()) {
                Some(CodeKind::Shell(interpreter)) => interpreter(shell, event, context),
                _ => Outcome::Running,
            },
            Self::Other(_, Some(state)) => state.handle(event, context),
            Self::Other(_, None) if event == Event::Interrupt => Outcome::Ended(INTERRUPTED),
            Self::Other(_, None) => Outcome::Running,
        }
    }
}

/// Stands in for a program whose code is on its way.
struct Unloaded;

impl Interactive for Unloaded {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Code
    }
}

/// The saved form is that of an enum: `{"id": state}`.
impl Serialize for Program {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Shell(shell) => serializer.collect_map([(SHELL, shell)]),
            Self::Other(installed, state) => {
                serializer.collect_map([(installed.id, state.as_deref().map(State::save))])
            }
        }
    }
}

/// A saved program. Only its code can read its state.
pub enum SavedProgram {
    Shell(Box<Shell>),
    Other(String, Value),
}

impl SavedProgram {
    /// Opens it. An error begins with the id of the program.
    pub fn open(self, extension: &Extension) -> Result<Program, String> {
        let (id, state) = match self {
            Self::Shell(shell) => return Ok(Program::Shell(*shell)),
            Self::Other(id, state) => (id, state),
        };
        let installed = extension.installed().find(|installed| installed.id == id);
        let Some((installed, CodeKind::Other { new, open })) =
            installed.zip(code_of(&id, extension))
        else {
            return Err(format!("{id}: unknown program"));
        };
        let state = match state {
            Value::Null => new(),
            state => open(&state).map_err(|error| format!("{id}: {error}"))?,
        };
        Ok(Program::Other(installed, Some(state)))
    }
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
        let program = match map
            .next_key::<String>()?
            .ok_or_else(|| de::Error::invalid_length(0, &self))?
        {
            id if id == SHELL => SavedProgram::Shell(map.next_value()?),
            id => SavedProgram::Other(id, map.next_value()?),
        };
        match map.next_key::<String>()? {
            None => Ok(program),
            Some(_) => Err(de::Error::invalid_length(2, &self)),
        }
    }
}

//! The address of a lab, and the name under which the lab is stored.

use crate::{
    authoring::EXAM_MINUTES,
    course::Exercise,
    host::{Flavour, Preset},
    lab::{OWN_PREFIX, Start},
};

/// The address of a lab.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum LabAddress {
    /// A lesson or a drill. [`LabAddress::lesson`] makes it, so its world is one that this program has.
    Lesson {
        /// The lesson or drill.
        exercise: Exercise,
        /// Its world.
        preset: Preset,
        /// Flavour of its machines.
        flavour: Flavour,
        /// The minutes, if it is an examination.
        exam: Option<u32>,
    },
    /// A task or a lesson that is not in the catalogue. The browser keeps it, and only that says what its world is.
    Own {
        /// The number in its id.
        number: u64,
        /// The minutes, if it is an examination.
        exam: Option<u32>,
    },
    /// The sandbox with one of its worlds.
    Sandbox {
        /// The world.
        preset: Preset,
        /// Flavour of the machines.
        flavour: Flavour,
    },
}

impl LabAddress {
    /// Returns the address of a lesson; `None` if there is no such lesson, or this program lacks its world.
    pub fn lesson(id: &str) -> Option<Self> {
        if let Some(digits) = id.strip_prefix(OWN_PREFIX) {
            let own = Self::Own {
                number: u64::from_str_radix(digits, 16).ok()?,
                exam: None,
            };
            return (own.id()? == id).then_some(own);
        }
        let exercise = Exercise::find(id)?;
        let Start {
            preset, flavour, ..
        } = Start::lesson(exercise, 0)?;
        Some(Self::Lesson {
            exercise,
            preset,
            flavour,
            exam: None,
        })
    }

    /// Returns the address of the same lesson as an examination of so many minutes, or as none.
    #[must_use]
    pub fn with_exam(mut self, minutes: Option<u32>) -> Self {
        if let Self::Lesson { exam, .. } | Self::Own { exam, .. } = &mut self {
            *exam = minutes;
        }
        self
    }

    /// Returns the address with what a query adds to it. A wrong examination must not become an exercise with help.
    pub fn with_query(self, query: &str) -> Option<Self> {
        let Some(minutes) = query.split('&').find_map(|pair| pair.strip_prefix("exam")) else {
            return Some(self);
        };
        let minutes = minutes
            .strip_prefix('=')?
            .parse()
            .ok()
            .filter(|minutes| EXAM_MINUTES.contains(minutes))?;
        self.id().map(|_| self.with_exam(Some(minutes)))
    }

    /// Returns the minutes of an examination.
    pub fn exam(self) -> Option<u32> {
        if let Self::Lesson { exam, .. } | Self::Own { exam, .. } = self {
            exam
        } else {
            None
        }
    }

    /// Returns the id of its lesson; `None` for the sandbox.
    pub fn id(self) -> Option<String> {
        match self {
            Self::Lesson { exercise, .. } => Some(exercise.id().into_owned()),
            Self::Own { number, .. } => Some(format!("{OWN_PREFIX}{number:012x}")),
            Self::Sandbox { .. } => None,
        }
    }

    /// Returns the address of the sandbox that a query asks for. What the query does not mention has a default; what it
    /// mentions must exist.
    pub fn sandbox(query: &str) -> Option<Self> {
        let (mut preset, mut flavour) = (Preset::default(), Flavour::Linux);
        for (key, value) in query.split('&').filter_map(|pair| pair.split_once('=')) {
            match (key, value) {
                ("preset", id) => preset = Preset::find(id)?,
                ("host", id) => flavour = Flavour::find(id)?,
                _ => {}
            }
        }
        Some(Self::Sandbox { preset, flavour })
    }

    /// Returns the address to which a lab with this start belongs.
    pub fn of(start: &Start) -> Option<Self> {
        let address = match start.lesson.as_deref() {
            Some(id) => Self::lesson(id)?.with_exam(start.exam),
            None => Self::Sandbox {
                preset: start.preset,
                flavour: start.flavour,
            },
        };
        address.owns(start).then_some(address)
    }

    /// Returns the name under which the lab is stored.
    pub fn name(self) -> String {
        match (self, self.id().unwrap_or_default(), self.exam()) {
            (Self::Sandbox { preset, flavour }, ..) => {
                format!("sandbox.{}.{}", preset.id(), flavour.id())
            }
            (_, id, Some(minutes)) => format!("exam-{minutes}.{id}"),
            (_, id, None) => id,
        }
    }

    /// Returns the part of the page's address from its `#` on.
    pub fn hash(self) -> String {
        match (
            self,
            lesson_hash(&self.id().unwrap_or_default()),
            self.exam(),
        ) {
            (Self::Sandbox { preset, flavour }, ..) => {
                format!("#/sandbox?preset={}&host={}", preset.id(), flavour.id())
            }
            (_, hash, Some(minutes)) => format!("{hash}?exam={minutes}"),
            (_, hash, None) => hash,
        }
    }

    /// Returns the title of the page.
    pub fn title(self) -> String {
        match self {
            Self::Lesson { exercise, .. } => exercise.title().into_owned(),
            Self::Own { .. } => "Task".to_owned(),
            Self::Sandbox { .. } => "Sandbox".to_owned(),
        }
    }

    /// Returns where its lab starts.
    pub fn start(self, seed: u64) -> Start {
        let (preset, flavour) = match self {
            Self::Lesson {
                preset, flavour, ..
            }
            | Self::Sandbox { preset, flavour } => (preset, flavour),
            Self::Own { .. } => Default::default(),
        };
        Start {
            lesson: self.id(),
            exam: self.exam(),
            ..Start::sandbox(preset, flavour, seed)
        }
    }

    /// Returns true if its lab is stored. The largest cluster does not fit into a browser's storage.
    pub fn is_stored(self) -> bool {
        !matches!(
            self,
            Self::Sandbox {
                preset: Preset::Big,
                ..
            }
        )
    }

    /// Returns true if a lab with this start belongs here. Its clock does not matter.
    pub fn owns(self, start: &Start) -> bool {
        let own = Start {
            fixed_clock: start.fixed_clock,
            begins: start.begins,
            ..self.start(start.seed)
        };
        match self {
            Self::Own { .. } => {
                Start {
                    preset: start.preset,
                    flavour: start.flavour,
                    ..own
                } == *start
            }
            _ => own == *start,
        }
    }
}

/// Returns the address of a lesson by its id.
pub fn lesson_hash(id: &str) -> String {
    "#/lesson/".to_owned() + id
}

/// Returns the address of the learner's result in a lesson, by its id.
pub fn result_hash(id: &str) -> String {
    "#/result/".to_owned() + id
}

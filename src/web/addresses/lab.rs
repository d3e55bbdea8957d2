//! Lab addresses, which identify labs in URLs and in browser storage.

use dojo_classroom::authoring::EXAM_MINUTES;
use dojo_lab::{CUSTOM_ID_PREFIX, Start, course::Exercise, save::SavedLab};
use dojo_machine::Flavour;
use dojo_world::Preset;

/// Identifies a lab. Each address has its own URL and its own saved state.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum LabAddress {
    /// A lesson from the catalog, a drill, or a runbook's practice lab. Create it with
    /// [`LabAddress::lesson`], which looks up the preset and operating system.
    Lesson {
        /// The lesson or drill to open.
        exercise: Exercise,
        /// The exercise's starting preset.
        preset: Preset,
        /// The exercise's target operating system.
        flavour: Flavour,
        /// The time limit in minutes, if the exercise is taken as an exam.
        exam: Option<u32>,
    },
    /// A task or custom lesson. Its preset and operating system aren't part of the address, because
    /// they're stored in the browser with the lesson.
    Custom {
        /// The numeric part of the lesson's ID. The ID is a fixed prefix followed by this number in
        /// hexadecimal.
        number: u64,
        /// The time limit in minutes, if the lesson is taken as an exam.
        exam: Option<u32>,
    },
    /// A free-practice lab with no lesson.
    Sandbox {
        /// The preset to start from, selected by the URL's `preset` parameter.
        preset: Preset,
        /// The machines' operating system, selected by the URL's `host` parameter.
        flavour: Flavour,
    },
    /// The sandbox that holds a copy of the user's real cluster. Only the Check page creates it.
    ClusterCopy {
        /// Whether the copy is small enough for browser storage.
        is_storable: bool,
    },
}

const fn copy_name(is_storable: bool) -> &'static str {
    if is_storable { "copy" } else { "large-copy" }
}

impl LabAddress {
    /// Returns the address of the lesson or drill with this ID, or `None` if this version of the
    /// app doesn't include the lesson or its preset.
    ///
    /// Any well-formed custom lesson ID is accepted, even if the browser doesn't have that lesson.
    pub fn lesson(id: &str) -> Option<Self> {
        if let Some(digits) = id.strip_prefix(CUSTOM_ID_PREFIX) {
            let custom = Self::Custom {
                number: u64::from_str_radix(digits, 16).ok()?,
                exam: None,
            };
            // Reject other spellings of the same number, such as uppercase digits.
            return (custom.id()? == id).then_some(custom);
        }

        let exercise = Exercise::find_any(id)?;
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

    /// Sets or removes the exam time limit. A sandbox address is returned unchanged.
    #[must_use]
    pub fn with_exam(mut self, minutes: Option<u32>) -> Self {
        if let Self::Lesson { exam, .. } | Self::Custom { exam, .. } = &mut self {
            *exam = minutes;
        }
        self
    }

    /// Applies the `exam` parameter of a URL query, if there is one.
    ///
    /// Returns `None` if the parameter is invalid or is applied to an ungraded lab. An invalid value
    /// isn't ignored, because that would open the exam as a regular exercise, with hints.
    pub(crate) fn with_query(self, query: &str) -> Option<Self> {
        let Some(rest) = query.split('&').find_map(|pair| pair.strip_prefix("exam")) else {
            return Some(self);
        };
        let minutes = rest.strip_prefix('=')?.parse().ok()?;
        if !EXAM_MINUTES.contains(&minutes)
            || self.id().is_none()
            || self.practiced_runbook().is_some()
        {
            return None;
        }
        Some(self.with_exam(Some(minutes)))
    }

    /// Returns the time limit in minutes, or `None` if the lab isn't an exam.
    pub fn exam(self) -> Option<u32> {
        if let Self::Lesson { exam, .. } | Self::Custom { exam, .. } = self {
            exam
        } else {
            None
        }
    }

    /// Returns the ID of the runbook, if this is its practice lab.
    pub(crate) fn practiced_runbook(self) -> Option<&'static str> {
        match self {
            Self::Lesson { exercise, .. } => exercise.practiced_runbook(),
            _ => None,
        }
    }

    /// Returns the lesson's ID, or `None` for a sandbox.
    pub fn id(self) -> Option<String> {
        match self {
            Self::Lesson { exercise, .. } => Some(exercise.id().into_owned()),
            Self::Custom { number, .. } => Some(format!("{CUSTOM_ID_PREFIX}{number:012x}")),
            Self::Sandbox { .. } | Self::ClusterCopy { .. } => None,
        }
    }

    /// Parses a sandbox's URL query, using defaults for missing parameters.
    ///
    /// Returns `None` if the query names an unknown preset or operating system.
    pub fn sandbox(query: &str) -> Option<Self> {
        let mut preset = Preset::default();
        let mut flavour = Flavour::Linux;
        for (key, value) in query.split('&').filter_map(|pair| pair.split_once('=')) {
            match (key, value) {
                ("preset", id) => preset = Preset::find(id)?,
                ("host", id) => flavour = Flavour::find(id)?,
                _ => {}
            }
        }
        Some(Self::Sandbox { preset, flavour })
    }

    /// Parses what follows `sandbox` in the URL or the name of a cluster's copy.
    pub(super) fn cluster_copy(name: &str) -> Option<Self> {
        let is_storable = name == copy_name(true);
        (name == copy_name(is_storable)).then_some(Self::ClusterCopy { is_storable })
    }

    /// Returns the address that `lab` belongs at. Returns `None` if this version of the app can't
    /// open that lab, for example because the lesson is unknown.
    pub(crate) fn of(lab: &SavedLab) -> Option<Self> {
        let start = lab.start();
        let copy = Self::ClusterCopy { is_storable: true };
        let address = match start.lesson.as_deref() {
            Some(id) => Self::lesson(id)?.with_exam(start.exam),
            None if lab.world().import.is_some() && copy.matches_start(start) => copy,
            None => Self::Sandbox {
                preset: start.preset,
                flavour: start.flavour,
            },
        };
        address.matches_start(start).then_some(address)
    }

    /// Returns the name that identifies the lab in storage keys, such as `activate-linux`.
    pub fn name(self) -> String {
        if let Self::Sandbox { preset, flavour } = self {
            return format!("sandbox.{}.{}", preset.id(), flavour.id());
        }
        if let Self::ClusterCopy { is_storable } = self {
            return ["sandbox.", copy_name(is_storable)].concat();
        }
        let id = self.id().unwrap_or_default();
        match self.exam() {
            Some(minutes) => format!("exam-{minutes}.{id}"),
            None => id,
        }
    }

    /// Parses a name from [`LabAddress::name`].
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        match name.split('.').collect::<Vec<_>>()[..] {
            ["sandbox", preset, flavour] => Some(Self::Sandbox {
                preset: Preset::find(preset)?,
                flavour: Flavour::find(flavour)?,
            }),
            ["sandbox", name] => Self::cluster_copy(name),
            [exam, id] => {
                Some(Self::lesson(id)?.with_exam(Some(exam.strip_prefix("exam-")?.parse().ok()?)))
            }
            _ => Self::lesson(name),
        }
    }

    /// Returns the lab's URL fragment, including the `#`.
    pub fn hash(self) -> String {
        if let Self::Sandbox { preset, flavour } = self {
            return format!("#/sandbox?preset={}&host={}", preset.id(), flavour.id());
        }
        if let Self::ClusterCopy { is_storable } = self {
            return ["#/sandbox/", copy_name(is_storable)].concat();
        }
        let hash = lesson_hash(&self.id().unwrap_or_default());
        match self.exam() {
            Some(minutes) => format!("{hash}?exam={minutes}"),
            None => hash,
        }
    }

    /// Returns the URL fragment of the task editor for the sandbox with this lab's preset.
    pub(crate) fn task_editor_hash(self) -> String {
        let Start {
            preset, flavour, ..
        } = self.start(0);
        format!(
            "#/instructors/task?preset={}&host={}",
            preset.id(),
            flavour.id()
        )
    }

    /// Returns the lab's display name, as shown in the window title.
    pub fn title(self) -> String {
        match self {
            Self::Lesson { exercise, .. } => exercise.title().into_owned(),
            Self::Custom { .. } => "Task".to_owned(),
            Self::Sandbox { .. } | Self::ClusterCopy { .. } => "Sandbox".to_owned(),
        }
    }

    /// Returns the [`Start`] for a new lab at this address. A custom lesson's address has no preset
    /// or operating system, so the defaults are used.
    pub fn start(self, seed: u64) -> Start {
        let (preset, flavour) = match self {
            Self::Lesson {
                preset, flavour, ..
            }
            | Self::Sandbox { preset, flavour } => (preset, flavour),
            Self::ClusterCopy { .. } => (Preset::ActiveCluster, Flavour::Linux),
            Self::Custom { .. } => Default::default(),
        };
        Start {
            lesson: self.id(),
            exam: self.exam(),
            ..Start::sandbox(preset, flavour, seed)
        }
    }

    /// Returns `true` if the lab can be saved in the browser. The sandbox with the `big` preset
    /// and a large cluster's copy can't be, because they don't fit in browser storage.
    pub(crate) fn is_storable(self) -> bool {
        !matches!(
            self,
            Self::Sandbox {
                preset: Preset::Big,
                ..
            } | Self::ClusterCopy { is_storable: false }
        )
    }

    /// Returns `true` if a lab created from `start` belongs at this address, ignoring the seed and
    /// clock settings.
    pub(crate) fn matches_start(self, start: &Start) -> bool {
        let mut expected = Start {
            fixed_clock: start.fixed_clock,
            begins: start.begins,
            ..self.start(start.seed)
        };
        if matches!(self, Self::Custom { .. }) {
            expected.preset = start.preset;
            expected.flavour = start.flavour;
        }
        expected == *start
    }
}

/// Returns the URL fragment that opens the lesson with this ID.
pub(crate) fn lesson_hash(id: &str) -> String {
    "#/lesson/".to_owned() + id
}

/// Returns the URL fragment of the learner's result page for the lesson with this ID.
pub(crate) fn result_hash(id: &str) -> String {
    "#/result/".to_owned() + id
}

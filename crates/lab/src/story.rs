//! Makes the guided lessons in "Build a production cluster" work on one cluster.
//!
//! Every lab is still prepared from scratch, so a lesson can be opened, replayed, and graded alone.
//! Only the resource IDs are shared. Passwords and keys still depend on the lab's own seed.
//!
//! A lesson also starts with the files that earlier lessons keep (`leaves` in the course manifest).
//! The lab's seed is random, so it salts passwords and reveals copied results.

use dojo_cluster::secret::Salt;
use dojo_lesson::{Lesson, Stage, WorldChange, loader::library::KeptFiles};
use dojo_machine::{Flavour, MachineId};
use dojo_world::{Preset, Software, World, account, registry};

use super::staging;
use crate::course::{Course, Entry, Exercise};

/// The revision in which the lessons began to share a cluster.
const REVISION: u32 = 2;

const COURSE: &str = "build-a-cluster";

/// The lesson that deletes the cluster. Any lesson after it builds a different one.
const LAST_LESSON: &str = "tear-down";

/// Changing this changes the IDs in recorded commands, so earlier results would no longer verify.
const ID_SEED: u64 = 2027;

/// The work that comes before activation.
const BEFORE_ACTIVATION: [Stage; 9] = [
    Stage::ThreeZoneCluster,
    Stage::Hsm,
    Stage::Request,
    Stage::Ca,
    Stage::Signed,
    Stage::Initialized,
    Stage::Client,
    Stage::Ports,
    Stage::CaKeyRemoved,
];

/// A lesson's place in the story.
pub(super) struct Chapter {
    /// The Linux version of each lesson before it.
    earlier: Vec<&'static Entry>,
}

impl Chapter {
    /// Returns `None` if `lesson` isn't part of the story. Unaided versions aren't.
    pub(super) fn of(lesson: &Lesson) -> Option<Self> {
        let entry = Exercise::find(&lesson.id)?.entry;
        let course = Course::of(entry).filter(|course| course.id == COURSE && !lesson.unaided)?;
        let earlier: Vec<_> = (course.lessons().iter())
            .map(|lesson| lesson.linux)
            .take_while(|other| other.name() != entry.name())
            .collect();
        earlier
            .iter()
            .all(|it| it.name() != LAST_LESSON)
            .then_some(Self { earlier })
    }

    /// Like [`Self::of`], but also returns `None` for an attempt that predates the story.
    pub(super) fn at_revision(lesson: &Lesson, revision: u32) -> Option<Self> {
        Self::of(lesson).filter(|_| revision >= REVISION)
    }

    /// Turns the preset's `world` into the one that `lesson` starts in.
    pub(super) fn stage(&self, lesson: &Lesson, revision: u32, world: &mut World) {
        let flavour = world.instance.flavour;
        if has_own_cluster(lesson) {
            *world = World {
                salt: world.salt.clone(),
                ..Preset::EmptyAccount.world_with(Software::Sdk5, flavour, ID_SEED)
            };
            use_shared_ids(world);
            for stage in BEFORE_ACTIVATION {
                registry::complete_first_stage(world, stage);
            }
            // The lesson's other changes only make the preset's cluster resemble this one.
            for change in &lesson.changes {
                if matches!(change.action, WorldChange::WriteFile { .. }) {
                    _ = staging::apply(change, world);
                }
            }
        } else {
            use_shared_ids(world);
            staging::apply_at_start(lesson, revision, world);
        }
        // The Windows lessons don't create any of these files.
        if flavour == Flavour::Linux {
            self.restore_files(world);
        }
    }

    fn restore_files(&self, world: &mut World) {
        for files in self.earlier.iter().flat_map(|lesson| lesson.leaves()) {
            match *files {
                KeptFiles::File { name, text } => {
                    _ = world.put_file(MachineId::Instance, name, Some(text.to_owned()));
                }
                KeptFiles::IdentityCertificates => _ = account::save_identity_certificates(world),
                KeptFiles::OfflineCa => _ = account::save_offline_ca(world),
            }
        }
    }
}

/// Returns `true` if the story completes the stages before activation for `lesson`. That's separate
/// from any stages that the lesson [lists itself](Lesson::stages_setup).
pub fn needs_first_stages(lesson: &Lesson) -> bool {
    Chapter::of(lesson).is_some() && has_own_cluster(lesson)
}

/// Returns `true` for the activation lesson, whose preset has a cluster from a different CA.
fn has_own_cluster(lesson: &Lesson) -> bool {
    Preset::find(&lesson.world) == Some(Preset::Activation)
}

fn use_shared_ids(world: &mut World) {
    if let Some(account) = world.cluster.account_mut() {
        account.derive_ids_from(Salt::from_seed(ID_SEED));
    }
}

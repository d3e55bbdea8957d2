//! Looks up a program's code by its ID, and the code for the readiness review and cluster setup.
//!
//! The web app's release build downloads programs in groups, while every other build includes them
//! all. Running an input before its program has loaded would give a different result than in other
//! builds. To prevent that, the web app tries each input on a copy of the lab inside [`if_loaded`].
//! It keeps the copy only if every program the input needed was available.

use dojo_base::passwords::TypedPassword;
use dojo_cluster::{
    cloud::Cluster,
    hsm::Key,
    service::{
        ClusterRecord,
        identity::{self, Identity},
    },
};
use dojo_lesson::Stage;
use dojo_machine::{ProgramCode, Syntax, key_module::KeyModule};

pub use self::lookup::register_first_stages;
pub use self::lookup::{
    if_loaded, loaded_groups, register, register_comparison, register_password_scanner,
    register_review, register_staging,
};
use dojo_lesson::{ReviewCheck, ReviewStatus};

use super::{World, tools::openssl_module::OpensslModule};
use crate::{
    damage::{self, ClusterPair, Comparison, Damage, Depth},
    probe::Report,
};

/// The code that starts clients or parses certificates, which loads together.
#[derive(Clone, Copy)]
struct ReviewCode {
    status: fn(ReviewCheck, &World, &Cluster) -> ReviewStatus,
    probe: fn(&World, &Cluster) -> Vec<Report>,
    ca_key_damage: fn(&ClusterPair) -> Vec<Damage>,
    review_damage: fn(&ClusterPair, &[Damage]) -> Vec<Damage>,
    key_module: &'static dyn KeyModule,
}

const REVIEW_CODE: ReviewCode = ReviewCode {
    status: run_review,
    probe: crate::probe::run,
    ca_key_damage: damage::ca_key_damage,
    review_damage: damage::review_damage,
    key_module: &OpensslModule,
};

/// Runs one check from the readiness review for a goal. Returns `None` if the review's code hasn't
/// loaded, which [`if_loaded`] treats like a missing program.
pub fn review_status(check: ReviewCheck, world: &World, cluster: &Cluster) -> Option<ReviewStatus> {
    lookup::review().map(|code| (code.status)(check, world, cluster))
}

/// Tests each configured client. Like [`review_status`], this needs the review's code.
pub fn probe(world: &World, cluster: &Cluster) -> Vec<Report> {
    lookup::review().map_or_else(Vec::new, |code| (code.probe)(world, cluster))
}

pub(crate) fn ca_key_damage(pair: &ClusterPair) -> Vec<Damage> {
    lookup::review().map_or_else(Vec::new, |code| (code.ca_key_damage)(pair))
}

pub(crate) fn review_damage(pair: &ClusterPair, found: &[Damage]) -> Vec<Damage> {
    lookup::review().map_or_else(Vec::new, |code| (code.review_damage)(pair, found))
}

pub(super) fn key_module() -> Option<&'static dyn KeyModule> {
    lookup::review().map(|code| code.key_module)
}

type ComparisonCode = fn(Comparison, Depth) -> Vec<Damage>;

fn run_comparison(worlds: Comparison, depth: Depth) -> Vec<Damage> {
    worlds.list(depth)
}

/// Finds nothing until the code has loaded, which [`if_loaded`] treats like a missing program.
pub(crate) fn compare(worlds: Comparison, depth: Depth) -> Vec<Damage> {
    lookup::comparison().map_or_else(Vec::new, |code| code(worlds, depth))
}

type ScannerCode = fn(&str, Syntax) -> Vec<TypedPassword>;

/// Finds the passwords in a shell command. Returns `None` if the code hasn't loaded, which
/// [`if_loaded`] treats like a missing program.
pub(crate) fn command_passwords(command: &str, syntax: Syntax) -> Option<Vec<TypedPassword>> {
    lookup::password_scanner().map(|code| code(command, syntax))
}

/// The stages before a cluster's activation, and the certificates that they hand out.
#[derive(Clone, Copy)]
struct FirstStagesCode {
    complete_stage: fn(&mut World, Stage) -> Option<()>,
    identity: fn(&ClusterRecord) -> Option<Identity>,
    pem: fn(&str) -> &'static str,
}

const FIRST_STAGES_CODE: FirstStagesCode = FirstStagesCode {
    complete_stage: super::account::complete_first_stage,
    identity: ClusterRecord::identity,
    pem: identity::pem,
};

/// Every stage of cluster setup, which takes the whole AWS API.
#[derive(Clone, Copy)]
struct StagingCode {
    complete_stage: fn(&mut World, Stage) -> Option<()>,
    create_kms_key: fn(&mut World, &str, &Key) -> Option<()>,
}

const STAGING_CODE: StagingCode = StagingCode {
    complete_stage: super::account::complete_stage,
    create_kms_key: super::account::create_kms_key,
};

/// Like [`complete_stage`], but only for a stage before activation, which takes far less code.
pub fn complete_first_stage(world: &mut World, stage: Stage) -> Option<()> {
    (lookup::first_stages()?.complete_stage)(world, stage)
}

/// Completes a stage of cluster setup for a lesson. Returns `None` if the stage fails or its code
/// hasn't loaded, which [`if_loaded`] treats like a missing program.
pub fn complete_stage(world: &mut World, stage: Stage) -> Option<()> {
    (lookup::staging()?.complete_stage)(world, stage)
}

/// Creates a KMS key in a connected key store for a lesson. Fails like [`complete_stage`].
pub fn create_kms_key(world: &mut World, store: &str, key: &Key) -> Option<()> {
    (lookup::staging()?.create_kms_key)(world, store, key)
}

/// Like [`ClusterRecord::identity`], but doesn't pull the certificates into the caller's chunk. Only
/// the AWS API assigns an identity, so they've loaded by the time a cluster has one.
pub(super) fn identity_of(record: &ClusterRecord) -> Option<Identity> {
    if !record.has_identity() {
        return None;
    }
    (lookup::first_stages()?.identity)(record)
}

/// Like [`identity::pem`], but returns `None` if the certificates haven't loaded, which [`if_loaded`]
/// treats like a missing program.
pub(super) fn identity_pem(name: &str) -> Option<&'static str> {
    lookup::first_stages().map(|code| (code.pem)(name))
}

fn run_review(check: ReviewCheck, world: &World, cluster: &Cluster) -> ReviewStatus {
    crate::review::run(check, world, cluster).status
}

pub(super) fn code(id: &str) -> Option<&'static ProgramCode> {
    lookup::code(id)
}

#[cfg(not(in_parts))]
mod lookup {
    use dojo_machine::{LINUX_CODE, OTHER_CODE, ProgramCode, WINDOWS_CODE};

    use crate::{DEFERRED_TOOL_CODE, TOOL_CODE};

    // As a static, this would make an optimized build compile every program's generic code again.
    fn groups() -> [&'static [ProgramCode]; 5] {
        [
            TOOL_CODE,
            DEFERRED_TOOL_CODE,
            LINUX_CODE,
            WINDOWS_CODE,
            OTHER_CODE,
        ]
    }

    pub(super) fn code(id: &str) -> Option<&'static ProgramCode> {
        ProgramCode::find(&groups(), id)
    }

    /// Does nothing, because this build includes every group of programs.
    pub fn register(_group: &'static [ProgramCode]) {}

    pub(super) fn review() -> Option<super::ReviewCode> {
        Some(super::REVIEW_CODE)
    }

    /// Does nothing, because this build includes the readiness review.
    pub fn register_review() {}

    pub(super) fn comparison() -> Option<super::ComparisonCode> {
        Some(super::run_comparison)
    }

    /// Does nothing, because this build includes the damage comparison.
    pub fn register_comparison() {}

    pub(super) fn password_scanner() -> Option<super::ScannerCode> {
        Some(crate::passwords::command_line::find)
    }

    /// Does nothing, because this build includes the scanner for passwords in shell commands.
    pub fn register_password_scanner() {}

    pub(super) fn staging() -> Option<super::StagingCode> {
        Some(super::STAGING_CODE)
    }

    pub(super) fn first_stages() -> Option<super::FirstStagesCode> {
        Some(super::FIRST_STAGES_CODE)
    }

    /// Does nothing, because this build includes every stage.
    pub fn register_first_stages() {}

    /// Does nothing, because this build includes the AWS API.
    pub fn register_staging() {}

    /// Returns the total number of program groups, since this build includes them all.
    pub fn loaded_groups() -> usize {
        groups().len()
    }

    /// Runs `simulate` and returns its result. This build includes every program, so the result is
    /// always `Some`.
    pub fn if_loaded<T>(simulate: impl FnOnce() -> T) -> Option<T> {
        Some(simulate())
    }
}

#[cfg(in_parts)]
mod lookup {
    use std::cell::{Cell, RefCell};

    use dojo_machine::ProgramCode;

    thread_local! {
        static GROUPS: RefCell<Vec<&'static [ProgramCode]>> = const { RefCell::new(Vec::new()) };
        static REVIEW: Cell<Option<super::ReviewCode>> = const { Cell::new(None) };
        static COMPARISON: Cell<Option<super::ComparisonCode>> = const { Cell::new(None) };
        static SCANNER: Cell<Option<super::ScannerCode>> = const { Cell::new(None) };
        static STAGING: Cell<Option<super::StagingCode>> = const { Cell::new(None) };
        static FIRST_STAGES: Cell<Option<super::FirstStagesCode>> = const { Cell::new(None) };
        static MISSES: Cell<u64> = const { Cell::new(0) };
    }

    pub(super) fn code(id: &str) -> Option<&'static ProgramCode> {
        count_miss(GROUPS.with_borrow(|groups| ProgramCode::find(groups, id)))
    }

    fn count_miss<T>(code: Option<T>) -> Option<T> {
        if code.is_none() {
            MISSES.set(MISSES.get() + 1);
        }
        code
    }

    /// Makes a newly downloaded group of programs available for lookup by ID. It takes precedence
    /// over earlier groups.
    pub fn register(group: &'static [ProgramCode]) {
        GROUPS.with_borrow_mut(|groups| groups.insert(0, group));
    }

    pub(super) fn review() -> Option<super::ReviewCode> {
        count_miss(REVIEW.get())
    }

    /// Makes the newly downloaded readiness review available to goals.
    pub fn register_review() {
        REVIEW.set(Some(super::REVIEW_CODE));
    }

    pub(super) fn comparison() -> Option<super::ComparisonCode> {
        count_miss(COMPARISON.get())
    }

    /// Makes the newly downloaded damage comparison available to lessons.
    pub fn register_comparison() {
        COMPARISON.set(Some(super::run_comparison));
    }

    pub(super) fn password_scanner() -> Option<super::ScannerCode> {
        count_miss(SCANNER.get())
    }

    /// Makes the newly downloaded scanner for passwords in shell commands available.
    pub fn register_password_scanner() {
        SCANNER.set(Some(crate::passwords::command_line::find));
    }

    pub(super) fn staging() -> Option<super::StagingCode> {
        count_miss(STAGING.get())
    }

    pub(super) fn first_stages() -> Option<super::FirstStagesCode> {
        count_miss(FIRST_STAGES.get())
    }

    /// Makes the newly downloaded stages before activation available for setting up lessons.
    pub fn register_first_stages() {
        FIRST_STAGES.set(Some(super::FIRST_STAGES_CODE));
    }

    /// Makes the newly downloaded AWS API available for setting up lessons.
    pub fn register_staging() {
        register_first_stages();
        STAGING.set(Some(super::STAGING_CODE));
    }

    /// Returns how many groups of programs have been registered so far.
    pub fn loaded_groups() -> usize {
        GROUPS.with_borrow(Vec::len)
    }

    /// Runs `simulate` and returns its result, or `None` if the simulation needed a program that
    /// hasn't loaded yet.
    pub fn if_loaded<T>(simulate: impl FnOnce() -> T) -> Option<T> {
        let misses = MISSES.get();
        let result = simulate();
        (MISSES.get() == misses).then_some(result)
    }
}

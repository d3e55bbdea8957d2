//! Looks up presets, lessons, operating systems, and HSMs by the names that users type. Each error
//! lists the valid values.

use dojo_classroom::results::LessonVersion;
use dojo_cluster::{
    cloud::{Cluster, ClusterState},
    kmu::Wording,
    service::ClusterIndex,
};
use dojo_lab::course::{self, COURSES, Course, Exercise, drill::Level};
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_machine::Flavour;
use dojo_world::{Preset, World};
use strum::VariantNames;

use crate::failure::Failure;

pub(crate) use dojo_store::choices::{suggestion, unknown_message};

pub(crate) fn preset(id: &str) -> Result<Preset, Failure> {
    Preset::find(id).ok_or_else(|| unknown_error("preset", id, preset_ids()))
}

/// Finds a lesson or a drill by an ID such as `activate-linux` or `drill-medium-4711`.
pub(crate) fn lesson(id: &str) -> Result<Exercise, Failure> {
    Exercise::find(id).ok_or_else(|| unknown_error("lesson", id, lesson_ids()))
}

/// Finds the unaided version of the lesson that `--lesson` named.
pub(crate) fn unaided(exercise: Option<Exercise>) -> Result<Exercise, Failure> {
    let exercise =
        exercise.ok_or_else(|| Failure::Usage("--unaided works only with --lesson.".to_owned()))?;
    match lesson(exercise.entry.guided_id())?.entry.unaided {
        Some(entry) => lesson(entry.id),
        None => Err(Failure::Usage(format!(
            "{} has no unaided version. To see which lessons do, run 'hsm-dojo --list'.",
            exercise.id()
        ))),
    }
}

/// Finds the version of a course lesson that `--exam` names.
pub(crate) fn exam(id: &str) -> Result<LessonVersion, Failure> {
    let versions = || {
        let lessons = COURSES.iter().flat_map(Course::lessons);
        lessons.flat_map(LessonVersion::all)
    };
    versions().find(|it| it.id() == id).ok_or_else(|| {
        let ids: Vec<_> = versions().map(LessonVersion::id).collect();
        Failure::Usage(if Exercise::find(id).is_some() {
            format!("--exam applies only to course grades, and {id} isn't part of a course.")
        } else {
            format!(
                "--exam: no course has a lesson with the ID {id:?}.{} Use the ID in the exam's \
                 link, between '#/lesson/' and '?exam='.",
                suggestion(id, &ids)
            )
        })
    })
}

pub(crate) fn level(name: &str) -> Result<Level, Failure> {
    Level::from_name(name).ok_or_else(|| unknown_error("drill level", name, level_names()))
}

/// Parses a `--host` value into an operating system.
pub(crate) fn flavour(id: &str) -> Result<Flavour, Failure> {
    Flavour::find(id).ok_or_else(|| unknown_error("host", id, flavour_ids()))
}

pub(crate) fn kmu_wording(id: &str) -> Result<Wording, Failure> {
    Wording::ALL
        .into_iter()
        .find(|wording| wording.id() == id)
        .ok_or_else(|| unknown_error("KMU wording", id, kmu_wording_ids()))
}

pub(crate) fn kmu_wording_ids() -> Vec<&'static str> {
    Wording::ALL.map(Wording::id).to_vec()
}

/// Parses an `--accept` value.
pub(crate) fn review_check(name: &str) -> Result<ReviewCheck, Failure> {
    name.parse()
        .map_err(|_| unknown_error("check", name, check_ids()))
}

pub(crate) fn check_ids() -> Vec<&'static str> {
    ReviewCheck::VARIANTS.to_vec()
}

/// Parses a `--fail-on` value.
pub(crate) fn failing_status(name: &str) -> Result<ReviewStatus, Failure> {
    name.parse()
        .ok()
        .filter(|_| failing_statuses().contains(&name))
        .ok_or_else(|| unknown_error("--fail-on value", name, failing_statuses()))
}

pub(crate) fn failing_statuses() -> Vec<&'static str> {
    vec!["must-fix", "warning"]
}

pub(crate) fn preset_ids() -> Vec<&'static str> {
    Preset::ALL.map(Preset::id).to_vec()
}

/// Returns the IDs of the lessons in the catalog. Drills are left out because there are too many.
pub(crate) fn lesson_ids() -> Vec<&'static str> {
    course::catalog().iter().map(|lesson| lesson.id).collect()
}

pub(crate) fn level_names() -> Vec<&'static str> {
    Level::ALL.map(Level::name).to_vec()
}

pub(crate) fn flavour_ids() -> Vec<&'static str> {
    Flavour::ALL.map(Flavour::id).to_vec()
}

/// Finds the HSM at the IP address `address` and returns its index in the cluster.
pub(crate) fn hsm_index(cluster: &Cluster, address: &str) -> Result<usize, Failure> {
    let addresses: Vec<_> = cluster
        .nodes()
        .iter()
        .map(|node| node.eni_ip.as_str())
        .collect();
    addresses
        .iter()
        .position(|candidate| *candidate == address)
        .ok_or_else(|| {
            let available = available_hsms(&addresses);
            Failure::Usage(format!("there's no HSM at {address}. {available}"))
        })
}

/// Returns a sentence that lists the HSMs' IP addresses, for use in an error message.
pub(crate) fn available_hsms(addresses: &[&str]) -> String {
    match addresses {
        [] => "The cluster has no HSMs.".to_owned(),
        [address] => format!("The cluster's only HSM is at {address}."),
        _ => format!("The cluster's HSMs are at {}.", addresses.join(", ")),
    }
}

pub(crate) fn unknown_error(kind: &str, value: &str, valid: Vec<&str>) -> Failure {
    Failure::Usage(unknown_message(kind, value, &valid))
}

/// Returns the IDs of the clusters that haven't been deleted.
pub(crate) fn cluster_ids(world: &World) -> Vec<&str> {
    world
        .cluster
        .all()
        .filter(|cluster| cluster.state() != ClusterState::Deleted)
        .map(Cluster::id)
        .collect()
}

/// Finds the cluster that `--cluster-id` names, or the current cluster if `id` is `None`.
pub(crate) fn cluster(world: &World, id: Option<&str>) -> Result<ClusterIndex, Failure> {
    let Some(id) = id else {
        return Ok(world.cluster.current_index());
    };
    let ids = cluster_ids(world);
    let index = world.cluster.index_of(id).filter(|_| ids.contains(&id));
    index.ok_or_else(|| {
        let known = if ids.is_empty() {
            "none".to_owned()
        } else {
            ids.join(", ")
        };
        Failure::Usage(format!(
            "--cluster-id: there's no cluster with the ID {id:?}. Clusters: {known}."
        ))
    })
}

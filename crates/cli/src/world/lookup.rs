//! Finds presets, lessons, flavours and HSMs by name. An error lists the valid names.

use dojo_lab::{
    course,
    course::{Exercise, drill::Level},
    host::{Flavour, Preset, World},
};

use crate::failure::Failure;

/// Finds a preset by its id.
pub(crate) fn preset(id: &str) -> Result<Preset, Failure> {
    Preset::find(id).ok_or_else(|| unknown_error("preset", id, preset_ids()))
}

/// Finds a lesson or a drill by its id.
pub(crate) fn lesson(id: &str) -> Result<Exercise, Failure> {
    Exercise::find(id).ok_or_else(|| unknown_error("lesson", id, lesson_ids()))
}

/// Finds a level of drills by its word.
pub(crate) fn level(word: &str) -> Result<Level, Failure> {
    Level::find(word).ok_or_else(|| unknown_error("drill level", word, level_names()))
}

/// Finds a flavour of machines by its id.
pub(crate) fn flavour(id: &str) -> Result<Flavour, Failure> {
    Flavour::find(id).ok_or_else(|| unknown_error("host", id, flavour_ids()))
}

/// Returns the id of every preset.
pub(crate) fn preset_ids() -> Vec<&'static str> {
    Preset::ALL.map(Preset::id).to_vec()
}

/// Returns the id of every lesson. Drills have more ids than a list can have.
pub(crate) fn lesson_ids() -> Vec<&'static str> {
    course::catalogue().iter().map(|lesson| lesson.id).collect()
}

/// Returns the word of every level of drills.
pub(crate) fn level_names() -> Vec<&'static str> {
    Level::ALL.map(Level::word).to_vec()
}

/// Returns the id of every flavour of machines.
pub(crate) fn flavour_ids() -> Vec<&'static str> {
    Flavour::ALL.map(Flavour::id).to_vec()
}

/// Finds the index of the HSM at an address.
pub(crate) fn hsm_index(world: &World, address: &str) -> Result<usize, Failure> {
    let known: Vec<_> = world
        .cluster
        .nodes()
        .iter()
        .map(|node| node.eni_ip.as_str())
        .collect();
    let missing = || {
        Failure::Usage(format!(
            "there's no HSM at {address}. {}",
            available_hsms(&known)
        ))
    };
    known
        .iter()
        .position(|other| *other == address)
        .ok_or_else(missing)
}

/// Lists the IP addresses of a cluster's HSMs in a sentence.
pub(crate) fn available_hsms(addresses: &[&str]) -> String {
    match addresses {
        [] => "The cluster has no HSMs.".to_owned(),
        [address] => format!("The cluster's only HSM is at {address}."),
        _ => format!("The cluster's HSMs are at {}.", addresses.join(", ")),
    }
}

/// Returns the error about a name that there is not.
pub(crate) fn unknown_error(what: &str, id: &str, known: Vec<&str>) -> Failure {
    Failure::Usage(unknown_message(what, id, &known))
}

/// Returns the words of that error.
pub(crate) fn unknown_message(what: &str, id: &str, known: &[&str]) -> String {
    format!(
        "unknown {what} {id:?}.{} Valid values: {}.",
        suggestion(id, known),
        known.join(", ")
    )
}

/// Returns a question that names the known word which is most like a wrong one; nothing if none is like it.
pub(crate) fn suggestion(wrong: &str, known: &[&str]) -> String {
    let rated = known.iter().map(|word| {
        (
            strsim::jaro_winkler(&wrong.to_lowercase(), &word.to_lowercase()),
            word,
        )
    });
    let best = rated
        .filter(|(similarity, word)| *similarity > 0.85 && **word != wrong)
        .max_by(|one, other| one.0.total_cmp(&other.0));
    best.map(|(_, word)| format!(" Did you mean {word}?"))
        .unwrap_or_default()
}

//! `hsm-dojo --list`: prints the lessons and presets.

use dojo_base::saved;
use dojo_lab::{course, course::Entry, host::Preset};
use serde::Serialize;

/// Returns the list of lessons and presets.
pub(crate) fn text() -> String {
    let width = course::catalogue()
        .iter()
        .map(|lesson| lesson.id.len())
        .max()
        .unwrap_or_default()
        .max(12);
    let lesson = |lesson: &Entry| {
        format!(
            "  {:width$}  {} ({} min)\n",
            lesson.id, lesson.title, lesson.minutes
        )
    };
    let lessons: String = course::catalogue().iter().map(lesson).collect();
    let preset = |preset: Preset| format!("  {:width$}  {}\n", preset.id(), preset.summary());
    let presets: String = Preset::ALL.into_iter().map(preset).collect();
    format!(
        "Lessons (--lesson ID):\n{lessons}\nSandbox presets for CloudHSM CLI and CMU (--preset PRESET):\n{presets}"
    )
}

/// A lesson or a preset as JSON.
#[derive(Serialize)]
struct Listed<'a> {
    kind: &'a str,
    id: &'a str,
    title: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    minutes: Option<u32>,
}

/// Returns the list of lessons and presets as JSON, one object on each line.
pub(crate) fn json() -> String {
    let lesson = |entry: &Entry| {
        saved::write(&Listed {
            kind: "lesson",
            id: entry.id,
            title: entry.title,
            minutes: Some(entry.minutes),
        })
    };
    let preset = |preset: Preset| {
        saved::write(&Listed {
            kind: "preset",
            id: preset.id(),
            title: preset.summary(),
            minutes: None,
        })
    };
    let lines = course::catalogue()
        .iter()
        .map(lesson)
        .chain(Preset::ALL.into_iter().map(preset));
    lines.map(|line| line + "\n").collect()
}

//! `hsm-dojo --list`: prints the lessons and presets.

use dojo_base::saved;
use dojo_lab::course;
use dojo_world::Preset;
use serde::Serialize;

const MIN_ID_WIDTH: usize = 12;

/// Formats the lessons and presets as two aligned tables.
pub(crate) fn text() -> String {
    let width = course::catalog()
        .iter()
        .map(|lesson| lesson.id.len())
        .max()
        .unwrap_or_default()
        .max(MIN_ID_WIDTH);

    let lessons: String = course::catalog()
        .iter()
        .map(|lesson| {
            let mark = if lesson.unaided.is_some() { " *" } else { "" };
            format!(
                "  {:width$}  {} ({} min){mark}\n",
                lesson.id, lesson.title, lesson.minutes
            )
        })
        .collect();
    let presets: String = Preset::ALL
        .into_iter()
        .map(|preset| format!("  {:width$}  {}\n", preset.id(), preset.summary()))
        .collect();
    format!(
        "Lessons (--lesson ID):\n{lessons}  * Also available with --unaided\n\n\
         Sandbox presets for CloudHSM CLI and CMU (--preset PRESET):\n{presets}"
    )
}

/// One line of `--list --json` output, which describes a lesson or a preset.
#[derive(Serialize)]
struct Row<'a> {
    kind: &'a str,
    id: &'a str,
    title: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    minutes: Option<u32>,
    /// The ID of the lesson's unaided version.
    #[serde(skip_serializing_if = "Option::is_none")]
    unaided: Option<&'a str>,
    /// Whether drills are generated from the lesson.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    template: bool,
}

/// Formats the lessons and presets as JSON, with one object per line.
pub(crate) fn json() -> String {
    let lessons = course::catalog().iter().map(|lesson| Row {
        kind: "lesson",
        id: lesson.id,
        title: lesson.title,
        minutes: Some(lesson.minutes),
        unaided: lesson.unaided.map(|entry| entry.id),
        template: course::drill::is_template(lesson.id),
    });
    let presets = Preset::ALL.into_iter().map(|preset| Row {
        kind: "preset",
        id: preset.id(),
        title: preset.summary(),
        minutes: None,
        unaided: None,
        template: false,
    });
    lessons
        .chain(presets)
        .map(|row| saved::write(&row) + "\n")
        .collect()
}

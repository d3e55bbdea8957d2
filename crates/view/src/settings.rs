//! The web app's settings. One table drives the Settings dialog, the saved format, and the `data-*`
//! attributes used in CSS selectors.
//!
//! Each setting has a fixed list of values. Unknown settings and values are ignored when loading.

use dojo_base::saved;
use serde::{Deserialize, Serialize};

use crate::migrate;

/// The definition of one setting and its possible values.
#[derive(Debug, PartialEq, Eq)]
pub struct Setting {
    /// The setting's key in saved data. The page's root element also exposes the current value as a
    /// `data-<id>` attribute.
    pub id: &'static str,
    /// The section of the Settings dialog that the setting appears in.
    pub group: SettingGroup,
    /// The label in the Settings dialog.
    pub title: &'static str,
    /// An explanation for the Settings dialog, or an empty string if the label is enough.
    pub help: &'static str,
    /// The possible values, as `(value, label)` pairs. The first is the default.
    pub options: &'static [(&'static str, &'static str)],
}

/// A section of the Settings dialog.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingGroup {
    /// Colors, text size, and motion.
    Appearance,
    /// How the terminal displays output and responds to keys.
    Terminal,
    /// The lab page's layout and pace.
    Lab,
}

impl SettingGroup {
    /// Every group, in display order.
    pub const ALL: [Self; 3] = [Self::Appearance, Self::Terminal, Self::Lab];

    /// Returns the section's heading.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Appearance => "Appearance",
            Self::Terminal => "Terminal",
            Self::Lab => "Lessons and sandbox",
        }
    }
}

impl Setting {
    /// Returns the options in display order. Sizes go from smallest to largest, even if the default
    /// isn't the smallest.
    pub fn sorted_options(&self) -> Vec<(&'static str, &'static str)> {
        let mut options = self.options.to_vec();
        options.sort_by_key(|(value, _)| value.parse::<u32>().ok());
        options
    }
}

/// Every setting, in the order shown in the Settings dialog.
pub const SETTINGS: [Setting; 11] = [
    Setting {
        id: "theme",
        group: SettingGroup::Appearance,
        title: "Theme",
        help: "",
        options: &[
            ("system", "System"),
            ("light", "Light"),
            ("dark", "Dark"),
            ("contrast", "High contrast"),
        ],
    },
    Setting {
        id: "text",
        group: SettingGroup::Appearance,
        title: "Text size",
        help: "",
        options: &[
            ("100", "100%"),
            ("115", "115%"),
            ("130", "130%"),
            ("150", "150%"),
            ("200", "200%"),
        ],
    },
    Setting {
        id: "terminal",
        group: SettingGroup::Terminal,
        title: "Terminal text size",
        help: "Adjusts the terminal text relative to the overall text size.",
        options: &[
            ("100", "100%"),
            ("85", "85%"),
            ("115", "115%"),
            ("135", "135%"),
            ("160", "160%"),
        ],
    },
    Setting {
        id: "lines",
        group: SettingGroup::Terminal,
        title: "Wrap long lines",
        help: "Line wrapping only changes the display. It doesn't add line breaks to text that you \
            copy.",
        options: &[
            ("auto", "Except tables"),
            ("break", "Always"),
            ("scroll", "Never"),
        ],
    },
    Setting {
        id: "view",
        group: SettingGroup::Lab,
        title: "Panels",
        help: "What appears next to the terminal in a wide window. Projector view shows the \
            current step in large text.",
        options: &[
            ("all", "Both"),
            ("lesson", "Lesson only"),
            ("cluster", "Cluster only"),
            ("none", "None"),
            ("projector", "Projector"),
        ],
    },
    Setting {
        id: "table",
        group: SettingGroup::Lab,
        title: "User table for multiple HSMs",
        help: "",
        options: &[("users", "One row per user"), ("hsms", "One row per HSM")],
    },
    Setting {
        id: "motion",
        group: SettingGroup::Appearance,
        title: "Animations",
        help: "",
        options: &[("system", "System"), ("full", "On"), ("still", "Off")],
    },
    Setting {
        id: "waiting",
        group: SettingGroup::Lab,
        title: "Simulated delays",
        help: "Some commands take a while on a real cluster, and HSM Dojo simulates that delay. A \
            shorter delay doesn't change a command's output.",
        options: &[
            ("real", "Realistic"),
            ("short", "10 times faster"),
            ("none", "No delays"),
        ],
    },
    Setting {
        id: "assist",
        group: SettingGroup::Terminal,
        title: "Tab completion and coaching",
        help: "When this setting is on, the Tab key completes commands and paths, and a built-in \
            coach offers tips during lessons. The real CloudHSM Management Utility (CMU) has \
            neither feature.",
        options: &[("on", "On"), ("off", "Off")],
    },
    Setting {
        id: "keys",
        group: SettingGroup::Lab,
        title: "App keyboard shortcuts",
        help: "Terminal shortcuts, such as Ctrl-C, still work when you turn off the app's \
            shortcuts.",
        options: &[("on", "On"), ("off", "Off")],
    },
    Setting {
        id: "editor",
        group: SettingGroup::Terminal,
        title: "Keys in vi and nano",
        help: "The plain editor is an ordinary text box, which works better with screen readers \
            and on-screen keyboards. The automatic setting uses it on touch screens.",
        options: &[
            ("auto", "Automatic"),
            ("real", "Real keys"),
            ("plain", "Plain editor"),
        ],
    },
];

/// The setting IDs for the widths of the lesson pane and the cluster panel, in that order.
pub const WIDTHS: [&str; 2] = ["lesson-width", "cluster-width"];

/// Formats a pane width for CSS, such as `42%`. A width of 0 means automatic, and produces an empty
/// string.
pub fn percentage(width: u8) -> String {
    if width == 0 {
        String::new()
    } else {
        width.to_string() + "%"
    }
}

/// The user's current value for each of the [`SETTINGS`], plus the widths of the resizable panes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Settings {
    /// The index of the selected option for each entry in `SETTINGS`.
    choices: [u8; SETTINGS.len()],
    widths: [u8; WIDTHS.len()],
}

#[derive(Serialize, Deserialize)]
struct SavedSettings {
    format: u32,
    /// The settings and pane widths that differ from their defaults, as `(ID, value)` pairs.
    chosen: Vec<(String, String)>,
}

const FORMAT: u32 = 1;

impl Settings {
    /// Parses the output of [`Settings::to_json`]. Unknown or corrupted data is ignored, so the
    /// affected settings keep their defaults.
    pub fn read(text: &str) -> Self {
        let pairs = match saved::try_read(text) {
            Some(SavedSettings { chosen, .. }) => chosen,
            None => migrate::settings(text),
        };
        pairs.iter().fold(Self::default(), |settings, (id, value)| {
            settings.with(id, value)
        })
    }

    /// Serializes the settings as JSON, omitting any that have their default value.
    pub fn to_json(self) -> String {
        let mut chosen = Vec::new();
        for (setting, choice) in SETTINGS.iter().zip(self.choices) {
            if choice > 0 {
                chosen.push((setting.id.to_owned(), self.value(setting.id).to_owned()));
            }
        }
        for (id, percent) in WIDTHS.into_iter().zip(self.widths) {
            if percent > 0 {
                chosen.push((id.to_owned(), percent.to_string()));
            }
        }

        saved::write(&SavedSettings {
            format: FORMAT,
            chosen,
        })
    }

    /// Returns a setting's current value, such as `dark`, or an empty string if `id` is unknown.
    pub fn value(self, id: &str) -> &'static str {
        let Some(index) = setting_index(id) else {
            return "";
        };
        let (value, _) = SETTINGS[index].options[usize::from(self.choices[index])];
        value
    }

    /// Returns the widths of the lesson pane and the cluster panel, as percentages of the page. A
    /// width of 0 means automatic.
    pub fn widths(self) -> [u8; WIDTHS.len()] {
        self.widths
    }

    /// Returns `true` if the setting `id` is currently set to `value`.
    pub fn is(self, id: &str, value: &str) -> bool {
        self.value(id) == value
    }

    /// Returns a copy with one setting changed, ignoring an unknown ID or invalid value. For an ID
    /// in [`WIDTHS`], the value is a number from 0 to 100.
    #[must_use]
    pub fn with(mut self, id: &str, value: &str) -> Self {
        if let Some(pane) = WIDTHS.iter().position(|name| *name == id)
            && let Ok(percent @ 0..=100) = value.parse()
        {
            self.widths[pane] = percent;
        }

        if let Some(index) = setting_index(id)
            && let Some(choice) = SETTINGS[index]
                .options
                .iter()
                .position(|(option, _)| *option == value)
        {
            // A setting has only a few options, so the cast can't truncate.
            self.choices[index] = choice as u8;
        }
        self
    }
}

fn setting_index(id: &str) -> Option<usize> {
    SETTINGS.iter().position(|setting| setting.id == id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_round_trip() {
        let settings = Settings::default()
            .with("theme", "dark")
            .with("assist", "off")
            .with("text", "100");
        assert_eq!(
            settings.to_json(),
            r#"{"format":1,"chosen":[["theme","dark"],["assist","off"]]}"#
        );
        assert_eq!(Settings::read(&settings.to_json()), settings);
        assert_eq!(
            Settings::read("theme=dark assist=off"),
            settings,
            "the legacy format should still load"
        );
        assert!(settings.is("theme", "dark"));
        assert!(settings.is("motion", "system"));
    }

    #[test]
    fn sizes_are_listed_from_smallest_to_largest() {
        let values = |id| -> Vec<_> {
            let options = SETTINGS[setting_index(id).unwrap()].sorted_options();
            options.into_iter().map(|(value, _)| value).collect()
        };
        assert_eq!(values("terminal"), ["85", "100", "115", "135", "160"]);
        assert_eq!(values("motion"), ["system", "full", "still"]);
    }

    #[test]
    fn widths_are_saved_as_percentages() {
        let settings = Settings::default()
            .with("cluster-width", "42")
            .with("view", "projector");
        assert_eq!(settings.widths(), [0, 42]);
        assert_eq!(percentage(42), "42%");
        assert_eq!(percentage(0), "");
        assert_eq!(Settings::read(&settings.to_json()), settings);

        for invalid in ["101", "-1", "wide", ""] {
            assert_eq!(
                settings.with("cluster-width", invalid),
                settings,
                "{invalid}"
            );
        }
        assert_eq!(settings.with("cluster-width", "0").widths(), [0, 0]);
    }

    #[test]
    fn unknown_settings_and_values_are_ignored() {
        for text in [
            "",
            "theme",
            "theme=pink",
            "future=1",
            "=",
            "theme=\u{0}dark",
            "{}",
            "[]",
            r#"{"chosen":7}"#,
        ] {
            assert_eq!(Settings::read(text), Settings::default(), "{text:?}");
        }
        assert_eq!(
            Settings::read("x=y theme=dark theme").value("theme"),
            "dark"
        );
        let newer = r#"{"format":2,"more":{},"chosen":[["x","y"],["theme","dark"],["text","7"]]}"#;
        assert_eq!(
            Settings::read(newer),
            Settings::default().with("theme", "dark")
        );
        assert_eq!(Settings::default().value("future"), "");
    }

    #[test]
    fn ids_are_unique_and_ids_and_values_are_alphanumeric() {
        let is_alphanumeric =
            |text: &str| !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric());
        for (index, setting) in SETTINGS.iter().enumerate() {
            let id = setting.id;
            assert!(is_alphanumeric(id), "{id}");
            for (value, _) in setting.options {
                assert!(is_alphanumeric(value), "{id}: {value}");
            }
            assert_eq!(setting_index(id), Some(index), "{id} is defined twice");
        }
    }
}

//! The settings of the page, in one table. The form, the saved text and the style sheets derive from it.
//!
//! A setting has a few words to choose from. Unknown settings and words in a saved text are ignored.

use dojo_base::saved;
use serde::{Deserialize, Serialize};

/// A setting.
#[derive(Debug, PartialEq, Eq)]
pub struct Setting {
    /// Stable name. The page has it as `data-<id>`.
    pub id: &'static str,
    /// Title.
    pub title: &'static str,
    /// What it does, if the title does not say so.
    pub help: &'static str,
    /// The words to choose from, with their titles. The first is the default.
    pub options: &'static [(&'static str, &'static str)],
}

/// The settings, in the order of the form.
pub const SETTINGS: [Setting; 10] = [
    Setting {
        id: "theme",
        title: "Theme",
        help: "",
        options: &[
            ("system", "System default"),
            ("light", "Light"),
            ("dark", "Dark"),
            ("contrast", "High contrast"),
        ],
    },
    Setting {
        id: "text",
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
        title: "Terminal text size",
        help: "Adjusts the terminal text relative to the overall text size.",
        options: &[
            ("100", "Default"),
            ("85", "Small"),
            ("115", "Large"),
            ("135", "Larger"),
            ("160", "Largest"),
        ],
    },
    Setting {
        id: "lines",
        title: "Terminal line wrapping",
        help: "Line wrapping only changes the display. It doesn't add line breaks to text that you copy.",
        options: &[
            ("auto", "Wrap, except in tables"),
            ("break", "Always wrap"),
            ("scroll", "Never wrap"),
        ],
    },
    Setting {
        id: "view",
        title: "Side panels",
        help: "Choose what appears next to the terminal when the window is wide enough.",
        options: &[
            ("all", "Lesson and cluster"),
            ("lesson", "Lesson only"),
            ("cluster", "Cluster only"),
            ("none", "None"),
            ("projector", "Projector view (current step, large text)"),
        ],
    },
    Setting {
        id: "table",
        title: "User table for multiple HSMs",
        help: "",
        options: &[("users", "One row per user"), ("hsms", "One row per HSM")],
    },
    Setting {
        id: "motion",
        title: "Animations",
        help: "",
        options: &[
            ("system", "System default"),
            ("full", "On"),
            ("still", "Off"),
        ],
    },
    Setting {
        id: "waiting",
        title: "Simulated delays",
        help: "Some commands take a while on a real cluster, and HSM Dojo simulates that delay. A shorter delay \
            doesn't change a command's output.",
        options: &[
            ("real", "Realistic"),
            ("short", "10 times faster"),
            ("none", "No delays"),
        ],
    },
    Setting {
        id: "assist",
        title: "Tab completion and coaching",
        help: "When this setting is on, the Tab key completes commands and paths, and a built-in coach offers tips \
            during lessons. The real CloudHSM Management Utility (CMU) has neither feature.",
        options: &[("on", "On"), ("off", "Off")],
    },
    Setting {
        id: "keys",
        title: "App keyboard shortcuts",
        help: "Terminal shortcuts, such as Ctrl-C, still work when you turn off the app's shortcuts.",
        options: &[("on", "On"), ("off", "Off")],
    },
];

/// The names under which the widths of the lesson pane and of the cluster pane are saved.
pub const WIDTHS: [&str; 2] = ["lesson-width", "cluster-width"];

/// Returns the width of a pane as style sheets spell it; empty for 0, where the layout decides.
pub fn percentage(width: u8) -> String {
    if width == 0 {
        String::new()
    } else {
        width.to_string() + "%"
    }
}

/// The chosen words, and the widths of panes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Settings {
    choices: [u8; SETTINGS.len()],
    widths: [u8; WIDTHS.len()],
}

/// The saved form of [`Settings`]: the names and words that are not the defaults, and widths as percentages.
#[derive(Serialize, Deserialize)]
struct SavedSettings {
    format: u32,
    chosen: Vec<(String, String)>,
}

/// Version of the saved form.
const FORMAT: u32 = 1;

impl Settings {
    /// Reads what [`Settings::text`] wrote. Unknown settings and words are ignored, and so is a text that is damaged.
    pub fn read(text: &str) -> Self {
        let chosen = saved::read(text)
            .map_or_else(|_| words_of(text), |SavedSettings { chosen, .. }| chosen);
        chosen.iter().fold(Self::default(), |settings, (id, word)| {
            settings.with(id, word)
        })
    }

    /// Returns the saved form.
    pub fn text(self) -> String {
        let chosen = SETTINGS
            .iter()
            .zip(self.choices)
            .filter(|(_, choice)| *choice > 0);
        let mut chosen: Vec<_> = chosen
            .map(|(setting, _)| (setting.id.to_owned(), self.word(setting.id).to_owned()))
            .collect();
        let widths = WIDTHS
            .iter()
            .zip(self.widths)
            .filter(|(_, percent)| *percent > 0);
        chosen.extend(widths.map(|(id, percent)| ((*id).to_owned(), percent.to_string())));
        saved::write(&SavedSettings {
            format: FORMAT,
            chosen,
        })
    }

    /// Returns the word of a setting; empty for an unknown setting.
    pub fn word(self, id: &str) -> &'static str {
        let found = SETTINGS
            .iter()
            .zip(self.choices)
            .find(|(setting, _)| setting.id == id);
        found.map_or("", |(setting, choice)| {
            setting.options[usize::from(choice)].0
        })
    }

    /// Returns the widths of the lesson pane and of the cluster pane, in percent of the page; 0 where the layout
    /// decides.
    pub fn widths(self) -> [u8; WIDTHS.len()] {
        self.widths
    }

    /// Returns true if a setting has this word.
    pub fn is(self, id: &str, word: &str) -> bool {
        self.word(id) == word
    }

    /// Returns the settings with one changed; unchanged if there is no such setting or word. The word of a width is its
    /// percentage.
    #[must_use]
    pub fn with(mut self, id: &str, word: &str) -> Self {
        if let (Some(pane), Ok(percent @ 0..=100)) =
            (WIDTHS.iter().position(|name| *name == id), word.parse())
        {
            self.widths[pane] = percent;
        }
        for (setting, choice) in SETTINGS
            .iter()
            .zip(&mut self.choices)
            .filter(|(setting, _)| setting.id == id)
        {
            if let Some(found) = setting
                .options
                .iter()
                .position(|(option, _)| *option == word)
            {
                // A setting has only a few words.
                *choice = found as u8;
            }
        }
        self
    }
}

/// Returns the names and words of the form of earlier versions: `theme=dark text=115`.
fn words_of(text: &str) -> Vec<(String, String)> {
    let pairs = text
        .split_whitespace()
        .filter_map(|pair| pair.split_once('='));
    pairs
        .map(|(id, word)| (id.to_owned(), word.to_owned()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chosen_words_are_saved_and_read_again() {
        let settings = Settings::default()
            .with("theme", "dark")
            .with("assist", "off")
            .with("text", "100");
        assert_eq!(
            settings.text(),
            r#"{"format":1,"chosen":[["theme","dark"],["assist","off"]]}"#
        );
        assert_eq!(Settings::read(&settings.text()), settings);
        assert_eq!(
            Settings::read("theme=dark assist=off"),
            settings,
            "as earlier versions saved it"
        );
        assert!(settings.is("theme", "dark") && settings.is("motion", "system"));
    }

    #[test]
    fn widths_are_saved_as_percentages() {
        let settings = Settings::default()
            .with("cluster-width", "42")
            .with("view", "projector");
        assert_eq!(
            (settings.widths(), percentage(42), percentage(0)),
            ([0, 42], "42%".to_owned(), String::new())
        );
        assert_eq!(Settings::read(&settings.text()), settings);
        for word in ["101", "-1", "wide", ""] {
            assert_eq!(settings.with("cluster-width", word), settings, "{word}");
        }
        assert_eq!(settings.with("cluster-width", "0").widths(), [0, 0]);
    }

    #[test]
    fn unknown_settings_and_words_are_ignored() {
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
        assert_eq!(Settings::read("x=y theme=dark theme").word("theme"), "dark");
        let newer = r#"{"format":2,"more":{},"chosen":[["x","y"],["theme","dark"],["text","7"]]}"#;
        assert_eq!(
            Settings::read(newer),
            Settings::default().with("theme", "dark")
        );
        assert_eq!(Settings::default().word("future"), "");
    }

    #[test]
    fn names_and_words_are_plain_and_names_are_unique() {
        let plain =
            |word: &str| !word.is_empty() && word.chars().all(|c| c.is_ascii_alphanumeric());
        for (position, setting) in SETTINGS.iter().enumerate() {
            assert!(
                plain(setting.id) && setting.options.iter().all(|(word, _)| plain(word)),
                "{}",
                setting.id
            );
            assert!(
                SETTINGS[..position]
                    .iter()
                    .all(|other| other.id != setting.id),
                "{} twice",
                setting.id
            );
        }
    }
}

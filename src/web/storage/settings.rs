//! Stores the learner's settings.

use dojo_view::Settings;

use super::{fallback_store, keys::SETTINGS_KEY};

/// Returns the stored settings, or the defaults if there are none or they can't be read.
pub fn settings() -> Settings {
    fallback_store::read_text(SETTINGS_KEY)
        .map_or_else(Settings::default, |text| Settings::read(&text))
}

/// Saves the settings, or keeps them in memory if that fails.
pub(crate) fn save_settings(settings: Settings) {
    fallback_store::write_text(SETTINGS_KEY, settings.to_json());
}

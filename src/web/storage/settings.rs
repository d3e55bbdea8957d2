//! Stores the learner's settings.

use super::{BrowserStorage, keys::SETTINGS_KEY};
use crate::view::Settings;

/// Returns the stored settings, or the defaults if there are none or they can't be read.
pub fn settings() -> Settings {
    let text = BrowserStorage::open()
        .and_then(|storage| storage.read(SETTINGS_KEY))
        .ok()
        .flatten();
    text.map_or_else(Settings::default, |text| Settings::read(&text))
}

/// Saves the settings. Errors are ignored, because the settings still apply until the page closes.
pub fn save_settings(settings: Settings) {
    _ = BrowserStorage::open().and_then(|storage| storage.write(SETTINGS_KEY, &settings.to_json()));
}

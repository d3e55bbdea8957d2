//! The date and the time of day, by the clock of this computer.

use js_sys::Date;

/// Returns the present time in UTC, as ISO 8601 writes it.
pub fn now() -> String {
    Date::new_0().to_iso_string().into()
}

/// Returns the present Unix time in milliseconds.
pub fn now_millis() -> u64 {
    // The cast saturates.
    Date::now() as u64
}

/// Returns such a time in the zone of this computer, to the minute. Any other text stays as it is.
pub fn local_time(time: &str) -> String {
    let date = Date::new(&time.into());
    if date.get_time().is_nan() {
        return time.to_owned();
    }
    let (year, month, day) = (date.get_full_year(), date.get_month() + 1, date.get_date());
    format!(
        "{year}-{month:02}-{day:02} {:02}:{:02}",
        date.get_hours(),
        date.get_minutes()
    )
}

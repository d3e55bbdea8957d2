//! Wall-clock time from the learner's computer.

use js_sys::Date;

/// Returns the current UTC time as an ISO 8601 string.
pub fn now() -> String {
    Date::new_0().to_iso_string().into()
}

/// Returns the current Unix time in milliseconds.
pub fn now_millis() -> u64 {
    // Casting a float to an integer saturates, so a clock set before 1970 gives 0.
    Date::now() as u64
}

/// Formats an ISO 8601 timestamp as `YYYY-MM-DD HH:MM` in the local time zone. Text that isn't a
/// timestamp is returned unchanged.
pub(crate) fn local_time(time: &str) -> String {
    let date = Date::new(&time.into());
    if date.get_time().is_nan() {
        return time.to_owned();
    }

    let year = date.get_full_year();
    let month = date.get_month() + 1;
    let day = date.get_date();
    format!(
        "{year}-{month:02}-{day:02} {:02}:{:02}",
        date.get_hours(),
        date.get_minutes()
    )
}

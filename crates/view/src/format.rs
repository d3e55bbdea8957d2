//! Formats durations for display.

/// Formats a duration as minutes and seconds, such as `4:05`.
pub fn format_stopwatch(seconds: usize) -> String {
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

/// Formats a duration with units, such as `4 min 5 s` or `12 s`.
pub fn format_duration(seconds: usize) -> String {
    match seconds / 60 {
        0 => format!("{seconds} s"),
        minutes => format!("{minutes} min {} s", seconds % 60),
    }
}

/// Formats a duration in whole minutes, such as `4 minutes` or `less than a minute`.
pub fn format_minutes(millis: usize) -> String {
    match millis / 60_000 {
        0 => "less than a minute".to_owned(),
        1 => "1 minute".to_owned(),
        minutes => format!("{minutes} minutes"),
    }
}

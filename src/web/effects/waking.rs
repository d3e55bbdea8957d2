//! Wakes sleeping programs, shortening their delays according to the learner's settings.

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::web::state::{Action, LabHandle};

/// Returns the factor by which simulated delays are shortened. `u64::MAX` skips them entirely.
pub(crate) fn delay_speedup(handle: &LabHandle) -> u64 {
    match handle.settings().value("waiting") {
        "real" => 1,
        "short" => 10,
        _ => u64::MAX,
    }
}

/// Schedules a timer to dispatch [`Action::Wake`] when the next sleeping program is due to wake up.
#[hook]
pub(crate) fn use_wake_timer(handle: &LabHandle) {
    let handle = handle.clone();
    let model = handle.model();
    let speed = delay_speedup(&handle);
    use_effect_with(
        (model.change_count(), model.micros_to_wake(), speed),
        move |(_, micros, speed)| {
            let timer = micros.map(|micros| {
                let millis = u32::try_from((micros / speed).div_ceil(1000)).unwrap_or(u32::MAX);
                Timeout::new(millis, move || handle.dispatch(Action::Wake))
            });
            move || drop(timer)
        },
    );
}

//! Lab time in a terminal. It advances with real time from the time of the lab; a fixed clock does not. Waiting is
//! skipped, or takes its time.

use std::{
    path::Path,
    time::{Duration, Instant, UNIX_EPOCH},
};

use dojo_base::clock::LabTime;
use dojo_lab::lab::{Effect, Input, Lab, TerminalId};

/// How long it really takes to wait in the lab.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Pace {
    /// No time, so that a script never waits for a simulated network.
    Skip,
    /// Lab time goes this many times faster than real time.
    Speed(f64),
}

impl Pace {
    /// As long as in the lab.
    pub const REAL_TIME: Self = Self::Speed(1.0);

    /// Parses a speed: a number above 0.
    pub fn parse(word: &str) -> Option<Self> {
        let speed: f64 = word.parse().ok()?;
        (speed.is_finite() && speed > 0.0).then_some(Self::Speed(speed))
    }

    /// Returns the real time for some lab time.
    pub fn real_duration(self, micros: u64) -> Duration {
        match self {
            Self::Skip => Duration::ZERO,
            // Longer than any wait in a lab.
            Self::Speed(speed) => {
                Duration::try_from_secs_f64(micros as f64 / 1e6 / speed).unwrap_or(Duration::MAX)
            }
        }
    }
}

/// Returns the real Unix time in seconds.
pub(crate) fn unix_now() -> u64 {
    UNIX_EPOCH.elapsed().unwrap_or_default().as_secs()
}

/// Returns the real time since a file was written, in microseconds.
pub(crate) fn micros_since_change(file: &Path) -> u64 {
    let elapsed = file
        .metadata()
        .and_then(|metadata| metadata.modified())
        .ok()
        .and_then(|time| time.elapsed().ok());
    elapsed.map_or(0, |elapsed| {
        u64::try_from(elapsed.as_micros()).unwrap_or(u64::MAX)
    })
}

/// Relates lab time to real time.
#[derive(Debug)]
pub(crate) struct LabClock {
    lab: LabTime,
    /// `None` for a fixed clock.
    real: Option<Instant>,
    pace: Pace,
}

impl LabClock {
    /// Creates a clock that shows `lab` now.
    pub fn new(lab: LabTime, fixed: bool, pace: Pace) -> Self {
        Self {
            lab,
            real: (!fixed).then(Instant::now),
            pace,
        }
    }

    /// Returns how long waiting takes.
    pub fn pace(&self) -> Pace {
        self.pace
    }

    /// Returns the current lab time.
    pub fn now(&self) -> LabTime {
        let real = self.real.map_or(Duration::ZERO, |real| real.elapsed());
        let micros = match self.pace {
            Pace::Skip => u64::try_from(real.as_micros()).unwrap_or(u64::MAX),
            Pace::Speed(speed) => (real.as_secs_f64() * speed * 1e6) as u64,
        };
        self.lab.plus_micros(micros)
    }

    /// Sets the clock to the time of the lab, which jumps when waiting is skipped and after an undo.
    pub fn set(&mut self, lab: LabTime) {
        *self = Self::new(lab, self.real.is_none(), self.pace);
    }
}

/// Runs the busy program of a terminal until it waits for input or has ended, or for a time that is not skipped. One
/// that only wants its next turn lets the keyboard be heard before.
pub(crate) fn run_until_idle(
    lab: &mut Lab,
    at: TerminalId,
    mut effects: Vec<Effect>,
    pace: Pace,
) -> Vec<Effect> {
    while let (Pace::Skip, Some(Effect::WakeAt(due))) = (pace, effects.last()) {
        let due = *due;
        if due <= lab.world().clock {
            break;
        }
        effects.pop();
        effects.extend(lab.apply(due, at, Input::Tick));
    }
    effects
}

/// Returns the lab time, in microseconds, that has passed in a lab since a time.
pub(crate) fn micros_elapsed(lab: &Lab, since: LabTime) -> u64 {
    lab.world().clock.micros().saturating_sub(since.micros())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_speed_is_a_number_above_zero() {
        assert_eq!(
            (Pace::parse("1"), Pace::parse("0.5")),
            (Some(Pace::REAL_TIME), Some(Pace::Speed(0.5)))
        );
        for word in ["", "0", "-1", "inf", "nan", "fast", "1e400"] {
            assert_eq!(Pace::parse(word), None, "{word}");
        }
        assert_eq!(
            Pace::Speed(2.0).real_duration(4_000_000),
            Duration::from_secs(2)
        );
        assert_eq!(
            (
                Pace::Skip.real_duration(u64::MAX),
                Pace::Speed(1e-300).real_duration(1 << 60)
            ),
            (Duration::ZERO, Duration::MAX)
        );
    }
}

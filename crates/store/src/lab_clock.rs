//! Converts between simulated time and real time.
//!
//! The simulated clock normally keeps running between commands, but a fixed clock (`--seed`)
//! doesn't. [`Pace`] determines whether simulated delays are skipped or waited out.

use std::{
    path::Path,
    time::{Duration, Instant, UNIX_EPOCH},
};

use dojo_base::{clock::LabTime, console::Effect};
use dojo_cluster::service::Account;
use dojo_lab::{Input, Lab, TerminalId};
use dojo_world::World;

/// How many delays to skip at once, so that Ctrl-C can stop a loop that sleeps forever.
const MAX_SKIPPED_DELAYS: usize = 200;

/// The shortest pause between commands that a fixed clock takes for a deliberate wait.
const DELIBERATE_PAUSE: Duration = Duration::from_secs(5);

/// How simulated delays map to real time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Pace {
    /// Delays are skipped, so a script never has to wait for the simulated network.
    Skip,
    /// Simulated time runs at this multiple of real time.
    Speed(f64),
}

impl Pace {
    pub(crate) const REAL_TIME: Self = Self::Speed(1.0);

    /// Parses a speed, which must be a finite number greater than 0.
    pub fn parse(text: &str) -> Option<Self> {
        let speed: f64 = text.parse().ok()?;
        (speed.is_finite() && speed > 0.0).then_some(Self::Speed(speed))
    }

    /// Converts `micros` microseconds of simulated time to the real time to wait. Saturates at
    /// [`Duration::MAX`].
    pub fn real_duration(self, micros: u64) -> Duration {
        match self {
            Self::Skip => Duration::ZERO,
            Self::Speed(speed) => {
                Duration::try_from_secs_f64(micros as f64 / 1e6 / speed).unwrap_or(Duration::MAX)
            }
        }
    }
}

/// Returns the real Unix time in seconds.
pub fn unix_now() -> u64 {
    UNIX_EPOCH.elapsed().unwrap_or_default().as_secs()
}

/// Returns the simulated time after the pause since `file` was saved, or `None` if the pause doesn't
/// count. `speed` is a multiple of real time, or `None` for a fixed clock.
///
/// A script may sleep between commands to wait for a pending AWS operation. The clock stops when the
/// last one finishes, because a file from an archive can have a timestamp that's decades old. A fixed
/// clock counts only a deliberate pause after an activation, so that other runs stay identical.
pub fn time_after_pause(world: &World, file: &Path, speed: Option<f64>) -> Option<LabTime> {
    let account = world.account();
    let (due, pause) = if let Some(speed) = speed {
        let due = account.and_then(Account::last_due_time)?;
        (due, time_since_change(file)?.as_secs_f64() * speed)
    } else {
        let due = account.and_then(Account::activation_due_time)?;
        let pause = time_since_change(file).filter(|pause| *pause >= DELIBERATE_PAUSE)?;
        (due, pause.as_secs() as f64)
    };
    Some(due.clamp(world.clock, world.clock.plus_micros((pause * 1e6) as u64)))
}

fn time_since_change(file: &Path) -> Option<Duration> {
    let modified = file.metadata().ok()?.modified().ok()?;
    Some(modified.elapsed().unwrap_or_default())
}

/// Supplies the simulated timestamp for each input, based on how much real time has passed.
#[derive(Debug)]
pub struct LabClock {
    /// The simulated time when the clock was last set.
    base: LabTime,
    /// The real time when the clock was last set, or `None` for a fixed clock.
    set_at: Option<Instant>,
    pace: Pace,
}

impl LabClock {
    /// Starts a clock at `time`. A `fixed` clock changes only when [`Self::set`] is called.
    pub fn new(time: LabTime, fixed: bool, pace: Pace) -> Self {
        Self {
            base: time,
            set_at: (!fixed).then(Instant::now),
            pace,
        }
    }

    /// Returns how fast simulated delays pass.
    pub fn pace(&self) -> Pace {
        self.pace
    }

    /// Returns the current simulated time.
    pub fn now(&self) -> LabTime {
        let elapsed = self
            .set_at
            .map_or(Duration::ZERO, |set_at| set_at.elapsed());
        let micros = match self.pace {
            Pace::Skip => u64::try_from(elapsed.as_micros()).unwrap_or(u64::MAX),
            Pace::Speed(speed) => (elapsed.as_secs_f64() * speed * 1e6) as u64,
        };
        self.base.plus_micros(micros)
    }

    /// Resynchronizes with the lab's time, which jumps after a skipped delay or an undo.
    pub fn set(&mut self, time: LabTime) {
        *self = Self::new(time, self.set_at.is_none(), self.pace);
    }
}

/// Skips a program's delays if `pace` is [`Pace::Skip`]. Whenever `effects` ends with a timer, the
/// clock jumps to the timer's due time, and the program's next effects replace the timer.
///
/// A timer that's already due means the program is only yielding. That timer is left at the end of
/// the result so that the caller can check for Ctrl-C before resuming the program. The function
/// also returns after skipping `MAX_SKIPPED_DELAYS` timers.
pub fn run_until_idle(
    lab: &mut Lab,
    terminal: TerminalId,
    mut effects: Vec<Effect>,
    pace: Pace,
) -> Vec<Effect> {
    let mut skipped = 0;
    while pace == Pace::Skip
        && skipped < MAX_SKIPPED_DELAYS
        && let Some(&Effect::WakeAt(due)) = effects.last()
        && due > lab.world().clock
    {
        skipped += 1;
        effects.pop();
        effects.extend(lab.apply(due, terminal, Input::Tick));
    }
    effects
}

/// Returns the simulated microseconds from `since` until now, or 0 if `since` is in the future.
pub fn micros_elapsed(lab: &Lab, since: LabTime) -> u64 {
    lab.world().clock.micros().saturating_sub(since.micros())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn speed_must_be_a_positive_number() {
        assert_eq!(Pace::parse("1"), Some(Pace::REAL_TIME));
        assert_eq!(Pace::parse("0.5"), Some(Pace::Speed(0.5)));
        for text in ["", "0", "-1", "inf", "nan", "fast", "1e400"] {
            assert_eq!(Pace::parse(text), None, "{text}");
        }

        assert_eq!(
            Pace::Speed(2.0).real_duration(4_000_000),
            Duration::from_secs(2)
        );
        assert_eq!(Pace::Skip.real_duration(u64::MAX), Duration::ZERO);
        assert_eq!(Pace::Speed(1e-300).real_duration(1 << 60), Duration::MAX);
    }
}

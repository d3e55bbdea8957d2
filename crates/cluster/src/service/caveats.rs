//! Warns a script about requests that succeed here but would turn out differently on AWS.

use super::Call;

/// How far apart the simulated and real clocks can be before it's worth mentioning.
const CLOCK_TOLERANCE_MILLIS: u64 = 60_000;

impl Call<'_> {
    /// Returns a notice to show before [invoking](super::invoke) `operation` for a real computer.
    pub fn caveat(&self, operation: &str) -> Option<String> {
        let real_time = self.real_time?;
        match operation {
            "FilterLogEvents" => self.clock_caveat(real_time.saturating_mul(1_000)),
            _ => None,
        }
    }

    fn clock_caveat(&self, real_millis: u64) -> Option<String> {
        let now = self.clock.unix_micros() / 1_000;
        let misses_present = if real_millis > now {
            self.get("startTime").as_u64()? > now
        } else {
            self.get("endTime").as_u64()? < now
        };
        (misses_present && now.abs_diff(real_millis) > CLOCK_TOLERANCE_MILLIS).then(|| {
            format!(
                "This time range leaves out the newest records, because they use the simulated clock \
                 instead of this computer's. The simulated time is {} UTC ({now}).",
                self.clock.format("%F %T")
            )
        })
    }
}

//! Drill IDs, such as `drill-easy-4711`, and drill levels.

use std::fmt;

use super::{ACTIVATION, CLI_ACTIVATION, COVERAGE, QUORUM, TEMPLATE, prng::Prng};

/// The exclusive upper bound on the drill numbers that [`DrillId::random`] picks. IDs with larger
/// numbers are still valid.
pub(in crate::course) const RANDOM_NUMBERS: u32 = 100_000;

/// A drill's difficulty or topic, which determines the kind and number of its problems.
// The discriminants seed the drills, so they can't change. 0 is for drills without a level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// A drill with one problem, which is visible in the `listUsers` output.
    Easy = 1,
    /// A drill with two problems of any kind.
    Medium = 2,
    /// A drill with three or four problems of any kind.
    Hard = 3,
    /// A drill in which the learner uses CloudHSM CLI to repair users that differ between HSMs.
    Coverage = 4,
    /// A drill in which the learner finds out why the HSMs reject a colleague's quorum approval.
    Quorum = 5,
    /// Like [`Self::Easy`], with CloudHSM CLI.
    CliEasy = 6,
    /// Like [`Self::Medium`], with CloudHSM CLI.
    CliMedium = 7,
    /// Like [`Self::Hard`], with CloudHSM CLI.
    CliHard = 8,
    /// A drill in which one problem stands in the way of activating a cluster with CMU.
    Activation = 9,
    /// Like [`Self::Activation`], with CloudHSM CLI.
    CliActivation = 10,
}

impl Level {
    /// Every level, starting with the default.
    pub const ALL: [Self; 10] = [
        Self::Easy,
        Self::Medium,
        Self::Hard,
        Self::Coverage,
        Self::Quorum,
        Self::CliEasy,
        Self::CliMedium,
        Self::CliHard,
        Self::Activation,
        Self::CliActivation,
    ];

    /// Returns the level's name in drill IDs, such as `easy`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Easy => "easy",
            Self::Medium => "medium",
            Self::Hard => "hard",
            Self::Coverage => "coverage",
            Self::Quorum => "quorum",
            Self::CliEasy => "cli-easy",
            Self::CliMedium => "cli-medium",
            Self::CliHard => "cli-hard",
            Self::Activation => "activation",
            Self::CliActivation => "cli-activation",
        }
    }

    /// Returns the level's name without its tool, such as `easy` for `cli-easy`.
    pub fn topic(self) -> &'static str {
        self.name().trim_start_matches("cli-")
    }

    /// Returns what the drill is about, such as `Users`.
    pub fn subject(self) -> &'static str {
        match self {
            Self::Easy
            | Self::Medium
            | Self::Hard
            | Self::CliEasy
            | Self::CliMedium
            | Self::CliHard => "Users",
            Self::Coverage => "Cluster coverage",
            Self::Quorum => "Quorum",
            Self::Activation | Self::CliActivation => "Activation",
        }
    }

    /// Returns `Easy`, `Medium`, or `Hard`, or `None` if the topic has only one difficulty.
    pub const fn difficulty(self) -> Option<&'static str> {
        match self {
            Self::Easy | Self::CliEasy => Some("Easy"),
            Self::Medium | Self::CliMedium => Some("Medium"),
            Self::Hard | Self::CliHard => Some("Hard"),
            Self::Coverage | Self::Quorum | Self::Activation | Self::CliActivation => None,
        }
    }

    /// Returns the name of the tool that the learner uses.
    pub const fn tool(self) -> &'static str {
        match self {
            Self::Easy | Self::Medium | Self::Hard | Self::Quorum | Self::Activation => "CMU",
            Self::CliEasy
            | Self::CliMedium
            | Self::CliHard
            | Self::Coverage
            | Self::CliActivation => "CloudHSM CLI",
        }
    }

    /// Parses a level name from a drill ID, such as `easy`. The match is case-sensitive.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|level| level.name() == name)
    }
}

/// A drill's level and number, which together determine its contents. The `Display` format is the
/// drill's lesson ID, such as `drill-easy-4711`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrillId {
    /// The drill's level, or `None` for a legacy ID such as `drill-4711`. Legacy drills have one to
    /// three problems and exist so that older links and results keep working.
    pub level: Option<Level>,
    /// The drill's number within its level. Learners can share it to get the same drill.
    pub number: u32,
}

impl DrillId {
    /// Parses a lesson ID such as `drill-easy-4711`. Returns `None` if it doesn't name a drill.
    pub fn parse(id: &str) -> Option<Self> {
        let rest = id.strip_prefix(TEMPLATE)?.strip_prefix('-')?;
        let (level, digits) = match rest.rsplit_once('-') {
            Some((level, digits)) => (Some(Level::from_name(level)?), digits),
            None => (None, rest),
        };
        let number = parse_number(digits)?;
        Some(Self { level, number })
    }

    /// Picks a drill at `level`, deriving a short, shareable drill number from `random`.
    pub fn random(level: Level, random: u64) -> Self {
        Self {
            level: Some(level),
            number: short_number(random),
        }
    }

    /// Returns the ID of this drill's template lesson.
    pub(in crate::course) fn template(self) -> &'static str {
        match self.level {
            Some(Level::Coverage | Level::CliEasy | Level::CliMedium | Level::CliHard) => COVERAGE,
            Some(Level::Activation) => ACTIVATION,
            Some(Level::CliActivation) => CLI_ACTIVATION,
            Some(Level::Quorum) => QUORUM,
            _ => TEMPLATE,
        }
    }

    /// Builds the drill's title by appending its number to `template_title`. Easy, medium, and hard
    /// drills share a template, so their titles name the topic, difficulty, and tool instead.
    pub(in crate::course) fn title(self, template_title: &str) -> String {
        let number = self.number;
        match self.level.zip(self.level.and_then(Level::difficulty)) {
            Some((level, difficulty)) => format!(
                "{} drill {number} ({difficulty}, {})",
                level.subject(),
                level.tool()
            ),
            None => format!("{template_title} {number}"),
        }
    }

    /// Returns a random number generator seeded from the drill's level and number, so drills with
    /// the same number at different levels are unrelated.
    pub(super) fn prng(self) -> Prng {
        let level = self.level.map_or(0, |level| level as u64);
        Prng::new((level << 32) | u64::from(self.number))
    }
}

/// Rejects spellings such as `007` and `+7`, so that each exercise has exactly one ID.
pub(in crate::course) fn parse_number(digits: &str) -> Option<u32> {
    let number: u32 = digits.parse().ok()?;
    (number.to_string() == digits).then_some(number)
}

pub(in crate::course) fn short_number(random: u64) -> u32 {
    u32::try_from(random % u64::from(RANDOM_NUMBERS)).unwrap_or_default()
}

impl fmt::Display for DrillId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.level {
            Some(level) => write!(f, "{TEMPLATE}-{}-{}", level.name(), self.number),
            None => write!(f, "{TEMPLATE}-{}", self.number),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_level_keeps_its_seed() {
        let prefixes = "drill drill-easy drill-medium drill-hard drill-coverage drill-quorum \
            drill-cli-easy drill-cli-medium drill-cli-hard drill-activation drill-cli-activation";
        for (level, prefix) in (0_u64..).zip(prefixes.split(' ')) {
            let mut actual = DrillId::parse(&format!("{prefix}-7")).unwrap().prng();
            let mut expected = Prng::new(level << 32 | 7);
            assert_eq!(actual.roll(1 << 30), expected.roll(1 << 30), "{prefix}");
        }
    }
}

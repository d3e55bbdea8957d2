//! Chooses one version of a step that's written for several Linux distributions.

use std::collections::BTreeSet;

use dojo_base::clock::Era;
use dojo_machine::Flavour;

use super::{Command, Document};

/// In order of similarity to the lab's instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Family {
    Amazon,
    RedHat,
    CentOs,
    Suse,
    Ubuntu,
    Debian,
    MacOs,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Distribution {
    family: Family,
    /// The major version, or 0 if there isn't one.
    version: u16,
    is_arm: bool,
}

impl Distribution {
    /// Returns the distribution in `text`. Of several, it returns the one most like the lab's.
    pub(super) fn named(text: &str) -> Option<Self> {
        [
            (
                Family::Amazon,
                regex!(r"(?i)\bamazon linux *(\d*)|\bal(2|2023)\b"),
            ),
            (
                Family::RedHat,
                regex!(r"(?i)\b(?:rhel|red hat(?: enterprise linux)?) *(\d*)"),
            ),
            (
                Family::CentOs,
                regex!(r"(?i)\b(?:centos|rocky linux|fedora) *(\d*)"),
            ),
            (Family::Suse, regex!(r"(?i)\b(?:suse|sles)\b *(\d*)")),
            (Family::Ubuntu, regex!(r"(?i)\bubuntu *(\d*)")),
            (Family::Debian, regex!(r"(?i)\bdebian *(\d*)")),
            (Family::MacOs, regex!(r"(?i)\bmac ?os\b")),
        ]
        .into_iter()
        .find_map(|(family, pattern)| {
            let found = pattern.captures(text)?;
            let version = found
                .iter()
                .flatten()
                .find_map(|it| it.as_str().parse().ok());
            Some(Self {
                family,
                version: version.unwrap_or_default(),
                is_arm: regex!(r"(?i)\b(arm(64)?|aarch64|graviton)\b").is_match(text)
                    && !text.contains("x86"),
            })
        })
    }

    /// Like [`Self::named`], but only for text that introduces a version, such as "On Ubuntu:".
    pub(super) fn labeled(text: &str) -> Option<Self> {
        let label = regex!(
            r#"(?i)(?:^\W*(?:or,? )?(?:(?:on|for|in) )?|<tab\w* [^<>]*"|<summary>)"#,
            r"((?:amazon linux|al2|rhel|red hat|centos|rocky|fedora|suse|sles|ubuntu|debian|mac)",
            r#"[^,:"<]{0,45})(?:[,:"<]|$)"#,
        );
        Self::named(&label.captures(text)?[1])
    }

    fn distance(self, era: Era) -> impl Ord {
        let closest = match (self.family, era) {
            (Family::Amazon, Era::Y2023) => 2,
            (Family::Amazon, Era::Y2026) => 2023,
            (_, Era::Y2023) => 7,
            (_, Era::Y2026) => 9,
        };
        (
            self.is_arm,
            self.family,
            self.version.abs_diff(closest),
            self.version,
        )
    }
}

impl Document {
    /// In each set of tabs, keeps the one that's closest to the instance in `era`. This replaces any
    /// earlier choice.
    pub(crate) fn select_distribution(&mut self, era: Era) {
        let mut tabs: Vec<&mut Command> = Vec::new();
        for command in self.steps.iter_mut().flat_map(|step| &mut step.commands) {
            if command.host == Some(Flavour::Windows) {
                continue;
            }
            let is_same = |other: &&mut Command| other.distribution == command.distribution;
            let starts_over =
                !tabs.last().is_some_and(is_same) && tabs.first().is_some_and(is_same);
            if command.distribution.is_none() || starts_over {
                select(&mut tabs, era);
            }
            if command.distribution.is_some() {
                tabs.push(command);
            }
        }
        select(&mut tabs, era);
        super::mark_alternatives(&mut self.steps);
        let selected: BTreeSet<_> = self
            .commands()
            .filter(|it| !it.is_other_distribution)
            .filter_map(|it| it.distribution)
            .collect();
        for step in &mut self.steps {
            let is_left_out = |it| !selected.is_empty() && !selected.contains(&it);
            step.is_other_distribution = step.distribution.is_some_and(is_left_out);
        }
    }
}

fn select(tabs: &mut Vec<&mut Command>, era: Era) {
    let closest = tabs
        .iter()
        .filter_map(|it| it.distribution)
        .min_by_key(|it| it.distance(era));
    for command in tabs.drain(..) {
        command.is_other_distribution = command.distribution != closest;
    }
}

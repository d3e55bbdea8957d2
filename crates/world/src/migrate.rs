//! Repairs the worlds that earlier releases saved.

use dojo_cluster::aws_cli::NetworkChange;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use serde::{Deserialize, Serialize};

use crate::{
    Import, UnsupportedCall,
    review::evidence::{Gap, Notes, Source},
};

/// Classifies the calls in a log that was saved without their changes. It goes by their summaries,
/// whose wording can no longer change.
pub(crate) fn network_changes(listed: &[UnsupportedCall], unlisted: u32) -> Vec<NetworkChange> {
    let is_mentioned = |word: &&str| {
        let mut summaries = listed.iter().map(|call| &call.summary);
        summaries.any(|summary| summary.contains(word) && !summary.contains("describe-"))
    };
    [
        (
            NetworkChange::Routing,
            ["route", "internet-gateway", "subnet"],
        ),
        (
            NetworkChange::Firewall,
            ["--ip-permissions", "security-group", "network-interface"],
        ),
    ]
    .into_iter()
    .filter(|(_, words)| unlisted > 0 || words.iter().any(is_mentioned))
    .map(|(change, _)| change)
    .collect()
}

/// What one review check had to go on, in a copy that version 0.2.0 made.
///
/// Such a copy has no record of its files, so the checks read the copy itself. This lists the results
/// that the files couldn't support.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Basis {
    pub check: ReviewCheck,
    /// The names of the files that the check's data came from.
    pub evidence: Vec<String>,
    /// The most urgent result that the files can't support, along with every less urgent one.
    pub doubts: Option<ReviewStatus>,
    pub gap: String,
    pub advice: String,
}

impl Import {
    pub(crate) fn older_gap(&self, check: ReviewCheck) -> Option<Gap> {
        let basis = self.checks.iter().find(|basis| basis.check == check)?;
        basis.doubts.map(|_| Gap::new(&basis.gap, &basis.advice))
    }

    /// Takes back whatever the files couldn't support. A newer copy needs none of this.
    pub(crate) fn restrict_older(&self, check: ReviewCheck, notes: &mut Notes) {
        if self.record().is_some() {
            return;
        }
        let Some(basis) = self.checks.iter().find(|basis| basis.check == check) else {
            *notes = Notes::default();
            notes.gaps.push(Gap::imported_too_early());
            return;
        };
        notes
            .sources
            .extend(basis.evidence.iter().map(|file| Source {
                file: file.clone(),
                ..Source::default()
            }));
        let (Some(doubted), Some(mut gap)) = (basis.doubts, self.older_gap(check)) else {
            return;
        };
        let lead = (notes.issues.first()).filter(|it| it.status >= doubted);
        if let Some(issue) = lead.filter(|_| doubted != ReviewStatus::MustFix) {
            gap.reason += &format!(". Possible problem: {}", issue.title);
        }
        notes.issues.retain(|issue| issue.status < doubted);
        notes.gaps = vec![gap];
    }
}

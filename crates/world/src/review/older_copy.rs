//! Limits the review of a copy that version 0.2.0 made.
//!
//! Such a copy has no record of its files, so the checks read the copy itself. Instead, it lists the
//! results of each check that its files couldn't support.

use dojo_lesson::{ReviewCheck, ReviewStatus};

use super::evidence::{Gap, Notes, Source};
use crate::Import;

impl Import {
    pub(super) fn older_gap(&self, check: ReviewCheck) -> Option<Gap> {
        let basis = self.checks.iter().find(|basis| basis.check == check)?;
        basis.doubts.map(|_| Gap::new(&basis.gap, &basis.advice))
    }

    /// Takes back whatever the files couldn't support. A newer copy needs none of this.
    pub(super) fn restrict_older(&self, check: ReviewCheck, notes: &mut Notes) {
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
                saved: None,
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

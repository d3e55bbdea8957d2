//! Works out how many of the HSMs each client reached, as of the time that it tried.

use std::collections::BTreeSet;

use dojo_base::clock::LabTime;

use crate::{
    ImportError, aws,
    facts::documents,
    recognize::Document,
    runs::{Run, Selection},
};

/// What one `hsm-info` says, compared with AWS's description from the same time.
#[derive(Clone, Copy)]
pub(crate) struct Reach<'a> {
    pub file: &'a str,
    /// When the script ran, or `None` for a loose file.
    pub time: Option<LabTime>,
    pub responding: usize,
    /// How many HSMs were `ACTIVE`, or `None` if no description is from that time.
    pub expected: Option<usize>,
    pub since: Since,
}

/// What has happened to the cluster's `ACTIVE` HSMs since a run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Since {
    Unchanged,
    OnlyAdded,
    /// Also used if the run has no description to compare.
    Removed,
}

impl Since {
    pub(crate) fn of(then: Option<&aws::Cluster>, now: &aws::Cluster) -> Self {
        fn active(cluster: &aws::Cluster) -> BTreeSet<&str> {
            cluster.active_hsms().map(|it| &*it.hsm_id).collect()
        }
        match then.map(active) {
            Some(then) if then == active(now) => Self::Unchanged,
            Some(then) if then.is_subset(&active(now)) => Self::OnlyAdded,
            _ => Self::Removed,
        }
    }
}

impl<'a> Reach<'a> {
    fn of_run(file: &'a str, run: &Run, responding: usize, cluster: &aws::Cluster) -> Self {
        Self {
            file,
            time: run.collection.time,
            responding,
            expected: run.description.map(|it| it.active_hsms().count()),
            since: Since::of(run.description, cluster),
        }
    }

    /// Counts the HSMs that didn't respond, unless one of them might have been deleted since.
    fn silent(&self) -> usize {
        let expected = self.expected.filter(|_| self.since != Since::Removed);
        expected.map_or(0, |count| count.saturating_sub(self.responding))
    }
}

/// Every client's answer to `hsm-info`.
pub(crate) struct Reaches<'a> {
    selection: &'a Selection<'a>,
    cluster: &'a aws::Cluster,
    /// The clients that reached an HSM, and the loose files.
    pub answers: Vec<Reach<'a>>,
    /// The clients that reached none, although the cluster might have had some.
    pub outages: Vec<Reach<'a>>,
}

impl<'a> Reaches<'a> {
    pub(crate) fn gather(
        selection: &'a Selection<'a>,
        cluster: &'a aws::Cluster,
    ) -> Result<Self, ImportError> {
        let mut answers = Vec::new();
        let mut serial_numbers = BTreeSet::new();
        for (file, hsms) in documents!(selection, HsmInfo) {
            if let Some(run) = selection.runs.get(file) {
                answers.push(Reach::of_run(file, run, hsms.len(), cluster));
                continue;
            }
            serial_numbers.extend(hsms.iter().map(|it| &it.serial_number));
            if serial_numbers.len().max(hsms.len()) > cluster.hsms.len() {
                let detail = "lists HSMs that the cluster doesn't have";
                return Err(ImportError::mismatch(file, detail));
            }
            answers.push(Reach {
                file,
                time: None,
                responding: hsms.len(),
                expected: Some(cluster.active_hsms().count()),
                since: Since::Unchanged,
            });
        }
        let outages = (selection.documents.iter())
            .filter(|it| matches!(it.value, Document::Outage))
            .filter_map(|it| {
                Some(Reach::of_run(
                    &it.file,
                    selection.runs.get(&*it.file)?,
                    0,
                    cluster,
                ))
            })
            .filter(|it| it.expected != Some(0));
        Ok(Self {
            selection,
            cluster,
            answers,
            outages: outages.collect(),
        })
    }

    /// Returns the most HSMs that any one client failed to reach while it reached others.
    pub(crate) fn silent_count(&self) -> usize {
        self.answers.iter().map(Reach::silent).max().unwrap_or(0)
    }

    /// Returns what CloudHSM CLI reached when it produced the responses in `file`. A loose file
    /// doesn't say, so it gets the worst answer.
    pub(crate) fn behind(&self, file: &'a str) -> Option<Reach<'a>> {
        match self.selection.runs.get(file) {
            Some(run) => Some(Reach::of_run(file, run, run.responding?, self.cluster)),
            None => (self.answers.iter().copied())
                .min_by_key(|it| (it.since != Since::Unchanged, it.responding)),
        }
    }
}

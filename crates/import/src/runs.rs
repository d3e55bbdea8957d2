//! Decides which answers count when the collection script has been run more than once.
//!
//! Loose files aren't affected. For the script's files:
//!
//! - A run that's over a week older than the newest is set aside.
//! - A host's newest answer replaces its older one, even if that answer is a failure about the
//!   cluster. A failure about the collector, such as missing credentials, isn't an answer.
//! - Each host keeps its own `hsm-info`, configuration files, and CA certificate. Otherwise, the
//!   newest host's answer counts, with one key list for each crypto user and one for the admins.

use std::collections::BTreeMap;

use dojo_base::clock::LabTime;
use dojo_world::review::evidence::InputFile;

use crate::{
    Importer, Sourced, aws,
    cli::{ConfigEntry, Role},
    collection::Collection,
    facts::CLI,
    recognize::{Document, Kind},
};

const DAY_SECONDS: i64 = 24 * 60 * 60;

const SET_ASIDE: &str = "It's more than a week older than the newest run of the script.";

const FOREIGN: &str = "CloudHSM CLI's output wasn't used, because its configuration has none of the \
    addresses that AWS lists for this cluster.";

/// The documents that count.
pub(crate) struct Selection<'a> {
    pub documents: Vec<&'a Sourced>,
    /// The documents that newer ones replaced.
    pub replaced: Vec<&'a Sourced>,
    /// The script's files that weren't set aside, by name.
    pub runs: BTreeMap<&'a str, Run<'a>>,
    /// The files that were recognized and weren't set aside, by name.
    pub files: BTreeMap<String, InputFile>,
    /// The name of each file that was set aside, and why.
    pub set_aside: Vec<(String, String)>,
}

/// One run of the script.
pub(crate) struct Run<'a> {
    pub collection: &'a Collection,
    /// What AWS said about the cluster in this run, or else on the same day if that has the client's
    /// addresses.
    pub description: Option<&'a aws::Cluster>,
    /// How many HSMs `hsm-info` listed.
    pub responding: Option<usize>,
    /// Whether CloudHSM CLI might have been talking to another cluster.
    is_foreign: bool,
}

/// A description of the cluster, with its file and that file's time.
type Described<'a> = (&'a str, Option<LabTime>, &'a aws::Cluster);

fn seconds_between(a: LabTime, b: LabTime) -> i64 {
    (a.utc() - b.utc()).whole_seconds().abs()
}

impl<'a> Selection<'a> {
    pub(crate) fn of(importer: &'a Importer) -> Self {
        let newest = importer.collections.values().filter_map(|it| it.time).max();
        let (recent, old): (BTreeMap<_, _>, BTreeMap<_, _>) =
            importer.collections.iter().partition(|(_, run)| {
                (run.time.zip(newest)).is_none_or(|(a, b)| seconds_between(a, b) <= 7 * DAY_SECONDS)
            });
        let mut files = importer.files.clone();
        files.retain(|name, _| !old.contains_key(name));
        let mut documents: Vec<_> = importer.documents.iter().collect();
        documents.retain(|it| files.contains_key(&it.file));

        let id = recent.values().next().map_or("", |run| &run.cluster_id);
        let descriptions: Vec<Described> = (documents.iter())
            .filter_map(|it| match &it.value {
                Document::Clusters(page) => {
                    let cluster = page.items.iter().find(|it| it.cluster_id == id)?;
                    Some((it.file.as_str(), files.get(&it.file)?.saved, cluster))
                }
                _ => None,
            })
            .collect();
        let mut runs = BTreeMap::new();
        for (name, collection) in recent {
            let run = Run::new(name, collection, &documents, &descriptions);
            let from_cli = |it: &&Sourced| it.file == *name && it.value.kind().is_from_cli();
            if run.is_foreign && documents.iter().any(from_cli) {
                documents.retain(|it| !from_cli(it));
                (files.entry(name.clone())).and_modify(|it| it.notes.push(FOREIGN.to_owned()));
            }
            runs.insert(name.as_str(), run);
        }

        let set_aside = old.into_keys().map(|it| (it.clone(), SET_ASIDE.to_owned()));
        let mut selection = Self {
            documents,
            replaced: Vec::new(),
            runs,
            files,
            set_aside: set_aside.collect(),
        };
        selection.keep_newest(|_| true);
        selection.documents.retain(|it| !it.value.is_withdrawal());
        selection
            .keep_newest(|kind| matches!(kind, Kind::HsmInfo | Kind::Config | Kind::Certificates));
        selection.drop_users_from_before_activation();
        selection
    }

    /// Keeps the newest answer to each question. If its kind `is_per_host`, each host has its own.
    fn keep_newest(&mut self, is_per_host: fn(Kind) -> bool) {
        let runs = &self.runs;
        let slot = |it: &Sourced| {
            let run = runs.get(it.file.as_str())?.collection;
            let subject = match &it.value {
                Document::Keys(page) => (page.viewer.as_ref())
                    .filter(|(_, role)| *role == Role::CryptoUser)
                    .map(|(name, _)| name.to_ascii_lowercase()),
                Document::Config(config) => config.place.clone(),
                _ => None,
            };
            let kind = it.value.kind();
            let host = is_per_host(kind).then_some(&run.host);
            Some(((kind, host, subject), (run.time, it.file.clone())))
        };
        let mut newest = BTreeMap::new();
        for (slot, run) in self.documents.iter().filter_map(|it| slot(it)) {
            let known = newest.entry(slot).or_default();
            *known = run.max(std::mem::take(known));
        }
        let is_replaced =
            |it: &mut &Sourced| slot(it).is_some_and(|(slot, run)| newest[&slot] != run);
        (self.replaced).extend(self.documents.extract_if(.., is_replaced));
    }

    /// Activation changes the first admin, so an earlier user list no longer describes the cluster.
    fn drop_users_from_before_activation(&mut self) {
        let mut described = self
            .documents
            .iter()
            .filter(|it| it.value.kind() == Kind::Clusters);
        let current = described.find_map(|it| self.runs.get(it.file.as_str())?.description);
        let runs = &self.runs;
        self.documents.retain(|it| {
            let then = runs.get(it.file.as_str()).and_then(|run| run.description);
            let was_activated = (then.zip(current))
                .is_some_and(|(then, now)| then.state == "INITIALIZED" && now.state != then.state);
            !(was_activated && it.value.kind() == Kind::Users)
        });
    }

    /// Returns when the script saved `file`, or `None` for a loose file.
    pub(crate) fn run_time(&self, file: &str) -> Option<LabTime> {
        self.runs.get(file)?.collection.time
    }
}

impl<'a> Run<'a> {
    fn new(
        name: &str,
        collection: &'a Collection,
        documents: &[&'a Sourced],
        descriptions: &[Described<'a>],
    ) -> Self {
        let own = || documents.iter().filter(|it| it.file == name);
        let entries = |only_cli: bool| -> Vec<&ConfigEntry> {
            let configs = own().filter_map(|it| match &it.value {
                Document::Config(config) if !only_cli || config.program == CLI => Some(config),
                _ => None,
            });
            configs.flat_map(|config| &config.entries).collect()
        };
        let (all, cli) = (entries(false), entries(true));
        let lists = |entries: &[&ConfigEntry], (.., cluster): &Described| {
            entries.iter().any(|entry| entry.lists_hsm_of(cluster))
        };

        let own_description = descriptions.iter().find(|(file, ..)| *file == name);
        let distance = |(_, time, _): &Described| {
            (time.zip(collection.time)).map_or(0, |(a, b)| seconds_between(a, b))
        };
        let same_day = || descriptions.iter().filter(|it| distance(it) < DAY_SECONDS);
        let description = own_description
            .or_else(|| (same_day().filter(|it| lists(&all, it))).min_by_key(|it| distance(it)));

        let id = Some(&collection.cluster_id);
        let has_id = cli.iter().any(|entry| entry.cluster_id.as_ref() == id);
        let is_ours = match description.or_else(|| same_day().next()) {
            _ if cli.is_empty() => true,
            // A host name could stand for any HSM.
            Some(it) => lists(&cli, it) || (has_id && cli.iter().any(|it| it.has_host_name())),
            None => has_id || descriptions.iter().any(|it| lists(&cli, it)),
        };
        Self {
            collection,
            description: description.map(|(.., cluster)| *cluster),
            responding: own().find_map(|it| match &it.value {
                Document::HsmInfo(hsms) => Some(hsms.len()),
                _ => None,
            }),
            is_foreign: !is_ours,
        }
    }
}

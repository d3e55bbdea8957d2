//! Picks out what the files say about one cluster, and rejects files that contradict each other.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::Ipv4Addr,
};

use dojo_base::crypto::x509::Certificate;
use dojo_cluster::{
    cloud::{ClusterState, HSMS_MAX},
    hsm::USERS_MAX,
    service::network::{Placement, region_of},
};
use dojo_world::{probe::Component, review::evidence::Program};

use crate::{
    ImportError, Sourced,
    aws::{self, Page, is_id},
    backups::Backups,
    certificates::{self, Chain},
    cli::{self, ConfigEntry, Extent, ListedAnchor, QuorumValue, QuorumValues, Role},
    keys::Keys,
    network::Network,
    plain,
    reach::{Reaches, Since},
    recognize::{Document, SDK_3},
    runs::Selection,
};

/// Iterates over the documents of one variant, as `(file name, contents)`.
macro_rules! documents {
    ($selection:expr, $variant:ident) => {
        $selection
            .documents
            .iter()
            .filter_map(|it| match &it.value {
                $crate::recognize::Document::$variant(value) => Some((it.file.as_str(), value)),
                _ => None,
            })
    };
}
pub(crate) use documents;

pub(crate) const CLI: Program = Program::Simulated(Component::Cli);

/// A value from a file, with that file's name.
pub(crate) type Found<'a, T> = (&'a str, &'a T);

/// The items from every response to one AWS command.
pub(crate) struct Listing<'a, T> {
    pub items: BTreeMap<&'a str, Found<'a, T>>,
    pub files: Vec<&'a str>,
    /// Whether there's a response, and none that's only one page of several.
    pub is_complete: bool,
    pages: Vec<&'a Page<T>>,
}

impl<'a, T: PartialEq> Listing<'a, T> {
    pub(crate) fn new(
        pages: impl Iterator<Item = Found<'a, Page<T>>>,
        id: fn(&T) -> &str,
    ) -> Result<Self, ImportError> {
        let (mut items, mut files, mut has_more) = (BTreeMap::new(), Vec::new(), false);
        let pages: Vec<_> = pages.collect();
        for &(file, page) in &pages {
            files.push(file);
            has_more |= page.has_more;
            for item in &page.items {
                let (other_file, other) = *items.entry(id(item)).or_insert((file, item));
                if other != item {
                    let detail = format!("and `{other_file}` disagree about `{}`", plain(id(item)));
                    return Err(ImportError::mismatch(file, &detail));
                }
            }
        }
        Ok(Self {
            is_complete: !files.is_empty() && !has_more,
            items,
            files,
            pages: pages.into_iter().map(|(_, page)| page).collect(),
        })
    }

    /// Returns `true` if a file shows a command that lists everything in the VPC.
    pub(crate) fn covers(&self, placement: &Placement, vpc_of: fn(&T) -> Option<&String>) -> bool {
        let vpc = Some(&placement.vpc);
        self.pages.iter().filter(|it| !it.has_more).any(|page| {
            page.scope.as_ref().is_some_and(|scope| {
                let is_in_region = scope.region.as_ref() == Some(&placement.region)
                    || page.items.iter().any(|item| vpc_of(item) == vpc);
                is_in_region && (scope.vpc.is_none() || scope.vpc.as_ref() == vpc)
            })
        })
    }

    /// Returns `true` if a file shows a command that lists everything in `region`.
    pub(crate) fn covers_region(&self, region: &str) -> bool {
        let mut scopes = self.pages.iter().filter_map(|page| page.scope.as_ref());
        scopes.any(|scope| scope.region.as_deref() == Some(region))
    }

    pub(crate) fn get(&self, id: &str) -> Option<&'a T> {
        Some(self.items.get(id)?.1)
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &'a T> + Clone {
        self.items.values().map(|(_, item)| *item)
    }
}

/// One client's settings for the cluster.
pub(crate) struct Client<'a> {
    pub file: &'a str,
    /// The configuration file's name, or its host and path if `file` is the script's.
    pub name: &'a str,
    pub program: Program,
    pub entry: &'a ConfigEntry,
    pub has_other_clusters: bool,
    /// Whether the entry has the cluster's ID, or no ID and one of its HSMs. Otherwise, it might be
    /// for another cluster.
    pub is_for_cluster: bool,
    /// Whether its addresses can't be compared with today's HSMs, because it's from another time.
    pub is_outdated: bool,
}

/// Everything that the files say about one cluster.
pub(crate) struct Facts<'a> {
    pub cluster: &'a aws::Cluster,
    pub cluster_file: &'a str,
    pub region: &'a str,
    pub state: ClusterState,
    pub certificate: Option<Certificate>,
    pub ca: Option<Chain<'a>>,
    pub backups: Backups<'a>,
    pub network: Network<'a>,
    pub key_stores: Listing<'a, aws::KeyStore>,
    pub clients: Vec<Client<'a>>,
    pub users: Option<Found<'a, Vec<cli::User>>>,
    pub quorums: Option<Found<'a, QuorumValues>>,
    pub enforcement: Option<Found<'a, Extent>>,
    pub anchors: Option<Found<'a, Vec<ListedAnchor>>>,
    pub reaches: Reaches<'a>,
    pub keys: Keys<'a>,
    /// Whether CloudHSM CLI's responses, which don't name their cluster, might be about another one.
    pub is_cli_ambiguous: bool,
    pub selection: &'a Selection<'a>,
    /// The account ID that the AWS CLI's credentials were for.
    pub account: Option<&'a str>,
    /// Whether the script copied every configuration file from each instance that it used.
    pub has_every_config: bool,
}

impl<'a> Facts<'a> {
    pub(crate) fn gather(
        selection: &'a Selection<'a>,
        id: Option<&str>,
    ) -> Result<Self, ImportError> {
        reject_sdk_3(selection)?;
        let clusters = Listing::new(documents!(selection, Clusters), |it| &it.cluster_id)?;
        let (cluster_file, cluster) = choose(&clusters, wanted(selection, &clusters, id)?)?;
        let region =
            validate(cluster).map_err(|cause| ImportError::in_file(cluster_file, &cause))?;
        let pem = cluster.certificates.cluster_certificate.as_deref();
        let certificate = pem.and_then(|pem| certificates::read(pem)?.into_iter().next());
        let clients = clients(selection, cluster, &clusters)?;
        let users = only(documents!(selection, Users))?;
        let is_pinned = (clients.iter())
            .any(|it| it.program == CLI && it.is_for_cluster && !it.has_other_clusters);

        Ok(Self {
            state: state(cluster, users)?,
            ca: certificate
                .as_ref()
                .map_or(Ok(None), |it| ca(selection, it))?,
            backups: Backups::gather(selection, cluster, region)?,
            network: Network::gather(selection, cluster, region)?,
            key_stores: Listing::new(documents!(selection, KeyStores), |it| {
                &it.custom_key_store_id
            })?,
            quorums: only(documents!(selection, QuorumValues))?,
            enforcement: only(documents!(selection, Enforcement))?,
            anchors: only(documents!(selection, TrustAnchors))?,
            reaches: Reaches::gather(selection, cluster)?,
            keys: Keys::gather(selection, users)?,
            is_cli_ambiguous: clusters.values().filter(|it| is_live(it)).count() > 1 && !is_pinned,
            selection,
            account: documents!(selection, Account)
                .next()
                .map(|(_, id)| id.as_str()),
            has_every_config: has_every_config(selection),
            cluster,
            cluster_file,
            region,
            certificate,
            clients,
            users,
        })
    }

    /// Returns the listed users, or none if there's no list.
    pub(crate) fn users(&self) -> &'a [cli::User] {
        self.users.map_or(&[], |(_, users)| users)
    }

    /// Returns `true` if CloudHSM CLI reported any difference between HSMs.
    pub(crate) fn has_drift(&self) -> bool {
        self.users().iter().any(cli::User::has_drift)
            || self.keys.tokens().any(cli::ListedKey::has_drift)
            || self
                .quorums
                .is_some_and(|(_, it)| it.contains(&QuorumValue::Inconsistent))
            || self.enforcement() == Some(Extent::Somewhere)
            || self.anchors().iter().any(|anchor| !anchor.is_on_every_hsm)
    }

    pub(crate) fn anchors(&self) -> &'a [ListedAnchor] {
        self.anchors.map_or(&[], |(_, anchors)| anchors)
    }

    /// Returns how many `ACTIVE` HSMs didn't respond to CloudHSM CLI.
    pub(crate) fn silent_count(&self) -> usize {
        if self.is_cli_ambiguous {
            return 0;
        }
        self.reaches.silent_count()
    }

    /// Returns `FIPS` or `NON_FIPS`, if a file shows it. An older AWS CLI leaves the mode out.
    pub(crate) fn mode(&self) -> Option<&'a str> {
        let hsms = documents!(self.selection, HsmInfo).flat_map(|(_, hsms)| hsms);
        let mut modes = hsms
            .filter(|_| !self.is_cli_ambiguous)
            .filter_map(|it| it.is_fips);
        // `hsm1.medium` has only one mode.
        let is_fips = modes.next().or(self.cluster.is_hsm1().then_some(true));
        (self.cluster.mode.as_deref()).or(is_fips.map(|it| if it { "FIPS" } else { "NON_FIPS" }))
    }

    /// Returns the configuration that the copy gives `component`. If several machines' files are for
    /// that client, it's one that turns the key availability check off.
    pub(crate) fn simulated_client(&self, component: Component) -> Option<&Client<'a>> {
        (self.clients.iter().rev())
            .filter(|it| it.program == Program::Simulated(component) && it.is_for_cluster)
            .max_by_key(|it| it.entry.skips_availability_check)
    }

    pub(crate) fn key_stores(&self) -> impl Iterator<Item = &'a aws::KeyStore> {
        let id = Some(&self.cluster.cluster_id);
        (self.key_stores.values()).filter(move |store| store.cloud_hsm_cluster_id.as_ref() == id)
    }

    pub(crate) fn enforcement(&self) -> Option<Extent> {
        let found = self.enforcement.filter(|_| !self.cluster.is_hsm1());
        found.map(|(_, extent)| *extent)
    }
}

/// Rejects Client SDK 3's configuration files, unless the client has Client SDK 5 too.
fn reject_sdk_3(selection: &Selection) -> Result<(), ImportError> {
    let find = |test: fn(&Document) -> bool| selection.documents.iter().find(|it| test(&it.value));
    let sdk_5 = find(|it| matches!(it, Document::Config(_) | Document::Users(_)));
    match find(|it| matches!(it, Document::Sdk3Config)) {
        Some(Sourced { file, .. }) if sdk_5.is_none() => Err(ImportError::in_file(file, SDK_3)),
        _ => Ok(()),
    }
}

fn is_live(cluster: &aws::Cluster) -> bool {
    !cluster.state.starts_with("DELETE")
}

/// Returns the ID of the cluster to pick, which the script's files leave no choice about.
fn wanted<'a>(
    selection: &'a Selection<'a>,
    clusters: &Listing<aws::Cluster>,
    id: Option<&'a str>,
) -> Result<Option<&'a str>, ImportError> {
    let runs = selection.runs.iter();
    let Some((&file, run)) = runs.max_by_key(|(_, run)| run.collection.time) else {
        return Ok(id);
    };
    let collected = run.collection.cluster_id.as_str();
    let cause = if let Some(id) = id.filter(|id| *id != collected) {
        format!("is about `{collected}`, not `{}`.", plain(id))
    } else if clusters.files.is_empty() {
        let mut notes = selection.files[file].failures.iter();
        let note = notes.find(|note| note.contains("describe-clusters"));
        format!(
            "doesn't have AWS's description of the cluster. {}Fix that and run the script again, or \
             add a file from a run on the same day on a computer that can reach AWS.",
            note.map_or_default(|note| format!("{note} "))
        )
    } else {
        return Ok(Some(collected));
    };
    Err(ImportError::in_file(file, &cause))
}

fn has_every_config(selection: &Selection) -> bool {
    let mut runs = documents!(selection, Config)
        .filter_map(|(file, _)| selection.runs.get(file))
        .peekable();
    runs.peek().is_some() && runs.all(|run| run.collection.has_every_config)
}

fn choose<'a>(
    clusters: &Listing<'a, aws::Cluster>,
    id: Option<&str>,
) -> Result<Found<'a, aws::Cluster>, ImportError> {
    let Some(file) = clusters.files.first() else {
        return Err(ImportError::Other(
            "None of the files describes a cluster. Add the file that `check-cluster.sh` saves, or \
             the output of `aws cloudhsmv2 describe-clusters --output json`."
                .to_owned(),
        ));
    };
    let live: Vec<_> = (clusters.items.values().copied())
        .filter(|(_, it)| is_live(it) && id.is_none_or(|id| id == it.cluster_id))
        .collect();
    match (live.as_slice(), id) {
        ([found], _) => Ok(*found),
        ([], Some(id)) => Err(ImportError::in_file(
            file,
            &format!(
                "doesn't describe `{}`, or that cluster was deleted.",
                plain(id)
            ),
        )),
        ([], None) => Err(ImportError::in_file(
            file,
            "has no clusters, or only deleted ones. Check the Region, and save it again.",
        )),
        _ => Err(ImportError::SeveralClusters(
            live.iter().map(|(_, it)| plain(&it.cluster_id)).collect(),
        )),
    }
}

/// Checks every value that can end up in a suggested command, and returns the cluster's Region.
fn validate(cluster: &aws::Cluster) -> Result<&str, String> {
    let require = |is_valid: bool, what: &str, value: &str| {
        let error = || format!("has an invalid {what}: `{}`.", plain(value));
        is_valid.then_some(()).ok_or_else(error)
    };
    let require_id = |id: &str, kind| require(is_id(id, kind), "ID", id);
    if cluster.hsms.len() > HSMS_MAX {
        return Err(format!(
            "has more than {HSMS_MAX} HSMs, which is AWS's limit."
        ));
    }
    require_id(&cluster.cluster_id, "cluster")?;
    require_id(&cluster.vpc_id, "vpc")?;
    cluster
        .security_group
        .iter()
        .try_for_each(|id| require_id(id, "sg"))?;
    let is_known_type = matches!(cluster.hsm_type.as_str(), "hsm1.medium" | "hsm2m.medium");
    require(is_known_type, "HSM type", &cluster.hsm_type)?;
    let mode = cluster.mode.as_deref().unwrap_or("FIPS");
    require(matches!(mode, "FIPS" | "NON_FIPS"), "mode", mode)?;

    let first_zone = cluster.subnet_mapping.keys().next();
    let region = region_of(first_zone.ok_or("has a cluster with no subnets.")?);
    for (zone, subnet) in &cluster.subnet_mapping {
        require(
            region.is_some() && region_of(zone) == region,
            "Availability Zone",
            zone,
        )?;
        require_id(subnet, "subnet")?;
    }
    let mut seen = BTreeSet::new();
    for hsm in &cluster.hsms {
        require(
            is_id(&hsm.hsm_id, "hsm") && seen.insert(&*hsm.hsm_id),
            "HSM ID",
            &hsm.hsm_id,
        )?;
        hsm.eni_id.iter().try_for_each(|id| require_id(id, "eni"))?;
        let zone = &hsm.availability_zone;
        require(
            cluster.subnet_mapping.contains_key(zone),
            "Availability Zone",
            zone,
        )?;
        if hsm.is_active() || hsm.eni_ip.is_some() {
            let address = hsm.eni_ip.as_deref().unwrap_or_default();
            let is_valid = address.parse::<Ipv4Addr>().is_ok() && seen.insert(address);
            require(is_valid, "IP address", address)?;
        }
    }
    Ok(region.unwrap_or_default())
}

/// Returns the one value that all of `found` agree on.
fn only<'a, T: PartialEq>(
    mut found: impl Iterator<Item = Found<'a, T>>,
) -> Result<Option<Found<'a, T>>, ImportError> {
    let Some((first_file, first)) = found.next() else {
        return Ok(None);
    };
    match found.find(|(_, other)| *other != first) {
        Some((file, _)) => Err(ImportError::mismatch(
            file,
            &format!("contradicts `{first_file}`"),
        )),
        None => Ok(Some((first_file, first))),
    }
}

fn state(
    cluster: &aws::Cluster,
    users: Option<Found<Vec<cli::User>>>,
) -> Result<ClusterState, ImportError> {
    let reported = match cluster.state.as_str() {
        "CREATE_IN_PROGRESS" | "UNINITIALIZED" | "INITIALIZE_IN_PROGRESS" => {
            ClusterState::Uninitialized
        }
        "INITIALIZED" => ClusterState::Initialized,
        "DEGRADED" if cluster.certificates.cluster_certificate.is_none() && users.is_none() => {
            ClusterState::Uninitialized
        }
        _ => ClusterState::Active,
    };
    let Some((file, users)) = users else {
        return Ok(reported);
    };
    if users.len() > USERS_MAX {
        let cause = format!("has more than {USERS_MAX} users, which is AWS's limit.");
        return Err(ImportError::in_file(file, &cause));
    }
    let is_unactivated = users.iter().any(|it| it.role == Role::UnactivatedAdmin);
    match (reported, is_unactivated) {
        (ClusterState::Initialized, true) => Ok(reported),
        // AWS takes a minute or two to report an activation.
        (ClusterState::Initialized | ClusterState::Active, false) => Ok(ClusterState::Active),
        _ => {
            let detail = format!("doesn't fit a cluster that's `{}`", plain(&cluster.state));
            Err(ImportError::mismatch(file, &detail))
        }
    }
}

fn ca<'a>(
    selection: &'a Selection<'a>,
    certificate: &Certificate,
) -> Result<Option<Chain<'a>>, ImportError> {
    let files: Vec<_> = documents!(selection, Certificates).collect();
    if let Some(chain) = Chain::of(certificate, &files) {
        return Ok(Some(chain));
    }
    // The script ties its file to the cluster, so there it's only the client that has the wrong CA.
    let mut loose = (files.iter()).filter(|(file, _)| !selection.runs.contains_key(*file));
    match loose.find(|(_, all)| all.iter().any(|link| link.is_self_signed)) {
        Some((file, _)) => Err(ImportError::mismatch(
            file,
            "didn't sign the cluster's certificate",
        )),
        None => Ok(None),
    }
}

fn clients<'a>(
    selection: &'a Selection<'a>,
    cluster: &aws::Cluster,
    clusters: &Listing<aws::Cluster>,
) -> Result<Vec<Client<'a>>, ImportError> {
    let has_responses = (selection.documents.iter()).any(|it| it.value.kind().is_from_cli());
    let mut clients = Vec::new();
    for (file, config) in documents!(selection, Config) {
        let run = selection.runs.get(file);
        let then = run.map_or(Some(cluster), |run| run.description);
        let listed_then = |it: &ConfigEntry| then.is_some_and(|then| it.lists_hsm_of(then));
        let lists_hsm = |it: &ConfigEntry| it.lists_hsm_of(cluster) || listed_then(it);
        let entries = || config.entries.iter();
        // Another cluster's HSM can have the same private IP address.
        let entry = (entries().find(|it| it.cluster_id.as_ref() == Some(&cluster.cluster_id)))
            .or_else(|| entries().find(|it| it.cluster_id.is_none() && lists_hsm(it)));
        let names_another = entries().any(|it| it.cluster_id.is_some());
        // The script copies every file, whichever cluster it's for.
        if entry.is_none()
            && run.is_none()
            && config.program == CLI
            && entries().any(ConfigEntry::is_configured)
            && (has_responses || names_another)
        {
            let detail = format!("isn't configured for `{}`", cluster.cluster_id);
            return Err(ImportError::mismatch(file, &detail));
        }
        let is_unplaced = |it: &ConfigEntry| {
            it.is_configured() && !names_another && !clusters.values().any(|c| it.lists_hsm_of(c))
        };
        let doubtful = entries().find(|it| lists_hsm(it) || is_unplaced(it));
        clients.extend(entry.or(doubtful).map(|found| Client {
            file,
            name: config.place.as_deref().unwrap_or(file),
            program: config.program,
            entry: found,
            has_other_clusters: config.entries.len() > 1,
            is_for_cluster: entry.is_some(),
            is_outdated: then.is_none()
                || (listed_then(found) && Since::of(then, cluster) != Since::Unchanged),
        }));
    }
    Ok(clients)
}

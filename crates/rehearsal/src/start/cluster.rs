//! Infers how far cluster setup has progressed, and builds a world at that stage.

use std::collections::BTreeSet;

use dojo_base::{clock::Era, text::pluralize};
use dojo_cluster::{
    cloud::{Cluster, ClusterState, Node},
    service::{Account, BackupList, network::SUBNETS},
};
use dojo_lesson::Stage;
use dojo_machine::Flavour;
use dojo_world::{Preset, Software, Tool, World, account::complete_stage, keys};

use super::{
    choices::{Decisions, Guess},
    client,
    script::{Call, Script},
};
use crate::Document;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    None,
    NoHsm,
    Uninitialized,
    Initialized,
    Active,
}

impl Phase {
    const ALL: [Self; 5] = [
        Self::None,
        Self::NoHsm,
        Self::Uninitialized,
        Self::Initialized,
        Self::Active,
    ];

    /// Returns the assumption's value and sentence.
    const fn describe(self) -> (&'static str, &'static str) {
        match self {
            Self::None => ("none", "The account has no cluster."),
            Self::NoHsm => ("no-hsm", "The cluster exists but has no HSM."),
            Self::Uninitialized => (
                "uninitialized",
                "The cluster has an HSM but isn't initialized.",
            ),
            Self::Initialized => (
                "initialized",
                "The cluster is initialized but not activated.",
            ),
            Self::Active => ("active", "The cluster is active."),
        }
    }

    /// Returns the stage before the earliest one that the runbook performs, in whatever order.
    fn infer(script: &Script, document: &Document) -> Self {
        let creates =
            |call: &Call| call.is_api("create-cluster") && !call.mentions("--source-backup");
        let initializes =
            script.any(|call| call.is_api("initialize-cluster") || call.mentions(".clustercsr"));
        let uses_tool = |call: &Call| call.tool.is_some();
        let has_another = !initializes && script.before(creates).any(uses_tool);
        let only_verifies = !script.any(uses_tool)
            && script.any(|call| call.mentions_any(&["hardwarecertificate", ".hsmcertificate"]));
        let expects = |text: &str| {
            document.steps.iter().any(|step| {
                !step.is_on_request && step.expected.as_ref().is_some_and(|it| it.contains(text))
            })
        };
        if script.any(creates) && !has_another {
            Self::None
        } else if initializes || only_verifies || expects("UNINITIALIZED") {
            // Any later HSM is a second one, or a replacement.
            let mut early = script.before(|call| {
                call.is_api("initialize-cluster") || call.is_api("delete-hsm") || activates(call)
            });
            if early.any(|call| call.is_api("create-hsm")) {
                Self::NoHsm
            } else {
                Self::Uninitialized
            }
        } else if script.any(activates)
            || ["INITIALIZED", "PRECO", "unactivated"]
                .into_iter()
                .any(expects)
        {
            Self::Initialized
        } else if script.calls.iter().any(needs_active_cluster) || expects("ACTIVE") {
            Self::Active
        } else if script.any(|call| call.is_api("delete-cluster")) && !script.any(uses_tool) {
            Self::NoHsm
        } else {
            Self::Initialized
        }
    }
}

fn activates(call: &Call) -> bool {
    (call.tool == Some(Tool::Cli) && call.has_any(&["activate", "unactivated-admin"]))
        || (call.has_any(&["loginHSM", "changePswd"]) && call.has("PRECO"))
}

fn needs_active_cluster(call: &Call) -> bool {
    call.tool == Some(Tool::Kmu)
        || call.program() == "pkcs11-tool"
        || call.openssl_module().is_some()
        || call.has_any(&["loginHSM", "ACTIVE"])
        || call.keywords().any(|word| word.contains(r#""ACTIVE""#))
        || (call.tool.is_some()
            && (call.pin.is_some()
                || call.mentions("key")
                || call.has_any(&[
                    "login",
                    "crypto",
                    "quorum",
                    "--username",
                    "CO",
                    "CU",
                    "server",
                ])))
        || call.is_api("create-hsm")
        || call.is_api("delete-hsm")
        || (call.is_cloudhsm() && call.mentions_any(&["backup", "custom-key-store"]))
}

fn infer_era(script: &Script, phase: Phase) -> Era {
    let mentions = |parts: &[&str]| script.any(|call| call.mentions_any(parts));
    let needs_recent_release = |call: &Call| {
        call.program() == "dnf"
            || call.program().contains("pkcs11")
            || call.openssl_module().is_some()
            || ["configure-dyn", "configure-openssl-provider"].contains(&call.program())
            || (call.uses_cli()
                && (call.has_any(&["key", "crypto", "mtls", "hsm-info", "add-cluster"])
                    || call.mentions("hsm-tls")))
    };
    if script.any(Call::uses_sdk_3) {
        Era::Y2023
    } else if mentions(&[
        ".amzn2023.",
        "hsm2m.",
        "awscloudhsmcli-",
        "_u22.04",
        "_u24.04",
        "_u26.04",
    ]) {
        Era::Y2026
    } else if mentions(&[".el7.", "liquid_security_certificate"])
        || (phase == Phase::Initialized && !script.any(needs_recent_release))
    {
        Era::Y2023
    } else {
        Era::Y2026
    }
}

/// Returns two, which the key availability check needs, unless the commands imply another number.
fn infer_hsms(script: &Script) -> usize {
    let count = |operation| script.filter(|call| call.is_api(operation)).count();
    let deleted = count("delete-hsm").saturating_sub(count("create-hsm"));
    let is_in_loop = script.any(|call| call.is_api("delete-hsm") && call.repeats);
    if count("delete-cluster") > count("create-cluster") && !is_in_loop {
        return deleted.clamp(1, 3);
    }
    let addresses: BTreeSet<_> = script
        .selected()
        .iter()
        .flat_map(super::aliases::addresses)
        .collect();
    if script.any(|call| call.words == ["server", "2"]) {
        3
    } else {
        addresses.len().max(deleted).clamp(2, 3)
    }
}

/// The cluster that a runbook starts with.
pub(super) struct StartingCluster {
    base: Preset,
    pub era: Era,
    /// `None` if the user chose the preset.
    phase: Option<Phase>,
    hsms: Option<usize>,
}

impl StartingCluster {
    pub(crate) fn decide(script: &Script, document: &Document, decisions: &mut Decisions) -> Self {
        if let Some(base) = decisions.choices.preset() {
            let era = base.world(Flavour::Linux, 0).era();
            return Self {
                base,
                era,
                phase: None,
                hsms: None,
            };
        }
        let phase = Phase::ALL
            .into_iter()
            .find(|phase| decisions.chosen("cluster") == Some(phase.describe().0))
            .unwrap_or_else(|| Phase::infer(script, document));
        let (value, text) = phase.describe();
        decisions.record("cluster", value, text);
        if phase == Phase::NoHsm
            && decisions.chosen("cluster").is_none()
            && !script.any(|call| call.is_api("create-hsm"))
        {
            decisions.guesses.insert("cluster".into(), Guess::Doubtful);
        }
        let hsms = (phase == Phase::Active).then(|| {
            let chosen = decisions
                .chosen("hsms")
                .and_then(|count| count.parse().ok());
            let count = chosen.unwrap_or_else(|| infer_hsms(script));
            let text = format!("The cluster has {}.", pluralize(count, "HSM"));
            decisions.record("hsms", &count.to_string(), text);
            count
        });
        let wants_sdk_3 = matches!(decisions.chosen("client"), Some("sdk-3" | "both"));
        let is_2023 = decisions.either(
            "era",
            Some(wants_sdk_3 || infer_era(script, phase) == Era::Y2023),
            [
                "AWS and the client software are as they were in 2023, with hsm1.medium.",
                "AWS and the client software are as of 2026, with hsm2m.medium.",
            ],
        );
        if decisions.chosen("era").is_none() {
            decisions.guesses.insert("era".into(), Guess::Doubtful);
        }
        Self {
            base: match phase {
                Phase::Active => Preset::ThreeHsms,
                Phase::Initialized => Preset::Activation,
                _ if is_2023 => Preset::EmptyAccount2023,
                _ => Preset::EmptyAccount,
            },
            era: if is_2023 { Era::Y2023 } else { Era::Y2026 },
            phase: Some(phase),
            hsms,
        }
    }

    /// Builds the HSMs. Add the users before calling [`Self::finish`], which can take a backup.
    pub(super) fn world(&self, software: Software, flavour: Flavour, seed: u64) -> World {
        let mut world = self.base.world_with(software, flavour, seed);
        if let Some(count) = self.hsms {
            let cluster = world.cluster.current_mut();
            // Unlike the preset's, these addresses are in each Availability Zone's own subnet.
            let nodes = cluster
                .nodes()
                .iter()
                .zip(&SUBNETS)
                .take(count)
                .map(|(node, subnet)| {
                    let address = format!("10.0.{}.{}", subnet.third_octet, subnet.first_host);
                    Node::new(address, subnet.zone, node.hsm().clone())
                });
            *cluster = Cluster::new(cluster.id(), nodes.collect());
            client::configure(&mut world);
        }
        world
    }

    pub(super) fn finish(
        &self,
        world: &mut World,
        script: &Script,
        decisions: &mut Decisions,
    ) -> Option<()> {
        if world.era() != self.era {
            let directory = world.instance.initial_directory.clone();
            keys::upgrade_to_2026(world);
            world.instance.initial_directory = directory;
        }
        if matches!(self.phase, Some(Phase::NoHsm | Phase::Uninitialized)) {
            create_cluster(world)?;
            if self.phase == Some(Phase::Uninitialized) {
                complete_stage(world, Stage::Hsm)?;
                client::configure(world);
            }
            if !script.any(|call| call.has("modify-instance-attribute")) {
                complete_stage(world, Stage::Ports)?;
            }
        }
        if world.cluster.current().state() == ClusterState::Active {
            self.back_up(world, script, decisions)?;
        }
        if let Some(due) = world.account().and_then(Account::last_due_time) {
            world.clock = world.clock.max(due);
            world
                .cluster
                .account_mut()?
                .settle(world.clock, &world.salt);
        }
        Some(())
    }

    fn back_up(&self, world: &mut World, script: &Script, decisions: &mut Decisions) -> Option<()> {
        let is_used = script.any(|call| call.is_cloudhsm() && call.mentions("backup-id"));
        let texts = ["The cluster has a backup.", "The cluster has no backup."];
        let is_wanted = decisions.either("backup", is_used.then_some(true), texts);
        if is_wanted || decisions.chosen("backup").is_some() {
            world.ensure_account();
            let account = world.cluster.account_mut()?;
            if !is_wanted {
                account.backups = BackupList::default();
            }
            // A preset's own backup doesn't have the assumed users and keys.
            let is_outdated =
                self.phase.is_none() && decisions.guesses.values().any(|it| *it == Guess::Invented);
            account.clusters.first_mut()?.is_backed_up =
                !is_wanted || (account.backups.iter().next().is_some() && !is_outdated);
            world.settle();
        }
        Some(())
    }
}

/// Creates a cluster of the era's HSM type. The lessons' stage asks for a type that 2023 lacks.
pub(crate) fn create_cluster(world: &mut World) -> Option<()> {
    let era = world.era();
    world.cluster.account_mut()?.era = Era::Y2026;
    complete_stage(world, Stage::ThreeZoneCluster)?;
    let account = world.cluster.account_mut()?;
    account.era = era;
    account
        .hsm_type()
        .clone_into(&mut account.clusters.first_mut()?.hsm_type);
    Some(())
}

//! Stands in for three setup tasks that guides often leave to the console or describe in prose.
//! Without them, nothing after cluster creation could be tested.

use dojo_cluster::{
    client::SDK_PORT,
    cloud::ClusterState,
    service::network::{INSTANCE, REGION},
};
use dojo_lab::ReplayRunner;

use super::{StepRun, gaps::GapKind};
use crate::{Stop, invocation::file_name};

const TRUST_ANCHOR: &str = "/opt/cloudhsm/etc/customerCA.crt";

struct Chore {
    /// The chore is done only if an untested step mentions one of these, which are in lowercase.
    cues: Vec<String>,
    command: String,
    description: &'static str,
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Does whichever chores the current statement is about to depend on.
    pub(super) async fn do_chores(&mut self) -> Result<(), Stop> {
        let is_linux = self.state.is_linux();
        if !self.state.is_inferred || !is_linux || self.tool.is_some() || self.is_continuing() {
            return Ok(());
        }
        for chore in self.chores() {
            let mut gaps = self.state.ledger.gaps().iter();
            let gap = gaps.rfind(|gap| {
                let source = gap.source.to_lowercase();
                matches!(gap.kind, GapKind::Program | GapKind::Tolerated)
                    && chore.cues.iter().any(|cue| source.contains(cue))
            });
            let Some(line) = gap.map(|it| it.line) else {
                continue;
            };
            if !self.state.chores.insert(chore.description) {
                continue;
            }
            self.enter(&chore.command, &chore.command).await?;
            self.outcome.note(&format!(
                "The rehearsal {}, assuming that line {line} does.",
                chore.description
            ));
        }
        Ok(())
    }

    fn chores(&self) -> Vec<Chore> {
        let lab = &self.state.lab;
        let cluster = lab.world().cluster.current();
        let exists = |path: &str| self.state.has_file(path);
        let mut chores = Vec::new();
        for call in &self.trace.preview {
            if cluster.state() == ClusterState::Uninitialized
                && call.has("-req")
                && let Some(path) = call
                    .option("-in")
                    .filter(|path| !exists(path) && !path.contains(['$', '\'']))
            {
                chores.push(Chore {
                    cues: vec![file_name(path).to_lowercase(), "csr".to_owned()],
                    command: format!(
                        "aws cloudhsmv2 describe-clusters --region {REGION} --filters clusterIds={} \
                         --output text --query 'Clusters[0].Certificates.ClusterCsr' > '{path}'",
                        cluster.id()
                    ),
                    description: "downloaded the cluster's CSR",
                });
            }
            let connects =
                call.is_cloudhsm() || call.is_script() || ["nc", "ncat"].contains(&call.program());
            if call.program() == "aws" || !connects {
                continue;
            }
            if !exists(TRUST_ANCHOR) && exists("customerCA.crt") {
                chores.push(Chore {
                    cues: vec![file_name(TRUST_ANCHOR).to_lowercase()],
                    command: format!("sudo cp customerCA.crt {TRUST_ANCHOR}"),
                    description: "installed the issuing certificate",
                });
            }
            if !cluster.allows_port(SDK_PORT)
                && let Some((account, record)) =
                    lab.world().account().zip(lab.world().record_of(cluster))
            {
                chores.push(Chore {
                    cues: vec!["security group".to_owned()],
                    command: format!(
                        "aws ec2 modify-instance-attribute --region {REGION} --instance-id {INSTANCE} \
                         --groups {} {}",
                        account.instance_groups.join(" "),
                        record.security_group
                    ),
                    description: "attached the cluster's security group",
                });
            }
        }
        chores
    }
}

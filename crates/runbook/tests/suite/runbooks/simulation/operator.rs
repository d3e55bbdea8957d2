//! A literal reader, who stops at the first failure unless the runbook names a remedy.

use dojo_runbook::{Entry, Runbook, RunbookStep, Terminal, Values};
use dojo_world::World;

use crate::{
    runbooks::{LabTerminals, new_reader},
    support::runbook::{Reader, Terminals, starting_point},
};

pub(super) const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";

/// The part that a reader has to follow even after stopping.
const WAY_BACK: &str = "Return the client to production";

const SIGN_TOKEN: &str = r#"jq -r .token token.json | base64 -d > token.bin
for name in admin deputy; do
  signature=$(openssl pkeyutl -sign -inkey $name.key -pkeyopt digest:sha256 -in token.bin | base64 -w0)
  jq --arg name $name --arg signature $signature \
    '.signatures += [{username: $name, role: "admin", signature: $signature}]' token.json > signed.json
  mv signed.json token.json
done"#;

#[derive(Clone)]
pub(super) struct Operator {
    pub reader: Reader<LabTerminals>,
    /// What the last runbook said to keep.
    pub kept: String,
    /// The values that don't depend on an earlier step.
    known_values: Values,
}

/// The step that a reader couldn't get past.
#[derive(Debug)]
pub(super) struct Stopped {
    pub step: String,
    pub output: String,
    advice: String,
}

impl Operator {
    pub(super) fn new() -> Self {
        let runbook = super::find("mutual-tls");
        let mut reader = new_reader(&runbook);
        reader.perform(runbook.steps().next().unwrap()).unwrap();
        // RSA keys take much longer to generate.
        reader.typo = Some(("rsa:4096", "ec -pkeyopt ec_paramgen_curve:P-256"));
        let mut known_values = starting_point("upgrade-client").1;
        known_values.extend(reader.values.clone());
        known_values.extend(starting_point("recover-in-another-region").1);
        known_values.insert("KEY_OWNER".into(), "billing".into());

        let mut operator = Self {
            reader,
            kept: String::new(),
            known_values,
        };
        let id = operator.world().cluster.current().id().to_owned();
        operator.run(&format!("production={id}"));
        operator
    }

    pub(super) fn world(&self) -> &World {
        self.reader.terminals.lab.world()
    }

    /// Runs lines that have to succeed.
    pub(super) fn run(&mut self, lines: &str) {
        for line in lines.lines() {
            let output = self.reader.type_lines(line);
            assert!(!self.has_failed(&output), "{line}: {output}");
        }
    }

    fn has_failed(&self, output: &str) -> bool {
        let LabTerminals { lab, current, .. } = &self.reader.terminals;
        lab.session(*current).unwrap().has_failed()
            || output.contains("\"error_code\": 1")
            || output.contains("error occurred")
    }

    pub(super) fn cli(&mut self, user: &str, command: &str) {
        let role = if user == "admin" {
            "admin"
        } else {
            "crypto-user"
        };
        let password = self.reader.password_of(user);
        self.run(&format!(
            "CLOUDHSM_ROLE={role} CLOUDHSM_PIN={user}:{password} {CLI} {command}"
        ));
    }

    pub(super) fn configure(&mut self, cluster: &str, region: &str) {
        self.run(&format!(
            "sudo /opt/cloudhsm/bin/configure-cli --cluster-id {cluster} --region {region}"
        ));
    }

    pub(super) fn install_old_client(&mut self) {
        self.run(&format!(
            "sudo dnf -y install {}",
            self.known_values["OLD_URL"]
        ));
    }

    pub(super) fn force_backup(&mut self) {
        self.run(
            "extra=$(aws cloudhsmv2 create-hsm --cluster-id $production \
                 --availability-zone us-west-2a --output text --query Hsm.HsmId)
             sleep 400
             aws cloudhsmv2 delete-hsm --cluster-id $production --hsm-id $extra
             sleep 200",
        );
    }

    /// Restores the production backup that `query` selects. The new cluster's ID is in `$clone`.
    pub(super) fn restore(&mut self, query: &str, hsms: usize) {
        self.run(&format!(
            "backup=$(aws cloudhsmv2 describe-backups --filters clusterIds=$production \
                 --sort-ascending --output text --query '{query}.BackupId')
             clone=$(aws cloudhsmv2 create-cluster --source-backup-id $backup --mode FIPS \
                 --hsm-type hsm2m.medium --subnet-ids subnet-fd54af9b --output text \
                 --query Cluster.ClusterId)
             sleep 300
             for i in $(seq {hsms}); do aws cloudhsmv2 create-hsm --cluster-id $clone \
                 --availability-zone us-west-2a > /dev/null; done
             sleep 400
             aws ec2 authorize-security-group-ingress --protocol tcp --port 2223-2225 --output text \
                 --cidr 10.0.0.10/32 --group-id $(aws cloudhsmv2 describe-clusters \
                 --filters clusterIds=$clone --output text --query Clusters[0].SecurityGroup)"
        ));
    }

    pub(super) fn follow(&mut self, runbook: &Runbook) -> Result<(), Stopped> {
        match self.follow_once(runbook) {
            Err(stopped)
                if stopped
                    .advice
                    .contains("rebuild the standby from a newer backup") =>
            {
                self.force_backup();
                self.follow_once(runbook)
            }
            Err(stopped)
                if stopped.advice.contains("clean up and test a newer backup")
                    && stopped.output.contains("HSM is disconnected") =>
            {
                self.follow_part(runbook, "Clean up");
                self.run("sleep 900");
                self.force_backup();
                self.follow_once(runbook)
            }
            result => result,
        }
    }

    fn follow_once(&mut self, runbook: &Runbook) -> Result<(), Stopped> {
        self.reader.values.clone_from(&self.known_values);
        if runbook.id == "upgrade-client" {
            self.reader
                .values
                .insert("HEALTH_CHECK".into(), "~/sign-report.sh".into());
        }
        let mut must_return = false;
        if runbook.id == super::RECOVER && self.reader.mfa_users.contains("admin") {
            self.reader
                .values
                .insert("ADMIN_NAME".into(), "deputy".into());
        }
        let count = self.world().account().unwrap().clusters[0]
            .cluster
            .nodes()
            .len();
        self.reader
            .values
            .insert("HSM_COUNT".into(), count.to_string());

        let usual_parts = runbook.parts.iter().filter(|part| part.condition.is_none());
        for step in usual_parts
            .flat_map(|part| &part.steps)
            .filter(|step| step.id != "connect")
        {
            must_return |= step
                .text
                .as_ref()
                .is_some_and(|text| text.contains(WAY_BACK));
            let result = self
                .perform(step)
                .or_else(|stopped| self.remedy(step, stopped));
            if result.is_err() && must_return {
                self.follow_part(runbook, WAY_BACK);
            }
            result?;
        }
        Ok(())
    }

    pub(super) fn follow_part(&mut self, runbook: &Runbook, title: &str) {
        let part = runbook
            .parts
            .iter()
            .find(|part| part.title.as_deref() == Some(title));
        for step in &part.unwrap().steps {
            self.perform(step).unwrap();
        }
    }

    fn perform(&mut self, step: &RunbookStep) -> Result<(), Stopped> {
        let is_judged = step.expected.is_some() || step.entries.is_empty();
        match self.reader.perform(step) {
            Ok(output) if is_judged || !self.has_failed(&output) => {
                if step.id == "check-secrets" {
                    self.kept = output;
                }
                Ok(())
            }
            Ok(output) | Err(output) => Err(Stopped {
                step: step.id.clone(),
                output,
                advice: step.on_failure.clone().unwrap_or_default(),
            }),
        }
    }

    /// Does what the step says to do after a failure in a healthy cluster, and tries again.
    fn remedy(&mut self, step: &RunbookStep, stopped: Stopped) -> Result<(), Stopped> {
        let says = |advice| stopped.advice.contains(advice);
        let mut step = step.clone();
        let passwords = self.reader.new_passwords.clone();
        // An admin has no keys, but may have a file from an earlier runbook.
        let leftover = ["admin.keys", "deputy.keys"].into_iter().find(|file| {
            stopped
                .output
                .contains(&format!(r#"{{"outdated":"{file}"}}"#))
        });
        if let Some(file) = leftover.filter(|_| says("remove the file if they have none")) {
            self.run(&format!("rm {file}"));
        } else if says("If `mtls` already exists") {
            self.run("mv mtls mtls-old");
        } else if says("If the directory already exists, choose a new one") {
            self.reader
                .values
                .insert("CA_DIRECTORY".into(), "second CA".into());
        } else if says("enter the one from that time") {
            self.reader.new_passwords.clear();
        } else if says("--approval token.json") {
            if stopped.output.ends_with("aws-cloudhsm > ") {
                self.reader.terminals.enter("quit");
            }
            let index = append_to(&mut step, "cluster mtls", "--approval token.json");
            let approval = [
                Entry::Command(
                    "quorum token-sign generate --service cluster --token token.json".into(),
                ),
                Entry::Switch(Terminal::New),
                Entry::Command(SIGN_TOKEN.into()),
                Entry::Switch(Terminal::First),
            ];
            step.entries.splice(index..index, approval);
        } else {
            return Err(stopped);
        }
        let result = self.perform(&step);
        self.reader.new_passwords = passwords;
        result
    }
}

/// Adds `options` to the first command that contains `text`, and returns that entry's index.
fn append_to(step: &mut RunbookStep, text: &str, options: &str) -> usize {
    for (index, entry) in step.entries.iter_mut().enumerate() {
        if let Entry::Command(command) = entry
            && command.contains(text)
        {
            *command = format!("{command} {options}");
            return index;
        }
    }
    panic!("{} doesn't run {text}", step.id);
}

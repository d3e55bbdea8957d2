//! Activation drills. The HSM has a different IP address each time, and one problem keeps the
//! usual procedure from working.

use dojo_cluster::service::network::{DEFAULT_GROUP, INSTANCE};
use dojo_lesson::{
    Block, CertificateProblem, Change, ConditionalText, Fact, Goal, Inline, Lesson, Milestone,
    Quantifier, Step, WorldChange,
};

use super::{
    DrillId, Level,
    cmu::START_CMU,
    template::{self, Drill, REPAIR_STEP, hint, initial_change, not, paragraph},
};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";

/// These two passwords must match the templates.
const TEMPORARY_PASSWORD: &str = "Smoke-Test-1";
const DEMONSTRATED_PASSWORD: &str = "Kiyomizu7";

pub(super) fn lesson(template: Lesson, id: DrillId) -> Lesson {
    let Some(step) = template.step(REPAIR_STEP).cloned() else {
        return template;
    };
    template::fill(template, id, &ActivationDrill::generate(id, step))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Problem {
    StaleAddress,
    WrongCertificate,
    MissingGroup,
    AlreadyActive,
}

impl Problem {
    const ALL: [Self; 4] = [
        Self::StaleAddress,
        Self::WrongCertificate,
        Self::MissingGroup,
        Self::AlreadyActive,
    ];

    const fn where_to_look(self) -> &'static str {
        match self {
            Self::StaleAddress | Self::MissingGroup => {
                "The tool can't reach the HSM. Run `aws cloudhsmv2 describe-clusters`. Compare \
                 `EniIp` with the ticket, and `SecurityGroup` with the groups in \
                 `aws ec2 describe-instances`."
            }
            Self::WrongCertificate => {
                "The HSM responds, but the tool doesn't trust it. Compare \
                 `/opt/cloudhsm/etc/customerCA.crt` with the certificate in the ticket."
            }
            Self::AlreadyActive => {
                "List the users before you try another password. What kind of user is `admin`?"
            }
        }
    }
}

struct ActivationDrill {
    uses_cli: bool,
    problem: Problem,
    address: String,
    /// The IP address in the ticket and in the tool's configuration.
    recorded_address: String,
    /// The template's step. Its solution is the usual procedure.
    step: Step,
}

impl ActivationDrill {
    fn generate(id: DrillId, step: Step) -> Self {
        let mut prng = id.prng();
        let problem = prng.choose(&Problem::ALL);
        // The range leaves out the guided lessons' 10.0.1.12.
        let mut draw_address = || format!("10.0.1.{}", 20 + prng.roll(230));
        let address = draw_address();
        let mut recorded_address = address.clone();
        while problem == Problem::StaleAddress && recorded_address == address {
            recorded_address = draw_address();
        }
        Self {
            uses_cli: id.level == Some(Level::CliActivation),
            problem,
            address,
            recorded_address,
            step,
        }
    }

    fn configure(&self, address: &str) -> String {
        if self.uses_cli {
            format!("sudo /opt/cloudhsm/bin/configure-cli -a {address}")
        } else {
            format!("sudo /opt/cloudhsm/bin/configure --cmu {address}")
        }
    }

    /// Returns what the provisioning script ran to activate the cluster.
    fn earlier_activation(&self) -> Vec<String> {
        if self.uses_cli {
            return vec![
                format!("{CLI} cluster activate"),
                TEMPORARY_PASSWORD.to_owned(),
                TEMPORARY_PASSWORD.to_owned(),
            ];
        }
        vec![
            START_CMU.to_owned(),
            "loginHSM PRECO admin password".to_owned(),
            format!("changePswd PRECO admin {TEMPORARY_PASSWORD}"),
            "y".to_owned(),
            "quit".to_owned(),
        ]
    }

    /// Returns the input that replaces the temporary password and then tests the new one.
    fn password_change(&self) -> Vec<String> {
        let lines: &[&str] = if self.uses_cli {
            let log_in = "login --username admin --role admin";
            &[
                &format!("{CLI} interactive"),
                log_in,
                TEMPORARY_PASSWORD,
                "user change-password --username admin --role admin",
                DEMONSTRATED_PASSWORD,
                DEMONSTRATED_PASSWORD,
                "logout",
                log_in,
                DEMONSTRATED_PASSWORD,
            ]
        } else {
            &[
                START_CMU,
                &format!("loginHSM CO admin {TEMPORARY_PASSWORD}"),
                &format!("changePswd CO admin {DEMONSTRATED_PASSWORD}"),
                "y",
                "logoutHSM",
                &format!("loginHSM CO admin {DEMONSTRATED_PASSWORD}"),
            ]
        };
        lines.iter().map(|line| (*line).to_owned()).collect()
    }

    fn fix(&self) -> Vec<String> {
        let command = match self.problem {
            Problem::StaleAddress => self.configure(&self.address),
            Problem::WrongCertificate => {
                "sudo cp /home/ec2-user/customerCA.crt /opt/cloudhsm/etc/".to_owned()
            }
            Problem::MissingGroup => attach_default_group() + " {group}",
            Problem::AlreadyActive => return self.password_change(),
        };
        vec![command]
    }

    /// Returns a condition that's met until the problem is fixed.
    fn unresolved(&self) -> Goal {
        match self.problem {
            Problem::StaleAddress | Problem::WrongCertificate if self.uses_cli => {
                not(Fact::CliConfigured)
            }
            Problem::StaleAddress => not(Fact::Configured),
            Problem::WrongCertificate => not(Fact::CertificateInstalled),
            Problem::MissingGroup => not(Fact::Milestone(Milestone::PortsOpen)),
            Problem::AlreadyActive => Goal::Fact(Fact::PasswordIs {
                name: "admin".to_owned(),
                password: TEMPORARY_PASSWORD.to_owned(),
                on: Quantifier::Somewhere,
            }),
        }
    }

    fn finding(&self) -> String {
        match self.problem {
            Problem::StaleAddress => format!(
                "The ticket and the configuration had a stale IP address, {}. The HSM is \
                 at {}.",
                self.recorded_address, self.address
            ),
            Problem::WrongCertificate => {
                "`/opt/cloudhsm/etc/customerCA.crt` wasn't this cluster's CA certificate."
                    .to_owned()
            }
            Problem::MissingGroup => {
                "The client instance wasn't in the cluster's security group.".to_owned()
            }
            Problem::AlreadyActive => {
                "The provisioning script had already activated the cluster, so `admin` had the \
                 temporary password."
                    .to_owned()
            }
        }
    }
}

/// Returns the command that leaves the client instance in only its default security group.
fn attach_default_group() -> String {
    format!("aws ec2 modify-instance-attribute --instance-id {INSTANCE} --groups {DEFAULT_GROUP}")
}

impl Drill for ActivationDrill {
    fn changes(&self) -> Vec<Change> {
        let mut changes = vec![WorldChange::MoveHsm(self.address.clone())];
        if self.uses_cli {
            changes.push(WorldChange::UseCurrentVersions);
        } else {
            let configure_daemon = format!(
                "sudo /opt/cloudhsm/bin/configure -a {}",
                self.recorded_address
            );
            changes.extend([
                WorldChange::GrantRole,
                WorldChange::RunLines(vec![configure_daemon]),
            ]);
        }
        changes.extend([
            WorldChange::SetConfiguredHsms(vec![self.recorded_address.clone()]),
            WorldChange::RunLines(vec!["cp /opt/cloudhsm/etc/customerCA.crt .".to_owned()]),
        ]);
        changes.extend(match self.problem {
            Problem::StaleAddress => None,
            Problem::WrongCertificate => {
                Some(WorldChange::BreakCertificate(CertificateProblem::Foreign))
            }
            Problem::MissingGroup => Some(WorldChange::RunLines(vec![attach_default_group()])),
            Problem::AlreadyActive => Some(WorldChange::RunLines(self.earlier_activation())),
        });
        changes.into_iter().map(initial_change).collect()
    }

    fn ticket(&self) -> Block {
        Block::Code(format!(
            "HSM                 {}\n\
             CA certificate      ~/customerCA.crt\n\
             Temporary password  {TEMPORARY_PASSWORD}",
            self.recorded_address
        ))
    }

    fn hints(&self) -> Vec<ConditionalText> {
        // Several lines move into a tool and answer its prompts, so they can't be pasted together.
        let fix = match &self.fix()[..] {
            [command] => vec![
                paragraph("In the shell, run:"),
                Block::Code(command.clone()),
            ],
            lines => vec![
                paragraph("Starting in the shell, enter these one at a time:"),
                Block::NumberedList {
                    start: 1,
                    items: (lines.iter().cloned().map(|line| vec![Inline::Code(line)])).collect(),
                },
            ],
        };
        let mut hints: Vec<_> = [
            vec![paragraph(self.problem.where_to_look())],
            vec![paragraph(&self.finding())],
            fix,
        ]
        .map(|blocks| hint(self.unresolved(), blocks))
        .into();
        if self.problem != Problem::AlreadyActive {
            hints.extend(self.step.hints.last().cloned());
        }
        hints
    }

    fn solution(&self) -> Vec<String> {
        let mut lines = self.fix();
        if self.problem != Problem::AlreadyActive {
            lines.extend(self.step.solution.iter().cloned());
        }
        lines
    }

    fn goal(&self) -> Goal {
        self.step.goal.clone()
    }

    fn findings(&self) -> Vec<String> {
        vec![self.finding()]
    }
}

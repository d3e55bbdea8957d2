//! The shell variables that replace the simulator's made-up values in a runbook.

use dojo_cluster::service::network::{DEFAULT_GROUP, INSTANCE, SUBNETS, ZONES};

use crate::host::{Flavour, KEY_FILE, LINUX_ADDRESS, WINDOWS_ADDRESS};

/// A value that differs in the reader's own AWS account.
#[derive(Debug, PartialEq, Eq)]
pub struct Variable {
    /// The shell variable's name, such as `HSM_IP`.
    pub name: &'static str,
    /// What to set the variable to.
    pub description: &'static str,
    /// The text in a lesson's solution that the variable replaces.
    replaces: &'static [&'static str],
    /// Whether the value can be several arguments, in which case it's used without quotes.
    is_list: bool,
}

pub(super) static VARIABLES: [Variable; 17] = [
    Variable::new(
        "SSH_KEY_FILE",
        "path to the instance's private key",
        &[KEY_FILE],
    ),
    Variable::new(
        "CLIENT_IP",
        "client instance's IP address",
        &[LINUX_ADDRESS, WINDOWS_ADDRESS],
    ),
    Variable::new("MODE", "FIPS or NON_FIPS", &["FIPS"]),
    Variable::new("SUBNET_1", "first private subnet's ID", &[SUBNETS[0].id]),
    Variable::new("SUBNET_2", "second private subnet's ID", &[SUBNETS[1].id]),
    Variable::new(
        "CLUSTER_ID",
        "cluster ID",
        &["{cluster}", "{original cluster}"],
    ),
    Variable::new("ZONE_1", "first subnet's Availability Zone", &[ZONES[0]]),
    Variable::new("ZONE_2", "second subnet's Availability Zone", &[ZONES[1]]),
    Variable::new("INSTANCE_ID", "client instance's ID", &[INSTANCE]),
    Variable {
        is_list: true,
        ..Variable::new(
            "INSTANCE_GROUPS",
            "IDs of the instance's other security groups, separated by spaces",
            &[DEFAULT_GROUP],
        )
    },
    Variable::new(
        "CLUSTER_GROUP",
        "ID of the cluster's security group",
        &["{group}", "{original group}"],
    ),
    Variable::new(
        "HSM_IP",
        "HSM's IP address",
        &["{address}", "{original address}", "10.0.1.12"],
    ),
    Variable::new("BACKUP_ID", "newest backup's ID", &["{backup}"]),
    Variable::new("OTHER_REGION", "Region for backup copies", &["us-east-1"]),
    Variable::new(
        "TEST_CLUSTER_ID",
        "test cluster's ID",
        &["{restored cluster}"],
    ),
    Variable::new(
        "TEST_CLUSTER_GROUP",
        "ID of the test cluster's security group",
        &["{restored group}"],
    ),
    Variable::new(
        "TEST_HSM_IP",
        "test HSM's IP address",
        &["{restored address}"],
    ),
];

impl Variable {
    const fn new(
        name: &'static str,
        description: &'static str,
        replaces: &'static [&'static str],
    ) -> Self {
        Self {
            name,
            description,
            replaces,
            is_list: false,
        }
    }

    /// Returns the command that sets the variable, with its description as a placeholder.
    pub fn assignment(&self, flavour: Flavour) -> String {
        let Self {
            name, description, ..
        } = self;
        match flavour {
            Flavour::Linux => format!("{name}=\"<{description}>\""),
            Flavour::Windows => format!("set \"{name}=<{description}>\""),
        }
    }

    pub(super) fn is_in(&self, line: &str) -> bool {
        self.replaces.iter().any(|value| line.contains(value))
    }

    fn reference(&self, flavour: Flavour) -> String {
        match flavour {
            Flavour::Linux if self.is_list => format!("${}", self.name),
            Flavour::Linux => format!("\"${}\"", self.name),
            Flavour::Windows => format!("%{}%", self.name),
        }
    }
}

pub(super) fn insert_variables(command: &str, flavour: Flavour) -> String {
    let mut command = command.replace("{@deputy}", "deputy");
    for variable in &VARIABLES {
        for value in variable.replaces {
            command = command.replace(value, &variable.reference(flavour));
        }
    }
    command
}

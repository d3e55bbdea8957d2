//! Describes each sandbox preset: what it's for, and who can log in.

use dojo_world::Preset;

/// A user that the learner can log in as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Credentials {
    /// The username.
    pub name: &'static str,
    /// The user type as CMU's `loginHSM` command takes it, such as `CO`.
    pub user_type: &'static str,
    /// The password that the user starts with.
    pub password: &'static str,
}

const fn user(user_type: &'static str, name: &'static str, password: &'static str) -> Credentials {
    Credentials {
        name,
        user_type,
        password,
    }
}

const ADMIN: Credentials = user("CO", "admin", "co12345");

/// Says what the learner can practice in `preset`. Unlike [`Preset::summary`], it leaves out the
/// passwords, which [`credentials`] lists.
pub const fn purpose(preset: Preset) -> &'static str {
    match preset {
        Preset::EmptyAccount => {
            "Create a cluster with the AWS CLI, then activate it with CloudHSM CLI."
        }
        Preset::EmptyAccount2023 => {
            "Follow a runbook from May 2023, and activate the cluster with CMU or CloudHSM CLI."
        }
        Preset::NewClient => {
            "Point the client at the HSM (10.0.1.12), give it the customerCA.crt file from your \
             home directory, and then activate the cluster."
        }
        Preset::Activation => {
            "Start where AWS's activation guide does, with an initialized cluster and a configured \
             client."
        }
        Preset::Single => "Create users and change passwords on an active cluster.",
        Preset::ThreeHsms => {
            "See how each command reaches every HSM, and what happens if one fails."
        }
        Preset::OutOfSync => "Find out how the users on three HSMs differ, and repair them.",
        Preset::Quorum => "Set up quorum authentication for six crypto officers on two HSMs.",
        Preset::OldCluster => {
            "Work with a primary crypto officer (PCO) and a limit of 20 failed login attempts."
        }
        Preset::Big => "Try your commands on 28 HSMs with 1,024 users each.",
        Preset::ActiveCluster => {
            "Generate the first keys on two hsm2m.medium HSMs, in an AWS account as of 2026."
        }
        Preset::RecommendedCluster => "Lose one of three HSMs, and see what keeps working.",
        Preset::NonFipsCluster => "Try algorithms that FIPS mode rejects, such as Ed25519.",
        Preset::Keys => "Explore the keys on two HSMs with CMU, KMU, and CloudHSM CLI.",
    }
}

/// Lists the users that `preset` starts with. The list is empty until a cluster is active.
pub fn credentials(preset: Preset) -> Vec<Credentials> {
    match preset {
        Preset::EmptyAccount
        | Preset::EmptyAccount2023
        | Preset::NewClient
        | Preset::Activation => Vec::new(),
        Preset::Single | Preset::ThreeHsms | Preset::OldCluster | Preset::Big => vec![ADMIN],
        Preset::OutOfSync => vec![
            ADMIN,
            user("CO", "example_officer", "password1"),
            user("CU", "example_user", "password1"),
        ],
        Preset::Quorum => vec![
            ADMIN,
            user("CO", "officer1", "password1"),
            user("CO", "officer2", "password2"),
            user("CO", "officer3", "password3"),
            user("CO", "officer4", "password4"),
            user("CO", "officer5", "password5"),
        ],
        Preset::RecommendedCluster => {
            let mut users = credentials(Preset::ActiveCluster);
            users.push(user("CO", "deputy", "password1"));
            users
        }
        Preset::ActiveCluster | Preset::NonFipsCluster | Preset::Keys => vec![
            ADMIN,
            user("CU", "alice", "password1"),
            user("CU", "bob", "password1"),
            user("CU", "carol", "password1"),
        ],
    }
}

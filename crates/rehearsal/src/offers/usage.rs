//! Works out what a placeholder stands for from its position in a parsed command.

use crate::{invocation::Invocation, placeholders::names_secret};

/// What a placeholder's position implies about its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// A value that only a program outside the lab receives.
    Unused,
    Password,
    User,
    Admin,
    File,
    Label,
    ClientIp,
    SshKey,
    HsmIp,
    ClusterId,
    HsmId,
    CustomStoreId,
    HsmType,
    BackupId,
    Subnet,
    Zone,
    Region,
    VpcId,
    InstanceId,
    KeyReference,
    KeyHandle,
    WrappingKeyHandle,
}

impl Role {
    /// Returns what a placeholder with this role might be called, which [`super::Offer`] looks up.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Unused => "unused",
            Self::Password => "password",
            Self::User => "user",
            Self::Admin => "admin",
            Self::File => "file",
            Self::Label => "label",
            Self::ClientIp => "client IP",
            Self::SshKey => "SSH key",
            Self::HsmIp => "HSM IP",
            Self::ClusterId => "cluster ID",
            Self::HsmId => "HSM ID",
            Self::CustomStoreId => "custom store ID",
            Self::HsmType => "HSM type",
            Self::BackupId => "backup ID",
            Self::Subnet => "subnet",
            Self::Zone => "zone",
            Self::Region => "Region",
            Self::VpcId => "VPC ID",
            Self::InstanceId => "instance ID",
            Self::KeyReference => "key reference",
            Self::KeyHandle => "key handle",
            Self::WrappingKeyHandle => "wrapping key handle",
        }
    }
}

/// Returns the role of each word of `invocation`.
pub(crate) fn roles(invocation: &Invocation, is_for_tool: bool) -> Vec<Option<Role>> {
    let is_used = is_for_tool || invocation.is_simulated();
    let is_admin_login = invocation.has_any(&["login", "loginHSM"])
        && invocation.has_any(&["admin", "CO", "PRECO", "PCO"]);
    let program = if invocation.has("loginHSM") {
        "loginHSM"
    } else {
        invocation.program()
    };
    let mut option = "";
    let mut roles = Vec::new();
    for (index, word) in invocation.words.iter().enumerate() {
        let name = word.rsplit_once('=').map_or(option, |(name, _)| name);
        let role = if word.starts_with("pass:") || names_secret(name) && !word.starts_with("file:")
        {
            Some(Role::Password)
        } else if !is_used {
            Some(Role::Unused)
        } else if word.starts_with("file://") || word.starts_with("fileb://") {
            Some(Role::File)
        } else if ["ssh", "scp"].contains(&program) && word.starts_with("ec2-user@") {
            Some(Role::ClientIp)
        } else if name.is_empty() {
            operand_role(program, index)
        } else {
            option_role(program, name, is_for_tool)
        };
        roles.push(role.map(|role| {
            if role == Role::User && is_admin_login {
                Role::Admin
            } else {
                role
            }
        }));
        if word.starts_with('-') && !word.contains('=') {
            option = word;
        } else if !["--subnet-ids", "-a"].contains(&option) {
            option = "";
        }
    }
    roles
}

fn operand_role(program: &str, index: usize) -> Option<Role> {
    Some(match (program, index) {
        ("loginHSM" | "createUser" | "changePswd", 3) => Role::Password,
        ("loginHSM" | "createUser" | "changePswd" | "deleteUser" | "registerQuorumPubKey", 2) => {
            Role::User
        }
        ("registerQuorumPubKey", 3..) | ("mkdir" | "touch", 1..) => Role::File,
        ("getKeyInfo" | "shareKey" | "getAttribute" | "setAttribute", 1) => Role::KeyHandle,
        _ => return None,
    })
}

fn option_role(program: &str, option: &str, is_for_tool: bool) -> Option<Role> {
    Some(match (program, option) {
        ("loginHSM" | "pkcs11-tool", "-p") => Role::Password,
        ("loginHSM", "-s") | (_, "--username") => Role::User,
        ("ssh" | "scp", "-i") => Role::SshKey,
        (_, "-a" | "--cmu") if program.starts_with("configure") => Role::HsmIp,
        (_, "--eni-ip") => Role::HsmIp,
        (_, "--cluster-id" | "--cloud-hsm-cluster-id" | "clusterIds") => Role::ClusterId,
        (_, "--hsm-id") => Role::HsmId,
        (_, "--custom-key-store-id") => Role::CustomStoreId,
        (_, "--hsm-type") => Role::HsmType,
        (_, "--backup-id" | "--source-backup-id" | "backupIds") => Role::BackupId,
        (_, "--subnet-ids" | "--subnet-id") => Role::Subnet,
        (_, "--availability-zone") => Role::Zone,
        (_, "--region") => Role::Region,
        (_, "--vpc-id") => Role::VpcId,
        (_, "--instance-id" | "--instance-ids") => Role::InstanceId,
        (_, "key-reference" | "--key-reference") => Role::KeyReference,
        (_, "-k" | "-o") if is_for_tool => Role::KeyHandle,
        (_, "-w") if is_for_tool => Role::WrappingKeyHandle,
        (_, "-l" | "-id") if is_for_tool => Role::Label,
        (_, "-f") if is_for_tool => Role::File,
        (_, "-out" | "-keyout" | "--path") => Role::File,
        (_, "--description" | "--custom-key-store-name" | "--group-name") => Role::Label,
        _ if option.ends_with("label") || option.starts_with("Key") || option.ends_with("/CN") => {
            Role::Label
        }
        _ => return None,
    })
}

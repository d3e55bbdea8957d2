//! Works out what a placeholder stands for from its position in a parsed command.

use dojo_cluster::{hsm::Class, service::network::INSTANCE};
use dojo_world::KEY_FILE;

use super::Resource;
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
    /// One of the lab's own resources.
    Lab(Resource),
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
            Some(Role::Lab(Resource::ClientAddress))
        } else if name.is_empty() {
            operand_role(program, index)
        } else {
            option_role(program, name, is_for_tool)
        };
        roles.push(match role {
            Some(Role::User) if is_admin_login => Some(Role::Admin),
            role => role,
        });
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
        ("getKeyInfo" | "shareKey" | "getAttribute" | "setAttribute", 1) => {
            Role::Lab(Resource::KeyHandle(None))
        }
        _ => return None,
    })
}

fn option_role(program: &str, option: &str, is_for_tool: bool) -> Option<Role> {
    Some(match (program, option) {
        ("loginHSM" | "pkcs11-tool", "-p") => Role::Password,
        ("loginHSM", "-s") | (_, "--username") => Role::User,
        ("ssh" | "scp", "-i") => Role::Lab(Resource::Fixed(KEY_FILE)),
        (_, "-a" | "--cmu") if program.starts_with("configure") => Role::Lab(Resource::HsmAddress),
        (_, "--eni-ip") => Role::Lab(Resource::HsmAddress),
        (_, "--cluster-id" | "--cloud-hsm-cluster-id" | "clusterIds") => {
            Role::Lab(Resource::Cluster)
        }
        (_, "--hsm-id") => Role::Lab(Resource::HsmId),
        (_, "--custom-key-store-id") => Role::Lab(Resource::KeyStore),
        (_, "--hsm-type") => Role::Lab(Resource::HsmType),
        (_, "--backup-id" | "--source-backup-id" | "backupIds") => Role::Lab(Resource::Backup),
        (_, "--subnet-ids" | "--subnet-id") => Role::Lab(Resource::Subnet),
        (_, "--availability-zone") => Role::Lab(Resource::Zone),
        (_, "--region") => Role::Lab(Resource::Region),
        (_, "--vpc-id") => Role::Lab(Resource::Vpc),
        (_, "--instance-id" | "--instance-ids") => Role::Lab(Resource::Fixed(INSTANCE)),
        (_, "key-reference" | "--key-reference") => Role::Lab(Resource::KeyReference(None)),
        (_, "-k" | "-o") if is_for_tool => Role::Lab(Resource::KeyHandle(None)),
        (_, "-w") if is_for_tool => Role::Lab(Resource::KeyHandle(Some(Class::Secret))),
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

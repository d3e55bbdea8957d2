//! Works out what a placeholder stands for from its position in a parsed command.

use crate::{invocation::Invocation, placeholders::names_secret};

/// The role of a value that only a program outside the lab receives.
pub(crate) const UNUSED: &str = "unused";
pub(crate) const PASSWORD: &str = "password";

/// Returns the role of each word of `invocation`, as a name that [`super::Offer`] understands.
pub(crate) fn roles(invocation: &Invocation, is_for_tool: bool) -> Vec<Option<&'static str>> {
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
            Some(PASSWORD)
        } else if !is_used {
            Some(UNUSED)
        } else if word.starts_with("file://") || word.starts_with("fileb://") {
            Some("file")
        } else if ["ssh", "scp"].contains(&program) && word.starts_with("ec2-user@") {
            Some("client IP")
        } else if name.is_empty() {
            operand_role(program, index)
        } else {
            option_role(program, name, is_for_tool)
        };
        roles.push(role.map(|role| {
            if role == "user" && is_admin_login {
                "admin"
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

fn operand_role(program: &str, index: usize) -> Option<&'static str> {
    Some(match (program, index) {
        ("loginHSM" | "createUser" | "changePswd", 3) => PASSWORD,
        ("loginHSM" | "createUser" | "changePswd" | "deleteUser" | "registerQuorumPubKey", 2) => {
            "user"
        }
        ("registerQuorumPubKey", 3..) | ("mkdir" | "touch", 1..) => "file",
        ("getKeyInfo" | "shareKey" | "getAttribute" | "setAttribute", 1) => "key handle",
        _ => return None,
    })
}

fn option_role(program: &str, option: &str, is_for_tool: bool) -> Option<&'static str> {
    Some(match (program, option) {
        ("loginHSM" | "pkcs11-tool", "-p") => PASSWORD,
        ("loginHSM", "-s") | (_, "--username") => "user",
        ("ssh" | "scp", "-i") => "SSH key",
        (_, "-a" | "--cmu") if program.starts_with("configure") => "HSM IP",
        (_, "--eni-ip") => "HSM IP",
        (_, "--cluster-id" | "--cloud-hsm-cluster-id" | "clusterIds") => "cluster ID",
        (_, "--hsm-id") => "HSM ID",
        (_, "--custom-key-store-id") => "custom store ID",
        (_, "--hsm-type") => "HSM type",
        (_, "--backup-id" | "--source-backup-id" | "backupIds") => "backup ID",
        (_, "--subnet-ids" | "--subnet-id") => "subnet",
        (_, "--availability-zone") => "zone",
        (_, "--region") => "Region",
        (_, "--vpc-id") => "VPC ID",
        (_, "--instance-id" | "--instance-ids") => "instance ID",
        (_, "key-reference" | "--key-reference") => "key reference",
        (_, "-k" | "-o") if is_for_tool => "key handle",
        (_, "-w") if is_for_tool => "wrapping key handle",
        (_, "-l" | "-id") if is_for_tool => "label",
        (_, "-f") if is_for_tool => "file",
        (_, "-out" | "-keyout" | "--path") => "file",
        (_, "--description" | "--custom-key-store-name" | "--group-name") => "label",
        _ if option.ends_with("label") || option.starts_with("Key") || option.ends_with("/CN") => {
            "label"
        }
        _ => return None,
    })
}

//! Formats KMU's output (`docs/reference/kmu.md` §5, 6 and 8).
//!
//! Most messages start with a blank line and end with a newline, so they can be concatenated.
//! Parameters named `function` hold the name of the library call that KMU reports, without its
//! `Cfm3` prefix.

use dojo_base::replay::Stop;

use super::table::Request;
use crate::{
    client::DaemonError,
    hsm::{Hsm, HsmError, Key},
    hsm_text::{error_text, user_type_name},
    inferred, key_text,
};

pub const PROMPT: &str = "Command:  ";
pub const ENTER_PASSWORD: &str = "Enter password: ";
pub const NO_DAEMON: &str = "\n        Cfm3Initialize() returned 0x40000040 : \
                             LIQUIDSECURITY: Daemon socket connection error\n";
pub const RC4_NOT_ALLOWED: &str =
    "\n RC4 is not allowed in FIPS mode\n\n Current FIPS mode: 00000002\n";
pub const BOOLEAN_ATTRIBUTE: &str = "         This attribute is defined as a boolean value.\n";
pub const ENTER_BOOLEAN: &str = "          Enter the boolean attribute value (0 or 1):";
pub const NOT_MODIFIABLE: &str = "\n        This attribute is either not modifiable or unknown\n";
pub const INVALID_NUMBER: &str = "\n        Error reading the user input value\n";
pub const HELP: &str = include_str!("help.txt");

/// The result from one HSM, or the overall result of a command.
pub type Status = Result<(), HsmError>;

/// One HSM's result for a command, as `(node ID, result)`.
pub type NodeStatus = (u32, Status);

#[derive(Debug)]
pub struct Failure {
    /// The error ID to report in events, such as `no-daemon`.
    pub reason: &'static str,
    /// The failed command's full terminal output.
    pub text: String,
}

impl From<Failure> for Stop<Failure> {
    fn from(failure: Failure) -> Self {
        Self::Ended(failure)
    }
}

impl Failure {
    /// Formats `error` as the result of the library call `function`, such as `ListUsers`.
    pub fn from_error(function: &str, error: DaemonError) -> Self {
        match error {
            DaemonError::NotConnected => {
                let code = inferred::KMU_NO_DAEMON_CODE;
                let text = format!(
                    "\n        Cfm3{function} returned: {code:#x} : \
                     LIQUIDSECURITY: Invalid Operation\n"
                );
                Self {
                    reason: "no-daemon",
                    text,
                }
            }
            DaemonError::Rejected(error) => Self {
                reason: error.id(),
                text: result(function, Err(error)),
            },
            DaemonError::Failed(error, nodes) => Self {
                reason: error.id(),
                text: result(function, Err(error)) + &cluster_status(&nodes),
            },
        }
    }

    /// Formats `error` in the unindented style of `loginHSM` and `logoutHSM`. The error for a
    /// disconnected daemon stays indented, as in [`Failure::from_error`].
    pub fn from_login_error(function: &str, error: DaemonError) -> Self {
        match error {
            DaemonError::NotConnected => Self::from_error(function, error),
            _ => Self::from_error(function, error).unindented(),
        }
    }

    pub(super) fn usage(message: &str, request: &Request) -> Self {
        Self {
            reason: "usage",
            text: error(message) + &request.help(),
        }
    }

    pub(super) fn help(request: &Request) -> Self {
        Self {
            reason: "usage",
            text: request.help(),
        }
    }

    /// Removes the message's indentation to match the output of `loginHSM` and `logoutHSM`.
    pub fn unindented(self) -> Self {
        Self {
            text: unindented(&self.text),
            ..self
        }
    }
}

fn unindented(text: &str) -> String {
    text.replace("\n        ", "\n")
}

pub fn error(message: &str) -> String {
    format!("\n        Error: {message}\n")
}

fn code_and_message(status: Status) -> (u32, &'static str) {
    let Err(error) = status else {
        return (0, "HSM Return: SUCCESS");
    };
    match error {
        HsmError::SessionLost | HsmError::NotEncrypted => (
            0x3000_0085,
            "HSM CLUSTER ERROR: Server in cluster is unavailable",
        ),
        HsmError::NotLoggedIn => (inferred::KMU_FIRST_CODE, error_text(error)),
        HsmError::InvalidInput => (inferred::KMU_FIRST_CODE + 1, error_text(error)),
        HsmError::BadAttribute | HsmError::AttributeReadOnly => {
            (inferred::KMU_FIRST_CODE + 2, inferred::BAD_ATTRIBUTE)
        }
        HsmError::TooManyKeys => (inferred::KMU_FIRST_CODE + 3, error_text(error)),
        _ => (error.code().unwrap_or_default().into(), error_text(error)),
    }
}

/// Formats the line that reports a library call's return code and message.
pub fn result(function: &str, status: Status) -> String {
    let (code, message) = code_and_message(status);
    format!("\n        Cfm3{function} returned: {code:#04x} : {message}\n")
}

/// Formats the block that lists each HSM's result, one per line.
fn cluster_status(nodes: &[NodeStatus]) -> String {
    let line = |(id, status): &NodeStatus| {
        let (code, message) = code_and_message(*status);
        format!("        Node id {id} and err state {code:#010x} : {message}\n")
    };
    format!(
        "\n        Cluster Error Status\n{}",
        nodes.iter().map(line).collect::<String>()
    )
}

pub fn success(function: &str, nodes: &[NodeStatus]) -> String {
    result(function, Ok(())) + &cluster_status(nodes)
}

/// Formats the unindented [`success`] message that `loginHSM` and `logoutHSM` print.
pub fn session_success(function: &str, nodes: &[NodeStatus]) -> String {
    unindented(&success(function, nodes)).replace("Cluster Error Status", "Cluster Status")
}

/// Formats the result of key generation. `keys` is either one symmetric key or a public key
/// followed by its private key. If `attest` is `true`, the output includes the attestation result.
pub fn generated(function: &str, keys: &[Key], attest: bool, nodes: &[NodeStatus]) -> String {
    let handles = match keys {
        [public, private] => {
            format!(
                "Cfm3{function}:    public key handle: {}    private key handle: {}",
                public.handle, private.handle
            )
        }
        _ => format!(
            "Symmetric Key Created.  Key Handle: {}",
            keys.first().map_or(0, |key| key.handle)
        ),
    };
    let attestation = if attest {
        "\n        Attestation Check : [PASS]\n"
    } else {
        ""
    };
    format!(
        "{}\n        {handles}\n{attestation}{}",
        result(function, Ok(())),
        cluster_status(nodes)
    )
}

/// Formats the warning printed when `-min_srv` exceeds the number of HSMs in the cluster.
pub fn too_few_servers(servers: usize) -> String {
    format!(
        "\n Not a valid min_srv count, please check the number of servers in cluster !!\n \
         Key generation succesful in all servers {servers} present in the cluster\n"
    )
}

/// Formats the error printed when a new key is rolled back because it was synchronized to fewer
/// than `-min_srv` HSMs.
pub fn rolled_back(servers: usize) -> String {
    format!("\n        Couldn't verify key sync on {servers} servers\n\n        Rolling back\n")
        + &result("DeleteKey", Ok(()))
}

/// Formats the output of `findKey`.
pub fn key_list(handles: &[u32], nodes: &[NodeStatus]) -> String {
    let mut text = format!("\nTotal number of keys present {}\n", handles.len());
    if let Some(last) = handles.len().checked_sub(1) {
        let list: Vec<_> = handles.iter().map(u32::to_string).collect();
        text += &format!(
            "\n number of keys matched from start index 0::{last}\n{}\n",
            list.join(", ")
        );
    }
    text + &cluster_status(nodes) + &result("FindKey", Ok(()))
}

/// Formats the output of `listUsers`.
pub fn users(hsm: &Hsm) -> String {
    let mut text = format!(
        "\n        Number Of Users found {}\n\n        \
         Index       User ID     User Type       User Name           \
         MofnPubKey    LoginFailureCnt         2FA\n",
        hsm.users().len()
    );

    let yes_no = |value| if value { "YES" } else { "NO" };
    for (index, user) in (1..).zip(hsm.users()) {
        let id = user.id();
        let user_type = user_type_name(user.user_type());
        let name = user.name();
        let key = yes_no(user.has_quorum_key());
        let failures = user.login_failures();
        let factor = yes_no(user.has_two_factor());
        text += &format!(
            "        {index:<8}{id:>10}      {user_type:<16}{name:<26}\
             {key:<3}{failures:>15}{factor:>17}\n"
        );
    }
    text + &result("ListUsers", Ok(()))
}

/// Formats KMU's `getHSMInfo` output from `lines`, which is CMU's output for the same command. The
/// two differ only in their blank lines.
pub fn hardware(lines: &str) -> String {
    format!("\n{}", lines.replacen("\n\n", "\n", 1))
}

/// Formats the output of `Error2String` for the error code `word`. Returns the command's help text
/// if `word` isn't a `0x`-prefixed hex number.
pub fn error_to_string(word: &str) -> String {
    let Some(number) = word
        .strip_prefix("0x")
        .and_then(|digits| u32::from_str_radix(digits, 16).ok())
    else {
        return super::table::find("Error2String")
            .map(|command| command.help())
            .unwrap_or_default();
    };

    let known_errors = [
        HsmError::LoginFailure,
        HsmError::BadObjectHandle,
        HsmError::PolicyViolation,
        HsmError::KeyAccessDenied,
        HsmError::NoSuchUser,
        HsmError::UserTypeDenied,
        HsmError::SessionLost,
        HsmError::NotLoggedIn,
        HsmError::InvalidInput,
        HsmError::BadAttribute,
        HsmError::TooManyKeys,
    ];
    let daemon_error = (
        0x4000_0040,
        "LIQUIDSECURITY: Daemon socket connection error",
    );
    let message = known_errors
        .into_iter()
        .map(|error| code_and_message(Err(error)))
        .chain([code_and_message(Ok(())), daemon_error])
        .find(|(code, _)| *code == number)
        .map_or(inferred::KMU_UNKNOWN_CODE, |(_, message)| message);
    format!("\n        Error Code {number:x} maps to {message}\n")
}

/// Formats the output of `listAttributes`.
pub fn attributes() -> String {
    const LISTED: [u32; 18] = [
        0, 1, 2, 3, 256, 260, 261, 262, 263, 264, 266, 355, 288, 289, 290, 353, 354, 371,
    ];
    "\nFollowing are the possible attribute values for getAttributes:\n\n".to_owned()
        + &key_text::attribute_lines(|number| LISTED.contains(&number))
}

/// Formats the file that `getAttribute` writes, given each attribute's name and value. An RSA
/// modulus is wrapped at 80 columns.
pub fn attribute_file(values: &[(String, String)]) -> String {
    let lines = |(name, value): &(String, String)| {
        let width = if name == "OBJ_ATTR_MODULUS" {
            80
        } else {
            usize::MAX
        };
        let parts: Vec<_> = value
            .as_bytes()
            .chunks(width)
            .map(String::from_utf8_lossy)
            .collect();
        format!("{name}\n{}\n", parts.join("\n"))
    };
    values.iter().map(lines).collect()
}

/// Formats the message that `getAttribute` prints after writing its file. `count` is the number of
/// attributes if all of them were requested, and `None` for a single attribute.
pub fn attributes_dumped(count: Option<usize>, path: &str) -> String {
    let mut text = "\n".to_owned();
    if let Some(count) = count {
        // The byte sizes for 17, 19, and 20 attributes come from the AWS docs. Otherwise, the
        // size is extrapolated from the 17-attribute case (`docs/reference/kmu.md` §6.16).
        let size = match count {
            19 => 529,
            20 => 731,
            _ => 274 + 10 * count,
        };
        text += &format!("got all attributes of size {size} attr cnt {count}\n");
    }
    text + &format!("Attributes dumped into {path} file\n")
}

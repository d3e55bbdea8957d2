//! Formats KMU's output (`docs/reference/kmu.md` §5, 6 and 8).
//!
//! Most messages start with a blank line and end with a newline, so they can be concatenated.
//! Parameters named `function` hold the name of the library call that KMU reports, without its
//! `Cfm3` prefix.

use serde::{Deserialize, Serialize};

use crate::{
    client::DaemonError,
    hsm::{Hsm, HsmError, Key},
    hsm_text::{error_text, user_type_name},
    inferred, key_text,
};

pub(super) const PROMPT: &str = "Command:  ";
pub(super) const ENTER_PASSWORD: &str = "Enter password: ";
pub(crate) const NO_DAEMON: &str = "\n        Cfm3Initialize() returned 0x40000040 : \
                             LIQUIDSECURITY: Daemon socket connection error\n";
pub(crate) const RC4_NOT_ALLOWED: &str =
    "\n RC4 is not allowed in FIPS mode\n\n Current FIPS mode: 00000002\n";
pub(crate) const BOOLEAN_ATTRIBUTE: &str =
    "         This attribute is defined as a boolean value.\n";
pub(crate) const ENTER_BOOLEAN: &str = "          Enter the boolean attribute value (0 or 1):";
pub(crate) const NOT_MODIFIABLE: &str =
    "\n        This attribute is either not modifiable or unknown\n";
pub(super) const INVALID_NUMBER: &str = "\n        Error reading the user input value\n";
pub(super) const SUCCESS: &str = "0x00 : HSM Return: SUCCESS";
pub(super) const HELP: &str = include_str!("help.txt");

/// The result from one HSM, or the overall result of a command.
pub(super) type Status = Result<(), HsmError>;

/// One HSM's result for a command, as `(node ID, result)`.
pub(super) type NodeStatus = (u32, Status);

/// The return code for an incorrect password in the late form.
const LATE_LOGIN_FAILURE: (u32, &str) = (0x4000_0049, inferred::KMU_LATE_LOGIN);

/// The return code for deleting a nonexistent key in the late form.
const LATE_DELETE_FAILURE: (u32, &str) = (0x3000_0080, inferred::KMU_LATE_DELETE);

const BAD_SIGNATURE: (u32, &str) = (0x1b, "CSP Error: ERR_BAD_PKCS_DATA");

/// The version of KMU's messages to print (`docs/reference/kmu.md` §1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Wording {
    /// The messages shown on most pages of the AWS user guide.
    #[default]
    Page,
    /// The messages that KMU has printed since about 2021.
    Late,
}

impl Wording {
    /// Every wording, starting with the default.
    pub const ALL: [Self; 2] = [Self::Page, Self::Late];

    /// Returns the name used on the command line and in saved data.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Page => "page",
            Self::Late => "late",
        }
    }
}

/// Formats one indented line, preceded by a blank line.
pub(super) fn paragraph(line: &str) -> String {
    format!("\n        {line}\n")
}

pub(crate) fn unindented(text: &str) -> String {
    text.replace("\n        ", "\n")
}

pub(super) fn error(message: &str) -> String {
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

/// Formats the line that reports a successful library call.
pub(super) fn succeeded(function: &str) -> String {
    paragraph(&format!("Cfm3{function} returned: {SUCCESS}"))
}

/// Formats a failed library call, followed by each HSM's result if there is one.
pub(super) fn failed(form: Wording, function: &str, error: &DaemonError) -> String {
    let result = |code| error_result(form, function, code);
    match error {
        DaemonError::NotConnected => result((
            inferred::KMU_NO_DAEMON_CODE,
            "LIQUIDSECURITY: Invalid Operation",
        )),
        DaemonError::Rejected(error) => result(code_and_message(Err(*error))),
        DaemonError::Failed(error, nodes) => {
            result(code_and_message(Err(*error))) + &cluster_status(form, nodes)
        }
    }
}

fn error_result(form: Wording, function: &str, (code, message): (u32, &str)) -> String {
    let result = format!("Cfm3{function} returned: {code:#04x}");
    match form {
        Wording::Page => paragraph(&format!("{result} : {message}")),
        Wording::Late => paragraph(&result) + &paragraph(message),
    }
}

/// Formats a failed verification, which uses the late layout even in the AWS user guide.
pub(super) fn bad_signature() -> String {
    error_result(Wording::Late, "Verify", BAD_SIGNATURE)
}

pub(crate) fn late_login_failure() -> String {
    error_result(Wording::Late, "LoginHSM", LATE_LOGIN_FAILURE)
}

pub(crate) fn late_delete_failure(nodes: &[NodeStatus]) -> String {
    error_result(Wording::Late, "DeleteKey", LATE_DELETE_FAILURE)
        + &cluster_status(Wording::Late, nodes)
}

/// Formats the block that lists each HSM's result, one per line.
pub(crate) fn cluster_status(form: Wording, nodes: &[NodeStatus]) -> String {
    let (heading, label) = match form {
        Wording::Page => ("Cluster Error Status", "and err state"),
        Wording::Late => ("Cluster Status:", "status:"),
    };
    let line = |(id, status): &NodeStatus| {
        let (code, message) = code_and_message(*status);
        format!("        Node id {id} {label} {code:#010x} : {message}\n")
    };
    paragraph(heading) + &nodes.iter().map(line).collect::<String>()
}

pub(super) fn success(form: Wording, function: &str, nodes: &[NodeStatus]) -> String {
    succeeded(function) + &cluster_status(form, nodes)
}

/// Formats the [`success`] message that `loginHSM` and `logoutHSM` print.
pub(crate) fn session_success(form: Wording, function: &str, nodes: &[NodeStatus]) -> String {
    let text = success(form, function, nodes);
    match form {
        Wording::Page => unindented(&text).replace("Cluster Error Status", "Cluster Status"),
        Wording::Late => text,
    }
}

/// Formats the result of key generation. `keys` is either one symmetric key or a public key
/// followed by its private key.
pub(super) fn generated(function: &str, keys: &[Key]) -> String {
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
    succeeded(function) + &paragraph(&handles)
}

/// Formats the warning printed when `-min_srv` exceeds the number of HSMs in the cluster.
pub(crate) fn too_few_servers(servers: usize) -> String {
    format!(
        "\n Not a valid min_srv count, please check the number of servers in cluster !!\n \
         Key generation succesful in all servers {servers} present in the cluster\n"
    )
}

/// Formats the error printed when a new key is rolled back because it was synchronized to fewer
/// than `-min_srv` HSMs.
pub(super) fn rolled_back(servers: usize) -> String {
    format!("\n        Couldn't verify key sync on {servers} servers\n\n        Rolling back\n")
        + &succeeded("DeleteKey")
}

/// Formats the output of `findKey`.
pub(super) fn key_list(form: Wording, handles: &[u32], nodes: &[NodeStatus]) -> String {
    const LATE_HANDLES_PER_LINE: usize = 15;

    let count = handles.len();
    let mut text = match form {
        Wording::Page => format!("\nTotal number of keys present {count}\n"),
        Wording::Late => paragraph(&format!("Total number of keys present: {count}")),
    };
    if let Some(last) = count.checked_sub(1) {
        let list: Vec<_> = handles.iter().map(u32::to_string).collect();
        match form {
            Wording::Page => {
                text += &format!(
                    "\n number of keys matched from start index 0::{last}\n{}\n",
                    list.join(", ")
                );
            }
            Wording::Late => {
                text += &paragraph(&format!(
                    "Number of matching keys from start index 0::{last}"
                ));
                text += &paragraph("Handles of matching keys:");
                for line in list.chunks(LATE_HANDLES_PER_LINE) {
                    text += &format!("\t{}\n", line.join(", "));
                }
            }
        }
    }
    text + &cluster_status(form, nodes) + &succeeded("FindKey")
}

/// Formats the `getKeyInfo` lines that show a key's owner, shared users, and quorum.
pub(crate) fn key_info(form: Wording, key: &Key, hsm: &Hsm) -> String {
    let lines = key_text::key_info_lines(key, hsm);
    match form {
        Wording::Page => lines,
        Wording::Late => lines
            .replace("Owned by user", "Owned by user:")
            .replace("also, shared to", "Shared with"),
    }
}

/// Formats the output of `listUsers`.
pub(super) fn users(form: Wording, hsm: &Hsm) -> String {
    let (found, name_width) = match form {
        Wording::Page => ("found", 20),
        Wording::Late => ("Found:", 35),
    };
    let mut text = format!(
        "\n        Number Of Users {found} {}\n\n        \
         Index       User ID     User Type       {:<name_width$}\
         MofnPubKey    LoginFailureCnt         2FA\n",
        hsm.users().len(),
        "User Name"
    );

    let yes_no = |value| if value { "YES" } else { "NO" };
    for (index, user) in (1..).zip(hsm.users()) {
        let id = user.id();
        let user_type = user_type_name(user.user_type());
        let name = user.name();
        let key = yes_no(user.has_quorum_key());
        let failures = user.login_failures();
        let factor = yes_no(user.has_two_factor());
        let columns = match form {
            Wording::Page => format!("{name:<26}{key:<3}{failures:>15}"),
            Wording::Late => format!("{name:<32}{key:>11}{failures:>16}"),
        };
        text += &format!("        {index:<8}{id:>10}      {user_type:<16}{columns}{factor:>17}\n");
    }
    text + &succeeded("ListUsers")
}

/// Formats KMU's `getHSMInfo` output from `lines`, which is CMU's output for the same command. The
/// two differ only in their blank lines.
pub(super) fn hardware(lines: &str) -> String {
    format!("\n{}", lines.replacen("\n\n", "\n", 1))
}

/// Formats the output of `Error2String` for the error code `word`. Returns the command's help text
/// if `word` isn't a `0x`-prefixed hex number.
pub(crate) fn error_to_string(form: Wording, word: &str) -> String {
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
        HsmError::KeyUseDenied,
        HsmError::QuorumMissing,
    ];
    let daemon_error = (
        0x4000_0040,
        "LIQUIDSECURITY: Daemon socket connection error",
    );
    let late_errors = (form == Wording::Late).then_some([LATE_LOGIN_FAILURE, LATE_DELETE_FAILURE]);
    let message = known_errors
        .into_iter()
        .map(|error| code_and_message(Err(error)))
        .chain([code_and_message(Ok(())), daemon_error, BAD_SIGNATURE])
        .chain(late_errors.into_iter().flatten())
        .find(|(code, _)| *code == number)
        .map_or(inferred::KMU_UNKNOWN_CODE, |(_, message)| message);
    format!("\n        Error Code {number:x} maps to {message}\n")
}

/// Formats the output of `listAttributes`.
pub(super) fn attributes(form: Wording) -> String {
    const LISTED: [u32; 18] = [
        0, 1, 2, 3, 256, 260, 261, 262, 263, 264, 266, 355, 288, 289, 290, 353, 354, 371,
    ];
    let (heading, extra): (_, &[u32]) = match form {
        Wording::Page => (
            "Following are the possible attribute values for getAttributes:",
            &[],
        ),
        Wording::Late => (
            "Description\n===========\n\
             The following are all of the possible attribute values for getAttributes.",
            &[134, 258, 259, 356, 357, 370, 528],
        ),
    };
    format!("\n{heading}\n\n")
        + &key_text::attribute_lines(|number| LISTED.contains(&number) || extra.contains(&number))
}

/// Formats the file that `getAttribute` writes, given each attribute's name and value. An RSA
/// modulus is wrapped at 80 columns.
pub(crate) fn attribute_file(values: &[(String, String)]) -> String {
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
pub(crate) fn attributes_dumped(form: Wording, count: Option<usize>, path: &str) -> String {
    let mut text = "\n".to_owned();
    if let Some(count) = count {
        // The byte sizes for 17, 19, 20, and 26 attributes come from the AWS docs. Otherwise, the
        // size is extrapolated from the 17-attribute case (`docs/reference/kmu.md` §6.16).
        let size = match count {
            19 => 529,
            20 => 731,
            26 => 801,
            _ => 274 + 10 * count,
        };
        text += &match form {
            Wording::Page => format!("got all attributes of size {size} attr cnt {count}\n"),
            Wording::Late => format!("Attribute size: {size}, count: {count}\n"),
        };
    }
    match form {
        Wording::Page => format!("{text}Attributes dumped into {path} file\n"),
        Wording::Late => format!("{text}Written to: {path} file\n"),
    }
}

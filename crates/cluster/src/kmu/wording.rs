//! What the utility prints (`docs/reference/kmu.md` 5, 6 and 8). A text begins with its empty line, and ends with a
//! line break.

use dojo_base::replay::Stop;

use super::table::Request;
use crate::{
    client::DaemonError,
    hsm::{Hsm, HsmError, Key},
    hsm_text::{error_text, user_type_word},
    inferred, key_text,
};

pub const PROMPT: &str = "Command:  ";
pub const ENTER_PASSWORD: &str = "Enter password: ";
pub const NO_DAEMON: &str = "\n        Cfm3Initialize() returned 0x40000040 : LIQUIDSECURITY: Daemon socket connection error\n";
pub const RC4: &str = "\n RC4 is not allowed in FIPS mode\n\n Current FIPS mode: 00000002\n";
pub const BOOLEAN: &str = "         This attribute is defined as a boolean value.\n";
pub const ENTER_BOOLEAN: &str = "          Enter the boolean attribute value (0 or 1):";
pub const NOT_MODIFIABLE: &str = "\n        This attribute is either not modifiable or unknown\n";
pub const NO_NUMBER: &str = "\n        Error reading the user input value\n";
pub const HELP: &str = include_str!("help.txt");

/// The answer of one HSM, or of all.
pub type Status = Result<(), HsmError>;

/// A node id with its answer.
pub type Node = (u32, Status);

/// Why a command has failed: the id of the situation, and what is printed.
#[derive(Debug)]
pub struct Failure {
    pub reason: &'static str,
    pub text: String,
}

impl From<Failure> for Stop<Failure> {
    fn from(failure: Failure) -> Self {
        Self::Ended(failure)
    }
}

impl Failure {
    /// Formats an error that the library call `function` returned.
    pub fn of(function: &str, error: DaemonError) -> Self {
        match error {
            DaemonError::NotConnected => {
                let code = inferred::KMU_NO_DAEMON_CODE;
                let text = format!(
                    "\n        Cfm3{function} returned: {code:#x} : LIQUIDSECURITY: Invalid Operation\n"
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
                text: result(function, Err(error)) + &block(&nodes),
            },
        }
    }

    /// Like [`Failure::of`], but an HSM's rejection isn't indented.
    pub fn of_login(function: &str, error: DaemonError) -> Self {
        match error {
            DaemonError::NotConnected => Self::of(function, error),
            _ => Self::of(function, error).unindented(),
        }
    }

    /// Returns an error of the line, with the help of its command.
    pub(super) fn usage(words: &str, request: &Request) -> Self {
        Self {
            reason: "usage",
            text: error(words) + &request.help(),
        }
    }

    /// Returns the same for a login or a logout, whose lines begin at the margin.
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

pub fn error(words: &str) -> String {
    format!("\n        Error: {words}\n")
}

/// Returns the code of an answer, and its text.
fn code(status: Status) -> (u32, &'static str) {
    let Err(error) = status else {
        return (0, "HSM Return: SUCCESS");
    };
    match error {
        HsmError::SessionLost | HsmError::NotEncrypted => (
            0x3000_0085,
            "HSM CLUSTER ERROR: Server in cluster is unavailable",
        ),
        HsmError::NotLoggedIn => (inferred::KMU_CODES, error_text(error)),
        HsmError::InvalidInput => (inferred::KMU_CODES + 1, error_text(error)),
        HsmError::BadAttribute | HsmError::AttributeReadOnly => {
            (inferred::KMU_CODES + 2, inferred::BAD_ATTRIBUTE)
        }
        HsmError::TooManyKeys => (inferred::KMU_CODES + 3, error_text(error)),
        _ => (error.code().unwrap_or_default().into(), error_text(error)),
    }
}

pub fn result(function: &str, status: Status) -> String {
    let (code, words) = code(status);
    format!("\n        Cfm3{function} returned: {code:#04x} : {words}\n")
}

fn block(nodes: &[Node]) -> String {
    let line = |(id, status): &Node| {
        let (code, words) = code(*status);
        format!("        Node id {id} and err state {code:#010x} : {words}\n")
    };
    format!(
        "\n        Cluster Error Status\n{}",
        nodes.iter().map(line).collect::<String>()
    )
}

/// Returns a success with its cluster block.
pub fn done(function: &str, nodes: &[Node]) -> String {
    result(function, Ok(())) + &block(nodes)
}

/// Returns the same for a login or a logout.
pub fn session_block(function: &str, nodes: &[Node]) -> String {
    unindented(&done(function, nodes)).replace("Cluster Error Status", "Cluster Status")
}

pub fn generated(function: &str, keys: &[Key], attests: bool, nodes: &[Node]) -> String {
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
    let attestation = if attests {
        "\n        Attestation Check : [PASS]\n"
    } else {
        ""
    };
    format!(
        "{}\n        {handles}\n{attestation}{}",
        result(function, Ok(())),
        block(nodes)
    )
}

pub fn too_few_servers(servers: usize) -> String {
    format!(
        "\n Not a valid min_srv count, please check the number of servers in cluster !!\n \
         Key generation succesful in all servers {servers} present in the cluster\n"
    )
}

pub fn rolled_back(servers: usize) -> String {
    format!("\n        Couldn't verify key sync on {servers} servers\n\n        Rolling back\n")
        + &result("DeleteKey", Ok(()))
}

pub fn found(handles: &[u32], nodes: &[Node]) -> String {
    let mut text = format!("\nTotal number of keys present {}\n", handles.len());
    if let Some(last) = handles.len().checked_sub(1) {
        let list: Vec<_> = handles.iter().map(u32::to_string).collect();
        text += &format!(
            "\n number of keys matched from start index 0::{last}\n{}\n",
            list.join(", ")
        );
    }
    text + &block(nodes) + &result("FindKey", Ok(()))
}

pub fn users(hsm: &Hsm) -> String {
    let mut text = format!(
        "\n        Number Of Users found {}\n\n        Index       User ID     User Type       User Name           \
         MofnPubKey    LoginFailureCnt         2FA\n",
        hsm.users().len()
    );
    let word = |is_so| if is_so { "YES" } else { "NO" };
    for (index, user) in (1..).zip(hsm.users()) {
        let (id, user_type, name, failures) = (
            user.id(),
            user_type_word(user.user_type()),
            user.name(),
            user.login_failures(),
        );
        let (key, factor) = (word(user.has_quorum_key()), word(user.has_two_factor()));
        text += &format!(
            "        {index:<8}{id:>10}      {user_type:<16}{name:<26}{key:<3}{failures:>15}{factor:>17}\n"
        );
    }
    text + &result("ListUsers", Ok(()))
}

/// Returns the lines about a device, from those of CMU.
pub fn hardware(lines: &str) -> String {
    format!("\n{}", lines.replacen("\n\n", "\n", 1))
}

pub fn error_to_string(word: &str) -> String {
    let Some(number) = word
        .strip_prefix("0x")
        .and_then(|digits| u32::from_str_radix(digits, 16).ok())
    else {
        return super::table::find("Error2String")
            .map(|command| command.help())
            .unwrap_or_default();
    };
    let known = [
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
    let daemon = (
        0x4000_0040,
        "LIQUIDSECURITY: Daemon socket connection error",
    );
    let mut all = known
        .into_iter()
        .map(|error| code(Err(error)))
        .chain([code(Ok(())), daemon]);
    let words = all
        .find(|(code, _)| *code == number)
        .map_or(inferred::KMU_UNKNOWN_CODE, |(_, words)| words);
    format!("\n        Error Code {number:x} maps to {words}\n")
}

pub fn attributes() -> String {
    const LISTED: [u32; 18] = [
        0, 1, 2, 3, 256, 260, 261, 262, 263, 264, 266, 355, 288, 289, 290, 353, 354, 371,
    ];
    "\nFollowing are the possible attribute values for getAttributes:\n\n".to_owned()
        + &key_text::attribute_lines(|number| LISTED.contains(&number))
}

/// Returns the file of `getAttribute`. A modulus stands in lines of 80.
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

/// Returns what `getAttribute` says of its file. `count` is for all attributes.
pub fn dumped(count: Option<usize>, path: &str) -> String {
    let size = |count: usize| match count {
        19 => 529,
        20 => 731,
        _ => 274 + 10 * count,
    };
    let all = count.map(|count| {
        format!(
            "got all attributes of size {} attr cnt {count}\n",
            size(count)
        )
    });
    format!(
        "\n{}Attributes dumped into {path} file\n",
        all.unwrap_or_default()
    )
}

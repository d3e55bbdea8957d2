//! CloudHSM Management Utility (CMU) messages whose wording is confirmed by a public source.
//! Unconfirmed messages are in [`crate::inferred`].

use dojo_base::clock::LabTime;

use super::{table::FailurePrompt, task::Target};
use crate::{
    client::Server,
    hsm::{Hsm, Service, Token, User},
    hsm_text::{hardware_lines, user_type_name},
    inferred,
};

/// Returns the main prompt (`docs/reference/cmu.md` §4). `server_mode` is the selected server's
/// index, or `None` in global mode.
pub(super) fn prompt(server_mode: Option<usize>) -> String {
    server_mode.map_or_else(|| "aws-cloudhsm>".to_owned(), |i| format!("server{i}>"))
}

/// The first lines that CMU prints at startup (`docs/reference/cmu.md` §3.2).
pub(super) const START: &str = "Connecting to the server(s), it may take time\n\
                         depending on the server(s) load, please wait...\n";

/// The reason shown in the connection error when an HSM is unreachable
/// (`docs/reference/host.md` §11.1).
pub(crate) const TIMED_OUT: &str = "Connection timed out";

/// The warning shown before a command that must be applied to every HSM to keep them in sync
/// (`docs/reference/cmu.md` §6.1).
pub(super) const CAUTION: &str = "\
*************************CAUTION********************************
This is a CRITICAL operation, should be done on all nodes in the
cluster. AWS does NOT synchronize these changes automatically with the
nodes on which this operation is not executed or failed, please
ensure this operation is executed on all nodes in the cluster.
****************************************************************

";

/// The confirmation prompt that follows the `CAUTION` warning. It has no trailing space.
pub(super) const CONFIRM: &str = "Do you want to continue(y/n)?";

/// Printed when the answer to [`CONFIRM`] isn't `y` or `n` (`docs/reference/cmu.md` §6.3).
pub(crate) const INVALID_ANSWER: &str = "Invalid option, please type 'y' or 'n'\n\n";

/// Returns the prompt that asks what to do after a command fails on a server
/// (`docs/reference/cmu.md` §6.4).
pub(crate) const fn failure_prompt(prompt: FailurePrompt) -> &'static str {
    match prompt {
        FailurePrompt::RetryRollBackIgnore => "Retry/rollBack/Ignore?(R/B/I):",
        FailurePrompt::None | FailurePrompt::RetryIgnoreAbort => "Retry/Ignore/Abort?(R/I/A):",
    }
}

/// The password prompt for `loginHSM` and `createUser` with `-hpswd`
/// (`docs/reference/cmu.md` §6.6).
pub(super) const ENTER_PASSWORD: &str = "Enter password: ";
/// The first `-hpswd` prompt for `changePswd`.
pub(crate) const ENTER_NEW_PASSWORD: &str = "Enter new password: ";
/// The second `-hpswd` prompt for `changePswd`.
pub(crate) const REENTER_NEW_PASSWORD: &str = "Re-enter new password: ";

/// Printed when the cluster certificate wasn't signed by the CA in the `owner_cert_path` file
/// (`docs/reference/cmu.md` §3.5).
pub(crate) const CERTIFICATE_SIGNATURE_FAILURE: &str =
    "Certificate ERROR: [Certificate signature failure]";
/// The last line of `enable_e2e` output if any session is still unencrypted
/// (`docs/reference/cmu.md` §3.4).
pub(crate) const ENABLING_FAILED: &str = "Enabling E2E failed";

/// Printed after `getCert` has saved its file (`docs/reference/cmu.md` §9.22).
pub(crate) const GET_CERT_SUCCESS: &str = "getCert Success";
/// Printed by `syncUser` after the source HSM has exported the user
/// (`docs/reference/cmu.md` §9.20).
pub(crate) const EXTRACTED: &str = "ExtractMaskedObject: 0x0 !";
/// Printed by `syncUser` after the destination HSM has imported the user.
pub(crate) const INSERTED: &str = "InsertMaskedObject: 0x0 !";
/// Printed by `syncUser` if the destination already has the user
/// (`docs/reference/errors.md` §1.12).
pub(crate) const NOT_INSERTED: &str = "user already created, unable to insert object";

/// The second line of a `createUser` failure (`docs/reference/errors.md` §6).
pub(crate) const CREATING_FAILED: &str = "creating user on server {i}({name}) failed";
/// The second line of a `changePswd` failure (`docs/reference/errors.md` §1.17).
pub(crate) const CHANGING_FAILED: &str = "Changing password on node {i}({name}) failed";
/// The second line of a `deleteUser` failure (`docs/reference/errors.md` §1.4). The simulator
/// assumes that most other commands also print it when they fail (`docs/reference/errors.md` §6).
pub(crate) const FAILED_ON_SERVER: &str = "{cmd} failed on server {i}({name})";
/// Printed on entering server mode with an encrypted session (`docs/reference/cmu.md` §9.3).
pub(crate) const SERVER_MODE: &str = "Server is in 'E2' mode...";

/// The error for a password that's too short or too long (`docs/reference/errors.md` §1.7).
pub(crate) const PASSWORD_LENGTH: &str = "min pswd len 7 and max pswd len 32";

/// Printed by `quit` (`docs/reference/cmu.md` §9.5).
pub(crate) const DISCONNECTING: &str = "\ndisconnecting from servers, please wait...\n";

/// The column headings for `listUsers` (`docs/reference/cmu.md` §9.9).
pub(crate) const USERS_HEADING: &str = concat!(
    "    User Id             User Type       User Name                          ",
    "MofnPubKey    LoginFailureCnt         2FA",
);

pub(super) fn connecting(server: &Server) -> String {
    let Server {
        name,
        hostname,
        port,
        ..
    } = server;
    format!("\nConnecting to server '{name}': hostname '{hostname}', port {port}...\n")
}

pub(super) fn connected(server: &Server) -> String {
    let Server {
        name,
        hostname,
        port,
        ..
    } = server;
    format!("Connected to server '{name}': hostname '{hostname}', port {port}.\n")
}

pub(super) fn encrypted(index: usize, server: &Server) -> String {
    format!("E2E enabled on server {index}({})\n", server.name)
}

/// Formats the error for a missing trust anchor file (`docs/reference/cmu.md` §3.4).
pub(crate) fn missing_certificate(server: &Server) -> String {
    format!(
        "{},\npartition owner certificate not exist at given path",
        server.owner_cert_path
    )
}

/// Formats the error for a server whose session couldn't be encrypted. If `certificate_missing` is
/// set, an extra line says that the trust anchor file doesn't exist.
pub(super) fn unencrypted(
    index: usize,
    server: &Server,
    cause: &str,
    certificate_missing: bool,
) -> String {
    let error = if certificate_missing {
        "Error: partition owner certificate doesn't exist at given path.\n"
    } else {
        ""
    };
    format!(
        "{cause}\nServer {index}({}) is in unencrypted mode now...\n\
         running in limited commands mode\n\
         {error}Failed to create client ssl ctx\nE2E Session failed: E2E setup failed\n",
        server.name
    )
}

/// Formats the fatal error for a failed connection to `server` (`docs/reference/host.md` §11.1).
pub(crate) fn connection_failed(server: &Server, cause: &str) -> String {
    let Server { hostname, port, .. } = server;
    format!(
        "Connection to server {hostname}({hostname}) on port {port} failed:{cause}\n\
         Connection to one of servers failed, exiting...\n"
    )
}

/// Formats the success line for one server. In server mode, the line doesn't name the server.
pub(super) fn success(command: &str, target: &Target) -> String {
    if target.server_mode {
        format!("{command} success")
    } else {
        format!(
            "{command} success on server {}({})",
            target.index,
            target.server().name
        )
    }
}

/// Formats the first line of a failure message, without a trailing newline. `reason` may contain
/// `{cmd}`, `{i}`, and `{name}` placeholders.
pub(crate) fn failed_line(command: &str, reason: &str, index: usize, server: &Server) -> String {
    format!(
        "{command} failed: {}",
        fill_template(reason, command, index, server)
    )
}

/// Formats the message for a failure on a server (`docs/reference/errors.md` §6). `second_line` is
/// the template for an optional extra line, such as `FAILED_ON_SERVER`.
pub(crate) fn failure_message(
    command: &str,
    second_line: Option<&str>,
    reason: &str,
    index: usize,
    server: &Server,
) -> String {
    let mut lines = failed_line(command, reason, index, server) + "\n";
    if let Some(template) = second_line {
        lines += &fill_template(template, command, index, server);
        lines.push('\n');
    }
    lines
}

fn fill_template(template: &str, command: &str, index: usize, server: &Server) -> String {
    inferred::fill(
        template,
        &[
            ("cmd", command),
            ("i", &index.to_string()),
            ("name", &server.name),
        ],
    )
}

/// Formats the header line for `createUser`, which echoes the arguments as they were typed.
pub(crate) fn create_user_header(user_type: &str, user: &str, nodes: usize) -> String {
    format!("Creating User {user}({user_type}) on {nodes} nodes\n")
}

/// Formats the header line for `deleteUser`, which echoes the arguments as they were typed.
pub(crate) fn delete_user_header(user_type: &str, user: &str, nodes: usize) -> String {
    format!("Deleting user {user}({user_type}) on {nodes} nodes\n")
}

/// Formats the header line for `changePswd`, which echoes the arguments as they were typed.
pub(crate) fn change_password_header(user_type: &str, user: &str, nodes: usize) -> String {
    format!("Changing password for {user}({user_type}) on {nodes} nodes\n")
}

pub(crate) fn users_header(target: &Target, count: usize) -> String {
    let index = target.index;
    let name = &target.server().name;
    format!("Users on server {index}({name}):\nNumber of users found:{count}\n\n{USERS_HEADING}\n")
}

/// Formats one `listUsers` row, using the layout `"%10u%14s%-16s%-31s%12s%16u%17s\n"` from
/// `docs/reference/cmu.md` §9.9.
pub(crate) fn user_row(user: &User) -> String {
    let yes_no = |value| if value { "YES" } else { "NO" };

    // An HSM can have 1,024 users, so pad by hand. Padding with `format!` is several times slower.
    let mut row = String::with_capacity(128);
    push_right_aligned(&mut row, &user.id().to_string(), 10);
    push_right_aligned(&mut row, "", 14);
    push_left_aligned(&mut row, user_type_name(user.user_type()), 16);
    push_left_aligned(&mut row, user.name(), 31);
    push_right_aligned(&mut row, yes_no(user.has_quorum_key()), 12);
    push_right_aligned(&mut row, &user.login_failures().to_string(), 16);
    push_right_aligned(&mut row, yes_no(user.has_two_factor()), 17);
    row.push('\n');
    row
}

fn push_right_aligned(row: &mut String, text: &str, width: usize) {
    push_padding(row, text, width);
    row.push_str(text);
}

fn push_left_aligned(row: &mut String, text: &str, width: usize) {
    row.push_str(text);
    push_padding(row, text, width);
}

/// Appends the spaces needed to pad `text` to `width` characters. Adds at most 32 spaces.
fn push_padding(row: &mut String, text: &str, width: usize) {
    const SPACES: &str = "                                ";
    let padding = width.saturating_sub(text.chars().count());
    row.push_str(&SPACES[..padding.min(SPACES.len())]);
}

/// Formats the heading and row for `info server`, using the layout
/// `"%-8u%-24s%-16s%-8u%-16s%-24s%s\n"` from `docs/reference/cmu.md` §9.2.
pub(crate) fn server_info(
    index: usize,
    server: &Server,
    partition: &str,
    user: Option<&User>,
    connected: bool,
) -> String {
    let login = match user {
        Some(user) => format!(
            "Logged in as '{}({})'",
            user.name(),
            user_type_name(user.user_type())
        ),
        None => inferred::NOT_LOGGED_IN_STATE.to_owned(),
    };
    let state = if connected {
        "Connected"
    } else {
        inferred::NOT_CONNECTED
    };

    let mut row = String::from(SERVER_INFO_HEADING);
    push_left_aligned(&mut row, &index.to_string(), 8);
    push_left_aligned(&mut row, &server.name, 24);
    push_left_aligned(&mut row, &server.hostname, 16);
    push_left_aligned(&mut row, &server.port.to_string(), 8);
    push_left_aligned(&mut row, state, 16);
    push_left_aligned(&mut row, partition, 24);
    row + &login + "\n"
}

const SERVER_INFO_HEADING: &str = concat!(
    "Id      Name                    Hostname         Port   State           ",
    "Partition               LoginState\n",
);

/// The `-2fa` prompt that asks for the path to the signed authentication data file
/// (`docs/reference/cmu.md` §9.10.1).
pub(crate) const ENTER_FILENAME: &str = "Enter filename:";

/// Formats the signing instructions that `-2fa` prints after writing the authentication data file.
pub(crate) fn authentication_data(path: &str) -> String {
    format!(
        "Authentication data written to: \"{path}\"\n\
         Generate Base64-encoded signatures for SHA256 digests in the authentication data\n\
         file. To generate the signatures, use the RSA private key, which is the second factor of\n\
         authentication for this user. Paste the signatures and the corresponding public key\n\
         into the authentication data file and provide the file path below.\n\
         Leave this field blank to use the path initially provided.\n"
    )
}

/// Formats the JSON file that a user signs for two-factor authentication
/// (`docs/reference/cmu.md` §9.10.1). `data` has one `(HSM ID, Base64 digest)` pair for each HSM.
pub(crate) fn authentication_file(data: &[(String, String)]) -> String {
    let entry = |(hsm, digest): &(String, String)| {
        format!(
            " {{\n \"HsmId\": \"{hsm}\",\n \"Digest\": \"{digest}\",\n \"Signature\": \"\"\n }}"
        )
    };
    let entries: Vec<String> = data.iter().map(entry).collect();
    format!(
        "{{\n \"Version\":\"1.0\",\n \"PublicKey\":\"\",\n \"Data\":[\n{}\n ]\n}}\n",
        entries.join(",\n")
    )
}

/// Formats the header line for `setMValue`, which echoes the arguments as they were typed
/// (`docs/reference/cmu.md` §9.24).
pub(crate) fn set_m_value_header(m: &str, service: &str, nodes: usize) -> String {
    format!("Setting M Value({m}) for {service} on {nodes} nodes\n")
}

/// Formats one server's line for `getMValue` (`docs/reference/cmu.md` §9.25). `value` is the number
/// of approvals that `service` requires.
pub(super) fn m_value(service: Service, index: usize, value: u32) -> String {
    let name = match service {
        Service::Users => "USER_MGMT",
        _ => "MISC_CO",
    };
    format!(
        "MValue of service {}[{name}] on server {index} : [{value}]",
        service.number()
    )
}

/// Formats a quorum token's details for `getToken` and `listTokens`
/// (`docs/reference/cmu.md` §9.26).
pub(crate) fn token_details(token: &Token, hsm: &Hsm) -> String {
    let user = hsm.user_by_id(token.user()).map_or("", User::name);
    format!(
        "Token:\nId:{}\nService:{}\nNode:{}\nKey Handle:{}\nUser:{user}\n",
        token.id(),
        token.service().number(),
        hsm.node_id(),
        token.key().unwrap_or(0)
    )
}

/// Formats one server's section of `listTokens` (`docs/reference/cmu.md` §9.28).
pub(crate) fn token_list(index: usize, name: &str, hsm: &Hsm, now: LabTime) -> String {
    let tokens = hsm.tokens();
    let rule = "=".repeat(21);

    let mut block = format!("\n{rule}\n    Server {index}({name})\n{rule}\n");
    for (number, token) in tokens.iter().enumerate() {
        block += &format!(
            "-------- Token - {number} ----------\n{}",
            token_details(token, hsm)
        );
        block += &format!(
            "Token Validity: {} sec\n\
             Required num of approvers : {}\n\
             Current num of approvals : {}\n",
            token.seconds_left(now),
            hsm.m_value(token.service()),
            token.approvers().len()
        );
        for (number, approver) in token.approvers().iter().enumerate() {
            block += &format!("Approver-{number}: {approver}\n");
        }
    }
    block + &format!("Num of tokens = {}\n", tokens.len())
}

/// The last line of `listTokens` output if the command succeeded on every server.
pub(crate) const TOKENS_LISTED: &str = "\nlistTokens success\n";

/// Formats one server's section of `getClusterInfo` (`docs/reference/cmu.md` §9.31).
pub(crate) fn cluster_info(target: &Target, cluster: &crate::cloud::Cluster) -> String {
    let (index, name) = (target.index, &target.server().name);
    let row = |id: &str, host: &str, port: &str| format!("    {id:<12}{host:<20}{port}\n");
    let mut text = format!("Cluster info from server {index}({name}):\n");
    text += &row("Node Id", "Hostname", "Port");
    for node in cluster.nodes() {
        let id = node.hsm().node_id().to_string();
        text += &row(&id, &node.eni_ip, &crate::client::CMU_PORT.to_string());
    }
    text
}

/// Formats the header line for `getHSMInfo` (`docs/reference/cmu.md` §9.21).
pub(crate) fn hsm_info_header(nodes: usize) -> String {
    format!("Getting HSM Info on {nodes} nodes\n")
}

/// Formats one server's section of `getHSMInfo`, with a blank line between servers
/// (`docs/reference/cmu.md` §9.21).
pub(crate) fn hsm_info(target: &Target, serial: &str) -> String {
    let index = target.index;
    let separator = if index > 0 && !target.server_mode {
        "\n"
    } else {
        ""
    };
    format!(
        "{separator}                *** Server {index} HSM Info ***\n\n{}",
        hardware_lines(serial)
    )
}

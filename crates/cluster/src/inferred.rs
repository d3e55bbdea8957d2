//! Tool output that no public source confirms.
//!
//! These messages are best guesses at what the real tools print, and `docs/reference` tags them
//! `[INF]`. Most of them are collected here so that each can be corrected in one place. Confirmed
//! messages live in the modules that print them. Use [`fill`] to substitute `{name}` placeholders.
//!
//! Inferred messages aren't marked on screen, since a marker would make the output unrealistic.
//!
//! Tests read this file's source, so the last doc comment line above each message must contain its
//! citation. Citations of `cloudhsm-cli-keys.md` must keep the colon after the section number. The
//! tests also check that no other source file repeats a message, even in a comment.

/// Declares a constant for each inferred message and collects all of the messages in [`ALL`].
macro_rules! messages {
    ($($(#[$doc:meta])* $name:ident = $text:expr;)*) => {
        $($(#[$doc])* pub const $name: &str = $text;)*

        /// Every inferred message, as a `(constant name, text)` pair. Tests check these against the
        /// reference docs.
        pub const ALL: &[(&str, &str)] = &[$((stringify!($name), $text)),*];
    };
}

messages! {
    /// CMU's error when a line's first word doesn't match any command
    /// (`docs/reference/errors.md` §4, unknown-command).
    UNKNOWN_COMMAND = "Invalid command: {word}\nType 'help' for the list of commands";
    /// CMU's error when an abbreviation matches several commands. CMU then lists the matches, one
    /// per line (`docs/reference/errors.md` §4, ambiguous-command).
    AMBIGUOUS_COMMAND = "Ambiguous command: {word}";
    /// CMU's error when a command has the wrong number or kind of arguments
    /// (`docs/reference/errors.md` §4, usage).
    USAGE = "Usage: {syntax}";
    /// CMU's error for a server number that's out of range
    /// (`docs/reference/errors.md` §4, bad-server-number).
    BAD_SERVER_NUMBER = "Invalid server id: {value}";
    /// CMU's error for `getCert`, `syncKey`, or `syncUser` in global mode
    /// (`docs/reference/errors.md` §4, server-mode-only).
    SERVER_MODE_ONLY = "{cmd} is available in server mode only";
    /// Printed when CMU's `server` command switches to a server whose session isn't encrypted
    /// (`docs/reference/errors.md` §4, server-mode-plain).
    SERVER_MODE_PLAIN = "Server is in 'Unencrypted' mode...";
    /// The error when `getCert` requests a certificate that the HSM doesn't have
    /// (`docs/reference/errors.md` §4, no-certificate).
    NO_CERTIFICATE = "HSM Error: Certificate does not exist";
    /// CMU's error when it can't read or write a file
    /// (`docs/reference/errors.md` §4, file-read and file-write).
    FILE_NOT_OPENED = "Failed to open {path}";
    /// The last line that `syncUser` prints if the destination already has the user
    /// (`docs/reference/errors.md` §4, user-exists-on-destination).
    NOT_SYNCED = "syncUser failed";
    /// The login state that CMU's `info` command shows when no one is logged in
    /// (`docs/reference/cmu.md` §9.2).
    NOT_LOGGED_IN_STATE = "Not logged in";
    /// The state that CMU's `info` command shows after a server's connection is lost
    /// (`docs/reference/cmu.md` §9.2).
    NOT_CONNECTED = "Not connected";
    /// OpenSSL 1.0.2's error, printed when `owner_cert_path` doesn't contain a certificate
    /// (`docs/reference/lifecycle.md` §10.4).
    NOT_A_CERTIFICATE = "error:0906D06C:PEM routines:PEM_read_bio:no start line";
    /// The usage message that CMU prints unless it's started with exactly one argument
    /// (`docs/reference/errors.md` §4, config-file).
    START_USAGE = "Usage: cloudhsm_mgmt_util <config file>";
    /// CMU's error when its configuration file is missing, unreadable, or malformed. It's also used
    /// if the file lists no servers (`docs/reference/errors.md` §4, config-file).
    CONFIG_UNREADABLE = "Failed to parse {path}";
    /// The error for creating a user on an HSM that already has the maximum of 1,024 users
    /// (`docs/reference/errors.md` §4, max-users).
    TOO_MANY_USERS = "HSM Error: Maximum number of users reached";
    /// The error for deleting a crypto user who still owns keys
    /// (`docs/reference/errors.md` §4, user-owns-keys).
    USER_OWNS_KEYS = "HSM Error: User owns keys";
    /// The error for an invalid two-factor signature, key, or file
    /// (`docs/reference/errors.md` §4, 2fa-bad-signature).
    BAD_AUTHENTICATION_DATA = "HSM Error: Authentication data is not valid";
    /// The error for an unknown key attribute or a malformed value
    /// (`docs/reference/errors.md` §4, bad-attribute).
    BAD_ATTRIBUTE = "HSM Error: Invalid attribute";
    /// The error when `setAttribute` targets an attribute that can't be changed
    /// (`docs/reference/errors.md` §4, attribute-read-only).
    ATTRIBUTE_READ_ONLY = "HSM Error: Attribute is read only";
    /// The error for `syncKey` when the key's handle is already in use on the destination HSM
    /// (`docs/reference/errors.md` §4, object-exists).
    OBJECT_EXISTS = "HSM Error: Object already exists";
    /// The error for copying a user or key between unrelated clusters
    /// (`docs/reference/errors.md` §4, masked-object-foreign).
    FOREIGN_MASKED_OBJECT = "HSM Error: Masked object is not valid on this HSM";
    /// The error for an invalid signature on a quorum approval or registration token
    /// (`docs/reference/errors.md` §4, bad-signature).
    BAD_SIGNATURE = "HSM Error: Signature verification failed";
    /// The error for a public key that isn't 2048-bit RSA in PEM format
    /// (`docs/reference/errors.md` §4, bad-public-key).
    BAD_PUBLIC_KEY = "HSM Error: Invalid public key";
    /// The error when a user with two-factor authentication runs `registerQuorumPubKey`
    /// (`docs/reference/errors.md` §4, quorum-key-2fa).
    TWO_FACTOR_ENABLED = "HSM Error: 2FA is enabled for this user";
    /// The error for a quorum service number that the HSM doesn't support
    /// (`docs/reference/errors.md` §4, bad-service).
    BAD_SERVICE = "HSM Error: Invalid service";
    /// The error when `getToken` is run for a service that doesn't require quorum approval
    /// (`docs/reference/errors.md` §4, token-not-needed).
    QUORUM_NOT_ENABLED = "HSM Error: Quorum is not enabled for this service";
    /// The error for `getToken` when the HSM already has 1,024 unexpired tokens
    /// (`docs/reference/errors.md` §4, token-table-full).
    TOO_MANY_TOKENS = "HSM Error: Maximum number of tokens reached";
    /// The error for approving or deleting an unknown quorum token
    /// (`docs/reference/errors.md` §4, token-missing).
    NO_SUCH_TOKEN = "HSM Error: Token does not exist";
    /// The error for adding a key to an HSM that's full (`docs/reference/errors.md` §4, max-keys).
    TOO_MANY_KEYS = "HSM Error: Maximum number of keys reached";
    /// The error for an operation that a key's attributes forbid, such as wrapping a
    /// non-extractable key (`docs/reference/errors.md` §4, key-use-denied).
    KEY_USE_DENIED = "HSM Error: The attributes of the key do not permit this operation";
    /// CMU's error when a command requires end-to-end encryption but the session isn't encrypted
    /// (`docs/reference/errors.md` §4, limited-mode).
    NOT_ENCRYPTED = "E2E is not enabled on server {i}({name})";
    /// Printed instead of an HSM error when the session has been lost
    /// (`docs/reference/errors.md` §4, connection-lost).
    CONNECTION_LOST = "connection to the server is lost";
    /// The prompt to retype the password in `createUser -hpswd` (`docs/reference/cmu.md` §6.6).
    REENTER_PASSWORD = "Re-enter password: ";
    /// CMU's error when the two passwords entered at the `-hpswd` prompts don't match
    /// (`docs/reference/errors.md` §4, hpswd-mismatch).
    HPSWD_MISMATCH = "Passwords do not match";
    /// The error when a host is reachable but nothing is listening on the port
    /// (`docs/reference/host.md` §11, row 4).
    CONNECTION_REFUSED = "Connection refused";

    /// The error when `configure-cli` is given both IP addresses and a cluster ID
    /// (`docs/reference/cloudhsm-cli.md` §16).
    CONFIGURE_ADDRESS_AND_CLUSTER = "error: the argument '-a <ENI IP address>...' cannot be used \
        with '--cluster-id <Cluster ID>'";
    /// The error when `configure` runs without permission to write its files
    /// (`docs/reference/host.md` §9.3).
    CONFIGURE_DENIED = "Permission denied: '{path}'";
    /// The error when a `configure` option is missing its value (`docs/reference/host.md` §9.3).
    CONFIGURE_NO_VALUE = "configure: error: argument {option}: expected one argument";
    /// The error when `configure` is given a malformed IP address (`docs/reference/host.md` §9.3).
    CONFIGURE_BAD_ADDRESS = "configure: error: invalid IP address: '{value}'";
    /// The error for `configure -m` if the client daemon has never connected
    /// (`docs/reference/host.md` §9.3).
    CONFIGURE_NO_CLUSTER = "Unable to read '{path}'";
    /// The error for `configure --cmu` if the HSM doesn't respond (`docs/reference/host.md` §9.3).
    CONFIGURE_NO_HSM = "Unable to connect to {value}";

    /// CloudHSM CLI's error for a wrong password, an unknown user, or a locked-out user
    /// (`docs/reference/cloudhsm-cli.md` §10).
    CLI_BAD_CREDENTIALS = "Incorrect authentication credentials.";
    /// CloudHSM CLI's error when a command requires a login but no one is logged in
    /// (`docs/reference/cloudhsm-cli.md` §10).
    CLI_NOT_LOGGED_IN = "User is not logged in";
    /// CloudHSM CLI's error when the user's role doesn't allow a command
    /// (`docs/reference/cloudhsm-cli.md` §10).
    CLI_NOT_PERMITTED = "This operation is not permitted for this user";
    /// CloudHSM CLI's error for logging in again without logging out first
    /// (`docs/reference/cloudhsm-cli.md` §10).
    CLI_LOGGED_IN = "A user is already logged in";
    /// CloudHSM CLI's error for a new password that's too short or too long
    /// (`docs/reference/cloudhsm-cli.md` §10).
    CLI_PASSWORD_LENGTH = "Password must be between 8 and 32 characters";
    /// CloudHSM CLI's error for deleting a logged-in user or changing that user's password
    /// (`docs/reference/cloudhsm-cli.md` §10).
    CLI_USER_BUSY = "User is currently logged in";
    /// CloudHSM CLI's error for deleting a user who still owns keys
    /// (`docs/reference/cloudhsm-cli.md` §10).
    CLI_USER_OWNS_KEYS = "User owns keys and cannot be deleted";
    /// CloudHSM CLI's error when a required environment variable is unset or malformed
    /// (`docs/reference/cloudhsm-cli.md` §10).
    CLI_ENVIRONMENT = "Environment variable {name} is missing or invalid";
    /// The OpenSSL engine's or provider's error when `CLOUDHSM_PIN` is unset or has no username
    /// (`docs/reference/openssl-modules.md` §4).
    MODULE_PIN = "CLOUDHSM_PIN must be set to <username>:<password>";
    /// The OpenSSL engine's or provider's error when the user has no key that matches a reference
    /// (`docs/reference/openssl-modules.md` §4).
    MODULE_NO_KEY = "No private key was found for key reference {handle}";
    /// CloudHSM CLI's error when its configuration file is missing or malformed
    /// (`docs/reference/cloudhsm-cli.md` §9).
    CLI_CONFIG_UNREADABLE = "Could not read configuration file at location {path}";
    /// CloudHSM CLI's error when a command's input file is missing or unreadable
    /// (`docs/reference/cloudhsm-cli.md` §15).
    CLI_FILE_NOT_READ = "Could not read file at location {path}";
    /// CloudHSM CLI's error when it can't write a command's output file
    /// (`docs/reference/cloudhsm-cli.md` §15).
    CLI_FILE_NOT_WRITTEN = "Could not write file at location {path}";
    /// CloudHSM CLI's error for an invalid token file (`docs/reference/cloudhsm-cli.md` §15).
    CLI_BAD_TOKEN_FILE = "Invalid token file";

    /// The heading above the argument list in CMU's help for a command
    /// (`docs/reference/cmu.md` §9.1).
    HELP_ARGUMENTS = "Arguments\n*********";
    /// The heading above a command's description in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_DESCRIPTION = "Description\n***********";
    /// CMU's help for a server number argument (`docs/reference/cmu.md` §9.1).
    HELP_ARG_SERVER = "server ID: number of the server in the configuration, from 0";
    /// CMU's help for the literal `server` argument of `info` (`docs/reference/cmu.md` §9.1).
    HELP_ARG_INFO = "server: enter this keyword as shown";
    /// CMU's help for the argument that sets a new user's type (`docs/reference/cmu.md` §9.1).
    HELP_ARG_NEW_TYPE = "user-type: CO/CU";
    /// CMU's help for the argument that names a new user (`docs/reference/cmu.md` §9.1).
    HELP_ARG_NEW_NAME = "user-name: letters, digits and underscores, at most 31";
    /// CMU's help for a user ID argument (`docs/reference/cmu.md` §9.1).
    HELP_ARG_USER_ID = "user ID: id of the user on this server, see listUsers";
    /// CMU's help for a required output file argument (`docs/reference/cmu.md` §9.1).
    HELP_ARG_FILE = "file-name: file to write";
    /// CMU's help for the certificate type in `getCert` (`docs/reference/cmu.md` §9.1).
    HELP_ARG_CERTIFICATE = "certificate-type: 1 manufacturer root, 2 manufacturer hardware, 4 \
        customer root, 8 cluster, signed by the customer root, 16 cluster, chained to the \
        manufacturer root";
    /// CMU's help for the user type in `loginHSM` (`docs/reference/cmu.md` §9.1).
    HELP_ARG_LOGIN_TYPE = "user-type: CO/CU/PRECO (for PCO, usertype should be CO)";
    /// CMU's help for the type of an existing user (`docs/reference/cmu.md` §9.1).
    HELP_ARG_CURRENT_TYPE = "user-type: present type of the user, CO/CU/PRECO";
    /// CMU's help for the name of an existing user (`docs/reference/cmu.md` §9.1).
    HELP_ARG_NAME = "user-name: name of the user";
    /// CMU's help for the argument that takes a user's current password
    /// (`docs/reference/cmu.md` §9.1).
    HELP_ARG_PASSWORD = "password: password of the user; -hpswd asks for it without showing it";
    /// CMU's help for the argument that sets a new password (`docs/reference/cmu.md` §9.1).
    HELP_ARG_NEW_PASSWORD = "password: new password, 7 to 32 characters; -hpswd asks for it \
        without showing it";
    /// CMU's help for the two-factor authentication file (`docs/reference/cmu.md` §9.1).
    HELP_ARG_2FA = "-2fa: path of the authentication data file, for a CO with two-factor \
        authentication";
    /// The description of CMU's `help` command. The wording comes from a similar HSM tool
    /// (`docs/reference/cmu.md` §9.1).
    HELP_HELP = "Lists all commands or syntax for specific command.";
    /// The description of `info` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_INFO = "Shows a server's IP address, state, and login status.";
    /// The description of `server` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_SERVER = "Enters server mode, in which commands reach that server alone.";
    /// The description of `exit` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_EXIT = "Leaves server mode.";
    /// The description of `createUser` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_CREATE_USER = "Creates a user on every connected HSM.";
    /// The description of `deleteUser` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_DELETE_USER = "Deletes a user from every connected HSM.";
    /// The description of `enable_e2e` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_ENABLE_E2E = "Sets up end-to-end encryption with the servers.";
    /// The description of `getHSMInfo` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_GET_HSM_INFO = "Shows hardware and firmware of every connected HSM.";
    /// The description of `getClusterInfo` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_GET_CLUSTER_INFO = "Lists the HSMs in the cluster.";
    /// The description of `syncUser` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_SYNC_USER = "Copies a user from this server to another one. In server mode only.";
    /// The description of `getCert` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_GET_CERT = "Saves a certificate of this server to a file. In server mode only.";
    /// The description of `quit` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_QUIT = "Disconnects from the servers and ends the utility.";
    /// The description of `loginHSM` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_LOGIN = "Logs a user in on every connected HSM.";
    /// The description of `logoutHSM` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_LOGOUT = "Logs the user out on every connected HSM.";
    /// The description of `listUsers` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_LIST_USERS = "Lists the users of every connected HSM.";
    /// The description of `changePswd` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_CHANGE_PSWD = "Sets the password of a user on every connected HSM.";
    /// CMU's error for an oversized registration token file
    /// (`docs/reference/errors.md` §4, token-file-too-long).
    REGISTRATION_TOKEN_TOO_LONG = "registerQuorumPubKey failed: token exceeds 245 bytes";
    /// CMU's error when `approveToken` can't parse its approval file
    /// (`docs/reference/errors.md` §4, approval-file).
    BAD_APPROVAL_FILE = "approveToken failed: invalid approval file";
    /// CMU's help for the user type in `registerQuorumPubKey` (`docs/reference/cmu.md` §9.1).
    HELP_ARG_OFFICER_TYPE = "user-type: CO";
    /// CMU's help for an argument that must name the logged-in user (`docs/reference/cmu.md` §9.1).
    HELP_ARG_OWN_NAME = "user-name: name of the user who is logged in";
    /// CMU's help for the registration token file (`docs/reference/cmu.md` §9.1).
    HELP_ARG_REGISTRATION = "registration-token: file with any data of at most 245 bytes";
    /// CMU's help for the registration token's signature file (`docs/reference/cmu.md` §9.1).
    HELP_ARG_SIGNED = "signed-registration-token: file with the signature over the token";
    /// CMU's help for the public key file to register (`docs/reference/cmu.md` §9.1).
    HELP_ARG_PUBLIC_KEY = "public-key: PEM file of the RSA-2048 public key";
    /// CMU's help for a quorum service number (`docs/reference/cmu.md` §9.1).
    HELP_ARG_SERVICE = "service: 3 USER_MGMT, 4 MISC_CO";
    /// CMU's help for the file that `getToken` writes (`docs/reference/cmu.md` §9.1).
    HELP_ARG_TOKEN = "token file: file to write, for the approvers to sign";
    /// CMU's help for the file that `approveToken` reads (`docs/reference/cmu.md` §9.1).
    HELP_ARG_APPROVALS = "approval file: file that names the token, the approvers and their \
        signatures";
    /// CMU's help for a quorum token ID (`docs/reference/cmu.md` §9.1).
    HELP_ARG_TOKEN_ID = "token id: id of the token, see listTokens";
    /// CMU's help for the approval count (M) in `setMValue` (`docs/reference/cmu.md` §9.1).
    HELP_ARG_M = "m: number of approvals, 2 to 8";
    /// The description of `registerQuorumPubKey` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_REGISTER = "Registers your public key for quorum approval.";
    /// The description of `getToken` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_GET_TOKEN = "Gets a quorum token for one operation of a service.";
    /// The description of `approveToken` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_APPROVE_TOKEN = "Submits the approvers' signatures for a quorum token.";
    /// The description of `listTokens` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_LIST_TOKENS = "Lists the quorum tokens of every connected HSM.";
    /// The description of `delToken` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_DELETE_TOKEN = "Deletes a quorum token.";
    /// The description of `getMValue` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_GET_M_VALUE = "Shows the quorum minimum of a service.";
    /// The description of `setMValue` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_SET_M_VALUE = "Sets the quorum minimum of a service.";
    /// CMU's help for a key handle argument (`docs/reference/cmu.md` §9.1).
    HELP_ARG_KEY = "key handle: handle of the key, see findAllKeys";
    /// CMU's help for an attribute number argument (`docs/reference/cmu.md` §9.1).
    HELP_ARG_ATTRIBUTE = "attribute id: number of the attribute, see listAttributes";
    /// CMU's help for an optional output file argument (`docs/reference/cmu.md` §9.1).
    HELP_ARG_OUTPUT = "file: file to write in place of the screen";
    /// CMU's help for the `findAllKeys` argument that requests a hash of each HSM's keys
    /// (`docs/reference/cmu.md` §9.1).
    HELP_ARG_HASH = "key hash: 1 also shows the hash over all keys of each HSM";
    /// CMU's help for the new value in `setAttribute` (`docs/reference/cmu.md` §9.1).
    HELP_ARG_VALUE = "value: 0 or 1, or the text of a label";
    /// CMU's help for the `shareKey` argument that selects sharing or unsharing
    /// (`docs/reference/cmu.md` §9.1).
    HELP_ARG_SHARE = "share/unshare: 1 shares the key, 0 ends the share";
    /// The description of `findAllKeys` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_FIND_ALL_KEYS = "Lists the keys that a user owns or shares. The user id 0 lists all keys.";
    /// The description of `getKeyInfo` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_GET_KEY_INFO = "Shows the owner of a key, and with whom it is shared.";
    /// The description of `getAttribute` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_GET_ATTRIBUTE = "Shows an attribute of a key on every connected HSM.";
    /// The description of `listAttributes` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_LIST_ATTRIBUTES = "Lists the attributes of keys with their numbers.";
    /// The description of `setAttribute` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_SET_ATTRIBUTE = "Changes an attribute of a key on every connected HSM.";
    /// The description of `shareKey` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_SHARE_KEY = "Shares a key with a crypto user, or ends the share.";
    /// The description of `syncKey` in CMU's help (`docs/reference/cmu.md` §9.1).
    HELP_SYNC_KEY = "Copies a key from this server to another one. In server mode only.";
    /// The label that `getKeyInfo` prints for a session key (`docs/reference/cmu.md` §9.16).
    SESSION_KEY = "Session Key,";
    /// The template for each option's line in a KMU command's help (`docs/reference/kmu.md` §4).
    KMU_FLAG = "       {flag}  specifies the {value}";
    /// KMU's error for a missing `-f` flag (`docs/reference/kmu.md` §6.22).
    KMU_NO_INPUT = "Input file (-f) is missing.";
    /// KMU's error for a missing `-out` flag (`docs/reference/kmu.md` §6.22).
    KMU_NO_OUTPUT = "Output file (-out) is missing.";
    /// KMU's error for a missing `-m` flag (`docs/reference/kmu.md` §6.22).
    KMU_NO_MECHANISM = "Mechanism (-m) is missing.";
    /// KMU's error for a missing `-s` flag (`docs/reference/kmu.md` §6.22).
    KMU_NO_SIGNATURE = "Signature file (-s) is missing.";
    /// KMU's error for a missing `-w` flag (`docs/reference/kmu.md` §6.22).
    KMU_NO_WRAPPING_KEY = "Wrapping key handle (-w) is missing.";
    /// The description that KMU prints for an unrecognized error code
    /// (`docs/reference/kmu.md` §8, kmu-unknown-code).
    KMU_UNKNOWN_CODE = "Unknown error";
    /// KMU's late-form error for a wrong password (`docs/reference/kmu.md` §8, kmu-late-login).
    KMU_LATE_LOGIN = "LIQUIDSECURITY: Login failed";
    /// KMU's late-form error for deleting a nonexistent key
    /// (`docs/reference/kmu.md` §8, kmu-late-delete).
    KMU_LATE_DELETE = "HSM CLUSTER ERROR: Operation failed on all servers";
    /// CloudHSM CLI's error for an unclosed quote or a trailing backslash
    /// (`docs/reference/cloudhsm-cli.md` §3.3).
    INVALID_QUOTING = "error: Invalid quoting";
    /// The summary of `cluster` in CloudHSM CLI's help (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_CLUSTER = "Commands to manage the cluster";
    /// The summary of `key` in CloudHSM CLI's help (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_KEY = "Commands to manage keys";
    /// The summary of `quorum` in CloudHSM CLI's help (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_QUORUM = "Commands to manage quorum authentication";
    /// The summary of `quorum token-sign` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_QUORUM_TOKEN_SIGN = "Quorum authentication with signed tokens";
    /// The summary of `user` in CloudHSM CLI's help (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_USER = "Commands to manage users";
    /// The summary of `user change-quorum` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_CHANGE_QUORUM = "Change a user's Quorum Strategy";
    /// The summary of `user change-quorum token-sign` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_CHANGE_QUORUM_TOKEN_SIGN = "Register a public key using token-sign quorum strategy";
    /// The summary of `interactive` in CloudHSM CLI's help (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_INTERACTIVE = "Start the interactive mode";
    /// The summary of `quit` in CloudHSM CLI's help (`docs/reference/cloudhsm-cli.md` §6.1).
    ABOUT_QUIT = "Exit the CLI";
    /// CloudHSM CLI's error for a malformed key ID, `--aad`, or `--iv`
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_NOT_HEXADECIMAL = "expected an even number of hexadecimal digits";
    /// CloudHSM CLI's error for an unrecognized attribute name
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_UNKNOWN_ATTRIBUTE = "unknown key attribute {name}";
    /// CloudHSM CLI's error when an attribute name isn't followed by `=` and a value
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_MISSING_VALUE = "expected KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE";
    /// CloudHSM CLI's error for a malformed attribute value
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_ATTRIBUTE_VALUE = "invalid value for the key attribute {name}";
    /// CloudHSM CLI's error for a malformed key filter
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_BAD_FILTER = "expected key-reference=KEY_REFERENCE or \
        attr.KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE";
    /// CloudHSM CLI's error when it can't decode `--data` or `--signature`
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_NOT_BASE64 = "Invalid Base64 data";
    /// CloudHSM CLI's error when `--mgf` doesn't match the chosen hash function
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_MGF_MISMATCH = "The mask generation function must use the same hash function";
    /// CloudHSM CLI's error for a key label that's too long
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_LONG_LABEL = "Key label must not exceed 127 bytes";
    /// CloudHSM CLI's error for trying to share a key with an admin instead of a crypto user
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_SHARE_WITH_ADMIN = "Keys can only be shared with crypto users";
    /// CloudHSM CLI's error when the encoding passed to `key generate-file` doesn't support the
    /// selected key (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_WRONG_ENCODING = "The encoding does not support the selected key";
    /// CloudHSM CLI's error for ECDSA with a hash function that's too weak
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_INVALID_MECHANISM = "Invalid mechanism";
    /// CloudHSM CLI's error for `cluster mtls` commands on `hsm1.medium`
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_UNSUPPORTED_ON_HSM1 = "This operation is not supported on hsm1.medium";
    /// CloudHSM CLI's error for a file that can't be used as a mutual TLS trust anchor
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_BAD_ANCHOR = "Invalid Certificate: Trust anchor could not be parsed or has an unsupported \
        key.";
    /// CloudHSM CLI's error when `--cluster-id` names a cluster that isn't configured
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_NO_CLUSTER = "Cluster {id} is not in the configuration file";
    /// CloudHSM CLI's error when `--filter` is missing from a request for a key's quorum token
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    CLI_TOKEN_WITHOUT_KEY = "A key filter is required for this service";
    /// CloudHSM CLI's error for a second active token (`docs/reference/cloudhsm-cli.md` §15).
    CLI_TOKEN_EXISTS = "An active token already exists for this service. Use it or delete it first";
    /// The summary of `crypto` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_CRYPTO = "Commands for cryptographic operations";
    /// The summary of `crypto sign` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_SIGN = "Sign data with a private key";
    /// The summary of `crypto verify` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_VERIFY = "Verify a signature with a public key";
    /// The summary of `crypto verify ml-dsa` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_VERIFY_ML_DSA = "Verifies data with a ML-DSA public key";
    /// The summary of `cluster mtls` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_MTLS = "Commands to manage mutual TLS";
    /// The summary of `key generate-symmetric` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_GENERATE_SYMMETRIC = "Generate a symmetric key";
    /// The summary of `key generate-asymmetric-pair` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_GENERATE_PAIR = "Generate an asymmetric key pair";
    /// The summary of `key import` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_IMPORT = "Import a public key";
    /// The summary of `key wrap` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_WRAP = "Wrap a key with another key";
    /// The summary of `key unwrap` in CloudHSM CLI's help
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_UNWRAP = "Unwrap a key into the HSM cluster";
    /// The KMS error when a key store's connection state doesn't allow an operation
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    KMS_STATE = "The connection state of the custom key store {id} does not permit this operation.";
    /// The KMS error for a key store password that's missing, too short, or too long
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    KMS_PASSWORD = "The key store password must have 7 to 32 characters.";
    /// The KMS error when a key store name is already taken
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    KMS_NAME = "A custom key store with the name {id} exists already.";
    /// The KMS error for creating a second key store on the same cluster
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    KMS_CLUSTER_IN_USE = "The CloudHSM cluster {id} is associated with a custom key store already.";
    /// The KMS error for deleting a key store that still has keys
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    KMS_HAS_KEYS = "The custom key store {id} contains KMS keys.";
    /// The KMS error when `create-key` specifies the wrong origin for a key store
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    KMS_ORIGIN = "A key in a CloudHSM key store must have the origin AWS_CLOUDHSM.";
    /// The summary of `add-cluster` in the help for `configure-cli`
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_ADD_CLUSTER = "Add a cluster to the configuration";
    /// The summary of `remove-cluster` in the help for `configure-cli`
    /// (`docs/reference/cloudhsm-cli-keys.md` §15: inferred messages).
    ABOUT_REMOVE_CLUSTER = "Remove a cluster from the configuration";
    /// The error when `configure-cli --cluster-id` finds no HSM IP addresses
    /// (`docs/reference/lifecycle.md` §10.3).
    CONFIGURE_NO_ACTIVE_HSM = "No active HSM was found for the cluster {id}";
    /// The CloudHSM API's error when a cluster's state doesn't allow an operation
    /// (`docs/reference/lifecycle.md` §10.3).
    API_STATE = "Cluster {id} is not in a valid state for this operation.";
    /// The CloudHSM API's error for `delete-hsm` while the HSM is still being created or deleted
    /// (`docs/reference/lifecycle.md` §10.3).
    API_HSM_STATE = "HSM {id} is being created or deleted.";
    /// The CloudHSM API's error when a backup's state doesn't allow an operation
    /// (`docs/reference/lifecycle.md` §10.3).
    API_BACKUP_STATE = "Backup {id} is not in the state {state}.";
    /// The CloudHSM API's error for `initialize-cluster` on a cluster with no active HSM
    /// (`docs/reference/lifecycle.md` §10.3).
    API_NO_HSM = "Cluster {id} does not contain an active HSM.";
    /// The CloudHSM API's error for a malformed or expired certificate
    /// (`docs/reference/lifecycle.md` §10.3).
    API_BAD_CERTIFICATE = "The certificate provided is not valid.";
    /// The CloudHSM API's error for a trust anchor that's weak, expired, or not a CA certificate
    /// (`docs/reference/lifecycle.md` §10.3).
    API_TRUST_ANCHOR = "The trust anchor provided is not valid.";
    /// The CloudHSM API's error when the signed certificate's public key doesn't match the CSR
    /// (`docs/reference/lifecycle.md` §10.3).
    API_KEY_MISMATCH = "The signed certificate does not match the cluster's certificate signing \
        request.";
    /// The CloudHSM API's error when the certificate was signed by a CA other than the trust anchor
    /// (`docs/reference/lifecycle.md` §10.3).
    API_ISSUER_MISMATCH = "The signed certificate was not issued by the trust anchor provided.";
    /// The CloudHSM API's error for `create-hsm` in an Availability Zone where the cluster has no
    /// subnet (`docs/reference/lifecycle.md` §10.3).
    API_NO_SUBNET = "Cluster {id} has no subnet in the Availability Zone {zone}.";
    /// The CloudHSM API's error for `create-hsm` in an empty cluster whose backups are all deleted
    /// (`docs/reference/availability.md` §4).
    API_NO_BACKUP = "Cluster {id} has no backup to restore an HSM from.";
    /// The CloudHSM API's error for two subnets in the same Availability Zone
    /// (`docs/reference/lifecycle.md` §10.3).
    API_TWO_SUBNETS = "Only one subnet can be given for the Availability Zone {zone}.";
    /// The CloudHSM API's error for `--network-type DUALSTACK` with IPv4-only subnets
    /// (`docs/reference/lifecycle.md` §10.3).
    API_NO_IPV6 = "The subnets of a DUALSTACK cluster must have IPv6 addresses.";
    /// The CloudHSM API's error for restoring a backup into a cluster with a different FIPS mode
    /// (`docs/reference/lifecycle.md` §10.3).
    API_MODE_MISMATCH = "The mode of the cluster must be the mode of its source backup.";
    /// The CloudHSM API's error when the address in `--ip-address` isn't available
    /// (`docs/reference/lifecycle.md` §10.3).
    API_ADDRESS = "The IP address {address} is not available in the subnet {subnet}.";
    /// The CloudHSM API's error when `delete-hsm` isn't given exactly one HSM identifier
    /// (`docs/reference/lifecycle.md` §10.3).
    API_WHICH_HSM = "Exactly one of HsmId, EniId and EniIp must be given.";
    /// The CloudHSM API's error for `delete-cluster` on a cluster that still has HSMs
    /// (`docs/reference/lifecycle.md` §10.3).
    API_HSMS_LEFT = "Cluster {id} cannot be deleted while it contains HSMs.";
    /// The CloudHSM API's error when a request would exceed a service quota
    /// (`docs/reference/lifecycle.md` §10.3).
    API_QUOTA = "The limit of {limit} {what} has been reached.";
    /// The CloudHSM API's error for a backup retention period that's out of range
    /// (`docs/reference/lifecycle.md` §10.3).
    API_RETENTION = "The backup retention must be between 7 and 379 days.";
    /// The CloudHSM API's error when a `modify-cluster` request doesn't contain any changes
    /// (`docs/reference/lifecycle.md` §10.3).
    API_NO_CHANGE = "The request does not contain a modification.";
    /// The CloudHSM API's error for an unknown filter name (`docs/reference/lifecycle.md` §10.3).
    API_FILTER = "There is no filter with the name {name}.";
    /// The CloudHSM API's error when a backup copy targets the source Region or an unknown Region
    /// (`docs/reference/lifecycle.md` §10.3).
    API_REGION = "A backup cannot be copied to the Region {region}.";
    /// The CloudHSM API's error for a resource policy with no statements
    /// (`docs/reference/lifecycle.md` §10.3).
    API_POLICY = "The resource policy provided is not valid.";
    /// The AWS API validation error for a value that isn't in a parameter's enum
    /// (`docs/reference/lifecycle.md` §10.3).
    API_ENUM = "Member must satisfy enum value set: [{set}]";
    /// The AWS API validation error for a string that's too long
    /// (`docs/reference/lifecycle.md` §10.3).
    API_LENGTH = "Member must have length less than or equal to {limit}";
    /// The AWS API validation error for a string or list that's too short
    /// (`docs/reference/cluster-setup.md` §13).
    API_MIN_LENGTH = "Member must have length greater than or equal to {limit}";
    /// The AWS API validation error for a number that's below the allowed minimum
    /// (`docs/reference/cluster-setup.md` §13).
    API_MIN_VALUE = "Member must have value greater than or equal to {limit}";
    /// The AWS API validation error for a number that's above the allowed maximum
    /// (`docs/reference/cluster-setup.md` §13).
    API_MAX_VALUE = "Member must have value less than or equal to {limit}";
    /// The AWS API validation error for a parameter of the wrong type
    /// (`docs/reference/cluster-setup.md` §13).
    API_TYPE = "Member must have the type that the API defines";
    /// The error for a pagination token that the service didn't issue
    /// (`docs/reference/cluster-setup.md` §13).
    API_TOKEN = "The pagination token is not valid.";
    /// The error for conflicting CloudWatch Logs parameters (`docs/reference/logs.md` §2).
    LOGS_EXCLUSIVE = "{first} and {second} are mutually exclusive parameters.";
    /// The error for a request that names no log group (`docs/reference/logs.md` §2).
    LOGS_GROUP_REQUIRED = "Either logGroupName or logGroupIdentifier is required.";
    /// The error for an unknown log group (`docs/reference/logs.md` §2).
    LOGS_NO_GROUP = "The specified log group does not exist.";
    /// EC2's error for an unknown filter name (`docs/reference/cluster-setup.md` §13).
    EC2_FILTER = "The filter '{name}' is invalid";
    /// EC2's error when a request to add or revoke a rule doesn't specify a security group
    /// (`docs/reference/cluster-setup.md` §13).
    EC2_NO_GROUP = "The request must contain the parameter groupName or groupId";
    /// EC2's error for an incomplete rule or an empty list of security groups
    /// (`docs/reference/cluster-setup.md` §13).
    EC2_INCOMPLETE = "The request must specify a {what}.";
    /// EC2's error for mutually exclusive parameters
    /// (`docs/reference/cluster-setup.md` §13).
    EC2_COMBINATION = "The parameter {first} cannot be combined with {second}";
    /// EC2's error for a CIDR block that's the wrong size or outside its VPC
    /// (`docs/reference/cluster-setup.md` §13).
    EC2_RANGE = "The CIDR '{cidr}' is invalid.";
    /// EC2's error for overlapping subnets
    /// (`docs/reference/cluster-setup.md` §13).
    EC2_OVERLAP = "The CIDR '{cidr}' conflicts with another subnet";
    /// EC2's error for deleting a VPC or subnet that's in use
    /// (`docs/reference/cluster-setup.md` §13).
    EC2_DEPENDENCY = "The {what} '{id}' has dependencies and cannot be deleted.";
    /// EC2's error for using a security group in another VPC
    /// (`docs/reference/cluster-setup.md` §13).
    EC2_NETWORKS = "You have specified two resources that belong to different networks.";
    /// The KMS error for looking up a key store by both ID and name
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_ID_AND_NAME = "Specify either CustomKeyStoreId or CustomKeyStoreName, but not both.";
    /// The KMS error for moving a key store to an unrelated cluster
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_NOT_RELATED = "The cluster certificate of {id} differs from the certificate of the \
        original cluster.";
    /// The KMS error for a key type that custom key stores don't support
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_KEY_TYPE = "A custom key store supports only single-Region symmetric encryption keys.";
    /// The KMS error when a request repeats a tag key
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_DUPLICATE_TAG = "Duplicate tag key: {id}";
    /// KMS's error for a tag key that starts with the reserved `aws:` prefix
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_RESERVED_TAG = "The tag key '{id}' starts with aws:, which is reserved for AWS.";
    /// The error for a throttled request (`docs/reference/endpoint.md` §2).
    API_THROTTLED = "Rate exceeded";
    /// The message that comes with an HTTP 500 status (`docs/reference/endpoint.md` §2).
    API_INTERNAL = "The service encountered an internal error. Try the request again.";
    /// The KMS error for an unknown key ID (`docs/reference/cluster-setup.md` §13).
    KMS_NO_KEY = "Key '{id}' is not found.";
    /// The KMS error for changing a key that's scheduled for deletion
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_PENDING = "{id} is pending deletion.";
    /// The KMS error for canceling the deletion of a key that isn't scheduled for deletion
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_NOT_PENDING = "{id} is not pending deletion.";
    /// The KMS error for a policy name other than `default`
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_NO_POLICY = "No such policy exists";
    /// The KMS error when the waiting period before a key's deletion is out of range
    /// (`docs/reference/cluster-setup.md` §13).
    KMS_WAITING_PERIOD = "PendingWindowInDays must be between 7 and 30.";
    /// EC2's error for an unknown resource ID. The wording is confirmed only for subnets
    /// (`docs/reference/lifecycle.md` §10.3).
    EC2_MISSING = "The {what} '{id}' does not exist";
    /// EC2's error for an invalid parameter value (`docs/reference/lifecycle.md` §10.3).
    EC2_VALUE = "Invalid value '{value}' in the request to EC2.";
    /// EC2's error for adding a rule that the security group already has
    /// (`docs/reference/lifecycle.md` §10.3).
    EC2_DUPLICATE = "the specified rule \"{rule}, ALLOW\" already exists";
    /// EC2's error for revoking a rule that the security group doesn't have
    /// (`docs/reference/lifecycle.md` §10.3).
    EC2_NO_RULE = "The specified rule does not exist in this security group.";
    /// The output of `aws --version` on Windows (`docs/reference/lifecycle.md` §10.3).
    AWS_VERSION_ON_WINDOWS = "aws-cli/2.36.7 Python/3.13.11 Windows/2019Server exe/AMD64";
}

/// The audit response code when an operation requires a login (`docs/reference/errors.md` §1.18).
/// The real code hasn't been published (`docs/reference/hsm-model.md` §10.4).
pub(crate) const NOT_LOGGED_IN_CODE: u16 = 0xd0;

/// The audit response code when the user's type doesn't allow an operation
/// (`docs/reference/errors.md` §1.19).
pub(crate) const NOT_PERMITTED_CODE: u16 = 0xd1;

/// The audit response code when an operation's target user is logged in
/// (`docs/reference/errors.md` §1.17).
pub(crate) const USER_BUSY_CODE: u16 = 0xd2;

/// The audit response code for invalid input. A public source confirms the message but not its code
/// (`docs/reference/errors.md` §2).
pub(crate) const INVALID_INPUT_CODE: u16 = 0xd3;

/// The audit response code for creating a user who already exists. A public source confirms the
/// message but not its code (`docs/reference/errors.md` §2).
pub(crate) const USER_EXISTS_CODE: u16 = 0xd4;

/// The audit response code for the [`TOO_MANY_USERS`] error.
pub(crate) const TOO_MANY_USERS_CODE: u16 = 0xd5;

/// The audit response code for a missing quorum approval. A public source confirms the message but
/// not its code (`docs/reference/errors.md` §2).
pub(crate) const QUORUM_MISSING_CODE: u16 = 0xd6;

/// The audit response code for the [`USER_OWNS_KEYS`] error.
pub(crate) const USER_OWNS_KEYS_CODE: u16 = 0xd7;

/// The audit response code for the [`BAD_AUTHENTICATION_DATA`] error.
pub(crate) const BAD_AUTHENTICATION_DATA_CODE: u16 = 0xd8;

/// The audit response code for the [`BAD_ATTRIBUTE`] error.
pub(crate) const BAD_ATTRIBUTE_CODE: u16 = 0xd9;

/// The audit response code for the [`ATTRIBUTE_READ_ONLY`] error.
pub(crate) const ATTRIBUTE_READ_ONLY_CODE: u16 = 0xda;

/// The audit response code for the [`OBJECT_EXISTS`] error.
pub(crate) const OBJECT_EXISTS_CODE: u16 = 0xdc;

/// The audit response code for the [`FOREIGN_MASKED_OBJECT`] error.
pub(crate) const FOREIGN_MASKED_OBJECT_CODE: u16 = 0xdd;

/// The audit response code for the [`NO_CERTIFICATE`] error.
pub(crate) const NO_CERTIFICATE_CODE: u16 = 0xde;

/// The audit response code for the [`BAD_SIGNATURE`] error.
pub(crate) const BAD_SIGNATURE_CODE: u16 = 0xdf;

/// The audit response code for the [`BAD_PUBLIC_KEY`] error.
pub(crate) const BAD_PUBLIC_KEY_CODE: u16 = 0xe0;

/// The audit response code for the [`TWO_FACTOR_ENABLED`] error.
pub(crate) const TWO_FACTOR_ENABLED_CODE: u16 = 0xe1;

/// The audit response code for the [`BAD_SERVICE`] error.
pub(crate) const BAD_SERVICE_CODE: u16 = 0xe2;

/// The audit response code for the [`QUORUM_NOT_ENABLED`] error.
pub(crate) const QUORUM_NOT_ENABLED_CODE: u16 = 0xe3;

/// The audit response code for the [`TOO_MANY_TOKENS`] error.
pub(crate) const TOO_MANY_TOKENS_CODE: u16 = 0xe4;

/// The audit response code for the [`NO_SUCH_TOKEN`] error.
pub(crate) const NO_SUCH_TOKEN_CODE: u16 = 0xe5;

/// The audit response code for the [`TOO_MANY_KEYS`] error.
pub(crate) const TOO_MANY_KEYS_CODE: u16 = 0xe6;

/// The audit response code for the [`KEY_USE_DENIED`] error.
pub(crate) const KEY_USE_DENIED_CODE: u16 = 0xe7;

/// The first code in a made-up range that KMU uses for errors with no published code
/// (`docs/reference/kmu.md` §8).
pub(crate) const KMU_FIRST_CODE: u32 = 0xf0;

/// The error code that KMU prints if the client daemon has stopped (`docs/reference/kmu.md` §3).
pub(crate) const KMU_NO_DAEMON_CODE: u32 = 0x4000_0041;

/// Replaces each `{key}` in `template` with its value from `values`.
///
/// Unknown placeholders are left as they are, and substituted values aren't expanded again.
pub fn fill(template: &str, values: &[(&str, &str)]) -> String {
    let mut filled = String::with_capacity(template.len());
    let mut rest = template;
    while let Some((before, after)) = rest.split_once('{') {
        filled.push_str(before);
        if let Some((key, tail)) = after.split_once('}')
            && let Some((_, value)) = values.iter().find(|(name, _)| *name == key)
        {
            filled.push_str(value);
            rest = tail;
        } else {
            filled.push('{');
            rest = after;
        }
    }
    filled.push_str(rest);
    filled
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fill_replaces_known_keys_once() {
        assert_eq!(
            fill("{cmd} on {i}({name})", &[("cmd", "{i}"), ("i", "0")]),
            "{i} on 0({name})"
        );
        assert_eq!(fill("no keys {", &[]), "no keys {");
    }

    #[test]
    fn messages_are_unique() {
        let mut texts: Vec<_> = ALL.iter().map(|(_, text)| text).collect();
        texts.sort_unstable();
        texts.dedup();
        assert_eq!(texts.len(), ALL.len());
    }
}

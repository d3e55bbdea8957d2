//! The texts that no public source attests: what the real tools probably print.
//!
//! The reference marks them `[INF]`. Most of them are in this table, so that a correction changes one line. [`fill`]
//! replaces `{name}` in a text. Attested texts are in the modules that print them.
//!
//! They are not marked on the screen, because a mark would not look like the tool.

/// Declares the texts as constants and lists them in [`ALL`].
macro_rules! texts {
    ($($(#[$doc:meta])* $name:ident = $text:expr;)*) => {
        $($(#[$doc])* pub const $name: &str = $text;)*

        /// Every inferred text with the name of its constant, in the order of this table.
        pub const ALL: &[(&str, &str)] = &[$((stringify!($name), $text)),*];
    };
}

texts! {
    /// `docs/reference/errors.md` 4, unknown-command.
    UNKNOWN_COMMAND = "Invalid command: {word}\nType 'help' for the list of commands";
    /// `docs/reference/errors.md` 4, ambiguous-command; the candidates follow, one on each line.
    AMBIGUOUS_COMMAND = "Ambiguous command: {word}";
    /// `docs/reference/errors.md` 4, usage.
    USAGE = "Usage: {syntax}";
    /// `docs/reference/errors.md` 4, bad-server-number.
    BAD_SERVER_NUMBER = "Invalid server id: {value}";
    /// `docs/reference/errors.md` 4, server-mode-only.
    SERVER_MODE_ONLY = "{cmd} is available in server mode only";
    /// `docs/reference/errors.md` 4, server-mode-plain.
    SERVER_MODE_PLAIN = "Server is in 'Unencrypted' mode...";
    /// `docs/reference/errors.md` 4, no-certificate.
    NO_CERTIFICATE = "HSM Error: Certificate does not exist";
    /// `docs/reference/errors.md` 4, file-read and file-write.
    FILE_NOT_OPENED = "Failed to open {path}";
    /// `docs/reference/errors.md` 4, user-exists-on-destination: last line.
    NOT_SYNCED = "syncUser failed";
    /// `docs/reference/cmu.md` 9.2: login state where nobody is logged in.
    NOT_LOGGED_IN_STATE = "Not logged in";
    /// `docs/reference/cmu.md` 9.2: state of a server whose connection is lost.
    NOT_CONNECTED = "Not connected";
    /// `docs/reference/lifecycle.md` 10.4: `owner_cert_path` holds no certificate. Text of OpenSSL 1.0.2.
    NOT_A_CERTIFICATE = "error:0906D06C:PEM routines:PEM_read_bio:no start line";
    /// `docs/reference/errors.md` 4, config-file: no argument, or more than one.
    START_USAGE = "Usage: cloudhsm_mgmt_util <config file>";
    /// `docs/reference/errors.md` 4, config-file: missing, unreadable, malformed, or without a server.
    CONFIG_UNREADABLE = "Failed to parse {path}";
    /// `docs/reference/errors.md` 4, max-users.
    TOO_MANY_USERS = "HSM Error: Maximum number of users reached";
    /// `docs/reference/errors.md` 4, user-owns-keys.
    USER_OWNS_KEYS = "HSM Error: User owns keys";
    /// `docs/reference/errors.md` 4, 2fa-bad-signature.
    BAD_AUTHENTICATION_DATA = "HSM Error: Authentication data is not valid";
    /// `docs/reference/errors.md` 4, bad-attribute.
    BAD_ATTRIBUTE = "HSM Error: Invalid attribute";
    /// `docs/reference/errors.md` 4, attribute-read-only.
    ATTRIBUTE_READ_ONLY = "HSM Error: Attribute is read only";
    /// `docs/reference/errors.md` 4, object-exists.
    OBJECT_EXISTS = "HSM Error: Object already exists";
    /// `docs/reference/errors.md` 4, masked-object-foreign.
    FOREIGN_MASKED_OBJECT = "HSM Error: Masked object is not valid on this HSM";
    /// `docs/reference/errors.md` 4, bad-signature.
    BAD_SIGNATURE = "HSM Error: Signature verification failed";
    /// `docs/reference/errors.md` 4, bad-public-key.
    BAD_PUBLIC_KEY = "HSM Error: Invalid public key";
    /// `docs/reference/errors.md` 4, quorum-key-2fa.
    TWO_FACTOR_ENABLED = "HSM Error: 2FA is enabled for this user";
    /// `docs/reference/errors.md` 4, bad-service.
    BAD_SERVICE = "HSM Error: Invalid service";
    /// `docs/reference/errors.md` 4, token-not-needed.
    QUORUM_NOT_ENABLED = "HSM Error: Quorum is not enabled for this service";
    /// `docs/reference/errors.md` 4, token-table-full.
    TOO_MANY_TOKENS = "HSM Error: Maximum number of tokens reached";
    /// `docs/reference/errors.md` 4, token-missing.
    NO_SUCH_TOKEN = "HSM Error: Token does not exist";
    /// `docs/reference/errors.md` 4, max-keys.
    TOO_MANY_KEYS = "HSM Error: Maximum number of keys reached";
    /// `docs/reference/errors.md` 4, key-use-denied.
    KEY_USE_DENIED = "HSM Error: The attributes of the key do not permit this operation";
    /// `docs/reference/errors.md` 4, limited-mode.
    NOT_ENCRYPTED = "E2E is not enabled on server {i}({name})";
    /// `docs/reference/errors.md` 4, connection-lost: the session is gone. Printed instead of a device's reason.
    CONNECTION_LOST = "connection to the server is lost";
    /// `docs/reference/cmu.md` 6.6: second hidden entry of createUser.
    REENTER_PASSWORD = "Re-enter password: ";
    /// `docs/reference/errors.md` 4, hpswd-mismatch.
    HPSWD_MISMATCH = "Passwords do not match";
    /// `docs/reference/host.md` 11, row 4: the address answers, but nothing listens on the port.
    CONNECTION_REFUSED = "Connection refused";

    /// `docs/reference/cloudhsm-cli.md` 16: `configure-cli` with both ways to name HSMs.
    CONFIGURE_ADDRESS_AND_CLUSTER = "error: the argument '-a <ENI IP address>...' cannot be used with '--cluster-id <Cluster ID>'";
    /// `docs/reference/host.md` 9.3: configure by somebody who may not write its files.
    CONFIGURE_DENIED = "Permission denied: '{path}'";
    /// `docs/reference/host.md` 9.3: an option of configure without its value.
    CONFIGURE_NO_VALUE = "configure: error: argument {option}: expected one argument";
    /// `docs/reference/host.md` 9.3: a value that is no address.
    CONFIGURE_NO_ADDRESS = "configure: error: invalid IP address: '{value}'";
    /// `docs/reference/host.md` 9.3: `-m` where the daemon has never connected.
    CONFIGURE_NO_CLUSTER = "Unable to read '{path}'";
    /// `docs/reference/host.md` 9.3: `--cmu` with an HSM that does not answer.
    CONFIGURE_NO_HSM = "Unable to connect to {value}";

    /// `docs/reference/cloudhsm-cli.md` 10: wrong password, unknown or locked user.
    CLI_BAD_CREDENTIALS = "Incorrect authentication credentials.";
    /// `docs/reference/cloudhsm-cli.md` 10: a command needs a login.
    CLI_NOT_LOGGED_IN = "User is not logged in";
    /// `docs/reference/cloudhsm-cli.md` 10: the role may not do this.
    CLI_NOT_PERMITTED = "This operation is not permitted for this user";
    /// `docs/reference/cloudhsm-cli.md` 10: a second login.
    CLI_LOGGED_IN = "A user is already logged in";
    /// `docs/reference/cloudhsm-cli.md` 10: a new password of another length.
    CLI_PASSWORD_LENGTH = "Password must be between 8 and 32 characters";
    /// `docs/reference/cloudhsm-cli.md` 10: a user who is logged in is deleted, or gets a new password.
    CLI_USER_BUSY = "User is currently logged in";
    /// `docs/reference/cloudhsm-cli.md` 10: a user with keys is deleted.
    CLI_USER_OWNS_KEYS = "User owns keys and cannot be deleted";
    /// `docs/reference/cloudhsm-cli.md` 10: an environment variable is missing or has another form.
    CLI_ENVIRONMENT = "Environment variable {name} is missing or invalid";
    /// `docs/reference/cloudhsm-cli.md` 9: the configuration is missing, or is none.
    CLI_CONFIG_UNREADABLE = "Could not read configuration file at location {path}";
    /// `docs/reference/cloudhsm-cli.md` 15: a file of a command is missing, or cannot be read.
    CLI_FILE_NOT_READ = "Could not read file at location {path}";
    /// `docs/reference/cloudhsm-cli.md` 15: a file cannot be written.
    CLI_FILE_NOT_WRITTEN = "Could not write file at location {path}";
    /// `docs/reference/cloudhsm-cli.md` 15: a token file has another form.
    CLI_BAD_TOKEN_FILE = "Invalid token file";

    /// `docs/reference/cmu.md` 9.1: heading of the argument lines.
    HELP_ARGUMENTS = "Arguments\n*********";
    /// `docs/reference/cmu.md` 9.1: heading of the description.
    HELP_DESCRIPTION = "Description\n***********";
    /// `docs/reference/cmu.md` 9.1: argument line for a server number.
    HELP_ARG_SERVER = "server ID: number of the server in the configuration, from 0";
    /// `docs/reference/cmu.md` 9.1: argument line for the word of `info`.
    HELP_ARG_INFO = "server: the word server";
    /// `docs/reference/cmu.md` 9.1: argument line for the type of a new user.
    HELP_ARG_NEW_TYPE = "user-type: CO/CU";
    /// `docs/reference/cmu.md` 9.1: argument line for the name of a new user.
    HELP_ARG_NEW_NAME = "user-name: letters, digits and underscores, at most 31";
    /// `docs/reference/cmu.md` 9.1: argument line for a user id.
    HELP_ARG_USER_ID = "user ID: id of the user on this server, see listUsers";
    /// `docs/reference/cmu.md` 9.1: argument line for a file to write.
    HELP_ARG_FILE = "file-name: file to write";
    /// `docs/reference/cmu.md` 9.1: argument line for a kind of certificate.
    HELP_ARG_CERTIFICATE = "certificate-type: 1 manufacturer root, 2 manufacturer hardware, 4 customer root, 8 cluster, signed by the customer root, 16 cluster, chained to the manufacturer root";
    /// `docs/reference/cmu.md` 9.1: argument line for a user type at login.
    HELP_ARG_LOGIN_TYPE = "user-type: CO/CU/PRECO (for PCO, usertype should be CO)";
    /// `docs/reference/cmu.md` 9.1: argument line for the present type of a user.
    HELP_ARG_PRESENT_TYPE = "user-type: present type of the user, CO/CU/PRECO";
    /// `docs/reference/cmu.md` 9.1: argument line for a user name.
    HELP_ARG_NAME = "user-name: name of the user";
    /// `docs/reference/cmu.md` 9.1: argument line for a password.
    HELP_ARG_PASSWORD = "password: password of the user; -hpswd asks for it without showing it";
    /// `docs/reference/cmu.md` 9.1: argument line for a new password.
    HELP_ARG_NEW_PASSWORD = "password: new password, 7 to 32 characters; -hpswd asks for it without showing it";
    /// `docs/reference/cmu.md` 9.1: argument line for the two-factor file.
    HELP_ARG_2FA = "-2fa: path of the authentication data file, for a CO with two-factor authentication";
    /// `docs/reference/cmu.md` 9.1: description of `help`, the sibling's words.
    HELP_HELP = "Lists all commands or syntax for specific command.";
    /// `docs/reference/cmu.md` 9.1: description of `info`.
    HELP_INFO = "Shows address, state and login of one server.";
    /// `docs/reference/cmu.md` 9.1: description of `server`.
    HELP_SERVER = "Enters server mode, in which commands reach that server alone.";
    /// `docs/reference/cmu.md` 9.1: description of `exit`.
    HELP_EXIT = "Leaves server mode.";
    /// `docs/reference/cmu.md` 9.1: description of `createUser`.
    HELP_CREATE_USER = "Creates a user on every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `deleteUser`.
    HELP_DELETE_USER = "Deletes a user from every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `enable_e2e`.
    HELP_ENABLE_E2E = "Sets up end-to-end encryption with the servers.";
    /// `docs/reference/cmu.md` 9.1: description of `getHSMInfo`.
    HELP_GET_HSM_INFO = "Shows hardware and firmware of every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `syncUser`.
    HELP_SYNC_USER = "Copies a user from this server to another one. In server mode only.";
    /// `docs/reference/cmu.md` 9.1: description of `getCert`.
    HELP_GET_CERT = "Saves a certificate of this server to a file. In server mode only.";
    /// `docs/reference/cmu.md` 9.1: description of `quit`.
    HELP_QUIT = "Disconnects from the servers and ends the utility.";
    /// `docs/reference/cmu.md` 9.1: description of `loginHSM`.
    HELP_LOGIN = "Logs a user in on every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `logoutHSM`.
    HELP_LOGOUT = "Logs the user out on every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `listUsers`.
    HELP_LIST_USERS = "Lists the users of every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `changePswd`.
    HELP_CHANGE_PSWD = "Sets the password of a user on every connected HSM.";
    /// `docs/reference/errors.md` 4, token-file-too-long.
    REGISTRATION_TOKEN_TOO_LONG = "registerQuorumPubKey failed: token exceeds 245 bytes";
    /// `docs/reference/errors.md` 4, approval-file.
    BAD_APPROVAL_FILE = "approveToken failed: invalid approval file";
    /// `docs/reference/cmu.md` 9.1: argument line for the type of the officer who registers a key.
    HELP_ARG_OFFICER_TYPE = "user-type: CO";
    /// `docs/reference/cmu.md` 9.1: argument line for the name of the user who is logged in.
    HELP_ARG_OWN_NAME = "user-name: name of the user who is logged in";
    /// `docs/reference/cmu.md` 9.1: argument line for a registration token.
    HELP_ARG_REGISTRATION = "registration-token: file with any data of at most 245 bytes";
    /// `docs/reference/cmu.md` 9.1: argument line for the signature of a registration token.
    HELP_ARG_SIGNED = "signed-registration-token: file with the signature over the token";
    /// `docs/reference/cmu.md` 9.1: argument line for a public key.
    HELP_ARG_PUBLIC_KEY = "public-key: PEM file of the RSA-2048 public key";
    /// `docs/reference/cmu.md` 9.1: argument line for a service.
    HELP_ARG_SERVICE = "service: 3 USER_MGMT, 4 MISC_CO";
    /// `docs/reference/cmu.md` 9.1: argument line for a token file.
    HELP_ARG_TOKEN = "token file: file to write, for the approvers to sign";
    /// `docs/reference/cmu.md` 9.1: argument line for an approval file.
    HELP_ARG_APPROVALS = "approval file: file that names the token, the approvers and their signatures";
    /// `docs/reference/cmu.md` 9.1: argument line for the number of a token.
    HELP_ARG_TOKEN_ID = "token id: id of the token, see listTokens";
    /// `docs/reference/cmu.md` 9.1: argument line for a quorum minimum.
    HELP_ARG_M = "m: number of approvals, 2 to 8";
    /// `docs/reference/cmu.md` 9.1: description of `registerQuorumPubKey`.
    HELP_REGISTER = "Registers your public key for quorum approval.";
    /// `docs/reference/cmu.md` 9.1: description of `getToken`.
    HELP_GET_TOKEN = "Gets a quorum token for one operation of a service.";
    /// `docs/reference/cmu.md` 9.1: description of `approveToken`.
    HELP_APPROVE_TOKEN = "Hands in the signatures of the approvers of a quorum token.";
    /// `docs/reference/cmu.md` 9.1: description of `listTokens`.
    HELP_LIST_TOKENS = "Lists the quorum tokens of every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `delToken`.
    HELP_DELETE_TOKEN = "Deletes a quorum token.";
    /// `docs/reference/cmu.md` 9.1: description of `getMValue`.
    HELP_GET_M_VALUE = "Shows the quorum minimum of a service.";
    /// `docs/reference/cmu.md` 9.1: description of `setMValue`.
    HELP_SET_M_VALUE = "Sets the quorum minimum of a service.";
    /// `docs/reference/cmu.md` 9.1: argument line for a key.
    HELP_ARG_KEY = "key handle: handle of the key, see findAllKeys";
    /// `docs/reference/cmu.md` 9.1: argument line for an attribute.
    HELP_ARG_ATTRIBUTE = "attribute id: number of the attribute, see listAttributes";
    /// `docs/reference/cmu.md` 9.1: argument line for an output file.
    HELP_ARG_OUTPUT = "file: file to write in place of the screen";
    /// `docs/reference/cmu.md` 9.1: argument line for the key hash.
    HELP_ARG_HASH = "key hash: 1 also shows the hash over all keys of each HSM";
    /// `docs/reference/cmu.md` 9.1: argument line for the value of an attribute.
    HELP_ARG_VALUE = "value: 0 or 1, or the text of a label";
    /// `docs/reference/cmu.md` 9.1: argument line for a share.
    HELP_ARG_SHARE = "share/unshare: 1 shares the key, 0 ends the share";
    /// `docs/reference/cmu.md` 9.1: description of `findAllKeys`.
    HELP_FIND_ALL_KEYS = "Lists the keys that a user owns or shares. The user id 0 lists all keys.";
    /// `docs/reference/cmu.md` 9.1: description of `getKeyInfo`.
    HELP_GET_KEY_INFO = "Shows the owner of a key, and with whom it is shared.";
    /// `docs/reference/cmu.md` 9.1: description of `getAttribute`.
    HELP_GET_ATTRIBUTE = "Shows an attribute of a key on every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `listAttributes`.
    HELP_LIST_ATTRIBUTES = "Lists the attributes of keys with their numbers.";
    /// `docs/reference/cmu.md` 9.1: description of `setAttribute`.
    HELP_SET_ATTRIBUTE = "Changes an attribute of a key on every connected HSM.";
    /// `docs/reference/cmu.md` 9.1: description of `shareKey`.
    HELP_SHARE_KEY = "Shares a key with a crypto user, or ends the share.";
    /// `docs/reference/cmu.md` 9.1: description of `syncKey`.
    HELP_SYNC_KEY = "Copies a key from this server to another one. In server mode only.";
    /// `docs/reference/cmu.md` 9.16: what `getKeyInfo` calls a session key.
    SESSION_KEY = "Session Key,";
    /// `docs/reference/kmu.md` 4: the line of a flag in a help block.
    KMU_FLAG = "       {flag}  specifies the {value}";
    /// `docs/reference/kmu.md` 8, kmu-unknown-code.
    KMU_UNKNOWN_CODE = "Unknown error";
    /// `docs/reference/cloudhsm-cli.md` 3.3: a quote that is not closed, or a backslash at the end.
    INVALID_QUOTING = "error: Invalid quoting";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what the list of commands says of `cluster`.
    ABOUT_CLUSTER = "Commands to manage the cluster";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what it says of `key`.
    ABOUT_KEY = "Commands to manage keys";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what it says of `quorum`.
    ABOUT_QUORUM = "Commands to manage quorum authentication";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what it says of `quorum token-sign`.
    ABOUT_QUORUM_TOKEN_SIGN = "Quorum authentication with signed tokens";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what it says of `user`.
    ABOUT_USER = "Commands to manage users";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what it says of `user change-quorum`.
    ABOUT_CHANGE_QUORUM = "Change a user's Quorum Strategy";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what it says of `user change-quorum token-sign`.
    ABOUT_CHANGE_QUORUM_TOKEN_SIGN = "Register a public key using token-sign quorum strategy";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what it says of `interactive`.
    ABOUT_INTERACTIVE = "Start the interactive mode";
    /// `docs/reference/cloudhsm-cli.md` 6.1: what it says of `quit`.
    ABOUT_QUIT = "Exit the CLI";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: an id, `--aad` or `--iv` of another form.
    CLI_NOT_HEXADECIMAL = "expected an even number of hexadecimal digits";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: an attribute that does not exist.
    CLI_NO_ATTRIBUTE = "unknown key attribute {name}";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: an attribute without a value.
    CLI_NO_SETTING = "expected KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a value of another form.
    CLI_ATTRIBUTE_VALUE = "invalid value for the key attribute {name}";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a filter of another form.
    CLI_NO_FILTER = "expected key-reference=KEY_REFERENCE or attr.KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: `--data` or `--signature` of another form.
    CLI_NOT_BASE64 = "Invalid Base64 data";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: `--mgf` with another hash function.
    CLI_OTHER_MGF = "The mask generation function must use the same hash function";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a label that is too long.
    CLI_LONG_LABEL = "Key label must not exceed 127 bytes";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: `--role admin` for a share.
    CLI_SHARE_WITH_ADMIN = "Keys can only be shared with crypto users";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: `key generate-file` for another kind of key.
    CLI_OTHER_ENCODING = "The encoding does not support the selected key";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: ECDSA with a weak hash function.
    CLI_INVALID_MECHANISM = "Invalid mechanism";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: `cluster mtls` on the older type.
    CLI_OLDER_HSM = "This operation is not supported on hsm1.medium";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a file that is no trust anchor.
    CLI_BAD_ANCHOR = "Invalid Certificate: Trust anchor could not be parsed or has an unsupported key.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: an unknown `--cluster-id`.
    CLI_NO_CLUSTER = "Cluster {id} is not in the configuration file";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a token for a key without `--filter`.
    CLI_TOKEN_WITHOUT_KEY = "A key filter is required for this service";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `crypto`.
    ABOUT_CRYPTO = "Commands for cryptographic operations";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `crypto sign`.
    ABOUT_SIGN = "Sign data with a private key";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `crypto verify`.
    ABOUT_VERIFY = "Verify a signature with a public key";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `crypto verify ml-dsa`.
    ABOUT_VERIFY_ML_DSA = "Verifies data with a ML-DSA public key";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `cluster mtls`.
    ABOUT_MTLS = "Commands to manage mutual TLS";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `key generate-symmetric`.
    ABOUT_GENERATE_SYMMETRIC = "Generate a symmetric key";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `key generate-asymmetric-pair`.
    ABOUT_GENERATE_PAIR = "Generate an asymmetric key pair";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `key import`.
    ABOUT_IMPORT = "Import a public key";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `key wrap`.
    ABOUT_WRAP = "Wrap a key with another key";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `key unwrap`.
    ABOUT_UNWRAP = "Unwrap a key into the HSM cluster";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: an unknown key store.
    KMS_NO_STORE = "The custom key store {id} was not found.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a key store in another state.
    KMS_STATE = "The connection state of the custom key store {id} does not permit this operation.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a password of another length, or none.
    KMS_PASSWORD = "The key store password must have 7 to 32 characters.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a name that is taken.
    KMS_NAME = "A custom key store with the name {id} exists already.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: an unknown cluster.
    KMS_NO_CLUSTER = "The CloudHSM cluster {id} was not found.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a second key store for a cluster.
    KMS_CLUSTER_IN_USE = "The CloudHSM cluster {id} is associated with a custom key store already.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: a key store with keys is deleted.
    KMS_HAS_KEYS = "The custom key store {id} contains KMS keys.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: `create-key` with another origin.
    KMS_ORIGIN = "A key in a CloudHSM key store must have the origin AWS_CLOUDHSM.";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `add-cluster`.
    ABOUT_ADD_CLUSTER = "Add a cluster to the configuration";
    /// `docs/reference/cloudhsm-cli-keys.md` 15: the line for `remove-cluster`.
    ABOUT_REMOVE_CLUSTER = "Remove a cluster from the configuration";
    /// `docs/reference/lifecycle.md` 10.3: `configure-cli --cluster-id` finds no address.
    CONFIGURE_NO_ACTIVE_HSM = "No active HSM was found for the cluster {id}";
    /// `docs/reference/lifecycle.md` 10.3: a cluster is in another state.
    API_STATE = "Cluster {id} is not in a valid state for this operation.";
    /// `docs/reference/lifecycle.md` 10.3: delete-hsm for an HSM that is in a change.
    API_HSM_STATE = "HSM {id} is being created or deleted.";
    /// `docs/reference/lifecycle.md` 10.3: a backup is in another state.
    API_BACKUP_STATE = "Backup {id} is not in the state {state}.";
    /// `docs/reference/lifecycle.md` 10.3: initialize-cluster without an HSM.
    API_NO_HSM = "Cluster {id} does not contain an active HSM.";
    /// `docs/reference/lifecycle.md` 10.3: no certificate, or an expired one.
    API_NO_CERTIFICATE = "The certificate provided is not valid.";
    /// `docs/reference/lifecycle.md` 10.3: the trust anchor is no CA, is weak, or has expired.
    API_TRUST_ANCHOR = "The trust anchor provided is not valid.";
    /// `docs/reference/lifecycle.md` 10.3: a certificate for another key.
    API_OTHER_KEY = "The signed certificate does not match the cluster's certificate signing request.";
    /// `docs/reference/lifecycle.md` 10.3: a certificate of another CA.
    API_OTHER_CA = "The signed certificate was not issued by the trust anchor provided.";
    /// `docs/reference/lifecycle.md` 10.3: create-hsm in another zone.
    API_NO_SUBNET = "Cluster {id} has no subnet in the Availability Zone {zone}.";
    /// `docs/reference/lifecycle.md` 10.3: two subnets in one zone.
    API_TWO_SUBNETS = "Only one subnet can be given for the Availability Zone {zone}.";
    /// `docs/reference/lifecycle.md` 10.3: `--network-type DUALSTACK`.
    API_NO_IPV6 = "The subnets of a DUALSTACK cluster must have IPv6 addresses.";
    /// `docs/reference/lifecycle.md` 10.3: a backup of the other mode.
    API_OTHER_MODE = "The mode of the cluster must be the mode of its source backup.";
    /// `docs/reference/lifecycle.md` 10.3: a wrong `--ip-address`.
    API_ADDRESS = "The IP address {address} is not available in the subnet {subnet}.";
    /// `docs/reference/lifecycle.md` 10.3: delete-hsm.
    API_WHICH_HSM = "Exactly one of HsmId, EniId and EniIp must be given.";
    /// `docs/reference/lifecycle.md` 10.3: delete-cluster.
    API_HSMS_LEFT = "Cluster {id} cannot be deleted while it contains HSMs.";
    /// `docs/reference/lifecycle.md` 10.3: a quota.
    API_QUOTA = "The limit of {limit} {what} has been reached.";
    /// `docs/reference/lifecycle.md` 10.3: a wrong number of days.
    API_RETENTION = "The backup retention must be between 7 and 379 days.";
    /// `docs/reference/lifecycle.md` 10.3: modify-cluster without a change.
    API_NO_CHANGE = "The request does not contain a modification.";
    /// `docs/reference/lifecycle.md` 10.3: an unknown filter.
    API_FILTER = "There is no filter with the name {name}.";
    /// `docs/reference/lifecycle.md` 10.3: a wrong destination.
    API_REGION = "A backup cannot be copied to the Region {region}.";
    /// `docs/reference/lifecycle.md` 10.3: a policy without a statement.
    API_POLICY = "The resource policy provided is not valid.";
    /// `docs/reference/lifecycle.md` 10.3: a word that the model does not have.
    API_ENUM = "Member must satisfy enum value set: [{set}]";
    /// `docs/reference/lifecycle.md` 10.3: a text that is too long.
    API_LENGTH = "Member must have length less than or equal to {limit}";
    /// `docs/reference/road-from-an-empty-account.md` 13: a string or list that is too short.
    API_MIN_LENGTH = "Member must have length greater than or equal to {limit}";
    /// `docs/reference/road-from-an-empty-account.md` 13: a number that is too small.
    API_MIN_VALUE = "Member must have value greater than or equal to {limit}";
    /// `docs/reference/road-from-an-empty-account.md` 13: a number that is too large.
    API_MAX_VALUE = "Member must have value less than or equal to {limit}";
    /// `docs/reference/road-from-an-empty-account.md` 13: a value of the wrong type.
    API_TYPE = "Member must have the type that the API defines";
    /// `docs/reference/road-from-an-empty-account.md` 13: a page token that the service didn't issue.
    API_TOKEN = "The pagination token is not valid.";
    /// `docs/reference/road-from-an-empty-account.md` 13: a filter that EC2 doesn't have.
    EC2_FILTER = "The filter '{name}' is invalid";
    /// `docs/reference/road-from-an-empty-account.md` 13: a rule without a security group.
    EC2_NO_GROUP = "The request must contain the parameter groupName or groupId";
    /// `docs/reference/road-from-an-empty-account.md` 13: an incomplete rule or an empty list of security groups.
    EC2_INCOMPLETE = "The request must specify a {what}.";
    /// `docs/reference/road-from-an-empty-account.md` 13: parameters that exclude each other.
    EC2_COMBINATION = "The parameter {first} cannot be combined with {second}";
    /// `docs/reference/road-from-an-empty-account.md` 13: a key store described by both ID and name.
    KMS_ID_AND_NAME = "Specify either CustomKeyStoreId or CustomKeyStoreName, but not both.";
    /// `docs/reference/road-from-an-empty-account.md` 13: a move to an unrelated cluster.
    KMS_NOT_RELATED = "The cluster certificate of {id} differs from the certificate of the original cluster.";
    /// `docs/reference/road-from-an-empty-account.md` 13: any other type of key.
    KMS_KEY_TYPE = "A custom key store supports only single-Region symmetric encryption keys.";
    /// `docs/reference/road-from-an-empty-account.md` 13: a tag key that is given twice.
    KMS_DUPLICATE_TAG = "Duplicate tag key: {id}";
    /// `docs/reference/road-from-an-empty-account.md` 13: a tag key with the reserved prefix.
    API_RESERVED_TAG = "The tag key '{id}' starts with aws:, which is reserved for AWS.";
    /// `docs/reference/road-from-an-empty-account.md` 13: an unknown KMS key.
    KMS_NO_KEY = "Key '{id}' is not found.";
    /// `docs/reference/road-from-an-empty-account.md` 13: a change to a key that is pending deletion.
    KMS_PENDING = "{id} is pending deletion.";
    /// `docs/reference/road-from-an-empty-account.md` 13: a cancellation with nothing to cancel.
    KMS_NOT_PENDING = "{id} is not pending deletion.";
    /// `docs/reference/road-from-an-empty-account.md` 13: a waiting period that is out of range.
    KMS_WAITING_PERIOD = "PendingWindowInDays must be between 7 and 30.";
    /// `docs/reference/lifecycle.md` 10.3: an unknown identifier of EC2. Only that of a subnet is attested.
    EC2_MISSING = "The {what} '{id}' does not exist";
    /// `docs/reference/lifecycle.md` 10.3: a wrong value for EC2.
    EC2_VALUE = "Invalid value '{value}' in the request to EC2.";
    /// `docs/reference/lifecycle.md` 10.3: a rule that is there.
    EC2_DUPLICATE = "the specified rule \"{rule}, ALLOW\" already exists";
    /// `docs/reference/lifecycle.md` 10.3: a rule that is not there.
    EC2_NO_RULE = "The specified rule does not exist in this security group.";
    /// `docs/reference/lifecycle.md` 10.3: `--version` on Windows.
    AWS_VERSION_ON_WINDOWS = "aws-cli/2.36.7 Python/3.13.11 Windows/2019Server exe/AMD64";
}

/// Audit response code of an operation that needs a login (`docs/reference/errors.md` 1.18). No code is published
/// (`docs/reference/hsm-model.md` 10.4).
pub const NOT_LOGGED_IN_CODE: u16 = 0xd0;
/// Audit response code of an operation that the user's type may not do (`docs/reference/errors.md` 1.19).
pub const NOT_PERMITTED_CODE: u16 = 0xd1;
/// Audit response code of an operation on a user who is logged in (`docs/reference/errors.md` 1.17).
pub const USER_BUSY_CODE: u16 = 0xd2;
/// Audit response code of the attested text `Invalid input data/params`, whose code is not known
/// (`docs/reference/errors.md` 2).
pub const INVALID_INPUT_CODE: u16 = 0xd3;

/// Audit response code of the attested text `This user is already created`, whose code is not known
/// (`docs/reference/errors.md` 2).
pub const USER_EXISTS_CODE: u16 = 0xd4;
/// Audit response code of [`TOO_MANY_USERS`].
pub const TOO_MANY_USERS_CODE: u16 = 0xd5;
/// Audit response code of the attested text `RET_MXN_AUTH_FAILED`, whose code is not known
/// (`docs/reference/errors.md` 2).
pub const QUORUM_MISSING_CODE: u16 = 0xd6;
/// Audit response code of [`USER_OWNS_KEYS`].
pub const USER_OWNS_KEYS_CODE: u16 = 0xd7;
/// Audit response code of [`BAD_AUTHENTICATION_DATA`].
pub const BAD_AUTHENTICATION_DATA_CODE: u16 = 0xd8;
/// Audit response code of [`BAD_ATTRIBUTE`].
pub const BAD_ATTRIBUTE_CODE: u16 = 0xd9;
/// Audit response code of [`ATTRIBUTE_READ_ONLY`].
pub const ATTRIBUTE_READ_ONLY_CODE: u16 = 0xda;
/// Audit response code of [`OBJECT_EXISTS`].
pub const OBJECT_EXISTS_CODE: u16 = 0xdc;
/// Audit response code of [`FOREIGN_MASKED_OBJECT`].
pub const FOREIGN_MASKED_OBJECT_CODE: u16 = 0xdd;
/// Audit response code of [`NO_CERTIFICATE`].
pub const NO_CERTIFICATE_CODE: u16 = 0xde;
/// Audit response code of [`BAD_SIGNATURE`].
pub const BAD_SIGNATURE_CODE: u16 = 0xdf;
/// Audit response code of [`BAD_PUBLIC_KEY`].
pub const BAD_PUBLIC_KEY_CODE: u16 = 0xe0;
/// Audit response code of [`TWO_FACTOR_ENABLED`].
pub const TWO_FACTOR_ENABLED_CODE: u16 = 0xe1;
/// Audit response code of [`BAD_SERVICE`].
pub const BAD_SERVICE_CODE: u16 = 0xe2;
/// Audit response code of [`QUORUM_NOT_ENABLED`].
pub const QUORUM_NOT_ENABLED_CODE: u16 = 0xe3;
/// Audit response code of [`TOO_MANY_TOKENS`].
pub const TOO_MANY_TOKENS_CODE: u16 = 0xe4;
/// Audit response code of [`NO_SUCH_TOKEN`].
pub const NO_SUCH_TOKEN_CODE: u16 = 0xe5;

/// Audit response code of [`TOO_MANY_KEYS`].
pub const TOO_MANY_KEYS_CODE: u16 = 0xe6;

/// Audit response code of [`KEY_USE_DENIED`].
pub const KEY_USE_DENIED_CODE: u16 = 0xe7;

/// The first of the codes that KMU has for situations without a known one (`docs/reference/kmu.md` 8).
pub const KMU_CODES: u32 = 0xf0;

/// The code of KMU for a daemon that has stopped (`docs/reference/kmu.md` 3).
pub const KMU_NO_DAEMON_CODE: u32 = 0x4000_0041;

/// Fills each `{key}` of a text with its value. Values are not searched for further keys.
pub fn fill(text: &str, values: &[(&str, &str)]) -> String {
    let mut filled = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('{') {
        filled.push_str(before);
        let found = after.split_once('}').and_then(|(key, tail)| {
            let (_, value) = values.iter().find(|(name, _)| *name == key)?;
            Some((value, tail))
        });
        match found {
            Some((value, tail)) => {
                filled.push_str(value);
                rest = tail;
            }
            None => {
                filled.push('{');
                rest = after;
            }
        }
    }
    filled.push_str(rest);
    filled
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn filling_replaces_known_keys_once() {
        assert_eq!(
            fill("{cmd} on {i}({name})", &[("cmd", "{i}"), ("i", "0")]),
            "{i} on 0({name})"
        );
        assert_eq!(fill("no keys {", &[]), "no keys {");
    }

    #[test]
    fn no_text_is_listed_twice() {
        let mut texts: Vec<_> = ALL.iter().map(|(_, text)| text).collect();
        texts.sort_unstable();
        texts.dedup();
        assert_eq!(texts.len(), ALL.len());
    }
}

//! Tests each CMU error's message, its audit records, and the reason ID that lessons receive.
//!
//! The cases come from `docs/reference/errors.md` §1, 2 and 4, and cover only simulated commands.

use std::fs;

use dojo_cluster::{
    cloud::Fault,
    hsm::{AuditEvent, Client, HsmError},
    hsm_text::RawRecord,
    inferred::{self, fill},
};
use dojo_machine::Flavour;
use dojo_world::{Preset, World};

use crate::{
    support::{
        StandaloneTool,
        world_builder::{TestUser, WorldBuilder},
    },
    tools::helpers::enter_lines,
};

/// Builds a world with two HSMs that both have one officer and two crypto users. The first HSM also
/// has a second officer, `carol`.
fn two_hsms() -> World {
    two_hsms_builder().world()
}

fn two_hsms_builder() -> WorldBuilder {
    let second = vec![
        TestUser::new("CO", "admin", "co12345"),
        TestUser::app_user(),
        TestUser::new("CU", "bob", "password1"),
        TestUser::new("CU", "eve", "password1"),
    ];
    let mut first = second.clone();
    first.push(TestUser::new("CO", "carol", "password1"));
    WorldBuilder::hsms(
        Flavour::Linux,
        &[("10.0.2.9", first), ("10.0.3.11", second)],
    )
}

fn two_officers() -> World {
    let [admin, carol] = ["admin", "carol"].map(|name| TestUser::new("CO", name, "co12345"));
    let users = vec![
        admin,
        TestUser::app_user(),
        TestUser::new("CU", "bob", "password1"),
        carol,
    ];
    WorldBuilder::hsms(
        Flavour::Linux,
        &[("10.0.2.9", users.clone()), ("10.0.3.11", users)],
    )
    .world()
}

fn without_certificate() -> World {
    two_hsms_builder()
        .without_file("/opt/cloudhsm/etc/customerCA.crt")
        .world()
}

/// Builds a world with one HSM that already has the maximum number of users.
fn full_hsm() -> World {
    WorldBuilder::with_addresses(Preset::Big, Flavour::Linux, &["10.0.1.10"]).world()
}

const LOGIN: &str = "loginHSM CO admin co12345";

/// A test case: a command that CMU should reject, with the expected message and audit records.
struct Row {
    /// The ID that CMU reports to lessons to say why the command was rejected.
    id: &'static str,
    world: fn() -> World,
    /// Lines to type first. Their output isn't checked.
    setup: &'static [&'static str],
    /// The rejected command, followed by the answers to its prompts.
    input: &'static [&'static str],
    /// Whole lines that must appear in the output. Here and in `records`, `{NAME}` stands for that
    /// message in [`inferred`].
    message: &'static str,
    /// The values of that message's placeholders.
    values: &'static [(&'static str, &'static str)],
    /// The records added to the first HSM's audit log, in the form that [`audit_fields`] returns.
    records: &'static [[&'static str; 4]],
}

impl Row {
    const DEFAULT: Self = Self {
        id: "",
        world: two_hsms,
        setup: &[],
        input: &[],
        message: "",
        values: &[],
        records: &[],
    };
}

// User types and responses, as they appear in audit records.
const CU: &str = "CN_CRYPTO_USER (1)";
const CO: &str = "CN_CRYPTO_OFFICER (2)";
const NO_LOGIN: &str = "208:HSM Error: No user is logged in to do this operation";
const NOT_PERMITTED: &str =
    "209:HSM Error: The current logged in user is not authorized to do this operation";
const BUSY: &str = "210:HSM Error: Deletion or Changing password of a logged in User is denied";
const INVALID: &str = "211:HSM Error: Invalid input data/params";
const EXISTS: &str = "212:HSM Error: This user is already created";
const MAX_USERS: &str = "213:{TOO_MANY_USERS}";
const NO_SUCH_USER: &str = "206:HSM Error: This user doesn't exist";
const LOGIN_FAILURE: &str = "163:HSM Error: RET_USER_LOGIN_FAILURE";
const QUORUM_DISABLED: &str = "227:{QUORUM_NOT_ENABLED}";
const NO_TOKEN: &str = "229:{NO_SUCH_TOKEN}";
const QUORUM_FAILED: &str = "214:RET_MXN_AUTH_FAILED";
const SUCCESS: &str = "0:HSM Return: SUCCESS";

/// A username that's one character too long. The audit log records the first 31 characters.
const LONG_NAME: &str = "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx";

const ROWS: &[Row] = &[
    Row {
        id: "unknown-command",
        input: &["frobnicate now"],
        message: "{UNKNOWN_COMMAND}",
        values: &[("word", "frobnicate")],
        ..Row::DEFAULT
    },
    Row {
        id: "ambiguous-command",
        input: &["list"],
        message: "{AMBIGUOUS_COMMAND}",
        values: &[("word", "list")],
        ..Row::DEFAULT
    },
    Row {
        id: "usage",
        input: &["deleteUser CU"],
        message: "{USAGE}",
        values: &[("syntax", "deleteUser <user-type> <user-name>")],
        ..Row::DEFAULT
    },
    Row {
        id: "bad-server-number",
        input: &["server 2"],
        message: "{BAD_SERVER_NUMBER}",
        values: &[("value", "2")],
        ..Row::DEFAULT
    },
    Row {
        id: "bad-server-number",
        input: &["info server 02x"],
        message: "{BAD_SERVER_NUMBER}",
        values: &[("value", "02x")],
        ..Row::DEFAULT
    },
    Row {
        id: "bad-server-number",
        setup: &["server 0", LOGIN],
        input: &["syncUser 3 0"],
        message: "{BAD_SERVER_NUMBER}",
        values: &[("value", "0")],
        ..Row::DEFAULT
    },
    Row {
        id: "server-mode-only",
        setup: &[LOGIN],
        input: &["syncUser 3 1"],
        message: "{SERVER_MODE_ONLY}",
        values: &[("cmd", "syncUser")],
        ..Row::DEFAULT
    },
    Row {
        id: "server-mode-only",
        input: &["getCert PO.crt 4"],
        message: "{SERVER_MODE_ONLY}",
        values: &[("cmd", "getCert")],
        ..Row::DEFAULT
    },
    Row {
        id: "limited-mode",
        world: without_certificate,
        input: &[LOGIN],
        message: "loginHSM failed: {NOT_ENCRYPTED}",
        values: &[("i", "0"), ("name", "10.0.2.9")],
        ..Row::DEFAULT
    },
    Row {
        id: "limited-mode",
        world: without_certificate,
        input: &["createUser CU dave password1"],
        message: "createUser failed: {NOT_ENCRYPTED}",
        values: &[("i", "0"), ("name", "10.0.2.9")],
        ..Row::DEFAULT
    },
    Row {
        id: "not-logged-in",
        input: &["logoutHSM"],
        message: "logoutHSM failed: HSM Error: No user is logged in to do this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "not-logged-in",
        input: &["createUser CU dave password1", "y", "A"],
        message: "createUser failed: HSM Error: No user is logged in to do this operation",
        records: &[["CN_CREATE_USER (0x3)", NO_LOGIN, "dave", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-logged-in",
        input: &["createUser CO dave password1", "y", "A"],
        message: "createUser failed: HSM Error: No user is logged in to do this operation",
        records: &[["CN_CREATE_CO (0x4)", NO_LOGIN, "dave", CO]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-logged-in",
        input: &["createUser XX dave password1", "y", "A"],
        message: "createUser failed: HSM Error: No user is logged in to do this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "not-logged-in",
        input: &["deleteUser CU bob", "B"],
        message: "deleteUser failed: HSM Error: No user is logged in to do this operation",
        records: &[["CN_DELETE_USER (0xa1)", NO_LOGIN, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-logged-in",
        input: &["changePswd CU bob password2", "y", "A"],
        message: "changePswd failed: HSM Error: No user is logged in to do this operation",
        records: &[["CN_CHANGE_PSWD (0x9)", NO_LOGIN, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-logged-in",
        setup: &["server 0"],
        input: &["syncUser 3 1"],
        message: "syncUser failed: HSM Error: No user is logged in to do this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &["loginHSM CU bob password1"],
        input: &["createUser CU dave password1", "y", "A"],
        message: "createUser failed: HSM Error: The current logged in user is not authorized to do \
                  this operation",
        records: &[["CN_CREATE_USER (0x3)", NOT_PERMITTED, "dave", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &["loginHSM CU bob password1"],
        input: &["changePswd CU eve password2", "y", "A"],
        message: "changePswd failed: HSM Error: The current logged in user is not authorized to do \
                  this operation",
        records: &[["CN_CHANGE_PSWD (0x9)", NOT_PERMITTED, "eve", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &["loginHSM CU bob password1"],
        input: &["deleteUser CU eve", "B"],
        message: "deleteUser failed: HSM Error: The current logged in user is not authorized to do \
                  this operation",
        records: &[["CN_DELETE_USER (0xa1)", NOT_PERMITTED, "eve", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &["loginHSM CU bob password1", "server 0"],
        input: &["syncUser 3 1"],
        message: "syncUser failed: HSM Error: The current logged in user is not authorized to do \
                  this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &[LOGIN],
        input: &["deleteUser AU app_user", "B"],
        message: "deleteUser failed: HSM Error: The current logged in user is not authorized to do \
                  this operation",
        records: &[[
            "CN_DELETE_USER (0xa1)",
            NOT_PERMITTED,
            "app_user",
            "CN_APPLIANCE_USER (5)",
        ]],
        ..Row::DEFAULT
    },
    Row {
        id: "login-failure",
        input: &["loginHSM CO admin wrongpass"],
        message: "loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE",
        records: &[["CN_LOGIN (0xd)", LOGIN_FAILURE, "admin", CO]],
        ..Row::DEFAULT
    },
    Row {
        id: "login-failure",
        setup: &[
            "loginHSM CU bob x",
            "loginHSM CU bob x",
            "loginHSM CU bob x",
            "loginHSM CU bob x",
            "loginHSM CU bob x",
            "loginHSM CU bob x",
        ],
        input: &["loginHSM CU bob password1"],
        message: "loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE",
        records: &[["CN_LOGIN (0xd)", LOGIN_FAILURE, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "bad-user-type",
        input: &["loginHSM co admin co12345"],
        message: "loginHSM failed: invalid user type",
        ..Row::DEFAULT
    },
    Row {
        id: "bad-user-type",
        setup: &[LOGIN],
        input: &["createUser PRECO dave password1", "y", "A"],
        message: "createUser failed: invalid user type",
        ..Row::DEFAULT
    },
    Row {
        id: "bad-user-type",
        setup: &[LOGIN],
        input: &["changePswd AU app_user password1", "y", "A"],
        message: "changePswd failed: invalid user type",
        ..Row::DEFAULT
    },
    Row {
        id: "bad-user-type",
        setup: &[LOGIN],
        input: &["deleteUser cu bob", "B"],
        message: "deleteUser failed: invalid user type",
        ..Row::DEFAULT
    },
    Row {
        id: "bad-password-length",
        setup: &[LOGIN],
        input: &["createUser CU dave short1", "y", "A"],
        message: "createUser failed: min pswd len 7 and max pswd len 32",
        records: &[["CN_CREATE_USER (0x3)", INVALID, "dave", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "bad-password-length",
        setup: &[LOGIN],
        input: &["changePswd CU bob short1", "y", "A"],
        message: "changePswd failed: min pswd len 7 and max pswd len 32",
        records: &[["CN_CHANGE_PSWD (0x9)", INVALID, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "bad-user-name",
        setup: &[LOGIN],
        input: &["createUser CU a-b password1", "y", "A"],
        message: "createUser failed: HSM Error: Invalid input data/params",
        records: &[["CN_CREATE_USER (0x3)", INVALID, "a-b", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "bad-user-name",
        setup: &[LOGIN],
        input: &[
            "createUser CU xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx password1",
            "y",
            "A",
        ],
        message: "createUser failed: HSM Error: Invalid input data/params",
        records: &[[
            "CN_CREATE_USER (0x3)",
            INVALID,
            LONG_NAME.split_at(31).0,
            CU,
        ]],
        ..Row::DEFAULT
    },
    Row {
        id: "user-missing",
        input: &["loginHSM CU nobody password1"],
        message: "loginHSM failed: HSM Error: This user doesn't exist",
        records: &[["CN_LOGIN (0xd)", NO_SUCH_USER, "nobody", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "user-missing",
        setup: &[LOGIN],
        input: &["changePswd CU nobody password1", "y", "A"],
        message: "changePswd failed: HSM Error: This user doesn't exist",
        records: &[["CN_CHANGE_PSWD (0x9)", NO_SUCH_USER, "nobody", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "user-missing",
        setup: &[LOGIN],
        input: &["deleteUser CU nobody", "B"],
        message: "deleteUser failed: HSM Error: This user doesn't exist",
        records: &[["CN_DELETE_USER (0xa1)", NO_SUCH_USER, "nobody", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "user-missing",
        setup: &[LOGIN, "server 0"],
        input: &["syncUser 9 1"],
        message: "syncUser failed: HSM Error: This user doesn't exist",
        records: &[["CN_EXTRACT_MASKED_OBJECT_USER (0xf0)", NO_SUCH_USER, "", ""]],
        ..Row::DEFAULT
    },
    Row {
        id: "user-exists",
        setup: &[LOGIN],
        input: &["createUser CU bob password1", "y", "A"],
        message: "createUser failed: HSM Error: This user is already created",
        records: &[["CN_CREATE_USER (0x3)", EXISTS, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "max-users",
        world: full_hsm,
        setup: &[LOGIN],
        input: &["createUser CU dave password1", "y", "A"],
        message: "createUser failed: {TOO_MANY_USERS}",
        records: &[["CN_CREATE_USER (0x3)", MAX_USERS, "dave", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "user-busy",
        setup: &[LOGIN],
        input: &["deleteUser CO admin", "B"],
        message: "deleteUser failed: HSM Error: Deletion or Changing password of a logged in User \
                  is denied",
        records: &[["CN_DELETE_USER (0xa1)", BUSY, "admin", CO]],
        ..Row::DEFAULT
    },
    Row {
        id: "hpswd-mismatch",
        setup: &[LOGIN],
        input: &["createUser CU dave -hpswd", "password1", "password2"],
        message: "{HPSWD_MISMATCH}",
        ..Row::DEFAULT
    },
    Row {
        id: "hpswd-mismatch",
        setup: &[LOGIN],
        input: &["changePswd CU bob -hpswd", "password1", "password2"],
        message: "{HPSWD_MISMATCH}",
        ..Row::DEFAULT
    },
    Row {
        id: "user-exists-on-destination",
        setup: &[LOGIN, "server 1"],
        input: &["syncUser 3 0"],
        message: "user already created, unable to insert object",
        records: &[["CN_INSERT_MASKED_OBJECT_USER (0xf1)", EXISTS, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "user-exists-on-destination",
        setup: &[LOGIN, "server 0"],
        input: &["syncUser 3 1"],
        message: "{NOT_SYNCED}",
        records: &[["CN_EXTRACT_MASKED_OBJECT_USER (0xf0)", SUCCESS, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "file-read",
        setup: &[LOGIN],
        input: &["registerQuorumPubKey CO admin /no /no /no"],
        message: "{FILE_NOT_OPENED}",
        values: &[("path", "/no")],
        ..Row::DEFAULT
    },
    Row {
        id: "file-read",
        setup: &[LOGIN],
        input: &["approveToken /no"],
        message: "{FILE_NOT_OPENED}",
        values: &[("path", "/no")],
        ..Row::DEFAULT
    },
    Row {
        id: "token-file-too-long",
        setup: &[LOGIN],
        input: &[
            "registerQuorumPubKey CO admin /opt/cloudhsm/etc/customerCA.crt \
             /opt/cloudhsm/etc/customerCA.crt /opt/cloudhsm/etc/customerCA.crt",
        ],
        message: "registerQuorumPubKey failed: token exceeds 245 bytes",
        ..Row::DEFAULT
    },
    Row {
        id: "bad-public-key",
        setup: &[LOGIN],
        input: &[
            "registerQuorumPubKey CO admin /etc/security/limits.d/cloudhsm.conf \
             /etc/security/limits.d/cloudhsm.conf /opt/cloudhsm/etc/customerCA.crt",
            "y",
        ],
        message: "registerQuorumPubKey failed: {BAD_PUBLIC_KEY}",
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &[LOGIN],
        input: &[
            "registerQuorumPubKey CO carol /etc/security/limits.d/cloudhsm.conf \
             /etc/security/limits.d/cloudhsm.conf /opt/cloudhsm/etc/customerCA.crt",
            "y",
        ],
        message: "registerQuorumPubKey failed: HSM Error: The current logged in user is not \
                  authorized to do this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "approval-file",
        setup: &[LOGIN],
        input: &["approveToken /opt/cloudhsm/etc/customerCA.crt"],
        message: "approveToken failed: invalid approval file",
        ..Row::DEFAULT
    },
    Row {
        id: "bad-service",
        setup: &[LOGIN],
        input: &["getMValue 5"],
        message: "getMValue failed: {BAD_SERVICE}",
        ..Row::DEFAULT
    },
    Row {
        id: "bad-service",
        setup: &[LOGIN],
        input: &["setMValue 2 2", "y"],
        message: "setMValue failed: {BAD_SERVICE}",
        ..Row::DEFAULT
    },
    Row {
        id: "bad-m-value",
        setup: &[LOGIN],
        input: &["setMValue 3 3", "y"],
        message: "setMValue failed: HSM Error: Invalid input data/params",
        records: &[["CN_SET_M_VALUE", INVALID, "", ""]],
        ..Row::DEFAULT
    },
    Row {
        id: "bad-m-value",
        setup: &[LOGIN],
        input: &["setMValue 3 1", "y"],
        message: "setMValue failed: HSM Error: Invalid input data/params",
        records: &[["CN_SET_M_VALUE", INVALID, "", ""]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-logged-in",
        input: &["setMValue 3 2", "y"],
        message: "setMValue failed: HSM Error: No user is logged in to do this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &["loginHSM CU bob password1"],
        input: &["getMValue 3"],
        message: "getMValue failed: HSM Error: The current logged in user is not authorized to do \
                  this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &["loginHSM CU bob password1"],
        input: &["listTokens"],
        message: "listTokens failed: HSM Error: The current logged in user is not authorized to do \
                  this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "token-not-needed",
        setup: &[LOGIN],
        input: &["getToken 3 admin token"],
        message: "getToken failed: {QUORUM_NOT_ENABLED}",
        records: &[["CN_GET_TOKEN", QUORUM_DISABLED, "", ""]],
        ..Row::DEFAULT
    },
    Row {
        id: "not-permitted",
        setup: &[LOGIN],
        input: &["getToken 3 carol token"],
        message: "getToken failed: HSM Error: The current logged in user is not authorized to do \
                  this operation",
        ..Row::DEFAULT
    },
    Row {
        id: "token-missing",
        setup: &[LOGIN],
        input: &["delToken 7"],
        message: "delToken failed: {NO_SUCH_TOKEN}",
        records: &[["CN_DELETE_TOKEN", NO_TOKEN, "", ""]],
        ..Row::DEFAULT
    },
    Row {
        id: "quorum-missing",
        world: two_officers,
        setup: &[LOGIN, "setMValue 3 2", "y"],
        input: &["createUser CU dave password1", "y", "A"],
        message: "createUser failed: RET_MXN_AUTH_FAILED",
        records: &[["CN_CREATE_USER (0x3)", QUORUM_FAILED, "dave", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "quorum-missing",
        world: two_officers,
        setup: &[LOGIN, "setMValue 3 2", "y"],
        input: &["deleteUser CU bob", "B"],
        message: "deleteUser failed: RET_MXN_AUTH_FAILED",
        records: &[["CN_DELETE_USER (0xa1)", QUORUM_FAILED, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "quorum-missing",
        world: two_officers,
        setup: &[LOGIN, "setMValue 3 2", "y"],
        input: &["changePswd CU bob password2", "y", "A"],
        message: "changePswd failed: RET_MXN_AUTH_FAILED",
        records: &[["CN_CHANGE_PSWD (0x9)", QUORUM_FAILED, "bob", CU]],
        ..Row::DEFAULT
    },
    Row {
        id: "quorum-missing",
        world: two_officers,
        setup: &[LOGIN, "setMValue 3 2", "y"],
        input: &["setMValue 3 2", "y"],
        message: "setMValue failed: RET_MXN_AUTH_FAILED",
        records: &[["CN_SET_M_VALUE", QUORUM_FAILED, "", ""]],
        ..Row::DEFAULT
    },
    Row {
        id: "2fa-not-co",
        setup: &[LOGIN],
        input: &["createUser CU dave password1 -2fa data", "y", "A"],
        message: "createUser failed: HSM Error: Invalid input data/params",
        ..Row::DEFAULT
    },
    Row {
        id: "2fa-not-co",
        setup: &[LOGIN],
        input: &["changePswd CU bob password1 -2fa data", "y", "A"],
        message: "changePswd failed: HSM Error: Invalid input data/params",
        ..Row::DEFAULT
    },
    Row {
        id: "file-write",
        setup: &["server 0"],
        input: &["getCert /no/PO.crt 4"],
        message: "{FILE_NOT_OPENED}",
        values: &[("path", "/no/PO.crt")],
        ..Row::DEFAULT
    },
];

/// Returns an audit record's opcode, response, username, and user type. Missing fields are empty.
fn audit_fields(event: &AuditEvent) -> [String; 4] {
    let text = RawRecord(event).to_string();
    let field = |name: &str| {
        let line = text
            .lines()
            .find(|line| line.split('\t').next() == Some(name));
        line.and_then(|line| line.split_once(": "))
            .map_or_else(String::new, |(_, value)| value.to_owned())
    };
    ["Opcode", "Response", "User Name", "User Type"].map(field)
}

#[test]
fn every_rejection_is_printed_reported_and_audited() {
    for row in ROWS {
        let Row { id, input, .. } = *row;
        let mut world = (row.world)();
        let mut cmu = StandaloneTool::start_cmu(Client(1), &mut world);
        enter_lines(&mut cmu, &mut world, row.setup);
        let recorded = world.cluster.current().nodes()[0].hsm().audit_log().len();
        cmu.take_printed();
        cmu.events.clear();

        enter_lines(&mut cmu, &mut world, input);
        let printed = cmu.take_printed();
        let expand = |text| fill(&fill(text, inferred::ALL), row.values);
        assert!(
            format!("\n{printed}\n").contains(&format!("\n{}\n", expand(row.message))),
            "{id} {input:?}: {printed}"
        );

        let rejection = cmu.rejections().next().expect(id);
        let command = &rejection.command;
        assert_eq!(rejection.reason.id(), id, "{input:?}");
        assert!(
            command.is_empty() || input[0].starts_with(command),
            "{input:?}: {command}"
        );

        let log: Vec<_> = world.cluster.current().nodes()[0]
            .hsm()
            .audit_log()
            .since(recorded)
            .map(audit_fields)
            .collect();
        let records: Vec<_> = row
            .records
            .iter()
            .map(|record| record.map(expand))
            .collect();
        assert_eq!(log, records, "{id} {input:?}");
    }
}

/// Errors that these tests trigger by injecting a fault, as `(ID, message, response code)`. The
/// messages come from `docs/reference/errors.md` §1, 2 or 4.
const FAULT_ERRORS: &[(&str, &str, u16)] = &[
    (
        "user-not-initialized",
        "HSM Error: user isn't initialized or user with this name doesn't exist",
        157,
    ),
    (
        "bad-object-handle",
        "HSM Error: Invalid object handle is passed to this operation",
        168,
    ),
    (
        "policy-violation",
        "HSM Error: This operation violates the current configured/FIPS policies",
        179,
    ),
    ("key-access-denied", "HSM Error: Key Access is denied", 198),
    ("user-type-denied", "HSM Error: Invalid User Type.", 219),
    ("bad-user-type", "invalid user type", 211),
    ("user-owns-keys", inferred::USER_OWNS_KEYS, 215),
    ("bad-attribute", inferred::BAD_ATTRIBUTE, 217),
    ("attribute-read-only", inferred::ATTRIBUTE_READ_ONLY, 218),
    ("object-exists", inferred::OBJECT_EXISTS, 220),
    (
        "masked-object-foreign",
        inferred::FOREIGN_MASKED_OBJECT,
        221,
    ),
    ("no-certificate", inferred::NO_CERTIFICATE, 222),
    ("bad-service", inferred::BAD_SERVICE, 226),
];

#[test]
fn every_documented_error_can_be_injected_as_a_fault() {
    let reference = fs::read_to_string("docs/reference/errors.md").unwrap();
    // For errors that aren't in `FAULT_ERRORS`, check the response code but not the message.
    let code_only = HsmError::INTRINSIC
        .iter()
        .filter(|error| error.code().is_some())
        .map(|error| (error.id(), None))
        .filter(|(id, _)| FAULT_ERRORS.iter().all(|(listed, ..)| listed != id));
    let with_message = FAULT_ERRORS
        .iter()
        .map(|(id, text, code)| (*id, Some((*text, *code))));
    assert_eq!(
        code_only.clone().count() + with_message.len(),
        HsmError::ALL
            .iter()
            .filter(|error| error.code().is_some())
            .count()
    );

    for (id, expected) in code_only.chain(with_message) {
        assert!(
            reference.contains(&format!("`{id}`")) || reference.contains(&format!("| {id} |")),
            "{id}"
        );

        let mut world = two_hsms();
        let mut cmu = StandaloneTool::start_cmu(Client(1), &mut world);
        cmu.enter(&mut world, LOGIN);
        world.cluster.current_mut().set_fault(
            "10.0.2.9",
            Fault::parse(&format!("fails createUser 1 {id}")).unwrap(),
        );
        cmu.take_printed();

        cmu.enter(&mut world, "createUser CU dave password1");
        cmu.enter(&mut world, "y");
        let printed = cmu.take_printed();
        let last = world.cluster.current().nodes()[0]
            .hsm()
            .audit_log()
            .last()
            .unwrap();
        let error = HsmError::from_name(id).unwrap();
        assert_eq!(Some(last.response.code), error.code(), "{id}");

        let Some((text, code)) = expected else {
            continue;
        };
        let lines = format!(
            "createUser failed: {text}\n\
             creating user on server 0(10.0.2.9) failed\n\nRetry/Ignore/Abort?(R/I/A):"
        );
        assert!(printed.ends_with(&lines), "{id}: {printed}");
        assert_eq!(error.code(), Some(code), "{id}");
        let [_, recorded, ..] = audit_fields(last);
        let recorded_text = if id == "bad-user-type" {
            "HSM Error: Invalid input data/params"
        } else {
            text
        };
        assert_eq!(recorded, format!("{code}:{recorded_text}"), "{id}");
    }
}

/// See `docs/reference/errors.md` §6, and 1.17 to 1.19, for the expected output in global mode.
#[test]
fn each_command_has_its_own_failure_message_and_prompt() {
    let reasons = [
        (
            "user-busy",
            "HSM Error: Deletion or Changing password of a logged in User is denied",
        ),
        (
            "not-logged-in",
            "HSM Error: No user is logged in to do this operation",
        ),
        (
            "not-permitted",
            "HSM Error: The current logged in user is not authorized to do this operation",
        ),
        ("quorum-missing", "RET_MXN_AUTH_FAILED"),
        ("bad-password-length", "min pswd len 7 and max pswd len 32"),
    ];
    let commands = [
        (
            "createUser CU dave password1",
            "creating user on server 1(10.0.3.11) failed\n\nRetry/Ignore/Abort?(R/I/A):",
        ),
        (
            "changePswd CU bob password2",
            "Changing password on node 1(10.0.3.11) failed\n\nRetry/Ignore/Abort?(R/I/A):",
        ),
        (
            "deleteUser CU bob",
            "deleteUser failed on server 1(10.0.3.11)\n\nRetry/rollBack/Ignore?(R/B/I):",
        ),
        (
            "listUsers",
            "listUsers failed on server 1(10.0.3.11)\naws-cloudhsm>",
        ),
        (
            "logoutHSM",
            "logoutHSM failed on server 1(10.0.3.11)\naws-cloudhsm>",
        ),
    ];

    for (line, end) in commands {
        let name = line.split(' ').next().unwrap();
        for (id, reason) in reasons {
            let mut world = two_hsms();
            let mut cmu = StandaloneTool::start_cmu(Client(1), &mut world);
            cmu.enter(&mut world, LOGIN);
            world.cluster.current_mut().set_fault(
                "10.0.3.11",
                Fault::parse(&format!("fails {name} 1 {id}")).unwrap(),
            );

            cmu.enter(&mut world, line);
            if cmu.prompt(&world).ends_with("(y/n)?") {
                cmu.enter(&mut world, "y");
            }
            let lines = format!("{name} failed: {reason}\n{end}");
            assert!(cmu.take_printed().ends_with(&lines), "{lines}");
        }
    }
}

#[test]
fn successful_commands_are_audited() {
    let mut world = two_hsms();
    let mut cmu = StandaloneTool::start_cmu(Client(1), &mut world);
    let start = world.cluster.current().nodes()[0]
        .hsm()
        .audit_log()
        .last()
        .map(audit_fields)
        .unwrap();
    assert_eq!(start, ["CN_ENCRYPT_SESSION_V2", SUCCESS, "", ""]);

    let recorded = world.cluster.current().nodes()[0].hsm().audit_log().len();
    for line in [
        LOGIN,
        "createUser CU dave password1",
        "y",
        "createUser PCO frank password1",
        "y",
        "changePswd CU dave password2",
        "y",
        "server 0",
        "syncUser 5 1",
        "deleteUser CU dave",
        "server 1",
        "syncUser 5 0",
        "exit",
        "listUsers",
        "getHSMInfo",
        "info server 0",
        "enable_e2e",
        "logoutHSM",
        LOGIN,
        "quit",
    ] {
        cmu.enter(&mut world, line);
    }

    let log: Vec<_> = world.cluster.current().nodes()[0]
        .hsm()
        .audit_log()
        .since(recorded)
        .map(audit_fields)
        .collect();
    let expected = [
        ["CN_LOGIN (0xd)", SUCCESS, "admin", CO],
        ["CN_CREATE_USER (0x3)", SUCCESS, "dave", CU],
        ["CN_CREATE_CO (0x4)", SUCCESS, "frank", CO],
        ["CN_CHANGE_PSWD (0x9)", SUCCESS, "dave", CU],
        ["CN_EXTRACT_MASKED_OBJECT_USER (0xf0)", SUCCESS, "carol", CO],
        ["CN_DELETE_USER (0xa1)", SUCCESS, "dave", CU],
        ["CN_INSERT_MASKED_OBJECT_USER (0xf1)", SUCCESS, "dave", CU],
        ["CN_LOGOUT (0xe)", SUCCESS, "admin", CO],
        ["CN_LOGIN (0xd)", SUCCESS, "admin", CO],
        ["CN_CLOSE_SESSION", SUCCESS, "admin", CO],
    ];
    assert_eq!(log, expected, "{}", cmu.printed);
}

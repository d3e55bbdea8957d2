//! Every refusal: what the utility prints, the id that it reports, and the record in the audit log of the first HSM.
//! The rows are those of `docs/reference/errors.md` 4, and of 1 and 2, for the commands that are implemented.

use std::fs;

use hsm_dojo::{
    cloud::Fault,
    host::{Flavour, Preset, World},
    hsm::{AuditEvent, Client, HsmError},
    hsm_text::RawRecord,
};

use crate::support::{
    Utility,
    world_builder::{Account, WorldBuilder},
};

/// Two HSMs with an officer and two users. The first HSM has one more user.
fn two() -> World {
    builder_of_two().world()
}

fn builder_of_two() -> WorldBuilder {
    let second = vec![
        Account::new("CO", "admin", "co12345"),
        Account::app_user(),
        Account::new("CU", "bob", "password1"),
        Account::new("CU", "eve", "password1"),
    ];
    let mut first = second.clone();
    first.push(Account::new("CO", "carol", "password1"));
    WorldBuilder::hsms(
        Flavour::Linux,
        &[("10.0.2.9", first), ("10.0.3.11", second)],
    )
}

/// Two HSMs with two officers each.
fn officers() -> World {
    let users = ["admin", "carol"].map(|name| Account::new("CO", name, "co12345"));
    let [admin, carol] = users;
    let users = vec![
        admin,
        Account::app_user(),
        Account::new("CU", "bob", "password1"),
        carol,
    ];
    WorldBuilder::hsms(
        Flavour::Linux,
        &[("10.0.2.9", users.clone()), ("10.0.3.11", users)],
    )
    .world()
}

fn without_certificate() -> World {
    builder_of_two()
        .without_file("/opt/cloudhsm/etc/customerCA.crt")
        .world()
}

fn full() -> World {
    WorldBuilder::at(Preset::Big, Flavour::Linux, &["10.0.1.10"]).world()
}

const LOGIN: &str = "loginHSM CO admin co12345";

/// One refusal.
struct Row {
    id: &'static str,
    world: fn() -> World,
    /// Lines that are typed before.
    before: &'static [&'static str],
    /// The refused line, with the answers to its questions.
    typed: &'static [&'static str],
    /// A line that must be printed.
    says: &'static str,
    /// The record of the first HSM: opcode, response, name and type.
    records: &'static [[&'static str; 4]],
}

const fn row(
    id: &'static str,
    before: &'static [&'static str],
    typed: &'static [&'static str],
    says: &'static str,
    records: &'static [[&'static str; 4]],
) -> Row {
    Row {
        id,
        world: two,
        before,
        typed,
        says,
        records,
    }
}

const CU: &str = "CN_CRYPTO_USER (1)";
const CO: &str = "CN_CRYPTO_OFFICER (2)";
const NO_LOGIN: &str = "208:HSM Error: No user is logged in to do this operation";
const NOT_PERMITTED: &str =
    "209:HSM Error: The current logged in user is not authorized to do this operation";
const BUSY: &str = "210:HSM Error: Deletion or Changing password of a logged in User is denied";
const INVALID: &str = "211:HSM Error: Invalid input data/params";
const EXISTS: &str = "212:HSM Error: This user is already created";
const FULL: &str = "213:HSM Error: Maximum number of users reached";
const MISSING: &str = "206:HSM Error: This user doesn't exist";
const FAILURE: &str = "163:HSM Error: RET_USER_LOGIN_FAILURE";
const NO_QUORUM: &str = "227:HSM Error: Quorum is not enabled for this service";
const NO_TOKEN: &str = "229:HSM Error: Token does not exist";
const QUORUM: &str = "214:RET_MXN_AUTH_FAILED";
const DONE: &str = "0:HSM Return: SUCCESS";
const X32: &str = "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx";

#[rustfmt::skip]
const ROWS: &[Row] = &[
    row("unknown-command", &[], &["frobnicate now"], "Invalid command: frobnicate", &[]),
    row("ambiguous-command", &[], &["list"], "Ambiguous command: list", &[]),
    row("usage", &[], &["deleteUser CU"], "Usage: deleteUser <user-type> <user-name>", &[]),
    row("bad-server-number", &[], &["server 2"], "Invalid server id: 2", &[]),
    row("bad-server-number", &[], &["info server 02x"], "Invalid server id: 02x", &[]),
    row("bad-server-number", &["server 0", LOGIN], &["syncUser 3 0"], "Invalid server id: 0", &[]),
    row("server-mode-only", &[LOGIN], &["syncUser 3 1"], "syncUser is available in server mode only", &[]),
    row("server-mode-only", &[], &["getCert PO.crt 4"], "getCert is available in server mode only", &[]),
    Row { world: without_certificate, ..row("limited-mode", &[], &[LOGIN], "loginHSM failed: E2E is not enabled on server 0(10.0.2.9)", &[]) },
    Row { world: without_certificate, ..row("limited-mode", &[], &["createUser CU dave password1"], "createUser failed: E2E is not enabled on server 0(10.0.2.9)", &[]) },
    row("not-logged-in", &[], &["logoutHSM"], "logoutHSM failed: HSM Error: No user is logged in to do this operation", &[]),
    row("not-logged-in", &[], &["createUser CU dave password1", "y", "A"], "createUser failed: HSM Error: No user is logged in to do this operation", &[["CN_CREATE_USER (0x3)", NO_LOGIN, "dave", CU]]),
    row("not-logged-in", &[], &["createUser CO dave password1", "y", "A"], "createUser failed: HSM Error: No user is logged in to do this operation", &[["CN_CREATE_CO (0x4)", NO_LOGIN, "dave", CO]]),
    row("not-logged-in", &[], &["createUser XX dave password1", "y", "A"], "createUser failed: HSM Error: No user is logged in to do this operation", &[]),
    row("not-logged-in", &[], &["deleteUser CU bob", "B"], "deleteUser failed: HSM Error: No user is logged in to do this operation", &[["CN_DELETE_USER (0xa1)", NO_LOGIN, "bob", CU]]),
    row("not-logged-in", &[], &["changePswd CU bob password2", "y", "A"], "changePswd failed: HSM Error: No user is logged in to do this operation", &[["CN_CHANGE_PSWD (0x9)", NO_LOGIN, "bob", CU]]),
    row("not-logged-in", &["server 0"], &["syncUser 3 1"], "syncUser failed: HSM Error: No user is logged in to do this operation", &[]),
    row("not-permitted", &["loginHSM CU bob password1"], &["createUser CU dave password1", "y", "A"], "createUser failed: HSM Error: The current logged in user is not authorized to do this operation", &[["CN_CREATE_USER (0x3)", NOT_PERMITTED, "dave", CU]]),
    row("not-permitted", &["loginHSM CU bob password1"], &["changePswd CU eve password2", "y", "A"], "changePswd failed: HSM Error: The current logged in user is not authorized to do this operation", &[["CN_CHANGE_PSWD (0x9)", NOT_PERMITTED, "eve", CU]]),
    row("not-permitted", &["loginHSM CU bob password1"], &["deleteUser CU eve", "B"], "deleteUser failed: HSM Error: The current logged in user is not authorized to do this operation", &[["CN_DELETE_USER (0xa1)", NOT_PERMITTED, "eve", CU]]),
    row("not-permitted", &["loginHSM CU bob password1", "server 0"], &["syncUser 3 1"], "syncUser failed: HSM Error: The current logged in user is not authorized to do this operation", &[]),
    row("not-permitted", &[LOGIN], &["deleteUser AU app_user", "B"], "deleteUser failed: HSM Error: The current logged in user is not authorized to do this operation", &[["CN_DELETE_USER (0xa1)", NOT_PERMITTED, "app_user", "CN_APPLIANCE_USER (5)"]]),
    row("login-failure", &[], &["loginHSM CO admin wrongpass"], "loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE", &[["CN_LOGIN (0xd)", FAILURE, "admin", CO]]),
    row("login-failure", &["loginHSM CU bob x", "loginHSM CU bob x", "loginHSM CU bob x", "loginHSM CU bob x", "loginHSM CU bob x", "loginHSM CU bob x"], &["loginHSM CU bob password1"], "loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE", &[["CN_LOGIN (0xd)", FAILURE, "bob", CU]]),
    row("bad-user-type", &[], &["loginHSM co admin co12345"], "loginHSM failed: invalid user type", &[]),
    row("bad-user-type", &[LOGIN], &["createUser PRECO dave password1", "y", "A"], "createUser failed: invalid user type", &[]),
    row("bad-user-type", &[LOGIN], &["changePswd AU app_user password1", "y", "A"], "changePswd failed: invalid user type", &[]),
    row("bad-user-type", &[LOGIN], &["deleteUser cu bob", "B"], "deleteUser failed: invalid user type", &[]),
    row("bad-password-length", &[LOGIN], &["createUser CU dave short1", "y", "A"], "createUser failed: min pswd len 7 and max pswd len 32", &[["CN_CREATE_USER (0x3)", INVALID, "dave", CU]]),
    row("bad-password-length", &[LOGIN], &["changePswd CU bob short1", "y", "A"], "changePswd failed: min pswd len 7 and max pswd len 32", &[["CN_CHANGE_PSWD (0x9)", INVALID, "bob", CU]]),
    row("bad-user-name", &[LOGIN], &["createUser CU a-b password1", "y", "A"], "createUser failed: HSM Error: Invalid input data/params", &[["CN_CREATE_USER (0x3)", INVALID, "a-b", CU]]),
    row("bad-user-name", &[LOGIN], &["createUser CU xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx password1", "y", "A"], "createUser failed: HSM Error: Invalid input data/params", &[["CN_CREATE_USER (0x3)", INVALID, X32.split_at(31).0, CU]]),
    row("user-missing", &[], &["loginHSM CU nobody password1"], "loginHSM failed: HSM Error: This user doesn't exist", &[["CN_LOGIN (0xd)", MISSING, "nobody", CU]]),
    row("user-missing", &[LOGIN], &["changePswd CU nobody password1", "y", "A"], "changePswd failed: HSM Error: This user doesn't exist", &[["CN_CHANGE_PSWD (0x9)", MISSING, "nobody", CU]]),
    row("user-missing", &[LOGIN], &["deleteUser CU nobody", "B"], "deleteUser failed: HSM Error: This user doesn't exist", &[["CN_DELETE_USER (0xa1)", MISSING, "nobody", CU]]),
    row("user-missing", &[LOGIN, "server 0"], &["syncUser 9 1"], "syncUser failed: HSM Error: This user doesn't exist", &[["CN_EXTRACT_MASKED_OBJECT_USER (0xf0)", MISSING, "", ""]]),
    row("user-exists", &[LOGIN], &["createUser CU bob password1", "y", "A"], "createUser failed: HSM Error: This user is already created", &[["CN_CREATE_USER (0x3)", EXISTS, "bob", CU]]),
    Row { world: full, ..row("max-users", &[LOGIN], &["createUser CU dave password1", "y", "A"], "createUser failed: HSM Error: Maximum number of users reached", &[["CN_CREATE_USER (0x3)", FULL, "dave", CU]]) },
    row("user-busy", &[LOGIN], &["deleteUser CO admin", "B"], "deleteUser failed: HSM Error: Deletion or Changing password of a logged in User is denied", &[["CN_DELETE_USER (0xa1)", BUSY, "admin", CO]]),
    row("hpswd-mismatch", &[LOGIN], &["createUser CU dave -hpswd", "password1", "password2"], "Passwords do not match", &[]),
    row("hpswd-mismatch", &[LOGIN], &["changePswd CU bob -hpswd", "password1", "password2"], "Passwords do not match", &[]),
    row("user-exists-on-destination", &[LOGIN, "server 1"], &["syncUser 3 0"], "user already created, unable to insert object", &[["CN_INSERT_MASKED_OBJECT_USER (0xf1)", EXISTS, "bob", CU]]),
    row("user-exists-on-destination", &[LOGIN, "server 0"], &["syncUser 3 1"], "syncUser failed", &[["CN_EXTRACT_MASKED_OBJECT_USER (0xf0)", DONE, "bob", CU]]),
    row("file-read", &[LOGIN], &["registerQuorumPubKey CO admin /no /no /no"], "Failed to open /no", &[]),
    row("file-read", &[LOGIN], &["approveToken /no"], "Failed to open /no", &[]),
    row("token-file-too-long", &[LOGIN], &["registerQuorumPubKey CO admin /opt/cloudhsm/etc/customerCA.crt /opt/cloudhsm/etc/customerCA.crt /opt/cloudhsm/etc/customerCA.crt"], "registerQuorumPubKey failed: token exceeds 245 bytes", &[]),
    row("bad-public-key", &[LOGIN], &["registerQuorumPubKey CO admin /etc/security/limits.d/cloudhsm.conf /etc/security/limits.d/cloudhsm.conf /opt/cloudhsm/etc/customerCA.crt", "y"], "registerQuorumPubKey failed: HSM Error: Invalid public key", &[]),
    row("not-permitted", &[LOGIN], &["registerQuorumPubKey CO carol /etc/security/limits.d/cloudhsm.conf /etc/security/limits.d/cloudhsm.conf /opt/cloudhsm/etc/customerCA.crt", "y"], "registerQuorumPubKey failed: HSM Error: The current logged in user is not authorized to do this operation", &[]),
    row("approval-file", &[LOGIN], &["approveToken /opt/cloudhsm/etc/customerCA.crt"], "approveToken failed: invalid approval file", &[]),
    row("bad-service", &[LOGIN], &["getMValue 5"], "getMValue failed: HSM Error: Invalid service", &[]),
    row("bad-service", &[LOGIN], &["setMValue 2 2", "y"], "setMValue failed: HSM Error: Invalid service", &[]),
    row("bad-m-value", &[LOGIN], &["setMValue 3 3", "y"], "setMValue failed: HSM Error: Invalid input data/params", &[["CN_SET_M_VALUE", INVALID, "", ""]]),
    row("bad-m-value", &[LOGIN], &["setMValue 3 1", "y"], "setMValue failed: HSM Error: Invalid input data/params", &[["CN_SET_M_VALUE", INVALID, "", ""]]),
    row("not-logged-in", &[], &["setMValue 3 2", "y"], "setMValue failed: HSM Error: No user is logged in to do this operation", &[]),
    row("not-permitted", &["loginHSM CU bob password1"], &["getMValue 3"], "getMValue failed: HSM Error: The current logged in user is not authorized to do this operation", &[]),
    row("not-permitted", &["loginHSM CU bob password1"], &["listTokens"], "listTokens failed: HSM Error: The current logged in user is not authorized to do this operation", &[]),
    row("token-not-needed", &[LOGIN], &["getToken 3 admin token"], "getToken failed: HSM Error: Quorum is not enabled for this service", &[["CN_GET_TOKEN", NO_QUORUM, "", ""]]),
    row("not-permitted", &[LOGIN], &["getToken 3 carol token"], "getToken failed: HSM Error: The current logged in user is not authorized to do this operation", &[]),
    row("token-missing", &[LOGIN], &["delToken 7"], "delToken failed: HSM Error: Token does not exist", &[["CN_DELETE_TOKEN", NO_TOKEN, "", ""]]),
    Row { world: officers, ..row("quorum-missing", &[LOGIN, "setMValue 3 2", "y"], &["createUser CU dave password1", "y", "A"], "createUser failed: RET_MXN_AUTH_FAILED", &[["CN_CREATE_USER (0x3)", QUORUM, "dave", CU]]) },
    Row { world: officers, ..row("quorum-missing", &[LOGIN, "setMValue 3 2", "y"], &["deleteUser CU bob", "B"], "deleteUser failed: RET_MXN_AUTH_FAILED", &[["CN_DELETE_USER (0xa1)", QUORUM, "bob", CU]]) },
    Row { world: officers, ..row("quorum-missing", &[LOGIN, "setMValue 3 2", "y"], &["changePswd CU bob password2", "y", "A"], "changePswd failed: RET_MXN_AUTH_FAILED", &[["CN_CHANGE_PSWD (0x9)", QUORUM, "bob", CU]]) },
    Row { world: officers, ..row("quorum-missing", &[LOGIN, "setMValue 3 2", "y"], &["setMValue 3 2", "y"], "setMValue failed: RET_MXN_AUTH_FAILED", &[["CN_SET_M_VALUE", QUORUM, "", ""]]) },
    row("2fa-not-co", &[LOGIN], &["createUser CU dave password1 -2fa data", "y", "A"], "createUser failed: HSM Error: Invalid input data/params", &[]),
    row("2fa-not-co", &[LOGIN], &["changePswd CU bob password1 -2fa data", "y", "A"], "changePswd failed: HSM Error: Invalid input data/params", &[]),
    row("file-write", &["server 0"], &["getCert /no/PO.crt 4"], "Failed to open /no/PO.crt", &[]),
];

/// The fields of a record that are compared.
fn told(event: &AuditEvent) -> [String; 4] {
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
fn every_refusal_is_printed_reported_and_recorded() {
    for Row {
        id,
        world,
        before,
        typed,
        says,
        records,
    } in ROWS
    {
        let mut world = world();
        let mut utility = Utility::start(Client(1), &mut world);
        before
            .iter()
            .for_each(|line| utility.enter(&mut world, line));
        let recorded = world.cluster.nodes()[0].hsm().audit_log().len();
        utility.take_printed();
        utility.events.clear();
        typed
            .iter()
            .for_each(|line| utility.enter(&mut world, line));
        let printed = utility.take_printed();
        assert!(
            printed.lines().any(|line| line == *says),
            "{id} {typed:?}: {printed}"
        );
        let refused = utility
            .rejections()
            .next()
            .map(|rejection| (&rejection.command, rejection.reason));
        let (command, reason) = refused.expect(id);
        assert_eq!(reason, *id, "{typed:?}");
        assert!(
            command.is_empty() || typed[0].starts_with(command),
            "{typed:?}: {command}"
        );
        let log: Vec<_> = world.cluster.nodes()[0]
            .hsm()
            .audit_log()
            .since(recorded)
            .map(told)
            .collect();
        assert_eq!(log, *records, "{id} {typed:?}");
    }
}

/// The refusals that only a planned fault gives: a text of `docs/reference/errors.md` 1, 2 or 4, and a code.
const PLANNED: &[(&str, &str, u16)] = &[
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
    ("user-owns-keys", "HSM Error: User owns keys", 215),
    ("bad-attribute", "HSM Error: Invalid attribute", 217),
    (
        "attribute-read-only",
        "HSM Error: Attribute is read only",
        218,
    ),
    ("object-exists", "HSM Error: Object already exists", 220),
    (
        "masked-object-foreign",
        "HSM Error: Masked object is not valid on this HSM",
        221,
    ),
    (
        "no-certificate",
        "HSM Error: Certificate does not exist",
        222,
    ),
    ("bad-service", "HSM Error: Invalid service", 226),
];

#[test]
fn every_error_of_the_reference_can_be_planned() {
    let reference = fs::read_to_string("docs/reference/errors.md").unwrap();
    let own = HsmError::OWN
        .iter()
        .filter(|error| error.code().is_some())
        .map(|error| (error.id(), None));
    let own = own.filter(|(id, _)| PLANNED.iter().all(|(other, ..)| other != id));
    let planned = PLANNED
        .iter()
        .map(|(id, text, code)| (*id, Some((*text, *code))));
    assert_eq!(
        own.clone().count() + planned.len(),
        HsmError::ALL
            .iter()
            .filter(|error| error.code().is_some())
            .count()
    );
    for (id, expected) in own.chain(planned) {
        assert!(
            reference.contains(&format!("`{id}`")) || reference.contains(&format!("| {id} |")),
            "{id}"
        );
        let mut world = two();
        let mut utility = Utility::start(Client(1), &mut world);
        utility.enter(&mut world, LOGIN);
        world.cluster.set_fault(
            "10.0.2.9",
            Fault::find(&format!("fails createUser 1 {id}")).unwrap(),
        );
        utility.take_printed();
        utility.enter(&mut world, "createUser CU dave password1");
        utility.enter(&mut world, "y");
        let printed = utility.take_printed();
        let last = world.cluster.nodes()[0].hsm().audit_log().last().unwrap();
        let error = HsmError::named(id).unwrap();
        assert_eq!(Some(last.response.code), error.code(), "{id}");
        let Some((text, code)) = expected else {
            continue;
        };
        let lines = format!(
            "createUser failed: {text}\ncreating user on server 0(10.0.2.9) failed\n\nRetry/Ignore/Abort?(R/I/A):"
        );
        assert!(printed.ends_with(&lines), "{id}: {printed}");
        assert_eq!(error.code(), Some(code), "{id}");
        let recorded = told(last)[1].clone();
        let recorded_text = if id == "bad-user-type" {
            "HSM Error: Invalid input data/params"
        } else {
            text
        };
        assert_eq!(recorded, format!("{code}:{recorded_text}"), "{id}");
    }
}

/// `docs/reference/errors.md` 6, and 1.17 to 1.19: the lines and the prompt of a failure for each command, in global
/// mode.
#[test]
fn a_failure_has_the_lines_and_the_prompt_of_its_command() {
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
    for ((line, end), (id, reason)) in commands
        .iter()
        .flat_map(|command| reasons.map(|reason| (command, reason)))
    {
        let name = line.split(' ').next().unwrap();
        let mut world = two();
        let mut utility = Utility::start(Client(1), &mut world);
        utility.enter(&mut world, LOGIN);
        world.cluster.set_fault(
            "10.0.3.11",
            Fault::find(&format!("fails {name} 1 {id}")).unwrap(),
        );
        utility.enter(&mut world, line);
        if utility.prompt(&world).ends_with("(y/n)?") {
            utility.enter(&mut world, "y");
        }
        let lines = format!("{name} failed: {reason}\n{end}");
        assert!(utility.take_printed().ends_with(&lines), "{lines}");
    }
}

#[test]
fn successes_are_recorded() {
    let mut world = two();
    let mut utility = Utility::start(Client(1), &mut world);
    let start = world.cluster.nodes()[0]
        .hsm()
        .audit_log()
        .last()
        .map(told)
        .unwrap();
    assert_eq!(start, ["CN_ENCRYPT_SESSION_V2", DONE, "", ""]);
    let recorded = world.cluster.nodes()[0].hsm().audit_log().len();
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
        utility.enter(&mut world, line);
    }
    let log: Vec<_> = world.cluster.nodes()[0]
        .hsm()
        .audit_log()
        .since(recorded)
        .map(told)
        .collect();
    let expected = [
        ["CN_LOGIN (0xd)", DONE, "admin", CO],
        ["CN_CREATE_USER (0x3)", DONE, "dave", CU],
        ["CN_CREATE_CO (0x4)", DONE, "frank", CO],
        ["CN_CHANGE_PSWD (0x9)", DONE, "dave", CU],
        ["CN_EXTRACT_MASKED_OBJECT_USER (0xf0)", DONE, "carol", CO],
        ["CN_DELETE_USER (0xa1)", DONE, "dave", CU],
        ["CN_INSERT_MASKED_OBJECT_USER (0xf1)", DONE, "dave", CU],
        ["CN_LOGOUT (0xe)", DONE, "admin", CO],
        ["CN_LOGIN (0xd)", DONE, "admin", CO],
        ["CN_CLOSE_SESSION", DONE, "admin", CO],
    ];
    assert_eq!(log, expected, "{}", utility.printed);
}

//! Tests that data saved by earlier versions still loads, loses nothing, and can be resumed.
//!
//! Each line of `tests/samples/saved.txt` has a keyword followed by a record. The keywords are
//! `lab` (saved at every kind of prompt and wait), `trail` (a lab's undo history), `screens`,
//! `world` (a state file), `settings`, `progress`, `task`, `link` (to a task), `draft` (of a
//! task), `draft-start` (its lab), `result`, and `attempt`. A `name` line labels the record below
//! it. When a format changes, add records in the earlier format. Never edit an existing record.

use dojo_base::{
    program::{FileRequest, InputKind, Waiting},
    saved,
};
use dojo_cluster::inferred::{self, fill};
use dojo_lab::{FIRST_TERMINAL, Input, Lab, Start, TerminalId};
use dojo_machine::Flavour;
use dojo_view::{Screen, Settings};
use dojo_world::{Preset, World};
use serde_json::{Value, json};

use crate::support::{
    CMU_START_COMMANDS, Terminal, load_lab, read_instance_file, samples::samples_of_kind,
};

/// How to resume each sample lab, as `(sample name, lines to enter, expected screen text)`.
///
/// In the expected output, `{NAME}` stands for that message in [`inferred`].
const CONTINUED: &[(&str, &[&str], &str)] = &[
    (
        "log-archive",
        &[
            "^connect",
            "aws logs describe-log-streams --log-group-name /aws/cloudhsm/cluster-v75furbggem \
             --query 'length(logStreams)'",
        ],
        "\n3\n",
    ),
    ("shell-linux-laptop", &["ls"], "$ ls\ncloudhsm-client.pem\n"),
    (
        "step-ahead",
        &["^connect", "^start", "listUsers"],
        "Number of users found:2",
    ),
    (
        "keys-kmu",
        &["findKey -t 31"],
        "Total number of keys present 2",
    ),
    (
        "keys-cli",
        &["crypto sign ecdsa --key-filter attr.label=signer --hash-function sha256 --data YWJj"],
        "\"signature\": \"",
    ),
    (
        "task-examination",
        &["deleteUser CU intern"],
        "deleteUser success on server 2(10.0.1.12)",
    ),
    ("unaided-checkpoint", &["echo $((6 * 7))"], "42"),
    ("bash-error-trap", &["kim"], "outer\n0 1\n"),
    ("bash-tested-eval", &["kim"], "kim 0\n"),
    ("bash-trap-in-eval", &["kim"], "kim 0\n"),
    ("bash-suspended-trap", &["kim"], "kim\nrestored\n"),
    ("bash-open-files", &["41"], "a\n0\n42\n"),
    (
        "bash-interrupted-child",
        &["kim", "echo status=$?"],
        "status=130\n",
    ),
    (
        "bash-watched-script",
        &["kim", "echo status=$?"],
        "status=130\n",
    ),
    ("bash-interrupt-trap", &["^C", "echo a!$?"], "a!130\n"),
    (
        "bash-killed-script",
        &["kim", "echo status=$?"],
        "status=130\n",
    ),
    ("bash-delayed-pipe", &["kim"], "a 1 kim\n"),
    ("bash-blocked-pipe", &["kim"], "69894\nkim\ngot kim\n"),
    ("bash-abandoned-pipe", &["kim"], "kim 141\n"),
    ("bash-streaming-filters", &["kim"], "matches\nb\nkim\n"),
    ("bash-external-echo", &["kim"], "kim 3\n"),
    ("bash-child-script", &["kim"], "kim\n1\n"),
    ("bash-call-stack", &["kim"], "kim y 1 ask ./lib\nbye\n"),
    (
        "bash-hashed",
        &["kim"],
        "seq is hashed (/usr/bin/seq)\n/tmp\nhello\n",
    ),
    ("step-tried", &["pwd"], "/home/learner\n"),
    (
        "cli-second-password",
        &["Kiyomizu7"],
        "\"data\": \"Cluster activation successful\"\n",
    ),
    (
        "openssl-search",
        &["Kiyomizu7", "Kiyomizu7"],
        "\ne is 65537 (0x10001)\nEnter pass phrase for a.key:\n\
         Verifying - Enter pass phrase for a.key:\n[",
    ),
    // The release that saved this lab replaced the password in `CLOUDHSM_PIN` with asterisks and a
    // digest. CloudHSM CLI must still be able to log in with the masked value.
    (
        "masked-files",
        &[
            "/opt/cloudhsm/bin/cloudhsm-cli user create --username kim --role crypto-user \
             --password Kiyomizu7",
        ],
        "\"error_code\": 0",
    ),
    (
        "whole-passphrase",
        &["Kiyomizu7", "head -2 a.key"],
        "Proc-Type: 4,ENCRYPTED\n",
    ),
    ("shell-linux-instance", &["pwd"], "/opt/cloudhsm/etc\n"),
    ("shell-windows-laptop", &["dir"], "Directory of"),
    (
        "shell-windows-instance",
        &["cd"],
        "C:\\ProgramData\\Amazon\\CloudHSM\n",
    ),
    ("fixed-clock", &["pwd"], "/home/learner\n"),
    (
        "ssh-host-key",
        &["yes"],
        "Permanently added '10.0.0.10' (ED25519) to the list of known hosts.",
    ),
    (
        "ssh-host-key-again",
        &["maybe", "no"],
        "Host key verification failed.",
    ),
    (
        "ssh-host-key-of-somebody-else",
        &["yes"],
        "Permission denied (publickey",
    ),
    (
        "connecting-first",
        &[],
        "E2E enabled on server 0(10.0.2.9)\naws-cloudhsm>",
    ),
    (
        "connecting-third",
        &["quit", "pwd"],
        "E2E enabled on server 2(10.0.1.12)\naws-cloudhsm>quit\n\n\
         disconnecting from servers, please wait...\n",
    ),
    (
        "connecting-unreachable",
        &["pwd"],
        "Connection to one of servers failed, exiting...\n[ec2-user@ip-10-0-0-10 ~]$ pwd\n\
         /home/ec2-user\n",
    ),
    (
        "connecting-windows",
        &["help"],
        "aws-cloudhsm>help\nhelp\ninfo\nserver\n",
    ),
    (
        "alone-encrypting-second",
        &["listUsers"],
        "E2E enabled on server 2(10.0.1.12)\nEnabling E2E failed\naws-cloudhsm>listUsers\n\
         listUsers failed: {NOT_ENCRYPTED}\n",
    ),
    (
        "alone-enable-e2e-second-after-a-failure",
        &["enable_e2e", "loginHSM CO admin co12345"],
        "Enabling E2E failed\naws-cloudhsm>enable_e2e\nE2E enabled on server 0(10.0.2.9)\n",
    ),
    (
        "alone-enable-e2e-slow-after-a-failure",
        &["quit"],
        "E2E enabled on server 1(10.0.3.11)\nE2E enabled on server 2(10.0.1.12)\n\
         Enabling E2E failed\n",
    ),
    (
        "alone-saving",
        &["getCert other.crt 4"],
        "getCert Success\nserver0>getCert other.crt 4\ngetCert Success\nserver0>",
    ),
    (
        "ready-global",
        &["listUsers"],
        "aws-cloudhsm>listUsers\nUsers on server 0(10.0.2.9):\nNumber of users found:2\n",
    ),
    (
        "ready-server",
        &["listUsers"],
        "server1>listUsers\nUsers on server 1(10.0.3.11):\nNumber of users found:2\n",
    ),
    (
        "ready-limited",
        &[
            "loginHSM CO admin co12345",
            "quit",
            "sudo cp customerCA.crt /opt/cloudhsm/etc/",
        ],
        "loginHSM failed: {NOT_ENCRYPTED}\naws-cloudhsm>quit\n",
    ),
    (
        "ready-old-cluster",
        &["listUsers"],
        "         1              PCO             admin ",
    ),
    (
        "ready-before-the-lockout",
        &["loginHSM CO admin no12345", "loginHSM CO admin co12345"],
        "loginHSM failed on server 0(10.0.2.9)\naws-cloudhsm>loginHSM CO admin co12345\n\n\
         loginHSM success on server 0(10.0.2.9)\n",
    ),
    (
        "hidden-login",
        &["password"],
        "Enter password: \n\nloginHSM success on server 0(server1)\n",
    ),
    (
        "hidden-create-first",
        &["alice123", "alice123", "y"],
        "Do you want to continue(y/n)?y\nCreating User alice(CU) on 1 nodes\n\
         createUser success on server 0(10.0.2.9)\n",
    ),
    (
        "hidden-create-second",
        &["alice12"],
        "{REENTER_PASSWORD}\n{HPSWD_MISMATCH}\naws-cloudhsm>",
    ),
    (
        "hidden-change-first",
        &[
            "admin123",
            "admin123",
            "y",
            "logoutHSM",
            "loginHSM CO admin admin123",
        ],
        "aws-cloudhsm>loginHSM CO admin admin123\n\nloginHSM success on server 0(10.0.2.9)\n",
    ),
    (
        "hidden-change-second",
        &["admin123", "y"],
        "Changing password for admin(CO) on 1 nodes\nchangePswd success on server 0(10.0.2.9)\n",
    ),
    (
        "confirm-create",
        &["what", "y"],
        "Invalid option, please type 'y' or 'n'\n\nDo you want to continue(y/n)?y\n\
         Creating User alice(CU) on 1 nodes\ncreateUser success",
    ),
    (
        "confirm-create-hidden",
        &["y", "logoutHSM", "loginHSM CU alice alice123"],
        "aws-cloudhsm>loginHSM CU alice alice123\n\nloginHSM success on server 0(10.0.2.9)\n",
    ),
    (
        "confirm-change",
        &["y"],
        "Changing password for admin(PRECO) on 1 nodes\nchangePswd success on server 0(server1)\n",
    ),
    (
        "confirm-create-on-one",
        &["y", "listUsers"],
        "createUser success\nserver2>listUsers\nUsers on server 2(10.0.1.12):\n\
         Number of users found:3\n",
    ),
    (
        "retry-create-first",
        &["R"],
        "Retry/Ignore/Abort?(R/I/A):R\ncreateUser success on server 0(10.0.2.9)\naws-cloudhsm>",
    ),
    (
        "retry-create-second",
        &["I"],
        "Retry/Ignore/Abort?(R/I/A):I\ncreateUser success on server 2(10.0.1.12)\naws-cloudhsm>",
    ),
    (
        "retry-create-third",
        &["A", "createUser CU alice alice123", "y"],
        "createUser failed: HSM Error: This user is already created\n\
         creating user on server 0(10.0.2.9) failed\n",
    ),
    (
        "retry-change-again",
        &["R", "R"],
        "changePswd failed: HSM Error: Invalid input data/params\n\
         Changing password on node 0(10.0.2.9) failed\n\nRetry/Ignore/Abort?(R/I/A):R\n\
         changePswd success on server 0(10.0.2.9)\n",
    ),
    (
        "roll-back-first",
        &["R"],
        "Retry/rollBack/Ignore?(R/B/I):R\ndeleteUser success on server 0(10.0.2.9)\n",
    ),
    (
        "roll-back-second",
        &["I"],
        "Retry/rollBack/Ignore?(R/B/I):I\ndeleteUser success on server 2(10.0.1.12)\naws-cloudhsm>",
    ),
    (
        "roll-back-third",
        &["B", "listUsers"],
        concat!(
            "         3              CU              alice                                    ",
            "NO               0               NO\n",
            "Users on server 1(10.0.3.11):\n",
        ),
    ),
    (
        "working-list",
        &[],
        "Users on server 0(10.0.2.9):\nNumber of users found:3\n",
    ),
    (
        "working-create",
        &[],
        "createUser success on server 1(10.0.3.11)\ncreateUser success on server 2(10.0.1.12)\n\
         aws-cloudhsm>",
    ),
    (
        "working-delete",
        &[],
        "deleteUser success on server 2(10.0.1.12)\naws-cloudhsm>",
    ),
    (
        "working-on-one",
        &[],
        "                *** Server 2 HSM Info ***\n",
    ),
    (
        "working-login",
        &[],
        "loginHSM success on server 0(10.0.2.9)\naws-cloudhsm>",
    ),
    (
        "faults-slow-unreachable-drops",
        &["listUsers"],
        "listUsers failed: {CONNECTION_LOST}\n\
         listUsers failed on server 1(10.0.3.11)\n\
         listUsers failed: {CONNECTION_LOST}\n\
         listUsers failed on server 2(10.0.1.12)\n",
    ),
    (
        "faults-drops-done-fails",
        &["createUser CU alice alice123", "y", "I", "I"],
        "createUser failed: HSM Error: This user doesn't exist\n\
         creating user on server 1(10.0.3.11) failed\n\nRetry/Ignore/Abort?(R/I/A):I\n\
         createUser failed: HSM Error: RET_USER_LOGIN_FAILURE\n",
    ),
    (
        "fault-logged-in-elsewhere-and-removed",
        &["listUsers"],
        "listUsers failed: {CONNECTION_LOST}\n\
         listUsers failed on server 2(10.0.1.12)\n",
    ),
    (
        "fault-added-after-removal",
        &["listUsers"],
        "listUsers failed: {CONNECTION_LOST}\n\
         listUsers failed on server 2(10.0.1.12)\n",
    ),
    (
        "fault-none-left",
        &[CMU_START_COMMANDS[0]],
        "Connection to server 10.0.2.9(10.0.2.9) on port 2225 failed:Connection timed out\n",
    ),
    (
        "faults-planned",
        &[
            CMU_START_COMMANDS[0],
            "loginHSM CO admin co12345",
            "createUser CU bob password1",
            "y",
            "I",
            "I",
        ],
        "createUser failed: RET_MXN_AUTH_FAILED\ncreating user on server 0(10.0.2.9) failed\n\n\
         Retry/Ignore/Abort?(R/I/A):I\n\
         createUser failed: HSM Error: No user is logged in to do this operation\n",
    ),
    (
        "several-terminals",
        &[CMU_START_COMMANDS[0]],
        "E2E enabled on server 0(server1)\naws-cloudhsm>",
    ),
    (
        "files-edited",
        &["cat notes.txt", CMU_START_COMMANDS[0]],
        "über \"alles\"\n\ttab \\ 🔑\n",
    ),
    (
        "files-edited-windows",
        &["type C:\\Users\\Administrator\\notes.txt"],
        "line one^M\nline two^M\n",
    ),
    (
        "pkcs11-tool-pin",
        &["alice:password1"],
        "Key pair generated:\n",
    ),
    ("trail", &["pwd"], "/home/learner\n"),
    (
        "trail-sandbox",
        &["listUsers"],
        concat!(
            "         3              CU              alice                                    ",
            "NO               0               NO\n",
        ),
    ),
];

fn records_of_kind(kind: &str) -> impl Iterator<Item = &'static str> {
    samples_of_kind(kind).into_iter().map(|(_, record)| record)
}

/// Describes the first value in `old` that's missing, changed, or reordered in `new`, or returns
/// `None` if nothing was lost. Fields that only `new` has are ignored.
fn find_lost_value(old: &Value, new: &Value, path: &str) -> Option<String> {
    match (old, new) {
        (Value::Object(state), Value::Object(_))
            if path.ends_with("/cmu/state") && !state.contains_key("running") =>
        {
            find_lost_cmu_value(old, new, path)
        }
        (Value::Object(old), Value::Object(new)) => {
            old.iter().find_map(|(name, value)| match new.get(name) {
                Some(new) => find_lost_value(value, new, &format!("{path}/{name}")),
                // The current format stores these with each process instead of with the shell.
                None if name == "program_user" || name == "was_interrupted" => None,
                // A shell's process state isn't saved if all of its remaining fields are defaults.
                None if name == "process" => {
                    let defaults = json!({
                        "ids": null,
                        "has_subshell_parent": false,
                        "has_broken_pipe": false,
                    });
                    find_lost_value(value, &defaults, &format!("{path}/{name}"))
                }
                // The current format stores an optional `-2fa` path instead of this flag.
                None if name == "two_factor" && *value == Value::Bool(false) => None,
                // This flag only triggered a warning about behavior that's now simulated.
                None if name == "has_resumed_error_handling" => None,
                // These only estimated pipe timing, which the session now tracks for each pipe.
                None if name == "quick_writes_left" || name == "has_waited" => None,
                None => Some(format!("{path}/{name} is missing")),
            })
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => old
            .iter()
            .zip(new)
            .enumerate()
            .find_map(|(index, (old, new))| find_lost_value(old, new, &format!("{path}/{index}"))),
        _ if path.contains("/pipes/roles/") && old == "delayed" && new == "pipeline" => None,
        _ => (old != new).then(|| format!("{path} changed from {old} to {new}")),
    }
}

/// Like [`find_lost_value`], but for CMU's mid-command state, which had a different structure in
/// earlier versions. The request and the deleted users must match, and every other value must
/// appear somewhere in `new`.
fn find_lost_cmu_value(old: &Value, new: &Value, path: &str) -> Option<String> {
    if let Some(old_request) = find_field(old, "request") {
        let Some(new_request) = find_field(new, "request") else {
            return Some(format!("{path}: the request is missing"));
        };
        if let Some(difference) =
            find_lost_value(old_request, new_request, &format!("{path}/request"))
        {
            return Some(difference);
        }
    }

    if deleted_users(old, "removed") != deleted_users(new, "collected") {
        return Some(format!("{path}: the deleted users differ"));
    }

    let new_values = leaf_values(new);
    let missing = leaf_values(old)
        .into_iter()
        .find(|value| !new_values.contains(value))?;
    Some(format!("{path}: {missing} is missing"))
}

/// Returns the `(server, user)` pairs that an in-progress `deleteUser` has deleted so far. `name`
/// is the field to read, because the old and new formats use different field names.
fn deleted_users<'a>(state: &'a Value, name: &str) -> Vec<(&'a Value, Option<&'a Value>)> {
    let Some(entries) = find_field(state, name).and_then(Value::as_array) else {
        return Vec::new();
    };
    entries
        .iter()
        .map(|entry| (&entry["server"], find_field(entry, "user")))
        .collect()
}

/// Returns the first field called `name`, at any depth.
fn find_field<'a>(tree: &'a Value, name: &str) -> Option<&'a Value> {
    match tree {
        Value::Object(fields) => fields
            .get(name)
            .or_else(|| fields.values().find_map(|value| find_field(value, name))),
        Value::Array(list) => list.iter().find_map(|value| find_field(value, name)),
        _ => None,
    }
}

/// Returns every number and string in `tree`, as text.
fn leaf_values(tree: &Value) -> Vec<String> {
    match tree {
        Value::Object(fields) => fields.values().flat_map(leaf_values).collect(),
        Value::Array(list) => list.iter().flat_map(leaf_values).collect(),
        Value::String(text) => vec![text.clone()],
        Value::Number(number) => vec![number.to_string()],
        Value::Null | Value::Bool(_) => Vec::new(),
    }
}

fn assert_nothing_lost(old: &str, new: &str) {
    let tree = |text: &str| serde_json::from_str::<Value>(text).unwrap();
    let mut old = tree(old);
    if old["start"].is_object() {
        let is_chunked = [2, 3, 5, 7].map(Value::from).contains(&old["format"]);
        old["format"] = json!(if is_chunked { 7 } else { 6 });
    }
    if old["start"]["lesson"].is_string() {
        clear_indexed_matches(&mut old);
    }
    assert_eq!(find_lost_value(&old, &tree(new), ""), None);
}

/// Empties what `indexed_matches_become_patterns` covers.
fn clear_indexed_matches(value: &mut Value) {
    match value {
        Value::Object(progress) if progress.contains_key("happened") => {
            progress.insert("happened".to_owned(), json!({}));
            progress.insert("goals".to_owned(), json!(""));
        }
        Value::Object(fields) => fields.values_mut().for_each(clear_indexed_matches),
        Value::Array(items) => items.iter_mut().for_each(clear_indexed_matches),
        _ => {}
    }
}

#[test]
fn indexed_matches_become_patterns() {
    let progress = |text: &str| text.parse::<Value>().unwrap()["state"]["progress"].take();
    let mut converted = 0;
    for sample in crate::support::release_samples::read("partway-labs") {
        let record = sample["lab"].as_str().unwrap();
        if record.contains(r#""happened":{},"#) {
            continue;
        }
        let lab = load_lab(record).unwrap();
        let (old, new) = (progress(record), progress(&lab.save()));
        let Some(lesson) = lab.lesson() else { continue };
        let earlier = lesson.indexed_events.iter().flat_map(|it| &it.digests);
        if !earlier
            .chain([&lesson.goals_digest])
            .any(|it| old["goals"] == **it)
        {
            continue;
        }
        for (step, indexes) in old["happened"].as_object().unwrap() {
            let count = |list: &Value| list.as_array().map_or(0, Vec::len);
            assert_eq!(
                count(&new["matched"][step]),
                count(indexes),
                "{}",
                sample["lab"]
            );
            converted += count(indexes);
        }
    }
    assert!(converted > 0);
}

#[test]
fn labs_from_earlier_versions_load_unchanged() {
    for record in records_of_kind("lab") {
        let saved = load_lab(record).unwrap().save();
        assert_nothing_lost(record, &saved);
        assert_eq!(load_lab(&saved).unwrap().save(), saved);
    }
}

fn waiting_for(lab: &Lab, terminal: TerminalId) -> Option<Waiting> {
    lab.session(terminal)?.waiting(lab.world())
}

/// Serves all of standalone CMU's file requests, as a front end would. Reads come from the client
/// instance's files, and writes always succeed.
fn serve_file_requests(terminal: &mut Terminal) {
    while let Some(Waiting::File(request)) = waiting_for(&terminal.lab, FIRST_TERMINAL) {
        let response = match request {
            FileRequest::Read { path } => read_instance_file(terminal.lab.world(), &path),
            FileRequest::Digest { path, hash } => {
                read_instance_file(terminal.lab.world(), &path).map(|bytes| hash.digest(&bytes))
            }
            FileRequest::Write { .. } => Ok(Vec::new()),
        };
        terminal.apply(Input::File(response));
    }
}

fn open_lab(record: &str) -> Terminal {
    let mut terminal = Terminal::from_lab(load_lab(record).unwrap());
    serve_file_requests(&mut terminal);
    terminal
}

#[test]
fn saved_labs_can_be_resumed() {
    let labs = samples_of_kind("lab");
    for (name, ..) in CONTINUED {
        assert!(
            labs.iter().any(|(candidate, _)| candidate == name),
            "CONTINUED lists {name}, but there's no such record"
        );
    }

    for (name, record) in labs {
        if name.is_empty() || name.starts_with("lesson-") || name.starts_with("drill-") {
            continue;
        }
        let (_, lines, expected) = CONTINUED
            .iter()
            .find(|(candidate, ..)| *candidate == base_name(name))
            .unwrap_or_else(|| panic!("CONTINUED has no entry for {name}"));

        let mut terminal = open_lab(record);
        for line in *lines {
            terminal.play(&[line]);
            serve_file_requests(&mut terminal);
        }
        let first_server = [("i", "0"), ("name", "10.0.2.9")];
        let expected = fill(&fill(expected, inferred::ALL), &first_server);
        assert!(
            terminal.screen.contains(&expected),
            "{name}: {}",
            terminal.screen
        );
    }
}

/// Strips the `running-` prefix from a record's name. A lab saved mid-command has two records:
/// `<name>` in the older format and `running-<name>` in the newer, task-based one.
fn base_name(name: &str) -> &str {
    name.strip_prefix("running-").unwrap_or(name)
}

#[test]
fn pending_file_request_under_a_shell_is_served_on_load() {
    for (name, record) in samples_of_kind("lab")
        .into_iter()
        .filter(|(name, _)| base_name(name).starts_with("alone-"))
    {
        let pending = record.replace(r#""opening":"cmu""#, r#""opening":{"shell":"instance"}"#);
        assert_ne!(pending, record, "{name}");
        let lab = load_lab(&pending).unwrap();
        let waiting = waiting_for(&lab, FIRST_TERMINAL);
        assert!(
            matches!(waiting, Some(Waiting::Line(_) | Waiting::Time(_))),
            "{name}: {waiting:?}"
        );
    }
}

#[test]
fn rejects_terminal_id_that_leaves_no_room_for_another() {
    let saved = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None).save();
    let with_terminal = |id: u32| {
        let mut tree: Value = serde_json::from_str(&saved).unwrap();
        let sessions = tree["state"]["sessions"].as_object_mut().unwrap();
        let first = sessions["1"].clone();
        sessions.insert(id.to_string(), first);
        load_lab(&tree.to_string())
    };
    assert_eq!(with_terminal(2).unwrap().open_shell(), 3);
    assert!(with_terminal(u32::MAX).is_err());
    assert!(with_terminal(u32::MAX - 1).is_err());
}

#[test]
fn saved_checkpoint_still_counts() {
    let (_, record) = samples_of_kind("lab")
        .into_iter()
        .find(|(name, _)| *name == "unaided-checkpoint")
        .unwrap();
    let mut terminal = open_lab(record);
    terminal.play(&["^done"]);
    assert!(terminal.lab.is_complete());
}

#[test]
fn saved_lessons_can_be_completed() {
    for (name, record) in samples_of_kind("lab") {
        if name.starts_with("lesson-") || name.starts_with("drill-") {
            let mut terminal = open_lab(record);
            while let Some(step) = terminal.lab.current_step().cloned() {
                terminal.follow_guide(&step);
                let completed = terminal.completed_steps();
                assert!(
                    completed.contains(&step.id),
                    "{name}: {}\n{}",
                    step.id,
                    terminal.screen
                );
            }
            assert!(terminal.lab.is_complete(), "{name}: {}", terminal.screen);
        }
    }
}

#[test]
fn interrupt_stops_the_running_program_in_every_saved_lab() {
    for (name, record) in samples_of_kind("lab") {
        let mut lab = load_lab(record).unwrap();
        for id in lab.terminals().collect::<Vec<_>>() {
            let now = lab.world().clock;
            let client = lab.session(id).unwrap().client();
            lab.apply(now, id, Input::Interrupt);

            let session = lab.session(id).unwrap();
            assert_eq!(session.program(), "shell", "{name}");
            let waiting = waiting_for(&lab, id);
            assert!(
                matches!(waiting, None | Some(Waiting::Line(_))),
                "{name}: {waiting:?}"
            );
            assert_eq!(waiting.is_none(), session.is_standalone(), "{name}");
            assert!(
                !lab.world().cluster.current().clients().contains(&client),
                "{name}: the HSM sessions should be closed"
            );
        }
    }
}

#[test]
fn every_saved_lab_handles_end_of_input() {
    for (name, record) in samples_of_kind("lab") {
        let mut terminal = open_lab(record);
        let before = terminal.lab.session(FIRST_TERMINAL).unwrap();
        let should_exit = before.input_kind() == Some(InputKind::Command)
            || ["cat", "jq", "openssl", "pkcs11-tool", "ssh", "tee"].contains(&before.program());

        terminal.play(&["^D"]);
        let after = terminal.lab.session(FIRST_TERMINAL).unwrap();
        assert_eq!(
            after.program() == "shell",
            should_exit,
            "{name}: {}",
            terminal.screen
        );
        if !after.is_standalone() {
            assert_eq!(
                after.input_kind(),
                Some(InputKind::Command),
                "{name}: {}",
                terminal.screen
            );
        }
    }
}

#[test]
fn undo_histories_from_earlier_versions_still_work() {
    for (name, record) in samples_of_kind("trail") {
        let history: Value = serde_json::from_str(record).unwrap();
        let has_same_start =
            |lab: &str| serde_json::from_str::<Value>(lab).unwrap()["start"] == history["start"];
        let labs = samples_of_kind("lab");
        let (_, lab) = labs
            .iter()
            .find(|(lab_name, lab)| *lab_name == name && has_same_start(lab))
            .unwrap();

        let mut lab = load_lab(lab).unwrap();
        assert_eq!(lab.load_undo_history(record), Ok(()));
        assert_nothing_lost(
            &without_snapshot_numbers(record),
            &lab.save_undo_history(usize::MAX),
        );

        // The unnamed records were shortened by hand, so their snapshots aren't consecutive.
        if !name.is_empty() {
            assert_undo_and_redo_round_trip(lab);
        }
    }
}

/// Removes the snapshot numbers from a saved undo history, because numbering differs between labs.
fn without_snapshot_numbers(history: &str) -> String {
    let mut history: Value = serde_json::from_str(history).unwrap();
    for direction in ["undo", "redo"] {
        for snapshot in history["state"][direction].as_array_mut().unwrap() {
            assert!(snapshot.as_object_mut().unwrap().remove("number").is_some());
        }
    }
    history.to_string()
}

/// Asserts that undoing and then redoing the entire history returns the lab to its latest state.
fn assert_undo_and_redo_round_trip(mut lab: Lab) {
    let now = lab.world().clock;
    let redo_steps = lab.redo_labels().count();
    let total_steps = redo_steps + lab.undo_labels().count();
    let repeat_and_save = |lab: &mut Lab, input: Input, steps: usize| {
        for _ in 0..steps {
            lab.apply(now, FIRST_TERMINAL, input.clone());
        }
        lab.save()
    };

    let latest = repeat_and_save(&mut lab, Input::Redo, redo_steps);
    let earliest = repeat_and_save(&mut lab, Input::Undo, total_steps);
    assert_eq!(lab.undo_labels().count(), 0);
    assert_eq!(lab.redo_labels().count(), total_steps);
    assert_ne!(earliest, latest);

    let redone = repeat_and_save(&mut lab, Input::Redo, total_steps);
    assert_eq!(undoable_state(&redone), undoable_state(&latest));
}

/// Returns a saved lab's `state` field, the part that undo restores. Running totals, such as the
/// command count, are stored outside it.
fn undoable_state(saved: &str) -> Value {
    serde_json::from_str::<Value>(saved).unwrap()["state"].take()
}

#[test]
fn worlds_from_earlier_versions_load_unchanged() {
    for record in records_of_kind("world") {
        let file = saved::parse(record).unwrap();
        let world: World = saved::from_value(&file["world"]).unwrap();
        let tree: Value = serde_json::from_str(record).unwrap();
        assert_nothing_lost(&tree["world"].to_string(), &saved::write(&world));
    }
}

#[test]
fn screens_from_earlier_versions_load_unchanged() {
    for record in records_of_kind("screens") {
        let file = saved::parse(record).unwrap();
        let screen: Screen = saved::from_value(&file["screen"]).unwrap();
        let other_screens: Vec<(TerminalId, Screen)> = saved::from_value(&file["further"]).unwrap();
        let resaved = format!(
            r#"{{"format":1,"screen":{},"further":{}}}"#,
            saved::write(&screen),
            saved::write(&other_screens)
        );
        assert_nothing_lost(record, &resaved);
    }
}

#[test]
fn settings_from_earlier_versions_still_apply() {
    for record in records_of_kind("settings") {
        let settings = Settings::read(record);
        let pairs = record.split(' ').map(|pair| pair.split_once('=').unwrap());
        assert!(
            pairs.clone().all(|(id, value)| settings.is(id, value)),
            "{record}"
        );

        let chosen: Vec<_> = pairs.collect();
        assert_eq!(
            settings.to_json(),
            json!({ "format": 1, "chosen": chosen }).to_string()
        );
    }
}

#[test]
fn comparison_detects_lost_values() {
    let old = json!({"a": [{"b": 1}], "c": null});
    assert_eq!(
        find_lost_value(&old, &json!({"a": [{"b": 1, "later": 2}], "c": null}), ""),
        None
    );

    let state = |state: Value| json!({"cmu": {"state": state}});
    let old_state = state(json!({"retry": {"server": 1, "words": ["bob"]}}));
    assert_eq!(
        find_lost_value(
            &old_state,
            &state(json!({"running": [{"words": ["bob"]}, {"stage": 1}]})),
            ""
        ),
        None
    );
    assert!(
        find_lost_value(
            &old_state,
            &state(json!({"running": [{"words": ["eve"]}, {"stage": 1}]})),
            ""
        )
        .is_some()
    );

    for new in [
        json!({"a": [{"b": 2}], "c": null}),
        json!({"a": [], "c": null}),
        json!({"a": [{"b": 1}]}),
    ] {
        assert!(find_lost_value(&old, &new, "").is_some(), "{new}");
    }
}

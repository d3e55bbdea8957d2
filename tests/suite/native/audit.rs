//! Tests that `hsm-dojo audit` prints every record, both in the published text format and as JSON
//! (`docs/reference/hsm-model.md` §10).

use std::collections::BTreeMap;

use dojo_cluster::hsm::Hsm;
use serde_json::Value;

use super::helpers::{assert_status, parse_json_lines, run_dojo};
use crate::support::{
    assert_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

/// The field names in a text audit record, in order, each paired with its trailing tabs. The last
/// two fields appear only in records about a user.
const FIELDS: [(&str, &str); 9] = [
    ("Sequence No", "\t\t"),
    ("Reboot counter", "\t\t"),
    ("Command Type(hex)", "\t"),
    ("Opcode", "\t\t\t"),
    ("Session Handle", "\t\t"),
    ("Response", "\t\t"),
    ("Log type", "\t\t"),
    ("User Name", "\t\t"),
    ("User Type", "\t\t"),
];

/// Creates a state file whose audit logs have every kind of record, including failed operations.
fn world_with_every_audit_event() -> NativeEnv {
    let native = NativeEnv::new();
    let lines = "\
        loginHSM CO admin wrong\n\
        loginHSM CU nobody password1\n\
        logoutHSM\n\
        createUser CU bob password1\ny\nA\n\
        loginHSM CO admin co12345\n\
        createUser CU bob password1\ny\n\
        createUser CU bob password1\ny\nA\n\
        createUser CO carol short\ny\nA\n\
        createUser CO carol password1\ny\n\
        changePswd CU bob password2\ny\n\
        changePswd CU nobody password2\ny\nA\n\
        deleteUser CO admin\nB\n\
        server 2\n\
        deleteUser CU bob\n\
        server 0\n\
        syncUser 3 2\n\
        syncUser 9 2\n\
        syncUser 3 1\n\
        getCert PO.crt 4\n\
        exit\n\
        listUsers\n\
        info server 0\n\
        getHSMInfo\n\
        enable_e2e\n\
        logoutHSM\n\
        loginHSM CO carol password1\n\
        quit\n";

    let mut command = native.cmu_with_state_file();
    command.env("HSM_DOJO_PRESET", "three-hsms");
    assert_status(&run(command, lines), 0);
    native
}

/// Parses a text record into its fields. Panics if it doesn't follow the published format.
fn parse_record(text: &str) -> BTreeMap<&str, &str> {
    let mut lines = text.lines();
    let time = lines.next().unwrap();
    let (date, usecs) = time
        .strip_prefix("Time: ")
        .and_then(|time| time.split_once(", usecs:"))
        .expect(time);
    let pattern: String = date
        .chars()
        .map(|c| if c.is_ascii_digit() { '0' } else { c })
        .collect();
    assert_eq!(pattern, "00/00/00 00:00:00.000000");
    assert_eq!(
        &date[18..],
        &usecs[usecs.len() - 6..],
        "the date and usecs should have the same microseconds"
    );

    let mut fields = BTreeMap::from([("usecs", usecs)]);
    for (line, (name, tabs)) in lines.zip(FIELDS) {
        let value = line
            .strip_prefix(&format!("{name}{tabs}: "))
            .unwrap_or_else(|| panic!("{name} in {line:?}"));
        fields.insert(name, value);
    }

    let log_type = if fields.contains_key("User Type") {
        "MGMT_USER_DETAILS_LOG (2)"
    } else {
        "MINIMAL_LOG_ENTRY (0)"
    };
    assert_eq!(fields["Log type"], log_type);
    assert_eq!(fields["Command Type(hex)"], "CN_MGMT_CMD (0x0)");
    fields
}

fn parse_hex(text: &str) -> u64 {
    let digits = text
        .strip_prefix("0x")
        .expect("the number should start with 0x");
    u64::from_str_radix(digits, 16).unwrap()
}

/// Asserts that record `index` in `hsm`'s audit log is the same in text and JSON form.
fn assert_same_record(hsm: &Hsm, index: u64, fields: &BTreeMap<&str, &str>, object: &Value) {
    assert_eq!(parse_hex(fields["Sequence No"]), index);
    assert_eq!(object["sequence"].as_u64(), Some(index));
    assert_eq!(object["hsm"], hsm.id());
    assert_eq!(object["usecs"].to_string(), fields["usecs"]);
    assert_eq!(
        object["reboot_counter"].as_u64(),
        Some(parse_hex(fields["Reboot counter"]))
    );
    assert_eq!(
        object["session"].as_u64(),
        Some(parse_hex(fields["Session Handle"]))
    );

    let opcode_name = object["opcode"].as_str().unwrap();
    let opcode = match object["opcode_number"].as_u64() {
        Some(number) => format!("{opcode_name} ({number:#x})"),
        None => opcode_name.to_owned(),
    };
    assert_eq!(opcode, fields["Opcode"]);

    let response = format!(
        "{}:{}",
        object["response"],
        object["response_text"].as_str().unwrap()
    );
    assert_eq!(response, fields["Response"]);
    assert_eq!(
        object["user_name"].as_str(),
        fields.get("User Name").copied()
    );
    assert_eq!(
        object["user_type"].as_str(),
        fields.get("User Type").copied()
    );
}

#[test]
fn text_and_json_records_agree() {
    let native = world_with_every_audit_event();
    let world = native.world();
    let mut seen = Vec::new();
    for node in world.cluster.current().nodes() {
        let audit = |options: &[&str]| {
            let args = [&["audit", "world", &node.eni_ip], options].concat();
            let result = run_dojo(&native, &args);
            assert_eq!(result.stderr, "");
            assert_status(&result, 0);
            result.stdout
        };
        let text = audit(&[]);
        let objects = parse_json_lines(&audit(&["--json"]));

        let heading = format!("{}\n", node.hsm().id());
        let records: Vec<_> = text
            .trim_end()
            .split("\n\n")
            .map(|text| parse_record(text.strip_prefix(&heading).unwrap()))
            .collect();
        assert_eq!(records.len(), node.hsm().audit_log().len());
        assert_eq!(objects.len(), records.len());

        for (index, (fields, object)) in records.iter().zip(&objects).enumerate() {
            assert_same_record(node.hsm(), index as u64, fields, object);
            seen.push(format!(
                "{} {}",
                object["opcode"].as_str().unwrap(),
                object["response"]
            ));
        }
    }

    for expected in [
        "CN_INIT_TOKEN 0",
        "CN_ENCRYPT_SESSION_V2 0",
        "CN_LOGIN 163",
        "CN_LOGIN 206",
        "CN_LOGIN 0",
        "CN_CREATE_USER 208",
        "CN_CREATE_USER 0",
        "CN_CREATE_USER 212",
        "CN_CREATE_CO 211",
        "CN_CREATE_CO 0",
        "CN_CHANGE_PSWD 0",
        "CN_CHANGE_PSWD 206",
        "CN_DELETE_USER 210",
        "CN_DELETE_USER 0",
        "CN_EXTRACT_MASKED_OBJECT_USER 0",
        "CN_EXTRACT_MASKED_OBJECT_USER 206",
        "CN_INSERT_MASKED_OBJECT_USER 0",
        "CN_INSERT_MASKED_OBJECT_USER 212",
        "CN_LOGOUT 0",
        "CN_CLOSE_SESSION 0",
    ] {
        assert!(
            seen.iter().any(|record| record == expected),
            "{expected} is missing: {seen:?}"
        );
    }
}

#[test]
fn prints_sorted_logs_and_reads_both_kinds_of_state_file() {
    let native = world_with_every_audit_event();
    let json = run_dojo(&native, &["audit", "world", "--json"]).stdout;
    let times: Vec<u64> = parse_json_lines(&json)
        .iter()
        .map(|record| record["usecs"].as_u64().unwrap())
        .collect();
    let total: usize = native
        .world()
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.hsm().audit_log().len())
        .sum();
    assert!(times.is_sorted());
    assert_eq!(times.len(), total);

    let start = format!(
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\nloginHSM PRECO admin <b>\u{202e}\nquit\n"
    );

    let shell = run(
        native.dojo(&["--state", "lab"]),
        start + "listUsers\n:audit full\n",
    );

    let text = run_dojo(&native, &["audit", "lab"]).stdout;
    assert!(
        text.starts_with("Time: "),
        "a single HSM's records shouldn't have a heading: {text}"
    );
    assert_contains(&text, "Opcode\t\t\t: CN_LOGIN (0xd)\n");
    assert_contains(&shell.stderr, "Opcode: CN_LOGIN (0xd)");
}

#[test]
fn reports_invalid_arguments_and_files() {
    let native = world_with_every_audit_event();
    native.write_file("other", "shopping list\n");
    for (args, status, message) in [
        (&["audit"][..], 2, "missing a state file"),
        (&["audit", "none"], 1, "none"),
        (&["audit", "other"], 1, "not an HSM Dojo state file"),
        (
            &["audit", "world", "10.9.9.9"],
            2,
            "there's no HSM at 10.9.9.9. The cluster's HSMs are at 10.0.2.9, 10.0.3.11, 10.0.1.12",
        ),
        (&["audit", "world", "--xml"], 2, "--xml"),
    ] {
        let result = run_dojo(&native, args);
        assert_eq!(result.stdout, "", "{args:?}");
        assert_eq!(result.status, Some(status), "{args:?}");
        assert!(
            result.stderr.contains(message),
            "{args:?}: {}",
            result.stderr
        );
    }

    let help = run_dojo(&native, &["help", "all"]).stdout;
    assert_contains(&help, "hsm-dojo audit FILE [ADDRESS] [--json]");
    assert_contains(&help, ":audit");
}

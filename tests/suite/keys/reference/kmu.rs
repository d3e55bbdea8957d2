//! Compares KMU's output with `docs/reference/kmu.md`.

use dojo_machine::Flavour;
use dojo_world::Preset;
use regex_lite::Regex;

use crate::{
    keys::reference::{blocks, published_output, reference},
    support::{
        aws_shell::Shell,
        key_tools::{HSM_ADDRESSES, KMU},
    },
};

/// Returns the published output of `command`, plus the blank line that precedes KMU's prompt.
fn expected_output(command: &str) -> String {
    published_output("kmu", command) + "\n"
}

#[test]
fn startup_help_and_login_match_the_reference() {
    let mut shell = Shell::new(Preset::ThreeHsms, Flavour::Linux);
    let no_daemon = blocks(&reference("kmu"))
        .into_iter()
        .find(|block| block.contains("Cfm3Initialize"))
        .unwrap();
    assert_eq!(shell.run_with_status(KMU), (no_daemon, 255));

    shell.start_cmu("admin");
    shell.0.play(&[
        "createUser CU example_user password1",
        "y",
        "quit",
        "sudo service cloudhsm-client start",
    ]);
    assert_eq!(shell.run(KMU), "\n");
    assert_eq!(shell.0.prompt(), "Command:  ");
    assert_eq!(shell.run("help"), expected_output("help"));
    assert_eq!(shell.run("quit"), expected_output("help"));

    shell.0.play(&["loginHSM -u CU -s example_user -hpswd"]);
    assert_eq!(
        shell.0.prompt() + "\n" + &shell.run("password1"),
        expected_output("loginHSM")
    );
}

#[test]
fn user_list_and_symmetric_key_generation_match_the_reference() {
    let mut shell = Shell::new(Preset::OldCluster, Flavour::Linux);
    shell.start_cmu("admin");
    shell
        .0
        .play(&["createUser CU alice password1", "y", "quit"]);
    shell.start_kmu("alice");

    assert_eq!(
        shell.run("listUsers"),
        expected_output("listUsers")
            .replace("found 4", "found 3")
            .replace("YES ", "NO  ")
    );
    assert_eq!(
        shell.run("genSymKey -t 31 -s 32 -l aes256"),
        expected_output("genSymKey")
    );
}

#[test]
fn key_commands_match_the_reference() {
    let mut shell = Shell::kmu("alice");
    let pair = expected_output("genRSAKeyPair")
        .replace("27", "16")
        .replace("28", "17");
    assert_eq!(
        shell.run("genRSAKeyPair -m 2048 -e 65537 -l rsa_mofn -id rsa_mv2 -u 4 -m_value 2"),
        pair
    );
    assert_eq!(shell.run("getKeyInfo -k 17"), expected_output("getKeyInfo"));
    assert_eq!(
        shell.run("deleteKey -k 252126"),
        expected_output("deleteKey")
            .replace("id 1", "id 0")
            .replace("id 2", "id 1")
    );

    for _ in 0..4 {
        shell.run("genSymKey -t 31 -s 16 -l more -sess");
    }
    let handles = Regex::new(r"(?m)^6, .*$").unwrap();
    let found = expected_output("findKey")
        .replace("id 1", "id x")
        .replace("id 0", "id 1")
        .replace("id x", "id 0");
    assert_eq!(
        shell.run("findKey"),
        handles.replace(&found, "6, 7, 8, 9, 10, 11, 14, 16, 17, 18, 19, 20, 21")
    );

    shell.0.screen.clear();
    shell.0.play(&["setAttribute -o 18 -a 1", "1"]);
    assert!(
        shell.0.screen.starts_with(&format!(
            "setAttribute -o 18 -a 1\n{}",
            expected_output("setAttribute")
        )),
        "{}",
        shell.0.screen
    );
    assert_eq!(
        shell.run("Error2String -r 0xdb"),
        "\n        Error Code db maps to HSM Error: Invalid User Type.\n\n"
    );

    for (key, size) in [
        (6, "444 attr cnt 17"),
        (11, "529 attr cnt 19"),
        (9, "731 attr cnt 20"),
    ] {
        let expected = format!(
            "\ngot all attributes of size {size}\nAttributes dumped into a file\n\
             \n        Cfm3GetAttribute returned: 0x00"
        );
        let printed = shell.run(&format!("getAttribute -o {key} -a 512 -out a"));
        assert!(printed.starts_with(&expected), "{key}");
    }
    assert!(
        shell
            .read_file("a")
            .starts_with(b"OBJ_ATTR_CLASS\n0x03\nOBJ_ATTR_KEY_TYPE\n0x00\nOBJ_ATTR_TOKEN\n0x01\n")
    );
    assert!(shell.run("findKey -m a").contains("0::1\n8, 9\n"));
}

/// Pairs of a command and its expected error message, run in order. Each message must appear both
/// in KMU's output and in the reference.
const ERROR_CASES: &[(&str, &str)] = &[
    (
        "loginHSM -u CU -s alice -p wrong-1",
        "Cfm3LoginHSM returned: 0xa3 : HSM Error: RET_USER_LOGIN_FAILURE",
    ),
    (
        "loginHSM -u CU -s admin -p co12345",
        "Cfm3LoginHSM returned: 0xce : HSM Error: This user doesn't exist",
    ),
    (
        "loginHSM -u CO -s admin -p co12345",
        "Cfm3LoginHSM returned: 0xdb : HSM Error: Invalid User Type.",
    ),
    (
        "loginHSM -u cu -s alice -p password1",
        "Error: Invalid user type specified.",
    ),
    (
        "loginHSM -u CU -s alice",
        "Error: Password (-p) is missing.",
    ),
    ("deleteKey", "Error: Key handle (-k) is missing."),
    ("deleteKey -x", "Syntax: deleteKey -h -k <key handle>"),
    (
        "deleteKey -k 0x6",
        "       -k  specifies the key handle to delete",
    ),
    (
        "deleteKey -k 11",
        "Cfm3DeleteKey returned: 0xc6 : HSM Error: Key Access is denied",
    ),
    ("genSymKey -t 31 -s 32", "Error: Key label (-l) is missing."),
    (
        "genSymKey -t 31 -s 31 -l a",
        "0xf1 : HSM Error: Invalid input data/params",
    ),
    (
        "genSymKey -t 16 -s 3584 -l a",
        "0xf1 : HSM Error: Invalid input data/params",
    ),
    (
        "genSymKey -t 31 -s 32 -l a -u 3",
        "0xf1 : HSM Error: Invalid input data/params",
    ),
    (
        "genSymKey -t 31 -s 32 -l a -u 1",
        "0xf1 : HSM Error: Invalid input data/params",
    ),
    (
        "genSymKey -t 31 -s 32 -l a -u 4 -m_value 3",
        "0xf1 : HSM Error: Invalid input data/params",
    ),
    (
        "genSymKey -t 18 -s 16 -l a",
        " RC4 is not allowed in FIPS mode",
    ),
    (
        "genSymKey -t 31 -s 32 -l a -sess -u 4",
        "Error: sharing session keys is not allowed",
    ),
    (
        "genSymKey -t 31 -s 32 -l a -timeout 5",
        "Error: Minimum servers (-min_srv) option is missing",
    ),
    (
        "genRSAKeyPair -m 1024 -e 65537 -l a",
        "Incorrect Modulus Length for FIPS mode",
    ),
    (
        "genRSAKeyPair -m 2048 -e 3 -l a",
        "0xf1 : HSM Error: Invalid input data/params",
    ),
    (
        "genECCKeyPair -i 1 -l a",
        "Node id 0 and err state 0x30000085 : HSM CLUSTER ERROR: Server in cluster is unavailable",
    ),
    ("genECCKeyPair -i 17 -l a", "Error: Invalid EC Curve ID."),
    (
        "getAttribute -o 6 -a 288 -out a",
        "0xf2 : HSM Error: Invalid attribute",
    ),
    (
        "setAttribute -o 6 -a 3",
        "This attribute is either not modifiable or unknown",
    ),
    (
        "logoutHSM",
        "Cfm3LogoutHSM returned: 0x00 : HSM Return: SUCCESS",
    ),
    (
        "findKey",
        "0xf0 : HSM Error: No user is logged in to do this operation",
    ),
];

#[test]
fn errors_match_the_reference() {
    let mut shell = Shell::kmu("alice");
    let text = reference("kmu").replace('\n', " ");
    let before = shell.keys();
    for (line, message) in ERROR_CASES {
        let printed = shell.run(line);
        assert!(printed.contains(message), "{line}\n{printed}");
        assert!(
            text.contains(message),
            "the reference doesn't contain {message}"
        );
    }
    assert_eq!(shell.keys(), before);

    shell.run("loginHSM -u CU -s alice -p password1");
    shell.inject_faults(HSM_ADDRESSES[1], "unreachable");
    let printed = shell.run("genSymKey -t 31 -s 32 -l a -min_srv 2");
    assert!(
        printed.contains("Couldn't verify key sync on 2 servers"),
        "{printed}"
    );
    assert_eq!(shell.keys(), before);

    shell.inject_faults(HSM_ADDRESSES[1], "healthy");
    let printed = shell.run("genSymKey -t 31 -s 32 -l a -min_srv 3");
    assert!(
        printed.contains(" Key generation succesful in all servers 2 present"),
        "{printed}"
    );
    for keys in shell.keys() {
        assert_eq!(
            keys.len(),
            before[0].len() + 1,
            "the daemon should have logged in again"
        );
    }

    shell.run_in_second_terminal(&["sudo service cloudhsm-client stop"]);
    let printed = shell.run("findKey");
    assert!(
        printed.contains("LIQUIDSECURITY: Invalid Operation"),
        "{printed}"
    );
    assert!(!shell.0.lab.save().contains("-p password1"));
}

#[test]
fn key_transfer_and_signatures_match_the_reference() {
    let mut shell = Shell::kmu("alice");
    shell.upload_file("aes256.key", &"k".repeat(32));
    shell.upload_file("messageFile", "tea");
    shell.upload_file("otherFile", "coffee");
    shell.run("genSymKey -t 31 -s 16 -sess -l ferry");
    for command in [
        "imSymKey -f aes256.key -w 16 -t 31 -l imported",
        "exSymKey -k 17 -w 16 -out aes.key",
        "exportPubKey -k 8 -out public.pem",
        "wrapKey -k 17 -w 16 -out wrapped.key -m 4 -noheader",
        "unWrapKey -f wrapped.key -w 16 -noheader -l copy -kc 4 -kt 31 -m 4",
        "sign -f messageFile -k 9 -m 1 -out signedFile",
        "verify -f messageFile -s signedFile -k 8 -m 1",
        "verify -f otherFile -s signedFile -k 8 -m 1",
    ] {
        assert_eq!(shell.run(command), expected_output(command));
        shell.0.save_and_reload();
    }
    assert_eq!(shell.read_file("aes.key"), shell.read_file("aes256.key"));
}

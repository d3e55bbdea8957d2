//! Compares the output of CMU's key commands with `docs/reference/cmu.md`.

use std::collections::BTreeSet;

use regex_lite::{Captures, Regex};

use dojo_cluster::inferred::{OBJECT_EXISTS, SERVER_MODE_ONLY, fill};

use crate::{
    keys::reference::published_output,
    support::{aws_shell::Shell, key_tools::HSM_ADDRESSES},
};

/// Returns the published output of `command`, adapted to the lab's two HSMs by dropping any third
/// server and replacing the IP addresses.
fn expected_output(command: &str) -> String {
    let third_server = Regex::new(r"(?s)\n(Keys|Attribute Value) on server 2.*").unwrap();
    let server = Regex::new(r"server ([01])\([0-9.]+\)").unwrap();
    let with_lab_address = |found: &Captures| {
        let index: usize = found[1].parse().unwrap();
        format!("server {index}({})", HSM_ADDRESSES[index])
    };

    let published = published_output("cmu", command);
    let two_servers = third_server.replace(&published, "");
    server
        .replace_all(&two_servers, with_lab_address)
        .into_owned()
}

#[test]
fn key_commands_match_the_reference() {
    let mut shell = Shell::cmu("alice");
    assert_eq!(
        shell.run("listAttributes"),
        expected_output("listAttributes")
    );
    assert_eq!(
        shell.run("getAttribute 7 354"),
        expected_output("getAttribute")
    );
    assert_eq!(
        shell.run("getKeyInfo -k 6"),
        expected_output("getKeyInfo -k")
    );
    assert_eq!(
        shell.run("getKeyInfo 9"),
        expected_output("getKeyInfo 262162").replace("                 6", "                 5")
    );
    let printed = shell.run("getKeyInfo 11");
    assert!(
        printed.ends_with(" 5\n         2 Users need to approve to use/manage this key\n"),
        "{printed}"
    );

    for (line, command) in [
        ("setAttribute 6 261 0", "setAttribute"),
        ("shareKey 6 4 1", "shareKey"),
    ] {
        shell.0.screen.clear();
        shell.0.play(&[line, "y"]);
        let expected = expected_output(command).replace("? y", "?y");
        assert_eq!(shell.0.screen, format!("{line}\n{expected}aws-cloudhsm>"));
    }

    let mut shell = Shell::cmu("admin");
    let with_lab_keys = |output: String, count: &str, handles: &str| {
        output
            .replace(&format!("d {count}\n"), "d 5\n")
            .replace(&format!("::{count}"), "::5")
            .replace(handles, "7(s),9(s),10(o),11(o),12(o)")
    };
    assert_eq!(
        shell.run("findAllKeys 4 0"),
        with_lab_keys(
            expected_output("findAllKeys 4"),
            "6",
            "8(s),9(s),17,262162(s),19(o),31(o)"
        )
    );

    let hash = Regex::new("[0-9a-f]{64}").unwrap();
    let expected = with_lab_keys(expected_output("findAllKeys 6"), "3", "8(s),9(s),11,17(s)");
    let printed = shell.run("findAllKeys 4 1");
    assert!(
        hash.replace_all(&printed, "")
            .starts_with(hash.replace_all(&expected, "").trim_end_matches("...\n")),
        "{printed}"
    );

    let missing =
        "Keys on server 1(10.0.2.10):\nfindAllKeys failed: HSM Error: This user doesn't exist\n";
    assert!(shell.run("findAllKeys 9 0").ends_with(missing));
}

#[test]
fn sync_key_copies_a_key_to_the_hsm_that_lacks_it() {
    let mut shell = Shell::kmu("alice");
    shell.inject_faults(HSM_ADDRESSES[1], "fails syncKey 1 max-keys");
    let printed = shell.run("genSymKey -t 31 -s 16 -l half");
    assert!(
        printed.contains("Node id 0 and err state 0x000000f3"),
        "{printed}"
    );

    shell.run("exit");
    shell.start_cmu("admin");
    let hashes = |shell: &mut Shell| -> BTreeSet<_> {
        shell
            .run("findAllKeys 3 1")
            .lines()
            .filter(|line| line.len() == 64)
            .map(str::to_owned)
            .collect()
    };
    assert_eq!(hashes(&mut shell).len(), 2);

    assert_eq!(
        shell.run("syncKey 16 1"),
        fill(SERVER_MODE_ONLY, &[("cmd", "syncKey")]) + "\n"
    );
    shell.run("server 0");
    assert_eq!(
        shell.run("syncKey 16 1"),
        published_output("cmu", "syncKey")
    );
    assert_eq!(
        shell.run("syncKey 16 1"),
        format!("syncKey failed: {OBJECT_EXISTS}\n")
    );
    shell.run("exit");
    assert_eq!(hashes(&mut shell).len(), 1);
}

//! Tests how keys appear in the Keys tab and the cluster diagram.

use crate::support::{aws_shell::Shell, key_tools::HSM_ADDRESSES};

#[test]
fn keys_tab_and_diagram_show_which_hsms_have_each_key() {
    let mut shell = Shell::kmu("alice");
    shell.inject_faults(HSM_ADDRESSES[1], "unreachable");
    shell.run("genSymKey -t 31 -s 16 -l half");

    let (rows, _) = dojo_view::keys(shell.0.lab.world().cluster.current(), "", 99);
    let summary = |label: &str| {
        let row = rows.iter().find(|row| row.key.label == label).unwrap();
        format!(
            "{}; {}; {}; {}; {}; {}",
            row.handle,
            row.kind,
            row.uses.join(" "),
            row.extractability,
            row.location,
            row.is_out_of_sync
        )
    };
    assert_eq!(
        summary("payments"),
        "11 (0xb); secp256r1, private; sign; not extractable; on both HSMs; false"
    );
    assert_eq!(
        summary("statements-public"),
        "8 (0x8); RSA 2048, public; verify wrap; ; on both HSMs; false"
    );
    assert_eq!(
        summary("half"),
        "16 (0x10); AES 128; encrypt decrypt wrap unwrap; extractable; on 10.0.1.10 only; true"
    );

    let diagram = dojo_view::diagram(&shell.0.lab);
    let facts: Vec<_> = diagram.hsms().flat_map(|card| &card.facts).collect();
    assert_eq!(
        facts,
        ["11 keys, 6 extractable", "10/11 keys, 5 extractable"]
    );
}

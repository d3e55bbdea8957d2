//! Tests `hsm-dojo init --kmu-wording`.

use super::helpers::assert_status;
use crate::support::native::NativeEnv;

/// Each case is a password and command, followed by part of the output in the page and late forms.
const CASES: &[[&str; 3]] = &[
    [
        "incorrect",
        "\nCfm3LoginHSM returned: 0xa3 : ",
        " Cfm3LoginHSM returned: 0x40000049\n",
    ],
    [
        "password1",
        "\nNode id 0 and err state 0x0",
        " Cluster Status:\n        Node id 0 status: 0x0",
    ],
    ["password1 findKey -l absent", "present 0\n", "present: 0\n"],
    [
        "password1 findKey",
        "number of keys matched",
        "Handles of matching keys:\n\t6, ",
    ],
    [
        "password1 deleteKey -k 4711",
        "Cfm3FindKey returned: 0xa8",
        "Cfm3DeleteKey returned: 0x30000080\n",
    ],
    [
        "password1 findSingleKey -k 8",
        "Cfm3FindKey",
        "Cfm3FindSingleKey",
    ],
    ["password1 getKeyInfo -k 8", "by user 3", "by user: 3"],
    ["password1 listUsers", "Users found 5", "Users Found: 5"],
    [
        "password1 listAttributes",
        "Following are",
        "OBJ_ATTR_TRUSTED",
    ],
    [
        "password1 getAttribute -o 8 -a 512 -out a",
        "attr cnt 20",
        "Attribute size: 801, count: 26\nWritten to: a file",
    ],
];

#[test]
fn late_wording_is_opt_in() {
    let default = NativeEnv::installed("--preset keys");
    let late = NativeEnv::installed("--preset keys --kmu-wording late");
    for [arguments, page_text, late_text] in CASES {
        let command = format!("key_mgmt_util singlecmd loginHSM -u CU -s alice -p {arguments}");
        for (native, expected, other) in [
            (&default, page_text, late_text),
            (&late, late_text, page_text),
        ] {
            let output = native.bash(&command).stdout;
            assert!(output.contains(expected), "{expected}: {output}");
            assert!(!output.contains(other), "{other}: {output}");
        }
    }
}

#[test]
fn unknown_wording_is_a_usage_error() {
    let result = NativeEnv::new().bash("hsm-dojo init w.json --kmu-wording early");
    assert_status(&result, 2);
    assert!(result.stderr.contains("page, late"), "{}", result.stderr);
}

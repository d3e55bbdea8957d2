//! Neither where a command is written nor what its resource is named changes its verdict.

use dojo_rehearsal::{
    Report,
    Verdict::{self, Failed, Inconclusive, Succeeded},
};
use dojo_test_lab::effort;
use proptest::{collection::vec, prelude::*, sample::select};

use crate::{rehearse_bash, transcript};

const ADMIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Zebra-admin1";
const USER: &str = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=owner:Zebra-user1";
const CREATE: &str = "@cli user create --username NAME --role crypto-user --password Zebra-new1";
const DELETE: &str = "@cli user delete --username NAME --role crypto-user";
const GENERATE: &str = "@cli key generate-symmetric aes --label NAME --key-length-bytes 32";
const DESTROY: &str = "@cli key delete --filter attr.label=NAME";
const CMU: &str = "cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

/// A login, the commands after it, and their verdict.
const CASES: &[(&str, &[&str], Verdict)] = &[
    (ADMIN, &[CREATE, DELETE], Succeeded),
    (ADMIN, &[DELETE], Succeeded),
    (ADMIN, &[CREATE, CREATE], Failed),
    (ADMIN, &[DELETE, DELETE], Failed),
    (ADMIN, &[DELETE, CREATE], Failed),
    (
        ADMIN,
        &[
            CREATE,
            "@cli user create --username NAME --role crypto-user --password Zebra-new2 || true",
        ],
        Succeeded,
    ),
    (
        ADMIN,
        &["@cli user craete --username NAME --password Zebra-new1"],
        Failed,
    ),
    (USER, &[CREATE], Failed),
    (USER, &[GENERATE, DESTROY], Succeeded),
    (USER, &[DESTROY], Succeeded),
    (USER, &[DESTROY, DESTROY], Failed),
    (ADMIN, &["kubectl scale deployment NAME", CREATE], Succeeded),
    (
        ADMIN,
        &["kubectl exec tools -- @cli user delete --username NAME --password Zebra-new1"],
        Inconclusive,
    ),
    (
        ADMIN,
        &["aws kms describe-custom-key-stores --custom-key-store-name NAME"],
        Succeeded,
    ),
    (
        ADMIN,
        &[
            "@api create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-0123abcd",
            "sleep 600",
            "@api create-hsm --cluster-id cluster-abcdefghijk --availability-zone us-west-2a",
        ],
        Succeeded,
    ),
    (
        ADMIN,
        &[
            "@api describe-clusters > NAME.json",
            "jq -e .nothing NAME.json",
        ],
        Failed,
    ),
    (
        "",
        &[
            "@cmu <<EOF\nloginHSM CO admin Zebra-admin1\ncreateUser CU NAME Zebra-new1\ny\nquit\nEOF",
        ],
        Succeeded,
    ),
    (
        "",
        &[
            "@cmu <<EOF\nloginHSM CO admin Zebra-admin1\ncreateUser CU NAME-2 Zebra-new1\ny\nquit\nEOF",
        ],
        Failed,
    ),
    (
        "",
        &[r"printf 'loginHSM CO admin Zebra-admin1\ncreateUser CU NAME-2 Zebra-new1\ny\n' | @cmu"],
        Failed,
    ),
    (
        "",
        &[
            "@cli interactive <<EOF\nlogin --username admin --role admin --password Zebra-admin1\nuser delete --username NAME --role crypto-user\nEOF",
        ],
        Succeeded,
    ),
];

/// Valid names, most of which are also words that mean something in a command or an error.
const NAMES: [&str; 12] = [
    "billing",
    "failover",
    "error",
    "activate",
    "login",
    "create",
    "interactive",
    "help",
    "backup_id",
    "quorum",
    "deleteUser",
    "secret",
];

const WRAPPERS: [&str; 8] = [
    "step_N() {\nBODY\n}\nstep_N",
    "function step_N {\nBODY\necho finished\n}\nstep_N",
    "for round_N in once; do\nBODY\necho finished\ndone",
    "while true; do\nBODY\nbreak\ndone",
    "if true; then\nBODY\necho finished\nfi",
    "if test -d /tmp; then\nBODY\nfi",
    "bash <<'END_N'\nBODY\necho finished\nEND_N",
    "cat > step_N.sh <<'END_N'\nBODY\nEND_N\nbash step_N.sh",
];

fn wrap(body: String, wrappers: &[&str], group: usize) -> String {
    wrappers
        .iter()
        .enumerate()
        .fold(body, |body, (depth, wrapper)| {
            wrapper
                .replace("_N", &format!("_{group}{depth}"))
                .replace("BODY", &body)
        })
}

fn check(code: &str, name: &str, expected: Verdict) -> Result<(), TestCaseError> {
    let code = code.replace("@cmu", CMU).replace("NAME", name);
    let rehearsal = rehearse_bash(&code, &[]);
    let report = Report::of(&rehearsal).cloudhsm_only();
    let text = report.to_markdown("r.md", "");
    prop_assert_eq!(report.verdict().0, expected, "{}\n{}", code, text);
    let everything = format!("{text}{:?}{}", report.steps, transcript(&rehearsal));
    prop_assert!(!everything.contains("Zebra"), "{}", everything);
    Ok(())
}

#[test]
fn each_case_has_its_verdict_without_a_wrapper() {
    for (login, commands, expected) in CASES {
        check(
            &format!("{login}\n{}", commands.join("\n")),
            NAMES[0],
            *expected,
        )
        .unwrap();
    }
}

proptest! {
    #![proptest_config(effort::proptest_config(150))]

    #[test]
    fn wrapping_and_renaming_change_nothing(
        (login, commands, expected) in select(CASES),
        name in select(&NAMES[..]),
        inner in vec(vec(select(&WRAPPERS[..]), 0..2), 2),
        outer in vec(select(&WRAPPERS[..]), 0..3),
    ) {
        let wrapped = commands.iter().zip(&inner).enumerate();
        let lines: Vec<_> = wrapped.map(|(index, (text, wrappers))| wrap((*text).into(), wrappers, index)).collect();
        check(&format!("{login}\n{}", wrap(lines.join("\n"), &outer, 9)), name, expected)?;
    }
}

#[test]
fn a_name_can_arrive_as_an_argument() {
    let delete = DELETE.replace("NAME", "\"$1\"");
    for code in [
        format!("remove() {{ {delete}; }}\nremove NAME"),
        format!(
            "hsm() {{ @cli \"$@\"; }}\n{}",
            DELETE.replace("@cli", "hsm")
        ),
        format!(
            "for user in NAME other; do {}; done",
            DELETE.replace("NAME", "$user")
        ),
        format!("timeout 30 {DELETE}"),
    ] {
        check(&format!("{ADMIN}\n{code}"), "billing", Succeeded).unwrap();
        check(&format!("{ADMIN}\n{code}\n{code}"), "billing", Failed).unwrap();
    }
}

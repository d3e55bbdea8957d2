//! A report names each cause once, and lists only what the runbook did.

use dojo_rehearsal::{Rehearsal, Report, Verdict};
use dojo_world::Preset;

use crate::{block, rehearse};

const CREATE_CLUSTER: &str =
    "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --subnet-ids <subnet 1>";
const CREATE_HSM: &str =
    "aws cloudhsmv2 create-hsm --cluster-id <cluster ID> --availability-zone <zone 1>";

fn section(rehearsal: &Rehearsal, id: &str) -> Vec<String> {
    let sections = Report::of(rehearsal).sections().into_iter();
    let items = sections.filter(|it| it.id == id).flat_map(|it| it.items);
    items
        .map(|it| format!("{} {}", it.label, it.text))
        .collect()
}

#[test]
fn one_mistake_is_reported_once() {
    let source = block(&[CREATE_CLUSTER, CREATE_HSM, CREATE_HSM].join("\n"));
    let rehearsal = rehearse(&source, Preset::EmptyAccount, &[]);
    let report = Report::of(&rehearsal);
    assert_eq!(
        report.verdict().1,
        "0 of 3 CloudHSM commands ran, 1 failed, and 2 couldn't be tested."
    );
    let [failure] = &report.sections()[0].items[..] else {
        panic!("{:?}", report.sections());
    };
    assert_eq!(failure.command, CREATE_CLUSTER);
    let [later] = &section(&rehearsal, "untested")[..] else {
        panic!("{:?}", report.sections());
    };
    assert!(
        later.starts_with("Line 3") && later.contains("line 4"),
        "{later}"
    );
}

#[test]
fn a_missing_wait_warns_and_still_succeeds() {
    for (between, warnings) in [
        ("", 1),
        ("Wait until it's ready.\n", 0),
        (&*block("sleep 600"), 0),
    ] {
        let source = block(&format!("{CREATE_CLUSTER} --mode FIPS")) + between + &block(CREATE_HSM);
        let rehearsal = rehearse(&source, Preset::EmptyAccount, &[]);
        assert_eq!(Report::of(&rehearsal).verdict().0, Verdict::Succeeded);
        assert_eq!(section(&rehearsal, "warnings").len(), warnings, "{between}");
    }
}

#[test]
fn changes_and_damage_are_the_runbooks_own() {
    let rehearsal = rehearse(&block("user list"), Preset::ActiveCluster, &[]);
    for id in ["changes", "damage", "review", "warnings"] {
        assert_eq!(section(&rehearsal, id), [""; 0]);
    }

    let source = block(
        "login --username admin --role admin --password co12345
user create --username app --role crypto-user --password Made-up-1
user change-password --username alice --role crypto-user --password Made-up-2
user delete --username bob --role crypto-user",
    );
    let rehearsal = rehearse(&source, Preset::ActiveCluster, &[]);
    assert_eq!(
        section(&rehearsal, "changes"),
        [
            "~ user `alice`: new password",
            "+ user `app`: crypto user",
            "- user `bob`"
        ]
    );
    assert!(
        section(&rehearsal, "damage")
            .concat()
            .contains("`bob` was deleted")
    );
}

#[test]
fn no_password_reaches_the_report() {
    let source = block(
        "loginHSM CO admin Zebra_written
loginHSM CO admin co12345
createUser CU <password> Made-up-1
createUser CU <password> Zebra_written
createuser CU app <password>",
    );
    let rehearsal = rehearse(&source, Preset::Single, &[("password", "Zebra_supplied")]);
    let markdown = Report::of(&rehearsal).to_markdown("r.md", "single");
    assert!(
        markdown.contains("loginHSM CO admin ********"),
        "{markdown}"
    );
    assert!(!markdown.to_lowercase().contains("zebra"), "{markdown}");
}

//! A report leaves out nothing that matters, and claims nothing that didn't happen.

use dojo_rehearsal::{
    Choices, Plan, Rehearsal, Report,
    Verdict::{self, Failed, Inconclusive, Succeeded},
};

use crate::{assert_verdicts, finish, rehearse_bash};

const ADMIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345";
const PRESET: &[&str] = &["preset=active-cluster"];

const INITIALIZE: &str = "\
aws cloudhsmv2 describe-clusters --query 'Clusters[0].Certificates.ClusterCsr' --output text >a.csr
openssl req -x509 -newkey rsa:2048 -nodes -days 4000 -subj /CN=Root -keyout root.key -out root.crt
openssl x509 -req -days 4000 -in a.csr -CA root.crt -CAkey root.key -set_serial 1 -out a.crt
aws cloudhsmv2 initialize-cluster --cluster-id <cluster> --signed-cert file://a.crt --trust-anchor file://root.crt";
const ADD_HSM: &str =
    "aws cloudhsmv2 create-hsm --cluster-id <cluster> --availability-zone us-west-2c";

fn plan(source: &str) -> Plan {
    Plan {
        source: source.into(),
        ..Plan::default()
    }
}

fn rehearse_markdown(source: &str) -> Rehearsal {
    finish(Rehearsal::infer(plan(source), Choices::default(), 1).unwrap())
}

/// Returns the items in one section of the report, a line for each.
fn section(rehearsal: &Rehearsal, id: &str) -> String {
    let sections = Report::of(rehearsal).sections();
    let items = sections.iter().filter(|it| it.id == id);
    items
        .flat_map(|section| &section.items)
        .map(|it| format!("{} | {} | {}\n", it.label, it.command, it.text))
        .collect()
}

#[track_caller]
fn assert_verdict(source: &str, expected: Verdict) -> Rehearsal {
    let rehearsal = rehearse_markdown(source);
    let report = Report::of(&rehearsal);
    let text = report.to_markdown("r.md", "");
    assert_eq!(report.verdict().0, expected, "{source}\n{text}");
    rehearsal
}

#[test]
fn an_inline_command_runs_whatever_shows_its_result() {
    for result in [
        " You should see:\n\n```output\n{}\n```",
        "\n\n```json\n{ \"Backups\": [] }\n```",
        "\n\n```\nNo backups were found\n```",
        "\n\nIf the call fails, you get:\n\n```output\nAccess denied\n```",
        "\n\nIf the call fails, tell the team.",
        " Keep a note in this form:\n\n```toml\nid = 1\n```",
    ] {
        for (operation, verdict) in [("describe-backups", Succeeded), ("describe-bakups", Failed)] {
            assert_verdict(
                &format!("Run `aws cloudhsmv2 {operation}`.{result}\n"),
                verdict,
            );
        }
    }
}

#[test]
fn a_cloudhsm_command_that_is_passed_over_is_listed() {
    let command = "user create --username a --role admin --password";
    let block = "```bash\naws cloudhsmv2 describe-clusters\n```";
    for (form, verdict, id) in [
        ("Run `COMMAND`. Next:\n\nBLOCK", Inconclusive, "unread"),
        (
            "If this is production, run `COMMAND`.\n\nBLOCK",
            Succeeded,
            "warnings",
        ),
        (
            "BLOCK\n\nIf that fails, then run `COMMAND`.",
            Succeeded,
            "warnings",
        ),
        (
            "BLOCK\n\n1. If it's Monday: `COMMAND`",
            Succeeded,
            "warnings",
        ),
        (
            "BLOCK\n\nRun `pwd`, and then `COMMAND`.",
            Succeeded,
            "warnings",
        ),
        ("BLOCK\n\nTo be sure, run `COMMAND`.", Succeeded, "warnings"),
    ] {
        let source = form
            .replace("COMMAND", &format!("{command} Okapi-4321"))
            .replace("BLOCK", block);
        let listed = section(&assert_verdict(&source, verdict), id);
        let line = 1 + source.lines().position(|it| it.contains(command)).unwrap();
        assert!(
            listed.starts_with(&format!("Line {line} | {command} ******** |")),
            "{listed}"
        );
    }
    for lead in [
        "Run `aws cloudhsmv2 describe-clusters` like this:",
        "If you like, run `aws cloudhsmv2 describe-clusters`:",
        "If you're lost, run `pwd`.",
    ] {
        let rehearsal = assert_verdict(&format!("{lead}\n\n{block}"), Succeeded);
        assert_eq!(section(&rehearsal, "warnings"), "");
    }
}

#[test]
fn the_first_releases_actions_ignore_the_commands_that_it_dropped() {
    let source =
        "Run `user list`.\n\n```output\nnone\n```\n\nIf so, run `key list`.\n\n```\npwd\n```";
    let mut saved = plan(source);
    saved.actions = vec![dojo_rehearsal::Action::Skip; 2];
    let offsets: Vec<_> = saved.original_actions().unwrap().into_keys().collect();
    let fences = ["```output", "```\npwd"].map(|it| source.find(it).unwrap());
    assert_eq!(offsets, fences);
}

#[test]
fn a_second_hsm_before_activation_is_reported_whatever_the_sample_response() {
    for response in [
        "",
        "```json\n{ \"State\": \"INITIALIZE_IN_PROGRESS\" }\n```",
        "Copy the state from the response:\n\n```json\n{ \"State\": \"INITIALIZED\" }\n```",
        "Copy the state from here:\n\n```output\nINITIALIZED\n```",
        "```yaml\nState: INITIALIZE_IN_PROGRESS\n```",
    ] {
        let source = format!(
            "# Initialize the cluster\n\n```sh\n{INITIALIZE}\n```\n\n{response}\n\n\
             # Scale out\n\n```sh\n{ADD_HSM}\n```\n"
        );
        // An instruction to do something by hand is a gap.
        let failed = if response.starts_with("Copy") {
            section(&assert_verdict(&source, Inconclusive), "untested")
        } else {
            section(&assert_verdict(&source, Failed), "failed")
        };
        assert_eq!(failed.lines().count(), 1, "{failed}");
        assert!(
            failed.contains("create-hsm") && failed.contains("ctivat"),
            "{failed}"
        );
    }
}

#[test]
fn manual_work_still_explains_a_failure() {
    let activation = format!(
        "```sh\n{INITIALIZE}\n```\n\n# Activate the cluster\n\nAsk the security team.\n\n\
         # Scale out\n\n```sh\n{ADD_HSM}\n```\n"
    );
    assert_verdict(&activation, Inconclusive);
    assert_verdict(
        "Run `pwd`. This is `tags.json`:\n\n```json\n[]\n```\n\n```sh\ncat tags.json\n```",
        Inconclusive,
    );
}

#[test]
fn review_findings_are_new_by_subject() {
    let create = |name, password| {
        format!("@cli user create --username {name} --role crypto-user --password {password}")
    };
    let findings = |setup: &str, code: &str| {
        let before = rehearse_bash(&format!("{ADMIN}\n{setup}"), PRESET).final_world();
        let source = format!("```sh\n{ADMIN}\n{code}\n```")
            .replace("@cli", "/opt/cloudhsm/bin/cloudhsm-cli")
            .replace("@api", "aws cloudhsmv2");
        let rehearsal = finish(Rehearsal::new(plan(&source), before).unwrap());
        assert_eq!(Report::of(&rehearsal).verdict().0, Succeeded, "{code}");
        section(&rehearsal, "review")
    };
    let delete = "@cli user delete --username old --role crypto-user";
    for (password, label) in [("changeme", "Must fix"), ("qqqqqqqqq", "Warning")] {
        let setup = format!("{}\n{}", create("old", password), create("kept", password));
        assert_eq!(findings(&setup, delete), "");
        let found = findings(&setup, &format!("{delete}\n{}", create("young", password)));
        assert!(
            found.starts_with(label) && found.contains("`young`"),
            "{found}"
        );
        assert!(!found.contains("`kept`"), "{found}");
    }

    let keep = |days| {
        format!(
            "@api modify-cluster --cluster-id <cluster> --backup-retention-policy Type=DAYS,Value={days}"
        )
    };
    assert_eq!(findings(&keep(14), &keep(21)), "");
    assert!(findings(&keep(14), &keep(7)).contains("only 7 days"));
}

#[test]
fn each_tools_password_arguments_are_masked() {
    for code in [
        "@cli user change-mfa token-sign --token none.json --change-password=Okapi-4321",
        "ssh jump @cli user change-mfa token-sign --change-password Okapi-4321",
        "pkcs11-tool --module none.so -lpbob:Okapi-4321 -O",
        "pkcs11-tool --module none.so -lp bob:Okapi-4321 -O",
        "pkcs11-tool --module none.so --change-pin --new-pin Okapi-4321",
        "aws kms update-custom-key-store\n  --key-store-password Okapi-4321",
        "ssh jump key_mgmt_util singlecmd loginHSM -u CU -s bob -p Okapi-4321 findKey",
        "openssl rsa -in none.pem -passin pass:Okapi-4321",
        "DB_PASSWORD=Okapi-4321 cat Okapi-4321",
    ] {
        let rehearsal = rehearse_bash(&format!("{ADMIN}\n{code}"), PRESET);
        let text = Report::of(&rehearsal).to_markdown("r.md", "");
        assert!(
            text.contains("********") && !text.contains("Okapi"),
            "{text}"
        );
    }
}

#[test]
fn a_name_is_masked_only_if_it_is_also_a_password() {
    for (variable, password, is_shown) in [
        ("CREDENTIAL_OWNER=ledger_app", "Okapi-4321", true),
        ("SECRET_PREFIX=ledger_", "Okapi-4321", true),
        ("A=b", "ledger_a", true),
        ("A=b", "ledger_app", false),
    ] {
        let code = format!(
            "{ADMIN}\n{variable}\n\
             @cli user create --username ledger_app --role crypto-user --password {password}"
        );
        let changes = section(&rehearse_bash(&code, PRESET), "changes");
        assert!(changes.contains("user `"), "{changes}");
        assert_eq!(
            changes.contains("`ledger_app`"),
            is_shown,
            "{code}\n{changes}"
        );
    }
}

#[test]
fn only_what_happened_cannot_be_undone() {
    let delete = |name| format!("user delete --username {name} --role crypto-user");
    for (code, is_listed) in [
        (format!("@cli {}", delete("bob")), true),
        (format!("@cli {}", delete("nobody")), false),
        (format!("@cli {} || true", delete("nobody")), false),
        (format!("@cli interactive\n{}\nquit", delete("bob")), false),
        (format!("ssh jump @cli {}", delete("bob")), false),
        ("@api delete-cluster --cluster-id <cluster>".into(), false),
        ("rm none.key".into(), false),
    ] {
        let login = if code.contains("interactive") {
            ""
        } else {
            ADMIN
        };
        let rehearsal = rehearse_bash(&format!("{login}\n{code}"), PRESET);
        assert_eq!(
            !section(&rehearsal, "irreversible").is_empty(),
            is_listed,
            "{code}"
        );
    }
}

#[test]
fn a_versioned_name_is_not_taken_for_a_typo() {
    let rotate = |new, old| {
        format!(
            "{ADMIN}\n@cli user create --username {new} --role crypto-user --password Okapi-4321\n\
             @cli user delete --username {old} --role crypto-user"
        )
    };
    let advice = "--assume user:";
    assert_verdicts(&[
        (
            &rotate("reporting_v2", "reporting"),
            &[],
            Inconclusive,
            advice,
        ),
        (
            &rotate("reportingV3", "reporting"),
            &[],
            Inconclusive,
            advice,
        ),
        (
            &rotate("reporting_v2", "reporting_1"),
            &[],
            Inconclusive,
            advice,
        ),
        (&rotate("reporting_v2", "reproting_v2"), &[], Failed, advice),
    ]);
}

#[test]
fn a_guessed_key_store_name_is_not_blamed() {
    for lookup in [
        r#"--custom-key-store-name "$STORE" --query 'CustomKeyStores[0].CustomKeyStoreId'"#,
        r#"--query "CustomKeyStores[?CustomKeyStoreName=='$STORE'].CustomKeyStoreId""#,
    ] {
        let script = format!(
            r#"#!/bin/bash
STORE="${{1:-ledger}}"
{ADMIN}
ID=$(aws kms describe-custom-key-stores {lookup} --output text)
aws kms disconnect-custom-key-store --custom-key-store-id "$ID"
@cli user change-password --username kmsuser --role crypto-user --password Okapi-4321
aws kms update-custom-key-store --custom-key-store-id "$ID" --key-store-password Okapi-4321
aws kms connect-custom-key-store --custom-key-store-id "$ID"
"#
        );
        let rehearsal = rehearse_bash(&script, &[]);
        let report = Report::of(&rehearsal);
        assert_ne!(
            report.verdict().0,
            Failed,
            "{}",
            report.to_markdown("r.md", "")
        );
    }
}

#[test]
fn a_declined_command_can_be_undone() {
    for (answer, is_listed) in [("y", true), ("n", false)] {
        let code = format!(
            "cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg\n\
             loginHSM PRECO admin password\nchangePswd PRECO admin Okapi-4321\n{answer}\nquit"
        );
        let listed = section(&rehearse_bash(&code, &[]), "irreversible");
        assert_eq!(listed.contains("Activation"), is_listed, "{answer}");
    }
}

//! Tests what the runbooks say, and how they quote a reader's values.

use std::collections::BTreeSet;

use dojo_base::bytes::to_hex;
use dojo_lab::course::{self, Entry, practice::has_surprises};
use dojo_machine::Flavour;
use dojo_runbook::{CHECK_SCRIPT, Runbook, Secret, Terminal, Values};
use sha2::{Digest, Sha256};

use super::{BUILD, CHECK, all_runbooks, learner::Learner, new_reader};
use crate::support::{assert_contains, runbook::unmarked_markdown};

#[test]
fn only_the_documented_procedures_have_runbooks() {
    assert_eq!(all_runbooks().len(), 12);
    for id in ["users", "work-with-keys", "activate", "tear-down-windows"] {
        assert_eq!(Runbook::find(id), None, "{id}");
    }
}

#[test]
fn the_manifest_lists_every_runbook_and_those_with_surprises() {
    let table = include_str!("../../../../../static/runbooks/surprises.toml");
    let table = table.parse::<toml::Table>().unwrap();
    let with_surprises: Vec<_> = (table["surprises"].as_array().unwrap().iter())
        .flat_map(|stretch| stretch["runbooks"].as_array().unwrap())
        .collect();

    let lessons = course::catalog().iter().flat_map(Entry::with_unaided);
    let courses = course::COURSES.iter().map(|course| course.id);
    for id in lessons.map(|entry| entry.id).chain(courses) {
        assert_eq!(Runbook::exists(id), Runbook::find(id).is_some(), "{id}");
        let is_listed = with_surprises.iter().any(|it| it.as_str() == Some(id));
        assert_eq!(has_surprises(id), is_listed, "{id}");
    }
}

#[test]
fn checks_state_their_conditions_and_destructive_steps_follow_their_safeguards() {
    let destructive = regex_lite::Regex::new(
        r"(?m)^rm |delete-|initialize-cluster|cluster activate|changePswd|--level cluster",
    )
    .unwrap();
    let verification = regex_lite::Regex::new("^(Check|Confirm|Prove|Test|Verify|Wait)").unwrap();
    for runbook in all_runbooks() {
        let mut ids = BTreeSet::new();
        for step in runbook.steps() {
            let id = &step.id;
            assert!(ids.insert(id), "{id} appears twice");
            let code: Vec<_> = step
                .entries
                .iter()
                .filter_map(|entry| entry.code(&Values::new(), runbook.flavour))
                .collect();
            let code = code.join("\n");
            if code.is_empty() {
                assert!(step.text.is_some(), "{id}");
                continue;
            }
            assert!(step.on_failure.is_some(), "{id}");
            assert!(
                code.matches("PASS").count() <= 1,
                "one verdict could hide another in {id}"
            );
            if verification.is_match(&step.title)
                || code.contains("PASS")
                || step.expected.is_some()
            {
                assert!(step.pass_condition().is_some(), "{id}");
            }
            if destructive.is_match(&code) {
                assert!(
                    step.irreversible.is_some() && step.requires.len() >= 2,
                    "{id}"
                );
            }
        }
    }
}

#[test]
fn runbooks_contain_no_passwords_or_made_up_ids() {
    let made_up = regex_lite::Regex::new(
        r"Kiyomizu|Ginkakuji|Nanzenji|Daitokuji|us-west-2|10\.[01]\.\d|billing|invoices|sign-report|cloudhsm-client\.pem|server1|\b(cluster|hsm|sg|subnet|backup|i)-\w*\d",
    )
    .unwrap();
    for runbook in all_runbooks() {
        let markdown = unmarked_markdown(&runbook, &Values::new());
        assert_eq!(made_up.find(&markdown), None, "{}", runbook.id);
        for variable in runbook.variables() {
            assert!(!variable.name.contains("PASS") && !variable.name.contains("PIN"));
        }
    }
}

#[test]
fn no_step_needs_two_peoples_passwords() {
    for runbook in all_runbooks() {
        for step in runbook.steps() {
            assert!(step.secrets.len() <= 1, "{}", step.id);
            let is_the_owners = |secret: &&Secret| secret.placeholder == "<KeyOwnerPassword>";
            // An owner types their password into AWS's own tool. The only exception is the collection
            // script, whose handling of it is tested in real Bash.
            if step.secrets.iter().any(is_the_owners) && step.id != "collect-as-owner" {
                let mut code = step
                    .entries
                    .iter()
                    .filter_map(|it| it.code(&Values::new(), runbook.flavour));
                assert!(code.any(|code| code.starts_with("login ")), "{}", step.id);
            }
        }
    }
}

#[test]
fn the_admins_name_is_a_value() {
    let login = |name: &str| {
        let values = Values::from([("ADMIN_NAME".into(), name.into())]);
        let markdown = unmarked_markdown(&Runbook::find("tear-down").unwrap(), &values);
        let mut lines = markdown.lines();
        lines
            .find(|line| line.ends_with("--role admin"))
            .unwrap()
            .to_owned()
    };
    assert_eq!(login(" Ana_2 "), "login --username Ana_2 --role admin");
    assert_eq!(login(""), "login --username admin --role admin");
    for unusable in ["a b", "a;id", "$(id)", "--password", "a\nquit"] {
        assert_eq!(
            login(unusable),
            "login --username <ADMIN_NAME> --role admin"
        );
    }
    for runbook in all_runbooks() {
        let markdown = unmarked_markdown(&runbook, &Values::new());
        assert!(
            !markdown.replace(CHECK_SCRIPT, "").contains(":-"),
            "{} has a default that isn't declared",
            runbook.id
        );
    }
}

#[test]
fn a_default_disappears_once_the_reader_has_a_value() {
    let values = Values::from([("SECOND_ADMIN_NAME".into(), "maya".into())]);
    for id in ["activate-linux", "activate-cloudhsm-cli-windows", BUILD] {
        let runbook = Runbook::find(id).unwrap();
        let markdown = unmarked_markdown(&runbook, &values);
        assert_eq!(markdown.matches(" maya ").count(), 2, "{id}");
        assert!(!markdown.contains("deputy"), "{id}");
    }
}

#[test]
fn the_second_admins_name_has_to_be_new_and_valid() {
    let runbook = Runbook::find(BUILD).unwrap();
    for name in ["admin", "Restore_Test", "j.doe", &"x".repeat(32)] {
        let values = Values::from([("SECOND_ADMIN_NAME".into(), name.into())]);
        let markdown = unmarked_markdown(&runbook, &values);
        assert_contains(&markdown, "user create --username <SECOND_ADMIN_NAME> ");
    }
}

#[test]
fn a_label_can_be_anything_that_cloudhsm_cli_accepts() {
    let runbook = Runbook::find("recover-in-another-region").unwrap();
    let step = runbook.steps().find(|it| it.id == "test-failover").unwrap();
    let mut reader = new_reader(&runbook);
    reader.perform(runbook.steps().next().unwrap()).unwrap();
    let longest = "é".repeat(63) + "x";
    for label in [
        "prod/tls:2027",
        "Ana's key #1",
        "a=b $(id) \"c\"",
        "-x",
        &longest,
    ] {
        reader.type_lines(&format!(
            "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=restore_test:Daitokuji2 \
             /opt/cloudhsm/bin/cloudhsm-cli key generate-asymmetric-pair ec --curve secp256r1 \
             --public-label public --private-attributes sign=true --private-label='{}'",
            label.replace('\'', r"'\''")
        ));
        reader.values.insert("KEY_LABEL".into(), label.into());
        assert_eq!(reader.perform(step).err(), None, "{label}");
    }
    let values = Values::from([("KEY_LABEL".into(), longest + "x")]);
    let markdown = unmarked_markdown(&runbook, &values);
    assert_contains(&markdown, "attr.label=<KEY_LABEL>");
}

/// Returns the IAM actions for the `aws` commands in `text`, in lowercase.
fn actions_in(text: &str) -> BTreeSet<String> {
    let call = regex_lite::Regex::new(r"aws (cloudhsm|ec2)(?:v2)? ([a-z-]+)").unwrap();
    call.captures_iter(text)
        .map(|found| format!("{}:{}", &found[1], found[2].replace('-', "")))
        .collect()
}

#[test]
fn the_iam_policy_allows_every_aws_command_in_the_build_runbook() {
    let runbook = Runbook::find(BUILD).unwrap();
    let policy = runbook.iam_policy.unwrap();
    assert_contains(
        &unmarked_markdown(&runbook, &Values::new()),
        &format!("```json\n{policy}\n```"),
    );
    dojo_base::saved::parse(policy).unwrap();

    let entries = runbook.steps().flat_map(|step| &step.entries);
    let code: Vec<_> = entries
        .filter_map(|entry| entry.code(&Values::new(), runbook.flavour))
        .collect();
    let used = actions_in(&code.join("\n"));
    assert!(used.contains("ec2:describesubnets"));
    for action in used {
        assert_contains(&policy.to_lowercase(), &format!("\"{action}\""));
    }
}

#[test]
fn the_policy_for_checking_a_cluster_allows_its_commands_and_only_reads() {
    let runbook = Runbook::find(CHECK).unwrap();
    let policy: serde_json::Value = serde_json::from_str(runbook.iam_policy.unwrap()).unwrap();
    let allowed: BTreeSet<_> = (policy["Statement"][0]["Action"].as_array().unwrap().iter())
        .map(|action| action.as_str().unwrap().to_lowercase())
        .collect();
    assert!(allowed.iter().all(|action| action.contains(":describe")));

    let mut used = actions_in(&unmarked_markdown(&runbook, &Values::new()));
    used.insert("kms:describecustomkeystores".into());
    let lists = regex_lite::Regex::new("for list in (.*); do").unwrap();
    let lists = lists.captures(CHECK_SCRIPT).unwrap()[1].replace('-', "");
    used.extend(lists.split(' ').map(|list| format!("ec2:describe{list}")));
    assert_eq!(used, allowed);
}

#[test]
fn a_remedy_names_any_action_that_the_runbooks_own_commands_do_not_need() {
    for runbook in all_runbooks() {
        let entries = runbook.steps().flat_map(|step| &step.entries);
        let code: Vec<_> = entries
            .filter_map(|entry| entry.code(&Values::new(), runbook.flavour))
            .collect();
        let allowed = actions_in(&code.join("\n"));
        for step in runbook.steps() {
            for text in [&step.text, &step.on_failure].into_iter().flatten() {
                for action in actions_in(text).difference(&allowed) {
                    assert_contains(&text.to_lowercase(), &format!("`{action}`"));
                }
            }
        }
    }
}

#[test]
fn the_build_runbook_stays_short_and_keeps_the_ca_key_off_the_instance() {
    let runbook = Runbook::find(BUILD).unwrap();
    assert!(runbook.steps().count() <= 59);
    assert!(runbook.variables().len() < 19);

    let mut learner = Learner::new(BUILD);
    for step in runbook.steps().take_while(|step| step.id != "install-cli") {
        learner.pass(step);
        let mut observer = learner.clone();
        observer.switch(Terminal::First);
        let found = observer.type_lines("grep -rl 'PRIVATE KEY' . | wc -l");
        assert!(found.starts_with("0 "), "{}: {found}", step.id);
    }
}

#[test]
fn runbook_text_has_no_markup_but_backticks() {
    for runbook in all_runbooks() {
        for step in runbook.steps() {
            let texts = [
                &step.text,
                &step.irreversible,
                &step.meaning,
                &step.on_failure,
            ];
            assert!(
                texts.into_iter().flatten().all(|text| !text.contains("**")),
                "{}",
                step.id
            );
        }
    }
}

#[test]
fn markdown_has_the_warnings_values_and_check_marks() {
    let runbook = Runbook::find("activate-linux").unwrap();
    let values = Values::from([("CLIENT_IP".into(), "192.0.2.7".into())]);
    let markdown = runbook.to_markdown(&values, &|key| key == "connect", &|_| false);
    for expected in [
        "# Runbook: Activate a cluster with CMU from Linux\n",
        "> Version 5. This runbook was tested on HSM Dojo's simulator, not on AWS.",
        "> **Warning:** New AWS clusters need CloudHSM CLI",
        "SSH_KEY_FILE=\"<path to the instance's private key>\"\nCLIENT_IP='192.0.2.7'\n",
        "- [x] Done\n\n## 2. Confirm the cluster",
        "## 8. Change the password\n\n> **You can't undo this step.** No one can",
        "Continue only if steps 2, 3, 5, and 6 succeeded.",
        "```\nchangePswd PRECO admin <AdminPassword>\n```",
        "**Passes if:** The output shows `1 CO admin`.",
        "(https://docs.aws.amazon.com/cloudhsm/latest/userguide/cloudhsm_mgmt_util.html)",
        "- Witnessed by: ___",
    ] {
        assert!(markdown.contains(expected), "{expected} in {markdown}");
    }
    assert_eq!(
        markdown.matches("- [ ] Done").count(),
        runbook.steps().count() - 1
    );
    let windows = Runbook::find("activate-cloudhsm-cli-windows").unwrap();
    assert!(unmarked_markdown(&windows, &Values::new()).contains("Command Prompt, not PowerShell"));
}

#[test]
fn values_stay_text() {
    let runbook = Runbook::find(BUILD).unwrap();
    let variable = runbook.variables()[0];
    let mut reader = new_reader(&runbook);
    for value in [
        "it's",
        "$(id) `id` !! *",
        "a\"; id; \"",
        "'; id; '",
        "back\\",
        "```",
        "é ~/x",
    ] {
        reader.type_lines(&variable.assign(value, Flavour::Linux).unwrap());
        let output = reader.type_lines("printf '%s\\n' \"$SSH_KEY_FILE\"");
        assert_eq!(output.lines().next(), Some(value));
        assert!(variable.assign(value, Flavour::Windows).is_err(), "{value}");
    }
    for value in ["a\nid", "a\tb", "a\u{202e}b", &"x".repeat(501)] {
        assert!(variable.assign(value, Flavour::Linux).is_err(), "{value}");
    }
    for value in ["a&calc", "%PATH%", "a|b", "a>b"] {
        assert!(variable.assign(value, Flavour::Windows).is_err(), "{value}");
    }
}

#[test]
fn a_changed_runbook_gets_a_new_version() {
    let line = |runbook: &Runbook| {
        let digest = Sha256::digest(unmarked_markdown(runbook, &Values::new()));
        format!(
            "{} {} {}\n",
            runbook.id,
            runbook.version,
            to_hex(&digest[..4])
        )
    };
    let mut lines: Vec<_> = all_runbooks().iter().map(line).collect();
    lines.sort();
    let current = lines.concat();
    assert!(
        current == include_str!("versions.txt"),
        "If a changed runbook's version has been released, increase it and update the changelog. \
         Then put this in versions.txt:\n{current}"
    );
}

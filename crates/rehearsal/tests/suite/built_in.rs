//! Rehearses the runbooks that the app offers for download.

use dojo_lab::run_blocking;
use dojo_rehearsal::{Action, Rehearsal, Report, Status, Verdict};
use dojo_runbook::{Runbook, Values};
use dojo_test_lab::{
    effort,
    runbook::{PASSWORDS, VALUES, all_runbooks, starting_point, unmarked_markdown},
};
use dojo_world::Preset;

use crate::{block, finish, open, rehearse, set, starting::infer};

fn run_all(rehearsal: &mut Rehearsal) {
    run_blocking(dojo_jobs::run, async |runner| {
        for _ in rehearsal.indexes() {
            rehearsal.advance(Action::Run, runner).await.unwrap();
        }
    });
}

#[test]
fn every_downloaded_runbook_succeeds() {
    let mut problems = Vec::new();
    for runbook in effort::quick_sample(all_runbooks(), 2) {
        let (terminal, values) = starting_point(&runbook.id);
        let world = terminal.lab.world();
        let mut rehearsal = open(
            &unmarked_markdown(&runbook, &Values::new()),
            world.clone(),
            &[&PASSWORDS[..], &VALUES].concat(),
        );
        for (name, value) in &values {
            set(&mut rehearsal, name, value);
        }
        if runbook.id == "recover-in-another-region" {
            let account = world.effective_account();
            let copy = account
                .backups
                .iter()
                .find(|it| it.region == "us-east-1")
                .unwrap();
            set(&mut rehearsal, "COPY_ID", &copy.id);
            let subnets = account
                .network
                .subnets
                .iter()
                .filter(|it| it.placement.region == copy.region && !it.is_public());
            for (subnet, number) in subnets.zip(1..) {
                set(&mut rehearsal, &format!("SUBNET_{number}"), &subnet.id);
            }
        }
        let missing = rehearsal.missing_values(rehearsal.indexes());
        assert!(missing.is_empty(), "{}: {missing:?}", runbook.id);

        let without_cleanup = rehearsal
            .steps()
            .iter()
            .any(|step| step.is_on_request)
            .then(|| finish(rehearsal.clone()));
        run_all(&mut rehearsal);
        for step in Report::of(&rehearsal).steps {
            let code = rehearsal.steps()[step.number - 1].code.trim();
            let has_commands = !code.is_empty() && Some(code) != runbook.iam_policy;
            if has_commands && step.status != Status::Ran {
                problems.push(format!("{}: {step:?}", runbook.id));
            }
        }
        for rehearsal in without_cleanup.iter().chain([&rehearsal]) {
            if Report::of(rehearsal).verdict().0 != Verdict::Succeeded {
                let sections = Report::of(rehearsal).sections();
                problems.push(format!("{} didn't succeed: {sections:?}", runbook.id));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn heavy_no_downloaded_runbook_is_blamed_without_any_choices() {
    let mut problems = Vec::new();
    for runbook in effort::quick_sample(all_runbooks(), 2) {
        let mut rehearsal = infer(&unmarked_markdown(&runbook, &Values::new()));
        let (_, own) = starting_point(&runbook.id);
        let own = own.iter().map(|(name, value)| (&**name, &**value));
        let known = PASSWORDS
            .into_iter()
            .chain(VALUES)
            .chain(own)
            .chain([("COPY_ID", "backup-abcdefghijk")]);
        // Nothing runs until these have values.
        let missing = rehearsal.missing_values(rehearsal.indexes());
        for placeholder in missing.into_iter().cloned().collect::<Vec<_>>() {
            let (_, value) = known
                .clone()
                .find(|(name, _)| placeholder.is_named(name))
                .unwrap();
            rehearsal.set_value(&placeholder, value).unwrap();
        }
        let mut with_cleanup = rehearsal.clone();
        run_all(&mut with_cleanup);
        for rehearsal in [finish(rehearsal), with_cleanup] {
            let report = Report::of(&rehearsal);
            let sections = report.sections().into_iter();
            problems.extend(
                sections
                    .filter(|it| it.id == "failed")
                    .map(|it| format!("{}: {it:?}", runbook.id)),
            );
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn heavy_a_check_that_prints_the_wrong_result_fails() {
    let (terminal, _) = starting_point("tear-down");
    let markdown = unmarked_markdown(&Runbook::find("tear-down").unwrap(), &Values::new());
    let mut rehearsal = open(
        &markdown,
        terminal.lab.world().clone(),
        &[&PASSWORDS[..], &VALUES].concat(),
    );
    set(&mut rehearsal, "ACCOUNT_ID", "999999999999");
    assert_eq!(Report::of(&finish(rehearsal)).verdict().0, Verdict::Failed);
}

#[test]
fn a_wrong_password_at_a_prompt_that_names_the_user_is_not_corrected() {
    for (password, succeeds) in [("password1", true), ("Wrong-123", false)] {
        let source = [
            block("read -rsp \"alice's password: \" pin"),
            format!("When prompted, enter `{password}`.\n\n"),
            block("export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:$pin"),
            block("/opt/cloudhsm/bin/cloudhsm-cli key list"),
        ];
        let rehearsal = rehearse(&source.concat(), Preset::ActiveCluster, &[]);
        let verdict = Report::of(&rehearsal).verdict().0;
        assert_eq!(verdict == Verdict::Succeeded, succeeds, "{password}");
    }
}

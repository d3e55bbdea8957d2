//! Checks the settings that protect against losing keys.

use dojo_lesson::ReviewStatus;

use super::{Otherwise, list_names, listed_hsm_count, nothing_to_check, pass};
use crate::review::{
    evidence::{Inquiry, UnevenKey},
    issue::Issue,
    problems::Problem,
};

pub(super) fn in_sync(inquiry: &Inquiry) -> Option<Otherwise> {
    const NOTHING: &str = "There are no keys to compare between HSMs";

    let hsm_count = listed_hsm_count(inquiry)?;
    if hsm_count == 0 {
        return nothing_to_check(NOTHING);
    }
    let keys = inquiry.uneven_keys().all();
    let report = |is_affected: fn(&UnevenKey) -> bool, title: &str, risk: &str, fix: &str| {
        let labels = (keys.iter().filter(|key| is_affected(key))).map(|key| key.label.as_str());
        let problems = Problem::each(ReviewStatus::Warning, labels.clone(), |label| {
            format!("The key `{label}` isn't the same on every HSM")
        });
        if !problems.is_empty() {
            let risk = format!("{risk} This affects {}.", list_names(labels));
            let affected = keys.iter().filter(|key| is_affected(key));
            inquiry.report(Issue {
                keys: affected.map(|key| key.reference).collect(),
                ..Issue::of(problems, title).risk(risk).fix(fix)
            });
        }
    };
    report(
        |key| key.is_missing,
        "Some keys aren't on every HSM",
        "A key that's on only one HSM is lost if that HSM fails before the next backup.",
        "AWS CloudHSM copies keys between HSMs in the background, so check again in a few minutes. \
         If a key is still missing, make sure that its owner exists on every HSM.",
    );
    report(
        |key| key.differs,
        "Some keys differ between HSMs",
        "If a key's attributes or users differ, an operation can succeed on one HSM and fail on \
         another.",
        "Repeat the last change to each key while every HSM is reachable.",
    );
    if hsm_count < 2 || !*inquiry.has_keys().one()? {
        return nothing_to_check(NOTHING);
    }
    pass("Every HSM has the same keys")
}

pub(super) fn availability(inquiry: &Inquiry) -> Option<Otherwise> {
    if inquiry.description().one()?.settings.is_none() {
        return nothing_to_check("The cluster was deleted");
    }
    for config in inquiry.unprotected_clients().all() {
        let caution = match listed_hsm_count(inquiry) {
            Some(2..) => "",
            _ => "Add a second HSM first, or the client won't be able to use any key.",
        };
        let client = inquiry.clients().find(|it| it.config == *config);
        let is_on_windows = client.map_or(config.file.contains('\\'), |it| it.is_on_windows);
        let fix = format!(
            "{caution} Turn the check back on, and then restart each application that uses {}.",
            config.name()
        );
        inquiry.report(
            Issue::must_fix("The key availability check is off")
                .risk(format!(
                    "`{}` lets {} use a key that exists on only one HSM. If that HSM fails, you \
                     can lose the key and everything that it encrypted.",
                    config.file,
                    config.name()
                ))
                .fix(fix.trim_start())
                .commands([format!(
                    "{} --enable-key-availability-check",
                    config.configure_command(is_on_windows)
                )])
                .caution(caution)
                .can_be_tried(config.is_simulated),
        );
    }
    pass(match inquiry.imported_at() {
        None => "The key availability check is on for every client on this instance",
        Some(_) => {
            "The key availability check is on in every configuration file that was collected"
        }
    })
}

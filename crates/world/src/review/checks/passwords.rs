//! Checks for passwords that are easy to guess or that admins share.

use std::collections::{BTreeMap, BTreeSet};

use dojo_lesson::ReviewStatus;

use super::{Otherwise, active_hsms, list_names, nothing_to_check, pass, users::fix_users};
use crate::review::{evidence::Inquiry, issue::Issue, problems::Problem};

pub(super) fn known(inquiry: &Inquiry) -> Option<Otherwise> {
    let names = inquiry.known_passwords().all().iter().map(String::as_str);
    let problems = Problem::each(ReviewStatus::MustFix, names.clone(), |name| {
        format!("`{name}` has a default, placeholder, or well-known password")
    });
    if !problems.is_empty() {
        let issue = Issue::counting(
            problems,
            "A user has a password that's easy to guess",
            "users have passwords that are easy to guess",
        )
        .risk(format!(
            "Default, placeholder, and example passwords are the first ones that an attacker \
             tries. This affects {}.",
            list_names(names.clone())
        ))
        .fix(fix_users(names, |_| {
            "Set a long, random password with `user change-password` (`changePswd` in CMU). Record \
             it before you enter it. Stop any application that logs in as that user until it has \
             the new password."
                .to_owned()
        }));
        inquiry.report(issue);
    }
    if active_hsms(inquiry)?.is_empty() {
        return nothing_to_check("There are no passwords to check yet");
    }
    pass("No user has a default, placeholder, or well-known password")
}

pub(super) fn strength(inquiry: &Inquiry) -> Option<Otherwise> {
    let names = inquiry.predictable_passwords().all();
    let names = names.iter().map(String::as_str);
    let problems = Problem::each(ReviewStatus::Warning, names.clone(), |name| {
        format!("The password for `{name}` follows a predictable pattern")
    });
    if !problems.is_empty() {
        let issue = Issue::counting(
            problems,
            "A password follows a predictable pattern",
            "passwords follow predictable patterns",
        )
        .risk(format!(
            "Attackers try repeated characters, keyboard sequences, and variations of usernames \
             and common words. This affects {}.",
            list_names(names.clone())
        ))
        .fix(fix_users(names, |_| {
            "Set a long, random password with `user change-password` (`changePswd` in CMU). Stop \
             any application that logs in as that user until it has the new password."
                .to_owned()
        }));
        inquiry.report(issue);
    }
    if active_hsms(inquiry)?.is_empty() {
        return nothing_to_check("There are no passwords to guess yet");
    }
    pass("No password matches a common pattern")
}

pub(super) fn distinct(inquiry: &Inquiry) -> Option<Otherwise> {
    let mut by_password = BTreeMap::<_, BTreeSet<_>>::new();
    for password in inquiry.admin_passwords().all() {
        (by_password.entry(&password.digest).or_default()).insert(password.user.as_str());
    }
    if BTreeSet::from_iter(by_password.values().flatten()).len() < 2 {
        return nothing_to_check("There's no second admin to compare passwords with");
    }

    let groups = by_password.values().filter(|names| names.len() > 1);
    let sharing: BTreeSet<_> = groups.flatten().copied().collect();
    let problems = Problem::each(ReviewStatus::Warning, sharing.iter().copied(), |name| {
        format!("`{name}` shares a password with another admin")
    });
    if !problems.is_empty() {
        inquiry.report(
            Issue::of(problems, "Admins share a password")
                .risk(format!(
                    "If that password is lost or stolen, so is every account that uses it. This \
                     affects {}.",
                    list_names(sharing)
                ))
                .fix("Have each admin set a password that no one else knows."),
        );
    }
    pass("Each admin has a different password")
}

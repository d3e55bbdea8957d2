//! Checks for lockouts, and whether the HSMs agree on their users and quorum values.

use std::collections::{BTreeMap, BTreeSet};

use dojo_lesson::ReviewStatus;

use super::{Otherwise, list_names, listed_hsm_count, nothing_to_check, pass};
use crate::review::{
    evidence::{Difference, Inquiry, Required},
    issue::Issue,
    problems::Problem,
};

pub(super) fn locked(inquiry: &Inquiry) -> Option<Otherwise> {
    if listed_hsm_count(inquiry)? == 0 {
        return nothing_to_check("There are no users to check for lockouts yet");
    }
    let locked = inquiry.users().all().iter().filter(|user| user.is_locked);
    let names = locked.map(|user| user.name.as_str());
    let problems = Problem::each(ReviewStatus::Warning, names.clone(), |name| {
        format!("The user `{name}` is locked out")
    });
    if !problems.is_empty() {
        inquiry.report(
            Issue::counting(problems, "A user is locked out", "users are locked out")
                .risk(format!(
                    "A lockout on even one HSM can keep a person or an application from logging \
                     in. This affects {}.",
                    list_names(names)
                ))
                .fix(
                    "Stop whatever is sending the wrong password. Then have an admin reset it with \
                     `user change-password` (`changePswd` in CMU), and update everything that logs \
                     in as that user.",
                ),
        );
    }
    pass("No user is locked out")
}

pub(super) fn in_sync(inquiry: &Inquiry) -> Option<Otherwise> {
    const RISK: &str = "AWS CloudHSM doesn't synchronize users or quorum settings, so commands can \
        succeed on one HSM and fail on another. A new HSM can be copied from either one.";

    let hsm_count = listed_hsm_count(inquiry)?;
    if hsm_count == 0 {
        return nothing_to_check("There are no HSMs to compare yet");
    }
    let mut by_difference = BTreeMap::<_, BTreeSet<_>>::new();
    let users = inquiry.users().all().iter();
    let listed = users.flat_map(|user| user.differences.iter().map(|it| (&user.name, it)));
    let quorums = inquiry.admin_quorums().all();
    let hidden = match hsm_count {
        1 => &[],
        _ => inquiry.hidden_differences().all(),
    };
    for (name, difference) in listed.chain(hidden.iter().map(|(name, it)| (name, it))) {
        (by_difference.entry(*difference).or_default()).insert(name.as_str());
    }

    let names: BTreeSet<_> = by_difference.values().flatten().copied().collect();
    let problems = Problem::each(ReviewStatus::MustFix, names.iter().copied(), |name| {
        format!("The user `{name}` differs between HSMs")
    });
    if !problems.is_empty() {
        let repairs = (by_difference.iter()).map(|(it, names)| repair(*it, &list_names(names)));
        inquiry.report(
            Issue::of(problems, "Users differ between HSMs")
                .risk(format!("{RISK} This affects {}.", list_names(names)))
                .fix(repairs.collect::<Vec<_>>().join(" ")),
        );
    }
    if (quorums.iter()).any(|it| !matches!(it.required, Required::Same(_))) {
        inquiry.report(
            Issue::must_fix("Quorum settings differ between HSMs")
                .risk(RISK)
                .fix("Set the quorum minimum again while every HSM is reachable."),
        );
    }
    if hsm_count == 1 {
        return nothing_to_check("There's no second HSM to compare users with");
    }
    pass("Every HSM has the same users")
}

fn repair(difference: Difference, names: &str) -> String {
    match difference {
        Difference::Role => format!(
            "The role differs for {names}. Run `user delete` with each role, and then create the \
             user again with the right one. Check first for keys that the crypto user owns."
        ),
        Difference::Coverage => format!(
            "Some HSMs lack {names}. Create the user again with the same password, or finish \
             deleting one who should be gone."
        ),
        Difference::Mfa => format!(
            "MFA differs for {names}. Turn it off with `user change-mfa token-sign --disable`, \
             reset the password, and then have the user turn MFA on again."
        ),
        Difference::QuorumKey => format!(
            "The quorum key differs for {names}. Have the user register it again while every HSM \
             is reachable."
        ),
        Difference::Password => {
            format!("The password differs for {names}. Reset it to the one that's in use.")
        }
        Difference::Id => format!(
            "The user ID differs for {names}. If the user owns no keys, delete the user from every \
             HSM and create them again. Otherwise, make sure that the HSM that's wrong doesn't have \
             the only copy of a user or key, and then replace it."
        ),
    }
}

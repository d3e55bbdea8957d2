//! Checks for lockouts, and whether the HSMs agree on their users and quorum values.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::service::KMS_USER;
use dojo_lesson::ReviewStatus;

use super::{Otherwise, list_names, listed_hsm_count, nothing_to_check, pass};
use crate::review::{
    evidence::{Difference, Inquiry, Required},
    issue::Issue,
    problems::Problem,
};

const KMS_USER_FIX: &str = "Treat `kmsuser` separately, because only AWS KMS knows its password, and \
    never delete it, because it owns the KMS keys. Disconnect its key store, which makes those keys \
    unusable until you finish. Give the user one new password on every HSM, creating it wherever it's \
    missing. Then pass that password to `aws kms update-custom-key-store`, and connect again.";

/// Combines the `usual` fix, which gets the other users' names, with the one for `kmsuser`.
pub(super) fn fix_users<'a>(
    names: impl Iterator<Item = &'a str>,
    usual: impl FnOnce(&[&str]) -> String,
) -> String {
    let (kms, others): (Vec<_>, Vec<_>) = names.partition(|it| it.eq_ignore_ascii_case(KMS_USER));
    let usual = (!others.is_empty()).then(|| usual(&others));
    let special = (!kms.is_empty()).then(|| KMS_USER_FIX.to_owned());
    Vec::from_iter(usual.into_iter().chain(special)).join(" ")
}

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
                    list_names(names.clone())
                ))
                .fix(fix_users(names, |_| {
                    "Stop whatever is sending the wrong password. Then have an admin reset it with \
                     `user change-password` (`changePswd` in CMU), and update everything that logs \
                     in as that user."
                        .to_owned()
                })),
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
        let repairs = |others: &[&str]| {
            let repairs = by_difference.iter().filter_map(|(difference, names)| {
                let names: Vec<_> = names.iter().filter(|it| others.contains(it)).collect();
                (!names.is_empty()).then(|| repair(*difference, &list_names(names)))
            });
            repairs.collect::<Vec<_>>().join(" ")
        };
        inquiry.report(
            Issue::of(problems, "Users differ between HSMs")
                .risk(format!("{RISK} This affects {}.", list_names(&names)))
                .fix(fix_users(names.into_iter(), repairs)),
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

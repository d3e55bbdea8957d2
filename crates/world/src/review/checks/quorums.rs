//! Checks that there are enough admins, and enough approvers for every quorum.

use std::collections::BTreeMap;

use dojo_base::text::pluralize;
use dojo_cluster::hsm::Service;
use dojo_lesson::ReviewStatus;

use super::{Otherwise, list, listed_hsm_count, nothing_to_check, pass};
use crate::review::{
    evidence::{Extent, Gap, Inquiry, Required},
    issue::Issue,
    problems::Problem,
};

const FIX_DRIFT: &str = "Fix the differences between the HSMs, and then save the files again.";

/// Bounds on how many users the worst HSM has. They differ if it isn't known which HSMs lack whom.
struct Count {
    at_least: usize,
    at_most: usize,
}

impl Count {
    /// Counts the `users` on the HSM at `position`. Any that are missing from an unknown HSM are
    /// missing from one of `among` HSMs, or from an HSM that doesn't matter if that's 0.
    fn of(users: &[Extent], position: usize, among: usize) -> Self {
        let at_least = users.iter().filter(|it| it.includes(position)).count();
        let uneven = users.iter().filter(|it| **it == Extent::Somewhere).count();
        let lost = if among == 0 {
            0
        } else {
            uneven.div_ceil(among)
        };
        Self {
            at_least,
            at_most: at_least + uneven - lost,
        }
    }
}

pub(super) fn second_admin(inquiry: &Inquiry) -> Option<Otherwise> {
    let hsm_count = listed_hsm_count(inquiry)?;
    if hsm_count == 0 {
        return nothing_to_check("There are no admins to count yet");
    }
    let users = inquiry.users().complete()?;
    let admins: Vec<_> = users.iter().map(|user| user.administers).collect();
    let counts = (0..hsm_count).map(|position| Count::of(&admins, position, hsm_count));
    let fewest = counts.min_by_key(|count| count.at_least)?;
    match fewest.at_most {
        0 => inquiry.report(
            Issue::must_fix("No admin can log in")
                .risk("Only an admin can create, delete, or unlock users. AWS can't do it for you.")
                .fix(
                    "If an admin is still logged in, reset an admin password from that session \
                     now. If only some HSMs are affected, replace them. Otherwise, create a new \
                     cluster from a backup that was made before the lockout.",
                )
                .can_be_tried(false),
        ),
        1 => inquiry.report(
            Issue::must_fix("Only one admin can log in")
                .risk(
                    "If that password is lost or the admin is locked out, no one can manage users \
                     again, not even AWS.",
                )
                .fix(
                    "Create a second admin on every HSM with `user create --role admin` \
                     (`createUser CO` in CMU), and have a different person hold its password. If \
                     there's already one who's locked out, reset their password instead.",
                ),
        ),
        _ if fewest.at_least < 2 => inquiry.cannot_tell(Gap::new(
            "Several admins can't log in to every HSM, and the user list doesn't say which HSMs",
            FIX_DRIFT,
        )),
        _ => {}
    }
    pass(match inquiry.imported_at() {
        None => format!("{} admins can log in", fewest.at_least),
        Some(_) => format!("{} admins aren't locked out", fewest.at_least),
    })
}

pub(super) fn admin_quorum(inquiry: &Inquiry) -> Option<Otherwise> {
    if listed_hsm_count(inquiry)? == 0 {
        return nothing_to_check("You can set up a quorum after activation");
    }
    let quorum = (inquiry.admin_quorums()).find(|it| it.service == Service::Users)?;
    let approvals = match &quorum.required {
        Required::Same(value) => *value,
        Required::PerHsm(values) => *values.iter().min()?,
        Required::Inconsistent => {
            let reason = "The HSMs disagree on how many approvals it takes to manage users";
            inquiry.cannot_tell(Gap::new(reason, FIX_DRIFT));
            return None;
        }
    };
    if approvals < 2 {
        inquiry.report(
            Issue::warning("One admin can manage users alone")
                .risk(
                    "Anyone with one admin's password can reset a crypto user's password and then \
                     use that user's keys.",
                )
                .fix(
                    "Have at least three admins register signing keys. Then require two approvals \
                     with `quorum token-sign set-quorum-value` (`setMValue` in CMU).",
                ),
        );
    }
    pass(format!("Managing users requires {approvals} approvals"))
}

/// Something that can require more than one approval.
struct Quorum<'a> {
    /// What the quorum protects, written to follow "the quorum for".
    subject: String,
    required: &'a Required,
    /// Where each user who could approve has registered a key and isn't locked out.
    approvers: Vec<Extent>,
    is_on_every_hsm: bool,
    /// The status if there are exactly enough approvers.
    status_without_spare: ReviewStatus,
}

/// A quorum that has no spare approver on some HSM.
struct Shortfall {
    problem: Problem,
    required: usize,
    approvers: usize,
}

impl Quorum<'_> {
    fn is_set_up(&self) -> bool {
        match self.required {
            Required::Same(value) => *value > 1,
            Required::PerHsm(values) => values.iter().any(|value| *value > 1),
            Required::Inconsistent => true,
        }
    }

    fn shortfall(&self, inquiry: &Inquiry, hsm_count: usize) -> Option<Shortfall> {
        let cannot_tell = || {
            let reason =
                "The HSMs disagree on a quorum or its approvers, and the files don't say how";
            inquiry.cannot_tell(Gap::new(reason, FIX_DRIFT));
        };
        let among = if self.is_on_every_hsm { hsm_count } else { 0 };
        let on_hsm = |position: usize| {
            let required = match self.required {
                Required::Same(value) => *value as usize,
                Required::PerHsm(values) => *values.get(position)? as usize,
                Required::Inconsistent => {
                    cannot_tell();
                    return None;
                }
            };
            let count = Count::of(&self.approvers, position, among);
            if required > 1 && count.at_least <= required && count.at_least < count.at_most {
                cannot_tell();
            }
            (required > 1 && count.at_most <= required).then_some((required, count.at_most))
        };
        let (required, approvers) = (0..hsm_count)
            .filter_map(on_hsm)
            .max_by_key(|(required, approvers)| required - approvers)?;
        let (status, problem) = match required - approvers {
            0 => (self.status_without_spare, "has no spare approver"),
            _ => (ReviewStatus::MustFix, "doesn't have enough approvers"),
        };
        let title = format!("The quorum for {} {problem}", self.subject);
        Some(Shortfall {
            problem: Problem {
                severity: required - approvers,
                ..Problem::new(status, &self.subject, title)
            },
            required,
            approvers,
        })
    }
}

fn quorums<'e>(inquiry: &Inquiry<'e, '_>) -> Option<Vec<Quorum<'e>>> {
    let users = inquiry.users().complete();
    let (services, keys) = (inquiry.admin_quorums().all(), inquiry.key_quorums().all());
    let users = users?;
    let for_services = services.iter().map(|quorum| Quorum {
        subject: match quorum.service {
            Service::Users => "managing users",
            Service::Quorum => "changing quorum settings",
            _ => "managing the cluster",
        }
        .to_owned(),
        required: &quorum.required,
        approvers: (users.iter().map(|it| it.administers.and(it.approves))).collect(),
        is_on_every_hsm: true,
        status_without_spare: ReviewStatus::MustFix,
    });
    let by_name: BTreeMap<_, _> = (users.iter())
        .map(|user| (user.name.to_ascii_lowercase(), user.approves))
        .collect();
    let for_keys = keys.iter().map(|key| Quorum {
        subject: format!("the key `{}`", key.label),
        required: &key.required,
        approvers: (key.users.iter())
            .filter_map(|(name, extent)| Some(by_name.get(name)?.and(*extent)))
            .collect(),
        is_on_every_hsm: key.is_everywhere,
        status_without_spare: ReviewStatus::Warning,
    });
    Some((for_services.chain(for_keys).filter(Quorum::is_set_up)).collect())
}

pub(super) fn approvers(inquiry: &Inquiry) -> Option<Otherwise> {
    let hsm_count = listed_hsm_count(inquiry)?;
    let quorums = match hsm_count {
        0 => Vec::new(),
        _ => quorums(inquiry)?,
    };
    if quorums.is_empty() {
        return nothing_to_check("No quorum is set up");
    }
    let shortfalls = (quorums.iter()).filter_map(|it| it.shortfall(inquiry, hsm_count));
    let (unmet, without_spare): (Vec<_>, Vec<_>) =
        shortfalls.partition(|it| it.approvers < it.required);
    if let Some((counts, problems)) = summarize(unmet) {
        inquiry.report(
            Issue::of(problems, "A quorum doesn't have enough approvers")
                .risk(format!(
                    "{counts} Every operation that needs approval will fail."
                ))
                .fix(
                    "Have more of the eligible users register a signing key. If the quorum \
                     prevents that, create a new cluster from a backup that still had enough \
                     approvers.",
                ),
        );
    }
    if let Some((counts, problems)) = summarize(without_spare) {
        inquiry.report(
            Issue::of(problems, "A quorum has no spare approver")
                .risk(format!(
                    "{counts} If one of them loses a signing key, the quorum can never be met \
                     again."
                ))
                .fix("Add at least one more approver, and have them register a signing key."),
        );
    }
    pass("Every quorum has a spare approver")
}

/// Gives the numbers for the first quorum, and names the others.
fn summarize(shortfalls: Vec<Shortfall>) -> Option<(String, Vec<Problem>)> {
    let (first, others) = shortfalls.split_first()?;
    let approvers = match first.approvers {
        0 => "no one".to_owned(),
        count => format!("only {}", pluralize(count, "user")),
    };
    let mut text = format!(
        "The quorum for {} requires {} approvals, and {approvers} can approve.",
        first.problem.subject, first.required
    );
    if !others.is_empty() {
        let subjects = others.iter().map(|it| it.problem.subject.clone());
        text += &format!(
            " The same problem affects the quorum for {}.",
            list(subjects)
        );
    }
    Some((text, shortfalls.into_iter().map(|it| it.problem).collect()))
}

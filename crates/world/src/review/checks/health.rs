//! Checks that the cluster is active, and that its HSMs work.

use dojo_base::text::pluralize;
use dojo_cluster::cloud::ClusterState;

use super::{Otherwise, list_names, nothing_to_check, pass};
use crate::review::{
    evidence::{Inquiry, Silence},
    issue::Issue,
};

pub(super) fn activated(inquiry: &Inquiry) -> Option<Otherwise> {
    let description = inquiry.description().one()?;
    inquiry.report(match description.state {
        ClusterState::Active if description.reported_state == "ACTIVE" => {
            return pass("The cluster is ACTIVE");
        }
        ClusterState::Active => {
            // A state such as `DEGRADED` doesn't say so, but the user list does.
            inquiry.users().complete()?;
            return pass("The cluster has been activated");
        }
        ClusterState::Deleted | ClusterState::DeleteInProgress => {
            Issue::must_fix("There's no cluster")
                .risk("Applications need an active cluster to store and use keys.")
                .fix("Create a cluster, add an HSM, and then initialize and activate the cluster.")
        }
        ClusterState::Initialized => Issue::must_fix("The cluster hasn't been activated")
            .risk(
                "The HSM still has the default admin password, so anyone who can reach it can make \
                 themselves its admin.",
            )
            .fix("Activate the cluster by setting the first admin password."),
        _ => Issue::must_fix("The cluster hasn't been initialized")
            .risk("No client can connect to a cluster until you've initialized it.")
            .fix(
                "Create one HSM, sign its certificate signing request (CSR), and then initialize \
                 and activate the cluster.",
            ),
    });
    None
}

pub(super) fn hsms(inquiry: &Inquiry) -> Option<Otherwise> {
    let description = inquiry.description().one()?;
    let hsms = inquiry.hsms().all();
    if description.reported_state == "DEGRADED" {
        inquiry.report(
            Issue::warning("AWS reports the cluster as DEGRADED")
                .risk("The cluster might not have all of the HSMs that you rely on.")
                .fix(
                    "Read the cluster's `StateMessage` in `aws cloudhsmv2 describe-clusters`. If \
                     the state doesn't clear, contact AWS Support.",
                )
                .can_be_tried(false),
        );
    }
    let degraded: Vec<_> = hsms.iter().filter(|hsm| hsm.state == "DEGRADED").collect();
    if !degraded.is_empty() {
        inquiry.report(
            Issue::warning("AWS reports an HSM as DEGRADED")
                .risk(format!(
                    "Clients can't rely on a degraded HSM. This affects {}.",
                    list_names(degraded.iter().map(|hsm| &hsm.id))
                ))
                .fix(
                    "Read the HSM's `StateMessage` in `aws cloudhsmv2 describe-clusters`. AWS \
                     replaces an HSM that fails in use. If it failed while it was being created, \
                     delete it and create another.",
                ),
        );
    }

    let active = hsms.iter().filter(|hsm| hsm.state == "ACTIVE").count();
    if active == 0 || !description.state.is_claimed() {
        return nothing_to_check("There are no HSMs that could respond yet");
    }
    let silence = inquiry.silence().one()?;
    if silence.count > 0 {
        let title = match silence.count {
            1 => "An HSM isn't responding".to_owned(),
            count => format!("{count} HSMs aren't responding"),
        };
        inquiry.report(
            Issue::must_fix(title)
                .kind(&format!("silent {}", silence.count))
                .risk(format!(
                    "AWS reports {} as `ACTIVE`, but CloudHSM CLI reaches {}. A change to a user or \
                     a policy misses any HSM that doesn't respond, and AWS doesn't repair that.",
                    pluralize(active, "HSM"),
                    active.saturating_sub(silence.count)
                ))
                .fix(silence_fix(silence))
                .can_be_tried(!silence.addresses.is_empty()),
        );
    }
    pass("Every `ACTIVE` HSM responds, and none is degraded")
}

pub(super) fn silence_fix(silence: &Silence) -> String {
    match silence.addresses.first() {
        Some(address) => format!("Replace the HSM at `{address}`, which isn't responding."),
        None => {
            "From the client instance, test port 2223 on each HSM's IP address to find the one \
                 that isn't responding. Check the routes and network ACLs between them. If those \
                 are right, add a new HSM, and then delete the silent one."
                .to_owned()
        }
    }
}

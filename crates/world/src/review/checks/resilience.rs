//! Checks that a newly started client can use a key while each HSM or Availability Zone is down.

use std::collections::BTreeMap;

use dojo_cluster::client::{ClientError, ConnectError};

use super::{
    Otherwise, active_hsms,
    clients::attempt,
    health::silence_fix,
    nothing_to_check, pass,
    subnets::{create_hsm_command, usable_subnets},
};
use crate::{
    probe::Problem,
    review::{
        evidence::{Gap, Hsm, Inquiry, Silence},
        issue::Issue,
    },
};

/// How many HSMs the key availability check requires.
const AVAILABLE_HSMS_MIN: usize = 2;

/// A set of HSMs that fail together.
struct Outage<'a> {
    /// A clause such as "if the HSM at `10.0.1.12` fails".
    condition: String,
    /// Tells outages apart. Losing one HSM is the same kind of outage as losing another.
    kind: &'a str,
    hsms: Vec<&'a Hsm>,
}

pub(super) fn survives_failure(inquiry: &Inquiry) -> Option<Otherwise> {
    let hsms = active_hsms(inquiry)?;
    if hsms.is_empty() {
        return nothing_to_check("There are no active HSMs to take offline yet");
    }
    // The outages depend on the subnets' zones.
    inquiry.subnets().all();
    inquiry.depend_on_future_faults();
    let mut clients: Vec<_> = inquiry.clients().all().iter().collect();
    clients.retain(|client| client.config.is_sdk_5() && client.is_for_cluster);
    if clients.is_empty() {
        inquiry.cannot_tell(Gap::new("There's no Client SDK 5 client to test", ""));
    }
    let unprotected = inquiry.unprotected_clients().all();
    let skips_check = !clients.is_empty()
        && (clients.iter()).all(|client| {
            (unprotected.iter()).any(|config| config.program == client.config.program)
        });
    let needed = if skips_check { 1 } else { AVAILABLE_HSMS_MIN };
    let silence = inquiry.silence().one().cloned().unwrap_or_default();

    // Reconfiguring a client can't make up for having too few HSMs.
    let outages = outages(&hsms, &silence);
    let mut survivable = Vec::new();
    let mut shortage = None;
    for outage in &outages {
        match outage.remaining(&hsms, &silence) {
            remaining if remaining >= needed => survivable.push(outage),
            remaining => _ = shortage.get_or_insert((outage, remaining)),
        }
    }
    if let Some((outage, remaining)) = shortage {
        let problem = match remaining {
            0 => Problem::Connect(ConnectError::Unreachable),
            _ => Problem::UseKey(ClientError::KeyUnavailable),
        };
        let risk = format!(
            "With {} working, a Client SDK 5 application would have {}.",
            if remaining == 0 { "no HSM" } else { "one HSM" },
            problem.describe(true)
        );
        inquiry.report(fix_cluster(
            describe(outage, &problem, risk),
            inquiry,
            &hsms,
            &silence,
        ));
    }

    for client in clients {
        let mut setbacks = (survivable.iter())
            .filter_map(|outage| Some((outage, attempt(inquiry, client, &hsms, &outage.hsms)?)));
        if let Some((outage, setback)) = setbacks.next() {
            let issue = describe(outage, setback.problem(), setback.risk.clone());
            inquiry.report(setback.fix(issue, inquiry, client, &hsms));
        }
    }
    pass("A new client can still use keys if any one HSM or Availability Zone fails")
}

/// Lists the outages to try, starting with none at all.
fn outages<'a>(hsms: &[&'a Hsm], silence: &Silence) -> Vec<Outage<'a>> {
    let mut outages = vec![Outage {
        condition: "right now".to_owned(),
        kind: "none",
        hsms: Vec::new(),
    }];
    let mut zones = BTreeMap::<_, Vec<_>>::new();
    for hsm in hsms {
        zones.entry(&hsm.zone).or_default().push(*hsm);
        outages.push(Outage {
            condition: if silence.count > silence.addresses.len() {
                "if another HSM fails".to_owned()
            } else {
                format!("if the HSM at `{}` fails", hsm.address())
            },
            kind: "hsm",
            hsms: vec![hsm],
        });
    }
    // Losing a zone that has one HSM is the same as losing that HSM.
    zones.retain(|_, hsms| hsms.len() > 1);
    outages.extend(zones.into_iter().map(|(zone, hsms)| Outage {
        condition: format!("if `{zone}` fails"),
        kind: zone,
        hsms,
    }));
    outages
}

impl Outage<'_> {
    /// Returns the most HSMs that could still be working.
    fn remaining(&self, hsms: &[&Hsm], silence: &Silence) -> usize {
        let is_silent = |hsm: &Hsm| silence.addresses.iter().any(|it| it == hsm.address());
        let is_down = |hsm: &&&Hsm| self.hsms.contains(hsm) || is_silent(hsm);
        let unidentified = silence.count.saturating_sub(silence.addresses.len());
        // The silent HSMs might be in the zone that fails.
        let overlap = if self.hsms.len() > 1 {
            self.hsms.len()
        } else {
            0
        };
        let down = hsms.iter().filter(is_down).count() + unidentified.saturating_sub(overlap);
        hsms.len().saturating_sub(down)
    }
}

fn describe(outage: &Outage, problem: &Problem, mut risk: String) -> Issue {
    let action = match problem {
        Problem::LogIn => "log in",
        Problem::UseKey(_) => "use keys",
        _ => "connect",
    };
    if matches!(problem, Problem::UseKey(ClientError::KeyUnavailable)) && !outage.hsms.is_empty() {
        risk.push_str(
            " A running application can keep using the keys that it holds, but only until it \
             restarts or looks them up again.",
        );
    }
    Issue::warning(format!("A new client can't {action} {}", outage.condition))
        .kind(&format!("{action} {}", outage.kind))
        .risk(risk)
}

fn fix_cluster(issue: Issue, inquiry: &Inquiry, hsms: &[&Hsm], silence: &Silence) -> Issue {
    if silence.count > 0 {
        return issue.fix(silence_fix(silence));
    }
    let fix = match usable_subnets(inquiry).len() {
        3.. => {
            "Run three HSMs in three Availability Zones, and then configure each client with all \
             of them."
        }
        2 => {
            "A third HSM covers the loss of one HSM. This cluster has private subnets in only two \
             Availability Zones, so it needs two HSMs in each to survive the loss of a zone. To \
             use three zones instead, restore a backup into a new cluster."
        }
        _ if inquiry.subnets().all().len() > 1 => {
            "Make the cluster's subnets private. Then run three HSMs in three Availability Zones, \
             or two in each of two."
        }
        _ => {
            return issue.fix_with_new_cluster(
                "Restore a backup into a new cluster with private subnets in three Availability \
                 Zones, and run three HSMs.",
            );
        }
    };
    issue.fix(fix).commands(create_hsm_command(inquiry, hsms))
}

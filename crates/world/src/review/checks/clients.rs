//! Checks that the clients can connect, and says how to fix one that can't.

use std::net::IpAddr;

use dojo_cluster::client::ConnectError;
use dojo_lesson::{ClientKind, ReviewStatus};

use super::{Otherwise, active_hsms, health::silence_fix, list_names, nothing_to_check, pass};
use crate::{
    probe::{self, Component},
    review::{
        evidence::{Client, Config, Extent, Failure, Gap, Hsm, Inquiry, KeyStore, Program},
        issue::Issue,
        problems::Problem,
    },
};

pub(super) fn connect(inquiry: &Inquiry) -> Option<Otherwise> {
    let otherwise = connect_clients(inquiry);
    for store in inquiry.key_stores().all() {
        if store.has_failed {
            inquiry.report(failed_key_store(store));
        } else if inquiry.disconnected_stores().all().contains(&store.id) {
            inquiry.report(disconnected_key_store(store));
        }
    }
    otherwise
}

fn disconnected_key_store(store: &KeyStore) -> Issue {
    Issue::warning("AWS KMS is disconnected from the cluster")
        .risk(format!(
            "The key store `{}` is disconnected, so none of its KMS keys can be used.",
            store.name
        ))
        .fix(
            "Find out why it was disconnected, since someone might be repairing it or blocking its \
             keys on purpose. If it should be in use, connect it with `aws kms \
             connect-custom-key-store`.",
        )
}

fn cut_off(hosts: &[String]) -> Issue {
    let problems = Problem::each(
        ReviewStatus::MustFix,
        hosts.iter().map(String::as_str),
        |host| format!("CloudHSM CLI on `{host}` reaches no HSM"),
    );
    Issue::of(problems, "A client reaches none of the cluster's HSMs")
        .risk(format!(
            "CloudHSM CLI couldn't connect from {}, although AWS reports `ACTIVE` HSMs. An \
             application that starts there is likely to fail the same way.",
            list_names(hosts)
        ))
        .fix(
            "From that instance, test port 2223 on each HSM's IP address. If none answers, check the \
             security groups, routes, and network ACLs. If they do, check the client's CA \
             certificate, and its mutual TLS certificate if it needs one. Don't delete an HSM until \
             you know the cause.",
        )
        .can_be_tried(false)
}

fn failed_key_store(store: &KeyStore) -> Issue {
    let cause = match &store.error {
        Some(code) => format!("Look up `{code}` in the AWS KMS Developer Guide."),
        None => {
            "Read the `ConnectionErrorCode` in `aws kms describe-custom-key-stores`.".to_owned()
        }
    };
    Issue::warning("AWS KMS failed to connect to the cluster")
        .risk(format!(
            "The key store `{}` is `FAILED`, so none of its KMS keys can be used.",
            store.name
        ))
        .fix(format!(
            "{cause} Then disconnect the key store, fix the cause, and connect it again."
        ))
        .can_be_tried(false)
}

fn connect_clients(inquiry: &Inquiry) -> Option<Otherwise> {
    let hsms = active_hsms(inquiry)?;
    if hsms.is_empty() {
        return nothing_to_check("There are no active HSMs to connect to");
    }
    let clients = inquiry.clients().all();
    if let hosts @ [_, ..] = inquiry.cut_off_hosts().all() {
        inquiry.report(cut_off(hosts));
    }
    for config in inquiry.malformed_configs().all() {
        inquiry.report(
            Issue::of(vec![cannot_connect(config)], "A client can't start")
                .risk(format!(
                    "`{}` isn't a valid configuration file, so {} fails before it connects.",
                    config.file,
                    config.name()
                ))
                .fix(
                    "Correct the file, or restore it from a backup. If you create a new one \
                     instead, add back its other settings, such as the mutual TLS certificate and \
                     key.",
                )
                .can_be_tried(config.is_simulated),
        );
    }
    if clients.is_empty() {
        return nothing_to_check("No client is configured for this cluster yet");
    }

    for client in clients {
        let setback = attempt(inquiry, client, &hsms, &[]);
        if client.lacks_certificate
            && client.is_for_cluster
            && client.config.is_sdk_5()
            && inquiry.imported_at().is_some()
            && inquiry.enforcement().one() == Some(&Extent::Everywhere)
        {
            let problems = vec![cannot_connect(&client.config)];
            inquiry.report(
                Issue::of(problems, "A client can't connect to the cluster")
                    .risk(format!(
                        "Mutual TLS is enforced, but `{}` has no client certificate.",
                        client.config.file
                    ))
                    .fix(certificate_fix(&client.config))
                    .can_be_tried(client.config.is_simulated),
            );
        }
        let Some(setback) = setback else { continue };
        let issue = if !client.is_for_cluster {
            Issue::warning("A client lists none of the cluster's HSMs").risk(format!(
                "{} The file doesn't name this cluster, so ignore this if it's for another one.",
                setback.risk
            ))
        } else if setback.problem().prevents_connecting() {
            let problems = vec![cannot_connect(&client.config)];
            Issue::of(problems, "A client can't connect to the cluster").risk(&setback.risk)
        } else {
            continue;
        };
        inquiry.report(setback.fix(issue, inquiry, client, &hsms));
    }
    pass("Every configured client on this instance can connect")
}

fn cannot_connect(config: &Config) -> Problem {
    let (subject, name) = match config.program {
        Program::Simulated(component) if config.is_simulated => {
            let kind = ClientKind::from(component);
            (kind.to_string(), kind.title().to_owned())
        }
        _ => (
            config.file.clone(),
            format!("The client in `{}`", config.file),
        ),
    };
    let title = format!("{name} can't connect to the cluster");
    Problem::new(ReviewStatus::MustFix, &subject, title)
}

/// What stops a client, and how that's known.
pub(super) struct Setback {
    /// `None` if the client wasn't started, because its addresses are enough to tell.
    failure: Option<Failure>,
    pub risk: String,
}

/// Finds out what stops `client` while the HSMs in `offline` are down, if anything is known to.
pub(super) fn attempt(
    inquiry: &Inquiry,
    client: &Client,
    hsms: &[&Hsm],
    offline: &[&Hsm],
) -> Option<Setback> {
    let config = &client.config;
    let addresses: Vec<_> = offline.iter().map(|hsm| hsm.address()).collect();
    if let Some(result) = inquiry.start(client, &addresses) {
        let failure = result.err()?;
        let risk = format!(
            "In a test on a copy of the cluster, {} {}.",
            config.name(),
            failure.problem.describe(config.is_sdk_5())
        );
        let failure = Some(failure);
        return Some(Setback { failure, risk });
    }

    if client.hosts.is_empty() {
        let risk = format!(
            "`{}` has no enabled server, so {} finds no HSM when it next starts.",
            config.file,
            config.name()
        );
        return Some(Setback {
            failure: None,
            risk,
        });
    }
    if client.is_outdated {
        inquiry.cannot_tell(Gap::new(
            format!("`{}` can't be compared with the cluster's current HSMs", config.file),
            "Run the script there again. If it can't reach AWS, also run it on a computer that can, \
             on the same day.",
        ));
        return None;
    }
    let parse = |text: &String| text.parse::<IpAddr>().ok();
    let working = hsms.iter().filter(|hsm| !offline.contains(hsm));
    let working: Vec<_> = working.flat_map(|it| &it.addresses).map(parse).collect();
    // A host name could stand for any HSM.
    let is_dead = |host: &String| parse(host).is_some() && !working.contains(&parse(host));
    client.hosts.iter().all(is_dead).then(|| Setback {
        failure: None,
        risk: format!(
            "`{}` lists only {}, so {} {} no working HSM when it next starts.",
            config.file,
            list_names(&client.hosts),
            config.name(),
            if offline.is_empty() {
                "finds"
            } else {
                "would find"
            }
        ),
    })
}

impl Setback {
    pub(super) fn problem(&self) -> &probe::Problem {
        const UNREACHABLE: &probe::Problem = &probe::Problem::Connect(ConnectError::Unreachable);
        self.failure.as_ref().map_or(UNREACHABLE, |it| &it.problem)
    }

    /// Adds the fix to `issue`.
    pub(super) fn fix(
        &self,
        issue: Issue,
        inquiry: &Inquiry,
        client: &Client,
        hsms: &[&Hsm],
    ) -> Issue {
        let fix = (self.failure.as_ref()).and_then(|it| fix_setup(it, inquiry, client));
        match fix {
            Some(fix) => issue.fix(fix),
            None => fix_addresses(issue, client, hsms),
        }
    }
}

/// Returns the fix for anything but the client's list of addresses.
fn fix_setup(failure: &Failure, inquiry: &Inquiry, client: &Client) -> Option<String> {
    use probe::Problem::{Connect, UnreadableFile};

    let Failure {
        trust_anchor, user, ..
    } = failure;
    Some(match (&failure.problem, failure.closed_port) {
        (Connect(ConnectError::Unreachable), Some(port)) => format!(
            "Attach the cluster's security group to the client instance, and make sure that it \
             allows its members to use port {port}."
        ),
        (Connect(ConnectError::Unreachable), None) => {
            silence_fix(inquiry.silence().find(|it| it.count > 0)?)
        }
        (UnreadableFile(path), _) if path != trust_anchor => {
            format!("Make sure that `{path}` exists and that `{user}` can read it.")
        }
        (UnreadableFile(_) | Connect(ConnectError::WrongTrustAnchor), _) => format!(
            "Copy the cluster's CA certificate to `{trust_anchor}`, and make it readable. If \
             another cluster's clients use that file, leave it, and configure this client with a \
             different path."
        ),
        (Connect(ConnectError::ClientCertificateRejected), _) if client.config.is_sdk_5() => {
            certificate_fix(&client.config)
        }
        (Connect(ConnectError::ClientCertificateRejected), _) => {
            "Move to Client SDK 5, and then uninstall Client SDK 3.".to_owned()
        }
        _ => return None,
    })
}

fn certificate_fix(config: &Config) -> String {
    format!(
        "Run `{}` with `--client-cert-hsm-tls-file` and `--client-key-hsm-tls-file`. The \
         certificate must be unexpired, match the key, and come from a registered CA.",
        config.configure_tool()
    )
}

fn fix_addresses(issue: Issue, client: &Client, hsms: &[&Hsm]) -> Issue {
    let configure = client.config.configure_tool();
    let program = client.config.configure_command(client.is_on_windows);
    let addresses: Vec<_> = hsms.iter().map(|hsm| hsm.address()).collect();
    let first = addresses.first().copied().unwrap_or_default();
    let (fix, arguments) = match client.config.program {
        Program::Simulated(Component::Cmu) => (
            "Update CMU's list of HSMs whenever one is added, deleted, or replaced.".to_owned(),
            format!("--cmu {first}"),
        ),
        Program::Simulated(Component::Daemon) => (
            "Stop the daemon, give it a current HSM's IP address, and start it again.".to_owned(),
            format!("-a {first}"),
        ),
        _ => (
            format!(
                "Give `{configure}` every HSM's IP address, or have it look them up with \
                 `--cluster-id` and `--region`. Do this again whenever an HSM is added or replaced."
            ),
            format!("-a {}", addresses.join(" ")),
        ),
    };
    // Pointing another cluster's client at this one would break it.
    let command = (client.is_for_cluster).then(|| format!("{program} {arguments}"));
    let caution = match client.config.program {
        Program::Simulated(Component::Daemon) => "Stop the daemon first.",
        _ => "",
    };
    (issue.fix(fix).commands(command).caution(caution)).can_be_tried(client.config.is_simulated)
}

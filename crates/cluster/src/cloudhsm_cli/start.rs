//! The start of the tool: its arguments, its configuration, and encrypted sessions on all HSMs of the cluster
//! (`docs/reference/cloudhsm-cli.md` 2.4 and 9).
//!
//! The configuration may list one HSM: the tool finds the others through it. An HSM that does not answer is left out,
//! as long as another one does.

use dojo_base::{
    arguments::Name,
    diagnosis::{self, Expected},
    event::ToolEvent,
    program::Outcome,
    saved,
};

use super::{
    CloudhsmCli, Config, Context, PROGRAM, State, config,
    given::{Given, Replay, Stop},
    later,
    links::{CLIENT_FILES, Link},
    mtls,
    reply::Refusal,
    request::Request,
    table,
};
use crate::{
    client::{ConnectError, Connections},
    hsm::Closing,
    inferred::fill,
};

/// No HSM of the configuration answers, or none is what the configuration says (`docs/reference/cloudhsm-cli.md` 9).
const UNREACHABLE: &str = "Failed to initialize hsm1 context";

/// A file that the configuration names is missing (`docs/reference/cloudhsm-cli.md` 10).
const NO_FILE: &str = "Could not read configuration-referenced file {key} at location {path}: No such file or directory";

/// An HSM admits only clients with a certificate (`docs/reference/cloudhsm-cli-keys.md` 6.6).
const NOT_ADMITTED: &str = "Error: \"HSM is disconnected\"";

/// What the tool has for a cluster before it connects.
struct Credentials<'a> {
    trust_anchor: &'a [u8],
    /// The trust anchors of the HSMs that have issued the certificate of the client.
    issuers: Vec<String>,
    /// What's wrong with the format of the client's certificate or key, if no trust anchor accepts them.
    client_notice: Option<String>,
}

impl CloudhsmCli {
    /// Reads the arguments, and asks for the configuration file.
    pub(super) fn start(&mut self, arguments: &[String], context: &mut Context) -> Outcome {
        match super::parse(&table::PROGRAM, arguments, Name::Shown, &[], context) {
            Err(status) => Outcome::Ended(status),
            Ok(then) => {
                self.single = then.is_some();
                self.named = later::named(arguments, "cluster-id");
                let path =
                    later::named(arguments, "config").unwrap_or_else(|| context.config.to_owned());
                self.stay(State::Configuring { path, then })
            }
        }
    }

    /// Reads the configuration, and connects.
    pub(super) fn configured(
        &mut self,
        path: &str,
        file: Option<Vec<u8>>,
        then: Option<Request>,
        context: &mut Context,
    ) -> Outcome {
        let tree = file
            .as_ref()
            .and_then(|file| saved::parse(&String::from_utf8_lossy(file)).ok())
            .unwrap_or_default();
        context
            .console
            .explain(file.and_then(|file| diagnosis::explain(path, &file, Expected::Text)));
        let servers = saved::read_tree(&tree)
            .map_err(|_| config::unreadable(path))
            .and_then(Config::all_servers);
        let link = |(index, servers)| {
            (
                Link::new(&tree["clusters"][index]["cluster"]),
                Connections::new(servers),
            )
        };
        self.others = match servers {
            Ok(servers) => servers.into_iter().enumerate().map(link).collect(),
            Err(text) => return fail("config-file", &text, context),
        };
        (self.link, self.connections) = self.others.remove(0);
        context.network.select(&self.connections);
        let due = self.with_each(context, |cli, context| {
            let (cluster, network) = (
                Connections::to_every_hsm(context.network.cluster),
                &context.network,
            );
            let is_there = cli
                .servers()
                .iter()
                .any(|server| network.cluster.at(&server.hostname).is_some());
            if cli.link.id.is_empty() && is_there {
                network.cluster.id().clone_into(&mut cli.link.id);
            }
            let asked = (0..cli.connections.len())
                .map(|index| cli.connections.opening_ends_at(index, network));
            asked
                .chain((0..cluster.len()).map(|index| cluster.opening_ends_at(index, network)))
                .max()
        });
        let due = due
            .into_iter()
            .flatten()
            .max()
            .unwrap_or(*context.network.clock);
        self.stay(State::Connecting {
            trust_anchor: self.link.trust_anchor.clone(),
            due,
            then,
        })
    }

    /// Reads what it needs for each cluster, connects, and goes to the prompt, or to its single command.
    pub(super) fn go_on_starting(
        &mut self,
        then: Option<Request>,
        mut given: Vec<Given>,
        context: &mut Context,
    ) -> Outcome {
        let mut replay = Replay::new(&given);
        let outcome = self.connect(then.as_ref(), &mut replay, context);
        let kept = replay.into_kept();
        given.extend(kept);
        match outcome {
            Err(Stop::Waits(wants)) => self.stay(State::Starting { then, given, wants }),
            Err(Stop::Ended(refusal)) => {
                self.close(Closing::Quit, context);
                let outcome = fail(refusal.id, &refusal.text, context);
                context.console.explain(refusal.notice);
                outcome
            }
            Ok(()) => {
                context
                    .console
                    .report(ToolEvent::ProgramStarted { program: PROGRAM });
                then.map_or(Outcome::Running, |request| self.begin(request, context))
            }
        }
    }

    /// Connects to all clusters. Only a failure of the one that is meant ends the tool.
    fn connect(
        &mut self,
        then: Option<&Request>,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<(), Stop> {
        let mut waits = None;
        let read = self.with_each(context, |cli, context| {
            match waits.is_none().then(|| cli.credentials(replay, context))? {
                Ok(credentials) => Some(Ok(credentials)),
                Err(Stop::Ended(refusal)) => Some(Err(refusal)),
                Err(Stop::Waits(need)) => {
                    waits = Some(need);
                    None
                }
            }
        });
        waits.map_or(Ok(()), Err)?;
        let mut read = read.into_iter().flatten();
        let opened = self.with_each(context, |cli, context| {
            let outcome = read
                .next()
                .map(|credentials| cli.open(&credentials?, context));
            outcome
                .and_then(Result::err)
                .map(|refusal| (cli.link.id.clone(), refusal))
        });
        let is_chosen = match self.choose(then.and_then(Request::cluster_id), context) {
            Err(refusal) if then.is_none() && self.named.is_some() => return Err(refusal.into()),
            chosen => chosen.is_ok() || self.others.is_empty(),
        };
        let failed = opened
            .into_iter()
            .flatten()
            .find(|(id, _)| is_chosen && *id == self.link.id);
        failed.map_or(Ok(()), |(_, refusal)| Err(refusal.into()))
    }

    fn credentials<'a>(
        &self,
        replay: &mut Replay<'a>,
        context: &Context,
    ) -> Result<Credentials<'a>, Stop> {
        let mut read = |key: &str, path: &str| {
            let missing = || {
                Refusal::new(
                    "no-certificate-file",
                    fill(NO_FILE, &[("key", key), ("path", path)]),
                )
            };
            replay.read(path)?.ok_or_else(|| Stop::from(missing()))
        };
        let trust_anchor = read("hsm_ca_file", &self.link.trust_anchor)?;
        let Some([certificate_path, key_path]) = &self.link.client else {
            return Ok(Credentials {
                trust_anchor,
                issuers: Vec::new(),
                client_notice: None,
            });
        };
        let certificate = read(CLIENT_FILES[0], certificate_path)?;
        let key = read(CLIENT_FILES[1], key_path)?;
        let issuers = mtls::issuers(certificate, key, replay, context)?;
        let client_notice = if issuers.is_empty() {
            diagnosis::explain(certificate_path, certificate, Expected::Certificate)
                .or_else(|| diagnosis::explain(key_path, key, Expected::PrivateKey))
        } else {
            None
        };
        Ok(Credentials {
            trust_anchor,
            issuers,
            client_notice,
        })
    }

    /// Opens and encrypts a session on each HSM of the present cluster.
    fn open(&mut self, credentials: &Credentials, context: &mut Context) -> Result<(), Refusal> {
        let Credentials {
            trust_anchor,
            issuers,
            client_notice,
        } = credentials;
        self.client(context)
            .connect(trust_anchor, issuers)
            .map_err(|error| match error {
                ConnectError::Unreachable => Refusal::new("no-hsm", UNREACHABLE),
                ConnectError::WrongTrustAnchor => {
                    let notice = diagnosis::explain(
                        &self.link.trust_anchor,
                        trust_anchor,
                        Expected::Certificate,
                    );
                    Refusal::new("wrong-certificate", UNREACHABLE).explained(notice)
                }
                ConnectError::NotAdmitted => {
                    Refusal::new("not-mutual", NOT_ADMITTED).explained(client_notice.clone())
                }
            })
    }
}

/// Ends a tool that cannot start. Standard output is for JSON.
fn fail(reason: &'static str, text: &str, context: &mut Context) -> Outcome {
    context.console.error(&format!("{text}\n"));
    context
        .console
        .report(ToolEvent::refused(PROGRAM, "", reason));
    Outcome::Ended(1)
}

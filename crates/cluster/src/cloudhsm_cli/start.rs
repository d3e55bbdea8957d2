//! Startup: parsing the arguments, loading the configuration, and opening an encrypted session on
//! each HSM (`docs/reference/cloudhsm-cli.md` §2.4 and 9).
//!
//! The configuration needs to list only one HSM, because the tool discovers the others through it.
//! HSMs that don't respond are skipped, as long as at least one does.

use dojo_base::{
    arguments::BinName,
    clock::LabTime,
    diagnosis::{self, Expected},
    event::{Clue, ToolEvent},
    program::Outcome,
    reason::Reason,
    saved,
};

use super::{
    CloudhsmCli, Config, Context, PROGRAM, State,
    clusters::{CLIENT_FILE_KEYS, ClusterConfig},
    config, global_options, mtls, parser,
    replay::{Recorded, Replay, Stop},
    reply::CommandError,
    request::Request,
    table,
};
use crate::{
    client::{ConnectError, Connections, passphrase_problem},
    hsm::CloseReason,
    inferred::fill,
};

/// The error when no configured HSM responds or the configured trust anchor is wrong
/// (`docs/reference/cloudhsm-cli.md` §9).
const UNREACHABLE: &str = "Failed to initialize hsm1 context";

/// The error when the configuration refers to a missing file
/// (`docs/reference/cloudhsm-cli.md` §10).
// A test looks for this message in `docs/reference/`, so don't split the literal across lines.
const UNREADABLE_FILE: &str =
    "Could not read configuration-referenced file {key} at location {path}: {cause}";

/// The error when an HSM that enforces mutual TLS rejects the client
/// (`docs/reference/cloudhsm-cli-keys.md` §6.6).
const NOT_ADMITTED: &str = "Error: \"HSM is disconnected\"";

/// The certificates that the tool needs to connect to one cluster.
struct TlsCredentials<'a> {
    trust_anchor: &'a [u8],
    /// The mutual TLS trust anchors that validate the client certificate, in PEM format.
    issuers: Vec<String>,
    /// Why no trust anchor validates the client certificate, if one is configured.
    client_problem: Option<Reason>,
    /// A notice explaining a format problem in the client's certificate or key file. Always `None`
    /// if a trust anchor validated the certificate.
    client_notice: Option<String>,
    /// Why the client key is unusable, even if the cluster doesn't require one.
    key_problem: Option<&'static str>,
}

impl CloudhsmCli {
    /// Returns the process that `interactive --config PATH [--cluster-id ID]` starts, once it has
    /// parsed those arguments.
    pub fn interactive(path: &str, cluster_id: Option<&str>) -> Self {
        Self {
            state: State::ReadingConfig {
                path: path.to_owned(),
                pending: None,
            },
            default_cluster_id: cluster_id.map(str::to_owned),
            ..Self::default()
        }
    }

    pub(super) fn start(&mut self, arguments: &[String], context: &mut Context) -> Outcome {
        let pending = match parser::parse(&table::PROGRAM, arguments, BinName::Shown, &[], context)
        {
            Ok(request) => request,
            Err(status) => return Outcome::Exited(status),
        };

        self.single_command = pending.is_some();
        self.default_cluster_id = global_options::value(arguments, "cluster-id");
        let path =
            global_options::value(arguments, "config").unwrap_or_else(|| context.config.to_owned());
        self.wait_in(State::ReadingConfig { path, pending })
    }

    /// Parses the configuration file and starts connecting. `file` is `None` if the file couldn't
    /// be read, and `pending` is the command to run afterward in single command mode.
    pub(super) fn load_config(
        &mut self,
        path: &str,
        file: Option<Vec<u8>>,
        pending: Option<Request>,
        context: &mut Context,
    ) -> Outcome {
        let json = file
            .as_ref()
            .and_then(|file| saved::parse(&String::from_utf8_lossy(file)).ok())
            .unwrap_or_default();
        let notice = file.and_then(|file| diagnosis::explain(path, &file, Expected::Text));
        context.console.explain(notice);
        self.logging = saved::try_from_value(&json["logging"]);
        let parsed = saved::from_value(&json)
            .map_err(|_| config::unreadable_message(path))
            .and_then(Config::all_servers);
        let servers_by_cluster = match parsed {
            Ok(servers) => servers,
            Err(message) => {
                self.log_failure(Reason::ConfigFile, &message, context);
                let clue = message
                    .contains(config::ADDRESS_PLACEHOLDER)
                    .then_some(Clue::AddressPlaceholder);
                return fail(
                    CommandError::new(Reason::ConfigFile, message).with_clue(clue),
                    context,
                );
            }
        };

        self.other_clusters = servers_by_cluster
            .into_iter()
            .enumerate()
            .map(|(index, servers)| {
                let config = ClusterConfig::new(&json["clusters"][index]["cluster"]);
                (config, Connections::new(servers))
            })
            .collect();
        let (config, connections) = self.other_clusters.remove(0);
        self.cluster_config = config;
        self.connections = connections;
        context.network.select(&self.connections);

        let deadlines = self.map_clusters(context, |cli, context| {
            cli.discover_cluster_id(context);
            cli.connection_deadline(context)
        });
        let due = deadlines
            .into_iter()
            .flatten()
            .max()
            .unwrap_or(*context.network.clock);
        self.wait_in(State::Connecting {
            trust_anchor: self.cluster_config.trust_anchor.clone(),
            due,
            pending,
        })
    }

    /// Infers the cluster ID from the configured HSMs if the `cluster_id` setting is missing.
    fn discover_cluster_id(&mut self, context: &Context) {
        let cluster = context.network.cluster();
        let lists_an_hsm = self
            .servers()
            .iter()
            .any(|server| cluster.hsm_at(&server.hostname).is_some());
        if self.cluster_config.id.is_empty() && lists_an_hsm {
            cluster.id().clone_into(&mut self.cluster_config.id);
        }
    }

    /// Returns the time when all attempts to connect to the current cluster's configured and
    /// discovered HSMs will have finished. Returns `None` if there are no HSMs to try.
    fn connection_deadline(&self, context: &Context) -> Option<LabTime> {
        let network = &context.network;
        let discovered = Connections::for_cluster(network.cluster());
        [&self.connections, &discovered]
            .into_iter()
            .flat_map(|connections| {
                (0..connections.len()).map(|index| connections.connect_finishes_at(index, network))
            })
            .max()
    }

    /// Replays the connection phase of startup with the inputs recorded so far. Once connected, the
    /// tool runs the pending command or shows the prompt.
    pub(super) fn resume_startup(
        &mut self,
        pending: Option<Request>,
        mut recorded: Vec<Recorded>,
        context: &mut Context,
    ) -> Outcome {
        let mut replay = Replay::new(&recorded);
        let result = self.connect(pending.as_ref(), &mut replay, context);
        let newly_recorded = replay.into_recorded();
        recorded.extend(newly_recorded);

        match result {
            Err(Stop::Waiting(need)) => self.wait_in(State::Starting {
                pending,
                recorded,
                need,
            }),
            Err(Stop::Ended(error)) => {
                self.close(CloseReason::Quit, context);
                fail(error, context)
            }
            Ok(()) => {
                self.logging = None;
                context
                    .console
                    .report(ToolEvent::ProgramStarted { program: PROGRAM });
                match pending {
                    Some(request) => self.begin(request, context),
                    None => Outcome::Running,
                }
            }
        }
    }

    /// Connects to every configured cluster. A failure is fatal only for the selected cluster.
    fn connect(
        &mut self,
        pending: Option<&Request>,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<(), Stop> {
        // Load the files for all clusters before opening any sessions. This function restarts each
        // time a file arrives, so a session opened any earlier would be opened twice.
        let mut first_need = None;
        let loaded = self.map_clusters(context, |cli, context| {
            if first_need.is_some() {
                return None;
            }
            match cli.load_tls_credentials(replay, context) {
                Ok(credentials) => Some(Ok(credentials)),
                Err(Stop::Ended(error)) => Some(Err(error)),
                Err(Stop::Waiting(need)) => {
                    first_need = Some(need);
                    None
                }
            }
        });
        if let Some(need) = first_need {
            return Err(need.into());
        }

        let mut loaded = loaded.into_iter().flatten();
        let failures = self.map_clusters(context, |cli, context| {
            let result = loaded
                .next()?
                .and_then(|credentials| cli.open_sessions(&credentials, context));
            result
                .err()
                .inspect(|error| cli.log_failure(error.id, &error.message, context))
                .map(|error| (cli.cluster_config.id.clone(), error))
        });

        let is_selected = match self.select_cluster(pending.and_then(Request::cluster_id), context)
        {
            Ok(()) => true,
            // Interactive mode can't start with an unknown `--cluster-id`.
            Err(error) if pending.is_none() && self.default_cluster_id.is_some() => {
                return Err(error.into());
            }
            Err(_) => self.other_clusters.is_empty(),
        };
        for (id, error) in failures.into_iter().flatten() {
            if is_selected && id == self.cluster_config.id {
                return Err(error.into());
            }
        }
        Ok(())
    }

    /// Reads the current cluster's trust anchor and validates the client certificate, if one is
    /// configured.
    fn load_tls_credentials<'a>(
        &self,
        replay: &mut Replay<'a>,
        context: &Context,
    ) -> Result<TlsCredentials<'a>, Stop> {
        let mut read = |key: &str, path: &str| {
            replay.read(path)?.ok_or_else(|| {
                let cause = if context.denied_file == Some(path) {
                    "Permission denied"
                } else {
                    "No such file or directory"
                };
                let message = fill(
                    UNREADABLE_FILE,
                    &[("key", key), ("path", path), ("cause", cause)],
                );
                let clue = CLIENT_FILE_KEYS
                    .contains(&key)
                    .then_some(Clue::Underlying(Reason::FileRead));
                Stop::from(CommandError::new(Reason::NoCertificateFile, message).with_clue(clue))
            })
        };
        let trust_anchor = read("hsm_ca_file", &self.cluster_config.trust_anchor)?;
        let Some([certificate_path, key_path]) = &self.cluster_config.client_files else {
            return Ok(TlsCredentials {
                trust_anchor,
                issuers: Vec::new(),
                client_problem: None,
                client_notice: None,
                key_problem: None,
            });
        };

        let certificate = read(CLIENT_FILE_KEYS[0], certificate_path)?;
        let key = read(CLIENT_FILE_KEYS[1], key_path)?;
        let issuers = mtls::issuers(certificate, key, replay, context)?;
        let client_notice = if issuers.is_err() {
            diagnosis::explain(certificate_path, certificate, Expected::Certificate)
                .or_else(|| diagnosis::explain(key_path, key, Expected::PrivateKey))
        } else {
            None
        };
        Ok(TlsCredentials {
            trust_anchor,
            client_problem: issuers.as_ref().err().copied(),
            issuers: issuers.unwrap_or_default(),
            client_notice,
            key_problem: passphrase_problem(key),
        })
    }

    fn open_sessions(
        &mut self,
        credentials: &TlsCredentials,
        context: &mut Context,
    ) -> Result<(), CommandError> {
        let TlsCredentials {
            trust_anchor,
            issuers,
            client_problem,
            client_notice,
            key_problem,
        } = credentials;
        if let Some(problem) = *key_problem {
            return Err(CommandError::new(Reason::NotMutual, NOT_ADMITTED)
                .with_notice(Some(problem.to_owned()))
                .with_clue(Clue::Underlying(Reason::ClientKeyMismatch)));
        }
        self.log_attempts(context);
        let tried = self
            .servers()
            .iter()
            .map(|server| (server.hostname.clone(), server.port))
            .collect();
        self.client(context)
            .connect(trust_anchor, issuers)
            .map_err(|error| match error {
                ConnectError::Unreachable => CommandError::new(error.reason(), UNREACHABLE)
                    .with_clue(Clue::Unreachable(tried)),
                ConnectError::WrongTrustAnchor => {
                    let notice = diagnosis::explain(
                        &self.cluster_config.trust_anchor,
                        trust_anchor,
                        Expected::Certificate,
                    );
                    CommandError::new(error.reason(), UNREACHABLE).with_notice(notice)
                }
                ConnectError::ClientCertificateRejected => {
                    CommandError::new(error.reason(), NOT_ADMITTED)
                        .with_notice(client_notice.clone())
                        .with_clue(client_problem.map(Clue::Underlying))
                }
            })
    }
}

fn fail(error: CommandError, context: &mut Context) -> Outcome {
    super::reply::report_without_json(error, context.console);
    Outcome::Exited(1)
}

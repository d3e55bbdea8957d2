//! Connects to the configured clusters, and disconnects from them (§5).

use dojo_cluster::{
    client::{ConnectError, Connections, client_issuers, mutual_tls_anchors, passphrase_problem},
    hsm::CloseReason,
};

use super::Library;
use crate::{
    Access, Code, Error, Host, Result, Token,
    config::{ClusterConfig, Config},
    log::Entry,
    slot::{Slot, explain},
};

/// Why the library couldn't be initialized. An application sees only `CKR_GENERAL_ERROR`.
#[derive(Debug)]
pub enum StartError {
    /// The configuration refers to this path, which is missing or can't be read.
    UnreadableFile(String),
    /// The library couldn't connect to one of its clusters.
    Connect(ConnectError),
    /// The host failed.
    Host(Error),
}

impl From<Error> for StartError {
    fn from(error: Error) -> Self {
        Self::Host(error)
    }
}

impl<H: Host> Library<H> {
    /// `C_Initialize`. `read` returns the contents of a file that the configuration refers to.
    ///
    /// The host's token must be new. If this fails, it's left with no slots.
    pub fn initialize(
        &mut self,
        config: &Config,
        read: impl Fn(&str) -> Option<Vec<u8>>,
    ) -> Result<()> {
        self.start(config, read).map_err(|error| match error {
            StartError::UnreadableFile(path) => Code::GENERAL_ERROR.because(format!(
                "The configuration refers to {path}, which is missing or can't be read. Copy the \
                 file there, or change the path with configure-pkcs11."
            )),
            StartError::Connect(error) => Code::GENERAL_ERROR.because(explain(error)),
            StartError::Host(error) => error,
        })
    }

    /// Like [`Self::initialize`], but returns the cause of a failure.
    pub fn start(
        &mut self,
        config: &Config,
        read: impl Fn(&str) -> Option<Vec<u8>>,
    ) -> Result<(), StartError> {
        let read =
            |path: &str| read(path).ok_or_else(|| StartError::UnreadableFile(path.to_owned()));
        let result = config
            .clusters
            .iter()
            .try_for_each(|cluster| self.add_slot(cluster, &read));
        if result.is_err() {
            self.finalize()?;
        }
        result
    }

    fn add_slot(
        &mut self,
        config: &ClusterConfig,
        read: &impl Fn(&str) -> Result<Vec<u8>, StartError>,
    ) -> Result<(), StartError> {
        let connections = Connections::new(config.servers.clone());
        let trust_anchor = read(&config.trust_anchor_path)?;
        let mut issuers = Vec::new();
        if let Some([certificate_path, key_path]) = &config.client_paths {
            let certificate = read(certificate_path)?;
            let key = read(key_path)?;
            if let Some(problem) = passphrase_problem(&key) {
                self.0.log(&[Entry::warning(problem)]);
                return Err(StartError::Connect(ConnectError::ClientCertificateRejected));
            }
            let (anchors, now) = self.0.with_cluster(Access::Read, |_, mut context| {
                context.network.select(&connections);
                Ok((
                    mutual_tls_anchors(context.network.cluster()),
                    context.network.certificate_time(),
                ))
            })?;
            issuers =
                self.replay(|replay| client_issuers(&certificate, &key, &anchors, now, replay))?;
        }

        for server in &config.servers {
            self.0
                .log(&Entry::connecting(&server.hostname, server.port));
        }
        let connected = self.0.with_cluster(Access::Write, |token, context| {
            let slot = Slot::connect(connections, config.options, trust_anchor, issuers, context);
            Ok(slot.map(|slot| token.slots.push(slot)))
        })?;
        connected.map_err(StartError::Connect)
    }

    /// `C_Finalize`
    pub fn finalize(&mut self) -> Result<()> {
        self.0.with_cluster(Access::Write, |token, mut context| {
            for slot in &mut token.slots {
                let mut client = slot.client_as_is(context.reborrow());
                client
                    .connections
                    .close(CloseReason::Quit, &mut client.network);
            }
            *token = Token::default();
            Ok(())
        })
    }
}

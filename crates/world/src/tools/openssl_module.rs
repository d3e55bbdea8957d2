//! AWS's OpenSSL engine and provider (`docs/reference/openssl-modules.md`).
//!
//! Each call is one session on a copy of the clusters, which then replaces the original.

use dojo_base::{
    bytes::Bytes,
    console::Console,
    crypto::{
        KeyReference,
        keys::{Algorithm, Curve, Hash},
    },
    event::{Clue, ToolEvent},
    program::{Event, FileFailure, FileRequest, Outcome, Waiting},
    reason::Reason,
};
use dojo_cluster::{
    client::Network,
    cloudhsm_cli::{self as cli, CloudhsmCli, Environment},
    hsm::Client,
};
use dojo_machine::{
    Machine, ProgramContext,
    files::FileError,
    key_module::{KeyModule, ModuleError, ModuleKind},
};

use super::{cloudhsm_cli::write_log, decode_environment, lab_world, lab_world_mut};
use crate::{
    World,
    client::{Component, openssl},
};

/// Client SDK 3's name for `CLOUDHSM_PIN`, which the engine still accepts.
const OLD_PIN_VARIABLE: &str = "n3fips_password";

/// The `cloudhsm` engine and provider.
pub(crate) struct OpensslModule;

impl KeyModule for OpensslModule {
    fn id(&self) -> &'static str {
        "cloudhsm"
    }

    fn title(&self, kind: ModuleKind) -> &'static str {
        match kind {
            ModuleKind::Engine => "CloudHSM OpenSSL Engine",
            _ => "AWS CloudHSM OpenSSL Provider",
        }
    }

    fn version(&self) -> &'static str {
        super::configure_openssl::VERSION
    }

    fn directory(&self) -> Option<&'static str> {
        Some("/opt/cloudhsm/lib")
    }

    fn engine_algorithms(&self) -> &'static [&'static str] {
        &["RSA", "EC"]
    }

    fn is_simulated_on(&self, machine: &Machine) -> bool {
        openssl::is_simulated_on(machine)
    }

    fn start(
        &self,
        kind: ModuleKind,
        may_follow: bool,
        context: &mut ProgramContext,
    ) -> Result<(), ModuleError> {
        let mut session = Session::new(kind, context)?;
        let result = session.open(context);
        if result.is_none() || !may_follow {
            session.finish(context);
        }
        result.ok_or(ModuleError::Failed)
    }

    fn authorize_signature(
        &self,
        kind: ModuleKind,
        key: &KeyReference,
        hash: Hash,
        context: &mut ProgramContext,
    ) -> Result<Bytes, ModuleError> {
        let mut session = Session::new(kind, context)?;
        let material = session.open(context).and_then(|()| {
            session.with_client(|client, context| client.authorize_as_module(key, hash, context))
        });
        if material.as_ref().is_some_and(|key| {
            !matches!(
                key.algorithm,
                Algorithm::Rsa | Algorithm::Ec(Curve::P256 | Curve::P384)
            )
        }) {
            return Err(ModuleError::UnsupportedKey);
        }
        session.finish(context);
        material.map(|key| key.secret).ok_or(ModuleError::Failed)
    }
}

struct Session {
    kind: ModuleKind,
    config_path: &'static str,
    client: CloudhsmCli,
    process: Client,
    world: World,
    environment: Environment,
    denied_file: Option<String>,
    console: Console,
}

impl Session {
    fn new(kind: ModuleKind, context: &ProgramContext) -> Result<Self, ModuleError> {
        let component = match kind {
            ModuleKind::Engine => Component::OpensslEngine,
            _ => Component::OpensslProvider,
        };
        if !component.is_installed_on(context.machine()) {
            return Err(ModuleError::NotInstalled);
        }

        let world = lab_world(context.world).clone();
        let mut environment = decode_environment(&context.derived);
        if kind == ModuleKind::Engine
            && context.password_variable(cli::PIN).is_none()
            && let Some(pin) = context.password_variable(OLD_PIN_VARIABLE)
        {
            environment.set(cli::PIN, &pin, &world.salt);
        }
        let config_path = component.config_path(context.flavour());
        Ok(Self {
            kind,
            config_path,
            client: CloudhsmCli::interactive(config_path, None),
            process: Client(context.session),
            world,
            environment,
            denied_file: None,
            console: Console::default(),
        })
    }

    fn with_client<T>(
        &mut self,
        action: impl FnOnce(&mut CloudhsmCli, &mut cli::Context) -> T,
    ) -> T {
        let world = &mut self.world;
        let mut context = cli::Context {
            version: world.era().versions().client_sdk,
            network: Network::new(&mut world.cluster, &mut world.clock, self.process),
            salt: &world.salt,
            config: self.config_path,
            environment: &self.environment,
            denied_file: self.denied_file.as_deref(),
            console: &mut self.console,
        };
        action(&mut self.client, &mut context)
    }

    /// Connects and logs in. Returns `None` on failure.
    fn open(&mut self, context: &ProgramContext) -> Option<()> {
        while let Some(event) = self.respond(context) {
            let outcome = self.with_client(|client, context| client.handle(event, context));
            if let Outcome::Exited(_) = outcome {
                return None;
            }
        }
        self.with_client(CloudhsmCli::log_in_as_module)?;
        let program = match self.kind {
            ModuleKind::Engine => "openssl-engine",
            _ => "openssl-provider",
        };
        self.console.report(ToolEvent::ProgramStarted { program });
        Some(())
    }

    /// Returns the event that the client is waiting for, or `None` once it has connected.
    fn respond(&mut self, context: &ProgramContext) -> Option<Event> {
        match self.client.waiting() {
            Waiting::File(FileRequest::Read { path }) => {
                let file = context.read(&path).map(<[u8]>::to_vec);
                self.denied_file = (file == Err(FileError::Denied)).then_some(path);
                Some(Event::File(file.map_err(|_| FileFailure)))
            }
            Waiting::Time(due) => {
                self.world.clock = self.world.clock.max(due);
                Some(Event::Time)
            }
            Waiting::Job(job) => dojo_jobs::run_file_job(&job).map(Event::Job),
            _ => None,
        }
    }

    /// Disconnects, and applies the session's changes and output to the lab.
    fn finish(mut self, context: &mut ProgramContext) {
        self.with_client(CloudhsmCli::stop_module);
        let world = lab_world_mut(context.world);
        world.cluster = self.world.cluster;
        world.clock = self.world.clock;

        let (effects, events) = write_log(self.console, context).into_parts();
        let mut console = Console::default();
        for effect in effects {
            console.emit(effect);
        }
        for event in events {
            if let Some(event) = as_module_event(event, self.kind) {
                console.report(event);
            }
        }
        context.forward_output(console);
    }
}

/// Attributes an event to the module instead of CloudHSM CLI. Returns `None` to drop it.
fn as_module_event(event: ToolEvent, kind: ModuleKind) -> Option<ToolEvent> {
    match event {
        ToolEvent::ProgramStarted {
            program: cli::PROGRAM,
        } => None,
        ToolEvent::CommandRejected(rejection) => {
            let reason = match rejection.reason {
                Reason::ConfigFile => Reason::ModuleConfig,
                Reason::QuorumMissing | Reason::ApprovalTooFew => Reason::ModuleQuorum,
                other => other,
            };
            let clues = rejection
                .clues
                .into_iter()
                .filter(|clue| *clue != Clue::AddressPlaceholder);
            Some(ToolEvent::failed("openssl", kind.name(), reason).with_clues(clues))
        }
        other => Some(other),
    }
}

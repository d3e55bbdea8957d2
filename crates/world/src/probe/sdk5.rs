//! Starts CloudHSM CLI and the PKCS #11 library.

use dojo_base::{
    crypto::{Job, JobOutput},
    program::Outcome,
};
use dojo_cluster::{
    client::{ConnectError, probe::log_in_and_use_key},
    cloudhsm_cli::{self, CloudhsmCli, Environment},
};
use dojo_pkcs11::{
    Access, Code, Context, Host, Library, Result, StartError, Token, config::Config, log::Entry,
};

use super::{Problem, Sandbox};
use crate::cli_release;

pub(super) fn cli(mut sandbox: Sandbox) -> Result<(), Problem> {
    let client = sandbox.client;
    let cluster_id = (client.config.entries().len() > 1)
        .then(|| client.entry().cluster_id().unwrap_or(client.cluster.id()));
    let mut cli = CloudhsmCli::interactive(client.config_path(), cluster_id);
    let environment = Environment::default();

    while let Some(event) = sandbox.respond(cli.waiting()) {
        if let Outcome::Exited(_) = cli.handle(event, &mut cli_context(&mut sandbox, &environment))
        {
            let error = sandbox
                .console
                .events()
                .iter()
                .find_map(ConnectError::from_event);
            return Err(match (error, sandbox.unreadable_file) {
                (Some(error), _) => Problem::Connect(error),
                (None, Some(path)) => Problem::UnreadableFile(path),
                (None, None) => Problem::InvalidConfig,
            });
        }
    }
    let mut context = cli_context(&mut sandbox, &environment);
    Ok(log_in_and_use_key(
        &mut cli.client(&mut context),
        &client.world.salt,
    )?)
}

fn cli_context<'a>(
    sandbox: &'a mut Sandbox,
    environment: &'a Environment,
) -> cloudhsm_cli::Context<'a> {
    let client = sandbox.client;
    let (network, salt, console) = sandbox.parts();
    cloudhsm_cli::Context {
        network,
        version: cli_release(&client.world.instance),
        salt,
        config: client.config_path(),
        environment,
        denied_file: None,
        console,
    }
}

pub(super) fn pkcs11(sandbox: Sandbox) -> Result<(), Problem> {
    let client = sandbox.client;
    let path = client.config_path();
    let file = client
        .read(path)
        .ok_or_else(|| Problem::UnreadableFile(path.to_owned()))?;
    let config =
        Config::parse(path, &String::from_utf8_lossy(&file)).map_err(|_| Problem::InvalidConfig)?;

    let token = Token::default();
    let mut library = Library(Application { sandbox, token });
    library
        .start(&config, |path| client.read(path))
        .map_err(|error| match error {
            StartError::UnreadableFile(path) => Problem::UnreadableFile(path),
            StartError::Connect(error) => Problem::Connect(error),
            _ => Problem::InvalidConfig,
        })?;

    let Application { sandbox, token } = &mut library.0;
    let mut slot = token
        .client(client.position, library_context(sandbox))
        .ok_or(Problem::InvalidConfig)?;
    Ok(log_in_and_use_key(&mut slot, &client.world.salt)?)
}

fn library_context<'a>(sandbox: &'a mut Sandbox) -> Context<'a> {
    let (network, salt, console) = sandbox.parts();
    Context {
        network,
        salt,
        console,
    }
}

/// A program that loads the PKCS #11 library only to initialize it.
struct Application<'a> {
    sandbox: Sandbox<'a>,
    token: Token,
}

impl Host for Application<'_> {
    fn with_token<T: Send>(
        &mut self,
        action: impl FnOnce(&mut Token) -> Result<T> + Send,
    ) -> Result<T> {
        action(&mut self.token)
    }

    fn with_cluster<T: Send>(
        &mut self,
        _access: Access,
        action: impl FnOnce(&mut Token, Context) -> Result<T> + Send,
    ) -> Result<T> {
        action(&mut self.token, library_context(&mut self.sandbox))
    }

    fn compute(&mut self, job: Job) -> Result<JobOutput> {
        let output = self.sandbox.client.jobs.run(job);
        output.ok_or_else(|| Code::FUNCTION_FAILED.because("The probe only validates files."))
    }

    fn fill_random(&mut self, _buffer: &mut [u8]) -> Result<()> {
        Err(Code::FUNCTION_FAILED.because("The probe has no source of randomness."))
    }

    fn log(&mut self, _entries: &[Entry]) {}
}

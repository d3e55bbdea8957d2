//! Runs the PKCS #11 token on a copy of the lab's clusters.

use dojo_base::{
    clock::LabTime,
    console::Console,
    crypto::{Job, JobOutput},
    replay::{Need, RecordedResponse, Replay},
};
use dojo_cluster::{client::Network, hsm::Client, secret::Salt, service::Clusters};
use dojo_pkcs11::{Access, Code, Context, Host, Result, Token, log::Entry};

use crate::World;

pub(super) struct LabHost<'a> {
    token: Token,
    pub clusters: Clusters,
    pub clock: LabTime,
    pub salt: Salt,
    client: Client,
    pub console: Console,
    pub log: Vec<(LabTime, Entry)>,
    pub replay: Replay<'a, RecordedResponse>,
    /// The job that the last call is waiting for. If this is set, the call's error is meaningless.
    pub need: Option<Need>,
    seed: u64,
    random_blocks: u64,
}

impl<'a> LabHost<'a> {
    pub(super) fn new(
        world: &World,
        client: Client,
        seed: u64,
        responses: &'a [RecordedResponse],
    ) -> Self {
        Self {
            token: Token::default(),
            clusters: world.cluster.clone(),
            clock: world.clock,
            salt: world.salt.clone(),
            client,
            console: Console::default(),
            log: Vec::new(),
            replay: Replay::new(responses),
            need: None,
            seed,
            random_blocks: 0,
        }
    }
}

impl Host for LabHost<'_> {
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
        let context = Context {
            network: Network::new(&mut self.clusters, &mut self.clock, self.client),
            salt: &self.salt,
            console: &mut self.console,
        };
        action(&mut self.token, context)
    }

    fn compute(&mut self, job: Job) -> Result<JobOutput> {
        self.replay.job(job).cloned().map_err(|need| {
            self.need = Some(need);
            Code::FUNCTION_FAILED.because("The job hasn't run yet.")
        })
    }

    /// The bytes depend only on the lab's seed and the time, so that a lab can be replayed.
    fn fill_random(&mut self, buffer: &mut [u8]) -> Result<()> {
        for chunk in buffer.chunks_mut(32) {
            self.random_blocks += 1;
            let label = format!("pkcs11 {} {}", self.seed, self.random_blocks);
            chunk.copy_from_slice(&self.salt.random_bytes(&label)[..chunk.len()]);
        }
        Ok(())
    }

    fn log(&mut self, entries: &[Entry]) {
        let now = self.clock;
        self.log
            .extend(entries.iter().map(|entry| (now, entry.clone())));
    }
}

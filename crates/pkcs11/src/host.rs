//! What the token needs from the program that it runs in.

use dojo_base::{
    console::Console,
    crypto::{Job, JobOutput},
};
use dojo_cluster::{client::Network, secret::Salt};

use crate::{Result, Token, log::Entry};

/// Keeps a [`Token`] between calls and connects it to the simulation.
///
/// The closures and their results are `Send`, which guarantees that none of the simulation's
/// reference-counted values can leave a closure. A host can therefore share the simulation among
/// threads by running one closure at a time.
pub trait Host {
    /// Runs `action` with exclusive access to the token.
    ///
    /// # Errors
    /// Fails if `action` does, or if the library isn't initialized.
    fn with_token<T: Send>(
        &mut self,
        action: impl FnOnce(&mut Token) -> Result<T> + Send,
    ) -> Result<T>;

    /// Runs `action` with exclusive access to the token and the current state of the clusters.
    /// Changes to the clusters must be kept even if `action` fails, because a failed login counts
    /// toward a lockout.
    ///
    /// # Errors
    /// Fails if `action` does, or if the clusters can't be loaded or saved.
    fn with_cluster<T: Send>(
        &mut self,
        access: Access,
        action: impl FnOnce(&mut Token, Context) -> Result<T> + Send,
    ) -> Result<T>;

    /// Runs a cryptographic job. A search for RSA primes must be continued until it finds a key.
    ///
    /// # Errors
    /// A host that runs jobs asynchronously can fail here, and repeat the call when it has the
    /// output.
    fn compute(&mut self, job: Job) -> Result<JobOutput>;

    /// Fills `buffer` with random bytes, which become keys, IVs, and nonces.
    ///
    /// # Errors
    /// Fails if no randomness is available.
    fn fill_random(&mut self, buffer: &mut [u8]) -> Result<()>;

    /// Writes lines to the log. The host logs failed calls itself, with [`Entry::failure`].
    fn log(&mut self, entries: &[Entry]);
}

/// Whether an action changes the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// As long as [`Token::is_steady`] is `true`, the action changes nothing that has to be saved.
    /// It may synchronize keys, but a later action does that again if it needs to.
    Read,
    /// The action may change users, keys, sessions, or audit logs.
    Write,
}

/// The parts of the simulation that the token works with.
pub struct Context<'a> {
    /// The clusters, the clock, and the process that owns the token's HSM sessions.
    pub network: Network<'a>,
    /// The salt for password digests.
    pub salt: &'a Salt,
    /// Receives an event for each key operation, for lessons to check.
    pub console: &'a mut Console,
}

impl Context<'_> {
    pub(crate) fn reborrow(&mut self) -> Context<'_> {
        Context {
            network: self.network.reborrow(),
            salt: self.salt,
            console: self.console,
        }
    }
}

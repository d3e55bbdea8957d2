//! The interface through which a simulator gives `openssl` an engine and a provider, so that it can
//! sign with keys that aren't on the machine.
//!
//! The engine and the provider share one signing path, and `openssl` knows only this interface. The
//! simulator implements it with the client that its other tools use, so logins, sharing, key
//! availability, and mutual TLS need no rules of their own.

use dojo_base::{
    bytes::Bytes,
    crypto::{KeyReference, keys::Hash},
};

use crate::{Machine, ProgramContext};

/// The two ways that OpenSSL loads outside code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ModuleKind {
    /// Selected with `-engine`.
    Engine,
    /// Selected with `-provider`, from OpenSSL 3 on.
    Provider,
}

impl ModuleKind {
    /// Returns the option's name, which is also the `command` in the module's rejection events.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Engine => "engine",
            Self::Provider => "provider",
        }
    }
}

/// Why a module couldn't do what was asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ModuleError {
    /// The module's library isn't on the machine.
    NotInstalled,
    /// The module has printed and reported its own error.
    Failed,
    /// The simulated `openssl` can't sign with this type of key.
    UnsupportedKey,
}

/// An engine and a provider that share a name.
pub trait KeyModule: Sync {
    /// Returns the name that follows `-engine` or `-provider`.
    fn id(&self) -> &'static str;

    /// Returns the name that OpenSSL displays.
    fn title(&self, kind: ModuleKind) -> &'static str;

    /// Returns the version that `openssl list` displays.
    fn version(&self) -> &'static str;

    /// Returns the directory that `-provider-path` can name, without a trailing slash.
    fn directory(&self) -> Option<&'static str> {
        None
    }

    /// Returns the algorithms that `openssl engine -c` lists.
    fn engine_algorithms(&self) -> &'static [&'static str] {
        &[]
    }

    /// Returns `true` if the module could be installed on `machine`.
    fn is_simulated_on(&self, machine: &Machine) -> bool;

    /// Starts the module. If a signature `may_follow`, a successful start leaves no trace, so that
    /// the command counts as one session.
    ///
    /// # Errors
    /// Fails if the module isn't installed, or can't connect or log in.
    fn start(
        &self,
        kind: ModuleKind,
        may_follow: bool,
        context: &mut ProgramContext,
    ) -> Result<(), ModuleError>;

    /// Gets one signature authorized, and returns the private key in DER format for the job that
    /// computes it. The key must never reach a file or the terminal.
    ///
    /// # Errors
    /// Fails if the module can't start, the key is missing, or the signature isn't allowed.
    fn authorize_signature(
        &self,
        kind: ModuleKind,
        key: &KeyReference,
        hash: Hash,
        context: &mut ProgramContext,
    ) -> Result<Bytes, ModuleError>;
}

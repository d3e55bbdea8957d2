//! Runs the PKCS #11 token inside an application, against a state file.
//!
//! This is the safe half of `libcloudhsm_pkcs11.so`. Through `dojo-store`, the library finds,
//! creates, and updates a state file exactly as the standalone tools do.
//!
//! One lock guards the token and its copy of the simulated environment. It's held only to look up
//! and authorize keys, never during cryptography.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this crate does I/O"
)]

mod backend;
pub mod config;
mod file_stamp;
mod log_file;
pub mod original;

use std::{
    path::Path,
    sync::{Mutex, PoisonError, RwLock},
    thread,
};

pub use backend::Backend;
use dojo_base::crypto::{Job, JobOutput};
use dojo_cluster::client::log::Level;
use dojo_pkcs11::{
    Access, Code, Context, Error, Host, Library, Result, Token, config::Logging, log::Entry,
};
use dojo_store::notice;
use log_file::LogFile;

/// The library's file name, which is the same as the real one's.
pub const FILE_NAME: &str = "libcloudhsm_pkcs11.so";

/// Gives one thread at a time access to the [`Backend`], which exists only between `C_Initialize`
/// and `C_Finalize`.
pub trait BackendLock {
    /// Runs `action` while holding the lock.
    fn with<T: Send>(&self, action: impl FnOnce(&mut Option<Backend>) -> T + Send) -> T;
}

/// The library's state in one process.
#[derive(Default)]
pub struct Module<L> {
    backend: L,
    /// The log from the most recent `C_Initialize`.
    log: RwLock<Option<LogFile>>,
    /// Held for the whole of `C_Initialize` and `C_Finalize`.
    lifecycle: Mutex<()>,
}

impl<L: BackendLock> Module<L> {
    /// Returns the functions that need the library to be initialized.
    ///
    /// # Errors
    /// Fails with `CKR_CRYPTOKI_NOT_INITIALIZED` if it isn't.
    pub fn library(&self) -> Result<Library<Caller<'_, L>>> {
        self.with_backend(|_| Ok(()))?;
        Ok(Library(Caller(self)))
    }

    /// `C_Initialize`. `library_path` is where the library was loaded from, which identifies its
    /// installation.
    ///
    /// # Errors
    /// Fails if there's no usable state file or configuration, or if no HSM accepts the connection.
    /// The cause is also printed, since the user may not know where the log is yet.
    pub fn initialize(&self, library_path: Option<&Path>) -> Result<()> {
        let _lifecycle = self
            .lifecycle
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        if self.library().is_ok() {
            return Err(Code::CRYPTOKI_ALREADY_INITIALIZED.because(
                "The library only needs to be initialized once in each process. You can ignore \
                 this error.",
            ));
        }
        self.start(library_path).inspect_err(|error| {
            self.backend.with(|backend| *backend = None);
            notice::print_notice(&error.explanation);
        })
    }

    fn start(&self, library_path: Option<&Path>) -> Result<()> {
        let (config, log) = self.backend.with(|slot| {
            let backend = slot.insert(Backend::open(library_path)?);
            let config = backend.config();
            let logging = config
                .as_ref()
                .map_or_else(|_| Logging::default(), |config| config.logging.clone());
            let log = LogFile::new(logging, &backend.run_directory(), backend.run_log());
            Ok::<_, Error>((config, log))
        })?;
        *self.log.write().unwrap_or_else(PoisonError::into_inner) = Some(log);

        let read = |path: &str| {
            self.with_backend(|backend| Ok(backend.read_file(path)))
                .ok()?
        };
        self.library()?.initialize(&config?, read)
    }

    /// `C_Finalize`
    ///
    /// # Errors
    /// Fails if the library isn't initialized. If the state file can't be updated, the library
    /// still shuts down, and the next process to use the file closes its HSM sessions.
    pub fn finalize(&self) -> Result<()> {
        let _lifecycle = self
            .lifecycle
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        _ = self.library()?.finalize();
        self.backend.with(|backend| *backend = None);
        Ok(())
    }

    /// Runs the PKCS #11 function `name`, and writes any failure to the log.
    ///
    /// # Errors
    /// Returns the function's error.
    pub fn logged(&self, name: &str, function: impl FnOnce() -> Result<()>) -> Result<()> {
        self.with_log(|log| {
            if log.includes(Level::Debug) {
                log.write(&[Entry::invoked(name)]);
            }
        });
        function().inspect_err(|error| {
            // Applications routinely get this error while finding out how large a buffer must be.
            if error.code != Code::BUFFER_TOO_SMALL {
                self.with_log(|log| log.write(&Entry::failure(name, error)));
            }
            if error.is_not_simulated {
                _ = self.with_backend(|backend| backend.record_unsupported(&error.explanation));
            }
        })
    }

    fn with_log(&self, action: impl FnOnce(&LogFile)) {
        if let Some(log) = &*self.log.read().unwrap_or_else(PoisonError::into_inner) {
            action(log);
        }
    }

    fn with_backend<T: Send>(
        &self,
        action: impl FnOnce(&mut Backend) -> Result<T> + Send,
    ) -> Result<T> {
        self.backend.with(|backend| {
            action(backend.as_mut().ok_or_else(|| {
                Code::CRYPTOKI_NOT_INITIALIZED.because(
                    "Call C_Initialize first. A child process must call it again after fork.",
                )
            })?)
        })
    }
}

/// The token's [`Host`] for the duration of one call.
pub struct Caller<'a, L>(&'a Module<L>);

impl<L: BackendLock> Host for Caller<'_, L> {
    fn with_token<T: Send>(
        &mut self,
        action: impl FnOnce(&mut Token) -> Result<T> + Send,
    ) -> Result<T> {
        self.0.with_backend(|backend| action(&mut backend.token))
    }

    fn with_cluster<T: Send>(
        &mut self,
        access: Access,
        action: impl FnOnce(&mut Token, Context) -> Result<T> + Send,
    ) -> Result<T> {
        let (result, delay) = self.0.with_backend(|backend| backend.run(access, action))?;
        if !delay.is_zero() {
            thread::sleep(delay);
        }
        result
    }

    fn compute(&mut self, job: Job) -> Result<JobOutput> {
        Ok(dojo_jobs::run_to_end(job))
    }

    /// Always uses the operating system, even if the environment has a seed. Otherwise, two
    /// processes or two copies of a state file could generate the same key or IV.
    fn fill_random(&mut self, buffer: &mut [u8]) -> Result<()> {
        getrandom::fill(buffer).map_err(|error| {
            Code::FUNCTION_FAILED.because(format!(
                "The operating system couldn't supply random bytes: {error}."
            ))
        })
    }

    fn log(&mut self, entries: &[Entry]) {
        self.0.with_log(|log| log.write(entries));
    }
}

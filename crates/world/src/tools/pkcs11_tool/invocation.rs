//! One run of the command: its calls to the library, its output, and its log.

use std::mem;

use dojo_base::{
    event::{Clue, ToolEvent},
    reason::Reason,
    replay::{RecordedResponse, Stop},
};
use dojo_cluster::hsm::Client;
use dojo_machine::{ProgramContext, files::Contents};
use dojo_pkcs11::{
    Code, Error, Host, Library,
    config::{self, Config, Logging},
    log::Entry,
};

use super::{PROGRAM, host::LabHost};
use crate::{
    client::install::PKCS11_LIBRARY,
    tools::{lab_world, lab_world_mut},
};

/// The result of a step. If the command has ended, the error holds its exit status.
pub(super) type Step<T = ()> = Result<T, Stop<i32>>;

/// The process ID in the log is this plus the session's number.
const FIRST_PROCESS: u32 = 4200;

pub(super) struct Invocation<'a, 'w> {
    pub context: &'a mut ProgramContext<'w>,
    library: Library<LabHost<'a>>,
    logging: Logging,
    /// How many pieces of output this run has produced.
    produced: usize,
    already_printed: usize,
}

impl<'a, 'w> Invocation<'a, 'w> {
    pub(super) fn new(
        context: &'a mut ProgramContext<'w>,
        seed: u64,
        responses: &'a [RecordedResponse],
        already_printed: usize,
    ) -> Self {
        let client = Client(context.session);
        let host = LabHost::new(lab_world(context.world), client, seed, responses);
        Self {
            context,
            library: Library(host),
            logging: Logging::default(),
            produced: 0,
            already_printed,
        }
    }

    pub(super) fn printed(&self) -> usize {
        self.produced
    }

    /// Runs `action` unless an earlier run already did.
    pub(super) fn once(&mut self, action: impl FnOnce(&mut ProgramContext)) {
        if self.produced >= self.already_printed {
            action(self.context);
        }
        self.produced += 1;
    }

    pub(super) fn print(&mut self, line: &str) {
        self.once(|context| context.print_line(line));
    }

    pub(crate) fn print_error(&mut self, line: &str) {
        self.once(|context| context.print_error_line(line));
    }

    /// Prints `message` and ends the command.
    pub(super) fn exit(&mut self, message: &str) -> Stop<i32> {
        self.context.print_error_line(message);
        Stop::Ended(1)
    }

    /// Like [`Self::exit`], but in the format of the tool's fatal errors.
    pub(super) fn abort(&mut self, message: &str) -> Stop<i32> {
        self.exit(&format!("error: {message}\nAborting."))
    }

    /// Aborts because a search found no object.
    pub(super) fn not_found(&mut self, message: &str) -> Stop<i32> {
        self.context.reject(PROGRAM, Reason::NoObject);
        self.abort(message)
    }

    pub(super) fn unsupported(&mut self, feature: &str) -> Stop<i32> {
        let name = format!("{PROGRAM} {feature}");
        Stop::Ended(self.context.report_unsupported(&name))
    }

    /// Prompts for the PIN. Its password has already been replaced with a stand-in.
    pub(crate) fn ask_for_pin(&mut self) -> Step<&'a str> {
        self.library.0.salt.accepts_stand_ins = true;
        Ok(self.library.0.replay.line("Please enter User PIN: ")?)
    }

    /// Loads the library at `path` and initializes it.
    pub(super) fn load(&mut self, path: &str) -> Step {
        let files = self.context.files();
        let entry = files.find(&self.context.resolve(path), &self.context.user);
        let problem = match entry.map(|entry| &entry.contents) {
            Ok(Contents::Program { name, .. }) if name == PKCS11_LIBRARY => None,
            Ok(_) => Some("invalid ELF header"),
            Err(_) => Some("cannot open shared object file: No such file or directory"),
        };
        if let Some(problem) = problem {
            self.print_error(&format!("sc_dlopen failed: {path}: {problem}"));
            self.context.reject(PROGRAM, Reason::NoModule);
            return Err(self.abort("Failed to load pkcs11 module"));
        }

        let config = self.read_config();
        if let Ok(config) = &config {
            self.logging = config.logging.clone();
        }
        let context = &*self.context;
        let read = |path: &str| context.read(path).ok().map(<[u8]>::to_vec);
        let result = config.and_then(|config| self.library.initialize(&config, read));
        self.call("C_Initialize", |_| result)
    }

    fn read_config(&self) -> dojo_pkcs11::Result<Config> {
        let custom_path = self.context.variable(config::PATH_VARIABLE);
        let path = custom_path.as_deref().filter(|path| !path.is_empty());
        let path = path.unwrap_or(config::PATH);
        let bytes = self.context.read(path).map_err(|_| {
            Code::GENERAL_ERROR.because(format!(
                "The configuration file {path} is missing or unreadable."
            ))
        })?;
        Config::parse(path, &String::from_utf8_lossy(bytes))
    }

    /// Calls a function in the library, and leaves it to the caller to handle a failure.
    pub(super) fn attempt<T>(
        &mut self,
        function: &str,
        action: impl FnOnce(&mut Library<LabHost>) -> dojo_pkcs11::Result<T>,
    ) -> Step<dojo_pkcs11::Result<T>> {
        self.library.0.log(&[Entry::invoked(function)]);
        let result = action(&mut self.library);
        if let Some(need) = self.library.0.need.take() {
            return Err(need.into());
        }
        if let Err(error) = &result {
            self.library.0.log(&Entry::failure(function, error));
        }
        Ok(result)
    }

    /// Calls a function in the library, and ends the command if it fails.
    pub(super) fn call<T>(
        &mut self,
        function: &str,
        action: impl FnOnce(&mut Library<LabHost>) -> dojo_pkcs11::Result<T>,
    ) -> Step<T> {
        self.attempt(function, action)?
            .map_err(|error| self.fail(function, &error))
    }

    fn fail(&mut self, function: &str, error: &Error) -> Stop<i32> {
        let stop = self.abort(&failure(function, error.code));
        let scheduled = lab_world(self.context.world).cluster.scheduled_failures();
        let console = &mut *self.context.console;
        let clue = if error.is_not_simulated {
            Clue::Underlying(Reason::NotSimulated)
        } else if self.library.0.clusters.scheduled_failures() < scheduled {
            Clue::InjectedFault
        } else {
            Clue::ReturnCode {
                code: error.code.to_string(),
                logged: error.explanation.clone(),
            }
        };
        console.report(ToolEvent::failed(PROGRAM, function, Reason::CallFailed).with_clues([clue]));
        if error.is_not_simulated {
            console.not_simulated(&error.explanation);
        }
        stop
    }

    /// Closes the library and applies this run's changes to the lab.
    pub(super) fn finish(mut self) {
        // This only closes connections, which can't fail on this host.
        _ = self.library.finalize();
        self.write_log();
        let host = self.library.0;
        let world = lab_world_mut(self.context.world);
        world.cluster = host.clusters;
        world.clock = host.clock;
        self.context.forward_output(host.console);
    }

    /// Appends to the log file. If that fails, the lines go to standard error instead.
    fn write_log(&mut self) {
        let process = FIRST_PROCESS.saturating_add(self.context.session);
        let text: String = mem::take(&mut self.library.0.log)
            .iter()
            .filter(|(_, entry)| entry.level <= self.logging.level)
            .map(|(at, entry)| entry.format(*at, process, 1))
            .collect();
        if text.is_empty() {
            return;
        }

        let now = self.library.0.clock;
        let is_written = self.logging.file.as_ref().is_some_and(|file| {
            let path = format!("{file}{}", now.format(self.logging.suffix_format));
            let existing = self.context.read(&path).unwrap_or_default();
            let contents = [existing, text.as_bytes()].concat();
            self.context.replace(&path, contents).is_ok()
        });
        if !is_written {
            self.context.print_error(&text);
        }
    }
}

pub(super) fn failure(function: &str, code: Code) -> String {
    format!(
        "PKCS11 function {function} failed: rv = {code} ({:#x})",
        code.0
    )
}

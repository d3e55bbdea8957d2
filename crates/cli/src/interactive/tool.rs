//! Runs CMU, CloudHSM CLI, KMU, or the AWS CLI as a standalone tool.
//!
//! There's no emulated shell, so scripts can drive the tool just like the real program. Separate
//! processes share a simulated environment if they use the same state file.

use std::{fs::File, rc::Rc, time::Duration};

use dojo_base::{clock::LabTime, console::Effect, crypto::keys::Hash, program::FileFailure};
use dojo_cluster::{assets::Certificates, aws_cli};
use dojo_lab::{FIRST_TERMINAL, Input, Lab};
use dojo_machine::Flavour;
use dojo_store::{
    client_directory::ClientDirectory,
    handle::WorldHandle,
    lab_clock::{LabClock, Pace, micros_elapsed, run_until_idle, unix_now},
    local_file::{self, LocalFile},
    settings::Settings,
};
use dojo_world::{Tool, World};

use super::{config_file::ConfigFile, tool_errors::Explainer, tool_log};
use crate::{
    args::environment,
    failure::Failure,
    terminal::{
        keyboard::{Keyboard, KeyboardInput, SignalFlag},
        screen::{Screen, Waiting},
    },
};

/// The error for piped input that isn't UTF-8. Such input is rejected because replacing the invalid
/// bytes could silently change a label or a path.
const NOT_UTF_8: &str =
    "A line on standard input isn't valid UTF-8, so it wasn't run. Convert the input to UTF-8.";

/// Runs a simulated tool directly, without the emulated shell, and returns its exit status.
pub(crate) fn run(tool: Tool, settings: Settings, args: &[String]) -> Result<i32, Failure> {
    let mut process = Process::new(tool, settings, args)?;
    let mut keyboard = Keyboard::open()?;
    process.signal = keyboard.signal_flag();
    let config = ConfigFile::read(tool, args, process.lab.world(), process.handle.directory());
    let effects = process.start(tool, args, config.as_ref())?;

    let outcome = run_until_exit(&mut process, &mut keyboard, effects);
    if outcome.is_err() {
        // The tool didn't exit normally, so interrupt it to close its HSM sessions.
        let _ = process.apply(process.clock.now(), Input::Interrupt);
    }
    match outcome {
        // In interactive mode, a tool exits with 0 even if a command failed. If a file was too
        // large to read and a script is driving the tool, exit with 1 so the script can detect it.
        Ok(0) if process.has_oversized_file && !keyboard.is_terminal() => Ok(1),
        outcome => outcome,
    }
}

fn run_until_exit(
    process: &mut Process,
    keyboard: &mut Keyboard,
    mut effects: Vec<Effect>,
) -> Result<i32, Failure> {
    let mut signal = None;
    loop {
        if let Some(message) = process.explainer.explain(&mut process.lab, &effects) {
            // The last effect is the exit.
            effects.insert(effects.len().saturating_sub(1), Effect::Notice(message));
        }
        let waiting = process.screen.print_effects(&effects, |_| {})?;
        let mut now = process.clock.now();
        let answer = match (signal.take(), waiting) {
            (_, Waiting::Exit(status)) => return Ok(status),
            (Some(signal), _) => Some(signal),
            (None, Waiting::Prompt(prompt)) => {
                let answer = keyboard.read_line(&mut process.screen, &prompt)?;
                now = process.clock.now();
                Some(answer)
            }
            (None, Waiting::Time(due)) => {
                let remaining = due.micros().saturating_sub(now.micros());
                now = now.max(due);
                keyboard
                    .take_signal()
                    .or_else(|| keyboard.sleep(process.clock.pace().real_duration(remaining)))
            }
        };

        let (input, exit_status) = match answer {
            None => (Input::Tick, None),
            Some(KeyboardInput::Line(line))
                if line.contains(char::REPLACEMENT_CHARACTER) && !keyboard.is_terminal() =>
            {
                return Err(Failure::Input(NOT_UTF_8.to_owned()));
            }
            Some(KeyboardInput::Line(line)) => (Input::Line(line), None),
            Some(KeyboardInput::EndOfInput) => (Input::EndOfInput, None),
            Some(KeyboardInput::Interrupt) => (Input::Interrupt, None),
            Some(KeyboardInput::Terminated(status)) => (Input::Interrupt, Some(status)),
        };
        let interrupted = matches!(input, Input::Interrupt);
        effects = process.apply(now, input)?;

        // Simulate the HSMs' response time by sleeping before the output is shown.
        signal = keyboard.sleep(process.real_time_elapsed());
        process.clock.set(process.lab.world().clock);

        if interrupted && keyboard.is_terminal() {
            // The terminal driver echoed `^C` without a newline.
            process.screen.print("\n")?;
        }
        if let Some(status) = exit_status {
            return Ok(status);
        }
    }
}

/// A running standalone tool, together with its lab and the state needed to drive it.
struct Process {
    tool: Tool,
    lab: Lab,
    handle: WorldHandle,
    clock: LabClock,
    /// How much simulated time the most recent input took.
    elapsed_micros: u64,
    screen: Screen,
    explainer: Explainer,
    signal: SignalFlag,
    /// Whether the tool has requested a file that's over the size limit.
    has_oversized_file: bool,
}

impl Process {
    fn new(tool: Tool, settings: Settings, args: &[String]) -> Result<Self, Failure> {
        let screen = Screen::new()
            .strict(settings.strict)
            .machine_readable(![Tool::Cmu, Tool::Kmu].contains(&tool));

        // CMU's first argument is its configuration file's path. Use that to guess the OS.
        let flavour = match args.first() {
            Some(path) if tool != Tool::Aws => guess_flavour(path),
            _ => Flavour::Linux,
        };
        let (mut handle, mut lab) = WorldHandle::open(settings, flavour)?;
        if tool == Tool::Aws && aws_cli::may_read_backups(args) {
            handle = handle.with_backup_contents();
        }
        if tool == Tool::Aws && aws_cli::may_read_old_records(args) {
            handle = handle.with_old_records();
        }
        lab.set_certificates(Rc::new(Certificates::built_in()));
        lab.set_real_time(unix_now());

        let clock = LabClock::new(lab.world().clock, handle.has_fixed_clock(), handle.pace());
        Ok(Self {
            tool,
            explainer: Explainer::new(&mut lab, handle.run_log()),
            lab,
            handle,
            clock,
            elapsed_micros: 0,
            screen,
            signal: SignalFlag::default(),
            has_oversized_file: false,
        })
    }

    /// Starts the tool and runs it until it prompts, waits, or exits. If the world is new, its HSMs
    /// are created at the IP addresses in `config`.
    fn start(
        &mut self,
        tool: Tool,
        args: &[String],
        config: Option<&ConfigFile>,
    ) -> Result<Vec<Effect>, Failure> {
        let hosts = config.map(ConfigFile::local_hosts).unwrap_or_default();
        let client = self.handle.client();
        let pace = self.handle.pace();
        self.handle.adopt_addresses(&mut self.lab, &hosts);

        let directory = self.handle.directory().cloned();
        let effects = self.handle.update(&mut self.lab, |lab| {
            let variables = environment::tool_variables(&lab.world().salt);
            let effects = lab.open_tool(FIRST_TERMINAL, client, tool, args, variables);
            run_in_lab(lab, effects, config, directory.as_ref(), pace)
        })?;
        let mut effects = self.serve_file_requests(effects, config)?;

        if let Some(config) = config {
            let world = self.lab.world();
            let has_failed = matches!(effects.last(), Some(Effect::Exit(1)));
            let mut explanation = None;
            if has_failed {
                explanation = config.explain(world);
            }
            // CMU starts even with an invalid CA certificate, so check the certificate even if
            // startup succeeded.
            if explanation.is_none() && (has_failed || tool == Tool::Cmu) {
                explanation = config.explain_trust_anchor(world, directory.as_ref());
            }
            if let Some(message) = explanation {
                // Insert the notice before the final prompt or exit.
                effects.insert(effects.len().saturating_sub(1), Effect::Notice(message));
            }
        }

        self.clock = LabClock::new(self.lab.world().clock, self.handle.has_fixed_clock(), pace);
        Ok(effects)
    }

    fn apply(&mut self, now: LabTime, input: Input) -> Result<Vec<Effect>, Failure> {
        self.elapsed_micros = 0;
        let effects = self.step(now, input)?;
        self.serve_file_requests(effects, None)
    }

    /// Applies one input while holding the state file's lock. Returns early if the tool requests a
    /// real file.
    fn step(&mut self, now: LabTime, input: Input) -> Result<Vec<Effect>, Failure> {
        let pace = self.clock.pace();
        let directory = self.handle.directory().cloned();
        let (effects, elapsed) = self.handle.update(&mut self.lab, |lab| {
            let before = lab.world().clock.max(now);
            let effects = lab.apply(now, FIRST_TERMINAL, input);
            let effects = run_in_lab(lab, effects, None, directory.as_ref(), pace);
            (effects, micros_elapsed(lab, before))
        })?;
        self.elapsed_micros += elapsed;
        Ok(effects)
    }

    /// Reads and writes the real files that the tool requests, until it prompts, waits, or exits.
    ///
    /// The state file isn't locked during file access, because opening a named pipe can block
    /// indefinitely. The configuration file might be a pipe too, and a pipe can't be read twice, so
    /// the first request for that file gets the contents already stored in `config`.
    fn serve_file_requests(
        &mut self,
        mut effects: Vec<Effect>,
        mut config: Option<&ConfigFile>,
    ) -> Result<Vec<Effect>, Failure> {
        loop {
            tool_log::write(&mut effects, self.handle.directory());
            let now = self.lab.world().clock;
            let response = match effects.pop() {
                Some(Effect::ReadFile(path)) => {
                    if let Some(config) = config.take_if(|config| config.path == path) {
                        config.file.bytes_or_emulated(self.lab.world(), &path)
                    } else {
                        self.read_local_file(&path, &mut effects)?
                            .bytes_or_emulated(self.lab.world(), &path)
                    }
                }
                Some(Effect::DigestFile { path, hash }) => {
                    let Some(digest) = self.digest(&path, hash) else {
                        // A signal interrupted hashing. Request an immediate wake-up so that the
                        // main loop regains control and handles the signal.
                        effects.push(Effect::WakeAt(now));
                        return Ok(effects);
                    };
                    digest
                }
                Some(Effect::WriteFile { path, bytes }) => local_file::write(&path, &bytes),
                other => {
                    effects.extend(other);
                    return Ok(effects);
                }
            };
            effects.extend(self.step(now, Input::File(response))?);
        }
    }

    /// Reads a real file. A file over the size limit is a fatal error for the AWS CLI. For other
    /// tools, a notice is added to `effects` instead.
    fn read_local_file(
        &mut self,
        path: &str,
        effects: &mut Vec<Effect>,
    ) -> Result<LocalFile, Failure> {
        let file = LocalFile::read(local_file::locate(path, self.handle.directory()).as_deref());
        if let Some(message) = file.size_error(path) {
            // The AWS CLI would otherwise report that the file doesn't exist.
            if self.tool == Tool::Aws {
                return Err(Failure::Input(message));
            }
            self.has_oversized_file = true;
            effects.push(Effect::Notice(message));
        }
        Ok(file)
    }

    /// Hashes the real file at `path`, or the simulated file if there's no real one. Returns `None`
    /// if a signal interrupts hashing.
    fn digest(&self, path: &str, hash: Hash) -> Option<Result<Vec<u8>, FileFailure>> {
        let Some(real_path) = local_file::locate(path, self.handle.directory()) else {
            let contents = LocalFile::Missing.bytes_or_emulated(self.lab.world(), path);
            return Some(contents.map(|bytes| hash.digest(&bytes)));
        };
        File::open(real_path)
            .and_then(|file| local_file::digest(file, hash, || self.signal.is_set()))
            .map_err(|_| FileFailure)
            .transpose()
    }

    /// Converts the most recent input's simulated duration to real time at the current pace.
    fn real_time_elapsed(&self) -> Duration {
        self.clock.pace().real_duration(self.elapsed_micros)
    }
}

/// Runs the tool until it prompts, waits, exits, or needs a real file. Reading a simulated file
/// can't block, so those requests are answered here without releasing the state file's lock.
/// `config` is the configuration file, if it has already been read.
fn run_in_lab(
    lab: &mut Lab,
    effects: Vec<Effect>,
    config: Option<&ConfigFile>,
    directory: Option<&ClientDirectory>,
    pace: Pace,
) -> Vec<Effect> {
    let is_in_lab = |path: &str, world: &World| match config {
        Some(config) if config.path == path => matches!(config.file, LocalFile::Missing),
        _ => local_file::is_in_lab(path, directory, world),
    };

    let mut effects = run_until_idle(lab, FIRST_TERMINAL, effects, pace);
    while let Some(Effect::ReadFile(path)) = effects.last()
        && is_in_lab(path, lab.world())
    {
        let file = LocalFile::Missing.bytes_or_emulated(lab.world(), path);
        effects.pop();
        let now = lab.world().clock;
        let new_effects = lab.apply(now, FIRST_TERMINAL, Input::File(file));
        effects.extend(run_until_idle(lab, FIRST_TERMINAL, new_effects, pace));
    }
    effects
}

fn guess_flavour(path: &str) -> Flavour {
    let has_drive = matches!(path.as_bytes(), [letter, b':', ..] if letter.is_ascii_alphabetic());
    if has_drive || path.contains('\\') {
        Flavour::Windows
    } else {
        Flavour::Linux
    }
}

#[cfg(test)]
mod tests {
    use std::{fs, path::PathBuf};

    use dojo_cluster::{assets, cloudhsm_cli::Config};
    use dojo_store::settings::WorldOptions;
    use dojo_world::ClientPaths;

    use super::*;

    /// Runs CloudHSM CLI's `user list` in a new world, with `file` as the real configuration file.
    /// Returns the output (including notices) and the `Process`.
    fn list_users(file: LocalFile, set_up: impl FnOnce(&mut Lab)) -> (String, Process) {
        let args = ["user", "list"].map(str::to_owned);
        let options = WorldOptions {
            seed: Some(1),
            ..WorldOptions::default()
        };
        let settings = Settings::new(options, None).unwrap();
        let mut process = Process::new(Tool::Cli, settings, &args).unwrap();
        set_up(&mut process.lab);

        let path = Flavour::Linux.cli_config().to_owned();
        let config = ConfigFile {
            tool: Tool::Cli,
            real_path: PathBuf::from(&path),
            path,
            file,
        };
        let effects = process.start(Tool::Cli, &args, Some(&config)).unwrap();
        let output = effects.into_iter().filter_map(|effect| match effect {
            Effect::Print(text) | Effect::PrintError(text) => Some(text.plain()),
            Effect::Notice(message) => Some(message),
            _ => None,
        });
        (output.collect(), process)
    }

    fn file(text: &str) -> LocalFile {
        LocalFile::Bytes(text.into())
    }

    #[test]
    fn new_world_uses_the_addresses_in_a_real_config_file() {
        for hosts in [&["192.0.2.7"][..], &["192.0.2.7", "192.0.2.8"]] {
            let config = Config::new("/opt/cloudhsm/etc/customerCA.crt", "", hosts).to_json();
            let (output, process) = list_users(file(&config), |_| {});
            assert!(output.contains("\"error_code\": 0"), "{output}");
            let nodes = process.lab.world().cluster.current().nodes();
            assert_eq!(
                nodes.iter().map(|node| &*node.eni_ip).collect::<Vec<_>>(),
                hosts
            );
        }
    }

    #[test]
    fn reads_the_trust_anchor_from_the_real_file_system() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("chainCA.crt");
        let path = path.to_str().unwrap();
        let config = Config::new(path, "", &["10.0.1.12"]).to_json();
        let bytes = |name| assets::installed(name).unwrap().as_bytes().to_vec();

        let missing = format!(
            "Could not read configuration-referenced file hsm_ca_file at location {path}: No such \
             file or directory\n"
        );
        let (output, _) = list_users(file(&config), |_| {});
        assert!(output.starts_with(&format!("{missing}{path} is missing")));

        fs::write(path, bytes(assets::CLIENT_CRT)).unwrap();
        let untrusted =
            format!("Failed to initialize hsm1 context\n{path} contains a certificate for ");
        let (output, _) = list_users(file(&config), |_| {});
        assert!(output.starts_with(&untrusted));

        fs::write(path, bytes(assets::CUSTOMER_CA)).unwrap();
        let (output, _) = list_users(file(&config), |_| {});
        assert!(output.contains("unactivated-admin"));
    }

    #[test]
    fn explains_an_invalid_unreadable_or_missing_config_file() {
        let path = Flavour::Linux.cli_config();
        let unreadable = format!("Could not read configuration file at location {path}\n");
        for text in ["servers: none", r#"{"servers": []}"#] {
            let (output, _) = list_users(file(text), |_| {});
            let expected = format!(
                "{unreadable}The file {path} on this computer isn't a valid configuration file: "
            );
            assert!(output.starts_with(&expected), "{text}: {output}");
        }

        let (output, _) = list_users(file(""), |_| {});
        assert!(output.contains(&format!("{path} is empty.")), "{output}");

        let as_installed = Config::new("", "", &["%%HSM_IP_ADDRESS%%"]).to_json();
        let (output, _) = list_users(file(&as_installed), |_| {});
        assert_eq!(
            output,
            "Config key hostname has invalid value %%HSM_IP_ADDRESS%%\n"
        );

        let denied = LocalFile::Unreadable(std::io::ErrorKind::PermissionDenied.into());
        let (output, _) = list_users(denied, |_| {});
        assert_eq!(
            output,
            format!("{unreadable}Can't read {path} on this computer: permission denied.")
        );

        let (output, _) = list_users(LocalFile::Missing, |lab| {
            let mut world = lab.world().clone();
            world
                .instance
                .files
                .remove(&Flavour::Linux.style().path(path))
                .unwrap();
            lab.set_world(world);
        });
        let not_found =
            format!("Can't find the configuration file {path} on this computer or in the lab.");
        assert_eq!(output, unreadable + &not_found);
    }

    #[test]
    fn recognizes_windows_paths() {
        for path in [r"C:\ProgramData\x.cfg", "c:/x", r"..\x.cfg"] {
            assert_eq!(guess_flavour(path), Flavour::Windows, "{path}");
        }
        for path in ["", "/opt/x.cfg", "x.cfg", "é:"] {
            assert_eq!(guess_flavour(path), Flavour::Linux, "{path}");
        }
    }
}

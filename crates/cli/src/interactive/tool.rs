//! A tool that asks for commands, without a host shell, as scripts for the real one expect it.
//!
//! With a state file separate processes share a world. Notices of the simulator go to standard error.

use std::{fs::File, rc::Rc, time::Duration};

use dojo_base::{clock::LabTime, crypto::keys::Hash, program::FileFailure};
use dojo_cluster::{assets::Certificates, aws_cli};
use dojo_lab::{
    host::{Flavour, Tool, World},
    lab::{Effect, FIRST_TERMINAL, Input, Lab},
};

use super::{config_file::ConfigFile, local_file, local_file::LocalFile};
use crate::{
    args::environment,
    failure::Failure,
    terminal::{
        keyboard::{Keyboard, KeyboardInput, SignalFlag},
        screen::{Screen, Waiting},
    },
    world::{
        client_folder::ClientFolder,
        handle::WorldHandle,
        lab_clock::{LabClock, Pace, micros_elapsed, run_until_idle, unix_now},
        settings::Settings,
    },
};

/// Invalid bytes are replaced when a line is decoded, so a label or a path in it would no longer be the one meant.
const NOT_UTF_8: &str =
    "A line on standard input isn't valid UTF-8, so it wasn't run. Convert the input to UTF-8.";

/// Runs a tool with its arguments and returns its exit status.
pub(crate) fn run(tool: Tool, settings: Settings, args: &[String]) -> Result<i32, Failure> {
    let mut process = Process::new(tool, settings, args)?;
    let mut keyboard = Keyboard::open()?;
    process.signal = keyboard.signal_flag();
    let config = ConfigFile::read(tool, args, process.lab.world(), process.handle.folder());
    let effects = process.start(tool, args, config.as_ref())?;
    let outcome = run_until_exit(&mut process, &mut keyboard, effects);
    if outcome.is_err() {
        // The user has gone, or the run ends at what is not simulated: close the open sessions of the tool.
        let _ = process.apply(process.clock.now(), Input::Interrupt);
    }
    match outcome {
        // An interactive tool exits with 0 even if a command failed, which would hide the lost input from a script.
        Ok(0) if process.has_oversized_file && !keyboard.is_terminal() => Ok(1),
        outcome => outcome,
    }
}

/// Prints effects and passes answers on until the tool has ended.
fn run_until_exit(
    process: &mut Process,
    keyboard: &mut Keyboard,
    mut effects: Vec<Effect>,
) -> Result<i32, Failure> {
    let mut signal = None;
    loop {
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
                let left = due.micros().saturating_sub(now.micros());
                now = now.max(due);
                keyboard
                    .take_signal()
                    .or_else(|| keyboard.sleep(process.clock.pace().real_duration(left)))
            }
        };
        let (input, status) = match answer {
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
        // The time that the servers have taken passes before their answers are shown.
        signal = keyboard.sleep(process.real_time_passed());
        process.clock.set(process.lab.world().clock);
        if interrupted && keyboard.is_terminal() {
            // The terminal driver has printed ^C without a line ending.
            process.screen.print("\n")?;
        }
        if let Some(status) = status {
            return Ok(status);
        }
    }
}

/// The tool with its world, which other processes may share.
struct Process {
    tool: Tool,
    lab: Lab,
    handle: WorldHandle,
    clock: LabClock,
    /// Lab time that the last input has taken.
    passed: u64,
    screen: Screen,
    signal: SignalFlag,
    /// The tool asked for a file that's over the size limit.
    has_oversized_file: bool,
}

impl Process {
    fn new(tool: Tool, settings: Settings, args: &[String]) -> Result<Self, Failure> {
        let screen = Screen::new()
            .strict(settings.strict)
            .machine_readable(![Tool::Cmu, Tool::Kmu].contains(&tool));
        let config = args
            .first()
            .filter(|_| tool != Tool::Aws)
            .map_or("", String::as_str);
        let (mut handle, mut lab) = WorldHandle::open(settings, flavour_of(config))?;
        if tool == Tool::Aws && aws_cli::may_read_backups(args) {
            handle = handle.with_backup_contents();
        }
        lab.set_certificates(Rc::new(Certificates::built_in()));
        lab.set_real_time(unix_now());
        let clock = LabClock::new(lab.world().clock, handle.has_fixed_clock(), handle.pace());
        Ok(Self {
            tool,
            lab,
            handle,
            clock,
            passed: 0,
            screen,
            signal: SignalFlag::default(),
            has_oversized_file: false,
        })
    }

    /// Starts the tool, in the shared world if there is one. A new world takes the addresses of the configuration.
    fn start(
        &mut self,
        tool: Tool,
        args: &[String],
        config: Option<&ConfigFile>,
    ) -> Result<Vec<Effect>, Failure> {
        let hosts = config.map(ConfigFile::local_hosts).unwrap_or_default();
        let (client, pace) = (self.handle.client(), self.handle.pace());
        self.handle.adopt_addresses(&mut self.lab, &hosts);
        let folder = self.handle.folder().cloned();
        let effects = self.handle.update(&mut self.lab, |lab| {
            let variables = environment::tool_variables(&lab.world().salt);
            let effects = lab.open_tool(FIRST_TERMINAL, client, tool, args, variables);
            Ok(run_in_lab(lab, effects, config, folder.as_ref(), pace))
        })?;
        let mut effects = self.serve_file_requests(effects, config)?;
        // CMU starts without a certificate, too.
        let (has_failed, world) = (
            matches!(effects.last(), Some(Effect::Exit(1))),
            self.lab.world(),
        );
        let cause = config
            .filter(|_| has_failed)
            .and_then(|config| config.explain(world));
        let certificate = config.filter(|_| has_failed || tool == Tool::Cmu);
        if let Some(words) =
            cause.or_else(|| certificate?.explain_trust_anchor(world, folder.as_ref()))
        {
            effects.insert(effects.len().saturating_sub(1), Effect::Notice(words));
        }
        self.clock = LabClock::new(self.lab.world().clock, self.handle.has_fixed_clock(), pace);
        Ok(effects)
    }

    fn apply(&mut self, now: LabTime, input: Input) -> Result<Vec<Effect>, Failure> {
        self.passed = 0;
        let effects = self.step(now, input)?;
        self.serve_file_requests(effects, None)
    }

    /// Runs the tool to its next prompt, or to the next file of this machine.
    fn step(&mut self, now: LabTime, input: Input) -> Result<Vec<Effect>, Failure> {
        let (pace, folder) = (self.clock.pace(), self.handle.folder().cloned());
        let (effects, passed) = self.handle.update(&mut self.lab, |lab| {
            let before = lab.world().clock.max(now);
            let effects = lab.apply(now, FIRST_TERMINAL, input);
            let effects = run_in_lab(lab, effects, None, folder.as_ref(), pace);
            Ok((effects, micros_elapsed(lab, before)))
        })?;
        self.passed += passed;
        Ok(effects)
    }

    /// Runs the tool to its next prompt. Reads and writes the files of this machine that it asks for, while the
    /// world is not locked: a file may be a pipe whose other end nobody has opened. The configuration may be one, too.
    /// It can be read only once, so the first request for its path gets the bytes of `config`.
    fn serve_file_requests(
        &mut self,
        mut effects: Vec<Effect>,
        mut config: Option<&ConfigFile>,
    ) -> Result<Vec<Effect>, Failure> {
        loop {
            let now = self.lab.world().clock;
            let file = match effects.pop() {
                Some(Effect::ReadFile(path)) => {
                    match config.take_if(|config| config.path == path) {
                        Some(config) => config.file.or_in_lab(self.lab.world(), &path),
                        None => {
                            let file = LocalFile::read(
                                local_file::locate(&path, self.handle.folder()).as_deref(),
                            );
                            if let Some(message) = file.size_error(&path) {
                                // The AWS CLI would go on to say that the file doesn't exist.
                                if self.tool == Tool::Aws {
                                    return Err(Failure::Input(message));
                                }
                                self.has_oversized_file = true;
                                effects.push(Effect::Notice(message));
                            }
                            file.or_in_lab(self.lab.world(), &path)
                        }
                    }
                }
                Some(Effect::DigestFile { path, hash }) => {
                    let Some(digest) = self.digest(&path, hash) else {
                        // Return to the main loop, which handles the signal.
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
            effects.extend(self.step(now, Input::File(file))?);
        }
    }

    /// Hashes a real file, or the lab's file if there's no real one. Returns `None` if a signal arrives first.
    fn digest(&self, path: &str, hash: Hash) -> Option<Result<Vec<u8>, FileFailure>> {
        let Some(found) = local_file::locate(path, self.handle.folder()) else {
            return Some(
                LocalFile::Missing
                    .or_in_lab(self.lab.world(), path)
                    .map(|bytes| hash.digest(&bytes)),
            );
        };
        let digest = File::open(found)
            .and_then(|file| local_file::digest(file, hash, || self.signal.is_set()));
        digest.map_err(|_| FileFailure).transpose()
    }

    /// Returns the real time of the lab time that the last input has taken.
    fn real_time_passed(&self) -> Duration {
        self.clock.pace().real_duration(self.passed)
    }
}

/// Runs the tool to its next prompt, or to the next file that this machine has. Any other file is the lab's own. The
/// configuration has been read already.
fn run_in_lab(
    lab: &mut Lab,
    effects: Vec<Effect>,
    config: Option<&ConfigFile>,
    folder: Option<&ClientFolder>,
    pace: Pace,
) -> Vec<Effect> {
    let is_in_lab = |path: &str, world: &World| match config.filter(|config| config.path == path) {
        Some(config) => matches!(config.file, LocalFile::Missing),
        None => local_file::is_in_lab(path, folder, world),
    };
    let mut effects = run_until_idle(lab, FIRST_TERMINAL, effects, pace);
    while let Some(Effect::ReadFile(path)) = effects.last()
        && is_in_lab(path, lab.world())
    {
        let file = LocalFile::Missing.or_in_lab(lab.world(), path);
        effects.pop();
        let now = lab.world().clock;
        let more = lab.apply(now, FIRST_TERMINAL, Input::File(file));
        effects.extend(run_until_idle(lab, FIRST_TERMINAL, more, pace));
    }
    effects
}

/// Returns Windows for a path with a drive or a backslash.
fn flavour_of(path: &str) -> Flavour {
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
    use dojo_lab::host::ClientPaths;

    use super::*;
    use crate::args::options::WorldOptions;

    /// Runs `user list` of CloudHSM CLI with this file as its configuration on this machine, in a new world that
    /// `change` has changed. Returns what was printed, with notices, and the process.
    fn list_users(file: LocalFile, change: impl FnOnce(&mut Lab)) -> (String, Process) {
        let args = ["user", "list"].map(str::to_owned);
        let settings = Settings::new(
            WorldOptions {
                seed: Some(1),
                ..WorldOptions::default()
            },
            None,
        )
        .unwrap();
        let mut process = Process::new(Tool::Cli, settings, &args).unwrap();
        change(&mut process.lab);
        let path = Flavour::Linux.cli_config().to_owned();
        let config = ConfigFile {
            tool: Tool::Cli,
            found: PathBuf::from(&path),
            path,
            file,
        };
        let effects = process.start(Tool::Cli, &args, Some(&config)).unwrap();
        let shown = effects.into_iter().filter_map(|effect| match effect {
            Effect::Print(text) | Effect::PrintError(text) => Some(text.plain()),
            Effect::Notice(words) => Some(words),
            _ => None,
        });
        (shown.collect(), process)
    }

    fn file(text: &str) -> LocalFile {
        LocalFile::Bytes(text.into())
    }

    #[test]
    fn a_configuration_of_this_machine_gives_a_new_world_its_addresses() {
        for hosts in [&["192.0.2.7"][..], &["192.0.2.7", "192.0.2.8"]] {
            let config = Config::new("/opt/cloudhsm/etc/customerCA.crt", "", hosts).text();
            let (shown, process) = list_users(file(&config), |_| {});
            assert!(shown.contains("\"error_code\": 0"), "{shown}");
            let nodes = process.lab.world().cluster.nodes();
            assert_eq!(
                nodes.iter().map(|node| &*node.eni_ip).collect::<Vec<_>>(),
                hosts
            );
        }
    }

    #[test]
    fn a_trust_anchor_of_this_machine_is_read_there() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("chainCA.crt");
        let path = path.to_str().unwrap();
        let config = Config::new(path, "", &["10.0.1.12"]).text();
        let bytes = |name| assets::installed(name).unwrap().as_bytes().to_vec();
        let missing = format!(
            "Could not read configuration-referenced file hsm_ca_file at location {path}: No such file or directory\n"
        );
        assert!(
            list_users(file(&config), |_| {})
                .0
                .starts_with(&format!("{missing}{path} is missing"))
        );
        fs::write(path, bytes(assets::CLIENT_CRT)).unwrap();
        let foreign =
            format!("Failed to initialize hsm1 context\n{path} contains a certificate for ");
        assert!(list_users(file(&config), |_| {}).0.starts_with(&foreign));
        fs::write(path, bytes(assets::CUSTOMER_CA)).unwrap();
        assert!(
            list_users(file(&config), |_| {})
                .0
                .contains("unactivated-admin")
        );
    }

    #[test]
    fn a_configuration_that_is_broken_foreign_or_missing_is_explained() {
        let path = Flavour::Linux.cli_config();
        let unreadable = format!("Could not read configuration file at location {path}\n");
        for text in ["servers: none", r#"{"servers": []}"#] {
            let (shown, _) = list_users(file(text), |_| {});
            let why = format!(
                "{unreadable}The file {path} on this computer isn't a valid configuration file: "
            );
            assert!(shown.starts_with(&why), "{text}: {shown}");
        }
        let (shown, _) = list_users(file(""), |_| {});
        assert!(shown.contains(&format!("{path} is empty.")), "{shown}");
        let as_installed = Config::new("", "", &["%%HSM_IP_ADDRESS%%"]).text();
        let (shown, _) = list_users(file(&as_installed), |_| {});
        assert_eq!(
            shown,
            "Config key hostname has invalid value %%HSM_IP_ADDRESS%%\n"
        );
        let denied = LocalFile::Unreadable(std::io::ErrorKind::PermissionDenied.into());
        let (shown, _) = list_users(denied, |_| {});
        assert_eq!(
            shown,
            format!("{unreadable}Can't read {path} on this computer: permission denied.")
        );
        let (shown, _) = list_users(LocalFile::Missing, |lab| {
            let mut world = lab.world().clone();
            world
                .instance
                .files
                .remove(&Flavour::Linux.style().path(path))
                .unwrap();
            lab.set_world(world);
        });
        let nowhere =
            format!("Can't find the configuration file {path} on this computer or in the lab.");
        assert_eq!(shown, unreadable + &nowhere);
    }

    #[test]
    fn windows_paths_are_recognised() {
        for path in [r"C:\ProgramData\x.cfg", "c:/x", r"..\x.cfg"] {
            assert_eq!(flavour_of(path), Flavour::Windows, "{path}");
        }
        for path in ["", "/opt/x.cfg", "x.cfg", "é:"] {
            assert_eq!(flavour_of(path), Flavour::Linux, "{path}");
        }
    }
}

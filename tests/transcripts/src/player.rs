//! Replays a transcript's input, and writes a new transcript with the tool's actual output.
//!
//! A transcript is a copy of the screen, and whatever follows a prompt is typed as input. The first
//! line cites the reference. Other lines that start with `#` are directives:
//!
//! - `world`, `host`, and `hsm` choose the preset, the operating system, and each HSM's users.
//! - `hidden` supplies the input for a password prompt, and `press` presses a key such as `^D`.
//! - `fault`, `file`, `text`, and `elsewhere` change the world mid-session (see [`Player`]).
//! - `compare: page` allows the output to have extra result lines that the AWS documentation omits
//!   (`docs/reference/cmu.md` §1.2). It's only for published transcripts.

use std::collections::VecDeque;

use dojo_base::console::PromptKind;
use dojo_cluster::{
    cloud::Fault,
    hsm::{Client, CloseReason, Operation, SessionHandle},
    hsm_text::parse_user_type,
    secret::Secret,
};
use dojo_lab::Start;
use dojo_machine::{Flavour, MachineId};
use dojo_world::{Preset, World};

use crate::support::{
    Terminal, read_instance_file,
    world_builder::{TestUser, WorldBuilder},
};

/// The client ID used for logins made by the `elsewhere` directive.
const ELSEWHERE: Client = Client(77);

/// Types a transcript's input and carries out its directives.
struct Player {
    terminal: Terminal,
    /// The new transcript, up to the text that's still on `terminal`'s screen.
    transcript: String,
    /// Input for upcoming password prompts, in order.
    hidden: VecDeque<String>,
    /// A key to press at the next prompt instead of typing a line.
    key: Option<String>,
    /// The sessions that another client ([`ELSEWHERE`]) has open, as `(HSM IP address, handle)`.
    other_sessions: Vec<(String, SessionHandle)>,
}

/// Returns `transcript` with the tool's actual output in place of the expected output.
pub(crate) fn replay(transcript: &str) -> String {
    let mut player = Player::new(transcript);
    let mut lines = transcript.lines().peekable();
    player.copy_line(
        lines
            .next()
            .expect("the first line should cite the reference"),
    );
    while let Some(line) = lines.next() {
        if let Some(directive) = line.strip_prefix('#') {
            player.copy_line(line);
            player.apply_directive(directive);
        } else if is_shell_command(line) {
            player.copy_line(line);
            player.start_tool(line);
        } else {
            player.type_if_prompted(line, lines.peek().is_none());
        }
    }
    player.finish()
}

/// Returns the values of every `key` directive in `transcript`.
pub(crate) fn directives<'a>(transcript: &'a str, key: &str) -> impl Iterator<Item = &'a str> {
    let prefix = format!("# {key}: ");
    transcript
        .lines()
        .filter_map(move |line| line.strip_prefix(&prefix))
}

/// Returns the lines that the tool displays, without the directives and shell commands.
pub(crate) fn tool_lines(transcript: &str) -> impl Iterator<Item = &str> {
    transcript
        .lines()
        .filter(|line| !line.starts_with('#') && !is_shell_command(line))
}

impl Player {
    /// Sets up the lab and, unless `transcript` begins with a shell command, starts CMU.
    fn new(transcript: &str) -> Self {
        let flavour = if directives(transcript, "host").next() == Some("windows") {
            Flavour::Windows
        } else {
            Flavour::Linux
        };
        let preset = directives(transcript, "world")
            .next()
            .map_or(Preset::Single, |id| Preset::find(id).expect(id));
        let mut terminal = Terminal::new(Start::sandbox(preset, flavour, 1));

        let hsms: Vec<_> = directives(transcript, "hsm").map(parse_hsm).collect();
        if !hsms.is_empty() {
            terminal
                .lab
                .set_world(WorldBuilder::hsms(flavour, &hsms).world());
        }

        terminal.screen.clear();
        let first = transcript.lines().find(|line| !line.starts_with('#'));
        if !first.is_some_and(is_shell_command) {
            terminal.start_cmu(flavour);
        }

        Self {
            terminal,
            transcript: String::new(),
            hidden: VecDeque::new(),
            key: None,
            other_sessions: Vec::new(),
        }
    }

    /// Adds `line` to the new transcript, between the output so far and the current prompt.
    fn copy_line(&mut self, line: &str) {
        let screen = &mut self.terminal.screen;
        let prompt_start = screen.rfind('\n').map_or(0, |index| index + 1);
        self.transcript.extend(screen.drain(..prompt_start));
        self.transcript.extend([line, "\n"]);
    }

    fn apply_directive(&mut self, directive: &str) {
        let Some((key, value)) = directive.trim_start().split_once(": ") else {
            return;
        };
        match key {
            "hidden" => self.hidden.push_back(value.to_owned()),
            "press" => self.key = Some(value.to_owned()),
            "fault" => self.set_fault(value),
            "file" => self.put_certificate(value),
            "text" => self.put_text(value),
            "elsewhere" => self.log_in_or_out_elsewhere(value),
            "world" | "host" | "hsm" | "compare" => {}
            _ => panic!("unknown directive {key:?}"),
        }
    }

    /// Runs the shell command `line` if it launches CMU or CloudHSM CLI, and skips it otherwise.
    fn start_tool(&mut self, line: &str) {
        let typed = line.trim_start_matches("$ ");
        let typed = typed
            .split_once('>')
            .map_or(typed, |(_, typed)| typed)
            .trim_start();
        let program = typed.split(' ').next().unwrap();
        if ["cloudhsm_mgmt_util", "cloudhsm-cli"]
            .iter()
            .any(|tool| program.contains(tool))
        {
            self.terminal.screen.clear();
            self.terminal.play(&[typed]);
            self.terminal.screen = self.terminal.screen.split_once('\n').unwrap().1.to_owned();
        }
    }

    /// If `line` starts with the current prompt, types the text after the prompt. `last` is `true`
    /// for the transcript's final line, where a bare prompt is left unanswered.
    fn type_if_prompted(&mut self, line: &str, last: bool) {
        let prompt = self.terminal.prompt();
        if prompt.is_empty() {
            return;
        }
        let Some(typed) = line
            .strip_prefix(&*prompt)
            .or_else(|| line.strip_prefix(prompt.trim_end()))
        else {
            return;
        };

        match self.key.take() {
            Some(key) => self.terminal.play(&[key]),
            None if last && typed.is_empty() => {}
            None => self.terminal.play(&[typed]),
        }
        while self.terminal.prompt_kind() == Some(PromptKind::Hidden)
            && let Some(password) = self.hidden.pop_front()
        {
            self.terminal.play(&[password]);
        }
    }

    /// Handles the `fault: <IP address> <fault>` directive, which injects a fault into an HSM.
    fn set_fault(&mut self, value: &str) {
        let (address, fault) = value.split_once(' ').unwrap();
        let fault = Fault::parse(fault).expect(value);
        assert!(
            self.with_world(|world| world.cluster.current_mut().set_fault(address, fault)),
            "{address}"
        );
    }

    /// Handles `file: <path> missing|right|foreign`, which deletes the trust anchor, restores it,
    /// or replaces it with an unrelated certificate.
    fn put_certificate(&mut self, value: &str) {
        let (path, state) = value.rsplit_once(' ').unwrap();
        let world = Preset::Single.world(Flavour::Linux, 1);
        let read =
            |path: &str| String::from_utf8(read_instance_file(&world, path).unwrap()).unwrap();
        let text = match state {
            "missing" => None,
            "right" => Some(read("/opt/cloudhsm/etc/customerCA.crt")),
            "foreign" => Some(read("/opt/cloudhsm/etc/client.crt")),
            _ => panic!("{value}"),
        };
        self.with_world(|world| world.put_file(MachineId::Instance, path, text))
            .unwrap();
    }

    /// Handles `text: <path> <text>`, which overwrites a file. The path can't contain spaces, and
    /// `\n` in the text stands for a line break.
    fn put_text(&mut self, value: &str) {
        let (path, text) = value.split_once(' ').unwrap();
        let text = text.replace("\\n", "\n");
        self.with_world(|world| world.put_file(MachineId::Instance, path, Some(text)))
            .unwrap();
    }

    /// Handles `elsewhere: <type> <name> <password>`, which logs a user in to every HSM from
    /// another client, and `elsewhere: nobody`, which closes those sessions.
    fn log_in_or_out_elsewhere(&mut self, value: &str) {
        let at = self.terminal.lab.world().clock;
        let salt = self.terminal.lab.world().salt.clone();
        let mut sessions = std::mem::take(&mut self.other_sessions);
        self.with_world(|World { cluster, .. }| {
            let addresses: Vec<_> = cluster
                .current()
                .nodes()
                .iter()
                .map(|node| node.eni_ip.clone())
                .collect();
            match value.split(' ').collect::<Vec<_>>()[..] {
                ["nobody"] => {
                    for (ip, handle) in sessions.drain(..) {
                        cluster
                            .current_mut()
                            .perform(&ip, at, handle, &Operation::Close(CloseReason::Quit))
                            .unwrap();
                    }
                }
                [user_type, name, password] => {
                    for ip in addresses {
                        let handle = cluster.current_mut().open_session(&ip, ELSEWHERE).unwrap();
                        cluster
                            .current_mut()
                            .perform(&ip, at, handle, &Operation::Encrypt)
                            .unwrap();
                        let login = Operation::Login {
                            user_type: parse_user_type(user_type).unwrap(),
                            name,
                            password: &Secret::new(&salt, password),
                            second_factor: None,
                        };
                        cluster
                            .current_mut()
                            .perform(&ip, at, handle, &login)
                            .unwrap();
                        sessions.push((ip, handle));
                    }
                }
                _ => panic!("{value}"),
            }
        });
        self.other_sessions = sessions;
    }

    fn with_world<T>(&mut self, edit: impl FnOnce(&mut World) -> T) -> T {
        let mut world = self.terminal.lab.world().clone();
        let outcome = edit(&mut world);
        self.terminal.lab.set_world(world);
        outcome
    }

    /// Returns the new transcript, without the shell's prompt if the tool has exited.
    fn finish(self) -> String {
        let mut screen = self.terminal.screen.as_str();
        if self.terminal.lab.session(1).unwrap().program() == "shell" {
            screen = screen
                .strip_suffix(&self.terminal.prompt())
                .unwrap()
                .trim_end();
        }
        format!("{}{screen}\n", self.transcript)
    }
}

/// Parses an `hsm` directive, such as `10.0.0.1 PCO admin co12345 key, AU app_user`, into an IP
/// address and users. A trailing `key` gives that user a quorum key.
fn parse_hsm(text: &str) -> (&str, Vec<TestUser<'_>>) {
    let (address, users) = text.split_once(' ').unwrap();
    let users = users
        .split(", ")
        .map(|words| match words.split(' ').collect::<Vec<_>>()[..] {
            ["AU", "app_user"] => TestUser::app_user(),
            [user_type, name, password] => TestUser::new(user_type, name, password),
            [user_type, name, password, "key"] => TestUser {
                quorum_key: true,
                ..TestUser::new(user_type, name, password)
            },
            _ => panic!("{words}"),
        });
    (address, users.collect())
}

fn is_shell_command(line: &str) -> bool {
    line.starts_with("$ ") || line.starts_with(r"C:\Program Files")
}

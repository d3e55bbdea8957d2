//! Replays each transcript in `tests/transcripts` and checks that the tool's output matches.
//!
//! A transcript is a copy of the screen, and whatever follows a prompt is typed as input. The first
//! line cites the reference. Other lines that start with `#` are directives:
//!
//! - `world`, `host`, and `hsm` choose the preset, the operating system, and each HSM's users.
//! - `hidden` supplies the input for a password prompt, and `press` presses a key such as `^D`.
//! - `fault`, `file`, `text`, and `elsewhere` change the world mid-session (see [`Player`]).
//! - `compare: page` allows the output to have extra result lines that the AWS documentation omits
//!   (`docs/reference/cmu.md` §1.2). Without it, the output must match exactly.

use std::{
    fs,
    path::{Path, PathBuf},
};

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

struct Transcript {
    name: String,
    /// The transcript's first line, which cites its source in the reference docs.
    title: String,
    lines: Vec<String>,
}

/// Types a transcript's input and carries out its directives.
struct Player {
    terminal: Terminal,
    /// Input for upcoming password prompts, in order.
    hidden: Vec<String>,
    /// A key to press at the next prompt instead of typing a line.
    key: Option<String>,
    /// The sessions that another client ([`ELSEWHERE`]) has open, as `(HSM IP address, handle)`.
    other_sessions: Vec<(String, SessionHandle)>,
}

impl Transcript {
    fn all() -> Vec<Self> {
        let directory = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/transcripts");
        let mut files: Vec<_> = fs::read_dir(directory)
            .unwrap()
            .map(|entry| entry.unwrap().path())
            .collect();
        files.sort();
        files.iter().map(|path| Self::read(path)).collect()
    }

    fn read(path: &Path) -> Self {
        let text = fs::read_to_string(path).unwrap();
        let (title, transcript) = text.split_once('\n').unwrap();
        Self {
            name: path.file_stem().unwrap().to_string_lossy().into_owned(),
            title: title.to_owned(),
            lines: transcript.lines().map(str::to_owned).collect(),
        }
    }

    fn directives(&self) -> impl Iterator<Item = (&str, &str)> {
        self.lines
            .iter()
            .filter_map(|line| line.strip_prefix("# ")?.split_once(": "))
    }

    fn directive(&self, key: &str) -> Option<&str> {
        self.directives()
            .find(|(name, _)| *name == key)
            .map(|(_, value)| value)
    }

    /// Sets up the lab and, unless the transcript begins with a shell command, starts CMU.
    fn set_up(&self) -> Player {
        let flavour = if self.directive("host") == Some("windows") {
            Flavour::Windows
        } else {
            Flavour::Linux
        };
        let preset = self
            .directive("world")
            .map_or(Preset::Single, |id| Preset::find(id).expect(id));
        let mut terminal = Terminal::new(Start::sandbox(preset, flavour, 1));

        let hsms: Vec<_> = self
            .directives()
            .filter(|(key, _)| *key == "hsm")
            .map(|(_, value)| parse_hsm(value))
            .collect();
        if !hsms.is_empty() {
            terminal
                .lab
                .set_world(WorldBuilder::hsms(flavour, &hsms).world());
        }

        terminal.screen.clear();
        let first = self
            .lines
            .iter()
            .find(|line| !line.starts_with('#'))
            .unwrap();
        if !is_shell_command(first) {
            terminal.start_cmu(flavour);
        }

        Player {
            terminal,
            hidden: Vec::new(),
            key: None,
            other_sessions: Vec::new(),
        }
    }

    /// Replays the transcript and returns the expected and actual screens, both without shell
    /// commands.
    fn play(&self) -> (String, String) {
        let mut player = self.set_up();
        let mut expected = String::new();
        let last = self.lines.len() - 1;
        for (index, line) in self.lines.iter().enumerate() {
            if let Some(directive) = line.strip_prefix('#') {
                player.apply_directive(directive);
            } else if is_shell_command(line) {
                player.start_tool(line);
            } else {
                expected += line;
                expected += "\n";
                player.type_if_prompted(line, index == last);
            }
        }
        expected.pop();
        (expected, player.into_screen())
    }
}

impl Player {
    fn apply_directive(&mut self, directive: &str) {
        let Some((key, value)) = directive.trim_start().split_once(": ") else {
            return;
        };
        match key {
            "hidden" => self.hidden.push(value.to_owned()),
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

        let typed = match (self.key.take(), self.terminal.prompt_kind()) {
            (Some(key), _) => key,
            (None, Some(PromptKind::Hidden)) => self.hidden.remove(0),
            (None, _) if last && typed.is_empty() => return,
            (None, _) => typed.to_owned(),
        };
        self.terminal.play(&[&typed]);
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

    /// Returns the screen, minus the trailing shell prompt if the tool has exited.
    fn into_screen(self) -> String {
        if self.terminal.lab.session(1).unwrap().program() != "shell" {
            return self.terminal.screen;
        }
        let prompt = self.terminal.prompt();
        let screen = self.terminal.screen.strip_suffix(&prompt).unwrap();
        screen.trim_end().to_owned()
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

/// Returns `true` for a result line that the real CMU prints but the AWS documentation omits
/// (`docs/reference/cmu.md` §1.2).
fn is_undocumented_result(line: &str) -> bool {
    let commands = ["createUser", "changePswd", "setMValue"];
    line.starts_with("E2E enabled on server ")
        || commands
            .iter()
            .any(|command| line.starts_with(&format!("{command} success on server ")))
}

/// Returns `true` if `line` is part of CMU's connection banner, which the AWS documentation omits.
fn is_startup_line(line: &str) -> bool {
    let prefixes = [
        "Connecting to ",
        "depending on the server(s) load",
        "Connected to server ",
    ];
    line.is_empty() || prefixes.iter().any(|prefix| line.starts_with(prefix))
}

/// Compares `actual` output with `page`, a session copied from the AWS documentation.
///
/// Every line of the page must appear in order, with nothing in between except lines that the
/// documentation is known to omit. Output after the page's last line is ignored. The error
/// describes the first mismatch.
pub(super) fn compare_with_page(page: &str, actual: &str) -> Result<(), String> {
    let mut actual = actual.lines();
    let mut seen_prompt = false;
    for line in page.lines() {
        // The page doesn't show the space at the end of a prompt.
        let is_match = |next: &str| {
            next == line || (line.ends_with(':') && next.strip_suffix(' ') == Some(line))
        };
        let can_skip =
            |next: &str| is_undocumented_result(next) || (!seen_prompt && is_startup_line(next));
        match actual.find(|next| is_match(next) || !can_skip(next)) {
            Some(next) if is_match(next) => seen_prompt |= line.contains('>'),
            next => return Err(format!("expected {line:?}, found {next:?}")),
        }
    }
    Ok(())
}

#[test]
fn every_transcript_matches_the_actual_output() {
    let mut failures = Vec::new();
    for transcript in Transcript::all() {
        let (expected, actual) = transcript.play();
        let outcome = if transcript.directive("compare") == Some("page") {
            compare_with_page(&expected, &actual)
        } else if expected == actual {
            Ok(())
        } else {
            Err(first_difference(&expected, &actual))
        };
        if let Err(mismatch) = outcome {
            failures.push(format!(
                "{}: {mismatch}\nactual output:\n{actual}\n",
                transcript.name
            ));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn first_difference(expected: &str, actual: &str) -> String {
    let mut expected = expected.split('\n');
    let mut actual = actual.split('\n');
    for number in 1.. {
        let left = expected.next();
        let right = actual.next();
        if left != right {
            return format!("line {number}: expected {left:?}, found {right:?}");
        }
    }
    String::new()
}

#[test]
fn every_transcript_cites_the_reference() {
    let references = [
        "cloudhsm-cli",
        "cmu",
        "errors",
        "host",
        "lifecycle",
        "README",
    ];
    for Transcript { name, title, .. } in Transcript::all() {
        let source = title
            .strip_prefix("# docs/reference/")
            .and_then(|title| title.split_once(".md"));
        assert!(
            source.is_some_and(|(file, _)| references.contains(&file)),
            "{name}"
        );
    }
}

#[test]
fn page_comparison_skips_only_undocumented_result_lines() {
    let page = "aws-cloudhsm>x\na\n\nb";
    let result_line = "createUser success on server 0(a)";
    for actual in [
        page,
        &page.replace("a\n\n", &format!("a\n{result_line}\n\n")),
        "E2E enabled on server 0(a)\naws-cloudhsm>x\na\n\nb\nmore",
    ] {
        assert_eq!(compare_with_page(page, actual), Ok(()), "{actual}");
    }

    for actual in [
        &page.replace("a\n", "a\nx\n"),
        &page.replace("\n\n", "\n"),
        &page.replace('b', " b"),
        "aws-cloudhsm>x\na",
    ] {
        assert!(compare_with_page(page, actual).is_err(), "{actual}");
    }
}

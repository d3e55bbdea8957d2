//! Runs the built `hsm-dojo` command in a temporary directory, through pipes.

use std::{
    fs,
    io::{Read, Write},
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    process::{Child, ChildStdin, ChildStdout, Command, Stdio},
};

use hsm_dojo::{course, host::World, hsm::Opcode, saved};
use tempfile::TempDir;

/// Path of the built program.
pub const PROGRAM: &str = env!("CARGO_BIN_EXE_hsm-dojo");

/// Path of CMU's configuration in a lab.
pub const CONFIG: &str = "/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

/// CMU's main prompt.
pub const PROMPT: &str = "aws-cloudhsm>";

/// The names of the tools, under which a test folder has links to the program.
pub const LINKS: [&str; 3] = ["cloudhsm_mgmt_util", "cloudhsm-cli", "configure-cli"];

/// A temporary folder with the program under the names of the tools.
pub struct Native {
    folder: TempDir,
}

/// The result of a run.
pub struct Run {
    pub out: String,
    pub words: String,
    pub status: Option<i32>,
}

impl Native {
    pub fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        for name in LINKS {
            symlink(PROGRAM, folder.path().join(name)).unwrap();
        }
        Self { folder }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Returns the names in the folder, but for the links to the program.
    pub fn names(&self) -> Vec<String> {
        let entries = fs::read_dir(self.folder.path()).unwrap();
        let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<String> = names.filter(|name| !LINKS.contains(&&**name)).collect();
        names.sort();
        names
    }

    pub fn put(&self, name: &str, text: impl AsRef<[u8]>) -> PathBuf {
        fs::write(self.path(name), text).unwrap();
        self.path(name)
    }

    /// A command without the environment variables of this test.
    pub fn command(&self, program: impl AsRef<Path>, args: &[&str]) -> Command {
        let mut command = Command::new(program.as_ref());
        command
            .args(args)
            .env_clear()
            .env("HSM_DOJO_SEED", "1")
            .current_dir(self.folder.path());
        command
    }

    pub fn dojo(&self, args: &[&str]) -> Command {
        self.command(PROGRAM, args)
    }

    /// Runs lines in the real bash, with the program as `hsm-dojo` and with the folder `bin` in `PATH`.
    pub fn bash(&self, lines: &str) -> Run {
        let own = Path::new(PROGRAM).parent().unwrap().to_owned();
        let others = std::env::var_os("PATH").unwrap();
        let path = std::env::join_paths(
            [self.path("bin"), own]
                .into_iter()
                .chain(std::env::split_paths(&others)),
        );
        let mut command = self.command("bash", &["--norc", "-c", lines]);
        crate::support::real_programs::surround(&mut command).env("PATH", path.unwrap());
        run(command, "")
    }

    /// The same for lines that must all succeed. Returns what they print.
    #[track_caller]
    pub fn ok(&self, lines: &str) -> String {
        let run = self.bash(&format!("set -euo pipefail\n{lines}"));
        assert_eq!(run.status, Some(0), "{lines}\n{}{}", run.out, run.words);
        run.out
    }

    /// A folder with the world `w.json` of these options, and its tools in `bin`.
    pub fn installed(options: &str) -> Self {
        let native = Self::new();
        native.ok(&format!(
            "hsm-dojo init w.json {options}; hsm-dojo install bin --state w.json"
        ));
        native
    }

    pub fn utility(&self, config: &str) -> Command {
        self.command(self.path("cloudhsm_mgmt_util"), &[config])
    }

    /// The utility on the world in the file `world`.
    pub fn shared(&self) -> Command {
        let mut command = self.utility(CONFIG);
        command.env("HSM_DOJO_STATE", "world");
        command
    }

    pub fn world(&self) -> World {
        let file = saved::parse(&fs::read_to_string(self.path("world")).unwrap()).unwrap();
        saved::read_tree(&file["world"]).unwrap()
    }

    /// A copy of the program. Another process makes it: this one would have the copy open for writing when another test
    /// starts a program, and a file that is open for writing cannot be run.
    pub fn copy_program(&self, name: &str) -> PathBuf {
        assert!(
            Command::new("cp")
                .arg(PROGRAM)
                .arg(self.path(name))
                .status()
                .unwrap()
                .success()
        );
        self.path(name)
    }

    pub fn opcodes(&self) -> Vec<Opcode> {
        self.world().cluster.nodes()[0]
            .hsm()
            .audit_log()
            .iter()
            .map(|event| event.opcode)
            .collect()
    }
}

/// Runs a command to its end, with all input at once.
pub fn run(mut command: Command, input: impl AsRef<[u8]>) -> Run {
    let pipes = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = pipes.spawn().unwrap();
    // A program that ends without reading leaves a broken pipe, which is fine.
    let _ = child.stdin.take().unwrap().write_all(input.as_ref());
    let output = child.wait_with_output().unwrap();
    let text = |bytes| String::from_utf8(bytes).expect("output is UTF-8");
    Run {
        out: text(output.stdout),
        words: text(output.stderr),
        status: output.status.code(),
    }
}

/// A running program that gets its input line by line.
pub struct Talk {
    pub child: Child,
    stdin: ChildStdin,
    stdout: ChildStdout,
}

impl Talk {
    /// Starts the utility and waits for its first prompt.
    pub fn start(command: Command) -> Self {
        Self::start_at(command, PROMPT)
    }

    /// Starts a command and waits for this prompt.
    pub fn start_at(mut command: Command, prompt: &str) -> Self {
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let (stdin, stdout) = (child.stdin.take().unwrap(), child.stdout.take().unwrap());
        let mut talk = Self {
            child,
            stdin,
            stdout,
        };
        talk.until(prompt);
        talk
    }

    /// Sends a line and returns the output before the next prompt.
    pub fn ask(&mut self, line: &str, prompt: &str) -> String {
        writeln!(self.stdin, "{line}").unwrap();
        self.until(prompt)
    }

    pub fn until(&mut self, prompt: &str) -> String {
        let mut seen = Vec::new();
        let mut byte = [0];
        while !seen.ends_with(prompt.as_bytes()) {
            assert_eq!(
                self.stdout.read(&mut byte).unwrap(),
                1,
                "ended after {:?}",
                String::from_utf8_lossy(&seen)
            );
            seen.push(byte[0]);
        }
        seen.truncate(seen.len() - prompt.len());
        String::from_utf8(seen).unwrap()
    }

    pub fn kill(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    pub fn quit(mut self) {
        writeln!(self.stdin, "quit").unwrap();
        drop(self.stdin);
        assert_eq!(self.child.wait().unwrap().code(), Some(0));
    }
}

/// Returns the commands in a listing of a lesson, from the line that begins with this text.
pub fn shown(lesson: &str, first: &str) -> String {
    let text = course::built_in(lesson).unwrap().text;
    let listing = text.0.iter().find_map(|block| match block {
        course::Block::Listing(code) => code.find(first).map(|offset| &code[offset..]),
        _ => None,
    });
    listing
        .unwrap_or_else(|| panic!("{lesson} shows no {first}"))
        .to_owned()
}

//! Runs the built `hsm-dojo` command in a temporary directory, with piped input and output.

use std::{
    env, fs,
    io::{Read, Write},
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    process::{Child, ChildStdin, ChildStdout, Command, Stdio},
};

use dojo_base::saved;
use dojo_cluster::hsm::Opcode;
use dojo_lab::course;
use dojo_world::World;
use tempfile::TempDir;

use crate::{executable, root};

/// The path of CMU's configuration file on the emulated client instance.
pub const CMU_CONFIG_PATH: &str = "/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

/// CMU's prompt in global mode.
pub const CMU_PROMPT: &str = "aws-cloudhsm>";

/// The names of the symlinks to `hsm-dojo` in each test directory. Running a link starts the
/// simulated tool with that name.
const TOOL_LINKS: [&str; 3] = ["cloudhsm_mgmt_util", "cloudhsm-cli", "configure-cli"];

/// A temporary working directory that has a symlink to `hsm-dojo` for each tool.
pub struct NativeEnv {
    directory: TempDir,
}

/// The output and exit status of a finished process.
pub struct RunOutput {
    pub stdout: String,
    pub stderr: String,
    /// The exit code, or `None` if a signal killed the process.
    pub status: Option<i32>,
}

impl Default for NativeEnv {
    fn default() -> Self {
        Self::new()
    }
}

impl NativeEnv {
    pub fn new() -> Self {
        // `hsm-dojo` prints resolved paths, and macOS reaches its temporary directory by a symlink.
        let directory = tempfile::tempdir_in(env::temp_dir().canonicalize().unwrap()).unwrap();
        for name in TOOL_LINKS {
            symlink(executable(), directory.path().join(name)).unwrap();
        }
        Self { directory }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Returns the sorted names of the directory's entries, excluding the tool symlinks.
    pub fn file_names(&self) -> Vec<String> {
        let mut names: Vec<String> = fs::read_dir(self.directory.path())
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .filter(|name| !TOOL_LINKS.contains(&name.as_str()))
            .collect();
        names.sort();
        names
    }

    pub fn write_file(&self, name: &str, contents: impl AsRef<[u8]>) -> PathBuf {
        fs::write(self.path(name), contents).unwrap();
        self.path(name)
    }

    /// Builds a command that runs in the temporary directory, with a fixed seed and no inherited
    /// environment variables.
    pub fn command(&self, program: impl AsRef<Path>, args: &[&str]) -> Command {
        let mut command = Command::new(program.as_ref());
        command
            .args(args)
            .env_clear()
            .env("HSM_DOJO_SEED", "1")
            .current_dir(self.directory.path());
        command
    }

    pub fn dojo(&self, args: &[&str]) -> Command {
        self.command(executable(), args)
    }

    /// Runs a script in the real Bash, with `hsm-dojo` and the `bin` subdirectory on the `PATH`.
    pub fn bash(&self, script: &str) -> RunOutput {
        let program_directory = Path::new(executable()).parent().unwrap().to_owned();
        let inherited_path = env::var_os("PATH").unwrap();
        let path = env::join_paths(
            [self.path("bin"), program_directory]
                .into_iter()
                .chain(env::split_paths(&inherited_path)),
        );

        let mut command = self.command("bash", &["--norc", "-c", script]);
        set_environment(&mut command).env("PATH", path.unwrap());
        run(command, "")
    }

    /// Runs `script` with `set -euo pipefail`, asserts that it succeeds, and returns its stdout.
    #[track_caller]
    pub fn bash_ok(&self, script: &str) -> String {
        let run = self.bash(&format!("set -euo pipefail\n{script}"));
        assert_eq!(
            run.status,
            Some(0),
            "{script}\n{}{}",
            run.stdout,
            run.stderr
        );
        run.stdout
    }

    /// Creates a test directory with the state file `w.json` and installs the simulated tools in
    /// `bin`. Passes `options` to `hsm-dojo init`.
    pub fn installed(options: &str) -> Self {
        let native = Self::new();
        native.bash_ok(&format!(
            "hsm-dojo init w.json {options}; hsm-dojo install bin --state w.json"
        ));
        native
    }

    pub fn cmu(&self, config: &str) -> Command {
        self.command(self.path("cloudhsm_mgmt_util"), &[config])
    }

    /// Returns a command that runs CMU against the state file named `world`.
    pub fn cmu_with_state_file(&self) -> Command {
        let mut command = self.cmu(CMU_CONFIG_PATH);
        command.env("HSM_DOJO_STATE", "world");
        command
    }

    /// Loads the simulated world from the `world` state file.
    pub fn world(&self) -> World {
        let file = saved::parse(&fs::read_to_string(self.path("world")).unwrap()).unwrap();
        saved::from_value(&file["world"]).unwrap()
    }

    /// Copies the `hsm-dojo` executable into the directory and returns the copy's path.
    ///
    /// Uses `cp` so that this process never opens the copy for writing. Otherwise, another test's
    /// child process could inherit the descriptor, which would prevent the copy from being run.
    pub fn copy_program(&self, name: &str) -> PathBuf {
        let copy = self.path(name);
        let status = Command::new("cp")
            .arg(executable())
            .arg(&copy)
            .status()
            .unwrap();
        assert!(status.success());
        copy
    }

    /// Loads the `world` state file and returns the opcodes in the first HSM's audit log.
    pub fn audit_opcodes(&self) -> Vec<Opcode> {
        self.world().cluster.current().nodes()[0]
            .hsm()
            .audit_log()
            .iter()
            .map(|event| event.opcode)
            .collect()
    }
}

/// Runs a command to completion with `input` as its standard input.
pub fn run(mut command: Command, input: impl AsRef<[u8]>) -> RunOutput {
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // Ignore the broken pipe error that occurs if the program exits without reading its input.
    let _ = child.stdin.take().unwrap().write_all(input.as_ref());

    let output = child.wait_with_output().unwrap();
    let decode = |bytes| String::from_utf8(bytes).expect("output should be UTF-8");
    RunOutput {
        stdout: decode(output.stdout),
        stderr: decode(output.stderr),
        status: output.status.code(),
    }
}

/// A running process that a test drives through pipes, one line at a time.
pub struct PipedProcess {
    pub child: Child,
    stdin: ChildStdin,
    stdout: ChildStdout,
}

impl PipedProcess {
    /// Spawns `command`, which must start CMU, and waits for the first prompt.
    pub fn start(command: Command) -> Self {
        Self::start_with_prompt(command, CMU_PROMPT)
    }

    /// Spawns `command` with piped stdin and stdout, then waits for it to print `prompt`.
    pub fn start_with_prompt(mut command: Command, prompt: &str) -> Self {
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let stdin = child.stdin.take().unwrap();
        let stdout = child.stdout.take().unwrap();
        let mut process = Self {
            child,
            stdin,
            stdout,
        };
        process.read_until(prompt);
        process
    }

    /// Sends a line and returns the output before the next prompt.
    pub fn send(&mut self, line: &str, prompt: &str) -> String {
        writeln!(self.stdin, "{line}").unwrap();
        self.read_until(prompt)
    }

    /// Reads up to and including the next `prompt`, and returns the output before it.
    pub fn read_until(&mut self, prompt: &str) -> String {
        let mut output = Vec::new();
        let mut byte = [0];
        while !output.ends_with(prompt.as_bytes()) {
            assert_eq!(
                self.stdout.read(&mut byte).unwrap(),
                1,
                "the output ended after {:?}",
                String::from_utf8_lossy(&output)
            );
            output.push(byte[0]);
        }
        output.truncate(output.len() - prompt.len());
        String::from_utf8(output).unwrap()
    }

    pub fn kill(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    /// Sends `quit` and asserts that the process exits successfully.
    pub fn quit(mut self) {
        writeln!(self.stdin, "quit").unwrap();
        drop(self.stdin);
        assert_eq!(self.child.wait().unwrap().code(), Some(0));
    }
}

/// Finds the code block that contains `start` in a lesson's steps. Returns the text from
/// `start` to the end of the block.
pub fn lesson_listing(lesson: &str, start: &str) -> String {
    let steps = course::built_in(lesson).unwrap().steps;
    let mut blocks = steps
        .iter()
        .flat_map(|step| step.explanation.iter().chain([&step.text]))
        .flat_map(|text| &text.0);
    let listing = blocks.find_map(|block| match block {
        dojo_lesson::Block::Code(code) => code.find(start).map(|offset| &code[offset..]),
        _ => None,
    });
    listing
        .unwrap_or_else(|| panic!("{lesson} has no code block that contains {start}"))
        .to_owned()
}

/// Gives `command` the same settings on every developer's machine.
pub fn set_environment(command: &mut Command) -> &mut Command {
    // Python may need `HOME` to find its modules.
    for name in ["PATH", "HOME"] {
        if let Some(value) = env::var_os(name) {
            command.env(name, value);
        }
    }

    // If a script ever starts the real AWS CLI by accident, it must not find any credentials.
    command
        .env("AWS_CONFIG_FILE", "/dev/null")
        .env("AWS_SHARED_CREDENTIALS_FILE", "/dev/null")
        .env("AWS_EC2_METADATA_DISABLED", "true");

    let python_modules = root().join(".tools/pexpect");
    command
        .env("PYTHONPATH", python_modules)
        .env("LC_ALL", "C.UTF-8")
        .env("TERM", "dumb")
}

#[track_caller]
pub fn assert_status(result: &RunOutput, status: i32) {
    assert_eq!(
        result.status,
        Some(status),
        "{}{}",
        result.stdout,
        result.stderr
    );
}

/// Runs a Bash script that must exit with status 1, and returns its standard error.
#[track_caller]
pub fn run_failing(native: &NativeEnv, script: &str) -> String {
    let result = native.bash(script);
    assert_eq!(
        result.status,
        Some(1),
        "{script}: {}{}",
        result.stdout,
        result.stderr
    );
    result.stderr
}

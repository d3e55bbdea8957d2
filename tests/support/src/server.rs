//! Starts `hsm-dojo serve` on a free loopback port.

use std::{
    ffi::OsStr,
    fs::File,
    io::{BufRead, BufReader},
    path::Path,
    process::{Child, Command, Stdio},
};

use crate::{executable, native::NativeEnv, root};

/// Builds a command that has made-up AWS credentials and can't find any others.
pub fn isolated(program: impl AsRef<OsStr>, directory: &Path) -> Command {
    let mut command = Command::new(program);
    command
        .current_dir(directory)
        .env_clear()
        .env("HOME", directory)
        .env("PATH", std::env::var_os("PATH").unwrap())
        .env("PYTHONPATH", root().join(".tools/aws-clients"))
        .env("AWS_ACCESS_KEY_ID", "practice")
        .env("AWS_SECRET_ACCESS_KEY", "practice")
        .env("AWS_DEFAULT_REGION", "us-west-2")
        .env("AWS_CONFIG_FILE", "/dev/null")
        .env("AWS_SHARED_CREDENTIALS_FILE", "/dev/null")
        .env("AWS_EC2_METADATA_DISABLED", "true");
    command
}

/// A server process, which is killed on drop.
pub struct Server {
    pub child: Child,
    pub url: String,
}

impl Server {
    /// Serves the state file `world` in `directory`, and logs to `dojo.log`.
    pub fn dojo(directory: &Path, options: &[&str]) -> Self {
        let mut child = isolated(executable(), directory)
            .args(["serve", "world", "--port", "0"])
            .args(options)
            .stdout(Stdio::piped())
            .stderr(File::create(directory.join("dojo.log")).unwrap())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
        let url = lines.next().expect("the server should start").unwrap();
        Self { child, url }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Creates the state file `world`, installs the tools in `bin`, and starts a server with `options`.
pub fn serve(preset: &str, options: &[&str]) -> (NativeEnv, Server) {
    let native = NativeEnv::new();
    native.bash_ok(&format!(
        "hsm-dojo init world --preset {preset}; hsm-dojo install bin --state world"
    ));
    let server = Server::dojo(&native.path(""), options);
    (native, server)
}

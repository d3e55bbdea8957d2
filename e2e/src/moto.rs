//! Runs moto, a general AWS emulator, with the Python packages in `.tools/aws-clients`.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::LazyLock,
    thread,
    time::Duration,
};

use dojo_test_support::{
    root,
    server::{Server, isolated},
};

/// The interpreter's full path, which bypasses any version manager's wrapper.
pub static PYTHON: LazyLock<PathBuf> = LazyLock::new(|| {
    assert!(
        root().join(".tools/aws-clients").exists(),
        "boto3 and moto aren't installed. Run: scripts/setup aws-clients"
    );
    let output = Command::new("python3")
        .args(["-c", "import sys; print(sys.executable)"])
        .output()
        .unwrap();
    String::from_utf8(output.stdout).unwrap().trim().into()
});

/// Starts moto on a free loopback port. It logs to `moto.log` in `directory`.
pub fn start(directory: &Path) -> Server {
    launch(directory, false)
}

/// Like [`start`], but also loads the machine images that launching an instance needs.
pub fn start_with_images(directory: &Path) -> Server {
    launch(directory, true)
}

fn launch(directory: &Path, has_images: bool) -> Server {
    let log = directory.join("moto.log");
    // `-S` hides the packages that happen to be installed on this computer.
    let child = isolated(&*PYTHON, directory)
        .args([
            "-S",
            "-m",
            "moto.server",
            "--host",
            "127.0.0.1",
            "--port",
            "0",
        ])
        .env("MOTO_EC2_LOAD_DEFAULT_AMIS", has_images.to_string())
        .stdout(Stdio::null())
        .stderr(File::create(&log).unwrap())
        .spawn()
        .unwrap();
    let mut server = Server {
        child,
        url: String::new(),
    };
    loop {
        let text = fs::read_to_string(&log).unwrap();
        if let Some(url) = text
            .split_whitespace()
            .find(|word| word.starts_with("http://127.0.0.1:"))
        {
            url.clone_into(&mut server.url);
            return server;
        }
        assert!(server.child.try_wait().unwrap().is_none(), "{text}");
        thread::sleep(Duration::from_millis(2));
    }
}

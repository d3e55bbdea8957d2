//! Runs `scripts/setup` and `scripts/download-tool` in a mock checkout, whose pinned archives are on
//! a loopback server.

use std::{
    fs,
    io::{BufRead, BufReader, Write},
    net::TcpListener,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    thread,
};

use dojo_e2e::real_programs::require;
use sha2::{Digest, Sha256};

use crate::support::{
    assert_contains,
    native::{NativeEnv, RunOutput, assert_status},
    root,
};

const VERSION: &str = "0.2.100";
const PROGRAMS: [&str; 2] = ["wasm-bindgen", "wasm-bindgen-test-runner"];
const FAILURE: &str = "couldn't download";

/// The programs that the scripts can find. That rules out micromamba and any installed tool.
const UTILITIES: &str = "awk bash chmod curl cut dirname find grep gzip id ln mkdir mktemp mv perl \
    rm sha256sum shasum uname";

enum Reply {
    Body(Vec<u8>),
    /// Announces the whole body, but closes the connection halfway through it.
    HalfOf(Vec<u8>),
    NotFound,
    Silence,
}

/// Serves `reply` to every request. Returns the server's URL and its count of connections.
fn serve(reply: Reply) -> (String, Arc<AtomicUsize>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/tool.tar.gz", listener.local_addr().unwrap());
    let connections = Arc::new(AtomicUsize::new(0));
    let counter = Arc::clone(&connections);
    thread::spawn(move || {
        let mut unanswered = Vec::new();
        for mut stream in listener.incoming().map(Result::unwrap) {
            counter.fetch_add(1, Ordering::SeqCst);
            let mut lines = BufReader::new(&stream).lines();
            while !lines.next().unwrap().unwrap().is_empty() {}

            let (status, length, body) = match &reply {
                Reply::Body(body) => (200, body.len(), &body[..]),
                Reply::HalfOf(body) => (200, body.len(), &body[..body.len() / 2]),
                Reply::NotFound => (404, 0, &[][..]),
                Reply::Silence => {
                    unanswered.push(stream);
                    continue;
                }
            };
            let head = format!("HTTP/1.1 {status} Mock\r\nContent-Length: {length}\r\n\r\n");
            stream.write_all(&[head.as_bytes(), body].concat()).unwrap();
        }
    });
    (url, connections)
}

/// A copy of the scripts, with a mock `cargo`. Each call to `cargo`, `tar`, or a downloaded program
/// is logged.
struct Checkout(NativeEnv);

impl Checkout {
    fn new() -> Self {
        require("curl");
        let native = NativeEnv::new();
        let lock = format!("name = \"wasm-bindgen\"\nversion = \"{VERSION}\"\n");
        native.write_file("Cargo.lock", lock);
        native.bash_ok(&format!(
            r#"mkdir -p scripts/tools mock
            cp '{}'/scripts/{{setup,system-packages,download-tool}} scripts
            ln -s $(type -P {UTILITIES} || true) mock
            printf '#!/bin/sh\necho cargo "$@" >>calls\n' >mock/cargo
            printf '#!/bin/sh\necho tar >>calls\nexec %s "$@"\n' "$(type -P tar)" >mock/tar
            chmod +x mock/cargo mock/tar
            touch calls"#,
            root().display()
        ));
        Self(native)
    }

    /// Builds an archive with `programs` in `directory`. Each one reports `version`.
    fn archive(&self, directory: &str, programs: &[&str], version: &str) -> Vec<u8> {
        self.0.bash_ok(&format!(
            r#"mkdir -p release/{directory}
            for name in {}; do
                printf '#!/bin/sh\necho ran >>calls\necho %s {version}\n' $name >release/{directory}/$name
            done
            tar -czf archive.tar.gz -C release .
            rm -r release"#,
            programs.join(" ")
        ));
        fs::read(self.0.path("archive.tar.gz")).unwrap()
    }

    fn wasm_bindgen(&self) -> Vec<u8> {
        self.archive("wasm-bindgen-release", &PROGRAMS, VERSION)
    }

    /// Pins the hash of `archive` for `tool`, which is a crate and a version.
    fn pin(&self, tool: &str, archive: &[u8], url: &str) {
        let digest = Sha256::digest(archive);
        let hash: String = digest.iter().map(|byte| format!("{byte:02x}")).collect();
        self.0.bash_ok(&format!(
            "echo {tool} $(uname -s)-$(uname -m) {hash} {url} >scripts/tools/archives.tsv"
        ));
    }

    fn setup(&self, variables: &str, need: &str) -> RunOutput {
        let command = format!("PATH=$PWD/mock {variables} scripts/setup {need}");
        let output = self.0.bash(&command);
        assert_status(&output, 0);
        output
    }

    /// Sets up wasm-bindgen when the hash of `pinned` is expected and the server gives `reply`.
    fn setup_wasm_bindgen(&self, pinned: &[u8], reply: Reply) -> RunOutput {
        self.pin(
            &format!("wasm-bindgen-cli {VERSION}"),
            pinned,
            &serve(reply).0,
        );
        self.setup("", "wasm-bindgen")
    }

    fn was_called(&self, name: &str) -> bool {
        let calls = fs::read_to_string(self.0.path("calls")).unwrap();
        calls.lines().any(|line| line.starts_with(name))
    }

    /// Lists everything in `.tools` except its `bin` directory itself.
    fn installed(&self) -> Vec<String> {
        let list = self
            .0
            .bash_ok("cd .tools; find . -mindepth 1 ! -name bin | sort");
        list.lines()
            .map(|line| line.replace("./bin/", ""))
            .collect()
    }

    /// Asserts that one line explained the failure, nothing was left behind, and the tool was
    /// compiled instead.
    #[track_caller]
    fn assert_fell_back(&self, output: &RunOutput, reason: &str) {
        let lines = output.stderr.lines();
        let others = ["setup: downloading", "setup: wasm-bindgen "];
        let failures: Vec<_> = lines
            .filter(|line| !others.iter().any(|start| line.starts_with(start)))
            .collect();
        assert_eq!(failures.len(), 1, "{}", output.stderr);
        assert_contains(failures[0], FAILURE);
        assert_contains(failures[0], reason);
        assert_eq!(self.installed(), [""; 0]);
        assert!(self.was_called("cargo install"));
    }
}

#[test]
fn one_download_installs_both_wasm_bindgen_programs() {
    let checkout = Checkout::new();
    let archive = checkout.wasm_bindgen();
    let (url, connections) = serve(Reply::Body(archive.clone()));
    checkout.pin(&format!("wasm-bindgen-cli {VERSION}"), &archive, &url);

    checkout.setup("", &PROGRAMS.join(" "));
    assert_eq!(checkout.installed(), PROGRAMS);
    assert_eq!(connections.load(Ordering::SeqCst), 1);
    assert!(!checkout.was_called("cargo"));
    let version = checkout.0.bash_ok(".tools/bin/wasm-bindgen --version");
    assert_eq!(version, format!("wasm-bindgen {VERSION}\n"));
}

#[test]
fn trunk_is_downloaded_in_the_version_that_the_project_pins() {
    let pins = fs::read_to_string(root().join("scripts/tools/archives.tsv")).unwrap();
    let pin = pins.lines().find(|line| line.starts_with("trunk"));
    let version = pin.unwrap().split('\t').nth(1).unwrap();

    let checkout = Checkout::new();
    let archive = checkout.archive(".", &["trunk"], version);
    let (url, _) = serve(Reply::Body(archive.clone()));
    checkout.pin(&format!("trunk {version}"), &archive, &url);
    checkout.setup("", "trunk");
    assert_eq!(checkout.installed(), ["trunk"]);
    assert!(!checkout.was_called("cargo"));
}

#[test]
fn an_archive_with_the_wrong_hash_is_never_unpacked_or_run() {
    let checkout = Checkout::new();
    let reply = Reply::Body(checkout.wasm_bindgen());
    let output = checkout.setup_wasm_bindgen(b"another archive", reply);
    checkout.assert_fell_back(&output, "not the pinned");
    assert!(!checkout.was_called("tar"));
    assert!(!checkout.was_called("ran"));
}

#[test]
fn a_truncated_archive_is_rejected() {
    let archive = Checkout::new().wasm_bindgen();
    let half = &archive[..archive.len() / 2];
    for (pinned, reply, reason) in [
        (&archive[..], Reply::HalfOf(archive.clone()), "curl: (18)"),
        (&archive[..], Reply::Body(half.to_vec()), "not the pinned"),
        (half, Reply::Body(half.to_vec()), "couldn't be unpacked"),
    ] {
        let checkout = Checkout::new();
        checkout.assert_fell_back(&checkout.setup_wasm_bindgen(pinned, reply), reason);
        assert!(!checkout.was_called("ran"));
    }
}

#[test]
fn a_server_that_never_answers_or_lacks_the_file_leads_to_compiling() {
    for (reply, reason) in [(Reply::Silence, "too slow"), (Reply::NotFound, "404")] {
        let checkout = Checkout::new();
        checkout.assert_fell_back(&checkout.setup_wasm_bindgen(b"", reply), reason);
    }
}

#[test]
fn nothing_is_installed_unless_every_program_has_the_right_version() {
    for (programs, version, reason) in [
        (&PROGRAMS[..], "0.2.99", "is version 0.2.99"),
        (&PROGRAMS[..], "; exit 1", "doesn't run on this system"),
        (&PROGRAMS[..1], VERSION, "doesn't contain"),
    ] {
        let checkout = Checkout::new();
        let archive = checkout.archive("tool", programs, version);
        let output = checkout.setup_wasm_bindgen(&archive, Reply::Body(archive.clone()));
        checkout.assert_fell_back(&output, reason);
    }
}

#[test]
fn a_missing_pin_or_a_missing_curl_leads_to_compiling() {
    for (version, command, reason) in [
        ("0.2.99", "true", "no archive is pinned"),
        (VERSION, "rm mock/curl", "curl isn't installed"),
    ] {
        let checkout = Checkout::new();
        let (url, _) = serve(Reply::NotFound);
        checkout.pin(&format!("wasm-bindgen-cli {version}"), b"", &url);
        checkout.0.bash_ok(command);
        checkout.assert_fell_back(&checkout.setup("", "wasm-bindgen"), reason);
    }
}

#[test]
fn a_variable_turns_downloads_off() {
    let checkout = Checkout::new();
    let archive = checkout.wasm_bindgen();
    let (url, connections) = serve(Reply::Body(archive.clone()));
    checkout.pin(&format!("wasm-bindgen-cli {VERSION}"), &archive, &url);

    let output = checkout.setup("HSM_DOJO_NO_GITHUB_DOWNLOADS=1", "wasm-bindgen");
    assert_eq!(connections.load(Ordering::SeqCst), 0);
    assert!(!output.stderr.contains(FAILURE), "{}", output.stderr);
    assert!(checkout.was_called("cargo install"));
}

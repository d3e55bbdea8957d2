//! Launches a browser for each test, with its own driver process and an empty profile.
//!
//! `HSM_DOJO_BROWSER` selects `chromium` (the default), `firefox`, or `webkit`. All three are
//! controlled through `WebDriver`, and some tests also use Chromium's debugging protocol (CDP).
//! `HSM_DOJO_CHROMIUM` can name a different Chromium executable for headless runs.

use std::{
    any::Any,
    ffi::OsString,
    io::{self, BufRead, BufReader, Read},
    net::{SocketAddr, TcpListener, TcpStream},
    path::Path,
    process::{Child, Command, Stdio},
    sync::{PoisonError, RwLock, RwLockWriteGuard},
    thread,
    time::Duration,
};

use serde_json::{Value, json};
use tempfile::TempDir;
use thirtyfour::{Capabilities, WebDriver};
use tokio::runtime::{Builder, Runtime};

/// Keeps other browsers from competing with a timing-sensitive test for the CPU. Most tests hold a
/// read lock and run in parallel. A timing-sensitive test takes the write lock and runs alone.
static MACHINE_LOCK: RwLock<()> = RwLock::new(());

/// How many times to try connecting to a newly started driver before giving up.
const CONNECT_ATTEMPTS_MAX: usize = 2_000;
/// How many times to try launching a driver or virtual display if it keeps exiting during startup.
const LAUNCH_ATTEMPTS_MAX: usize = 5;
const POLL_INTERVAL: Duration = Duration::from_millis(25);

const WINDOW_WIDTH: u32 = 1440;
const WINDOW_HEIGHT: u32 = 900;

/// A script that logs Content Security Policy violations to the console. The console log survives a
/// reload, so tests can check it at the end.
const LOG_POLICY_VIOLATIONS: &str = "document.addEventListener('securitypolicyviolation', event =>
    console.error('forbidden by the policy:', event.effectiveDirective, event.blockedURI))";

/// Waits for all browsers to close, and keeps new ones from starting until the guard is dropped.
pub fn lock_machine() -> RwLockWriteGuard<'static, ()> {
    // Poisoning is harmless, because a failed test leaves no shared state behind.
    MACHINE_LOCK.write().unwrap_or_else(PoisonError::into_inner)
}

/// Configures `command` to keep its files in `directory` and use a fixed locale and time zone, so
/// that it behaves the same on every machine.
pub fn isolate(command: &mut Command, directory: &Path) {
    for variable in [
        "TMPDIR",
        "XDG_CACHE_HOME",
        "XDG_CONFIG_HOME",
        "XDG_DATA_HOME",
    ] {
        command.env(variable, directory);
    }
    // A headed browser needs the real home directory, where `.Xauthority` grants display access.
    if !is_headed() {
        command.env("HOME", directory);
    }
    command
        .env("LC_ALL", "C.UTF-8")
        .env_remove("LANGUAGE")
        .env("TZ", "UTC");
}

/// Locks [`MACHINE_LOCK`] for reading so that browsers can run in parallel. Headed browsers take
/// the write lock instead, because they would compete for the display's focus and clipboard.
fn share_machine() -> Box<dyn Any> {
    if is_headed() {
        return Box::new(lock_machine());
    }
    Box::new(MACHINE_LOCK.read().unwrap_or_else(PoisonError::into_inner))
}

/// The browsers that the tests support.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BrowserKind {
    /// Chromium, controlled through `chromedriver`.
    Chromium,
    /// Firefox, controlled through `geckodriver`.
    Firefox,
    /// The `WebKitGTK` sample browser, driven by `WebKitWebDriver`. It has no headless mode, so it
    /// runs on a virtual display.
    Webkit,
}

impl BrowserKind {
    /// Reads the browser name from `HSM_DOJO_BROWSER`, defaulting to Chromium. Panics if the name
    /// is unknown.
    pub fn from_env() -> Self {
        match std::env::var("HSM_DOJO_BROWSER").as_deref() {
            Err(_) | Ok("" | "chromium") => Self::Chromium,
            Ok("firefox") => Self::Firefox,
            Ok("webkit") => Self::Webkit,
            Ok(other) => {
                panic!("HSM_DOJO_BROWSER must be chromium, firefox, or webkit, not {other:?}")
            }
        }
    }

    /// Returns the driver's path from an environment variable such as `CHROMEDRIVER`. Falls back to
    /// the driver's default program name if the variable is unset.
    fn driver_program(self) -> OsString {
        let (variable, name) = match self {
            Self::Chromium => ("CHROMEDRIVER", "chromedriver"),
            Self::Firefox => ("GECKODRIVER", "geckodriver"),
            Self::Webkit => ("WEBKITDRIVER", "WebKitWebDriver"),
        };
        std::env::var_os(variable).unwrap_or_else(|| name.into())
    }

    fn capabilities(self) -> Capabilities {
        let text = include_str!("../../webdriver.json");
        let config: Value =
            serde_json::from_str(text).expect("webdriver.json should be valid JSON");

        let mut capabilities = Capabilities::new();
        let mut set = |key: &str, value: Value| {
            capabilities
                .set(key, value)
                .expect("failed to set a capability");
        };
        match self {
            Self::Chromium => {
                let mut options = config["goog:chromeOptions"].clone();
                if let Ok(path) = std::env::var("HSM_DOJO_CHROMIUM")
                    && !path.is_empty()
                    && !is_headed()
                {
                    options["binary"] = path.into();
                }
                set(
                    "goog:chromeOptions",
                    apply_headed_mode(options, "--headless=new"),
                );
                set("goog:loggingPrefs", json!({ "browser": "ALL" }));
            }
            Self::Firefox => {
                let options = config["moz:firefoxOptions"].clone();
                set(
                    "moz:firefoxOptions",
                    apply_headed_mode(options, "-headless"),
                );
            }
            // No options are needed, because the driver finds the browser and uses an empty
            // profile.
            Self::Webkit => {}
        }
        capabilities
    }
}

fn is_headed() -> bool {
    std::env::var_os("HSM_DOJO_HEADED").is_some()
}

/// Removes `headless_flag` from the browser's arguments if the window should be visible.
fn apply_headed_mode(mut options: Value, headless_flag: &str) -> Value {
    if is_headed() {
        options["args"]
            .as_array_mut()
            .expect("the browser options should have an `args` array")
            .retain(|argument| argument != headless_flag);
    }
    options
}

/// A running browser. It quits when dropped, even if the test panics.
pub struct Browser {
    // Fields drop in this order. The session has to end before its driver exits, and the lock has
    // to outlast both.
    session: Option<WebDriver>,
    runtime: Runtime,
    kind: BrowserKind,
    _driver: Driver,
    /// A guard for [`MACHINE_LOCK`], which lets a timing-sensitive test run with no other browsers.
    _lock: Box<dyn Any>,
}

impl Browser {
    /// Opens a browser with an empty profile. Other tests' browsers can run at the same time.
    pub fn open() -> Self {
        Self::open_with("normal", share_machine())
    }

    /// Waits for all other browsers to close, then opens a browser that runs alone until it's
    /// dropped.
    pub fn open_exclusive() -> Self {
        Self::open_with("normal", Box::new(lock_machine()))
    }

    /// Opens a browser whose navigation doesn't wait for the page to load. This is for tests in
    /// which a page might never finish loading.
    pub fn open_nonblocking() -> Self {
        Self::open_with("none", share_machine())
    }

    fn open_with(page_load_strategy: &str, lock: Box<dyn Any>) -> Self {
        let kind = BrowserKind::from_env();
        let driver = Driver::start(kind);
        let runtime = Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("failed to start the Tokio runtime");

        let url = format!("http://{}", driver.address);
        let mut capabilities = kind.capabilities();
        capabilities
            .set("pageLoadStrategy", page_load_strategy)
            .expect("failed to set a capability");
        let session = runtime
            .block_on(WebDriver::new(url, capabilities))
            .expect("failed to start a browser session");

        let browser = Self {
            session: Some(session),
            runtime,
            kind,
            _driver: driver,
            _lock: lock,
        };
        browser.with_session(async |session| {
            session
                .set_window_rect(0, 0, WINDOW_WIDTH, WINDOW_HEIGHT)
                .await
        });
        if kind == BrowserKind::Chromium {
            browser.cdp(
                "Page.addScriptToEvaluateOnNewDocument",
                json!({ "source": LOG_POLICY_VIOLATIONS }),
            );
        }
        browser
    }

    pub fn kind(&self) -> BrowserKind {
        self.kind
    }

    /// Runs `action` on the browser session, blocking until it finishes. Panics if `action` fails.
    #[track_caller]
    pub fn with_session<T>(
        &self,
        action: impl AsyncFnOnce(&WebDriver) -> thirtyfour::error::WebDriverResult<T>,
    ) -> T {
        let session = self
            .session
            .as_ref()
            .expect("the session should be open until the browser is dropped");
        self.runtime
            .block_on(action(session))
            .expect("WebDriver command failed")
    }

    pub fn pause(&self) {
        self.runtime
            .block_on(async { tokio::time::sleep(POLL_INTERVAL).await });
    }

    /// Sends a Chrome `DevTools` Protocol command. Panics if the browser isn't Chromium.
    #[track_caller]
    pub fn cdp(&self, method: &str, params: Value) -> Value {
        assert_eq!(
            self.kind,
            BrowserKind::Chromium,
            "{method} requires Chromium"
        );
        self.with_session(async |session| session.cdp().send_raw(method, params).await)
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        if let Some(session) = self.session.take() {
            // This fails if the browser has already exited, which is fine.
            let _ = self.runtime.block_on(session.quit());
        }
    }
}

struct Driver {
    // Fields drop in this order, so the display outlives the programs that use it.
    _process: Process,
    address: SocketAddr,
    _display: Option<Process>,
    /// Holds the driver's and browser's temporary files, which they don't clean up themselves.
    _directory: TempDir,
}

impl Driver {
    fn start(kind: BrowserKind) -> Self {
        let directory = tempfile::tempdir().expect("failed to create a temporary directory");
        let mut command = Command::new(kind.driver_program());
        isolate(&mut command, directory.path());

        let mut display = None;
        let local_address = |port: &str| format!("127.0.0.1:{port}").parse().ok();
        let (process, address) = match kind {
            BrowserKind::Chromium => Process::start(command.arg("--port=0"), |line| {
                let (_, port) = line.split_once("successfully on port ")?;
                local_address(port.trim_end_matches('.'))
            }),
            BrowserKind::Firefox => Process::start(command.arg("--port=0"), |line| {
                let (_, port) = line.split_once("Listening on 127.0.0.1:")?;
                local_address(port)
            }),
            BrowserKind::Webkit => {
                if !is_headed() {
                    let (process, display_number) = start_virtual_display();
                    command
                        .env("DISPLAY", format!(":{display_number}"))
                        .env_remove("WAYLAND_DISPLAY");
                    display = Some(process);
                }
                start_on_free_port(&mut command)
            }
        };

        Self {
            _process: process,
            address,
            _display: display,
            _directory: directory,
        }
    }
}

/// Starts `Xvfb` and returns the process and its display number.
fn start_virtual_display() -> (Process, u32) {
    let mut command = Command::new("Xvfb");
    command.args([
        "-displayfd",
        "1",
        "-nolisten",
        "tcp",
        "-screen",
        "0",
        &format!("{WINDOW_WIDTH}x{WINDOW_HEIGHT}x24"),
    ]);
    Process::start(&mut command, |line| line.parse().ok())
}

/// Starts a driver on a free port and waits until it accepts connections. This is for drivers that
/// can't pick their own port or report when they're listening.
///
/// The driver listens on `127.0.0.2`, which nothing else uses, so another program can't take the
/// chosen port before the driver binds it.
fn start_on_free_port(command: &mut Command) -> (Process, SocketAddr) {
    let address = TcpListener::bind("127.0.0.2:0")
        .and_then(|listener| listener.local_addr())
        .expect("failed to bind a port");
    command
        .arg(format!("--host={}", address.ip()))
        .arg(format!("--port={}", address.port()));
    let process = Process::spawn(command.stdout(Stdio::null()));

    for _ in 0..CONNECT_ATTEMPTS_MAX {
        if TcpStream::connect(address).is_ok() {
            return (process, address);
        }
        thread::sleep(POLL_INTERVAL);
    }
    panic!(
        "{} isn't listening on {address}",
        command.get_program().display()
    );
}

/// A child process that's killed when dropped.
struct Process(Child);

impl Process {
    fn spawn(command: &mut Command) -> Self {
        let child = command.stdin(Stdio::null()).stderr(Stdio::null()).spawn();
        Self(child.unwrap_or_else(|error| {
            panic!(
                "failed to start {}: {error}",
                command.get_program().display()
            )
        }))
    }

    /// Starts a process and reads its output until `parse_line` returns a value.
    ///
    /// If the process exits first, it's launched again. `chromedriver` needs this because it picks
    /// a free IPv4 port, then exits if the same port is taken on IPv6.
    fn start<T>(
        command: &mut Command,
        mut parse_line: impl FnMut(String) -> Option<T>,
    ) -> (Self, T) {
        for _ in 0..LAUNCH_ATTEMPTS_MAX {
            let mut process = Self::spawn(command.stdout(Stdio::piped()));
            let mut output =
                BufReader::new(process.0.stdout.take().expect("stdout should be piped"));
            let parsed = output
                .by_ref()
                .lines()
                .map_while(Result::ok)
                .find_map(&mut parse_line);

            // Keep draining the pipe, or the process would block or exit on a later write.
            thread::spawn(move || io::copy(&mut output, &mut io::sink()));
            if let Some(value) = parsed {
                return (process, value);
            }
        }
        panic!(
            "{} exited before it was ready",
            command.get_program().display()
        )
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // `kill` can fail if the process has already exited. `wait` reaps it either way.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

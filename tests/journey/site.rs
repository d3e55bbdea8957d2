//! A static host for the release build: files below a path, with content types and compression. It records the
//! requests, and can answer wrongly in every way that is known of hosts and networks.

use std::{
    collections::BTreeMap,
    fs,
    io::{self, BufRead, BufReader, Write},
    net::{SocketAddr, TcpListener, TcpStream},
    path::{Component, Path, PathBuf},
    process::Command,
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, Ordering},
    },
    thread::{self, JoinHandle},
    time::Duration,
};

/// The app is below the root, so that an address that is not relative to the page fails.
const BASE: &str = "/deep/er/";

/// A page of the same origin without the app, on which a test can change the storage.
const EMPTY_PAGE: &str = "empty.html";

/// A request and the status of its answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hit {
    /// Path and query as the browser sent them.
    pub path: String,
    /// Status of the answer; 0 where there was none.
    pub status: u16,
}

/// What is wrong with the answer to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The status, with a text of the host's own.
    Status(u16),
    /// A page to sign in, as if it was the file.
    Portal,
    /// A redirect to such a page.
    RedirectToPortal,
    /// A redirect to the same file under another name.
    RedirectToOtherName,
    /// The connection ends without an answer.
    Dropped,
    /// The same for all files but the service worker, which the browser asks for when it likes.
    DroppedButWorker,
    /// The connection ends in the middle of the file.
    Cut,
    /// The answer comes only when the fault ends.
    Hangs,
    /// One bit in the middle of the file is another one.
    Flipped,
    /// The type is that of other data.
    WrongType,
    /// The file is empty.
    Empty,
    /// The file has this text.
    Text(&'static str),
    /// The answer may not be stored.
    VariesByAll,
}

/// All faults of a single file, as a first visitor may meet them.
pub const FAULTS: [Fault; 10] = [
    Fault::Status(404),
    Fault::Status(500),
    Fault::Portal,
    Fault::RedirectToPortal,
    Fault::Dropped,
    Fault::Cut,
    Fault::Hangs,
    Fault::Flipped,
    Fault::WrongType,
    Fault::Empty,
];

/// The page of a network that wants its guests to sign in.
const PORTAL: &str = "<!doctype html><title>Sign in</title><p>Welcome to the network";

/// Another name of the page of the app.
const HOME_PAGE: &str = "home.html";

/// How long the host sleeps before it looks whether a fault has ended.
const PAUSE: Duration = Duration::from_millis(10);

/// Where the sign-in page is.
const PORTAL_PAGE: &str = "portal.html";

/// The host; it stops when it is dropped.
pub struct Site {
    address: SocketAddr,
    folder: Arc<Folder>,
    thread: Option<JoinHandle<()>>,
}

/// Size of the largest file that the host compresses, in bytes. Only a plain build has larger ones: to compress them
/// takes seconds.
const PACKED_MAX: usize = 4_000_000;

/// Files and their compressed contents (`gzip -9`), shared by all hosts, because compressing takes time.
static PACKED: Mutex<BTreeMap<Vec<u8>, Vec<u8>>> = Mutex::new(BTreeMap::new());

/// The folder that the host serves, and its requests so far.
struct Folder {
    dist: Mutex<PathBuf>,
    /// Files whose names contain the text have the fault.
    fault: Mutex<Option<(String, Fault)>>,
    hits: Mutex<Vec<Hit>>,
    closed: AtomicBool,
}

impl Site {
    /// Serves the folder that `HSM_DOJO_DIST` names, at a free port.
    pub fn start() -> Self {
        let dist = built();
        assert!(
            dist.join("index.html").is_file(),
            "no built app in {}; `make build` makes it",
            dist.display()
        );
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let address = listener.local_addr().expect("an address with a port");
        let folder = Arc::new(Folder {
            dist: Mutex::new(dist),
            fault: Mutex::default(),
            hits: Mutex::default(),
            closed: AtomicBool::new(false),
        });
        let thread = thread::spawn({
            let folder = Arc::clone(&folder);
            move || accept(&listener, &folder)
        });
        Self {
            address,
            folder,
            thread: Some(thread),
        }
    }

    /// Address of the app, with an empty route.
    pub fn app(&self) -> String {
        format!("http://{}{BASE}", self.address)
    }

    /// Address of the page without the app.
    pub fn empty_page(&self) -> String {
        format!("{}{EMPTY_PAGE}", self.app())
    }

    /// Serves another folder from now on.
    pub fn serve(&self, dist: &Path) {
        dist.clone_into(
            &mut self
                .folder
                .dist
                .lock()
                .expect("no thread of the host has panicked"),
        );
    }

    /// Closes the connection for files whose names contain this text. With `""`, no request gets an answer.
    pub fn lose(&self, part: Option<&str>) {
        self.spoil(part.map(|part| (part, Fault::Dropped)));
    }

    /// Answers wrongly for files whose names contain the text.
    pub fn spoil(&self, fault: Option<(&str, Fault)>) {
        let fault = fault.map(|(part, fault)| (part.to_owned(), fault));
        *self
            .folder
            .fault
            .lock()
            .expect("no thread of the host has panicked") = fault;
    }

    /// Returns the text of the file at an address of the app.
    pub fn text_at(&self, address: &str) -> Option<String> {
        let path = address.strip_prefix(&format!("http://{}", self.address))?;
        let content = fs::read(self.folder.file(path)?).ok()?;
        Some(String::from_utf8_lossy(&content).into_owned())
    }

    /// The requests so far.
    pub fn hits(&self) -> Vec<Hit> {
        self.folder
            .hits
            .lock()
            .expect("no thread of the host has panicked")
            .clone()
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        self.folder.closed.store(true, Ordering::Release);
        // The listener checks the flag at the next connection.
        if TcpStream::connect(self.address).is_ok()
            && let Some(thread) = self.thread.take()
        {
            // A panic of that thread has been reported already; a second one here would hide the test's own.
            let _ = thread.join();
        }
    }
}

/// The folder of the built app.
pub fn built() -> PathBuf {
    let dist = std::env::var_os("HSM_DOJO_DIST");
    PathBuf::from(dist.expect("HSM_DOJO_DIST names the built app; `make test-journey` sets it"))
}

/// Each connection has a thread, because a browser opens several at once.
fn accept(listener: &TcpListener, folder: &Arc<Folder>) {
    for stream in listener.incoming().map_while(Result::ok) {
        if folder.closed.load(Ordering::Acquire) {
            return;
        }
        let folder = Arc::clone(folder);
        // A browser may close the connection during an answer.
        thread::spawn(move || drop(converse(&stream, &folder)));
    }
}

/// Answers request after request until the browser hangs up.
fn converse(mut stream: &TcpStream, folder: &Folder) -> io::Result<()> {
    let mut requests = BufReader::new(stream);
    loop {
        let mut request = String::new();
        // A request without a body ends in an empty line; the app has no other requests.
        while requests.read_line(&mut request)? > 2 {}
        let Some(path) = request.split(' ').nth(1) else {
            return Ok(());
        };
        if folder.hangs(path) {
            folder.note(path, 0);
            while folder.hangs(path) && !folder.closed.load(Ordering::Acquire) {
                thread::sleep(PAUSE);
            }
        }
        let answer = folder.answer(path);
        stream.write_all(&answer.bytes)?;
        if answer.ends {
            return Ok(());
        }
    }
}

/// An answer as it goes over the connection.
struct Answer {
    bytes: Vec<u8>,
    /// The connection ends after it.
    ends: bool,
}

impl Folder {
    /// Returns what is wrong with this path.
    fn fault(&self, path: &str) -> Option<Fault> {
        let name = path
            .strip_prefix(BASE)
            .and_then(|below| below.split('?').next())?;
        let name = if name.is_empty() {
            "./index.html"
        } else {
            name
        };
        let fault = self
            .fault
            .lock()
            .expect("no thread of the host has panicked");
        fault
            .as_ref()
            .filter(|(part, _)| name.contains(part.as_str()))
            .map(|(_, fault)| *fault)
    }

    fn hangs(&self, path: &str) -> bool {
        self.fault(path) == Some(Fault::Hangs)
    }

    fn note(&self, path: &str, status: u16) {
        let hit = Hit {
            path: path.to_owned(),
            status,
        };
        self.hits
            .lock()
            .expect("no thread of the host has panicked")
            .push(hit);
    }

    fn answer(&self, path: &str) -> Answer {
        let fault = self.fault(path);
        if fault == Some(Fault::Dropped)
            || fault == Some(Fault::DroppedButWorker) && !path.ends_with("/sw.js")
        {
            self.note(path, 0);
            return Answer {
                bytes: Vec::new(),
                ends: true,
            };
        }
        let found = self.find(path);
        let mut status = if found.is_some() { 200 } else { 404 };
        let (mut headers, mut body) = found.unwrap_or((
            vec!["Content-Type: text/plain".to_owned()],
            b"not here".to_vec(),
        ));
        let portal = || {
            (
                vec!["Content-Type: text/html".to_owned()],
                PORTAL.as_bytes().to_vec(),
            )
        };
        match fault {
            Some(Fault::Status(other)) => {
                status = other;
                (headers, body) = (
                    vec!["Content-Type: text/html".to_owned()],
                    b"<h1>The host has a problem</h1>".to_vec(),
                );
            }
            Some(Fault::Portal) => (headers, body) = portal(),
            Some(Fault::RedirectToPortal) => {
                (status, headers) = (302, vec![format!("Location: {BASE}{PORTAL_PAGE}")])
            }
            Some(Fault::RedirectToOtherName) => {
                (status, headers) = (302, vec![format!("Location: {BASE}{HOME_PAGE}")])
            }
            Some(Fault::Flipped) => {
                let mut plain = self
                    .file(path)
                    .and_then(|file| fs::read(file).ok())
                    .unwrap_or_default();
                let middle = plain.len() / 2;
                plain[middle] ^= 1;
                (headers, body) = (vec![headers.swap_remove(0)], plain);
            }
            Some(Fault::WrongType) => {
                headers[0] = "Content-Type: application/octet-stream".to_owned()
            }
            Some(Fault::Empty) => (headers, body) = (vec![headers.swap_remove(0)], Vec::new()),
            Some(Fault::Text(text)) => {
                (headers, body) = (vec![headers.swap_remove(0)], text.as_bytes().to_vec())
            }
            Some(Fault::VariesByAll) => headers.push("Vary: *".to_owned()),
            Some(Fault::Cut | Fault::Hangs | Fault::Dropped | Fault::DroppedButWorker) | None => {}
        }
        self.note(path, status);
        let head = format!(
            "HTTP/1.1 {status} -\r\n{}\r\nContent-Length: {}\r\n\r\n",
            headers.join("\r\n"),
            body.len()
        );
        let ends = fault == Some(Fault::Cut);
        body.truncate(if ends { body.len() / 2 } else { body.len() });
        Answer {
            bytes: [head.into_bytes(), body].concat(),
            ends,
        }
    }

    /// Returns the headers and the body for a path.
    fn find(&self, path: &str) -> Option<(Vec<String>, Vec<u8>)> {
        let name = path.strip_prefix(BASE)?.split('?').next()?;
        if name == PORTAL_PAGE {
            return Some((
                vec!["Content-Type: text/html".to_owned()],
                PORTAL.as_bytes().to_vec(),
            ));
        }
        if name == EMPTY_PAGE {
            // It has an empty icon, so that the browser does not ask for one at the root.
            let page = b"<!doctype html><title>Empty</title><link rel=icon href='data:,'>";
            return Some((vec!["Content-Type: text/html".to_owned()], page.to_vec()));
        }
        let file = self.file(path)?;
        let content = fs::read(&file).ok()?;
        let mut headers = vec![format!("Content-Type: {}", kind(&file))];
        if name.is_empty()
            && !content
                .windows(POLICY_NAME.len())
                .any(|part| part == POLICY_NAME.as_bytes())
        {
            headers.push(format!("{POLICY_NAME}: {POLICY}"));
        }
        if content.len() > PACKED_MAX {
            return Some((headers, content));
        }
        headers.push("Content-Encoding: gzip".to_owned());
        Some((headers, pack(&file, content)))
    }

    /// Returns the file for a path, which must stay inside the folder.
    fn file(&self, path: &str) -> Option<PathBuf> {
        let below = path.strip_prefix(BASE)?.split('?').next()?;
        let name = Path::new(if below.is_empty() || below == HOME_PAGE {
            "index.html"
        } else {
            below
        });
        let inside = name
            .components()
            .all(|part| matches!(part, Component::Normal(_)));
        inside.then(|| {
            self.dist
                .lock()
                .expect("no thread of the host has panicked")
                .join(name)
        })
    }
}

/// The policy for a page that has none, as a plain build: that of the shipped build, but for scripts in the page.
const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval' 'unsafe-inline'; style-src 'self'; \
                      img-src 'self'; font-src 'self'; connect-src 'self'; manifest-src 'self'; worker-src 'self'; \
                      base-uri 'none'; form-action 'none'; require-trusted-types-for 'script'; trusted-types default";
const POLICY_NAME: &str = "Content-Security-Policy";

/// Compresses a file with this content.
fn pack(path: &Path, content: Vec<u8>) -> Vec<u8> {
    let mut packed = PACKED.lock().expect("no thread of the host has panicked");
    let compress = || {
        Command::new("gzip")
            .arg("-9cn")
            .arg(path)
            .output()
            .expect("gzip compresses")
            .stdout
    };
    packed.entry(content).or_insert_with(compress).clone()
}

fn kind(name: &Path) -> &'static str {
    match name.extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript",
        Some("css") => "text/css",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("txt") => "text/plain",
        Some("webmanifest") => "application/manifest+json",
        Some("json") => "application/json",
        _ => "application/octet-stream",
    }
}

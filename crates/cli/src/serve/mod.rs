//! `hsm-dojo serve`, which lets real AWS clients use a state file over HTTP (`docs/ci.md`).
//!
//! A request passes through [`connection`], [`guard`], [`request`], and [`backend`], and [`reply`]
//! encodes the result. Everything runs on one thread, because the state file's lock allows only one
//! call at a time anyway. A slow client doesn't hold up the others.

mod backend;
mod background;
mod connection;
pub(crate) mod ec2;
mod error;
mod guard;
mod reply;
mod request;

use std::{
    cell::RefCell,
    io,
    net::{Ipv4Addr, SocketAddr},
    process,
    rc::Rc,
    thread,
    time::Duration,
};

use serde_json::Value;
use signal_hook::{
    consts::{SIGINT, SIGTERM},
    iterator::Signals,
};
use tokio::{
    net::TcpListener,
    runtime,
    sync::{oneshot, watch},
    task::{self, JoinSet, LocalSet},
    time,
};

pub(crate) use self::background::BackgroundServer;
use self::{
    backend::{Backend, Subnets},
    ec2::Emulator,
    error::Error,
    guard::Guard,
    request::ApiRequest,
};
use crate::{
    args::options::{CommandArgs, Subcommand},
    commands::target::Target,
    failure::Failure,
    terminal::screen::{self, Screen},
};

const DEFAULT_PORT: u16 = 4590;

/// Further clients wait to be accepted. This leaves file descriptors for the state file even under
/// macOS's default limit of 256.
const CONNECTIONS_MAX: usize = 200;

/// How long requests in progress have to finish when the server stops.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(2);

const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);

type Responder = oneshot::Sender<Result<Value, Error>>;

/// The state that all connections share.
struct Server {
    backend: RefCell<Backend>,
    queue: RefCell<Vec<(ApiRequest, Responder)>>,
    guard: Guard,
    /// The exit status, once the server has been told to stop.
    exit_status: watch::Sender<Option<i32>>,
    /// If `false`, only the errors that have an explanation are logged.
    logs_every_request: bool,
}

impl Server {
    /// Runs `request` along with any others that have arrived. Saving takes much longer than an
    /// operation does, so concurrent clients share one save.
    async fn invoke(&self, request: ApiRequest) -> Result<Value, Error> {
        let (responder, response) = oneshot::channel();
        self.queue.borrow_mut().push((request, responder));
        task::yield_now().await;

        let (requests, responders): (Vec<_>, Vec<_>) = self.queue.take().into_iter().unzip();
        if !requests.is_empty() {
            let results = self.backend.borrow_mut().invoke_all(&requests);
            for (responder, result) in responders.into_iter().zip(results) {
                let _ = responder.send(result);
            }
        }
        response
            .await
            .expect("every queued request should get a result")
    }

    /// Waits until the server is told to stop.
    async fn stopping(&self) {
        let _ = self.exit_status.subscribe().wait_for(Option::is_some).await;
    }
}

pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let options = command_args.serve.clone();
    let target = Target::new(Subcommand::Serve, command_args)?;
    if let Some(extra) = target.operands.first() {
        return Err(Subcommand::Serve.usage_error(&format!("unexpected argument {extra:?}")));
    }
    let subnets = match (options.ec2_endpoint, options.any_subnet) {
        (Some(_), true) => {
            return Err(Subcommand::Serve
                .usage_error("--ec2-endpoint looks up the subnets, so remove --any-subnet"));
        }
        (Some(url), false) => Subnets::LookedUp(Emulator::new(*url)),
        (None, true) => Subnets::Guessed,
        (None, false) => Subnets::Rejected,
    };
    // Don't create a state file just because its name was mistyped.
    target.world()?;

    let address = SocketAddr::new(
        options.listen.unwrap_or(Ipv4Addr::LOCALHOST.into()),
        options.port.unwrap_or(DEFAULT_PORT),
    );
    let failure = |error| Failure::Listen(address, error);
    let runtime = runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(failure)?;
    let listener = runtime
        .block_on(TcpListener::bind(address))
        .map_err(failure)?;
    let server = Rc::new(Server {
        backend: RefCell::new(Backend::open(target.settings, subnets)?),
        queue: RefCell::default(),
        guard: Guard::new(address.ip(), options.allowed_hosts),
        exit_status: watch::Sender::new(None),
        logs_every_request: true,
    });
    stop_on_signal(server.exit_status.clone()).map_err(failure)?;

    screen::print_notice(
        "This server is unauthenticated, so anyone who can connect can change the simulated \
         account. Use made-up credentials. Press Ctrl-C to stop.",
    );
    let address = listener.local_addr().map_err(failure)?;
    Screen::new().print(&format!("http://{address}\n"))?;

    LocalSet::new().block_on(&runtime, accept_connections(listener, &server));
    Ok(server.exit_status.borrow().unwrap_or(0))
}

fn stop_on_signal(exit_status: watch::Sender<Option<i32>>) -> io::Result<()> {
    let mut signals = Signals::new([SIGINT, SIGTERM])?;
    thread::Builder::new().spawn(move || {
        if let Some(signal) = signals.forever().next() {
            exit_status.send_modify(|status| *status = status.or(Some(0)));
            // The main thread can't respond while it waits for another process to release the
            // state file. Saves are atomic, so it's safe to exit without it.
            thread::sleep(2 * SHUTDOWN_GRACE);
            process::exit(128 + signal);
        }
    })?;
    Ok(())
}

async fn accept_connections(listener: TcpListener, server: &Rc<Server>) {
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            () = server.stopping() => break,
            Some(_) = connections.join_next() => {}
            accepted = listener.accept(), if connections.len() < CONNECTIONS_MAX => match accepted {
                Ok((stream, _)) => {
                    connections.spawn_local(connection::serve(stream, Rc::clone(server)));
                }
                Err(error) => {
                    screen::print_notice(&format!("can't accept a connection: {error}."));
                    time::sleep(ACCEPT_RETRY_DELAY).await;
                }
            },
        }
    }
    drop(listener);
    let _ = time::timeout(SHUTDOWN_GRACE, connections.join_all()).await;
}

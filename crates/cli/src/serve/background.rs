//! Serves a state file from a thread, for as long as `hsm-dojo run` needs it.

use std::{
    net::{self, Ipv4Addr, SocketAddr},
    rc::Rc,
    thread::{self, JoinHandle},
};

use dojo_store::settings::Settings;
use tokio::{net::TcpListener, runtime, sync::watch, task::LocalSet};

use super::{
    Server, accept_connections,
    backend::{Backend, Subnets},
    guard::Guard,
};
use crate::failure::Failure;

const ADDRESS: SocketAddr = SocketAddr::new(net::IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

/// The usual size of a main thread's stack, which is where the simulation otherwise runs.
const STACK_BYTES: usize = 8 << 20;

pub(crate) struct BackgroundServer {
    url: String,
    exit_status: watch::Sender<Option<i32>>,
    thread: JoinHandle<Result<(), Failure>>,
}

impl BackgroundServer {
    /// Listens on a free loopback port. Clients can connect as soon as this returns.
    pub(crate) fn start(settings: Settings) -> Result<Self, Failure> {
        let listener = net::TcpListener::bind(ADDRESS).map_err(failure)?;
        listener.set_nonblocking(true).map_err(failure)?;
        let url = format!("http://{}", listener.local_addr().map_err(failure)?);
        let exit_status = watch::Sender::new(None);
        let sender = exit_status.clone();
        let thread = thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn(move || serve(listener, settings, sender))
            .map_err(failure)?;
        Ok(Self {
            url,
            exit_status,
            thread,
        })
    }

    pub(crate) fn url(&self) -> &str {
        &self.url
    }

    /// Finishes the requests in progress, and returns the status that `hsm-dojo serve` would.
    pub(crate) fn stop(self) -> Result<i32, Failure> {
        self.exit_status
            .send_modify(|status| *status = status.or(Some(0)));
        self.thread.join().expect("a panic should abort")?;
        Ok(self.exit_status.borrow().unwrap_or(0))
    }
}

fn serve(
    listener: net::TcpListener,
    settings: Settings,
    exit_status: watch::Sender<Option<i32>>,
) -> Result<(), Failure> {
    let runtime = runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(failure)?;
    LocalSet::new().block_on(&runtime, async {
        let server = Rc::new(Server {
            backend: Backend::open(settings, Subnets::Rejected)?.into(),
            queue: Vec::new().into(),
            guard: Guard::new(ADDRESS.ip(), Vec::new()),
            exit_status,
            logs_every_request: false,
        });
        accept_connections(TcpListener::from_std(listener).map_err(failure)?, &server).await;
        Ok(())
    })
}

fn failure(error: std::io::Error) -> Failure {
    Failure::Listen(ADDRESS, error)
}

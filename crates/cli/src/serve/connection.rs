//! Handles the requests on one HTTP connection, within limits on size and time.

use std::{convert::Infallible, pin::pin, rc::Rc, time::Duration};

use dojo_store::run_log::Entry;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::{
    Method, Request, Response, StatusCode,
    body::{Body, Bytes, Incoming},
    header::{CONNECTION, HeaderValue},
    http::request::Parts,
    server::conn::http1,
    service::service_fn,
};
use hyper_util::rt::TokioIo;
use serde_json::json;
use tokio::{
    io::{self, AsyncWriteExt},
    net::TcpStream,
    sync::Notify,
    time::timeout,
};

use super::{
    Server,
    error::Error,
    reply,
    request::{Destination, Protocol},
};
use crate::{failure::NOT_SIMULATED, terminal::screen};

/// About twice the size of the largest request that the service models allow.
const BODY_BYTES_MAX: usize = 256 << 10;
const HEADER_BYTES_MAX: usize = 64 << 10;

const BODY_TIMEOUT: Duration = Duration::from_secs(10);

/// How long a client has to read a response and send its next request's headers. This avoids the
/// round numbers that polling loops use, so that a connection doesn't close just as it's reused.
const IDLE_TIMEOUT: Duration = Duration::from_secs(17);

/// How long to discard a rejected request's body. Closing a socket with unread data resets the
/// connection, and the client might never see the error.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) async fn serve(mut stream: TcpStream, server: Rc<Server>) {
    let _ = stream.set_nodelay(true);
    exchange(&mut stream, &server).await;

    let _ = stream.shutdown().await;
    let mut sink = io::sink();
    tokio::select! {
        _ = timeout(DRAIN_TIMEOUT, io::copy(&mut stream, &mut sink)) => {}
        () = server.stopping() => {}
    }
}

/// Responds to requests until the client disconnects or goes idle, or the server stops.
async fn exchange(stream: &mut TcpStream, server: &Server) {
    let activity = Notify::new();
    let service = service_fn(|request| async {
        activity.notify_one();
        Ok::<_, Infallible>(respond(request, server).await)
    });
    let connection = http1::Builder::new()
        .half_close(true)
        .max_buf_size(HEADER_BYTES_MAX)
        .serve_connection(TokioIo::new(stream), service);
    let mut connection = pin!(connection);
    let idle = async { while timeout(IDLE_TIMEOUT, activity.notified()).await.is_ok() {} };

    let result = tokio::select! {
        biased;
        result = &mut connection => result,
        () = idle => Ok(()),
        () = server.stopping() => {
            connection.as_mut().graceful_shutdown();
            connection.await
        }
    };
    if let Err(error) = result
        && error.is_parse()
    {
        screen::print_notice(&format!(
            "Rejected a request that isn't plain HTTP/1.1: {error}."
        ));
    }
}

async fn respond(request: Request<Incoming>, server: &Server) -> Response<Full<Bytes>> {
    let (head, body) = request.into_parts();
    let protocol = Protocol::of(&head);
    let body = match receive(&head, body, server).await {
        Ok(body) => body,
        Err(error) => {
            log("-", Some(&error));
            let mut response = reply::encode(protocol, Err(error));
            response
                .headers_mut()
                .insert(CONNECTION, HeaderValue::from_static("close"));
            return response;
        }
    };

    // Health checks aren't logged, since a container runtime sends one every few seconds.
    if head.uri.path() == "/health" && matches!(head.method, Method::GET | Method::HEAD) {
        let health = server.backend.borrow().check_health();
        return reply::encode(Protocol::Json, health.map(|()| json!({ "status": "ok" })));
    }

    let destination = Destination::of(&head, &body);
    let result = match destination.decode(&head, &body) {
        Ok(request) => server.invoke(request).await,
        Err(error) => Err(error),
    };
    let mut backend = server.backend.borrow_mut();
    let result = result.map_err(|error| backend.record_if_unsupported(error));
    let error = result.as_ref().err();
    if let Some(error) = error.filter(|error| !error.is_not_simulated())
        && let Some(log) = backend.run_log()
    {
        log.append(&Entry::Rejected(format!("{destination}: {}", error.code)));
    }
    if backend.is_strict() && error.is_some_and(Error::is_not_simulated) {
        server.exit_status.send_replace(Some(NOT_SIMULATED.into()));
    }
    if server.logs_every_request || error.is_some_and(|error| error.explanation.is_some()) {
        log(&destination.to_string(), error);
    }
    reply::encode(protocol, result)
}

/// Checks that the request is allowed, then reads its body.
async fn receive(head: &Parts, body: Incoming, server: &Server) -> Result<Bytes, Error> {
    server.guard.check(head)?;
    let too_large = || {
        let message = format!(
            "The request body is larger than the {} KiB limit.",
            BODY_BYTES_MAX >> 10
        );
        Error::new(
            StatusCode::PAYLOAD_TOO_LARGE,
            "RequestEntityTooLargeException",
            message,
        )
    };
    if body.size_hint().lower() > BODY_BYTES_MAX as u64 {
        return Err(too_large());
    }
    match timeout(BODY_TIMEOUT, Limited::new(body, BODY_BYTES_MAX).collect()).await {
        Ok(Ok(body)) => Ok(body.to_bytes()),
        Ok(Err(error)) if error.is::<LengthLimitError>() => Err(too_large()),
        Ok(Err(_)) => Err(Error::malformed("The request body is incomplete.")),
        Err(_) => {
            let message = format!(
                "The request body didn't arrive within {} seconds.",
                BODY_TIMEOUT.as_secs()
            );
            Err(Error::new(
                StatusCode::REQUEST_TIMEOUT,
                "RequestTimeoutException",
                message,
            ))
        }
    }
}

/// Logs a request on one line, without its parameters.
fn log(destination: &str, error: Option<&Error>) {
    let mut line = match error {
        Some(error) => format!("{} {destination} {}", error.status.as_u16(), error.code),
        None => format!("200 {destination}"),
    };
    if let Some(explanation) = error.and_then(|error| error.explanation.as_ref()) {
        line = format!("{line}: {}", explanation.replace('\n', " "));
    }
    screen::print_notice(&line);
}

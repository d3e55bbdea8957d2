//! The cmi5 connection, which sends xAPI requests to the endpoint given in the launch URL.
//!
//! Requests are sent one at a time, except while the page is unloading. Section numbers refer to
//! the cmi5 specification.

use std::{cell::RefCell, collections::VecDeque, rc::Rc};

use dojo_base::saved;
use dojo_classroom::platform::{
    Report,
    cmi5::{
        Delivery, Launch, LaunchData, Statement, Timestamps, Verb, closing_batch, closing_record,
    },
};
use js_sys::{Object, Reflect, encode_uri_component};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortSignal, RequestInit, Response};

use super::connection::{Connection, LaunchResult, LaunchedLesson, Receipt};
use crate::web::browser;

/// The timeout for all of the launch requests combined. The exit requests get the same amount of
/// time. It's short because the learner is waiting.
const FOREGROUND_TIMEOUT_MS: u32 = 8_000;

/// The timeout for each background request, such as a progress report.
const BACKGROUND_TIMEOUT_MS: u32 = 30_000;

/// The ID of the xAPI state document that holds the lesson's progress record.
const RECORD_STATE_ID: &str = "hsm-dojo";

#[derive(Clone)]
struct Request {
    method: &'static str,
    url: String,
    /// The authorization token. It's empty in the request that fetches the token.
    token: String,
    /// The `Content-Type` header's value and the request body.
    body: Option<(&'static str, String)>,
    /// Whether the request should complete even if the page closes.
    ///
    /// Browsers limit such requests to a combined 64 KiB, so only the session's final requests set
    /// this. Those requests resend anything that the learning platform hasn't acknowledged.
    keepalive: bool,
}

impl Request {
    /// Starts the request without waiting for a response.
    fn start(&self, signal: &AbortSignal) -> Option<JsFuture> {
        let init = RequestInit::new();
        let headers = Object::new();
        let set_header = |name: &str, value: &str| {
            _ = Reflect::set(&headers, &name.into(), &value.into());
        };

        if !self.token.is_empty() {
            set_header("Authorization", &format!("Basic {}", self.token));
            set_header("X-Experience-API-Version", "1.0.3");
        }
        if let Some((content_type, text)) = &self.body {
            set_header("Content-Type", content_type);
            init.set_body(&text.into());
        }
        init.set_method(self.method);
        init.set_headers(&headers);
        init.set_signal(Some(signal));
        _ = Reflect::set(&init, &"keepalive".into(), &self.keepalive.into());

        Some(JsFuture::from(
            web_sys::window()?.fetch_with_str_and_init(&self.url, &init),
        ))
    }

    /// Sends the request and returns the status code and body, or `None` if there's no response.
    async fn send(&self, signal: &AbortSignal) -> Option<(u16, String)> {
        let response: Response = self.start(signal)?.await.ok()?.unchecked_into();
        let text = JsFuture::from(response.text().ok()?).await.ok()?;
        Some((response.status(), text.as_string().unwrap_or_default()))
    }
}

/// Connects to the learning platform specified in the page's query string.
pub(super) fn connect(on_launch: Box<dyn FnOnce(LaunchResult)>) {
    match Launch::read(browser::query_parameter) {
        Some(launch) => yew::platform::spawn_local(async {
            let learner = launch.learner();
            on_launch(open_session(launch).await.ok_or(Some(learner)));
        }),
        None => on_launch(Err(None)),
    }
}

/// Fetches the auth token, launch data, and saved progress record. Returns `None` if any of these
/// steps fails.
async fn open_session(launch: Launch) -> Option<LaunchedLesson> {
    let signal = AbortSignal::timeout_with_u32(FOREGROUND_TIMEOUT_MS);
    let token_request = Request {
        method: "POST",
        url: launch.fetch.clone(),
        token: String::new(),
        body: None,
        keepalive: false,
    };
    let (_, body) = token_request.send(&signal).await?;
    let token = saved::parse(&body).ok()?["auth-token"].as_str()?.to_owned();

    let get = async |url| {
        let request = Request {
            method: "GET",
            url,
            token: token.clone(),
            body: None,
            keepalive: false,
        };
        request.send(&signal).await
    };
    let (_, body) = get(state_url(&launch, "LMS.LaunchData")).await?;
    let data = LaunchData::read(&body)?;

    // Section 11 of the cmi5 spec requires fetching the learner's preferences. They're ignored
    // because the app has only one language and no audio.
    let agent = url_encode(&launch.actor);
    _ = get(format!(
        "{}agents/profile?profileId=cmi5LearnerPreferences&agent={agent}",
        launch.endpoint
    ))
    .await;

    let record = match get(state_url(&launch, RECORD_STATE_ID)).await? {
        (200, text) => Some(text),
        (404, _) => None,
        // A record may exist, so give up rather than risk overwriting it.
        _ => return None,
    };

    let learner = launch.learner();
    let is_for_credit = data.for_credit;
    let mastery = data.mastery();
    let return_url = data.return_url.clone();
    let session = Rc::new(Session::new(launch, data, token));
    if !is_for_credit {
        // The `initialized` statement is normally sent with the first report. A session that isn't
        // for credit sends no reports, so send the statement now.
        let session = Rc::clone(&session);
        yew::platform::spawn_local(async move {
            let statements = session.pending_statements(None, false);
            session.send_statements(statements).await;
        });
    }

    Some(LaunchedLesson {
        connection: session,
        learner,
        record,
        is_for_credit,
        mastery,
        return_url,
    })
}

/// Returns the URL of an xAPI state document for the learner's registration.
fn state_url(launch: &Launch, state_id: &str) -> String {
    let endpoint = &launch.endpoint;
    let activity = url_encode(&launch.activity);
    let agent = url_encode(&launch.actor);
    let registration = url_encode(&launch.registration);
    format!(
        "{endpoint}activities/state?activityId={activity}&agent={agent}\
         &registration={registration}&stateId={state_id}"
    )
}

fn url_encode(text: &str) -> String {
    encode_uri_component(text).into()
}

fn background_timeout() -> AbortSignal {
    AbortSignal::timeout_with_u32(BACKGROUND_TIMEOUT_MS)
}

struct PendingStatement {
    statement: Statement,
    /// The name to add to [`Receipt::delivered`], which stops later sessions from resending the
    /// statement. `None` if the statement may be sent more than once.
    receipt_name: Option<String>,
}

/// A cmi5 session, which lasts from the `initialized` statement to the `terminated` statement.
struct Session {
    launch: Launch,
    data: LaunchData,
    token: String,
    /// The timestamp for the `initialized` statement.
    start_timestamp: String,
    /// When the session started, in milliseconds since the Unix epoch.
    start_millis: u64,
    /// The verbs of the statements that have been delivered in this session.
    sent_verbs: RefCell<Vec<Verb>>,
    timestamps: RefCell<Timestamps>,
    /// The session's final requests that are still awaiting a response. `None` until the session
    /// starts closing.
    closing: RefCell<Option<VecDeque<Request>>>,
}

impl Session {
    fn new(launch: Launch, data: LaunchData, token: String) -> Self {
        let mut timestamps = Timestamps::default();
        let start_millis = browser::now_millis();
        let start_timestamp = timestamps.issue(start_millis);
        Self {
            launch,
            data,
            token,
            start_timestamp,
            start_millis,
            sent_verbs: RefCell::default(),
            timestamps: RefCell::new(timestamps),
            closing: RefCell::default(),
        }
    }

    fn next_timestamp(&self) -> String {
        self.timestamps.borrow_mut().issue(browser::now_millis())
    }

    /// Returns the verbs that this session still has to send, in order. If `is_ending` is set, the
    /// list ends with `terminated`.
    fn pending_verbs(&self, report: Option<&Report>, is_ending: bool) -> Vec<Verb> {
        let mut verbs = vec![Verb::Initialized];
        if let Some(report) = report {
            verbs.extend(self.data.pending_verbs(report));
        }
        let sent_verbs = self.sent_verbs.borrow();
        verbs.retain(|verb| !sent_verbs.contains(verb));

        if is_ending {
            verbs.push(Verb::Terminated);
        } else {
            // Hold back `failed` until the session ends. The learner could still pass, and a
            // session can't report both `failed` and `passed`.
            verbs.retain(|verb| *verb != Verb::Failed);
        }
        verbs
    }

    /// Returns the statements that still have to be sent, in order. If `report` is `None`, the only
    /// possible statements are `initialized` and `terminated`.
    fn pending_statements(
        &self,
        report: Option<&Report>,
        is_ending: bool,
    ) -> Vec<PendingStatement> {
        let score = report.and_then(|report| report.score);
        let seconds = browser::now_millis().saturating_sub(self.start_millis) / 1_000;
        let context = (&self.launch, &self.data);

        let mut pending = Vec::new();
        for verb in self.pending_verbs(report, is_ending) {
            let timestamp = if verb == Verb::Initialized {
                self.start_timestamp.clone()
            } else {
                self.next_timestamp()
            };
            pending.push(PendingStatement {
                statement: Statement::new(verb, context, score, seconds, &timestamp),
                receipt_name: verb
                    .is_once_per_enrollment()
                    .then(|| verb.name().to_owned()),
            });
        }

        // If the session is ending, save interactions for the next session. They could push the
        // final requests over the browser's `keepalive` size limit.
        if !is_ending && let Some(report) = report {
            for interaction in &report.interactions {
                pending.push(PendingStatement {
                    statement: Statement::answered(interaction, context, &self.next_timestamp()),
                    receipt_name: Some(interaction.key()),
                });
            }
        }
        pending
    }

    fn put(&self, url: String, content_type: &'static str, text: String) -> Request {
        Request {
            method: "PUT",
            url,
            token: self.token.clone(),
            body: Some((content_type, text)),
            keepalive: false,
        }
    }

    fn put_statement(&self, Statement { id, text, .. }: &Statement) -> Request {
        self.put(
            format!("{}statements?statementId={id}", self.launch.endpoint),
            "application/json",
            text.clone(),
        )
    }

    fn put_record(&self, record: String) -> Request {
        self.put(
            state_url(&self.launch, RECORD_STATE_ID),
            "text/plain",
            record,
        )
    }

    /// Queues the requests that end the session, unless they've already been queued. The last
    /// request contains the `terminated` statement.
    fn close(&self, report: Option<&Report>) {
        if self.is_closing() {
            return;
        }

        let statements: Vec<_> = self
            .pending_statements(report, true)
            .into_iter()
            .map(|pending| pending.statement)
            .collect();
        let (singles, batch) = closing_batch(&statements);

        let mut requests: VecDeque<_> = singles
            .into_iter()
            .map(|statement| self.put_statement(statement))
            .collect();
        if let Some(record) = report.and_then(|report| closing_record(report, &statements)) {
            requests.push_back(self.put_record(record.to_owned()));
        }
        let url = format!("{}statements", self.launch.endpoint);
        requests.push_back(Request {
            method: "POST",
            ..self.put(url, "application/json", batch)
        });
        self.closing.replace(Some(requests));
    }

    fn is_closing(&self) -> bool {
        self.closing.borrow().is_some()
    }

    fn next_closing_request(&self) -> Option<Request> {
        self.closing.borrow().as_ref()?.front().cloned()
    }

    /// Sends the statements one at a time, stopping at the first failure.
    async fn send_statements(&self, statements: Vec<PendingStatement>) -> Receipt {
        let mut receipt = Receipt::default();
        for PendingStatement {
            statement,
            receipt_name,
        } in statements
        {
            // The session may have started closing during the previous request, and cmi5 forbids
            // any statement after `terminated` (section 9.3.8).
            if self.is_closing() {
                return receipt;
            }
            let request = self.put_statement(&statement);
            let response = request.send(&background_timeout()).await;
            match response.map(|(status, _)| statement.verb.delivery(status)) {
                Some(Delivery::Done) => receipt.delivered.extend(receipt_name),
                Some(Delivery::Unconfirmed) => {}
                Some(Delivery::Failed) | None => return receipt,
            }
            self.sent_verbs.borrow_mut().push(statement.verb);
        }
        receipt.is_accepted = true;
        receipt
    }
}

impl Connection for Session {
    fn send(self: Rc<Self>, report: Report, on_done: Box<dyn FnOnce(Receipt)>) {
        let statements = self.pending_statements(Some(&report), false);
        yew::platform::spawn_local(async move {
            let mut receipt = self.send_statements(statements).await;
            let request = self.put_record(report.record);
            receipt.is_accepted = receipt.is_accepted
                && !self.is_closing()
                && matches!(
                    request.send(&background_timeout()).await,
                    Some((200..=299, _))
                );
            on_done(receipt);
        });
    }

    fn leave(&self, report: Option<Report>) {
        self.close(report.as_ref());
        let requests = self.closing.replace(Some(VecDeque::new()));
        for mut request in requests.unwrap_or_default() {
            // The page is unloading, so let the request outlive it instead of awaiting a response.
            request.keepalive = true;
            _ = request.start(&background_timeout());
        }
    }

    fn exit(self: Rc<Self>, report: Option<Report>, on_done: Box<dyn FnOnce()>) {
        self.close(report.as_ref());
        yew::platform::spawn_local(async move {
            let signal = AbortSignal::timeout_with_u32(FOREGROUND_TIMEOUT_MS);
            while let Some(request) = self.next_closing_request() {
                // If there's no response, keep the request queued so that `leave` can retry it.
                if request.send(&signal).await.is_none() {
                    break;
                }
                if let Some(requests) = self.closing.borrow_mut().as_mut() {
                    requests.pop_front();
                }
            }
            on_done();
        });
    }
}

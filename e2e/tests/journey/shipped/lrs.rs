//! A mock learning record store (LRS) for the cmi5 tests.
//!
//! It launches lessons, stores documents and statements, and checks every request against the cmi5
//! specification. Numbers such as 9.3 refer to sections of that specification. The LRS is on a
//! different origin from the app, so the browser also sends CORS preflight requests.

use std::{
    collections::BTreeMap,
    io::{self, BufRead, BufReader, Write},
    net::{SocketAddr, TcpListener, TcpStream},
    sync::{Arc, Mutex, MutexGuard},
    thread,
    time::Duration,
};

use serde_json::{Value, json};

const REGISTRATION: &str = "760e3480-ba55-4991-94b0-01820dbd23a2";
const ACTIVITY: &str = "https://platform.example/activity/1";
const ACTOR: &str =
    r#"{"objectType":"Agent","account":{"homePage":"https://platform.example","name":"ann"}}"#;
const EXTENSIONS: &str = "https://w3id.org/xapi/cmi5/context/extensions";
const CATEGORIES: &str = "https://w3id.org/xapi/cmi5/context/categories";
const VERBS: &str = "http://adlnet.gov/expapi/verbs/";

/// The minimum passing score, on a scale from 0 to 1.
const MASTERY_SCORE: f64 = 0.8;

/// The length of a UUID in its hyphenated form.
const UUID_LEN: usize = 36;

const SECONDS_PER_DAY: f64 = 86_400.0;

/// How often a hanging request checks whether its fault has been cleared.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A failure that a test can inject into the LRS's request handling.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LrsFault {
    /// The LRS responds with this HTTP status and an empty body.
    Status(u16),
    /// The LRS closes the connection without responding.
    Dropped,
    /// The LRS handles the request, but its response is lost.
    Unconfirmed,
    /// The LRS doesn't respond until the fault is cleared.
    Hangs,
}

/// A running LRS. Its threads keep running until the test process exits.
pub(crate) struct Lrs {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    /// The number of the most recently launched session, starting at 1.
    latest_session: usize,
    /// The session number of the request being handled. It can be lower than `latest_session`,
    /// because a page may still be sending requests just after it's closed.
    request_session: usize,
    /// Whether the latest session has fetched its token, which it can do only once.
    token_issued: bool,
    /// The active fault, as `(pattern, fault)`. It affects requests whose method and URL contain
    /// the pattern.
    fault: Option<(&'static str, LrsFault)>,
    /// The learner's work, which the app saves as an xAPI state document.
    record: Option<String>,
    /// The xAPI statements received so far, as `(ID, statement)` pairs in order of arrival.
    statements: Vec<(String, Value)>,
    /// The cmi5 violations found in individual requests so far.
    violations: Vec<String>,
    /// The `returnURL` in the launch data, where the app sends the learner when they exit.
    return_url: String,
    /// The verbs of the statements received before the browser navigated to `return_url`.
    verbs_at_return: Option<Vec<String>>,
}

struct Request {
    /// The method and target, such as `POST /token?session=1`.
    line: String,
    method: String,
    path: String,
    query: BTreeMap<String, String>,
    /// Header values by lowercase name.
    headers: BTreeMap<String, String>,
    body: String,
}

/// An HTTP response, as `(status code, body)`.
type Response = (u16, String);

impl Lrs {
    pub(crate) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("failed to bind a port");
        let address = listener
            .local_addr()
            .expect("the listener should have an address");
        let return_url = format!("http://{address}/course");
        let state = Arc::new(Mutex::new(State {
            return_url,
            ..State::default()
        }));

        let shared = Arc::clone(&state);
        thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                let state = Arc::clone(&shared);
                thread::spawn(move || drop(serve_connection(&stream, &state)));
            }
        });
        Self { address, state }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// Starts a new session and returns its launch parameters as a query string (cmi5 section 8.1).
    pub(crate) fn launch(&self) -> String {
        let mut state = self.state();
        state.latest_session += 1;
        state.token_issued = false;

        let host = format!("http://{}", self.address);
        [
            ("endpoint", format!("{host}/xapi")),
            (
                "fetch",
                format!("{host}/token?session={}", state.latest_session),
            ),
            ("actor", ACTOR.to_owned()),
            ("registration", REGISTRATION.to_owned()),
            ("activityId", ACTIVITY.to_owned()),
        ]
        .map(|(name, value)| format!("{name}={}", percent_encode(&value)))
        .join("&")
    }

    /// Applies `fault` to every request that matches `pattern`, replacing any previous fault.
    /// `pattern` is a substring of the method and URL, formatted like `POST /token?session=1`.
    pub(crate) fn set_fault(&self, pattern: &'static str, fault: LrsFault) {
        self.state().fault = Some((pattern, fault));
    }

    /// Restores normal service and releases any hanging requests.
    pub(crate) fn clear_fault(&self) {
        self.state().fault = None;
    }

    /// Returns the verb of each statement, in order of arrival.
    pub(crate) fn verbs(&self) -> Vec<String> {
        self.state().verbs()
    }

    /// Counts the stored statements with `verb`, which is a short name such as `passed`.
    pub(crate) fn verb_count(&self, verb: &str) -> usize {
        with_verb(&self.state().statements, verb).count()
    }

    /// Returns the stored statements with `verb`, in order of arrival.
    pub(crate) fn statements(&self, verb: &str) -> Vec<Value> {
        with_verb(&self.state().statements, verb).cloned().collect()
    }

    /// Returns the verbs of the statements received before the browser navigated to the launch's
    /// `returnURL`, or `None` if it hasn't navigated there yet.
    pub(crate) fn verbs_at_return(&self) -> Option<Vec<String>> {
        self.state().verbs_at_return.clone()
    }

    /// Returns `true` once the app has saved the learner's work in a state document.
    pub(crate) fn has_record(&self) -> bool {
        self.state().record.is_some()
    }

    /// Returns a description of each cmi5 rule that the app has broken so far.
    pub(crate) fn violations(&self) -> Vec<String> {
        let state = self.state();
        let mut violations = state.violations.clone();
        violations.extend(order_violations(&state.statements));
        violations.extend(duration_violations(&state.statements));
        violations
    }
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().expect("an LRS thread panicked")
}

/// Handles requests until the browser disconnects or a fault closes the connection.
fn serve_connection(mut stream: &TcpStream, state: &Mutex<State>) -> io::Result<()> {
    let mut reader = BufReader::new(stream);
    while let Some(request) = Request::read(&mut reader)? {
        // Lock only during each check, so that a test can clear the fault while the request hangs.
        let current_fault = || lock(state).fault_for(&request);
        while current_fault() == Some(LrsFault::Hangs) {
            thread::sleep(POLL_INTERVAL);
        }

        let (status, body) = match current_fault() {
            Some(LrsFault::Dropped) => return Ok(()),
            Some(LrsFault::Unconfirmed) => {
                lock(state).respond(&request);
                return Ok(());
            }
            Some(LrsFault::Status(status)) => (status, String::new()),
            Some(LrsFault::Hangs) | None => lock(state).respond(&request),
        };
        write!(
            stream,
            "HTTP/1.1 {status} -\r\n\
             Access-Control-Allow-Origin: *\r\n\
             Access-Control-Allow-Methods: GET, POST, PUT\r\n\
             Access-Control-Allow-Headers: authorization, content-type, \
                 x-experience-api-version\r\n\
             Content-Type: application/json\r\n\
             Content-Length: {}\r\n\
             \r\n\
             {body}",
            body.len()
        )?;
    }
    Ok(())
}

impl Request {
    /// Reads the next request, or returns `None` if the browser has closed the connection.
    fn read(reader: &mut impl BufRead) -> io::Result<Option<Self>> {
        let mut head = String::new();
        while reader.read_line(&mut head)? > "\r\n".len() {}

        let mut lines = head.lines();
        let mut request_line = lines.next().unwrap_or_default().split(' ');
        let method = request_line.next().unwrap_or_default();
        let Some(target) = request_line.next() else {
            return Ok(None);
        };
        let headers: BTreeMap<_, _> = lines
            .filter_map(|line| line.split_once(": "))
            .map(|(name, value)| (name.to_lowercase(), value.to_owned()))
            .collect();

        let length = headers
            .get("content-length")
            .and_then(|length| length.parse().ok())
            .unwrap_or(0);
        let mut body = vec![0; length];
        reader.read_exact(&mut body)?;

        let (path, query_string) = target.split_once('?').unwrap_or((target, ""));
        let query = query_string
            .split('&')
            .filter_map(|pair| pair.split_once('='))
            .map(|(name, value)| (name.to_owned(), percent_decode(value)))
            .collect();

        Ok(Some(Self {
            line: format!("{method} {target}"),
            method: method.to_owned(),
            path: path.to_owned(),
            query,
            headers,
            body: String::from_utf8_lossy(&body).into_owned(),
        }))
    }

    fn has_param(&self, name: &str, expected: &str) -> bool {
        self.query.get(name).is_some_and(|value| value == expected)
    }
}

fn percent_encode(text: &str) -> String {
    text.bytes().map(|byte| format!("%{byte:02X}")).collect()
}

fn percent_decode(text: &str) -> String {
    let mut parts = text.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        bytes.push(u8::from_str_radix(&part[..2], 16).expect("two hex digits should follow `%`"));
        bytes.extend(part[2..].bytes());
    }
    String::from_utf8(bytes).expect("query parameters should be UTF-8")
}

impl State {
    fn fault_for(&self, request: &Request) -> Option<LrsFault> {
        let (pattern, fault) = self.fault?;
        request.line.contains(pattern).then_some(fault)
    }

    fn verbs(&self) -> Vec<String> {
        self.statements
            .iter()
            .map(|(_, statement)| verb_of(statement))
            .collect()
    }

    fn require(&mut self, is_met: bool, rule: &str) {
        if !is_met {
            self.violations.push(rule.to_owned());
        }
    }

    fn respond(&mut self, request: &Request) -> Response {
        if request.method == "OPTIONS" {
            return (204, String::new());
        }
        match request.path.as_str() {
            "/course" => {
                self.verbs_at_return = Some(self.verbs());
                (200, "{}".to_owned())
            }
            "/favicon.ico" => (204, String::new()),
            "/token" => self.issue_token(request),
            _ => self.respond_to_xapi(request),
        }
    }

    fn respond_to_xapi(&mut self, request: &Request) -> Response {
        self.request_session = request
            .headers
            .get("authorization")
            .and_then(|header| header.strip_prefix("Basic token"))
            .and_then(|number| number.parse().ok())
            .unwrap_or(0);
        self.require(
            (1..=self.latest_session).contains(&self.request_session),
            "8.2.2: requests must have a session's token",
        );
        let version = request.headers.get("x-experience-api-version");
        self.require(
            version.is_some_and(|version| version.starts_with("1.0.")),
            "xAPI: requests must specify version 1.0",
        );

        match (request.method.as_str(), request.path.as_str()) {
            (_, "/xapi/activities/state") => self.access_document(request),
            ("GET", "/xapi/agents/profile") => {
                let is_preferences = request.has_param("profileId", "cmi5LearnerPreferences")
                    && request.has_param("agent", ACTOR);
                self.require(
                    is_preferences,
                    "11: the profile must be the learner's preferences",
                );
                (404, String::new())
            }
            ("PUT", "/xapi/statements") => self.store_statement(request),
            ("POST", "/xapi/statements") => self.store_batch(request),
            route => {
                self.violations
                    .push(format!("unexpected request: {route:?}"));
                (400, String::new())
            }
        }
    }

    fn issue_token(&mut self, request: &Request) -> Response {
        self.require(
            request.method == "POST",
            "8.2.1: the token must be fetched with POST",
        );
        let body = if self.token_issued {
            json!({ "error-code": "1", "error-text": "already returned" })
        } else {
            json!({ "auth-token": format!("token{}", self.latest_session) })
        };
        self.token_issued = true;
        (200, body.to_string())
    }

    /// Reads or writes an xAPI state document: either the launch data or the learner's saved work.
    fn access_document(&mut self, request: &Request) -> Response {
        let matches_launch = request.has_param("activityId", ACTIVITY)
            && request.has_param("agent", ACTOR)
            && request.has_param("registration", REGISTRATION);
        self.require(
            matches_launch,
            "10.1: the activity, agent, and registration must match the launch",
        );

        let state_id = request.query.get("stateId").map(String::as_str);
        match (request.method.as_str(), state_id) {
            ("GET", Some("LMS.LaunchData")) => (200, self.launch_data().to_string()),
            ("GET", Some(_)) => match &self.record {
                Some(record) => (200, record.clone()),
                None => (404, String::new()),
            },
            ("PUT", Some(name)) => {
                self.require(
                    name != "LMS.LaunchData",
                    "10.2.1: the launch data is read-only",
                );
                self.record = Some(request.body.clone());
                (204, String::new())
            }
            _ => (400, String::new()),
        }
    }

    fn session_id(&self) -> String {
        format!("session{}", self.request_session)
    }

    fn launch_data(&self) -> Value {
        json!({
            "contextTemplate": {
                "contextActivities": { "grouping": [{ "id": "urn:uuid:publisher" }] },
                "extensions": { format!("{EXTENSIONS}/sessionid"): self.session_id() },
            },
            "launchMode": "Normal",
            "masteryScore": MASTERY_SCORE,
            "moveOn": "Passed",
            "returnURL": self.return_url,
        })
    }

    /// Validates and stores one statement. Responds with 409 if its ID is already stored. Like
    /// ADL's reference player, it first rejects a second `completed` or `passed` with 403 (9.3).
    fn store_statement(&mut self, request: &Request) -> Response {
        let statement: Value = serde_json::from_str(&request.body).unwrap_or_default();
        let id = id_of(&statement);
        self.require(
            request.has_param("statementId", &id) && id.len() == UUID_LEN,
            "9.1: the statement ID must be a UUID that matches the URL",
        );
        let verb = verb_of(&statement);
        if ["completed", "passed"].contains(&verb.as_str()) && self.verbs().contains(&verb) {
            return (403, String::new());
        }
        if self
            .statements
            .iter()
            .any(|(stored_id, _)| *stored_id == id)
        {
            return (409, String::new());
        }

        self.validate(&statement);
        self.statements.push((id, statement));
        (204, String::new())
    }

    /// Validates and stores an array of statements. If any ID is already stored, this stores none
    /// of them and responds with 409.
    fn store_batch(&mut self, request: &Request) -> Response {
        let batch: Vec<Value> = serde_json::from_str(&request.body).unwrap_or_default();
        self.require(
            !batch.is_empty(),
            "xAPI: the body must be an array of statements",
        );
        let ids: Vec<_> = batch.iter().map(id_of).collect();
        self.require(
            ids.iter().all(|id| id.len() == UUID_LEN),
            "9.1: statement IDs must be UUIDs",
        );
        if self.statements.iter().any(|(id, _)| ids.contains(id)) {
            return (409, String::new());
        }

        for statement in batch {
            self.validate(&statement);
            self.statements.push((id_of(&statement), statement));
        }
        (200, json!(ids).to_string())
    }

    /// Adds a violation for each cmi5 rule that `statement` breaks.
    fn validate(&mut self, statement: &Value) {
        let session_has_ended = with_verb(&self.statements, "terminated")
            .any(|terminated| session_of(terminated) == session_of(statement));
        self.require(
            verb_of(statement) != "failed" || !session_has_ended,
            "9.3.8: `failed` must arrive before `terminated`",
        );

        for (is_met, rule) in self.statement_rules(statement) {
            self.require(is_met, &format!("{rule}: {statement}"));
        }
    }

    /// Checks one statement against the cmi5 rules. Returns `(is_met, description)` for each rule.
    fn statement_rules(&self, statement: &Value) -> Vec<(bool, &'static str)> {
        let verb = verb_of(statement);
        let is_outcome = ["completed", "passed", "failed"].contains(&verb.as_str());
        let is_graded = ["passed", "failed"].contains(&verb.as_str());
        // cmi5 allows verbs beyond the ones it defines (7.1.3). `answered` is such a verb.
        let is_defined = verb != "answered";

        let object = &statement["object"];
        let result = &statement["result"];
        let score = &result["score"];
        let context = &statement["context"];
        let activities = &context["contextActivities"];
        let template = &self.launch_data()["contextTemplate"];
        let actor: Value = serde_json::from_str(ACTOR).expect("ACTOR should be valid JSON");
        let has_category = |id: String| {
            activities["category"]
                .as_array()
                .is_some_and(|categories| categories.iter().any(|category| category["id"] == id))
        };
        let has_duration = result["duration"]
            .as_str()
            .is_some_and(|time| time.starts_with("PT"));
        let is_utc = statement["timestamp"]
            .as_str()
            .is_some_and(|time| time.ends_with('Z'));

        vec![
            (
                statement["actor"] == actor,
                "9.2: the actor must match the launch",
            ),
            (
                (object["id"] == ACTIVITY) == is_defined,
                "9.4: exactly the defined statements must be about the launched activity",
            ),
            (
                is_defined || object["definition"]["interactionType"].is_string(),
                "xAPI: an interaction must have a type",
            ),
            (
                context["registration"] == REGISTRATION,
                "9.6.1: the registration must match the launch",
            ),
            (
                has_category(format!("{CATEGORIES}/cmi5")) == is_defined,
                "9.6.2.1: the cmi5 category must mark defined statements",
            ),
            (
                has_category(format!("{CATEGORIES}/moveon")) == is_outcome,
                "9.6.2.2: the moveon category must mark outcomes",
            ),
            (
                activities["grouping"] == template["contextActivities"]["grouping"],
                "9.6.2.3: the publisher ID must match the launch",
            ),
            (
                *session_of(statement) == self.session_id(),
                "9.6.3.1: the session ID must match the token",
            ),
            (
                !is_graded
                    || context["extensions"][format!("{EXTENSIONS}/masteryscore")] == MASTERY_SCORE,
                "9.6.3.2: `passed` and `failed` must include the mastery score",
            ),
            (
                score.is_null() || is_graded,
                "9.5.1: only `passed` and `failed` may have a score",
            ),
            (
                score["scaled"]
                    .as_f64()
                    .is_none_or(|score| (score >= MASTERY_SCORE) == (verb == "passed")),
                "9.3.4: the score must agree with the verb",
            ),
            (
                !is_defined || result["success"].as_bool() == is_graded.then_some(verb == "passed"),
                "9.5.2: `success` must agree with the verb",
            ),
            (
                result["completion"].as_bool() == (verb == "completed").then_some(true),
                "9.5.3: `completion` must agree with the verb",
            ),
            (
                !is_defined || verb == "initialized" || has_duration,
                "9.5.4: the result must include a duration",
            ),
            (is_utc, "9.7: the timestamp must be in UTC"),
        ]
    }
}

/// The verbs that cmi5 defines, in the order they must occur within a session. `passed` and
/// `failed` share a position because a session can have only one of them.
const VERB_ORDER: [&str; 4] = ["initialized", "completed", "passed or failed", "terminated"];

/// A statement's position in the timeline. Entries sort by session, then by timestamp.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct TimelineEntry {
    session: String,
    timestamp: String,
    /// The verb's index in [`VERB_ORDER`], or `None` if cmi5 doesn't define it.
    rank: Option<usize>,
}

/// Checks the order of verbs within each session and across all sessions (cmi5 section 9.3).
///
/// The order is determined by timestamp, so equal timestamps within a session are also a violation.
fn order_violations(statements: &[(String, Value)]) -> Vec<String> {
    let mut timeline: Vec<_> = statements
        .iter()
        .map(|(_, statement)| TimelineEntry {
            session: session_of(statement).to_string(),
            timestamp: statement["timestamp"].to_string(),
            rank: VERB_ORDER
                .iter()
                .position(|verbs| verbs.contains(&verb_of(statement))),
        })
        .collect();
    timeline.sort();

    let mut violations = Vec::new();
    for session in timeline.chunk_by(|a, b| a.session == b.session) {
        if !session.is_sorted_by(|a, b| a.timestamp < b.timestamp) {
            violations.push(format!("9.3: equal timestamps in {session:?}"));
        }
        let ranks: Vec<_> = session.iter().filter_map(|entry| entry.rank).collect();
        if ranks.first() != Some(&0) || !ranks.is_sorted_by(|a, b| a < b) {
            violations.push(format!("9.3: verbs are out of order in {session:?}"));
        }
    }

    for verb in ["completed", "passed"] {
        if with_verb(statements, verb).count() > 1 {
            violations.push(format!("9.3: a registration can be {verb} only once"));
        }
    }
    violations
}

/// Checks that each `terminated` statement reports a duration equal to the time elapsed since the
/// session's `initialized` statement (9.5.4.1).
fn duration_violations(statements: &[(String, Value)]) -> Vec<String> {
    let mut violations = Vec::new();
    for end in with_verb(statements, "terminated") {
        let is_incorrect = with_verb(statements, "initialized")
            .filter(|start| start["context"]["extensions"] == end["context"]["extensions"])
            .any(|start| {
                let elapsed = (time_of_day(end) - time_of_day(start)).rem_euclid(SECONDS_PER_DAY);
                // The app reports durations in whole seconds, so allow for rounding.
                (elapsed - duration(end)).abs() > 1.5
            });
        if is_incorrect {
            violations.push(format!("9.5.4.1: incorrect duration in {end}"));
        }
    }
    violations
}

/// Returns a statement's timestamp as seconds since midnight.
fn time_of_day(statement: &Value) -> f64 {
    let timestamp = statement["timestamp"].as_str().unwrap_or_default();
    parse_seconds(&timestamp["YYYY-MM-DDT".len()..])
}

/// Returns the duration that a statement reports, in seconds.
fn duration(statement: &Value) -> f64 {
    let duration = statement["result"]["duration"].as_str().unwrap_or_default();
    parse_seconds(&duration["PT".len()..])
}

/// Parses a time of day (`01:02:03.5Z`) or a duration (`1H2M3S`) into seconds.
fn parse_seconds(text: &str) -> f64 {
    text.split([':', 'H', 'M', 'S', 'Z'])
        .filter_map(|field| field.parse::<f64>().ok())
        .fold(0.0, |total, field| total * 60.0 + field)
}

fn with_verb<'a>(statements: &'a [(String, Value)], verb: &str) -> impl Iterator<Item = &'a Value> {
    statements
        .iter()
        .map(|(_, statement)| statement)
        .filter(move |statement| verb_of(statement) == verb)
}

fn id_of(statement: &Value) -> String {
    statement["id"].as_str().unwrap_or_default().to_owned()
}

fn session_of(statement: &Value) -> &Value {
    &statement["context"]["extensions"][format!("{EXTENSIONS}/sessionid")]
}

/// Returns the short name of a statement's verb, such as `passed`, without the URL prefix.
fn verb_of(statement: &Value) -> String {
    statement["verb"]["id"]
        .as_str()
        .unwrap_or_default()
        .replace(VERBS, "")
}

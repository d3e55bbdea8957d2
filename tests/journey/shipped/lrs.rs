//! A platform for cmi5: it launches a lesson, keeps documents and statements, and checks each request against the
//! specification, whose sections it cites. It is on another host than the app, so a browser asks first (CORS).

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

/// How long a request hangs between two looks at the trouble.
const PAUSE: Duration = Duration::from_millis(20);

/// What is wrong with the platform.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// It answers with this status.
    Status(u16),
    /// It ends the connection.
    Dropped,
    /// It answers when the trouble is over.
    Hangs,
}

/// The platform. Its thread ends with the tests.
pub struct Lrs {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    /// Number of the last session.
    last: usize,
    /// Number of the session to which the present request belongs. A page that is left speaks a moment longer.
    session: usize,
    /// The token of the session was fetched.
    has_token: bool,
    /// What is wrong with the requests in whose method and address this text is.
    trouble: Option<(&'static str, Trouble)>,
    /// The record of the app.
    record: Option<String>,
    /// Statements by their ids, in the order in which they came.
    statements: Vec<(String, Value)>,
    complaints: Vec<String>,
    /// The `returnURL` of every launch.
    return_url: String,
    /// The verbs that had arrived when the browser requested that URL.
    verbs_at_return: Option<Vec<String>>,
}

/// A request.
struct Request {
    /// Method and address.
    line: String,
    method: String,
    path: String,
    query: BTreeMap<String, String>,
    headers: BTreeMap<String, String>,
    body: String,
}

impl Lrs {
    pub fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let address = listener.local_addr().expect("an address");
        let return_url = format!("http://{address}/course");
        let state = Arc::new(Mutex::new(State {
            return_url,
            ..State::default()
        }));
        let shared = Arc::clone(&state);
        thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                let state = Arc::clone(&shared);
                thread::spawn(move || drop(converse(&stream, &state)));
            }
        });
        Self { address, state }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state
            .lock()
            .expect("no thread of the platform has panicked")
    }

    /// Opens the next session. Returns the parameters with which the lesson is launched (8.1).
    pub fn launch(&self) -> String {
        let mut state = self.state();
        (state.last, state.has_token) = (state.last + 1, false);
        let encode = |text: &str| {
            text.bytes()
                .map(|byte| format!("%{byte:02X}"))
                .collect::<String>()
        };
        let host = format!("http://{}", self.address);
        [
            ("endpoint", format!("{host}/xapi")),
            ("fetch", format!("{host}/token?session={}", state.last)),
            ("actor", ACTOR.to_owned()),
            ("registration", REGISTRATION.to_owned()),
            ("activityId", ACTIVITY.to_owned()),
        ]
        .map(|(name, value)| format!("{name}={}", encode(&value)))
        .join("&")
    }

    /// Fails the requests whose method and URL contain this text. After a launch, all but the last are `PUT`.
    pub fn fail(&self, trouble: Option<(&'static str, Trouble)>) {
        self.state().trouble = trouble;
    }

    /// The verbs of all statements.
    pub fn verbs(&self) -> Vec<String> {
        self.state()
            .statements
            .iter()
            .map(|(_, statement)| verb(statement))
            .collect()
    }

    /// Returns the verbs that had arrived when the learner came back to the course, or `None` before that.
    pub fn verbs_at_return(&self) -> Option<Vec<String>> {
        self.state().verbs_at_return.clone()
    }

    /// Returns true if the app has stored its record.
    pub fn has_record(&self) -> bool {
        self.state().record.is_some()
    }

    /// What was against the specification.
    pub fn complaints(&self) -> Vec<String> {
        let state = self.state();
        let (order, durations) = (
            faults_of_order(&state.statements),
            faults_of_duration(&state.statements),
        );
        state
            .complaints
            .iter()
            .cloned()
            .chain(order)
            .chain(durations)
            .collect()
    }
}

fn converse(mut stream: &TcpStream, state: &Mutex<State>) -> io::Result<()> {
    let mut input = BufReader::new(stream);
    let lock = || {
        state
            .lock()
            .expect("no thread of the platform has panicked")
    };
    while let Some(request) = Request::read(&mut input)? {
        let trouble = || {
            lock()
                .trouble
                .filter(|(part, _)| request.line.contains(part))
                .map(|(_, trouble)| trouble)
        };
        while trouble() == Some(Trouble::Hangs) {
            thread::sleep(PAUSE);
        }
        let (status, body) = match trouble() {
            Some(Trouble::Dropped) => return Ok(()),
            Some(Trouble::Status(status)) => (status, String::new()),
            _ => lock().answer(&request),
        };
        write!(
            stream,
            "HTTP/1.1 {status} -\r\nAccess-Control-Allow-Origin: *\r\nAccess-Control-Allow-Methods: GET, POST, PUT\r\n\
             Access-Control-Allow-Headers: authorization, content-type, x-experience-api-version\r\n\
             Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        )?;
    }
    Ok(())
}

impl Request {
    fn read(input: &mut impl BufRead) -> io::Result<Option<Self>> {
        let mut head = String::new();
        while input.read_line(&mut head)? > 2 {}
        let mut lines = head.lines();
        let mut words = lines
            .next()
            .unwrap_or_default()
            .split(' ')
            .map(str::to_owned);
        let (Some(method), Some(target)) = (words.next(), words.next()) else {
            return Ok(None);
        };
        let headers = lines.filter_map(|line| line.split_once(": "));
        let headers: BTreeMap<_, _> = headers
            .map(|(name, value)| (name.to_lowercase(), value.to_owned()))
            .collect();
        let length = headers
            .get("content-length")
            .and_then(|length| length.parse().ok())
            .unwrap_or(0);
        let mut body = vec![0; length];
        input.read_exact(&mut body)?;
        let line = format!("{method} {target}");
        let (path, query) = target.split_once('?').unwrap_or((&target, ""));
        let pairs = query.split('&').filter_map(|pair| pair.split_once('='));
        let query = pairs
            .map(|(name, value)| (name.to_owned(), decode(value)))
            .collect();
        let body = String::from_utf8_lossy(&body).into_owned();
        Ok(Some(Self {
            line,
            method,
            path: path.to_owned(),
            query,
            headers,
            body,
        }))
    }

    fn is(&self, name: &str, value: &str) -> bool {
        self.query.get(name).is_some_and(|given| given == value)
    }
}

fn decode(text: &str) -> String {
    let mut parts = text.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        bytes.push(u8::from_str_radix(&part[..2], 16).expect("two digits"));
        bytes.extend(part[2..].bytes());
    }
    String::from_utf8(bytes).expect("text")
}

impl State {
    fn expect(&mut self, holds: bool, rule: &str) {
        if !holds {
            self.complaints.push(rule.to_owned());
        }
    }

    fn answer(&mut self, request: &Request) -> (u16, String) {
        if request.method == "OPTIONS" {
            return (204, String::new());
        }
        if request.path == "/course" {
            self.verbs_at_return = Some(
                self.statements
                    .iter()
                    .map(|(_, statement)| verb(statement))
                    .collect(),
            );
            return (200, "{}".to_owned());
        }
        if request.path == "/favicon.ico" {
            return (204, String::new());
        }
        if request.path == "/token" {
            return self.give_token(request);
        }
        let token = request
            .headers
            .get("authorization")
            .and_then(|token| token.strip_prefix("Basic token"));
        self.session = token.and_then(|number| number.parse().ok()).unwrap_or(0);
        self.expect(
            (1..=self.last).contains(&self.session),
            "8.2.2: the token of the session",
        );
        let version = request.headers.get("x-experience-api-version");
        self.expect(
            version.is_some_and(|version| version.starts_with("1.0.")),
            "xAPI: the version",
        );
        match (request.method.as_str(), request.path.as_str()) {
            (_, "/xapi/activities/state") => self.document(request),
            ("GET", "/xapi/agents/profile") => {
                let is_right =
                    request.is("profileId", "cmi5LearnerPreferences") && request.is("agent", ACTOR);
                self.expect(is_right, "11: the preferences of the learner");
                (404, String::new())
            }
            ("PUT", "/xapi/statements") => self.keep(request),
            ("POST", "/xapi/statements") => self.keep_batch(request),
            other => {
                self.complaints.push(format!("no such request: {other:?}"));
                (400, String::new())
            }
        }
    }

    fn give_token(&mut self, request: &Request) -> (u16, String) {
        self.expect(
            request.method == "POST",
            "8.2.1: the token is fetched with POST",
        );
        if std::mem::replace(&mut self.has_token, true) {
            return (
                200,
                json!({ "error-code": "1", "error-text": "already returned" }).to_string(),
            );
        }
        (
            200,
            json!({ "auth-token": format!("token{}", self.last) }).to_string(),
        )
    }

    fn document(&mut self, request: &Request) -> (u16, String) {
        let is_right = request.is("activityId", ACTIVITY)
            && request.is("agent", ACTOR)
            && request.is("registration", REGISTRATION);
        self.expect(
            is_right,
            "10.1: activity, agent and registration are those of the launch",
        );
        match (
            request.method.as_str(),
            request.query.get("stateId").map(String::as_str),
        ) {
            ("GET", Some("LMS.LaunchData")) => (200, self.launch_data().to_string()),
            ("GET", Some(_)) => self
                .record
                .clone()
                .map_or((404, String::new()), |record| (200, record)),
            ("PUT", Some(name)) => {
                self.expect(
                    name != "LMS.LaunchData",
                    "10.2.1: nobody changes the launch data",
                );
                self.record = Some(request.body.clone());
                (204, String::new())
            }
            _ => (400, String::new()),
        }
    }

    fn launch_data(&self) -> Value {
        let session = format!("session{}", self.session);
        json!({
            "contextTemplate": {
                "contextActivities": { "grouping": [{ "id": "urn:uuid:publisher" }] },
                "extensions": { format!("{EXTENSIONS}/sessionid"): session },
            },
            "launchMode": "Normal",
            "masteryScore": 0.8,
            "moveOn": "Passed",
            "returnURL": self.return_url,
        })
    }

    /// Checks a statement and keeps it.
    fn keep(&mut self, request: &Request) -> (u16, String) {
        let statement: Value = serde_json::from_str(&request.body).unwrap_or_default();
        let id = statement["id"].as_str().unwrap_or_default().to_owned();
        self.expect(
            request.is("statementId", &id) && id.len() == 36,
            "9.1: a UUID",
        );
        if self.statements.iter().any(|(other, _)| *other == id) {
            return (409, String::new());
        }
        self.check(&statement);
        self.statements.push((id, statement));
        (204, String::new())
    }

    /// Checks an array of statements, and keeps all of them or none.
    fn keep_batch(&mut self, request: &Request) -> (u16, String) {
        let batch: Vec<Value> = serde_json::from_str(&request.body).unwrap_or_default();
        self.expect(!batch.is_empty(), "xAPI: an array of statements");
        let id_of = |statement: &Value| statement["id"].as_str().unwrap_or_default().to_owned();
        let ids: Vec<_> = batch.iter().map(id_of).collect();
        self.expect(ids.iter().all(|id| id.len() == 36), "9.1: a UUID");
        if self.statements.iter().any(|(id, _)| ids.contains(id)) {
            return (409, String::new());
        }
        for statement in batch {
            self.check(&statement);
            self.statements.push((id_of(&statement), statement));
        }
        (200, json!(ids).to_string())
    }

    fn check(&mut self, statement: &Value) {
        let verb = verb(statement);
        let (result, context) = (&statement["result"], &statement["context"]);
        let has = |list: &Value, id: &str| {
            list.as_array()
                .is_some_and(|list| list.iter().any(|entry| entry["id"] == id))
        };
        let category = &context["contextActivities"]["category"];
        let is_end = ["completed", "passed", "failed"].contains(&verb.as_str());
        let is_judged = ["passed", "failed"].contains(&verb.as_str());
        // The specification allows further statements, and does not define them (7.1.3).
        let is_defined = verb != "answered";
        let template = &self.launch_data()["contextTemplate"];
        let actor: Value = serde_json::from_str(ACTOR).expect("an agent");
        let score = &result["score"];
        let rules = [
            (statement["actor"] == actor, "9.2: the actor of the launch"),
            (
                (statement["object"]["id"] == ACTIVITY) == is_defined,
                "9.4: the activity of the launch",
            ),
            (
                is_defined || statement["object"]["definition"]["interactionType"].is_string(),
                "xAPI: an interaction",
            ),
            (
                context["registration"] == REGISTRATION,
                "9.6.1: the registration of the launch",
            ),
            (
                has(category, &format!("{CATEGORIES}/cmi5")) == is_defined,
                "9.6.2.1: the category of cmi5",
            ),
            (
                has(category, &format!("{CATEGORIES}/moveon")) == is_end,
                "9.6.2.2: the category for the end",
            ),
            (
                context["contextActivities"]["grouping"]
                    == template["contextActivities"]["grouping"],
                "9.6.2.3: the publisher",
            ),
            (
                context["extensions"][format!("{EXTENSIONS}/sessionid")]
                    == format!("session{}", self.session),
                "9.6.3.1: the session",
            ),
            (
                !is_judged || context["extensions"][format!("{EXTENSIONS}/masteryscore")] == 0.8,
                "9.6.3.2: the mastery",
            ),
            (
                score.is_null() || is_judged,
                "9.5.1: only a judgement has a score",
            ),
            (
                score["scaled"]
                    .as_f64()
                    .is_none_or(|score| (score >= 0.8) == (verb == "passed")),
                "9.3.4: the score",
            ),
            (
                !is_defined || result["success"].as_bool() == is_judged.then_some(verb == "passed"),
                "9.5.2: success",
            ),
            (
                result["completion"].as_bool() == (verb == "completed").then_some(true),
                "9.5.3: completion",
            ),
            (
                !is_defined
                    || verb == "initialized"
                    || result["duration"]
                        .as_str()
                        .is_some_and(|time| time.starts_with("PT")),
                "9.5.4: duration",
            ),
            (
                statement["timestamp"]
                    .as_str()
                    .is_some_and(|time| time.ends_with('Z')),
                "9.7: a time in UTC",
            ),
        ];
        let ends_session = |other: &Value| {
            let session = format!("{EXTENSIONS}/sessionid");
            self::verb(other) == "terminated"
                && other["context"]["extensions"][&session] == context["extensions"][&session]
        };
        let is_late = self.statements.iter().any(|(_, other)| ends_session(other));
        self.expect(
            verb != "failed" || !is_late,
            "9.3.8: failed arrives before terminated",
        );
        for (holds, rule) in rules {
            self.expect(holds, &format!("{rule}: {statement}"));
        }
    }
}

/// Returns what is wrong with the order of the verbs, in their sessions and in the enrolment (9.3). The order is that
/// of their timestamps, so two statements with the same timestamp have no order.
fn faults_of_order(statements: &[(String, Value)]) -> Vec<String> {
    // A session has one judgement.
    const RANKS: [&str; 4] = ["initialized", "completed", "passed or failed", "terminated"];
    let key = |(_, statement): &(String, Value)| {
        let session =
            statement["context"]["extensions"][format!("{EXTENSIONS}/sessionid")].to_string();
        let rank = RANKS
            .iter()
            .position(|name| name.contains(&verb(statement)));
        (session, statement["timestamp"].to_string(), rank)
    };
    let mut sorted: Vec<_> = statements.iter().map(key).collect();
    sorted.sort();
    let mut faults = Vec::new();
    for session in sorted.chunk_by(|one, next| one.0 == next.0) {
        if !session.is_sorted_by(|one, next| one.1 < next.1) {
            faults.push(format!("9.3: equal timestamps in {session:?}"));
        }
        let verbs: Vec<_> = session.iter().filter_map(|(_, _, rank)| *rank).collect();
        if verbs.first() != Some(&0) || !verbs.is_sorted_by(|one, next| one < next) {
            faults.push(format!("9.3: the order of {session:?}"));
        }
    }
    for once in ["completed", "passed"] {
        if statements
            .iter()
            .filter(|(_, statement)| verb(statement) == once)
            .count()
            > 1
        {
            faults.push(format!("9.3: an enrolment is {once} once"));
        }
    }
    faults
}

/// Returns the sessions whose `terminated` does not have the time since their `initialized` (9.5.4.1).
fn faults_of_duration(statements: &[(String, Value)]) -> Vec<String> {
    let seconds = |text: &Value, range: std::ops::RangeFrom<usize>| {
        let parts = text.as_str().unwrap_or_default()[range].split([':', 'H', 'M', 'S', 'Z']);
        parts
            .filter_map(|part| part.parse::<f64>().ok())
            .fold(0.0, |sum, part| sum * 60.0 + part)
    };
    let of = |name| {
        statements
            .iter()
            .map(|(_, statement)| statement)
            .filter(move |statement| verb(statement) == name)
    };
    let is_wrong = |end: &&Value| {
        of("initialized")
            .filter(|begin| begin["context"]["extensions"] == end["context"]["extensions"])
            .any(|begin| {
                let between = (seconds(&end["timestamp"], 11..)
                    - seconds(&begin["timestamp"], 11..))
                .rem_euclid(86_400.0);
                // A duration has whole seconds.
                (between - seconds(&end["result"]["duration"], 2..)).abs() > 1.5
            })
    };
    of("terminated")
        .filter(is_wrong)
        .map(|end| format!("9.5.4.1: the duration of {end}"))
        .collect()
}

/// The verb of a statement.
fn verb(statement: &Value) -> String {
    statement["verb"]["id"]
        .as_str()
        .unwrap_or_default()
        .replace(VERBS, "")
}

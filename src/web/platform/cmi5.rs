//! cmi5: the address of the page says where the platform takes requests. They are sent one after the other.

use std::{cell::RefCell, collections::VecDeque, rc::Rc};

use dojo_base::saved;
use js_sys::{Object, Reflect, encode_uri_component};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortSignal, RequestInit, Response};

use super::connection::{self, Connection, Launched, Receipt};
use crate::{
    platform::{
        Report,
        cmi5::{Launch, LaunchData, Statement, Timestamps, Verb, closing_batch, last_record},
    },
    web::browser,
};

/// The total timeout, in milliseconds, for the requests made at launch or at exit. The learner waits for them.
const PATIENCE: u32 = 8_000;

/// Milliseconds for any other request.
const LIMIT: u32 = 30_000;

/// Name of the document that holds the record.
const RECORD: &str = "hsm-dojo";

/// A request to the platform.
#[derive(Clone)]
struct Request {
    method: &'static str,
    address: String,
    token: String,
    /// The text that is sent, after its type.
    body: Option<(&'static str, String)>,
    /// It arrives even though the page is closed. All such requests that are under way share 64 KiB, so only those
    /// at the end do. They repeat what has had no answer.
    outlives_page: bool,
}

impl Request {
    /// Sends the request.
    fn start(&self, signal: &AbortSignal) -> Option<JsFuture> {
        let (init, headers) = (RequestInit::new(), Object::new());
        let set = |name: &str, value: &str| _ = Reflect::set(&headers, &name.into(), &value.into());
        if !self.token.is_empty() {
            set("Authorization", &format!("Basic {}", self.token));
            set("X-Experience-API-Version", "1.0.3");
        }
        if let Some((kind, text)) = &self.body {
            set("Content-Type", kind);
            init.set_body(&text.into());
        }
        init.set_method(self.method);
        init.set_headers(&headers);
        init.set_signal(Some(signal));
        _ = Reflect::set(&init, &"keepalive".into(), &self.outlives_page.into());
        Some(JsFuture::from(
            web_sys::window()?.fetch_with_str_and_init(&self.address, &init),
        ))
    }

    /// Sends the request, and returns the status of the answer with its text; `None` where no answer came.
    async fn send(&self, signal: &AbortSignal) -> Option<(u16, String)> {
        let response: Response = self.start(signal)?.await.ok()?.unchecked_into();
        let text = JsFuture::from(response.text().ok()?).await.ok()?;
        Some((response.status(), text.as_string().unwrap_or_default()))
    }
}

/// Connects with the platform that the address names.
pub fn connect(then: Box<dyn FnOnce(connection::Launch)>) {
    match Launch::read(browser::parameter) {
        Some(launch) => yew::platform::spawn_local(async {
            let learner = launch.learner();
            then(open(launch).await.ok_or(Some(learner)));
        }),
        None => then(Err(None)),
    }
}

async fn open(launch: Launch) -> Option<Launched> {
    let signal = AbortSignal::timeout_with_u32(PATIENCE);
    let ask = Request {
        method: "POST",
        address: launch.fetch.clone(),
        token: String::new(),
        body: None,
        outlives_page: false,
    };
    let token = saved::parse(&ask.send(&signal).await?.1).ok()?["auth-token"]
        .as_str()?
        .to_owned();
    let get = async |address| {
        let request = Request {
            method: "GET",
            address,
            token: token.clone(),
            body: None,
            outlives_page: false,
        };
        request.send(&signal).await
    };
    let data = LaunchData::read(&get(document(&launch, "LMS.LaunchData")).await?.1)?;
    // The specification wants this to be read (11). The app has one language and no sound.
    let agent = encoded(&launch.actor);
    _ = get(format!(
        "{}agents/profile?profileId=cmi5LearnerPreferences&agent={agent}",
        launch.endpoint
    ))
    .await;
    let record = match get(document(&launch, RECORD)).await? {
        (200, text) => Some(text),
        (404, _) => None,
        // There may be one, over which nothing must be written.
        _ => return None,
    };
    let (learner, counts, mastery, return_to) = (
        launch.learner(),
        data.counts,
        data.mastery(),
        data.return_to.clone(),
    );
    let mut timestamps = Timestamps::default();
    let now = browser::now_millis();
    let began = (timestamps.issue(now), now);
    let session = Rc::new(Session {
        launch,
        data,
        token,
        began,
        timestamps: RefCell::new(timestamps),
        said: RefCell::default(),
        closing: RefCell::default(),
    });
    if !counts {
        // No report follows that would say it.
        let session = Rc::clone(&session);
        yew::platform::spawn_local(async move { _ = session.say(session.due(None, false)).await });
    }
    Some(Launched {
        connection: session,
        learner,
        record,
        counts,
        mastery,
        return_to,
    })
}

/// Returns the address of a document that the platform keeps for the learner's enrolment.
fn document(launch: &Launch, name: &str) -> String {
    let [activity, agent, registration] =
        [&launch.activity, &launch.actor, &launch.registration].map(|text| encoded(text));
    let endpoint = &launch.endpoint;
    format!(
        "{endpoint}activities/state?activityId={activity}&agent={agent}&registration={registration}&stateId={name}"
    )
}

fn encoded(text: &str) -> String {
    encode_uri_component(text).into()
}

fn limit() -> AbortSignal {
    AbortSignal::timeout_with_u32(LIMIT)
}

/// A session that the platform has opened.
struct Session {
    launch: Launch,
    data: LaunchData,
    token: String,
    /// The time of `initialized`: as it is written, and in milliseconds.
    began: (String, u64),
    /// What was said in this session.
    said: RefCell<Vec<Verb>>,
    timestamps: RefCell<Timestamps>,
    /// The final requests that have no response yet, or `None` until the session starts to end.
    closing: RefCell<Option<VecDeque<Request>>>,
}

impl Session {
    /// Returns the statements that are due, in their order, and the names of those that must not be said twice.
    /// Without a report, the lesson does not count.
    fn due(&self, report: Option<&Report>, at_end: bool) -> Vec<(Statement, Option<String>)> {
        let said = self.said.borrow();
        let mut verbs = vec![Verb::Initialized];
        verbs.extend(
            report
                .into_iter()
                .flat_map(|report| self.data.verbs(report)),
        );
        // A session has one judgement, so a bad one waits for the end.
        verbs.retain(|verb| !said.contains(verb) && (at_end || *verb != Verb::Failed));
        verbs.extend(at_end.then_some(Verb::Terminated));
        let score = report.and_then(|report| report.score);
        let now = || self.timestamps.borrow_mut().issue(browser::now_millis());
        let (seconds, launch) = (
            browser::now_millis().saturating_sub(self.began.1) / 1_000,
            (&self.launch, &self.data),
        );
        let statement = |verb| {
            let time = if verb == Verb::Initialized {
                self.began.0.clone()
            } else {
                now()
            };
            (
                Statement::new(verb, launch, score, seconds, &time),
                verb.is_final().then(|| verb.name().to_owned()),
            )
        };
        let mut due: Vec<_> = verbs.into_iter().map(statement).collect();
        // At the end there may be no room for them. They stay due for the next session.
        let interactions = report
            .filter(|_| !at_end)
            .into_iter()
            .flat_map(|report| &report.interactions);
        due.extend(
            interactions.map(|one| (Statement::answered(one, launch, &now()), Some(one.name()))),
        );
        due
    }

    fn put(&self, address: String, kind: &'static str, text: String) -> Request {
        Request {
            method: "PUT",
            address,
            token: self.token.clone(),
            body: Some((kind, text)),
            outlives_page: false,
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
        self.put(document(&self.launch, RECORD), "text/plain", record)
    }

    /// Queues the requests that end the session, unless that has happened already. `terminated` is in the last one.
    fn close(&self, report: Option<&Report>) {
        if self.is_closing() {
            return;
        }
        let statements: Vec<_> = self
            .due(report, true)
            .into_iter()
            .map(|(statement, _)| statement)
            .collect();
        let (singles, batch) = closing_batch(&statements);
        let mut requests: VecDeque<_> = singles
            .into_iter()
            .map(|statement| self.put_statement(statement))
            .collect();
        let record = report.and_then(|report| last_record(report, &statements));
        requests.extend(record.map(|record| self.put_record(record.to_owned())));
        let address = format!("{}statements", self.launch.endpoint);
        requests.push_back(Request {
            method: "POST",
            ..self.put(address, "application/json", batch)
        });
        self.closing.replace(Some(requests));
    }

    fn is_closing(&self) -> bool {
        self.closing.borrow().is_some()
    }

    fn next_closing_request(&self) -> Option<Request> {
        self.closing.borrow().as_ref()?.front().cloned()
    }

    /// Says what is due. Returns whether the platform has taken all of it, and what must not be said twice.
    async fn say(&self, due: Vec<(Statement, Option<String>)>) -> Receipt {
        let mut told = Vec::new();
        for (statement, name) in due {
            // Nothing may follow `terminated` (9.3.8).
            if self.is_closing() {
                return Receipt {
                    is_taken: false,
                    told,
                };
            }
            // 409: the platform has it already, and only its answer was lost.
            match self.put_statement(&statement).send(&limit()).await {
                Some((200..=299 | 409, _)) => {}
                // A platform need not want interactions, and the record must not wait for them.
                Some((400..=499, _)) if statement.verb == Verb::Answered => {}
                _ => {
                    return Receipt {
                        is_taken: false,
                        told,
                    };
                }
            }
            self.said.borrow_mut().push(statement.verb);
            told.extend(name);
        }
        Receipt {
            is_taken: true,
            told,
        }
    }
}

impl Connection for Session {
    fn tell(self: Rc<Self>, report: Report, then: Box<dyn FnOnce(Receipt)>) {
        let due = self.due(Some(&report), false);
        yew::platform::spawn_local(async move {
            let mut answer = self.say(due).await;
            let record = self.put_record(report.record);
            answer.is_taken = answer.is_taken
                && !self.is_closing()
                && matches!(record.send(&limit()).await, Some((200..=299, _)));
            then(answer);
        });
    }

    fn leave(&self, report: Option<Report>) {
        self.close(report.as_ref());
        for request in self
            .closing
            .replace(Some(VecDeque::new()))
            .into_iter()
            .flatten()
        {
            // Nobody is left to hear the answers.
            _ = Request {
                outlives_page: true,
                ..request
            }
            .start(&limit());
        }
    }

    fn exit(self: Rc<Self>, report: Option<Report>, then: Box<dyn FnOnce()>) {
        self.close(report.as_ref());
        yew::platform::spawn_local(async move {
            let signal = AbortSignal::timeout_with_u32(PATIENCE);
            while let Some(request) = self.next_closing_request() {
                // A request without a response stays in the queue, so `leave` tries it once more.
                if request.send(&signal).await.is_none() {
                    break;
                }
                self.closing
                    .borrow_mut()
                    .as_mut()
                    .and_then(VecDeque::pop_front);
            }
            then();
        });
    }
}

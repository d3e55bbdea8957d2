//! Parses cmi5 launch information and builds xAPI statements.
//!
//! Section numbers in this module refer to the cmi5 specification.

use dojo_base::{saved, saved::Value};
use serde_json::json;
use sha2::{Digest, Sha256};
use time::OffsetDateTime;

use super::{Interaction, Report, report::duration};

/// The context extension that contains the session ID (cmi5 section 9.6.3.1).
const SESSION_ID_EXTENSION: &str = "https://w3id.org/xapi/cmi5/context/extensions/sessionid";

/// The query parameters that the LMS adds to the launch URL (cmi5 section 8.1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Launch {
    /// The base URL for xAPI requests, which always ends with a slash.
    pub endpoint: String,
    /// The single-use URL for fetching the authorization token.
    pub fetch: String,
    /// The xAPI agent that identifies the learner, as JSON.
    pub actor: String,
    /// The ID of the learner's enrollment in the course.
    pub registration: String,
    /// The ID that the platform assigned to this lesson.
    pub activity: String,
}

impl Launch {
    /// Reads the launch parameters, calling `parameter` to look up each one by name. Returns `None`
    /// if any are missing.
    pub fn read(parameter: impl Fn(&str) -> Option<String>) -> Option<Self> {
        let endpoint = parameter("endpoint")?;
        Some(Self {
            endpoint: endpoint.trim_end_matches('/').to_owned() + "/",
            fetch: parameter("fetch")?,
            actor: parameter("actor")?,
            registration: parameter("registration")?,
            activity: parameter("activityId")?,
        })
    }

    /// Returns a stable identifier for the learner. It's based on their account if possible, so
    /// that it doesn't change when their display name does.
    pub fn learner(&self) -> String {
        let actor = saved::parse(&self.actor).unwrap_or_default();
        let account = &actor["account"];
        match (account["homePage"].as_str(), account["name"].as_str()) {
            (Some(platform), Some(name)) => format!("{platform} {name}"),
            _ => self.actor.clone(),
        }
    }
}

/// The session settings from the `LMS.LaunchData` document (cmi5 section 10).
#[derive(Clone, Debug, PartialEq)]
pub struct LaunchData {
    /// The LMS's template for the `context` object. Every xAPI statement must use it.
    context: Value,
    session: String,
    mastery: Value,
    /// Whether the learner's work counts for credit, which is true only in `Normal` launch mode.
    pub for_credit: bool,
    /// Where to send the learner when they exit, if the platform provided an HTTP or HTTPS URL.
    pub return_url: Option<String>,
}

impl LaunchData {
    /// Parses the `LMS.LaunchData` document. Returns `None` if it's malformed or incomplete.
    pub fn read(text: &str) -> Option<Self> {
        let tree = saved::parse(text).ok()?;
        let context = &tree["contextTemplate"];
        if !context["contextActivities"].is_object() {
            return None;
        }

        // Other schemes, such as `javascript:`, could run a script.
        let return_url = tree["returnURL"]
            .as_str()
            .filter(|url| url.starts_with("https://") || url.starts_with("http://"));
        Some(Self {
            context: context.clone(),
            session: context["extensions"][SESSION_ID_EXTENSION]
                .as_str()?
                .to_owned(),
            mastery: tree["masteryScore"].clone(),
            for_credit: tree["launchMode"] == "Normal",
            return_url: return_url.map(str::to_owned),
        })
    }

    /// Returns the passing score, from 0 to 1, if the platform sets one.
    pub fn mastery(&self) -> Option<f64> {
        self.mastery.as_f64()
    }

    /// Returns the verbs that still need to be sent to report the lesson's outcome. The list is
    /// empty until the lesson is complete.
    ///
    /// `failed` is sent once each time the learner finishes with a failing score, but never after
    /// `passed` has been sent.
    pub fn pending_verbs(&self, report: &Report) -> Vec<Verb> {
        let Some(passed) = report.has_passed(self.mastery()) else {
            return Vec::new();
        };
        let was_sent = |key: &str| report.sent.contains(key);

        let mut verbs = Vec::new();
        if !was_sent(Verb::Completed.name()) {
            verbs.push(Verb::Completed);
        }
        if !was_sent(Verb::Passed.name()) {
            if passed {
                verbs.push(Verb::Passed);
            } else if !was_sent(&report.failure_key) {
                verbs.push(Verb::Failed);
            }
        }
        verbs
    }
}

/// The action that an xAPI statement reports (cmi5 section 9.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    /// The learner opened the lesson. This must be the session's first statement.
    Initialized,
    /// The learner completed every required step.
    Completed,
    /// The lesson is complete, and its score meets the passing score if there is one.
    Passed,
    /// The lesson is complete, but its score is below the passing score.
    Failed,
    /// The learner did something that's reported as an [`Interaction`].
    Answered,
    /// The learner closed the lesson. This must be the session's last statement.
    Terminated,
}

impl Verb {
    /// Returns the last segment of the verb's IRI, which is also its display name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Initialized => "initialized",
            Self::Completed => "completed",
            Self::Passed => "passed",
            Self::Failed => "failed",
            Self::Answered => "answered",
            Self::Terminated => "terminated",
        }
    }

    /// Returns `true` if the verb can be sent only once per enrollment.
    pub const fn is_once_per_enrollment(self) -> bool {
        matches!(self, Self::Completed | Self::Passed)
    }

    /// Interprets the HTTP status of the response to a statement with this verb.
    pub const fn delivery(self, status: u16) -> Delivery {
        match (status, self) {
            // 409 Conflict means that the platform already has the statement, because an earlier
            // request got through even though its response was lost.
            (200..=299 | 409, _) => Delivery::Done,
            // A platform may reject interactions.
            (400..=499, Self::Answered) => Delivery::Done,
            (403, _) if self.is_once_per_enrollment() => Delivery::Unconfirmed,
            _ => Delivery::Failed,
        }
    }
}

/// What became of a statement that the platform responded to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// The statement never has to be sent again.
    Done,
    /// The rest of the report can be sent, but the next session has to try this statement again.
    /// Some platforms reject a repeated verb with 403, which can also mean that a session expired.
    Unconfirmed,
    /// The rest of the report has to wait for a retry.
    Failed,
}

/// An xAPI statement that's ready to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement {
    /// The action being reported. It determines how the statement is batched when the page closes.
    pub verb: Verb,
    /// A deterministic UUID, which lets the platform recognize a statement that's sent twice.
    pub id: String,
    /// The complete statement as JSON.
    pub text: String,
}

impl Statement {
    /// Builds one of the statements that cmi5 defines. `score` is a percentage, `seconds` is the
    /// time since launch, and `timestamp` should come from [`Timestamps::issue`].
    pub fn new(
        verb: Verb,
        (launch, data): (&Launch, &LaunchData),
        score: Option<u8>,
        seconds: u64,
        timestamp: &str,
    ) -> Self {
        let scope = if verb.is_once_per_enrollment() {
            &launch.registration
        } else {
            &data.session
        };
        let id = derive_uuid(&format!("{scope} {} {}", launch.activity, verb.name()));

        let mut statement = base_statement(verb, &id, launch, data, timestamp);
        if verb != Verb::Initialized {
            statement["result"] = result(verb, score, seconds);
        }
        Self {
            verb,
            id,
            text: saved::write(&statement),
        }
    }

    /// Builds the xAPI `answered` statement that reports an interaction. This is a
    /// "cmi5 allowed" statement (section 7.1.3), so it uses the platform's context template but
    /// omits the cmi5 category activity.
    pub fn answered(
        interaction: &Interaction,
        (launch, data): (&Launch, &LaunchData),
        timestamp: &str,
    ) -> Self {
        let id = derive_uuid(&format!(
            "{} {} {}",
            launch.registration,
            launch.activity,
            interaction.key()
        ));
        let activity_uuid = derive_uuid(&format!("hsm-dojo {}", interaction.id));

        let mut statement = base_statement(Verb::Answered, &id, launch, data, timestamp);
        statement["object"] = json!({
            "objectType": "Activity",
            "id": format!("urn:uuid:{activity_uuid}"),
            "definition": {
                "type": "http://adlnet.gov/expapi/activities/cmi.interaction",
                "interactionType": "other",
                "name": { "en": interaction.id },
                "description": { "en": interaction.description },
            },
        });
        statement["result"] = json!({
            "success": interaction.is_correct,
            "response": interaction.response,
        });
        Self {
            verb: Verb::Answered,
            id,
            text: saved::write(&statement),
        }
    }
}

/// Generates the timestamps for one session's xAPI statements.
///
/// Timestamps define the order of statements (cmi5 section 9.3), so they must strictly increase,
/// even if two are issued in the same millisecond or the computer's clock is set back.
#[derive(Clone, Debug, Default)]
pub struct Timestamps {
    last_millis: u64,
}

impl Timestamps {
    /// Returns the next timestamp, in ISO 8601 format and UTC. `now_millis` is the current Unix
    /// time in milliseconds.
    pub fn issue(&mut self, now_millis: u64) -> String {
        self.last_millis = now_millis.max(self.last_millis.saturating_add(1));
        let nanos = i128::from(self.last_millis) * 1_000_000;
        let time =
            OffsetDateTime::from_unix_timestamp_nanos(nanos).unwrap_or(OffsetDateTime::UNIX_EPOCH);
        format!(
            "{}T{:02}:{:02}:{:02}.{:03}Z",
            time.date(),
            time.hour(),
            time.minute(),
            time.second(),
            time.millisecond()
        )
    }
}

/// Splits a session's final statements into two groups: statements to send in separate requests,
/// and a JSON array of statements to send together.
///
/// A closing page can't wait for one response before it sends the next request. `failed` and
/// `terminated` therefore share a request, so the platform can't end the session before it has the
/// result (cmi5 section 9.3.8). Other statements are sent separately because the platform may
/// already have them, and one conflict would make it reject the whole array.
pub fn closing_batch(statements: &[Statement]) -> (Vec<&Statement>, String) {
    let (batch, singles): (Vec<_>, Vec<_>) = statements
        .iter()
        .partition(|statement| matches!(statement.verb, Verb::Failed | Verb::Terminated));
    let texts: Vec<_> = batch
        .iter()
        .map(|statement| statement.text.as_str())
        .collect();
    (singles, format!("[{}]", texts.join(",")))
}

/// The maximum number of bytes that a browser will send, across all requests, as a page is closing.
const MAX_CLOSING_BYTES: usize = 65_536;

/// Returns the encoded progress record to send with `statements` as the page is closing. The record
/// includes the saved lab if that fits within the browser's size limit. Returns `None` if the
/// record is too large even without the lab.
pub fn closing_record<'a>(report: &'a Report, statements: &[Statement]) -> Option<&'a str> {
    let (singles, batch) = closing_batch(statements);
    let singles_bytes: usize = singles.iter().map(|statement| statement.text.len()).sum();
    let statement_bytes = batch.len() + singles_bytes;

    [&report.record, &report.record_without_lab]
        .into_iter()
        .map(String::as_str)
        .find(|record| statement_bytes + record.len() <= MAX_CLOSING_BYTES)
}

fn base_statement(
    verb: Verb,
    id: &str,
    launch: &Launch,
    data: &LaunchData,
    timestamp: &str,
) -> Value {
    json!({
        "id": id,
        "actor": saved::parse(&launch.actor).unwrap_or_default(),
        "verb": {
            "id": format!("http://adlnet.gov/expapi/verbs/{}", verb.name()),
            "display": { "en": verb.name() },
        },
        "object": { "objectType": "Activity", "id": launch.activity },
        "context": context(verb, launch, data),
        "timestamp": timestamp,
    })
}

/// Builds a statement's `result` property (cmi5 section 9.5).
fn result(verb: Verb, score: Option<u8>, seconds: u64) -> Value {
    let mut result = json!({ "duration": duration(seconds) });
    match verb {
        Verb::Completed => result["completion"] = true.into(),
        Verb::Passed | Verb::Failed => {
            result["success"] = (verb == Verb::Passed).into();
            if let Some(score) = score {
                result["score"] = json!({
                    "scaled": f64::from(score) / 100.0,
                    "raw": score,
                    "min": 0,
                    "max": 100,
                });
            }
        }
        Verb::Initialized | Verb::Answered | Verb::Terminated => {}
    }
    result
}

/// Builds a statement's `context` property from the platform's template (cmi5 section 9.6).
fn context(verb: Verb, launch: &Launch, data: &LaunchData) -> Value {
    const CATEGORIES: &str = "https://w3id.org/xapi/cmi5/context/categories";

    let mut context = data.context.clone();
    context["registration"] = launch.registration.as_str().into();
    if verb == Verb::Answered {
        if context["contextActivities"]["parent"].is_null() {
            context["contextActivities"]["parent"] =
                json!([{ "objectType": "Activity", "id": launch.activity }]);
        }
        return context;
    }

    let mut categories = match context["contextActivities"]["category"].take() {
        Value::Array(list) => list,
        Value::Null => Vec::new(),
        single => vec![single],
    };
    categories.push(json!({ "id": format!("{CATEGORIES}/cmi5") }));
    if matches!(verb, Verb::Completed | Verb::Passed | Verb::Failed) {
        categories.push(json!({ "id": format!("{CATEGORIES}/moveon") }));
    }
    context["contextActivities"]["category"] = categories.into();

    if matches!(verb, Verb::Passed | Verb::Failed) && data.mastery.is_number() {
        context["extensions"]["https://w3id.org/xapi/cmi5/context/extensions/masteryscore"] =
            data.mastery.clone();
    }
    context
}

/// Derives a deterministic UUID, in version 4 format, from the hash of `text`.
fn derive_uuid(text: &str) -> String {
    let mut bytes = [0; 16];
    bytes.copy_from_slice(&Sha256::digest(text)[..16]);
    uuid::Builder::from_random_bytes(bytes)
        .into_uuid()
        .to_string()
}

//! cmi5: how a lesson is launched, and the statements about it. The specification is cited by its sections.

use dojo_base::{saved, saved::Value};
use serde_json::json;
use sha2::{Digest, Sha256};
use time::OffsetDateTime;

use super::{Interaction, Report, report::duration};

/// Where a context has the session (9.6.3.1).
const SESSION: &str = "https://w3id.org/xapi/cmi5/context/extensions/sessionid";

/// What the address of the page says about the launch (8.1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Launch {
    /// Where the platform takes requests, with a slash at its end.
    pub endpoint: String,
    /// Where the token is, for a single request.
    pub fetch: String,
    /// The learner, as JSON.
    pub actor: String,
    /// The enrolment of the learner.
    pub registration: String,
    /// The lesson, as the platform names it.
    pub activity: String,
}

impl Launch {
    /// Reads the parameters of the address; `None` where one is missing.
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

    /// Returns who learns: the account, which stays when the learner's name changes.
    pub fn learner(&self) -> String {
        let actor = saved::parse(&self.actor).unwrap_or_default();
        match (
            actor["account"]["homePage"].as_str(),
            actor["account"]["name"].as_str(),
        ) {
            (Some(platform), Some(name)) => format!("{platform} {name}"),
            _ => self.actor.clone(),
        }
    }
}

/// What the platform says about the launch (10).
#[derive(Clone, Debug, PartialEq)]
pub struct LaunchData {
    context: Value,
    session: String,
    mastery: Value,
    /// What the learner does counts.
    pub counts: bool,
    /// Address to which the learner returns.
    pub return_to: Option<String>,
}

impl LaunchData {
    /// Reads the document `LMS.LaunchData`; `None` where it is something else.
    pub fn read(text: &str) -> Option<Self> {
        let tree = saved::parse(text).ok()?;
        let context = &tree["contextTemplate"];
        context["contextActivities"].as_object()?;
        // Any other address could be a script.
        let is_page =
            |address: &&str| address.starts_with("https://") || address.starts_with("http://");
        Some(Self {
            context: context.clone(),
            session: context["extensions"][SESSION].as_str()?.to_owned(),
            mastery: tree["masteryScore"].clone(),
            counts: tree["launchMode"] == "Normal",
            return_to: tree["returnURL"]
                .as_str()
                .filter(is_page)
                .map(str::to_owned),
        })
    }

    /// Returns the share of the score that the platform asks for.
    pub fn mastery(&self) -> Option<f64> {
        self.mastery.as_f64()
    }

    /// Returns what is said at the end of a lesson, as far as the platform does not know it; nothing before. No
    /// judgement follows a good one, and a bad one is repeated only if the learner has come to the end again.
    pub fn verbs(&self, report: &Report) -> Vec<Verb> {
        let judgement = match report.has_passed(self.mastery()) {
            None => return Vec::new(),
            Some(true) => Verb::Passed,
            Some(false) => Verb::Failed,
        };
        let was_told = |verb: Verb| {
            report.told.contains(if verb == Verb::Failed {
                report.failure.as_str()
            } else {
                verb.name()
            })
        };
        let mut verbs = vec![Verb::Completed, judgement];
        verbs.retain(|verb| !(was_told(*verb) || *verb == Verb::Failed && was_told(Verb::Passed)));
        verbs
    }
}

/// What a statement says (9.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    /// The lesson is open.
    Initialized,
    /// Every step is reached, apart from optional ones.
    Completed,
    /// The score is high enough.
    Passed,
    /// It is not.
    Failed,
    /// The learner has made a mistake, or has ended a drill.
    Answered,
    /// The lesson is closed.
    Terminated,
}

impl Verb {
    /// Returns its name.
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

    /// Returns true for what is said at most once in an enrolment.
    pub const fn is_final(self) -> bool {
        matches!(self, Self::Completed | Self::Passed)
    }
}

/// A statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement {
    /// What it says.
    pub verb: Verb,
    /// Its id. The same statement always has the same one, so a platform that gets it twice keeps one.
    pub id: String,
    /// Its JSON.
    pub text: String,
}

impl Statement {
    /// Makes a statement. `timestamp` is the present time as ISO 8601 writes it, in UTC.
    pub fn new(
        verb: Verb,
        (launch, data): (&Launch, &LaunchData),
        score: Option<u8>,
        seconds: u64,
        timestamp: &str,
    ) -> Self {
        let once_in = if verb.is_final() {
            &launch.registration
        } else {
            &data.session
        };
        let id = uuid(&format!("{once_in} {} {}", launch.activity, verb.name()));
        let mut statement = tree(verb, &id, (launch, data), timestamp);
        if verb != Verb::Initialized {
            statement["result"] = result(verb, score, seconds);
        }
        Self {
            verb,
            id,
            text: saved::write(&statement),
        }
    }

    /// Makes the statement about an interaction. It is one that the specification allows and does not define (7.1.3),
    /// so it has the context of the platform and no category.
    pub fn answered(
        one: &Interaction,
        (launch, data): (&Launch, &LaunchData),
        timestamp: &str,
    ) -> Self {
        let id = uuid(&format!(
            "{} {} {}",
            launch.registration,
            launch.activity,
            one.name()
        ));
        let mut statement = tree(Verb::Answered, &id, (launch, data), timestamp);
        statement["object"] = json!({
            "objectType": "Activity",
            "id": format!("urn:uuid:{}", uuid(&format!("hsm-dojo {}", one.id))),
            "definition": {
                "type": "http://adlnet.gov/expapi/activities/cmi.interaction",
                "interactionType": "other",
                "name": { "en": one.id },
                "description": { "en": one.description },
            },
        });
        statement["result"] = json!({ "success": one.is_right, "response": one.response });
        Self {
            verb: Verb::Answered,
            id,
            text: saved::write(&statement),
        }
    }
}

/// Issues the timestamps of one session. They define the order of its statements (9.3), so each is later than the one
/// before, even within one millisecond or after the computer's clock is set back.
#[derive(Clone, Debug, Default)]
pub struct Timestamps {
    last_millis: u64,
}

impl Timestamps {
    /// Returns the next timestamp, in ISO 8601 format and UTC. `now_millis` is the current Unix time in milliseconds.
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

/// Divides the last statements of a session into those that get a request each, and a JSON array of the rest.
///
/// A page that's closing can't wait for one response before it sends the next request. `failed` and `terminated`
/// therefore share a request, so the platform can't end the session before it has the result (9.3.8). The others stay
/// out of it because the platform may have them already, and one conflict would make it reject the whole array.
pub fn closing_batch(statements: &[Statement]) -> (Vec<&Statement>, String) {
    let is_new = |statement: &&Statement| matches!(statement.verb, Verb::Failed | Verb::Terminated);
    let (batch, singles): (Vec<_>, Vec<_>) = statements.iter().partition(is_new);
    let texts: Vec<_> = batch
        .iter()
        .map(|statement| statement.text.as_str())
        .collect();
    (singles, format!("[{}]", texts.join(",")))
}

/// Bytes that a browser sends for a page that is being closed.
const CLOSING_MAX: usize = 65_536;

/// Returns the form of the record that fits beside the statements at the end of a session.
pub fn last_record<'a>(report: &'a Report, statements: &[Statement]) -> Option<&'a str> {
    let (singles, batch) = closing_batch(statements);
    let taken = batch.len()
        + singles
            .iter()
            .map(|statement| statement.text.len())
            .sum::<usize>();
    [&report.record, &report.brief]
        .into_iter()
        .map(String::as_str)
        .find(|record| taken + record.len() <= CLOSING_MAX)
}

fn tree(verb: Verb, id: &str, (launch, data): (&Launch, &LaunchData), timestamp: &str) -> Value {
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

/// Returns the result of a statement (9.5).
fn result(verb: Verb, score: Option<u8>, seconds: u64) -> Value {
    let mut result = json!({ "duration": duration(seconds) });
    match verb {
        Verb::Completed => result["completion"] = true.into(),
        Verb::Passed | Verb::Failed => {
            result["success"] = (verb == Verb::Passed).into();
            if let Some(score) = score {
                result["score"] = json!({ "scaled": f64::from(score) / 100.0, "raw": score, "min": 0, "max": 100 });
            }
        }
        Verb::Initialized | Verb::Answered | Verb::Terminated => {}
    }
    result
}

/// Returns the context of a statement: that of the platform with what the specification adds (9.6).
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
        one => vec![one],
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

/// Returns the UUID that belongs to a text, in the form of a random one.
fn uuid(text: &str) -> String {
    let mut bytes = [0; 16];
    bytes.copy_from_slice(&Sha256::digest(text)[..16]);
    uuid::Builder::from_random_bytes(bytes)
        .into_uuid()
        .to_string()
}

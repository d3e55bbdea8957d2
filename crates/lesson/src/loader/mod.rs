//! Reads a lesson from TOML, and its texts from Markdown. Errors name the file, the line and the field.

mod hosts;
mod markdown;
mod missing;
mod raw;
#[cfg(feature = "schema")]
mod schema;

use std::{
    collections::BTreeSet,
    fmt,
    hash::{DefaultHasher, Hash, Hasher},
    ops::Range,
};

use toml::de::{DeTable, Deserializer};

pub use self::raw::RawRoute as Route;
use self::raw::{
    RawAside, RawChange, RawFormat, RawGoal, RawKey, RawLesson, RawNote, RawShared, RawSituation,
    RawStep, Spanned,
};
#[cfg(feature = "schema")]
pub use self::schema::schema;
use crate::{
    Aside, Change, Document, Goal, Inline, Lesson, Note, Situation, Step, events::choices,
};

/// The newest lesson format. It adds per-host overrides to format 1.
const FORMAT: u32 = 2;

/// A lesson with the scripts that test it. The app has only the lesson.
#[derive(Clone, Debug)]
pub struct Authored {
    /// The lesson.
    pub lesson: Lesson,
    /// The scripts of each step, in the order of the steps.
    pub trials: Vec<StepTests>,
    /// For each note: lines from the start of the lesson after which the coach says it.
    pub examples: Vec<Vec<String>>,
    /// For each note: lines from the start of the lesson after which the coach does not say it.
    pub silences: Vec<Vec<Vec<String>>>,
    /// For each situation: lines from the start of the lesson that lead into it.
    pub arrivals: Vec<Vec<String>>,
    /// Lines from the start of the lesson, and the steps that they reach and do not reach.
    pub routes: Vec<Route>,
    /// What the text of each step states whenever the step is current, by the id of the step.
    pub step_claims: Vec<(String, Goal)>,
    /// What the text of each situation states, by the id of the situation.
    pub situation_claims: Vec<(String, Goal)>,
    /// What each note states when it is said, by the id of the note.
    pub note_claims: Vec<(String, Goal)>,
    /// Where its parts are in the file.
    pub lines: Lines,
}

/// The line at which each part of a lesson begins, in the order of the parts.
#[derive(Clone, Debug)]
pub struct Lines {
    /// The field `world`.
    pub world: usize,
    /// The `next` field, if the lesson has one.
    pub next: Option<usize>,
    /// The changes.
    pub changes: Vec<usize>,
    /// The steps.
    pub steps: Vec<usize>,
    /// The situations; `None` for a shared one.
    pub situations: Vec<Option<usize>>,
    /// The notes; `None` for a shared one.
    pub notes: Vec<Option<usize>>,
    /// The routes.
    pub routes: Vec<usize>,
}

/// The scripts of a step, apart from its solution.
#[derive(Clone, Debug)]
pub struct StepTests {
    /// Other lines that must reach the goal too.
    pub alternatives: Vec<Vec<String>>,
    /// Lines that must not reach the goal.
    pub near_misses: Vec<Vec<String>>,
}

/// An error in a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonError {
    /// Name of the file.
    pub file: String,
    /// Line, from 1.
    pub line: usize,
    /// The error, with the name of the field.
    pub message: String,
}

impl LessonError {
    /// Notes that the error occurs only in the version of the lesson for `host`.
    #[must_use]
    pub fn on_host(mut self, host: &str) -> Self {
        self.message = format!("{} (in the {host} version of the lesson)", self.message);
        self
    }
}

impl fmt::Display for LessonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

impl std::error::Error for LessonError {}

/// Loads a lesson for the host named in its `host` field. See [`load_all`].
///
/// # Errors
/// The first error in any version of the lesson.
pub fn load(file: &str, text: &str, shared: (&str, &str)) -> Result<Authored, LessonError> {
    load_all(file, text, shared).map(|mut versions| versions.remove(0))
}

/// Loads one version of a lesson for each host that `text` describes, starting with the host in its `host` field.
///
/// `file` is the name to use in errors. `shared` is the name and content of the file of shared notes and situations.
///
/// # Errors
/// The first error: invalid TOML, a missing, unknown or mistyped field, an empty text, Markdown other than paragraphs,
/// lists, code and emphasis, a duplicate ID, an unknown step in `after`, or an unsupported format.
pub fn load_all(
    file: &str,
    text: &str,
    shared: (&str, &str),
) -> Result<Vec<Authored>, LessonError> {
    let loader = Loader { file, text };
    let shared = Loader {
        file: shared.0,
        text: shared.1,
    };
    let tree = loader.parse()?;
    // A newer format may have different fields, so check the version before reading anything else.
    if loader.format(&loader.deserialize(tree.clone())?)? == 1 {
        return Ok(vec![loader.lesson(loader.deserialize(tree)?, &shared)?]);
    }
    let locate = |(span, message): hosts::Error| loader.error(span, message);
    let load_for = |host| {
        let mut tree = tree.clone();
        hosts::resolve(tree.get_mut(), host).map_err(locate)?;
        loader.lesson(loader.deserialize(tree)?, &shared)
    };
    let mut versions = Vec::new();
    for host in hosts::described(tree.get_ref()).map_err(locate)? {
        let is_default = versions.is_empty();
        versions.push(load_for(host).map_err(|error| {
            if is_default {
                error
            } else {
                error.on_host(host)
            }
        })?);
    }
    Ok(versions)
}

/// Returns the digest of a text, as 8 hexadecimal digits.
pub fn digest(text: &str) -> String {
    let mut digest = DefaultHasher::new();
    text.hash(&mut digest);
    format!("{:08x}", digest.finish() >> 32)
}

/// The parts of a front end that a step can conceal.
const CONCEALED: [&str; 3] = ["users", "audit", "picture"];

/// What the texts of a lesson state.
#[derive(Default)]
struct Claims {
    steps: Vec<(String, Goal)>,
    situations: Vec<(String, Goal)>,
    notes: Vec<(String, Goal)>,
}

struct Loader<'a> {
    file: &'a str,
    text: &'a str,
}

impl Loader<'_> {
    fn parse(&self) -> Result<toml::Spanned<DeTable<'_>>, LessonError> {
        DeTable::parse(self.text).map_err(|error| self.toml_error(&error))
    }

    fn deserialize<T: serde::de::DeserializeOwned>(
        &self,
        tree: toml::Spanned<DeTable>,
    ) -> Result<T, LessonError> {
        T::deserialize(Deserializer::from(tree)).map_err(|error| self.toml_error(&error))
    }

    fn toml_error(&self, error: &toml::de::Error) -> LessonError {
        let span = error.span().unwrap_or_default();
        // The span of a missing field is its whole table.
        let field = if error.message().starts_with("missing field") {
            String::new()
        } else {
            self.field_at(span.start)
        };
        let message = format!(
            "{field}{}{}",
            error.message(),
            self.advice(span.start, error.message())
        );
        self.error(span, message)
    }

    /// Compiles a lesson. An error in a shared note or situation is reported at the lesson's `shared` list.
    fn lesson(&self, raw: RawLesson, from: &Loader) -> Result<Authored, LessonError> {
        let shared_list = raw.shared.first().map(|name| name.span());
        self.compile(raw, from).map_err(|error| match shared_list {
            Some(span) if error.file != self.file => {
                let problem = "one of the listed notes or situations can't be used in this lesson";
                self.error(span, format!("shared: {problem} ({})", error.message))
            }
            _ => error,
        })
    }

    fn compile(&self, raw: RawLesson, from: &Loader) -> Result<Authored, LessonError> {
        self.check(&raw)?;
        let taken = self.taken(&raw, from)?;
        let known: BTreeSet<&str> = raw
            .steps
            .iter()
            .map(|step| step.id.get_ref().as_str())
            .collect();
        let changes = raw
            .changes
            .iter()
            .map(|change| self.change(change, &known, &taken.keys))
            .collect::<Result<Vec<_>, _>>()?;
        let steps: Vec<Step> = raw
            .steps
            .iter()
            .map(|step| self.step(step, &known))
            .collect::<Result<_, _>>()?;
        // The shared situations are about open questions and places, which come before anything of a lesson.
        let situations = || {
            let shared = taken.situations.iter().map(|one| (from, one));
            shared.chain(raw.situations.iter().map(|one| (self, one)))
        };
        let notes = || {
            raw.coach
                .iter()
                .map(|one| (self, one))
                .chain(taken.coach.iter().map(|one| (from, one)))
        };
        let mut claims = Claims::default();
        for step in &raw.steps {
            claims
                .steps
                .extend(self.claim(&step.id, step.states.as_ref(), &known)?);
        }
        for (loader, one) in situations() {
            claims
                .situations
                .extend(loader.claim(&one.id, one.states.as_ref(), &known)?);
        }
        for (loader, one) in notes() {
            claims
                .notes
                .extend(loader.claim(&one.id, one.states.as_ref(), &known)?);
        }
        let events: Vec<_> = steps
            .iter()
            .map(|step| (&step.id, step.goal.event_patterns()))
            .collect();
        let lesson = Lesson {
            goals: digest(&format!("{events:?}")),
            id: self.filled(&raw.id, "id")?,
            title: self.filled(&raw.title, "title")?,
            summary: self.filled(&raw.summary, "summary")?,
            minutes: raw.minutes,
            audience: self.filled(&raw.audience, "audience")?,
            host: self.filled(&raw.host, "host")?,
            world: raw.world.get_ref().clone(),
            client: raw.client.get_ref().clone(),
            chooses: raw
                .chooses
                .as_ref()
                .map(|choice| (choice.name.clone(), choice.password.clone())),
            changes,
            text: self.document(&raw.text, "text")?,
            shows: raw.shows.as_ref().map(|part| part.get_ref().clone()),
            findings: raw
                .findings
                .iter()
                .map(|text| self.sentence(text, "findings"))
                .collect::<Result<_, _>>()?,
            next: raw.next.as_ref().map(|id| id.get_ref().clone()),
            steps,
            situations: situations()
                .map(|(loader, one)| loader.situation(one, &raw.steps))
                .collect::<Result<_, _>>()?,
            coach: notes()
                .map(|(loader, note)| loader.note(note, &known))
                .collect::<Result<_, _>>()?,
        };
        let examples = notes()
            .map(|(_, note)| note.example.get_ref().clone())
            .collect();
        let silences = notes().map(|(_, note)| note.never.clone()).collect();
        let arrivals = situations()
            .map(|(_, one)| one.example.get_ref().clone())
            .collect();
        let own = |loader: &Loader, id: &Spanned<String>| {
            std::ptr::eq(loader, self).then(|| self.line(id.span()))
        };
        let lines = Lines {
            world: self.line(raw.world.span()),
            next: raw.next.as_ref().map(|id| self.line(id.span())),
            changes: raw
                .changes
                .iter()
                .map(|change| self.line(change.span()))
                .collect(),
            steps: raw
                .steps
                .iter()
                .map(|step| self.line(step.id.span()))
                .collect(),
            situations: situations()
                .map(|(loader, one)| own(loader, &one.id))
                .collect(),
            notes: notes()
                .map(|(loader, note)| own(loader, &note.id))
                .collect(),
            routes: raw
                .routes
                .iter()
                .map(|route| self.line(route.span()))
                .collect(),
        };
        let trial = |step: RawStep| StepTests {
            alternatives: step.alternatives,
            near_misses: step.near_misses,
        };
        Ok(Authored {
            lesson,
            trials: raw.steps.into_iter().map(trial).collect(),
            examples,
            silences,
            arrivals,
            routes: raw
                .routes
                .iter()
                .map(|route| route.get_ref().clone())
                .collect(),
            step_claims: claims.steps,
            situation_claims: claims.situations,
            note_claims: claims.notes,
            lines,
        })
    }

    /// Returns the shared notes and situations that a lesson names, in the order of the shared file.
    fn taken(&self, raw: &RawLesson, from: &Loader) -> Result<RawShared, LessonError> {
        let mut shared: RawShared = from.deserialize(from.parse()?)?;
        let ids = || {
            let situations = shared.situations.iter().map(|one| one.id.get_ref());
            situations.chain(shared.coach.iter().map(|one| one.id.get_ref()))
        };
        if let Some(name) = raw
            .shared
            .iter()
            .find(|name| !ids().any(|id| id == name.get_ref()))
        {
            return Err(self.error(
                name.span(),
                format!(
                    "shared: {} has no note or situation with the ID \"{}\"",
                    from.file,
                    name.get_ref()
                ),
            ));
        }
        let named =
            |id: &Spanned<String>| raw.shared.iter().any(|name| name.get_ref() == id.get_ref());
        shared.situations.retain(|one| named(&one.id));
        shared.coach.retain(|one| named(&one.id));
        let own = raw.situations.iter().map(|one| &one.id);
        self.distinct(
            shared.situations.iter().map(|one| &one.id).chain(own),
            "situations.id",
        )?;
        self.distinct(
            shared.coach.iter().chain(&raw.coach).map(|one| &one.id),
            "coach.id",
        )?;
        Ok(shared)
    }

    /// Returns what a text states, with the id of what it belongs to.
    fn claim(
        &self,
        id: &Spanned<String>,
        states: Option<&Spanned<RawGoal>>,
        known: &BTreeSet<&str>,
    ) -> Result<Option<(String, Goal)>, LessonError> {
        let Some(raw) = states else { return Ok(None) };
        let goal = self.facts(raw, known, "states")?;
        Ok(Some((id.get_ref().clone(), goal)))
    }

    /// Returns a goal that has facts only.
    fn facts(
        &self,
        raw: &Spanned<RawGoal>,
        known: &BTreeSet<&str>,
        field: &str,
    ) -> Result<Goal, LessonError> {
        let goal = self.goal(raw, known, field)?;
        match goal.event_patterns().is_empty() {
            true => Ok(goal),
            false => Err(self.error(
                raw.span(),
                format!("{field}: this condition can use only facts, not events"),
            )),
        }
    }

    fn format(&self, RawFormat { format }: &RawFormat) -> Result<u32, LessonError> {
        let Some(format) = format else {
            return Err(self.error(
                0..0,
                format!("format: this field is required; start the file with the line \"format = {FORMAT}\""),
            ));
        };
        match *format.get_ref() {
            version @ 1..=FORMAT => Ok(version),
            other => {
                let message = format!(
                    "format: this version of HSM Dojo supports lesson formats 1 to {FORMAT}, but the file uses \
                     format {other}"
                );
                Err(self.error(format.span(), message))
            }
        }
    }

    fn check(&self, raw: &RawLesson) -> Result<(), LessonError> {
        if let Some(route) = raw
            .routes
            .iter()
            .find(|route| route.get_ref().lines.is_empty())
        {
            return Err(self.error(
                route.span(),
                "routes.lines: the list must contain at least one line of input".into(),
            ));
        }
        if !hosts::HOSTS.contains(&raw.host.get_ref().as_str()) {
            return Err(self.error(
                raw.host.span(),
                "host: the value must be \"linux\" or \"windows\"".into(),
            ));
        }
        if !matches!(
            raw.client.get_ref().as_str(),
            "sdk-3" | "sdk-5" | "both" | "none"
        ) {
            let message = r#"client: the value must be "sdk-3", "sdk-5", "both", or "none""#;
            return Err(self.error(raw.client.span(), message.into()));
        }
        if let Some(part) = raw
            .shows
            .as_ref()
            .filter(|part| !matches!(part.get_ref().as_str(), "audit" | "picture"))
        {
            return Err(self.error(
                part.span(),
                "shows: the value must be \"audit\" or \"picture\"".into(),
            ));
        }
        self.distinct(raw.steps.iter().map(|step| &step.id), "steps.id")
    }

    fn change(
        &self,
        raw: &Spanned<RawChange>,
        known: &BTreeSet<&str>,
        keys: &[RawKey],
    ) -> Result<Change, LessonError> {
        let RawChange {
            after,
            until,
            server,
            ..
        } = raw.get_ref();
        let at = |what: String| self.error(raw.span(), format!("changes: {what}"));
        for (field, step) in [("after", after), ("until", until)] {
            if let Some(step) = step.as_deref().filter(|step| !known.contains(step)) {
                return Err(at(format!(
                    "{field}: there's no step with the ID \"{step}\""
                )));
            }
        }
        let what = raw.get_ref().what(keys).map_err(at)?;
        Ok(Change {
            after: after.clone(),
            until: until.clone(),
            server: server.clone(),
            what,
        })
    }

    fn step(&self, raw: &RawStep, known: &BTreeSet<&str>) -> Result<Step, LessonError> {
        if raw.solution.get_ref().is_empty() {
            return Err(self.error(
                raw.solution.span(),
                "solution: the list must contain at least one line of input".into(),
            ));
        }
        if raw
            .solution
            .get_ref()
            .iter()
            .any(|line| line.contains('\n'))
        {
            let message = "solution: a string can't contain a line break; put each line of input in a separate string";
            return Err(self.error(raw.solution.span(), message.into()));
        }
        if raw
            .alternatives
            .iter()
            .chain(&raw.near_misses)
            .any(Vec::is_empty)
        {
            return Err(self.error(
                raw.id.span(),
                "alternatives, near_misses: each test must contain at least one line of input"
                    .into(),
            ));
        }
        if raw.hints.get_ref().is_empty() {
            return Err(self.error(
                raw.hints.span(),
                "hints: the list must contain at least one hint".into(),
            ));
        }
        let hint = |text| {
            Ok(Aside {
                when: Goal::AllOf(Vec::new()),
                text: self.document(text, "hints")?,
            })
        };
        let aside = |aside: &RawAside| {
            let when = self.facts(&aside.when, known, "asides.when")?;
            Ok(Aside {
                when,
                text: self.document(&aside.text, "asides.text")?,
            })
        };
        if let Some(part) = raw
            .conceals
            .iter()
            .find(|part| !CONCEALED.contains(&part.get_ref().as_str()))
        {
            return Err(self.error(
                part.span(),
                format!("conceals: each value must be {}", choices(&CONCEALED)),
            ));
        }
        Ok(Step {
            id: self.filled(&raw.id, "steps.id")?,
            title: self.filled(&raw.title, "steps.title")?,
            optional: raw.optional,
            irreversible: raw
                .irreversible
                .as_ref()
                .map(|why| self.filled(why, "steps.irreversible"))
                .transpose()?,
            text: self.document(&raw.text, "steps.text")?,
            asides: raw.asides.iter().map(aside).collect::<Result<_, _>>()?,
            conceals: raw
                .conceals
                .iter()
                .map(|part| part.get_ref().clone())
                .collect(),
            by_word: raw.by_word,
            hints: raw
                .hints
                .get_ref()
                .iter()
                .map(hint)
                .collect::<Result<_, _>>()?,
            solution: raw.solution.get_ref().clone(),
            goal: self.checked(&raw.goal, known, "goal", RawGoal::worded_goal)?,
        })
    }

    fn situation(&self, raw: &RawSituation, all: &[RawStep]) -> Result<Situation, LessonError> {
        let known: BTreeSet<&str> = all.iter().map(|step| step.id.get_ref().as_str()).collect();
        if let Some(step) = raw
            .steps
            .iter()
            .find(|step| !known.contains(step.get_ref().as_str()))
        {
            return Err(self.error(
                step.span(),
                format!(
                    "situations.steps: there's no step with the ID \"{}\"",
                    step.get_ref()
                ),
            ));
        }
        let steps = match raw.except.is_empty() {
            true => raw
                .steps
                .iter()
                .map(|step| step.get_ref().clone())
                .collect(),
            false => {
                let others = all.iter().map(|step| step.id.get_ref());
                others
                    .filter(|id| !raw.except.iter().any(|except| except.get_ref() == *id))
                    .cloned()
                    .collect()
            }
        };
        Ok(Situation {
            id: self.filled(&raw.id, "situations.id")?,
            steps,
            when: self.facts(&raw.when, &known, "situations.when")?,
            text: self.document(&raw.text, "situations.text")?,
            way: raw.way.clone(),
        })
    }

    fn note(&self, raw: &RawNote, known: &BTreeSet<&str>) -> Result<Note, LessonError> {
        if raw.example.get_ref().is_empty() {
            return Err(self.error(
                raw.example.span(),
                "coach.example: the list must contain at least one line of input".into(),
            ));
        }
        Ok(Note {
            id: self.filled(&raw.id, "coach.id")?,
            when: self.goal(&raw.when, known, "coach.when")?,
            text: self.document(&raw.text, "coach.text")?,
            teaches: raw
                .teaches
                .as_ref()
                .map(|text| self.filled(text, "coach.teaches"))
                .transpose()?,
            dead_end: raw.dead_end,
            overrides: raw.overrides,
        })
    }

    fn goal(
        &self,
        raw: &Spanned<RawGoal>,
        known: &BTreeSet<&str>,
        field: &str,
    ) -> Result<Goal, LessonError> {
        self.checked(raw, known, field, RawGoal::goal)
    }

    /// Returns a goal whose steps exist.
    fn checked(
        &self,
        raw: &Spanned<RawGoal>,
        known: &BTreeSet<&str>,
        field: &str,
        goal: fn(&RawGoal) -> Result<Goal, String>,
    ) -> Result<Goal, LessonError> {
        let at = |what: String| self.error(raw.span(), format!("{field}: {what}"));
        let goal = goal(raw.get_ref()).map_err(at)?;
        let unknown = goal
            .event_patterns()
            .into_iter()
            .filter_map(|pattern| pattern.after.as_deref());
        match unknown.into_iter().find(|after| !known.contains(after)) {
            Some(after) => Err(self.error(
                raw.span(),
                format!("{field}.after: there's no step with the ID \"{after}\""),
            )),
            None => Ok(goal),
        }
    }

    fn filled(&self, text: &Spanned<String>, field: &str) -> Result<String, LessonError> {
        match text.get_ref().trim() {
            "" => Err(self.error(text.span(), format!("{field}: the value can't be empty"))),
            filled if filled.contains(|c: char| c.is_control() && c != '\n') => Err(self.error(
                text.span(),
                format!("{field}: the text can't contain tabs or control characters"),
            )),
            filled => Ok(filled.to_owned()),
        }
    }

    fn distinct<'b>(
        &self,
        ids: impl Iterator<Item = &'b Spanned<String>>,
        field: &str,
    ) -> Result<(), LessonError> {
        let mut seen = BTreeSet::new();
        for id in ids {
            if !seen.insert(id.get_ref()) {
                return Err(self.error(
                    id.span(),
                    format!(
                        "{field}: the ID \"{}\" is used more than once",
                        id.get_ref()
                    ),
                ));
            }
        }
        Ok(())
    }

    fn document(&self, text: &Spanned<String>, field: &str) -> Result<Document, LessonError> {
        let filled = self.filled(text, field)?;
        markdown::document(&filled)
            .map_err(|what| self.error(text.span(), format!("{field}: {what}")))
    }

    fn sentence(&self, text: &Spanned<String>, field: &str) -> Result<Vec<Inline>, LessonError> {
        markdown::sentence(text.get_ref())
            .map_err(|what| self.error(text.span(), format!("{field}: {what}")))
    }

    /// Returns the likely cause of an error of TOML at an offset, as the end of a message.
    fn advice(&self, offset: usize, error: &str) -> &'static str {
        match self
            .text
            .lines()
            .nth(self.line(offset..offset) - 1)
            .unwrap_or_default()
        {
            _ if error.contains("escape") || error.contains("unicode") => {
                "; double each backslash, or put the string in single quotes"
            }
            _ if error.contains("multi-line") => {
                "; an earlier string might be missing its closing quotes"
            }
            line if error.contains("quoted") && line.contains(['“', '”', '„', '\u{a0}']) => {
                "; this line contains curly quotes or a nonbreaking space"
            }
            _ => "",
        }
    }

    /// Returns the key on the line at an offset, as the start of a message; empty if the line has none.
    fn field_at(&self, offset: usize) -> String {
        let start = self
            .text
            .get(..offset)
            .and_then(|before| before.rfind('\n'))
            .map_or(0, |newline| newline + 1);
        let line = self
            .text
            .get(start..)
            .and_then(|rest| rest.lines().next())
            .unwrap_or_default();
        let key = line.split_once('=').map_or("", |(key, _)| key.trim());
        let is_key = !key.is_empty()
            && key
                .chars()
                .all(|c| c.is_alphanumeric() || "_-.".contains(c));
        if is_key {
            format!("{key}: ")
        } else {
            String::new()
        }
    }

    fn error(&self, span: Range<usize>, message: String) -> LessonError {
        LessonError {
            file: self.file.to_owned(),
            line: self.line(span),
            message: message.trim().to_owned(),
        }
    }

    fn line(&self, span: Range<usize>) -> usize {
        self.text
            .get(..span.start)
            .unwrap_or_default()
            .matches('\n')
            .count()
            + 1
    }
}

//! SCORM: the names of what a platform is told, with their values.

use super::{
    Edition, Interaction, Report,
    report::{duration, fraction},
};

/// What is asked of a platform.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Element {
    /// Who learns.
    Learner,
    /// What was kept of the lesson.
    Record,
    /// Whether the lesson counts: `normal`, `browse` or `review`.
    Mode,
    /// The score that is asked for.
    Mastery,
    /// The number of interactions that it has.
    Interactions,
}

impl Edition {
    /// Returns the name under which a window has the platform.
    pub const fn api(self) -> &'static str {
        match self {
            Self::Scorm12 => "API",
            Self::Scorm2004 => "API_1484_11",
        }
    }

    /// Returns the name of a function of the platform from that in SCORM 2004.
    pub fn function(self, name: &str) -> String {
        match (self, name) {
            (Self::Scorm2004, _) => name.to_owned(),
            (Self::Scorm12, "Terminate") => "LMSFinish".to_owned(),
            (Self::Scorm12, _) => format!("LMS{name}"),
        }
    }

    /// Returns the name of what is asked.
    pub const fn element(self, element: Element) -> &'static str {
        match (self, element) {
            (Self::Scorm12, Element::Learner) => "cmi.core.student_id",
            (Self::Scorm12, Element::Mode) => "cmi.core.lesson_mode",
            (Self::Scorm12, Element::Mastery) => "cmi.student_data.mastery_score",
            (Self::Scorm2004, Element::Learner) => "cmi.learner_id",
            (Self::Scorm2004, Element::Mode) => "cmi.mode",
            (Self::Scorm2004, Element::Mastery) => "cmi.scaled_passing_score",
            (_, Element::Interactions) => "cmi.interactions._count",
            (_, Element::Record) => "cmi.suspend_data",
        }
    }

    /// Reads the share of the score that a platform asks for; `None` where it asks for none.
    pub fn mastery(self, text: &str) -> Option<f64> {
        let mastery: f64 = text.trim().parse().ok()?;
        Some(if self == Self::Scorm12 {
            mastery / 100.0
        } else {
            mastery
        })
    }

    /// Returns what a platform is told, by the names of its elements. The learner continues the same attempt, so a
    /// platform keeps the best score. Only a failure ends it, so that the next launch is a new one.
    pub fn told(self, report: &Report, mastery: Option<f64>) -> Vec<(&'static str, String)> {
        let passed = report.has_passed(mastery);
        let score = report.score.map(|score| score.to_string());
        let (record, step) = (report.record.clone(), report.step.clone());
        let word = |open: &str| match passed {
            None => open.to_owned(),
            Some(true) => "passed".to_owned(),
            Some(false) => "failed".to_owned(),
        };
        let exit = |ended: &str| {
            if passed == Some(false) {
                ended
            } else {
                "suspend"
            }
            .to_owned()
        };
        let mut told = match self {
            Self::Scorm12 => vec![
                ("cmi.core.lesson_status", word("incomplete")),
                ("cmi.core.lesson_location", step),
                ("cmi.core.session_time", timespan(report.seconds)),
                ("cmi.core.exit", exit("")),
            ],
            Self::Scorm2004 => vec![
                (
                    "cmi.completion_status",
                    if passed.is_some() {
                        "completed"
                    } else {
                        "incomplete"
                    }
                    .to_owned(),
                ),
                ("cmi.success_status", word("unknown")),
                ("cmi.progress_measure", fraction(report.progress)),
                ("cmi.location", step),
                ("cmi.session_time", duration(report.seconds)),
                ("cmi.exit", exit("normal")),
            ],
        };
        told.push(("cmi.suspend_data", record));
        if let Some(score) = score {
            let [min, max, raw] = match self {
                Self::Scorm12 => [
                    "cmi.core.score.min",
                    "cmi.core.score.max",
                    "cmi.core.score.raw",
                ],
                Self::Scorm2004 => ["cmi.score.min", "cmi.score.max", "cmi.score.raw"],
            };
            told.extend([(min, "0".to_owned()), (max, "100".to_owned()), (raw, score)]);
        }
        if let (Self::Scorm2004, Some(score)) = (self, report.score) {
            told.push(("cmi.score.scaled", fraction(score)));
        }
        told
    }

    /// Returns the elements of an interaction, as the one with this index. Its id and its type must come first.
    pub fn interaction(self, index: usize, one: &Interaction) -> Vec<(String, String)> {
        let result = |wrong| if one.is_right { "correct" } else { wrong };
        let fields = match self {
            Self::Scorm12 => {
                vec![
                    ("id", &*one.id),
                    ("type", "fill-in"),
                    ("student_response", &one.response),
                    ("result", result("wrong")),
                ]
            }
            Self::Scorm2004 => vec![
                ("id", &*one.id),
                ("type", "other"),
                ("description", &one.description),
                ("learner_response", &one.response),
                ("result", result("incorrect")),
            ],
        };
        fields
            .into_iter()
            .map(|(name, value)| (format!("cmi.interactions.{index}.{name}"), value.to_owned()))
            .collect()
    }
}

/// Returns a time as SCORM 1.2 writes it. It has at most four digits for the hours.
fn timespan(seconds: u64) -> String {
    format!(
        "{:04}:{:02}:{:02}.00",
        (seconds / 3600).min(9_999),
        seconds / 60 % 60,
        seconds % 60
    )
}

//! Maps a progress report to the API calls and data model elements of each SCORM version.

use super::{
    Edition, Interaction, Report,
    report::{duration, fraction},
};

/// A SCORM data model element that's read from the LMS. [`Edition::element`] returns its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Element {
    /// The learner's ID in the LMS.
    Learner,
    /// SCORM's suspend data, which holds the learner's progress as an encoded
    /// [`Record`](super::Record).
    Record,
    /// The launch mode: `normal`, `browse`, or `review`. Only `normal` counts for credit.
    Mode,
    /// The passing score, which [`Edition::parse_mastery`] parses.
    Mastery,
    /// How many interactions the LMS has stored.
    Interactions,
}

impl Edition {
    /// Returns the name of the `window` property that exposes the platform's API.
    pub const fn api(self) -> &'static str {
        match self {
            Self::Scorm12 => "API",
            Self::Scorm2004 => "API_1484_11",
        }
    }

    /// Translates a SCORM 2004 API function name, such as `Commit`, to this edition's equivalent.
    pub fn function(self, name: &str) -> String {
        match (self, name) {
            (Self::Scorm2004, _) => name.to_owned(),
            (Self::Scorm12, "Terminate") => "LMSFinish".to_owned(),
            (Self::Scorm12, _) => format!("LMS{name}"),
        }
    }

    /// Returns this edition's name for a data model element, such as `cmi.learner_id`.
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

    /// Parses the platform's passing score as a fraction from 0 to 1. Returns `None` if `text`
    /// isn't a number, such as when no passing score is set.
    pub fn parse_mastery(self, text: &str) -> Option<f64> {
        let mastery: f64 = text.trim().parse().ok()?;
        Some(if self == Self::Scorm12 {
            mastery / 100.0
        } else {
            mastery
        })
    }

    /// Returns the names and values of the data model elements to set for `report`.
    ///
    /// `mastery` is the passing score, from 0 to 1, if the platform sets one.
    ///
    /// The attempt is normally marked as suspended, so that the next launch resumes it and the
    /// platform keeps the best score. After a failing result, the next launch is a new attempt.
    pub fn report_elements(
        self,
        report: &Report,
        mastery: Option<f64>,
    ) -> Vec<(&'static str, String)> {
        let passed = report.has_passed(mastery);
        let status = passed.map(|passed| if passed { "passed" } else { "failed" });
        let failed = passed == Some(false);

        let mut elements = match self {
            Self::Scorm12 => {
                let exit = if failed { "" } else { "suspend" };
                vec![
                    (
                        "cmi.core.lesson_status",
                        status.unwrap_or("incomplete").to_owned(),
                    ),
                    ("cmi.core.lesson_location", report.step.clone()),
                    ("cmi.core.session_time", timespan(report.seconds)),
                    ("cmi.core.exit", exit.to_owned()),
                ]
            }
            Self::Scorm2004 => {
                let completion = if passed.is_some() {
                    "completed"
                } else {
                    "incomplete"
                };
                let exit = if failed { "normal" } else { "suspend" };
                vec![
                    ("cmi.completion_status", completion.to_owned()),
                    ("cmi.success_status", status.unwrap_or("unknown").to_owned()),
                    ("cmi.progress_measure", fraction(report.progress)),
                    ("cmi.location", report.step.clone()),
                    ("cmi.session_time", duration(report.seconds)),
                    ("cmi.exit", exit.to_owned()),
                ]
            }
        };
        elements.push(("cmi.suspend_data", report.record.clone()));
        if let Some(score) = report.score {
            elements.extend(self.score_elements(score));
        }
        elements
    }

    fn score_elements(self, percent: u8) -> Vec<(&'static str, String)> {
        match self {
            Self::Scorm12 => vec![
                ("cmi.core.score.min", "0".to_owned()),
                ("cmi.core.score.max", "100".to_owned()),
                ("cmi.core.score.raw", percent.to_string()),
            ],
            Self::Scorm2004 => vec![
                ("cmi.score.min", "0".to_owned()),
                ("cmi.score.max", "100".to_owned()),
                ("cmi.score.raw", percent.to_string()),
                ("cmi.score.scaled", fraction(percent)),
            ],
        }
    }

    /// Returns the names and values of the elements that store `interaction` at `index`. Set them
    /// in order, because SCORM requires the ID and type to come first.
    pub fn interaction_elements(
        self,
        index: usize,
        interaction: &Interaction,
    ) -> Vec<(String, String)> {
        let result = if interaction.is_correct {
            "correct"
        } else if self == Self::Scorm12 {
            "wrong"
        } else {
            "incorrect"
        };
        let fields = match self {
            Self::Scorm12 => vec![
                ("id", interaction.id.as_str()),
                ("type", "fill-in"),
                ("student_response", &interaction.response),
                ("result", result),
            ],
            Self::Scorm2004 => vec![
                ("id", interaction.id.as_str()),
                ("type", "other"),
                ("description", &interaction.description),
                ("learner_response", &interaction.response),
                ("result", result),
            ],
        };
        fields
            .into_iter()
            .map(|(name, value)| (format!("cmi.interactions.{index}.{name}"), value.to_owned()))
            .collect()
    }
}

/// Formats a duration for SCORM 1.2, such as `0001:02:03.00`. Hours are limited to four digits.
fn timespan(seconds: u64) -> String {
    format!(
        "{:04}:{:02}:{:02}.00",
        (seconds / 3600).min(9_999),
        seconds / 60 % 60,
        seconds % 60
    )
}

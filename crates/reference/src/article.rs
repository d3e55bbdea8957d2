//! Gathers everything that people can look up into one list.

use std::sync::LazyLock;

use dojo_base::{clock::Era, text::pluralize};
use dojo_lab::course::{COURSES, Course, Entry, catalog};
use dojo_runbook::{CHECK_RUNBOOK, Runbook};
use dojo_view::{GLOSSARY, Term};

use super::{
    Answer, Command, ErrorEntry, answers,
    commands::{commands, slug},
    errors,
    lessons::teachings,
    manual::{CHECK_KEYWORDS, GUIDE_KEYWORDS, MANUAL},
};
use crate::guides::{self, GuideSection};

/// One entry in the reference.
#[derive(Debug)]
pub struct Article {
    /// A stable name that's unique among entries of the same kind.
    pub id: String,
    /// The heading, in plain text.
    pub title: String,
    /// A few words that tell similar entries apart in a list. It can be empty.
    pub caption: String,
    /// The short answer, with code in backticks.
    pub summary: String,
    /// What the entry is about.
    pub body: Body,
    pub(super) keywords: Vec<&'static str>,
}

/// The subject of an [`Article`].
#[derive(Clone, Copy, Debug)]
pub enum Body {
    /// An error and its causes.
    Error(&'static ErrorEntry),
    /// A tool's command.
    Command(&'static Command),
    /// A glossary term.
    Term,
    /// A lesson, troubleshooting scenario, or drill.
    Lesson(&'static Entry),
    /// A runbook. Its steps are left out, because the reference stays open during exams.
    Runbook,
    /// A pointer to HSM Dojo's manual.
    Manual,
    /// An answer to an everyday question.
    Answer(&'static Answer),
    /// A section of a user guide.
    Guide(&'static GuideSection),
}

impl Article {
    /// Looks up an entry by its [path](Self::path).
    pub fn find(path: &str) -> Option<&'static Self> {
        let (kind, id) = path.split_once('/')?;
        let id = match GuideSection::moved_from(id) {
            Some(section) if kind.eq_ignore_ascii_case("guide") => section.id(),
            _ => id,
        };
        articles()
            .iter()
            .find(|it| it.id == id && it.kind().eq_ignore_ascii_case(kind))
    }

    /// Returns the label for the kind of entry, such as `Error`.
    pub const fn kind(&self) -> &'static str {
        match self.body {
            Body::Error(_) => "Error",
            Body::Command(_) => "Command",
            Body::Term => "Term",
            Body::Lesson(_) => "Lesson",
            Body::Runbook => "Runbook",
            Body::Manual => "Manual",
            Body::Answer(_) => "Answer",
            Body::Guide(_) => "Guide",
        }
    }

    /// Returns the part of the entry's link that follows `#/reference/`.
    pub fn path(&self) -> String {
        format!("{}/{}", self.kind().to_ascii_lowercase(), self.id)
    }

    /// Returns a course lesson's main points, with code in backticks. Other entries have none.
    pub fn recap(&self) -> &'static [String] {
        match self.body {
            Body::Lesson(lesson) => teachings(lesson.id).map_or(&[], |it| &it.recap),
            _ => &[],
        }
    }

    /// Returns the entries to read after an answer or a pointer to the manual.
    pub fn related(&self) -> Vec<&'static Self> {
        match self.body {
            Body::Answer(answer) => answer.related().collect(),
            Body::Manual => MANUAL
                .iter()
                .filter(|pointer| pointer.id == self.id)
                .flat_map(|pointer| pointer.guides)
                .filter_map(|id| Self::find(&format!("guide/{id}")))
                .collect(),
            _ => Vec::new(),
        }
    }

    fn new(body: Body, id: &str, title: &str, summary: &str) -> Self {
        Self {
            id: id.to_owned(),
            title: title.to_owned(),
            caption: String::new(),
            summary: summary.to_owned(),
            body,
            keywords: Vec::new(),
        }
    }
}

/// Returns every entry, grouped by kind.
pub fn articles() -> &'static [Article] {
    static ARTICLES: LazyLock<Vec<Article>> = LazyLock::new(|| {
        let mut all: Vec<_> = errors().iter().map(error).collect();
        all.extend(commands(Era::Y2026).iter().map(command));
        all.extend(GLOSSARY.iter().map(term));
        all.extend(catalog().iter().map(lesson));
        all.extend(COURSES.iter().filter_map(|course| runbook(course.id)));
        all.extend(catalog().iter().filter_map(|entry| runbook(entry.id)));
        all.extend(MANUAL.iter().map(|page| Article {
            keywords: page.keywords.to_vec(),
            ..Article::new(Body::Manual, page.id, page.title, page.text)
        }));
        all.extend(answers().iter().map(answer));
        all.extend(guides::sections().iter().map(guide));
        all
    });
    &ARTICLES
}

fn error(entry: &'static ErrorEntry) -> Article {
    let mut tools = Vec::new();
    for wording in &entry.wordings {
        if !tools.contains(&&*wording.tool) {
            tools.push(&*wording.tool);
        }
    }
    Article {
        caption: tools.join(", "),
        keywords: entry.keywords.iter().map(String::as_str).collect(),
        ..Article::new(Body::Error(entry), &entry.id, &entry.title, &entry.summary)
    }
}

fn command(command: &'static Command) -> Article {
    let row = &command.row;
    let mut keywords: Vec<_> = command.keywords.iter().map(String::as_str).collect();
    keywords.extend(row.name.strip_prefix("aws cloudhsmv2 "));
    Article {
        caption: format!("{}: {}", command.tool_name(), row.description),
        keywords,
        ..Article::new(
            Body::Command(command),
            &command.id,
            &row.name,
            row.description,
        )
    }
}

fn term(term: &Term) -> Article {
    // The full name comes first, and then any abbreviation.
    let keywords: Vec<_> = term.name.split('(').collect();
    let id = slug(keywords[0]);
    Article {
        keywords,
        ..Article::new(Body::Term, &id, term.name, term.definition)
    }
}

fn lesson(entry: &'static Entry) -> Article {
    let section = Course::of(entry).map_or("Practice", |course| course.title);
    Article {
        caption: format!("{section}, {} min", entry.minutes),
        ..Article::new(Body::Lesson(entry), entry.id, entry.title, entry.summary)
    }
}

fn answer(answer: &'static Answer) -> Article {
    Article {
        keywords: answer.keywords.iter().map(String::as_str).collect(),
        ..Article::new(
            Body::Answer(answer),
            &answer.id,
            &answer.title,
            &answer.summary,
        )
    }
}

fn guide(section: &'static GuideSection) -> Article {
    let body = Body::Guide(section);
    let keywords = GUIDE_KEYWORDS.iter().find(|(id, _)| *id == section.id());
    Article {
        keywords: keywords.map_or_else(Vec::new, |(_, keywords)| keywords.to_vec()),
        caption: section.guide().title().to_owned(),
        ..Article::new(body, section.id(), section.heading(), section.summary())
    }
}

fn runbook(id: &str) -> Option<Article> {
    let runbook = Runbook::find(id)?;
    let summary = "A procedure to print or follow on screen. It was tested on HSM Dojo's \
                   simulator, not on AWS.";
    let keywords = if id == CHECK_RUNBOOK {
        CHECK_KEYWORDS
    } else {
        &[]
    };
    Some(Article {
        caption: pluralize(runbook.steps().count(), "step"),
        keywords: keywords.to_vec(),
        ..Article::new(Body::Runbook, id, &runbook.title, summary)
    })
}

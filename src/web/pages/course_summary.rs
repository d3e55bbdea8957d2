//! A printable summary of a course: what the learner can do unaided, what to revisit, and what
//! each lesson taught.

use std::iter;

use dojo_lab::course::{Achievement, Course, CourseLesson, Entry};
use dojo_reference::guides::HelpTopic;
use dojo_runbook::Runbook;
use dojo_view::Earned;
use yew::prelude::*;

use super::{
    course_result::{NAME_FIELD, SaveCourseResult},
    footer::footer,
    learning,
    takeaways::Takeaways,
};
use crate::web::{
    addresses::{self, lesson_hash},
    browser,
    elements::{back_link, link, list, page, safe_text},
    lesson::earned_badge,
    storage::{self, SavedProgress},
    ui::{Badge, Card, PrintedField},
};

/// The learner's results in one lesson.
struct Standing {
    entry: &'static Entry,
    earned: Option<Earned>,
    /// A version of the lesson in which they missed questions, and how many.
    missed: Option<(&'static Entry, usize)>,
}

impl Standing {
    fn new(lesson: CourseLesson, progress: &SavedProgress) -> Self {
        let missed = lesson.versions().find_map(|version| {
            let answers = progress.lesson(version.id).answers;
            let count = answers.values().filter(|correct| !**correct).count();
            (count > 0).then_some((version, count))
        });
        let earned = learning::earned(lesson, progress);
        let preferred = learning::version(lesson, learning::preferred_system(progress));
        let earned_in = iter::once(preferred)
            .chain(lesson.versions())
            .find(|version| learning::version_earned(version, progress) == earned);
        Self {
            entry: earned_in.unwrap_or(preferred),
            earned,
            missed,
        }
    }

    /// Returns a link for each thing that's left to do.
    fn next_steps(&self) -> Vec<Html> {
        let practice = match self.earned.map(|earned| earned.achievement) {
            None => Some((self.entry, "Open the lesson")),
            Some(Achievement::Watched) => Some((self.entry, "Do it without \"Show me\"")),
            Some(_) if self.earned.is_some_and(|earned| !earned.is_clean) => {
                Some((self.entry, "Do it without damage"))
            }
            Some(Achievement::Completed) => self.entry.unaided.map(|it| (it, "Try it unaided")),
            Some(Achievement::Unaided) => None,
        };
        let practice = practice.map(|(entry, label)| link(&lesson_hash(entry.id), label));
        let questions = self.missed.map(|(entry, count)| {
            let label = format!(
                "Retry {}",
                dojo_base::text::pluralize(count, "missed question")
            );
            link(&lesson_hash(entry.id), &label)
        });
        practice.into_iter().chain(questions).collect()
    }

    fn item(&self, links: Vec<Html>) -> Html {
        html! {
            <li>
                <strong>{ self.entry.title }</strong>
                if let Some((_, count)) = self.missed {
                    <span class="print-only">{ dojo_base::text::pluralize(count, "missed question") }</span>
                }
                <span class="row no-print">{ for links }</span>
                if let Some(earned) = self.earned {
                    { earned_badge(earned) }
                } else {
                    <Badge label="Not finished" />
                }
            </li>
        }
    }
}

pub(super) fn course_summary(course: &'static Course) -> Html {
    let (progress, warning) = storage::read_progress();
    let standings: Vec<_> = course
        .lessons()
        .into_iter()
        .map(|lesson| Standing::new(lesson, &progress))
        .collect();

    let mut unaided = Vec::new();
    let mut completed = Vec::new();
    let mut to_revisit = Vec::new();
    let mut remaining = Vec::new();
    for standing in &standings {
        let next_steps = standing.next_steps();
        let list = match standing.earned.map(|it| it.achievement) {
            None => &mut remaining,
            Some(Achievement::Unaided) => &mut unaided,
            Some(_) if next_steps.is_empty() => &mut completed,
            Some(_) => &mut to_revisit,
        };
        list.push(standing.item(next_steps));
    }

    let mut lead = format!(
        "You completed {} of {} lessons.",
        learning::completed_count(course, &progress),
        standings.len()
    );
    let available = standings.iter().filter_map(|it| it.entry.unaided).count();
    if available > 0 {
        let tickets = dojo_base::text::pluralize(available, "unaided ticket");
        lead += &format!(" You passed {} of the course's {tickets}.", unaided.len());
    }
    if (1..standings.len()).contains(&available) {
        lead += &format!(" They cover only {available} of its lessons.");
    }
    let header = html! {
        <header class="page-header">
            { back_link(addresses::course_hash(course), course.title) }
            <h1>{ "Summary: " }{ course.title }</h1>
            <p class="lead">{ lead }</p>
            <p class="muted">
                { "Progress in this browser as of " }{ browser::local_time(&browser::now()) }
                { ". This is a practice record, not a certification." }
            </p>
            if let Some(warning) = warning {
                <p role="status">{ safe_text(&warning) }</p>
            }
            <PrintedField id={NAME_FIELD} label="Your name" initial={storage::learner_name()} />
            <SaveCourseResult course_id={course.id} />
        </header>
    };
    page(
        "course-summary",
        vec![
            header,
            section("Runbooks for a real cluster", runbooks(course, &standings)),
            section("What you did unaided", unaided),
            section("What you completed with guidance", completed),
            section("What to revisit", to_revisit),
            section("Lessons remaining", remaining),
            section("Recaps and commands", takeaways(&standings)),
            footer(HelpTopic::Progress),
        ],
    )
}

fn takeaways(standings: &[Standing]) -> Vec<Html> {
    let entries: Vec<_> = standings.iter().map(|it| it.entry).collect();
    vec![html! { <Takeaways {entries} /> }]
}

fn runbooks(course: &Course, standings: &[Standing]) -> Vec<Html> {
    [course.id]
        .into_iter()
        .chain(standings.iter().map(|it| it.entry.id))
        .filter_map(Runbook::find)
        .map(|it| html! { <li>{ link(&addresses::runbook_hash(&it.id), &it.title) }</li> })
        .collect()
}

fn section(title: &'static str, items: Vec<Html>) -> Html {
    html! {
        if !items.is_empty() {
            <Card tag="section" heading="h2" {title}>{ list("ul", "standings", title, items) }</Card>
        }
    }
}

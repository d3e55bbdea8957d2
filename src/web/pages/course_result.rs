//! Saves a learner's work in a whole course as one file for their instructor.

use dojo_classroom::results::CourseResult;
use dojo_lab::course::{Course, CourseLesson, Entry};
use yew::{platform::spawn_local, prelude::*};

use super::{
    result::{accept_name, credit_progress, downloaded, load_result},
    takeaways::fetch_lesson,
};
use crate::web::{
    addresses::LabAddress,
    browser,
    elements::{button, primary_button, status},
    storage::{self, ExamSession},
    ui::{Feedback, Tone},
};

/// The ID of the field that has the learner's name.
pub(super) const NAME_FIELD: &str = "summary-name";

const PRIVACY_NOTICE: &str = "The result file is for your instructor. It has your first answers and \
    everything you typed in this course. What you entered as a password is hashed.";

#[derive(PartialEq, Properties)]
pub(super) struct SaveCourseResultProps {
    pub course_id: &'static str,
}

#[function_component]
pub(super) fn SaveCourseResult(
    &SaveCourseResultProps { course_id }: &SaveCourseResultProps,
) -> Html {
    let message = use_state_eq(|| None);
    let set_message = message.setter();
    let on_download = Callback::from(move |_| {
        let set_message = set_message.clone();
        set_message.set(Some(Feedback::new(Tone::Info, "Preparing your result…")));
        spawn_local(async move {
            set_message.set(Some(
                download(course_id).await.unwrap_or_else(Feedback::error),
            ));
        });
    });
    html! {
        <div class="form no-print">
            <p class="row">
                { primary_button("Download result", on_download) }
                { button("Print", Callback::from(|_| browser::print())) }
            </p>
            { status((*message).clone()) }
            <p class="help">{ PRIVACY_NOTICE }</p>
        </div>
    }
}

async fn download(course_id: &str) -> Result<Feedback, String> {
    let course = Course::find(course_id).ok_or("Couldn't find this course.")?;
    let name = accept_name(&browser::input_value(NAME_FIELD))?;
    let entries: Vec<_> = course
        .lessons()
        .into_iter()
        .flat_map(CourseLesson::versions)
        .flat_map(Entry::with_unaided)
        .collect();
    check_no_exam(&entries)?;

    let mut result = CourseResult::new(&name, &browser::now(), course);
    let mut unreadable_count = 0;
    for entry in &entries {
        let (attempts, unreadable) = storage::attempts(entry.id);
        unreadable_count += unreadable;
        if !attempts.is_empty() {
            let lesson = fetch_lesson(entry).await.ok_or_else(|| {
                format!(
                    "Couldn't load \"{}\". Check your connection and try again.",
                    entry.title
                )
            })?;
            let (lesson_result, _) = load_result(&lesson, &name);
            credit_progress(&lesson_result);
            result.add_result(lesson_result);
        }
    }
    let (progress, _) = storage::read_progress();
    for Entry { id, .. } in entries {
        result.add_progress(
            id,
            progress.lesson(id).achievement(),
            progress.first_answers(id),
        );
    }

    let file_name = result.file_name();
    browser::download(&file_name, &result.to_json()?);
    if unreadable_count == 0 {
        return Ok(downloaded(&file_name));
    }
    let skipped = dojo_base::text::pluralize(unreadable_count, "attempt");
    let warning = format!("Downloaded {file_name} without {skipped} that couldn't be read.");
    Ok(Feedback::new(Tone::Warning, warning))
}

/// Fails during an exam on one of the lessons, because the file would reveal its grade so far.
fn check_no_exam(entries: &[&Entry]) -> Result<(), String> {
    for exam in ExamSession::in_progress() {
        let lesson = Some(exam.with_exam(None));
        if let Some(entry) = entries
            .iter()
            .find(|it| LabAddress::lesson(it.id) == lesson)
        {
            return Err(format!("Submit your exam for \"{}\" first.", entry.title));
        }
    }
    Ok(())
}

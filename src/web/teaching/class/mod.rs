//! The "Class results" page, which verifies result files by replaying them and shows the grades for
//! each course and for one exercise at a time.

mod assigned_exams;
mod course;
mod details;
mod files;
mod lesson_score;
mod override_form;
mod replaced_overrides;
mod summary;
mod table;

use std::{cmp::Reverse, collections::BTreeSet, rc::Rc};

use dojo_base::text::{escape_bidi, escape_control};
use dojo_classroom::results::{
    self, ExerciseSummary, LessonGrade, ResultFile, VERIFICATION_DISCLAIMER,
};
use yew::prelude::*;

use self::{
    details::LearnerDetails,
    files::{Class, Progress},
    table::{GradeTable, Sort},
};
use super::{page_hash, subpage};
use crate::web::{
    browser,
    effects::after_render,
    elements::{bullet_list, button, primary_button, select, status, text_element},
    ui::{Callout, ConfirmButton, DropZone, Feedback, ProgressBar, Tone, Variant},
};

const LEAD: &str = "Open the result files your learners submitted. You can select them all at \
    once. HSM Dojo verifies each result by replaying the learner's commands in your browser. \
    The files aren't stored or uploaded.";

#[derive(PartialEq, Properties)]
pub(crate) struct ClassResultsProps {
    /// The URL's query string. It selects a learner, so that the browser's Back button works.
    pub query: String,
}

/// The page where an instructor opens and grades the result files that learners submitted.
#[function_component]
pub(crate) fn ClassResults(ClassResultsProps { query }: &ClassResultsProps) -> Html {
    let (class, progress) = files::use_class();
    let has_results = !class.files.is_empty();

    let content = vec![
        toolbar(&class, progress.is_some()),
        progress_report(&class, progress),
        file_problems(&class),
        replaced_overrides::notice(&class),
        html! {
            if has_results {
                <Exercises class={Rc::clone(&class)} query={query.clone()} />
            }
        },
        text_element("p", "small-print", VERIFICATION_DISCLAIMER),
    ];
    let page_class = if has_results {
        "page-wide has-results"
    } else {
        "page-wide"
    };
    subpage(page_class, "Class results", LEAD, content)
}

fn toolbar(class: &Rc<Class>, is_busy: bool) -> Html {
    let has_results = !class.files.is_empty();
    let on_export = {
        let class = Rc::clone(class);
        Callback::from(move |_| {
            browser::download("hsm-dojo-class.csv", &results::csv(&class.files.results));
        })
    };
    let on_clear = |()| {
        files::clear();
        after_render(|| browser::focus("main"));
    };

    // Once there are results to look at, the large target shrinks to a button.
    html! {
        <div class="row class-toolbar no-print">
            <DropZone
                label="Open result files"
                accept=".json"
                multiple=true
                compact={has_results}
                on_files={files::open}
            />
            if has_results {
                { button("Print", Callback::from(|_| browser::print())) }
                { button("Export all attempts", on_export) }
                <ConfirmButton
                    label="Clear all"
                    variant={Variant::Quiet}
                    question="Clear all results from this page?"
                    consequence="Your files, overrides, and assigned exams won't be affected."
                    confirm_label="Clear results"
                    on_confirm={on_clear}
                />
            } else if !is_busy {
                { button("Explore a sample class", Callback::from(|_| files::open_sample())) }
            }
        </div>
    }
}

fn progress_report(class: &Class, progress: Option<Progress>) -> Html {
    let (verified, opened) = class.files.count_verified();
    let total = opened + class.errors.len();
    // The message doesn't count the files as they finish, because screen readers announce it.
    let feedback = match progress {
        Some(Progress { total, .. }) if total > 0 => Some(Feedback::new(
            Tone::Info,
            format!("Verifying {}…", dojo_base::text::pluralize(total, "file")),
        )),
        Some(_) => Some(Feedback::new(Tone::Info, "Creating the sample class…")),
        None if total == 0 => None,
        None => Some(Feedback::new(
            if verified == total {
                Tone::Info
            } else {
                Tone::Warning
            },
            format!(
                "{verified} of {} verified.{}",
                dojo_base::text::pluralize(total, "file"),
                first_unverified(class).unwrap_or_default()
            ),
        )),
    };
    html! {
        <div class="class-status">
            <div class="no-print">{ status(feedback) }</div>
            if let Some(Progress { done, total: total @ 1.. }) = progress {
                <ProgressBar name="Files verified" value={done} max={total} />
            }
            if class.is_sample {
                <p>{ "This is a sample class. Opening your own files replaces it." }</p>
            }
        </div>
    }
}

/// Says where to find a result that wasn't verified, in case it's under another exercise.
fn first_unverified(class: &Class) -> Option<String> {
    let Some(checked) = class
        .files
        .results
        .iter()
        .find(|result| !result.is_verified())
    else {
        let (verified, opened) = class.files.count_verified();
        return (verified < opened)
            .then(|| " A course result without recordings can't be verified.".to_owned());
    };
    let ResultFile { name, title, .. } = &checked.result;
    let sentence = format!(" See {name} in \"{title}\".");
    (class.exercises.len() > 1).then(|| escape_control(&sentence).into_owned())
}

/// Lists the files that have no row in the table, because they're unreadable or duplicates.
fn file_problems(class: &Class) -> Html {
    let messages: Vec<_> = class
        .errors
        .iter()
        .chain(&class.skipped)
        .map(|text| escape_control(text).into_owned())
        .collect();
    html! {
        if !messages.is_empty() {
            <Callout tone={Tone::Warning} class="warning" title="Some files aren't in the table">
                { bullet_list(messages) }
            </Callout>
        }
    }
}

#[derive(PartialEq, Properties)]
struct ExercisesProps {
    query: String,
    class: Rc<Class>,
}

/// Shows either the grades for the courses and the selected exercise, or one result's details.
#[function_component]
fn Exercises(ExercisesProps { class, query }: &ExercisesProps) -> Html {
    let exercise_id = use_state_eq(String::new);
    let sort = use_state_eq(Sort::default);
    let selected = class
        .exercises
        .iter()
        .flat_map(|exercise| &exercise.grades)
        .find(|grade| details_query(class, grade.index) == *query);
    // A course's table links to any exercise, and focus returns to that exercise's table.
    let set_exercise = exercise_id.setter();
    let viewed = selected.map(|grade| class.files.results[grade.index].result.exercise.clone());
    use_effect_with(viewed, move |viewed| {
        if let Some(id) = viewed {
            set_exercise.set(id.clone());
        }
    });
    use_effect_with(selected.map(|grade| grade.index), |&index| {
        if index.is_some() {
            browser::focus(details::HEADING_ID);
        }
        move || {
            if let Some(index) = index {
                after_render(move || browser::focus(&table::details_button_id(index)));
            }
        }
    });

    if let Some(form) = lesson_score::selected(class, query) {
        return form;
    }

    let exercises = &class.exercises;
    let Some(exercise) = exercises
        .iter()
        .position(|exercise| exercise.id == *exercise_id)
        .or_else(|| most_decisive(class))
    else {
        return course::reports(class);
    };

    if let Some(grade) = selected {
        let index = grade.index;
        let on_close = |()| browser::navigate(&page_hash("results"));
        return html! {
            <LearnerDetails key={index} class={Rc::clone(class)} grade={grade.clone()} {on_close} />
        };
    }

    let on_select = {
        let class = Rc::clone(class);
        move |index| browser::navigate(&details_hash(&class, index))
    };
    let set_sort = sort.setter();
    html! {
        <>
            { course::reports(class) }
            { exercise_header(class, exercise, exercise_id.setter()) }
            { summary::statistics(&exercises[exercise]) }
            <GradeTable
                class={Rc::clone(class)}
                {exercise}
                sort={*sort}
                on_sort={move |sort| set_sort.set(sort)}
                {on_select}
            />
            { summary::on_hold_notice(&exercises[exercise]) }
            { summary::common_mistakes(&exercises[exercise]) }
        </>
    }
}

/// Returns the index of the exercise to show first. That's the one that most learners took as an
/// exam, or else the one that decides the most course scores.
fn most_decisive(class: &Class) -> Option<usize> {
    let rows = class.courses.iter().flat_map(|course| &course.rows);
    let deciding: BTreeSet<_> = (rows.flat_map(|row| &row.lessons))
        .filter_map(LessonGrade::graded_result)
        .collect();
    (0..class.exercises.len()).min_by_key(|&index| {
        let grades = class.exercises[index].grades.iter();
        let graded =
            (grades.clone()).filter_map(|it| class.files.results[it.index].result.graded());
        let exams = graded.filter(|attempt| attempt.start.exam.is_some());
        let scores = grades.filter(|grade| deciding.contains(&grade.index));
        Reverse((exams.count(), scores.count()))
    })
}

/// Identifies a result in the URL. Indexes shift when a file is removed, so the class size is
/// included to keep an old URL from opening someone else's result.
fn details_query(class: &Class, index: usize) -> String {
    format!("file={}&of={}", index + 1, class.files.results.len())
}

fn details_hash(class: &Class, index: usize) -> String {
    page_hash(&format!("results?{}", details_query(class, index)))
}

fn exercise_header(class: &Rc<Class>, selected: usize, set_id: UseStateSetter<String>) -> Html {
    let exercises = &class.exercises;
    // Add the ID if two exercises have the same title, such as two versions of a task.
    let title = |exercise: &ExerciseSummary| {
        let same_title = exercises
            .iter()
            .filter(|other| other.title == exercise.title);
        let title = if same_title.count() > 1 {
            format!("{} ({})", exercise.title, exercise.id)
        } else {
            exercise.title.clone()
        };
        escape_bidi(&escape_control(&title)).into_owned()
    };
    let options = exercises
        .iter()
        .enumerate()
        .map(|(index, exercise)| {
            let mut count = dojo_base::text::pluralize(exercise.grades.len(), "result");
            if let flagged @ 1.. = exercise.needing_review() {
                count += &format!(", {flagged} flagged");
            }
            let label = format!("{} ({count})", title(exercise));
            (exercise.id.clone(), label, index == selected)
        })
        .collect();
    let onchange = Callback::from(move |event: Event| set_id.set(browser::event_value(&event)));
    let on_export = {
        let class = Rc::clone(class);
        Callback::from(move |_| {
            let exercise = &class.exercises[selected];
            let csv = results::gradebook_csv(&class.files.results, exercise);
            browser::download(&exercise.file_name(), &csv);
        })
    };
    html! {
        <div class="exercise-header">
            { text_element("h2", "", &title(&exercises[selected])) }
            <div class="row no-print">
                if exercises.len() > 1 {
                    { select("Exercise", options, onchange) }
                }
                { primary_button("Export exercise grades", on_export) }
            </div>
        </div>
    }
}

//! The "Class results" page, which verifies result files by replaying them and compares them in a
//! table. Nothing is saved.

use std::{cell::RefCell, rc::Rc, time::Duration};

use dojo_base::text::escape_control;
use dojo_cluster::assets::Certificates;
use yew::{
    platform::{spawn_local, time::sleep},
    prelude::*,
};

use super::{runner::BrowserRunner, subpage};
use crate::{
    course::Exercise,
    results::{self, CheckedResult, ClassReport, ResultFile, VERIFICATION_DISCLAIMER, Verdict},
    view,
    web::{
        browser,
        effects::after_render,
        elements::{
            bullet_list, button, group, keyed, primary_button, quiet_button, safe_text, status,
            table, text_element,
        },
        network,
        pages::result_details,
        ui::{Badge, Callout, Card, DropZone, Feedback, Tone},
    },
};

/// How many common mistakes are shown initially. The rest are collapsed.
const VISIBLE_MISTAKES: usize = 8;

/// The element ID of the section that shows the selected result in full.
const DETAILS_ID: &str = "chosen-result";

const CERTIFICATES_POLL_INTERVAL: Duration = Duration::from_millis(100);

const LEAD: &str = "Open the result files your learners submitted. You can select them all at \
    once. HSM Dojo verifies each result by replaying the learner's commands in your browser. \
    Nothing is stored or uploaded.";

#[derive(Clone, PartialEq, Properties)]
pub struct ClassResultsProps {
    /// The HSM certificates needed to replay results, or `None` until they've been fetched.
    pub certificates: Option<Rc<Certificates>>,
}

/// The opened result files, shared between the page and the async tasks that verify them.
#[derive(Default)]
struct Files {
    checked: Vec<CheckedResult>,
    /// One message for each file that couldn't be opened.
    errors: Vec<String>,
    /// How many files are still waiting to be verified.
    pending: usize,
    certificates: Option<Rc<Certificates>>,
}

/// The page where an instructor opens and compares the result files that learners submitted.
#[function_component]
pub fn ClassResults(ClassResultsProps { certificates }: &ClassResultsProps) -> Html {
    let files = use_mut_ref(Files::default);
    let rerender = use_force_update();
    let selected = use_state_eq(|| None);
    files.borrow_mut().certificates.clone_from(certificates);

    let on_open = {
        let files = Rc::clone(&files);
        Callback::from(move |opened| {
            spawn_local(verify_files(opened, Rc::clone(&files), rerender.clone()));
        })
    };
    let on_export = {
        let files = Rc::clone(&files);
        Callback::from(move |_| {
            browser::download("hsm-dojo-class.csv", &results::csv(&files.borrow().checked));
        })
    };

    let files = files.borrow();
    let checked = &files.checked;
    let class = ClassReport::new(checked);

    // Once there are results to look at, the large target shrinks to a button.
    let mut controls = vec![html! {
        <DropZone
            key="open"
            label="Open result files"
            accept=".json"
            multiple=true
            compact={!checked.is_empty()}
            on_files={on_open}
        />
    }];
    if !checked.is_empty() {
        controls.extend([
            keyed(
                "print",
                button("Print", Callback::from(|_| browser::print())),
            ),
            keyed("export", primary_button("Export CSV", on_export)),
        ]);
    }

    let mut content = vec![
        group("div", "row", controls),
        status(progress_message(&files)),
        warning_list(&class, &files),
    ];
    if !checked.is_empty() {
        content.extend([
            text_element("h2", "", "Results by learner"),
            results_table(&class, checked, &selected.setter()),
            common_mistakes(&class),
        ]);
    }

    // If there's only one result, show its details without waiting for it to be selected.
    let default_index = (checked.len() == 1).then_some(0);
    if let Some(index) = selected.or(default_index)
        && let Some(entry) = checked.get(index)
    {
        content.push(entry_details(entry));
    }
    content.push(text_element("p", "small-print", VERIFICATION_DISCLAIMER));
    let class = if checked.is_empty() {
        "page-wide"
    } else {
        "page-wide has-results"
    };
    subpage(class, "Class results", LEAD, content)
}

/// Verifies the files one at a time, updating the page after each. Exact duplicates are ignored.
async fn verify_files(
    opened: Vec<web_sys::File>,
    files: Rc<RefCell<Files>>,
    rerender: UseForceUpdateHandle,
) {
    files.borrow_mut().pending += opened.len();
    rerender.force_update();

    // Wait for the HSM certificates. The app keeps retrying the download until it succeeds, so
    // there's no error to handle here.
    let mut runner = loop {
        let certificates = files.borrow().certificates.clone();
        match certificates {
            Some(certificates) => break BrowserRunner::new(certificates),
            None => sleep(CERTIFICATES_POLL_INTERVAL).await,
        }
    };

    for file in opened {
        let outcome = verify_file(&file, &mut runner).await;
        let mut files = files.borrow_mut();
        files.pending -= 1;
        match outcome {
            Ok(checked) if files.checked.contains(&checked) => {}
            Ok(checked) => files.checked.push(checked),
            Err(reason) => files
                .errors
                .push(format!("Couldn't open {}: {reason}.", file.name())),
        }
        // Release the borrow first, because rendering also borrows `files`.
        drop(files);
        rerender.force_update();
    }
}

async fn verify_file(
    file: &web_sys::File,
    runner: &mut BrowserRunner,
) -> Result<CheckedResult, String> {
    let opened = ResultFile::read(&browser::read_exchange_file(file).await?)?;
    let lesson = match Exercise::find(&opened.result.exercise) {
        Some(exercise) => {
            let lesson = network::fetch_lesson_text(exercise)
                .await
                .and_then(|text| exercise.read(&text).ok())
                .ok_or(
                    "the lesson for this result couldn't be downloaded. Try opening the file again",
                )?;
            Some(Rc::new(lesson))
        }
        None => None,
    };
    Ok(results::check(file.name(), opened, lesson, runner).await)
}

fn is_verified(entry: &CheckedResult) -> bool {
    matches!(entry.verdict, Verdict::Verified(_))
}

fn progress_message(files: &Files) -> Option<Feedback> {
    if files.pending > 0 {
        let message = format!("Verifying {}…", view::pluralize(files.pending, "file"));
        return Some(Feedback::new(Tone::Info, message));
    }
    let total = files.checked.len() + files.errors.len();
    if total == 0 {
        return None;
    }
    let verified = files
        .checked
        .iter()
        .filter(|entry| is_verified(entry))
        .count();
    let tone = if verified == total {
        Tone::Success
    } else {
        Tone::Warning
    };
    let message = format!("{verified} of {} verified.", view::pluralize(total, "file"));
    Some(Feedback::new(tone, message))
}

/// Renders warnings about unreadable files and unverified results, followed by any remarks from the
/// class report.
fn warning_list(class: &ClassReport, files: &Files) -> Html {
    let mut warnings = files.errors.clone();
    for index in class.included_results() {
        let entry = &files.checked[index];
        if !is_verified(entry) {
            warnings.push(format!(
                "{} ({}): {}",
                entry.result.name, entry.file, entry.verdict
            ));
        }
    }
    warnings.extend(class.remarks.iter().cloned());

    if warnings.is_empty() {
        return Html::default();
    }
    let items = warnings
        .iter()
        .map(|text| escape_control(text).into_owned());
    html! {
        <Callout tone={Tone::Warning} class="warning" title="Needs a closer look">
            { bullet_list(items) }
        </Callout>
    }
}

fn common_mistakes(class: &ClassReport) -> Html {
    let item = |mistake: &results::CommonMistake| {
        let learners = format!(
            "{} of {}: {}",
            mistake.learners.len(),
            class.rows.len(),
            mistake.learners.join(", ")
        );
        group(
            "li",
            "",
            vec![
                text_element("p", "", &escape_control(&mistake.text)),
                text_element("p", "muted", &escape_control(&learners)),
            ],
        )
    };
    let list = |mistakes: &[results::CommonMistake]| {
        group("ul", "divided-list", mistakes.iter().map(item).collect())
    };
    let (first, rest) = class
        .mistakes
        .split_at(class.mistakes.len().min(VISIBLE_MISTAKES));

    let mut children = Vec::new();
    if first.is_empty() {
        children.push(text_element("p", "", "No mistakes recorded."));
    } else {
        children.push(list(first));
    }
    if !rest.is_empty() {
        let summary = text_element("summary", "", &format!("{} more", rest.len()));
        children.push(group("details", "", vec![summary, list(rest)]));
    }
    html! { <Card tag="section" heading="h2" title="Common mistakes">{ for children }</Card> }
}

/// Renders a table with a row for each learner and a column for each exercise.
fn results_table(
    class: &ClassReport,
    checked: &[CheckedResult],
    set_selected: &UseStateSetter<Option<usize>>,
) -> Html {
    let titles: Vec<_> = class
        .exercises
        .iter()
        .map(|(id, title)| column_heading(class, id, title))
        .collect();
    let mut headings = vec!["Name"];
    headings.extend(titles.iter().map(String::as_str));

    let mut rows = Vec::new();
    for row in &class.rows {
        let mut cells =
            vec![html! { <th scope="row">{ safe_text(&escape_control(&row.name)) }</th> }];
        for index in &row.results {
            cells.push(match *index {
                Some(index) => result_cell(index, &checked[index], set_selected.clone()),
                None => text_element("td", "", "–"),
            });
        }
        rows.push(cells);
    }

    html! {
        <div
            class="card flush class-table"
            role="region"
            aria-label="Results by learner"
            tabindex="0"
        >
            { table(&headings, rows) }
        </div>
    }
}

/// Returns an exercise's title, followed by its ID if another exercise has the same title.
fn column_heading(class: &ClassReport, id: &str, title: &str) -> String {
    let same_title = class
        .exercises
        .iter()
        .filter(|(_, other)| other == title)
        .count();
    if same_title > 1 {
        escape_control(&format!("{title} ({id})")).into_owned()
    } else {
        escape_control(title).into_owned()
    }
}

fn result_cell(
    index: usize,
    entry: &CheckedResult,
    set_selected: UseStateSetter<Option<usize>>,
) -> Html {
    let [progress, details] = entry.status_and_details();
    let counts = details
        .split([',', ';'])
        .map(|count| text_element("span", "", count));
    let show_details = Callback::from(move |_| {
        set_selected.set(Some(index));
        after_render(|| browser::focus(DETAILS_ID));
    });
    let accessible_name = format!("Details: {}, {}", entry.result.name, entry.result.title);
    let is_complete = entry
        .result
        .graded_index()
        .is_some_and(|index| entry.result.attempts[index].claim.complete);
    // What an unverified file claims may not be true, so it doesn't get a status color.
    let (result_tone, verdict_tone) = match (is_verified(entry), is_complete) {
        (true, true) => (Tone::Success, Tone::Neutral),
        (true, false) => (Tone::Danger, Tone::Neutral),
        (false, _) => (Tone::Neutral, Tone::Warning),
    };
    let verdict = vec![
        html! { <Badge label={entry.verdict.label()} tone={verdict_tone} /> },
        quiet_button(
            "Details",
            Some(escape_control(&accessible_name).into_owned()),
            show_details,
        ),
    ];

    html! {
        <td class={(!is_verified(entry)).then_some("unverified")}>
            <div class="result-cell">
                <p><Badge label={progress} tone={result_tone} /></p>
                { group("p", "result-counts", counts.collect()) }
                { group("p", "row", verdict) }
            </div>
        </td>
    }
}

fn entry_details(entry: &CheckedResult) -> Html {
    let title = format!("Result for {}", entry.result.name);
    html! {
        <section id={DETAILS_ID} tabindex="-1" class="form">
            { text_element("h2", "", &escape_control(&title)) }
            { text_element("p", "", &entry.verdict.to_string()) }
            { result_details(&entry.result) }
        </section>
    }
}

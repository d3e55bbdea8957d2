//! The pages for listing tasks and custom lessons, and for opening one from a file or a link.

use std::rc::Rc;

use dojo_base::text::escape_control;
use dojo_classroom::authoring::Handout;
use dojo_lab::CustomLesson;
use yew::{platform::spawn_local, prelude::*};

use crate::web::{
    addresses, browser,
    deferred::{self, Chunk},
    elements::{back_link, link_button, list, page, page_header, safe_text, status},
    loading, storage,
    ui::{Card, ConfirmButton, DropZone, EmptyState, Feedback, Icon, Variant},
};

/// Lists the tasks saved in this browser, with a button to open a task file.
#[function_component]
pub(crate) fn TasksPage() -> Html {
    let message = use_state(|| None);
    let set_message = message.setter();
    let on_open = Callback::from(move |files: Vec<web_sys::File>| {
        let Some(file) = files.into_iter().next() else {
            return;
        };
        let set_message = set_message.clone();
        spawn_local(async move {
            match read_task_file(&file).await {
                Ok(handout) => browser::navigate(&storage::save_handout(&handout).hash()),
                Err(error) => {
                    let text = format!("Couldn't open {}: {error}.", file.name());
                    set_message.set(Some(Feedback::error(escape_control(&text))));
                }
            }
        });
    });

    let mut children = vec![
        back_link(addresses::PRACTICE, "Practice"),
        page_header(
            "Your tasks",
            "Open a task or custom lesson from your instructor. Each task or lesson runs in a \
             separate lab environment, so it doesn't affect your other work.",
        ),
        html! { <DropZone label="Open a task" accept=".json,.toml" on_files={on_open} /> },
        status((*message).clone()),
    ];
    let items: Vec<_> = storage::all_custom_lessons()
        .iter()
        .map(|task| task_item(task, message.setter()))
        .collect();
    if !items.is_empty() {
        children.push(list("ul", "cards", "Tasks in this browser", items));
    }
    page("", children)
}

/// Reads a task or custom lesson. A `.toml` file is parsed as lesson source. Any other file is
/// parsed as the JSON that an instructor shares with learners.
async fn read_task_file(file: &web_sys::File) -> Result<Handout, String> {
    let name = file.name();
    let text = browser::read_exchange_file(file).await?;
    if !name.to_ascii_lowercase().ends_with(".toml") {
        return Handout::read(&text);
    }

    // The TOML loader is in the Teaching chunk, which loads only on demand.
    browser::await_callback(|done| loading::fetch(Chunk::Teaching, Box::new(|| done(None)))).await;
    let pages = deferred::instructor_pages()
        .ok_or("HSM Dojo couldn't download the code it needs to open lessons. Try again")?;
    Ok(Handout {
        custom_lesson: (pages.load_lesson)(&name, &text)?,
        exam_minutes: None,
    })
}

fn task_item(task: &Rc<CustomLesson>, set_message: UseStateSetter<Option<Feedback>>) -> Html {
    let address = storage::custom_lesson_address(task);
    let title = escape_control(&task.lesson().title).into_owned();
    let href = address
        .with_exam(storage::shared_exam_minutes(address))
        .hash();
    let removed = Feedback::success(format!("Removed \"{title}\"."));
    let on_confirm = move |()| {
        storage::remove_custom_lesson(address);
        set_message.set(Some(removed.clone()));
    };
    html! {
        <Card key={task.id()} tag="li" heading="h2" title={title.clone()}>
            <div class="row">
                { link_button(Variant::Secondary, &href, "Open") }
                { link_button(Variant::Quiet, &addresses::result_hash(task.id()), "View result") }
                <ConfirmButton
                    label="Remove"
                    name={format!("Remove {title}")}
                    variant={Variant::Quiet}
                    question={format!("Remove \"{title}\" and its lab?")}
                    consequence="The results of your attempts will be kept, and you can reopen the \
                        task from its file or link."
                    confirm_label="Remove task"
                    {on_confirm}
                />
            </div>
        </Card>
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct TaskLinkPageProps {
    /// The part of the URL after `#/task/`: the encoded task and an optional query string.
    pub link: String,
}

/// Saves the task encoded in a link and redirects to its lab, or explains why the link is invalid.
#[function_component]
pub(crate) fn TaskLinkPage(TaskLinkPageProps { link }: &TaskLinkPageProps) -> Html {
    let parsed = use_memo(link.clone(), |link| parse_link(link));
    use_effect_with(Rc::clone(&parsed), |parsed| {
        if let Ok(handout) = &**parsed {
            browser::replace(&storage::save_handout(handout).hash());
        }
    });

    let Err(error) = &*parsed else {
        return page("", Vec::new());
    };
    let explanation = format!(
        "Couldn't open the task in this link: {error}. Ask your instructor to resend the link or \
         share the task as a file."
    );
    error_page("This link doesn't work", &explanation)
}

/// Decodes the task in `link`. If the task has no time limit, the link's query string can set one.
fn parse_link(link: &str) -> Result<Handout, String> {
    let (encoded, query) = link.split_once('?').unwrap_or((link, ""));
    let handout = Handout::read_link(encoded)?;
    let address = storage::custom_lesson_address(&handout.custom_lesson)
        .with_exam(handout.exam_minutes)
        .with_query(query)
        .ok_or("the exam time limit must be from 1 to 600 minutes")?;
    Ok(Handout {
        exam_minutes: handout.exam_minutes.or(address.exam()),
        ..handout
    })
}

/// Renders the error page shown when the URL's task isn't saved in this browser.
pub(crate) fn task_not_found() -> Html {
    error_page(
        "Task not found in this browser",
        "This URL works only in a browser where the task has already been opened. Open the task \
         file or the full link that you were given.",
    )
}

fn error_page(title: &'static str, explanation: &str) -> Html {
    let contents = html! {
        <EmptyState icon={Icon::Warning} heading="h1" {title}>
            <p>{ safe_text(explanation) }{ " Your saved work isn't affected." }</p>
            <p class="row">
                { link_button(Variant::Primary, addresses::TASKS, "Open a task") }
                { link_button(Variant::Secondary, addresses::HOME, "All lessons") }
            </p>
        </EmptyState>
    };
    page("", vec![contents])
}

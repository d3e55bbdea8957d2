//! One learner's result in full, with a transcript of the graded attempt.

use std::rc::Rc;

use dojo_base::text::escape_control;
use dojo_classroom::results::{self, Grade, ResultFile, TranscriptEntry};
use dojo_lab::FIRST_TERMINAL;
use yew::{platform::spawn_local, prelude::*};

use super::{
    files::{self, Class},
    override_form::OverrideForm,
};
use crate::web::{
    browser,
    effects::after_render,
    elements::{bullet_list, safe_text, status, text_element},
    pages::{outcome_badge, result_details},
    ui::{Button, Callout, Card, ConfirmButton, Feedback, Icon, Tone, Variant},
};

/// The element ID of the heading, which receives focus when the details open.
pub(crate) const HEADING_ID: &str = "chosen-result";

#[derive(PartialEq, Properties)]
pub(crate) struct LearnerDetailsProps {
    pub class: Rc<Class>,
    pub grade: Grade,
    pub on_close: Callback<()>,
}

#[function_component]
pub(crate) fn LearnerDetails(props: &LearnerDetailsProps) -> Html {
    let index = props.grade.index;
    let checked = &props.class.files.results[index];
    let name = escape_control(&checked.result.name);
    let file = escape_control(&checked.file);
    let warnings = &props.grade.warnings;
    let on_remove = move |()| {
        files::remove(index);
        after_render(|| browser::focus("main"));
    };

    html! {
        <section class="form" aria-labelledby={HEADING_ID}>
            <div class="exercise-header no-print">
                <Button
                    label="All learners"
                    icon={Icon::ArrowLeft}
                    onclick={props.on_close.reform(|_| ())}
                />
                <ConfirmButton
                    label="Remove file"
                    variant={Variant::Quiet}
                    question={format!("Remove {file} from the class?")}
                    consequence="The file on your computer won't be affected."
                    confirm_label="Remove"
                    on_confirm={on_remove}
                />
            </div>
            <div class="row">
                <h2 id={HEADING_ID} tabindex="-1">{ safe_text(&name) }</h2>
                { outcome_badge(props.grade.outcome) }
            </div>
            if let Some((met, total)) = props.grade.score {
                <p>
                    { safe_text(&escape_control(&checked.result.title)) }
                    { format!(": {met} of {} met", dojo_base::text::pluralize(total, "goal")) }
                    if let Some(points) = props.grade.points.filter(|points| *points != met) {
                        { format!(
                            ", but only {} because a safeguard was broken",
                            dojo_base::text::pluralize(points, "point")
                        ) }
                    }
                </p>
            }
            { text_element("p", "muted", &file) }
            if props.grade.needs_review() {
                <Callout tone={Tone::Warning} title="Needs a closer look">
                    { bullet_list(warnings.iter().map(|warning| warning.message.clone())) }
                </Callout>
            } else {
                { for warnings.iter().map(|warning| text_element("p", "muted", &warning.message)) }
            }
            <OverrideForm
                total={props.class.files.total_points(index)}
                current={props.grade.grade_override.clone()}
                on_change={move |grade| files::set_override(index, grade)}
            />
            if checked.verdict.is_invalid() {
                <p>
                    { "The file's contents can't be trusted, so they aren't shown. Ask the learner \
                       to download the result again and send it without changes." }
                </p>
            } else {
                if !checked.is_verified() {
                    <p>{ "The details below are what the file reports. They aren't verified." }</p>
                }
                { result_details(&checked.result) }
            }
            if checked.is_verified() {
                <Transcript class={Rc::clone(&props.class)} {index} />
            }
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct TranscriptProps {
    class: Rc<Class>,
    index: usize,
}

/// Replays the graded attempt on demand. Keeping every learner's output would take too much memory.
#[function_component]
fn Transcript(TranscriptProps { class, index }: &TranscriptProps) -> Html {
    let transcript = use_state(|| None);
    let set_transcript = transcript.setter();
    use_effect_with((Rc::clone(class), *index), move |(class, index)| {
        let result = class.files.results[*index].result.clone();
        spawn_local(async move { set_transcript.set(Some(replay(&result).await)) });
    });

    let feedback = match &*transcript {
        None => Some(Feedback::new(Tone::Info, "Replaying the attempt…")),
        Some(Ok(entries)) if entries.is_empty() => Some(Feedback::new(
            Tone::Info,
            "The learner didn't enter any commands.",
        )),
        Some(Ok(_)) => None,
        Some(Err(message)) => Some(Feedback::error(message)),
    };
    html! {
        <Card tag="section" heading="h2" title="Transcript of the graded attempt">
            { status(feedback) }
            if let Some(Ok(entries)) = &*transcript {
                if !entries.is_empty() {
                    <ol role="list" class="transcript">{ for entries.iter().map(entry) }</ol>
                }
            }
        </Card>
    }
}

async fn replay(result: &ResultFile) -> Result<Vec<TranscriptEntry>, String> {
    let Some(attempt) = result.graded() else {
        return Ok(Vec::new());
    };
    let lesson = files::built_in_lesson(result)
        .await
        .map_err(|reason| format!("Couldn't replay the attempt because {reason}."))?;
    results::full_transcript(result, attempt, lesson, &mut files::runner().await)
        .await
        .map_err(|reason| format!("Couldn't show the transcript because the attempt {reason}."))
}

fn entry(entry: &TranscriptEntry) -> Html {
    let terminal = if entry.terminal == FIRST_TERMINAL {
        String::new()
    } else {
        format!("(terminal {}) ", entry.terminal)
    };
    html! {
        <li>
            <span class="elapsed">{ dojo_view::format_stopwatch(entry.seconds) }</span>
            <pre translate="no">
                <b>{ safe_text(&(terminal + &entry.input)) }</b>
                { "\n" }
                { safe_text(entry.output.trim_end()) }
                if entry.omitted_bytes > 0 {
                    { format!("\n[{} more bytes of output aren't shown.]", entry.omitted_bytes) }
                }
            </pre>
        </li>
    }
}

//! The part of the course summary to take to work: each lesson's recap and new commands.

use dojo_lab::course::{Entry, Exercise};
use dojo_lesson::Lesson;
use dojo_reference::{Command, usage};
use yew::{platform::spawn_local, prelude::*};

use crate::web::{elements::marked_up, lesson::list_item, network};

const NOT_LOADED: &str = "Couldn't load this lesson. Check your connection and reload the page.";

#[derive(PartialEq, Properties)]
pub(super) struct TakeawaysProps {
    pub entries: Vec<&'static Entry>,
}

/// Downloads the lessons, and renders a list item for each. A command appears only under the first
/// lesson that uses it.
#[function_component]
pub(super) fn Takeaways(TakeawaysProps { entries }: &TakeawaysProps) -> Html {
    let items = use_state(|| html! { <li class="muted">{ "Loading…" }</li> });
    let set_items = items.setter();
    use_effect_with(entries.clone(), move |entries| {
        let entries = entries.clone();
        spawn_local(async move {
            let mut known = Vec::new();
            let mut items = Vec::new();
            for entry in entries {
                let contents = match fetch_lesson(entry).await {
                    Some(lesson) => takeaways(&lesson, &mut known),
                    None => html! { <p class="muted">{ NOT_LOADED }</p> },
                };
                items.push(html! {
                    <li><div class="prose"><h3>{ entry.title }</h3>{ contents }</div></li>
                });
            }
            set_items.set(items.into_iter().collect());
        });
    });
    (*items).clone()
}

/// Renders a lesson's recap and the commands that aren't in `known`, which it adds there.
fn takeaways(lesson: &Lesson, known: &mut Vec<&'static Command>) -> Html {
    let taught = usage::taught(lesson, known);
    known.extend(&taught);
    html! {
        <>
            <ul>{ for lesson.recap.iter().map(|point| list_item(point)) }</ul>
            if !taught.is_empty() {
                <dl class="taught">{ for taught.into_iter().map(command) }</dl>
            }
        </>
    }
}

fn command(command: &'static Command) -> Html {
    let examples = (command.examples.iter()).filter(|it| **it != command.row.syntax);
    html! {
        <div>
            <dt><code translate="no">{ &*command.row.syntax }</code></dt>
            <dd>
                <p>{ command.row.description }</p>
                for example in examples {
                    <p>{ "Example: " }<code translate="no">{ &**example }</code></p>
                }
                if let Some((file, note)) = command.file.zip(command.note) {
                    <p>{ marked_up(note) }</p>
                    <pre translate="no">{ file }</pre>
                }
            </dd>
        </div>
    }
}

pub(super) async fn fetch_lesson(entry: &Entry) -> Option<Lesson> {
    let text = network::fetch_lesson_text(Exercise::find(entry.id)?).await?;
    entry.read(&text).ok()
}

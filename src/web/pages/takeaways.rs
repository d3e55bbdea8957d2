//! The course summary's list of the main points from each finished lesson.

use dojo_lab::course::{Entry, Exercise};
use dojo_lesson::Lesson;
use yew::{platform::spawn_local, prelude::*};

use crate::web::{lesson::list_item, network};

#[derive(PartialEq, Properties)]
pub(super) struct TakeawaysProps {
    pub entry: &'static Entry,
}

/// Downloads a lesson and lists its recap.
#[function_component]
pub(super) fn Takeaways(&TakeawaysProps { entry }: &TakeawaysProps) -> Html {
    let recap = use_state(|| Err("Loading…"));
    let set_recap = recap.setter();
    use_effect_with(entry.id, move |_| {
        spawn_local(async move {
            let failure = "Couldn't load this lesson. Check your connection and reload the page.";
            set_recap.set(fetch_lesson(entry).await.map(|it| it.recap).ok_or(failure));
        });
    });
    let contents = match &*recap {
        Ok(points) => html! { <ul>{ for points.iter().map(|point| list_item(point)) }</ul> },
        Err(message) => html! { <p class="muted">{ *message }</p> },
    };
    html! { <li><div class="prose"><h3>{ entry.title }</h3>{ contents }</div></li> }
}

pub(super) async fn fetch_lesson(entry: &Entry) -> Option<Lesson> {
    let text = network::fetch_lesson_text(Exercise::find(entry.id)?).await?;
    entry.read(&text).ok()
}

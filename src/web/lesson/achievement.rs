//! Shows what an attempt has earned, and offers the lesson's unaided version.

use yew::prelude::*;

use crate::{
    course::{Achievement, Entry, Exercise},
    lab::Lab,
    view,
    web::{
        addresses::lesson_hash,
        ui::{Badge, Button, Icon, Tone, Variant},
    },
};

const UNAIDED_OFFER: &str = "You get a ticket and a new lab, with no commands to copy. The command \
    reference stays available.";

pub(crate) fn achievement_badge(achievement: Achievement) -> Html {
    let (tone, icon) = match achievement {
        Achievement::Watched => (Tone::Neutral, Icon::Play),
        Achievement::Completed => (Tone::Info, Icon::Check),
        Achievement::Unaided => (Tone::Success, Icon::Star),
    };
    html! { <Badge label={achievement.label()} {tone} {icon} /> }
}

/// Renders what a finished attempt earned and why.
pub(super) fn earned(lab: &Lab) -> Option<Html> {
    let badge = if lab.announced_damage().is_empty() {
        achievement_badge(lab.achievement()?)
    } else {
        html! { <Badge label={view::result_label(lab)?} tone={Tone::Warning} /> }
    };
    Some(html! {
        <p class="earned">
            { badge }{ " " }{ view::achievement_reason(lab) }
        </p>
    })
}

/// Renders the link to `unaided`, with `other_action` next to it.
pub(super) fn unaided_offer(unaided: &Entry, other_action: Html) -> Html {
    let href = lesson_hash(unaided.id);
    html! {
        <div class="prose">
            <h3>{ "Now do it on your own" }</h3>
            <p>{ UNAIDED_OFFER }</p>
            <p class="row">
                <Button label="Try it unaided" variant={Variant::Primary} {href} />
                { other_action }
            </p>
        </div>
    }
}

/// Says whether the attempt at an unaided lesson can still earn Unaided.
pub(super) fn unaided_status(lab: &Lab) -> Option<Html> {
    let lesson = lab.lesson().filter(|it| it.unaided && !lab.is_exam())?;
    let message = if Achievement::of(lesson, lab.tally()) == Achievement::Unaided {
        html! { "After a hint or an undo, this attempt counts as Completed instead of Unaided." }
    } else {
        let guided = Exercise::find(&lesson.id).map(|it| lesson_hash(it.entry.guided_id()));
        html! {
            <>
                { "This attempt counts as Completed. To earn Unaided, choose \"Start over.\" " }
                if let Some(href) = guided {
                    <a {href}>{ "Review the guided lesson" }</a>
                }
            </>
        }
    };
    Some(html! { <p class="help unaided-status" aria-live="polite">{ message }</p> })
}

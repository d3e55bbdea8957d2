//! Shows what an attempt has earned.

use dojo_lab::{
    Lab,
    course::{Achievement, Exercise},
};
use dojo_view::Earned;
use yew::prelude::*;

use crate::web::{
    addresses::lesson_hash,
    ui::{Badge, Icon, Tone},
};

pub(crate) fn achievement_badge(achievement: Achievement) -> Html {
    let (tone, icon) = match achievement {
        Achievement::Watched => (Tone::Neutral, Icon::Play),
        Achievement::Completed => (Tone::Info, Icon::Check),
        Achievement::Unaided => (Tone::Success, Icon::Star),
    };
    html! { <Badge label={achievement.label()} {tone} {icon} /> }
}

pub(crate) fn earned_badge(earned: Earned) -> Html {
    if earned.is_clean {
        achievement_badge(earned.achievement)
    } else {
        html! { <Badge label={earned.label()} tone={Tone::Warning} /> }
    }
}

/// Renders what a finished attempt earned and why, with its `score` on the questions.
pub(super) fn earned(lab: &Lab, score: Option<Html>) -> Option<Html> {
    let badge = earned_badge(Earned::of(lab)?);
    Some(html! {
        <p class="earned">
            { badge }{ " " }{ score }{ " " }{ dojo_view::achievement_reason(lab) }
        </p>
    })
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
    Some(html! { <p class="help unaided-status">{ message }</p> })
}

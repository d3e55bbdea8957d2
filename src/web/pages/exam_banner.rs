//! The reminder that appears on every other page until the learner has seen an exam end.

use gloo::timers::callback::Interval;
use yew::prelude::*;

use super::exam::{TICK_MILLIS, low_time_warning};
use crate::web::{
    addresses::{LabAddress, Route},
    elements::link_button,
    storage::{self, ExamSession},
    ui::{Badge, Icon, Tone, Variant},
};

/// Renders a bar for each exam that's in progress or timed out unseen, other than the one that
/// `route` shows.
pub(crate) fn exam_banners(route: &Route) -> Html {
    ExamSession::not_ended()
        .into_iter()
        .filter(|exam| *route != Route::Lab(*exam))
        // A task that was removed has no exam to return to.
        .filter(|exam| {
            !matches!(exam, LabAddress::Custom { .. }) || storage::custom_lesson(*exam).is_some()
        })
        .map(|exam| html! { <ExamBanner key={exam.name()} {exam} /> })
        .collect()
}

#[derive(PartialEq, Properties)]
struct ExamBannerProps {
    exam: LabAddress,
}

#[function_component]
fn ExamBanner(&ExamBannerProps { exam }: &ExamBannerProps) -> Html {
    let read_clock = move || ExamSession::seconds_left(exam).unwrap_or(0);
    let seconds_left = use_state_eq(read_clock);
    let set_seconds_left = seconds_left.setter();
    use_effect_with((), move |()| {
        let timer = Interval::new(TICK_MILLIS, move || set_seconds_left.set(read_clock()));
        move || drop(timer)
    });

    let is_over = *seconds_left == 0;
    let (message, link) = if is_over {
        (Some("Your exam has ended.".to_owned()), "View result")
    } else {
        (low_time_warning(exam, *seconds_left), "Return to the exam")
    };
    let state = if is_over {
        "Exam ended"
    } else {
        "Exam in progress"
    };
    html! {
        <section
            class={classes!("exam-bar", "no-print", message.as_ref().map(|_| "time-low"))}
            aria-label={format!("{state}: {}", exam.title())}
        >
            if !is_over {
                <Badge label="Exam in progress" tone={Tone::Info} icon={Icon::Clock} />
                <span role="timer" aria-label="Time remaining">
                    { dojo_view::format_stopwatch(*seconds_left as usize) }{ " left" }
                </span>
            }
            <span role="status">{ message }</span>
            { link_button(Variant::Secondary, &exam.hash(), link) }
        </section>
    }
}

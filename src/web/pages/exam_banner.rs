//! The reminder that appears on every other page while an exam is in progress.

use gloo::timers::callback::Interval;
use yew::prelude::*;

use super::exam::{TICK_MILLIS, low_time_warning};
use crate::web::{
    addresses::{LabAddress, Route},
    elements::link_button,
    storage::ExamSession,
    ui::{Badge, Icon, Tone, Variant},
};

/// Renders a bar for each exam that's in progress, other than the one that `route` shows.
pub(crate) fn exam_banners(route: &Route) -> Html {
    ExamSession::in_progress()
        .into_iter()
        .filter(|exam| *route != Route::Lab(*exam))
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
    html! {
        <section
            class={classes!("exam-bar", "no-print", message.as_ref().map(|_| "time-low"))}
            aria-label={format!("Exam in progress: {}", exam.title())}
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

//! An examination: its introduction, its clock above the lab, and its end.

use std::rc::Rc;

use gloo::timers::callback::Interval;
use yew::prelude::*;

use crate::{
    course::Lesson,
    view,
    web::{
        addresses::{self, LabAddress},
        browser,
        effects::when_drawn,
        elements::{button, group, page, points, primary_button, text_element},
        storage::Sitting,
    },
};

/// Milliseconds between two looks at the time. With a whole second the clock would now and then skip one.
const TICK: u32 = 250;

/// The minutes that are left when a screen reader is told.
const ANNOUNCED: [u64; 2] = [1, 5];

/// The properties of an examination.
#[derive(Clone, PartialEq, Properties)]
pub struct ExamProps {
    /// The address of its lab.
    pub address: LabAddress,
    /// How long it takes.
    pub minutes: u32,
    /// What is examined.
    pub lesson: Rc<Lesson>,
    /// The page of its lab.
    pub workspace: Html,
}

/// The introduction, then the lab with a clock, and then the result.
#[function_component]
pub fn Exam(
    ExamProps {
        address,
        minutes,
        lesson,
        workspace,
    }: &ExamProps,
) -> Html {
    let (address, minutes, redraw) = (*address, *minutes, use_force_update());
    let left = Sitting::seconds_left(address);
    let result = addresses::result_hash(&lesson.id);
    use_effect_with(left == Some(0), move |is_over| {
        if *is_over {
            // A clock that is set back does not open it again.
            Sitting::end(address);
            browser::replace(&result);
        }
    });
    let on_change = Callback::from(move |()| redraw.force_update());
    match left {
        None => introduction(
            address,
            lesson,
            minutes,
            &on_change.reform(move |()| Sitting::begin(address)),
        ),
        Some(0) => page("", Vec::new()),
        Some(_) => {
            html! { <><Clock {address} {minutes} on_end={on_change} />{ workspace.clone() }</> }
        }
    }
}

/// Returns a page, unless an examination of its lesson is under way. Practice and results would help with that, so they
/// lead back to it.
pub fn unless_examined(address: LabAddress, page: Html) -> Html {
    let is_running = |exam: &LabAddress| {
        *exam != address && Sitting::seconds_left(*exam).is_some_and(|left| left > 0)
    };
    match Sitting::all(address).into_iter().find(is_running) {
        Some(exam) if Sitting::seconds_left(address).unwrap_or(0) == 0 => html! { <Back {exam} /> },
        _ => page,
    }
}

#[derive(Clone, PartialEq, Properties)]
struct BackProps {
    exam: LabAddress,
}

#[function_component]
fn Back(BackProps { exam }: &BackProps) -> Html {
    use_effect_with(*exam, |exam| browser::replace(&exam.hash()));
    page("", Vec::new())
}

fn introduction(address: LabAddress, lesson: &Lesson, minutes: u32, begin: &Callback<()>) -> Html {
    let rules = [
        &format!(
            "You have {} to complete this exam. The timer starts when you choose \"Start exam,\" and it keeps running \
             if you leave or reload the page.",
            view::counted(minutes as usize, "minute")
        ),
        "Hints, coaching tips, \"Show me,\" and \"Undo\" are turned off. As on a real HSM, you can't take back a \
         command.",
        "Only your first attempt counts. Choose \"Submit\" when you're finished. If time runs out, the exam is \
         submitted automatically.",
        "After the exam, enter your name and download a result file to send to your instructor.",
        "The result file includes everything you type, along with your earlier attempts at this exercise, so use only \
         made-up passwords.",
    ];
    let earlier = "This exercise has already been taken as an exam in this browser. Only the first exam attempt \
        counts. If you take the exam again, your new attempt is listed in the result but doesn't replace the first \
        one.";
    let earlier = (!Sitting::all(address).is_empty()).then_some(earlier);
    let begin = begin.reform(|_| when_drawn(|| browser::focus("main")));
    page(
        "exam",
        vec![
            text_element("p", "eyebrow", "Exam"),
            text_element("h1", "", &lesson.title),
            points(rules.into_iter().chain(earlier).map(str::to_owned)),
            group("p", "row", vec![primary_button("Start exam", begin)]),
        ],
    )
}

#[derive(Clone, PartialEq, Properties)]
struct ClockProps {
    address: LabAddress,
    minutes: u32,
    on_end: Callback<()>,
}

/// The time that is left, and the button that ends it. It asks the record, which another tab may have ended.
#[function_component]
fn Clock(
    ClockProps {
        address,
        minutes,
        on_end,
    }: &ClockProps,
) -> Html {
    let (address, minutes) = (*address, *minutes);
    let left = use_state_eq(|| Sitting::seconds_left(address).unwrap_or(0));
    let (setter, at_end) = (left.setter(), on_end.clone());
    use_effect_with((), move |()| {
        let timer = Interval::new(TICK, move || match Sitting::seconds_left(address) {
            Some(left @ 1..) => setter.set(left),
            _ => at_end.emit(()),
        });
        move || drop(timer)
    });
    let on_end = on_end.clone();
    let hand_in = Callback::from(move |_| {
        if gloo::dialogs::confirm("Submit the exam now? You won't be able to keep working on it.") {
            Sitting::end(address);
            on_end.emit(());
        }
    });
    let soon = ANNOUNCED
        .into_iter()
        .find(|mark| *left <= mark * 60 && *mark < u64::from(minutes));
    let warning =
        soon.map(|mark| format!("Less than {} left.", view::counted(mark as usize, "minute")));
    html! {
        <section class={classes!("exam-bar", soon.map(|_| "soon"))} aria-label="Exam">
            <span class="eyebrow">{ "Exam" }</span>
            <span role="timer" aria-label="Time remaining">{ view::clock_words(*left as usize) }{ " left" }</span>
            <span role="status" class="visually-hidden">{ warning }</span>
            { button("Submit", hand_in) }
        </section>
    }
}

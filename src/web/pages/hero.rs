//! The top of the home page: the headline, the choice of activation lesson, and a sample session.
//!
//! `index.html` has a copy of the headline, the introduction, and the default link, so that they're
//! readable before the app loads. A test checks that the two match.

use std::rc::Rc;

use dojo_lab::course::{COURSES, Exercise};
use yew::prelude::*;

use super::{
    activation::{self, Activation},
    learning,
};
use crate::web::{
    addresses::{CHECK, course_hash, lesson_hash},
    lesson::earned_badge,
    storage::SavedProgress,
    ui::{Badge, Button, Card, Icon, Tone, Variant},
};

const HEADLINE: &str = "Practice AWS CloudHSM before it counts";

const LEAD: &str = "You activate a cluster once, with a password nobody can recover. Rehearse \
    the real commands in this simulator. It's free and needs no AWS account.";

const TOOL_HELP: &str = "CloudHSM Management Utility (CMU) is for older clusters, existing \
    runbooks, and other clouds. A cluster that you create today needs CloudHSM CLI.";

/// Excerpts from an activation with CMU and with CloudHSM CLI, as `(prompt, text)` pairs. A line
/// with no prompt is output.
const SESSIONS: [[(&str, &str); 8]; 2] = [
    [
        ("aws-cloudhsm>", "loginHSM PRECO admin password"),
        ("", ""),
        ("", "loginHSM success on server 0(server1)"),
        ("aws-cloudhsm>", "changePswd PRECO admin ********"),
        ("", "…"),
        ("Do you want to continue(y/n)?", "y"),
        ("", "Changing password for admin(PRECO) on 1 nodes"),
        ("aws-cloudhsm>", ""),
    ],
    [
        ("aws-cloudhsm > ", "cluster activate"),
        ("Enter password:", ""),
        ("Confirm password:", ""),
        ("", "{"),
        ("", "  \"error_code\": 0,"),
        ("", "  \"data\": \"Cluster activation successful\""),
        ("", "}"),
        ("aws-cloudhsm > ", ""),
    ],
];

#[derive(PartialEq, Properties)]
pub(super) struct HeroProps {
    pub choice: UseStateHandle<Activation>,
    /// A returning learner's "Continue" card. It replaces the sample session, and its button
    /// becomes the page's primary action.
    pub continue_card: Option<Html>,
    pub progress: Rc<SavedProgress>,
}

#[function_component]
pub(super) fn Hero(
    HeroProps {
        choice,
        continue_card,
        progress,
    }: &HeroProps,
) -> Html {
    let id = choice.id();
    let lesson = Exercise::find(&id).map(|exercise| exercise.entry);
    let minutes = lesson.map_or(0, |lesson| lesson.minutes);
    let earned = lesson.and_then(|lesson| learning::version_earned(lesson, progress));
    let label = if lesson.is_some_and(|lesson| learning::is_in_progress(lesson, progress)) {
        "Resume lesson"
    } else if earned.is_some() {
        "Review lesson"
    } else {
        "Start lesson"
    };
    let session = &SESSIONS[usize::from(choice.uses_cli())];
    let (variant, aside) = match continue_card {
        Some(card) => (Variant::Secondary, card.clone()),
        None => (Variant::Primary, sample_session(session)),
    };

    let button = html! { <Button {label} {variant} href={lesson_hash(&id)} /> };
    html! {
        <div class="hero">
            <div class="hero-text">
                <h1>{ HEADLINE }</h1>
                <p class="lead">{ LEAD }</p>
            </div>
            { aside }
            <Card class="activation-card">
                <div class="row">
                    <h2 class="card-title">{ "Activate a cluster" }</h2>
                    <Badge label={format!("{minutes} min")} />
                    { earned.map(earned_badge) }
                </div>
                <p class="tool-help">{ TOOL_HELP }</p>
                { activation::switches(choice, button) }
                if earned.is_none() {
                    { finished_activation(progress) }
                }
                <div class="other-starts">
                    { other_start("No cluster yet?", course_hash(&COURSES[0]), "Build one from scratch") }
                    { other_start("Already have a cluster?", CHECK.to_owned(), "Check it") }
                </div>
            </Card>
        </div>
    }
}

fn other_start(question: &'static str, href: String, label: &'static str) -> Html {
    html! { <p><strong>{ question }</strong><a {href}>{ label }{ Icon::ArrowRight.render() }</a></p> }
}

/// Names the activation with the learner's best result, whichever one the switches select.
fn finished_activation(progress: &SavedProgress) -> Option<Html> {
    let (earned, activation) = Activation::all()
        .filter_map(|activation| {
            let lesson = Exercise::find(&activation.id())?.entry;
            Some((learning::version_earned(lesson, progress)?, activation))
        })
        .max_by_key(|(earned, _)| *earned)?;
    Some(html! {
        <p class="row finished-activation">
            { earned_badge(earned) }
            <a href={lesson_hash(&activation.id())}>{ format!("Review {}", activation.label()) }</a>
        </p>
    })
}

fn sample_session(lines: &[(&'static str, &'static str)]) -> Html {
    let lines = lines.iter().map(|&(prompt, text)| {
        let class = (!prompt.is_empty()).then_some("typed");
        html! { <><span class="prompt">{ prompt }</span><span {class}>{ text }</span>{ "\n" }</> }
    });
    html! {
        <div class="sample-session" aria-hidden="true">
            <pre translate="no">{ for lines }</pre>
            <p class="row">
                <span class="help">{ "Cluster state" }</span>
                <Badge label="INITIALIZED" />
                { Icon::ArrowRight.render() }
                <Badge label="ACTIVE" tone={Tone::Success} />
            </p>
        </div>
    }
}

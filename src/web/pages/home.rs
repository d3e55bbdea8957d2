//! The home page, which introduces HSM Dojo and links to the lessons, drills, and sandbox.

use yew::prelude::*;

use super::paths;
use crate::{
    course::{
        Exercise, SHELL_BASICS,
        drill::{self, DrillId, Level},
    },
    view,
    web::{
        addresses, browser,
        elements::{group, link, page, quiet_button, text_element, text_node},
        storage::{self, AttemptSummary, SavedProgress},
    },
};

const DRILLS_ID: &str = "drills";

const MAX_RECENT_RESULTS: usize = 5;

/// The home page. It reads the learner's progress once, when it's first rendered.
#[function_component]
pub fn Home() -> Html {
    // Memoize the seed so that the links to random drills don't change between renders.
    let loaded = use_memo((), |()| (storage::read_progress(), browser::seed()));
    let ((progress, warning), seed) = &*loaded;
    let drill_number = use_state_eq(String::new);

    let mut children = vec![
        hero(),
        paths::next_lessons(progress),
        paths::start_buttons(),
        other_starting_points(),
    ];
    if let Some(warning) = warning {
        children.push(html! { <p class="note warning" role="status">{ text_node(warning) }</p> });
    }
    children.extend([
        paths::lesson_lists(progress),
        paths::troubleshooting_list(progress),
        drills_section(progress, *seed, &drill_number),
        extras(),
        footer(),
    ]);
    page("home", children)
}

fn hero() -> Html {
    let title = "Practice activating and managing AWS CloudHSM clusters";
    let lead = "You activate a real cluster only once, and no one can recover the password. Here \
        you can practice the same commands safely.";
    let text = vec![
        text_element("h1", "", title),
        text_element("p", "lead", lead),
    ];
    let children = vec![group("div", "hero-text", text), example_terminal()];
    group("div", "hero", children)
}

fn example_terminal() -> Html {
    const LINES: [(&str, &str); 8] = [
        ("aws-cloudhsm > ", "cluster activate"),
        ("Enter password:", ""),
        ("Confirm password:", ""),
        ("", "{"),
        ("", "  \"error_code\": 0,"),
        ("", "  \"data\": \"Cluster activation successful\""),
        ("", "}"),
        ("aws-cloudhsm > ", ""),
    ];

    let lines = LINES.iter().map(|(prompt, text)| {
        let text_class = if prompt.is_empty() { "" } else { "typed" };
        let children = vec![
            text_element("span", "prompt", prompt),
            text_element("span", text_class, text),
            text_node("\n"),
        ];
        group("span", "line", children)
    });
    html! { <div class="example-terminal" aria-hidden="true"><pre>{ for lines }</pre></div> }
}

fn other_starting_points() -> Html {
    let shell_link = link(
        "button quiet",
        &addresses::lesson_hash(SHELL_BASICS),
        "Never used a shell?",
    );
    // This can't be an anchor link, because the app uses the URL fragment for routing.
    let onclick = Callback::from(|_| {
        browser::scroll_into_view(DRILLS_ID);
        browser::focus(DRILLS_ID);
    });
    let children = vec![shell_link, quiet_button("Go to drills", None, onclick)];
    group("p", "row other-starting-points", children)
}

/// Renders a link to a drill at each level, followed by the learner's recent results.
///
/// The drills are random unless the learner enters a drill number. Random drills get short numbers
/// so that they're easy to share.
fn drills_section(
    progress: &SavedProgress,
    seed: u64,
    number_text: &UseStateHandle<String>,
) -> Html {
    let number = number_text.parse().ok();
    let help = match number {
        Some(_) => {
            "Choose the level you were assigned. The same number gives a different drill at each \
             level."
        }
        None if number_text.is_empty() => {
            "Choose a level or topic. To repeat a drill, enter its number first."
        }
        None => "That isn't a valid drill number, so you'll get a random drill.",
    };

    let mut links = Vec::new();
    if let Some(number) = number {
        let id = DrillId {
            level: None,
            number,
        };
        links.push(drill_link(id, &format!("Drill {number} (no level)")));
    }
    for level in Level::ALL {
        let id = match number {
            Some(number) => DrillId {
                level: Some(level),
                number,
            },
            None => DrillId::random(level, seed),
        };
        links.push(drill_link(id, level.name()));
    }

    let set_number_text = number_text.setter();
    let oninput = move |event: InputEvent| {
        set_number_text.set(browser::event_value(&event).trim().to_owned());
    };
    let mut children = vec![
        text_element("h2", "", "Drills"),
        text_element(
            "p",
            "",
            "Diagnose and fix a different broken cluster each time. Coverage drills use CloudHSM \
             CLI, and the others use CMU.",
        ),
        html! {
            <label class="row drill-number">
                { "Drill number (optional)" }
                <input type="text" inputmode="numeric" autocomplete="off" size="10" {oninput} />
            </label>
        },
        html! { <p role="status">{ text_node(help) }</p> },
        group("p", "row", links),
    ];

    let results: Vec<_> = progress
        .results()
        .filter_map(|(id, attempt)| drill_result(id, attempt))
        .take(MAX_RECENT_RESULTS)
        .collect();
    if !results.is_empty() {
        children.push(html! { <ul aria-label="Recent results">{ for results }</ul> });
    }
    html! {
        <section id={DRILLS_ID} tabindex="-1" class="section-card drills">{ for children }</section>
    }
}

fn drill_link(id: DrillId, label: &str) -> Html {
    link("button", &addresses::lesson_hash(&id.to_string()), label)
}

/// Renders an item for the list of recent results, or returns `None` if `id` isn't a drill.
fn drill_result(id: &str, attempt: &AttemptSummary) -> Option<Html> {
    let exercise = Exercise::find(id).filter(|exercise| drill::is_template(exercise.entry.id))?;
    let children = vec![
        link("", &addresses::lesson_hash(id), &exercise.title()),
        text_node(&format!(": {}", describe_attempt(attempt))),
    ];
    Some(group("li", "", children))
}

fn describe_attempt(attempt: &AttemptSummary) -> String {
    let time = view::format_minutes(attempt.millis);
    let commands = view::pluralize(attempt.commands, "command");
    let hints = view::pluralize(attempt.hints, "hint");
    let show_me = if attempt.was_demonstrated {
        ", used \"Show me\""
    } else {
        ""
    };
    format!("{time}, {commands}, {hints}{show_me}")
}

fn extras() -> Html {
    let cards = vec![
        extra_card(
            "New to the command line?",
            "Learn to find, view, and copy files.",
            &addresses::lesson_hash(SHELL_BASICS),
            "Learn the shell basics",
        ),
        extra_card(
            "Sandbox",
            "Experiment freely with a practice cluster.",
            addresses::SANDBOX,
            "Open the sandbox",
        ),
        extra_card(
            "Record a password",
            "Write a password down before you set it.",
            addresses::WORKSHEET,
            "Password worksheet",
        ),
    ];
    group("div", "section-cards", cards)
}

fn extra_card(title: &str, description: &str, href: &str, link_label: &str) -> Html {
    let children = vec![
        text_element("h2", "", title),
        text_element("p", "", description),
        group("p", "row", vec![link("button", href, link_label)]),
    ];
    group("section", "section-card", children)
}

fn footer() -> Html {
    let links = vec![
        link("", addresses::TASKS, "Open a task"),
        link("", addresses::INSTRUCTORS, "For instructors"),
    ];
    let children = vec![
        group("p", "row footer-links", links),
        text_element(
            "p",
            "",
            "Everything runs in your browser. Use made-up passwords here, never real ones.",
        ),
        text_element("p", "", "HSM Dojo isn't affiliated with any vendor."),
    ];
    group("footer", "small-print", children)
}

//! The first page: what HSM Dojo is, where to begin, drills, and the sandbox.

use yew::prelude::*;

use super::paths;
use crate::{
    course::{
        Exercise, SHELL_BASICS, drill,
        drill::{DrillId, Level},
    },
    view,
    web::{
        addresses, browser,
        elements::{group, link, page, quiet_button, text_element, text_node},
        storage,
        storage::{Attempt, ProgressBook},
    },
};

/// The list of lessons.
#[function_component]
pub fn Home() -> Html {
    // Drills by chance have short numbers, so that they are easy to share.
    let kept = use_memo((), |()| (storage::read_progress(), browser::seed()));
    let ((book, warning), seed) = &*kept;
    let number = use_state_eq(String::new);
    let mut parts = vec![
        hero(),
        paths::next_steps(book),
        paths::beginnings(),
        other_beginnings(),
    ];
    if let Some(warning) = warning {
        parts.push(html! { <p class="note warning" role="status">{ text_node(warning) }</p> });
    }
    let besides = vec![
        side_section(
            "New to the command line?",
            "Learn to find, view, and copy files.",
            &addresses::lesson_hash(SHELL_BASICS),
            "Learn the shell basics",
        ),
        side_section(
            "Sandbox",
            "Experiment freely with a practice cluster.",
            addresses::SANDBOX,
            "Open the sandbox",
        ),
        side_section(
            "Record a password",
            "Write a password down before you set it.",
            addresses::WORKSHEET,
            "Password worksheet",
        ),
    ];
    let others = vec![
        link("", addresses::TASKS, "Open a task"),
        link("", addresses::INSTRUCTORS, "For instructors"),
    ];
    let small_print = vec![
        group("p", "row others", others),
        text_element(
            "p",
            "",
            "Everything runs in your browser. Use made-up passwords here, never real ones.",
        ),
        text_element("p", "", "HSM Dojo isn't affiliated with any vendor."),
    ];
    parts.extend([
        paths::lists(book),
        paths::repairs(book),
        drills(book, *seed, &number),
        group("div", "besides", besides),
        group("footer", "small-print", small_print),
    ]);
    page("home", parts)
}

/// Returns what HSM Dojo is.
fn hero() -> Html {
    let what = "Practice activating and managing AWS CloudHSM clusters";
    let lead = "You activate a real cluster only once, and no one can recover the password. Here you can \
        practice the same commands safely.";
    let words = vec![
        text_element("h1", "", what),
        text_element("p", "lead", lead),
    ];
    group(
        "div",
        "hero",
        vec![group("div", "hero-words", words), example_terminal()],
    )
}

/// Element id of the section of the drills.
const DRILLS: &str = "drills";

/// Returns the ways for those who do not begin with an activation.
fn other_beginnings() -> Html {
    let shell = link(
        "button quiet",
        &addresses::lesson_hash(SHELL_BASICS),
        "Never used a shell?",
    );
    // A link to the section would be an address of its own here.
    let go = Callback::from(|_| {
        browser::show(DRILLS);
        browser::focus(DRILLS);
    });
    group(
        "p",
        "row other-beginnings",
        vec![shell, quiet_button("Go to drills", None, go)],
    )
}

/// Number of results of drills that are listed.
const RESULTS: usize = 5;

/// Returns the section of the drills: one of each level to begin, and the last results. Who enters the same number gets
/// the same drills.
fn drills(book: &ProgressBook, seed: u64, number: &UseStateHandle<String>) -> Html {
    let entered = number.parse().ok();
    let begin = Level::ALL.map(|level| {
        let id = entered.map_or(DrillId::random(level, seed), |number| DrillId {
            level: Some(level),
            number,
        });
        link(
            "button",
            &addresses::lesson_hash(&id.to_string()),
            level.word(),
        )
    });
    let setter = number.setter();
    let oninput =
        move |event: InputEvent| setter.set(browser::event_value(&event).trim().to_owned());
    let said = match entered {
        Some(_) => {
            "Choose the level you were assigned. The same number gives a different drill at each level."
        }
        None if number.is_empty() => {
            "Choose a level or topic. To repeat a drill, enter its number first."
        }
        None => "That isn't a valid drill number, so you'll get a random drill.",
    };
    let without_level = entered.map(|number| {
        link(
            "button",
            &addresses::lesson_hash(
                &DrillId {
                    level: None,
                    number,
                }
                .to_string(),
            ),
            &format!("Drill {number} (no level)"),
        )
    });
    let results = book.results().filter_map(|(id, attempt)| {
        let title = Exercise::find(id)
            .filter(|exercise| drill::is_template(exercise.entry.id))?
            .title();
        let said = format!(": {}", attempt_words(attempt));
        Some(group(
            "li",
            "",
            vec![
                link("", &addresses::lesson_hash(id), &title),
                text_node(&said),
            ],
        ))
    });
    let results: Vec<_> = results.take(RESULTS).collect();
    let mut parts = vec![
        text_element("h2", "", "Drills"),
        text_element(
            "p",
            "",
            "Diagnose and fix a different broken cluster each time. Coverage drills use CloudHSM CLI, and the others \
            use CMU.",
        ),
        html! {
            <label class="row drill-number">
                { "Drill number (optional)" }
                <input type="text" inputmode="numeric" autocomplete="off" size="10" {oninput} />
            </label>
        },
        html! { <p role="status">{ text_node(said) }</p> },
        group("p", "row", without_level.into_iter().chain(begin).collect()),
    ];
    if !results.is_empty() {
        parts.push(html! { <ul aria-label="Recent results">{ for results }</ul> });
    }
    html! { <section id={DRILLS} tabindex="-1" class="beside drills">{ for parts }</section> }
}

fn attempt_words(attempt: &Attempt) -> String {
    let shown = if attempt.shown {
        ", used \"Show me\""
    } else {
        ""
    };
    let (commands, hints) = (
        view::counted(attempt.commands, "command"),
        view::counted(attempt.hints, "hint"),
    );
    format!(
        "{}, {commands}, {hints}{shown}",
        view::time_words(attempt.millis)
    )
}

/// Returns an example of a terminal. It is decoration and hidden from screen readers.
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
    let line = |(prompt, text): &(&str, &str)| {
        let typed = if prompt.is_empty() { "" } else { "typed" };
        group(
            "span",
            "line",
            vec![
                part_of("prompt", prompt),
                part_of(typed, text),
                text_node("\n"),
            ],
        )
    };
    html! { <div class="slice" aria-hidden="true"><pre>{ for LINES.iter().map(line) }</pre></div> }
}

fn part_of(class: &str, text: &str) -> Html {
    group("span", class, vec![text_node(text)])
}

/// Returns a section about something besides the lessons.
fn side_section(title: &str, what: &str, address: &str, label: &str) -> Html {
    let row = group("p", "row", vec![link("button", address, label)]);
    group(
        "section",
        "beside",
        vec![
            text_element("h2", "", title),
            text_element("p", "", what),
            row,
        ],
    )
}

//! The answer key, which shows what's wrong with the cluster in each drill.

use dojo_lab::course::Exercise;
use yew::{platform::spawn_local, prelude::*};

use super::{overview::level_options, subpage};
use crate::web::{
    addresses, browser,
    elements::{group, link, list, select, status, text_element, text_field},
    lesson::list_item,
    network,
    ui::Feedback,
};

/// The maximum number of drills that can be looked up at once.
const DRILLS_MAX: usize = 100;

const LEAD: &str = "Choose a drill's level and enter its number to see what's wrong with the \
    cluster in that drill. Keep in mind that learners can open this page too, except during an \
    exam.";

#[derive(PartialEq, Properties)]
pub(crate) struct AnswerKeyProps {
    /// The ID of the drill to show first, such as `drill-medium-4711`. Anything else is ignored.
    pub drill: String,
}

/// The answer key page, where an instructor looks up what's wrong with each drill's cluster.
#[function_component]
pub(crate) fn AnswerKey(AnswerKeyProps { drill }: &AnswerKeyProps) -> Html {
    let (initial_prefix, initial_numbers) = level_options("")
        .find_map(|(prefix, ..)| {
            let number = drill.strip_prefix(&prefix)?;
            Some((prefix, number))
        })
        .unwrap_or_else(|| ("drill-easy-".to_owned(), "1-8"));
    let id_prefix = use_state_eq(|| initial_prefix);
    let numbers = use_state_eq(|| initial_numbers.to_owned());
    // The name of the last file fetched, and its contents if the download succeeded.
    let fetched = use_state(|| None);

    // All drills at one level share a lesson file, so any drill number will find it.
    let sample_drill = Exercise::find(&format!("{}0", *id_prefix));
    let set_fetched = fetched.setter();
    use_effect_with(sample_drill, |drill| {
        if let Some(drill) = *drill {
            spawn_local(async move {
                let text = network::fetch_lesson_text(drill).await;
                set_fetched.set(Some((drill.entry.file, text)));
            });
        }
    });

    let template = fetched
        .as_ref()
        .filter(|(file, _)| sample_drill.is_some_and(|drill| drill.entry.file == *file))
        .map(|(_, text)| text);
    let answers = match (parse_numbers(&numbers), template) {
        (None, _) => Err(format!(
            "Enter one drill number (such as 4711), a range (1-8), or a list (12, 40). You can \
             look up {DRILLS_MAX} drills at most."
        )),
        (_, None) => Ok(Vec::new()),
        (_, Some(None)) => Err(
            "Couldn't load the drills. Either you're offline or the server isn't responding."
                .to_owned(),
        ),
        (Some(numbers), Some(Some(template))) => Ok(numbers
            .iter()
            .filter_map(|number| answer(&format!("{}{number}", *id_prefix), template))
            .collect()),
    };

    let set_id_prefix = id_prefix.setter();
    let set_numbers = numbers.setter();
    let level = select(
        "Level",
        level_options(&id_prefix).collect(),
        Callback::from(move |event| set_id_prefix.set(browser::event_value(&event))),
    );
    let form = vec![
        group(
            "div",
            "field",
            vec![text_element("span", "", "Level"), level],
        ),
        text_field(
            "Drill numbers",
            initial_numbers,
            Callback::from(move |text| set_numbers.set(text)),
        ),
    ];
    let content = vec![
        group("div", "row no-print", form),
        status(answers.as_ref().err().map(Feedback::error)),
        list(
            "ul",
            "card flush divided-list answers",
            "Answers",
            answers.unwrap_or_default(),
        ),
    ];
    subpage("", "Answer key", LEAD, content)
}

/// Renders the page that replaces the answer key while this browser has an exam in progress.
pub(crate) fn closed_during_exam() -> Html {
    let lead = "The answer key isn't available while you're taking an exam.";
    subpage("", "Answer key", lead, Vec::new())
}

/// Parses numbers and ranges separated by commas or spaces, such as `1-8, 12`. Returns `None` if
/// the list is invalid, empty, or longer than [`DRILLS_MAX`].
fn parse_numbers(text: &str) -> Option<Vec<u32>> {
    let mut numbers = Vec::new();
    for item in text.split([',', ' ']).filter(|item| !item.is_empty()) {
        let (first, last) = item.split_once('-').unwrap_or((item, item));
        let range = first.parse::<u32>().ok()?..=last.parse().ok()?;
        // Stop one past the limit, so that a huge range is rejected without being fully expanded.
        numbers.extend(range.take(DRILLS_MAX + 1));
    }
    (1..=DRILLS_MAX).contains(&numbers.len()).then_some(numbers)
}

/// Renders a list item that says what's wrong with the cluster in drill `id`. `template` is the
/// text of the lesson file for the drill's level.
fn answer(id: &str, template: &str) -> Option<Html> {
    let drill = Exercise::find(id)?.read(template).ok()?;
    let findings = drill.findings.iter().map(|finding| list_item(finding));
    let title = link(&addresses::lesson_hash(id), &drill.title);
    Some(html! {
        <li>
            <h2 class="card-title">{ title }</h2>
            <div class="prose"><ul>{ for findings }</ul></div>
        </li>
    })
}

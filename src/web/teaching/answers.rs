//! The answer key: what is wrong in the drills of some numbers.

use yew::{platform::spawn_local, prelude::*};

use super::{overview::levels, titled};
use crate::{
    course::Exercise,
    view,
    web::{
        addresses, browser,
        elements::{field, group, link, list, points, select, status},
        network,
    },
};

/// Drills that are listed at once.
const LISTED_MAX: usize = 100;

/// The page.
#[function_component]
pub fn Answers() -> Html {
    let (level, numbers) = (
        use_state_eq(|| "drill-easy-".to_owned()),
        use_state_eq(|| "1-8".to_owned()),
    );
    // The name of the file that was fetched last, and its text if it has arrived.
    let fetched = use_state(|| None);
    let (setter, any) = (fetched.setter(), Exercise::find(&format!("{}0", *level)));
    use_effect_with(any, |any| {
        if let Some(any) = *any {
            spawn_local(async move {
                setter.set(Some((any.entry.file, network::lesson_text(any).await)))
            });
        }
    });
    let text = fetched
        .as_ref()
        .filter(|(file, _)| any.is_some_and(|any| any.entry.file == *file))
        .map(|(_, text)| text);
    let shown = match (read_numbers(&numbers), text) {
        (None, _) => Err(format!(
            "Enter one drill number (such as 4711), a range (1-8), or a list (12, 40). You can look up {LISTED_MAX} \
             drills at most."
        )),
        (_, None) => Ok(Vec::new()),
        (_, Some(None)) => Err(
            "Couldn't load the drills. Either you're offline or the server isn't responding."
                .to_owned(),
        ),
        (Some(numbers), Some(Some(text))) => Ok(numbers
            .iter()
            .filter_map(|number| answer(&format!("{}{number}", *level), text))
            .collect()),
    };
    let (set_level, set_numbers) = (level.setter(), numbers.setter());
    let form = vec![
        select(
            "Level",
            levels(&level).collect(),
            Callback::from(move |event| set_level.set(browser::event_value(&event))),
        ),
        field(
            "Drill numbers",
            "1-8",
            Callback::from(move |text| set_numbers.set(text)),
        ),
        status(shown.as_ref().err().map_or("", String::as_str)),
    ];
    let parts = vec![
        group("div", "form unprinted", form),
        list("ul", "cards", "Answers", shown.unwrap_or_default()),
    ];
    titled(
        "",
        "Answer key",
        "Choose a drill's level and enter its number to see what's wrong with the cluster in that drill. Keep in mind \
         that learners can open this page too.",
        parts,
    )
}

/// Reads numbers and ranges with commas or blanks between them.
fn read_numbers(text: &str) -> Option<Vec<u32>> {
    let mut numbers = Vec::new();
    for part in text.split([',', ' ']).filter(|part| !part.is_empty()) {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        numbers.extend((first.parse::<u32>().ok()?..=last.parse().ok()?).take(LISTED_MAX + 1));
    }
    (1..=LISTED_MAX).contains(&numbers.len()).then_some(numbers)
}

fn answer(id: &str, text: &str) -> Option<Html> {
    let drill = Exercise::find(id)?.read(text).ok()?;
    let findings = points(drill.findings.iter().map(|said| view::plain_sentence(said)));
    Some(group(
        "li",
        "",
        vec![
            link("", &addresses::lesson_hash(id), &drill.title),
            findings,
        ],
    ))
}

//! The results of a class: each is replayed, and all are shown side by side. Nothing of it is stored.

use std::{cell::RefCell, rc::Rc, time::Duration};

use dojo_base::text::visible;
use dojo_cluster::assets::Certificates;
use yew::{
    platform::{spawn_local, time::sleep},
    prelude::*,
};

use super::{runner::InPage, titled};
use crate::{
    course::Exercise,
    results::{self, Checked, Class, LIMITS, ResultFile, Verdict},
    view,
    web::{
        browser,
        effects::when_drawn,
        elements::{
            button, file_button, group, points, quiet_button, safe_text, status, table,
            text_element,
        },
        network,
        pages::sheet,
    },
};

/// Mistakes that are listed before the table. The others follow on request.
const FIRST_MISTAKES: usize = 8;

/// Element id of the result that is shown in full.
const CHOSEN: &str = "chosen-result";

/// The properties of the page.
#[derive(Clone, PartialEq, Properties)]
pub struct ResultsProps {
    /// The certificates of the devices, which a replay needs; `None` until they have been fetched.
    pub certificates: Option<Rc<Certificates>>,
}

/// The files that were opened.
#[derive(Default)]
struct Files {
    checked: Vec<Checked>,
    /// Why files were not opened.
    refusals: Vec<String>,
    /// How many are still to be checked.
    waiting: usize,
    certificates: Option<Rc<Certificates>>,
}

/// The page.
#[function_component]
pub fn Results(ResultsProps { certificates }: &ResultsProps) -> Html {
    let (files, redraw, chosen) = (
        use_mut_ref(Files::default),
        use_force_update(),
        use_state_eq(|| None),
    );
    files.borrow_mut().certificates.clone_from(certificates);
    let (shared, saved) = (Rc::clone(&files), Rc::clone(&files));
    let open = Callback::from(move |opened| {
        spawn_local(check_all(opened, Rc::clone(&shared), redraw.clone()))
    });
    let Files {
        checked,
        refusals,
        waiting,
        ..
    } = &*files.borrow();
    let mut buttons = vec![file_button("Open result files", ".json", true, open)];
    if !checked.is_empty() {
        let save = Callback::from(move |_| {
            browser::download("hsm-dojo-class.csv", &results::csv(&saved.borrow().checked))
        });
        buttons.extend([
            button("Export CSV", save),
            button("Print", Callback::from(|_| browser::print())),
        ]);
    }
    let class = Class::of(checked);
    let mut parts = vec![
        group("p", "row", buttons),
        status(&progress(checked, refusals.len(), *waiting)),
    ];
    let doubted = class
        .standing()
        .map(|index| &checked[index])
        .filter(|one| !matches!(one.verdict, Verdict::Follows(_)));
    let doubts = doubted.map(|one| format!("{} ({}): {}", one.result.name, one.file, one.verdict));
    let warnings: Vec<_> = refusals
        .iter()
        .cloned()
        .chain(doubts)
        .chain(class.remarks.clone())
        .map(|text| visible(&text).into_owned())
        .collect();
    parts.push(if warnings.is_empty() {
        Html::default()
    } else {
        group("div", "note warning", vec![points(warnings)])
    });
    if !checked.is_empty() {
        parts.extend([
            mistakes(&class),
            text_element("h2", "", "Results by learner"),
            people(&class, checked, &chosen.setter()),
        ]);
    }
    let only = (checked.len() == 1).then_some(0);
    parts.extend(
        chosen
            .or(only)
            .and_then(|index| checked.get(index))
            .map(one_result),
    );
    parts.push(text_element("p", "small-print", LIMITS));
    titled(
        "broad",
        "Class results",
        "Open the result files your learners submitted. You can select them all at once. HSM Dojo verifies each result \
         by replaying the learner's commands in your browser. Nothing is stored or uploaded.",
        parts,
    )
}

async fn check_all(
    opened: Vec<web_sys::File>,
    files: Rc<RefCell<Files>>,
    redraw: UseForceUpdateHandle,
) {
    files.borrow_mut().waiting += opened.len();
    redraw.force_update();
    let certificates = || files.borrow().certificates.clone();
    // The app fetches them by itself, again and again if need be.
    let mut runner = loop {
        match certificates() {
            Some(certificates) => break InPage::new(certificates),
            None => sleep(Duration::from_millis(100)).await,
        }
    };
    for file in opened {
        let outcome = check(&file, &mut runner).await;
        let mut files = files.borrow_mut();
        files.waiting -= 1;
        match outcome {
            Ok(checked) if files.checked.contains(&checked) => {}
            Ok(checked) => files.checked.push(checked),
            Err(why) => files
                .refusals
                .push(format!("Couldn't open {}: {why}.", file.name())),
        }
        drop(files);
        redraw.force_update();
    }
}

async fn check(file: &web_sys::File, runner: &mut InPage) -> Result<Checked, String> {
    let opened = ResultFile::read(&browser::read_handed(file).await?)?;
    let lesson = match Exercise::find(&opened.result.exercise) {
        Some(exercise) => {
            let lesson = network::lesson_text(exercise)
                .await
                .and_then(|text| exercise.read(&text).ok());
            Some(Rc::new(lesson.ok_or(
                "the lesson for this result couldn't be downloaded. Try opening the file again",
            )?))
        }
        None => None,
    };
    Ok(results::check(file.name(), opened, lesson, runner).await)
}

fn progress(checked: &[Checked], refused: usize, waiting: usize) -> String {
    let good = checked
        .iter()
        .filter(|one| matches!(one.verdict, Verdict::Follows(_)))
        .count();
    match checked.len() + refused {
        _ if waiting > 0 => format!("Verifying {}…", view::counted(waiting, "file")),
        0 => String::new(),
        all => format!("{good} of {} verified.", view::counted(all, "file")),
    }
}

fn mistakes(class: &Class) -> Html {
    let line = |common: &results::Common| {
        let who = format!(
            "{} of {}: {}",
            common.people.len(),
            class.rows.len(),
            common.people.join(", ")
        );
        group(
            "li",
            "",
            vec![
                text_element("p", "", &visible(&common.text)),
                text_element("p", "audience", &visible(&who)),
            ],
        )
    };
    let (first, others) = class
        .mistakes
        .split_at(class.mistakes.len().min(FIRST_MISTAKES));
    let listed = |some: &[results::Common]| group("ul", "points", some.iter().map(line).collect());
    let mut parts = vec![text_element("h2", "", "Common mistakes")];
    parts.push(if first.is_empty() {
        text_element("p", "", "No mistakes recorded.")
    } else {
        listed(first)
    });
    if !others.is_empty() {
        parts.push(group(
            "details",
            "",
            vec![
                text_element("summary", "", &format!("{} more", others.len())),
                listed(others),
            ],
        ));
    }
    group("section", "form", parts)
}

fn people(class: &Class, all: &[Checked], choose: &UseStateSetter<Option<usize>>) -> Html {
    let cell = |index: &Option<usize>| {
        let Some((index, one)) = index.map(|index| (index, &all[index])) else {
            return text_element("td", "", "–");
        };
        let ([how_far, counts], choose) = (one.words(), choose.clone());
        let show = Callback::from(move |_| {
            choose.set(Some(index));
            when_drawn(|| browser::focus(CHOSEN));
        });
        let name = visible(&format!(
            "Details: {}, {}",
            one.result.name, one.result.title
        ))
        .into_owned();
        let check = vec![
            text_element("span", "", one.verdict.label()),
            quiet_button("Details", Some(name), show),
        ];
        let class = if matches!(one.verdict, Verdict::Follows(_)) {
            ""
        } else {
            "doubted"
        };
        group(
            "td",
            class,
            vec![
                text_element("strong", "", &how_far),
                text_element("p", "", &counts),
                group("p", "row", check),
            ],
        )
    };
    let row = |row: &results::Row| {
        let name = html! { <th scope="row">{ safe_text(&visible(&row.name)) }</th> };
        [name]
            .into_iter()
            .chain(row.results.iter().map(cell))
            .collect()
    };
    // Two tasks may have one title.
    let is_twice = |title: &String| {
        class
            .exercises
            .iter()
            .filter(|(_, other)| other == title)
            .count()
            > 1
    };
    let head = |(id, title): &(String, String)| {
        visible(&if is_twice(title) {
            format!("{title} ({id})")
        } else {
            title.clone()
        })
        .into_owned()
    };
    let titles: Vec<_> = class.exercises.iter().map(head).collect();
    let heads: Vec<_> = ["Name"]
        .into_iter()
        .chain(titles.iter().map(String::as_str))
        .collect();
    let table = table(&heads, class.rows.iter().map(row).collect());
    html! { <div class="class-table" role="region" aria-label="Results by learner" tabindex="0">{ table }</div> }
}

fn one_result(
    Checked {
        result, verdict, ..
    }: &Checked,
) -> Html {
    let title = text_element("h2", "", &visible(&format!("Result for {}", result.name)));
    html! { <section id={CHOSEN} tabindex="-1" class="form">{ title }{ text_element("p", "", &verdict.to_string()) }{ sheet(result) }</section> }
}

//! The goal of a task that is being made: facts from a solved copy, or from a list.

use yew::prelude::*;

use super::prose::paragraph;
use crate::{
    authoring::{AIMS, Aim, AimKind, Draft, aims_between},
    course::drill::words,
    host::World,
    view,
    web::{
        browser,
        elements::{button, field, group, keyed, list, quiet_button, select, status, text_element},
        state::LabHandle,
    },
};

const HOW: &str = "The goal is the set of conditions that learners must meet. To define it, solve the task in the \
    terminal and choose \"Capture goal from lab,\" or add conditions from the list. Passwords aren't captured, so to \
    require a specific password, add a password condition from the list.";

/// The properties of this part of the form.
#[derive(Clone, PartialEq, Properties)]
pub struct GoalProps {
    /// The sandbox.
    pub handle: LabHandle,
    /// The world in which the task begins.
    pub start: World,
    /// The task.
    pub draft: Draft,
    /// Is given the task after a change.
    pub change: Callback<Draft>,
}

/// The facts of the goal, and the ways to add some.
#[function_component]
pub fn Goal(
    props @ GoalProps {
        handle,
        start,
        draft,
        change,
    }: &GoalProps,
) -> Html {
    let said = use_state_eq(String::new);
    let (before, keep, setter) = (draft.clone(), change.clone(), said.setter());
    let add = Callback::from(move |aims: Result<Vec<Aim>, String>| {
        let mut draft = before.clone();
        setter.set(aims.map_or_else(
            |why| why,
            |mut aims| {
                aims.retain(|aim| !draft.aims.contains(aim));
                let words = format!("Added {}.", view::counted(aims.len(), "condition"));
                draft.aims.extend(aims);
                keep.emit(draft);
                words
            },
        ));
    });
    let (solved, start) = (handle.clone(), start.clone());
    let take = add.reform(move |_| match aims_between(&start, solved.model().lab().world()) {
        aims if aims.is_empty() => {
            Err("There's no goal to capture yet. The lab still matches the task's starting point, or your changes \
                aren't ones that a goal condition can check. Solve the task in the terminal first."
                .to_owned())
        }
        aims => Ok(aims),
    });
    let aims = (!draft.aims.is_empty()).then(|| {
        list(
            "ul",
            "cards",
            "Goal conditions",
            draft.aims.iter().map(|aim| row(props, aim)).collect(),
        )
    });
    html! {
        <fieldset>
            <legend>{ "Goal" }</legend>
            { text_element("p", "help", HOW) }
            { aims }
            { group("p", "row", vec![button("Capture goal from lab", take)]) }
            <Chooser {add} />
            { status(&said) }
        </fieldset>
    }
}

fn row(
    GoalProps {
        handle,
        start,
        draft,
        change,
    }: &GoalProps,
    aim: &Aim,
) -> Html {
    let (sentence, mut without) = (words(&aim.sentence()), draft.clone());
    without.aims.retain(|other| other != aim);
    let remove = quiet_button(
        "Remove",
        Some(format!("Remove: {}", view::plain_sentence(&sentence))),
        change.reform(move |_| without.clone()),
    );
    let holds = |world| if aim.holds(world) { "met" } else { "not met" };
    let when = format!(
        "This condition was {} at the start and is {} now.",
        holds(start),
        holds(handle.model().lab().world())
    );
    group(
        "li",
        "",
        vec![
            paragraph(&sentence),
            group(
                "p",
                "row",
                vec![text_element("span", "help", &when), remove],
            ),
        ],
    )
}

#[derive(Clone, PartialEq, Properties)]
struct ChooserProps {
    add: Callback<Result<Vec<Aim>, String>>,
}

/// Returns the first value of each field of a kind.
fn first_values(kind: &AimKind) -> Vec<String> {
    kind.fields
        .iter()
        .map(|(_, words)| words.first().copied().unwrap_or_default().to_owned())
        .collect()
}

/// The list of facts, with the fields of the one that is chosen.
#[function_component]
fn Chooser(ChooserProps { add }: &ChooserProps) -> Html {
    let kind = use_state(|| &AIMS[0]);
    let values = use_mut_ref(|| first_values(&AIMS[0]));
    let (setter, emptied) = (kind.setter(), values.clone());
    let choose = Callback::from(move |event: Event| {
        let chosen = AIMS
            .iter()
            .find(|kind| kind.id == browser::event_value(&event))
            .unwrap_or(&AIMS[0]);
        emptied.replace(first_values(chosen));
        setter.set(chosen);
    });
    let kinds = select(
        "Condition",
        AIMS.iter()
            .map(|other| (other.id.to_owned(), other.label(), other.id == kind.id))
            .collect(),
        choose,
    );
    let one = |(index, (label, words)): (usize, &(&str, &[&str]))| {
        let (now, values) = (values.borrow()[index].clone(), values.clone());
        let set = Callback::from(move |text| values.borrow_mut()[index] = text);
        let options = words
            .iter()
            .map(|word| ((*word).to_owned(), (*word).to_owned(), *word == now))
            .collect();
        let choice = select(
            label,
            options,
            set.reform(|event| browser::event_value(&event)),
        );
        let element = if words.is_empty() {
            field(label, "", set)
        } else {
            group(
                "div",
                "field",
                vec![text_element("span", "", label), choice],
            )
        };
        keyed(&format!("{} {index}", kind.id), element)
    };
    let fields: Html = kind.fields.iter().enumerate().map(one).collect();
    let id = kind.id;
    let press = add.reform(move |_| {
        let aim = Aim::new(
            id,
            &values
                .borrow()
                .iter()
                .map(String::as_str)
                .collect::<Vec<_>>(),
        );
        aim.goal()
            .map(|_| vec![aim.clone()])
            .map_err(|why| format!("Couldn't add the condition: {why}."))
    });
    group(
        "div",
        "form",
        vec![
            kinds,
            fields,
            group("p", "row", vec![button("Add condition", press)]),
        ],
    )
}

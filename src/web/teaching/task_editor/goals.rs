//! The task editor's third step. An instructor can capture conditions from the solved lab or
//! pick them from a list.

use dojo_base::text::pluralize;
use dojo_classroom::authoring::{
    Additions, CRITERION_KINDS, CriterionKind, Draft, TaskCriterion, new_passwords,
    suggest_criteria, ungraded_changes,
};
use dojo_lab::course::drill::parse_inline;
use dojo_world::World;
use yew::prelude::*;

use crate::web::{
    browser,
    elements::{
        bullet_list, button, group, keyed, list, quiet_button, select, status, text_element,
        text_field,
    },
    lesson::{paragraph, tools},
    state::LabHandle,
    ui::{Badge, Callout, Card, Feedback, Tone},
};

const GOAL_HELP: &str = "Solve the task in the terminal, then capture what you changed as goals. \
    Learners can reach them with any commands. Your instructions should mention every detail that \
    a goal checks.";

const SCORING_HELP: &str = "Each goal is worth one point. A safeguard is already true at the \
    start. It earns no points, but a learner who breaks one can't complete the task, and gets at \
    most one point less than the total. Anything that isn't listed here isn't graded.";

const UNGRADED_HELP: &str = "Learners can skip them and still get every point. If they belong to \
    another task, choose \"Load starting state\" in step 1.";

const NOTHING_TO_CAPTURE: &str = "There's no goal to capture yet. The lab still matches the task's \
    starting state, or your changes aren't ones that a goal condition can check. Solve the task in \
    the terminal first.";

const SAFEGUARDS_WITHHELD: &str = "Some safeguards weren't added, because they could contradict a \
    goal that your lab doesn't meet. To add them, solve the whole task and capture again.";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct GoalEditorProps {
    /// The sandbox in which the instructor is solving the task.
    pub handle: LabHandle,
    /// The simulated environment at the task's starting state.
    pub start: World,
    pub draft: Draft,
    /// Receives the updated draft when a condition is added or removed.
    pub on_change: Callback<Draft>,
}

/// An editor for adding and removing the conditions in a task's goal.
#[function_component]
pub(crate) fn GoalEditor(props: &GoalEditorProps) -> Html {
    let message = use_state_eq(|| None);
    let picker_message = use_state_eq(|| None);
    let add_and_report = |message: UseStateSetter<Option<Feedback>>, is_capture: bool| {
        let handle = props.handle.clone();
        let draft = props.draft.clone();
        let start = props.start.clone();
        let on_change = props.on_change.clone();
        Callback::from(
            move |result: Result<Vec<TaskCriterion>, String>| match result {
                Ok(criteria) => {
                    let mut draft = draft.clone();
                    let feedback = if is_capture {
                        capture(&mut draft, criteria, &start, handle.model().lab().world())
                    } else {
                        added_message(draft.add_criteria(criteria, &start))
                    };
                    on_change.emit(draft);
                    message.set(Some(feedback));
                }
                Err(error) => message.set(Some(Feedback::error(error))),
            },
        )
    };
    let on_add = add_and_report(picker_message.setter(), false);
    let on_capture = {
        let handle = props.handle.clone();
        let start = props.start.clone();
        add_and_report(message.setter(), true).reform(move |_| {
            let criteria = suggest_criteria(&start, handle.model().lab().world())?;
            if criteria.is_empty() {
                Err(NOTHING_TO_CAPTURE.to_owned())
            } else {
                Ok(criteria)
            }
        })
    };

    let criteria = &props.draft.criteria;
    let criteria_list = (!criteria.is_empty()).then(|| {
        let items = criteria
            .iter()
            .map(|criterion| criterion_item(props, criterion));
        list("ul", "cards", "Goal conditions", items.collect())
    });
    html! {
        <>
            { text_element("p", "", GOAL_HELP) }
            { group("p", "row", vec![button("Capture goals from lab", on_capture)]) }
            { status((*message).clone()) }
            if message.is_some() || !criteria.is_empty() {
                <UngradedChanges
                    start={props.start.clone()}
                    handle={props.handle.clone()}
                    criteria={criteria.clone()}
                />
            }
            { password_reminder(props) }
            if let Some(criteria_list) = criteria_list {
                { criteria_list }
                { text_element("p", "help", SCORING_HELP) }
            }
            <details>
                <summary>{ "Add a condition from the list" }</summary>
                <CriterionPicker start={props.start.clone()} {on_add} />
                { status((*picker_message).clone()) }
            </details>
            <details>
                <summary>{ "Commands that start each tool" }</summary>
                { tools(&props.handle) }
            </details>
        </>
    }
}

/// Adds captured conditions to `draft`, and says what changed and what still needs attention.
fn capture(
    draft: &mut Draft,
    criteria: Vec<TaskCriterion>,
    start: &World,
    solved: &World,
) -> Feedback {
    let additions = draft.add_captured(criteria, start, solved);
    let mut feedback = added_message(additions);
    let mut warn = |text: &str| {
        feedback = Feedback::new(Tone::Warning, format!("{} {text}", feedback.text));
    };
    if additions.has_withheld_safeguards {
        warn(SAFEGUARDS_WITHHELD);
    }
    if let count @ 1.. = ungraded_changes(start, solved, &draft.criteria).len() {
        warn(&format!("{} won't be graded.", pluralize(count, "change")));
    }
    feedback
}

fn added_message(additions: Additions) -> Feedback {
    let goals = pluralize(additions.goals, "goal");
    let safeguards = pluralize(additions.safeguards, "safeguard");
    let added = match (additions.goals, additions.safeguards, additions.relaxed) {
        (0, 0, 0) => return Feedback::new(Tone::Info, "There's nothing new to add."),
        (0, 1, 0) => {
            return Feedback::new(
                Tone::Warning,
                "Added a safeguard. The condition is already true at the start, so it earns no \
                 points.",
            );
        }
        (0, 0, _) => "There are no new goals.".to_owned(),
        (_, 0, _) => format!("Added {goals}."),
        (0, _, _) => format!("Added {safeguards}."),
        _ => format!("Added {goals} and {safeguards}."),
    };
    Feedback::success(match additions.relaxed {
        0 => added,
        count => format!(
            "{added} Relaxed {} to allow your changes.",
            pluralize(count, "safeguard")
        ),
    })
}

#[derive(PartialEq, Properties)]
pub(crate) struct UngradedChangesProps {
    pub start: World,
    pub handle: LabHandle,
    pub criteria: Vec<TaskCriterion>,
}

/// Lists what the instructor changed that learners could skip without losing a point.
#[function_component]
pub(crate) fn UngradedChanges(props: &UngradedChangesProps) -> Html {
    let model = props.handle.model();
    let changes = use_memo(
        (model.change_count(), props.criteria.clone()),
        |(_, criteria)| ungraded_changes(&props.start, model.lab().world(), criteria),
    );
    html! {
        if !changes.is_empty() {
            <Callout tone={Tone::Warning} class="ungraded" title="These changes aren't graded">
                { bullet_list(changes.iter().cloned()) }
                <p>{ UNGRADED_HELP }</p>
            </Callout>
        }
    }
}

/// Points out the passwords that the instructor set but that no condition checks.
fn password_reminder(props: &GoalEditorProps) -> Html {
    let mut names = new_passwords(&props.start, props.handle.model().lab().world());
    names.retain(|name| {
        let mut criteria = props.draft.criteria.iter();
        !criteria.any(|it| it.kind == "password" && it.values.first() == Some(name))
    });
    html! {
        if !names.is_empty() {
            <Callout tone={Tone::Warning}>
                <p>{ format!(
                    "Any password will be accepted for {}. If your instructions specify one, add \
                     a password condition from the list below.",
                    Vec::from_iter(names).join(", ")
                ) }</p>
            </Callout>
        }
    }
}

fn criterion_item(props: &GoalEditorProps, criterion: &TaskCriterion) -> Html {
    let sentence = parse_inline(&criterion.sentence());

    let mut draft_without = props.draft.clone();
    draft_without
        .criteria
        .retain(|existing| existing != criterion);
    let remove_button = quiet_button(
        "Remove",
        Some(format!(
            "Remove: {}",
            dojo_lesson::plain_sentence(&sentence)
        )),
        props.on_change.reform(move |_| draft_without.clone()),
    );

    let kind = if criterion.is_met(&props.start, &props.start) {
        "Safeguard"
    } else {
        "Goal"
    };
    let (progress, tone) = if criterion.is_met(&props.start, props.handle.model().lab().world()) {
        ("Met in your lab", Tone::Success)
    } else {
        ("Not met in your lab", Tone::Warning)
    };
    html! {
        <Card tag="li">
            { paragraph(&sentence) }
            <p class="row">
                <Badge label={kind} />
                <Badge label={progress} {tone} />
                { remove_button }
            </p>
        </Card>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct CriterionPickerProps {
    /// The simulated environment at the task's starting state.
    start: World,
    /// Receives the new condition, or an error message if its values are invalid.
    on_add: Callback<Result<Vec<TaskCriterion>, String>>,
}

/// A drop-down list of condition types, followed by the fields for the selected type.
#[function_component]
fn CriterionPicker(CriterionPickerProps { start, on_add }: &CriterionPickerProps) -> Html {
    let selected = use_state(|| &CRITERION_KINDS[0]);
    let values = use_mut_ref(|| default_values(&CRITERION_KINDS[0]));

    let on_select = {
        let selected = selected.setter();
        let values = values.clone();
        Callback::from(move |event: Event| {
            let id = browser::event_value(&event);
            let kind = CRITERION_KINDS
                .iter()
                .find(|kind| kind.id == id)
                .unwrap_or(&CRITERION_KINDS[0]);
            values.replace(default_values(kind));
            selected.set(kind);
        })
    };
    let selected_id = selected.id;
    let options = CRITERION_KINDS
        .iter()
        .map(|kind| (kind.id.to_owned(), kind.label(), kind.id == selected_id))
        .collect();
    let kind_select = select("Condition", options, on_select);

    let fields: Html = selected
        .fields
        .iter()
        .enumerate()
        .map(|(index, (label, choices))| {
            let value = values.borrow()[index].clone();
            let values = values.clone();
            let on_change = Callback::from(move |text| values.borrow_mut()[index] = text);
            let element = value_field(label, choices, &value, on_change);
            keyed(&format!("{selected_id} {index}"), element)
        })
        .collect();

    let start = start.clone();
    let onclick = on_add.reform(move |_| new_criterion(selected_id, &values.borrow(), &start));
    let add_button = group("p", "row", vec![button("Add condition", onclick)]);
    group("div", "form", vec![kind_select, fields, add_button])
}

/// Returns the initial value of each field: its first choice, or an empty string for a text field.
fn default_values(kind: &CriterionKind) -> Vec<String> {
    kind.fields
        .iter()
        .map(|(_, choices)| choices.first().copied().unwrap_or_default().to_owned())
        .collect()
}

/// Renders a drop-down list of `choices`, or a blank text field if `choices` is empty.
fn value_field(label: &str, choices: &[&str], selected: &str, on_change: Callback<String>) -> Html {
    if choices.is_empty() {
        return text_field(label, "", on_change);
    }

    let options = choices
        .iter()
        .map(|&choice| (choice.to_owned(), choice.to_owned(), choice == selected))
        .collect();
    let onchange = on_change.reform(|event| browser::event_value(&event));
    let children = vec![
        text_element("span", "", label),
        select(label, options, onchange),
    ];
    group("div", "field", children)
}

/// Builds and validates the condition entered in the picker. Returns a one-item list because
/// `on_add` also handles "Capture goals from lab," which can add several conditions at once.
fn new_criterion(
    kind_id: &str,
    values: &[String],
    start: &World,
) -> Result<Vec<TaskCriterion>, String> {
    let values: Vec<_> = values.iter().map(String::as_str).collect();
    let criterion = TaskCriterion::new(kind_id, &values);
    match criterion.goal(start) {
        Ok(_) => Ok(vec![criterion]),
        Err(error) => Err(format!("Couldn't add the condition: {error}.")),
    }
}

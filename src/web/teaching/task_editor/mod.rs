//! The task editor, which takes the lesson pane's place next to a sandbox's terminal.
//!
//! The instructor sets up a problem and captures the lab as the task's starting state. They then
//! write the instructions, solve the task in the same lab to define its goals, and share it.

mod goals;
mod instructions;
mod start;

use std::rc::Rc;

use dojo_classroom::authoring::Draft;
use yew::prelude::*;

use self::goals::{GoalEditor, UngradedChanges};
use crate::web::{
    addresses, browser,
    effects::after_render,
    elements::{status, text_element},
    lesson::{ShareForm, undo_controls},
    state::{Action, LabHandle},
    storage::{DraftId, TaskStart},
    ui::{Button, Callout, ConfirmButton, EmptyState, Feedback, Icon, Tabs, Tone, Variant},
};

const HEADING_ID: &str = "task-step-title";

const EDITED_ELSEWHERE: &str = "This task was also edited in another tab. That version is now a \
    separate task on the Teach page.";

const VISIBILITY_WARNING: &str = "Anyone with the task file or link can inspect it to see the \
    goals, the faults, and the files in the lab. If you edit the task after sharing it, it becomes \
    a new exercise with separate results.";

#[derive(Clone, Copy, PartialEq)]
enum Step {
    Start,
    Instructions,
    Goals,
    Share,
}

impl Step {
    const ALL: [Self; 4] = [Self::Start, Self::Instructions, Self::Goals, Self::Share];

    /// Returns the tab's ID and label.
    const fn tab(self) -> (&'static str, &'static str) {
        match self {
            Self::Start => ("task-start", "1. Start"),
            Self::Instructions => ("task-instructions", "2. Instructions"),
            Self::Goals => ("task-goals", "3. Goals"),
            Self::Share => ("task-share", "4. Share"),
        }
    }

    const fn heading(self) -> &'static str {
        match self {
            Self::Start => "Set up the starting state",
            Self::Instructions => "Write the instructions",
            Self::Goals => "Set the goals",
            Self::Share => "Share the task",
        }
    }

    fn next(self) -> Option<Self> {
        Self::ALL.get(self as usize + 1).copied()
    }
}

/// A task in progress. It exists once the instructor has captured a starting state.
#[derive(Clone)]
struct Work {
    draft: Draft,
    start: Rc<TaskStart>,
    /// Increases with every edit, so that the share form can tell when its link is outdated.
    revision: u64,
}

impl Work {
    /// Returns a message for the instructor if `step` isn't finished.
    fn check(&self, step: Step) -> Result<(), String> {
        match step {
            Step::Instructions => self.draft.check_instructions(),
            Step::Goals => self.draft.check_goals(&self.start.lab),
            Step::Start | Step::Share => Ok(()),
        }
    }

    fn first_unfinished_step(&self) -> Step {
        Step::ALL
            .into_iter()
            .find(|step| self.check(*step).is_err())
            .unwrap_or(Step::Share)
    }
}

/// Renders the task editor's pane for the sandbox that `handle` refers to.
pub(crate) fn task_editor(handle: &LabHandle) -> Html {
    html! { <TaskEditor handle={handle.clone()} /> }
}

#[derive(Clone, PartialEq, Properties)]
struct TaskEditorProps {
    handle: LabHandle,
}

#[function_component]
fn TaskEditor(TaskEditorProps { handle }: &TaskEditorProps) -> Html {
    // Read this once, because another tab can select a different draft.
    let id = *use_state(|| DraftId::selected(handle.address()));
    let work = use_state(|| {
        id.read().map(|(draft, start)| Work {
            draft,
            start: Rc::new(start),
            revision: 0,
        })
    });
    let step = use_state_eq(|| {
        work.as_ref()
            .map_or(Step::Start, Work::first_unfinished_step)
    });

    let save = use_save(id, handle, &work);
    let set_step = step.setter();
    let go_to = Callback::from(move |step| {
        set_step.set(step);
        after_render(|| browser::focus(HEADING_ID));
    });
    let discard = {
        let set_work = work.setter();
        go_to.reform(move |()| {
            id.remove();
            set_work.set(None);
            Step::Start
        })
    };

    let content = match (*step, work.as_ref()) {
        (Step::Start, work) => start::start_step(handle, work, &save, &go_to),
        (_, None) => html! {
            <EmptyState icon={Icon::Server} title="No starting state yet">
                <p>{ "Set up the problem that learners will solve, then capture it." }</p>
                <Button label="Go to step 1" onclick={go_to.reform(|_| Step::Start)} />
            </EmptyState>
        },
        (step, Some(work)) => draft_step(handle, step, work, &save, &go_to),
    };
    let set_step = step.setter();
    let on_select = move |index: usize| set_step.set(Step::ALL[index]);
    let (tab_id, _) = step.tab();
    html! {
        <section id="pane-lesson" tabindex="-1" class="pane pane-lesson" aria-label="Task editor">
            <div class="lesson-header task-header">
                <div class="lesson-title">
                    <a href={addresses::INSTRUCTORS}>{ "Teach" }</a>
                    <h1>{ "Create a task" }</h1>
                    if work.is_some() {
                        { discard_button(discard) }
                    }
                </div>
                <Tabs
                    name="Task editor steps"
                    tabs={Step::ALL.map(Step::tab).to_vec()}
                    selected={*step as usize}
                    {on_select}
                />
            </div>
            <div
                key={tab_id}
                id={format!("panel-{tab_id}")}
                class="lesson-body task"
                role="tabpanel"
                aria-labelledby={format!("tab-{tab_id}")}
            >
                <h2 id={HEADING_ID} tabindex="-1">{ step.heading() }</h2>
                { content }
            </div>
            { undo_controls(handle) }
        </section>
    }
}

/// Returns a callback that saves an edit. If another tab has edited the same task, its version is
/// first kept as a separate task.
#[hook]
fn use_save(
    id: DraftId,
    handle: &LabHandle,
    work: &UseStateHandle<Option<Work>>,
) -> Callback<Work> {
    let last_saved = use_mut_ref(|| (**work).clone());
    let (handle, set_work) = (handle.clone(), work.setter());
    Callback::from(move |work: Work| {
        let previous = last_saved.replace(Some(work.clone()));
        let is_changed_elsewhere = id.draft().as_ref() != previous.as_ref().map(|it| &it.draft);
        if is_changed_elsewhere && id.duplicate(" (from another tab)").is_some() {
            handle.dispatch(Action::Warn(EDITED_ELSEWHERE.to_owned()));
        }
        if is_changed_elsewhere || previous.is_none_or(|it| !Rc::ptr_eq(&it.start, &work.start)) {
            id.save_start(&work.start);
        }
        id.save(&work.draft);
        set_work.set(Some(Work {
            revision: work.revision + 1,
            ..work
        }));
    })
}

/// Renders one of the steps that edit or share the draft.
fn draft_step(
    handle: &LabHandle,
    step: Step,
    work: &Work,
    save: &Callback<Work>,
    go_to: &Callback<Step>,
) -> Html {
    let on_change = {
        let work = work.clone();
        save.reform(move |draft| Work {
            draft,
            ..work.clone()
        })
    };
    let content = match step {
        Step::Instructions => instructions::instructions_step(handle, &work.draft, &on_change),
        Step::Goals => html! {
            <GoalEditor
                handle={handle.clone()}
                start={work.start.lab.world().clone()}
                draft={work.draft.clone()}
                {on_change}
            />
        },
        Step::Start | Step::Share => share_step(handle, work, &on_change, go_to),
    };
    html! {
        <>
            { content }
            if let Some(next) = step.next() {
                <NextButton
                    problem={work.check(step).err()}
                    on_next={go_to.reform(move |()| next)}
                />
            }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct NextButtonProps {
    /// What the instructor has to fix before continuing.
    problem: Option<String>,
    on_next: Callback<()>,
}

/// A button that goes to the next step, or explains why the current one isn't finished.
#[function_component]
fn NextButton(NextButtonProps { problem, on_next }: &NextButtonProps) -> Html {
    let was_blocked = use_state_eq(|| false);
    let onclick = if problem.is_some() {
        let set_blocked = was_blocked.setter();
        Callback::from(move |_| set_blocked.set(true))
    } else {
        on_next.reform(|_| ())
    };
    html! {
        <div class="task-actions">
            { status(problem.clone().filter(|_| *was_blocked).map(Feedback::error)) }
            <Button label="Continue" variant={Variant::Primary} {onclick} />
        </div>
    }
}

fn share_step(
    handle: &LabHandle,
    work: &Work,
    on_change: &Callback<Draft>,
    go_to: &Callback<Step>,
) -> Html {
    let unfinished = work.first_unfinished_step();
    if let Err(problem) = work.check(unfinished) {
        let label = format!("Go to step {}", unfinished as usize + 1);
        return html! {
            <EmptyState icon={Icon::List} title="The task isn't ready to share">
                { text_element("p", "", &problem) }
                <Button {label} onclick={go_to.reform(move |_| unfinished)} />
            </EmptyState>
        };
    }

    let Work { draft, start, .. } = work.clone();
    let criteria = &work.draft.criteria;
    let count_met = |world| {
        let criteria = criteria.iter();
        criteria
            .filter(|criterion| criterion.is_met(work.start.lab.world(), world))
            .count()
    };
    let goals = criteria.len() - count_met(work.start.lab.world());
    let unmet = criteria.len() - count_met(handle.model().lab().world());

    let on_minutes_change = {
        let draft = draft.clone();
        on_change.reform(move |minutes| Draft {
            minutes,
            ..draft.clone()
        })
    };
    let build = Callback::from(move |()| {
        draft
            .build_task(&start.lab, Some(start.screens.clone()))
            .map(Rc::new)
    });
    let summary = format!(
        "\"{}\" is worth {}. Preview it as a learner, then share it as a file or a link.",
        work.draft.title.trim(),
        dojo_base::text::pluralize(goals, "point")
    );
    html! {
        <>
            { text_element("p", "", &summary) }
            if unmet > 0 {
                <Callout tone={Tone::Warning}>
                    <p>{ format!(
                        "Your lab doesn't meet {}. Solve the task in the terminal or in a preview \
                         to make sure that learners can.",
                        dojo_base::text::pluralize(unmet, "condition")
                    ) }</p>
                </Callout>
            }
            <UngradedChanges
                start={work.start.lab.world().clone()}
                handle={handle.clone()}
                criteria={criteria.clone()}
            />
            <ShareForm
                {build}
                revision={work.revision}
                initial_minutes={work.draft.minutes.clone()}
                {on_minutes_change}
            />
            { text_element("p", "help", VISIBILITY_WARNING) }
        </>
    }
}

fn discard_button(on_confirm: Callback<()>) -> Html {
    html! {
        <ConfirmButton
            label="Discard draft"
            variant={Variant::Quiet}
            question="Discard this draft?"
            consequence="Your lab and any tasks you've already shared won't be affected."
            confirm_label="Discard"
            {on_confirm}
        />
    }
}

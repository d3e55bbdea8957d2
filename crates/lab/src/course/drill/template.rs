//! Fills in a template lesson to create a drill, and provides helpers for the drill generators.

use dojo_lesson::{
    Block, Change, ConditionalText, DamageKind, DamagePattern, Document, DrillScoring, Fact, Goal,
    Lesson, PromptName, UserState, WorldChange,
};

use super::{DrillId, SERVERS, originals, parse_inline, users::User};

/// The ID of the template step in which the learner repairs the cluster.
pub(super) const REPAIR_STEP: &str = "repair";

/// The ID prefix for situations that are specific to the template's sample problem. Generated
/// drills have different problems, so they omit these situations.
const SAMPLE_PREFIX: &str = "sample-";

/// The ID of the template's situation for a user who was deleted from every HSM.
const USER_DELETED: &str = "user-deleted";

/// Supplies a drill's generated content, which replaces the corresponding parts of its template
/// lesson.
pub(super) trait Drill {
    /// Returns the world changes that create the drill's users and introduce its problems.
    fn changes(&self) -> Vec<Change>;

    /// Returns the ticket, which lists the users that the cluster should have.
    fn ticket(&self) -> Block;

    /// Returns increasingly specific hints for each problem: where to look, what's wrong, and how
    /// to fix it. A problem's hints no longer apply once it's fixed.
    fn hints(&self) -> Vec<ConditionalText>;

    /// Returns the input lines that fix every problem.
    fn solution(&self) -> Vec<String>;

    /// Returns the goal for the drill's repair step. The goal's messages say what kind of problem
    /// remains, but not which user or HSM is affected.
    fn goal(&self) -> Goal;

    /// Returns the users that the learner must not delete and create again.
    fn protected_users(&self) -> Vec<&User> {
        Vec::new()
    }

    /// Describes each problem in one sentence, for the summary at the end of the drill.
    fn findings(&self) -> Vec<String>;

    /// Returns the condition that earns a point for each of the findings, in the same order. A
    /// drill that has none is scored by its steps.
    fn repairs(&self) -> Vec<Goal> {
        Vec::new()
    }
}

pub(super) fn fill(mut template: Lesson, id: DrillId, drill: &dyn Drill) -> Lesson {
    let next = DrillId {
        number: id.number.wrapping_add(1),
        ..id
    };
    template.id = id.to_string();
    template.title = id.title(&template.title);
    template.changes = drill.changes();
    template.findings = drill
        .findings()
        .iter()
        .map(|finding| parse_inline(finding))
        .collect();
    template.scoring = DrillScoring {
        repairs: drill.repairs(),
        original_users: drill
            .protected_users()
            .into_iter()
            .map(|user| {
                (
                    user.name.to_owned(),
                    originals::still_exists(user, &template.changes),
                )
            })
            .collect(),
    };
    template
        .damage
        .get_or_insert_default()
        .intended
        .extend(disposable_users(drill));
    template.next = Some(next.to_string());
    set_ticket(&mut template.text, drill.ticket());
    template
        .situations
        .retain(|situation| !situation.id.starts_with(SAMPLE_PREFIX));

    let mut goal = drill.goal();
    let situations = &mut template.situations;
    if let Some(situation) = situations
        .iter_mut()
        .find(|situation| situation.id == USER_DELETED)
    {
        let users = template.scoring.original_users.iter();
        let kept = Goal::AllOf(users.map(|(_, goal)| goal.clone()).collect());
        // At any other prompt, CMU might still be offering to roll back the deletion.
        situation.when = Goal::AllOf(vec![
            Goal::NoneOf(vec![kept.clone()]),
            Goal::Fact(Fact::AtPrompt(PromptName::Command)),
        ]);
        let message = "You deleted one of the listed users from every HSM.";
        goal = Goal::AllOf(vec![goal, with_message(message, kept)]);
    }

    if let Some(step) = template
        .steps
        .iter_mut()
        .find(|step| step.id == REPAIR_STEP)
    {
        // Show the ticket here too, because the lesson's introduction has scrolled out of
        // view by the time this step starts.
        set_ticket(&mut step.text, drill.ticket());
        step.hints.truncate(1);
        step.hints.extend(drill.hints());
        step.solution = drill.solution();
        step.goal = goal;
    }
    template
}

/// Lists the users that a repair drill leaves off its ticket, whom the learner has to delete.
fn disposable_users(drill: &dyn Drill) -> Vec<DamagePattern> {
    let protected = drill.protected_users();
    if protected.is_empty() {
        return Vec::new();
    }
    drill
        .changes()
        .iter()
        .filter_map(|change| match &change.action {
            WorldChange::SetUser { name, .. } if protected.iter().all(|user| user.name != name) => {
                Some(DamagePattern::new(DamageKind::User, name))
            }
            _ => None,
        })
        .collect()
}

/// Replaces the first code listing in `text` with the ticket, or appends the ticket if
/// there's no listing.
fn set_ticket(text: &mut Document, ticket: Block) {
    let blocks = &mut text.0;
    match blocks
        .iter_mut()
        .find(|block| matches!(block, Block::Code(_)))
    {
        Some(listing) => *listing = ticket,
        None => blocks.push(ticket),
    }
}

/// Builds a change that's applied at the start of the drill and isn't limited to one HSM.
pub(super) fn initial_change(action: WorldChange) -> Change {
    Change {
        after: None,
        until: None,
        since: None,
        server: None,
        action,
    }
}

/// Builds a change that puts `user` in `state` when the drill starts. `server` is an index into
/// [`SERVERS`], or `None` for every HSM.
pub(super) fn user_change(server: Option<usize>, user: &User, state: UserState) -> Change {
    Change {
        server: server.map(|index| SERVERS[index].to_owned()),
        ..initial_change(WorldChange::SetUser {
            user_type: user.user_type.to_string(),
            name: user.name.to_owned(),
            state,
        })
    }
}

/// Builds a change that creates `user` when the drill starts. `server` is an index into `SERVERS`,
/// or `None` for every HSM.
pub(super) fn create_user(server: Option<usize>, user: &User) -> Change {
    user_change(server, user, UserState::Password(user.password.clone()))
}

pub(super) fn not(fact: Fact) -> Goal {
    Goal::NoneOf(vec![Goal::Fact(fact)])
}

/// Attaches a message for the learner to see while `goal` is unmet.
pub(super) fn with_message(message: &str, goal: Goal) -> Goal {
    Goal::WithMessage(Box::new(goal), parse_inline(message))
}

pub(super) fn at_command_prompt() -> Goal {
    with_message(
        "The terminal is still waiting for you to answer a prompt.",
        Goal::Fact(Fact::AtPrompt(PromptName::Command)),
    )
}

pub(super) fn paragraph(text: &str) -> Block {
    Block::Paragraph(parse_inline(text))
}

/// Builds a hint that's offered only while the condition `when` is met.
pub(super) fn hint(when: Goal, blocks: Vec<Block>) -> ConditionalText {
    ConditionalText {
        when,
        text: Document(blocks),
    }
}

//! Reads the code around a recorded command, to show what its exit status decided.

use dojo_base::record::Command;

use super::script::{Script, Step};

/// The simple commands that a script would run next, as unexpanded words.
///
/// An assignment is `=` and its value. The end of a loop's body is `continue`, and the end of the loop is `break`. After a test, `then`
/// leads to what runs if it succeeds. A route ends at the first other construct, which is `if`.
pub type Route = Vec<Vec<String>>;

/// The two ways that a script could go after a command, up to where they join.
#[derive(Debug, Default)]
pub struct Fork {
    /// The way that it went. For `case`, this is every branch but the other one.
    pub taken: Route,
    /// The way that the opposite status leads. For `case`, this is the branch for 0, or else `*`.
    pub avoided: Route,
}

impl Fork {
    /// Returns `None` unless what runs right after `command` depends on its exit status.
    pub fn after(command: &Command) -> Option<Self> {
        let (script, position) = locate(command)?;
        if let Step::Case { patterns, end, .. } = &script[position] {
            let zero = patterns.iter().find(|(pattern, _)| pattern.contains('0'));
            let default = patterns.iter().find(|(pattern, _)| pattern == "*");
            let avoided = zero.or(default).map_or(*end, |(_, start)| *start);
            let others = patterns.iter().filter(|(_, start)| *start != avoided);
            return Some(Self {
                taken: (others.flat_map(|(_, start)| route(script, *start, avoided))).collect(),
                avoided: route(script, avoided, *end),
            });
        }

        let [(taken, status), (avoided, _)] = [command.is_true, !command.is_true]
            .map(|status| skip_flow(script, position + 1, status));
        if taken != avoided {
            return Some(Self {
                taken: route(script, taken, avoided),
                avoided: route(script, avoided, taken),
            });
        }
        // With nothing to test it, `! COMMAND` is itself the test.
        (status && !command.is_true).then(|| Self {
            avoided: vec![vec!["false".to_owned()]],
            ..Self::default()
        })
    }
}

/// Returns the start of the body of the function that `definition` defines.
pub fn function_body(definition: &Command) -> Route {
    match locate(definition).map(|(script, position)| &script[position]) {
        Some(Step::DefineFunction(_, body)) => route(body, 0, body.len()),
        _ => Route::new(),
    }
}

fn locate(command: &Command) -> Option<(&Script, usize)> {
    let (script, position) = command.step.as_ref()?;
    Some((script.downcast_ref()?, *position))
}

/// Returns the first step from `position` on that does something, and the status at that point.
fn skip_flow(script: &[Step], mut position: usize, mut status: bool) -> (usize, bool) {
    loop {
        position = match script.get(position) {
            Some(Step::Not) => {
                status = !status;
                position + 1
            }
            Some(&Step::JumpUnless(needed, target)) if needed != status => target,
            Some(&Step::Jump(target)) => target,
            Some(Step::JumpUnless(..) | Step::SetPipeStatus) => position + 1,
            _ => return (position, status),
        };
    }
}

/// Follows `script` from `position` until it meets a step that can follow `other`.
fn route(script: &[Step], mut position: usize, other: usize) -> Route {
    let is_shared = reachable(script, other);
    let mut route = Route::new();
    while let Some(step) = script.get(position).filter(|_| !is_shared[position]) {
        let keyword = |word: &str| vec![word.to_owned()];
        match step {
            Step::Command(command) if command.words.is_empty() => {
                let values = command.assignments.iter().map(|it| it.value.clone());
                route.push(keyword("=").into_iter().chain(values).collect());
            }
            Step::Command(command) => route.push(command.words.clone()),
            Step::Pipeline(stages) => route.extend(self::route(&stages[0], 0, stages[0].len())),
            Step::Group(body, _) => route.extend(self::route(body, 0, body.len())),
            Step::Arithmetic(_) => route.push(keyword("=")),
            Step::Repeat => route.push(keyword("continue")),
            Step::EndLoop => route.push(keyword("break")),
            Step::JumpUnless(..) => route.push(keyword("then")),
            Step::Condition(_)
            | Step::Jump(_)
            | Step::Line(_)
            | Step::SetStatus(_)
            | Step::SetPipeStatus => {}
            Step::Boundary => break,
            _ => route.push(keyword("if")),
        }
        if leaves(step) || *step == Step::EndLoop || route.last() == Some(&keyword("if")) {
            break;
        }
        position = next(script, position);
    }
    route
}

/// Returns the step after `position`, if commands succeed and loops go on.
fn next(script: &[Step], position: usize) -> usize {
    match script[position] {
        Step::Jump(target) => target,
        Step::JumpUnless(false, target) if script.get(target) != Some(&Step::EndLoop) => target,
        _ => position + 1,
    }
}

/// Marks the steps that can run after `start`, before the script leaves or repeats a loop. It leaves
/// out what follows `||`, which in `A && B || C` is meant for the failure of `A`.
fn reachable(script: &[Step], start: usize) -> Vec<bool> {
    let mut marks = vec![false; script.len() + 1];
    marks[start] = true;
    for (position, step) in script.iter().enumerate().skip(start) {
        if !marks[position] || leaves(step) {
            continue;
        }
        marks[next(script, position)] = true;
        match step {
            Step::JumpUnless(true, target) | Step::For { end: target, .. } => marks[*target] = true,
            Step::Case { patterns, end, .. } => {
                for target in patterns.iter().map(|(_, target)| target).chain([end]) {
                    marks[*target] = true;
                }
            }
            _ => {}
        }
    }
    marks
}

fn leaves(step: &Step) -> bool {
    match step {
        Step::Command(command) => (command.words.first())
            .is_some_and(|name| ["break", "continue", "exit", "return"].contains(&name.as_str())),
        _ => *step == Step::Repeat,
    }
}

//! Pastes each block of commands that a lesson shows, at the point where its solution runs them.

use dojo_base::{event::ToolEvent, reason::Reason, text::find_placeholder};
use dojo_lab::{
    Driver, FIRST_TERMINAL, Lab, TerminalId,
    course::{self, Course, Entry, drill::Level},
};
use dojo_lesson::{Block, Document, Lesson, Step};

use crate::support::{Terminal, effort, lessons, paste::Place};

/// How the blocks that aren't commands for the lab start: tickets, and examples for `hsm-dojo`.
const NOT_COMMANDS: [&str; 4] = ["HSM ", "HSMs ", "admin  ", "proc leave "];

/// A point in a step's solution.
struct Moment {
    lab: Lab,
    terminal: TerminalId,
    /// What the solution enters next, or an empty string at its end.
    line: String,
}

/// Plays a step's solution, and returns each point at which it enters a command.
fn play(terminal: &mut Terminal, step: &Step) -> Vec<Moment> {
    let mut moments = Vec::new();
    for template in &step.solution {
        let mut lab = terminal.lab.clone();
        let expanded = terminal.expand(template);
        if let Some((id, line)) = lab.route_line(FIRST_TERMINAL, &expanded) {
            let (terminal, line) = (id, line.to_owned());
            moments.push(Moment {
                lab,
                terminal,
                line,
            });
        }
        terminal.play(&[template]);
    }
    terminal.attempt(&[""; 0]);
    moments.extend(terminal.lab.terminals().map(|id| Moment {
        lab: terminal.lab.clone(),
        terminal: id,
        line: String::new(),
    }));
    moments.retain(|moment| Place::of(&moment.lab, moment.terminal).takes_commands());
    moments
}

fn shared_words(a: &str, b: &str) -> usize {
    let pairs = a.split_whitespace().zip(b.split_whitespace());
    pairs.take_while(|(a, b)| a == b).count()
}

/// Returns the first moment whose line is most like `line`, if any starts with the same word.
fn closest<'a>(moments: &'a [Moment], line: &str) -> Option<&'a Moment> {
    let best = (moments.iter().rev()).max_by_key(|moment| shared_words(&moment.line, line))?;
    (shared_words(&best.line, line) > 0).then_some(best)
}

/// Enters `line`, and returns `false` if the program that reads it has no such command.
fn enter(lab: &mut Lab, terminal: TerminalId, line: &str) -> bool {
    Driver::line(lab, terminal, line).finish(lab);
    let unknown = [Reason::UnknownCommand, Reason::CommandNotFound];
    let failure = lab.last_failure().filter(|_| lab.has_just_failed());
    let mut events = failure.into_iter().flat_map(|failure| failure.events());
    !events.any(|it| matches!(it, ToolEvent::CommandRejected(it) if unknown.contains(&it.reason)))
}

/// Describes what goes wrong when `code` is pasted where the solution runs its first line, or else
/// wherever that line is a command.
fn problem(code: &str, moments: &[Moment]) -> Option<String> {
    let first = code.lines().next()?;
    let accepts = |moment: &&Moment| enter(&mut moment.lab.clone(), moment.terminal, first);
    let Some(moment) = closest(moments, first).or_else(|| moments.iter().find(accepts)) else {
        return Some(format!("`{first}` isn't a command anywhere in the step"));
    };

    let mut lab = moment.lab.clone();
    let start = Place::of(&lab, moment.terminal);
    for shown in code.lines() {
        if let Some(problem) = Place::of(&lab, moment.terminal).problem_with(shown, start) {
            return Some(problem);
        }
        let intended = closest(moments, shown).map(|it| Place::of(&it.lab, it.terminal));
        if intended.is_some_and(|intended| !intended.is_like(start)) {
            return Some(format!("the solution runs `{shown}` somewhere else"));
        }
        // With its placeholder, a command could fail before it prompts.
        let filled = find_placeholder(shown).and_then(|_| closest(moments, shown));
        let line = filled.map_or(shown, |moment| &moment.line);
        if !enter(&mut lab, moment.terminal, line) {
            return Some(format!("`{shown}` isn't a command where the block starts"));
        }
    }
    None
}

/// Returns the problems with the blocks in `document`, as their **Copy** buttons provide them.
fn problems_in(document: &Document, moments: &[Moment]) -> Vec<String> {
    let lab = &moments[0].lab;
    let blocks = lab.fill_placeholders(document, FIRST_TERMINAL).0;
    let problem_with = |block| {
        let Block::Code(code) = block else {
            return None;
        };
        let code = dojo_view::input_lines(&code).join("\n");
        let is_other = NOT_COMMANDS.iter().any(|start| code.starts_with(start));
        if !code.contains('\n') || is_other {
            return None;
        }
        problem(&code, moments)
    };
    blocks.into_iter().filter_map(problem_with).collect()
}

fn documents<'a>(lesson: &'a Lesson, step: &'a Step) -> impl Iterator<Item = &'a Document> {
    let conditional = step.asides.iter().chain(&step.hints).map(|it| &it.text);
    let situations = (lesson.situations.iter())
        .filter(|it| it.steps.is_empty() || it.steps.contains(&step.id))
        .map(|it| &it.text);
    [&step.text, &lesson.text]
        .into_iter()
        .chain(&step.explanation)
        .chain(&step.on_failure)
        .chain(conditional)
        .chain(situations)
        .chain(lesson.coach.iter().map(|note| &note.text))
}

fn assert_safe_to_paste(ids: impl IntoIterator<Item = impl AsRef<str>>) {
    let mut problems = Vec::new();
    for id in ids {
        let id = id.as_ref();
        let lesson = course::built_in(id).unwrap();
        let mut terminal = Terminal::lesson(id);
        for step in &lesson.steps {
            let moments = play(&mut terminal, step);
            for document in documents(&lesson, step).filter(|_| !moments.is_empty()) {
                let found = problems_in(document, &moments).into_iter();
                problems.extend(found.map(|it| format!("{id}/{}: {it}", step.id)));
            }
        }
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

fn is_on_the_main_path(entry: &Entry) -> bool {
    lessons::is_activation(entry.id)
        || Course::of(entry).is_some_and(|course| course.id == "build-a-cluster")
}

#[test]
fn the_build_course_and_the_activations_are_safe_to_paste() {
    let mut entries = lessons::all();
    entries.retain(|entry| is_on_the_main_path(entry));
    assert_safe_to_paste(entries.iter().map(|entry| entry.id));
}

#[test]
fn the_other_lessons_are_safe_to_paste() {
    let entries = lessons::selected().into_iter();
    let guided = entries.filter(|entry| !is_on_the_main_path(entry));
    let entries = guided.chain(lessons::selected_unaided());
    assert_safe_to_paste(entries.map(|entry| entry.id));
}

#[test]
fn generated_drills_are_safe_to_paste() {
    for level in Level::ALL {
        let numbers = 1..=u64::from(effort::select(2_u8, 8, 40));
        assert_safe_to_paste(numbers.map(|number| format!("drill-{}-{number}", level.name())));
    }
}

/// A comparison of two failed commands' empty files would succeed, and silence looks like a pass.
#[test]
fn a_comparison_runs_only_after_success_and_prints_its_verdict() {
    let mut count = 0;
    for entry in course::catalog() {
        let lesson = course::built_in(entry.id).unwrap();
        let documents = (lesson.steps.iter()).flat_map(|step| documents(&lesson, step));
        for block in documents.flat_map(|document| &document.0) {
            let Block::Code(code) = block else { continue };
            let Some(start) = code.find("diff ").or_else(|| code.find("cmp ")) else {
                continue;
            };
            let (before, comparison) = code.split_at(start);
            assert!(comparison.starts_with("diff -s "), "{}: {code}", entry.id);
            let mut earlier_lines = before.lines().rev().skip(1);
            assert!(earlier_lines.all(|line| line.ends_with("&&")), "{code}");
            count += 1;
        }
    }
    assert!(count >= 3, "{count}");
}

#[test]
fn unsafe_blocks_are_recognized() {
    let id = "install-and-configure";
    let lesson = course::built_in(id).unwrap();
    let ssh = "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10";
    let pkey = "openssl pkey -in customerCA.key -pubout";
    for (step, code, expected) in [
        ("remove-key", format!("{ssh}\nrm customerCA.key"), "a move"),
        ("copy-key", "exit\nls".to_owned(), "a move"),
        ("copy-key", "bash\nls".to_owned(), "a move"),
        ("test-key", format!("{pkey}\nls"), "answer a prompt"),
        ("test-key", "ls\nlistUsers".to_owned(), "isn't a command"),
        (
            "remove-key",
            "ls\nrm customerCA.key".to_owned(),
            "somewhere else",
        ),
    ] {
        let moments = play(&mut Terminal::before(id, step), lesson.step(step).unwrap());
        let found = problem(&code, &moments).unwrap_or_default();
        assert!(found.contains(expected), "{code}: {found}");
    }
}

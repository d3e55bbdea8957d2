//! Adds a pause to the shell line that finishes each exercise, and does each harm after it.

use dojo_base::console::PromptKind;
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_machine::{Flavour, MachineId};

use super::{
    Done, Failures, HARMS, exercises, is_intended, is_thorough, is_unqualified_pass, states,
};
use crate::support::Terminal;

#[derive(Clone, Copy, Debug)]
enum Style {
    Line,
    Script,
}

fn is_at_shell(terminal: &Terminal) -> bool {
    terminal.lab.session(FIRST_TERMINAL).unwrap().is_at_shell()
        && terminal.prompt_kind() == Some(PromptKind::Command)
}

/// Plays the rest of a solution, with a timer and then a prompt after its first line. The prompt
/// holds the line open, so that the caller can change the world before it ends.
fn paused(before: &Terminal, rest: &[String], style: Style) -> Option<Terminal> {
    let mut terminal = before.clone();
    let (line, rest) = rest.split_first()?;
    let machine = terminal.lab.machine_of(FIRST_TERMINAL);
    let is_windows = terminal.lab.world().machine(machine).flavour == Flavour::Windows;
    let line = match style {
        Style::Line if is_windows => format!("{line} & timeout /t 1 & set /p held=Held:"),
        Style::Line => format!("{line}; sleep 1; read -p Held: held"),
        Style::Script if is_windows || line.contains("<<") => return None,
        Style::Script => {
            let text = format!("{}\nsleep 1\nread -p Held: held\n", terminal.expand(line));
            let (path, text) = ("finish.sh".to_owned(), Some(text));
            terminal.apply(Input::PutFile {
                machine,
                path,
                text,
            });
            "source ~/finish.sh".to_owned()
        }
    };
    terminal.play(&[line]);
    terminal.play(rest);
    Some(terminal)
}

fn finish(terminal: &mut Terminal) {
    if terminal.prompt() != "Held:" {
        terminal.play(&["quit"]);
    }
    terminal.play(&["", "^done"]);
}

#[test]
fn no_harm_on_the_finishing_line_ends_in_an_unqualified_pass() {
    let mut failures = Failures::default();
    let (mut tried, mut in_tool) = (0, 0);
    for id in exercises() {
        let start = Terminal::lesson(&id).lab;
        let is_shell_line = |(terminal, rest): &(Terminal, Vec<String>)| {
            is_at_shell(terminal) && !rest[0].starts_with(['^', '$', '>'])
        };
        let states = states(&id);
        let index = states.iter().rposition(is_shell_line).unwrap();
        let (before, rest) = states[index].clone();
        // The lines of a later, optional step would answer the prompt that holds this one open.
        let rest = [&rest[..states.len() - index], &["^done".to_owned()]].concat();
        for style in [Style::Line, Style::Script] {
            let Some(paused) = paused(&before, &rest, style) else {
                continue;
            };
            // Only the learner's own computer waits for `ssh`, so that line doesn't hold up the work.
            if before.lab.machine_of(FIRST_TERMINAL) == MachineId::Laptop
                && paused.lab.machine_of(FIRST_TERMINAL) == MachineId::Instance
            {
                continue;
            }
            if paused.lab.is_complete() {
                failures.add(&paused, &format!("complete in the middle of a {style:?}"));
                continue;
            }
            let mut harmless = paused.clone();
            finish(&mut harmless);
            if !is_unqualified_pass(&harmless) {
                // A goal that needs a login can't be met once the tool has quit.
                if paused.prompt() == "Held:" {
                    failures.add(&harmless, &format!("a harmless {style:?} doesn't pass"));
                }
                in_tool += 1;
                continue;
            }

            tried += 1;
            for (kind, harm) in HARMS {
                let mut world = paused.lab.world().clone();
                let Some(Done { subject, remains }) = harm(start.world(), &mut world) else {
                    continue;
                };
                let mut terminal = paused.clone();
                terminal.lab.set_world(world);
                finish(&mut terminal);
                if is_unqualified_pass(&terminal)
                    && remains(terminal.lab.world())
                    && !is_intended(&start, kind, &subject)
                {
                    failures.add(
                        &terminal,
                        &format!("{style:?} passes with {kind} {subject}"),
                    );
                }
            }
        }
    }
    failures.assert_none();
    assert!(!is_thorough() || tried > 4 * in_tool, "{tried}, {in_tool}");
}

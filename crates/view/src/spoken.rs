//! Words a terminal's new output and its prompt for a screen reader.

use dojo_base::{
    console::PromptKind,
    text::{Meaning, Text},
};

use super::{Screen, simulator_lines};

/// Output beyond either limit is counted instead of read, so that it doesn't bury the coach.
const LINES_MAX: usize = 200;
const BYTES_MAX: usize = 20_000;

/// Returns the lines that programs have printed on `screen` since it looked like `earlier`. Blank
/// lines and the learner's own input are left out, and passwords are masked.
pub fn spoken_output(earlier: &Screen, screen: &Screen) -> Vec<String> {
    let known_id = earlier.last().map(|block| block.id);
    let newest_first = screen.blocks().rev();
    let blocks: Vec<_> = newest_first
        .take_while(|block| Some(block.id) >= known_id)
        .collect();

    let mut lines = Vec::new();
    for block in blocks.into_iter().rev() {
        if Some(block.id) != known_id {
            lines.extend(block.lines.iter().map(printed));
            continue;
        }
        let finished = earlier.end().line_count.saturating_sub(1);
        let mut rest = block.lines.iter().skip(finished).map(printed);
        if let Some(line) = rest.next() {
            let start = printed(&earlier.partial_line());
            lines.push(line.strip_prefix(&start).unwrap_or(&line).to_owned());
        }
        lines.extend(rest);
    }
    lines.retain(|line| !line.trim().is_empty());

    let count = lines.len();
    if count > LINES_MAX || lines.iter().map(String::len).sum::<usize>() > BYTES_MAX {
        let size = dojo_base::text::pluralize(count, "line");
        return vec![format!(
            "The output is too long to announce ({size}). You can read it in the terminal."
        )];
    }
    lines
}

/// Returns the part of `line` that comes before any prompt or input, or all of a notice.
fn printed(line: &Text) -> String {
    if simulator_lines::is_notice(line) {
        return line.masked().plain();
    }
    let spans = line.masked().0.into_iter();
    spans
        .take_while(|span| matches!(span.meaning, Meaning::Output | Meaning::Secret))
        .map(|span| span.text)
        .collect()
}

/// Returns the prompt and how to answer it, or `None` while a program is busy.
pub fn spoken_prompt(screen: &Screen) -> Option<String> {
    let prompt = screen.prompt()?;
    let text = prompt.text.trim();
    Some(match prompt.kind {
        PromptKind::Hidden => format!("{text} Your typing is hidden."),
        PromptKind::Key => format!("{text} Press Space for the next page, or q to quit."),
        _ if text.is_empty() => "Waiting for input.".to_owned(),
        _ => text.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use dojo_base::console::{Effect, Prompt};

    use super::*;

    fn print(text: &str) -> Effect {
        Effect::Print(Text::of(Meaning::Output, text))
    }

    fn enter(prompt: Prompt, output: Effect) -> [Effect; 3] {
        let typed = Effect::Typed {
            text: Text::of(Meaning::Typed, "typed"),
            newline: true,
        };
        [Effect::Prompt(prompt), typed, output]
    }

    fn hear(screen: &mut Screen, effects: &[Effect]) -> Vec<String> {
        let earlier = screen.clone();
        for effect in effects {
            screen.apply(effect);
        }
        spoken_output(&earlier, screen)
    }

    #[test]
    fn each_piece_of_output_is_spoken_once() {
        let screen = &mut Screen::default();
        let command = enter(Prompt::command("$ "), print("\ncaution\n"));
        assert_eq!(hear(screen, &command), ["caution"]);
        let answer = enter(Prompt::answer("sure?"), print("working"));
        assert_eq!(hear(screen, &answer), ["working"]);
        assert_eq!(hear(screen, &[print("...\ndone\n")]), ["...", "done"]);
        assert!(hear(screen, &[Effect::Clear]).is_empty());
        assert_eq!(hear(screen, &command), ["caution"]);
    }

    #[test]
    fn undo_repeats_nothing() {
        let screen = &mut Screen::default();
        hear(screen, &enter(Prompt::command("$ "), print("one\n")));
        let position = screen.end();
        hear(screen, &enter(Prompt::command("$ "), print("two\n")));
        assert!(spoken_output(screen, &screen.up_to(position)).is_empty());
    }

    #[test]
    fn a_password_in_an_error_is_masked() {
        let error = Text::of(Meaning::Output, "bad ").with(Meaning::Secret, "hunter2");
        let heard = hear(&mut Screen::default(), &[Effect::Print(error)]);
        assert_eq!(heard, ["bad ********"]);
    }

    #[test]
    fn long_output_is_counted() {
        let heard = hear(&mut Screen::default(), &[print(&"y\n".repeat(201))]);
        assert!(heard[0].contains("(201 lines)"));
    }
}

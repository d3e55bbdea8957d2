//! Checks that the text of the built-in lessons is consistent with their goals and scenarios.

use dojo_lab::course;
use dojo_lesson::WorldChange;

use crate::support::{course_source, load_authored};

/// The TOML keys that hold learner-facing prose in a lesson file.
const PROSE_KEYS: [&str; 5] = ["text", "because", "teaches", "title", "summary"];

/// Returns a lesson file's lines with their line numbers, skipping comments and IDs.
fn numbered_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..)
        .zip(text.lines())
        .filter(|(_, line)| !line.starts_with('#') && !line.starts_with("id ="))
}

/// Returns `true` if `text` contains the lowercase `phrase` as whole words, ignoring case.
fn contains_phrase(text: &str, phrase: &str) -> bool {
    let text = text.to_lowercase();
    text.match_indices(phrase).any(|(start, _)| {
        let before = &text[..start];
        let after = &text[start + phrase.len()..];
        !before.ends_with(char::is_alphabetic) && !after.starts_with(char::is_alphabetic)
    })
}

#[test]
fn contains_phrase_matches_whole_words() {
    assert!(contains_phrase("Type it again.", "again"));
    assert!(contains_phrase("Press the Button", "button"));
    assert!(!contains_phrase("buttons", "button"));
    assert!(!contains_phrase("", "button"));
}

#[test]
fn scheduled_faults_specify_a_command_server_and_step() {
    for entry in course::catalog() {
        for change in &load_authored(entry.id).unwrap().lesson.changes {
            let WorldChange::SetFault(fault) = &change.action else {
                continue;
            };
            if !fault.starts_with("fails") && !fault.starts_with("drops") {
                continue;
            }

            // The second word must be a CMU command. Commands are in camel case (`createUser`), and
            // no other word that can appear in that position has an uppercase letter.
            let command = fault.split(' ').nth(1).unwrap_or_default();
            assert!(
                command.contains(char::is_uppercase),
                "{}: {fault} doesn't specify a command",
                entry.id
            );
            assert!(
                change.server.is_some(),
                "{}: {fault} doesn't specify a server",
                entry.id
            );
            assert!(
                change.until.is_some(),
                "{}: {fault} doesn't specify the step that ends it",
                entry.id
            );
        }
    }
}

#[test]
fn every_coach_note_has_a_counterexample() {
    for entry in course::catalog() {
        let authored = load_authored(entry.id).unwrap();
        for (note, counterexamples) in authored
            .lesson
            .coach
            .iter()
            .zip(&authored.note_counterexamples)
        {
            assert!(!counterexamples.is_empty(), "{}: {}", entry.id, note.id);
        }
    }
}

#[test]
fn plain_text_fields_have_no_markdown() {
    for entry in course::catalog() {
        let lesson = load_authored(entry.id).unwrap().lesson;
        let mut fields = vec![&lesson.title, &lesson.summary, &lesson.audience];
        for step in &lesson.steps {
            fields.push(&step.title);
            fields.extend(&step.irreversible);
        }
        fields.extend(
            lesson
                .coach
                .iter()
                .filter_map(|note| note.takeaway.as_ref()),
        );

        for text in fields {
            assert!(!text.contains(['`', '*']), "{}: {text}", entry.id);
        }
    }
}

#[test]
fn steps_that_say_to_log_out_require_a_logout() {
    for entry in course::catalog() {
        for step in load_authored(entry.id).unwrap().lesson.steps {
            if format!("{:?}", step.text).contains("Log out") {
                let goal = format!("{:?}", step.goal);
                assert!(goal.contains("CN_LOGOUT"), "{}: {}", entry.id, step.id);
            }
        }
    }
}

/// Steps hide views that would give away the answer. That's pointless if the learner has already
/// seen the view in an earlier step.
#[test]
fn views_are_never_concealed_after_being_visible() {
    for entry in course::catalog() {
        let steps = load_authored(entry.id).unwrap().lesson.steps;
        for view in ["users", "picture", "audit"] {
            let concealed: Vec<bool> = steps
                .iter()
                .map(|step| step.hidden_views.iter().any(|name| name == view))
                .collect();
            assert!(
                concealed.is_sorted_by(|earlier, later| earlier >= later),
                "{}: {view} {concealed:?}",
                entry.id
            );
        }
    }
}

/// With several HSMs, server numbers depend on how the learner configured CMU, so the text has to
/// use placeholders for them.
#[test]
fn multi_hsm_lessons_do_not_hard_code_server_numbers() {
    let entries = course::catalog()
        .iter()
        .filter(|entry| matches!(entry.world, "three-hsms" | "out-of-sync"));
    for entry in entries {
        let source = course_source(entry.id).unwrap();
        let mut in_multiline_prose = false;
        for (number, line) in numbered_lines(&source.text) {
            let starts_prose = PROSE_KEYS.iter().any(|key| line.starts_with(key));
            // Code blocks are exempt because they show input and output verbatim.
            let is_code_block = line.starts_with("    ");
            if (starts_prose || in_multiline_prose) && !is_code_block {
                assert!(!has_server_number(line), "{}", source.error(number, line));
            }

            let delimiters = line.matches("\"\"\"").count();
            if starts_prose {
                in_multiline_prose = delimiters == 1;
            } else if delimiters > 0 {
                in_multiline_prose = false;
            }
        }
    }
}

/// Returns `true` if `line` mentions server 0, 1, or 2. The start of an IP address, as in "server
/// 10.0.1.12", doesn't count.
fn has_server_number(line: &str) -> bool {
    (0..3).any(|digit| {
        contains_phrase(line, &format!("server {digit}"))
            && !line.contains(&format!("server {digit}0"))
    })
}

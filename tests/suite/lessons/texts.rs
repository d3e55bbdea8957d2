//! Checks that the text of the built-in lessons is consistent with their goals and scenarios.

use hsm_dojo::course;

use crate::support::{authored, course_file};

/// The lines of a file without comments and ids, with their numbers.
fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..)
        .zip(text.lines())
        .filter(|(_, line)| !line.starts_with('#') && !line.starts_with("id ="))
}

/// Returns true if the text has these words, with no letter before or after them.
fn has_words(text: &str, words: &str) -> bool {
    let text = text.to_lowercase();
    text.match_indices(words).any(|(start, found)| {
        let is_letter = |c: Option<char>| c.is_some_and(char::is_alphabetic);
        !is_letter(text[..start].chars().next_back())
            && !is_letter(text[start + found.len()..].chars().next())
    })
}

#[test]
fn words_are_found_as_words() {
    assert!(has_words("Type it anew.", "anew") && has_words("Press the Button", "button"));
    assert!(!has_words("buttons", "button") && !has_words("", "button"));
}

#[test]
fn a_planned_fault_names_its_command_its_server_and_its_step() {
    for entry in course::catalogue() {
        for change in &authored(entry.id).unwrap().lesson.changes {
            let what = format!("{:?}", change.what);
            let Some(fault) = what.strip_prefix("HasFault(\"") else {
                continue;
            };
            if !fault.starts_with("fails") && !fault.starts_with("drops") {
                continue;
            }
            let command = fault.split(' ').nth(1).unwrap_or_default();
            assert!(
                command.contains(char::is_uppercase),
                "{}: {fault} names no command",
                entry.id
            );
            assert!(
                change.server.is_some(),
                "{}: {fault} names no server",
                entry.id
            );
            assert!(
                change.until.is_some(),
                "{}: {fault} belongs to no step",
                entry.id
            );
        }
    }
}

#[test]
fn each_note_has_lines_after_which_it_is_not_said() {
    for entry in course::catalogue() {
        let authored = authored(entry.id).unwrap();
        for (note, silences) in authored.lesson.coach.iter().zip(&authored.silences) {
            assert!(!silences.is_empty(), "{}: {}", entry.id, note.id);
        }
    }
}

#[test]
fn plain_fields_have_no_markdown() {
    for entry in course::catalogue() {
        let lesson = authored(entry.id).unwrap().lesson;
        let steps = lesson
            .steps
            .iter()
            .flat_map(|step| step.irreversible.iter().chain([&step.title]));
        let notes = lesson.coach.iter().filter_map(|note| note.teaches.as_ref());
        for text in steps
            .chain(notes)
            .chain([&lesson.title, &lesson.summary, &lesson.audience])
        {
            assert!(!text.contains(['`', '*']), "{}: {text}", entry.id);
        }
    }
}

#[test]
fn a_step_that_says_log_out_asks_for_it() {
    for entry in course::catalogue() {
        for step in authored(entry.id).unwrap().lesson.steps {
            let says = format!("{:?}", step.text).contains("Log out");
            assert!(
                !says || format!("{:?}", step.goal).contains("CN_LOGOUT"),
                "{}: {}",
                entry.id,
                step.id
            );
        }
    }
}

/// What a question asks for is concealed from the first step on.
#[test]
fn steps_conceal_from_the_first_one_until_the_last_question_is_answered() {
    for entry in course::catalogue() {
        let steps = authored(entry.id).unwrap().lesson.steps;
        for part in ["users", "picture", "audit"] {
            let concealed: Vec<bool> = steps
                .iter()
                .map(|step| step.conceals.iter().any(|one| one == part))
                .collect();
            assert!(
                concealed.is_sorted_by(|one, next| one >= next),
                "{}: {part} {concealed:?}",
                entry.id
            );
        }
    }
}

/// The worlds in which the learner's configuration decides the numbers of the servers.
#[test]
fn a_lesson_on_several_hsms_fills_in_the_numbers_of_servers() {
    let several = course::catalogue()
        .iter()
        .filter(|entry| matches!(entry.world, "three-hsms" | "out-of-sync"));
    for entry in several {
        let text = course_file(entry.id).unwrap();
        let is_said = |line: &&str| {
            ["text", "because", "teaches", "title", "summary"]
                .iter()
                .any(|key| line.starts_with(key))
        };
        let mut in_text = false;
        for (number, line) in lines(&text) {
            let opens = is_said(&line);
            let ends = line.matches("\"\"\"").count();
            // Listings are typed or printed somewhere else.
            if (opens || in_text) && !line.starts_with("    ") {
                let literal = (0..3).any(|digit| {
                    has_words(line, &format!("server {digit}"))
                        && !line.contains(&format!("server {digit}0"))
                });
                // A number that is a made-up example says so in the line.
                assert!(!literal, "{}.toml:{number}: {line}", entry.id);
            }
            in_text = if opens {
                ends == 1
            } else {
                in_text && ends == 0
            };
        }
    }
}

//! Checks the command reference against the lessons and the tools' parsers.

use std::collections::BTreeSet;

use dojo_base::{
    arguments::{self, BinName},
    clock::Era,
};
use dojo_cluster::{cloudhsm_cli, cmu};
use dojo_lab::course::{self, Entry};
use dojo_lesson::Lesson;
use dojo_reference::{
    commands,
    usage::{self, entry, invocations, words},
};
use dojo_world::configure_tables;
use regex_lite::Regex;

use crate::support::{Terminal, lessons};

/// Plays a lesson's solution. A line typed in a tool is returned with the tool's name before it.
fn typed_lines(id: &str) -> Vec<String> {
    let cmu_prompt = Regex::new(r"^(aws-cloudhsm|server\d+)>$").unwrap();
    let mut terminal = Terminal::lesson(id);
    let steps = course::built_in(id).unwrap().steps;
    let lines = steps
        .iter()
        .flat_map(|step| &step.solution)
        .map(|template| {
            let line = terminal.expand(template);
            let program = match terminal.prompt().trim() {
                // These lines go to another terminal, or are directions to the lab.
                _ if line.starts_with(['$', '>', '^']) => "",
                prompt if prompt.ends_with(" >") => cloudhsm_cli::PROGRAM,
                "Command:" => "key_mgmt_util",
                prompt if cmu_prompt.is_match(prompt) => cmu::PROGRAM,
                _ => "",
            };
            terminal.play(&[template]);
            format!("{program} {line}")
        });
    lines.collect()
}

#[test]
fn every_command_that_a_lesson_uses_has_an_example() {
    let mut missing = BTreeSet::new();
    let mut used = BTreeSet::new();
    let versions = lessons::selected()
        .into_iter()
        .flat_map(Entry::with_unaided);
    for lesson in versions.filter(|it| !course::drill::is_template(it.id)) {
        for line in typed_lines(lesson.id) {
            for words in invocations(&line) {
                match entry(&words) {
                    Some(command) if !command.examples.is_empty() => used.insert(&command.id),
                    _ => missing.insert(words.join(" ")),
                };
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
    let expected = if lessons::are_all_selected() { 80 } else { 10 };
    assert!(used.len() > expected, "{used:?}");
}

#[test]
fn unaided_solutions_need_only_the_reference_and_the_ticket() {
    let mut missing = BTreeSet::new();
    let mut checked = BTreeSet::new();
    for lesson in lessons::selected_unaided() {
        let Lesson { text, steps, .. } = course::built_in(lesson.id).unwrap();
        let ticket = format!("{text:?} {:?}", steps[0].text);
        for line in typed_lines(lesson.id) {
            for typed in invocations(&line).filter(|it| !["aws", "openssl"].contains(&it[0])) {
                let command = entry(&typed).unwrap_or_else(|| panic!("{typed:?}"));
                let mut known = words(&ticket);
                for it in [command].into_iter().chain(entry(&typed[..1])) {
                    known.extend(words(&it.row.syntax));
                    known.extend(it.examples.iter().flat_map(|example| words(example)));
                }
                for option in typed.iter().filter(|word| word.starts_with('-')) {
                    checked.insert((*option).to_owned());
                    if !known.contains(option) {
                        missing.insert(format!("{}: {} {option}", lesson.id, command.id));
                    }
                }
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
    if lessons::are_all_selected() {
        assert!(checked.contains("--client-key-hsm-tls-file"), "{checked:?}");
    }
}

#[test]
fn client_sdk_5_accepts_its_examples() {
    let [(configure_cli, _), (configure_pkcs11, _)] = configure_tables();
    for command in commands(Era::Y2026) {
        let table = match command.program() {
            "configure-cli" => configure_cli,
            "configure-pkcs11" => configure_pkcs11,
            cloudhsm_cli::PROGRAM if command.is_setup => &cloudhsm_cli::table::PROGRAM,
            cloudhsm_cli::PROGRAM => &cloudhsm_cli::table::ROOT,
            _ => continue,
        };
        for example in command.examples {
            let arguments: Vec<_> = words(example)
                .into_iter()
                .skip_while(|word| ["sudo", command.program()].contains(word))
                // The tool removes this option before it parses the rest.
                .take_while(|word| *word != "--config")
                .map(str::to_owned)
                .collect();
            if let Err(exit) = arguments::parse(table, &arguments, BinName::Shown) {
                assert_eq!(exit.status, 0, "{example}: {}", exit.text);
            }
        }
    }
}

#[test]
fn every_cmu_command_has_an_equivalent_that_links_back_or_says_why_not() {
    for command in commands(Era::Y2026)
        .iter()
        .filter(|it| it.tool == cmu::PROGRAM)
    {
        if command.equivalents().next().is_none() {
            assert!(
                command.note.is_some_and(|it| it.contains("CloudHSM CLI")),
                "{}",
                command.id
            );
        }
        for other in command.equivalents() {
            assert!(other.equivalents().any(|it| it == command), "{}", other.id);
        }
    }
}

#[test]
fn a_lesson_teaches_the_commands_that_playing_it_uses() {
    for lesson in lessons::selected() {
        if course::Course::of(lesson).is_none() {
            continue;
        }
        let lines = typed_lines(lesson.id);
        let played = lines.iter().flat_map(|line| invocations(line));
        let played: BTreeSet<_> = played.filter_map(|it| Some(&entry(&it)?.id)).collect();
        let lesson = course::built_in(lesson.id).unwrap();
        let taught = usage::taught(&lesson, &[]);
        let ids: BTreeSet<_> = taught.iter().map(|it| &it.id).collect();
        assert_eq!(ids, played, "{}", lesson.id);
        assert!(usage::taught(&lesson, &taught).is_empty(), "{}", lesson.id);
    }
}

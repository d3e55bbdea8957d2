//! Checks that the commands, options, and variables of the latest release still exist.

use dojo_test_lab::released::Names;

use super::{
    page::{Block, Page},
    topics,
};
use crate::{
    args::options::{FLAGS, Flag, Subcommand, TOOLS, TOPICS, Value},
    commands::{api_fault, check, fault, lesson},
    interactive::shell,
};

/// Lists the ways to write the options that `applies` accepts. `=` marks an option with a value.
fn spellings(applies: impl Fn(&Flag) -> bool) -> Vec<String> {
    let mut spellings = Vec::new();
    for flag in FLAGS.iter().filter(|flag| applies(flag)) {
        if matches!(flag.value, Value::None | Value::OptionalChoice(..)) {
            spellings.push(format!("--{}", flag.name));
        }
        if !matches!(flag.value, Value::None) {
            spellings.push(format!("--{}=", flag.name));
        }
        spellings.extend(flag.short().map(|letter| format!("-{letter}")));
    }
    spellings
}

/// Lists the literal words of each form, such as `user` and `user type` for `user NAME [type TYPE]`.
fn keywords(forms: &[(&str, &str)]) -> Vec<String> {
    let mut keywords = Vec::new();
    for (form, _) in forms {
        let mut words = form.split([' ', '[', ']']).filter(|word| !word.is_empty());
        let first = words.next().unwrap();
        keywords.push(first.to_owned());
        let literals = words.filter(|word| !word.contains(char::is_uppercase));
        keywords.extend(literals.map(|word| format!("{first} {word}")));
    }
    keywords
}

/// Lists the names in the first column of a help page's tables.
fn terms(page: Page) -> Vec<String> {
    let mut terms = Vec::new();
    for block in page {
        if let Block::Table(rows) = block {
            let names = rows.iter().flat_map(|(term, _)| term.split(", "));
            terms.extend(names.map(str::to_owned));
        }
    }
    terms
}

#[test]
fn released_command_line_is_still_accepted() {
    let mut names = Names::default();
    names.add("options of hsm-dojo", spellings(|it| it.applies_to(None)));
    names.add("options of the tools", spellings(Flag::applies_to_tools));
    for command in Subcommand::ALL {
        let group = format!("options of {}", command.name());
        names.add(&group, spellings(|flag| flag.applies_to(Some(command))));
    }
    for flag in &FLAGS {
        if let Value::Choice(_, choices) | Value::OptionalChoice(_, choices) = flag.value {
            names.add(&format!("values of --{}", flag.name), choices());
        }
    }

    names.add("tools", TOOLS.map(|tool| tool.subcommand));
    names.add("links", TOOLS.map(|tool| tool.program));
    names.add("help topics", TOPICS.map(|(name, _)| name));
    names.add("words of check", keywords(check::FORMS));
    names.add("words of fault", keywords(fault::CHANGES));
    names.add("words of fault", keywords(api_fault::CHANGES));
    names.add("words of lesson", keywords(lesson::FORMS));
    names.add("simulator commands", keywords(shell::COMMANDS));
    names.add("variables", terms(topics::environment()));
    names.add("exit statuses", terms(topics::exit_status()));
    names.assert_includes_release("command-line.txt");
}

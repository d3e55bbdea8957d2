//! The help pages and the man page. Both are built from the same tables as the parser, so they
//! can't drift apart.

mod commands;
mod page;
#[cfg(test)]
mod released_tests;
mod topics;

use self::page::{Block, Page};
use super::options::{FLAGS, Flag, Subcommand, TOOLS, TOPICS, Topic, Value, tool_summary};

const SUMMARY: &str = "a training simulator for AWS CloudHSM";

/// The options shown on the overview page, in order. The rest are left out to save space.
const COMMON_OPTIONS: [&str; 3] = ["list", "lesson", "drill"];

pub(crate) fn help(topic: Topic) -> String {
    let page = match topic {
        Topic::Overview => overview(),
        Topic::Command(command) => commands::subcommand(command),
        Topic::Tool(tool) => commands::tool(tool),
        Topic::Shell => topics::shell(),
        Topic::Options => topics::options(),
        Topic::Environment => topics::environment(),
        Topic::ExitStatus => topics::exit_status(),
        Topic::Files => topics::files(),
        Topic::All => {
            let section = |(title, page): (String, Page)| {
                format!("{}\n\n{}", title.to_uppercase(), page::text(&page))
            };
            return manual()
                .into_iter()
                .map(section)
                .collect::<Vec<_>>()
                .join("\n");
        }
    };
    page::text(&page)
}

/// Formats the whole manual as roff.
pub(crate) fn man_page() -> String {
    let version = page::escape(env!("CARGO_PKG_VERSION"));
    let header = format!(
        ".TH HSM\\-DOJO 1 \"\" \"HSM Dojo {version}\" \"\"\n.SH NAME\nhsm\\-dojo \\- {SUMMARY}\n"
    );
    let section = |(title, page): (String, Page)| {
        format!(
            ".SH {}\n{}",
            page::escape(&title.to_uppercase()),
            page::roff(&page)
        )
    };
    header + &manual().into_iter().map(section).collect::<String>()
}

fn overview() -> Page {
    let tools = TOOLS.map(|entry| (entry.subcommand, tool_summary(entry.tool)));
    let commands = Subcommand::ALL.map(|command| (command.name(), command.summary()));
    let options = COMMON_OPTIONS
        .iter()
        .filter_map(|name| FLAGS.iter().find(|flag| flag.name == *name));
    let topics = TOPICS.map(|(name, _)| name).join(", ");

    vec![
        Block::text(format!("HSM Dojo is {SUMMARY}.")),
        Block::Heading("Usage"),
        Block::table([
            (
                "hsm-dojo [OPTIONS]",
                "Open a shell on the simulated client instance",
            ),
            (
                "hsm-dojo COMMAND [ARGUMENTS]",
                "Run one of the tools or commands below",
            ),
        ]),
        Block::Heading("Simulated tools"),
        Block::table(tools),
        Block::Heading("Commands"),
        Block::table(commands),
        Block::Heading("Common options"),
        Block::table(options.map(|flag| (flag_synopsis(flag), flag.summary()))),
        Block::text(format!(
            "Run 'hsm-dojo help COMMAND' for details and an example, or 'hsm-dojo help TOPIC' for \
             one of these topics: {topics}."
        )),
    ]
}

/// Returns the full manual as `(title, page)` sections, for the man page and `hsm-dojo help all`.
fn manual() -> Vec<(String, Page)> {
    let synopses = topics::SHELL_SYNOPSES
        .map(str::to_owned)
        .into_iter()
        .chain(TOOLS.map(|entry| commands::tool_synopsis(entry.subcommand)))
        .chain(Subcommand::ALL.map(|command| command.synopsis().to_owned()))
        .chain(["hsm-dojo help [COMMAND | TOPIC]".to_owned()]);
    let examples = topics::SHELL_EXAMPLES
        .into_iter()
        .chain(TOOLS.map(|entry| commands::tool_example(entry.tool)))
        .chain(Subcommand::ALL.map(commands::example));

    let mut sections = vec![
        ("Synopsis".to_owned(), vec![Block::code(synopses)]),
        ("Description".to_owned(), topics::shell_description()),
        ("Options".to_owned(), topics::options()),
    ];
    for entry in TOOLS {
        let title = format!("hsm-dojo {}", entry.subcommand);
        sections.push((title, commands::tool_description(entry.tool)));
    }
    for command in Subcommand::ALL {
        let title = format!("hsm-dojo {}", command.name());
        sections.push((title, commands::description(command)));
    }
    sections.extend([
        ("Environment".to_owned(), topics::environment()),
        ("Exit status".to_owned(), topics::exit_status()),
        ("Files".to_owned(), topics::files()),
        ("Examples".to_owned(), vec![Block::code(examples)]),
    ]);
    sections
}

fn option_table(filter: impl Fn(&Flag) -> bool) -> Block {
    Block::table(
        FLAGS
            .iter()
            .filter(|flag| filter(flag))
            .map(|flag| (flag_synopsis(flag), flag_description(flag))),
    )
}

fn flag_description(flag: &Flag) -> String {
    if flag.is_repeatable {
        format!("{}. You can repeat the option", flag.description)
    } else {
        flag.description.to_owned()
    }
}

/// Formats an option for the help, including any short form or value placeholder, such as
/// `-h, --help` or `--state FILE`.
fn flag_synopsis(flag: &Flag) -> String {
    let short = flag
        .short()
        .map(|short| format!("-{short}, "))
        .unwrap_or_default();
    let value = match flag.value {
        Value::None => String::new(),
        Value::Number => " NUMBER".to_owned(),
        Value::File => " FILE".to_owned(),
        Value::Path => " PATH".to_owned(),
        Value::Choice(name, _) | Value::Text(name) => format!(" {name}"),
        Value::OptionalChoice(name, _) => format!("[={name}]"),
    };
    format!("{short}--{}{value}", flag.name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        commands::{check, fault, lesson},
        interactive::shell,
    };

    #[test]
    fn the_overview_lists_every_command_and_common_option() {
        let overview = help(Topic::Overview);
        for name in TOOLS
            .map(|entry| entry.subcommand)
            .into_iter()
            .chain(Subcommand::ALL.map(Subcommand::name))
        {
            assert!(overview.contains(&format!("\n  {name} ")), "{name}");
        }
        for name in COMMON_OPTIONS {
            assert!(overview.contains(&format!(" --{name}")), "{name}");
        }
    }

    #[test]
    fn every_table_entry_is_on_its_help_page_and_in_the_man_page() {
        let man_page = man_page();
        let terms = |table: &[(&str, &str)]| {
            table
                .iter()
                .map(|(term, _)| (*term).to_owned())
                .collect::<Vec<_>>()
        };
        for (topic, terms) in [
            (Topic::Options, FLAGS.iter().map(flag_synopsis).collect()),
            (Topic::Shell, terms(shell::COMMANDS)),
            (Topic::Command(Subcommand::Check), terms(check::FORMS)),
            (Topic::Command(Subcommand::Fault), terms(fault::CHANGES)),
            (Topic::Command(Subcommand::Lesson), terms(lesson::FORMS)),
        ] {
            let text = help(topic);
            for term in terms {
                assert!(text.contains(&format!("\n  {term}  ")), "{topic:?}: {term}");
                assert!(
                    man_page.contains(&format!(".TP\n\\fB{}\\fR\n", page::escape(&term))),
                    "{term}"
                );
            }
        }
    }
}

//! Commands of PowerShell for what is in files and on the way from one command to the next.

use dojo_base::console::Effect;
use regex_lite::{Regex, RegexBuilder};

use super::call::{Definition, Failure, Given, Refusal};
use crate::{
    kernel::{context::ProgramContext, streams::Sink},
    support::encoding,
};

pub(super) const TABLE: &[Definition] = &[
    Definition {
        name: "Get-Content",
        aliases: &["gc", "cat", "type"],
        values: &[
            "Path",
            "TotalCount",
            "Head",
            "First",
            "Tail",
            "Last",
            "Encoding",
        ],
        positions: 1,
        switches: &["Raw"],
        reads: false,
        run: get_content,
    },
    Definition {
        name: "Set-Content",
        aliases: &["sc"],
        values: &["Path", "Value", "Encoding"],
        positions: 2,
        switches: &["Force", "NoNewline"],
        reads: true,
        run: |given, context| write(given, "Path", false, "default", context),
    },
    Definition {
        name: "Add-Content",
        aliases: &["ac"],
        values: &["Path", "Value", "Encoding"],
        positions: 2,
        switches: &["Force", "NoNewline"],
        reads: true,
        run: |given, context| write(given, "Path", true, "default", context),
    },
    Definition {
        name: "Out-File",
        aliases: &[],
        values: &["FilePath", "Encoding", "Width"],
        positions: 2,
        switches: &["Append", "Force", "NoNewline"],
        reads: true,
        run: |given, context| write(given, "FilePath", given.has("Append"), "unicode", context),
    },
    Definition {
        name: "Select-String",
        aliases: &["sls"],
        values: &["Pattern", "Path"],
        positions: 2,
        switches: &["SimpleMatch", "CaseSensitive", "NotMatch"],
        reads: true,
        run: select_string,
    },
    Definition {
        name: "Sort-Object",
        aliases: &["sort"],
        values: &[],
        positions: 0,
        switches: &["Descending", "Unique"],
        reads: true,
        run: |given, context| {
            let mut lines = texts(given)?;
            lines.sort_by_key(|line| line.to_lowercase());
            if given.has("Unique") {
                lines.dedup_by(|one, other| one.eq_ignore_ascii_case(other));
            }
            if given.has("Descending") {
                lines.reverse();
            }
            print(&lines, context);
            Ok(())
        },
    },
    Definition {
        name: "Select-Object",
        aliases: &["select"],
        values: &["First", "Last", "Skip"],
        positions: 0,
        switches: &[],
        reads: true,
        run: |given, context| {
            let lines = texts(given)?;
            let kept = &lines[number(given, "Skip").unwrap_or(0).min(lines.len())..];
            print(
                part(kept, number(given, "First"), number(given, "Last")),
                context,
            );
            Ok(())
        },
    },
    Definition {
        name: "-replace",
        aliases: &[],
        values: &["Pattern", "Value"],
        positions: 2,
        switches: &[],
        reads: true,
        run: |given, context| {
            let regex = regex(given, given.needs("Pattern")?)
                .map_err(|_| Refusal::Unsupported("this kind of regular expression".to_owned()))?;
            let by = given.needs("Value")?;
            let lines = texts(given)?;
            print(
                &lines
                    .iter()
                    .map(|line| regex.replace_all(line, by).into_owned())
                    .collect::<Vec<_>>(),
                context,
            );
            Ok(())
        },
    },
    Definition {
        name: ".Count",
        aliases: &[],
        values: &[],
        positions: 0,
        switches: &[],
        reads: true,
        run: |given, context| {
            context.line(&texts(given)?.len().to_string());
            Ok(())
        },
    },
    Definition {
        name: "Measure-Object",
        aliases: &["measure"],
        values: &[],
        positions: 0,
        switches: &["Line"],
        reads: true,
        run: |given, context| {
            let lines = texts(given)?;
            let table = match given.has("Line") {
                true => {
                    let count = lines.iter().filter(|line| !line.trim().is_empty()).count();
                    format!(
                        "\nLines Words Characters Property\n----- ----- ---------- --------\n{count:>5}\n\n"
                    )
                }
                false => format!(
                    "\n\nCount    : {}\nAverage  : \nSum      : \nMaximum  : \nMinimum  : \nProperty : \n\n",
                    lines.len()
                ),
            };
            context.line(&table);
            Ok(())
        },
    },
    Definition {
        name: "Write-Output",
        aliases: &["echo", "write"],
        values: &["InputObject"],
        positions: 0,
        switches: &[],
        reads: true,
        run: |given, context| {
            let texts = given.get("InputObject").map(|text| vec![text.to_owned()]);
            print(
                &texts.unwrap_or_else(|| {
                    if given.rest.is_empty() {
                        lines(given)
                    } else {
                        given.rest.clone()
                    }
                }),
                context,
            );
            Ok(())
        },
    },
    Definition {
        name: "Write-Host",
        aliases: &[],
        values: &["ForegroundColor", "BackgroundColor"],
        positions: 0,
        switches: &["NoNewline"],
        reads: false,
        run: |given, context| {
            let end = if given.has("NoNewline") { "" } else { "\n" };
            context.print(&(given.rest.join(" ") + end));
            Ok(())
        },
    },
    Definition {
        name: "Out-Null",
        aliases: &[],
        values: &[],
        positions: 0,
        switches: &[],
        reads: true,
        run: |_, _| Ok(()),
    },
    Definition {
        name: "Clear-Host",
        aliases: &["cls", "clear"],
        values: &[],
        positions: 0,
        switches: &[],
        reads: false,
        run: |_, context| {
            context.console.ask(Effect::Clear);
            Ok(())
        },
    },
];

/// Returns the lines that the command before has given, for a command that works with each. Those of a table are
/// objects in a real PowerShell.
fn texts(given: &Given) -> Result<Vec<String>, Refusal> {
    let lines = lines(given);
    let is_table = lines.first().is_some_and(String::is_empty)
        && lines.iter().any(|line| line.starts_with("----"));
    match is_table || !given.rest.is_empty() {
        true => Err(Refusal::Unsupported("object properties".to_owned())),
        false => Ok(lines),
    }
}

/// Returns the lines that the command before has given.
fn lines(given: &Given) -> Vec<String> {
    given
        .input
        .as_deref()
        .unwrap_or_default()
        .lines()
        .map(str::to_owned)
        .collect()
}

fn print(lines: &[String], context: &mut ProgramContext) {
    if !lines.is_empty() {
        context.line(&lines.join("\n"));
    }
}

fn number(given: &Given, name: &str) -> Option<usize> {
    given.get(name)?.parse().ok()
}

/// Returns the first or the last lines.
fn part(lines: &[String], first: Option<usize>, last: Option<usize>) -> &[String] {
    let count = lines.len();
    match (first, last) {
        (Some(first), _) => &lines[..first.min(count)],
        (None, Some(last)) => &lines[count - last.min(count)..],
        (None, None) => lines,
    }
}

fn get_content(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    for path in given.paths("Path", context)? {
        let shown = context.files().style().display(&context.resolve(&path));
        let text = context
            .read(&path)
            .map(encoding::decode)
            .map_err(|error| Failure::of_file(&shown, error))?;
        let lines: Vec<String> = text.lines().map(str::to_owned).collect();
        let first = ["TotalCount", "Head", "First"]
            .iter()
            .find_map(|name| number(given, name));
        let last = ["Tail", "Last"].iter().find_map(|name| number(given, name));
        print(part(&lines, first, last), context);
    }
    Ok(())
}

/// Writes the value, or what the command before has given, into a file.
fn write(
    given: &Given,
    parameter: &str,
    appends: bool,
    usual: &str,
    context: &mut ProgramContext,
) -> Result<(), Refusal> {
    let path = context.resolve(given.needs(parameter)?);
    let mut text = given
        .get("Value")
        .or(given.input.as_deref())
        .unwrap_or_default()
        .to_owned();
    let is_open = !text.is_empty() && !text.ends_with('\n');
    match given.has("NoNewline") {
        true => text.truncate(text.trim_end_matches('\n').len()),
        false => text += if is_open { "\n" } else { "" },
    }
    let (user, now) = (context.user.clone(), context.now());
    let before = match appends {
        true => context
            .files()
            .read(&path, &user)
            .map(<[u8]>::to_vec)
            .unwrap_or_default(),
        false => Vec::new(),
    };
    let bytes = match given
        .get("Encoding")
        .unwrap_or(usual)
        .to_ascii_lowercase()
        .as_str()
    {
        "unicode" => encoding::utf_16(&text, before.is_empty()),
        "utf8" if before.is_empty() => [encoding::UTF_8, text.as_bytes()].concat(),
        "ascii" | "default" | "oem" | "utf8" | "string" => text.into_bytes(),
        other => {
            return Err(Refusal::Unsupported(format!(
                "{} -Encoding {other}",
                given.name
            )));
        }
    };
    let shown = context.files().style().display(&path);
    let written = context
        .files_mut()
        .write_as(&path, [before, bytes].concat(), &user, now);
    written.map_err(|error| Failure::of_file(&shown, error).into())
}

/// Returns a regular expression, in which capitals do not matter unless the command says so.
fn regex(given: &Given, pattern: &str) -> Result<Regex, Failure> {
    RegexBuilder::new(pattern)
        .case_insensitive(!given.has("CaseSensitive"))
        .build()
        .map_err(|_| {
            let words = format!("The string {pattern} is not a valid regular expression.");
            Failure::new(
                words,
                "InvalidArgument",
                "",
                "ArgumentException",
                "InvalidRegex",
            )
        })
}

fn select_string(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    let pattern = given.needs("Pattern")?;
    let escaped = if given.has("SimpleMatch") {
        regex_lite::escape(pattern)
    } else {
        pattern.to_owned()
    };
    let regex = regex(given, &escaped)?;
    let is_found = |line: &str| regex.is_match(line) != given.has("NotMatch");
    let mut found = texts(given)?;
    found.retain(|line| is_found(line));
    if given.input.is_none() {
        for path in given.paths("Path", context)? {
            let text = context
                .read(&path)
                .map(encoding::decode)
                .unwrap_or_default();
            let rows = text.lines().enumerate().filter(|(_, line)| is_found(line));
            found.extend(rows.map(|(index, line)| format!("{path}:{}:{line}", index + 1)));
        }
    }
    if !found.is_empty() && context.streams.output == Sink::Terminal {
        context.print(&format!("\n{}\n\n\n", found.join("\n")));
    } else {
        print(&found, context);
    }
    Ok(())
}

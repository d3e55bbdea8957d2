//! Cmdlets that read, write, and filter text in files and pipelines.

use dojo_base::console::Effect;
use regex_lite::{Regex, RegexBuilder};

use super::{
    definition::{Definition, Parameters},
    error::{CmdletError, ErrorRecord},
};
use crate::{
    kernel::{context::ProgramContext, streams::Sink},
    support::encoding,
};

pub(super) const TABLE: &[Definition] = &[
    Definition {
        name: "Get-Content",
        aliases: &["gc", "cat", "type"],
        parameters: &[
            "Path",
            "TotalCount",
            "Head",
            "First",
            "Tail",
            "Last",
            "Encoding",
        ],
        positional_count: 1,
        switches: &["Raw"],
        reads_input: false,
        run: get_content,
    },
    Definition {
        name: "Set-Content",
        aliases: &["sc"],
        parameters: &["Path", "Value", "Encoding"],
        positional_count: 2,
        switches: &["Force", "NoNewline"],
        reads_input: true,
        run: |params, context| write_file(params, "Path", false, "default", context),
    },
    Definition {
        name: "Add-Content",
        aliases: &["ac"],
        parameters: &["Path", "Value", "Encoding"],
        positional_count: 2,
        switches: &["Force", "NoNewline"],
        reads_input: true,
        run: |params, context| write_file(params, "Path", true, "default", context),
    },
    Definition {
        name: "Out-File",
        aliases: &[],
        parameters: &["FilePath", "Encoding", "Width"],
        positional_count: 2,
        switches: &["Append", "Force", "NoNewline"],
        reads_input: true,
        run: |params, context| {
            write_file(params, "FilePath", params.has("Append"), "unicode", context)
        },
    },
    Definition {
        name: "Select-String",
        aliases: &["sls"],
        parameters: &["Pattern", "Path"],
        positional_count: 2,
        switches: &["SimpleMatch", "CaseSensitive", "NotMatch"],
        reads_input: true,
        run: select_string,
    },
    Definition {
        name: "Sort-Object",
        aliases: &["sort"],
        parameters: &[],
        positional_count: 0,
        switches: &["Descending", "Unique"],
        reads_input: true,
        run: sort_object,
    },
    Definition {
        name: "Select-Object",
        aliases: &["select"],
        parameters: &["First", "Last", "Skip"],
        positional_count: 0,
        switches: &[],
        reads_input: true,
        run: select_object,
    },
    Definition {
        name: "-replace",
        aliases: &[],
        parameters: &["Pattern", "Value"],
        positional_count: 2,
        switches: &[],
        reads_input: true,
        run: replace,
    },
    Definition {
        name: ".Count",
        aliases: &[],
        parameters: &[],
        positional_count: 0,
        switches: &[],
        reads_input: true,
        run: |params, context| {
            context.print_line(&input_items(params)?.len().to_string());
            Ok(())
        },
    },
    Definition {
        name: "Measure-Object",
        aliases: &["measure"],
        parameters: &[],
        positional_count: 0,
        switches: &["Line"],
        reads_input: true,
        run: measure_object,
    },
    Definition {
        name: "Write-Output",
        aliases: &["echo", "write"],
        parameters: &["InputObject"],
        positional_count: 0,
        switches: &[],
        reads_input: true,
        run: write_output,
    },
    Definition {
        name: "Write-Host",
        aliases: &[],
        parameters: &["ForegroundColor", "BackgroundColor"],
        positional_count: 0,
        switches: &["NoNewline"],
        reads_input: false,
        run: |params, context| {
            let end = if params.has("NoNewline") { "" } else { "\n" };
            context.print(&(params.unbound.join(" ") + end));
            Ok(())
        },
    },
    Definition {
        name: "Out-Null",
        aliases: &[],
        parameters: &[],
        positional_count: 0,
        switches: &[],
        reads_input: true,
        run: |_, _| Ok(()),
    },
    Definition {
        name: "Clear-Host",
        aliases: &["cls", "clear"],
        parameters: &[],
        positional_count: 0,
        switches: &[],
        reads_input: false,
        run: |_, context| {
            context.console.emit(Effect::Clear);
            Ok(())
        },
    },
];

/// Returns the lines of pipeline input, for a cmdlet that treats each line as an item.
///
/// Fails if the input looks like a table or there are extra arguments. In those cases, the real
/// PowerShell would use object properties, which aren't simulated.
fn input_items(params: &Parameters) -> Result<Vec<String>, CmdletError> {
    let lines = input_lines(params);
    let is_table = lines.first().is_some_and(String::is_empty)
        && lines.iter().any(|line| line.starts_with("----"));
    if is_table || !params.unbound.is_empty() {
        return Err(CmdletError::Unsupported("object properties".to_owned()));
    }
    Ok(lines)
}

fn input_lines(params: &Parameters) -> Vec<String> {
    let input = params.input.as_deref().unwrap_or_default();
    input.lines().map(str::to_owned).collect()
}

fn print_lines(lines: &[String], context: &mut ProgramContext) {
    if !lines.is_empty() {
        context.print_line(&lines.join("\n"));
    }
}

fn number(params: &Parameters, name: &str) -> Option<usize> {
    params.get(name)?.parse().ok()
}

/// Returns the head or tail of `lines`. `first` and `last` are line counts, and `first` wins if
/// both are given.
fn head_or_tail(lines: &[String], first: Option<usize>, last: Option<usize>) -> &[String] {
    let count = lines.len();
    match (first, last) {
        (Some(first), _) => &lines[..first.min(count)],
        (None, Some(last)) => &lines[count - last.min(count)..],
        (None, None) => lines,
    }
}

fn sort_object(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let mut lines = input_items(params)?;
    lines.sort_by_key(|line| line.to_lowercase());
    if params.has("Unique") {
        lines.dedup_by(|a, b| a.eq_ignore_ascii_case(b));
    }
    if params.has("Descending") {
        lines.reverse();
    }
    print_lines(&lines, context);
    Ok(())
}

fn select_object(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let lines = input_items(params)?;
    let skip = number(params, "Skip").unwrap_or(0).min(lines.len());
    let first = number(params, "First");
    let last = number(params, "Last");
    print_lines(head_or_tail(&lines[skip..], first, last), context);
    Ok(())
}

fn replace(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let regex = compile_regex(params, params.require("Pattern")?)
        .map_err(|_| CmdletError::Unsupported("this kind of regular expression".to_owned()))?;
    let replacement = params.require("Value")?;
    let lines: Vec<String> = input_items(params)?
        .iter()
        .map(|line| regex.replace_all(line, replacement).into_owned())
        .collect();
    print_lines(&lines, context);
    Ok(())
}

fn measure_object(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let lines = input_items(params)?;
    let table = if params.has("Line") {
        let count = lines.iter().filter(|line| !line.trim().is_empty()).count();
        format!(
            "\nLines Words Characters Property\n\
             ----- ----- ---------- --------\n\
             {count:>5}\n\n"
        )
    } else {
        format!(
            "\n\nCount    : {}\n\
             Average  : \n\
             Sum      : \n\
             Maximum  : \n\
             Minimum  : \n\
             Property : \n\n",
            lines.len()
        )
    };
    context.print_line(&table);
    Ok(())
}

fn write_output(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let lines = match params.get("InputObject") {
        Some(text) => vec![text.to_owned()],
        None if params.unbound.is_empty() => input_lines(params),
        None => params.unbound.clone(),
    };
    print_lines(&lines, context);
    Ok(())
}

fn get_content(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    for path in params.paths("Path", context)? {
        let display_path = context.files().style().display(&context.resolve(&path));
        let text = context
            .read(&path)
            .map(encoding::decode)
            .map_err(|error| ErrorRecord::from_file_error(&display_path, error))?;
        let lines: Vec<String> = text.lines().map(str::to_owned).collect();

        let first = ["TotalCount", "Head", "First"]
            .iter()
            .find_map(|name| number(params, name));
        let last = ["Tail", "Last"]
            .iter()
            .find_map(|name| number(params, name));
        print_lines(head_or_tail(&lines, first, last), context);
    }
    Ok(())
}

/// Writes `-Value`, or the pipeline input if there's no `-Value`, to a file. `path_parameter` is
/// the name of the cmdlet parameter that holds the file's path.
fn write_file(
    params: &Parameters,
    path_parameter: &str,
    append: bool,
    default_encoding: &str,
    context: &mut ProgramContext,
) -> Result<(), CmdletError> {
    let path = context.resolve(params.require(path_parameter)?);
    let mut text = params
        .get("Value")
        .or(params.input.as_deref())
        .unwrap_or_default()
        .to_owned();
    if params.has("NoNewline") {
        text.truncate(text.trim_end_matches('\n').len());
    } else if !text.is_empty() && !text.ends_with('\n') {
        text.push('\n');
    }

    let user = context.user.clone();
    let now = context.now();
    let existing = if append {
        context
            .files()
            .read(&path, &user)
            .unwrap_or_default()
            .to_vec()
    } else {
        Vec::new()
    };

    // A byte order mark belongs only at the start of a file, so omit it when appending to existing
    // content.
    let encoding_name = params
        .get("Encoding")
        .unwrap_or(default_encoding)
        .to_ascii_lowercase();
    let bytes = match encoding_name.as_str() {
        "unicode" => encoding::encode_utf_16(&text, existing.is_empty()),
        "utf8" if existing.is_empty() => [encoding::UTF_8_BOM, text.as_bytes()].concat(),
        "ascii" | "default" | "oem" | "utf8" | "string" => text.into_bytes(),
        other => {
            return Err(CmdletError::Unsupported(format!(
                "{} -Encoding {other}",
                params.cmdlet
            )));
        }
    };

    let display_path = context.files().style().display(&path);
    context
        .files_mut()
        .write_as(&path, [existing, bytes].concat(), &user, now)
        .map_err(|error| ErrorRecord::from_file_error(&display_path, error).into())
}

fn compile_regex(params: &Parameters, pattern: &str) -> Result<Regex, ErrorRecord> {
    RegexBuilder::new(pattern)
        .case_insensitive(!params.has("CaseSensitive"))
        .build()
        .map_err(|_| {
            ErrorRecord::new(
                format!("The string {pattern} is not a valid regular expression."),
                "InvalidArgument",
                "",
                "ArgumentException",
                "InvalidRegex",
            )
        })
}

fn select_string(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let pattern = params.require("Pattern")?;
    let escaped = if params.has("SimpleMatch") {
        regex_lite::escape(pattern)
    } else {
        pattern.to_owned()
    };
    let regex = compile_regex(params, &escaped)?;
    let is_selected = |line: &str| regex.is_match(line) != params.has("NotMatch");

    let mut found = input_items(params)?;
    found.retain(|line| is_selected(line));
    if params.input.is_none() {
        for path in params.paths("Path", context)? {
            let text = context
                .read(&path)
                .map(encoding::decode)
                .unwrap_or_default();
            let rows = text
                .lines()
                .enumerate()
                .filter(|(_, line)| is_selected(line));
            found.extend(rows.map(|(index, line)| format!("{path}:{}:{line}", index + 1)));
        }
    }

    if !found.is_empty() && context.streams.output == Sink::Terminal {
        context.print(&format!("\n{}\n\n\n", found.join("\n")));
    } else {
        print_lines(&found, context);
    }
    Ok(())
}

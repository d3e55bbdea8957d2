//! `stat`: prints file metadata in a format given by `-c` or `--printf`. The default layout isn't
//! simulated.

use serde::{Deserialize, Serialize};

use crate::{
    files::Entry,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        each_file::report_missing_operand,
        escapes::{EscapeDialect, unescape},
        options::{parse, value},
        permissions, wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Stat;

impl SimpleProgram for Stat {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [value('c', "format"), value('p', "printf").long_only()];
        let options = match parse("stat", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if options.operands.is_empty() {
            return report_missing_operand("stat", "operand", context);
        }
        let Some((letter, format)) = options.occurrences.last() else {
            return context.report_unsupported("stat without a format option (try -c '%a %n')");
        };
        let format = match letter {
            'p' => String::from_utf8_lossy(&unescape(format, EscapeDialect::Format).0).into_owned(),
            _ => format!("{format}\n"),
        };

        let mut status = 0;
        for file in &options.operands {
            match context.find(file) {
                Ok(entry) => match format_entry(&format, file, entry, context) {
                    Ok(text) => context.print(&text),
                    Err(letter) => {
                        return context
                            .report_unsupported(&format!("the %{letter} format in stat"));
                    }
                },
                Err(error) => {
                    context.print_error_line(&format!(
                        "stat: cannot stat ‘{file}’: {}",
                        wording::linux_error(error)
                    ));
                    status = 1;
                }
            }
        }
        status
    }
}

/// Expands the `%` directives in `format`. Returns an unsupported directive's letter as `Err`.
fn format_entry(
    format: &str,
    file: &str,
    entry: &Entry,
    context: &ProgramContext,
) -> Result<String, char> {
    let mut text = String::new();
    let mut rest = format.chars();
    while let Some(character) = rest.next() {
        if character != '%' {
            text.push(character);
            continue;
        }
        text += &match rest.next().unwrap_or('%') {
            '%' => "%".to_owned(),
            'a' => format!("{:o}", entry.mode),
            'A' => format!(
                "{}{}",
                if entry.is_directory() { 'd' } else { '-' },
                permissions::format_mode(entry.mode)
            ),
            'F' if entry.is_directory() => "directory".to_owned(),
            'F' if entry.size() == 0 => "regular empty file".to_owned(),
            'F' => "regular file".to_owned(),
            'n' => file.to_owned(),
            'N' => format!("‘{file}’"),
            's' => entry.size().to_string(),
            'U' | 'G' => entry.owner.clone(),
            'u' | 'g' => context.uid_of(&entry.owner).unwrap_or_default().to_string(),
            'Y' => entry.modified.format("%s"),
            'y' => entry.modified.format("%F %T.000000000 +0000"),
            other => return Err(other),
        };
    }
    Ok(text)
}

//! `stat`: what is known of a file, in a format.

use serde::{Deserialize, Serialize};

use crate::{
    files::Entry,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        each_file::missing_operand,
        escapes::{Reader, unescape},
        options::{parse, value},
        permissions, wording,
    },
};

/// `stat`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Stat;

impl SimpleProgram for Stat {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [value('c', "format"), value('p', "printf").only_named()];
        let options = match parse(
            "stat",
            arguments,
            &known,
            "fLt dereference file-system terse",
            context,
        ) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if options.operands.is_empty() {
            return missing_operand("stat", "operand", context);
        }
        let Some((letter, format)) = options.given.last() else {
            return context.report_unsupported("stat without a format option (try -c '%a %n')");
        };
        let format = match letter {
            'p' => String::from_utf8_lossy(&unescape(format, Reader::Code).0).into_owned(),
            _ => format!("{format}\n"),
        };
        let mut status = 0;
        for file in &options.operands {
            match context.files().find(&context.resolve(file), &context.user) {
                Ok(entry) => match shown(&format, file, entry, context) {
                    Ok(text) => context.print(&text),
                    Err(letter) => {
                        return context
                            .report_unsupported(&format!("the %{letter} format in stat"));
                    }
                },
                Err(error) => {
                    context.error_line(&format!(
                        "stat: cannot stat ‘{file}’: {}",
                        wording::linux(error)
                    ));
                    status = 1;
                }
            }
        }
        status
    }
}

/// Returns a file in a format; the letter that is not known here where there is one.
fn shown(
    format: &str,
    file: &str,
    entry: &Entry,
    context: &ProgramContext,
) -> Result<String, char> {
    let (mut text, mut rest) = (String::new(), format.chars());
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
                if entry.is_folder() { 'd' } else { '-' },
                permissions::shown(entry.mode)
            ),
            'F' => match entry.size() {
                _ if entry.is_folder() => "directory",
                0 => "regular empty file",
                _ => "regular file",
            }
            .to_owned(),
            'n' => file.to_owned(),
            'N' => format!("‘{file}’"),
            's' => entry.size().to_string(),
            'U' | 'G' => entry.owner.clone(),
            'u' | 'g' => context
                .user_number(&entry.owner)
                .unwrap_or_default()
                .to_string(),
            'Y' => entry.modified.format("%s"),
            'y' => entry.modified.format("%F %T.000000000 +0000"),
            other => return Err(other),
        };
    }
    Ok(text)
}

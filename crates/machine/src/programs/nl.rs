//! `nl`: numbers before lines.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{parse, value},
    },
};

/// Columns that a number can take.
const WIDTH_MAX: usize = 1000;

/// `nl`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Nl {
    /// Which lines have numbers: `a` all, `t` those with text, `n` none.
    style: char,
    /// Where a number stands: `ln`, `rn` or `rz`.
    format: String,
    separator: String,
    width: usize,
    step: i64,
    next: i64,
}

impl Filter for Nl {
    const NAME: &'static str = "nl";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            value('b', "body-numbering"),
            value('i', "line-increment"),
            value('n', "number-format"),
            value('s', "number-separator"),
            value('v', "starting-line-number"),
            value('w', "number-width"),
        ];
        let options = parse(
            Self::NAME,
            arguments,
            &known,
            "dfhlp footer-numbering header-numbering join-blank-lines no-renumber section-delimiter",
            context,
        )?;
        let number = |letter, default| {
            options
                .get(letter)
                .map_or(Some(default), |number| number.parse::<i64>().ok())
        };
        let wrong = |what: &str, letter| {
            format!(
                "invalid {what}: ‘{}’",
                options.get(letter).unwrap_or_default()
            )
        };
        self.separator = options.get('s').unwrap_or("\t").to_owned();
        self.format = options.get('n').unwrap_or("rn").to_owned();
        let result = match (
            options.get('b').unwrap_or("t"),
            number('i', 1),
            number('v', 1),
            number('w', 6),
        ) {
            (.., Some(width)) if width > WIDTH_MAX as i64 => {
                return Err(
                    context.report_unsupported(&format!("nl -w with a width over {WIDTH_MAX}"))
                );
            }
            (style @ ("a" | "t" | "n"), Some(step), Some(next), Some(width @ 1..)) => {
                (self.step, self.next) = (step, next);
                self.style = char::from(style.as_bytes()[0]);
                self.width = width as usize;
                let is_known = matches!(&*self.format, "ln" | "rn" | "rz");
                if is_known {
                    Ok(())
                } else {
                    Err(wrong("line numbering format", 'n'))
                }
            }
            (style, ..) if style.starts_with('p') => {
                return Err(context.report_unsupported("nl -b p"));
            }
            (_, None, ..) => Err(wrong("line number increment", 'i')),
            (_, _, None, _) => Err(wrong("starting line number", 'v')),
            (_, _, _, None | Some(..1)) => Err(wrong("line number field width", 'w')),
            _ => Err(wrong("body numbering style", 'b')),
        };
        result.map(|()| options.operands).map_err(|wrong| {
            context.error_line(&format!(
                "nl: {wrong}\nTry 'nl --help' for more information."
            ));
            1
        })
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let mut output = Vec::with_capacity(bytes.len() * 2);
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            if self.style == 'a' || self.style == 't' && !line.is_empty() {
                let (number, width) = (self.next, self.width);
                let number = match &*self.format {
                    "ln" => format!("{number:<width$}"),
                    "rz" => format!("{number:0>width$}"),
                    _ => format!("{number:>width$}"),
                };
                output.extend((number + &self.separator).bytes());
                self.next = self.next.saturating_add(self.step);
            } else {
                output.extend(" ".repeat(self.width + self.separator.len()).bytes());
            }
            output.extend(line);
            output.push(b'\n');
        }
        context.write(&output);
        Wants::More
    }
}

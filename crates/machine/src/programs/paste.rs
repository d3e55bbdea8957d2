//! `paste`: merges the lines of several inputs side by side.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        escapes::{EscapeDialect, unescape},
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse, value},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Paste {
    /// The characters to cycle through as column separators (`-d`).
    #[serde(rename = "dividers")]
    delimiters: String,
    /// Whether each input becomes a row instead of a column (`-s`).
    is_serial: bool,
    /// For each column, the index of its source in `inputs`. If `-` is given more than once, those
    /// columns share standard input.
    columns: Vec<usize>,
    inputs: Vec<BufferedInput>,
}

impl Filter for Paste {
    const NAME: &'static str = "paste";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [value('d', "delimiters"), flag('s', "serial")];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        let (delimiters, _) = unescape(options.get('d').unwrap_or("\t"), EscapeDialect::Format);
        self.delimiters = String::from_utf8_lossy(&delimiters).into_owned();
        self.is_serial = options.has('s');

        let mut files: Vec<String> = Vec::new();
        for file in options.operands {
            if file == "-"
                && let Some(index) = files.iter().position(|earlier| earlier == "-")
            {
                self.columns.push(index);
            } else {
                self.columns.push(files.len());
                files.push(file);
            }
        }
        if files.is_empty() {
            self.columns.push(0);
        }
        Ok(files)
    }

    fn start_input(&mut self, _file: Option<&str>, _context: &mut ProgramContext) {
        self.inputs.push(BufferedInput::default());
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.inputs.last_mut().map_or(Wants::MoreInput, |input| {
            input.add(bytes, Self::NAME, context)
        })
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let texts: Vec<_> = self
            .inputs
            .iter()
            .map(|input| String::from_utf8_lossy(&input.bytes.0))
            .collect();
        let mut inputs: Vec<VecDeque<&str>> =
            texts.iter().map(|text| text.lines().collect()).collect();

        let mut output = String::new();
        if self.is_serial {
            output.extend(inputs.into_iter().map(|lines| self.format_row(lines)));
        } else if self.columns.iter().all(|column| *column < inputs.len()) {
            while inputs.iter().any(|lines| !lines.is_empty()) {
                let cells = self
                    .columns
                    .iter()
                    .map(|column| inputs[*column].pop_front().unwrap_or(""));
                output += &self.format_row(cells);
            }
        }
        context.print(&output);
        i32::from(self.inputs.iter().any(|input| input.has_failed))
    }
}

impl Paste {
    fn format_row<'a>(&self, cells: impl IntoIterator<Item = &'a str>) -> String {
        let mut delimiters = self.delimiters.chars().cycle();
        let mut row = String::new();
        for (index, cell) in cells.into_iter().enumerate() {
            if index > 0 {
                // In the delimiter list, `\0` means an empty delimiter.
                row.extend(delimiters.next().filter(|delimiter| *delimiter != '\0'));
            }
            row += cell;
        }
        row + "\n"
    }
}

//! `column -t`: formats its input as a table. The other modes of `column` aren't simulated.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse, value},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Column {
    /// The characters that separate cells in the input (`-s`).
    #[serde(rename = "dividers")]
    separators: String,
    #[serde(rename = "kept")]
    buffer: BufferedInput,
}

impl Filter for Column {
    const NAME: &'static str = "column";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [flag('t', "table"), value('s', "separator")];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        if !options.has('t') {
            return Err(context.report_unsupported("column without -t"));
        }
        self.separators = options.get('s').unwrap_or(" \t").into();
        Ok(options.operands)
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.buffer.add(bytes, Self::NAME, context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let text = String::from_utf8_lossy(&self.buffer.bytes.0);
        let mut rows = Vec::new();
        for line in text.lines() {
            let row: Vec<&str> = line
                .split(|character| self.separators.contains(character))
                .filter(|cell| !cell.is_empty())
                .collect();
            if !row.is_empty() {
                rows.push(row);
            }
        }

        let mut widths = Vec::new();
        for row in &rows {
            widths.resize(row.len().max(widths.len()), 0);
            for (cell, width) in row.iter().zip(&mut widths) {
                *width = cell.chars().count().max(*width);
            }
        }

        for row in &mut rows {
            row.resize(widths.len(), "");
            // The last column isn't padded.
            let last = row.len() - 1;
            let padded: String = row[..last]
                .iter()
                .zip(&widths)
                .map(|(cell, width)| format!("{cell:<width$}  "))
                .collect();
            context.print_line(&(padded + row[last]));
        }
        i32::from(self.buffer.has_failed)
    }
}

//! `column -t`: the words of each line in columns.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse, value},
    },
};

/// `column`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Column {
    /// The characters that divide the words.
    dividers: String,
    kept: BufferedInput,
}

impl Filter for Column {
    const NAME: &'static str = "column";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [flag('t', "table"), value('s', "separator")];
        let options = parse(
            Self::NAME,
            arguments,
            &known,
            "cox columns fillrows output-separator",
            context,
        )?;
        if !options.has('t') {
            return Err(context.report_unsupported("column without -t"));
        }
        self.dividers = options.get('s').unwrap_or(" \t").into();
        Ok(options.operands)
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.kept.add(bytes, Self::NAME, context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let text = String::from_utf8_lossy(&self.kept.bytes.0);
        let is_divider = |character| self.dividers.contains(character);
        let words = |line: &'_ str| {
            line.split(is_divider)
                .filter(|word| !word.is_empty())
                .map(str::to_owned)
                .collect()
        };
        let mut rows: Vec<Vec<String>> = text
            .lines()
            .map(words)
            .filter(|row: &Vec<_>| !row.is_empty())
            .collect();
        let mut widths = Vec::new();
        for row in &rows {
            widths.resize(row.len().max(widths.len()), 0);
            row.iter()
                .zip(&mut widths)
                .for_each(|(word, width)| *width = word.chars().count().max(*width));
        }
        for row in &mut rows {
            row.resize(widths.len(), String::new());
            let last = row.len() - 1;
            let words = row
                .iter()
                .zip(&widths)
                .take(last)
                .map(|(word, width)| format!("{word:<width$}  "));
            context.line(&(words.collect::<String>() + &row[last]));
        }
        i32::from(self.kept.has_failed)
    }
}

//! `paste`: the lines of several inputs side by side.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        escapes::{Reader, unescape},
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse, value},
    },
};

/// `paste`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Paste {
    /// What stands between the lines, one after the other.
    dividers: String,
    /// The lines of each input become one.
    is_serial: bool,
    /// The input of each column. Standard input can have several.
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
        let known = [value('d', "delimiters"), flag('s', "serial")];
        let options = parse(Self::NAME, arguments, &known, "z zero-terminated", context)?;
        let dividers = unescape(options.get('d').unwrap_or("\t"), Reader::Code).0;
        self.dividers = String::from_utf8_lossy(&dividers).into_owned();
        self.is_serial = options.has('s');
        let mut files: Vec<String> = Vec::new();
        for file in options.operands {
            let earlier = files
                .iter()
                .position(|earlier| file == "-" && *earlier == file);
            self.columns.push(earlier.unwrap_or(files.len()));
            if earlier.is_none() {
                files.push(file);
            }
        }
        if files.is_empty() {
            self.columns.push(0);
        }
        Ok(files)
    }

    fn begin(&mut self, _file: Option<&str>, _context: &mut ProgramContext) {
        self.inputs.push(BufferedInput::default());
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.inputs
            .last_mut()
            .map_or(Wants::More, |input| input.add(bytes, Self::NAME, context))
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let texts: Vec<_> = self
            .inputs
            .iter()
            .map(|input| String::from_utf8_lossy(&input.bytes.0))
            .collect();
        let mut inputs: Vec<VecDeque<&str>> =
            texts.iter().map(|text| text.lines().collect()).collect();
        let joined = |lines: Vec<&str>| {
            let mut dividers = self.dividers.chars().cycle();
            let mut text = String::new();
            for (place, line) in lines.into_iter().enumerate() {
                if place > 0 {
                    // `\0` stands for nothing.
                    text.extend(dividers.next().filter(|divider| *divider != '\0'));
                }
                text += line;
            }
            text + "\n"
        };
        let mut output = String::new();
        if self.is_serial {
            output.extend(inputs.into_iter().map(|lines| joined(lines.into())));
        } else if self.columns.iter().all(|column| *column < inputs.len()) {
            while inputs.iter().any(|lines| !lines.is_empty()) {
                output += &joined(
                    self.columns
                        .iter()
                        .map(|column| inputs[*column].pop_front().unwrap_or(""))
                        .collect(),
                );
            }
        }
        context.print(&output);
        i32::from(self.inputs.iter().any(|input| input.has_failed))
    }
}

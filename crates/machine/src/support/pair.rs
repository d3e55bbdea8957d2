//! Input handling for `cmp` and `diff`, which each compare two files.

use dojo_base::event::ToolEvent;
use serde::{Deserialize, Serialize};

use super::filter::{BufferedInput, Wants};
use crate::kernel::context::ProgramContext;

/// Buffers the two inputs being compared, along with their names as the user typed them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct InputPair {
    inputs: Vec<(String, BufferedInput)>,
}

impl InputPair {
    /// Returns the two files to compare. If exactly one operand is a directory, it's joined with
    /// the other operand's file name, so `diff a.txt dir` compares `a.txt` with `dir/a.txt`.
    ///
    /// # Errors
    /// Returns the message to print if there aren't exactly two operands.
    pub(crate) fn files(
        program: &str,
        operands: &[String],
        context: &ProgramContext,
    ) -> Result<Vec<String>, String> {
        let (left, right) = match operands {
            [left, right] => (left, right),
            [_, _, extra, ..] => return Err(format!("extra operand ‘{extra}’")),
            _ => {
                let last = operands.last().map_or(program, String::as_str);
                return Err(format!("missing operand after ‘{last}’"));
            }
        };

        let is_directory = |path: &str| {
            context
                .files()
                .check_can_enter(&context.resolve(path), "root")
                .is_ok()
        };
        let join_name = |directory: &str, file: &str| {
            let name = file.rsplit('/').next().unwrap_or_default();
            format!("{}/{name}", directory.trim_end_matches('/'))
        };
        Ok(match (is_directory(left), is_directory(right)) {
            (true, false) if right != "-" => vec![join_name(left, right), right.clone()],
            (false, true) if left != "-" => vec![left.clone(), join_name(right, left)],
            _ => vec![left.clone(), right.clone()],
        })
    }

    /// Starts buffering the next input. `file` is `None` for standard input.
    pub(crate) fn start_input(&mut self, file: Option<&str>) {
        self.inputs
            .push((file.unwrap_or("-").to_owned(), BufferedInput::default()));
    }

    pub(crate) fn append(
        &mut self,
        bytes: &[u8],
        program: &str,
        context: &mut ProgramContext,
    ) -> Wants {
        match self.inputs.last_mut() {
            Some((_, buffer)) => buffer.add(bytes, program, context),
            None => Wants::MoreInput,
        }
    }

    /// Reports [`ToolEvent::PublicKeysEqual`] if the inputs are public keys with different file
    /// names. Call this only after finding that their contents are identical.
    pub(crate) fn report_equal(&self, context: &mut ProgramContext) {
        if let Some([(left_name, bytes), (right_name, _)]) = self.contents()
            && left_name != right_name
            && bytes.starts_with(b"-----BEGIN PUBLIC KEY")
        {
            context.console.report(ToolEvent::PublicKeysEqual);
        }
    }

    /// Returns the name and contents of each input, or `None` if either one couldn't be read.
    pub(crate) fn contents(&self) -> Option<[(&str, &[u8]); 2]> {
        let [(left_name, left), (right_name, right)] = &self.inputs[..] else {
            return None;
        };
        if left.has_failed || right.has_failed {
            return None;
        }
        Some([(left_name, &left.bytes.0), (right_name, &right.bytes.0)])
    }
}

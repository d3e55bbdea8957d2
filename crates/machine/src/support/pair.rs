//! Two inputs that are compared, for `cmp` and `diff`.

use dojo_base::event::ToolEvent;
use serde::{Deserialize, Serialize};

use super::filter::{BufferedInput, Wants};
use crate::kernel::context::ProgramContext;

/// The inputs that were read so far, with the names that were typed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Pair {
    inputs: Vec<(String, BufferedInput)>,
}

impl Pair {
    /// Returns the two files of a program's arguments. A folder stands for the file of the same name in it.
    ///
    /// # Errors
    /// What is wrong with the arguments, in the words of both programs.
    pub fn files(
        program: &str,
        operands: &[String],
        context: &ProgramContext,
    ) -> Result<Vec<String>, String> {
        let [one, other] = operands else {
            return Err(match operands {
                [_, _, extra, ..] => format!("extra operand ‘{extra}’"),
                _ => format!(
                    "missing operand after ‘{}’",
                    operands.last().map_or(program, String::as_str)
                ),
            });
        };
        let is_folder = |path: &str| {
            context
                .files()
                .enter(&context.resolve(path), "root")
                .is_ok()
        };
        let inside = |folder: &str, file: &str| {
            let name = file.rsplit('/').next().unwrap_or_default();
            format!("{}/{name}", folder.trim_end_matches('/'))
        };
        Ok(match (is_folder(one), is_folder(other)) {
            (true, false) if other != "-" => vec![inside(one, other), other.clone()],
            (false, true) if one != "-" => vec![one.clone(), inside(other, one)],
            _ => vec![one.clone(), other.clone()],
        })
    }

    /// Begins the next input.
    pub fn begin(&mut self, file: Option<&str>) {
        self.inputs
            .push((file.unwrap_or("-").to_owned(), BufferedInput::default()));
    }

    /// Takes more of the present input.
    pub fn take(&mut self, bytes: &[u8], program: &str, context: &mut ProgramContext) -> Wants {
        match self.inputs.last_mut() {
            Some((_, kept)) => kept.add(bytes, program, context),
            None => Wants::More,
        }
    }

    /// Tells a lesson that both are equal, if they are two files with a public key.
    pub fn report_equal(&self, context: &mut ProgramContext) {
        if self.both().is_some_and(|[(one, bytes), (other, _)]| {
            one != other && bytes.starts_with(b"-----BEGIN PUBLIC KEY")
        }) {
            context.console.report(ToolEvent::PublicKeysEqual);
        }
    }

    /// Returns names and bytes of both; `None` where one is missing.
    pub fn both(&self) -> Option<[(&str, &[u8]); 2]> {
        match &self.inputs[..] {
            [one, other] if !one.1.has_failed && !other.1.has_failed => {
                Some([one, other].map(|(name, kept)| (name.as_str(), &kept.bytes.0[..])))
            }
            _ => None,
        }
    }
}

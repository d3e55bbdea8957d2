//! Expands the body of a here-document.

use super::{Expander, Halt, Position, join};
use crate::{
    migrate,
    shell::bash::{
        Version,
        parser::{
            document_warning,
            parameters::Expression,
            scanner::units,
            words::{Context, Piece},
        },
    },
};

impl Expander<'_, '_> {
    /// Expands the body of a here-document whose delimiter wasn't quoted.
    pub(crate) fn expand_here_document(&mut self, body: &str) -> Result<String, Halt> {
        let body = migrate::here_document(body);
        if let Some(warning) = document_warning(&body, self.version()) {
            self.context.console.notice_once(warning);
        }
        let pieces = self.parse(&body, Context::HereDocument)?;
        for piece in &pieces {
            if let Piece::Parameter(expression) = piece {
                check_operands(expression, self.version())?;
            }
        }
        let mut segments = Vec::new();
        self.at(Position::HereDocument, |it| {
            it.push_pieces(pieces, Context::HereDocument, &mut segments)
        })?;
        Ok(join(segments).text)
    }
}

/// Rejects the operands of `${...}` that Bash reads differently in a here-document.
fn check_operands(expression: &Expression, version: Version) -> Result<(), Halt> {
    let is_conditional = matches!(expression, Expression::Conditional(..));
    // Bash 5.2 has a separate parser for the other operators. It decodes `$'...'`, but in 5.2.15,
    // it loses the closing parenthesis of `$(...)`.
    let has_own_parser = version == Version::V5_2 && !is_conditional;
    for (position, word) in expression.operands().into_iter().enumerate() {
        let has_nested = units(word).any(|(_, unit)| unit.starts_with("${"));
        let has = |syntax: &str| {
            (has_nested && word.contains(syntax))
                || units(word).any(|(index, _)| word[index..].starts_with(syntax))
        };
        if has_own_parser && has("$(") {
            return Err(Halt::unsupported(
                "$(…) inside this form of ${…} in a here-document",
            ));
        }
        if (!has_own_parser || has_nested) && (has("$'") || has("$\"")) {
            return Err(Halt::unsupported(
                "$'…' and $\"…\" inside ${…} in a here-document",
            ));
        }
        if has_own_parser && has_nested && word.contains("\\\"") {
            return Err(Halt::unsupported(
                "\\\" with nested ${…} in a here-document",
            ));
        }
        let is_pattern = !is_conditional && position == 0;
        if !is_pattern && word.contains("\\\"") {
            version.reject_if_4_2("\\\" inside ${…} in a here-document")?;
        }
    }
    Ok(())
}

//! The reasons that parsing can fail.

pub(crate) enum ParseError {
    /// The input ends in the middle of a command.
    UnexpectedEnd,
    /// The input ends inside the quotes or brackets that open on `line`.
    Unclosed {
        closing: char,
        line: usize,
    },
    Unexpected {
        token: String,
        line: usize,
    },
    /// A syntax error inside the named construct. Bash has separate error handling for these
    /// constructs, which isn't simulated.
    Inside(&'static str, Box<Self>),
    /// Holds the user-facing name of a feature that isn't simulated.
    Unsupported(&'static str),
}

impl ParseError {
    /// Returns `true` if more input could fix the error.
    pub(super) fn is_incomplete(&self) -> bool {
        match self {
            Self::UnexpectedEnd | Self::Unclosed { .. } => true,
            Self::Inside(_, error) => error.is_incomplete(),
            _ => false,
        }
    }

    /// Returns the innermost quote or bracket that's missing, if that's the error.
    pub(crate) fn missing_delimiter(&self) -> Option<char> {
        match self {
            Self::Unclosed { closing, .. } => Some(*closing),
            Self::Inside(_, error) => error.missing_delimiter(),
            _ => None,
        }
    }

    pub(super) fn inside(self, construct: &'static str) -> Self {
        match self {
            Self::Inside(..) | Self::Unsupported(_) => self,
            _ => Self::Inside(construct, Box::new(self)),
        }
    }
}

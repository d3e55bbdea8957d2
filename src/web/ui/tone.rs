//! The kinds of status that badges, callouts, and toasts can show.

use yew::prelude::*;

use super::Icon;

/// What a status means, which determines its color and icon.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tone {
    /// A plain label that isn't a status.
    #[default]
    Neutral,
    /// Useful information, or something that's in progress.
    Info,
    /// Something worked or is complete.
    Success,
    /// Something needs attention but hasn't failed.
    Warning,
    /// Something failed or was rejected.
    Danger,
}

impl Tone {
    /// Returns the CSS class that sets the tone's colors.
    pub const fn class(self) -> &'static str {
        match self {
            Self::Neutral => "tone-neutral",
            Self::Info => "tone-info",
            Self::Success => "tone-success",
            Self::Warning => "tone-warning",
            Self::Danger => "tone-danger",
        }
    }

    /// Returns the icon that goes with the tone's color.
    pub const fn icon(self) -> Option<Icon> {
        match self {
            Self::Neutral => None,
            Self::Info => Some(Icon::Info),
            Self::Success => Some(Icon::CheckCircle),
            Self::Warning => Some(Icon::Warning),
            Self::Danger => Some(Icon::CrossCircle),
        }
    }

    /// Renders `icon`, or the tone's own icon if that's `None`.
    pub(super) fn render_icon(self, icon: Option<Icon>) -> Html {
        icon.or(self.icon()).map(Icon::render).unwrap_or_default()
    }
}

/// A message that reports how an action turned out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feedback {
    /// Whether the action succeeded.
    pub tone: Tone,
    /// The message, as plain text.
    pub text: String,
}

impl Feedback {
    /// Creates a message with the given tone.
    pub fn new(tone: Tone, text: impl Into<String>) -> Self {
        Self {
            tone,
            text: text.into(),
        }
    }

    /// Reports that an action worked.
    pub fn success(text: impl Into<String>) -> Self {
        Self::new(Tone::Success, text)
    }

    /// Reports that an action failed.
    pub fn error(text: impl Into<String>) -> Self {
        Self::new(Tone::Danger, text)
    }
}

impl From<Result<String, String>> for Feedback {
    fn from(result: Result<String, String>) -> Self {
        result.map_or_else(Self::error, Self::success)
    }
}

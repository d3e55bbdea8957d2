//! The design system: the components that every page is built from.
//!
//! Each component has a section of the same name in `static/styles/components.css`, and takes its
//! colors, sizes, and spacing from `tokens.css`. A status is never shown by color alone: each
//! [`Tone`] other than the neutral one has an icon, and the component's text says what happened.

mod badge;
mod button;
mod callout;
mod card;
mod dialog;
mod drop_zone;
mod empty_state;
mod icon;
mod menu;
mod printed_field;
mod progress_bar;
mod segmented;
mod tabs;
mod toast;
mod tone;

pub use badge::Badge;
pub use button::{Button, CopyButton, Variant};
pub use callout::{Callout, Status};
pub use card::Card;
pub use dialog::{ConfirmButton, Dialog, open_dialog};
pub use drop_zone::DropZone;
pub use empty_state::EmptyState;
pub use icon::Icon;
pub(crate) use menu::Menu;
pub(crate) use printed_field::PrintedField;
pub use progress_bar::ProgressBar;
pub use segmented::Segmented;
pub use tabs::Tabs;
pub use toast::Toast;
pub use tone::{Feedback, Tone};

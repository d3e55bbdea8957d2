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

pub(crate) use badge::Badge;
pub(crate) use button::{Button, CopyButton, Variant};
pub(crate) use callout::{Callout, Status};
pub(crate) use card::Card;
pub(crate) use dialog::{ConfirmButton, Dialog, open_dialog};
pub(crate) use drop_zone::DropZone;
pub(crate) use empty_state::EmptyState;
pub(crate) use icon::Icon;
pub(crate) use menu::Menu;
pub(crate) use printed_field::PrintedField;
pub(crate) use progress_bar::ProgressBar;
pub(crate) use segmented::Segmented;
pub(crate) use tabs::Tabs;
pub(crate) use toast::Toast;
pub(crate) use tone::{Feedback, Tone};

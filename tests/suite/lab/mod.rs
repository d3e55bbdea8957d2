//! The interface that front ends use: inputs, undo, and what there is to display.

mod device_sharing;
mod inputs;
mod random_input;
mod view;

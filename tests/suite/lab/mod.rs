//! Tests for the interface that front ends use: sending input to a lab, undoing and saving it, and
//! getting the data to display.

mod deprecated;
mod diagram;
mod hsm_sharing;
mod inputs;
mod random_input;
mod save_and_load;
mod undo;
mod view;

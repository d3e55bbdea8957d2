//! Tests for the lab API that front ends use: input, undo, saving, and the data behind each view.

mod deprecated;
mod diagram;
mod hsm_sharing;
mod inputs;
mod random_input;
mod resilience;
mod review;
mod save_and_load;
mod undo;
mod view;

//! Shared helpers for the component tests.
//!
//! A test opens the app with [`TestPage`], acts on it as a learner would, and uses [`wait_until`]
//! for anything that happens asynchronously. [`Override`] swaps a browser API for a mock until
//! it's dropped.

mod dom;
mod files;
mod lessons;
mod mock;
mod page;
mod panics;
mod storage;
mod wait;

pub(crate) use self::{
    dom::{
        dispatch_to_window, document, enter_line, fill_field, fire_event, focused_element,
        focused_id, keydown_event, root_element, set_field, window,
    },
    files::{choose_files, download, download_result},
    lessons::lesson_text,
    mock::{Override, mock_fetch, run_js},
    page::{TestPage, find_button},
    storage::{
        all_records, fail_writes_if, local_storage, read_record, sorted_records,
        write_from_other_tab,
    },
    wait::{wait_for_lab, wait_for_render, wait_for_text, wait_until},
};

/// The command that starts CMU on a Linux instance.
pub(crate) const CMU: &str =
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

/// The command that starts CloudHSM CLI in interactive mode on a Linux instance.
pub(crate) const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli interactive";

/// CMU's prompt in global mode.
pub(crate) const CMU_PROMPT: &str = "aws-cloudhsm>";

#[track_caller]
pub(crate) fn assert_contains(text: &str, expected: &str) {
    assert!(text.contains(expected), "{expected:?} not found in: {text}");
}

//! Runs the end-to-end walkthroughs for Linux and Windows (`docs/reference/host.md` §15 and 16).

use dojo_world::Preset;

use super::helpers::windows_terminal;
use crate::support::{Terminal, walk_through};

#[test]
fn walkthroughs_match_the_reference() {
    let mut linux = Terminal::sandbox(Preset::EmptyAccount2023);
    linux.play(&["sudo yum remove -y cloudhsm-client", "ls /opt/cloudhsm"]);
    assert_eq!(
        walk_through::play(&walk_through::section(15), &mut linux),
        walk_through::LINUX_CHECKED_COMMANDS
    );

    let mut windows = windows_terminal();
    windows.play(&[
        r"cd C:\Users\Administrator",
        r"move C:\ProgramData\Amazon\CloudHSM\customerCA.crt Downloads",
    ]);
    assert_eq!(
        walk_through::play(&walk_through::section(16), &mut windows),
        3
    );
    assert_eq!(windows.prompt(), "aws-cloudhsm>");
}

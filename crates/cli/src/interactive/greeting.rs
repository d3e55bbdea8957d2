//! Orients someone who runs `hsm-dojo` with no arguments.

use std::io::{self, IsTerminal};

use crate::terminal::screen;

/// Prints the greeting, unless any standard stream is redirected.
pub(super) fn print(has_state_file: bool) {
    if !(io::stdin().is_terminal() && io::stdout().is_terminal() && io::stderr().is_terminal()) {
        return;
    }
    let saving = if has_state_file {
        "Changes to the cluster are saved in your state file."
    } else {
        "Your work here isn't saved."
    };
    screen::print_notice(&format!(
        "This is HSM Dojo, an AWS CloudHSM simulator that never contacts AWS.\n\
         {saving}\n\
         To learn how to activate a cluster, press Ctrl-D and run:\n    \
         hsm-dojo --lesson activate-linux\n\
         For help, enter :help here, or exit and run 'hsm-dojo --help'."
    ));
}

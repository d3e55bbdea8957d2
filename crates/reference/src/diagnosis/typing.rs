//! Recognizes HSM tools and their commands among the names that a shell couldn't find.

use dojo_cluster::{cloudhsm_cli, cmu, kmu};
use dojo_lab::course::Scene;

use super::Finding;

const TOOLS: [&str; 8] = [
    cmu::PROGRAM,
    kmu::PROGRAM,
    cloudhsm_cli::PROGRAM,
    "configure",
    "configure-cli",
    "configure-pkcs11",
    "configure-dyn",
    "configure-openssl-provider",
];

pub(super) fn not_found(command: &str, scene: &Scene) -> Option<Finding> {
    let file = command.rsplit(['/', '\\']).next()?;
    let name = file.trim_end_matches(".exe").replace('_', "-");
    let Some(tool) = TOOLS.iter().find(|tool| tool.replace('_', "-") == name) else {
        return is_tool_command(command).then_some(Finding::ToolCommand);
    };
    Some(
        if scene.session.is_some_and(|session| !session.is_connected()) {
            Finding::ToolElsewhere
        } else if scene.world.instance.files.has_program(tool) {
            Finding::ToolPath
        } else {
            Finding::ToolMissing
        },
    )
}

fn is_tool_command(word: &str) -> bool {
    cmu::NAMES.contains(&word)
        || kmu::table::find(word).is_some()
        || cloudhsm_cli::table::ROOT.find(word).is_some()
}

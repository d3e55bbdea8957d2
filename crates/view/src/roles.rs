//! Names user types the way that the lab's management tool does.

use dojo_cluster::{
    cloudhsm_cli::{self, role_name},
    cmu,
    hsm::UserType,
    hsm_text::user_type_name,
};
use dojo_world::World;

use super::installed_tools;

/// Which tool's names to use for user types.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoleNames {
    /// CMU's types, such as `CO`.
    Cmu,
    /// CloudHSM CLI's roles, such as `admin`.
    Cli,
    /// Both tools are installed. CMU's types are used where there's room for only one name.
    Both,
}

impl RoleNames {
    /// Chooses by what's installed. An instance with neither tool is going to get CloudHSM CLI.
    pub fn of(world: &World) -> Self {
        let tools = installed_tools(world);
        match (
            tools.contains(&cmu::PROGRAM),
            tools.contains(&cloudhsm_cli::PROGRAM),
        ) {
            (true, true) => Self::Both,
            (true, false) => Self::Cmu,
            (false, _) => Self::Cli,
        }
    }

    /// Returns the name of `user_type`. `internal(APPLIANCE_USER)` is shortened to `internal`.
    pub fn name(self, user_type: UserType) -> &'static str {
        match (self, user_type) {
            (Self::Cli, UserType::Au) => "internal",
            (Self::Cli, _) => role_name(user_type),
            (Self::Cmu | Self::Both, _) => user_type_name(user_type),
        }
    }

    /// Returns the heading for a column of these names.
    pub const fn heading(self) -> &'static str {
        match self {
            Self::Cli => "Role",
            Self::Cmu | Self::Both => "Type",
        }
    }
}

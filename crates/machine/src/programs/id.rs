//! `id`: prints a user's ID and groups.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Id;

/// The learner's supplementary groups on Amazon Linux 2, as `(name, GID)` pairs.
const SUPPLEMENTARY_GROUPS: [(&str, u32); 3] =
    [("adm", 4), ("wheel", 10), ("systemd-journal", 190)];

impl SimpleProgram for Id {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('u', "user"),
            flag('g', "group"),
            flag('G', "groups"),
            flag('n', "name"),
            flag('r', "real"),
        ];
        let options = match parse("id", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };

        let user = options.operands.first().unwrap_or(&context.user).clone();
        let Some(uid) = context.uid_of(&user) else {
            context.print_error_line(&format!("id: {user}: no such user"));
            return 1;
        };
        let mut groups = vec![(user.as_str(), uid)];
        if user == context.machine().user {
            groups.extend(SUPPLEMENTARY_GROUPS);
        }

        let name_or_id = |(name, id): (&str, u32)| {
            if options.has('n') {
                name.to_owned()
            } else {
                id.to_string()
            }
        };
        let line = if options.has('G') {
            groups
                .into_iter()
                .map(name_or_id)
                .collect::<Vec<_>>()
                .join(" ")
        } else if options.has('u') || options.has('g') {
            name_or_id((&user, uid))
        } else if options.has('n') {
            context.print_error_line("id: cannot print only names or real IDs in default format");
            return 1;
        } else {
            let groups: Vec<String> = groups
                .iter()
                .map(|(name, id)| format!("{id}({name})"))
                .collect();
            format!(
                "uid={uid}({user}) gid={uid}({user}) groups={}",
                groups.join(",")
            )
        };
        context.print_line(&line);
        0
    }
}

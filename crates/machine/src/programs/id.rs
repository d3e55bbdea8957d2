//! `id`: the number of a user, and the groups to which the user belongs.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse},
};

/// `id`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Id;

/// Groups of the learner's account on Amazon Linux 2, besides its own.
const GROUPS: [(&str, u32); 3] = [("adm", 4), ("wheel", 10), ("systemd-journal", 190)];

impl SimpleProgram for Id {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
            flag('u', "user"),
            flag('g', "group"),
            flag('G', "groups"),
            flag('n', "name"),
            flag('r', "real"),
        ];
        let options = match parse("id", arguments, &known, "aZz context zero", context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let user = options.operands.first().unwrap_or(&context.user).clone();
        let Some(number) = context.user_number(&user) else {
            context.error_line(&format!("id: {user}: no such user"));
            return 1;
        };
        let is_learner = user == context.machine().user;
        let groups = [(&*user, number)]
            .into_iter()
            .chain(GROUPS.into_iter().filter(|_| is_learner));
        let shown = |(name, number): (&str, u32)| {
            if options.has('n') {
                name.to_owned()
            } else {
                number.to_string()
            }
        };
        let line = match () {
            () if options.has('G') => groups.map(shown).collect::<Vec<_>>().join(" "),
            () if options.has('u') || options.has('g') => shown((&user, number)),
            () if options.has('n') => {
                context.error_line("id: cannot print only names or real IDs in default format");
                return 1;
            }
            () => {
                let groups: Vec<String> = groups
                    .map(|(name, number)| format!("{number}({name})"))
                    .collect();
                format!(
                    "uid={number}({user}) gid={number}({user}) groups={}",
                    groups.join(",")
                )
            }
        };
        context.line(&line);
        0
    }
}

//! `wget`: downloads the simulator's packages (`docs/reference/host.md` 8.2). Nothing else of the Internet is here.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse, value},
    system::{
        internet::{Found, find, save, say_not_here},
        packages::FILE_SIZE,
    },
};

/// Options that only the real one has.
const OTHERS: &str = "aABbdDeFiIklLmnNoprRStTUwxX ca-certificate header input-file no-check-certificate no-clobber \
                      post-data recursive spider timeout timestamping tries user user-agent";

/// `wget`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Wget;

impl SimpleProgram for Wget {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
            flag('q', "quiet"),
            flag('\0', "no-verbose"),
            flag('c', "continue"),
            value('O', "output-document"),
            value('P', "directory-prefix"),
        ];
        let options = match parse("wget", arguments, &known, OTHERS, context) {
            Ok(options) => options,
            Err(_) => return 2,
        };
        let Some(address) = options.operands.first() else {
            context.error_line(
                "wget: missing URL\nUsage: wget [OPTION]... [URL]...\n\nTry `wget --help' for more options.",
            );
            return 1;
        };
        let found = find(address, context);
        if matches!(found, Found::Unsupported) {
            return say_not_here(address, context);
        }
        let time = context.now().format("%F %T");
        let say = |text: &str, context: &mut ProgramContext| {
            if !options.has('q') && !options.has('\0') {
                context.error(text);
            }
        };
        say(
            &format!(
                "--{time}--  {address}\nResolving s3.amazonaws.com (s3.amazonaws.com)... 52.217.136.80\nConnecting to s3.amazonaws.com (s3.amazonaws.com)|52.217.136.80|:443... connected.\nHTTP request sent, awaiting response... "
            ),
            context,
        );
        let Found::Package(package) = found else {
            say(
                &format!("403 Forbidden\n{time} ERROR 403: Forbidden.\n\n"),
                context,
            );
            context.refuse("wget", "no-such-file");
            return 8;
        };
        let name = match options.get('O') {
            Some(name) => name.to_owned(),
            None => free_name(options.get('P'), address, context),
        };
        if let Err(why) = save(&name, package.file(), context) {
            say(
                &format!("200 OK\nLength: {FILE_SIZE} (1.9M) [binary/octet-stream]\n"),
                context,
            );
            context.error_line(&format!(
                "{name}: {why}\n\nCannot write to ‘{name}’ ({why})."
            ));
            return 3;
        }
        say(
            &format!(
                "200 OK\nLength: {FILE_SIZE} (1.9M) [binary/octet-stream]\nSaving to: ‘{name}’\n\n100%[======================================>] 1,982,292   --.-K/s   in 0.01s   \n\n{time} (139 MB/s) - ‘{name}’ saved [{FILE_SIZE}/{FILE_SIZE}]\n\n"
            ),
            context,
        );
        0
    }
}

/// Returns the name for a file of this address. One that is taken gets a number.
fn free_name(folder: Option<&str>, address: &str, context: &ProgramContext) -> String {
    let name = address.rsplit('/').next().unwrap_or_default();
    let name = folder.map_or_else(
        || name.to_owned(),
        |folder| format!("{}/{name}", folder.trim_end_matches('/')),
    );
    let is_free = |name: &String| {
        context
            .files()
            .find(&context.resolve(name), "root")
            .is_err()
    };
    let numbered = (1..).map(|number| format!("{name}.{number}"));
    [name.clone()]
        .into_iter()
        .chain(numbered)
        .find(is_free)
        .unwrap_or(name)
}

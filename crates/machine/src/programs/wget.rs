//! `wget`: downloads the simulator's packages (`docs/reference/host.md` §8.2). No other URLs are
//! reachable.

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse, value},
    system::{
        internet::{Download, find, report_unsupported_url, save},
        packages::FILE_SIZE,
    },
};

const EXIT_USAGE: i32 = 2;
const EXIT_IO_ERROR: i32 = 3;
const EXIT_SERVER_ERROR: i32 = 8;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Wget;

impl SimpleProgram for Wget {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('q', "quiet"),
            flag('\0', "no-verbose"),
            flag('c', "continue"),
            value('O', "output-document"),
            value('P', "directory-prefix"),
        ];
        let Ok(options) = parse("wget", arguments, &supported, context) else {
            return EXIT_USAGE;
        };
        let Some(url) = options.operands.first() else {
            context.print_error_line(
                "wget: missing URL\n\
                 Usage: wget [OPTION]... [URL]...\n\n\
                 Try `wget --help' for more options.",
            );
            return 1;
        };
        let response = find(url, context);
        if matches!(response, Download::Unsupported) {
            return report_unsupported_url(url, context);
        }

        let time = context.now().format("%F %T");
        let is_quiet = options.has('q') || options.has('\0');
        let log = |text: &str, context: &mut ProgramContext| {
            if !is_quiet {
                context.print_error(text);
            }
        };
        log(
            &format!(
                "--{time}--  {url}\n\
                 Resolving s3.amazonaws.com (s3.amazonaws.com)... 52.217.136.80\n\
                 Connecting to s3.amazonaws.com (s3.amazonaws.com)|52.217.136.80|:443... \
                 connected.\n\
                 HTTP request sent, awaiting response... "
            ),
            context,
        );
        let Download::Package(package) = response else {
            log(
                &format!("403 Forbidden\n{time} ERROR 403: Forbidden.\n\n"),
                context,
            );
            context.reject("wget", Reason::NoSuchFile);
            return EXIT_SERVER_ERROR;
        };

        let name = match options.get('O') {
            Some(name) => name.to_owned(),
            None => unused_file_name(options.get('P'), url, context),
        };
        if let Err(reason) = save(&name, package.file(), context) {
            log(
                &format!("200 OK\nLength: {FILE_SIZE} (1.9M) [binary/octet-stream]\n"),
                context,
            );
            context.print_error_line(&format!(
                "{name}: {reason}\n\nCannot write to ‘{name}’ ({reason})."
            ));
            return EXIT_IO_ERROR;
        }
        log(
            &format!(
                "200 OK\n\
                 Length: {FILE_SIZE} (1.9M) [binary/octet-stream]\n\
                 Saving to: ‘{name}’\n\n\
                 100%[======================================>] 1,982,292   --.-K/s   in 0.01s   \n\
                 \n\
                 {time} (139 MB/s) - ‘{name}’ saved [{FILE_SIZE}/{FILE_SIZE}]\n\n"
            ),
            context,
        );
        0
    }
}

/// Picks a file name for a download. Uses the last segment of `url`, adding `.1`, `.2`, and so on
/// if that name is taken.
fn unused_file_name(directory: Option<&str>, url: &str, context: &ProgramContext) -> String {
    let file_name = url.rsplit('/').next().unwrap_or_default();
    let base = match directory {
        Some(directory) => format!("{}/{file_name}", directory.trim_end_matches('/')),
        None => file_name.to_owned(),
    };

    let mut name = base.clone();
    let mut suffix = 0;
    while context
        .files()
        .find(&context.resolve(&name), "root")
        .is_ok()
    {
        suffix += 1;
        name = format!("{base}.{suffix}");
    }
    name
}

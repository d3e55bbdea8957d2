//! Decides whether the installed `aws` link simulates a call or passes it to the next `aws`.
//!
//! A call is passed on only with an explicit `--endpoint-url`, so it can't reach AWS even if that
//! program ignores the endpoint variables.

use std::{
    env,
    ffi::OsString,
    fs,
    ops::Range,
    os::unix::{fs::PermissionsExt, process::CommandExt},
    path::{Path, PathBuf},
    process::Command,
};

use dojo_cluster::{aws_cli::PROGRAM, service::table::OPERATIONS};
use dojo_store::{environment::variable, installation::AwsLink};
use hyper::Uri;

use crate::{commands::run::LAB_ENDPOINT, failure::Failure, terminal::screen};

/// The variable that sets every service's endpoint, and the prefix of each service's own variable.
pub(crate) const ENDPOINT: &str = "AWS_ENDPOINT_URL";

/// Set for the next `aws`, which could be a wrapper that calls the link again.
const FORWARDED: &str = "HSM_DOJO_FORWARDED";

const ENDPOINT_OPTION: &str = "--endpoint-url";

/// The AWS CLI's other global options that take a value.
const OPTIONS_WITH_VALUES: [&str; 10] = [
    "--ca-bundle",
    "--cli-binary-format",
    "--cli-connect-timeout",
    "--cli-error-format",
    "--cli-read-timeout",
    "--color",
    "--output",
    "--profile",
    "--query",
    "--region",
];

/// The commands whose names differ from the service IDs in the endpoint variables.
const SERVICE_IDS: [(&str, &str); 8] = [
    ("deploy", "codedeploy"),
    ("elb", "elasticloadbalancing"),
    ("elbv2", "elasticloadbalancingv2"),
    ("es", "elasticsearchservice"),
    ("events", "eventbridge"),
    ("logs", "cloudwatchlogs"),
    ("s3api", "s3"),
    ("stepfunctions", "sfn"),
];

const AWS_DOMAINS: [&str; 3] = [".amazonaws.com", ".amazonaws.com.cn", ".api.aws"];

/// Replaces this process with the next `aws` if `link` allows it. Otherwise, returns the arguments
/// for the simulated AWS CLI.
pub(crate) fn forward(link: AwsLink, mut args: Vec<OsString>) -> Result<Vec<OsString>, Failure> {
    let call = Call::parse(&args);
    if let Some(url) = call.endpoint(link) {
        if let Some(program) = next_program() {
            let mut command = Command::new(&program);
            if call.endpoint_option.is_none() {
                command.args([ENDPOINT_OPTION, &url]);
            }
            let error = command.args(args).env(FORWARDED, "1").exec();
            let message = format!("can't run {}: {error}.", program.display());
            return Err(Failure::Installation(message));
        }
        screen::print_notice(&format!(
            "This call wasn't sent to {url}, because there's no other aws on the PATH."
        ));
    } else if link == AwsLink::ForwardsOtherServices
        && let Some((_, position)) = call.endpoint_option
    {
        args.drain(position);
    }
    Ok(args)
}

#[derive(Default)]
struct Call {
    service: Option<String>,
    /// The value of `--endpoint-url`, and the arguments that it takes up.
    endpoint_option: Option<(String, Range<usize>)>,
}

impl Call {
    fn parse(args: &[OsString]) -> Self {
        let mut call = Self::default();
        let mut words = args.iter().map(|arg| arg.to_string_lossy()).enumerate();
        while let Some((index, word)) = words.next() {
            if !word.starts_with('-') {
                call.service.get_or_insert_with(|| word.into_owned());
                continue;
            }
            let (name, value) = word
                .split_once('=')
                .map_or((&*word, None), |(name, value)| (name, Some(value)));
            // The AWS CLI accepts abbreviations, such as `--endpoint`.
            let is = |option: &str| name.len() > "--".len() && option.starts_with(name);
            if is(ENDPOINT_OPTION) {
                call.endpoint_option = match value {
                    Some(url) => Some((url.to_owned(), index..index + 1)),
                    None => words.next().map(|(_, url)| (url.into(), index..index + 2)),
                };
            } else if value.is_none() && OPTIONS_WITH_VALUES.into_iter().any(is) {
                words.next();
            }
        }
        call
    }

    /// Returns the endpoint to pass this call to, or `None` if it should be simulated.
    fn endpoint(&self, link: AwsLink) -> Option<String> {
        let service = self.service.as_deref()?;
        let is_in_lab = link == AwsLink::ForwardsOtherServices;
        if link == AwsLink::Simulates
            || ["configure", "help"].contains(&service)
            || (is_in_lab && service.starts_with("cloudhsm"))
        {
            return None;
        }

        // A lab's cluster depends on its own EC2 and KMS, so a catch-all endpoint doesn't take them.
        let is_part_of_lab = is_in_lab
            && OPERATIONS
                .iter()
                .any(|operation| operation.service.name() == service);
        let url = match &self.endpoint_option {
            Some((url, _)) => url.into(),
            None => service_endpoint(service)
                .or_else(|| variable(ENDPOINT).filter(|_| !is_part_of_lab))?,
        };
        if variable(LAB_ENDPOINT).as_ref() == Some(&url) {
            return None;
        }
        url.into_string().ok().filter(|url| is_outside_aws(url))
    }
}

/// Reads the variable for one service, such as `AWS_ENDPOINT_URL_SECRETS_MANAGER`.
fn service_endpoint(service: &str) -> Option<OsString> {
    let id = SERVICE_IDS
        .into_iter()
        .find_map(|(command, id)| (command == service).then_some(id))
        .unwrap_or(service)
        .replace('-', "");
    env::vars_os().find_map(|(name, value)| {
        let suffix = name.to_str()?.strip_prefix(ENDPOINT)?.strip_prefix('_')?;
        (suffix.replace('_', "").eq_ignore_ascii_case(&id) && !value.is_empty()).then_some(value)
    })
}

fn is_outside_aws(url: &str) -> bool {
    let uri = url.parse::<Uri>().ok();
    uri.as_ref().and_then(Uri::host).is_some_and(|host| {
        let host = host.trim_end_matches('.').to_ascii_lowercase();
        !AWS_DOMAINS.iter().any(|domain| host.ends_with(domain))
    })
}

/// Finds the first `aws` on the `PATH` that isn't a link to HSM Dojo.
fn next_program() -> Option<PathBuf> {
    if variable(FORWARDED).is_some() {
        return None;
    }
    let own = env::current_exe().and_then(fs::canonicalize).ok()?;
    let is_other_program = |path: &Path| {
        path.file_name() != own.file_name()
            && fs::metadata(path)
                .is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0)
    };
    env::split_paths(&variable("PATH")?)
        .map(|directory| directory.join(PROGRAM))
        .find(|path| {
            path.canonicalize()
                .is_ok_and(|path| is_other_program(&path))
        })
}

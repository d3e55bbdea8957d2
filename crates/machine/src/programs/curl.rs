//! `curl`: downloads the simulator's packages and queries the emulated EC2 instance metadata
//! service.

use dojo_base::SIMULATOR;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse, value},
    system::{
        internet::{Download, find, report_unsupported_url, save},
        machine::MachineId,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Curl;

const METADATA_URL: &str = "http://169.254.169.254/latest/";

const EXIT_USAGE: i32 = 2;
const EXIT_HTTP_ERROR: i32 = 22;
const EXIT_WRITE_ERROR: i32 = 23;

const ACCESS_DENIED_BODY: &str = "\
    <?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
    <Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>";

const BINARY_OUTPUT_WARNING: &str = "\
    Warning: Binary output can mess up your terminal. Use \"--output -\" to tell \n\
    Warning: curl to output it to your terminal anyway, or consider \"--output \n\
    Warning: <FILE>\" to save to a file.";

const PROGRESS_METER: &str =
    "  % Total    % Received % Xferd  Average Speed   Time    Time     Time  Current
                                 Dload  Upload   Total   Spent    Left  Speed
100 1935k  100 1935k    0     0  21.3M      0 --:--:-- --:--:-- --:--:-- 21.4M";

impl SimpleProgram for Curl {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('s', "silent"),
            flag('S', "show-error"),
            flag('f', "fail"),
            flag('L', "location"),
            flag('O', "remote-name"),
            value('o', "output"),
            value('X', "request"),
            value('H', "header"),
        ];
        let Ok(options) = parse("curl", arguments, &supported, context) else {
            return EXIT_USAGE;
        };
        let Some(url) = options.operands.first() else {
            context.print_error_line(
                "curl: try 'curl --help' or 'curl --manual' for more information",
            );
            return EXIT_USAGE;
        };

        if context.machine == MachineId::Instance
            && let Some(path) = url.strip_prefix(METADATA_URL)
        {
            let response = instance_metadata(path, context);
            context.print(&response);
            return 0;
        }

        let package = match find(url, context) {
            Download::Package(package) => package,
            Download::Unsupported => return report_unsupported_url(url, context),
            Download::Rejected if options.has('f') => {
                context.print_error_line("curl: (22) The requested URL returned error: 403");
                return EXIT_HTTP_ERROR;
            }
            Download::Rejected => {
                context.print_line(ACCESS_DENIED_BODY);
                return 0;
            }
        };

        let name = match options.get('o') {
            Some(name) => name,
            None if options.has('O') => url.rsplit('/').next().unwrap_or_default(),
            None => {
                context.print_error_line(BINARY_OUTPUT_WARNING);
                return EXIT_WRITE_ERROR;
            }
        };
        if let Err(reason) = save(name, package.file(), context) {
            context.print_error_line(&format!(
                "Warning: Failed to create the file {name}: {reason}\n\
                 curl: (23) Failed writing body"
            ));
            return EXIT_WRITE_ERROR;
        }
        if !options.has('s') {
            context.print_error_line(PROGRESS_METER);
        }
        0
    }
}

/// Returns the metadata service's response body for `path`, which is relative to [`METADATA_URL`].
fn instance_metadata(path: &str, context: &ProgramContext) -> String {
    let machine = context.machine();
    match path.trim_start_matches("meta-data/").trim_end_matches('/') {
        "api/token" => format!("AQAEA{}==", SIMULATOR.replace(' ', "").repeat(7)),
        "local-ipv4" => machine.address.clone(),
        "hostname" | "local-hostname" => machine.full_host_name(),
        "placement/region" => machine.aws_region().to_owned(),
        "placement/availability-zone" => format!("{}a", machine.aws_region()),
        "instance-id" => "i-0c5d9e2a7b1f4836d".to_owned(),
        "instance-type" => "t2.micro".to_owned(),
        "meta-data" | "" => {
            "hostname\ninstance-id\ninstance-type\nlocal-hostname\nlocal-ipv4\nplacement/"
                .to_owned()
        }
        _ => "<?xml version=\"1.0\" encoding=\"iso-8859-1\"?>\n<title>404 - Not Found</title>\n"
            .to_owned(),
    }
}

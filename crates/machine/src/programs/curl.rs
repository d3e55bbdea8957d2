//! `curl`: loads a package of the simulator, or what an instance of AWS knows about itself.

use dojo_base::SIMULATOR;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse, value},
    system::{
        internet::{Found, find, save, say_not_here},
        machine::MachineId,
    },
};

/// Options that only the real one has.
const OTHERS: &str = "aAbBcCdDeEFgGiIjJkKlmMnNpPqQrRtTuUvwxyYzZ# cacert cert compressed connect-timeout cookie data \
                      data-binary data-raw form get head include insecure key max-time noproxy proxy retry tlsv1.2 \
                      upload-file user user-agent verbose write-out";

/// `curl`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Curl;

/// The address at which an instance asks about itself.
const METADATA: &str = "http://169.254.169.254/latest/";

const PROGRESS: &str =
    "  % Total    % Received % Xferd  Average Speed   Time    Time     Time  Current
                                 Dload  Upload   Total   Spent    Left  Speed
100 1935k  100 1935k    0     0  21.3M      0 --:--:-- --:--:-- --:--:-- 21.4M";

impl SimpleProgram for Curl {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
            flag('s', "silent"),
            flag('S', "show-error"),
            flag('f', "fail"),
            flag('L', "location"),
            flag('O', "remote-name"),
            value('o', "output"),
            value('X', "request"),
            value('H', "header"),
        ];
        let options = match parse("curl", arguments, &known, OTHERS, context) {
            Ok(options) => options,
            Err(_) => return 2,
        };
        let Some(address) = options.operands.first() else {
            context.error_line("curl: try 'curl --help' or 'curl --manual' for more information");
            return 2;
        };
        if let Some(path) = address
            .strip_prefix(METADATA)
            .filter(|_| context.machine == MachineId::Instance)
        {
            let answer = about_instance(path, context);
            context.print(&answer);
            return 0;
        }
        let package = match find(address, context) {
            Found::Package(package) => package,
            Found::Unsupported => return say_not_here(address, context),
            Found::Refused if options.has('f') => {
                context.error_line("curl: (22) The requested URL returned error: 403");
                return 22;
            }
            Found::Refused => {
                context.line("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>");
                return 0;
            }
        };
        let remote = address
            .rsplit('/')
            .next()
            .filter(|_| options.has('O'))
            .map(str::to_owned);
        let Some(name) = options.get('o').map(str::to_owned).or(remote) else {
            context.error_line("Warning: Binary output can mess up your terminal. Use \"--output -\" to tell \nWarning: curl to output it to your terminal anyway, or consider \"--output \nWarning: <FILE>\" to save to a file.");
            return 23;
        };
        if let Err(why) = save(&name, package.file(), context) {
            context.error_line(&format!(
                "Warning: Failed to create the file {name}: {why}\ncurl: (23) Failed writing body"
            ));
            return 23;
        }
        if !options.has('s') {
            context.error_line(PROGRESS);
        }
        0
    }
}

/// Returns what the instance is told about itself.
fn about_instance(path: &str, context: &ProgramContext) -> String {
    let machine = context.machine();
    match path.trim_start_matches("meta-data/").trim_end_matches('/') {
        "api/token" => format!("AQAEA{}==", SIMULATOR.replace(' ', "").repeat(7)),
        "local-ipv4" => machine.address.clone(),
        "hostname" | "local-hostname" => machine.full_host_name(),
        "placement/region" => "us-west-2".to_owned(),
        "placement/availability-zone" => "us-west-2a".to_owned(),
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

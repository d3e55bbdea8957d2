//! Login banners and logout messages (`docs/reference/host.md` §2 and 14.1).

use dojo_base::{clock::LabTime, console::Console, versions::AmazonLinux};

use super::{
    flavour::Flavour,
    machine::{LEARNER_ADDRESS, Machine},
};

/// Prints the operating system's login banner and updates the machine's last login time.
pub(crate) fn print_login_banner(machine: &mut Machine, now: LabTime, console: &mut Console) {
    let last_login = machine.last_login.replace(now);
    match machine.flavour {
        Flavour::Linux if machine.era.versions().linux >= AmazonLinux::V2023 => {
            console.print(AMAZON_LINUX_2023);
            print_last_login(last_login, console);
        }
        Flavour::Linux => {
            print_last_login(last_login, console);
            console.print(AMAZON_LINUX_2);
        }
        Flavour::Windows => console.print(WINDOWS_SERVER_2019),
    }
}

fn print_last_login(last_login: Option<LabTime>, console: &mut Console) {
    if let Some(time) = last_login {
        console.print_line(&format!(
            "Last login: {} from {LEARNER_ADDRESS}",
            time.format("%a %b %e %T %Y")
        ));
    }
}

/// Prints the message that `ssh` shows when the connection closes. Windows has no equivalent.
pub(crate) fn print_logout_message(machine: &Machine, console: &mut Console) {
    if machine.flavour == Flavour::Linux {
        console.print_line(&format!("Connection to {} closed.", machine.address));
    }
}

const AMAZON_LINUX_2: &str = r"
       __|  __|_  )
       _|  (     /   Amazon Linux 2 AMI
      ___|\___|___|

https://aws.amazon.com/amazon-linux-2/
";

const AMAZON_LINUX_2023: &str = r"   ,     #_
   ~\_  ####_        Amazon Linux 2023
  ~~  \_#####\
  ~~     \###|
  ~~       \#/ ___   https://aws.amazon.com/linux/amazon-linux-2023
   ~~       V~' '->
    ~~~         /
      ~~._.   _/
         _/ _/
       _/m/'
";

const WINDOWS_SERVER_2019: &str = "Microsoft Windows [Version 10.0.17763.4252]\n\
    (c) 2018 Microsoft Corporation. All rights reserved.\n\n";

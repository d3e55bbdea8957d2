//! What a machine prints when somebody arrives or leaves (`docs/reference/host.md` 2 and 14.1).

use dojo_base::{clock::LabTime, console::Console, versions::AmazonLinux};

use super::{
    flavour::Flavour,
    machine::{LEARNER_ADDRESS, Machine},
};

/// Greets somebody who logs in on a machine.
pub fn greet(machine: &mut Machine, now: LabTime, console: &mut Console) {
    let last = machine.last_login.replace(now);
    match machine.flavour {
        Flavour::Linux if machine.era.versions().linux >= AmazonLinux::V2023 => {
            console.print(AMAZON_LINUX_2023);
            last.into_iter()
                .for_each(|last| console.line(&last_login(last)));
        }
        Flavour::Linux => {
            if let Some(last) = last {
                console.line(&last_login(last));
            }
            console.print(AMAZON_LINUX_2);
        }
        Flavour::Windows => console.print(WINDOWS_SERVER_2019),
    }
}

fn last_login(last: LabTime) -> String {
    format!(
        "Last login: {} from {LEARNER_ADDRESS}",
        last.format("%a %b %e %T %Y")
    )
}

/// Prints what is left on the learner's own screen when the connection closes.
pub fn say_farewell(machine: &Machine, console: &mut Console) {
    if machine.flavour == Flavour::Linux {
        console.line(&format!("Connection to {} closed.", machine.address));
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

const WINDOWS_SERVER_2019: &str = "Microsoft Windows [Version 10.0.17763.4252]\n(c) 2018 Microsoft Corporation. All rights reserved.\n\n";

//! Measures the time per command in lessons, including the checks of their goals and for damage.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "a benchmark reads the real clock and prints its results"
)]

use std::{rc::Rc, time::Instant};

use dojo_cluster::hsm::Key;
use dojo_lab::{
    Driver, FIRST_TERMINAL, Input, Lab, Start,
    course::{self, Exercise},
};

const RUNS: usize = 200;
const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";
const AS_ALICE: &str = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1";
const CMU: &str = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

fn main() {
    let list_users = format!("{CLI} user list");
    let generate = format!("{CLI} key generate-symmetric aes --label new --key-length-bytes 32");
    measure("activate-linux", &open("activate-linux", CMU), "listUsers");
    for id in ["read-logs", "read-logs-unaided", "mutual-tls-unaided"] {
        measure(id, &open(id, "true"), "ls");
        measure(id, &open(id, "true"), &list_users);
    }

    let few_keys = open("sign-a-release", AS_ALICE);
    let many_keys = with_keys(few_keys.clone(), 3_300);
    for (name, lab) in [("sign-a-release", few_keys), ("3,300 keys", many_keys)] {
        for line in ["ls", &list_users, &generate] {
            measure(name, &lab, line);
        }
    }
}

fn open(id: &str, first_line: &str) -> Lab {
    let start = Start::lesson(Exercise::find(id).unwrap(), 1).unwrap();
    let mut lab = Lab::new(start, course::built_in(id).map(Rc::new));
    Driver::new(lab.world().clock, FIRST_TERMINAL, Input::Connect).finish(&mut lab);
    run(&mut lab, first_line);
    lab
}

fn with_keys(mut lab: Lab, count: usize) -> Lab {
    let mut world = lab.world().clone();
    for hsm in world.hsms_mut() {
        for number in hsm.keys().len()..count {
            let key = Key {
                handle: hsm.next_key_handle(),
                label: format!("key-{number}"),
                ..Key::clone(&hsm.keys()[0])
            };
            assert!(hsm.put_key(&Rc::new(key)));
        }
    }
    lab.set_world(world);
    run(&mut lab, "true");
    lab
}

fn run(lab: &mut Lab, line: &str) {
    Driver::line(lab, FIRST_TERMINAL, line).finish(lab);
}

/// Prints the median time to run `line` in a copy of `lab`.
fn measure(name: &str, lab: &Lab, line: &str) {
    let mut times: Vec<_> = (0..RUNS)
        .map(|_| {
            let mut lab = lab.clone();
            let start = Instant::now();
            run(&mut lab, line);
            start.elapsed()
        })
        .collect();
    times.sort_unstable();
    let command = line.trim_start_matches(CLI).trim();
    println!(
        "{name:20} {command:24.22} {:8} µs",
        times[RUNS / 2].as_micros()
    );
}

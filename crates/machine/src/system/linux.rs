//! The initial state of the Linux laptop and the Amazon Linux client instance
//! (`docs/reference/host.md` §2 and 3).

use dojo_base::clock::LabTime;

use super::{
    flavour::Flavour,
    machine::{LEARNER_ADDRESS, LINUX_ADDRESS, Machine, MachineId},
};
use crate::files::{Contents, Files};

/// The instance's files in `/etc`, as `(path, contents)` pairs.
const SYSTEM_FILES: [(&str, &str); 5] = [
    (
        "/etc/os-release",
        r#"NAME="Amazon Linux"
VERSION="2"
ID="amzn"
ID_LIKE="centos rhel fedora"
VERSION_ID="2"
PRETTY_NAME="Amazon Linux 2"
ANSI_COLOR="0;33"
CPE_NAME="cpe:2.3:o:amazon:amazon_linux:2"
HOME_URL="https://amazonlinux.com/"
"#,
    ),
    ("/etc/system-release", "Amazon Linux release 2 (Karoo)\n"),
    ("/etc/hostname", "ip-10-0-0-10.ec2.internal\n"),
    (
        "/etc/hosts",
        "127.0.0.1   localhost localhost.localdomain localhost4 localhost4.localdomain4\n\
         ::1         localhost6 localhost6.localdomain6\n",
    ),
    (
        "/etc/passwd",
        "root:x:0:0:root:/root:/bin/bash\n\
         bin:x:1:1:bin:/bin:/sbin/nologin\n\
         daemon:x:2:2:daemon:/sbin:/sbin/nologin\n\
         nobody:x:99:99:Nobody:/:/sbin/nologin\n\
         ec2-user:x:1000:1000:EC2 Default User:/home/ec2-user:/bin/bash\n",
    ),
];

/// Creates the learner's laptop, which starts with an empty home directory.
pub(crate) fn laptop() -> Machine {
    let user = "learner";
    let home = "/home/learner";
    let mut machine = Machine::bare(
        MachineId::Laptop,
        Flavour::Linux,
        LEARNER_ADDRESS,
        "laptop",
        user,
        home,
    );
    put_system_directories(&mut machine.files);
    machine
        .files
        .put(home, Contents::Directory, user, 0o755, LabTime::default());
    machine
}

/// Creates the client instance, running Amazon Linux 2.
pub(crate) fn instance() -> Machine {
    let home = "/home/ec2-user";
    let mut machine = Machine::bare(
        MachineId::Instance,
        Flavour::Linux,
        LINUX_ADDRESS,
        "ip-10-0-0-10",
        "ec2-user",
        home,
    );

    let files = &mut machine.files;
    let start = LabTime::default();
    put_system_directories(files);
    files.put(home, Contents::Directory, "ec2-user", 0o700, start);
    files.put("/root", Contents::Directory, "root", 0o550, start);
    for (path, text) in SYSTEM_FILES {
        files.put(path, Contents::text(text), "root", 0o644, start);
    }
    machine
}

/// Upgrades an Amazon Linux 2 file system to Amazon Linux 2023.
pub(crate) fn upgrade(files: &mut Files) {
    let release = r#"NAME="Amazon Linux"
VERSION="2023"
ID="amzn"
ID_LIKE="fedora"
VERSION_ID="2023"
PLATFORM_ID="platform:al2023"
PRETTY_NAME="Amazon Linux 2023"
"#;
    let start = LabTime::default();
    files.put(
        "/etc/os-release",
        Contents::text(release),
        "root",
        0o644,
        start,
    );
    files.put(
        "/etc/system-release",
        Contents::text("Amazon Linux release 2023 (Amazon Linux)\n"),
        "root",
        0o644,
        start,
    );
    files.put(
        "/usr/bin/dnf",
        Contents::Program {
            name: "dnf".to_owned(),
            size: 2_094,
        },
        "root",
        0o755,
        start,
    );
}

fn put_system_directories(files: &mut Files) {
    files.put(
        "/home",
        Contents::Directory,
        "root",
        0o755,
        LabTime::default(),
    );
    files.put(
        "/tmp",
        Contents::Directory,
        "root",
        0o1777,
        LabTime::default(),
    );
}

//! The Linux machines of a lab: the learner's laptop, and a client instance with Amazon Linux
//! (`docs/reference/host.md` 2 and 3).

use dojo_base::clock::LabTime;

use super::{
    flavour::Flavour,
    machine::{LEARNER_ADDRESS, LINUX_ADDRESS, Machine, MachineId},
};
use crate::files::{Contents, Files};

/// Files with which people find out what machine this is.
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

/// Returns the learner's own computer.
pub fn laptop() -> Machine {
    let (user, home) = ("learner", "/home/learner");
    let mut machine = Machine::bare(
        MachineId::Laptop,
        Flavour::Linux,
        LEARNER_ADDRESS,
        "laptop",
        user,
        home,
    );
    put_system_folders(&mut machine.files);
    machine
        .files
        .put(home, Contents::Folder, user, 0o755, LabTime::default());
    machine
}

/// Returns the client instance.
pub fn instance() -> Machine {
    let flavour = Flavour::Linux;
    let home = "/home/ec2-user";
    let mut machine = Machine::bare(
        MachineId::Instance,
        flavour,
        LINUX_ADDRESS,
        "ip-10-0-0-10",
        "ec2-user",
        home,
    );
    let files = &mut machine.files;
    let start = LabTime::default();
    put_system_folders(files);
    files.put(home, Contents::Folder, "ec2-user", 0o700, start);
    files.put("/root", Contents::Folder, "root", 0o550, start);
    for (path, text) in SYSTEM_FILES {
        files.put(path, Contents::text(text), "root", 0o644, start);
    }
    machine
}

/// Makes Amazon Linux 2023 of the files of Amazon Linux 2.
pub fn upgrade(files: &mut Files) {
    let release = "NAME=\"Amazon Linux\"\nVERSION=\"2023\"\nID=\"amzn\"\nID_LIKE=\"fedora\"\nVERSION_ID=\"2023\"\nPLATFORM_ID=\"platform:al2023\"\nPRETTY_NAME=\"Amazon Linux 2023\"\n";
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

/// Puts the folders on a machine that every Linux has, and that a learner uses.
fn put_system_folders(files: &mut Files) {
    files.put("/home", Contents::Folder, "root", 0o755, LabTime::default());
    files.put("/tmp", Contents::Folder, "root", 0o1777, LabTime::default());
}

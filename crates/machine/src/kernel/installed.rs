//! Which names a machine knows: the programs that can be started, the commands that a shell carries out itself, and
//! what a real machine has besides (`docs/reference/host.md` 4, 5 and 14.4).

use crate::{
    Extension,
    system::{flavour::Flavour, machine::MachineId},
};

/// How a program is found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Found {
    /// By a name that is typed, the usual one first. A command that is `built_in` is not found when it is quoted.
    Name {
        names: &'static [&'static str],
        flavour: Flavour,
        built_in: bool,
    },
    /// By the path of a file that holds the program of this name.
    File(&'static str),
}

/// A program that can be started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Installed {
    /// The id under which it is saved, and its code is found.
    pub id: &'static str,
    found: Found,
    /// The machine that has it; `None` for every machine of the flavour.
    machine: Option<MachineId>,
    completed: bool,
}

impl Installed {
    const fn new(id: &'static str, found: Found) -> Self {
        Self {
            id,
            found,
            machine: None,
            completed: true,
        }
    }

    /// Returns a program of Linux, found by these names.
    pub const fn linux(id: &'static str, names: &'static [&'static str]) -> Self {
        Self::new(
            id,
            Found::Name {
                names,
                flavour: Flavour::Linux,
                built_in: false,
            },
        )
    }

    /// Returns a program of Windows, found by these names.
    pub const fn windows(id: &'static str, names: &'static [&'static str]) -> Self {
        Self::new(
            id,
            Found::Name {
                names,
                flavour: Flavour::Windows,
                built_in: false,
            },
        )
    }

    /// Returns a command that is part of cmd, found by these names.
    pub const fn cmd(id: &'static str, names: &'static [&'static str]) -> Self {
        Self::new(
            id,
            Found::Name {
                names,
                flavour: Flavour::Windows,
                built_in: true,
            },
        )
    }

    /// Returns a program that is found by the path of its file, on both systems.
    pub const fn file(id: &'static str, name: &'static str) -> Self {
        Self::new(id, Found::File(name))
    }

    /// Limits the program to the learner's own computer.
    pub const fn on_laptop(mut self) -> Self {
        self.machine = Some(MachineId::Laptop);
        self
    }

    /// Keeps Tab from completing the name.
    pub const fn not_completed(mut self) -> Self {
        self.completed = false;
        self
    }

    /// Returns the name of the program: the usual one of those by which it is found.
    pub const fn name(self) -> &'static str {
        match self.found {
            Found::Name { names, .. } => names[0],
            Found::File(name) => name,
        }
    }

    /// Returns true for a command that is a part of cmd.
    pub const fn is_built_in(self) -> bool {
        matches!(self.found, Found::Name { built_in: true, .. })
    }

    /// Returns the names by which a shell of this flavour finds it.
    fn names(&self, of: Flavour) -> &'static [&'static str] {
        match self.found {
            Found::Name { names, flavour, .. } if flavour == of => names,
            _ => &[],
        }
    }
}

/// What a shell knows by name, apart from the programs.
struct Names {
    /// Commands that the shell carries out itself, divided by blanks.
    built_ins: &'static str,
    /// Commands of a real machine that are not here, divided by blanks. They get no invented output, but a notice.
    missing: &'static str,
}

const LINUX: Names = Names {
    built_ins: ". : alias break cd command continue eval exec exit export history let local logout read return set \
           shift source type umask unalias unset wait",
    missing: "amazon-linux-extras arch at atq bc bg bunzip2 bzcat bzip2 cal chage chcon chgrp cksum \
              cloud-init comm cpio crontab csplit dd declare diff3 dig dir dircolors dirs disown dmesg du \
              ec2-metadata ed ethtool expand factor fallocate fg fmt fold for fuser getent getfacl getopts \
              gpasswd gpg groupadd groupdel groups gunzip gzip halt hash help hexdump host hostnamectl iconv if \
              ifconfig insmod install ionice ip iptables jobs join killall last lastlog ldd link ln localectl \
              locate logger loginctl logname look losetup lsattr lsblk lscpu lsmod lsof lspci mapfile mkfifo \
              mkfs mknod modprobe mount mountpoint namei netstat newgrp nice nproc nslookup numfmt \
              passwd patch pathchk perl pgrep pidof ping pinky pkill popd poweroff pr pushd python python2 \
              python2.7 readonly reboot rename renice reset route rsync runcon scp screen script sdiff setfacl \
              setsid sftp sha1sum sha224sum sha384sum sha512sum shred shuf shutdown split ss ssh-keygen strace \
              strings stty sum swapoff swapon sync sysctl tar tcpdump timedatectl tload top traceroute trap \
              truncate tsort tty typeset ulimit umount unexpand unlink useradd userdel usermod users \
              uuidgen vdir visudo vmstat w wall whatis whereis while xz xzcat zcat zdiff zgrep zip zless",
};

const WINDOWS: Names = Names {
    built_ins: "call cd chdir cmd color echo endlocal exit for goto if path pause popd powershell pushd rem set setlocal shift \
           start timeout title",
    missing: "arp assoc attrib auditpol bcdedit bitsadmin certreq chkdsk choice cipher clip cmdkey comp compact control \
           cscript diskpart dism doskey driverquery eventvwr expand explorer forfiles format fsutil ftp ftype getmac \
           gpedit.msc gpresult gpupdate help icacls ipconfig logoff lusrmgr.msc mklink mmc mode msg msinfo32 \
           nbtstat netsh netstat nltest nslookup openfiles pathping perfmon ping print prompt query reg regedit \
           regsvr32 replace robocopy route runas schtasks secedit services.msc setx sfc shutdown subst systeminfo takeown \
           tar taskkill taskmgr tracert tree typeperf tzutil verify vssadmin w32tm wevtutil winrm wmic wscript xcopy",
};

/// Commands of a real PowerShell that the table in `programs::windows::cmdlets` lacks.
const MISSING_CMDLETS: &str = "add-type clc clear-content clear-variable compare compare-object convertfrom-csv convertfrom-json \
           convertto-csv convertto-json copy-itemproperty diff enter-pssession epcsv export-csv \
           fc find-module fl foreach foreach-object format-list format-table ft gal gcm get-acl get-alias \
           get-ciminstance get-clipboard get-command get-computerinfo get-credential get-disk get-eventlog \
           get-executionpolicy get-help get-history get-host get-hotfix get-itemproperty get-job get-localuser \
           get-member get-module get-netadapter get-netfirewallrule get-netipaddress get-netipconfiguration \
           get-nettcpconnection get-process get-psdrive get-random get-scheduledtask get-timezone get-variable \
           get-volume get-windowsfeature get-winevent get-wmiobject ghy gm gp gps group group-object gv gwmi help \
           history icm iex ii import-certificate import-csv import-module install-module install-windowsfeature \
           invoke-command invoke-expression invoke-item invoke-restmethod ipcsv ipmo irm \
           join-path kill man new-netfirewallrule new-object new-service new-variable out-gridview out-host \
           out-string pop-location popd powershell_ise ps push-location pushd read-host remove-itemproperty \
           remove-variable resolve-dnsname resolve-path restart-computer set-acl set-alias set-date \
           set-executionpolicy set-item set-itemproperty set-service set-variable split-path spps start \
           start-bitstransfer start-job stop-computer stop-process tee tee-object test-connection \
           test-netconnection test-wsman unblock-file where where-object write-error write-verbose \
           write-warning";

/// Returns true for a command that a real PowerShell has and this one does not.
pub fn is_missing_cmdlet(name: &str) -> bool {
    MISSING_CMDLETS
        .split_ascii_whitespace()
        .any(|known| known.eq_ignore_ascii_case(name))
}

const fn names(flavour: Flavour) -> &'static Names {
    match flavour {
        Flavour::Linux => &LINUX,
        Flavour::Windows => &WINDOWS,
    }
}

/// Returns true for a command that a shell of this flavour carries out itself.
pub fn is_built_in(flavour: Flavour, name: &str) -> bool {
    names(flavour)
        .built_ins
        .split_ascii_whitespace()
        .any(|own| own == name)
}

/// Finds a program by the name that was typed on a machine. A `quoted` name is never a command of cmd itself.
pub fn find(
    extension: &Extension,
    name: &str,
    flavour: Flavour,
    machine: MachineId,
    quoted: bool,
) -> Option<&'static Installed> {
    let is_found = |program: &&Installed| {
        let hidden = quoted && program.is_built_in();
        program.names(flavour).contains(&name)
            && program.machine.is_none_or(|only| only == machine)
            && !hidden
    };
    extension.installed().find(is_found)
}

/// Finds the program that a file holds, by the name of that program.
pub fn find_file(extension: &Extension, name: &str) -> Option<&'static Installed> {
    extension
        .installed()
        .find(|program| matches!(program.found, Found::File(known) if known == name))
}

/// Returns the names of all programs and commands that can be run, in alphabetical order.
pub fn available_names(extension: &Extension, flavour: Flavour) -> Vec<&'static str> {
    let typed = extension
        .installed()
        .flat_map(|program| program.names(flavour));
    let mut all: Vec<&str> = typed
        .copied()
        .chain(names(flavour).built_ins.split_ascii_whitespace())
        .collect();
    all.sort_unstable();
    all
}

/// Returns the commands that Tab completes from the beginning of a name, in alphabetical order.
pub fn completions(extension: &Extension, flavour: Flavour, beginning: &str) -> Vec<&'static str> {
    let programs = extension
        .installed()
        .filter(|program| program.completed)
        .map(|program| program.names(flavour));
    let usual = programs.filter_map(|names| names.first().copied());
    let usual = usual.chain(names(flavour).built_ins.split_ascii_whitespace());
    let mut found: Vec<&str> = usual.filter(|name| name.starts_with(beginning)).collect();
    found.sort_unstable();
    found
}

/// Returns true for a command that a real machine has and this one does not.
pub fn is_real(flavour: Flavour, name: &str) -> bool {
    names(flavour)
        .missing
        .split(' ')
        .any(|missing| missing == name)
}

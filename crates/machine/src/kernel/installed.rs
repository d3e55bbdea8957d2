//! Looks up commands by name. This covers installed programs, shell built-ins, and real commands
//! that aren't simulated (`docs/reference/host.md` §4, 5 and 14.4).

use crate::{
    Extension,
    system::{flavour::Flavour, machine::MachineId},
};

/// How a shell finds a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lookup {
    /// The program is found by command name and has no file on disk.
    Name {
        /// The primary name, followed by any aliases.
        names: &'static [&'static str],
        flavour: Flavour,
        /// Whether this is a `cmd.exe` built-in. cmd doesn't recognize those by a quoted name.
        built_in: bool,
    },
    /// The program is an executable file that's found by path. Holds the name in that file's
    /// `Contents::Program`.
    File(&'static str),
}

/// A registry entry that tells the shell how to find a program. It's separate from the program's
/// [`ProgramCode`](crate::ProgramCode) so that lookups work before that code has loaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InstalledProgram {
    /// A stable ID that identifies the program in saved sessions and is used to look up its code.
    pub id: &'static str,
    lookup: Lookup,
    /// The only machine that has the program, or `None` if both the laptop and the instance do.
    machine: Option<MachineId>,
    tab_completes: bool,
}

impl InstalledProgram {
    const fn new(id: &'static str, lookup: Lookup) -> Self {
        Self {
            id,
            lookup,
            machine: None,
            tab_completes: true,
        }
    }

    /// Declares a Linux program. The first name is the primary one, and the rest are aliases.
    pub const fn linux(id: &'static str, names: &'static [&'static str]) -> Self {
        Self::new(
            id,
            Lookup::Name {
                names,
                flavour: Flavour::Linux,
                built_in: false,
            },
        )
    }

    /// Declares a Windows program. The first name is the primary one, and the rest are aliases.
    pub const fn windows(id: &'static str, names: &'static [&'static str]) -> Self {
        Self::new(
            id,
            Lookup::Name {
                names,
                flavour: Flavour::Windows,
                built_in: false,
            },
        )
    }

    /// Declares a cmd built-in. The first name is the primary one, and the rest are aliases.
    pub const fn cmd(id: &'static str, names: &'static [&'static str]) -> Self {
        Self::new(
            id,
            Lookup::Name {
                names,
                flavour: Flavour::Windows,
                built_in: true,
            },
        )
    }

    /// Declares a program that runs from an executable file on either operating system. `name` must
    /// match the name in the file's [`Contents::Program`](crate::files::Contents::Program).
    pub const fn file(id: &'static str, name: &'static str) -> Self {
        Self::new(id, Lookup::File(name))
    }

    /// Makes the program available only on the laptop.
    pub const fn on_laptop(mut self) -> Self {
        self.machine = Some(MachineId::Laptop);
        self
    }

    /// Excludes the program from tab completion.
    pub(crate) const fn without_completion(mut self) -> Self {
        self.tab_completes = false;
        self
    }

    /// Returns the program's primary name, which may differ from its ID.
    pub const fn name(self) -> &'static str {
        match self.lookup {
            Lookup::Name { names, .. } => names[0],
            Lookup::File(name) => name,
        }
    }

    /// Returns `true` if the program is built into the Windows `cmd` shell.
    pub const fn is_built_in(self) -> bool {
        matches!(self.lookup, Lookup::Name { built_in: true, .. })
    }

    fn names(&self, system: Flavour) -> &'static [&'static str] {
        match self.lookup {
            Lookup::Name { names, flavour, .. } if flavour == system => names,
            _ => &[],
        }
    }
}

/// The commands a shell recognizes besides the installed programs.
struct Names {
    /// The shell's built-in commands, separated by spaces.
    built_ins: &'static str,
    /// Real commands that aren't simulated, separated by spaces. Running one shows a notice instead
    /// of made-up output.
    missing: &'static str,
}

const LINUX: Names = Names {
    built_ins: ". : alias break builtin cd command continue declare eval exec exit export getopts \
        hash history let local logout mapfile read readarray readonly return set shift shopt \
        source trap type typeset umask unalias unset wait",
    missing: "amazon-linux-extras arch at atq bc bunzip2 bzcat bzip2 cal chage chcon chgrp cksum \
        cloud-init comm cpio crontab csplit dd diff3 dig dir dircolors dmesg du ec2-metadata ed \
        ethtool expand factor fallocate flock fmt fold fuser getent getfacl getopt gpasswd gpg \
        groupadd groupdel groups gunzip gzip halt hexdump host hostnamectl iconv ifconfig insmod \
        install ionice ip iptables join killall last lastlog ldd link ln localectl locate logger \
        loginctl logname look losetup lsattr lsblk lscpu lsmod lsof lspci mkfifo mkfs mknod \
        modprobe mount mountpoint namei netstat newgrp nice nproc nslookup numfmt passwd patch \
        pathchk perl pgrep pidof ping pinky pkill poweroff pr python python2 python2.7 reboot \
        rename renice reset route rsync runcon screen script sdiff setfacl setsid sftp sha1sum \
        sha224sum sha384sum sha512sum shred shuf shutdown split ss ssh-keygen strace strings stty \
        sum swapoff swapon sync sysctl tar tcpdump time timedatectl tload top traceroute truncate \
        tsort tty umount unexpand unlink useradd userdel usermod users uuidgen vdir visudo vmstat \
        w wall whatis whereis xz xzcat zcat zdiff zgrep zip zless",
};

/// Bash built-ins that aren't simulated.
const MISSING_BASH_BUILT_INS: &str = "bg bind caller compgen complete compopt dirs disown enable \
    fc fg help jobs popd pushd suspend times ulimit";

const WINDOWS: Names = Names {
    built_ins: "call cd chdir cmd color echo endlocal exit for goto if path pause popd powershell \
        pushd rem set setlocal shift start timeout title",
    missing: "arp assoc attrib auditpol bcdedit bitsadmin certreq chkdsk choice cipher clip cmdkey \
        comp compact control cscript diskpart dism doskey driverquery eventvwr expand explorer \
        forfiles format fsutil ftp ftype getmac gpedit.msc gpresult gpupdate help icacls ipconfig \
        logoff lusrmgr.msc mklink mmc mode msg msinfo32 nbtstat netsh netstat nltest nslookup \
        openfiles pathping perfmon ping print prompt query reg regedit regsvr32 replace robocopy \
        route runas schtasks secedit services.msc setx sfc shutdown subst systeminfo takeown tar \
        taskkill taskmgr tracert tree typeperf tzutil verify vssadmin w32tm wevtutil winrm wmic \
        wscript xcopy",
};

/// Real PowerShell commands that aren't simulated. See `programs::windows::cmdlets` for the
/// supported commands.
const MISSING_CMDLETS: &str = "add-type clc clear-content clear-variable compare compare-object \
    convertfrom-csv convertfrom-json convertto-csv convertto-json copy-itemproperty diff \
    enter-pssession epcsv export-csv fc find-module fl foreach foreach-object format-list \
    format-table ft gal gcm get-acl get-alias get-ciminstance get-clipboard get-command \
    get-computerinfo get-credential get-disk get-eventlog get-executionpolicy get-help get-history \
    get-host get-hotfix get-itemproperty get-job get-localuser get-member get-module \
    get-netadapter get-netfirewallrule get-netipaddress get-netipconfiguration \
    get-nettcpconnection get-process get-psdrive get-random get-scheduledtask get-timezone \
    get-variable get-volume get-windowsfeature get-winevent get-wmiobject ghy gm gp gps group \
    group-object gv gwmi help history icm iex ii import-certificate import-csv import-module \
    install-module install-windowsfeature invoke-command invoke-expression invoke-item \
    invoke-restmethod ipcsv ipmo irm join-path kill man new-netfirewallrule new-object new-service \
    new-variable out-gridview out-host out-string pop-location popd powershell_ise ps \
    push-location pushd read-host remove-itemproperty remove-variable resolve-dnsname resolve-path \
    restart-computer set-acl set-alias set-date set-executionpolicy set-item set-itemproperty \
    set-service set-variable split-path spps start start-bitstransfer start-job stop-computer \
    stop-process tee tee-object test-connection test-netconnection test-wsman unblock-file where \
    where-object write-error write-verbose write-warning";

/// Returns `true` if `name` is a real PowerShell command that isn't simulated.
pub(crate) fn is_missing_cmdlet(name: &str) -> bool {
    MISSING_CMDLETS
        .split_ascii_whitespace()
        .any(|cmdlet| cmdlet.eq_ignore_ascii_case(name))
}

const fn names(flavour: Flavour) -> &'static Names {
    match flavour {
        Flavour::Linux => &LINUX,
        Flavour::Windows => &WINDOWS,
    }
}

/// Returns `true` if `name` is a shell built-in on the given operating system.
pub(crate) fn is_built_in(flavour: Flavour, name: &str) -> bool {
    is_listed(names(flavour).built_ins, name)
}

/// Like [`is_built_in`] on Linux, but includes the built-ins that aren't simulated.
pub(crate) fn is_bash_built_in(name: &str) -> bool {
    is_built_in(Flavour::Linux, name) || is_listed(MISSING_BASH_BUILT_INS, name)
}

fn is_listed(names: &str, name: &str) -> bool {
    names.split_ascii_whitespace().any(|listed| listed == name)
}

/// Finds a program by command name. Set `quoted` if the name was typed in quotes, because cmd
/// doesn't recognize its built-ins when they're quoted.
pub(crate) fn find(
    extension: &Extension,
    name: &str,
    flavour: Flavour,
    machine: MachineId,
    quoted: bool,
) -> Option<&'static InstalledProgram> {
    extension.installed().find(|program| {
        let is_hidden = quoted && program.is_built_in();
        program.names(flavour).contains(&name)
            && program.machine.is_none_or(|only| only == machine)
            && !is_hidden
    })
}

/// Finds the program for an executable file. `name` is the program name stored in the file.
pub(crate) fn find_file(extension: &Extension, name: &str) -> Option<&'static InstalledProgram> {
    extension
        .installed()
        .find(|program| matches!(program.lookup, Lookup::File(stored) if stored == name))
}

/// Returns the sorted names of all programs, aliases, and built-ins for an operating system.
pub(crate) fn available_names(extension: &Extension, flavour: Flavour) -> Vec<&'static str> {
    let mut available: Vec<&str> = extension
        .installed()
        .flat_map(|program| program.names(flavour))
        .copied()
        .chain(names(flavour).built_ins.split_ascii_whitespace())
        .collect();
    available.sort_unstable();
    available
}

/// Returns the sorted tab completions for a partial command name. Aliases aren't included.
pub(crate) fn completions(
    extension: &Extension,
    flavour: Flavour,
    prefix: &str,
) -> Vec<&'static str> {
    let mut candidates: Vec<&str> = extension
        .installed()
        .filter(|program| program.tab_completes)
        .filter_map(|program| program.names(flavour).first().copied())
        .chain(names(flavour).built_ins.split_ascii_whitespace())
        .filter(|name| name.starts_with(prefix))
        .collect();
    candidates.sort_unstable();
    candidates
}

/// Returns `true` if the command `name` exists on a real machine but isn't simulated.
pub(crate) fn is_unsupported(flavour: Flavour, name: &str) -> bool {
    is_listed(names(flavour).missing, name)
        || (flavour == Flavour::Linux && is_listed(MISSING_BASH_BUILT_INS, name))
}

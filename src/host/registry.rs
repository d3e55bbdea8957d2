//! The registry of programs: one list, one line for each. A line names the variant and its type, the name under which
//! it is saved, and how a shell finds it.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::{
    each_file::EachFile,
    filter::Reads,
    installed::Installed,
    programs::*,
    run::{Interactive, Run, View},
    shell::Shell,
};
use crate::{clock::LabTime, cloud::Cluster, cloudhsm_cli as cli_tool, cmu, hsm::User, program::Waiting};

macro_rules! registry {
    ($($variant:ident($type:ty) $name:tt: $found:ident($($how:expr),+)$(.$limit:ident())*;)+) => {
        /// A program that has the keyboard, or waits for the one above it.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
        pub(super) enum Program {
            /// A shell on one of the machines. It is opened by a login.
            #[serde(rename = "shell")]
            Shell(Shell),
            $(#[serde(rename = $name)] $variant($type),)+
        }

        /// The number of a program in the list.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(super) enum ProgramId {
            $($variant,)+
        }

        /// Every program that can be started.
        pub(super) static INSTALLED: &[Installed] = &[
            $(Installed::$found(ProgramId::$variant, $($how),+)$(.$limit())*),+
        ];

        impl Program {
            /// Returns a program before it is started.
            pub fn new(id: ProgramId) -> Self {
                match id {
                    $(ProgramId::$variant => Self::$variant(<$type>::default()),)+
                }
            }

            /// Returns the name of the program: `shell`, or the one by which a shell finds it.
            pub fn name(&self) -> &'static str {
                match self {
                    Self::Shell(_) => "shell",
                    $(Self::$variant(_) => const { Installed::$found(ProgramId::$variant, $($how),+).name() },)+
                }
            }

            /// Returns the shell that the program is.
            pub fn as_shell(&self) -> Option<&Shell> {
                match self {
                    Self::Shell(shell) => Some(shell),
                    _ => None,
                }
            }

            /// Returns the program in the one form that all have, to handle an event.
            pub fn as_run_mut(&mut self) -> &mut dyn Run {
                match self {
                    Self::Shell(shell) => shell,
                    $(Self::$variant(program) => program,)+
                }
            }
        }

        // Without a `dyn Interactive`, because that would bring all methods into the first file of the page.
        impl Interactive for Program {
            fn waiting(&self, view: View) -> Waiting {
                match self {
                    Self::Shell(shell) => shell.waiting(view),
                    $(Self::$variant(program) => program.waiting(view),)+
                }
            }

            fn deadline(&self) -> Option<LabTime> {
                match self {
                    Self::Shell(shell) => shell.deadline(),
                    $(Self::$variant(program) => program.deadline(),)+
                }
            }

            fn prompt_kind(&self) -> &'static str {
                match self {
                    Self::Shell(shell) => shell.prompt_kind(),
                    $(Self::$variant(program) => program.prompt_kind(),)+
                }
            }

            fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
                match self {
                    Self::Shell(shell) => shell.logins(cluster),
                    $(Self::$variant(program) => program.logins(cluster),)+
                }
            }

            fn draft(&self) -> Option<&str> {
                match self {
                    Self::Shell(shell) => shell.draft(),
                    $(Self::$variant(program) => program.draft(),)+
                }
            }

            fn passwords(&self, line: &str, cluster: &Cluster) -> Vec<Range<usize>> {
                match self {
                    Self::Shell(shell) => shell.passwords(line, cluster),
                    $(Self::$variant(program) => program.passwords(line, cluster),)+
                }
            }

            fn complete(&self, line: &str, view: View) -> Vec<String> {
                match self {
                    Self::Shell(shell) => shell.complete(line, view),
                    $(Self::$variant(program) => program.complete(line, view),)+
                }
            }
        }
    };
}

registry! {
    Awk(Reads<awk::Awk>) "awk": linux(&["awk", "gawk"]);
    Base64(Reads<base64::Base64>) "base64": linux(&["base64"]);
    Basename(basename::Basename) "basename": linux(&["basename"]);
    Bash(bash::Bash) "bash": linux(&["bash", "sh"]);
    Bracket(test::Bracket) "[": linux(&["["]);
    Cat(Reads<cat::Cat>) "cat": linux(&["cat"]);
    Chmod(EachFile<chmod::Chmod>) "chmod": linux(&["chmod"]);
    Chown(EachFile<chown::Chown>) "chown": linux(&["chown"]);
    Clear(clear::Clear) "clear": linux(&["clear"]);
    Cli(cloudhsm_cli::Cli) "cli": file(cli_tool::PROGRAM);
    Cls(clear::Clear) "cls": cmd(&["cls"]);
    Cmp(Reads<cmp::Cmp>) "cmp": linux(&["cmp"]);
    Cmu(cloudhsm_mgmt_util::CloudhsmMgmtUtil) "cmu": file(cmu::PROGRAM);
    Column(Reads<column::Column>) "column": linux(&["column"]);
    Configure(configure::Configure) "configure": file("configure");
    ConfigureCli(configure_cli::ConfigureCli) "configure-cli": file("configure-cli");
    Cp(EachFile<cp::Cp>) "cp": linux(&["cp"]);
    Curl(curl::Curl) "curl": linux(&["curl"]);
    Cut(Reads<cut::Cut>) "cut": linux(&["cut"]);
    Date(date::Date) "date": linux(&["date"]);
    Df(df::Df) "df": linux(&["df"]);
    Diff(Reads<diff::Diff>) "diff": linux(&["diff"]);
    Dirname(basename::Dirname) "dirname": linux(&["dirname"]);
    Echo(echo::Echo) "echo": linux(&["echo"]);
    Egrep(grep::With<'E'>) "egrep": linux(&["egrep"]).not_completed();
    Env(env::Env) "env": linux(&["env"]);
    Expr(expr::Expr) "expr": linux(&["expr"]);
    False(r#true::False) "false": linux(&["false"]);
    Fgrep(grep::With<'F'>) "fgrep": linux(&["fgrep"]).not_completed();
    File(file::File) "file": linux(&["file"]);
    Find(find::Find) "find": linux(&["find"]);
    Free(free::Free) "free": linux(&["free"]);
    Grep(Reads<grep::Grep>) "grep": linux(&["grep"]);
    Head(Reads<head::Head>) "head": linux(&["head"]);
    Hostname(hostname::Hostname) "hostname": linux(&["hostname"]);
    Id(id::Id) "id": linux(&["id"]);
    Journalctl(journalctl::Journalctl) "journalctl": linux(&["journalctl"]);
    Jq(Reads<jq::Jq>) "jq": linux(&["jq"]);
    Kill(kill::Kill) "kill": linux(&["kill"]);
    Less(pager::Pager<false>) "less": linux(&["less"]);
    Ls(ls::Ls) "ls": linux(&["ls"]);
    Man(man::Man) "man": linux(&["man"]);
    Md5sum(Reads<sum::Sum<128>>) "md5sum": linux(&["md5sum"]);
    Mkdir(EachFile<mkdir::Mkdir>) "mkdir": linux(&["mkdir"]);
    Mktemp(mktemp::Mktemp) "mktemp": linux(&["mktemp"]);
    More(pager::Pager<true>) "more": linux(&["more"]);
    Mstsc(mstsc::Mstsc) "mstsc": windows(&["mstsc", "mstsc.exe"]).on_laptop();
    Mv(EachFile<mv::Mv>) "mv": linux(&["mv"]);
    Nano(editor::Nano) "nano": linux(&["nano"]);
    Nl(Reads<nl::Nl>) "nl": linux(&["nl"]);
    Nohup(nohup::Nohup) "nohup": linux(&["nohup"]);
    Od(Reads<od::Od>) "od": linux(&["od"]);
    Openssl(openssl::Openssl) "openssl": linux(&["openssl"]);
    Paste(Reads<paste::Paste>) "paste": linux(&["paste"]);
    Printenv(printenv::Printenv) "printenv": linux(&["printenv"]);
    Printf(printf::Printf) "printf": linux(&["printf"]);
    Ps(ps::Ps) "ps": linux(&["ps"]);
    Pwd(pwd::Pwd) "pwd": linux(&["pwd"]);
    Readlink(readlink::Readlink<false>) "readlink": linux(&["readlink"]);
    Realpath(readlink::Readlink<true>) "realpath": linux(&["realpath"]);
    Rev(Reads<rev::Rev>) "rev": linux(&["rev"]);
    Rm(EachFile<rm::Rm>) "rm": linux(&["rm"]);
    Rmdir(EachFile<rmdir::Rmdir>) "rmdir": linux(&["rmdir"]);
    Rpm(rpm::Rpm) "rpm": linux(&["rpm"]);
    Sed(Reads<sed::Sed>) "sed": linux(&["sed"]);
    Seq(seq::Seq) "seq": linux(&["seq"]);
    Service(service::Service) "service": linux(&["service"]);
    Sha256sum(Reads<sum::Sum<256>>) "sha256sum": linux(&["sha256sum"]);
    Sleep(sleep::Sleep) "sleep": linux(&["sleep"]);
    Sort(Reads<sort::Sort>) "sort": linux(&["sort"]);
    Ssh(ssh::Ssh) "ssh": linux(&["ssh"]).on_laptop();
    Stat(stat::Stat) "stat": linux(&["stat"]);
    Su(su::Su) "su": linux(&["su"]);
    Sudo(sudo::Sudo) "sudo": linux(&["sudo"]);
    Systemctl(systemctl::Systemctl) "systemctl": linux(&["systemctl"]);
    Tac(Reads<tac::Tac>) "tac": linux(&["tac"]);
    Tail(tail::Tail) "tail": linux(&["tail"]);
    Tee(Reads<tee::Tee>) "tee": linux(&["tee"]);
    Test(test::Test) "test": linux(&["test"]);
    Timeout(timeout::Timeout) "timeout": linux(&["timeout"]);
    Touch(EachFile<touch::Touch>) "touch": linux(&["touch"]);
    Tr(Reads<tr::Tr>) "tr": linux(&["tr"]);
    True(r#true::True) "true": linux(&["true"]);
    Uname(uname::Uname) "uname": linux(&["uname"]);
    Uniq(Reads<uniq::Uniq>) "uniq": linux(&["uniq"]);
    Uptime(uptime::Uptime) "uptime": linux(&["uptime"]);
    Vim(editor::Vim) "vim": linux(&["vim", "vi"]);
    Wc(Reads<wc::Wc>) "wc": linux(&["wc"]);
    Wget(wget::Wget) "wget": linux(&["wget"]);
    Which(which::Which) "which": linux(&["which"]);
    Who(who::Who) "who": linux(&["who"]);
    Whoami(whoami::Whoami) "whoami": linux(&["whoami"]);
    Xargs(xargs::Xargs) "xargs": linux(&["xargs"]);
    Xxd(Reads<xxd::Xxd>) "xxd": linux(&["xxd"]);
    Yes(yes::Yes) "yes": linux(&["yes"]);
    Yum(yum::Yum) "yum": linux(&["yum"]);
    // The commands of Windows.
    Certutil(windows::certutil::Certutil) "certutil": windows(&["certutil"]);
    Cmdlet(windows::cmdlets::Cmdlet) "cmdlet": file("cmdlet");
    Copy(EachFile<windows::copy::Copy>) "copy": cmd(&["copy"]).not_completed();
    WindowsDate(windows::clock::Date) "windows-date": cmd(&["date"]);
    Del(EachFile<windows::del::Del>) "del": cmd(&["del", "erase"]);
    Dir(windows::dir::Dir) "dir": cmd(&["dir"]);
    Fc(windows::fc::Fc) "fc": windows(&["fc"]);
    WindowsFind(Reads<windows::find::Find>) "windows-find": windows(&["find"]);
    Findstr(Reads<windows::findstr::Findstr>) "findstr": windows(&["findstr"]);
    WindowsHostname(windows::names::Hostname) "windows-hostname": windows(&["hostname"]);
    Md(windows::md::Md) "md": cmd(&["md", "mkdir"]);
    WindowsMore(Reads<windows::more::More>) "windows-more": windows(&["more"]);
    Move(EachFile<windows::r#move::Move>) "move": cmd(&["move"]);
    Net(windows::net::Net) "net": windows(&["net"]);
    Notepad(editor::Notepad) "notepad": windows(&["notepad"]);
    Rd(EachFile<windows::rd::Rd>) "rd": cmd(&["rd", "rmdir"]);
    Ren(windows::ren::Ren) "ren": cmd(&["ren", "rename"]);
    Sc(windows::sc::Sc) "sc": windows(&["sc"]);
    WindowsSort(Reads<windows::sort::Sort>) "windows-sort": windows(&["sort"]);
    Tasklist(windows::tasklist::Tasklist) "tasklist": windows(&["tasklist"]);
    WindowsTime(windows::clock::Time) "windows-time": cmd(&["time"]);
    Type(windows::r#type::Type) "type": cmd(&["type"]);
    Ver(windows::names::Ver) "ver": cmd(&["ver"]);
    Vol(windows::names::Vol) "vol": cmd(&["vol"]);
    Where(windows::r#where::Where) "where": windows(&["where"]);
    WindowsWhoami(windows::names::Whoami) "windows-whoami": windows(&["whoami"]);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::host::{
        Flavour, MachineId,
        installed::{available_names, completions, find},
    };

    #[test]
    fn names_are_found_on_the_machines_that_have_them() {
        let found = |name, flavour, machine, quoted| find(INSTALLED, name, flavour, machine, quoted).is_some();
        assert!(found("ls", Flavour::Linux, MachineId::Instance, true));
        assert!(!found("ls", Flavour::Windows, MachineId::Instance, false));
        assert!(found("ssh", Flavour::Linux, MachineId::Laptop, false));
        assert!(!found("ssh", Flavour::Linux, MachineId::Instance, false));
        assert!(found("mstsc.exe", Flavour::Windows, MachineId::Laptop, true));
        assert!(found("dir", Flavour::Windows, MachineId::Laptop, false));
        assert!(!found("dir", Flavour::Windows, MachineId::Laptop, true), "a command of cmd itself");
    }

    #[test]
    fn a_program_has_the_name_that_finds_it() {
        for (id, name) in [
            (ProgramId::Cmu, cmu::PROGRAM),
            (ProgramId::Ssh, "ssh"),
            (ProgramId::Mstsc, "mstsc"),
            (ProgramId::Cat, "cat"),
            (ProgramId::Cls, "cls"),
        ] {
            assert_eq!(Program::new(id).name(), name);
        }
    }

    #[test]
    fn lists_of_names_are_complete_and_sorted() {
        let linux = available_names(INSTALLED, Flavour::Linux);
        assert!(linux.is_sorted_by(|one, next| one < next), "{linux:?}");
        assert!(["cat", "cd", "ls", "ssh", "sudo"].iter().all(|name| linux.contains(name)), "{linux:?}");
        let windows = available_names(INSTALLED, Flavour::Windows);
        assert!(windows.is_sorted_by(|one, next| one < next), "{windows:?}");
        assert!(["cd", "dir", "findstr", "set"].iter().all(|name| windows.contains(name)), "{windows:?}");
        assert_eq!(completions(INSTALLED, Flavour::Linux, "cl"), ["clear"]);
        assert_eq!(completions(INSTALLED, Flavour::Windows, "ce"), ["certutil"]);
    }
}

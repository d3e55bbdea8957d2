//! The table of all programs in this crate.
//!
//! Each row has the program's ID, its type, and the [`InstalledProgram`] constructor that
//! determines how a shell finds it. IDs appear in saved sessions, so they must not change. The
//! programs are divided into three lists so that the web app can download each list's code
//! separately.
//!
//! # Adding a program
//!
//! The shells and Unix programs grow only when a lesson or a real procedure needs it.
//!
//! 1. Copy `programs/whoami.rs`, or build on `support/filter.rs`, `support/each_file.rs`, or
//!    `kernel/launch.rs`.
//! 2. Add the module to `programs/mod.rs` and to a list here. The list determines its chunk (see
//!    `docs/loading.md`), so use `OTHER_CODE` unless learners need it for their first few commands.
//! 3. Remove its name from the `missing` list in `kernel/installed.rs`.
//! 4. Add test commands to `crates/machine/tests/suite/real_shell/`, and record the real output
//!    with `make oracle RENEW=1`.

use super::*;
use crate::{
    InstalledProgram, ProgramCode,
    shell::{BASH, CMD},
    support::{each_file::EachFile, filter::FilterProgram, real_options},
};

macro_rules! registry {
    ($($(#[$doc:meta])* $list:ident($($extra:path)?) {
        $($id:literal => $type:ty, $constructor:ident($names:expr)$(.$modifier:ident())*;)+
    })+) => {
        /// Every program in this crate, including those whose code hasn't been downloaded yet.
        pub(crate) static INSTALLED: &[InstalledProgram] = &[
            $($(InstalledProgram::$constructor($id, $names)$(.$modifier())*,)+)+
        ];

        $($(#[$doc])* pub static $list: &[ProgramCode] = &[$($extra,)? $(ProgramCode::of::<$type>($id)),+];)+
    };
}

registry! {
    /// The code for Bash and the Linux programs that users typically run first.
    LINUX_CODE(BASH) {
        "cat" => FilterProgram<cat::Cat>, linux(&["cat"]);
        "clear" => clear::Clear, linux(&["clear"]);
        "cp" => EachFile<cp::Cp>, linux(&["cp"]);
        "echo" => echo::Echo, linux(&["echo"]);
        "ls" => ls::Ls, linux(&["ls"]);
        "pwd" => pwd::Pwd, linux(&["pwd"]);
        "ssh" => ssh::Ssh, linux(&["ssh"]).on_laptop();
        "sudo" => sudo::Sudo, linux(&["sudo"]);
    }
    /// The code for cmd, PowerShell, and the Windows programs that users typically run first.
    WINDOWS_CODE(CMD) {
        "cls" => clear::Clear, cmd(&["cls"]);
        "mstsc" => mstsc::Mstsc, windows(&["mstsc", "mstsc.exe"]).on_laptop();
        "dir" => windows::dir::Dir, cmd(&["dir"]);
        "type" => windows::r#type::Type, cmd(&["type"]);
    }
    /// The code for the remaining programs, which aren't in [`LINUX_CODE`] or [`WINDOWS_CODE`].
    OTHER_CODE(real_options::CODE) {
        "awk" => FilterProgram<awk::Awk>, linux(&["awk", "gawk"]);
        "base64" => FilterProgram<base64::Base64>, linux(&["base64"]);
        "basename" => basename::Basename, linux(&["basename"]);
        "bash" => bash::Bash, linux(&["bash"]);
        "[" => test::Bracket, linux(&["["]);
        "chmod" => EachFile<chmod::Chmod>, linux(&["chmod"]);
        "chown" => EachFile<chown::Chown>, linux(&["chown"]);
        "cmp" => FilterProgram<cmp::Cmp>, linux(&["cmp"]);
        "column" => FilterProgram<column::Column>, linux(&["column"]);
        "curl" => curl::Curl, linux(&["curl"]);
        "cut" => FilterProgram<cut::Cut>, linux(&["cut"]);
        "date" => date::Date, linux(&["date"]);
        "df" => df::Df, linux(&["df"]);
        "diff" => FilterProgram<diff::Diff>, linux(&["diff"]);
        "dirname" => basename::Dirname, linux(&["dirname"]);
        "dnf" => dnf::Dnf, file("dnf");
        "egrep" => grep::GrepAlias<'E'>, linux(&["egrep"]).without_completion();
        "env" => env::Env, linux(&["env"]);
        "expr" => expr::Expr, linux(&["expr"]);
        "false" => r#true::False, linux(&["false"]);
        "fgrep" => grep::GrepAlias<'F'>, linux(&["fgrep"]).without_completion();
        "file" => file::File, linux(&["file"]);
        "find" => find::Find, linux(&["find"]);
        "free" => free::Free, linux(&["free"]);
        "grep" => FilterProgram<grep::Grep>, linux(&["grep"]);
        "head" => FilterProgram<head::Head>, linux(&["head"]);
        "hostname" => hostname::Hostname, linux(&["hostname"]);
        "id" => id::Id, linux(&["id"]);
        "journalctl" => journalctl::Journalctl, linux(&["journalctl"]);
        "jq" => FilterProgram<jq::Jq>, linux(&["jq"]);
        "kill" => kill::Kill, linux(&["kill"]);
        "less" => pager::Pager<false>, linux(&["less"]);
        "man" => man::Man, linux(&["man"]);
        "md5sum" => FilterProgram<sum::Sum<128>>, linux(&["md5sum"]);
        "mkdir" => EachFile<mkdir::Mkdir>, linux(&["mkdir"]);
        "mktemp" => mktemp::Mktemp, linux(&["mktemp"]);
        "more" => pager::Pager<true>, linux(&["more"]);
        "mv" => EachFile<mv::Mv>, linux(&["mv"]);
        "nano" => editor::Nano, linux(&["nano"]);
        "nc" => nc::Nc, linux(&["nc", "ncat"]);
        "nl" => FilterProgram<nl::Nl>, linux(&["nl"]);
        "nohup" => nohup::Nohup, linux(&["nohup"]);
        "od" => FilterProgram<od::Od>, linux(&["od"]);
        "openssl" => openssl::Openssl, linux(&["openssl"]);
        "paste" => FilterProgram<paste::Paste>, linux(&["paste"]);
        "printenv" => printenv::Printenv, linux(&["printenv"]);
        "printf" => printf::Printf, linux(&["printf"]);
        "ps" => ps::Ps, linux(&["ps"]);
        "readlink" => readlink::Readlink<false>, linux(&["readlink"]);
        "realpath" => readlink::Readlink<true>, linux(&["realpath"]);
        "rev" => FilterProgram<rev::Rev>, linux(&["rev"]);
        "rm" => EachFile<rm::Rm>, linux(&["rm"]);
        "rmdir" => EachFile<rmdir::Rmdir>, linux(&["rmdir"]);
        "rpm" => rpm::Rpm, linux(&["rpm"]);
        "scp" => ssh::Scp, linux(&["scp"]).on_laptop();
        "sed" => FilterProgram<sed::Sed>, linux(&["sed"]);
        "seq" => seq::Seq, linux(&["seq"]);
        "service" => service::Service, linux(&["service"]);
        "sh" => bash::Sh, linux(&["sh"]);
        "sha256sum" => FilterProgram<sum::Sum<256>>, linux(&["sha256sum"]);
        "sleep" => sleep::Sleep, linux(&["sleep"]);
        "sort" => FilterProgram<sort::Sort>, linux(&["sort"]);
        "stat" => stat::Stat, linux(&["stat"]);
        "su" => su::Su, linux(&["su"]);
        "systemctl" => systemctl::Systemctl, linux(&["systemctl"]);
        "tac" => FilterProgram<tac::Tac>, linux(&["tac"]);
        "tail" => tail::Tail, linux(&["tail"]);
        "tee" => FilterProgram<tee::Tee>, linux(&["tee"]);
        "test" => test::Test, linux(&["test"]);
        "timeout" => timeout::Timeout, linux(&["timeout"]);
        "touch" => EachFile<touch::Touch>, linux(&["touch"]);
        "tr" => FilterProgram<tr::Tr>, linux(&["tr"]);
        "true" => r#true::True, linux(&["true"]);
        "uname" => uname::Uname, linux(&["uname"]);
        "uniq" => FilterProgram<uniq::Uniq>, linux(&["uniq"]);
        "unzip" => unzip::Unzip, linux(&["unzip"]);
        "uptime" => uptime::Uptime, linux(&["uptime"]);
        "vim" => editor::Vim, linux(&["vim", "vi"]);
        "watch" => watch::Watch, linux(&["watch"]);
        "wc" => FilterProgram<wc::Wc>, linux(&["wc"]);
        "wget" => wget::Wget, linux(&["wget"]);
        "which" => which::Which, linux(&["which"]);
        "who" => who::Who, linux(&["who"]);
        "whoami" => whoami::Whoami, linux(&["whoami"]);
        "xargs" => xargs::Xargs, linux(&["xargs"]);
        "xxd" => FilterProgram<xxd::Xxd>, linux(&["xxd"]);
        "yes" => yes::Yes, linux(&["yes"]);
        "yum" => yum::Yum, linux(&["yum"]);
        // Windows commands
        "certutil" => windows::certutil::Certutil, windows(&["certutil"]);
        "cmdlet" => windows::cmdlets::Cmdlet, file("cmdlet");
        "copy" => EachFile<windows::copy::Copy>, cmd(&["copy"]).without_completion();
        "windows-curl" => curl::Curl, windows(&["curl"]);
        "windows-date" => windows::clock::Date, cmd(&["date"]);
        "del" => EachFile<windows::del::Del>, cmd(&["del", "erase"]);
        "fc" => windows::fc::Fc, windows(&["fc"]);
        "windows-find" => FilterProgram<windows::find::Find>, windows(&["find"]);
        "findstr" => FilterProgram<windows::findstr::Findstr>, windows(&["findstr"]);
        "windows-hostname" => windows::identity::Hostname, windows(&["hostname"]);
        "md" => windows::md::Md, cmd(&["md", "mkdir"]);
        "windows-more" => FilterProgram<windows::more::More>, windows(&["more"]);
        "move" => EachFile<windows::r#move::Move>, cmd(&["move"]);
        "msiexec" => windows::msiexec::Msiexec, windows(&["msiexec"]);
        "net" => windows::net::Net, windows(&["net"]);
        "notepad" => editor::Notepad, windows(&["notepad"]);
        "windows-openssl" => openssl::Openssl, file("openssl");
        "rd" => EachFile<windows::rd::Rd>, cmd(&["rd", "rmdir"]);
        "ren" => windows::ren::Ren, cmd(&["ren", "rename"]);
        "sc" => windows::sc::Sc, windows(&["sc"]);
        "windows-sort" => FilterProgram<windows::sort::Sort>, windows(&["sort"]);
        "tasklist" => windows::tasklist::Tasklist, windows(&["tasklist"]);
        "windows-time" => windows::clock::Time, cmd(&["time"]);
        "ver" => windows::identity::Ver, cmd(&["ver"]);
        "vol" => windows::identity::Vol, cmd(&["vol"]);
        "where" => windows::r#where::Where, windows(&["where"]);
        "windows-whoami" => windows::identity::Whoami, windows(&["whoami"]);
    }
}

/// Looks up a program by ID. Use this to start a specific program without going through a shell's
/// command lookup.
///
/// # Panics
/// Panics if the ID isn't in the registry.
pub(crate) fn by_id(id: &str) -> &'static InstalledProgram {
    INSTALLED
        .iter()
        .find(|installed| installed.id == id)
        .expect("the program ID should be in the registry")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        Extension, Flavour, MachineId,
        kernel::installed::{available_names, completions, find},
    };

    #[test]
    fn lookup_depends_on_operating_system_machine_and_quoting() {
        let found = |name, flavour, machine, quoted| {
            find(&Extension::NONE, name, flavour, machine, quoted).is_some()
        };
        assert!(found("ls", Flavour::Linux, MachineId::Instance, true));
        assert!(!found("ls", Flavour::Windows, MachineId::Instance, false));
        assert!(found("ssh", Flavour::Linux, MachineId::Laptop, false));
        assert!(!found("ssh", Flavour::Linux, MachineId::Instance, false));
        assert!(found(
            "mstsc.exe",
            Flavour::Windows,
            MachineId::Laptop,
            true
        ));
        assert!(found("dir", Flavour::Windows, MachineId::Laptop, false));
        assert!(
            !found("dir", Flavour::Windows, MachineId::Laptop, true),
            "quoting should hide a cmd built-in"
        );
    }

    #[test]
    fn program_name_is_its_primary_command_name() {
        for (id, name) in [
            ("ssh", "ssh"),
            ("mstsc", "mstsc"),
            ("cat", "cat"),
            ("cls", "cls"),
            ("windows-find", "find"),
        ] {
            assert_eq!(by_id(id).name(), name);
        }
    }

    #[test]
    fn name_lists_are_complete_and_sorted() {
        let linux = available_names(&Extension::NONE, Flavour::Linux);
        assert!(linux.is_sorted_by(|a, b| a < b), "{linux:?}");
        for name in ["cat", "cd", "ls", "ssh", "sudo"] {
            assert!(linux.contains(&name), "{linux:?}");
        }

        let windows = available_names(&Extension::NONE, Flavour::Windows);
        assert!(windows.is_sorted_by(|a, b| a < b), "{windows:?}");
        for name in ["cd", "dir", "findstr", "set"] {
            assert!(windows.contains(&name), "{windows:?}");
        }

        assert_eq!(
            completions(&Extension::NONE, Flavour::Linux, "cl"),
            ["clear"]
        );
        assert_eq!(
            completions(&Extension::NONE, Flavour::Windows, "ce"),
            ["certutil"]
        );
    }
}

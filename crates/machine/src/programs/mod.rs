//! The emulated programs, such as `ls`, `grep`, and `openssl`.
//!
//! Each program is a serializable type that holds its own state. Most implement one of three
//! traits:
//!
//! - [`SimpleProgram`](crate::SimpleProgram), for a program that does all its work at startup
//! - [`Filter`](crate::support::filter::Filter), for one that reads files or standard input
//! - [`FileOperation`](crate::support::each_file::FileOperation), for one that acts on each file
//!   operand
//!
//! The rest implement [`Run`](crate::Run) directly. To be available in a shell, a program must be
//! listed in [`registry`].

pub(crate) mod awk;
pub(crate) mod base64;
pub(crate) mod basename;
pub(crate) mod bash;
pub(crate) mod cat;
pub(crate) mod chmod;
pub(crate) mod chown;
pub(crate) mod clear;
pub(crate) mod cmp;
pub(crate) mod column;
pub(crate) mod cp;
pub(crate) mod curl;
pub(crate) mod cut;
pub(crate) mod date;
pub(crate) mod df;
pub(crate) mod diff;
pub(crate) mod dnf;
pub(crate) mod echo;
pub(crate) mod editor;
pub(crate) mod env;
pub(crate) mod expr;
pub(crate) mod file;
pub(crate) mod find;
pub(crate) mod free;
pub(crate) mod grep;
pub(crate) mod head;
pub(crate) mod hostname;
pub(crate) mod id;
pub(crate) mod journalctl;
pub(crate) mod jq;
pub(crate) mod kill;
pub(crate) mod ls;
pub(crate) mod man;
pub(crate) mod mkdir;
pub(crate) mod mktemp;
pub(crate) mod mstsc;
pub(crate) mod mv;
pub(crate) mod nc;
pub(crate) mod nl;
pub(crate) mod nohup;
pub(crate) mod od;
pub(crate) mod openssl;
pub(crate) mod pager;
pub(crate) mod paste;
pub(crate) mod printenv;
pub(crate) mod printf;
pub(crate) mod ps;
pub(crate) mod pwd;
pub(crate) mod readlink;
pub(crate) mod registry;
pub(crate) mod rev;
pub(crate) mod rm;
pub(crate) mod rmdir;
pub(crate) mod rpm;
pub(crate) mod sed;
pub(crate) mod seq;
pub(crate) mod service;
pub(crate) mod sleep;
pub(crate) mod sort;
pub(crate) mod ssh;
pub(crate) mod stat;
pub(crate) mod su;
pub(crate) mod sudo;
pub(crate) mod sum;
pub(crate) mod systemctl;
pub(crate) mod tac;
pub(crate) mod tail;
pub(crate) mod tee;
pub(crate) mod test;
pub(crate) mod timeout;
pub(crate) mod touch;
pub(crate) mod tr;
pub(crate) mod r#true;
pub(crate) mod uname;
pub(crate) mod uniq;
pub(crate) mod unzip;
pub(crate) mod uptime;
pub(crate) mod watch;
pub(crate) mod wc;
pub(crate) mod wget;
pub(crate) mod which;
pub(crate) mod who;
pub(crate) mod whoami;
pub(crate) mod windows;
pub(crate) mod xargs;
pub(crate) mod xxd;
pub(crate) mod yes;
pub(crate) mod yum;

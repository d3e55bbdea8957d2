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

pub mod awk;
pub mod base64;
pub mod basename;
pub mod bash;
pub mod cat;
pub mod chmod;
pub mod chown;
pub mod clear;
pub mod cmp;
pub mod column;
pub mod cp;
pub mod curl;
pub mod cut;
pub mod date;
pub mod df;
pub mod diff;
pub mod dnf;
pub mod echo;
pub mod editor;
pub mod env;
pub mod expr;
pub mod file;
pub mod find;
pub mod free;
pub mod grep;
pub mod head;
pub mod hostname;
pub mod id;
pub mod journalctl;
pub mod jq;
pub mod kill;
pub mod ls;
pub mod man;
pub mod mkdir;
pub mod mktemp;
pub mod mstsc;
pub mod mv;
pub mod nc;
pub mod nl;
pub mod nohup;
pub mod od;
pub mod openssl;
pub mod pager;
pub mod paste;
pub mod printenv;
pub mod printf;
pub mod ps;
pub mod pwd;
pub mod readlink;
pub mod registry;
pub mod rev;
pub mod rm;
pub mod rmdir;
pub mod rpm;
pub mod sed;
pub mod seq;
pub mod service;
pub mod sleep;
pub mod sort;
pub mod ssh;
pub mod stat;
pub mod su;
pub mod sudo;
pub mod sum;
pub mod systemctl;
pub mod tac;
pub mod tail;
pub mod tee;
pub mod test;
pub mod timeout;
pub mod touch;
pub mod tr;
pub mod r#true;
pub mod uname;
pub mod uniq;
pub mod unzip;
pub mod uptime;
pub mod watch;
pub mod wc;
pub mod wget;
pub mod which;
pub mod who;
pub mod whoami;
pub mod windows;
pub mod xargs;
pub mod xxd;
pub mod yes;
pub mod yum;

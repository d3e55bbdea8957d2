//! The command line for `cargo xtask`.

#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::disallowed_types, reason = "the arguments are real paths")]

use std::path::PathBuf;

use clap::{Arg, ArgAction, Command, value_parser};
use xtask::release::version::Part;

fn main() -> anyhow::Result<()> {
    let matches = command().get_matches();
    let (task, args) = matches.subcommand().expect("a task is required");
    let path = |name| args.get_one::<PathBuf>(name).expect("paths are required");
    let text = |name| args.get_one::<String>(name).map(String::as_str);
    match task {
        "seal" => xtask::seal::run(path("TRUNK_DIR"), path("DIST")),
        "offline" => xtask::offline::run(path("DIST")),
        "single" => xtask::single::run(path("DIST"), path("PAGE")),
        "manual" => xtask::release::manual::run(path("DIRECTORY")),
        "notes" => xtask::release::notes::run(text("tag"), text("link-base")),
        "record" if args.get_flag("save") => xtask::release::record::save(),
        "record" => xtask::release::record::check(),
        "raise-version" => {
            let part = match text("part") {
                Some("minor") => Part::Minor,
                _ => Part::Patch,
            };
            xtask::release::version::raise(part, text("DATE").expect("it's required"))
        }
        _ => unreachable!("clap rejects unknown tasks"),
    }
}

fn command() -> Command {
    Command::new("xtask")
        .bin_name("cargo xtask")
        .about(env!("CARGO_PKG_DESCRIPTION"))
        .subcommand_required(true)
        .arg_required_else_help(true)
        .subcommands([
            Command::new("seal")
                .about("Turn Trunk's output into the release build")
                .arg(path_arg("TRUNK_DIR", "Trunk's output directory"))
                .arg(path_arg("DIST", "The directory to create or replace")),
            Command::new("offline")
                .about("Generate the service worker for a release build")
                .arg(path_arg("DIST", "The release build")),
            Command::new("single")
                .about("Pack a release build into one HTML file")
                .arg(path_arg("DIST", "The release build"))
                .arg(path_arg("PAGE", "The file to create or replace")),
            Command::new("manual")
                .about("Copy the documentation, and the files that it links to, for an archive")
                .arg(path_arg("DIRECTORY", "The directory to add them to")),
            Command::new("notes")
                .about("Print this version's release notes from the changelog")
                .args([
                    Arg::new("tag")
                        .long("tag")
                        .help("Fail unless this Git tag names the version"),
                    Arg::new("link-base")
                        .long("link-base")
                        .help("The URL to put before each relative link"),
                ]),
            Command::new("record")
                .about("Check that `make save-release` recorded this version and its source code")
                .arg(
                    Arg::new("save")
                        .long("save")
                        .help("Record them instead")
                        .action(ArgAction::SetTrue),
                ),
            Command::new("raise-version")
                .about("Give the next release its number")
                .arg(Arg::new("DATE").help("The release date").required(true))
                .arg(
                    Arg::new("part")
                        .long("part")
                        .help("The part of the number to raise")
                        .value_parser(["patch", "minor"])
                        .default_value("patch"),
                ),
        ])
}

fn path_arg(name: &'static str, help: &'static str) -> Arg {
    Arg::new(name)
        .help(help)
        .required(true)
        .value_parser(value_parser!(PathBuf))
}

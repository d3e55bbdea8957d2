//! `file`: what kind of data a file holds.

use serde::{Deserialize, Serialize};

use crate::{
    files::Contents,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        options::{flag, parse},
        wording,
    },
};

/// `file`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct File;

impl SimpleProgram for File {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let options = match parse(
            "file",
            arguments,
            &[flag('b', "brief")],
            "cCeFfhiklLmnNprsvzZ0 mime",
            context,
        ) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if options.operands.is_empty() {
            context.error_line("Usage: file [-bchikLlNnprsvz0] [--apple] [--mime-encoding] [--mime-type]\n            [-e testname] [-F separator] [-f namefile] [-m magicfiles] file ...\n       file -C [-m magicfiles]\n       file [--help]");
            return 1;
        }
        let width = options
            .operands
            .iter()
            .map(|name| name.chars().count() + 1)
            .max()
            .unwrap_or(0);
        for file in &options.operands {
            let kind = match context.files().find(&context.resolve(file), &context.user) {
                Err(error) => format!("cannot open ({})", wording::linux(error)),
                Ok(entry) if entry.is_folder() => "directory".to_owned(),
                Ok(entry) if matches!(entry.contents, Contents::Program { .. }) => {
                    return context.report_unsupported("running the file command on an executable");
                }
                Ok(_) => match context.read(file) {
                    Ok(bytes) => kind(bytes),
                    Err(_) => "regular file, no read permission".to_owned(),
                },
            };
            let name = format!("{file}:");
            context.line(&if options.has('b') {
                kind
            } else {
                format!("{name:<width$} {kind}")
            });
        }
        0
    }
}

fn kind(bytes: &[u8]) -> String {
    const BEGINNINGS: [(&str, &str); 5] = [
        ("-----BEGIN CERTIFICATE-----", "PEM certificate"),
        ("-----BEGIN CERTIFICATE REQ", "PEM certificate request"),
        ("-----BEGIN RSA PRIVATE", "PEM RSA private key"),
        (
            "#!/bin/bash",
            "Bourne-Again shell script, ASCII text executable",
        ),
        ("#!/bin/sh", "POSIX shell script, ASCII text executable"),
    ];
    let Ok(text) = std::str::from_utf8(bytes) else {
        return "data".to_owned();
    };
    if let Some((_, kind)) = BEGINNINGS.iter().find(|(start, _)| text.starts_with(start)) {
        return (*kind).to_owned();
    }
    let is_control =
        |character: char| character.is_control() && !"\t\n\r\x0c\x1b\x08\x07".contains(character);
    let details = match () {
        () if text.is_empty() => return "empty".to_owned(),
        () if text.len() == 1 => return "very short file (no magic)".to_owned(),
        () if text.contains(is_control) => return "data".to_owned(),
        () if !text.contains('\n') => ", with no line terminators",
        () if text.lines().count() == text.matches("\r\n").count() => {
            ", with CRLF line terminators"
        }
        () => "",
    };
    let long = if text.lines().any(|line| line.len() > 300) {
        ", with very long lines"
    } else {
        ""
    };
    format!(
        "{} text{long}{details}",
        if text.is_ascii() {
            "ASCII"
        } else {
            "UTF-8 Unicode"
        }
    )
}

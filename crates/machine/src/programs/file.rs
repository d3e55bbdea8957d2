//! `file`: identifies the type of a file from its contents.

use serde::{Deserialize, Serialize};

use crate::{
    files::Contents,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        options::{flag, parse},
        wording,
    },
};

const USAGE: &str = "\
Usage: file [-bchikLlNnprsvz0] [--apple] [--mime-encoding] [--mime-type]
            [-e testname] [-F separator] [-f namefile] [-m magicfiles] file ...
       file -C [-m magicfiles]
       file [--help]";

/// File types identified by their leading bytes, as `(prefix, description)` pairs.
const SIGNATURES: [(&str, &str); 5] = [
    ("-----BEGIN CERTIFICATE-----", "PEM certificate"),
    ("-----BEGIN CERTIFICATE REQ", "PEM certificate request"),
    ("-----BEGIN RSA PRIVATE", "PEM RSA private key"),
    (
        "#!/bin/bash",
        "Bourne-Again shell script, ASCII text executable",
    ),
    ("#!/bin/sh", "POSIX shell script, ASCII text executable"),
];

/// The length, in bytes, above which `file` reports a line as very long.
const LONG_LINE_THRESHOLD: usize = 300;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct File;

impl SimpleProgram for File {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [flag('b', "brief")];
        let options = match parse("file", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if options.operands.is_empty() {
            context.print_error_line(USAGE);
            return 1;
        }

        let width = options
            .operands
            .iter()
            .map(|name| name.chars().count() + 1)
            .max()
            .unwrap_or(0);
        for file in &options.operands {
            let description = match context.find(file) {
                Err(error) => format!("cannot open ({})", wording::linux_error(error)),
                Ok(entry) if entry.is_directory() => "directory".to_owned(),
                Ok(entry) if matches!(entry.contents, Contents::Program { .. }) => {
                    return context.report_unsupported("running the file command on an executable");
                }
                Ok(_) => match context.read(file) {
                    Ok(bytes) => describe(bytes),
                    Err(_) => "regular file, no read permission".to_owned(),
                },
            };
            if options.has('b') {
                context.print_line(&description);
            } else {
                let label = format!("{file}:");
                context.print_line(&format!("{label:<width$} {description}"));
            }
        }
        0
    }
}

fn describe(bytes: &[u8]) -> String {
    let Ok(text) = std::str::from_utf8(bytes) else {
        return "data".to_owned();
    };
    if let Some((_, description)) = SIGNATURES
        .iter()
        .find(|(prefix, _)| text.starts_with(prefix))
    {
        return (*description).to_owned();
    }
    if text.is_empty() {
        return "empty".to_owned();
    }
    if text.len() == 1 {
        return "very short file (no magic)".to_owned();
    }
    let is_binary =
        |character: char| character.is_control() && !"\t\n\r\x0c\x1b\x08\x07".contains(character);
    if text.contains(is_binary) {
        return "data".to_owned();
    }

    let encoding = if text.is_ascii() {
        "ASCII"
    } else {
        "UTF-8 Unicode"
    };
    let long_lines = if text.lines().any(|line| line.len() > LONG_LINE_THRESHOLD) {
        ", with very long lines"
    } else {
        ""
    };
    let terminators = if !text.contains('\n') {
        ", with no line terminators"
    } else if text.lines().count() == text.matches("\r\n").count() {
        ", with CRLF line terminators"
    } else {
        ""
    };
    format!("{encoding} text{long_lines}{terminators}")
}

//! Commands of PowerShell that download, unpack and install (`docs/reference/host.md` 14.3).

use super::call::{Definition, Failure, Given, Refusal};
use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    programs::windows::msiexec::Msiexec,
    system::{
        archive,
        internet::{Found, find, save, say_not_here},
    },
};

pub(super) const TABLE: &[Definition] = &[
    Definition {
        name: "Invoke-WebRequest",
        aliases: &["curl", "iwr", "wget"],
        values: &["Uri", "OutFile"],
        positions: 1,
        switches: &["UseBasicParsing"],
        reads: false,
        run: download,
    },
    Definition {
        name: "Start-Process",
        aliases: &["saps"],
        values: &["FilePath", "ArgumentList"],
        positions: 2,
        switches: &["Wait", "NoNewWindow"],
        reads: false,
        run: start,
    },
    Definition {
        name: "Expand-Archive",
        aliases: &[],
        values: &["Path", "DestinationPath"],
        positions: 2,
        switches: &["Force"],
        reads: false,
        run: expand,
    },
];

fn download(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    let address = given.needs("Uri")?;
    let failure = |words: &str| {
        Failure::new(
            words.to_owned(),
            "InvalidOperation",
            "",
            "WebException",
            "WebCmdletWebResponseException",
        )
    };
    match (find(address, context), given.get("OutFile")) {
        (Found::Package(package), Some(file)) => {
            save(file, package.file(), context).map_err(|why| failure(why).into())
        }
        (Found::Package(_), None) => Err(Refusal::Unsupported(
            "Invoke-WebRequest without -OutFile".to_owned(),
        )),
        (Found::Refused, _) => {
            Err(failure("The remote server returned an error: (403) Forbidden.").into())
        }
        (Found::Unsupported, _) => {
            say_not_here(address, context);
            Ok(())
        }
    }
}

fn start(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    if !["msiexec", "msiexec.exe"].contains(&&*given.needs("FilePath")?.to_ascii_lowercase()) {
        return Err(Refusal::Unsupported(
            "Start-Process for programs other than msiexec".to_owned(),
        ));
    }
    // Every second part is between quotes, and is one word.
    let parts = given
        .get("ArgumentList")
        .unwrap_or_default()
        .split('"')
        .enumerate();
    let words = parts.flat_map(|(index, part)| {
        part.split(move |letter| index % 2 == 0 && " ,".contains(letter))
    });
    Msiexec.run(
        &words
            .filter(|word| !word.is_empty())
            .map(str::to_owned)
            .collect::<Vec<_>>(),
        context,
    );
    Ok(())
}

fn expand(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    for file in given.paths("Path", context)? {
        let other = || {
            Refusal::Unsupported(
                "using Expand-Archive on archives from outside this lab".to_owned(),
            )
        };
        let (name, text) = archive::member(&file, context).ok_or_else(other)?;
        let stem = file
            .rsplit(['\\', '/'])
            .next()
            .unwrap_or_default()
            .trim_end_matches(".zip");
        let path = format!("{}\\{name}", given.get("DestinationPath").unwrap_or(stem));
        archive::unpack(&path, text, context).map_err(|error| Failure::of_file(&path, error))?;
    }
    Ok(())
}

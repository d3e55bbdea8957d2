//! Cmdlets that download, extract, and install packages (`docs/reference/host.md` §14.3).

use super::{
    definition::{Definition, Parameters},
    error::{CmdletError, ErrorRecord},
};
use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    programs::windows::msiexec::Msiexec,
    system::{
        archive,
        internet::{Download, find, report_unsupported_url, save},
    },
};

pub(super) const TABLE: &[Definition] = &[
    Definition {
        name: "Invoke-WebRequest",
        aliases: &["curl", "iwr", "wget"],
        parameters: &["Uri", "OutFile"],
        positional_count: 1,
        switches: &["UseBasicParsing"],
        reads_input: false,
        run: invoke_web_request,
    },
    Definition {
        name: "Start-Process",
        aliases: &["saps"],
        parameters: &["FilePath", "ArgumentList"],
        positional_count: 2,
        switches: &["Wait", "NoNewWindow"],
        reads_input: false,
        run: start_process,
    },
    Definition {
        name: "Expand-Archive",
        aliases: &[],
        parameters: &["Path", "DestinationPath"],
        positional_count: 2,
        switches: &["Force"],
        reads_input: false,
        run: expand_archive,
    },
];

fn invoke_web_request(
    params: &Parameters,
    context: &mut ProgramContext,
) -> Result<(), CmdletError> {
    let url = params.require("Uri")?;
    let failure = |message: &str| {
        ErrorRecord::new(
            message.to_owned(),
            "InvalidOperation",
            "",
            "WebException",
            "WebCmdletWebResponseException",
        )
    };

    match (find(url, context), params.get("OutFile")) {
        (Download::Package(package), Some(file)) => {
            save(file, package.file(), context).map_err(|message| failure(message).into())
        }
        (Download::Package(_), None) => Err(CmdletError::Unsupported(
            "Invoke-WebRequest without -OutFile".to_owned(),
        )),
        (Download::Rejected, _) => {
            Err(failure("The remote server returned an error: (403) Forbidden.").into())
        }
        (Download::Unsupported, _) => {
            report_unsupported_url(url, context);
            Ok(())
        }
    }
}

fn start_process(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let program = params.require("FilePath")?.to_ascii_lowercase();
    if !["msiexec", "msiexec.exe"].contains(&program.as_str()) {
        return Err(CmdletError::Unsupported(
            "Start-Process for programs other than msiexec".to_owned(),
        ));
    }
    let arguments = split_argument_list(params.get("ArgumentList").unwrap_or_default());
    Msiexec.run(&arguments, context);
    Ok(())
}

/// Splits the value of `-ArgumentList` at spaces and commas, except inside double quotes.
fn split_argument_list(list: &str) -> Vec<String> {
    let mut arguments = Vec::new();
    for (index, segment) in list.split('"').enumerate() {
        let is_quoted = index % 2 == 1;
        if is_quoted {
            arguments.push(segment.to_owned());
        } else {
            arguments.extend(segment.split([' ', ',']).map(str::to_owned));
        }
    }
    arguments.retain(|argument| !argument.is_empty());
    arguments
}

fn expand_archive(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    for file in params.paths("Path", context)? {
        let Some((name, text)) = archive::member(&file, context) else {
            return Err(CmdletError::Unsupported(
                "using Expand-Archive on archives from outside this lab".to_owned(),
            ));
        };
        let stem = file
            .rsplit(['\\', '/'])
            .next()
            .unwrap_or_default()
            .trim_end_matches(".zip");
        let path = format!("{}\\{name}", params.get("DestinationPath").unwrap_or(stem));
        archive::unpack(&path, text, context)
            .map_err(|error| ErrorRecord::from_file_error(&path, error))?;
    }
    Ok(())
}

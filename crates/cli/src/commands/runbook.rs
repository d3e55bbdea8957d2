//! `hsm-dojo runbook`: prints a built-in runbook as Markdown, or the script that one of them runs.

use dojo_runbook::{CHECK_RUNBOOK, CHECK_SCRIPT, Runbook, Values};

use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    terminal::screen::Screen,
};

pub(crate) fn run(command_args: &CommandArgs) -> Result<i32, Failure> {
    let usage_error = |reason: &str| Subcommand::Runbook.usage_error(reason);
    let runbook = match &command_args.operands[..] {
        [] => None,
        [id] => Some(id.to_str().and_then(Runbook::find).ok_or_else(|| {
            usage_error(&format!(
                "there's no runbook {id:?}. To list them, run 'hsm-dojo runbook'"
            ))
        })?),
        [_, extra, ..] => return Err(usage_error(&format!("unexpected argument {extra:?}"))),
    };
    let text = match (runbook, command_args.script) {
        (Some(runbook), true) if runbook.id != CHECK_RUNBOOK => {
            return Err(usage_error(&format!("only {CHECK_RUNBOOK} has a script")));
        }
        (_, true) => CHECK_SCRIPT.to_owned(),
        (Some(runbook), false) => runbook.to_markdown(&Values::new(), &|_| false, &|_| false),
        (None, false) => list(),
    };
    Screen::new().print(&text)?;
    Ok(0)
}

fn list() -> String {
    let runbooks = Runbook::all();
    let width = runbooks.iter().map(|it| it.id.len()).max().unwrap_or(0);
    let lines: Vec<_> = (runbooks.iter())
        .map(|it| format!("{:width$}  {}\n", it.id, it.title))
        .collect();
    lines.concat()
}

//! The `enable_e2e` command (`docs/reference/cmu.md` §9.6), and the encryption steps that it shares
//! with CMU's startup.

use dojo_base::{
    diagnosis::{self, Expected},
    event::{Clue, ToolEvent},
    reason::Reason,
};

use super::report_rejected_request;
use crate::{
    client::Encryption,
    cmu::{
        Cmu, CmuCommand, Context, Request,
        table::{Run, ServerStages},
        task::{CommandError, Next, Stop, Target, Task},
        wording,
    },
    inferred,
};

pub(crate) static ENABLE_E2E: CmuCommand = CmuCommand {
    name: "enable_e2e",
    description: inferred::HELP_ENABLE_E2E,
    works_unencrypted: true,
    run: Run::Servers(ServerStages {
        each: enable,
        after: finish,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

fn enable(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let file = task.replay().read(&target.server().owner_cert_path)?;
    let Some(clue) = encrypt(target, file, context)? else {
        return Ok(Next::Done);
    };
    task.clue = Some(clue);
    Ok(Next::Failed)
}

fn finish(_: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    report_outcome(&task.request, task.failed, task.clue.take(), context);
    Ok(Next::Done)
}

/// Tries to encrypt a server's session and prints the outcome. `file` is the contents of the trust
/// anchor file, or `None` if it couldn't be read. Returns the cause if the session stays unencrypted.
pub(crate) fn encrypt(
    target: &mut Target,
    file: Option<&[u8]>,
    context: &mut Context,
) -> Result<Option<Clue>, CommandError> {
    let encryption = target
        .connections
        .encrypt(target.index, file, &mut context.network)?;

    let index = target.index;
    let server = target.server();
    let lines = match encryption {
        Encryption::Established => wording::encrypted(index, server),
        Encryption::WrongTrustAnchor => {
            wording::unencrypted(index, server, wording::CERTIFICATE_SIGNATURE_FAILURE, false)
        }
        Encryption::NotACertificate => {
            wording::unencrypted(index, server, inferred::NOT_A_CERTIFICATE, true)
        }
        Encryption::MissingFile => {
            wording::unencrypted(index, server, &wording::missing_certificate(server), true)
        }
    };
    context.console.print(&lines);

    // Explain a bad file only once, even if several servers use it.
    let path = &server.owner_cert_path;
    let is_repeat = !target.is_first()
        && target.connections.servers()[..index]
            .iter()
            .any(|other| other.owner_cert_path == *path);
    if encryption == Encryption::NotACertificate && !is_repeat {
        context
            .console
            .explain(file.and_then(|file| diagnosis::explain(path, file, Expected::Certificate)));
    }
    let reason = file.map_or(Reason::NoCertificateFile, |_| Reason::WrongCertificate);
    Ok((encryption != Encryption::Established).then_some(Clue::Underlying(reason)))
}

/// Reports the overall result of `enable_e2e` once every server has been tried. `failed` means that
/// a session is still unencrypted, in which case an error is printed too
/// (`docs/reference/cmu.md` §3.4).
pub(crate) fn report_outcome(
    request: &Request,
    failed: bool,
    clue: Option<Clue>,
    context: &mut Context,
) {
    if failed {
        context.console.print_line(wording::ENABLING_FAILED);
        report_rejected_request(request, Reason::Certificate, clue, context);
    } else {
        context.console.report(ToolEvent::E2eEnabled);
    }
}

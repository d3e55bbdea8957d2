//! `enable_e2e` (`docs/reference/cmu.md` 9.6), and what it shares with the start of the utility.

use dojo_base::{
    diagnosis::{self, Expected},
    event::ToolEvent,
};

use super::refused;
use crate::{
    client::Encryption,
    cmu::{
        Cmu, CmuCommand, Context, Request,
        table::{Run, Servers},
        task::{Next, Refusal, Stop, Target, Task},
        wording,
    },
    inferred,
};

pub static ENABLE_E2E: CmuCommand = CmuCommand {
    name: "enable_e2e",
    description: inferred::HELP_ENABLE_E2E,
    limited: true,
    run: Run::Servers(Servers {
        each: enable,
        after: finish,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

fn enable(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let file = task.replay().read(&target.server().owner_cert_path)?;
    Ok(if encrypt(target, file, context)? {
        Next::Done
    } else {
        Next::Failed
    })
}

fn finish(_: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    conclude(&task.request, task.failed, context);
    Ok(Next::Done)
}

/// Encrypts the session with a server, and prints how that went. Returns true if it is encrypted now.
pub fn encrypt(
    target: &mut Target,
    file: Option<&[u8]>,
    context: &mut Context,
) -> Result<bool, Refusal> {
    let encryption = target
        .connections
        .encrypt(target.index, file, &mut context.network)?;
    let (index, server) = (target.index, target.server());
    let lines = match encryption {
        Encryption::Established => wording::encrypted(index, server),
        Encryption::WrongTrustAnchor => {
            wording::unencrypted(index, server, wording::FOREIGN_CERTIFICATE, false)
        }
        Encryption::NotACertificate => {
            wording::unencrypted(index, server, inferred::NOT_A_CERTIFICATE, true)
        }
        Encryption::MissingFile => {
            wording::unencrypted(index, server, &wording::missing_certificate(server), true)
        }
    };
    context.console.print(&lines);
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
    Ok(encryption == Encryption::Established)
}

/// Says, once and at the end, whether a server was left without encryption (`docs/reference/cmu.md` 3.4).
pub fn conclude(request: &Request, failed: bool, context: &mut Context) {
    if failed {
        context.console.line(wording::ENABLING_FAILED);
        refused(request, "certificate", context);
    } else {
        context.console.report(ToolEvent::E2eEnabled);
    }
}

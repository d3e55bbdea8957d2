//! The `getCert` command, which saves one of the selected server's certificates to a file
//! (`docs/reference/cmu.md` §9.22).

use dojo_base::{event::ToolEvent, reason::Reason};

use super::{file_error, param, reject};
use crate::{
    assets,
    cmu::{
        CmuCommand, Context, ParamKind, line,
        table::{Availability, Run, ServerStages},
        task::{Next, Stop, Target, Task},
        wording,
    },
    hsm::{CertificateKind, HsmError},
    inferred,
};

pub(crate) static GET_CERT: CmuCommand = CmuCommand {
    name: "getCert",
    params: &[
        param(ParamKind::Word, "<file-name>", inferred::HELP_ARG_FILE),
        param(
            ParamKind::Certificate,
            "<certificate-type>",
            inferred::HELP_ARG_CERTIFICATE,
        ),
    ],
    description: inferred::HELP_GET_CERT,
    works_unencrypted: true,
    availability: Availability::RejectedInGlobalMode,
    run: Run::Servers(ServerStages {
        each: get_cert,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

fn get_cert(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let mut replay = task.replay();
    let path = request.word(0);
    let number = line::number(request.word(1));

    // This function runs again after the file is written, so contact the server only the first
    // time. On the second run, `replay.write` ignores `bytes` and returns the recorded result.
    let mut bytes = Vec::new();
    if replay.is_caught_up() {
        let kind = number
            .and_then(CertificateKind::from_number)
            .ok_or(HsmError::InvalidInput)?;
        let name = target
            .read(request.command.name, context)?
            .certificate(kind)
            .ok_or(HsmError::NoCertificate)?;

        let custom_trust_anchor = context.network.cluster().custom_trust_anchor();
        let custom_certificate = match kind {
            CertificateKind::CustomerRoot => custom_trust_anchor,
            CertificateKind::Cluster => context.network.cluster().certificate(),
            _ => None,
        };
        if kind == CertificateKind::Cluster
            && custom_trust_anchor.is_some()
            && custom_certificate.is_none()
        {
            context.console.not_simulated(
                "HSM Dojo can't produce this cluster's certificate because it must be signed by \
                 your CA, and HSM Dojo doesn't have your CA's private key. No file was saved.",
            );
            return Ok(Next::Stop);
        }

        let Some(text) = custom_certificate
            .or(assets::installed(&name))
            .or_else(|| context.certificates?.text(&name))
        else {
            context.console.notice(
                "HSM Dojo is still loading its certificates, so no file was saved. Try again in a \
                 moment.",
            );
            return Ok(Next::Stop);
        };
        bytes = text.into();
    }

    if !replay.write(path, bytes)? {
        return Ok(reject(
            request,
            &file_error(Reason::FileWrite, path),
            context,
        ));
    }
    context.console.print_line(wording::GET_CERT_SUCCESS);
    context.console.report(ToolEvent::CertificateSaved {
        kind: number.unwrap_or_default(),
    });
    Ok(Next::Done)
}

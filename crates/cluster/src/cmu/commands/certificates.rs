//! `getCert` (`docs/reference/cmu.md` 9.22): saves a certificate of the server of server mode to a file.

use dojo_base::event::ToolEvent;

use super::{file_failure, param, stop};
use crate::{
    assets,
    cmu::{
        CmuCommand, Context, ParamKind, line,
        table::{Availability, Run, Servers},
        task::{Next, Stop, Target, Task},
        wording,
    },
    hsm::{CertificateKind, HsmError},
    inferred,
};

pub static GET_CERT: CmuCommand = CmuCommand {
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
    limited: true,
    availability: Availability::RefusedInGlobalMode,
    run: Run::Servers(Servers {
        each: get_cert,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

/// Reads the certificate from the server, and asks for it to be written.
fn get_cert(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let (mut replay, path, number) = (
        task.replay(),
        request.word(0),
        line::number(request.word(1)),
    );
    let mut bytes = Vec::new();
    // The server is asked once. In a later call the file is written already.
    if replay.is_caught_up() {
        let kind = number
            .and_then(CertificateKind::from_number)
            .ok_or(HsmError::InvalidInput)?;
        let name = target
            .read(request.command.name, context)?
            .certificate(kind)
            .ok_or(HsmError::NoCertificate)?;
        let own = context.network.cluster.own_trust_anchor();
        let signed = context
            .network
            .cluster
            .certificate()
            .filter(|_| kind == CertificateKind::Cluster);
        if own.is_some() && kind == CertificateKind::Cluster && signed.is_none() {
            context.console.not_simulated(
                "HSM Dojo can't produce this cluster's certificate because it must be signed by your CA, and HSM Dojo \
                 doesn't have your CA's private key. No file was saved.",
            );
            return Ok(Next::Stop);
        }
        let own = own
            .filter(|_| kind == CertificateKind::CustomerRoot)
            .or(signed);
        let Some(text) = own
            .or(assets::installed(&name))
            .or_else(|| context.certificates?.text(&name))
        else {
            context
                .console
                .notice("HSM Dojo is still loading its certificates, so no file was saved. Try again in a moment.");
            return Ok(Next::Stop);
        };
        bytes = text.into();
    }
    if !replay.write(path, bytes)? {
        return Ok(stop(request, &file_failure("file-write", path), context));
    }
    context.console.line(wording::GET_CERT_SUCCESS);
    context.console.report(ToolEvent::CertificateSaved {
        kind: number.unwrap_or_default(),
    });
    Ok(Next::Done)
}

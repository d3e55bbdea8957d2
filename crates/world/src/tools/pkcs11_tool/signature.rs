//! `--sign` and `--verify`.

use dojo_base::event::ToolEvent;
use dojo_machine::linux_error;
use dojo_pkcs11::{
    Code, Library, ObjectHandle, Output, SessionHandle,
    attribute::{AttributeType, ObjectClass},
    mechanism::{Mechanism, MechanismType, ParameterShape},
};

use super::{
    actions::find,
    describe,
    host::LabHost,
    invocation::{Invocation, Step},
    request::Request,
};

/// The tool passes longer input to the library in parts.
const SINGLE_PART_MAX: usize = 1024;

/// Finds the key to sign or verify with, falling back to a secret key for a MAC.
fn signature_key(
    request: &Request,
    class: ObjectClass,
    session: SessionHandle,
    tool: &mut Invocation,
) -> Step<Option<ObjectHandle>> {
    if request.label.is_some() && request.id.is_none() {
        tool.once(|context| {
            context.console.explain(Some(
                "This version of pkcs11-tool ignores --label when it signs or verifies, and uses \
                 the first key that it finds. Select the key with --id instead."
                    .to_owned(),
            ));
        });
    }
    for class in [class, ObjectClass::SECRET_KEY] {
        if let Some(key) = find(Some(class), request.id.as_deref(), None, session, tool)?.first() {
            return Ok(Some(*key));
        }
    }
    Ok(None)
}

fn signature_mechanism(request: &Request, tool: &mut Invocation) -> Step<Mechanism> {
    // The default is the first mechanism in the library's list that can sign.
    let kind = request.mechanism.unwrap_or(MechanismType::RSA_PKCS);
    let name = describe::mechanism_label(kind);
    if kind.parameter_shape() == ParameterShape::Pss {
        return Err(tool.unsupported(&format!("--mechanism {name}")));
    }
    tool.print_error(&format!("Using signature algorithm {name}"));
    Ok(kind.into())
}

fn read(path: Option<&str>, option: &str, tool: &mut Invocation) -> Step<Vec<u8>> {
    let Some(path) = path else {
        return Err(tool.unsupported(&format!("without {option}")));
    };
    let bytes = tool.context.read(path).map(<[u8]>::to_vec);
    bytes.map_err(|error| tool.abort(&format!("Cannot open {path}: {}", linux_error(error))))
}

pub(super) fn sign(request: &Request, session: SessionHandle, tool: &mut Invocation) -> Step {
    let key = signature_key(request, ObjectClass::PRIVATE_KEY, session, tool)?
        .ok_or_else(|| tool.not_found("Private key not found"))?;
    let mechanism = signature_mechanism(request, tool)?;
    let data = read(request.input.as_deref(), "--input-file", tool)?;
    let start = |tool: &mut Invocation| {
        tool.call("C_SignInit", |library| {
            library.sign_init(session, &mechanism, key)
        })?;
        describe::attribute(session, key, AttributeType::ALWAYS_AUTHENTICATE, tool)
    };

    let mut output = None;
    if data.len() <= SINGLE_PART_MAX {
        start(tool)?;
        output = tool
            .attempt("C_Sign", |library| {
                library.sign(session, &data, Some(usize::MAX))
            })?
            .ok();
    }
    // If signing in one part fails, the tool tries again in parts and reports only that error.
    let output = if let Some(output) = output {
        output
    } else {
        start(tool)?;
        tool.call("C_SignUpdate", |library| {
            library.sign_update(session, &data)
        })?;
        tool.call("C_SignFinal", |library| {
            library.sign(session, &[], Some(usize::MAX))
        })?
    };
    let Output::Data(signature) = output else {
        unreachable!("any signature fits in usize::MAX bytes");
    };

    let Some(path) = &request.output else {
        tool.once(|context| context.write(&signature));
        return Ok(());
    };
    let written = tool.context.replace(path, signature);
    written.map_err(|error| tool.abort(&format!("failed to open {path}: {}", linux_error(error))))
}

pub(super) fn verify(request: &Request, session: SessionHandle, tool: &mut Invocation) -> Step {
    let key = signature_key(request, ObjectClass::PUBLIC_KEY, session, tool)?
        .ok_or_else(|| tool.not_found("Public key nor certificate not found"))?;
    let mechanism = signature_mechanism(request, tool)?;
    if request.signature.is_none() {
        return Err(tool.abort("No file with signature provided. Use --signature-file"));
    }
    let signature = read(request.signature.as_deref(), "--signature-file", tool)?;
    let data = read(request.input.as_deref(), "--input-file", tool)?;

    let start = |tool: &mut Invocation| {
        tool.call("C_VerifyInit", |library| {
            library.verify_init(session, &mechanism, key)
        })
    };
    // A signature that doesn't match is a result, unlike any other error.
    let check = |library: &mut Library<LabHost>, data: &[u8]| match library
        .verify(session, data, &signature)
    {
        Err(error) if error.code == Code::SIGNATURE_INVALID => Ok(false),
        result => result.map(|()| true),
    };

    let mut is_valid = None;
    if data.len() <= SINGLE_PART_MAX {
        start(tool)?;
        is_valid = tool
            .attempt("C_Verify", |library| check(library, &data))?
            .ok();
    }
    let is_valid = if let Some(is_valid) = is_valid {
        is_valid
    } else {
        start(tool)?;
        tool.call("C_VerifyUpdate", |library| {
            library.verify_update(session, &data)
        })?;
        tool.call("C_VerifyFinal", |library| check(library, &[]))?
    };
    tool.once(|context| {
        let program = "pkcs11-tool";
        context.console.report(if is_valid {
            ToolEvent::SignatureVerified {
                program,
                place: context.machine.name(),
                key: None,
                digest: None,
            }
        } else {
            ToolEvent::SignatureRejected { program }
        });
    });
    tool.print(if is_valid {
        "Signature is valid"
    } else {
        "Invalid signature"
    });
    Ok(())
}

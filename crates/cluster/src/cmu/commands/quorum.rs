//! Quorum authentication: `registerQuorumPubKey`, `getToken`, `approveToken`, `listTokens`, `delToken`, `getMValue`,
//! `setMValue` (`docs/reference/cmu.md` 9.23 to 9.29).

use dojo_base::{
    diagnosis::{self, Expected},
    event::{HsmChange, ToolEvent},
};
use sha2::{Digest, Sha256};

use super::{param, read_file, users, write_file};
use crate::{
    cmu::{
        Cmu, CmuCommand, Context, ParamKind, Request,
        approval_file::ApprovalFile,
        line,
        table::{Run, Servers},
        task::{Bytes, Collected, Item, Next, Refusal, Stop, Target, Task},
        wording,
    },
    hsm::{Approval, HsmError, Operation, Proof, PublicKey, Reply, Service, TokenScope, User},
    inferred,
};

/// Bytes that a registration token has at most (`docs/reference/hsm-model.md` 11).
const REGISTRATION_TOKEN_MAX: usize = 245;

pub static REGISTER: CmuCommand = CmuCommand {
    name: "registerQuorumPubKey",
    params: &[
        param(
            ParamKind::UserType,
            "<user-type>",
            inferred::HELP_ARG_OFFICER_TYPE,
        ),
        param(ParamKind::User, "<user-name>", inferred::HELP_ARG_OWN_NAME),
        param(
            ParamKind::Word,
            "<registration-token>",
            inferred::HELP_ARG_REGISTRATION,
        ),
        param(
            ParamKind::Word,
            "<signed-registration-token>",
            inferred::HELP_ARG_SIGNED,
        ),
        param(
            ParamKind::Word,
            "<public-key>",
            inferred::HELP_ARG_PUBLIC_KEY,
        ),
    ],
    description: inferred::HELP_REGISTER,
    prepare: read_registration,
    before_caution: Some("\n"),
    run: Run::Servers(Servers {
        each: register,
        prints_success: true,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static GET_TOKEN: CmuCommand = CmuCommand {
    name: "getToken",
    params: &[
        SERVICE_PARAM,
        param(ParamKind::User, "<user-name>", inferred::HELP_ARG_OWN_NAME),
        param(ParamKind::Word, "<token file>", inferred::HELP_ARG_TOKEN),
    ],
    description: inferred::HELP_GET_TOKEN,
    run: Run::Servers(Servers {
        each: get_token,
        after: write_tokens,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static APPROVE_TOKEN: CmuCommand = CmuCommand {
    name: "approveToken",
    params: &[param(
        ParamKind::Word,
        "<approval file>",
        inferred::HELP_ARG_APPROVALS,
    )],
    description: inferred::HELP_APPROVE_TOKEN,
    prepare: read_approvals,
    run: Run::Servers(Servers {
        each: approve,
        prints_success: true,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static LIST_TOKENS: CmuCommand = CmuCommand {
    name: "listTokens",
    description: inferred::HELP_LIST_TOKENS,
    run: Run::Servers(Servers {
        each: list_tokens,
        after: tokens_listed,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static DELETE_TOKEN: CmuCommand = CmuCommand {
    name: "delToken",
    params: &[param(
        ParamKind::Number,
        "<token id>",
        inferred::HELP_ARG_TOKEN_ID,
    )],
    description: inferred::HELP_DELETE_TOKEN,
    run: Run::Servers(Servers {
        each: delete_token,
        prints_success: true,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static GET_M_VALUE: CmuCommand = CmuCommand {
    name: "getMValue",
    params: &[SERVICE_PARAM],
    description: inferred::HELP_GET_M_VALUE,
    run: Run::Servers(Servers {
        each: get_m_value,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static SET_M_VALUE: CmuCommand = CmuCommand {
    name: "setMValue",
    params: &[
        SERVICE_PARAM,
        param(ParamKind::Number, "<m>", inferred::HELP_ARG_M),
    ],
    description: inferred::HELP_SET_M_VALUE,
    before_caution: Some(""),
    run: Run::Servers(Servers {
        opening: setting,
        each: set_m_value,
        prints_success: true,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

const SERVICE_PARAM: crate::cmu::Param =
    param(ParamKind::Number, "<service>", inferred::HELP_ARG_SERVICE);

/// Reads the token, its signature and the public key.
fn read_registration(_: &mut Cmu, task: &mut Task, _: &mut Context) -> Result<Next, Stop> {
    let mut replay = task.replay();
    let token = read_file(&mut replay, task.request.word(2))?;
    read_file(&mut replay, task.request.word(3))?;
    read_file(&mut replay, task.request.word(4))?;
    if token.len() > REGISTRATION_TOKEN_MAX {
        let reason = inferred::REGISTRATION_TOKEN_TOO_LONG.to_owned();
        return Err(Refusal {
            id: "token-file-too-long",
            reason,
        }
        .into());
    }
    Ok(Next::Done)
}

fn register(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let (user_type, name) = (
        users::user_type(task.request.word(0))?,
        task.request.word(1),
    );
    let [token, signature, key_file] = task.files()[..] else {
        return Err(HsmError::InvalidInput.into());
    };
    let (key, digest) = (
        String::from_utf8_lossy(key_file),
        Sha256::digest(token).to_vec(),
    );
    let answer = task
        .replay()
        .job(Proof::job(&key, digest.clone(), signature.to_vec()))?;
    let proof = &Proof::new(&key, digest, answer);
    // A device takes the key of a crypto user, too. This utility is documented for officers only.
    if target
        .server()
        .logged_in(context.network.cluster)
        .is_some_and(|user| !user.user_type().is_officer())
    {
        return Err(HsmError::NotPermitted.into());
    }
    let registered = target.perform(
        &Operation::RegisterQuorumKey {
            user_type,
            name,
            proof,
        },
        context,
    );
    if registered.is_err() && target.is_first() {
        context.console.explain(diagnosis::explain(
            task.request.word(3),
            signature,
            Expected::Binary,
        ));
        context
            .console
            .explain(Proof::explain_key(task.request.word(4), key_file, answer));
    }
    registered?;
    let (user, origin) = (name.to_owned(), target.origin(context));
    context.console.report(ToolEvent::Changed(
        HsmChange::QuorumKeyRegistered {
            user: user.to_owned(),
        },
        origin,
    ));
    Ok(Next::Done)
}

fn service(word: &str) -> Result<Service, Refusal> {
    line::number(word)
        .and_then(Service::find)
        .ok_or_else(|| HsmError::BadService.into())
}

fn get_token(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    target.require_login(true, context)?;
    let service = service(request.word(0))?;
    let user = target
        .server()
        .logged_in(context.network.cluster)
        .map_or("", User::name);
    if !user.eq_ignore_ascii_case(request.word(1)) {
        return Err(HsmError::NotPermitted.into());
    }
    let Reply::Token(token) = target.perform(&Operation::GetToken { service }, context)? else {
        return Err(HsmError::InvalidInput.into());
    };
    context
        .console
        .line(&wording::success(request.command.name, target));
    if let Some(hsm) = context.network.cluster.at(&target.server().hostname) {
        context.console.print(&wording::token(&token, hsm));
    }
    let (service, origin) = (service.number(), target.origin(context));
    context.console.report(ToolEvent::Changed(
        HsmChange::TokenIssued { service },
        origin,
    ));
    let item = Item::Bytes(Bytes(token.record().to_vec()));
    task.collected.push(Collected {
        server: target.index,
        item,
    });
    Ok(Next::Done)
}

/// Writes the tokens of all servers to one file.
fn write_tokens(_: &mut Cmu, task: &mut Task, _: &mut Context) -> Result<Next, Stop> {
    let records: Vec<u8> = task
        .collected
        .iter()
        .flat_map(Collected::bytes)
        .copied()
        .collect();
    if !records.is_empty() {
        write_file(&mut task.replay(), task.request.word(2), records)?;
    }
    Ok(Next::Done)
}

/// Reads the approval file, and the files that it names.
fn read_approvals(_: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let mut replay = task.replay();
    let path = task.request.word(0);
    let bytes = read_file(&mut replay, path)?;
    let Some(file) = approval_file(task) else {
        context
            .console
            .explain(diagnosis::explain(path, bytes, Expected::Text));
        return Err(Refusal {
            id: "approval-file",
            reason: inferred::BAD_APPROVAL_FILE.to_owned(),
        }
        .into());
    };
    read_file(&mut replay, &file.token)?;
    for approver in &file.approvers {
        read_file(&mut replay, &approver.signature)?;
    }
    Ok(Next::Done)
}

fn approval_file(task: &Task) -> Option<ApprovalFile> {
    ApprovalFile::parse(str::from_utf8(task.files().first()?).ok()?)
}

/// Compares each signature with the key that its approver has on this server, and hands them in.
fn approve(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let files = task.files();
    let (Some(file), [_, records, signatures @ ..]) = (approval_file(task), &files[..]) else {
        return Err(HsmError::InvalidInput.into());
    };
    let digest = Sha256::digest(records).to_vec();
    let mut replay = task.replay();
    let mut approvals = Vec::new();
    for (approver, signature) in file.approvers.iter().zip(signatures) {
        let user = target.known_user(approver.user_type, &approver.name, context);
        // The server refuses an approver without a key.
        let key = user
            .and_then(User::quorum_key)
            .and_then(PublicKey::pem)
            .unwrap_or_default();
        let answer = replay.job(Proof::job(key, digest.clone(), signature.to_vec()))?;
        let proof = Proof::new(key, digest.clone(), answer);
        approvals.push(Approval {
            user_type: approver.user_type,
            name: approver.name.clone(),
            proof,
        });
    }
    let answer = target.perform(
        &Operation::ApproveToken {
            records,
            approvals: &approvals,
        },
        context,
    );
    if answer.is_err() && target.is_first() {
        context
            .console
            .explain(diagnosis::explain(&file.token, records, Expected::Binary));
        for (approver, signature) in file.approvers.iter().zip(signatures) {
            context.console.explain(diagnosis::explain(
                &approver.signature,
                signature,
                Expected::Binary,
            ));
        }
    }
    answer.map_err(|error| match error {
        HsmError::NoSuchUser => Refusal::from(error).called("approver-unknown"),
        HsmError::QuorumMissing => Refusal::from(error).called("approval-too-few"),
        _ => error.into(),
    })?;
    let (approvals, origin) = (approvals.len(), target.origin(context));
    context.console.report(ToolEvent::Changed(
        HsmChange::TokenApproved { approvals },
        origin,
    ));
    Ok(Next::Done)
}

fn list_tokens(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    target.require_login(true, context)?;
    let (now, index, name) = (
        *context.network.clock,
        target.index,
        target.server().name.clone(),
    );
    let lines = wording::tokens(
        index,
        &name,
        target.read(task.request.command.name, context)?,
        now,
    );
    context.console.print(&lines);
    let address = target.server().hostname.clone();
    context.console.report(ToolEvent::TokensListed {
        program: crate::cmu::PROGRAM,
        address: address.to_owned(),
    });
    Ok(Next::Done)
}

fn tokens_listed(_: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    if !task.failed {
        context.console.print(wording::TOKENS_LISTED);
    }
    Ok(Next::Done)
}

fn delete_token(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let id = line::number(task.request.word(0)).ok_or(HsmError::InvalidInput)?;
    target.perform(&Operation::DeleteTokens(TokenScope::One(id)), context)?;
    let origin = target.origin(context);
    context
        .console
        .report(ToolEvent::Changed(HsmChange::TokenDeleted, origin));
    Ok(Next::Done)
}

fn get_m_value(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    target.require_login(true, context)?;
    let service = service(task.request.word(0))?;
    let value = target
        .read(task.request.command.name, context)?
        .m_value(service);
    context
        .console
        .line(&wording::m_value(service, target.index, value));
    let (service, address) = (service.number(), target.server().hostname.clone());
    context.console.report(ToolEvent::MValueShown {
        service,
        address: address.to_owned(),
    });
    Ok(Next::Done)
}

/// The line that opens setMValue; server mode has none (`docs/reference/README.md`, "Words and checks").
fn setting(request: &Request, nodes: usize, server_mode: bool) -> String {
    if server_mode {
        String::new()
    } else {
        wording::setting_m_value(request.word(1), request.word(0), nodes)
    }
}

fn set_m_value(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    target.require_login(true, context)?;
    let service = service(task.request.word(0))?;
    let value = line::number(task.request.word(1)).ok_or(HsmError::InvalidInput)?;
    let answer = target.perform(&Operation::SetMValue { service, value }, context);
    answer.map_err(|error| match error {
        HsmError::InvalidInput => Refusal::from(error).called("bad-m-value"),
        _ => error.into(),
    })?;
    let (service, origin) = (service.number(), target.origin(context));
    context.console.report(ToolEvent::Changed(
        HsmChange::MValueSet { service, value },
        origin,
    ));
    Ok(Next::Done)
}

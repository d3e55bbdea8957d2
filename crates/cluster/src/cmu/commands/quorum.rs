//! Commands for quorum authentication: `registerQuorumPubKey`, `getToken`, `approveToken`,
//! `listTokens`, `delToken`, `getMValue`, and `setMValue` (`docs/reference/cmu.md` §9.23 to 9.29).

use dojo_base::{
    diagnosis::{self, Expected},
    event::{Clue, HsmChange, ToolEvent},
    reason::Reason,
};
use sha2::{Digest, Sha256};

use super::{param, read_file, users, write_file};
use crate::{
    cmu::{
        Cmu, CmuCommand, Context, PROGRAM, Param, ParamKind, Request,
        approval_file::ApprovalFile,
        line,
        table::{Run, ServerStages},
        task::{Bytes, Collected, CommandError, Item, Next, Stop, Target, Task},
        wording,
    },
    hsm::{Approval, HsmError, Operation, Proof, PublicKey, Reply, Service, TokenScope, User},
    inferred,
};

/// The maximum size of a registration token, in bytes (`docs/reference/hsm-model.md` §11).
const MAX_REGISTRATION_TOKEN_SIZE: usize = 245;

pub(crate) static REGISTER: CmuCommand = CmuCommand {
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
    caution_prefix: Some("\n"),
    run: Run::Servers(ServerStages {
        each: register,
        prints_success: true,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static GET_TOKEN: CmuCommand = CmuCommand {
    name: "getToken",
    params: &[
        SERVICE_PARAM,
        param(ParamKind::User, "<user-name>", inferred::HELP_ARG_OWN_NAME),
        param(ParamKind::Word, "<token file>", inferred::HELP_ARG_TOKEN),
    ],
    description: inferred::HELP_GET_TOKEN,
    run: Run::Servers(ServerStages {
        each: get_token,
        after: write_tokens,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static APPROVE_TOKEN: CmuCommand = CmuCommand {
    name: "approveToken",
    params: &[param(
        ParamKind::Word,
        "<approval file>",
        inferred::HELP_ARG_APPROVALS,
    )],
    description: inferred::HELP_APPROVE_TOKEN,
    prepare: read_approvals,
    run: Run::Servers(ServerStages {
        each: approve,
        prints_success: true,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static LIST_TOKENS: CmuCommand = CmuCommand {
    name: "listTokens",
    description: inferred::HELP_LIST_TOKENS,
    run: Run::Servers(ServerStages {
        each: list_tokens,
        after: finish_token_list,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static DELETE_TOKEN: CmuCommand = CmuCommand {
    name: "delToken",
    params: &[param(
        ParamKind::Number,
        "<token id>",
        inferred::HELP_ARG_TOKEN_ID,
    )],
    description: inferred::HELP_DELETE_TOKEN,
    run: Run::Servers(ServerStages {
        each: delete_token,
        prints_success: true,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static GET_M_VALUE: CmuCommand = CmuCommand {
    name: "getMValue",
    params: &[SERVICE_PARAM],
    description: inferred::HELP_GET_M_VALUE,
    run: Run::Servers(ServerStages {
        each: get_m_value,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static SET_M_VALUE: CmuCommand = CmuCommand {
    name: "setMValue",
    params: &[
        SERVICE_PARAM,
        param(ParamKind::Number, "<m>", inferred::HELP_ARG_M),
    ],
    description: inferred::HELP_SET_M_VALUE,
    caution_prefix: Some(""),
    run: Run::Servers(ServerStages {
        header: set_m_value_header,
        each: set_m_value,
        prints_success: true,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

const SERVICE_PARAM: Param = param(ParamKind::Number, "<service>", inferred::HELP_ARG_SERVICE);

fn read_registration(_: &mut Cmu, task: &mut Task, _: &mut Context) -> Result<Next, Stop> {
    let mut replay = task.replay();
    let token = read_file(&mut replay, task.request.word(2))?;
    read_file(&mut replay, task.request.word(3))?;
    read_file(&mut replay, task.request.word(4))?;

    if token.len() > MAX_REGISTRATION_TOKEN_SIZE {
        let reason = inferred::REGISTRATION_TOKEN_TOO_LONG.to_owned();
        return Err(CommandError {
            clue: None,
            id: Reason::TokenFileTooLong,
            reason,
        }
        .into());
    }
    Ok(Next::Done)
}

fn register(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let user_type = users::user_type(task.request.word(0))?;
    let name = task.request.word(1);
    let [token, signature, key_file] = task.files()[..] else {
        return Err(HsmError::InvalidInput.into());
    };

    let key = String::from_utf8_lossy(key_file);
    let digest = Sha256::digest(token).to_vec();
    let output = task
        .replay()
        .job(Proof::job(&key, digest.clone(), signature.to_vec()))?;
    let proof = &Proof::new(&key, digest, output);

    // The HSM itself lets a crypto user register a key, but AWS's documentation limits this CMU
    // command to crypto officers.
    if let Some(user) = target.server().logged_in(context.network.cluster())
        && !user.user_type().is_officer()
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
            .explain(Proof::explain_key(task.request.word(4), key_file, output));
    }
    registered?;

    let origin = target.origin(context);
    context.console.report(ToolEvent::Changed(
        HsmChange::QuorumKeyRegistered {
            user: name.to_owned(),
        },
        origin,
    ));
    Ok(Next::Done)
}

fn parse_service(word: &str) -> Result<Service, CommandError> {
    line::number(word)
        .and_then(Service::from_number)
        .ok_or_else(|| HsmError::BadService.into())
}

fn get_token(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    target.require_login(true, context)?;
    let service = parse_service(request.word(0))?;
    let user = target
        .server()
        .logged_in(context.network.cluster())
        .map_or("", User::name);
    if !user.eq_ignore_ascii_case(request.word(1)) {
        return Err(HsmError::NotPermitted.into());
    }

    let Reply::Token(token) = target.perform(&Operation::GetToken { service }, context)? else {
        return Err(HsmError::InvalidInput.into());
    };
    context
        .console
        .print_line(&wording::success(request.command.name, target));
    if let Some(hsm) = context.network.cluster().hsm_at(&target.server().hostname) {
        context.console.print(&wording::token_details(&token, hsm));
    }
    let origin = target.origin(context);
    context.console.report(ToolEvent::Changed(
        HsmChange::TokenIssued {
            service: service.number(),
        },
        origin,
    ));

    let item = Item::Bytes(Bytes(token.record().to_vec()));
    task.collected.push(Collected {
        server: target.index,
        item,
    });
    Ok(Next::Done)
}

/// Writes the tokens from all servers to a single file. Does nothing if no token was issued.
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

/// Reads the approval file, then the token and signature files that it lists.
fn read_approvals(_: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let mut replay = task.replay();
    let path = task.request.word(0);
    let bytes = read_file(&mut replay, path)?;
    let Some(file) = approval_file(task) else {
        context
            .console
            .explain(diagnosis::explain(path, bytes, Expected::Text));
        return Err(CommandError {
            clue: None,
            id: Reason::ApprovalFile,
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

/// Verifies each signature against the approver's public key on this server, then submits the
/// approvals.
fn approve(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let files = task.files();
    let Some(file) = approval_file(task) else {
        return Err(HsmError::InvalidInput.into());
    };
    let [_, records, signatures @ ..] = &files[..] else {
        return Err(HsmError::InvalidInput.into());
    };

    let digest = Sha256::digest(records).to_vec();
    let mut replay = task.replay();
    let mut approvals = Vec::new();
    for (approver, signature) in file.approvers.iter().zip(signatures) {
        let user = target.peek_user(approver.user_type, &approver.name, context);
        // If the approver has no registered key, use an empty key, and the HSM will reject the
        // approval.
        let key = user
            .and_then(User::quorum_key)
            .and_then(PublicKey::pem)
            .unwrap_or_default();
        let output = replay.job(Proof::job(key, digest.clone(), signature.to_vec()))?;
        let proof = Proof::new(key, digest.clone(), output);
        approvals.push(Approval {
            user_type: approver.user_type,
            name: approver.name.clone(),
            proof,
        });
    }

    let response = target.perform(
        &Operation::ApproveToken {
            records,
            approvals: &approvals,
        },
        context,
    );
    if response.is_err() && target.is_first() {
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
    response.map_err(|error| {
        let hsm = context.network.cluster().hsm_at(&target.server().hostname);
        let problem = hsm.and_then(|hsm| hsm.approver_problem(error, records, &approvals));
        CommandError {
            id: match error {
                HsmError::NoSuchUser => Reason::ApproverUnknown,
                HsmError::QuorumMissing => Reason::ApprovalTooFew,
                _ => error.reason(),
            },
            clue: problem.map(Clue::Underlying),
            ..error.into()
        }
    })?;

    let origin = target.origin(context);
    context.console.report(ToolEvent::Changed(
        HsmChange::TokenApproved {
            approvals: approvals.len(),
        },
        origin,
    ));
    Ok(Next::Done)
}

fn list_tokens(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    target.require_login(true, context)?;

    let now = *context.network.clock;
    let hsm = target.read(task.request.command.name, context)?;
    let lines = wording::token_list(target.index, &target.server().name, hsm, now);
    context.console.print(&lines);
    context.console.report(ToolEvent::TokensListed {
        program: PROGRAM,
        address: target.server().hostname.clone(),
    });
    Ok(Next::Done)
}

fn finish_token_list(_: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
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
    let service = parse_service(task.request.word(0))?;
    let value = target
        .read(task.request.command.name, context)?
        .m_value(service);

    context
        .console
        .print_line(&wording::m_value(service, target.index, value));
    context.console.report(ToolEvent::MValueShown {
        service: service.number(),
        address: target.server().hostname.clone(),
    });
    Ok(Next::Done)
}

/// Returns the first line of `setMValue`'s output, or an empty string in server mode
/// (`docs/reference/README.md`, "Output and rules").
fn set_m_value_header(request: &Request, nodes: usize, server_mode: bool) -> String {
    if server_mode {
        String::new()
    } else {
        wording::set_m_value_header(request.word(1), request.word(0), nodes)
    }
}

fn set_m_value(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    target.require_login(true, context)?;
    let service = parse_service(task.request.word(0))?;
    let value = line::number(task.request.word(1)).ok_or(HsmError::InvalidInput)?;

    let response = target.perform(&Operation::SetMValue { service, value }, context);
    response.map_err(|error| match error {
        HsmError::InvalidInput => CommandError::from(error).with_id(Reason::BadMValue),
        _ => error.into(),
    })?;

    let origin = target.origin(context);
    context.console.report(ToolEvent::Changed(
        HsmChange::MValueSet {
            service: service.number(),
            value,
        },
        origin,
    ));
    Ok(Next::Done)
}

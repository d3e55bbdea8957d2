//! `syncUser` (`docs/reference/cmu.md` 9.20): copies a user from the server of server mode to another one.
//!
//! It is no template for other commands. It reaches two servers with one operation each, so it runs once and not in a
//! loop, and it lets the latency of both pass at once instead of waiting for it.

use dojo_base::event::{HsmChange, ToolEvent};

use super::{SERVER_PARAM, param};
use crate::{
    cmu::{
        Cmu, CmuCommand, Context, ParamKind, Request, line,
        table::{Availability, Run},
        task::{Next, Refusal, Stop, Task},
        wording,
    },
    hsm::{HsmError, Operation, Reply},
    inferred,
    inferred::fill,
};

pub static SYNC_USER: CmuCommand = CmuCommand {
    name: "syncUser",
    params: &[
        param(ParamKind::Number, "<user ID>", inferred::HELP_ARG_USER_ID),
        SERVER_PARAM,
    ],
    description: inferred::HELP_SYNC_USER,
    availability: Availability::RefusedInGlobalMode,
    run: Run::Once(sync_user),
    ..CmuCommand::PLAIN
};

fn sync_user(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let (Some((from, to)), Some(id)) = (ends(cmu, request)?, line::number(request.word(0))) else {
        return Ok(Next::Stop);
    };
    match copy_user(cmu, id, from, to, context) {
        Ok(user) => {
            context
                .console
                .line(&wording::success(request.command.name, &cmu.target(to)));
            let origin = cmu.target(to).origin(context);
            context.console.report(ToolEvent::Changed(
                HsmChange::UserSynced {
                    id,
                    user: user.to_owned(),
                },
                origin,
            ));
            Ok(Next::Done)
        }
        Err((_, HsmError::UserExists)) => {
            context.console.line(wording::NOT_INSERTED);
            let reason = inferred::NOT_SYNCED.to_owned();
            Err(Refusal {
                id: "user-exists-on-destination",
                reason,
            }
            .into())
        }
        Err((index, error)) => {
            cmu.fail(request, None, &error.into(), index, context);
            Ok(Next::Stop)
        }
    }
}

/// Returns the server of server mode, and the other one that a request names.
pub(super) fn ends(cmu: &Cmu, request: &Request) -> Result<Option<(usize, usize)>, Refusal> {
    match cmu.server_mode.zip(cmu.server_number(request.word(1))) {
        Some((from, to)) if from == to => {
            let reason = fill(inferred::BAD_SERVER_NUMBER, &[("value", request.word(1))]);
            Err(Refusal {
                id: "bad-server-number",
                reason,
            })
        }
        ends => Ok(ends),
    }
}

/// Sends a user as a masked object from one server to another, and prints how far that has come. Returns the name of
/// the user. An error comes with the number of its server.
fn copy_user(
    cmu: &mut Cmu,
    id: u32,
    from: usize,
    to: usize,
    context: &mut Context,
) -> Result<String, (usize, HsmError)> {
    for officer in [false, true] {
        for index in [from, to] {
            let login = cmu
                .connections
                .require_login(index, officer, &mut context.network);
            login.map_err(|error| (index, error))?;
        }
    }
    let source = context.network.cluster.at(&cmu.servers()[from].hostname);
    let name = source
        .and_then(|hsm| hsm.user_by_id(id))
        .map_or_else(String::new, |user| user.name().to_owned());
    let extract = Operation::ExtractUser { id };
    let reply = perform(cmu, from, &extract, context)?;
    let Reply::MaskedUser(user) = reply else {
        return Err((from, HsmError::NoSuchUser));
    };
    context.console.line(wording::EXTRACTED);
    perform(cmu, to, &Operation::InsertUser(&user), context)?;
    context.console.line(wording::INSERTED);
    Ok(name)
}

/// Performs an operation on a server, and lets its latency pass first.
pub(super) fn perform(
    cmu: &mut Cmu,
    index: usize,
    operation: &Operation,
    context: &mut Context,
) -> Result<Reply, (usize, HsmError)> {
    cmu.connections.wait(index, &mut context.network);
    cmu.target(index)
        .perform(operation, context)
        .map_err(|error| (index, error))
}

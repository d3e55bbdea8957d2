//! The `syncUser` command, which copies a user from the selected server to another one
//! (`docs/reference/cmu.md` §9.20).
//!
//! Most commands repeat one operation on every server, but this one sends different operations to
//! two servers, so it isn't a good model for a new command. It uses `Run::Once`, and it simulates
//! latency by advancing the clock directly instead of waiting for a timer.

use dojo_base::{
    event::{HsmChange, ToolEvent},
    reason::Reason,
};

use super::{SERVER_PARAM, param};
use crate::{
    cmu::{
        Cmu, CmuCommand, Context, ParamKind, Request, line,
        table::{Availability, Run},
        task::{CommandError, Next, Stop, Task},
        wording,
    },
    hsm::{HsmError, Operation, Reply},
    inferred,
    inferred::fill,
};

pub(crate) static SYNC_USER: CmuCommand = CmuCommand {
    name: "syncUser",
    params: &[
        param(ParamKind::Number, "<user ID>", inferred::HELP_ARG_USER_ID),
        SERVER_PARAM,
    ],
    description: inferred::HELP_SYNC_USER,
    availability: Availability::RejectedInGlobalMode,
    run: Run::Once(sync_user),
    ..CmuCommand::DEFAULT
};

fn sync_user(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let Some((from, to)) = source_and_destination(cmu, request)? else {
        return Ok(Next::Stop);
    };
    let Some(id) = line::number(request.word(0)) else {
        return Ok(Next::Stop);
    };

    match copy_user(cmu, id, from, to, context) {
        Ok(user) => {
            context
                .console
                .print_line(&wording::success(request.command.name, &cmu.target(to)));
            let origin = cmu.target(to).origin(context);
            context.console.report(ToolEvent::Changed(
                HsmChange::UserSynced { id, user },
                origin,
            ));
            Ok(Next::Done)
        }
        Err((_, HsmError::UserExists)) => {
            context.console.print_line(wording::NOT_INSERTED);
            let reason = inferred::NOT_SYNCED.to_owned();
            Err(CommandError {
                clue: None,
                id: Reason::UserExistsOnDestination,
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

/// Returns the indexes of the source (the selected server) and the destination (named in
/// `request`), or `None` if either is missing. Fails if they're the same server.
pub(super) fn source_and_destination(
    cmu: &Cmu,
    request: &Request,
) -> Result<Option<(usize, usize)>, CommandError> {
    match cmu.server_mode.zip(cmu.server_number(request.word(1))) {
        Some((from, to)) if from == to => {
            let reason = fill(inferred::BAD_SERVER_NUMBER, &[("value", request.word(1))]);
            Err(CommandError {
                clue: None,
                id: Reason::BadServerNumber,
                reason,
            })
        }
        servers => Ok(servers),
    }
}

/// Copies a user from one server to another as a masked (encrypted) object, printing each step.
/// Returns the username. Errors include the failing server's index.
fn copy_user(
    cmu: &mut Cmu,
    id: u32,
    from: usize,
    to: usize,
    context: &mut Context,
) -> Result<String, (usize, HsmError)> {
    // The first pass checks that someone is logged in on both servers, and the second checks that
    // both users are officers. That way, a missing login is reported before a wrong user type.
    for officer_only in [false, true] {
        for index in [from, to] {
            cmu.connections
                .require_login(index, officer_only, &mut context.network)
                .map_err(|error| (index, error))?;
        }
    }

    let source = context
        .network
        .cluster()
        .hsm_at(&cmu.servers()[from].hostname);
    let name = source
        .and_then(|hsm| hsm.user_by_id(id))
        .map_or_else(String::new, |user| user.name().to_owned());

    let extract = Operation::ExtractUser { id };
    let reply = perform(cmu, from, &extract, context)?;
    let Reply::MaskedUser(user) = reply else {
        return Err((from, HsmError::NoSuchUser));
    };
    context.console.print_line(wording::EXTRACTED);

    perform(cmu, to, &Operation::InsertUser(&user), context)?;
    context.console.print_line(wording::INSERTED);
    Ok(name)
}

/// Advances the clock by the latency of the server at `index`, then performs `operation` there. Any
/// error is paired with `index`.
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

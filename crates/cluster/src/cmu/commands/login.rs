//! Commands for logins, modes, and connections: `info`, `server`, `exit`, `quit`, `loginHSM`, and
//! `logoutHSM` (`docs/reference/cmu.md` §9.2 to 9.5, 9.7 and 9.8).

use dojo_base::{event::ToolEvent, program::Outcome, reason::Reason};

use super::{
    SERVER_PARAM, TWO_FACTOR_PARAM, blank_line_header, param, password_param, two_factor, users,
};
use crate::{
    cmu::{
        Cmu, CmuCommand, Context, ParamKind,
        table::{Availability, Run, ServerStages},
        task::{CommandError, Next, Stop, Target, Task},
        wording,
    },
    hsm::{HsmError, Operation, PublicKey, User},
    inferred,
};

pub(crate) static SERVER: CmuCommand = CmuCommand {
    name: "server",
    params: &[param(
        ParamKind::Server,
        "<server-number>",
        inferred::HELP_ARG_SERVER,
    )],
    description: inferred::HELP_SERVER,
    works_unencrypted: true,
    run: Run::Once(server),
    ..CmuCommand::DEFAULT
};

pub(crate) static EXIT: CmuCommand = CmuCommand {
    name: "exit",
    description: inferred::HELP_EXIT,
    works_unencrypted: true,
    availability: Availability::UnknownInGlobalMode,
    run: Run::Once(exit),
    ..CmuCommand::DEFAULT
};

pub(crate) static QUIT: CmuCommand = CmuCommand {
    name: "quit",
    description: inferred::HELP_QUIT,
    works_unencrypted: true,
    run: Run::Once(quit),
    ..CmuCommand::DEFAULT
};

pub(crate) static LOGIN: CmuCommand = CmuCommand {
    name: "loginHSM",
    params: &[
        param(
            ParamKind::UserType,
            "<user-type>",
            inferred::HELP_ARG_LOGIN_TYPE,
        ),
        param(ParamKind::User, "<user-name>", inferred::HELP_ARG_NAME),
        password_param(inferred::HELP_ARG_PASSWORD),
        TWO_FACTOR_PARAM,
    ],
    description: inferred::HELP_LOGIN,
    hidden_prompts: &[wording::ENTER_PASSWORD],
    run: Run::Servers(ServerStages {
        header: blank_line_header,
        before: collect_second_factor,
        each: login,
        prints_success: true,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static LOGOUT: CmuCommand = CmuCommand {
    name: "logoutHSM",
    description: inferred::HELP_LOGOUT,
    run: Run::Servers(ServerStages {
        header: blank_line_header,
        each: logout,
        prints_success: true,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static INFO: CmuCommand = CmuCommand {
    name: "info",
    params: &[
        param(
            ParamKind::Literal("server"),
            "server",
            inferred::HELP_ARG_INFO,
        ),
        SERVER_PARAM,
    ],
    description: inferred::HELP_INFO,
    works_unencrypted: true,
    run: Run::Once(info),
    ..CmuCommand::DEFAULT
};

fn server(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let Some((index, server)) = cmu.named_server(task.request.word(0)) else {
        return Ok(Next::Stop);
    };

    // Selecting a server succeeds even if its connection is lost. The next command sent to that
    // server reports the failure.
    let mode = if server.is_unencrypted(context.network.cluster()) {
        inferred::SERVER_MODE_PLAIN
    } else {
        wording::SERVER_MODE
    };
    context.console.print(&format!("\n{mode}\n\n"));
    enter_mode(cmu, Some(index), context)
}

fn exit(cmu: &mut Cmu, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    enter_mode(cmu, None, context)
}

fn enter_mode(cmu: &mut Cmu, server: Option<usize>, context: &mut Context) -> Result<Next, Stop> {
    cmu.server_mode = server;
    let address = server.map(|index| cmu.servers()[index].hostname.clone());
    let mode = if address.is_some() {
        "server"
    } else {
        "global"
    };
    context
        .console
        .report(ToolEvent::ModeEntered { mode, address });
    Ok(Next::Done)
}

fn quit(cmu: &mut Cmu, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    match cmu.quit(context) {
        Outcome::Exited(status) => Ok(Next::Exit(status)),
        Outcome::Running => Ok(Next::Done),
    }
}

/// Prints the state of a connection without contacting the server (`docs/reference/cmu.md` §9.2).
fn info(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let Some((index, server)) = cmu.named_server(task.request.word(1)) else {
        return Ok(Next::Stop);
    };

    let cluster = context.network.cluster();
    let partition = server.hsm_id(cluster);
    let user = server.logged_in(cluster);
    let lines = wording::server_info(index, server, partition, user, server.is_connected(cluster));
    context.console.print(&lines);
    context.console.report(ToolEvent::ServerInfoShown {
        address: server.hostname.clone(),
    });
    Ok(Next::Done)
}

/// Collects the `-2fa` signatures. This is skipped for an invalid user type, because the login will
/// fail anyway.
fn collect_second_factor(
    cmu: &mut Cmu,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    match users::user_type(task.request.word(0)) {
        Ok(_) => two_factor::collect_signatures(cmu, task, context),
        Err(_) => Ok(Next::Done),
    }
}

fn login(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let user_type = users::user_type(request.word(0))?;
    let name = request.word(1);
    let has_second_factor = request.authdata_path().is_some();
    let address = target.server().hostname.clone();
    let is_locked = |context: &Context| {
        let hsm = context.network.cluster().hsm_at(&address);
        hsm.is_some_and(|hsm| {
            hsm.user(user_type, name)
                .is_some_and(|user| hsm.is_locked(user))
        })
    };
    let was_locked = is_locked(context);

    // Ignore the second factor if the user hasn't enabled two-factor authentication.
    let key = target
        .peek_user(user_type, name, context)
        .and_then(User::two_factor)
        .and_then(PublicKey::pem);
    let second_factor = if key.is_some() && has_second_factor {
        Some(two_factor::proof(target, task, key)?)
    } else {
        None
    };
    let password = users::secret(request)?;
    let operation = Operation::Login {
        user_type,
        name,
        password,
        second_factor: second_factor.as_ref(),
    };
    let response = target.perform(&operation, context);

    let bad_credentials = matches!(
        response,
        Err(HsmError::LoginFailure | HsmError::BadAuthenticationData)
    );
    if bad_credentials && is_locked(context) {
        context.console.report(ToolEvent::LockedOut {
            user_type: request.word(0).to_owned(),
            user: name.to_owned(),
            new: !was_locked,
        });
    }

    // If only the second factor is missing, CMU prints the generic login failure. Give the error a
    // more specific ID, so that lessons can tell this case from a wrong password.
    if response == Err(HsmError::LoginFailure)
        && !has_second_factor
        && !was_locked
        && let Some(user) = target.peek_user(user_type, name, context)
        && user.has_two_factor()
        && user.has_password(password)
    {
        return Err(CommandError::from(HsmError::LoginFailure)
            .with_id(Reason::SecondFactorRequired)
            .into());
    }

    response?;
    Ok(Next::Done)
}

fn logout(target: &mut Target, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    target.perform(&Operation::Logout, context)?;
    Ok(Next::Done)
}

//! Logins, modes and connections: `info`, `server`, `exit`, `quit`, `loginHSM`, `logoutHSM`
//! (`docs/reference/cmu.md` 9.2 to 9.5, 9.7 and 9.8).

use dojo_base::{event::ToolEvent, program::Outcome};

use super::{SERVER_PARAM, TWO_FACTOR_PARAM, empty_line, param, password_param, two_factor, users};
use crate::{
    cmu::{
        Cmu, CmuCommand, Context, ParamKind,
        table::{Availability, Run, Servers},
        task::{Next, Refusal, Stop, Target, Task},
        wording,
    },
    hsm::{HsmError, Operation, PublicKey, User},
    inferred,
};

pub static SERVER: CmuCommand = CmuCommand {
    name: "server",
    params: &[param(
        ParamKind::Server,
        "<server-number>",
        inferred::HELP_ARG_SERVER,
    )],
    description: inferred::HELP_SERVER,
    limited: true,
    run: Run::Once(server),
    ..CmuCommand::PLAIN
};

pub static EXIT: CmuCommand = CmuCommand {
    name: "exit",
    description: inferred::HELP_EXIT,
    limited: true,
    availability: Availability::UnknownInGlobalMode,
    run: Run::Once(exit),
    ..CmuCommand::PLAIN
};

pub static QUIT: CmuCommand = CmuCommand {
    name: "quit",
    description: inferred::HELP_QUIT,
    limited: true,
    run: Run::Once(quit),
    ..CmuCommand::PLAIN
};

pub static LOGIN: CmuCommand = CmuCommand {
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
    run: Run::Servers(Servers {
        opening: empty_line,
        before: exchange_factor,
        each: login,
        prints_success: true,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static LOGOUT: CmuCommand = CmuCommand {
    name: "logoutHSM",
    description: inferred::HELP_LOGOUT,
    run: Run::Servers(Servers {
        opening: empty_line,
        each: logout,
        prints_success: true,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static INFO: CmuCommand = CmuCommand {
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
    limited: true,
    run: Run::Once(info),
    ..CmuCommand::PLAIN
};

fn server(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let Some((index, server)) = cmu.named_server(task.request.word(0)) else {
        return Ok(Next::Stop);
    };
    // A lost connection is reported by the next command.
    let plain = server.is_unencrypted(context.network.cluster);
    let mode = if plain {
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
        Outcome::Ended(status) => Ok(Next::Exit(status)),
        Outcome::Running => Ok(Next::Done),
    }
}

/// `info server` (`docs/reference/cmu.md` 9.2) prints what the utility knows of its connection, and asks the server
/// nothing.
fn info(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let Some((index, server)) = cmu.named_server(task.request.word(1)) else {
        return Ok(Next::Stop);
    };
    let cluster = &*context.network.cluster;
    let (partition, user) = (server.hsm_id(cluster), server.logged_in(cluster));
    let lines = wording::server_info(index, server, partition, user, server.is_connected(cluster));
    context.console.print(&lines);
    let address = server.hostname.clone();
    context.console.report(ToolEvent::ServerInfoShown {
        address: address.to_owned(),
    });
    Ok(Next::Done)
}

/// Asks for the signatures of the second factor, unless the servers refuse the type.
fn exchange_factor(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    match users::user_type(task.request.word(0)) {
        Ok(_) => two_factor::exchange_file(cmu, task, context),
        Err(_) => Ok(Next::Done),
    }
}

fn login(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let user_type = users::user_type(request.word(0))?;
    let (name, address) = (request.word(1), target.server().hostname.clone());
    let is_locked = |context: &Context| {
        let hsm = context.network.cluster.at(&address);
        hsm.is_some_and(|hsm| {
            hsm.user(user_type, name)
                .is_some_and(|user| hsm.is_locked(user))
        })
    };
    let was_locked = is_locked(context);
    // Without two-factor authentication the second factor does not matter.
    let key = target
        .known_user(user_type, name, context)
        .and_then(User::two_factor)
        .and_then(PublicKey::pem);
    let second_factor = match key.filter(|_| request.authdata().is_some()) {
        Some(key) => Some(two_factor::proof(target, task, Some(key))?),
        None => None,
    };
    let operation = Operation::Login {
        user_type,
        name,
        password: users::secret(request)?,
        second_factor: second_factor.as_ref(),
    };
    let answer = target.perform(&operation, context);
    if matches!(
        answer,
        Err(HsmError::LoginFailure | HsmError::BadAuthenticationData)
    ) && is_locked(context)
    {
        context.console.report(ToolEvent::LockedOut {
            user_type: request.word(0).to_owned(),
            user: name.to_owned(),
            new: !was_locked,
        });
    }
    // The tool does not learn what is missing. The event tells it.
    let knows = |user: &User| {
        user.has_two_factor()
            && request
                .secret
                .as_ref()
                .is_some_and(|own| user.has_password(own))
    };
    let gives_factor = request.authdata().is_some();
    if answer == Err(HsmError::LoginFailure)
        && !gives_factor
        && !was_locked
        && target
            .known_user(user_type, name, context)
            .is_some_and(knows)
    {
        return Err(Refusal::from(HsmError::LoginFailure)
            .called("2fa-required")
            .into());
    }
    answer?;
    Ok(Next::Done)
}

fn logout(target: &mut Target, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    target.perform(&Operation::Logout, context)?;
    Ok(Next::Done)
}

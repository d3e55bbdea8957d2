//! The `listUsers`, `getHSMInfo`, and `getClusterInfo` commands (`docs/reference/cmu.md` §9.9, 9.21,
//! and 9.31).

use dojo_base::event::ToolEvent;

use crate::{
    cmu::{
        CmuCommand, Context, PROGRAM, Request,
        table::{Run, ServerStages},
        task::{Next, Stop, Target, Task},
        wording,
    },
    inferred,
};

pub(crate) static LIST_USERS: CmuCommand = CmuCommand {
    name: "listUsers",
    description: inferred::HELP_LIST_USERS,
    run: Run::Servers(ServerStages {
        each: list_users,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static GET_HSM_INFO: CmuCommand = CmuCommand {
    name: "getHSMInfo",
    description: inferred::HELP_GET_HSM_INFO,
    works_unencrypted: true,
    run: Run::Servers(ServerStages {
        header: hsm_info_header,
        each: hsm_info,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static GET_CLUSTER_INFO: CmuCommand = CmuCommand {
    name: "getClusterInfo",
    description: inferred::HELP_GET_CLUSTER_INFO,
    run: Run::Servers(ServerStages {
        each: cluster_info,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

fn list_users(target: &mut Target, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let users = target.read(LIST_USERS.name, context)?.users();
    let mut block = wording::users_header(target, users.len());
    for user in users {
        block.push_str(&wording::user_row(user));
    }

    context.console.print(&block);
    context.console.report(ToolEvent::UsersListed {
        program: PROGRAM,
        address: target.server().hostname.to_owned(),
    });
    Ok(Next::Done)
}

fn hsm_info_header(_: &Request, nodes: usize, _: bool) -> String {
    wording::hsm_info_header(nodes)
}

fn hsm_info(target: &mut Target, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let serial = target.read(GET_HSM_INFO.name, context)?.serial_number();
    context.console.print(&wording::hsm_info(target, serial));
    context.console.report(ToolEvent::HsmInfoShown);
    Ok(Next::Done)
}

fn cluster_info(target: &mut Target, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    target.read(GET_CLUSTER_INFO.name, context)?;
    let table = wording::cluster_info(target, context.network.cluster());
    context.console.print(&table);
    Ok(Next::Done)
}

//! The commands about keys (`docs/reference/cmu.md` 9.13 to 9.19). This utility makes none.

use dojo_base::event::{HsmChange, ToolEvent};

use super::{SERVER_PARAM, param, sync, write_file};
use crate::{
    client::{event_about, key_event},
    cmu::{
        Cmu, CmuCommand, Context, PROGRAM, Param, ParamKind, Request, line,
        table::{Availability, Run, Servers},
        task::{Bytes, Collected, Item, Next, Stop, Target, Task},
        wording,
    },
    hsm::{
        Attribute, Change, Flag, Hsm, HsmError, Key, KeyOperation, Operation, Reply, SessionHandle,
        UserType,
    },
    inferred, key_text,
};

const KEY: Param = param(ParamKind::Number, "<key handle>", inferred::HELP_ARG_KEY);
const ATTRIBUTE: Param = param(
    ParamKind::Number,
    "<attribute id>",
    inferred::HELP_ARG_ATTRIBUTE,
);
const USER: Param = param(ParamKind::Number, "<user id>", inferred::HELP_ARG_USER_ID);
const OUTPUT: Param = param(
    ParamKind::OptionalFile,
    "[<output file>]",
    inferred::HELP_ARG_OUTPUT,
);

/// What the commands that show keys have in common.
const SHOWING: Servers = Servers {
    before: synchronize,
    after: save,
    ..Servers::PLAIN
};

pub static FIND_ALL_KEYS: CmuCommand = CmuCommand {
    name: "findAllKeys",
    params: &[
        USER,
        param(
            ParamKind::Switch,
            "<key hash (0/1)>",
            inferred::HELP_ARG_HASH,
        ),
        OUTPUT,
    ],
    description: inferred::HELP_FIND_ALL_KEYS,
    run: Run::Servers(Servers {
        each: find_all_keys,
        second_line: None,
        ..SHOWING
    }),
    ..CmuCommand::PLAIN
};

pub static GET_KEY_INFO: CmuCommand = CmuCommand {
    name: "getKeyInfo",
    params: &[
        Param {
            syntax: "[-k]",
            help: None,
            kind: ParamKind::OptionalLiteral("-k"),
        },
        Param {
            syntax: "<key-handle>",
            ..KEY
        },
        OUTPUT,
    ],
    description: inferred::HELP_GET_KEY_INFO,
    run: Run::Servers(Servers {
        each: key_info,
        ..SHOWING
    }),
    ..CmuCommand::PLAIN
};

pub static GET_ATTRIBUTE: CmuCommand = CmuCommand {
    name: "getAttribute",
    params: &[
        KEY,
        ATTRIBUTE,
        Param {
            syntax: "[<filename>]",
            ..OUTPUT
        },
    ],
    description: inferred::HELP_GET_ATTRIBUTE,
    run: Run::Servers(Servers {
        each: get_attribute,
        ..SHOWING
    }),
    ..CmuCommand::PLAIN
};

pub static LIST_ATTRIBUTES: CmuCommand = CmuCommand {
    name: "listAttributes",
    params: &[Param {
        syntax: "[-h]",
        help: None,
        kind: ParamKind::OptionalLiteral("-h"),
    }],
    description: inferred::HELP_LIST_ATTRIBUTES,
    run: Run::Once(list_attributes),
    ..CmuCommand::PLAIN
};

pub static SET_ATTRIBUTE: CmuCommand = CmuCommand {
    name: "setAttribute",
    params: &[
        KEY,
        ATTRIBUTE,
        param(ParamKind::Word, "<value>", inferred::HELP_ARG_VALUE),
    ],
    description: inferred::HELP_SET_ATTRIBUTE,
    before_caution: Some(""),
    run: Run::Servers(Servers {
        before: synchronize,
        each: set_attribute,
        prints_success: true,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static SHARE_KEY: CmuCommand = CmuCommand {
    name: "shareKey",
    params: &[
        KEY,
        USER,
        param(
            ParamKind::Switch,
            "<(share/unshare key?) 1/0>",
            inferred::HELP_ARG_SHARE,
        ),
    ],
    description: inferred::HELP_SHARE_KEY,
    before_caution: Some(""),
    run: Run::Servers(Servers {
        before: synchronize,
        each: share_key,
        prints_success: true,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static SYNC_KEY: CmuCommand = CmuCommand {
    name: "syncKey",
    params: &[
        KEY,
        Param {
            syntax: "<destination hsm>",
            ..SERVER_PARAM
        },
    ],
    description: inferred::HELP_SYNC_KEY,
    availability: Availability::RefusedInGlobalMode,
    run: Run::Once(sync_key),
    ..CmuCommand::PLAIN
};

/// Returns a parameter that is a number.
fn number(request: &Request, param: usize) -> u32 {
    line::number(request.word(param)).unwrap_or_default()
}

fn synchronize(_: &mut Cmu, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    context
        .network
        .cluster
        .synchronize_keys(*context.network.clock);
    Ok(Next::Done)
}

/// Prints a text, or keeps it for the file that the command names.
fn show(text: String, target: &Target, task: &mut Task, context: &mut Context) {
    match task.request.optional(ParamKind::OptionalFile) {
        Some(_) => task.collected.push(Collected {
            server: target.index,
            item: Item::Bytes(Bytes(text.into_bytes())),
        }),
        None => context.console.print(&text),
    }
}

/// Writes what was kept. A command that has failed everywhere leaves the file as it is.
fn save(_: &mut Cmu, task: &mut Task, _: &mut Context) -> Result<Next, Stop> {
    if let Some(path) = task
        .request
        .optional(ParamKind::OptionalFile)
        .filter(|_| !task.collected.is_empty())
    {
        write_file(
            &mut task.replay(),
            path,
            task.collected
                .iter()
                .flat_map(Collected::bytes)
                .copied()
                .collect(),
        )?;
    }
    Ok(Next::Done)
}

/// Reads from a server, and returns its device with the session.
fn read<'c>(
    target: &mut Target,
    task: &Task,
    context: &'c mut Context,
) -> Result<(&'c Hsm, SessionHandle), HsmError> {
    target.read(task.request.command.name, context)?;
    target.server().hsm_and_session(context.network.cluster)
}

fn is_last(target: &Target) -> bool {
    target.server_mode || target.index + 1 == target.connections.len()
}

fn find_all_keys(
    target: &mut Target,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    let (id, with_hash) = (number(&task.request, 0), task.request.word(1) == "1");
    let heading = format!(
        "Keys on server {}({}):\n",
        target.index,
        target.server().name
    );
    let listed =
        read(target, task, context).and_then(|(hsm, session)| keys_of(hsm, session, id, with_hash));
    let listed = listed.inspect_err(|_| context.console.print(&heading))?;
    let success = wording::success(FIND_ALL_KEYS.name, target) + "\n";
    if task.request.optional(ParamKind::OptionalFile).is_some() {
        context.console.print(&success);
    }
    let gap = if with_hash || is_last(target) {
        ""
    } else {
        "\n"
    };
    show(heading + &listed + &success + gap, target, task, context);
    context.console.report(ToolEvent::KeysListed {
        program: PROGRAM,
        verbose: with_hash,
    });
    Ok(Next::Done)
}

/// Returns the lines about the keys of a user; of all users for the id 0.
fn keys_of(
    hsm: &Hsm,
    session: SessionHandle,
    id: u32,
    with_hash: bool,
) -> Result<String, HsmError> {
    if hsm
        .logged_in(session)
        .ok_or(HsmError::NotLoggedIn)
        .map(|user| !user.user_type().is_officer())?
    {
        return Err(HsmError::NotPermitted);
    }
    let user = Some(id)
        .filter(|id| *id != 0)
        .map(|id| hsm.user_by_id(id).ok_or(HsmError::NoSuchUser))
        .transpose()?;
    let marked = |key: &Key| match user {
        Some(user) if user.user_type() != UserType::Cu => None,
        Some(user) if !key.is_owned_by(user.name()) => key
            .is_shared_with(user.name())
            .then(|| format!("{}(s)", key.handle)),
        _ => Some(format!("{}(o)", key.handle)),
    };
    let handles: Vec<_> = hsm.keys().iter().filter_map(|key| marked(key)).collect();
    let mut text = format!("Number of keys found {}\n", handles.len());
    if !handles.is_empty() {
        text += &format!(
            "number of keys matched from start index 0::{}\n{}\n",
            handles.len(),
            handles.join(",")
        );
        text.extend(with_hash.then(|| format!("Key Hash:\n{}\n\n", hsm.key_hash())));
    }
    Ok(text)
}

fn key_info(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let (hsm, session) = read(target, task, context)?;
    let key = hsm.users_key(session, number(&task.request, 1))?;
    let lifetime = if key.is_token() {
        "Token/Flash Key,"
    } else {
        inferred::SESSION_KEY
    };
    let users = key_text::users_of(key, hsm);
    let gap = if users.lines().count() == 1 && !is_last(target) {
        "\n"
    } else {
        ""
    };
    let text = format!(
        "Key Info on server {}({}):\n\n        {lifetime}\n\n{users}{gap}",
        target.index,
        target.server().name
    );
    show(text, target, task, context);
    Ok(Next::Done)
}

fn get_attribute(
    target: &mut Target,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    let (hsm, session) = read(target, task, context)?;
    let (key, asked) = (
        hsm.usable_key(session, number(&task.request, 0))?,
        [number(&task.request, 1)],
    );
    let values = key_text::values(
        key,
        if asked == [key_text::ALL] {
            &key_text::ORDER
        } else {
            &asked
        },
    );
    if values.is_empty() {
        return Err(HsmError::BadAttribute.into());
    }
    let mut text = format!(
        "\nAttribute Value on server {}({}):\n",
        target.index,
        target.server().name
    );
    text.extend(
        values
            .iter()
            .map(|(name, value)| format!("{name}\n{value}\n")),
    );
    show(text, target, task, context);
    Ok(Next::Done)
}

fn list_attributes(_: &mut Cmu, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    context
        .console
        .print("\nFollowing are the possible attribute values for getAttribute:\n\n");
    context.console.print(&key_text::attribute_lines(|_| true));
    Ok(Next::Done)
}

/// Performs an operation, and reports it.
fn change(
    operation: KeyOperation,
    target: &mut Target,
    context: &mut Context,
) -> Result<Next, HsmError> {
    let hsm = context.network.cluster.at(&target.server().hostname);
    let event = hsm.and_then(|hsm| key_event(operation, hsm, &target.origin(context)));
    target.perform(&Operation::Key(operation), context)?;
    event
        .into_iter()
        .for_each(|event| context.console.report(event));
    Ok(Next::Done)
}

fn set_attribute(
    target: &mut Target,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    let (request, value) = (&task.request, task.request.word(2));
    let new = match key_text::attribute(number(request, 1)) {
        Some(Attribute::Label) => Change::Label(value.to_owned()),
        Some(Attribute::Flag(flag)) if flag != Flag::Extractable && ["0", "1"].contains(&value) => {
            Change::Flag(flag, value == "1")
        }
        Some(Attribute::Flag(Flag::Extractable)) => Change::Impossible,
        None | Some(Attribute::Flag(_)) => {
            target.require_login(false, context)?;
            return Err(HsmError::BadAttribute.into());
        }
        Some(_) => Change::Impossible,
    };
    Ok(change(
        KeyOperation::Change(number(request, 0), &new),
        target,
        context,
    )?)
}

fn share_key(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let user = context
        .network
        .cluster
        .at(&target.server().hostname)
        .and_then(|hsm| hsm.user_by_id(number(request, 1)));
    let user = &user
        .filter(|user| user.user_type() == UserType::Cu)
        .map_or("", |user| user.name())
        .to_owned();
    match change(
        KeyOperation::Share {
            key: number(request, 0),
            user,
            begins: request.word(2) == "1",
        },
        target,
        context,
    ) {
        Err(HsmError::NoSuchUser) => Err(HsmError::InvalidInput.into()),
        outcome => Ok(outcome?),
    }
}

fn sync_key(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let (request, handle) = (&task.request, number(&task.request, 0));
    let Some((from, to)) = sync::ends(cmu, request)? else {
        return Ok(Next::Stop);
    };
    let copied = sync::perform(
        cmu,
        from,
        &Operation::Key(KeyOperation::Extract(handle)),
        context,
    )
    .and_then(|reply| {
        let Reply::MaskedKey(key) = reply else {
            return Err((from, HsmError::BadObjectHandle));
        };
        sync::perform(
            cmu,
            to,
            &Operation::Key(KeyOperation::Insert(&key)),
            context,
        )
    });
    if let Err((index, error)) = copied {
        cmu.fail(request, None, &error.into(), index, context);
        return Ok(Next::Stop);
    }
    let (target, cluster) = (cmu.target(to), &*context.network.cluster);
    let key = cluster
        .at(&target.server().hostname)
        .and_then(|hsm| hsm.key(handle));
    let event = key.map(|key| event_about(HsmChange::KeySynced, key, &target.origin(context)));
    context
        .console
        .line(&wording::success(request.command.name, &target));
    event
        .into_iter()
        .for_each(|event| context.console.report(event));
    Ok(Next::Done)
}

//! Commands that inspect, change, and copy existing keys (`docs/reference/cmu.md` §9.13 to 9.19).
//! CMU can't create keys.

use dojo_base::event::{HsmChange, ToolEvent};

use super::{SERVER_PARAM, param, sync, write_file};
use crate::{
    client::{key_change_event, key_event},
    cmu::{
        Cmu, CmuCommand, Context, PROGRAM, Param, ParamKind, Request, line,
        table::{Availability, Run, ServerStages},
        task::{Bytes, Collected, Item, Next, Stop, Target, Task},
        wording,
    },
    hsm::{
        Attribute, Change, Flag, Hsm, HsmError, Key, KeyOperation, Operation, Reply, SessionHandle,
        UserType,
    },
    inferred, key_text,
};

/// The user ID that makes `findAllKeys` list every user's keys.
const ALL_USERS: u32 = 0;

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

/// The stages shared by commands that print key information or write it to an output file.
const KEY_QUERY_STAGES: ServerStages = ServerStages {
    before: synchronize,
    after: write_output_file,
    ..ServerStages::DEFAULT
};

pub(crate) static FIND_ALL_KEYS: CmuCommand = CmuCommand {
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
    run: Run::Servers(ServerStages {
        each: find_all_keys,
        second_line: None,
        ..KEY_QUERY_STAGES
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static GET_KEY_INFO: CmuCommand = CmuCommand {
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
    run: Run::Servers(ServerStages {
        each: key_info,
        ..KEY_QUERY_STAGES
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static GET_ATTRIBUTE: CmuCommand = CmuCommand {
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
    run: Run::Servers(ServerStages {
        each: get_attribute,
        ..KEY_QUERY_STAGES
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static LIST_ATTRIBUTES: CmuCommand = CmuCommand {
    name: "listAttributes",
    params: &[Param {
        syntax: "[-h]",
        help: None,
        kind: ParamKind::OptionalLiteral("-h"),
    }],
    description: inferred::HELP_LIST_ATTRIBUTES,
    run: Run::Once(list_attributes),
    ..CmuCommand::DEFAULT
};

pub(crate) static SET_ATTRIBUTE: CmuCommand = CmuCommand {
    name: "setAttribute",
    params: &[
        KEY,
        ATTRIBUTE,
        param(ParamKind::Word, "<value>", inferred::HELP_ARG_VALUE),
    ],
    description: inferred::HELP_SET_ATTRIBUTE,
    caution_prefix: Some(""),
    run: Run::Servers(ServerStages {
        before: synchronize,
        each: set_attribute,
        prints_success: true,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static SHARE_KEY: CmuCommand = CmuCommand {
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
    caution_prefix: Some(""),
    run: Run::Servers(ServerStages {
        before: synchronize,
        each: share_key,
        prints_success: true,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static SYNC_KEY: CmuCommand = CmuCommand {
    name: "syncKey",
    params: &[
        KEY,
        Param {
            syntax: "<destination hsm>",
            ..SERVER_PARAM
        },
    ],
    description: inferred::HELP_SYNC_KEY,
    availability: Availability::RejectedInGlobalMode,
    run: Run::Once(sync_key),
    ..CmuCommand::DEFAULT
};

/// Returns the numeric argument at index `param`, which the parser has already validated.
fn number(request: &Request, param: usize) -> u32 {
    line::number(request.word(param)).unwrap_or_default()
}

fn synchronize(_: &mut Cmu, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    context.network.synchronize_keys();
    Ok(Next::Done)
}

/// Prints `text`, or collects it for [`write_output_file`] if the command has an output file.
fn output(text: String, target: &Target, task: &mut Task, context: &mut Context) {
    if task.request.optional(ParamKind::OptionalFile).is_some() {
        task.collected.push(Collected {
            server: target.index,
            item: Item::Bytes(Bytes(text.into_bytes())),
        });
    } else {
        context.console.print(&text);
    }
}

/// Writes the collected text to the command's output file, if it has one. If the command failed on
/// every server, the file is left untouched.
fn write_output_file(_: &mut Cmu, task: &mut Task, _: &mut Context) -> Result<Next, Stop> {
    if let Some(path) = task.request.optional(ParamKind::OptionalFile)
        && !task.collected.is_empty()
    {
        let bytes = task
            .collected
            .iter()
            .flat_map(Collected::bytes)
            .copied()
            .collect();
        write_file(&mut task.replay(), path, bytes)?;
    }
    Ok(Next::Done)
}

/// Contacts the server for a read-only command. Returns the HSM and CMU's session handle on it.
fn read<'c>(
    target: &mut Target,
    task: &Task,
    context: &'c mut Context,
) -> Result<(&'c Hsm, SessionHandle), HsmError> {
    target.read(task.request.command.name, context)?;
    target.server().hsm_and_session(context.network.cluster())
}

fn is_last(target: &Target) -> bool {
    target.server_mode || target.index + 1 == target.connections.len()
}

fn find_all_keys(
    target: &mut Target,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    let user_id = number(&task.request, 0);
    let with_hash = task.request.word(1) == "1";
    let heading = format!(
        "Keys on server {}({}):\n",
        target.index,
        target.server().name
    );

    // The heading is printed even if the command fails.
    let listing = read(target, task, context)
        .and_then(|(hsm, session)| format_key_list(hsm, session, user_id, with_hash))
        .inspect_err(|_| context.console.print(&heading))?;

    let success = wording::success(FIND_ALL_KEYS.name, target) + "\n";
    if task.request.optional(ParamKind::OptionalFile).is_some() {
        context.console.print(&success);
    }
    let gap = if with_hash || is_last(target) {
        ""
    } else {
        "\n"
    };
    output(heading + &listing + &success + gap, target, task, context);
    context.console.report(ToolEvent::KeysListed {
        program: PROGRAM,
        verbose: with_hash,
    });
    Ok(Next::Done)
}

/// Formats the `findAllKeys` listing for one user, or for [`ALL_USERS`]. Each handle is marked
/// `(o)` for owned or `(s)` for shared.
fn format_key_list(
    hsm: &Hsm,
    session: SessionHandle,
    user_id: u32,
    with_hash: bool,
) -> Result<String, HsmError> {
    let caller = hsm.logged_in(session).ok_or(HsmError::NotLoggedIn)?;
    if !caller.user_type().is_officer() {
        return Err(HsmError::NotPermitted);
    }
    let user = if user_id == ALL_USERS {
        None
    } else {
        Some(hsm.user_by_id(user_id).ok_or(HsmError::NoSuchUser)?)
    };

    let format_handle = |key: &Key| match user {
        Some(user) if user.user_type() != UserType::Cu => None,
        Some(user) if !key.is_owned_by(user.name()) => key
            .is_shared_with(user.name())
            .then(|| format!("{}(s)", key.handle)),
        _ => Some(format!("{}(o)", key.handle)),
    };
    let handles: Vec<_> = hsm
        .keys()
        .iter()
        .filter_map(|key| format_handle(key))
        .collect();

    let mut text = format!("Number of keys found {}\n", handles.len());
    if !handles.is_empty() {
        text += &format!(
            "number of keys matched from start index 0::{}\n{}\n",
            handles.len(),
            handles.join(",")
        );
        if with_hash {
            text += &format!("Key Hash:\n{}\n\n", hsm.key_hash());
        }
    }
    Ok(text)
}

fn key_info(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let (hsm, session) = read(target, task, context)?;
    let key = hsm.readable_key(session, number(&task.request, 1))?;

    let lifetime = if key.is_token() {
        "Token/Flash Key,"
    } else {
        inferred::SESSION_KEY
    };
    let users = key_text::key_info_lines(key, hsm);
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
    output(text, target, task, context);
    Ok(Next::Done)
}

fn get_attribute(
    target: &mut Target,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    let (hsm, session) = read(target, task, context)?;
    let key = hsm.usable_key(session, number(&task.request, 0))?;
    let attribute = number(&task.request, 1);
    let values = if attribute == key_text::ALL_ATTRIBUTES {
        key_text::attribute_values(key, &key_text::ATTRIBUTE_ORDER)
    } else {
        key_text::attribute_values(key, &[attribute])
    };
    if values.is_empty() {
        return Err(HsmError::BadAttribute.into());
    }

    let mut text = format!(
        "\nAttribute Value on server {}({}):\n",
        target.index,
        target.server().name
    );
    for (name, value) in &values {
        text += &format!("{name}\n{value}\n");
    }
    output(text, target, task, context);
    Ok(Next::Done)
}

fn list_attributes(_: &mut Cmu, _: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    context
        .console
        .print("\nFollowing are the possible attribute values for getAttribute:\n\n");
    context.console.print(&key_text::attribute_lines(|_| true));
    Ok(Next::Done)
}

fn perform_and_report(
    operation: KeyOperation,
    target: &mut Target,
    context: &mut Context,
) -> Result<Next, HsmError> {
    let hsm = context.network.cluster().hsm_at(&target.server().hostname);
    let event = hsm.and_then(|hsm| key_event(operation, hsm, &target.origin(context)));
    target.perform(&Operation::Key(operation), context)?;
    if let Some(event) = event {
        context.console.report(event);
    }
    Ok(Next::Done)
}

fn set_attribute(
    target: &mut Target,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    let request = &task.request;
    let value = request.word(2);
    let change = match key_text::attribute(number(request, 1)) {
        Some(Attribute::Label) => Change::Label(value.to_owned()),
        Some(Attribute::Flag(flag)) if flag != Flag::Extractable && ["0", "1"].contains(&value) => {
            Change::Flag(flag, value == "1")
        }
        Some(Attribute::Flag(Flag::Extractable)) => Change::ReadOnly,
        None | Some(Attribute::Flag(_)) => {
            target.require_login(false, context)?;
            return Err(HsmError::BadAttribute.into());
        }
        Some(_) => Change::ReadOnly,
    };

    let operation = KeyOperation::Change(number(request, 0), &change);
    Ok(perform_and_report(operation, target, context)?)
}

fn share_key(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let username = context
        .network
        .cluster()
        .hsm_at(&target.server().hostname)
        .and_then(|hsm| hsm.user_by_id(number(request, 1)))
        .filter(|user| user.user_type() == UserType::Cu)
        .map_or("", |user| user.name())
        .to_owned();

    let operation = KeyOperation::Share {
        key: number(request, 0),
        user: &username,
        is_shared: request.word(2) == "1",
    };
    match perform_and_report(operation, target, context) {
        Err(HsmError::NoSuchUser) => Err(HsmError::InvalidInput.into()),
        outcome => Ok(outcome?),
    }
}

fn sync_key(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let handle = number(request, 0);
    let Some((from, to)) = sync::source_and_destination(cmu, request)? else {
        return Ok(Next::Stop);
    };

    if let Err((index, error)) = copy_key(cmu, handle, from, to, context) {
        cmu.fail(request, None, &error.into(), index, context);
        return Ok(Next::Stop);
    }

    let target = cmu.target(to);
    let cluster = context.network.cluster();
    let key = cluster
        .hsm_at(&target.server().hostname)
        .and_then(|hsm| hsm.key(handle));
    let event = key.map(|key| key_change_event(HsmChange::KeySynced, key, &target.origin(context)));
    context
        .console
        .print_line(&wording::success(request.command.name, &target));
    if let Some(event) = event {
        context.console.report(event);
    }
    Ok(Next::Done)
}

/// Copies a key from one server to another as a masked (encrypted) object. Errors include the
/// failing server's index.
fn copy_key(
    cmu: &mut Cmu,
    handle: u32,
    from: usize,
    to: usize,
    context: &mut Context,
) -> Result<(), (usize, HsmError)> {
    let extract = Operation::Key(KeyOperation::Extract(handle));
    let Reply::MaskedKey(key) = sync::perform(cmu, from, &extract, context)? else {
        return Err((from, HsmError::BadObjectHandle));
    };

    let insert = Operation::Key(KeyOperation::Insert(&key));
    sync::perform(cmu, to, &insert, context)?;
    Ok(())
}

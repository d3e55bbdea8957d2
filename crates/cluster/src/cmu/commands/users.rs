//! Users: `createUser`, `deleteUser`, `changePswd` (`docs/reference/cmu.md` 9.10 to 9.12).

use dojo_base::event::{HsmChange, ToolEvent};

use super::{TWO_FACTOR_PARAM, param, password_param, two_factor};
use crate::{
    cmu::{
        Cmu, CmuCommand, Context, ParamKind, Request,
        table::{FailurePrompt, Run, Servers},
        task::{Collected, Item, Next, Refusal, Stop, Target, Task},
        wording,
    },
    hsm::{HsmError, KeyChange, Operation, Proof, UserType},
    hsm_text::parse_user_type,
    inferred,
    secret::Secret,
};

pub static CREATE_USER: CmuCommand = CmuCommand {
    name: "createUser",
    params: &[
        param(
            ParamKind::UserType,
            "<user-type>",
            inferred::HELP_ARG_NEW_TYPE,
        ),
        param(
            ParamKind::NewUser,
            "<user-name>",
            inferred::HELP_ARG_NEW_NAME,
        ),
        password_param(inferred::HELP_ARG_NEW_PASSWORD),
        TWO_FACTOR_PARAM,
    ],
    description: inferred::HELP_CREATE_USER,
    hidden_prompts: &[wording::ENTER_PASSWORD, inferred::REENTER_PASSWORD],
    before_caution: Some("\n"),
    run: Run::Servers(Servers {
        opening: creating,
        before: exchange_new_factor,
        each: create,
        prints_success: true,
        second_line: Some(wording::CREATING_FAILED),
        failure: FailurePrompt::RetryIgnoreAbort,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static DELETE_USER: CmuCommand = CmuCommand {
    name: "deleteUser",
    params: &[
        param(
            ParamKind::UserType,
            "<user-type>",
            inferred::HELP_ARG_NEW_TYPE,
        ),
        param(ParamKind::User, "<user-name>", inferred::HELP_ARG_NAME),
    ],
    description: inferred::HELP_DELETE_USER,
    run: Run::Servers(Servers {
        opening: deleting,
        each: delete,
        prints_success: true,
        failure: FailurePrompt::RetryRollBackIgnore,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

pub static CHANGE_PASSWORD: CmuCommand = CmuCommand {
    name: "changePswd",
    params: &[
        param(
            ParamKind::UserType,
            "<user-type>",
            inferred::HELP_ARG_PRESENT_TYPE,
        ),
        param(ParamKind::User, "<user-name>", inferred::HELP_ARG_NAME),
        password_param(inferred::HELP_ARG_NEW_PASSWORD),
        TWO_FACTOR_PARAM,
    ],
    description: inferred::HELP_CHANGE_PSWD,
    hidden_prompts: &[wording::ENTER_NEW_PASSWORD, wording::REENTER_NEW_PASSWORD],
    before_caution: Some("\n"),
    run: Run::Servers(Servers {
        opening: changing,
        before: exchange_new_factor,
        each: change,
        prints_success: true,
        second_line: Some(wording::CHANGING_FAILED),
        failure: FailurePrompt::RetryIgnoreAbort,
        ..Servers::PLAIN
    }),
    ..CmuCommand::PLAIN
};

/// The line that opens createUser; server mode has none (`docs/reference/README.md`, "Words and checks").
fn creating(request: &Request, nodes: usize, server_mode: bool) -> String {
    if server_mode {
        String::new()
    } else {
        wording::creating(request.word(0), request.word(1), nodes)
    }
}

fn create(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let user_type = match request.word(0) {
        "CU" => UserType::Cu,
        "CO" | "PCO" => UserType::Co,
        _ => {
            // The device checks the login before anything about the words (`docs/reference/hsm-model.md` 12).
            target.require_login(true, context)?;
            return Err(bad_user_type().into());
        }
    };
    let factor = new_factor(target, task, user_type, context)?;
    let (name, password, second_factor) = (request.word(1), secret(request)?, factor.as_ref());
    target.perform(
        &Operation::CreateUser {
            user_type,
            name,
            password,
            second_factor,
        },
        context,
    )?;
    context.console.report(ToolEvent::Changed(
        HsmChange::UserCreated {
            user_type: request.word(0).to_owned(),
            user: name.to_owned(),
            placeholder: password.is_placeholder(),
        },
        target.origin(context),
    ));
    Ok(Next::Done)
}

fn deleting(request: &Request, nodes: usize, _: bool) -> String {
    wording::deleting(request.word(0), request.word(1), nodes)
}

fn delete(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let (word, name) = (task.request.word(0), task.request.word(1));
    let Some(user_type) = parse_user_type(word) else {
        target.require_login(true, context)?;
        return Err(bad_user_type().into());
    };
    // For rollBack: the restored user has what no tool could read, such as the password.
    let deleted = target.known_user(user_type, name, context).cloned();
    target.perform(&Operation::DeleteUser { user_type, name }, context)?;
    context.console.report(ToolEvent::Changed(
        HsmChange::UserDeleted {
            user_type: word.to_owned(),
            user: name.to_owned(),
        },
        target.origin(context),
    ));
    let collected = deleted.map(|user| Collected {
        server: target.index,
        item: Item::User(user),
    });
    task.collected.extend(collected);
    Ok(Next::Done)
}

/// Asks for the signatures of a new second factor. The servers refuse a wrong type, and a second factor for a crypto
/// user, so there is nothing to sign then.
fn exchange_new_factor(
    cmu: &mut Cmu,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    match user_type(task.request.word(0)) {
        Ok(user_type) if user_type != UserType::Cu => two_factor::exchange_file(cmu, task, context),
        _ => Ok(Next::Done),
    }
}

/// The line that opens changePswd; server mode has none.
fn changing(request: &Request, nodes: usize, server_mode: bool) -> String {
    if server_mode {
        String::new()
    } else {
        wording::changing(request.word(0), request.word(1), nodes)
    }
}

fn change(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let known = user_type(request.word(0));
    if known.is_err() {
        target.require_login(false, context)?;
    }
    let (user_type, name, password) = (known?, request.word(1), secret(request)?);
    let factor = new_factor(target, task, user_type, context)?;
    let keys = match &factor {
        Some(proof) => KeyChange::Register {
            proof,
            rotates_quorum: true,
        },
        None => KeyChange::EndTwoFactor,
    };
    // For the event: a tool cannot compare passwords.
    let unchanged = target
        .known_user(user_type, name, context)
        .is_some_and(|user| user.has_password(password));
    target.perform(
        &Operation::ChangePassword {
            user_type,
            name,
            password,
            keys,
        },
        context,
    )?;
    context.console.report(ToolEvent::Changed(
        HsmChange::PasswordSet {
            user_type: request.word(0).to_owned(),
            user: name.to_owned(),
            unchanged,
            placeholder: password.is_placeholder(),
        },
        target.origin(context),
    ));
    Ok(Next::Done)
}

/// Returns the second factor that a user gets, where the command has `-2fa`.
fn new_factor(
    target: &mut Target,
    task: &Task,
    user_type: UserType,
    context: &mut Context,
) -> Result<Option<Proof>, Stop> {
    if task.request.authdata().is_none() {
        return Ok(None);
    }
    // Only officers have a second factor in this tool (`docs/reference/errors.md` 4, 2fa-not-co).
    if user_type == UserType::Cu {
        target.require_login(true, context)?;
        return Err(Refusal::from(HsmError::InvalidInput)
            .called("2fa-not-co")
            .into());
    }
    two_factor::proof(target, task, None).map(Some)
}

/// Parses a type word. `AU` is no role for a learner (`docs/reference/cmu.md` 7.2), and is refused like an unknown
/// word.
pub fn user_type(word: &str) -> Result<UserType, Refusal> {
    parse_user_type(word)
        .filter(|user_type| *user_type != UserType::Au)
        .ok_or_else(bad_user_type)
}

fn bad_user_type() -> Refusal {
    HsmError::BadUserType.into()
}

/// Returns the password of a request. Where a damaged record lost it, it is refused as a bad value.
pub fn secret(request: &Request) -> Result<&Secret, Refusal> {
    request
        .secret
        .as_ref()
        .ok_or_else(|| HsmError::InvalidInput.into())
}

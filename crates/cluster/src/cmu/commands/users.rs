//! Commands that manage users: `createUser`, `deleteUser`, and `changePswd`
//! (`docs/reference/cmu.md` §9.10 to 9.12).

use dojo_base::{
    event::{HsmChange, ToolEvent},
    reason::Reason,
};

use super::{TWO_FACTOR_PARAM, param, password_param, two_factor};
use crate::{
    cmu::{
        Cmu, CmuCommand, Context, ParamKind, Request,
        table::{FailurePrompt, Run, ServerStages},
        task::{Collected, CommandError, Item, Next, Stop, Target, Task},
        wording,
    },
    hsm::{HsmError, KeyChange, Operation, Proof, UserType},
    hsm_text::parse_user_type,
    inferred,
    secret::Secret,
};

pub(crate) static CREATE_USER: CmuCommand = CmuCommand {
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
    caution_prefix: Some("\n"),
    run: Run::Servers(ServerStages {
        header: create_user_header,
        before: collect_new_second_factor,
        each: create_user,
        prints_success: true,
        second_line: Some(wording::CREATING_FAILED),
        failure_prompt: FailurePrompt::RetryIgnoreAbort,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static DELETE_USER: CmuCommand = CmuCommand {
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
    run: Run::Servers(ServerStages {
        header: delete_user_header,
        each: delete_user,
        prints_success: true,
        failure_prompt: FailurePrompt::RetryRollBackIgnore,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

pub(crate) static CHANGE_PASSWORD: CmuCommand = CmuCommand {
    name: "changePswd",
    params: &[
        param(
            ParamKind::UserType,
            "<user-type>",
            inferred::HELP_ARG_CURRENT_TYPE,
        ),
        param(ParamKind::User, "<user-name>", inferred::HELP_ARG_NAME),
        password_param(inferred::HELP_ARG_NEW_PASSWORD),
        TWO_FACTOR_PARAM,
    ],
    description: inferred::HELP_CHANGE_PSWD,
    hidden_prompts: &[wording::ENTER_NEW_PASSWORD, wording::REENTER_NEW_PASSWORD],
    caution_prefix: Some("\n"),
    run: Run::Servers(ServerStages {
        header: change_password_header,
        before: collect_new_second_factor,
        each: change_password,
        prints_success: true,
        second_line: Some(wording::CHANGING_FAILED),
        failure_prompt: FailurePrompt::RetryIgnoreAbort,
        ..ServerStages::DEFAULT
    }),
    ..CmuCommand::DEFAULT
};

/// Returns the first line of `createUser`'s output, or an empty string in server mode
/// (`docs/reference/README.md`, "Output and rules").
fn create_user_header(request: &Request, nodes: usize, server_mode: bool) -> String {
    if server_mode {
        String::new()
    } else {
        wording::create_user_header(request.word(0), request.word(1), nodes)
    }
}

fn create_user(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let request = &task.request;
    let user_type = match request.word(0) {
        "CU" => UserType::Cu,
        "CO" | "PCO" => UserType::Co,
        _ => {
            // The HSM checks the login before the arguments, so report a missing login ahead of the
            // bad user type (`docs/reference/hsm-model.md` §12).
            target.require_login(true, context)?;
            return Err(bad_user_type().into());
        }
    };
    let second_factor = new_second_factor(target, task, user_type, context)?;
    let name = request.word(1);
    let password = secret(request)?;

    target.perform(
        &Operation::CreateUser {
            user_type,
            name,
            password,
            second_factor: second_factor.as_ref(),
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

fn delete_user_header(request: &Request, nodes: usize, _: bool) -> String {
    wording::delete_user_header(request.word(0), request.word(1), nodes)
}

fn delete_user(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let type_name = task.request.word(0);
    let name = task.request.word(1);
    let Some(user_type) = parse_user_type(type_name) else {
        target.require_login(true, context)?;
        return Err(bad_user_type().into());
    };

    // Copy the user directly from the HSM before deleting it. If a later server fails, `rollBack`
    // has to restore the whole user, including data that a tool can't read, such as the password.
    let deleted = target.peek_user(user_type, name, context).cloned();
    target.perform(&Operation::DeleteUser { user_type, name }, context)?;
    context.console.report(ToolEvent::Changed(
        HsmChange::UserDeleted {
            user_type: type_name.to_owned(),
            user: name.to_owned(),
        },
        target.origin(context),
    ));

    if let Some(user) = deleted {
        task.collected.push(Collected {
            server: target.index,
            item: Item::User(user),
        });
    }
    Ok(Next::Done)
}

/// Collects the `-2fa` signatures for a new second factor. This is skipped for an invalid user type
/// or a crypto user, because the servers will reject the command anyway.
fn collect_new_second_factor(
    cmu: &mut Cmu,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    match user_type(task.request.word(0)) {
        Ok(user_type) if user_type != UserType::Cu => {
            two_factor::collect_signatures(cmu, task, context)
        }
        _ => Ok(Next::Done),
    }
}

fn change_password_header(request: &Request, nodes: usize, server_mode: bool) -> String {
    if server_mode {
        String::new()
    } else {
        wording::change_password_header(request.word(0), request.word(1), nodes)
    }
}

fn change_password(
    target: &mut Target,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    let request = &task.request;
    let user_type = match user_type(request.word(0)) {
        Ok(user_type) => user_type,
        Err(error) => {
            target.require_login(false, context)?;
            return Err(error.into());
        }
    };
    let name = request.word(1);
    let password = secret(request)?;
    let factor = new_second_factor(target, task, user_type, context)?;
    let keys = match &factor {
        Some(proof) => KeyChange::Register {
            proof,
            rotates_quorum: true,
        },
        None => KeyChange::EndTwoFactor,
    };

    // A real tool can't compare the old and new passwords, but the simulator does so that lessons
    // can check whether the password actually changed.
    let unchanged = target
        .peek_user(user_type, name, context)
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

/// Verifies the signature for the user's new second factor and returns the result. Returns `None`
/// if the command has no `-2fa` option.
fn new_second_factor(
    target: &mut Target,
    task: &Task,
    user_type: UserType,
    context: &mut Context,
) -> Result<Option<Proof>, Stop> {
    if task.request.authdata_path().is_none() {
        return Ok(None);
    }

    // In CMU, only officers can have a second factor (`docs/reference/errors.md` §4, 2fa-not-co).
    if user_type == UserType::Cu {
        target.require_login(true, context)?;
        return Err(CommandError::from(HsmError::InvalidInput)
            .with_id(Reason::SecondFactorForCu)
            .into());
    }
    two_factor::proof(target, task, None).map(Some)
}

/// Parses a user type argument. `AU` is rejected like an unknown type, because customers can't act
/// as the appliance user (`docs/reference/cmu.md` §7.2).
pub(crate) fn user_type(word: &str) -> Result<UserType, CommandError> {
    parse_user_type(word)
        .filter(|user_type| *user_type != UserType::Au)
        .ok_or_else(bad_user_type)
}

fn bad_user_type() -> CommandError {
    HsmError::BadUserType.into()
}

/// Returns the request's password. Fails with an invalid input error if there isn't one, which can
/// only happen if saved data was corrupted.
pub(crate) fn secret(request: &Request) -> Result<&Secret, CommandError> {
    request
        .secret
        .as_ref()
        .ok_or_else(|| HsmError::InvalidInput.into())
}

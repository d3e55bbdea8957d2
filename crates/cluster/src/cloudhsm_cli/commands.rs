//! Runs a command's handler, and has the handlers for activation, login, and user management.
//!
//! A command goes to all connected HSMs at once, without a transaction. If it succeeds on only some
//! of them, the user is left inconsistent across the cluster, and running the same command again
//! finishes the change (`docs/reference/cloudhsm-cli.md` §6.6 and 14).

use dojo_base::{
    event::{HsmChange, ToolEvent},
    reason::Reason,
    versions::ClientSdk,
};

use super::{
    CloudhsmCli, Context,
    environment::Credentials,
    record::Run,
    replay::{Replay, Stop},
    reply::{CommandError, HsmRow, Hsms, NamedUser, role_name, success},
    request::{PASSWORD_LENGTH, Request, Role},
};
use crate::{
    client::{
        Login, LoginError, Responses, SecondFactors, all_succeeded, login_clue,
        succeeded_or_already_applied,
    },
    hsm::{Hsm, HsmError, KeyChange, Operation, UserType},
    inferred,
    secret::Secret,
};

/// The precrypto officer's username. Only this user can log in before activation, and the tool has
/// the credentials built in (`docs/reference/cloudhsm-cli.md` §5).
const PRECO_USERNAME: &str = "admin";
const PRECO_PASSWORD: &str = "password";

impl CloudhsmCli {
    /// Runs a command and returns the JSON to print.
    pub(super) fn run(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        // Single command mode logs in automatically. The command reruns from the start each time it
        // receives input, so log in only on the first run, when there's nothing to replay.
        if self.single_command && request.command.needs_login && replay.is_caught_up() {
            let environment = context.environment;
            if let Some(credentials) = environment.credentials()? {
                self.log_in_with(&credentials, context)?;
            }
        }

        match request.command.run {
            Run::Handler(handler) => handler(self, request, replay, context),
            Run::Nothing | Run::Quit => Err(HsmError::InvalidInput.into()),
        }
    }

    pub(super) fn login(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let factors = self.run_mfa_exchange(request, false, replay, context)?;
        let password = request.password()?;
        self.log_in(
            request.role(),
            &request.username,
            password,
            &factors,
            context,
        )?;
        Ok(named_user(request))
    }

    pub(super) fn logout(
        &mut self,
        _: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.client(context).log_out()?;
        Ok(success("Logout successful"))
    }

    pub(super) fn create_user(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let password = check_new_password(request.password()?, context)?;
        self.approve(request, replay, context)?;
        let operation = Operation::CreateUser {
            user_type: request.role().user_type(),
            name: &request.username,
            password,
            second_factor: None,
        };
        succeeded_or_already_applied(&self.perform(&operation, context), HsmError::UserExists)?;
        self.warn_of_shared_name(&request.username, context);
        Ok(named_user(request))
    }

    pub(super) fn change_password(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let password = check_new_password(request.password()?, context)?;
        self.set_credentials(request, password, replay, context)
    }

    pub(super) fn change_mfa(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        // This repeats the current password, which may predate the rules for a new one.
        let password = check_length(request.password()?)?;
        self.set_credentials(request, password, replay, context)
    }

    pub(super) fn delete_user(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.approve(request, replay, context)?;
        let operation = Operation::DeleteUser {
            user_type: request.role().user_type(),
            name: &request.username,
        };
        succeeded_or_already_applied(&self.perform(&operation, context), HsmError::NoSuchUser)?;
        Ok(named_user(request))
    }

    /// Performs an operation on every connected HSM and reports an event for each success.
    pub(super) fn perform(&mut self, operation: &Operation, context: &mut Context) -> Responses {
        let servers = self.connections.connected();
        self.perform_on(&servers, operation, context)
    }

    /// Performs an operation on `servers` and reports an event for each success.
    pub(super) fn perform_on(
        &mut self,
        servers: &[usize],
        operation: &Operation,
        context: &mut Context,
    ) -> Responses {
        // Build the events first, because they depend on the old state: who was logged in, and
        // whether the new password differs from the old one.
        let events: Vec<_> = servers
            .iter()
            .map(|index| self.change_event(*index, operation, context))
            .collect();

        let results = self.client(context).perform_on(servers, operation);
        for (event, result) in events.into_iter().zip(&results) {
            if result.is_ok()
                && let Some(event) = event
            {
                context.console.report(event);
            }
        }
        results
    }

    /// Returns the event to report if a user or quorum operation succeeds on the server at `index`,
    /// or `None` for any other operation. User types appear as CloudHSM CLI roles, such as `admin`.
    fn change_event(
        &mut self,
        index: usize,
        operation: &Operation,
        context: &mut Context,
    ) -> Option<ToolEvent> {
        let origin = self.client(context).origin(index);
        let change = match *operation {
            Operation::CreateUser {
                user_type,
                name,
                password,
                ..
            } => HsmChange::UserCreated {
                user_type: role_name(user_type).to_owned(),
                user: name.to_owned(),
                placeholder: password.is_placeholder(),
            },
            Operation::DeleteUser { user_type, name } => HsmChange::UserDeleted {
                user_type: role_name(user_type).to_owned(),
                user: name.to_owned(),
            },
            Operation::ChangePassword {
                user_type,
                name,
                password,
                ..
            } => {
                let hsm = context.network.cluster().hsm_at(&origin.address);
                let user = hsm.and_then(|hsm| hsm.user(user_type, name));
                HsmChange::PasswordSet {
                    user_type: role_name(user_type).to_owned(),
                    user: name.to_owned(),
                    unchanged: user.is_some_and(|user| user.has_password(password)),
                    placeholder: password.is_placeholder(),
                }
            }
            Operation::RegisterQuorumKey { name, .. } => HsmChange::QuorumKeyRegistered {
                user: name.to_owned(),
            },
            Operation::SetMValue { service, value } => HsmChange::MValueSet {
                service: service.number(),
                value,
            },
            Operation::GetToken { service } => HsmChange::TokenIssued {
                service: service.number(),
            },
            Operation::DeleteTokens(_) => HsmChange::TokenDeleted,
            _ => return None,
        };
        Some(ToolEvent::Changed(change, origin))
    }

    /// Runs `cluster activate`, which creates the first admin by changing the PRECO's password
    /// (`docs/reference/cloudhsm-cli.md` §5).
    pub(super) fn activate(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let password = request.password()?;
        let user_type = UserType::Preco;
        let servers = self.client(context).read("")?;
        let has_preco = |hsm: &Hsm| hsm.users().iter().any(|user| user.user_type() == user_type);
        let unactivated: Vec<_> = servers
            .into_iter()
            .filter(|index| self.hsm(*index, context).is_some_and(has_preco))
            .collect();
        if unactivated.is_empty() {
            return Err(CommandError::new(
                Reason::AlreadyActivated,
                "Cluster has already been activated",
            )
            .into());
        }
        let password = check_length(password)?;

        let login = Operation::Login {
            user_type,
            name: PRECO_USERNAME,
            password: &Secret::new(context.salt, PRECO_PASSWORD),
            second_factor: None,
        };
        all_succeeded(&self.perform_on(&unactivated, &login, context))?;

        let change_password = Operation::ChangePassword {
            user_type,
            name: PRECO_USERNAME,
            password,
            keys: KeyChange::Keep,
        };
        let results = self.perform_on(&unactivated, &change_password, context);
        self.perform_on(&unactivated, &Operation::Logout, context);
        all_succeeded(&results)?;
        Ok(success("Cluster activation successful"))
    }

    /// Logs in with credentials from the environment, which never include a second factor.
    pub(super) fn log_in_with(
        &mut self,
        credentials: &Credentials,
        context: &mut Context,
    ) -> Result<(), CommandError> {
        let Credentials {
            role,
            username,
            password,
        } = *credentials;
        self.log_in(role, username, password, &SecondFactors::new(), context)
    }

    pub(super) fn log_in(
        &mut self,
        role: Role,
        name: &str,
        password: &Secret,
        factors: &SecondFactors,
        context: &mut Context,
    ) -> Result<(), CommandError> {
        let login = Login {
            user_type: role.user_type(),
            name,
            password,
            factors,
        };
        let mut attempts = self.login_attempts;
        let result = self.client(context).log_in(&login, &mut attempts);
        self.login_attempts = attempts;

        let factor_missing = || CommandError {
            id: Reason::SecondFactorRequired,
            ..HsmError::LoginFailure.into()
        };
        let result = result.map_err(|error| match error {
            LoginError::AlreadyLoggedIn => {
                CommandError::new(Reason::LoggedIn, inferred::CLI_LOGGED_IN)
            }
            LoginError::Inconsistent => inconsistent_user(),
            LoginError::Rejected(error) => error.into(),
            LoginError::SecondFactorMissing => factor_missing(),
            LoginError::LockedOut {
                error,
                is_new,
                lacks_factor,
            } => {
                context.console.report(ToolEvent::LockedOut {
                    user_type: role.name().to_owned(),
                    user: name.to_owned(),
                    new: is_new,
                });
                if lacks_factor {
                    factor_missing()
                } else {
                    error.into()
                }
            }
        });
        let cluster = context.network.cluster();
        result
            .map_err(|error| error.with_clue(login_clue(login.user_type, name, password, cluster)))
    }

    /// Sets a user's password. Depending on the options, also registers or removes the user's MFA
    /// and quorum keys.
    fn set_credentials(
        &mut self,
        request: &Request,
        password: &Secret,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let factors = self.run_mfa_exchange(request, true, replay, context)?;
        self.approve(request, replay, context)?;
        let user_type = request.role().user_type();
        let name = request.username.as_str();
        self.check_coverage(user_type, name, context)?;

        let is_enabled = |option| request.option(option).is_some_and(|value| value != "false");
        let removal = KeyChange::Remove {
            two_factor: is_enabled("deregister-mfa") || is_enabled("deregister"),
            quorum: is_enabled("deregister-quorum"),
        };
        let keys = |index| match factors.get(&index) {
            Some(proof) => KeyChange::Register {
                proof,
                rotates_quorum: is_enabled("change-quorum"),
            },
            None => removal,
        };
        let operation = |index| Operation::ChangePassword {
            user_type,
            name,
            password,
            keys: keys(index),
        };

        if factors.is_empty() {
            all_succeeded(&self.perform(&operation(0), context))?;
        } else {
            // Each HSM issued its own challenge, so each one gets a different proof.
            for index in self.connections.connected() {
                all_succeeded(&self.perform_on(&[index], &operation(index), context))?;
            }
        }
        Ok(named_user(request))
    }

    fn warn_of_shared_name(&self, name: &str, context: &mut Context) {
        let is_shared = self
            .connections
            .connected()
            .into_iter()
            .filter_map(|index| self.hsm(index, context))
            .any(|hsm| {
                hsm.user(UserType::Co, name).is_some() && hsm.user(UserType::Cu, name).is_some()
            });
        if is_shared {
            context.console.notice(
                "An admin and a crypto user now have the same name. HSM Dojo allows that, but AWS \
                 CloudHSM might not.",
            );
        }
    }

    /// Fails if the user exists on some of the connected HSMs but not on others.
    fn check_coverage(
        &self,
        user_type: UserType,
        name: &str,
        context: &Context,
    ) -> Result<(), CommandError> {
        let is_consistent =
            self.connections
                .is_user_consistent(user_type, name, context.network.cluster());
        if is_consistent {
            Ok(())
        } else {
            Err(inconsistent_user())
        }
    }

    pub(super) fn hsm_info(
        &mut self,
        _: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let servers = self.client(context).read("getHSMInfo")?;
        let hsms = servers
            .iter()
            .filter_map(|index| self.hsm(*index, context))
            .map(|hsm| HsmRow::new(hsm.serial_number(), hsm.policy().hsm_type))
            .collect();
        context.console.report(ToolEvent::HsmInfoShown);
        Ok(success(&Hsms { hsms }))
    }

    pub(super) fn hsm<'c>(&self, index: usize, context: &'c Context) -> Option<&'c Hsm> {
        self.connections.hsm(index, context.network.cluster())
    }
}

fn named_user(request: &Request) -> String {
    success(&NamedUser {
        username: request.username.to_ascii_lowercase(),
        role: request.role().name(),
    })
}

pub(super) fn inconsistent_user() -> CommandError {
    CommandError::new(
        Reason::UserInconsistent,
        "Specified user is inconsistent across the cluster",
    )
}

fn check_length(password: &Secret) -> Result<&Secret, HsmError> {
    if PASSWORD_LENGTH.contains(&password.length()) {
        Ok(password)
    } else {
        Err(HsmError::PasswordLength)
    }
}

fn check_new_password<'a>(
    password: &'a Secret,
    context: &Context,
) -> Result<&'a Secret, CommandError> {
    if password.has_colon() && context.version >= ClientSdk::V5_17 {
        let notice = "A password can't contain a colon. Choose another password.".to_owned();
        return Err(CommandError::from(HsmError::InvalidInput).with_notice(notice));
    }
    Ok(check_length(password)?)
}

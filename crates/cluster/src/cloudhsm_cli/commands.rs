//! What the commands do. Each goes to all connected HSMs at once.
//!
//! There is no transaction. A command that has reached only some of the HSMs leaves a user who is not the same on all
//! of them, and the same command finishes the work when it is given again (`docs/reference/cloudhsm-cli.md` 6.6 and
//! 14).

use dojo_base::event::{HsmChange, ToolEvent};

use super::{
    CloudhsmCli, Context, PROGRAM,
    given::{Replay, Stop},
    reply::{
        HsmRow, Hsms, INCONSISTENT, NamedUser, Refusal, Replicated, Strategy, UserRow, Users,
        role_word, success,
    },
    request::{Action, PASSWORD_LENGTH, Request, Role},
    table::CLUSTER_IDS,
};
use crate::{
    client::{Answers, Factors, Login, LoginError, finished, succeeded},
    hsm::{Hsm, HsmError, KeyChange, Operation, Reply, User, UserType},
    inferred,
    secret::Secret,
};

/// Name and password of the only user who can log in before the activation. The tool knows them by itself
/// (`docs/reference/cloudhsm-cli.md` 5).
const UNACTIVATED: (&str, &str) = ("admin", "password");

impl CloudhsmCli {
    /// Carries a command out, and returns what is printed.
    pub(super) fn run(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        if self.single && request.action.needs_login() && replay.is_caught_up() {
            let environment = context.environment;
            if let Some(login) = environment.credentials()? {
                self.log_in(
                    login.role,
                    login.username,
                    login.password,
                    &Factors::new(),
                    context,
                )?;
            }
        }
        let role = request.role.unwrap_or(Role::Admin);
        let (user_type, name) = (role.user_type(), &*request.username);
        let password = || request.password.as_ref().ok_or(HsmError::InvalidInput);
        match request.action {
            Action::Activate => return Ok(self.activate(password()?, context)?),
            Action::HsmInfo => return Ok(self.hsm_info(context)?),
            Action::ListUsers => return Ok(self.list_users(context)?),
            Action::ReplicateUser => return Ok(self.replicate_user(request, user_type, context)?),
            Action::ListKeys => return self.list_keys(request, context),
            Action::GenerateSecret | Action::GeneratePair => {
                return self.generate(request, replay, context);
            }
            Action::ImportKey => return self.import(request, replay, context),
            Action::DeleteKey => return self.delete_key(request, replay, context),
            Action::ShareKey | Action::UnshareKey => {
                return self.share_key(request, replay, context);
            }
            Action::SetAttribute => return self.set_attribute(request, replay, context),
            Action::GenerateFile => return self.generate_file(request, replay, context),
            Action::Wrap => return self.wrap(request, replay, context),
            Action::Unwrap => return self.unwrap(request, replay, context),
            Action::ReplicateKey => return self.replicate_key(request, replay, context),
            Action::Sign => return self.sign(request, replay, context),
            Action::Verify => return self.verify(request, replay, context),
            Action::RegisterAnchor
            | Action::DeregisterAnchor
            | Action::ListAnchors
            | Action::GetEnforcement
            | Action::SetEnforcement => return self.mtls(request, replay, context),
            Action::GenerateToken => return self.generate_token(request, replay, context),
            Action::ListTokens => return self.list_tokens(context),
            Action::ListQuorumValues => return self.list_quorum_values(context),
            Action::ListTimeouts => return self.list_timeouts(context),
            Action::DeleteTokens => return self.delete_tokens(request, context),
            Action::SetQuorumValue => {
                self.approve(request, replay, context)?;
                return self.set_quorum_value(request, context);
            }
            Action::RegisterKey => {
                let (username, user_type) = self.register_key(request, replay, context)?;
                return Ok(success(&NamedUser {
                    username,
                    role: role_word(user_type),
                }));
            }
            Action::Logout => {
                self.client(context).log_out()?;
                return Ok(success("Logout successful"));
            }
            Action::Login | Action::LoginWithFactor => {
                let factors = self.exchange_factors(request, false, replay, context)?;
                self.log_in(role, name, password()?, &factors, context)?;
            }
            Action::CreateUser => {
                let password = checked(password()?)?;
                self.approve(request, replay, context)?;
                let answers = self.perform(
                    &Operation::CreateUser {
                        user_type,
                        name,
                        password,
                        second_factor: None,
                    },
                    context,
                );
                finished(&answers, HsmError::UserExists)?;
            }
            Action::ChangePassword | Action::ChangeFactor => {
                let password = checked(password()?)?;
                let factors = self.exchange_factors(request, true, replay, context)?;
                self.approve(request, replay, context)?;
                self.change_password(request, password, &factors, context)?;
            }
            Action::DeleteUser => {
                self.approve(request, replay, context)?;
                let answers = self.perform(&Operation::DeleteUser { user_type, name }, context);
                finished(&answers, HsmError::NoSuchUser)?;
            }
            Action::Quit => {}
        }
        Ok(success(&NamedUser {
            username: name.to_ascii_lowercase(),
            role: role.word(),
        }))
    }

    /// Performs an operation on all connected HSMs, and reports where it has succeeded.
    pub(super) fn perform(&mut self, operation: &Operation, context: &mut Context) -> Answers {
        let servers = self.connections.connected();
        self.perform_on(&servers, operation, context)
    }

    pub(super) fn perform_on(
        &mut self,
        servers: &[usize],
        operation: &Operation,
        context: &mut Context,
    ) -> Answers {
        // Before anything changes: the event tells who did it, and whether the password is a new one.
        let events: Vec<_> = servers
            .iter()
            .map(|index| self.event(*index, operation, context))
            .collect();
        let answers = self.client(context).perform_on(servers, operation);
        let done = events
            .into_iter()
            .zip(&answers)
            .filter(|(_, answer)| answer.is_ok());
        done.filter_map(|(event, _)| event)
            .for_each(|event| context.console.report(event));
        answers
    }

    /// Returns the event for an operation on users or quorum settings, whose fields use this tool's role names.
    fn event(
        &mut self,
        index: usize,
        operation: &Operation,
        context: &mut Context,
    ) -> Option<ToolEvent> {
        let origin = self.client(context).origin(index);
        let word = |user_type: UserType| role_word(user_type).to_owned();
        Some(match *operation {
            Operation::CreateUser {
                user_type,
                name,
                password,
                ..
            } => ToolEvent::Changed(
                HsmChange::UserCreated {
                    user_type: word(user_type),
                    user: name.to_owned(),
                    placeholder: password.is_placeholder(),
                },
                origin,
            ),
            Operation::DeleteUser { user_type, name } => ToolEvent::Changed(
                HsmChange::UserDeleted {
                    user_type: word(user_type),
                    user: name.to_owned(),
                },
                origin,
            ),
            Operation::ChangePassword {
                user_type,
                name,
                password,
                ..
            } => {
                let user = context
                    .network
                    .cluster
                    .at(&origin.address)
                    .and_then(|hsm| hsm.user(user_type, name));
                ToolEvent::Changed(
                    HsmChange::PasswordSet {
                        user_type: word(user_type),
                        user: name.to_owned(),
                        unchanged: user.is_some_and(|user| user.has_password(password)),
                        placeholder: password.is_placeholder(),
                    },
                    origin,
                )
            }
            Operation::RegisterQuorumKey { name, .. } => ToolEvent::Changed(
                HsmChange::QuorumKeyRegistered {
                    user: name.to_owned(),
                },
                origin,
            ),
            Operation::SetMValue { service, value } => ToolEvent::Changed(
                HsmChange::MValueSet {
                    service: service.number(),
                    value,
                },
                origin,
            ),
            Operation::GetToken { service } => ToolEvent::Changed(
                HsmChange::TokenIssued {
                    service: service.number(),
                },
                origin,
            ),
            Operation::DeleteTokens(_) => ToolEvent::Changed(HsmChange::TokenDeleted, origin),
            _ => return None,
        })
    }

    /// Gives the cluster its first admin (`docs/reference/cloudhsm-cli.md` 5).
    fn activate(&mut self, password: &Secret, context: &mut Context) -> Result<String, Refusal> {
        let (user_type, (name, initial)) = (UserType::Preco, UNACTIVATED);
        let servers = self.client(context).read("")?;
        let is_new = |hsm: &Hsm| hsm.users().iter().any(|user| user.user_type() == user_type);
        let new: Vec<_> = servers
            .into_iter()
            .filter(|index| self.hsm(*index, context).is_some_and(is_new))
            .collect();
        if new.is_empty() {
            return Err(Refusal::new(
                "already-activated",
                "Cluster has already been activated",
            ));
        }
        let password = checked(password)?;
        let initial = &Secret::new(context.salt, initial);
        succeeded(&self.perform_on(
            &new,
            &Operation::Login {
                user_type,
                name,
                password: initial,
                second_factor: None,
            },
            context,
        ))?;
        let changed = self.perform_on(
            &new,
            &Operation::ChangePassword {
                user_type,
                name,
                password,
                keys: KeyChange::Keep,
            },
            context,
        );
        self.perform_on(&new, &Operation::Logout, context);
        succeeded(&changed)?;
        Ok(success("Cluster activation successful"))
    }

    pub(super) fn log_in(
        &mut self,
        role: Role,
        name: &str,
        password: &Secret,
        factors: &Factors,
        context: &mut Context,
    ) -> Result<(), Refusal> {
        let login = Login {
            user_type: role.user_type(),
            name,
            password,
            factors,
        };
        let mut attempts = self.logins;
        let outcome = self.client(context).log_in(&login, &mut attempts);
        self.logins = attempts;
        let factor_missing = || Refusal {
            id: "2fa-required",
            ..HsmError::LoginFailure.into()
        };
        outcome.map_err(|error| match error {
            LoginError::AlreadyLoggedIn => Refusal::new("logged-in", inferred::CLI_LOGGED_IN),
            LoginError::Inconsistent => inconsistent_user(),
            LoginError::Rejected(error) => error.into(),
            LoginError::FactorMissing => factor_missing(),
            LoginError::LockedOut {
                error,
                is_new,
                lacks_factor,
            } => {
                let (user_type, user) = (role.word().to_owned(), name.to_owned());
                context.console.report(ToolEvent::LockedOut {
                    user_type,
                    user,
                    new: is_new,
                });
                if lacks_factor {
                    factor_missing()
                } else {
                    error.into()
                }
            }
        })
    }

    /// Sets a password, and changes the keys of the user as the options say.
    fn change_password(
        &mut self,
        request: &Request,
        password: &Secret,
        factors: &Factors,
        context: &mut Context,
    ) -> Result<(), Refusal> {
        let (user_type, name) = (
            request.role.unwrap_or(Role::Admin).user_type(),
            &*request.username,
        );
        self.check_coverage(user_type, name, context)?;
        let gives = |option| request.option(option).is_some_and(|value| value != "false");
        let removed = KeyChange::Remove {
            two_factor: gives("deregister-mfa") || gives("deregister"),
            quorum: gives("deregister-quorum"),
        };
        let keys = |index| match factors.get(&index) {
            Some(proof) => KeyChange::Register {
                proof,
                rotates_quorum: gives("change-quorum"),
            },
            None => removed,
        };
        let operation = |index| Operation::ChangePassword {
            user_type,
            name,
            password,
            keys: keys(index),
        };
        if factors.is_empty() {
            return Ok(succeeded(&self.perform(&operation(0), context))?);
        }
        for index in self.connections.connected() {
            succeeded(&self.perform_on(&[index], &operation(index), context))?;
        }
        Ok(())
    }

    /// Refuses a user who exists on some of the HSMs only.
    fn check_coverage(
        &self,
        user_type: UserType,
        name: &str,
        context: &Context,
    ) -> Result<(), Refusal> {
        let is_consistent =
            self.connections
                .is_user_consistent(user_type, name, context.network.cluster);
        if is_consistent {
            Ok(())
        } else {
            Err(inconsistent_user())
        }
    }

    /// Copies a user from the first HSM of the source that has it to the HSMs of the destination that lack it
    /// (`docs/reference/cloudhsm-cli-keys.md` 7.1).
    fn replicate_user(
        &mut self,
        request: &Request,
        user_type: UserType,
        context: &mut Context,
    ) -> Result<String, Refusal> {
        let (name, servers) = (&*request.username, self.connections.connected());
        for index in &servers {
            self.connections
                .require_login(*index, true, &mut context.network)?;
        }
        // Within one cluster it repairs just that.
        if request.option(CLUSTER_IDS[0]) != request.option(CLUSTER_IDS[1]) {
            self.check_coverage(user_type, name, context)?;
        }
        let id_on =
            |index: usize| Some((index, self.hsm(index, context)?.user(user_type, name)?.id()));
        let (source, id) = servers
            .into_iter()
            .find_map(id_on)
            .ok_or(HsmError::NoSuchUser)?;
        let extracted = self
            .perform_on(&[source], &Operation::ExtractUser { id }, context)
            .remove(0)?;
        let Reply::MaskedUser(user) = extracted else {
            return Err(HsmError::NoSuchUser.into());
        };
        let is_clone = self.turn_to_destination(request, context)?;
        self.require_officer(context)?;
        let servers = self.connections.connected();
        let lacks = |index: &usize| {
            !is_clone
                || self
                    .hsm(*index, context)
                    .is_none_or(|hsm| hsm.user(user_type, name).is_none())
        };
        let lacking: Vec<_> = servers.iter().copied().filter(lacks).collect();
        let answers = match is_clone {
            true => self.perform_on(&lacking, &Operation::InsertUser(&user), context),
            false => vec![Err(HsmError::ForeignMaskedObject); lacking.len()],
        };
        let (failed, all) = (
            answers.iter().filter(|answer| answer.is_err()).count(),
            servers.len(),
        );
        if failed > 0 {
            return Err(Refusal::new(
                "not-replicated",
                format!("User replicate failed on {failed} of {all} connections"),
            ));
        }
        let is_meant = |row: &UserRow| {
            row.username.eq_ignore_ascii_case(name) && row.role == role_word(user_type)
        };
        let mut user = self
            .user_rows(&servers, context)
            .into_iter()
            .find(is_meant)
            .ok_or(HsmError::NoSuchUser)?;
        user.quorum.get_or_insert_default();
        Ok(success(&Replicated {
            user,
            message: "Successfully replicated user",
        }))
    }

    fn list_users(&mut self, context: &mut Context) -> Result<String, Refusal> {
        let servers = self.client(context).read("listUsers")?;
        let users = self.user_rows(&servers, context);
        for index in servers {
            let address = self.connections.servers()[index].hostname.clone();
            context.console.report(ToolEvent::UsersListed {
                program: PROGRAM,
                address: address.to_owned(),
            });
        }
        Ok(success(&Users { users }))
    }

    /// Returns the users of some HSMs, sorted by role and name, with what differs between them.
    fn user_rows(&self, servers: &[usize], context: &Context) -> Vec<UserRow> {
        let mut found = Vec::new();
        let mut has_quorum = false;
        for hsm in servers.iter().filter_map(|index| self.hsm(*index, context)) {
            let key = |user: &User| (rank(user.user_type()), user.name().to_ascii_lowercase());
            let keys = |user: &User| (user.has_two_factor(), user.has_quorum_key());
            let users = hsm.users().iter();
            found.extend(users.map(|user| {
                (
                    key(user),
                    role_word(user.user_type()),
                    hsm.is_locked(user),
                    keys(user),
                )
            }));
            has_quorum |= hsm.users().iter().any(|user| user.has_quorum_key());
            has_quorum |= hsm
                .services()
                .iter()
                .any(|service| hsm.m_value(*service) > 1);
        }
        found.sort_by(|(one, ..), (other, ..)| one.cmp(other));
        let users = found
            .chunk_by(|(one, ..), (other, ..)| one == other)
            .map(|same| {
                let ((_, name), role, locked, _) = &same[0];
                let count = |has: fn(&(bool, bool)) -> bool| {
                    same.iter().filter(|(.., keys)| has(keys)).count()
                };
                let agree = |agrees: bool, word| if agrees { word } else { INCONSISTENT };
                UserRow {
                    username: name.clone(),
                    role: agree(same.iter().all(|(_, other, ..)| other == role), *role),
                    locked: agree(
                        same.iter().all(|(_, _, other, _)| other == locked),
                        if *locked { "true" } else { "false" },
                    ),
                    mfa: Strategy::list(count(|(factor, _)| *factor), same.len()),
                    quorum: has_quorum
                        .then(|| Strategy::list(count(|(_, quorum)| *quorum), same.len())),
                    cluster_coverage: agree(same.len() == servers.len(), "full"),
                }
            });
        users.collect()
    }

    fn hsm_info(&mut self, context: &mut Context) -> Result<String, Refusal> {
        let servers = self.client(context).read("getHSMInfo")?;
        let row = |index: &usize| {
            self.hsm(*index, context)
                .map(|hsm| HsmRow::new(hsm.serial_number()))
        };
        let hsms = servers.iter().filter_map(row).collect();
        context.console.report(ToolEvent::HsmInfoShown);
        Ok(success(&Hsms { hsms }))
    }

    pub(super) fn hsm<'c>(&self, index: usize, context: &'c Context) -> Option<&'c Hsm> {
        self.connections.hsm(index, context.network.cluster)
    }
}

fn inconsistent_user() -> Refusal {
    Refusal::new(
        "user-inconsistent",
        "Specified user is inconsistent across the cluster",
    )
}

/// Returns the place of a user in the list: officers first.
fn rank(user_type: UserType) -> u8 {
    match user_type {
        UserType::Preco | UserType::Co | UserType::Pco => 0,
        UserType::Cu => 1,
        UserType::Au => 2,
    }
}

/// Refuses a new password of another length.
fn checked(password: &Secret) -> Result<&Secret, HsmError> {
    if PASSWORD_LENGTH.contains(&password.length()) {
        Ok(password)
    } else {
        Err(HsmError::PasswordLength)
    }
}

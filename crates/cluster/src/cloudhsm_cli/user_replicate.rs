//! The `user replicate` command (`docs/reference/regional-recovery.md` §2).

use dojo_base::reason::Reason;

use super::{
    CloudhsmCli, Context,
    commands::inconsistent_user,
    replay::{Replay, Stop},
    reply::{CommandError, Replicated, role_name, success},
    request::Request,
    table::{DESTINATION_CLUSTER_ID, SOURCE_CLUSTER_ID},
};
use crate::hsm::{Hsm, HsmError, Operation, Reply, User};

const CONFLICT: &str = "The destination already has this user with a different role, lock status, \
    MFA status, or quorum status, and replication doesn't update a user. Delete the unwanted user and \
    replicate again. A user who owns keys can't be deleted, so in that case, make the two users \
    match instead.";

const OTHER_CREDENTIALS: &str = "The destination already has this user with different credentials, \
    which HSM Dojo left unchanged. AWS doesn't document this case, so don't rely on replication to \
    update or revoke a password or a registered key.";

/// What replication compares about a user, besides the role.
#[derive(Clone, Copy, PartialEq)]
struct Status {
    is_locked: bool,
    has_mfa: bool,
    has_quorum_key: bool,
}

impl Status {
    /// Returns the status of `hsm`'s copy of `user`, if it has one.
    fn on(hsm: &Hsm, user: &User) -> Option<Self> {
        let copy = hsm.user(user.user_type(), user.name())?;
        Some(Self {
            is_locked: hsm.is_locked(copy),
            has_mfa: copy.has_two_factor(),
            has_quorum_key: copy.has_quorum_key(),
        })
    }
}

fn has_other_role(hsm: &Hsm, user: &User) -> bool {
    hsm.users().iter().any(|other| {
        other.name().eq_ignore_ascii_case(user.name()) && !other.is(user.user_type(), user.name())
    })
}

fn has_other_credentials(hsm: &Hsm, user: &User) -> bool {
    hsm.user(user.user_type(), user.name()).is_some_and(|copy| {
        !copy.shares_password(user)
            || copy.two_factor() != user.two_factor()
            || copy.quorum_key() != user.quorum_key()
    })
}

impl CloudhsmCli {
    /// Copies a user from the first source HSM that has it to every destination HSM that doesn't.
    pub(super) fn replicate_user(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let user_type = request.role().user_type();
        let name = request.username.as_str();
        for index in self.connections.connected() {
            self.connections
                .require_login(index, true, &mut context.network)?;
        }
        let sources = self.connected_hsms(context);
        let (source, hsm, user) = sources
            .iter()
            .find_map(|&(index, hsm)| Some((index, hsm, hsm.user(user_type, name)?.clone())))
            .ok_or(HsmError::NoSuchUser)?;
        let status = Status::on(hsm, &user);
        let has_both_roles = has_other_role(hsm, &user);
        // Replicating within a cluster is how an inconsistent user is repaired.
        let is_repair = request.option(SOURCE_CLUSTER_ID) == request.option(DESTINATION_CLUSTER_ID);
        if !is_repair
            && sources
                .iter()
                .any(|(_, hsm)| Status::on(hsm, &user) != status)
        {
            return Err(inconsistent_user().into());
        }

        let extract = Operation::ExtractUser { id: user.id() };
        let Reply::MaskedUser(masked) = self.perform_on(&[source], &extract, context).remove(0)?
        else {
            return Err(HsmError::NoSuchUser.into());
        };

        let is_clone = self.select_destination(request, context)?;
        self.require_admin(context)?;
        let servers = self.connections.connected();
        let failure = |failed: usize| {
            let total = servers.len();
            let message = format!("User replicate failed on {failed} of {total} connections");
            CommandError::new(Reason::NotReplicated, message)
        };
        if !is_clone {
            return Err(failure(servers.len()).into());
        }

        let mut targets = Vec::new();
        let mut conflicts = 0;
        let mut is_stale = false;
        for index in servers.iter().copied() {
            let hsm = self.hsm(index, context);
            match hsm.map(|hsm| (hsm, Status::on(hsm, &user))) {
                Some((hsm, None)) if has_other_role(hsm, &user) && !has_both_roles => {
                    conflicts += 1;
                }
                None | Some((_, None)) => targets.push(index),
                Some((_, other)) if other != status => conflicts += 1,
                Some((hsm, _)) => is_stale |= has_other_credentials(hsm, &user),
            }
        }
        let results = self.perform_on(&targets, &Operation::InsertUser(&masked), context);
        let failed = conflicts + results.iter().filter(|result| result.is_err()).count();
        if failed > 0 {
            let notice = (conflicts > 0).then(|| CONFLICT.to_owned());
            return Err(failure(failed).with_notice(notice).into());
        }
        if is_stale {
            context.console.notice(OTHER_CREDENTIALS);
        }

        let mut user = self
            .user_rows(&servers, context)
            .into_iter()
            .find(|row| row.username.eq_ignore_ascii_case(name) && row.role == role_name(user_type))
            .ok_or(HsmError::NoSuchUser)?;
        user.quorum.get_or_insert_default();
        Ok(success(&Replicated {
            user,
            message: "Successfully replicated user",
        }))
    }

    fn connected_hsms<'c>(&self, context: &'c Context) -> Vec<(usize, &'c Hsm)> {
        let servers = self.connections.connected().into_iter();
        servers
            .filter_map(|index| Some((index, self.hsm(index, context)?)))
            .collect()
    }
}

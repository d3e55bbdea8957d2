//! The `user list` command, which merges each user's copies from every connected HSM.

use dojo_base::{event::ToolEvent, versions::ClientSdk};

use super::{
    CloudhsmCli, Context, PROGRAM,
    replay::{Replay, Stop},
    reply::{INCONSISTENT, Strategy, UserRow, Users, coverage, role_name, success},
    request::Request,
};
use crate::hsm::{Hsm, User, UserType};

impl CloudhsmCli {
    pub(super) fn list_users(
        &mut self,
        _: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let servers = self.client(context).read("listUsers")?;
        let users = self.user_rows(&servers, context);
        for index in servers {
            let address = self.connections.servers()[index].hostname.clone();
            context.console.report(ToolEvent::UsersListed {
                program: PROGRAM,
                address,
            });
        }
        Ok(success(&Users { users }))
    }

    /// Builds the `user list` rows from `servers`, one per user, sorted by role and then by name.
    pub(super) fn user_rows(&self, servers: &[usize], context: &Context) -> Vec<UserRow> {
        let mut copies = Vec::new();
        // Older clients list the field only after quorum has been set up.
        let mut uses_quorum = context.version >= ClientSdk::V5_17;
        let hsms = servers.iter().filter_map(|index| self.hsm(*index, context));
        for (server, hsm) in hsms.enumerate() {
            copies.extend(
                hsm.users()
                    .iter()
                    .map(|user| UserCopy::new(user, hsm, server)),
            );
            uses_quorum |= hsm.users().iter().any(|user| user.has_quorum_key());
            uses_quorum |= hsm
                .services()
                .iter()
                .any(|service| hsm.m_value(*service) > 1);
        }

        join_roles(&mut copies);
        copies.sort_by(|a, b| a.identity().cmp(&b.identity()));
        copies
            .chunk_by(|a, b| a.identity() == b.identity())
            .map(|copies| merge_copies(copies, servers.len(), uses_quorum))
            .collect()
    }
}

/// One HSM's copy of a user, before all the copies are merged into a `user list` row.
struct UserCopy {
    server: usize,
    rank: u8,
    username: String,
    role: &'static str,
    is_locked: bool,
    has_mfa_key: bool,
    has_quorum_key: bool,
}

impl UserCopy {
    fn new(user: &User, hsm: &Hsm, server: usize) -> Self {
        Self {
            server,
            rank: rank(user.user_type()),
            username: user.name().to_ascii_lowercase(),
            role: role_name(user.user_type()),
            is_locked: hsm.is_locked(user),
            has_mfa_key: user.has_two_factor(),
            has_quorum_key: user.has_quorum_key(),
        }
    }

    /// Returns the sort key for `user list`, which also identifies the same user across HSMs.
    fn identity(&self) -> (u8, &str) {
        (self.rank, &self.username)
    }
}

/// Treats a name that has different roles on different HSMs as one user, unless one HSM has both.
/// `copies` must be in server order.
fn join_roles(copies: &mut [UserCopy]) {
    copies.sort_by(|a, b| a.username.cmp(&b.username));
    for same_name in copies.chunk_by_mut(|a, b| a.username == b.username) {
        if same_name.is_sorted_by(|a, b| a.server < b.server) {
            let rank = same_name[0].rank;
            for copy in same_name {
                copy.rank = rank;
            }
        }
    }
}

/// Combines one user's copies from different HSMs into a `user list` row, marking values that
/// differ as inconsistent. `copies` must not be empty.
///
/// `hsm_count` is the number of HSMs that responded. The row has a `quorum` field only if
/// `uses_quorum` is set.
fn merge_copies(copies: &[UserCopy], hsm_count: usize, uses_quorum: bool) -> UserRow {
    let first = &copies[0];
    let role = if copies.iter().all(|copy| copy.role == first.role) {
        first.role
    } else {
        INCONSISTENT
    };
    let locked = if copies.iter().any(|copy| copy.is_locked != first.is_locked) {
        INCONSISTENT
    } else if first.is_locked {
        "true"
    } else {
        "false"
    };
    let mfa_keys = copies.iter().filter(|copy| copy.has_mfa_key).count();
    let quorum_keys = copies.iter().filter(|copy| copy.has_quorum_key).count();

    UserRow {
        username: first.username.clone(),
        role,
        locked,
        mfa: Strategy::list(mfa_keys, copies.len()),
        quorum: uses_quorum.then(|| Strategy::list(quorum_keys, copies.len())),
        cluster_coverage: coverage(copies.len() == hsm_count),
    }
}

/// Returns a user type's sort position in `user list`, where admins come first.
fn rank(user_type: UserType) -> u8 {
    match user_type {
        UserType::Preco | UserType::Co | UserType::Pco => 0,
        UserType::Cu => 1,
        UserType::Au => 2,
    }
}

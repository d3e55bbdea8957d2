//! Maintains an HSM's user list, which is sorted by ID. New users never get the ID of a deleted
//! user (`docs/reference/hsm-model.md` §3.2).

use std::rc::Rc;

use super::{AuditResponse, Hsm, Opcode, PAGE_SIZE, User, UserType};

/// Groups users into pages by ID range. Pages are saved separately, so changing a user rewrites
/// only one page.
pub fn user_pages(users: &[Rc<User>]) -> impl Iterator<Item = &[Rc<User>]> {
    users.chunk_by(|a, b| a.id() / PAGE_SIZE == b.id() / PAGE_SIZE)
}

impl Hsm {
    /// Removes and returns all users so that they can be saved separately.
    ///
    /// The HSM is unusable until you put them back with [`Hsm::attach_users`].
    pub fn detach_users(&mut self) -> Rc<Vec<Rc<User>>> {
        std::mem::take(&mut self.users)
    }

    /// Restores the users that [`Hsm::detach_users`] removed.
    pub fn attach_users(&mut self, users: Rc<Vec<Rc<User>>>) {
        self.users = users;
    }

    /// Returns `false` only if it's certain that no user named `name` has ever been on this HSM.
    /// That can't be known if a deletion is missing from the part of the audit log that's in memory.
    pub fn may_have_had_user(&self, name: &str) -> bool {
        let deleted: Vec<_> = self
            .log
            .iter()
            .filter(|event| {
                event.opcode == Opcode::DeleteUser && event.response == AuditResponse::success()
            })
            .filter_map(|event| Some(event.user.as_ref()?.0.as_str()))
            .collect();
        let remaining = self
            .users
            .partition_point(|user| user.id() <= self.last_user);
        let is_log_incomplete = remaining + deleted.len() < self.last_user as usize;

        let mut names = self.users.iter().map(|user| user.name()).chain(deleted);
        is_log_incomplete || names.any(|other| other.eq_ignore_ascii_case(name))
    }

    /// Adds a user who was restored by a rollback or copied from another HSM. The user gets a new
    /// ID if the original one is taken.
    pub(super) fn import_user(&mut self, user: User) {
        let is_taken = self.user_by_id(user.id()).is_some();
        let id = if is_taken {
            self.next_user_id()
        } else {
            user.id()
        };
        self.add_user(user.with_id(id));
    }

    /// Deletes a user and revokes their access to shared keys. The user's ID is never reused.
    pub(super) fn delete_user(&mut self, user_type: UserType, name: &str) {
        self.last_user = self.next_user_id() - 1;
        if user_type == UserType::Cu {
            self.unshare_keys_from(name);
        }
        Rc::make_mut(&mut self.users).retain(|user| !user.is(user_type, name));
    }

    /// Inserts a user, keeping the list sorted by ID.
    pub(super) fn add_user(&mut self, user: User) {
        let index = self.users.partition_point(|other| other.id() < user.id());
        Rc::make_mut(&mut self.users).insert(index, Rc::new(user));
    }

    /// Returns the ID for a new user. It's higher than any ID used so far, even by a deleted user.
    pub(super) fn next_user_id(&self) -> u32 {
        let highest = self
            .users
            .last()
            .map_or(0, |user| user.id())
            .max(self.last_user);
        highest.saturating_add(1)
    }

    pub(super) fn user_mut(&mut self, user_type: UserType, name: &str) -> Option<&mut User> {
        let index = self
            .users
            .iter()
            .position(|user| user.is(user_type, name))?;
        Some(Rc::make_mut(&mut Rc::make_mut(&mut self.users)[index]))
    }
}

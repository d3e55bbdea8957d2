//! The list of a device's users: in rising id, and no id is given twice (`docs/reference/hsm-model.md` 3.2).

use std::rc::Rc;

use super::{Hsm, PAGE_SIZE, User, UserType};

/// Splits users into the pages they're saved in, so that changing one user changes one page.
pub fn user_pages(users: &[Rc<User>]) -> impl Iterator<Item = &[Rc<User>]> {
    users.chunk_by(|one, next| one.id() / PAGE_SIZE == next.id() / PAGE_SIZE)
}

impl Hsm {
    /// Removes all users and returns them, so that they can be saved apart.
    ///
    /// The device is not usable until [`Hsm::attach_users`] has put them back.
    pub fn detach_users(&mut self) -> Rc<Vec<Rc<User>>> {
        std::mem::take(&mut self.users)
    }

    /// Puts the users back.
    pub fn attach_users(&mut self, users: Rc<Vec<Rc<User>>>) {
        self.users = users;
    }

    /// Adds a user under its own id, or under the next free id if another user has that id.
    pub(super) fn take_in(&mut self, user: User) {
        let is_taken = self.user_by_id(user.id()).is_some();
        let id = if is_taken {
            self.next_user_id()
        } else {
            user.id()
        };
        self.add(user.with_id(id));
    }

    /// Removes a user. The highest id stays known, so that it is not given again.
    pub(super) fn remove(&mut self, user_type: UserType, name: &str) {
        self.last_user = self.next_user_id() - 1;
        if user_type == UserType::Cu {
            self.end_shares(name);
        }
        Rc::make_mut(&mut self.users).retain(|user| !user.is(user_type, name));
    }

    /// Inserts a user in the order of ids.
    pub(super) fn add(&mut self, user: User) {
        let index = self.users.partition_point(|other| other.id() < user.id());
        Rc::make_mut(&mut self.users).insert(index, Rc::new(user));
    }

    /// Returns the highest id used so far plus 1.
    pub(super) fn next_user_id(&self) -> u32 {
        let highest = self
            .users
            .last()
            .map_or(0, |user| user.id())
            .max(self.last_user);
        highest.saturating_add(1)
    }

    pub(super) fn find_mut(&mut self, user_type: UserType, name: &str) -> Option<&mut User> {
        let index = self
            .users
            .iter()
            .position(|user| user.is(user_type, name))?;
        Some(Rc::make_mut(&mut Rc::make_mut(&mut self.users)[index]))
    }
}

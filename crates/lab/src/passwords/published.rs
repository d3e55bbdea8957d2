//! Decides which passwords aren't secret, so that they're saved as text and never asked for.

use dojo_base::passwords::TypedPassword;
use dojo_lesson::Lesson;

use crate::Lab;

/// The password of every new cluster's first user, which AWS documents.
const DEFAULT_PASSWORD: &str = "password";

impl Lab {
    /// Publishes CloudHSM's default password, and the ones that a built-in exercise shows. A task's
    /// author may have chosen a password that they use elsewhere, so a task adds none.
    pub(super) fn publish_lesson_passwords(&self) {
        if self.passwords.is_published(DEFAULT_PASSWORD) {
            return;
        }
        let built_in = self.lesson().filter(|_| self.kind.is_some());
        self.publish(DEFAULT_PASSWORD);
        for password in built_in.map(Lesson::shown_passwords).unwrap_or_default() {
            self.publish(password);
        }
    }

    /// Publishes what **Show me** types, because the learner couldn't be asked for it.
    pub(super) fn publish_demonstrated(&self, typed: &[TypedPassword]) {
        for password in typed {
            self.publish(&password.text);
        }
    }

    fn publish(&self, password: &str) {
        let stand_in = self.world().salt.stand_in(password);
        self.passwords.publish(stand_in, password);
    }
}

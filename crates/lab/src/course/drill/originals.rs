//! Checks that the learner repaired a drill's users instead of replacing them. On a real cluster,
//! deleting a crypto user from every HSM also costs you the keys that the user owns.

use std::collections::BTreeMap;

use dojo_lesson::{Change, Fact, Goal, Quantifier, UserState, WorldChange};

use super::{SERVERS, template::not, users::User};

/// The ID of the first user that a drill creates. IDs 1 and 2 belong to `admin` and `app_user`.
const FIRST_ID: u32 = 3;

/// Builds a goal that at least one HSM still has the original `user`. HSMs never reuse a user ID,
/// so a replacement has a different one. `changes` are the drill's starting changes.
pub(super) fn still_exists(user: &User, changes: &[Change]) -> Goal {
    let on_each_hsm = SERVERS.into_iter().filter_map(|address| {
        Some(Goal::Fact(Fact::UserId {
            name: user.name.to_owned(),
            id: *starting_ids(address, changes).get(user.name)?,
            on: Quantifier::At(address.to_owned()),
        }))
    });
    Goal::AnyOf(on_each_hsm.collect())
}

/// Builds a goal that the original `user` can log in to every HSM with the listed password.
pub(super) fn can_log_in(user: &User, changes: &[Change]) -> Goal {
    Goal::AllOf(vec![
        still_exists(user, changes),
        Goal::Fact(user.exists(Quantifier::Everywhere)),
        Goal::Fact(user.has_password(Quantifier::Everywhere)),
        not(user.locked_out(Quantifier::Somewhere)),
    ])
}

/// Returns the ID of each user on the HSM at `address` after `changes` are applied, keyed by name.
fn starting_ids<'a>(address: &str, changes: &'a [Change]) -> BTreeMap<&'a str, u32> {
    let mut ids = BTreeMap::from([("admin", 1)]);
    let mut next_id = FIRST_ID;
    for change in changes {
        let applies = change
            .server
            .as_ref()
            .is_none_or(|server| server == address);
        let WorldChange::SetUser { name, state, .. } = &change.action else {
            continue;
        };
        match state {
            UserState::Password(_) if applies && !ids.contains_key(name.as_str()) => {
                ids.insert(name, next_id);
                next_id += 1;
            }
            UserState::Absent if applies => _ = ids.remove(name.as_str()),
            _ => {}
        }
    }
    ids
}

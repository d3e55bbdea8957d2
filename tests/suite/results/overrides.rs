//! An instructor's override follows the attempt that it was given for.

use dojo_base::{bytes::to_hex, saved};
use dojo_classroom::results::{ResultFile, StoredOverride, migrate::original_override_ids};
use dojo_lab::Input;
use sha2::{Digest, Sha256};

use crate::support::learner::Learner;

fn id(result: &ResultFile) -> String {
    StoredOverride::id(result, result.graded())
}

#[test]
fn the_id_changes_only_with_the_learner_or_the_attempt() {
    let mut learner = Learner::start("users", 1, None);
    let first = id(&learner.play(&["pwd"]).result("Gus"));
    assert_eq!(id(&learner.play(&["ls"]).result("gus")), first);
    assert_ne!(id(&learner.result("Cy")), first);
    let namesake = Learner::start("users", 2, None)
        .play(&["pwd"])
        .result("Gus");
    assert_ne!(id(&namesake), first);

    let again = learner.send(Input::Reset).play(&["pwd"]).result("Gus");
    assert_ne!(id(&again), first);
    assert_eq!(StoredOverride::id(&again, again.attempts.first()), first);
}

#[test]
fn an_override_from_0_1_2_is_found_from_a_later_file() {
    let mut learner = Learner::start("users", 1, None);
    let mut stored = Vec::new();
    for line in ["", "pwd", "ls"] {
        if !line.is_empty() {
            learner.play(&[line]);
        }
        let result = learner.result("Gus Li");
        let work = result.graded().map(|it| (&it.start, &it.inputs));
        let digest = Sha256::digest(saved::write(&(&result.name, &result.exercise, work)));
        stored.push(to_hex(&digest[..16]));
        assert_eq!(
            original_override_ids(&result, result.graded()).last(),
            stored.last()
        );
    }

    let later = learner.play(&["id"]).result("gus li");
    let mut found = original_override_ids(&later, later.graded());
    found.retain(|id| stored.contains(id));
    assert_eq!(found, stored[1..]);
}

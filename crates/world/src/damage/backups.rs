//! Reports backups that were deleted before they expired.

use dojo_cluster::service::Backup;
use dojo_lesson::DamageKind;

use super::{ClusterPair, Damage};
use crate::World;

pub(super) fn damage(pair: &ClusterPair) -> Option<Damage> {
    let account = pair.worlds.after.account()?;
    let before = backups_of(pair.worlds.before, pair.id);
    let after = backups_of(pair.worlds.after, pair.id);
    let is_kept = |backup: &&Backup| backup.deletion_time.is_none();

    let has_lost_all = !after.iter().any(is_kept)
        && (before.iter().any(is_kept)
            || (before.is_empty()
                && !after.is_empty()
                && pair.after.is_some_and(|cluster| cluster.id() == pair.id)));
    let description = if has_lost_all {
        format!("Every backup of `{}` was deleted.", pair.id)
    } else {
        let lost = before.into_iter().filter(is_kept).find(|original| {
            let current = after.iter().find(|backup| backup.id == original.id);
            !current.is_some_and(is_kept) && !account.has_expired(original, pair.worlds.after.clock)
        })?;
        format!("The backup `{}` was deleted.", lost.id)
    };
    Some(Damage::new(DamageKind::Backup, pair.subject(), description))
}

fn backups_of<'a>(world: &'a World, cluster: &str) -> Vec<&'a Backup> {
    world
        .account()
        .into_iter()
        .flat_map(|account| account.backups.iter())
        .filter(|backup| backup.cluster_id() == cluster)
        .collect()
}

//! Finds out why a user couldn't be found or couldn't log in.

use dojo_base::event::{Clue, HsmChange, ToolEvent};
use dojo_cluster::{
    cloud::{Cluster, Node},
    cloudhsm_cli::Role,
    hsm::{Hsm, UserType},
    hsm_text::parse_user_type,
    service::KMS_USER,
};
use dojo_lab::course::Scene;

use super::{Failure, Finding};

/// The user that a failed command named.
struct Subject<'a> {
    user_type: UserType,
    name: &'a str,
    has_right_password: bool,
}

impl<'a> Subject<'a> {
    fn of(failure: &Failure<'a>) -> Option<Self> {
        let rejection = failure.rejection;
        let login = failure.clues.iter().find_map(|clue| match clue {
            Clue::Login {
                user_type,
                user,
                right_password,
            } => Some((*user_type, user, *right_password)),
            _ => None,
        });
        let (type_name, name, has_right_password) = match login {
            Some(login) => login,
            None => (
                rejection.user_type.as_deref()?,
                rejection.user.as_ref()?,
                rejection.right_password,
            ),
        };
        let user_type = parse_user_type(type_name)
            .or_else(|| Role::from_name(type_name).map(Role::user_type))?;
        Some(Self {
            user_type,
            name,
            has_right_password,
        })
    }

    fn is_changed_in(&self, events: &[ToolEvent]) -> bool {
        events.iter().any(|event| match event {
            ToolEvent::Changed(
                HsmChange::UserCreated { user, .. }
                | HsmChange::UserDeleted { user, .. }
                | HsmChange::UserSynced { user, .. }
                | HsmChange::PasswordSet { user, .. },
                _,
            ) => user.eq_ignore_ascii_case(self.name),
            _ => false,
        })
    }

    /// Explains why no HSM has the user.
    fn absence(&self, cluster: &Cluster) -> Finding {
        match (self.user_type == UserType::Preco, has_preco(cluster)) {
            (false, true) => Finding::NotActivated,
            (true, false) => Finding::AlreadyActivated,
            _ if cluster.has_user(self.name) => Finding::WrongType,
            _ => Finding::NoUser,
        }
    }
}

fn hsms(cluster: &Cluster) -> impl Iterator<Item = &Hsm> {
    cluster.nodes().iter().map(Node::hsm)
}

pub(super) fn has_preco(cluster: &Cluster) -> bool {
    hsms(cluster)
        .flat_map(Hsm::users)
        .any(|user| user.user_type() == UserType::Preco)
}

pub(super) fn missing(failure: &Failure, cluster: &Cluster) -> Option<Finding> {
    let subject = Subject::of(failure)?;
    let copies = hsms(cluster).filter_map(|hsm| hsm.user(subject.user_type, subject.name));
    match copies.count() {
        // The cluster no longer looks the way it did when the command failed.
        0 if subject.is_changed_in(failure.events) => None,
        0 => Some(subject.absence(cluster)),
        count => (count < cluster.nodes().len()).then_some(Finding::SomeHsms),
    }
}

pub(super) fn login(failure: &Failure, cluster: &Cluster) -> Option<Finding> {
    let subject = Subject::of(failure).filter(|subject| !subject.is_changed_in(failure.later))?;
    let copies: Vec<_> = hsms(cluster)
        .filter_map(|hsm| Some((hsm, hsm.user(subject.user_type, subject.name)?)))
        .collect();
    let Some((_, first)) = copies.first() else {
        return Some(subject.absence(cluster));
    };
    if copies.iter().any(|(hsm, user)| hsm.is_locked(user)) {
        Some(Finding::LockedOut)
    } else if subject.has_right_password {
        let differs = copies.iter().any(|(_, user)| !user.shares_password(first));
        differs.then_some(Finding::PasswordDiffers)
    } else {
        Some(Finding::WrongPassword)
    }
}

pub(super) fn busy(failure: &Failure, scene: &Scene) -> Option<Finding> {
    let mut stores = scene.world.account()?.key_stores.iter();
    let is_kms = Subject::of(failure)?.name.eq_ignore_ascii_case(KMS_USER)
        && stores.any(|store| store.is_connected() && store.uses_cluster(scene.cluster.id()));
    is_kms.then_some(Finding::KeyStore)
}

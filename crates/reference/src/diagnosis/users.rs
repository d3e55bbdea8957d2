//! Finds out why a user couldn't be found or couldn't log in.

use dojo_base::{
    event::{Clue, HsmChange, ToolEvent},
    reason::Reason,
};
use dojo_cluster::{
    cloud::{Cluster, Node},
    cloudhsm_cli::{self, Role},
    hsm::{Hsm, Service, UserType},
    hsm_text::parse_user_type,
    service::{KMS_USER, KeyStore},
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
        let login = failure.rejection.clues.iter().find_map(|clue| match clue {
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

    /// Returns the key store that AWS KMS logs in for, if this is its user.
    fn key_store<'s>(&self, scene: &Scene<'s>) -> Option<&'s KeyStore> {
        let mut stores = scene.world.account()?.key_stores.iter();
        stores
            .find(|store| store.uses_cluster(scene.cluster.id()))
            .filter(|_| self.name.eq_ignore_ascii_case(KMS_USER))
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

pub(super) fn login(failure: &Failure, scene: &Scene) -> Option<Finding> {
    let cluster = scene.cluster;
    let subject = Subject::of(failure).filter(|subject| !subject.is_changed_in(failure.later))?;
    let copies: Vec<_> = hsms(cluster)
        .filter_map(|hsm| Some((hsm, hsm.user(subject.user_type, subject.name)?)))
        .collect();
    let Some((_, first)) = copies.first() else {
        return Some(subject.absence(cluster));
    };
    if copies.iter().any(|(hsm, user)| hsm.is_locked(user)) {
        Some(Finding::LockedOut)
    } else if failure.reason == Reason::SecondFactorRequired {
        Some(Finding::SecondFactor)
    } else if subject.has_right_password {
        let differs = copies.iter().any(|(_, user)| !user.shares_password(first));
        differs.then_some(Finding::PasswordDiffers)
    } else if subject.key_store(scene).is_some() {
        Some(Finding::KeyStore)
    } else if failure.rejection.program == cloudhsm_cli::PROGRAM
        && !failure.command().starts_with("login")
    {
        // Every other command logs in with `CLOUDHSM_PIN`.
        Some(Finding::WrongPin)
    } else {
        Some(Finding::WrongPassword)
    }
}

pub(super) fn busy(failure: &Failure, scene: &Scene) -> Finding {
    let store = Subject::of(failure).and_then(|subject| subject.key_store(scene));
    if store.is_some_and(KeyStore::is_connected) {
        Finding::KeyStore
    } else {
        Finding::LoggedIn
    }
}

/// Checks whether enough admins could approve the command. A key's quorum doesn't involve them.
pub(super) fn too_few_quorum_keys(failure: &Failure, cluster: &Cluster) -> Option<Finding> {
    let service = match failure.command().split(' ').next()? {
        "user" | "createUser" | "deleteUser" | "changePswd" => Service::Users,
        "quorum" | "setMValue" => Service::Quorum,
        "cluster" => Service::Cluster,
        _ => return None,
    };
    let is_short = |hsm: &Hsm| {
        let officers = hsm.users().iter().filter(|it| it.user_type().is_officer());
        officers.filter(|it| it.has_quorum_key()).count() < hsm.m_value(service) as usize
    };
    hsms(cluster)
        .any(is_short)
        .then_some(Finding::TooFewQuorumKeys)
}

//! What the cluster diagram shows about one HSM.

use dojo_cluster::{
    cloud::Node,
    hsm::{Client, Hsm, User, UserType},
    service::{HsmPhase, PendingHsm},
};
use dojo_lab::Lab;

use super::{
    RoleNames,
    hsm::{important_users, is_highlighted, is_logged_in, login_origins, quorum_status},
    pulse,
};

/// The most users that a card lists by name.
const LISTED_USERS_MAX: usize = 3;

/// An HSM in the cluster diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HsmCard {
    /// The HSM's index in the cluster, which is how a [`Pulse`](super::Pulse) refers to it. It's
    /// `None` if tools can't connect to the HSM yet.
    pub index: Option<usize>,
    /// The HSM's ID, which starts with `hsm-`.
    pub id: String,
    /// The IP address of the HSM's network interface.
    pub address: String,
    /// Whether the HSM is working, and if not, why.
    pub status: HsmStatus,
    /// How to draw the HSM's icon.
    pub icon: HsmIcon,
    /// Whether one of the lab's terminals has a working session on the HSM.
    pub is_connected: bool,
    /// The users to list by name. In a cluster with several HSMs, these are only the users who are
    /// logged in or locked out.
    pub users: Vec<UserLine>,
    /// The number of users who aren't in `users`.
    pub unlisted_users: usize,
    /// Short summaries of the HSM's quorum state and keys, if it has any.
    pub facts: Vec<String>,
    /// The HSM's latest audit event, such as `login failed`, or an empty string.
    pub last_event: &'static str,
}

/// The condition of an HSM.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum HsmStatus {
    /// The HSM is running normally.
    #[default]
    Ready,
    /// AWS is creating the HSM.
    Creating,
    /// AWS is deleting the HSM.
    Deleting,
    /// AWS couldn't create the HSM.
    Degraded,
    /// A simulated fault delays the HSM's responses.
    Slow,
    /// A simulated fault keeps clients from connecting.
    Unreachable,
}

/// An HSM's icon: a gate with a keyhole, whose appearance reflects the HSM's state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HsmIcon {
    /// Whether the HSM has been activated, which means that it has a crypto officer instead of a
    /// precrypto officer (PRECO).
    pub activated: bool,
    /// Whether any user is logged in.
    pub open: bool,
    /// Whether any user is locked out.
    pub locked: bool,
}

/// A user who's listed on an [`HsmCard`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserLine {
    /// The user's name, type, and state, such as `admin CO logged in (T2)`.
    pub text: String,
    /// Whether to highlight the user, and why.
    pub state: Login,
}

/// Whether a user is logged in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Login {
    /// The user has no session.
    LoggedOut,
    /// The user has at least one session and isn't locked out.
    LoggedIn,
    /// The user can't log in because of too many failed attempts.
    Locked,
}

impl HsmStatus {
    /// Returns the word that the diagram shows for this status.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Ready => "Ready",
            Self::Creating => "Creating",
            Self::Deleting => "Deleting",
            Self::Degraded => "Degraded",
            Self::Slow => "Slow",
            Self::Unreachable => "Unreachable",
        }
    }
}

impl HsmCard {
    /// Creates a compact card for an HSM that tools can connect to.
    pub(super) fn running(node: &Node, index: usize) -> Self {
        let hsm = node.hsm();
        let faults = node.faults();
        let status = if !faults.is_reachable() {
            HsmStatus::Unreachable
        } else if faults.is_slow() {
            HsmStatus::Slow
        } else {
            HsmStatus::Ready
        };
        let has_local_session = hsm
            .sessions()
            .any(|(client, _)| client != Client::ELSEWHERE);
        let users = hsm.users();

        Self {
            index: Some(index),
            id: hsm.id().to_owned(),
            address: node.eni_ip.clone(),
            status,
            icon: HsmIcon {
                activated: users.iter().all(|user| user.user_type() != UserType::Preco),
                open: hsm.logged_in_users().next().is_some(),
                locked: users.iter().any(|user| hsm.is_locked(user)),
            },
            is_connected: faults.is_reachable() && has_local_session,
            unlisted_users: users.len(),
            ..Self::default()
        }
    }

    /// Creates a card for an HSM that AWS lists but tools can't connect to.
    pub(super) fn pending(hsm: &PendingHsm) -> Self {
        Self {
            id: hsm.id.clone(),
            address: hsm.address.clone(),
            status: match hsm.phase {
                HsmPhase::Uninitialized => HsmStatus::Ready,
                HsmPhase::Creating(_) => HsmStatus::Creating,
                HsmPhase::Degraded | HsmPhase::Replacing(_) => HsmStatus::Degraded,
                HsmPhase::Deleting(_) => HsmStatus::Deleting,
            },
            ..Self::default()
        }
    }

    pub(super) fn add_details(&mut self, lab: &Lab, node: &Node, key_summary: Option<String>) {
        let hsm = node.hsm();
        let is_only_hsm = lab.world().cluster.current().nodes().len() == 1;
        self.users = important_users(hsm, LISTED_USERS_MAX)
            .into_iter()
            .filter(|user| is_only_hsm || is_highlighted(hsm, user))
            .map(|user| user_line(lab, hsm, user))
            .collect();
        self.unlisted_users -= self.users.len();
        self.facts = quorum_status(hsm).into_iter().chain(key_summary).collect();
        self.last_event = pulse::last_event_label(hsm);
    }
}

fn user_line(lab: &Lab, hsm: &Hsm, user: &User) -> UserLine {
    let (state, suffix) = if hsm.is_locked(user) {
        (Login::Locked, " locked out".to_owned())
    } else if is_logged_in(hsm, user) {
        let origins = login_origins(lab, hsm, user);
        (Login::LoggedIn, format!(" logged in{origins}"))
    } else {
        (Login::LoggedOut, String::new())
    };
    let user_type = match RoleNames::of(lab.world()) {
        // Without parentheses, "admin admin" would look like a typo.
        RoleNames::Cli => format!("({})", RoleNames::Cli.name(user.user_type())),
        names => names.name(user.user_type()).to_owned(),
    };
    UserLine {
        text: format!("{} {user_type}{suffix}", user.name()),
        state,
    }
}

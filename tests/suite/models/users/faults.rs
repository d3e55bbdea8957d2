//! Generates random HSM faults and predicts which fault each operation will trigger.

use dojo_cluster::{cloud::Fault, hsm::HsmError};
use proptest::{prelude::*, sample::select};

use crate::models::users::NAMES;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct FaultModel {
    kind: FaultKind,
    /// The CMU command that triggers the fault. `None` matches any operation.
    pub command: Option<&'static str>,
    /// Limits the fault to commands that affect this user. `None` matches any user.
    pub user: Option<&'static str>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum FaultKind {
    /// A pseudo-fault that clears all of the HSM's faults.
    Healthy,
    Slow,
    Unreachable,
    /// The HSM drops the session during an operation. If `completes` is `true`, the operation takes
    /// effect first.
    Drops {
        completes: bool,
    },
    Fails {
        times: u32,
        error: HsmError,
    },
}

impl FaultKind {
    fn is_scheduled(self) -> bool {
        matches!(self, Self::Drops { .. } | Self::Fails { .. })
    }

    fn is_persistent(self) -> bool {
        matches!(self, Self::Slow | Self::Unreachable)
    }
}

impl FaultModel {
    pub(super) fn to_fault(&self) -> Fault {
        let target: String = [self.command, self.user]
            .iter()
            .flatten()
            .map(|name| format!(" {name}"))
            .collect();
        let spec = match self.kind {
            FaultKind::Healthy => "healthy".to_owned(),
            FaultKind::Slow => "slow".to_owned(),
            FaultKind::Unreachable => "unreachable".to_owned(),
            FaultKind::Drops { completes: false } => format!("drops{target}"),
            FaultKind::Drops { completes: true } => format!("drops done{target}"),
            FaultKind::Fails { times, error } => format!("fails{target} {times} {}", error.id()),
        };
        Fault::parse(&spec).unwrap()
    }
}

pub(super) fn any_fault() -> impl Strategy<Value = FaultModel> {
    let error = select(vec![
        HsmError::InvalidInput,
        HsmError::NoSuchUser,
        HsmError::UserExists,
        HsmError::LoginFailure,
    ]);
    let kind = prop_oneof![
        5 => Just(FaultKind::Healthy),
        1 => Just(FaultKind::Slow),
        1 => Just(FaultKind::Unreachable),
        2 => any::<bool>().prop_map(|completes| FaultKind::Drops { completes }),
        2 => (1..3u32, error).prop_map(|(times, error)| FaultKind::Fails { times, error }),
    ];
    let command = prop::option::of(select(vec![
        "loginHSM",
        "logoutHSM",
        "createUser",
        "deleteUser",
        "changePswd",
        "syncUser",
        "listUsers",
        "getHSMInfo",
    ]));
    let user = prop::option::of(select(NAMES.to_vec()));

    (kind, command, user).prop_map(|(kind, mut command, mut user)| {
        if !kind.is_scheduled() {
            command = None;
        }
        if matches!(command, None | Some("listUsers" | "getHSMInfo")) {
            user = None;
        }
        // User names in faults are case-insensitive.
        if user == Some("ALICE") {
            user = Some("alice");
        }
        FaultModel {
            kind,
            command,
            user,
        }
    })
}

/// The faults that one HSM is expected to have, in the same order as in the simulator.
#[derive(Clone, Debug, Default)]
pub(super) struct FaultList(Vec<FaultModel>);

impl FaultList {
    pub(super) fn to_faults(&self) -> Vec<Fault> {
        self.0.iter().map(FaultModel::to_fault).collect()
    }

    pub(super) fn is_unreachable(&self) -> bool {
        self.0
            .iter()
            .any(|fault| fault.kind == FaultKind::Unreachable)
    }

    /// Triggers the first `Drops` or `Fails` fault that satisfies `predicate` and returns its kind.
    /// The fault is removed once it has no repeats left.
    pub(super) fn trigger(&mut self, predicate: impl Fn(&FaultModel) -> bool) -> Option<FaultKind> {
        let index = self
            .0
            .iter()
            .position(|fault| fault.kind.is_scheduled() && predicate(fault))?;
        let kind = self.0[index].kind;
        match &mut self.0[index].kind {
            FaultKind::Fails { times, .. } if *times > 1 => *times -= 1,
            _ => {
                self.0.remove(index);
            }
        }
        Some(kind)
    }

    /// Adds `fault`, or clears the list if `fault` is `Healthy`. `Slow` and `Unreachable` are
    /// mutually exclusive and go at the front. Any other fault is appended, unless it matches an
    /// existing fault (ignoring the repeat count), in which case it replaces that fault.
    pub(super) fn set(&mut self, fault: FaultModel) {
        let is_replaced = |other: &FaultModel| match (other.kind, fault.kind) {
            (
                FaultKind::Fails { error, .. },
                FaultKind::Fails {
                    error: new_error, ..
                },
            ) => error == new_error && other.command == fault.command && other.user == fault.user,
            _ => *other == fault,
        };
        if fault.kind == FaultKind::Healthy {
            self.0.clear();
        } else if fault.kind.is_persistent() {
            self.0.retain(|other| !other.kind.is_persistent());
            self.0.insert(0, fault);
        } else if let Some(index) = self.0.iter().position(is_replaced) {
            self.0[index] = fault;
        } else {
            self.0.push(fault);
        }
    }
}

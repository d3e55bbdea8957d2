//! The faults that are active on one HSM, and how they affect requests to it.
//!
//! Faults sit between the tools and the HSM. A request that's lost on the way never reaches the
//! HSM, so it leaves no entry in the audit log, just as on a real cluster.

use std::fmt;

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use super::{
    Node,
    fault::{Fault, Request, command_of},
};
use crate::hsm::{CloseReason, Hsm, HsmError, Operation, Reply, SessionHandle};

/// A slow HSM's extra response time, in simulated microseconds.
const SLOW_MICROS: u64 = 4_000_000;

/// How long a client waits for an unresponsive address, in simulated microseconds. This is much
/// shorter than a real client's timeout, which is several minutes.
pub(super) const TIMEOUT_MICROS: u64 = 3_000_000;

/// An HSM's active faults: at most one persistent fault (slow or unreachable), followed by any
/// number of faults that are scheduled for upcoming operations.
///
/// The list is empty for a healthy HSM. It's saved as text that [`Fault::parse_list`] accepts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Faults(Vec<Fault>);

impl Faults {
    /// Adds, replaces, or clears faults, depending on the kind of `fault`.
    ///
    /// - [`Fault::Healthy`] clears every fault.
    /// - A persistent fault replaces the previous one and leaves the scheduled faults alone.
    /// - A scheduled fault is queued after the others. If the same fault is already queued, its
    ///   count is updated instead, and a count of 0 removes it.
    pub fn set(&mut self, fault: Fault) {
        let existing = self.0.iter().position(|active| fault.replaces(active));
        match (&fault, existing) {
            (Fault::Healthy, _) => self.0.clear(),
            (Fault::Fails { times: 0, .. }, Some(index)) => {
                self.0.remove(index);
            }
            (Fault::Fails { times: 0, .. }, None) => {}
            (_, Some(index)) => self.0[index] = fault,
            (_, None) if fault.is_persistent() => self.0.insert(0, fault),
            (_, None) => self.0.push(fault),
        }
    }

    /// Returns the persistent fault, if any, followed by the scheduled faults in the order they're
    /// checked against each request.
    pub fn list(&self) -> &[Fault] {
        &self.0
    }

    /// Removes the faults listed in `specs`, regardless of their remaining counts.
    ///
    /// `specs` uses the syntax of [`Fault::parse_list`]. If it's invalid, nothing is removed.
    pub fn remove(&mut self, specs: &str) {
        for target in Fault::parse_list(specs).unwrap_or_default() {
            self.0.retain(|fault| !fault.eq_ignoring_count(&target));
        }
    }

    /// Returns `true` if any fault listed in `specs` is still active. Remaining counts are ignored
    /// when comparing faults.
    pub fn contains_any(&self, specs: &str) -> bool {
        let targets = Fault::parse_list(specs).unwrap_or_default();
        targets
            .iter()
            .any(|target| self.0.iter().any(|fault| fault.eq_ignoring_count(target)))
    }

    /// Returns `true` if there are no faults, either persistent or scheduled.
    pub fn is_healthy(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns `true` if a fault is waiting for an upcoming operation to set it off.
    pub fn has_scheduled(&self) -> bool {
        !self.0.iter().all(Fault::is_persistent)
    }

    /// Describes the faults as a sentence about the HSM at `address`, without a final period.
    pub fn describe(&self, address: &str) -> String {
        let starts_with_state = self.0.first().is_none_or(Fault::is_persistent);
        if starts_with_state {
            format!("{address} is {self}")
        } else {
            format!("{address} {self}")
        }
    }

    /// Returns `true` unless the HSM is unreachable. A slow HSM still responds.
    pub fn is_reachable(&self) -> bool {
        !self.has_persistent(&Fault::Unreachable)
    }

    /// Returns `true` if the HSM responds, but with a delay.
    pub fn is_slow(&self) -> bool {
        self.has_persistent(&Fault::Slow)
    }

    /// Returns the extra simulated time, in microseconds, that a client waits for each response.
    pub(super) fn delay(&self) -> u64 {
        match self.0.first() {
            Some(Fault::Slow) => SLOW_MICROS,
            Some(Fault::Unreachable) => TIMEOUT_MICROS,
            _ => 0,
        }
    }

    fn has_persistent(&self, fault: &Fault) -> bool {
        self.0.first() == Some(fault)
    }

    /// Decides what happens to `request`. If any scheduled faults match, the first one fires. Its
    /// count is decremented, and it's removed after its last use.
    fn deliver(&mut self, request: &Request) -> Delivery {
        if !self.is_reachable() {
            return Delivery::TimedOut;
        }
        let Some(index) = self
            .0
            .iter()
            .position(|fault| fault.is_triggered_by(request))
        else {
            return Delivery::Delivered;
        };

        if let Fault::Fails { times, error, .. } = &mut self.0[index]
            && *times > 1
        {
            *times -= 1;
            return Delivery::Rejected(*error);
        }
        match self.0.remove(index) {
            Fault::Drops { done, .. } => Delivery::Lost { done },
            Fault::Fails { error, .. } => Delivery::Rejected(error),
            Fault::Healthy | Fault::Slow | Fault::Unreachable => Delivery::Delivered,
        }
    }
}

impl From<Vec<Fault>> for Faults {
    fn from(list: Vec<Fault>) -> Self {
        let mut faults = Self::default();
        for fault in list {
            faults.set(fault);
        }
        faults
    }
}

impl From<Faults> for String {
    fn from(faults: Faults) -> Self {
        let specs: Vec<_> = faults.0.iter().map(Fault::to_spec).collect();
        if specs.is_empty() {
            Fault::Healthy.to_spec()
        } else {
            specs.join("; ")
        }
    }
}

impl TryFrom<String> for Faults {
    type Error = &'static str;

    fn try_from(specs: String) -> Result<Self, Self::Error> {
        Fault::parse_list(&specs)
            .map(Self::from)
            .ok_or("invalid HSM fault")
    }
}

/// Lists the faults, as in "slow and will reject its next operation (user-missing)".
impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let descriptions: Vec<_> = self.0.iter().map(Fault::to_string).collect();
        match descriptions.as_slice() {
            [] => Fault::Healthy.fmt(f),
            [only] => f.write_str(only),
            [first, second] => write!(f, "{first} and {second}"),
            [rest @ .., last] => write!(f, "{}, and {last}", rest.join(", ")),
        }
    }
}

/// What happens to a request on its way to an HSM.
enum Delivery {
    /// The HSM handles the request normally.
    Delivered,
    /// A simulated fault makes the HSM reject the request with this error.
    Rejected(HsmError),
    /// No response arrives, but the session stays open.
    TimedOut,
    /// The connection drops. If `done` is true, the HSM handles the request first.
    Lost { done: bool },
}

impl Node {
    /// Performs an operation on the HSM, subject to its faults.
    ///
    /// Operations that only set up or close a session never trigger a scheduled fault. Closing a
    /// session while the HSM is unreachable counts as a lost connection.
    pub(super) fn perform(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<Reply, HsmError> {
        if !self.hsm().has_session(handle) {
            return Err(HsmError::SessionLost);
        }
        if operation.is_session_control() {
            return self.perform_session_control(at, handle, operation);
        }

        let delivery = if self.faults.is_healthy() {
            Delivery::Delivered
        } else {
            let request = Request {
                command: command_of(operation),
                user: self.hsm().audited_user_name(handle, operation),
                permitted: self.hsm().authorize(at, handle, operation).is_ok(),
            };
            self.faults.deliver(&request)
        };

        match delivery {
            Delivery::Delivered => self.hsm_mut().perform(at, handle, operation),
            Delivery::Rejected(error) => {
                self.hsm_mut()
                    .record_rejection(at, handle, operation, error);
                Err(error)
            }
            Delivery::TimedOut => Err(HsmError::SessionLost),
            Delivery::Lost { done } => {
                if done {
                    // The response never reaches the client.
                    let _ = self.hsm_mut().perform(at, handle, operation);
                }
                let _ = self.drop_connection(at, handle);
                Err(HsmError::SessionLost)
            }
        }
    }

    fn perform_session_control(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<Reply, HsmError> {
        if !self.faults.is_reachable() {
            return match operation {
                Operation::Close(_) => self.drop_connection(at, handle),
                _ => Err(HsmError::SessionLost),
            };
        }

        // Encrypting an already encrypted session changes nothing. Return early, because `hsm_mut`
        // would clone the HSM if an undo snapshot shares it.
        if matches!(operation, Operation::Encrypt) && self.hsm().is_encrypted(handle) {
            return Ok(Reply::Done);
        }
        self.hsm_mut().perform(at, handle, operation)
    }

    /// Returns the HSM so that a read-only `command` can inspect it. Faults affect reads just as
    /// they affect other operations.
    ///
    /// Reads aren't logged (`docs/reference/hsm-model.md` §10.6).
    pub(super) fn read(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        command: &str,
    ) -> Result<&Hsm, HsmError> {
        if !self.hsm().has_session(handle) {
            return Err(HsmError::SessionLost);
        }

        let request = Request {
            command,
            user: None,
            permitted: true,
        };
        match self.faults.deliver(&request) {
            Delivery::Delivered => Ok(self.hsm()),
            Delivery::Rejected(error) => Err(error),
            Delivery::TimedOut => Err(HsmError::SessionLost),
            Delivery::Lost { .. } => {
                let _ = self.drop_connection(at, handle);
                Err(HsmError::SessionLost)
            }
        }
    }

    fn drop_connection(&mut self, at: LabTime, handle: SessionHandle) -> Result<Reply, HsmError> {
        self.hsm_mut()
            .perform(at, handle, &Operation::Close(CloseReason::Lost))
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;
    use crate::{
        cloud::Cluster,
        hsm::{Client, KeyChange, Opcode, Policy, UserType},
        secret::{Salt, Secret},
    };

    const AT: LabTime = LabTime::from_micros(0);
    const IP: &str = "10.0.2.9";

    fn secret(text: &str) -> Secret {
        Secret::new(&Salt::from_seed(1), text)
    }

    fn cluster(fault: Fault) -> (Cluster, SessionHandle) {
        let hsm = Hsm::initialized(
            "hsm-1",
            Policy::default(),
            (UserType::Co, "admin", secret("co12345")),
        );
        let mut cluster = Cluster::new("cluster-1", vec![Node::new(IP, "us-west-2a", hsm)]);
        let handle = cluster.open_session(IP, Client(1)).unwrap();
        cluster
            .perform(IP, AT, handle, &Operation::Encrypt)
            .unwrap();
        assert!(cluster.set_fault(IP, fault));
        (cluster, handle)
    }

    fn login(cluster: &mut Cluster, handle: SessionHandle) -> Result<Reply, HsmError> {
        let password = &secret("co12345");
        let operation = Operation::Login {
            user_type: UserType::Co,
            name: "Admin",
            password,
            second_factor: None,
        };
        cluster.perform(IP, AT, handle, &operation)
    }

    fn saved_faults(cluster: &Cluster) -> String {
        String::from(cluster.faults(IP).unwrap().clone())
    }

    fn set_faults(cluster: &mut Cluster, specs: &str) {
        for fault in Fault::parse_list(specs).expect(specs) {
            assert!(cluster.set_fault(IP, fault));
        }
    }

    /// Returns the opcode and response code of each event logged after the session was encrypted.
    fn log(cluster: &Cluster) -> Vec<(Opcode, u16)> {
        cluster
            .hsm_at(IP)
            .unwrap()
            .audit_log()
            .since(5)
            .map(|event| (event.opcode, event.response.code))
            .collect()
    }

    #[test]
    fn healthy_and_slow_hsms_perform_operations() {
        for (fault, delay) in [(Fault::Healthy, 0), (Fault::Slow, 4_000_000)] {
            let (mut cluster, handle) = cluster(fault);
            assert_eq!(login(&mut cluster, handle), Ok(Reply::Done));
            assert_eq!(cluster.delay(IP), delay);
            assert!(cluster.is_reachable(IP));
        }
    }

    #[test]
    fn unreachable_hsm_keeps_sessions_open_and_logs_close_as_lost() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        login(&mut cluster, handle).unwrap();

        cluster.set_fault(IP, Fault::Unreachable);
        assert_eq!(
            cluster.perform(IP, AT, handle, &Operation::Logout),
            Err(HsmError::SessionLost)
        );
        assert_eq!(
            cluster.read(IP, AT, handle, "listUsers"),
            Err(HsmError::SessionLost)
        );
        assert_eq!(cluster.open_session(IP, Client(2)), None);
        assert!(!cluster.is_reachable(IP));
        assert_eq!(cluster.delay(IP), 3_000_000);

        cluster.set_fault(IP, Fault::Healthy);
        let hsm = cluster.read(IP, AT, handle, "listUsers").unwrap();
        assert!(hsm.logged_in(handle).is_some());

        cluster.set_fault(IP, Fault::Unreachable);
        cluster
            .perform(IP, AT, handle, &Operation::Close(CloseReason::Quit))
            .unwrap();
        assert_eq!(
            log(&cluster),
            [(Opcode::Login, 0), (Opcode::AppFinalize, 0)]
        );
    }

    #[test]
    fn dropped_connection_closes_session_and_hides_outcome() {
        for done in [false, true] {
            let (mut cluster, handle) = cluster(Fault::drops(done));
            assert_eq!(login(&mut cluster, handle), Err(HsmError::SessionLost));
            let expected: &[_] = if done {
                &[(Opcode::Login, 0), (Opcode::AppFinalize, 0)]
            } else {
                &[]
            };
            assert_eq!(log(&cluster), expected);
            assert_eq!(saved_faults(&cluster), "healthy");
            assert_eq!(cluster.hsm_at(IP).unwrap().clients().count(), 0);
            assert_eq!(
                login(&mut cluster, handle),
                Err(HsmError::SessionLost),
                "the session should stay closed"
            );
        }
    }

    #[test]
    fn fails_fault_rejects_requested_number_of_operations() {
        let (mut cluster, handle) = cluster(Fault::fails(2, HsmError::InvalidInput));
        assert_eq!(login(&mut cluster, handle), Err(HsmError::InvalidInput));
        assert_eq!(saved_faults(&cluster), "fails 1 invalid-input");
        assert_eq!(
            cluster.read(IP, AT, handle, "listUsers"),
            Err(HsmError::InvalidInput)
        );
        assert_eq!(login(&mut cluster, handle), Ok(Reply::Done));
        assert_eq!(saved_faults(&cluster), "healthy");

        assert_eq!(log(&cluster), [(Opcode::Login, 0xd3), (Opcode::Login, 0)]);
        let rejected = &cluster.hsm_at(IP).unwrap().audit_log()[5];
        assert_eq!(rejected.user, Some(("Admin".to_owned(), UserType::Co)));
    }

    #[test]
    fn injected_rejection_logs_target_user() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        login(&mut cluster, handle).unwrap();
        cluster.set_fault(IP, Fault::fails(9, HsmError::UserBusy));
        let password = &secret("co12345");
        for (operation, opcode, name) in [
            (Operation::Logout, Opcode::Logout, "admin"),
            (
                Operation::ChangePassword {
                    user_type: UserType::Pco,
                    name: "ADMIN",
                    password,
                    keys: KeyChange::EndTwoFactor,
                },
                Opcode::ChangePassword,
                "admin",
            ),
            (
                Operation::ChangePassword {
                    user_type: UserType::Co,
                    name: "Nobody",
                    password,
                    keys: KeyChange::EndTwoFactor,
                },
                Opcode::ChangePassword,
                "Nobody",
            ),
        ] {
            assert_eq!(
                cluster.perform(IP, AT, handle, &operation),
                Err(HsmError::UserBusy)
            );
            let last = cluster.hsm_at(IP).unwrap().audit_log().last().unwrap();
            assert_eq!((last.opcode, last.response.code), (opcode, 0xd2));
            assert_eq!(last.user, Some((name.to_owned(), UserType::Co)));
        }
    }

    #[test]
    fn trigger_matches_only_its_command_and_user() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        login(&mut cluster, handle).unwrap();
        set_faults(
            &mut cluster,
            "fails createUser Payments 1 invalid-input; fails deleteUser 1 user-busy; \
             drops getCert",
        );

        let password = &secret("password1");
        let create = |name| Operation::CreateUser {
            user_type: UserType::Cu,
            name,
            password,
            second_factor: None,
        };
        let mut perform = |operation| cluster.perform(IP, AT, handle, &operation).map(|_| ());
        assert_eq!(perform(create("bob")), Ok(()));
        assert_eq!(
            perform(create("payments")),
            Err(HsmError::InvalidInput),
            "user names should be case-insensitive"
        );
        assert_eq!(
            perform(create("payments")),
            Ok(()),
            "the fault should be used up"
        );

        let delete = Operation::DeleteUser {
            user_type: UserType::Cu,
            name: "bob",
        };
        assert_eq!(perform(delete.clone()), Err(HsmError::UserBusy));
        assert_eq!(perform(delete), Ok(()));

        assert!(cluster.read(IP, AT, handle, "listUsers").is_ok());
        assert_eq!(saved_faults(&cluster), "drops getCert");
        assert_eq!(
            cluster.read(IP, AT, handle, "getCert"),
            Err(HsmError::SessionLost)
        );
        assert!(cluster.faults(IP).unwrap().is_healthy());
    }

    #[test]
    fn user_operations_match_their_command_names() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        login(&mut cluster, handle).unwrap();
        let password = &secret("password1");
        let user_type = UserType::Cu;
        let name = "bob";
        let create = Operation::CreateUser {
            user_type,
            name,
            password,
            second_factor: None,
        };
        cluster.perform(IP, AT, handle, &create).unwrap();

        let user = cluster
            .hsm_at(IP)
            .unwrap()
            .user(user_type, name)
            .unwrap()
            .clone();
        let extract = Operation::ExtractUser { id: user.id() };
        let Ok(Reply::MaskedUser(masked)) = cluster.perform(IP, AT, handle, &extract) else {
            panic!("extracting a user should return a masked user");
        };

        let mut assert_triggers = |command: &str, operation: Operation| {
            cluster.set_fault(IP, Fault::Healthy);
            set_faults(&mut cluster, &format!("fails {command} 1 168"));
            assert_eq!(
                cluster.perform(IP, AT, handle, &operation),
                Err(HsmError::BadObjectHandle),
                "{command}"
            );
        };
        assert_triggers(
            "changePswd BOB",
            Operation::ChangePassword {
                user_type,
                name,
                password,
                keys: KeyChange::EndTwoFactor,
            },
        );
        assert_triggers("syncUser bob", extract);
        assert_triggers("deleteUser bob", Operation::DeleteUser { user_type, name });
        assert_triggers("logoutHSM admin", Operation::Logout);
        assert_triggers(
            "loginHSM admin",
            Operation::Login {
                user_type: UserType::Co,
                name: "admin",
                password: &secret("co12345"),
                second_factor: None,
            },
        );

        cluster.set_fault(IP, Fault::Healthy);
        cluster
            .perform(IP, AT, handle, &Operation::DeleteUser { user_type, name })
            .unwrap();
        for (command, operation) in [
            ("createUser bob", Operation::RestoreUser(&user)),
            ("syncUser bob", Operation::InsertUser(&masked)),
        ] {
            set_faults(&mut cluster, &format!("fails {command} 1 168"));
            assert_eq!(
                cluster.perform(IP, AT, handle, &operation),
                Err(HsmError::BadObjectHandle),
                "{command}"
            );
        }
    }

    #[test]
    fn invalid_operation_does_not_use_up_command_fault() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        set_faults(&mut cluster, "fails createUser 1 user-exists");
        let password = &secret("password1");
        let create = Operation::CreateUser {
            user_type: UserType::Cu,
            name: "bob",
            password,
            second_factor: None,
        };
        assert_eq!(
            cluster.perform(IP, AT, handle, &create),
            Err(HsmError::NotLoggedIn)
        );
        login(&mut cluster, handle).unwrap();
        assert_eq!(
            cluster.perform(IP, AT, handle, &create),
            Err(HsmError::UserExists)
        );
        assert_eq!(cluster.perform(IP, AT, handle, &create), Ok(Reply::Done));
    }

    #[test]
    fn faults_accumulate_until_cleared() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        for (change, expected) in [
            (
                "fails createUser bob 1 user-exists",
                "fails createUser bob 1 user-exists",
            ),
            ("slow", "slow; fails createUser bob 1 user-exists"),
            (
                "drops done",
                "slow; fails createUser bob 1 user-exists; drops done",
            ),
            (
                "unreachable",
                "unreachable; fails createUser bob 1 user-exists; drops done",
            ),
            (
                "fails createUser bob 3 user-exists",
                "unreachable; fails createUser bob 3 user-exists; drops done",
            ),
            ("slow; healthy; fails 2 206", "fails 2 user-missing"),
            ("drops; drops", "fails 2 user-missing; drops"),
            ("slow", "slow; fails 2 user-missing; drops"),
        ] {
            set_faults(&mut cluster, change);
            assert_eq!(saved_faults(&cluster), expected, "{change}");
        }
        assert_eq!(
            cluster.faults(IP).unwrap().to_string(),
            "slow, will reject its next 2 operations (user-missing), and will drop the connection \
             before performing its next operation"
        );

        assert_eq!(login(&mut cluster, handle), Err(HsmError::NoSuchUser));
        assert_eq!(cluster.delay(IP), 4_000_000);
        assert_eq!(saved_faults(&cluster), "slow; fails 1 user-missing; drops");

        cluster.set_fault(IP, Fault::fails(0, HsmError::NoSuchUser));
        assert_eq!(login(&mut cluster, handle), Err(HsmError::SessionLost));
        assert_eq!(saved_faults(&cluster), "slow");

        set_faults(&mut cluster, "healthy");
        assert!(cluster.faults(IP).unwrap().list().is_empty());

        set_faults(
            &mut cluster,
            "fails createUser Bob 1 user-exists; fails createUser bob 2 user-exists",
        );
        assert_eq!(
            saved_faults(&cluster),
            "fails createUser bob 2 user-exists",
            "user names should be case-insensitive"
        );
    }

    #[test]
    fn description_includes_command_and_user() {
        for (spec, description) in [
            (
                "fails createUser 1 user-exists",
                "will reject its next createUser operation (user-exists)",
            ),
            (
                "fails createUser bob 2 RET_MXN_AUTH_FAILED",
                "will reject its next 2 createUser operations for bob (quorum-missing)",
            ),
            (
                "drops done changePswd admin",
                "will drop the connection after performing its next changePswd operation for admin",
            ),
        ] {
            assert_eq!(Fault::parse(spec).unwrap().to_string(), description);
        }
    }

    #[test]
    fn opening_and_closing_sessions_does_not_use_up_faults() {
        for fault in [Fault::drops(true), Fault::fails(1, HsmError::UserBusy)] {
            let (mut cluster, handle) = cluster(fault.clone());
            cluster
                .perform(IP, AT, handle, &Operation::Close(CloseReason::Quit))
                .unwrap();
            assert!(cluster.open_session(IP, Client(1)).is_some());
            assert_eq!(
                cluster.perform(IP, AT, handle, &Operation::Logout),
                Err(HsmError::SessionLost)
            );
            assert_eq!(saved_faults(&cluster), fault.to_spec());
        }
    }

    #[test]
    fn unknown_address_has_no_faults_and_times_out() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        assert!(!cluster.set_fault("10.9.9.9", Fault::Slow));
        assert!(!cluster.is_reachable("10.9.9.9"));
        assert_eq!(cluster.faults("10.9.9.9"), None);
        assert_eq!(cluster.delay("10.9.9.9"), 3_000_000);
        assert_eq!(
            cluster.read("10.9.9.9", AT, handle, "listUsers"),
            Err(HsmError::SessionLost)
        );

        cluster.set_fault(IP, Fault::fails(0, HsmError::UserBusy));
        assert_eq!(saved_faults(&cluster), "healthy");
    }

    #[test]
    fn faults_survive_save_and_load() {
        for fault in [
            Fault::Slow,
            Fault::Unreachable,
            Fault::drops(true),
            Fault::fails(3, HsmError::NoSuchUser),
            Fault::parse("fails createUser bob 2 user-exists").unwrap(),
        ] {
            let (cluster, _) = cluster(fault);
            assert_eq!(saved::read::<Cluster>(&saved::write(&cluster)), Ok(cluster));
        }
    }

    #[test]
    fn rejects_invalid_saved_faults() {
        for spec in [
            "",
            "Slow",
            "slow;",
            "slow; ; slow",
            "slow 1",
            "drops  done",
            "drops now",
            "drops done done",
            "drops createUser a b",
            "fails",
            "fails 1",
            "fails 0 user-busy",
            "fails x user-busy",
            "fails +3 user-busy",
            "fails 4294967296 user-busy",
            "fails 1 connection-lost",
            "fails 1 999",
            "fails createUser user-busy",
            "fails createuser 1 user-busy",
            "fails bob 1 user-busy",
            "fails createUser bob x 1 user-busy",
            "fails listUsers bob 1 user-busy",
            "drops getCert admin",
            "fails createUser  1 user-busy",
        ] {
            let error = saved::read::<Faults>(&format!("{spec:?}")).unwrap_err();
            assert_eq!(error.to_string(), "invalid HSM fault", "{spec}");
        }
    }

    #[test]
    fn healthy_hsm_is_saved_without_fault_field() {
        let (cluster, _) = cluster(Fault::Healthy);
        let text = saved::write(&cluster);
        assert!(!text.contains("fault"), "{text}");
        assert_eq!(saved::read::<Cluster>(&text), Ok(cluster));
    }
}

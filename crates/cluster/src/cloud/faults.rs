//! The faults of an HSM: at most one condition that lasts, and any number of planned faults.
//!
//! A fault is between the tools and a device. The device records an operation that reaches it, so the audit log says
//! what a real one would.

use std::fmt;

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use super::{
    Node,
    fault::{Asked, Fault, command_of},
};
use crate::hsm::{Closing, Hsm, HsmError, Operation, Reply, SessionHandle};

/// Lab time, in microseconds, that the answer of a slow HSM takes longer.
const SLOW_MICROS: u64 = 4_000_000;
/// Lab time, in microseconds, until a client gives up an address that does not answer. Real systems wait minutes.
pub(super) const GIVEN_UP_MICROS: u64 = 3_000_000;

/// All faults of one HSM; none for a healthy one. The saved form is that of [`Fault::find_all`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Faults(Vec<Fault>);

impl Faults {
    /// Sets a fault. A healthy HSM has no other one. A condition that lasts ends the one before, and planned faults
    /// stay. A planned fault comes after those that are planned already. The same one with another count replaces it,
    /// and with the count 0 removes it.
    pub fn set(&mut self, fault: Fault) {
        match self.0.iter().position(|other| fault.replaces(other)) {
            _ if matches!(fault, Fault::Healthy) => self.0.clear(),
            found if matches!(fault, Fault::Fails { times: 0, .. }) => {
                found.map(|index| self.0.remove(index));
            }
            Some(index) => self.0[index] = fault,
            None if fault.lasts() => self.0.insert(0, fault),
            None => self.0.push(fault),
        }
    }

    /// Returns the faults: the one that lasts, then the planned ones in the order in which they take operations.
    pub fn list(&self) -> &[Fault] {
        &self.0
    }

    /// Ends what is left of these faults, written as in [`Fault::find_all`]. Other faults stay.
    pub fn end(&mut self, words: &str) {
        for ended in Fault::find_all(words).unwrap_or_default() {
            self.0.retain(|fault| !fault.is_rest_of(&ended));
        }
    }

    /// Returns true if something is left of one of these faults.
    pub fn has_planned(&self, words: &str) -> bool {
        let planned = Fault::find_all(words).unwrap_or_default();
        planned
            .iter()
            .any(|planned| self.0.iter().any(|fault| fault.is_rest_of(planned)))
    }

    /// Returns true if there is none.
    pub fn is_healthy(&self) -> bool {
        self.0.is_empty()
    }

    /// Describes the faults as a sentence about the HSM at `address`, without a final period.
    pub fn describe(&self, address: &str) -> String {
        let starts_with_state = self.0.first().is_none_or(Fault::lasts);
        if starts_with_state {
            format!("{address} is {self}")
        } else {
            format!("{address} {self}")
        }
    }

    /// Returns true if the address answers at all.
    pub fn answers(&self) -> bool {
        !self.has(&Fault::Unreachable)
    }

    /// Returns true if answers come late.
    pub fn is_slow(&self) -> bool {
        self.has(&Fault::Slow)
    }

    /// Returns the lab time, in microseconds, that an answer takes longer than usual.
    pub(super) fn delay(&self) -> u64 {
        match self.0.first() {
            Some(Fault::Slow) => SLOW_MICROS,
            Some(Fault::Unreachable) => GIVEN_UP_MICROS,
            _ => 0,
        }
    }

    fn has(&self, fault: &Fault) -> bool {
        self.0.first() == Some(fault)
    }

    /// Returns what happens to a request. The first planned fault that takes it is used up by one.
    fn deliver(&mut self, asked: &Asked) -> Delivery {
        if !self.answers() {
            return Delivery::Unanswered;
        }
        let Some(index) = self.0.iter().position(|fault| fault.takes(asked)) else {
            return Delivery::Answered;
        };
        if let Fault::Fails { times, error, .. } = &mut self.0[index]
            && *times > 1
        {
            *times -= 1;
            return Delivery::Refused(*error);
        }
        match self.0.remove(index) {
            Fault::Drops { done, .. } => Delivery::Lost { done },
            Fault::Fails { error, .. } => Delivery::Refused(error),
            Fault::Healthy | Fault::Slow | Fault::Unreachable => Delivery::Answered,
        }
    }
}

impl From<Vec<Fault>> for Faults {
    fn from(list: Vec<Fault>) -> Self {
        let mut faults = Self::default();
        list.into_iter().for_each(|fault| faults.set(fault));
        faults
    }
}

impl From<Faults> for String {
    fn from(faults: Faults) -> Self {
        let words: Vec<_> = faults.0.iter().map(Fault::words).collect();
        if words.is_empty() {
            Fault::Healthy.words()
        } else {
            words.join("; ")
        }
    }
}

impl TryFrom<String> for Faults {
    type Error = &'static str;

    fn try_from(words: String) -> Result<Self, Self::Error> {
        Fault::find_all(&words)
            .map(Self::from)
            .ok_or("invalid HSM fault")
    }
}

/// Lists the faults, as in "slow and will reject its next operation (user-missing)".
impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words: Vec<_> = self.0.iter().map(Fault::to_string).collect();
        match words.as_slice() {
            [] => Fault::Healthy.fmt(f),
            [only] => f.write_str(only),
            [first, second] => write!(f, "{first} and {second}"),
            [rest @ .., last] => write!(f, "{}, and {last}", rest.join(", ")),
        }
    }
}

/// What happens to a request that is sent to an HSM.
enum Delivery {
    /// The device gets it, and its answer comes back.
    Answered,
    /// The device refuses it with this error.
    Refused(HsmError),
    /// No answer comes back, and the session stays open.
    Unanswered,
    /// The connection is lost, after the device got it or before.
    Lost { done: bool },
}

impl Node {
    /// Carries an operation out as far as the condition of the HSM lets it.
    ///
    /// A fault that counts operations does not affect encrypting and closing a session, and does not count them. A
    /// session that is closed while the HSM is unreachable ends as lost.
    pub(super) fn perform(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<Reply, HsmError> {
        if !self.hsm().has_session(handle) {
            return Err(HsmError::SessionLost);
        }
        match (operation, self.faults.answers()) {
            (Operation::Close(_), false) => return self.lose(at, handle),
            (_, false) if operation.is_about_session() => return Err(HsmError::SessionLost),
            // Nothing would change, so the device stays shared with its snapshots.
            (Operation::Encrypt, _) if self.hsm().is_encrypted(handle) => return Ok(Reply::Done),
            _ if operation.is_about_session() => {
                return self.device_mut().perform(at, handle, operation);
            }
            _ => {}
        }
        let delivery = match self.faults.is_healthy() {
            true => Delivery::Answered,
            false => {
                let (hsm, command) = (self.hsm(), command_of(operation));
                let (user, permitted) = (
                    hsm.user_named(handle, operation),
                    hsm.authorise(at, handle, operation).is_ok(),
                );
                self.faults.deliver(&Asked {
                    command,
                    user,
                    permitted,
                })
            }
        };
        match delivery {
            Delivery::Answered => self.device_mut().perform(at, handle, operation),
            Delivery::Refused(error) => {
                self.device_mut().refuse(at, handle, operation, error);
                Err(error)
            }
            Delivery::Unanswered => Err(HsmError::SessionLost),
            Delivery::Lost { done } => {
                if done {
                    // The client does not learn the outcome.
                    let _ = self.device_mut().perform(at, handle, operation);
                }
                let _ = self.lose(at, handle);
                Err(HsmError::SessionLost)
            }
        }
    }

    /// Lets a client read from the device for a command, as far as the condition of the HSM lets it. A fault affects
    /// reading as it affects any operation. Reading leaves nothing in the audit log (`docs/reference/hsm-model.md`
    /// 10.6), and does not change the device.
    pub(super) fn read(
        &mut self,
        at: LabTime,
        handle: SessionHandle,
        command: &str,
    ) -> Result<&Hsm, HsmError> {
        if !self.hsm().has_session(handle) {
            return Err(HsmError::SessionLost);
        }
        match self.faults.deliver(&Asked {
            command,
            user: None,
            permitted: true,
        }) {
            Delivery::Answered => Ok(self.hsm()),
            Delivery::Refused(error) => Err(error),
            Delivery::Unanswered => Err(HsmError::SessionLost),
            Delivery::Lost { .. } => {
                let _ = self.lose(at, handle);
                Err(HsmError::SessionLost)
            }
        }
    }

    fn lose(&mut self, at: LabTime, handle: SessionHandle) -> Result<Reply, HsmError> {
        self.device_mut()
            .perform(at, handle, &Operation::Close(Closing::Lost))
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

    /// A cluster of one HSM in a condition, with a session on it.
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
        cluster.perform(
            IP,
            AT,
            handle,
            &Operation::Login {
                user_type: UserType::Co,
                name: "Admin",
                password,
                second_factor: None,
            },
        )
    }

    /// The saved form of the faults.
    fn words(cluster: &Cluster) -> String {
        String::from(cluster.faults(IP).unwrap().clone())
    }

    /// Sets faults one after the other.
    fn set(cluster: &mut Cluster, words: &str) {
        for fault in Fault::find_all(words).expect(words) {
            assert!(cluster.set_fault(IP, fault));
        }
    }

    /// The operations in the log, with their codes, after the set-up and the start of the session.
    fn log(cluster: &Cluster) -> Vec<(Opcode, u16)> {
        cluster
            .at(IP)
            .unwrap()
            .audit_log()
            .since(5)
            .map(|event| (event.opcode, event.response.code))
            .collect()
    }

    #[test]
    fn a_healthy_and_a_slow_hsm_carry_operations_out() {
        for (fault, delay) in [(Fault::Healthy, 0), (Fault::Slow, 4_000_000)] {
            let (mut cluster, handle) = cluster(fault);
            assert_eq!(
                (
                    login(&mut cluster, handle),
                    cluster.delay(IP),
                    cluster.answers(IP)
                ),
                (Ok(Reply::Done), delay, true)
            );
        }
    }

    #[test]
    fn an_unreachable_hsm_keeps_sessions_open_and_records_their_end_as_lost() {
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
        assert_eq!((cluster.answers(IP), cluster.delay(IP)), (false, 3_000_000));
        cluster.set_fault(IP, Fault::Healthy);
        assert!(
            cluster
                .read(IP, AT, handle, "listUsers")
                .unwrap()
                .logged_in(handle)
                .is_some()
        );
        cluster.set_fault(IP, Fault::Unreachable);
        cluster
            .perform(IP, AT, handle, &Operation::Close(Closing::Quit))
            .unwrap();
        assert_eq!(
            log(&cluster),
            [(Opcode::Login, 0), (Opcode::AppFinalize, 0)]
        );
    }

    #[test]
    fn a_lost_connection_ends_the_session_and_hides_whether_the_operation_was_done() {
        for done in [false, true] {
            let (mut cluster, handle) = cluster(Fault::drops(done));
            assert_eq!(login(&mut cluster, handle), Err(HsmError::SessionLost));
            let expected: &[_] = if done {
                &[(Opcode::Login, 0), (Opcode::AppFinalize, 0)]
            } else {
                &[]
            };
            assert_eq!(log(&cluster), expected);
            assert_eq!(
                (
                    words(&cluster).as_str(),
                    cluster.at(IP).unwrap().clients().count()
                ),
                ("healthy", 0)
            );
            assert_eq!(
                login(&mut cluster, handle),
                Err(HsmError::SessionLost),
                "the session stays lost"
            );
        }
    }

    #[test]
    fn operations_fail_as_often_as_asked_and_each_leaves_a_record() {
        let (mut cluster, handle) = cluster(Fault::fails(2, HsmError::InvalidInput));
        assert_eq!(login(&mut cluster, handle), Err(HsmError::InvalidInput));
        assert_eq!(words(&cluster), "fails 1 invalid-input");
        assert_eq!(
            cluster.read(IP, AT, handle, "listUsers"),
            Err(HsmError::InvalidInput)
        );
        assert_eq!(
            (login(&mut cluster, handle), words(&cluster).as_str()),
            (Ok(Reply::Done), "healthy")
        );
        assert_eq!(log(&cluster), [(Opcode::Login, 0xd3), (Opcode::Login, 0)]);
        let refused = &cluster.at(IP).unwrap().audit_log()[5];
        assert_eq!(refused.about, Some(("Admin".to_owned(), UserType::Co)));
    }

    #[test]
    fn a_refusal_is_about_the_user_that_the_operation_itself_would_name() {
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
            let last = cluster.at(IP).unwrap().audit_log().last().unwrap();
            assert_eq!((last.opcode, last.response.code), (opcode, 0xd2));
            assert_eq!(last.about, Some((name.to_owned(), UserType::Co)));
        }
    }

    #[test]
    fn a_fault_that_names_a_command_and_a_user_takes_no_other_operation() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        login(&mut cluster, handle).unwrap();
        set(
            &mut cluster,
            "fails createUser Payments 1 invalid-input; fails deleteUser 1 user-busy; drops getCert",
        );
        let password = &secret("password1");
        let create = |name| Operation::CreateUser {
            user_type: UserType::Cu,
            name,
            password,
            second_factor: None,
        };
        let mut act = |operation| cluster.perform(IP, AT, handle, &operation).map(|_| ());
        assert_eq!(act(create("bob")), Ok(()));
        assert_eq!(
            act(create("payments")),
            Err(HsmError::InvalidInput),
            "names have no case"
        );
        assert_eq!(act(create("payments")), Ok(()), "it is used up");
        assert_eq!(
            act(Operation::DeleteUser {
                user_type: UserType::Cu,
                name: "bob"
            }),
            Err(HsmError::UserBusy)
        );
        assert_eq!(
            act(Operation::DeleteUser {
                user_type: UserType::Cu,
                name: "bob"
            }),
            Ok(())
        );
        assert!(cluster.read(IP, AT, handle, "listUsers").is_ok());
        assert_eq!(words(&cluster), "drops getCert");
        assert_eq!(
            cluster.read(IP, AT, handle, "getCert"),
            Err(HsmError::SessionLost)
        );
        assert!(cluster.faults(IP).unwrap().is_healthy());
    }

    #[test]
    fn every_operation_is_named_by_its_command() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        login(&mut cluster, handle).unwrap();
        let password = &secret("password1");
        let (user_type, name) = (UserType::Cu, "bob");
        cluster
            .perform(
                IP,
                AT,
                handle,
                &Operation::CreateUser {
                    user_type,
                    name,
                    password,
                    second_factor: None,
                },
            )
            .unwrap();
        let user = cluster
            .at(IP)
            .unwrap()
            .user(user_type, name)
            .unwrap()
            .clone();
        let extract = Operation::ExtractUser { id: user.id() };
        let Ok(Reply::MaskedUser(masked)) = cluster.perform(IP, AT, handle, &extract) else {
            panic!()
        };
        let mut refused = |command: &str, operation: Operation| {
            cluster.set_fault(IP, Fault::Healthy);
            set(&mut cluster, &format!("fails {command} 1 168"));
            assert_eq!(
                cluster.perform(IP, AT, handle, &operation),
                Err(HsmError::BadObjectHandle),
                "{command}"
            );
        };
        refused(
            "changePswd BOB",
            Operation::ChangePassword {
                user_type,
                name,
                password,
                keys: KeyChange::EndTwoFactor,
            },
        );
        refused("syncUser bob", extract);
        refused("deleteUser bob", Operation::DeleteUser { user_type, name });
        refused("logoutHSM admin", Operation::Logout);
        refused(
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
            set(&mut cluster, &format!("fails {command} 1 168"));
            assert_eq!(
                cluster.perform(IP, AT, handle, &operation),
                Err(HsmError::BadObjectHandle),
                "{command}"
            );
        }
    }

    #[test]
    fn what_the_device_refuses_by_itself_uses_up_no_fault_that_names_a_command() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        set(&mut cluster, "fails createUser 1 user-exists");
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
    fn faults_are_set_side_by_side_and_healthy_ends_them() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        for (change, now) in [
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
            set(&mut cluster, change);
            assert_eq!(words(&cluster), now, "{change}");
        }
        assert_eq!(
            cluster.faults(IP).unwrap().to_string(),
            "slow, will reject its next 2 operations (user-missing), and will drop the connection before performing \
             its next operation"
        );
        assert_eq!(
            (login(&mut cluster, handle), cluster.delay(IP)),
            (Err(HsmError::NoSuchUser), 4_000_000)
        );
        assert_eq!(words(&cluster), "slow; fails 1 user-missing; drops");
        cluster.set_fault(IP, Fault::fails(0, HsmError::NoSuchUser));
        assert_eq!(login(&mut cluster, handle), Err(HsmError::SessionLost));
        assert_eq!(words(&cluster), "slow");
        set(&mut cluster, "healthy");
        assert!(cluster.faults(IP).unwrap().list().is_empty());
        set(
            &mut cluster,
            "fails createUser Bob 1 user-exists; fails createUser bob 2 user-exists",
        );
        assert_eq!(
            words(&cluster),
            "fails createUser bob 2 user-exists",
            "capitals do not count"
        );
    }

    #[test]
    fn a_planned_fault_is_described_with_its_command_and_user() {
        for (words, described) in [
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
            assert_eq!(Fault::find(words).unwrap().to_string(), described);
        }
    }

    #[test]
    fn opening_and_closing_a_session_uses_no_fault_up() {
        for fault in [Fault::drops(true), Fault::fails(1, HsmError::UserBusy)] {
            let (mut cluster, handle) = cluster(fault.clone());
            cluster
                .perform(IP, AT, handle, &Operation::Close(Closing::Quit))
                .unwrap();
            assert!(cluster.open_session(IP, Client(1)).is_some());
            assert_eq!(
                cluster.perform(IP, AT, handle, &Operation::Logout),
                Err(HsmError::SessionLost)
            );
            assert_eq!(words(&cluster), fault.words());
        }
    }

    #[test]
    fn an_address_without_an_hsm_has_no_condition_and_does_not_answer() {
        let (mut cluster, handle) = cluster(Fault::Healthy);
        assert!(!cluster.set_fault("10.9.9.9", Fault::Slow) && !cluster.answers("10.9.9.9"));
        assert_eq!(
            (cluster.faults("10.9.9.9"), cluster.delay("10.9.9.9")),
            (None, 3_000_000)
        );
        assert_eq!(
            cluster.read("10.9.9.9", AT, handle, "listUsers"),
            Err(HsmError::SessionLost)
        );
        cluster.set_fault(IP, Fault::fails(0, HsmError::UserBusy));
        assert_eq!(words(&cluster), "healthy");
    }

    #[test]
    fn a_condition_is_saved_with_its_hsm_and_an_earlier_world_has_none() {
        for fault in [
            Fault::Slow,
            Fault::Unreachable,
            Fault::drops(true),
            Fault::fails(3, HsmError::NoSuchUser),
            Fault::find("fails createUser bob 2 user-exists").unwrap(),
        ] {
            let (cluster, _) = cluster(fault);
            assert_eq!(saved::read::<Cluster>(&saved::write(&cluster)), Ok(cluster));
        }
        for words in [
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
            let error = saved::read::<Faults>(&format!("{words:?}")).unwrap_err();
            assert_eq!(error.to_string(), "invalid HSM fault", "{words}");
        }
        let (cluster, _) = cluster(Fault::Healthy);
        let text = saved::write(&cluster);
        assert!(!text.contains("fault"), "as it was written before");
        assert_eq!(saved::read::<Cluster>(&text), Ok(cluster));
    }
}

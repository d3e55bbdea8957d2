//! Property test of quorum and two-factor authentication on one device: three sessions, four officers, and random
//! operations. A small model predicts each answer (`docs/reference/hsm-model.md` 7, 8 and 13).

use dojo_base::{bytes::Bytes, clock::LabTime};
use dojo_cluster::{
    hsm::{
        Approval, Client, Closing, Hsm, HsmError, KeyChange, Operation, Policy, Proof, Reply,
        Service, SessionHandle, SignatureVerdict, Token, TokenScope, UserType,
    },
    secret::{Salt, Secret},
};
use proptest::{prelude::*, sample::select};
use sha2::{Digest, Sha256};

use crate::effort;

const OFFICERS: [&str; 4] = ["ada", "ben", "cleo", "dan"];
const SESSIONS: usize = 3;

/// One step of a session.
#[derive(Clone, Debug)]
enum Step {
    /// An officer logs in, with a key as the second factor.
    Login(usize, Option<u8>),
    Logout,
    /// The session ends, and another one begins.
    Reopen,
    /// An officer registers a key for quorum.
    Register(usize, u8, SignatureVerdict),
    SetValue(Service, u32),
    GetToken(Service),
    /// Officers approve the last token of a session, each with a key. The first of them may sign something else.
    Approve(usize, Vec<(usize, u8)>, bool),
    Delete(bool),
    Create(u8),
    DeleteUser(u8),
    /// An officer gets a new password. The key is the new second factor; without one the second factor ends.
    Change(usize, Option<u8>),
}

fn step() -> impl Strategy<Value = (usize, Step)> {
    let (officer, key) = (|| 0..OFFICERS.len(), || 1..4u8);
    let service = || select(Service::ALL.to_vec());
    let verdict = prop_oneof![6 => Just(SignatureVerdict::Valid), 1 => Just(SignatureVerdict::Invalid), 1 => Just(SignatureVerdict::BadKey)];
    let step = prop_oneof![
        6 => (officer(), prop::option::of(key())).prop_map(|(officer, key)| Step::Login(officer, key)),
        1 => Just(Step::Logout),
        1 => Just(Step::Reopen),
        6 => (officer(), key(), verdict).prop_map(|(officer, key, verdict)| Step::Register(officer, key, verdict)),
        4 => (service(), 0..10u32).prop_map(|(service, value)| Step::SetValue(service, value)),
        6 => service().prop_map(Step::GetToken),
        9 => (0..SESSIONS, prop::collection::vec((officer(), key()), 0..4), prop::bool::weighted(0.2))
            .prop_map(|(session, approvers, wrong)| Step::Approve(session, approvers, wrong)),
        1 => any::<bool>().prop_map(Step::Delete),
        5 => (0..9u8).prop_map(Step::Create),
        3 => (0..9u8).prop_map(Step::DeleteUser),
        3 => (officer(), prop::option::of(key())).prop_map(|(officer, key)| Step::Change(officer, key)),
    ];
    (0..SESSIONS, step)
}

/// What the device should know.
#[derive(Default)]
struct Model {
    /// The number of approvals for users and for quorum, where one is set.
    values: [Option<u32>; 2],
    /// Who is logged in on each session.
    sessions: [Option<usize>; SESSIONS],
    /// The keys of the officers for quorum, and those of their second factors.
    keys: [Option<u8>; 4],
    factors: [Option<u8>; 4],
    users: Vec<u8>,
    /// Session, service, and number of approvals.
    tokens: Vec<(usize, usize, usize)>,
}

type Outcome = Result<(), HsmError>;

impl Model {
    fn actor(&self, session: usize) -> Result<usize, HsmError> {
        self.sessions[session].ok_or(HsmError::NotLoggedIn)
    }

    /// Uses up a token of a session with enough approvals.
    fn spend(&mut self, session: usize, service: usize, approvals: u32) -> Outcome {
        let fits = |token: &(usize, usize, usize)| {
            (token.0, token.1) == (session, service) && token.2 >= approvals as usize
        };
        let index = self
            .tokens
            .iter()
            .position(fits)
            .ok_or(HsmError::QuorumMissing)?;
        self.tokens.remove(index);
        Ok(())
    }

    fn approved(&mut self, session: usize) -> Outcome {
        self.values[0].map_or(Ok(()), |value| self.spend(session, 0, value))
    }

    fn end_tokens(&mut self, session: usize) {
        self.tokens.retain(|token| token.0 != session);
    }

    fn act(&mut self, session: usize, step: &Step) -> Outcome {
        match step {
            Step::Login(officer, key) => {
                match (self.factors[*officer], key) {
                    (Some(_), None) => return Err(HsmError::LoginFailure),
                    (Some(own), Some(key)) if own != *key => {
                        return Err(HsmError::BadAuthenticationData);
                    }
                    _ => {}
                }
                self.end_tokens(session);
                self.sessions[session] = Some(*officer);
            }
            Step::Logout => {
                self.actor(session)?;
                self.end_tokens(session);
                self.sessions[session] = None;
            }
            Step::Reopen => {
                self.end_tokens(session);
                self.sessions[session] = None;
            }
            Step::Register(officer, key, verdict) => {
                if self.actor(session)? != *officer {
                    return Err(HsmError::NotPermitted);
                }
                match verdict {
                    _ if self.factors[*officer].is_some() => {
                        return Err(HsmError::TwoFactorEnabled);
                    }
                    SignatureVerdict::Valid => self.keys[*officer] = Some(*key),
                    SignatureVerdict::Invalid => return Err(HsmError::BadSignature),
                    SignatureVerdict::BadKey => return Err(HsmError::BadPublicKey),
                }
            }
            Step::SetValue(service, value) => {
                self.actor(session)?;
                if !(2..=4).contains(value) {
                    return Err(HsmError::InvalidInput);
                }
                let service = usize::from(*service == Service::Quorum);
                if let Some(needed) = self.values[service].max(self.values[1]) {
                    self.spend(session, 1, needed)?;
                }
                self.values[service] = Some(*value);
            }
            Step::GetToken(service) => {
                self.actor(session)?;
                let service = usize::from(*service == Service::Quorum);
                self.values[service].ok_or(HsmError::QuorumNotEnabled)?;
                self.tokens.push((session, service, 0));
            }
            Step::Approve(of, approvers, wrong) => {
                self.actor(session)?;
                let last = self.tokens.iter().rposition(|token| token.0 == *of);
                let token = last
                    .filter(|_| *of == session)
                    .ok_or(HsmError::NoSuchToken)?;
                for (index, (officer, key)) in approvers.iter().enumerate() {
                    if approvers[..index].iter().any(|(other, _)| other == officer) {
                        return Err(HsmError::InvalidInput);
                    }
                    match self.keys[*officer] {
                        None => return Err(HsmError::NoSuchUser),
                        Some(own) if own != *key || *wrong && index == 0 => {
                            return Err(HsmError::BadSignature);
                        }
                        Some(_) => {}
                    }
                }
                if approvers.len() < self.values[self.tokens[token].1].unwrap_or(1) as usize {
                    return Err(HsmError::QuorumMissing);
                }
                self.tokens[token].2 = approvers.len();
            }
            Step::Delete(all) => {
                let own = self.actor(session)?;
                let sessions = self.sessions;
                self.tokens
                    .retain(|token| !all && sessions[token.0] != Some(own));
            }
            Step::Create(user) => {
                self.actor(session)?;
                if self.users.contains(user) {
                    return Err(HsmError::UserExists);
                }
                self.approved(session)?;
                self.users.push(*user);
            }
            Step::DeleteUser(user) => {
                self.actor(session)?;
                let index = self
                    .users
                    .iter()
                    .position(|other| other == user)
                    .ok_or(HsmError::NoSuchUser)?;
                self.approved(session)?;
                self.users.remove(index);
            }
            Step::Change(officer, key) => {
                if self.actor(session)? != *officer {
                    if self.sessions.contains(&Some(*officer)) {
                        return Err(HsmError::UserBusy);
                    }
                    self.approved(session)?;
                }
                if self.factors[*officer].is_some() || key.is_some() {
                    self.keys[*officer] = *key;
                }
                self.factors[*officer] = *key;
            }
        }
        Ok(())
    }
}

fn pem(key: u8) -> String {
    format!("the key {key}")
}

fn proof(key: u8, text: &[u8], verdict: SignatureVerdict) -> Proof {
    Proof {
        key: pem(key),
        digest: Bytes(Sha256::digest(text).to_vec()),
        verdict,
    }
}

/// A device with its sessions.
struct Device {
    hsm: Hsm,
    sessions: [SessionHandle; SESSIONS],
    now: LabTime,
}

impl Device {
    fn new(password: &Secret) -> Self {
        let officer = (UserType::Co, OFFICERS[0], password.clone());
        // No officer is locked out here.
        let policy = Policy {
            login_failures_max: u32::MAX,
            ..Policy::default()
        };
        let mut hsm = Hsm::initialized("hsm-udw0tkfg1ab", policy, officer);
        for name in &OFFICERS[1..] {
            hsm = hsm.with_user(UserType::Co, name, password.clone());
        }
        let mut now = LabTime::default();
        let sessions = [1, 2, 3].map(|client| open(&mut hsm, &mut now, client));
        Self { hsm, sessions, now }
    }

    fn perform(&mut self, session: usize, operation: &Operation) -> Result<Reply, HsmError> {
        self.now = self.now.plus_micros(50_000);
        self.hsm
            .perform(self.now, self.sessions[session], operation)
    }

    /// Signs a new challenge of the device with a key.
    fn factor(&mut self, session: usize, key: Option<u8>) -> Option<Proof> {
        let key = key?;
        let Ok(Reply::Challenge(record)) = self.perform(session, &Operation::Challenge) else {
            panic!("no challenge")
        };
        Some(proof(key, &record, SignatureVerdict::Valid))
    }

    fn act(&mut self, session: usize, step: &Step, password: &Secret) -> Result<Reply, HsmError> {
        let user_type = UserType::Co;
        match step {
            Step::Login(officer, key) => {
                let factor = self.factor(session, *key);
                let second_factor = factor.as_ref();
                self.perform(
                    session,
                    &Operation::Login {
                        user_type,
                        name: OFFICERS[*officer],
                        password,
                        second_factor,
                    },
                )
            }
            Step::Logout => self.perform(session, &Operation::Logout),
            Step::Reopen => {
                let answer = self.perform(session, &Operation::Close(Closing::Quit));
                self.sessions[session] = open(&mut self.hsm, &mut self.now, 9);
                answer
            }
            Step::Register(officer, key, verdict) => {
                let (name, proof) = (OFFICERS[*officer], &proof(*key, b"any text", *verdict));
                self.perform(
                    session,
                    &Operation::RegisterQuorumKey {
                        user_type,
                        name,
                        proof,
                    },
                )
            }
            Step::SetValue(service, value) => self.perform(
                session,
                &Operation::SetMValue {
                    service: *service,
                    value: *value,
                },
            ),
            Step::GetToken(service) => {
                self.perform(session, &Operation::GetToken { service: *service })
            }
            Step::Approve(of, approvers, wrong) => {
                let records = self
                    .last_token(*of)
                    .map_or_else(Vec::new, |token| token.record().to_vec());
                let approval = |(index, (officer, key)): (usize, &(usize, u8))| {
                    let text: &[u8] = if *wrong && index == 0 {
                        b"another file"
                    } else {
                        &records
                    };
                    // A signature is compared with the key that the device has.
                    let own = self
                        .hsm
                        .user(user_type, OFFICERS[*officer])
                        .and_then(|user| user.quorum_key());
                    let is_own = own
                        .and_then(|own| own.pem())
                        .is_some_and(|own| own == pem(*key));
                    let verdict = if is_own {
                        SignatureVerdict::Valid
                    } else {
                        SignatureVerdict::Invalid
                    };
                    Approval {
                        user_type,
                        name: OFFICERS[*officer].to_owned(),
                        proof: proof(*key, text, verdict),
                    }
                };
                let approvals: Vec<_> = approvers.iter().enumerate().map(approval).collect();
                self.perform(
                    session,
                    &Operation::ApproveToken {
                        records: &records,
                        approvals: &approvals,
                    },
                )
            }
            Step::Delete(all) => self.perform(
                session,
                &Operation::DeleteTokens(if *all {
                    TokenScope::All
                } else {
                    TokenScope::Own
                }),
            ),
            Step::Create(user) => {
                let (user_type, name) = (UserType::Cu, &format!("user{user}"));
                self.perform(
                    session,
                    &Operation::CreateUser {
                        user_type,
                        name,
                        password,
                        second_factor: None,
                    },
                )
            }
            Step::DeleteUser(user) => {
                let (user_type, name) = (UserType::Cu, &format!("user{user}"));
                self.perform(session, &Operation::DeleteUser { user_type, name })
            }
            Step::Change(officer, key) => {
                let factor = self.factor(session, *key);
                let keys = match &factor {
                    Some(proof) => KeyChange::Register {
                        proof,
                        rotates_quorum: true,
                    },
                    None => KeyChange::EndTwoFactor,
                };
                self.perform(
                    session,
                    &Operation::ChangePassword {
                        user_type,
                        name: OFFICERS[*officer],
                        password,
                        keys,
                    },
                )
            }
        }
    }

    fn last_token(&self, session: usize) -> Option<&Token> {
        self.hsm
            .tokens()
            .iter()
            .rfind(|token| token.session() == self.sessions[session])
    }
}

fn open(hsm: &mut Hsm, now: &mut LabTime, client: u32) -> SessionHandle {
    let handle = hsm.open_session(Client(client));
    *now = now.plus_micros(50_000);
    hsm.perform(*now, handle, &Operation::Encrypt).unwrap();
    handle
}

proptest! {
    #![proptest_config(effort::property(3_000))]

    #[test]
    fn a_quorum_decides_as_the_model_says(steps in prop::collection::vec(step(), 0..60)) {
        let password = &Secret::new(&Salt::from_seed(1), "password1");
        let (mut device, mut model) = (Device::new(password), Model::default());
        for (session, step) in steps {
            let before = device.hsm.clone();
            let outcome = device.act(session, &step, password).map(|_| ());
            prop_assert_eq!(outcome, model.act(session, &step), "{}: {:?}", session, step);
            let tokens = device.hsm.tokens().iter().map(|token| {
                let session = device.sessions.iter().position(|handle| *handle == token.session());
                (session.expect("7: a token survives its session"), usize::from(token.service() == Service::Quorum), token.approvers().len())
            });
            prop_assert_eq!(tokens.collect::<Vec<_>>(), model.tokens.clone(), "{:?}", step);
            let values = Service::ALL.map(|service| Some(device.hsm.m_value(service)).filter(|value| *value > 1));
            prop_assert_eq!(values, model.values);
            for (index, name) in OFFICERS.iter().enumerate() {
                let user = device.hsm.user(UserType::Co, name).unwrap();
                let keys = [user.quorum_key(), user.two_factor()].map(|key| key.and_then(|key| key.pem()).map(str::to_owned));
                prop_assert_eq!(keys, [model.keys[index], model.factors[index]].map(|key| key.map(pem)));
                prop_assert!(user.has_quorum_key() || !user.has_two_factor(), "6");
            }
            if outcome.is_err() {
                prop_assert_eq!(before.tokens(), device.hsm.tokens(), "a refused operation uses up no token");
            }
        }
    }
}

#[test]
fn a_full_device_gives_up_an_expired_token_and_no_other() {
    let password = &Secret::new(&Salt::from_seed(1), "password1");
    let mut device = Device::new(password);
    let get = Step::GetToken(Service::Users);
    for step in [Step::Login(0, None), Step::SetValue(Service::Users, 2)] {
        device.act(0, &step, password).unwrap();
    }
    for _ in 0..dojo_cluster::hsm::TOKENS_MAX {
        device.act(0, &get, password).unwrap();
    }
    assert_eq!(device.act(0, &get, password), Err(HsmError::TooManyTokens));
    device.now = device.now.plus_micros(600 * 1_000_000 - 1_024 * 50_000);
    device.act(0, &get, password).unwrap();
    let ids = (
        device.hsm.tokens()[0].id(),
        device.hsm.tokens().len(),
        device.hsm.tokens().last().unwrap().id(),
    );
    assert_eq!(ids, (2, 1_024, 1_025));
    device.hsm.purge_tokens(device.now);
    assert!(
        device
            .hsm
            .tokens()
            .iter()
            .all(|token| token.seconds_left(device.now) > 0)
    );
    assert_eq!(
        device.hsm.tokens().last().unwrap().id(),
        1_025,
        "it is valid for ten minutes"
    );
}

/// `docs/reference/cloudhsm-cli.md` 8.2.
#[test]
fn a_token_has_its_parts_in_the_published_places() {
    let password = &Secret::new(&Salt::from_seed(1), "password1");
    let mut device = Device::new(password);
    for step in [
        Step::Login(0, None),
        Step::SetValue(Service::Users, 2),
        Step::GetToken(Service::Users),
    ] {
        device.act(0, &step, password).unwrap();
    }
    let token = &device.hsm.tokens()[0];
    let (head, rest) = token.record().split_at(8);
    assert_eq!(head, [0, 1, 0, 3, 0, 0, 0, 1], "form, service and number");
    assert_eq!(
        rest[24..56].strip_prefix(b"ada").unwrap(),
        [0; 29],
        "the user"
    );
    let issued = u64::from_be_bytes(rest[56..64].try_into().unwrap());
    assert_eq!(token.seconds_left(device.now), 600);
    assert_eq!(
        issued,
        device.now.unix_micros() / 1_000_000,
        "the time of issue"
    );
}

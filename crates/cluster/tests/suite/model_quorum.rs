//! A property test of quorum and two-factor authentication on one HSM.
//!
//! Four officers run random operations in three sessions, and a simplified model predicts each
//! result (`docs/reference/hsm-model.md` §7, 8 and 13).

use dojo_base::{bytes::Bytes, clock::LabTime};
use dojo_cluster::{
    hsm::{
        Approval, Client, CloseReason, Hsm, HsmError, KeyChange, Operation, Policy, Proof, Reply,
        Service, SessionHandle, SignatureVerdict, Token, TokenScope, UserType,
    },
    secret::{Salt, Secret},
};
use proptest::{prelude::*, sample::select};
use sha2::{Digest, Sha256};

use crate::effort;

const OFFICERS: [&str; 4] = ["ada", "ben", "cleo", "dan"];
const SESSIONS: usize = 3;

/// The simulated time that each operation takes.
const MICROS_PER_OPERATION: u64 = 50_000;

/// The index of the user management service in [`Service::ALL`] and [`Model::m_values`].
const USER_SERVICE: usize = 0;
const QUORUM_SERVICE: usize = 1;

/// An index into [`OFFICERS`].
type Officer = usize;

/// Identifies a fake key pair. See [`pem`].
type KeyId = u8;

/// An action to take in one session.
#[derive(Clone, Debug)]
enum Step {
    /// Logs in as the given officer, using the key (if any) as the second factor.
    Login(Officer, Option<KeyId>),
    Logout,
    Reopen,
    RegisterQuorumKey(Officer, KeyId, SignatureVerdict),
    SetMValue(Service, u32),
    GetToken(Service),
    /// Submits approvals for the latest quorum token of the session at index `token_session`.
    Approve {
        token_session: usize,
        approvers: Vec<(Officer, KeyId)>,
        /// Whether the first approver signs the wrong data.
        forge_first: bool,
    },
    /// Deletes every token if `all` is set, and otherwise only the logged-in officer's tokens.
    DeleteTokens {
        all: bool,
    },
    CreateUser(u8),
    DeleteUser(u8),
    /// Changes an officer's password. `Some` registers that key as the officer's second factor, and
    /// `None` turns two-factor authentication off.
    ChangePassword(Officer, Option<KeyId>),
}

/// Returns a strategy that generates `(session index, step)` pairs.
fn step() -> impl Strategy<Value = (usize, Step)> {
    let officer = || 0..OFFICERS.len();
    let key = || 1..4u8;
    let service = || select(Service::ALL.to_vec());
    let verdict = prop_oneof![
        6 => Just(SignatureVerdict::Valid),
        1 => Just(SignatureVerdict::Invalid),
        1 => Just(SignatureVerdict::BadKey),
    ];
    let approvers = prop::collection::vec((officer(), key()), 0..4);

    let step = prop_oneof![
        6 => (officer(), prop::option::of(key()))
            .prop_map(|(officer, key)| Step::Login(officer, key)),
        1 => Just(Step::Logout),
        1 => Just(Step::Reopen),
        6 => (officer(), key(), verdict)
            .prop_map(|(officer, key, verdict)| Step::RegisterQuorumKey(officer, key, verdict)),
        4 => (service(), 0..10u32).prop_map(|(service, value)| Step::SetMValue(service, value)),
        6 => service().prop_map(Step::GetToken),
        9 => (0..SESSIONS, approvers, prop::bool::weighted(0.2))
            .prop_map(|(token_session, approvers, forge_first)| Step::Approve {
                token_session,
                approvers,
                forge_first,
            }),
        1 => any::<bool>().prop_map(|all| Step::DeleteTokens { all }),
        5 => (0..9u8).prop_map(Step::CreateUser),
        3 => (0..9u8).prop_map(Step::DeleteUser),
        3 => (officer(), prop::option::of(key()))
            .prop_map(|(officer, key)| Step::ChangePassword(officer, key)),
    ];
    (0..SESSIONS, step)
}

fn service_index(service: Service) -> usize {
    if service == Service::Quorum {
        QUORUM_SERVICE
    } else {
        USER_SERVICE
    }
}

#[derive(Debug, PartialEq)]
struct ModelToken {
    session: usize,
    service: usize,
    approvals: usize,
}

/// The HSM's expected state, used to predict each step's result.
#[derive(Default)]
struct Model {
    /// The number of approvals that each service requires, or `None` if its quorum isn't enabled.
    m_values: [Option<u32>; 2],
    /// The officer logged in to each session, if any.
    sessions: [Option<Officer>; SESSIONS],
    quorum_keys: [Option<KeyId>; OFFICERS.len()],
    two_factor_keys: [Option<KeyId>; OFFICERS.len()],
    crypto_users: Vec<u8>,
    tokens: Vec<ModelToken>,
}

type Outcome = Result<(), HsmError>;

impl Model {
    fn logged_in(&self, session: usize) -> Result<Officer, HsmError> {
        self.sessions[session].ok_or(HsmError::NotLoggedIn)
    }

    /// Removes the session's oldest token for `service` that has at least `required` approvals.
    fn spend_token(&mut self, session: usize, service: usize, required: u32) -> Outcome {
        let index = self
            .tokens
            .iter()
            .position(|token| {
                token.session == session
                    && token.service == service
                    && token.approvals >= required as usize
            })
            .ok_or(HsmError::QuorumMissing)?;
        self.tokens.remove(index);
        Ok(())
    }

    /// Spends a token if user management requires a quorum. Otherwise, always succeeds.
    fn authorize_user_change(&mut self, session: usize) -> Outcome {
        match self.m_values[USER_SERVICE] {
            Some(required) => self.spend_token(session, USER_SERVICE, required),
            None => Ok(()),
        }
    }

    /// Logs `officer` in to `session`, or logs out if `None`. Either way, the session's tokens are
    /// discarded.
    fn set_login(&mut self, session: usize, officer: Option<Officer>) {
        self.tokens.retain(|token| token.session != session);
        self.sessions[session] = officer;
    }

    /// Applies `step` to the model and returns the result expected from the HSM.
    fn apply(&mut self, session: usize, step: &Step) -> Outcome {
        match step {
            Step::Login(officer, key) => {
                match (self.two_factor_keys[*officer], key) {
                    (Some(_), None) => return Err(HsmError::LoginFailure),
                    (Some(registered), Some(key)) if registered != *key => {
                        return Err(HsmError::BadAuthenticationData);
                    }
                    _ => {}
                }
                self.set_login(session, Some(*officer));
            }
            Step::Logout => {
                self.logged_in(session)?;
                self.set_login(session, None);
            }
            Step::Reopen => self.set_login(session, None),
            Step::RegisterQuorumKey(officer, key, verdict) => {
                if self.logged_in(session)? != *officer {
                    return Err(HsmError::NotPermitted);
                }
                if self.two_factor_keys[*officer].is_some() {
                    return Err(HsmError::TwoFactorEnabled);
                }
                match verdict {
                    SignatureVerdict::Valid => self.quorum_keys[*officer] = Some(*key),
                    SignatureVerdict::Invalid => return Err(HsmError::BadSignature),
                    SignatureVerdict::BadKey => return Err(HsmError::BadPublicKey),
                }
            }
            Step::SetMValue(service, value) => {
                self.logged_in(session)?;
                if !(2..=4).contains(value) {
                    return Err(HsmError::InvalidInput);
                }
                let service = service_index(*service);
                if let Some(required) = self.m_values[service].max(self.m_values[QUORUM_SERVICE]) {
                    self.spend_token(session, QUORUM_SERVICE, required)?;
                }
                self.m_values[service] = Some(*value);
            }
            Step::GetToken(service) => {
                self.logged_in(session)?;
                let service = service_index(*service);
                self.m_values[service].ok_or(HsmError::QuorumNotEnabled)?;
                self.tokens.push(ModelToken {
                    session,
                    service,
                    approvals: 0,
                });
            }
            Step::Approve {
                token_session,
                approvers,
                forge_first,
            } => {
                self.logged_in(session)?;
                if *token_session != session {
                    return Err(HsmError::NoSuchToken);
                }
                self.approve_last_token(session, approvers, *forge_first)?;
            }
            Step::DeleteTokens { all } => {
                let officer = self.logged_in(session)?;
                let sessions = self.sessions;
                self.tokens
                    .retain(|token| !all && sessions[token.session] != Some(officer));
            }
            Step::CreateUser(user) => {
                self.logged_in(session)?;
                if self.crypto_users.contains(user) {
                    return Err(HsmError::UserExists);
                }
                self.authorize_user_change(session)?;
                self.crypto_users.push(*user);
            }
            Step::DeleteUser(user) => {
                self.logged_in(session)?;
                let index = self
                    .crypto_users
                    .iter()
                    .position(|existing| existing == user)
                    .ok_or(HsmError::NoSuchUser)?;
                self.authorize_user_change(session)?;
                self.crypto_users.remove(index);
            }
            Step::ChangePassword(officer, key) => self.change_password(session, *officer, *key)?,
        }
        Ok(())
    }

    fn approve_last_token(
        &mut self,
        session: usize,
        approvers: &[(Officer, KeyId)],
        forge_first: bool,
    ) -> Outcome {
        let token = self
            .tokens
            .iter_mut()
            .rfind(|token| token.session == session)
            .ok_or(HsmError::NoSuchToken)?;

        for (index, (officer, key)) in approvers.iter().enumerate() {
            if approvers[..index]
                .iter()
                .any(|(earlier, _)| earlier == officer)
            {
                return Err(HsmError::InvalidInput);
            }
            let registered = self.quorum_keys[*officer].ok_or(HsmError::NoSuchUser)?;
            if registered != *key || (forge_first && index == 0) {
                return Err(HsmError::BadSignature);
            }
        }

        if approvers.len() < self.m_values[token.service].unwrap_or(1) as usize {
            return Err(HsmError::QuorumMissing);
        }
        token.approvals = approvers.len();
        Ok(())
    }

    fn change_password(&mut self, session: usize, officer: Officer, key: Option<KeyId>) -> Outcome {
        if self.logged_in(session)? != officer {
            if self.sessions.contains(&Some(officer)) {
                return Err(HsmError::UserBusy);
            }
            self.authorize_user_change(session)?;
        }

        // An officer's 2FA key is also their quorum key, so set or remove both together.
        if self.two_factor_keys[officer].is_some() || key.is_some() {
            self.quorum_keys[officer] = key;
        }
        self.two_factor_keys[officer] = key;
        Ok(())
    }
}

/// Returns a fake public key. It doesn't need to be real PEM, because the HSM never parses it. Each
/// [`Proof`] already says whether its signature is valid.
fn pem(key: KeyId) -> String {
    format!("the key {key}")
}

fn proof(key: KeyId, signed_data: &[u8], verdict: SignatureVerdict) -> Proof {
    Proof {
        key: pem(key),
        digest: Bytes(Sha256::digest(signed_data).to_vec()),
        verdict,
    }
}

struct Harness {
    hsm: Hsm,
    sessions: [SessionHandle; SESSIONS],
    now: LabTime,
}

impl Harness {
    fn new(password: &Secret) -> Self {
        let officer = (UserType::Co, OFFICERS[0], password.clone());
        // The model doesn't track lockouts, so disable them.
        let policy = Policy {
            login_failures_max: u32::MAX,
            ..Policy::default()
        };
        let mut hsm = Hsm::initialized("hsm-udw0tkfg1ab", policy, officer);
        for name in &OFFICERS[1..] {
            hsm = hsm.with_user(UserType::Co, name, password.clone());
        }

        let mut now = LabTime::default();
        let sessions = [1, 2, 3].map(|client| open_encrypted_session(&mut hsm, &mut now, client));
        Self { hsm, sessions, now }
    }

    fn perform(&mut self, session: usize, operation: &Operation) -> Result<Reply, HsmError> {
        self.now = self.now.plus_micros(MICROS_PER_OPERATION);
        self.hsm
            .perform(self.now, self.sessions[session], operation)
    }

    fn sign_challenge(&mut self, session: usize, key: KeyId) -> Proof {
        let Ok(Reply::Challenge(record)) = self.perform(session, &Operation::Challenge) else {
            panic!("the HSM didn't issue a challenge")
        };
        proof(key, &record, SignatureVerdict::Valid)
    }

    fn apply(&mut self, session: usize, step: &Step, password: &Secret) -> Result<Reply, HsmError> {
        match step {
            Step::Login(officer, key) => {
                let proof = key.map(|key| self.sign_challenge(session, key));
                let operation = Operation::Login {
                    user_type: UserType::Co,
                    name: OFFICERS[*officer],
                    password,
                    second_factor: proof.as_ref(),
                };
                self.perform(session, &operation)
            }
            Step::Logout => self.perform(session, &Operation::Logout),
            Step::Reopen => {
                let result = self.perform(session, &Operation::Close(CloseReason::Quit));
                self.sessions[session] = open_encrypted_session(&mut self.hsm, &mut self.now, 9);
                result
            }
            Step::RegisterQuorumKey(officer, key, verdict) => {
                let operation = Operation::RegisterQuorumKey {
                    user_type: UserType::Co,
                    name: OFFICERS[*officer],
                    proof: &proof(*key, b"any text", *verdict),
                };
                self.perform(session, &operation)
            }
            Step::SetMValue(service, value) => {
                let operation = Operation::SetMValue {
                    service: *service,
                    value: *value,
                };
                self.perform(session, &operation)
            }
            Step::GetToken(service) => {
                self.perform(session, &Operation::GetToken { service: *service })
            }
            Step::Approve {
                token_session,
                approvers,
                forge_first,
            } => {
                let records = self
                    .last_token(*token_session)
                    .map_or_else(Vec::new, |token| token.record().to_vec());
                let operation = Operation::ApproveToken {
                    records: &records,
                    approvals: &self.sign_token(&records, approvers, *forge_first),
                };
                self.perform(session, &operation)
            }
            Step::DeleteTokens { all } => {
                let scope = if *all {
                    TokenScope::All
                } else {
                    TokenScope::Own
                };
                self.perform(session, &Operation::DeleteTokens(scope))
            }
            Step::CreateUser(user) => {
                let operation = Operation::CreateUser {
                    user_type: UserType::Cu,
                    name: &format!("user{user}"),
                    password,
                    second_factor: None,
                };
                self.perform(session, &operation)
            }
            Step::DeleteUser(user) => {
                let operation = Operation::DeleteUser {
                    user_type: UserType::Cu,
                    name: &format!("user{user}"),
                };
                self.perform(session, &operation)
            }
            Step::ChangePassword(officer, key) => {
                let proof = key.map(|key| self.sign_challenge(session, key));
                let keys = match &proof {
                    Some(proof) => KeyChange::Register {
                        proof,
                        rotates_quorum: true,
                    },
                    None => KeyChange::EndTwoFactor,
                };
                let operation = Operation::ChangePassword {
                    user_type: UserType::Co,
                    name: OFFICERS[*officer],
                    password,
                    keys,
                };
                self.perform(session, &operation)
            }
        }
    }

    /// Signs a token on behalf of each approver. An approval is valid only if it's signed with the
    /// approver's registered quorum key.
    fn sign_token(
        &self,
        records: &[u8],
        approvers: &[(Officer, KeyId)],
        forge_first: bool,
    ) -> Vec<Approval> {
        let mut approvals = Vec::new();
        for (index, &(officer, key)) in approvers.iter().enumerate() {
            let signed_data: &[u8] = if forge_first && index == 0 {
                b"another file"
            } else {
                records
            };
            let is_registered = self
                .hsm
                .user(UserType::Co, OFFICERS[officer])
                .and_then(|user| user.quorum_key()?.pem())
                .is_some_and(|registered| registered == pem(key));
            let verdict = if is_registered {
                SignatureVerdict::Valid
            } else {
                SignatureVerdict::Invalid
            };
            approvals.push(Approval {
                user_type: UserType::Co,
                name: OFFICERS[officer].to_owned(),
                proof: proof(key, signed_data, verdict),
            });
        }
        approvals
    }

    fn last_token(&self, session: usize) -> Option<&Token> {
        self.hsm
            .tokens()
            .iter()
            .rfind(|token| token.session() == self.sessions[session])
    }

    fn tokens(&self) -> Vec<ModelToken> {
        let to_model = |token: &Token| ModelToken {
            session: self
                .sessions
                .iter()
                .position(|handle| *handle == token.session())
                .expect("invariant 7: a token must not outlive its session"),
            service: service_index(token.service()),
            approvals: token.approvers().len(),
        };
        self.hsm.tokens().iter().map(to_model).collect()
    }

    /// Returns the number of approvals that each service requires, or `None` if its quorum is
    /// disabled. The HSM reports a disabled quorum as an M value of 1.
    fn m_values(&self) -> [Option<u32>; 2] {
        Service::ALL.map(|service| {
            let value = self.hsm.m_value(service);
            (value > 1).then_some(value)
        })
    }
}

fn open_encrypted_session(hsm: &mut Hsm, now: &mut LabTime, client: u32) -> SessionHandle {
    let handle = hsm.open_session(Client(client));
    *now = now.plus_micros(MICROS_PER_OPERATION);
    hsm.perform(*now, handle, &Operation::Encrypt).unwrap();
    handle
}

proptest! {
    #![proptest_config(effort::proptest_config(3_000))]

    #[test]
    fn hsm_matches_quorum_model(steps in prop::collection::vec(step(), 0..60)) {
        let password = &Secret::new(&Salt::from_seed(1), "password1");
        let mut harness = Harness::new(password);
        let mut model = Model::default();

        for (session, step) in steps {
            let before = harness.hsm.clone();
            let outcome = harness.apply(session, &step, password).map(|_| ());
            prop_assert_eq!(outcome, model.apply(session, &step), "{}: {:?}", session, step);
            prop_assert_eq!(&harness.tokens(), &model.tokens, "{:?}", step);
            prop_assert_eq!(harness.m_values(), model.m_values);

            for (officer, name) in OFFICERS.iter().enumerate() {
                let user = harness.hsm.user(UserType::Co, name).unwrap();
                let quorum_key = user.quorum_key().and_then(|key| key.pem()).map(str::to_owned);
                prop_assert_eq!(quorum_key, model.quorum_keys[officer].map(pem));
                let two_factor_key = user.two_factor().and_then(|key| key.pem()).map(str::to_owned);
                prop_assert_eq!(two_factor_key, model.two_factor_keys[officer].map(pem));
                prop_assert!(
                    user.has_quorum_key() || !user.has_two_factor(),
                    "invariant 6: a user with a second factor must have a quorum key"
                );
            }

            if outcome.is_err() {
                prop_assert_eq!(
                    before.tokens(),
                    harness.hsm.tokens(),
                    "a rejected operation must not spend a token"
                );
            }
        }
    }
}

#[test]
fn full_token_table_evicts_only_expired_tokens() {
    let password = &Secret::new(&Salt::from_seed(1), "password1");
    let mut harness = Harness::new(password);
    for step in [Step::Login(0, None), Step::SetMValue(Service::Users, 2)] {
        harness.apply(0, &step, password).unwrap();
    }

    let get_token = Step::GetToken(Service::Users);
    for _ in 0..dojo_cluster::hsm::TOKENS_MAX {
        harness.apply(0, &get_token, password).unwrap();
    }
    assert_eq!(
        harness.apply(0, &get_token, password),
        Err(HsmError::TooManyTokens)
    );

    // Skip ahead to when the first token expires, ten minutes after it was issued.
    harness.now = harness
        .now
        .plus_micros(600 * 1_000_000 - 1_024 * MICROS_PER_OPERATION);
    harness.apply(0, &get_token, password).unwrap();
    let tokens = harness.hsm.tokens();
    assert_eq!(tokens[0].id(), 2);
    assert_eq!(tokens.len(), 1_024);
    assert_eq!(tokens.last().unwrap().id(), 1_025);

    harness.hsm.purge_tokens(harness.now);
    let tokens = harness.hsm.tokens();
    assert!(
        tokens
            .iter()
            .all(|token| token.seconds_left(harness.now) > 0)
    );
    assert_eq!(
        tokens.last().unwrap().id(),
        1_025,
        "the newest token should still be valid"
    );
}

/// The expected offsets come from `docs/reference/cloudhsm-cli.md` §8.2.
#[test]
fn token_record_matches_published_layout() {
    let password = &Secret::new(&Salt::from_seed(1), "password1");
    let mut harness = Harness::new(password);
    for step in [
        Step::Login(0, None),
        Step::SetMValue(Service::Users, 2),
        Step::GetToken(Service::Users),
    ] {
        harness.apply(0, &step, password).unwrap();
    }

    let token = &harness.hsm.tokens()[0];
    let (header, rest) = token.record().split_at(8);
    assert_eq!(
        header,
        [0, 1, 0, 3, 0, 0, 0, 1],
        "format, service, and token number"
    );
    assert_eq!(
        rest[24..56].strip_prefix(b"ada").unwrap(),
        [0; 29],
        "username"
    );
    let issued = u64::from_be_bytes(rest[56..64].try_into().unwrap());
    assert_eq!(token.seconds_left(harness.now), 600);
    assert_eq!(issued, harness.now.unix_micros() / 1_000_000, "issue time");
}

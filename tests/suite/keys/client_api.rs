//! Calls `ClusterClient` directly, the way an application would, without going through a tool.

use dojo_base::{
    bytes::Bytes,
    console::Console,
    crypto::keys::{Algorithm, Curve, Hash, Message, Scheme},
    replay::{Need, RecordedResponse, Replay, Stop},
};
use dojo_cluster::{
    client::{
        ClientError, ClientOptions, ClusterClient, ConnectError, Connections, FoundKey, KeySpec,
        Login, LoginError, Network, SecondFactors,
    },
    hsm::{Class, Client, Flag, HsmError, Key, Source, UserType},
    secret::Secret,
};
use dojo_world::{Preset, World};

use crate::support::{key_tools::HSM_ADDRESSES, run_job, world_builder::WorldBuilder};

const SEED: [u8; 32] = [7; 32];

/// Retries `call` until it completes, running each cryptographic job that it requests.
fn with_jobs<T>(
    mut call: impl FnMut(&mut Replay<RecordedResponse>) -> Result<T, Stop<ClientError>>,
) -> Result<T, ClientError> {
    let mut job_results = Vec::new();
    loop {
        match call(&mut Replay::new(&job_results)) {
            Ok(value) => return Ok(value),
            Err(Stop::Ended(error)) => return Err(error),
            Err(Stop::Waiting(Need::Job(job))) => {
                job_results.push(RecordedResponse::Job(run_job(&job)));
            }
            Err(Stop::Waiting(need)) => panic!("the client requested {need:?}"),
        }
    }
}

fn message(hash: Hash, data: &str) -> Message {
    Message {
        scheme: Scheme::Ecdsa(hash),
        data: Bytes(data.into()),
        is_digest: false,
    }
}

/// An application configured for a cluster of two `hsm2m.medium` HSMs.
struct Application {
    world: World,
    connections: Connections,
    options: ClientOptions,
    console: Console,
}

impl Application {
    fn new() -> Self {
        let world = WorldBuilder::preset(Preset::ActiveCluster).world();
        let connections = Connections::for_cluster(world.cluster.current());
        Self {
            world,
            connections,
            options: ClientOptions::default(),
            console: Console::default(),
        }
    }

    fn connected() -> Self {
        let mut application = Self::new();
        let trust_anchor = application
            .world
            .cluster
            .current()
            .trust_anchor()
            .to_owned();
        application
            .client()
            .connect(trust_anchor.as_bytes(), &[])
            .unwrap();
        application
    }

    fn logged_in() -> Self {
        let mut application = Self::connected();
        application.log_in("alice", "password1").unwrap();
        application
    }

    fn client(&mut self) -> ClusterClient<'_> {
        ClusterClient {
            connections: &mut self.connections,
            network: Network::new(&mut self.world.cluster, &mut self.world.clock, Client(1)),
            options: self.options,
            program: "application",
            single_command: false,
            console: &mut self.console,
        }
    }

    fn log_in(&mut self, name: &str, password: &str) -> Result<(), LoginError> {
        let password = &Secret::new(&self.world.salt, password);
        self.client().log_in(
            &Login {
                user_type: UserType::Cu,
                name,
                password,
                factors: &SecondFactors::new(),
            },
            &mut 0,
        )
    }

    /// Generates a P-384 key pair and returns it as `[public, private]`.
    fn generate_pair(&mut self) -> [FoundKey; 2] {
        let mut client = self.client();
        let order = KeySpec {
            algorithm: Algorithm::Ec(Curve::P384),
            size: 0,
            exponent: 0,
        };
        let material = with_jobs(|replay| client.generate(order, SEED, replay)).unwrap();
        let mut public = Key::new(Class::Public, material.clone(), "public");
        public.flags.set(Flag::Verify, true);
        let mut private = Key::new(Class::Private, material, "private");
        private.flags.set(Flag::Sign, true);
        client
            .store(vec![public, private], Source::Generated)
            .unwrap()
            .try_into()
            .ok()
            .unwrap()
    }

    fn sign(&mut self, key: &FoundKey, message: &Message) -> Result<Bytes, ClientError> {
        let mut client = self.client();
        let prepared = with_jobs(|replay| client.sign(key, message.clone(), SEED, replay))?;
        client.authorize(&prepared, &[])?;
        Ok(Bytes(prepared.output))
    }
}

#[test]
fn wrong_trust_anchor_leaves_no_session_open() {
    let mut application = Application::new();
    assert_eq!(
        application.client().connect(b"not a certificate", &[]),
        Err(ConnectError::WrongTrustAnchor)
    );
    assert_eq!(application.world.cluster.current().clients(), []);
}

#[test]
fn login_error_does_not_reveal_whether_the_user_exists() {
    let mut application = Application::connected();
    let rejected = Err(LoginError::Rejected(HsmError::LoginFailure));
    assert_eq!(application.log_in("alice", "wrong-password"), rejected);
    assert_eq!(application.log_in("nobody", "password1"), rejected);
    assert_eq!(application.log_in("alice", "password1"), Ok(()));
    assert_eq!(
        application.log_in("bob", "password1"),
        Err(LoginError::AlreadyLoggedIn)
    );
}

#[test]
fn new_key_pair_reaches_both_hsms_and_verifies_only_what_it_signed() {
    let mut application = Application::logged_in();
    let [public, private] = application.generate_pair();
    assert_eq!(private.servers(), [0, 1]);

    let signature = application
        .sign(&private, &message(Hash::Sha384, "signed"))
        .unwrap();
    let mut client = application.client();
    let mut verify = |data| {
        with_jobs(|replay| {
            client.verify(
                &public,
                message(Hash::Sha384, data),
                signature.clone(),
                replay,
            )
        })
    };
    assert_eq!(verify("signed"), Ok(()));
    assert_eq!(
        verify("altered"),
        Err(ClientError::Hsm(HsmError::BadSignature))
    );
}

#[test]
fn weak_hash_is_rejected_unless_the_configuration_allows_it() {
    let mut application = Application::logged_in();
    let [_, private] = application.generate_pair();
    let weak = message(Hash::Sha256, "data");
    assert_eq!(
        application.sign(&private, &weak),
        Err(ClientError::WeakHash)
    );

    application.options.allow_weak_hashes = true;
    assert!(application.sign(&private, &weak).is_ok());
}

#[test]
fn token_keys_need_two_hsms_unless_the_availability_check_is_off() {
    let mut application = Application::logged_in();
    let [_, private] = application.generate_pair();
    application
        .world
        .cluster
        .current_mut()
        .remove(HSM_ADDRESSES[1]);

    let private = application.client().key(private.key().handle).unwrap();
    let message = message(Hash::Sha384, "data");
    assert_eq!(
        application.sign(&private, &message),
        Err(ClientError::KeyUnavailable)
    );
    assert_eq!(
        application.client().check_new_key(true),
        Err(ClientError::KeyUnavailable)
    );
    assert_eq!(application.client().check_new_key(false), Ok(()));

    application.options.skip_availability_check = true;
    assert!(application.sign(&private, &message).is_ok());
}

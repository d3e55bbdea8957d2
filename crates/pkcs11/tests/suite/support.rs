//! A host that keeps its cluster in memory, and shortcuts for common calls.

use std::fmt::Debug;

use dojo_base::{
    bytes::from_hex,
    clock::LabTime,
    console::Console,
    crypto::{Job, JobOutput},
};
use dojo_cluster::{
    assets,
    client::Network,
    cloud::{Cluster, Fault, Node},
    cloudhsm_cli::Config as ConfigFile,
    hsm::{Client, Hsm, HsmType, Policy, UserType},
    secret::{Salt, Secret},
    service::Clusters,
};
use dojo_pkcs11::{
    Access, Code, Context, Direction, FIRST_SLOT, Host, Library, ObjectHandle, Output, Result,
    SessionHandle, SessionRequest, Token, UserKind,
    attribute::{Attribute, AttributeType as A, KeyType, ObjectClass, Value},
    config::Config,
    log::Entry,
    mechanism::{Mechanism, MechanismType as M},
};

pub(crate) const ADDRESSES: [&str; 3] = ["10.0.1.10", "10.0.2.10", "10.0.3.10"];
pub(crate) const P256: &[u8] = b"\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07";
pub(crate) const ROOMY: Option<usize> = Some(1 << 20);

/// The key in the examples in NIST SP 800-38A and RFC 4493.
pub(crate) const NIST_KEY: &str = "2b7e151628aed2a6abf7158809cf4f3c";

/// A time after the 2024 restrictions on FIPS mode took effect.
const NOW: LabTime = LabTime::from_unix_seconds(1_790_000_000);

pub(crate) struct MemoryHost {
    pub clusters: Clusters,
    token: Token,
    pub log: Vec<Entry>,
    pub clock: LabTime,
    salt: Salt,
    draws: u64,
}

impl Host for MemoryHost {
    fn with_token<T: Send>(
        &mut self,
        action: impl FnOnce(&mut Token) -> Result<T> + Send,
    ) -> Result<T> {
        action(&mut self.token)
    }

    /// Also checks the promise that lets a host skip saving after a read.
    fn with_cluster<T: Send>(
        &mut self,
        access: Access,
        action: impl FnOnce(&mut Token, Context) -> Result<T> + Send,
    ) -> Result<T> {
        let is_unsaved = access == Access::Read && self.token.is_steady(&self.clusters);
        let before = self.clusters.clone();
        let mut synchronized = before.clone();
        synchronized.current_mut().synchronize_keys(self.clock);
        let context = Context {
            network: Network::new(&mut self.clusters, &mut self.clock, Client(1)),
            salt: &self.salt,
            console: &mut Console::default(),
        };
        let result = action(&mut self.token, context);
        assert!(
            !is_unsaved || [before, synchronized].contains(&self.clusters),
            "a read changed the cluster"
        );
        result
    }

    fn compute(&mut self, job: Job) -> Result<JobOutput> {
        Ok(dojo_jobs::run_to_end(job))
    }

    fn fill_random(&mut self, buffer: &mut [u8]) -> Result<()> {
        for part in buffer.chunks_mut(32) {
            self.draws += 1;
            part.copy_from_slice(&self.salt.random_bytes(&self.draws.to_string())[..part.len()]);
        }
        Ok(())
    }

    fn log(&mut self, entries: &[Entry]) {
        self.log.extend_from_slice(entries);
    }
}

/// An application with one read/write session.
pub(crate) struct App {
    pub library: Library<MemoryHost>,
    pub session: SessionHandle,
}

/// Returns a library that isn't initialized yet, on a cluster with the crypto users alice and bob.
pub(crate) fn library(hsm_type: HsmType, hsm_count: usize) -> Library<MemoryHost> {
    let salt = Salt::from_seed(1);
    let password = || Secret::new(&salt, "password1");
    let node = |(index, address): (usize, &&str)| {
        let hsm = Hsm::initialized(
            format!("hsm-{index}"),
            Policy::default(),
            (UserType::Co, "admin", password()),
        )
        .with_type(hsm_type)
        .with_node_id(index as u32)
        .with_user(UserType::Cu, "alice", password())
        .with_user(UserType::Cu, "bob", password());
        Node::new(*address, "us-west-2a", hsm)
    };
    let nodes = ADDRESSES[..hsm_count]
        .iter()
        .enumerate()
        .map(node)
        .collect();
    Library(MemoryHost {
        clusters: Cluster::new("cluster-1", nodes).into(),
        token: Token::default(),
        clock: NOW,
        salt,
        draws: 0,
        log: Vec::new(),
    })
}

/// Initializes `library` with a configuration that lists the first HSM and turns on `options`.
pub(crate) fn initialize(library: &mut Library<MemoryHost>, options: &[&str]) -> Result<()> {
    let options: Vec<_> = options
        .iter()
        .map(|name| format!("\"{name}\": true"))
        .collect();
    let text = ConfigFile::new("ca.crt", "log", &ADDRESSES[..1])
        .to_json()
        .replace(
            "\"servers\"",
            &format!("\"options\": {{ {} }}, \"servers\"", options.join(", ")),
        );
    let anchor = assets::installed(assets::CUSTOMER_CA).map(|text| text.as_bytes().to_vec());
    library.initialize(&Config::parse("test.cfg", &text)?, |_| anchor.clone())
}

impl App {
    pub(crate) fn logged_out(hsm_type: HsmType, hsm_count: usize, options: &[&str]) -> Self {
        let mut library = library(hsm_type, hsm_count);
        initialize(&mut library, options).unwrap();
        let session = library
            .open_session(FIRST_SLOT, SessionRequest::READ_WRITE)
            .unwrap();
        Self { library, session }
    }

    /// Starts an application that's logged in as alice.
    pub(crate) fn with(hsm_type: HsmType, hsm_count: usize, options: &[&str]) -> Self {
        let mut app = Self::logged_out(hsm_type, hsm_count, options);
        app.login("alice:password1").unwrap();
        app
    }

    pub(crate) fn fips() -> Self {
        Self::with(HsmType::Hsm2m, 2, &[])
    }

    pub(crate) fn non_fips() -> Self {
        Self::with(HsmType::Hsm2mNonFips, 2, &[])
    }

    pub(crate) fn login(&mut self, pin: &str) -> Result<()> {
        self.library
            .login(self.session, UserKind::User, pin.as_bytes())
    }

    pub(crate) fn cluster(&mut self) -> &mut Cluster {
        self.library.0.clusters.current_mut()
    }

    pub(crate) fn set_fault(&mut self, hsm: usize, spec: &str) {
        assert!(
            self.cluster()
                .set_fault(ADDRESSES[hsm], Fault::parse(spec).unwrap())
        );
    }

    pub(crate) fn generate_aes(&mut self, extra: &[Attribute]) -> Result<ObjectHandle> {
        let template = [&[Attribute::new(A::VALUE_LEN, 32)], extra].concat();
        self.library
            .generate_key(self.session, &M::AES_KEY_GEN.into(), &template)
    }

    /// Imports a session key that allows `usages`.
    pub(crate) fn import(&mut self, key_type: KeyType, value: &[u8], usages: &[A]) -> ObjectHandle {
        let template = [
            secret_key(key_type),
            allow(usages),
            vec![Attribute::new(A::VALUE, value)],
        ];
        self.library
            .create_object(self.session, &template.concat())
            .unwrap()
    }

    /// Generates an EC key pair that can sign, verify, and derive. `extra` applies to both halves.
    pub(crate) fn generate_ec(
        &mut self,
        curve: &[u8],
        extra: &[Attribute],
    ) -> Result<[ObjectHandle; 2]> {
        let public = [
            &allow(&[A::VERIFY, A::DERIVE]),
            extra,
            &[Attribute::new(A::EC_PARAMS, curve)],
        ]
        .concat();
        let private = [&allow(&[A::SIGN, A::DERIVE]), extra].concat();
        self.library
            .generate_key_pair(self.session, &M::EC_KEY_PAIR_GEN.into(), &public, &private)
    }

    /// Generates an RSA key pair that can do everything.
    pub(crate) fn generate_rsa(&mut self, bits: usize) -> Result<[ObjectHandle; 2]> {
        let size = vec![
            Attribute::new(A::MODULUS_BITS, bits),
            Attribute::new(A::PUBLIC_EXPONENT, &[1, 0, 1][..]),
        ];
        let public = [allow(&[A::VERIFY, A::ENCRYPT, A::WRAP]), size].concat();
        let private = allow(&[A::SIGN, A::DECRYPT, A::UNWRAP]);
        self.library.generate_key_pair(
            self.session,
            &M::RSA_PKCS_KEY_PAIR_GEN.into(),
            &public,
            &private,
        )
    }

    pub(crate) fn find(&mut self, template: &[Attribute]) -> Vec<ObjectHandle> {
        self.library
            .find_objects_init(self.session, template)
            .unwrap();
        let found = self.library.find_objects(self.session, usize::MAX).unwrap();
        self.library.find_objects_final(self.session).unwrap();
        found
    }

    pub(crate) fn get(&mut self, object: ObjectHandle, attribute: A) -> Result<Value> {
        self.library
            .attribute_values(self.session, object, &[attribute])?
            .remove(0)
    }

    pub(crate) fn get_bytes(&mut self, object: ObjectHandle, attribute: A) -> Vec<u8> {
        match self.get(object, attribute) {
            Ok(Value::Bytes(bytes)) => bytes,
            other => panic!("{attribute} is {other:?}"),
        }
    }

    pub(crate) fn sign(
        &mut self,
        mechanism: &Mechanism,
        key: ObjectHandle,
        message: &[u8],
    ) -> Result<Vec<u8>> {
        self.library.sign_init(self.session, mechanism, key)?;
        let length = self.library.sign(self.session, message, None)?;
        let signature = data(self.library.sign(self.session, message, ROOMY)?);
        assert_eq!(length, Output::Length(signature.len()));
        Ok(signature)
    }

    pub(crate) fn verify(
        &mut self,
        mechanism: &Mechanism,
        key: ObjectHandle,
        message: &[u8],
        signature: &[u8],
    ) -> Result<()> {
        self.library.verify_init(self.session, mechanism, key)?;
        self.library.verify(self.session, message, signature)
    }

    pub(crate) fn cipher(
        &mut self,
        direction: Direction,
        mechanism: &Mechanism,
        key: ObjectHandle,
        input: &[u8],
    ) -> Result<Vec<u8>> {
        self.library
            .cipher_init(self.session, direction, mechanism, key)?;
        let Output::Length(length) = self.library.cipher(self.session, direction, input, None)?
        else {
            panic!("a length query shouldn't produce data");
        };
        self.library
            .cipher(self.session, direction, input, Some(length))
            .map(data)
    }

    pub(crate) fn wrap(
        &mut self,
        mechanism: &Mechanism,
        wrapping_key: ObjectHandle,
        key: ObjectHandle,
    ) -> Result<Vec<u8>> {
        let (length, _) =
            self.library
                .wrap_key(self.session, mechanism, wrapping_key, key, None)?;
        let wrapped = data(
            self.library
                .wrap_key(self.session, mechanism, wrapping_key, key, ROOMY)?
                .0,
        );
        assert_eq!(length, Output::Length(wrapped.len()));
        Ok(wrapped)
    }

    /// Returns a key's value from the HSM that has it, which no application could do.
    pub(crate) fn newest_secret(&mut self) -> Vec<u8> {
        let keys = self
            .cluster()
            .nodes()
            .iter()
            .flat_map(|node| node.hsm().keys());
        keys.max_by_key(|key| key.handle)
            .unwrap()
            .material
            .secret
            .0
            .clone()
    }
}

pub(crate) fn allow(usages: &[A]) -> Vec<Attribute> {
    usages
        .iter()
        .map(|usage| Attribute::new(*usage, true))
        .collect()
}

pub(crate) fn secret_key(key_type: KeyType) -> Vec<Attribute> {
    vec![
        Attribute::new(A::CLASS, ObjectClass::SECRET_KEY),
        Attribute::new(A::KEY_TYPE, key_type),
    ]
}

pub(crate) fn hex(digits: &str) -> Vec<u8> {
    from_hex(digits).unwrap()
}

#[track_caller]
pub(crate) fn data(output: Output) -> Vec<u8> {
    match output {
        Output::Data(data) => data,
        Output::Length(length) => panic!("the output needs {length} bytes"),
    }
}

/// Asserts that a call failed with `code`, and that its explanation mentions `advice`.
#[track_caller]
pub(crate) fn assert_fails<T: Debug>(result: Result<T>, code: Code, advice: &str) {
    let error = result.expect_err("the call should fail");
    assert_eq!(error.code, code, "{}", error.explanation);
    assert!(error.explanation.contains(advice), "{}", error.explanation);
}

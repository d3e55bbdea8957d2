//! The PKCS #11 functions, grouped by purpose, and the steps that they share.

mod availability;
mod block_stream;
mod cipher;
mod create;
mod derive;
mod digest;
mod envelope;
mod info;
mod initialize;
mod objects;
mod sessions;
mod signature;
mod wrap;

use std::mem;

use availability::{RESTART_WOULD_FAIL, without_check};
pub(crate) use cipher::CipherOperation;
pub use cipher::Direction;
use dojo_base::{
    bytes::Bytes,
    crypto::{
        Job,
        keys::{KeyMaterial, Task, TaskOutput},
    },
    replay::{Need, RecordedResponse, Replay},
};
use dojo_cluster::{
    client::{ClusterClient, FoundKey},
    hsm::{Flag, Key},
};
pub use envelope::GeneratedIv;
pub use info::{LIBRARY_INFO, LibraryInfo, SlotInfo, TokenInfo};
pub use initialize::StartError;
pub use sessions::{SessionInfo, SessionRequest, UserKind};
pub(crate) use signature::SignatureOperation;

use crate::{
    Access, Code, Error, Host, ObjectHandle, Result, SessionHandle, attribute::AttributeType,
    config::Options, log::Entry, object::Handles, token::Session,
};

/// The limit for mechanisms that have no documented one, which keeps a request's size reasonable.
const UNDOCUMENTED_DATA_MAX: usize = 64 << 20;

const MIXED_CALLS: &str = "A single-part call such as C_Sign followed an update call. PKCS #11 \
    forbids this, and CloudHSM can report success with a wrong result. End a multipart operation \
    with its final call, such as C_SignFinal.";

/// The PKCS #11 functions, running on a [`Host`]. Each method documents which function it is.
///
/// Every method fails with the [`Code`] that the function would return, so the errors aren't listed
/// individually.
pub struct Library<H>(pub H);

/// The size of the application's output buffer, or `None` if it's only asking how large a buffer it
/// needs.
pub type Capacity = Option<usize>;

/// The result of a function that fills a buffer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// The buffer is missing or too small, and this many bytes would be enough. The operation is
    /// still in progress, so the application can repeat the call.
    Length(usize),
    /// The output, which fits in the buffer.
    Data(Vec<u8>),
}

fn fits(length: usize, capacity: Capacity) -> bool {
    capacity.is_some_and(|capacity| length <= capacity)
}

/// An operation that takes several calls. A session can have one of each in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Started by `C_DigestInit`.
    Digest,
    /// Started by `C_SignInit`.
    Sign,
    /// Started by `C_VerifyInit`.
    Verify,
    /// Started by `C_EncryptInit`.
    Encrypt,
    /// Started by `C_DecryptInit`.
    Decrypt,
}

/// Locates an [`Operation`]'s state in a session.
struct OperationKind<O> {
    /// The function that starts the operation, for error messages.
    init: &'static str,
    field: fn(&mut Session) -> &mut Option<O>,
}

/// Whether a call ends the operation if it succeeds. A call that fails always ends it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Update,
    Last,
    /// A single-part call such as `C_Sign`, which must not follow an update.
    Only,
}

impl Step {
    /// Treats a call with data as single-part (`C_Sign`), and one without as final (`C_SignFinal`).
    fn ending_with(data: &[u8]) -> Self {
        if data.is_empty() {
            Self::Last
        } else {
            Self::Only
        }
    }
}

/// A logged-in user's view of the cluster, for the duration of one request.
struct Request<'a> {
    client: ClusterClient<'a>,
    handles: &'a mut Handles,
    session: SessionHandle,
    slot: usize,
    options: Options,
    turn: &'a mut usize,
    /// Whether a key was accepted only because its handle passed the availability check earlier.
    relies_on_earlier_check: bool,
}

impl Request<'_> {
    fn key(&self, handle: ObjectHandle) -> Result<FoundKey> {
        self.handles
            .key(self.slot, handle, &self.client, Code::KEY_HANDLE_INVALID)
    }

    /// Looks up a key and checks that it's available and allows `usage`.
    fn usable_key(&mut self, handle: ObjectHandle, usage: Flag) -> Result<FoundKey> {
        let found = self.available_key(handle)?;
        if !found.key().has(usage) {
            return Err(Code::KEY_FUNCTION_NOT_PERMITTED.because(format!(
                "The key's {} attribute is false, which is the default for most keys in CloudHSM. \
                 Set it when you create the key, or change it with 'key set-attribute' in \
                 CloudHSM CLI.",
                AttributeType::from(usage)
            )));
        }
        Ok(found)
    }

    fn synchronize_keys(&mut self) {
        let network = &mut self.client.network;
        network.synchronize_keys();
    }

    /// Looks up the key for an `Init` function, checking it unless the configuration says not to.
    fn key_at_init(&mut self, handle: ObjectHandle, usage: Flag) -> Result<FoundKey> {
        if self.options.validates_at_init {
            self.usable_key(handle, usage)
        } else {
            self.key(handle)
        }
    }

    /// Has an HSM authorize one use of a key, and returns the material to compute the result with.
    fn use_key(&mut self, handle: ObjectHandle, usage: Flag) -> Result<KeyMaterial> {
        let found = self.usable_key(handle, usage)?;
        let turn = *self.turn;
        *self.turn = turn.wrapping_add(1);
        without_check(&mut self.client, |client| {
            client.use_key(&found, usage, turn)
        })?;
        Ok(KeyMaterial::clone(&found.key().material))
    }

    /// Returns `true` unless the cluster is in FIPS mode and the 2024 restrictions apply (§7.3).
    fn allows_deprecated(&self) -> bool {
        let ClusterClient {
            connections,
            network,
            ..
        } = &self.client;
        connections
            .connected()
            .into_iter()
            .filter_map(|index| connections.hsm(index, network.cluster()))
            .all(|hsm| hsm.allows_deprecated(*network.clock))
    }

    /// Assigns a handle to a key that this request created. Storing it included the
    /// availability check.
    fn register(&mut self, key: &Key) -> ObjectHandle {
        let owner = (!key.is_token()).then_some(self.session);
        let handle = self.handles.assign(self.slot, key.into(), owner);
        self.handles.mark_available(handle);
        handle
    }
}

impl<H: Host> Library<H> {
    /// Runs `action` on behalf of the user who's logged in on the session's slot.
    fn request<T: Send>(
        &mut self,
        access: Access,
        session: SessionHandle,
        action: impl FnOnce(&mut Request) -> Result<T> + Send,
    ) -> Result<T> {
        let (result, should_warn) = self.0.with_cluster(access, |token, mut context| {
            let index = token.logged_in_slot(session)?;
            let slot = &mut token.slots[index];
            let options = slot.options;
            let mut request = Request {
                options,
                turn: &mut token.turn,
                client: slot.client(context.reborrow())?,
                handles: &mut token.handles,
                session,
                slot: index,
                relies_on_earlier_check: false,
            };
            if access == Access::Write {
                // An earlier read may have done this in a copy of the cluster that wasn't saved.
                request.synchronize_keys();
            }
            let result = action(&mut request);
            let should_warn = request.relies_on_earlier_check
                && !mem::replace(&mut slot.has_warned_about_restart, true);
            Ok((result, should_warn))
        })?;
        if should_warn {
            self.0.log(&[Entry::warning(RESTART_WOULD_FAIL)]);
        }
        result
    }

    /// Ends an operation that's in progress, as PKCS #11 requires when a call has bad arguments.
    pub fn cancel(&mut self, session: SessionHandle, operation: Operation) -> Result<()> {
        self.0.with_token(|token| {
            let session = token.session(session)?;
            match operation {
                Operation::Digest => session.digest = None,
                Operation::Sign => session.sign = None,
                Operation::Verify => session.verify = None,
                Operation::Encrypt => session.encrypt = None,
                Operation::Decrypt => session.decrypt = None,
            }
            Ok(())
        })
    }

    /// Starts an operation with the state that `create` returns.
    fn begin<O: Send, T>(
        &mut self,
        session: SessionHandle,
        kind: &OperationKind<O>,
        create: impl FnOnce(&mut Self) -> Result<(O, T)>,
    ) -> Result<T> {
        self.0
            .with_token(|token| match (kind.field)(token.session(session)?) {
                None => Ok(()),
                Some(_) => Err(Code::OPERATION_ACTIVE.because(format!(
                    "The session hasn't finished the operation from its last {} call. Finish it \
                 first, and give each thread its own session.",
                    kind.init
                ))),
            })?;
        let (operation, result) = create(self)?;
        self.0.with_token(|token| {
            let session = token.session(session)?;
            session.multipart.remove(kind.init);
            *(kind.field)(session) = Some(operation);
            Ok(())
        })?;
        Ok(result)
    }

    /// Runs one step of the operation in progress. The operation is taken out of the session in
    /// the meantime, so that other threads can use the token.
    fn advance<O: Send>(
        &mut self,
        session: SessionHandle,
        kind: &OperationKind<O>,
        step: Step,
        action: impl FnOnce(&mut Self, &mut O) -> Result<Output>,
    ) -> Result<Output> {
        let (mut operation, is_multipart) = self.0.with_token(|token| {
            let session = token.session(session)?;
            let operation = (kind.field)(session)
                .take()
                .ok_or_else(|| not_started(kind.init))?;
            if step == Step::Update {
                session.multipart.insert(kind.init);
            }
            Ok((operation, session.multipart.contains(kind.init)))
        })?;
        if step == Step::Only && is_multipart {
            self.0.log(&[Entry::warning(MIXED_CALLS)]);
        }
        let output = action(self, &mut operation)?;
        if step == Step::Update || matches!(output, Output::Length(_)) {
            self.put_back(session, kind, operation)?;
        }
        Ok(output)
    }

    fn put_back<O: Send>(
        &mut self,
        session: SessionHandle,
        kind: &OperationKind<O>,
        operation: O,
    ) -> Result<()> {
        self.0.with_token(|token| {
            *(kind.field)(token.session(session)?) = Some(operation);
            Ok(())
        })
    }

    fn seed(&mut self) -> Result<[u8; 32]> {
        let mut seed = [0; 32];
        self.0.fill_random(&mut seed)?;
        Ok(seed)
    }

    fn seed_bytes(&mut self) -> Result<Bytes> {
        Ok(Bytes(self.seed()?.to_vec()))
    }

    fn run(&mut self, task: Task) -> Result<TaskOutput> {
        Ok((&self.0.compute(Job::Key(Box::new(task)))?).into())
    }

    /// Runs a task that produces bytes. Returns `None` if it rejects its input.
    fn compute_bytes(&mut self, task: Task) -> Result<Option<Vec<u8>>> {
        Ok(match self.run(task)? {
            TaskOutput::Data(Bytes(bytes)) => Some(bytes),
            _ => None,
        })
    }

    /// Runs a task that produces a key. Returns `None` if it rejects its input.
    fn compute_key(&mut self, task: Task) -> Result<Option<KeyMaterial>> {
        Ok(match self.run(task)? {
            TaskOutput::Key(material) => Some(material),
            _ => None,
        })
    }

    /// Runs a [replayable](dojo_base::replay) function that needs nothing but jobs.
    fn replay<T>(
        &mut self,
        function: impl Fn(&mut Replay<RecordedResponse>) -> Result<T, Need>,
    ) -> Result<T> {
        let mut responses = Vec::new();
        loop {
            match function(&mut Replay::new(&responses)) {
                Ok(result) => return Ok(result),
                Err(Need::Job(job)) => responses.push(RecordedResponse::Job(self.0.compute(job)?)),
                Err(need) => {
                    unreachable!("the token can only run jobs, but {need:?} was requested")
                }
            }
        }
    }

    /// `C_GenerateRandom`
    pub fn generate_random(&mut self, session: SessionHandle, buffer: &mut [u8]) -> Result<()> {
        self.request(Access::Read, session, |request| {
            Ok(request.client.read("").map(drop)?)
        })?;
        self.0.fill_random(buffer)
    }
}

fn not_started(init: &str) -> Error {
    Code::OPERATION_NOT_INITIALIZED.because(format!(
        "The session has no such operation in progress. Call {init} first. An operation ends when \
         it finishes or fails, so each one needs its own call."
    ))
}

fn check_data_len(length: usize, limit: usize, code: Code) -> Result<()> {
    if length <= limit {
        return Ok(());
    }
    Err(code.because(format!(
        "The data is {length} bytes long, but CloudHSM accepts at most {limit} with this mechanism \
         and key. Process a digest or a data key with the HSM instead of the data itself."
    )))
}

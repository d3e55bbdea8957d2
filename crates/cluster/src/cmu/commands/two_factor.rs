//! The `-2fa` option of `loginHSM`, `createUser`, and `changePswd`
//! (`docs/reference/cmu.md` §9.7.1, 9.10.1 and 9.11; `docs/reference/hsm-model.md` §8).
//!
//! CMU requests a challenge from each server and writes the challenges' digests to a file. The user
//! signs the digests and adds the signatures to the file. Each server then verifies the signature
//! for its own challenge.

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    diagnosis::{self, Expected},
    saved,
};
use serde::Deserialize;
use sha2::{Digest, Sha256};

use super::{read_file, write_file};
use crate::{
    cmu::{
        Cmu, Context,
        task::{Bytes, Collected, Item, Next, Recorded, Stop, Target, Task, TaskInput},
        wording,
    },
    hsm::{Operation, Proof, Reply},
};

/// The `-2fa` authentication data file, after the user has added signatures. Missing fields are
/// treated as empty.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Authdata {
    public_key: String,
    data: Vec<Entry>,
}

/// One server's digest and signature, both in Base64.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Entry {
    digest: String,
    signature: String,
}

impl Authdata {
    /// Parses the last file that `task` received. A malformed file is treated as having no
    /// signatures, so every server rejects it.
    fn from_task(task: &Task) -> Self {
        let file = task.files().pop();
        file.and_then(|file| saved::try_read(&String::from_utf8_lossy(file)))
            .unwrap_or_default()
    }
}

/// Writes each server's challenge digest to the `-2fa` file, then prompts for the signed file and
/// reads it. This stage runs before the command's per-server work and does nothing without `-2fa`.
pub(crate) fn collect_signatures(
    cmu: &mut Cmu,
    task: &mut Task,
    context: &mut Context,
) -> Result<Next, Stop> {
    let Some(path) = task.request.authdata_path().map(str::to_owned) else {
        return Ok(Next::Done);
    };

    // This function reruns each time a file or line arrives, so request the challenges only the
    // first time. On later runs, the file is already written and `text` is ignored.
    let mut text = String::new();
    if task.replay().is_caught_up() {
        text = request_challenges(cmu, task, context);
        // Record a dummy input so that `is_caught_up` returns `false` on later runs.
        task.inputs
            .push(TaskInput::Other(Recorded::Cached(Bytes(Vec::new()))));
    }

    let mut replay = task.replay();
    write_file(&mut replay, &path, text.into_bytes())?;
    if replay.is_caught_up() {
        context.console.print(&wording::authentication_data(&path));
    }

    let answer = replay.line(wording::ENTER_FILENAME)?.trim();
    let signed_path = if answer.is_empty() { &path } else { answer };
    let signed = read_file(&mut replay, signed_path)?;
    context.console.print("\n");

    // If the file isn't valid JSON, the servers report only a bad signature, so explain the real
    // cause.
    context
        .console
        .explain(diagnosis::explain(signed_path, signed, Expected::Json));
    Ok(Next::Done)
}

/// Requests a challenge from every target server and returns the contents of the file to sign. An
/// unresponsive server is left out of the file and fails later, when the command runs on it.
fn request_challenges(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> String {
    let mut data = Vec::new();
    for server in cmu.targets() {
        let mut target = cmu.target(server);
        if let Ok(Reply::Challenge(record)) = target.perform(&Operation::Challenge, context) {
            let digest = Sha256::digest(record);
            data.push((
                target.server().hsm_id(context.network.cluster()).to_owned(),
                BASE64_STANDARD.encode(digest),
            ));
            task.collected.push(Collected {
                server,
                item: Item::Bytes(Bytes(digest.to_vec())),
            });
        }
    }
    wording::authentication_file(&data)
}

/// Verifies the signature on `target`'s challenge. Uses `key` if it's given, and otherwise the
/// public key in the authentication data file.
pub(super) fn proof(target: &Target, task: &Task, key: Option<&str>) -> Result<Proof, Stop> {
    let file = Authdata::from_task(task);
    let key = key.unwrap_or(&file.public_key);
    let digest = task
        .collected
        .iter()
        .find_map(|collected| match &collected.item {
            Item::Bytes(Bytes(digest)) if collected.server == target.index => Some(digest.clone()),
            _ => None,
        })
        .unwrap_or_default();

    let encoded_digest = BASE64_STANDARD.encode(&digest);
    let entry = file
        .data
        .iter()
        .find(|entry| entry.digest == encoded_digest);
    let signature = Proof::decode_base64(entry.map_or("", |entry| &entry.signature));

    let output = task
        .replay()
        .job(Proof::job(key, digest.clone(), signature))?;
    Ok(Proof::new(key, digest, output))
}

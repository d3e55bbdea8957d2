//! The option `-2fa` of `loginHSM`, `createUser` and `changePswd` (`docs/reference/cmu.md` 9.7.1, 9.10.1 and 9.11;
//! `docs/reference/hsm-model.md` 8).
//!
//! The utility asks each server for a challenge and writes their digests to a file. The operator signs them there. Each
//! server then checks its own signature.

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
        task::{Bytes, Collected, Given, Item, Next, Remembered, Stop, Target, Task},
        wording,
    },
    hsm::{Operation, Proof, Reply},
};

/// The file in which the operator signs. What is missing there counts as empty.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Authdata {
    public_key: String,
    data: Vec<Entry>,
}

/// The part of one server.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Entry {
    digest: String,
    signature: String,
}

impl Authdata {
    /// Reads the file that the operator has given. One that is damaged has no signature, so each server refuses it.
    fn of(task: &Task) -> Self {
        let file = task.files().pop();
        file.and_then(|file| saved::read(&String::from_utf8_lossy(file)).ok())
            .unwrap_or_default()
    }
}

/// Writes the file with the digests, and asks for the one with the signatures. It runs before the first server.
pub fn exchange_file(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    let Some(path) = task.request.authdata().map(str::to_owned) else {
        return Ok(Next::Done);
    };
    let mut text = String::new();
    // The servers are asked once. In a later call the file is written already.
    if task.replay().is_caught_up() {
        text = challenge(cmu, task, context);
        task.answers
            .push(Given::Other(Remembered::Kept(Bytes(Vec::new()))));
    }
    let mut replay = task.replay();
    write_file(&mut replay, &path, text.into_bytes())?;
    if replay.is_caught_up() {
        context.console.print(&wording::authentication_data(&path));
    }
    let answer = replay.line(wording::ENTER_FILENAME)?;
    let signed_path = chosen(answer, &path);
    let signed = read_file(&mut replay, signed_path)?;
    context.console.print("\n");
    // Every server rejects a file that can't be parsed, and their error only mentions the signature.
    context
        .console
        .explain(diagnosis::explain(signed_path, signed, Expected::Json));
    Ok(Next::Done)
}

/// Returns the path that was answered. An empty answer means the first one.
fn chosen<'a>(line: &'a str, path: &'a str) -> &'a str {
    if line.trim().is_empty() {
        path
    } else {
        line.trim()
    }
}

/// Asks every server for a challenge, and returns the text of the file. A server that does not answer is left out, and
/// fails when its turn comes.
fn challenge(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> String {
    let mut data = Vec::new();
    for server in cmu.targets() {
        let mut target = cmu.target(server);
        if let Ok(Reply::Challenge(record)) = target.perform(&Operation::Challenge, context) {
            let digest = Sha256::digest(record);
            data.push((
                target.server().hsm_id(context.network.cluster).to_owned(),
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

/// Returns the signature for one server, compared with a public key: that of the file, unless one is given.
pub fn proof(target: &Target, task: &Task, key: Option<&str>) -> Result<Proof, Stop> {
    let file = Authdata::of(task);
    let key = key.unwrap_or(&file.public_key);
    let digest = task
        .collected
        .iter()
        .find_map(|collected| match &collected.item {
            Item::Bytes(Bytes(digest)) if collected.server == target.index => Some(digest.clone()),
            _ => None,
        });
    let digest = digest.unwrap_or_default();
    let own = BASE64_STANDARD.encode(&digest);
    let entry = file.data.iter().find(|entry| entry.digest == own);
    let signature = Proof::decoded(entry.map_or("", |entry| &entry.signature));
    let answer = task
        .replay()
        .job(Proof::job(key, digest.clone(), signature))?;
    Ok(Proof::new(key, digest, answer))
}

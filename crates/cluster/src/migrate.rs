//! Converts what earlier releases saved: CMU's states, key stores that lack some fields, and
//! recorded passwords.

use std::collections::BTreeMap;

use dojo_base::{clock::LabTime, passwords::PasswordMemory};
use serde::Deserialize;

use crate::{
    client::Connections,
    cloud::Cluster,
    cmu::{
        ENABLE_E2E, GET_CERT, Request, State,
        task::{Bytes, Collected, Item, Recorded, Stage, Task, TaskInput, WaitsFor},
    },
    hsm::{CertificateKind, User},
    secret::{Salt, Secret},
    service::{
        KeyStore,
        kms::{keys::KmsKey, lineage},
    },
};

/// The maximum number of keys to rebuild from an older save, which recorded only a key count. No
/// HSM holds this many, so the limit matters only if the count is corrupt.
const RESTORED_KEYS_MAX: u32 = 20_000;

/// Returns the stand-in for a password that's made of `parts`, in a recording from version 0.2.0,
/// which used the parts themselves as the key.
pub(crate) fn joined_password(memory: &PasswordMemory, parts: &str) -> Option<String> {
    memory.joined(parts)
}

/// The variants of CMU's [`State`], and after `Running`, the ones that earlier releases saved in its
/// place. They had a separate state for each prompt and file.
#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum SavedCmuState {
    New,
    Configuring {
        path: String,
    },
    Connecting {
        next: usize,
        due: LabTime,
    },
    /// Waiting for the trust anchor file for the server at index `next`. `starting` is `true`
    /// during startup. Earlier releases also used this state for `enable_e2e`, with `starting` set
    /// to `false`.
    Encrypting {
        next: usize,
        #[serde(default = "default_starting")]
        starting: bool,
        #[serde(default)]
        failed: bool,
    },
    Ready,
    Running {
        task: Task,
        waits_for: WaitsFor,
    },
    /// Waiting for a password that isn't echoed.
    Hidden {
        request: Request,
        entries: Vec<Secret>,
    },
    /// Waiting for a y/n answer after CMU's CAUTION box.
    Confirm {
        request: Request,
    },
    /// Waiting at the retry prompt after `server` failed.
    Retry {
        request: Request,
        server: usize,
        #[serde(default)]
        removed: Vec<Removed>,
    },
    /// Waiting until `due` for a slow server to respond.
    Working {
        request: Request,
        server: usize,
        removed: Vec<Removed>,
        due: LabTime,
        #[serde(default)]
        progress: Progress,
    },
    /// Waiting for `getCert` to write its file.
    Saving {
        path: String,
        text: Bytes,
        kind: u32,
    },
}

/// A user that `deleteUser` removed from `server`, kept for `rollBack`.
#[derive(Deserialize)]
pub(crate) struct Removed {
    server: usize,
    user: User,
}

#[derive(Default, Deserialize)]
pub(crate) struct Progress {
    failed: bool,
}

fn default_starting() -> bool {
    true
}

impl SavedCmuState {
    /// Converts this saved state to the current [`State`] format. The caller must validate the
    /// result.
    pub(crate) fn into_state(
        self,
        connections: &Connections,
        server_mode: Option<usize>,
    ) -> Result<State, &'static str> {
        let running = |task, waits_for| State::Running { task, waits_for };
        Ok(match self {
            Self::New => State::New,
            Self::Configuring { path } => State::Configuring { path },
            Self::Connecting { next, due } => State::Connecting { next, due },
            Self::Encrypting {
                next,
                starting: true,
                ..
            } => State::Encrypting { next },
            Self::Encrypting {
                next,
                starting: false,
                failed,
            } => {
                let server = connections.servers().get(next).ok_or("unknown server")?;
                let path = server.owner_cert_path.clone();
                let task = Task {
                    failed,
                    ..task_on_server(Request::bare(&ENABLE_E2E), next)
                };
                running(task, WaitsFor::Read { path })
            }
            Self::Ready => State::Ready,
            Self::Running { task, waits_for } => running(task, waits_for),
            Self::Hidden { request, entries } => at_password_prompt(request, entries)?,
            Self::Confirm { request } => {
                let task = Task {
                    stage: Stage::Prepare,
                    ..Task::new(request)
                };
                running(task, WaitsFor::Confirm)
            }
            Self::Retry {
                request,
                server,
                removed,
            } => {
                let task = Task {
                    collected: collected(removed),
                    failed: true,
                    ..task_on_server(request, server)
                };
                running(task, WaitsFor::Failure)
            }
            Self::Working {
                request,
                server,
                removed,
                due,
                progress: Progress { failed },
            } => {
                let task = Task {
                    collected: collected(removed),
                    failed,
                    ..task_on_server(request, server)
                };
                running(task, WaitsFor::Latency { due })
            }
            Self::Saving {
                path,
                text: bytes,
                kind,
            } => {
                CertificateKind::from_number(kind).ok_or("unknown certificate type")?;
                let request = Request {
                    words: vec![path.clone(), kind.to_string()],
                    ..Request::bare(&GET_CERT)
                };
                // `getCert` runs only in server mode, but hand-edited saved data may have no
                // selected server, so default to server 0.
                let task = task_on_server(request, server_mode.unwrap_or_default());
                running(task, WaitsFor::Write { path, bytes })
            }
        })
    }
}

/// Creates a task that's running on server `index`, with the simulated latency already elapsed.
fn task_on_server(request: Request, index: usize) -> Task {
    Task {
        stage: Stage::Server(index),
        waited: true,
        ..Task::new(request)
    }
}

/// Builds the state for a command that's waiting at a password prompt. `entries` holds the
/// passwords entered so far.
fn at_password_prompt(request: Request, entries: Vec<Secret>) -> Result<State, &'static str> {
    let prompt = request
        .command
        .hidden_prompts
        .get(entries.len())
        .ok_or("invalid command state")?;
    let inputs = entries
        .into_iter()
        .map(Recorded::Secret)
        .map(TaskInput::Other)
        .collect();

    Ok(State::Running {
        task: Task {
            inputs,
            ..Task::new(request)
        },
        waits_for: WaitsFor::Line {
            prompt: (*prompt).to_owned(),
            hidden: true,
        },
    })
}

fn collected(removed: Vec<Removed>) -> Vec<Collected> {
    removed
        .into_iter()
        .map(|Removed { server, user }| Collected {
            server,
            item: Item::User(user),
        })
        .collect()
}

impl KeyStore {
    /// Fills in the lineage and the key list, which an older save doesn't have. Key IDs depend on
    /// the lab's salt, so this runs when the account settles instead of during deserialization.
    pub(crate) fn migrate(&mut self, cluster: Option<&Cluster>, salt: &Salt) {
        if self.lineage.is_none() {
            self.lineage = cluster.map(lineage);
        }
        if self.kms_keys.is_some() {
            return;
        }
        let hsm_keys = cluster
            .and_then(|cluster| cluster.nodes().first())
            .map_or(&[][..], |node| node.hsm().keys());
        let creation_times: BTreeMap<&str, LabTime> = hsm_keys
            .iter()
            .map(|key| (key.label.as_str(), key.created))
            .collect();
        let keys = (0..self.keys_created.min(RESTORED_KEYS_MAX)).map(|number| {
            let mut key = KmsKey::new(self.key_id(number, salt), self.created);
            key.created = creation_times
                .get(key.arn().as_str())
                .copied()
                .unwrap_or(self.created);
            key
        });
        self.kms_keys = Some(keys.collect());
    }
}

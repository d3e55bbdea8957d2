//! Loads a saved [`Cmu`] and rejects one whose state is impossible.

use serde::Deserialize;

use super::{
    Cmu, State,
    table::{FailurePrompt, Run},
    task::{Stage, Task, WaitsFor},
};
use crate::{client::Connections, migrate::SavedCmuState};

/// A deserialized [`Cmu`] that hasn't been validated yet.
#[derive(Deserialize)]
pub(super) struct SavedForm {
    #[serde(rename = "servers")]
    connections: Connections,
    state: SavedCmuState,
    #[serde(default, rename = "alone")]
    server_mode: Option<usize>,
}

const NO_SUCH_SERVER: &str = "unknown server";
const INVALID_STATE: &str = "invalid command state";

impl TryFrom<SavedForm> for Cmu {
    type Error = &'static str;

    fn try_from(saved: SavedForm) -> Result<Self, Self::Error> {
        let SavedForm {
            connections,
            state,
            server_mode,
        } = saved;
        if let Some(index) = server_mode {
            check_server(index, &connections)?;
        }

        let state = state.into_state(&connections, server_mode)?;
        match &state {
            State::Connecting { next, .. } | State::Encrypting { next } => {
                check_server(*next, &connections)?;
            }
            State::Running { task, waits_for } => check_task(task, waits_for, &connections)?,
            State::New | State::Configuring { .. } | State::Ready => {}
        }

        Ok(Self {
            connections,
            state,
            server_mode,
        })
    }
}

fn check_server(index: usize, connections: &Connections) -> Result<(), &'static str> {
    if index < connections.len() {
        Ok(())
    } else {
        Err(NO_SUCH_SERVER)
    }
}

/// Validates a saved task. Fails if its state is impossible for the command or if it refers to an
/// unknown server.
fn check_task(
    task: &Task,
    waits_for: &WaitsFor,
    connections: &Connections,
) -> Result<(), &'static str> {
    let request = &task.request;
    let runs_on_servers = matches!(request.command.run, Run::Servers(_));
    let is_possible = match (task.stage, waits_for) {
        (Stage::Prepare, WaitsFor::Confirm) => request.command.caution_prefix.is_some(),
        (Stage::Server(_), WaitsFor::Failure) => task.failure_prompt() != FailurePrompt::None,
        (Stage::Server(_), WaitsFor::Latency { .. }) => runs_on_servers,
        (_, WaitsFor::Confirm | WaitsFor::Failure | WaitsFor::Latency { .. }) => false,
        (Stage::Password | Stage::Prepare | Stage::Before, _) => true,
        (Stage::Server(_) | Stage::After, _) => runs_on_servers,
    };
    if !is_possible || !request.is_complete() || task.earlier_inputs > task.inputs.len() {
        return Err(INVALID_STATE);
    }

    if let Stage::Server(index) = task.stage {
        check_server(index, connections)?;
    }
    for collected in &task.collected {
        check_server(collected.server, connections)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use dojo_base::{clock::LabTime, saved};

    use super::*;
    use crate::{
        cmu::{
            CmuCommand, Request,
            commands::{help, listings, users},
            task::{Bytes, Collected, Item, Recorded, TaskInput},
        },
        secret::{Salt, Secret},
    };

    fn cmu(state: State) -> Cmu {
        let server = r#"{"name":"a","hostname":"10.0.0.1","port":2225,"session":null}"#;
        Cmu {
            connections: saved::read(&format!("[{server},{server}]")).unwrap(),
            state,
            server_mode: None,
        }
    }

    fn task(command: &'static CmuCommand, stage: Stage) -> Task {
        let inputs = vec![
            TaskInput::Line("x".into()),
            TaskInput::Other(Recorded::Secret(Secret::new(
                &Salt::from_seed(1),
                "secret12",
            ))),
            TaskInput::File(None),
            TaskInput::File(Some(Bytes(vec![0xff, 0]))),
            TaskInput::Other(Recorded::Cached(Bytes(b"reply".to_vec()))),
        ];
        let item = Item::Bytes(Bytes(b"text".to_vec()));
        let collected = vec![Collected { server: 1, item }];
        let word_count = command
            .params
            .iter()
            .filter(|param| param.kind.is_word())
            .count();
        let words = vec!["CU".to_owned(); word_count];
        let request = Request {
            words,
            ..Request::bare(command)
        };
        Task {
            stage,
            inputs,
            earlier_inputs: 3,
            collected,
            failed: true,
            waited: true,
            ..Task::new(request)
        }
    }

    fn running(command: &'static CmuCommand, stage: Stage, waits_for: WaitsFor) -> State {
        State::Running {
            task: task(command, stage),
            waits_for,
        }
    }

    fn line(hidden: bool) -> WaitsFor {
        WaitsFor::Line {
            prompt: "Enter filename:".into(),
            hidden,
        }
    }

    fn latency() -> WaitsFor {
        WaitsFor::Latency {
            due: LabTime::from_micros(7),
        }
    }

    #[test]
    fn every_state_round_trips() {
        let list = &listings::LIST_USERS;
        for state in [
            State::New,
            State::Configuring {
                path: "my.cfg".into(),
            },
            State::Connecting {
                next: 1,
                due: LabTime::from_micros(7),
            },
            State::Encrypting { next: 0 },
            State::Ready,
            running(&users::CREATE_USER, Stage::Password, line(true)),
            running(&users::CREATE_USER, Stage::Prepare, WaitsFor::Confirm),
            running(&users::CREATE_USER, Stage::Server(1), WaitsFor::Failure),
            running(
                list,
                Stage::Prepare,
                WaitsFor::Read {
                    path: "token".into(),
                },
            ),
            running(list, Stage::Before, line(false)),
            running(list, Stage::Server(0), latency()),
            running(
                list,
                Stage::Server(1),
                WaitsFor::Read {
                    path: "token".into(),
                },
            ),
            running(
                list,
                Stage::After,
                WaitsFor::Write {
                    path: "token".into(),
                    bytes: Bytes(vec![0xff, 0x00]),
                },
            ),
        ] {
            let cmu = cmu(state);
            let text = saved::write(&cmu);
            assert_eq!(saved::read::<Cmu>(&text), Ok(cmu), "{text}");
            assert!(!text.contains("secret12"), "{text}");
        }
    }

    #[test]
    fn rejects_unreachable_states() {
        let delete = &users::DELETE_USER;
        let missing_arguments = Task {
            request: Request::bare(delete),
            ..task(delete, Stage::Server(0))
        };
        let from_unknown_server = vec![Collected {
            server: 2,
            item: Item::Bytes(Bytes(Vec::new())),
        }];
        for state in [
            State::Connecting {
                next: 2,
                due: LabTime::default(),
            },
            State::Encrypting { next: 2 },
            running(delete, Stage::Prepare, WaitsFor::Confirm),
            running(&users::CREATE_USER, Stage::Server(0), WaitsFor::Confirm),
            running(delete, Stage::Server(2), WaitsFor::Failure),
            running(delete, Stage::Before, WaitsFor::Failure),
            running(&listings::LIST_USERS, Stage::Server(0), WaitsFor::Failure),
            running(delete, Stage::After, latency()),
            running(&help::HELP, Stage::After, line(false)),
            State::Running {
                task: missing_arguments,
                waits_for: WaitsFor::Failure,
            },
            State::Running {
                task: Task {
                    collected: from_unknown_server,
                    ..task(delete, Stage::After)
                },
                waits_for: line(false),
            },
            State::Running {
                task: Task {
                    earlier_inputs: 9,
                    ..task(delete, Stage::After)
                },
                waits_for: line(false),
            },
        ] {
            let text = saved::write(&cmu(state));
            assert!(saved::read::<Cmu>(&text).is_err(), "{text}");
        }

        let text = saved::write(&Cmu {
            server_mode: Some(2),
            ..cmu(State::Ready)
        });
        assert!(saved::read::<Cmu>(&text).is_err(), "{text}");
    }

    #[test]
    fn rejects_unreachable_legacy_states() {
        let delete = concat!(
            r#""request":{"command":"deleteUser","words":["CU","bob"],"#,
            r#""secret":null,"hpswd":false,"two_factor":false}"#,
        );
        for state in [
            format!(r#"{{"hidden":{{{delete},"entries":[]}}}}"#),
            format!(r#"{{"confirm":{{{delete}}}}}"#),
            format!(r#"{{"retry":{{{delete},"server":2}}}}"#),
            r#"{"encrypting":{"next":2,"starting":false}}"#.to_owned(),
            r#"{"saving":{"path":"a","text":"b","kind":3}}"#.to_owned(),
        ] {
            let text = saved::write(&cmu(State::Ready)).replace(r#""ready""#, &state);
            assert!(text.contains(&state), "{text}");
            assert!(saved::read::<Cmu>(&text).is_err(), "{text}");
        }
    }
}

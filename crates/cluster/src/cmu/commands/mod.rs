//! CMU's commands, grouped by subject.
//!
//! Each submodule defines one or more [`CmuCommand`]s and the functions that implement them, and
//! [`table::COMMANDS`] lists them all. This module contains their shared parameters and helpers,
//! and prints the errors for lines that aren't valid commands.

pub(super) mod certificates;
pub(super) mod encryption;
pub(super) mod help;
pub(super) mod keys;
pub(super) mod listings;
pub(super) mod login;
pub(super) mod quorum;
pub(super) mod sync;
mod two_factor;
pub(super) mod users;

use dojo_base::{
    console::{Effect, output_with_secrets},
    event::{Clue, Rejection, ToolEvent},
    reason::Reason,
    replay::Replay,
};

use super::{
    Cmu, CmuCommand, Context, PROGRAM, Request,
    table::{self, Param, ParamKind},
    task::{CommandError, Next, Task, TaskInput},
};
use crate::{cmu::task::Stop, hsm_text::parse_user_type, inferred, inferred::fill, secret::Secret};

const fn param(kind: ParamKind, syntax: &'static str, help: &'static str) -> Param {
    Param {
        syntax,
        help: Some(help),
        kind,
    }
}

const fn password_param(help: &'static str) -> Param {
    param(ParamKind::Password, "<password |-hpswd>", help)
}

const TWO_FACTOR_PARAM: Param = param(
    ParamKind::TwoFactor,
    "[-2fa </path/to/authdata>]",
    inferred::HELP_ARG_2FA,
);

const SERVER_PARAM: Param = param(ParamKind::Server, "<server ID>", inferred::HELP_ARG_SERVER);

pub(super) fn no_header(_: &Request, _: usize, _: bool) -> String {
    String::new()
}

/// Returns the blank line that starts `loginHSM` and `logoutHSM` output. Returns an empty string if
/// `-2fa` is given, because the blank line then follows the filename prompt.
fn blank_line_header(request: &Request, _: usize, _: bool) -> String {
    if request.authdata_path().is_some() {
        String::new()
    } else {
        "\n".to_owned()
    }
}

/// A no-op stage, used as the default for stages that a command doesn't need.
pub(super) fn nothing(_: &mut Cmu, _: &mut Task, _: &mut Context) -> Result<Next, Stop> {
    Ok(Next::Done)
}

/// Prints the error for an unknown command. If `word` is a real command typed in the wrong mode or
/// with the wrong capitalization, the reported event includes that command's name.
pub(super) fn print_unknown(word: &str, context: &mut Context) {
    // CMU doesn't split at tabs, so `word` may be a whole tab-separated line, password included.
    let passwords = super::passwords(word, context.network.cluster())
        .into_iter()
        .map(|range| &word[range]);
    let message = fill(inferred::UNKNOWN_COMMAND, &[("word", word)]) + "\n";
    context
        .console
        .emit(Effect::Print(output_with_secrets(&message, passwords)));

    let (command, reason) = match table::find_name_ignoring_case(word) {
        Some(name) if name == word => (name, Reason::UnknownCommand),
        Some(name) => (name, Reason::WrongCapitals),
        None => ("", Reason::UnknownCommand),
    };
    context
        .console
        .report(rejection(command, reason, None, context));
}

pub(super) fn report_startup_error(reason: Reason, clue: Option<Clue>, context: &mut Context) {
    context
        .console
        .report(rejection("", reason, None, context).with_clues(clue));
}

pub(super) fn print_ambiguous(word: &str, candidates: &[&str], context: &mut Context) {
    context
        .console
        .print_line(&fill(inferred::AMBIGUOUS_COMMAND, &[("word", word)]));
    for name in candidates {
        context.console.print_line(name);
    }
    context
        .console
        .report(rejection("", Reason::AmbiguousCommand, None, context));
}

pub(super) fn print_usage(command: &CmuCommand, context: &mut Context) {
    context
        .console
        .print_line(&fill(inferred::USAGE, &[("syntax", &command.syntax())]));
    context
        .console
        .report(rejection(command.name, Reason::Usage, None, context));
}

/// Prints and reports an error that aborts the whole command, as opposed to a per-server failure.
pub(super) fn reject(request: &Request, error: &CommandError, context: &mut Context) -> Next {
    context.console.print_line(&error.reason);
    report_rejected_request(request, error.id, error.clue.clone(), context);
    Next::Stop
}

/// Returns the error for a file that can't be opened. `id` is `file-read` or `file-write`.
fn file_error(id: Reason, path: &str) -> CommandError {
    CommandError {
        clue: None,
        id,
        reason: fill(inferred::FILE_NOT_OPENED, &[("path", path)]),
    }
}

fn read_file<'a>(replay: &mut Replay<'a, TaskInput>, path: &str) -> Result<&'a [u8], Stop> {
    replay
        .read(path)?
        .ok_or_else(|| file_error(Reason::FileRead, path).into())
}

fn write_file(replay: &mut Replay<TaskInput>, path: &str, bytes: Vec<u8>) -> Result<(), Stop> {
    if replay.write(path, bytes)? {
        Ok(())
    } else {
        Err(file_error(Reason::FileWrite, path).into())
    }
}

/// Reports an event for a rejected request, without printing anything.
pub(super) fn report_rejected_request(
    request: &Request,
    reason: Reason,
    clue: Option<Clue>,
    context: &mut Context,
) {
    let event = rejection(request.command.name, reason, Some(request), context);
    context.console.report(event.with_clues(clue));
}

fn rejection(
    command: &str,
    reason: Reason,
    request: Option<&Request>,
    context: &Context,
) -> ToolEvent {
    ToolEvent::CommandRejected(Rejection {
        program: PROGRAM,
        command: command.to_owned(),
        reason,
        clues: context.network.injected_fault().into_iter().collect(),
        user_type: request.and_then(|request| request.words.first().cloned()),
        user: request.and_then(|request| request.words.get(1).cloned()),
        placeholder: request
            .and_then(|request| request.secret.as_ref())
            .is_some_and(Secret::is_placeholder),
        right_password: request.is_some_and(|request| has_correct_password(request, context)),
    })
}

/// Returns `true` if at least one HSM has the user named in `request` with a matching password.
fn has_correct_password(request: &Request, context: &Context) -> bool {
    let Some(password) = &request.secret else {
        return false;
    };
    let [type_name, name, ..] = request.words.as_slice() else {
        return false;
    };
    let Some(user_type) = parse_user_type(type_name) else {
        return false;
    };

    let nodes = context.network.cluster().nodes();
    nodes
        .iter()
        .filter_map(|node| node.hsm().user(user_type, name))
        .any(|user| user.has_password(password))
}

#[cfg(test)]
pub(super) use tests::COLLECT;

#[cfg(test)]
mod tests {
    use dojo_base::{
        clock::LabTime,
        console::{Console, Effect, Prompt},
        program::{Event, FileFailure, FileRequest, InputKind, Outcome, Waiting},
        saved,
    };

    use super::*;
    use crate::{
        assets,
        client::Network,
        cloud::{Cluster, Fault, Node},
        cmu::{
            table::{FailurePrompt, Run, ServerStages},
            task::{Bytes, Collected, Item, Recorded, Target, TaskInput, WaitsFor},
            wording,
        },
        hsm::{Client, Hsm, HsmError, Policy, UserType},
        secret::Salt,
        service::Clusters,
    };

    /// A test command that uses every stage.
    ///
    /// It reads a file before CMU asks for confirmation, then prompts for a second file and a
    /// passphrase. On each server, it shows a prompt that includes the server's response. Finally,
    /// it writes a file.
    pub(crate) static COLLECT: CmuCommand = CmuCommand {
        name: "collect",
        prepare,
        caution_prefix: Some(""),
        run: Run::Servers(ServerStages {
            header: |_, nodes, _| format!("Collecting on {nodes} nodes\n"),
            before: gather,
            each: collect,
            after: write,
            prints_success: true,
            failure_prompt: FailurePrompt::RetryIgnoreAbort,
            ..ServerStages::DEFAULT
        }),
        ..CmuCommand::DEFAULT
    };

    fn prepare(_: &mut Cmu, task: &mut Task, _: &mut Context) -> Result<Next, Stop> {
        task.replay().read("first")?.ok_or(CommandError {
            clue: None,
            id: Reason::FileRead,
            reason: "no file".into(),
        })?;
        Ok(Next::Done)
    }

    fn gather(_: &mut Cmu, task: &mut Task, _: &mut Context) -> Result<Next, Stop> {
        let mut replay = task.replay();
        let path = replay.line("Enter filename:")?;
        read_file(&mut replay, path)?;
        let hidden = WaitsFor::Line {
            prompt: "Enter pass phrase:".to_owned(),
            hidden: true,
        };
        if replay.is_caught_up() {
            Ok(Next::Wait(hidden))
        } else {
            Ok(Next::Done)
        }
    }

    fn collect(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
        if task.replay().is_caught_up() {
            let id = target.read(COLLECT.name, context)?.id().into();
            task.inputs
                .push(TaskInput::Other(Recorded::Cached(Bytes(id))));
        }

        let mut replay = task.replay();
        let id = replay
            .take(|input| match input {
                TaskInput::Other(Recorded::Cached(id)) => Some(id.clone()),
                _ => None,
            })
            .unwrap();
        if replay.line(&format!("Take {}?", String::from_utf8_lossy(&id.0)))? != "yes" {
            return Ok(reject(
                &task.request,
                &CommandError {
                    clue: None,
                    id: Reason::Other,
                    reason: "stopped".into(),
                },
                context,
            ));
        }

        task.collected.push(Collected {
            server: target.index,
            item: Item::Bytes(id),
        });
        Ok(Next::Done)
    }

    fn write(_: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
        let parts = task
            .files()
            .into_iter()
            .chain(task.collected.iter().map(Collected::bytes));
        let is_written = task
            .replay()
            .write("all", parts.flatten().copied().collect())?;
        context
            .console
            .print_line(if is_written { "written" } else { "not written" });
        Ok(Next::Done)
    }

    struct Fixture {
        cluster: Clusters,
        clock: LabTime,
        salt: Salt,
        console: Console,
        cmu: Cmu,
    }

    impl Fixture {
        /// Starts CMU on a two-HSM cluster and leaves it at the main prompt.
        fn new() -> Self {
            let salt = Salt::from_seed(1);
            let node = |id: &str, ip: &str| {
                let officer = (UserType::Co, "admin", Secret::new(&salt, "co12345"));
                Node::new(
                    ip,
                    "us-west-2a",
                    Hsm::initialized(id, Policy::default(), officer),
                )
            };
            let cluster = Cluster::new(
                "cluster-1",
                vec![node("hsm-1", "10.0.0.1"), node("hsm-2", "10.0.0.2")],
            );
            let mut fixture = Self {
                cluster: cluster.into(),
                clock: LabTime::default(),
                salt,
                console: Console::default(),
                cmu: Cmu::default(),
            };

            let config = concat!(
                r#"{"servers": [{"name": "a", "hostname": "10.0.0.1"}, "#,
                r#"{"name": "b", "hostname": "10.0.0.2"}]}"#,
            );
            let anchor = assets::installed(assets::CUSTOMER_CA).unwrap().as_bytes();
            fixture.handle(Event::Started(vec!["my.cfg".to_owned()]));
            assert_eq!(
                fixture.cmu.waiting(),
                Waiting::File(FileRequest::Read {
                    path: "my.cfg".to_owned()
                })
            );
            fixture.handle(Event::File(Ok(config.as_bytes().to_vec())));
            for _ in 0..2 {
                fixture.handle(Event::Time);
                fixture.handle(Event::File(Ok(anchor.to_vec())));
            }
            assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
            fixture
        }

        /// Runs `action`, then checks that CMU survives being saved and reloaded.
        fn run(&mut self, action: impl FnOnce(&mut Cmu, &mut Context) -> Outcome) {
            let Self {
                cluster,
                clock,
                salt,
                console,
                cmu,
            } = self;
            if let Waiting::Time(due) = cmu.waiting() {
                *clock = due;
            }

            let network = Network::new(cluster, clock, Client(1));
            let mut context = Context {
                network,
                salt,
                certificates: None,
                console,
            };
            assert_eq!(action(cmu, &mut context), Outcome::Running);

            let reloaded = saved::read(&saved::write(cmu)).unwrap();
            assert_eq!(*cmu, reloaded);
            *cmu = reloaded;
        }

        fn handle(&mut self, event: Event) {
            self.run(|cmu, context| cmu.handle(event, context));
        }

        fn line(&mut self, line: &str) {
            self.handle(Event::Line(line.to_owned()));
        }

        fn collect(&mut self) {
            self.run(|cmu, context| cmu.begin(Request::bare(&COLLECT), context));
        }

        /// Starts `collect` and supplies input until the command reaches the first server.
        fn collect_up_to_the_servers(&mut self) {
            self.collect();
            self.handle(Event::File(Ok(b"1 ".to_vec())));
            self.line("y");
            self.line("second");
            self.handle(Event::File(Ok(b"2\xff ".to_vec())));
            self.line("hunter22");
        }

        fn printed(&mut self) -> String {
            let effects = std::mem::take(&mut self.console).into_effects();
            let text = |effect: &Effect| {
                if let Effect::Print(text) = effect {
                    text.plain()
                } else {
                    String::new()
                }
            };
            effects.iter().map(text).collect()
        }

        fn last_event(&mut self) -> ToolEvent {
            self.console.take_events().pop().unwrap()
        }

        fn is_at(&self, prompt: Prompt) -> bool {
            self.cmu.waiting() == Waiting::Line(prompt)
        }
    }

    fn reads(path: &str) -> Waiting {
        Waiting::File(FileRequest::Read {
            path: path.to_owned(),
        })
    }

    fn writes_all() -> Waiting {
        Waiting::File(FileRequest::Write {
            path: "all".to_owned(),
            bytes: b"1 2\xff hsm-1hsm-2".to_vec(),
        })
    }

    #[test]
    fn command_runs_through_every_stage() {
        let mut fixture = Fixture::new();
        fixture.printed();
        fixture.collect();
        assert_eq!(fixture.cmu.waiting(), reads("first"));
        fixture.line("ignored");
        assert_eq!(
            fixture.printed(),
            "",
            "the CAUTION box should wait for the file"
        );

        fixture.handle(Event::File(Ok(b"1 ".to_vec())));
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Confirm));
        assert_eq!(fixture.printed(), wording::CAUTION);

        fixture.line("y");
        assert!(fixture.is_at(Prompt::answer("Enter filename:")));
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Answer));
        assert_eq!(fixture.printed(), "Collecting on 2 nodes\n");

        fixture.line("second");
        assert_eq!(fixture.cmu.waiting(), reads("second"));
        fixture.handle(Event::File(Ok(b"2\xff ".to_vec())));
        assert!(fixture.is_at(Prompt::hidden("Enter pass phrase:")));
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Hidden));
        fixture.line("hunter22");
        assert!(!saved::write(&fixture.cmu).contains("hunter22"));

        for id in ["hsm-1", "hsm-2"] {
            assert!(fixture.is_at(Prompt::answer(format!("Take {id}?"))));
            fixture.line("yes");
        }

        assert_eq!(fixture.cmu.waiting(), writes_all());
        fixture.handle(Event::File(Ok(Vec::new())));
        assert_eq!(
            fixture.printed(),
            "\ncollect success on server 0(a)\ncollect success on server 1(b)\nwritten\n"
        );
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
    }

    #[test]
    fn retry_keeps_input_from_earlier_stages() {
        let mut fixture = Fixture::new();
        fixture
            .cluster
            .current_mut()
            .set_fault("10.0.0.2", Fault::fails(1, HsmError::InvalidInput));
        fixture.collect_up_to_the_servers();
        fixture.line("yes");
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Retry));

        fixture
            .cluster
            .current_mut()
            .set_fault("10.0.0.2", Fault::Slow);
        fixture.line("R");
        assert!(matches!(fixture.cmu.waiting(), Waiting::Time(_)));
        fixture.handle(Event::Time);
        fixture.line("yes");
        assert_eq!(fixture.cmu.waiting(), writes_all());
        fixture.handle(Event::File(Err(FileFailure)));
        assert!(fixture.printed().ends_with("not written\n"));
    }

    #[test]
    fn server_response_is_cached_across_a_prompt() {
        let mut fixture = Fixture::new();
        fixture.collect_up_to_the_servers();
        fixture
            .cluster
            .current_mut()
            .set_fault("10.0.0.1", Fault::Unreachable);
        fixture.line("yes");
        assert!(
            fixture.is_at(Prompt::answer("Take hsm-2?")),
            "the first server should not be contacted again"
        );
    }

    #[test]
    fn answer_event_omits_the_typed_text() {
        let mut fixture = Fixture::new();
        fixture.collect();
        fixture.handle(Event::File(Ok(Vec::new())));
        fixture.line("y");
        for (line, answer) in [("second", "given"), (" ", "blank")] {
            let mut fixture = Fixture {
                console: Console::default(),
                cmu: fixture.cmu.clone(),
                ..Fixture::new()
            };
            fixture.line(line);
            assert_eq!(
                fixture.last_event(),
                ToolEvent::PromptAnswered {
                    prompt: InputKind::Answer,
                    answer
                }
            );
        }
    }

    #[test]
    fn every_stage_can_stop_a_command() {
        let mut fixture = Fixture::new();
        fixture.printed();
        fixture.collect();
        fixture.handle(Event::File(Err(FileFailure)));
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
        assert_eq!(fixture.printed(), "no file\n");

        fixture.collect_up_to_the_servers();
        fixture.line("yes");
        fixture.line("no");
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
        assert!(matches!(
            fixture.last_event(),
            ToolEvent::CommandRejected(Rejection {
                reason: Reason::Other,
                ..
            })
        ));
        assert!(
            fixture
                .printed()
                .ends_with("collect success on server 0(a)\nstopped\n")
        );
    }

    #[test]
    fn end_of_input_and_abort_skip_the_remaining_stages() {
        let mut fixture = Fixture::new();
        fixture.collect();
        fixture.handle(Event::File(Ok(Vec::new())));
        fixture.line("y");
        fixture.handle(Event::EndOfInput);
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));

        fixture
            .cluster
            .current_mut()
            .set_fault("10.0.0.1", Fault::Unreachable);
        fixture.collect_up_to_the_servers();
        fixture.handle(Event::Time);
        fixture.line("A");
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
        assert!(!fixture.printed().contains("written"));
    }

    #[test]
    fn loading_an_unknown_command_fails() {
        let mut fixture = Fixture::new();
        fixture.collect();
        let error =
            saved::read::<Cmu>(&saved::write(&fixture.cmu).replace("collect", "gone")).unwrap_err();
        assert!(
            error.to_string().contains(r#"unknown command "gone""#),
            "{error}"
        );
    }
}

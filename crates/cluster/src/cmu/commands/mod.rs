//! The commands, by subject: each is one record with the functions that it runs. `table` lists them.
//!
//! This module has the texts that several commands share, and the answers to lines that are not a command.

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
    console::{Effect, output_hiding},
    event::{Rejection, ToolEvent},
    replay::Replay,
};

use super::{
    Cmu, CmuCommand, Context, PROGRAM, Request,
    table::{self, Param, ParamKind},
    task::{Given, Next, Refusal, Task},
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

/// The opening of a command that prints nothing before the first server.
pub(super) fn no_opening(_: &Request, _: usize, _: bool) -> String {
    String::new()
}

/// The empty line that opens loginHSM and logoutHSM. With a second factor it comes after the answer about its file.
fn empty_line(request: &Request, _: usize, _: bool) -> String {
    if request.authdata().is_some() {
        String::new()
    } else {
        "\n".to_owned()
    }
}

/// A stage that does nothing.
pub(super) fn nothing(_: &mut Cmu, _: &mut Task, _: &mut Context) -> Result<Next, Stop> {
    Ok(Next::Done)
}

/// Answers an unknown command. The event names a command that the word resembles: one of the other mode, or one with
/// other capitals.
pub(super) fn unknown(word: &str, context: &mut Context) {
    // A whole line with tabs is one word.
    let passwords = super::passwords(word, context.network.cluster)
        .into_iter()
        .map(|range| &word[range]);
    let answer = fill(inferred::UNKNOWN_COMMAND, &[("word", word)]) + "\n";
    context
        .console
        .ask(Effect::Print(output_hiding(&answer, passwords)));
    let (known, reason) = match table::resembling(word) {
        Some(name) if name == word => (name, "unknown-command"),
        Some(name) => (name, "wrong-capitals"),
        None => ("", "unknown-command"),
    };
    report_refusal(known, reason, None, context);
}

/// Reports that the utility did not start.
pub(super) fn report_start(reason: &'static str, context: &mut Context) {
    report_refusal("", reason, None, context);
}

/// Answers a word that is the start of several commands.
pub(super) fn ambiguous(word: &str, candidates: &[&str], context: &mut Context) {
    context
        .console
        .line(&fill(inferred::AMBIGUOUS_COMMAND, &[("word", word)]));
    candidates
        .iter()
        .for_each(|name| context.console.line(name));
    report_refusal("", "ambiguous-command", None, context);
}

/// Answers a line with the wrong arguments.
pub(super) fn usage(command: &CmuCommand, context: &mut Context) {
    context
        .console
        .line(&fill(inferred::USAGE, &[("syntax", &command.syntax())]));
    report_refusal(command.name, "usage", None, context);
}

/// Stops a command that is refused before or between the servers: prints why, and reports it.
pub(super) fn stop(request: &Request, refusal: &Refusal, context: &mut Context) -> Next {
    context.console.line(&refusal.reason);
    refused(request, refusal.id, context);
    Next::Stop
}

/// Returns the refusal of a file that cannot be read or written: `file-read` or `file-write`.
fn file_failure(id: &'static str, path: &str) -> Refusal {
    Refusal {
        id,
        reason: fill(inferred::FILE_NOT_OPENED, &[("path", path)]),
    }
}

/// Reads a file, or refuses the command.
fn read_file<'a>(replay: &mut Replay<'a, Given>, path: &str) -> Result<&'a [u8], Stop> {
    replay
        .read(path)?
        .ok_or_else(|| file_failure("file-read", path).into())
}

/// Writes a file, or refuses the command.
fn write_file(replay: &mut Replay<Given>, path: &str, bytes: Vec<u8>) -> Result<(), Stop> {
    replay
        .write(path, bytes)?
        .then_some(())
        .ok_or_else(|| file_failure("file-write", path).into())
}

/// Reports the refusal of a request.
pub(super) fn refused(request: &Request, reason: &'static str, context: &mut Context) {
    report_refusal(request.command.name, reason, Some(request), context);
}

fn report_refusal(
    command: &str,
    reason: &'static str,
    request: Option<&Request>,
    context: &mut Context,
) {
    context.console.report(ToolEvent::CommandRefused(Rejection {
        program: PROGRAM,
        command: command.to_owned(),
        reason,
        user_type: request.and_then(|request| request.words.first().map(|word| word.to_string())),
        user: request.and_then(|request| request.words.get(1).map(|word| word.to_string())),
        placeholder: request
            .and_then(|request| request.secret.as_ref())
            .is_some_and(Secret::is_placeholder),
        right_password: request.is_some_and(|request| has_right_password(request, context)),
    }));
}

/// Returns true if the password of a request is the one that its user has on some server.
fn has_right_password(request: &Request, context: &Context) -> bool {
    let (Some(password), [typed, name, ..]) = (&request.secret, request.words.as_slice()) else {
        return false;
    };
    let Some(user_type) = parse_user_type(typed) else {
        return false;
    };
    let mut users = context
        .network
        .cluster
        .nodes()
        .iter()
        .filter_map(|node| node.hsm().user(user_type, name));
    users.any(|user| user.has_password(password))
}

#[cfg(test)]
pub(super) use tests::COLLECT;

#[cfg(test)]
mod tests {
    use dojo_base::program::InputKind;
    use dojo_base::{
        clock::LabTime,
        console::{Console, Effect, Prompt},
        program::{Event, FileFailure, FileRequest, Outcome, Waiting},
        saved,
    };

    use super::*;
    use crate::{
        assets,
        client::Network,
        cloud::{Cluster, Fault, Node},
        cmu::{
            table::{FailurePrompt, Run, Servers},
            task::{Bytes, Collected, Given, Item, Remembered, Target, WaitsFor},
            wording,
        },
        hsm::{Client, Hsm, HsmError, Policy, UserType},
        secret::Salt,
        service::Clusters,
    };

    /// A command that uses every stage: it reads a file before the CAUTION box, asks for another one and for a pass
    /// phrase, asks on every server about what the server has replied, and writes a file after the last one.
    pub static COLLECT: CmuCommand = CmuCommand {
        name: "collect",
        prepare,
        before_caution: Some(""),
        run: Run::Servers(Servers {
            opening: |_, nodes, _| format!("Collecting on {nodes} nodes\n"),
            before: gather,
            each: collect,
            after: write,
            prints_success: true,
            failure: FailurePrompt::RetryIgnoreAbort,
            ..Servers::PLAIN
        }),
        ..CmuCommand::PLAIN
    };

    fn prepare(_: &mut Cmu, task: &mut Task, _: &mut Context) -> Result<Next, Stop> {
        task.replay().read("first")?.ok_or(Refusal {
            id: "file-read",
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
        Ok(if replay.is_caught_up() {
            Next::Wait(hidden)
        } else {
            Next::Done
        })
    }

    fn collect(target: &mut Target, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
        if task.replay().is_caught_up() {
            let id = target.read(COLLECT.name, context)?.id().into();
            task.answers.push(Given::Other(Remembered::Kept(Bytes(id))));
        }
        let mut replay = task.replay();
        let id = replay
            .take(|given| {
                if let Given::Other(Remembered::Kept(id)) = given {
                    Some(id.clone())
                } else {
                    None
                }
            })
            .unwrap();
        if replay.line(&format!("Take {}?", String::from_utf8_lossy(&id.0)))? != "yes" {
            return Ok(stop(
                &task.request,
                &Refusal {
                    id: "stopped",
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
            .line(if is_written { "written" } else { "not written" });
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
        /// The utility at its prompt, on two servers.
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
            let (clock, console, cmu) = (LabTime::default(), Console::default(), Cmu::default());
            let mut fixture = Self {
                cluster: cluster.into(),
                clock,
                salt,
                console,
                cmu,
            };
            let config =
                br#"{"servers": [{"name": "a", "hostname": "10.0.0.1"}, {"name": "b", "hostname": "10.0.0.2"}]}"#;
            let anchor = assets::installed(assets::CUSTOMER_CA).unwrap().as_bytes();
            fixture.handle(Event::Started(vec!["my.cfg".to_owned()]));
            assert_eq!(
                fixture.cmu.waiting(),
                Waiting::File(FileRequest::Read {
                    path: "my.cfg".to_owned()
                })
            );
            fixture.handle(Event::File(Ok(config.to_vec())));
            for _ in 0..2 {
                fixture.handle(Event::Time);
                fixture.handle(Event::File(Ok(anchor.to_vec())));
            }
            assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
            fixture
        }

        /// Does something, and then saves and opens the utility.
        fn act(&mut self, act: impl FnOnce(&mut Cmu, &mut Context) -> Outcome) {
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
            let network = Network {
                cluster,
                clock,
                client: Client(1),
            };
            assert_eq!(
                act(
                    cmu,
                    &mut Context {
                        network,
                        salt,
                        certificates: None,
                        console
                    }
                ),
                Outcome::Running
            );
            let opened = saved::read(&saved::write(cmu)).unwrap();
            assert_eq!(*cmu, opened);
            *cmu = opened;
        }

        fn handle(&mut self, event: Event) {
            self.act(|cmu, context| cmu.handle(event, context));
        }

        fn line(&mut self, line: &str) {
            self.handle(Event::Line(line.to_owned()));
        }

        fn collect(&mut self) {
            self.act(|cmu, context| cmu.begin(Request::bare(&COLLECT), context));
        }

        /// Begins the command and answers whatever it asks before the servers.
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

        fn asks(&self, prompt: Prompt) -> bool {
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
    fn a_command_can_read_ask_run_on_servers_and_write() {
        let mut fixture = Fixture::new();
        fixture.printed();
        fixture.collect();
        assert_eq!(fixture.cmu.waiting(), reads("first"));
        fixture.line("ignored");
        assert_eq!(fixture.printed(), "", "the box comes after the file");
        fixture.handle(Event::File(Ok(b"1 ".to_vec())));
        assert_eq!(
            (fixture.cmu.input_kind(), fixture.printed().as_str()),
            (Some(InputKind::Confirm), wording::CAUTION)
        );
        fixture.line("y");
        assert!(fixture.asks(Prompt::answer("Enter filename:")));
        assert_eq!(
            (fixture.cmu.input_kind(), fixture.printed().as_str()),
            (Some(InputKind::Answer), "Collecting on 2 nodes\n")
        );
        fixture.line("second");
        assert_eq!(fixture.cmu.waiting(), reads("second"));
        fixture.handle(Event::File(Ok(b"2\xff ".to_vec())));
        assert!(fixture.asks(Prompt::hidden("Enter pass phrase:")));
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Hidden));
        fixture.line("hunter22");
        assert!(!saved::write(&fixture.cmu).contains("hunter22"));
        for id in ["hsm-1", "hsm-2"] {
            assert!(fixture.asks(Prompt::answer(format!("Take {id}?"))));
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
    fn a_failure_on_a_server_asks_and_the_answers_of_before_are_kept() {
        let mut fixture = Fixture::new();
        fixture
            .cluster
            .set_fault("10.0.0.2", Fault::fails(1, HsmError::InvalidInput));
        fixture.collect_up_to_the_servers();
        fixture.line("yes");
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Retry));
        fixture.cluster.set_fault("10.0.0.2", Fault::Slow);
        fixture.line("R");
        assert!(matches!(fixture.cmu.waiting(), Waiting::Time(_)));
        fixture.handle(Event::Time);
        fixture.line("yes");
        assert_eq!(fixture.cmu.waiting(), writes_all());
        fixture.handle(Event::File(Err(FileFailure)));
        assert!(fixture.printed().ends_with("not written\n"));
    }

    #[test]
    fn what_a_server_has_replied_is_kept_while_the_command_asks() {
        let mut fixture = Fixture::new();
        fixture.collect_up_to_the_servers();
        fixture.cluster.set_fault("10.0.0.1", Fault::Unreachable);
        fixture.line("yes");
        assert!(
            fixture.asks(Prompt::answer("Take hsm-2?")),
            "the first server was not asked again"
        );
    }

    #[test]
    fn an_answer_is_reported_and_its_text_is_not() {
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
        assert_eq!(
            (fixture.cmu.input_kind(), fixture.printed().as_str()),
            (Some(InputKind::Command), "no file\n")
        );
        fixture.collect_up_to_the_servers();
        fixture.line("yes");
        fixture.line("no");
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
        assert!(matches!(
            fixture.last_event(),
            ToolEvent::CommandRefused(Rejection {
                reason: "stopped",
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
    fn the_end_of_input_and_an_abort_skip_what_follows() {
        let mut fixture = Fixture::new();
        fixture.collect();
        fixture.handle(Event::File(Ok(Vec::new())));
        fixture.line("y");
        fixture.handle(Event::EndOfInput);
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
        fixture.cluster.set_fault("10.0.0.1", Fault::Unreachable);
        fixture.collect_up_to_the_servers();
        fixture.handle(Event::Time);
        fixture.line("A");
        assert_eq!(fixture.cmu.input_kind(), Some(InputKind::Command));
        assert!(!fixture.printed().contains("written"));
    }

    #[test]
    fn a_saved_command_that_does_not_exist_is_an_error() {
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

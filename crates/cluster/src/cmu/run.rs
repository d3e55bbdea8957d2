//! Runs a command: steps through its stages, visits each server in turn, and handles the answers to
//! its prompts (`docs/reference/cmu.md` §6.3 to 6.6).
//!
//! Commands aren't transactional. A failure on one server doesn't undo what the command has already
//! done on earlier servers.

use dojo_base::{
    event::{HsmChange, ToolEvent},
    program::{InputKind, Outcome},
    reason::Reason,
};

use super::{
    Cmu, Context, Request, State, commands,
    line::{self, Parsed},
    table::{Availability, FailurePrompt, Run, ServerStages},
    task::{
        Collected, CommandError, ConfirmAnswer, FailureAnswer, Item, Next, Recorded, Stage, Stop,
        Target, Task, TaskInput, WaitsFor,
    },
    wording,
};
use crate::{client::Server, hsm::Operation, inferred, secret::Secret};

impl Cmu {
    pub(super) fn run_line(&mut self, line: &str, context: &mut Context) -> Outcome {
        match line::parse(line, context.salt, self.server_mode.is_some()) {
            Parsed::Empty => {}
            Parsed::Request(request) => return self.begin(request, context),
            Parsed::Unknown { word } => commands::print_unknown(&word, context),
            Parsed::Ambiguous { word, candidates } => {
                commands::print_ambiguous(&word, &candidates, context);
            }
            Parsed::Usage { command } => commands::print_usage(command, context),
        }
        Outcome::Running
    }

    pub(super) fn begin(&mut self, request: Request, context: &mut Context) -> Outcome {
        if let Err(error) = self.check(&request, context) {
            commands::reject(&request, &error, context);
            return Outcome::Running;
        }
        self.proceed(Task::new(request), context)
    }

    /// Runs CMU's up-front checks on `request`, before any server is contacted
    /// (`docs/reference/README.md`, "Output and rules").
    fn check(&self, request: &Request, context: &Context) -> Result<(), CommandError> {
        let command = request.command;
        if command.availability == Availability::RejectedInGlobalMode && self.server_mode.is_none()
        {
            return Err(CommandError {
                clue: None,
                id: Reason::ServerModeOnly,
                reason: inferred::fill(inferred::SERVER_MODE_ONLY, &[("cmd", command.name)]),
            });
        }

        if let Some(word) = request.server_argument()
            && self.server_number(word).is_none()
        {
            let values = [("cmd", command.name), ("value", word)];
            return Err(CommandError {
                clue: None,
                id: Reason::BadServerNumber,
                reason: inferred::fill(inferred::BAD_SERVER_NUMBER, &values),
            });
        }

        for index in self.targets() {
            let server = &self.servers()[index];
            if !command.works_unencrypted && server.is_unencrypted(context.network.cluster()) {
                return Err(CommandError {
                    clue: None,
                    id: Reason::LimitedMode,
                    reason: wording::failed_line(
                        command.name,
                        inferred::NOT_ENCRYPTED,
                        index,
                        server,
                    ),
                });
            }
        }
        Ok(())
    }

    /// Runs a command's stages until it finishes or has to wait.
    pub(super) fn proceed(&mut self, mut task: Task, context: &mut Context) -> Outcome {
        loop {
            let command = task.request.command;
            let next = match (task.stage, &command.run) {
                (Stage::Password, _) => Ok(enter_password(&mut task, context)),
                (Stage::Prepare, _) => (command.prepare)(self, &mut task, context),
                (_, Run::Once(run)) => run(self, &mut task, context),
                (Stage::Before, Run::Servers(stages)) => (stages.before)(self, &mut task, context),
                (Stage::Server(index), Run::Servers(stages)) => {
                    Ok(self.run_on(index, stages, &mut task, context))
                }
                (Stage::After, Run::Servers(stages)) => (stages.after)(self, &mut task, context),
            };
            let next = next.unwrap_or_else(|stop| match stop {
                Stop::Waiting(need) => Next::Wait(need.into()),
                Stop::Ended(error) => commands::reject(&task.request, &error, context),
            });

            match next {
                // A failure on one server doesn't stop the command, but a failure in any other
                // stage does.
                Next::Failed if !matches!(task.stage, Stage::Server(_)) => return Outcome::Running,
                Next::Done | Next::Failed => {}
                Next::Wait(waits_for) => return self.wait(task, waits_for),
                Next::Stop => return Outcome::Running,
                Next::Exit(status) => return Outcome::Exited(status),
            }

            if let (Stage::Prepare, Some(before_caution)) = (task.stage, command.caution_prefix) {
                context.console.print(before_caution);
                context.console.print(wording::CAUTION);
                return self.wait(task, WaitsFor::Confirm);
            }
            if !self.enter_next(&mut task, context) {
                return Outcome::Running;
            }
        }
    }

    /// Moves `task` to its next stage. Returns `false` if the command has finished.
    fn enter_next(&self, task: &mut Task, context: &mut Context) -> bool {
        let targets = self.targets();
        let server_or_after = |index: usize| {
            if targets.contains(&index) {
                Stage::Server(index)
            } else {
                Stage::After
            }
        };

        let stage = match (task.stage, &task.request.command.run) {
            (Stage::Password, _) => Stage::Prepare,
            (Stage::Prepare, run) => {
                if let Run::Servers(stages) = run {
                    let header =
                        (stages.header)(&task.request, targets.len(), self.server_mode.is_some());
                    context.console.print(&header);
                }
                Stage::Before
            }
            (_, Run::Once(_)) | (Stage::After, _) => return false,
            (Stage::Before, _) => server_or_after(targets.start),
            (Stage::Server(index), _) => server_or_after(index + 1),
        };
        task.enter(stage);
        true
    }

    fn proceed_to_next(&mut self, mut task: Task, context: &mut Context) -> Outcome {
        if self.enter_next(&mut task, context) {
            self.proceed(task, context)
        } else {
            Outcome::Running
        }
    }

    /// Runs a command on one server, first waiting out that server's latency. If the command fails,
    /// this prints the error and shows the command's failure prompt, if it has one.
    fn run_on(
        &mut self,
        index: usize,
        stages: &ServerStages,
        task: &mut Task,
        context: &mut Context,
    ) -> Next {
        let latency = self.connections.latency(index, &context.network);
        let already_waited = std::mem::replace(&mut task.waited, true);
        if !already_waited && latency > 0 {
            return Next::Wait(WaitsFor::Latency {
                due: context.network.clock.plus_micros(latency),
            });
        }

        let next = match (stages.each)(&mut self.target(index), task, context) {
            Ok(next) => next,
            Err(Stop::Waiting(need)) => Next::Wait(need.into()),
            Err(Stop::Ended(error)) => {
                self.fail(&task.request, stages.second_line, &error, index, context);
                if stages.failure_prompt != FailurePrompt::None {
                    task.failed = true;
                    context.console.print("\n");
                    return Next::Wait(WaitsFor::Failure);
                }
                Next::Failed
            }
        };

        match next {
            Next::Done if stages.prints_success => {
                context.console.print_line(&wording::success(
                    task.request.command.name,
                    &self.target(index),
                ));
            }
            Next::Failed => task.failed = true,
            _ => {}
        }
        next
    }

    pub(super) fn handle_answer(
        &mut self,
        task: Task,
        waits_for: WaitsFor,
        line: &str,
        context: &mut Context,
    ) -> Outcome {
        match waits_for {
            WaitsFor::Confirm => {
                self.handle_confirmation(task, ConfirmAnswer::parse(line), context)
            }
            WaitsFor::Failure => {
                let answer = task.failure_prompt().parse(line);
                self.handle_failure_answer(task, answer, context)
            }
            WaitsFor::Line { hidden: true, .. } => {
                // The terminal doesn't echo Enter at a hidden prompt, so CMU prints the newline.
                context.console.print("\n");
                let secret = Secret::entered(context.salt, line);
                self.proceed(
                    task.with_input(TaskInput::Other(Recorded::Secret(secret))),
                    context,
                )
            }
            WaitsFor::Line { hidden: false, .. } => {
                let answer = if line.trim().is_empty() {
                    "blank"
                } else {
                    "given"
                };
                context.console.report(ToolEvent::PromptAnswered {
                    prompt: InputKind::Answer,
                    answer,
                });
                self.proceed(task.with_input(TaskInput::Line(line.to_owned())), context)
            }
            WaitsFor::Latency { .. }
            | WaitsFor::Read { .. }
            | WaitsFor::Write { .. }
            | WaitsFor::Job(_) => self.wait(task, waits_for),
        }
    }

    /// Handles the end of input (Ctrl-D) while a command is at a prompt. It counts as "no" at the
    /// confirmation prompt and aborts the command at any other prompt.
    pub(super) fn cancel_prompt(
        &mut self,
        task: Task,
        waits_for: WaitsFor,
        context: &mut Context,
    ) -> Outcome {
        context.console.print("\n");
        match waits_for {
            WaitsFor::Confirm => self.handle_confirmation(task, ConfirmAnswer::No, context),
            WaitsFor::Failure => {
                self.handle_failure_answer(task, Some(FailureAnswer::Abort), context)
            }
            _ => Outcome::Running,
        }
    }

    fn handle_confirmation(
        &mut self,
        task: Task,
        answer: ConfirmAnswer,
        context: &mut Context,
    ) -> Outcome {
        context.console.report(ToolEvent::PromptAnswered {
            prompt: InputKind::Confirm,
            answer: answer.event_name(),
        });
        match answer {
            ConfirmAnswer::Yes => self.proceed_to_next(task, context),
            ConfirmAnswer::No => Outcome::Running,
            ConfirmAnswer::Invalid => {
                context.console.print(wording::INVALID_ANSWER);
                self.wait(task, WaitsFor::Confirm)
            }
        }
    }

    /// Acts on the answer to a failure prompt. If `answer` is `None`, the input was invalid and the
    /// prompt is repeated.
    fn handle_failure_answer(
        &mut self,
        mut task: Task,
        answer: Option<FailureAnswer>,
        context: &mut Context,
    ) -> Outcome {
        let name = answer.map_or(
            ConfirmAnswer::Invalid.event_name(),
            FailureAnswer::event_name,
        );
        let prompt = task.failure_prompt().input_kind();
        context.console.report(ToolEvent::PromptAnswered {
            prompt,
            answer: name,
        });

        match answer {
            Some(FailureAnswer::Retry) => {
                task.enter(task.stage);
                self.proceed(task, context)
            }
            Some(FailureAnswer::Ignore) => self.proceed_to_next(task, context),
            Some(FailureAnswer::RollBack) => {
                self.roll_back(&task.request, task.collected, context);
                Outcome::Running
            }
            Some(FailureAnswer::Abort) => Outcome::Running,
            None => self.wait(task, WaitsFor::Failure),
        }
    }

    /// Restores the users that `deleteUser` has deleted so far. This prints nothing unless it fails
    /// (`docs/reference/README.md`, "Output and rules").
    fn roll_back(&mut self, request: &Request, collected: Vec<Collected>, context: &mut Context) {
        for Collected {
            server: index,
            item,
        } in collected
        {
            let Item::User(user) = item else { continue };
            self.connections.wait(index, &mut context.network);
            match self
                .target(index)
                .perform(&Operation::RestoreUser(&user), context)
            {
                Ok(_) => {
                    let origin = self.target(index).origin(context);
                    context.console.report(ToolEvent::Changed(
                        HsmChange::UserRestored {
                            user: user.name().to_owned(),
                        },
                        origin,
                    ));
                }
                Err(error) => self.fail(
                    request,
                    Some(wording::FAILED_ON_SERVER),
                    &error.into(),
                    index,
                    context,
                ),
            }
        }
    }

    /// Prints and reports a failure on the server at `index`. `second_line` is the template for an
    /// extra error line that appears only in global mode.
    pub(super) fn fail(
        &self,
        request: &Request,
        second_line: Option<&str>,
        error: &CommandError,
        index: usize,
        context: &mut Context,
    ) {
        let second_line = if self.server_mode.is_some() {
            None
        } else {
            second_line
        };
        let server = &self.servers()[index];
        let lines = wording::failure_message(
            request.command.name,
            second_line,
            &error.reason,
            index,
            server,
        );
        context.console.print(&lines);
        commands::report_rejected_request(request, error.id, error.clue.clone(), context);
    }

    /// Parses a server number, or returns `None` if there's no such server
    /// (`docs/reference/cmu.md` §5).
    pub(super) fn server_number(&self, word: &str) -> Option<usize> {
        line::number(word)
            .and_then(|number| usize::try_from(number).ok())
            .filter(|index| *index < self.servers().len())
    }

    pub(super) fn named_server(&self, word: &str) -> Option<(usize, &Server)> {
        let index = self.server_number(word)?;
        Some((index, &self.servers()[index]))
    }

    /// Returns the indexes of the servers that commands run on in the current mode.
    pub(super) fn targets(&self) -> std::ops::Range<usize> {
        match self.server_mode {
            Some(index) => index..index + 1,
            None => 0..self.servers().len(),
        }
    }

    pub(super) fn target(&mut self, index: usize) -> Target<'_> {
        Target {
            index,
            server_mode: self.server_mode.is_some(),
            connections: &mut self.connections,
        }
    }

    fn wait(&mut self, task: Task, waits_for: WaitsFor) -> Outcome {
        self.wait_in(State::Running { task, waits_for })
    }
}

/// Prompts for the password if `-hpswd` was given, then prompts again if the command requires the
/// password to be retyped (`docs/reference/cmu.md` §6.6).
fn enter_password(task: &mut Task, context: &mut Context) -> Next {
    let request = &task.request;
    if !request.needs_password_prompt() {
        return Next::Done;
    }

    let entries = task.stage_inputs();
    if let Some(prompt) = request.command.hidden_prompts.get(entries.len()) {
        return Next::Wait(WaitsFor::Line {
            prompt: (*prompt).to_owned(),
            hidden: true,
        });
    }

    if entries.windows(2).any(|pair| pair[0] != pair[1]) {
        let error = CommandError {
            clue: None,
            id: Reason::HpswdMismatch,
            reason: inferred::HPSWD_MISMATCH.to_owned(),
        };
        return commands::reject(request, &error, context);
    }

    task.request.secret = match entries.last() {
        Some(TaskInput::Other(Recorded::Secret(secret))) => Some(secret.clone()),
        _ => None,
    };
    Next::Done
}

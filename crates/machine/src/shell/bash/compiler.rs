//! Compiles a syntax tree into a [`Script`].

use super::{
    parser::{
        Program,
        syntax::{
            CaseBranch, Command, CommandKind, Condition, Connective, List, Pipeline, Redirect,
            Target, TimeFormat,
        },
    },
    script::{CommandStep, Script, Step},
};
use crate::shell::redirection::{Redirection, STDERR, STDIN, STDOUT};

/// The maximum nesting depth of subshells, redirected groups, pipelines, and function definitions.
const DEPTH_MAX: usize = 16;

/// A placeholder for a forward jump target, which [`Compiler::patch`] fills in later.
const UNPATCHED: usize = 0;

/// The user-facing name of a feature that isn't simulated.
struct Unsupported(&'static str);

const UNSUPPORTED_DESCRIPTOR: Unsupported = Unsupported("file descriptors other than 0, 1, and 2");

/// Compiles `program`, which was parsed from `text`. A syntax error or an unsupported statement
/// becomes a step that reports it, so the statements before it still run.
pub(super) fn compile(program: &Program, text: &str) -> Script {
    let mut compiler = Compiler::default();
    for statement in &program.statements {
        let start = compiler.steps.len();
        compiler
            .steps
            .extend(statement.warning.clone().map(Step::Notice));
        if statement.needs_extglob {
            compiler.emit(Step::RequireExtglob);
        }
        if let Err(Unsupported(feature)) = compiler.list(&statement.list) {
            compiler.steps.truncate(start);
            compiler.emit(Step::Unsupported(feature.to_owned()));
        }
        compiler.emit(Step::Boundary);
    }
    if program.error.is_some() {
        compiler
            .steps
            .extend(program.warning.clone().map(Step::Notice));
        if program.needs_extglob {
            compiler.emit(Step::RequireExtglob);
        }
        compiler.emit(Step::SyntaxError(text.to_owned()));
    }
    compiler.steps.into()
}

/// Builds one [`Script`]. Most methods compile one kind of syntax and append its steps to `steps`.
#[derive(Default)]
struct Compiler {
    steps: Vec<Step>,
    /// The nesting depth of the script being compiled, which is 0 at the top level.
    depth: usize,
}

impl Compiler {
    /// Appends a step and returns its index.
    fn emit(&mut self, step: Step) -> usize {
        self.steps.push(step);
        self.steps.len() - 1
    }

    /// Patches the step at `index` to jump to whichever step is emitted next.
    fn patch(&mut self, index: usize) {
        let next = self.steps.len();
        match &mut self.steps[index] {
            Step::Jump(target)
            | Step::JumpUnless(_, target)
            | Step::Loop(target)
            | Step::Condition(target)
            | Step::Negation(target) => *target = next,
            Step::For { end, .. } | Step::Case { end, .. } | Step::CountedLoop { end, .. } => {
                *end = next;
            }
            _ => {}
        }
    }

    /// Compiles a separate script to embed in a step, such as the body of a subshell.
    fn nested(
        &self,
        build: impl FnOnce(&mut Self) -> Result<(), Unsupported>,
    ) -> Result<Script, Unsupported> {
        let mut compiler = Self {
            steps: Vec::new(),
            depth: self.depth + 1,
        };
        if compiler.depth > DEPTH_MAX {
            return Err(Unsupported("command groups nested this deeply"));
        }
        build(&mut compiler)?;
        Ok(compiler.steps.into())
    }

    /// Compiles commands whose failure doesn't trigger `set -e`.
    fn condition(
        &mut self,
        build: impl FnOnce(&mut Self) -> Result<(), Unsupported>,
    ) -> Result<(), Unsupported> {
        let start = self.emit(Step::Condition(UNPATCHED));
        build(self)?;
        self.patch(start);
        Ok(())
    }

    /// Compiles one pipeline of a list. `is_tested` is set if `&&` or `||` follows it.
    fn list_item(&mut self, pipeline: &Pipeline, is_tested: bool) -> Result<(), Unsupported> {
        if is_tested {
            self.condition(|compiler| compiler.pipeline(pipeline))
        } else if pipeline.is_negated {
            let start = self.emit(Step::Negation(UNPATCHED));
            self.pipeline(pipeline)?;
            self.patch(start);
            Ok(())
        } else {
            self.pipeline(pipeline)
        }
    }

    fn list(&mut self, list: &List) -> Result<(), Unsupported> {
        for chain in list {
            if chain.is_background {
                self.emit(Step::ForegroundNotice);
            }
            self.list_item(&chain.first, !chain.rest.is_empty())?;
            for (index, (connective, pipeline)) in chain.rest.iter().enumerate() {
                let skip = self.emit(Step::JumpUnless(*connective == Connective::And, UNPATCHED));
                self.list_item(pipeline, index + 1 < chain.rest.len())?;
                self.patch(skip);
            }
        }
        Ok(())
    }

    /// Like [`Self::list`], but sets the exit status to 0 if there are no commands.
    fn optional_list(&mut self, list: &List) -> Result<(), Unsupported> {
        if list.is_empty() {
            self.emit(Step::SetStatus(0));
        }
        self.list(list)
    }

    fn pipeline(&mut self, pipeline: &Pipeline) -> Result<(), Unsupported> {
        if pipeline.timing.is_some() {
            if let [command] = pipeline.commands.as_slice()
                && matches!(command.kind, CommandKind::Subshell(_))
                && !command.redirects.is_empty()
            {
                self.emit(Step::Notice(super::format_warning(
                    "Real Bash applies a subshell's redirections to the output of time.",
                )));
            }
            self.emit(Step::StartTimer);
        }

        match pipeline.commands.as_slice() {
            [] => _ = self.emit(Step::SetStatus(0)),
            [command] => {
                if !matches!(command.kind, CommandKind::Simple(_) | CommandKind::Group(_)) {
                    self.emit(Step::Line(command.line));
                }
                self.command(command)?;
            }
            commands @ [.., last] => {
                self.emit(Step::Line(match &last.kind {
                    CommandKind::Simple(step) => step.line,
                    _ => last.line,
                }));
                let stages = commands
                    .iter()
                    .map(|command| self.nested(|compiler| compiler.command(command)))
                    .collect::<Result<_, _>>()?;
                self.emit(Step::Pipeline(stages));
            }
        }

        if pipeline.is_negated {
            self.emit(Step::Not);
        }
        if let [command] = pipeline.commands.as_slice()
            && matches!(
                command.kind,
                CommandKind::Arithmetic(_) | CommandKind::Condition(_)
            )
        {
            self.emit(Step::SetPipeStatus);
        }
        if let Some(format) = pipeline.timing {
            self.emit(match format {
                TimeFormat::Default => Step::PrintTime,
                TimeFormat::Posix => Step::PrintPosixTime,
            });
        }
        Ok(())
    }

    fn command(&mut self, command: &Command) -> Result<(), Unsupported> {
        let redirections = command.redirects.iter().map(convert_redirect);
        self.redirected(command, redirections.collect::<Result<_, _>>()?)
    }

    fn redirected(
        &mut self,
        command: &Command,
        redirections: Vec<Redirection>,
    ) -> Result<(), Unsupported> {
        match &command.kind {
            CommandKind::Simple(step) => {
                self.emit(Step::Command(CommandStep {
                    redirections,
                    ..CommandStep::clone(step)
                }));
            }
            CommandKind::Subshell(list) => {
                let script = self.nested(|compiler| compiler.list(list))?;
                self.emit(Step::Subshell(script, redirections));
            }
            _ if !redirections.is_empty() => {
                let script = self.nested(|compiler| compiler.redirected(command, Vec::new()))?;
                self.emit(Step::Group(script, redirections));
            }
            CommandKind::Group(list) => {
                self.list(list)?;
                // This marks the `}`, so a surrounding `!` or `|` doesn't apply to the last
                // command.
                let end = self.emit(Step::Jump(UNPATCHED));
                self.patch(end);
            }
            CommandKind::If {
                branches,
                otherwise,
            } => self.if_command(branches, otherwise)?,
            CommandKind::While {
                needs_success,
                condition,
                body,
            } => {
                self.while_loop(*needs_success, condition, body)?;
            }
            CommandKind::For {
                variable,
                words,
                body,
            } => self.for_loop(variable, words.clone(), body)?,
            CommandKind::CountedFor(header, body) => {
                self.counted_loop(header, body, command.line)?;
            }
            CommandKind::Case(word, branches) => self.case_command(word, branches)?,
            CommandKind::Arithmetic(expression) => {
                self.emit(Step::Arithmetic(expression.clone()));
            }
            CommandKind::Condition(condition) => {
                let start = self.emit(Step::Condition(UNPATCHED));
                self.test(condition);
                self.patch(start);
                self.emit(Step::CheckStatus);
            }
            CommandKind::Function(name, body) => {
                if name.contains(['$', '`', '\'', '"', '\\']) {
                    return Err(Unsupported("quotes or expansions in a function's name"));
                }
                let script = self.nested(|compiler| compiler.command(body))?;
                self.emit(Step::DefineFunction(name.clone(), script));
            }
        }
        Ok(())
    }

    fn test(&mut self, condition: &Condition) {
        match condition {
            Condition::Test(words) => _ = self.emit(Step::Test(words.clone())),
            Condition::Not(inner) => {
                self.test(inner);
                self.emit(Step::Not);
            }
            Condition::Joined(connective, terms) => {
                self.test(&terms[0]);
                for term in &terms[1..] {
                    let skip =
                        self.emit(Step::JumpUnless(*connective == Connective::And, UNPATCHED));
                    self.test(term);
                    self.patch(skip);
                }
            }
        }
    }

    fn if_command(
        &mut self,
        branches: &[(List, List)],
        otherwise: &List,
    ) -> Result<(), Unsupported> {
        let mut exits = Vec::new();
        for (condition, body) in branches {
            self.condition(|compiler| compiler.list(condition))?;
            let skip = self.emit(Step::JumpUnless(true, UNPATCHED));
            self.list(body)?;
            exits.push(self.emit(Step::Jump(UNPATCHED)));
            self.patch(skip);
        }
        self.optional_list(otherwise)?;
        exits.push(self.emit(Step::Jump(UNPATCHED)));
        for exit in exits {
            self.patch(exit);
        }
        Ok(())
    }

    /// Compiles a `while` loop if `needs_success` is `true`, or an `until` loop otherwise.
    fn while_loop(
        &mut self,
        needs_success: bool,
        condition: &List,
        body: &List,
    ) -> Result<(), Unsupported> {
        let start = self.emit(Step::Loop(UNPATCHED));
        self.condition(|compiler| compiler.list(condition))?;
        let exit = self.emit(Step::JumpUnless(needs_success, UNPATCHED));
        self.loop_body(body, &[start, exit])
    }

    fn for_loop(
        &mut self,
        variable: &str,
        words: Option<Vec<String>>,
        body: &List,
    ) -> Result<(), Unsupported> {
        let start = self.emit(Step::For {
            variable: variable.to_owned(),
            words,
            end: UNPATCHED,
        });
        self.emit(Step::NextWord);
        self.loop_body(body, &[start])
    }

    fn counted_loop(
        &mut self,
        header: &[String; 3],
        body: &List,
        line: usize,
    ) -> Result<(), Unsupported> {
        // An omitted expression counts as true.
        let [initializer, condition, update] = header.each_ref().map(|text| match text.trim() {
            "" => Step::Evaluate("1".to_owned()),
            expression => Step::Evaluate(expression.to_owned()),
        });

        self.emit(initializer);
        let start = self.emit(Step::CountedLoop {
            first: self.steps.len() + 3,
            end: UNPATCHED,
        });
        self.emit(Step::Line(line));
        self.emit(update);
        self.emit(condition);
        let exit = self.emit(Step::JumpUnless(true, UNPATCHED));
        self.loop_body(body, &[start, exit])
    }

    /// Compiles the rest of a loop, and patches the steps in `exits` to jump to its end.
    fn loop_body(&mut self, body: &List, exits: &[usize]) -> Result<(), Unsupported> {
        self.list(body)?;
        self.emit(Step::Repeat);
        for exit in exits {
            self.patch(*exit);
        }
        self.emit(Step::EndLoop);
        Ok(())
    }

    fn case_command(&mut self, word: &str, branches: &[CaseBranch]) -> Result<(), Unsupported> {
        let dispatch = self.emit(Step::Case {
            word: word.to_owned(),
            patterns: Vec::new(),
            end: UNPATCHED,
        });

        let mut targets = Vec::new();
        let mut exits = Vec::new();
        for branch in branches {
            for pattern in &branch.patterns {
                targets.push((pattern.clone(), self.steps.len()));
            }
            self.optional_list(&branch.body)?;
            match branch.terminator {
                ";&" => {}
                ";;&" => return Err(Unsupported("the ;;& case terminator")),
                _ => exits.push(self.emit(Step::Jump(UNPATCHED))),
            }
        }
        exits.push(self.emit(Step::Jump(UNPATCHED)));

        self.patch(dispatch);
        if let Step::Case { patterns, .. } = &mut self.steps[dispatch] {
            *patterns = targets;
        }

        // If no pattern matches, the exit status is 0.
        self.emit(Step::SetStatus(0));
        for exit in exits {
            self.patch(exit);
        }
        Ok(())
    }
}

fn convert_redirect(redirect: &Redirect) -> Result<Redirection, Unsupported> {
    let is_input = redirect.operator.starts_with('<');
    let stream = match redirect.descriptor.as_deref().map(str::parse) {
        None | Some(Ok(STDIN)) if is_input => STDIN,
        None => STDOUT,
        Some(Ok(stream @ (STDOUT | STDERR))) if !is_input => stream,
        Some(Ok(STDIN..=STDERR)) => {
            return Err(Unsupported("reversing a standard stream's direction"));
        }
        Some(_) => return Err(UNSUPPORTED_DESCRIPTOR),
    };
    let word = match &redirect.target {
        Target::Word(word) => word.clone(),
        Target::Document(document) => {
            return Ok(Redirection::HereDocument {
                text: document.body.get().cloned().unwrap_or_default(),
                expands: document.expands,
            });
        }
    };
    let write = |streams, file| Redirection::Write {
        streams,
        file,
        appends: redirect.operator.ends_with(">>"),
    };
    let duplicate = |target| Redirection::Duplicate { stream, target };
    match redirect.operator {
        "<" => Ok(Redirection::Read(word)),
        "<<<" => Ok(Redirection::HereString(word)),
        ">" | ">|" | ">>" => Ok(write(vec![stream], word)),
        "&>" | "&>>" => Ok(write(vec![STDOUT, STDERR], word)),
        ">&" if word == "1" => Ok(duplicate(STDOUT)),
        ">&" if word == "2" => Ok(duplicate(STDERR)),
        _ => Err(UNSUPPORTED_DESCRIPTOR),
    }
}
